/*
 * markers.c - see markers.h.
 *
 * A marker is in place if it reaches the object that its reader looks at. For a workload that is
 * decided by the planned pods and groups, so no operator's rules for copying are repeated here.
 */
#include "manifest/markers.h"

#include "adapters/adapters.h"
#include "adapters/inference.h"
#include "cluster/movable.h"
#include "cluster/runtime.h"
#include "cluster/topology.h"
#include "codec/doc.h"
#include "codec/packed.h"
#include "manifest/job_names.h"
#include "manifest/scheduler_names.h"
#include "manifest/workloads.h"

#define MUSTER "scheduling.muster/"
#define GANG "pod-group.scheduling.sigs.k8s.io/"
#define KUEUE "kueue.x-k8s.io/"

enum { TYPOS_MAX = 2 };

/* How a marker is written, and where it is read. */
enum {
    LABEL = 1,
    ANNOTATION = 2,
    ON_POD = 4,        /* and nowhere else */
    ON_WORKLOAD = 8,   /* the same */
    OF_GANG = 16,      /* on a pod, its group or its workload, if the pods are a gang */
    BY_KUEUE = 32,     /* Kueue turns it into node selectors when it admits the job */
    NEEDS_BINDER = 64, /* of kai-scheduler */
    OF_ANY_POD = 128,  /* With OF_GANG: a pod outside a gang can have it too. */
};

static const struct marker {
    const char *key;
    unsigned traits;
} markers[] = {
    { GANG "name", LABEL | ON_POD },
    { GANG "min-available", LABEL | ANNOTATION | ON_POD },
    { "scheduling.x-k8s.io/pod-group", LABEL | ON_POD },
    { "scheduling.k8s.io/group-name", ANNOTATION | ON_POD },
    { MST_ANN_GANG, ANNOTATION | ON_WORKLOAD },
    { MST_ANN_GANG_PER_JOB, ANNOTATION | ON_WORKLOAD },
    { MST_ANN_IGNORE_GROUP, ANNOTATION | ON_POD },
    { MUSTER "match-label-keys", ANNOTATION | ON_POD },
    { MST_ANN_TOPOLOGY_KEY, ANNOTATION | OF_GANG },
    { MST_ANN_TOPOLOGY_PREFERRED, ANNOTATION | OF_GANG },
    { MUSTER "disruption-mode", ANNOTATION | OF_GANG },
    { MST_ANN_RELEASE_AFTER, ANNOTATION | OF_GANG | OF_ANY_POD },
    { MST_ANN_MAX_RUNTIME, ANNOTATION },
    { MUSTER "queue", LABEL | ON_POD },
    { MUSTER "user", LABEL | ON_POD },
    { MST_LABEL_ADOPT, LABEL | ON_POD },
    { MST_ANN_MOVABLE, ANNOTATION | ON_POD },
    { KUEUE "queue-name", LABEL | ON_WORKLOAD },
    { KUEUE "priority-class", LABEL },
    { KUEUE "max-exec-time-seconds", LABEL },
    { KUEUE "job-min-parallelism", ANNOTATION },
    { KUEUE "pod-group-name", LABEL | ANNOTATION | ON_POD },
    { KUEUE "pod-group-total-count", LABEL | ANNOTATION | ON_POD },
    { KUEUE "podset-required-topology", ANNOTATION | ON_POD | BY_KUEUE },
    { KUEUE "podset-preferred-topology", ANNOTATION | ON_POD | BY_KUEUE },
    { KUEUE "podset-slice-required-topology", ANNOTATION | ON_POD | BY_KUEUE },
    { MST_ANN_JOBSET_EXCLUSIVE, LABEL | ANNOTATION },
    { MST_ANN_LWS_EXCLUSIVE, ANNOTATION | ON_WORKLOAD },
    { MST_RAY_GANG_LABEL, LABEL | ON_WORKLOAD },
    { "gpu-fraction", ANNOTATION | NEEDS_BINDER },
    { "gpu-memory", ANNOTATION | NEEDS_BINDER },
};

/* What replaces a marker that only Kueue acts on. */
static const struct {
    const char *key, *advice;
} without_kueue[] = {
    { KUEUE "queue-name",
      "let the namespace choose the team queue, or give the pods the label " MUSTER "queue" },
    { KUEUE "priority-class", "give the pods the priorityClassName of a PriorityClass" },
    { KUEUE "max-exec-time-seconds", "set activeDeadlineSeconds in the pods' spec" },
    { KUEUE "job-min-parallelism", "give the pods the labels " GANG "name and min-available" },
    { KUEUE "podset-required-topology", "make the job a gang and add " MST_ANN_TOPOLOGY_KEY },
    { KUEUE "podset-preferred-topology",
      "make the job a gang and add " MST_ANN_TOPOLOGY_PREFERRED },
    { KUEUE "podset-slice-required-topology",
      "make each slice a gang and add " MST_ANN_TOPOLOGY_KEY },
};

struct check {
    const struct mst_scenario *scenario;
    bool configured;
    struct mst_arena *arena;
    MST_VEC(struct mst_marker_finding) found;
    struct mst_map said;               /* namespace, job and message */
    struct mst_marker_finding subject; /* without texts */
    struct mst_str job;
    bool inherits;  /* the subject is a group, and may have its owner's annotations */
    bool has_kueue; /* The input has objects of Kueue. */
};

#define TEXT(c, ...) mst_arena_printf((c)->arena, __VA_ARGS__)

static void add(struct check *c, const struct mst_value *at, struct mst_str message,
                struct mst_str remedy)
{
    struct mst_marker_finding f = c->subject;
    f.at = at ? at : f.at;
    f.message = message;
    f.remedy = remedy;
    if (mst_map_set(&c->said, TEXT(c, "%u/%.*s/%.*s", f.ns, MST_ARG(c->job), MST_ARG(message)), 0))
        mst_vec_push(&c->found, f);
}

static void advise(struct check *c, struct mst_str message, struct mst_str remedy)
{
    const bool advisory = c->subject.advisory;
    c->subject.advisory = !c->scenario->submits;
    add(c, NULL, message, remedy);
    c->subject.advisory = advisory;
}

/* ---- spelling ---- */

static const char *noun(unsigned as)
{
    return as == LABEL ? "label" : "annotation";
}

/* The marker that an unknown key was meant to be, or NULL. */
static const struct marker *meant_by(struct mst_str key)
{
    const struct mst_str suffix = mst_str_after_slash(key), prefix = { key.p, key.n - suffix.n };
    for (const struct marker *m = markers; prefix.n && m < markers + MST_COUNT(markers); m++) {
        const struct mst_str known = mst_str_of(m->key);
        if (mst_edit_distance(key, known, TYPOS_MAX) <= TYPOS_MAX ||
            (mst_str_has_prefix(known, MUSTER) && mst_str_contains(prefix, "muster") &&
             !mst_str_is(prefix, MST_SCENARIO_PREFIX) &&
             mst_str_eq(suffix, mst_str_after_slash(known))))
            return m;
    }
    return NULL;
}

/* Returns the marker if the key is one, and is written as it must be. */
static const struct marker *check_spelling(struct check *c, struct mst_str key, unsigned as,
                                           const struct mst_value *at)
{
    for (const struct marker *m = markers; m < markers + MST_COUNT(markers); m++) {
        if (!mst_str_is(key, m->key))
            continue;
        if (m->traits & as)
            return m;
        if (!(m->traits & NEEDS_BINDER)) /* such a plain name may be anyone's label */
            add(c, at, TEXT(c, "the %s %s is ignored", noun(as), m->key),
                TEXT(c, "move it to the %ss", noun(m->traits & (LABEL | ANNOTATION))));
        return NULL;
    }
    const struct marker *meant = meant_by(key);
    if (meant || mst_str_has_prefix(key, MUSTER) || mst_str_has_prefix(key, GANG))
        add(c, at, TEXT(c, "the %s %.*s is unknown, and ignored", noun(as), MST_ARG(key)),
            meant ? TEXT(c, "did you mean %s?", meant->key)
            : mst_str_has_prefix(key, GANG)
                ? MST_STR("the two labels end in name and min-available")
                : MST_STR("muster reads gang, topology-key, topology-preferred, disruption-mode, "
                          "release-broken-after, max-runtime, movable, match-label-keys and "
                          "ignore-group"));
    return NULL;
}

/* ---- Kueue ---- */

static bool shows_kueue(const struct mst_scenario *s)
{
    MST_EACH_ITEM (queue, s->queues)
        if (mst_str_has_prefix(mst_value_text(queue->source, "apiVersion"), KUEUE))
            return true;
    MST_EACH_ITEM (doc, s->docs)
        if (doc->object.kind == MST_KIND_KUEUE_WORKLOAD)
            return true;
    return false;
}

static void check_without_kueue(struct check *c, const struct marker *m, const struct mst_value *at)
{
    for (size_t i = 0; i < MST_COUNT(without_kueue); i++)
        if (strcmp(m->key, without_kueue[i].key) == 0)
            add(c, at,
                TEXT(c,
                     "the %s %s has no effect without Kueue, and the input has none of Kueue's "
                     "objects",
                     noun(m->traits & (LABEL | ANNOTATION)), m->key),
                TEXT(c, "unless Kueue admits the job, remove it; instead, %s",
                     without_kueue[i].advice));
}

/* ---- what holds for pods and pod templates alike ---- */

struct pod_view {
    struct mst_str scheduler;
    bool gang, has_name, has_minimum;
    bool one_gang;    /* All templates of the workload are in the same inferred gang. */
    bool under_kueue; /* The job seems to wait for Kueue, or bears the marks of its admission. */
    bool needs_queue; /* The job is a workload, and team queues are on. */
};

static void check_honoured(struct check *c, const struct marker *m, const struct pod_view *pod,
                           const struct mst_value *at)
{
    if ((m->traits & OF_GANG) && !pod->gang && !c->configured)
        add(c, at, TEXT(c, "the annotation %s is ignored, since the pods are not a gang", m->key),
            MST_STR("make them one, or remove it"));
    /* SkyPilot's pods name a queue of Kueue only in order to be a gang. */
    const bool harmless = !pod->needs_queue && strcmp(m->key, KUEUE "queue-name") == 0;
    if ((m->traits & BY_KUEUE) && !c->subject.advisory)
        add(c, at,
            TEXT(c, "the annotation %s is not simulated: Kueue applies it when it admits the job",
                 m->key),
            TEXT(c, "to simulate it, make the job a gang and add %s",
                 strstr(m->key, "preferred") ? MST_ANN_TOPOLOGY_PREFERRED : MST_ANN_TOPOLOGY_KEY));
    else if (!c->has_kueue && !pod->under_kueue && !harmless)
        check_without_kueue(c, m, at);
    if ((m->traits & NEEDS_BINDER) && !mst_str_is(pod->scheduler, "kai-scheduler"))
        add(c, at,
            TEXT(c, "the annotation %s is ignored, so the pod may get a node without GPUs", m->key),
            MST_STR("GPU sharing needs kai-scheduler; otherwise request whole GPUs"));
}

static bool is_default(struct mst_str scheduler)
{
    return !scheduler.n || mst_str_is(scheduler, "default-scheduler");
}

static void check_pod_view(struct check *c, const struct pod_view *pod)
{
    const struct mst_str similar = c->configured || c->subject.advisory
                                       ? MST_STR_NONE
                                       : mst_similar_scheduler(pod->scheduler, NULL);
    if (similar.n)
        add(c, NULL, TEXT(c, "schedulerName %.*s looks misspelt", MST_ARG(pod->scheduler)),
            TEXT(c, "did you mean %.*s?", MST_ARG(similar)));
    else if (c->scenario->submits && !c->configured && !is_default(pod->scheduler) &&
             !mst_str_is(pod->scheduler, "muster") && c->scenario->imaginary)
        add(c, NULL, TEXT(c, "goes to the scheduler %.*s", MST_ARG(pod->scheduler)),
            MST_STR("the simulation assumes that muster serves that name"));
    if (pod->has_minimum && !pod->has_name)
        add(c, NULL, MST_STR("the label " GANG "min-available is ignored without a gang's name"),
            MST_STR("add the label " GANG "name"));
    if (pod->has_name && is_default(pod->scheduler) && !c->configured && !c->subject.advisory)
        advise(c,
               MST_STR("has the labels of a gang, but names the default scheduler, and "
                       "kube-scheduler ignores them"),
               MST_STR("add schedulerName: muster, unless muster is the default scheduler"));
}

/* ---- workloads ---- */

static const struct mst_value *find_in(const struct mst_value *object, const char *key)
{
    const struct mst_value *label = mst_value_get(mst_value_at(object, "metadata.labels"), key);
    return label ? label : mst_value_get(mst_value_at(object, "metadata.annotations"), key);
}

/* Returns how many sets of pods have the key. */
static uint32_t reaches_pods(const struct mst_plan *plan, const char *key)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < plan->sets.n; i++)
        n += find_in(plan->sets.v[i].pod, key) != NULL;
    return n;
}

static bool reaches_group(const struct mst_plan *plan, const char *key)
{
    for (uint32_t i = 0; i < plan->sets.n; i++)
        if (find_in(plan->sets.v[i].objects[MST_SET_GROUP], key) ||
            find_in(plan->sets.v[i].objects[MST_SET_FOREIGN_GROUP], key))
            return true;
    return false;
}

static struct mst_inference inference_of(const struct check *c, const struct mst_plan *plan)
{
    if (!plan->owner)
        return (struct mst_inference){ 0 };
    return mst_infer(mst_owner_kind(mst_value_text(plan->owner, "apiVersion"),
                                    mst_value_text(plan->owner, "kind")),
                     plan->owner, c->arena);
}

static bool declares_gang(const struct mst_pod_set *set)
{
    const struct mst_value *group = set->objects[MST_SET_GROUP];
    const bool foreign = mst_template_names_gang(set->pod) || set->objects[MST_SET_FOREIGN_GROUP];
    return (foreign && !set->only_queued) || set->blocked.n ||
           mst_value_at(set->template, "spec.schedulingGroup") ||
           mst_value_at(group, "spec.schedulingPolicy.gang") ||
           mst_value_at(group, "spec.schedulingConstraints");
}

static void check_place(struct check *c, const struct mst_plan *plan, const struct marker *m,
                        const struct pod_view *pods, const struct mst_value *at)
{
    const char *what = noun(m->traits & LABEL ? LABEL : ANNOTATION);
    const uint32_t on_pods = reaches_pods(plan, m->key);
    const bool on_workload = find_in(plan->source, m->key) || find_in(plan->owner, m->key) ||
                             find_in(mst_value_at(plan->source, "spec.jobTemplate"), m->key);
    /* Kueue can manage the pods of a kind that cannot be suspended. */
    const bool by_pod = !plan->owner && mst_str_has_prefix(mst_str_of(m->key), KUEUE);
    if (!on_pods &&
        ((m->traits & ON_POD) ||
         ((m->traits & OF_GANG) && !find_in(plan->owner, m->key) && !reaches_group(plan, m->key))))
        add(c, at,
            TEXT(c, "the %s %s is ignored here, since it does not reach the pods", what, m->key),
            MST_STR("move it to the metadata of the pod template"));
    else if ((m->traits & OF_GANG) && pods->one_gang && on_pods && on_pods < plan->sets.n &&
             !find_in(plan->owner, m->key))
        add(c, at,
            TEXT(c,
                 "the annotation %s is in only some pod templates, and is ignored unless the "
                 "newest pod has it",
                 m->key),
            TEXT(c, "move it to the metadata of the %s", plan->kind->name));
    else if ((m->traits & ON_WORKLOAD) && !on_workload && !by_pod)
        add(c, at, TEXT(c, "the %s %s is ignored in a template", what, m->key),
            TEXT(c, "move it to the metadata of the %s", plan->kind->name));
    else if (!plan->owner && strcmp(m->key, MST_ANN_GANG) == 0)
        add(c, at, TEXT(c, "the annotation " MST_ANN_GANG " is ignored on a %s", plan->kind->name),
            MST_STR("give the pod template the labels " GANG "name and min-available"));
    else if (!(on_pods && (m->traits & OF_ANY_POD)))
        check_honoured(c, m, pods, at);
}

static void check_movable(struct check *c, struct mst_str value, bool controlled,
                          const struct mst_value *at)
{
    if (!value.p || mst_str_is(value, "false"))
        return;
    if (!mst_str_is(value, "true"))
        add(c, at,
            MST_STR("the annotation " MST_ANN_MOVABLE " has an unknown value, and is ignored"),
            MST_STR("write \"true\" or \"false\""));
    else if (!controlled)
        add(c, at,
            MST_STR("the annotation " MST_ANN_MOVABLE " is ignored, since no controller would "
                    "replace the pod"),
            MST_STR("run it in a Job or another workload"));
}

static void check_map(struct check *c, const struct mst_plan *plan, const struct mst_value *map,
                      unsigned as, const struct pod_view *pods)
{
    if (!map || map->type != MST_OBJECT)
        return;
    MST_EACH_MEMBER (key, map) {
        const struct marker *m = check_spelling(c, mst_value_str(key), as, key);
        /* An operator copies markers to the workloads that it makes, and may be their gang. */
        if (m && !mst_controlling_owner(&plan->head.meta))
            check_place(c, plan, m, pods, key);
    }
    const struct mst_value *movable = as == ANNOTATION ? mst_value_get(map, MST_ANN_MOVABLE) : NULL;
    if (movable && movable->type == MST_STRING)
        check_movable(c, mst_value_str(movable), true, movable);
}

static void check_replicas(struct check *c, const struct mst_plan *plan)
{
    const struct mst_value *replicas = mst_value_at(plan->source, "spec.replicas");
    int64_t n = 1;
    if (strcmp(plan->kind->name, "LeaderWorkerSet") == 0 && replicas &&
        mst_value_int(replicas, &n) && n > 1 && reaches_pods(plan, GANG "name") &&
        !reaches_pods(plan, MUSTER "match-label-keys"))
        add(c, replicas,
            TEXT(c, "its %lld replicas share one gang name, so a replica may start in part",
                 (long long)n),
            MST_STR("add the annotation " MUSTER "match-label-keys: " MST_LWS_PREFIX
                    "group-index"));
}

static void check_workload(struct check *c, const struct mst_plan *plan)
{
    struct mst_inference in = inference_of(c, plan);
    if (mst_map_has(&c->scenario->admission.adopted, mst_sym_str(c->scenario->syms, c->subject.ns)))
        mst_inference_adopt(&in);
    const bool inferred = (in.wanted && !in.obstacle.n) || mst_inference_largest_job(&in);
    struct pod_view all = { .gang = inferred,
                            .one_gang = inferred && !in.later.n && !in.exclusive.n,
                            .under_kueue = plan->suspended || reaches_pods(plan, KUEUE "workload"),
                            .needs_queue = c->scenario->queue_kind != MST_KIND_UNKNOWN };
    for (uint32_t i = 0; i < plan->sets.n; i++) {
        const struct mst_pod_set *set = &plan->sets.v[i];
        const struct mst_str scheduler =
            mst_admission_scheduler(&c->scenario->admission, c->scenario->syms, c->subject.ns,
                                    set->pod);
        /* A helper outside the gang, such as a RayJob's submitter, may use the default. */
        if (is_default(all.scheduler))
            all.scheduler = scheduler;
        all.gang |= declares_gang(set);
        if (!i || set->template != set[-1].template)
            check_pod_view(c, &(struct pod_view){
                                  .scheduler = scheduler,
                                  .has_name = find_in(set->pod, GANG "name") != NULL,
                                  .has_minimum = find_in(set->pod, GANG "min-available") != NULL });
    }
    for (uint32_t i = 0; i < plan->source->span; i++) {
        const struct mst_value *meta = mst_value_get(plan->source + i, "metadata");
        check_map(c, plan, mst_value_get(meta, "labels"), LABEL, &all);
        check_map(c, plan, mst_value_get(meta, "annotations"), ANNOTATION, &all);
    }
    check_replicas(c, plan);
    if (in.wanted && mst_inference_largest(&in) > 1 && mst_scheduler_groups_pods(in.scheduler) &&
        !c->configured && plan->sets.n && !declares_gang(&plan->sets.v[0]) &&
        find_in(plan->owner, MST_ANN_GANG))
        add(c, NULL,
            TEXT(c, "the annotation " MST_ANN_GANG " is ignored, since its pods name %.*s",
                 MST_ARG(in.scheduler)),
            mst_foreign_gang_advice(plan->kind->name, &in, c->arena));
    if (inferred && mst_inference_largest(&in) > 1 && is_default(in.scheduler) && !c->configured &&
        !c->subject.advisory && !declares_gang(&plan->sets.v[0]))
        advise(c,
               MST_STR("is a gang only because muster infers one, but it names the default "
                       "scheduler, and kube-scheduler may start some of its pods"),
               MST_STR("add schedulerName: muster to its pod templates, unless muster is the "
                       "default scheduler"));
}

/* ---- pods and groups ---- */

static void check_key(struct check *c, struct mst_str key, unsigned as, const struct pod_view *pod)
{
    const struct marker *m = check_spelling(c, key, as, NULL);
    if (m && strcmp(m->key, MST_ANN_GANG) == 0 && !c->inherits)
        add(c, NULL, MST_STR("the annotation " MST_ANN_GANG " is read only on a workload"),
            MST_STR("move it to the Job or other owner"));
    else if (m && pod && !(m->traits & OF_ANY_POD))
        check_honoured(c, m, pod, NULL);
}

static void check_object(struct check *c, const struct mst_object *object)
{
    const struct mst_syms *syms = c->scenario->syms;
    const struct mst_meta *meta = &object->u.meta;
    struct pod_view view, *pod = NULL;
    if (object->kind == MST_KIND_POD) {
        const struct mst_pod_spec *spec = &object->u.pod.spec;
        /* A pod that has any of these may be in a gang of some system. */
        view = (struct pod_view){
            .scheduler = mst_sym_str(syms, spec->scheduler_name),
            .gang = spec->group_name.n || meta->owners.n ||
                    mst_template_names_gang(mst_value_unpack(object->source, c->arena)),
            .has_name = mst_label_text(syms, meta, GANG "name").p != NULL,
            .has_minimum = mst_label_text(syms, meta, GANG "min-available").p != NULL &&
                           !mst_label_text(syms, meta, "pod-group.scheduling.sigs.k8s.io").p,
            .under_kueue =
                spec->scheduling_gates.n || mst_meta_annotation(meta, KUEUE "workload").p,
        };
        check_pod_view(c, pod = &view);
        check_movable(c, mst_meta_annotation(meta, MST_ANN_MOVABLE),
                      mst_controlling_owner(meta) != NULL, NULL);
    }
    for (uint32_t i = 0; i < meta->labels.n; i++)
        check_key(c, mst_sym_str(syms, meta->labels.v[i].key), LABEL, pod);
    for (uint32_t i = 0; i < meta->annotations.n; i++)
        check_key(c, meta->annotations.v[i].key, ANNOTATION, pod);
}

static bool is_checked(const struct mst_scenario_doc *doc)
{
    const mst_kind kind = doc->object.kind;
    bool group = kind == MST_KIND_POD_GROUP || kind == MST_KIND_COMPOSITE_POD_GROUP;
    for (uint32_t i = 0; i < MST_ADAPTER_COUNT; i++)
        group |= kind == mst_adapter_kind(i);
    return !doc->generated &&
           (kind == MST_KIND_POD ? doc->object.u.pod.spec.node_name <= MST_SYM_EMPTY : group);
}

static void check_documents(struct check *c, const struct mst_map *workloads, bool stored)
{
    const struct mst_scenario *s = c->scenario;
    for (uint32_t i = 0; i < s->docs.n; i++) {
        const struct mst_scenario_doc *doc = &s->docs.v[i];
        const struct mst_meta *meta = &doc->object.u.meta;
        if (!is_checked(doc) || (doc->origin != MST_DOC_WRITTEN && !stored))
            continue;
        const struct mst_str label = mst_object_label(s->syms, &doc->object, c->arena);
        const struct mst_str job = mst_job_of_pod(s, meta);
        const struct mst_str gang = mst_label_text(s->syms, meta, GANG "name");
        if (job.n && mst_map_has(workloads, TEXT(c, "%u/%.*s", meta->namespace_, MST_ARG(job))))
            continue;
        c->job = job.n ? job : gang.n ? gang : label;
        c->inherits = doc->object.kind != MST_KIND_POD && meta->owners.n;
        c->subject = (struct mst_marker_finding){
            label,     meta->namespace_,   meta->name,
            doc->file, doc->object.source, .advisory = doc->origin != MST_DOC_WRITTEN
        };
        check_object(c, &doc->object);
    }
}

static mst_marker_findings check_all(struct check *c, bool stored)
{
    const struct mst_scenario *s = c->scenario;
    MST_AUTO(mst_map) workloads = { 0 };
    c->has_kueue = shows_kueue(s);
    for (uint32_t i = 0; i < s->workloads.n && !s->api.upstream; i++) {
        const struct mst_workload_doc *w = &s->workloads.v[i];
        const struct mst_meta *meta = &w->plan.head.meta;
        if (!w->plan.sets.n || w->plan.finished || (w->origin != MST_DOC_WRITTEN && !stored))
            continue;
        c->job = mst_workload_argument(w->plan.kind, meta->name, c->arena);
        mst_map_set(&workloads, TEXT(c, "%u/%.*s", meta->namespace_, MST_ARG(c->job)), 0);
        c->subject = (struct mst_marker_finding){ mst_workload_label(s->syms, &w->plan, c->arena),
                                                  meta->namespace_,
                                                  meta->name,
                                                  w->file,
                                                  w->plan.source,
                                                  .advisory = w->origin != MST_DOC_WRITTEN };
        check_workload(c, &w->plan);
    }
    if (!s->api.upstream)
        check_documents(c, &workloads, stored);
    const mst_marker_findings all = { MST_NEW_N(c->arena, struct mst_marker_finding, c->found.n),
                                      c->found.n };
    for (uint32_t i = 0; i < all.n; i++)
        all.v[i] = c->found.v[i];
    mst_vec_done(&c->found);
    mst_map_done(&c->said);
    return all;
}

mst_marker_findings mst_markers_check(const struct mst_scenario *scenario, bool configured,
                                      struct mst_arena *arena)
{
    return check_all(&(struct check){ scenario, configured, .arena = arena }, true);
}

void mst_markers_warn(const struct mst_scenario *scenario, bool configured, struct mst_diags *diags)
{
    const mst_marker_findings all =
        check_all(&(struct check){ scenario, configured, .arena = &diags->arena }, false);
    for (uint32_t i = 0; i < all.n; i++) {
        const struct mst_marker_finding *f = &all.v[i];
        diags->file = f->file;
        diags->object = f->object;
        if (!f->advisory)
            mst_diag_add(diags, MST_DIAG_WARNING, f->at, "%.*s; %.*s", MST_ARG(f->message),
                         MST_ARG(f->remedy));
    }
    diags->file = diags->object = MST_STR_NONE;
}
