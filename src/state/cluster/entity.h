/*
 * entity.h - a typed reference to what is scheduled as one: a pod, a PodGroup or a tree of groups.
 *
 * PodGroups and CompositePodGroups are both rows of mst_cluster.groups. This file also decides
 * which pods of an entity are one job, so that no policy has a rule of its own.
 */
#ifndef MST_ENTITY_H
#define MST_ENTITY_H

#include "cluster/cluster.h"

typedef enum { MST_ENTITY_POD, MST_ENTITY_GROUP, MST_ENTITY_COMPOSITE } mst_entity_kind;
enum { MST_ENTITY_KINDS = MST_ENTITY_COMPOSITE + 1 };

struct mst_ref {
    mst_entity_kind kind;
    uint32_t row;
};

static inline struct mst_ref mst_pod_ref(uint32_t row)
{
    return (struct mst_ref){ MST_ENTITY_POD, row };
}

static inline struct mst_ref mst_group_ref(const struct mst_cluster *cluster, uint32_t row)
{
    const bool composite = cluster->groups.v[row].composite;
    return (struct mst_ref){ composite ? MST_ENTITY_COMPOSITE : MST_ENTITY_GROUP, row };
}

/* True if the row is one of mst_cluster.groups. */
static inline bool mst_ref_is_group(struct mst_ref ref)
{
    return ref.kind != MST_ENTITY_POD;
}

/* The kind of the object in the API. */
mst_kind mst_entity_api_kind(mst_entity_kind kind);
/* "Pod", "PodGroup" or "CompositePodGroup". */
const char *mst_entity_kind_name(mst_entity_kind kind);
/* The same in lower case, as metric labels and eviction messages spell it. */
const char *mst_entity_label(mst_entity_kind kind);

/* What all entities have. The texts are borrowed from the row. */
struct mst_entity_meta {
    mst_sym ns;
    struct mst_str name, uid;
    int32_t priority;
};
struct mst_entity_meta mst_ref_meta(const struct mst_cluster *cluster, struct mst_ref ref);
/* True if the row still holds the object with this UID. Rows are reused after a deletion. */
bool mst_ref_exists(const struct mst_cluster *cluster, struct mst_ref ref, struct mst_str uid);

/*
 * Returns whether each pod is a job of its own. That holds for a standalone pod, and for a group or
 * tree without a gang, such as the basic PodGroup of a plain Job. O(groups of the tree).
 */
bool mst_entity_runs_singly(const struct mst_cluster *cluster, struct mst_ref entity);
/*
 * Returns the root whose pods all move when this pod does, or MST_ROW_NONE if it moves alone. A
 * gang ties pods together, and so do disruptionMode all and a required topology domain.
 */
uint32_t mst_pod_moves_with(const struct mst_cluster *cluster, uint32_t pod);

/* By creation, then by name. */
static inline bool mst_pod_is_older(const struct mst_pod_row *a, const struct mst_pod_row *b)
{
    return a->created.unix_s != b->created.unix_s ? a->created.unix_s < b->created.unix_s
                                                  : mst_str_cmp(a->name, b->name) < 0;
}

/* A slot is a dense number for each pod and group, so that one array can hold both. */
static inline uint32_t mst_entity_slot(struct mst_ref entity)
{
    return 2 * entity.row + mst_ref_is_group(entity);
}

static inline bool mst_slot_is_group(uint32_t slot)
{
    return slot & 1;
}

/* The row in mst_cluster.groups if the slot is a group's, and else in mst_cluster.pods. */
static inline uint32_t mst_slot_row(uint32_t slot)
{
    return slot / 2;
}

/* The slot of the pod itself, even if the pod is a member of a group. */
static inline uint32_t mst_pod_own_slot(uint32_t pod)
{
    return mst_entity_slot(mst_pod_ref(pod));
}

#endif
