/*
 * positions.c - where each waiting job stands in its leaf; see report.h.
 *
 * The order is that of the rosters. They are not read, since a job in backoff is on none.
 */
#include "share/share_internal.h"

/* Returns MST_TEAM_NONE for a job that has no position. */
static uint32_t waits_in(const struct mst_share *s, uint32_t slot)
{
    const struct mst_share_job *job = mst_pending_job(s, slot);
    return job && job->waits && job->hold == MST_TEAM_ADMITTED ? job->leaf : MST_TEAM_NONE;
}

/* Returns a distant time if no scheduler has refused one of the job's pending pods. */
static int64_t first_refusal_ns(const struct mst_share *s, uint32_t slot)
{
    int64_t first_ns = INT64_MAX;
    MST_EACH_JOB_POD (pod, s, slot) {
        const struct mst_cond *cond = &s->engine->cluster.pods.v[pod].scheduled;
        if (mst_charge_is_pending(mst_ledger_charge(&s->ledger, pod).state) &&
            cond->last_transition.set)
            first_ns = mst_clamped_ns(cond->last_transition.unix_s, first_ns);
    }
    return first_ns;
}

static struct mst_turn turn_of(const struct mst_share *s, uint32_t slot)
{
    const struct mst_ref entity = mst_slot_entity(s, slot);
    if (s->engine->begun)
        return mst_queue_turn(s->engine->queue, entity);
    /* A command or a standby knows only when it has read the job, not when that began to wait. */
    return mst_queue_turn_since(s->engine->queue, entity, first_refusal_ns(s, slot));
}

/* Lists the jobs of one leaf, or with MST_TEAM_NONE those of all. */
static mst_share_positions positions_in(const struct mst_share *s, uint32_t only,
                                        struct mst_arena *arena)
{
    MST_VEC(struct mst_placing) jobs = { 0 };
    for (uint32_t slot = 0; slot < s->jobs.n; slot++) {
        const uint32_t leaf = waits_in(s, slot);
        if (leaf != MST_TEAM_NONE && (only == MST_TEAM_NONE || leaf == only))
            mst_vec_push(&jobs, (struct mst_placing){ mst_slot_entity(s, slot), leaf,
                                                      .turn = turn_of(s, slot) });
    }
    mst_placings_sort(s->engine->queue, jobs.v, jobs.n);
    mst_share_positions out = { .v = MST_NEW_N(arena, struct mst_share_position, jobs.n) };
    MST_EACH_ITEM (job, jobs)
        out.v[out.n++] = (struct mst_share_position){ job->entity, job->team, job->place, job->of };
    mst_vec_done(&jobs);
    return out;
}

struct mst_share_position mst_share_position(struct mst_engine *engine, struct mst_ref entity)
{
    const uint32_t slot = mst_entity_slot(entity);
    const uint32_t leaf = mst_ledger_of(engine) ? waits_in(engine->share, slot) : MST_TEAM_NONE;
    if (leaf == MST_TEAM_NONE)
        return (struct mst_share_position){ 0 };
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_share_position *found = positions_in(engine->share, leaf, &arena).v;
    while (mst_entity_slot(found->entity) != slot)
        found++;
    return *found;
}

mst_share_positions mst_share_all_positions(struct mst_engine *engine, struct mst_arena *arena)
{
    if (!mst_ledger_of(engine))
        return (mst_share_positions){ 0 };
    return positions_in(engine->share, MST_TEAM_NONE, arena);
}
