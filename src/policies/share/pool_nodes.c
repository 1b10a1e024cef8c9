/*
 * pool_nodes.c - which pools exist, and which of them the selectors of a pod reach.
 */
#include "base/sort.h"
#include "cluster/eligible.h"
#include "share/share_internal.h"

enum { REACHES_MAX = 4096 };

void mst_pools_done(struct mst_pools *pools)
{
    mst_vec_done(&pools->names);
    mst_map_done(&pools->positions);
    mst_map_done(&pools->nodes);
    mst_map_done(&pools->reach_ids);
    mst_vec_done(&pools->reaches);
    mst_group_log_done(&pools->watched);
    mst_vec_done(&pools->confined);
}

static mst_sym label_of(const struct mst_share *s, uint32_t row)
{
    const mst_sym value = mst_nodes_label_of(&s->engine->cluster.nodes, row, s->pools.key);
    return value == MST_SYM_NONE ? MST_SYM_EMPTY : value;
}

static mst_labels labels_of(const struct mst_nodes *nodes, uint32_t row)
{
    const struct mst_label_set set = nodes->label_sets.v[nodes->label_set[row]];
    return (mst_labels){ (struct mst_label *)set.v, set.n };
}

bool mst_pools_note_node(struct mst_share *s, uint32_t row, bool exists)
{
    const struct mst_nodes *nodes = &s->engine->cluster.nodes;
    if (s->pools.key == MST_SYM_NONE)
        return false;
    const mst_labels labels = labels_of(nodes, row);
    const struct mst_taint_set taints = nodes->taint_sets.v[nodes->taint_set[row]];
    uint64_t hash = labels.n ? mst_hash(labels.v, labels.n * sizeof(*labels.v)) : 0, known = 0;
    for (uint32_t i = 0; i < taints.n; i++)
        hash = mst_hash_mix(hash + taints.v[i].key,
                            (uint64_t)taints.v[i].value << 32 | taints.v[i].effect);
    hash = hash << 32 | label_of(s, row);
    const bool moved = mst_map_get(&s->pools.nodes, MST_KEY(nodes->name[row]), &known) &&
                       (mst_sym)known != (mst_sym)hash;
    if (exists)
        mst_map_set(&s->pools.nodes, MST_KEY(nodes->name[row]), hash);
    else
        (void)mst_map_delete(&s->pools.nodes, MST_KEY(nodes->name[row]));
    if (!exists || known != hash)
        s->stale = s->pools.nodes_changed = true;
    s->pools.relabelled |= moved;
    return moved;
}

static void forget_reaches(struct mst_pools *pools)
{
    mst_map_clear(&pools->reach_ids);
    pools->reaches.n = 0;
}

static uint64_t hash_of_names(const struct mst_pools *pools)
{
    return pools->names.n ? mst_hash(pools->names.v, pools->names.n * sizeof(mst_sym)) : 0;
}

bool mst_pools_list(struct mst_share *s, const struct mst_team_tree *tree)
{
    struct mst_pools *pools = &s->pools;
    const uint32_t rows = s->engine->cluster.nodes.count;
    const uint64_t before = hash_of_names(pools);
    pools->on = tree && tree->pools_line;
    pools->present = pools->names.n = 0;
    if (!pools->on)
        return false;
    const uint32_t named = tree->pools.n;
    mst_map_clear(&pools->positions);
    for (uint32_t i = 0; i < named + rows; i++) {
        const mst_sym name = i < named ? tree->pools.v[i] : label_of(s, i - named);
        if (mst_map_set(&pools->positions, MST_KEY(name), 0))
            mst_vec_push(&pools->names, name);
    }
    if (pools->names.n)
        mst_sort(pools->names.v + named, pools->names.n - named, sizeof(mst_sym), mst_sym_compare,
                 s->engine->syms);
    for (uint32_t i = 0; i < pools->names.n; i++)
        mst_map_set(&pools->positions, MST_KEY(pools->names.v[i]), i);
    for (uint32_t row = 0; row < rows; row++)
        pools->present |= mst_pool_of_node(s, row);
    pools->warning_due = true;
    pools->nodes_changed |= before != hash_of_names(pools);
    return before != hash_of_names(pools);
}

void mst_pools_note_jobs(struct mst_share *s)
{
    if (!s->pools.nodes_changed)
        return;
    forget_reaches(&s->pools);
    for (uint32_t slot = 0; s->pools.on && slot < s->jobs.n; slot++) {
        if (!s->jobs.v[slot].pools)
            continue;
        mst_group_log_add(&s->changed_jobs, slot);
        if (s->pools.relabelled)
            mst_group_log_add(&s->requeues, slot);
    }
    s->pools.nodes_changed = s->pools.relabelled = false;
}

static uint64_t bit_at(uint64_t position)
{
    return MST_POOL_BIT(MST_MIN(position, (uint64_t)MST_TEAM_POOLS_MAX));
}

uint64_t mst_pool_named(const struct mst_share *s, mst_sym name)
{
    uint64_t position;
    return mst_map_get(&s->pools.positions, MST_KEY(name), &position) ? bit_at(position) : 0;
}

uint64_t mst_pool_of_node(const struct mst_share *s, uint32_t row)
{
    return row == MST_ROW_NONE ? 0 : mst_pool_named(s, label_of(s, row));
}

uint64_t mst_pools_of_team(const struct mst_share *s, uint32_t team)
{
    const struct mst_team *t = &s->ledger.tree->teams.v[team];
    uint64_t pools = t->lists_pools ? 0 : UINT64_MAX;
    for (uint32_t i = 0; i < t->pools.n; i++)
        pools |= mst_pool_named(s, t->pools.v[i]);
    return pools;
}

/* ---- selectors ---- */

/* A pool that is selected by name counts without nodes too, since an autoscaler may add some. */
static struct mst_reach reach_by_name(const struct mst_share *s, const struct mst_class *class)
{
    const struct mst_node_selector *required = &class->node_affinity.required;
    const mst_sym selected = mst_labels_get(class->node_selector, s->pools.key);
    if (selected != MST_SYM_NONE)
        return (struct mst_reach){ .selected = mst_pool_named(s, selected), .by_name = true };
    struct mst_reach reach = { .by_name = required->terms.n > 0 };
    for (uint32_t i = 0; i < required->terms.n; i++) {
        bool names = false;
        for (uint32_t k = 0; k < required->terms.v[i].match_expressions.n; k++) {
            const struct mst_requirement *r = &required->terms.v[i].match_expressions.v[k];
            if (r->key != s->pools.key || r->op != MST_OP_IN)
                continue;
            names = true;
            for (uint32_t value = 0; value < r->values.n; value++)
                reach.selected |= mst_pool_named(s, r->values.v[value]);
        }
        reach.by_name &= names;
    }
    return reach;
}

static struct mst_reach find_reach(const struct mst_share *s, const struct mst_class *class)
{
    const struct mst_cluster *c = &s->engine->cluster;
    struct mst_reach reach = reach_by_name(s, class);
    const bool compares = s->engine->config->gates.on[MST_GATE_TaintTolerationComparisonOperators];
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        if (!mst_class_selects(class, &c->nodes, row))
            continue;
        const uint64_t pool = mst_pool_of_node(s, row);
        reach.selected |= pool;
        if (!mst_class_tolerates(class, &c->nodes, row, compares))
            continue;
        reach.tolerated |= pool;
        int32_t liking = 0, *best = &reach.liking[__builtin_ctzll(pool)];
        for (uint32_t i = 0; i < class->node_affinity.preferred.n; i++) {
            const struct mst_preferred_node *term = &class->node_affinity.preferred.v[i];
            if (mst_node_term_matches(c->syms, &term->preference, labels_of(&c->nodes, row),
                                      c->nodes.name[row]))
                liking += (int8_t)term->weight;
        }
        *best = MST_MAX(*best, liking);
    }
    return reach;
}

const struct mst_reach *mst_reach_of(struct mst_share *s, uint32_t pod)
{
    const struct mst_cluster *c = &s->engine->cluster;
    const struct mst_class *class = mst_cluster_class(c, c->pods.v[pod].class_id);
    MST_AUTO(mst_buf) key = { 0 };
    uint64_t id;
    mst_class_peer_key(&(struct mst_class){ .tolerations = class->tolerations,
                                            .node_selector = class->node_selector,
                                            .node_affinity = class->node_affinity },
                       &key);
    if (mst_map_get(&s->pools.reach_ids, mst_buf_span(&key), &id))
        return &s->pools.reaches.v[id];
    if (s->pools.reaches.n == REACHES_MAX)
        forget_reaches(&s->pools);
    mst_map_set(&s->pools.reach_ids, mst_buf_span(&key), s->pools.reaches.n);
    mst_vec_push(&s->pools.reaches, find_reach(s, class));
    return &s->pools.reaches.v[s->pools.reaches.n - 1];
}

/* ---- names ---- */

struct mst_str mst_pool_name(const struct mst_engine *engine, uint32_t pool)
{
    if (pool == MST_TEAM_POOLS_MAX)
        return MST_STR("(other)");
    return mst_sym_str(engine->syms, engine->share->pools.names.v[pool]);
}

mst_sym_list mst_pool_names(const struct mst_share *s, uint64_t pools, struct mst_arena *arena)
{
    mst_sym_list names = { MST_NEW_N(arena, mst_sym, s->pools.names.n), 0 };
    for (uint32_t i = 0; i < s->pools.names.n; i++)
        if (pools & bit_at(i))
            names.v[names.n++] = s->pools.names.v[i];
    return names;
}

static const char *list_text(const struct mst_share *s, uint64_t pools, struct mst_arena *arena)
{
    const char *text = "";
    for (; pools; pools &= pools - 1)
        text = mst_arena_printf(arena, "%s%s\"%.*s\"", text, *text ? ", " : "",
                                MST_ARG(mst_pool_name(s->engine, (uint32_t)__builtin_ctzll(pools))))
                   .p;
    return text;
}

struct mst_str mst_no_pool_text(struct mst_share *s, uint32_t slot, struct mst_arena *arena)
{
    const uint32_t leaf = s->jobs.v[slot].leaf;
    uint64_t selected = 0;
    MST_EACH_JOB_POD (pod, s, slot)
        if (mst_charge_is_pending(s->ledger.charges.v[pod].state) && !s->pods.v[pod].pools.possible)
            selected |= mst_reach_of(s, pod)->selected;
    return mst_arena_printf(arena,
                            "queue \"%.*s\" may use the pools [%s], but the job selects nodes in "
                            "%s; select other nodes, or have the pool added to the queue",
                            MST_ARG(mst_sym_str(s->engine->syms, s->teams[leaf].name)),
                            list_text(s, mst_pools_of_team(s, leaf), arena),
                            selected
                                ? mst_arena_printf(arena, "[%s]", list_text(s, selected, arena)).p
                                : "another pool");
}

struct mst_str mst_pools_warning(struct mst_engine *engine, struct mst_arena *arena)
{
    const struct mst_share *s = engine->share;
    const struct mst_ledger *l = mst_ledger_of(engine);
    const uint64_t absent =
        s->pools.on ? (MST_POOL_BIT(l->tree->pools.n) - 1) & ~s->pools.present : 0;
    if (!absent)
        return MST_STR("");
    return mst_arena_printf(arena, "no node has these values of the label %.*s: %s",
                            MST_ARG(l->args.pool_label), list_text(s, absent, arena));
}
