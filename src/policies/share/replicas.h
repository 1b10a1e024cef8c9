/*
 * replicas.h - what protectCovered keeps of a team's services.
 *
 * muster spreads replicas, so the oldest ones of a service that has grown can sit on all of its
 * nodes. Shielding exactly those would keep an owner from the nodes that the service borrows. So
 * the services of one priority keep their covered amount, and each covered one its first replica.
 * A further covered replica may go in place of the borrowed ones that are next in line for the
 * cover. Both kinds are called traded.
 *
 * Not here: the sum of what a set of victims takes (lending.c).
 */
#ifndef MST_SHARE_REPLICAS_H
#define MST_SHARE_REPLICAS_H

#include "share/teammates.h"

/* Sets `is_replica`, `is_further` and `is_hold` in a leaf's new list. */
void mst_replicas_mark(const struct mst_unit_source *source, struct mst_unit_list *list);
/*
 * Adds `bits` to `traded` at the level, by the units' `fits`. `ret_tradable` gets, by shared
 * counter, what the traded units may lose together.
 */
void mst_replicas_trade(const struct mst_unit_source *source, struct mst_unit_list *list,
                        uint32_t level, uint8_t bits, int64_t *ret_tradable);
/* Returns the highest priority at which replicas are traded, or may come to be; or INT64_MIN. */
int64_t mst_replicas_trading_priority(const struct mst_teammate_trial *trial);

#endif
