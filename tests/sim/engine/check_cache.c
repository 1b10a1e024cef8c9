/*
 * check_cache.c - the engine's own state and dry runs agree with the world and with its decisions.
 *
 * These checks look into the engine. They add to the others and excuse nothing.
 */
#include "cluster/tree.h"
#include "context/context.h"
#include "engine/audit.h"
#include "explain/explain.h"
#include "health/health.h"
#include "members.h"
#include "metrics/metrics_scheduler.h"
#include "queue/queue_backlog.h"

static uint32_t row_of(struct sim *s, int pod)
{
    return mst_cluster_pod(mst_engine_cluster(s->engine), sim_sym(&s->world, "default"),
                           sim_name(&s->world.event, 'p', pod));
}

/* An extra stamp must change no result (cluster/nodes.h). */
static void restamp_some(struct sim *s)
{
    struct mst_nodes *nodes = &mst_engine_cluster(s->engine)->nodes;
    const uint64_t chosen = mst_rng_below(&s->pry, 2) ? mst_rng_below(&s->pry, 1 << SIM_NODES) : 0;
    for (uint32_t row = 0; row < nodes->count; row++)
        if (chosen >> row & 1)
            mst_nodes_touch(nodes, row);
}

static void scrape(struct sim *s)
{
    struct mst_sched_metrics *metrics = mst_sched_metrics_new(&s->config);
    MST_AUTO(mst_buf) page = { 0 };
    mst_sched_metrics_print(metrics, s->engine, s->now, &page);
    mst_sched_metrics_free(metrics);
}

void sim_pry_standby(struct sim *s)
{
    if (s->engine->begun || mst_rng_below(&s->pry, 3))
        return;
    s->counts[SIM_COUNT_STANDBY_READ]++;
    scrape(s);
    sim_pry(s);
}

/* Remedies cost as much as a whole run, so few explanations include them. */
void sim_pry(struct sim *s)
{
    struct mst_cluster *c = mst_engine_cluster(s->engine);
    restamp_some(s);
    if (!mst_rng_below(&s->pry, 16))
        scrape(s);
    const bool group = mst_rng_below(&s->pry, 2);
    const uint32_t n = group ? c->groups.n : c->pods.n;
    if (!n || mst_rng_below(&s->pry, 4))
        return;
    const uint32_t row = (uint32_t)mst_rng_below(&s->pry, n);
    if (!(group ? c->groups.v[row].live : c->pods.v[row].live))
        return;
    const struct mst_ref entity = group ? mst_group_ref(c, row) : mst_pod_ref(row);
    MST_AUTO(mst_effects) calls = { 0 };
    struct mst_explanation explanation;
    struct mst_pod_answer answer;
    struct mst_preempt_answer preempt;
    mst_arena_reset(&s->pry_arena);
    const struct mst_question question = { entity, s->now, NULL, false };
    if (mst_rng_below(&s->pry, 12))
        (void)mst_explain_cause(s->engine, &question, &s->pry_arena, &explanation, &calls);
    else
        (void)mst_explain(s->engine, entity, s->now, &s->pry_arena, &explanation, &calls);
    if (!group && c->pods.v[row].class_id != UINT32_MAX)
        (void)mst_explain_scores(s->engine, row, row % 2 == 0, &s->pry_arena, &answer, &calls);
    (void)mst_explain_preempt(s->engine, entity, &s->pry_arena, &preempt, &calls);
    mst_engine_check(s->engine);
}

static void check_parked(struct sim *s, struct mst_ref entity)
{
    if (!mst_queue_entity(mst_engine_queue(s->engine), entity).parked)
        return;
    MST_AUTO(mst_effects) calls = { 0 };
    struct mst_preempt_answer answer;
    mst_arena_reset(&s->pry_arena);
    (void)mst_explain_preempt(s->engine, entity, &s->pry_arena, &answer, &calls);
    s->counts[mst_ref_is_group(entity) ? SIM_COUNT_PARKED : SIM_COUNT_PARKED_POD]++;
    if (answer.result == MST_PREEMPT_SCHEDULED || answer.result == MST_PREEMPT_PREEMPTING)
        sim_flaw(s, SIM_FLAW_RETRY, "%.*s is parked, and an attempt would succeed",
                 MST_ARG(answer.name));
}

void sim_check_parked(struct sim *s)
{
    struct mst_ref next;
    if (mst_queue_next(mst_engine_queue(s->engine), &next))
        return; /* The queue pauses, and parked jobs are activated only when it is their turn. */
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    for (uint32_t row = 0; row < c->groups.n; row++)
        check_parked(s, mst_group_ref(c, row));
    for (uint32_t row = 0; row < c->pods.n; row++)
        check_parked(s, mst_pod_ref(row));
}

static void check_rows(struct sim *s)
{
    struct sim_world *w = &s->world;
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    uint32_t known = 0, rows = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        const uint32_t row = row_of(s, i);
        const bool wanted = p->live && (p->node != SIM_NONE || !p->other_scheduler);
        if (wanted != (row != MST_ROW_NONE))
            sim_fail(s, "the engine %s p%d", wanted ? "has lost" : "still knows", i);
        if (!wanted || row == MST_ROW_NONE)
            continue;
        known++;
        const struct mst_pod_row *r = &c->pods.v[row];
        if (r->assumed || r->assigned != (p->node != SIM_NONE) ||
            (r->assigned && r->node_name != sim_node_sym(w, p->node)))
            sim_fail(s, "the engine has p%d on a node that it is not bound to", i);
    }
    for (uint32_t row = 0; row < c->pods.n; row++)
        rows += c->pods.v[row].live && !c->pods.v[row].placeholder;
    if (known != rows)
        sim_fail(s, "the engine knows %u pods, not %u", rows, known);
}

/* For shapes that the world cannot judge itself: no pod waits that an attempt would bind. */
static void check_preview(struct sim *s)
{
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_effects) calls = { 0 };
    bool *seen = MST_NEW_N(&arena, bool, c->groups.n);
    for (int i = 0; i < SIM_PODS; i++) {
        const uint32_t root =
            sim_waits(&s->world.pods[i]) ? mst_pod_root(c, row_of(s, i)) : MST_ROW_NONE;
        if (root == MST_ROW_NONE || seen[root])
            continue;
        seen[root] = true;
        struct mst_preempt_answer answer;
        (void)mst_explain_preempt(s->engine, mst_group_ref(c, root), &arena, &answer, &calls);
        if (answer.result == MST_PREEMPT_SCHEDULED && answer.binds.n)
            sim_flaw(s, SIM_FLAW_RETRY, "%.*s waits, and an attempt would succeed",
                     MST_ARG(answer.name));
    }
}

/* The state behind the metric; healthy gangs have no condition. */
static void check_health_state(struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const int group = w->pods[pod].group;
    if (group == SIM_NONE || sim_parent(w, group) != SIM_NONE || !sim_is_live(s, pod) ||
        w->pods[pod].other_scheduler)
        return;
    const struct sim_group *g = &w->groups[group];
    if (!g->live || !g->gang || !g->was_true)
        return;
    const int live = sim_total(sim_members_of(s, group).live);
    const mst_health_state state =
        mst_health_of(s->engine, mst_engine_cluster(s->engine)->pods.v[row_of(s, pod)].group);
    const bool below = state == MST_HEALTH_BROKEN || state == MST_HEALTH_COMPLETING;
    const bool broken = g->health.set && mst_str_is(g->health.c.reason, "Broken");
    if (below != (live < g->min) || broken != (state == MST_HEALTH_BROKEN))
        sim_flaw(s, SIM_FLAW_REPORT, "g%d is %s with %d of %d live; condition Broken: %d", group,
                 mst_health_name(state), live, g->min, broken);
}

static void rest(struct sim *s, enum sim_stage stage)
{
    check_rows(s);
    if (s->failed || stage == SIM_EARLY || s->o.upstream)
        return;
    for (int i = 0; i < SIM_PODS; i++)
        check_health_state(s, i);
    if (!s->random_ties)
        check_preview(s);
}

/* A member of a native gang whose binding failed stays nominated to the node. */
static void answered(struct sim *s, mst_effect_kind kind, const struct sim_request *r, bool done)
{
    struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[r->pod];
    if (kind != MST_EFFECT_BIND || done || s->o.upstream || sim_bind_refused(p, r) ||
        p->group == SIM_NONE)
        return;
    const struct sim_group *g = &w->groups[p->group];
    const struct mst_pod_row *row = &mst_engine_cluster(s->engine)->pods.v[row_of(s, r->pod)];
    if (g->live && g->gang && g->form == SIM_NATIVE && w->nodes[r->node].live && !row->evictions &&
        row->nominated != sim_node_sym(w, r->node))
        sim_flaw(s, SIM_FLAW_HOLD, "p%d lost n%d with its failed binding", r->pod, r->node);
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    if (e->kind == MST_EFFECT_EVENT && mst_str_is(e->reason, MST_REASON_MISSED_RETRY))
        sim_flaw(s, SIM_FLAW_RETRY, "the audit has had to rescue %.*s", MST_ARG(e->name));
}

const struct sim_check sim_check_cache = { .effect = effect, .answered = answered, .rest = rest };
