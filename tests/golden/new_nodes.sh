#!/bin/sh
# new_nodes.sh - a node that joins is no sign of an autoscaler.
set -eu
exec python3 "$(dirname "$0")/new_nodes.py" "$@"
