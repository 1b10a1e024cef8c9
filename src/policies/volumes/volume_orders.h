/*
 * volume_orders.h - a gang gets the new volume that its members share before any of them is bound.
 *
 * A provisioner makes such a volume for one selected node, and only the volume tells which other
 * nodes reach it. So a gang that does not fit one node supposes that all do.
 * An attempt that succeeds selects a node and ends with nominations, and the gang is placed again
 * when the volume exists.
 *
 * Invariants: a claim holds nodes for three times bindTimeoutSeconds from its first order. After
 *             that it is overdue, and its gangs neither hold, reserve nor evict. The claim stores
 *             that time.
 */
#ifndef MST_VOLUME_ORDERS_H
#define MST_VOLUME_ORDERS_H

#include "context/protocol.h"

#define MST_CAUSE_NEW_VOLUME "waits for its new volume"

/* Within a trial: which ordered volume its gang waits for, or an absent span. */
struct mst_str mst_volume_wait_text(const struct mst_engine *engine, struct mst_arena *arena);

#endif
