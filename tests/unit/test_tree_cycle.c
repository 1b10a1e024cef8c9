/*
 * test_tree_cycle.c - trees of groups through the engine. C1 to C12 are worked examples.
 */
#include "tap.h"
#include "tree_helper.h"

#define COMPOSITE(...) tree_composite(h, (struct tree_group){ .name = __VA_ARGS__ })
#define LEAF(...) tree_leaf(h, (struct tree_group){ .name = __VA_ARGS__ })
#define PODS(...) tree_pods(h, (struct tree_group){ .name = __VA_ARGS__ })

static struct host *one_node(bool upstream, const char *allocatable)
{
    struct host *h = tree_host(upstream);
    host_node(h, "n1", allocatable, NULL);
    return h;
}

static bool logged(struct host *h, const char *text)
{
    const struct mst_str log = host_log(h);
    return log.n && memmem(log.p, log.n, text, strlen(text));
}

static void arrive(struct host *h, uint32_t part)
{
    switch (part) {
    case 0: COMPOSITE("root", .min = 2); break;
    case 1: COMPOSITE("a", "root", 1); break; /* shares its name with a PodGroup */
    case 2: LEAF("a", "a", 2); break;
    case 3: PODS("a", .pods = 2); break;
    default: LEAF("b", "root", 1, 1); break;
    }
}

static void test_every_arrival_order(struct mst_test *t)
{
    for (uint32_t order = 0; order < 2 * 120; order++) {
        struct host *h = one_node(order % 2, "cpu: 3");
        uint32_t parts[] = { 0, 1, 2, 3, 4 };
        for (uint32_t n = 5, digits = order / 2; n > 0; digits /= n--) {
            t_int(t, tree_lines(h, "try "), 0);
            arrive(h, parts[digits % n]);
            parts[digits % n] = parts[n - 1];
            host_run(h);
        }
        t_int(t, tree_lines(h, "try "), 1);
        t_int(t, tree_lines(h, "bind "), 3);
        t_int(t, tree_lines(h, "group default/root True"), 1);
        host_free(h);
    }
}

static void test_failure_names_the_child(struct mst_test *t)
{
    struct host *h = one_node(false, "cpu: 3");
    COMPOSITE("root", .min = 2);
    LEAF("a", "root", 2, 2);
    COMPOSITE("mid", "root");
    LEAF("b", "mid", 2, 2);
    host_run(h);
    t_int(t, tree_lines(h, "bind "), 0);
    t_ok(t, host_saw(h, "group default/root False Unschedulable*"));
    t_ok(t, logged(h, "; child mid/b: 1 of 2 required pods fit: not enough free cpu"));
    t_ok(t, logged(h, "; inherited from composite pod group \"root\""));
    host_node(h, "n2", "cpu: 1", NULL);
    host_wait(h, 2);
    t_int(t, tree_lines(h, "bind "), 4);
    host_free(h);
}

/* C4, C5 */
static void test_failed_branch_frees_its_nodes(struct mst_test *t)
{
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = one_node(upstream, "cpu: 4");
        COMPOSITE("root");
        LEAF("a", "root", 2, 2);
        COMPOSITE("b", "root", 2);
        LEAF("b1", "b", 1, 1);
        LEAF("b2", "b", 2, 2);
        LEAF("c", "root", 2, 2);
        host_step(h);
        t_int(t, tree_lines(h, "bind default/a"), 2);
        t_int(t, tree_lines(h, "bind default/b"), 0);
        t_int(t, tree_lines(h, "bind default/c"), 2);
        t_ok(t, host_saw(h, "group default/b1 False Unschedulable*"));
        host_free(h);
    }
}

/* C6 */
static void test_quorum_of_the_root(struct mst_test *t)
{
    struct host *h = one_node(false, "cpu: 8");
    COMPOSITE("root", .min = 3);
    LEAF("a", "root", 2, 2);
    LEAF("b", "root", 2, 1);
    host_wait(h, 11);
    t_int(t, tree_lines(h, "try "), 0);
    t_ok(t, host_saw(h, "group default/root False Unschedulable: 1/3 child groups ready: b has 1/2 "
                        "pods, 1 not created yet"));
    COMPOSITE("root", .min = 1);
    host_run(h);
    t_int(t, tree_lines(h, "bind "), 2);
    host_free(h);
}

static void test_scale_up_and_deletion(struct mst_test *t)
{
    struct host *h = one_node(false, "cpu: 3");
    COMPOSITE("root", .min = 2);
    LEAF("a", "root", 1, 1);
    LEAF("b", "root", 1, 1);
    host_run(h);
    LEAF("c", "root", 2, 2);
    host_run(h);
    t_int(t, tree_lines(h, "bind "), 2);
    host_remove(h, MST_KIND_COMPOSITE_POD_GROUP, "root");
    host_node(h, "n2", "cpu: 1", NULL);
    host_wait(h, 11);
    t_int(t, tree_lines(h, "bind "), 2);
    t_ok(t, host_saw(h, "group default/c False PodGroupError: compositepodgroup/default/root not "
                        "found in workload forest"));
    COMPOSITE("root", .min = 3);
    host_run(h);
    t_int(t, tree_lines(h, "bind "), 4);
    host_free(h);
}

/* C7 */
static void test_cycle(struct mst_test *t)
{
    struct host *h = one_node(false, "cpu: 1");
    COMPOSITE("c1", "c2");
    COMPOSITE("c2", "c1");
    LEAF("a", "c2", 1, 1);
    host_wait(h, 11);
    t_ok(t, host_saw(h, "group default/c1 False CompositePodGroupError: cycle detected in "
                        "hierarchy: c1 -> c2 -> c1"));
    t_int(t, tree_lines(h, "group "), 3);
    host_remove(h, MST_KIND_COMPOSITE_POD_GROUP, "c1");
    COMPOSITE("c1");
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a-0 n1"));
    host_free(h);
}

static void test_depth(struct mst_test *t)
{
    static const int composites[] = { 3, 4, 5, 100 };
    for (uint32_t i = 0; i < 2 * MST_COUNT(composites); i++) {
        const bool upstream = i % 2;
        struct host *h = one_node(upstream, "cpu: 1");
        const char *parent = NULL;
        for (int level = 1; level <= composites[i / 2]; level++) {
            const char *name = mst_arena_printf(&h->arena, "c%d", level).p;
            COMPOSITE(name, parent);
            parent = name;
        }
        LEAF("a", parent, 1, 1);
        host_run(h);
        t_int(t, tree_lines(h, "bind "), composites[i / 2] <= 4);
        t_bool(t,
               host_saw(
                   h,
                   "group default/c1 False CompositePodGroupError: hierarchy depth exceeds maximum "
                   "allowed depth 5 at \"compositepodgroup/default/c5\""),
               composites[i / 2] > 4);
        host_free(h);
    }
}

static void test_groups_must_agree(struct mst_test *t)
{
    for (int i = 0; i < 4; i++) {
        const bool upstream = i % 2, workload = i / 2;
        struct host *h = one_node(upstream, "cpu: 1");
        COMPOSITE("root");
        COMPOSITE("mid", "root", .workload = workload ? "other" : NULL, .priority = !workload);
        LEAF("a", "mid", 1, 1);
        host_run(h);
        t_int(t, tree_lines(h, "bind "), 0);
        t_int(t, tree_lines(h, "group default/root False CompositePodGroupError"), 1);
        t_ok(t, logged(h, workload ? "does not match root workload" : "same priority"));
        host_free(h);
    }
}

static void test_gate_off_ignores_parents(struct mst_test *t)
{
    struct host *h = host_new(true);
    h->api.composite = true;
    host_node(h, "n1", "cpu: 1", NULL);
    COMPOSITE("root", .min = 2);
    LEAF("a", "root", 1, 1);
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a-0 n1"));
    host_free(h);
}

/* C10 */
static void test_victim_units(struct mst_test *t)
{
    static const int groups_marked[] = { 0, 1, 3, 5 };
    for (int level = 0; level < 4; level++) {
        struct host *h = one_node(false, "cpu: 2");
        host_node(h, "n2", "cpu: 2", "unschedulable: true");
        COMPOSITE("root", .min = 1, .whole = level == 3);
        COMPOSITE("mid", "root", 1, .whole = level == 2);
        LEAF("a", "mid", 1, 2, .whole = level > 0, .node = "n1");
        LEAF("b", "mid", 1, 1, .node = "n2");
        LEAF("c", "root", 1, 1, .node = "n2");
        host_run(h);
        t_int(t, tree_lines(h, "group "), 5); /* a new leader restores the scheduled conditions */
        host_forget(h);
        host_add(h, (struct host_pod_spec){ .name = "urgent", .priority = 9 });
        host_run(h);
        t_int(t, tree_lines(h, "evict "), level + 1);
        t_int(t, tree_lines(h, "group "), groups_marked[level]);
        host_free(h);
    }
}

/* C12 */
static void test_preemption_for_a_failed_branch(struct mst_test *t)
{
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = one_node(upstream, "cpu: 4");
        LEAF("low", .pods = 4, .node = "n1");
        COMPOSITE("root", .priority = 9);
        LEAF("a", "root", 2, 2, .priority = 9);
        LEAF("b", "root", 3, 3, .priority = 9);
        host_run(h);
        t_int(t, tree_lines(h, "evict "), 2);
        t_ok(t, logged(h, "Preempted by compositepodgroup"));
        for (int i = 0; i < 4; i++) {
            const char *name = mst_arena_printf(&h->arena, "low-%d", i).p;
            if (host_get(h, MST_KIND_POD, name)->u.meta.deleted.set)
                host_remove(h, MST_KIND_POD, name);
        }
        host_wait(h, 10);
        t_int(t, tree_lines(h, "bind default/a"), 2);
        t_int(t, tree_lines(h, "evict "), 2);
        host_free(h);
    }
}

static void test_new_leader_finishes_an_eviction(struct mst_test *t)
{
    struct host *h = one_node(false, "cpu: 4");
    COMPOSITE("root", .min = 2, .whole = true);
    LEAF("a", "root", 1);
    LEAF("b", "root", 2, 2, .node = "n1");
    host_add(h, (struct host_pod_spec){
                    .name = "victim",
                    .group = "a",
                    .more = "nodeName: n1",
                    .status = "conditions: [{type: DisruptionTarget, status: 'True', reason: "
                              "PreemptionByScheduler, message: 'default-scheduler: preempting', "
                              "lastTransitionTime: '2023-11-14T22:00:00Z'}]" });
    host_delete(h, "victim");
    host_run(h);
    t_int(t, tree_lines(h, "evict default/b"), 2);
    host_free(h);
}

/* C3: the search of profile muster holds the optional pods back. */
static void test_optional_pods_starve_a_sibling(struct mst_test *t)
{
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = one_node(upstream, "cpu: 4");
        COMPOSITE("root", .min = 2);
        LEAF("a", "root", 2, 4);
        LEAF("b", "root", 2, 2);
        host_run(h);
        t_int(t, tree_lines(h, "bind default/a"), upstream ? 0 : 2);
        t_int(t, tree_lines(h, "bind default/b"), upstream ? 0 : 2);
        host_free(h);
    }
}

/* Nodes x0, x1, y0 and y1: two blocks, which both call their racks r0 and r1. */
static struct host *two_blocks(bool upstream, const int cpus[4])
{
    struct host *h = tree_host(upstream);
    for (int i = 0; i < 4; i++) {
        const struct mst_str node =
            mst_arena_printf(&h->arena,
                             "apiVersion: v1\nkind: Node\n"
                             "metadata: {name: %c%d, labels: {block: b%d, rack: r%d}}\n"
                             "status: {allocatable: {pods: 110, cpu: %d}}\n",
                             'x' + i / 2, i % 2, i / 2, i % 2, cpus[i]);
        host_apply(h, node.p);
    }
    return h;
}

/* C1, C8, C9 */
static void test_nested_topology(struct mst_test *t)
{
    for (int i = 0; i < 4; i++) {
        const bool pinned = i / 2;
        struct host *h = two_blocks(i % 2, (int[]){ 3, 5, 5, 5 });
        COMPOSITE("root", .min = 2, .key = "block");
        LEAF("a", "root", 5, 5, .key = "rack", .node = pinned ? "x1" : NULL);
        LEAF("b", "root", 5, 5, .key = "rack");
        host_run(h);
        t_int(t, tree_lines(h, "bind "), pinned ? 0 : 10);
        t_bool(t, host_saw(h, "bind default/a-4 y0") && host_saw(h, "bind default/b-4 y1"),
               !pinned);
        host_free(h);
    }
}

static void test_preemption_takes_the_cheaper_block(struct mst_test *t)
{
    struct host *h = two_blocks(false, (int[]){ 2, 2, 2, 2 });
    LEAF("many", .pods = 2, .node = "x0");
    LEAF("few", .pods = 1, .node = "y1");
    COMPOSITE("root", .min = 2, .key = "block", .priority = 9);
    LEAF("a", "root", 2, 2, .key = "rack", .priority = 9);
    LEAF("b", "root", 2, 2, .key = "rack", .priority = 9);
    host_wait(h, 30);
    t_int(t, tree_lines(h, "bind "), 0);
    t_ok(t, host_saw(h, "evict default/few-0*"));
    host_remove(h, MST_KIND_POD, "few-0");
    host_wait(h, 2);
    t_int(t, tree_lines(h, "bind "), 4);
    t_int(t, tree_lines(h, "evict "), 1);
    host_free(h);
}

MST_TEST_MAIN(T(test_every_arrival_order), T(test_failure_names_the_child),
              T(test_failed_branch_frees_its_nodes), T(test_quorum_of_the_root),
              T(test_scale_up_and_deletion), T(test_cycle), T(test_depth),
              T(test_groups_must_agree), T(test_gate_off_ignores_parents), T(test_victim_units),
              T(test_preemption_for_a_failed_branch), T(test_new_leader_finishes_an_eviction),
              T(test_optional_pods_starve_a_sibling), T(test_nested_topology),
              T(test_preemption_takes_the_cheaper_block))
