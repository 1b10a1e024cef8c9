#!/bin/sh
# release.sh - program, man pages and manifests have the version of the file VERSION; tools/version sets it.
set -eu
root=$PWD
. tests/support/expect.sh

# version CODE TEXT ARGUMENT... - as expect, for tools/version in a copy
version() {
    want=$1 text=$2 code=0
    shift 2
    tools/version "$@" >out 2>&1 || code=$?
    check "tools/version $*: exit code $code, want $want" [ "$code" -eq "$want" ]
    check "tools/version $*: prints $text" grep -qF -- "$text" out
}

current=$(cat "$root/VERSION")
expect 0 "muster $current (" version
for page in "$root"/docs/man/*.1; do
    check "${page##*/} names the version" grep -qF "\"muster $current\"" "${MUSTER%/*}/man/${page##*/}"
done

mkdir tools
cp "$root/tools/version" tools
cp -R "$root/VERSION" "$root/deploy" .
version 0 "$current"
echo 10.20.30 >VERSION
version 1 "deploy/Chart.yaml: expected 'appVersion: 10.20.30'"
version 2 "not a version" --set v1.2
version 0 10.20.31 --set 10.20.31
grep -rF --include='*.yaml' "$current" deploy >out || true
check "no copy is left behind" [ ! -s out ]

printf '## Unreleased\n\n## 10.20.31 (2030-01-31)\n' >CHANGELOG.md
version 1 "CHANGELOG.md: the first section" --tag v10.20.31
echo '## 10.20.31 (2030-01-31)' >CHANGELOG.md
version 1 "needs 'v10.20.31'" --tag v10.20.3
version 0 10.20.31 --tag v10.20.31
finish
