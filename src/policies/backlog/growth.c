/*
 * growth.c - collects the evidence that a cluster grows, and holds new nodes for waiting gangs.
 *
 * A node that joins shows no autoscaler, because people add and repair nodes too. Without a label,
 * a taint or the setting, a gang gains only the new nodes themselves.
 *
 * Invariants: a hold ends at most MST_NODES_DUE_NS + HOLD_NS after the gang became Unschedulable.
 */
#include "backlog/growth.h"

#include "api/unmodelled.h"
#include "base/time_text.h"

/* A node needs minutes to become ready, and the nodes of one purchase come minutes apart. */
#define HOLD_NS (10 * MST_MINUTE_NS)
/* A repair can take days, but a spot node is either replaced soon or not at all. */
#define REPAIR_NS (MST_MINUTE_NS * 60 * 24 * 7)
#define SPOT_REPAIR_NS (30 * MST_MINUTE_NS)
enum { LOST_NODES_MAX = 4096 };

static void watch_leaders(struct mst_engine *engine)
{
    struct mst_growth *g = engine->growth;
    if (g->has_leaders)
        g->leaders_ns = MST_MIN(g->leaders_ns, engine->now_ns + MST_LEADER_PAUSE_NS);
}

/* ---- nodes ---- */

static bool is_managed(const struct mst_syms *syms, const struct mst_node *node)
{
    const mst_sym pool = mst_sym_find(syms, MST_STR("karpenter.sh/nodepool"));
    bool managed = pool != MST_SYM_NONE && mst_labels_get(node->meta.labels, pool) != MST_SYM_NONE;
    for (uint32_t i = 0; i < node->taints.n; i++)
        managed |=
            mst_word_in(mst_sym_str(syms, node->taints.v[i].key),
                        "DeletionCandidateOfClusterAutoscaler ToBeDeletedByClusterAutoscaler");
    return managed;
}

/* Returns -1 if the map lacks the node. */
static int64_t time_in(const struct mst_map *map, mst_sym node)
{
    uint64_t ns;
    return mst_map_get(map, MST_KEY(node), &ns) ? (int64_t)ns : -1;
}

static mst_sym label_of(const struct mst_engine *engine, uint32_t row, const char *name)
{
    const mst_sym key = mst_sym_find(engine->syms, mst_str_of(name));
    return key == MST_SYM_NONE ? key : mst_nodes_label_of(&engine->cluster.nodes, row, key);
}

static mst_sym type_of(const struct mst_engine *engine, uint32_t row)
{
    return label_of(engine, row, "node.kubernetes.io/instance-type");
}

static bool is_spot(const struct mst_engine *engine, uint32_t row)
{
    static const char *const keys[] = { "eks.amazonaws.com/capacityType",
                                        "cloud.google.com/gke-spot",
                                        "cloud.google.com/gke-preemptible",
                                        "kubernetes.azure.com/scalesetpriority" };
    for (size_t i = 0; i < MST_COUNT(keys); i++) {
        const mst_sym value = label_of(engine, row, keys[i]);
        if (value != MST_SYM_NONE &&
            mst_word_in(mst_sym_str(engine->syms, value), "SPOT spot true"))
            return true;
    }
    return false;
}

static bool is_like(const struct mst_engine *engine, uint32_t row, const struct mst_lost_node *lost)
{
    if (engine->now_ns > lost->until_ns ||
        lost->cpu_milli != engine->cluster.nodes.allocatable[MST_RES_CPU][row])
        return false;
    const mst_sym type = type_of(engine, row);
    return type == lost->type || type == MST_SYM_NONE || lost->type == MST_SYM_NONE;
}

static void note_loss(struct mst_engine *engine, uint32_t row)
{
    struct mst_growth *g = engine->growth;
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    const int64_t cordoned_ns = time_in(&g->cordons, nodes->name[row]);
    struct mst_lost_node lost = {
        .cpu_milli = nodes->allocatable[MST_RES_CPU][row],
        .until_ns = engine->now_ns + (is_spot(engine, row) ? SPOT_REPAIR_NS : REPAIR_NS),
        .since_ns = cordoned_ns > 0 ? cordoned_ns : engine->now_ns,
        .type = type_of(engine, row),
    };
    for (uint32_t i = 0; i < g->lost.n; i++)
        if (g->lost.v[i].since_ns < lost.since_ns && is_like(engine, row, &g->lost.v[i]))
            lost.since_ns = g->lost.v[i].since_ns;
    mst_vec_push(&g->lost, lost);
}

/* Returns the time of the loss that the node makes up for, or 0. Forgets that and old ones. */
static int64_t take_loss(struct mst_engine *engine, uint32_t row)
{
    struct mst_growth *g = engine->growth;
    int64_t lost_ns = 0;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < g->lost.n; i++) {
        const struct mst_lost_node lost = g->lost.v[i];
        if (!lost_ns && is_like(engine, row, &lost))
            lost_ns = lost.since_ns;
        else if (engine->now_ns <= lost.until_ns)
            g->lost.v[kept++] = lost;
    }
    g->lost.n = kept;
    return lost_ns;
}

static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                     bool added)
{
    struct mst_growth *g = engine->growth;
    const struct mst_str key = MST_KEY(engine->cluster.nodes.name[row]);
    watch_leaders(engine);
    /* The mark stays, because Cluster Autoscaler removes its taint once a pending pod fits. */
    if (is_managed(engine->syms, node))
        mst_map_set(&g->managed, key, 0);
    if (!engine->cluster.nodes.unschedulable[row])
        mst_map_delete(&g->cordons, key);
    else if (!mst_map_has(&g->cordons, key))
        mst_map_set(&g->cordons, key, (uint64_t)engine->now_ns);
    if (!added || !node->meta.created.set)
        return;
    const int64_t at_ns =
        engine->begun ? engine->now_ns : mst_clamped_ns(node->meta.created.unix_s, engine->now_ns);
    mst_map_set(&g->arrivals, key, (uint64_t)at_ns);
    g->newest_ns = MST_MAX(g->newest_ns, at_ns);
    /* Losses before the start are unknown, so only a scale-up that may be in progress counts. */
    const int64_t lost_ns = take_loss(engine, row);
    if (lost_ns || at_ns < engine->now_ns - HOLD_NS)
        mst_map_set(&g->replacements, key, (uint64_t)lost_ns);
}

static void node_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_growth *g = engine->growth;
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    const struct mst_str key = MST_KEY(nodes->name[row]);
    if (!mst_map_has(&g->managed, key) && g->lost.n < LOST_NODES_MAX)
        note_loss(engine, row);
    mst_map_delete(&g->cordons, key);
    mst_map_delete(&g->managed, key);
    mst_map_delete(&g->arrivals, key);
    mst_map_delete(&g->replacements, key);
}

bool mst_node_is_added(const struct mst_engine *engine, const struct mst_waiter *w, uint32_t row)
{
    const mst_sym node = engine->cluster.nodes.name[row];
    return time_in(&engine->growth->arrivals, node) > w->failed_ns &&
           !mst_map_has(&engine->growth->replacements, MST_KEY(node));
}

static bool has_started(const struct mst_cluster *c, uint32_t root)
{
    for (uint32_t g = root; g != MST_ROW_NONE; g = mst_tree_next(c, root, g))
        if (c->groups.v[g].scheduled_count ||
            mst_str_is(c->groups.v[g].initially_scheduled.status, "True"))
            return true;
    return false;
}

/* A gang that did not fit before a loss gains nothing from the replacement, unless it is broken. */
bool mst_node_is_new(const struct mst_engine *engine, const struct mst_waiter *w, uint32_t row)
{
    const mst_sym node = engine->cluster.nodes.name[row];
    return w->asks_ns && time_in(&engine->growth->arrivals, node) > w->asks_ns &&
           (time_in(&engine->growth->replacements, node) <= w->asks_ns ||
            has_started(&engine->cluster, mst_waiter_root(w)));
}

/* ---- prospects ---- */

/* Among members with equally many accelerators, it prefers a placeholder. */
static uint32_t largest_member(const struct mst_engine *engine, const struct mst_popped *popped)
{
    uint32_t best = 0;
    int64_t most = 0;
    for (uint32_t i = 0; i < popped->pod_count; i++) {
        const int64_t cards = mst_queue_pod_cards(engine->queue, popped->pods[i]);
        if (!i || cards > most || (cards == most && !engine->cluster.pods.v[best].placeholder)) {
            most = cards;
            best = popped->pods[i];
        }
    }
    return best;
}

static uint32_t row_of(const struct mst_cluster *c, const struct mst_map_entry *by_node)
{
    mst_sym name;
    memcpy(&name, by_node->key, sizeof(name));
    return mst_nodes_row(&c->nodes, name);
}

/* Returns whether the member could use the node if it were empty. */
static bool suits(const struct mst_cluster *c, const struct mst_need *need, uint32_t row)
{
    bool large = need->count && row != MST_ROW_NONE && mst_need_allows(need, row);
    for (uint32_t k = 0; k < need->request_count && large; k++)
        large = c->nodes.allocatable[need->requests[k].resource][row] >= need->requests[k].amount;
    return large;
}

/*
 * Lone leaders could fill a node group that is at its maximum, and wait for each other for ever.
 * One whose followers never fit must not stop the scale-ups of other namespaces for good, though.
 */
static int64_t behind_until(const struct mst_engine *engine, const struct mst_waiter *w,
                            const struct mst_need *need)
{
    const struct mst_cluster *c = &engine->cluster;
    int64_t until_ns = 0;
    for (uint32_t i = 0; i < engine->backlog->waiters.n; i++) {
        const struct mst_waiter *other = engine->backlog->waiters.v[i];
        const int64_t bound_ns = mst_waiter_leader(engine, other).bound_ns;
        if (other == w || bound_ns == INT64_MAX)
            continue;
        const bool sibling = mst_ref_meta(c, other->entity).ns == mst_ref_meta(c, w->entity).ns;
        for (uint32_t pod = mst_tree_first_pod(c, other->entity.row); pod != MST_ROW_NONE;
             pod = mst_tree_next_pod(c, other->entity.row, pod))
            if (c->pods.v[pod].node != MST_ROW_NONE && suits(c, need, c->pods.v[pod].node))
                until_ns = sibling ? INT64_MAX : MST_MAX(until_ns, bound_ns + MST_NODES_DUE_NS);
    }
    return until_ns;
}

struct mst_prospects mst_prospects_of(struct mst_engine *engine, const struct mst_waiter *w)
{
    const struct mst_growth *g = engine->growth;
    const struct mst_cluster *c = &engine->cluster;
    struct mst_plan_trial trial;
    struct mst_need need;
    mst_plan_trial_begin(&trial, engine, w, true);
    (void)mst_need_init_pod(&need, &trial.placer, largest_member(engine, &trial.popped));
    need.entity = w->entity;
    struct mst_prospects out = { .grows = w->grows == MST_GROWS_ALWAYS };
    bool any = false;
    for (uint32_t row = 0; row < c->nodes.count && !any; row++)
        any = suits(c, &need, row);
    const struct mst_map_entry *e;
    for (uint32_t at = 0; !out.grows && mst_map_next(&g->managed, &at, &e);)
        out.grows = suits(c, &need, row_of(c, e));
    for (uint32_t at = 0; mst_map_next(&g->arrivals, &at, &e);) {
        const int64_t at_ns = (int64_t)e->value;
        if (at_ns <= MST_MIN(w->failed_ns, w->asks_ns) || !suits(c, &need, row_of(c, e)))
            continue;
        const uint32_t row = row_of(c, e);
        out.enlarged |= mst_node_is_added(engine, w, row);
        if (at_ns > MST_MAX(w->asks_ns, out.arrived_ns) && at_ns <= w->asks_ns + MST_NODES_DUE_NS &&
            (out.grows || mst_node_is_new(engine, w, row)) && mst_need_room(&need, c, row, NULL, 0))
            out.arrived_ns = at_ns;
    }
    /* Its node group may be at zero, and then only the others can tell. */
    out.grows |= !any && mst_map_count(&g->managed);
    out.enlarged |= !any && g->newest_ns > w->failed_ns;
    if (mst_waiter_leader(engine, w).alone_from_ns != INT64_MAX)
        out.behind_ns = behind_until(engine, w, &need);
    mst_need_done(&need);
    mst_plan_trial_end(&trial);
    return out;
}

/* ---- gangs ---- */

/* Returns a member that autoscalers buy for, or NULL. Those of a refused gang only keep nodes. */
static const struct mst_pod_row *visible_member(const struct mst_cluster *c, uint32_t root)
{
    for (uint32_t pod = mst_tree_first_pod(c, root); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, root, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->placeholder && !p->assigned && !p->assumed && p->known_profile &&
            p->nominated == MST_SYM_NONE && mst_str_is(p->scheduled.reason, "Unschedulable") &&
            !mst_str_contains(p->scheduled.message, MST_REQUEST_DECLINED))
            return p;
    }
    return NULL;
}

bool mst_waiter_asks(const struct mst_engine *engine, const struct mst_waiter *w)
{
    return w->asks_ns && mst_waiter_find(engine, w->entity) &&
           !mst_queue_entity(engine->queue, w->entity).gated;
}

static void note_reason(struct mst_engine *engine, struct mst_waiter *w)
{
    const struct mst_pod_row *p = visible_member(&engine->cluster, mst_waiter_root(w));
    const int64_t since_ns = mst_queue_entity(engine->queue, w->entity).since_ns;
    const bool inherited = !w->failed_ns && since_ns < engine->backlog->takeover_ns &&
                           engine->now_ns < engine->backlog->takeover_ns + MST_MINUTE_NS;
    const int64_t from_ns = inherited ? since_ns : engine->now_ns;
    if (!w->failed_ns)
        w->failed_ns = from_ns;
    w->grows = p ? engine->gang_options[p->profile].grows : MST_GROWS_NEVER;
    if (w->grows == MST_GROWS_NEVER)
        w->asks_ns = 0;
    else if (!w->asks_ns)
        w->asks_ns = from_ns;
    if (inherited && w->asks_ns && engine->growth->newest_ns > w->asks_ns)
        engine->growth->holds_ns = engine->now_ns;
}

static void row_set(struct mst_engine *engine, uint32_t row, const struct mst_object *object,
                    bool added)
{
    (void)row, (void)object, (void)added;
    watch_leaders(engine);
}

static void row_removed(struct mst_engine *engine, uint32_t row)
{
    (void)row;
    watch_leaders(engine);
}

static void attempt_ended(struct mst_engine *engine, struct mst_ref entity)
{
    if (!mst_ref_is_group(entity))
        return;
    struct mst_waiter *w = mst_waiter_find(engine, entity);
    if (w && !w->singly) {
        note_reason(engine, w);
        engine->growth->has_leaders |= mst_waiter_leader(engine, w).alone_from_ns != INT64_MAX;
    }
    watch_leaders(engine);
}

void mst_growth_restore(struct mst_engine *engine, struct mst_waiter *w, bool new_only)
{
    note_reason(engine, w);
    if (!w->asks_ns || w->awaits_nodes)
        return;
    /* Stored times are whole seconds, and the hold shows that the node came later. */
    w->asks_ns -= w->asks_ns == engine->growth->newest_ns;
    w->awaits_nodes = true;
    w->new_only = new_only;
    w->arriving_ns = MST_MIN(w->limit_ns, mst_backlog_now(engine) + HOLD_NS);
    engine->growth->holds_ns = engine->now_ns;
}

static void review_holds(struct mst_engine *engine)
{
    struct mst_growth *g = engine->growth;
    const struct mst_backlog *b = engine->backlog;
    struct mst_failed_plans seen = { 0 };
    g->holds_ns = INT64_MAX;
    for (uint32_t i = 0; i < b->waiters.n; i++) {
        struct mst_waiter *w = b->waiters.v[i];
        const mst_sym ns = mst_ref_meta(&engine->cluster, w->entity).ns;
        int64_t until_ns = w->arriving_ns;
        if (mst_waiter_asks(engine, w) && w->args->enabled && (until_ns || !w->awaits_nodes) &&
            g->newest_ns > w->asks_ns && mst_failed_plans_admit(&seen, ns) &&
            engine->now_ns < MST_MIN(g->newest_ns, w->asks_ns + MST_NODES_DUE_NS) + HOLD_NS) {
            const struct mst_prospects p = mst_prospects_of(engine, w);
            seen.ns[seen.n++] = ns;
            w->new_only = !p.grows && (w->new_only || !until_ns); /* A restart loses signs. */
            if (p.behind_ns > engine->now_ns)
                until_ns = 0;
            else if (p.arrived_ns)
                until_ns = MST_MAX(until_ns, p.arrived_ns + HOLD_NS);
        }
        const bool holds = until_ns > engine->now_ns;
        if (holds != (w->arriving_ns != 0))
            mst_reservation_await_nodes(engine, mst_waiter_root(w), holds);
        if (!holds)
            continue;
        mst_assert(until_ns <= engine->now_ns + HOLD_NS);
        w->arriving_ns = until_ns;
        g->holds_ns = MST_MIN(g->holds_ns, until_ns);
    }
}

void mst_growth_poll(struct mst_engine *engine)
{
    struct mst_growth *g = engine->growth;
    const struct mst_backlog *b = engine->backlog;
    if (!g || b->read_only)
        return;
    if (b->nodes_changed)
        g->holds_ns = engine->now_ns;
    if (engine->asks.open)
        return;
    if (g->holds_ns <= engine->now_ns)
        review_holds(engine);
    if (g->leaders_ns <= engine->now_ns)
        g->leaders_ns = mst_leaders_review(engine);
}

/* ---- the policy ---- */

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.reserve_capacity)
        return false;
    engine->growth = mst_calloc(1, sizeof(*engine->growth));
    engine->growth->holds_ns = engine->growth->leaders_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_map_done(&engine->growth->arrivals);
    mst_map_done(&engine->growth->managed);
    mst_map_done(&engine->growth->cordons);
    mst_map_done(&engine->growth->replacements);
    mst_vec_done(&engine->growth->lost);
    mst_free(engine->growth);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const int64_t due_ns = MST_MIN(engine->growth->holds_ns, engine->growth->leaders_ns);
    return mst_backlog_has_waiters(engine) && !engine->backlog->read_only && !engine->asks.open
               ? MST_MAX(due_ns, now_ns)
               : INT64_MAX;
}

const struct mst_policy mst_growth_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = row_set,
    .pod_removed = row_removed,
    .group_set = row_set,
    .group_removed = row_removed,
    .node_set = node_set,
    .node_removed = node_removed,
    .attempt_ended = attempt_ended,
};
