/*
 * ahead.c - checks a remedy that adds capacity against other jobs: the waiting ones that would get
 * it first, and the running ones that the job could evict instead.
 */
#include "cluster/nominees.h"
#include "remedy/endings.h"
#include "remedy/remedy_internal.h"

enum { CHECK_STEPS = 400000, ADDED_MAX = 4096 };

/* Returns whether the draft itself places the job, as one of several replicas. */
static bool is_drafted(const struct mst_draft *d, struct mst_ref job)
{
    if (!d->n || !mst_ref_is_group(job))
        return false;
    MST_EACH_ITEM (root, d->v->together)
        if (*root == job.row)
            return true;
    return false;
}

/* The nodes that are held for a gang's restart are free for that gang. */
static void release_stand_ins(struct mst_cluster *c, struct mst_ref job)
{
    if (!c->restart_holds || !mst_ref_is_group(job))
        return;
    MST_EACH_TREE_POD (pod, c, job.row) {
        const uint32_t stand_in = mst_pod_restart_stand_in(c, pod);
        if (stand_in != MST_ROW_NONE)
            mst_cluster_nominate(c, stand_in, MST_SYM_NONE);
    }
}

void mst_place_ahead(struct mst_advisor *a, const struct mst_draft *d)
{
    const struct mst_placer *placer = &a->preview->placer;
    MST_EACH_ITEM (job, a->catalog->ahead) {
        if (is_drafted(d, *job))
            continue;
        const uint32_t savepoint = mst_txn_begin(a->cluster);
        mst_preview_rewind(a->preview);
        release_stand_ins(a->cluster, *job);
        if (mst_place_job(a->preview, *job))
            mst_txn_commit(a->cluster, savepoint);
        else
            mst_placer_rollback(placer, (struct mst_scope){ 0 }, savepoint);
        a->steps -= a->node_count;
    }
}

static bool adds_capacity(const struct mst_draft *d)
{
    bool adds = false;
    for (const struct mst_edit *e = d->v; e < d->v + d->n; e++) {
        if (e->kind == MST_FIX_PRIORITY || e->kind == MST_FIX_CONSOLIDATE)
            return false; /* The scheduler keeps that room for the job. */
        adds |= e->kind == MST_FIX_UNCORDON || e->kind == MST_FIX_MOVE || e->kind == MST_FIX_FREE ||
                (e->kind >= MST_FIX_RECOVER && e->kind <= MST_FIX_DEVICES) ||
                (e->kind >= MST_FIX_NODES && e->kind <= MST_FIX_LARGER_NODES);
    }
    return adds && mst_draft_is_triable(d);
}

/* Returns whether the draft fits behind those jobs, if need be with more nodes. */
static bool fits_behind(struct mst_advisor *a, struct mst_draft *d)
{
    struct mst_edit *last = &d->v[d->n - 1];
    const uint32_t alone = last->count;
    if (mst_draft_fits(a, d))
        return true;
    while (last->kind == MST_FIX_NODES && last->key == MST_SYM_NONE && last->count < ADDED_MAX &&
           a->steps > 0) {
        const uint32_t fails = last->count;
        last->count *= 4;
        if (mst_draft_fits(a, d)) {
            mst_draft_bisect(a, d, &last->count, fails);
            return true;
        }
    }
    last->count = alone;
    return false;
}

static bool may_evict_a_pod(const struct mst_advisor *a)
{
    const struct mst_pod_row *own = &a->cluster->pods.v[a->pending.v[0]];
    if (own->never_preempts)
        return false;
    MST_EACH_ITEM (pod, a->cluster->pods)
        if (pod->live && pod->assigned && pod->priority < own->priority)
            return true;
    return false;
}

/* Returns the fewest new nodes with which the job starts by preemption, or 0 if it saves none. */
static uint32_t nodes_with_preemption(struct mst_advisor *a, struct mst_draft d)
{
    struct mst_edit *added = d.v;
    if (d.n != 1 || added->kind != MST_FIX_NODES || added->together.n ||
        !mst_advisor_can_preempt(a) || !may_evict_a_pod(a))
        return 0;
    const uint32_t without = added->count;
    const int64_t steps = a->steps;
    uint32_t fails = 0, fits = without;
    while (fails + 1 < fits) {
        added->count = (fails + fits) / 2;
        mst_draft_load(a, &d);
        if (mst_draft_victims(a).n)
            fits = added->count;
        else
            fails = added->count;
    }
    mst_draft_load(a, nullptr);
    a->steps = steps;
    return fits < without ? fits : 0;
}

struct mst_fix mst_offer_describe(struct mst_advisor *a, struct mst_draft *d,
                                  struct mst_arena *arena)
{
    const uint32_t ahead = a->catalog && adds_capacity(d) ? a->catalog->ahead.n : 0;
    const uint32_t alone = d->v[d->n - 1].count;
    bool overtaken = ahead > MST_AHEAD_MAX;
    if (ahead && !overtaken) {
        const int64_t steps = a->steps;
        a->steps = CHECK_STEPS;
        a->behind = true;
        overtaken = !fits_behind(a, d);
        a->behind = false;
        mst_draft_load(a, NULL);
        a->steps += steps - CHECK_STEPS;
    }
    struct mst_fix fix = mst_draft_describe(a, d, arena);
    fix.overtaken = overtaken;
    if (overtaken || d->v[d->n - 1].count != alone)
        fix.text = mst_arena_printf(arena, "%s%s", fix.text.p,
                                    overtaken ? "; the jobs ahead of it would get that first"
                                              : ", for it and the jobs ahead of it");
    const uint32_t fewest = ahead ? 0 : nodes_with_preemption(a, *d);
    if (fewest)
        fix.text = mst_arena_printf(arena, "%s, or only %u if it may evict pods of lower priority",
                                    fix.text.p, fewest);
    return fix;
}
