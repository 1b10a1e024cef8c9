/*
 * lines.c - a world with a long line of jobs that differ only in CPU, memory and deadline.
 *
 * A gang has reserved all nodes, and half of each becomes free. Those jobs must be backfilled, one
 * after another and in their order, that fit the half and end in time.
 *
 * In every other seed, two jobs differ instead in one thing that lets only the second start. A line
 * that had both would hide the second.
 */
#include "script.h"

enum { HOLDER = SIM_SCENARIO_GANG, JOBS_MAX = 24 };
enum { CPU = 8000, HALF = 25, WHOLE = 45 }; /* So much memory comes with 4 GPUs, and with 8. */
enum { BLOCKED_S = 3000 };

struct job {
    int first_pod;
    bool fits;
};

static struct sim_pod shape_of(int group, int64_t cpu, int64_t memory, int deadline_s)
{
    struct sim_pod shape = sim_shape(group, cpu, 0);
    shape.memory = memory;
    shape.extras.deadline_s = deadline_s;
    return shape;
}

/* The members of some gangs differ. */
static struct job submit(struct sim *s, int group, int size)
{
    struct sim_world *w = &s->world;
    int deadline_s = 500 + sim_draw(w, 1000) + (sim_chance(w, 40) ? BLOCKED_S : 0);
    if (sim_chance(w, 10))
        deadline_s = 0;
    const int cpu = 1000 * (1 + sim_draw(w, 6));
    struct sim_pod shape = shape_of(group, cpu, HALF + sim_draw(w, 2), deadline_s);
    if (group != SIM_NONE)
        sim_add_plain_group(s, group, size);
    const struct job job = { sim_submit(s, shape),
                             cpu <= CPU / 2 && deadline_s && deadline_s < BLOCKED_S };
    if (sim_chance(w, 30))
        shape.cpu -= 500;
    for (int i = 1; i < size; i++)
        (void)sim_submit(s, shape);
    sim_wait(s, SIM_SECOND);
    return job;
}

static void finish(struct sim *s, int first_pod, int size)
{
    for (int i = 0; i < size; i++)
        sim_finish_pod(s, first_pod + i, true);
    sim_wait(s, 3 * SIM_SECOND);
}

static void run_long_line(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int size = 1 + sim_draw(w, 2);
    const int count = size > 1 ? HOLDER : JOBS_MAX;
    struct job jobs[JOBS_MAX];
    for (int node = 0; node < size; node++)
        sim_add_plain_node(s, node, CPU);
    for (int pod = 0; pod < 2 * size; pod++)
        (void)sim_start_on(s, shape_of(SIM_NONE, CPU / 2, HALF, BLOCKED_S), pod % size);
    sim_add_plain_group(s, HOLDER, size);
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, shape_of(HOLDER, CPU, WHOLE, 0));
    sim_wait(s, 5 * SIM_SECOND);
    for (int i = 0; i < count; i++)
        jobs[i] = submit(s, size > 1 ? i : SIM_NONE, size);
    finish(s, 0, size);
    bool passed = false;
    for (int i = 0; i < count && !s->failed; i++) {
        const bool runs = w->pods[jobs[i].first_pod].node != SIM_NONE;
        if (runs != jobs[i].fits)
            sim_flaw(s, SIM_FLAW_SCRIPT, "job %d of the line %s", i,
                     runs ? "runs, and must not" : "is overlooked");
        s->counts[SIM_COUNT_FOLLOWER] += runs && passed;
        passed |= !runs;
        if (runs)
            finish(s, jobs[i].first_pod, size);
    }
}

/* ---- two unlike jobs ---- */

enum difference { POLICY, PROFILE, GPUS, ZONE, TOLERATION, PORT, MEMBERS, NODE_SIZE, DIFFERENCES };

static struct sim_pod hindered(struct sim_pod shape, enum difference difference)
{
    switch (difference) {
    case POLICY: shape.never = true; break;
    case PROFILE: shape.never = shape.meek = true; break;
    case GPUS: shape.memory = WHOLE; break;
    case ZONE: shape.zone = 1; break;
    case TOLERATION: shape.tolerates = false; break;
    case PORT: shape.port = 80; break;
    case NODE_SIZE: shape.cpu = CPU + 1000; break;
    case MEMBERS:
    case DIFFERENCES: break;
    }
    return shape;
}

static int submit_job(struct sim *s, struct sim_pod shape, int group, int size)
{
    shape.group = group;
    if (group != SIM_NONE)
        sim_add_plain_group(s, group, size);
    const int first = sim_submit(s, shape);
    for (int i = 1; i < size; i++)
        (void)sim_submit(s, shape);
    sim_wait(s, SIM_SECOND);
    return first;
}

/* Half of the first node becomes free. The other node would suit both jobs, and stays full. */
static void run_unlike_jobs(struct sim *s)
{
    struct sim_world *w = &s->world;
    const enum difference difference = (enum difference)sim_draw(w, DIFFERENCES);
    const bool evicts = difference == POLICY || difference == PROFILE;
    const bool gangs = difference == MEMBERS || (!evicts && sim_chance(w, 50));
    sim_add_plain_node(s, 0, CPU);
    sim_add_plain_node(s, 1, 2L * CPU);
    w->nodes[0].tainted = true;
    w->nodes[1].zone = 1;
    sim_send_node(s, 0);
    sim_send_node(s, 1);
    struct sim_pod shape = shape_of(SIM_NONE, CPU / 2, HALF, 0);
    shape.tolerates = true;
    (void)sim_start_on(s, hindered(shape, PORT), 0);
    shape.priority = evicts ? 10 : 0;
    const int ending = sim_start_on(s, shape, 0);
    (void)sim_start_on(s, hindered(shape, GPUS), 1);
    shape.memory = evicts ? WHOLE : HALF;
    (void)submit_job(s, hindered(shape, difference), gangs ? 0 : SIM_NONE,
                     1 + (difference == MEMBERS));
    const struct sim_pod *second = &w->pods[submit_job(s, shape, gangs ? 1 : SIM_NONE, 1)];
    if (second->node != SIM_NONE || second->nominated != SIM_NONE)
        sim_flaw(s, SIM_FLAW_SCRIPT, "a job has found room in a full cluster");
    finish(s, ending, 1);
    if (second->node != 0 && second->nominated != 0)
        sim_flaw(s, SIM_FLAW_SCRIPT, "a job is hidden behind one that has difference %d",
                 difference);
    s->counts[SIM_COUNT_UNLIKE]++;
}

static bool has_long_line(const struct sim *s)
{
    return s->o.seed % 2 == 0;
}

static void configure(struct sim *s, struct mst_buf *args)
{
    s->world.gpus = true;
    s->world.reserve_after_s = has_long_line(s) ? 2 : 300;
    mst_buf_printf(args, "reserveAfter: %ds, ", s->world.reserve_after_s);
}

static void run(struct sim *s)
{
    if (has_long_line(s))
        run_long_line(s);
    else
        run_unlike_jobs(s);
}

const struct sim_script sim_line = {
    .name = "line",
    .run = run,
    .configure = configure,
    .features = { &sim_feature_reservations },
};
