#!/bin/sh
# needless_evictions.sh - a job evicts only if it could not start without that.
set -eu
exec python3 "$(dirname "$0")/needless_evictions.py" "$@"
