/*
 * namespace_queues.h - the part of the tree of team queues that concerns one namespace.
 *
 * Invariants: the result has the cluster, the namespace's leaves and the queues above them. It has
 *             no message about a queue, since those can name other namespaces.
 */
#ifndef MST_NAMESPACE_QUEUES_H
#define MST_NAMESPACE_QUEUES_H

#include "view/queue_print.h"

/*
 * `leaves` names the queues of the namespace's jobs, in any order and number; the first eight
 * different ones count. Without any, the queue that a new job would get does. `all` is a view of
 * the engine. If the namespace may use no queue, the result says that queues are off.
 */
struct mst_queues_view mst_namespace_queues(const struct mst_queues_view *all,
                                            struct mst_engine *engine, struct mst_str ns,
                                            mst_strs leaves, struct mst_arena *arena);

/* Writes such a result as one value. */
void mst_namespace_queues_write(const struct mst_queues_view *view, struct mst_json_writer *w);
/* Takes any value, or NULL. Returns false unless `out` can be printed. It borrows nothing. */
bool mst_namespace_queues_read(const struct mst_value *value, struct mst_arena *arena,
                               struct mst_queues_view *out);

#endif
