#!/bin/sh
# same_view.sh - the commands see the cluster as the scheduler does.
set -eu
exec python3 "$(dirname "$0")/same_view.py" "$@"
