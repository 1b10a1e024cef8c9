/*
 * idle.c - see idle.h.
 */
#include "explain/idle.h"

#include "api/gpu_names.h"
#include "backlog/holdings.h"
#include "cluster/closing.h"
#include "cluster/eligible.h"
#include "dra/counts.h"
#include "dra/gpus.h"
#include "effects/job_log.h"
#include "engine/engine.h"
#include "packing/usable.h"
#include "remedy/remedy.h"
#include "share/bounds.h"
#include "share/pools.h"

const char *const mst_idle_reason_names[] = { "reserved", "held",     "unlent",
                                              "closing",  "stranded", "unwanted" };

/* One accelerator on one node. */
struct cell {
    int64_t reserved, held; /* what is asked for, whether or not it is free */
    int64_t placeholders;   /* the part of `held` that the node counts as requested */
    int64_t unwanted;
    bool restart;
};

struct survey {
    struct mst_engine *engine;
    const struct mst_cluster *cluster;
    struct mst_arena *arena;
    struct mst_accelerators all;
    struct cell *cells;     /* by row, then by accelerator */
    struct mst_str *taints; /* by taint set; see mst_idle_node.taint */
    struct mst_idle out;
};

static int64_t milli(int64_t cards)
{
    return (cards * 1000 + MST_CARD / 2) / MST_CARD;
}

static struct cell *cell_at(const struct survey *s, uint32_t row, uint32_t accelerator)
{
    return &s->cells[(size_t)row * s->all.n + accelerator];
}

/* Maintenance is near within the horizon, or before some waiting pod would end. */
static int64_t near_until_s(const struct survey *s, int64_t now_ns)
{
    const struct mst_cluster *c = s->cluster;
    const struct mst_reservation_args *args = &mst_engine_framework(s->engine, 0)->reservation;
    int64_t span_ns = args->horizon_ns;
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        if (c->pods.v[pod].live && mst_pod_awaits_attempt(&c->pods.v[pod]))
            span_ns = MST_MAX(span_ns, mst_runtime_limit(c, pod, args->trusts_runtimes));
    return now_ns / MST_NS_PER_S + span_ns / MST_NS_PER_S;
}

static void read_nodes(struct survey *s, int64_t now_ns)
{
    const struct mst_nodes *nodes = &s->cluster->nodes;
    const int64_t near_s = s->cluster->has_maintenance ? near_until_s(s, now_ns) : 0;
    for (uint32_t row = 0; row < nodes->count; row++) {
        struct mst_idle_node *node = &s->out.nodes[row];
        const struct mst_taint_set taints = nodes->taint_sets.v[nodes->taint_set[row]];
        node->lost = nodes->lost_devices[row];
        node->fault = nodes->unready[row] ? MST_STR("not ready") : MST_STR_NONE;
        if (!node->fault.n && nodes->maintenance[row] & MST_NODE_REFUSING)
            node->fault = MST_STR("refuses pods");
        for (uint32_t i = taints.n; i-- > 0;)
            if (mst_taint_is_fault(mst_sym_str(nodes->syms, taints.v[i].key)))
                node->fault = mst_sym_str(nodes->syms, taints.v[i].key);
        node->maintenance = nodes->maintenance[row] & MST_NODE_IMMINENT ||
                            (nodes->closes_s[row] ? mst_closes_by(nodes, row, near_s)
                                                  : nodes->maintenance[row] != 0);
    }
}

/* Returns a taint of the node that the class does not tolerate, which must exist. */
static struct mst_str taint_text(const struct survey *s, const struct mst_class *class,
                                 uint32_t row)
{
    const struct mst_nodes *nodes = &s->cluster->nodes;
    const struct mst_taint *taint = mst_class_untolerated(class, nodes, row, true);
    mst_assert(taint);
    const struct mst_str value =
        taint->value > MST_SYM_EMPTY ? mst_sym_str(nodes->syms, taint->value) : MST_STR("");
    return mst_arena_printf(s->arena, "%.*s%s%.*s:%.*s",
                            MST_ARG(mst_sym_str(nodes->syms, taint->key)), value.n ? "=" : "",
                            MST_ARG(value), MST_ARG(mst_sym_str(nodes->syms, taint->effect)));
}

/* Only pods that want accelerators count: a taint that keeps others off is there to do so. */
static void read_taints(struct survey *s)
{
    const struct mst_cluster *c = s->cluster;
    MST_AUTO(mst_map) seen = { 0 };
    MST_VEC(const struct mst_class *) classes = { 0 };
    s->taints = MST_NEW_N(s->arena, struct mst_str, c->nodes.taint_sets.n);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || p->placeholder || p->per_node || !mst_pod_awaits_attempt(p))
            continue;
        if (mst_map_set(&seen, MST_KEY(p->class_id), 0) && mst_job_pod_gpus(s->engine, pod))
            mst_vec_push(&classes, mst_cluster_class(c, p->class_id));
    }
    if (!classes.n)
        return;
    bool *known = MST_NEW_N(s->arena, bool, c->nodes.taint_sets.n);
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        const uint32_t set = c->nodes.taint_set[row];
        if (known[set])
            continue;
        known[set] = true;
        uint32_t repelled = 0;
        while (repelled < classes.n &&
               !mst_class_tolerates(classes.v[repelled], &c->nodes, row, true))
            repelled++;
        if (repelled == classes.n)
            s->taints[set] = taint_text(s, classes.v[0], row);
    }
    mst_vec_done(&classes);
}

/* Returns what the pod takes. On a node without a device plugin, a driver serves its resources. */
static struct mst_takes takes_of(const struct survey *s, const struct mst_held_place *place,
                                 struct mst_takes_memo *memo)
{
    const struct mst_cluster *c = s->cluster;
    const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[place->pod].usage);
    struct mst_takes takes = mst_appetite_of(&s->all, usage).takes;
    if (!c->devices)
        return takes;
    mst_devices_pod_takes(c->devices, place->pod, memo, &takes);
    for (uint32_t i = 0; i < usage->amounts.n; i++) {
        const struct mst_amount *want = &usage->amounts.v[i];
        const mst_sym provider = mst_devices_provider(c->devices, want->name);
        const int32_t count = (int32_t)MST_MIN(want->amount, (int64_t)MST_UNITS_MAX);
        if (provider != MST_SYM_NONE && c->nodes.allocatable[want->resource][place->row] <= 0)
            mst_takes_add(&takes, (struct mst_take){ mst_class_driver(c->devices, provider), count,
                                                     MST_CARD });
    }
    return takes;
}

static void add_place(struct survey *s, const struct mst_held_place *place,
                      struct mst_takes_memo *memo)
{
    const struct mst_cluster *c = s->cluster;
    const struct mst_pod_row *pod = &c->pods.v[place->pod];
    const bool reserved = place->kind == MST_HOLDING_RESERVATION;
    const struct mst_takes takes = takes_of(s, place, memo);
    bool has_cards = false, wants_cards = false;
    for (uint32_t i = 0; i < s->all.n; i++) {
        struct cell *cell = cell_at(s, place->row, i);
        int64_t amount = 0;
        for (const struct mst_take *take = takes.v; take < takes.v + takes.n; take++)
            amount +=
                take->kind == s->all.v[i].name ? milli((int64_t)take->count * take->share) : 0;
        *(reserved ? &cell->reserved : &cell->held) += amount;
        cell->placeholders += pod->assumed ? amount : 0;
        cell->restart |= amount && place->kind == MST_HOLDING_RESTART;
        wants_cards |= amount > 0;
        has_cards |= mst_accelerator_cards(c, &s->all.v[i], place->row).total > 0;
    }
    struct mst_idle_node *node = &s->out.nodes[place->row];
    *(reserved ? &node->reserved : &node->held) |= wants_cards || !has_cards;
}

/* Gives up to `amount` of the cards that have no reason yet. */
static void give(int64_t *by_reason, mst_idle_reason reason, int64_t amount)
{
    amount = MST_MIN(amount, by_reason[MST_IDLE_UNWANTED]);
    by_reason[reason] += amount;
    by_reason[MST_IDLE_UNWANTED] -= amount;
}

static void divide(struct survey *s, uint32_t row, uint32_t i, const struct mst_mix *mix)
{
    const struct mst_cluster *c = s->cluster;
    const struct mst_accelerator *a = &s->all.v[i];
    struct mst_idle_accelerator *sum = &s->out.accelerators.v[i];
    struct mst_idle_node *node = &s->out.nodes[row];
    struct cell *cell = cell_at(s, row, i);
    struct mst_spare spare = mst_spare_of(&c->nodes, row);
    spare.cards = mst_accelerator_cards(c, a, row);
    if (!spare.cards.total)
        return;
    struct mst_tainted_cards tainted = { 0 };
    if (a->column == MST_RES_NONE)
        tainted = mst_devices_tainted_cards(c->devices, row, a->name);
    const int64_t total = 1000 * (int64_t)(spare.cards.total - tainted.unused_cards);
    const int64_t idle = milli(mst_cards_idle(&spare.cards));
    const int64_t stranded = milli(mst_stranded(mix, &spare));
    /* A pod that another component has bound may have taken the cards of a placeholder. */
    const int64_t left = a->column == MST_RES_NONE ? 0 : mst_nodes_left(&c->nodes, a->column, row);
    const int64_t taken = 1000 * -MST_MAX(MST_MIN(left, (int64_t)0), -cell->placeholders / 1000);
    const int64_t free = MST_MIN(idle + cell->placeholders - taken, total);
    const bool closed =
        c->nodes.unschedulable[row] || node->fault.n || c->nodes.maintenance[row] & MST_NODE_CLOSED;
    int64_t by_reason[MST_IDLE_REASONS] = { [MST_IDLE_UNWANTED] = free };
    give(by_reason, MST_IDLE_CLOSING, closed ? free : 0);
    give(by_reason, MST_IDLE_HELD, cell->held);
    give(by_reason, MST_IDLE_RESERVED, cell->reserved);
    give(by_reason, MST_IDLE_CLOSING, node->maintenance ? free : 0);
    give(by_reason, MST_IDLE_STRANDED, stranded);
    for (int reason = 0; reason < MST_IDLE_REASONS; reason++) {
        node->milli[reason] += by_reason[reason];
        sum->milli[reason] += by_reason[reason];
    }
    cell->unwanted = by_reason[MST_IDLE_UNWANTED];
    if (by_reason[MST_IDLE_UNWANTED] + by_reason[MST_IDLE_STRANDED])
        node->taint = s->taints[c->nodes.taint_set[row]];
    node->lost += tainted.devices;
    sum->total_milli += total;
    if (c->nodes.unschedulable[row])
        return;
    const bool empty = free == total && !node->lost && !closed && !node->maintenance;
    sum->nodes++;
    sum->empty_nodes += empty;
    sum->kept_nodes += empty && cell->held + cell->reserved > 0;
    sum->tainted_nodes += empty && !(cell->held + cell->reserved) && node->taint.n;
    sum->restart_nodes += empty && cell->restart;
    sum->free_milli += idle;
    sum->stranded_milli += stranded;
}

/* ---- team queues ---- */

/* Returns what queues keep unlent and do not use, as the ceilings count it (share/ceilings.c). */
static int64_t unused_unlent(const struct mst_ledger *l, uint32_t counter, struct mst_arena *arena)
{
    int64_t *below = MST_NEW_N(arena, int64_t, l->tree->teams.n);
    for (uint32_t team = l->tree->teams.n; team-- > 1;) {
        const struct mst_balance *b = &l->accounts[team].of[counter];
        below[l->tree->teams.v[team].parent] +=
            MST_MAX(below[team], b->unlent - (b->usage - b->lingering));
    }
    return below[MST_TEAM_ROOT];
}

/* Returns what one card of the accelerator counts in the ledger. */
static int64_t weight_of(const struct survey *s, const struct mst_ledger *l,
                         const struct mst_team_counter *counter, mst_sym accelerator)
{
    const struct mst_str name = mst_sym_str(s->cluster->syms, accelerator);
    if (accelerator == counter->resource ||
        (counter->device_class != MST_SYM_NONE &&
         accelerator == mst_class_driver(s->cluster->devices, counter->device_class)))
        return counter->unit;
    if (counter->unit == 1 || l->args.gpus_by_name)
        return 0;
    return mst_str_is(name, MST_GPU_DRIVER) ? MST_GPU : mst_gpu_of_resource(name);
}

static bool is_in_pool(const struct survey *s, const struct mst_ledger *l, uint64_t pool,
                       uint32_t row)
{
    const struct mst_nodes *nodes = &s->cluster->nodes;
    const mst_sym value =
        mst_nodes_label_of(nodes, row, mst_sym_find(nodes->syms, l->args.pool_label));
    return mst_str_eq(value == MST_SYM_NONE ? MST_STR("") : mst_sym_str(nodes->syms, value),
                      mst_pool_name(s->engine, (uint32_t)__builtin_ctzll(pool)));
}

/* Cards are unlent as far as the unwanted ones exceed what another team could still get. */
static void keep_unlent(struct survey *s, const struct mst_ledger *l, uint32_t index)
{
    const struct mst_team_counter *counter = &l->counters.v[index];
    const struct mst_balance *all = &l->accounts[MST_TEAM_ROOT].of[index];
    const int64_t kept = unused_unlent(l, index, s->arena);
    if (!kept)
        return;
    /* Both are thousandths of the ledger's unit. */
    const mst_nano whole = mst_unlent_whole(l, s->cluster->rules, index);
    mst_nano lendable = 1000 * MST_MAX(whole - (all->usage - all->lingering) - kept, 0);
    mst_nano left = 1000 * (mst_nano)kept;
    for (uint32_t i = 0; i < s->all.n; i++) {
        const int64_t weight = weight_of(s, l, counter, s->all.v[i].name);
        if (!weight)
            continue;
        const mst_sym name = s->all.v[i].name;
        const bool by_card = name != counter->resource &&
                             mst_gpu_depends_on_card(mst_sym_str(s->cluster->syms, name));
        mst_nano unwanted = 0, units = 0;
        for (uint32_t row = 0; row < s->cluster->nodes.count; row++) {
            if (counter->pool && !is_in_pool(s, l, counter->pool, row))
                continue;
            units += cell_at(s, row, i)->unwanted;
            unwanted += (mst_nano)cell_at(s, row, i)->unwanted *
                        (by_card ? mst_gpu_on_node(s->cluster, name, row) : weight);
        }
        if (!unwanted)
            continue;
        const mst_nano lent = MST_MIN(unwanted, lendable), unlent = MST_MIN(unwanted - lent, left);
        give(s->out.accelerators.v[i].milli, MST_IDLE_UNLENT, (int64_t)(unlent * units / unwanted));
        lendable -= lent;
        left -= unlent;
    }
}

static bool shares_node_with_gpus(const struct mst_cluster *c, uint32_t column)
{
    const struct mst_nodes *nodes = &c->nodes;
    if (column == MST_RES_NONE)
        return false;
    for (uint32_t r = MST_RES_FIXED; r < nodes->resource_count; r++) {
        if (!mst_is_named_gpu(mst_sym_str(c->syms, nodes->resource_name[r])))
            continue;
        for (uint32_t row = 0; row < nodes->count; row++)
            if (nodes->allocatable[r][row] > 0 && nodes->allocatable[column][row] > 0)
                return true;
    }
    return false;
}

/* An accelerator that the configuration lists is reported even beside GPUs. */
static struct mst_accelerators reported_accelerators(const struct mst_cluster *c,
                                                     mst_sym_list wanted)
{
    const struct mst_accelerators all = mst_accelerators_find(c, wanted);
    struct mst_accelerators kept = { 0 };
    if (wanted.n)
        return all;
    for (const struct mst_accelerator *a = all.v; a < all.v + all.n; a++)
        if (mst_counts_as_gpu(mst_sym_str(c->syms, a->name), a->most,
                              shares_node_with_gpus(c, a->column)))
            kept.v[kept.n++] = *a;
    return kept;
}

struct mst_idle mst_idle_of(struct mst_engine *engine, int64_t now_ns, struct mst_arena *arena)
{
    const struct mst_cluster *c = mst_engine_cluster(engine);
    const mst_sym_list wanted = mst_framework_accelerators(mst_engine_framework(engine, 0));
    struct survey s = { engine, c, arena, .all = reported_accelerators(c, wanted) };
    struct mst_mix *mixes = MST_NEW_N(arena, struct mst_mix, s.all.n);
    MST_AUTO(mst_takes_memo) memo = { .declared_only = true };
    s.cells = MST_NEW_N(arena, struct cell, (size_t)c->nodes.count * s.all.n);
    s.out.nodes = MST_NEW_N(arena, struct mst_idle_node, c->nodes.count);
    s.out.accelerators.v = MST_NEW_N(arena, struct mst_idle_accelerator, s.all.n);
    s.out.accelerators.n = s.all.n;
    read_nodes(&s, now_ns);
    read_taints(&s);
    const mst_held_places places = mst_held_places_of(engine, arena);
    for (uint32_t i = 0; i < places.n; i++)
        add_place(&s, &places.v[i], &memo);
    mst_mixes_count(c, &s.all, mixes);
    for (uint32_t i = 0; i < s.all.n; i++) {
        s.out.accelerators.v[i].name = mst_arena_str(arena, mst_sym_str(c->syms, s.all.v[i].name));
        for (uint32_t row = 0; row < c->nodes.count; row++)
            divide(&s, row, i, &mixes[i]);
    }
    const struct mst_ledger *l = mst_ledger_of(engine);
    for (uint32_t counter = 0; counter < (l ? l->counters.n : 0); counter++)
        keep_unlent(&s, l, counter);
    return s.out;
}
