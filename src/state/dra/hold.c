/*
 * hold.c - devices follow pods as the cluster places them, removes them and rolls back.
 *
 * A pending pod that is put on a node, by the cycle, a search or its nomination, holds an assumed
 * allocation. A running pod that a trial removes is "away", which may free its claims.
 *
 * Invariants: `parked` has one entry per pending pod that the open transaction unplaced, so a
 *             rollback restores the same devices.
 */
#include "dra/allocator_internal.h"
#include "dra/binding.h"

/* ---- from picks to an allocation ---- */

static bool covers(mst_sym_list set, mst_sym_list values)
{
    for (uint32_t i = 0; i < values.n; i++) {
        uint32_t k = 0;
        while (k < set.n && set.v[k] != values.v[i])
            k++;
        if (k == set.n)
            return false;
    }
    return true;
}

static void merge(mst_requirements *to, mst_requirements from, struct mst_arena *arena)
{
    mst_requirements all = { MST_NEW_N(arena, struct mst_requirement, to->n + from.n), 0 };
    for (uint32_t i = 0; i < to->n + from.n; i++) {
        const struct mst_requirement *r = i < to->n ? &to->v[i] : &from.v[i - to->n];
        bool known = false;
        for (uint32_t k = 0; k < all.n; k++)
            known |= all.v[k].key == r->key && all.v[k].op == r->op &&
                     covers(all.v[k].values, r->values) && covers(r->values, all.v[k].values);
        if (!known)
            all.v[all.n++] = *r;
    }
    *to = all;
}

static struct mst_node_selector selector_of(const struct mst_allocator *a,
                                            const struct mst_wanted *wanted)
{
    struct mst_devices *d = a->devices;
    struct mst_node_selector_term *term = MST_NEW(&d->scratch, struct mst_node_selector_term);
    for (uint32_t i = 0; i < a->pick_count; i++) {
        const struct mst_offer *offer = a->picks[i].offer;
        const struct mst_node_access *access =
            offer->slice->spec->per_device ? &offer->device->access : &offer->slice->spec->access;
        if (a->picks[i].wanted != wanted)
            continue;
        if (access->node_name != MST_SYM_NONE || offer->device->binds_to_node) {
            struct mst_requirement *name = MST_NEW(&d->scratch, struct mst_requirement);
            *name = (struct mst_requirement){ mst_sym_of(d->syms, MST_STR("metadata.name")),
                                              MST_OP_IN,
                                              MST_STR("In"),
                                              { &d->cluster->nodes.name[a->row], 1 } };
            *term = (struct mst_node_selector_term){ .match_fields = { name, 1 } };
            break;
        }
        if (access->selector.terms.n) {
            merge(&term->match_fields, access->selector.terms.v->match_fields, &d->scratch);
            merge(&term->match_expressions, access->selector.terms.v->match_expressions,
                  &d->scratch);
        }
    }
    const bool set = term->match_fields.n || term->match_expressions.n;
    return (struct mst_node_selector){ set, { term, set } };
}

/* A UUID derived from the claim and the result, since the core draws no random numbers. */
static struct mst_str share_id(const struct mst_claim *claim, const struct mst_option *option,
                               struct mst_str device, struct mst_arena *arena)
{
    const struct mst_str seed =
        mst_arena_printf(arena, "%.*s %.*s %.*s %.*s", MST_ARG(device), MST_ARG(claim->key),
                         MST_ARG(claim->uid), MST_ARG(option->name));
    uint64_t h[2];
    mst_hash_wide(seed.p, seed.n, h);
    return mst_arena_printf(arena, "%08x-%04x-4%03x-8%03x-%012llx", (unsigned)(h[0] >> 32),
                            (unsigned)(h[0] >> 16 & 0xffff), (unsigned)(h[0] & 0xfff),
                            (unsigned)(h[1] & 0xfff), (unsigned long long)(h[1] >> 16));
}

static struct mst_device_result result_of(struct mst_devices *d, const struct mst_claim *claim,
                                          const struct mst_device_pick *pick)
{
    const struct mst_device *device = pick->offer->device;
    struct mst_device_result result = {
        .request = pick->option->name,
        .id = pick->offer->account->id,
        .admin_access = pick->option->spec->admin_access,
        .binding_conditions = device->binding_conditions,
        .failure_conditions = device->failure_conditions,
        .skipped_operations = pick->offer->slice->spec->skipped_operations,
    };
    if (!mst_offer_shared(d, pick->offer) || mst_pick_is_free(pick))
        return result;
    result.share_id =
        share_id(claim, pick->option, mst_device_text(d, result.id, &d->scratch), &d->scratch);
    result.consumed.v = MST_NEW_N(&d->scratch, struct mst_resource, device->capacities.n);
    result.consumed.n = device->capacities.n;
    for (uint32_t i = 0; i < device->capacities.n; i++) {
        result.consumed.v[i].name = device->capacities.v[i].name;
        (void)mst_capacity_consumed(d, pick, &device->capacities.v[i],
                                    &result.consumed.v[i].quantity);
    }
    return result;
}

static struct mst_grant *grant_of(const struct mst_allocator *a, const struct mst_wanted *wanted,
                                  const struct mst_claim *claim)
{
    struct mst_devices *d = a->devices;
    struct mst_allocation allocation = { .node_selector = selector_of(a, wanted) };
    allocation.results.v = MST_NEW_N(&d->scratch, struct mst_device_result, a->pick_count);
    for (uint32_t i = 0; i < a->pick_count; i++)
        if (a->picks[i].wanted == wanted)
            allocation.results.v[allocation.results.n++] = result_of(d, claim, &a->picks[i]);
    return mst_grant_new(d, &allocation);
}

static bool held_by_victim(const struct mst_cluster *c, const struct mst_account *account)
{
    const struct mst_claim *claim = account->charges.v[0].claim;
    for (uint32_t i = 0; claim && i < claim->users.n; i++) {
        const struct mst_pod_row *user = &c->pods.v[claim->users.v[i]];
        if (user->evictions || mst_pod_preempted(user))
            return true;
    }
    return false;
}

/*
 * A nominated pod that does not fit yet keeps every free device it could use, as it keeps all free
 * CPU. Otherwise other pods would take the devices of its victims one by one. The victims' devices
 * are included, because a later preemption may remove those pods while this hold lasts. The plan of
 * a reservation may remove any pod, so against that a reserved member keeps `all` it could use.
 */
static struct mst_grant *blockade(struct mst_devices *d, const struct mst_allocator *a, bool all)
{
    MST_VEC(struct mst_device_result) results = { 0 };
    const struct mst_offer *offer;
    const bool *selectable = a->wanted_count ? mst_answer_selectable(a) : NULL;
    uint32_t i = 0;
    for (struct mst_cursor at = { 0 }; a->node && (offer = mst_offer_next(a->node, &at)); i++) {
        const bool obtainable =
            all || !offer->account->exclusive || held_by_victim(d->cluster, offer->account);
        /* Without claims, or budget for their selectors, it keeps the node's own devices. */
        if (obtainable && (selectable ? selectable[i] : offer->account->pool->node != MST_SYM_NONE))
            mst_vec_push(&results, (struct mst_device_result){ .id = offer->account->id });
    }
    struct mst_grant *grant =
        mst_grant_new(d, &(struct mst_allocation){ .results = { results.v, results.n } });
    mst_vec_done(&results);
    return grant;
}

/* ---- holds ---- */

static bool allocate(struct mst_device_query *q, uint32_t node,
                     const struct mst_device_choice *choice, struct mst_allocator *out)
{
    if (mst_query_refusal(q).p || mst_query_run(q, node, out) != MST_DEVICES_FIT)
        return false;
    const struct mst_tightening *tightening = &q->devices->profiles.v[q->klass->profile].tightening;
    if (!choice && tightening->includes) {
        out->tightening = tightening;
        mst_answer_tighten(out);
    }
    if (!choice)
        return true;
    *out = mst_query_allocator(q, node);
    return mst_allocate_choice(out, choice) || mst_query_run(q, node, out) == MST_DEVICES_FIT;
}

static bool lacks_claim(const struct mst_pod_claims *pod)
{
    for (const struct mst_use *use = pod->uses.v; use < pod->uses.v + pod->uses.n; use++)
        if (use->generated && (!use->claim || !use->claim->plan))
            return true;
    return false;
}

static struct mst_hold *hold_new(struct mst_devices *d, uint32_t row, uint32_t node,
                                 const struct mst_device_choice *choice)
{
    const struct mst_pod_row *p = &d->cluster->pods.v[row];
    const struct mst_pod_claims *pod = mst_pod_claims_of(d, row);
    const uint32_t count = pod->uses.n + 1; /* an extended resource claim may be added */
    struct mst_hold *hold = mst_calloc(1, sizeof(*hold) + count * sizeof(struct mst_grant *));
    struct mst_allocator a = { 0 };
    mst_arena_reset(&d->scratch);
    struct mst_device_query *q =
        mst_device_query(d, mst_cluster_class(d->cluster, p->class_id), &d->scratch);
    const struct mst_meter outer = mst_budget_enter(d, row);
    if (!allocate(q, node, choice, &a)) {
        if (!a.wanted_count) /* The heir of a placeholder is nominated before it has its claims. */
            a.node = lacks_claim(pod) ? mst_node_devices(d, node) : NULL;
        mst_grant_set(d, &hold->blocked,
                      blockade(d, &a, d->anticipates && p->nominee == MST_NOMINEE_RESERVED));
    }
    mst_budget_leave(d, &outer);
    if (hold->blocked)
        return hold;
    hold->count = count;
    for (uint32_t i = 0; i < q->need_count; i++)
        mst_grant_set(d, &hold->grants[i], pod->uses.v[i].claim->assumed);
    for (const struct mst_wanted *w = a.wanted; w < a.wanted + a.wanted_count; w++) {
        uint32_t use = w->need;
        if (use == q->need_count)
            use = mst_pod_use_extended(d, row,
                                       mst_claim_of(d, p->ns,
                                                    mst_extended_claim_name(p, &d->scratch)));
        mst_grant_set(d, &hold->grants[use], grant_of(&a, w, pod->uses.v[use].claim));
    }
    return hold;
}

static void hold_free(struct mst_devices *d, struct mst_hold *hold)
{
    if (!hold)
        return;
    for (uint32_t i = 0; i < hold->count; i++)
        mst_grant_set(d, &hold->grants[i], NULL);
    mst_grant_set(d, &hold->blocked, NULL);
    mst_free(hold);
}

static void attach(struct mst_devices *d, uint32_t row, struct mst_hold *hold)
{
    struct mst_pod_claims *pod = mst_pod_claims(d, row);
    if (!hold)
        return;
    mst_assert(pod && !pod->hold && !pod->bound);
    pod->hold = hold;
    for (uint32_t i = 0; i < hold->count; i++)
        if (hold->grants[i])
            mst_grant_set(d, &pod->uses.v[i].claim->assumed, hold->grants[i]);
    mst_grant_charge(d, hold->blocked, NULL, true);
    mst_pod_claims_count(d, pod, +1);
}

static bool is_held(const struct mst_devices *d, const struct mst_claim *claim)
{
    for (uint32_t k = 0; claim->held && k < claim->users.n; k++) {
        const struct mst_hold *hold = d->pods.v[claim->users.v[k]]->hold;
        for (uint32_t i = 0; hold && i < hold->count; i++)
            if (hold->grants[i] == claim->assumed)
                return true;
    }
    return false;
}

/*
 * An allocation that was never sent ends with its last hold, even if the claim has writes in flight
 * or other holds. A trial may have made it from the devices of pods that it had removed.
 */
static void drop_unsent(struct mst_devices *d, const struct mst_pod_claims *pod,
                        const struct mst_hold *hold)
{
    for (uint32_t i = 0; i < hold->count; i++) {
        struct mst_claim *claim = hold->grants[i] ? pod->uses.v[i].claim : NULL;
        if (claim && claim->assumed == hold->grants[i] && !claim->allocation_sent &&
            !is_held(d, claim))
            mst_grant_set(d, &claim->assumed, NULL);
    }
}

static struct mst_hold *detach(struct mst_devices *d, struct mst_pod_claims *pod)
{
    struct mst_hold *hold = pod ? pod->hold : NULL;
    if (!hold)
        return NULL;
    mst_grant_charge(d, hold->blocked, NULL, false);
    mst_pod_claims_count(d, pod, -1);
    pod->hold = NULL;
    drop_unsent(d, pod, hold);
    mst_pod_claims_count(d, pod, +1);
    return hold;
}

void mst_hold_release(struct mst_devices *d, struct mst_pod_claims *pod)
{
    hold_free(d, detach(d, pod));
}

void mst_holds_sweep(struct mst_devices *d)
{
    mst_assert(!d->cluster->txn_depth);
    while (d->parked.n)
        hold_free(d, d->parked.v[--d->parked.n]);
}

void mst_hold_on(struct mst_devices *d, uint32_t pod, uint32_t row)
{
    attach(d, pod, hold_new(d, pod, row, NULL));
}

/* Filter admitted the pod because of the devices that the nominees leave, so it takes those. */
static void hold_beside_nominees(struct mst_devices *d, uint32_t pod,
                                 const struct mst_device_choice *choice)
{
    const uint32_t row = d->cluster->pods.v[pod].node, kept = d->nominees.n;
    if (d->options.preempt_for_devices)
        mst_nominees_push(d, pod, row);
    const bool yielded = d->nominees.n > kept;
    attach(d, pod, hold_new(d, pod, row, choice));
    mst_nominees_pop(d, kept);
    if (yielded && d->pods.v[pod]->hold->blocked) { /* it is one of several nominees itself */
        mst_hold_release(d, d->pods.v[pod]);
        mst_hold_on(d, pod, row);
    }
}

void mst_devices_choose(struct mst_devices *d, uint32_t pod, const struct mst_device_choice *choice)
{
    mst_hold_release(d, mst_pod_claims(d, pod));
    hold_beside_nominees(d, pod, choice);
}

bool mst_devices_reserve(struct mst_devices *d, uint32_t pod)
{
    if (!mst_pod_claims_of(d, pod)->hold)
        hold_beside_nominees(d, pod, NULL);
    return !d->pods.v[pod]->hold->blocked;
}

/* ---- the cluster's hook ---- */

static void running_pod_moved(struct mst_devices *d, struct mst_pod_claims *pod, mst_pod_move move)
{
    const bool away =
        move == MST_POD_PLACE_UNDONE || (move == MST_POD_UNPLACED && d->cluster->txn_depth);
    if (!pod || !d->options.preempt_for_devices || pod->away == away)
        return;
    mst_pod_claims_count(d, pod, -1);
    pod->away = away;
    mst_pod_claims_count(d, pod, +1);
}

void mst_devices_pod_moved(struct mst_cluster *cluster, uint32_t row, mst_pod_move move)
{
    struct mst_devices *d = cluster->devices;
    const struct mst_pod_row *p = &cluster->pods.v[row];
    struct mst_pod_claims *pod = mst_pod_claims(d, row);
    if (p->assigned || p->assumed) {
        running_pod_moved(d, pod, move);
        return;
    }
    if (move == MST_POD_FORGOTTEN && pod) {
        mst_hold_release(d, pod);
        mst_demand_update(d, row);
    }
    if (p->class_id == UINT32_MAX || (pod && pod->nominee) ||
        !mst_devices_needed(d, mst_cluster_class(cluster, p->class_id)))
        return;
    switch (move) {
    case MST_POD_PLACED:
        if (d->options.preempt_for_devices)
            (void)mst_devices_reserve(d, row);
        break;
    case MST_POD_UNPLACED:
        mst_vec_push(&d->parked, detach(d, pod));
        if (!cluster->txn_depth)
            mst_holds_sweep(d);
        break;
    case MST_POD_UNPLACE_UNDONE:
        mst_assert(d->parked.n > 0);
        attach(d, row, d->parked.v[--d->parked.n]);
        break;
    case MST_POD_PLACE_UNDONE: mst_hold_release(d, pod); break;
    case MST_POD_FORGOTTEN: break;
    }
}
