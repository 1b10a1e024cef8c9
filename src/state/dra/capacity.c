/*
 * capacity.c - consumable capacity: rounding a request by the device's policy, and whether it fits.
 *
 * As in v1.38, a name without a domain has that of the driver, so requesting it both with and
 * without the domain is an error, and a negative request is refused before it is rounded.
 * --profile upstream has neither correction.
 */
#include "dra/allocator_internal.h"
#include "dra/cards.h"

#define MILLI ((mst_nano)1000000)
#define UNIT ((mst_nano)1000000000)

static struct mst_str without_driver(const struct mst_devices *d, mst_sym name, mst_sym driver)
{
    const struct mst_str text = mst_dra_text(d, name), prefix = mst_dra_text(d, driver);
    if (!mst_str_has_prefix(text, prefix.p) || text.p[prefix.n] != '/')
        return text;
    return (struct mst_str){ text.p + prefix.n + 1, text.n - prefix.n - 1 };
}

static bool same_name(const struct mst_devices *d, const struct mst_offer *offer, mst_sym a,
                      mst_sym b)
{
    const mst_sym driver = offer->account->id.driver;
    return a == b || mst_str_eq(without_driver(d, a, driver), without_driver(d, b, driver));
}

static bool is_milli(mst_nano x)
{
    return x % MILLI == 0 && x / MILLI <= INT64_MAX;
}

/* The unit in which a range is computed. */
static mst_nano unit_of(const struct mst_devices *d, const struct mst_capacity_policy *policy)
{
    const bool exact = is_milli(policy->min.value.nano) && is_milli(policy->max.value.nano) &&
                       is_milli(policy->step.value.nano);
    return d->options.fractional && exact ? MILLI : UNIT;
}

static mst_nano divide_up(mst_nano x, mst_nano by)
{
    return x / by + (x % by > 0);
}

/* False if the result cannot be represented. */
static bool round_to_range(const struct mst_devices *d, const struct mst_capacity_policy *policy,
                           struct mst_quantity *amount)
{
    if (amount->nano < policy->min.value.nano) {
        *amount = policy->min.value;
        return true;
    }
    if (policy->step.value.nano <= 0)
        return true;
    const mst_nano unit = unit_of(d, policy), min = divide_up(policy->min.value.nano, unit);
    const mst_nano step = divide_up(policy->step.value.nano, unit);
    const mst_nano rounded = min + divide_up(divide_up(amount->nano, unit) - min, step) * step;
    if (rounded > INT64_MAX || (unit == MILLI && !is_milli(amount->nano)))
        return false;
    *amount = (struct mst_quantity){ .nano = rounded * unit, .format = policy->step.value.format };
    return true;
}

const char *mst_capacity_consumed(const struct mst_devices *d, const struct mst_device_pick *pick,
                                  const struct mst_capacity *capacity, struct mst_quantity *out)
{
    static const char negative[] = "capacity value is negative";
    const struct mst_capacity_policy *policy = mst_pick_is_free(pick) ? NULL : capacity->policy;
    const mst_resources requests = pick->option->spec->capacity;
    uint32_t found = 0;
    *out = policy && policy->fallback.set ? policy->fallback.value : capacity->value.value;
    for (uint32_t i = 0; i < requests.n; i++) {
        if (!same_name(d, pick->offer, requests.v[i].name, capacity->name))
            continue;
        *out = requests.v[i].quantity;
        found++;
    }
    if (found > 1)
        return "requested both with and without the driver's domain";
    if (out->nano < 0)
        return negative;
    if (found && policy && policy->min.set && !round_to_range(d, policy, out))
        return "capacity request cannot be represented in the device's range arithmetic";
    for (uint32_t i = 0; found && policy && i < policy->valid_values.n; i++) {
        if (out->nano <= policy->valid_values.v[i].value.nano) {
            *out = policy->valid_values.v[i].value;
            break;
        }
    }
    return out->nano < 0 ? negative : NULL;
}

/* Rounding has put the amount on a step already. */
static bool policy_allows(const struct mst_capacity_policy *policy, mst_nano amount)
{
    if (!policy || (policy->fallback.set && policy->fallback.value.nano == amount))
        return true;
    for (uint32_t i = 0; i < policy->valid_values.n; i++)
        if (policy->valid_values.v[i].value.nano == amount)
            return true;
    return !policy->valid_values.n && (!policy->max.set || amount <= policy->max.value.nano);
}

mst_nano mst_capacity_charged(const struct mst_devices *d, const struct mst_offer *offer,
                              const struct mst_charge *charge, const struct mst_capacity *capacity)
{
    const mst_resources consumed = charge->result->consumed;
    struct mst_quantity sum = { 0 };
    for (uint32_t k = 0; k < consumed.n; k++)
        if (same_name(d, offer, consumed.v[k].name, capacity->name))
            mst_quantity_add(&sum, &consumed.v[k].quantity);
    return sum.nano;
}

/* Adds what allocations and the picks so far consume of the capacity. */
static void add_consumed(const struct mst_allocator *a, const struct mst_offer *offer,
                         const struct mst_capacity *capacity, struct mst_quantity *sum)
{
    for (uint32_t i = 0; i < offer->account->charges.n; i++) {
        const struct mst_quantity charged = {
            .nano = mst_capacity_charged(a->devices, offer, &offer->account->charges.v[i], capacity)
        };
        mst_quantity_add(sum, &charged);
    }
    for (uint32_t i = 0; offer->device->allow_multiple && i < a->pick_count; i++) {
        struct mst_quantity amount;
        if (a->picks[i].offer == offer && !mst_pick_is_free(&a->picks[i]) &&
            !mst_capacity_consumed(a->devices, &a->picks[i], capacity, &amount))
            mst_quantity_add(sum, &amount);
    }
}

static int32_t fraction(mst_nano amount, const struct mst_capacity *capacity)
{
    const mst_nano total = MST_MIN(capacity->value.value.nano, (mst_nano)1 << 100);
    return amount >= total ? MST_CARD : amount <= 0 ? 0 : (int32_t)(amount * MST_CARD / total);
}

int32_t mst_capacity_left(const struct mst_allocator *a, const struct mst_offer *offer)
{
    int32_t left = MST_CARD;
    for (uint32_t i = 0; i < offer->device->capacities.n; i++) {
        const struct mst_capacity *capacity = &offer->device->capacities.v[i];
        struct mst_quantity used = { 0 };
        add_consumed(a, offer, capacity, &used);
        if (used.nano > 0)
            left = MST_MIN(left, used.nano >= capacity->value.value.nano
                                     ? 0
                                     : fraction(capacity->value.value.nano - used.nano, capacity));
    }
    return left;
}

int32_t mst_capacity_taken(const struct mst_devices *d, const struct mst_device_pick *pick)
{
    int32_t taken = 0;
    for (uint32_t i = 0; i < pick->offer->device->capacities.n; i++) {
        const struct mst_capacity *capacity = &pick->offer->device->capacities.v[i];
        struct mst_quantity amount;
        if (!mst_capacity_consumed(d, pick, capacity, &amount) && amount.nano > 0)
            taken = MST_MAX(taken, fraction(amount.nano, capacity));
    }
    return taken;
}

static bool has_capacity(const struct mst_devices *d, const struct mst_offer *offer, mst_sym name)
{
    for (uint32_t i = 0; i < offer->device->capacities.n; i++)
        if (same_name(d, offer, offer->device->capacities.v[i].name, name))
            return true;
    return false;
}

mst_check mst_check_capacity(struct mst_allocator *a, const struct mst_device_pick *pick,
                             bool unused)
{
    const struct mst_device *device = pick->offer->device;
    const mst_resources requests = pick->option->spec->capacity;
    const bool consumes = !mst_pick_is_free(pick);
    bool fits = true;
    if (!a->devices->options.consumable ||
        (!requests.n && !mst_offer_shared(a->devices, pick->offer) &&
         !pick->offer->account->charges.n))
        return MST_CHECK_PASSED;
    for (uint32_t i = 0; i < requests.n; i++)
        if (!has_capacity(a->devices, pick->offer, requests.v[i].name))
            return MST_CHECK_CAPACITY;
    for (uint32_t i = 0; i < device->capacities.n; i++) {
        const struct mst_capacity *capacity = &device->capacities.v[i];
        struct mst_quantity amount;
        if (mst_capacity_consumed(a->devices, pick, capacity, &amount))
            return mst_allocator_fail(a, MST_FAULT_CAPACITY, pick, i);
        fits &= !consumes || policy_allows(capacity->policy, amount.nano);
        if (consumes && !unused)
            add_consumed(a, pick->offer, capacity, &amount);
        fits &= amount.nano <= capacity->value.value.nano;
    }
    return fits ? MST_CHECK_PASSED : MST_CHECK_CAPACITY;
}
