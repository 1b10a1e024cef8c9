/*
 * victim_rows.c - the nodes on which a search for victims is worth its time, in profile muster.
 */
#include "placement/need.h"
#include "preempt/preempt_internal.h"

static int32_t lowest_priority(const struct mst_cluster *c, uint32_t row)
{
    int32_t lowest = INT32_MAX;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next)
        lowest = MST_MIN(lowest, mst_pod_victim_priority(c, pod));
    return lowest;
}

bool *mst_victim_rows(const struct mst_preempt *x, struct mst_ref preemptor)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    if (!x->fw->view.behaviour.evict_on_unknown_nodes) /* Any pod may cause an error. */
        return NULL;
    bool *rows = MST_NEW_N(x->arena, bool, c->nodes.count);
    if (mst_candidate_rows(c, preemptor, rows))
        return rows;
    if (!x->cache)
        return NULL;
    const int32_t priority = mst_preemptor_priority(c, preemptor);
    while (x->cache->floors.n < c->nodes.count)
        mst_vec_push(&x->cache->floors, (struct mst_row_floor){ 0 });
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        struct mst_row_floor *floor = &x->cache->floors.v[row];
        if (floor->stamp != c->nodes.stamp[row])
            *floor = (struct mst_row_floor){ c->nodes.stamp[row], lowest_priority(c, row) };
        mst_assert_slow(floor->priority == lowest_priority(c, row));
        rows[row] = floor->priority < priority;
    }
    return rows;
}

/* A victim on any node makes room under a queue's limit. */
bool *mst_eligible_rows(const struct mst_preempt *x, const struct mst_preempting_group *g)
{
    struct mst_seats seats = { .x = x };
    mst_seats_limit(&seats, g->attempt->members, g->attempt->member_count);
    return seats.limited ? NULL : mst_rows_that_matter(g->placer, g->attempt);
}

const bool *mst_victim_rows_for(const struct mst_preempt *x, const struct mst_preempting_group *g)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    const struct mst_ref preemptor = mst_group_ref(c, g->attempt->group);
    if (!x->fw->view.behaviour.evict_on_unknown_nodes || !c->nodes.count)
        return NULL;
    /* For a job that reclaims, marking the rows costs as much as searching them. */
    const bool *rows =
        mst_rights_of(c, preemptor) < MST_RIGHTS_ENTITLED ? mst_victim_rows(x, preemptor) : NULL;
    bool *eligible = !rows || memchr(rows, 1, c->nodes.count) ? mst_eligible_rows(x, g) : NULL;
    for (uint32_t row = 0; rows && eligible && row < c->nodes.count; row++)
        eligible[row] &= rows[row];
    return eligible ? eligible : rows;
}
