/*
 * plan_trainer.c - Kubeflow's TrainJob: its runtime, patched and sized, is planned as a JobSet.
 *
 * The patched runtime becomes the plan's root. Its values keep the position of the TrainJob's
 * field that they came from; those of the runtime, which may be in another file, get that of
 * spec.runtimeRef.
 *
 * With podGroupPolicy, the minimum counts the pods of all replicated jobs, so none may wait for
 * another. Only dataset-initializer and model-initializer run first, by themselves.
 *
 * Source: Kubeflow Trainer v2.4.0, pkg/runtime.
 */
#include "adapters/inference.h"
#include "api/unmodelled.h"
#include "controllers/plan_internal.h"

#define JOBS "spec.template.spec.replicatedJobs"
#define POD_SPEC "template.spec.template.spec"

enum { SUGGESTIONS_MAX = 5 };

/* ---- the runtime ---- */

static void report_missing(struct mst_planner *p, const struct mst_value *ref, bool namespaced)
{
    const struct mst_plan_options *o = p->options;
    const struct mst_str name = mst_plan_text(p, ref, "name");
    MST_AUTO(mst_buf) text = { 0 };
    if (namespaced)
        mst_buf_printf(&text,
                       "TrainingRuntime %.*s/%.*s is not in the input; add it with -f (kubectl get "
                       "trainingruntimes -A -o yaml)",
                       MST_ARG(p->ns), MST_ARG(name));
    else
        mst_buf_printf(&text,
                       "ClusterTrainingRuntime %.*s is not in the input; add it with -f (kubectl "
                       "get clustertrainingruntimes -o yaml)",
                       MST_ARG(name));
    for (uint32_t i = 0; i < MST_MIN(o->runtimes.n, (uint32_t)SUGGESTIONS_MAX); i++) {
        const struct mst_training_runtime *r = &o->runtimes.v[i];
        mst_buf_text(&text, i ? ", " : "; the input has ");
        if (r->ns.n)
            mst_buf_printf(&text, "TrainingRuntime %.*s/%.*s", MST_ARG(r->ns), MST_ARG(r->name));
        else
            mst_buf_printf(&text, "ClusterTrainingRuntime %.*s", MST_ARG(r->name));
    }
    if (o->runtimes.n > SUGGESTIONS_MAX)
        mst_buf_printf(&text, " and %u more", o->runtimes.n - SUGGESTIONS_MAX);
    mst_plan_fail(p, ref, NULL, mst_buf_span(&text));
}

/* NULL after an error. */
static const struct mst_training_runtime *find_runtime(struct mst_planner *p,
                                                       const struct mst_value *ref)
{
    const struct mst_value *name = mst_plan_require(p, ref, "name", MST_STRING);
    const struct mst_str group = mst_plan_text(p, ref, "apiGroup");
    const bool namespaced =
        mst_plan_either(p, ref, "kind", "ClusterTrainingRuntime", "TrainingRuntime");
    mst_plan_fields(p, ref, "name apiGroup kind");
    if (group.n && !mst_str_is(group, MST_TRAINER_GROUP))
        mst_plan_fail(p, ref, "apiGroup",
                      MST_STR("Unsupported value: supported values: \"" MST_TRAINER_GROUP "\""));
    if (!name || p->failed)
        return NULL;
    for (uint32_t i = p->options->runtimes.n; i > 0; i--) {
        const struct mst_training_runtime *r = &p->options->runtimes.v[i - 1];
        if (mst_str_eq(r->name, mst_value_str(name)) &&
            (namespaced ? mst_str_eq(r->ns, p->ns) : !r->ns.n))
            return r;
    }
    report_missing(p, ref, namespaced);
    return NULL;
}

static const struct mst_value *relocate(struct mst_planner *p, const struct mst_value *manifest,
                                        const struct mst_value *to)
{
    struct mst_value *copy = MST_NEW_N(&p->scratch, struct mst_value, manifest->span);
    for (uint32_t i = 0; i < manifest->span; i++) {
        copy[i] = manifest[i];
        copy[i].line = to->line;
        copy[i].col = to->col;
    }
    return copy;
}

/* ---- patches ---- */

/* The field that identifies the items of a list; NULL: a patch replaces the list. */
static const char *merge_key(struct mst_str list)
{
    if (mst_str_is(list, "volumeMounts"))
        return "mountPath";
    return mst_word_in(list, "replicatedJobs containers initContainers volumes resourceClaims "
                             "schedulingGates imagePullSecrets env")
               ? "name"
               : NULL;
}

struct merge {
    struct mst_doc *into;
    const struct mst_value *patch;
};
typedef MST_VEC(struct merge) merges;

static void merge_list(struct mst_planner *p, struct merge m, merges *todo)
{
    const char *key = merge_key(m.into->key);
    MST_EACH_ELEMENT (item, m.patch) {
        const struct mst_value *id = mst_plan_require(p, item, key, MST_STRING);
        struct mst_doc *old = m.into->first;
        if (!id)
            return;
        for (; old; old = old->next) {
            const struct mst_doc *its = mst_doc_get(old, key);
            if (its && mst_str_eq(its->text, mst_value_str(id)))
                break;
        }
        if (old)
            mst_vec_push(todo, (struct merge){ old, item });
        else if (mst_word_in(m.into->key, "replicatedJobs containers initContainers"))
            mst_plan_fail(p, id, NULL,
                          mst_arena_printf(&p->scratch,
                                           "Invalid value: \"%.*s\": must name one of the "
                                           "runtime's %.*s",
                                           MST_ARG(mst_value_str(id)), MST_ARG(m.into->key)));
        else
            mst_doc_assign(&p->scratch, mst_doc_append(&p->scratch, m.into, MST_NULL), item);
    }
}

/* A strategic merge of two objects, without directives, which the typed patch cannot hold. */
static void merge(struct mst_planner *p, struct mst_doc *into, const struct mst_value *patch)
{
    struct mst_arena *a = &p->scratch;
    merges todo = { 0 };
    mst_vec_push(&todo, (struct merge){ into, patch });
    for (uint32_t i = 0; i < todo.n && !p->failed; i++) {
        const struct merge m = todo.v[i];
        if (m.into->type != MST_OBJECT) /* a later item of the same name has replaced it */
            continue;
        MST_EACH_MEMBER (key, m.patch) {
            const struct mst_str name = mst_value_str(key);
            const struct mst_value *value = key + 1;
            if (value->type == MST_OBJECT)
                mst_vec_push(&todo,
                             (struct merge){ mst_doc_make(a, m.into, name, MST_OBJECT), value });
            else if (value->type == MST_ARRAY && merge_key(name))
                merge_list(p, (struct merge){ mst_doc_make(a, m.into, name, MST_ARRAY), value },
                           &todo);
            else if (value->type != MST_NULL)
                mst_doc_assign(a, mst_doc_make(a, m.into, name, MST_NULL), value);
        }
    }
    mst_vec_done(&todo);
}

/* Only some fields can be patched; a server prunes or refuses the others. */
static void check_patch(struct mst_planner *p, const struct mst_value *template)
{
    const struct mst_value *jobs = mst_plan_list(p, template, "spec.replicatedJobs");
    mst_plan_fields(p, mst_value_at(template, "spec"), "replicatedJobs");
    MST_EACH_ELEMENT (job, jobs) {
        mst_plan_fields(p, job, "name template");
        mst_plan_fields(p, mst_value_at(job, "template.spec"), "template");
        mst_plan_fields(p, mst_value_at(job, POD_SPEC),
                        "schedulerName serviceAccountName volumes resourceClaims initContainers "
                        "containers imagePullSecrets securityContext nodeSelector affinity "
                        "tolerations schedulingGates terminationGracePeriodSeconds");
    }
}

static void apply_patches(struct mst_planner *p, struct mst_doc *runtime)
{
    const struct mst_value *patches = mst_plan_list(p, p->spec, "runtimePatches");
    MST_EACH_ELEMENT (entry, patches) {
        const struct mst_value *patch = mst_plan_map(p, entry, "trainingRuntimeSpec.template");
        mst_plan_fields(p, entry, "manager time trainingRuntimeSpec");
        mst_plan_fields(p, mst_value_at(entry, "trainingRuntimeSpec"), "template");
        check_patch(p, patch);
        merge(p, mst_doc_at(&p->scratch, runtime, "spec.template", MST_OBJECT), patch);
    }
}

/* ---- spec.trainer ---- */

struct trainer {
    const struct mst_value *given; /* may be NULL */
    const struct mst_value *nodes, *requests, *limits, *claims;
    const struct mst_value *policy; /* the runtime's mlPolicy; may be NULL */
    bool mpi, launcher_is_node;
    bool sized, equipped; /* a replicated job has taken numNodes, the resources */
};

static struct trainer read_trainer(struct mst_planner *p)
{
    struct trainer t = { .given = mst_plan_get(p, p->spec, "trainer", MST_OBJECT) };
    mst_plan_fields(p, t.given,
                    "image command args env numNodes resourcesPerNode resourceClaimsPerNode "
                    "numProcPerNode");
    mst_plan_fields(p, mst_value_at(t.given, "resourcesPerNode"), "requests limits claims");
    t.nodes = mst_plan_get(p, t.given, "numNodes", MST_NUMBER);
    (void)mst_plan_within_limit(p, t.nodes, mst_plan_count(p, t.nodes, "", 0));
    (void)mst_plan_text(p, t.given, "image");
    t.requests = mst_plan_quantities(p, t.given, "resourcesPerNode.requests");
    t.limits = mst_plan_quantities(p, t.given, "resourcesPerNode.limits");
    t.claims = mst_plan_list(p, t.given, "resourceClaimsPerNode");
    MST_EACH_ELEMENT (claim, t.claims) {
        (void)mst_plan_require(p, claim, "name", MST_STRING);
        (void)mst_plan_require(p, claim, "resourceClaimTemplateName", MST_STRING);
    }
    return t;
}

/* The item of that name in the list at `path`, with nothing but its name. */
static struct mst_doc *reset_item(struct mst_arena *a, struct mst_doc *object, const char *path,
                                  struct mst_str name)
{
    struct mst_doc *list = mst_doc_at(a, object, path, MST_ARRAY);
    struct mst_doc *item = mst_manifest_named(list, name);
    if (!item)
        item = mst_doc_append(a, list, MST_OBJECT);
    mst_doc_clear(item);
    mst_doc_set_str(a, item, "name", name);
    return item;
}

static void equip(struct mst_planner *p, struct trainer *t, struct mst_doc *pod_spec,
                  struct mst_doc *container)
{
    struct mst_arena *a = &p->scratch;
    t->equipped = true;
    mst_manifest_overlay(a, container, "resources.requests", t->requests);
    mst_manifest_overlay(a, container, "resources.limits", t->limits);
    MST_EACH_ELEMENT (claim, t->claims) {
        const struct mst_str name = mst_value_text(claim, "name");
        mst_doc_put(a, reset_item(a, pod_spec, "resourceClaims", name), "resourceClaimTemplateName",
                    mst_value_get(claim, "resourceClaimTemplateName"));
        (void)reset_item(a, container, "resources.claims", name);
    }
}

/* The pods of all replicas of a replicated job. */
static uint64_t pods_of(struct mst_planner *p, struct trainer *t, const struct mst_value *job,
                        bool is_trainer, bool is_mpi_node)
{
    if (t->nodes && !t->sized && (t->mpi ? is_mpi_node : is_trainer)) {
        const uint32_t nodes = mst_plan_count(p, t->nodes, "", 0);
        t->sized = true;
        return t->launcher_is_node ? MST_MAX(nodes, 2U) - 1 : nodes;
    }
    if (is_trainer && t->policy)
        return mst_plan_count(p, t->policy, "numNodes", 1);
    const uint64_t replicas = mst_plan_count(p, job, "replicas", 1);
    return replicas * mst_plan_count(p, job, "template.spec.parallelism", 1);
}

/* `job` is the current state of `doc`. */
static void size_job(struct mst_planner *p, struct trainer *t, const struct mst_value *job,
                     struct mst_doc *doc)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_str name = mst_plan_text(p, job, "name");
    const bool is_trainer =
        mst_str_is(mst_manifest_label(mst_value_get(job, "template"),
                                      MST_TRAINER_GROUP "/trainjob-ancestor-step"),
                   "trainer");
    const bool is_mpi_node = t->mpi && mst_str_is(name, "node");
    const uint64_t pods = pods_of(p, t, job, is_trainer, is_mpi_node);
    const uint32_t replicas = mst_plan_count(p, job, "replicas", 1);
    (void)mst_plan_require(p, job, POD_SPEC ".containers", MST_ARRAY);
    if (!replicas || pods % replicas) {
        mst_plan_fail(p, job, "replicas",
                      mst_arena_printf(a,
                                       "Invalid value: %u: must be positive and divide the job's "
                                       "%llu pods; change it or numNodes",
                                       replicas, (unsigned long long)pods));
        return;
    }
    if (!mst_plan_within_limit(p, job, pods))
        return;
    const struct mst_str each = mst_plan_number(p, pods / replicas);
    mst_doc_at(a, doc, "template.spec.parallelism", MST_NUMBER)->text = each;
    mst_doc_at(a, doc, "template.spec.completions", MST_NUMBER)->text = each;
    struct mst_doc *pod_spec = mst_doc_at(a, doc, POD_SPEC, MST_OBJECT);
    struct mst_doc *node = mst_manifest_named(mst_doc_get(pod_spec, "containers"), MST_STR("node"));
    if (node && (is_trainer || is_mpi_node))
        mst_doc_put(a, node, "image", mst_value_at(t->given, "image"));
    if (node && (is_mpi_node || (is_trainer && t->policy && (!t->mpi || t->launcher_is_node))))
        equip(p, t, pod_spec, node);
}

static void size_jobs(struct mst_planner *p, struct trainer *t, struct mst_doc *runtime)
{
    const struct mst_value *root = p->plan->root;
    const struct mst_value *jobs = mst_plan_require(p, root, JOBS, MST_ARRAY);
    t->policy = mst_plan_get(p, root, "spec.mlPolicy", MST_OBJECT);
    t->mpi = mst_plan_get(p, t->policy, "mpi", MST_OBJECT) != NULL;
    t->launcher_is_node = mst_plan_flag(p, t->policy, "mpi.runLauncherAsNode");
    mst_plan_fields(p, t->policy, "numNodes torch mpi flux jax xgboost");
    if (!jobs)
        return;
    struct mst_doc *doc = mst_doc_at(&p->scratch, runtime, JOBS, MST_ARRAY)->first;
    MST_EACH_ELEMENT (job, jobs) {
        size_job(p, t, job, doc);
        doc = doc->next;
    }
    if (!p->failed && t->nodes && !t->sized)
        mst_plan_warn(p, t->nodes,
                      t->mpi ? "has no effect: the runtime has no replicated job named \"node\""
                             : "has no effect: no Job template of the runtime has the "
                               "label " MST_TRAINER_GROUP "/trainjob-ancestor-step: trainer");
    if (!p->failed && (t->requests || t->limits || t->claims->n) && !t->equipped)
        mst_plan_warn(p, t->given,
                      "its resources have no effect: the runtime needs an mlPolicy, and a "
                      "container named \"node\" in its trainer job");
}

/* ---- the gang ---- */

static bool is_initializer(struct mst_planner *p, const struct mst_draft *draft)
{
    const struct mst_doc *labels =
        mst_doc_at(&p->scratch, draft->pod, "metadata.labels", MST_OBJECT);
    const struct mst_doc *role = mst_doc_get(labels, MST_JOBSET_PREFIX "replicatedjob-name");
    return role && mst_is_initializer(role->text);
}

/* Initializers do not count, since the scheduler runs them first and by themselves. */
static bool waits_for_members(struct mst_planner *p, const struct mst_pod_set *set)
{
    for (uint32_t i = 0; i < set->after.n; i++) {
        const struct mst_dependency *on = &set->after.v[i];
        for (uint32_t k = 0; k < on->count; k++)
            if (!is_initializer(p, p->drafts.v[on->first + k]))
                return true;
    }
    return false;
}

/* With a podGroupPolicy: the pods of all replicated jobs, even of those that start later. */
static void train_job_gang(struct mst_planner *p, const struct mst_value *job_set, bool volcano)
{
    const struct mst_group_draft group =
        mst_plan_foreign_group(p, volcano ? MST_GROUP_VOLCANO : MST_GROUP_COSCHEDULING,
                               p->self.name, mst_plan_pods(p, 0));
    bool staged = false;
    for (uint32_t i = 0; i < p->drafts.n; i++) {
        const struct mst_pod_set *set = &p->drafts.v[i]->set;
        const bool further_replica = i && set->after.v == p->drafts.v[i - 1]->set.after.v;
        if (!staged && !further_replica)
            staged = waits_for_members(p, set);
        if (volcano)
            mst_plan_foreign_text(p, &group, "priorityClassName",
                                  mst_plan_text(p, set->template, "spec.priorityClassName"));
    }
    if (volcano) {
        mst_plan_foreign_text(p, &group, "queue",
                              mst_manifest_annotation(job_set, MST_ANN_VOLCANO_QUEUE));
        mst_doc_put(&p->scratch, group.spec, "networkTopology",
                    mst_value_at(p->spec, "podGroupPolicy.volcano.networkTopology"));
    }
    if (staged)
        mst_plan_warn(p, mst_value_get(p->spec, "podGroupPolicy"),
                      "its PodGroup also counts pods that wait for earlier jobs, so it cannot "
                      "start; remove the policy or the start order");
    mst_plan_foreign_join(p, &group);
}

static void plan_runtime(struct mst_planner *p)
{
    const struct mst_value *policy = mst_plan_get(p, p->spec, "podGroupPolicy", MST_OBJECT);
    const bool volcano = mst_plan_get(p, policy, "volcano", MST_OBJECT) != NULL;
    const struct mst_job_set set = {
        .id = mst_plan_child(p, "jobset.x-k8s.io/v1alpha2", "JobSet", p->self.name),
        .manifest = mst_value_get(p->spec, "template"),
        .grouped = volcano || mst_plan_get(p, policy, "coscheduling", MST_OBJECT),
    };
    mst_plan_fields(p, p->spec, "mlPolicy podGroupPolicy scheduling template");
    mst_plan_fields(p, policy, "coscheduling volcano");
    mst_plan_fields(p, mst_value_get(set.manifest, "spec"), MST_JOB_SET_FIELDS);
    mst_plan_add_job_set(p, &set);
    if (set.grouped && !p->failed)
        train_job_gang(p, set.manifest, volcano);
}

void mst_plan_train_job(struct mst_planner *p)
{
    struct mst_diags *diags = p->api->diags;
    const struct mst_value *ref = mst_plan_require(p, p->spec, "runtimeRef", MST_OBJECT);
    p->plan->suspended = mst_plan_flag(p, p->spec, "suspend");
    struct trainer trainer = read_trainer(p);
    if (p->plan->finished) /* its runtime may be gone */
        return;
    const struct mst_training_runtime *runtime = find_runtime(p, ref);
    if (!runtime)
        return;
    struct mst_doc *doc = mst_doc_of(&p->scratch, relocate(p, runtime->source, ref));
    apply_patches(p, doc);
    if (p->failed)
        return;
    if (diags->object.n && runtime->file.n)
        diags->object = mst_arena_printf(&diags->arena, "%.*s with runtime %.*s (%.*s:%u)",
                                         MST_ARG(diags->object), MST_ARG(runtime->name),
                                         MST_ARG(runtime->file), runtime->source->line);
    p->plan->root = mst_doc_tape(doc, &p->scratch);
    size_jobs(p, &trainer, doc);
    p->plan->root = p->plan->source;
    if (p->failed)
        return;
    p->plan->root = mst_doc_tape(doc, p->arena);
    p->spec = mst_value_get(p->plan->root, "spec");
    plan_runtime(p);
}
