/*
 * bookkeeper.h - when a leader reads and writes the ConfigMap of the accounts, and with what.
 *
 * A driver sends the requests, one at a time. They are no effects, so no recording depends on them.
 * A leader reads once, and again only after a write has not succeeded. If a queue has an
 * allocation, the leader publishes the spending (teams/allocation.h) of what is then stored. Only
 * its echo in the watch bears on decisions.
 *
 * While the dates of the answers are over five minutes from its own clock, a leader only reads.
 * Each leader begins with a read, so a clock that is wrong from the start changes nothing.
 *
 * Invariants: each write is conditional on the version that the accounts in memory come from.
 *             A late write thus fails, or makes the next one fail. The entries since the last
 *             confirmed write are then posted to what is stored, unless that is damaged or newer.
 */
#ifndef MST_BOOKKEEPER_H
#define MST_BOOKKEEPER_H

#include "base/err.h"

struct mst_engine;
struct mst_bookkeeper;

typedef enum {
    MST_ACCOUNTS_GET,
    MST_ACCOUNTS_CREATE,  /* a server-side apply, which leaves an existing ConfigMap as it is */
    MST_ACCOUNTS_PATCH,   /* a merge patch, whose answer needs only the metadata */
    MST_ACCOUNTS_PUBLISH, /* an apply of MST_QUEUE_USAGE_NAME, by a field manager of its own */
} mst_accounts_verb;

struct mst_accounts_request {
    mst_accounts_verb verb;
    struct mst_str body; /* valid until the next request */
};

struct mst_accounts_answer {
    int status; /* of HTTP; 0 without an answer */
    struct mst_str body, problem;
    int64_t server_s; /* its header Date, in Unix seconds; 0: unknown */
};

/* The engine must be new, and outlive the result. Returns NULL without team queues or runs. */
struct mst_bookkeeper *mst_bookkeeper_new(struct mst_engine *engine);
void mst_bookkeeper_free(struct mst_bookkeeper *keeper);

/* Returns when the next request is due, or INT64_MAX in a standby and while one is in flight. */
int64_t mst_bookkeeper_due(const struct mst_bookkeeper *keeper);
/* A request must be due. Later calls of the engine are no earlier than `now_ns`. */
struct mst_accounts_request mst_bookkeeper_request(struct mst_bookkeeper *keeper, int64_t now_ns);
/* Errors are for the administrator. The next try is then due in a minute. */
mst_rc mst_bookkeeper_answer(struct mst_bookkeeper *keeper, int64_t now_ns,
                             const struct mst_accounts_answer *answer, struct mst_err *err)
    MST_WARN_UNUSED;

/* Makes a last write due within a second. Only one call is allowed. */
void mst_bookkeeper_stop(struct mst_bookkeeper *keeper, int64_t now_ns);
/* Returns whether that write has neither succeeded nor failed yet. */
bool mst_bookkeeper_is_stopping(const struct mst_bookkeeper *keeper);

#endif
