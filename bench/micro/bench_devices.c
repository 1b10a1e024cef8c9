/*
 * bench_devices.c - gangs of 8 pods with one ResourceClaim each, on 5,000 nodes with 8 devices.
 *
 * Measures CPU time from the first claim to the last binding, with the watch events after each
 * write. As in bench_engine, decoding does not count. Memory is the peak beyond a run without DRA.
 */
#include <stdlib.h>
#include <sys/resource.h>
#include <time.h>

#include "api/devices.h"
#include "bench.h"
#include "codec/json.h"
#include "engine_helper.h"
#include "engine_load.h"

enum { DEVICES = 8, GANG = 8, RUNS = 3 };

#define HEAD(kind) "{apiVersion: resource.k8s.io/v1, kind: " kind ", metadata: "

struct run {
    struct host *host;
    struct mst_load load;
    bool devices;
    uint32_t bound;
    clock_t decoding;
};

static bool send_object(void *host, struct mst_object *object)
{
    mst_api_default(&((struct host *)host)->api, object);
    host_send(host, MST_EVENT_SET, object);
    return true;
}

/* Unlike host_apply, keeps no copy that would count as memory. */
static void send_text(struct host *h, struct mst_str text)
{
    struct mst_yaml_reader reader;
    const struct mst_value *doc;
    mst_yaml_init(&reader, text);
    if (mst_yaml_next(&reader, &h->arena, &h->diags, &doc) == MST_OK)
        (void)mst_api_decode(&h->api, doc, send_object, h);
    if (h->diags.error_count)
        host_die(h, "cannot read the object");
    mst_arena_reset(&h->arena);
}

static void send_slice(struct host *h, uint32_t node)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_printf(&text,
                   HEAD("ResourceSlice") "{name: s%u}, spec: {driver: gpu.example.com, nodeName: "
                                         "node-%06u, pool: {name: node-%06u, generation: 1, "
                                         "resourceSliceCount: 1}, devices: [",
                   node, node, node);
    for (uint32_t i = 0; i < DEVICES; i++)
        mst_buf_printf(&text,
                       "{name: gpu-%u, capacity: {memory: {value: 80Gi}}, attributes: {type: "
                       "{string: gpu}, uuid: {string: GPU-%08x-7a51-4f0e-9c1d-%012x}, index: {int: "
                       "%u}, productName: {string: H100 80GB HBM3}, architecture: {string: "
                       "Hopper}, driverVersion: {version: 580.65.6}, computeCapability: {version: "
                       "9.0.0}, resource.kubernetes.io/pcieRoot: {string: pci%u}}},",
                       i, node, i, i, i / 2);
    mst_buf_text(&text, "]}}");
    send_text(h, mst_buf_span(&text));
}

static bool keep_object(void *kept, struct mst_object *object)
{
    *(struct mst_object *)kept = *object;
    return true;
}

/* A claim has the name of its pod. */
static void send_claim(struct run *r, struct mst_str ns, struct mst_str name, struct mst_str status)
{
    struct host *h = r->host;
    struct mst_object claim = { 0 };
    const clock_t start = clock();
    const struct mst_str text = mst_arena_printf(
        &h->arena,
        "{\"apiVersion\":\"resource.k8s.io/v1\",\"kind\":\"ResourceClaim\",\"metadata\":{"
        "\"namespace\":\"%.*s\",\"name\":\"%.*s\",\"uid\":\"uid-of-claim-%.*s\"},"
        "\"spec\":{\"devices\":{\"requests\":[{\"name\":\"gpu\","
        "\"exactly\":{\"deviceClassName\":\"gpu\"}}]}},\"status\":%.*s}",
        MST_ARG(ns), MST_ARG(name), MST_ARG(name), MST_ARG(status));
    const struct mst_value *doc;
    struct mst_err err;
    if (mst_json_parse(text, &(struct mst_json_options){ 0 }, &h->arena, &h->diags, &doc, &err))
        host_die(h, err.text);
    (void)mst_api_decode(&h->api, doc, keep_object, &claim);
    r->decoding += clock() - start;
    (void)send_object(h, &claim);
    mst_arena_reset(&h->arena);
}

static void send_pod(struct run *r, uint32_t number, struct mst_str node)
{
    struct mst_object object = *mst_load_pod(&r->load, number);
    struct mst_pod *pod = &object.u.pod;
    struct mst_pod_claim claim = { .name = MST_STR("gpu"), .resource_claim_name = pod->meta.name };
    pod->spec.claims.v = &claim;
    pod->spec.claims.n = r->devices;
    if (node.n)
        pod->spec.node_name = mst_sym_of(r->host->syms, node);
    else if (r->devices)
        send_claim(r, mst_sym_str(r->host->syms, pod->meta.namespace_), pod->meta.name,
                   MST_STR("{}"));
    host_send(r->host, MST_EVENT_SET, &object);
}

static void carry_out(struct run *r, const struct mst_effect *e)
{
    if (e->kind == MST_EFFECT_WRITE) {
        send_claim(r, e->ns, e->name, e->write.json.body);
        host_answer(r->host, e->id, NULL);
    } else if (e->kind == MST_EFFECT_BIND) {
        host_answer(r->host, e->id, NULL);
        send_pod(r, (uint32_t)strtoul(strrchr(e->name.p, '-') + 1, NULL, 10), e->node);
        r->bound++;
    }
}

static void schedule(void *ctx)
{
    struct run *r = ctx;
    struct host *h = r->host;
    for (uint32_t i = 0; i < r->load.shape.pod_count; i++) {
        if (i % GANG == 0)
            host_send(h, MST_EVENT_SET, mst_load_group(&r->load, i / GANG));
        send_pod(r, i, MST_STR_NONE);
    }
    while (mst_engine_step(h->engine, h->now, &h->out) || h->out.list.n)
        for (uint32_t i = 0; i < h->out.list.n; i++)
            carry_out(r, &h->out.list.v[i]);
}

static double pods_per_second(bool devices)
{
    const struct mst_load_shape shape = { .node_count = 5000,
                                          .pod_count = mst_bench_reduced() ? 2000 : 32000,
                                          .gang_size = GANG,
                                          .class_count = 4 };
    struct host *h = host_new(false);
    struct run r = { .host = h, .devices = devices };
    h->unchecked = true;
    mst_load_init(&r.load, h->syms, &shape);
    r.load.scheduler_name = mst_sym_of_text(h->syms, "default-scheduler");
    if (devices)
        send_text(
            h, MST_STR(HEAD(
                   "DeviceClass") "{name: gpu}, spec: {selectors: [{cel: {expression: "
                                  "\"device.attributes['gpu.example.com'].type == 'gpu'\"}}]}}"));
    for (uint32_t i = 0; i < shape.node_count; i++) {
        host_send(h, MST_EVENT_SET, mst_load_node(&r.load, i));
        if (devices)
            send_slice(h, i);
    }
    const clock_t start = clock();
    (void)mst_bench_time(schedule, &r);
    const double seconds = (double)(clock() - start - r.decoding) / CLOCKS_PER_SEC;
    if (r.bound != shape.pod_count)
        host_die(h, "not all pods were bound");
    host_free(h);
    return r.bound / seconds;
}

static double peak_mb(void)
{
    struct rusage usage;
    getrusage(RUSAGE_SELF, &usage);
    return (double)usage.ru_maxrss * 1024 / 1e6;
}

static void devices_5k(void)
{
    if (mst_bench_reduced()) {
        (void)pods_per_second(true);
        return;
    }
    double plain = pods_per_second(false), memory = -peak_mb(), rates[RUNS];
    rates[0] = pods_per_second(true);
    memory += peak_mb();
    for (uint32_t i = 1; i < RUNS; i++)
        rates[i] = pods_per_second(true);
    mst_bench_report(&(struct mst_bench_case){ .name = "devices-5k",
                                               .unit = "pods/s",
                                               .peer = "no claims" },
                     rates, RUNS, &plain, 1);
    mst_bench_report(&(struct mst_bench_case){ .name = "devices-5k-memory", .unit = "MB" }, &memory,
                     1, NULL, 0);
}

MST_BENCH_MAIN(B("devices-5k", devices_5k))
