#!/bin/sh
# release.sh - program, man pages and manifests have the version of the file VERSION; tools/version sets it.
set -eu
root=$PWD
. tests/support/expect.sh

current=$(cat "$root/VERSION")
expect 0 "muster $current (" version
for page in "$root"/docs/man/*.1; do
    check "${page##*/} names the version" grep -qF "\"muster $current\"" "${MUSTER%/*}/man/${page##*/}"
done

mkdir tools
cp "$root/tools/version" tools
cp -R "$root/VERSION" "$root/deploy" .
MUSTER=tools/version # what expect runs from here on
expect 0 "$current"
echo 10.20.30 >VERSION
expect 1 "deploy/Chart.yaml: expected 'appVersion: 10.20.30'"
expect 2 "not a version" --set v1.2
expect 0 10.20.31 --set 10.20.31
grep -rF --include='*.yaml' "$current" deploy >out || true
check "no copy is left behind" [ ! -s out ]

printf '## Unreleased\n\n## 10.20.31 (2030-01-31)\n' >CHANGELOG.md
expect 1 "CHANGELOG.md: the first section" --tag v10.20.31
echo '## 10.20.31 (2030-01-31)' >CHANGELOG.md
expect 1 "needs 'v10.20.31'" --tag v10.20.3
expect 0 10.20.31 --tag v10.20.31
finish
