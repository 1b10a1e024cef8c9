/*
 * devices.c - life cycle and consistency check of the device store.
 */
#include "dra/dra_internal.h"

void mst_devices_init(struct mst_cluster *cluster, const struct mst_device_options *options)
{
    mst_assert(!cluster->devices);
    cluster->devices = mst_calloc(1, sizeof(*cluster->devices));
    *cluster->devices = (struct mst_devices){
        .cluster = cluster, .syms = cluster->syms, .options = *options, .inventory_version = 1
    };
    cluster->devices->budget = mst_calloc(1, sizeof(struct mst_device_budget));
    *cluster->devices->budget = (struct mst_device_budget){ .meter = MST_METER_IDLE,
                                                            .overspent = MST_SYM_NONE,
                                                            .last_pause_ns = INT64_MIN };
}

void mst_devices_done(struct mst_cluster *cluster)
{
    struct mst_devices *d = cluster->devices;
    if (!d)
        return;
    mst_holds_sweep(d);
    for (uint32_t pod = 0; pod < d->pods.n; pod++)
        mst_devices_pod_remove(d, pod);
    for (uint32_t i = 0; i < MST_RECENT_DEMANDS; i++)
        mst_demand_unref(d, d->recent[i]);
    mst_claims_done(d);
    mst_inventory_done(d);
    mst_node_devices_done(d);
    struct mst_map *const maps[] = { &d->slices,       &d->rules,     &d->classes,
                                     &d->provided,     &d->pools,     &d->accounts,
                                     &d->remote_pools, &d->selectors, &d->claims,
                                     &d->plans,        &d->demands,   &d->extended_claims,
                                     &d->local_drivers };
    for (size_t i = 0; i < MST_COUNT(maps); i++) {
        mst_assert(!mst_map_count(maps[i])); /* every reference was returned */
        mst_map_done(maps[i]);
    }
    mst_vec_done(&d->card_totals);
    mst_vec_done(&d->profiles);
    mst_vec_done(&d->idle);
    mst_vec_done(&d->pods);
    mst_vec_done(&d->groups);
    mst_vec_done(&d->parked);
    mst_vec_done(&d->nominees);
    mst_arena_done(&d->scratch);
    mst_memo_done(&d->budget->memo);
    mst_memo_done(&d->budget->preview_memo);
    mst_map_done(&d->budget->accounts);
    mst_buf_done(&d->budget->plan_key);
    mst_buf_done(&d->budget->node_key);
    mst_buf_done(&d->budget->state_key);
    mst_free(d->budget);
    mst_free(d->picks);
    mst_free(d);
    cluster->devices = NULL;
    cluster->pod_moved = NULL;
}

void mst_devices_configure(struct mst_devices *d, uint32_t profile,
                           struct mst_device_profile settings)
{
    while (d->profiles.n <= profile)
        mst_vec_push(&d->profiles, (struct mst_device_profile){ 0 });
    d->profiles.v[profile] = settings;
}

void mst_devices_tighten(struct mst_devices *d, uint32_t profile, struct mst_tightening tightening)
{
    if (profile < d->profiles.n)
        d->profiles.v[profile].tightening = tightening;
}

bool mst_devices_enabled(const struct mst_devices *d, uint32_t profile)
{
    return d && profile < d->profiles.n && d->profiles.v[profile].enabled;
}

bool mst_devices_provide(const struct mst_devices *d, uint32_t profile, mst_sym resource)
{
    return mst_devices_enabled(d, profile) && mst_map_count(&d->provided) &&
           mst_map_has(&d->provided, MST_KEY(resource));
}

bool mst_devices_needed(const struct mst_devices *d, const struct mst_class *klass)
{
    if (klass->demand)
        return true;
    for (uint32_t i = 0; i < klass->extended.n; i++)
        if (mst_devices_provide(d, klass->profile, klass->extended.v[i].resource))
            return true;
    return false;
}

struct mst_str mst_device_text(const struct mst_devices *d, struct mst_device_id id,
                               struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%s/%s%s%s", mst_dra_text(d, id.driver).p,
                            mst_dra_text(d, id.pool).p, id.name == MST_SYM_NONE ? "" : "/",
                            mst_dra_text(d, id.name).p);
}

/* Returns the number of charges that the claim should have. */
static uint32_t check_claim(const struct mst_devices *d, const struct mst_claim *claim)
{
    int32_t present = 0, held = 0;
    for (uint32_t i = 0; i < claim->users.n; i++) {
        const struct mst_pod_claims *pod = d->pods.v[claim->users.v[i]];
        mst_assert(!pod->hold || d->cluster->pods.v[claim->users.v[i]].assumed);
        present += pod->bound || pod->hold;
        held += pod->hold != NULL;
    }
    mst_assert(claim->present == present);
    mst_assert(claim->held == held);
    mst_assert(!claim->away);
    mst_assert(claim->charged == mst_claim_grant(claim));
    mst_assert(!claim->assumed || held || !mst_claim_settled(claim));
    uint32_t charges = 0;
    for (uint32_t i = 0; claim->charged && i < claim->charged->allocation->results.n; i++)
        charges += !claim->charged->allocation->results.v[i].admin_access;
    return charges;
}

void mst_devices_check(const struct mst_devices *d)
{
    int64_t charges = 0;
    const struct mst_claim *claim;
    const struct mst_account *account;
    for (uint32_t at = 0; (claim = mst_dra_next(&d->claims, &at));)
        charges += check_claim(d, claim);
    for (uint32_t at = 0; (account = mst_dra_next(&d->accounts, &at));)
        charges -= account->charges.n;
    mst_assert(charges == 0);
}
