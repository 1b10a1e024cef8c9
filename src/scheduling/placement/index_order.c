/*
 * index_order.c - members with consecutive indexes get neighbouring nodes, so that a ring of ranks
 * crosses few switches.
 *
 * Invariants: only members of one pod class exchange nodes, so every filter still passes.
 */
#include "api/operator_labels.h"
#include "base/sort.h"
#include "cluster/affinity.h"
#include "placement/domains_internal.h"

/* The label with the index, and the one that tells several index ranges of a group apart. */
static const struct {
    const char *index, *range;
} index_labels[] = {
    { MST_LWS_PREFIX "worker-index", MST_LWS_PREFIX "group-index" },
    { "batch.kubernetes.io/job-completion-index", "batch.kubernetes.io/job-name" },
    { "training.kubeflow.org/replica-index", "training.kubeflow.org/replica-type" },
};

static size_t digits_at(struct mst_str text, size_t at)
{
    size_t end = at;
    while (end < text.n && mst_is_digit(text.p[end]))
        end++;
    return end - at;
}

/* Bytewise, but a shorter number comes first: node-9 before node-10. */
static int natural_order(struct mst_str a, struct mst_str b)
{
    for (size_t at = 0; at < a.n && at < b.n; at++) {
        const size_t x = digits_at(a, at), y = digits_at(b, at);
        if (x && y && x != y)
            return x < y ? -1 : 1;
        if (a.p[at] != b.p[at])
            return a.p[at] < b.p[at] ? -1 : 1;
    }
    return (a.n > b.n) - (a.n < b.n);
}

/* ---- members ---- */

struct indexing {
    const struct mst_cluster *cluster;
    mst_sym index, range;
};

static struct mst_str label_of(const struct mst_cluster *cluster, const struct mst_member *m,
                               mst_sym key)
{
    const struct mst_label_set set =
        mst_cluster_labels(cluster, cluster->pods.v[m->pod].labels)->set;
    for (uint32_t i = 0; i < set.n; i++)
        if (set.v[i].key == key)
            return mst_sym_str(cluster->syms, set.v[i].value);
    return MST_STR("");
}

static int by_index(const void *a, const void *b, void *ctx)
{
    const struct indexing *x = ctx;
    const int order =
        natural_order(label_of(x->cluster, a, x->range), label_of(x->cluster, b, x->range));
    return order ? order
                 : natural_order(label_of(x->cluster, a, x->index),
                                 label_of(x->cluster, b, x->index));
}

uint64_t mst_index_key(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_member m = { .pod = pod };
    for (size_t k = 0; k < MST_COUNT(index_labels); k++) {
        const struct mst_str index =
            label_of(c, &m, mst_sym_find(c->syms, mst_str_of(index_labels[k].index)));
        const struct mst_str range =
            label_of(c, &m, mst_sym_find(c->syms, mst_str_of(index_labels[k].range)));
        if (index.n)
            return mst_hash_mix(mst_hash(index.p, index.n), mst_hash(range.p, range.n));
    }
    return mst_hash(c->pods.v[pod].name.p, c->pods.v[pod].name.n);
}

bool mst_sort_by_index(const struct mst_placer *placer, struct mst_group_try *t)
{
    const struct mst_cluster *c = placer->cluster;
    mst_assert(!t->child_count);
    for (size_t k = 0; k < MST_COUNT(index_labels); k++) {
        struct indexing x = { .cluster = c,
                              .index = mst_sym_find(c->syms, mst_str_of(index_labels[k].index)) };
        uint32_t indexed = 0;
        while (indexed < t->member_count && label_of(c, &t->members[indexed], x.index).n)
            indexed++;
        if (indexed < t->member_count)
            continue;
        x.range = mst_sym_find(c->syms, mst_str_of(index_labels[k].range));
        mst_sort(t->members, t->member_count, sizeof(*t->members), by_index, &x);
        return true;
    }
    return false;
}

/* ---- nodes ---- */

struct spot {
    uint32_t class_id, member, node, rank;
    const struct mst_levels *levels; /* They order nodes of equal rank, unless they are NULL. */
};

static int by_class(const void *a_, const void *b_, void *ctx)
{
    const struct spot *a = a_, *b = b_;
    (void)ctx;
    return (a->class_id > b->class_id) - (a->class_id < b->class_id);
}

static int by_class_and_node(const void *a_, const void *b_, void *ctx)
{
    const struct spot *a = a_, *b = b_;
    const struct mst_nodes *nodes = ctx;
    if (a->class_id != b->class_id)
        return by_class(a, b, NULL);
    if (a->rank != b->rank)
        return a->rank < b->rank ? -1 : 1;
    const int order = a->levels ? mst_levels_compare(a->levels, a->node, b->node) : 0;
    return order ? order
                 : natural_order(mst_sym_str(nodes->syms, nodes->name[a->node]),
                                 mst_sym_str(nodes->syms, nodes->name[b->node]));
}

bool mst_arrange_by_index(const struct mst_placer *placer, struct mst_group_try *t,
                          const uint32_t *rank, const struct mst_levels *levels)
{
    struct spot *members = MST_NEW_N(placer->arena, struct spot, t->member_count);
    struct spot *nodes = MST_NEW_N(placer->arena, struct spot, t->member_count);
    uint32_t n = 0;
    for (uint32_t i = 0; i < t->member_count; i++) {
        const struct mst_member *m = &t->members[i];
        const struct mst_pod_row *pod = &placer->cluster->pods.v[m->pod];
        if (m->state != MST_MEMBER_PLACED || pod->extenders) /* they judge each pod by itself */
            continue;
        members[n] = nodes[n] =
            (struct spot){ pod->class_id, i, m->pick.node, rank ? rank[m->pick.node] : 0, levels };
        n++;
    }
    mst_sort(members, n, sizeof(*members), by_class, NULL);
    mst_sort(nodes, n, sizeof(*nodes), by_class_and_node, &placer->cluster->nodes);
    bool moved = false;
    for (uint32_t i = 0; i < n; i++) {
        moved |= members[i].node != nodes[i].node;
        t->members[members[i].member].pick.node = nodes[i].node;
    }
    return moved;
}
