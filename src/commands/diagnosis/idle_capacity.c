/*
 * idle_capacity.c - why a job lacks room although its pools or its guarantee have enough.
 *
 * These causes need no forecast, so `jobs` shows them too.
 */
#include "diagnosis/diagnosis_internal.h"
#include "share/ledger.h"

void mst_note_split_pools(struct mst_arena *arena, struct mst_explanation *e)
{
    if (e->blame != MST_BLAME_CAPACITY || e->kind != MST_ENTITY_GROUP || e->scheduled)
        return;
    mst_strs rooms = { MST_NEW_N(arena, struct mst_str, e->team.pools.n), 0 };
    int64_t total = 0;
    MST_EACH_ITEM (pool, e->team.pools) {
        total += pool->would_fit;
        if (pool->would_fit)
            rooms.v[rooms.n++] =
                mst_arena_printf(arena, "%u in %.*s", pool->would_fit,
                                 MST_ARG(pool->name.n ? pool->name : MST_STR("no pool")));
    }
    if (rooms.n < 2 || total < e->min_count)
        return;
    e->blame = MST_BLAME_OTHERS;
    e->short_cause = MST_STR("free nodes are in different pools");
    APPEND(arena, e->cause, "; its %lld pods must run in one pool, and there is room for %s",
           (long long)e->min_count, mst_some_names(rooms, arena));
}

void mst_note_exempt_holders(struct mst_diagnosis *d, struct mst_ref entity, mst_sym scheduler,
                             struct mst_arena *arena, struct mst_explanation *e)
{
    struct mst_engine *engine = d->options.run->engine;
    const struct mst_cluster *c = d->cluster;
    const struct mst_str scarce = e->team.verdict.borrowed_resource;
    if (!scarce.n || !memmem(e->cause.p, e->cause.n, scarce.p, scarce.n))
        return;
    const struct mst_str text = mst_share_exempt_text(engine, entity, scarce, arena);
    if (!text.n)
        return;
    APPEND(arena, e->cause, "%s", text.p);
    if (e->blame != MST_BLAME_CAPACITY)
        return;
    const struct mst_ledger *l = mst_ledger_of(engine);
    bool *exempt = MST_NEW_N(arena, bool, c->pods.n), *foreign = MST_NEW_N(arena, bool, c->pods.n);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        exempt[pod] = mst_ledger_charge(l, pod).state == MST_CHARGE_EXEMPT && p->assigned &&
                      p->node != MST_ROW_NONE && !p->per_node;
        foreign[pod] = exempt[pod] && p->scheduler_name != scheduler;
    }
    const struct mst_ref job = mst_whole_of(c, entity);
    if (!mst_fits_without(engine, exempt, &job, 1))
        return;
    e->blame = MST_BLAME_OTHERS;
    e->short_cause = mst_fits_without(engine, foreign, &job, 1)
                         ? MST_STR("behind another scheduler's pods")
                         : MST_STR("behind pods that are in no queue");
}
