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
    mst_buf_text(args, SIM_EVICTION_ARGS);
}

static void submit_pods(struct sim *s, struct sim_pod shape, int size)
{
    if (shape.group != SIM_NONE) {
        sim_add_plain_group(s, shape.group, size);
        s->world.groups[shape.group].priority = shape.priority;
        sim_send_group(s, shape.group);
    }
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, shape);
}

static void submit_job(struct sim *s, int group)
{
    struct sim_world *w = &s->world;
    const int size = group == SIM_NONE ? 1 : 1 + sim_draw(w, JOB_MAX);
    struct sim_pod shape = sim_shape(group, NODE_CPU, sim_draw(w, TEAMS));
    shape.cpu /= group == SIM_NONE ? 1 + sim_draw(w, 2) : 1;
    shape.priority = 10 * sim_chance(w, 25);
    submit_pods(s, shape, size);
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

static int64_t cpu_of_gang(const struct sim_world *w, const struct sim_pod *member)
{
    return w->groups[member->group].min * member->cpu;
}

static bool is_guaranteed(const struct sim_world *w, const struct sim_pod *member)
{
    return cpu_of_gang(w, member) <= w->queues.v[member->extras.queue - 1].guarantee.n[SIM_CPU];
}

/* Returns the room under the limit that an earlier gang may keep and cannot evict the victim for. */
static int64_t room_kept(const struct sim_world *w, const struct sim_pod *preemptor,
                         const struct sim_pod *victim)
{
    const struct sim_queue *team = &w->queues.v[preemptor->extras.queue - 1];
    int64_t most = 0;
    for (const struct sim_pod *p = w->pods; p < preemptor; p++) {
        if (!sim_waits(p) || p->group == SIM_NONE || p->extras.queue != preemptor->extras.queue)
            continue;
        const bool evicts =
            p->priority > victim->priority && (!team->guarantee.n[SIM_CPU] || is_guaranteed(w, p));
        if (!evicts && p->priority >= preemptor->priority &&
            cpu_of_gang(w, p) <= team->limit.n[SIM_CPU])
            most = MST_MAX(most, cpu_of_gang(w, p));
    }
    return most;
}

/*
 * Returns whether the pods that run now would have fitted beside the victims. `reserving` has a bit
 * for each gang that had a reservation.
 */
static bool fit_beside(const struct sim *s, const struct sim_pod *victims, int count, int preemptor,
                       unsigned reserving)
{
    const struct sim_world *w = &s->world;
    const int queue = w->pods[preemptor].extras.queue;
    int64_t on_node[SIM_NODES] = { 0 }, in_queue = room_kept(w, &w->pods[preemptor], victims);
    for (int i = 0; i < SIM_PODS + count; i++) {
        const struct sim_pod *p = i < SIM_PODS ? &w->pods[i] : &victims[i - SIM_PODS];
        /* What the other jobs have made of the victims' room does not count. */
        const bool later =
            i < SIM_PODS && p->started_s > victims->disrupted_s && !sim_together(w, i, preemptor);
        if (!p->live || p->node == SIM_NONE)
            continue;
        /* But the preemptor had to leave another team the reservation that its guarantee covers. */
        const bool reserved = p->group != SIM_NONE && reserving >> p->group & 1 &&
                              p->extras.queue != queue && is_guaranteed(w, p);
        if (later && !reserved)
            continue;
        in_queue += p->extras.queue == queue ? p->cpu : 0;
        if ((on_node[p->node] += p->cpu) > NODE_CPU)
            return false;
    }
    return in_queue <= w->queues.v[queue - 1].limit.n[SIM_CPU];
}

static unsigned reserving_gangs(const struct sim_world *w)
{
    unsigned gangs = 0;
    for (int i = 0; i < SIM_GROUPS; i++)
        gangs |= (unsigned)w->groups[i].reserves << i;
    return gangs;
}

static void follow_evictions(struct sim *s, unsigned reserving)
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
    else if (fit_beside(s, victims, count, preemptor, reserving))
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
        const unsigned reserving = reserving_gangs(w);
        if (groups > 2 && sim_chance(w, 25))
            end_gang(s, sim_draw(w, groups));
        else
            submit_job(s, groups < SIM_GROUPS && sim_chance(w, 70) ? groups++ : SIM_NONE);
        follow_evictions(s, reserving);
    }
}

const struct sim_script sim_evictions = {
    .name = "evictions",
    .run = run,
    .args = "",
    .configure = configure,
    .features = { &sim_feature_queues, &sim_feature_reservations },
};

/* ---- scenarios: evictions that only seem needless ---- */

struct job {
    int group, size, team, priority;
};

/* Three teams have so many nodes guaranteed, and the first may use `limit` nodes. */
static void stage(struct sim *s, int nodes, const int guarantees[TEAMS], int limit)
{
    struct sim_queue *teams = sim_declare_teams(s);
    s->grace_s = GRACE_S;
    s->world.reserve_after_s = 2;
    s->world.queues.reclaim = SIM_RECLAIM_GUARANTEE;
    for (int i = 0; i < TEAMS; i++)
        teams[i].guarantee.n[SIM_CPU] = guarantees[i] * NODE_CPU;
    teams[0].limit.n[SIM_CPU] = limit * NODE_CPU;
    SIM_FEATURES(s, list);
    for (int i = 0; i < nodes; i++)
        sim_add_plain_node(s, i, NODE_CPU);
}

static void take_turn(struct sim *s, struct job job)
{
    struct sim_pod shape = sim_shape(job.group, NODE_CPU, job.team);
    shape.priority = job.priority;
    submit_pods(s, shape, job.size);
    follow_evictions(s, 0);
}

static void expect_one_followed(struct sim *s)
{
    if (s->counts[SIM_COUNT_EVICTION_FOLLOWED] != 1)
        sim_fail(s, "no job has evicted pods");
}

/* A pod evicts a covered teammate, which the gang that keeps room under the limit may not evict. */
void sim_eviction_for_kept_room(struct sim *s)
{
    stage(s, 8, (const int[]){ 3, 5, 0 }, 5);
    take_turn(s, (struct job){ .group = 2, .size = 5, .team = 1 });
    take_turn(s, (struct job){ .group = 0, .size = 2 });
    take_turn(s, (struct job){ .group = 1, .size = 4, .priority = 10 });
    take_turn(s, (struct job){ .group = SIM_NONE, .size = 1, .priority = 10 });
    expect_one_followed(s);
}

/* A gang reclaims although another is ending, since a covered gang has reserved one of those nodes. */
void sim_eviction_beside_covered_reservation(struct sim *s)
{
    stage(s, 6, (const int[]){ 3, 3, 0 }, 6);
    take_turn(s, (struct job){ .group = 0, .size = 2 });
    take_turn(s, (struct job){ .group = 1, .size = 4, .team = 1 });
    take_turn(s, (struct job){ .group = 2, .size = 2 });
    take_turn(s, (struct job){ .group = 3, .size = 2, .team = 1 });
    const unsigned reserving = reserving_gangs(&s->world);
    end_gang(s, 0);
    follow_evictions(s, reserving);
    expect_one_followed(s);
}
