#!/bin/sh
# proved.sh - explain claims only what its input proves, and says it once.
set -eu
exec python3 "$(dirname "$0")/proved.py" "$@"
