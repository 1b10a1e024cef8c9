/*
 * returns.h - replaces the victims whose workload is not simulated, as in a snapshot.
 *
 * A snapshot has no pod templates, so the replacement is a copy of the victim.
 */
#ifndef MST_FORECAST_RETURNS_H
#define MST_FORECAST_RETURNS_H

#include "sim/apiserver.h"

struct mst_return {
    uint32_t victim; /* an index into `served` */
    int64_t at_ns;
};

/* Zero-initialised is empty. The server must be freed first. */
struct mst_returns {
    MST_VEC(struct mst_return) all; /* by time */
    uint32_t done;
    struct mst_arena arena;
};
void mst_returns_done(struct mst_returns *returns);

/* The victim has just gone. */
void mst_returns_add(struct mst_returns *returns, const struct mst_apiserver *server,
                     uint32_t victim);
/* Returns when the next replacement is due, or MST_NEVER. */
int64_t mst_returns_next(const struct mst_returns *returns);
/* Creates that replacement. */
void mst_returns_step(struct mst_returns *returns, struct mst_apiserver *server);

#endif
