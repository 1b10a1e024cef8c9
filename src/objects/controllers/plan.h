/*
 * plan.h - translates a workload (Job, Deployment, JobSet, ...) into sets of identical pods.
 *
 * A plan is the desired state of one version of a workload. Intermediate objects (the Jobs of a
 * JobSet, the StatefulSets of a LeaderWorkerSet) become pod sets and are not created.
 *
 * Owns:       nothing; a plan lives in the arena of its mst_api and borrows the manifest.
 * Not here:   when pods are created and replaced (reconcile.h).
 */
#ifndef MST_PLAN_H
#define MST_PLAN_H

#include "api/api.h"
#include "api/operator_labels.h"

/* Limits over all workloads of a run. Kubernetes supports 150,000 pods. */
enum {
    MST_EXPANSION_PODS_MAX = 500000,
    MST_EXPANSION_VALUES_MAX = 128000000, /* JSON keys and values in the created manifests */
};

struct mst_planner;

struct mst_workload_kind {
    const char *name, *api_version, *plural;
    const char *short_name; /* may be NULL */
    void (*plan)(struct mst_planner *p);
    const char *name_label;  /* pod label that holds the workload's name; may be NULL */
    const char *spec_fields; /* separated by spaces; NULL: unknown fields are not reported */
    bool selects;            /* spec.selector is a required label selector */
    const char *runs;        /* the kind of its children, if they have generated names; else NULL */
    bool has_runtime; /* its templates are in another object; a stored child describes it better */
};

/* NULL when the kind cannot be expanded. */
const struct mst_workload_kind *mst_workload_kind_of(struct mst_str api_version,
                                                     struct mst_str kind);
/* By the names kubectl accepts: "job", "jobs", "job.batch", "sts". NULL when unknown. */
const struct mst_workload_kind *mst_workload_kind_named(struct mst_str word);
/* The kind's name in messages and keys, where Volcano's Job must differ from Kubernetes'. */
struct mst_str mst_kind_title(struct mst_str api_version, struct mst_str kind);
/* The same for a row of the table. The text ends with NUL. */
struct mst_str mst_workload_title(const struct mst_workload_kind *kind);
/* Whether owner references or labels tie a pod to the named workload of its namespace. */
bool mst_workload_owns(const struct mst_syms *syms, const struct mst_workload_kind *kind,
                       struct mst_str name, const struct mst_meta *pod);
/* The controlling owner, or NULL. */
const struct mst_owner *mst_controlling_owner(const struct mst_meta *meta);
/* Returns the job that a launcher's label puts the pod in, as an owner that may have no name. */
struct mst_owner mst_launched_owner(const struct mst_syms *syms, const struct mst_meta *pod);
/* The owner of a pod's controller, as far as the pod's labels name it; else its name is absent. */
struct mst_owner mst_pod_outer_owner(const struct mst_syms *syms, const struct mst_meta *pod);
/* An owner as an argument of kubectl: "job/train", "vcjob/train". */
struct mst_str mst_owner_argument(const struct mst_owner *owner, struct mst_arena *arena);
struct mst_str mst_workload_argument(const struct mst_workload_kind *kind, struct mst_str name,
                                     struct mst_arena *arena);
/* The value of a label, or an absent span. */
struct mst_str mst_label_text(const struct mst_syms *syms, const struct mst_meta *meta,
                              const char *key);

#define MST_TRAINER_GROUP "trainer.kubeflow.org"
#define MST_TRAINER_VERSION "v1alpha1"

typedef enum {
    MST_PODS_ANONYMOUS, /* PREFIX-xxxxx */
    MST_PODS_INDEXED,   /* PREFIX-INDEX-xxxxx */
    MST_PODS_ORDINAL,   /* PREFIX-INDEX; a replacement has the same name */
    MST_PODS_PER_NODE,  /* PREFIX-xxxxx, pinned to a node */
} mst_pod_identity;

/* Pod sets first .. first + count - 1 of the same plan must be running, or complete. */
struct mst_dependency {
    uint32_t first, count;
    uint32_t spare; /* so many pods of each set may be missing */
    bool complete;
};
typedef MST_LIST(struct mst_dependency) mst_dependencies;

typedef enum {
    MST_FAILURE_COUNT,
    MST_FAILURE_IGNORE,
    MST_FAILURE_INDEX,
    MST_FAILURE_FATAL
} mst_failure_action;

struct mst_index_range {
    uint32_t first, last;
};

/* A Job is complete once `count` of these indexes have succeeded. */
struct mst_success_rule {
    MST_LIST(struct mst_index_range) indexes;
    uint32_t count;
};

/* A rule of a JobSet's failurePolicy. An empty list matches every failed Job. */
struct mst_restart_rule {
    const struct mst_value *reasons, *targets; /* arrays of strings */
    MST_LIST(const void *) patterns;           /* for the Job's message; an invalid one is NULL */
    bool fatal;                                /* The JobSet fails. */
    bool uncounted;                            /* maxRestarts does not apply. */
    bool only_job;                             /* The other Jobs keep running. */
};

/* What a running RayJob does after it has lost its head, which is set 0. */
typedef enum {
    MST_HEAD_IRRELEVANT, /* any other workload */
    MST_HEAD_RESUBMITS,
    MST_HEAD_FAILS_ON_RETURN,
    MST_HEAD_FAILS_AT_ONCE,
    MST_HEAD_TIMES_OUT,
} mst_head_loss;

#define MST_KEPT_FOREVER UINT32_MAX

/* A Workload or ReplicaSet, a native PodGroup, and the PodGroup of another scheduler. */
enum { MST_SET_PARENT, MST_SET_GROUP, MST_SET_FOREIGN_GROUP, MST_SET_OBJECTS };

struct mst_pod_set {
    struct mst_str key;    /* identifies the set across versions, and its pods in a dump */
    struct mst_str prefix; /* of pod names */
    const struct mst_value *template; /* in the plan's source or root, unless `origin` is set */
    const struct mst_value *origin;   /* the part of the source that the template was built from */
    const struct mst_value *pod;      /* Pod manifest without name and index */
    const struct mst_value *claims;   /* volumeClaimTemplates, or NULL */
    const struct mst_value *objects[MST_SET_OBJECTS]; /* created before the pods; may be NULL */
    const struct mst_pod *daemon;                     /* MST_PODS_PER_NODE: `pod`, decoded */
    mst_pod_identity identity;
    bool unnumbered; /* MST_PODS_ORDINAL: the only pod is named PREFIX */
    bool numbered;   /* MST_PODS_ANONYMOUS: PREFIX-N from 1; a replacement gets the next number */
    const char *pod_labels;      /* pattern with {index}, {next}, {pod} and {suffix}; may be NULL */
    const char *pod_annotations; /* the same, if there is one for labels; may be NULL */
    const char *first_pod_labels; /* replaces it for the first pod; may be NULL */
    /* If not 0, so many pods form a replica, which adds {replica}, {replica-name} and {host}. */
    uint32_t hosts;
    struct mst_str replica_prefix;
    uint32_t first_index;
    uint32_t total;       /* replicas or completions */
    uint32_t parallelism; /* at most this many at once */
    mst_dependencies after;
    /*
     * Exclusive topology, by this node label. Followers are created once the first pod of set
     * `leader_set` has a node, and select its domain.
     */
    struct mst_str exclusive;
    uint32_t leader_set;
    const struct mst_value *leader_affinity; /* if the set has the leader: its spec.affinity */
    bool after_any;                          /* one of `after` suffices */
    bool ordered;                 /* one at a time, each after the previous one has a node */
    bool await_removal;           /* a terminating pod is not replaced yet */
    bool assigns_group;           /* the controller, not the template, names the PodGroup */
    bool group_of_job;            /* The Job controller deletes that group on suspension. */
    const char *group_annotation; /* names the set's foreign group; may be NULL */
    bool only_queued;             /* That group gives the pods a Queue, but asks for no gang. */
    struct mst_str blocked;       /* why the Job controller creates no pods; may be absent */
    /* When a pod is lost, these sets of the plan lose all of theirs. */
    uint32_t restart_first, restart_count;
    bool restarts_on_crash; /* so they do when a container restarts */
    bool ends_others;       /* when its pod succeeds, the pods of the other sets are deleted */
    uint32_t kept_s;        /* how long the set outlives the failure of its workload */
    /* Jobs: a lost pod is a failure. */
    bool job;
    bool work_queue; /* no completions: the first success ends pod creation */
    uint32_t backoff_limit;
    uint32_t failures_used; /* according to the status */
    const char *failure;    /* the message when that limit is exceeded; NULL: a Job's */
    struct mst_opt_int backoff_limit_per_index;
    uint32_t failed_indexes_max;
    mst_failure_action on_disruption;
    const struct mst_value *failure_rules; /* of its podFailurePolicy; may be NULL */
    MST_LIST(struct mst_success_rule) success_rules;
    struct mst_str replicated_job; /* absent outside a JobSet */
    bool success_target;           /* of the JobSet's successPolicy */
};

struct mst_plan {
    /* Set by the caller. */
    const struct mst_workload_kind *kind;
    const struct mst_value *source;
    struct mst_workload_selector head; /* metadata, with name, namespace and UID, and selector */
    /* Set by mst_plan_make. */
    MST_LIST(struct mst_pod_set) sets;
    MST_LIST(const struct mst_value *) claims; /* PersistentVolumeClaims that the pods share */
    const struct mst_value *root;              /* `source`, or a TrainJob's patched runtime */
    const struct mst_value *owner; /* the object that the scheduler infers gangs from, or NULL */
    bool suspended;
    bool finished; /* according to its status */
    uint32_t restarts_max;
    uint32_t restarts_used; /* according to its status */
    MST_LIST(struct mst_restart_rule) restart_rules;
    uint32_t successes_needed; /* So many complete targets end a JobSet early; 0: none do. */
    mst_head_loss head_loss;
    bool is_ray;    /* The pods form a RayCluster. */
    bool submitted; /* A RayJob runs, according to its status. */
};

/* A TrainingRuntime or ClusterTrainingRuntime. */
struct mst_training_runtime {
    const struct mst_value *source;
    struct mst_str ns; /* absent: of the cluster */
    struct mst_str name, file;
};

/* A Workload of scheduling.k8s.io: by its name, or else by its controllerRef. */
struct mst_workload_query {
    mst_sym ns;
    struct mst_str name;
    const struct mst_owner *controller;
};

struct mst_plan_options {
    bool groups;         /* gate GenericWorkload */
    bool job_groups;     /* gate WorkloadWithJob */
    bool infer_gangs;    /* see behaviour.def */
    bool volcano_queues; /* The input has a Queue of Volcano. */
    int64_t now_s;       /* names the run of a CronJob */
    /* Returns its manifest, or NULL. */
    const struct mst_value *(*find_workload)(void *ctx, struct mst_workload_query query);
    mst_class_lookup *find_class;
    void *ctx;
    MST_LIST(struct mst_training_runtime) runtimes; /* a later one replaces an earlier one */
};

/*
 * Returns false after reporting the first invalid field to api->diags; the plan is then empty.
 * If the plan's root is a runtime, its name is appended to api->diags->object.
 */
bool mst_plan_make(struct mst_plan *plan, struct mst_api *api,
                   const struct mst_plan_options *options);

/* Returns a Job's condition SchedulingBlocked if that is true, else NULL. */
const struct mst_value *mst_job_blocked_condition(const struct mst_value *job);
#define MST_REASON_NO_WORKLOAD "SchedulingDependencyNotFound"
/* Returns the template of a Workload that a Job of this annotation gets, or NULL. */
const struct mst_value *mst_workload_template(const struct mst_value *workload,
                                              struct mst_str name);

/*
 * Returns the PodGroup that the controller of KAI or Volcano makes for a pod that names a Queue,
 * and marks the pod as its member. Any other pod stays as it is, and the result is NULL.
 */
const struct mst_value *mst_pod_join_queue(struct mst_api *api, struct mst_object *pod);

/* The path to a value in the plan's root or source; "" if it is in neither. */
struct mst_str mst_plan_path(const struct mst_plan *plan, const struct mst_value *v,
                             struct mst_arena *arena);

struct mst_pod_request {
    uint32_t index;        /* from 0 */
    uint32_t failures;     /* of the index so far, if the Job counts them */
    uint32_t ignored;      /* further failures, which its podFailurePolicy has ignored */
    struct mst_str name;   /* from mst_pod_set_name */
    struct mst_str node;   /* MST_PODS_PER_NODE */
    struct mst_str group;  /* absent: as planned; empty: none */
    struct mst_str domain; /* of its leader, for a follower with exclusive topology */
};

/* The name of a pod. `serial` varies the generated suffix. */
struct mst_str mst_pod_set_name(const struct mst_pod_set *set, uint32_t index, uint64_t serial,
                                struct mst_arena *arena);
/* The manifest of a pod. It borrows the texts of `request`. */
const struct mst_value *mst_pod_set_pod(const struct mst_pod_set *set,
                                        const struct mst_pod_request *request,
                                        struct mst_arena *arena);
/* The PersistentVolumeClaim of a pod for one element of set->claims. */
const struct mst_value *mst_pod_set_claim(const struct mst_pod_set *set,
                                          const struct mst_value *template, struct mst_str pod,
                                          struct mst_arena *arena);
/* The PersistentVolumeClaim for a generic ephemeral volume, owned by the pod. */
const struct mst_value *mst_ephemeral_claim(const struct mst_syms *syms, const struct mst_meta *pod,
                                            const struct mst_volume *volume,
                                            struct mst_arena *arena);
/* A reproducible UID in the form of a UUID. */
struct mst_str mst_uid_from(struct mst_str seed, struct mst_arena *arena);
/* Returns whether the controller could have given one of its pods this name. */
bool mst_plan_names_pod(const struct mst_plan *plan, struct mst_str pod);

/* The role of a pod among the pods of its owner, or an absent span. */
struct mst_str mst_pod_role(const struct mst_syms *syms, const struct mst_meta *pod);

#endif
