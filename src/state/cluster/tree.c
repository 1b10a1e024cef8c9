/*
 * tree.c - links between groups, and what each group derives from its ancestors and children.
 *
 * Cost: a pod that joins or leaves updates only the ancestors whose readiness flips. A change to a
 *       group updates the groups below it.
 */
#include "cluster/tree.h"

#include "base/sort.h"
#include "cluster/cluster_internal.h"

static struct mst_tree_node *node_of(const struct mst_cluster *cluster, uint32_t group)
{
    return &cluster->groups.v[group].tree;
}

const char *mst_scheduled_condition_type(bool composite)
{
    return composite ? "CompositePodGroupInitiallyScheduled" : "PodGroupInitiallyScheduled";
}

/* ---- walks ---- */

/* A group has one parent, so the only group that a downward walk can meet twice is its first. */
static uint32_t skip_top(const struct mst_cluster *cluster, uint32_t top, uint32_t group)
{
    return group == top ? node_of(cluster, top)->next : group;
}

uint32_t mst_tree_next(const struct mst_cluster *cluster, uint32_t top, uint32_t group)
{
    uint32_t next = skip_top(cluster, top, node_of(cluster, group)->first_child);
    for (; next == MST_ROW_NONE && group != top; group = node_of(cluster, group)->parent)
        next = skip_top(cluster, top, node_of(cluster, group)->next);
    return next;
}

uint32_t mst_tree_size(const struct mst_cluster *cluster, uint32_t top)
{
    uint32_t n = 0;
    for (uint32_t at = top; at != MST_ROW_NONE; at = mst_tree_next(cluster, top, at))
        n++;
    return n;
}

static uint32_t first_pod_from(const struct mst_cluster *cluster, uint32_t top, uint32_t group)
{
    for (; group != MST_ROW_NONE; group = mst_tree_next(cluster, top, group))
        if (cluster->groups.v[group].first_pod != MST_ROW_NONE)
            return cluster->groups.v[group].first_pod;
    return MST_ROW_NONE;
}

uint32_t mst_tree_first_pod(const struct mst_cluster *cluster, uint32_t top)
{
    return first_pod_from(cluster, top, top);
}

uint32_t mst_tree_next_pod(const struct mst_cluster *cluster, uint32_t top, uint32_t pod)
{
    const struct mst_pod_row *p = &cluster->pods.v[pod];
    if (p->group_next != MST_ROW_NONE || p->group == top)
        return p->group_next;
    return first_pod_from(cluster, top, mst_tree_next(cluster, top, p->group));
}

static int compare_names(const void *a, const void *b, void *ctx)
{
    const struct mst_cluster *c = ctx;
    const struct mst_pod_row *p = &c->pods.v[*(const uint32_t *)a],
                             *q = &c->pods.v[*(const uint32_t *)b];
    if (p->group == q->group || node_of(c, p->group)->cyclic)
        return mst_str_cmp(p->name, q->name);
    const struct mst_group_row *x = &c->groups.v[p->group], *y = &c->groups.v[q->group];
    while (x->tree.parent != y->tree.parent) {
        if (x->tree.depth > y->tree.depth)
            x = &c->groups.v[x->tree.parent];
        else
            y = &c->groups.v[y->tree.parent];
    }
    return x->composite != y->composite ? y->composite - x->composite
                                        : mst_str_cmp(x->name, y->name);
}

void mst_tree_sort_pods(const struct mst_cluster *cluster, uint32_t *pods, uint32_t n)
{
    mst_sort(pods, n, sizeof(*pods), compare_names, (void *)cluster);
}

bool mst_tree_satisfied(const struct mst_cluster *cluster, uint32_t group, mst_leaf_count *count,
                        const void *ctx)
{
    if (node_of(cluster, group)->cyclic)
        return false;
    MST_VEC(uint32_t) open = { 0 }; /* satisfied children so far, of each ancestor of `at` */
    for (uint32_t at = group;; at = node_of(cluster, at)->next) {
        for (; node_of(cluster, at)->child_count; at = node_of(cluster, at)->first_child)
            mst_vec_push(&open, 0);
        uint32_t have = count ? count(cluster, at, ctx) : cluster->groups.v[at].scheduled_count;
        for (;; at = node_of(cluster, at)->parent, have = open.v[--open.n]) {
            const struct mst_group_row *g = &cluster->groups.v[at];
            const bool satisfied = have >= (count ? g->declared_min_count : g->min_count);
            if (!open.n) {
                mst_vec_done(&open);
                return satisfied;
            }
            open.v[open.n - 1] += satisfied;
            if (node_of(cluster, at)->next != MST_ROW_NONE)
                break;
        }
    }
}

/* ---- readiness ---- */

static bool is_ready(const struct mst_group_row *g)
{
    return g->known && (g->composite ? g->tree.ready_children : g->all_count) >= g->min_count;
}

/* All flips of one call have the same direction, so it also ends on a cycle. */
void mst_tree_recount(struct mst_cluster *cluster, uint32_t group)
{
    for (;;) {
        struct mst_group_row *g = &cluster->groups.v[group];
        if (g->tree.ready == is_ready(g))
            return;
        g->tree.ready = !g->tree.ready;
        group = g->tree.parent;
        if (group == MST_ROW_NONE)
            return;
        if (g->tree.ready)
            node_of(cluster, group)->ready_children++;
        else
            node_of(cluster, group)->ready_children--;
    }
}

/* ---- links ---- */

static bool comes_before(const struct mst_group_row *a, const struct mst_group_row *b)
{
    if (a->created.unix_s != b->created.unix_s)
        return a->created.unix_s < b->created.unix_s;
    const int order = mst_str_cmp(a->name, b->name);
    return order ? order < 0 : a->composite;
}

static void unlink_child(struct mst_cluster *cluster, uint32_t group)
{
    struct mst_tree_node *n = node_of(cluster, group);
    const uint32_t parent = n->parent;
    struct mst_tree_node *p = node_of(cluster, parent);
    *(n->prev == MST_ROW_NONE ? &p->first_child : &node_of(cluster, n->prev)->next) = n->next;
    *(n->next == MST_ROW_NONE ? &p->last_child : &node_of(cluster, n->next)->prev) = n->prev;
    n->parent = n->prev = n->next = MST_ROW_NONE;
    p->child_count--;
    p->ready_children -= n->ready;
    mst_tree_recount(cluster, parent);
}

/* Searches from the end: a new child is usually the youngest. */
static void link_child(struct mst_cluster *cluster, uint32_t group, uint32_t parent)
{
    struct mst_tree_node *n = node_of(cluster, group), *p = node_of(cluster, parent);
    mst_assert(cluster->groups.v[parent].composite);
    n->parent = parent;
    n->prev = p->last_child;
    while (n->prev != MST_ROW_NONE &&
           comes_before(&cluster->groups.v[group], &cluster->groups.v[n->prev])) {
        n->next = n->prev;
        n->prev = node_of(cluster, n->prev)->prev;
    }
    *(n->prev == MST_ROW_NONE ? &p->first_child : &node_of(cluster, n->prev)->next) = group;
    *(n->next == MST_ROW_NONE ? &p->last_child : &node_of(cluster, n->next)->prev) = group;
    p->child_count++;
    p->ready_children += n->ready;
    mst_tree_recount(cluster, parent);
}

static bool leads_to_cycle(const struct mst_cluster *cluster, uint32_t group)
{
    for (uint32_t i = 0; i < cluster->groups.n && group != MST_ROW_NONE; i++)
        group = node_of(cluster, group)->parent;
    return group != MST_ROW_NONE;
}

/* A group on or below a cycle inherits nothing, which keeps victim units disjoint. */
static void inherit(const struct mst_cluster *cluster, uint32_t group, bool cyclic,
                    struct mst_tree_node *n)
{
    const struct mst_group_row *g = &cluster->groups.v[group];
    n->cyclic = cyclic;
    n->depth = 1;
    n->top = group;
    n->root = g->known && n->parent == MST_ROW_NONE ? group : MST_ROW_NONE;
    n->victim_unit = g->disrupted_whole && !(cyclic && g->composite) ? group : MST_ROW_NONE;
    if (cyclic || n->parent == MST_ROW_NONE || !cluster->groups.v[n->parent].known)
        return;
    const struct mst_tree_node *p = node_of(cluster, n->parent);
    n->depth = p->depth + 1;
    n->top = p->top;
    n->root = p->root;
    if (p->victim_unit != MST_ROW_NONE)
        n->victim_unit = p->victim_unit;
}

void mst_tree_init(struct mst_cluster *cluster, uint32_t group)
{
    struct mst_tree_node *n = node_of(cluster, group);
    n->parent = n->first_child = n->last_child = n->next = n->prev = MST_ROW_NONE;
    inherit(cluster, group, false, n);
}

void mst_tree_update(struct mst_cluster *cluster, uint32_t group, uint32_t parent)
{
    const uint32_t before = node_of(cluster, group)->parent;
    const uint32_t root_before = mst_group_root(cluster, group);
    if (before != parent && before != MST_ROW_NONE)
        unlink_child(cluster, group);
    if (before != parent && parent != MST_ROW_NONE)
        link_child(cluster, group, parent);
    mst_tree_recount(cluster, group);
    const bool cyclic = leads_to_cycle(cluster, group);
    for (uint32_t at = group; at != MST_ROW_NONE; at = mst_tree_next(cluster, group, at))
        inherit(cluster, at, cyclic, node_of(cluster, at));
    if (!cluster->nominated_pod_count ||
        (!cluster->groups.v[group].composite && root_before == mst_group_root(cluster, group)))
        return;
    /* Cached verdicts depend on which nominated pods share a root. */
    for (uint32_t pod = mst_tree_first_pod(cluster, group); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(cluster, group, pod))
        if (cluster->pods.v[pod].nominated != MST_SYM_NONE)
            mst_cluster_nominee_changed(cluster, pod);
}

void mst_tree_check(const struct mst_cluster *cluster, uint32_t group)
{
    const struct mst_tree_node *n = node_of(cluster, group);
    uint32_t children = 0, ready = 0, prev = MST_ROW_NONE;
    for (uint32_t at = n->first_child; at != MST_ROW_NONE; at = node_of(cluster, at)->next) {
        mst_assert(cluster->groups.v[at].known);
        mst_assert(node_of(cluster, at)->parent == group);
        mst_assert(node_of(cluster, at)->prev == prev);
        children++;
        ready += node_of(cluster, at)->ready;
        prev = at;
    }
    mst_assert(n->last_child == prev);
    mst_assert(n->child_count == children);
    mst_assert(n->ready_children == ready);
    mst_assert(n->ready == is_ready(&cluster->groups.v[group]));
    struct mst_tree_node fresh = *n;
    inherit(cluster, group, leads_to_cycle(cluster, group), &fresh);
    mst_assert(n->cyclic == fresh.cyclic);
    mst_assert(n->depth == fresh.depth);
    mst_assert(n->top == fresh.top);
    mst_assert(n->root == fresh.root);
    mst_assert(n->victim_unit == fresh.victim_unit);
}
