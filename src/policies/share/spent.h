/*
 * spent.h - whether a spent allocation is what puts a team behind another, for explanations.
 *
 * Not here: any decision. Those follow from the priorities that teams/allocation.h has set.
 */
#ifndef MST_SHARE_SPENT_H
#define MST_SHARE_SPENT_H

#include "share/report.h"

/*
 * Returns the queue on the leaf's path whose allocation alone ranks it below another leaf, or
 * MST_TEAM_NONE. Either leaf may be MST_TEAM_NONE.
 */
uint32_t mst_spent_against(const struct mst_team_tree *tree, uint32_t leaf, uint32_t other);

typedef enum {
    MST_RIVAL_BORROWS, /* It uses or wants more than its guarantee. */
    MST_RIVAL_WAITS,   /* It has waiting jobs beyond its guarantee. */
} mst_rivalry;

/*
 * Returns mst_spent_text for a queue on the leaf's path that goes after such a sibling only because
 * of its allocation, or an absent span. Takes MST_TEAM_NONE. O(siblings) for each spent queue.
 */
struct mst_str mst_goes_last_text(const struct mst_engine *engine, uint32_t leaf,
                                  mst_rivalry rivalry, struct mst_arena *arena);

/* For the Event WaitingToStart (backlog/notices.h). */
void mst_remark_on_spent(struct mst_engine *engine, struct mst_ref job, struct mst_buf *out);

/* These follow mst_spent_text for a waiting job, and for a running one. */
#define MST_SO_GOES_LAST ", so it gets spare GPUs after its equals"
#define MST_SO_YIELDS_FIRST ", so it loses borrowed GPUs before its equals"

/* Returns whether a pod with that amount counts as using GPUs, even if no node offers them yet. */
bool mst_resource_spends_hours(struct mst_str name, int64_t amount);

struct mst_share;
/* Returns whether the pod has a held place, and the pod before it uses no GPUs any more. */
bool mst_succeeds_old_pod(const struct mst_share *s, uint32_t pod);

#endif
