#!/bin/sh
# tour.sh - `make run` shows a gang that starts, one that does not, remedies and a forecast, in about 70 lines.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
REPORT=$work/report.html "$(dirname "$0")/../../tools/tour" >"$work/tour"
cat "$work/tour"
for text in ' 16/16 ' ' 0/16 ' '^  remedy ' ' speech  *user3 .* Running ' ' vision  *user2 .* Waiting .* 1h20m '; do
    grep -q "$text" "$work/tour" || { echo "tour: no line matches '$text'"; exit 1; }
done
[ -s "$work/report.html" ] || { echo "tour: no report"; exit 1; }
[ "$(wc -l <"$work/tour")" -le 80 ] || { echo "tour: more than 80 lines"; exit 1; }
