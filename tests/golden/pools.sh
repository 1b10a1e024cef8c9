#!/bin/sh
# pools.sh - queue amounts per node pool, and what else a queue counts or exempts.
set -eu
exec python3 "$(dirname "$0")/pools.py" "$@"
