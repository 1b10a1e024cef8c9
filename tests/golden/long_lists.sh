#!/bin/sh
# long_lists.sh - explain, doctor and ui with more pending jobs than their budget covers.
exec python3 -B "$(dirname "$0")/long_lists.py"
