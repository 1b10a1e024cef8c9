/*
 * inference.c - see inference.h.
 *
 * A JobSet's succeeded Jobs leave its minimum until it restarts. A replicated job that waits for
 * another to complete is a separate gang. So is one that waits for readiness in these cases: the
 * JobSet has gang-per-job or exclusive topology; it, the job or the gang's first job has a
 * topology-key; the job's priority class differs from the first job's, or only it selects a TPU
 * slice; or eight jobs before it already wait.
 *
 * A TrainJob is not watched, because its JobSet has the final counts. A SparkApplication in client
 * mode is no gang.
 *
 * Invariants: it reads only fields that the schemas in api/kinds_foreign.c select, so recordings
 *             and redacted snapshots give the same gangs. A malformed count reads as absent: the
 *             operator creates no pods for such an object.
 */
#include "adapters/inference.h"

#include <strings.h>

#include "adapters/adapter_internal.h"
#include "adapters/gang_evidence.h"
#include "api/device_names.h"
#include "api/installation.h"
#include "api/operator_labels.h"
#include "api/unmodelled.h"

#define KUBEFLOW "training.kubeflow.org/"
#define JOBSET "jobset.sigs.k8s.io/"

struct reading {
    const struct mst_value *manifest, *spec;
    struct mst_arena *arena;
    struct mst_inference out;
    int64_t members; /* A Kubeflow job has so many, including those above its minimum. */
};

static int64_t count_at(const struct mst_value *v, const char *path, int64_t absent)
{
    const struct mst_value *given = mst_value_at(v, path);
    int64_t n;
    return given && mst_value_int(given, &n) && n >= 0 && n <= INT32_MAX ? n : absent;
}

static int64_t capped(int64_t pods)
{
    return MST_MIN(pods, (int64_t)INT32_MAX);
}

/* How many of a template's pods will be members. */
static int64_t members_of(struct reading *r, const struct mst_value *template, int64_t pods)
{
    if (!pods || mst_template_names_gang(template) ||
        mst_value_at(template, "spec.schedulingGroup") ||
        mst_str_is(mst_manifest_annotation(template, MST_ANN_IGNORE_GROUP), "true"))
        return 0;
    struct mst_str scheduler = mst_value_text(template, "spec.schedulerName");
    if (!scheduler.n || mst_str_is(scheduler, "default-scheduler"))
        scheduler = MST_STR("");
    r->out.names_other |= scheduler.n ? !mst_str_is(scheduler, MST_ADOPTER)
                                      : mst_str_is(mst_adopt_label(template), "false");
    if (r->out.scheduler.p && !mst_str_eq(r->out.scheduler, scheduler))
        r->out.obstacle = MST_STR("its pod templates differ in schedulerName");
    if (!r->out.scheduler.n)
        r->out.scheduler = scheduler;
    return capped(pods);
}

void mst_inference_add_late(struct mst_inference *inference, struct mst_late_members late)
{
    struct reading r = { 0 };
    if (late.first && late.template && members_of(&r, late.first, 1) &&
        members_of(&r, late.template, late.count) && !r.out.obstacle.n)
        inference->late = late;
}

static bool selects_slice(const struct mst_value *template)
{
    return mst_value_get(mst_value_at(template, "spec.nodeSelector"), MST_LABEL_TPU_TOPOLOGY);
}

/*
 * In the gang of the `first` template, late members would share its priority and its domain.
 * Placeholders cannot choose a TPU slice of their own.
 */
static bool can_follow(const struct reading *r, const struct mst_value *first,
                       const struct mst_value *late)
{
    return (selects_slice(first) || !selects_slice(late)) &&
           !mst_manifest_annotation(r->manifest, MST_ANN_TOPOLOGY_KEY).p &&
           !mst_manifest_annotation(first, MST_ANN_TOPOLOGY_KEY).p &&
           !mst_manifest_annotation(late, MST_ANN_TOPOLOGY_KEY).p &&
           mst_str_eq(mst_value_text(first, "spec.priorityClassName"),
                      mst_value_text(late, "spec.priorityClassName"));
}

void mst_inference_adopt(struct mst_inference *inference)
{
    if (inference->names_other)
        return;
    inference->scheduler = MST_STR(MST_ADOPTER);
    inference->obstacle = MST_STR_NONE;
}

/* ---- Kubeflow ---- */

static bool is_role(const struct mst_value *key, const char *role)
{
    return key->n == strlen(role) && strncasecmp(key->p, role, key->n) == 0;
}

/* Workers default to `workers`, and the job can start with `enough` of them. */
static void read_roles(struct reading *r, const char *field, int64_t workers, int64_t enough)
{
    const struct mst_value *roles = mst_value_at(r->spec, field);
    int64_t all = 0, needed = 0, masters = 0;
    if (!roles || roles->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (key, roles) {
        const bool worker = is_role(key, "worker");
        if (r->out.later.n && is_role(key, "launcher"))
            continue;
        const int64_t pods = members_of(r, mst_value_at(key + 1, "template"),
                                        count_at(key + 1, "replicas", worker ? workers : 1));
        all += pods;
        masters += worker ? 0 : pods;
        needed += worker ? MST_MIN(pods, enough) : pods;
    }
    const int64_t given = count_at(r->spec, "runPolicy.schedulingPolicy.minAvailable", needed);
    r->out.min = capped(MST_MIN(given, all));
    r->members = capped(all);
    r->out.elastic = given == needed && needed < all;
    if (r->out.elastic)
        r->out.masters = capped(masters);
}

static void read_pytorch_job(struct reading *r)
{
    read_roles(r, "pytorchReplicaSpecs", 1,
               count_at(r->spec, "elasticPolicy.minReplicas", INT32_MAX));
}

static void read_tf_job(struct reading *r)
{
    const struct mst_value *dynamic = mst_value_at(r->spec, "enableDynamicWorker");
    read_roles(r, "tfReplicaSpecs", 1, dynamic && dynamic->type == MST_TRUE ? 1 : INT32_MAX);
}

static void read_jax_job(struct reading *r)
{
    read_roles(r, "jaxReplicaSpecs", 1, INT32_MAX);
}

static void read_xgboost_job(struct reading *r)
{
    read_roles(r, "xgbReplicaSpecs", 1, INT32_MAX);
}

/* The operator ignores elasticPolicy, and tells each pod to wait for all replicas. */
static void read_paddle_job(struct reading *r)
{
    read_roles(r, "paddleReplicaSpecs", 1, INT32_MAX);
}

static void add_launcher(struct reading *r)
{
    const struct mst_value *worker = mst_value_at(r->spec, "mpiReplicaSpecs.Worker.template");
    const struct mst_value *launcher = mst_value_at(r->spec, "mpiReplicaSpecs.Launcher.template");
    if (mst_workload_has_ended(r->manifest) || !can_follow(r, worker, launcher))
        return;
    mst_inference_add_late(&r->out, (struct mst_late_members){ worker, launcher, 1 });
    if (r->out.late.count)
        r->out.later.n = 0;
}

static void read_mpi_job(struct reading *r)
{
    if (mst_str_is(mst_value_text(r->spec, "launcherCreationPolicy"), "WaitForWorkersReady")) {
        r->out.later.v = MST_NEW(r->arena, struct mst_later_role);
        r->out.later.v[r->out.later.n++] = (struct mst_later_role){ MST_STR("launcher"), .min = 1 };
    }
    read_roles(r, "mpiReplicaSpecs", 0, INT32_MAX);
    if (r->out.later.n && r->out.min)
        add_launcher(r);
}

/* ---- JobSet, and through it TrainJob ---- */

bool mst_is_initializer(struct mst_str role)
{
    return mst_str_is(role, "dataset-initializer") || mst_str_is(role, "model-initializer");
}

static bool belongs_to(const struct mst_value *object, const char *kind)
{
    const struct mst_value *owners = mst_value_at(object, "metadata.ownerReferences");
    if (!owners || owners->type != MST_ARRAY)
        return false;
    MST_EACH_ELEMENT (owner, owners)
        if (mst_str_is(mst_value_text(owner, "kind"), kind))
            return true;
    return false;
}

static bool job_has(const struct reading *r, const struct mst_value *job, const char *annotation)
{
    return mst_manifest_annotation(job, annotation).p ||
           mst_manifest_annotation(r->manifest, annotation).p;
}

/* Maps each replicated job to the number of its Jobs that have succeeded. */
static void read_successes(const struct reading *r, struct mst_map *out)
{
    const struct mst_value *entries = mst_value_at(r->manifest, "status.replicatedJobsStatus");
    if (!entries || entries->type != MST_ARRAY)
        return;
    MST_EACH_ELEMENT (entry, entries) {
        const struct mst_str name = mst_value_text(entry, "name");
        if (name.n)
            mst_map_set(out, name, (uint64_t)count_at(entry, "succeeded", 0));
    }
}

/* It tells which gang each replicated job so far is in. A gang goes by the entry of its leader. */
struct stages {
    const struct mst_value *entries, *first, *previous;
    struct mst_map leaders; /* It maps a name to the offset of that entry from `entries`. */
    bool in_order;
    uint32_t tries_left;
};

/* Returns the gang that only has to be ready for the entry's pods to be created, or NULL. */
static const struct mst_value *awaited_gang(const struct stages *s, const struct mst_value *entry)
{
    const struct mst_value *after = mst_value_at(entry, "dependsOn");
    uint64_t ready = 0, complete = 0;
    if (!after || after->type != MST_ARRAY || !after->n)
        return s->in_order ? s->previous : NULL;
    MST_EACH_ELEMENT (item, after) {
        const struct mst_str name = mst_value_text(item, "name");
        uint64_t gang;
        if (mst_is_initializer(name))
            continue;
        if (!name.n || !mst_map_get(&s->leaders, name, &gang))
            return NULL;
        uint64_t *last = mst_str_is(mst_value_text(item, "status"), "Ready") ? &ready : &complete;
        *last = MST_MAX(*last, gang);
    }
    return ready > complete ? s->entries + ready : NULL;
}

/* Returns the gang of a role that waits, which is its own unless it becomes a late role. */
static const struct mst_value *add_waiting_role(struct reading *r, struct stages *s,
                                                const struct mst_value *entry,
                                                struct mst_later_role role)
{
    const struct mst_value *gang = role.min && s->tries_left ? awaited_gang(s, entry) : NULL;
    const struct mst_late_members members = { mst_value_at(gang, "template.spec.template"),
                                              mst_value_at(entry, "template.spec.template"),
                                              role.min };
    s->tries_left -= gang != NULL;
    if (!members.first || !members.template || !can_follow(r, members.first, members.template)) {
        r->out.later.v[r->out.later.n++] = role;
        return entry;
    }
    if (!r->out.late_roles.n)
        r->out.late_roles.v = MST_NEW_N(r->arena, struct mst_late_role, MST_LATE_ROLES_MAX);
    r->out.late_roles.v[r->out.late_roles.n++] =
        (struct mst_late_role){ role.name, mst_value_text(gang, "name"), members, role.finished };
    return gang;
}

/* A placeholder cannot claim an exclusive domain. */
static bool may_have_late_roles(const struct reading *r, const struct mst_value *entries)
{
    if (entries->n < 2 || r->out.per_job || mst_workload_has_ended(r->manifest) ||
        mst_manifest_annotation(r->manifest, MST_ANN_JOBSET_EXCLUSIVE).p)
        return false;
    MST_EACH_ELEMENT (entry, entries)
        if (mst_manifest_annotation(mst_value_at(entry, "template"), MST_ANN_JOBSET_EXCLUSIVE).p)
            return false;
    return true;
}

static void read_job_set(struct reading *r)
{
    const struct mst_value *entries = mst_value_at(r->spec, "replicatedJobs");
    const bool in_order =
        mst_str_is(mst_value_text(r->spec, "startupPolicy.startupPolicyOrder"), "InOrder");
    r->out.wanted = belongs_to(r->manifest, "TrainJob");
    if (!entries || entries->type != MST_ARRAY)
        return;
    MST_AUTO(mst_map) successes = { 0 };
    read_successes(r, &successes);
    r->out.per_job = mst_str_is(mst_manifest_annotation(r->manifest, MST_ANN_GANG_PER_JOB), "true");
    r->out.restarts = count_at(r->manifest, "status.restarts", 0);
    r->out.later.v = MST_NEW_N(r->arena, struct mst_later_role, entries->n);
    r->out.exclusive.v = MST_NEW_N(r->arena, struct mst_later_role, entries->n);
    struct stages s = { entries, .in_order = in_order,
                        .tries_left = may_have_late_roles(r, entries) ? MST_LATE_ROLES_MAX : 0 };
    MST_EACH_ELEMENT (entry, entries) {
        const struct mst_value *job = mst_value_at(entry, "template");
        const struct mst_value *after = mst_value_at(entry, "dependsOn");
        const struct mst_str name = mst_value_text(entry, "name");
        if (!name.n || mst_is_initializer(name))
            continue;
        const int64_t at_once = MST_MIN(count_at(job, "spec.parallelism", 1),
                                        count_at(job, "spec.completions", INT32_MAX));
        const int64_t pods = members_of(r, mst_value_at(job, "spec.template"),
                                        count_at(entry, "replicas", 1) * at_once);
        const bool exclusive = at_once > 1 && job_has(r, job, MST_ANN_JOBSET_EXCLUSIVE);
        r->out.has_followers |= exclusive;
        uint64_t succeeded = 0;
        (void)mst_map_get(&successes, name, &succeeded);
        const int64_t finished = MST_MIN((int64_t)succeeded * at_once, pods);
        const bool waits = (in_order && entry != mst_value_first(entries)) || (after && after->n);
        const struct mst_value *gang = entry;
        if (pods && exclusive) {
            const struct mst_later_role role = { name, at_once, .jobs = pods / at_once,
                                                 .finished_jobs = finished / at_once,
                                                 .waits = waits };
            r->out.exclusive.v[r->out.exclusive.n++] = role;
            r->out.jobs = capped(r->out.jobs + (waits ? 0 : role.jobs));
            r->out.finished_jobs = capped(r->out.finished_jobs + (waits ? 0 : role.finished_jobs));
        } else if (waits) {
            gang = add_waiting_role(r, &s, entry,
                                    (struct mst_later_role){ name, pods, .finished = finished });
        } else if (pods) {
            gang = s.first = s.first ? s.first : entry;
            r->out.min = capped(r->out.min + pods);
            r->out.finished = capped(r->out.finished + finished);
        }
        if (pods && s.tries_left) {
            mst_map_set(&s.leaders, name, (uint64_t)(gang - entries));
            s.previous = gang;
        }
    }
    mst_map_done(&s.leaders);
}

/* ---- LeaderWorkerSet ---- */

static void read_leader_worker_set(struct reading *r)
{
    const struct mst_value *replica = mst_value_at(r->spec, "leaderWorkerTemplate");
    const struct mst_value *worker = mst_value_at(replica, "workerTemplate");
    const struct mst_value *leader = mst_value_at(replica, "leaderTemplate");
    const int64_t size = MST_MAX(count_at(replica, "size", 1), (int64_t)1);
    const int64_t workers = members_of(r, worker, size - 1);
    r->out.min = workers + members_of(r, leader ? leader : worker, 1);
    r->out.has_followers = mst_manifest_annotation(r->manifest, MST_ANN_LWS_EXCLUSIVE).p ||
                           mst_value_text(r->spec, "placementPolicy.topology").n ||
                           mst_str_is(mst_value_text(r->spec, "startupPolicy"), "LeaderReady");
    r->out.leader_first = workers && r->out.has_followers;
    r->out.templates = r->out.leader_first && leader ? replica : NULL;
}

/* ---- Job ---- */

/* The size of a set such as "1,3-5". */
static int64_t count_indexes(struct mst_str rest)
{
    int64_t count = 0;
    while (rest.n) {
        struct mst_str range = mst_next_item(&rest, ',');
        int64_t first, last;
        if (!mst_str_int64(mst_next_item(&range, '-'), &first))
            continue;
        if (!range.n || !mst_str_int64(range, &last) || last < first)
            last = first;
        count = capped(count + capped(last - first) + 1);
    }
    return count;
}

bool mst_workload_has_ended(const struct mst_value *manifest)
{
    const struct mst_value *conditions = mst_value_at(manifest, "status.conditions");
    if (!conditions || conditions->type != MST_ARRAY)
        return false;
    MST_EACH_ELEMENT (condition, conditions) {
        const struct mst_str type = mst_value_text(condition, "type");
        if (!mst_str_is(mst_value_text(condition, "status"), "True"))
            continue;
        if (mst_word_in(type, "Complete Completed Succeeded Failed"))
            return true;
        /* A Job has these while its last pods terminate. A JobSet may still restart its Job. */
        if (mst_word_in(type, "FailureTarget SuccessCriteriaMet") &&
            !belongs_to(manifest, "JobSet"))
            return true;
    }
    return false;
}

/* Suspension changes nothing: the pods of a resumed Job may be seen before its update. */
static void read_job(struct reading *r)
{
    const int64_t parallelism = count_at(r->spec, "parallelism", 1);
    const int64_t left = count_at(r->spec, "completions", parallelism) -
                         count_at(r->manifest, "status.succeeded", 0) -
                         count_indexes(mst_value_text(r->manifest, "status.failedIndexes"));
    r->out.wanted = false;
    if (left > 0 && !mst_workload_has_ended(r->manifest) && !belongs_to(r->manifest, "JobSet") &&
        !belongs_to(r->manifest, "MPIJob"))
        r->out.min = members_of(r, mst_value_at(r->spec, "template"), MST_MIN(parallelism, left));
}

/* ---- RayCluster, and through it RayJob and RayService ---- */

static bool is_true(const struct mst_value *v, const char *path)
{
    v = mst_value_at(v, path);
    return v && v->type == MST_TRUE;
}

int64_t mst_ray_group_minimum(const struct mst_value *spec, const struct mst_value *group)
{
    const int64_t given =
        is_true(spec, "enableInTreeAutoscaling") ? 0 : count_at(group, "replicas", 0);
    const int64_t asked = MST_MAX(count_at(group, "minReplicas", 0), given);
    const int64_t replicas = MST_MIN(asked, count_at(group, "maxReplicas", INT32_MAX));
    return is_true(group, "suspend") ? 0 : capped(replicas * count_at(group, "numOfHosts", 1));
}

bool mst_ray_is_provisioned(const struct mst_value *cluster)
{
    const struct mst_value *conditions = mst_value_at(cluster, "status.conditions");
    if (!conditions || conditions->type != MST_ARRAY)
        return false;
    MST_EACH_ELEMENT (condition, conditions)
        if (mst_str_is(mst_value_text(condition, "type"), MST_RAY_PROVISIONED))
            return mst_str_is(mst_value_text(condition, "status"), "True");
    return false;
}

static void read_ray_cluster(struct reading *r)
{
    const struct mst_value *groups = mst_value_at(r->spec, "workerGroupSpecs");
    const bool autoscales = is_true(r->spec, "enableInTreeAutoscaling");
    const struct mst_value *labels = mst_value_at(r->manifest, "metadata.labels");
    r->out.wanted =
        mst_str_is(mst_value_text(mst_value_get(labels, MST_RAY_GANG_LABEL), ""), "true");
    r->out.min = members_of(r, mst_value_at(r->spec, "headGroupSpec.template"), 1);
    r->out.elastic = autoscales;
    r->out.masters = autoscales ? r->out.min : 0;
    if (!groups || groups->type != MST_ARRAY)
        return;
    r->out.worker_groups.v = MST_NEW_N(r->arena, struct mst_later_role, groups->n);
    MST_EACH_ELEMENT (group, groups) {
        const struct mst_later_role role = {
            .name = mst_value_text(group, "groupName"),
            .min = members_of(r, mst_value_at(group, "template"),
                              mst_ray_group_minimum(r->spec, group)),
        };
        r->out.min = capped(r->out.min + role.min);
        if (autoscales && groups->n > 1 && role.name.n && role.min)
            r->out.worker_groups.v[r->out.worker_groups.n++] = role;
    }
}

/* ---- SparkApplication ---- */

/* This counts the driver. Its executors have no template to read (controllers/spark.h). */
static void read_spark_application(struct reading *r)
{
    r->out.wanted = false;
    r->out.min = 1;
}

/* ---- the tables ---- */

static void (*const readers[MST_KIND_COUNT])(struct reading *r) = {
    [MST_KIND_PYTORCH_JOB] = read_pytorch_job,
    [MST_KIND_TF_JOB] = read_tf_job,
    [MST_KIND_JAX_JOB] = read_jax_job,
    [MST_KIND_XGBOOST_JOB] = read_xgboost_job,
    [MST_KIND_PADDLE_JOB] = read_paddle_job,
    [MST_KIND_MPI_JOB] = read_mpi_job,
    [MST_KIND_JOB_SET] = read_job_set,
    [MST_KIND_LEADER_WORKER_SET] = read_leader_worker_set,
    [MST_KIND_JOB] = read_job,
    [MST_KIND_RAY_CLUSTER] = read_ray_cluster,
    [MST_KIND_SPARK_APPLICATION] = read_spark_application,
};

#define TEXT(literal)                                                                              \
    {                                                                                              \
        literal, sizeof(literal) - 1                                                               \
    }

/* From a pod's controller to its workload. With `name`, labels bridge the objects in between. */
static const struct chain {
    struct mst_str controller, api_version;
    mst_kind kind;
    struct mst_str name, uid, role, replica; /* label keys */
    const char *only_role;
} chains[] = {
    { TEXT("PyTorchJob"), TEXT("kubeflow.org/v1"), .kind = MST_KIND_PYTORCH_JOB },
    { TEXT("TFJob"), TEXT("kubeflow.org/v1"), .kind = MST_KIND_TF_JOB },
    { TEXT("JAXJob"), TEXT("kubeflow.org/v1"), .kind = MST_KIND_JAX_JOB },
    { TEXT("XGBoostJob"), TEXT("kubeflow.org/v1"), .kind = MST_KIND_XGBOOST_JOB },
    { TEXT("PaddleJob"), TEXT("kubeflow.org/v1"), .kind = MST_KIND_PADDLE_JOB },
    { TEXT("MPIJob"), TEXT("kubeflow.org/v2beta1"), .kind = MST_KIND_MPI_JOB },
    { TEXT("Job"), TEXT("batch/v1"), MST_KIND_JOB_SET, TEXT(JOBSET "jobset-name"),
      TEXT(JOBSET "jobset-uid"), .role = TEXT(JOBSET "replicatedjob-name") },
    { TEXT("Job"), TEXT("batch/v1"), MST_KIND_MPI_JOB, TEXT(KUBEFLOW "job-name"),
      .role = TEXT(KUBEFLOW "job-role"), .only_role = "launcher" },
    { TEXT("Job"), TEXT("batch/v1"), .kind = MST_KIND_JOB }, /* unless it belongs to one of those */
    { TEXT("RayCluster"), TEXT("ray.io/v1"), .kind = MST_KIND_RAY_CLUSTER },
    { TEXT("SparkApplication"), TEXT(MST_SPARK_PREFIX "v1beta2"),
      .kind = MST_KIND_SPARK_APPLICATION },
    { TEXT("Pod"), TEXT("v1"), MST_KIND_SPARK_APPLICATION, TEXT(MST_SPARK_PREFIX "app-name"),
      .role = TEXT("spark-role"), .only_role = "executor" },
    { TEXT("StatefulSet"), TEXT("apps/v1"), MST_KIND_LEADER_WORKER_SET, TEXT(MST_LWS_PREFIX "name"),
      .replica = TEXT(MST_LWS_PREFIX "group-index") },
    /* With groupIdentity: Hash, a Deployment manages the leaders. */
    { TEXT("ReplicaSet"), TEXT("apps/v1"), MST_KIND_LEADER_WORKER_SET, TEXT(MST_LWS_PREFIX "name"),
      .replica = TEXT(MST_LWS_PREFIX "group-index") },
};

/* The manifest is searched only if the result could change something. */
static void weigh_evidence(struct reading *r, mst_kind kind)
{
    struct mst_inference *in = &r->out;
    if (in->wanted ? r->members <= in->min
                   : mst_inference_largest(in) < 2 && !mst_inference_joins_jobs(in))
        return;
    const struct mst_gang_evidence found = mst_gang_evidence_find(kind, r->manifest);
    if (!found.text || (in->wanted && found.pods <= in->min))
        return;
    if (in->wanted) {
        in->plain_min = in->min;
        in->min = MST_MIN(found.pods, r->members);
    }
    in->evidence = found.text;
    in->wanted = true;
}

struct mst_inference mst_infer(mst_kind kind, const struct mst_value *manifest,
                               struct mst_arena *arena)
{
    return mst_infer_with(kind, manifest, true, arena);
}

struct mst_inference mst_infer_with(mst_kind kind, const struct mst_value *manifest, bool evidence,
                                    struct mst_arena *arena)
{
    struct reading r = { manifest, mst_value_at(manifest, "spec"), arena, .out.wanted = true };
    const struct mst_str choice = mst_manifest_annotation(manifest, MST_ANN_GANG);
    mst_assert(manifest && readers[kind]);
    readers[kind](&r);
    r.out.declined = mst_gang_declined(manifest);
    if (choice.p)
        r.out.wanted = !r.out.declined;
    if (choice.p && !r.out.declined && !mst_str_is(choice, "true"))
        r.out.invalid =
            mst_arena_printf(arena, MST_ANN_GANG ": expected true or false, got \"%.*s\"",
                             (int)MST_MIN(choice.n, (size_t)64), choice.p);
    if (evidence && !r.out.declined && !r.out.per_job)
        weigh_evidence(&r, kind);
    return r.out;
}

/* Counts the pods of the late roles that follow `leader`, or with NULL of all. */
static int64_t late_pods(const struct mst_inference *inference, const struct mst_later_role *leader)
{
    int64_t pods = 0;
    for (uint32_t i = 0; i < inference->late_roles.n; i++)
        if (!leader || mst_str_eq(inference->late_roles.v[i].leader, leader->name))
            pods += inference->late_roles.v[i].members.count;
    return pods;
}

int64_t mst_inference_largest(const struct mst_inference *inference)
{
    int64_t first = inference->min + inference->late.count + late_pods(inference, NULL),
            largest = 0;
    for (uint32_t i = 0; i < inference->later.n; i++) {
        const int64_t late = late_pods(inference, &inference->later.v[i]);
        largest = MST_MAX(largest, inference->later.v[i].min + late);
        first -= late;
    }
    return MST_MAX(first, largest);
}

int64_t mst_inference_largest_job(const struct mst_inference *inference)
{
    int64_t largest = 0;
    for (uint32_t i = 0; i < inference->exclusive.n && !inference->declined; i++)
        largest = MST_MAX(largest, inference->exclusive.v[i].min);
    return largest;
}

bool mst_inference_joins_jobs(const struct mst_inference *inference)
{
    bool joins = inference->jobs + (inference->min > 0) > 1;
    for (uint32_t i = 0; i < inference->exclusive.n; i++)
        joins |= inference->exclusive.v[i].jobs > 1;
    return joins && !inference->per_job && !inference->declined;
}

bool mst_gang_declined(const struct mst_value *manifest)
{
    return manifest && mst_str_is(mst_manifest_annotation(manifest, MST_ANN_GANG), "false");
}

mst_kind mst_owner_kind(struct mst_str api_version, struct mst_str kind)
{
    const mst_kind found = mst_kind_named(kind);
    MST_AUTO(mst_buf) known = { 0 };
    if (!mst_kind_is_owner(found))
        return MST_KIND_UNKNOWN;
    mst_kind_print_api_version(found, NULL, &known);
    return mst_str_eq(api_version, mst_buf_span(&known)) ? found : MST_KIND_UNKNOWN;
}

static struct mst_str label_of(const struct mst_syms *syms, const struct mst_meta *pod,
                               struct mst_str key)
{
    for (uint32_t i = 0; key.n && i < pod->labels.n; i++)
        if (mst_str_eq(mst_sym_str(syms, pod->labels.v[i].key), key))
            return mst_sym_str(syms, pod->labels.v[i].value);
    return MST_STR_NONE;
}

struct mst_owner_link mst_owner_link_of(const struct mst_syms *syms, const struct mst_meta *pod)
{
    uint32_t at = 0;
    while (at < pod->owners.n && !pod->owners.v[at].controller.value)
        at++;
    for (size_t i = 0; at < pod->owners.n && i < MST_COUNT(chains); i++) {
        const struct mst_owner *owner = &pod->owners.v[at];
        const struct chain *c = &chains[i];
        if (!mst_str_eq(owner->kind, c->controller) ||
            !mst_str_eq(owner->api_version, c->api_version))
            continue;
        const struct mst_str name = c->name.n ? label_of(syms, pod, c->name) : owner->name;
        /* No server checks the name in a reference. No object has a "+", which names a part. */
        if (!name.n || memchr(name.p, '+', name.n))
            continue;
        const struct mst_owner_link link = { c->kind, name,
                                             c->name.n ? label_of(syms, pod, c->uid) : owner->uid,
                                             label_of(syms, pod, c->role),
                                             label_of(syms, pod, c->replica) };
        if (link.role.n && mst_is_initializer(link.role))
            break;
        if (!c->only_role || mst_str_is(link.role, c->only_role))
            return link;
    }
    return (struct mst_owner_link){ .kind = MST_KIND_UNKNOWN };
}

int64_t mst_workload_replicas(const struct mst_object *workload)
{
    const struct mst_value *manifest = workload->source;
    const struct mst_value *count = mst_value_at(manifest, "spec.replicas");
    int64_t n = INT64_MAX;
    if (workload->u.meta.deleted.set || mst_workload_has_ended(manifest) ||
        is_true(manifest, "spec.suspend") || is_true(manifest, "spec.runPolicy.suspend") ||
        is_true(manifest, "spec.idleSuspend"))
        return 0;
    if (count)
        (void)mst_value_int(count, &n);
    return n;
}
