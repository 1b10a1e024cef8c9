/*
 * use.h - how full the cluster is, now and over the whole run.
 *
 * Owns:       one sum per resource. Invariants: a resource is a column of the nodes, or
 * MST_USE_PODS.
 */
#ifndef MST_USE_H
#define MST_USE_H

#include "cluster/cluster.h"

enum { MST_USE_PODS = MST_RES_MAX, MST_USE_COUNT };

struct mst_use {
    int64_t used, of;            /* now; saturating */
    int64_t peak;                /* largest `used` */
    __int128 used_time, of_time; /* integrals over time, in units times milliseconds */
};

struct mst_use_share {
    int64_t used, of;
};

/* Zero-initialised is valid. */
struct mst_uses {
    struct mst_use v[MST_USE_COUNT];
    mst_sym name[MST_RES_MAX];  /* a column can be freed and given to another resource */
    bool provided[MST_RES_MAX]; /* by a DeviceClass */
    /* What the sums consist of, so that only changed rows are read again. */
    MST_VEC(struct mst_use_share) shares; /* per row: `resource_count` columns, then pods */
    __int128 used[MST_USE_COUNT], of[MST_USE_COUNT];
    uint32_t resource_count;
    uint64_t set_generation, change_end;
};

/* A node's share. What a DeviceClass provides in the node's stead is counted under that class. */
struct mst_use mst_use_of_row(const struct mst_cluster *cluster, uint32_t resource, uint32_t row);
/* Takes the sums as they are now. O(changed nodes x resources). */
void mst_uses_take(struct mst_uses *uses, const struct mst_cluster *cluster);
/* What was taken last held for this long. */
void mst_uses_passed(struct mst_uses *uses, int64_t ns);
void mst_uses_done(struct mst_uses *uses);

#endif
