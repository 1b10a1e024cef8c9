/*
 * launched.c - see launched.h.
 */
#include "warnings/launched.h"

static void job_free(struct mst_launched *job)
{
    mst_vec_done(&job->pods);
    mst_free(job);
}

void mst_launched_remove(struct mst_launched_jobs *all, uint32_t pod)
{
    struct mst_launched *job = mst_launched_of(all, pod);
    if (!job)
        return;
    uint32_t at = 0;
    while (job->pods.v[at] != pod)
        at++;
    job->pods.v[at] = job->pods.v[--job->pods.n];
    mst_map_delete(&all->by_pod, MST_KEY(pod));
    if (job->pods.n)
        return;
    mst_map_delete(&all->by_key, MST_KEY(job->key));
    job_free(job);
}

void mst_launched_set(struct mst_launched_jobs *all, struct mst_syms *syms, uint32_t pod,
                      const struct mst_meta *meta)
{
    const struct mst_launched_job found = mst_launched_job_of(syms, meta);
    if (!found.launcher || mst_str_is(mst_meta_annotation(meta, MST_ANN_GANG), "false")) {
        mst_launched_remove(all, pod);
        return;
    }
    const mst_sym key[] = { meta->namespace_, mst_sym_of(syms, found.name) };
    struct mst_launched *job = mst_map_get_ptr(&all->by_key, MST_KEY(key));
    if (job && job == mst_launched_of(all, pod))
        return;
    mst_launched_remove(all, pod);
    if (!job) {
        job = mst_calloc(1, sizeof(*job));
        *job = (struct mst_launched){ .launcher = found.launcher, .key = { key[0], key[1] } };
        mst_map_set(&all->by_key, MST_KEY(key), (uintptr_t)job);
    }
    mst_vec_push(&job->pods, pod);
    mst_map_set(&all->by_pod, MST_KEY(pod), (uintptr_t)job);
}

void mst_launched_jobs_done(struct mst_launched_jobs *all)
{
    const struct mst_map_entry *e;
    for (uint32_t i = 0; mst_map_next(&all->by_key, &i, &e);)
        job_free((void *)(uintptr_t)e->value);
    mst_map_done(&all->by_key);
    mst_map_done(&all->by_pod);
}
