/*
 * fixed_jobs.c - running jobs that need all their pods although no gang says so.
 */
#include "api/unmodelled.h"
#include "codec/doc.h"
#include "remedy/remedy_internal.h"

bool mst_job_is(struct mst_str job, const char *kinds)
{
    return job.n && mst_word_in((struct mst_str){ job.p, strcspn(job.p, "/") }, kinds);
}

bool mst_job_is_fixed(struct mst_advisor *a, uint32_t pod)
{
    const struct mst_cluster *c = a->cluster;
    const uint32_t group = c->pods.v[pod].group;
    if (c->pods.v[pod].deleting ||
        (group != MST_ROW_NONE && c->groups.v[group].policy == MST_POLICY_GANG) ||
        !mst_job_is(mst_advisor_job(a, pod), MST_BATCH_KINDS))
        return false;
    const struct mst_catalog_entry entry = mst_advisor_pod(a, pod);
    if (!entry.plan)
        return true;
    return !entry.set->work_queue && entry.set->total <= entry.set->parallelism &&
           !mst_value_at(entry.plan->source, "spec.elasticPolicy");
}

static struct mst_str job_key(struct mst_advisor *a, uint32_t pod)
{
    return MST_ADVICE(a, "%u/%.*s", a->cluster->pods.v[pod].ns, MST_ARG(mst_advisor_job(a, pod)));
}

bool mst_splits_fixed_job(struct mst_advisor *a, mst_row_list pods)
{
    const struct mst_cluster *c = a->cluster;
    MST_AUTO(mst_map) jobs = { 0 };
    bool *taken = MST_NEW_N(&a->arena, bool, c->pods.n), any = false;
    for (uint32_t i = 0; i < pods.n; i++) {
        taken[pods.v[i]] = true;
        if (mst_job_is_fixed(a, pods.v[i]))
            any |= mst_map_set(&jobs, job_key(a, pods.v[i]), 0);
    }
    for (uint32_t pod = 0; any && pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (mst_pod_is_placed(p) && !taken[pod] && !p->per_node && mst_job_is_fixed(a, pod) &&
            mst_map_has(&jobs, job_key(a, pod)))
            return true;
    }
    return false;
}
