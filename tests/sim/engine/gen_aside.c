/*
 * gen_aside.c - the process crashes on a job, and the next one sets that job aside.
 *
 * The job is what the crash handler would name. Its time ends soon after the faults do, so the
 * checks of progress show that it comes back. A later process may lack the note.
 */
#include "context/context.h"
#include "engine/whereabouts.h"
#include "sim.h"

enum { ASIDE_MAX_S = 18 };

void sim_send_note(struct sim *s)
{
    if (s->aside.until_ns <= s->now)
        return;
    mst_engine_event(s->engine, &(struct mst_event){ MST_EVENT_SET_ASIDE, .aside = &s->aside },
                     s->now);
}

static uint32_t row_of(struct sim *s, int pod)
{
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (p->live && p->known_profile && !p->placeholder && sim_index(p->name) == pod)
            return row;
    }
    return MST_ROW_NONE;
}

static void crash_on(struct sim *s, int pod)
{
    const uint32_t row = row_of(s, pod);
    if (row == MST_ROW_NONE)
        return;
    mst_focus_on(s->engine, mst_pod_ref(row));
    s->aside = mst_engine_whereabouts(s->engine).job;
    s->aside.until_ns = (s->now / SIM_SECOND + 1 + sim_draw(&s->world, ASIDE_MAX_S)) * SIM_SECOND;
    s->aside_pod = pod;
    s->aside_uid = s->world.pods[pod].uid;
    sim_trace(s, "  p%d crashes the process, and is set aside until %lld\n", pod,
              (long long)(s->aside.until_ns / SIM_SECOND % 100000));
    s->counts[SIM_COUNT_SET_ASIDE]++;
    sim_restart(s);
}

/* Most crashes come from a job that waits, and above all from one that holds something. */
static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    if (s->aside.until_ns > s->now) {
        if (!sim_chance(w, 3))
            return;
        sim_trace(s, "  the note is lost\n");
        s->aside.until_ns = 0;
        sim_restart(s);
        return;
    }
    for (int n = 0, pod = sim_draw(w, SIM_PODS); n < SIM_PODS; n++, pod = (pod + 1) % SIM_PODS) {
        const struct sim_pod *p = &w->pods[pod];
        const bool holds = p->nominated != SIM_NONE || (p->deleting && p->node != SIM_NONE);
        if (p->live && sim_chance(w, holds ? 10 : sim_waits(p))) {
            crash_on(s, pod);
            return;
        }
    }
}

const struct sim_feature sim_feature_aside = {
    .name = "aside", .percent = 15, .muster_only = true, .op = op
};
