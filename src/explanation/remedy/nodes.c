/*
 * nodes.c - which nodes to add.
 *
 * Each round adds copies of the node that suits the first member without one, so a group that spans
 * zones or node types gets several models. mst_advisor_offer then removes the surplus. A rack does
 * not grow beyond the size that its peers have: the nodes then form a new one.
 */
#include "remedy/remedy_internal.h"

enum { ROUNDS_MAX = 10, STALLS_MAX = 4, NEW_NODES_MAX = 5000 };

struct model {
    uint32_t row;
    int64_t pods; /* an estimate of how many members one copy takes */
};

static int64_t capacity(const struct mst_advisor *a, const struct mst_shortfall *s,
                        mst_sym_list classes, uint32_t row)
{
    const struct mst_cluster *c = a->cluster;
    int64_t pods = MST_MIN(c->nodes.pods_allowed[row], (int64_t)s->missing);
    for (uint32_t i = 0; i < s->usage.amounts.n; i++)
        pods = MST_MIN(pods, mst_advisor_usable(a, s->usage.amounts.v[i].resource, row) /
                                 s->usage.amounts.v[i].amount);
    for (uint32_t i = 0; i < classes.n; i++) {
        const int64_t wanted = mst_devices_of_pod(c->devices, classes.v[i], s->member->pod);
        const int64_t total = wanted ? mst_devices_published(c->devices, classes.v[i], row) : 0;
        pods = wanted ? MST_MIN(pods, total / wanted) : pods;
    }
    MST_EACH_ITEM (port, s->usage.ports)
        pods = MST_MIN(pods, mst_port_is_taken(c, row, port, true) ? 0 : 1);
    return pods;
}

static struct model best_model(struct mst_advisor *a, const struct mst_shortfall *s,
                               const struct mst_node_set *set, const uint8_t *stalled)
{
    const uint32_t *rank = mst_nodes_rank(a->nodes);
    const mst_sym_list classes = mst_devices_classes(a->cluster->devices, &a->arena);
    struct model best = { 0 };
    for (uint32_t i = 0; i < mst_node_set_size(set, a->nodes); i++) {
        const uint32_t row = mst_node_set_row(set, i);
        if (row >= a->node_count || s->blocks[row] || stalled[row] > 1)
            continue;
        const int64_t pods = capacity(a, s, classes, row);
        const int fewer = s->objections[best.row] - s->objections[row];
        const bool better = fewer               ? fewer > 0
                            : pods != best.pods ? pods > best.pods
                                                : rank[row] < rank[best.row];
        if (pods > 0 && (!best.pods || better))
            best = (struct model){ row, pods };
    }
    return best;
}

/* Returns how many were added. A model that comes up again was overrated, so its count doubles. */
static uint32_t add_copies(struct mst_advisor *a, struct mst_draft *d, struct model m,
                           const struct mst_shortfall *s)
{
    uint32_t count = (uint32_t)((s->missing + m.pods - 1) / m.pods);
    for (uint32_t i = 0; i < d->n; i++)
        if (d->v[i].kind == MST_FIX_NODES && d->v[i].nodes.v[0] == m.row) {
            count = MST_MAX(count, d->v[i].count);
            d->v[i].count += count;
            return count;
        }
    uint32_t *row = MST_NEW(&a->arena, uint32_t);
    *row = m.row;
    MST_ADD_EDIT(d, MST_FIX_NODES, .count = count, .key = mst_shortfall_level(s),
                 .nodes = { row, 1 });
    return count;
}

/* The size that several domains of the level have and none exceeds; 0: they may be of any size. */
static uint32_t full_size(struct mst_advisor *a, mst_sym key)
{
    const char *name = mst_advisor_text(a, key);
    if (key == MST_SYM_NONE || strstr(name, "zone") || strstr(name, "region") ||
        strstr(name, "hostname"))
        return 0;
    const struct mst_partition *parts = mst_topology_split(a->cluster, NULL, key);
    uint32_t size = 0, domains = 0;
    for (const struct mst_domain *d = parts->v; d < parts->v + parts->n; d++) {
        if (d->value == MST_SYM_NONE || d->nodes.n < size)
            continue;
        domains = d->nodes.n > size ? 1 : domains + 1;
        size = d->nodes.n;
    }
    return domains > 1 ? size : 0;
}

/* Whether the fitting draft needs more nodes in a domain than it can hold. */
static bool overfills(struct mst_advisor *a, struct mst_draft *d)
{
    for (struct mst_edit *e = d->v; e < d->v + d->n; e++) {
        mst_draft_load(a, NULL);
        const uint32_t size = e->kind == MST_FIX_NODES ? full_size(a, e->key) : 0;
        const mst_sym value = size ? mst_nodes_label_of(a->nodes, e->nodes.v[0], e->key) : 0;
        uint32_t present = 0;
        for (uint32_t row = 0; size && row < a->node_count; row++)
            present += mst_nodes_label_of(a->nodes, row, e->key) == value;
        if (!size || present + e->count <= size)
            continue;
        e->count = size - MST_MIN(present, size); /* the estimate may have been too high */
        if (!e->count || !mst_draft_fits(a, d))
            return true;
    }
    return false;
}

bool mst_remedy_add_labelled(struct mst_advisor *a, const struct mst_draft *base,
                             const struct mst_shortfall *s, struct mst_edit model)
{
    const uint32_t needed = s->placed + s->missing;
    const mst_sym_list classes = mst_devices_classes(a->cluster->devices, &a->arena);
    const int64_t each = MST_MAX(capacity(a, s, classes, model.nodes.v[0]), (int64_t)1);
    const uint32_t most = MST_MIN(needed, (uint32_t)NEW_NODES_MAX);
    mst_assert(each > 0);
    model.count = MST_MIN((uint32_t)((needed + each - 1) / each), most);
    if (mst_advisor_try(a, base, model))
        return true;
    const bool retry = model.count < most;
    model.count = most;
    return retry && mst_advisor_try(a, base, model);
}

static bool grow(struct mst_advisor *a, const struct mst_draft *base, const struct mst_shortfall *s)
{
    struct mst_draft d = *base;
    struct mst_shortfall now = *s;
    uint8_t *stalled = MST_NEW_N(&a->arena, uint8_t, a->node_count); /* rounds without gain */
    uint32_t added = 0, stalls = 0;
    for (uint32_t round = 0;
         round < ROUNDS_MAX && stalls < STALLS_MAX && now.eligible && a->steps > 0; round++) {
        struct model m = best_model(a, &now, now.member->nodes, stalled);
        if (!m.pods)
            m = best_model(a, &now, NULL, stalled);
        if (!m.pods || (added += add_copies(a, &d, m, &now)) > NEW_NODES_MAX)
            return false;
        if (mst_draft_fits(a, &d)) {
            if (overfills(a, &d))
                return false;
            mst_advisor_offer(a, &d);
            return true;
        }
        const uint32_t before = now.placed;
        mst_draft_diagnose(a, &d, &now);
        stalled[m.row] += now.placed <= before;
        stalls += now.placed <= before;
    }
    return false;
}

/* The widest level that the member or one of its groups is confined by. */
static mst_sym widest_level(const struct mst_shortfall *s)
{
    const struct mst_domain *d = s->member->nodes ? s->member->nodes->domain : NULL;
    while (d && d->parent && d->parent->key != MST_SYM_NONE)
        d = d->parent;
    return d ? d->key : MST_SYM_NONE;
}

static bool has_pending_placeholder(const struct mst_cluster *c, const struct mst_group_try *t)
{
    for (uint32_t i = 0; i < t->member_count; i++)
        if (c->pods.v[t->members[i].pod].placeholder)
            return true;
    return false;
}

void mst_remedy_add_nodes(struct mst_advisor *a, const struct mst_draft *base,
                          const struct mst_shortfall *s)
{
    const mst_sym exclusive = mst_advisor_exclusive(a, s->member->pod);
    const mst_sym levels[] = { exclusive != MST_SYM_NONE ? exclusive : mst_shortfall_level(s),
                               widest_level(s) };
    const uint8_t *none = MST_NEW_N(&a->arena, uint8_t, a->node_count);
    const struct model m = best_model(a, s, NULL, none);
    struct mst_edit e = { MST_FIX_DOMAIN, .amount = 1, .nodes = mst_advisor_rows(a, 1) };
    uint32_t waiting = 1;
    if (exclusive != MST_SYM_NONE)
        (void)mst_advisor_replicas(a, s->member->pod, &waiting);
    /* In a JobSet that starts whole, the Jobs that have a domain wait too. */
    for (uint32_t i = 0; i < s->attempt.child_count && waiting > 1; i++) {
        const struct mst_group_try *job = &s->attempt.children[i];
        waiting -= job->code == MST_SUCCESS && has_pending_placeholder(a->cluster, job);
    }
    if ((waiting <= 1 && grow(a, base, s)) || !m.pods)
        return;
    e.amount = MST_MAX(waiting, 1u);
    e.nodes.v[e.nodes.n++] = m.row;
    for (size_t i = 0; i < MST_COUNT(levels); i++) {
        e.key = levels[i];
        mst_draft_load(a, base);
        if (e.key == MST_SYM_NONE || (i && e.key == levels[0]) ||
            mst_remedy_add_labelled(a, base, s, e))
            return;
    }
}
