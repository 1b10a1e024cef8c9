#!/bin/sh
# lost_races.sh - another scheduler takes the node that a preemptor has cleared.
set -eu
exec python3 "$(dirname "$0")/lost_races.py" "$@"
