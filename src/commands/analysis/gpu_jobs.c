/*
 * gpu_jobs.c - see gpu_jobs.h.
 */
#include "analysis/gpu_jobs.h"

uint32_t mst_gpu_jobs_count(const struct mst_trace *trace)
{
    uint32_t count = 0;
    MST_EACH_ITEM (job, trace->jobs)
        count += job->amounts[MST_TRACE_GPUS] > 0;
    return count;
}

/* Keeps the names whose entry in `places` is set, and writes their new index there. */
static void keep_names(struct mst_trace_names *names, uint32_t *places)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < names->list.n; i++) {
        if (!places[i])
            continue;
        places[i] = kept;
        names->list.v[kept++] = names->list.v[i];
    }
    names->list.n = kept;
    mst_map_done(&names->index); /* Only the readers look names up. */
}

void mst_gpu_jobs_keep(struct mst_trace *trace)
{
    MST_AUTO(mst_arena) arena = { 0 };
    uint32_t *teams = MST_NEW_N(&arena, uint32_t, trace->teams.list.n);
    uint32_t *classes = MST_NEW_N(&arena, uint32_t, trace->classes.list.n);
    uint32_t kept = 0;
    MST_EACH_ITEM (job, trace->jobs) {
        if (!job->amounts[MST_TRACE_GPUS])
            continue;
        teams[job->team] = 1;
        if (job->priority_class)
            classes[job->priority_class - 1] = 1;
        trace->jobs.v[kept++] = *job;
    }
    mst_assert(kept);
    trace->jobs.n = kept;
    keep_names(&trace->teams, teams);
    keep_names(&trace->classes, classes);
    const int64_t first_ms = trace->jobs.v[0].submit_ms;
    trace->origin_ms += first_ms;
    MST_EACH_ITEM (job, trace->jobs) {
        job->submit_ms -= first_ms;
        job->team = teams[job->team];
        if (job->priority_class)
            job->priority_class = 1 + classes[job->priority_class - 1];
    }
}
