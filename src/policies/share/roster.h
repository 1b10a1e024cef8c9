/*
 * roster.h - jobs of one leaf in queue order. Changes at either end take constant time.
 */
#ifndef MST_ROSTER_H
#define MST_ROSTER_H

#include "queue/turn.h"

struct mst_roster_entry {
    struct mst_turn turn;
    uint64_t shape; /* equal for jobs that queues treat alike */
    uint32_t slot;  /* of the job */
};

/* Zero-initialised is empty. */
struct mst_roster {
    struct mst_roster_entry *memory;
    uint32_t begin, n, cap;
};

static inline bool mst_roster_before(const struct mst_roster_entry *a,
                                     const struct mst_roster_entry *b)
{
    const int order = mst_turn_compare_in_team(&a->turn, &b->turn);
    return order ? order < 0 : a->slot < b->slot;
}

static inline bool mst_roster_same(const struct mst_roster_entry *a,
                                   const struct mst_roster_entry *b)
{
    return a->slot == b->slot && a->shape == b->shape &&
           !memcmp(&a->turn, &b->turn, sizeof(a->turn));
}

/* `i` is less than roster->n. Valid until the roster changes. */
static inline const struct mst_roster_entry *mst_roster_at(const struct mst_roster *roster,
                                                           uint32_t i)
{
    return &roster->memory[roster->begin + i];
}

/* Its job must not be there yet. */
void mst_roster_add(struct mst_roster *roster, const struct mst_roster_entry *entry);
/* It must be there, with the same place in the order (asserted). */
void mst_roster_remove(struct mst_roster *roster, const struct mst_roster_entry *entry);
/* Restores the order after the loads of users have changed. */
void mst_roster_sort(struct mst_roster *roster);
void mst_roster_done(struct mst_roster *roster);

#endif
