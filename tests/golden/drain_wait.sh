#!/bin/sh
# drain_wait.sh - how long a large job waits among jobs that declare no run time.
set -eu
exec python3 "$(dirname "$0")/drain_wait.py" "$@"
