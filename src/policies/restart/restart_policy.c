/*
 * restart_policy.c - the hooks of restart.h.
 */
#include "api/refusal.h"
#include "backlog/reservation.h"
#include "cluster/nominees.h"
#include "restart/restart.h"

/* ---- pods ---- */

static bool is_replacement(const struct mst_cluster *c, uint32_t pod)
{
    const uint32_t held = mst_pod_restart_stand_in(c, pod);
    return held != MST_ROW_NONE && c->pods.v[held].stands_for == pod;
}

static void pod_assumed(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (!engine->cluster.restart_holds)
        return;
    const uint32_t root = mst_pod_root(c, pod);
    const struct mst_service *replaces = p->inherits && pod < engine->restarts->members.n
                                             ? engine->restarts->members.v[pod].service
                                             : NULL;
    MST_EACH_OPEN_GANG (gang, engine) {
        const bool own = gang->service ? replaces == gang->service
                                       : root != MST_ROW_NONE && p->ns == gang->ns &&
                                             mst_str_eq(c->groups.v[root].name, gang->name);
        gang->crowded |= !own && p->ns == gang->ns && gang->holds.n;
        if (!own)
            MST_EACH_RESTART_HOLD (h, gang)
                mst_stand_in_contest(engine, &h->stand_in, pod);
        struct mst_restart_hold *h = mst_restart_hold_of(engine, gang, pod);
        if (h && is_replacement(c, pod)) {
            h->used = true;
            mst_restart_hold_assign(engine, h, MST_ROW_NONE);
        }
    }
    engine->restarts->due = true;
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    (void)added;
    mst_restart_pod_set(engine, row, &pod->u.pod);
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    if (engine->cluster.restart_holds && is_replacement(&engine->cluster, row))
        MST_EACH_OPEN_GANG (gang, engine) {
            const struct mst_restart_hold *h = mst_restart_hold_of(engine, gang, row);
            if (h)
                mst_restart_hold_assign(engine, h, MST_ROW_NONE);
        }
    mst_restart_lose(engine, row, false);
    if (row >= engine->restarts->members.n)
        return;
    mst_service_pod(engine, row, NULL);
    engine->restarts->members.v[row] = (struct mst_restart_member){ 0 };
}

/* The pod watch does not say why a pod has gone, so this may precede or follow its stand-in. */
static void pod_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    const uint32_t row = mst_cluster_pod(&engine->cluster, pod->meta.namespace_, pod->meta.name);
    const uint64_t uid = mst_hash_text(pod->meta.uid);
    const bool succeeded =
        mst_member_classify(mst_pod_facts(engine->syms, pod)) == MST_STATE_SUCCEEDED;
    const bool refused = mst_pod_was_refused(engine->syms, pod);
    if (row < engine->restarts->members.n &&
        mst_str_eq(engine->cluster.pods.v[row].uid, pod->meta.uid)) {
        struct mst_restart_member *m = &engine->restarts->members.v[row];
        m->succeeded = succeeded && !engine->cluster.pods.v[row].deleting;
        m->refused = refused;
    }
    if (succeeded && !pod->meta.deleted.set)
        mst_restart_success(engine, pod);
    if (!engine->cluster.restart_holds)
        return;
    MST_EACH_OPEN_GANG (gang, engine)
        MST_EACH_RESTART_HOLD (h, gang) {
            if (h->uid != uid && h->stand_in.node != pod->spec.node_name)
                continue;
            if (h->uid == uid && succeeded && !h->deleted && !h->used) {
                mst_restart_hold_assign(engine, h, MST_ROW_NONE);
                mst_restart_complete(gang, h->part);
                h->used = true;
            }
            if (h->uid == uid && refused)
                mst_restart_advance(engine, gang, h);
            h->stand_in.stamp = 0; /* The kubelet may have refused the pod. */
            engine->restarts->due = true;
        }
}

/* ---- groups and nodes ---- */

static void touch_members(struct mst_engine *engine, uint32_t group)
{
    const struct mst_cluster *c = &engine->cluster;
    if (c->groups.v[group].tree.root == MST_ROW_NONE)
        return;
    for (uint32_t pod = mst_tree_first_pod(c, group); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, group, pod))
        mst_restart_touch(engine, pod);
}

static void group_set(struct mst_engine *engine, uint32_t row, const struct mst_object *group,
                      bool added)
{
    (void)group, (void)added;
    touch_members(engine, row);
}

static void gang_adapted(struct mst_engine *engine, uint32_t row,
                         const struct mst_adapted_root *root)
{
    (void)root;
    touch_members(engine, row);
}

static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                     bool added)
{
    const struct mst_cluster *c = &engine->cluster;
    (void)node;
    for (uint32_t pod = c->nodes.first_pod[row]; added && pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next)
        mst_restart_touch(engine, pod);
}

static void node_removed(struct mst_engine *engine, uint32_t row)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next)
        mst_restart_lose(engine, pod, true);
}

/* ---- trials ---- */

/* A guided replacement passes the reservations on its node (mst_nominee_precedes). */
static void trial_begins(struct mst_engine *engine, const struct mst_trial_scope *trial)
{
    uint32_t covered = 0;
    if (!engine->cluster.restart_holds ||
        !(mst_ref_is_group(trial->popped->entity) ||
          is_replacement(&engine->cluster, trial->popped->entity.row)))
        return;
    for (uint32_t i = 0; i < trial->popped->pod_count; i++)
        covered += engine->cluster.pods.v[trial->popped->pods[i]].inherits;
    if (covered && covered == trial->popped->pod_count && trial->kind != MST_WORK_PLAN)
        mst_reservations_lift_domains(engine);
    MST_EACH_OPEN_GANG (gang, engine)
        MST_EACH_RESTART_HOLD (h, gang)
            if (mst_stand_in_lift(engine, &h->stand_in, trial) && trial->kind != MST_WORK_PLAN)
                mst_stand_in_guide(&engine->cluster, &h->stand_in);
}

static void trial_ends(struct mst_engine *engine, const struct mst_trial_scope *trial)
{
    (void)trial;
    MST_EACH_OPEN_GANG (gang, engine)
        MST_EACH_RESTART_HOLD (h, gang)
            mst_stand_in_restore(&engine->cluster, &h->stand_in);
}

/* ---- the policy ---- */

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    int64_t due_ns = engine->restarts->due ? now_ns : INT64_MAX;
    if (!engine->cluster.restart_holds)
        return INT64_MAX;
    MST_EACH_OPEN_GANG (gang, engine) {
        if (gang->holds.n)
            due_ns = MST_MIN(due_ns, MST_MIN(gang->overdue_ns, mst_restart_end(gang)));
        if (gang->holds.n && gang->log == MST_HOLD_LOG_PENDING)
            due_ns = MST_MIN(due_ns, gang->logged_ns + MST_RESTART_CAUSE_NS);
    }
    return MST_MAX(due_ns, now_ns);
}

static void check(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    uint32_t stand_ins = 0, early = 0, replacements = 0;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        stand_ins += c->pods.v[pod].nominee == MST_NOMINEE_RESTART;
        early += c->pods.v[pod].early;
        replacements += is_replacement(c, pod);
    }
    mst_assert(stand_ins == engine->cluster.restart_holds);
    stand_ins -= early;
    MST_EACH_OPEN_GANG (gang, engine) {
        int64_t count = 0;
        for (uint32_t i = 0; i < gang->parts.n; i++)
            count += gang->parts.v[i].count;
        mst_assert(count == gang->members - gang->terminating + gang->holds.n);
        MST_EACH_RESTART_HOLD (h, gang) {
            const struct mst_pod_row *held = &c->pods.v[h->stand_in.row];
            mst_assert(h->used || held->nominated == h->stand_in.node);
            mst_assert(h == &gang->holds.v[engine->restarts->hold_at.v[h->stand_in.row]]);
            replacements -= held->stands_for != MST_ROW_NONE;
            stand_ins--;
        }
    }
    mst_assert(!stand_ins && !replacements);
}

static bool init(struct mst_engine *engine)
{
    bool on = false;
    for (uint32_t i = 0; engine->config->behaviour.restart_holds && i < engine->framework_count;
         i++)
        on |= engine->gang_options[i].hold_for_restart_ns > 0;
    engine->restarts = on ? mst_calloc(1, sizeof(*engine->restarts)) : NULL;
    engine->cluster.yields_to_restart = mst_restart_pod_yields;
    engine->cluster.restart_ctx = engine;
    engine->cluster.members_keep_class = on;
    return on;
}

static void done(struct mst_engine *engine)
{
    struct mst_restarts *s = engine->restarts;
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&s->gangs, &at, &e);)
        mst_restart_gang_free((void *)(uintptr_t)e->value);
    for (uint32_t at = 0; mst_map_next(&s->services, &at, &e);)
        mst_service_free((void *)(uintptr_t)e->value);
    mst_map_done(&s->services);
    mst_map_done(&s->sets[0]);
    mst_map_done(&s->sets[1]);
    mst_map_done(&s->gangs);
    mst_map_done(&s->workloads);
    mst_vec_done(&s->open);
    mst_vec_done(&s->hold_at);
    mst_vec_done(&s->members);
    mst_group_log_done(&s->changed_pods);
    mst_free(s);
}

const struct mst_policy mst_restarts_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .pod_finished = pod_finished,
    .group_set = group_set,
    .gang_adapted = gang_adapted,
    .node_set = node_set,
    .node_removed = node_removed,
    .other_object = mst_restart_workload,
    .trial_begins = trial_begins,
    .trial_ends = trial_ends,
    .list_own_victims = mst_restart_list_spare_ranks,
    .pod_assumed = pod_assumed,
    .standby_review = mst_standby_review,
    .poll = mst_restart_poll,
    .check = check,
};
