/*
 * workloads.c - sorts documents without a kind descriptor, and plans the workloads among them.
 */
#include "manifest/workloads.h"

#include "accounts/accounts_format.h"
#include "adapters/inference.h"
#include "api/unmodelled.h"
#include "codec/doc.h"
#include "framework/behaviour.h"
#include "manifest/annotations.h"
#include "manifest/assumptions.h"

/* Built-in kinds that have no effect on placement. */
static const char irrelevant[] =
    "ConfigMap Secret ServiceAccount Endpoints Event ComponentStatus HorizontalPodAutoscaler";
/* Kinds that contain pod specs but create no pods. */
static const char passive[] =
    "ControllerRevision PodTemplate CustomResourceDefinition TrainingRuntime "
    "ClusterTrainingRuntime "
    "ServingRuntime ClusterServingRuntime WorkflowTemplate ClusterWorkflowTemplate Policy "
    "ClusterPolicy";
/* Kinds that create pods although they need not contain a pod spec. */
static const char active[] =
    MST_SERVING_KINDS " TrainJob SparkApplication "
                      "Workflow CronWorkflow FlinkDeployment VirtualMachine";

struct mst_str mst_workload_label(const struct mst_syms *syms, const struct mst_plan *plan,
                                  struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%s %.*s/%.*s", mst_workload_title(plan->kind).p,
                            MST_ARG(mst_sym_str(syms, plan->head.meta.namespace_)),
                            MST_ARG(plan->head.meta.name));
}

struct mst_str mst_unexpanded_cause(const struct mst_unexpanded *u, struct mst_arena *arena,
                                    struct mst_str *ret_advice)
{
    const struct mst_workload_kind *k = mst_workload_kind_named(u->kind);
    const size_t n = k ? strcspn(k->api_version, "/") + 1 : 0;
    const bool known = k && mst_str_is(u->kind, k->name) && u->api_version.n > n &&
                       !memcmp(u->api_version.p, k->api_version, n);
    *ret_advice = known ? mst_arena_printf(arena, "write apiVersion: %s", k->api_version)
                        : MST_STR("supply its pods or a Job instead, or pass --no-expand");
    if (mst_word_in(u->kind, MST_SERVING_KINDS))
        *ret_advice = MST_STR("supply the workloads that it creates (see "
                              "docs/frameworks.md), or pass --no-expand");
    return mst_arena_printf(arena, "not simulated: muster cannot expand this %s (%.*s)",
                            known ? "version" : "kind", MST_ARG(u->api_version));
}

struct mst_str mst_no_pods_warning(const struct mst_scenario *s, struct mst_arena *arena)
{
    const struct mst_map_entry *e;
    bool silent = s->workloads.n || s->unexpanded.n || s->no_expand;
    for (uint32_t i = 0; i < s->docs.n; i++)
        silent |=
            s->docs.v[i].object.kind == MST_KIND_POD || s->docs.v[i].origin != MST_DOC_WRITTEN;
    for (uint32_t at = 0; !silent && mst_map_next(&s->ignored, &at, &e);)
        if (!mst_word_in((struct mst_str){ e->key, e->key_n }, irrelevant))
            return mst_arena_printf(arena, "the input yields no pod, and its %.*s is ignored",
                                    (int)e->key_n, e->key);
    return !silent && s->submits ? MST_STR("the input yields no pod") : MST_STR_NONE;
}

/* ---- reading ---- */

static bool has_pod_spec(const struct mst_value *manifest)
{
    for (uint32_t i = 0; i < manifest->span; i++) {
        const struct mst_value *list = mst_value_get(manifest + i, "containers");
        if (list && list->type == MST_ARRAY && list->n && mst_value_get(list + 1, "image"))
            return true;
    }
    return false;
}

/* Requests or limits of anything but storage, which alone describes a claim. */
static bool asks_for_compute(const struct mst_value *resources)
{
    static const char *const sides[] = { "requests", "limits" };
    for (size_t i = 0; i < MST_COUNT(sides); i++) {
        const struct mst_value *map = mst_value_get(resources, sides[i]);
        if (map && map->type == MST_OBJECT && map->n > (mst_value_get(map, "storage") ? 1 : 0))
            return true;
    }
    return false;
}

static bool requests_resources(const struct mst_value *manifest)
{
    const struct mst_value *spec = mst_value_get(manifest, "spec");
    for (uint32_t i = 0; spec && i < spec->span; i++) {
        if (spec[i].type != MST_OBJECT)
            continue;
        MST_EACH_MEMBER (key, spec + i) {
            const struct mst_str name = mst_value_str(key);
            if ((mst_str_has_prefix(name, "resource") || mst_str_contains(name, "Resource")) &&
                asks_for_compute(key + 1))
                return true;
        }
    }
    return false;
}

/* What configures the queues of Kueue or KAI. */
static bool is_of_queues(const struct mst_other_doc *doc)
{
    if (mst_str_has_prefix(doc->api_version, "scheduling.run.ai/"))
        return mst_str_is(doc->kind, "Queue");
    return mst_str_has_prefix(doc->api_version, "kueue.x-k8s.io/") &&
           mst_word_in(doc->kind, "ClusterQueue LocalQueue ResourceFlavor Cohort AdmissionCheck "
                                  "WorkloadPriorityClass ProvisioningRequestConfig Topology "
                                  "MultiKueueConfig MultiKueueCluster");
}

/* Other schedulers' objects and misspelt built-in kinds keep their own warning. */
static bool is_irrelevant(const struct mst_other_doc *doc)
{
    const struct mst_str version = doc->api_version;
    if (mst_word_in(doc->kind, irrelevant) || mst_word_in(doc->kind, passive))
        return true;
    return mst_str_contains(version, ".") && !mst_str_contains(version, "scheduling") &&
           !mst_str_contains(version, "kueue") && !mst_str_contains(version, "resource.k8s.io") &&
           !mst_str_contains(version, "storage.k8s.io") &&
           !mst_str_contains(version, "node.k8s.io");
}

bool mst_manifest_is_stored(const struct mst_value *manifest)
{
    if (!mst_value_text(manifest, "metadata.uid").n)
        return false;
    if (mst_value_text(manifest, "metadata.resourceVersion").n)
        return true;
    const bool gets_priority = mst_value_at(manifest, "spec.containers") ||
                               mst_value_at(manifest, "spec.schedulingPolicy");
    return mst_value_text(manifest, "metadata.creationTimestamp").n &&
           (!gets_priority || mst_value_at(manifest, "spec.priority"));
}

static mst_doc_origin origin_of(const struct mst_other_doc *doc)
{
    return doc->listed                           ? MST_DOC_LISTED
           : mst_manifest_is_stored(doc->source) ? MST_DOC_STORED
                                                 : MST_DOC_WRITTEN;
}

static void take_workload(struct mst_scenario *scenario, struct mst_api *api,
                          const struct mst_other_doc *doc, const struct mst_workload_kind *kind)
{
    struct mst_workload_doc w = { .plan = { .kind = kind, .source = doc->source },
                                  .origin = origin_of(doc),
                                  .file = api->diags->file };
    struct mst_meta *meta = &w.plan.head.meta;
    if (!mst_api_decode_head(api, doc->source, kind->selects, &w.plan.head))
        return;
    const uint64_t suffix = (scenario->workloads.n + 1ULL) * 7368787; /* It looks random. */
    if (!meta->name.n && meta->generate_name.n)
        meta->name = mst_name_generate(meta->generate_name, suffix, api->arena);
    if (!meta->name.n) {
        mst_diag_add(api->diags, MST_DIAG_ERROR, doc->source,
                     "metadata.name: Required value: name or generateName is required");
        return;
    }
    if (meta->namespace_ <= MST_SYM_EMPTY)
        meta->namespace_ = mst_sym_of_text(api->syms, "default");
    if (w.origin != MST_DOC_WRITTEN && !meta->resource_version.n)
        meta->resource_version = MST_STR("0"); /* by which a plan is known to be stored */
    struct mst_scenario_doc times = { .object = { .source = doc->source, .u.meta = *meta },
                                      .delete_ns = MST_NEVER };
    if (!doc->listed)
        mst_annotations_read(&times, api->diags);
    w.arrive_ns = times.arrive_ns;
    w.delete_ns = times.delete_ns;
    w.faults = times.faults;
    mst_vec_push(&scenario->workloads, w);
}

static void take_runtime(struct mst_scenario *scenario, const struct mst_api *api,
                         const struct mst_other_doc *doc, struct mst_str ns)
{
    const struct mst_training_runtime runtime = {
        .source = doc->source,
        .ns = mst_str_is(doc->kind, "TrainingRuntime") ? ns : MST_STR_NONE,
        .name = mst_value_text(doc->source, "metadata.name"),
        .file = api->diags->file,
    };
    if (runtime.name.n)
        mst_vec_push(&scenario->runtimes, (struct mst_runtime_doc){ runtime, origin_of(doc) });
    else
        mst_diag_add(api->diags, MST_DIAG_ERROR, doc->source, "metadata.name: Required value");
}

/* False if the Event names no object. */
static bool take_event(struct mst_scenario *scenario, const struct mst_other_doc *doc)
{
    if (doc->listed && !mst_event_is_wanted(doc->source))
        return true;
    struct mst_failure_event *event =
        mst_evidence_add_event(&scenario->evidence, scenario->syms, doc->source);
    if (!event) /* What is left out on purpose, such as a kubelet's notice, needs no note. */
        return mst_value_at(doc->source, "involvedObject") ||
               mst_value_at(doc->source, "regarding");
    const struct mst_value *annotations = mst_value_at(doc->source, "metadata.annotations");
    event->listed = doc->listed || (annotations && mst_value_get(annotations, MST_ANN_LISTED));
    /* Kubeflow's operator uses the second reason. */
    if ((mst_str_is(event->reason, "FailedCreate") ||
         mst_str_is(event->reason, "FailedCreatePod")) &&
        !mst_str_is(event->kind, "Pod"))
        mst_vec_push(&scenario->failed_creates, *event);
    return true;
}

/* The condition also counts for the owner of a Job, whose plan replaces the Job's own. */
static void take_blocked(struct mst_scenario *scenario, const struct mst_other_doc *doc,
                         struct mst_str ns, struct mst_str name)
{
    const struct mst_value *condition = mst_job_blocked_condition(doc->source);
    if (!condition || origin_of(doc) == MST_DOC_WRITTEN || mst_workload_has_ended(doc->source))
        return;
    mst_vec_push(&scenario->failed_creates,
                 ((struct mst_failure_event){ .ns = mst_sym_of(scenario->syms, ns),
                                              .kind = MST_STR("Job"),
                                              .name = name,
                                              .uid = mst_value_text(doc->source, "metadata.uid"),
                                              .reason = mst_value_text(condition, "reason"),
                                              .message = mst_value_text(condition, "message"),
                                              .said = MST_SAID_CONDITION,
                                              .at_s = INT64_MAX })); /* It holds now. */
}

static void count_ignored(struct mst_scenario *scenario, struct mst_str kind)
{
    uint64_t count = 0;
    (void)mst_map_get(&scenario->ignored, kind, &count);
    mst_map_set(&scenario->ignored, kind, count + 1);
}

static void take_queue(struct mst_scenario *scenario, const struct mst_other_doc *doc,
                       struct mst_str ns, struct mst_str name)
{
    const bool local = mst_str_is(doc->kind, "LocalQueue");
    const struct mst_queue_doc queue = { doc->source, doc->kind, local ? ns : MST_STR_NONE, name,
                                         origin_of(doc) };
    if (local || mst_word_in(doc->kind, "ClusterQueue Cohort ResourceFlavor Topology Queue"))
        mst_vec_push(&scenario->queues, queue);
    if (queue.origin == MST_DOC_WRITTEN) /* its limits are not simulated */
        count_ignored(scenario, mst_str_is(doc->kind, "Queue") ? MST_STR("KAI Queue") : doc->kind);
}

/* Only the scheduler's namespace counts, since a tenant can create a Lease of that name. */
static void choose_lease(struct mst_scenario *scenario)
{
    MST_EACH_ITEM (lease, scenario->leases) {
        if (!mst_str_eq(mst_value_text(*lease, "metadata.namespace"),
                        scenario->scheduler_namespace))
            continue;
        scenario->evidence.lease.renewed_s = mst_evidence_time(*lease, "spec.renewTime");
        /* A leader that stops cleanly leaves one second. A redacted Lease names no holder. */
        scenario->evidence.lease.released =
            mst_value_int_at(*lease, "spec.leaseDurationSeconds", 0) == 1;
    }
}

bool mst_workloads_take(struct mst_scenario *scenario, struct mst_api *api,
                        const struct mst_other_doc *doc)
{
    const struct mst_workload_kind *kind = mst_workload_kind_of(doc->api_version, doc->kind);
    struct mst_str ns = mst_value_text(doc->source, "metadata.namespace");
    struct mst_str name = mst_value_text(doc->source, "metadata.name");
    if (!name.n)
        name = MST_STR("(unnamed)");
    if (!ns.n)
        ns = MST_STR("default");
    const bool autoscaler_status =
        mst_str_is(doc->kind, "ConfigMap") && mst_str_is(name, MST_AUTOSCALER_STATUS_NAME);
    scenario->has_autoscaler_status |= autoscaler_status;
    (void)mst_evidence_add_condition(&scenario->evidence, scenario->syms, doc->kind, doc->source);
    if (mst_str_is(doc->kind, "Job"))
        take_blocked(scenario, doc, ns, name);
    const bool creates_pods = !kind && !mst_word_in(doc->kind, passive) &&
                              (mst_word_in(doc->kind, active) || has_pod_spec(doc->source) ||
                               requests_resources(doc->source));
    if (autoscaler_status || mst_str_is(doc->kind, "NodeClaim") ||
        (mst_str_is(doc->kind, "Event") && take_event(scenario, doc))) {
        api->diags->object = MST_STR_NONE;
        return true;
    }
    bool taken = true;
    api->diags->object =
        mst_arena_printf(&api->diags->arena, "%.*s %.*s", MST_ARG(doc->kind), MST_ARG(name));
    if (mst_owner_kind(doc->api_version, doc->kind) != MST_KIND_UNKNOWN) {
        /* It is an object of the scheduler too; a written one becomes that through its plan. */
        const bool written = origin_of(doc) == MST_DOC_WRITTEN;
        /* A SparkApplication has no pod spec. Only a reduced one lacks its version. */
        if (written || (mst_str_is(doc->kind, "SparkApplication")
                            ? mst_value_at(doc->source, "spec.sparkVersion") != NULL
                            : has_pod_spec(doc->source)))
            take_workload(scenario, api, doc, kind);
        taken = written && !scenario->no_expand;
    } else if (kind) {
        take_workload(scenario, api, doc, kind);
    } else if (mst_str_is(doc->kind, "RuntimeClass") &&
               mst_str_is(doc->api_version, "node.k8s.io/v1")) {
        mst_admission_add_runtime_class(&scenario->admission, doc->source, api->diags);
    } else if (mst_str_is(doc->kind, "LimitRange") && mst_str_is(doc->api_version, "v1")) {
        mst_admission_add_limit_range(&scenario->admission, doc->source, api->diags);
    } else if (mst_word_in(doc->kind, "TrainingRuntime ClusterTrainingRuntime") &&
               mst_str_is(doc->api_version, MST_TRAINER_GROUP "/" MST_TRAINER_VERSION)) {
        take_runtime(scenario, api, doc, ns);
    } else if (mst_str_is(doc->kind, "Lease") && mst_str_is(name, MST_LEASE_NAME)) {
        mst_vec_push(&scenario->leases, doc->source);
    } else if (is_of_queues(doc)) {
        take_queue(scenario, doc, ns, name);
    } else if (creates_pods) {
        mst_vec_push(&scenario->unexpanded,
                     (struct mst_unexpanded){ doc->api_version, doc->kind, ns, name,
                                              mst_manifest_is_stored(doc->source) });
        taken = mst_str_contains(doc->api_version, "."); /* the warning corrects a misspelt kind */
    } else if (is_irrelevant(doc)) {
        const bool is_map = mst_str_is(doc->kind, "ConfigMap");
        const bool is_for_view = is_map && mst_str_is(name, MST_ACCOUNTS_NAME);
        if (!is_for_view &&
            !(is_map && mst_installation_read(api, doc->source, &scenario->admission.installation)))
            count_ignored(scenario, doc->kind);
    } else {
        taken = false;
    }
    api->diags->object = MST_STR_NONE;
    return taken;
}

/* ReplicaSets and StatefulSets are both objects of the scheduler and workloads. */
static void take_object(struct mst_scenario *scenario, const struct mst_scenario_doc *doc)
{
    const struct mst_workload_kind *kind =
        mst_workload_kind_of(doc->object.api_version, mst_str_of(mst_kind_name(doc->object.kind)));
    /* Without a template the object only supplies a selector to PodTopologySpread. */
    if (kind && !mst_kind_is_owner(doc->object.kind) && doc->object.u.meta.name.n &&
        mst_value_at(doc->object.source, "spec.template.spec"))
        mst_vec_push(&scenario->workloads,
                     (struct mst_workload_doc){ .plan = { .kind = kind,
                                                          .source = doc->object.source,
                                                          .head = doc->object.u.selector },
                                                .origin = doc->origin,
                                                .file = doc->file,
                                                .arrive_ns = doc->arrive_ns,
                                                .delete_ns = doc->delete_ns,
                                                .faults = doc->faults });
}

/* ---- which documents count ---- */

/* The label of the workload that created `plan`, or an absent span. */
static struct mst_str parent_label(const struct mst_syms *syms, const struct mst_plan *plan,
                                   struct mst_arena *arena)
{
    const struct mst_meta *meta = &plan->head.meta;
    const struct mst_owner *owner = mst_controlling_owner(meta);
    const struct mst_owner lws = { .kind = MST_STR("LeaderWorkerSet"),
                                   .name = mst_label_text(syms, meta, MST_LWS_PREFIX "name") };
    if (owner && mst_str_is(owner->kind, "Pod"))
        owner = &lws;
    if (!owner || !owner->kind.n || !owner->name.n)
        return MST_STR_NONE;
    const struct mst_str title = mst_kind_title(owner->api_version, owner->kind);
    return mst_arena_printf(arena, "%.*s %.*s/%.*s", MST_ARG(title),
                            MST_ARG(mst_sym_str(syms, meta->namespace_)), MST_ARG(owner->name));
}

/* Drops replaced documents, and one of each parent and child that describe the same pods. */
static void drop_redundant(struct mst_scenario *scenario)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) best = { 0 }; /* label -> the document that counts at the start */
    struct mst_workload_doc *v = scenario->workloads.v;
    const uint32_t n = scenario->workloads.n;
    bool *dropped = MST_NEW_N(&arena, bool, n);
    uint64_t other;
    for (uint32_t i = 0; i < n; i++) {
        const struct mst_str label = mst_workload_label(scenario->syms, &v[i].plan, &arena);
        if (!v[i].arrive_ns &&
            (!mst_map_get(&best, label, &other) || v[other].origin < v[i].origin))
            mst_map_set(&best, label, i);
    }
    for (uint32_t i = 0; i < n; i++) {
        const struct mst_str parent = parent_label(scenario->syms, &v[i].plan, &arena);
        if (mst_map_get(&best, mst_workload_label(scenario->syms, &v[i].plan, &arena), &other) &&
            v[i].origin < v[other].origin) {
            dropped[i] = true;
            if (!v[other].plan.head.meta.uid.n) /* existing pods keep their owner */
                v[other].plan.head.meta.uid = v[i].plan.head.meta.uid;
        }
        if (!parent.n || !mst_map_get(&best, parent, &other) ||
            v[other].plan.kind == v[i].plan.kind)
            continue;
        const struct mst_workload_kind *kind = v[other].plan.kind;
        if ((kind->runs || kind->has_runtime) && v[other].origin != MST_DOC_WRITTEN)
            dropped[other] = true;
        else if (!kind->runs)
            dropped[i] = true;
    }
    scenario->workloads.n = 0;
    for (uint32_t i = 0; i < n; i++)
        if (!dropped[i])
            v[scenario->workloads.n++] = v[i];
}

/* Gives the document an id and a UID: those of its previous version, if there is one. */
static void identify(struct mst_scenario *scenario, struct mst_workload_doc *w,
                     const struct mst_workload_doc *previous, struct mst_diags *diags)
{
    struct mst_meta *meta = &w->plan.head.meta;
    const bool update = previous && previous->delete_ns > w->arrive_ns;
    w->id = previous ? previous->id : scenario->workload_count++;
    if (previous && w->arrive_ns <= previous->arrive_ns)
        mst_diag_add(diags, MST_DIAG_ERROR, w->plan.source,
                     "metadata.name: Duplicate value: \"%.*s\": already defined at %.*s:%u; an "
                     "update needs a later " MST_SCENARIO_PREFIX "arrive-at",
                     MST_ARG(meta->name), MST_ARG(previous->file), previous->plan.source->line);
    if (update) {
        meta->uid = previous->plan.head.meta.uid;
        meta->created = previous->plan.head.meta.created;
        w->delete_ns = MST_MIN(w->delete_ns, previous->delete_ns);
        return;
    }
    meta->created.unix_s = scenario->start_s + w->arrive_ns / MST_NS_PER_S;
    if (!meta->uid.n)
        meta->uid = mst_uid_from(mst_arena_printf(&diags->arena, "%.*s %lld",
                                                  MST_ARG(diags->object), (long long)w->arrive_ns),
                                 &scenario->arena);
}

/* ---- planning ---- */

struct workload_index {
    struct mst_scenario *scenario;
    struct mst_diags *diags;
    MST_VEC(uint32_t) docs; /* the Workloads among the scenario's */
    struct mst_map names;   /* "ns/name" to the index of its first version */
};

static struct mst_str key_of(const struct workload_index *index, mst_sym ns, struct mst_str name,
                             struct mst_buf *key)
{
    mst_buf_printf(key, "%s/%.*s", mst_sym_str(index->scenario->syms, ns).p, MST_ARG(name));
    return mst_buf_span(key);
}

static void add_native_workload(struct workload_index *index, const struct mst_scenario_doc *doc,
                                bool warn, struct mst_diags *diags)
{
    const struct mst_meta *meta = &doc->object.u.meta;
    const uint32_t at = (uint32_t)(doc - index->scenario->docs.v);
    MST_AUTO(mst_buf) key = { 0 };
    if (!doc->update) {
        mst_vec_push(&index->docs, at);
        mst_map_set(&index->names, key_of(index, meta->namespace_, meta->name, &key), at);
    }
    for (uint32_t i = 0; i < meta->annotations.n && warn; i++) {
        if (!mst_str_has_prefix(meta->annotations.v[i].key, "scheduling.muster/topology-"))
            continue;
        diags->file = doc->file;
        diags->object = mst_arena_printf(&diags->arena, "Workload %.*s", MST_ARG(meta->name));
        mst_diag_add(diags, MST_DIAG_WARNING, doc->object.source,
                     "annotation %.*s is ignored, since the scheduler does not read Workloads: put "
                     "it on the PodGroup, the Job or the pod template",
                     MST_ARG(meta->annotations.v[i].key));
    }
}

/* Returns UINT32_MAX if there is none. */
static uint32_t first_version(const struct workload_index *index, struct mst_workload_query query)
{
    MST_AUTO(mst_buf) key = { 0 };
    uint64_t at;
    if (query.name.n)
        return mst_map_get(&index->names, key_of(index, query.ns, query.name, &key), &at)
                   ? (uint32_t)at
                   : UINT32_MAX;
    MST_EACH_ITEM (doc, index->docs) {
        const struct mst_workload *w = &index->scenario->docs.v[*doc].object.u.workload;
        if (w->meta.namespace_ == query.ns &&
            mst_str_eq(w->controller_kind, query.controller->kind) &&
            mst_str_eq(w->controller_name, query.controller->name))
            return *doc;
    }
    return UINT32_MAX;
}

/* A plan is made once, so it gets the version that exists when its workload arrives. */
static const struct mst_value *find_workload(void *ctx, struct mst_workload_query query)
{
    const struct workload_index *index = ctx;
    const struct mst_scenario *s = index->scenario;
    const struct mst_value *found = NULL;
    for (uint32_t at = first_version(index, query); at != UINT32_MAX; at = s->docs.v[at].next) {
        const struct mst_scenario_doc *doc = &s->docs.v[at];
        if (doc->arrive_ns > s->admits_ns) {
            mst_diag_add(index->diags, MST_DIAG_WARNING, NULL,
                         "the Workload %.*s is read when the Job arrives, and its later versions "
                         "are not followed; repeat the Job with the same arrive-at",
                         MST_ARG(doc->object.u.meta.name));
            break;
        }
        found = doc->delete_ns > s->admits_ns ? doc->object.source : NULL;
    }
    return found;
}

static bool find_class(void *ctx, struct mst_str name, struct mst_class_ref *out)
{
    const struct workload_index *index = ctx;
    return mst_scenario_find_class(index->scenario, name, out);
}

/* In order of origin, so that a file replaces what was listed. */
static void offer_runtimes(struct mst_scenario *scenario, struct mst_plan_options *options)
{
    options->runtimes.v =
        MST_NEW_N(&scenario->arena, struct mst_training_runtime, scenario->runtimes.n);
    for (uint32_t origin = MST_DOC_LISTED; origin <= MST_DOC_WRITTEN; origin++)
        for (uint32_t i = 0; i < scenario->runtimes.n; i++)
            if (scenario->runtimes.v[i].origin == origin)
                options->runtimes.v[options->runtimes.n++] = scenario->runtimes.v[i].runtime;
}

/* The errors of a stored workload cost only its own pods. Returns false if planning must stop. */
static bool plan_one(struct mst_scenario *scenario, struct mst_workload_doc *w,
                     const struct mst_plan_options *options, struct mst_diags *diags)
{
    const uint32_t first = diags->list.n, errors = diags->error_count;
    const uint64_t pods = scenario->expanded_pods, values = scenario->expanded_values;
    MST_AUTO(mst_diags) unreported = { 0 }; /* a server has accepted a settled workload */
    struct mst_api api = scenario->api;
    api.diags = w->settled ? &unreported : diags;
    const bool go_on =
        !mst_plan_make(&w->plan, &api, options) || mst_workload_check(scenario, w, diags);
    for (uint32_t i = first; w->origin == MST_DOC_STORED && !w->arrive_ns && i < diags->list.n;
         i++) {
        if (diags->list.v[i].level == MST_DIAG_ERROR && !w->invalid.n)
            w->invalid = mst_arena_str(&scenario->arena, diags->list.v[i].text);
        diags->list.v[i].level = MST_DIAG_WARNING;
    }
    if (!w->invalid.n)
        return go_on;
    diags->error_count = errors;
    scenario->expanded_pods = pods;
    scenario->expanded_values = values;
    w->settled = true;
    return true;
}

/* The policy sees only new Jobs. A Job's rules are immutable, so an update keeps what it got. */
static void shield(struct mst_scenario *scenario, struct mst_workload_doc *w,
                   const struct mst_workload_doc *previous)
{
    const struct mst_workload_kind *kind = w->plan.kind;
    const bool is_job = kind == mst_workload_kind_of(MST_STR("batch/v1"), MST_STR("Job"));
    const bool is_cron_job = kind == mst_workload_kind_of(MST_STR("batch/v1"), MST_STR("CronJob"));
    const bool is_update = is_job && previous && previous->delete_ns > w->arrive_ns;
    if (is_update)
        w->shielded = previous->shielded && !mst_value_at(w->plan.source, "spec.podFailurePolicy");
    else if (is_cron_job || (is_job && w->origin == MST_DOC_WRITTEN))
        w->shielded = mst_admission_shields(&scenario->admission, w->plan.source);
    if (w->shielded)
        w->plan.source =
            mst_admission_shield(w->plan.source, (is_update ? previous : w)->plan.source,
                                 &scenario->arena);
}

static void plan_all(struct mst_scenario *scenario, struct mst_plan_options *options,
                     struct mst_diags *diags)
{
    MST_AUTO(mst_map) latest = { 0 };
    for (uint32_t i = 0; i < scenario->workloads.n; i++) {
        struct mst_workload_doc *w = &scenario->workloads.v[i];
        const struct mst_value *status = mst_value_at(w->plan.source, "status");
        uint64_t previous = 0;
        diags->file = w->file;
        diags->object = mst_workload_label(scenario->syms, &w->plan, &diags->arena);
        const bool seen = mst_map_get(&latest, diags->object, &previous);
        const struct mst_workload_doc *before = seen ? &scenario->workloads.v[previous] : NULL;
        identify(scenario, w, before, diags);
        shield(scenario, w, before);
        mst_map_set(&latest, diags->object, i);
        w->settled = w->origin == MST_DOC_LISTED || (w->origin == MST_DOC_STORED && status &&
                                                     scenario->has_stored_pods && !w->arrive_ns);
        scenario->admits_ns = w->arrive_ns;
        options->now_s = w->plan.head.meta.created.unix_s;
        if (!plan_one(scenario, w, options, diags))
            return;
    }
}

/* The diagnosis looks them up beside Kueue's. */
static void index_kai_queues(struct mst_scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_scenario_doc *doc = &scenario->docs.v[i];
        if (doc->object.kind == MST_KIND_KAI_QUEUE)
            mst_vec_push(&scenario->queues, ((struct mst_queue_doc){
                                                doc->object.source, MST_STR("Queue"), MST_STR_NONE,
                                                doc->object.u.meta.name, doc->origin }));
    }
}

/* kube-scheduler ignores groups without a word, which would look like a gang that has failed. */
static void warn_of_ignored_groups(const struct mst_scenario *scenario, struct mst_diags *diags)
{
    MST_EACH_ITEM (doc, scenario->docs) {
        if (doc->object.kind != MST_KIND_POD_GROUP)
            continue;
        diags->file = doc->file;
        diags->object = mst_object_label(scenario->syms, &doc->object, &diags->arena);
        mst_diag_add(
            diags, MST_DIAG_WARNING, doc->object.source,
            "the feature gate GenericWorkload is off, so PodGroups are ignored and each pod "
            "is scheduled alone; add --feature-gates GenericWorkload=true");
        return;
    }
}

void mst_workloads_complete(struct mst_scenario *scenario, const struct mst_gates *gates,
                            struct mst_diags *diags)
{
    index_kai_queues(scenario);
    choose_lease(scenario);
    const struct mst_behaviour behaviour = mst_behaviour_of(scenario->api.upstream);
    struct workload_index index = { .scenario = scenario, .diags = diags };
    struct mst_plan_options options = { .groups = gates->on[MST_GATE_GenericWorkload],
                                        .job_groups = gates->on[MST_GATE_WorkloadWithJob],
                                        .infer_gangs = behaviour.infer_gangs,
                                        .find_workload = find_workload,
                                        .find_class = find_class,
                                        .ctx = &index };
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_scenario_doc *doc = &scenario->docs.v[i];
        options.volcano_queues |= doc->object.kind == MST_KIND_VOLCANO_QUEUE;
        if (doc->object.kind == MST_KIND_NODE)
            (void)mst_evidence_add_condition(&scenario->evidence, scenario->syms, MST_STR("Node"),
                                             doc->object.source);
        if (doc->object.kind == MST_KIND_POD)
            scenario->has_stored_pods |= doc->origin != MST_DOC_WRITTEN;
        else if (doc->object.kind == MST_KIND_WORKLOAD)
            add_native_workload(&index, doc, behaviour.preferred_topology, diags);
        else
            take_object(scenario, doc);
    }
    if (!options.groups)
        warn_of_ignored_groups(scenario, diags);
    if (scenario->no_expand)
        scenario->workloads.n = scenario->unexpanded.n = 0;
    drop_redundant(scenario);
    mst_assumptions_make(scenario, diags);
    offer_runtimes(scenario, &options);
    plan_all(scenario, &options, diags);
    mst_vec_done(&index.docs);
    mst_map_done(&index.names);
}
