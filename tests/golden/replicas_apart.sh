#!/bin/sh
# replicas_apart.sh - each replica of a service stays together, and replicas stay apart.
set -eu
exec python3 "$(dirname "$0")/replicas_apart.py" "$@"
