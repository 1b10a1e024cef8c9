/*
 * use.c - how full the cluster is, now and over the whole run.
 */
#include "sim/use.h"

#include "dra/devices.h"

struct mst_use mst_use_of_row(const struct mst_cluster *cluster, uint32_t resource, uint32_t row)
{
    const struct mst_nodes *nodes = &cluster->nodes;
    if (resource == MST_USE_PODS)
        return (struct mst_use){ .used = nodes->pod_count[row], .of = nodes->pods_allowed[row] };
    const int64_t used = nodes->requested[resource][row], of = nodes->allocatable[resource][row];
    if (used && !of && mst_devices_provide(cluster->devices, 0, nodes->resource_name[resource]))
        return (struct mst_use){ 0 };
    return (struct mst_use){ .used = used, .of = of };
}

static void take_row(struct mst_uses *uses, const struct mst_cluster *cluster, uint32_t row)
{
    const struct mst_nodes *nodes = &cluster->nodes;
    struct mst_use_share *shares = &uses->shares.v[(size_t)row * (nodes->resource_count + 1)];
    for (uint32_t i = 0; i <= nodes->resource_count; i++) {
        const uint32_t resource = i < nodes->resource_count ? i : MST_USE_PODS;
        const struct mst_use now = mst_use_of_row(cluster, resource, row);
        uses->used[resource] += (__int128)now.used - shares[i].used;
        uses->of[resource] += (__int128)now.of - shares[i].of;
        shares[i] = (struct mst_use_share){ now.used, now.of };
    }
}

static void take_all(struct mst_uses *uses, const struct mst_cluster *cluster)
{
    const struct mst_nodes *nodes = &cluster->nodes;
    const size_t count = (size_t)nodes->count * (nodes->resource_count + 1);
    mst_vec_reserve(&uses->shares, count + 1);
    memset(uses->shares.v, 0, count * sizeof(*uses->shares.v));
    memset(uses->used, 0, sizeof(uses->used));
    memset(uses->of, 0, sizeof(uses->of));
    uses->shares.n = (uint32_t)count;
    for (uint32_t row = 0; row < nodes->count; row++)
        take_row(uses, cluster, row);
}

[[maybe_unused]] static __int128 sum_used(const struct mst_cluster *cluster, uint32_t resource)
{
    __int128 sum = 0;
    for (uint32_t row = 0; row < cluster->nodes.count; row++)
        sum += mst_use_of_row(cluster, resource, row).used;
    return sum;
}

void mst_uses_take(struct mst_uses *uses, const struct mst_cluster *cluster)
{
    const struct mst_nodes *nodes = &cluster->nodes;
    bool all = !uses->shares.n || uses->set_generation != nodes->set_generation ||
               uses->resource_count != nodes->resource_count ||
               uses->change_end < nodes->change_first ||
               mst_nodes_change_end(nodes) - uses->change_end > nodes->count;
    for (uint32_t i = 0; i < nodes->resource_count; i++) {
        if (uses->name[i] != nodes->resource_name[i]) {
            uses->v[i] = (struct mst_use){ 0 };
            all = true;
        }
        uses->name[i] = nodes->resource_name[i];
        const bool provided = mst_devices_provide(cluster->devices, 0, uses->name[i]);
        all |= provided != uses->provided[i];
        uses->provided[i] = provided;
    }
    if (all)
        take_all(uses, cluster);
    else
        for (uint64_t i = uses->change_end - nodes->change_first; i < nodes->changes.n; i++)
            take_row(uses, cluster, nodes->changes.v[i]);
    uses->set_generation = nodes->set_generation;
    uses->resource_count = nodes->resource_count;
    uses->change_end = mst_nodes_change_end(nodes);
    for (uint32_t i = 0; i <= nodes->resource_count; i++) {
        const uint32_t resource = i < nodes->resource_count ? i : MST_USE_PODS;
        struct mst_use *use = &uses->v[resource];
        mst_assert_slow(uses->used[resource] == sum_used(cluster, resource));
        use->used = (int64_t)MST_MIN(uses->used[resource], (__int128)INT64_MAX);
        use->of = (int64_t)MST_MIN(uses->of[resource], (__int128)INT64_MAX);
        use->peak = MST_MAX(use->peak, use->used);
    }
}

void mst_uses_passed(struct mst_uses *uses, int64_t ns)
{
    int64_t ms = ns / 1000000;
    mst_assert(ns >= 0);
    for (uint32_t i = 0; i <= uses->resource_count; i++) {
        struct mst_use *use = &uses->v[i < uses->resource_count ? i : MST_USE_PODS];
        use->used_time += (__int128)use->used * ms;
        use->of_time += (__int128)use->of * ms;
    }
}

void mst_uses_done(struct mst_uses *uses)
{
    mst_vec_done(&uses->shares);
}
