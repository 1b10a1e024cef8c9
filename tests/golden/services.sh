#!/bin/sh
# services.sh - a service keeps its GPUs through an update and the loss of a pod.
set -eu
exec python3 "$(dirname "$0")/services.py" "$@"
