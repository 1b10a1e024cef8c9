/*
 * returns.c - a world in which nodes join or open while gangs and pods wait.
 *
 * Each seed runs twice: the nodes come together, or spread over a minute. The job that starts first
 * in the one run must start in the other. Only a gang that keeps the nodes in vain may delay it.
 *
 * Among teams, a first job that is a standalone pod or whose team runs something can lose its turn,
 * because shares grow with each node. counts.def bounds how often.
 */
#include "script.h"

enum { CPU = 4000, OLD_NODES = 2, TEAMS = 3, GANGS = 3, BROKEN = GANGS, SPREAD_S = 60 };
enum { KEEP_S = 600 };
enum way { JOINS, UNCORDONED, UNTAINTED, GETS_GPUS, WAYS };
enum { NODE_MEMORY = 100, NO_GPUS_MEMORY = 20 };

struct returns {
    int count; /* The nodes after the old ones return. */
    enum way ways[SIM_NODES];
    int size_max;        /* of a gang */
    unsigned busy_teams; /* a bit for each sim_extras.queue that runs on an old node */
    bool broken;
};

static void configure(struct sim *s, struct mst_buf *args)
{
    s->world.grows = s->world.gpus = true;
    s->world.queues.on = sim_chance(&s->world, 50);
    if (s->world.queues.on)
        mst_buf_text(args, "queues: {source: ConfigMap}, ");
}

static struct sim_pod shape_of(int group, int team)
{
    struct sim_pod shape = sim_shape(group, CPU, team);
    shape.memory = NO_GPUS_MEMORY;
    return shape;
}

static void close_node(struct sim *s, int i, enum way way)
{
    struct sim_node *n = &s->world.nodes[i];
    if (way == JOINS)
        return;
    sim_add_plain_node(s, i, CPU);
    n->unschedulable = way == UNCORDONED;
    n->tainted = way == UNTAINTED;
    n->memory = way == GETS_GPUS ? NO_GPUS_MEMORY : NODE_MEMORY;
    sim_changed(s, i, SIM_NONE);
    sim_send_node(s, i);
}

static void open_node(struct sim *s, int i)
{
    struct sim_node *n = &s->world.nodes[i];
    if (!n->live) {
        sim_add_plain_node(s, i, CPU);
        return;
    }
    n->unschedulable = n->tainted = false;
    n->memory = NODE_MEMORY;
    sim_changed(s, i, SIM_NONE);
    sim_send_node(s, i);
}

static void submit_gang(struct sim *s, int group, int size, int team)
{
    sim_add_plain_group(s, group, size);
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, shape_of(group, team));
}

/* The gang runs on the old nodes, and on one or two that it then loses. */
static void start_and_break(struct sim *s, struct returns *x)
{
    struct sim_world *w = &s->world;
    const int end = OLD_NODES + 1 + sim_draw(w, 2);
    for (int i = OLD_NODES; i < end; i++)
        sim_add_plain_node(s, i, CPU);
    submit_gang(s, BROKEN, end, sim_draw(w, TEAMS));
    sim_wait(s, 100 * SIM_SECOND);
    for (int i = 0; i < SIM_PODS; i++) {
        const int node = w->pods[i].node;
        if (!w->pods[i].live || node < OLD_NODES)
            continue;
        sim_remove_pod(s, i);
        sim_remove_node(s, node);
        sim_recreate_pod(s, i);
    }
    x->broken = true;
}

/* Gangs may be too large by one node. Pods may declare a run time that allows backfill. */
static void submit_jobs(struct sim *s, const struct returns *x)
{
    struct sim_world *w = &s->world;
    for (int gangs = 0, pods = 0; gangs < GANGS || pods < x->count;) {
        const int team = sim_draw(w, TEAMS);
        if (gangs < GANGS && sim_chance(w, 70)) {
            submit_gang(s, gangs++, 2 + sim_draw(w, x->size_max - 1), team);
        } else {
            struct sim_pod shape = shape_of(SIM_NONE, team);
            shape.extras.deadline_s = sim_chance(w, 50) ? 7200 : 0;
            gangs += pods++ >= x->count;
            (void)sim_submit(s, shape);
        }
        sim_wait(s, (1 + sim_draw(w, 20)) * SIM_SECOND);
    }
}

static struct returns populate(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct returns x = { .count = 2 + sim_draw(w, SIM_NODES - OLD_NODES - 1) };
    const int way = sim_draw(w, WAYS + 1); /* The last value mixes them. */
    const bool teams = w->queues.on;
    (void)sim_declare_teams(s);
    if (teams)
        SIM_FEATURES(s, list);
    w->queues.on = teams;
    for (int i = 0; i < OLD_NODES; i++)
        sim_add_plain_node(s, i, CPU);
    if (sim_chance(w, 30))
        start_and_break(s, &x);
    for (int i = 0; i < OLD_NODES && !x.broken; i++) {
        struct sim_pod shape = shape_of(SIM_NONE, sim_draw(w, TEAMS));
        shape.extras.deadline_s = sim_chance(w, 50) ? 36000 : 0;
        (void)sim_start_on(s, shape, i);
        x.busy_teams |= 1u << shape.extras.queue;
    }
    int known = OLD_NODES;
    for (int i = OLD_NODES; i < OLD_NODES + x.count; i++) {
        x.ways[i] = (enum way)(way < WAYS ? way : sim_draw(w, WAYS));
        close_node(s, i, x.ways[i]);
        known += x.ways[i] != JOINS;
    }
    /* A gang that is larger than the cluster keeps nothing before a node has joined. */
    x.size_max = MST_MIN(x.count + 1, x.ways[OLD_NODES] == JOINS ? SIM_NODES : known);
    sim_wait(s, SIM_SECOND); /* A new leader can tell only by seconds what came first. */
    submit_jobs(s, &x);
    return x;
}

static bool has_gang_too_large(const struct sim_world *w, const struct returns *x)
{
    bool any = false;
    for (int i = 0; i < GANGS; i++)
        any |= w->groups[i].live && w->groups[i].min > x->count;
    return any;
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    const struct returns x = populate(s);
    sim_wait(s, (sim_chance(w, 30) ? 40 : 1000 + sim_draw(w, 500)) * SIM_SECOND);
    const int failover = sim_chance(w, 25) ? OLD_NODES + sim_draw(w, x.count - 1) : SIM_NONE;
    s->first_bound = 0;
    for (int i = OLD_NODES; i < OLD_NODES + x.count; i++) {
        const int gap_s = 1 + sim_draw(w, SPREAD_S / x.count);
        open_node(s, i);
        if (!s->o.turn_of)
            continue;
        sim_wait(s, gap_s * SIM_SECOND);
        if (i == failover) {
            sim_restart(s);
            sim_wait(s, 0);
        }
    }
    sim_wait(s, 3 * SIM_SECOND);
    if (x.broken && sim_running(w, BROKEN) < w->groups[BROKEN].min)
        sim_flaw(s, SIM_FLAW_HOLD, "the broken gang does not get the nodes");
    s->counts[SIM_COUNT_MENDED] += x.broken && w->queues.on;
    if (!s->o.turn_of || x.broken) /* A broken gang is the first job, whichever is bound first. */
        return;
    if (s->o.steady) /* A steady run draws another world than the one that named the first job. */
        return;
    const struct sim_pod *first = &w->pods[s->o.turn_of - 1];
    if (sim_waits(first) && sim_excuse(s, SIM_EXCUSE_TURN_DELAYED, has_gang_too_large(w, &x)))
        sim_wait(s, KEEP_S * SIM_SECOND);
    if (w->queues.on && (first->group == SIM_NONE || x.busy_teams >> first->extras.queue & 1)) {
        s->counts[SIM_COUNT_TURN_AT_RISK]++;
        (void)sim_excuse(s, SIM_EXCUSE_TURN_LOST, sim_waits(first));
        return;
    }
    if (sim_waits(first))
        sim_flaw(s, SIM_FLAW_HOLD,
                 "p%d starts first if the nodes come together, but waits if they are spread",
                 s->o.turn_of - 1);
    s->counts[SIM_COUNT_TURN_KEPT + w->queues.on] += first->group != SIM_NONE;
}

const struct sim_script sim_returns = {
    .name = "returns",
    .run = run,
    .configure = configure,
    .features = { &sim_feature_queues, &sim_feature_reservations },
};
