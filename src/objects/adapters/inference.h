/*
 * inference.h - the gang that a workload object implies, and the workload that a pod belongs to.
 *
 * The scheduler and the offline commands both use this rule. It has no state.
 *
 * Not here: waiting for an owner, and the layout of its gangs (owners.c).
 */
#ifndef MST_ADAPTERS_INFERENCE_H
#define MST_ADAPTERS_INFERENCE_H

#include "api/kinds.h"
#include "api/operator_labels.h"

#define MST_ANN_GANG "scheduling.muster/gang"
#define MST_ANN_GANG_PER_JOB "scheduling.muster/gang-per-job"
#define MST_ANN_IGNORE_GROUP "scheduling.muster/ignore-group"
#define MST_ANN_JOBSET_EXCLUSIVE "alpha.jobset.sigs.k8s.io/exclusive-topology"
#define MST_ANN_JOBSET_SELECTOR "alpha.jobset.sigs.k8s.io/node-selector"
#define MST_ANN_LWS_EXCLUSIVE MST_LWS_PREFIX "exclusive-topology"
#define MST_ANN_LWS_SIZE MST_LWS_PREFIX "size"
#define MST_RAY_GANG_LABEL "ray.io/gang-scheduling-enabled"
#define MST_BY_EVIDENCE "its pods start together because %s"
#define MST_EVENT_GANG_INFERRED "GangInferred"
#define MST_ANN_VOLCANO_MINIMUM "scheduling.volcano.sh/group-min-member"
#define MST_ANN_KAI_MINIMUM "kai.scheduler/batch-min-member"
#define MST_ADVICE_DROP_GROUP                                                                      \
    "drop the PodGroup and its name or labels from the pod templates; profile muster then infers " \
    "the gang"

/* A role whose pods are created after others have started. It is a gang of its own. */
struct mst_later_role {
    struct mst_str name;
    int64_t min;
    int64_t finished; /* So many of `min` belong to Jobs that have succeeded. */
    /* Only a role with exclusive topology has these. Its `min` is that of each Job. */
    int64_t jobs, finished_jobs;
    bool waits; /* It is created after another role. */
};

/* An MPI launcher or Spark's executors are created once the other members run. */
struct mst_late_members {
    const struct mst_value *first, *template; /* These are the others' pod template, and theirs. */
    int64_t count;
};

/* A replicated job that waits only for others to be ready joins their gang. */
struct mst_late_role {
    struct mst_str name;
    struct mst_str leader; /* All late roles of a gang follow the first pod of this role. */
    struct mst_late_members members;
    int64_t finished; /* So many of them belong to Jobs that have succeeded. */
};
enum { MST_LATE_ROLES_MAX = 8 };

struct mst_inference {
    int64_t min;     /* of the roles that start together, or of each replica */
    int64_t masters; /* of `min`, those that spare workers cannot replace; 0 if it is not elastic */
    int64_t finished; /* So many of `min` belong to a JobSet's Jobs that have succeeded. */
    int64_t restarts; /* That count is of this attempt of the JobSet. */
    MST_LIST(struct mst_later_role) later;
    MST_LIST(struct mst_late_role) late_roles; /* They are neither in `min` nor in `later`. */
    /* Roles with exclusive topology. Each of their Jobs is a gang, or a leaf of one. */
    MST_LIST(struct mst_later_role) exclusive;
    MST_LIST(struct mst_later_role) worker_groups; /* of an autoscaling RayCluster with several */
    int64_t jobs, finished_jobs;  /* These are the sums over those that do not wait. */
    bool elastic;                 /* The workload declares that it can run with fewer workers. */
    bool per_job;                 /* The annotation keeps them from starting together. */
    struct mst_late_members late; /* They are not in `min`. */
    bool leader_first;  /* a replica's workers are created only after its leader has a node */
    bool has_followers; /* the same for any of its pods, even if they name a gang of their own */
    const struct mst_value *templates; /* with leader_first, if it has one for each; else NULL */
    struct mst_str scheduler;          /* of the templates that count; empty if they name none */
    bool names_other;        /* A template names a scheduler that adoption leaves alone. */
    bool wanted;             /* by default, by the annotation or by evidence */
    bool declined;           /* by the annotation */
    struct mst_str obstacle; /* why it cannot be a gang, or absent */
    struct mst_str invalid;  /* what is wrong with the annotation, or absent */
    const char *evidence;    /* This has made it wanted or has raised `min`, unless it is NULL. */
    int64_t plain_min;       /* It would need so many pods without that evidence. */
};

/* `kind` has MST_FETCH_OWNER. Texts are in `arena`, or borrowed from the manifest. */
struct mst_inference mst_infer(mst_kind kind, const struct mst_value *manifest,
                               struct mst_arena *arena);
/* Does mst_infer, but the caller says whether evidence counts (adapters/gang_evidence.h). */
struct mst_inference mst_infer_with(mst_kind kind, const struct mst_value *manifest, bool evidence,
                                    struct mst_arena *arena);
/* Adds late members, unless their template keeps them out of the gang of the others. */
void mst_inference_add_late(struct mst_inference *inference, struct mst_late_members late);
/* Adjusts it to an adopted namespace, where a template without a scheduler gets muster. */
void mst_inference_adopt(struct mst_inference *inference);
/* The most pods that one of its gangs needs, if it is wanted. */
int64_t mst_inference_largest(const struct mst_inference *inference);
/* The same for the gangs of its exclusive roles. */
int64_t mst_inference_largest_job(const struct mst_inference *inference);
/* Whether a Job with exclusive topology would start together with others, if that were wanted. */
bool mst_inference_joins_jobs(const struct mst_inference *inference);
/* Returns whether pods that name this scheduler get their group from its system, never inferred. */
bool mst_scheduler_groups_pods(struct mst_str scheduler);
/* Returns how to make a gang of a workload that names such a scheduler. `kind` may be CronJob. */
struct mst_str mst_foreign_gang_advice(const char *kind, const struct mst_inference *inference,
                                       struct mst_arena *arena);
/* Returns whether the annotation says that it is no gang. `manifest` may be NULL. */
bool mst_gang_declined(const struct mst_value *manifest);
/* Returns how many pods of a worker group a RayCluster with this spec needs. */
int64_t mst_ray_group_minimum(const struct mst_value *spec, const struct mst_value *group);
#define MST_RAY_PROVISIONED "RayClusterProvisioned"
/* KubeRay sets that condition when all pods first run, and takes it back only at a suspension. */
bool mst_ray_is_provisioned(const struct mst_value *cluster);
/* By the conditions in its status. */
bool mst_workload_has_ended(const struct mst_value *manifest);
/* Returns how many of its gangs the workload keeps running, or INT64_MAX for all. */
int64_t mst_workload_replicas(const struct mst_object *workload);
/* The kind of a document if gangs are inferred from it, else MST_KIND_UNKNOWN. */
mst_kind mst_owner_kind(struct mst_str api_version, struct mst_str kind);

/* A pod's workload, in the pod's namespace. */
struct mst_owner_link {
    mst_kind kind; /* MST_KIND_UNKNOWN: none */
    struct mst_str name;
    struct mst_str uid;           /* absent if the pod does not say */
    struct mst_str role, replica; /* either may be absent */
};
/* Texts are borrowed from the pod and the symbols. */
struct mst_owner_link mst_owner_link_of(const struct mst_syms *syms, const struct mst_meta *pod);
/* Whether a replicated job of this name runs alone, before a TrainJob's nodes are created. */
bool mst_is_initializer(struct mst_str role);

#endif
