/*
 * unreadable.c - see unreadable.h.
 */
#include "cluster/unreadable.h"

#include "cluster/affinity.h"

bool mst_cluster_availability_set(struct mst_cluster *cluster, const struct mst_object *report,
                                  bool exists)
{
    const struct mst_apis before = cluster->apis, *now = &cluster->apis;
    (void)mst_apis_take(&cluster->apis, report, exists);
    cluster->namespace_generation += mst_apis_unreadable(&before, MST_KIND_NAMESPACE) !=
                                     mst_apis_unreadable(now, MST_KIND_NAMESPACE);
    /* A refused watch concerns only the adapters, and is no reason to retry other jobs. */
    return now->generation != before.generation || now->reported != before.reported;
}

/* ---- groups ---- */

/* The kind of the first native object that is missing on the way to the root, if any. */
static mst_kinds missing_kind(const struct mst_group_row *g)
{
    if (g->hold.n || (g->known && (g->tree.root != MST_ROW_NONE || g->tree.cyclic)))
        return 0;
    return MST_KIND_BIT(g->known || g->composite ? MST_KIND_COMPOSITE_POD_GROUP
                                                 : MST_KIND_POD_GROUP);
}

struct mst_str mst_group_unavailable(const struct mst_cluster *cluster, uint32_t group,
                                     struct mst_arena *arena)
{
    return mst_apis_reason(&cluster->apis, missing_kind(&cluster->groups.v[group]), arena);
}

bool mst_pod_group_unreadable(const struct mst_cluster *cluster, uint32_t pod)
{
    const uint32_t group = cluster->pods.v[pod].group;
    if (group == MST_ROW_NONE)
        return false;
    const struct mst_group_row *g = &cluster->groups.v[group];
    return g->unreadable || (cluster->apis.unreadable & missing_kind(g));
}

/* ---- namespaces ---- */

static bool has_own_selector(const struct mst_pod_affinity *a)
{
    for (uint32_t i = 0; i < a->required.n; i++)
        if (mst_term_reads_namespaces(&a->required.v[i]))
            return true;
    for (uint32_t i = 0; i < a->preferred.n; i++)
        if (mst_term_reads_namespaces(&a->preferred.v[i].term))
            return true;
    return false;
}

static bool may_repel(const struct mst_cluster *c, const struct mst_affinity *a, uint32_t labels)
{
    for (uint32_t i = 0; a && i < a->anti.required.n; i++)
        if (mst_term_reads_namespaces(&a->anti.required.v[i]) &&
            mst_selector_means(c, &a->anti.required.v[i].label_selector, labels))
            return true;
    return false;
}

static bool is_on_a_node(const struct mst_cluster *c, uint32_t affinity)
{
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (p->live && p->affinity == affinity && (p->assigned || p->assumed))
            return true;
    }
    return false;
}

bool mst_class_needs_namespaces(const struct mst_cluster *cluster, const struct mst_class *klass)
{
    if (klass->labels == UINT32_MAX)
        return false;
    const struct mst_affinity *own = mst_cluster_affinity(cluster, klass->affinity);
    if (own && (has_own_selector(&own->affinity) || has_own_selector(&own->anti)))
        return true;
    for (uint32_t id = 1; id < cluster->affinities.n; id++)
        if (may_repel(cluster, cluster->affinities.v[id], klass->labels) &&
            is_on_a_node(cluster, id))
            return true;
    return false;
}
