/*
 * campaign.h - runs a range of seeds, each in a process of its own, and judges the red ones.
 *
 * One fault of safety fails a campaign. Seeds that only have flaws (flaws.def) are counted, and
 * fail it above a bound.
 */
#ifndef MST_SIM_CAMPAIGN_H
#define MST_SIM_CAMPAIGN_H

#include "sim.h"
#include "tap.h"

enum { SIM_JOBS_MAX = 256 };

/* What the worlds of one seed have shown. */
struct sim_outcome {
    uint64_t counts[SIM_COUNTS];
    bool unsafe;
    unsigned flaws; /* a bit each */
};

struct sim_campaign {
    uint64_t first_seed, seeds, jobs;
    bool tolerant;   /* Some seeds may have flaws. */
    bool in_process; /* for a debugger */
    void (*run)(uint64_t seed, struct sim_outcome *out);
    const char *flags; /* A seed repeats only with these options. */
    FILE *report;
};

/* All but `counts` are numbers of seeds. */
struct sim_tally {
    uint64_t counts[SIM_COUNTS];
    uint64_t unsafe, flawed, by_flaw[SIM_FLAWS];
};

/* Adds a finished run. */
void sim_outcome_add(struct sim_outcome *outcome, const struct sim *s);
/* Returns whether the campaign passes. A seed that crashes or does not end is unsafe. */
bool sim_campaign_run(const struct sim_campaign *c, struct sim_tally *out);

/* campaign_test.c */
void test_campaign_verdict(struct mst_test *t);

#endif
