/*
 * closing.h - what the planned maintenance of a node means for the job in the current trial.
 *
 * Invariants: outside a trial no node is refused or doubtful. Time only adds to a job's refused
 *             nodes, until a node's own columns change.
 * Not here:   reading nodes and following the clock (maintenance/maintenance.c).
 */
#ifndef MST_CLOSING_H
#define MST_CLOSING_H

#include "cluster/entity.h"

#define MST_LABEL_MAINTENANCE "scheduling.muster/maintenance-time"
#define MST_LABEL_GKE_MAINTENANCE "cloud.google.com/scheduled-maintenance-time"

/* These are the bits of mst_nodes.maintenance. */
enum {
    MST_NODE_ANNOUNCED = 1 << 0, /* A condition speaks of maintenance. */
    MST_NODE_CLOSED = 1 << 1,    /* Its time has come. */
    MST_NODE_IMMINENT = 1 << 2,  /* A condition says that it is at hand, whatever its label says. */
    MST_NODE_REFUSING = 1 << 3,  /* The node is closed because its kubelet keeps refusing pods. */
};

static inline bool mst_closes_by(const struct mst_nodes *nodes, uint32_t row, int64_t time_s)
{
    return nodes->closes_s[row] && nodes->closes_s[row] <= time_s;
}

static inline bool mst_closing_refuses(const struct mst_cluster *c, uint32_t row)
{
    return mst_closes_by(&c->nodes, row, c->stay.needed_s);
}

/* Returns whether the job may use the node, but should prefer any other. */
static inline bool mst_closing_doubts(const struct mst_cluster *c, uint32_t row)
{
    if (c->nodes.maintenance[row] & MST_NODE_IMMINENT)
        return c->stay.wanted_s && !mst_closing_refuses(c, row);
    if (c->nodes.closes_s[row])
        return c->nodes.closes_s[row] <= c->stay.wanted_s && !mst_closing_refuses(c, row);
    return c->stay.wanted_s && c->nodes.maintenance[row] & MST_NODE_ANNOUNCED;
}

/* Returns whether a drain costs the pod little, provided that it is in no gang. */
static inline bool mst_pod_bears_drain(const struct mst_pod_row *p)
{
    return p->movable_owner || p->runtime.service;
}

/* Returns `terms` with the times that follow for these pending pods of one job. */
struct mst_stay mst_stay_of(const struct mst_cluster *c, struct mst_stay terms,
                            const uint32_t *pods, uint32_t count);
/* Makes the filter judge nodes by `stay`, and returns the previous one. */
struct mst_stay mst_stay_set(struct mst_cluster *c, struct mst_stay stay);

#endif
