# shellcheck shell=bash
# platforms.sh - the systems of tests/first-run, as bare Debian roots with a clone of HEAD.
#
# Needs debian_root.sh. The functions work on the platform that select_platform has chosen.
: "${work:?source debian_root.sh first}"
readonly LOGIN=newcomer NEWCOMER=1000
readonly CLONE="/home/$LOGIN/my projects/muster"
# conda-forge's CMake and Python need new libraries. Beside old ones, they come from tools/toolchain.
readonly APART='/^- \(cmake\|python\)>=/d'

# select_platform NAME FOLDER - `conda` is a sed script for environment.yml, or empty for Debian's packages.
# `cflags` is what Ubuntu's compiler turns on by itself.
select_platform() {
    root=$2/$1 release=bookworm user=$NEWCOMER conda='' cflags=''
    case $1 in
    host) release='' user=0 ;;
    debian-12) user=0 ;;
    debian-13) release=trixie ;;
    debian-testing) release=testing ;;
    oldest) conda=$APART';s/>=/=/; s/^- make$/&=4.3/; s/^- xxhash=0.8$/&.0/' cflags=-D_FORTIFY_SOURCE=2 ;;
    like-ubuntu-24.04)
        conda="$APART;" cflags=-D_FORTIFY_SOURCE=3
        for pin in ninja=1.11 xxhash=0.8.2 libcurl=8.5 pcre2=10.42; do
            conda+="s/^- ${pin%=*}>=.*/- $pin/;"
        done
        ;;
    newest) conda='s/^//' ;;
    *) fail "no platform is called '$1'; see --help" ;;
    esac
}

# enter ROOT UID COMMAND... - runs there without this machine's environment. The mounts and all
# processes end with the command.
enter() {
    # shellcheck disable=SC2016 # The inner shell expands them.
    env -i PATH=/usr/sbin:/usr/bin HOME="/home/$LOGIN" DEBIAN_FRONTEND=noninteractive ${JOBS:+"JOBS=$JOBS"} \
        ${http_proxy:+"http_proxy=$http_proxy"} ${https_proxy:+"https_proxy=$https_proxy"} \
        unshare --mount --pid --kill-child sh -ec '
            root=$1 user=$2
            shift 2
            mount -t proc proc "$root/proc"
            mount --rbind /dev "$root/dev"
            chroot --userspec="$user:$user" "$root" "$@"
            exit' - "$@" </dev/null
}

# bare UID SHELL_COMMAND - in the clone, with only the root's own programs
bare() {
    enter "$root" "$1" bash -ec "cd '$CLONE'; $2"
}

# inside SHELL_COMMAND - in the clone, as the platform's user and with its tools
inside() {
    # shellcheck disable=SC2016 # The root's shell expands it.
    local tools='PATH=~/toolchain/bin:$PATH'
    # shellcheck disable=SC2016
    [ -z "$conda" ] || tools='PATH=$PATH:~/toolchain/bin micromamba run -n muster'
    bare "$user" "${cflags:+CFLAGS=$cflags} $tools bash -ec $(printf %q "$1")"
}

# copy_bare_root FOLDER - of the platform's Debian release, with make and a user
copy_bare_root() {
    local base=$work/base-$release
    if [ ! -d "$base" ]; then
        SUITE=$release bootstrap "$base" --include=make
        echo '127.0.0.1 localhost' >"$base/etc/hosts"
        add_micromamba "$base"
        chroot "$base" useradd --create-home --uid "$NEWCOMER" "$LOGIN"
    fi
    cp -a "$base" "$1"
}

# A clone that is there already moves to HEAD, and keeps what it has built.
clone_head() {
    [ -d "$root$CLONE" ] || git init --quiet "$root$CLONE"
    chown -R 0:0 "$root$CLONE"
    git -C "$root$CLONE" fetch --quiet --depth 1 "$PWD" HEAD
    git -C "$root$CLONE" checkout --quiet FETCH_HEAD
    chown -R "$user:$user" "$root$CLONE"
}

create_conda_environment() {
    sed "$conda" "$root$CLONE/environment.yml" >"$root/tmp/environment.yml"
    bare "$user" "micromamba create --yes --quiet -f /tmp/environment.yml"
    [[ $conda != "$APART"* ]] || bare "$user" 'tools/toolchain ~/toolchain'
}
