#!/bin/sh
# remedies.sh - a sample of `make remedies`: each printed remedy works when applied to the manifests.
exec python3 "$(dirname "$0")/../remedies/remedy_check.py" "${MUSTER:?set MUSTER to the program}" --count 40
