/*
 * discover.c - each round requests the APIResourceList of every group version of the wanted kinds.
 */
#include "watch/discover.h"

#include <event2/event.h>

#include "api/kinds.h"
#include "codec/json.h"

enum { RETRY_MIN_MS = 200, RETRY_MAX_MS = 5000, PERIOD_MS = 30000, REFRESH_MS = 1000 };
enum { PARTIAL_ROUNDS_MAX = 3 };

/* One version of one kind. Candidates with the same group version share a request. */
struct candidate {
    mst_kind kind;
    const char *version;
    bool served;
    bool checked; /* in this round */
};

struct mst_discovery {
    struct mst_discovery_options options;
    struct mst_request_handle *request;
    struct event *timer;
    int64_t retry_ms;
    MST_VEC(struct candidate) candidates; /* a kind's preferred version comes first */
    uint32_t current, partial_rounds;
    struct mst_buf path;   /* of the last request */
    bool answered, failed; /* some group version, in this round */
    bool reported, refresh;
    struct mst_served_apis served;
};

static void advance(struct mst_discovery *d);

/* Does the APIResourceList name the resource? */
static bool lists(struct mst_str body, const char *resource)
{
    struct mst_arena arena = { 0 };
    struct mst_err err;
    const struct mst_value *root;
    bool found = false;
    if (mst_json_parse(body, NULL, &arena, NULL, &root, &err) == MST_OK) {
        const struct mst_value *list = mst_value_get(root, "resources");
        if (list && list->type == MST_ARRAY) {
            MST_EACH_ELEMENT (each, list) {
                const struct mst_value *name = mst_value_get(each, "name");
                found |=
                    name && name->type == MST_STRING && mst_str_is(mst_value_str(name), resource);
            }
        }
    }
    mst_arena_done(&arena);
    return found;
}

static void schedule(struct mst_discovery *d, int64_t ms)
{
    const struct timeval after = { ms / 1000, ms % 1000 * 1000 };
    evtimer_add(d->timer, &after);
}

static void retry(struct mst_discovery *d)
{
    schedule(d, d->retry_ms);
    d->retry_ms = MST_MIN(d->retry_ms * 2, (int64_t)RETRY_MAX_MS);
}

static void log_change(const struct mst_discovery *d, mst_kind kind, const char *version)
{
    const struct mst_log_pair name = MST_KSTR("kind", mst_str_of(mst_kind_name(kind)));
    /* Most clusters lack some optional kind; at startup only missing PodGroups are notable. */
    const int level = d->reported || kind == MST_KIND_POD_GROUP ? 0 : 2;
    if (version)
        mst_log(d->options.log, level, "Resource is served", name,
                MST_KSTR("version", mst_str_of(version)));
    else
        mst_log(d->options.log, level, "Resource is not served", name);
}

static void finish_round(struct mst_discovery *d)
{
    struct mst_served_apis served = { 0 };
    for (uint32_t i = 0; i < d->candidates.n; i++) {
        struct candidate *c = &d->candidates.v[i];
        c->checked = false;
        if (c->served && !served.version[c->kind])
            served.version[c->kind] = c->version;
    }
    /* If every group fails, the server is at fault. One that starts up fails some for a moment. */
    const bool repeat =
        d->failed && (!d->answered || (!d->reported && ++d->partial_rounds < PARTIAL_ROUNDS_MAX));
    d->answered = d->failed = false;
    d->current = 0;
    if (repeat) {
        retry(d);
        return;
    }
    MST_EACH_KIND (kind)
        if (d->options.wanted[kind] &&
            (!d->reported || served.version[kind] != d->served.version[kind]))
            log_change(d, kind, served.version[kind]);
    d->served = served;
    d->reported = true;
    d->retry_ms = RETRY_MIN_MS;
    schedule(d, d->refresh ? REFRESH_MS : d->options.period_ms);
    d->options.done(d->options.ctx, &d->served);
}

static void on_reply(void *ctx, const struct mst_reply *reply)
{
    struct mst_discovery *d = ctx;
    d->request = NULL;
    const int status = reply->net == MST_NET_OK ? reply->status : 0;
    if (status == 200 || status == 403 || status == 404) {
        d->answered = true;
    } else if (status >= 500) {
        d->failed = true;
        mst_log(d->options.log, 0, "API discovery failed for a group",
                MST_KSTR("path", mst_buf_span(&d->path)), MST_KINT("status", status),
                MST_KSTR("err", reply->problem));
    } else {
        mst_log(d->options.log, 0, "API discovery failed, retrying",
                MST_KSTR("path", mst_buf_span(&d->path)), MST_KSTR("err", reply->problem),
                MST_KINT("afterMilliseconds", d->retry_ms));
        retry(d);
        return;
    }
    const struct candidate *requested = &d->candidates.v[d->current];
    for (uint32_t i = d->current; i < d->candidates.n; i++) {
        struct candidate *c = &d->candidates.v[i];
        const struct mst_kind_info *info = mst_kind_info(c->kind);
        if (strcmp(info->group, mst_kind_info(requested->kind)->group) != 0 ||
            strcmp(c->version, requested->version) != 0)
            continue;
        c->checked = true;
        if (status == 200 || status == 404)
            c->served = status == 200 && lists(reply->body, info->plural);
    }
    advance(d);
}

static void advance(struct mst_discovery *d)
{
    while (d->current < d->candidates.n && d->candidates.v[d->current].checked)
        d->current++;
    if (d->current == d->candidates.n) {
        finish_round(d);
        return;
    }
    const struct candidate *c = &d->candidates.v[d->current];
    d->path.n = 0;
    mst_buf_text(&d->path, *mst_kind_info(c->kind)->group ? "/apis/" : "/api/");
    mst_kind_print_api_version(c->kind, c->version, &d->path);
    const struct mst_request_spec spec = { .path = mst_buf_span(&d->path),
                                           .done = on_reply,
                                           .ctx = d };
    d->request = mst_client_send(d->options.client, &spec);
}

static void on_timer(evutil_socket_t fd, short what, void *ctx)
{
    struct mst_discovery *d = ctx;
    (void)fd, (void)what;
    if (d->current == 0)
        d->refresh = false;
    advance(d);
}

struct mst_discovery *mst_discovery_new(const struct mst_discovery_options *options)
{
    struct mst_discovery *d = mst_calloc(1, sizeof(*d));
    *d = (struct mst_discovery){ .options = *options, .retry_ms = RETRY_MIN_MS };
    if (!options->period_ms)
        d->options.period_ms = PERIOD_MS;
    MST_EACH_KIND (kind) {
        const char *const *versions = mst_kind_info(kind)->versions;
        /* If discovery is forbidden or fails, the kind counts as served and its list decides. */
        for (uint32_t i = 0; options->wanted[kind] && i < MST_KIND_VERSIONS_MAX && versions[i]; i++)
            mst_vec_push(&d->candidates, (struct candidate){ .kind = kind,
                                                             .version = versions[i],
                                                             .served = true });
    }
    d->timer = evtimer_new(options->loop, on_timer, d);
    mst_assert(d->timer);
    schedule(d, 0);
    return d;
}

void mst_discovery_refresh(struct mst_discovery *d)
{
    if (!d->refresh && !d->request)
        schedule(d, REFRESH_MS);
    d->refresh = true;
}

void mst_discovery_free(struct mst_discovery *d)
{
    if (!d)
        return;
    if (d->request)
        mst_client_cancel(d->options.client, d->request);
    event_free(d->timer);
    mst_vec_done(&d->candidates);
    mst_buf_done(&d->path);
    mst_free(d);
}
