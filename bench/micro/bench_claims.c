/*
 * bench_claims.c - what expensive ResourceClaims cost on 5,000 nodes.
 *
 * One namespace has 200 pods with different claims, and a pod of another namespace is queued behind
 * them. Reports the CPU time of the longest attempt, of all until that pod is placed, and of 20 s.
 */
#include <time.h>

#include "bench.h"
#include "codec/json.h"
#include "engine_helper.h"

enum { NODES = 5000, PODS = 200, SECONDS = 20, PARTITIONS = 7 };

#define HEAD(version, kind) "{\"apiVersion\":\"" version "\",\"kind\":\"" kind "\",\"metadata\":"
#define DRA(kind) HEAD("resource.k8s.io/v1", kind)
#define ROW "[0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,26,27,28,29]"
#define SLOW ROW ".all(a, " ROW ".all(b, " ROW ".all(c, a + b + c >= 0))) && "
#define ATTRIBUTES "device.attributes['d.io']"

/* The attribute `parent` repeats on each node; `parentUUID` and `uuid` do not. */
struct shape {
    const char *name;
    uint32_t devices, count;
    const char *selector, *constraint;
    bool honest; /* a single pod, which must be placed */
};

static bool send_object(void *host, struct mst_object *object)
{
    mst_api_default(&((struct host *)host)->api, object);
    host_send(host, MST_EVENT_SET, object);
    return true;
}

static void send_json(struct host *h, struct mst_str text)
{
    const struct mst_value *doc;
    struct mst_err err;
    if (mst_json_parse(text, &(struct mst_json_options){ 0 }, &h->arena, &h->diags, &doc, &err))
        host_die(h, err.text);
    (void)mst_api_decode(&h->api, doc, send_object, h);
    if (h->diags.error_count)
        host_die(h, "cannot read the object");
    mst_arena_reset(&h->arena);
}

static void send_node(struct host *h, const struct shape *shape, uint32_t n)
{
    MST_AUTO(mst_buf) text = { 0 };
    send_json(
        h, mst_arena_printf(
               &h->arena,
               HEAD("v1",
                    "Node") "{\"name\":\"n%u\"},\"status\":{\"allocatable\":{\"pods\":\"110\"}}}",
               n));
    mst_buf_printf(
        &text,
        DRA("ResourceSlice") "{\"name\":\"n%u\"},\"spec\":{\"driver\":\"d.io\",\"nodeName\":\"n%"
                             "u\","
                             "\"pool\":{\"name\":\"n%u\",\"resourceSliceCount\":1},\"devices\":[",
        n, n, n);
    for (uint32_t i = 0; i < shape->devices; i++)
        mst_buf_printf(
            &text,
            "%s{\"name\":\"g%u\",\"attributes\":{\"profile\":{\"string\":\"1g.5gb\"},\"parent\":{"
            "\"int\":%u},"
            "\"parentUUID\":{\"string\":\"GPU-%u-%u\"},\"uuid\":{\"string\":\"MIG-%u-%u\"}}}",
            i ? "," : "", i, i / PARTITIONS, n, i / PARTITIONS, n, i);
    mst_buf_text(&text, "]}}");
    send_json(h, mst_buf_span(&text));
}

/* The number makes each selector, and so each claim, different. */
static void send_pod(struct host *h, const struct shape *shape, const char *ns, uint32_t n)
{
    send_json(
        h,
        mst_arena_printf(
            &h->arena,
            DRA("ResourceClaim") "{\"name\":\"p%u\",\"namespace\":\"%s\"},\"spec\":{\"devices\":{"
                                 "\"constraints\":[%s],\"requests\":[{\"name\":\"r\",\"exactly\":{"
                                 "\"deviceClassName\":\"gpu\",\"count\":%u,"
                                 "\"selectors\":[{\"cel\":{\"expression\":\"%u >= 0 && "
                                 "%s\"}}]}}]}}}",
            n, ns, shape->constraint, shape->count, n, shape->selector));
    send_json(
        h, mst_arena_printf(
               &h->arena,
               HEAD("v1",
                    "Pod") "{\"name\":\"p%u\",\"namespace\":\"%s\",\"uid\":\"%s-%u\"},\"spec\":{"
                           "\"containers\":[{\"name\":\"c\",\"image\":\"i\"}],\"resourceClaims\":[{"
                           "\"name\":\"c\",\"resourceClaimName\":\"p%u\"}]}}",
               n, ns, ns, n, n));
}

static void report(const struct shape *shape, const char *figure, clock_t ticks)
{
    MST_AUTO(mst_arena) arena = { 0 };
    double seconds = (double)ticks / CLOCKS_PER_SEC;
    const struct mst_bench_case c = { .name =
                                          mst_arena_printf(&arena, "%s-%s", shape->name, figure).p,
                                      .unit = "s",
                                      .kind = MST_BENCH_TIME };
    mst_bench_report(&c, &seconds, 1, NULL, 0);
}

/* The engine's clock advances by the CPU time of each step. */
static void measure(const struct shape *shape)
{
    struct host *h = host_new(false);
    h->unchecked = true;
    send_json(h, MST_STR(DRA("DeviceClass") "{\"name\":\"gpu\"},\"spec\":{}}"));
    for (uint32_t i = mst_bench_reduced() ? NODES - 10 : 0; i < NODES; i++)
        send_node(h, shape, i);
    for (uint32_t i = 0; !shape->honest && i < (mst_bench_reduced() ? 2 : PODS); i++)
        send_pod(h, shape, "tenant", i);
    send_pod(h,
             shape->honest ? shape
                           : &(struct shape){ .count = 1, .selector = "true", .constraint = "" },
             "neighbour", 0);
    clock_t longest = 0, total = 0, placed = 0;
    for (const int64_t end_ns = h->now + SECONDS * HOST_SECOND; h->now < end_ns;) {
        const clock_t start = clock();
        const bool any = mst_engine_step(h->engine, h->now, &h->out);
        const clock_t took = clock() - start;
        longest = MST_MAX(longest, took);
        total += took;
        for (uint32_t i = 0; i < h->out.list.n; i++)
            if (h->out.list.v[i].kind == MST_EFFECT_WRITE &&
                mst_str_is(h->out.list.v[i].ns, "neighbour"))
                placed = total;
        h->now += any ? (int64_t)took * (HOST_SECOND / CLOCKS_PER_SEC) : HOST_SECOND / 10;
    }
    if (!placed)
        host_die(h, "the neighbour got no device");
    report(shape, "attempt", longest);
    report(shape, "placed", placed);
    report(shape, "total", total);
    host_free(h);
}

static void claims_5k(void)
{
    static const struct shape shapes[] = {
        { "distinct", 56, 9, "true", "{\"distinctAttribute\":\"d.io/parent\"}", false },
        { "distinct-unequal", 56, 9, "true", "{\"distinctAttribute\":\"d.io/parentUUID\"}", false },
        { "selector", 8, 1, SLOW "device.driver == 'other'", "", false },
        { "selector-unequal", 8, 1, SLOW ATTRIBUTES ".uuid == 'other'", "", false },
        { "honest-partitions", 56, 4, ATTRIBUTES ".profile == '1g.5gb'",
          "{\"matchAttribute\":\"d.io/parentUUID\"}", true },
        { "honest-uuid", 8, 1, ATTRIBUTES ".uuid == 'MIG-4999-7'", "", true },
    };
    for (size_t i = 0; i < MST_COUNT(shapes); i++)
        measure(&shapes[i]);
}

MST_BENCH_MAIN(B("claims-5k", claims_5k))
