/*
 * demand.c - a pod's claims as a part of its class.
 *
 * Pods whose own claims have equal specs get the same demand, hence one class and one row of the
 * verdict cache. Only a shared or allocated claim enters by identity.
 *
 * Invariants: needs[i] belongs to the pod's uses[i]. Serials are never reused, so a cached class
 *             whose demand was freed is never found again.
 */
#include "cluster/copy.h"
#include "cluster/text.h"
#include "dra/dra_internal.h"
#include "dra/query.h"

static struct mst_str check_owner(const struct mst_devices *d, const struct mst_pod_row *p,
                                  const struct mst_claim *claim, struct mst_arena *arena)
{
    const bool grouped = d->options.group_claims && p->group != MST_ROW_NONE;
    const struct mst_str group = grouped ? d->cluster->groups.v[p->group].name : MST_STR_NONE;
    if (mst_str_eq(claim->owner_uid, p->uid) || (grouped && mst_str_eq(claim->owner_group, group)))
        return MST_STR_NONE;
    const char *why =
        grouped
            ? mst_arena_printf(arena, "neither Pod nor PodGroup %.*s is the owner", MST_ARG(group))
                  .p
            : "Pod is not owner";
    return mst_arena_printf(arena, "ResourceClaim %.*s was not created for Pod %s/%.*s (%s)",
                            MST_ARG(claim->key), mst_dra_text(d, p->ns).p, MST_ARG(p->name), why);
}

static struct mst_str check_use(const struct mst_devices *d, const struct mst_pod_row *p,
                                const struct mst_use *use, struct mst_arena *arena)
{
    const struct mst_claim *claim = use->claim;
    if (!claim)
        return mst_arena_printf(arena, "pod \"%s/%.*s\": ResourceClaim not created yet",
                                mst_dra_text(d, p->ns).p, MST_ARG(p->name));
    if (!claim->plan)
        return mst_arena_printf(arena, "could not find ResourceClaim \"%.*s\"",
                                MST_ARG(claim->key));
    if (claim->deleting)
        return mst_arena_printf(arena, "resourceclaim \"%.*s\" is being deleted",
                                MST_ARG(claim->name));
    return use->generated ? check_owner(d, p, claim, arena) : MST_STR_NONE;
}

static struct mst_demand *draft_of(struct mst_devices *d, uint32_t row)
{
    const struct mst_pod_claims *pod = d->pods.v[row];
    struct mst_demand *draft =
        mst_arena_zalloc(&d->scratch, 1, sizeof(*draft) + pod->uses.n * sizeof(struct mst_need));
    for (uint32_t i = 0; i < pod->uses.n; i++) {
        const struct mst_use *use = &pod->uses.v[i];
        if (use->extended) {
            draft->leftover |=
                !use->renewed && (use->claim->plan || !mst_claim_settled(use->claim));
            continue;
        }
        draft->refusal = check_use(d, &d->cluster->pods.v[row], use, &d->scratch);
        if (draft->refusal.p) {
            draft->count = 0;
            break;
        }
        struct mst_need *need = &draft->needs[draft->count++];
        need->plan = use->claim->plan;
        if (use->claim->users.n > 1 || mst_claim_grant(use->claim) || use->claim->releasing) {
            need->claim = use->claim;
            need->adds_consumer = !use->listed && !use->for_group;
        }
    }
    return draft;
}

static struct mst_demand *intern(struct mst_devices *d, const struct mst_demand *draft)
{
    MST_AUTO(mst_buf) key = { 0 };
    bool generic = !draft->refusal.p;
    mst_put_u32(&key, draft->count << 1 | draft->leftover);
    for (uint32_t i = 0; i < draft->count; i++) {
        mst_put_i64(&key, (intptr_t)draft->needs[i].plan);
        mst_put_i64(&key, (intptr_t)draft->needs[i].claim);
        mst_put_u32(&key, draft->needs[i].adds_consumer);
        generic &= !draft->needs[i].claim;
    }
    mst_buf_str(&key, draft->refusal);
    struct mst_demand *demand = mst_map_get_ptr(&d->demands, mst_buf_span(&key));
    if (demand) {
        demand->refs++;
        return demand;
    }
    const size_t bytes = sizeof(*draft) + draft->count * sizeof(struct mst_need);
    demand = memcpy(mst_calloc(1, bytes), draft, bytes);
    demand->refs = 1 + generic;
    demand->serial = ++d->serial;
    demand->key = mst_text_copy(mst_buf_span(&key));
    if (draft->refusal.p)
        demand->refusal.p = demand->key.p + key.n - draft->refusal.n;
    for (uint32_t i = 0; i < demand->count; i++)
        demand->needs[i].plan->refs++;
    mst_map_set(&d->demands, demand->key, (uintptr_t)demand);
    if (generic) {
        struct mst_demand **slot = &d->recent[d->recent_next++ % MST_RECENT_DEMANDS];
        mst_demand_unref(d, *slot);
        *slot = demand;
    }
    return demand;
}

void mst_demand_unref(struct mst_devices *d, struct mst_demand *demand)
{
    if (!demand || --demand->refs)
        return;
    for (uint32_t i = 0; i < demand->count; i++)
        mst_plan_unref(d, demand->needs[i].plan);
    mst_map_delete(&d->demands, demand->key);
    mst_text_free(&demand->key);
    mst_free(demand);
}

void mst_demand_update(struct mst_devices *d, uint32_t row)
{
    const struct mst_pod_row *p = &d->cluster->pods.v[row];
    struct mst_demand *demand = NULL;
    if (p->assumed)
        return; /* updated when it is bound or forgotten */
    if (!p->assigned && mst_devices_enabled(d, p->profile)) {
        mst_arena_reset(&d->scratch);
        const struct mst_demand *draft = draft_of(d, row);
        if (draft->count || draft->refusal.p || draft->leftover)
            demand = intern(d, draft);
    }
    mst_class_set_demand(d->cluster, row, demand, demand ? demand->serial : 0);
    mst_demand_unref(d, d->pods.v[row]->demand);
    d->pods.v[row]->demand = demand;
}

struct mst_str mst_devices_refusal(const struct mst_class *klass)
{
    return klass->demand ? klass->demand->refusal : MST_STR_NONE;
}
