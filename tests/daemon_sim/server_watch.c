/*
 * server_watch.c - lists in pages, watches with initial events and bookmarks, and compaction.
 */
#include <stdlib.h>

#include "loop.h"
#include "server.h"
#include "workload.h"

#define BOOKMARK_PERIOD_NS (60 * SECOND)

/* The field selectors that the scheduler uses. */
typedef enum { ALL, UNFINISHED, SUCCEEDED, FAILED, QUEUES, QUEUE_USAGE } selector;

struct watch {
    struct exchange *exchange;
    mst_kind kind;
    selector selector;
    int64_t end_ns;
};

static struct {
    MST_VEC(struct watch *) watches;
    uint64_t page;      /* a server may return fewer objects than the limit */
    bool streams_lists; /* sendInitialEvents is enabled */
} server;

void server_init(void)
{
    server.page = sim_chance(50) ? 500 : (uint64_t)sim_between(3, 20);
    server.streams_lists = sim_chance(70);
}

void server_done(void)
{
    mst_vec_done(&server.watches);
}

/* NULL if the request has no such parameter. `name` ends with "=". */
static const char *parameter(const struct exchange *x, const char *name)
{
    const char *at = strstr(x->path, name);
    return at ? at + strlen(name) : NULL;
}

static uint64_t number_of(const struct exchange *x, const char *name)
{
    const char *text = parameter(x, name);
    return text ? strtoull(text, NULL, 10) : 0;
}

static selector selector_of(const struct exchange *x)
{
    if (parameter(x, "fieldSelector=metadata.name"))
        return parameter(x, "muster-queues") ? QUEUES : QUEUE_USAGE;
    const char *text = parameter(x, "fieldSelector=status.phase");
    if (!text)
        return ALL;
    return strncmp(text, "%21", 3) == 0 ? UNFINISHED : strstr(text, "Failed") ? FAILED : SUCCEEDED;
}

static bool is_selected(const struct version *version, selector s)
{
    if (!version || version->deleted)
        return false;
    if (s == QUEUES || s == QUEUE_USAGE)
        return !strcmp(version->object->name, s == QUEUES ? "muster-queues" : "muster-queue-usage");
    return s == ALL || s == (phase_is(version->value, "Succeeded") ? SUCCEEDED
                             : phase_is(version->value, "Failed")  ? FAILED
                                                                   : UNFINISHED);
}

/* ---- lists ---- */

/* A continuation is "VERSION-INDEX". */
static void list(struct exchange *x, mst_kind kind)
{
    MST_AUTO(mst_buf) out = { 0 };
    const char *continuation = parameter(x, "continue=");
    const uint64_t at = continuation ? number_of(x, "continue=") : store.log.n;
    const uint64_t limit = number_of(x, "limit=");
    uint64_t i = continuation ? strtoull(strchr(continuation, '-') + 1, NULL, 10) : 0, n = 0;
    if (at < store.compacted) {
        sim.counts[COUNT_410]++;
        server_refuse(x, 410, "Expired", "the continue parameter is too old");
        return;
    }
    mst_buf_printf(&out, "{\"kind\":\"%sList\",\"apiVersion\":\"%s\",\"items\":[",
                   mst_kind_info(kind)->name, server_api_version(kind).p);
    for (; i < store.objects[kind].n && (!limit || n < MST_MIN(limit, server.page)); i++) {
        const struct version *version = store.objects[kind].v[i]->newest;
        while (version && version->number > at)
            version = version->previous;
        if (is_selected(version, selector_of(x)))
            mst_buf_printf(&out, "%s%s", n++ ? "," : "", version->json.p);
    }
    mst_buf_printf(&out, "],\"metadata\":{\"resourceVersion\":\"%u\"", (unsigned)at);
    if (i < store.objects[kind].n)
        mst_buf_printf(&out, ",\"continue\":\"%u-%u\"", (unsigned)at, (unsigned)i);
    mst_buf_text(&out, "}}");
    network_respond(x, 200, mst_arena_str(&sim.arena, mst_buf_span(&out)));
}

/* ---- watches ---- */

static void send_event(const struct watch *w, const char *type, struct mst_str object)
{
    MST_AUTO(mst_buf) event = { 0 };
    mst_buf_reserve(&event, object.n + 64);
    mst_buf_text(&event, "{\"type\":\"");
    mst_buf_text(&event, type);
    mst_buf_text(&event, "\",\"object\":");
    mst_buf_str(&event, object);
    mst_buf_text(&event, "}\n");
    network_stream(w->exchange, mst_arena_str(&sim.arena, mst_buf_span(&event)));
}

static void send_bookmark(const struct watch *w, bool initial_end)
{
    send_event(w, "BOOKMARK",
               sim_json("{'kind':'%s','apiVersion':'%s','metadata':{'resourceVersion':'%u'%s}}",
                        mst_kind_info(w->kind)->name, server_api_version(w->kind).p, store.log.n,
                        initial_end ? ",'annotations':{'k8s.io/initial-events-end':'true'}" : ""));
}

/* An object that enters or leaves the selection is added or deleted. */
static void send_change(const struct watch *w, const struct version *version)
{
    if (version->object->kind != w->kind || w->exchange->closed)
        return;
    const bool was = is_selected(version->previous, w->selector);
    const bool is = is_selected(version, w->selector);
    if (was || is)
        send_event(w, !was ? "ADDED" : is ? "MODIFIED" : "DELETED", version->json);
}

void server_notify(const struct version *version)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < server.watches.n; i++) {
        struct watch *w = server.watches.v[i];
        send_change(w, version);
        if (!w->exchange->closed)
            server.watches.v[n++] = w;
    }
    server.watches.n = n;
}

static void keep_watch(void *ctx)
{
    struct watch *w = ctx;
    if (w->exchange->closed)
        return;
    if (sim.now_ns >= w->end_ns) {
        network_end_stream(w->exchange);
        return;
    }
    send_bookmark(w, false);
    loop_after(MST_MIN(BOOKMARK_PERIOD_NS, w->end_ns - sim.now_ns), keep_watch, w);
}

static void watch(struct exchange *x, mst_kind kind)
{
    const bool initial = parameter(x, "sendInitialEvents=") != NULL;
    const uint64_t from = number_of(x, "resourceVersion=");
    const int64_t timeout_ns = (int64_t)number_of(x, "timeoutSeconds=") * SECOND;
    if (initial && !server.streams_lists) {
        server_refuse(x, 422, "Invalid", "sendInitialEvents is forbidden for watch");
        return;
    }
    struct watch *w = MST_NEW(&sim.arena, struct watch);
    *w = (struct watch){ x, kind, selector_of(x), sim.now_ns + timeout_ns };
    network_stream(x, MST_STR(""));
    if (initial) {
        for (uint32_t i = 0; i < store.objects[kind].n; i++)
            if (is_selected(store.objects[kind].v[i]->newest, w->selector))
                send_event(w, "ADDED", store.objects[kind].v[i]->newest->json);
        send_bookmark(w, true);
    } else if (from < store.compacted) {
        sim.counts[COUNT_410]++;
        send_event(w, "ERROR",
                   sim_json("{'kind':'Status','apiVersion':'v1','status':'Failure','code':410,"
                            "'reason':'Expired','message':'too old resource version'}"));
        network_end_stream(x);
        return;
    } else {
        mst_assert(from);
        for (uint64_t i = from; i < store.log.n; i++)
            send_change(w, store.log.v[i]);
    }
    mst_vec_push(&server.watches, w);
    loop_after(MST_MIN(BOOKMARK_PERIOD_NS, timeout_ns), keep_watch, w);
}

void server_read(struct exchange *x, mst_kind kind)
{
    if (parameter(x, "watch="))
        watch(x, kind);
    else
        list(x, kind);
}
