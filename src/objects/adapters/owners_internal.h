/*
 * owners_internal.h - the record of a workload, which owners.c keeps and owner_layout.c reads.
 */
#ifndef MST_OWNERS_INTERNAL_H
#define MST_OWNERS_INTERNAL_H

#include "adapters/followers.h"

#define MST_LWS_REVISION MST_LWS_PREFIX "template-revision-hash"
/* A Job's back-off delays a replacement by at most ten minutes. */
#define MST_MEMBERS_WAIT_NS (900 * MST_NS_PER_S)

struct mst_known_owner {
    mst_kind kind;
    MST_VEC(struct mst_foreign_gang *) gangs;
    uint64_t version;  /* a hash of what follows; 0: the object does not exist */
    uint64_t ordinary; /* as in a->ordinary, or 0; the version is 0 then */
    bool wanted, declined, leader_first, joins_jobs, elastic;
    bool split;     /* One of its pods has declined adoption. */
    bool edited;    /* The owner's generation is above 1. */
    bool adoptable; /* Its obstacle does not hold for adopted pods. */
    int64_t min, masters, late, finished, restarts, jobs, finished_jobs;
    MST_VEC(struct mst_later_role) roles; /* Their names are only in the maps. */
    struct mst_map later;                 /* role -> index in `roles` */
    struct mst_map exclusive;             /* the same */
    struct mst_map worker_groups;         /* the same, for the groups of a RayCluster */
    struct mst_map outsiders; /* It maps a pod's id to its role's symbol and its origin_of. */
    const char *evidence;     /* This and `plain_min` are those of the inference. */
    int64_t plain_min;
    MST_VEC(struct mst_kept_role) late_roles;
    struct mst_buf uid, obstacle, invalid;
    struct mst_buf templates; /* see mst_follower_rule */
    mst_sym revision;         /* the one that they probably belong to */
    uint64_t revision_sync;   /* 1 + a->syncs when that was found */
    struct mst_buf json;      /* with its annotations; empty if it has none */
    struct mst_str key, name; /* "NS/kind-NAME" and its suffix "kind-NAME" */
    char text[];
};

/* Returns NULL unless the role starts later or has exclusive topology. */
const struct mst_later_role *mst_owner_role_of(const struct mst_known_owner *owner,
                                               const struct mst_owner_link *link);
bool mst_owner_is_exclusive(const struct mst_known_owner *owner, const struct mst_owner_link *link);
/* Whether the role's pods are in a tree with a leaf for each Job that has exclusive topology. */
bool mst_owner_is_in_tree(const struct mst_known_owner *owner, const struct mst_later_role *role);
struct mst_str mst_owner_job_of(struct mst_adapters *a, const struct mst_gang_member *m);
/* Whether the pod is standalone, and has nothing to wait for or to be told. */
bool mst_owner_needs_no_gang(const struct mst_adapters *a, const struct mst_foreign_gang *gang,
                             const struct mst_gang_member *m);
/* Counts those that the gang would wait for in vain. Late members are not in owner->min. */
int64_t mst_owner_count_outsiders(const struct mst_known_owner *owner, const struct mst_layout *l,
                                  bool with_late);

/* ray_workers.c: gives the oldest `minReplicas` of each group the order MST_ORDER_REQUIRED. */
void mst_ray_workers_order(const struct mst_known_owner *owner, struct mst_layout *l);

#endif
