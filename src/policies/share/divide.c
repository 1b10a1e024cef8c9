/*
 * divide.c - see divide.h.
 */
#include "share/divide.h"

#include "base/sort.h"

struct part {
    struct mst_claimant *of;
    int64_t weight;
    __int128 remainder;
};

static int by_remainder(const void *a, const void *b, void *ctx)
{
    const struct part *x = a, *y = b;
    (void)ctx;
    return (x->remainder < y->remainder) - (x->remainder > y->remainder);
}

static int by_priority(const void *a, const void *b, void *ctx)
{
    const struct part *x = a, *y = b;
    (void)ctx;
    return (x->of->priority < y->of->priority) - (x->of->priority > y->of->priority);
}

static __int128 weight_of(const struct part *parts, uint32_t n)
{
    __int128 sum = 0;
    for (uint32_t i = 0; i < n; i++)
        sum += parts[i].weight;
    return sum;
}

/* Adds all of `amount` to the shares. */
static void apportion(int64_t amount, struct part *parts, uint32_t n)
{
    const __int128 weight = weight_of(parts, n);
    int64_t left = amount;
    mst_assert(weight > 0);
    for (uint32_t i = 0; i < n; i++) {
        const __int128 exact = (__int128)amount * parts[i].weight;
        const int64_t whole = (int64_t)(exact / weight);
        parts[i].remainder = exact - whole * weight;
        parts[i].of->share += whole;
        left -= whole;
    }
    mst_assert(left < n);
    if (left)
        mst_sort(parts, n, sizeof(*parts), by_remainder, NULL);
    for (int64_t i = 0; i < left; i++)
        parts[i].of->share++;
}

/* Satisfies those who want no more than their proportion, until none does. Returns what is left. */
static int64_t fill(int64_t amount, struct part *parts, uint32_t n)
{
    for (uint32_t before = 0; n && n != before;) {
        const __int128 weight = weight_of(parts, n), offered = amount;
        before = n;
        n = 0;
        for (uint32_t i = 0; i < before; i++) {
            struct mst_claimant *c = parts[i].of;
            if ((c->demand - c->share) * weight > offered * parts[i].weight) {
                parts[n++] = parts[i];
                continue;
            }
            amount -= c->demand - c->share;
            c->share = c->demand;
        }
    }
    if (!n)
        return amount;
    apportion(amount, parts, n);
    return 0;
}

static void divide_surplus(int64_t amount, struct mst_claimant *claimants, uint32_t count,
                           struct part *parts)
{
    uint32_t n = 0;
    bool ranked = false;
    for (uint32_t i = 0; i < count; i++) {
        struct mst_claimant *c = &claimants[i];
        if (c->share == c->demand || !c->weight)
            continue;
        parts[n++] = (struct part){ .of = c, .weight = c->weight };
        ranked |= c->priority != parts[0].of->priority;
    }
    if (ranked)
        mst_sort(parts, n, sizeof(*parts), by_priority, NULL);
    for (uint32_t first = 0, end = 0; first < n && amount; first = end) {
        while (end < n && parts[end].of->priority == parts[first].of->priority)
            end++;
        amount = fill(amount, parts + first, end - first);
    }
}

/* The weights are the guarantees that are asked for, which exceed `amount`. */
static void divide_shortage(int64_t amount, struct part *parts, uint32_t n)
{
    mst_sort(parts, n, sizeof(*parts), by_priority, NULL);
    for (uint32_t first = 0, end = 0; first < n; first = end) {
        while (end < n && parts[end].of->priority == parts[first].of->priority)
            end++;
        const __int128 wanted = weight_of(parts + first, end - first);
        const int64_t given = (int64_t)MST_MIN(wanted, (__int128)amount);
        if (given)
            apportion(given, parts + first, end - first);
        amount -= given;
    }
}

void mst_divide(int64_t total, struct mst_claimant *claimants, uint32_t count,
                struct mst_arena *arena)
{
    struct part *parts = mst_arena_alloc(arena, count * sizeof(*parts));
    mst_assert(total >= 0);
    for (uint32_t i = 0; i < count; i++) {
        struct mst_claimant *c = &claimants[i];
        parts[i] = (struct part){ .of = c, .weight = MST_MIN(c->guarantee, c->demand) };
    }
    const __int128 guaranteed = weight_of(parts, count);
    for (uint32_t i = 0; i < count; i++)
        claimants[i].share = guaranteed > total ? 0 : parts[i].weight;
    if (guaranteed > total)
        divide_shortage(total, parts, count);
    else
        divide_surplus(total - (int64_t)guaranteed, claimants, count, parts);
}

void mst_divide_units(int64_t total, int64_t unit, struct mst_claimant *claimants, uint32_t count,
                      struct mst_arena *arena)
{
    struct mst_claimant *const end = claimants + count;
    for (const struct mst_claimant *c = claimants; c < end; c++)
        unit = total % unit || c->demand % unit ? 1 : unit;
    for (struct mst_claimant *c = claimants; c < end; c++) {
        c->guarantee /= unit;
        c->demand /= unit;
    }
    mst_divide(total / unit, claimants, count, arena);
    for (struct mst_claimant *c = claimants; c < end; c++)
        c->share *= unit;
}
