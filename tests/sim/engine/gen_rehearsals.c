/*
 * gen_rehearsals.c - the engine rehearses its evictions, as it does in the scheduler.
 *
 * A rehearsal passes within the step that asks for it, so that the checks see the victims with
 * their attempt. The deletions can still fail, and the preemptor then waits for a probe. The
 * daemon's simulation has rehearsals that are slow or refused.
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    (void)args;
    s->rehearses = true;
}

static bool is_rehearsal(const struct mst_effect *e)
{
    return e->kind == MST_EFFECT_REHEARSAL && !e->probe_for.n;
}

/* Returns whether there was one. */
static bool pass_from(struct sim *s, uint32_t first)
{
    bool any = false;
    for (uint32_t i = first; i < s->out.list.n; i++) {
        if (!is_rehearsal(&s->out.list.v[i]))
            continue;
        any = true;
        s->counts[SIM_COUNT_REHEARSAL]++;
        const struct mst_event passed = { .kind = MST_EVENT_EFFECT_DONE,
                                          .effect_id = s->out.list.v[i].id };
        mst_engine_event(s->engine, &passed, s->now);
    }
    return any;
}

/* The flush can begin a move, which is rehearsed in turn. Only one move runs at a time. */
void sim_pass_rehearsals(struct sim *s)
{
    for (uint32_t round = 0, first = 0; pass_from(s, first); round++) {
        mst_assert(round < MST_COUNT(s->after_rehearsals));
        struct mst_effects *more = &s->after_rehearsals[round];
        first = s->out.list.n;
        mst_engine_flush(s->engine, s->now, more);
        MST_EACH_ITEM (e, more->list)
            mst_vec_push(&s->out.list, *e);
        s->unchanged_ns = 0;
    }
}

void sim_answer_probes(struct sim *s, int failure_percent)
{
    const uint32_t n = s->probes.n;
    s->probes.n = 0;
    for (uint32_t i = 0; i < n; i++) {
        const bool fails = failure_percent && sim_chance(&s->world, failure_percent);
        const struct mst_event event = { .kind = fails ? MST_EVENT_EFFECT_FAILED
                                                       : MST_EVENT_EFFECT_DONE,
                                         .effect_id = s->probes.v[i],
                                         .survives = fails,
                                         .reason = fails ? MST_STR("refused") : MST_STR_NONE };
        sim_trace(s, "  answer probe: %s\n", fails ? "refused" : "done");
        s->counts[SIM_COUNT_PROBE_REFUSED] += fails;
        s->unchanged_ns = 0;
        mst_engine_event(s->engine, &event, s->now);
    }
}

/* Some refusals last for so long that the job looks for other victims. */
static void op(struct sim *s)
{
    if (s->probes.n && sim_chance(&s->world, 50)) {
        sim_answer_probes(s, 100);
        sim_wait(s, 10 * SIM_SECOND);
    }
    sim_answer_probes(s, 70);
}

const struct sim_feature sim_feature_rehearsals = {
    .name = "rehearsals", .percent = 50, .muster_only = true, .configure = configure, .op = op
};
