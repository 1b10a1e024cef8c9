#!/bin/sh
# held_capacity.sh - held capacity has the rights of the pod that it stands for.
set -eu
exec python3 "$(dirname "$0")/held_capacity.py" "$@"
