/*
 * check_aside.c - a job that is set aside is not attempted, holds nothing and is not released or
 * moved. Its waiting pods say so.
 *
 * Not here: pods that cannot be read (tests/unit/test_set_aside.c).
 */
#include "effects/stored_text.h"
#include "holds.h"

/* The model judges only the pods that certainly belong to the job. */
static bool is_aside(const struct sim *s, int pod)
{
    const struct sim_pod *culprit = &s->world.pods[s->aside_pod], *p = &s->world.pods[pod];
    if (s->aside.until_ns <= s->now || !p->live || p->other_scheduler || !culprit->live ||
        culprit->uid != s->aside_uid)
        return false;
    return pod == s->aside_pod || (p->group != SIM_NONE && p->group == culprit->group &&
                                   s->world.groups[p->group].form == SIM_NATIVE);
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    if (s->aside.until_ns <= s->now || e->object_kind != MST_KIND_POD ||
        !is_aside(s, sim_index(e->name)))
        return;
    if (e->kind == MST_EFFECT_BIND || (e->nominated_set && e->nominated.n))
        sim_fail(s, "%.*s gets a node, although it is set aside", MST_ARG(e->name));
    /* A new leader still finishes a move that had begun. */
    const bool begins_move = mst_str_contains(e->condition.message, MST_SAYS_MOVING_TO);
    if (e->kind == MST_EFFECT_EVICT && (sim_is_release(e) || begins_move))
        sim_fail(s, "%.*s is released or moved, although it is set aside", MST_ARG(e->name));
    if (e->nominated_set)
        s->counts[SIM_COUNT_ASIDE_NOMINEE]++;
}

/* The model gives all trees the job of group 0. A gated pod is not in its foreign gang yet. */
static bool has_reservation(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    const bool unclear = w->trees && p->group != SIM_NONE && sim_job_of(w, p->group) == 0;
    return sim_waits(p) && !p->gated && !unclear && sim_reserved_for(s, pod);
}

static void step(struct sim *s)
{
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    if (s->aside.until_ns <= s->now)
        return;
    MST_EACH_ITEM (e, s->out.list)
        if (e->kind == MST_EFFECT_ATTEMPT && s->attempted != SIM_NONE && is_aside(s, s->attempted))
            sim_fail(s, "p%d is attempted, although it is set aside", s->attempted);
    for (uint32_t row = 0; row < c->pods.n; row++)
        if (c->pods.v[row].live && mst_pod_stands_in(&c->pods.v[row]) && mst_pod_is_aside(c, row))
            sim_fail(s, "%s holds capacity for a job that is set aside", c->pods.v[row].name.p);
    for (int i = 0; i < SIM_PODS; i++)
        if (is_aside(s, i) && has_reservation(s, i))
            sim_fail(s, "p%d has a reservation, although it is set aside", i);
}

static void rest(struct sim *s, enum sim_stage stage)
{
    for (int i = 0; i < SIM_PODS && stage == SIM_LATE; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (sim_waits(p) && p->cond.set && mst_str_is(p->cond.c.reason, MST_REASON_SET_ASIDE))
            sim_flaw(s, SIM_FLAW_REPORT, "p%d still says that it is set aside", i);
    }
}

static void taken_over(struct sim *s)
{
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (!is_aside(s, i) || !sim_waits(p))
            continue;
        if (p->nominated != SIM_NONE)
            sim_fail(s, "p%d keeps its nomination, although it is set aside", i);
        if (!p->gated && !(p->cond.set && mst_str_is(p->cond.c.reason, MST_REASON_SET_ASIDE)))
            sim_flaw(s, SIM_FLAW_REPORT, "p%d does not say that it is set aside", i);
    }
}

const struct sim_check sim_check_aside = { .effect = effect,
                                           .step = step,
                                           .restarted = sim_send_note,
                                           .taken_over = taken_over,
                                           .rest = rest };
