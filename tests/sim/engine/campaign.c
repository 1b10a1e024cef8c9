/*
 * campaign.c - see campaign.h.
 */
#include "campaign.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    FLAWED_PER_MILLE = 5, /* Never raise this bound; fix the most frequent flaw instead. */
    SEED_CPU_MAX_S = 600,
};

/* Workers lie in shared memory, where the child writes `outcome`. */
struct worker {
    pid_t child; /* 0: none */
    uint64_t seed;
    struct sim_outcome outcome;
};

void sim_outcome_add(struct sim_outcome *outcome, const struct sim *s)
{
    outcome->unsafe |= s->unsafe;
    outcome->flaws |= s->flaws;
    for (int i = 0; i < SIM_COUNTS; i++)
        outcome->counts[i] += s->counts[i];
}

static void count_seed(struct sim_tally *tally, const struct sim_outcome *outcome)
{
    tally->unsafe += outcome->unsafe;
    tally->flawed += outcome->flaws != 0;
    for (int i = 0; i < SIM_FLAWS; i++)
        tally->by_flaw[i] += outcome->flaws >> i & 1;
    for (int i = 0; i < SIM_COUNTS; i++)
        tally->counts[i] += outcome->counts[i];
}

static void start_seed(const struct sim_campaign *c, struct worker *worker, uint64_t seed)
{
    *worker = (struct worker){ .seed = seed };
    (void)fflush(NULL); /* The child would write the buffers again. */
    const pid_t child = fork();
    mst_assert(child >= 0);
    if (child == 0) {
        (void)setitimer(ITIMER_PROF, &(struct itimerval){ .it_value.tv_sec = SEED_CPU_MAX_S },
                        NULL);
        c->run(seed, &worker->outcome);
        exit(0); /* With _exit, leaks and coverage would go unreported. */
    }
    worker->child = child;
}

/* Waits for any seed to end, and returns its worker. */
static struct worker *finish_seed(const struct sim_campaign *c, struct worker *workers,
                                  struct sim_tally *tally)
{
    int status;
    const pid_t child = wait(&status);
    struct worker *worker = workers;
    while (worker < workers + c->jobs && worker->child != child)
        worker++;
    mst_assert(worker < workers + c->jobs);
    worker->child = 0;
    if (status) {
        const unsigned long long seed = worker->seed;
        const char *cause = WIFSIGNALED(status) ? strsignal(WTERMSIG(status)) : "Error at exit";
        (void)fprintf(c->report, "# seed %llu: UNSAFE: %s (test_engine_sim --seed %llu%s)\n", seed,
                      cause, seed, c->flags);
        worker->outcome.unsafe = true;
    }
    count_seed(tally, &worker->outcome);
    return worker;
}

static void run_in_children(const struct sim_campaign *c, struct sim_tally *tally)
{
    const size_t size = c->jobs * sizeof(struct worker);
    struct worker *workers =
        mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    mst_assert(workers != MAP_FAILED);
    for (uint64_t i = 0; i < c->seeds; i++) {
        struct worker *idle = i < c->jobs ? &workers[i] : finish_seed(c, workers, tally);
        start_seed(c, idle, c->first_seed + i);
    }
    for (uint64_t i = 0; i < MST_MIN(c->jobs, c->seeds); i++)
        (void)finish_seed(c, workers, tally);
    munmap(workers, size);
}

static void run_in_process(const struct sim_campaign *c, struct sim_tally *tally)
{
    for (uint64_t i = 0; i < c->seeds; i++) {
        struct sim_outcome outcome = { 0 };
        c->run(c->first_seed + i, &outcome);
        count_seed(tally, &outcome);
    }
}

static bool judge(const struct sim_campaign *c, const struct sim_tally *tally)
{
    static const char *const rules[] = {
#define SIM_FLAW(id, description) description,
#include "flaws.def"
#undef SIM_FLAW
    };
    const unsigned long long bound = c->tolerant ? c->seeds * FLAWED_PER_MILLE / 1000 : 0;
    (void)fprintf(c->report, "# %9llu seeds with a fault of safety\n",
                  (unsigned long long)tally->unsafe);
    (void)fprintf(c->report, "# %9llu seeds with flaws, of at most %llu\n",
                  (unsigned long long)tally->flawed, bound);
    for (int i = 0; i < SIM_FLAWS; i++)
        if (tally->by_flaw[i])
            (void)fprintf(c->report, "# %9llu seeds in which %s\n",
                          (unsigned long long)tally->by_flaw[i], rules[i]);
    return !tally->unsafe && tally->flawed <= bound;
}

bool sim_campaign_run(const struct sim_campaign *c, struct sim_tally *out)
{
    mst_assert(c->jobs > 0 && c->jobs <= SIM_JOBS_MAX);
    *out = (struct sim_tally){ 0 };
    if (c->in_process)
        run_in_process(c, out);
    else
        run_in_children(c, out);
    return judge(c, out);
}
