/*
 * sums.h - reduces the bounds of any queue to requested, used, limit and holders, and decides
 * whether a wait for those holders can end.
 *
 * Owns: nothing; all of it lives as long as the holds. Amounts are as in struct mst_request.
 */
#ifndef MST_SUMS_H
#define MST_SUMS_H

#include "diagnosis/diagnosis_internal.h"

/* A job that holds something. */
struct mst_holder {
    mst_sym ns;
    struct mst_str job;
    mst_ending ending;
    struct mst_str key; /* It has the form "job/NAMESPACE/train". */
    const char *why;    /* It follows the name unless the job ends. */
    bool bound;         /* One of its pods has a node. */
    bool has_pods;      /* They may be pending. */
    bool podless;       /* It has no pod, and no known reason for that. */
    bool deadlocked;    /* See mst_quota_find_deadlocks. */
    uint32_t lacks;     /* None of its pending pods starts with fewer new pods than these. */
    int64_t priority;
    uint32_t pending; /* This is the index + 1 of a pod without a node that is yet to be tried. */
    uint32_t awaited; /* This is the mark of the last pass that has taken it. */
};
typedef MST_VEC(struct mst_holder *) mst_holders;

typedef enum {
    MST_BOOK_NODE, /* The empty name stands for the cluster. */
    MST_BOOK_CLUSTER_QUEUE,
    MST_BOOK_COHORT,
    MST_BOOK_VOLCANO,
    MST_BOOK_ENQUEUED, /* It adds the minResources of Inqueue groups. */
    MST_BOOK_KAI,
    MST_BOOK_KAI_FIXED, /* It counts the jobs that cannot be preempted. */
    MST_BOOK_TEAM,
    MST_BOOK_QUOTA, /* The flavor is a key of spec.hard. */
} mst_book;

struct mst_sum_key {
    mst_book book;
    mst_sym name, resource, flavor;
};

struct mst_sum {
    struct mst_sum_key key;
    int64_t used;
    int64_t capacity, unlent; /* Its reader sets these if it needs them. */
    /* The rest is private. */
    int64_t requested;
    struct mst_charge *first, *last;
};

struct mst_bound_check {
    struct mst_sum *sum;
    const char *owner, *field; /* Examples are "the ClusterQueue a" and "quota"; a node has NULL. */
    int64_t requested, limit;
    const char *otherwise;       /* This further remedy begins with a comma; it may be NULL. */
    struct mst_opt_int preempts; /* Holders of a lower priority than this may be preempted. */
};
struct mst_bound_checks {
    MST_VEC(struct mst_bound_check) list;
    const struct mst_holder *self;
    bool in_turns; /* Its running pods end without those that wait. */
};
void mst_bound_checks_done(struct mst_bound_checks *checks);

/* From the best to the worst. */
typedef enum {
    MST_WAIT_NEEDLESS,
    MST_WAIT_ENDS,
    MST_WAIT_UNKNOWN,
    MST_WAIT_STUCK,    /* Its holders do not end. */
    MST_WAIT_FUTILE,   /* Nothing holds what it lacks. */
    MST_WAIT_EXCLUDED, /* It may not use that quota at all. */
} mst_wait_kind;

struct mst_wait {
    mst_wait_kind kind;
    struct mst_str cause, advice;
    const char *holders; /* This is the end of the cause, from ", held by". */
    mst_strs awaited;    /* See struct mst_situation. */
};

struct mst_sums_node {
    mst_sym name;
    uint32_t index;
};
struct mst_sums {
    struct mst_map sums, holders;
    struct mst_holder **of_pod;          /* It is indexed like `served`. */
    MST_VEC(struct mst_sums_node) nodes; /* These are not cordoned. */
    uint32_t mark, first_mark;           /* Later marks than the second are of this judgement. */
    bool has_kueue, has_quotas;          /* Those books are filled. */
    int64_t steps;                       /* So many are left for passes over nodes and pods. */
};
/* It precedes all other calls. The first call takes O(objects), and fills MST_BOOK_NODE. */
void mst_sums_open(struct mst_diagnosis *d);
/* Each creates what is missing. `kind` is "pod", or the name for an object without an owner. */
struct mst_sum *mst_sum_of(struct mst_diagnosis *d, struct mst_sum_key key);
struct mst_holder *mst_holder_of(struct mst_diagnosis *d, const char *kind,
                                 const struct mst_meta *meta);
struct mst_holder *mst_holder_of_hold(struct mst_diagnosis *d, const struct mst_hold *hold);
static inline struct mst_sum *mst_node_sum(struct mst_diagnosis *d, mst_sym node, mst_sym resource)
{
    return mst_sum_of(d, (struct mst_sum_key){ MST_BOOK_NODE, node, resource, MST_SYM_EMPTY });
}
/* With a NULL holder, the input does not show who holds it. */
void mst_sum_charge(struct mst_diagnosis *d, struct mst_sum *sum, struct mst_holder *holder,
                    int64_t amount);
/* Returns what remains in use once all holders that can end have ended. */
int64_t mst_sum_staying(struct mst_diagnosis *d, const struct mst_sum *sum);
/* The requests of several checks of one sum add up. */
struct mst_wait mst_wait_judge(struct mst_diagnosis *d, const struct mst_bound_checks *checks);
struct mst_wait mst_wait_of(mst_wait_kind kind, const char *cause, const char *advice);
/* Returns the wait for which `missing` says what muster would have to know. */
struct mst_wait mst_wait_unknown(struct mst_diagnosis *d, const char *missing, const char *see);
/* The same for an object that the input lacks. `resource` is the name of its kind in kubectl. */
struct mst_wait mst_wait_unseen(struct mst_diagnosis *d, const char *object, const char *resource);
/* Adds the cause to that of the hold, and replaces its advice. */
void mst_wait_apply(struct mst_diagnosis *d, struct mst_hold *hold, struct mst_wait wait);

struct mst_missing_pods {
    const struct mst_pod *pod;
    uint32_t count;
    struct mst_str refusal; /* If set, this has the requests, and `pod` is only a sibling. */
};
typedef MST_LIST(struct mst_missing_pods) mst_missing;
/* Compares the pods that a job lacks with the ResourceQuotas of its namespace (quota_sums.c). */
struct mst_wait mst_quota_judge(struct mst_diagnosis *d, const struct mst_hold *hold,
                                mst_missing pods);

/* Marks the gangs whose pending pods hold the quota that each other needs. `missing` is by hold. */
void mst_quota_find_deadlocks(struct mst_diagnosis *d, const mst_missing *missing);

/* Returns the pod if it occupies a node, else NULL. */
const struct mst_pod *mst_sums_bound_pod(const struct mst_diagnosis *d, uint32_t index);
mst_requests mst_sums_requests(struct mst_diagnosis *d, const struct mst_pod *pod);
/* Returns -1 if the value is absent, negative or no quantity. */
int64_t mst_sums_amount(struct mst_str resource, const struct mst_value *value);

/* A few such amounts can be added without an overflow. */
static inline int64_t mst_sums_capped(mst_nano amount)
{
    return (int64_t)MST_MIN(amount, (mst_nano)MST_TEAM_AMOUNT_MAX);
}

#endif
