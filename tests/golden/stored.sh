#!/bin/sh
# stored.sh - files written by the releases ade1a56 and, with v3 in their name, ebe6682 still open.
# Never regenerate them.
set -eu
stored=$PWD/tests/golden/stored
. tests/support/expect.sh

for recording in "$stored"/*.jsonl; do
    expect 0 "same effects" simulate --replay "$recording"
done

expect 3 '"kind": "List"' simulate -f "$stored/snapshot.yaml" --until 0 -o json
check "all 30 objects are read" python3 -c 'import json; assert len(json.load(open("out"))["items"]) == 30'
expect 3 Incomplete status -f "$stored/snapshot.yaml"
finish
