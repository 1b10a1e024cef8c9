/*
 * live_get.h - single requests to a connected cluster, beside the lists of live.h.
 */
#ifndef MST_LIVE_GET_H
#define MST_LIVE_GET_H

#include "cli/live.h"

struct mst_got {
    int status;                     /* 0 without a usable answer */
    const struct mst_value *object; /* only with the status 200 */
    struct mst_str problem;
    bool login_failed; /* Another request may prompt again. */
};

/* Waits for the answer. The result lives in `arena`. */
struct mst_got mst_live_get(struct mst_live *live, struct mst_str path, struct mst_arena *arena);
/* `ns` must be a valid name. */
struct mst_got mst_live_get_config_map(struct mst_live *live, struct mst_str ns, const char *name,
                                       struct mst_arena *arena);
/* Asks for one object of a core kind, so the status 403 tells that it may not be listed. */
struct mst_got mst_live_try_list(struct mst_live *live, struct mst_str ns, const char *plural,
                                 struct mst_arena *arena);

#endif
