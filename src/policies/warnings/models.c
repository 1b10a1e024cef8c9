/*
 * models.c - the Event for a role of a gang that has had to take a further model of accelerator.
 */
#include "cluster/tree.h"
#include "context/engine_placer.h"
#include "effects/effects.h"
#include "placement/compact.h"

struct models {
    const struct mst_cluster *cluster;
    const struct mst_levels *levels;
    MST_VEC(mst_sym) seen;
};

static void note(struct models *m, uint32_t pod)
{
    const uint32_t row = m->cluster->pods.v[pod].node;
    const mst_sym model =
        row == MST_ROW_NONE ? MST_SYM_NONE : mst_levels_model(m->levels, &m->cluster->nodes, row);
    bool known = model == MST_SYM_NONE;
    for (uint32_t i = 0; i < m->seen.n; i++)
        known |= m->seen.v[i] == model;
    if (!known)
        mst_vec_push(&m->seen, model);
}

/* Running pods have no class, so those with the same requests count as the role's. */
static bool role_mixes(struct models *m, const struct mst_group_try *t,
                       const struct mst_roles *roles, uint32_t role)
{
    const struct mst_pod_row *pods = m->cluster->pods.v;
    uint32_t first = 0;
    while (roles->of[first] != role)
        first++;
    m->seen.n = 0;
    for (uint32_t pod = m->cluster->groups.v[t->group].first_pod; pod != MST_ROW_NONE;
         pod = pods[pod].group_next)
        if ((pods[pod].assigned || pods[pod].assumed) && !pods[pod].deleting &&
            pods[pod].usage == pods[t->members[first].pod].usage)
            note(m, pod);
    const uint32_t before = MST_MAX(m->seen.n, 1u);
    for (uint32_t i = first; i < t->member_count; i++)
        if (roles->of[i] == role)
            note(m, t->members[i].pod);
    return m->seen.n > before;
}

/* The tree's depth bounds the recursion. */
static bool mixes(struct models *m, const struct mst_placer *placer, const struct mst_group_try *t)
{
    struct mst_roles roles = { 0 };
    if (!t->child_count)
        roles = mst_roles_of(placer, m->levels, t);
    bool any = false;
    for (uint32_t i = 0; i < t->child_count && !any; i++)
        any = mixes(m, placer, &t->children[i]);
    for (uint32_t role = 0; role < roles.n && !any; role++)
        any = role_mixes(m, t, &roles, role);
    return any;
}

static void group_decided(struct mst_engine *engine, const struct mst_group_try *t,
                          struct mst_str refusal)
{
    const struct mst_levels *levels =
        refusal.p || t->code != MST_SUCCESS ? NULL : mst_framework_levels(t->fw);
    if (!levels || levels->n == levels->network_count)
        return;
    const struct mst_placer placer = mst_engine_placer(engine, t->fw);
    struct models m = { .cluster = &engine->cluster, .levels = levels };
    if (mst_compact_levels(&placer, t) && mixes(&m, &placer, t))
        mst_effect_group_event(
            engine, t->group, true, "MixedAcceleratorModels", "Scheduling",
            mst_arena_printf(
                &engine->arena,
                "equal pods run on both %.*s and %.*s, and the slower sets the pace; to wait for "
                "one model, set the annotation scheduling.muster/topology-key: %.*s",
                MST_ARG(mst_sym_str(engine->syms, m.seen.v[0])),
                MST_ARG(mst_sym_str(engine->syms, m.seen.v[m.seen.n - 1])),
                MST_ARG(mst_sym_str(engine->syms, levels->keys[levels->network_count]))));
    mst_vec_done(&m.seen);
}

static bool init(struct mst_engine *engine)
{
    return engine->config->behaviour.report_mistakes;
}

const struct mst_policy mst_models_policy = { .init = init, .group_decided = group_decided };
