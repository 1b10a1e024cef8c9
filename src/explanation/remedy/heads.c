/*
 * heads.c - a Ray head that has started alone, on a node that its workers need.
 */
#include "remedy/remedy_internal.h"

void mst_remedy_own_head(struct mst_advisor *a, const struct mst_draft *base,
                         const struct mst_shortfall *s)
{
    const struct mst_cluster *c = a->cluster;
    if (!mst_ref_is_group(a->subject))
        return;
    bool *is_head = MST_NEW_N(&a->arena, bool, c->pods.n), any = false;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        is_head[pod] = p->live && p->assigned && mst_head_gang(c, pod) == a->subject.row;
        any |= is_head[pod];
    }
    if (!any)
        return;
    struct mst_edit move = { .kind = MST_FIX_MOVE };
    move.pods = mst_remedy_clear(a, base, s, is_head, &move.nodes);
    move.count = move.pods.n;
    if (move.nodes.n)
        (void)mst_advisor_try(a, base, move);
}
