/* Placement, preemption and explanations against brute force. MST_CLUSTERS sets the count. */
#include <stdlib.h>

#include "gang_loads.h"
#include "small_cluster.h"
#include "tap.h"

static unsigned cluster_count(void)
{
    const char *text = getenv("MST_CLUSTERS");
    return text ? (unsigned)strtoul(text, NULL, 10) : 2000;
}

static void expect(struct mst_test *t, unsigned seed, struct host *h, bool ok, const char *what)
{
    t_check_(t, ok, __FILE__, __LINE__, "seed %u: %s\n%.*s", seed, what, MST_ARG(host_log(h)));
}

/* Runs one attempt, and checks what it binds against the model. */
static bool attempt_binds(struct mst_test *t, unsigned seed, const struct small_cluster *c,
                          struct host *h)
{
    int nodes[SMALL_MEMBERS];
    host_step(h);
    for (int i = 0; i < c->member_count; i++)
        nodes[i] = (int)small_row(h, i)->node;
    const bool bound = host_saw(h, "bind *");
    expect(t, seed, h, !bound || small_can_place(c, nodes), "the placement breaks a rule");
    return bound;
}

static void test_search_places_exactly_when_brute_force_can(struct mst_test *t)
{
    const unsigned n = cluster_count();
    unsigned feasible = 0, missed = 0;
    for (unsigned seed = 0; seed < n; seed++) {
        const struct small_cluster c = small_cluster_of(seed);
        const bool possible = small_can_place(&c, NULL);
        struct host *h = small_host(false, NULL);
        struct mst_explanation e;
        (void)mst_explain(h->engine, small_apply(&c, h, false), h->now, &h->arena, &e, &h->out);
        expect(t, seed, h, attempt_binds(t, seed, &c, h) == possible, "brute force disagrees");
        expect(t, seed, h, (e.search.result == MST_SEARCH_INFEASIBLE) == !possible, "wrong proof");
        host_free(h);
        if (!possible)
            continue;
        h = small_host(true, NULL);
        (void)small_apply(&c, h, false);
        feasible++;
        missed += !attempt_binds(t, seed, &c, h);
        host_free(h);
    }
    printf("# %u clusters, %u feasible, %u of them missed by profile upstream\n", n, feasible,
           missed);
    t_ok(t, missed > n / 50 && feasible < n * 4 / 5);
}

/* In both profiles, with random ties, and with a budget that ends the search anywhere. */
static void test_explain_is_feasible_exactly_when_the_attempt_succeeds(struct mst_test *t)
{
    unsigned results[MST_SEARCH_RESULTS] = { 0 };
    for (unsigned seed = 0; seed < cluster_count() / 2; seed++) {
        const struct small_cluster c = small_cluster_of(~(uint64_t)seed);
        char config[256];
        snprintf(config, sizeof(config), GANG_ARGS("searchBudget: %u"), seed % 500);
        struct host *h = small_host(seed % 3 == 0, seed % 3 == 1 ? config : NULL);
        struct mst_err err;
        mst_engine_free(h->engine);
        h->engine = mst_engine_new(&(struct mst_engine_options){ .config = &h->config,
                                                                 .registry = &h->registry,
                                                                 .syms = h->syms,
                                                                 .random_ties = seed % 2,
                                                                 .seed = seed },
                                   &err);
        struct mst_explanation e;
        (void)mst_explain(h->engine, small_apply(&c, h, false), h->now, &h->arena, &e, &h->out);
        const bool bound = attempt_binds(t, seed, &c, h);
        const bool promised = e.fixes.n && e.fixes.v[0].kind == MST_FIX_NOTHING_NEEDED;
        expect(t, seed, h, e.feasible == bound && promised == bound, "explain disagrees");
        expect(t, seed, h, e.search.result != MST_SEARCH_INFEASIBLE || !small_can_place(&c, NULL),
               "false proof");
        results[e.search.result]++;
        host_free(h);
    }
    for (int i = 0; i < MST_SEARCH_RESULTS; i++)
        t_ok(t, results[i] > 0);
}

static void test_preemption_nominates_a_valid_placement(struct mst_test *t)
{
    unsigned preempted = 0;
    for (unsigned seed = 0; seed < cluster_count(); seed++) {
        struct small_cluster c = small_cluster_of(seed), emptied = c;
        for (int i = c.member_count; i < c.pod_count; i++)
            if (c.pods[i].group == SMALL_NONE)
                emptied.pods[i].node = SMALL_NONE;
        if (small_can_place(&c, NULL) || !small_can_place(&emptied, NULL))
            continue;
        struct host *h = small_host(false, NULL);
        (void)small_apply(&c, h, true);
        host_run(h);
        int nodes[SMALL_MEMBERS];
        for (int i = 0; i < c.member_count; i++)
            nodes[i] = (int)mst_nodes_row(&mst_engine_cluster(h->engine)->nodes,
                                          small_row(h, i)->nominated);
        const bool bound_early = host_saw(h, "bind *"); /* spreading ignores terminating pods */
        for (int i = c.member_count; i < c.pod_count; i++)
            if (small_row(h, i)->deleting) {
                c.pods[i].node = SMALL_NONE;
                host_remove(h, MST_KIND_POD, mst_arena_printf(&h->arena, "p%d", i).p);
            }
        expect(t, seed, h, bound_early || small_can_place(&c, nodes), "invalid nominations");
        host_wait(h, 3);
        expect(t, seed, h, host_saw(h, "bind *"), "not bound after the victims ended");
        preempted++;
        host_free(h);
    }
    t_ok(t, preempted > cluster_count() / 20);
}

MST_TEST_MAIN(T(test_search_places_exactly_when_brute_force_can),
              T(test_explain_is_feasible_exactly_when_the_attempt_succeeds),
              T(test_preemption_nominates_a_valid_placement))
