/*
 * https_client.h - for tests: a blocking client in a thread of its own, while the loop of the
 * server under test turns; and certificates to show.
 */
#ifndef MST_TEST_HTTPS_CLIENT_H
#define MST_TEST_HTTPS_CLIENT_H

#include <arpa/inet.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "base/mem.h"
#include "server/https.h"

struct test_cert {
    X509 *cert;
    EVP_PKEY *key;
};

/* Signed by `issuer`, or by itself. `groups` end with NULL. */
struct test_cert test_cert_make(const char *cn, const char *const *groups,
                                const struct test_cert *issuer);

void test_cert_done(struct test_cert *c);

void test_cert_write(const struct test_cert *c, const char *cert_file, const char *key_file);

/* One connection: sends, then reads until the server closes or `answers` answers are there. */
struct test_client {
    int port, family; /* family 0: IPv4 */
    bool plain, garbage, close_early;
    struct mst_str send;
    int answers; /* 0: until the end */
    const struct test_cert *cert;
    /* results */
    struct mst_buf got;
    char served[128]; /* CN of the server's certificate */
    bool handshake_failed;
    /* inside */
    struct event_base *loop;
    int done_pipe[2];
};

/* How many whole answers, by their Content-Length; an answer to HEAD must come alone. */
int test_count_answers(const struct mst_buf *got);

int test_connect(const struct test_client *c);

void test_talk(struct test_client *c, int fd, SSL *ssl);

void test_talk_tls(struct test_client *c, int fd);

void *test_client_main(void *arg);

void test_client_over(evutil_socket_t fd, short events, void *arg);

/* Runs the client to its end while the loop turns. The result is to be given to mst_buf_done. */
void test_client_run(struct test_client *c, struct event_base *loop);

bool test_got(const struct test_client *c, const char *text);

#endif
