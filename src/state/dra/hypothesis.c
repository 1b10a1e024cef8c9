/*
 * hypothesis.c - see hypothesis.h.
 */
#include "dra/hypothesis.h"

#include "dra/dra_internal.h"

struct mst_device_undo {
    struct mst_object object;         /* a slice or rule to restore, or a claim to remove */
    struct mst_resource_slice *owned; /* what the slice points into */
    const struct mst_pod *pod;        /* to restore, in place of `edited` */
    struct mst_pod *edited;
};

static void clear_taints(struct mst_resource_slice *slice, struct mst_arena *arena)
{
    struct mst_device *v = MST_NEW_N(arena, struct mst_device, slice->devices.n);
    for (uint32_t i = 0; i < slice->devices.n; i++) {
        v[i] = slice->devices.v[i];
        v[i].taints.n = 0;
    }
    slice->devices.v = v;
}

/* ---- new nodes ---- */

void mst_devices_copy_node(struct mst_devices *d, mst_sym model, mst_sym copy)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_node_devices *node = mst_node_find(d, model);
    for (uint32_t i = 0; node && i < node->local.n; i++) {
        const struct mst_pool *pool = node->local.v[i];
        const struct mst_str name = mst_arena_printf(&arena, "%s-%u", mst_dra_text(d, copy).p, i);
        for (uint32_t k = 0; k < pool->slices.n; k++) {
            struct mst_object object = { .kind = MST_KIND_RESOURCE_SLICE,
                                         .u.slice = *pool->slices.v[k]->spec };
            object.u.slice.meta.name = mst_arena_printf(&arena, "%s-%06u", name.p, k);
            object.u.slice.pool = mst_sym_of(d->syms, name);
            object.u.slice.access.node_name = copy;
            clear_taints(&object.u.slice, &arena);
            (void)mst_inventory_set(d, &object);
        }
    }
}

void mst_devices_drop_node(struct mst_devices *d, mst_sym copy)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_node_devices *node;
    while ((node = mst_node_find(d, copy)) && node->local.n) {
        const struct mst_object object = {
            .kind = MST_KIND_RESOURCE_SLICE,
            .u.meta.name = mst_arena_str(&arena, node->local.v[0]->slices.v[0]->name),
        };
        const bool removed = mst_inventory_remove(d, &object);
        mst_assert(removed);
    }
    mst_devices_node_changed(d, copy);
}

/* ---- taints ---- */

static bool repels(const struct mst_devices *d, const struct mst_taint *taint)
{
    const struct mst_str effect = mst_dra_text(d, taint->effect);
    return d->options.taints &&
           (mst_str_is(effect, "NoSchedule") || mst_str_is(effect, "NoExecute"));
}

static const struct mst_device_taint_rule *pool_rule(const struct mst_devices *d,
                                                     const struct mst_offer *offer)
{
    const struct mst_device_taint_rule *rule;
    for (uint32_t at = 0; (rule = mst_dra_next(&d->rules, &at));)
        if (rule->id.pool != MST_SYM_NONE && repels(d, &rule->taint) &&
            mst_rule_selects(rule, offer->account->id))
            return rule;
    return NULL;
}

static void count_tainted(const struct mst_devices *d, const struct mst_slice *slice,
                          struct mst_tainted_devices *out)
{
    for (uint32_t i = 0; i < slice->spec->devices.n; i++) {
        const struct mst_device *device = slice->offers[i].device;
        const struct mst_device_taint_rule *rule = pool_rule(d, &slice->offers[i]);
        const struct mst_taint *taint = rule ? &rule->taint : NULL;
        for (uint32_t k = 0; k < device->taints.n && !taint; k++)
            taint = repels(d, &device->taints.v[k]) ? &device->taints.v[k] : NULL;
        if (taint && !out->count++)
            *out = (struct mst_tainted_devices){ 1, device->name, taint->key };
    }
}

struct mst_tainted_devices mst_devices_tainted(const struct mst_devices *d, mst_sym name)
{
    struct mst_tainted_devices out = { 0 };
    const struct mst_node_devices *node = d ? mst_node_find(d, name) : NULL;
    for (uint32_t i = 0; node && i < node->local.n; i++)
        for (uint32_t k = 0; k < node->local.v[i]->slices.n; k++)
            count_tainted(d, node->local.v[i]->slices.v[k], &out);
    return out;
}

static void remove_rules(struct mst_devices *d, struct mst_device_hypothesis *h,
                         const struct mst_slice *slice)
{
    const struct mst_device_taint_rule *rule;
    for (uint32_t i = 0; i < slice->spec->devices.n; i++)
        while ((rule = pool_rule(d, &slice->offers[i]))) {
            struct mst_device_undo undo = { .object = { .kind = MST_KIND_DEVICE_TAINT_RULE,
                                                        .u.taint_rule = *rule } };
            undo.object.u.taint_rule.selects = true;
            undo.object.u.meta.name = mst_arena_str(&h->arena, rule->meta.name);
            mst_vec_push(&h->log, undo);
            (void)mst_inventory_remove(d, &undo.object);
        }
}

void mst_devices_untaint(struct mst_devices *d, struct mst_device_hypothesis *h, mst_sym name)
{
    const struct mst_node_devices *node = mst_node_find(d, name);
    const uint32_t first = h->log.n;
    for (uint32_t i = 0; node && i < node->local.n; i++)
        for (uint32_t k = 0; k < node->local.v[i]->slices.n; k++) {
            const struct mst_slice *slice = node->local.v[i]->slices.v[k];
            remove_rules(d, h, slice);
            struct mst_device_undo undo = { .object.kind = MST_KIND_RESOURCE_SLICE,
                                            .owned = mst_slice_clone(slice->spec) };
            undo.object.u.slice = *undo.owned;
            undo.object.u.meta.name = mst_arena_str(&h->arena, slice->name);
            mst_vec_push(&h->log, undo);
        }
    for (uint32_t i = first; i < h->log.n; i++) { /* publishing changes the lists above */
        struct mst_object object = h->log.v[i].object;
        if (object.kind != MST_KIND_RESOURCE_SLICE)
            continue;
        clear_taints(&object.u.slice, &h->arena);
        (void)mst_inventory_set(d, &object);
    }
}

/* ---- claims ---- */

static void set_pod(struct mst_devices *d, const struct mst_pod *pod)
{
    (void)mst_devices_pod_set(d, mst_cluster_pod(d->cluster, pod->meta.namespace_, pod->meta.name),
                              pod);
}

/* A copy of the pod with a status for each entry of spec.resourceClaims, in their order. */
static struct mst_pod *edited_pod(struct mst_device_hypothesis *h, const struct mst_pod *pod)
{
    uint64_t index;
    if (mst_map_get(&h->edited, pod->meta.name, &index))
        return h->log.v[index].edited;
    mst_map_set(&h->edited, pod->meta.name, h->log.n);
    const mst_claim_entries entries = pod->spec.claims;
    struct mst_pod *copy = MST_NEW(&h->arena, struct mst_pod);
    *copy = *pod;
    copy->status.claim_statuses.n = 0;
    copy->status.claim_statuses.v = MST_NEW_N(&h->arena, struct mst_group_claim_status, entries.n);
    for (uint32_t i = 0; i < entries.n; i++) {
        const struct mst_str name = mst_claim_name(&entries.v[i], pod->status.claim_statuses);
        copy->status.claim_statuses.v[copy->status.claim_statuses.n++] =
            (struct mst_group_claim_status){ name.p ? entries.v[i].name : MST_STR(""), name };
    }
    mst_vec_push(&h->log, (struct mst_device_undo){ .pod = pod, .edited = copy });
    return copy;
}

void mst_devices_replace_claims(struct mst_devices *d, struct mst_device_hypothesis *h,
                                const struct mst_pod *pod, struct mst_str template,
                                const struct mst_resource_claim *claim)
{
    for (uint32_t i = 0; i < pod->spec.claims.n; i++) {
        const struct mst_pod_claim *entry = &pod->spec.claims.v[i];
        if (!mst_str_eq(entry->resource_claim_template_name, template))
            continue;
        struct mst_pod *copy = edited_pod(h, pod);
        struct mst_str name = MST_STR("");
        if (claim) {
            struct mst_owner *owner = MST_NEW(&h->arena, struct mst_owner);
            *owner = (struct mst_owner){ MST_STR("v1"), MST_STR("Pod"), pod->meta.name,
                                         pod->meta.uid, .controller = { true, true } };
            name = mst_arena_printf(&h->arena, "%.*s~%u", MST_ARG(pod->meta.name), h->log.n);
            struct mst_device_undo undo = { .object = { .kind = MST_KIND_RESOURCE_CLAIM,
                                                        .u.claim = *claim } };
            undo.object.u.meta = (struct mst_meta){ .name = name,
                                                    .uid = name,
                                                    .namespace_ = pod->meta.namespace_,
                                                    .owners = { owner, 1 } };
            mst_vec_push(&h->log, undo);
            (void)mst_claim_set(d, &undo.object.u.claim);
        }
        copy->status.claim_statuses.v[i] = (struct mst_group_claim_status){ entry->name, name };
        set_pod(d, copy);
    }
}

void mst_device_hypothesis_undo(struct mst_devices *d, struct mst_device_hypothesis *h)
{
    while (h->log.n) {
        const struct mst_device_undo *undo = &h->log.v[--h->log.n];
        if (undo->pod)
            set_pod(d, undo->pod);
        else if (undo->object.kind == MST_KIND_RESOURCE_CLAIM)
            (void)mst_claim_remove(d, &undo->object.u.meta);
        else
            (void)mst_inventory_set(d, &undo->object);
        mst_free(undo->owned);
    }
    mst_vec_done(&h->log);
    mst_map_done(&h->edited);
    mst_arena_done(&h->arena);
    *h = (struct mst_device_hypothesis){ 0 };
}
