/*
 * test_tree_random.c - random creation and deletion of groups and pods, cycles included, against a
 * model of the forest.
 *
 * Checked: a pod is bound only if all groups above it reach their minimum; explain predicts each
 * attempt; with ample capacity, every pod whose groups are complete is bound in the end.
 */
#include "backlog/backlog.h"
#include "base/rng.h"
#include "context/context.h"
#include "engine/engine.h"
#include "tap.h"
#include "tree_helper.h"

/* Two families of groups, with priority 0 and 1. The first COMPOSITES of each are composites. */
enum { COMPOSITES = 3, FAMILY = 7, GROUPS = 2 * FAMILY, PODS = 28, STEPS = 150, SEEDS = 40 };

struct model {
    struct mst_test *t;
    struct host *h;
    struct mst_rng rng;
    struct {
        bool live, whole;
        int parent, min;
    } groups[GROUPS];
    struct {
        bool live, bound;
        int group;
    } pods[PODS];
    int tree_binds;
};

static int draw(struct model *m, int bound)
{
    return (int)mst_rng_below(&m->rng, (uint64_t)bound);
}

static const char *name_of(struct model *m, char prefix, int i)
{
    return mst_arena_printf(&m->h->arena, "%c%d", prefix, i).p;
}

/* COMPOSITES bounds the recursion: it starts only at groups that have a root. */
static bool reaches_minimum(const struct model *m, int group, bool bound_only)
{
    int n = 0;
    for (int i = 0; i < PODS; i++)
        n += m->pods[i].live && m->pods[i].group == group && (m->pods[i].bound || !bound_only);
    for (int i = 0; i < GROUPS; i++)
        n += m->groups[i].live && m->groups[i].parent == group && reaches_minimum(m, i, bound_only);
    return n >= MST_MAX(m->groups[group].min, 1);
}

/* Profile upstream refuses a basic child under a gang, and a single child under a whole parent. */
static bool is_consistent(const struct model *m, int group)
{
    for (int i = 0; i < GROUPS; i++) {
        if (!m->groups[i].live || m->groups[i].parent != group)
            continue;
        if ((m->groups[group].min && !m->groups[i].min) ||
            (m->groups[group].whole && !m->groups[i].whole) || !is_consistent(m, i))
            return false;
    }
    return true;
}

static bool may_run(const struct model *m, int pod, bool bound_only)
{
    int depth = 0;
    for (int g = m->pods[pod].group; g >= 0; g = m->groups[g].parent)
        if (!m->groups[g].live || ++depth > COMPOSITES + 1)
            return false;
    for (int g = m->pods[pod].group; g >= 0; g = m->groups[g].parent)
        if (!reaches_minimum(m, g, bound_only) || (m->h->config.upstream && !is_consistent(m, g)))
            return false;
    return true;
}

static void change_group(struct model *m, int i)
{
    const bool composite = i % FAMILY < COMPOSITES;
    if (m->groups[i].live) {
        host_remove(m->h, composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP,
                    name_of(m, 'g', i));
        m->groups[i].live = false;
        if (draw(m, 3) == 0)
            return;
    }
    const int parent = draw(m, composite ? 2 : 8) ? i - i % FAMILY + draw(m, COMPOSITES) : -1;
    m->groups[i].live = true;
    m->groups[i].parent = parent;
    m->groups[i].min = draw(m, 3);
    m->groups[i].whole = draw(m, 3) == 0;
    const struct tree_group g = { .name = name_of(m, 'g', i),
                                  .parent = parent < 0 ? NULL : name_of(m, 'g', parent),
                                  .min = m->groups[i].min,
                                  .priority = i / FAMILY,
                                  .whole = m->groups[i].whole };
    (composite ? tree_composite : tree_leaf)(m->h, g);
}

static void remove_pod(struct model *m, int i)
{
    host_remove(m->h, MST_KIND_POD, name_of(m, 'p', i));
    m->pods[i].live = m->pods[i].bound = false;
}

static void change_pod(struct model *m, int i)
{
    if (m->pods[i].live)
        remove_pod(m, i);
    m->pods[i].live = true;
    m->pods[i].group = i % 2 * FAMILY + COMPOSITES + draw(m, FAMILY - COMPOSITES);
    host_add(m->h, (struct host_pod_spec){ .name = name_of(m, 'p', i),
                                           .cpu = i % 3 ? "1" : "2",
                                           .group = name_of(m, 'g', m->pods[i].group),
                                           .priority = i % 2 });
}

static bool explain(struct model *m, struct mst_ref entity)
{
    struct mst_arena arena = { 0 };
    struct mst_effects calls = { 0 };
    struct mst_explanation e;
    struct mst_preempt_answer answer;
    t_ok(m->t, mst_explain(m->h->engine, entity, m->h->now, &arena, &e, &calls));
    t_ok(m->t, mst_explain_preempt(m->h->engine, entity, &arena, &answer, &calls));
    mst_effects_done(&calls);
    mst_arena_done(&arena);
    return e.feasible;
}

static void check_bindings(struct model *m)
{
    bool fresh[PODS] = { 0 }, evicted[PODS] = { 0 };
    for (int i = 0; i < PODS; i++) {
        if (!m->pods[i].live)
            continue;
        const struct mst_pod *pod = &host_get(m->h, MST_KIND_POD, name_of(m, 'p', i))->u.pod;
        fresh[i] = !m->pods[i].bound && pod->spec.node_name != MST_SYM_NONE;
        m->pods[i].bound |= fresh[i];
        evicted[i] = pod->meta.deleted.set;
    }
    for (int i = 0; i < PODS; i++) {
        if (fresh[i])
            t_ok(m->t, may_run(m, i, true));
        m->tree_binds += fresh[i] && m->groups[m->pods[i].group].parent >= 0;
    }
    for (int i = 0; i < PODS; i++)
        if (evicted[i])
            remove_pod(m, i);
}

static bool step(struct model *m)
{
    struct host *h = m->h;
    struct mst_ref *ready;
    mst_engine_flush(h->engine, h->now, &h->out); /* Backoffs and nominations may expire. */
    host_take_effects(h);
    if (h->engine->backlog) /* the step may activate a parked group */
        mst_backlog_poll(h->engine);
    const bool any = mst_queue_ready(mst_engine_queue(h->engine), &h->arena, &ready) > 0;
    const bool feasible = any && explain(m, ready[0]);
    host_forget(h);
    const bool more = host_step(h);
    t_bool(m->t, tree_lines(h, "bind ") > 0, feasible);
    check_bindings(m);
    mst_engine_check(h->engine);
    return more;
}

static void play(struct model *m)
{
    const struct mst_cluster *c = mst_engine_cluster(m->h->engine);
    host_node(m->h, "n1", "cpu: 3", NULL);
    host_node(m->h, "n2", "cpu: 4", NULL);
    for (int i = 0; i < STEPS; i++) {
        if (draw(m, 3))
            change_pod(m, draw(m, PODS));
        else
            change_group(m, draw(m, GROUPS));
        mst_engine_check(m->h->engine);
        const uint32_t row = (uint32_t)draw(m, (int)c->groups.n);
        if (c->groups.v[row].live)
            (void)explain(m, mst_group_ref(c, row));
        m->h->now += draw(m, 3) * HOST_SECOND;
        while (draw(m, 2) && step(m))
            continue;
    }
    host_node(m->h, "n1", "cpu: 100", NULL);
    m->h->now += 400 * HOST_SECOND;
    while (step(m))
        continue;
    for (int i = 0; i < PODS; i++)
        t_ok(m->t, !m->pods[i].live || m->pods[i].bound || !may_run(m, i, false));
}

static void test_random_forests(struct mst_test *t)
{
    int tree_binds = 0;
    char name[32];
    for (int seed = 0; seed < SEEDS; seed++) {
        (void)snprintf(name, sizeof(name), "seed %d", seed);
        t_case(t, name);
        struct model m = { .t = t, .h = tree_host(seed % 4 == 0) };
        mst_rng_init(&m.rng, (uint64_t)seed);
        play(&m);
        tree_binds += m.tree_binds;
        host_free(m.h);
    }
    t_case(t, "coverage");
    t_ok(t, tree_binds > 5 * SEEDS);
}

MST_TEST_MAIN(T(test_random_forests))
