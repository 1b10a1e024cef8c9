/*
 * mishaps.c - a world in which a gang meets one failure of a real cluster, beside a later job.
 *
 * However briefly the gang has run, and whether its GPUs come from a device plugin or by claims, it
 * must be whole again before the later job starts. A Job that has failed must free its nodes.
 */
#include "script.h"

enum { GANG = SIM_SCENARIO_GANG, CPU = 4000, EIGHT_GPUS = 45, TWO_CARDS = 3, JOB = 1 };
enum { PATIENCE_S = 120, BACKOFF_S = 600, HOLD_MAX_S = 900, SLACK_S = 10 };
enum mishap { REFUSED, SILENT, LOST_GPU, FAILED_JOB, MISHAPS };

static struct sim_pod whole_node(const struct sim *s, int group)
{
    struct sim_pod shape = sim_shape(group, CPU, 0);
    if (s->world.gpus)
        shape.memory = EIGHT_GPUS;
    else
        shape.extras.device = SIM_TWO_CARDS;
    return shape;
}

static void lose_gpu(struct sim *s, int node)
{
    struct sim_world *w = &s->world;
    sim_changed(s, node, SIM_NONE);
    if (w->gpus) {
        w->nodes[node].lost_gpus = 1;
        sim_send_node(s, node);
    } else {
        w->pools[node] = 1;
        sim_send_pool(s, node);
    }
}

static void start_gang(struct sim *s, int size, int nodes, bool owned)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < nodes; i++) {
        w->pools[i] = w->gpus ? 0 : TWO_CARDS;
        sim_add_plain_node(s, i, CPU);
    }
    SIM_FEATURES(s, list);
    if (owned) {
        w->groups[GANG] = (struct sim_group){ .form = SIM_OWNER,
                                              .owner_kind = JOB,
                                              .live = true,
                                              .gang = true,
                                              .min = size,
                                              .zone = SIM_NONE };
        sim_send_group(s, GANG);
    } else {
        sim_add_plain_group(s, GANG, size);
    }
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, whole_node(s, GANG));
    sim_wait(s, 2 * SIM_SECOND);
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    const enum mishap mishap = (enum mishap)sim_draw(w, MISHAPS);
    const bool owned = mishap == FAILED_JOB || sim_chance(w, 50);
    const int size = 2 + sim_draw(w, 3);
    w->gpus = sim_chance(w, 50);
    w->success_watch = sim_chance(w, 50);
    start_gang(s, size, size + (mishap != REFUSED), owned);
    const int lost = sim_draw(w, size), node = w->pods[lost].node;
    /* A pod that fails looks like a crash, so its gang needs the time that it has run. */
    sim_wait(s, (mishap == LOST_GPU || sim_chance(w, 30) ? HOLD_MAX_S : 0) * SIM_SECOND);
    if (mishap == REFUSED) {
        sim_refuse_pod(s, lost);
    } else if (mishap == LOST_GPU) {
        lose_gpu(s, node);
        sim_finish_pod(s, lost, false);
    } else {
        sim_silence_node(s, node);
    }
    const int later = sim_submit(s, whole_node(s, SIM_NONE));
    sim_wait(s, SIM_SECOND);
    if (sim_chance(w, 50))
        sim_fail_peers(s, GANG);
    if (mishap == FAILED_JOB) {
        w->groups[GANG].failing = true;
        sim_send_group(s, GANG);
        sim_wait(s, SLACK_S * SIM_SECOND);
        if (sim_waits(&w->pods[later]))
            sim_flaw(s, SIM_FLAW_HOLD, "a Job that has failed keeps its nodes");
        s->counts[SIM_COUNT_FAILED_JOB]++;
        return;
    }
    const int patience_s = PATIENCE_S + (owned ? BACKOFF_S : 0);
    sim_wait(s, sim_draw(w, (mishap == SILENT ? HOLD_MAX_S : patience_s) - SLACK_S) * SIM_SECOND);
    if (mishap == SILENT) {
        sim_remove_node(s, node);
        sim_remove_pod(s, lost);
    }
    for (int n = sim_running(w, GANG); n < size; n++)
        (void)sim_submit(s, whole_node(s, GANG));
    sim_wait(s, 3 * SIM_SECOND);
    if (sim_running(w, GANG) < size || !sim_waits(&w->pods[later]))
        sim_flaw(s, SIM_FLAW_HOLD, "a later job starts before the gang is whole after mishap %d",
                 mishap);
    s->counts[SIM_COUNT_MISHAP]++;
}

const struct sim_script sim_mishap = { .name = "mishap",
                                       .run = run,
                                       .features = { &sim_feature_devices, &sim_feature_owners } };
