/*
 * rack_use.c - see rack_use.h.
 */
#include "packing/rack_use.h"

#define UNUSED_COST (UINT32_C(1) << 31)

static struct mst_rack_use *use_new(struct mst_levels *l, const struct mst_cluster *c)
{
    struct mst_rack_use *use = MST_NEW(&l->arena, struct mst_rack_use);
    uint32_t count = 0;
    for (uint32_t i = 0; i < l->network_count; i++)
        count += l->v[i].domain_count;
    use->racks = MST_NEW_N(&l->arena, struct mst_rack, count + 1);
    use->nodes = MST_NEW_N(&l->arena, struct mst_racked_node, c->nodes.count);
    use->stamps = MST_NEW_N(&l->arena, uint64_t, c->nodes.count);
    for (uint32_t i = 0, first = 0; i < l->network_count; first += l->v[i++].domain_count) {
        if (mst_str_is(mst_sym_str(c->syms, l->keys[i]), MST_LABEL_ZONE))
            break;
        for (uint32_t row = 0; row < c->nodes.count; row++) {
            uint32_t *rack = &use->nodes[row].racks[use->nodes[row].racks[0] > 0];
            if (!l->v[i].domain_of[row] || *rack)
                continue;
            *rack = first + l->v[i].domain_of[row];
            use->racks[*rack].nodes++;
        }
    }
    return use;
}

static void recount(const struct mst_levels *l, const struct mst_cluster *c, uint32_t row)
{
    struct mst_racked_node *node = &l->use->nodes[row];
    const struct mst_racked_node old = *node;
    l->use->stamps[row] = c->nodes.stamp[row];
    node->idle = node->empty = true;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE && node->idle;
         pod = c->pods.v[pod].node_next) {
        if (c->pods.v[pod].per_node)
            continue;
        node->empty = false;
        node->idle = !mst_levels_concern(l, c, pod);
    }
    for (uint32_t i = 0; i < MST_RACK_DEPTH && node->racks[i]; i++) {
        struct mst_rack *rack = &l->use->racks[node->racks[i]];
        rack->idle += (uint32_t)(node->idle - old.idle);
        rack->empty += (uint32_t)(node->empty - old.empty);
        mst_assert(rack->empty <= rack->idle && rack->idle <= rack->nodes);
        rack->cost = 1 + rack->idle + (rack->idle == rack->nodes ? UNUSED_COST / 2 : 0) +
                     (rack->empty == rack->nodes ? UNUSED_COST : 0);
    }
}

const struct mst_rack_use *mst_rack_use_at(struct mst_levels *l, const struct mst_cluster *c,
                                           uint32_t row)
{
    if (!l->use)
        l->use = use_new(l, c);
    if (!l->use->nodes[row].racks[0])
        return NULL;
    for (uint32_t at = mst_nodes_next_stale(&c->nodes, l->use->stamps, 0); at < c->nodes.count;
         at = mst_nodes_next_stale(&c->nodes, l->use->stamps, at + 1))
        recount(l, c, at);
    return l->use;
}
