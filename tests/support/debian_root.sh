# shellcheck shell=bash
# debian_root.sh - bare Debian roots from this machine's apt source, in the temporary folder $work.
fail() {
    echo "${0##*/}: $*" >&2
    exit 1
}
[ "$(id -u)" -eq 0 ] || fail "debootstrap and chroot need root"
work=$(mktemp -d -p /var/tmp)
trap 'rm -rf --one-file-system "$work"' EXIT

quietly() {
    "$@" >"$work/log" 2>&1 || { tail -n 40 "$work/log"; fail "failed: $*"; }
}

# bootstrap FOLDER [OPTION...] - the Debian release that SUITE names, or else this machine's
bootstrap() {
    local suite mirror
    suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
    apt-get update -qq || echo "${0##*/}: some apt sources could not be updated" >&2
    # shellcheck disable=SC2016 # apt expands it
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' "Codename: $suite" | sed -n 1p)
    [ -n "$mirror" ] || fail "no apt source for Debian $suite is configured"
    quietly debootstrap --variant=minbase "${@:2}" "${SUITE:-$suite}" "$1" "$mirror"
    apt-config dump | grep -E '^Acquire::(https?|Check-)' >"$1/etc/apt/apt.conf.d/host" || true
    echo force-unsafe-io >"$1/etc/dpkg/dpkg.cfg.d/temporary"
}

# add_micromamba ROOT - it trusts the authorities that this machine trusts
add_micromamba() {
    local program
    program=$(command -v micromamba) || fail "needs micromamba on PATH"
    install "$program" "$1/usr/bin"
    install -D -m 644 /etc/ssl/certs/ca-certificates.crt "$1/etc/conda/authorities.crt"
    echo 'ssl_verify: /etc/conda/authorities.crt' >"$1/etc/conda/.condarc"
}
