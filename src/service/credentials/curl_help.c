/*
 * curl_help.c - what our users of libcurl have in common.
 */
#include "credentials/curl_help.h"

#include <arpa/inet.h>

static char *copy_of(struct mst_str text)
{
    char *copy = mst_calloc(text.n + 1, 1);
    if (text.n)
        memcpy(copy, text.p, text.n);
    return copy;
}

void mst_curl_set_text(CURL *curl, CURLoption option, struct mst_str text)
{
    char *copy = text.p ? copy_of(text) : NULL;
    MST_CURL_SET(curl, option, copy);
    mst_free(copy);
}

void mst_curl_set_blob(CURL *curl, CURLoption option, struct mst_str bytes)
{
    struct curl_blob blob = { .data = (void *)bytes.p, .len = bytes.n, .flags = CURL_BLOB_COPY };
    MST_CURL_SET(curl, option, bytes.n ? &blob : NULL);
}

const struct mst_tls_peer_options mst_tls_of_server = {
    .version = CURLOPT_SSLVERSION,
    .verify_peer = CURLOPT_SSL_VERIFYPEER,
    .verify_host = CURLOPT_SSL_VERIFYHOST,
    .ca_directory = CURLOPT_CAPATH,
    .ca_blob = CURLOPT_CAINFO_BLOB,
    .ca_file = CURLOPT_CAINFO,
    .cert_blob = CURLOPT_SSLCERT_BLOB,
    .cert_file = CURLOPT_SSLCERT,
    .key_blob = CURLOPT_SSLKEY_BLOB,
    .key_file = CURLOPT_SSLKEY,
};

const struct mst_tls_peer_options mst_tls_of_proxy = {
    .version = CURLOPT_PROXY_SSLVERSION,
    .verify_peer = CURLOPT_PROXY_SSL_VERIFYPEER,
    .verify_host = CURLOPT_PROXY_SSL_VERIFYHOST,
    .ca_directory = CURLOPT_PROXY_CAPATH,
    .ca_blob = CURLOPT_PROXY_CAINFO_BLOB,
    .ca_file = CURLOPT_PROXY_CAINFO,
    .cert_blob = CURLOPT_PROXY_SSLCERT_BLOB,
    .cert_file = CURLOPT_PROXY_SSLCERT,
    .key_blob = CURLOPT_PROXY_SSLKEY_BLOB,
    .key_file = CURLOPT_PROXY_SSLKEY,
};

void mst_curl_set_checks(CURL *curl, const struct mst_tls_peer_options *peer, bool verify)
{
    MST_CURL_SET(curl, peer->version, (long)CURL_SSLVERSION_TLSv1_2);
    MST_CURL_SET(curl, peer->verify_peer, verify ? 1L : 0L);
    MST_CURL_SET(curl, peer->verify_host, verify ? 2L : 0L);
    MST_CURL_SET(curl, peer->ca_directory, MST_CURL_NO_DIRECTORY);
}

void mst_curl_only_http(CURL *curl)
{
    /* The successors of these options need libcurl 7.85, also where a package is installed. */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
    MST_CURL_SET(curl, CURLOPT_PROTOCOLS, (long)(CURLPROTO_HTTP | CURLPROTO_HTTPS));
    MST_CURL_SET(curl, CURLOPT_REDIR_PROTOCOLS, (long)(CURLPROTO_HTTP | CURLPROTO_HTTPS));
#pragma GCC diagnostic pop
}

static int count_attempt(void *ctx, char *remote_ip, char *local_ip, int remote_port,
                         int local_port)
{
    uint32_t *attempts = ctx;
    (void)remote_ip, (void)local_ip, (void)remote_port, (void)local_port;
    *attempts += 1;
    return CURL_PREREQFUNC_OK;
}

void mst_curl_count_attempts(CURL *curl, uint32_t *attempts)
{
    MST_CURL_SET(curl, CURLOPT_PREREQFUNCTION, count_attempt);
    MST_CURL_SET(curl, CURLOPT_PREREQDATA, attempts);
}

bool mst_curl_is_reusable(CURL *curl, CURLcode code, uint32_t attempts)
{
    long status = 0;
    (void)curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    return code == CURLE_OK && attempts <= 1 && status / 100 == 2;
}

void mst_curl_add_line(struct curl_slist **list, struct mst_str line)
{
    char *copy = copy_of(line);
    struct curl_slist *longer = curl_slist_append(*list, copy);
    mst_assert(longer);
    *list = longer;
    mst_free(copy);
}

bool mst_url_split(struct mst_str text, struct mst_url *out)
{
    *out = (struct mst_url){ 0 };
    CURLU *u = curl_url();
    mst_assert(u);
    char *copy = copy_of(text);
    bool ok = curl_url_set(u, CURLUPART_URL, copy, CURLU_NON_SUPPORT_SCHEME) == CURLUE_OK &&
              curl_url_get(u, CURLUPART_SCHEME, &out->scheme, 0) == CURLUE_OK &&
              curl_url_get(u, CURLUPART_HOST, &out->host, 0) == CURLUE_OK &&
              curl_url_get(u, CURLUPART_PORT, &out->port, CURLU_DEFAULT_PORT) == CURLUE_OK &&
              curl_url_get(u, CURLUPART_PATH, &out->path, 0) == CURLUE_OK;
    if (ok)
        (void)curl_url_get(u, CURLUPART_QUERY, &out->query, 0); /* fails if there is none */
    mst_free(copy);
    curl_url_cleanup(u);
    return ok;
}

void mst_url_done(struct mst_url *url)
{
    curl_free(url->scheme);
    curl_free(url->host);
    curl_free(url->port);
    curl_free(url->path);
    curl_free(url->query);
    *url = (struct mst_url){ 0 };
}

bool mst_url_follow(struct mst_buf *url, struct mst_str location)
{
    CURLU *u = curl_url();
    mst_assert(u);
    char *base = copy_of(mst_buf_span(url)), *reference = copy_of(location), *target = NULL;
    const bool ok =
        curl_url_set(u, CURLUPART_URL, base, 0) == CURLUE_OK &&
        curl_url_set(u, CURLUPART_URL, reference, CURLU_NON_SUPPORT_SCHEME) == CURLUE_OK &&
        curl_url_get(u, CURLUPART_URL, &target, 0) == CURLUE_OK;
    if (ok) {
        url->n = 0;
        mst_buf_text(url, target);
    }
    curl_free(target);
    mst_free(base);
    mst_free(reference);
    curl_url_cleanup(u);
    return ok;
}

void mst_url_escape(struct mst_str text, struct mst_buf *out)
{
    char *escaped = curl_easy_escape(NULL, text.n ? text.p : "", (int)text.n);
    mst_assert(escaped);
    mst_buf_text(out, escaped);
    curl_free(escaped);
}

bool mst_host_is_loopback(const char *host)
{
    unsigned char address[4];
    return strcmp(host, "localhost") == 0 || strcmp(host, "[::1]") == 0 ||
           (inet_pton(AF_INET, host, address) == 1 && address[0] == 127);
}

void mst_curl_detour(const struct mst_url *url, struct mst_str server_name, struct mst_buf *ret_url,
                     struct curl_slist **ret_connect_to, struct mst_buf *ret_header)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_printf(&text, "%.*s:%s:%s:%s", MST_ARG(server_name), url->port, url->host, url->port);
    mst_curl_add_line(ret_connect_to, mst_buf_span(&text));
    mst_buf_printf(ret_header, "Host: %s:%s", url->host, url->port);
    mst_buf_printf(ret_url, "https://%.*s:%s", MST_ARG(server_name), url->port);
}
