/*
 * idle_cards.c - see idle_cards.h.
 */
#include "cluster/idle_cards.h"

#include "api/device_names.h"
#include "cluster/fit.h"

static const struct mst_amount *card_request(const struct mst_cluster *c,
                                             const struct mst_usage *usage)
{
    MST_EACH_ITEM (want, usage->amounts)
        if (want->amount > 0 && mst_is_accelerator(mst_sym_str(c->syms, want->name)))
            return want;
    return NULL;
}

/* Returns how many pods, up to `most`, the node takes as far as one request is concerned. */
static int64_t pods_by(const struct mst_nodes *nodes, const struct mst_amount *want, uint32_t row,
                       int64_t most)
{
    const int64_t left = mst_nodes_free(nodes, want->resource, row);
    return left < want->amount ? 0 : MST_MIN(left / want->amount, most);
}

/* As pods_by, for the accelerators of the demand's row `i`. */
static int64_t pods_by_cards(const struct mst_nodes *nodes, struct mst_card_demand demand,
                             const struct mst_amount *cards, uint32_t i)
{
    const uint32_t row = demand.rows[i];
    if (cards && nodes->allocatable[cards->resource][row] > 0)
        return pods_by(nodes, cards, row, demand.pods);
    return demand.by_devices ? MST_MIN(demand.by_devices[i], demand.pods) : 0;
}

static const char *where_text(const struct mst_cluster *c, const struct mst_amount *cards)
{
    if (!cards)
        return " on the nodes with free devices";
    return mst_str_contains(mst_sym_str(c->syms, cards->name), "gpu")
               ? " on the nodes with free GPUs"
               : " on the nodes with free accelerators";
}

static bool only_cards_suffice(const struct mst_nodes *nodes, struct mst_card_demand demand,
                               const struct mst_amount *cards)
{
    int64_t by_cards = 0, by_all = 0;
    for (uint32_t i = 0; i < demand.row_count; i++) {
        const int64_t pods = pods_by_cards(nodes, demand, cards, i);
        if (!pods)
            continue;
        const int64_t fit = mst_fit_count(nodes, demand.usage, demand.rows[i], MST_FIT_OFFERED);
        by_cards += pods;
        by_all += MST_MIN(pods, fit);
    }
    return by_cards >= demand.pods && by_all < demand.pods;
}

bool mst_lack_beside_cards(const struct mst_cluster *c, struct mst_card_demand demand,
                           struct mst_lack *out)
{
    const struct mst_nodes *nodes = &c->nodes;
    const struct mst_amount *cards = card_request(c, demand.usage);
    if ((!cards && !demand.by_devices) || !only_cards_suffice(nodes, demand, cards))
        return false;
    const char *where = where_text(c, cards);
    int64_t most = 0;
    MST_EACH_ITEM (want, demand.usage->amounts) {
        if (want->amount <= 0)
            continue;
        int64_t kept_out = 0, largest = 0;
        for (uint32_t i = 0; i < demand.row_count; i++) {
            const uint32_t row = demand.rows[i];
            const int64_t pods = pods_by_cards(nodes, demand, cards, i);
            if (!pods || nodes->allocatable[want->resource][row] <= 0)
                continue;
            kept_out += pods - pods_by(nodes, want, row, pods);
            largest = MST_MAX(largest, mst_nodes_free(nodes, want->resource, row));
        }
        if (kept_out > most) {
            most = kept_out;
            *out = (struct mst_lack){ want->resource, largest, where };
        }
    }
    mst_assert(most > 0);
    return true;
}

bool mst_lacks_devices(struct mst_card_demand demand)
{
    if (!demand.by_devices)
        return false;
    int64_t pods = 0;
    for (uint32_t i = 0; i < demand.row_count; i++)
        pods += MST_MIN(demand.by_devices[i], demand.pods);
    return pods < demand.pods;
}
