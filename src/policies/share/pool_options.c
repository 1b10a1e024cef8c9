/*
 * pool_options.c - the pools in which a pending job can be tried, and their order.
 *
 * A job without a pooled resource is tried in the first pool, then in the first two, and so on. The
 * pods of a job that is no gang spill into the next pool. A gang's late member joins the members
 * with the same requests, and one whose selectors exclude the gang's pool takes the best that they
 * allow. A job waits if it selects only pools that its queue lacks. Autoscalers do not see a job
 * that limits stop in every pool with nodes, even if it could use an empty pool.
 */
#include "base/sort.h"
#include "cluster/nominees.h"
#include "share/holds.h"
#include "share/share_internal.h"

uint64_t mst_pools_of_pod(const struct mst_share *s, uint32_t pod, bool in_trial)
{
    const struct mst_cluster *c = &s->engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const mst_charge_state state = mst_charge_state_of(s, pod);
    if (p->node != MST_ROW_NONE || !mst_charge_is_pending(state))
        return mst_pool_of_node(s, p->node);
    if (state == MST_CHARGE_NOMINATED && !in_trial) {
        /* A hold keeps its pool without a node, unless the replacement preempts in another. */
        const bool keeps_pool = p->inherits && p->status_nominated == MST_SYM_NONE;
        const struct mst_pod_row *held = keeps_pool ? &c->pods.v[mst_pod_stand_in(c, pod)] : p;
        return mst_pod_stands_in(held)
                   ? mst_pool_named(s, held->pool)
                   : mst_pool_of_node(s, mst_nodes_row(&c->nodes, p->nominated));
    }
    return pod < s->pods.n ? s->pods.v[pod].pools.view : 0;
}

static bool is_pending(const struct mst_share *s, uint32_t pod)
{
    return mst_charge_is_pending(mst_ledger_charge(&s->ledger, pod).state);
}

struct survey {
    struct mst_share *s;
    const struct mst_team *team;
    uint64_t allowed;              /* The queue may use these. */
    struct mst_map pins;           /* It maps a role to the pools of its running members. */
    uint64_t any, fixed, flexible; /* The last two are of pooled members with one, or more. */
    uint64_t nominated, running;   /* Pooled members are in these. */
    int64_t liking[MST_POOLS_MAX];
    bool pooled;
    int64_t members, excluded;
};

/* Running pods have no class, so members are alike if their group and their requests are. */
static uint64_t role_of(const struct mst_pod_row *p)
{
    return (uint64_t)p->group << 32 | p->usage;
}

static uint64_t pins_of(const struct survey *v, uint64_t role)
{
    uint64_t pools = 0;
    (void)mst_map_get(&v->pins, MST_KEY(role), &pools);
    return pools;
}

static bool is_pooled(const struct mst_ledger *l, uint32_t pod)
{
    for (uint32_t r = 0; r < l->counters.n; r++)
        if (l->counters.v[r].pool && mst_ledger_amounts(l, pod)[l->counters.v[r].total])
            return true;
    return false;
}

uint64_t mst_pools_of_stand_in(const struct mst_share *s, uint32_t stand_in)
{
    const uint32_t pod = mst_charged_for(&s->engine->cluster, stand_in);
    const uint32_t leaf = mst_ledger_charge(&s->ledger, pod).leaf;
    if (leaf == MST_TEAM_NONE)
        return UINT64_MAX;
    const uint64_t own = mst_pool_named(s, s->engine->cluster.pods.v[stand_in].pool);
    return mst_pools_of_team(s, leaf) & (is_pooled(&s->ledger, pod) ? own : UINT64_MAX);
}

/* The pods of a group that is no gang do not work together, and pin nothing. */
static void find_pins(struct survey *v, uint32_t slot)
{
    const struct mst_cluster *c = &v->s->engine->cluster;
    MST_EACH_JOB_POD (pod, v->s, slot) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        const uint64_t role = role_of(p);
        if (v->s->ledger.charges.v[pod].state != MST_CHARGE_RUNNING ||
            c->groups.v[p->group].policy != MST_POLICY_GANG || !is_pooled(&v->s->ledger, pod))
            continue;
        v->running |= mst_pool_of_node(v->s, p->node);
        mst_map_set(&v->pins, MST_KEY(role), pins_of(v, role) | mst_pool_of_node(v->s, p->node));
    }
}

static uint64_t narrowed(uint64_t pools, uint64_t better)
{
    return pools & better ? pools & better : pools;
}

static void add_member(struct survey *v, uint32_t pod)
{
    struct mst_share *s = v->s;
    const struct mst_cluster *c = &s->engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const struct mst_reach *reach = mst_reach_of(s, pod);
    struct mst_pod_pools *own = &s->pods.v[pod].pools;
    *own = (struct mst_pod_pools){ .possible = reach->selected & v->allowed };
    for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
        const struct mst_team_counter *counter = &s->ledger.counters.v[r];
        if (!counter->pool || !mst_ledger_amounts(&s->ledger, pod)[counter->total])
            continue;
        own->pooled = true;
        own->possible = narrowed(narrowed(own->possible, pins_of(v, role_of(p))),
                                 s->pools.offering[counter->total]);
    }
    own->possible = narrowed(own->possible, reach->tolerated);
    v->any |= own->possible;
    v->pooled |= own->pooled;
    const bool flexible = own->possible & (own->possible - 1);
    if (own->pooled)
        *(flexible ? &v->flexible : &v->fixed) |= own->possible;
    if (s->ledger.charges.v[pod].state == MST_CHARGE_NOMINATED && own->pooled && flexible)
        v->nominated |= mst_pools_of_pod(s, pod, false);
    for (uint32_t pool = 0; pool < MST_POOLS_MAX; pool++)
        v->liking[pool] += reach->liking[pool];
    /* An autoscaler has to see a pod that may suit a pool without nodes. */
    const bool certain = reach->by_name || (reach->selected && !(v->allowed & ~s->pools.present));
    v->members++;
    v->excluded += !own->possible && v->team->lists_pools && certain;
}

static int best_first(const void *a, const void *b, void *ctx)
{
    const struct survey *v = ctx;
    const uint8_t x = *(const uint8_t *)a, y = *(const uint8_t *)b;
    const mst_sym *names = v->s->pools.names.v;
    if ((v->nominated >> x ^ v->nominated >> y) & 1)
        return v->nominated >> x & 1 ? -1 : 1;
    if (v->liking[x] != v->liking[y])
        return v->liking[x] > v->liking[y] ? -1 : 1;
    if ((v->running >> x ^ v->running >> y) & 1)
        return v->running >> x & 1 ? -1 : 1;
    if (v->team->lists_pools)
        return (int)mst_pool_position(v->team->pools, names[x]) -
               (int)mst_pool_position(v->team->pools, names[y]);
    return mst_sym_compare(&names[x], &names[y], v->s->engine->syms);
}

static uint64_t first_of(const struct mst_pool_list *order, uint64_t pools)
{
    for (uint32_t i = 0; i < order->n; i++)
        if (pools >> order->v[i] & 1)
            return MST_POOL_BIT(order->v[i]);
    return 0;
}

static bool is_excluded(const struct survey *v, uint32_t slot)
{
    const struct mst_group_row *g = slot & 1 ? &v->s->engine->cluster.groups.v[slot / 2] : NULL;
    const int64_t needed = g && !g->composite ? g->min_count - g->scheduled_count : 1;
    return v->excluded && v->members - v->excluded < MST_MAX(needed, (int64_t)1);
}

void mst_options_find(struct mst_share *s, uint32_t slot, struct mst_share_job *job)
{
    struct survey v = { .s = s,
                        .team = &s->ledger.tree->teams.v[job->leaf],
                        .allowed = mst_pools_of_team(s, job->leaf) };
    find_pins(&v, slot);
    MST_EACH_JOB_POD (pod, s, slot)
        if (is_pending(s, pod))
            add_member(&v, pod);
    mst_map_done(&v.pins);
    if (!v.pooled && !v.team->lists_pools)
        return;
    if (job->hold == MST_TEAM_ADMITTED && is_excluded(&v, slot))
        job->hold = MST_TEAM_NO_POOL;
    struct mst_pool_list order = { 0 };
    for (uint64_t rest = v.any; rest; rest &= rest - 1)
        order.v[order.n++] = (uint8_t)__builtin_ctzll(rest);
    mst_sort(order.v, order.n, sizeof(*order.v), best_first, &v);
    const uint64_t options = !v.pooled    ? v.any
                             : v.flexible ? v.flexible
                                          : first_of(&order, v.fixed);
    const size_t amounts = 2 * (size_t)__builtin_popcountll(options) * s->ledger.counters.n;
    struct mst_job_pools *pools = job->pools =
        mst_calloc(1, sizeof(*pools) + amounts * sizeof(int64_t));
    pools->spans = !v.pooled;
    for (uint32_t i = 0; i < order.n; i++)
        if (options >> order.v[i] & 1)
            pools->options.v[pools->options.n++] = order.v[i];
    pools->key = mst_hash(pools->options.v, pools->options.n);
    MST_EACH_JOB_POD (pod, s, slot) {
        struct mst_pod_pools *own = &s->pods.v[pod].pools;
        if (!is_pending(s, pod))
            continue;
        own->fallback = first_of(&order, narrowed(own->possible, mst_pools_of_pod(s, pod, false)));
        pools->key += mst_hash_mix(own->possible, own->fallback);
    }
    pools->reached = v.any;
}

uint64_t mst_member_pools(const struct mst_share *s, const struct mst_share_job *job, uint32_t pod,
                          uint64_t options)
{
    const struct mst_pod_pools *own = &s->pods.v[pod].pools;
    if (own->pooled)
        return (own->possible & options) | (options & ~own->possible ? own->fallback : 0);
    uint64_t pools = mst_pools_of_team(s, job->leaf);
    const struct mst_pool_list *order = &job->pools->options;
    /* A nomination outweighs the order of the pools. */
    if (job->pools->spans && !job->nominated)
        for (uint32_t i = order->n; i-- > 0 && !(options >> order->v[i] & 1);)
            pools &= ~MST_POOL_BIT(order->v[i]);
    return pools | own->fallback;
}

void mst_options_show(struct mst_share *s, uint32_t slot, struct mst_share_job *job, uint64_t view)
{
    struct mst_ledger *l = &s->ledger;
    const size_t n = l->counters.n;
    const struct mst_pool_list *options = &job->pools->options;
    if (!first_of(options, view))
        view = first_of(options, UINT64_MAX);
    job->pools->view = view;
    for (uint32_t i = options->n; i-- > 0;)
        if (view >> options->v[i] & 1)
            memcpy(job->next, job->pools->amounts + 2 * n * i, n * sizeof(*job->next));
    MST_EACH_JOB_POD (pod, s, slot) {
        if (!is_pending(s, pod))
            continue;
        const uint64_t pools = s->pods.v[pod].pools.view = mst_member_pools(s, job, pod, view);
        int64_t *amounts = l->amounts.v + pod * n;
        for (uint32_t r = 0; r < n && l->charges.v[pod].state == MST_CHARGE_PENDING; r++)
            if (l->counters.v[r].pool)
                amounts[r] = l->counters.v[r].pool & pools ? amounts[l->counters.v[r].total] : 0;
    }
}
