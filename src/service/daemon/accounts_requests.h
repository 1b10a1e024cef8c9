/*
 * accounts_requests.h - sends the requests of engine/bookkeeper.h when they are due.
 *
 * Owns: the bookkeeper, a timer, and the request in flight. Borrows all options.
 */
#ifndef MST_ACCOUNTS_REQUESTS_H
#define MST_ACCOUNTS_REQUESTS_H

#include "client/client.h"

struct mst_accounts_requests;
struct mst_engine;
struct mst_writer;

struct mst_accounts_requests_options {
    struct event_base *loop;
    struct mst_client *client;
    struct mst_engine *engine; /* new */
    struct mst_writer *writer; /* logs and counts the failures among its own */
    struct mst_str ns;
    int64_t (*now_ns)(void *ctx); /* the engine's time */
    void *ctx;
};

/* Returns NULL if the engine has no accounts. The other functions take that too. */
struct mst_accounts_requests *mst_accounts_requests_new(
    const struct mst_accounts_requests_options *options);
void mst_accounts_requests_free(struct mst_accounts_requests *requests);

/* Must follow the engine's first step. */
void mst_accounts_requests_poll(struct mst_accounts_requests *requests);
/* Begins the last write, which is then pending. */
void mst_accounts_requests_stop(struct mst_accounts_requests *requests);
bool mst_accounts_requests_pending(const struct mst_accounts_requests *requests);

#endif
