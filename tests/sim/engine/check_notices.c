/*
 * check_notices.c - the workload of a waiting job has an Event WaitingToStart that has not expired.
 *
 * Not here: its text, and several namespaces (tests/golden/waiting_events.py).
 */
#include "sim.h"

#define MINUTE (60 * SIM_SECOND)

/* Pods, groups and ReplicaSets share `notices`. The groups of a tree have one entry. */
static struct sim_notice *notice_of(struct sim *s, int pod)
{
    const struct sim_pod *p = &s->world.pods[pod];
    if (p->group != SIM_NONE)
        return &s->notices[SIM_PODS + sim_job_of(&s->world, p->group)];
    if (!s->world.survival && p->controller < SIM_FIRST_SERVICE)
        return &s->notices[pod];
    mst_assert(p->controller % SIM_FIRST_SERVICE < SIM_REPLICA_SETS);
    return &s->notices[SIM_PODS + SIM_GROUPS + p->controller % SIM_FIRST_SERVICE];
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    if (e->kind != MST_EFFECT_EVENT || !mst_str_is(e->reason, "WaitingToStart"))
        return;
    const int i = sim_index(e->name);
    struct sim_notice *notice = e->object_kind == MST_KIND_POD ? notice_of(s, i)
                                : e->object_kind == MST_KIND_REPLICA_SET
                                    ? &s->notices[SIM_PODS + SIM_GROUPS + i]
                                    : &s->notices[SIM_PODS + sim_job_of(&s->world, i)];
    if (s->o.upstream)
        sim_flaw(s, SIM_FLAW_REPORT, "profile upstream reports that %.*s waits", MST_ARG(e->name));
    if (s->switched_off & SIM_NO_WAIT_REPORTS)
        sim_flaw(s, SIM_FLAW_REPORT, "the wait of %.*s is reported, although that is off",
                 MST_ARG(e->name));
    s->counts[SIM_COUNT_NOTICE]++;
    notice->at_ns = s->now;
}

static void step(struct sim *s)
{
    if (s->o.upstream || s->switched_off & SIM_NO_WAIT_REPORTS)
        return;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        struct sim_notice *own = &s->notices[i];
        const bool waits =
            s->calm && sim_waits(p) && !p->gated && p->cond.set && !s->attempts[i].preparing;
        if (!waits || own->uid != p->uid)
            own->waits_ns = s->now;
        own->uid = waits ? p->uid : 0;
        if (s->now - own->waits_ns > 6 * MINUTE && s->now - notice_of(s, i)->at_ns > 55 * MINUTE)
            sim_flaw(s, SIM_FLAW_REPORT, "p%d waits, but its workload has no recent Event", i);
    }
}

const struct sim_check sim_check_notices = { .effect = effect, .step = step };
