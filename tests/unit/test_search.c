/* The placement search and the attempt's budget, as conditions and explanations show them. */
#include "context/context.h"
#include "gang_loads.h"
#include "tap.h"

#define TERM(kind, app)                                                                            \
    "affinity: {" kind ": {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: "        \
    "kubernetes.io/hostname, labelSelector: {matchLabels: {app: " app "}}}]}}"
#define MEMBER "schedulingGroup: {podGroupName: g}, "
#define URGENT "priorityClassName: p7, "

static void add_pod(struct host *h, const char *name, const char *app, int cpu, const char *spec)
{
    host_apply(
        h, mst_arena_printf(
               &h->arena,
               "apiVersion: v1\nkind: Pod\nmetadata: {name: %s, namespace: default, labels: {app: "
               "%s}}\n"
               "spec: {containers: [{name: c, image: i, resources: {requests: {cpu: %d}}}], %s}\n",
               name, app, cpu, spec)
               .p);
}

/* Nodes n0, ... and a gang of members m0, ..., with one digit of CPUs each. */
static struct host *gang_on(struct host *h, const char *nodes, const char *members,
                            const char *spec)
{
    for (int i = 0; nodes[i]; i++)
        host_node(h, mst_arena_printf(&h->arena, "n%d", i).p,
                  mst_arena_printf(&h->arena, "cpu: %c", nodes[i]).p, NULL);
    host_gang(h, "g", (int)strlen(members), strstr(spec, URGENT) ? URGENT : NULL);
    for (int i = 0; members[i]; i++)
        add_pod(h, mst_arena_printf(&h->arena, "m%d", i).p, "g", members[i] - '0', spec);
    return h;
}

static struct mst_explanation explain(struct host *h)
{
    struct mst_explanation e;
    (void)mst_explain(h->engine, mst_group_ref(&h->engine->cluster, host_group(h, "g")), h->now,
                      &h->arena, &e, &h->out);
    return e;
}

static bool condition_has(struct host *h, const char *text)
{
    const char *message =
        h->engine->cluster.groups.v[host_group(h, "g")].initially_scheduled.message.p;
    return message && strstr(message, text);
}

static void test_search_needs_no_unrelated_victim(struct mst_test *t)
{
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = gang_on(host_new(upstream), "42", "24", MEMBER);
        t_bool(t, explain(h).feasible, !upstream);
        host_step(h);
        t_bool(t, host_saw(h, "bind default/m0 n1") && host_saw(h, "bind default/m1 n0"),
               !upstream);
        t_bool(t, condition_has(h, "placed by search"), !upstream);
        host_free(h);
    }
}

static void test_explain_respects_the_topology_constraint(struct mst_test *t)
{
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = host_with(upstream, NULL, "TopologyAwareWorkloadScheduling=true");
        for (int i = 0; i < 2; i++)
            host_apply(h,
                       mst_arena_printf(&h->arena,
                                        "apiVersion: v1\nkind: Node\nmetadata: {name: n%d, labels: "
                                        "{rack: r%d}}\nstatus: {allocatable: {cpu: 4, pods: 9}}",
                                        i, i)
                           .p);
        host_gang(h, "g", 2, "schedulingConstraints: {topology: [{key: rack}]}");
        add_pod(h, "a", "g", 3, MEMBER);
        add_pod(h, "b", "g", 3, MEMBER);
        const struct mst_explanation e = explain(h);
        t_bool(t, e.feasible, false);
        t_int(t, e.would_fit, 1);
        for (uint32_t i = 0; i < e.fixes.n; i++)
            t_ok(t, e.fixes.v[i].kind != MST_FIX_NOTHING_NEEDED);
        host_run(h);
        t_ok(t, !host_saw(h, "bind *"));
        host_free(h);
    }
}

static void test_search_colocates_in_either_order(struct mst_test *t)
{
    for (int order = 0; order < 2; order++) {
        struct host *h = host_new(false);
        host_node(h, "eight", "cpu: 8", NULL);
        host_node(h, "ten", "cpu: 10", "taints: [{key: k, effect: PreferNoSchedule}]");
        host_gang(h, "g", 2, NULL);
        for (int i = 0; i < 2; i++, h->now += HOST_SECOND) {
            if (i == order)
                add_pod(h, "a", "a", 8, MEMBER);
            else
                add_pod(h, "b", "b", 2, MEMBER TERM("podAffinity", "a"));
        }
        host_step(h);
        t_ok(t, host_saw(h, "bind default/a ten") && host_saw(h, "bind default/b ten"));
        t_ok(t, condition_has(h, "placed by search"));
        host_free(h);
    }
}

static void test_search_reports_why(struct mst_test *t)
{
    static const struct {
        const char *config, *nodes, *members, *spec, *text;
    } cases[] = {
        { GANG_ARGS("searchBudget: 1"), "42", "34", MEMBER,
          "proven infeasible: the required pods request 7 cpu, and the candidate nodes have 6 "
          "free" },
        { NULL, "3311", "223", MEMBER, "proven infeasible: at most 2 of 3 required pod(s) fit" },
        { NULL, "544", "155", MEMBER,
          "proven infeasible: at most 1 of 2 required pod(s) like m1 fit" },
        { NULL, "99", "123", MEMBER TERM("podAntiAffinity", "g"),
          "proven infeasible: the anti-affinity of pods like m0 needs 3 value(s) of "
          "kubernetes.io/hostname, and the nodes that fit have 2" },
        { NULL, "55", "442", MEMBER,
          "proven infeasible: no assignment of the required pods to nodes passes all filters" },
        { GANG_ARGS("searchBudget: 1"), "42", "24", MEMBER,
          "search budget exhausted: a placement may exist" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].text);
        struct host *h = gang_on(host_with(false, cases[i].config, NULL), cases[i].nodes,
                                 cases[i].members, cases[i].spec);
        t_str(t, explain(h).search.text, cases[i].text);
        host_step(h);
        t_ok(t, condition_has(h, cases[i].text));
        host_free(h);
    }
}

static void test_search_is_skipped(struct mst_test *t)
{
    struct host *h = gang_on(host_new(false), "44", "333", MEMBER);
    t_int(t, explain(h).search.result, MST_SEARCH_INFEASIBLE);
    t_int(t, explain(h).search.steps, 0);
    host_free(h);
    h = gang_on(host_with(false, GANG_ARGS("searchBudget: 0"), NULL), "42", "24", MEMBER);
    t_int(t, explain(h).search.result, MST_SEARCH_NOT_RUN);
    host_free(h);
}

static void test_search_rejects_bad_budgets(struct mst_test *t)
{
    static const char *const cases[][2] = {
        { GANG_ARGS("searchBudget: -1"), "searchBudget: Invalid value: -1" },
        { GANG_ARGS("attemptBudget: 5"), "at least twice searchBudget" },
        { GANG_ARGS("budget: 5"), "unknown field" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = host_new(false);
        struct mst_config config = { .gates = h->config.gates };
        t_ok(t,
             !mst_config_read(&config, &h->registry, h->syms, mst_str_of(cases[i][0]), &h->diags));
        t_ok(t, h->diags.list.n && strstr(h->diags.list.v[0].text.p, cases[i][1]));
        mst_config_done(&config);
        host_free(h);
    }
}

/* The greedy pass stops at the affinity of a; what blocks the search is the capacity for b. */
static void test_search_failure_is_requeued_by_what_blocked_it(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n0", "cpu: 4", NULL);
    add_pod(h, "other", "x", 2, "nodeName: n0");
    host_gang(h, "g", 2, NULL);
    add_pod(h, "a", "a", 1, MEMBER TERM("podAffinity", "b"));
    add_pod(h, "b", "b", 3, MEMBER);
    host_wait(h, 60);
    host_remove(h, MST_KIND_POD, "other");
    host_wait(h, 1);
    t_ok(t, host_saw(h, "bind default/a n0"));
    host_free(h);
}

/* Two claims cannot share one volume; with a second volume the search places the gang. */
static void test_search_reserves_volumes(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n0", "cpu: 4", NULL);
    host_node(h, "n1", "cpu: 2", NULL);
    host_gang(h, "g", 2, NULL);
    host_apply(
        h,
        "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: local}\nprovisioner: "
        "kubernetes.io/no-provisioner\nvolumeBindingMode: WaitForFirstConsumer");
    for (int i = 0; i < 2; i++) {
        host_apply(h, mst_arena_printf(&h->arena,
                                       "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: "
                                       "{name: c%d, namespace: default}\n"
                                       "spec: {storageClassName: local, accessModes: "
                                       "[ReadWriteOnce], resources: {requests: {storage: 1Gi}}}",
                                       i)
                          .p);
        add_pod(h, i ? "b" : "a", "g", 2 + 2 * i,
                mst_arena_printf(&h->arena,
                                 MEMBER
                                 "volumes: [{name: v, persistentVolumeClaim: {claimName: c%d}}]",
                                 i)
                    .p);
    }
    for (int i = 0; i < 2; i++) {
        host_apply(h,
                   mst_arena_printf(&h->arena,
                                    "apiVersion: v1\nkind: PersistentVolume\nmetadata: {name: "
                                    "v%d}\nstatus: {phase: Available}\n"
                                    "spec: {storageClassName: local, accessModes: [ReadWriteOnce], "
                                    "capacity: {storage: 1Gi}, hostPath: {path: /v}}",
                                    i)
                       .p);
        t_int(t, explain(h).search.result, i ? MST_SEARCH_PLACED : MST_SEARCH_EXHAUSTED);
    }
    host_step(h);
    t_int(t, h->engine->cluster.groups.v[host_group(h, "g")].scheduled_count, 2);
    host_free(h);
}

static void test_search_finds_tight_packings(struct mst_test *t)
{
    for (uint64_t seed = 0; seed < 10; seed++) {
        struct host *h = host_new(false);
        h->unchecked = true;
        load_tight_gang(h, seed, 0);
        host_step(h);
        t_int(t, h->engine->cluster.groups.v[host_group(h, "g")].scheduled_count, 64);
        host_free(h);
    }
}

/* Checking every member for every candidate victim would take more than twice these steps. */
static void test_reprieve_checks_only_affected_members(struct mst_test *t)
{
    enum { NODES = 200, MEMBERS = 100 };
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = host_new(upstream);
        const struct mst_cluster *c = &h->engine->cluster;
        h->unchecked = true;
        load_repelling_gang(h, NODES, MEMBERS);
        host_step(h);
        t_ok(t, condition_has(h, "preempting 200 victims"));
        t_ok(t, MST_DEFAULT_BUDGETS.attempt - h->engine->steps < (int64_t)5 * NODES * MEMBERS);
        t_int(t, c->nominated_pod_count, MEMBERS);
        for (uint32_t row = 0; row < NODES; row++)
            t_ok(t, c->nodes.nominated_count[row] <= 1);
        host_free(h);
    }
}

/* Victims that count in the members' spreading need a check of all members each. */
static void test_spent_budget_evicts_nothing_unchecked(struct mst_test *t)
{
    for (int i = 0; i < 3; i++) {
        const bool spent = i > 0, linked = i < 2;
        struct host *h =
            host_with(false, spent ? GANG_ARGS("searchBudget: 0, attemptBudget: 0") : NULL, NULL);
        gang_on(h, "44", "11",
                MEMBER URGENT
                "topologySpreadConstraints: [{maxSkew: 9, whenUnsatisfiable: DoNotSchedule, "
                "topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: g}}}]");
        for (int k = 0; k < 8; k++)
            add_pod(h, mst_arena_printf(&h->arena, "low%d", k).p, linked ? "g" : "x", 1,
                    k % 2 ? "nodeName: n0" : "nodeName: n1");
        host_step(h);
        t_ok(t, condition_has(h, spent && linked ? "attempt budget exhausted"
                                                 : "preempting 2 victims"));
        t_bool(t, host_saw(h, "evict *"), !(spent && linked));
        host_free(h);
    }
}

/* The scores prefer n2 and n3, whose pods matter least; the ranking prefers n1 and n0. */
static void test_preemption_without_steps_uses_free_nodes(struct mst_test *t)
{
    struct host *h = host_with(
        false,
        "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: "
        "[{pluginConfig: [{name: DefaultPreemption, args: {searchBudget: 0}}]}]}",
        NULL);
    gang_on(h, "4455", "44", MEMBER URGENT);
    add_pod(h, "oldest", "x", 4, "nodeName: n0");
    host_get(h, MST_KIND_POD, "oldest")->u.pod.status.start_time =
        (struct mst_time){ .unix_s = 1, .set = true };
    host_update(h, MST_KIND_POD, "oldest");
    for (int k = 0; k < 4; k++)
        add_pod(h, mst_arena_printf(&h->arena, "low%d", k).p, "x", 2,
                k % 2 ? "nodeName: n2" : "nodeName: n3");
    host_step(h);
    t_ok(t, condition_has(h, "preempting 2 victims"));
    t_int(t, h->engine->cluster.nodes.nominated_count[1], 1);
    host_free(h);
}

MST_TEST_MAIN(T(test_preemption_without_steps_uses_free_nodes),
              T(test_search_needs_no_unrelated_victim),
              T(test_explain_respects_the_topology_constraint),
              T(test_search_colocates_in_either_order), T(test_search_reports_why),
              T(test_search_is_skipped), T(test_search_rejects_bad_budgets),
              T(test_search_failure_is_requeued_by_what_blocked_it),
              T(test_search_reserves_volumes), T(test_search_finds_tight_packings),
              T(test_reprieve_checks_only_affected_members),
              T(test_spent_budget_evicts_nothing_unchecked))
