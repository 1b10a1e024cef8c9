/* The smallest change that would let something run: each kind, and that it really would help. */
#include "engine_helper.h"
#include "tap.h"

static void explain(struct host *h, const char *pod, const char *group, struct mst_explanation *out)
{
    (void)mst_explain(h->engine,
                      group ? (struct mst_ref){ MST_ENTITY_GROUP, host_group(h, group) }
                            : mst_pod_ref(host_pod(h, pod)),
                      h->now, &h->arena, out, &h->out);
    mst_engine_check(h->engine);
}

static const struct mst_fix *find(const struct mst_explanation *e, mst_fix_kind kind)
{
    for (uint32_t i = 0; i < e->fixes.n; i++)
        if (e->fixes.v[i].kind == kind)
            return &e->fixes.v[i];
    return NULL;
}

/* Kind and text of every fix, a line each. */
static struct mst_str texts(struct host *h, const struct mst_explanation *e)
{
    struct mst_str all = MST_STR("");
    for (uint32_t i = 0; i < e->fixes.n; i++)
        all = mst_arena_printf(&h->arena, "%.*s%.*s\n", MST_ARG(all), MST_ARG(e->fixes.v[i].text));
    return all;
}

static void gang(struct host *h, int min, uint32_t n, const char *cpu)
{
    static const char *const names[] = { "a", "b", "c", "d", "e", "f" };
    host_gang(h, "g", min, NULL);
    for (uint32_t i = 0; i < n; i++)
        host_add(h, (struct host_pod_spec){ .name = names[i], .group = "g", .cpu = cpu });
}

static void test_explain_fix_free(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 4", NULL);
    host_node(h, "n2", "cpu: 8", NULL);
    host_add(h, (struct host_pod_spec){ .name = "x", .cpu = "3" }); /* takes n2, the emptier one */
    host_run(h);
    host_add(h, (struct host_pod_spec){ .name = "p", .cpu = "6" });
    host_run(h);
    struct mst_explanation e;
    explain(h, "p", NULL, &e);
    const struct mst_fix *fix = find(&e, MST_FIX_FREE);
    t_ok(t, fix != NULL);
    if (fix) {
        t_str(t, fix->node, "n2");
        t_str(t, fix->resource, "cpu");
        t_int(t, fix->amount, 3000);
        t_str(t, fix->text, "free 3 cpu on n2: stop pod/x");
        t_str(t, fix->commands.v[0], "kubectl delete -n default pod/x");
    }
    fix = find(&e, MST_FIX_NODES);
    t_ok(t, fix && fix->count == 1);
    if (fix)
        t_str(t, fix->text, "add 1 node like n2");
    host_free(h);
}

static void test_explain_fix_gang(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 4", NULL);
    gang(h, 6, 6, "2");
    host_run(h);
    struct mst_explanation e;
    explain(h, NULL, "g", &e);
    t_str(t, texts(h, &e), "add 2 nodes like n1\n");
    t_int(t, find(&e, MST_FIX_NODES)->count, 2);
    /* It is true. */
    host_node(h, "n2", "cpu: 4", NULL);
    host_wait(h, 60);
    t_bool(t, host_saw(h, "bind *"), false);
    host_node(h, "n3", "cpu: 4", NULL);
    host_wait(h, 60);
    t_ok(t, host_saw(h, "group default/g True Scheduled: "));
    host_free(h);
}

/* A full node is a shape like an empty one; one that takes nobody, empty or not, is no answer. */
static void test_explain_fix_no_shape_helps(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 1", NULL);
    host_node(h, "n2", "cpu: 8", "unschedulable: true");
    gang(h, 2, 2, "2");
    host_run(h);
    struct mst_explanation e;
    explain(h, NULL, "g", &e);
    t_ok(t, find(&e, MST_FIX_NODES) == NULL);
    t_ok(t, find(&e, MST_FIX_MIN_COUNT) == NULL); /* not even one fits */
    host_free(h);
}

static void test_explain_fix_existence_and_gates(struct mst_test *t)
{
    struct host *h = host_new(false);
    struct mst_explanation e;
    host_node(h, "n1", "cpu: 9", NULL);
    host_add(h, (struct host_pod_spec){
                    .name = "a", .group = "g", .more = "schedulingGates: [{name: x}]" });
    explain(h, NULL, "g", &e);
    t_str(t, texts(h, &e),
          "create the PodGroup default/g, and wait until the owner of the scheduling gate x "
          "releases default/a\n");
    host_gang(h, "g", 3, NULL);
    explain(h, NULL, "g", &e);
    t_str(t, texts(h, &e),
          "wait until the owner of the scheduling gate x releases default/a, "
          "and create 2 more pods like default/a\n");
    t_int(t, e.fixes.v[0].commands.n, 0);
    t_int(t, find(&e, MST_FIX_MEMBERS)->count, 2);
    host_add(h, (struct host_pod_spec){
                    .name = "b", .group = "g", .more = "schedulingGates: [{name: z}]" });
    explain(h, NULL, "g", &e);
    t_str(t, e.cause, "scheduling gates hold 2 pods; it has only 2 of its 3 required pods");
    host_free(h);
}

/*
 * A lone pod that would need more than any node offers: nothing to free, no node like one we have.
 */
static void test_explain_fix_nothing_helps(struct mst_test *t)
{
    struct host *h = host_new(false);
    struct mst_explanation e;
    host_node(h, "n1", "cpu: 1", NULL);
    host_add(h, (struct host_pod_spec){ .name = "p", .cpu = "2" });
    host_run(h);
    explain(h, "p", NULL, &e);
    t_ok(t, find(&e, MST_FIX_NODES) == NULL);
    t_ok(t, find(&e, MST_FIX_FREE) == NULL);
    host_free(h);
}

static void test_explain_fix_without_nodes(struct mst_test *t)
{
    struct host *h = host_new(false);
    struct mst_explanation e;
    gang(h, 2, 2, "1");
    host_run(h);
    explain(h, NULL, "g", &e);
    t_bool(t, e.feasible, false);
    t_ok(t, find(&e, MST_FIX_NODES) == NULL);
    host_free(h);
}

static void test_two_causes(struct mst_test *t)
{
    struct host *h = host_new(false);
    struct mst_explanation e;
    host_node(h, "n1", "cpu: 4", "taints: [{key: k, effect: NoSchedule}]");
    host_add(h, (struct host_pod_spec){ .name = "p", .cpu = "5" });
    explain(h, "p", NULL, &e);
    t_str(t, e.cause,
          "the taint k:NoSchedule is not tolerated; "
          "a pod requests 5 cpu, but the largest suitable node has 4");
    t_str(t, texts(h, &e),
          "tolerate k:NoSchedule, if the job may use those nodes, and request at most 4 cpu per "
          "pod\n");
    host_free(h);
}

static void test_only_needed_nodes_are_uncordoned(struct mst_test *t)
{
    struct host *h = host_new(false);
    struct mst_explanation e;
    host_node(h, "n1", "cpu: 2", "unschedulable: true");
    host_node(h, "n2", "cpu: 4", "unschedulable: true");
    gang(h, 2, 2, "2");
    explain(h, NULL, "g", &e);
    t_str(t, texts(h, &e), "uncordon n2\n");
    host_free(h);
}

static void test_trials_leave_no_trace(struct mst_test *t)
{
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = host_new(upstream);
        struct mst_explanation e;
        MST_AUTO(mst_buf) before = { 0 };
        MST_AUTO(mst_buf) after = { 0 };
        host_node(h, "n1", "cpu: 6", NULL);
        host_node(h, "n2", "cpu: 8", "unschedulable: true");
        host_node(h, "n3", "cpu: 8", "taints: [{key: k, effect: NoSchedule}]");
        host_add(h, (struct host_pod_spec){ .name = "x", .cpu = "3", .more = "nodeName: n1" });
        gang(h, 4, 3, "2");
        host_run(h);
        mst_cluster_dump(mst_engine_cluster(h->engine), &before);
        const uint32_t label_sets = mst_engine_cluster(h->engine)->nodes.label_sets.n;
        explain(h, NULL, "g", &e);
        mst_cluster_dump(mst_engine_cluster(h->engine), &after);
        t_ok(t, e.fixes.n >= 3);
        t_int(t, mst_engine_cluster(h->engine)->nodes.label_sets.n, label_sets);
        t_ok(t, mst_str_eq(mst_buf_span(&before), mst_buf_span(&after)));
        const struct mst_str first = texts(h, &e);
        explain(h, NULL, "g", &e);
        t_str(t, texts(h, &e), first.p);
        host_free(h);
    }
}

static void test_backfill(struct mst_test *t)
{
    struct host *h = host_new(false);
    struct mst_explanation e;
    host_node(h, "n1", "cpu: 4", NULL);
    host_add(h, (struct host_pod_spec){
                    .name = "x", .cpu = "2", .more = "nodeName: n1, activeDeadlineSeconds: 7230" });
    gang(h, 2, 2, "2");
    host_wait(h, 3600);
    host_add(h, (struct host_pod_spec){
                    .name = "p", .cpu = "2", .more = "activeDeadlineSeconds: 9000" });
    host_run(h);
    explain(h, "p", NULL, &e);
    t_str(t, e.short_cause, "reserved for another job");
    t_str(t, e.fixes.v[0].manifest, "activeDeadlineSeconds: 3000\n");
    host_wait(h, 600); /* the margin */
    host_add(h, (struct host_pod_spec){
                    .name = "q", .cpu = "2", .more = "activeDeadlineSeconds: 3000" });
    host_run(h);
    t_ok(t, host_saw(h, "bind default/q n1"));
    host_free(h);
}

static void test_shell_words(struct mst_test *t)
{
    MST_AUTO(mst_buf) out = { 0 };
    mst_shell_word(&out, MST_STR("pod/a-1.b"));
    mst_shell_word(&out, MST_STR("a'; $(b)"));
    mst_shell_word(&out, MST_STR(""));
    t_str(t, mst_buf_span(&out), " pod/a-1.b 'a'\\''; $(b)' ''");
}

MST_TEST_MAIN(T(test_two_causes), T(test_only_needed_nodes_are_uncordoned),
              T(test_trials_leave_no_trace), T(test_backfill), T(test_shell_words),
              T(test_explain_fix_free), T(test_explain_fix_gang),
              T(test_explain_fix_no_shape_helps), T(test_explain_fix_existence_and_gates),
              T(test_explain_fix_nothing_helps), T(test_explain_fix_without_nodes))
