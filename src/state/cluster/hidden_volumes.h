/*
 * hidden_volumes.h - pending pods as they would be without their volumes, for the time of a search.
 *
 * Each pod with a claim of its own has a class of its own, so a search cannot tell that the ranks
 * of a gang are interchangeable. Volumes only keep pods off nodes: what does not fit without them
 * does not fit with them.
 *
 * Owns:       temporary classes, which are neither interned nor reference-counted.
 * Invariants: while their volumes are hidden, the pods have no nomination, and no event reaches the
 *             cluster. They are on no node when their volumes are hidden or restored.
 */
#ifndef MST_HIDDEN_VOLUMES_H
#define MST_HIDDEN_VOLUMES_H

#include "cluster/cluster.h"

struct mst_hidden_volumes {
    struct mst_cluster *cluster;
    const uint32_t *pods;
    uint32_t pod_count;
    struct {
        uint32_t class_id, volumes;
    } * own;                   /* [pod_count] */
    uint32_t first, class_end; /* the ids of the temporary classes */
};

/* Returns false, and changes nothing, unless two of the pods differ only in their volumes. */
bool mst_volumes_hide(struct mst_cluster *c, const uint32_t *pods, uint32_t pod_count,
                      struct mst_arena *arena, struct mst_hidden_volumes *out);
void mst_volumes_reveal(const struct mst_hidden_volumes *hidden);

#endif
