/*
 * ledger.c - which allocations are charged to which devices.
 *
 * Invariants: the charges are a function of the claims' current state (mst_claim_refresh), so
 *             reversing a change of that state restores them.
 */
#include "dra/dra_internal.h"

/* The node of `metadata.name In [node]`, or MST_SYM_NONE. */
static mst_sym only_node(const struct mst_devices *d, const struct mst_node_selector *selector)
{
    const struct mst_node_selector_term *term = selector->terms.v;
    if (selector->terms.n != 1 || term->match_expressions.n || term->match_fields.n != 1)
        return MST_SYM_NONE;
    const struct mst_requirement *field = term->match_fields.v;
    if (field->op != MST_OP_IN || field->values.n != 1 ||
        !mst_str_is(mst_dra_text(d, field->key), "metadata.name"))
        return MST_SYM_NONE;
    return field->values.v[0];
}

struct mst_grant *mst_grant_new(struct mst_devices *d, const struct mst_allocation *allocation)
{
    struct mst_grant *grant =
        mst_calloc(1, sizeof(*grant) + allocation->results.n * sizeof(struct mst_account *));
    grant->allocation = mst_allocation_clone(allocation);
    grant->node = only_node(d, &allocation->node_selector);
    for (uint32_t i = 0; i < allocation->results.n; i++)
        grant->accounts[i] = mst_account_ref(d, allocation->results.v[i].id);
    return grant;
}

void mst_grant_set(struct mst_devices *d, struct mst_grant **slot, struct mst_grant *grant)
{
    struct mst_grant *old = *slot;
    *slot = grant;
    if (grant)
        grant->refs++;
    if (!old || --old->refs)
        return;
    for (uint32_t i = 0; i < old->allocation->results.n; i++)
        mst_account_unref(d, old->accounts[i]);
    mst_free(old->allocation);
    mst_free(old);
}

bool mst_grant_reaches(const struct mst_devices *d, const struct mst_grant *grant, uint32_t row)
{
    for (uint32_t i = 0; i < grant->allocation->results.n; i++)
        if (mst_node_cannot_skip(d, grant->allocation->results.v[i].skipped_operations, row))
            return false;
    if (grant->node != MST_SYM_NONE)
        return grant->node == d->cluster->nodes.name[row];
    const struct mst_node_selector *selector = &grant->allocation->node_selector;
    return !selector->set || mst_node_selected(d, selector, row);
}

static void remove_charge(struct mst_account *account, const struct mst_device_result *result)
{
    uint32_t at = account->charges.n;
    while (at && account->charges.v[at - 1].result != result)
        at--;
    mst_assert(at > 0);
    account->charges.v[at - 1] = account->charges.v[--account->charges.n];
}

void mst_grant_charge(struct mst_devices *d, const struct mst_grant *grant, struct mst_claim *claim,
                      bool add)
{
    const struct mst_pool *touched = NULL;
    for (uint32_t i = 0; grant && i < grant->allocation->results.n; i++) {
        const struct mst_device_result *result = &grant->allocation->results.v[i];
        struct mst_account *account = grant->accounts[i];
        const uint32_t exclusive = !result->share_id.p || !d->options.consumable;
        if (result->admin_access)
            continue;
        if (add) {
            mst_vec_push(&account->charges, (struct mst_charge){ claim, result });
            account->exclusive += exclusive;
            account->consuming += result->consumed.n > 0;
        } else {
            remove_charge(account, result);
            account->exclusive -= exclusive;
            account->consuming -= result->consumed.n > 0;
        }
        if (account->pool != touched)
            mst_pool_touch(d, account->pool);
        touched = account->pool;
    }
}

bool mst_consumer_is_group(const struct mst_claim_consumer *consumer)
{
    return mst_str_is(consumer->api_group, "scheduling.k8s.io") &&
           mst_str_is(consumer->resource, "podgroups");
}

bool mst_claim_is_retained(const struct mst_devices *d, const struct mst_claim *claim)
{
    for (uint32_t i = 0; i < mst_claim_consumer_count(claim); i++) {
        const struct mst_claim_consumer *consumer = &claim->status->consumers.v[i];
        if (mst_consumer_is_group(consumer))
            continue;
        if (consumer->api_group.n || !mst_str_is(consumer->resource, "pods"))
            return true;
        for (uint32_t k = 0; k < claim->users.n; k++) {
            const uint32_t pod = claim->users.v[k];
            if (!d->pods.v[pod]->away && mst_str_eq(d->cluster->pods.v[pod].uid, consumer->uid))
                return true;
        }
    }
    return false;
}

static void set_idle(struct mst_devices *d, struct mst_claim *claim, bool idle)
{
    if (idle && !claim->idle_at) {
        mst_vec_push(&d->idle, claim);
        claim->idle_at = d->idle.n;
    } else if (!idle && claim->idle_at) {
        struct mst_claim *last = d->idle.v[--d->idle.n];
        d->idle.v[claim->idle_at - 1] = last;
        last->idle_at = claim->idle_at;
        claim->idle_at = 0;
    }
}

void mst_claim_refresh(struct mst_devices *d, struct mst_claim *claim)
{
    mst_assert(claim->away >= 0 && claim->away <= claim->present);
    if (claim->observed || (!claim->held && mst_claim_settled(claim))) {
        mst_grant_set(d, &claim->assumed, NULL);
        claim->allocation_sent = false;
    }
    const bool vacated =
        claim->away && claim->away == claim->present && !mst_claim_is_retained(d, claim);
    const bool released = d->anticipates && claim->observed && !claim->present &&
                          (mst_claim_is_leaving(d, claim) || mst_claim_is_orphan(d, claim));
    struct mst_grant *due = vacated || released ? NULL : mst_claim_grant(claim);
    const bool full = (int64_t)mst_claim_consumer_count(claim) + claim->unlisted - claim->away >=
                      MST_CLAIM_CONSUMERS_MAX;
    if (due != claim->charged || full != claim->full)
        claim->version++;
    claim->full = full;
    if (due != claim->charged) {
        mst_grant_charge(d, claim->charged, claim, false);
        mst_grant_charge(d, due, claim, true);
        mst_grant_set(d, &claim->charged, due);
    }
    set_idle(d, claim, claim->observed && !claim->present);
}

void mst_pod_claims_count(struct mst_devices *d, const struct mst_pod_claims *pod, int sign)
{
    const bool holds = pod->hold && !pod->hold->blocked, present = holds || pod->bound;
    for (uint32_t i = 0; i < pod->uses.n; i++) {
        const struct mst_use *use = &pod->uses.v[i];
        if (!use->claim)
            continue;
        use->claim->present += sign * present;
        use->claim->away += sign * (present && pod->away);
        use->claim->held += sign * holds;
        use->claim->unlisted += sign * (present && !use->listed && !use->for_group);
        use->claim->provisional &= !pod->bound;
        if (sign > 0)
            mst_claim_refresh(d, use->claim);
    }
}
