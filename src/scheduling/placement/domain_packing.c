/*
 * domain_packing.c - spreads a group over as few sub-domains of its placement as possible.
 *
 * At each level: the domains where members run, then the largest ones, and for the remainder the
 * smallest that holds it. The plan only orders nodes, so a wrong capacity estimate costs
 * compactness and excludes no node.
 */
#include "base/sort.h"
#include "cluster/tree.h"
#include "placement/domains_internal.h"

/* The candidates' `score` here. */
enum { UNLABELLED, UNUSED, IN_USE };

static void mark_pod(const struct mst_cluster *c, uint32_t pod, const struct mst_node_set *parent,
                     struct mst_domain_candidate *v, uint32_t n)
{
    const uint32_t row = c->pods.v[pod].node;
    if (row == MST_ROW_NONE || !mst_node_set_has(&c->nodes, parent, row))
        return;
    const mst_sym value = mst_nodes_label_of(&c->nodes, row, v[0].nodes->domain->key);
    for (uint32_t i = 0; i < n; i++)
        if (v[i].score == UNUSED && v[i].nodes->domain->value == value)
            v[i].score = IN_USE;
}

static void mark_in_use(const struct mst_packing *p, const struct mst_node_set *parent,
                        struct mst_domain_candidate *v, uint32_t n)
{
    const struct mst_cluster *c = p->placer->cluster;
    for (uint32_t i = 0; p->compact && i < p->compact->anchors.n; i++)
        mark_pod(c, p->compact->anchors.v[i], parent, v, n);
    for (uint32_t pod = mst_tree_first_pod(c, p->group); !p->compact && pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, p->group, pod))
        mark_pod(c, pod, parent, v, n);
}

static int fill_order(const void *a_, const void *b_, void *ctx)
{
    const struct mst_domain_candidate *a = a_, *b = b_;
    (void)ctx;
    if (a->score != b->score)
        return a->score > b->score ? -1 : 1;
    return (a->capacity < b->capacity) - (a->capacity > b->capacity);
}

/* If some of the domains like v[0] hold `wanted` members, the smallest moves to the front. */
static void best_fit_first(struct mst_domain_candidate *v, uint32_t n, int64_t wanted)
{
    uint32_t best = 0;
    for (uint32_t i = 1; i < n && v[i].score == v[0].score && v[i].capacity >= wanted; i++)
        if (v[i].capacity < v[best].capacity)
            best = i;
    const struct mst_domain_candidate chosen = v[best];
    memmove(v + 1, v, best * sizeof(*v));
    v[0] = chosen;
}

/* The recursion is at most MST_TOPOLOGY_LEVELS_MAX deep. */
static void plan(struct mst_packing *p, const struct mst_node_set *set, mst_sym_list levels,
                 int64_t wanted)
{
    if (p->counting && (!wanted || !levels.n))
        return;
    if (!levels.n) {
        for (uint32_t i = 0; p->compact && wanted && i < set->n; i++)
            p->planned[p->planned_count++] = set->rows[i];
        for (uint32_t i = 0; i < set->n; i++)
            p->rank[set->rows[i]] = p->rank_count;
        p->rank_count++;
        return;
    }
    const struct mst_partition *parts =
        mst_topology_split(p->placer->cluster, set, levels.v[--levels.n]);
    struct mst_domain_candidate *v =
        MST_NEW_N(p->placer->arena, struct mst_domain_candidate, parts->n);
    for (uint32_t i = 0; i < parts->n; i++) {
        v[i].nodes = &parts->v[i].nodes;
        v[i].score =
            (p->compact ? mst_level_value_is_known(p->placer->cluster->syms, parts->v[i].value)
                        : parts->v[i].value != MST_SYM_NONE)
                ? UNUSED
                : UNLABELLED;
    }
    (void)mst_domains_measure(p->placer, p->demand, v, parts->n);
    if (wanted)
        mark_in_use(p, set, v, parts->n);
    mst_sort(v, parts->n, sizeof(*v), fill_order, NULL);
    for (uint32_t i = 0; i < parts->n; i++) {
        if (wanted)
            best_fit_first(v + i, parts->n - i, wanted);
        const int64_t share = MST_MIN(wanted, v[i].capacity);
        /* Nothing says that two nodes without the label are close. */
        p->used[levels.n] += v[i].score == UNLABELLED ? (uint32_t)share : share > 0;
        plan(p, v[i].nodes, levels, share);
        wanted -= share;
    }
}

static int compare(void *ctx, uint32_t a, uint32_t b)
{
    const struct mst_packing *p = ctx;
    const int outer = p->outer ? p->outer->compare(p->outer->ctx, a, b) : 0;
    const int64_t *liking = p->demand->liking;
    if (!outer && liking && liking[a] != liking[b])
        return liking[a] < liking[b] ? 1 : -1;
    return outer ? outer : (p->rank[a] > p->rank[b]) - (p->rank[a] < p->rank[b]);
}

static void placed(void *ctx, uint32_t row, mst_stale_rows *stale)
{
    const struct mst_packing *p = ctx;
    if (p->demand->one_per_node && p->demand->liking)
        p->demand->liking[row] -= MST_AVOIDED_COST;
    p->rank[row] +=
        p->demand->one_per_node ? p->rank_count : 0; /* It goes behind all unused nodes. */
    if (p->outer)
        p->outer->placed(p->outer->ctx, row, stale);
}

static void unplaced(void *ctx, uint32_t row)
{
    const struct mst_packing *p = ctx;
    if (p->demand->one_per_node && p->demand->liking)
        p->demand->liking[row] += MST_AVOIDED_COST;
    p->rank[row] -= p->demand->one_per_node ? p->rank_count : 0;
    if (p->outer)
        p->outer->unplaced(p->outer->ctx, row);
}

const struct mst_ranker *mst_packing_plan(struct mst_packing *p, struct mst_scope scope,
                                          mst_sym_list levels)
{
    mst_assert(levels.n > 0 && levels.n <= MST_TOPOLOGY_LEVELS_MAX);
    const uint32_t count = p->placer->cluster->nodes.count;
    if (!p->rank)
        p->rank = MST_NEW_N(p->placer->arena, uint32_t, count);
    if (p->compact) /* The members of a result point to it. */
        p->planned = MST_NEW_N(p->placer->arena, uint32_t, scope.nodes ? scope.nodes->n : count);
    p->rank_count = p->planned_count = 0;
    p->outer = scope.ranker;
    p->ranker = (struct mst_ranker){ p, compare, placed, unplaced };
    plan(p, scope.nodes, levels, p->demand->member_count);
    return &p->ranker;
}

uint64_t mst_packing_span(struct mst_packing *p, const struct mst_node_set *nodes,
                          mst_sym_list levels)
{
    const uint32_t first = p->compact->network_tier,
                   model = first + p->demand->levels->network_count;
    memset(p->used, 0, sizeof(p->used));
    p->counting = true;
    plan(p, nodes, levels, p->demand->member_count);
    p->counting = false;
    return (uint64_t)p->used[model] << 42 | (uint64_t)p->used[first] << 21 | p->used[0];
}
