/*
 * submission.c - tells from a workload whether its new pods continue the job, and since when.
 *
 * A workload that can grow must not lend its age to more and more pods.
 */
#include "adapters/inference.h"
#include "api/api.h"
#include "codec/doc.h"
#include "order/order.h"

/* Suspending and resuming a job are two edits, and any further one may have scaled it. */
enum { RESUMED_GENERATION_MAX = 3 };

static int64_t count_at(const struct mst_value *spec, const char *path)
{
    const struct mst_value *value = mst_value_at(spec, path);
    int64_t count = 1;
    if (value)
        (void)mst_value_int(value, &count);
    return count;
}

static bool is_array(const struct mst_value *job)
{
    return count_at(job, "spec.completions") > count_at(job, "spec.parallelism");
}

static bool has_array(const struct mst_value *manifest)
{
    const struct mst_value *jobs = mst_value_at(manifest, "spec.replicatedJobs");
    if (!jobs || jobs->type != MST_ARRAY)
        return is_array(manifest);
    MST_EACH_ELEMENT (job, jobs)
        if (is_array(mst_value_at(job, "template")))
            return true;
    return false;
}

static int64_t resumed_s(const struct mst_value *manifest)
{
    const struct mst_value *conditions = mst_value_at(manifest, "status.conditions");
    if (!conditions || conditions->type != MST_ARRAY)
        return 0;
    MST_EACH_ELEMENT (condition, conditions) {
        const struct mst_str text = mst_value_text(condition, "lastTransitionTime");
        struct mst_time time;
        if (mst_str_is(mst_value_text(condition, "type"), "Suspended") &&
            mst_str_is(mst_value_text(condition, "status"), "False") && text.n &&
            mst_time_parse(text, &time))
            return time.unix_s;
    }
    return 0;
}

int64_t mst_workload_submitted_s(const struct mst_object *workload)
{
    const struct mst_meta *meta = &workload->u.meta;
    const bool owner = mst_kind_is_owner(workload->kind);
    if (owner && (has_array(workload->source) || !mst_workload_replicas(workload)))
        return 0;
    if (meta->generation <= 1)
        return MST_MAX(meta->created.unix_s, (int64_t)0);
    if (!owner || meta->generation > RESUMED_GENERATION_MAX)
        return 0;
    const int64_t at_s = resumed_s(workload->source);
    return at_s > 0 ? MST_MAX(at_s, meta->created.unix_s) : 0;
}
