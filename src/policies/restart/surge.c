/*
 * surge.c - see surge.h.
 */
#include "restart/surge.h"

#include "backlog/growth.h"
#include "base/sort.h"
#include "cluster/closing.h"
#include "cluster/eligible.h"
#include "cluster/fit.h"
#include "cluster/movable.h"
#include "health/health.h"
#include "packing/card_count.h"
#include "restart/restart.h"

/* Changes on other nodes than the young ones take effect within this time. */
#define REVIEW_NS (10 * MST_NS_PER_S)

struct old_node {
    uint32_t row;
    MST_LIST(uint32_t) members; /* with accelerators, or their stand-ins */
    int64_t cards;              /* of all of them */
    bool paired;
};

struct review {
    struct mst_engine *engine;
    struct mst_surge *surge;
    struct mst_card_count count;
    MST_LIST(struct old_node) old; /* the fullest first */
    struct mst_map wanted;         /* by the key of each hold: whether it stays */
};

void mst_surge_done(struct mst_surge *surge)
{
    mst_vec_done(&surge->young);
    mst_vec_done(&surge->holds);
}

void mst_surge_node_added(struct mst_engine *engine, struct mst_surge *surge, uint32_t row,
                          struct mst_time created)
{
    const struct mst_young_node node = { .name = engine->cluster.nodes.name[row],
                                         .created_ns =
                                             mst_clamped_ns(created.unix_s, engine->now_ns) };
    uint32_t kept = 0;
    if (!engine->restarts || !created.set || !engine->cluster.nodes.kubelet[row] ||
        engine->now_ns >= node.created_ns + MST_KEEP_NS)
        return;
    for (uint32_t i = 0; i < surge->young.n; i++) { /* A standby makes no reviews. */
        const struct mst_young_node other = surge->young.v[i];
        if (other.name != node.name && engine->now_ns < other.created_ns + MST_KEEP_NS)
            surge->young.v[kept++] = other;
    }
    surge->young.n = kept;
    mst_vec_push(&surge->young, node);
}

void mst_surge_node_changed(struct mst_surge *surge, mst_sym name)
{
    for (uint32_t i = 0; i < surge->young.n && surge->due_ns; i++)
        if (surge->young.v[i].name == name)
            surge->due_ns = 0;
}

/* ---- the nodes that will be drained ---- */

/*
 * Returns the name of the gang that would hold a place for this pod or stand-in, or an absent span.
 */
static struct mst_str holder_of(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_restarts *s = engine->restarts;
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    const struct mst_restart_gang *gang = pod < s->members.n ? s->members.v[pod].gang : NULL;
    if (p->nominee == MST_NOMINEE_RESTART && !p->early) /* The gang is between two drains. */
        return mst_stand_in_holder(p);
    if (p->deleting || p->evictions || p->stuck || p->stand_in || p->class_id == UINT32_MAX)
        return MST_STR_NONE;
    if (p->assumed && p->runtime.first_start_ns && p->group != MST_ROW_NONE) /* a replacement */
        return engine->cluster.groups.v[mst_group_root(&engine->cluster, p->group)].name;
    return gang ? gang->name : MST_STR_NONE;
}

static void add_member(struct review *r, struct old_node *node, uint32_t pod)
{
    const int64_t cards = holder_of(r->engine, pod).n ? mst_card_count_pod(&r->count, pod) : 0;
    node->cards += cards;
    if (cards)
        node->members.v[node->members.n++] = pod;
}

static int fullest_first(const void *a, const void *b, void *ctx)
{
    const struct old_node *x = a, *y = b;
    const struct mst_nodes *nodes = ctx;
    if (x->cards != y->cards)
        return x->cards > y->cards ? -1 : 1;
    return mst_sym_compare(&nodes->name[x->row], &nodes->name[y->row], nodes->syms);
}

static void list_old_nodes(struct review *r, uint64_t newest)
{
    struct mst_cluster *c = &r->engine->cluster;
    r->old.v = MST_NEW_N(&r->engine->arena, struct old_node, c->nodes.count);
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        struct old_node node = { .row = row };
        if (!c->nodes.kubelet[row] || c->nodes.kubelet[row] >= newest)
            continue;
        node.members.v = MST_NEW_N(&r->engine->arena, uint32_t,
                                   c->nodes.pod_count[row] + c->nodes.nominated_count[row]);
        for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
             pod = c->pods.v[pod].node_next)
            add_member(r, &node, pod);
        for (uint32_t pod = mst_cluster_nominated_first(c, row); pod != MST_ROW_NONE;
             pod = c->pods.v[pod].nominated_next)
            if (!c->pods.v[pod].assumed)
                add_member(r, &node, pod);
        if (node.cards)
            r->old.v[r->old.n++] = node;
    }
    mst_sort(r->old.v, r->old.n, sizeof(*r->old.v), fullest_first, &c->nodes);
}

static bool admits(const struct mst_cluster *c, uint32_t row, uint32_t pod)
{
    const struct mst_class *class = mst_cluster_class(c, c->pods.v[pod].class_id);
    return mst_class_selects(class, &c->nodes, row) &&
           mst_class_tolerates(class, &c->nodes, row, true);
}

/* Returns whether both are the same kind of machine, in the same node pool. */
static bool are_alike(const struct mst_cluster *c, uint32_t a, uint32_t b)
{
    const struct mst_nodes *nodes = &c->nodes;
    const mst_sym key = mst_sym_find(c->syms, MST_STR("node.kubernetes.io/instance-type"));
    const mst_sym type = mst_nodes_label_of(nodes, a, key);
    if (mst_nodes_label_of(nodes, a, c->pool_key) != mst_nodes_label_of(nodes, b, c->pool_key))
        return false;
    if (type != MST_SYM_NONE)
        return type == mst_nodes_label_of(nodes, b, key);
    return nodes->allocatable[MST_RES_CPU][a] == nodes->allocatable[MST_RES_CPU][b];
}

static struct old_node *predecessor_of(const struct review *r, uint32_t row)
{
    const struct mst_cluster *c = &r->engine->cluster;
    for (struct old_node *old = r->old.v; old < r->old.v + r->old.n; old++)
        if (!old->paired && c->nodes.kubelet[old->row] < c->nodes.kubelet[row] &&
            are_alike(c, old->row, row) && admits(c, row, old->members.v[0]))
            return old;
    return NULL;
}

/* ---- the jobs that come first ---- */

/* Returns whether such nodes have shown signs of an autoscaler. */
static bool is_managed(const struct mst_engine *engine, uint32_t row)
{
    const struct mst_growth *g = engine->growth;
    if (!g || !g->managed)
        return false;
    for (uint32_t other = 0; other < g->nodes.n; other++)
        if (g->nodes.v[other].managed && are_alike(&engine->cluster, other, row))
            return true;
    return false;
}

/* Returns whether an autoscaler has probably added the node for the pending pod. */
static bool was_bought_for(struct mst_engine *engine, uint32_t pod, bool managed,
                           int64_t created_ns)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    const uint32_t root = mst_pod_root(&engine->cluster, pod);
    const mst_grows grows = engine->gang_options[p->profile].grows;
    const int64_t asked_ns =
        mst_clamped_ns(MST_MAX(p->created.unix_s, p->scheduled.last_transition.unix_s), INT64_MAX);
    bool ordered = false;
    if (root != MST_ROW_NONE)
        MST_CALL_HOOKS(nodes_ordered, engine, root, &ordered);
    if (ordered)
        return true;
    if (!mst_str_is(p->scheduled.reason, "Unschedulable") || asked_ns > created_ns ||
        created_ns - asked_ns > MST_NODES_DUE_NS)
        return false;
    return grows == MST_GROWS_ALWAYS || (grows == MST_GROWS_DETECT && managed);
}

/* Returns whether a pod needs the node that it was bought for, or that mends its gang. */
static bool is_awaited(struct review *r, uint32_t row, int64_t created_ns)
{
    const struct mst_cluster *c = &r->engine->cluster;
    const bool managed = is_managed(r->engine, row);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || !p->known_profile || p->placeholder || p->stand_in ||
            !mst_restart_is_pending(p))
            continue;
        const uint32_t root = mst_pod_root(c, pod);
        const bool mends =
            root != MST_ROW_NONE && mst_health_of(r->engine, root) == MST_HEALTH_BROKEN;
        if ((mends || was_bought_for(r->engine, pod, managed, created_ns)) && admits(c, row, pod) &&
            mst_card_count_pod(&r->count, pod) &&
            mst_fit_count(&c->nodes, mst_cluster_usage(c, p->usage), row, MST_FIT_OFFERED))
            return true;
    }
    return false;
}

/* ---- holds ---- */

static int64_t free_cards(struct mst_card_count *count, uint32_t row)
{
    const struct mst_cluster *c = count->cluster;
    int64_t cards = mst_card_count_free(count, row);
    for (uint32_t pod = mst_cluster_nominated_first(c, row); pod != MST_ROW_NONE;
         pod = c->pods.v[pod].nominated_next)
        if (!c->pods.v[pod].early && !mst_nominee_is_dormant(c, pod))
            cards -= mst_card_count_pod(count, pod);
    return cards;
}

static void hold(struct review *r, uint32_t pod, struct mst_young_node node)
{
    struct mst_engine *engine = r->engine;
    struct mst_cluster *c = &engine->cluster;
    const uint64_t key = mst_hash_mix(mst_hash_text(c->pods.v[pod].uid), node.name);
    if (!mst_map_set(&r->wanted, MST_KEY(key), true))
        return;
    const struct mst_stand_in s =
        mst_stand_in_begin(engine, MST_NOMINEE_RESTART, pod, node.name, holder_of(engine, pod));
    mst_stand_in_detach(c, &s);
    c->pods.v[s.row].early = true;
    c->pods.v[s.row].runtime.deleted_s = (node.created_ns + MST_KEEP_NS) / MST_NS_PER_S;
    c->restart_holds++;
    mst_vec_push(&r->surge->holds, (struct mst_early_hold){ s, key });
}

static void keep_node(struct review *r, struct mst_young_node node)
{
    const struct mst_cluster *c = &r->engine->cluster;
    const uint32_t row = mst_nodes_row(&c->nodes, node.name);
    const bool closed =
        mst_node_is_withdrawn(&c->nodes, row) || c->nodes.maintenance[row] & MST_NODE_CLOSED;
    int64_t left = closed ? 0 : free_cards(&r->count, row);
    struct old_node *old = left > 0 ? predecessor_of(r, row) : NULL;
    if (!old || is_awaited(r, row, node.created_ns))
        return;
    for (uint32_t i = 0; i < old->members.n; i++) {
        const uint32_t pod = old->members.v[i];
        const int64_t cards = mst_card_count_pod(&r->count, pod);
        if (cards > left || !admits(c, row, pod))
            continue;
        hold(r, pod, node);
        left -= cards;
        old->paired = true;
    }
}

static void end_unwanted(struct review *r)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < r->surge->holds.n; i++) {
        const struct mst_early_hold *h = &r->surge->holds.v[i];
        uint64_t stays;
        if (mst_map_get(&r->wanted, MST_KEY(h->key), &stays) && stays) {
            r->surge->holds.v[kept++] = *h;
            continue;
        }
        mst_stand_in_end(r->engine, &h->stand_in, true);
        r->engine->cluster.restart_holds--;
    }
    r->surge->holds.n = kept;
}

static int youngest_first(const void *a, const void *b, void *syms)
{
    const struct mst_young_node *x = a, *y = b;
    if (x->created_ns != y->created_ns)
        return x->created_ns > y->created_ns ? -1 : 1;
    return mst_sym_compare(&x->name, &y->name, syms);
}

/*
 * Forgets the nodes that are gone or no longer young, and returns the newest kubelet of the rest.
 */
static uint64_t tidy_young(const struct mst_engine *engine, struct mst_surge *surge)
{
    uint64_t newest = 0;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < surge->young.n; i++) {
        const struct mst_young_node node = surge->young.v[i];
        const uint32_t row = mst_nodes_row(&engine->cluster.nodes, node.name);
        if (row == MST_ROW_NONE || engine->now_ns >= node.created_ns + MST_KEEP_NS)
            continue;
        newest = MST_MAX(newest, engine->cluster.nodes.kubelet[row]);
        surge->due_ns = MST_MIN(surge->due_ns, node.created_ns + MST_KEEP_NS);
        surge->young.v[kept++] = node;
    }
    surge->young.n = kept;
    return newest;
}

/* Returns whether the free accelerators of a young node have changed since the last call. */
static bool recount(const struct mst_engine *engine, struct mst_surge *surge)
{
    const struct mst_cluster *c = &engine->cluster;
    MST_AUTO(mst_card_count) count = { 0 };
    bool changed = false;
    for (uint32_t i = 0; i < surge->young.n; i++) {
        struct mst_young_node *node = &surge->young.v[i];
        const uint32_t row = mst_nodes_row(&c->nodes, node->name);
        if (node->stamp == c->nodes.stamp[row])
            continue;
        if (!count.cluster)
            count = mst_card_count_of(c, 0, mst_framework_accelerators(engine->frameworks));
        const int64_t cards = free_cards(&count, row);
        changed |= cards != node->free;
        node->free = cards;
        node->stamp = c->nodes.stamp[row];
    }
    return changed;
}

void mst_surge_poll(struct mst_engine *engine, struct mst_surge *surge)
{
    const struct mst_cluster *c = &engine->cluster;
    if (!surge->young.n)
        return;
    if (engine->now_ns < surge->due_ns && !(surge->has_old && recount(engine, surge)))
        return;
    struct review r = {
        .engine = engine,
        .surge = surge,
        .count = mst_card_count_of(c, 0, mst_framework_accelerators(engine->frameworks)),
    };
    surge->due_ns = engine->now_ns - engine->now_ns % REVIEW_NS + REVIEW_NS;
    list_old_nodes(&r, tidy_young(engine, surge));
    for (uint32_t i = 0; i < surge->holds.n; i++)
        mst_map_set(&r.wanted, MST_KEY(surge->holds.v[i].key), false);
    if (r.old.n) {
        mst_sort(surge->young.v, surge->young.n, sizeof(*surge->young.v), youngest_first, c->syms);
        for (uint32_t i = 0; i < surge->young.n; i++)
            keep_node(&r, surge->young.v[i]);
    }
    end_unwanted(&r);
    mst_assert(surge->young.n || !surge->holds.n);
    surge->has_old = r.old.n > 0;
    if (surge->has_old)
        (void)recount(engine, surge);
    mst_card_count_done(&r.count);
    mst_map_done(&r.wanted);
    mst_arena_reset(&engine->arena);
}

/* ---- trials ---- */

void mst_surge_lift(struct mst_engine *engine, struct mst_surge *surge,
                    const struct mst_trial_scope *trial)
{
    struct mst_cluster *c = &engine->cluster;
    if (!surge->holds.n || !trial->popped->pod_count)
        return;
    for (uint32_t i = 0; i < trial->popped->pod_count; i++) {
        const struct mst_pod_row *p = &c->pods.v[trial->popped->pods[i]];
        if (p->nominee != MST_NOMINEE_RESTART && !p->inherits)
            return;
    }
    for (uint32_t i = 0; i < surge->holds.n; i++) {
        surge->holds.v[i].stand_in.lifted = true;
        mst_cluster_nominate(c, surge->holds.v[i].stand_in.row, MST_SYM_NONE);
    }
}

void mst_surge_restore(struct mst_engine *engine, struct mst_surge *surge)
{
    for (uint32_t i = 0; i < surge->holds.n; i++) {
        struct mst_stand_in *s = &surge->holds.v[i].stand_in;
        if (s->lifted)
            mst_cluster_nominate(&engine->cluster, s->row, s->node);
        s->lifted = false;
    }
}
