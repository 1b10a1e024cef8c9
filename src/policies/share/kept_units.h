/*
 * kept_units.h - keeps a leaf's units, their totals and their order as jobs come and go.
 *
 * The ledger notes each pod that may have changed. An update drops the units of those pods' jobs
 * and appends them again, which keeps the totals. Only a reader of the list pays for closing the
 * gaps, and for finding the new units' places in the order.
 *
 * Invariants: an arranged list equals a new one, also in its indices. So no result depends on how
 *             often it was read.
 */
#ifndef MST_SHARE_KEPT_UNITS_H
#define MST_SHARE_KEPT_UNITS_H

#include "base/base.h"

struct mst_reclaim;
struct mst_share;
struct mst_unit_source;

/* The units of the pod's job may change, in the leaf to which the pod is charged now. */
void mst_units_note(struct mst_share *s, uint32_t pod);
/* The same for all pods of the tree that the group is in. */
void mst_units_note_tree(struct mst_share *s, uint32_t group);
/* False while the ledger lags or a trial may have edited a job, since no note tells of that. */
bool mst_units_are_noted(const struct mst_reclaim *r);
/* Renews the leaf's `totals`, usually in O(pods of the jobs that have changed). */
void mst_kept_units_update(struct mst_reclaim *r, const struct mst_unit_source *s);
/* Also renews its `list` and `member_of`. Copies each unit, but compares only the new ones. */
void mst_kept_units_arrange(struct mst_reclaim *r, const struct mst_unit_source *s);

#endif
