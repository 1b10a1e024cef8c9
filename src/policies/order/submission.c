/*
 * submission.c - tells from a workload whether its new pods continue the job, and since when.
 *
 * A workload that can grow must not lend its age to more and more pods. ages.c follows the size of
 * a batch job, so other edits cost that nothing. Any edit of another kind may have scaled it.
 */
#include "adapters/inference.h"
#include "api/api.h"
#include "codec/doc.h"
#include "order/order.h"

/* Suspending and resuming a job are two edits, and any further one may have scaled it. */
enum { RESUMED_GENERATION_MAX = 3 };

static int64_t count_at(const struct mst_value *spec, const char *path)
{
    const int64_t count = mst_value_int_at(spec, path, 1);
    return count < 0 ? 0 : MST_MIN(count, (int64_t)INT32_MAX);
}

/* Returns 0 unless the workload is a Job, a JobSet or one of Kubeflow's jobs. */
static int64_t size_of(const struct mst_object *workload)
{
    const struct mst_value *spec = mst_value_get(workload->source, "spec");
    if (workload->kind == MST_KIND_JOB)
        return count_at(spec, "parallelism");
    if (!spec || spec->type != MST_OBJECT)
        return 0;
    __int128 size = 0;
    MST_EACH_MEMBER (key, spec) {
        const struct mst_value *roles = key + 1;
        if (roles->type == MST_ARRAY && mst_str_is(mst_value_str(key), "replicatedJobs"))
            MST_EACH_ELEMENT (job, roles)
                size += (__int128)count_at(job, "replicas") *
                        count_at(job, "template.spec.parallelism");
        if (roles->type == MST_OBJECT && mst_str_contains(mst_value_str(key), "ReplicaSpecs"))
            MST_EACH_MEMBER (role, roles)
                size += count_at(role + 1, "replicas");
    }
    return (int64_t)MST_MIN(size, (__int128)INT64_MAX);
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

struct mst_submission mst_submission_of(const struct mst_object *workload)
{
    const struct mst_meta *meta = &workload->u.meta;
    const int64_t created_s = MST_MAX(meta->created.unix_s, (int64_t)0);
    const bool edited = meta->generation > 1;
    if (!mst_kind_is_owner(workload->kind))
        return (struct mst_submission){ .at_s = edited ? 0 : created_s };
    struct mst_submission out = { .size = size_of(workload), .array = has_array(workload->source) };
    const int64_t resumption_s = edited ? resumed_s(workload->source) : 0;
    const bool only_resumed = resumption_s > 0 && meta->generation <= RESUMED_GENERATION_MAX;
    if (mst_workload_replicas(workload) && (!edited || only_resumed || out.size))
        out.at_s = MST_MAX(resumption_s, created_s);
    return out;
}
