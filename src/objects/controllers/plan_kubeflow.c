/*
 * plan_kubeflow.c - the Kubeflow kinds with one pod template per role.
 *
 * Source: training-operator v1.9.4, mpi-operator v0.8.2.
 */
#include <strings.h>

#include "api/unmodelled.h"
#include "controllers/plan_internal.h"

#define KF MST_KUBEFLOW_PREFIX
#define REPLICA_INDEX KF "replica-index={index}"
#define MASTER KF "job-role=master"

/* ---- the gang ---- */

/* Returns the Queue that the operator writes into Volcano's PodGroup, if it makes that one. */
static struct mst_str volcano_queue(struct mst_planner *p, const struct mst_value *policy)
{
    const struct mst_str queue = mst_plan_text(p, policy, "queue");
    if (queue.n || !mst_str_is(p->self.kind, "MPIJob"))
        return queue;
    return mst_manifest_annotation(p->plan->source, MST_ANN_VOLCANO_QUEUE);
}

/* An operator that is set to use Volcano writes that name into a template without one. */
static bool may_use_volcano(struct mst_planner *p)
{
    bool named = false;
    MST_EACH_ITEM (draft, p->drafts) {
        const struct mst_str name = mst_plan_text(p, (*draft)->set.template, "spec.schedulerName");
        if (name.n && !mst_str_is(name, "volcano"))
            return false;
        named |= name.n > 0;
    }
    return named || p->options->volcano_queues;
}

/* All sets so far, or minAvailable of their pods. */
static void kubeflow_gang(struct mst_planner *p)
{
    const struct mst_value *policy =
        mst_plan_get(p, p->spec, "runPolicy.schedulingPolicy", MST_OBJECT);
    const uint32_t min = mst_plan_count(p, policy, "minAvailable", 0);
    const struct mst_str class_name = mst_plan_text(p, policy, "priorityClass");
    mst_plan_owner(p, &p->self, p->plan->source);
    /* The operators give class and queue to no pod, and of the PodGroups only to Volcano's. */
    const struct mst_str queue = volcano_queue(p, policy);
    const bool needs_volcano = class_name.n || (queue.n && may_use_volcano(p));
    bool volcano = needs_volcano && p->options->infer_gangs && !mst_value_at(p->spec, "scheduling");
    for (uint32_t i = 0; i < p->drafts.n; i++)
        volcano &= !mst_plan_names_group(p->drafts.v[i]);
    if (!volcano) {
        mst_plan_gang(p, (struct mst_gang){ .name = p->self.name,
                                            .min_count = min,
                                            .requested = policy && !p->options->infer_gangs });
        return;
    }
    const struct mst_group_draft group =
        mst_plan_foreign_group(p, MST_GROUP_VOLCANO, p->self.name, min ? min : mst_plan_pods(p, 0));
    mst_plan_foreign_text(p, &group, "priorityClassName", class_name);
    mst_plan_foreign_text(p, &group, "queue", queue);
    mst_plan_foreign_join(p, &group);
}

/* ---- roles ---- */

static void read_run_policy(struct mst_planner *p)
{
    mst_plan_fields(p, mst_value_at(p->spec, "runPolicy"),
                    "cleanPodPolicy ttlSecondsAfterFinished activeDeadlineSeconds backoffLimit "
                    "schedulingPolicy suspend managedBy");
    mst_plan_fields(p, mst_value_at(p->spec, "runPolicy.schedulingPolicy"),
                    "minAvailable queue minResources priorityClass scheduleTimeoutSeconds");
    p->plan->suspended = mst_plan_flag(p, p->spec, "runPolicy.suspend");
}

static struct mst_str prefix_of(struct mst_planner *p, struct mst_str role)
{
    return mst_arena_printf(p->arena, "%.*s-%.*s", MST_ARG(p->self.name), MST_ARG(role));
}

static struct mst_draft *add_replica_spec(struct mst_planner *p, const struct mst_value *block,
                                          const struct mst_owner *owner, uint32_t fallback)
{
    const uint32_t replicas = mst_plan_count(p, block, "replicas", fallback);
    mst_plan_fields(p, block, "replicas template restartPolicy");
    (void)mst_plan_within_limit(p, mst_value_get(block, "replicas"), replicas);
    return mst_plan_add(p, mst_plan_require(p, block, "template", MST_OBJECT), owner, replicas);
}

/* ---- the Training Operator ---- */

enum { ROLES_MAX = 5 };

struct framework {
    const char *specs; /* the field with the roles */
    const char *controller;
    const char *fields;           /* the roles as the API spells them */
    const char *roles[ROLES_MAX]; /* as labels spell them; a leading role is before the workers */
    const char *worker_init;      /* a container that waits for the leading role; may be NULL */
    bool workers_never_lead;      /* Without a master, no pod gets its label. */
};

/* The operator accepts the name of a role in any case. */
static const struct mst_value *find_role(struct mst_planner *p, const struct mst_value *specs,
                                         const char *role)
{
    MST_EACH_MEMBER (key, specs)
        if (key->n == strlen(role) && strncasecmp(key->p, role, key->n) == 0)
            return mst_plan_get(p, key + 1, "", MST_OBJECT);
    return NULL;
}

static void plan_framework(struct mst_planner *p, const struct framework *f)
{
    const struct mst_value *specs = mst_plan_map(p, p->spec, f->specs);
    bool led = false;
    read_run_policy(p);
    for (size_t i = 0; i < ROLES_MAX && f->roles[i]; i++) {
        const struct mst_value *block = find_role(p, specs, f->roles[i]);
        const struct mst_str role = mst_str_of(f->roles[i]);
        const struct mst_var vars[] = {
            { "name", p->self.name }, { "role", role }, { "by", mst_str_of(f->controller) }, { 0 }
        };
        if (!block)
            continue;
        struct mst_draft *draft = add_replica_spec(p, block, &p->self, 1);
        mst_plan_label(p, draft,
                       KF "job-name={name}," KF "operator-name={by}," KF "replica-type={role}",
                       vars);
        mst_plan_role(p, draft, role);
        draft->set.prefix = prefix_of(p, role);
        draft->set.identity = MST_PODS_ORDINAL;
        draft->set.pod_labels = REPLICA_INDEX;
        if (mst_word_in(role, "master chief")) {
            mst_plan_label(p, draft, MASTER, NULL);
            led = true;
        } else if (mst_str_is(role, "worker") && !led && !f->workers_never_lead) {
            draft->set.first_pod_labels = REPLICA_INDEX "," MASTER;
        } else if (f->worker_init) {
            mst_plan_inject(p, draft, "spec.initContainers", f->worker_init);
        }
    }
    if (p->drafts.n < specs->n)
        mst_plan_fields(p, specs, f->fields);
    if (!p->drafts.n)
        mst_plan_fail(p, p->spec, f->specs,
                      mst_arena_printf(&p->scratch, "Required value: at least one of: %s",
                                       f->fields));
    kubeflow_gang(p);
}

void mst_plan_pytorch_job(struct mst_planner *p)
{
    static const struct framework pytorch = {
        "pytorchReplicaSpecs",
        "pytorchjob-controller",
        "Master Worker",
        { "master", "worker" },
        .worker_init = MST_CONTAINER("init-pytorch", "50m", "10Mi", "100m", "20Mi"),
    };
    plan_framework(p, &pytorch);
}

void mst_plan_tf_job(struct mst_planner *p)
{
    static const struct framework tensorflow = {
        "tfReplicaSpecs",
        "tfjob-controller",
        "Chief Master PS Worker Evaluator",
        .roles = { "chief", "master", "ps", "worker", "evaluator" },
    };
    const struct mst_value *specs = mst_plan_map(p, p->spec, tensorflow.specs);
    if (find_role(p, specs, "chief") && find_role(p, specs, "master"))
        mst_plan_fail(p, specs, NULL,
                      MST_STR("Forbidden: has both Chief and Master; remove one of them"));
    plan_framework(p, &tensorflow);
}

void mst_plan_jax_job(struct mst_planner *p)
{
    static const struct framework jax = { "jaxReplicaSpecs", "jaxjob-controller", "Worker",
                                          .roles = { "worker" } };
    plan_framework(p, &jax);
}

void mst_plan_xgboost_job(struct mst_planner *p)
{
    static const struct framework xgboost = { "xgbReplicaSpecs", "xgboostjob-controller",
                                              "Master Worker", .roles = { "master", "worker" },
                                              .workers_never_lead = true };
    plan_framework(p, &xgboost);
}

void mst_plan_paddle_job(struct mst_planner *p)
{
    static const struct framework paddle = { "paddleReplicaSpecs", "paddlejob-controller",
                                             "Master Worker", .roles = { "master", "worker" },
                                             .workers_never_lead = true };
    plan_framework(p, &paddle);
}

/* ---- the MPI Operator ---- */

static void label_mpi_role(struct mst_planner *p, struct mst_draft *draft, struct mst_str role)
{
    const struct mst_var vars[] = { { "name", p->self.name }, { "role", role }, { 0 } };
    mst_plan_label(p, draft,
                   KF "job-name={name}," KF "operator-name=mpi-operator," KF "job-role={role}",
                   vars);
    draft->set.prefix = prefix_of(p, role);
}

static void add_mpi_workers(struct mst_planner *p, bool after_launcher)
{
    const struct mst_value *block = mst_plan_get(p, p->spec, "mpiReplicaSpecs.Worker", MST_OBJECT);
    if (!block)
        return;
    struct mst_draft *workers = add_replica_spec(p, block, &p->self, 0);
    label_mpi_role(p, workers, MST_STR("worker"));
    workers->set.identity = MST_PODS_ORDINAL;
    workers->set.pod_labels = after_launcher ? KF "replica-index={next}" : REPLICA_INDEX;
    if (!workers->set.total && !p->failed)
        mst_plan_warn(p, block,
                      "replicas is 0, as by default, and the MPI Operator refuses such a job; "
                      "set replicas, or remove Worker");
}

void mst_plan_mpi_job(struct mst_planner *p)
{
    const bool workers_first =
        mst_plan_either(p, p->spec, "launcherCreationPolicy", "AtStartup", "WaitForWorkersReady");
    const bool launcher_works = mst_plan_flag(p, p->spec, "runLauncherAsWorker");
    read_run_policy(p);
    mst_plan_fields(p, mst_value_get(p->spec, "mpiReplicaSpecs"), "Launcher Worker");
    add_mpi_workers(p, launcher_works);
    if (workers_first)
        kubeflow_gang(p);
    const struct mst_value *block =
        mst_plan_require(p, p->spec, "mpiReplicaSpecs.Launcher", MST_OBJECT);
    const struct mst_owner job =
        mst_plan_child(p, "batch/v1", "Job", prefix_of(p, MST_STR("launcher")));
    struct mst_draft *launcher = add_replica_spec(p, block, &job, 1);
    label_mpi_role(p, launcher, MST_STR("launcher"));
    mst_plan_as_job(p, launcher, &job);
    launcher->set.await_removal = true;
    if (launcher_works)
        mst_plan_label(p, launcher, KF "replica-index=0", NULL);
    launcher->set.backoff_limit =
        mst_plan_count(p, p->spec, "runPolicy.backoffLimit", launcher->set.backoff_limit);
    if (workers_first)
        mst_plan_after(p, launcher, 0, p->drafts.n - 1);
    else
        kubeflow_gang(p);
}
