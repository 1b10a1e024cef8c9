/*
 * borders.c - a world in which teams run elastic jobs of all forms at the edge of their guarantees.
 *
 * Each pod fills a node, and each victim is recreated. Jobs arrive and end one at a time. After
 * each change the evictions must stop without a suspension, and no job may wait, or lack a spare
 * worker, while its team's guarantee has room for that.
 *
 * In some worlds, many jobs are fillers, and a master or rank 0 can be lost for good.
 */
#include "holds.h"
#include "script.h"

enum { CPU = 4000, TEAMS_MAX = 3, CHANGES = 7, GRACE_S = 30 };
enum { QUIET_S = 390 }; /* longer than reserveAfter */

static const struct sim_group forms[] = {
    { .form = SIM_NATIVE },
    { .form = SIM_OWNER, .elastic = true, .owner_kind = SIM_PYTORCH_JOB },
    { .form = SIM_OWNER, .elastic = true, .owner_kind = SIM_PYTORCH_JOB, .roles = true },
    { .form = SIM_OWNER, .elastic = true, .owner_kind = SIM_RAY_CLUSTER, .roles = true },
    { .form = SIM_VOLCANO, .roles = true },
    { .form = SIM_KAI, .roles = true },
};

static void configure(struct sim *s, struct mst_buf *args)
{
    const bool by_share = sim_chance(&s->world, 30);
    s->world.queues.reclaim = by_share ? SIM_RECLAIM_SHARE : SIM_RECLAIM_GUARANTEE;
    mst_buf_printf(args, "queues: {reclaim: %s}, ", by_share ? "Share" : "Guarantee");
}

/* Returns the number of teams. A node or two may be guaranteed to none. */
static int populate(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int nodes = SIM_NODES - sim_draw(w, 4);
    const int teams = sim_chance(w, 25) ? TEAMS_MAX : 2;
    struct sim_queue *q = sim_declare_teams(s);
    for (int team = 0; team < teams; team++)
        q[team].guarantee.n[SIM_CPU] = nodes / teams * CPU;
    w->queues.recreates = true;
    s->grace_s = GRACE_S;
    SIM_FEATURES(s, list);
    for (int node = 0; node < nodes; node++)
        sim_add_plain_node(s, node, CPU);
    return teams;
}

static struct sim_pod draw_shape(struct sim_world *w, int group, int team, int filler_percent)
{
    struct sim_pod shape = sim_shape(group, CPU, team);
    if (filler_percent && sim_chance(w, filler_percent))
        shape.priority = SIM_FILLER_PRIORITY;
    return shape;
}

static void add_job(struct sim *s, struct sim_pod shape)
{
    struct sim_world *w = &s->world;
    const int group = shape.group;
    struct sim_group *g = &w->groups[group];
    *g = forms[sim_draw(w, MST_COUNT(forms))];
    g->priority = shape.priority;
    g->live = g->gang = true;
    g->uid = ++w->uids;
    g->zone = SIM_NONE;
    g->min = sim_chance(w, 50) ? 2 : 1 + sim_draw(w, 3);
    if (shape.priority < 0 && sim_chance(w, 50))
        g->min = 1;
    sim_send_group(s, group);
    for (int pods = g->min + (sim_chance(w, 50) ? 1 : sim_draw(w, 5)); pods > 0; pods--) {
        (void)sim_submit(s, shape);
        shape.role = g->roles;
    }
}

static void end_job(struct sim *s, int group)
{
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (!p->live || p->group != group)
            continue;
        if (p->node == SIM_NONE)
            sim_remove_pod(s, i);
        else
            sim_finish_pod(s, i, true);
    }
    s->world.groups[group].live = false;
    sim_send_group_gone(s, group);
}

/* Returns whether any pod was terminating. */
static bool end_victims(struct sim *s)
{
    bool any = false;
    for (int i = 0; i < SIM_PODS; i++) {
        if (!s->world.pods[i].live || !s->world.pods[i].deleting)
            continue;
        sim_remove_pod(s, i);
        any = true;
    }
    return any;
}

/* Once its restart hold has ended, a job with a minimum of one has nothing but spare members. */
static void lose_master(struct sim *s, int group)
{
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (p->live && p->group == group && !p->role && p->node != SIM_NONE) {
            s->counts[SIM_COUNT_MASTER_LOST]++;
            sim_remove_pod(s, i);
        }
    }
    sim_wait(s, 0);
    /* A victim that stayed for the whole wait would be overdue, and justify another. */
    while (s->now < s->restart_holds_until_ns && !s->failed) {
        sim_wait(s, MST_MIN(s->restart_holds_until_ns - s->now, GRACE_S * SIM_SECOND));
        (void)end_victims(s);
    }
}

static bool lacks_master(const struct sim_world *w, int group)
{
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        if (p->live && p->group == group && !p->role)
            return false;
    return true;
}

/* The guarantee goes to a teammate of higher priority first, which may reserve it. */
static bool is_outranked(const struct sim_world *w, const struct sim_pod *waiter)
{
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        if (sim_waits(p) && p->extras.queue == waiter->extras.queue &&
            p->priority > waiter->priority)
            return true;
    return false;
}

/* Waits until no pod has been evicted for QUIET_S. A new reservation can cause late evictions. */
static void settle(struct sim *s)
{
    int rounds = 0;
    for (int quiet_s = 0; quiet_s < QUIET_S && !s->failed; quiet_s += GRACE_S) {
        bool suspended = false;
        sim_wait(s, GRACE_S * SIM_SECOND);
        for (int i = 0; i < SIM_PODS; i++)
            suspended |= s->attempts[i].suspended;
        if (end_victims(s)) {
            quiet_s = 0;
            rounds++;
        }
        if (suspended || rounds > SIM_NODES)
            sim_fail(s, "jobs keep evicting each other");
    }
}

static void check_guarantees(struct sim *s)
{
    const struct sim_world *w = &s->world;
    int used[TEAMS_MAX] = { 0 };
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        if (p->live && p->node != SIM_NONE)
            used[p->extras.queue - 1]++;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (!sim_waits(p) || lacks_master(w, p->group) || is_outranked(w, p))
            continue;
        const int team = p->extras.queue - 1;
        int need = 1;
        if (p->group != SIM_NONE)
            need = MST_MAX(1, w->groups[p->group].min - sim_running(w, p->group));
        if ((used[team] + need) * CPU <= w->queues.v[team].guarantee.n[SIM_CPU])
            sim_flaw(s, SIM_FLAW_GUARANTEE, "p%d waits for %d nodes that q%d is guaranteed", i,
                     need, team);
    }
    s->counts[SIM_COUNT_BORDER]++;
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int teams = populate(s), fillers = s->o.seed % 2 ? 60 : 0;
    for (int change = 0, groups = 0; change < CHANGES && !s->failed; change++) {
        const int some = sim_draw(w, SIM_GROUPS);
        if (fillers && w->groups[some].roles)
            lose_master(s, some);
        if (change < teams || (groups < SIM_GROUPS && sim_chance(w, 30)))
            add_job(s, draw_shape(w, groups++, change % teams, fillers));
        else if (w->groups[some].live && sim_chance(w, 30))
            end_job(s, some);
        else
            (void)sim_submit(s, draw_shape(w, SIM_NONE, change % teams, fillers));
        if (sim_chance(w, 10)) {
            sim_wait(s, 0);
            w->restarts = true;
            sim_restart(s);
        }
        settle(s);
        check_guarantees(s);
        sim_holds_refresh(s);
        SIM_CHECKS(s, rest, SIM_EARLY);
    }
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        s->counts[SIM_COUNT_TREE_RECLAIMED] += p->reclaimed && p->role;
}

const struct sim_script sim_border = {
    .name = "border",
    .run = run,
    .configure = configure,
    .features = { &sim_feature_queues, &sim_feature_adapters, &sim_feature_owners,
                  &sim_feature_elastic },
};
