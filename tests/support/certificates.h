/*
 * certificates.h - certificates for tests, made on the spot: an authority and what it signs.
 */
#ifndef MST_CERTIFICATES_H
#define MST_CERTIFICATES_H

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include "base/mem.h"

struct certificate {
    X509 *cert;
    EVP_PKEY *key;
    struct mst_buf cert_pem, key_pem;
};

void certificate_extension(X509 *cert, int kind, const char *value);

void certificate_text(BIO *bio, struct mst_buf *out);

/*
 * signer   NULL: it signs itself and is an authority.
 * names    "DNS:a,IP:127.0.0.1"; NULL: none.
 */
void certificate_make(struct certificate *out, const char *common_name,
                      const struct certificate *signer, const char *names);

void certificate_done(struct certificate *c);

#endif
