/*
 * explain_tree.c - the groups of a tree, and the child that keeps it pending.
 *
 * The rest of the explanation is then about that child alone, on the cluster as the child saw it:
 * with the pods of the earlier siblings, at every level, assumed. A split gang counts as one child.
 */
#include "cluster/split.h"
#include "explain/explain_internal.h"
#include "placement/tree.h"

void mst_explain_count_pods(const struct mst_cluster *c, uint32_t group, uint32_t *ret_members,
                            uint32_t *ret_scheduled)
{
    *ret_members = *ret_scheduled = 0;
    for (uint32_t at = group; at != MST_ROW_NONE; at = mst_tree_next(c, group, at)) {
        *ret_members += c->groups.v[at].all_count;
        *ret_scheduled += c->groups.v[at].scheduled_count;
    }
}

static mst_branch_result result_of(const struct mst_cluster *c, const struct mst_group_try *g)
{
    if (!c->groups.v[g->group].tree.ready)
        return MST_BRANCH_INCOMPLETE;
    if (g->code == MST_SKIP)
        return MST_BRANCH_NOT_TRIED;
    if (g->code != MST_SUCCESS && !g->nothing_new)
        return MST_BRANCH_FAILS;
    return g->placed ? MST_BRANCH_FITS : MST_BRANCH_SCHEDULED;
}

/* MST_TREE_DEPTH_MAX bounds the recursion. */
static void add_branch(const struct mst_cluster *c, const struct mst_group_try *g, uint32_t parent,
                       struct mst_explanation *out)
{
    const struct mst_group_row row = mst_shown_row(c, g->group);
    const uint32_t index = out->tree.n++;
    struct mst_branch *b = &out->tree.v[index];
    *b = (struct mst_branch){
        .kind = mst_shown_kind(c, mst_group_ref(c, g->group)),
        .name = row.name,
        .parent = parent,
        .min_count = row.min_count,
        .queued = g->member_count,
        .result = result_of(c, g),
    };
    mst_explain_count_pods(c, g->group, &b->members, &b->scheduled);
    for (uint32_t i = 0; i < g->member_count; i++)
        b->would_fit += mst_member_fitted(&g->members[i]);
    if (row.split)
        return;
    for (uint32_t i = 0; i < g->child_count; i++)
        add_branch(c, &g->children[i], index, out);
}

/* Assumes the pods that `g` placed. MST_TREE_DEPTH_MAX bounds the recursion. */
static void assume_branch(const struct mst_placer *placer, struct mst_group_try *g)
{
    for (uint32_t i = 0; i < g->child_count; i++)
        if (g->children[i].code == MST_SUCCESS)
            assume_branch(placer, &g->children[i]);
    if (g->child_count)
        return;
    for (uint32_t i = 0; i < g->member_count; i++)
        if (mst_member_fitted(&g->members[i]))
            g->members[i].state = MST_MEMBER_PLACED;
    (void)mst_place_again(placer, g, (struct mst_scope){ 0 });
}

/* Missing objects come before a lack of capacity. NULL: `g` itself is the cause. */
static struct mst_group_try *blamed_child(const struct mst_cluster *c,
                                          const struct mst_group_try *g)
{
    const struct mst_group_row *row = &c->groups.v[g->group];
    if (row->tree.ready)
        return mst_failed_child(g);
    for (uint32_t i = 0; i < g->child_count && g->child_count >= row->min_count; i++)
        if (!c->groups.v[g->children[i].group].tree.ready)
            return &g->children[i];
    return NULL;
}

void mst_explain_tree(struct mst_trial *t, uint32_t *savepoint, struct mst_explanation *out)
{
    struct mst_cluster *c = t->placer.cluster;
    struct mst_group_try *g = &t->attempt;
    if (t->refusal.p)
        return;
    if (!c->groups.v[g->group].split) {
        out->tree.v = MST_NEW_N(t->arena, struct mst_branch, mst_tree_size(c, g->group));
        add_branch(c, g, UINT32_MAX, out);
    }
    if (g->code == MST_SUCCESS || g->waits || !blamed_child(c, g))
        return;
    mst_placer_rollback(&t->placer, (struct mst_scope){ 0 }, *savepoint);
    *savepoint = mst_txn_begin(c);
    struct mst_group_try shown = *g;
    for (struct mst_group_try *child; (child = blamed_child(c, g)); g = child) {
        for (struct mst_group_try *sibling = g->children; sibling < child; sibling++)
            if (sibling->code == MST_SUCCESS)
                assume_branch(&t->placer, sibling);
        if (!mst_group_is_hidden(c, child->group))
            shown = *child;
    }
    assume_branch(&t->placer, g);
    t->attempt = *g;
    t->entity = mst_group_ref(c, g->group);
    t->members = shown.members;
    t->member_count = shown.member_count;
    t->placed = g->placed;
    if (!out->tree.n)
        return;
    out->failing.kind = mst_shown_kind(c, mst_group_ref(c, shown.group));
    out->failing.name = c->groups.v[shown.group].name;
    if (mst_group_try_failed(&shown))
        out->failing.message = mst_failure_text(c, &shown, t->arena);
}

struct mst_fix mst_explain_tree_fix(const struct mst_trial *t, struct mst_cause *ret_why)
{
    const struct mst_cluster *c = t->placer.cluster;
    const struct mst_group_row *g = &c->groups.v[t->entity.row];
    struct mst_fix fix = { .kind = MST_FIX_TREE };
    if (g->known && g->tree.cyclic) {
        *ret_why =
            (struct mst_cause){ .kind = MST_WHY_CYCLE,
                                .detail = mst_tree_rootless_text(c, t->entity.row, t->arena) };
        fix.text = MST_STR("recreate one CompositePodGroup of the cycle without its parent");
    } else if (!g->known || g->tree.root == MST_ROW_NONE) {
        const uint32_t missing = !g->known ? t->entity.row : c->groups.v[g->tree.top].tree.parent;
        *ret_why =
            (struct mst_cause){ .kind = MST_WHY_MISSING_GROUP, true, c->groups.v[missing].name };
        fix.text = mst_arena_printf(t->arena, "create the CompositePodGroup %.*s/%.*s",
                                    MST_ARG(mst_sym_str(c->syms, g->ns)),
                                    MST_ARG(c->groups.v[missing].name));
    } else if (g->composite && g->tree.child_count < g->min_count) {
        *ret_why = (struct mst_cause){ .kind = MST_WHY_TOO_FEW,
                                       true,
                                       g->name,
                                       .have = g->tree.child_count,
                                       .need = g->min_count };
        fix.kind = MST_FIX_MEMBERS;
        fix.count = (uint32_t)(g->min_count - g->tree.child_count);
        fix.text =
            mst_arena_printf(t->arena, "create %u more child group%s of %s (it has %u of %lld)",
                             fix.count, mst_plural(fix.count), g->name.p, g->tree.child_count,
                             (long long)g->min_count);
    }
    return fix;
}
