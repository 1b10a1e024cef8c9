/*
 * layout.c - which teams and counters exist. When that changes, the ledger is built anew.
 */
#include "base/sort.h"
#include "dra/cards.h"
#include "dra/gpus.h"
#include "dra/report.h"
#include "share/share_internal.h"

/* More is not kept free, so that the sum over all queues cannot overflow. */
#define UNLENT_MAX (INT64_MAX / 2 / (MST_TEAMS_MAX + 1))

struct counters {
    struct mst_team_counter v[MST_COUNTERS_MAX];
    uint32_t n;
};

/* Returns whether a guarantee or the argument `resources` names the resource, in any pool. */
static bool is_promised(const struct mst_share *s, struct mst_str resource)
{
    const struct mst_team_tree *tree = mst_team_store_tree(s->store);
    bool named = false;
    for (uint32_t i = 0; i < s->ledger.args.resource_count; i++)
        named |= mst_str_eq(s->ledger.args.resources[i], resource);
    for (uint32_t i = 0; i < tree->resources.n; i++)
        named |= tree->resources.v[i].guaranteed &&
                 mst_str_eq(mst_amount_resource(mst_sym_str(tree->syms, tree->resources.v[i].name)),
                            resource);
    return named;
}

/* Returns whether a job under this name would lose its guarantee if nvidia.com/gpu counted it. */
static bool rivals_gpus(const struct mst_share *s, struct mst_str resource)
{
    return !mst_str_is(resource, MST_GPU_RESOURCE) && is_promised(s, resource) &&
           is_promised(s, MST_STR(MST_GPU_RESOURCE));
}

/*
 * A class and the extended resource that it provides give the same counter, but for its name. The
 * class of nvidia.com/gpu counts less than that resource, and stands for it only as its rival.
 */
static struct mst_team_counter counter_named(const struct mst_share *s, mst_sym name)
{
    const struct mst_devices *devices = s->engine->cluster.devices;
    struct mst_syms *syms = s->engine->syms;
    const struct mst_str text = mst_amount_resource(mst_sym_str(syms, name));
    const struct mst_str pool = mst_amount_pool(mst_sym_str(syms, name));
    const size_t prefix = strlen(MST_DEVICE_CLASS_PREFIX);
    struct mst_team_counter counter = { .name = name, .resource = mst_sym_of(syms, text) };
    if (pool.p)
        counter.pool = mst_pool_named(s, mst_sym_of(syms, pool));
    if (mst_str_has_prefix(text, MST_DEVICE_CLASS_PREFIX))
        counter.device_class =
            mst_sym_of(syms, (struct mst_str){ text.p + prefix, text.n - prefix });
    else
        counter.device_class = mst_devices_provider(devices, counter.resource);
    if (counter.device_class != MST_SYM_NONE)
        counter.resource = mst_devices_provided(devices, counter.device_class);
    if (counter.resource == mst_sym_of_text(syms, MST_GPU_RESOURCE) && rivals_gpus(s, text)) {
        MST_AUTO(mst_buf) alias = { 0 };
        mst_buf_printf(&alias, MST_GPU_RESOURCE "%s", text.p + text.n); /* with its "@POOL" */
        counter.name = mst_sym_of(syms, mst_buf_span(&alias));
    }
    counter.unit = mst_share_unit(mst_sym_str(syms, counter.name));
    return counter;
}

static uint32_t index_of(const struct mst_team_counter *v, uint32_t n,
                         struct mst_team_counter counter)
{
    uint32_t i = 0;
    while (i < n && (v[i].resource != counter.resource || v[i].pool != counter.pool ||
                     v[i].device_class != counter.device_class || v[i].unit != counter.unit))
        i++;
    return i;
}

static uint32_t put(struct counters *all, struct mst_team_counter counter, bool shared)
{
    const uint32_t i = index_of(all->v, all->n, counter);
    if (i == MST_COUNTERS_MAX)
        return i;
    if (i == all->n)
        all->v[all->n++] = counter;
    all->v[i].shared |= shared;
    return i;
}

/* Returns the counter of the resource's total, which is the one that gets `shared`. */
static uint32_t add(const struct mst_share *s, struct counters *all, mst_sym name, bool shared)
{
    struct mst_syms *syms = s->engine->syms;
    struct mst_team_counter counter = counter_named(s, name);
    const mst_sym resource = mst_sym_of(syms, mst_amount_resource(mst_sym_str(syms, name)));
    counter.total = put(all, counter_named(s, resource), shared);
    if (counter.pool)
        (void)put(all, counter, false);
    return counter.total;
}

/* A resource that is guaranteed in one pool is shared in each that has it, and not in total. */
static void share_by_pool(struct mst_share *s, struct counters *all, uint32_t total)
{
    struct mst_team_counter counter = all->v[total];
    counter.total = total;
    for (uint64_t rest = s->pools.offering[total]; rest; rest &= rest - 1) {
        const uint32_t pool = (uint32_t)__builtin_ctzll(rest);
        counter.pool = MST_POOL_BIT(pool);
        counter.name =
            mst_sym_of(s->engine->syms,
                       mst_arena_printf(&s->scratch, "%.*s@%.*s",
                                        MST_ARG(mst_sym_str(s->engine->syms, all->v[total].name)),
                                        MST_ARG(mst_pool_name(s->engine, pool))));
        (void)put(all, counter, true);
    }
    all->v[total].shared = false;
    for (uint32_t r = total; r < all->n; r++)
        all->v[r].shared |= all->v[r].pool && all->v[r].total == total;
}

static void find_gpu_rule(struct mst_share *s, const struct mst_team_tree *tree)
{
    const struct mst_devices *devices = s->engine->cluster.devices;
    const mst_sym_list classes =
        mst_devices_gpu_classes(devices, s->ledger.args.source == MST_TEAMS_KAI, &s->scratch);
    s->gpu_classes.n = s->gpus_apart.n = 0;
    for (uint32_t i = 0; i < classes.n; i++)
        mst_vec_push(&s->gpu_classes, classes.v[i]);
    for (uint32_t i = 0; i < tree->resources.n; i++) {
        const struct mst_team_counter counter = counter_named(s, tree->resources.v[i].name);
        if (!rivals_gpus(s, mst_amount_resource(mst_sym_str(tree->syms, counter.name))))
            continue;
        mst_vec_push(&s->gpus_apart, counter.device_class != MST_SYM_NONE ? counter.device_class
                                                                          : counter.resource);
    }
    s->gpu_rule = (struct mst_device_rule){ { s->gpu_classes.v, s->gpu_classes.n },
                                            MST_GPU,
                                            !s->ledger.args.gpus_by_name,
                                            { s->gpus_apart.v, s->gpus_apart.n } };
    s->has_classes = mst_devices_classes(devices, &s->scratch).n > 0;
}

/* CPU, memory, the extended resources that a node or a class offers, and NVIDIA's GPUs. */
static void add_defaults(const struct mst_share *s, struct counters *all)
{
    const struct mst_cluster *c = &s->engine->cluster;
    mst_sym names[MST_RES_MAX];
    uint32_t n = 0;
    add(s, all, c->nodes.resource_name[MST_RES_CPU], true);
    add(s, all, c->nodes.resource_name[MST_RES_MEMORY], true);
    for (uint32_t r = MST_RES_FIXED; r < c->nodes.resource_count; r++)
        if (c->nodes.resource_extended[r] && mst_nodes_most(&c->nodes, r))
            names[n++] = c->nodes.resource_name[r];
    mst_sort(names, n, sizeof(*names), mst_sym_compare, c->syms);
    bool gpus = false;
    for (uint32_t i = 0; i < n; i++) {
        add(s, all, names[i], true);
        gpus |= mst_gpu_of_resource(mst_sym_str(c->syms, names[i])) > 0;
    }
    const mst_sym_list classes = mst_devices_classes(c->devices, &s->engine->share->scratch);
    for (uint32_t i = 0; i < classes.n; i++)
        if (mst_devices_provided(c->devices, classes.v[i]) != MST_SYM_NONE)
            add(s, all, mst_devices_provided(c->devices, classes.v[i]), true);
    const mst_sym_list drivers = mst_devices_drivers(c->devices, &s->engine->share->scratch);
    for (uint32_t i = 0; i < drivers.n; i++)
        gpus |= mst_str_is(mst_sym_str(c->syms, drivers.v[i]), MST_GPU_DRIVER);
    if (gpus && s->gpu_rule.gpus)
        add(s, all, mst_sym_of_text(c->syms, MST_GPU_RESOURCE), true);
}

static void find_counters(struct mst_share *s, const struct mst_team_tree *tree,
                          struct counters *all)
{
    const struct mst_queue_args *args = &s->ledger.args;
    bool guaranteed = false, pooled[MST_COUNTERS_MAX] = { 0 }, by_pool[MST_COUNTERS_MAX] = { 0 };
    for (uint32_t i = 0; i < tree->resources.n; i++) {
        const struct mst_team_resource *r = &tree->resources.v[i];
        const uint32_t total = add(s, all, r->name, r->guaranteed && !args->resource_count);
        const bool has_pool = counter_named(s, r->name).pool != 0;
        mst_assert(total < MST_COUNTERS_MAX);
        pooled[total] |= has_pool;
        by_pool[total] |= has_pool && r->guaranteed;
        guaranteed |= r->guaranteed;
    }
    for (uint32_t i = 0; i < args->resource_count; i++)
        add(s, all, mst_sym_of(s->engine->syms, args->resources[i]), true);
    s->shares_defaults = !guaranteed && !args->resource_count;
    if (s->shares_defaults)
        add_defaults(s, all);
    for (uint32_t r = 0; r < all->n; r++) {
        const uint64_t offering = pooled[r] ? mst_pools_offering(s, &all->v[r]) : 0;
        s->pools.nodes_changed |= offering != s->pools.offering[r];
        s->pools.offering[r] = offering;
        if (by_pool[r] && all->v[r].shared)
            share_by_pool(s, all, r);
    }
}

static bool has_counters(const struct mst_ledger *l, const struct counters *all)
{
    bool same = l->counters.n == all->n;
    for (uint32_t i = 0; same && i < all->n; i++)
        same = index_of(l->counters.v, l->counters.n, all->v[i]) == i &&
               l->counters.v[i].name == all->v[i].name &&
               l->counters.v[i].shared == all->v[i].shared;
    return same;
}

/* ---- teams ---- */

/* The largest amounts stand for "no bound", and stay as they are. */
static int64_t in_units(int64_t amount, int64_t unit)
{
    return amount > MST_TEAM_AMOUNT_MAX / unit ? MST_MAX(amount, MST_TEAM_AMOUNT_MAX)
                                               : amount * unit;
}

/* `counter_of`: by resource of the tree. */
static void take_amounts(struct mst_share *s, uint32_t team, const uint32_t *counter_of)
{
    const struct mst_team_tree *tree = s->ledger.tree;
    const struct mst_team *t = &tree->teams.v[team];
    struct mst_balance *of = s->ledger.accounts[team].of;
    for (uint32_t r = 0; r < s->ledger.counters.n; r++)
        of[r] = (struct mst_balance){ .limit = MST_TEAM_UNLIMITED,
                                      .user_limit = MST_TEAM_UNLIMITED,
                                      .weight = t->weight };
    for (uint32_t i = 0; i < tree->resources.n; i++) {
        struct mst_balance *b = &of[counter_of[i]];
        const int64_t unit = s->ledger.counters.v[counter_of[i]].unit;
        b->limit = MST_MIN(b->limit, in_units(t->amounts[i].limit, unit));
        b->guarantee =
            MST_MIN(MST_MAX(b->guarantee, in_units(t->amounts[i].guarantee, unit)), b->limit);
        const int64_t given = in_units(t->amounts[i].unlent, unit);
        const int64_t unlent = MST_MIN(given, UNLENT_MAX);
        /* The root comes first. What is cut off a huge unlent amount must not become lendable. */
        int64_t *quota = &s->ledger.quotas[counter_of[i]];
        *quota =
            team == MST_TEAM_ROOT ? b->guarantee : MST_MAX(*quota - (given - unlent), (int64_t)0);
        b->unlent = MST_MIN(MST_MAX(b->unlent, unlent), b->limit);
        b->user_limit = MST_MIN(b->user_limit, in_units(t->amounts[i].user_limit, unit));
        b->weight = t->amounts[i].weight;
        s->teams[team].limits_users |= b->user_limit != MST_TEAM_UNLIMITED;
        s->teams[team].limited |= b->limit != MST_TEAM_UNLIMITED;
        s->has_unlent |= b->unlent > 0;
    }
}

static void read_tree(struct mst_share *s)
{
    const struct mst_ledger *l = &s->ledger;
    uint32_t counter_of[MST_TEAM_RESOURCES_MAX];
    for (uint32_t i = 0; i < l->tree->resources.n; i++)
        counter_of[i] =
            index_of(l->counters.v, l->counters.n, counter_named(s, l->tree->resources.v[i].name));
    memset(s->ledger.quotas, 0, sizeof(s->ledger.quotas));
    for (uint32_t team = 0; team < s->team_count; team++)
        take_amounts(s, team, counter_of);
    mst_bounds_lay_out(&s->ledger);
    for (uint32_t team = 0; team < s->team_count; team++) {
        const struct mst_team *t = &l->tree->teams.v[team];
        s->teams[team].name = t->name;
        s->teams[team].capped = t->max_running_jobs.set || (team && s->teams[t->parent].capped);
        s->teams[team].bounded = s->teams[team].capped || s->teams[team].limited ||
                                 s->teams[team].limits_users ||
                                 (team ? s->teams[t->parent].bounded : s->has_unlent);
        mst_group_log_add(&s->changed_leaves, team);
    }
    for (uint32_t team = s->team_count; team-- > 0;)
        for (uint32_t r = 0; r < l->counters.n; r++)
            mst_load_settle(s, team, r);
}

static void make_teams(struct mst_share *s)
{
    struct mst_ledger *l = &s->ledger;
    const size_t n = l->counters.n;
    s->team_count = l->tree ? l->tree->teams.n : 1;
    s->teams = mst_calloc(s->team_count, sizeof(*s->teams));
    s->ranks = mst_calloc(s->team_count, sizeof(*s->ranks));
    s->supplies = mst_calloc(n + 1, sizeof(*s->supplies));
    l->accounts = mst_calloc(s->team_count, sizeof(*l->accounts));
    struct mst_balance *balances = mst_calloc(s->team_count * n + 1, sizeof(*balances));
    struct mst_load *loads = mst_calloc(s->team_count * n + 1, sizeof(*loads));
    struct mst_want *wants = mst_calloc(s->team_count * n + 1, sizeof(*wants));
    l->generation++;
    for (uint32_t team = 0; team < s->team_count; team++) {
        l->accounts[team] = (struct mst_team_account){ .of = balances + team * n,
                                                       .usage_generation = l->generation,
                                                       .share_generation = l->generation };
        s->teams[team] = (struct mst_team_state){
            .loads = loads + team * n,
            .wants = wants + team * n,
            .woken = { MST_SLOT_NONE, MST_SLOT_NONE, MST_SLOT_NONE },
            .sweep_ns = INT64_MAX,
            .swept_ns = INT64_MIN,
            .room = { .holder = MST_SLOT_NONE, .review_ns = INT64_MAX },
        };
        s->ranks[team].slot = MST_SLOT_NONE;
    }
    s->has_unlent = false;
    for (uint32_t r = 0; r < n; r++)
        s->supplies[r].uncounted_min = INT64_MAX;
    s->held_ns = s->sweep_ns = s->review_ns = INT64_MAX;
    s->bounded_holders = 0; /* The new jobs do not know yet to whom they yield. */
    if (l->tree)
        read_tree(s);
}

/* Returns the states, of which only the plain members stay valid. */
static struct mst_team_state *drop_teams(struct mst_share *s)
{
    mst_users_clear(s);
    for (uint32_t team = 0; team < s->team_count; team++) {
        mst_vec_done(&s->ledger.accounts[team].pods);
        for (int k = 0; k < MST_ROSTER_NONE; k++)
            mst_roster_done(&s->teams[team].rosters[k]);
    }
    if (s->team_count) {
        mst_free(s->ledger.accounts->of);
        mst_free(s->teams->loads);
        mst_free(s->teams->wants);
    }
    for (uint32_t slot = 0; slot < s->jobs.n; slot++) {
        mst_free(s->jobs.v[slot].next);
        mst_free(s->jobs.v[slot].pools);
    }
    mst_free(s->ledger.accounts);
    mst_free(s->ranks);
    mst_free(s->supplies);
    return s->teams;
}

static void note_everything(struct mst_share *s)
{
    struct mst_cluster *c = &s->engine->cluster;
    s->jobs.n = s->ledger.charges.n = s->ledger.amounts.n = s->ledger.unshielded.n = 0;
    for (uint32_t pod = 0; pod < s->pods.n; pod++)
        s->pods.v[pod] = (struct mst_share_pod){ .label = s->pods.v[pod].label,
                                                 .critical = s->pods.v[pod].critical,
                                                 .pinned = s->pods.v[pod].pinned,
                                                 .prospect = s->pods.v[pod].prospect };
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live)
            continue;
        mst_group_log_add(&s->journal.pods, pod);
        if (!p->assigned && !p->assumed && s->engine->begun)
            mst_group_log_add(&s->requeues, mst_pod_slot(c, pod));
    }
    /* Otherwise a group's next update would seem to change its terms, whatever it holds. */
    for (uint32_t group = 0; group < c->groups.n; group++)
        if (c->groups.v[group].live)
            mst_group_log_add(&s->journal.groups, group);
    s->nodes_changed = s->devices_changed = true;
}

static void rebuild(struct mst_share *s, const struct mst_team_tree *tree,
                    const struct counters *all)
{
    const uint32_t old_count = s->team_count;
    for (uint32_t slot = 0; slot < s->jobs.n; slot++)
        mst_queue_set_user(s->engine->queue,
                           (struct mst_ref){ slot & 1 ? MST_ENTITY_GROUP : MST_ENTITY_POD,
                                             slot / 2 },
                           NULL);
    struct mst_team_state *old = drop_teams(s);
    mst_group_log_clear(&s->changed_leaves);
    mst_map_clear(&s->stakes);
    mst_map_clear(&s->user_usage);
    mst_group_log_clear(&s->loosened);
    mst_group_log_clear(&s->tightened);
    s->ledger.tree = tree;
    s->ledger.layout++;
    s->ledger.counters.n = 0;
    for (uint32_t r = 0; r < all->n; r++)
        mst_vec_push(&s->ledger.counters, all->v[r]);
    make_teams(s);
    for (uint32_t i = 0; tree && i < old_count; i++) {
        const uint32_t team = i ? mst_team_find(tree, old[i].name) : MST_TEAM_ROOT;
        if (team == MST_TEAM_NONE)
            continue;
        s->teams[team].history = old[i].history;
        s->teams[team].reclaimed_pods = old[i].reclaimed_pods;
    }
    mst_free(old);
    note_everything(s);
}

void mst_layout_update(struct mst_share *s)
{
    const struct mst_team_tree *tree = mst_team_store_tree(s->store);
    const uint64_t generation = mst_team_store_generation(s->store);
    struct counters all = { .n = 0 };
    mst_arena_reset(&s->scratch);
    const bool changed = mst_pools_list(s, tree), had_classes = s->has_classes;
    bool counts_devices = false;
    if (tree) {
        find_gpu_rule(s, tree);
        find_counters(s, tree, &all);
    }
    for (uint32_t r = 0; r < all.n; r++)
        counts_devices |= mst_counter_has_devices(s, &all.v[r]);
    if (s->cards_changed || (s->inventory_changed && (counts_devices || had_classes)))
        mst_note_device_users(s);
    s->inventory_changed = s->cards_changed = false;
    s->has_classes = counts_devices;
    if (changed || !s->team_count || generation != s->tree_generation ||
        !has_counters(&s->ledger, &all))
        rebuild(s, tree, &all);
    s->tree_generation = generation;
    mst_pools_note_jobs(s);
}

void mst_layout_done(struct mst_share *s)
{
    mst_free(drop_teams(s));
}
