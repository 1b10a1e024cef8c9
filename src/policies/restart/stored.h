/*
 * stored.h - a gang's restart hold as the message of the condition MST_COND_RESTARTING.
 *
 * A sentence is followed by words KEY=VALUE. A value applies until its key comes again, and each
 * word `node=` stands for one stand-in. A reader skips the words that it does not know.
 */
#ifndef MST_RESTART_STORED_H
#define MST_RESTART_STORED_H

#include "api/conditions.h"

enum { MST_STORED_BYTES_MAX = 32768 }; /* The API allows no longer message. */

/* Times and durations are in seconds, and 0 means none. */
struct mst_stored_hold {
    /* These describe the gang, as in struct mst_restart_gang. */
    struct mst_str scheduler, gang;
    int64_t until, created, since, credit, patience, vanished, workload, replica, wanted,
        completing, advanced, progress;
    /* These describe the stand-in. */
    int64_t part, minimum, priority, fixed, reclaimed, started, first_start, runtime, deadline,
        grace, index, limit, loss;
    struct mst_str queue, pool, requests; /* The last reads "cpu:2,memory:1Gi". */
    struct mst_str devices;               /* See mst_devices_describe_claims. */
    struct mst_str like;                  /* This bound member has the same shape. */
    int64_t uid, begun, leaves,
        wait; /* If `like` is the lost member itself, it still terminates. */
    struct mst_str node;
};

/* Appends how `next` differs from `last`. It fails if that is too long or has a blank. */
bool mst_stored_print(const struct mst_stored_hold *last, const struct mst_stored_hold *next,
                      struct mst_buf *out);
/* Advances `hold`, which is zero at first, and `rest`. Returns false at the end or at an error. */
bool mst_stored_next(struct mst_str *rest, struct mst_stored_hold *hold);
/* Removes the text up to the separator from `rest`, and returns it. */
struct mst_str mst_stored_cut(struct mst_str *rest, char separator);

/* Returns the condition if it is true and has a first stand-in, or else NULL. */
const struct mst_condition *mst_stored_find(const mst_conditions *list,
                                            struct mst_stored_hold *ret_first);
/* Returns the name of the scheduler whose hold the object carries, or an absent span. */
struct mst_str mst_stored_by(const struct mst_object *object);

struct mst_engine;
/* Restores the holds in an engine that has made no step. */
void mst_stored_holds_load(struct mst_engine *engine);

#endif
