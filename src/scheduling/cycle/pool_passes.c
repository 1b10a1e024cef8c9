/*
 * pool_passes.c - see pool_passes.h.
 */
#include "cycle/pool_passes.h"

#include "cluster/disks.h"
#include "cluster/refusals.h"
#include "context/context.h"
#include "cycle/cycles.h"
#include "cycle/trial.h"
#include "placement/avoid.h"

struct mst_pool_list mst_open_pools(struct mst_engine *engine, struct mst_ref entity)
{
    struct mst_pool_list open = { 0 };
    MST_CALL_HOOKS(list_pools, engine, entity, &open);
    if (!open.n)
        open.v[open.n++] = MST_POOL_ANY;
    return open;
}

void mst_pool_choose(struct mst_engine *engine, struct mst_ref entity, uint32_t pool)
{
    MST_CALL_HOOKS(pool_chosen, engine, entity, pool);
}

/* Each round accepts one more kind of avoided node, in the order that holds within one pool. */
static uint32_t picky_rounds(const struct mst_cluster *c, const struct mst_popped *popped,
                             uint8_t least[MST_AVOID_REFUSAL])
{
    const bool refusals = c->refusals && c->refusals->list.n;
    const bool disk = popped->pod_count && mst_disk_in_use(c, popped->pods[0]).n;
    uint32_t n = 0;
    if (c->has_maintenance || c->stand_ins || refusals)
        least[n++] = MST_AVOID_DOUBT;
    if (c->has_maintenance && refusals)
        least[n++] = MST_AVOID_FAILURE;
    if (disk)
        least[n++] = MST_AVOID_DISK;
    if (refusals || ((c->has_maintenance || disk) && c->stand_ins))
        least[n++] = MST_AVOID_HOLD;
    if (refusals && c->nominated_pod_count)
        least[n++] = MST_AVOID_REFUSAL;
    return n;
}

bool mst_engine_run_passes(struct mst_engine *engine, const struct mst_popped *popped)
{
    const struct mst_pool_list open = mst_open_pools(engine, popped->entity);
    uint8_t passes[(MST_AVOID_REFUSAL + 2) * MST_POOLS_MAX];
    uint8_t least[MST_AVOID_REFUSAL];
    /*
     * Several rounds go through the pools. The first `picky` passes reject avoided nodes, the first
     * `sparing` ones evict nothing, and the rest may preempt.
     */
    const uint32_t picky = open.n > 1 ? picky_rounds(&engine->cluster, popped, least) * open.n : 0;
    const uint32_t sparing = open.n > 1 || open.spared ? picky + open.n : 0;
    uint32_t count = sparing;
    bool over = true;
    for (uint32_t i = 0; i < sparing; i++)
        passes[i] = open.v[i % open.n];
    for (uint32_t i = 0; i < open.n; i++)
        if (!(open.spared >> i & 1))
            passes[count++] = open.v[i];
    for (uint32_t i = 0, postponed = 0; i < count && (!i || engine->pass.failed);) {
        const struct mst_pass last = engine->pass;
        const bool later = i + 1 < count || last.awaits == MST_AWAITING;
        engine->pass = (struct mst_pass){ .real = true,
                                          .passes_team = last.passes_team,
                                          .delay_s = last.delay_s,
                                          .tentative = later,
                                          .later_pools = later,
                                          .awaits = last.awaits,
                                          .picky = i < picky ? least[i / open.n] : 0,
                                          .spares = i < sparing,
                                          .other_pools = open.n - 1,
                                          .rejecters = engine->pass.rejecters };
        mst_pool_choose(engine, popped->entity, passes[i]);
        const struct mst_trial_scope trial = mst_trial_begin(engine, MST_WORK_ATTEMPT, popped);
        over = mst_ref_is_group(popped->entity) ? mst_engine_group_cycle(engine, popped)
                                                : mst_engine_pod_cycle(engine, popped);
        mst_trial_end(engine, &trial);
        postponed = engine->pass.awaits != last.awaits ? i : postponed;
        /* A job that has gained this right begins again, as it may now fit without victims. */
        if (engine->pass.failed && engine->pass.passes_team != last.passes_team) {
            i = 0;
            engine->pass.awaits = MST_NOT_AWAITING;
        } else if (!engine->pass.failed || engine->pass.delay_s == last.delay_s) {
            i++;
        }
        if (i == count && engine->pass.awaits == MST_AWAITING) {
            i = postponed;
            engine->pass.awaits = MST_AWAITED;
        }
    }
    mst_pool_choose(engine, popped->entity, MST_POOL_ANY);
    engine->pass = (struct mst_pass){ 0 };
    return over;
}

bool mst_pass_is_dropped(struct mst_engine *engine, uint64_t rejecters)
{
    engine->pass.failed = engine->pass.tentative && !engine->post_filtered.writes.n &&
                          !mst_devices_exhausted(engine->cluster.devices);
    engine->pass.rejecters |= engine->pass.failed ? rejecters : 0;
    return engine->pass.failed;
}
