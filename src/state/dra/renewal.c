/*
 * renewal.c - see renewal.h.
 */
#include "dra/renewal.h"

#include "dra/dra_internal.h"

struct hidden_claim {
    struct mst_use use;
    struct mst_grant *observed, *assumed;
    bool allocation_sent;
};

struct mst_renewal {
    bool bound, away;
    uint32_t count;
    struct hidden_claim claims[];
};

bool mst_devices_are_renewable(const struct mst_devices *d, uint32_t row)
{
    const struct mst_pod_claims *pod = d ? mst_pod_claims(d, row) : NULL;
    if (!pod)
        return true;
    for (uint32_t i = 0; i < pod->uses.n; i++) {
        const struct mst_use *use = &pod->uses.v[i];
        if (use->extended && !use->claim->plan) /* A trial has named it, and none has written it. */
            continue;
        const bool own = use->claim && (use->generated || use->extended) && !use->for_group &&
                         use->claim->users.n == 1;
        if (!own || !use->claim->plan || use->claim->releasing ||
            mst_plan_is_remote(d, use->claim->plan))
            return false;
    }
    return true;
}

struct mst_renewal *mst_renewal_begin(struct mst_devices *d, uint32_t row, struct mst_arena *arena)
{
    if (!d || !mst_pod_claims(d, row))
        return NULL;
    struct mst_pod_claims *pod = mst_pod_claims(d, row);
    struct mst_renewal *r =
        mst_arena_zalloc(arena, 1, sizeof(*r) + pod->uses.n * sizeof(*r->claims));
    mst_assert(!pod->hold && !d->cluster->pods.v[row].assigned);
    mst_pod_claims_count(d, pod, -1);
    *r = (struct mst_renewal){ .bound = pod->bound, .away = pod->away, .count = pod->uses.n };
    pod->bound = pod->away = false;
    for (uint32_t i = 0; i < r->count; i++) {
        struct mst_claim *claim = pod->uses.v[i].claim;
        r->claims[i] = (struct hidden_claim){ pod->uses.v[i], claim->observed, claim->assumed,
                                              claim->allocation_sent };
        claim->observed = claim->assumed = NULL;
        claim->allocation_sent = false;
        pod->uses.v[i].renewed = true;
    }
    mst_pod_claims_count(d, pod, +1);
    mst_demand_update(d, row);
    return r;
}

void mst_renewal_end(struct mst_devices *d, uint32_t row, const struct mst_renewal *r)
{
    struct mst_pod_claims *pod = d ? mst_pod_claims(d, row) : NULL;
    if (!pod)
        return;
    mst_assert(!pod->hold && d->cluster->pods.v[row].assigned);
    mst_pod_claims_count(d, pod, -1);
    /* A node without a device plugin has added a claim for the pod's extended resources. */
    mst_pod_claims_truncate(d, row, r ? r->count : 0);
    pod->bound = !r || r->bound;
    pod->away = !r || r->away;
    for (uint32_t i = 0; i < pod->uses.n; i++) {
        struct mst_claim *claim = pod->uses.v[i].claim;
        mst_grant_set(d, &claim->assumed, NULL);
        claim->observed = r->claims[i].observed;
        claim->assumed = r->claims[i].assumed;
        claim->allocation_sent = r->claims[i].allocation_sent;
        pod->uses.v[i] = r->claims[i].use;
    }
    mst_pod_claims_count(d, pod, +1);
    mst_demand_update(d, row);
}

void mst_devices_describe_claims(const struct mst_devices *d, uint32_t stand_in,
                                 struct mst_buf *out)
{
    const struct mst_pod_claims *pod = d ? mst_pod_claims(d, stand_in) : NULL;
    if (!pod)
        return;
    for (uint32_t i = 0; i < pod->uses.n; i++) {
        if (!pod->uses.v[i].copied)
            continue;
        const struct mst_plan *plan = pod->uses.v[i].claim->plan;
        for (uint32_t k = 0; k < plan->requests.n; k++) {
            const mst_options options = plan->requests.v[k];
            if (options.n && !options.v->spec->admin_access)
                mst_buf_printf(out, "%s%s:%lld", out->n ? "," : "",
                               mst_dra_text(d, options.v->spec->class_name).p,
                               options.v->all ? 0LL : (long long)options.v->count);
        }
    }
}

void mst_devices_add_claim(struct mst_devices *d, uint32_t stand_in, mst_sym class_name,
                           int64_t count)
{
    MST_AUTO(mst_buf) key = { 0 };
    struct mst_exact_request exactly = { .class_name = class_name,
                                         .mode = count ? MST_STR_NONE : MST_STR("All"),
                                         .count = count };
    struct mst_device_request request = { .name = MST_STR("lost"), .exactly = &exactly };
    mst_buf_printf(&key, "%s:%lld", mst_dra_text(d, class_name).p, (long long)count);
    const struct mst_resource_claim claim = { .spec.requests = { &request, 1 },
                                              .spec_json = mst_buf_span(&key) };
    struct mst_pod_claims *pod = mst_pod_claims_of(d, stand_in);
    mst_pod_claims_count(d, pod, -1);
    mst_pod_use_copy(d, stand_in, mst_plan_ref(d, &claim));
    mst_pod_claims_count(d, pod, +1);
    mst_demand_update(d, stand_in);
}
