/*
 * nominations.c - see nominations.h.
 */
#include "engine/nominations.h"

#include "backlog/stand_in.h"
#include "cluster/movable.h"
#include "cluster/nominees.h"
#include "cluster/preemptors.h"
#include "cluster/reserved.h"
#include "effects/requeue.h"
#include "engine/placeholders.h"

struct mst_nominations {
    struct mst_map stranded;     /* row of a pod -> the looks in a row that found it so */
    int64_t due_ns;              /* of the next look */
    MST_VEC(uint32_t) in_domain; /* These nominees keep their domains in this trial. */
};

static bool is_stranded(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t root = mst_pod_root(c, pod);
    bool gated;
    if (mst_pod_stands_in(&c->pods.v[pod])) /* its hold has a deadline of its own */
        return false;
    if (mst_queue_store_of(engine->queue, pod, &gated) == MST_STORE_NONE)
        return true;
    if (mst_preemptor_waits(c, root == MST_ROW_NONE ? c->pods.v[pod].uid : c->groups.v[root].uid))
        return false;
    return mst_queue_gate_text(engine->queue, pod, &engine->arena).p != NULL;
}

/* Adds the pod to `still` if it is stranded and has time left. */
static void look_at(struct mst_engine *engine, uint32_t pod, struct mst_map *still)
{
    mst_focus_on(engine, mst_pod_ref(pod));
    uint64_t looks = 0;
    if (!is_stranded(engine, pod))
        return;
    (void)mst_map_get(&engine->nominations->stranded, MST_KEY(pod), &looks);
    if (++looks < MST_STRANDED_LOOKS) {
        mst_map_set(still, MST_KEY(pod), looks);
        return;
    }
    mst_engine_end_nomination(engine, pod);
    mst_placeholder_moved(engine, pod);
}

static void look(struct mst_engine *engine)
{
    struct mst_nominations *n = engine->nominations;
    const struct mst_cluster *c = &engine->cluster;
    struct mst_map still = { 0 };
    uint32_t unseen = c->nominated_pod_count;
    for (uint32_t row = 0; unseen && row < c->nodes.count; row++) {
        for (uint32_t pod = mst_cluster_nominated_first(c, row), next; pod != MST_ROW_NONE;
             pod = next) {
            next = c->pods.v[pod].nominated_next;
            unseen--;
            look_at(engine, pod, &still);
        }
    }
    for (uint32_t pod = 0; unseen && pod < c->pods.n; pod++) { /* their nodes were deleted */
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || p->nominated == MST_SYM_NONE ||
            mst_nodes_row(&c->nodes, p->nominated) != MST_ROW_NONE)
            continue;
        unseen--;
        look_at(engine, pod, &still);
    }
    mst_map_done(&n->stranded);
    n->stranded = still;
    mst_arena_reset(&engine->arena);
}

static void poll(struct mst_engine *engine)
{
    struct mst_nominations *n = engine->nominations;
    if (engine->now_ns >= n->due_ns) {
        look(engine);
        n->due_ns = INT64_MAX;
    }
    if (engine->cluster.nominated_pod_count && n->due_ns == INT64_MAX)
        n->due_ns = engine->now_ns + MST_NOMINEES_EVERY_S * MST_NS_PER_S;
}

static void pod_removed(struct mst_engine *engine, uint32_t pod)
{
    if (mst_map_count(&engine->nominations->stranded))
        mst_map_delete(&engine->nominations->stranded, MST_KEY(pod));
}

/* ---- domains ---- */

/* A stand-in that has no replacement yet still belongs to the gang of its name. */
static bool is_own(const struct mst_cluster *c, uint32_t nominee, struct mst_ref job)
{
    const struct mst_pod_row *n = &c->pods.v[nominee];
    const struct mst_entity_meta meta = mst_ref_meta(c, job);
    return mst_nominee_is_of(c, nominee, job) || (mst_pod_stands_in(n) && n->ns == meta.ns &&
                                                  mst_str_eq(mst_stand_in_holder(n), meta.name));
}

/* A pod elsewhere in a nominee's rack could repel it, and its victims would be gone for nothing. */
static void trial_begins(struct mst_engine *engine, const struct mst_trial_scope *trial)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_popped *popped = trial->popped;
    if (!c->pods_matter || !c->nominated_pod_count || !popped->pod_count ||
        mst_trial_relocates(c, trial))
        return;
    bool repels = false;
    for (uint32_t i = 0; i < popped->pod_count && !repels; i++)
        repels = mst_pod_repels_in_domain(c, popped->pods[i]);
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        uint32_t pod =
            c->nodes.nominated_count[row] ? mst_cluster_nominated_first(c, row) : MST_ROW_NONE;
        for (; pod != MST_ROW_NONE; pod = c->pods.v[pod].nominated_next) {
            /* A plan is about a later time, when the pod of a stand-in may have ended. */
            if (c->pods.v[pod].nominee == MST_NOMINEE_RESERVED ||
                (trial->kind == MST_WORK_PLAN && mst_pod_stands_in(&c->pods.v[pod])) ||
                !(repels || mst_pod_repels_in_domain(c, pod)) || is_own(c, pod, popped->entity) ||
                !mst_nominee_blocks(c, pod, mst_pod_ref(popped->pods[0])))
                continue;
            mst_nominee_set_domain(c, pod, true);
            mst_vec_push(&engine->nominations->in_domain, pod);
        }
    }
}

static void trial_ends(struct mst_engine *engine, const struct mst_trial_scope *trial)
{
    struct mst_nominations *n = engine->nominations;
    (void)trial;
    while (n->in_domain.n)
        mst_nominee_set_domain(&engine->cluster, n->in_domain.v[--n->in_domain.n], false);
}

/* ---- the policy ---- */

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    (void)now_ns;
    return engine->nominations->due_ns;
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.clear_stale_nominations)
        return false;
    engine->nominations = mst_calloc(1, sizeof(*engine->nominations));
    engine->nominations->due_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_map_done(&engine->nominations->stranded);
    mst_vec_done(&engine->nominations->in_domain);
    mst_free(engine->nominations);
}

const struct mst_policy mst_nominations_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_removed = pod_removed,
    .trial_begins = trial_begins,
    .trial_ends = trial_ends,
    .poll = poll,
};
