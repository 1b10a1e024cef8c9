/*
 * renewing_server.h - an HTTPS server that keeps connections open, with a thread for each, and
 * whose identity can be replaced while it serves.
 *
 * Answers "NAME NUMBER": the name in the client's certificate ("-" without one), and which of its
 * connections it is, from 1. A GET of /watch gets "one\n" and, once it is told to go on, "two\n".
 */
#ifndef MST_RENEWING_SERVER_H
#define MST_RENEWING_SERVER_H

#include <netinet/in.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include "certificates.h"

enum { RENEWING_CONNECTIONS_MAX = 128 };

/* What becomes of requests of whom the server does not like. */
typedef enum { REFUSE_401, REFUSE_HANG_UP } refusal;

struct renewing_server;

struct renewing_connection {
    struct renewing_server *server;
    SSL_CTX *ctx;
    int fd;
    uint32_t number;
    pthread_t thread;
};

struct renewing_server {
    int fd;
    uint32_t port;
    pthread_t thread;
    pthread_mutex_t lock; /* of all below */
    pthread_cond_t more;
    SSL_CTX *ctx;
    const char *refused; /* a name; NULL: nobody's */
    refusal how;
    bool go_on;
    struct renewing_connection connections[RENEWING_CONNECTIONS_MAX];
    uint32_t count;
};

void renewing_say(SSL *ssl, const char *status, const char *body);

void renewing_watch(struct renewing_server *server, SSL *ssl);

/* False: the connection is over. */
bool renewing_answer(struct renewing_connection *c, SSL *ssl);

void *renewing_connection_run(void *ctx);

void *renewing_accept(void *ctx);

int renewing_accept_any(int ok, X509_STORE_CTX *ctx);

/* New connections are served with this; those that are open stay as they are. */
void renewing_identity(struct renewing_server *server, const struct certificate *c);

void renewing_refuse(struct renewing_server *server, const char *name, refusal how);

void renewing_go_on(struct renewing_server *server);

/* Ends what is open: the next request needs a new connection. */
void renewing_hang_up(struct renewing_server *server);

uint32_t renewing_count(struct renewing_server *server);

void renewing_begin(struct renewing_server *server, const struct certificate *c);

void renewing_end(struct renewing_server *server);

#endif
