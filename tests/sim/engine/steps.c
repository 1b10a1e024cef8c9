/*
 * steps.c - steps of the engine, the passing of time, and restarts.
 */
#include "holds.h"

enum { STEPS_MAX = 2000 }; /* at one moment */

static bool step_once(struct sim *s)
{
    sim_holds_refresh(s);
    const bool more = mst_engine_step(s->engine, s->now, &s->out);
    if (more || s->now >= s->unchanged_ns) {
        mst_engine_check(s->engine);
        s->unchanged_ns = more ? 0 : mst_engine_deadline(s->engine, s->now);
    }
    if (!more && s->out.list.n)
        sim_fail(s, "a step with effects says that nothing happened");
    sim_take_effects(s);
    if (!more && s->o.prying)
        sim_check_parked(s);
    const bool told = sim_sync(s, s->calm || s->o.steady ? 100 : 40);
    if (s->o.prying)
        sim_pry(s);
    return more || told;
}

/* Reports add steps and patches. Neither may change what the world does next. */
static bool step_steadily(struct sim *s)
{
    struct mst_rng saved[SIM_FEATURES_MAX + 1];
    memcpy(saved, s->world.rngs, sizeof(saved));
    for (int n = 0; !s->failed; n++) {
        const bool more = step_once(s);
        memcpy(s->world.rngs, saved, sizeof(saved));
        if (!more)
            return n > 0;
        if (n == STEPS_MAX)
            sim_fail(s, "the engine does not come to rest");
    }
    return false;
}

bool sim_step(struct sim *s)
{
    return s->o.steady ? step_steadily(s) : step_once(s);
}

void sim_collect(struct sim *s)
{
    if (!mst_engine_has_left(s->engine))
        return;
    mst_engine_flush(s->engine, s->now, &s->out);
    sim_take_effects(s);
}

static void settle(struct sim *s)
{
    for (uint32_t n = 0; !s->failed; n++) {
        const bool more = sim_step(s);
        const bool answers =
            s->calm && (s->binds.n || s->evictions.n || s->writes.n || s->probes.n);
        if (!more && !answers)
            return;
        if (answers)
            sim_answer_all(s);
        if (n == STEPS_MAX)
            sim_fail(s, "the engine does not come to rest");
    }
}

/* Nothing may happen before the engine's own deadline. */
static void step_early(struct sim *s, int64_t until)
{
    if (until - s->now < 2)
        return;
    s->now += 1 + (int64_t)mst_rng_below(&s->pry, (uint64_t)(until - s->now - 1));
    if (!mst_engine_step(s->engine, s->now, &s->out) && !s->out.list.n)
        return;
    sim_fail(s, "something happened before the deadline");
    sim_take_effects(s);
}

void sim_wait(struct sim *s, int64_t ns)
{
    const int64_t end = s->now + ns;
    settle(s);
    while (s->now < end && !s->failed) {
        const int64_t next = MST_MIN(mst_engine_deadline(s->engine, s->now), end);
        if (next <= s->now) {
            sim_fail(s, "the deadline is now, yet a step did nothing");
            return;
        }
        if (s->o.prying)
            step_early(s, next);
        s->now = next;
        sim_allocations_follow_clock(s);
        sim_trace(s, "  at %.3f\n", (double)(s->now % (100000 * SIM_SECOND)) / 1e9);
        settle(s);
    }
}

void sim_new_engine(struct sim *s)
{
    const bool live = s->has_rivals || s->o.races || s->o.script;
    struct mst_err err;
    s->engine =
        mst_engine_new(&(struct mst_engine_options){ .config = &s->config,
                                                     .registry = &s->registry,
                                                     .syms = s->world.syms,
                                                     .random_ties = s->random_ties,
                                                     .live = live,
                                                     .rehearses = s->rehearses,
                                                     .keeps_runs = s->world.queues.spending.on &&
                                                                   !s->o.tenants,
                                                     .log = sim_checked_log(s),
                                                     .seed = s->o.seed },
                       &err);
    mst_assert(s->engine);
    sim_accounts_begin(s);
    s->unchanged_ns = 0;
}

/* The patch that says that the group was scheduled is lost, if it could be written again. */
static bool lose_success(struct sim *s, int group)
{
    struct sim_world *w = &s->world;
    struct sim_group *g = &w->groups[group];
    int bound = 0, ours = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        bound += p->live && p->group == group && p->node != SIM_NONE;
        ours += p->live && p->group == group && p->node != SIM_NONE && !p->deleting &&
                !p->other_scheduler;
    }
    if (!g->live || !g->was_true || sim_parent(w, group) != SIM_NONE || !ours ||
        bound < (g->gang ? g->min : 1) || sim_chance(w, 50))
        return false;
    g->cond.set = g->was_true = false;
    return true;
}

/* All that the next engine knows is what the API server has. */
static void replace_engine(struct sim *s, bool loses_patches)
{
    sim_trace(s, "  --- the process dies ---\n");
    s->counts[SIM_COUNT_RESTART]++;
    s->takeover_s = s->now / SIM_SECOND;
    sim_lose_answers(s);
    s->cycles_before += mst_engine_cycles(s->engine) + 1;
    sim_accounts_end(s);
    mst_engine_free(s->engine);
    sim_new_engine(s);
    memset(s->attempts, 0, sizeof(s->attempts));
    for (int i = 0; i < SIM_GROUPS; i++)
        s->lost_success[i] = loses_patches && lose_success(s, i);
    SIM_CHECKS(s, restarted);
    sim_list(s);
}

void sim_start_standby(struct sim *s)
{
    replace_engine(s, false);
}

void sim_take_over(struct sim *s)
{
    s->first_attempt_id = UINT64_MAX;
    (void)sim_step(s);
    SIM_CHECKS(s, taken_over);
}

void sim_restart(struct sim *s)
{
    replace_engine(s, true);
    sim_take_over(s);
}
