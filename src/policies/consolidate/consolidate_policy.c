/*
 * consolidate_policy.c - when a plan is sought and for whom, and the policy's hooks.
 *
 * Planning follows a change of the cluster. The pause after it grows with the work that it took.
 */
#include "backlog/backlog.h"
#include "cluster/budgets.h"
#include "consolidate/consolidate_internal.h"
#include "queue/queue_backlog.h"
#include "share/pools.h"
#include "share/report.h"

#define HOUR_NS (3600 * MST_NS_PER_S)
#define PAUSE_MAX_NS (60 * MST_NS_PER_S)
#define YIELD_NS (MST_NS_PER_S / 1000)

enum { PAUSE_PER_STEP_NS = 100000 };

/* ---- planning ---- */

static void retry_at(struct mst_consolidation *s, int64_t at_ns)
{
    s->retry_ns = MST_MIN(s->retry_ns, at_ns);
}

/* How many more pods the rate limit allows. */
static uint32_t allowance(struct mst_engine *engine, const struct mst_gang_options *options)
{
    struct mst_consolidation *s = engine->consolidation;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < s->moved_ns.n; i++)
        if (s->moved_ns.v[i] + HOUR_NS > engine->now_ns)
            s->moved_ns.v[kept++] = s->moved_ns.v[i];
    s->moved_ns.n = kept;
    if (kept)
        retry_at(s, s->moved_ns.v[0] + HOUR_NS);
    return options->moves_per_hour - MST_MIN(kept, options->moves_per_hour);
}

/* From when on pods may be moved for the job; INT64_MAX: not as it is. */
static int64_t due_from(const struct mst_engine *engine, const struct mst_popped *job)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_queued_group queued = mst_queue_entity(engine->queue, job->entity);
    const struct mst_pod_row *first = &c->pods.v[job->pods[0]];
    const int64_t after_ns = engine->gang_options[first->profile].consolidate_after_ns;
    bool preempts = false;
    for (uint32_t i = 0; i < job->pod_count; i++)
        preempts |= c->pods.v[job->pods[i]].nominated != MST_SYM_NONE;
    if (after_ns == INT64_MAX || queued.gated || preempts)
        return INT64_MAX;
    const int64_t paused_ns =
        mst_pause_end(&engine->consolidation->namespaces, mst_move_namespace_key(c, first->ns));
    return MST_MAX(queued.since_ns + after_ns, paused_ns);
}

/* Returns the steps that it took. */
static int64_t consider(struct mst_engine *engine, struct mst_ref entity)
{
    struct mst_consolidation *s = engine->consolidation;
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_popped job;
    bool admitted = true; /* by its team queue */
    MST_CALL_HOOKS(may_reserve, engine, entity, &admitted);
    if (!admitted || !mst_queue_look(engine->queue, &entity, &job))
        return 0;
    const int64_t look_steps = job.pod_count + engine->cluster.nodes.count / MST_CHEAP_PER_STEP;
    const int64_t from_ns = due_from(engine, &job);
    if (from_ns == INT64_MAX || !mst_free_capacity_suffices(engine, &job, &arena))
        return look_steps;
    if (from_ns > engine->now_ns) {
        retry_at(s, from_ns);
        return look_steps;
    }
    const struct mst_gang_options *options =
        &engine->gang_options[engine->cluster.pods.v[job.pods[0]].profile];
    const struct mst_move_rules rules = { engine->now_ns, options->move_min_runtime_ns,
                                          allowance(engine, options), &s->workloads };
    if (!rules.pods_max)
        return look_steps;
    const struct mst_pool_list pools = mst_open_pools(engine, entity);
    struct mst_move_plan plan = { 0 };
    int64_t steps = look_steps;
    for (uint32_t i = 0; i < pools.n && !plan.moves.n; i++) {
        mst_pool_choose(engine, entity, pools.v[i]);
        /* The queue may admit it because of victims, but a move makes no room under a limit. */
        if (mst_share_stops(engine, entity))
            continue;
        struct mst_preview preview;
        struct mst_effects calls = { 0 };
        mst_preview_begin(&preview, engine, entity);
        plan = mst_plan_moves(&preview, &rules, &arena);
        const bool complete = mst_preview_end(&preview, &calls);
        mst_assert(complete);
        mst_effects_done(&calls);
        retry_at(s, plan.retry_ns);
        steps += plan.steps;
    }
    mst_pool_choose(engine, entity, MST_POOL_ANY);
    /* A ready job that outranks a moved pod could take its destination, so it is tried first. */
    int32_t lowest = INT32_MAX;
    for (uint32_t i = 0; i < plan.moves.n; i++)
        lowest = MST_MIN(lowest, engine->cluster.pods.v[plan.moves.v[i].pod].priority);
    if (plan.moves.n && !mst_queue_has_ready_above(engine->queue, entity, lowest))
        mst_move_begin(engine, entity, &plan);
    return steps;
}

static uint64_t budget_generation(const struct mst_engine *engine)
{
    return engine->cluster.budgets ? engine->cluster.budgets->generation : 0;
}

static int64_t plan_deadline(const struct mst_engine *engine)
{
    const struct mst_consolidation *s = engine->consolidation;
    if (s->holds.n || engine->asks.open || !mst_backlog_has_waiters(engine))
        return INT64_MAX;
    return s->changed || s->next_job || s->budget_generation != budget_generation(engine)
               ? s->earliest_ns
               : MST_MAX(s->earliest_ns, s->retry_ns);
}

/* Such an entity may take the capacity that a plan needs. With team queues, any may be ahead. */
static bool has_ready_ahead(const struct mst_engine *engine, struct mst_ref job)
{
    return engine->cluster.victim_rule ? mst_queue_oldest(engine->queue) != INT64_MAX
                                       : !mst_queue_would_lead(engine->queue, job);
}

/* For the first job that a move helps. Those behind a ready entity plan after its attempt. */
static void plan(struct mst_engine *engine)
{
    struct mst_consolidation *s = engine->consolidation;
    struct mst_ref jobs[MST_FIRST_WAITERS_MAX];
    const uint32_t n = mst_backlog_first_waiters(engine, jobs);
    const uint32_t first = s->next_job;
    s->earliest_ns = engine->now_ns + YIELD_NS;
    if (!mst_backlog_may_plan(engine))
        return;
    if (!first) {
        s->changed = false;
        s->budget_generation = budget_generation(engine);
        s->retry_ns = INT64_MAX;
        s->round_steps = 0;
    }
    s->next_job = 0;
    for (uint32_t i = first; i < n && !s->holds.n && !has_ready_ahead(engine, jobs[i]); i++) {
        if (!mst_backlog_may_plan(engine)) {
            s->next_job = i;
            break;
        }
        const int64_t steps = consider(engine, jobs[i]);
        mst_backlog_charge_plan(engine, steps);
        s->round_steps += steps;
        if (mst_queue_entity(engine->queue, jobs[i]).requeued)
            break;
    }
    const int64_t pause_ns = MST_MIN(s->round_steps * PAUSE_PER_STEP_NS, PAUSE_MAX_NS);
    if (!s->next_job)
        s->earliest_ns = mst_pause_until(engine->now_ns, MST_MAX(pause_ns, MST_NS_PER_S));
    mst_arena_reset(&engine->arena);
}

/* ---- hooks ---- */

static void poll(struct mst_engine *engine)
{
    if (engine->consolidation->holds.n)
        mst_move_settle(engine);
}

static void before_pop(struct mst_engine *engine)
{
    if (plan_deadline(engine) <= engine->now_ns)
        plan(engine);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const struct mst_consolidation *s = engine->consolidation;
    const int64_t due_ns = s->holds.n ? mst_move_deadline(engine, now_ns) : plan_deadline(engine);
    return MST_MAX(due_ns, now_ns);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    (void)pod;
    engine->consolidation->changed = true;
    if (added && engine->consolidation->holds.n)
        mst_move_pod_added(engine, row);
    if (engine->cluster.pods.v[row].assigned) /* perhaps by another scheduler */
        mst_move_pod_assumed(engine, row);
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    engine->consolidation->changed = true;
    mst_move_pod_removed(engine, row);
}

static void placeholder_added(struct mst_engine *engine, uint32_t row,
                              const struct mst_object *model)
{
    (void)row, (void)model;
    engine->consolidation->unmatched = true;
}

static void group_set(struct mst_engine *engine, uint32_t row, const struct mst_object *group,
                      bool added)
{
    (void)row, (void)group, (void)added;
    engine->consolidation->changed = true;
}

static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                     bool added)
{
    (void)row, (void)node, (void)added;
    engine->consolidation->changed = true;
}

static void other_object(struct mst_engine *engine, const struct mst_object *object, bool exists)
{
    (void)object, (void)exists;
    engine->consolidation->changed = true; /* the limits of team queues, among others */
}

static void attempt_ended(struct mst_engine *engine, struct mst_ref entity)
{
    (void)entity;
    engine->consolidation->changed = true;
}

static bool init(struct mst_engine *engine)
{
    bool on = false;
    for (uint32_t i = 0; i < engine->framework_count; i++)
        on |= engine->gang_options[i].consolidate_after_ns != INT64_MAX;
    if (!on)
        return false;
    engine->consolidation = mst_calloc(1, sizeof(*engine->consolidation));
    engine->consolidation->retry_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    struct mst_consolidation *s = engine->consolidation;
    mst_vec_done(&s->holds);
    mst_vec_done(&s->victims);
    mst_vec_done(&s->moved_ns);
    mst_pauses_done(&s->workloads);
    mst_pauses_done(&s->namespaces);
    mst_free(s);
}

static void victim_deleted(struct mst_engine *engine, mst_sym reclaimed_from, bool moved)
{
    (void)reclaimed_from;
    engine->consolidation->counts.pods += moved;
}

const struct mst_policy mst_consolidation_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .placeholder_added = placeholder_added,
    .group_set = group_set,
    .node_set = node_set,
    .other_object = other_object,
    .trial_begins = mst_move_trial_begins,
    .trial_ends = mst_move_trial_ends,
    .attempt_ended = attempt_ended,
    .pod_assumed = mst_move_pod_assumed,
    .victim_spared = mst_move_victim_spared,
    .victim_deleted = victim_deleted,
    .take_over = mst_move_take_over,
    .poll = poll,
    .before_pop = before_pop,
    .check = mst_move_check,
};

void mst_consolidation_suspend(struct mst_engine *engine)
{
    if (engine->consolidation)
        engine->consolidation->earliest_ns = INT64_MAX;
}

/* ---- views ---- */

struct mst_move_counts mst_move_counts_of(const struct mst_engine *engine)
{
    return engine->consolidation ? engine->consolidation->counts : (struct mst_move_counts){ 0 };
}

bool mst_consolidation_may_act(const struct mst_engine *engine)
{
    return engine->consolidation && deadline(engine, engine->now_ns) != INT64_MAX;
}

const struct mst_pauses *mst_consolidation_pauses(const struct mst_engine *engine)
{
    return engine->consolidation ? &engine->consolidation->workloads : NULL;
}
