/*
 * slow_stops.c - a world in which jobs arrive while earlier victims take minutes or hours to stop.
 *
 * The jobs reclaim, or outrank teammates under a limit. They must evict no more nodes than they
 * need together, and each must start within one grace period. The first victim may be protected.
 * In some worlds there is only one borrower, which is replaced at once.
 */
#include "script.h"

enum { NODE_CPU = 4000, TICK_S = 100, JOBS_MAX = 4, BORROWERS = 0, OWNERS = 1 };
enum { LAST_MINUTES_S = 300 };

static void configure(struct sim *s, struct mst_buf *args)
{
    mst_buf_text(args, "queues: {reclaim: Guarantee}, ");
    s->rehearses = true;
}

/* Denies the deletion of the job's first victim for ten seconds. Returns that pod. */
static int protect_victim(struct sim *s)
{
    while (!s->evictions.n && sim_step(s))
        continue;
    if (!s->evictions.n) {
        sim_flaw(s, SIM_FLAW_SCRIPT, "the first job evicts nothing");
        return SIM_NONE;
    }
    const int pod = s->evictions.v[0].pod;
    s->calm = false; /* Otherwise each probe would pass. */
    sim_refuse_eviction(s, 0);
    for (int i = 0; i < 2; i++) {
        sim_wait(s, 10 * SIM_SECOND);
        sim_answer_probes(s, 100);
    }
    s->calm = true;
    return pod;
}

static int count_pods(const struct sim_world *w, bool (*is)(const struct sim_pod *))
{
    int n = 0;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        n += p->live && is(p);
    return n;
}

static bool is_untouched_borrower(const struct sim_pod *p)
{
    return p->extras.queue == BORROWERS + 1 && !p->priority && !p->deleting;
}

/* The replacement fits beside its predecessor, and the owner needs the whole node. */
static void run_only_borrower(struct sim *s)
{
    struct sim_world *w = &s->world;
    const struct sim_pod shape = sim_shape(SIM_NONE, NODE_CPU / 4, BORROWERS);
    const int size = 1 + sim_draw(w, 2);
    sim_declare_teams(s)[OWNERS].guarantee.n[SIM_CPU] = size * NODE_CPU;
    s->grace_s = w->saves_s = TICK_S * (30 + sim_draw(w, 30));
    w->queues.reclaim = SIM_RECLAIM_GUARANTEE;
    SIM_FEATURES(s, list);
    for (int i = 0; i < size; i++)
        sim_add_plain_node(s, i, NODE_CPU);
    (void)sim_submit(s, shape);
    sim_pass_tick(s, TICK_S);
    const int group = size > 1 ? SIM_SCENARIO_GANG : SIM_NONE;
    if (size > 1)
        sim_add_plain_group(s, group, size);
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, sim_shape(group, NODE_CPU, OWNERS));
    sim_pass_tick(s, TICK_S);
    const struct sim_pod *replacement = &w->pods[sim_submit(s, shape)];
    const int restart = sim_draw(w, 120);
    for (int tick = 0; tick <= s->grace_s / TICK_S && !s->failed; tick++) {
        if (tick == restart)
            sim_restart(s);
        sim_pass_tick(s, TICK_S);
        if (replacement->disrupted)
            sim_fail(s, "the replacement of a slow victim starts on its node, and is evicted too");
    }
    if (!s->failed && count_pods(w, sim_waits) != 1)
        sim_flaw(s, SIM_FLAW_WAIT, "a job waits for longer than its only victim takes");
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    if (sim_chance(w, 20)) {
        run_only_borrower(s);
        return;
    }
    struct sim_queue *teams = sim_declare_teams(s);
    const int jobs = 1 + sim_draw(w, JOBS_MAX), filled = jobs + 1 + sim_draw(w, 2);
    const bool limited = sim_chance(w, 40);
    s->grace_s = w->saves_s = sim_chance(w, 60) ? 600 : 4200;
    w->queues.reclaim = SIM_RECLAIM_GUARANTEE;
    if (limited)
        teams[BORROWERS].limit.n[SIM_CPU] = filled * NODE_CPU;
    else
        teams[OWNERS].guarantee.n[SIM_CPU] = jobs * NODE_CPU;
    SIM_FEATURES(s, list);
    for (int i = 0; i < filled + limited; i++)
        sim_add_plain_node(s, i, NODE_CPU);
    for (int i = 0; i < filled; i++)
        (void)sim_submit(s, sim_shape(SIM_NONE, NODE_CPU, BORROWERS));
    sim_pass_tick(s, TICK_S);
    const int per_node = limited ? 1 : 1 << sim_draw(w, 3);
    struct sim_pod shape = sim_shape(SIM_NONE, NODE_CPU / per_node, limited ? BORROWERS : OWNERS);
    /* Together the jobs may need more memory than a victim has, but not more than its node. */
    shape.memory = 5 + sim_draw(w, 20);
    const int patience = s->grace_s / TICK_S + 1;
    int displaced = 0;
    for (int tick = 0; tick < jobs + patience && !s->failed; tick++) {
        shape.priority = limited ? 10 : 10 * sim_draw(w, 2);
        if (tick < jobs)
            (void)sim_submit(s, shape);
        /* A higher priority takes a victim's room in its last minutes; the loser begins anew. */
        displaced += tick < jobs && !limited && shape.priority &&
                     s->grace_s - tick * TICK_S <= LAST_MINUTES_S;
        const int kept = !tick && sim_chance(w, 30) ? protect_victim(s) : SIM_NONE;
        sim_pass_tick(s, TICK_S);
        if (kept != SIM_NONE && w->pods[kept].deleting)
            sim_flaw(s, SIM_FLAW_VICTIM, "p%d is chosen again, although it is protected", kept);
        if (count_pods(w, sim_waits) > MST_MAX(jobs + patience - 2 - tick, displaced))
            sim_flaw(s, SIM_FLAW_WAIT, "a job waits for longer than its own victim takes");
    }
    const int victims = filled - count_pods(w, is_untouched_borrower);
    if (!s->failed && victims != (jobs + per_node - 1) / per_node)
        sim_flaw(s, SIM_FLAW_VICTIM, "%d jobs of 1/%d node evict %d pods", jobs, per_node, victims);
}

const struct sim_script sim_slow_stops = {
    .name = "slow_stops", .run = run, .configure = configure, .features = { &sim_feature_queues }
};
