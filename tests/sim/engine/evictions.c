/*
 * evictions.c - a world in which jobs come and end one at a time, so nothing disturbs a preemptor.
 *
 * A job that evicts must start once its victims are gone. It must then be on capacity, or under a
 * limit, that was not free before. Waiting jobs reserve, and a gang ends member by member.
 */
#include "script.h"

enum { NODE_CPU = 4000, TEAMS = 3, TURNS = 12, GRACE_S = 8, TURN_S = 45, JOB_MAX = 4 };

static void configure(struct sim *s, struct mst_buf *args)
{
    s->world.reserve_after_s = 2;
    mst_buf_text(args, "reserveAfter: 2s, drainAfter: 0s, queues: {reclaim: Guarantee}, ");
}

static void submit_job(struct sim *s, int group)
{
    struct sim_world *w = &s->world;
    const int size = group == SIM_NONE ? 1 : 1 + sim_draw(w, JOB_MAX);
    struct sim_pod shape = sim_shape(group, NODE_CPU, sim_draw(w, TEAMS));
    shape.cpu /= group == SIM_NONE ? 1 + sim_draw(w, 2) : 1;
    shape.priority = 10 * sim_chance(w, 25);
    if (group != SIM_NONE) {
        sim_add_plain_group(s, group, size);
        w->groups[group].priority = shape.priority;
        sim_send_group(s, group);
    }
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, shape);
}

static void end_gang(struct sim *s, int group)
{
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (!p->live || p->group != group || p->node == SIM_NONE)
            continue;
        sim_finish_pod(s, i, true);
        sim_wait(s, SIM_SECOND / 3);
    }
}

/* Returns whether the pods that run now would have fitted beside the victims. */
static bool fit_beside(const struct sim *s, const struct sim_pod *victims, int count, int preemptor)
{
    const struct sim_world *w = &s->world;
    const int queue = w->pods[preemptor].extras.queue;
    int64_t on_node[SIM_NODES] = { 0 }, in_queue = 0;
    for (int i = 0; i < SIM_PODS + count; i++) {
        const struct sim_pod *p = i < SIM_PODS ? &w->pods[i] : &victims[i - SIM_PODS];
        /* What the other jobs have made of the victims' room does not count. */
        const bool later =
            i < SIM_PODS && p->started_s > victims->disrupted_s && !sim_together(w, i, preemptor);
        if (!p->live || p->node == SIM_NONE || later)
            continue;
        in_queue += p->extras.queue == queue ? p->cpu : 0;
        if ((on_node[p->node] += p->cpu) > NODE_CPU)
            return false;
    }
    return in_queue <= w->queues.v[queue - 1].limit.n[SIM_CPU];
}

static void follow_evictions(struct sim *s)
{
    const struct sim_world *w = &s->world;
    struct sim_pod victims[SIM_PODS];
    uint64_t seen = 0;
    int count = 0, preemptor = SIM_NONE, preemptors = 0;
    for (int second = 0, end = TURN_S; second < end; second++) {
        sim_pass(s, 1);
        for (int i = 0; i < SIM_PODS; i++) {
            if (w->pods[i].live && w->pods[i].deleting && !(seen >> i & 1)) {
                victims[count++] = w->pods[i];
                seen |= UINT64_C(1) << i;
                end = MST_MAX(end, second + 2 * GRACE_S);
            }
            if (s->attempts[i].preempted) {
                preemptors += preemptor == SIM_NONE || !sim_together(w, i, preemptor);
                preemptor = i;
            }
            s->attempts[i].preempted = false;
        }
    }
    if (preemptors != 1 || !count) /* One preemptor may outrank another. */
        return;
    s->counts[SIM_COUNT_EVICTION_FOLLOWED]++;
    if (sim_waits(&w->pods[preemptor]))
        sim_fail(s, "p%d has evicted pods, and does not start", preemptor);
    else if (fit_beside(s, victims, count, preemptor))
        sim_fail(s, "p%d has evicted pods, and starts where they were not in its way", preemptor);
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_queue *teams = sim_declare_teams(s);
    const int nodes = 3 + sim_draw(w, SIM_NODES - 2);
    s->grace_s = GRACE_S;
    w->queues.reclaim = SIM_RECLAIM_GUARANTEE;
    for (int i = 0, left = nodes; i < TEAMS; i++) {
        const int own = sim_draw(w, MST_MIN(left, JOB_MAX) + 1);
        teams[i].guarantee.n[SIM_CPU] = own * NODE_CPU;
        if (sim_chance(w, 25))
            teams[i].limit.n[SIM_CPU] = (own + 1 + sim_draw(w, JOB_MAX)) * NODE_CPU;
        left -= own;
    }
    SIM_FEATURES(s, list);
    for (int i = 0; i < nodes; i++)
        sim_add_plain_node(s, i, NODE_CPU);
    for (int turn = 0, groups = 0; turn < TURNS && !s->failed; turn++) {
        if (groups > 2 && sim_chance(w, 25))
            end_gang(s, sim_draw(w, groups));
        else
            submit_job(s, groups < SIM_GROUPS && sim_chance(w, 70) ? groups++ : SIM_NONE);
        follow_evictions(s);
    }
}

const struct sim_script sim_evictions = {
    .name = "evictions",
    .run = run,
    .args = "",
    .configure = configure,
    .features = { &sim_feature_queues, &sim_feature_reservations },
};
