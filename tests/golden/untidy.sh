#!/bin/sh
# untidy.sh - the load of bench/untidy is valid input, and simulate --timing measures it.
set -eu
bench=$(realpath "$(dirname "$0")/../../bench")
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

"$bench/untidy" --muster "$MUSTER" --nodes 64 --only churn-queues-dra explain-one ui >out
check 'each row has figures' [ "$(grep -c '"cpu_s": .*"peak_mb": [1-9]' out)" -eq 3 ]
check 'the simulation has attempts' grep -q '"longest_step_ms": .*"attempts": [1-9]' out
expect 2 'flag --timing: does not work' simulate --timing --replay run.jsonl
expect 2 'flag --timing: does not work' simulate --timing --trace jobs.csv
finish
