/*
 * explain_topology.c - how many members fit in each domain, and what the nearest one lacks.
 */
#include "base/sort.h"
#include "cluster/split.h"
#include "explain/explain_internal.h"
#include "placement/tree.h"

/* The sum of the requests of the first `count` members that found no node. */
static struct mst_str missing_requests(const struct mst_trial *t, const struct mst_group_try *g,
                                       uint32_t count)
{
    const struct mst_cluster *c = t->placer.cluster;
    int64_t *sums = MST_NEW_N(t->arena, int64_t, c->nodes.resource_count);
    for (uint32_t i = 0; i < g->member_count && count; i++) {
        if (mst_member_fitted(&g->members[i]))
            continue;
        const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[g->members[i].pod].usage);
        for (uint32_t k = 0; k < usage->amounts.n; k++) {
            int64_t *sum = &sums[usage->amounts.v[k].resource];
            *sum += MST_MIN(usage->amounts.v[k].amount, INT64_MAX - *sum);
        }
        count--;
    }
    MST_AUTO(mst_buf) text = { 0 };
    for (uint32_t r = 0; r < c->nodes.resource_count; r++)
        if (sums[r])
            mst_explain_add_amount(t, r, sums[r], &text);
    return mst_arena_str(t->arena, mst_buf_span(&text));
}

static int most_first(const void *a_, const void *b_, void *ctx)
{
    const struct mst_domain_explanation *a = a_, *b = b_;
    (void)ctx;
    return (a->fit < b->fit) - (a->fit > b->fit);
}

static void describe_failure(const struct mst_trial *t, const struct mst_group_try *g,
                             struct mst_topology_explanation *out)
{
    const struct mst_cluster *c = t->placer.cluster;
    const struct mst_group_row *row = &c->groups.v[g->group];
    const int64_t needed =
        row->composite ? g->member_count : MST_MAX(row->min_count - row->scheduled_count, 1);
    out->missing = (uint32_t)MST_MAX(MST_MIN(needed, g->member_count) - g->placed, 0);
    out->lacks = missing_requests(t, g, out->missing);
    out->domains.n = g->domains.fits.n;
    out->domains.v = MST_NEW_N(t->arena, struct mst_domain_explanation, out->domains.n);
    for (uint32_t i = 0; i < out->domains.n; i++) {
        const struct mst_domain_fit *fit = &g->domains.fits.v[i];
        out->domains.v[i] =
            (struct mst_domain_explanation){ .name = mst_domain_name(c->syms, fit->nodes->domain,
                                                                     t->arena),
                                             .nodes = fit->nodes->n,
                                             .fit = fit->placed };
    }
    mst_sort(out->domains.v, out->domains.n, sizeof(*out->domains.v), most_first, NULL);
}

static void describe(const struct mst_trial *t, const struct mst_group_try *g,
                     struct mst_topology_explanation *out)
{
    const struct mst_cluster *c = t->placer.cluster;
    const struct mst_domain_result *d = &g->domains;
    *out = (struct mst_topology_explanation){
        .group = c->groups.v[mst_shown_group(c, g->group)].name,
        .key = mst_sym_str(c->syms, d->key),
        .domain_count = d->count,
        .queued = g->member_count,
        .pinned = d->pinned,
        .fits = g->code == MST_SUCCESS,
    };
    for (uint32_t row = 0; row < c->nodes.count; row++)
        out->unlabelled += mst_nodes_label_of(&c->nodes, row, d->key) == MST_SYM_NONE;
    if (d->nodes)
        out->domain = mst_domain_name(c->syms, d->nodes->domain, t->arena);
    if (!out->fits)
        describe_failure(t, g, out);
}

/* MST_TREE_DEPTH_MAX bounds the recursion. */
static void add_groups(const struct mst_trial *t, const struct mst_group_try *g,
                       struct mst_explanation *out)
{
    if (g->code == MST_SKIP || !g->member_count)
        return;
    if (g->domains.key != MST_SYM_NONE)
        describe(t, g, &out->topology.v[out->topology.n++]);
    for (uint32_t i = 0; i < g->child_count; i++)
        add_groups(t, &g->children[i], out);
}

void mst_explain_topology(const struct mst_trial *t, struct mst_explanation *out)
{
    if (!mst_ref_is_group(t->entity) || t->refusal.p || t->attempt.waits)
        return;
    out->topology.v = MST_NEW_N(t->arena, struct mst_topology_explanation,
                                mst_tree_size(t->placer.cluster, t->attempt.group));
    add_groups(t, &t->attempt, out);
}
