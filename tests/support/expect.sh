# shellcheck shell=sh
# expect.sh - checks for command-line tests. Sourcing it changes to a temporary directory.
MUSTER=$(realpath "${MUSTER:?set MUSTER to the program}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
count=0 failed=0

# check DESCRIPTION COMMAND... - COMMAND must succeed
check() {
    description=$1
    shift
    count=$((count + 1))
    "$@" && return
    failed=$((failed + 1))
    echo "failed: $description"
    head -n 20 out | sed 's/^/    /'
}

# expect CODE TEXT ARGUMENT... - runs muster; its output (both streams, kept in "out") must hold TEXT
expect() {
    want=$1 text=$2
    shift 2
    code=0
    "$MUSTER" "$@" >out 2>&1 || code=$?
    check "muster $*: exit code $code, want $want" [ "$code" -eq "$want" ]
    check "muster $*: prints $text" grep -qF -- "$text" out
}

# expect_wide CODE TEXT ARGUMENT... - the same with the table of pods, unless the arguments choose a format
expect_wide() {
    case " $* " in
    *" -o "*) expect "$@" ;;
    *) expect "$@" -o wide ;;
    esac
}

# absent TEXT - the last output must not hold TEXT
absent() {
    check "does not print $1" [ "$(grep -acF -- "$1" out)" -eq 0 ]
}

# groups - puts the groups of in.yaml in "out", under their own names instead of their jobs'
groups() {
    "$MUSTER" status -f in.yaml -o json 2>&1 | grep '"name"' >out || true
}

finish() {
    echo "$((count - failed)) of $count checks passed"
    [ "$failed" -eq 0 ]
}
