/*
 * turn.c - see turn.h.
 */
#include "queue/turn.h"

#include "base/sort.h"
#include "dra/cards.h"
#include "queue/queue_backlog.h"
#include "queue/queue_internal.h"

/* The rate matters only where jobs with and without accelerators want the same nodes. */
enum { MILLICORES_PER_CARD = 16000 };

int64_t mst_turn_pod_load(const struct mst_queue *queue, const struct mst_user *user, uint32_t pod)
{
    const struct mst_cluster *c = queue->o.cluster;
    if (!user->by_cores)
        return mst_queue_pod_cards(queue, pod);
    const int64_t millicores = mst_cluster_usage(c, c->pods.v[pod].usage)->nonzero_cpu;
    return MST_MIN(millicores, (int64_t)INT32_MAX) * MST_CARD / MILLICORES_PER_CARD;
}

int64_t mst_turn_job_load(const struct mst_queue *queue, const struct mst_user *user,
                          struct mst_ref entity)
{
    struct mst_popped job;
    if (!mst_queue_look(queue, &entity, &job))
        return 0;
    const uint32_t count = mst_entity_runs_singly(queue->o.cluster, entity) ? 1 : job.pod_count;
    int64_t load = 0;
    for (uint32_t i = 0; i < count; i++)
        load += mst_turn_pod_load(queue, user, job.pods[i]);
    return load;
}

static int by_turn(const void *a, const void *b, void *ctx)
{
    const struct mst_placing *x = a, *y = b;
    (void)ctx;
    if (x->team != y->team)
        return x->team < y->team ? -1 : 1;
    return mst_turn_compare(&x->turn, &y->turn, x->load - y->load);
}

/* A user's earlier jobs will run when the next has its turn. Returns whether users compete. */
static bool add_loads(const struct mst_queue *queue, struct mst_placing *jobs, uint32_t count)
{
    MST_AUTO(mst_map) started = { 0 };
    for (struct mst_placing *job = jobs; job < jobs + count; job++) {
        if (!job->turn.user || !job->turn.user->has_rival)
            continue;
        const uint32_t key[] = { job->team, job->turn.user->name, job->turn.user->by_cores };
        uint64_t cards = 0;
        (void)mst_map_get(&started, MST_KEY(key), &cards);
        job->load = mst_turn_load(&job->turn);
        if (job->load >= 0)
            job->load += MST_MAX((int64_t)cards - job->turn.user->older, (int64_t)0);
        cards += (uint64_t)mst_turn_job_load(queue, job->turn.user, job->entity);
        mst_map_set(&started, MST_KEY(key), cards);
    }
    return mst_map_count(&started) > 0;
}

void mst_placings_sort(const struct mst_queue *queue, struct mst_placing *jobs, uint32_t count)
{
    mst_sort(jobs, count, sizeof(*jobs), by_turn, NULL);
    if (add_loads(queue, jobs, count))
        mst_sort(jobs, count, sizeof(*jobs), by_turn, NULL);
    for (uint32_t first = 0, end = 0; first < count; first = end) {
        while (end < count && jobs[end].team == jobs[first].team)
            end++;
        for (uint32_t i = first; i < end; i++) {
            jobs[i].place = i - first + 1;
            jobs[i].of = end - first;
        }
    }
}
