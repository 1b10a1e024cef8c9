/*
 * positions.c - where each waiting job stands in its leaf; see report.h.
 *
 * The order is that of the rosters. They are not read, since a job in backoff is on none.
 */
#include "share/share_internal.h"

/* Returns MST_TEAM_NONE for a job that has no position. */
static uint32_t waits_in(const struct mst_engine *engine, struct mst_ref entity)
{
    const struct mst_queued_group queued = mst_queue_entity(engine->queue, entity);
    if (!queued.queued || queued.gated)
        return MST_TEAM_NONE;
    if (!engine->share)
        return MST_TEAM_ROOT;
    const struct mst_share_job *job = mst_pending_job(engine->share, mst_entity_slot(entity));
    return job && job->hold == MST_TEAM_ADMITTED ? job->leaf : MST_TEAM_NONE;
}

/* A command or a standby knows only when it has read the job, not when that began to wait. */
struct mst_turn mst_position_turn(const struct mst_engine *engine, struct mst_ref entity)
{
    struct mst_popped job;
    if (engine->begun || !mst_queue_look(engine->queue, &entity, &job))
        return mst_queue_turn(engine->queue, entity);
    int64_t since_ns = engine->now_ns;
    for (uint32_t i = 0; i < job.pod_count; i++) {
        const struct mst_time refused =
            engine->cluster.pods.v[job.pods[i]].scheduled.last_transition;
        if (refused.set)
            since_ns = mst_clamped_ns(refused.unix_s, since_ns);
    }
    return mst_queue_turn_since(engine->queue, entity, since_ns);
}

/* Lists the jobs of one leaf, or with MST_TEAM_NONE those of all. */
static mst_share_positions positions_in(const struct mst_engine *engine, uint32_t only,
                                        struct mst_arena *arena)
{
    const struct mst_cluster *c = &engine->cluster;
    MST_VEC(struct mst_placing) jobs = { 0 };
    for (uint32_t i = 0; i < c->pods.n + c->groups.n; i++) {
        const struct mst_ref job = i < c->pods.n ? mst_pod_ref(i) : mst_group_ref(c, i - c->pods.n);
        const uint32_t leaf = waits_in(engine, job);
        if (leaf != MST_TEAM_NONE && (only == MST_TEAM_NONE || leaf == only))
            mst_vec_push(&jobs,
                         (struct mst_placing){ job, leaf, .turn = mst_position_turn(engine, job) });
    }
    mst_placings_sort(engine->queue, jobs.v, jobs.n);
    mst_share_positions out = { .v = MST_NEW_N(arena, struct mst_share_position, jobs.n) };
    MST_EACH_ITEM (job, jobs)
        out.v[out.n++] = (struct mst_share_position){ job->entity, job->team, job->place, job->of };
    mst_vec_done(&jobs);
    return out;
}

struct mst_share_position mst_share_position(struct mst_engine *engine, struct mst_ref entity)
{
    const uint32_t slot = mst_entity_slot(entity);
    const uint32_t leaf = mst_ledger_of(engine) ? waits_in(engine, entity) : MST_TEAM_NONE;
    if (leaf == MST_TEAM_NONE)
        return (struct mst_share_position){ 0 };
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_share_position *found = positions_in(engine, leaf, &arena).v;
    while (mst_entity_slot(found->entity) != slot)
        found++;
    return *found;
}

mst_share_positions mst_line_positions(struct mst_engine *engine, struct mst_arena *arena)
{
    (void)mst_ledger_of(engine);
    return positions_in(engine, MST_TEAM_NONE, arena);
}

mst_share_positions mst_share_all_positions(struct mst_engine *engine, struct mst_arena *arena)
{
    return engine->share ? mst_line_positions(engine, arena) : (mst_share_positions){ 0 };
}
