#!/bin/sh
# packing_quality.sh - on the generated load, the default allocates more GPUs than either baseline.
set -eu
bench/packing generated | python3 -c '
import json, sys
runs = [json.loads(line) for line in sys.stdin]
print(*runs, sep="\n")
for name in "whole", "shares":
    got = {run["configuration"]: run["allocated_pct"] for run in runs if run["list"] == name}
    assert got["default"] > max(got["spread"], got["most-allocated"]), name
'
