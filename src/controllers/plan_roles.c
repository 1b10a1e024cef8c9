/*
 * plan_roles.c - operators whose workloads have one pod template per role: Ray, PyTorch, MPI.
 *
 * Source: spec/controllers.md 8; KubeRay v1.8.0, training-operator v1.9.4, mpi-operator v0.8.2.
 */
#include "api/unmodelled.h"
#include "controllers/plan_internal.h"

struct role {
    const char *path;   /* of the block with `template`, from the spec */
    const char *suffix; /* of pod names */
    const char *labels; /* pattern with {name}, {role} and {id} */
    const char *pod_labels;
    mst_pod_identity identity;
    bool keyed; /* shares its owner with other roles */
    bool job;   /* runs as a Job */
};

#define KF MST_KUBEFLOW_PREFIX
#define PYTORCH                                                                                    \
    KF "job-name={name}," KF "operator-name=pytorchjob-controller," KF "replica-type={role}"
#define MPI KF "job-name={name}," KF "operator-name=mpi-operator," KF "job-role={role}"
#define REPLICA_INDEX KF "replica-index={index}"
#define RAY                                                                                        \
    "ray.io/cluster={name},ray.io/group={role},ray.io/identifier={id},ray.io/is-ray-node=yes,"     \
    "app.kubernetes.io/created-by=kuberay-operator,app.kubernetes.io/name=kuberay,"                \
    "ray.io/node-type="
#define RAY_REPLICA "ray.io/worker-group-replica-index={replica}"
#define RAY_HOST "ray.io/worker-group-replica-name={replica-name},ray.io/replica-host-index={host}"

enum { RAY_NAME_BASE_MAX = 50, RAY_SUBMITTER_RETRIES = 2 };

enum { PYTORCH_MASTER, PYTORCH_WORKER, MPI_WORKER, MPI_LAUNCHER, RAY_HEAD, RAY_WORKER };

static const struct role roles[] = {
    [PYTORCH_MASTER] = { "pytorchReplicaSpecs.Master", "master", PYTORCH "," KF "job-role=master",
                         REPLICA_INDEX, MST_PODS_ORDINAL, .keyed = true },
    [PYTORCH_WORKER] = { "pytorchReplicaSpecs.Worker", "worker", PYTORCH, REPLICA_INDEX,
                         MST_PODS_ORDINAL, .keyed = true },
    [MPI_WORKER] = { "mpiReplicaSpecs.Worker", "worker", MPI, REPLICA_INDEX,
                     .identity = MST_PODS_ORDINAL },
    [MPI_LAUNCHER] = { "mpiReplicaSpecs.Launcher", "launcher", MPI, .job = true },
    [RAY_HEAD] = { "headGroupSpec", "head", RAY "head", .keyed = true },
    [RAY_WORKER] = { "workerGroupSpecs", "worker", RAY "worker", .keyed = true },
};

struct role_use {
    const struct mst_value *block;
    const struct mst_owner *owner;
    struct mst_str name;
    uint32_t count;
};

static struct mst_draft *add_role(struct mst_planner *p, const struct role *role,
                                  struct role_use use)
{
    const struct mst_str id =
        mst_arena_printf(p->arena, "%.*s-%s", MST_ARG(use.owner->name), role->suffix);
    const struct mst_owner owner =
        role->job ? mst_plan_child(p, "batch/v1", "Job", id) : *use.owner;
    const struct mst_var vars[] = {
        { "name", use.owner->name }, { "role", use.name }, { "id", id }, { 0 }
    };
    struct mst_draft *draft =
        mst_plan_add(p, mst_plan_require(p, use.block, "template", MST_OBJECT), &owner, use.count);
    mst_plan_label(p, draft, role->labels, vars);
    draft->set.prefix = id;
    draft->set.identity = role->identity;
    draft->set.pod_labels = role->pod_labels;
    if (role->keyed)
        mst_plan_role(p, draft, use.name);
    if (role->job)
        mst_plan_as_job(p, draft, &owner);
    return draft;
}

/* ---- Kubeflow ---- */

/* NULL when the workload does not have the role. */
static struct mst_draft *add_replica_spec(struct mst_planner *p, const struct role *role)
{
    const struct mst_value *block = mst_plan_get(p, p->spec, role->path, MST_OBJECT);
    if (!block)
        return NULL;
    return add_role(p, role,
                    (struct role_use){ block, &p->self, mst_str_of(role->suffix),
                                       mst_plan_count(p, block, "replicas", 1) });
}

static struct mst_gang read_run_policy(struct mst_planner *p)
{
    const struct mst_value *policy =
        mst_plan_get(p, p->spec, "runPolicy.schedulingPolicy", MST_OBJECT);
    p->plan->suspended = mst_plan_flag(p, p->spec, "runPolicy.suspend");
    return (struct mst_gang){ .name = p->self.name,
                              .min_count = mst_plan_count(p, policy, "minAvailable", 0),
                              .requested = policy != NULL };
}

void mst_plan_pytorch_job(struct mst_planner *p)
{
    mst_api_check_fields(p->api, p->plan->source, mst_value_get(p->spec, "pytorchReplicaSpecs"),
                         "Master Worker");
    const struct mst_draft *master = add_replica_spec(p, &roles[PYTORCH_MASTER]);
    struct mst_draft *workers = add_replica_spec(p, &roles[PYTORCH_WORKER]);
    if (workers && !master)
        workers->set.first_pod_labels = REPLICA_INDEX "," KF "job-role=master";
    if (!p->drafts.n)
        mst_plan_fail(p, p->spec, "pytorchReplicaSpecs",
                      MST_STR("Required value: Master, Worker or both"));
    mst_plan_gang(p, read_run_policy(p));
}

void mst_plan_mpi_job(struct mst_planner *p)
{
    const struct mst_gang gang = read_run_policy(p);
    const bool workers_first =
        mst_plan_either(p, p->spec, "launcherCreationPolicy", "AtStartup", "WaitForWorkersReady");
    mst_api_check_fields(p->api, p->plan->source, mst_value_get(p->spec, "mpiReplicaSpecs"),
                         "Launcher Worker");
    struct mst_draft *workers = add_replica_spec(p, &roles[MPI_WORKER]);
    if (workers_first)
        mst_plan_gang(p, gang);
    struct mst_draft *launcher = add_replica_spec(p, &roles[MPI_LAUNCHER]);
    if (!launcher) {
        mst_plan_fail(p, p->spec, roles[MPI_LAUNCHER].path, MST_STR("Required value"));
        return;
    }
    if (mst_plan_flag(p, p->spec, "runLauncherAsWorker")) {
        mst_plan_label(p, launcher, KF "replica-index=0", NULL);
        if (workers)
            workers->set.pod_labels = KF "replica-index={next}";
    }
    launcher->set.backoff_limit =
        mst_plan_count(p, p->spec, "runPolicy.backoffLimit", launcher->set.backoff_limit);
    if (workers_first)
        mst_plan_after(p, launcher, 0, p->drafts.n - 1);
    else
        mst_plan_gang(p, gang);
}

/* ---- Ray ---- */

static void add_autoscaler(struct mst_planner *p, const struct mst_value *spec,
                           struct mst_draft *head)
{
    struct mst_arena *a = &p->scratch;
    struct mst_doc *sidecar =
        mst_doc_append(a, mst_doc_at(a, head->pod, "spec.containers", MST_ARRAY), MST_OBJECT);
    mst_pattern_apply(a, sidecar, "name=autoscaler,image=ray", NULL);
    mst_pattern_apply(a, mst_doc_at(a, sidecar, "resources.limits", MST_OBJECT),
                      "cpu=500m,memory=512Mi", NULL);
    mst_doc_put(a, sidecar, "resources", mst_value_at(spec, "autoscalerOptions.resources"));
}

/* The user's labels override KubeRay's, except the three by which it finds its pods. */
static void override_labels(struct mst_planner *p, struct mst_draft *draft,
                            const struct mst_value *given)
{
    struct mst_arena *a = &p->scratch;
    struct mst_doc *labels = mst_doc_at(a, draft->pod, "metadata.labels", MST_OBJECT);
    for (const struct mst_doc *l = given ? mst_doc_of(a, given)->first : NULL; l; l = l->next)
        if (!mst_word_in(l->key, "ray.io/cluster ray.io/group ray.io/node-type"))
            mst_doc_assign(a, mst_doc_make(a, labels, l->key, l->type),
                           mst_value_member(given, l->key));
}

static struct mst_draft *add_ray_role(struct mst_planner *p, const struct role *role,
                                      struct role_use use)
{
    struct mst_draft *draft = add_role(p, role, use);
    override_labels(p, draft, mst_plan_get(p, use.block, "template.metadata.labels", MST_OBJECT));
    override_labels(p, draft, mst_plan_get(p, use.block, "labels", MST_OBJECT));
    struct mst_str base = use.owner->name;
    if (role == &roles[RAY_WORKER])
        base = mst_arena_printf(&p->scratch, "%.*s-%.*s", MST_ARG(base), MST_ARG(use.name));
    base.n = MST_MIN(base.n, (size_t)RAY_NAME_BASE_MAX);
    draft->set.prefix =
        mst_name_lower(mst_arena_printf(&p->scratch, "%.*s-%s", MST_ARG(base), role->suffix),
                       p->arena);
    return draft;
}

static void add_worker_group(struct mst_planner *p, const struct mst_value *group,
                             const struct mst_owner *cluster)
{
    const struct mst_str name = mst_plan_text(p, group, "groupName");
    const uint32_t least = mst_plan_count(p, group, "minReplicas", 0);
    const uint32_t most = mst_plan_count(p, group, "maxReplicas", INT32_MAX);
    const uint32_t replicas = mst_plan_count(p, group, "replicas", 0);
    const uint32_t hosts = mst_plan_count(p, group, "numOfHosts", 1);
    uint64_t pods = MST_MIN(MST_MAX(replicas, least), most);
    pods *= mst_plan_flag(p, group, "suspend") ? 0 : hosts;
    if (!name.n)
        mst_plan_fail(p, group, "groupName", MST_STR("Required value"));
    if (!mst_plan_within_limit(p, group, pods))
        return;
    struct mst_draft *draft =
        add_ray_role(p, &roles[RAY_WORKER],
                     (struct role_use){ group, cluster, name, (uint32_t)pods });
    draft->set.hosts = MST_MAX(hosts, 1U);
    draft->set.replica_prefix = mst_arena_printf(p->arena, "%.*s-", MST_ARG(name));
    draft->set.pod_labels = hosts > 1 ? RAY_REPLICA "," RAY_HOST : RAY_REPLICA;
}

static void add_ray_cluster(struct mst_planner *p, const struct mst_value *spec,
                            const struct mst_owner *cluster)
{
    const struct mst_value *block = mst_plan_require(p, spec, roles[RAY_HEAD].path, MST_OBJECT);
    const struct mst_value *groups = mst_plan_get(p, spec, roles[RAY_WORKER].path, MST_ARRAY);
    const struct mst_str opt_in =
        mst_label_text(p->api->syms, &p->plan->head.meta, "ray.io/gang-scheduling-enabled");
    struct mst_draft *head =
        add_ray_role(p, &roles[RAY_HEAD],
                     (struct role_use){ block, cluster, MST_STR("headgroup"), 1 });
    p->plan->suspended = mst_plan_flag(p, p->spec, "suspend");
    if (groups) {
        MST_EACH_ELEMENT (group, groups)
            add_worker_group(p, group, cluster);
    }
    const struct mst_str name = mst_arena_printf(p->arena, "%.*s-cluster", MST_ARG(cluster->name));
    if (mst_plan_flag(p, spec, "enableInTreeAutoscaling"))
        add_autoscaler(p, spec, head);
    else if (mst_str_is(opt_in, "true"))
        mst_plan_gang(p, (struct mst_gang){ .name = name, .requested = true });
}

void mst_plan_ray_cluster(struct mst_planner *p)
{
    add_ray_cluster(p, p->spec, &p->self);
}

void mst_plan_ray_job(struct mst_planner *p)
{
    static const char default_submitter[] =
        "{\"spec\":{\"restartPolicy\":\"Never\",\"containers\":[{\"name\":\"ray-job-submitter\","
        "\"image\":\"ray\",\"resources\":{\"requests\":{\"cpu\":\"500m\",\"memory\":\"200Mi\"}}}]}"
        "}";
    const struct mst_value *selector = mst_plan_get(p, p->spec, "clusterSelector", MST_OBJECT);
    const struct mst_str mode = mst_plan_text(p, p->spec, "submissionMode");
    p->plan->suspended = mst_plan_flag(p, p->spec, "suspend");
    p->plan->finished |=
        mst_word_in(mst_plan_text(p, p->plan->source, "status.jobDeploymentStatus"),
                    "Complete Failed");
    if (!selector || !selector->n) {
        struct mst_str name = mst_plan_text(p, p->plan->source, "status.rayClusterName");
        if (!name.n)
            name = mst_arena_printf(p->arena, "%.*s-%.5s", MST_ARG(p->self.name),
                                    mst_plan_hash(p, p->self.uid).p);
        const struct mst_owner cluster = mst_plan_child(p, "ray.io/v1", "RayCluster", name);
        add_ray_cluster(p, mst_plan_require(p, p->spec, "rayClusterSpec", MST_OBJECT), &cluster);
    }
    if (mode.n && !mst_str_is(mode, "K8sJobMode"))
        return;
    const struct mst_value *template = mst_plan_get(p, p->spec, "submitterPodTemplate", MST_OBJECT);
    const struct mst_owner job = mst_plan_child(p, "batch/v1", "Job", p->self.name);
    struct mst_draft *submitter =
        mst_plan_add(p, template ? template : mst_plan_literal(p, default_submitter), &job, 1);
    mst_plan_as_job(p, submitter, &job);
    submitter->set.backoff_limit =
        mst_plan_count(p, p->spec, "submitterConfig.backoffLimit", RAY_SUBMITTER_RETRIES);
    mst_plan_after(p, submitter, 0, p->drafts.n - 1);
}
