/*
 * trial.c - see trial.h.
 */
#include "cycle/trial.h"

#include "context/context.h"
#include "context/work.h"
#include "dra/nominees.h"
#include "rules/rules.h"

struct mst_trial_scope mst_trial_begin(struct mst_engine *engine, mst_work_kind kind,
                                       const struct mst_popped *popped)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_trial_scope trial = { kind, popped, c->nodes.set_generation,
                                           engine->evals.next_start };
    mst_assert(!c->txn_depth);
    c->rules->muted += kind == MST_WORK_PREVIEW;
    mst_work_begin(engine, kind, popped);
    MST_CALL_HOOKS(trial_begins, engine, &trial);
    if (c->pod_moved) /* there are devices */
        mst_devices_hold_for_nominees(c->devices, popped->pods, popped->pod_count);
    return trial;
}

void mst_trial_end(struct mst_engine *engine, const struct mst_trial_scope *trial)
{
    mst_assert(!engine->cluster.txn_depth);
    if (engine->cluster.pod_moved)
        mst_devices_release_nominees(engine->cluster.devices);
    mst_work_end(engine);
    MST_CALL_HOOKS(trial_ends, engine, trial);
    if (trial->kind != MST_WORK_ATTEMPT)
        engine->evals.next_start = trial->next_start;
    engine->cluster.rules->muted -= trial->kind == MST_WORK_PREVIEW;
}

void mst_engine_find_ghosts(struct mst_engine *engine)
{
    struct mst_cluster *c = &engine->cluster;
    if (engine->config->behaviour.nominees_keep_requests || !c->nominated_pod_count)
        return;
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        uint32_t pod = mst_cluster_nominated_first(c, row);
        for (; pod != MST_ROW_NONE; pod = c->pods.v[pod].nominated_next) {
            bool gated;
            mst_store store = mst_queue_store_of(engine->queue, pod, &gated);
            c->pods.v[pod].ghost = store == MST_STORE_POPPED || store == MST_STORE_NONE;
        }
    }
}

void mst_engine_observe(struct mst_engine *engine)
{
    for (uint32_t i = 0; i < engine->framework_count; i++)
        mst_framework_observe(&engine->frameworks[i], !engine->begun);
}
