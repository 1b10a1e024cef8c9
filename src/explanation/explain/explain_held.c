/*
 * explain_held.c - what keeps capacity from an entity without showing in any node's requests:
 * holdings, and markers against preemption.
 */
#include "base/sort.h"
#include "cluster/eligible.h"
#include "cluster/nominees.h"
#include "cluster/split.h"
#include "engine/adapt.h"
#include "engine/engine.h"
#include "explain/explain_internal.h"

/* Returns the job itself if it has none. */
static struct mst_ref pending_pod_of(const struct mst_cluster *c, struct mst_ref job)
{
    uint32_t pod = mst_ref_is_group(job) ? mst_tree_first_pod(c, job.row) : MST_ROW_NONE;
    while (pod != MST_ROW_NONE && c->pods.v[pod].assigned)
        pod = mst_tree_next_pod(c, job.row, pod);
    return pod == MST_ROW_NONE ? job : mst_pod_ref(pod);
}

static bool is_same(struct mst_ref a, struct mst_ref b)
{
    return a.kind == b.kind && a.row == b.row;
}

struct marked {
    const char *marker;
    bool honoured;
    struct mst_str pod;
};

static int compare_markers(const struct marked *x, const struct marked *y)
{
    return x->honoured != y->honoured ? y->honoured - x->honoured : strcmp(x->marker, y->marker);
}

static int by_marker_and_pod(const void *a, const void *b, void *ctx)
{
    const struct marked *x = a, *y = b;
    (void)ctx;
    return compare_markers(x, y) ? compare_markers(x, y) : mst_str_cmp(x->pod, y->pod);
}

struct mst_held_survey mst_held_survey_of(struct mst_engine *engine, struct mst_arena *arena)
{
    const struct mst_cluster *c = mst_engine_cluster(engine);
    const struct mst_adapters *adapters = mst_engine_adapters(engine);
    struct mst_held_survey s = { engine, .all = mst_holdings_unmeasured(engine, arena) };
    if (!adapters)
        return s;
    s.marked.v = MST_NEW_N(arena, uint32_t, c->pods.n);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (mst_adapters_protection(adapters, pod) && p->assigned &&
            (!p->deleting || mst_pod_preempted(p)))
            s.marked.v[s.marked.n++] = pod;
    }
    return s;
}

static void find_protections(const struct mst_held_survey *survey, struct mst_ref whole,
                             struct mst_arena *arena, struct mst_explanation *out)
{
    struct mst_engine *engine = survey->engine;
    const struct mst_cluster *c = mst_engine_cluster(engine);
    const struct mst_adapters *adapters = mst_engine_adapters(engine);
    const int32_t priority = mst_ref_meta(c, whole).priority;
    const bool needs_victims = out->queued && !out->feasible && priority <= MST_USER_PRIORITY_MAX;
    MST_VEC(struct marked) found = { 0 };
    MST_EACH_ITEM (pod, survey->marked) {
        const struct mst_pod_row *p = &c->pods.v[*pod];
        const char *marker = mst_adapters_protection(adapters, *pod);
        if (is_same(mst_whole_of(c, mst_pod_ref(*pod)), whole) ||
            (needs_victims && mst_may_evict_some(c, whole, p->priority)))
            mst_vec_push(&found, (struct marked){ marker, p->non_preemptible,
                                                  mst_engine_pod_key(engine, arena, *pod) });
    }
    mst_sort(found.v, found.n, sizeof(*found.v), by_marker_and_pod, NULL);
    struct mst_str *names = MST_NEW_N(arena, struct mst_str, found.n);
    out->protections.v =
        MST_NEW_N(arena, struct mst_protected_pods, MST_MIN(found.n, 2u * MST_ADAPTER_COUNT));
    for (uint32_t i = 0; i < found.n; i++) {
        if (!i || compare_markers(&found.v[i - 1], &found.v[i]))
            out->protections.v[out->protections.n++] = (struct mst_protected_pods){
                found.v[i].marker, found.v[i].honoured, { names + i, 0 }
            };
        names[i] = found.v[i].pod;
        out->protections.v[out->protections.n - 1].pods.n++;
    }
    mst_vec_done(&found);
}

/* Restarts, moves and placeholders are rare, and their lines say what no other line does. */
static bool is_routine(const struct mst_holding *h, struct mst_ref whole)
{
    return !is_same(h->holder, whole) &&
           (h->kind == MST_HOLDING_RESERVATION || h->kind == MST_HOLDING_NOMINATION);
}

static uint32_t count_other_holders(const struct mst_explanation *e, struct mst_ref whole)
{
    MST_AUTO(mst_map) jobs = { 0 };
    MST_AUTO(mst_buf) key = { 0 };
    MST_EACH_ITEM (r, e->reservations)
        if (!r->own)
            mst_map_set(&jobs, r->group, 0);
    MST_EACH_ITEM (h, e->held) {
        if (!is_routine(h, whole))
            continue;
        key.n = 0;
        mst_buf_str(&key, h->ns);
        mst_buf_char(&key, '/');
        mst_buf_str(&key, h->name);
        mst_map_set(&jobs, mst_buf_span(&key), 0);
    }
    return mst_map_count(&jobs);
}

static void shorten(struct mst_explanation *e, struct mst_ref whole)
{
    enum { LISTED_MAX = 2 };
    const uint32_t others = count_other_holders(e, whole);
    if (others <= LISTED_MAX)
        return;
    const mst_reservation_views reservations = e->reservations;
    const mst_holdings held = e->held;
    e->unlisted_holders = others;
    e->reservations.n = e->held.n = 0;
    MST_EACH_ITEM (r, reservations)
        if (r->own)
            e->reservations.v[e->reservations.n++] = *r;
    MST_EACH_ITEM (h, held)
        if (!is_routine(h, whole))
            e->held.v[e->held.n++] = *h;
}

mst_holdings mst_holdings_shown(const struct mst_cluster *c, mst_holdings held)
{
    MST_EACH_ITEM (h, held)
        h->holder.kind = mst_shown_kind(c, h->holder);
    return held;
}

void mst_explain_held(const struct mst_held_survey *survey, struct mst_ref entity,
                      mst_held_detail detail, struct mst_arena *arena, struct mst_explanation *out)
{
    mst_assert(detail != MST_HELD_NONE);
    struct mst_engine *engine = survey->engine;
    const struct mst_cluster *c = mst_engine_cluster(engine);
    const struct mst_ref whole = mst_whole_of(c, entity);
    const struct mst_ref waiter = pending_pod_of(c, whole);
    out->held.v = MST_NEW_N(arena, struct mst_holding, survey->all.n);
    MST_EACH_ITEM (h, survey->all) {
        bool usable = h->kind != MST_HOLDING_RESERVATION;
        for (uint32_t k = 0; !usable && out->queued && k < h->pods; k++)
            usable = mst_job_may_use(c, whole, h->places[k].row);
        const bool in_the_way =
            out->queued && usable &&
            (h->kind == MST_HOLDING_PLACEHOLDERS || mst_nominee_blocks(c, h->nominee, waiter));
        if (is_same(h->holder, whole) || in_the_way)
            out->held.v[out->held.n++] = *h;
    }
    if (detail == MST_HELD_BRIEF)
        shorten(out, whole);
    out->held = mst_holdings_shown(c, mst_holdings_measure(engine, out->held, arena));
    find_protections(survey, whole, arena, out);
}
