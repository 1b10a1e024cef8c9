/*
 * parts_tasks.c - recognises workloads whose pods are independent tasks, and finds their retries.
 *
 * An array counts as one job if its pods are gone or have a pod group, as under WorkloadWithJob. In
 * the log, each pod of a Job or JobSet that started alone is a job.
 */
#include "trace/parts.h"

enum { CANDIDATES_MAX = 1000 }; /* interrupted pods that one pod is compared with */

/*
 * Only an array creates a pod after another has succeeded. Without UIDs that may be a new Job of
 * the same name, unless an older pod still runs.
 */
static bool follows_success(const struct mst_workload_part *first,
                            const struct mst_workload_part *end)
{
    const struct mst_part *success = NULL; /* the first of its Job */
    int64_t busy_until_s = 0;              /* by the pods that had started before that */
    for (const struct mst_workload_part *m = first; m < end; m++) {
        const struct mst_part *pod = m->part;
        if (pod->kind != MST_PART_PODS)
            continue;
        if (success && pod->created_s >= success->ended_s) {
            if (pod->owner_uid ? pod->owner_uid == success->owner_uid
                               : pod->created_s < busy_until_s)
                return true;
            success = NULL;
        }
        busy_until_s = MST_MAX(busy_until_s, pod->ended_s);
        const bool succeeded = pod->ended_s > pod->started_s && pod->end == MST_END_FINISHED &&
                               pod->result != MST_TRACE_UNFINISHED;
        if (succeeded && (!success || pod->ended_s < success->ended_s))
            success = pod;
    }
    return false;
}

bool mst_parts_are_tasks(const struct mst_parts *all, const struct mst_workload_part *first,
                         const struct mst_workload_part *end)
{
    bool has_spec = false, is_array = false, of_job = true;
    for (const struct mst_workload_part *m = first; m < end; m++) {
        const struct mst_part *part = m->part;
        if (part->kind == MST_PART_PODS) {
            if (part->group.n || !mst_trace_word_in(part->owner_kind, "job|jobset"))
                return false;
            of_job &= mst_trace_word_in(part->owner_kind, "job");
        }
        has_spec |= part->kind == MST_PART_JOB && part->pods;
        is_array |= part->is_array;
    }
    /* The log names a group for every gang, also for an inferred one. */
    if (is_array || all->rows->trace->format == MST_TRACE_LOG)
        return true;
    return of_job && !has_spec && follows_success(first, end);
}

/* The pods of an indexed Job are named JOB-INDEX-SUFFIX. Returns an empty span for other names. */
static struct mst_str index_of(const struct mst_part *pod)
{
    if (pod->name.n <= pod->owner.n)
        return MST_STR_NONE;
    const char *index = pod->name.p + pod->owner.n + 1;
    const size_t digits = strspn(index, "0123456789");
    return (struct mst_str){ index, index[digits] == '-' ? digits : 0 };
}

bool mst_task_may_replace(const struct mst_part *pod, const struct mst_part *lost)
{
    if (pod->owner_uid && lost->owner_uid && pod->owner_uid != lost->owner_uid)
        return false;
    const struct mst_str index = index_of(pod), lost_index = index_of(lost);
    if (index.n && lost_index.n)
        return mst_str_eq(index, lost_index);
    const int64_t created_s = pod->created_s ? pod->created_s : pod->started_s;
    if (created_s >= lost->ended_s)
        return true;
    return created_s > lost->started_s && pod->started_s + MST_TERMINATION_MAX_S >= lost->ended_s;
}

void mst_task_pods_link(struct mst_task_pod *pods, uint32_t count)
{
    MST_VEC(uint32_t) lost = { 0 }; /* the interrupted pods without a retry, the latest last */
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t oldest = lost.n - MST_MIN(lost.n, (uint32_t)CANDIDATES_MAX);
        for (uint32_t k = lost.n; k-- > oldest;) {
            if (!mst_task_may_replace(pods[i].part, pods[lost.v[k]].part))
                continue;
            pods[lost.v[k]].retry = &pods[i];
            pods[i].is_retry = true;
            lost.n--;
            memmove(lost.v + k, lost.v + k + 1, (lost.n - k) * sizeof(*lost.v));
            break;
        }
        if (pods[i].part->end != MST_END_FINISHED)
            mst_vec_push(&lost, i);
    }
    mst_vec_done(&lost);
}
