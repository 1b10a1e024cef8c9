/*
 * inventory.c - ResourceSlices grouped into pools, DeviceClasses and DeviceTaintRules.
 *
 * Invariants: a pool with slices is either attached to its one node or in `remote_pools`. A change
 *             to a local pool invalidates one row of the verdict cache, any other change all rows.
 */
#include "cluster/text.h"
#include "dra/dra_internal.h"

/* ---- pools and accounts ---- */

static struct mst_pool *pool_ref(struct mst_devices *d, struct mst_device_id id)
{
    id.name = MST_SYM_NONE;
    struct mst_pool *pool = mst_map_get_ptr(&d->pools, MST_KEY(id));
    if (!pool) {
        pool = mst_calloc(1, sizeof(*pool));
        *pool = (struct mst_pool){ .id = id, .version = 1 };
        mst_map_set(&d->pools, MST_KEY(id), (uintptr_t)pool);
    }
    pool->refs++;
    return pool;
}

static void pool_unref(struct mst_devices *d, struct mst_pool *pool)
{
    if (--pool->refs)
        return;
    mst_map_delete(&d->pools, MST_KEY(pool->id));
    mst_vec_done(&pool->slices);
    mst_free(pool);
}

struct mst_account *mst_account_ref(struct mst_devices *d, struct mst_device_id id)
{
    struct mst_account *account = mst_map_get_ptr(&d->accounts, MST_KEY(id));
    if (!account) {
        account = mst_calloc(1, sizeof(*account));
        *account = (struct mst_account){ .id = id, .pool = pool_ref(d, id) };
        mst_map_set(&d->accounts, MST_KEY(id), (uintptr_t)account);
    }
    account->refs++;
    return account;
}

void mst_account_unref(struct mst_devices *d, struct mst_account *account)
{
    if (--account->refs)
        return;
    mst_assert(!account->charges.n);
    mst_map_delete(&d->accounts, MST_KEY(account->id));
    pool_unref(d, account->pool);
    mst_vec_done(&account->charges);
    mst_free(account);
}

void mst_pool_touch(struct mst_devices *d, struct mst_pool *pool)
{
    pool->version++;
    if (pool->node == MST_SYM_NONE) {
        d->remote_version++;
        return;
    }
    mst_node_forget_index(mst_node_find(d, pool->node));
    const uint32_t row = mst_nodes_row(&d->cluster->nodes, pool->node);
    if (row != MST_ROW_NONE)
        mst_nodes_touch(&d->cluster->nodes, row);
}

static void count_local_pool(struct mst_devices *d, mst_sym driver, int change)
{
    uint64_t entry = driver;
    (void)mst_map_get(&d->local_drivers, MST_KEY(driver), &entry);
    entry += (uint64_t)change << 32;
    if (entry >> 32)
        mst_map_set(&d->local_drivers, MST_KEY(driver), entry);
    else
        mst_map_delete(&d->local_drivers, MST_KEY(driver));
    d->drivers_version++;
}

/* Before the pool's slices change. */
static void unpublish(struct mst_devices *d, struct mst_pool *pool)
{
    if (pool->node != MST_SYM_NONE) {
        mst_pool_touch(d, pool);
        mst_node_detach(d, pool);
        count_local_pool(d, pool->id.driver, -1);
        pool->node = MST_SYM_NONE;
    } else if (mst_map_delete(&d->remote_pools, MST_KEY(pool->id))) {
        d->inventory_version++;
    }
}

static void publish(struct mst_devices *d, struct mst_pool *pool)
{
    if (!pool->slices.n)
        return;
    pool->node = pool->slices.v[0]->spec->access.node_name;
    for (uint32_t i = 1; i < pool->slices.n; i++)
        if (pool->slices.v[i]->spec->access.node_name != pool->node)
            pool->node = MST_SYM_NONE;
    if (pool->node != MST_SYM_NONE) {
        mst_node_attach(d, pool);
        count_local_pool(d, pool->id.driver, +1);
        mst_pool_touch(d, pool);
    } else {
        mst_map_set(&d->remote_pools, MST_KEY(pool->id), (uintptr_t)pool);
        d->inventory_version++;
    }
}

/* ---- slices ---- */

/* A slice with compatibility groups (alpha) is left out, so its pool is incomplete. */
static bool is_supported(const struct mst_resource_slice *slice)
{
    for (uint32_t i = 0; i < slice->devices.n; i++)
        for (uint32_t k = 0; k < slice->devices.v[i].consumes.n; k++)
            if (slice->devices.v[i].consumes.v[k].compatibility_groups.n)
                return false;
    return true;
}

static void add_slice(struct mst_devices *d, const struct mst_resource_slice *object)
{
    struct mst_device_id id = { .driver = object->driver, .pool = object->pool };
    struct mst_pool *pool = pool_ref(d, id);
    struct mst_slice *slice = mst_calloc(1, sizeof(*slice));
    *slice = (struct mst_slice){
        .serial = ++d->serial,
        .name = mst_text_copy(object->meta.name),
        .spec = mst_slice_clone(object),
        .pool = pool,
        .offers = mst_calloc(MST_MAX(object->devices.n, 1u), sizeof(struct mst_offer)),
    };
    for (uint32_t i = 0; i < object->devices.n; i++) {
        id.name = object->devices.v[i].name;
        slice->offers[i] = (struct mst_offer){ .device = &slice->spec->devices.v[i],
                                               .slice = slice,
                                               .account = mst_account_ref(d, id) };
    }
    mst_slice_fingerprint(d, slice);
    d->slices_version++;
    mst_map_set(&d->slices, slice->name, (uintptr_t)slice);
    unpublish(d, pool);
    uint32_t at = pool->slices.n;
    mst_vec_push(&pool->slices, slice);
    for (; at && mst_str_cmp(pool->slices.v[at - 1]->name, slice->name) > 0; at--)
        pool->slices.v[at] = pool->slices.v[at - 1];
    pool->slices.v[at] = slice;
    publish(d, pool);
}

static bool remove_slice(struct mst_devices *d, struct mst_slice *slice)
{
    if (!slice)
        return false;
    struct mst_pool *pool = slice->pool;
    uint32_t kept = 0;
    unpublish(d, pool);
    for (uint32_t i = 0; i < pool->slices.n; i++)
        if (pool->slices.v[i] != slice)
            pool->slices.v[kept++] = pool->slices.v[i];
    pool->slices.n = kept;
    publish(d, pool);
    for (uint32_t i = 0; i < slice->spec->devices.n; i++)
        mst_account_unref(d, slice->offers[i].account);
    pool_unref(d, pool);
    mst_map_delete(&d->slices, slice->name);
    d->slices_version++;
    mst_text_free(&slice->name);
    mst_vec_done(&slice->matches);
    mst_vec_done(&slice->columns);
    mst_free(slice->offers);
    mst_free(slice->spec);
    mst_free(slice);
    return true;
}

/* ---- classes ---- */

/* Of two classes for one extended resource the newer wins, then the lower name. */
static bool takes_precedence(const struct mst_devices *d, const struct mst_class_row *a,
                             const struct mst_class_row *b)
{
    if (a->created_s != b->created_s)
        return a->created_s > b->created_s;
    return mst_str_cmp(mst_dra_text(d, a->name), mst_dra_text(d, b->name)) < 0;
}

static void index_classes(struct mst_devices *d)
{
    const struct mst_class_row *klass;
    d->inventory_version++;
    mst_map_clear(&d->provided);
    if (!d->options.extended_resources)
        return;
    for (uint32_t at = 0; (klass = mst_dra_next(&d->classes, &at));) {
        const mst_sym resource = klass->spec->extended_resource;
        const struct mst_class_row *other = mst_map_get_ptr(&d->provided, MST_KEY(resource));
        mst_map_set(&d->provided, MST_KEY(klass->implicit_resource), (uintptr_t)klass);
        if (resource != MST_SYM_NONE && (!other || takes_precedence(d, klass, other)))
            mst_map_set(&d->provided, MST_KEY(resource), (uintptr_t)klass);
    }
}

static void add_class(struct mst_devices *d, const struct mst_device_class *object)
{
    MST_AUTO(mst_buf) resource = { 0 };
    mst_buf_printf(&resource, MST_CLASS_RESOURCE_PREFIX "%.*s", MST_ARG(object->meta.name));
    struct mst_class_row *klass = mst_calloc(1, sizeof(*klass));
    klass->name = mst_sym_of(d->syms, object->meta.name);
    klass->implicit_resource = mst_sym_of(d->syms, mst_buf_span(&resource));
    klass->created_s = object->meta.created.unix_s;
    klass->spec = mst_device_class_clone(object);
    klass->selectors = mst_selectors_new(d, object->selectors);
    mst_map_set(&d->classes, MST_KEY(klass->name), (uintptr_t)klass);
    index_classes(d);
    d->cluster->pod_moved = mst_devices_pod_moved;
}

static bool remove_class(struct mst_devices *d, struct mst_class_row *klass)
{
    if (!klass)
        return false;
    mst_map_delete(&d->classes, MST_KEY(klass->name));
    mst_selectors_free(d, klass->selectors);
    mst_vec_done(&klass->samples);
    mst_free(klass->spec);
    mst_free(klass);
    index_classes(d);
    return true;
}

/* ---- taint rules ---- */

static void add_rule(struct mst_devices *d, const struct mst_device_taint_rule *object)
{
    if (!d->options.taint_rules || !object->selects)
        return;
    struct mst_device_taint_rule *rule = mst_calloc(1, sizeof(*rule));
    rule->meta.name = mst_text_copy(object->meta.name);
    rule->id = object->id;
    rule->taint = object->taint;
    mst_map_set(&d->rules, rule->meta.name, (uintptr_t)rule);
    d->inventory_version++;
}

static bool remove_rule(struct mst_devices *d, struct mst_device_taint_rule *rule)
{
    if (!rule)
        return false;
    mst_map_delete(&d->rules, rule->meta.name);
    mst_text_free(&rule->meta.name);
    mst_free(rule);
    d->inventory_version++;
    return true;
}

/* ---- events ---- */

bool mst_inventory_remove(struct mst_devices *d, const struct mst_object *object)
{
    mst_assert(!d->cluster->txn_depth);
    if (object->kind == MST_KIND_RESOURCE_SLICE)
        return remove_slice(d, mst_map_get_ptr(&d->slices, object->u.meta.name));
    if (object->kind == MST_KIND_DEVICE_TAINT_RULE)
        return remove_rule(d, mst_map_get_ptr(&d->rules, object->u.meta.name));
    mst_assert(object->kind == MST_KIND_DEVICE_CLASS);
    const mst_sym name = mst_sym_find(d->syms, object->u.meta.name);
    return remove_class(d, mst_map_get_ptr(&d->classes, MST_KEY(name)));
}

bool mst_inventory_set(struct mst_devices *d, const struct mst_object *object)
{
    const bool known = mst_inventory_remove(d, object);
    if (object->kind == MST_KIND_DEVICE_CLASS)
        add_class(d, &object->u.device_class);
    else if (object->kind == MST_KIND_DEVICE_TAINT_RULE)
        add_rule(d, &object->u.taint_rule);
    else if (is_supported(&object->u.slice))
        add_slice(d, &object->u.slice);
    return known;
}

void mst_inventory_done(struct mst_devices *d)
{
    for (uint32_t at = 0; remove_slice(d, mst_dra_next(&d->slices, &at));)
        continue;
    for (uint32_t at = 0; remove_class(d, mst_dra_next(&d->classes, &at));)
        continue;
    for (uint32_t at = 0; remove_rule(d, mst_dra_next(&d->rules, &at));)
        continue;
}
