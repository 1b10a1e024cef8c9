#!/bin/sh
# deps.sh - tools/deps on machines made of stand-in commands. Prints TAP.
set -eu
bin=$(mktemp -d)
trap 'rm -rf "$bin"' EXIT
number=0 failed=0

command_of() {
    printf '#!/bin/sh\n%s\n' "$2" >"$bin/$1"
    chmod +x "$bin/$1"
}

# check NAME ANSWER STATUS TEXT - runs the installation on a terminal, and types ANSWER
check() {
    number=$((number + 1)) status=0
    output=$(echo "$2" | SHELL=/bin/sh script -qec "PATH=$bin tools/deps --install tests" /dev/null) || status=$?
    case $status:$output in
    "$3":*"$4"*) echo "ok $number - $1" ;;
    *) echo "not ok $number - $1: status $status: $output" && failed=1 ;;
    esac
}

ln -s /bin/sh "$bin/sh"
command_of id 'echo 1000'
command_of pkg-config "test -e $bin/installed"
sed -n 's/^tests .* cmd://p' tools/deps | while read -r name; do command_of "$name" true; done
check "another distribution: the library is named" y 1 "library jansson (Debian: libjansson-dev)"
command_of apt-get "test \$1 = update || : >$bin/installed"
check "without sudo: the command is printed" y 1 "apt-get install -y --no-install-recommends libjansson-dev"
command_of sudo 'exec "$@"'
check "a declined offer installs nothing" n 1 "Run this, then try again"
check "an accepted offer installs" y 0 "installing: libjansson-dev"
echo "1..$number"
exit $failed
