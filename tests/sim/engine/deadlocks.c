/*
 * deadlocks.c - a world in which two or three gangs lose nodes, and no delay of a release is set.
 *
 * Within ten minutes, each gang loses one node. The gang that has fewest members and returns goes
 * after 30 minutes, if a larger one waits and no ordinary pod runs. No other gang goes, whatever
 * the failovers and however long the victims take.
 */
#include "script.h"

enum { NODE_CPU = 4000, GANGS_MAX = 3, SPAN_S = 600, DUE_S = 30 + 1800, STEP_S = 10 };

struct gang {
    int group, size, first_node, loss_s;
};

static void send_job(struct sim *s, const struct gang *g)
{
    if (sim_has_job(g->group))
        sim_send(s, MST_EVENT_SET,
                 sim_object(&s->world,
                            "{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':'j%d',"
                            "'uid':'j%d'},'spec':{'parallelism':%d}}",
                            g->group, g->group, g->size));
}

static void start(struct sim *s, const struct gang *g)
{
    send_job(s, g);
    sim_add_plain_group(s, g->group, g->size);
    for (int i = 0; i < g->size; i++)
        sim_add_plain_node(s, g->first_node + i, NODE_CPU);
    for (int i = 0; i < g->size; i++)
        (void)sim_submit(s, sim_shape(g->group, NODE_CPU, 0));
    sim_wait(s, 2 * SIM_SECOND);
}

static void lose_node(struct sim *s, const struct gang *g)
{
    int pod = 0;
    while (!s->world.pods[pod].live || s->world.pods[pod].node != g->first_node)
        pod++;
    sim_remove_node(s, g->first_node);
    sim_remove_pod(s, pod);
    (void)sim_submit(s, sim_shape(g->group, NODE_CPU, 0));
}

static void pass(struct sim *s, const struct gang *gangs, int count, int until_s)
{
    struct sim_world *w = &s->world;
    const int failover_s = STEP_S * sim_draw(w, 2 * until_s / STEP_S);
    for (int second = 0; second < until_s && !s->failed; second += STEP_S) {
        for (int i = 0; i < count; i++)
            if (gangs[i].loss_s == second)
                lose_node(s, &gangs[i]);
        sim_wait(s, (STEP_S - 1) * SIM_SECOND);
        sim_pass(s, 1);
        if (second != failover_s)
            continue;
        sim_start_standby(s);
        for (int i = 0; i < count; i++)
            send_job(s, &gangs[i]);
        sim_take_over(s);
    }
}

static void run(struct sim *s)
{
    static const int shapes[][GANGS_MAX] = { { 2, 3 }, { 2, 5 }, { 3, 4 }, { 2, 3, 3 } };
    struct sim_world *w = &s->world;
    const int *sizes = shapes[sim_draw(w, MST_COUNT(shapes))], count = sizes[2] ? 3 : 2;
    /* The pods of group 1 are bare. */
    const int groups[GANGS_MAX] = { count == 2 ? sim_draw(w, 2) : 0, 2, 3 };
    struct gang gangs[GANGS_MAX];
    int nodes = 0;
    s->grace_s = sim_draw(w, 600);
    for (int i = 0; i < count; nodes += sizes[i++]) {
        gangs[i] = (struct gang){ groups[i], sizes[i], nodes, 0 };
        gangs[i].loss_s = STEP_S * sim_draw(w, SPAN_S / STEP_S);
        start(s, &gangs[i]);
    }
    const bool may_end = nodes < SIM_NODES && sim_chance(w, 25);
    if (may_end) {
        sim_add_plain_node(s, nodes, NODE_CPU);
        (void)sim_submit(s, sim_shape(SIM_NONE, NODE_CPU, 0));
    }
    sim_wait(s, 600 * SIM_SECOND);
    pass(s, gangs, count, SPAN_S + DUE_S + s->grace_s + 120);
    const int wanted = !may_end && sim_has_job(groups[0]);
    int whole = 0;
    for (int i = 1; i < count; i++)
        whole += sim_running(w, groups[i]) == sizes[i];
    if (s->counts[SIM_COUNT_RELEASE] != (uint64_t)wanted || whole != wanted ||
        sim_running(w, groups[0]) != (wanted ? 0 : sizes[0] - 1))
        sim_flaw(s, SIM_FLAW_SCRIPT,
                 "of %d broken gangs, %llu are released and %d larger ones repaired, instead of %d",
                 count, (unsigned long long)s->counts[SIM_COUNT_RELEASE], whole, wanted);
}

const struct sim_script sim_deadlock = { .name = "deadlock", .run = run };
