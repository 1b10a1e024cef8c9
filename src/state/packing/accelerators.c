/*
 * accelerators.c - see accelerators.h.
 */
#include "packing/accelerators.h"

#include "api/device_names.h"
#include "base/sort.h"

bool mst_accelerator_counts(const struct mst_syms *syms, mst_sym_list wanted,
                            struct mst_accelerator a)
{
    for (uint32_t i = 0; i < wanted.n; i++)
        if (wanted.v[i] == a.name)
            return true;
    return !wanted.n && mst_are_cards(mst_sym_str(syms, a.name), a.most);
}

static int by_name(const void *a, const void *b, void *syms)
{
    const struct mst_accelerator *x = a, *y = b;
    return mst_str_cmp(mst_sym_str(syms, x->name), mst_sym_str(syms, y->name));
}

struct mst_accelerators mst_accelerators_find(const struct mst_cluster *c, mst_sym_list wanted)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const mst_sym_list drivers = mst_devices_drivers(c->devices, &arena);
    struct mst_accelerator *v =
        MST_NEW_N(&arena, struct mst_accelerator, c->nodes.resource_count + drivers.n);
    uint32_t n = 0;
    for (uint32_t r = MST_RES_FIXED; r < c->nodes.resource_count; r++) {
        const int64_t most = c->nodes.resource_extended[r] ? mst_nodes_most(&c->nodes, r) : 0;
        v[n] = (struct mst_accelerator){ c->nodes.resource_name[r], r,
                                         (int32_t)MST_MIN(most, (int64_t)MST_UNITS_MAX) };
        n += most > 0 && mst_accelerator_counts(c->syms, wanted, v[n]);
    }
    for (uint32_t i = 0; i < drivers.n; i++) {
        v[n] = (struct mst_accelerator){ .name = drivers.v[i], .column = MST_RES_NONE };
        n += mst_accelerator_counts(c->syms, wanted, v[n]);
    }
    mst_sort(v, n, sizeof(*v), by_name, c->syms);
    struct mst_accelerators found = { .n = MST_MIN(n, (uint32_t)MST_ACCELERATORS_MAX) };
    memcpy(found.v, v, found.n * sizeof(*v));
    return found;
}

uint64_t mst_accelerators_version(const struct mst_cluster *c)
{
    return c->nodes.set_generation + c->nodes.extended_generation +
           mst_devices_drivers_version(c->devices); /* none goes back */
}

struct mst_cards mst_accelerator_cards(const struct mst_cluster *c, const struct mst_accelerator *a,
                                       uint32_t row)
{
    if (a->column == MST_RES_NONE)
        return mst_devices_cards(c->devices, row, a->name);
    const int64_t total = MST_MAX(c->nodes.allocatable[a->column][row], (int64_t)0);
    const int64_t free = mst_nodes_free(&c->nodes, a->column, row);
    return (struct mst_cards){ .total = (int32_t)MST_MIN(total, (int64_t)MST_UNITS_MAX),
                               .whole = (int32_t)MST_MIN(free, (int64_t)MST_UNITS_MAX) };
}

static bool requests(const struct mst_usage *usage, uint32_t column)
{
    for (uint32_t i = 0; i < usage->amounts.n; i++)
        if (usage->amounts.v[i].resource == column)
            return true;
    return false;
}

int32_t mst_accelerator_users(const struct mst_cluster *c, const struct mst_accelerator *a,
                              uint32_t row)
{
    int32_t users = 0;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next)
        users += a->column == MST_RES_NONE
                     ? mst_devices_pod_uses(c->devices, pod, a->name)
                     : requests(mst_cluster_usage(c, c->pods.v[pod].usage), a->column);
    return users;
}

struct mst_appetite mst_appetite_of(const struct mst_accelerators *accelerators,
                                    const struct mst_usage *usage)
{
    struct mst_appetite appetite = { 0 };
    for (uint32_t i = 0; i < usage->amounts.n; i++) {
        const struct mst_amount *amount = &usage->amounts.v[i];
        const int32_t count = (int32_t)MST_MIN(amount->amount, (int64_t)MST_UNITS_MAX);
        if (amount->resource == MST_RES_CPU)
            appetite.cpu = amount->amount;
        if (amount->resource == MST_RES_MEMORY)
            appetite.memory = amount->amount;
        for (uint32_t k = 0; amount->resource >= MST_RES_FIXED && k < accelerators->n; k++)
            if (accelerators->v[k].name == amount->name)
                mst_takes_add(&appetite.takes, (struct mst_take){ amount->name, count, MST_CARD });
    }
    return appetite;
}
