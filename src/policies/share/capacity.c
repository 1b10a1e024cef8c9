/*
 * capacity.c - what there is to share: the open nodes, less exempt pods, plus usage on other nodes.
 *
 * A node is open unless it is cordoned or its condition Ready is not True.
 */
#include "cluster/closing.h"
#include "dra/gpus.h"
#include "share/share_internal.h"

#define NODE_AMOUNT_MAX (INT64_C(1) << 46)

bool mst_node_is_open(const struct mst_share *s, uint32_t row)
{
    return row != MST_ROW_NONE && !(s->engine->cluster.nodes.maintenance[row] & MST_NODE_CLOSED) &&
           (!mst_map_count(&s->closed_nodes) ||
            !mst_map_has(&s->closed_nodes, MST_KEY(s->engine->cluster.nodes.name[row])));
}

bool mst_node_is_unready(const struct mst_share *s, uint32_t row)
{
    uint64_t unready;
    return row != MST_ROW_NONE &&
           mst_map_get(&s->closed_nodes, MST_KEY(s->engine->cluster.nodes.name[row]), &unready) &&
           unready;
}

static void note_pods(struct mst_share *s, uint32_t row)
{
    const struct mst_cluster *c = &s->engine->cluster;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next)
        mst_group_log_add(&s->journal.pods, pod);
    for (uint32_t pod = mst_cluster_nominated_first(c, row); pod != MST_ROW_NONE;
         pod = c->pods.v[pod].nominated_next)
        mst_group_log_add(&s->journal.pods, pod);
    s->devices_changed = true;
}

/* Returns whether its allocatable amounts may have changed. */
static bool note_amounts(struct mst_share *s, uint32_t row)
{
    const struct mst_nodes *nodes = &s->engine->cluster.nodes;
    uint64_t hash = mst_hash_mix(1, (uint64_t)nodes->pods_allowed[row]), known;
    for (uint32_t r = 0; r < nodes->resource_count; r++)
        if (nodes->allocatable[r][row])
            hash =
                mst_hash_mix(hash + nodes->resource_name[r], (uint64_t)nodes->allocatable[r][row]);
    if (mst_map_get(&s->node_amounts, MST_KEY(nodes->name[row]), &known) && known == hash)
        return nodes->overflow_column != 0;
    mst_map_set(&s->node_amounts, MST_KEY(nodes->name[row]), hash);
    return true;
}

/* Notes a change in a node whose partitions depend on its card. Pending pods count by it too. */
static void note_cards(struct mst_share *s, uint32_t row)
{
    const struct mst_nodes *nodes = &s->engine->cluster.nodes;
    const struct mst_label_set labels = nodes->label_sets.v[nodes->label_set[row]];
    uint64_t hash = 0, known = 0;
    for (uint32_t r = MST_RES_FIXED; r < nodes->resource_count; r++)
        if ((nodes->allocatable[r][row] || nodes->requested[r][row]) &&
            mst_gpu_depends_on_card(mst_sym_str(nodes->syms, nodes->resource_name[r])))
            hash =
                mst_hash_mix(hash + 1 + (nodes->allocatable[r][row] > 0), nodes->resource_name[r]);
    if (hash && labels.n)
        hash += mst_hash(labels.v, labels.n * sizeof(*labels.v));
    (void)mst_map_get(&s->node_cards, MST_KEY(nodes->name[row]), &known);
    if (hash == known)
        return;
    mst_map_set(&s->node_cards, MST_KEY(nodes->name[row]), hash);
    s->stale = s->nodes_changed = s->cards_changed = true;
}

static uint64_t device_nodes_of(const struct mst_share *s)
{
    const struct mst_nodes *nodes = &s->engine->cluster.nodes;
    return nodes->label_generation + nodes->extended_generation;
}

void mst_capacity_node_set(struct mst_share *s, uint32_t row, const struct mst_node *node,
                           bool added)
{
    const struct mst_condition *ready = mst_condition_find(&node->conditions, "Ready");
    const mst_sym name = s->engine->cluster.nodes.name[row];
    const bool unready = ready && !mst_str_is(ready->status, "True");
    bool flipped = mst_pools_note_node(s, row, true) || unready != mst_node_is_unready(s, row);
    flipped |= node->unschedulable || unready
                   ? mst_map_set(&s->closed_nodes, MST_KEY(name), unready)
                   : mst_map_delete(&s->closed_nodes, MST_KEY(name));
    if (added || flipped)
        note_pods(s, row);
    if (added && s->engine->cluster.stand_ins) /* A lost pod there counts in place of its hold. */
        mst_group_log_add(&s->loosened, MST_TEAM_ROOT);
    note_cards(s, row);
    if (note_amounts(s, row) || added || flipped ||
        (s->has_classes && device_nodes_of(s) != s->device_nodes))
        s->stale = s->nodes_changed = true;
}

void mst_capacity_closure_changed(struct mst_engine *engine, uint32_t row)
{
    note_pods(engine->share, row);
    engine->share->stale = engine->share->nodes_changed = true;
}

void mst_capacity_node_removed(struct mst_share *s, uint32_t row)
{
    (void)mst_pools_note_node(s, row, false);
    (void)mst_map_delete(&s->closed_nodes, MST_KEY(s->engine->cluster.nodes.name[row]));
    s->cards_changed |= mst_map_delete(&s->node_cards, MST_KEY(s->engine->cluster.nodes.name[row]));
    (void)mst_map_delete(&s->node_amounts, MST_KEY(s->engine->cluster.nodes.name[row]));
    note_pods(s, row);
    s->stale = s->nodes_changed = true;
}

/* KAI counts a MIG resource as one GPU for each of its compute slices: 3 for mig-3g.20gb. */
static int64_t gpus_for_kai(struct mst_str name)
{
    const size_t at = strlen(MST_MIG_PREFIX);
    if (mst_str_has_prefix(name, MST_MIG_PREFIX) && name.n > at + 1 && name.p[at] >= '1' &&
        name.p[at] <= '9' && name.p[at + 1] == 'g')
        return name.p[at] - '0';
    return mst_str_is(name, "amd.com/gpu");
}

int64_t mst_counter_weight(const struct mst_share *s, const struct mst_team_counter *counter,
                           mst_sym resource)
{
    if (resource == counter->resource)
        return counter->unit;
    if (counter->unit == 1 && counter->device_class == MST_SYM_NONE)
        return 0;
    const bool kai = counter->unit > 1 && s->ledger.args.source == MST_TEAMS_KAI;
    const int64_t gpus = kai ? gpus_for_kai(mst_sym_str(s->engine->syms, resource)) : 0;
    const struct mst_device_rule rule = mst_counter_rule(s, counter);
    return gpus ? gpus * MST_GPU : mst_devices_weight(s->engine->cluster.devices, &rule, resource);
}

bool mst_weight_depends_on_card(const struct mst_share *s, const struct mst_team_counter *counter,
                                mst_sym resource)
{
    return resource != counter->resource && counter->unit > 1 && s->gpu_rule.gpus &&
           s->ledger.args.source != MST_TEAMS_KAI &&
           mst_gpu_depends_on_card(mst_sym_str(s->engine->syms, resource));
}

/* Returns what each node has of the counter apart from devices. It resets the scratch arena. */
static const int64_t *allocatable_of(struct mst_share *s, const struct mst_team_counter *of)
{
    const struct mst_nodes *nodes = &s->engine->cluster.nodes;
    const uint32_t column = of->resource == MST_SYM_NONE
                                ? (uint32_t)MST_RES_NONE
                                : mst_nodes_resource_find(nodes, of->resource);
    mst_arena_reset(&s->scratch);
    if (of->resource == s->pods_name)
        return nodes->pods_allowed;
    int64_t *amounts = MST_NEW_N(&s->scratch, int64_t, nodes->count);
    for (uint32_t r = 0; r < nodes->resource_count; r++) {
        const bool counts = r == column || (of->unit > 1 && r >= MST_RES_FIXED);
        const int64_t weight = counts ? mst_counter_weight(s, of, nodes->resource_name[r]) : 0;
        if (!weight)
            continue;
        const bool by_card = mst_weight_depends_on_card(s, of, nodes->resource_name[r]);
        for (uint32_t row = 0; row < nodes->count; row++) {
            if (nodes->allocatable[r][row] <= 0)
                continue;
            const int64_t each =
                by_card ? mst_gpu_on_node(&s->engine->cluster, nodes->resource_name[r], row)
                        : weight;
            amounts[row] += each * MST_MIN(nodes->allocatable[r][row], NODE_AMOUNT_MAX);
        }
    }
    return amounts;
}

uint64_t mst_pools_offering(struct mst_share *s, const struct mst_team_counter *counter)
{
    const struct mst_cluster *c = &s->engine->cluster;
    const int64_t *amounts = allocatable_of(s, counter);
    const struct mst_device_rule rule = mst_counter_rule(s, counter);
    bool *rows = MST_NEW_N(&s->scratch, bool, c->nodes.count);
    uint64_t pools = 0;
    for (uint32_t row = 0; row < c->nodes.count; row++)
        pools |= amounts[row] > 0 ? mst_pool_of_node(s, row) : 0;
    for (uint64_t rest = mst_counter_has_devices(s, counter) ? s->pools.present & ~pools : 0; rest;
         rest &= rest - 1) {
        const uint64_t pool = rest & -rest;
        for (uint32_t row = 0; row < c->nodes.count; row++)
            rows[row] = mst_pool_of_node(s, row) == pool;
        pools |= mst_devices_total(c->devices, &rule, rows) ? pool : 0;
    }
    return pools;
}

void mst_supply_count(struct mst_share *s, uint32_t counter, bool devices, struct mst_supply *out)
{
    struct mst_cluster *c = &s->engine->cluster;
    const struct mst_team_counter *of = &s->ledger.counters.v[counter];
    const int64_t *amounts = allocatable_of(s, of);
    bool *by_driver = MST_NEW_N(&s->scratch, bool, c->nodes.count); /* and not by a device plugin */
    out->nodes = 0;
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        if (!mst_node_is_open(s, row) || (of->pool && of->pool != mst_pool_of_node(s, row)))
            continue;
        by_driver[row] = amounts[row] <= 0;
        out->nodes += by_driver[row] ? 0 : MST_MIN(amounts[row], NODE_AMOUNT_MAX);
    }
    const struct mst_device_rule rule = mst_counter_rule(s, of);
    if (devices)
        out->devices =
            mst_counter_has_devices(s, of) ? mst_devices_total(c->devices, &rule, by_driver) : 0;
}

static void recount_jobs(struct mst_share *s)
{
    for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
        s->supplies[r].counted_max = 0;
        s->supplies[r].uncounted_min = INT64_MAX;
    }
    for (uint32_t slot = 0; slot < s->jobs.n; slot++)
        if (s->jobs.v[slot].next)
            mst_job_recount(s, &s->jobs.v[slot]);
}

void mst_capacity_update(struct mst_share *s)
{
    const uint64_t device_nodes = device_nodes_of(s);
    bool recount = s->recount;
    for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
        struct mst_supply *supply = &s->supplies[r];
        struct mst_team_counter *counter = &s->ledger.counters.v[r];
        if (s->nodes_changed)
            mst_supply_count(s, r, s->devices_changed || device_nodes != s->device_nodes, supply);
        const int64_t capacity =
            MST_MAX(supply->nodes + supply->devices + supply->pods, (int64_t)0);
        if (capacity == counter->capacity)
            continue;
        if (s->has_unlent)
            mst_group_log_add(capacity > counter->capacity ? &s->loosened : &s->tightened,
                              MST_TEAM_ROOT);
        counter->capacity = capacity;
        s->capacity_generation++;
        recount |= capacity < supply->counted_max || capacity >= supply->uncounted_min;
        mst_group_log_add(&s->changed_leaves, MST_TEAM_ROOT);
    }
    if (s->nodes_changed)
        s->device_nodes = device_nodes;
    s->nodes_changed = s->devices_changed = s->recount = false;
    if (recount)
        recount_jobs(s);
}
