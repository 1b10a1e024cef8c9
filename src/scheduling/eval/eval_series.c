/*
 * eval_series.c - ranks the nodes of a scope once for consecutive members of one class.
 *
 * The nodes are the leaves of a tournament tree, so a placed member costs one path to the root.
 * Normalised scores depend on which nodes are left. Therefore only nodes with equal raw scores
 * eliminate each other, and mst_subset_pick scores the finalists.
 *
 * Invariants: the best finalist is the node that a scan of the scope would choose.
 */
#include "base/sort.h"
#include "cluster/nominees.h"
#include "eval/eval_internal.h"

/* This describes the feasible nodes of the lowest rank in a subtree. */
struct mst_match {
    uint32_t row, count;
    bool mixed; /* Their raw scores differ, so `row` need not be the best. */
};

static int by_raw_scores(const void *a, const void *b, void *ctx)
{
    const struct mst_eval *eval = ctx;
    for (uint32_t k = 0; k < eval->normalized_count; k++) {
        const int64_t x = eval->normalized[k].raw[((const struct mst_match *)a)->row],
                      y = eval->normalized[k].raw[((const struct mst_match *)b)->row];
        if (x != y)
            return x < y ? -1 : 1;
    }
    return 0;
}

static int by_rank(const struct mst_eval *eval, const struct mst_match *a,
                   const struct mst_match *b)
{
    const struct mst_ranker *ranker = eval->owner->pick.ranker;
    if (!a->count || !b->count)
        return a->count ? -1 : 1;
    return ranker ? ranker->compare(ranker->ctx, a->row, b->row) : 0;
}

static inline void play(struct mst_eval *eval, struct mst_match *tree, size_t at)
{
    const struct mst_match *a = &tree[2 * at], *b = a + 1;
    const int order = by_rank(eval, a, b);
    if (order) {
        tree[at] = order < 0 ? *a : *b;
        return;
    }
    const uint32_t *name = eval->fw->view.nodes->rank;
    const int64_t x = eval->base[a->row], y = eval->base[b->row];
    tree[at] = (struct mst_match){
        .row = (x != y ? x > y : name[a->row] < name[b->row]) ? a->row : b->row,
        .count = a->count + b->count,
        .mixed = a->mixed || b->mixed || by_raw_scores(a, b, eval),
    };
}

static void build(struct mst_series *s, struct mst_eval *eval, uint32_t pod)
{
    const uint32_t n = mst_pick_size(eval);
    mst_vec_reserve(&s->tree, 2 * n);
    while (s->leaf.n < eval->fw->view.nodes->count)
        mst_vec_push(&s->leaf, 0);
    struct mst_match *leaves = s->tree.v + n;
    for (uint32_t i = 0; i < n; i++) {
        const uint32_t row = mst_node_set_row(eval->owner->pick.nodes, i);
        leaves[i] =
            (struct mst_match){ .row = row,
                                .count = mst_subset_verdict(eval, pod, row) == MST_VERDICT_OK };
    }
    if (eval->normalized_count) /* Few subtrees are mixed then. */
        mst_sort(leaves, n, sizeof(*leaves), by_raw_scores, eval);
    for (uint32_t i = 0; i < n; i++)
        s->leaf.v[leaves[i].row] = i;
    for (uint32_t at = n; at-- > 1;)
        play(eval, s->tree.v, at);
}

static void update(struct mst_series *s, struct mst_eval *eval, uint32_t pod)
{
    const struct mst_nodes *nodes = eval->fw->view.nodes;
    const uint32_t n = mst_pick_size(eval);
    for (uint64_t i = s->change_at - nodes->change_first; i < nodes->changes.n; i++)
        mst_vec_push(&s->stale, nodes->changes.v[i]);
    for (uint32_t i = 0; i < s->stale.n; i++) {
        const uint32_t row = s->stale.v[i], leaf = n + s->leaf.v[row];
        if (leaf >= 2 * n || s->tree.v[leaf].row != row || (i && row == s->stale.v[i - 1]))
            continue;
        s->tree.v[leaf].count = mst_subset_verdict(eval, pod, row) == MST_VERDICT_OK;
        for (uint32_t at = leaf / 2; at; at /= 2)
            play(eval, s->tree.v, at);
    }
}

/* The pod's own nomination does not count against it, and ends when it is placed. */
static void note_nomination(struct mst_series *s, const struct mst_cluster *c, uint32_t pod)
{
    const mst_sym name = c->pods.v[pod].nominated;
    const uint32_t row = name == MST_SYM_NONE ? MST_ROW_NONE : mst_nodes_row(&c->nodes, name);
    if (row != MST_ROW_NONE)
        mst_vec_push(&s->stale, row);
}

bool mst_series_admits(struct mst_eval *eval, uint32_t pod)
{
    struct mst_series *s = &eval->owner->series;
    const struct mst_cluster *c = eval->fw->view.cluster;
    const uint64_t rights = mst_rights_key(c, pod);
    s->valid &= s->compiled == eval->compiled && s->rights == rights &&
                s->priority == c->pods.v[pod].priority;
    s->compiled = eval->compiled;
    s->rights = rights;
    s->priority = c->pods.v[pod].priority;
    note_nomination(s, c, pod);
    return !mst_eval_counts_pods(eval);
}

uint32_t mst_series_finalists(struct mst_eval *eval, uint32_t pod, uint32_t *rows,
                              uint32_t *ret_lowest)
{
    struct mst_series *s = &eval->owner->series;
    struct mst_nodes *nodes = eval->fw->view.nodes;
    (void)mst_nodes_rank(nodes);
    if (s->valid && s->change_at >= nodes->change_first)
        update(s, eval, pod);
    else
        build(s, eval, pod);
    s->valid = true;
    s->change_at = mst_nodes_change_end(nodes);
    s->stale.n = 0;
    note_nomination(s, eval->fw->view.cluster, pod);
    const struct mst_match *tree = s->tree.v;
    uint32_t n = 0, at = 1;
    do {
        const bool lowest = by_rank(eval, &tree[at], &tree[1]) == 0;
        if (lowest && !tree[at].mixed)
            rows[n++] = tree[at].row;
        /* The walk descends, or else goes to the next subtree on the right. */
        at = lowest && tree[at].mixed ? 2 * at : (at + 1) >> __builtin_ctz(at + 1);
    } while (at > 1);
    *ret_lowest = tree[1].count;
    return n;
}
