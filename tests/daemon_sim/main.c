/*
 * main.c - runs seeds of the daemon's simulation (sim.h) and prints what they have covered.
 *
 *   test_daemon_sim [--seeds N] [--from FIRST] [--jobs PROCESSES]
 *   test_daemon_sim --seed N        prints the trace of one seed
 */
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "check.h"
#include "daemon/blocks.h"
#include "faults.h"
#include "instances.h"
#include "loop.h"
#include "mishaps.h"
#include "queues.h"
#include "refusals.h"
#include "server.h"
#include "workload.h"

#define SETTLE_NS (120 * SECOND) /* more than all backoffs, less than the five-minute flush */
#define DRAIN_NS (3600 * SECOND) /* enough to run all jobs one after another */

enum {
    SEEDS_DEFAULT = 50,
    REPEAT_EVERY = 19, /* these seeds run twice; a prime, so that they meet every other choice */
    QUEUES_EVERY = 3,  /* these have team queues */
    JOB_LOG_EVERY = 2, /* these write the log of decisions */
    REFUSALS_IN_5 = 2, /* so many of five seeds have a lasting refusal */
    JOBS_IN_7 = 4,     /* so many of seven have Jobs */
    MEEK_IN_11 = 3,    /* so many of eleven of those have an instance that evicts nothing */
    LONG_RUN = 500,    /* so many seeds must have seen everything that is counted */
    RECOVERY_ROUNDS_MAX = 5,
    PROCESSES_MAX = 256,
};

struct options {
    uint64_t seeds, from, jobs;
    bool verbose;
};

/* Of one process, in shared memory. */
struct tally {
    uint64_t seed; /* the one that is running */
    uint64_t failures;
    uint64_t counts[COUNTS];
};

/* ---- one seed ---- */

static void run_phases(void)
{
    const int64_t faulty_ns = sim_between(30, 100) * SECOND * (sim.has_jobs ? 2 : 1);
    workload_init(faulty_ns);
    queues_init(faulty_ns);
    refusals_init(faulty_ns);
    if (sim.has_jobs) { /* These draw last, so that a seed's other choices do not depend on them. */
        workload_add_jobs(faulty_ns);
        mishaps_init(faulty_ns);
    }
    loop_run(faulty_ns);
    sim_trace("faults stop, and no job ends");
    sim.faulty = false;
    workload.frozen = true;
    loop_run(sim.now_ns + SETTLE_NS);
    if (sim.has_refusal) {
        refusals_finish();
        /* A preemptor whose bindings have failed is suspended for minutes, and evicts later. */
        uint64_t evictions;
        int rounds = 0;
        do {
            evictions = sim.counts[COUNT_EVICTION];
            loop_run(sim.now_ns + SETTLE_NS);
        } while (sim.counts[COUNT_EVICTION] != evictions && ++rounds < RECOVERY_ROUNDS_MAX);
        refusals_check_recovery();
    }
    check_settled();
    sim_trace("jobs end again");
    workload.frozen = false;
    const int64_t end_ns = sim.now_ns + DRAIN_NS;
    while (check_unfinished_job() && sim.now_ns < end_ns && !sim.failure[0])
        loop_run(sim.now_ns + SECOND);
    if (check_unfinished_job())
        sim_fail("job-%u never runs", check_unfinished_job()->number);
    check_successes();
}

static void run_seed(uint64_t seed, bool verbose)
{
    sim = (struct sim){ .faulty = true,
                        .has_queues = seed % QUEUES_EVERY == 0,
                        .has_refusal = seed % 5 < REFUSALS_IN_5,
                        .has_jobs = seed % 7 < JOBS_IN_7,
                        .has_meek_instance = seed % 7 < JOBS_IN_7 && seed % 11 < MEEK_IN_11,
                        .logs_jobs = seed % JOB_LOG_EVERY == 0,
                        .verbose = verbose };
    mst_rng_init(&sim.rng, seed);
    loop_init(instance_exited);
    network_init();
    server_init();
    check_lease_init();
    check_tracking_init();
    instances_init();
    faults_init();
    run_phases();
    instances_done();
    server_done();
    store_done();
    network_done();
    loop_done();
    mst_arena_done(&sim.arena);
}

/* ---- many ---- */

static void run_share(const struct options *o, uint64_t share, struct tally *tally)
{
    for (uint64_t seed = o->from + share; seed < o->from + o->seeds; seed += o->jobs) {
        tally->seed = seed;
        run_seed(seed, o->verbose);
        for (sim_count i = 0; i < COUNTS; i++)
            tally->counts[i] += sim.counts[i];
        const uint64_t hash = sim.hash;
        if (o->verbose)
            printf("trace hash %016" PRIx64 "\n", hash);
        if (!sim.failure[0] && (o->verbose || seed % REPEAT_EVERY == 1)) {
            run_seed(seed, false);
            if (sim.hash != hash)
                sim_fail("a second run of the seed has another trace");
        }
        if (sim.failure[0]) {
            printf("# seed %" PRIu64 " %s\n", seed, sim.failure);
            tally->failures++;
        }
    }
}

/* Returns the sum. A process that crashes, or that a sanitizer fails, counts as one failure. */
static struct tally run_processes(const struct options *o)
{
    const size_t bytes = o->jobs * sizeof(struct tally);
    struct tally *tallies =
        mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    struct tally sum = { 0 };
    pid_t children[PROCESSES_MAX];
    mst_assert(tallies != MAP_FAILED);
    for (uint64_t i = 0; i < o->jobs; i++) {
        children[i] = fork();
        mst_assert(children[i] >= 0);
        if (!children[i]) {
            run_share(o, i, &tallies[i]);
            exit(EXIT_SUCCESS);
        }
    }
    for (uint64_t i = 0; i < o->jobs; i++) {
        int status = 0;
        if (waitpid(children[i], &status, 0) < 0 || status) {
            printf("# seed %" PRIu64 ": the process ended with status %d\n", tallies[i].seed,
                   status);
            sum.failures++;
        }
        sum.failures += tallies[i].failures;
        for (sim_count k = 0; k < COUNTS; k++)
            sum.counts[k] += tallies[i].counts[k];
    }
    munmap(tallies, bytes);
    return sum;
}

static bool read_options(int argc, char **argv, struct options *o)
{
    for (int i = 1; i + 1 < argc; i += 2) {
        char *end;
        const uint64_t value = strtoull(argv[i + 1], &end, 10);
        if (*end || end == argv[i + 1] || value > UINT32_MAX)
            return false;
        if (strcmp(argv[i], "--seed") == 0)
            *o = (struct options){ .seeds = 1, .from = value, .jobs = 1, .verbose = true };
        else if (strcmp(argv[i], "--seeds") == 0)
            o->seeds = value;
        else if (strcmp(argv[i], "--from") == 0)
            o->from = value;
        else if (strcmp(argv[i], "--jobs") == 0)
            o->jobs = value;
        else
            return false;
    }
    return argc % 2 && o->seeds && o->jobs && o->jobs <= PROCESSES_MAX;
}

int main(int argc, char **argv)
{
#define X(id, text) text,
    static const char *const names[] = { SIM_COUNTS(X) };
#undef X
    struct options o = { .seeds = SEEDS_DEFAULT, .from = 1, .jobs = 1 };
    if (!read_options(argc, argv, &o)) {
        fprintf(stderr, "usage: %s [--seeds N] [--from FIRST] [--jobs PROCESSES] | --seed N\n",
                argv[0]);
        return 2;
    }
    setvbuf(stdout, NULL, _IOLBF, 0);
    mst_blocks_track();
    const struct tally sum = run_processes(&o);
    bool ok = !sum.failures;
    for (sim_count i = 0; i < COUNTS; i++) {
        const bool missing = !sum.counts[i] && o.seeds >= LONG_RUN;
        printf("# %10" PRIu64 " %s%s\n", sum.counts[i], names[i], missing ? ": expected some" : "");
        ok &= !missing;
    }
    printf("1..1\n%s 1 - %" PRIu64 " seeds from %" PRIu64 ", %" PRIu64 " failed\n",
           ok ? "ok" : "not ok", o.seeds, o.from, sum.failures);
    return ok ? EXIT_SUCCESS : EXIT_FAILURE;
}
