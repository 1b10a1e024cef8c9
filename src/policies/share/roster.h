/*
 * roster.h - jobs of one leaf in queue order. Changes at either end take constant time.
 */
#ifndef MST_ROSTER_H
#define MST_ROSTER_H

#include "base/mem.h"

struct mst_roster_entry {
    int64_t since_ns;
    uint64_t serial;
    int32_t priority;
    uint32_t slot;  /* of the job */
    uint64_t shape; /* equal for jobs that queues treat alike */
    int64_t delay_ns;
};

/* Zero-initialised is empty. */
struct mst_roster {
    struct mst_roster_entry *memory;
    uint32_t begin, n, cap;
};

/* The order of the scheduling queue. */
static inline bool mst_roster_before(const struct mst_roster_entry *a,
                                     const struct mst_roster_entry *b)
{
    if (a->priority != b->priority)
        return a->priority > b->priority;
    if (a->since_ns + a->delay_ns != b->since_ns + b->delay_ns)
        return a->since_ns + a->delay_ns < b->since_ns + b->delay_ns;
    return a->serial != b->serial ? a->serial < b->serial : a->slot < b->slot;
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
void mst_roster_done(struct mst_roster *roster);

#endif
