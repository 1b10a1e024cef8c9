/*
 * maintenance.c - reads when nodes close, and tells each trial how long its job would stay.
 *
 * Owns:     the columns `closes_s` and `maintenance` of the nodes.
 * Not here: the rules (cluster/closing.h), which NodeUnschedulable and placement/avoid.h apply.
 */
#include "maintenance/maintenance.h"

#include "api/unmodelled.h"
#include "cluster/closing.h"
#include "cluster/movable.h"
#include "cluster/tree.h"
#include "cycle/trial.h"
#include "effects/effects.h"
#include "effects/requeue.h"
#include "preempt/preempt.h"

#define TIME_MAX_S INT64_C(5000000000) /* This is in 2128; a larger value has another unit. */

enum { START_S = 15 }; /* A preemptor starts within so long once its victims are gone. */

static const char *const labels[] = { MST_LABEL_MAINTENANCE, MST_LABEL_GKE_MAINTENANCE };

struct mst_maintenance {
    int64_t expiry_s;        /* A label counts for so long after its time. */
    int64_t due_s;           /* No node closes or opens before then. */
    bool opened;             /* A node may take jobs that it has refused. */
    struct mst_map reported; /* It has the ignored value by node and label. */
};

static int64_t now_of(const struct mst_engine *engine)
{
    return engine->now_ns / MST_NS_PER_S;
}

/*
 * Returns the bits of mst_nodes.maintenance that the node's conditions set.
 * Source: k8s.io/api v0.37 core/v1/types.go, NodeConditionType; AKS's "node auto-drain".
 */
static uint8_t announcement_of(const struct mst_node *node)
{
    uint8_t bits = 0;
    for (uint32_t i = 0; i < node->conditions.n; i++) {
        const struct mst_str type = node->conditions.v[i].type;
        if (!mst_str_is(node->conditions.v[i].status, "True"))
            continue;
        if (mst_str_is(type, "MaintenancePlanned"))
            bits |= MST_NODE_ANNOUNCED;
        else if (mst_word_in(type, "MaintenanceInProgress DrainInProgress Drained "
                                   "GracefulNodeShutdownInProgress VMEventScheduled"))
            bits |= MST_NODE_ANNOUNCED | MST_NODE_IMMINENT;
    }
    return bits;
}

static void report(struct mst_engine *engine, uint32_t row, uint32_t label, mst_sym value,
                   const char *why)
{
    const uint32_t key[] = { engine->cluster.nodes.name[row], label };
    uint64_t known;
    if (!engine->begun ||
        (mst_map_get(&engine->maintenance->reported, MST_KEY(key), &known) && known == value))
        return;
    mst_map_set(&engine->maintenance->reported, MST_KEY(key), value);
    mst_effect_node_warning(engine, row, "MaintenanceTimeIgnored",
                            mst_arena_printf(&engine->arena, "the label %s=%.*s is ignored: %s",
                                             labels[label],
                                             MST_ARG(mst_sym_str(engine->syms, value)), why));
}

/* Returns 0 if the node has no label that counts. */
static int64_t closing_time(struct mst_engine *engine, uint32_t row)
{
    int64_t first_s = 0, at_s;
    for (uint32_t i = 0; i < MST_COUNT(labels); i++) {
        const mst_sym key = mst_sym_find(engine->syms, mst_str_of(labels[i]));
        const mst_sym value =
            key == MST_SYM_NONE ? key : mst_nodes_label_of(&engine->cluster.nodes, row, key);
        if (value == MST_SYM_NONE)
            continue;
        if (!mst_str_int64(mst_sym_str(engine->syms, value), &at_s) || at_s <= 0 ||
            at_s > TIME_MAX_S)
            report(engine, row, i, value, "give the time in Unix seconds, as `date +%s` does");
        else if (at_s + engine->maintenance->expiry_s <= now_of(engine))
            report(engine, row, i, value, "its time is long past; remove it or set a new one");
        else if (!first_s || at_s < first_s)
            first_s = at_s;
    }
    return first_s;
}

static void retry(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (p->live && p->known_profile && !p->assigned && !p->assumed && !p->placeholder)
        mst_queue_activate(engine->queue, mst_pod_entity(&engine->cluster, pod), engine->now_ns);
}

/* Returns whether maintenance concerns the node. */
static bool review(struct mst_engine *engine, uint32_t row, uint8_t announced)
{
    struct mst_maintenance *m = engine->maintenance;
    struct mst_nodes *nodes = &engine->cluster.nodes;
    const int64_t old_s = nodes->closes_s[row];
    const int64_t broken_s = mst_broken_node_since(engine, nodes->name[row]);
    const int64_t at_s = broken_s ? broken_s : closing_time(engine, row);
    const bool closed = at_s && at_s <= now_of(engine);
    const bool flipped = closed != !!(nodes->maintenance[row] & MST_NODE_CLOSED);
    nodes->closes_s[row] = at_s;
    nodes->maintenance[row] = announced | (closed ? MST_NODE_CLOSED : 0);
    if (broken_s)
        nodes->maintenance[row] |= MST_NODE_REFUSING;
    else if (at_s)
        m->due_s = MST_MIN(m->due_s, closed ? at_s + m->expiry_s : at_s);
    m->opened |= old_s && (!at_s || at_s > old_s);
    if (flipped)
        MST_CALL_HOOKS(closure_changed, engine, row);
    if (flipped || at_s != old_s) {
        mst_nodes_touch(nodes, row);
        mst_engine_wake_nominees(engine, row);
    }
    return at_s || announced;
}

static void set_concerned(struct mst_engine *engine, bool any)
{
    struct mst_cluster *c = &engine->cluster;
    /* Until now, these pods could wait in one line with others (backlog/line.c). */
    for (uint32_t pod = 0; any && !c->has_maintenance && engine->begun && pod < c->pods.n; pod++)
        if (c->pods.v[pod].group == MST_ROW_NONE && mst_pod_bears_drain(&c->pods.v[pod]))
            retry(engine, pod);
    c->has_maintenance = any;
}

static void announce_openings(struct mst_engine *engine)
{
    if (!engine->maintenance->opened)
        return;
    const struct mst_cluster_event event =
        mst_pod_event(MST_ON_WILDCARD, MST_ACT_ALL, "MaintenanceEnded", MST_ROW_NONE);
    engine->maintenance->opened = false;
    mst_queue_event(engine->queue, &event, engine->now_ns);
}

void mst_maintenance_review(struct mst_engine *engine)
{
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    bool any = false;
    engine->maintenance->due_s = INT64_MAX;
    for (uint32_t row = 0; row < nodes->count; row++)
        any |=
            review(engine, row, nodes->maintenance[row] & ~(MST_NODE_CLOSED | MST_NODE_REFUSING));
    set_concerned(engine, any);
    announce_openings(engine);
}

static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                     bool added)
{
    const struct mst_nodes *nodes = &engine->cluster.nodes;
    const bool was = !added && (nodes->closes_s[row] || nodes->maintenance[row]);
    if (review(engine, row, announcement_of(node)))
        set_concerned(engine, true);
    else if (was) /* The next step finds out whether it was the last such node. */
        engine->maintenance->due_s = now_of(engine);
}

static void node_removed(struct mst_engine *engine, uint32_t row)
{
    if (engine->cluster.has_maintenance)
        engine->maintenance->due_s = now_of(engine);
    for (uint32_t i = 0; i < MST_COUNT(labels); i++) {
        const uint32_t key[] = { engine->cluster.nodes.name[row], i };
        (void)mst_map_delete(&engine->maintenance->reported, MST_KEY(key));
    }
}

/* A waiting pod may be given a shorter run time, or be marked as movable. */
static void pod_changing(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (!engine->cluster.has_maintenance || pod->spec.node_name != MST_SYM_NONE)
        return;
    struct mst_runtime next = p->runtime;
    mst_runtime_update(&next, pod);
    if (next.deadline_s != p->runtime.deadline_s || next.declared_ns != p->runtime.declared_ns ||
        mst_movable_owner(&engine->cluster, pod) != p->movable_owner)
        retry(engine, row);
}

/* A standby has reported no label. */
static void take_over(struct mst_engine *engine)
{
    engine->maintenance->due_s = now_of(engine);
}

static void poll(struct mst_engine *engine)
{
    if (engine->maintenance->due_s <= now_of(engine))
        mst_maintenance_review(engine);
    else
        announce_openings(engine);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const struct mst_maintenance *m = engine->maintenance;
    if (m->opened)
        return now_ns;
    return m->due_s == INT64_MAX ? INT64_MAX : m->due_s * MST_NS_PER_S;
}

static void trial_begins(struct mst_engine *engine, const struct mst_trial_scope *trial)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_popped *job = trial->popped;
    if (!c->has_maintenance || !job->pod_count)
        return;
    const struct mst_reservation_args *args =
        &engine->frameworks[c->pods.v[job->pods[0]].profile].reservation;
    const struct mst_stay terms = { .start_s = now_of(engine) + engine->pass.delay_s,
                                    .assumed_ns = args->assumed_runtime_ns,
                                    .trusted = args->trusts_runtimes };
    mst_assert(!c->stay.start_s);
    if (args->maintenance)
        (void)mst_stay_set(c, mst_stay_of(c, terms, job->pods, job->pod_count));
}

/* A job that would miss its node while the victims leave searches again, with that later start. */
static void victims_found(struct mst_engine *engine, struct mst_ref job,
                          struct mst_preemption *found)
{
    const struct mst_cluster *c = &engine->cluster;
    int64_t delay_s = 0;
    bool evicts = false;
    for (uint32_t i = 0; c->stay.needed_s && i < found->victims.n; i++) {
        const struct mst_pod_row *p = &c->pods.v[found->victims.pods[i]];
        const int64_t left_s = p->deleting ? p->runtime.deleted_s - now_of(engine)
                                           : (int64_t)p->runtime.long_grace_s + MST_USUAL_GRACE_S;
        delay_s = MST_MAX(delay_s, MST_MIN(left_s, (int64_t)INT32_MAX) + START_S);
        evicts |= !p->deleting;
    }
    if (!evicts || delay_s <= engine->pass.delay_s)
        return;
    const int64_t end_s = c->stay.needed_s - engine->pass.delay_s + delay_s;
    bool late = false;
    for (uint32_t i = 0; i < (mst_ref_is_group(job) ? found->nomination_count : 1); i++) {
        const uint32_t row =
            mst_ref_is_group(job) ? found->nominations[i].node : found->victims.node;
        late |= row != MST_ROW_NONE && mst_closes_by(&c->nodes, row, end_s);
    }
    if (!late)
        return;
    engine->pass.delay_s = delay_s;
    engine->pass.tentative = true;
    *found = (struct mst_preemption){ .code = MST_UNSCHEDULABLE, .victims.node = MST_ROW_NONE };
}

static void trial_ends(struct mst_engine *engine, const struct mst_trial_scope *trial)
{
    (void)trial;
    if (engine->cluster.stay.start_s)
        (void)mst_stay_set(&engine->cluster, (struct mst_stay){ 0 });
}

static bool init(struct mst_engine *engine)
{
    int64_t horizon_ns = 0;
    for (uint32_t i = 0; i < engine->framework_count; i++)
        if (engine->frameworks[i].reservation.maintenance)
            horizon_ns = MST_MAX(horizon_ns, engine->frameworks[i].reservation.horizon_ns);
    if (!horizon_ns || !engine->config->behaviour.planned_maintenance)
        return false;
    engine->maintenance = mst_calloc(1, sizeof(*engine->maintenance));
    engine->maintenance->expiry_s = horizon_ns / MST_NS_PER_S;
    engine->maintenance->due_s = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_map_done(&engine->maintenance->reported);
    mst_free(engine->maintenance);
}

const struct mst_policy mst_maintenance_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_changing = pod_changing,
    .node_set = node_set,
    .node_removed = node_removed,
    .trial_begins = trial_begins,
    .victims_found = victims_found,
    .trial_ends = trial_ends,
    .take_over = take_over,
    .poll = poll,
};
