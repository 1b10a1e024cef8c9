#!/bin/sh
# time_limits.sh - jobs take turns under the maxRuntime of their queue.
set -eu
exec python3 "$(dirname "$0")/time_limits.py" "$@"
