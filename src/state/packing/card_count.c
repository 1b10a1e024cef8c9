/*
 * card_count.c - see card_count.h.
 */
#include "packing/card_count.h"

#include "api/device_names.h"

struct mst_card_count mst_card_count_of(const struct mst_cluster *cluster, uint32_t profile,
                                        mst_sym_list wanted)
{
    return (struct mst_card_count){ .cluster = cluster,
                                    .profile = profile,
                                    .kinds = mst_accelerators_find(cluster, wanted),
                                    .memo.declared_only = true };
}

void mst_card_count_done(struct mst_card_count *count)
{
    mst_takes_memo_done(&count->memo);
}

static bool is_kind(const struct mst_card_count *count, mst_sym name)
{
    for (uint32_t i = 0; i < count->kinds.n; i++)
        if (count->kinds.v[i].name == name)
            return true;
    return false;
}

bool mst_card_count_includes(const struct mst_card_count *count, mst_sym resource)
{
    const struct mst_cluster *c = count->cluster;
    return is_kind(count, resource) || (mst_devices_provide(c->devices, count->profile, resource) &&
                                        !mst_is_other_device(mst_sym_str(c->syms, resource)));
}

int64_t mst_card_count_pod(struct mst_card_count *count, uint32_t pod)
{
    const struct mst_cluster *c = count->cluster;
    const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[pod].usage);
    struct mst_takes claimed = { 0 };
    int64_t cards = 0;
    for (uint32_t i = 0; i < usage->amounts.n; i++) {
        const struct mst_amount *a = &usage->amounts.v[i];
        if (a->resource >= MST_RES_FIXED && mst_card_count_includes(count, a->name))
            cards += MST_MIN(a->amount, (int64_t)MST_UNITS_MAX) * MST_CARD;
    }
    if (mst_devices_pod_has_claims(c->devices, pod))
        mst_devices_pod_takes(c->devices, pod, &count->memo, &claimed);
    for (uint32_t i = 0; i < claimed.n; i++)
        if (is_kind(count, claimed.v[i].kind))
            cards += (int64_t)claimed.v[i].count * claimed.v[i].share;
    return cards;
}

int64_t mst_card_count_free(const struct mst_card_count *count, uint32_t row)
{
    int64_t sum = 0;
    for (uint32_t i = 0; i < count->kinds.n; i++) {
        const struct mst_cards cards =
            mst_accelerator_cards(count->cluster, &count->kinds.v[i], row);
        sum += (int64_t)cards.whole * MST_CARD;
        for (int32_t k = 0; k < cards.partial_count; k++)
            sum += cards.partial[k];
    }
    return sum;
}
