/*
 * roster.c - see roster.h. A sorted array with room at both ends; the shorter side moves.
 */
#include "share/roster.h"

#include "base/sort.h"

static uint32_t place_of(const struct mst_roster *roster, const struct mst_roster_entry *entry)
{
    uint32_t low = 0;
    for (uint32_t high = roster->n; low < high;) {
        const uint32_t middle = low + (high - low) / 2;
        if (mst_roster_before(mst_roster_at(roster, middle), entry))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static void recentre(struct mst_roster *roster)
{
    const uint32_t margin = roster->n / 2 + 2, cap = roster->n + 2 * margin;
    struct mst_roster_entry *memory = mst_calloc(cap, sizeof(*memory));
    if (roster->n)
        memcpy(memory + margin, mst_roster_at(roster, 0), roster->n * sizeof(*memory));
    mst_free(roster->memory);
    *roster = (struct mst_roster){ memory, margin, roster->n, cap };
}

void mst_roster_add(struct mst_roster *roster, const struct mst_roster_entry *entry)
{
    if (!roster->begin || roster->begin + roster->n == roster->cap)
        recentre(roster);
    const uint32_t at = place_of(roster, entry);
    struct mst_roster_entry *v = roster->memory + roster->begin;
    if (at < roster->n / 2) {
        memmove(v - 1, v, at * sizeof(*v));
        roster->begin--;
    } else {
        memmove(v + at + 1, v + at, (roster->n - at) * sizeof(*v));
    }
    roster->memory[roster->begin + at] = *entry;
    roster->n++;
}

void mst_roster_remove(struct mst_roster *roster, const struct mst_roster_entry *entry)
{
    const uint32_t at = place_of(roster, entry);
    mst_assert(at < roster->n && mst_roster_at(roster, at)->slot == entry->slot);
    struct mst_roster_entry *v = roster->memory + roster->begin;
    roster->n--;
    if (at < roster->n / 2) {
        memmove(v + 1, v, at * sizeof(*v));
        roster->begin++;
    } else {
        memmove(v + at, v + at + 1, (roster->n - at) * sizeof(*v));
    }
}

static int by_turn(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    return mst_roster_before(a, b) ? -1 : 1;
}

void mst_roster_sort(struct mst_roster *roster)
{
    for (uint32_t i = 1; i < roster->n; i++)
        if (mst_roster_before(mst_roster_at(roster, i), mst_roster_at(roster, i - 1))) {
            mst_sort(roster->memory + roster->begin, roster->n, sizeof(*roster->memory), by_turn,
                     NULL);
            return;
        }
}

void mst_roster_done(struct mst_roster *roster)
{
    mst_free(roster->memory);
    *roster = (struct mst_roster){ 0 };
}
