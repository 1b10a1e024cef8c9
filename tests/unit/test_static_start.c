/* The start of the static program. tests/e2e/dist covers nsswitch.conf, which needs a new root. */
#include "tap.h"

#include <openssl/ssl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static void test_openssl_config_is_ignored(struct mst_test *t)
{
    char path[] = "/tmp/muster-openssl-XXXXXX";
    const int fd = mkstemp(path);
    mst_assert(fd >= 0);
    dprintf(fd, "openssl_conf = init\n[init]\nalg_section = algorithms\n"
                "[algorithms]\ndefault_properties = fips=yes\n");
    close(fd);
    setenv("OPENSSL_CONF", path, 1);
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    t_ok(t, context != NULL);
    t_ok(t, !EVP_default_properties_is_fips_enabled(NULL));
    SSL_CTX_free(context);
    unlink(path);
}

MST_TEST_MAIN(T(test_openssl_config_is_ignored))
