/*
 * rescue.c - see rescue.h.
 */
#include "health/rescue.h"

#include "base/sort.h"
#include "cluster/members.h"
#include "cluster/tree.h"
#include "cycle/pool_passes.h"
#include "cycle/preview.h"
#include "health/health.h"
#include "health/release.h"
#include "queue/queue_backlog.h"
#include "share/report.h"

#define VALID_NS (5 * MST_NS_PER_S)
#define AHEAD_NS (600 * MST_NS_PER_S)    /* Later releases and deletions do not count. */
#define WAIT_MAX_NS (900 * MST_NS_PER_S) /* No release is put off for longer. */
enum { OVERDUE_S = 60 }; /* A pod that stays so long after its grace period may be stuck. */

static bool is_leaving(const struct mst_pod_row *p, int64_t now_ns)
{
    return p->deleting ? p->runtime.deleted_s <= (now_ns + AHEAD_NS) / MST_NS_PER_S &&
                             p->runtime.deleted_s > now_ns / MST_NS_PER_S - OVERDUE_S
                       : p->evictions > 0;
}

/* `ctx` says by root which gangs count as absent. */
static void vacate_gone(struct mst_engine *engine, const void *ctx)
{
    struct mst_cluster *c = &engine->cluster;
    const bool *gone = ctx;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || !p->assigned || p->node == MST_ROW_NONE)
            continue;
        const uint32_t owner = mst_pod_root(c, pod);
        if (is_leaving(p, engine->now_ns) || (owner != MST_ROW_NONE && gone[owner]))
            mst_cluster_unplace(c, pod);
    }
}

static bool fits_in_pool(struct mst_engine *engine, uint32_t root, mst_vacate *vacate,
                         const void *ctx)
{
    struct mst_cluster *c = &engine->cluster;
    MST_AUTO(mst_effects) calls = { 0 };
    struct mst_preview preview;
    const struct mst_scope scope = { .required_only = true };
    bool fits = false;
    mst_preview_begin(&preview, engine, mst_group_ref(c, root));
    mst_preview_rewind(&preview);
    struct mst_group_try t = mst_group_try_of(engine, &preview.popped);
    bool valid = preview.ready && !mst_group_refusal(engine, &t).p;
    for (uint32_t i = 0; i < t.member_count; i++) /* Room does not help a refused binding. */
        valid &= !mst_str_is(c->pods.v[t.members[i].pod].scheduled.reason, "SchedulerError");
    if (valid) {
        const uint32_t savepoint = mst_txn_begin(c);
        vacate(engine, ctx);
        mst_place(&preview.placer, &t, scope);
        fits = t.code == MST_SUCCESS;
        mst_placer_rollback(&preview.placer, scope, savepoint);
    }
    (void)mst_preview_end(&preview, &calls);
    return fits;
}

bool mst_replacements_fit(struct mst_engine *engine, uint32_t root, mst_vacate *vacate,
                          const void *ctx)
{
    if (!mst_queue_group(engine->queue, root).queued)
        return false;
    const struct mst_ref entity = mst_group_ref(&engine->cluster, root);
    struct mst_asks *asks = engine->evals.asks;
    engine->evals.asks = NULL; /* An extender would answer for the cluster as it is. */
    const struct mst_pool_list pools = mst_open_pools(engine, entity);
    bool fits = false;
    for (uint32_t i = 0; i < pools.n && !fits; i++) {
        mst_pool_choose(engine, entity, pools.v[i]);
        fits = !mst_share_stops(engine, entity) && fits_in_pool(engine, root, vacate, ctx);
    }
    mst_pool_choose(engine, entity, MST_POOL_ANY);
    engine->evals.asks = asks;
    return fits;
}

struct mst_broken_gang mst_broken_gang_of(const struct mst_cluster *c, uint32_t root,
                                          int64_t due_ns)
{
    return (struct mst_broken_gang){ .root = root,
                                     .live = mst_members_live(c, root, NULL),
                                     .priority = c->pods.v[mst_tree_first_pod(c, root)].priority,
                                     .due_ns = due_ns };
}

static int costliest_first(const void *a, const void *b, void *ctx)
{
    const struct mst_broken_gang *x = a, *y = b;
    const struct mst_cluster *c = ctx;
    const struct mst_group_row *g = &c->groups.v[x->root], *h = &c->groups.v[y->root];
    if (x->priority != y->priority)
        return x->priority > y->priority ? -1 : 1;
    if (x->live != y->live)
        return x->live > y->live ? -1 : 1;
    if (x->due_ns != y->due_ns)
        return x->due_ns > y->due_ns ? -1 : 1;
    if (g->created.unix_s != h->created.unix_s)
        return g->created.unix_s < h->created.unix_s ? -1 : 1;
    return g->ns == h->ns ? mst_str_cmp(g->name, h->name)
                          : mst_str_cmp(mst_sym_str(c->syms, g->ns), mst_sym_str(c->syms, h->ns));
}

void mst_broken_gangs_sort(const struct mst_cluster *c, struct mst_broken_gang *gangs, uint32_t n)
{
    mst_sort(gangs, n, sizeof(*gangs), costliest_first, (void *)c);
}

static void list_gangs(struct mst_engine *engine, struct mst_rescues *out)
{
    const struct mst_cluster *c = &engine->cluster;
    out->gangs.n = 0;
    for (uint32_t root = 0; root < c->groups.n; root++) {
        const int64_t due_ns = mst_health_release_time(engine, root);
        if (due_ns > engine->now_ns + AHEAD_NS || c->groups.v[root].tree.root != root ||
            mst_release_obstacle(engine, mst_group_ref(c, root)).p)
            continue;
        mst_vec_push(&out->gangs, mst_broken_gang_of(c, root, due_ns));
    }
    mst_broken_gangs_sort(c, out->gangs.v, out->gangs.n);
}

/* A gang that is rescued keeps its nodes, so the cheaper ones cannot count on them. */
static void judge(struct mst_engine *engine, struct mst_rescues *r)
{
    bool *gone = mst_calloc(engine->cluster.groups.n, sizeof(*gone));
    list_gangs(engine, r);
    for (uint32_t i = 0; i < r->gangs.n; i++)
        gone[r->gangs.v[i].root] = true;
    for (struct mst_broken_gang *g = r->gangs.v; g < r->gangs.v + r->gangs.n; g++) {
        if (engine->now_ns >= g->due_ns + WAIT_MAX_NS)
            continue;
        gone[g->root] = false;
        g->rescued = mst_replacements_fit(engine, g->root, vacate_gone, gone);
        gone[g->root] = !g->rescued;
    }
    r->valid_until_ns = engine->now_ns + VALID_NS;
    mst_free(gone);
}

static const struct mst_broken_gang *find(const struct mst_rescues *r, uint32_t root)
{
    for (uint32_t i = 0; i < r->gangs.n; i++)
        if (r->gangs.v[i].root == root)
            return &r->gangs.v[i];
    return NULL;
}

bool mst_rescue_is_near(struct mst_engine *engine, uint32_t root)
{
    struct mst_rescues *r = &engine->health->rescues;
    if (engine->now_ns >= r->valid_until_ns || !find(r, root))
        judge(engine, r);
    const struct mst_broken_gang *gang = find(r, root);
    mst_assert(gang);
    return gang->rescued;
}
