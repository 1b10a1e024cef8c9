/*
 * remedied.c - see remedied.h.
 */
#include "forecast/remedied.h"

#include "adapters/inference.h"
#include "api/conditions.h"
#include "cluster/copy.h"
#include "codec/doc.h"
#include "forecast/obstacles.h"
#include "forecast/start_text.h"
#include "manifest/workloads.h"
#include "teams/tree.h"

enum { WORK_PER_RUN = 2000000, WORK_PER_OBJECT = 1000, WORK_PER_PAIR = 64 };

/* The scenario's documents and workloads are copies in `arena`, so they may be changed. */
struct editing {
    struct mst_apiserver *server;
    struct mst_scenario *scenario;
    const struct mst_fix *fix;
    struct mst_arena *arena;
};

/* Returns NULL if there is no such object. */
static struct mst_scenario_doc *doc_of(const struct editing *x, mst_kind kind, mst_sym ns,
                                       struct mst_str name)
{
    const struct mst_served *served =
        kind && name.n ? mst_apiserver_find(x->server, kind, mst_sym_str(x->server->syms, ns), name)
                       : NULL;
    return served ? &x->scenario->docs.v[served->doc] : NULL;
}

/* `key` is "ns/name". A placeholder has no pod. */
static const struct mst_served *pod_of(const struct editing *x, struct mst_str key)
{
    const size_t cut = strcspn(key.p, "/");
    return mst_apiserver_find(x->server, MST_KIND_POD, (struct mst_str){ key.p, cut },
                              mst_str_of(key.p + cut + 1));
}

static struct mst_scenario_doc *owner_of(const struct editing *x, const struct mst_meta *pod)
{
    const struct mst_owner_link link = mst_owner_link_of(x->server->syms, pod);
    return doc_of(x, link.kind, pod->namespace_, link.name);
}

static struct mst_workload_doc *workload_of(const struct editing *x, const struct mst_served *pod)
{
    MST_EACH_ITEM (w, x->scenario->workloads)
        if (!w->arrive_ns && w->id == mst_reconciler_owner(x->server->reconciler,
                                                           (uint32_t)(pod - x->server->served.v)))
            return w;
    return NULL;
}

/* Nothing arrives after the start of a forecast. */
#define LEAVE_OUT(doc) ((doc)->arrive_ns = MST_NS_PER_S)

static void uncordon(const struct editing *x, struct mst_str name)
{
    struct mst_scenario_doc *doc = doc_of(x, MST_KIND_NODE, MST_SYM_EMPTY, name);
    mst_assert(doc);
    struct mst_node *node = &doc->object.u.node;
    const struct mst_taint_set left =
        mst_taints_uncordoned(x->server->syms,
                              (struct mst_taint_set){ .v = node->taints.v, .n = node->taints.n },
                              x->arena);
    node->unschedulable = false;
    node->taints.v = mst_copy_bytes(x->arena, left.v, left.n * sizeof(*left.v));
    node->taints.n = left.n;
}

static void heal(struct mst_syms *syms, struct mst_node *node, struct mst_arena *arena)
{
    const struct mst_taint_set left =
        mst_taints_uncordoned(syms,
                              (struct mst_taint_set){ .v = node->taints.v, .n = node->taints.n },
                              arena);
    node->unschedulable = false;
    node->conditions.n = node->taints.n = 0;
    node->taints.v = MST_NEW_N(arena, struct mst_taint, left.n);
    MST_EACH_ITEM (taint, left)
        if (!mst_taint_is_fault(mst_sym_str(syms, taint->key)) &&
            !mst_taint_is_fault(mst_sym_str(syms, taint->value)))
            node->taints.v[node->taints.n++] = *taint;
}

/* A failed pod stores that its node is closed. */
static void forget_closure(struct mst_pod *pod)
{
    if (mst_condition_find(&pod->status.conditions, MST_COND_NODE_CLOSED))
        pod->status.conditions.n = 0;
}

struct mst_starts *mst_healed_starts(const struct mst_starts_options *options,
                                     struct mst_arena *arena)
{
    MST_AUTO(mst_arena) scratch = { 0 };
    struct mst_scenario *scenario = options->like->scenario;
    struct mst_scenario_doc *docs = scenario->docs.v;
    scenario->docs.v = mst_copy_bytes(&scratch, docs, scenario->docs.n * sizeof(*docs));
    MST_EACH_ITEM (doc, scenario->docs)
        if (doc->object.kind == MST_KIND_NODE)
            heal(scenario->syms, &doc->object.u.node, arena);
        else if (doc->object.kind == MST_KIND_POD)
            forget_closure(&doc->object.u.pod);
    struct mst_starts *starts = mst_starts_new(options);
    scenario->docs.v = docs;
    return starts;
}

static void stop(const struct editing *x, const struct mst_served *served)
{
    if (!served)
        return;
    struct mst_pod *pod = &x->scenario->docs.v[served->doc].object.u.pod;
    struct mst_workload_doc *workload = workload_of(x, served);
    struct mst_scenario_doc *owner = owner_of(x, &pod->meta);
    const struct mst_opt_int grace = pod->spec.termination_grace_s;
    const int64_t grace_s =
        grace.set ? MST_MIN(grace.value, (int64_t)INT32_MAX) : MST_USUAL_GRACE_S;
    pod->meta.deleted = (struct mst_time){ .unix_s = x->scenario->start_s + grace_s, .set = true };
    if (workload)
        LEAVE_OUT(workload);
    if (owner)
        LEAVE_OUT(owner);
}

/* A snapshot has no pod templates, so its remedies name no fields. */
static const struct mst_value *shrunk_job(const struct editing *x, const struct mst_value *manifest)
{
    if (!mst_value_at(manifest, "spec.parallelism"))
        return manifest;
    struct mst_doc *doc = mst_doc_of(x->arena, manifest);
    mst_doc_set_int(x->arena, mst_doc_get(doc, "spec"), "parallelism", x->fix->count);
    mst_doc_set_int(x->arena, mst_doc_get(doc, "spec"), "completions", x->fix->count);
    return mst_doc_tape(doc, x->arena);
}

/* Returns the manifest with the numbers that the remedy's fields have. */
static const struct mst_value *with_fields(const struct editing *x,
                                           const struct mst_value *manifest)
{
    if (!x->fix->fields.n && x->fix->kind == MST_FIX_SHRINK)
        return shrunk_job(x, manifest);
    struct mst_value *copy = mst_copy_bytes(x->arena, manifest, manifest->span * sizeof(*manifest));
    for (struct mst_value *v = copy; v < copy + copy->span; v++)
        MST_EACH_ITEM (field, x->fix->fields)
            if (v->type == MST_NUMBER && field->value.n &&
                mst_str_eq(mst_value_path(copy, v, x->arena), field->path)) {
                v->p = field->value.p;
                v->n = (uint32_t)field->value.n;
            }
    return copy;
}

static bool drops_class(const struct mst_fix *fix)
{
    return mst_str_is(fix->changes.v->key, MST_FIELD_CLASS);
}

static const struct mst_value *template_in_own_queue(const struct editing *x,
                                                     const struct mst_value *pod)
{
    struct mst_doc *doc = mst_doc_of(x->arena, pod);
    if (mst_value_at(pod, "metadata.labels"))
        mst_doc_remove(mst_doc_get(mst_doc_get(doc, "metadata"), "labels"), MST_LABEL_QUEUE);
    if (drops_class(x->fix))
        mst_doc_remove(mst_doc_get(doc, "spec"), MST_FIELD_CLASS);
    return mst_doc_tape(doc, x->arena);
}

static void edit_plan(const struct editing *x, struct mst_plan *plan, const struct mst_served *pod)
{
    const struct mst_change *change = x->fix->changes.v;
    const struct mst_pod_set *own =
        mst_reconciler_set(x->server->reconciler, (uint32_t)(pod - x->server->served.v));
    if (plan->owner)
        plan->owner = with_fields(x, plan->owner);
    plan->sets.v = mst_copy_bytes(x->arena, plan->sets.v, plan->sets.n * sizeof(*plan->sets.v));
    MST_EACH_ITEM (set, plan->sets) {
        if (change->kind == MST_FIX_RUNTIME) {
            struct mst_doc *doc = mst_doc_of(x->arena, set->pod);
            mst_doc_set_int(x->arena, mst_doc_get(doc, "spec"), "activeDeadlineSeconds",
                            change->amount);
            set->pod = mst_doc_tape(doc, x->arena);
        } else if (x->fix->kind == MST_FIX_OWN_QUEUE) {
            set->pod = template_in_own_queue(x, set->pod);
        } else if (mst_str_eq(set->key, own->key)) {
            set->total = set->parallelism =
                mst_set_size(set) - MST_MIN(mst_set_size(set), change->pods.n);
        }
    }
}

static void renew(const struct editing *x, struct mst_scenario_doc *doc)
{
    doc->object.u.meta.created.unix_s = x->scenario->start_s;
}

/* Edits the workload and the group of one of the pods that the remedy changes. */
static void edit_owners(const struct editing *x, const struct mst_served *served)
{
    const struct mst_pod *pod = &served->object.u.pod;
    struct mst_workload_doc *workload = workload_of(x, served);
    struct mst_scenario_doc *owner = owner_of(x, &pod->meta);
    struct mst_scenario_doc *group =
        doc_of(x, MST_KIND_POD_GROUP, pod->meta.namespace_, pod->spec.group_name);
    if (workload)
        edit_plan(x, &workload->plan, served);
    if (owner) {
        renew(x, owner);
        owner->object.source = with_fields(x, owner->object.source);
    }
    if (!group)
        return;
    renew(x, group);
    group->object.u.group.conditions.n = 0;
    if (x->fix->kind == MST_FIX_SHRINK && group->object.u.group.spec.policy == MST_POLICY_GANG)
        group->object.u.group.spec.min_count = x->fix->count;
}

static void lower_request(const struct editing *x, struct mst_pod_spec *spec)
{
    spec->containers.v = mst_copy_bytes(x->arena, spec->containers.v,
                                        spec->containers.n * sizeof(*spec->containers.v));
    MST_EACH_ITEM (container, spec->containers) {
        mst_resources *list = &container->resources.requests;
        list->v = mst_copy_bytes(x->arena, list->v, list->n * sizeof(*list->v));
        MST_EACH_ITEM (request, *list)
            if (request->quantity.nano > 0 &&
                mst_str_eq(mst_sym_str(x->server->syms, request->name), x->fix->resource))
                request->quantity.nano = (mst_nano)x->fix->amount * 1000000000;
    }
}

/* Labels are sorted by their keys. The value is no valid label, so no other user has it. */
static void name_user(const struct editing *x, mst_labels *labels)
{
    struct mst_syms *syms = x->server->syms;
    const struct mst_label user = { mst_sym_of(syms, x->fix->changes.v->key),
                                    mst_sym_of_text(syms, "(you)") };
    mst_labels all = { MST_NEW_N(x->arena, struct mst_label, labels->n + 1), 0 };
    MST_EACH_ITEM (label, *labels)
        if (label->key < user.key)
            all.v[all.n++] = *label;
    all.v[all.n++] = user;
    MST_EACH_ITEM (label, *labels)
        if (label->key > user.key)
            all.v[all.n++] = *label;
    *labels = all;
}

/* The global default is the lowest of several. */
void mst_take_default_class(const struct mst_scenario *scenario, struct mst_pod_spec *spec)
{
    const struct mst_priority_class *class = NULL;
    MST_EACH_ITEM (doc, scenario->docs) {
        const struct mst_priority_class *other = &doc->object.u.priority_class;
        if (doc->object.kind != MST_KIND_PRIORITY_CLASS || !other->global_default)
            continue;
        if (!class || other->value < class->value)
            class = other;
    }
    spec->priority_class_name = class ? class->meta.name : MST_STR_NONE;
    spec->priority = (struct mst_opt_int){ .value = class ? class->value : 0, .set = true };
    spec->preemption_policy = class ? class->preemption_policy : MST_SYM_NONE;
}

static void use_own_queue(const struct editing *x, struct mst_pod *pod)
{
    const mst_sym key = mst_sym_of_text(x->server->syms, MST_LABEL_QUEUE);
    mst_labels kept = { MST_NEW_N(x->arena, struct mst_label, pod->meta.labels.n), 0 };
    MST_EACH_ITEM (label, pod->meta.labels)
        if (label->key != key)
            kept.v[kept.n++] = *label;
    pod->meta.labels = kept;
    if (drops_class(x->fix))
        mst_take_default_class(x->scenario, &pod->spec);
}

static void resubmit(const struct editing *x, const struct mst_cluster *c, struct mst_ref job)
{
    const struct mst_served *changed = NULL;
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (!p->live || p->placeholder || p->assigned ||
            job.row != (mst_ref_is_group(job) ? mst_pod_root(c, row) : row))
            continue;
        changed = mst_apiserver_find(x->server, MST_KIND_POD, mst_sym_str(c->syms, p->ns), p->name);
        struct mst_scenario_doc *doc = &x->scenario->docs.v[changed->doc];
        if (x->fix->kind == MST_FIX_USER) { /* A label needs no new pod. */
            name_user(x, &doc->object.u.meta.labels);
            continue;
        }
        if (x->fix->kind == MST_FIX_REQUEST)
            lower_request(x, &doc->object.u.pod.spec);
        if (x->fix->kind == MST_FIX_OWN_QUEUE)
            use_own_queue(x, &doc->object.u.pod);
        renew(x, doc);
        doc->object.u.pod.status =
            (struct mst_pod_status){ .phase = doc->object.u.pod.status.phase };
        if (x->fix->kind == MST_FIX_RUNTIME)
            doc->object.u.pod.spec.active_deadline_s =
                (struct mst_opt_int){ .value = x->fix->amount, .set = true };
    }
    MST_EACH_ITEM (key, x->fix->changes.v->pods) {
        changed = pod_of(x, *key);
        LEAVE_OUT(&x->scenario->docs.v[changed->doc]);
    }
    if (changed && x->fix->kind != MST_FIX_USER)
        edit_owners(x, changed);
}

/* A run's first steps plan for the whole line, and so cost far more than the forecast counts. */
static int64_t planning_work(const struct mst_cluster *c)
{
    int64_t pending = 0;
    MST_EACH_ITEM (p, c->pods)
        pending += p->live && !p->assigned;
    return WORK_PER_PAIR * pending * c->nodes.count;
}

int64_t mst_edited_wait(const struct mst_start *job, struct mst_input_edit edit,
                        struct mst_starts_options options)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_run_options like = *options.like;
    struct mst_scenario *scenario = like.scenario;
    struct mst_scenario_doc *docs = scenario->docs.v;
    struct mst_workload_doc *workloads = scenario->workloads.v;
    scenario->docs.v = mst_copy_bytes(&arena, docs, scenario->docs.n * sizeof(*docs));
    scenario->workloads.v =
        mst_copy_bytes(&arena, workloads, scenario->workloads.n * sizeof(*workloads));
    edit.apply(edit.ctx, &like, &arena);
    options.like = &like;
    struct mst_starts *starts = mst_starts_new(&options);
    const struct mst_start *start = mst_start_of(starts, job->kind, job->ns, job->name);
    if (!start && edit.may_end_gang) {
        const mst_start_list all = mst_starts_by_job(starts);
        MST_EACH_ITEM (other, all)
            if (mst_str_eq((*other)->ns, job->ns) && mst_str_eq((*other)->job, job->job))
                start = *other;
    }
    const int64_t wait_s =
        start && start->at_ns != MST_NEVER ? mst_start_seconds(starts, start) : MST_NEVER;
    mst_starts_free(starts);
    scenario->docs.v = docs;
    scenario->workloads.v = workloads;
    return wait_s;
}

struct remedy {
    struct mst_run *run;
    const struct mst_start *job;
    const struct mst_fix *fix;
};

static void apply_remedy(const void *ctx, struct mst_run_options *like, struct mst_arena *arena)
{
    const struct remedy *r = ctx;
    const struct mst_cluster *c = mst_engine_cluster(r->run->engine);
    const struct editing x = { &r->run->server, like->scenario, r->fix, arena };
    if (r->fix->kind == MST_FIX_UNCORDON) {
        MST_EACH_ITEM (node, r->fix->changes.v->nodes)
            uncordon(&x, *node);
    } else if (r->fix->kind == MST_FIX_FREE) {
        MST_EACH_ITEM (key, r->fix->changes.v->pods)
            stop(&x, pod_of(&x, *key));
    } else {
        resubmit(&x, c, mst_start_entity(r->job, c));
    }
}

int64_t mst_remedied_wait(struct mst_run *run, const struct mst_start *job,
                          const struct mst_fix *fix, const struct mst_starts_options *options)
{
    const struct remedy remedy = { run, job, fix };
    const struct mst_input_edit edit = { apply_remedy, &remedy, fix->kind == MST_FIX_SHRINK };
    *options->work -= WORK_PER_RUN + (int64_t)WORK_PER_OBJECT * run->server.scenario->docs.n;
    if (*options->work <= 0)
        return MST_NEVER;
    const int64_t wait_s = mst_edited_wait(job, edit, *options);
    *options->work -= planning_work(mst_engine_cluster(run->engine));
    return wait_s;
}
