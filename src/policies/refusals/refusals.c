/*
 * refusals.c - remembers for a while which kubelets have refused whose pods, and on which nodes a
 * job's pods keep failing first or could not start.
 *
 * Once a pod of a job leaves, for whatever reason, the job's other pods may follow it at any time.
 * So of the pods that existed then, only the failure of that one counts against its node.
 *
 * A container that restarts in place does not count. A new leader reads the refusals from the
 * remaining failed pods, and counts failures anew.
 *
 * Invariants: the list has one entry per lineage and node. A tenant can provoke refusals at will
 *             with spec.nodeName, so a namespace at its limit displaces only its own entries.
 */
#include "cluster/refusals.h"

#include "api/refusal.h"
#include "context/context.h"
#include "health/health.h"

/* An entry must outlast the ten minutes that a Job may wait before it replaces a pod. */
enum { KEEP_S = 30 * 60, NAMESPACE_ENTRIES_MAX = 128, ENTRIES_MAX = 4096 };
enum { STREAK_MIN = 3, STREAK_KEEP_S = 24 * 3600 };

static int64_t now_of(const struct mst_engine *engine)
{
    return engine->now_ns / MST_NS_PER_S;
}

static void expire(mst_refusal_vec *list, int64_t by_s)
{
    while (list->n && list->v[list->n - 1].at_s <= by_s)
        list->n--;
}

static void remember(mst_refusal_vec *list, struct mst_refusal added)
{
    uint32_t at = list->n, kept = 0, own = 0, same = 0;
    mst_vec_push(list, added);
    for (; at && list->v[at - 1].at_s <= added.at_s; at--)
        list->v[at] = list->v[at - 1];
    list->v[at] = added;
    for (uint32_t i = 0; i < list->n && kept < ENTRIES_MAX; i++) {
        const struct mst_refusal e = list->v[i];
        const bool repeats =
            e.ns == added.ns && e.lineage == added.lineage && e.node == added.node && same++;
        if (!repeats && (e.ns != added.ns || own++ < NAMESPACE_ENTRIES_MAX))
            list->v[kept++] = e;
    }
    list->n = kept;
}

/* ---- failures ---- */

/* Returns the streak of the job of `pod`, or NULL. The pod becomes its first unless it follows. */
static struct mst_refusal *note_leaving(struct mst_engine *engine, const struct mst_refusal *pod,
                                        struct mst_time created)
{
    mst_refusal_vec *streaks = &engine->refusals->streaks;
    expire(streaks, now_of(engine) - STREAK_KEEP_S);
    for (uint32_t i = 0; i < streaks->n; i++) {
        struct mst_refusal s = streaks->v[i];
        if (s.ns != pod->ns || !mst_refusal_concerns(&s, pod->lineage, pod->gang))
            continue;
        if (s.first == pod->first || created.unix_s < s.at_s)
            return &streaks->v[i];
        s.at_s = now_of(engine), s.first = pod->first, s.counted = false;
        s.gang = pod->gang ? pod->gang : s.gang;
        memmove(streaks->v + 1, streaks->v, i * sizeof(s));
        streaks->v[0] = s;
        return streaks->v;
    }
    return NULL;
}

/* The pod watch does not say why a pod goes; that report may come before or after. */
static void pod_leaves(struct mst_engine *engine, uint32_t row)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (!engine->refusals->streaks.n || !p->assigned)
        return;
    const struct mst_refusal pod = { .ns = p->ns,
                                     .lineage = p->lineage,
                                     .gang = mst_gang_key(&engine->cluster, p->group),
                                     .first = mst_hash(p->uid.p, p->uid.n) };
    (void)note_leaving(engine, &pod, p->created);
}

static void pod_changing(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod)
{
    if (pod->meta.deleted.set)
        pod_leaves(engine, row);
}

static void node_removed(struct mst_engine *engine, uint32_t row)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next)
        pod_leaves(engine, pod);
}

static void count_failure(struct mst_engine *engine, const struct mst_pod *pod,
                          struct mst_refusal failed)
{
    struct mst_refusals *r = engine->refusals;
    failed.gang = mst_gang_key(&engine->cluster, mst_health_group_of_finished(engine, pod));
    if (!failed.gang && engine->adapters) {
        const struct mst_str root = mst_adapters_past_root_of(engine->adapters, &pod->meta);
        failed.gang = mst_hash_text(root);
    }
    failed.first = mst_hash(pod->meta.uid.p, pod->meta.uid.n);
    struct mst_refusal *s = note_leaving(engine, &failed, pod->meta.created);
    if (!s) {
        remember(&r->streaks, failed);
        s = r->streaks.v;
    }
    if (s->first != failed.first || s->counted)
        return;
    failed.failures = s->failures = s->node == failed.node ? s->failures + 1 : 1;
    s->node = failed.node;
    s->counted = true;
    if (failed.failures >= STREAK_MIN)
        remember(&r->list, failed);
}

static void start_abandoned(struct mst_engine *engine, uint32_t row)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    const struct mst_refusal entry = { .ns = p->ns,
                                       .node = p->node_name,
                                       .lineage = p->lineage,
                                       .at_s = now_of(engine),
                                       .gang = mst_gang_key(&engine->cluster, p->group),
                                       .failures = 1 };
    remember(&engine->refusals->list, entry);
}

/* ---- the policy ---- */

static void pod_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    const bool refused = mst_pod_was_refused(engine->syms, pod);
    /* The first list has old pods, and does not show the order in which they failed. */
    if (!refused && !(engine->begun && mst_pod_has_crashed(engine->syms, pod)))
        return;
    struct mst_refusal entry = { .ns = pod->meta.namespace_,
                                 .node = pod->spec.node_name,
                                 .lineage = mst_pod_lineage(engine->syms, pod),
                                 .at_s = now_of(engine) };
    /* Later, a restarted kubelet may refuse a pod that has run long. */
    if (!engine->begun && pod->status.start_time.set)
        entry.at_s = MST_MIN(entry.at_s, pod->status.start_time.unix_s);
    if (refused)
        remember(&engine->refusals->list, entry);
    else
        count_failure(engine, pod, entry);
    expire(&engine->refusals->list, now_of(engine) - KEEP_S);
}

static void set_lineage(struct mst_engine *engine, uint32_t row, const struct mst_object *pod)
{
    engine->cluster.pods.v[row].lineage = mst_pod_lineage(engine->syms, &pod->u.pod);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    if (added)
        set_lineage(engine, row, pod);
}

static void trial_begins(struct mst_engine *engine, const struct mst_trial_scope *trial)
{
    (void)trial;
    expire(&engine->refusals->list, now_of(engine) - KEEP_S);
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.avoid_refusing_nodes)
        return false;
    engine->cluster.refusals = engine->refusals = mst_calloc(1, sizeof(*engine->refusals));
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_vec_done(&engine->refusals->list);
    mst_vec_done(&engine->refusals->streaks);
    mst_free(engine->refusals);
}

const struct mst_policy mst_refusals_policy = {
    .init = init,
    .done = done,
    .pod_changing = pod_changing,
    .pod_set = pod_set,
    .pod_removed = pod_leaves,
    .node_removed = node_removed,
    .pod_finished = pod_finished,
    .start_abandoned = start_abandoned,
    .placeholder_added = set_lineage,
    .trial_begins = trial_begins,
};
