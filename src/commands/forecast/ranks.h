/*
 * ranks.h - what the rules of the order read of a waiting job, kept beyond its start in a forecast.
 */
#ifndef MST_FORECAST_RANKS_H
#define MST_FORECAST_RANKS_H

#include "share/report.h"

struct mst_start_rank {
    uint32_t place;         /* in its line at present; 0: it cannot be tried yet */
    int32_t queue_priority; /* as it is declared */
    mst_sym user;           /* MST_SYM_NONE: users take no turns */
    bool spare;
    int64_t from_ns, delay_ns; /* as in struct mst_turn */
};

/* Takes an entry of mst_line_positions. */
struct mst_start_rank mst_start_rank_of(struct mst_engine *engine,
                                        const struct mst_share_position *position);
/* Returns whether the team of a pod that has just started is within its guarantee. */
bool mst_starts_guaranteed(struct mst_engine *engine, uint32_t pod);

#endif
