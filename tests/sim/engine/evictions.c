/*
 * evictions.c - a world in which jobs come and end one at a time, so nothing disturbs a preemptor.
 *
 * A job that evicts must start once its victims are gone. It must then be on capacity, or under a
 * limit, that was not free before. Waiting jobs reserve, and a gang ends member by member.
 */
#include "script.h"

enum { NODE_CPU = 4000, TEAMS = 3, TURNS = 12, GRACE_S = 8, TURN_S = 45, JOB_MAX = 4 };

#define ARGS "reserveAfter: 2s, drainAfter: 0s, queues: {reclaim: Guarantee}, "

static void configure(struct sim *s, struct mst_buf *args)
{
    s->world.reserve_after_s = 2;
    mst_buf_text(args, ARGS);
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

static int64_t cpu_of_job(const struct sim_world *w, const struct sim_pod *member)
{
    return (member->group == SIM_NONE ? 1 : w->groups[member->group].min) * member->cpu;
}

static bool is_guaranteed(const struct sim_world *w, const struct sim_pod *member)
{
    return cpu_of_job(w, member) <= w->queues.v[member->extras.queue - 1].guarantee.n[SIM_CPU];
}

/* Returns whether the guarantee covers the gang beside the teammates that it cannot evict. */
static bool may_evict_covered(const struct sim_world *w, const struct sim_pod *member)
{
    int64_t cpu = cpu_of_job(w, member);
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        if (p->live && p->node != SIM_NONE && p->extras.queue == member->extras.queue &&
            p->priority >= member->priority)
            cpu += p->cpu;
    return cpu <= w->queues.v[member->extras.queue - 1].guarantee.n[SIM_CPU];
}

/* Returns the room under the limit that an earlier gang keeps and cannot evict the victim for. */
static int64_t room_kept(const struct sim_world *w, const struct sim_pod *preemptor,
                         const struct sim_pod *victim)
{
    const struct sim_queue *team = &w->queues.v[preemptor->extras.queue - 1];
    int64_t most = 0;
    for (const struct sim_pod *p = w->pods; p < preemptor; p++) {
        if (!sim_waits(p) || p->group == SIM_NONE || p->extras.queue != preemptor->extras.queue)
            continue;
        const bool evicts = p->priority > victim->priority && may_evict_covered(w, p);
        if (!evicts && p->priority >= preemptor->priority &&
            cpu_of_job(w, p) <= team->limit.n[SIM_CPU])
            most = MST_MAX(most, cpu_of_job(w, p));
    }
    return most;
}

/* Returns whether the pods that run now would have fitted beside the victims. */
static bool fit_beside(const struct sim *s, const struct sim_pod *victims, int count, int preemptor)
{
    const struct sim_world *w = &s->world;
    const int queue = w->pods[preemptor].extras.queue;
    int64_t on_node[SIM_NODES] = { 0 }, in_queue = room_kept(w, &w->pods[preemptor], victims);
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

/* Another team's reservation yields only to a guarantee, and not if its own guarantee covers it. */
static unsigned nodes_to_respect(const struct sim *s, int preemptor)
{
    const struct sim_world *w = &s->world;
    unsigned nodes = 0;
    const int queue = w->pods[preemptor].extras.queue;
    int64_t left = w->queues.v[queue - 1].guarantee.n[SIM_CPU];
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        left -= p->live && p->node != SIM_NONE && p->extras.queue == queue ? p->cpu : 0;
    for (int i = 0; i < SIM_PODS; i++)
        if (s->reserved_at_eviction[i] && w->pods[i].extras.queue != queue &&
            (left < 0 || is_guaranteed(w, &w->pods[i])))
            nodes |= s->reserved_at_eviction[i];
    return nodes;
}

/* Returns whether the job would have fitted beside the victims on these nodes alone. */
static bool fits_on(const struct sim_world *w, const struct sim_pod *victims, int count,
                    int preemptor, unsigned nodes)
{
    const struct sim_pod *member = &w->pods[preemptor];
    int64_t used[SIM_NODES] = { 0 }, room = 0;
    for (int i = 0; i < count; i++)
        used[victims[i].node] += victims[i].cpu;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (p->live && p->node != SIM_NONE && p->started_s <= victims->disrupted_s &&
            !sim_together(w, i, preemptor))
            used[p->node] += p->cpu;
    }
    for (int node = 0; node < SIM_NODES; node++)
        if (w->nodes[node].live && nodes >> node & 1)
            room += (NODE_CPU - used[node]) / member->cpu;
    return room * member->cpu >= cpu_of_job(w, member);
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
    /* One preemptor may outrank another. */
    if (!count || sim_excuse(s, SIM_EXCUSE_PREEMPTORS, preemptors != 1))
        return;
    s->counts[SIM_COUNT_EVICTION_FOLLOWED]++;
    if (sim_waits(&w->pods[preemptor])) {
        sim_flaw(s, SIM_FLAW_VICTIM, "p%d has evicted pods, and does not start", preemptor);
    } else if (fit_beside(s, victims, count, preemptor)) {
        const unsigned usable = ~nodes_to_respect(s, preemptor);
        if (!sim_excuse(s, SIM_EXCUSE_BESIDE_RESERVATION,
                        !fits_on(w, victims, count, preemptor, usable)))
            sim_flaw(s, SIM_FLAW_VICTIM,
                     "p%d has evicted pods, and starts where they were not in its way", preemptor);
    }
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

/* ---- scenarios: evictions that only seem needless ---- */

struct job {
    int group, size, team, priority;
    bool half; /* Its pods take half a node. */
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
    struct sim_pod shape = sim_shape(job.group, NODE_CPU >> job.half, job.team);
    shape.priority = job.priority;
    submit_pods(s, shape, job.size);
    follow_evictions(s);
}

static void expect_one_followed(struct sim *s)
{
    if (s->counts[SIM_COUNT_EVICTION_FOLLOWED] != 1)
        sim_fail(s, "no job has evicted pods");
}

/* A pod within the guarantee passes the room that a larger gang keeps under the limit. */
static void passing_of_kept_room(struct sim *s)
{
    stage(s, 8, (const int[]){ 4, 4, 0 }, 6);
    take_turn(s, (struct job){ .group = 2, .size = 4, .team = 1 });
    take_turn(s, (struct job){ .group = 0, .size = 2 });
    take_turn(s, (struct job){ .group = SIM_NONE, .size = 1, .priority = 10, .half = true });
    take_turn(s, (struct job){ .group = 1, .size = 4, .priority = 10 });
    take_turn(s, (struct job){ .group = SIM_NONE, .size = 1, .priority = 10, .half = true });
    if (s->counts[SIM_COUNT_EVICTION_FOLLOWED] || sim_waits(&s->world.pods[11]))
        sim_fail(s, "the pod does not start beside the running ones");
}

/* A gang reclaims although another is ending, since a covered gang has reserved a node of that. */
static void eviction_beside_covered_reservation(struct sim *s)
{
    stage(s, 6, (const int[]){ 3, 3, 0 }, 6);
    take_turn(s, (struct job){ .group = 0, .size = 2 });
    take_turn(s, (struct job){ .group = 1, .size = 4, .team = 1 });
    take_turn(s, (struct job){ .group = 2, .size = 2 });
    take_turn(s, (struct job){ .group = 3, .size = 2, .team = 1 });
    end_gang(s, 0);
    follow_evictions(s);
    expect_one_followed(s);
}

/* A borrower may not take another team's reserved node, which its victims' nodes then replace. */
static void eviction_beside_borrowers_reservation(struct sim *s)
{
    stage(s, 5, (const int[]){ 0, 4, 0 }, 4);
    take_turn(s, (struct job){ .group = SIM_NONE, .size = 1, .team = 2, .half = true });
    take_turn(s, (struct job){ .group = 0, .size = 3, .team = 2 });
    take_turn(s, (struct job){ .group = 1, .size = 3, .priority = 10 });
    take_turn(s, (struct job){
                     .group = SIM_NONE, .size = 1, .team = 2, .priority = 10, .half = true });
    expect_one_followed(s);
}

/* A nominee that changed between equally good nodes could displace another one without end. */
static void nominee_keeps_its_node(struct sim *s)
{
    struct sim_pod urgent = sim_shape(SIM_NONE, NODE_CPU, 0);
    s->grace_s = 40;
    for (int node = 0; node < 3; node++) {
        const int cpu = node < 2 ? NODE_CPU : NODE_CPU / 2;
        sim_add_plain_node(s, node, cpu);
        (void)sim_start_on(s, sim_shape(SIM_NONE, cpu, 0), node);
    }
    sim_terminate(s, 1);
    urgent.priority = 10;
    const int pod = sim_submit(s, urgent);
    sim_wait(s, 5 * SIM_SECOND);
    sim_terminate(s, 0);
    sim_remove_pod(s, 2);
    sim_wait(s, 15 * SIM_SECOND);
    if (s->world.pods[pod].nominated != 1)
        sim_fail(s, "p%d has left the node to which it was nominated", pod);
}

/* The eviction of a spare member fails after another preemptor has taken the rest of its gang. */
static void orphan_spare_member(struct sim *s, struct sim_group gang)
{
    struct sim_pod shape = sim_shape(SIM_SCENARIO_GANG, 1000, 0);
    (void)sim_declare_teams(s);
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 3000);
    gang.live = gang.gang = true;
    gang.min = 2;
    s->world.groups[SIM_SCENARIO_GANG] = gang;
    sim_send_group(s, SIM_SCENARIO_GANG);
    for (int i = 0; i < 3; i++) {
        (void)sim_submit(s, shape);
        shape.role = gang.roles;
    }
    sim_wait(s, 5 * SIM_SECOND);
    shape = sim_shape(SIM_NONE, 1000, 0);
    shape.priority = 10;
    const int first = sim_submit(s, shape);
    (void)sim_step(s);
    shape.cpu = 2000;
    (void)sim_submit(s, shape);
    (void)sim_step(s);
    sim_remove_pod(s, first);
    mst_assert(s->evictions.n == 2);
    sim_refuse_eviction(s, 0);
    sim_answer_all(s);
    sim_wait(s, 5 * SIM_SECOND);
    if (sim_running(&s->world, SIM_SCENARIO_GANG))
        sim_fail(s, "a spare member outlives its evicted gang");
}

static void spare_outlives_gang(struct sim *s)
{
    orphan_spare_member(s, (struct sim_group){ .form = SIM_NATIVE });
}

static void spare_outlives_head(struct sim *s)
{
    orphan_spare_member(s, (struct sim_group){ .form = SIM_KAI, .roles = true });
}

const struct sim_script sim_eviction_scenarios[] = {
    { SCENARIO(spare_outlives_gang), .args = ARGS, .features = { &sim_feature_queues } },
    { SCENARIO(spare_outlives_head), .args = ARGS,
      .features = { &sim_feature_queues, &sim_feature_adapters } },
    { SCENARIO(nominee_keeps_its_node) },
    { SCENARIO(eviction_beside_borrowers_reservation), .args = ARGS,
      .features = { &sim_feature_queues } },
    { SCENARIO(passing_of_kept_room), .args = ARGS, .features = { &sim_feature_queues } },
    { SCENARIO(eviction_beside_covered_reservation), .args = ARGS,
      .features = { &sim_feature_queues } },
    { 0 },
};
