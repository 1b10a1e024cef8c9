/*
 * estimates.c - see estimates.h.
 */
#include "consolidate/estimates.h"

struct mst_estimates mst_estimates_of(const struct mst_engine *engine, uint32_t pod,
                                      struct mst_arena *arena)
{
    const uint32_t profile = engine->cluster.pods.v[pod].profile;
    const mst_sym_list wanted = mst_framework_accelerators(&engine->frameworks[profile]);
    return (struct mst_estimates){ .cards = mst_card_count_of(&engine->cluster, profile, wanted),
                                   .arena = arena };
}

void mst_estimates_done(struct mst_estimates *estimates)
{
    mst_card_count_done(&estimates->cards);
    mst_map_done(&estimates->lists);
}

static bool has_column(const struct mst_card_count *cards, const struct mst_amount *a)
{
    return a->resource < MST_RES_FIXED ||
           (!mst_card_count_includes(cards, a->name) &&
            !mst_devices_provide(cards->cluster->devices, cards->profile, a->name));
}

mst_request_amounts mst_estimate_requests(struct mst_estimates *estimates, uint32_t pod)
{
    mst_request_amounts *list = mst_map_get_ptr(&estimates->lists, MST_KEY(pod));
    if (list)
        return *list;
    const struct mst_cluster *c = estimates->cards.cluster;
    const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[pod].usage);
    const int64_t cards = mst_card_count_pod(&estimates->cards, pod);
    list = MST_NEW(estimates->arena, mst_request_amounts);
    list->v = MST_NEW_N(estimates->arena, struct mst_request_amount, usage->amounts.n + 1);
    for (uint32_t i = 0; i < usage->amounts.n; i++) {
        const struct mst_amount *a = &usage->amounts.v[i];
        if (a->amount > 0 && has_column(&estimates->cards, a))
            list->v[list->n++] = (struct mst_request_amount){ a->resource, (double)a->amount };
    }
    if (cards > 0)
        list->v[list->n++] = (struct mst_request_amount){ MST_RES_CARDS, (double)cards };
    mst_map_set(&estimates->lists, MST_KEY(pod), (uintptr_t)list);
    return *list;
}

double mst_estimate_request(struct mst_estimates *estimates, uint32_t pod, uint32_t resource)
{
    const mst_request_amounts list = mst_estimate_requests(estimates, pod);
    for (uint32_t i = 0; i < list.n; i++)
        if (list.v[i].resource == resource)
            return list.v[i].amount;
    return 0;
}

double mst_estimate_free(const struct mst_estimates *estimates, uint32_t row, uint32_t resource)
{
    return (double)(resource == MST_RES_CARDS
                        ? mst_card_count_free(&estimates->cards, row)
                        : mst_nodes_free(&estimates->cards.cluster->nodes, resource, row));
}

bool mst_estimate_fits(const struct mst_estimates *estimates, mst_request_amounts wanted,
                       uint32_t row)
{
    for (uint32_t i = 0; i < wanted.n; i++)
        if (mst_estimate_free(estimates, row, wanted.v[i].resource) < wanted.v[i].amount)
            return false;
    return true;
}
