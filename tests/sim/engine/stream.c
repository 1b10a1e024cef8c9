/*
 * stream.c - a world in which small pods never stop coming, and a large job must start in time.
 *
 * The other worlds drain at the end, so no job can starve in them. Here the small pods end one at
 * a time, and another is always waiting. Reservations have their default settings.
 */
#include "queues.h"

enum { SMALL_CPU = 1000, PER_NODE = 4, BACKLOG = 2, SLACK_S = 60 };
enum { SMALL_GROUP = 3, LARGE_GROUP = 5, PARENT_QUEUE = 3 };
enum { LARGE_MEMORY = 25 }; /* With smallJobsFirst, this gives the large pods GPUs, and a delay. */
enum job_kind { STANDALONE, PLAIN_JOB, GANG, JOB_KINDS };

struct stream {
    enum job_kind kind;
    int slots, tick_s; /* So many small pods run, and one of them ends in each tick. */
    int large_count;
    int small_group;
    bool limited; /* A limit is scarce, and nodes are not. */
    bool rivals;  /* The small pods belong to another team, and were all queued before the job. */
};

void sim_add_plain_pod(struct sim *s, int group, int64_t cpu, int queue)
{
    struct sim_world *w = &s->world;
    int i = 0;
    while (w->pods[i].live)
        i++;
    mst_assert(i < SIM_PODS - 1);
    w->pods[i] = (struct sim_pod){ .group = group,
                                   .cpu = cpu,
                                   .memory = w->delay_max_s && cpu > SMALL_CPU ? LARGE_MEMORY : 5,
                                   .zone = SIM_NONE,
                                   .extras.queue = w->queues.on ? queue + 1 : 0 };
    sim_recreate_pod(s, i);
}

void sim_add_plain_group(struct sim *s, int i, int min)
{
    struct sim_world *w = &s->world;
    w->groups[i] = (struct sim_group){
        .live = true, .uid = ++w->uids, .gang = min > 0, .min = MST_MAX(min, 1), .zone = SIM_NONE
    };
    sim_send_group(s, i);
}

/* Two teams share a parent. The limit is on the lowest queue that both kinds of pods use. */
static void declare_queues(struct sim_world *w, const struct stream *x)
{
    for (int i = 0; i < SIM_CLUSTER; i++) {
        struct sim_queue *q = &w->queues.declared[i];
        *q = (struct sim_queue){ .live = true,
                                 .implicit = i == SIM_DEFAULT_QUEUE,
                                 .parent = i < PARENT_QUEUE ? PARENT_QUEUE : SIM_CLUSTER,
                                 .weight = 1,
                                 .min_runtime_s = SIM_NONE,
                                 .access = SIM_ANYONE };
        for (int r = 0; r < SIM_COUNTERS; r++)
            q->limit.n[r] = SIM_UNLIMITED;
    }
    if (x->limited)
        w->queues.declared[x->rivals ? PARENT_QUEUE : 0].limit.n[SIM_CPU] = x->slots * SMALL_CPU;
}

static struct stream populate(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int nodes = 1 + sim_draw(w, 2);
    struct stream x = { .kind = sim_draw(w, JOB_KINDS), .slots = nodes * PER_NODE };
    x.tick_s = 150 + sim_draw(w, 250);
    x.small_group = sim_chance(w, 30) ? SMALL_GROUP : SIM_NONE;
    x.limited = w->queues.on && sim_chance(w, 60);
    /* With reclaim: Share, the other team has a right to a part of what the job needs. */
    x.rivals = w->queues.on && w->queues.reclaim != SIM_RECLAIM_SHARE && sim_chance(w, 40);
    /* With one large pod a team has its share, and no right to reserve against another. */
    x.large_count = x.kind == STANDALONE || (x.kind == PLAIN_JOB && x.rivals) ? 1 : nodes;
    for (int i = 0; i < nodes + (x.limited ? sim_draw(w, SIM_NODES - 1) : 0); i++) {
        w->nodes[i] = (struct sim_node){
            .live = true, .cpu = PER_NODE * SMALL_CPU, .memory = 100, .pods = 20
        };
        sim_send_node(s, i);
    }
    declare_queues(w, &x);
    SIM_FEATURES(s, list);
    sim_add_plain_group(s, SMALL_GROUP, 0);
    sim_add_plain_group(s, LARGE_GROUP, x.kind == GANG ? x.large_count : 0);
    return x;
}

static int count_waiting(const struct sim_world *w, int64_t cpu)
{
    int n = 0;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        n += sim_waits(p) && p->cpu == cpu;
    return n;
}

/* Small pods end on time. One more is created, unless the backlog is full. */
static void tick(struct sim *s, const struct stream *x)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (p->live && p->cpu == SMALL_CPU && p->node != SIM_NONE &&
            s->now / SIM_SECOND + SLACK_S >= p->started_s + x->slots * x->tick_s)
            sim_remove_pod(s, i);
    }
    if (count_waiting(w, SMALL_CPU) <= BACKLOG)
        sim_add_plain_pod(s, x->small_group, SMALL_CPU, 0);
    sim_wait(s, x->tick_s * SIM_SECOND);
}

void sim_run_stream(struct sim *s)
{
    static const char *const kinds[] = { "standalone pod", "plain Job", "gang" };
    struct sim_world *w = &s->world;
    s->calm = true;
    const struct stream x = populate(s);
    for (int i = 0; i < x.slots; i++)
        tick(s, &x);
    for (int i = 0; i < (x.rivals ? SIM_PODS * 2 / 3 : BACKLOG); i++)
        sim_add_plain_pod(s, x.small_group, SMALL_CPU, 0);
    tick(s, &x);
    for (int i = 0; i < x.large_count; i++)
        sim_add_plain_pod(s, x.kind == STANDALONE ? SIM_NONE : LARGE_GROUP, PER_NODE * SMALL_CPU,
                          x.rivals);
    /* The backlog starts, and all pods end. A plain Job repeats that for each pod. */
    const int rounds = x.kind == PLAIN_JOB ? x.large_count : 1;
    const int gpus = (int)sim_gpus(w, LARGE_MEMORY) * (x.kind == GANG ? x.large_count : 1);
    const int bound_s = w->reserve_after_s + w->delay_max_s * gpus / 64 +
                        rounds * (BACKLOG + 2 + x.slots) * x.tick_s;
    for (int waited_s = 0; count_waiting(w, PER_NODE * SMALL_CPU) && !s->failed;
         waited_s += x.tick_s) {
        if (waited_s > bound_s)
            sim_flaw(s, SIM_FLAW_SCRIPT, "a %s starves %s: it waits for more than %d s",
                     kinds[x.kind], x.limited ? "under a limit" : "for nodes", bound_s);
        tick(s, &x);
    }
    s->counts[SIM_COUNT_STREAM_POD + 2 * x.kind + x.limited]++;
}
