/*
 * feeds.c - everything that the engine follows at the API server: one reflector per kind.
 */
#include "daemon/feeds.h"

#include "api/kinds.h"
#include "api/proto.h"
#include "manifest/scenario.h"

struct one {
    struct mst_feeds *feeds;
    struct mst_reflector *reflector;
    mst_kind kind;
    struct mst_buf path;
    bool synced;
};

struct mst_feeds {
    struct mst_feeds_options options;
    struct mst_api api;
    struct one list[MST_KIND_COUNT];
    uint32_t count, synced_count;
    bool synced; /* stays true when a kind is discovered later */
};

static void on_set(void *ctx, const struct mst_object *object)
{
    const struct one *one = ctx;
    one->feeds->options.set(one->feeds->options.ctx, object);
}

static void on_gone(void *ctx, const struct mst_object *object)
{
    const struct one *one = ctx;
    one->feeds->options.gone(one->feeds->options.ctx, object);
}

static void on_synced(void *ctx)
{
    struct one *one = ctx;
    struct mst_feeds *feeds = one->feeds;
    mst_assert(!one->synced);
    one->synced = true;
    feeds->synced_count++;
    if (feeds->synced || feeds->synced_count < feeds->count)
        return;
    feeds->synced = true;
    feeds->options.synced(feeds->options.ctx);
}

/* A NULL `version` is the preferred one. */
static void start(struct mst_feeds *feeds, mst_kind kind, const char *version)
{
    const struct mst_kind_info *feed = mst_kind_info(kind);
    mst_assert(feeds->count < MST_KIND_COUNT);
    const struct mst_feeds_options *o = &feeds->options;
    struct one *one = &feeds->list[feeds->count++];
    *one = (struct one){ .feeds = feeds, .kind = kind };
    MST_AUTO(mst_buf) api_version = { 0 };
    mst_kind_print_api_version(kind, version, &api_version);
    mst_kind_print_path(kind, version, MST_STR_NONE, &one->path);
    mst_buf_char(&one->path, '\0');
    const struct mst_reflector_options options = {
        .loop = o->loop,
        .client = o->client,
        .api = &feeds->api,
        .log = o->log,
        .kind = kind,
        .path = one->path.p,
        .query = feed->query,
        .protobuf =
            !o->whole && mst_proto_knows(mst_buf_span(&api_version), mst_str_of(feed->name)),
        .optional = feed->optional,
        .watch_list = feed->numerous && o->gates->on[MST_GATE_WatchListClient],
        .seed = o->seed + feeds->count,
        .set = on_set,
        .gone = on_gone,
        .synced = on_synced,
        .ctx = one,
    };
    one->reflector = mst_reflector_new(&options);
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

void mst_feeds_discovered(struct mst_feeds *feeds, const struct mst_served_apis *served)
{
    MST_EACH_KIND (kind)
        if (served->version[kind] && !reflector_of(feeds, kind))
            start(feeds, kind, served->version[kind]);
    for (uint32_t i = 0; i < feeds->count; i++) {
        const struct one *one = &feeds->list[i];
        if (!mst_kind_info(one->kind)->optional)
            continue;
        const char *version = served->version[one->kind];
        MST_AUTO(mst_buf) path = { 0 };
        mst_kind_print_path(one->kind, version, MST_STR_NONE, &path);
        mst_buf_char(&path, '\0');
        mst_reflector_discovered(one->reflector, version ? path.p : NULL);
    }
}

void mst_feeds_relist(struct mst_feeds *feeds)
{
    for (uint32_t i = 0; i < feeds->count; i++)
        mst_reflector_relist(feeds->list[i].reflector);
}

void mst_feeds_catch_up(struct mst_feeds *feeds, mst_kind kind)
{
    struct mst_reflector *reflector = reflector_of(feeds, kind);
    if (reflector && !mst_reflector_health_of(reflector).watching)
        mst_reflector_relist(reflector);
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

bool mst_feeds_synced(const struct mst_feeds *feeds)
{
    return feeds->synced;
}

void mst_feeds_missing(const struct mst_feeds *feeds, struct mst_buf *out)
{
    const char *between = "";
    for (uint32_t i = 0; i < feeds->count; i++) {
        const struct mst_reflector_health health =
            mst_reflector_health_of(feeds->list[i].reflector);
        if (feeds->list[i].synced && !health.forbidden && !health.relisting)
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
