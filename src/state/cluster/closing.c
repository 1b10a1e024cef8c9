/*
 * closing.c - see closing.h.
 */
#include "cluster/closing.h"

#include "cluster/tree.h"

/* A job that declares no run time disregards maintenance that is further away. */
enum { FAR_S = 7 * 24 * 3600 };

/* The running members of such a gang idle until it has its minimum again. */
static bool is_short_of_members(const struct mst_cluster *c, uint32_t root)
{
    for (uint32_t g = root; g != MST_ROW_NONE; g = mst_tree_next(c, root, g))
        if (c->groups.v[g].scheduled_count)
            return !mst_tree_satisfied(c, root, NULL, NULL);
    return false;
}

struct mst_stay mst_stay_of(const struct mst_cluster *c, struct mst_stay terms,
                            const uint32_t *pods, uint32_t count)
{
    terms.needed_s = terms.wanted_s = 0;
    if (!terms.start_s || !count)
        return terms;
    const uint32_t root = mst_pod_root(c, pods[0]);
    const bool gang = root != MST_ROW_NONE && !mst_entity_runs_singly(c, mst_group_ref(c, root));
    const bool recovers = gang && is_short_of_members(c, root);
    for (uint32_t i = 0; i < count; i++) {
        const struct mst_pod_row *p = &c->pods.v[pods[i]];
        if (p->runtime.daemon || p->priority > MST_USER_PRIORITY_MAX)
            continue;
        const int64_t limit_ns = mst_runtime_limit(c, pods[i], terms.trusted);
        const int64_t end_s =
            terms.start_s + (limit_ns ? limit_ns : terms.assumed_ns) / MST_NS_PER_S;
        const bool risks = recovers || p->stand_in || mst_pod_stands_in(p) ||
                           (gang ? p->movable_owner != 0 : mst_pod_bears_drain(p));
        terms.needed_s = MST_MAX(terms.needed_s, risks ? terms.start_s : end_s);
        terms.wanted_s =
            MST_MAX(terms.wanted_s, limit_ns ? end_s : MST_MAX(end_s, terms.start_s + FAR_S));
    }
    return terms;
}

struct mst_stay mst_stay_set(struct mst_cluster *c, struct mst_stay stay)
{
    const struct mst_stay old = c->stay;
    c->stay = stay;
    for (uint32_t row = 0; old.needed_s != stay.needed_s && row < c->nodes.count; row++)
        if (mst_closes_by(&c->nodes, row, old.needed_s) != mst_closing_refuses(c, row))
            mst_nodes_touch(&c->nodes, row);
    return old;
}
