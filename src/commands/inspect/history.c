/*
 * history.c - samples a cluster and keeps the changes.
 */
#include "inspect/history.h"

#include "cluster/members.h"
#include "cluster/split.h"
#include "inspect/top.h"

/* ---- nodes ---- */

static void record(const struct mst_history *h, struct mst_history_series *series, int64_t used,
                   int64_t capacity)
{
    const struct mst_history_point last =
        series->points.n ? series->points.v[series->points.n - 1] : (struct mst_history_point){ 0 };
    series->sample = h->sample;
    if (last.used != used || last.capacity != capacity)
        mst_vec_push(&series->points, (struct mst_history_point){ h->at_ms, used, capacity });
}

static void index_nodes(struct mst_history *h, const struct mst_nodes *nodes)
{
    for (uint32_t row = 0; row < nodes->count; row++) {
        if (row == h->node_of_row.n)
            mst_vec_push(&h->node_of_row, 0);
        else if (h->nodes.v[h->node_of_row.v[row]] == nodes->name[row])
            continue;
        const struct mst_str name = mst_sym_str(nodes->syms, nodes->name[row]);
        uint64_t index = h->nodes.n;
        if (!mst_map_get(&h->node_ids, name, &index)) {
            mst_map_set(&h->node_ids, name, index);
            mst_vec_push(&h->nodes, nodes->name[row]);
        }
        h->node_of_row.v[row] = (uint32_t)index;
    }
}

static struct mst_history_resource *resource_named(struct mst_history *h, struct mst_str name)
{
    for (uint32_t i = 0; i < h->resources.n; i++)
        if (mst_str_eq(h->resources.v[i].name, name))
            return &h->resources.v[i];
    mst_vec_push(&h->resources, (struct mst_history_resource){ .name = name });
    return &h->resources.v[h->resources.n - 1];
}

static void sample_nodes(struct mst_history *h, const struct mst_cluster *cluster,
                         const struct mst_top *top)
{
    index_nodes(h, &cluster->nodes);
    for (uint32_t column = 0; column < top->names.n; column++) {
        struct mst_history_resource *r = resource_named(h, top->names.v[column]);
        record(h, &r->total, top->used.v[column], top->allocatable.v[column]);
        while (r->by_node.n < h->nodes.n)
            mst_vec_push(&r->by_node, (struct mst_history_series){ .sample = 0 });
        for (uint32_t row = 0; row < cluster->nodes.count; row++) {
            const struct mst_use use = mst_top_use(top, cluster, top->resources.v[column], row);
            record(h, &r->by_node.v[h->node_of_row.v[row]], use.used, use.of);
        }
    }
    for (uint32_t i = 0; i < h->resources.n; i++) { /* what was not sampled is gone */
        struct mst_history_resource *r = &h->resources.v[i];
        if (r->total.sample != h->sample)
            record(h, &r->total, 0, 0);
        for (uint32_t node = 0; node < r->by_node.n; node++)
            if (r->by_node.v[node].sample != h->sample)
                record(h, &r->by_node.v[node], 0, 0);
    }
}

/* ---- groups ---- */

static void note_topology(struct mst_history *h, const struct mst_cluster *c,
                          const struct mst_group_row *g)
{
    for (uint32_t i = 0; i < g->topology_keys.n; i++)
        mst_map_set(&h->topology_keys, mst_sym_str(c->syms, g->topology_keys.v[i]), 0);
}

static struct mst_history_group *group_at(struct mst_history *h, const struct mst_cluster *c,
                                          uint32_t row)
{
    const struct mst_group_row *g = &c->groups.v[row];
    while (h->group_of_row.n <= row)
        mst_vec_push(&h->group_of_row, UINT32_MAX);
    uint64_t index = h->group_of_row.v[row];
    if (index < h->groups.n && h->groups.v[index].ns == g->ns &&
        mst_str_eq(h->groups.v[index].name, g->name))
        return &h->groups.v[index];
    const struct mst_str key =
        mst_arena_printf(&h->arena, "%.*s/%.*s", MST_ARG(mst_sym_str(c->syms, g->ns)),
                         MST_ARG(g->name));
    if (!mst_map_get(&h->group_ids, key, &index)) {
        index = h->groups.n;
        mst_map_set(&h->group_ids, key, index);
        mst_vec_push(&h->groups, (struct mst_history_group){
                                     .ns = g->ns, .name = mst_arena_str(&h->arena, g->name) });
    }
    h->group_of_row.v[row] = (uint32_t)index;
    return &h->groups.v[index];
}

static void sum_requests(struct mst_history_group *group, const struct mst_cluster *c,
                         const struct mst_top *top, uint32_t row)
{
    group->requests.n = 0;
    for (uint32_t column = 0; column < top->resources.n; column++) {
        __int128 sum = 0;
        MST_EACH_TREE_POD (p, c, row)
            if (mst_state_is_present(mst_pod_state_of(c, p)))
                sum += mst_top_request(top, c, top->resources.v[column], p);
        const int64_t amount = (int64_t)MST_MIN(sum, (__int128)INT64_MAX);
        if (amount)
            mst_vec_push(&group->requests,
                         (struct mst_history_request){ top->names.v[column], amount });
    }
}

static struct mst_extent extent_of(struct mst_history *h, const struct mst_cluster *c, uint32_t row)
{
    MST_VEC(uint32_t) rows = { 0 };
    MST_EACH_TREE_POD (p, c, row)
        if (c->pods.v[p].node != MST_ROW_NONE && mst_member_is_live(c, p) &&
            mst_levels_concern(h->levels, c, p))
            mst_vec_push(&rows, c->pods.v[p].node);
    const struct mst_extent extent = mst_extent_of(h->levels, &c->nodes, rows.v, rows.n, &h->arena);
    mst_vec_done(&rows);
    return extent;
}

static void sample_group(struct mst_history *h, const struct mst_cluster *c,
                         const struct mst_top *top, uint32_t row)
{
    const struct mst_group_row shown = mst_shown_row(c, row), *g = &shown;
    struct mst_history_group *group = group_at(h, c, row);
    struct mst_history_phase now = {
        .at_ms = h->at_ms,
        .min_count = g->policy == MST_POLICY_GANG ? MST_MAX(g->min_count, (int64_t)1) : 1,
    };
    group->sample = h->sample;
    if (!group->parent.n && g->tree.parent != MST_ROW_NONE)
        group->parent = mst_arena_str(&h->arena, c->groups.v[g->tree.parent].name);
    MST_EACH_TREE_POD (p, c, row) {
        if (!mst_state_is_present(mst_pod_state_of(c, p)))
            continue;
        now.members++;
        now.bound += c->pods.v[p].assigned;
        if (c->pods.v[p].assigned)
            now.node_hash = mst_hash_mix(now.node_hash, c->pods.v[p].node_name);
    }
    /* Pods of one gang end microseconds apart: only the last state of a millisecond is kept. */
    struct mst_history_phase last = { .at_ms = -1 };
    if (group->phases.n)
        last = group->phases.v[group->phases.n - 1];
    if (last.members == now.members && last.bound == now.bound && last.min_count == now.min_count &&
        last.node_hash == now.node_hash)
        return;
    if (now.members >= group->members_max) {
        group->members_max = now.members;
        group->priority = g->priority;
        sum_requests(group, c, top, row);
    }
    if (h->levels && now.bound >= group->bound_max) {
        group->bound_max = now.bound;
        group->extent = extent_of(h, c, row);
    }
    const bool replaces = last.at_ms == now.at_ms;
    group->phases.n -= replaces;
    now.nodes.v = replaces && last.bound >= now.bound ? last.nodes.v
                                                      : MST_NEW_N(&h->arena, mst_sym, now.bound);
    MST_EACH_TREE_POD (p, c, row)
        if (c->pods.v[p].assigned && mst_member_is_live(c, p))
            now.nodes.v[now.nodes.n++] = c->pods.v[p].node_name;
    mst_vec_push(&group->phases, now);
}

void mst_history_sample(struct mst_history *h, const struct mst_cluster *cluster, int64_t at_ms)
{
    mst_assert(at_ms >= h->at_ms);
    h->at_ms = at_ms;
    h->sample++;
    struct mst_top top = { 0 };
    mst_top_columns(&top, cluster);
    sample_nodes(h, cluster, &top);
    for (uint32_t row = 0; row < cluster->groups.n; row++) {
        const struct mst_group_row *g = &cluster->groups.v[row];
        if (!g->live || (!g->composite && g->first_pod == MST_ROW_NONE))
            continue;
        note_topology(h, cluster, g);
        if (mst_is_shown_pod_group(cluster, row))
            sample_group(h, cluster, &top, row);
    }
    mst_top_done(&top);
    for (uint32_t i = 0; i < h->groups.n; i++)
        if (h->groups.v[i].sample == h->sample - 1)
            mst_vec_push(&h->groups.v[i].phases, (struct mst_history_phase){ .at_ms = at_ms });
}

void mst_history_done(struct mst_history *h)
{
    for (uint32_t i = 0; i < h->resources.n; i++) {
        struct mst_history_resource *r = &h->resources.v[i];
        for (uint32_t node = 0; node < r->by_node.n; node++)
            mst_vec_done(&r->by_node.v[node].points);
        mst_vec_done(&r->by_node);
        mst_vec_done(&r->total.points);
    }
    for (uint32_t i = 0; i < h->groups.n; i++) {
        mst_vec_done(&h->groups.v[i].phases);
        mst_vec_done(&h->groups.v[i].requests);
    }
    mst_vec_done(&h->resources);
    mst_vec_done(&h->groups);
    mst_vec_done(&h->nodes);
    mst_vec_done(&h->node_of_row);
    mst_vec_done(&h->group_of_row);
    mst_map_done(&h->node_ids);
    mst_map_done(&h->group_ids);
    mst_map_done(&h->topology_keys);
    mst_arena_done(&h->arena);
}
