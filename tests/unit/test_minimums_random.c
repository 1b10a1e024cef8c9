/*
 * test_minimums_random.c - successive preemptors against foreign and native gangs, through the
 * engine and its adapters. Each set of victims is compared with all other sets.
 */
#include "base/rng.h"
#include "foreign_host.h"
#include "tap.h"

enum { SEEDS = 500, NODES = 3, GANGS = 3, PODS_MAX = 11, WAITING_MAX = 3, PREEMPTORS = 3 };

typedef enum { FLAT, TREE, NATIVE_SINGLE, NATIVE_ALL, STANDALONE } kind;
/* How far the evictions for one preemptor get before the next one comes. */
typedef enum { ENDED, TERMINATING, IN_FLIGHT } pace;

/* Sets of pods are masks. A flat gang has one leaf. */
struct gang {
    kind kind;
    uint32_t leaves[2];
    int leaf_min[2], min;
};

struct model {
    struct mst_rng rng;
    struct host *h;
    struct gang gangs[GANGS];
    int free[NODES], node[PODS_MAX], cpu[PODS_MAX], pod_count;
    uint32_t gone, marked;
    int waiting[WAITING_MAX], waiting_count;
    bool improve, plain; /* plain: one priority and no budget */
    pace pace;
};

static int below(struct model *m, int n)
{
    return (int)mst_rng_below(&m->rng, (uint64_t)n);
}

static int count(uint32_t set)
{
    return __builtin_popcount(set);
}

/* ---- the cluster ---- */

static void add_member(struct model *m, int g, int leaf, int priority)
{
    struct host *h = m->h;
    const kind k = m->gangs[g].kind;
    const int i = m->pod_count++;
    const bool marked = k == FLAT && below(m, 8) == 0;
    m->node[i] = below(m, NODES);
    m->cpu[i] = 1 + below(m, 2);
    m->marked |= (uint32_t)marked << i;
    m->gangs[g].leaves[leaf] |= 1u << i;
    const char *annotations = k == TREE   ? TEXT(h, "pod-group-name: g%d", g)
                              : k == FLAT ? TEXT(h, "scheduling.k8s.io/group-name: g%d", g)
                                          : "";
    const bool native = k == NATIVE_SINGLE || k == NATIVE_ALL;
    host_apply(h,
               TEXT(h,
                    "{apiVersion: v1, kind: Pod, metadata: {name: '%c', annotations: {%s%s}, "
                    "labels: {kai.scheduler/subgroup-name: s%d, app: a%d}}, spec: {nodeName: n%d, "
                    "priorityClassName: p%d, %s containers: [{name: c, image: i, resources: "
                    "{requests: {cpu: %d}}}]}, status: {startTime: '2023-01-01T00:00:0%dZ'}}",
                    'a' + i, annotations, marked ? ", volcano.sh/preemptable: 'false'" : "", leaf,
                    i % 3, m->node[i], priority,
                    native ? TEXT(h, "schedulingGroup: {podGroupName: g%d},", g) : "", m->cpu[i],
                    below(m, 3)));
}

static void add_gang(struct model *m, int g)
{
    struct host *h = m->h;
    struct gang *gang = &m->gangs[g];
    const int priority = m->plain ? 1 : 1 + below(m, 2);
    gang->kind = g ? (kind)below(m, STANDALONE + 1) : (kind)below(m, TREE + 1);
    gang->min = gang->kind == TREE ? 1 + below(m, 2) : 1;
    const int most = g ? 3 : PODS_MAX - 3 * (GANGS - 1), size = 2 + below(m, most - 1);
    for (int i = 0; i < size; i++)
        add_member(m, g, gang->kind == TREE ? i % 2 : 0, priority);
    for (int leaf = 0; leaf < 2; leaf++)
        gang->leaf_min[leaf] = gang->leaves[leaf] ? 1 + below(m, count(gang->leaves[leaf])) : 1;
    if (gang->kind == FLAT && gang->leaf_min[0] == 1)
        gang->leaf_min[0] = 2; /* else its pods are standalone */
    if (gang->kind == FLAT)
        host_apply(h, TEXT(h, "{" VOLCANO ", metadata: {name: g%d}, spec: {minMember: %d}}", g,
                           gang->leaf_min[0]));
    else if (gang->kind == TREE)
        host_apply(h, TEXT(h,
                           "{" KAI ", metadata: {name: g%d}, spec: {minSubGroup: %d, subGroups: "
                           "[{name: s0, minMember: %d}, {name: s1, minMember: %d}]}}",
                           g, gang->min, gang->leaf_min[0], gang->leaf_min[1]));
    else if (gang->kind != STANDALONE)
        host_gang(h, TEXT(h, "g%d", g), gang->leaf_min[0],
                  TEXT(h, "priorityClassName: p%d, disruptionMode: {%s: {}}", priority,
                       gang->kind == NATIVE_ALL ? "all" : "single"));
}

static void start(struct model *m, uint64_t seed)
{
    static const char *const args[] = { "", "", "", "victimPolicy: Smallest", "improve: false" };
    char config[400];
    *m = (struct model){ .improve = seed % 5 != 4, .plain = seed % 2, .pace = (pace)(seed % 3) };
    mst_rng_init(&m->rng, seed);
    (void)snprintf(config, sizeof(config),
                   CONFIG "profiles: [{pluginConfig: [{name: DefaultPreemption, args: {%s}}, "
                          "{name: GangScheduling, args: {trustNonPreemptible: true}}]}]",
                   args[seed % 5]);
    struct host *h = m->h = host_with(false, config, NULL);
    for (int g = 0; g < GANGS; g++)
        add_gang(m, g);
    for (int n = 0; n < NODES; n++) {
        int cpus = m->free[n] = below(m, 2);
        for (int i = 0; i < m->pod_count; i++)
            cpus += m->node[i] == n ? m->cpu[i] : 0;
        foreign_node(h, TEXT(h, "n%d", n), cpus);
    }
    if (!m->plain)
        host_apply(h,
                   TEXT(h,
                        "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b}, "
                        "spec: {selector: {matchLabels: {app: a0}}}, "
                        "status: {disruptionsAllowed: %d}}",
                        below(m, 3)));
    host_run(h);
    h->evictions = m->pace == IN_FLIGHT ? HOST_BINDS_HANG : HOST_BINDS_WORK;
}

/* ---- the rules, for the set `gone` of pods that no longer run ---- */

static bool leaf_holds(const struct gang *g, int leaf, uint32_t gone)
{
    return count(g->leaves[leaf] & ~gone) >= g->leaf_min[leaf];
}

static bool holds(const struct gang *g, uint32_t gone)
{
    return leaf_holds(g, 0, gone) + leaf_holds(g, 1, gone) >= g->min;
}

static bool is_allowed(const struct model *m, uint32_t gone)
{
    bool allowed = !(gone & m->marked);
    for (const struct gang *g = m->gangs; g < m->gangs + GANGS; g++) {
        if (g->kind == NATIVE_ALL)
            allowed &= !(g->leaves[0] & gone) || !(g->leaves[0] & ~gone);
        for (int leaf = 0; leaf < 2 && g->kind <= TREE; leaf++)
            allowed &= !(g->leaves[leaf] & ~gone) || (leaf_holds(g, leaf, gone) && holds(g, gone));
    }
    return allowed;
}

static bool are_spare(const struct model *m, uint32_t victims)
{
    for (const struct gang *g = m->gangs; g < m->gangs + GANGS; g++)
        if (victims & (g->leaves[0] | g->leaves[1]) &&
            (g->kind > NATIVE_SINGLE || !holds(g, m->gone | victims)))
            return false;
    return true;
}

static bool make_room(const struct model *m, uint32_t victims)
{
    int ways = 1;
    for (int i = 0; i < m->waiting_count; i++)
        ways *= NODES;
    for (int way = 0; way < ways; way++) {
        int left[NODES];
        memcpy(left, m->free, sizeof(left));
        for (int i = 0; i < m->pod_count; i++)
            left[m->node[i]] += victims >> i & 1 ? m->cpu[i] : 0;
        for (int i = 0, rest = way; i < m->waiting_count; i++, rest /= NODES)
            left[rest % NODES] -= m->waiting[i];
        if (left[0] >= 0 && left[1] >= 0 && left[2] >= 0)
            return true;
    }
    return false;
}

/* Whether some subset of `among` but `except` would do. */
static bool some_would_do(const struct model *m, uint32_t among, uint32_t except, bool spare)
{
    for (uint32_t set = among;; set = (set - 1) & among) {
        if (set != except && is_allowed(m, m->gone | set) && (!spare || are_spare(m, set)) &&
            make_room(m, set))
            return true;
        if (!set)
            return false;
    }
}

/* ---- one preemptor ---- */

struct seen {
    int wholes, spares, refusals;
};

static const char *waiting_name(struct model *m, int turn, int i)
{
    return TEXT(m->h, "w%d-%d", turn, i);
}

/* Returns the new victims. */
static uint32_t preempt(struct model *m, int turn)
{
    struct host *h = m->h;
    const char *group = below(m, 2) ? TEXT(h, "w%d", turn) : NULL;
    m->waiting_count = group ? 1 + below(m, WAITING_MAX) : 1;
    if (group)
        host_gang(h, group, m->waiting_count, "priorityClassName: p7");
    for (int i = 0; i < m->waiting_count; i++) {
        m->waiting[i] = 1 + below(m, group ? 3 : 4);
        host_add(h, (struct host_pod_spec){ .name = waiting_name(m, turn, i),
                                            .cpu = TEXT(h, "%d", m->waiting[i]),
                                            .group = group,
                                            .priority = 7 });
    }
    host_run(h);
    uint32_t victims = 0;
    for (int i = 0; i < m->pod_count; i++) {
        const struct mst_pod_row *p = foreign_row_of(h, (char)('a' + i));
        victims |= (uint32_t)(p && (p->deleting || p->evictions)) << i;
    }
    return victims & ~m->gone;
}

/* Books the victims and the preemptor's nodes. False: it got none. */
static bool book(struct model *m, int turn, uint32_t victims)
{
    struct host *h = m->h;
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    m->gone |= victims;
    for (int i = 0; i < m->pod_count; i++) {
        m->free[m->node[i]] += victims >> i & 1 ? m->cpu[i] : 0;
        if (victims >> i & 1 && m->pace == ENDED)
            host_remove(h, MST_KIND_POD, TEXT(h, "%c", 'a' + i));
    }
    host_wait(h, m->pace == ENDED ? 15 : 0);
    for (int i = 0; i < m->waiting_count; i++) {
        const struct mst_pod_row *p = &c->pods.v[host_pod(h, waiting_name(m, turn, i))];
        const mst_sym node = p->assigned || m->pace == ENDED ? p->node_name : p->nominated;
        if (node == MST_SYM_NONE)
            return false;
        m->free[mst_sym_str(h->syms, node).p[1] - '0'] -= m->waiting[i];
    }
    return true;
}

static bool check_turn(struct mst_test *t, struct model *m, int turn, struct seen *seen)
{
    const uint32_t victims = preempt(m, turn), running = ((1u << m->pod_count) - 1) & ~m->gone;
    const bool exact = m->improve && (!turn || m->pace != IN_FLIGHT);
    const bool possible = some_would_do(m, running, UINT32_MAX, false);
    t_ok(t, is_allowed(m, m->gone | victims));
    if (exact && victims)
        t_ok(t, !some_would_do(m, victims, victims, false));
    if (exact && m->plain && some_would_do(m, running, UINT32_MAX, true))
        t_ok(t, are_spare(m, victims));
    seen->spares += victims && are_spare(m, victims);
    seen->wholes += victims && holds(m->gangs, m->gone) && !holds(m->gangs, m->gone | victims);
    seen->refusals += !possible && make_room(m, running);
    const bool placed = book(m, turn, victims);
    if (exact)
        t_bool(t, placed, possible);
    return placed;
}

static void test_victims_respect_minimums(struct mst_test *t)
{
    struct seen seen = { 0 };
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct model m;
        char name[32];
        (void)snprintf(name, sizeof(name), "seed %llu", (unsigned long long)seed);
        t_case(t, name);
        start(&m, seed);
        for (int turn = 0; turn < PREEMPTORS && check_turn(t, &m, turn, &seen); turn++)
            continue;
        host_free(m.h);
    }
    t_case(t, "the seeds reach every outcome");
    t_ok(t, seen.wholes > SEEDS / 5 && seen.spares > SEEDS / 5 && seen.refusals > SEEDS / 50);
}

MST_TEST_MAIN(T(test_victims_respect_minimums))
