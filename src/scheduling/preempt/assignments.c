/*
 * assignments.c - the members that a trial placed, for which victims must make room.
 */
#include "placement/placement.h"
#include "preempt/preempt_internal.h"

/* Sets `unseen` for the assignments of `t`, which begin at `at`; returns where they end. */
/* tidy: allow recursion: MST_ATTEMPT_DEPTH_MAX bounds the depth */
static uint32_t count_unseen(const struct mst_group_try *t, struct mst_assignment *v, uint32_t at,
                             uint32_t *unseen)
{
    const uint32_t seen = at - *unseen;
    for (uint32_t i = 0; i < t->child_count; i++)
        at = count_unseen(&t->children[i], v, at, unseen);
    for (uint32_t i = 0; !t->child_count && i < t->member_count; i++)
        if (mst_member_fitted(&t->members[i]))
            v[at++].unseen = *unseen;
    if (t->code != MST_SUCCESS)
        *unseen = at - seen;
    return at;
}

uint32_t mst_assignments_of(const struct mst_view *view, const struct mst_group_try *t,
                            struct mst_assignment *v)
{
    const bool failed_too = !view->behaviour.no_victims_for_failed_branches;
    uint32_t n = 0, unseen = 0;
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++)
        if (m->state == MST_MEMBER_PLACED || (mst_member_fitted(m) && failed_too))
            v[n++] = (struct mst_assignment){ .pod = m->pod,
                                              .node = m->pick.node,
                                              .skips = m->pick.skips,
                                              .nodes = m->nodes,
                                              .devices = m->pick.devices };
    if (failed_too && !t->waits && t->code == MST_SUCCESS) {
        const uint32_t end = count_unseen(t, v, 0, &unseen);
        mst_assert(end == n);
    }
    return n;
}
