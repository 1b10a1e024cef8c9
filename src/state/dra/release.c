/*
 * release.c - which claims to deallocate after a failed attempt, and which to wait for.
 *
 * Invariants: a claim with a user on a node is never released. The API server refuses a release if
 *             a consumer was added meanwhile, because reservedFor requires an allocation.
 */
#include "base/sort.h"
#include "dra/allocator_internal.h"
#include "dra/binding.h"

static bool is_listed(const struct mst_writes *writes, const struct mst_claim *claim)
{
    for (uint32_t i = 0; i < writes->n; i++)
        if (writes->v[i].claim == claim)
            return true;
    return false;
}

static void deallocate(struct mst_claim *claim, struct mst_writes *out)
{
    if (!mst_claim_settled(claim) || is_listed(out, claim))
        return;
    const struct mst_str body = mst_json_release(claim->status ? claim->status->consumers.v : NULL,
                                                 mst_claim_consumer_count(claim), true, out->arena);
    mst_writes_add(out, mst_claim_write(claim, MST_WRITE_STATUS, body, true));
}

static bool is_idle(const struct mst_use *use)
{
    return use->claim && !use->extended && use->claim->idle_at;
}

bool mst_devices_have_idle(const struct mst_devices *d, uint32_t row)
{
    const struct mst_pod_claims *pod = mst_pod_claims(d, row);
    for (uint32_t i = 0; pod && i < pod->uses.n; i++)
        if (is_idle(&pod->uses.v[i]))
            return true;
    return false;
}

bool mst_devices_have_left_over(const struct mst_devices *d, uint32_t row)
{
    const struct mst_pod_claims *pod = mst_pod_claims(d, row);
    for (uint32_t i = 0; pod && i < pod->uses.n; i++) {
        const struct mst_use *use = &pod->uses.v[i];
        if (use->claim && (use->extended || (use->listed && !use->for_group) ||
                           (use->claim->provisional && use->claim->observed &&
                            !mst_claim_consumer_count(use->claim))))
            return true;
    }
    return false;
}

static bool is_unavailable(const struct mst_devices *d, const struct mst_unplaced_pod *pod,
                           const struct mst_claim *claim)
{
    for (uint32_t i = 0; i < pod->row_count; i++)
        if (!mst_claim_available(d, claim, d->cluster->pods.v[pod->pod].profile, pod->rows[i]))
            return true;
    return false;
}

/* Deallocates the first unavailable claim that is unreserved, or reserved for `uid` alone. */
static bool release_unavailable(const struct mst_devices *d, const struct mst_unplaced_pod *pod,
                                struct mst_str uid, struct mst_writes *out)
{
    const struct mst_pod_claims *claims = mst_pod_claims(d, pod->pod);
    for (uint32_t i = 0; claims && i < claims->uses.n; i++) {
        struct mst_claim *claim = claims->uses.v[i].claim;
        if (!is_idle(&claims->uses.v[i]) || !is_unavailable(d, pod, claim))
            continue;
        const uint32_t count = mst_claim_consumer_count(claim);
        if (!count || (count == 1 && mst_str_eq(claim->status->consumers.v->uid, uid))) {
            /* Behind a write that is under way, its end must requeue the pod. */
            claim->releasing |= !mst_claim_settled(claim);
            deallocate(claim, out);
            return true;
        }
    }
    return false;
}

static bool delete_leftover(const struct mst_devices *d, uint32_t row, struct mst_writes *out)
{
    const struct mst_pod_claims *pod = mst_pod_claims(d, row);
    for (uint32_t i = 0; pod && i < pod->uses.n; i++) {
        struct mst_claim *claim = pod->uses.v[i].claim;
        if (!pod->uses.v[i].extended || claim->writes_out || claim->present)
            continue;
        if (claim->plan ? mst_str_eq(claim->owner_uid, d->cluster->pods.v[row].uid)
                        : !mst_claim_settled(claim)) {
            mst_writes_add(out, mst_claim_write(claim, MST_WRITE_DELETE_CLAIM, MST_STR_NONE, true));
            return true;
        }
    }
    return false;
}

const char *mst_devices_release_one(const struct mst_devices *d, const struct mst_unplaced_pod *pod,
                                    struct mst_writes *out)
{
    if (release_unavailable(d, pod, d->cluster->pods.v[pod->pod].uid, out))
        return "deallocation of ResourceClaim completed";
    return delete_leftover(d, pod->pod, out) ? "deletion of ResourceClaim completed" : NULL;
}

const char *mst_devices_release_for_group(const struct mst_devices *d, mst_unplaced_pods pods,
                                          struct mst_writes *out, bool *ret_final)
{
    const struct mst_claim_consumer group = mst_consumer_of(d, pods.v->pod, true);
    *ret_final = false;
    for (uint32_t i = 0; i < pods.n; i++)
        if (release_unavailable(d, &pods.v[i], group.uid, out))
            return "deallocation of PodGroup ResourceClaim completed";
    for (uint32_t i = 0; i < pods.n; i++) {
        const struct mst_pod_claims *pod = mst_pod_claims(d, pods.v[i].pod);
        for (uint32_t k = 0; pod && k < pod->uses.n; k++) {
            const struct mst_use *use = &pod->uses.v[k];
            if (!use->for_group || !use->listed)
                continue;
            mst_writes_add(out,
                           mst_claim_write(use->claim, MST_WRITE_STATUS,
                                           mst_json_release(&group, 1, false, out->arena), false));
            *ret_final = true;
            return "ResourceClaim unreserved for PodGroup";
        }
    }
    return NULL;
}

/* Whether each consumer is in `uids` or is another pending pod. */
static bool is_reserved_in_vain(const struct mst_devices *d, const struct mst_claim *claim,
                                const struct mst_map *uids)
{
    for (uint32_t i = 0; i < mst_claim_consumer_count(claim); i++) {
        const struct mst_str uid = claim->status->consumers.v[i].uid;
        bool pending = mst_map_has(uids, uid);
        for (uint32_t k = 0; !pending && k < claim->users.n; k++) {
            const struct mst_pod_row *p = &d->cluster->pods.v[claim->users.v[k]];
            pending = mst_str_eq(p->uid, uid) && !p->assigned && !p->assumed;
        }
        if (!pending)
            return false;
    }
    return true;
}

/* A reservation left by a failed binding would keep the claim allocated after its users end. */
static void unreserve(const struct mst_devices *d, uint32_t pod, const struct mst_use *use,
                      struct mst_writes *out)
{
    if (!use->claim || !use->claim->present || !use->listed || use->for_group || use->extended)
        return;
    const struct mst_claim_consumer consumer = mst_consumer_of(d, pod, false);
    mst_writes_add(out, mst_claim_write(use->claim, MST_WRITE_STATUS,
                                        mst_json_release(&consumer, 1, false, out->arena), false));
}

void mst_devices_release_all(const struct mst_devices *d, mst_unplaced_pods pods, bool groups,
                             struct mst_writes *out)
{
    MST_AUTO(mst_map) uids = { 0 };
    for (uint32_t i = 0; d->idle.n && i < pods.n; i++) {
        const struct mst_pod_row *p = &d->cluster->pods.v[pods.v[i].pod];
        mst_map_set(&uids, p->uid, 0);
        if (groups && p->group != MST_ROW_NONE && !d->cluster->groups.v[p->group].scheduled_count)
            mst_map_set(&uids, d->cluster->groups.v[p->group].uid, 0);
    }
    for (uint32_t i = 0; i < pods.n; i++) {
        const struct mst_pod_claims *pod = mst_pod_claims(d, pods.v[i].pod);
        for (uint32_t k = 0; pod && k < pod->uses.n; k++) {
            struct mst_claim *claim = pod->uses.v[k].claim;
            if (is_idle(&pod->uses.v[k]) &&
                (mst_claim_consumer_count(claim)
                     ? is_reserved_in_vain(d, claim, &uids)
                     : claim->provisional || is_unavailable(d, &pods.v[i], claim)))
                deallocate(claim, out);
        }
        (void)delete_leftover(d, pods.v[i].pod, out);
    }
}

void mst_devices_unreserve(const struct mst_devices *d, mst_unplaced_pods pods,
                           struct mst_writes *out)
{
    for (uint32_t i = 0; i < pods.n; i++) {
        const struct mst_pod_claims *pod = mst_pod_claims(d, pods.v[i].pod);
        for (uint32_t k = 0; pod && k < pod->uses.n; k++)
            unreserve(d, pods.v[i].pod, &pod->uses.v[k], out);
    }
}

/* ---- claims whose pods are gone ---- */

/* The claim controller deallocates only what has its finalizer and no living PodGroup. */
static bool controller_releases(const struct mst_claim *claim)
{
    for (uint32_t i = 0; i < mst_claim_consumer_count(claim); i++)
        if (mst_consumer_is_group(&claim->status->consumers.v[i]))
            return false;
    return claim->has_finalizer && mst_claim_consumer_count(claim);
}

bool mst_claim_is_leaving(const struct mst_devices *d, const struct mst_claim *claim)
{
    return controller_releases(claim) && !mst_claim_is_retained(d, claim);
}

/* Unlike `user_preempted`, the PodGroup's condition survives a restart. */
static bool group_was_evicted(struct mst_cluster *c, const struct mst_claim *claim)
{
    if (mst_claim_consumer_count(claim) != 1 || !mst_consumer_is_group(claim->status->consumers.v))
        return false;
    mst_arena_reset(&c->scratch);
    const uint32_t group = mst_cluster_group(c, claim->ns, claim->status->consumers.v->name);
    return group != MST_ROW_NONE && mst_str_is(c->groups.v[group].disruption.status, "True");
}

bool mst_claim_is_orphan(const struct mst_devices *d, const struct mst_claim *claim)
{
    return (claim->user_preempted || group_was_evicted(d->cluster, claim)) &&
           !controller_releases(claim) && !mst_claim_is_retained(d, claim);
}

bool mst_devices_anticipate(struct mst_devices *d, bool on)
{
    bool any = false;
    d->anticipates = on;
    for (uint32_t i = 0; i < d->idle.n; i++) {
        mst_claim_refresh(d, d->idle.v[i]);
        any |= !d->idle.v[i]->charged;
    }
    return any;
}

bool mst_devices_have_orphans(const struct mst_devices *d)
{
    for (uint32_t i = 0; i < d->idle.n; i++)
        if (mst_claim_is_orphan(d, d->idle.v[i]))
            return true;
    return false;
}

/* `node`: the nominated one, or MST_SYM_NONE for any. */
static bool is_useful(struct mst_device_query *q, const struct mst_claim *claim, mst_sym node)
{
    const struct mst_grant *grant = mst_claim_grant(claim);
    for (uint32_t i = 0; i < grant->allocation->results.n; i++) {
        const struct mst_pool *pool = grant->accounts[i]->pool;
        if ((node == MST_SYM_NONE || pool->node == MST_SYM_NONE || pool->node == node) &&
            mst_query_may_use(q, pool))
            return true;
    }
    return false;
}

/*
 * A claim that this scheduler is deallocating and a nominee can use. A victim that was stopped in
 * PreBind leaves one, perhaps before the watch has shown the allocation. O(claims).
 */
static struct mst_str being_released(struct mst_devices *d, mst_unplaced_pods pods,
                                     struct mst_arena *arena)
{
    bool nominated = false;
    for (uint32_t i = 0; i < pods.n; i++)
        nominated |= d->cluster->pods.v[pods.v[i].pod].status_nominated != MST_SYM_NONE;
    const struct mst_claim *claim;
    if (!nominated || !d->may_release)
        return MST_STR_NONE;
    struct mst_str first = MST_STR_NONE; /* by name, because trials can reorder the claims */
    d->may_release = false;
    for (uint32_t at = 0; (claim = mst_dra_next(&d->claims, &at));) {
        d->may_release |= claim->releasing;
        if (first.p && mst_str_cmp(first, claim->key) < 0)
            continue;
        for (uint32_t i = 0; claim->releasing && mst_claim_grant(claim) && i < pods.n; i++) {
            const struct mst_pod_row *p = &d->cluster->pods.v[pods.v[i].pod];
            const struct mst_class *klass = mst_cluster_class(d->cluster, p->class_id);
            if (p->status_nominated != MST_SYM_NONE && mst_devices_needed(d, klass) &&
                is_useful(mst_device_query(d, klass, arena), claim, p->status_nominated)) {
                first = claim->key;
                break;
            }
        }
    }
    return first;
}

/*
 * A nominee's own claim is released after a failed binding. If that wait cost it the nomination,
 * another job could take its node, and its gang would stay partly bound.
 */
static struct mst_str own_release(struct mst_devices *d, mst_unplaced_pods pods,
                                  struct mst_arena *arena)
{
    for (uint32_t i = 0; i < pods.n; i++) {
        const struct mst_pod_row *p = &d->cluster->pods.v[pods.v[i].pod];
        const struct mst_class *klass = mst_cluster_class(d->cluster, p->class_id);
        if (p->status_nominated == MST_SYM_NONE || !mst_devices_needed(d, klass))
            continue;
        const struct mst_device_query *q = mst_device_query(d, klass, arena);
        for (uint32_t k = 0; k < q->need_count; k++)
            if (q->needs[k].claim && q->needs[k].claim->releasing)
                return q->needs[k].claim->key;
    }
    return MST_STR_NONE;
}

static int by_key(const void *a, const void *b, void *ctx)
{
    const struct mst_claim *const *x = a, *const *y = b;
    (void)ctx;
    return mst_str_cmp((*x)->key, (*y)->key);
}

/* Trials reorder the idle claims, and an explanation's trials must decide nothing. */
static void sort_idle(struct mst_devices *d)
{
    mst_sort(d->idle.v, d->idle.n, sizeof(struct mst_claim *), by_key, NULL);
    for (uint32_t i = 0; i < d->idle.n; i++)
        d->idle.v[i]->idle_at = i + 1;
}

struct mst_str mst_devices_awaited(struct mst_devices *d, mst_unplaced_pods pods,
                                   struct mst_writes *out)
{
    struct mst_str awaited = MST_STR_NONE;
    sort_idle(d);
    for (uint32_t i = 0; d->idle.n && i < pods.n; i++) {
        const struct mst_pod_row *p = &d->cluster->pods.v[pods.v[i].pod];
        const struct mst_class *klass = mst_cluster_class(d->cluster, p->class_id);
        const bool nominated = p->status_nominated != MST_SYM_NONE;
        if ((!nominated && !pods.v[i].rejected) || !mst_devices_needed(d, klass))
            continue;
        struct mst_device_query *q = mst_device_query(d, klass, out->arena);
        for (uint32_t k = 0; k < d->idle.n; k++) {
            struct mst_claim *claim = d->idle.v[k];
            const bool orphan = mst_claim_is_orphan(d, claim);
            const bool leaving =
                !awaited.p && (nominated || claim->user_exited) && mst_claim_is_leaving(d, claim);
            if ((!orphan && !leaving) || !is_useful(q, claim, p->status_nominated))
                continue;
            awaited = claim->key;
            if (orphan)
                deallocate(claim, out);
        }
    }
    if (!awaited.p)
        awaited = being_released(d, pods, out->arena);
    return awaited.p ? awaited : own_release(d, pods, out->arena);
}
