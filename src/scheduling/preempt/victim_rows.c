/*
 * victim_rows.c - the nodes on which a search for victims is worth its time, in profile muster.
 */
#include "dra/nominees.h"
#include "preempt/preempt_internal.h"

enum { CLASSES_MAX = 8 }; /* A group with more kinds of members is searched on all nodes. */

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

/* Adds the rows that the pod could use. False: a victim may matter to it beyond its own node. */
static bool add_eligible(const struct mst_preempt *x, uint32_t pod, bool *eligible)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    if (mst_cluster_class(c, c->pods.v[pod].class_id)->volumes ||
        mst_devices_may_be_remote(c->devices, pod))
        return false;
    struct mst_eval *eval = mst_eval_of(x->evals, x->fw, pod);
    if (eval->pre_code != MST_SUCCESS || mst_eval_counts_pods(eval))
        return false;
    for (uint32_t row = 0; row < c->nodes.count; row++)
        eligible[row] |= !mst_verdict_excludes(x->fw, eval->verdict[row]);
    return true;
}

static bool *eligible_rows(const struct mst_preempt *x, const struct mst_group_try *t)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    bool *eligible = MST_NEW_N(x->arena, bool, c->nodes.count);
    struct mst_seats seats = { .x = x };
    mst_seats_limit(&seats, t->members, t->member_count);
    for (uint32_t i = 0, classes = 0; i < t->member_count; i++) {
        const uint32_t pod = t->members[i].pod;
        if (i && c->pods.v[pod].class_id == c->pods.v[t->members[i - 1].pod].class_id)
            continue;
        if (seats.limited || ++classes > CLASSES_MAX || !add_eligible(x, pod, eligible))
            return NULL;
    }
    return eligible;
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
    bool *eligible = !rows || memchr(rows, 1, c->nodes.count) ? eligible_rows(x, g->attempt) : NULL;
    for (uint32_t row = 0; rows && eligible && row < c->nodes.count; row++)
        eligible[row] &= rows[row];
    return eligible ? eligible : rows;
}
