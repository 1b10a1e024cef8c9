/*
 * node_pools.c - the pools that a node can allocate from, in order, with their counter balances.
 *
 * Invariants: the list is cached per node until its labels, its features or a slice change.
 */
#include "base/sort.h"
#include "dra/cards.h"
#include "dra/dra_internal.h"

/* ---- node selection ---- */

bool mst_node_selected(const struct mst_devices *d, const struct mst_node_selector *selector,
                       uint32_t row)
{
    const struct mst_nodes *nodes = &d->cluster->nodes;
    const struct mst_label_set *set = &nodes->label_sets.v[nodes->label_set[row]];
    const mst_labels labels = { (struct mst_label *)set->v, set->n };
    for (uint32_t i = 0; i < selector->terms.n; i++)
        if (mst_node_term_matches(d->syms, &selector->terms.v[i], labels, nodes->name[row]))
            return true;
    return false;
}

static bool has_access(const struct mst_devices *d, const struct mst_node_access *access,
                       uint32_t row)
{
    if (access->node_name != MST_SYM_NONE)
        return access->node_name == d->cluster->nodes.name[row];
    return access->all_nodes || mst_node_selected(d, &access->selector, row);
}

bool mst_offer_reaches(const struct mst_devices *d, const struct mst_offer *offer, uint32_t row)
{
    return !offer->slice->spec->per_device || has_access(d, &offer->device->access, row);
}

bool mst_node_cannot_skip(const struct mst_devices *d, mst_strs operations, uint32_t row)
{
    const struct mst_nodes *nodes = &d->cluster->nodes;
    return operations.n &&
           !(nodes->feature_sets.v[nodes->feature_set[row]].known & MST_FEATURE_SKIP_OPERATIONS);
}

mst_bar mst_offer_bar(const struct mst_devices *d, const struct mst_node_pool *pool,
                      const struct mst_offer *offer, uint32_t row)
{
    if (mst_node_cannot_skip(d, offer->slice->spec->skipped_operations, row))
        return MST_BAR_NODE_FEATURE;
    if (pool->variable && offer->device->consumes.n)
        return MST_BAR_COUNTERS;
    return offer->device->node_resources.n ? MST_BAR_RESOURCES : MST_BAR_NONE;
}

const char *mst_bar_text(mst_bar bar)
{
    static const char *const texts[] = {
        [MST_BAR_NODE_FEATURE] = "matching devices need the node feature DRAOptionalNodeOperations",
        [MST_BAR_COUNTERS] =
            "device counters with valueFrom or consumptionPolicy are not supported",
        [MST_BAR_RESOURCES] = "devices with nodeAllocatableResources are not supported",
    };
    mst_assert(bar != MST_BAR_NONE);
    return texts[bar];
}

static bool is_relevant(const struct mst_devices *d, const struct mst_resource_slice *slice,
                        uint32_t row)
{
    if (!d->options.partitionable && (slice->per_device || slice->counter_sets.n))
        return false;
    for (uint32_t i = 0; slice->per_device && i < slice->devices.n; i++)
        if (has_access(d, &slice->devices.v[i].access, row))
            return true;
    return has_access(d, &slice->access, row);
}

/* ---- counters ---- */

static struct mst_counter_balance *balance_of(const struct mst_node_pool *pool, mst_sym set)
{
    for (uint32_t i = 0; i < pool->balances.n; i++)
        if (pool->balances.v[i].set->name == set)
            return &pool->balances.v[i];
    return NULL;
}

static mst_nano *counter_of(const struct mst_counter_balance *balance, mst_sym name)
{
    for (uint32_t i = 0; balance && i < balance->set->counters.n; i++)
        if (balance->set->counters.v[i].name == name)
            return &balance->left[i];
    return NULL;
}

/* Quantities saturate near the limit of the type; clamping leaves room for their sums. */
static mst_nano amount_of(const struct mst_counter *counter)
{
    const mst_nano limit = (mst_nano)1 << 100;
    return MST_MAX(-limit, MST_MIN(counter->value.value.nano, limit));
}

bool mst_counters_add(struct mst_node_pool *pool, const struct mst_device *device, int sign)
{
    bool covered = true;
    for (uint32_t i = 0; i < device->consumes.n; i++) {
        const struct mst_counter_set *set = &device->consumes.v[i];
        const struct mst_counter_balance *balance = balance_of(pool, set->name);
        covered &= balance != NULL;
        for (uint32_t k = 0; k < set->counters.n; k++) {
            mst_nano *left = counter_of(balance, set->counters.v[k].name);
            if (left)
                *left += sign * amount_of(&set->counters.v[k]);
            covered &= left && *left >= 0;
        }
    }
    return covered;
}

bool mst_counters_cover(struct mst_node_pool *pool, const struct mst_device *device)
{
    const bool covered = mst_counters_add(pool, device, -1);
    (void)mst_counters_add(pool, device, +1);
    return covered && !(pool->overdrawn && device->consumes.n);
}

static int64_t share_of(mst_nano amount, const struct mst_counter *counter)
{
    const mst_nano total = amount_of(counter);
    return total > 0 && amount > 0 ? (int64_t)(MST_MIN(amount, total) * MST_CARD / total) : 0;
}

static int64_t share_in(const struct mst_counter_balance *balance,
                        const struct mst_counter_set *consumed)
{
    int64_t share = 0;
    for (uint32_t i = 0; balance && i < consumed->counters.n; i++) {
        const mst_nano *left = counter_of(balance, consumed->counters.v[i].name);
        if (left)
            share += share_of(amount_of(&consumed->counters.v[i]),
                              &balance->set->counters.v[left - balance->left]);
    }
    return share;
}

int64_t mst_counters_share(const struct mst_node_pool *pool, const struct mst_device *device)
{
    int64_t share = 0;
    for (uint32_t i = 0; i < device->consumes.n; i++)
        share += share_in(balance_of(pool, device->consumes.v[i].name), &device->consumes.v[i]);
    return share;
}

int32_t mst_counters_taken(const struct mst_node_pool *pool, const struct mst_device *device)
{
    int64_t counters = 0;
    for (uint32_t i = 0; i < device->consumes.n; i++) {
        const struct mst_counter_balance *balance = balance_of(pool, device->consumes.v[i].name);
        counters += balance ? balance->set->counters.n : 0;
    }
    const int64_t mean = counters ? mst_counters_share(pool, device) / counters : 0;
    return (int32_t)MST_MIN(mean, (int64_t)MST_CARD);
}

static int64_t share_left(const struct mst_counter_balance *balance)
{
    int64_t left = 0;
    for (uint32_t i = 0; i < balance->set->counters.n; i++)
        left += share_of(balance->left[i], &balance->set->counters.v[i]);
    return left;
}

int32_t mst_counters_left(const struct mst_counter_balance *balance)
{
    const uint32_t n = balance->set->counters.n;
    bool untouched = true; /* a counter of size zero has no share to be left */
    for (uint32_t i = 0; i < n; i++)
        untouched &= balance->left[i] == amount_of(&balance->set->counters.v[i]);
    return untouched || !n ? MST_CARD : (int32_t)(share_left(balance) / n);
}

void mst_overlap_add(struct mst_overlap *overlap, const struct mst_node_pool *pool,
                     const struct mst_device *device)
{
    const struct mst_counter_balance *balance =
        device->consumes.n ? balance_of(pool, device->consumes.v->name) : NULL;
    const int64_t share = share_in(balance, device->consumes.v);
    if (balance != overlap->balance)
        *overlap = (struct mst_overlap){ .before = mst_overlap_max(overlap), .balance = balance };
    overlap->least_share = overlap->devices++ ? MST_MIN(overlap->least_share, share) : share;
}

int64_t mst_overlap_max(const struct mst_overlap *overlap)
{
    const struct mst_counter_balance *balance = overlap->balance;
    if (!balance || !overlap->least_share)
        return overlap->before + overlap->devices;
    return overlap->before + MST_MIN(overlap->devices, share_left(balance) / overlap->least_share);
}

static void rebalance(struct mst_node_pool *view)
{
    for (uint32_t i = 0; i < view->balances.n; i++)
        for (uint32_t k = 0; k < view->balances.v[i].set->counters.n; k++)
            view->balances.v[i].left[k] = amount_of(&view->balances.v[i].set->counters.v[k]);
    view->overdrawn = false;
    for (uint32_t i = 0; i < view->pool->slices.n; i++) {
        const struct mst_slice *slice = view->pool->slices.v[i];
        if (slice->spec->generation != view->generation)
            continue;
        for (uint32_t k = 0; k < slice->spec->devices.n; k++)
            if (slice->offers[k].account->charges.n)
                view->overdrawn |= !mst_counters_add(view, slice->offers[k].device, -1);
    }
    view->balanced_at = view->pool->version;
}

static bool any_variable(const struct mst_counter_set *sets, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++)
        for (uint32_t k = 0; k < sets[i].counters.n; k++)
            if (sets[i].counters.v[k].variable)
                return true;
    return false;
}

/* False if a counter set is defined twice, or a device consumes an undefined counter. */
static bool gather_counters(struct mst_node_pool *view)
{
    const struct mst_pool *pool = view->pool;
    for (uint32_t i = 0; i < pool->slices.n; i++) {
        const struct mst_resource_slice *slice = pool->slices.v[i]->spec;
        for (uint32_t k = 0; slice->generation == view->generation && k < slice->counter_sets.n;
             k++) {
            const struct mst_counter_set *set = &slice->counter_sets.v[k];
            if (balance_of(view, set->name))
                return false;
            view->variable |= any_variable(set, 1);
            mst_nano *left = mst_calloc(MST_MAX(set->counters.n, 1u), sizeof(*left));
            mst_vec_push(&view->balances, (struct mst_counter_balance){ set, left });
        }
    }
    for (uint32_t i = 0; i < pool->slices.n; i++) {
        const struct mst_resource_slice *slice = pool->slices.v[i]->spec;
        for (uint32_t k = 0; slice->generation == view->generation && k < slice->devices.n; k++) {
            const struct mst_device *device = &slice->devices.v[k];
            if (!mst_counters_add(view, device, 0))
                return false;
            view->variable |= any_variable(device->consumes.v, device->consumes.n);
        }
    }
    return true;
}

/* ---- gathering ---- */

/* Sets binds_late. False if two slices name the same device. */
static bool gather_devices(struct mst_node_pool *view)
{
    MST_AUTO(mst_map) names = { 0 };
    bool binds_late = false;
    for (uint32_t i = 0; i < view->slices.n; i++) {
        const struct mst_resource_slice *slice = view->slices.v[i]->spec;
        for (uint32_t k = 0; k < slice->devices.n; k++) {
            binds_late |= slice->devices.v[k].binding_conditions.n > 0;
            if (view->slices.n > 1 && !mst_map_set(&names, MST_KEY(slice->devices.v[k].name), 0))
                return false;
        }
    }
    view->binds_late = binds_late;
    return true;
}

static void gather_reach(const struct mst_devices *d, struct mst_node_pool *view, uint32_t row)
{
    for (uint32_t i = 0; i < view->slices.n; i++) {
        const struct mst_slice *slice = view->slices.v[i];
        for (uint32_t k = 0; k < slice->spec->devices.n; k++) {
            const mst_bar bar = mst_offer_bar(d, view, &slice->offers[k], row);
            const uint64_t cause = 2 * bar + !mst_offer_reaches(d, &slice->offers[k], row);
            view->barred |= bar != MST_BAR_NONE;
            if (cause)
                view->reach = mst_hash_mix(view->reach + cause, (uint64_t)i << 32 | k);
        }
    }
}

static void gather_pool(const struct mst_devices *d, struct mst_pool *pool, uint32_t row,
                        struct mst_node_devices *node)
{
    struct mst_node_pool view = { .pool = pool, .generation = INT64_MIN };
    for (uint32_t i = 0; i < pool->slices.n; i++) {
        const struct mst_resource_slice *slice = pool->slices.v[i]->spec;
        if (slice->generation < view.generation || !is_relevant(d, slice, row))
            continue;
        if (slice->generation > view.generation)
            view.slices.n = 0;
        view.generation = slice->generation;
        mst_vec_push(&view.slices, pool->slices.v[i]);
    }
    if (!view.slices.n)
        return;
    const int64_t expected = view.slices.v[0]->spec->slice_count;
    int64_t published = 0;
    for (uint32_t i = 0; view.slices.n != expected && i < pool->slices.n; i++) {
        published += pool->slices.v[i]->spec->generation == view.generation;
        if (pool->slices.v[i]->spec->generation > view.generation) {
            mst_vec_done(&view.slices);
            return;
        }
    }
    if (view.slices.n != expected && published != expected)
        view.state = MST_POOL_INCOMPLETE;
    else if ((d->options.partitionable && !gather_counters(&view)) || !gather_devices(&view))
        view.state = MST_POOL_INVALID;
    if (view.state != MST_POOL_USABLE)
        view.slices.n = 0;
    gather_reach(d, &view, row);
    mst_vec_push(&node->pools, view);
}

static int by_preference(const void *a, const void *b, void *ctx)
{
    const struct mst_node_pool *x = a, *y = b;
    const struct mst_device_id p = x->pool->id, q = y->pool->id;
    if (x->binds_late != y->binds_late)
        return x->binds_late ? 1 : -1;
    if (p.driver != q.driver)
        return mst_str_cmp(mst_dra_text(ctx, p.driver), mst_dra_text(ctx, q.driver));
    return mst_str_cmp(mst_dra_text(ctx, p.pool), mst_dra_text(ctx, q.pool));
}

static void clear_pools(struct mst_node_devices *node)
{
    for (uint32_t i = 0; i < node->pools.n; i++) {
        struct mst_node_pool *view = &node->pools.v[i];
        for (uint32_t k = 0; k < view->balances.n; k++)
            mst_free(view->balances.v[k].left);
        mst_vec_done(&view->balances);
        mst_vec_done(&view->slices);
    }
    mst_vec_done(&node->pools);
    node->built_at = 0;
    mst_node_forget_index(node);
}

static struct mst_node_devices *node_of(struct mst_devices *d, mst_sym name)
{
    struct mst_node_devices *node = mst_node_find(d, name);
    if (!node) {
        node = mst_calloc(1, sizeof(*node));
        node->name = name;
        while (d->nodes.n <= name)
            mst_vec_push(&d->nodes, NULL);
        d->nodes.v[name] = node;
    }
    return node;
}

const struct mst_node_devices *mst_node_devices(struct mst_devices *d, uint32_t row)
{
    const struct mst_nodes *nodes = &d->cluster->nodes;
    struct mst_node_devices *node = node_of(d, nodes->name[row]);
    if (node->built_at != d->inventory_version) {
        struct mst_pool *pool;
        clear_pools(node);
        for (uint32_t i = 0; i < node->local.n; i++)
            gather_pool(d, node->local.v[i], row, node);
        for (uint32_t at = 0; (pool = mst_dra_next(&d->remote_pools, &at));)
            gather_pool(d, pool, row, node);
        mst_sort(node->pools.v, node->pools.n, sizeof(*node->pools.v), by_preference, d);
        node->built_at = d->inventory_version;
    }
    for (uint32_t i = 0; i < node->pools.n; i++) {
        struct mst_node_pool *view = &node->pools.v[i];
        if (view->balances.n && view->balanced_at != view->pool->version)
            rebalance(view);
    }
    return node;
}

void mst_devices_node_changed(struct mst_devices *d, mst_sym name)
{
    struct mst_node_devices *node = mst_node_find(d, name);
    if (!node)
        return;
    clear_pools(node);
    if (node->local.n)
        return;
    d->nodes.v[name] = NULL;
    mst_vec_done(&node->holders);
    mst_vec_done(&node->local);
    mst_free(node);
}

void mst_node_attach(struct mst_devices *d, struct mst_pool *pool)
{
    struct mst_node_devices *node = node_of(d, pool->node);
    mst_vec_push(&node->local, pool);
    clear_pools(node);
}

void mst_node_detach(struct mst_devices *d, const struct mst_pool *pool)
{
    struct mst_node_devices *node = node_of(d, pool->node);
    for (uint32_t i = 0; i < node->local.n; i++)
        if (node->local.v[i] == pool)
            node->local.v[i] = node->local.v[--node->local.n];
    mst_devices_node_changed(d, pool->node);
}

void mst_node_devices_done(struct mst_devices *d)
{
    for (mst_sym name = 0; name < d->nodes.n; name++) {
        mst_devices_node_changed(d, name);
        mst_assert(!d->nodes.v[name]);
    }
    mst_vec_done(&d->nodes);
}
