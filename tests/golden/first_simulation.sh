#!/bin/sh
# first_simulation.sh - a manifest as people write it gets a placement, or the nodes that would do.
set -eu
exec python3 "$(dirname "$0")/first_simulation.py" "$@"
