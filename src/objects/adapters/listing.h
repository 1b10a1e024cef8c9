/*
 * listing.h - the adapted groups of a fixed set of objects, for reports.
 */
#ifndef MST_ADAPTERS_LISTING_H
#define MST_ADAPTERS_LISTING_H

#include "adapters/adapters.h"
#include "base/map.h"

struct mst_listed_group {
    struct mst_object *object;  /* a PodGroup or CompositePodGroup; without a policy if held */
    struct mst_str hold, notes; /* of a root */
    uint32_t succeeded; /* of a root without children: members that count in place of absent ones */
    uint32_t due, held; /* its placeholders, and those of them that have a node */
    bool lacks_role;    /* A split gang has too few masters or too few workers. */
    bool exists;
};

/* Initialise, feed `adapters`, finish, then read. It must not move in between. */
struct mst_gang_listing {
    struct mst_adapters *adapters;
    struct mst_arena *arena;
    MST_VEC(struct mst_listed_group) groups;
    MST_VEC(struct mst_str) group_names; /* by pod id */
    struct mst_map ids;
    struct mst_map joined; /* a child of a split gang -> the object of that gang */
};

/* Objects and texts are allocated in `arena`, and outlive the listing. */
void mst_gang_listing_init(struct mst_gang_listing *listing, struct mst_syms *syms,
                           mst_executor_reader *executors, bool team_queues,
                           struct mst_arena *arena);
/* Fills in `groups`. A split gang (cluster/split.h) is one PodGroup there, which has `split`. */
void mst_gang_listing_finish(struct mst_gang_listing *listing);
/* The name of the pod's native or adapted group; empty if it has none. */
struct mst_str mst_gang_listing_group(const struct mst_gang_listing *listing, uint32_t id,
                                      const struct mst_pod *pod);
void mst_gang_listing_done(struct mst_gang_listing *listing);

#endif
