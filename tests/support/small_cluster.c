/*
 * small_cluster.c - see small_cluster.h.
 */
#include "small_cluster.h"

#include "base/rng.h"
#include "cluster/tree.h"

/* ---- generating ---- */

static int below(struct mst_rng *rng, int n)
{
    return (int)mst_rng_below(rng, (uint64_t)n);
}

static enum small_key random_key(struct mst_rng *rng, int one_in)
{
    return !one_in || below(rng, one_in) ? SMALL_NO_KEY : below(rng, 2) ? SMALL_HOST : SMALL_ZONE;
}

static struct small_rule random_rule(struct mst_rng *rng, int one_in)
{
    const enum small_key key = random_key(rng, one_in);
    return (struct small_rule){ key, below(rng, 2) };
}

/* `rules`: bits for anti-affinity, affinity and spreading. */
static struct small_pod random_pod(struct mst_rng *rng, int rules)
{
    struct small_pod p = { .group = SMALL_NONE, .node = SMALL_NONE };
    p.cpu = 1 + below(rng, 4);
    p.gpu = below(rng, 3);
    p.app = below(rng, 2);
    p.port = !below(rng, 8);
    p.wants_ssd = !below(rng, 8);
    p.anti = random_rule(rng, rules & 1 ? 3 : 0);
    p.affinity = random_rule(rng, rules & 2 ? 3 : 0);
    p.spread = random_rule(rng, rules & 4 ? 2 : 0);
    return p;
}

static int add_group(struct small_cluster *c, struct mst_rng *rng, int parent, bool composite)
{
    const int g = c->group_count++;
    c->groups[g].parent = parent;
    c->groups[g].composite = composite;
    c->groups[g].key = random_key(rng, composite ? 6 : 3);
    if (parent != SMALL_NONE)
        c->groups[parent].min++;
    return g;
}

static void add_members(struct small_cluster *c, struct mst_rng *rng, int rules)
{
    const int leaves = below(rng, 2) ? 1 : 2 + below(rng, 2);
    int parent = leaves > 1 ? add_group(c, rng, SMALL_NONE, true) : SMALL_NONE;
    for (int leaf = 0; leaf < leaves; leaf++) {
        if (leaf == 1 && !below(rng, 3))
            parent = add_group(c, rng, parent, true);
        const int g = add_group(c, rng, parent, false);
        c->groups[g].min = SMALL_MEMBERS / leaves - below(rng, leaves > 1 ? 2 : 4);
        for (int i = 0; i < c->groups[g].min; i++) {
            struct small_pod *p = &c->pods[c->member_count++];
            *p = p > c->pods && below(rng, 2) ? p[-1] : random_pod(rng, rules);
            if (!below(rng, 4))
                p->cpu = 1 + below(rng, 4);
            p->group = g;
        }
    }
    for (int g = 0; g < c->group_count; g++)
        c->groups[g].min -= c->groups[g].min > 1 && !below(rng, 4);
}

struct small_cluster small_cluster_of(uint64_t seed)
{
    struct mst_rng rng;
    mst_rng_init(&rng, seed);
    struct small_cluster c = { .node_count = 2 + below(&rng, SMALL_NODES - 1) };
    const int rules = below(&rng, 4) ? below(&rng, 8) : 0;
    for (int i = 0; i < c.node_count; i++) {
        c.nodes[i].cpu = 3 + below(&rng, 7);
        c.nodes[i].gpu = 1 + below(&rng, 5);
        c.nodes[i].ssd = below(&rng, 3);
        if (i && !below(&rng, 3))
            c.nodes[i] = c.nodes[i - 1];
        c.nodes[i].zone = below(&rng, 10) ? below(&rng, 2) : SMALL_NONE;
    }
    add_members(&c, &rng, rules);
    c.pod_count = c.member_count + below(&rng, SMALL_PODS - SMALL_MEMBERS);
    for (int i = c.member_count; i < c.pod_count; i++) {
        c.pods[i] = random_pod(&rng, rules & 1);
        c.pods[i].node = below(&rng, c.node_count);
    }
    struct small_pod *running = &c.pods[c.member_count];
    if (c.pod_count > c.member_count && c.nodes[running->node].zone != SMALL_NONE &&
        !below(&rng, 5))
        running->group = c.pods[0].group;
    return c;
}

/* ---- manifests ---- */

static const char *const keys[] = { "", "kubernetes.io/hostname", "zone" };

static void print_term(struct mst_buf *out, const char *before, struct small_rule rule,
                       const char *after)
{
    if (rule.key)
        mst_buf_printf(out, "%s topologyKey: %s, labelSelector: {matchLabels: {app: a%d}}}]%s",
                       before, keys[rule.key], rule.app, after);
}

static void print_pod(struct mst_buf *out, const struct small_pod *p, int i, const char *priority)
{
    mst_buf_printf(out,
                   "---\napiVersion: v1\nkind: Pod\nmetadata: {name: p%d, namespace: default, "
                   "labels: {app: a%d}}\nspec: {",
                   i, p->app);
    if (p->group != SMALL_NONE)
        mst_buf_printf(out, "%sschedulingGroup: {podGroupName: g%d}, ", priority, p->group);
    if (p->node != SMALL_NONE)
        mst_buf_printf(out, "nodeName: n%d, ", p->node);
    if (p->wants_ssd)
        mst_buf_text(out, "nodeSelector: {disk: ssd}, ");
    print_term(out, "topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule,",
               p->spread, ", ");
    mst_buf_text(out, "affinity: {");
    print_term(out, "podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{", p->affinity,
               "}, ");
    print_term(out, "podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{", p->anti,
               "}");
    mst_buf_printf(out,
                   "}, containers: [{name: c, image: i, ports: [%s], resources: {limits: {cpu: %d, "
                   "example.com/gpu: %d}}}]}\n",
                   p->port ? "{containerPort: 80, hostPort: 80}" : "", p->cpu, p->gpu);
}

static void print_group(struct mst_buf *out, const struct small_cluster *c, int g,
                        const char *priority)
{
    const bool composite = c->groups[g].composite;
    mst_buf_printf(out,
                   "---\napiVersion: scheduling.k8s.io/v1alpha3\nkind: %sPodGroup\nmetadata: "
                   "{name: g%d, namespace: default}\n"
                   "spec: {%sworkloadRef: {workloadName: w, templateName: t}, schedulingPolicy: "
                   "{gang: {min%sCount: %d}}",
                   composite ? "Composite" : "", g, priority, composite ? "Group" : "",
                   c->groups[g].min);
    if (c->groups[g].parent != SMALL_NONE)
        mst_buf_printf(out, ", parentCompositePodGroupName: g%d", c->groups[g].parent);
    if (c->groups[g].key)
        mst_buf_printf(out, ", schedulingConstraints: {topology: [{key: %s}]}",
                       keys[c->groups[g].key]);
    mst_buf_text(out, "}\n");
}

struct host *small_host(bool upstream, const char *config)
{
    struct host *h =
        host_with(upstream, config, "TopologyAwareWorkloadScheduling=true,CompositePodGroup=true");
    h->api.composite = true;
    return h;
}

struct mst_ref small_apply(const struct small_cluster *c, struct host *h, bool preempting)
{
    const char *priority = preempting ? "priorityClassName: p7, " : "";
    MST_AUTO(mst_buf) out = { 0 };
    for (int i = 0; i < c->node_count; i++)
        mst_buf_printf(&out,
                       "---\napiVersion: v1\nkind: Node\nmetadata: {name: n%d, labels: "
                       "{kubernetes.io/hostname: n%d, disk: %s, %s: z%d}}\n"
                       "status: {allocatable: {pods: 20, cpu: %d, example.com/gpu: %d}}\n",
                       i, i, c->nodes[i].ssd ? "ssd" : "hdd",
                       c->nodes[i].zone == SMALL_NONE ? "other" : "zone", c->nodes[i].zone,
                       c->nodes[i].cpu, c->nodes[i].gpu);
    for (int g = 0; g < c->group_count; g++)
        print_group(&out, c, g, priority);
    for (int i = c->pod_count; i-- > 0;)
        print_pod(&out, &c->pods[i], i, priority);
    host_apply(h, mst_arena_str(&h->arena, mst_buf_span(&out)).p);
    const struct mst_cluster *cluster = mst_engine_cluster(h->engine);
    return mst_group_ref(cluster, mst_pod_root(cluster, host_pod(h, "p0")));
}

const struct mst_pod_row *small_row(struct host *h, int pod)
{
    return &mst_engine_cluster(h->engine)
                ->pods.v[host_pod(h, mst_arena_printf(&h->arena, "p%d", pod).p)];
}

/* ---- the rules ---- */

static int domain(const struct small_cluster *c, enum small_key key, int node)
{
    return !key || node == SMALL_NONE ? SMALL_NONE : key == SMALL_HOST ? node : c->nodes[node].zone;
}

static bool together(const struct small_cluster *c, enum small_key key, int a, int b)
{
    return domain(c, key, a) != SMALL_NONE && domain(c, key, a) == domain(c, key, b);
}

static int matching(const struct small_cluster *c, struct small_rule rule, int node, bool ssd_only)
{
    int n = 0;
    for (const struct small_pod *p = c->pods; p < c->pods + c->pod_count; p++)
        n += p->app == rule.app && together(c, rule.key, node, p->node) &&
             (!ssd_only || c->nodes[p->node].ssd);
    return n;
}

static bool affinity_holds(const struct small_cluster *c, const struct small_pod *p, int node)
{
    bool first = p->app == p->affinity.app && domain(c, p->affinity.key, node) != SMALL_NONE;
    for (int i = 0; i < c->node_count && first; i++)
        first = !matching(c, p->affinity, i, false);
    return first || matching(c, p->affinity, node, false);
}

static bool spread_holds(const struct small_cluster *c, const struct small_pod *p, int node)
{
    const int here = matching(c, p->spread, node, p->wants_ssd) + (p->app == p->spread.app);
    for (int i = 0; i < c->node_count; i++)
        if (domain(c, p->spread.key, i) != SMALL_NONE && (!p->wants_ssd || c->nodes[i].ssd) &&
            here - matching(c, p->spread, i, p->wants_ssd) > 1)
            return false;
    return domain(c, p->spread.key, node) != SMALL_NONE;
}

static bool is_below(const struct small_cluster *c, const struct small_pod *p, int group)
{
    int g = p->group;
    while (g != SMALL_NONE && g != group)
        g = c->groups[g].parent;
    return g == group;
}

static bool topology_holds(const struct small_cluster *c, const struct small_pod *p, int node)
{
    for (int g = p->group; g != SMALL_NONE; g = c->groups[g].parent)
        for (const struct small_pod *q = c->pods; c->groups[g].key && q < c->pods + c->pod_count;
             q++) {
            const int other = q == p ? node : q->node;
            if (other != SMALL_NONE && is_below(c, q, g) &&
                !together(c, c->groups[g].key, node, other))
                return false;
        }
    return true;
}

static bool fits(const struct small_cluster *c, const struct small_pod *p, int node)
{
    int cpu = c->nodes[node].cpu, gpu = c->nodes[node].gpu;
    for (const struct small_pod *q = c->pods; q < c->pods + c->pod_count; q++) {
        if ((q->anti.app == p->app && together(c, q->anti.key, node, q->node)) ||
            (q->node == node && p->port && q->port))
            return false;
        cpu -= q->node == node ? q->cpu : 0;
        gpu -= q->node == node ? q->gpu : 0;
    }
    return p->cpu <= cpu && (!p->gpu || p->gpu <= gpu) && (!p->wants_ssd || c->nodes[node].ssd) &&
           !matching(c, p->anti, node, false) && (!p->affinity.key || affinity_holds(c, p, node)) &&
           (!p->spread.key || spread_holds(c, p, node)) && topology_holds(c, p, node);
}

/* Some member is placed, and only in groups that reach their minimum with all their ancestors. */
static bool succeeds(const struct small_cluster *c, const int *nodes)
{
    int count[SMALL_GROUPS] = { 0 }, placed = 0;
    for (int i = 0; i < c->pod_count; i++)
        if (c->pods[i].group != SMALL_NONE)
            count[c->pods[i].group] += c->pods[i].node != SMALL_NONE;
    for (int g = c->group_count - 1; g > 0; g--)
        count[c->groups[g].parent] += count[g] >= c->groups[g].min;
    for (int i = 0; i < c->member_count; i++) {
        if (nodes && nodes[i] != c->pods[i].node)
            return false;
        if (c->pods[i].node == SMALL_NONE)
            continue;
        placed++;
        for (int g = c->pods[i].group; g != SMALL_NONE; g = c->groups[g].parent)
            if (count[g] < c->groups[g].min)
                return false;
    }
    return placed > 0;
}

/* `state` has a digit of base SMALL_NODES + 1 for each member; they bound the recursion. */
static bool explore(struct small_cluster *c, const int *nodes, int state, bool *seen)
{
    bool found = succeeds(c, nodes);
    seen[state] = true;
    for (int i = 0, digit = 1; i < c->member_count; i++, digit *= SMALL_NODES + 1)
        for (int node = 0; node < c->node_count && !found && c->pods[i].node == SMALL_NONE;
             node++) {
            const int next = state + digit * (node + 1);
            if (seen[next] || (nodes && nodes[i] != node) || !fits(c, &c->pods[i], node))
                continue;
            c->pods[i].node = node;
            found = explore(c, nodes, next, seen);
            c->pods[i].node = SMALL_NONE;
        }
    return found;
}

bool small_can_place(const struct small_cluster *c, const int *nodes)
{
    static_assert(SMALL_NODES == 4 && SMALL_MEMBERS == 6, "the number of states");
    bool seen[5 * 5 * 5 * 5 * 5 * 5] = { false };
    struct small_cluster copy = *c;
    return explore(&copy, nodes, 0, seen);
}
