/*
 * upgrades.c - a world in which all nodes of a full cluster are upgraded in turn, while jobs wait.
 *
 * Each gang must be whole within two minutes of having its replacement pods and its last node. No
 * job ever ends, so a gang that loses one node to the queue fails. A drain may evict the leader
 * too.
 */
#include "script.h"

enum {
    CPU = 4000,
    EIGHT_GPUS = 45,
    TWO_CARDS = 3,
    JOB = 1,
    GANGS = 2,
    TEAMS = 3,
    OLD = 1,
    NEW = 2
};
enum { WHOLE_WITHIN_S = 120, TICK_S = 10 };
enum { EVICTS_AFTER_S = 720 }; /* A gang that lacks its node so long may evict the other gang. */
enum way { RETURNS, REPLACED, SURGES, WAYS };

struct upgrade {
    enum way way;
    int nodes, gangs, members; /* The members are the first pods. */
    bool peers_fail;
    int backoff_s;
    int missing_s[SIM_PODS]; /* for how long each member has had no pod */
    int late_s[GANGS];       /* for how long each gang could have been whole */
};

static void configure(struct sim *s, struct mst_buf *args)
{
    s->world.grows = true;
    s->world.gpus = sim_chance(&s->world, 70);
    s->world.queues.on = sim_chance(&s->world, 40);
    if (s->world.queues.on)
        mst_buf_text(args, "queues: {source: ConfigMap}, ");
}

static void submit(struct sim *s, int group, int count)
{
    struct sim_pod shape = sim_shape(group, CPU, sim_draw(&s->world, TEAMS));
    if (s->world.gpus)
        shape.memory = EIGHT_GPUS;
    else
        shape.extras.device = SIM_TWO_CARDS;
    for (int i = 0; i < count; i++)
        (void)sim_submit(s, shape);
}

static void add_node(struct sim *s, int i, int kubelet)
{
    struct sim_world *w = &s->world;
    w->newest_node_s = s->now / SIM_SECOND;
    w->nodes[i] = (struct sim_node){ .live = true,
                                     .cpu = CPU,
                                     .memory = 100,
                                     .pods = 20,
                                     .created_s = w->newest_node_s,
                                     .kubelet = kubelet };
    sim_changed(s, i, SIM_NONE);
    sim_send_node(s, i);
}

static void populate(struct sim *s, struct upgrade *x)
{
    struct sim_world *w = &s->world;
    const bool teams = w->queues.on;
    for (int i = 0; i < SIM_NODES; i++)
        w->pools[i] = w->gpus ? 0 : TWO_CARDS;
    for (int i = 0; i < x->nodes; i++)
        add_node(s, i, OLD);
    (void)sim_declare_teams(s);
    SIM_FEATURES(s, list);
    w->queues.on = teams;
    for (; x->gangs < GANGS && x->members + 2 <= x->nodes; x->gangs++) {
        const int size = 2 + sim_draw(w, MST_MIN(x->nodes - x->members - 1, 4));
        if (sim_chance(w, 50)) {
            w->groups[x->gangs] = (struct sim_group){ .form = SIM_OWNER,
                                                      .owner_kind = JOB,
                                                      .live = true,
                                                      .gang = true,
                                                      .min = size,
                                                      .zone = SIM_NONE };
            sim_send_group(s, x->gangs);
        } else {
            sim_add_plain_group(s, x->gangs, size);
        }
        submit(s, x->gangs, size);
        x->members += size;
    }
    sim_wait(s, TICK_S * SIM_SECOND);
    submit(s, SIM_NONE, x->nodes + 1);
    sim_add_plain_group(s, GANGS, 2);
    submit(s, GANGS, 2);
    sim_wait(s, (TICK_S + sim_draw(w, 1200)) * SIM_SECOND);
}

static void check_gangs(struct sim *s, struct upgrade *x)
{
    const struct sim_world *w = &s->world;
    int open = 0, pods[GANGS] = { 0 };
    for (int i = 0; i < SIM_NODES; i++)
        open += w->nodes[i].live && !w->nodes[i].unschedulable;
    for (int i = 0; i < x->members; i++)
        pods[w->pods[i].group] += w->pods[i].live && !w->pods[i].deleting;
    for (int g = 0; g < x->gangs; g++) {
        const int size = w->groups[g].min;
        const bool late = open >= x->nodes && pods[g] == size && sim_running(w, g) < size;
        x->late_s[g] = late ? x->late_s[g] + TICK_S : 0;
        if (x->late_s[g] >= WHOLE_WITHIN_S)
            sim_flaw(s, SIM_FLAW_SCRIPT,
                     "g%d has its pods and nodes, but is not whole in upgrade %d", g, x->way);
    }
}

/* Kubelets and controllers act once in a tick. */
static void pass(struct sim *s, struct upgrade *x, int seconds)
{
    struct sim_world *w = &s->world;
    for (; seconds > 0 && !s->failed; seconds -= TICK_S) {
        sim_wait(s, TICK_S * SIM_SECOND);
        check_gangs(s, x);
        for (int i = 0; i < SIM_PODS; i++)
            if (w->pods[i].live && w->pods[i].deleting)
                sim_remove_pod(s, i);
        for (int i = 0; i < x->members; i++) {
            x->missing_s[i] = w->pods[i].live ? 0 : x->missing_s[i] + TICK_S;
            if (x->missing_s[i] > x->backoff_s)
                sim_recreate_pod(s, i);
        }
    }
}

static bool all_are_whole(const struct sim *s, const struct upgrade *x)
{
    int running = 0;
    for (int g = 0; g < x->gangs; g++)
        running += sim_running(&s->world, g);
    return running == x->members;
}

static void drain(struct sim *s, struct upgrade *x, int node)
{
    struct sim_world *w = &s->world;
    /* A hold that is restored without a running member cannot move. */
    const bool with_leader = sim_chance(w, 20) && all_are_whole(s, x);
    const bool has_standby = x->peers_fail || sim_chance(w, 50);
    if (with_leader && has_standby)
        sim_start_standby(s);
    w->nodes[node].unschedulable = true;
    sim_changed(s, node, SIM_NONE);
    sim_send_node(s, node);
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        if (!p->live || p->node != node)
            continue;
        p->drained = true;
        p->disrupted_s = s->now / SIM_SECOND;
        sim_note_advance(s, p);
        sim_terminate(s, i);
        if (x->peers_fail && p->group != SIM_NONE)
            sim_fail_peers(s, p->group);
    }
    if (with_leader && has_standby)
        sim_take_over(s);
    else if (with_leader)
        sim_restart(s);
    s->counts[SIM_COUNT_LEADER_DRAINED] += with_leader;
    pass(s, x, TICK_S);
}

static void upgrade_node(struct sim *s, struct upgrade *x, int node)
{
    struct sim_world *w = &s->world;
    int successor = 0;
    while (w->nodes[successor].live)
        successor++;
    if (x->way == SURGES) {
        add_node(s, successor, NEW);
        pass(s, x, sim_draw(w, 540));
    }
    drain(s, x, node);
    if (x->way != RETURNS)
        sim_remove_node(s, node);
    if (x->way == SURGES)
        return;
    const int away_s = sim_draw(w, EVICTS_AFTER_S - 2 * TICK_S); /* The drain has taken a tick. */
    pass(s, x, away_s);
    if (x->way == REPLACED) {
        add_node(s, successor, NEW);
        return;
    }
    w->nodes[node].unschedulable = false;
    w->nodes[node].kubelet = NEW;
    sim_changed(s, node, SIM_NONE);
    sim_send_node(s, node);
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct upgrade x = { .way = (enum way)sim_draw(w, WAYS) };
    x.nodes = 3 + sim_draw(w, SIM_NODES - 3);
    x.peers_fail = sim_chance(w, 50);
    x.backoff_s = sim_draw(w, 90);
    populate(s, &x);
    const int first = sim_draw(w, x.nodes);
    for (int i = 0; i < x.nodes && !s->failed; i++) {
        upgrade_node(s, &x, (first + i) % x.nodes);
        pass(s, &x, sim_chance(w, 30) ? 0 : sim_draw(w, 300));
    }
    pass(s, &x, x.backoff_s + WHOLE_WITHIN_S + 2 * TICK_S);
    if (!all_are_whole(s, &x))
        sim_flaw(s, SIM_FLAW_SCRIPT, "a gang does not come through upgrade %d", x.way);
    s->counts[SIM_COUNT_UPGRADE_IN_PLACE + x.way]++;
}

const struct sim_script sim_upgrade = {
    .name = "upgrade",
    .run = run,
    .configure = configure,
    .features = { &sim_feature_queues, &sim_feature_devices, &sim_feature_owners },
};
