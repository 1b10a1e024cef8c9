/*
 * outlook.c - when a waiting job expects the running pods to end.
 *
 * Invariants: the assumed run time grows more slowly than pods age. So time makes a staying pod
 *             a leaving one only by bringing a declared end within the horizon.
 * Source:     spec/reservations.md 3.
 */
#include "backlog/backlog_internal.h"
#include "cluster/victims.h"

struct mst_outlook mst_outlook_of(const struct mst_engine *engine, const struct mst_waiter *w)
{
    struct mst_outlook o = { .waiter = w,
                             .now_ns = mst_backlog_now(engine),
                             .since_ns = mst_queue_entity(engine->queue, w->entity).since_ns };
    o.patience_ns = MST_MAX(w->args->assumed_runtime_ns, (o.now_ns - o.since_ns) / 2);
    o.patience_ns = MST_MIN(o.patience_ns, w->args->horizon_ns);
    return o;
}

/* True if the pod becomes a candidate within the horizon, and may still run then. */
static bool outlives_protection(const struct mst_cluster *c, const struct mst_outlook *o,
                                uint32_t pod, int64_t *ret_ns)
{
    const struct mst_waiter *w = o->waiter;
    const int64_t from_ns =
        w->may_preempt ? mst_evictable_from(c, w->entity, pod) : MST_EVICTABLE_NEVER;
    if (from_ns == MST_EVICTABLE_NOW || from_ns > o->now_ns + w->args->horizon_ns ||
        mst_victim_is_rationed(c, w->entity, pod))
        return false;
    const int64_t limit_ns = mst_runtime_limit(c, pod, w->args->trusts_runtimes);
    if (limit_ns && limit_ns < from_ns - mst_runtime_start(c, pod, o->now_ns))
        return false;
    *ret_ns = from_ns;
    return true;
}

bool mst_pod_leaves(const struct mst_cluster *c, const struct mst_outlook *o, uint32_t pod,
                    struct mst_leaving *out)
{
    const struct mst_waiter *w = o->waiter;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const int64_t horizon_ns = o->now_ns + w->args->horizon_ns;
    int64_t evictable_ns;
    *out = (struct mst_leaving){
        .pod = pod, .row = p->node, .end_ns = o->now_ns, .known_ns = INT64_MAX
    };
    if (p->deleting) {
        out->end_ns = mst_clamped_ns(p->runtime.deleted_s, horizon_ns);
    } else if (mst_waiter_is(w, mst_pod_entity(c, pod))) {
        return false;
    } else if (c->victim_rule && !p->stand_in && outlives_protection(c, o, pod, &evictable_ns)) {
        out->end_ns = evictable_ns;
    } else if (!w->may_preempt || p->stand_in || !mst_may_evict(c, w->entity, pod) ||
               mst_victim_is_rationed(c, w->entity, pod)) {
        const int64_t start_ns = mst_runtime_start(c, pod, o->now_ns);
        const int64_t limit_ns = mst_runtime_limit(c, pod, w->args->trusts_runtimes);
        /* No reservation keeps such pods out, so more of them will come. */
        if (w->lapsed && start_ns > o->since_ns &&
            (p->priority > mst_ref_meta(c, w->entity).priority || !p->known_profile))
            return false;
        out->assumed = !limit_ns || limit_ns > horizon_ns - start_ns;
        if (out->assumed && limit_ns && limit_ns < INT64_MAX - start_ns)
            out->known_ns = start_ns + limit_ns - w->args->horizon_ns;
        if (out->assumed && p->runtime.service)
            return false;
        out->end_ns = start_ns + (out->assumed ? o->patience_ns : limit_ns);
    }
    out->until_ns = out->end_ns + (out->assumed ? 0 : o->patience_ns);
    out->end_ns = MST_MAX(out->end_ns, o->now_ns);
    return out->until_ns > o->now_ns;
}

int64_t mst_expected_end(struct mst_engine *engine, struct mst_ref entity,
                         const struct mst_reservation_args *args, uint32_t pod)
{
    (void)mst_backlog_of(engine);
    const struct mst_waiter w = { .entity = entity, .args = args };
    const struct mst_outlook outlook = mst_outlook_of(engine, &w);
    struct mst_leaving leaving;
    return mst_pod_leaves(&engine->cluster, &outlook, pod, &leaving) ? leaving.end_ns : INT64_MAX;
}
