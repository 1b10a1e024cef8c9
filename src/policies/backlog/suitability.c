/*
 * suitability.c - see suitability.h.
 *
 * An attempt stops at the first filter that refuses a node, so its reasons do not show whether that
 * node would be of any use. Here each filter runs alone.
 */
#include "backlog/suitability.h"

#include <stdlib.h>

#include "api/unmodelled.h"
#include "cluster/copy.h"
#include "cluster/node_index.h"
#include "cluster/tree.h"
#include "dra/supply.h"

enum { BLOCK_ROWS = 256 };
/* The values of first_lack beside the columns of resources. */
#define LACKS_NOTHING UINT32_MAX
#define LACKS_DEVICES (UINT32_MAX - 1)

struct mst_node_scratch {
    uint32_t obstacles; /* MST_SIGNS_* of the filters that refuse the node for good */
    uint32_t lack;
};

/* One pod, compiled for the filters that read nothing but a node. */
struct asking {
    struct mst_suitability *s;
    const struct mst_framework *fw;
    struct mst_arena arena;
    uint32_t slots[MST_SLOTS_MAX], slot_count;
    void *states[MST_SLOTS_MAX];         /* by slot */
    MST_LIST(struct mst_amount) amounts; /* as from the hook `request` */
    int64_t devices;
    struct mst_str refusal;
};

void mst_suitability_done(struct mst_suitability *s)
{
    mst_arena_done(&s->arena);
    mst_map_done(&s->misfits);
    mst_map_done(&s->surveys);
}

static void prepare(struct mst_suitability *s)
{
    if (s->rows)
        return;
    s->rows = MST_NEW_N(&s->arena, struct mst_node_scratch, s->engine->cluster.nodes.count);
    s->verdict = MST_NEW_N(&s->arena, mst_verdict, s->engine->cluster.nodes.count);
}

/* ---- one pod ---- */

static void read_amounts(struct asking *a, uint32_t slot, const struct mst_class *class)
{
    const struct mst_usage *usage = mst_cluster_usage(a->fw->view.cluster, class->usage);
    a->amounts.v = MST_NEW_N(&a->arena, struct mst_amount, usage->amounts.n);
    MST_EACH_ITEM (used, usage->amounts) {
        const int64_t amount = a->fw->slots[slot].plugin->request(a->states[slot], used->resource);
        if (amount)
            a->amounts.v[a->amounts.n++] =
                (struct mst_amount){ .resource = used->resource, .amount = amount };
    }
}

/* Plugins with a `generation` read claims, and are asked only whether those are there. */
static void asking_init(struct asking *a, struct mst_suitability *s, uint32_t pod)
{
    struct mst_cluster *c = &s->engine->cluster;
    const struct mst_class *class = mst_cluster_class(c, c->pods.v[pod].class_id);
    const struct mst_framework *fw = &s->engine->frameworks[c->pods.v[pod].profile];
    uint32_t unlisted_slot;
    const bool sees_claims = !mst_framework_lacks(fw, class, &unlisted_slot);
    prepare(s);
    *a = (struct asking){ .s = s, .fw = fw };
    for (uint32_t i = 0; i < fw->filter_count; i++) {
        const uint32_t slot = fw->filter[i];
        const struct mst_plugin *plugin = fw->slots[slot].plugin;
        struct mst_pre_filter answer = { .code = MST_SUCCESS };
        if (plugin->reads != MST_READS_NODE || (plugin->generation && !sees_claims))
            continue;
        if (plugin->pre_filter)
            plugin->pre_filter(&fw->view, fw->slots[slot].instance, class, &a->arena, &answer);
        if (answer.code == MST_UNRESOLVABLE && !a->refusal.n)
            a->refusal = mst_arena_str(&s->arena, answer.reason);
        if (answer.code != MST_SUCCESS || plugin->generation)
            continue;
        a->slots[a->slot_count++] = slot;
        a->states[slot] = answer.state;
        if (plugin->request)
            read_amounts(a, slot, class);
    }
    if (sees_claims && mst_devices_needed(c->devices, class))
        a->devices = mst_devices_least(c->devices, pod);
}

static void run_filter(const struct asking *a, uint32_t slot, uint32_t begin, uint32_t end)
{
    const struct mst_slot *at = &a->fw->slots[slot];
    at->plugin->filter(&a->fw->view, at->instance, a->states[slot], begin, end,
                       (slot + 1) << MST_VERDICT_SLOT_SHIFT, a->s->verdict);
}

/* A cordon comes with a taint. Both sign with tolerations, and so are one obstacle. */
static void find_obstacles(const struct asking *a, uint32_t begin, uint32_t end)
{
    struct mst_suitability *s = a->s;
    for (uint32_t row = begin; row < end; row++)
        s->rows[row].obstacles = 0;
    for (const uint32_t *slot = a->slots; slot < a->slots + a->slot_count; slot++) {
        const struct mst_plugin *plugin = a->fw->slots[*slot].plugin;
        if (plugin->request)
            continue;
        memset(s->verdict + begin, 0, (end - begin) * sizeof(*s->verdict));
        run_filter(a, *slot, begin, end);
        for (uint32_t row = begin; row < end; row++)
            if (s->verdict[row] & MST_VERDICT_UNRESOLVABLE)
                s->rows[row].obstacles |= plugin->signs;
    }
}

/* Returns how much of the resource the empty node has for the pod. */
static int64_t offered(const struct asking *a, const struct mst_amount *want, uint32_t row)
{
    const struct mst_cluster *c = a->fw->view.cluster;
    if (want->resource < MST_RES_FIXED)
        return mst_node_beside_daemons(&a->s->engine->cluster, want->resource, row);
    const int64_t listed = c->nodes.allocatable[want->resource][row];
    if (want->amount > 0 || listed > 0)
        return listed;
    return mst_devices_offered(c->devices, row) ? INT64_MAX : 0; /* A DRA driver provides it. */
}

/* Devices and extended resources come before CPU and memory. */
static uint32_t first_lack(const struct asking *a, uint32_t row)
{
    if (a->devices && mst_devices_offered(a->fw->view.cluster->devices, row) < a->devices)
        return LACKS_DEVICES;
    for (uint32_t i = a->amounts.n; i-- > 0;)
        if (offered(a, &a->amounts.v[i], row) < llabs(a->amounts.v[i].amount))
            return a->amounts.v[i].resource;
    return LACKS_NOTHING;
}

/* ---- jobs that lack nodes ---- */

/* Stops counting at `needed`. */
static int64_t count_places(const struct asking *a, int64_t needed)
{
    const struct mst_cluster *c = a->fw->view.cluster;
    int64_t sum = 0;
    for (uint32_t row = 0; row < c->nodes.count && sum < needed; row++) {
        if (row % BLOCK_ROWS == 0)
            find_obstacles(a, row, MST_MIN(row + BLOCK_ROWS, c->nodes.count));
        if (a->s->rows[row].obstacles || first_lack(a, row) != LACKS_NOTHING)
            continue;
        int64_t places = a->devices ? mst_devices_offered(c->devices, row) / a->devices : needed;
        MST_EACH_ITEM (want, a->amounts)
            places = MST_MIN(places, offered(a, want, row) / llabs(want->amount));
        sum += MST_MIN(places, needed);
    }
    return sum;
}

struct shortfall {
    int64_t places;
    struct mst_str refusal;
};

/* The job needs so many pods like that one. `alike`: it has no others. */
static struct mst_misfit judge(struct mst_suitability *s, uint32_t pod, int64_t needed, bool alike)
{
    const struct mst_pod_row *p = &s->engine->cluster.pods.v[pod];
    if (p->class_id == UINT32_MAX) /* The pod is another scheduler's. */
        return (struct mst_misfit){ 0 };
    const int64_t key[] = { p->class_id, p->profile, needed };
    struct shortfall *known = mst_map_get_ptr(&s->misfits, MST_KEY(key));
    if (!known) {
        struct asking a;
        asking_init(&a, s, pod);
        known = MST_NEW(&s->arena, struct shortfall);
        *known = (struct shortfall){ a.refusal.n ? 0 : count_places(&a, needed), a.refusal };
        mst_map_set(&s->misfits, MST_KEY(key), (uintptr_t)known);
        mst_arena_done(&a.arena);
    }
    if (known->places >= needed)
        return (struct mst_misfit){ 0 };
    if (known->places)
        return (struct mst_misfit){ "too few nodes suit it", .pod = pod };
    return (struct mst_misfit){ alike ? "no node suits it" : "no node suits some of its pods", pod,
                                known->refusal };
}

/* Members beyond the minimum may be of any class, so each class is needed that much less. */
static struct mst_misfit misfit_of_members(struct mst_suitability *s, const struct mst_group_row *g)
{
    const struct mst_cluster *c = &s->engine->cluster;
    MST_AUTO(mst_map) classes = { 0 }; /* a pod << 32 | their number */
    for (uint32_t pod = g->first_pod; pod != MST_ROW_NONE; pod = c->pods.v[pod].group_next) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        uint64_t entry = (uint64_t)pod << 32;
        if (p->assigned || p->assumed || p->deleting)
            continue;
        (void)mst_map_get(&classes, MST_KEY(p->class_id), &entry);
        mst_map_set(&classes, MST_KEY(p->class_id), entry + 1);
    }
    const bool is_uniform = mst_map_count(&classes) == 1;
    const int64_t spare = MST_MAX(g->all_count - g->min_count, (int64_t)0);
    struct mst_misfit found = { 0 };
    const struct mst_map_entry *e;
    for (uint32_t at = 0; !found.cause && mst_map_next(&classes, &at, &e);) {
        const int64_t needed = MST_MAX((uint32_t)e->value - spare, (int64_t)is_uniform);
        if (needed > 0)
            found = judge(s, (uint32_t)(e->value >> 32), needed, is_uniform && !mst_in_tree(g));
    }
    return found;
}

static bool is_indispensable(const struct mst_cluster *c, uint32_t root, uint32_t group)
{
    while (group != root) {
        group = c->groups.v[group].tree.parent;
        if (c->groups.v[group].min_count < c->groups.v[group].tree.child_count)
            return false;
    }
    return true;
}

struct mst_misfit mst_misfit_of(struct mst_suitability *s, struct mst_ref job)
{
    const struct mst_cluster *c = &s->engine->cluster;
    struct mst_misfit found = { 0 };
    if (!c->nodes.count)
        return found;
    if (!mst_ref_is_group(job))
        return judge(s, job.row, 1, true);
    for (uint32_t g = job.row; g != MST_ROW_NONE && !found.cause; g = mst_tree_next(c, job.row, g))
        if (!c->groups.v[g].composite && is_indispensable(c, job.row, g))
            found = misfit_of_members(s, &c->groups.v[g]);
    return found;
}

/* ---- the reasons of nodes ---- */

struct verdict_tally {
    mst_verdict verdict;
    uint32_t row;
    struct mst_reason_tally nodes;
};

struct surveying {
    struct asking pod;
    int obstacles_max; /* A useful node has no more, which is one unless all nodes have several. */
    MST_VEC(struct verdict_tally) verdicts;
    struct mst_node_reasons *out;
};

static bool is_down(const struct mst_cluster *c, uint32_t row)
{
    MST_EACH_ITEM (taint, c->nodes.taint_sets.v[c->nodes.taint_set[row]])
        if (mst_word_in(mst_sym_str(c->syms, taint->key),
                        "node.kubernetes.io/unreachable node.kubernetes.io/not-ready"))
            return true;
    return false;
}

static void measure_nodes(struct surveying *x)
{
    const struct mst_cluster *c = x->pod.fw->view.cluster;
    uint32_t mildest = LACKS_DEVICES;
    int fewest = INT32_MAX;
    find_obstacles(&x->pod, 0, c->nodes.count);
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        struct mst_node_scratch *node = &x->pod.s->rows[row];
        node->lack = first_lack(&x->pod, row);
        mildest = MST_MIN(mildest, node->lack);
        if (node->lack == LACKS_NOTHING && fewest > 1)
            fewest = MST_MIN(fewest, __builtin_popcount(node->obstacles));
    }
    x->obstacles_max = MST_MAX(fewest, 1);
    if (fewest == INT32_MAX)
        x->out->lacked = mildest == LACKS_DEVICES
                             ? MST_STR("devices")
                             : mst_sym_str(c->syms, c->nodes.resource_name[mildest]);
}

static void list_pools(struct surveying *x)
{
    const struct mst_cluster *c = x->pod.fw->view.cluster;
    MST_AUTO(mst_map) seen = { 0 };
    MST_VEC(mst_sym) pools = { 0 };
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        const struct mst_node_scratch *node = &x->pod.s->rows[row];
        const mst_sym pool = mst_nodes_label_of(&c->nodes, row, c->pool_key);
        if (node->lack == LACKS_NOTHING && !node->obstacles && mst_map_set(&seen, MST_KEY(pool), 0))
            mst_vec_push(&pools, pool);
    }
    x->out->pools.v = mst_copy_bytes(&x->pod.s->arena, pools.v, pools.n * sizeof(*pools.v));
    x->out->pools.n = pools.n;
    mst_vec_done(&pools);
}

/* A lack of CPU or memory is worth reporting on any node that has the pod's accelerators. */
static bool is_useful(const struct surveying *x, uint32_t row, const struct mst_plugin *refuser)
{
    const struct mst_node_scratch *node = &x->pod.s->rows[row];
    if (refuser->request && node->lack < MST_RES_FIXED)
        return true;
    return node->lack == LACKS_NOTHING &&
           __builtin_popcount(node->obstacles | refuser->signs) <= x->obstacles_max;
}

static void tally_row(struct surveying *x, uint32_t row)
{
    const mst_verdict verdict = x->pod.s->verdict[row];
    uint32_t i = 0;
    while (i < x->verdicts.n && x->verdicts.v[i].verdict != verdict)
        i++;
    if (i == x->verdicts.n)
        mst_vec_push(&x->verdicts, (struct verdict_tally){ verdict, .row = row });
    struct mst_reason_tally *nodes = &x->verdicts.v[i].nodes;
    if (!is_useful(x, row, x->pod.fw->slots[mst_verdict_slot(verdict)].plugin)) {
        nodes->useless++;
        return;
    }
    if (nodes->down == nodes->useful) /* Only a reason whose nodes are all down is worded so. */
        nodes->down += is_down(x->pod.fw->view.cluster, row);
    nodes->useful++;
}

static void run_filters(const struct asking *a)
{
    const uint32_t count = a->fw->view.nodes->count;
    memset(a->s->verdict, 0, count * sizeof(*a->s->verdict));
    for (uint32_t i = 0; i < a->slot_count; i++)
        run_filter(a, a->slots[i], 0, count);
}

/* Whether a node closes too early depends on the job, so such a node counts for both reasons. */
static void tally_closing(struct surveying *x)
{
    struct mst_cluster *c = x->pod.fw->view.cluster;
    const struct mst_stay stay = c->stay;
    c->stay.needed_s = INT64_MAX;
    run_filters(&x->pod);
    c->stay = stay;
    for (uint32_t row = 0; row < c->nodes.count; row++)
        if (c->nodes.closes_s[row] && x->pod.s->verdict[row])
            tally_row(x, row);
}

static void word_tallies(struct surveying *x)
{
    const struct mst_framework *fw = x->pod.fw;
    struct mst_arena *arena = &x->pod.s->arena;
    MST_VEC(struct mst_reason_tally) all = { 0 };
    MST_EACH_ITEM (v, x->verdicts) {
        const uint32_t slot = mst_verdict_slot(v->verdict);
        struct mst_reasons reasons = { .arena = &x->pod.arena };
        fw->slots[slot].plugin->explain(&fw->view, fw->slots[slot].instance, x->pod.states[slot],
                                        v->row, v->verdict, &reasons);
        for (uint32_t k = 0; k < reasons.n; k++) {
            uint32_t i = 0;
            while (i < all.n && !mst_str_eq(all.v[i].reason, reasons.v[k]))
                i++;
            if (i == all.n)
                mst_vec_push(&all, (struct mst_reason_tally){
                                       .reason = mst_arena_str(arena, reasons.v[k]) });
            all.v[i].useful += v->nodes.useful;
            all.v[i].down += v->nodes.down;
            all.v[i].useless += v->nodes.useless;
        }
    }
    x->out->tallies.v = mst_copy_bytes(arena, all.v, all.n * sizeof(*all.v));
    x->out->tallies.n = all.n;
    mst_vec_done(&all);
}

const struct mst_node_reasons *mst_node_reasons_of(struct mst_suitability *s, uint32_t pod)
{
    const struct mst_cluster *c = &s->engine->cluster;
    const uint32_t key[] = { c->pods.v[pod].class_id, c->pods.v[pod].profile };
    struct surveying x = { .out = mst_map_get_ptr(&s->surveys, MST_KEY(key)) };
    if (x.out)
        return x.out;
    x.out = MST_NEW(&s->arena, struct mst_node_reasons);
    mst_map_set(&s->surveys, MST_KEY(key), (uintptr_t)x.out);
    if (!c->nodes.count || c->pods.v[pod].class_id == UINT32_MAX)
        return x.out;
    asking_init(&x.pod, s, pod);
    measure_nodes(&x);
    if (c->pool_key != MST_SYM_NONE)
        list_pools(&x);
    run_filters(&x.pod);
    for (uint32_t row = 0; row < c->nodes.count; row++)
        if (s->verdict[row])
            tally_row(&x, row);
        else
            x.out->without_devices +=
                s->rows[row].lack >= MST_RES_FIXED && s->rows[row].lack != LACKS_NOTHING;
    if (c->has_maintenance)
        tally_closing(&x);
    word_tallies(&x);
    mst_vec_done(&x.verdicts);
    mst_arena_done(&x.pod.arena);
    return x.out;
}
