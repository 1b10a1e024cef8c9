/*
 * tls_server.h - an HTTPS server in a thread: answers every request with the name in the client's
 * certificate ("-" without one) and the server name that was asked for, then closes.
 */
#ifndef MST_TLS_SERVER_H
#define MST_TLS_SERVER_H

#include <netinet/in.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include "certificates.h"

struct tls_server {
    SSL_CTX *ctx;
    int fd;
    uint32_t port;
    pthread_t thread;
};

void tls_answer(SSL *ssl);

void *tls_serve(void *ctx);

int tls_accept_any(int ok, X509_STORE_CTX *ctx);

void tls_server_begin(struct tls_server *server, const struct certificate *identity);

void tls_server_end(struct tls_server *server);

#endif
