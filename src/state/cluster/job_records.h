/*
 * job_records.h - a record for each batch/v1 Job that has an object or a pod.
 *
 * A JobSet or MPIJob has a record too, which counts the pods of all its Jobs.
 *
 * Owns:       cluster->job_records, which profile upstream lacks.
 * Invariants: a record exists while its object, one of its pods or one of its Jobs does. Its counts
 *             are those of its pods' roles.
 * Not here:   what follows for an eviction (returning.h).
 */
#ifndef MST_JOB_RECORDS_H
#define MST_JOB_RECORDS_H

#include "cluster/members.h"

/* What a Job's manifest says about lost pods. All is zero for a Job that muster has not seen. */
struct mst_job_terms {
    bool known;
    bool active;        /* The Job still makes pods. */
    bool delegated;     /* Another controller than that of Kubernetes manages the Job. */
    bool ignores;       /* The first rule for DisruptionTarget is Ignore. */
    bool asks_to_count; /* That rule is another one. */
    bool ends_by_code;  /* A rule may fail the Job on the exit code of an evicted pod. */
    bool once;          /* The Job has one pod and no retries. */
    bool open_ended;    /* It has no `completions`, so its first success ends the making of pods. */
    int8_t slack; /* -1, 0 or 1: the sign of the retries left once all pods but one have failed */
};

typedef enum {
    MST_JOB_POD_OTHER, /* about to be evicted, overdue, or terminating for another reason */
    MST_JOB_POD_PENDING,
    MST_JOB_POD_RUNNING, /* bound, and no victim of an eviction in flight */
    MST_JOB_POD_LEAVING, /* a victim that may still be saving its work */
    MST_JOB_POD_ROLES
} mst_job_pod_role;

struct mst_job_template {
    uint64_t role; /* a hash of the replicated job's name */
    struct mst_job_terms terms;
};

struct mst_job_record {
    uint64_t key[3]; /* the kind, the namespace, and a hash of the name */
    bool exists;     /* as an object */
    uint32_t counts[MST_JOB_POD_ROLES];
    /* Of a Job */
    struct mst_job_terms terms;
    uint64_t uid;     /* a hash */
    bool has_success; /* Its status may not show that yet. */
    MST_VEC(uint32_t) pods;
    struct mst_map by_index; /* from a completion index to the row of one of its pods */
    /* Of a JobSet or MPIJob */
    uint32_t members;
    bool has_restart; /* A failure of one of its Jobs restarts them all. */
    MST_VEC(struct mst_job_template) templates;
};

constexpr uint32_t MST_JOB_NO_INDEX = UINT32_MAX;

struct mst_job_pod {
    struct mst_job_record *job; /* NULL: no Job controls the pod */
    struct mst_job_record *set; /* NULL: its Job stands alone */
    uint64_t template_role;
    int64_t version;       /* its resourceVersion; 0: unknown */
    uint32_t at;           /* in the Job's pods */
    uint32_t index;        /* its completion index, or MST_JOB_NO_INDEX */
    uint32_t same_index;   /* the row of the next pod with that index, or MST_ROW_NONE */
    uint32_t untracked_by; /* So many evictions have removed its finalizer, and will delete it. */
    uint8_t role;
    bool tracked; /* The pod has the finalizer MST_JOB_FINALIZER. */
    bool launcher_retries;
    bool abandoned; /* It terminates on a node that has not answered for minutes. */
    bool distant;   /* It terminates, and its grace period is far from its end. */
};

struct mst_job_records {
    struct mst_map by_key;
    MST_VEC(struct mst_job_pod) pods; /* by row */
    struct mst_group_log changed;     /* These pods may have begun or ceased to await others. */
    bool needs_successes;             /* An open-ended Job has run several pods. */
    bool (*has_accelerator)(const void *ctx, uint32_t pod);
    const void *ctx;
};

/* Returns NULL unless a Job controls the pod. Valid until the next pod is added. */
static inline struct mst_job_pod *mst_job_pod_of(const struct mst_cluster *cluster, uint32_t pod)
{
    const struct mst_job_records *all = cluster->job_records;
    return all && pod < all->pods.n && all->pods.v[pod].job ? &all->pods.v[pod] : NULL;
}

/* Returns the terms of the pod's Job or, if that has no object, of its template. */
struct mst_job_terms mst_job_terms_of(const struct mst_job_pod *pod);

/* Returns the row of the first of the Job's pods with this pod's index, which it must have. */
uint32_t mst_job_first_of_index(const struct mst_job_pod *pod);

/* No effect for other kinds than Job, JobSet and MPIJob. */
void mst_job_records_object(struct mst_cluster *cluster, const struct mst_object *object,
                            bool exists);
void mst_job_records_pod_set(struct mst_cluster *cluster, uint32_t row, const struct mst_pod *pod);
void mst_job_records_pod_remove(struct mst_cluster *cluster, uint32_t row);
/* A pod has succeeded, and its Job will count that. `job` is as in struct mst_runtime. */
void mst_job_records_success(struct mst_cluster *cluster, mst_sym ns, uint64_t job);
/* The same if the pod, which may have no row, shows such a success. */
void mst_job_records_pod_finished(struct mst_cluster *cluster, const struct mst_pod *pod);
/* The pod's `evictions`, `overdue` or `abandoned` has changed. */
void mst_job_records_recount(struct mst_cluster *cluster, uint32_t row);
/* The pending pod has changed, or has entered the queue anew, which forgets what it waits for. */
void mst_job_records_requeued(struct mst_cluster *cluster, uint32_t row);
void mst_job_records_set_distant(struct mst_cluster *cluster, uint32_t row, bool distant);
/* Asserts the invariants. O(pods). */
void mst_job_records_check(const struct mst_cluster *cluster);
void mst_job_records_done(struct mst_job_records *records);

#endif
