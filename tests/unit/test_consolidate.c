/* Consolidation: plans, holds, limits, and what happens when a move goes wrong. */
#include "backlog/backlog.h"
#include "consolidate/consolidate_internal.h"
#include "engine_helper.h"
#include "tap.h"

#define MARK "annotations: {scheduling.muster/movable: \"true\"}, "

struct running {
    const char *name, *node, *cpu;
    const char *owner;       /* by default its own name; "": none */
    const char *meta, *spec; /* flow YAML with a final comma; `meta` replaces the mark */
};

/* Without a node, it is a replacement. */
static void add(struct host *h, struct running p)
{
    const char *owner = p.owner ? p.owner : p.name;
    host_apply(h, mst_arena_printf(
                      &h->arena,
                      "{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: default, %s"
                      "ownerReferences: [{apiVersion: example.com/v1, kind: Worker, name: w%s, "
                      "uid: w%s, controller: %s}]}, spec: {%snodeName: \"%s\", containers: "
                      "[{name: c, image: i, resources: {requests: {cpu: \"%s\"}}}]}}",
                      p.name, p.meta ? p.meta : MARK, owner, owner, *owner ? "true" : "false",
                      p.spec ? p.spec : "", p.node ? p.node : "", p.cpu)
                      .p);
}

static void add_fixed(struct host *h, const char *name, const char *node, const char *cpu)
{
    add(h, (struct running){ name, node, cpu, .meta = "" });
}

/* Nodes n1, n2, ... of 4 CPUs. */
static struct host *cluster(int nodes, const char *args)
{
    MST_AUTO(mst_buf) config = { 0 };
    mst_buf_printf(&config,
                   "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
                   "profiles: [{pluginConfig: [{name: GangScheduling, args: {consolidateAfter: 5s, "
                   "%s}}]}]\n%c",
                   args, 0);
    struct host *h = host_with(false, config.p, NULL);
    for (int i = 1; i <= nodes; i++)
        host_node(h, mst_arena_printf(&h->arena, "n%d", i).p, "cpu: 4", NULL);
    return h;
}

static void submit(struct host *h, const char *name, const char *cpu)
{
    host_add(h, (struct host_pod_spec){ .name = name, .cpu = cpu });
    host_wait(h, 7);
}

/* `a` has been evicted from n1 for `big`, and n2 is held for its replacement. */
static struct host *moving(void)
{
    struct host *h = cluster(2, "moveMinRuntime: 0s");
    add(h, (struct running){ "a", "n1", .cpu = "2" });
    add_fixed(h, "fixed", "n2", "2");
    submit(h, "big", "4");
    return h;
}

static uint64_t ended(struct host *h, mst_move_end how)
{
    return mst_move_counts_of(h->engine).ended[how];
}

static void test_both_nodes_are_held(struct mst_test *t)
{
    for (int replacement_first = 0; replacement_first < 2; replacement_first++) {
        struct host *h = moving();
        t_ok(t,
             host_saw(h,
                      "evict default/a DisruptionTarget: default-scheduler: moving to node n2 *"));
        t_ok(t, host_saw(h, "event default/a Moved: *"));
        t_ok(t, host_saw(h, "event default/big Consolidating: moving 1 pod *"));
        submit(h, "thief", "1");
        if (replacement_first)
            add(h, (struct running){ "a2", NULL, "2", .owner = "a" });
        host_wait(h, 20);
        host_remove(h, MST_KIND_POD, "a");
        host_run(h);
        t_ok(t, host_saw(h, "bind default/big n1"));
        host_wait(h, 20);
        if (!replacement_first)
            add(h, (struct running){ "a2", NULL, "2", .owner = "a" });
        host_run(h);
        t_ok(t, host_saw(h, "bind default/a2 n2") && !host_saw(h, "bind default/thief *"));
        t_int(t, ended(h, MST_MOVE_STARTED), 1);
        host_free(h);
    }
}

static void test_who_is_not_moved(struct mst_test *t)
{
    static const struct running cases[] = {
        { .meta = "" },
        { .meta = "annotations: {scheduling.muster/movable: \"yes\"}, " },
        { .owner = "" },
        { .spec = "priorityClassName: p7, " },
        { .spec = "schedulerName: other, " },
        { .spec = "terminationGracePeriodSeconds: 601, " },
        { .spec = "nodeSelector: {kubernetes.io/hostname: n1}, " },
        { .spec = "resourceClaims: [{name: c, resourceClaimName: c}], " },
        { .spec = "volumes: [{name: v, persistentVolumeClaim: {claimName: local}}], " },
        { .meta = MARK "labels: {app: guarded}, " },
        { .spec = "terminationGracePeriodSeconds: 600, " }, /* the last one is moved */
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = cluster(2, "moveMinRuntime: 0s");
        host_apply(h,
                   "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b},"
                   " spec: {selector: {matchLabels: {app: guarded}}}}\n---\n"
                   "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: local,"
                   " annotations: {pv.kubernetes.io/bind-completed: \"yes\"}}, spec: {volumeName:"
                   " pv, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}}}\n"
                   "---\n{apiVersion: v1, kind: PersistentVolume, metadata: {name: pv}, spec: {"
                   "capacity: {storage: 1}, accessModes: [ReadWriteOnce], local: {path: /d},"
                   " nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key:"
                   " kubernetes.io/hostname, operator: In, values: [n1]}]}]}}}}");
        add(h, (struct running){ "a", "n1", "2", cases[i].owner, cases[i].meta, cases[i].spec });
        add_fixed(h, "fixed", "n2", "2");
        submit(h, "big", "4");
        t_bool(t, host_saw(h, "evict *"), i + 1 == MST_COUNT(cases));
        host_free(h);
    }
}

static void test_fewest_pods_that_fit_elsewhere(struct mst_test *t)
{
    for (int whole = 0; whole < 2; whole++) {
        struct host *h = cluster(4, "moveMinRuntime: 0s");
        add(h, (struct running){ "a", "n1", .cpu = "1" });
        add(h, (struct running){ "b", "n1", .cpu = "1" });
        add(h, (struct running){ "c", "n2", .cpu = "3" });
        add_fixed(h, "f3", "n3", whole ? "1" : "3");
        add_fixed(h, "f4", "n4", "3");
        submit(h, "big", "4");
        t_bool(t, host_saw(h, "evict default/c *"), whole);
        t_int(t, host_count(h, "evict "), whole ? 1 : 2);
        host_free(h);
    }
}

static void test_terminating_pods_are_awaited(struct mst_test *t)
{
    struct host *h = cluster(2, "moveMinRuntime: 0s");
    add(h, (struct running){ "a", "n1", .cpu = "2" });
    add_fixed(h, "leaving", "n2", "2");
    host_delete(h, "leaving");
    submit(h, "big", "4");
    host_wait(h, 40);
    t_ok(t, !host_saw(h, "evict *"));
    host_wait(h, 60); /* it is stuck */
    t_ok(t, host_saw(h, "evict default/a *"));
    host_free(h);
}

static void test_holds_end_without_a_replacement(struct mst_test *t)
{
    struct host *h = moving();
    host_remove(h, MST_KIND_POD, "a");
    submit(h, "small", "2");
    add(h, (struct running){ "larger", NULL, "3", .owner = "a" });
    host_wait(h, 130);
    t_ok(t, host_saw(h, "bind default/big n1") && !host_saw(h, "bind default/small *"));
    host_wait(h, 15);
    t_ok(t, host_saw(h, "bind default/small n2"));
    host_free(h);
}

static void test_victim_that_never_ends(struct mst_test *t)
{
    struct host *h = moving();
    host_wait(h, 150);
    t_ok(t, host_saw(h, "event default/big ConsolidationFailed: the job did not start *"));
    t_int(t, ended(h, MST_MOVE_EXPIRED), 1);
    submit(h, "small", "2");
    t_ok(t, host_saw(h, "bind default/small *"));
    host_free(h);
}

static void test_higher_priority_ignores_holds(struct mst_test *t)
{
    struct host *h = moving();
    host_add(h, (struct host_pod_spec){ .name = "urgent", .cpu = "2", .priority = 7 });
    host_run(h);
    t_ok(t, host_saw(h, "bind default/urgent *"));
    host_free(h);
}

static void test_refused_eviction_ends_the_move(struct mst_test *t)
{
    struct host *h = cluster(2, "moveMinRuntime: 0s, reserveAfter: Never");
    h->evictions = HOST_BINDS_FAIL;
    add(h, (struct running){ "a", "n1", .cpu = "2" });
    add_fixed(h, "fixed", "n2", "2");
    submit(h, "big", "4");
    t_ok(t, host_saw(h, "event default/big ConsolidationFailed: a pod in the way *"));
    submit(h, "small", "2");
    t_ok(t, host_saw(h, "bind default/small *"));
    host_remove(h, MST_KIND_POD, "small");
    host_wait(h, 1700);
    t_int(t, host_count(h, "evict "), 1);
    t_int(t, ended(h, MST_MOVE_REFUSED), 1);
    host_free(h);
}

static void test_nothing_moves_if_the_rehearsal_ends_too_late(struct mst_test *t)
{
    static const char *const cases[] = { "in time", "refused", "deleted", "started", "expired" };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i]);
        struct host *h = cluster(2, "moveMinRuntime: 0s");
        h->rehearses = h->rehearsals_hang = true;
        host_restart(h);
        add(h, (struct running){ "a", "n1", .cpu = "2" });
        add_fixed(h, "fixed", "n2", "2");
        submit(h, "big", "4");
        t_int(t, host_count(h, "rehearse "), 1);
        if (!strcmp(cases[i], "deleted"))
            host_remove(h, MST_KIND_POD, "big");
        if (!strcmp(cases[i], "started"))
            host_node(h, "n3", "cpu: 4", NULL);
        host_wait(h, strcmp(cases[i], "expired") ? 2 : 400);
        host_answer(h, h->last_rehearsal, strcmp(cases[i], "refused") ? NULL : "no");
        host_wait(h, 2);
        t_int(t, host_count(h, "evict "), i == 0);
        t_int(t, h->engine->consolidation->holds.n, i ? 0 : 2);
        t_int(t, h->engine->evictions.n, 0);
        host_free(h);
    }
}

/* A tenant submits a job, and deletes it once the victim has been evicted. */
static void test_workload_is_moved_ever_less_often(struct mst_test *t)
{
    struct host *h = cluster(2, "moveMinRuntime: 0s");
    int moves = 0;
    add(h, (struct running){ "a", "n1", .cpu = "2" });
    add_fixed(h, "fixed", "n2", "2");
    for (int minute = 0; minute < 8 * 60; minute += 10) {
        host_forget(h);
        submit(h, "big", "4");
        host_remove(h, MST_KIND_POD, "big");
        if (host_saw(h, "evict default/a *")) {
            moves++;
            host_remove(h, MST_KIND_POD, "a");
            add(h, (struct running){ "a", "n1", .cpu = "2" });
        }
        host_wait(h, 600);
    }
    t_int(t, moves, 5); /* with pauses of 0.5, 1, 2 and 4 hours */
    t_int(t, ended(h, MST_MOVE_WITHDRAWN), 5);
    host_free(h);
}

static void test_withdrawn_job_pauses_its_namespace(struct mst_test *t)
{
    struct host *h = moving();
    host_remove(h, MST_KIND_POD, "big");
    host_remove(h, MST_KIND_POD, "a");
    add(h, (struct running){ "b", "n1", .cpu = "2" });
    submit(h, "big", "4");
    host_wait(h, 580);
    t_ok(t, !host_saw(h, "evict default/b *"));
    host_wait(h, 20);
    t_ok(t, host_saw(h, "evict default/b *"));
    host_free(h);
}

static void test_minimum_run_time_and_rate(struct mst_test *t)
{
    struct host *h = cluster(4, "maxMovesPerHour: 1");
    add(h, (struct running){ "a", "n1", .cpu = "2" });
    add(h, (struct running){ "b", "n2", .cpu = "2" });
    add_fixed(h, "f3", "n3", "2");
    add_fixed(h, "f4", "n4", "2");
    submit(h, "big", "4");
    host_wait(h, 590);
    t_ok(t, !host_saw(h, "evict *"));
    host_wait(h, 5);
    t_ok(t, host_saw(h, "evict default/a *"));
    host_remove(h, MST_KIND_POD, "a");
    submit(h, "next", "4");
    host_wait(h, 3580);
    t_int(t, host_count(h, "evict "), 1);
    host_wait(h, 20);
    t_ok(t, host_saw(h, "evict default/b *"));
    host_free(h);
}

#define MEMBER "schedulingGroup: {podGroupName: g}, "

/* Only g1 is in the way. */
static struct host *gang_in_the_way(const char *meta_of_g2)
{
    struct host *h = cluster(3, "moveMinRuntime: 0s");
    host_gang(h, "g", 2, NULL);
    add(h, (struct running){ "g1", "n1", "2", "g", .spec = MEMBER });
    add(h, (struct running){ "g2", "n2", "2", "g", meta_of_g2, MEMBER });
    add_fixed(h, "f2", "n2", "2");
    add_fixed(h, "f3", "n3", "2");
    return h;
}

static void test_gang_moves_whole_or_not_at_all(struct mst_test *t)
{
    struct host *h = gang_in_the_way("");
    submit(h, "big", "4");
    t_ok(t, !host_saw(h, "evict *"));
    host_free(h);

    h = gang_in_the_way(NULL);
    submit(h, "big", "4");
    t_int(t, host_count(h, "evict "), 2);
    host_remove(h, MST_KIND_POD, "g1");
    host_remove(h, MST_KIND_POD, "g2");
    submit(h, "thief", "2");
    add(h, (struct running){ "g3", NULL, "2", "g", .spec = MEMBER });
    add(h, (struct running){ "g4", NULL, "2", "g", .spec = MEMBER });
    host_wait(h, 2);
    t_ok(t, host_saw(h, "bind default/big n1") && !host_saw(h, "bind default/thief *"));
    t_ok(t, host_saw(h, "bind default/g3 *") && host_saw(h, "bind default/g4 *"));
    host_free(h);
}

static void test_half_evicted_gang_is_completed(struct mst_test *t)
{
    for (int restart = 0; restart < 2; restart++) {
        struct host *h = gang_in_the_way(NULL);
        h->evictions = HOST_BINDS_HANG;
        host_add(h, (struct host_pod_spec){ .name = "big", .cpu = "4" });
        host_run(h);
        h->now += 6 * HOST_SECOND;
        (void)host_step(h);
        const struct mst_effect *second = &h->out.list.v[h->out.list.n - 1];
        t_ok(t, second->kind == MST_EFFECT_EVICT && second[-1].kind == MST_EFFECT_EVICT);
        host_evict(h, second - 1);
        if (restart)
            host_restart(h);
        else
            host_answer(h, second->id, "the server said no");
        h->evictions = HOST_BINDS_WORK;
        host_forget(h);
        host_wait(h, 3);
        /* Only the scheduler's name in the message lets a pod that stays get its finalizer back. */
        t_ok(t, host_saw(h, "evict default/g2 DisruptionTarget: default-scheduler: *"));
        host_free(h);
    }
}

static void test_waiting_gang(struct mst_test *t)
{
    struct host *h = cluster(3, "moveMinRuntime: 0s");
    add(h, (struct running){ "a", "n1", .cpu = "1" });
    add(h, (struct running){ "b", "n2", .cpu = "1" });
    add_fixed(h, "fixed", "n3", "2");
    host_gang(h, "job", 2, NULL);
    host_add(h, (struct host_pod_spec){ .name = "j1", .cpu = "4", .group = "job" });
    host_add(h, (struct host_pod_spec){ .name = "j2", .cpu = "4", .group = "job" });
    host_wait(h, 7);
    t_ok(t, host_saw(h, "event default/job Consolidating: moving 2 pods *"));
    host_remove(h, MST_KIND_POD, "a");
    submit(h, "thief", "1");
    host_remove(h, MST_KIND_POD, "b");
    host_run(h);
    t_int(t, host_count(h, "bind default/j"), 2);
    t_ok(t, !host_saw(h, "bind default/thief *"));
    host_free(h);
}

static void test_nothing_moves_for_a_refused_gang(struct mst_test *t)
{
    for (int priority = 0; priority < 2; priority++) {
        struct host *h = cluster(2, "moveMinRuntime: 0s");
        add(h, (struct running){ "a", "n1", .cpu = "2" });
        add_fixed(h, "fixed", "n2", "2");
        host_gang(h, "job", 1, NULL);
        host_add(h, (struct host_pod_spec){ .name = "j1", .cpu = "4", .group = "job" });
        host_wait(h, 1);
        host_add(h, (struct host_pod_spec){ "j2", "4", "job", .priority = 7 * priority });
        host_wait(h, 7);
        t_bool(t, host_saw(h, "evict *"), priority == 0);
        host_free(h);
    }
}

static void test_replacements_count_in_spreading(struct mst_test *t)
{
    struct host *h = cluster(2, "moveMinRuntime: 0s");
    add(h, (struct running){ "a", "n1", "1", .meta = MARK "labels: {app: x}, " });
    add_fixed(h, "fixed", "n2", "4");
    host_apply(h, "{apiVersion: v1, kind: Pod, metadata: {name: job, namespace: default, labels: "
                  "{app: x}}, spec: {containers: [{name: c, image: i, resources: {requests: "
                  "{cpu: 1}}}], topologySpreadConstraints: [{maxSkew: 1, topologyKey: "
                  "kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: "
                  "{matchLabels: {app: x}}}]}}");
    host_wait(h, 7);
    t_ok(t, !host_saw(h, "evict *") && !host_saw(h, "bind default/job *"));
    host_free(h);
}

static void test_replacement_is_not_parked_behind_an_equal_pod(struct mst_test *t)
{
    struct host *h = moving();
    add(h, (struct running){ "twin", NULL, .cpu = "2" });
    add_fixed(h, "intruder", "n2", "1");
    host_wait(h, 2);
    add(h, (struct running){ "a2", NULL, "2", .owner = "a" });
    host_wait(h, 2);
    host_remove(h, MST_KIND_POD, "intruder");
    host_wait(h, 20);
    t_ok(t, host_saw(h, "bind default/a2 n2") && !host_saw(h, "bind default/twin *"));
    host_free(h);
}

static void test_new_leader_holds_the_destination(struct mst_test *t)
{
    struct host *h = moving();
    host_restart(h);
    host_add(h, (struct host_pod_spec){ .name = "other",
                                        .cpu = "2",
                                        .more = "nodeSelector: {kubernetes.io/hostname: n2}" });
    host_wait(h, 20);
    host_remove(h, MST_KIND_POD, "a");
    add(h, (struct running){ "a2", NULL, "2", .owner = "a" });
    host_wait(h, 2);
    t_ok(t, host_saw(h, "bind default/big n1") && host_saw(h, "bind default/a2 n2"));
    t_int(t, host_count(h, "evict "), 1);
    host_free(h);
}

static void test_round_goes_on_after_a_spent_budget(struct mst_test *t)
{
    struct host *h = cluster(2, "moveMinRuntime: 0s");
    add(h, (struct running){ "a", "n1", .cpu = "2" });
    add_fixed(h, "fixed", "n2", "2");
    submit(h, "hopeless", "5");
    host_add(h, (struct host_pod_spec){ .name = "big", .cpu = "4" });
    host_run(h);
    while (mst_backlog_may_plan(h->engine))
        mst_backlog_charge_plan(h->engine, 1);
    mst_backlog_charge_plan(h->engine, -1);
    h->engine->now_ns = h->now += 10 * HOST_SECOND;
    mst_consolidation_policy.before_pop(h->engine);
    t_int(t, h->engine->consolidation->next_job, 1);
    t_int(t, h->engine->consolidation->holds.n, 0);
    h->now += HOST_SECOND / 1000;
    host_run(h);
    t_ok(t, host_saw(h, "evict default/a *"));
    host_free(h);
}

MST_TEST_MAIN(T(test_both_nodes_are_held), T(test_who_is_not_moved),
              T(test_fewest_pods_that_fit_elsewhere), T(test_terminating_pods_are_awaited),
              T(test_holds_end_without_a_replacement), T(test_victim_that_never_ends),
              T(test_higher_priority_ignores_holds), T(test_refused_eviction_ends_the_move),
              T(test_nothing_moves_if_the_rehearsal_ends_too_late),
              T(test_workload_is_moved_ever_less_often), T(test_withdrawn_job_pauses_its_namespace),
              T(test_minimum_run_time_and_rate), T(test_gang_moves_whole_or_not_at_all),
              T(test_half_evicted_gang_is_completed), T(test_waiting_gang),
              T(test_nothing_moves_for_a_refused_gang), T(test_replacements_count_in_spreading),
              T(test_replacement_is_not_parked_behind_an_equal_pod),
              T(test_new_leader_holds_the_destination), T(test_round_goes_on_after_a_spent_budget))
