/*
 * script.c - see script.h.
 */
#include "script.h"

void sim_add_plain_node(struct sim *s, int i, int64_t cpu)
{
    struct sim_world *w = &s->world;
    w->nodes[i] = (struct sim_node){ .live = true, .cpu = cpu, .memory = 100, .pods = 20 };
    w->newest_node_s = w->nodes[i].created_s = s->now / SIM_SECOND;
    sim_changed(s, i, SIM_NONE);
    sim_send_node(s, i);
}

struct sim_pod sim_shape(int group, int64_t cpu, int queue)
{
    return (struct sim_pod){
        .group = group, .cpu = cpu, .memory = 5, .zone = SIM_NONE, .extras.queue = queue + 1
    };
}

int sim_submit(struct sim *s, struct sim_pod shape)
{
    int i = 0;
    while (i < SIM_PODS && s->world.pods[i].uid)
        i++;
    mst_assert(i < SIM_PODS);
    s->world.pods[i] = shape;
    sim_recreate_pod(s, i);
    return i;
}

int sim_start_on(struct sim *s, struct sim_pod shape, int node)
{
    const int i = sim_submit(s, shape);
    s->world.pods[i].node = node;
    s->world.pods[i].started_s = s->now / SIM_SECOND;
    sim_changed(s, node, shape.group);
    sim_send_pod(s, i);
    return i;
}

struct sim_queue *sim_declare_teams(struct sim *s)
{
    struct sim_queues *all = &s->world.queues;
    all->on = true;
    all->since_ns = s->now;
    for (int i = 0; i < SIM_CLUSTER; i++) {
        all->declared[i] = (struct sim_queue){ .live = true,
                                               .implicit = i == SIM_DEFAULT_QUEUE,
                                               .parent = SIM_CLUSTER,
                                               .weight = 1,
                                               .min_runtime_s = SIM_NONE,
                                               .access = SIM_ANYONE };
        for (int r = 0; r < SIM_COUNTERS; r++)
            all->declared[i].limit.n[r] = SIM_UNLIMITED;
    }
    return all->declared;
}

void sim_terminate(struct sim *s, int pod)
{
    struct sim_pod *p = &s->world.pods[pod];
    sim_trace(s, "  p%d terminates\n", pod);
    p->deleting = true;
    p->due_s = s->now / SIM_SECOND + s->grace_s;
    sim_changed(s, SIM_NONE, p->group);
    sim_send_pod(s, pod);
}

void sim_pass(struct sim *s, int seconds)
{
    for (int second = 0; second < seconds; second++) {
        sim_wait(s, SIM_SECOND);
        for (int i = 0; i < SIM_PODS; i++) {
            const struct sim_pod *p = &s->world.pods[i];
            if (p->live && p->deleting && p->due_s <= s->now / SIM_SECOND)
                sim_remove_pod(s, i);
        }
    }
}

void sim_pass_tick(struct sim *s, int seconds)
{
    sim_wait(s, (seconds - 1) * SIM_SECOND);
    sim_pass(s, 1);
    sim_wait(s, 0);
}

int sim_running(const struct sim_world *w, int group)
{
    int n = 0;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        n += p->live && p->group == group && p->node != SIM_NONE && !p->deleting;
    return n;
}

int sim_running_in(const struct sim_world *w, int queue)
{
    int count = 0;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        count += p->live && p->node != SIM_NONE && !p->deleting && p->extras.queue == queue + 1;
    return count;
}

void sim_expect_node(struct sim *s, int pod, int node)
{
    if (s->world.pods[pod].node != node)
        sim_flaw(s, SIM_FLAW_SCRIPT, "p%d is on n%d instead of n%d", pod, s->world.pods[pod].node,
                 node);
}

void sim_submit_gang(struct sim *s, int size, int64_t cpu)
{
    sim_add_plain_group(s, SIM_SCENARIO_GANG, size);
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, sim_shape(SIM_SCENARIO_GANG, cpu, 0));
}
