/*
 * stopping.c - what forbids the plain way of stopping running pods: Kueue, which resumes a job
 * that it has admitted; a Job, which counts deleted pods as failures; and disruption budgets,
 * which kubectl delete ignores.
 */
#include "adapters/inference.h"
#include "cluster/budgets.h"
#include "remedy/text_internal.h"

#define KUEUE "kueue.x-k8s.io/"

static bool has_kueue_label(const struct mst_advisor *a, const struct mst_meta *meta)
{
    for (uint32_t i = 0; i < meta->labels.n; i++)
        if (mst_str_has_prefix(mst_sym_str(a->syms, meta->labels.v[i].key), KUEUE))
            return true;
    return false;
}

/* Of several, as after a change of its size, none is certain to be the right one. */
static uint32_t find_workloads(struct mst_advisor *a, mst_sym ns, struct mst_str job,
                               struct mst_str *ret_name)
{
    const struct mst_object *object;
    uint32_t n = 0;
    for (uint32_t at = 0; (object = mst_advisor_next(a, MST_KIND_KUEUE_WORKLOAD, &at));) {
        const struct mst_meta *meta = &object->u.meta;
        if (meta->namespace_ == ns && meta->owners.n == 1 &&
            mst_str_eq(mst_owner_argument(meta->owners.v, &a->arena), job))
            *ret_name = n++ ? MST_STR_NONE : meta->name;
    }
    return n;
}

bool mst_kueue_manages(struct mst_advisor *a, uint32_t pod, struct mst_str *ret_workload)
{
    const struct mst_catalog_entry entry = mst_advisor_pod(a, pod);
    *ret_workload = MST_STR_NONE;
    if (!entry.object)
        return false;
    const struct mst_meta *meta = &entry.object->u.meta;
    *ret_workload = mst_meta_annotation(meta, KUEUE "workload");
    if (ret_workload->n ||
        find_workloads(a, meta->namespace_, mst_advisor_job(a, pod), ret_workload))
        return true;
    const struct mst_owner_link link = mst_owner_link_of(a->syms, meta);
    const struct mst_object *owner =
        link.kind ? mst_advisor_find(a, link.kind, meta->namespace_, link.name).object : NULL;
    return has_kueue_label(a, meta) || (owner && has_kueue_label(a, &owner->u.meta)) ||
           (entry.plan && has_kueue_label(a, &entry.plan->head.meta));
}

bool mst_deletion_is_failure(const struct mst_advisor *a, uint32_t pod)
{
    const struct mst_object *object = mst_advisor_pod(a, pod).object;
    const struct mst_owner *owner = object ? mst_controlling_owner(&object->u.meta) : NULL;
    return owner && mst_str_is(owner->kind, "Job") && mst_str_is(owner->api_version, "batch/v1");
}

bool mst_write_exceeded_budget(struct mst_writing *w)
{
    const struct mst_budget *budget =
        mst_budget_exceeded(w->a->cluster, w->edit->pods.v, w->edit->pods.n);
    if (budget)
        MST_WRITE(w, " (against the PodDisruptionBudget %s/%.*s)",
                  mst_advisor_text(w->a, budget->ns), MST_ARG(budget->name));
    return budget != NULL;
}
