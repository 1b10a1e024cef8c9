/*
 * job_labels.c - selects jobs by their labels.
 *
 * A job has the labels of its own object, of its pods, of their direct owners, and of the pod
 * templates of those workloads. A negated term holds if none of these labels passes its test, so
 * `a=b` and `a!=b` never select the same job.
 */
#include "codec/doc.h"
#include "inspect/job_list.h"

struct selecting {
    const struct mst_job_list *list;
    mst_label_query query;
    /* The keys are as in "vision/job/train". */
    struct mst_map plans;   /* to a struct mst_plan */
    struct mst_map objects; /* to a struct mst_meta; groups and owners that are no workloads */
};

static struct mst_str key_of(struct mst_str ns, struct mst_str job, struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(job));
}

static void index_owners(struct selecting *s)
{
    const struct mst_diagnosis *d = s->list->diagnosis;
    MST_AUTO(mst_arena) arena = { 0 };
    for (uint32_t i = 0; i < d->scenario->workload_count; i++) {
        const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, i).plan;
        if (!plan)
            continue;
        const struct mst_str ns = mst_sym_str(d->syms, plan->head.meta.namespace_);
        const struct mst_str job = mst_workload_argument(plan->kind, plan->head.meta.name, &arena);
        mst_map_set(&s->plans, key_of(ns, job, &arena), (uintptr_t)plan);
    }
    for (uint32_t i = 0; i < d->server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, i);
        if (!object || object->kind == MST_KIND_POD || object->u.meta.namespace_ <= MST_SYM_EMPTY)
            continue;
        const struct mst_meta *meta = &object->u.meta;
        const struct mst_owner self = { .kind = mst_str_of(mst_kind_name(object->kind)),
                                        .name = meta->name };
        const struct mst_str ns = mst_sym_str(d->syms, meta->namespace_);
        mst_map_set(&s->objects, key_of(ns, mst_owner_argument(&self, &arena), &arena),
                    (uintptr_t)meta);
    }
}

static bool meta_passes(const struct selecting *s, const struct mst_meta *meta,
                        const struct mst_label_term *term)
{
    const struct mst_syms *syms = s->list->diagnosis->syms;
    const mst_sym value = mst_labels_get(meta->labels, mst_sym_find(syms, term->key));
    return value != MST_SYM_NONE && mst_label_term_passes(term, mst_sym_str(syms, value));
}

static bool plan_passes(const struct selecting *s, const struct mst_plan *plan,
                        const struct mst_label_term *term)
{
    MST_EACH_ITEM (set, plan->sets) {
        const struct mst_value *labels = mst_value_at(set->pod, "metadata.labels");
        const struct mst_value *value = labels ? mst_value_member(labels, term->key) : NULL;
        if (value && value->type == MST_STRING && mst_label_term_passes(term, mst_value_str(value)))
            return true;
    }
    return meta_passes(s, &plan->head.meta, term);
}

static bool owner_passes(const struct selecting *s, struct mst_str key,
                         const struct mst_label_term *term)
{
    const struct mst_plan *plan = mst_map_get_ptr(&s->plans, key);
    if (plan)
        return plan_passes(s, plan, term);
    const struct mst_meta *meta = mst_map_get_ptr(&s->objects, key);
    return meta && meta_passes(s, meta, term);
}

/* The workload whose pods are missing may be a part of the job, as a Job is of its CronJob. */
static const struct mst_plan *held_plan(const struct mst_job_list *list,
                                        const struct mst_job_row *row)
{
    const struct mst_hold *hold = mst_job_row_hold(list, row);
    if (!hold || hold->workload == MST_WORKLOAD_NONE)
        return NULL;
    return mst_reconciler_status(list->diagnosis->server->reconciler, hold->workload).plan;
}

static bool job_passes(const struct selecting *s, const struct mst_job_row *row,
                       const struct mst_label_term *term)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_EACH_ITEM (index, row->pods) {
        const struct mst_meta *pod = &mst_job_list_pod(s->list, *index)->meta;
        const struct mst_owner *owner = mst_controlling_owner(pod);
        if (meta_passes(s, pod, term))
            return true;
        if (!owner)
            continue;
        if (owner_passes(s, key_of(row->ns, mst_owner_argument(owner, &arena), &arena), term))
            return true;
    }
    const struct mst_plan *plan = held_plan(s->list, row);
    if (plan && plan_passes(s, plan, term))
        return true;
    return owner_passes(s, key_of(row->ns, row->job, &arena), term);
}

static bool is_selected(const struct mst_job_row *row, const void *ctx)
{
    const struct selecting *s = ctx;
    MST_EACH_ITEM (term, s->query)
        if (job_passes(s, row, term) == term->negated)
            return false;
    return true;
}

void mst_job_list_keep_labelled(struct mst_job_list *list, mst_label_query query)
{
    struct selecting s = { .list = list, .query = query };
    if (!query.n)
        return;
    index_owners(&s);
    mst_job_list_keep_if(list, is_selected, &s);
    mst_map_done(&s.plans);
    mst_map_done(&s.objects);
}
