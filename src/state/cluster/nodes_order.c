/*
 * nodes_order.c - what is derived from the set of nodes: ranks by name, list order.
 *
 * Owns:       rank, rebuilt when asked for after the set changed.
 */
#include "cluster/nodes_internal.h"

#include "base/sort.h"

static int compare_names(const void *a, const void *b, void *ctx)
{
    const struct mst_nodes *nodes = ctx;
    return mst_str_cmp(mst_sym_str(nodes->syms, nodes->name[*(const uint32_t *)a]),
                       mst_sym_str(nodes->syms, nodes->name[*(const uint32_t *)b]));
}

const uint32_t *mst_nodes_rank(struct mst_nodes *nodes)
{
    if (nodes->rank && nodes->rank_generation == nodes->set_generation)
        return nodes->rank;
    uint32_t *rows = mst_calloc(MST_MAX(1u, nodes->count), sizeof(*rows));
    for (uint32_t row = 0; row < nodes->count; row++)
        rows[row] = row;
    mst_sort(rows, nodes->count, sizeof(*rows), compare_names, nodes);
    nodes->rank = mst_realloc(nodes->rank, MST_MAX(1u, nodes->count), sizeof(*nodes->rank));
    for (uint32_t i = 0; i < nodes->count; i++)
        nodes->rank[rows[i]] = i;
    mst_free(rows);
    nodes->rank_generation = nodes->set_generation;
    return nodes->rank;
}

/* The rows of one zone, linked in order of arrival. */
struct zone_rows {
    uint32_t first, last;
};
typedef MST_VEC(struct zone_rows) zone_list;

static int compare_arrival(const void *a, const void *b, void *ctx)
{
    const uint64_t *arrival = ctx;
    const uint64_t x = arrival[*(const uint32_t *)a], y = arrival[*(const uint32_t *)b];
    return (x > y) - (x < y);
}

/* As in kube-scheduler, the deprecated label wins, even if empty; empty then counts as none. */
static mst_sym label_or(const struct mst_nodes *nodes, uint32_t row, mst_sym key, mst_sym old_key)
{
    const mst_sym value = mst_nodes_label_of(nodes, row, key);
    const mst_sym old = mst_nodes_label_of(nodes, row, old_key);
    if (old != MST_SYM_NONE)
        return old;
    return value != MST_SYM_NONE ? value : MST_SYM_EMPTY;
}

/* The zones in order of their first row in `rows`. Fills next[row] for all but the last of each. */
static zone_list link_zones(struct mst_nodes *nodes, const uint32_t *rows, uint32_t *next)
{
    mst_sym region = mst_sym_of_text(nodes->syms, "topology.kubernetes.io/region");
    mst_sym zone = mst_sym_of_text(nodes->syms, "topology.kubernetes.io/zone");
    mst_sym old_region = mst_sym_of_text(nodes->syms, "failure-domain.beta.kubernetes.io/region");
    mst_sym old_zone = mst_sym_of_text(nodes->syms, "failure-domain.beta.kubernetes.io/zone");
    MST_AUTO(mst_map) ids = { 0 };
    zone_list zones = { 0 };
    for (uint32_t i = 0; i < nodes->count; i++) {
        const uint32_t row = rows[i];
        const mst_sym pair[2] = { label_or(nodes, row, region, old_region),
                                  label_or(nodes, row, zone, old_zone) };
        const struct mst_str key = { (const char *)pair, sizeof(pair) };
        uint64_t id;
        if (zones.n && mst_map_get(&ids, key, &id)) {
            next[zones.v[id].last] = row;
            zones.v[id].last = row;
        } else {
            mst_map_set(&ids, key, zones.n);
            mst_vec_push(&zones, (struct zone_rows){ row, row });
        }
    }
    return zones;
}

void mst_nodes_list_order(struct mst_nodes *nodes, uint32_t *out)
{
    uint32_t *next = mst_calloc(MST_MAX(1u, nodes->count), sizeof(*next));
    for (uint32_t row = 0; row < nodes->count; row++)
        out[row] = row;
    mst_sort(out, nodes->count, sizeof(*out), compare_arrival, nodes->arrival);
    zone_list zones = link_zones(nodes, out, next);
    while (zones.n) {
        uint32_t left = 0;
        for (uint32_t i = 0; i < zones.n; i++) {
            const struct zone_rows rest = zones.v[i];
            *out++ = rest.first;
            if (rest.first != rest.last)
                zones.v[left++] = (struct zone_rows){ next[rest.first], rest.last };
        }
        zones.n = left;
    }
    mst_vec_done(&zones);
    mst_free(next);
}

void mst_nodes_order_done(struct mst_nodes *nodes)
{
    mst_free(nodes->rank);
}
