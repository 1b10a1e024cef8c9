/*
 * base64.c - bytes in text, as JSON has them in fields of bytes.
 *
 * These functions of OpenSSL only compute: they load no configuration and no provider.
 */
#include "codec/base64.h"

#include <limits.h>
#include <openssl/evp.h>

bool mst_base64_decode(struct mst_str text, struct mst_buf *out)
{
    /* OpenSSL would skip blanks, and ignore all that follows a hyphen. */
    if (text.n > INT_MAX || mst_str_contains(text, " ") || mst_str_contains(text, "\t") ||
        mst_str_contains(text, "-"))
        return false;
    EVP_ENCODE_CTX *ctx = EVP_ENCODE_CTX_new();
    mst_assert(ctx);
    mst_buf_reserve(out, text.n + 1);
    unsigned char *to = (unsigned char *)out->p + out->n;
    int n = 0, last = 0;
    EVP_DecodeInit(ctx);
    const bool ok =
        EVP_DecodeUpdate(ctx, to, &n, (const unsigned char *)text.p, (int)text.n) >= 0 &&
        EVP_DecodeFinal(ctx, to + n, &last) >= 0;
    EVP_ENCODE_CTX_free(ctx);
    if (ok)
        out->n += (size_t)(n + last);
    return ok;
}

void mst_base64_encode(struct mst_str bytes, struct mst_buf *out)
{
    mst_assert(bytes.n <= INT_MAX / 2);
    mst_buf_reserve(out, (bytes.n + 2) / 3 * 4 + 1);
    out->n += (size_t)EVP_EncodeBlock((unsigned char *)out->p + out->n,
                                      (const unsigned char *)bytes.p, (int)bytes.n);
}
