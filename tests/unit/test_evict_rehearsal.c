/* Rehearsed deletions, and a preemptor that waits because one was refused. */
#include "context/stats.h"
#include "engine_helper.h"
#include "tap.h"

#define REFUSAL "cannot evict pod default/b: it is protected"

static struct host *rehearsing(const char *gates)
{
    struct host *h = host_with(false, NULL, gates);
    h->rehearses = true;
    host_restart(h);
    return h;
}

static void add_victim(struct host *h, const char *name, const char *node, const char *group)
{
    host_add(h,
             (struct host_pod_spec){ .name = name,
                                     .group = group,
                                     .more = mst_arena_printf(&h->arena, "nodeName: %s", node).p });
}

/* The gang `high` needs all three nodes. Pods a0 and a1 go together, and b goes alone. */
static struct host *contested(const char *gates)
{
    struct host *h = rehearsing(gates);
    host_node(h, "n0", "cpu: 1", NULL);
    host_node(h, "n1", "cpu: 1", NULL);
    host_node(h, "n2", "cpu: 1", NULL);
    host_gang(h, "a", 2, "disruptionMode: {all: {}}");
    add_victim(h, "a0", "n0", "a");
    add_victim(h, "a1", "n1", "a");
    add_victim(h, "b", "n2", NULL);
    host_run(h);
    host_forget(h);
    host_gang(h, "high", 3, "priorityClassName: p9");
    for (char name[] = "h0"; name[1] < '3'; name[1]++)
        host_add(h, (struct host_pod_spec){ .name = mst_arena_printf(&h->arena, "%s", name).p,
                                            .group = "high",
                                            .priority = 9 });
    return h;
}

static void answer_probe(struct host *h, const char *failure)
{
    host_answer(h, h->last_rehearsal, failure);
    host_run(h);
}

static const char *const gates[] = { NULL, "SchedulerAsyncPreemption=false" };

static void test_no_victim_goes_unless_all_can(struct mst_test *t)
{
    for (size_t i = 0; i < MST_COUNT(gates); i++) {
        t_case(t, gates[i] ? gates[i] : "default gates");
        struct host *h = contested(gates[i]);
        h->protected_pod = "b";
        host_run(h);
        t_ok(t, host_saw(h, "event default/high EvictionRefused: " REFUSAL));
        for (int k = 0; k < 60; k++) {
            host_wait(h, 10);
            answer_probe(h, "it is protected");
        }
        t_int(t, host_count(h, "evict default/"), 0);
        t_int(t, host_count(h, "PreemptionByScheduler"), 0);
        t_int(t, host_count(h, "rehearse "), 3);
        t_int(t, host_count(h, "probe default/b\n"), 61);
        t_int(t, host_count(h, "Unschedulable: " REFUSAL), 3);
        t_int(t, host_count(h, "FailedScheduling: " REFUSAL), 3);
        t_int(t, host_count(h, "WaitingToStart: place 1 of 1 in line: a pod in its way cannot be"),
              1);
        t_int(t, host_count(h, "nominated []") + host_count(h, "PreemptionSuspended"), 0);
        host_forget(h);
        h->protected_pod = NULL;
        answer_probe(h, NULL);
        t_int(t, host_count(h, "evict default/"), 3);
        t_ok(t, host_saw(h, "group default/a True PreemptionByScheduler: *"));
        t_int(t, host_count(h, "\npod default/h"), 3);
        t_int(t, host_count(h, "cannot evict"), 0);
        host_free(h);
    }
}

static void test_a_later_pod_takes_no_node_of_the_waiting_gang(struct mst_test *t)
{
    struct host *h = contested(NULL);
    h->protected_pod = "b";
    host_run(h);
    host_remove(h, MST_KIND_POD, "a0");
    host_remove(h, MST_KIND_POD, "a1");
    host_add(h, (struct host_pod_spec){ .name = "later", .priority = 9 });
    for (int k = 0; k < 30; k++) {
        host_wait(h, 10);
        answer_probe(h, "it is protected");
    }
    t_int(t, host_count(h, "bind "), 0);
    host_free(h);
}

static struct host *refused_pod(void)
{
    struct host *h = rehearsing(NULL);
    host_node(h, "n1", "cpu: 1", NULL);
    host_add(h, (struct host_pod_spec){ .name = "b", .priority = 1, .more = "nodeName: n1" });
    host_add(h, (struct host_pod_spec){ .name = "high", .priority = 9 });
    h->protected_pod = "b";
    host_run(h);
    answer_probe(h, "it is protected");
    host_wait(h, 55);
    host_forget(h);
    return h;
}

/* The probe is still unanswered, and holds nothing back. */
static void test_the_preemptor_uses_what_appears(struct mst_test *t)
{
    struct host *h = refused_pod();
    host_node(h, "n2", "cpu: 1", NULL);
    host_run(h);
    t_ok(t, host_saw(h, "bind default/high n2"));
    answer_probe(h, "it is protected");
    t_int(t, host_count(h, "probe "), 0);
    host_free(h);

    t_case(t, "another victim");
    h = refused_pod();
    add_victim(h, "c", "n2", NULL);
    host_node(h, "n2", "cpu: 1", NULL);
    host_run(h);
    t_ok(t, host_saw(h, "evict default/c *"));
    t_int(t, host_count(h, "cannot evict"), 0);
    host_free(h);
}

static void test_one_failed_binding_afterwards_suspends_nothing(struct mst_test *t)
{
    struct host *h = refused_pod();
    h->protected_pod = NULL;
    answer_probe(h, NULL);
    h->binds = HOST_BINDS_FAIL;
    host_remove(h, MST_KIND_POD, "b");
    host_run(h);
    t_int(t, host_count(h, "bind default/high n1"), 1);
    h->binds = HOST_BINDS_WORK;
    host_wait(h, 11);
    t_int(t, host_count(h, "bind default/high n1"), 2);
    t_int(t, host_count(h, "PreemptionSuspended"), 0);
    host_free(h);
}

static void test_no_victim_goes_for_a_preemptor_that_has_left(struct mst_test *t)
{
    struct host *h = rehearsing(NULL);
    host_node(h, "n1", "cpu: 2", NULL);
    add_victim(h, "a", "n1", NULL);
    add_victim(h, "b", "n1", NULL);
    host_add(h, (struct host_pod_spec){ .name = "high", .cpu = "2", .priority = 9 });
    h->rehearsals_hang = true;
    host_run(h);
    host_remove(h, MST_KIND_POD, "high");
    host_answer(h, h->last_rehearsal - 1, NULL);
    host_answer(h, h->last_rehearsal, NULL);
    host_wait(h, 60);
    t_int(t, host_count(h, "rehearse "), 2);
    t_int(t, host_count(h, "evict default/"), 0);
    host_free(h);
}

static void test_no_victim_goes_for_a_group_without_pods(struct mst_test *t)
{
    for (size_t i = 0; i < MST_COUNT(gates); i++) {
        struct host *h = contested(gates[i]);
        h->rehearsals_hang = true;
        host_run(h);
        for (char name[] = "h0"; name[1] < '3'; name[1]++)
            host_remove(h, MST_KIND_POD, name);
        for (uint64_t id = h->last_rehearsal - 2; id <= h->last_rehearsal; id++)
            host_answer(h, id, NULL);
        host_wait(h, 60);
        t_int(t, host_count(h, "rehearse "), 3);
        t_int(t, host_count(h, "evict default/") + host_count(h, "PreemptionByScheduler"), 0);
        host_free(h);
    }
}

static void join_nodes(struct host *h)
{
    host_node(h, "m0", "cpu: 1", NULL);
    host_node(h, "m1", "cpu: 1", NULL);
    host_node(h, "m2", "cpu: 1", NULL);
}

static void lose_member(struct host *h)
{
    host_remove(h, MST_KIND_POD, "h1");
}

static void delete_member(struct host *h)
{
    host_delete(h, "h1");
}

static void lose_node(struct host *h)
{
    host_remove(h, MST_KIND_NODE, "n2");
}

static void cordon_node(struct host *h)
{
    host_node(h, "n2", "cpu: 1", "unschedulable: true");
}

static void replace_member(struct host *h)
{
    lose_member(h);
    host_add(h, (struct host_pod_spec){ .name = "h3", .group = "high", .priority = 9 });
}

static void join_useless_node(struct host *h)
{
    host_node(h, "m0", "cpu: 100m", NULL);
}

/* The preemptor fits now, but the rest of the gang `a` could not run beside it. */
static void break_victim_gang(struct host *h)
{
    host_remove(h, MST_KIND_POD, "a0");
    host_node(h, "m0", "cpu: 2", NULL);
}

static void test_an_answer_releases_no_stale_decision(struct mst_test *t)
{
    static const struct {
        const char *name;
        void (*meanwhile)(struct host *h);
        int evicted, bound;
    } cases[] = {
        { "enough empty nodes join", join_nodes, 0, 3 },
        { "a member is gone", lose_member, 0, 0 },
        { "a member is being deleted", delete_member, 0, 0 },
        { "a nominated node is gone", lose_node, 0, 0 },
        { "a nominated node is cordoned", cordon_node, 0, 0 },
        { "a member is replaced", replace_member, 3, 0 },
        { "a victim gang has lost a member", break_victim_gang, 2, 0 },
        { "a useless node joins", join_useless_node, 3, 0 },
    };
    for (size_t i = 0; i < MST_COUNT(cases) * MST_COUNT(gates); i++) {
        const size_t k = i / MST_COUNT(gates);
        t_case(t, cases[k].name);
        struct host *h = contested(gates[i % MST_COUNT(gates)]);
        h->rehearsals_hang = true;
        host_run(h);
        const uint64_t last = h->last_rehearsal;
        cases[k].meanwhile(h);
        host_run(h);
        h->rehearsals_hang = false;
        for (uint64_t id = last - 2; id <= last; id++)
            host_answer(h, id, NULL);
        host_wait(h, 20);
        t_int(t, host_count(h, "evict default/"), cases[k].evicted);
        t_int(t, host_count(h, "bind default/h"), cases[k].bound);
        host_free(h);
    }
}

static void test_no_victim_goes_for_a_pod_that_is_being_deleted(struct mst_test *t)
{
    struct host *h = rehearsing(NULL);
    host_node(h, "n1", "cpu: 1", NULL);
    add_victim(h, "a", "n1", NULL);
    host_add(h, (struct host_pod_spec){ .name = "high", .priority = 9 });
    h->rehearsals_hang = true;
    host_run(h);
    host_delete(h, "high");
    host_answer(h, h->last_rehearsal, NULL);
    host_wait(h, 60);
    t_int(t, host_count(h, "rehearse "), 1);
    t_int(t, host_count(h, "evict default/"), 0);
    host_free(h);
}

/* A victim of `first` has gone by itself, and the rehearsal of `second` is the last effect. */
static void test_an_answer_reaches_its_own_eviction(struct mst_test *t)
{
    struct host *h = rehearsing(NULL);
    host_node(h, "n1", "cpu: 3", NULL);
    host_node(h, "n2", "cpu: 1", NULL);
    for (char name[] = "a0"; name[1] < '3'; name[1]++)
        add_victim(h, mst_arena_printf(&h->arena, "%s", name).p, "n1", NULL);
    add_victim(h, "b", "n2", NULL);
    h->rehearsals_hang = true;
    h->evictions = HOST_BINDS_HANG;
    host_add(h, (struct host_pod_spec){ .name = "first", .cpu = "3", .priority = 9 });
    host_run(h);
    const uint64_t first = h->last_rehearsal;
    host_remove(h, MST_KIND_POD, "a0");
    host_add(h, (struct host_pod_spec){ .name = "second", .priority = 8 });
    host_run(h);
    const uint64_t second = h->last_rehearsal;
    for (uint64_t id = first - 2; id <= first; id++)
        host_answer(h, id, NULL);
    host_answer(h, second, NULL);
    host_run(h);
    t_ok(t, host_saw(h, "evict default/b *"));
    t_int(t, host_count(h, "Preempted"), 0);
    host_free(h);
}

static void test_64_victims_and_one_pod_of_each_further_job(struct mst_test *t)
{
    struct host *h = rehearsing(NULL);
    host_node(h, "n1", "cpu: 210, pods: 300", NULL);
    for (int g = 0; g < 3; g++) {
        const char *group = mst_arena_printf(&h->arena, "g%d", g).p;
        host_gang(h, group, 70, "disruptionMode: {all: {}}");
        for (int i = 0; i < 70; i++)
            add_victim(h, mst_arena_printf(&h->arena, "g%d-%d", g, i).p, "n1", group);
    }
    host_add(h, (struct host_pod_spec){ .name = "high", .cpu = "210", .priority = 9 });
    host_run(h);
    t_int(t, host_count(h, "rehearse "), 66);
    t_int(t, host_count(h, "evict default/"), 210);
    host_free(h);
}

/* The rehearsal has passed, and a policy arrives before the deletions. */
static void test_a_survivor_keeps_no_disruption_target(struct mst_test *t)
{
    for (int sure = 0; sure < 2; sure++) {
        t_case(t, sure ? "refused" : "the pods may have been deleted");
        struct host *h = contested(NULL);
        h->evictions = HOST_BINDS_HANG;
        host_run(h);
        t_ok(t, host_saw(h, "group default/a True PreemptionByScheduler: *"));
        t_int(t, host_count(h, "evict default/"), 2);
        for (uint64_t id = h->last_eviction - 1; id <= h->last_eviction; id++) {
            const struct mst_event event = { .kind = MST_EVENT_EFFECT_FAILED,
                                             .effect_id = id,
                                             .survives = sure,
                                             .reason = MST_STR("no") };
            mst_engine_event(h->engine, &event, h->now);
        }
        host_run(h);
        t_ok(t, host_saw(h, "group default/a False Spared: "));
        t_int(t, host_count(h, " False Spared: "), sure ? 3 : 1);
        t_int(t, host_count(h, " with its condition"), 1);
        host_free(h);
    }
}

static void test_only_deleted_pods_are_counted(struct mst_test *t)
{
    struct mst_stats stats = { 0 };
    struct host *h = contested(NULL);
    h->stats = &stats;
    host_restart(h);
    h->protected_pod = "b";
    host_run(h);
    answer_probe(h, "it is protected");
    t_int(t, stats.victims.n, 0);
    h->protected_pod = NULL;
    answer_probe(h, NULL);
    t_int(t, stats.victims.n, 1);
    t_int(t, stats.victims.n ? stats.victims.v[0].victims : 0, 3);
    host_free(h);
    mst_stats_done(&stats);
}

MST_TEST_MAIN(
    T(test_no_victim_goes_unless_all_can), T(test_a_later_pod_takes_no_node_of_the_waiting_gang),
    T(test_the_preemptor_uses_what_appears), T(test_one_failed_binding_afterwards_suspends_nothing),
    T(test_no_victim_goes_for_a_preemptor_that_has_left),
    T(test_no_victim_goes_for_a_group_without_pods), T(test_an_answer_releases_no_stale_decision),
    T(test_no_victim_goes_for_a_pod_that_is_being_deleted),
    T(test_an_answer_reaches_its_own_eviction), T(test_64_victims_and_one_pod_of_each_further_job),
    T(test_a_survivor_keeps_no_disruption_target), T(test_only_deleted_pods_are_counted))
