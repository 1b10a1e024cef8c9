/*
 * aside.h - the jobs that are set aside, because the scheduler crashed while it worked on them.
 *
 * A job has two keys, and a pod belongs to it if either matches. The lineage covers new pods of the
 * same workload, and the gang covers members with other owners. Both hash names, so they outlast a
 * process, and a job that is submitted again.
 *
 * An entry can also stand for a kin, which is all jobs whose names differ only in the final digits.
 *
 * Not here: the beginning and the end, and the reports (engine/set_aside.c).
 */
#ifndef MST_ASIDE_H
#define MST_ASIDE_H

#include "cluster/entity.h"

/* This is the reason of the conditions and of the Event. */
#define MST_REASON_SET_ASIDE "SetAside"
#define MST_CAUSE_SET_ASIDE "set aside after a crash of muster"
/* The commands read these phrases back from conditions, so never reword them. */
#define MST_SAYS_UNREAD "while it read this job"
#define MST_SAYS_KIN " or others whose names differ only in the final digits"

struct mst_aside {
    uint64_t lineage; /* See mst_pod_lineage. Either key is 0 if the job has none. */
    uint64_t gang;    /* See mst_gang_key. */
    int64_t until_ns; /* INT64_MAX: the engine runs on a snapshot, and never tries the job. */
    bool unread;      /* The pending pods of the lineage get no rows. */
    bool is_kin;      /* A scheduler has put the result of mst_pod_kin into `lineage`. */
};

struct mst_asides {
    MST_VEC(struct mst_aside) list;
    struct mst_map by_key; /* The value is an index into `list`. */
};

/* A signal handler may call this function. */
uint64_t mst_gang_key(const struct mst_syms *syms, mst_sym ns, struct mst_str name);

/* Each returns NULL unless the job is set aside. */
const struct mst_aside *mst_aside_by_key(const struct mst_cluster *cluster, uint64_t key);
/* If both the lineage and the kin are set aside, returns the entry that ends later. */
const struct mst_aside *mst_aside_by_name(const struct mst_cluster *cluster, uint64_t lineage,
                                          uint64_t kin);
const struct mst_aside *mst_aside_of_pod(const struct mst_cluster *cluster, uint32_t pod);
/* A group stands for its tree. O(its pods) while any job is set aside. */
const struct mst_aside *mst_aside_of(const struct mst_cluster *cluster, struct mst_ref entity);

/* Returns when the job of the pod or group comes back, or 0 if it is not set aside. */
static inline int64_t mst_aside_until(const struct mst_cluster *cluster, struct mst_ref entity)
{
    const struct mst_aside *aside = cluster->asides ? mst_aside_of(cluster, entity) : NULL;
    return aside ? aside->until_ns : 0;
}

static inline bool mst_pod_is_aside(const struct mst_cluster *cluster, uint32_t pod)
{
    return cluster->asides && mst_aside_of_pod(cluster, pod);
}

/* Returns the message of the job's conditions. */
struct mst_str mst_aside_text(const struct mst_aside *aside, struct mst_arena *arena);
/* Returns PodScheduled if it says that a scheduler has set the pod's job aside, or else NULL. */
const struct mst_condition *mst_aside_condition(const struct mst_pod *pod);

#endif
