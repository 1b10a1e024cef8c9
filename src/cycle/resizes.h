/*
 * resizes.h - running pods whose in-place resize the kubelet has deferred for lack of capacity.
 *
 * They are not in the scheduling queue: each has one candidate node, and is evaluated again when
 * that node or a pod on it changes.
 *
 * Source: spec/v1.38.md 5, spec/plugins.md 4.21.
 */
#ifndef MST_RESIZES_H
#define MST_RESIZES_H

#include "cycle/engine.h"

struct mst_resize;

/* Zero-initialised is valid and empty. */
struct mst_resizes {
    MST_VEC(struct mst_resize *) pods; /* by descending priority, then arrival */
    struct mst_map node_flags;         /* by name; only nodes that have a flag */
};

/* Call after the cluster has taken the update of an assigned pod. */
void mst_resizes_pod_set(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod);
void mst_resizes_pod_removed(struct mst_engine *engine, uint32_t row);
void mst_resizes_node_set(struct mst_engine *engine, const struct mst_node *node);
void mst_resizes_node_removed(struct mst_engine *engine, struct mst_str name);
/* Makes every resize due. */
void mst_resizes_retry(struct mst_engine *engine);
/* Evaluates the resizes that are due. O(deferred pods) when none is. */
void mst_resizes_poll(struct mst_engine *engine);
/* When the next one is due, at least `now_ns`; INT64_MAX: none. */
int64_t mst_resizes_deadline(const struct mst_engine *engine, int64_t now_ns);
void mst_resizes_done(struct mst_resizes *resizes);

#endif
