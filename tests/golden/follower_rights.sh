#!/bin/sh
# follower_rights.sh - followers that do not exist yet count with what admission will give them.
set -eu
exec python3 "$(dirname "$0")/follower_rights.py" "$@"
