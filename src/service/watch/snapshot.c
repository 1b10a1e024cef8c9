/*
 * snapshot.c - the objects of a cluster that scheduling depends on, listed once.
 *
 * Every kind is a list of its own, some at a time, page by page. A list whose continuation expired
 * (410) begins again. What the server refuses for good, or does not answer after some tries, ends
 * everything; an optional kind that is forbidden or fails gets an APIAvailability object instead.
 * Discovery runs beside the core group's lists. Without its answer, every API is asked for.
 */
#include "watch/snapshot.h"

#include <event2/event.h>

#include "api/availability.h"
#include "api/kinds.h"
#include "codec/json.h"
#include "credentials/curl_help.h"
#include "watch/installed.h"

enum {
    AT_ONCE = 4,               /* lists in flight */
    AT_ONCE_IN_NAMESPACE = 32, /* Such lists are short, so the round trips decide. */
    PAGE = 500,                /* objects */
    TRIES_MAX = 4,             /* of one page, where nobody said no */
    RESTARTS_MAX = 5,          /* of one kind, because of 410 */
    RETRY_MIN_MS = 500,
    TIMEOUT_MS = 60000,
    DISCOVERY_TIMEOUT_MS = 5000,
};

typedef enum { LIST_WAITS, LIST_ASKS, LIST_SLEEPS, LIST_DONE } list_state;

/* One kind. */
struct list {
    struct mst_snapshot *snapshot;
    const struct mst_kind_info *info;
    mst_kind kind; /* MST_KIND_UNKNOWN: one of options.extra */
    bool quiet;
    mst_api_state availability;
    uint32_t version_i; /* the first version that is served counts */
    list_state state;
    uint32_t tries, restarts;
    struct mst_request_handle *request;
    struct event *timer;
    struct mst_buf next; /* `continue`; empty: the first page */
    MST_VEC(struct mst_buf) pages;
    uint64_t objects;
};

struct mst_snapshot {
    struct mst_snapshot_options options;
    MST_VEC(struct list) lists;
    struct event *begin;                  /* so that nothing is told from within mst_snapshot_new */
    struct mst_request_handle *discovery; /* NULL once it has ended */
    struct mst_installed installed;
    struct mst_arena arena;
    MST_VEC(struct mst_snapshot_document) documents;
    MST_VEC(struct mst_snapshot_list) answered;
    MST_VEC(struct mst_str) notes;
    struct mst_snapshot_stats stats;
    const char *denied;
    bool over;
};

static void start_some(struct mst_snapshot *s);

static const struct mst_kind_info *info_of(const struct list *list)
{
    return list->info;
}

static bool is_optional(const struct list *list)
{
    return list->snapshot->options.confined ? list->kind != MST_KIND_POD : list->info->optional;
}

/* Moves to the first version from `from` on that the server may have. False: there is none. */
static bool seek_version(struct list *list, uint32_t from)
{
    const struct mst_kind_info *f = list->info;
    for (uint32_t i = from; i < MST_KIND_VERSIONS_MAX && f->versions[i]; i++) {
        if (mst_installed_lacks(&list->snapshot->installed, f->group, f->versions[i], f->plural))
            continue;
        list->version_i = i;
        return true;
    }
    return false;
}

/* ---- the end ---- */

static void stop_discovery(struct mst_snapshot *s)
{
    if (s->discovery)
        mst_client_cancel(s->options.client, s->discovery);
    s->discovery = NULL;
}

static void stop_list(struct list *list)
{
    if (list->request)
        mst_client_cancel(list->snapshot->options.client, list->request);
    list->request = NULL;
    evtimer_del(list->timer);
    list->state = LIST_DONE;
}

static void end(struct mst_snapshot *s, const struct mst_err *err)
{
    mst_assert(!s->over);
    s->over = true;
    stop_discovery(s);
    for (uint32_t i = 0; i < s->lists.n; i++)
        stop_list(&s->lists.v[i]);
    s->options.done(s->options.ctx, err);
}

static bool some_pod_has_claims(const struct mst_snapshot *s)
{
    static const char key[] = "\"resourceClaims\"";
    for (uint32_t i = 0; i < s->lists.n; i++) {
        const struct list *list = &s->lists.v[i];
        for (uint32_t k = 0; list->kind == MST_KIND_POD && k < list->pages.n; k++)
            if (memmem(list->pages.v[k].p, list->pages.v[k].n, key, sizeof(key) - 1))
                return true;
    }
    return false;
}

/* Most clusters lack some optional API. That is reported only if pods show that it is in use. */
static bool is_reported(const struct list *list)
{
    if (list->availability == MST_API_NOT_SERVED)
        return list->kind == MST_KIND_RESOURCE_CLAIM && some_pod_has_claims(list->snapshot);
    return list->availability != MST_API_AVAILABLE && list->kind != MST_KIND_UNKNOWN;
}

static void add_reports(struct mst_snapshot *s)
{
    MST_AUTO(mst_buf) items = { 0 };
    for (uint32_t i = 0; i < s->lists.n; i++) {
        const struct list *list = &s->lists.v[i];
        if (is_reported(list))
            mst_buf_printf(&items,
                           "%s{\"metadata\":{\"name\":\"%s\"},\"status\":{\"phase\":\"%s\"}}",
                           items.n ? "," : "", mst_kind_resource(list->kind, &s->arena).p,
                           mst_api_state_name(list->availability));
    }
    if (!items.n)
        return;
    const struct mst_str text =
        mst_arena_printf(&s->arena,
                         "{\"apiVersion\":\"" MST_INTERNAL_VERSION
                         "\",\"kind\":\"APIAvailabilityList\",\"items\":[%.*s]}",
                         MST_ARG(mst_buf_span(&items)));
    mst_vec_push(&s->documents,
                 (struct mst_snapshot_document){ MST_STR("cluster/apiavailabilities"), text });
}

static struct mst_str page_label(struct mst_snapshot *s, const char *plural, uint32_t index)
{
    return index ? mst_arena_printf(&s->arena, "cluster/%s#%u", plural, index + 1)
                 : mst_arena_printf(&s->arena, "cluster/%s", plural);
}

static void hand_out(struct mst_snapshot *s)
{
    for (uint32_t i = 0; i < s->lists.n; i++) {
        const struct list *list = &s->lists.v[i];
        const struct mst_snapshot_list answer = {
            .info = list->info,
            .version = list->pages.n ? list->info->versions[list->version_i] : NULL,
            .failing = list->availability == MST_API_NOT_LISTED
                           ? list->info->versions[list->version_i]
                           : NULL,
            .first = s->documents.n,
            .count = list->pages.n,
        };
        mst_vec_push(&s->answered, answer);
        for (uint32_t k = 0; k < list->pages.n; k++) {
            const struct mst_str label = page_label(s, info_of(list)->plural, k);
            mst_vec_push(&s->documents,
                         (struct mst_snapshot_document){ label, mst_buf_span(&list->pages.v[k]) });
        }
    }
    add_reports(s);
    end(s, NULL);
}

/* ---- what went wrong ---- */

/* Why the list is not to be had, with what helps. */
static void explain(const struct list *list, const struct mst_reply *reply, struct mst_err *err)
{
    const struct mst_kind_info *f = info_of(list);
    const struct mst_str why = reply->problem;
    const struct mst_str login = mst_reply_login_problem(reply, &list->snapshot->arena);
    if (login.n)
        mst_fail(err, MST_EIO, "list %s: %.*s", f->plural, MST_ARG(login));
    else if (reply->net == MST_NET_OK && reply->status == 403)
        mst_fail(err, MST_EIO,
                 "list %s: 403 Forbidden: %.*s; grant access with the ClusterRole rule apiGroups: "
                 "[\"%s\"], resources: [\"%s\"], verbs: [\"list\"]",
                 f->plural, MST_ARG(why), f->group, f->plural);
    else if (reply->net == MST_NET_OK)
        mst_fail(err, MST_EIO, "list %s: the server returned %d: %.*s", f->plural, reply->status,
                 MST_ARG(why));
    else
        mst_fail(err, MST_EIO, "list %s: %.*s", f->plural, MST_ARG(why));
}

static void note_refusal(struct list *list, const struct mst_reply *reply)
{
    struct mst_snapshot *s = list->snapshot;
    const struct mst_kind_info *f = info_of(list);
    const char *consequence =
        list->kind == MST_KIND_UNKNOWN ? "they are left out" : mst_kind_consequence(list->kind);
    if (list->kind == MST_KIND_PRIORITY_CLASS) /* admission needs them too */
        consequence =
            mst_arena_printf(&s->arena, "%s, and added pods get no default priority", consequence)
                .p;
    if (reply->status != 403) {
        mst_vec_push(&s->notes,
                     mst_arena_printf(&s->arena,
                                      "%s cannot be listed (%d: %.*s), so %s; check the APIService "
                                      "%s.%s and any conversion webhook",
                                      f->plural, reply->status, MST_ARG(reply->problem),
                                      consequence, f->versions[list->version_i], f->group));
        return;
    }
    mst_vec_push(&s->notes,
                 mst_arena_printf(&s->arena,
                                  "%s cannot be listed (403 Forbidden), so %s; grant access with "
                                  "the ClusterRole rule apiGroups: [\"%s\"], resources: [\"%s\"], "
                                  "verbs: [\"list\"]",
                                  f->plural, consequence, f->group, f->plural));
}

/* ---- pages ---- */

static void drop_pages(struct list *list)
{
    struct mst_snapshot *s = list->snapshot;
    for (uint32_t i = 0; i < list->pages.n; i++) {
        s->stats.bytes -= list->pages.v[i].n;
        mst_buf_done(&list->pages.v[i]);
    }
    list->pages.n = 0;
    s->stats.objects -= list->objects;
    list->objects = 0;
    list->next.n = 0;
}

static void ask(struct list *list);

static void count_done(struct list *list)
{
    struct mst_snapshot *s = list->snapshot;
    list->state = LIST_DONE;
    s->stats.kinds_done++;
    if (s->options.progress)
        s->options.progress(s->options.ctx);
}

static void go_on(struct mst_snapshot *s)
{
    if (s->stats.kinds_done == s->stats.kinds)
        hand_out(s);
    else
        start_some(s);
}

static void list_is_done(struct list *list)
{
    count_done(list);
    go_on(list->snapshot);
}

/* Counts the elements of an array whose beginning was read. */
static bool count_items(struct mst_json *js, uint64_t *count)
{
    for (;;) {
        switch (mst_json_next(js)) {
        case MST_TOKEN_ARRAY_END: return true;
        case MST_TOKEN_OBJECT_BEGIN:
            ++*count;
            if (!mst_json_skip(js))
                return false;
            break;
        case MST_TOKEN_END:
        case MST_TOKEN_ERROR:
        case MST_TOKEN_OBJECT_END:
        case MST_TOKEN_ARRAY_BEGIN:
        case MST_TOKEN_KEY:
        case MST_TOKEN_STRING:
        case MST_TOKEN_NUMBER:
        case MST_TOKEN_TRUE:
        case MST_TOKEN_FALSE:
        case MST_TOKEN_NULL: return false;
        }
    }
}

/* What the list says of itself. `next` lives in the arena. False: this is no list. */
static bool read_page(struct mst_str body, struct mst_arena *arena, struct mst_str *next,
                      uint64_t *count)
{
    struct mst_json js;
    struct mst_err err;
    const struct mst_value *metadata;
    bool items = false;
    mst_json_init(&js, body, arena);
    if (mst_json_next(&js) != MST_TOKEN_OBJECT_BEGIN)
        return false;
    for (mst_token token; (token = mst_json_next(&js)) != MST_TOKEN_OBJECT_END;) {
        if (token != MST_TOKEN_KEY)
            return false;
        if (mst_str_is(js.text, "metadata")) {
            if (mst_json_value(&js, arena, NULL, &metadata, &err))
                return false;
            const struct mst_value *v = mst_value_get(metadata, "continue");
            if (v && v->type == MST_STRING)
                *next = mst_value_str(v);
        } else if (mst_str_is(js.text, "items")) {
            token = mst_json_next(&js);
            items = token == MST_TOKEN_NULL ||
                    (token == MST_TOKEN_ARRAY_BEGIN && count_items(&js, count));
            if (!items)
                return false;
        } else if (!mst_json_skip(&js)) {
            return false;
        }
    }
    return items;
}

static void take_page(struct list *list, struct mst_str body)
{
    struct mst_snapshot *s = list->snapshot;
    struct mst_arena arena = { 0 };
    struct mst_str next = MST_STR_NONE;
    uint64_t count = 0;
    const bool good = read_page(body, &arena, &next, &count);
    list->next.n = 0;
    mst_buf_str(&list->next, next);
    mst_arena_done(&arena);
    if (!good) {
        struct mst_err err;
        mst_fail(&err, MST_EDECODE,
                 "list %s: the response is not a JSON list; is this a Kubernetes API server?",
                 info_of(list)->plural);
        end(s, &err);
        return;
    }
    struct mst_buf page = { 0 };
    mst_buf_str(&page, body);
    mst_vec_push(&list->pages, page);
    list->objects += count;
    s->stats.objects += count;
    s->stats.bytes += body.n;
    list->tries = 0;
    if (!list->next.n) {
        list_is_done(list);
        return;
    }
    if (s->options.progress)
        s->options.progress(s->options.ctx);
    ask(list);
}

/* ---- questions ---- */

static bool may_ask_again(const struct mst_reply *reply)
{
    switch (reply->net) {
    case MST_NET_OK: return reply->status == 429 || reply->status >= 500;
    case MST_NET_TIMEOUT:
    case MST_NET_BROKEN: return true;
    case MST_NET_REFUSED:
    case MST_NET_TLS:
    case MST_NET_AUTH: return false;
    }
    return false;
}

static void ask_later(struct list *list, const struct mst_reply *reply)
{
    const int64_t min_ms = list->snapshot->options.retry_min_ms;
    int64_t ms = (min_ms ? min_ms : RETRY_MIN_MS) << list->tries;
    if (reply->retry_after_s > 0)
        ms = MST_MAX(ms, MST_MIN(reply->retry_after_s, (int64_t)10) * 1000);
    const struct timeval after = { .tv_sec = ms / 1000, .tv_usec = ms % 1000 * 1000 };
    list->tries++;
    list->state = LIST_SLEEPS;
    evtimer_add(list->timer, &after);
}

/* The list cannot be had from this place. */
static void refused(struct list *list, const struct mst_reply *reply)
{
    struct mst_err err;
    const bool absent = reply->status == 404, denied = reply->status == 403;
    /* The core group fails only with the whole server. */
    const bool failing = reply->status >= 500 && *info_of(list)->group;
    const bool confined = list->snapshot->options.confined;
    if (!is_optional(list) || (!absent && !denied && !failing)) {
        list->snapshot->denied = denied ? info_of(list)->plural : NULL;
        explain(list, reply, &err);
        end(list->snapshot, &err);
        return;
    }
    drop_pages(list);
    if (!failing && seek_version(list, list->version_i + 1)) {
        ask(list);
        return;
    }
    list->availability = failing  ? MST_API_NOT_LISTED
                         : denied ? MST_API_FORBIDDEN
                                  : MST_API_NOT_SERVED;
    if (failing || (denied && !list->quiet && !confined))
        note_refusal(list, reply);
    list_is_done(list);
}

static void answered(void *ctx, const struct mst_reply *reply)
{
    struct list *list = ctx;
    list->request = NULL;
    if (reply->net == MST_NET_OK && reply->status == 200) {
        take_page(list, reply->body);
    } else if (reply->net == MST_NET_OK && reply->status == 410 && list->restarts < RESTARTS_MAX) {
        list->restarts++;
        drop_pages(list);
        ask(list);
    } else if (may_ask_again(reply) && list->tries + 1 < TRIES_MAX) {
        ask_later(list, reply);
    } else {
        refused(list, reply);
    }
}

void mst_snapshot_path(const struct mst_kind_info *info, const char *version, struct mst_buf *out)
{
    mst_buf_printf(out, "/api%s%s/%s/%s", *info->group ? "s/" : "", info->group, version,
                   info->plural);
}

static void ask(struct list *list)
{
    const struct mst_kind_info *f = info_of(list);
    MST_AUTO(mst_buf) path = { 0 };
    mst_snapshot_path(f, f->versions[list->version_i], &path);
    if (list->snapshot->options.ns.n && (f->namespaced || list->kind == MST_KIND_UNKNOWN)) {
        path.n -= strlen(f->plural);
        mst_buf_text(&path, "namespaces/");
        mst_url_escape(list->snapshot->options.ns, &path);
        mst_buf_printf(&path, "/%s", f->plural);
    }
    mst_buf_printf(&path, "?limit=%d", PAGE);
    if (f->query)
        mst_buf_printf(&path, "&%s", f->query);
    if (list->next.n) {
        mst_buf_text(&path, "&continue=");
        mst_url_escape(mst_buf_span(&list->next), &path);
    }
    const struct mst_request_spec spec = {
        .method = MST_GET,
        .path = mst_buf_span(&path),
        .timeout_ms = TIMEOUT_MS,
        .done = answered,
        .ctx = list,
    };
    list->state = LIST_ASKS;
    list->request = mst_client_send(list->snapshot->options.client, &spec);
}

static void on_timer(evutil_socket_t fd, short what, void *ctx)
{
    (void)fd;
    (void)what;
    ask(ctx);
}

static void start_some(struct mst_snapshot *s)
{
    const uint32_t at_once = s->options.ns.n ? AT_ONCE_IN_NAMESPACE : AT_ONCE;
    uint32_t busy = 0;
    for (uint32_t i = 0; i < s->lists.n; i++)
        busy += s->lists.v[i].state == LIST_ASKS || s->lists.v[i].state == LIST_SLEEPS;
    for (uint32_t i = 0; i < s->lists.n && busy < at_once; i++) {
        if (s->lists.v[i].state != LIST_WAITS || (s->discovery && *s->lists.v[i].info->group))
            continue;
        ask(&s->lists.v[i]);
        busy++;
    }
}

/* Only a failed login counts here. The lists meet any other failure too, and report it. */
static void discovered(void *ctx, const struct mst_reply *reply)
{
    struct mst_snapshot *s = ctx;
    s->discovery = NULL;
    if (mst_reply_login_problem(reply, &s->arena).n) {
        struct mst_err err;
        explain(s->lists.v, reply, &err);
        end(s, &err);
        return;
    }
    if (reply->net == MST_NET_OK && reply->status == 200)
        mst_installed_read(&s->installed, reply->body);
    MST_EACH_ITEM (list, s->lists) {
        if (list->state != LIST_WAITS || !is_optional(list) || seek_version(list, 0))
            continue;
        list->availability = MST_API_NOT_SERVED;
        count_done(list);
    }
    go_on(s);
}

static void on_begin(evutil_socket_t fd, short what, void *ctx)
{
    struct mst_snapshot *s = ctx;
    const struct mst_request_spec spec = {
        .method = MST_GET,
        .path = MST_STR(MST_INSTALLED_PATH),
        .accept = MST_INSTALLED_ACCEPT,
        .timeout_ms = DISCOVERY_TIMEOUT_MS,
        .done = discovered,
        .ctx = s,
    };
    (void)fd;
    (void)what;
    s->discovery = mst_client_send(s->options.client, &spec);
    start_some(s);
}

/* ---- life ---- */

static void skip_needless(struct mst_snapshot *s)
{
    mst_assert(s->options.confined);
    MST_EACH_ITEM (list, s->lists) {
        if (s->options.needs(list->info))
            continue;
        list->state = LIST_DONE;
        list->availability = MST_API_FORBIDDEN;
        s->stats.kinds_done++;
    }
    mst_assert(s->stats.kinds_done < s->stats.kinds);
}

struct mst_snapshot *mst_snapshot_new(const struct mst_snapshot_options *options)
{
    struct mst_snapshot *s = mst_calloc(1, sizeof(*s));
    s->options = *options;
    MST_EACH_KIND (kind)
        if (mst_kind_info(kind)->fetch != MST_FETCH_NEVER &&
            (kind != MST_KIND_NODE || !options->confined || options->wants_nodes))
            mst_vec_push(&s->lists,
                         (struct list){ .snapshot = s, .info = mst_kind_info(kind), .kind = kind });
    for (uint32_t i = 0; i < options->extra_count; i++)
        mst_vec_push(&s->lists, (struct list){ .snapshot = s,
                                               .info = &options->extra[i],
                                               .quiet = i < options->quiet_count });
    /* Lists are borrowed by timers and requests: the vector does not grow from here on. */
    for (uint32_t i = 0; i < s->lists.n; i++) {
        s->lists.v[i].timer = evtimer_new(options->loop, on_timer, &s->lists.v[i]);
        mst_assert(s->lists.v[i].timer);
    }
    s->stats.kinds = s->lists.n;
    if (options->needs)
        skip_needless(s);
    s->begin = evtimer_new(options->loop, on_begin, s);
    mst_assert(s->begin);
    evtimer_add(s->begin, &(struct timeval){ 0 });
    return s;
}

struct mst_snapshot *mst_snapshot_new_empty(void)
{
    return mst_calloc(1, sizeof(struct mst_snapshot));
}

void mst_snapshot_add(struct mst_snapshot *s, struct mst_snapshot_document document)
{
    document.label = mst_arena_str(&s->arena, document.label);
    document.text = mst_arena_str(&s->arena, document.text);
    mst_vec_push(&s->documents, document);
}

void mst_snapshot_add_page(struct mst_snapshot *s, const char *plural, uint32_t index,
                           struct mst_str text)
{
    mst_snapshot_add(s, (struct mst_snapshot_document){ page_label(s, plural, index), text });
}

void mst_snapshot_add_note(struct mst_snapshot *s, struct mst_str note)
{
    mst_vec_push(&s->notes, mst_arena_str(&s->arena, note));
}

void mst_snapshot_free(struct mst_snapshot *s)
{
    if (!s)
        return;
    for (uint32_t i = 0; i < s->lists.n; i++) {
        struct list *list = &s->lists.v[i];
        stop_list(list);
        event_free(list->timer);
        drop_pages(list);
        mst_vec_done(&list->pages);
        mst_buf_done(&list->next);
    }
    mst_vec_done(&s->lists);
    stop_discovery(s);
    mst_installed_done(&s->installed);
    if (s->begin)
        event_free(s->begin);
    mst_vec_done(&s->answered);
    mst_vec_done(&s->documents);
    mst_vec_done(&s->notes);
    mst_arena_done(&s->arena);
    mst_free(s);
}

const struct mst_snapshot_document *mst_snapshot_documents(const struct mst_snapshot *s,
                                                           uint32_t *ret_count)
{
    *ret_count = s->documents.n;
    return s->documents.v;
}

const struct mst_snapshot_list *mst_snapshot_lists(const struct mst_snapshot *s,
                                                   uint32_t *ret_count)
{
    *ret_count = s->answered.n;
    return s->answered.v;
}

const struct mst_str *mst_snapshot_notes(const struct mst_snapshot *s, uint32_t *ret_count)
{
    *ret_count = s->notes.n;
    return s->notes.v;
}

const char *mst_snapshot_denied(const struct mst_snapshot *s)
{
    return s->denied;
}

struct mst_snapshot_stats mst_snapshot_stats_of(const struct mst_snapshot *s)
{
    return s->stats;
}
