/*
 * decisive.c - which of several true causes decides the wait of a job that lacks room.
 *
 * A cause decides if the job would fit well before its forecast start without it.
 */
#include "cluster/closing.h"
#include "remedy/remedy_internal.h"

enum { UNBLOCKS_MAX = 4 };

/* Returns the draft without the reservations of others, and with `all` without any nominee. */
static struct mst_draft without_nominees(struct mst_advisor *a, const struct mst_draft *base,
                                         bool all)
{
    const struct mst_cluster *c = a->cluster;
    mst_row_list held = mst_advisor_rows(a, c->nominated_pod_count);
    for (uint32_t row = 0; row < a->node_count; row++) {
        if (!c->nodes.nominated_count[row])
            continue;
        for (uint32_t pod = mst_cluster_nominated_first(c, row); pod != MST_ROW_NONE;
             pod = c->pods.v[pod].nominated_next)
            if (all || c->pods.v[pod].nominee == MST_NOMINEE_RESERVED)
                held.v[held.n++] = pod;
    }
    return mst_draft_with(base, (struct mst_edit){ MST_FIX_WAIT_RESTART, .pods = held });
}

/* Returns the cluster well before the job's start, had no waiting job got anything. */
static struct mst_draft before_start(struct mst_advisor *a, const struct mst_draft *base)
{
    const struct mst_wait_outlook *o = &a->catalog->outlook;
    struct mst_draft d = without_nominees(a, base, true);
    MST_ADD_EDIT(&d, MST_FIX_WAIT_JOBS, .pods = { o->leaving.v, o->leaving.n });
    return d;
}

/* The jobs that start earlier get the repaired nodes first. */
static bool repairs_help(struct mst_advisor *a, const struct mst_draft *base,
                         const struct mst_draft *repairs)
{
    if (!repairs->n || a->catalog->ahead.n > MST_AHEAD_MAX)
        return false;
    const struct mst_draft broken = before_start(a, base);
    struct mst_draft now = *base, later = broken;
    for (uint32_t i = 0; i < repairs->n; i++) {
        mst_draft_add(&now, repairs->v[i]);
        mst_draft_add(&later, repairs->v[i]);
    }
    a->behind = true;
    const bool help =
        mst_draft_fits(a, &now) || (mst_draft_fits(a, &later) && !mst_draft_fits(a, &broken));
    a->behind = false;
    return help;
}

static bool maintenance_decides(struct mst_advisor *a, const struct mst_draft *base,
                                const struct mst_shortfall *s)
{
    if (!memchr(s->blocks, MST_BLOCK_LEAVING, a->node_count))
        return false;
    const struct mst_draft later = before_start(a, base);
    const bool waits_for_turn = mst_draft_fits(a, &later);
    mst_draft_load(a, base);
    const struct mst_stay stay = mst_stay_set(a->cluster, (struct mst_stay){ 0 });
    const bool fits = mst_draft_fits(a, waits_for_turn ? base : &later);
    (void)mst_stay_set(a->cluster, stay);
    return fits;
}

static bool only_heals(const struct mst_draft *repairs)
{
    for (uint32_t i = 0; i < repairs->n; i++)
        if (repairs->v[i].kind != MST_FIX_UNCORDON && repairs->v[i].kind != MST_FIX_RECOVER)
            return false;
    return true;
}

static mst_row_list find_hung(struct mst_advisor *a, const struct mst_draft *base,
                              const struct mst_shortfall *s)
{
    const struct mst_cluster *c = a->cluster;
    if (!a->catalog->endings || !a->catalog->endings->any_stuck)
        return (mst_row_list){ 0 };
    mst_row_list hung = mst_advisor_rows(a, c->pods.n);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        if (mst_advisor_ending(a, pod).ending != MST_STAYS_TERMINATING)
            continue;
        const uint32_t row = mst_nodes_row(&c->nodes, c->pods.v[pod].node_name);
        if (row != MST_ROW_NONE && !s->blocks[row])
            hung.v[hung.n++] = pod;
    }
    struct mst_draft ended = { 0 };
    MST_ADD_EDIT(&ended, MST_FIX_FREE, .pods = hung);
    return hung.n && repairs_help(a, base, &ended) ? hung : (mst_row_list){ 0 };
}

static uint32_t find_unselecting(struct mst_advisor *a, const struct mst_draft *base,
                                 const struct mst_shortfall *s, struct mst_draft *out)
{
    if (!memchr(s->blocks, MST_BLOCK_SELECTOR, a->node_count))
        return 0;
    const uint32_t count = mst_remedy_unblock(a, base, s, out, UNBLOCKS_MAX);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; i++)
        if (out[i].n == base->n + 1 && out[i].v[base->n].kind == MST_FIX_DROP_SELECTOR)
            out[kept++] = out[i];
    return kept;
}

const char *mst_excluding_selector(struct mst_advisor *a, const struct mst_draft *base,
                                   const struct mst_shortfall *s)
{
    struct mst_draft unselecting[UNBLOCKS_MAX];
    if (!find_unselecting(a, base, s, unselecting))
        return NULL;
    return mst_edit_pair(a, &unselecting->v[base->n]);
}

struct mst_decisive mst_decisive_find(struct mst_advisor *a, const struct mst_draft *base,
                                      const struct mst_shortfall *s)
{
    struct mst_decisive out = { 0 };
    if (s->reserved) {
        const struct mst_draft unreserved = without_nominees(a, base, false);
        out.reservation = mst_draft_fits(a, &unreserved);
    }
    if (!a->catalog || !a->catalog->outlook.known)
        return out;
    const struct mst_wait_outlook *o = &a->catalog->outlook;
    struct mst_draft repairs = { 0 }, unselecting[UNBLOCKS_MAX];
    mst_remedy_repairs(a, s, &repairs);
    const struct mst_draft offered = { { mst_unoffered_device(a, s) }, 1 };
    const uint32_t count = o->starts ? find_unselecting(a, base, s, unselecting) : 0;
    if (o->order.label) {
        const struct mst_draft alone = before_start(a, base);
        out.order = out.reservation || mst_draft_fits(a, &alone);
    }
    for (uint32_t i = 0; i < count && !out.selector; i++)
        if (mst_draft_fits(a, &unselecting[i]))
            out.selector = mst_edit_pair(a, &unselecting[i].v[base->n]);
    out.pool = mst_forbidden_pool(a, base, s);
    if (o->starts) /* Otherwise mst_stuck_find names them. */
        out.hung = find_hung(a, base, s);
    if (offered.v->nodes.n && repairs_help(a, base, &offered))
        out.unoffered = offered.v[0];
    out.maintenance = maintenance_decides(a, base, s);
    out.faults = repairs_help(a, base, &repairs);
    if (out.faults && o->starts && only_heals(&repairs)) /* A job that starts later may get them. */
        out.faults = o->healing_helps(o->ctx);
    out.faults_are_harmless = o->starts && !out.faults;
    mst_draft_load(a, base);
    return out;
}
