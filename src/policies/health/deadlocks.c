/*
 * deadlocks.c - see deadlocks.h.
 */
#include "health/deadlocks.h"

#include "api/tracking.h"
#include "cluster/aside.h"
#include "cluster/returning.h"
#include "health/health_internal.h"
#include "health/release.h"
#include "rules/rules.h"

#define YIELD_AFTER_NS (1800 * MST_NS_PER_S)
/* A gang takes part from so long before that, since gangs seldom break at the same moment. */
#define AHEAD_NS (600 * MST_NS_PER_S)
#define PAUSE_NS (60 * MST_NS_PER_S)
/* A few things change by time alone, such as whether a job would end before its node closes. */
#define IDLE_NS (3600 * MST_NS_PER_S)
/* The ends of the jobs on so many nodes are tried first, because those mostly suffice. */
enum { FIRST_NODES = 64, MORE_NODES_FACTOR = 8 };

struct review {
    MST_VEC(struct mst_broken_gang) gangs; /* The costliest comes first. */
    bool *stays;                           /* by root: Broken, and no release of its own is ahead */
    MST_VEC(uint32_t) stranded;            /* the indexes of gangs that no job's end can repair */
};

static void review_done(struct review *r)
{
    mst_vec_done(&r->gangs);
    mst_vec_done(&r->stranded);
    mst_free(r->stays);
}

/* ---- trials ---- */

static bool terminates(const struct mst_pod_row *p)
{
    return (p->deleting || p->evictions) && !p->overdue;
}

struct ending {
    const bool *stays;
    uint32_t root;  /* on trial */
    uint32_t nodes; /* Only the rows below are vacated. */
};

/* A broken gang makes no progress, and a service never ends. */
static bool may_end(const struct mst_cluster *c, uint32_t pod, const struct ending *e)
{
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (p->deleting || p->evictions)
        return terminates(p);
    const uint32_t owner = mst_pod_root(c, pod);
    return !p->runtime.service && (owner == MST_ROW_NONE || (owner != e->root && !e->stays[owner]));
}

/* A job for which capacity is held will start and end too, or else lose that capacity. */
static void vacate_ending(struct mst_engine *engine, const void *ctx)
{
    struct mst_cluster *c = &engine->cluster;
    const struct ending *e = ctx;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (p->live && p->node < e->nodes && may_end(c, pod, e))
            mst_cluster_unplace(c, pod);
        if (p->live && p->nominated != MST_SYM_NONE && mst_pod_root(c, pod) != e->root)
            mst_cluster_nominate(c, pod, MST_SYM_NONE);
    }
}

static void vacate_terminating(struct mst_engine *engine, const void *ctx)
{
    struct mst_cluster *c = &engine->cluster;
    (void)ctx;
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        if (c->pods.v[pod].live && c->pods.v[pod].node != MST_ROW_NONE &&
            terminates(&c->pods.v[pod]))
            mst_cluster_unplace(c, pod);
}

/* `ctx` is the gang's root. */
static void vacate_gang(struct mst_engine *engine, const void *ctx)
{
    struct mst_cluster *c = &engine->cluster;
    const uint32_t root = *(const uint32_t *)ctx;
    MST_EACH_TREE_POD (pod, c, root)
        if (c->pods.v[pod].node != MST_ROW_NONE && !c->pods.v[pod].overdue)
            mst_cluster_unplace(c, pod);
}

static bool an_end_repairs(struct mst_engine *engine, const struct review *r, uint32_t root)
{
    struct ending e = { .stays = r->stays, .root = root, .nodes = FIRST_NODES };
    for (; !mst_replacements_fit(engine, root, vacate_ending, &e); e.nodes *= MORE_NODES_FACTOR)
        if (e.nodes >= engine->cluster.nodes.count)
            return false;
    return true;
}

/* ---- one review ---- */

static void want_review_at(struct mst_deadlocks *d, int64_t at_ns)
{
    d->due_ns = d->due_ns ? MST_MIN(d->due_ns, at_ns) : at_ns;
}

/* Returns whether any of the gangs could yield to another. */
static bool list_gangs(const struct mst_engine *engine, struct review *r)
{
    const struct mst_cluster *c = &engine->cluster;
    r->stays = mst_calloc(c->groups.n, sizeof(*r->stays));
    for (uint32_t root = 0; root < c->groups.n; root++) {
        if (!mst_health_awaits_repair(engine, root))
            continue;
        const struct mst_gang_health *h = &engine->health->gangs.v[root];
        const int64_t due_ns = h->since.unix_s * MST_NS_PER_S + YIELD_AFTER_NS;
        r->stays[root] = h->blocked || mst_health_release_time(engine, root) == INT64_MAX;
        mst_vec_push(&r->gangs, mst_broken_gang_of(c, root, due_ns));
    }
    mst_broken_gangs_sort(c, r->gangs.v, r->gangs.n);
    for (uint32_t i = 1; i < r->gangs.n; i++)
        if (mst_health_may_yield(engine, r->gangs.v[i].root))
            return true;
    return false;
}

static void keep_those_that_take_part(struct mst_engine *engine, struct review *r)
{
    const struct mst_cluster *c = &engine->cluster;
    uint32_t kept = 0;
    MST_EACH_ITEM (g, r->gangs) {
        const int64_t back_ns = mst_aside_until(c, mst_group_ref(c, g->root));
        const int64_t from_ns = MST_MAX(g->due_ns - AHEAD_NS, back_ns);
        if (from_ns <= engine->now_ns)
            r->gangs.v[kept++] = *g;
        else if (from_ns != INT64_MAX)
            want_review_at(&engine->health->deadlocks, from_ns);
    }
    r->gangs.n = kept;
}

static bool is_expendable(struct mst_engine *engine, uint32_t root)
{
    const struct mst_cluster *c = &engine->cluster;
    MST_EACH_TREE_POD (pod, c, root)
        if (mst_member_is_live(c, pod) && !c->pods.v[pod].placeholder && !mst_pod_returns(c, pod))
            return false;
    return mst_health_may_yield(engine, root) &&
           !mst_release_obstacle(engine, mst_group_ref(c, root)).p;
}

/* The room of the last release may yet repair more than one gang. */
static bool last_release_goes_on(const struct mst_cluster *c)
{
    MST_EACH_ITEM (p, c->pods)
        if (p->live && p->deleting && !p->overdue &&
            mst_str_is(p->disruption.reason, MST_REASON_YIELDED))
            return true;
    return false;
}

static bool repairs_costlier(struct mst_engine *engine, const struct review *r, uint32_t index)
{
    MST_EACH_ITEM (i, r->stranded) {
        if (*i >= index)
            break;
        mst_focus_on(engine, mst_group_ref(&engine->cluster, r->gangs.v[*i].root));
        if (mst_replacements_fit(engine, r->gangs.v[*i].root, vacate_gang, &r->gangs.v[index].root))
            return true;
    }
    return false;
}

/* Returns the cheapest gang whose release would help, or NULL. */
static const struct mst_broken_gang *choose(struct mst_engine *engine, struct review *r)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t i = 0; i + 1 < r->gangs.n; i++) {
        mst_focus_on(engine, mst_group_ref(c, r->gangs.v[i].root));
        if (!an_end_repairs(engine, r, r->gangs.v[i].root))
            mst_vec_push(&r->stranded, i);
    }
    if (!r->stranded.n || last_release_goes_on(c))
        return NULL;
    for (uint32_t i = r->gangs.n - 1; i > r->stranded.v[0]; i--) {
        const uint32_t root = r->gangs.v[i].root;
        if (!is_expendable(engine, root) || !repairs_costlier(engine, r, i))
            continue;
        mst_focus_on(engine, mst_group_ref(c, root));
        /* A gang that is about to run again keeps its work, and its end will repair the other. */
        if (!mst_replacements_fit(engine, root, vacate_terminating, NULL))
            return &r->gangs.v[i];
    }
    return NULL;
}

static void review(struct mst_engine *engine, struct mst_deadlocks *d)
{
    MST_AUTO(review) r = { 0 };
    d->due_ns = 0;
    d->watched = list_gangs(engine, &r);
    if (!d->watched)
        return;
    d->earliest_ns = engine->now_ns + PAUSE_NS;
    if (!knows_successes(engine)) {
        d->due_ns = d->earliest_ns;
        return;
    }
    keep_those_that_take_part(engine, &r);
    const struct mst_broken_gang *gang = choose(engine, &r);
    if (!gang)
        return;
    const struct mst_cluster *c = &engine->cluster;
    if (gang->due_ns > engine->now_ns) {
        want_review_at(d, gang->due_ns);
    } else if (mst_rule_acts(c->rules, MST_RULE_broken_gang_yields,
                             mst_tree_first_pod(c, gang->root))) {
        mst_health_yield(engine, gang->root);
        d->due_ns = d->earliest_ns; /* By then, its pods show that they terminate. */
    }
}

/* ---- when to review ---- */

static uint64_t stamp_of(const struct mst_engine *engine)
{
    return engine->object_events << 20 ^ engine->cluster.overdue.n;
}

int64_t mst_deadlocks_deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const struct mst_deadlocks *d = &engine->health->deadlocks;
    if (!d->watched)
        return INT64_MAX;
    const int64_t at_ns = d->earliest_ns + (d->stamp == stamp_of(engine) ? IDLE_NS : 0);
    return MST_MAX(d->due_ns ? MST_MIN(d->due_ns, at_ns) : at_ns, now_ns);
}

bool mst_deadlocks_may_release(const struct mst_engine *engine)
{
    const struct mst_deadlocks *d = &engine->health->deadlocks;
    return d->watched && (d->due_ns || d->stamp != stamp_of(engine));
}

void mst_deadlocks_poll(struct mst_engine *engine)
{
    struct mst_deadlocks *d = &engine->health->deadlocks;
    if (engine->now_ns < mst_deadlocks_deadline(engine, engine->now_ns))
        return;
    d->stamp = stamp_of(engine);
    review(engine, d);
    mst_arena_reset(&engine->arena);
    mst_assert(mst_deadlocks_deadline(engine, engine->now_ns) > engine->now_ns);
}
