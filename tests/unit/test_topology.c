/* Topology-aware placement through the engine, in both profiles. */
#include "base/rng.h"
#include "engine_helper.h"
#include "tap.h"

#define TEXT(...) mst_arena_printf(&h->arena, __VA_ARGS__).p
#define PREFERRED "scheduling.muster/topology-preferred"

struct node {
    const char *name, *labels;
    int cpu;
    int used, priority; /* one running pod, "on-NAME"; priority MEMBER: it belongs to the gang */
};
enum { MEMBER = -1, GANG_PRIORITY = 100 };
#define NODE(...)                                                                                  \
    {                                                                                              \
        .name = __VA_ARGS__                                                                        \
    }

struct gang {
    int pods, cpu, min_count; /* min_count 0: all */
    const char *required, *preferred, *parent;
    const char *pod_spec;
    bool indexed;
};

static void add_node(struct host *h, struct node n)
{
    host_apply(h, TEXT("{apiVersion: v1, kind: Node, metadata: {name: %s, labels: {host: %s, %s}}, "
                       "status: {allocatable: {pods: 110, cpu: %d}}}",
                       n.name, n.name, n.labels, n.cpu));
    if (n.used)
        host_add(h, (struct host_pod_spec){ .name = TEXT("on-%s", n.name),
                                            .cpu = TEXT("%d", n.used),
                                            .group = n.priority == MEMBER ? "g" : NULL,
                                            .priority = n.priority > 0 ? n.priority : GANG_PRIORITY,
                                            .more = TEXT("nodeName: %s", n.name) });
}

static void add_gang(struct host *h, struct gang g)
{
    host_apply(
        h,
        TEXT("{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: g, "
             "namespace: default, "
             "annotations: {" PREFERRED ": '%s'}}, spec: {%s priorityClassName: p100, "
             "schedulingPolicy: {gang: {minCount: %d}}, schedulingConstraints: {topology: [%s]}}}",
             g.preferred ? g.preferred : "", g.parent ? g.parent : "",
             g.min_count ? g.min_count : g.pods, g.required ? TEXT("{key: %s}", g.required) : ""));
    for (int i = 0; i < g.pods; i++)
        host_apply(h, TEXT("{apiVersion: v1, kind: Pod, metadata: {name: m%d, namespace: default, "
                           "labels: {app: g, %s: '%d'}}, "
                           "spec: {%s priorityClassName: p100, schedulingGroup: {podGroupName: g}, "
                           "containers: [{name: c, image: i, resources: {requests: {cpu: %d}}}]}}",
                           i, g.indexed ? "batch.kubernetes.io/job-completion-index" : "other", i,
                           g.pod_spec ? g.pod_spec : "", g.cpu));
}

/* The node of each member: "a1", "?a1" if it is only nominated, "-" without either. */
static const char *nodes_of(struct host *h, int pods)
{
    const char *text = "";
    for (int i = 0; i < pods; i++) {
        const struct mst_pod_row *p =
            &mst_engine_cluster(h->engine)->pods.v[host_pod(h, TEXT("m%d", i))];
        const mst_sym node = p->assigned ? p->node_name : p->nominated;
        const struct mst_str name = node ? mst_sym_str(h->syms, node) : MST_STR("-");
        text =
            TEXT("%s%s%s%.*s", text, i ? " " : "", node && !p->assigned ? "?" : "", MST_ARG(name));
    }
    return text;
}

static bool logged(struct host *h, const char *text)
{
    return strstr(TEXT("%.*s", MST_ARG(host_log(h))), text) != NULL;
}

#define BLOCKS                                                                                     \
    NODE("a1", "rack: a, block: p", 2), NODE("b1", "rack: b, block: p", 1),                        \
        NODE("c1", "rack: c, block: p", 3), NODE("d1", "rack: d, block: q", 4),                    \
        NODE("e1", "rack: e, block: q", 4)
#define T8_NODES                                                                                   \
    NODE("a1", "rack: a", 4), NODE("a2", "rack: a", 4, 4, 200), NODE("b1", "rack: b", 4, 4, 10),   \
        NODE("b2", "rack: b", 4, 4, 10), NODE("c1", "rack: c", 4),                                 \
        NODE("c2", "rack: c", 4, 4, 10), NODE("c3", "rack: c", 4, 2, 200)

static const struct {
    const char *name;
    struct node nodes[8];
    struct gang gang;
    const char *muster, *upstream; /* upstream NULL: not run */
    const char *message;           /* in the log of each run */
} cases[] = {
    { .name = "T2: the tighter rack",
      { NODE("a1", "rack: a", 16), NODE("b1", "rack: b", 16, 4), NODE("c1", "rack: c", 16, 12) },
      { .pods = 2, .cpu = 4, .required = "rack" },
      "b1 b1",
      "b1 b1" },
    { .name = "T3: a small rack holds minCount",
      { NODE("a1", "rack: a", 16), NODE("b1", "rack: b", 4) },
      { .pods = 6, .cpu = 1, .min_count = 4, .required = "rack" },
      "a1 a1 a1 a1 a1 a1",
      "b1 b1 b1 b1 - -" },
    { .name = "no rack holds all",
      { NODE("a1", "rack: a", 2), NODE("b1", "rack: b", 3) },
      { .pods = 4, .cpu = 1, .min_count = 2, .required = "rack" },
      "b1 b1 b1 -",
      "b1 b1 b1 -" },
    { .name = "T4: pinned",
      { NODE("a1", "rack: a", 4, 4, MEMBER), NODE("a2", "rack: a", 4, 2),
        NODE("b1", "rack: b", 8) },
      { .pods = 2, .cpu = 2, .min_count = 3, .required = "rack" },
      "- -",
      "- -",
      "0/2 nodes are available" },
    { .name = "T5: a node without the label",
      { NODE("a1", "rack: a", 4), NODE("u1", "x: x", 64) },
      { .pods = 3, .cpu = 2, .required = "rack" },
      "- - -",
      "- - -",
      "0/1 nodes are available: 1 Insufficient cpu" },
    { .name = "T5: members in two racks",
      { NODE("a1", "rack: a", 4, 1, MEMBER), NODE("b1", "rack: b", 4, 1, MEMBER) },
      { .pods = 1, .cpu = 1, .required = "rack" },
      "-",
      "-",
      "more than 1 domain found for pod group: \"a\", \"b\"" },
    { .name = "an empty value",
      { NODE("a1", "rack: ''", 4) },
      { .pods = 1, .cpu = 1, .required = "rack" },
      "-",
      "-" },
    { .name = "T6: best fit",
      { NODE("a1", "rack: a", 4), NODE("b1", "rack: b", 20, 15) },
      { .pods = 3, .cpu = 1, .required = "rack" },
      "a1 a1 a1",
      "b1 b1 b1" },
    { .name = "T7: a wider level qualifies the rack",
      { NODE("p1", "rack: a, block: p", 4), NODE("q1", "rack: a, block: q", 4) },
      { .pods = 2, .cpu = 4, .required = "rack", .preferred = "rack,block" },
      "- -",
      "p1 q1" },
    { .name = "T8: the rack with fewer victims",
      { T8_NODES },
      { .pods = 2, .cpu = 4, .required = "rack", .indexed = true },
      "?c1 ?c2",
      "?b1 ?b2" },
    { .name = "lower priority before fewer victims",
      { NODE("a1", "rack: a", 8, 8, 20), NODE("b1", "rack: b", 4, 4, 10),
        NODE("b2", "rack: b", 4, 4, 10) },
      { .pods = 2, .cpu = 4, .required = "rack" },
      "?b1 ?b2",
      "?a1 ?a1" },
    { .name = "a preference holds at equal cost",
      { NODE("a1", "rack: a", 4, 4, 10), NODE("b1", "rack: b", 4, 4, 10),
        NODE("b2", "rack: b", 4, 4, 10), NODE("c1", "rack: c", 4, 4, 10) },
      { .pods = 2, .cpu = 4, .preferred = "rack" },
      "?b1 ?b2" },
    { .name = "a preference costs no victim",
      { NODE("a1", "rack: a", 4), NODE("b1", "rack: b", 4, 4, 10),
        NODE("b2", "rack: b", 4, 4, 20) },
      { .pods = 2, .cpu = 4, .preferred = "rack" },
      "?a1 ?b1" },
    { .name = "the nearest rack is reported",
      { BLOCKS },
      { .pods = 5, .cpu = 1, .required = "rack" },
      "- - - - -",
      NULL,
      "4 of 5 required pods fit in one rack (d comes closest)" },
    { .name = "preferred: a rack",
      { BLOCKS },
      { .pods = 3, .cpu = 1, .preferred = "rack, block" },
      "c1 c1 c1",
      "d1 e1 c1" },
    { .name = "preferred: two racks of a block",
      { BLOCKS },
      { .pods = 5, .cpu = 1, .preferred = "rack,block" },
      "c1 c1 c1 a1 a1" },
    { .name = "preferred: the remainder takes the smallest rack",
      { BLOCKS },
      { .pods = 9, .cpu = 1, .preferred = "rack,block" },
      "d1 d1 d1 d1 e1 e1 e1 e1 b1" },
    { .name = "preferred: not beyond the required level",
      { BLOCKS },
      { .pods = 9, .cpu = 1, .required = "block", .preferred = "rack" },
      "- - - - - - - - -",
      NULL,
      "8 of 9 required pods fit in one block" },
    { .name = "preferred: no node has the key",
      { NODE("a1", "x: x", 4) },
      { .pods = 2, .cpu = 1, .preferred = "rack" },
      "a1 a1" },
    { .name = "preferred: near the running members",
      { NODE("a1", "rack: a", 2), NODE("b1", "rack: b", 1, 1, MEMBER),
        NODE("c1", "rack: c", 9, 1, MEMBER) },
      { .pods = 2, .cpu = 1, .preferred = "rack" },
      "c1 c1" },
    { .name = "preferred: a bad key",
      { BLOCKS },
      { .pods = 1, .cpu = 1, .preferred = "rack,a b" },
      "-",
      NULL,
      PREFERRED ": entry 2 is not a label key" },
    { .name = "preferred: a repeated key",
      { BLOCKS },
      { .pods = 1, .cpu = 1, .preferred = "a,b,a" },
      "-",
      NULL,
      "entry 3 repeats a key" },
    { .name = "preferred: nine keys",
      { BLOCKS },
      { .pods = 1, .cpu = 1, .preferred = "a,b,c,d,e,f,g,h,i" },
      "-",
      NULL,
      "entry 9 is one too many" },
    { .name = "index order is numeric",
      { NODE("n10", "rack: a", 4), NODE("n9", "rack: a", 4), NODE("n8", "rack: a", 4) },
      { .pods = 12, .cpu = 1, .required = "rack", .indexed = true },
      "n8 n8 n8 n8 n9 n9 n9 n9 n10 n10 n10 n10" },
    { .name = "index order follows racks",
      { NODE("n1", "rack: a", 1), NODE("n2", "rack: b", 1), NODE("n3", "rack: a", 1),
        NODE("n4", "rack: b", 1) },
      { .pods = 4, .cpu = 1, .preferred = "rack", .indexed = true },
      "n1 n3 n2 n4" },
};

static void test_topology_cases(struct mst_test *t)
{
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        for (int upstream = 0; upstream < (cases[i].upstream ? 2 : 1); upstream++) {
            struct host *h = host_with(upstream, NULL,
                                       "GenericWorkload=true,TopologyAwareWorkloadScheduling=true");
            t_case(t, cases[i].name);
            for (const struct node *n = cases[i].nodes; n->name; n++)
                add_node(h, *n);
            add_gang(h, cases[i].gang);
            host_run(h);
            t_text(t, nodes_of(h, cases[i].gang.pods),
                   upstream ? cases[i].upstream : cases[i].muster);
            if (cases[i].message && !logged(h, cases[i].message))
                t_fail(t, "no \"%s\" in %.*s", cases[i].message, MST_ARG(host_log(h)));
            host_free(h);
        }
    }
}

static void test_topology_preemptor_keeps_its_rack(struct mst_test *t)
{
    struct host *h = host_new(false);
    add_node(h, (struct node){ "b1", "rack: b", 16, 16, 10 });
    add_gang(h, (struct gang){ .pods = 2, .cpu = 4, .required = "rack" });
    host_run(h);
    add_node(h, (struct node)NODE("a1", "rack: a", 8)); /* a better fit */
    host_remove(h, MST_KIND_POD, "on-b1");
    host_wait(h, 5);
    t_text(t, nodes_of(h, 2), "b1 b1");
    host_free(h);
}

static void test_topology_child_of_a_tree_takes_the_cheaper_rack(struct mst_test *t)
{
    static const struct node nodes[] = { NODE("b1", "rack: b", 4, 4, 20),
                                         NODE("b2", "rack: b", 4, 4, 20), NODE("c1", "rack: c", 4),
                                         NODE("c2", "rack: c", 4, 4, 10) };
    struct host *h = host_new(false);
    for (size_t i = 0; i < MST_COUNT(nodes); i++)
        add_node(h, nodes[i]);
    host_apply(h, "{apiVersion: scheduling.k8s.io/v1alpha3, kind: CompositePodGroup, metadata: "
                  "{name: root, namespace: default}, "
                  "spec: {priorityClassName: p100, workloadRef: {workloadName: w, templateName: "
                  "root}, schedulingPolicy: {gang: {minGroupCount: 1}}}}");
    add_gang(h, (struct gang){ .pods = 2,
                               .cpu = 4,
                               .required = "rack",
                               .parent = "parentCompositePodGroupName: root, workloadRef: "
                                         "{workloadName: w, templateName: g}," });
    host_run(h);
    t_text(t, nodes_of(h, 2), "?c1 ?c2");
    host_free(h);
}

static void test_topology_replacement_for_a_lost_node(struct mst_test *t)
{
    struct host *h = host_new(false);
    add_node(h, (struct node)NODE("a1", "rack: a", 4));
    add_node(h, (struct node){ "b1", "rack: b", 4, 4, MEMBER });
    add_node(h, (struct node){ "b2", "rack: b", 4, 4, MEMBER });
    add_node(h, (struct node)NODE("b3", "rack: b", 8));
    host_remove(h, MST_KIND_NODE, "b2"); /* its pod is not collected yet */
    add_gang(h, (struct gang){ .pods = 1, .cpu = 4, .min_count = 2, .required = "rack" });
    host_run(h);
    t_text(t, nodes_of(h, 1), "b3");
    host_free(h);
}

/* By then the backoff is far longer than the second that each event is given. */
static void test_topology_events_of_other_domains_requeue(struct mst_test *t)
{
    static const char *const before[] = {
        "metadata: {name: b1}",
        "metadata: {name: b1, labels: {host: b1, rack: b}}, spec: {unschedulable: true}",
    };
    for (size_t i = 0; i < MST_COUNT(before); i++) {
        struct host *h = host_new(false);
        t_case(t, before[i]);
        add_node(h, (struct node)NODE("a1", "rack: a", 1));
        host_apply(
            h, TEXT("{apiVersion: v1, kind: Node, %s, status: {allocatable: {pods: 110, cpu: 4}}}",
                    before[i]));
        add_gang(h, (struct gang){ .pods = 4, .cpu = 1, .required = "rack" });
        host_wait(h, 40);
        t_text(t, nodes_of(h, 4), "- - - -");
        add_node(h, (struct node)NODE("b1", "rack: b", 4));
        host_wait(h, 1);
        t_text(t, nodes_of(h, 4), "b1 b1 b1 b1");
        host_free(h);
    }
}

static const char *refuse_a1(struct host *h, const struct mst_effect *e)
{
    mst_assert(e->call->nodes.n == 1); /* only the nodes of one rack are sent */
    const struct mst_str node = e->call->nodes.v[0];
    return mst_str_is(node, "a1") ? "{\"NodeNames\":[]}"
                                  : TEXT("{\"NodeNames\":[\"%.*s\"]}", MST_ARG(node));
}

static void test_topology_extender_rejects_the_best_rack(struct mst_test *t)
{
    for (int full = 0; full < 2; full++) {
        struct host *h = host_with(
            false,
            "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
            "extenders: [{urlPrefix: 'http://x', filterVerb: f, nodeCacheCapable: true}]\n",
            NULL);
        h->extend = refuse_a1;
        add_node(h, (struct node){ "a1", "rack: a", 2, 2 * full, 10 });
        add_node(h, (struct node){ "b1", "rack: b", 4, 4 * full, 20 });
        add_gang(h, (struct gang){ .pods = 2, .cpu = 1, .required = "rack" });
        host_run(h);
        t_text(t, nodes_of(h, 2), full ? "?b1 ?b1" : "b1 b1");
        host_free(h);
    }
}

/* ---- against a model ---- */

enum { RACKS = 5, NODES = 12 };

/* Fills free_cpu[rack]. Node names begin with the letter of their rack. */
static struct host *random_cluster(int seed, int *free_cpu)
{
    struct host *h = host_new(false);
    struct mst_rng rng;
    mst_rng_init(&rng, (uint64_t)seed);
    memset(free_cpu, 0, RACKS * sizeof(*free_cpu));
    for (int i = 0; i < NODES; i++) {
        const int rack = (int)mst_rng_below(&rng, RACKS), cpu = 3 + (int)mst_rng_below(&rng, 3);
        const int used = (int)mst_rng_below(&rng, 4);
        add_node(h, (struct node)NODE(TEXT("%c%d", 'a' + rack, i),
                                      TEXT("rack: %c, kind: k%d", 'a' + rack, i % 3), cpu, used));
        free_cpu[rack] += cpu - used;
    }
    return h;
}

static int fewest_racks(const int *free_cpu, int pods)
{
    int fewest = 0;
    for (unsigned racks = 1; racks < 1u << RACKS; racks++) {
        int sum = 0;
        for (int r = 0; r < RACKS; r++)
            sum += racks >> r & 1 ? free_cpu[r] : 0;
        if (sum >= pods && (!fewest || __builtin_popcount(racks) < fewest))
            fewest = __builtin_popcount(racks);
    }
    return fewest;
}

static void test_topology_uses_the_fewest_racks_and_the_smallest(struct mst_test *t)
{
    for (int seed = 0; seed < 150; seed++) {
        int free_cpu[RACKS], runs = 0, rack = -1;
        struct host *h = random_cluster(seed, free_cpu);
        const int pods = 1 + seed % 25;
        add_gang(h, (struct gang){ .pods = pods, .cpu = 1, .preferred = "rack", .indexed = true });
        host_run(h);
        for (const char *c = nodes_of(h, pods); *c; c++)
            if (*c >= 'a' && *c - 'a' != rack) {
                rack = *c - 'a';
                runs++;
            }
        t_int(t, runs, fewest_racks(free_cpu, pods));
        for (int r = 0; runs == 1 && r < RACKS; r++)
            t_ok(t, free_cpu[r] < pods || free_cpu[r] >= free_cpu[rack]);
        host_free(h);
    }
}

/* Within its rack a gang gets the nodes that a node selector for that rack would give it. */
static void test_topology_agrees_with_a_node_selector(struct mst_test *t)
{
    static const char *const specs[] = {
        "",
        "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: ["
        "{weight: 90, preference: {matchExpressions: [{key: kind, operator: In, values: [k0]}]}}, "
        "{weight: 5, preference: {matchExpressions: [{key: kind, operator: In, values: "
        "[k1]}]}}]}},",
        "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
        "[{topologyKey: host, labelSelector: {matchLabels: {app: g}}}]}},",
        "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kind, "
        "whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: g}}}],",
    };
    for (int seed = 0; seed < 80; seed++) {
        int free_cpu[RACKS];
        struct host *h = random_cluster(seed, free_cpu), *plain = random_cluster(seed, free_cpu);
        struct gang gang = { .pods = 3, .cpu = 1, .required = "rack", .pod_spec = specs[seed % 4] };
        add_gang(h, gang);
        host_run(h);
        const char *nodes = nodes_of(h, gang.pods);
        gang.required = NULL;
        gang.pod_spec =
            TEXT("%s nodeSelector: {rack: %c},", gang.pod_spec, nodes[0] == '-' ? 'a' : nodes[0]);
        add_gang(plain, gang);
        host_run(plain);
        t_text(t, nodes, nodes_of(plain, gang.pods));
        host_free(plain);
        host_free(h);
    }
}

/* Preempts in full racks, all of them or `only`. Returns the victims, weighted by priority. */
static int64_t loss_in(int seed, char only)
{
    enum { VICTIMS = 3, WEIGHT_BITS = 8 };
    struct host *h = host_new(false);
    struct mst_rng rng;
    int level[NODES][VICTIMS];
    mst_rng_init(&rng, (uint64_t)seed);
    for (int i = 0; i < NODES; i++) {
        int cpu = 0;
        for (int k = 0; k < VICTIMS; k++) {
            const int used = 1 + (int)mst_rng_below(&rng, 2);
            level[i][k] = (int)mst_rng_below(&rng, 3);
            cpu += used;
            host_add(h, (struct host_pod_spec){ .name = TEXT("v%d-%d", i, k),
                                                .cpu = TEXT("%d", used),
                                                .priority = (int[]){ 10, 20, 200 }[level[i][k]],
                                                .more = TEXT("nodeName: n%d", i) });
        }
        add_node(h, (struct node)NODE(TEXT("n%d", i), TEXT("rack: %c", 'a' + i % RACKS), cpu));
    }
    const char *apart = "affinity: {podAntiAffinity: "
                        "{requiredDuringSchedulingIgnoredDuringExecution: "
                        "[{topologyKey: host, labelSelector: {matchLabels: {app: g}}}]}},";
    const char *spec =
        TEXT("%s %s", seed % 2 ? apart : "", only ? TEXT("nodeSelector: {rack: %c},", only) : "");
    add_gang(h, (struct gang){ .pods = 1 + seed % 3,
                               .cpu = 1 + seed % 5 / 2,
                               .required = "rack",
                               .pod_spec = spec });
    host_run(h);
    int64_t loss = 0;
    for (int i = 0; i < NODES * VICTIMS; i++) {
        const uint32_t pod = host_pod(h, TEXT("v%d-%d", i / VICTIMS, i % VICTIMS));
        loss += (int64_t)mst_engine_cluster(h->engine)->pods.v[pod].deleting
                << WEIGHT_BITS * level[i / VICTIMS][i % VICTIMS];
    }
    host_free(h);
    return loss;
}

/* Bounds rule most racks out; the reference preempts in each rack alone. */
static void test_topology_preempts_in_the_cheapest_rack(struct mst_test *t)
{
    int preemptions = 0;
    for (int seed = 0; seed < 30; seed++) {
        int64_t least = 0;
        for (int r = 0; r < RACKS; r++) {
            const int64_t loss = loss_in(seed, (char)('a' + r));
            least = loss && (!least || loss < least) ? loss : least;
        }
        t_int(t, loss_in(seed, 0), least);
        preemptions += least > 0;
    }
    t_ok(t, preemptions > 20);
}

MST_TEST_MAIN(T(test_topology_cases), T(test_topology_extender_rejects_the_best_rack),
              T(test_topology_preemptor_keeps_its_rack),
              T(test_topology_preempts_in_the_cheapest_rack),
              T(test_topology_child_of_a_tree_takes_the_cheaper_rack),
              T(test_topology_replacement_for_a_lost_node),
              T(test_topology_events_of_other_domains_requeue),
              T(test_topology_uses_the_fewest_racks_and_the_smallest),
              T(test_topology_agrees_with_a_node_selector))
