/*
 * compactness.c - see compactness.h.
 */
#include "analysis/compactness.h"

#include "base/sort.h"
#include "dra/devices.h"
#include "view/level_print.h"

/* Returns how many such pods the empty node holds. */
static int64_t slots_of(const struct mst_levels *l, const struct mst_cluster *c, uint32_t pod,
                        uint32_t row)
{
    const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[pod].usage);
    int64_t slots = c->nodes.pods_allowed[row];
    for (uint32_t i = 0; i < usage->amounts.n; i++) {
        const uint32_t column = usage->amounts.v[i].resource;
        int64_t has = column < c->nodes.resource_count ? c->nodes.allocatable[column][row] : 0;
        if (!has && mst_devices_provide(c->devices, 0, usage->amounts.v[i].name))
            for (uint32_t k = 0; k < l->accelerators.n; k++)
                has += mst_accelerator_cards(c, &l->accelerators.v[k], row).total;
        if (usage->amounts.v[i].amount > 0)
            slots = MST_MIN(slots, has / usage->amounts.v[i].amount);
    }
    return slots;
}

static int largest_first(const void *a, const void *b, void *ctx)
{
    const int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    (void)ctx;
    return (x < y) - (x > y);
}

mst_compactness mst_compactness_of(const struct mst_levels *l, const struct mst_cluster *c,
                                   uint32_t pod, const uint32_t *rows, uint32_t count)
{
    MST_AUTO(mst_arena) arena = { 0 };
    int64_t *slots = MST_NEW_N(&arena, int64_t, l->v[0].domain_count + 1);
    for (uint32_t i = 0; i < l->rows.n; i++) {
        const int64_t on_node = slots_of(l, c, pod, l->rows.v[i]);
        if (on_node >= count)
            return MST_COMPACTNESS_NONE;
        slots[l->v[0].domain_of[l->rows.v[i]]] += on_node;
    }
    mst_sort(slots + 1, l->v[0].domain_count, sizeof(*slots), largest_first, NULL);
    const struct mst_level_extent used =
        mst_extent_of(l, &c->nodes, rows, count, &arena).levels.v[0];
    int64_t in_fewer = 0;
    for (uint32_t i = 1; i < used.domains; i++)
        in_fewer += slots[i];
    return used.unlabelled || in_fewer >= count ? MST_COMPACTNESS_SCATTERED
                                                : MST_COMPACTNESS_COMPACT;
}
