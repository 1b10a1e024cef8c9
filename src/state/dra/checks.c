/*
 * checks.c - whether one device can serve one request, and the messages of the errors.
 *
 * A selector that reads a missing attribute is an error, not a mismatch. So is a request for all
 * devices of an incomplete or invalid pool. Devices that are in use, or that come after the first
 * solution, cause no error.
 *
 * As in v1.38, a device is not allocated exclusively while a share of it is in use, which can
 * happen after allowMultipleAllocations is turned off. --profile upstream lacks that check.
 *
 * Invariants: the order is kube-scheduler's, because it decides which CEL errors surface.
 */
#include "dra/allocator_internal.h"

mst_check mst_allocator_fail(struct mst_allocator *a, mst_fault_kind kind,
                             const struct mst_device_pick *at, uint32_t index)
{
    a->fault = (struct mst_fault){ kind, *at, index };
    return MST_CHECK_ERROR;
}

/* Takes a part of a check from the attempt's budget. False: the fault is set. */
static bool pay(struct mst_allocator *a, const struct mst_device_pick *pick, int64_t steps)
{
    enum { ORDINARY_STEPS = 24 };
    if (a->prepaid > 0)
        steps -= ORDINARY_STEPS;
    if (steps <= 0 || mst_budget_take(a->devices, steps))
        return true;
    (void)mst_allocator_fail(a, MST_FAULT_CUT_OFF, pick, 0);
    return false;
}

/* Of the checks that follow the selectors. */
static int64_t fit_steps(const struct mst_allocator *a, const struct mst_device_pick *pick)
{
    const struct mst_device *device = pick->offer->device;
    const struct mst_exact_request *spec = pick->option->spec;
    const int64_t picks = a->pick_count, charges = pick->offer->account->charges.n;
    const int64_t taints = (int64_t)device->taints.n + mst_map_count(&a->devices->rules);
    int64_t steps = 1 + picks / 4 + taints * (1 + spec->tolerations.n) / 4 +
                    pick->wanted->plan->constraint_steps * (2 + picks) / 2;
    for (uint32_t i = 0; i < device->consumes.n; i++)
        steps += device->consumes.v[i].counters.n / 2;
    if (spec->capacity.n || mst_offer_shared(a->devices, pick->offer))
        steps += device->capacities.n * (charges + (1 + picks / 4) * (1 + spec->capacity.n));
    return steps;
}

mst_check mst_check_selection(struct mst_allocator *a, const struct mst_device_pick *pick)
{
    const struct mst_devices *d = a->devices;
    a->prepaid--;
    if (!pay(a, pick, mst_option_steps(pick->option)))
        return MST_CHECK_ERROR;
    const bool reaches = mst_offer_reaches(d, pick->offer, a->row);
    if (!reaches && d->options.fix_device_allocator)
        return MST_CHECK_NODE;
    if (pick->offer->device->binding_conditions.n && !d->options.binding_conditions)
        return MST_CHECK_GATE;
    mst_match match =
        mst_selectors_match(d, pick->option->klass->selectors, pick->offer, &a->failed_index);
    const bool in_class = match == MST_MATCH_YES;
    if (in_class)
        match = mst_selectors_match(d, pick->option->selectors, pick->offer, &a->failed_index);
    if (match == MST_MATCH_UNKNOWN)
        return mst_allocator_fail(a, MST_FAULT_CUT_OFF, pick, 0);
    if (match == MST_MATCH_ERROR)
        return mst_allocator_fail(a, in_class ? MST_FAULT_SELECTOR : MST_FAULT_CLASS_SELECTOR, pick,
                                  a->failed_index);
    if (!reaches)
        return MST_CHECK_NODE;
    if (match == MST_MATCH_YES)
        return MST_CHECK_PASSED;
    return in_class ? MST_CHECK_SELECTOR : MST_CHECK_CLASS;
}

static bool is_in_use(const struct mst_allocator *a, const struct mst_device_pick *pick)
{
    const struct mst_account *account = pick->offer->account;
    const bool admin = pick->option->spec->admin_access;
    const bool shared = mst_offer_shared(a->devices, pick->offer);
    if (!admin && (account->exclusive || (!shared && account->charges.n)))
        return true;
    for (uint32_t i = 0; !shared && i < a->pick_count; i++) {
        const struct mst_device_pick *other = &a->picks[i];
        if (other->offer == pick->offer &&
            (other->wanted == pick->wanted || (!admin && !other->option->spec->admin_access)))
            return true;
    }
    return false;
}

/* A shared device consumes its counters once. */
static bool needs_counters(const struct mst_allocator *a, const struct mst_device_pick *pick)
{
    const struct mst_account *account = pick->offer->account;
    if (!pick->offer->device->consumes.n || mst_pick_is_free(pick))
        return false;
    if (!mst_offer_shared(a->devices, pick->offer))
        return true;
    for (uint32_t i = 0; i < a->pick_count; i++)
        if (a->picks[i].offer == pick->offer && a->picks[i].counted)
            return false;
    return account->charges.n == account->exclusive;
}

static bool is_any_or(mst_sym pattern, mst_sym value)
{
    return pattern == MST_SYM_NONE || pattern == value;
}

static bool blocks(const struct mst_devices *d, const struct mst_taint *taint,
                   const struct mst_exact_request *request)
{
    const struct mst_str effect = mst_dra_text(d, taint->effect);
    for (uint32_t i = 0; request && i < request->tolerations.n; i++) {
        const struct mst_toleration *t = &request->tolerations.v[i];
        if (is_any_or(t->effect, taint->effect) && is_any_or(t->key, taint->key) &&
            (t->value == taint->value || mst_str_is(mst_dra_text(d, t->op), "Exists")))
            return false;
    }
    return mst_str_is(effect, "NoSchedule") || mst_str_is(effect, "NoExecute");
}

const struct mst_taint *mst_blocking_taint(const struct mst_devices *d,
                                           const struct mst_offer *offer,
                                           const struct mst_exact_request *request)
{
    const struct mst_device_taint_rule *rule;
    if (!d->options.taints)
        return NULL;
    for (uint32_t i = 0; i < offer->device->taints.n; i++)
        if (blocks(d, &offer->device->taints.v[i], request))
            return &offer->device->taints.v[i];
    for (uint32_t at = 0; (rule = mst_dra_next(&d->rules, &at));)
        if (mst_rule_selects(rule, offer->account->id) && blocks(d, &rule->taint, request))
            return &rule->taint;
    return NULL;
}

mst_check mst_check_device(struct mst_allocator *a, struct mst_device_pick *pick)
{
    if (!pay(a, pick, 1 + a->pick_count / 16))
        return MST_CHECK_ERROR;
    if (is_in_use(a, pick)) {
        a->prepaid--;
        return MST_CHECK_IN_USE;
    }
    mst_check check = mst_check_selection(a, pick);
    if (check != MST_CHECK_PASSED)
        return check;
    if (mst_pick_bar(a, pick))
        return MST_CHECK_BARRED;
    if (!pay(a, pick, fit_steps(a, pick)))
        return MST_CHECK_ERROR;
    /* For `All` a violated constraint is an error, which comes before a lack of capacity. */
    const mst_check capacity = mst_check_capacity(a, pick, false);
    if (capacity != MST_CHECK_PASSED && !pick->option->all)
        return capacity;
    if (pick->offer->device->consumes.n && !a->devices->options.partitionable)
        return MST_CHECK_GATE;
    pick->counted = needs_counters(a, pick);
    if (pick->counted && !mst_counters_cover(pick->pool, pick->offer->device))
        return MST_CHECK_COUNTERS;
    if (mst_blocking_taint(a->devices, pick->offer, pick->option->spec))
        return MST_CHECK_TAINT;
    check = mst_check_constraints(a, pick);
    return check != MST_CHECK_PASSED ? check : capacity;
}

/* ---- messages ---- */

static struct mst_str selector_fault(const struct mst_allocator *a, struct mst_str claim,
                                     struct mst_arena *arena)
{
    const struct mst_fault *f = &a->fault;
    const struct mst_class_row *klass = f->at.option->klass;
    const bool of_class = f->kind == MST_FAULT_CLASS_SELECTOR;
    const struct mst_str owner = of_class ? mst_dra_text(a->devices, klass->name) : claim;
    const mst_selectors selectors = of_class ? klass->selectors : f->at.option->selectors;
    return mst_arena_printf(
        arena, "%s %.*s: selector #%u%s", of_class ? "class" : "claim", MST_ARG(owner), f->index,
        mst_selector_error(a->devices, selectors.v[f->index], f->at.offer, arena).p);
}

static void put_capacity_fault(const struct mst_allocator *a, const char *device,
                               struct mst_buf *out)
{
    const struct mst_capacity *capacity = &a->fault.at.offer->device->capacities.v[a->fault.index];
    struct mst_quantity unused;
    mst_buf_printf(out, "checking capacity for device %s: capacity \"%s\": ", device,
                   mst_dra_text(a->devices, capacity->name).p);
    mst_buf_str(out,
                mst_str_of(mst_capacity_consumed(a->devices, &a->fault.at, capacity, &unused)));
}

struct mst_str mst_fault_text(const struct mst_allocator *a, struct mst_str claim,
                              struct mst_arena *arena)
{
    const struct mst_devices *d = a->devices;
    const struct mst_fault *f = &a->fault;
    const struct mst_option *option = f->at.option;
    const char *device = f->at.offer ? mst_device_text(d, f->at.offer->account->id, arena).p : "";
    const struct mst_str request = option->spec->name.n && f->kind != MST_FAULT_TOO_MANY
                                       ? option->spec->name
                                       : option->request;
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_printf(&text, "claim %.*s, request %.*s: ", MST_ARG(claim), MST_ARG(request));
    switch (f->kind) {
    case MST_FAULT_NONE:
    case MST_FAULT_CUT_OFF: mst_assert(!"a fault"); break;
    case MST_FAULT_CLASS_SELECTOR:
    case MST_FAULT_SELECTOR: return selector_fault(a, claim, arena);
    case MST_FAULT_CAPACITY: put_capacity_fault(a, device, &text); break;
    case MST_FAULT_CAPACITY_GATE:
        mst_buf_text(&text,
                     "has capacity requests, but the DRAConsumableCapacity feature is disabled");
        break;
    case MST_FAULT_DERIVED:
        mst_buf_text(&text,
                     "cannot handle request with derived attributes, the feature is disabled");
        break;
    case MST_FAULT_CLASS_REQUEST:
        mst_buf_printf(
            &text,
            "extendedResourceRequest of device class %s is not supported; use a ResourceClaim",
            mst_dra_text(d, option->klass->name).p);
        break;
    case MST_FAULT_MODE:
        mst_buf_printf(&text, "unsupported count mode %.*s", MST_ARG(option->spec->mode));
        break;
    case MST_FAULT_POOL:
        mst_buf_printf(&text, "asks for all devices, but resource pool %s is currently %s",
                       mst_device_text(d, f->at.pool->pool->id, arena).p,
                       f->at.pool->state == MST_POOL_INVALID ? "invalid" : "being updated");
        break;
    case MST_FAULT_TOO_MANY:
        mst_buf_printf(&text,
                       "adding %lld devices exceeds the claim limit of %d, with %u already "
                       "accounted for",
                       (long long)option->count, MST_CLAIM_DEVICES_MAX, f->index);
        break;
    case MST_FAULT_CONSTRAINT:
        mst_buf_printf(&text,
                       "cannot add device %s because a claim constraint would not be satisfied",
                       device);
        break;
    case MST_FAULT_BUDGET:
        mst_buf_text(&text, "the search for devices exceeded its budget; narrow the selectors or "
                            "raise filterTimeout");
        break;
    }
    return mst_arena_str(arena, mst_buf_span(&text));
}
