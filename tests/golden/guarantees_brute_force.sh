#!/bin/sh
# guarantees_brute_force.sh - a short run of `make queue-brute-force`.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/expect.sh
. "$here/../support/expect.sh"

check 'reclaim agrees with brute force' "$here/guarantees_brute_force.py" "$MUSTER" --count 200
finish
