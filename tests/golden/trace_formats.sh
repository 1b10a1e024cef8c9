#!/bin/sh
# trace_formats.sh - muster simulate --trace: the formats that are read, and the advice for the others.
set -eu
exec python3 "$(dirname "$0")/trace_formats.py"
