/*
 * upgrades.c - the policy that steers displaced pods to newer kubelets, so that they move only
 * once.
 *
 * Owns:     the column `kubelet` of the nodes, and `left_kubelet` of the pods.
 * Not here: the preference itself (relocate.c, placement/avoid.h); keeping new nodes (surge.h).
 */
#include "api/names.h"
#include "api/refusal.h"
#include "base/digits.h"
#include "cluster/eligible.h"
#include "context/context.h"
#include "restart/surge.h"

/* A Job may wait ten minutes before it replaces a pod. */
#define REMEMBER_NS (900 * MST_NS_PER_S)

struct mst_upgrades {
    struct mst_surge surge;
    /* These map a lineage to the kubelet that it has left, in this period and in the last one. */
    struct mst_map left, left_before;
    int64_t period_ns;
};

/* Returns the number behind the first `prefix`, or 0, and removes both from the text. */
static uint64_t take_number(struct mst_str *text, const char *prefix, uint64_t most)
{
    const char *at = mst_str_find(*text, prefix), *end = text->p + text->n;
    if (!at)
        return 0;
    at += strlen(prefix);
    *text = (struct mst_str){ at, (size_t)(end - at) };
    return mst_take_digits(text, most);
}

/* GKE numbers its builds of one patch release. Other suffixes have no order. */
static uint64_t rank_of(struct mst_str version)
{
    if (!mst_kubernetes_minor(version))
        return 0;
    const uint64_t minor = take_number(&version, ".", UINT16_MAX);
    const uint64_t patch = take_number(&version, ".", UINT16_MAX);
    return minor << 48 | patch << 32 | take_number(&version, "-gke.", UINT32_MAX);
}

/* ---- displaced pods ---- */

static void forget_old(struct mst_upgrades *u, int64_t now_ns)
{
    if (now_ns < u->period_ns + REMEMBER_NS)
        return;
    if (now_ns >= u->period_ns + 2 * REMEMBER_NS) {
        mst_map_done(&u->left);
        u->left = (struct mst_map){ 0 };
    }
    mst_map_done(&u->left_before);
    u->left_before = u->left;
    u->left = (struct mst_map){ 0 };
    u->period_ns = now_ns - now_ns % REMEMBER_NS;
}

static void note_displaced(struct mst_engine *engine, const struct mst_pod_row *p)
{
    const uint64_t kubelet = engine->cluster.nodes.kubelet[p->node];
    if (!kubelet || !p->known_profile || p->per_node || p->succeeded)
        return;
    forget_old(engine->upgrades, engine->now_ns);
    mst_map_set(&engine->upgrades->left, MST_KEY(p->lineage), kubelet);
}

static void pod_leaves(struct mst_engine *engine, uint32_t row)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (p->node == MST_ROW_NONE || !engine->cluster.nodes.kubelet[p->node])
        return;
    if (mst_node_is_withdrawn(&engine->cluster.nodes, p->node))
        note_displaced(engine, p);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    struct mst_upgrades *u = engine->upgrades;
    struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (!p->lineage)
        p->lineage = mst_pod_lineage(engine->syms, &pod->u.pod);
    if (p->deleting)
        pod_leaves(engine, row);
    if (!added || p->assigned || !(mst_map_count(&u->left) || mst_map_count(&u->left_before)))
        return;
    forget_old(u, engine->now_ns);
    if (!mst_map_get(&u->left, MST_KEY(p->lineage), &p->left_kubelet))
        (void)mst_map_get(&u->left_before, MST_KEY(p->lineage), &p->left_kubelet);
}

/* ---- the policy ---- */

static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                     bool added)
{
    engine->cluster.nodes.kubelet[row] = rank_of(node->kubelet_version);
    if (added)
        mst_surge_node_added(engine, &engine->upgrades->surge, row, node->meta.created);
    mst_surge_node_changed(&engine->upgrades->surge, engine->cluster.nodes.name[row]);
}

static void node_removed(struct mst_engine *engine, uint32_t row)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next)
        note_displaced(engine, &c->pods.v[pod]);
    engine->upgrades->surge.due_ns = 0;
}

static void closure_changed(struct mst_engine *engine, uint32_t row)
{
    mst_surge_node_changed(&engine->upgrades->surge, engine->cluster.nodes.name[row]);
}

static void inventory_changed(struct mst_engine *engine, mst_kind kind)
{
    (void)kind;
    engine->upgrades->surge.due_ns = 0;
}

static void trial_begins(struct mst_engine *engine, const struct mst_trial_scope *trial)
{
    mst_surge_lift(engine, &engine->upgrades->surge, trial);
}

static void trial_ends(struct mst_engine *engine, const struct mst_trial_scope *trial)
{
    (void)trial;
    mst_surge_restore(engine, &engine->upgrades->surge);
}

static void poll(struct mst_engine *engine)
{
    mst_surge_poll(engine, &engine->upgrades->surge);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const struct mst_surge *surge = &engine->upgrades->surge;
    return surge->young.n ? MST_MAX(surge->due_ns, now_ns) : INT64_MAX;
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.follow_node_upgrades)
        return false;
    engine->upgrades = mst_calloc(1, sizeof(*engine->upgrades));
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_surge_done(&engine->upgrades->surge);
    mst_map_done(&engine->upgrades->left);
    mst_map_done(&engine->upgrades->left_before);
    mst_free(engine->upgrades);
}

const struct mst_policy mst_upgrades_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = pod_leaves,
    .node_set = node_set,
    .node_removed = node_removed,
    .closure_changed = closure_changed,
    .inventory_changed = inventory_changed,
    .trial_begins = trial_begins,
    .trial_ends = trial_ends,
    .poll = poll,
};
