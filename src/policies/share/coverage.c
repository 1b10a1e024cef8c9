/*
 * coverage.c - where the amounts that the queues name and the cluster's accelerators miss each
 * other.
 */
#include "api/device_names.h"
#include "dra/gpus.h"
#include "dra/report.h"
#include "packing/accelerators.h"
#include "share/share_internal.h"

static void add(mst_share_gaps *gaps, struct mst_str message, struct mst_str remedy)
{
    gaps->v[gaps->n++] = (struct mst_share_gap){ message, remedy };
}

/* KAI's Queues name every resource, with zero or no bound for those that they do not care about. */
static bool has_amount(const struct mst_share *s, uint32_t counter)
{
    bool any = false;
    for (uint32_t team = 0; team < s->team_count; team++) {
        const struct mst_balance *b = &s->ledger.accounts[team].of[counter];
        any |= (b->guarantee && b->guarantee < MST_TEAM_AMOUNT_MAX) ||
               (b->limit && b->limit < MST_TEAM_AMOUNT_MAX) ||
               (b->user_limit && b->user_limit < MST_TEAM_AMOUNT_MAX);
    }
    return any;
}

/* Either `resource` or `class_name` is MST_SYM_NONE. */
static bool is_counted(const struct mst_share *s, mst_sym resource, mst_sym class_name)
{
    bool counted = false;
    for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
        const struct mst_team_counter *counter = &s->ledger.counters.v[r];
        const struct mst_device_rule rule = mst_counter_rule(s, counter);
        counted |= resource != MST_SYM_NONE
                       ? mst_counter_weight(s, counter, resource)
                       : mst_devices_class_weight(s->engine->cluster.devices, &rule, class_name);
    }
    return counted;
}

static void add_uncounted(mst_share_gaps *gaps, const char *prefix, struct mst_str name,
                          struct mst_arena *arena)
{
    add(gaps,
        mst_arena_printf(arena, "no queue counts %s%s, so any team can take all of it", prefix,
                         name.p),
        mst_arena_printf(arena, "name %s%s in a guarantee or limit", prefix, name.p));
}

static void add_partitions(const struct mst_share *s, mst_share_gaps *gaps, struct mst_arena *arena)
{
    const struct mst_cluster *c = &s->engine->cluster;
    const mst_sym gpu = mst_sym_find(c->syms, MST_STR(MST_GPU_RESOURCE));
    uint32_t row = 0;
    while (row < c->nodes.count && !mst_gpus_are_partitions(c, row))
        row++;
    if (row == c->nodes.count || gpu == MST_SYM_NONE || !is_counted(s, gpu, MST_SYM_NONE))
        return;
    add(gaps,
        mst_arena_printf(arena,
                         "node %s has the MIG strategy single, so each partition counts "
                         "as a whole GPU",
                         mst_sym_str(c->syms, c->nodes.name[row]).p),
        MST_STR("write the queues' amounts in partitions, or use the strategy mixed"));
}

struct mst_str mst_share_overpromise_text(struct mst_engine *engine, uint32_t counter,
                                          struct mst_arena *arena)
{
    const struct mst_ledger *l = mst_ledger_of(engine);
    const struct mst_supply *supply = &engine->share->supplies[counter];
    const int64_t provided = supply->nodes + supply->devices;
    int64_t promised = 0;
    MST_EACH_CHILD_TEAM (team, l->tree, MST_TEAM_ROOT) {
        const int64_t guarantee = l->accounts[team].of[counter].guarantee;
        if (guarantee < MST_TEAM_AMOUNT_MAX) /* KAI's unlimited quota promises no amount. */
            promised = MST_MIN(promised + guarantee, MST_TEAM_AMOUNT_MAX);
    }
    if (!l->counters.v[counter].shared || !provided || promised <= provided)
        return MST_STR_NONE;
    const struct mst_str name = mst_sym_str(engine->syms, l->counters.v[counter].name);
    return mst_arena_printf(arena,
                            "the guarantees add up to %s %s, but the schedulable nodes have %s",
                            mst_share_amount_text(name, promised, arena).p, name.p,
                            mst_share_amount_text(name, provided, arena).p);
}

mst_share_gaps mst_share_find_gaps(struct mst_engine *engine, struct mst_arena *arena)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_ledger *l = mst_ledger_of(engine);
    const struct mst_share *s = engine->share;
    if (!l || !l->tree || !c->nodes.count)
        return (mst_share_gaps){ 0 };
    const struct mst_accelerators found = mst_accelerators_find(c, (mst_sym_list){ 0 });
    const mst_sym_list classes = mst_devices_classes(c->devices, arena);
    mst_share_gaps gaps = { .v = MST_NEW_N(arena, struct mst_share_gap,
                                           l->counters.n + found.n + classes.n + 1) };
    add_partitions(s, &gaps, arena);
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const struct mst_str overpromise = mst_share_overpromise_text(engine, r, arena);
        if (overpromise.n)
            add(&gaps, overpromise,
                MST_STR("unless more nodes are to come, lower the guarantees, or a team can wait "
                        "within its own"));
        else if (!s->supplies[r].nodes && !s->supplies[r].devices && has_amount(s, r))
            add(&gaps,
                mst_arena_printf(arena, "the queues name %s, which no schedulable node provides",
                                 mst_sym_str(c->syms, l->counters.v[r].name).p),
                MST_STR("unless such nodes are yet to come, use a name that muster top shows, "
                        "with deviceclass/ before that of a DeviceClass"));
    }
    for (uint32_t i = 0; i < found.n; i++)
        if (found.v[i].column != MST_RES_NONE && !is_counted(s, found.v[i].name, MST_SYM_NONE))
            add_uncounted(&gaps, "", mst_sym_str(c->syms, found.v[i].name), arena);
    for (uint32_t i = 0; i < classes.n; i++) {
        const mst_sym driver = mst_class_driver(c->devices, classes.v[i]);
        if (driver != MST_SYM_NONE && !mst_is_other_device(mst_sym_str(c->syms, driver)) &&
            !is_counted(s, MST_SYM_NONE, classes.v[i]))
            add_uncounted(&gaps, MST_DEVICE_CLASS_PREFIX, mst_sym_str(c->syms, classes.v[i]),
                          arena);
    }
    return gaps;
}
