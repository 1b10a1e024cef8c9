/*
 * retracking.c - gives the Job's finalizer back to a victim that was not deleted after all.
 *
 * Without it, the Job would not count the pod's success. The pod itself shows the need, so a spared
 * victim, a refused deletion and a leader that died between the two steps are one case.
 *
 * Invariants: each patch is conditional on a version in which the pod ran without the finalizer,
 *             so no pod counts twice. A pod that is spared loses the mark with that patch, so a
 *             finalizer that the Job controller removes later stays away.
 */
#include "cluster/returning.h"
#include "effects/effects.h"
#include "effects/evict.h"

#define REPEAT_NS (10 * MST_NS_PER_S)

struct mst_retracking {
    struct mst_map untracked; /* from a marked pod's row to the time of its next patch */
};

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    if (mst_map_count(&engine->retracking->untracked))
        mst_map_delete(&engine->retracking->untracked, MST_KEY(row));
}

static bool needs_patch(const struct mst_engine *engine, uint32_t row)
{
    return mst_pod_lacks_tracking(engine, row) &&
           !mst_job_pod_of(&engine->cluster, row)->untracked_by;
}

/* A new version makes the patch in flight fail, so the next one is due at once. */
static void review(struct mst_engine *engine, uint32_t row)
{
    if (needs_patch(engine, row))
        mst_map_set(&engine->retracking->untracked, MST_KEY(row), 0);
    else
        pod_removed(engine, row);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    (void)pod, (void)added;
    review(engine, row);
}

static uint32_t row_of(const struct mst_map_entry *e)
{
    uint32_t row;
    memcpy(&row, e->key, sizeof(row));
    return row;
}

static int64_t due_ns(const struct mst_engine *engine, const struct mst_map_entry *e)
{
    const struct mst_job_pod *pod = mst_job_pod_of(&engine->cluster, row_of(e));
    const struct mst_job_terms terms = mst_job_terms_of(pod);
    /* The controller of a Job that is suspended or has ended removes the finalizer itself. */
    if (pod->untracked_by || terms.delegated || (terms.known && !terms.active))
        return INT64_MAX;
    return (int64_t)e->value;
}

static void restore(struct mst_engine *engine, uint32_t row)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    const struct mst_cond spared = { .status = MST_STR("False"),
                                     .reason = MST_STR(MST_REASON_SPARED),
                                     .last_transition = mst_effect_time(engine) };
    struct mst_effect *effect = mst_effect_add(engine, MST_EFFECT_TRACKING, MST_KIND_POD, row);
    effect->tracking = MST_TRACK;
    effect->version = mst_job_pod_of(&engine->cluster, row)->version;
    if (p->evictions) /* The rest of a half-evicted gang keeps the mark, for a new leader. */
        return;
    effect->condition_set = true;
    effect->before = mst_effect_condition(engine, "DisruptionTarget", &p->disruption);
    effect->condition = mst_effect_condition(engine, "DisruptionTarget", &spared);
}

static void poll(struct mst_engine *engine)
{
    struct mst_map *untracked = &engine->retracking->untracked;
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(untracked, &at, &e);) {
        const uint32_t row = row_of(e);
        if (due_ns(engine, e) > engine->now_ns)
            continue;
        restore(engine, row);
        mst_map_set(untracked, MST_KEY(row), (uint64_t)(engine->now_ns + REPEAT_NS));
    }
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    int64_t first_ns = INT64_MAX;
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&engine->retracking->untracked, &at, &e);)
        first_ns = MST_MIN(first_ns, due_ns(engine, e));
    return MST_MAX(first_ns, now_ns);
}

/* A simulated eviction is never interrupted between its two steps. */
static bool init(struct mst_engine *engine)
{
    if (engine->config->behaviour.evicted_jobs_return && engine->rehearses)
        engine->retracking = mst_calloc(1, sizeof(*engine->retracking));
    return engine->retracking != NULL;
}

static void done(struct mst_engine *engine)
{
    mst_map_done(&engine->retracking->untracked);
    mst_free(engine->retracking);
}

const struct mst_policy mst_retracking_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .untracking_ended = review,
    .poll = poll,
};
