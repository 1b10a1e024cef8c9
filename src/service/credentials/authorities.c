/*
 * authorities.c - the certificate authorities of the system, found as kubectl finds them.
 *
 * Source: the places and their order are those of Go's crypto/x509 on Linux.
 */
#include "credentials/authorities.h"

#include <dirent.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <stdlib.h>

#include "credentials/curl_help.h"
#include "credentials/small_file.h"

static const char *const BUNDLES[] = {
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/pki/tls/cacert.pem",
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "/etc/ssl/cert.pem",
};
static const char DIRECTORIES[] = "/etc/ssl/certs:/etc/pki/tls/certs";
static const char BEGIN[] = "-----BEGIN CERTIFICATE-----", END[] = "-----END CERTIFICATE-----";
/*
 * An empty revocation list, which names no authority. libcurl refuses a blob without any object.
 * Without a blob, version 8.22 reads its built-in bundle even if CURLOPT_CAINFO is NULL.
 */
static const char NO_AUTHORITY[] = "-----BEGIN X509 CRL-----\n"
                                   "MCQwGDAFBgMrZXAwABcNNzAwMTAxMDAwMDAwWjAFBgMrZXADAQA=\n"
                                   "-----END X509 CRL-----\n";

/* libcurl would refuse all certificates for one that is damaged. */
static void add_certificate(struct mst_buf *pem, struct mst_str block)
{
    if (pem->n && memmem(pem->p, pem->n, block.p, block.n))
        return;
    BIO *input = BIO_new_mem_buf(block.p, (int)block.n);
    mst_assert(input);
    X509 *certificate = PEM_read_bio_X509(input, NULL, NULL, (void *)"");
    if (certificate) {
        mst_buf_str(pem, block);
        mst_buf_char(pem, '\n');
    }
    X509_free(certificate);
    BIO_free(input);
    ERR_clear_error();
}

/* Returns whether the file could be read. */
static bool add_file(struct mst_buf *pem, struct mst_str path)
{
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_err ignored = { 0 };
    if (mst_small_file_read(path, &text, &ignored))
        return false;
    mst_buf_char(&text, '\0');
    for (const char *begin = strstr(text.p, BEGIN), *next; begin; begin = next) {
        next = strstr(begin + 1, BEGIN);
        const size_t span = next ? (size_t)(next - begin) : strlen(begin);
        const char *end = memmem(begin, span, END, strlen(END));
        if (end)
            add_certificate(pem, (struct mst_str){ begin, (size_t)(end - begin) + strlen(END) });
    }
    return true;
}

static void add_bundle(struct mst_buf *pem)
{
    const char *named = getenv("SSL_CERT_FILE");
    if (named && *named) {
        add_file(pem, mst_str_of(named));
        return;
    }
    for (size_t i = 0; i < MST_COUNT(BUNDLES); i++)
        if (add_file(pem, mst_str_of(BUNDLES[i])))
            return;
}

static void add_directory(struct mst_buf *pem, const char *name)
{
    DIR *directory = opendir(name);
    if (!directory)
        return;
    for (const struct dirent *entry = readdir(directory); entry; entry = readdir(directory)) {
        MST_AUTO(mst_buf) path = { 0 };
        mst_buf_printf(&path, "%s/%s", name, entry->d_name);
        add_file(pem, mst_buf_span(&path));
    }
    closedir(directory);
}

static void add_directories(struct mst_buf *pem)
{
    const char *named = getenv("SSL_CERT_DIR");
    MST_AUTO(mst_buf) list = { 0 };
    mst_buf_text(&list, named && *named ? named : DIRECTORIES);
    mst_buf_char(&list, '\0');
    for (char *rest = list.p; rest;)
        add_directory(pem, strsep(&rest, ":"));
}

struct mst_str mst_authorities_pem(struct mst_authorities *system)
{
    if (!system->loaded) {
        add_bundle(&system->pem);
        add_directories(&system->pem);
        system->loaded = true;
    }
    return mst_buf_span(&system->pem);
}

/* The handles of a client share the text. A blob takes the place of libcurl's built-in bundle. */
void mst_authorities_lend(struct mst_authorities *system, CURL *curl, CURLoption option)
{
    struct mst_str pem = mst_authorities_pem(system);
    if (!pem.n)
        pem = mst_str_of(NO_AUTHORITY);
    struct curl_blob blob = { .data = (void *)pem.p, .len = pem.n, .flags = CURL_BLOB_NOCOPY };
    MST_CURL_SET(curl, option, &blob);
}

void mst_authorities_done(struct mst_authorities *system)
{
    mst_buf_done(&system->pem);
    system->loaded = false;
}
