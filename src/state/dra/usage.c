/*
 * usage.c - how many devices of a class exist and are used, and which pods hold them.
 *
 * A device is used if it is allocated, even in part, or if other partitions have taken its
 * counters. Admin access does not count.
 */
#include "base/sort.h"
#include "dra/allocator_internal.h"
#include "dra/gpus.h"
#include "dra/report.h"

mst_sym_list mst_devices_classes(const struct mst_devices *d, struct mst_arena *arena)
{
    mst_sym_list names = { 0 };
    const struct mst_class_row *klass;
    const mst_kinds counted =
        MST_KIND_BIT(MST_KIND_RESOURCE_SLICE) | MST_KIND_BIT(MST_KIND_RESOURCE_CLAIM);
    if (!d || d->cluster->apis.unreadable & counted)
        return names;
    names.v = MST_NEW_N(arena, mst_sym, mst_map_count(&d->classes));
    for (uint32_t at = 0; (klass = mst_dra_next(&d->classes, &at));)
        if (!mst_class_is_for_admins(d, klass->name))
            names.v[names.n++] = klass->name;
    mst_sort(names.v, names.n, sizeof(*names.v), mst_sym_compare, d->syms);
    return names;
}

/* A device that takes counters, and so may overlap others. */
struct partition {
    struct mst_node_pool *pool;
    const struct mst_offer *offer;
    int64_t share;
    uint32_t position;
    bool taken;
};
typedef MST_VEC(struct partition) partitions;

struct tally {
    const struct mst_class_row *klass;
    bool overlaps;        /* Partitions count only as far as they can be allocated together. */
    struct mst_map *seen; /* devices of multi-node pools; NULL: there is one node */
    struct mst_device_usage usage;
};

static int smallest_first(const void *a, const void *b, void *)
{
    const struct partition *x = a, *y = b;
    return x->share != y->share ? mst_order(x->share, y->share)
                                : mst_order(x->position, y->position);
}

/* Returns how many the counters cover together, and leaves those as they were. */
static int64_t count_together(partitions *all, bool only_free)
{
    int64_t count = 0;
    MST_EACH_ITEM (p, *all) {
        p->taken = !(only_free && p->offer->account->charges.n) &&
                   mst_counters_cover(p->pool, p->offer->device);
        if (p->taken)
            (void)mst_counters_add(p->pool, p->offer->device, -1);
        count += p->taken;
    }
    MST_EACH_ITEM (p, *all)
        if (p->taken)
            (void)mst_counters_add(p->pool, p->offer->device, +1);
    return count;
}

/* With +1, the node's counters are as if nothing were allocated. -1 undoes that. */
static void refund(const struct mst_node_devices *node, int sign)
{
    const struct mst_offer *offer;
    for (struct mst_cursor at = { 0 }; (offer = mst_offer_next(node, &at));)
        if (offer->account->charges.n)
            (void)mst_counters_add(&node->pools.v[at.pool], offer->device, sign);
}

static void tally_partitions(const struct mst_node_devices *node, partitions *all, struct tally *t)
{
    int64_t allocated = 0;
    MST_EACH_ITEM (p, *all)
        allocated += p->offer->account->charges.n > 0;
    mst_sort(all->v, all->n, sizeof(*all->v), smallest_first, NULL);
    const int64_t free = count_together(all, true);
    refund(node, +1);
    const int64_t total = MST_MAX(count_together(all, false), allocated + free);
    refund(node, -1);
    t->usage.total += total;
    t->usage.used += total - free;
}

static void tally_node(struct mst_devices *d, uint32_t row, struct tally *t)
{
    const struct mst_node_devices *node = mst_node_devices(d, row);
    const struct mst_offer *offer;
    partitions overlapping = { 0 };
    for (struct mst_cursor at = { 0 }; (offer = mst_offer_next(node, &at));) {
        struct mst_node_pool *pool = &node->pools.v[at.pool];
        if (!mst_offer_reaches(d, offer, row) || !mst_class_includes(d, t->klass, offer))
            continue;
        if (t->seen && pool->pool->node == MST_SYM_NONE &&
            !mst_map_set(t->seen, MST_KEY(offer->account->id), 0))
            continue;
        if (t->overlaps && offer->device->consumes.n) {
            const struct partition p = { pool, offer, mst_counters_share(pool, offer->device),
                                         .position = overlapping.n };
            mst_vec_push(&overlapping, p);
            continue;
        }
        t->usage.total++;
        t->usage.used += offer->account->charges.n > 0;
    }
    if (overlapping.n)
        tally_partitions(node, &overlapping, t);
    mst_vec_done(&overlapping);
}

static struct mst_device_usage tally_class(struct mst_devices *d, mst_sym class_name, uint32_t row,
                                           bool overlaps)
{
    MST_AUTO(mst_map) seen = { 0 };
    struct tally t = { .klass = mst_map_get_ptr(&d->classes, MST_KEY(class_name)),
                       .overlaps = overlaps,
                       .seen = &seen };
    mst_assert(t.klass);
    if (row != MST_ROW_NONE)
        tally_node(d, row, &t);
    for (uint32_t i = 0; row == MST_ROW_NONE && i < d->cluster->nodes.count; i++)
        tally_node(d, i, &t);
    return t.usage; /* NOLINT(clang-analyzer-core.StackAddressEscape): `usage` has no pointer. */
}

struct mst_device_usage mst_devices_usage(struct mst_devices *d, mst_sym class_name, uint32_t row)
{
    return tally_class(d, class_name, row, true);
}

int64_t mst_devices_published(struct mst_devices *d, mst_sym class_name, uint32_t row)
{
    return tally_class(d, class_name, row, false).total;
}

struct mst_device_usage mst_devices_resource_usage(struct mst_devices *d, mst_sym resource,
                                                   uint32_t row)
{
    struct tally t = { .klass = mst_map_get_ptr(&d->provided, MST_KEY(resource)) };
    mst_assert(t.klass);
    tally_node(d, row, &t);
    return t.usage;
}

static int64_t devices_of_claim(const struct mst_claim *claim, mst_sym class_name)
{
    const struct mst_grant *grant = mst_claim_grant(claim);
    int64_t count = 0;
    for (uint32_t i = 0; grant && i < grant->allocation->results.n; i++) {
        const struct mst_option *option =
            mst_plan_option(claim->plan, grant->allocation->results.v[i].request);
        count += option && option->spec->class_name == class_name && !option->spec->admin_access;
    }
    for (uint32_t i = 0; !grant && i < claim->plan->requests.n; i++) {
        const mst_options options = claim->plan->requests.v[i];
        if (options.n && options.v->spec->class_name == class_name &&
            !options.v->spec->admin_access)
            count += options.v->all ? 1 : MST_MIN(options.v->count, (int64_t)INT32_MAX);
    }
    return count;
}

int64_t mst_devices_of_pod(const struct mst_devices *d, mst_sym class_name, uint32_t row)
{
    const struct mst_pod_claims *pod = mst_pod_claims(d, row);
    int64_t count = 0;
    for (uint32_t i = 0; pod && i < pod->uses.n; i++) {
        const struct mst_claim *claim = pod->uses.v[i].claim;
        if (claim && claim->plan && claim->users.v[0] == row)
            count += devices_of_claim(claim, class_name);
    }
    return count;
}

bool mst_devices_only_shares(const struct mst_devices *d, uint32_t row)
{
    const struct mst_pod_claims *pod = mst_pod_claims(d, row);
    if (!pod)
        return false;
    MST_EACH_ITEM (use, pod->uses)
        if (!use->extended && (!use->claim || use->claim->users.v[0] == row))
            return false;
    return true;
}

void mst_devices_describe(const struct mst_devices *d, const struct mst_class *klass,
                          struct mst_buf *out)
{
    for (uint32_t n = 0; klass->demand && n < klass->demand->count; n++) {
        const struct mst_plan *plan = klass->demand->needs[n].plan;
        for (uint32_t i = 0; i < plan->requests.n; i++) {
            for (uint32_t k = 0; k < plan->requests.v[i].n; k++) {
                const struct mst_option *option = &plan->requests.v[i].v[k];
                mst_buf_printf(out, "%s%s ",
                               k        ? " or "
                               : out->n ? ", "
                                        : "",
                               mst_dra_text(d, option->spec->class_name).p);
                if (option->all)
                    mst_buf_text(out, "all");
                else
                    mst_buf_printf(out, "%lld", (long long)option->count);
            }
        }
    }
}

/* ---- holders on other nodes ---- */

static int by_pod_name(const void *a, const void *b, void *ctx)
{
    const struct mst_cluster *c = ctx;
    const struct mst_pod_row *x = &c->pods.v[*(const uint32_t *)a],
                             *y = &c->pods.v[*(const uint32_t *)b];
    return x->ns != y->ns ? mst_sym_compare(&x->ns, &y->ns, c->syms)
                          : mst_str_cmp(x->name, y->name);
}

typedef MST_VEC(uint32_t) pod_rows;

static void add_holders(const struct mst_account *account, pod_rows *out)
{
    for (uint32_t i = 0; i < account->charges.n; i++) {
        const struct mst_claim *claim = account->charges.v[i].claim;
        for (uint32_t k = 0; claim && k < claim->users.n; k++)
            mst_vec_push(out, claim->users.v[k]);
    }
}

void mst_devices_remote_holders(struct mst_devices *d, uint32_t pod, uint32_t row,
                                void (*visit)(void *ctx, uint32_t holder), void *ctx)
{
    const struct mst_class *klass = mst_cluster_class(d->cluster, d->cluster->pods.v[pod].class_id);
    if (!mst_devices_needed(d, klass) || !d->options.preempt_for_devices)
        return;
    mst_arena_reset(&d->scratch);
    struct mst_device_query *q = mst_device_query(d, klass, &d->scratch);
    const struct mst_node_devices *node = mst_node_devices(d, row);
    pod_rows holders = { 0 };
    for (uint32_t i = 0; i < node->pools.n; i++) {
        const struct mst_pool *pool = node->pools.v[i].pool;
        if (!mst_query_may_use(q, pool))
            continue;
        for (uint32_t s = 0; s < pool->slices.n; s++)
            for (uint32_t k = 0; k < pool->slices.v[s]->spec->devices.n; k++)
                add_holders(pool->slices.v[s]->offers[k].account, &holders);
    }
    mst_sort(holders.v, holders.n, sizeof(*holders.v), by_pod_name, d->cluster);
    for (uint32_t i = 0; i < holders.n; i++) {
        const uint32_t at = d->cluster->pods.v[holders.v[i]].node;
        if (at != row && at != MST_ROW_NONE && (!i || holders.v[i] != holders.v[i - 1]))
            visit(ctx, holders.v[i]);
    }
    mst_vec_done(&holders);
}
