/*
 * repairs.c - three worlds in which a job has lost a pod that it needs. The leader may change at
 * any step.
 *
 * A lost head: its replacement starts as soon as it fits, and no worker starts without it. A lost
 * rank 0: it takes the node of one spare rank. A broken gang: it passes the reservation that awaits
 * its end, without a spare member, and not with a higher minimum.
 */
#include "members.h"
#include "script.h"

enum { CPU = 4000, HEAD_CPU = 500, BROKEN_AFTER_S = 30, RESERVE_AFTER_S = 300 };
enum { RANKED = 1, RIVAL = 2, SHORT_S = 2 * 3600, LONG_S = 11 * 3600 };

static void perhaps_fail_over(struct sim *s)
{
    sim_wait(s, 0);
    if (!sim_chance(&s->world, 30))
        return;
    s->world.restarts = true;
    sim_restart(s);
}

static void add_elastic_job(struct sim *s, int kind, int min)
{
    s->world.groups[RANKED] = (struct sim_group){ .form = SIM_OWNER,
                                                  .owner_kind = kind,
                                                  .elastic = true,
                                                  .roles = true,
                                                  .live = true,
                                                  .gang = true,
                                                  .uid = ++s->world.uids,
                                                  .zone = SIM_NONE,
                                                  .min = min };
    sim_send_group(s, RANKED);
}

static struct sim_pod member(int role, int64_t cpu)
{
    struct sim_pod shape = sim_shape(RANKED, cpu, 0);
    shape.role = role;
    return shape;
}

/* Each pod of the node is replaced. Returns the replacement of the one with role 0, if any. */
static int lose_node(struct sim *s, int node)
{
    int first = SIM_NONE;
    sim_remove_node(s, node);
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod lost = s->world.pods[i];
        if (!lost.live || lost.node != node)
            continue;
        sim_remove_pod(s, i);
        const int next = sim_submit(s, member(lost.role, lost.cpu));
        first = lost.role ? first : next;
    }
    return first;
}

static void lost_head(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int workers = 1 + sim_draw(w, 3), small_node = workers;
    sim_add_plain_node(s, 0, CPU + HEAD_CPU);
    for (int node = 1; node < workers; node++)
        sim_add_plain_node(s, node, CPU);
    add_elastic_job(s, SIM_RAY_CLUSTER, 1 + workers);
    for (int i = 0; i <= workers; i++)
        (void)sim_submit(s, i ? member(1, CPU) : member(0, HEAD_CPU));
    sim_wait(s, 5 * SIM_SECOND);
    w->groups[RANKED].provisioned = true;
    w->groups[RANKED].of_ray_job = sim_chance(w, 60);
    sim_send_group(s, RANKED);
    sim_wait(s, 600 * SIM_SECOND);

    const int head = lose_node(s, 0);
    perhaps_fail_over(s);
    sim_wait(s, sim_draw(w, 200) * SIM_SECOND);
    sim_add_plain_node(s, small_node, HEAD_CPU);
    perhaps_fail_over(s);
    sim_wait(s, 10 * SIM_SECOND);
    if (w->groups[RANKED].of_ray_job || workers > 1)
        sim_expect_node(s, head, small_node);
    else if (w->pods[head].node != SIM_NONE)
        sim_flaw(s, SIM_FLAW_SCRIPT, "a head starts alone, although no job and no worker needs it");
    sim_add_plain_node(s, 0, CPU);
    sim_wait(s, 20 * SIM_SECOND);
    if (sim_running(w, RANKED) != 1 + workers)
        sim_flaw(s, SIM_FLAW_SCRIPT, "a worker does not follow its head");
}

static void lost_rank_zero(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int min = 1 + sim_draw(w, 3), size = min + 1 + sim_draw(w, 3);
    s->grace_s = sim_draw(w, 40);
    for (int node = 0; node < size; node++)
        sim_add_plain_node(s, node, CPU);
    add_elastic_job(s, SIM_PYTORCH_JOB, min);
    const int first = sim_submit(s, member(0, CPU));
    for (int i = 1; i < size; i++)
        (void)sim_submit(s, member(1, CPU));
    sim_wait(s, 600 * SIM_SECOND);
    (void)sim_submit(s, sim_shape(SIM_NONE, CPU, 0));

    const int zero = lose_node(s, w->pods[first].node);
    for (int turn = 0; turn < 4; turn++) { /* A new leader may wait for Broken anew. */
        sim_pass(s, BROKEN_AFTER_S + 2);
        if (turn < 2)
            perhaps_fail_over(s);
    }
    if (w->pods[zero].node == SIM_NONE || sim_running(w, RANKED) != size - 1)
        sim_flaw(s, SIM_FLAW_SCRIPT, "%d of %d ranks run after the loss of rank 0",
                 sim_running(w, RANKED), size);
}

static void submit_members(struct sim *s, int group, int count, int deadline_s)
{
    struct sim_pod shape = sim_shape(group, CPU, group == RIVAL);
    shape.extras.deadline_s = deadline_s;
    for (int i = 0; i < count; i++)
        (void)sim_submit(s, shape);
}

static void broken_gang(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int gang = SIM_SCENARIO_GANG, size = 2 + sim_draw(w, 3), extra = sim_draw(w, 2);
    const bool grows = extra && sim_chance(w, 50);
    int others[2];
    for (int node = 0; node < size + 2; node++)
        sim_add_plain_node(s, node, CPU);
    for (int i = 0; i < 2; i++) {
        struct sim_pod shape = sim_shape(SIM_NONE, CPU, 1);
        shape.extras.deadline_s = SHORT_S;
        others[i] = sim_start_on(s, shape, size + i);
    }
    sim_add_plain_group(s, gang, size);
    submit_members(s, gang, size, LONG_S);
    sim_wait(s, 5 * SIM_SECOND);
    sim_add_plain_group(s, RIVAL, size + 1);
    submit_members(s, RIVAL, size + 1, SHORT_S);
    sim_wait(s, 2 * RESERVE_AFTER_S * SIM_SECOND);

    sim_remove_node(s, 0);
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].live && w->pods[i].node == 0)
            sim_remove_pod(s, i);
    w->groups[gang].min += grows;
    w->groups[gang].edits += grows;
    sim_send_group(s, gang);
    submit_members(s, gang, 1 + extra, LONG_S);
    sim_wait(s, 4 * RESERVE_AFTER_S * SIM_SECOND); /* until its restart hold has ended */
    perhaps_fail_over(s);
    sim_wait(s, 2 * BROKEN_AFTER_S * SIM_SECOND);
    for (int i = 0; i < 2; i++)
        sim_finish_pod(s, others[i], true);
    perhaps_fail_over(s);
    sim_wait(s, 2 * BROKEN_AFTER_S * SIM_SECOND);
    if (sim_running(w, gang) != size - grows)
        sim_flaw(s, SIM_FLAW_SCRIPT, "%d members of a gang of %d run beside a reservation",
                 sim_running(w, gang), size + grows);
    s->counts[SIM_COUNT_REPAIRED] += !grows;
}

static void configure(struct sim *s, struct mst_buf *args)
{
    (void)s;
    mst_buf_text(args, "queues: {reclaim: Never}, ");
}

static void run(struct sim *s)
{
    static void (*const worlds[])(struct sim *) = { lost_head, lost_rank_zero, broken_gang };
    (void)sim_declare_teams(s);
    SIM_FEATURES(s, list);
    worlds[sim_draw(&s->world, MST_COUNT(worlds))](s);
}

const struct sim_script sim_repair = {
    .name = "repair",
    .run = run,
    .configure = configure,
    .features = { &sim_feature_queues, &sim_feature_owners, &sim_feature_elastic,
                  &sim_feature_reservations },
};
