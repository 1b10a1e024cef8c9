/*
 * query.c - see query.h.
 */
#include "dra/allocator_internal.h"

static const struct mst_grant *grant_of(const struct mst_need *need)
{
    return need->claim ? mst_claim_grant(need->claim) : NULL;
}

/* ---- per class ---- */

bool mst_uses_remote_pools(const struct mst_devices *d, const struct mst_class *klass)
{
    if (!mst_map_count(&d->remote_pools))
        return false;
    for (uint32_t i = 0; klass->demand && i < klass->demand->count; i++)
        if (mst_plan_is_remote(d, klass->demand->needs[i].plan))
            return true;
    for (uint32_t i = 0; i < klass->extended.n; i++) {
        const struct mst_class_row *provider =
            mst_map_get_ptr(&d->provided, MST_KEY(klass->extended.v[i].resource));
        if (provider && mst_class_is_remote(d, provider))
            return true;
    }
    return false;
}

bool mst_query_linked(const struct mst_device_query *q, uint32_t row)
{
    const struct mst_devices *d = q->devices;
    const struct mst_pod_claims *pod = mst_pod_claims(d, row);
    const struct mst_pod_row *p = &d->cluster->pods.v[row];
    /* Even a local device counts: without it, a pod of the class takes one that nodes share. */
    if (mst_uses_remote_pools(d, q->klass))
        return pod || (p->class_id != UINT32_MAX &&
                       mst_devices_needed(d, mst_cluster_class(d->cluster, p->class_id)));
    for (uint32_t i = 0; pod && i < pod->uses.n; i++) {
        const struct mst_claim *claim = pod->uses.v[i].claim;
        const struct mst_grant *grant = claim ? mst_claim_grant(claim) : NULL;
        for (uint32_t k = 0; claim && k < q->need_count; k++)
            if (q->needs[k].claim == claim)
                return true;
        for (uint32_t k = 0; grant && k < grant->allocation->results.n; k++) {
            const mst_sym node = grant->accounts[k]->pool->node;
            if (node != MST_SYM_NONE && p->assigned && node != p->node_name)
                return true;
        }
    }
    return false;
}

uint64_t mst_devices_generation(struct mst_devices *d, const struct mst_class *klass)
{
    if (!mst_devices_needed(d, klass))
        return 0;
    uint64_t generation =
        mst_hash_mix(d->inventory_version, mst_uses_remote_pools(d, klass) ? d->remote_version : 0);
    generation = mst_hash_mix(generation, d->budget->generation);
    for (uint32_t i = 0; klass->demand && i < klass->demand->count; i++) {
        const struct mst_claim *claim = klass->demand->needs[i].claim;
        if (claim)
            generation = mst_hash_mix(mst_hash_mix(generation, claim->version),
                                      mst_claim_binding(d, claim, klass->profile, NULL));
    }
    return generation;
}

struct mst_device_query *mst_device_query(struct mst_devices *d, const struct mst_class *klass,
                                          struct mst_arena *arena)
{
    struct mst_device_query *q = MST_NEW(arena, struct mst_device_query);
    *q = (struct mst_device_query){ .devices = d, .klass = klass, .arena = arena };
    if (klass->demand) {
        q->needs = klass->demand->needs;
        q->need_count = klass->demand->count;
    }
    q->wanted = MST_NEW_N(arena, struct mst_wanted, q->need_count + 1);
    for (uint32_t i = 0; i < q->need_count; i++)
        mst_plan_resolve(d, q->needs[i].plan);
    if (klass->extended.n)
        mst_extended_resources(q);
    if (!d->picks)
        d->picks = mst_calloc(1, sizeof(*d->picks));
    return q;
}

static struct mst_str check_plan(const struct mst_device_query *q, const struct mst_plan *plan)
{
    for (uint32_t i = 0; i < plan->requests.n; i++) {
        const mst_options options = plan->requests.v[i];
        if (!options.n)
            return mst_arena_printf(q->arena, "request %.*s: unknown request type",
                                    MST_ARG(plan->spec->requests.v[i].name));
        for (uint32_t k = 0; k < options.n; k++)
            if (!options.v[k].klass)
                return mst_arena_printf(q->arena, "request %.*s: device class %s does not exist",
                                        MST_ARG(options.v[k].name),
                                        mst_dra_text(q->devices, options.v[k].spec->class_name).p);
    }
    return MST_STR_NONE;
}

/* Its allocation is being written, or belongs to a pod that still waits for its volumes. */
static bool is_in_flight(const struct mst_devices *d, const struct mst_claim *claim)
{
    for (uint32_t i = 0; !claim->allocation_sent && i < claim->users.n; i++)
        if (d->cluster->pods.v[claim->users.v[i]].assumed)
            return true;
    return claim->writes_out > 0;
}

struct mst_str mst_query_refusal(const struct mst_device_query *q)
{
    struct mst_str refusal = mst_arena_str(q->arena, mst_devices_refusal(q->klass));
    for (uint32_t i = 0; i < q->need_count && !refusal.p; i++) {
        const struct mst_claim *claim = q->needs[i].claim;
        if (claim &&
            (claim->releasing || (claim->assumed && !q->devices->options.share_pending_claims &&
                                  is_in_flight(q->devices, claim))))
            refusal = mst_arena_printf(q->arena,
                                       "resource claim %.*s is in the process of being %sallocated",
                                       MST_ARG(claim->key), claim->releasing ? "de" : "");
        else if (!grant_of(&q->needs[i]))
            refusal = check_plan(q, q->needs[i].plan);
    }
    return refusal;
}

bool mst_query_scores(const struct mst_device_query *q)
{
    bool scores = false, allocates = q->resources.n > 0;
    for (uint32_t i = 0; i < q->need_count; i++) {
        scores |= q->needs[i].plan->scores;
        allocates |= !q->needs[i].claim || !q->needs[i].claim->observed;
    }
    return scores && allocates;
}

bool mst_query_may_use(struct mst_device_query *q, const struct mst_pool *pool)
{
    for (uint32_t i = 0; i < q->need_count; i++)
        if (!grant_of(&q->needs[i]) && mst_plan_may_use(q->devices, q->needs[i].plan, pool))
            return true;
    const struct mst_extended_claim *extended = mst_extended_claim(q, MST_ROW_NONE);
    return extended && mst_plan_may_use(q->devices, &extended->plan, pool);
}

/* ---- per node ---- */

bool mst_claim_available(const struct mst_devices *d, const struct mst_claim *claim,
                         uint32_t profile, uint32_t row)
{
    return mst_grant_reaches(d, mst_claim_grant(claim), row) &&
           mst_claim_binding(d, claim, profile, NULL) < MST_BINDING_FAILED;
}

struct mst_allocator mst_query_allocator(struct mst_device_query *q, uint32_t row)
{
    struct mst_devices *d = q->devices;
    struct mst_extended_claim *extended = mst_extended_claim(q, row);
    uint32_t n = 0;
    for (uint32_t i = 0; i < q->need_count; i++)
        if (!grant_of(&q->needs[i]))
            q->wanted[n++] = (struct mst_wanted){ q->needs[i].plan, i };
    if (extended)
        q->wanted[n++] = (struct mst_wanted){ &extended->plan, q->need_count };
    return (struct mst_allocator){ .devices = d,
                                   .row = row,
                                   .node = mst_node_devices(d, row),
                                   .wanted = q->wanted,
                                   .wanted_count = n,
                                   .picks = d->picks->v,
                                   .steps = d->profiles.v[q->klass->profile].search_steps };
}

mst_device_outcome mst_query_run(struct mst_device_query *q, uint32_t row,
                                 struct mst_allocator *out)
{
    const struct mst_devices *d = q->devices;
    *out = mst_query_allocator(q, row);
    if (q->resources.n && q->klass->demand && q->klass->demand->leftover)
        return MST_DEVICES_LEFTOVER;
    for (uint32_t i = 0; i < q->resources.n; i++)
        if (!q->resources.v[i].klass &&
            !d->cluster->nodes.allocatable[q->resources.v[i].column][row])
            return MST_DEVICES_NO_RESOURCE;
    mst_device_outcome outcome = mst_answer_search(out);
    if (outcome != MST_DEVICES_FIT)
        return outcome;
    for (uint32_t i = 0; i < q->need_count; i++) {
        const struct mst_need *need = &q->needs[i];
        if (!grant_of(need))
            continue;
        if (!mst_claim_available(d, need->claim, q->klass->profile, row))
            return MST_DEVICES_UNAVAILABLE;
        if (need->adds_consumer && need->claim->full && d->options.limit_claim_consumers)
            outcome = MST_DEVICES_CLAIM_FULL;
    }
    return outcome;
}

static int64_t score_of(const struct mst_device_query *q, const struct mst_allocator *a)
{
    int64_t score = 0;
    for (uint32_t i = 0; i < a->pick_count; i++)
        if (!i || a->picks[i].option != a->picks[i - 1].option ||
            a->picks[i].wanted != a->picks[i - 1].wanted)
            score += a->picks[i].option->score;
    for (uint32_t i = 0; i < q->need_count; i++) {
        const struct mst_grant *grant = q->needs[i].plan->scores ? grant_of(&q->needs[i]) : NULL;
        const struct mst_option *last = NULL;
        for (uint32_t k = 0; grant && k < grant->allocation->results.n; k++) {
            const struct mst_option *option =
                mst_plan_option(q->needs[i].plan, grant->allocation->results.v[k].request);
            score += option && option != last ? option->score : 0;
            last = option;
        }
    }
    return score;
}

/* Whether a device that the claims may select is allocated, or shares counters. */
static bool is_contended(const struct mst_allocator *a)
{
    const struct mst_offer *offer;
    const bool *selectable = NULL;
    uint32_t i = 0;
    for (struct mst_cursor at = { 0 }; (offer = mst_offer_next(a->node, &at)); i++) {
        if (!offer->account->charges.n && !offer->device->consumes.n)
            continue;
        if (!selectable && !(selectable = mst_answer_selectable(a)))
            return false;
        if (selectable[i])
            return true;
    }
    return false;
}

/* Returns the bar of the first barred device that the claims may select. */
static mst_bar first_bar(const struct mst_allocator *a)
{
    const bool *selectable = NULL;
    struct mst_device_pick pick = { 0 };
    for (uint32_t i = 0; i < a->node->pools.n && !selectable; i++)
        if (a->node->pools.v[i].barred)
            selectable = mst_answer_selectable(a);
    for (struct mst_cursor at = { 0 }; selectable && mst_pick_next(a, &at, &pick); selectable++)
        if (*selectable && mst_pick_bar(a, &pick))
            return mst_pick_bar(a, &pick);
    return MST_BAR_NONE;
}

enum { FAULT_KIND_BITS = 4 };

static struct mst_device_fit find_fit(struct mst_device_query *q, uint32_t row)
{
    struct mst_allocator a;
    struct mst_device_fit fit = { .outcome = mst_query_run(q, row, &a) };
    const bool lacking =
        fit.outcome == MST_DEVICES_LACKING || fit.outcome == MST_DEVICES_INVALID_POOL;
    if (fit.outcome == MST_DEVICES_FIT)
        fit.score = score_of(q, &a);
    else if (fit.outcome == MST_DEVICES_ERROR)
        fit.error_id = (uint16_t)(a.fault.at.wanted->need << 10 | a.fault.index << FAULT_KIND_BITS |
                                  a.fault.kind);
    else if (q->devices->options.preempt_for_devices)
        fit.resolvable = fit.outcome == MST_DEVICES_CLAIM_FULL || (lacking && is_contended(&a));
    if (fit.outcome == MST_DEVICES_LACKING)
        fit.error_id = (uint16_t)first_bar(&a);
    return fit;
}

bool mst_fit_awaits_pool(struct mst_device_fit fit)
{
    return fit.outcome == MST_DEVICES_ERROR &&
           (fit.error_id & ((1 << FAULT_KIND_BITS) - 1)) == MST_FAULT_POOL;
}

/* Returns a hash of what a fit depends on beside the node's own pools, or 0 if that is more. */
static uint64_t fit_key(const struct mst_device_query *q)
{
    const struct mst_devices *d = q->devices;
    if (q->resources.n || !q->need_count)
        return 0;
    for (uint32_t i = 0; i < q->need_count; i++)
        if (q->needs[i].claim)
            return 0;
    const uint64_t parts[] = { q->klass->demand->serial, q->klass->profile,
                               d->inventory_version + d->remote_version + d->budget->generation +
                                   d->cluster->nodes.label_generation };
    return mst_hash(parts, sizeof(parts)) | 1;
}

[[maybe_unused]] static bool same_fit(struct mst_device_fit a, struct mst_device_fit b)
{
    return a.outcome == b.outcome && a.resolvable == b.resolvable && a.score == b.score &&
           a.error_id == b.error_id;
}

/* A node keeps only answers that the lasting memo gave for free, so budgets are unchanged. */
struct mst_device_fit mst_query_fit(struct mst_device_query *q, uint32_t row)
{
    struct mst_devices *d = q->devices;
    const uint64_t key = fit_key(q);
    struct mst_node_devices *node = key ? mst_node_find(d, d->cluster->nodes.name[row]) : NULL;
    for (uint32_t i = 0; node && i < MST_MIN(node->fits_made, (uint32_t)MST_NODE_FITS); i++)
        if (node->fits[i].key == key) {
            mst_assert_slow(same_fit(node->fits[i].fit, find_fit(q, row)));
            return node->fits[i].fit;
        }
    const struct mst_device_work before = d->budget->work;
    const struct mst_device_fit fit = find_fit(q, row);
    if (node && !d->budget->previews && !d->budget->any_cut &&
        d->budget->work.steps == before.steps) {
        const uint32_t at = node->fits_made++ % MST_NODE_FITS;
        node->fits[at].key = key;
        node->fits[at].fit = fit;
    }
    return fit;
}

struct mst_str mst_query_claim_name(const struct mst_device_query *q, uint32_t pod, uint32_t need,
                                    struct mst_arena *arena)
{
    const struct mst_devices *d = q->devices;
    if (need < q->need_count)
        return mst_arena_str(arena, d->pods.v[pod]->uses.v[need].claim->key);
    return mst_arena_printf(arena, "%s/<extended-resources>",
                            mst_dra_text(d, d->cluster->pods.v[pod].ns).p);
}

/* Messages name the claims of the pod being evaluated, else of another pod of the class. */
static uint32_t subject_of(const struct mst_device_query *q)
{
    const struct mst_cluster *c = q->devices->cluster;
    for (uint32_t i = 0; i < c->pods.n; i++) {
        const uint32_t pod = (c->evaluated_pod + i) % c->pods.n;
        if (c->pods.v[pod].live && c->pods.v[pod].class_id == q->klass->id)
            return pod;
    }
    mst_assert(!"a pod of the class");
    return 0;
}

struct mst_str mst_query_reason(struct mst_device_query *q, uint32_t row, struct mst_device_fit fit,
                                struct mst_arena *arena)
{
    struct mst_allocator a;
    switch (fit.outcome) {
    case MST_DEVICES_UNAVAILABLE: return MST_STR("resourceclaim not available on the node");
    case MST_DEVICES_INVALID_POOL: return MST_STR("invalid resource pools were encountered");
    case MST_DEVICES_LEFTOVER: return MST_STR("cannot schedule extended resource claim");
    case MST_DEVICES_NO_RESOURCE: return MST_STR("cannot fit resource");
    case MST_DEVICES_CLAIM_FULL: return MST_STR("resourceclaim in use by 256 consumers");
    case MST_DEVICES_CUT_OFF: return MST_STR(MST_DEVICE_BUDGET_TEXT);
    case MST_DEVICES_ERROR:
        if (mst_query_run(q, row, &a) != MST_DEVICES_ERROR)
            break; /* it arose only with the nominated pods in place */
        return mst_fault_text(
            &a, mst_query_claim_name(q, subject_of(q), a.fault.at.wanted->need, arena), arena);
    case MST_DEVICES_LACKING:
        /* kube-scheduler does not say that the node lacks a feature. */
        if (fit.error_id == MST_BAR_NODE_FEATURE && !q->devices->options.fix_device_allocator)
            break;
        if (fit.error_id)
            return mst_arena_printf(arena, "cannot allocate all claims: %s",
                                    mst_bar_text((mst_bar)fit.error_id));
        break;
    case MST_DEVICES_FIT: break;
    }
    return MST_STR("cannot allocate all claims");
}

/* How many times the option can be met, at most. */
static int64_t room_for(struct mst_allocator *a, struct mst_device_pick pick)
{
    struct mst_overlap usable = { 0 };
    for (struct mst_cursor at = { 0 }; mst_pick_next(a, &at, &pick);) {
        if (mst_check_device(a, &pick) != MST_CHECK_PASSED)
            continue;
        if (pick.option->spec->admin_access || mst_offer_shared(a->devices, pick.offer))
            return INT32_MAX;
        mst_overlap_add(&usable, pick.pool, pick.offer->device);
    }
    const int64_t free = mst_overlap_max(&usable);
    return pick.option->all ? free > 0 : free / pick.option->count;
}

/* How many times each request of the one wanted claim can be met, at most. */
static int64_t room_for_claim(struct mst_allocator *a)
{
    struct mst_pending_answer pending;
    const struct mst_plan *plan = a->wanted->plan;
    const int64_t *known = mst_answer_find(a, MST_ASK_ROOM, &pending);
    if (known)
        return *known;
    int64_t room = INT32_MAX;
    for (uint32_t i = 0; i < plan->requests.n; i++) {
        int64_t sum = 0;
        for (uint32_t k = 0; k < plan->requests.v[i].n; k++) {
            if (!mst_answer_is_cut_off(a->devices, &pending))
                sum += room_for(a, (struct mst_device_pick){ .wanted = a->wanted,
                                                             .option = &plan->requests.v[i].v[k] });
        }
        room = MST_MIN(room, sum);
    }
    if (mst_answer_is_cut_off(a->devices, &pending))
        return INT32_MAX;
    *(int64_t *)mst_memo_add(a->devices, pending.key, sizeof(room)) = room;
    return room;
}

int64_t mst_query_room(struct mst_device_query *q, uint32_t row)
{
    const struct mst_allocator a = mst_query_allocator(q, row);
    int64_t room = INT32_MAX;
    for (uint32_t i = 0; i < q->need_count; i++)
        if (q->needs[i].claim && q->needs[i].claim->observed &&
            !mst_grant_reaches(q->devices, q->needs[i].claim->observed, row))
            return 0;
    for (const struct mst_wanted *w = a.wanted; w < a.wanted + a.wanted_count; w++) {
        const bool shared = w->need < q->need_count && q->needs[w->need].claim;
        struct mst_allocator alone = a;
        alone.wanted = w;
        alone.wanted_count = 1;
        const int64_t mine = room_for_claim(&alone);
        if (!shared || !mine)
            room = MST_MIN(room, mine);
    }
    return room;
}
