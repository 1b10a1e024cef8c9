#!/bin/sh
# partial_starts.sh - jobs that start in part, and gangs that a ResourceQuota admits in part.
set -eu
exec python3 "$(dirname "$0")/partial_starts.py" "$@"
