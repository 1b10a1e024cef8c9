/*
 * extended.c - the claim for a pod's extended resources on nodes without a device plugin for them.
 *
 * kube-scheduler counts its consumed capacity twice until it sees the claim, and does not refresh
 * an updated class. muster does neither. The pod is bound only if the server has kept its
 * status.extendedResourceClaimStatus.
 */
#include "base/sort.h"
#include "cluster/copy.h"
#include "dra/allocator_internal.h"

static int by_resource_name(const void *a, const void *b, void *ctx)
{
    const struct mst_query_resource *x = a, *y = b;
    return mst_str_cmp(mst_dra_text(ctx, x->name), mst_dra_text(ctx, y->name));
}

void mst_extended_resources(struct mst_device_query *q)
{
    struct mst_devices *d = q->devices;
    struct mst_query_resource *v =
        MST_NEW_N(q->arena, struct mst_query_resource, q->klass->extended.n);
    uint32_t n = 0;
    bool provided = false;
    for (uint32_t i = 0; i < q->klass->extended.n; i++) {
        const mst_sym name = q->klass->extended.v[i].resource;
        uint32_t k = 0;
        while (k < n && v[k].name != name)
            k++;
        v[k] = (struct mst_query_resource){ name, mst_nodes_resource(&d->cluster->nodes, name),
                                            mst_map_get_ptr(&d->provided, MST_KEY(name)) };
        provided |= v[k].klass != NULL;
        n += k == n;
    }
    mst_sort(v, n, sizeof(*v), by_resource_name, d);
    q->resources.v = v;
    q->resources.n = provided ? n : 0;
}

struct builder {
    struct mst_device_query *query;
    const struct mst_query_resource *resource;
    struct mst_claim_spec *spec;
    MST_VEC(struct mst_request_mapping) mappings;
};

static struct mst_str request_name(const struct builder *b, const struct mst_extended_request *r)
{
    return mst_arena_printf(b->query->arena, "container-%u-request-%u", r->container_i,
                            r->resource_i);
}

static void add_request(const struct builder *b, const struct mst_extended_request *r,
                        int64_t count)
{
    struct mst_exact_request *exactly = MST_NEW(b->query->arena, struct mst_exact_request);
    exactly->class_name = b->resource->klass->name;
    exactly->count = count;
    exactly->shaped_by_class = b->resource->klass->spec->extended_request;
    b->spec->requests.v[b->spec->requests.n++] =
        (struct mst_device_request){ .name = request_name(b, r), .exactly = exactly };
}

static void add_mapping(struct builder *b, const struct mst_extended_request *r,
                        struct mst_str request)
{
    mst_vec_push(&b->mappings, (struct mst_request_mapping){ r->container, r->resource, request });
}

/* An init container borrows the devices of later containers; all share one request for the rest. */
static void add_resource(struct builder *b)
{
    const struct mst_extended_request *v = b->query->klass->extended.v, *largest = NULL;
    const uint32_t n = b->query->klass->extended.n;
    int64_t extra = 0;
    for (uint32_t i = 0; i < n; i++) {
        if (v[i].resource != b->resource->name || v[i].init_only)
            continue;
        add_request(b, &v[i], v[i].count);
        add_mapping(b, &v[i], request_name(b, &v[i]));
    }
    for (uint32_t i = 0; i < n; i++) {
        int64_t missing = v[i].resource == b->resource->name && v[i].init_only ? v[i].count : 0;
        for (uint32_t k = i; k < n && missing > 0; k++) {
            if (v[k].resource != v[i].resource || v[k].init_only)
                continue;
            add_mapping(b, &v[i], request_name(b, &v[k]));
            missing -= v[k].count;
        }
        if (missing > 0)
            add_mapping(b, &v[i], MST_STR_NONE);
        if (missing > extra) {
            extra = missing;
            largest = &v[i];
        }
    }
    if (!largest)
        return;
    add_request(b, largest, extra);
    for (uint32_t i = 0; i < b->mappings.n; i++)
        if (!b->mappings.v[i].request.p)
            b->mappings.v[i].request = request_name(b, largest);
}

static int by_request_name(const void *a, const void *b, void *ctx)
{
    const struct mst_device_request *x = a, *y = b;
    (void)ctx;
    return mst_str_cmp(x->name, y->name);
}

static bool is_delegated(const struct mst_device_query *q, uint32_t i, uint32_t row)
{
    const struct mst_query_resource *r = &q->resources.v[i];
    return r->klass &&
           (row == MST_ROW_NONE || q->devices->cluster->nodes.allocatable[r->column][row] <= 0);
}

static struct mst_extended_claim *build(struct mst_device_query *q, uint32_t row)
{
    struct mst_extended_claim *claim = MST_NEW(q->arena, struct mst_extended_claim);
    struct builder b = { .query = q, .spec = MST_NEW(q->arena, struct mst_claim_spec) };
    b.spec->requests.v = MST_NEW_N(q->arena, struct mst_device_request, q->klass->extended.n);
    for (uint32_t i = 0; i < q->resources.n; i++) {
        b.resource = &q->resources.v[i];
        if (is_delegated(q, i, row))
            add_resource(&b);
    }
    mst_sort(b.spec->requests.v, b.spec->requests.n, sizeof(*b.spec->requests.v), by_request_name,
             NULL);
    claim->mappings.v =
        mst_copy_bytes(q->arena, b.mappings.v, b.mappings.n * sizeof(*b.mappings.v));
    claim->mappings.n = b.mappings.n;
    mst_vec_done(&b.mappings);
    claim->plan.spec = b.spec;
    mst_plan_compile(q->devices, &claim->plan, q->arena);
    mst_plan_resolve(q->devices, &claim->plan);
    return claim;
}

struct mst_extended_claim *mst_extended_claim(struct mst_device_query *q, uint32_t row)
{
    uint64_t resources = 0;
    for (uint32_t i = 0; i < q->resources.n; i++)
        if (is_delegated(q, i, row))
            resources = mst_hash_mix(resources, i) | 1;
    struct mst_extended_claim *claim = q->extended;
    while (claim && claim->resources != resources)
        claim = claim->next;
    if (claim || !resources)
        return claim;
    claim = build(q, row);
    claim->resources = resources;
    claim->next = q->extended;
    q->extended = claim;
    return claim;
}

/* The name is a function of the pod, so that a repeated creation cannot make a second claim. */
struct mst_str mst_extended_claim_name(const struct mst_pod_row *pod, struct mst_arena *arena)
{
    enum { PREFIX_MAX = 200 };
    struct mst_str prefix = { pod->name.p, MST_MIN(pod->name.n, (size_t)PREFIX_MAX) };
    prefix.n -= prefix.n && prefix.p[prefix.n - 1] == '.';
    return mst_arena_printf(arena, "%.*s-extended-resources-%08x", MST_ARG(prefix),
                            (uint32_t)mst_hash(pod->uid.n ? pod->uid.p : "", pod->uid.n));
}
