/*
 * static_start.c - keeps the static program from loading the machine's shared libraries.
 *
 * Such a library would bring the machine's glibc into a process that has another version, and
 * crash it. Only the program of `make dist` is linked with this file.
 *
 * Host names thus come only from /etc/hosts and DNS. They must be ASCII, because the program's
 * libcurl is built without IDN.
 *
 * Not here: iconv, locales and user names, which load modules too. muster uses none of them.
 */
#include <nss.h>
#include <openssl/crypto.h>

#include "base/err.h"

__attribute__((constructor)) static void use_only_builtin_modules(void)
{
    /* nsswitch.conf may name resolve, sss or mdns. glibc has files and dns built in since 2.34. */
    const int refused = __nss_configure_lookup("hosts", "files dns");
    mst_assert(!refused);
    /* openssl.cnf may name providers, and on RHEL has options that Debian's OpenSSL lacks. */
    const int ready = OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
    mst_assert(ready);
}
