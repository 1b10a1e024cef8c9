/*
 * time_sums.c - see time_sums.h.
 */
#include "share/time_sums.h"

static uint32_t place_of(const mst_time_sums *sums, int64_t at_s)
{
    uint32_t low = 0;
    for (uint32_t high = sums->n; low < high;) {
        const uint32_t middle = low + (high - low) / 2;
        if (sums->v[middle].at_s < at_s)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

void mst_time_sums_add(mst_time_sums *sums, int64_t at_s, int64_t amount)
{
    if (!amount)
        return;
    const uint32_t i = place_of(sums, at_s);
    if (i == sums->n || sums->v[i].at_s != at_s) {
        mst_vec_push(sums, (struct mst_time_sum){ 0 });
        memmove(sums->v + i + 1, sums->v + i, (sums->n - 1 - i) * sizeof(*sums->v));
        sums->v[i] = (struct mst_time_sum){ .at_s = at_s };
    }
    sums->v[i].amount += amount;
    mst_assert(sums->v[i].amount >= 0);
    if (!sums->v[i].amount)
        memmove(sums->v + i, sums->v + i + 1, (--sums->n - i) * sizeof(*sums->v));
}

int64_t mst_time_sums_since(const mst_time_sums *sums, int64_t from_s)
{
    int64_t total = 0;
    for (uint32_t i = place_of(sums, from_s); i < sums->n; i++)
        total += sums->v[i].amount;
    return total;
}

int64_t mst_time_sums_shortfall(const mst_time_sums *sums, int64_t from_s, int64_t amount)
{
    for (uint32_t i = sums->n; amount > 0 && i > 0 && sums->v[i - 1].at_s >= from_s; i--)
        amount -= sums->v[i - 1].amount;
    return MST_MAX(amount, (int64_t)0);
}
