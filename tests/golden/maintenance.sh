#!/bin/sh
# maintenance.sh - a node that closes for maintenance takes only jobs that end before.
set -eu
exec python3 "$(dirname "$0")/maintenance.py" "$@"
