/*
 * remedy_nodes.c - which nodes to add.
 *
 * Each round adds copies of the node that suits the first member without one, so a group that spans
 * zones or node types gets several models. mst_advisor_offer then removes the surplus.
 */
#include "explain/remedy_internal.h"

enum { ROUNDS_MAX = 10, STALLS_MAX = 4, NEW_NODES_MAX = 5000 };

struct model {
    uint32_t row;
    int64_t pods; /* an estimate of how many members one copy takes */
};

static bool daemon_holds_port(const struct mst_cluster *c, const struct mst_usage *u, uint32_t row)
{
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next) {
        const struct mst_usage *held = mst_cluster_usage(c, c->pods.v[pod].usage);
        for (uint32_t i = 0; c->pods.v[pod].per_node && i < held->ports.n; i++)
            for (uint32_t k = 0; k < u->ports.n; k++)
                if (held->ports.v[i].port == u->ports.v[k].port)
                    return true;
    }
    return false;
}

static int64_t capacity(const struct mst_advisor *a, const struct mst_shortfall *s,
                        mst_sym_list classes, uint32_t row)
{
    const struct mst_cluster *c = a->cluster;
    int64_t pods = MST_MIN(c->nodes.pods_allowed[row], (int64_t)s->missing);
    for (uint32_t i = 0; i < s->usage.amounts.n; i++)
        pods = MST_MIN(pods, mst_advisor_usable(a, s->usage.amounts.v[i].resource, row) /
                                 s->usage.amounts.v[i].amount);
    for (uint32_t i = 0; i < classes.n; i++) {
        const int64_t wanted = mst_devices_of_pod(c->devices, classes.v[i], s->member->pod);
        const int64_t total = wanted ? mst_devices_usage(c->devices, classes.v[i], row).total : 0;
        pods = wanted ? MST_MIN(pods, total / wanted) : pods;
    }
    if (s->usage.ports.n)
        return daemon_holds_port(c, &s->usage, row) ? 0 : MST_MIN(pods, 1);
    return pods;
}

static struct model best_model(struct mst_advisor *a, const struct mst_shortfall *s,
                               const struct mst_node_set *set, const uint8_t *stalled)
{
    const uint32_t *rank = mst_nodes_rank(&a->cluster->nodes);
    const mst_sym_list classes = mst_devices_classes(a->cluster->devices, &a->arena);
    struct model best = { 0 };
    for (uint32_t i = 0; i < mst_node_set_size(set, &a->cluster->nodes); i++) {
        const uint32_t row = mst_node_set_row(set, i);
        if (row >= a->node_count || s->blocks[row] || stalled[row] > 1)
            continue;
        const int64_t pods = capacity(a, s, classes, row);
        const int fewer = s->objections[best.row] - s->objections[row];
        const bool better = fewer               ? fewer > 0
                            : pods != best.pods ? pods > best.pods
                                                : rank[row] < rank[best.row];
        if (pods > 0 && (!best.pods || better))
            best = (struct model){ row, pods };
    }
    return best;
}

/* Returns how many were added. A model that comes up again was overrated, so its count doubles. */
static uint32_t add_copies(struct mst_advisor *a, struct mst_draft *d, struct model m,
                           const struct mst_shortfall *s)
{
    uint32_t count = (uint32_t)((s->missing + m.pods - 1) / m.pods);
    for (uint32_t i = 0; i < d->n; i++)
        if (d->v[i].kind == MST_FIX_NODES && d->v[i].nodes.v[0] == m.row) {
            count = MST_MAX(count, d->v[i].count);
            d->v[i].count += count;
            return count;
        }
    uint32_t *row = MST_NEW(&a->arena, uint32_t);
    *row = m.row;
    const struct mst_node_set *set = s->member->nodes;
    const mst_sym level = set && set->domain ? set->domain->key : MST_SYM_NONE;
    mst_draft_add(d, (struct mst_edit){ MST_FIX_NODES, .count = count, .key = level,
                                        .nodes = { row, 1 } });
    return count;
}

void mst_remedy_add_nodes(struct mst_advisor *a, const struct mst_draft *base,
                          const struct mst_shortfall *s)
{
    struct mst_draft d = *base;
    struct mst_shortfall now = *s;
    uint8_t *stalled = MST_NEW_N(&a->arena, uint8_t, a->node_count); /* rounds without gain */
    uint32_t added = 0, stalls = 0;
    for (uint32_t round = 0;
         round < ROUNDS_MAX && stalls < STALLS_MAX && now.eligible && a->steps > 0; round++) {
        struct model m = best_model(a, &now, now.member->nodes, stalled);
        if (!m.pods)
            m = best_model(a, &now, NULL, stalled);
        if (!m.pods || (added += add_copies(a, &d, m, &now)) > NEW_NODES_MAX)
            return;
        if (mst_draft_fits(a, &d)) {
            mst_advisor_offer(a, &d);
            return;
        }
        const uint32_t before = now.placed;
        mst_draft_diagnose(a, &d, &now);
        stalled[m.row] += now.placed <= before;
        stalls += now.placed <= before;
    }
}
