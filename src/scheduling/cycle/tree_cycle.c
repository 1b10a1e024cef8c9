/*
 * tree_cycle.c - turns the results of a tree into bindings and conditions.
 *
 * Invariants: a pod is bound only if its PodGroup and every ancestor reach their minimum.
 */
#include "cycle/tree_cycle.h"

#include "cycle/cycles.h"
#include "effects/effects.h"

static void submit_members(struct mst_engine *engine, const struct mst_group_try *root,
                           const struct mst_group_outcome *o)
{
    for (uint32_t i = 0; i < o->group->member_count; i++) {
        const struct mst_member *m = &o->group->members[i];
        if (o->cause->code != MST_SUCCESS || m->state != MST_MEMBER_PLACED) {
            mst_assert(engine->cluster.pods.v[m->pod].node == MST_ROW_NONE);
            const struct mst_failure failure = mst_group_failure_of(o->cause, m, &o->texts);
            mst_engine_fail_pod(engine, m->pod, true, &failure);
            continue;
        }
        mst_engine_bind_member(engine, root->fw, m->pod);
    }
}

static void set_condition(struct mst_engine *engine, const struct mst_group_outcome *o)
{
    const uint32_t group = o->group->group;
    if (o->cause->code == MST_SUCCESS)
        mst_engine_group_scheduled(engine, o->group);
    else
        mst_effect_group_status(engine, group, false,
                                o->cause->code == MST_ERROR ? "SchedulerError" : "Unschedulable",
                                o->texts.condition);
}

void mst_tree_submit(struct mst_engine *engine, const struct mst_group_try *root)
{
    const mst_group_outcomes all = mst_tree_outcomes(engine, root);
    const struct mst_group_row *groups = engine->cluster.groups.v;
    for (uint32_t i = 0; i < all.n; i++) {
        if (groups[all.v[i].group->group].composite)
            continue;
        submit_members(engine, root, &all.v[i]);
        set_condition(engine, &all.v[i]);
    }
    for (uint32_t i = all.n; i-- > 0;) /* a parent after its children */
        if (groups[all.v[i].group->group].composite)
            set_condition(engine, &all.v[i]);
}

void mst_tree_report_held(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_cluster *c = &engine->cluster;
    uint32_t group = c->pods.v[pod].group;
    if (group == MST_ROW_NONE || !mst_in_tree(&c->groups.v[group]))
        return;
    const uint32_t root = c->groups.v[group].tree.root;
    if (root == MST_ROW_NONE) {
        const struct mst_str text = mst_tree_rootless_text(c, group, &engine->arena);
        /* The bound ends the walk around a cycle. */
        for (uint32_t i = 0; i < 4 * MST_TREE_DEPTH_MAX && group != MST_ROW_NONE; i++) {
            mst_engine_refuse_group(engine, group, text);
            group = c->groups.v[group].tree.parent;
        }
    } else if (!c->groups.v[root].tree.ready) {
        const struct mst_str invalid = mst_tree_refusal(engine, root);
        if (invalid.p)
            mst_tree_refuse_groups(engine, root, invalid);
        else
            mst_effect_group_status(engine, root, false, "Unschedulable",
                                    mst_tree_unready_text(c, root, &engine->arena));
    }
}
