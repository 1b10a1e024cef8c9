/*
 * lost_heads.c - starts a Ray head that replaces a lost one, although its workers have no room.
 *
 * KubeRay fails a RayJob whose head is away for five minutes. The head leaves its gang only at a
 * moment when it fits, and returns if it still gets no node. The gang then reserves and reclaims
 * for it. No worker starts without it.
 *
 * Not here: which heads replace a lost one (adapters/ray_heads.c).
 */
#include "adapters/adapters.h"
#include "cluster/aside.h"
#include "cluster/tree.h"
#include "context/context.h"
#include "context/engine_placer.h"
#include "cycle/trial.h"
#include "restart/head_room.h"
#include "rules/rules.h"

/* The whole gang has its attempt first, and a burst of changes costs one review. */
#define PAUSE_NS (5 * MST_NS_PER_S)
/* A queue's limit or an extender may keep refusing a head that fits. */
#define RETRY_NS (60 * MST_NS_PER_S)

/* A head's try to start alone. The record lasts until it is bound or may try again. */
struct solo {
    uint32_t head;
    int64_t retry_ns; /* 0 until the head is back in its gang */
    bool has_news;    /* A pod has left or a node has changed since the try began. */
};

struct mst_lost_heads {
    MST_VEC(struct solo) solos;
    MST_VEC(uint32_t) gangs; /* roots; a review drops those that no longer lack a head */
    int64_t due_ns;          /* INT64_MAX: nothing has changed since the last review */
};

static void review_soon(struct mst_engine *engine)
{
    struct mst_lost_heads *all = engine->lost_heads;
    if (all->gangs.n || all->solos.n)
        all->due_ns = MST_MIN(all->due_ns, engine->now_ns + PAUSE_NS);
}

static void gang_adapted(struct mst_engine *engine, uint32_t row,
                         const struct mst_adapted_root *root)
{
    if (!root->lacks_head)
        return;
    MST_EACH_ITEM (known, engine->lost_heads->gangs)
        if (*known == row)
            return;
    mst_vec_push(&engine->lost_heads->gangs, row);
    review_soon(engine);
}

/* Returns MST_ROW_NONE if the gang lacks no head, or is gone. */
static uint32_t head_of(struct mst_engine *engine, uint32_t root)
{
    const struct mst_group_row *g = &engine->cluster.groups.v[root];
    uint32_t head;
    if (!g->live || !g->adapted)
        return MST_ROW_NONE;
    const bool lacks = mst_adapters_returning_head(engine->adapters, g->ns, g->name, &head);
    return lacks ? head : MST_ROW_NONE;
}

/* Tries the head as a standalone pod, without victims. Extenders have their say in its attempt. */
static bool fits_alone(struct mst_engine *engine, uint32_t head)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[head];
    if (!p->known_profile || p->assumed || p->evictions || mst_pod_is_aside(&engine->cluster, head))
        return false;
    const struct mst_popped popped = { .entity = mst_pod_ref(head), .pods = &head, .pod_count = 1 };
    struct mst_placer placer = mst_engine_placer(engine, &engine->frameworks[p->profile]);
    struct mst_asks *asks = engine->evals.asks;
    struct mst_pick pick;
    placer.ties = NULL;
    placer.marks = placer.plugin_marks = NULL;
    placer.batch.batch = NULL;
    engine->evals.asks = NULL;
    const struct mst_trial_scope trial = mst_trial_begin(engine, MST_WORK_PREVIEW, &popped);
    mst_placer_pick(&placer, head, (struct mst_scope){ 0 }, &pick);
    const bool fits = pick.code == MST_SUCCESS;
    const mst_head_harm harm =
        fits ? mst_head_harm_on(&placer, head, pick.node) : MST_HEAD_HARMLESS;
    mst_trial_end(engine, &trial);
    engine->evals.asks = asks;
    /* Nothing ends a head whose workers wait, so one in their way would strand the job for good. */
    if (harm == MST_HEAD_OUT_OF_REACH)
        return !mst_rule_acts(engine->cluster.rules, MST_RULE_head_minds_affinity, head);
    return fits && harm == MST_HEAD_HARMLESS;
}

static bool has_tried(const struct mst_lost_heads *all, uint32_t head)
{
    MST_EACH_ITEM (solo, all->solos)
        if (solo->head == head)
            return true;
    return false;
}

/* Returns whether the record is still needed. */
static bool review_solo(struct mst_engine *engine, struct solo *solo)
{
    struct mst_lost_heads *all = engine->lost_heads;
    const struct mst_pod_row *p = &engine->cluster.pods.v[solo->head];
    if (p->assigned || (solo->retry_ns && engine->now_ns >= solo->retry_ns))
        return false;
    if (!solo->retry_ns && !p->assumed && p->nominated == MST_SYM_NONE) {
        mst_adapters_head_alone(engine->adapters, solo->head, false);
        solo->retry_ns = engine->now_ns + RETRY_NS;
    }
    if (solo->retry_ns && solo->has_news)
        all->due_ns = MST_MIN(all->due_ns, solo->retry_ns);
    return true;
}

static void poll(struct mst_engine *engine)
{
    struct mst_lost_heads *all = engine->lost_heads;
    if (engine->now_ns < all->due_ns || engine->asks.open)
        return;
    uint32_t kept = 0;
    all->due_ns = INT64_MAX;
    MST_EACH_ITEM (solo, all->solos)
        if (review_solo(engine, solo))
            all->solos.v[kept++] = *solo;
    all->solos.n = kept;
    kept = 0;
    MST_EACH_ITEM (root, all->gangs) {
        const uint32_t head = head_of(engine, *root);
        if (head == MST_ROW_NONE)
            continue;
        mst_focus_on(engine, mst_group_ref(&engine->cluster, *root));
        if (!has_tried(all, head) && fits_alone(engine, head) &&
            mst_rule_acts(engine->cluster.rules, MST_RULE_lone_ray_head, head)) {
            mst_adapters_head_alone(engine->adapters, head, true);
            mst_vec_push(&all->solos, (struct solo){ .head = head });
            review_soon(engine);
        }
        all->gangs.v[kept++] = *root;
    }
    all->gangs.n = kept;
    mst_arena_reset(&engine->arena);
}

/* A gang's reservation or nominations may have moved, or a head may have lost its own. */
static void attempt_ended(struct mst_engine *engine, struct mst_ref entity)
{
    if (mst_ref_is_group(entity) || has_tried(engine->lost_heads, entity.row))
        review_soon(engine);
}

static void note_news(struct mst_engine *engine)
{
    MST_EACH_ITEM (solo, engine->lost_heads->solos)
        solo->has_news = true;
    review_soon(engine);
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_lost_heads *all = engine->lost_heads;
    uint32_t kept = 0;
    MST_EACH_ITEM (solo, all->solos)
        if (solo->head != row)
            all->solos.v[kept++] = *solo;
    all->solos.n = kept;
    note_news(engine);
}

static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                     bool added)
{
    (void)row, (void)node, (void)added;
    note_news(engine);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    return engine->asks.open ? INT64_MAX : MST_MAX(engine->lost_heads->due_ns, now_ns);
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.adapt_foreign_gangs)
        return false;
    engine->lost_heads = mst_calloc(1, sizeof(*engine->lost_heads));
    engine->lost_heads->due_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_vec_done(&engine->lost_heads->solos);
    mst_vec_done(&engine->lost_heads->gangs);
    mst_free(engine->lost_heads);
}

const struct mst_policy mst_lost_heads_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_removed = pod_removed,
    .gang_adapted = gang_adapted,
    .node_set = node_set,
    .attempt_ended = attempt_ended,
    .poll = poll,
};
