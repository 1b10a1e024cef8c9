/*
 * crashes.c - a world in which a gang fills the cluster and keeps losing members while a pod waits.
 *
 * The pod must start when a hold ends unused, and at no other time. A hold lasts no longer than
 * the runs before it, so a crash loop gains nothing, and no other job of the tenant inherits it.
 * Only the loss of a node earns more, once in an hour.
 */
#include "script.h"

enum { NODE_CPU = 4000, SMALL_CPU = 1000, GANG = 5, NEXT_GANG = 3, ROUNDS = 6 };
enum { PATIENCE_S = 120, HOLD_MAX_S = 900, SLACK_S = 3 };

static void add_members(struct sim *s, int group, int count)
{
    for (int i = 0; i < count; i++)
        sim_add_plain_pod(s, group, NODE_CPU, 0);
}

/* Members fail, are deleted, or lose their node. Returns how many, once all are gone. */
static int crash(struct sim *s, int node_percent, bool *ret_with_node)
{
    struct sim_world *w = &s->world;
    int lost = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        if (!w->pods[i].live || w->pods[i].group != GANG || (lost && sim_chance(w, 40)))
            continue;
        lost++;
        if (s->grace_s) {
            sim_terminate(s, i);
            continue;
        }
        if (sim_chance(w, node_percent)) {
            int fresh = 0;
            while (w->nodes[fresh].live)
                fresh++;
            *ret_with_node = true;
            sim_remove_node(s, w->pods[i].node);
            sim_add_plain_node(s, fresh, NODE_CPU);
        }
        if (w->pods[i].live && sim_chance(w, 50))
            sim_finish_pod(s, i, false);
        else if (w->pods[i].live)
            sim_remove_pod(s, i);
    }
    sim_pass(s, s->grace_s);
    return lost;
}

static void let_expire(struct sim *s, int hold_s, int lost)
{
    const bool tries_another = sim_chance(&s->world, 50);
    if (tries_another) {
        sim_add_plain_group(s, NEXT_GANG, lost);
        add_members(s, NEXT_GANG, lost);
    }
    sim_wait(s, (hold_s - SLACK_S) * SIM_SECOND);
    if (sim_running(&s->world, SIM_NONE) || sim_running(&s->world, NEXT_GANG))
        sim_flaw(s, SIM_FLAW_SCRIPT, "another job starts before the hold of %d s has ended",
                 hold_s);
    sim_wait(s, 2 * SLACK_S * SIM_SECOND);
    if (!sim_running(&s->world, SIM_NONE))
        sim_flaw(s, SIM_FLAW_SCRIPT, "the oldest job still waits after the hold of %d s", hold_s);
    s->counts[tries_another ? SIM_COUNT_HOLD_NOT_INHERITED : SIM_COUNT_HOLD_EXPIRED]++;
}

/* Returns the size of the gang. */
static int populate(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int size = 1 + sim_draw(w, 4);
    s->calm = true;
    for (int i = 0; i < size; i++)
        sim_add_plain_node(s, i, NODE_CPU);
    sim_add_plain_group(s, GANG, size);
    add_members(s, GANG, size);
    sim_wait(s, SIM_SECOND);
    sim_add_plain_pod(s, SIM_NONE, SMALL_CPU, 0);
    return size;
}

/* The gang is down for longer than it runs. Each lost node gives it the longest hold anew. */
static void run_loop(struct sim *s)
{
    struct sim_world *w = &s->world;
    int64_t ran_s = 1, held_s = 0, allowed_s = 1;
    bool lost_node = false;
    (void)populate(s);
    while (!s->failed && !sim_running(w, SIM_NONE)) {
        const int run_s = 5 + sim_draw(w, ran_s == 1 ? 2 * PATIENCE_S : 20);
        sim_wait(s, run_s * SIM_SECOND);
        ran_s += run_s;
        bool with_node = false;
        const int lost = crash(s, held_s < HOLD_MAX_S ? 30 : 0, &with_node);
        lost_node |= with_node;
        allowed_s = with_node ? held_s + HOLD_MAX_S : allowed_s + run_s;
        const int64_t crashed_s = s->now / SIM_SECOND;
        sim_wait(s, (PATIENCE_S - SLACK_S - sim_draw(w, 40)) * SIM_SECOND);
        int64_t freed_s = s->now / SIM_SECOND;
        for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
            if (p->live && p->group == SIM_NONE && p->started_s)
                freed_s = p->started_s;
        held_s += freed_s - crashed_s;
        if (held_s > allowed_s + SLACK_S)
            sim_flaw(s, SIM_FLAW_SCRIPT, "a gang has run for %lld s, and held its nodes for %lld s",
                     (long long)ran_s, (long long)held_s);
        add_members(s, GANG, lost);
    }
    if (held_s + SLACK_S < (lost_node ? HOLD_MAX_S : ran_s))
        sim_flaw(s, SIM_FLAW_SCRIPT, "a gang loses its nodes after holds of only %lld s",
                 (long long)held_s);
    s->counts[SIM_COUNT_CRASH_LOOP]++;
}

const struct sim_script sim_crash_loop = { .name = "crash loop", .run = run_loop };

void sim_run_crashes(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int size = populate(s);
    for (int round = sim_draw(w, ROUNDS), credit_s = 0; !s->failed; round--) {
        const int run_s = 10 + sim_draw(w, sim_chance(w, 50) ? PATIENCE_S : 3600);
        credit_s = MST_MIN(credit_s + run_s, HOLD_MAX_S);
        sim_wait(s, (run_s - 1) * SIM_SECOND);
        bool with_node = false;
        s->grace_s = sim_chance(w, 30) ? 1 + sim_draw(w, 2 * PATIENCE_S) : 0;
        const int lost = crash(s, 30, &with_node);
        if (with_node)
            credit_s = HOLD_MAX_S;
        const int hold_s = MST_MIN(credit_s, PATIENCE_S);
        if (!round) {
            let_expire(s, hold_s, lost);
            return;
        }
        const int gap_s = sim_draw(w, hold_s - SLACK_S);
        credit_s -= gap_s;
        sim_wait(s, gap_s * SIM_SECOND);
        add_members(s, GANG, lost);
        sim_wait(s, SIM_SECOND);
        if (sim_running(w, GANG) < size)
            sim_flaw(s, SIM_FLAW_SCRIPT, "a gang does not restart within its hold of %d s", hold_s);
        s->counts[SIM_COUNT_RESTARTED]++;
    }
}
