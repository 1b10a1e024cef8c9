/*
 * bind_volumes.c - pods that have a place but need something written before they may be bound.
 *
 * Owns:       the reservations of placed pods, until bound or given up.
 * Invariants: a pod has at most one reservation; one that waits belongs to an assumed pod whose
 *             bind has not been sent; held_poll_ns is no later than any waiting one's next poll.
 * Source:     spec/scheduling.md 2.7, spec/plugins.md 4.15; kubernetes v1.37
 *             pkg/scheduler/schedule_one.go (bindingCycle), plugins/volumebinding/binder.go.
 */
#include "cluster/tree.h"
#include "cycle/engine_internal.h"

#define POLL_NS ((int64_t)1000000000)

/* ---- PreBind ---- */

static struct mst_str keep(struct mst_engine *engine, struct mst_str s)
{
    return mst_arena_str(&engine->out->arena, s);
}

static uint64_t send_write(struct mst_engine *engine, const struct mst_write *write)
{
    const bool pv = write->kind == MST_KIND_PV;
    const struct mst_effect effect = {
        .id = ++engine->effect_count,
        .cycle = engine->cycle,
        .kind = pv ? MST_EFFECT_PV_UPDATE : MST_EFFECT_PVC_UPDATE,
        .object_kind = write->kind,
        .ns = mst_sym_str(engine->syms, write->ns),
        .name = keep(engine, write->name),
        .uid = keep(engine, write->uid),
        .node = mst_sym_str(engine->syms, write->node),
        .claim_ns = mst_sym_str(engine->syms, write->claim_ns),
        .claim_name = keep(engine, write->claim_name),
        .claim_uid = keep(engine, write->claim_uid),
        .claim_ref = write->claim_ref,
        .claim_new = write->claim_new,
        .claim_version = write->claim_version,
        .claim_kind = write->claim_kind,
        .by_controller = write->by_controller,
        .node_new = write->node_new,
        .stale = write->stale,
    };
    mst_vec_push(&engine->out->list, effect);
    return effect.id;
}

static int64_t later(int64_t now_ns, int64_t by_ns)
{
    return by_ns > INT64_MAX - now_ns ? INT64_MAX : now_ns + by_ns;
}

bool mst_engine_pre_bind(struct mst_engine *engine, uint32_t pod)
{
    const bool tells = engine->config->gates.on[MST_GATE_NominatedNodeNameForExpectation];
    mst_mark_begin(tells ? engine->marks : NULL, MST_PART_PRE_FLIGHT);
    struct mst_held_volumes *held = mst_reserved(&engine->held, pod);
    if (tells)
        mst_engine_mark(engine, MST_PART_PRE_FLIGHT,
                        &engine->frameworks[engine->cluster.pods.v[pod].profile],
                        held ? MST_SUCCESS : MST_SKIP, NULL);
    if (!held) {
        mst_count_pre_bound(engine, pod, MST_SUCCESS, NULL);
        return false;
    }
    if (tells)
        mst_effect_nominate(engine, pod, engine->cluster.pods.v[pod].node_name);
    held->waits = true;
    for (uint32_t i = 0; i < held->reservation->writes.n; i++) {
        const uint64_t id = send_write(engine, &held->reservation->writes.v[i]);
        if (i == 0)
            held->first_write = id;
        held->last_write = id;
    }
    held->poll_ns = later(engine->now_ns, POLL_NS);
    held->deadline_ns = later(engine->now_ns, held->reservation->timeout_ns);
    held->poll_ns = MST_MIN(held->poll_ns, held->deadline_ns);
    engine->held_poll_ns = MST_MIN(engine->held_poll_ns, held->poll_ns);
    return true;
}

/*
 * The node that an assumed pod keeps as a nomination while its binding is retried, or MST_SYM_NONE.
 * The rest of a gang is bound by then and is useless if another pod takes this capacity.
 */
static mst_sym node_to_hold(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (!engine->config->behaviour.hold_failed_binds || p->group == MST_ROW_NONE ||
        p->node == MST_ROW_NONE || !mst_member_counts(c, p))
        return MST_SYM_NONE;
    const struct mst_group_row *g = &c->groups.v[p->group];
    return g->policy == MST_POLICY_GANG || mst_in_tree(g) ? p->node_name : (mst_sym)MST_SYM_NONE;
}

void mst_engine_bind_failed(struct mst_engine *engine, uint32_t pod, struct mst_str message)
{
    mst_engine_assigned_event(engine, pod, MST_ACT_DELETE); /* while the row still shows it */
    if (engine->cluster.pods.v[pod].assigned) {
        mst_unreserve(&engine->held, pod, false);
        return; /* the API says it has a node, perhaps another one: reality wins */
    }
    mst_mark_begin(engine->marks, MST_PART_UNRESERVE);
    mst_unreserve(&engine->held, pod, true);
    mst_engine_mark(engine, MST_PART_UNRESERVE,
                    &engine->frameworks[engine->cluster.pods.v[pod].profile], MST_SUCCESS, NULL);
    const mst_sym node = node_to_hold(engine, pod);
    mst_cluster_forget(&engine->cluster, pod);
    if (engine->cluster.pods.v[pod].evictions) /* its preemptor was gated until now */
        mst_engine_assigned_event(engine, pod, MST_ACT_DELETE);
    mst_engine_fail_pod(engine, pod, true,
                        &(struct mst_failure){ .error = true,
                                               .message = message,
                                               .nominated = node == MST_SYM_NONE ? MST_NNN_CLEAR
                                                                                 : MST_NNN_SET,
                                               .node = node });
}

static void give_up(struct mst_engine *engine, const struct mst_held_volumes *held,
                    const char *stage, struct mst_str reason)
{
    const char *name = held->fw->slots[held->slot].plugin->name;
    mst_count_pre_bound(engine, held->pod, MST_ERROR, name);
    mst_engine_bind_failed(engine, held->pod,
                           mst_arena_printf(&engine->arena, "running PreBind plugin \"%s\": %s%.*s",
                                            name, stage, MST_ARG(reason)));
}

bool mst_engine_may_cancel_bind(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_held_volumes *held = mst_reserved(&engine->held, pod);
    return held && held->waits;
}

bool mst_engine_cancel_bind(struct mst_engine *engine, uint32_t pod, struct mst_str reason)
{
    if (!mst_engine_may_cancel_bind(engine, pod))
        return false;
    const struct mst_held_volumes copy = *mst_reserved(&engine->held, pod);
    give_up(engine, &copy, "", reason);
    return true;
}

/* One look at a waiting pod: bind it, wait on, or give it up. */
static void look_at(struct mst_engine *engine, struct mst_held_volumes *held)
{
    const struct mst_slot *s = &held->fw->slots[held->slot];
    struct mst_str reason = MST_STR_NONE;
    const mst_code code = s->plugin->pre_bind_done(&held->fw->view, s->instance, held->reservation,
                                                   held->pod, &engine->arena, &reason);
    if (code == MST_SUCCESS) {
        held->waits = false; /* kept until the bind is answered */
        mst_count_pre_bound(engine, held->pod, MST_SUCCESS, s->plugin->name);
        mst_engine_send_bind(engine, held->pod)->late = true;
        return;
    }
    if (code == MST_WAIT && engine->now_ns < held->deadline_ns) {
        held->poll_ns = MST_MIN(later(engine->now_ns, POLL_NS), held->deadline_ns);
        return;
    }
    if (code == MST_WAIT)
        reason = MST_STR("context deadline exceeded");
    const uint32_t first = engine->out->list.n;
    give_up(engine, held, "binding volumes: ", reason);
    for (uint32_t i = first; i < engine->out->list.n; i++)
        engine->out->list.v[i].late = true;
}

void mst_engine_poll_held(struct mst_engine *engine)
{
    if (engine->now_ns < engine->held_poll_ns)
        return;
    for (uint32_t i = 0; i < engine->held.n;) {
        const uint32_t pod = engine->held.v[i].pod;
        if (engine->held.v[i].waits && engine->held.v[i].poll_ns <= engine->now_ns)
            look_at(engine, &engine->held.v[i]);
        if (i < engine->held.n && engine->held.v[i].pod == pod)
            i++; /* else it was given up, and the next one moved here */
    }
    engine->held_poll_ns = INT64_MAX;
    for (uint32_t i = 0; i < engine->held.n; i++)
        if (engine->held.v[i].waits)
            engine->held_poll_ns = MST_MIN(engine->held_poll_ns, engine->held.v[i].poll_ns);
    mst_arena_reset(&engine->arena);
}

bool mst_engine_write_failed(struct mst_engine *engine, uint64_t effect_id, struct mst_str reason)
{
    for (uint32_t i = 0; i < engine->held.n; i++) {
        const struct mst_held_volumes held = engine->held.v[i];
        if (!held.waits || effect_id < held.first_write || effect_id > held.last_write)
            continue;
        give_up(engine, &held, "", reason);
        return true;
    }
    return false;
}
