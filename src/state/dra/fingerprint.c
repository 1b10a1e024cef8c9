/*
 * fingerprint.c - hashes that are equal for devices, and nodes, that a claim cannot tell apart.
 *
 * Real devices differ in attributes such as a UUID, so only the values that are read count.
 *
 * Invariants: all that a selector, a check or the order of the search depends on is included. The
 *             names of devices, pools and nodes are not.
 */
#include "cluster/copy.h"
#include "dra/dra_internal.h"

static void put_text(struct mst_buf *key, struct mst_str text)
{
    mst_put_u32(key, (uint32_t)text.n);
    mst_buf_str(key, text);
}

static void put_name(struct mst_buf *key, const struct mst_devices *d, mst_sym name)
{
    put_text(key, mst_dra_text(d, name));
}

static void put_quantity(struct mst_buf *key, const struct mst_opt_quantity *q)
{
    mst_buf_add(key, &q->value.nano, sizeof(q->value.nano));
    mst_put_u32(key, (uint32_t)q->value.format << 2 | (uint32_t)q->value.saturated << 1 | q->set);
    put_text(key, q->value.kept);
}

static void put_counter_set(struct mst_buf *key, const struct mst_devices *d,
                            const struct mst_counter_set *set)
{
    put_name(key, d, set->name);
    mst_put_u32(key, set->counters.n);
    for (uint32_t i = 0; i < set->counters.n; i++) {
        put_name(key, d, set->counters.v[i].name);
        mst_buf_add(key, &set->counters.v[i].value.value.nano, sizeof(mst_nano));
    }
}

static void put_policy(struct mst_buf *key, const struct mst_capacity_policy *policy)
{
    mst_put_u32(key, policy ? policy->valid_values.n + 1 : 0);
    if (!policy)
        return;
    put_quantity(key, &policy->fallback);
    put_quantity(key, &policy->min);
    put_quantity(key, &policy->max);
    put_quantity(key, &policy->step);
    for (uint32_t i = 0; i < policy->valid_values.n; i++)
        put_quantity(key, &policy->valid_values.v[i]);
}

static uint64_t take_hash(struct mst_buf *key)
{
    const uint64_t hash = mst_hash(mst_buf_span(key).p, key->n);
    key->n = 0;
    return hash;
}

/* ---- what is published ---- */

/* What a selector sees, without the values of attributes. */
static void put_shape(struct mst_buf *key, const struct mst_devices *d,
                      const struct mst_offer *offer)
{
    const struct mst_device *device = offer->device;
    put_name(key, d, offer->account->id.driver);
    mst_put_u32(key, device->attributes.n << 1 | device->allow_multiple);
    for (uint32_t i = 0; i < device->attributes.n; i++)
        put_name(key, d, device->attributes.v[i].name);
    for (uint32_t i = 0; i < device->capacities.n; i++) {
        put_name(key, d, device->capacities.v[i].name);
        put_quantity(key, &device->capacities.v[i].value);
    }
}

/* What only the search sees. */
static void put_terms(struct mst_buf *key, const struct mst_devices *d,
                      const struct mst_device *device)
{
    const uint32_t counts[] = { device->binding_conditions.n, device->binds_to_node,
                                device->consumes.n, device->taints.n };
    mst_buf_add(key, counts, sizeof(counts));
    for (uint32_t i = 0; i < device->capacities.n; i++)
        put_policy(key, device->capacities.v[i].policy);
    for (uint32_t i = 0; i < device->consumes.n; i++)
        put_counter_set(key, d, &device->consumes.v[i]);
    for (uint32_t i = 0; i < device->taints.n; i++) {
        put_name(key, d, device->taints.v[i].key);
        put_name(key, d, device->taints.v[i].value);
        put_name(key, d, device->taints.v[i].effect);
    }
}

static uint64_t mix_values(uint64_t hash, const struct mst_attribute *attribute)
{
    hash = mst_hash_mix(hash, (uint64_t)attribute->values.n << 16 | (uint64_t)attribute->type << 1 |
                                  attribute->list);
    for (uint32_t i = 0; i < attribute->values.n; i++) {
        const struct mst_attribute_value *value = &attribute->values.v[i];
        hash = mst_hash_mix(hash, (uint64_t)value->number);
        if (value->text.n)
            hash = mst_hash_mix(hash, mst_hash(value->text.p, value->text.n));
    }
    return hash;
}

/* Devices of one slice mostly list the same names, so `guess` is tried first. */
static uint32_t column_of(const struct mst_slice *slice, mst_sym name, uint32_t guess)
{
    if (guess < slice->columns.n && slice->columns.v[guess].name == name)
        return guess;
    uint32_t i = 0;
    while (i < slice->columns.n && slice->columns.v[i].name != name)
        i++;
    return i;
}

static void add_to_columns(const struct mst_devices *d, struct mst_slice *slice,
                           const struct mst_device *device)
{
    for (uint32_t i = 0; i < device->attributes.n; i++) {
        const struct mst_attribute *attribute = &device->attributes.v[i];
        const uint32_t at = column_of(slice, attribute->name, i);
        if (at == slice->columns.n)
            mst_vec_push(&slice->columns,
                         (struct mst_attribute_column){
                             .name = attribute->name,
                             .bits = mst_cel_name_bits(mst_dra_text(d, attribute->name)) });
        slice->columns.v[at].values = mix_values(slice->columns.v[at].values, attribute);
    }
}

void mst_slice_fingerprint(const struct mst_devices *d, struct mst_slice *slice)
{
    MST_AUTO(mst_buf) key = { 0 };
    const struct mst_resource_slice *spec = slice->spec;
    mst_put_u32(&key, spec->devices.n);
    for (uint32_t i = 0; i < spec->counter_sets.n; i++)
        put_counter_set(&key, d, &spec->counter_sets.v[i]);
    slice->shape = take_hash(&key);
    for (uint32_t i = 0; i < spec->devices.n; i++) {
        struct mst_offer *offer = &slice->offers[i];
        put_shape(&key, d, offer);
        offer->shape = take_hash(&key);
        put_terms(&key, d, offer->device);
        slice->shape = mst_hash_mix(mst_hash_mix(slice->shape, offer->shape), take_hash(&key));
        add_to_columns(d, slice, offer->device);
    }
}

static bool is_read(const struct mst_attribute_column *column, uint64_t reads)
{
    return (column->bits & reads) == column->bits;
}

uint64_t mst_offer_fingerprint(const struct mst_offer *offer, uint64_t reads)
{
    const struct mst_slice *slice = offer->slice;
    uint64_t hash = offer->shape;
    for (uint32_t i = 0; reads && i < offer->device->attributes.n; i++) {
        const struct mst_attribute *attribute = &offer->device->attributes.v[i];
        if (is_read(&slice->columns.v[column_of(slice, attribute->name, i)], reads))
            hash = mix_values(hash, attribute);
    }
    return hash;
}

/* ---- what is allocated ---- */

static void put_charges(struct mst_buf *key, const struct mst_devices *d, uint32_t device,
                        const struct mst_account *account)
{
    const int64_t head[] = { device, account->exclusive, account->charges.n, account->consuming };
    mst_buf_add(key, head, sizeof(head));
    for (uint32_t i = 0; account->consuming && i < account->charges.n; i++) {
        const mst_resources consumed = account->charges.v[i].result->consumed;
        mst_put_u32(key, consumed.n);
        for (uint32_t k = 0; k < consumed.n; k++) {
            put_name(key, d, consumed.v[k].name);
            mst_buf_add(key, &consumed.v[k].quantity.nano, sizeof(mst_nano));
        }
    }
}

/* The charges and taint rules of the slice's devices. */
static void refresh_state(const struct mst_devices *d, struct mst_slice *slice)
{
    struct mst_buf *key = &d->budget->state_key;
    if (slice->state_at == slice->pool->version && slice->rules_at == d->inventory_version)
        return;
    key->n = 0;
    mst_put_i64(key, (int64_t)slice->shape);
    for (uint32_t i = 0; i < slice->spec->devices.n; i++) {
        const struct mst_account *account = slice->offers[i].account;
        const struct mst_device_taint_rule *rule;
        for (uint32_t at = 0; mst_map_count(&d->rules) && (rule = mst_dra_next(&d->rules, &at));)
            if (mst_rule_selects(rule, account->id))
                mst_put_i64(key, -((int64_t)at << 32 | i) - 1);
        if (account->charges.n)
            put_charges(key, d, i, account);
    }
    mst_hash_wide(mst_buf_span(key).p, key->n, slice->state);
    slice->state_at = slice->pool->version;
    slice->rules_at = d->inventory_version;
}

static void mix_slice(const struct mst_devices *d, struct mst_slice *slice, uint64_t reads,
                      uint64_t hash[2])
{
    refresh_state(d, slice);
    hash[0] = mst_hash_mix(hash[0], slice->state[0]);
    hash[1] = mst_hash_mix(hash[1], slice->state[1]);
    for (uint32_t i = 0; reads && i < slice->columns.n; i++)
        if (is_read(&slice->columns.v[i], reads))
            hash[0] = mst_hash_mix(hash[0], slice->columns.v[i].values);
}

void mst_node_fingerprint(const struct mst_devices *d, const struct mst_node_devices *node,
                          uint64_t reads, bool remote, uint64_t ret_hash[2])
{
    ret_hash[0] = ret_hash[1] = node->pools.n;
    for (uint32_t i = 0; i < node->pools.n; i++) {
        const struct mst_node_pool *view = &node->pools.v[i];
        const struct mst_pool *pool = view->pool;
        const uint64_t parts[] = { ret_hash[1],    view->state,    view->reach,
                                   view->slices.n, pool->slices.n, pool->node == MST_SYM_NONE };
        ret_hash[1] = mst_hash(parts, sizeof(parts));
        if (!remote && pool->node == MST_SYM_NONE) {
            for (uint32_t k = 0; k < view->slices.n; k++)
                ret_hash[0] = mst_hash_mix(ret_hash[0], view->slices.v[k]->shape);
            continue;
        }
        for (uint32_t k = 0; k < view->slices.n; k++)
            mix_slice(d, view->slices.v[k], reads, ret_hash);
        /* Slices that the node does not reach define and consume counters too. */
        for (uint32_t k = 0;
             view->balances.n && view->slices.n < pool->slices.n && k < pool->slices.n; k++)
            if (pool->slices.v[k]->spec->generation == view->generation)
                mix_slice(d, pool->slices.v[k], 0, ret_hash);
    }
}
