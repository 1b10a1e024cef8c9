/*
 * outages.c - see outages.h.
 */
#include "backlog/outages.h"

#include "api/unmodelled.h"
#include "backlog/growth.h"

/* A node may be closed for OUTAGE_NS in all within PERIOD_NS, or flapping would renew that time. */
#define OUTAGE_NS (5 * MST_MINUTE_NS)
#define PERIOD_NS (60 * MST_MINUTE_NS)

/* ---- what has closed the node ---- */

/* A node with one of these taints is being removed, or has been switched off. */
static bool is_final(const struct mst_syms *syms, const struct mst_taint *taint)
{
    return mst_word_in(mst_sym_str(syms, taint->key),
                       "ToBeDeletedByClusterAutoscaler karpenter.sh/disrupted "
                       "karpenter.sh/disruption node.kubernetes.io/out-of-service "
                       "node.cloudprovider.kubernetes.io/shutdown");
}

/* Returns whether the taint has come with the outage, and is expected to go with it. */
static bool is_transient(const struct mst_syms *syms, const struct mst_outage *outage,
                         const struct mst_taint *taint)
{
    MST_EACH_ITEM (former, outage->taints)
        if (former->key == taint->key && former->value == taint->value &&
            former->effect == taint->effect)
            return false;
    return !mst_str_is(mst_sym_str(syms, taint->effect), "PreferNoSchedule") &&
           !is_final(syms, taint);
}

/* Returns the column of a resource of which the node now offers less, or MST_RES_NONE. */
static uint32_t lost_column(const struct mst_nodes *nodes, uint32_t row,
                            const struct mst_former_amount *former)
{
    const uint32_t column = mst_nodes_resource_find(nodes, former->resource);
    if (column == MST_RES_NONE || nodes->allocatable[column][row] >= former->amount)
        return MST_RES_NONE;
    return column;
}

static bool is_closed(const struct mst_nodes *nodes, uint32_t row, const struct mst_outage *outage)
{
    const struct mst_taint_set taints = nodes->taint_sets.v[nodes->taint_set[row]];
    for (uint32_t i = 0; i < taints.n; i++)
        if (is_transient(nodes->syms, outage, &taints.v[i]))
            return true;
    MST_EACH_ITEM (former, outage->amounts)
        if (lost_column(nodes, row, former) != MST_RES_NONE)
            return true;
    return nodes->unschedulable[row] && !outage->unschedulable;
}

/* ---- the list ---- */

static struct mst_outage *find(const struct mst_engine *engine, mst_sym node)
{
    MST_EACH_ITEM (outage, engine->growth->outages)
        if (outage->node == node)
            return outage;
    return NULL;
}

static bool is_forgotten(const struct mst_engine *engine, const struct mst_outage *outage)
{
    return MST_MAX(outage->until_ns, outage->period_end_ns) <= engine->now_ns;
}

static void outage_done(struct mst_outage *outage)
{
    mst_vec_done(&outage->taints);
    mst_vec_done(&outage->amounts);
}

static void drop(struct mst_growth *g, struct mst_outage *outage)
{
    outage_done(outage);
    *outage = g->outages.v[--g->outages.n];
}

/* Replaces the node's earlier outage, and takes over the memory of this one. */
static void add(struct mst_engine *engine, const struct mst_outage *outage)
{
    struct mst_growth *g = engine->growth;
    for (uint32_t i = g->outages.n; i-- > 0;)
        if (g->outages.v[i].node == outage->node || is_forgotten(engine, &g->outages.v[i]))
            drop(g, &g->outages.v[i]);
    mst_vec_push(&g->outages, *outage);
}

/* Returns since when the node has not been ready, or 0 if it is ready or does not say. */
static int64_t unready_since(const struct mst_engine *engine, const struct mst_node *node)
{
    const struct mst_condition *ready = mst_condition_find(&node->conditions, "Ready");
    if (!ready || mst_str_is(ready->status, "True") || !ready->last_transition.set)
        return 0;
    return mst_clamped_ns(ready->last_transition.unix_s, engine->now_ns);
}

static struct mst_outage outage_from(const struct mst_nodes *nodes,
                                     const struct mst_node_facts *before, int64_t since_ns)
{
    struct mst_outage outage = { .node = before->name,
                                 .until_ns = since_ns + OUTAGE_NS,
                                 .period_end_ns = since_ns + PERIOD_NS,
                                 .unschedulable = before->unschedulable };
    for (uint32_t i = 0; i < before->taints.n; i++)
        mst_vec_push(&outage.taints, before->taints.v[i]);
    for (uint32_t r = MST_RES_FIXED; r < before->resource_count; r++)
        if (nodes->resource_extended[r] && before->allocatable[r] > 0)
            mst_vec_push(&outage.amounts, (struct mst_former_amount){ nodes->resource_name[r],
                                                                      before->allocatable[r] });
    return outage;
}

void mst_outages_node_updated(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                              const struct mst_node_facts *before)
{
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    struct mst_outage *known = find(engine, before->name);
    /* A further taint does not prolong the outage. */
    if (known && engine->now_ns < known->until_ns) {
        if (!is_closed(nodes, row, known)) {
            known->left_ns = known->until_ns - engine->now_ns;
            known->until_ns = engine->now_ns;
        }
        return;
    }
    const int64_t unready_ns = unready_since(engine, node);
    const int64_t since_ns = unready_ns ? unready_ns : engine->now_ns;
    struct mst_outage outage = outage_from(nodes, before, since_ns);
    if (known && !is_forgotten(engine, known)) {
        outage.until_ns = since_ns + known->left_ns;
        outage.period_end_ns = known->period_end_ns;
    }
    const bool closes = engine->now_ns < outage.until_ns && is_closed(nodes, row, &outage);
    /* A standby does not know which nodes are reserved. */
    if (closes && (!engine->begun || mst_reservations_have_node(engine, outage.node, INT64_MAX)))
        add(engine, &outage);
    else
        outage_done(&outage);
}

void mst_outages_node_added(struct mst_engine *engine, uint32_t row, const struct mst_node *node)
{
    const int64_t since_ns = unready_since(engine, node);
    if (engine->begun || !since_ns || since_ns + OUTAGE_NS <= engine->now_ns)
        return;
    /* A node that is joining has never been ready. */
    if (since_ns < mst_clamped_ns(engine->cluster.nodes.joined_s[row], since_ns) + OUTAGE_NS)
        return;
    struct mst_outage outage = { .node = engine->cluster.nodes.name[row],
                                 .until_ns = since_ns + OUTAGE_NS,
                                 .period_end_ns = since_ns + PERIOD_NS,
                                 .unschedulable = node->unschedulable };
    MST_EACH_ITEM (taint, node->taints)
        if (!mst_word_in(mst_sym_str(engine->syms, taint->key),
                         "node.kubernetes.io/not-ready node.kubernetes.io/unreachable"))
            mst_vec_push(&outage.taints, *taint);
    add(engine, &outage);
}

void mst_outages_node_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_outage *outage = find(engine, engine->cluster.nodes.name[row]);
    if (outage)
        drop(engine->growth, outage);
}

void mst_outages_done(struct mst_engine *engine)
{
    MST_EACH_ITEM (outage, engine->growth->outages)
        outage_done(outage);
    mst_vec_done(&engine->growth->outages);
}

/* ---- plans ---- */

bool mst_outages_any(const struct mst_engine *engine)
{
    MST_EACH_ITEM (outage, engine->growth->outages)
        if (engine->now_ns < outage->until_ns)
            return true;
    return false;
}

int64_t mst_outage_end(const struct mst_engine *engine, mst_sym node)
{
    const struct mst_outage *outage = find(engine, node);
    return outage && engine->now_ns < outage->until_ns ? outage->until_ns : 0;
}

int64_t mst_outage_allocatable(const struct mst_engine *engine, uint32_t row, uint32_t resource)
{
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    const struct mst_outage *outage = find(engine, nodes->name[row]);
    if (!outage)
        return nodes->allocatable[resource][row];
    MST_EACH_ITEM (former, outage->amounts)
        if (lost_column(nodes, row, former) == resource)
            return former->amount;
    return nodes->allocatable[resource][row];
}

static void suppose_over(const struct mst_outage *outage, struct mst_whatif *whatif)
{
    const struct mst_nodes *nodes = &whatif->cluster->nodes;
    const uint32_t row = mst_nodes_row(nodes, outage->node);
    mst_assert(row != MST_ROW_NONE);
    const struct mst_taint_set taints = nodes->taint_sets.v[nodes->taint_set[row]];
    struct mst_taint *lasting = MST_NEW_N(&whatif->arena, struct mst_taint, taints.n);
    uint32_t count = 0;
    for (uint32_t i = 0; i < taints.n; i++)
        if (!is_transient(nodes->syms, outage, &taints.v[i]))
            lasting[count++] = taints.v[i];
    mst_whatif_taints(whatif, row, (struct mst_taint_set){ lasting, count },
                      nodes->unschedulable[row] && outage->unschedulable);
    MST_EACH_ITEM (former, outage->amounts) {
        const uint32_t column = lost_column(nodes, row, former);
        if (column != MST_RES_NONE)
            mst_whatif_allocatable(whatif, row, column, former->amount);
    }
}

void mst_outages_suppose_over(const struct mst_engine *engine, struct mst_whatif *whatif)
{
    MST_EACH_ITEM (outage, engine->growth->outages)
        if (engine->now_ns < outage->until_ns)
            suppose_over(outage, whatif);
}
