/*
 * plan_internal.h - the building blocks of the planners of all workload kinds.
 *
 * Readers accept NULL and report wrong types, so a planner reads on after an error.
 */
#ifndef MST_PLAN_INTERNAL_H
#define MST_PLAN_INTERNAL_H

#include "codec/doc.h"
#include "controllers/job_fields.h"
#include "controllers/plan.h"

#define MST_JOB_NAME_LABEL "batch.kubernetes.io/job-name"
#define MST_JOB_INDEX "batch.kubernetes.io/job-completion-index"
#define MST_JOBSET_PREFIX "jobset.sigs.k8s.io/"
#define MST_KUBEFLOW_PREFIX "training.kubeflow.org/"
#define MST_VOLCANO_PREFIX "volcano.sh/"
#define MST_ANN_VOLCANO_QUEUE "scheduling.volcano.sh/queue-name"
#define MST_LABEL_KAI_QUEUE "kai.scheduler/queue"
#define MST_VOLCANO_JOB_VERSION "batch.volcano.sh/v1alpha1"
#define MST_STATEFUL_LABELS                                                                        \
    "statefulset.kubernetes.io/pod-name={pod},apps.kubernetes.io/pod-index={index}"

enum { MST_SHARED_CLAIMS_MAX = 64 }; /* per workload; each may be added to every pod set */

/* A pod set whose manifest can still be edited. */
struct mst_draft {
    struct mst_pod_set set;
    struct mst_doc *pod;
};

struct mst_planner {
    struct mst_plan *plan;
    struct mst_api *api;
    const struct mst_plan_options *options;
    struct mst_arena *arena;  /* texts and tapes of the plan */
    struct mst_arena scratch; /* drafts */
    const struct mst_value *spec;
    struct mst_str ns;
    struct mst_owner self;
    MST_VEC(struct mst_draft *) drafts;
    MST_VEC(const struct mst_value *) claims;
    uint64_t values; /* in the drafts */
    bool failed;
};

/* ---- reading ---- */

/* Reports "PATH.FIELD: TEXT", where PATH leads to `at`. `field` may be NULL. */
void mst_plan_fail(struct mst_planner *p, const struct mst_value *at, const char *field,
                   struct mst_str text);
/* The same as a warning. */
void mst_plan_warn(struct mst_planner *p, const struct mst_value *at, const char *text);
/* Warns of members of `object` that are not among the words of `fields`. */
void mst_plan_fields(struct mst_planner *p, const struct mst_value *object, const char *fields);
/* An array that defaults to an empty one. */
const struct mst_value *mst_plan_list(struct mst_planner *p, const struct mst_value *v,
                                      const char *path);
/* An object that defaults to an empty one. */
const struct mst_value *mst_plan_map(struct mst_planner *p, const struct mst_value *v,
                                     const char *path);
/* A map of quantities, or NULL. */
const struct mst_value *mst_plan_quantities(struct mst_planner *p, const struct mst_value *v,
                                            const char *path);
/* The value at a dotted path, or NULL. MST_TRUE stands for both booleans. */
const struct mst_value *mst_plan_get(struct mst_planner *p, const struct mst_value *v,
                                     const char *path, mst_value_type type);
/* As mst_plan_get; absence is an error. */
const struct mst_value *mst_plan_require(struct mst_planner *p, const struct mst_value *v,
                                         const char *path, mst_value_type type);
/* A non-negative int32. */
uint32_t mst_plan_count(struct mst_planner *p, const struct mst_value *v, const char *path,
                        uint32_t fallback);
/* A boolean that defaults to false. */
bool mst_plan_flag(struct mst_planner *p, const struct mst_value *v, const char *path);
/* A string that defaults to "". */
struct mst_str mst_plan_text(struct mst_planner *p, const struct mst_value *v, const char *path);
/* A field with two legal values: whether it is `other` and not the default, `usual`. */
bool mst_plan_either(struct mst_planner *p, const struct mst_value *v, const char *path,
                     const char *usual, const char *other);
/* Returns a required string, which must be one of the `words`. `path` may be "". */
struct mst_str mst_plan_choice(struct mst_planner *p, const struct mst_value *v, const char *path,
                               const char *words);
/* False, with an error at `at`, when that many pods exceed the limit. */
bool mst_plan_within_limit(struct mst_planner *p, const struct mst_value *at, uint64_t pods);

/* Checks the types of the fields that planners edit, which would hide them from the decoder. */
void mst_plan_check_template(struct mst_planner *p, const struct mst_value *template);
/* The volumeClaimTemplates of `spec`, each with a name, or NULL. */
const struct mst_value *mst_plan_claims(struct mst_planner *p, const struct mst_value *spec);

/* ---- writing ---- */

/* A placeholder of a pattern. Lists end with a NULL name. */
struct mst_var {
    const char *name;
    struct mst_str value;
};
/* Sets the members "KEY=VALUE,..." of `map`. A VALUE of the form {name} is taken from `vars`. */
void mst_pattern_apply(struct mst_arena *arena, struct mst_doc *map, const char *pattern,
                       const struct mst_var *vars);
/* A manifest with namespace and, if not NULL, controlling owner. */
struct mst_doc *mst_manifest_new(struct mst_arena *arena, const struct mst_owner *id,
                                 struct mst_str ns, const struct mst_owner *owner);
/* Appends an owner reference. */
void mst_manifest_own(struct mst_arena *arena, struct mst_doc *manifest,
                      const struct mst_owner *owner, bool controller);
/* Copies labels, annotations and spec of a template. */
void mst_manifest_fill(struct mst_arena *arena, struct mst_doc *manifest,
                       const struct mst_value *template);

/* The object in `list` with that name, or NULL. `list` may be NULL. */
struct mst_doc *mst_manifest_named(const struct mst_doc *list, struct mst_str name);
/* Sets the members of `from`, if it is an object, in the map at `path`. */
void mst_manifest_overlay(struct mst_arena *arena, struct mst_doc *manifest, const char *path,
                          const struct mst_value *from);
/* Adds a volume for a claim to a pod or template. It replaces a volume of that name. */
void mst_manifest_mount(struct mst_arena *arena, struct mst_doc *pod, struct mst_str name,
                        struct mst_str claim);

/* A decimal number in the plan's arena. */
struct mst_str mst_plan_number(struct mst_planner *p, uint64_t n);
/* FNV-1a of a text in the alphabet of generated names, as upstream's controllers compute it. */
struct mst_str mst_plan_hash(struct mst_planner *p, struct mst_str text);
/* Changes when the template does. Differs: upstream hashes its Go structs. */
struct mst_str mst_plan_revision(struct mst_planner *p, const struct mst_value *template);
/* The label that the StatefulSet `owner` gives its pods. */
void mst_plan_label_revision(struct mst_planner *p, struct mst_draft *draft, struct mst_str owner);
/* Parses JSON that is part of the program. */
const struct mst_value *mst_plan_literal(struct mst_planner *p, const char *json);
/* The identity of an object that the workload's controller creates. */
struct mst_owner mst_plan_child(struct mst_planner *p, const char *api_version, const char *kind,
                                struct mst_str name);
/* Adds a set of `count` anonymous pods, named after their owner. Never returns NULL. */
struct mst_draft *mst_plan_add(struct mst_planner *p, const struct mst_value *template,
                               const struct mst_owner *owner, uint32_t count);
/* Whether the previous set is a replica of the same template, whose warnings were reported. */
bool mst_plan_is_repeat(const struct mst_planner *p, const struct mst_draft *draft);
/* Adds labels to the pods of a set; see mst_pattern_apply. */
void mst_plan_label(struct mst_planner *p, struct mst_draft *draft, const char *pattern,
                    const struct mst_var *vars);
/* The same for annotations. */
void mst_plan_annotate(struct mst_planner *p, struct mst_draft *draft, const char *pattern,
                       const struct mst_var *vars);
/* The JSON of a container that an operator adds. */
#define MST_CONTAINER(name, cpu, memory, cpu_limit, memory_limit)                                  \
    "{\"name\":\"" name "\",\"image\":\"" name "\",\"resources\":{\"requests\":{\"cpu\":\"" cpu    \
    "\",\"memory\":\"" memory "\"},\"limits\":{\"cpu\":\"" cpu_limit                               \
    "\",\"memory\":\"" memory_limit "\"}}}"
/* Appends a container that is part of the program to the list at `path` of a set's pods. */
struct mst_doc *mst_plan_inject(struct mst_planner *p, struct mst_draft *draft, const char *path,
                                const char *json);
/* False, with an error at `at`, when that many shared claims exceed the limit. */
bool mst_plan_claims_fit(struct mst_planner *p, const struct mst_value *at, uint32_t count);
/* Adds a PersistentVolumeClaim that the pods share. `template` has metadata and spec. */
void mst_plan_add_claim(struct mst_planner *p, struct mst_str name,
                        const struct mst_value *template);
/* Distinguishes sets of one owner, by the value of a label that mst_pod_role reads. */
void mst_plan_role(struct mst_planner *p, struct mst_draft *draft, struct mst_str role);
/* Starts a set when sets first .. first + count - 1 are running. */
void mst_plan_after(struct mst_planner *p, struct mst_draft *draft, uint32_t first, uint32_t count);

/* "KIND/NS/NAME", followed by "/ROLE" if there is one. */
struct mst_str mst_pod_set_key(struct mst_arena *arena, const struct mst_owner *owner,
                               struct mst_str ns, struct mst_str role);
/* The name of the Deployment behind a pod's ReplicaSet, or an absent span. */
struct mst_str mst_pod_deployment(const struct mst_syms *syms, const struct mst_meta *pod);

/* ---- Jobs and groups ---- */

struct mst_job {
    struct mst_owner id;
    const struct mst_owner *parent;   /* NULL: a root Job */
    const struct mst_value *manifest; /* with metadata and spec */
    bool in_job_set;                  /* JobSet's defaults apply */
    bool in_cron_job;
};
/* Adds the pods of a Job, with their Workload and PodGroup. */
struct mst_draft *mst_plan_add_job(struct mst_planner *p, const struct mst_job *job);
/* Reports the first reason for an API server to refuse the Job, which has been read into `set`. */
void mst_plan_validate_job(struct mst_planner *p, const struct mst_job *job,
                           const struct mst_pod_set *set);
/* Gives a set the labels and the default failure handling of a Job. */
void mst_plan_as_job(struct mst_planner *p, struct mst_draft *draft, const struct mst_owner *job);
/* Decides whether the Job controller creates a Workload and a PodGroup, and plans them. */
void mst_plan_job_group(struct mst_planner *p, const struct mst_job *job, struct mst_draft *draft);

struct mst_gang {
    struct mst_str name;
    uint32_t first;     /* the members are this set and all later ones */
    uint32_t min_count; /* 0: all of their pods */
    bool requested;     /* the manifest asks for gang scheduling */
    bool basic;         /* The group has the basic policy. */
};
/* Plans an operator's PodGroup, unless the templates already name a group. */
void mst_plan_gang(struct mst_planner *p, struct mst_gang gang);
/* Plans the PodGroup that spec.scheduling asks for. `name` is that of the ReplicaSet. */
void mst_plan_deployment_group(struct mst_planner *p, const struct mst_draft *draft,
                               struct mst_str name);
/* Adds the PodGroups that Volcano's controller and KAI's podgrouper make for pods without one. */
void mst_plan_groupers(struct mst_planner *p);
/* Sets plan->owner: the workload itself, or the child `id` that its operator creates. */
void mst_plan_owner(struct mst_planner *p, const struct mst_owner *id,
                    const struct mst_value *manifest);

/* Whether the pods of a set name a group, natively or for an adapter. */
bool mst_plan_names_group(const struct mst_draft *draft);

typedef enum { MST_GROUP_VOLCANO, MST_GROUP_COSCHEDULING, MST_GROUP_KAI } mst_group_system;

/* The PodGroup of another scheduler, which an adapter turns into a gang. */
struct mst_group_draft {
    mst_group_system system;
    struct mst_str name;
    struct mst_doc *manifest, *spec;
};
/* A group with only a minimum; the caller may add to its manifest. */
struct mst_group_draft mst_plan_foreign_group(struct mst_planner *p, mst_group_system system,
                                              struct mst_str name, uint64_t min_member);
/* Sets a field of its spec, unless the text is empty. */
void mst_plan_foreign_text(struct mst_planner *p, const struct mst_group_draft *group,
                           const char *field, struct mst_str text);
/* Copies the workload's annotations to it, except the simulator's. */
void mst_plan_foreign_annotate(struct mst_planner *p, const struct mst_group_draft *group);
/* Makes all sets its members. */
void mst_plan_foreign_join(struct mst_planner *p, const struct mst_group_draft *group);
/* The same for the sets from `first` to before `end`. */
void mst_plan_foreign_join_sets(struct mst_planner *p, const struct mst_group_draft *group,
                                uint32_t first, uint32_t end);
/* The pods that the sets from `first` on run at once. */
uint64_t mst_plan_pods(const struct mst_planner *p, uint32_t first);

/* ---- JobSets ---- */

struct mst_job_set {
    struct mst_owner id;
    const struct mst_value *manifest; /* with metadata and spec */
    bool grouped;                     /* the caller plans the group */
};
/* Adds the pods of a JobSet, which must be the first of the plan, with their claims and gangs. */
void mst_plan_add_job_set(struct mst_planner *p, const struct mst_job_set *set);

/* ---- policies that end a workload (plan_endings.c), read after its sets are added ---- */

/* Reads a list such as "0,3-5", and counts its indexes. False unless all are below `total`. */
bool mst_plan_read_indexes(struct mst_arena *arena, struct mst_str text, uint32_t total,
                           struct mst_success_rule *rule);
/* Reads "3" or "3-5". False unless both ends are below `total`. */
bool mst_index_range_read(struct mst_str text, uint32_t total, struct mst_index_range *out);
void mst_plan_job_success(struct mst_planner *p, const struct mst_value *spec,
                          struct mst_pod_set *set);
void mst_plan_job_set_endings(struct mst_planner *p, const struct mst_value *spec);
/* Call this before the submitter is added. */
void mst_plan_ray_job_endings(struct mst_planner *p, struct mst_str mode);

/* The planners of workload_kinds.c. */
typedef void mst_planner_fn(struct mst_planner *p);
/* plan_job.c */
mst_planner_fn mst_plan_job, mst_plan_cron_job;
/* plan_apps.c */
mst_planner_fn mst_plan_deployment, mst_plan_replica_set, mst_plan_stateful_set,
    mst_plan_daemon_set;
/* plan_replicated.c */
mst_planner_fn mst_plan_job_set, mst_plan_leader_worker_set;
/* plan_ray.c */
mst_planner_fn mst_plan_ray_cluster, mst_plan_ray_job, mst_plan_ray_service;
/* plan_kubeflow.c */
mst_planner_fn mst_plan_pytorch_job, mst_plan_tf_job, mst_plan_jax_job, mst_plan_mpi_job;
mst_planner_fn mst_plan_xgboost_job, mst_plan_paddle_job;
/* plan_trainer.c, plan_volcano.c, plan_spark.c */
mst_planner_fn mst_plan_train_job, mst_plan_volcano_job, mst_plan_spark_application;

/* The fields of a JobSetSpec. */
#define MST_JOB_SET_FIELDS                                                                         \
    "replicatedJobs network successPolicy failurePolicy startupPolicy suspend coordinator "        \
    "managedBy ttlSecondsAfterFinished activeDeadlineSeconds volumeClaimPolicies scheduling"

/* The fields of a RayClusterSpec. */
#define MST_RAY_CLUSTER_FIELDS                                                                     \
    "upgradeStrategy authOptions suspend idleSuspend idleTerminationOptions managedBy "            \
    "autoscalerOptions headServiceAnnotations enableInTreeAutoscaling gcsFaultToleranceOptions "   \
    "historyServerOptions networkPolicy tlsOptions headGroupSpec rayVersion workerGroupSpecs"

#endif
