/*
 * heads.h - the pods on which others depend: a Spark driver, a Ray head, a gang's rank 0, or a pod
 * that owns pods.
 *
 * Tenants write these labels. So being a head only orders the pods of one leaf, and protects no
 * shared resource that the leaf has borrowed.
 */
#ifndef MST_SHARE_HEADS_H
#define MST_SHARE_HEADS_H

#include "cluster/cluster.h"

typedef enum {
    MST_KIN_PLAIN, /* It is a head if some pod names it as its owner. */
    MST_KIN_DEPENDENT,
    MST_KIN_RANK_ZERO, /* It is a head if it is in a gang. */
    MST_KIN_HEAD,
} mst_kin_role;

struct mst_kin {
    uint64_t family; /* A head and its dependents have the same. */
    mst_kin_role role;
};

struct mst_heads {
    MST_VEC(struct mst_kin) pods; /* by row */
};

static inline struct mst_kin mst_kin_of(const struct mst_heads *heads, uint32_t pod)
{
    return pod < heads->pods.n ? heads->pods.v[pod] : (struct mst_kin){ 0 };
}

/* Reads a new pod. With NULL it forgets the row. */
void mst_heads_set(struct mst_heads *heads, const struct mst_syms *syms, uint32_t row,
                   const struct mst_meta *meta);

struct mst_unit_list;
/* Sets `head`, `dependent` and `leads` in a sorted list. A family has at most one head. */
void mst_heads_link(const struct mst_heads *heads, struct mst_unit_list *list);

#endif
