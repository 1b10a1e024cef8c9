/*
 * decisive.c - which of several true causes decides the wait of a job that lacks room.
 *
 * A cause decides if the job would fit well before its forecast start without it. Beyond the end of
 * the forecast, that takes a fit at present, or a job that no wait would help.
 *
 * For a job that the forecast has not reached, the line decides if the job would fit by four fifths
 * of the forecast without it. The cause ends in "then unknown" if it would not, if no rule clearly
 * weighs most, or if at most 32 jobs have gone first and over a fifth of the nodes on which pods
 * have ended are faulty.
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

/* The trials for one failure. */
struct inquiry {
    struct mst_advisor *a;
    const struct mst_draft *base;
    const struct mst_shortfall *s;
    mst_fate fate;          /* the forecast's, or MST_FATE_NEVER if a trial shows that */
    struct mst_draft later; /* well before the start, had no waiting job got anything */
    bool waits_for_turn;    /* The job fits `later`; false if no cause asks. */
};

static struct mst_draft after_ends(struct mst_advisor *a, const struct mst_draft *base,
                                   mst_row_list ended)
{
    struct mst_draft d = without_nominees(a, base, true);
    MST_ADD_EDIT(&d, MST_FIX_WAIT_JOBS, .pods = ended);
    return d;
}

static struct mst_draft after_any_wait(struct mst_advisor *a, const struct mst_draft *base)
{
    mst_row_list ending = mst_advisor_rows(a, a->cluster->pods.n);
    mst_draft_load(a, base);
    for (uint32_t pod = 0; pod < a->cluster->pods.n; pod++) {
        const struct mst_pod_ending e = mst_advisor_ending(a, pod);
        const bool is_task = e.ending == MST_ENDS && e.ends_alone; /* even of the subject's job */
        if (mst_advisor_may_await(a, pod) ||
            (is_task && mst_pod_is_placed(&a->cluster->pods.v[pod])))
            ending.v[ending.n++] = pod;
    }
    return after_ends(a, base, ending);
}

static struct inquiry inquiry_of(struct mst_advisor *a, const struct mst_draft *base,
                                 const struct mst_shortfall *s)
{
    const struct mst_wait_outlook *o = &a->catalog->outlook;
    struct inquiry x = { a, base, s, o->fate,
                         .later =
                             after_ends(a, base, (mst_row_list){ o->leaving.v, o->leaving.n }) };
    const bool has_leaving_nodes = memchr(s->blocks, MST_BLOCK_LEAVING, a->node_count);
    if (o->order.label || has_leaving_nodes || o->fate == MST_FATE_UNREACHED)
        x.waits_for_turn = mst_draft_fits(a, &x.later);
    if (o->fate != MST_FATE_UNREACHED || x.waits_for_turn)
        return x;
    const struct mst_draft last = after_any_wait(a, base);
    if (!mst_draft_fits(a, &last)) { /* A whole forecast would have found no start either. */
        x.fate = MST_FATE_NEVER;
        x.later = last;
    }
    return x;
}

static struct mst_draft with_repairs(struct mst_draft d, const struct mst_draft *repairs)
{
    for (uint32_t i = 0; i < repairs->n; i++)
        mst_draft_add(&d, repairs->v[i]);
    return d;
}

static bool fits_only_with(struct mst_advisor *a, const struct mst_draft *broken,
                           const struct mst_draft *repairs)
{
    const struct mst_draft repaired = with_repairs(*broken, repairs);
    return mst_draft_fits(a, &repaired) && !mst_draft_fits(a, broken);
}

/* The jobs that start earlier get the repaired nodes first. */
static bool repairs_bring_closer(const struct inquiry *x, const struct mst_draft *repairs)
{
    struct mst_advisor *a = x->a;
    if (a->catalog->ahead.n > MST_AHEAD_MAX)
        return false;
    const struct mst_draft now = with_repairs(*x->base, repairs);
    a->behind = true;
    /* Without the repairs, an unreached job may start a moment after the forecast's end. */
    const bool help = mst_draft_fits(a, &now) ||
                      (x->fate != MST_FATE_UNREACHED && fits_only_with(a, &x->later, repairs));
    a->behind = false;
    return help;
}

static bool repairs_help(const struct inquiry *x, const struct mst_draft *repairs)
{
    if (!repairs->n)
        return false;
    if (repairs_bring_closer(x, repairs))
        return true;
    if (x->fate != MST_FATE_NEVER)
        return false;
    const struct mst_draft last = after_any_wait(x->a, x->base); /* The jobs ahead end too. */
    return fits_only_with(x->a, &last, repairs);
}

static bool maintenance_decides(const struct inquiry *x)
{
    struct mst_advisor *a = x->a;
    if (!memchr(x->s->blocks, MST_BLOCK_LEAVING, a->node_count))
        return false;
    const bool must_fit_now = x->waits_for_turn || x->fate == MST_FATE_UNREACHED;
    mst_draft_load(a, x->base);
    const struct mst_stay stay = mst_stay_set(a->cluster, (struct mst_stay){ 0 });
    const bool fits = mst_draft_fits(a, must_fit_now ? x->base : &x->later);
    (void)mst_stay_set(a->cluster, stay);
    return fits;
}

/*
 * Returns whether the repaired nodes are too few to shorten the line by a fifth. The measure is the
 * nodes on which the line has got room before the forecast stopped.
 */
static bool repairs_are_slight(const struct inquiry *x, const struct mst_draft *repairs)
{
    struct mst_advisor *a = x->a;
    if (a->catalog->outlook.jobs_ahead > MST_AHEAD_MAX) /* A whole forecast would not ask either. */
        return true;
    bool *seen = MST_NEW_N(&a->arena, bool, a->node_count);
    uint32_t repaired = 0, freed = 0;
    for (uint32_t i = 0; i < repairs->n; i++)
        repaired += repairs->v[i].nodes.n;
    MST_EACH_ITEM (pod, a->catalog->outlook.leaving) {
        const uint32_t row = mst_nodes_row(a->nodes, a->cluster->pods.v[*pod].node_name);
        if (row >= a->node_count || x->s->blocks[row] || seen[row])
            continue;
        seen[row] = true;
        freed++;
    }
    return 5 * repaired <= freed;
}

static bool only_heals(const struct mst_draft *repairs)
{
    for (uint32_t i = 0; i < repairs->n; i++)
        if (repairs->v[i].kind != MST_FIX_UNCORDON && repairs->v[i].kind != MST_FIX_RECOVER)
            return false;
    return true;
}

static mst_row_list find_hung(const struct inquiry *x)
{
    struct mst_advisor *a = x->a;
    const struct mst_cluster *c = a->cluster;
    if (!a->catalog->endings || !a->catalog->endings->any_stuck)
        return (mst_row_list){ 0 };
    mst_row_list hung = mst_advisor_rows(a, c->pods.n);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        if (mst_advisor_ending(a, pod).ending != MST_STAYS_TERMINATING)
            continue;
        const uint32_t row = mst_nodes_row(&c->nodes, c->pods.v[pod].node_name);
        if (row != MST_ROW_NONE && !x->s->blocks[row])
            hung.v[hung.n++] = pod;
    }
    struct mst_draft ended = { 0 };
    MST_ADD_EDIT(&ended, MST_FIX_FREE, .pods = hung);
    return hung.n && repairs_help(x, &ended) ? hung : (mst_row_list){ 0 };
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

/* A job that starts later may get healed nodes, which only a second forecast shows. */
static mst_helps judge_faults(const struct inquiry *x, const struct mst_draft *repairs)
{
    const struct mst_wait_outlook *o = &x->a->catalog->outlook;
    if (!repairs_help(x, repairs)) {
        const bool is_open = x->fate == MST_FATE_UNREACHED && !repairs_are_slight(x, repairs);
        return is_open ? MST_HELPS_UNKNOWN : MST_HELPS_NOT;
    }
    return x->fate == MST_FATE_TIMED && only_heals(repairs) ? o->healing_helps(o->ctx) : MST_HELPS;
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
    const uint32_t count =
        o->fate != MST_FATE_NEVER ? find_unselecting(a, base, s, unselecting) : 0;
    const struct inquiry x = inquiry_of(a, base, s);
    out.pool = mst_forbidden_pool(a, base, s);
    if (x.fate != MST_FATE_NEVER) { /* Otherwise mst_excess_find or mst_stuck_find has the cause. */
        out.order = o->order.label && (out.reservation || x.waits_for_turn);
        out.policy = o->policy.label;
        for (uint32_t i = 0; i < count && !out.selector; i++)
            if (mst_draft_fits(a, &unselecting[i]))
                out.selector = mst_edit_pair(a, &unselecting[i].v[base->n]);
        out.hung = find_hung(&x);
    }
    if (offered.v->nodes.n && repairs_help(&x, &offered))
        out.unoffered = offered.v[0];
    out.maintenance = maintenance_decides(&x);
    const mst_helps repair = judge_faults(&x, &repairs);
    out.faults = repair == MST_HELPS;
    out.faults_are_harmless = x.fate != MST_FATE_NEVER && !out.faults;
    const bool order_is_open = o->order_is_open || (o->order.label && !out.order);
    out.is_open = repair == MST_HELPS_UNKNOWN || (x.fate == MST_FATE_UNREACHED && order_is_open);
    mst_draft_load(a, base);
    return out;
}
