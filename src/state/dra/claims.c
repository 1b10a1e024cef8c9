/*
 * claims.c - ResourceClaims as the watch and the answers to writes report them.
 *
 * Invariants: a claim's row lives while the object exists, a pod refers to it, or a write to it is
 *             unsettled.
 */
#include "cluster/text.h"
#include "cluster/volumes.h"
#include "dra/dra_internal.h"

struct mst_claim *mst_claim_of(struct mst_devices *d, mst_sym ns, struct mst_str name)
{
    MST_AUTO(mst_buf) key = { 0 };
    mst_buf_str(&key, mst_dra_text(d, ns));
    mst_buf_char(&key, '/');
    mst_buf_str(&key, name);
    struct mst_claim *claim = mst_map_get_ptr(&d->claims, mst_buf_span(&key));
    if (claim)
        return claim;
    claim = mst_calloc(1, sizeof(*claim));
    claim->ns = ns;
    claim->key = mst_text_copy(mst_buf_span(&key));
    claim->name = (struct mst_str){ claim->key.p + key.n - name.n, name.n };
    mst_map_set(&d->claims, claim->key, (uintptr_t)claim);
    d->cluster->pod_moved = mst_devices_pod_moved;
    return claim;
}

void mst_claim_collect(struct mst_devices *d, struct mst_claim *claim)
{
    if (claim->plan || claim->users.n || claim->writes_out)
        return;
    claim->written_version = 0; /* without a user, an object that is still unseen is garbage */
    mst_claim_refresh(d, claim);
    mst_assert(!claim->charged);
    mst_map_delete(&d->claims, claim->key);
    mst_text_free(&claim->key);
    mst_vec_done(&claim->users);
    mst_free(claim);
}

static void forget_owner(struct mst_devices *d, struct mst_claim *claim)
{
    if (claim->extended && mst_map_get_ptr(&d->extended_claims, claim->owner_uid) == claim)
        mst_map_delete(&d->extended_claims, claim->owner_uid);
    claim->extended = false;
    mst_text_free(&claim->owner_uid);
    mst_text_free(&claim->owner_group);
}

static void forget_object(struct mst_devices *d, struct mst_claim *claim)
{
    forget_owner(d, claim);
    mst_plan_unref(d, claim->plan);
    mst_free(claim->status);
    mst_text_free(&claim->uid);
    mst_grant_set(d, &claim->observed, NULL);
    mst_grant_set(d, &claim->assumed, NULL);
    claim->plan = NULL;
    claim->status = NULL;
    claim->written_version = 0;
    claim->allocation_sent = claim->has_finalizer = false;
}

static void take_owner(struct mst_devices *d, struct mst_claim *claim, const struct mst_meta *meta)
{
    const struct mst_owner *owner = NULL;
    for (uint32_t i = 0; i < meta->owners.n && !owner; i++)
        if (meta->owners.v[i].controller.value)
            owner = &meta->owners.v[i];
    forget_owner(d, claim);
    if (!owner || !owner->uid.n)
        return;
    claim->owner_uid = mst_text_copy(owner->uid);
    if (mst_str_is(owner->kind, "PodGroup") &&
        mst_str_has_prefix(owner->api_version, "scheduling.k8s.io/"))
        claim->owner_group = mst_text_copy(owner->name);
    claim->extended = mst_str_is(mst_meta_annotation(meta, MST_EXTENDED_CLAIM_ANNOTATION), "true");
    if (!claim->extended)
        return;
    mst_map_set(&d->extended_claims, claim->owner_uid, (uintptr_t)claim);
    mst_arena_reset(&d->cluster->scratch);
    const uint32_t pod = mst_cluster_pod(d->cluster, claim->ns, owner->name);
    if (pod != MST_ROW_NONE && mst_str_eq(d->cluster->pods.v[pod].uid, owner->uid))
        (void)mst_pod_use_extended(d, pod, claim);
}

static void take_status(struct mst_devices *d, struct mst_claim *claim,
                        struct mst_claim_status status)
{
    mst_grant_set(d, &claim->observed,
                  status.allocation ? mst_grant_new(d, status.allocation) : NULL);
    status.allocation = NULL;
    mst_free(claim->status);
    claim->status = status.consumers.n || status.devices.n ? mst_claim_status_clone(&status) : NULL;
}

/* Whether a device of `before` is missing from `after`. */
static bool frees_devices(const struct mst_grant *before, const struct mst_grant *after)
{
    if (!before || !after)
        return before != NULL;
    const uint32_t n = before->allocation->results.n;
    return n != after->allocation->results.n ||
           memcmp(before->accounts, after->accounts, n * sizeof(struct mst_account *)) != 0;
}

/* Ends every event: derives the claim's charges and its users' classes. May free the claim. */
static struct mst_claim_change propagate(struct mst_devices *d, struct mst_claim *claim,
                                         struct mst_claim_change change)
{
    struct mst_grant *before = NULL;
    mst_holds_sweep(d);
    mst_grant_set(d, &before, claim->charged);
    if (mst_claim_settled(claim)) {
        change.modified |= claim->releasing;
        change.release_ended = claim->releasing && d->options.release_unused_claims;
        claim->releasing = false;
        claim->group_sent = 0;
    }
    if (!claim->observed)
        claim->user_exited = claim->user_preempted = false;
    claim->version++;
    mst_claim_refresh(d, claim);
    change.freed = frees_devices(before, claim->charged);
    mst_grant_set(d, &before, NULL);
    for (uint32_t i = 0; i < claim->users.n; i++)
        mst_pod_claims_refresh(d, claim->users.v[i]);
    change.users = claim->users.n ? claim->users.v : NULL;
    change.user_count = claim->users.n;
    mst_claim_collect(d, claim);
    return change;
}

struct mst_claim_change mst_claim_set(struct mst_devices *d,
                                      const struct mst_resource_claim *object)
{
    const struct mst_meta *meta = &object->meta;
    struct mst_claim *claim = mst_claim_of(d, meta->namespace_, meta->name);
    if (claim->plan && !mst_str_eq(claim->uid, meta->uid))
        forget_object(d, claim);
    const struct mst_claim_change change = {
        .added = !claim->plan,
        .modified = !claim->plan || claim->observed || object->status.allocation,
    };
    struct mst_plan *plan = mst_plan_ref(d, object);
    mst_plan_unref(d, claim->plan);
    claim->plan = plan;
    mst_text_set(&claim->uid, meta->uid);
    if (!mst_str_int64(meta->resource_version, &claim->resource_version))
        claim->resource_version = 0;
    claim->deleting = meta->deleted.set;
    claim->has_finalizer = false;
    for (uint32_t i = 0; i < meta->finalizers.n; i++)
        claim->has_finalizer |= mst_str_is(meta->finalizers.v[i], MST_CLAIM_FINALIZER);
    take_status(d, claim, object->status);
    take_owner(d, claim, meta);
    return propagate(d, claim, change);
}

struct mst_claim_change mst_claim_remove(struct mst_devices *d, const struct mst_meta *meta)
{
    struct mst_claim *claim = mst_claim_of(d, meta->namespace_, meta->name);
    const struct mst_claim_change change = { .modified = claim->extended };
    forget_object(d, claim);
    return propagate(d, claim, change);
}

void mst_claim_sent(struct mst_devices *d, struct mst_claim *claim, bool releases)
{
    claim->writes_out++;
    claim->releasing |= releases;
    d->may_release |= releases;
    claim->version++;
}

struct mst_claim_change mst_claim_written(struct mst_devices *d, struct mst_claim *claim,
                                          bool failed, struct mst_str version)
{
    int64_t number;
    mst_assert(claim->writes_out > 0);
    claim->writes_out--;
    claim->failed_writes += failed;
    if (!failed && (claim->plan || claim->assumed) && mst_str_int64(version, &number))
        claim->written_version = MST_MAX(claim->written_version, number);
    else if (!failed && claim->releasing)
        claim->written_version = 0; /* deleted */
    return propagate(d, claim, (struct mst_claim_change){ .modified = failed });
}

void mst_claims_done(struct mst_devices *d)
{
    struct mst_claim *claim;
    for (uint32_t at = 0; (claim = mst_dra_next(&d->claims, &at));) {
        forget_object(d, claim);
        claim->writes_out = 0;
        mst_claim_collect(d, claim);
    }
}
