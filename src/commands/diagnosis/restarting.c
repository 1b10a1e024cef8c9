/*
 * restarting.c - gangs and services whose nodes are held until their lost pods are replaced.
 */
#include "base/time_text.h"
#include "cluster/movable.h"
#include "cluster/split.h"
#include "cluster/tree.h"
#include "diagnosis/diagnosis_internal.h"
#include "manifest/job_names.h"
#include "restart/restart.h"
#include "view/held_print.h"

const struct mst_holding *mst_restart_of(const struct mst_diagnosis *d, struct mst_str ns,
                                         struct mst_str root)
{
    for (uint32_t i = 0; i < d->held.n; i++)
        if (d->held.v[i].kind == MST_HOLDING_RESTART && !d->held.v[i].service &&
            !d->held.v[i].early && mst_str_eq(d->held.v[i].ns, ns) &&
            mst_str_eq(d->held.v[i].name, root))
            return &d->held.v[i];
    return NULL;
}

struct mst_str mst_restart_text(const struct mst_holding *held, struct mst_arena *arena)
{
    MST_AUTO(mst_buf) place = { 0 };
    mst_holding_print_place(held, &place);
    return mst_arena_printf(arena, "capacity for %u lost pod%s is held%.*s", held->pods,
                            mst_plural(held->pods), MST_ARG(place));
}

static void add_hold(struct mst_diagnosis *d, const struct mst_cluster *c,
                     const struct mst_holding *held)
{
    const uint32_t root = held->holder.row;
    uint32_t pending = held->replaced;
    for (uint32_t pod = root == MST_ROW_NONE ? root : mst_tree_first_pod(c, root);
         pod != MST_ROW_NONE; pod = mst_tree_next_pod(c, root, pod))
        pending += mst_pod_awaits_attempt(&c->pods.v[pod]);
    if (pending >= held->pods)
        return;
    const mst_entity_kind kind = mst_shown_kind(c, held->holder);
    const struct mst_str job = mst_job_of_entity(d->scenario, kind, held->ns, held->name);
    const struct mst_hold gang = {
        .ns = held->ns,
        .kind = mst_str_of(mst_entity_kind_name(kind)),
        .name = held->name,
        .job = job.n ? job : TEXT(d, "%s/%.*s", mst_entity_label(kind), MST_ARG(held->name))
    };
    const struct mst_meta meta = { .namespace_ = mst_sym_find(c->syms, held->ns),
                                   .name = held->name };
    struct mst_hold *hold =
        held->service ? mst_hold_for_object(d, held->service, &meta) : mst_hold_for_job(d, gang);
    if (!mst_hold_claim(hold, MST_LAYER_CREATION) &&
        !(hold->layer == MST_LAYER_CREATION && hold->passes))
        return;
    hold->group = held->service ? MST_STR_NONE : held->name;
    hold->uncreated = held->pods - pending;
    hold->passes = hold->has_forecast = true;
    hold->why = MST_WHY_RESTARTING;
    hold->short_cause = MST_STR("restarting");
    hold->cause = TEXT(d, "restarting: %s", mst_restart_text(held, &d->arena).p);
    hold->advice = MST_STR("wait for its controller to replace the lost pods");
}

static void find_restarting_roots(struct mst_diagnosis *d)
{
    const struct mst_cluster *c = d->cluster;
    d->restarting.n = 0;
    if (!c || !c->restart_holds)
        return;
    bool *listed = MST_NEW_N(&d->arena, bool, c->groups.n);
    d->restarting.v = MST_NEW_N(&d->arena, uint32_t, c->groups.n);
    MST_EACH_ITEM (p, c->pods) {
        if (!p->live || p->nominee != MST_NOMINEE_RESTART || p->early)
            continue;
        const uint32_t root = mst_adapted_root_row(c, p->ns, mst_stand_in_holder(p));
        if (root == MST_ROW_NONE || listed[root])
            continue;
        listed[root] = true;
        d->restarting.v[d->restarting.n++] = root;
    }
}

void mst_find_restarting(struct mst_diagnosis *d)
{
    find_restarting_roots(d);
    d->held = d->cluster && d->cluster->restart_holds
                  ? mst_holdings_with_dormant(d->options.run->engine, &d->arena)
                  : (mst_holdings){ 0 };
    for (uint32_t i = 0; i < d->held.n; i++)
        if (d->held.v[i].kind == MST_HOLDING_RESTART && !d->held.v[i].early)
            add_hold(d, d->cluster, &d->held.v[i]);
}

int64_t mst_node_lost_s(const struct mst_diagnosis *d, struct mst_ref entity)
{
    struct mst_engine *engine = d->options.run->engine;
    if (!mst_ref_is_group(entity) || !engine->restarts)
        return 0;
    const struct mst_group_row *root =
        &d->cluster->groups.v[mst_group_root(d->cluster, entity.row)];
    const struct mst_restart_gang *gang = mst_restart_gang_find(engine, root->ns, root->name);
    return gang && mst_restart_lost_nodes(gang) ? gang->first_left_ns / MST_NS_PER_S : 0;
}

void mst_note_lost_node(const struct mst_diagnosis *d, struct mst_ref entity,
                        struct mst_arena *arena, struct mst_explanation *e)
{
    const int64_t lost_s = e->feasible ? 0 : mst_node_lost_s(d, entity);
    if (!lost_s)
        return;
    MST_AUTO(mst_buf) at = { 0 };
    mst_time_print(lost_s, 0, &at);
    e->cause = mst_arena_printf(arena, "it lost a node, and restarts since %.*s; %.*s", MST_ARG(at),
                                MST_ARG(e->cause));
    e->short_cause = mst_arena_printf(arena, "lost a node; %.*s", MST_ARG(e->short_cause));
}
