#!/bin/sh
# group_rows.sh - the tables describe a Job's gang also when it has lost members, or has only one.
set -eu
examples=$PWD/examples nodes=--nodes=2:nvidia.com/gpu=8
. tests/support/expect.sh
row() { check "has the row $1" grep -Eq "job/train +$1" out; }

expect 3 WAIT simulate -f "$examples/broken-gang" --until 65m
row '.* Partial +[345]m[0-9s]* .*[Bb]roken'
expect 3 'capacity for 2 lost pods is held' simulate -f "$examples/restart" "$nodes" --until 60m40s -o wide
row '16 +gang +2 +- +Waiting .* restarting'

sed 's/parallelism: 2/parallelism: 1/' "$examples"/restart/*.yaml >one.yaml
expect_wide 0 POLICY simulate -f one.yaml "$nodes" --until 20m
row '8 +gang +1 +1/1'
"$MUSTER" simulate -f one.yaml "$nodes" --until 20m -o yaml >state.yaml
expect 0 POLICY status -f state.yaml
row 'gang +1 '
expect 3 POLICY status -f one.yaml
row 'gang +1 '
sed '/muster.gang/d' one.yaml >plain.yaml
expect_wide 0 POLICY simulate -f plain.yaml "$nodes" --until 20m
row '8 +basic'
finish
