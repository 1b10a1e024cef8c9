#!/bin/sh
# small_jobs.sh - small groups find the best victims among many nodes, and are not attempted in vain.
set -eu
exec python3 "$(dirname "$0")/small_jobs.py" "$@"
