/*
 * device_host.c - see device_host.h.
 */
#include "device_host.h"

#include <stdarg.h>

#include "api/devices.h"

void device_host_applyf(struct host *h, const char *format, ...)
{
    char text[4096];
    va_list args;
    va_start(args, format);
    const int n = vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    mst_assert(n > 0 && (size_t)n < sizeof(text));
    host_apply(h, mst_arena_printf(&h->arena, "%s", text).p);
}

static bool keep_status(void *status, struct mst_object *object)
{
    *(struct mst_claim_status *)status = object->u.claim.status;
    return true;
}

/* Each claim of these tests has one consumer, so a patch replaces the status. */
static void write_claim(struct host *h, const struct mst_effect *e)
{
    const char *name = mst_arena_printf(&h->arena, "%.*s", MST_ARG(e->name)).p;
    struct mst_claim_status status = { 0 };
    if (e->write.op == MST_WRITE_ALLOCATE_CLAIM) {
        struct mst_yaml_reader reader;
        const struct mst_value *doc;
        mst_yaml_init(&reader,
                      mst_arena_printf(&h->arena,
                                       DRA_KIND "ResourceClaim\nmetadata: {name: c}\nstatus: %.*s",
                                       MST_ARG(e->write.json.body)));
        if (mst_yaml_next(&reader, &h->arena, &h->diags, &doc) == MST_OK)
            (void)mst_api_decode(&h->api, doc, keep_status, &status);
        mst_assert(status.allocation);
    }
    host_get(h, MST_KIND_RESOURCE_CLAIM, name)->u.claim.status = status;
    host_update(h, MST_KIND_RESOURCE_CLAIM, name);
    host_answer(h, e->id, NULL);
}

void device_host_prepare(struct host *h)
{
    h->config.unschedulable_timeout_s = 1000000;
    h->api.claims = true;
    h->write = write_claim;
    host_apply(h, DRA_KIND "DeviceClass\nmetadata: {name: gpu}\nspec: {}");
}

struct host *device_host_new(void)
{
    struct host *h = host_new(false);
    device_host_prepare(h);
    return h;
}

void device_host_pool(struct host *h, const char *name, const char *access, const char *devices)
{
    for (int i = 0; i < 2; i++)
        device_host_applyf(h,
                           DRA_KIND
                           "ResourceSlice\nmetadata: {name: %s-%d}\nspec: {driver: d.io, %s, "
                           "pool: {name: %s, resourceSliceCount: 2}, %s: [%s]}",
                           name, i, access, name, i ? "devices" : "sharedCounters",
                           i ? devices : "{name: s, counters: {cores: {value: 4}}}");
}

void device_host_node(struct host *h, const char *name, const char *rack, const char *devices)
{
    device_host_applyf(h,
                       "apiVersion: v1\nkind: Node\nmetadata: {name: %s, labels: {rack: %s}}\n"
                       "status: {allocatable: {cpu: 8, pods: 99}}",
                       name, rack);
    device_host_pool(h, name, mst_arena_printf(&h->arena, "nodeName: %s", name).p, devices);
}

void device_host_claim(struct host *h, const char *name, const char *request)
{
    device_host_applyf(
        h,
        DRA_KIND "ResourceClaim\nmetadata: {name: %s, namespace: default, finalizers: [%s]}\n"
                 "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, %s}}]}}",
        name, MST_CLAIM_FINALIZER, request);
}

void device_host_pod(struct host *h, struct host_pod_spec pod, const char *request)
{
    device_host_claim(h, pod.name, request);
    pod.more = mst_arena_printf(&h->arena, "resourceClaims: [{name: c, resourceClaimName: %s}], %s",
                                pod.name, pod.more ? pod.more : "")
                   .p;
    host_add(h, pod);
}

void device_host_deallocate(struct host *h, const char *claim)
{
    host_get(h, MST_KIND_RESOURCE_CLAIM, claim)->u.claim.status = (struct mst_claim_status){ 0 };
    host_update(h, MST_KIND_RESOURCE_CLAIM, claim);
}

struct mst_str device_host_device(struct host *h, const char *claim)
{
    const struct mst_allocation *allocation =
        host_get(h, MST_KIND_RESOURCE_CLAIM, claim)->u.claim.status.allocation;
    if (!allocation)
        return MST_STR("");
    const struct mst_device_id id = allocation->results.v[0].id;
    return mst_arena_printf(&h->arena, "%s/%s", mst_sym_str(h->syms, id.pool).p,
                            mst_sym_str(h->syms, id.name).p);
}
