#!/bin/sh
# large_gangs.sh - every job of bench/large-gangs ends up running. A debug build compares each pick with a scan.
set -eu
bench=$(realpath "$(dirname "$0")/../../bench")
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

"$bench/large-gangs" --muster "$MUSTER" --members 64 >out
check 'each row has figures' [ "$(grep -c '"longest_step_ms": ' out)" -eq 7 ]
check 'restarts and preemption take further attempts' [ "$(grep -Ec '"(restart|preempt).*"attempts": [2-9]' out)" -eq 4 ]
finish
