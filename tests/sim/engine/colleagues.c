/*
 * colleagues.c - a world in which one user's endless sweep fills a team's room.
 *
 * A colleague's small job must get the first room, and that user's gang must start within one run
 * time of the sweep, also while the user runs a job and the leader changes. The sweep's backlog is
 * older than both. In some seeds no job has GPUs.
 *
 * In some seeds, a gang has reserved, and its user's later sweep passes it by the head start.
 * A colleague must still get the first room, and the gang must start once its delay is over.
 */
#include "script.h"

enum { SWEEPER = 1, COLLEAGUE = 2, SWEEP_GROUP = 3, BACKLOG = 14 };
enum { CPU = 8000, HALF = 25, WHOLE = 45 }; /* So much memory comes with 4 GPUs, and with 8. */

struct sweep {
    int slots, tick_s; /* So many tasks run, and one of them ends in each tick. */
    struct sim_pod task;
};

static struct sim_pod shape_of(int user, int group, int64_t memory)
{
    struct sim_pod shape = sim_shape(group, memory == WHOLE ? CPU : CPU / 2, 0);
    shape.memory = memory;
    shape.extras.user = user;
    return shape;
}

static void end_oldest_task(struct sim *s)
{
    const struct sim_pod *pods = s->world.pods;
    int oldest = SIM_NONE;
    for (int i = 0; i < SIM_PODS; i++)
        if (pods[i].live && pods[i].extras.user == SWEEPER && pods[i].node != SIM_NONE &&
            (oldest == SIM_NONE || pods[i].started_s < pods[oldest].started_s))
            oldest = i;
    if (oldest != SIM_NONE)
        sim_remove_pod(s, oldest);
}

static void tick(struct sim *s, const struct sweep *x)
{
    const bool fails_over = sim_chance(&s->world, 25);
    const bool ends_under_standby = fails_over && sim_chance(&s->world, 50);
    if (fails_over && !ends_under_standby)
        sim_restart(s);
    sim_wait(s, (x->tick_s - 5) * SIM_SECOND);
    if (ends_under_standby)
        sim_start_standby(s);
    end_oldest_task(s);
    (void)sim_submit(s, x->task);
    if (ends_under_standby)
        sim_take_over(s);
    sim_wait(s, 5 * SIM_SECOND);
}

static struct sweep populate(struct sim *s, int nodes, int backlog)
{
    struct sim_world *w = &s->world;
    struct sweep x = { .slots = 2 * nodes, .tick_s = 400 + sim_draw(w, 900) };
    x.task = shape_of(SWEEPER, sim_chance(w, 40) ? SWEEP_GROUP : SIM_NONE, HALF);
    x.task.extras.deadline_s = (x.slots + 1) * x.tick_s;
    struct sim_queue *team = sim_declare_teams(s);
    const bool limited = sim_chance(w, 40);
    if (limited)
        team->limit.n[SIM_CPU] = nodes * CPU;
    SIM_FEATURES(s, list);
    for (int i = 0; i < (limited ? SIM_NODES : nodes); i++)
        sim_add_plain_node(s, i, CPU);
    sim_add_plain_group(s, SWEEP_GROUP, 0);
    for (int i = 0; i < x.slots + backlog; i++) {
        (void)sim_submit(s, x.task);
        sim_wait(s, (i + 1 < x.slots ? x.tick_s : 1) * SIM_SECOND);
    }
    return x;
}

static void run_old_sweep(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int nodes = 2 + sim_draw(w, 2);
    const struct sweep x = populate(s, nodes, BACKLOG);
    tick(s, &x);
    struct sim_pod notebook = shape_of(COLLEAGUE, SIM_NONE, HALF);
    notebook.extras.deadline_s = 100 * x.tick_s;
    const int small = sim_submit(s, notebook);
    tick(s, &x);
    if (w->pods[small].node == SIM_NONE)
        sim_flaw(s, SIM_FLAW_SCRIPT, "a colleague's small job has not got the first room");
    /* With the small job, the colleague runs as much as the sweep before the gang has its room. */
    const bool keeps_small = sim_chance(w, 60);
    const int size = nodes - keeps_small;
    if (!keeps_small)
        sim_remove_pod(s, small);
    sim_add_plain_group(s, SIM_SCENARIO_GANG, size);
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, shape_of(COLLEAGUE, SIM_SCENARIO_GANG, WHOLE));
    for (int ticks = 0; sim_running(w, SIM_SCENARIO_GANG) < size && !s->failed; ticks++) {
        if (ticks == x.slots)
            sim_flaw(s, SIM_FLAW_SCRIPT,
                     "a colleague's gang waits for longer than a task of the sweep runs");
        tick(s, &x);
    }
    s->counts[SIM_COUNT_COLLEAGUE]++;
}

/* Under smallJobsFirst: 32h, a job is delayed by a 48th of its GPU time. */
static void run_later_sweep(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int nodes = 2, delay_ticks = 6;
    const struct sweep x = populate(s, nodes, 0);
    struct sim_pod member = shape_of(SWEEPER, SIM_SCENARIO_GANG, WHOLE);
    member.extras.deadline_s = delay_ticks * x.tick_s * 48 / (8 * nodes);
    sim_add_plain_group(s, SIM_SCENARIO_GANG, nodes);
    for (int i = 0; i < nodes; i++)
        (void)sim_submit(s, member);
    sim_wait(s, (w->reserve_after_s + 5) * SIM_SECOND);
    for (int i = 0; i < x.slots; i++)
        (void)sim_submit(s, x.task);
    tick(s, &x);
    struct sim_pod quick = shape_of(COLLEAGUE, SIM_NONE, HALF);
    quick.extras.deadline_s = x.task.extras.deadline_s;
    const int small = sim_submit(s, quick);
    tick(s, &x);
    if (w->pods[small].node == SIM_NONE)
        sim_flaw(s, SIM_FLAW_SCRIPT, "a gang has lent its turn to a later sweep of its user");
    sim_remove_pod(s, small);
    /* The tasks that pass the gang wait for one run time, and then run for another. */
    for (int ticks = 0; sim_running(w, SIM_SCENARIO_GANG) < nodes && !s->failed; ticks++) {
        if (ticks == delay_ticks + 2 * x.slots)
            sim_flaw(s, SIM_FLAW_SCRIPT, "a gang still waits behind a later sweep of its user");
        tick(s, &x);
    }
    s->counts[SIM_COUNT_MIXED_WORK]++;
}

static bool has_later_sweep(const struct sim *s)
{
    return s->o.seed % 3 == 0;
}

static void configure(struct sim *s, struct mst_buf *args)
{
    s->world.gpus = s->o.seed % 3 != 1;
    if (has_later_sweep(s))
        mst_buf_text(args, "smallJobsFirst: 32h, ");
}

static void run(struct sim *s)
{
    if (has_later_sweep(s))
        run_later_sweep(s);
    else
        run_old_sweep(s);
}

const struct sim_script sim_colleagues = {
    .name = "colleagues",
    .run = run,
    .configure = configure,
    .args = "queues: {}, ",
    .features = { &sim_feature_queues, &sim_feature_reservations, &sim_feature_order },
};
