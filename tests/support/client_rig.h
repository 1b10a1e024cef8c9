/*
 * client_rig.h - a client and an HTTP/1.1 server on loopback that answers by path, on one loop.
 *
 * The server keeps connections open, writes down every request as it came, and has no idea of
 * Kubernetes: what it says is in `answers`, by the first part of the path.
 */
#ifndef MST_CLIENT_RIG_H
#define MST_CLIENT_RIG_H

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/listener.h>
#include <netinet/in.h>
#include <stdio.h>

#include "client/client.h"
#include "tap.h"

enum { RIG_GUARD_S = 30, RIG_PATH_MAX = 64 };

/*
 * How the server goes on after it said its text. RIG_ECHO_ONCE echoes on a new connection, and
 * closes a kept one without an answer.
 */
typedef enum { RIG_KEEP, RIG_CLOSE, RIG_HANG, RIG_ECHO, RIG_ECHO_ONCE, RIG_FLOOD } rig_then;

struct rig_answer {
    const char *path, *text;
    rig_then then;
};

struct rig {
    struct event_base *loop;
    struct evconnlistener *listener;
    const struct rig_answer *answers;
    size_t answer_count;
    uint32_t connections, requests; /* so far */
    bool new_connection;            /* no request since the last connection */
    struct mst_buf log;             /* the requests */
    char url[64];
    struct mst_connection connection;
    struct mst_client_options options;
    struct mst_client *client;
    bool timed_out;
    void *extra; /* of the test */
    MST_VEC(struct bufferevent *) open;
};

/* ---- the server ---- */

void rig_close(struct rig *rig, struct bufferevent *bev);

void rig_event(struct bufferevent *bev, short what, void *ctx);

void rig_sent(struct bufferevent *bev, void *ctx);

void rig_echo(struct bufferevent *bev, const char *request, size_t n);

void rig_answer(struct rig *rig, struct bufferevent *bev, const char *request, size_t n);

/* One whole request after the other. */
void rig_read(struct bufferevent *bev, void *ctx);

void rig_accept(struct evconnlistener *listener, evutil_socket_t fd, struct sockaddr *address,
                int n, void *ctx);

/* ---- both ---- */

void rig_begin(struct rig *rig, const struct rig_answer *answers, size_t count);

/* After the test has changed what it wants of options and connection. */
void rig_client(struct rig *rig);

void rig_end(struct rig *rig);

void rig_guard(evutil_socket_t fd, short what, void *ctx);

/* Until the client has nothing under way, or for `ms` if that is not 0. */
void rig_run(struct rig *rig, int ms);

/* ---- replies, kept ---- */

struct rig_reply {
    struct rig *rig;
    uint32_t told;
    mst_net net;
    int status;
    int64_t retry_after_s;
    struct mst_buf type, body, problem, reason, data;
    uint32_t pieces, enough_after; /* of a stream; 0: all of it */
};

void rig_done(void *ctx, const struct mst_reply *reply);

bool rig_data(void *ctx, struct mst_str bytes);

void rig_reply_done(struct rig_reply *kept);

/* Sends one request, runs until it is over. */
void rig_ask(struct rig *rig, struct mst_request_spec spec, struct rig_reply *kept);

void rig_get(struct rig *rig, const char *path, struct rig_reply *kept);

bool rig_has(const struct mst_buf *buf, const char *text);

#endif
