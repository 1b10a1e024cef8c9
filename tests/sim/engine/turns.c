/*
 * turns.c - a world in which endless jobs take turns under time limits, while gangs lose members
 * and the leader changes.
 *
 * In a third of the seeds, the second team is the guide's queue for fillers.
 *
 * It dates each pod's turn. The checks of victims then allow for expired pods, and for no others.
 */
#include "script.h"

enum { NODE_CPU = 4000, TEAMS = 2, JOBS = 7, GRACE_S = 4, SECONDS = 400, PATIENCE_S = 30 };

static void configure(struct sim *s, struct mst_buf *args)
{
    static const char *const modes[] = { "Never", "Guarantee", "Share" };
    struct sim_world *w = &s->world;
    w->queues.reclaim = (enum sim_reclaim)sim_draw(w, MST_COUNT(modes));
    w->reserve_after_s = sim_chance(w, 50) ? 2 : 2 * SECONDS;
    mst_buf_printf(args, "reserveAfter: %ds, queues: {reclaim: %s}, ", w->reserve_after_s,
                   modes[w->queues.reclaim]);
}

static bool runs(const struct sim_pod *p)
{
    return p->live && p->node != SIM_NONE && !p->deleting;
}

bool sim_has_expired(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const int leaf = sim_leaf_of(&w->pods[pod]);
    bool expired = false;
    for (int i = 0; i < SIM_PODS && leaf != SIM_NONE && w->queues.v[leaf].max_runtime_s; i++)
        expired |= w->pods[i].live && w->pods[i].turn_s && sim_together(w, i, pod) &&
                   w->pods[i].turn_s + w->queues.v[leaf].max_runtime_s <= s->now / SIM_SECOND;
    return expired;
}

static void date_turns(struct sim_world *w)
{
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        if (!runs(p) || p->turn_s)
            continue;
        p->turn_s = p->started_s;
        for (int k = 0; k < SIM_PODS; k++)
            if (runs(&w->pods[k]) && w->pods[k].turn_s && sim_together(w, i, k))
                p->turn_s = MST_MIN(p->turn_s, w->pods[k].turn_s);
    }
}

static bool is_filler_queue(const struct sim *s, int team)
{
    return team == 1 && s->o.seed % 3 == 0;
}

static void submit_job(struct sim *s, int group)
{
    struct sim_world *w = &s->world;
    const int size = group == SIM_NONE ? 1 : 2 + sim_draw(w, 2);
    struct sim_pod shape = sim_shape(group, NODE_CPU, sim_draw(w, TEAMS));
    shape.priority = 10 * sim_chance(w, 15);
    if (is_filler_queue(s, shape.extras.queue - 1)) {
        shape.priority = SIM_FILLER_PRIORITY;
        shape.never = true;
    }
    if (group != SIM_NONE) {
        sim_add_plain_group(s, group, size);
        w->groups[group].never = shape.never;
        w->groups[group].priority = shape.priority;
        sim_send_group(s, group);
    }
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, shape);
}

static void replace_member(struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const int group = w->pods[pod].group;
    if (!runs(&w->pods[pod]) || group == SIM_NONE || sim_running(w, group) < w->groups[group].min)
        return;
    sim_remove_pod(s, pod);
    sim_recreate_pod(s, pod);
}

/* Returns whether the pod has expired, and a standalone pod that may evict it waits. */
static bool overstays(const struct sim *s, int pod)
{
    const struct sim_pod *p = &s->world.pods[pod];
    if (!runs(p) || !sim_has_expired(s, pod))
        return false;
    const bool fills = is_filler_queue(s, p->extras.queue - 1);
    for (const struct sim_pod *o = s->world.pods; o < s->world.pods + SIM_PODS; o++) {
        if (!sim_waits(o) || o->group != SIM_NONE || o->nominated != SIM_NONE || o->never)
            continue;
        if (fills || (o->extras.queue == p->extras.queue && o->priority >= p->priority))
            return true;
    }
    return false;
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_queue *teams = sim_declare_teams(s);
    const int nodes = 3 + sim_draw(w, 3);
    int overstayed_s[SIM_PODS] = { 0 };
    s->grace_s = GRACE_S;
    w->queues.recreates = w->restarts = true;
    for (int i = 0; i < TEAMS; i++) {
        teams[i].guarantee.n[SIM_CPU] = sim_draw(w, 3) * NODE_CPU;
        teams[i].max_runtime_s = i && sim_chance(w, 25) ? 0 : 60 + sim_draw(w, 60);
        teams[i].irreclaimable = sim_chance(w, 10);
        if (sim_chance(w, 25))
            teams[i].limit.n[SIM_CPU] = 3 * NODE_CPU;
    }
    if (is_filler_queue(s, 1)) {
        teams[0].limit.n[SIM_CPU] = SIM_UNLIMITED;
        teams[1].guarantee.n[SIM_CPU] = 0;
        teams[1].priority = -1;
        teams[1].max_runtime_s = 60;
        teams[1].irreclaimable = false;
    }
    SIM_FEATURES(s, list);
    for (int i = 0; i < nodes; i++)
        sim_add_plain_node(s, i, NODE_CPU);
    for (int second = 0, jobs = 0, groups = 0; second < SECONDS && !s->failed; second++) {
        if (sim_chance(w, 5) && jobs++ < JOBS)
            submit_job(s, groups < SIM_GROUPS && sim_chance(w, 50) ? groups++ : SIM_NONE);
        else if (sim_chance(w, 25))
            replace_member(s, sim_draw(w, 2 * JOBS));
        else if (sim_chance(w, 1))
            sim_restart(s);
        sim_pass(s, 1);
        date_turns(w);
        /* A reservation may keep the waiting pod out. */
        for (int i = 0; i < SIM_PODS && w->reserve_after_s > SECONDS; i++)
            if ((overstayed_s[i] = overstays(s, i) ? overstayed_s[i] + 1 : 0) > PATIENCE_S)
                sim_flaw(s, SIM_FLAW_GUARANTEE,
                         "p%d runs past its time limit while a pod waits for its room", i);
    }
}

const struct sim_script sim_turns = {
    .name = "turns",
    .run = run,
    .args = "",
    .configure = configure,
    .features = { &sim_feature_queues, &sim_feature_reservations },
};
