/*
 * fake_client.h - a client whose server is the test: requests wait until the test answers them.
 *
 * Defines mst_client_send and mst_client_cancel, which win over those of the library, so that the
 * code under test talks to the test alone. Answers are given between turns of the loop, as the real
 * client does.
 */
#ifndef MST_FAKE_CLIENT_H
#define MST_FAKE_CLIENT_H

#include <event2/event.h>

#include "base/mem.h"
#include "client/client.h"

enum { FAKE_PENDING_MAX = 16 };

struct mst_request_handle {
    struct mst_request_spec spec; /* text of the copies below */
    struct mst_buf path, body;
    struct mst_client *client;
};

/* One per test: a loop, and the requests that wait, in the order they came. */
struct mst_client {
    struct event_base *loop;
    struct mst_request_handle *pending[FAKE_PENDING_MAX];
    uint32_t n;
    uint32_t sent, cancelled;
};

/* ---- for the test ---- */

/* Ends the request with this answer; the handle is gone. */
void fake_finish(struct mst_request_handle *h, const struct mst_reply *reply);

void fake_answer(struct mst_request_handle *h, int status, const char *body);

void fake_fail(struct mst_request_handle *h, mst_net net);

/* Bytes of a stream. False: the code under test had enough, and the request has ended. */
bool fake_bytes(struct mst_request_handle *h, struct mst_str bytes);

bool fake_text(struct mst_request_handle *h, const char *text);

/* A whole body and its end. */
void fake_body(struct mst_request_handle *h, const char *text);

/* Runs the loop until a request waits, which is returned; NULL after `ms` without one. */
struct mst_request_handle *fake_next(struct mst_client *c, int64_t ms);

/* With exact timers: the coarse ones make a wait of a millisecond take five. */
void fake_init(struct mst_client *c);

void fake_done(struct mst_client *c);

/* A timer callback that sets the bool at `ctx`. */
void fake_over(evutil_socket_t fd, short what, void *ctx);

#endif
