/*
 * allocator.c - the depth-first search for the devices of a pod's claims on one node.
 *
 * Unlike in kube-scheduler, a device of another node causes no selector error (not with --profile
 * upstream). As there, an allocated device that has vanished from its slice consumes no counters.
 *
 * Invariants: the first solution is kube-scheduler's. Pruning skips only branches that hold neither
 *             a solution nor an error. The recursion is bounded by MST_PICKS_MAX.
 */
#include "dra/allocator_internal.h"

enum { QUICK_STEPS = 512 }; /* before the search is worth a proof of infeasibility */

typedef enum { SEARCH_FOUND, SEARCH_NONE, SEARCH_STOPPED } search_result;

/* Where the search stands. */
struct level {
    uint32_t wanted, request;
    uint32_t first_pick; /* of this claim */
    const struct mst_option *option;
    int64_t left; /* devices that the option still needs */
    struct mst_cursor from;
};

static search_result search_request(struct mst_allocator *a, struct level at);

/* ---- preparation ---- */

/* Whether `All` includes the device, in use or not. */
static mst_check check_included(struct mst_allocator *a, const struct mst_device_pick *pick)
{
    const mst_check check = mst_check_selection(a, pick);
    return check == MST_CHECK_PASSED ? mst_check_capacity(a, pick, true) : check;
}

static mst_check count_all(struct mst_allocator *a, struct mst_device_pick pick, int64_t *out)
{
    uint32_t usable = 0;
    while (usable < a->node->pools.n && a->node->pools.v[usable].state == MST_POOL_USABLE)
        usable++;
    *out = 0;
    for (struct mst_cursor at = { 0 }; mst_pick_next(a, &at, &pick) && at.pool < usable;) {
        const mst_check check = check_included(a, &pick);
        if (check == MST_CHECK_ERROR)
            return check;
        *out += check == MST_CHECK_PASSED;
    }
    if (usable == a->node->pools.n)
        return MST_CHECK_PASSED;
    pick.pool = &a->node->pools.v[usable];
    return mst_allocator_fail(a, MST_FAULT_POOL, &pick, 0);
}

static mst_check prepare_option(struct mst_allocator *a, const struct mst_wanted *wanted,
                                struct mst_option *option)
{
    const struct mst_device_pick pick = { .wanted = wanted, .option = option };
    mst_assert(option->klass);
    if (option->spec->capacity_set && !a->devices->options.consumable)
        return mst_allocator_fail(a, MST_FAULT_CAPACITY_GATE, &pick, 0);
    if (option->spec->derived_attributes)
        return mst_allocator_fail(a, MST_FAULT_DERIVED, &pick, 0);
    if (option->spec->shaped_by_class)
        return mst_allocator_fail(a, MST_FAULT_CLASS_REQUEST, &pick, 0);
    if (option->all)
        return count_all(a, pick, &option->count);
    if (option->spec->mode.n && !mst_str_is(option->spec->mode, "ExactCount"))
        return mst_allocator_fail(a, MST_FAULT_MODE, &pick, 0);
    return MST_CHECK_PASSED;
}

static const struct mst_option *smallest(mst_options options)
{
    const struct mst_option *best = options.v;
    for (uint32_t i = 1; i < options.n; i++)
        if (options.v[i].count < best->count)
            best = &options.v[i];
    return best;
}

static mst_check prepare_claim(struct mst_allocator *a, const struct mst_wanted *wanted)
{
    uint32_t devices = 0;
    for (uint32_t i = 0; i < wanted->plan->requests.n; i++) {
        const mst_options options = wanted->plan->requests.v[i];
        for (uint32_t k = 0; k < options.n; k++)
            if (prepare_option(a, wanted, &options.v[k]) == MST_CHECK_ERROR)
                return MST_CHECK_ERROR;
        const struct mst_device_pick pick = { .wanted = wanted, .option = smallest(options) };
        if (pick.option->count > MST_CLAIM_DEVICES_MAX - devices)
            return mst_allocator_fail(a, MST_FAULT_TOO_MANY, &pick, devices);
        devices += (uint32_t)pick.option->count;
    }
    return MST_CHECK_PASSED;
}

/* ---- bounds ---- */

/* Whether `count` devices from `from` on pass the checks, or one of them raises an error. */
static bool may_suffice(struct mst_allocator *a, struct mst_device_pick pick,
                        struct mst_cursor from, int64_t count)
{
    while (count > 0 && mst_pick_next(a, &from, &pick)) {
        const mst_check check = mst_check_device(a, &pick);
        a->steps--;
        if (check == MST_CHECK_ERROR)
            return true;
        count -= check == MST_CHECK_PASSED;
    }
    return count <= 0;
}

/* How many devices the requests could take of this one; negative if a check can raise an error. */
static int64_t supply_of(struct mst_allocator *a, struct mst_device_pick pick,
                         const struct mst_class_row *klass)
{
    int64_t exclusive = 0, shares = 0;
    for (pick.wanted = a->wanted; pick.wanted < a->wanted + a->wanted_count; pick.wanted++) {
        const struct mst_plan *plan = pick.wanted->plan;
        for (uint32_t i = 0; i < plan->requests.n; i++) {
            for (uint32_t k = 0; k < plan->requests.v[i].n; k++) {
                pick.option = &plan->requests.v[i].v[k];
                if (klass && pick.option->klass != klass)
                    continue;
                const mst_check check = mst_check_device(a, &pick);
                if (check == MST_CHECK_ERROR || (pick.option->all && plan->constraints.n))
                    return -1;
                if (pick.option->spec->admin_access || mst_offer_shared(a->devices, pick.offer))
                    shares += check == MST_CHECK_PASSED;
                else
                    exclusive |= check == MST_CHECK_PASSED;
            }
        }
    }
    return exclusive + shares;
}

/* Otherwise a hopeless claim is searched again for each allocation of the claims before it. */
static bool some_claim_fails_alone(const struct mst_allocator *a)
{
    for (uint32_t i = 1; i < a->wanted_count; i++) {
        struct mst_allocator alone = *a;
        alone.wanted += i;
        alone.wanted_count = 1;
        alone.steps /= a->wanted_count;
        if (search_request(&alone, (struct level){ 0 }) == SEARCH_NONE)
            return true;
    }
    return false;
}

/* Supply less the smallest demand, for one DeviceClass or all. INT64_MAX: an error may arise. */
static int64_t spare_devices(struct mst_allocator *a, const struct mst_class_row *klass)
{
    struct mst_device_pick pick = { 0 };
    int64_t spare = 0;
    for (struct mst_cursor at = { 0 }; mst_pick_next(a, &at, &pick);) {
        const int64_t supply = supply_of(a, pick, klass);
        if (supply < 0)
            return INT64_MAX;
        spare += supply;
    }
    for (uint32_t w = 0; w < a->wanted_count; w++) {
        for (uint32_t i = 0; i < a->wanted[w].plan->requests.n; i++) {
            const mst_options options = a->wanted[w].plan->requests.v[i];
            bool confined = true;
            for (uint32_t k = 0; klass && k < options.n; k++)
                confined &= options.v[k].klass == klass;
            spare -= confined ? smallest(options)->count : 0;
        }
    }
    return spare;
}

/* A request or claim cannot be met by itself, or together they need more devices than exist. */
static bool is_infeasible(struct mst_allocator *a)
{
    MST_AUTO(mst_map) classes = { 0 };
    struct mst_device_pick pick = { 0 };
    const int64_t spare = spare_devices(a, NULL);
    if (spare < 0 || spare == INT64_MAX)
        return spare < 0;
    for (pick.wanted = a->wanted; pick.wanted < a->wanted + a->wanted_count; pick.wanted++) {
        for (uint32_t i = 0; i < pick.wanted->plan->requests.n; i++) {
            const mst_options options = pick.wanted->plan->requests.v[i];
            const struct mst_class_row *klass = options.v->klass;
            bool possible = false;
            for (pick.option = options.v; pick.option < options.v + options.n; pick.option++)
                possible |= pick.option->count &&
                            may_suffice(a, pick, (struct mst_cursor){ 0 }, pick.option->count);
            if (!possible ||
                (mst_map_set(&classes, MST_KEY(klass->name), 0) && spare_devices(a, klass) < 0))
                return true;
        }
    }
    return some_claim_fails_alone(a);
}

/* ---- the search ---- */

static search_result stop(struct mst_allocator *a, mst_fault_kind kind,
                          const struct mst_device_pick *pick)
{
    (void)mst_allocator_fail(a, kind, pick, 0);
    return SEARCH_STOPPED;
}

static search_result search_devices(struct mst_allocator *a, struct level at);

/* Takes the device and searches on. The balances are restored in any case, the picks on failure. */
static search_result take(struct mst_allocator *a, struct level at,
                          const struct mst_device_pick *pick)
{
    if (a->visitor && !a->visitor->tries(a, pick))
        return SEARCH_NONE;
    a->picks[a->pick_count++] = *pick;
    if (pick->counted)
        (void)mst_counters_add(pick->pool, pick->offer->device, -1);
    at.request += --at.left == 0;
    const search_result result = at.left ? search_devices(a, at) : search_request(a, at);
    if (pick->counted)
        (void)mst_counters_add(pick->pool, pick->offer->device, +1);
    a->pick_count -= result != SEARCH_FOUND;
    return result;
}

static search_result search_devices(struct mst_allocator *a, struct level at)
{
    struct mst_device_pick pick = { .wanted = &a->wanted[at.wanted], .option = at.option };
    while (mst_pick_next(a, &at.from, &pick)) {
        if (--a->steps < 0 || a->pick_count == MST_PICKS_MAX)
            return stop(a, MST_FAULT_BUDGET, &pick);
        if (at.option->all && check_included(a, &pick) != MST_CHECK_PASSED)
            continue;
        const mst_check check = mst_check_device(a, &pick);
        if (check == MST_CHECK_ERROR)
            return SEARCH_STOPPED;
        if (at.option->all && check == MST_CHECK_CONSTRAINT)
            return stop(a, MST_FAULT_CONSTRAINT, &pick);
        if (at.option->all)
            return check == MST_CHECK_PASSED ? take(a, at, &pick) : SEARCH_NONE;
        if (check != MST_CHECK_PASSED)
            continue;
        const search_result result = take(a, at, &pick);
        if (result != SEARCH_NONE || (at.left > 1 && !may_suffice(a, pick, at.from, at.left)))
            return result;
    }
    return SEARCH_NONE;
}

/* Whether the claim can stay within its limit of devices with this option. */
static bool within_limit(const struct mst_allocator *a, const struct level *at)
{
    const struct mst_plan *plan = a->wanted[at->wanted].plan;
    int64_t room = MST_CLAIM_DEVICES_MAX - (int64_t)(a->pick_count - at->first_pick);
    for (uint32_t i = at->request + 1; plan->scores && i < plan->requests.n; i++)
        room -= smallest(plan->requests.v[i])->count;
    return at->option->count <= room;
}

static search_result search_request(struct mst_allocator *a, struct level at)
{
    while (at.wanted < a->wanted_count && at.request == a->wanted[at.wanted].plan->requests.n)
        at = (struct level){ .wanted = at.wanted + 1, .first_pick = a->pick_count };
    if (at.wanted == a->wanted_count)
        return a->visitor && a->visitor->accepts && !a->visitor->accepts(a) ? SEARCH_NONE
                                                                            : SEARCH_FOUND;
    const mst_options options = a->wanted[at.wanted].plan->requests.v[at.request];
    search_result result = SEARCH_NONE;
    at.from = (struct mst_cursor){ 0 };
    for (uint32_t i = 0; i < options.n && result == SEARCH_NONE; i++) {
        at.option = &options.v[i];
        at.left = at.option->count;
        if (at.left && within_limit(a, &at))
            result = search_devices(a, at);
    }
    return result;
}

/*
 * False if the rest of the search was run before, and failed. Which request took an exclusive
 * device does not matter to it, except to the constraints and admin access of the current claim.
 */
static bool is_new_state(struct mst_allocator *a, const struct mst_device_pick *pick)
{
    const struct mst_plan *plan = pick->wanted->plan;
    uint64_t state = 0;
    for (uint32_t i = 0; i <= a->pick_count; i++) {
        const struct mst_device_pick *p = i < a->pick_count ? &a->picks[i] : pick;
        const struct mst_exact_request *spec = p->option->spec;
        const bool current = p->wanted == pick->wanted;
        uint64_t role = (uint64_t)p->counted << 2 | (uint64_t)spec->admin_access << 1 | current;
        if ((current && (plan->constraints.n || p->option == pick->option)) ||
            (spec->capacity.n && mst_offer_shared(a->devices, p->offer)))
            role = mst_hash_mix(mst_hash(p->option->name.p, p->option->name.n) + role,
                                (uint64_t)(p->wanted - a->wanted));
        state += mst_hash_mix(mst_offer_hash(p->offer), role);
    }
    return mst_map_set(a->visitor->ctx, MST_KEY(state), 0);
}

static search_result search_with(struct mst_allocator *a,
                                 const struct mst_allocation_visitor *visitor)
{
    a->visitor = visitor;
    const search_result result = search_request(a, (struct level){ 0 });
    a->visitor = NULL;
    return result;
}

static search_result search_thoroughly(struct mst_allocator *a)
{
    MST_AUTO(mst_map) visited = { 0 };
    const struct mst_allocation_visitor visitor = { .tries = is_new_state, .ctx = &visited };
    return is_infeasible(a) ? SEARCH_NONE : search_with(a, &visitor);
}

mst_device_outcome mst_allocate(struct mst_allocator *a)
{
    for (uint32_t i = 0; i < a->wanted_count; i++)
        if (prepare_claim(a, &a->wanted[i]) == MST_CHECK_ERROR)
            return MST_DEVICES_ERROR;
    const int64_t budget = a->steps;
    a->steps = a->visitor ? budget : MST_MIN(budget, (int64_t)QUICK_STEPS);
    a->pick_count = 0;
    search_result result = search_request(a, (struct level){ 0 });
    if (result == SEARCH_STOPPED && a->fault.kind == MST_FAULT_BUDGET && !a->visitor) {
        a->steps = budget;
        result = search_thoroughly(a);
    }
    if (result != SEARCH_NONE)
        return result == SEARCH_FOUND ? MST_DEVICES_FIT : MST_DEVICES_ERROR;
    for (uint32_t i = 0; i < a->node->pools.n; i++)
        if (a->node->pools.v[i].state == MST_POOL_INVALID)
            return MST_DEVICES_INVALID_POOL;
    return MST_DEVICES_LACKING;
}
