/*
 * curl_help.h - what our users of libcurl have in common.
 */
#ifndef MST_CURL_HELP_H
#define MST_CURL_HELP_H

#include <curl/curl.h>

#include "base/mem.h"

/* Every option is one that libcurl 7.81 knows; failing to set one is a bug or no memory. */
#define MST_CURL_SET(curl, option, value)                                                          \
    do {                                                                                           \
        const CURLcode set_code_ = curl_easy_setopt((curl), (option), (value));                    \
        mst_assert(set_code_ == CURLE_OK);                                                         \
    } while (0)

/* A CURLOPT_CAPATH without authorities. In libcurl 8.22, NULL restores the built-in directory. */
#define MST_CURL_NO_DIRECTORY "/dev/null"

/* An option that is text; libcurl keeps its own copy. Absent text sets NULL. */
void mst_curl_set_text(CURL *curl, CURLoption option, struct mst_str text);
/* An option that is bytes; libcurl keeps its own copy. Absent bytes set NULL. */
void mst_curl_set_blob(CURL *curl, CURLoption option, struct mst_str bytes);
/*
 * libcurl has each option of TLS twice: for the server, and for an https:// proxy. Go has one
 * configuration, so callers give both peers the same settings.
 */
struct mst_tls_peer_options {
    CURLoption version, verify_peer, verify_host, ca_directory;
    CURLoption ca_blob, ca_file, cert_blob, cert_file, key_blob, key_file;
};
extern const struct mst_tls_peer_options mst_tls_of_server, mst_tls_of_proxy;

/*
 * Requires TLS 1.2, and says whether the peer's certificate is checked. As in Go, only the
 * authorities of `ca_blob` or `ca_file` count, and not also the system's directory.
 */
void mst_curl_set_checks(CURL *curl, const struct mst_tls_peer_options *peer, bool verify);
/* Allows only HTTP and HTTPS, also after a redirect. */
void mst_curl_only_http(CURL *curl);
/* Adds one to `attempts` whenever libcurl is about to send the request. */
void mst_curl_count_attempts(CURL *curl, uint32_t *attempts);
/*
 * Whether a handle whose transfer has ended with `code` may serve another request: only after a
 * success at the first attempt. Depending on its version, libcurl otherwise keeps a pending rewind
 * of the body, a count of retries or an errno, and fails later requests for them.
 */
bool mst_curl_is_reusable(CURL *curl, CURLcode code, uint32_t attempts);
/* Appends a line; `list` may start as NULL. */
void mst_curl_add_line(struct curl_slist **list, struct mst_str line);

/* A URL in parts. Text is libcurl's until mst_url_done. */
struct mst_url {
    char *scheme, *host, *port, *path; /* host: as in the URL, IPv6 in brackets */
    char *query;                       /* NULL: none */
};

/* False: it is no URL of a host. */
bool mst_url_split(struct mst_str text, struct mst_url *out);
void mst_url_done(struct mst_url *url);
/* Replaces `url` with the target of a redirect from it. False: `location` is not valid. */
bool mst_url_follow(struct mst_buf *url, struct mst_str location);
/* Appends `text`, percent-encoded except for letters, digits and "-._~". */
void mst_url_escape(struct mst_str text, struct mst_buf *out);

/* "localhost", 127.0.0.0/8 or "[::1]". */
bool mst_host_is_loopback(const char *host);

/*
 * With a server name that differs from the URL's host, the connection goes where the URL says while
 * the certificate is asked for and checked under that name: libcurl does it for a URL with the name
 * as host, a detour to the address, and a Host header of our own.
 *
 * ret_url          "https://NAME:PORT" without a path.
 * ret_connect_to   for CURLOPT_CONNECT_TO.
 * ret_header       "Host: HOST:PORT".
 */
void mst_curl_detour(const struct mst_url *url, struct mst_str server_name, struct mst_buf *ret_url,
                     struct curl_slist **ret_connect_to, struct mst_buf *ret_header);

#endif
