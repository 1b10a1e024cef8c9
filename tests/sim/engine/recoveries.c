/*
 * recoveries.c - four worlds in which jobs must recover with the least loss.
 *
 * Broken gangs: if the others fit the nodes of the smallest, only that one is released, whatever
 * the gaps between the losses. A bad node: only the member that keeps failing first leaves its
 * node, and only for a free one. Doubtful nodes: a job puts no more pods on them than it must.
 * Blocked restarts: if the nodes suffice for one of two gangs, the larger or earlier one starts.
 */
#include "script.h"

enum { NODE_CPU = 4000, RELEASE_AFTER_S = 120, BROKEN_AFTER_S = 30, GANGS_MAX = 3, STREAK = 3 };
enum { GANG = SIM_SCENARIO_GANG };

static int pod_on(const struct sim_world *w, int node)
{
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].live && w->pods[i].node == node)
            return i;
    return SIM_NONE;
}

static void start_gang(struct sim *s, int group, int first_node, int size)
{
    sim_add_plain_group(s, group, size);
    for (int node = first_node; node < first_node + size; node++)
        sim_add_plain_node(s, node, NODE_CPU);
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, sim_shape(group, NODE_CPU, 0));
    sim_wait(s, 2 * SIM_SECOND);
}

static void broken_gangs(struct sim *s)
{
    static const int shapes[][GANGS_MAX] = { { 2, 3 }, { 2, 6 }, { 3, 4 }, { 3, 5 }, { 2, 3, 3 } };
    struct sim_world *w = &s->world;
    const int *sizes = shapes[sim_draw(w, MST_COUNT(shapes))], count = sizes[2] ? 3 : 2;
    const int span_s = sim_chance(w, 50) ? 10 : RELEASE_AFTER_S - 5;
    int first_node[GANGS_MAX], loss_s[GANGS_MAX];
    s->grace_s = sim_draw(w, 60);
    for (int g = 0, node = 0; g < count; node += sizes[g++]) {
        start_gang(s, g, first_node[g] = node, sizes[g]);
        loss_s[g] = sim_draw(w, span_s);
    }
    sim_wait(s, 600 * SIM_SECOND);
    (void)sim_submit(s, sim_shape(SIM_NONE, NODE_CPU, 0));
    for (int second = 0; second < span_s; second++) {
        for (int g = 0; g < count; g++) {
            if (loss_s[g] != second)
                continue;
            const int pod = pod_on(w, first_node[g]);
            sim_remove_node(s, first_node[g]);
            sim_remove_pod(s, pod);
            (void)sim_submit(s, sim_shape(g, NODE_CPU, 0));
        }
        sim_pass(s, 1);
    }
    sim_pass(s, BROKEN_AFTER_S + RELEASE_AFTER_S + 2 * s->grace_s + 30);
    /* Of three gangs, a larger one repairs both others. The smallest repairs only one. */
    const int releases = count - 1 - (count == 3 && sim_running(w, 0) == sizes[0]);
    int whole = 0;
    for (int g = 1; g < count; g++)
        whole += sim_running(w, g) == sizes[g];
    if (whole != 1 || s->counts[SIM_COUNT_RELEASE] != (uint64_t)releases)
        sim_flaw(s, SIM_FLAW_SCRIPT,
                 "of %d broken gangs, %llu are released and %d larger ones repaired", count,
                 (unsigned long long)s->counts[SIM_COUNT_RELEASE], whole);
    s->counts[SIM_COUNT_RESCUED]++;
}

static void blocked_restarts(struct sim *s)
{
    struct sim_world *w = &s->world;
    int sizes[2], lost_node[2];
    for (int g = 0, node = 0; g < 2; node += sizes[g++]) {
        sizes[g] = 2 + sim_draw(w, SIM_NODES / 2 - 1);
        lost_node[g] = node + sim_draw(w, sizes[g]);
        start_gang(s, g, node, sizes[g]);
    }
    sim_wait(s, 600 * SIM_SECOND);
    const int stranger = sim_submit(s, sim_shape(SIM_NONE, NODE_CPU, 0)), first = sim_draw(w, 2);
    for (int g = 0; g < 2; g++)
        sim_remove_node(s, lost_node[g]);
    for (int node = 0; node < sizes[0] + sizes[1]; node++) {
        sim_remove_pod(s, pod_on(w, node));
        sim_wait(s, sim_draw(w, 5) * SIM_SECOND);
    }
    for (int turn = 0; turn < 2; turn++) {
        for (int i = 0; i < sizes[first ^ turn]; i++)
            (void)sim_submit(s, sim_shape(first ^ turn, NODE_CPU, 0));
        sim_wait(s, (3 + sim_draw(w, 30)) * SIM_SECOND);
    }
    const int winner = sizes[first] >= sizes[!first] ? first : !first;
    if (sim_running(w, winner) != sizes[winner])
        sim_flaw(s, SIM_FLAW_SCRIPT, "the restart of g%d is blocked by one that cannot start",
                 winner);
    for (int g = 0; g < 2; g++) {
        sim_add_plain_node(s, lost_node[g], NODE_CPU);
        sim_wait(s, (3 + sim_draw(w, 30)) * SIM_SECOND);
    }
    if (sim_running(w, !winner) != sizes[!winner])
        sim_flaw(s, SIM_FLAW_SCRIPT, "g%d gave way, and does not get the nodes that return",
                 !winner);
    sim_expect_node(s, stranger, SIM_NONE);
    s->counts[SIM_COUNT_UNBLOCKED]++;
}

/* The watch of failed pods may report before or after the pod watch, and more than once. */
static void fail(struct sim *s, int pod)
{
    struct sim_world *w = &s->world;
    for (int turn = 0, removal = sim_draw(w, 3); turn < 3; turn++) {
        if (turn == removal) {
            sim_remove_pod(s, pod);
            continue;
        }
        struct mst_object *o = sim_plain_pod_object(w, pod);
        o->u.pod.status.phase = sim_sym(w, "Failed");
        sim_send(s, MST_EVENT_REFUSED, o);
    }
}

/* The member on `first` fails or is deleted, and the others follow. */
static void restart(struct sim *s, int size, int first, bool fails)
{
    struct sim_world *w = &s->world;
    sim_wait(s, (100 + sim_draw(w, 900)) * SIM_SECOND);
    (fails ? fail : sim_remove_pod)(s, pod_on(w, first));
    for (int node = 0; node < size; node++) {
        sim_wait(s, sim_draw(w, 5) * SIM_SECOND);
        if (node != first)
            fail(s, pod_on(w, node));
    }
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, sim_shape(GANG, NODE_CPU, 0));
    sim_wait(s, 3 * SIM_SECOND);
}

static void bad_node(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int size = 2 + sim_draw(w, 3), bad = sim_draw(w, size), spares = sim_draw(w, 3);
    start_gang(s, GANG, 0, size);
    for (int node = size; node < size + spares; node++)
        sim_add_plain_node(s, node, NODE_CPU);
    for (int failures = 0, round = 0; failures < STREAK && !s->failed; round++) {
        /* A job is followed from its first failure on. */
        const bool fails = !round || round >= 2 * STREAK || sim_chance(w, 50);
        restart(s, size, fails ? bad : sim_draw(w, size), fails);
        failures += fails;
        for (int node = 0; node < size; node++)
            if ((pod_on(w, node) == SIM_NONE) != (node == bad && spares && failures == STREAK))
                sim_flaw(s, SIM_FLAW_SCRIPT, "after %d failures on n%d, n%d is %s", failures, bad,
                         node, pod_on(w, node) == SIM_NONE ? "left" : "used again");
    }
    if (sim_running(w, GANG) != size)
        sim_flaw(s, SIM_FLAW_SCRIPT, "a gang waits to avoid a node");
    s->counts[SIM_COUNT_BAD_NODE_LEFT] += spares > 0;
}

static void doubtful_nodes(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int cpu = NODE_CPU / (1 + sim_draw(w, 2));
    int open = 0, all = 0, on_doubtful = 0;
    for (int node = 0; node < SIM_NODES; node++) {
        const int size = 1 + sim_draw(w, 2);
        sim_add_plain_node(s, node, size * NODE_CPU);
        w->nodes[node].draining = sim_chance(w, 50);
        sim_send_node(s, node);
        all += size * NODE_CPU / cpu;
        open += w->nodes[node].draining ? 0 : size * NODE_CPU / cpu;
    }
    const int count = 1 + sim_draw(w, all);
    sim_add_plain_group(s, GANG, sim_chance(w, 50) ? count : 0);
    for (int i = 0; i < count; i++)
        (void)sim_submit(s, sim_shape(GANG, cpu, 0));
    sim_wait(s, 10 * SIM_SECOND);
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        on_doubtful += p->live && p->node != SIM_NONE && w->nodes[p->node].draining;
    if (sim_running(w, GANG) != count || on_doubtful != MST_MAX(count - open, 0))
        sim_flaw(s, SIM_FLAW_SCRIPT,
                 "%d of %d pods run, %d on doubtful nodes, although the others take %d",
                 sim_running(w, GANG), count, on_doubtful, open);
    s->counts[SIM_COUNT_DOUBTFUL_NEEDED] += on_doubtful > 0;
}

static void run(struct sim *s)
{
    static void (*const worlds[])(struct sim *) = { broken_gangs, bad_node, doubtful_nodes,
                                                    blocked_restarts };
    s->world.release_after_s = RELEASE_AFTER_S;
    worlds[sim_draw(&s->world, MST_COUNT(worlds))](s);
}

const struct sim_script sim_recovery = { .name = "recovery",
                                         .run = run,
                                         .args = "releaseBrokenAfter: 2m, " };
