/*
 * test_engine_sim.c - the engine in random worlds that combine all features (docs/testing.md).
 *
 * Each seed runs in profile muster, and one in six also in profile upstream. Some run again with
 * other symbol numbers and with explanations in between; the effects must be the same bytes.
 * Each also checks for starvation (engine/stream.c), or a crash loop (engine/crashes.c).
 * One in two has a failure of a real cluster (engine/mishaps.c).
 * One in four shares a node with another scheduler (engine/races.c).
 * Some worlds also run with and without reports; the bindings and evictions must be the same.
 * Some run again in several namespaces, none of which may learn another's names (engine/tenants.c).
 * Held capacity is contested in engine/contests.c and engine/hoards.c.
 *
 *     test_engine_sim --seed N              one seed, traced
 *     test_engine_sim --seeds N [--from N]  a campaign (engine/campaign.h)
 *     test_engine_sim --scenario NAME       one fixed scenario, traced
 *     ... --only WORLD                      just the script of that name, or `muster`
 *     ... --jobs N                          in that many processes
 *     ... --with FEATURE                    in every seed; may be repeated
 *     ... --without FEATURE                 and without the scripts that use it; may be repeated
 *     ... --claims own                      no job shares a volume, as in past failures
 */
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "engine/campaign.h"
#include "engine/script.h"
#include "tap.h"

enum {
    SEEDS_DEFAULT = 300,
    SEEDS_LONG = 300,   /* from here on, every count must be positive */
    CONTESTS = 4,       /* Each seed has so many. */
    EXCUSES_SLACK = 10, /* One world can need a rare excuse repeatedly. */
};

static const struct sim_script *const scenarios[] = { sim_scenarios, sim_hold_scenarios,
                                                      sim_eviction_scenarios, sim_claim_scenarios };

#define EACH_SCENARIO(x)                                                                           \
    for (size_t list = 0; list < MST_COUNT(scenarios); list++)                                     \
        for (const struct sim_script *x = scenarios[list]; x->name; x++)

static struct sim_campaign campaign = { .first_seed = 1, .seeds = SEEDS_DEFAULT, .jobs = 1 };
static struct sim_options common;
static int only = -1;                            /* the one world to run */
static char feature_flags[200];                  /* a seed repeats only with these */
static volatile unsigned long long running_seed; /* for the signal handler */

/* Not by a remainder, which would tie it to the worlds that run.c chooses by remainders. */
static bool one_in(uint64_t seed, uint64_t salt, uint64_t n)
{
    struct mst_rng rng;
    mst_rng_init(&rng, seed << 8 | salt);
    return mst_rng_below(&rng, n) == 0;
}

enum world {
    MUSTER,
    UPSTREAM,
    STREAM,
    CRASHES,
    RACES,
    HOARD,
    RECOVERY,
    SURVIVAL,
    EVICTIONS,
    TURNS,
    RETURNS,
    MISHAP,
    CALM,
    CRASH_LOOP,
    RELOCATION,
    DEPARTMENT,
    SLOTS,
    TRICKLE,
    LINE,
    UPGRADE,
    COLLEAGUES,
    NUISANCE,
    BORDER,
    REPAIR,
    SLOW_STOPS,
    DEADLOCK,
    COVERS,
    CONTEST /* Further rounds follow. */
};

static const struct sim_script *const scripts[] = {
    [HOARD] = &sim_hoard,           [RECOVERY] = &sim_recovery,
    [SURVIVAL] = &sim_survival,     [EVICTIONS] = &sim_evictions,
    [TURNS] = &sim_turns,           [RETURNS] = &sim_returns,
    [MISHAP] = &sim_mishap,         [CALM] = &sim_calm,
    [CRASH_LOOP] = &sim_crash_loop, [RELOCATION] = &sim_relocation,
    [DEPARTMENT] = &sim_department, [SLOTS] = &sim_slots,
    [TRICKLE] = &sim_trickle,       [LINE] = &sim_line,
    [UPGRADE] = &sim_upgrade,       [COLLEAGUES] = &sim_colleagues,
    [NUISANCE] = &sim_nuisance,     [BORDER] = &sim_border,
    [REPAIR] = &sim_repair,         [SLOW_STOPS] = &sim_slow_stops,
    [DEADLOCK] = &sim_deadlock,     [COVERS] = &sim_covers,
    [CONTEST] = &sim_contest,
};

/* The findings of a repeated run count for the first one. */
static void adopt_findings(struct sim *plain, const struct sim *twin, const char *variation)
{
    for (int flaw = 0; flaw < SIM_FLAWS; flaw++)
        if (twin->flaws >> flaw & 1)
            sim_flaw(plain, flaw, "%s, %s", variation, twin->failure);
    if (twin->unsafe)
        sim_fail(plain, "%s, %s", variation, twin->failure);
}

/* Turning off either kind of report, or both, must change no decision. */
static void compare_without_reports(struct sim *plain)
{
    static struct sim twin;
    const unsigned reports_off[] = { 0, 1 + (unsigned)sim_draw(&plain->world, SIM_NO_REPORTS) };
    uint64_t decisions[2];
    struct sim_options o = plain->o;
    o.steady = true;
    for (size_t i = 0; i < MST_COUNT(reports_off); i++) {
        o.reports_off = reports_off[i];
        sim_run(&twin, &o);
        adopt_findings(plain, &twin, "with prompt watches");
        decisions[i] = twin.decisions;
        sim_done(&twin);
    }
    if (decisions[0] != decisions[1])
        sim_fail(plain, "without reports, the decisions differ");
    plain->counts[SIM_COUNT_UNREPORTED]++;
}

/* With amounts by pool, an idle node that no team may use must change no decision. */
static void compare_with_idle_pool(struct sim *plain)
{
    static struct sim twin;
    struct sim_options o = plain->o;
    o.idle_pool = true;
    sim_run(&twin, &o);
    if (!twin.unsafe && twin.decisions != plain->decisions)
        sim_fail(plain, "with an idle node in a forbidden pool, the decisions differ");
    adopt_findings(plain, &twin, "with an idle node in a forbidden pool");
    sim_done(&twin);
}

/* The second run exercises more, so its counts replace those of the first. */
static void compare_with_explanations(struct sim *plain)
{
    static struct sim twin;
    struct sim_options o = plain->o;
    o.unlogged = false;
    o.prying = true;
    sim_run(&twin, &o);
    if (!twin.unsafe && (twin.hash != plain->hash || twin.effects != plain->effects))
        sim_fail(plain, "with explanations, the effects differ");
    adopt_findings(plain, &twin, "with explanations");
    memcpy(plain->counts, twin.counts, sizeof(twin.counts));
    sim_done(&twin);
}

static void repeat_with_tenants(struct sim *plain)
{
    static struct sim twin;
    struct sim_options o = plain->o;
    o.tenants = o.unlogged = true;
    sim_run(&twin, &o);
    adopt_findings(plain, &twin, "with tenants");
    plain->counts[SIM_COUNT_STRANGER] += twin.counts[SIM_COUNT_STRANGER];
    sim_done(&twin);
}

static void finish_run(struct sim *s, struct sim_outcome *outcome)
{
    const unsigned long long seed = s->o.seed;
    const char *profile = s->o.upstream ? "profile upstream" : "profile muster";
    if (s->unsafe || s->flaws)
        printf("# seed %llu, %s: %s: %s (test_engine_sim --seed %llu%s)\n", seed,
               s->o.script ? s->o.script->name : profile, s->unsafe ? "UNSAFE" : "flaw", s->failure,
               seed, feature_flags);
    sim_outcome_add(outcome, s);
    sim_done(s);
}

/* A script cannot do without its features. */
static bool is_left_out(int world)
{
    const struct sim_script *script = scripts[MST_MIN(world, (int)CONTEST)];
    return script && (sim_script_features(script) & common.without);
}

static void run_seed(uint64_t seed, int world, struct sim_outcome *outcome)
{
    static struct sim plain;
    if (is_left_out(world))
        return;
    const bool pries = one_in(seed, 1, 8);
    struct sim_options o = common;
    o.seed = running_seed = seed;
    o.upstream = world == UPSTREAM;
    o.stream = world == STREAM;
    o.crashes = world == CRASHES;
    o.races = world == RACES;
    o.script = scripts[MST_MIN(world, (int)CONTEST)];
    o.unlogged = pries; /* The comparison then shows that logging changes no effect. */
    o.round = MST_MAX(world - CONTEST, 0);
    sim_run(&plain, &o);
    if (!plain.failed && world >= CONTEST && plain.world.queues.by_pool)
        compare_with_idle_pool(&plain);
    if (!plain.failed && world == RETURNS && plain.first_bound) { /* again, with the nodes spread */
        o.turn_of = plain.first_bound;
        finish_run(&plain, outcome);
        sim_run(&plain, &o);
    }
    const bool compares = one_in(seed, 64 + (uint64_t)world, world == MUSTER ? 16 : 40);
    if (!plain.failed && !pries && !o.upstream && compares)
        compare_without_reports(&plain);
    if (!plain.failed && pries)
        compare_with_explanations(&plain);
    const bool evicts = world == MUSTER || world == EVICTIONS || world == TURNS;
    if (!plain.failed && evicts && one_in(seed, 128 + (uint64_t)world, 2))
        repeat_with_tenants(&plain);
    finish_run(&plain, outcome);
}

static void run_worlds(uint64_t seed, struct sim_outcome *outcome)
{
    if (only >= 0) {
        run_seed(seed, only, outcome);
        return;
    }
    run_seed(seed, RETURNS, outcome);
    run_seed(seed, EVICTIONS, outcome);
    run_seed(seed, MUSTER, outcome);
    run_seed(seed, one_in(seed, 3, 2) ? STREAM : CRASHES, outcome);
    for (int round = 0; round < CONTESTS; round++)
        run_seed(seed, CONTEST + round, outcome);
    if (one_in(seed, 11, 2))
        run_seed(seed, MISHAP, outcome);
    if (one_in(seed, 23, 4))
        run_seed(seed, CALM, outcome);
    if (one_in(seed, 7, 4))
        run_seed(seed, TURNS, outcome);
    if (one_in(seed, 5, 8))
        run_seed(seed, HOARD, outcome);
    if (one_in(seed, 21, 2))
        run_seed(seed, RECOVERY, outcome);
    if (one_in(seed, 9, 4))
        run_seed(seed, SURVIVAL, outcome);
    if (one_in(seed, 4, 4))
        run_seed(seed, RACES, outcome);
    if (one_in(seed, 31, 8))
        run_seed(seed, CRASH_LOOP, outcome);
    if (one_in(seed, 32, 3))
        run_seed(seed, RELOCATION, outcome);
    if (one_in(seed, 33, 4))
        run_seed(seed, DEPARTMENT, outcome);
    if (one_in(seed, 45, 4))
        run_seed(seed, COLLEAGUES, outcome);
    if (one_in(seed, 46, 3))
        run_seed(seed, NUISANCE, outcome);
    if (one_in(seed, 47, 2))
        run_seed(seed, BORDER, outcome);
    if (one_in(seed, 48, 4))
        run_seed(seed, REPAIR, outcome);
    if (one_in(seed, 49, 4))
        run_seed(seed, SLOW_STOPS, outcome);
    if (one_in(seed, 50, 4))
        run_seed(seed, DEADLOCK, outcome);
    if (one_in(seed, 51, 4))
        run_seed(seed, COVERS, outcome);
    if (one_in(seed, 34, 8))
        run_seed(seed, SLOTS, outcome);
    if (one_in(seed, 35, 8))
        run_seed(seed, TRICKLE, outcome);
    if (one_in(seed, 37, 4))
        run_seed(seed, UPGRADE, outcome);
    if (one_in(seed, 36, 4))
        run_seed(seed, LINE, outcome);
    if (one_in(seed, 2, 6) && !common.with)
        run_seed(seed, UPSTREAM, outcome);
}

static void judge_counts(struct mst_test *t, const uint64_t *counts)
{
    static const struct {
        const char *description;
        uint64_t per_mille;
        enum sim_count base;
        bool excuse;
    } rows[] = {
#define SIM_COUNT(id, text) { .description = (text) },
#define SIM_EXCUSE(id, base, per_mille, text) { text, per_mille, SIM_COUNT_##base, true },
#include "engine/counts.def"
#undef SIM_EXCUSE
#undef SIM_COUNT
    };
    const bool judged = campaign.seeds >= SEEDS_LONG && only < 0;
    for (int i = 0; i < SIM_COUNTS; i++) {
        const unsigned long long count = counts[i];
        if (!rows[i].excuse) {
            printf("# %9llu %s\n", count, rows[i].description);
            if (judged && !count && !common.without)
                t_fail(t, "never exercised: %s", rows[i].description);
            continue;
        }
        const unsigned long long bound =
            counts[rows[i].base] * rows[i].per_mille / 1000 + EXCUSES_SLACK;
        printf("# %9llu excused, of at most %llu: %s\n", count, bound, rows[i].description);
        if (judged && count > bound)
            t_fail(t, "excused too often: %s", rows[i].description);
    }
}

static void test_engine_sim(struct mst_test *t)
{
    struct sim_tally tally;
    campaign.run = run_worlds;
    campaign.flags = feature_flags;
    campaign.report = stdout;
    t_ok(t, sim_campaign_run(&campaign, &tally));
    judge_counts(t, tally.counts);
}

/* An assertion or a crash ends the process; the seed must not be lost with it. */
static void say_seed(int sig)
{
    char text[80 + sizeof(feature_flags)];
    int n = snprintf(text, sizeof(text), "# aborted in: test_engine_sim --seed %llu%s\n",
                     running_seed, feature_flags);
    (void)!write(STDERR_FILENO, text, (size_t)n);
    (void)signal(sig, SIG_DFL);
}

static void note_flag(const char *flag, const char *value)
{
    const size_t used = strlen(feature_flags);
    (void)snprintf(feature_flags + used, sizeof(feature_flags) - used, " %s %s", flag, value);
}

static bool take_option(const char *flag, const char *value)
{
    char *end;
    const uint64_t n = strtoull(value, &end, 10);
    uint64_t *set = !strcmp(flag, "--with")      ? &common.with
                    : !strcmp(flag, "--without") ? &common.without
                                                 : NULL;
    for (int f = 0; sim_features[f] && set; f++)
        if (!strcmp(value, sim_features[f]->name)) {
            *set |= UINT64_C(1) << f;
            note_flag(flag, value);
            return true;
        }
    if (!strcmp(flag, "--claims") && !strcmp(value, "own")) {
        common.own_claims = true;
        note_flag(flag, value);
        return true;
    }
    EACH_SCENARIO (x)
        if (!strcmp(flag, "--scenario") && !strcmp(value, x->name)) {
            common.script = x;
            return true;
        }
    if (!strcmp(flag, "--only")) {
        only = strcmp(value, "muster") == 0 ? MUSTER : -1;
        for (int world = 0; world <= CONTEST; world++)
            if (scripts[world] && !strcmp(value, scripts[world]->name))
                only = world;
        return only >= 0;
    }
    if (*end || !n || *value == '-')
        return false;
    if (!strcmp(flag, "--seed")) {
        common.trace = campaign.in_process = true;
        campaign.first_seed = n;
        campaign.seeds = 1;
    } else if (!strcmp(flag, "--seeds")) {
        campaign.seeds = n;
        campaign.tolerant = true;
    } else if (!strcmp(flag, "--from")) {
        campaign.first_seed = n;
    } else if (!strcmp(flag, "--jobs")) {
        campaign.jobs = MST_MIN(n, (uint64_t)SIM_JOBS_MAX);
    } else {
        return false;
    }
    return true;
}

static void test_scenarios(struct mst_test *t)
{
    static struct sim s;
    EACH_SCENARIO (x) {
        if (common.script && x != common.script)
            continue;
        running_seed = 1;
        (void)snprintf(feature_flags, sizeof(feature_flags), " --scenario %s", x->name);
        const struct sim_options o = {
            .seed = 1, .script = x, .upstream = x->upstream, .trace = x == common.script
        };
        sim_run(&s, &o);
        if (s.unsafe || s.flaws)
            printf("# %s (test_engine_sim%s)\n", s.failure, feature_flags);
        t_ok(t, !s.unsafe && !s.flaws);
        sim_done(&s);
    }
}

/* These failures need too much of a random world for a scenario. Add no seed to either list. */
static void test_past_failures(struct mst_test *t)
{
    static const struct {
        uint64_t seed;
        const char *with;
    } seeds[] = {
        { 2818, NULL },     /* The log gave all restored holds one made-up name. */
        { 2829, NULL },     /* A replica that grew from one pod was released. */
        { 3526, NULL },     /* A terminating pod became a victim without a stamp on its node. */
        { 7026, NULL },     /* A holder's second plan gave up on what its first had found. */
        { 14585, NULL },    /* A plan was skipped although a holder replaced other pods. */
        { 14669, NULL },    /* A card counted as free for a placeholder, although a pod had it. */
        { 1383, "queues" }, /* Each failure of a team's first pod woke that pod again. */
        { 3632, "queues" }, /* Two nominees took turns on one node. */
        { 7934, "queues" }, /* Past usage changed the order of teams before any deadline. */
        { 9436, "queues" }, /* A reservation took a nominee's remote device, and gave it back. */
        { 9786, "queues" }, /* An explanation made old pods look like new candidates. */
    };
    struct sim_outcome outcome = { 0 };
    for (size_t i = 0; i < MST_COUNT(seeds); i++) {
        common = (struct sim_options){ 0 };
        feature_flags[0] = '\0';
        t_ok(t, take_option("--claims", "own"));
        t_ok(t, take_option("--without", "switches")); /* The failures had all policies on. */
        t_ok(t, take_option("--without", "raises") && take_option("--without", "elastic"));
        t_ok(t, take_option("--without", "fillers"));
        t_ok(t, !seeds[i].with || take_option("--with", seeds[i].with));
        run_seed(seeds[i].seed, MUSTER, &outcome);
    }
    t_ok(t, !outcome.unsafe && !outcome.flaws);
}

/* These seeds have the options of `make seeds`, `make queue-seeds` and `make hold-seeds`. */
static void test_campaign_failures(struct mst_test *t)
{
    static const uint64_t plain[] = {
        1935,  /* A stand-in counted on the end of a pod whose own stand-in had left the node. */
        2079,  /* The model counted from a binding's request, not from its arrival. */
        2803,  /* The model gave a pod the hold of a moved pod with the same name. */
        9941,  /* The model overlooked a hold that began in the same step. */
        12577, /* A plan rested although a stand-in's end had come within the horizon. */
        13250, /* The first job of a line hid a small node from the others. */
        15489, /* A group inherited a loss from the last user of its row, and was released. */
        15671, /* Placeholders kept their nodes for ever after all bindings had failed. */
        16515, /* A plan rested although it needed the end of a pod elsewhere, under a limit. */
        18850, /* The model kept a service's replacement off a surge node. */
        16896, /* A plan rested past the drain wait, which revived an overdue pod's end. */
    };
    static const uint64_t with_queues[] = {
        4456, /* The model held no demand for a victim whose binding was cancelled. */
        5329, /* An overlooked pod stayed on its node, and its teammate there did not plan again. */
        6336, /* The model overlooked a binding in flight of a pod without an owner. */
        7559, /* An explanation saw a passing order of users, which caused a round of plans. */
        8052, /* The model renewed no hold when two gangs got their nodes in one step. */
        8151, /* The holders of two teams overlooked each other in a cycle. */
        8505, /* An equal stopped pod hid a replacement that had room under the limit. */
        8563, /* A group with a topology was planned on a set of nodes that was no domain. */
        8609, /* The model saw no drain while the pods were still terminating. */
        701746, /* A gang that a new leader tried first planned over a higher priority. */
        702157, /* The model overlooked an eviction while the last member awaited its volume. */
        900971, /* The model overlooked a loss in the instant in which the minimum was raised. */
    };
    static const uint64_t with_holds[] = {
        800872, /* The model forgot that an only child has its parent's guarantee. */
        133,    /* A holder moved to another team, and a job that now outranked it slept on. */
        857,    /* The model expected a basic group not to await terminating pods. */
        1693,   /* A reservation took the room that a move had cleared for another job. */
        1707,   /* A pod was moved although a lowered userLimit refused its replacement. */
        1884,   /* A reservation changed between two equally good nodes in every round. */
        2288,   /* No deadline ended the time in which a holder could pass reserved room. */
        3398,   /* A placeholder without a user held its gang to the wrong userLimit. */
        4288,   /* A plan was skipped although an overdue pod had changed the order of ends. */
        4914,   /* The model kept a restarting gang off the surge node of another. */
    };
    struct sim_outcome outcome = { 0 };
    common = (struct sim_options){ 0 };
    feature_flags[0] = '\0';
    t_ok(t, take_option("--claims", "own"));
    /* The failures had no elastic owner, and no filler. */
    t_ok(t, take_option("--without", "elastic") && take_option("--without", "fillers"));
    for (size_t i = 0; i < MST_COUNT(plain); i++)
        run_seed(plain[i], MUSTER, &outcome);
    for (int round = 0; round < CONTESTS; round++) /* The model ranked by start, not by age. */
        run_seed(8779, CONTEST + round, &outcome);
    t_ok(t, take_option("--with", "queues"));
    for (size_t i = 0; i < MST_COUNT(with_queues); i++)
        run_seed(with_queues[i], MUSTER, &outcome);
    for (int round = 0; round < CONTESTS; round++) /* A preemptor missed room under its limit. */
        run_seed(700454, CONTEST + round, &outcome);
    for (int round = 0; round < CONTESTS; round++) /* A move kept a preemptor off its node. */
        run_seed(702268, CONTEST + round, &outcome);
    run_seed(6416, RETURNS, &outcome); /* The model checked a condition that its step superseded. */
    t_ok(t, take_option("--with", "pools") && take_option("--with", "moves"));
    t_ok(t, take_option("--without", "no_holds") && take_option("--without", "racks"));
    for (size_t i = 0; i < MST_COUNT(with_holds); i++)
        run_seed(with_holds[i], MUSTER, &outcome);
    t_ok(t, !outcome.unsafe && !outcome.flaws);
}

static void test_elastic_failures(struct mst_test *t)
{
    static const uint64_t seeds[] = {
        12610203, /* The model charged a released pod until its eviction was sent. */
        12610304, /* A hold below a missing group was assigned anew in every review. */
        12610305, /* Ray's workers returned to another zone than that of their head. */
        12610474, /* A PyTorchJob started without rank 0. */
        12610536, /* A bound on the victims did not know that a head takes its gang along. */
    };
    struct sim_outcome outcome = { 0 };
    common = (struct sim_options){ 0 };
    feature_flags[0] = '\0';
    t_ok(t, take_option("--claims", "own"));
    t_ok(t, take_option("--with", "adapters") && take_option("--with", "owners"));
    t_ok(t, take_option("--with", "elastic") && take_option("--with", "queues"));
    t_ok(t, take_option("--without", "fillers"));
    for (size_t i = 0; i < MST_COUNT(seeds); i++)
        run_seed(seeds[i], MUSTER, &outcome);
    t_ok(t, !outcome.unsafe && !outcome.flaws);
}

/* Unlike those of test_campaign_failures, these seeds need elastic owners or fillers. */
static void test_queue_failures(struct mst_test *t)
{
    static const uint64_t with_holds[] = {
        13430498, /* An order named a node that only the leader knew, and began again without it. */
        13430631, /* A pod that a cap stopped and no node took reordered the users without end. */
        13832310, /* A gang held nodes for an order that waited out the pause of an overdue one. */
    };
    struct sim_outcome outcome = { 0 };
    common = (struct sim_options){ 0 };
    feature_flags[0] = '\0';
    run_seed(13870784, MUSTER, &outcome); /* The end of a placeholder counted as a loss. */
    t_ok(t, take_option("--with", "queues"));
    run_seed(7001726, MUSTER, &outcome); /* A pod that was set aside got a placeholder's node. */
    run_seed(519, MUSTER, &outcome); /* A victim of its own native tree was called a spare rank. */
    t_ok(t, take_option("--with", "pools") && take_option("--with", "moves"));
    t_ok(t, take_option("--without", "no_holds") && take_option("--without", "racks"));
    for (size_t i = 0; i < MST_COUNT(with_holds); i++)
        run_seed(with_holds[i], MUSTER, &outcome);
    t_ok(t, !outcome.unsafe && !outcome.flaws);
}

int main(int argc, char **argv)
{
    static const struct mst_test_entry tests[] = {
        T(test_engine_sim),        T(test_scenarios),        T(test_past_failures),
        T(test_campaign_failures), T(test_elastic_failures), T(test_queue_failures),
        T(test_campaign_verdict)
    };
    const size_t count = argc >= 3 ? 1 : MST_COUNT(tests); /* options choose the seeds */
    (void)setvbuf(stdout, NULL, _IOLBF, 0); /* an assertion must not lose the trace */
    (void)signal(SIGABRT, say_seed);
    (void)signal(SIGSEGV, say_seed);
    for (; argc >= 3 && argv[1][0] == '-'; argc -= 2, argv += 2) {
        if (take_option(argv[1], argv[2]))
            continue;
        fprintf(stderr, "test_engine_sim: invalid %s %s; see tests/sim/test_engine_sim.c\n",
                argv[1], argv[2]);
        return 2;
    }
    if (only >= 0 && is_left_out(only)) {
        fprintf(stderr, "test_engine_sim: the script %s cannot run with%s\n", scripts[only]->name,
                feature_flags);
        return 2;
    }
    return mst_test_main(argc, argv, common.script ? &tests[1] : tests, count);
}
