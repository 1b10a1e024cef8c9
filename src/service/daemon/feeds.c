/*
 * feeds.c - everything that the engine follows at the API server: one reflector per kind.
 */
#include "daemon/feeds.h"

#include "adapters/adapters.h"
#include "adapters/waits.h"
#include "api/conditions.h"
#include "api/kinds.h"
#include "api/proto.h"
#include "api/queue_objects.h"
#include "api/refusal.h"
#include "client/backoff.h"
#include "manifest/queue_maps.h"
#include "manifest/scenario.h"

#define NAMED(name) "fieldSelector=metadata.name%3D" name

enum { REFUSAL_LOG_MS = 60000 }; /* between two lines about the refused watch of one kind */

struct one {
    struct mst_feeds *feeds;
    struct mst_reflector *reflector;
    mst_kind kind;
    struct mst_buf path;
    bool optional;       /* nothing is held without it, so its availability is not reported */
    bool synced, listed; /* a forbidden kind can be synced without a list */
    bool existed;        /* a list has succeeded; discovery may only have assumed the kind */
    bool refusal_logged; /* The log has named a refusal of the watch, but not its end. */
    int64_t next_log_ms; /* No refusal is logged before this monotonic time. */
};

struct mst_feeds {
    struct mst_feeds_options options;
    struct mst_api api;
    struct one list[MST_KIND_COUNT]; /* ConfigMaps have two, and several kinds none */
    uint32_t count, synced_count;
    struct mst_apis apis; /* as last reported */
    bool synced;          /* stays true when a kind is discovered later */
};

/* The query of a watch of finished pods; NULL for other kinds. */
static const char *finished_query(mst_kind kind)
{
    return kind == MST_KIND_SUCCEEDED_POD ? "fieldSelector=status.phase%3DSucceeded"
           : kind == MST_KIND_FAILED_POD  ? "fieldSelector=status.phase%3DFailed"
                                          : NULL;
}

static void report(struct mst_feeds *feeds, mst_kind kind, mst_api_state state)
{
    if (mst_kind_is_essential(kind) || finished_query(kind))
        return;
    const bool was_unreadable = mst_apis_unreadable(&feeds->apis, kind);
    if (!mst_apis_learn(&feeds->apis, kind, state))
        return;
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_object object = mst_api_report(kind, state, &arena);
    const struct mst_log_pair resource = MST_KSTR("resource", object.u.meta.name);
    if (mst_apis_unreadable(&feeds->apis, kind))
        mst_log(feeds->options.log, 0, "Scheduling without a resource", resource,
                MST_KSTR("reason", object.u.foreign.phase),
                MST_KSTR("consequence", mst_str_of(mst_kind_consequence(kind))));
    else if (was_unreadable && state == MST_API_AVAILABLE)
        mst_log(feeds->options.log, 0, "Resource is readable now", resource);
    feeds->options.set(feeds->options.ctx, &object);
}

static const struct mst_object *as_fed(const struct one *one, const struct mst_object *object,
                                       struct mst_object *room)
{
    if (!finished_query(one->kind))
        return object;
    *room = (struct mst_object){ .kind = one->kind,
                                 .api_version = MST_STR(MST_INTERNAL_VERSION),
                                 .source = object->source,
                                 .u.foreign.meta = object->u.meta };
    return room;
}

static void on_set(void *ctx, const struct mst_object *object)
{
    const struct one *one = ctx;
    struct mst_object room;
    if (one->feeds->apis.state[one->kind] == MST_API_NOT_SERVED && !one->optional)
        report(one->feeds, one->kind, MST_API_NOT_LISTED); /* it is back, and this is a part */
    if (one->kind == MST_KIND_SUCCEEDED_POD &&
        (object->u.pod.spec.group_set || one->feeds->options.adapters))
        one->feeds->options.succeeded(one->feeds->options.ctx, object);
    if (one->kind == MST_KIND_FAILED_POD && one->feeds->options.refused &&
        (mst_pod_was_refused(one->feeds->options.syms, &object->u.pod) ||
         (one->feeds->synced && mst_pod_has_crashed(one->feeds->options.syms, &object->u.pod)) ||
         mst_condition_find(&object->u.pod.status.conditions, MST_COND_NODE_CLOSED) ||
         mst_condition_find(&object->u.pod.status.conditions, MST_COND_RESTARTING)))
        one->feeds->options.refused(one->feeds->options.ctx, object);
    one->feeds->options.set(one->feeds->options.ctx, as_fed(one, object, &room));
}

static void on_gone(void *ctx, const struct mst_object *object)
{
    const struct one *one = ctx;
    struct mst_object room;
    one->feeds->options.gone(one->feeds->options.ctx, as_fed(one, object, &room));
}

static void count_synced(struct one *one)
{
    struct mst_feeds *feeds = one->feeds;
    if (one->synced)
        return;
    one->synced = true;
    feeds->synced_count++;
    if (feeds->synced || feeds->synced_count < feeds->count)
        return;
    feeds->synced = true;
    feeds->options.synced(feeds->options.ctx);
}

static void on_synced(void *ctx)
{
    struct one *one = ctx;
    one->listed = true;
    count_synced(one);
}

/* ---- the watches of owners, for which new jobs wait ---- */

static void log_refusal(struct one *one, const char *problem)
{
    const int64_t now_ms = mst_monotonic_ms();
    if (now_ms < one->next_log_ms)
        return;
    MST_AUTO(mst_arena) arena = { 0 };
    one->next_log_ms = now_ms + REFUSAL_LOG_MS;
    one->refusal_logged = true;
    mst_log(one->feeds->options.log, 0, "Watch is refused, so new jobs of this kind wait",
            MST_KSTR("resource", mst_kind_resource(one->kind, &arena)),
            MST_KINT("maxWaitMinutes", MST_REFUSED_WATCH_WAIT_MINUTES),
            MST_KSTR("err", mst_str_of(problem)));
}

static void log_recovery(struct one *one)
{
    if (!one->refusal_logged)
        return;
    MST_AUTO(mst_arena) arena = { 0 };
    one->refusal_logged = false;
    mst_log(one->feeds->options.log, 0, "Watch is open again",
            MST_KSTR("resource", mst_kind_resource(one->kind, &arena)));
}

/* A kind that is forbidden, not served or not listed keeps that state, and its consequence. */
static void on_refused(void *ctx, const char *problem)
{
    struct one *one = ctx;
    const bool unavailable = one->feeds->apis.unavailable & MST_KIND_BIT(one->kind);
    if (!mst_kind_is_owner(one->kind) || !one->existed || unavailable)
        return;
    log_refusal(one, problem);
    report(one->feeds, one->kind, MST_API_WATCH_REFUSED);
}

static void on_watching(void *ctx)
{
    struct one *one = ctx;
    log_recovery(one);
    if (one->feeds->apis.state[one->kind] == MST_API_WATCH_REFUSED)
        report(one->feeds, one->kind, MST_API_AVAILABLE);
}

/* ---- all kinds ---- */

static void on_availability(void *ctx, mst_api_state state)
{
    struct one *one = ctx;
    one->existed |= state == MST_API_AVAILABLE;
    /* A CRD that disappears counts as served: upgrades delete and recreate them. */
    if (state == MST_API_NOT_SERVED && one->existed &&
        mst_kind_info(one->kind)->fetch == MST_FETCH_ADAPTER)
        state = MST_API_AVAILABLE;
    if (!one->optional)
        report(one->feeds, one->kind, state);
    if (!mst_kind_is_essential(one->kind))
        count_synced(one);
}

/* A NULL `version` is the preferred one. */
static struct one *start_query(struct mst_feeds *feeds, mst_kind fed, const char *version,
                               const char *query)
{
    const mst_kind kind = finished_query(fed) ? MST_KIND_POD : fed;
    const struct mst_kind_info *feed = mst_kind_info(kind);
    mst_assert(feeds->count < MST_KIND_COUNT);
    const struct mst_feeds_options *o = &feeds->options;
    struct one *one = &feeds->list[feeds->count++];
    *one = (struct one){ .feeds = feeds, .kind = fed };
    MST_AUTO(mst_buf) api_version = { 0 };
    mst_kind_print_api_version(kind, version, &api_version);
    mst_kind_print_path(kind, version,
                        kind == MST_KIND_CONFIG_MAP ? o->queues_namespace : MST_STR_NONE,
                        &one->path);
    mst_buf_char(&one->path, '\0');
    const struct mst_reflector_options options = {
        .loop = o->loop,
        .client = o->client,
        .api = &feeds->api,
        .log = o->log,
        .kind = kind,
        .path = one->path.p,
        .query = query,
        .protobuf =
            !o->whole && mst_proto_knows(mst_buf_span(&api_version), mst_str_of(feed->name)),
        .optional = !mst_kind_is_essential(kind),
        .watch_list = feed->numerous && o->gates->on[MST_GATE_WatchListClient],
        .seed = o->seed + feeds->count,
        .set = on_set,
        .gone = on_gone,
        .synced = on_synced,
        .availability = on_availability,
        .refused = on_refused,
        .watching = on_watching,
        .ctx = one,
    };
    one->reflector = mst_reflector_new(&options);
    if (feeds->synced)
        report(feeds, fed, MST_API_NOT_LISTED);
    else /* nothing is decided before its first answer */
        report(feeds, fed, MST_API_AVAILABLE);
    return one;
}

static void start(struct mst_feeds *feeds, mst_kind fed, const char *version)
{
    const char *finished = finished_query(fed);
    (void)start_query(feeds, fed, version, finished ? finished : mst_kind_info(fed)->query);
}

/* By name, so that a Role can grant these two and no other ConfigMap. */
static void start_config_maps(struct mst_feeds *feeds)
{
    if (feeds->options.queues == MST_KIND_CONFIG_MAP)
        (void)start_query(feeds, MST_KIND_CONFIG_MAP, NULL, NAMED(MST_QUEUES_NAME));
    start_query(feeds, MST_KIND_CONFIG_MAP, NULL, NAMED(MST_QUEUE_USAGE_NAME))->optional = true;
}

static bool set_given(void *ctx, struct mst_object *object)
{
    const struct mst_feeds *feeds = ctx;
    feeds->options.set(feeds->options.ctx, object);
    return true;
}

/* The list arrives as the ConfigMap would, so that a recording has it too. */
static void feed_queue_list(struct mst_feeds *feeds)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = feeds->api;
    api.arena = &arena;
    api.diags = &diags;
    const struct mst_doc *map =
        mst_queue_map_of(feeds->options.queues_namespace, feeds->options.queue_list, &arena);
    (void)mst_api_decode(&api, mst_doc_tape(map, &arena), set_given, feeds);
}

bool mst_feeds_wants(const struct mst_gates *gates, mst_kind kind)
{
    if (kind == MST_KIND_POD_GROUP)
        return gates->on[MST_GATE_GenericWorkload];
    if (kind == MST_KIND_COMPOSITE_POD_GROUP)
        return gates->on[MST_GATE_GenericWorkload] && gates->on[MST_GATE_CompositePodGroup];
    if (kind == MST_KIND_DEVICE_TAINT_RULE)
        return gates->on[MST_GATE_DRADeviceTaintRules];
    const mst_kind_fetch fetch = mst_kind_info(kind)->fetch;
    return fetch == MST_FETCH_WATCH || fetch == MST_FETCH_DISCOVERED;
}

static struct mst_reflector *reflector_of(const struct mst_feeds *feeds, mst_kind kind)
{
    for (uint32_t i = 0; i < feeds->count; i++)
        if (feeds->list[i].kind == kind)
            return feeds->list[i].reflector;
    return NULL;
}

/* Whether pods can refer to objects of the kind, which is then worth reporting as not served. */
static bool is_referred_to(const struct mst_feeds *feeds, mst_kind kind)
{
    if (kind == feeds->options.queues)
        return !feeds->options.queue_list.n;
    if (mst_kind_is_owner(kind))
        return feeds->options.adapters >> MST_ADAPTER_OWNER & 1;
    for (uint32_t i = 0; i < MST_ADAPTER_COUNT; i++)
        if (mst_adapter_kind(i) == kind)
            return feeds->options.adapters >> i & 1;
    return (kind == MST_KIND_RESOURCE_CLAIM || kind == MST_KIND_POD_GROUP ||
            kind == MST_KIND_COMPOSITE_POD_GROUP) &&
           mst_feeds_wants(feeds->options.gates, kind);
}

void mst_feeds_watch_succeeded(struct mst_feeds *feeds)
{
    if (!reflector_of(feeds, MST_KIND_SUCCEEDED_POD))
        start(feeds, MST_KIND_SUCCEEDED_POD, NULL);
}

void mst_feeds_watch_failed(struct mst_feeds *feeds)
{
    if (!reflector_of(feeds, MST_KIND_FAILED_POD))
        start(feeds, MST_KIND_FAILED_POD, NULL);
}

bool mst_feeds_know_succeeded(const struct mst_feeds *feeds)
{
    for (uint32_t i = feeds->count; i-- > 0;) {
        const struct one *one = &feeds->list[i];
        if (one->kind != MST_KIND_SUCCEEDED_POD)
            continue;
        const struct mst_reflector_health health = mst_reflector_health_of(one->reflector);
        return one->listed && health.watching && !health.relisting && !health.forbidden;
    }
    return false;
}

void mst_feeds_discovered(struct mst_feeds *feeds, const struct mst_served_apis *served)
{
    MST_EACH_KIND (kind)
        if (served->version[kind] && !reflector_of(feeds, kind))
            start(feeds, kind, served->version[kind]);
    for (uint32_t i = 0; i < feeds->count; i++) {
        const struct one *one = &feeds->list[i];
        if (!mst_kind_info(one->kind)->optional || one->kind == MST_KIND_PRIORITY_CLASS ||
            one->kind == MST_KIND_RESOURCE_QUOTA)
            continue;
        const char *version = served->version[one->kind];
        MST_AUTO(mst_buf) path = { 0 };
        mst_kind_print_path(one->kind, version, MST_STR_NONE, &path);
        mst_buf_char(&path, '\0');
        mst_reflector_discovered(one->reflector, version ? path.p : NULL);
    }
    MST_EACH_KIND (kind) {
        const bool watched = reflector_of(feeds, kind) != NULL;
        if (!watched && is_referred_to(feeds, kind))
            report(feeds, kind, MST_API_NOT_SERVED);
        const bool names_class = mst_kind_info(kind)->fetch == MST_FETCH_ADAPTER ||
                                 kind == MST_KIND_LEADER_WORKER_SET ||
                                 kind == MST_KIND_SPARK_APPLICATION;
        if (watched && names_class && !reflector_of(feeds, MST_KIND_PRIORITY_CLASS))
            start(feeds, MST_KIND_PRIORITY_CLASS, NULL);
        if (watched && feeds->options.followers &&
            (kind == MST_KIND_JOB_SET || kind == MST_KIND_LEADER_WORKER_SET ||
             kind == MST_KIND_MPI_JOB || kind == MST_KIND_SPARK_APPLICATION) &&
            !reflector_of(feeds, MST_KIND_RESOURCE_QUOTA))
            start(feeds, MST_KIND_RESOURCE_QUOTA, NULL);
    }
}

void mst_feeds_relist(struct mst_feeds *feeds)
{
    for (uint32_t i = 0; i < feeds->count; i++)
        mst_reflector_relist(feeds->list[i].reflector);
}

/* Volumes are not among them: their writes are conditional on the version that was seen. */
void mst_feeds_catch_up(struct mst_feeds *feeds)
{
    static const mst_kind kinds[] = { MST_KIND_POD, MST_KIND_RESOURCE_CLAIM, MST_KIND_POD_GROUP,
                                      MST_KIND_COMPOSITE_POD_GROUP };
    for (size_t i = 0; i < MST_COUNT(kinds); i++) {
        struct mst_reflector *reflector = reflector_of(feeds, kinds[i]);
        if (reflector)
            mst_reflector_relist(reflector);
    }
    for (uint32_t i = 0; i < feeds->count; i++) /* for the history of usage */
        if (feeds->list[i].optional)
            mst_reflector_relist(feeds->list[i].reflector);
}

bool mst_feeds_relisting(const struct mst_feeds *feeds)
{
    for (uint32_t i = 0; i < feeds->count; i++)
        if (mst_reflector_health_of(feeds->list[i].reflector).relisting)
            return true;
    return false;
}

struct mst_feeds *mst_feeds_new(const struct mst_feeds_options *options)
{
    struct mst_feeds *feeds = mst_calloc(1, sizeof(*feeds));
    feeds->options = *options;
    feeds->api = mst_scenario_api(options->syms, options->gates, options->upstream, NULL, NULL);
    MST_EACH_KIND (kind)
        if (mst_feeds_wants(options->gates, kind) && !mst_kind_info(kind)->optional)
            start(feeds, kind, NULL);
    if (options->refused)
        mst_feeds_watch_failed(feeds);
    if (options->quotas) /* every server has them, whatever discovery says */
        start(feeds, MST_KIND_RESOURCE_QUOTA, NULL);
    if (options->queue_list.n)
        feed_queue_list(feeds);
    else if (options->queues != MST_KIND_UNKNOWN)
        start_config_maps(feeds);
    mst_feeds_discovered(feeds, &options->served);
    return feeds;
}

void mst_feeds_free(struct mst_feeds *feeds)
{
    if (!feeds)
        return;
    for (uint32_t i = 0; i < feeds->count; i++) {
        mst_reflector_free(feeds->list[i].reflector);
        mst_buf_done(&feeds->list[i].path);
    }
    mst_free(feeds);
}

void mst_feeds_missing(const struct mst_feeds *feeds, struct mst_buf *out)
{
    const char *between = "";
    for (uint32_t i = 0; i < feeds->count; i++) {
        const struct mst_reflector_health health =
            mst_reflector_health_of(feeds->list[i].reflector);
        const bool essential = mst_kind_is_essential(feeds->list[i].kind);
        const bool complete = feeds->list[i].synced || feeds->synced;
        if (complete && !health.relisting && !(essential && health.forbidden))
            continue;
        mst_buf_printf(out, "%s%s", between, mst_kind_name(feeds->list[i].kind));
        if (health.forbidden)
            mst_buf_text(out, " (forbidden)");
        between = ", ";
    }
}

struct mst_feeds_size mst_feeds_size_of(const struct mst_feeds *feeds)
{
    struct mst_feeds_size sum = { 0 };
    for (uint32_t i = 0; i < feeds->count; i++) {
        sum.objects += mst_reflector_count(feeds->list[i].reflector);
        sum.bytes += mst_reflector_stats_of(feeds->list[i].reflector).bytes;
    }
    return sum;
}
