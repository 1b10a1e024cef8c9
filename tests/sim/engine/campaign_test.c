/*
 * campaign_test.c - the verdict of a campaign, on seeds with planted faults.
 */
#include <signal.h>
#include <unistd.h>

#include "campaign.h"
#include "script.h"

/* The seeds in between are clean. */
enum { FLAWED = 1, FLAWED_TWICE, DEVIATES = 1000, HIDDEN = 2000, KILLED = 3000, EXITS };

/* The engine is not told that its node has grown, or in the end that it has shrunk. */
static void mislead(struct sim *s)
{
    sim_add_plain_node(s, 0, 1000);
    (void)sim_submit(s, sim_shape(SIM_NONE, 2000, 0));
    sim_wait(s, SIM_SECOND);
    s->world.nodes[0].cpu = 2000;
    SIM_CHECKS(s, rest, SIM_EARLY);
    if (s->o.seed == FLAWED_TWICE)
        sim_flaw(s, SIM_FLAW_REPORT, "planted");
    if (s->o.seed == DEVIATES)
        sim_expect_node(s, 0, 0);
    if (s->o.seed != HIDDEN)
        return;
    s->world.nodes[0].cpu = 500;
    (void)sim_submit(s, sim_shape(SIM_NONE, 1000, 0));
    sim_wait(s, SIM_SECOND);
}

static void run_planted(uint64_t seed, struct sim_outcome *out)
{
    static const struct sim_script script = { SCENARIO(mislead) };
    static struct sim s;
    out->counts[SIM_COUNT_RESTART]++; /* Here, the count is that of the seeds that ran. */
    if (seed == KILLED)
        (void)raise(SIGKILL);
    if (seed == EXITS)
        _exit(1);
    if (seed > FLAWED_TWICE && seed != DEVIATES && seed != HIDDEN)
        return;
    sim_run(&s, &(struct sim_options){ .seed = seed, .script = &script });
    sim_outcome_add(out, &s);
    sim_done(&s);
}

void test_campaign_verdict(struct mst_test *t)
{
    static const struct {
        const char *name;
        struct sim_campaign campaign;
        uint64_t unsafe, flawed;
        bool passes;
        const char *line;
    } cases[] = {
#define SEEDS(first, count) .first_seed = (first), .seeds = (count)
        { "clean", { SEEDS(10, 2) }, 0, 0, true, " 0 seeds with a fault of safety" },
        { "two flaws in one seed, at the bound",
          { SEEDS(FLAWED_TWICE, 200), .tolerant = true, .in_process = true },
          0,
          1,
          true,
          " 1 seeds in which a condition" },
        { "above the bound",
          { SEEDS(FLAWED, 399), .tolerant = true, .in_process = true },
          0,
          2,
          false,
          " 2 seeds in which a job waits although it fits" },
        { "fixed seeds",
          { SEEDS(FLAWED_TWICE, 300), .in_process = true },
          0,
          1,
          false,
          "of at most 0" },
        { "a script deviates", { SEEDS(DEVIATES, 5) }, 0, 1, false, " 1 seeds in which a script" },
        { "an overcommitted node after a flaw",
          { SEEDS(HIDDEN, 1000), .tolerant = true, .in_process = true },
          1,
          1,
          false,
          "of at most 5" },
        { "crashes end no other seed",
          { SEEDS(KILLED, 10), .tolerant = true },
          2,
          0,
          false,
          "(test_engine_sim --seed 3000 --with queues)" },
#undef SEEDS
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        char report[1000] = "";
        struct sim_tally tally;
        struct sim_campaign c = cases[i].campaign;
        c.jobs = 3;
        c.run = run_planted;
        c.flags = " --with queues";
        c.report = fmemopen(report, sizeof(report), "w");
        mst_assert(c.report);
        t_case(t, cases[i].name);
        t_bool(t, sim_campaign_run(&c, &tally), cases[i].passes);
        (void)fclose(c.report);
        t_int(t, tally.counts[SIM_COUNT_RESTART], c.seeds);
        t_int(t, tally.unsafe, cases[i].unsafe);
        t_int(t, tally.flawed, cases[i].flawed);
        t_ok(t, strstr(report, cases[i].line) != NULL);
    }
}
