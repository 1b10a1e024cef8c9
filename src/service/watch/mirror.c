/*
 * mirror.c - see mirror.h.
 */
#include "watch/mirror.h"

#include <event2/event.h>

#include "api/kinds.h"
#include "base/map.h"
#include "base/sort.h"
#include "codec/json.h"
#include "watch/reflector.h"

enum {
    PAGE_BYTES = 1 << 20,
    PROBE_MS = 30000, /* the shortest pause between two requests for an unavailable API */
};

/* One list of the snapshot, or one version of an API that was unavailable. */
struct feed {
    struct mst_mirror *mirror;
    struct mst_reflector *reflector;
    const char *plural;
    struct mst_str head;  /* of a typed list, up to its first item; absent: unavailable */
    struct mst_map slots; /* "ns/name" -> index of texts */
    MST_VEC(struct mst_buf) texts;
    MST_VEC(uint32_t) spare;
    bool throttled; /* a request got 429, and no watch has been seen since */
    bool failing;   /* the snapshot reports server errors, so a 404 is news too */
};

struct mst_mirror {
    struct event_base *loop;
    struct mst_client *client;
    struct mst_arena arena;
    MST_VEC(struct feed *) feeds;
    struct mst_snapshot *rest; /* the notes, and the documents that belong to no list */
    struct event *stop;        /* a reflector cannot be freed from its callbacks */
    struct mst_buf scratch;
    bool ended;
    const char *refused;
};

/* ---- the end of the watches ---- */

static void stop_watches(struct mst_mirror *m)
{
    for (uint32_t i = 0; i < m->feeds.n; i++) {
        mst_reflector_free(m->feeds.v[i]->reflector);
        m->feeds.v[i]->reflector = NULL;
    }
}

static void on_stop(evutil_socket_t fd, short what, void *ctx)
{
    (void)fd;
    (void)what;
    stop_watches(ctx);
}

static void end(struct mst_mirror *m)
{
    m->ended = true;
    event_active(m->stop, EV_TIMEOUT, 0);
}

/* The reflector recovers from 410 Gone and 429 Too Many Requests on its own. */
static void on_failed(void *ctx, int64_t status)
{
    struct feed *feed = ctx;
    feed->throttled |= feed->head.n && status == 429;
    if (!feed->head.n || status == 410 || status == 429)
        return;
    if (status == 403 && !feed->mirror->refused)
        feed->mirror->refused = feed->plural;
    end(feed->mirror);
}

static void on_availability(void *ctx, mst_api_state state)
{
    const struct feed *feed = ctx;
    if (!feed->head.n &&
        (state == MST_API_AVAILABLE || (feed->failing && state == MST_API_NOT_SERVED)))
        end(feed->mirror);
}

/* ---- objects ---- */

static uint32_t new_slot(struct feed *feed)
{
    if (feed->spare.n)
        return feed->spare.v[--feed->spare.n];
    mst_vec_push(&feed->texts, (struct mst_buf){ 0 });
    return feed->texts.n - 1;
}

static void on_document(void *ctx, struct mst_str ns, struct mst_str name,
                        const struct mst_value *tape)
{
    struct feed *feed = ctx;
    struct mst_buf *scratch = &feed->mirror->scratch;
    uint64_t slot;
    scratch->n = 0;
    mst_buf_printf(scratch, "%.*s/%.*s", MST_ARG(ns), MST_ARG(name));
    if (!mst_map_get(&feed->slots, mst_buf_span(scratch), &slot)) {
        slot = new_slot(feed);
        mst_map_set(&feed->slots, mst_buf_span(scratch), slot);
    }
    struct mst_buf *text = &feed->texts.v[slot];
    if (tape) {
        text->n = 0;
        mst_jw_value(&(struct mst_json_writer){ .out = text }, tape);
        return;
    }
    mst_buf_done(text);
    mst_map_delete(&feed->slots, mst_buf_span(scratch));
    mst_vec_push(&feed->spare, (uint32_t)slot);
}

/* ---- life ---- */

static struct feed *add_feed(struct mst_mirror *m, const struct mst_kind_info *info,
                             const char *version, struct mst_str head)
{
    struct feed *feed = MST_NEW(&m->arena, struct feed);
    struct mst_api api = { 0 };
    MST_AUTO(mst_buf) path = { 0 };
    mst_snapshot_path(info, version, &path);
    mst_buf_char(&path, '\0');
    *feed = (struct feed){ .mirror = m,
                           .plural = mst_arena_str(&m->arena, mst_str_of(info->plural)).p,
                           .head = head };
    feed->reflector = mst_reflector_new(&(struct mst_reflector_options){
        .loop = m->loop,
        .client = m->client,
        .api = &api,
        .path = path.p,
        .query = info->query,
        .optional = !head.n,
        .backoff_min_ms = head.n ? 0 : PROBE_MS,
        .seed = m->feeds.n,
        .document = on_document,
        .failed = on_failed,
        .availability = on_availability,
        .ctx = feed,
    });
    mst_vec_push(&m->feeds, feed);
    return feed;
}

/* Items of a list need not name their kind, so the head of the server's list is kept. */
static struct mst_str head_of(struct mst_mirror *m, struct mst_str page)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) head = { 0 };
    struct mst_json_writer w = { .out = &head };
    const struct mst_value *list;
    struct mst_err err;
    if (mst_json_parse(page, NULL, &arena, NULL, &list, &err))
        return MST_STR_NONE;
    static const char *const keys[] = { "apiVersion", "kind" };
    mst_jw_object_begin(&w);
    for (size_t i = 0; i < MST_COUNT(keys); i++) {
        const struct mst_value *value = mst_value_get(list, keys[i]);
        if (!value)
            return MST_STR_NONE;
        mst_jw_key(&w, keys[i]);
        mst_jw_value(&w, value);
    }
    mst_jw_put_array(&w, "items");
    return mst_arena_str(&m->arena, mst_buf_span(&head));
}

static bool watch_list(struct mst_mirror *m, const struct mst_snapshot_list *list,
                       const struct mst_snapshot_document *pages)
{
    struct mst_err err;
    const struct mst_str head = head_of(m, pages[0].text);
    if (!head.n)
        return false;
    const struct feed *feed = add_feed(m, list->info, list->version, head);
    for (uint32_t i = 0; i < list->count; i++)
        if (mst_reflector_preload(feed->reflector, pages[i].text, &err))
            return false;
    return true;
}

/* Adds the notes of `from`, and its documents from `first` on. */
static void add_rest(struct mst_snapshot *to, const struct mst_snapshot *from, uint32_t first)
{
    uint32_t count;
    const struct mst_snapshot_document *documents = mst_snapshot_documents(from, &count);
    for (uint32_t i = first; i < count; i++)
        mst_snapshot_add(to, documents[i]);
    const struct mst_str *notes = mst_snapshot_notes(from, &count);
    for (uint32_t i = 0; i < count; i++)
        mst_snapshot_add_note(to, notes[i]);
}

struct mst_mirror *mst_mirror_new(struct event_base *loop, struct mst_client *client,
                                  const struct mst_snapshot *listed)
{
    struct mst_mirror *m = mst_calloc(1, sizeof(*m));
    *m = (struct mst_mirror){ .loop = loop,
                              .client = client,
                              .rest = mst_snapshot_new_empty(),
                              .stop = event_new(loop, -1, 0, on_stop, m) };
    mst_assert(m->stop);
    uint32_t count, document_count, used = 0;
    const struct mst_snapshot_document *documents = mst_snapshot_documents(listed, &document_count);
    const struct mst_snapshot_list *lists = mst_snapshot_lists(listed, &count);
    for (uint32_t i = 0; i < count; i++) {
        const struct mst_snapshot_list *list = &lists[i];
        if (list->version && !watch_list(m, list, &documents[list->first]))
            end(m);
        for (int v = 0; !list->version && v < MST_KIND_VERSIONS_MAX && list->info->versions[v]; v++)
            add_feed(m, list->info, list->info->versions[v], MST_STR_NONE)->failing =
                list->info->versions[v] == list->failing;
        used += list->count;
    }
    add_rest(m->rest, listed, used);
    return m;
}

void mst_mirror_free(struct mst_mirror *m)
{
    if (!m)
        return;
    stop_watches(m);
    for (uint32_t i = 0; i < m->feeds.n; i++) {
        struct feed *feed = m->feeds.v[i];
        for (uint32_t slot = 0; slot < feed->texts.n; slot++)
            mst_buf_done(&feed->texts.v[slot]);
        mst_vec_done(&feed->texts);
        mst_vec_done(&feed->spare);
        mst_map_done(&feed->slots);
    }
    mst_vec_done(&m->feeds);
    mst_snapshot_free(m->rest);
    event_free(m->stop);
    mst_buf_done(&m->scratch);
    mst_arena_done(&m->arena);
    mst_free(m);
}

/* ---- queries ---- */

bool mst_mirror_is_current(const struct mst_mirror *m)
{
    return !m->ended;
}

const char *mst_mirror_refused(const struct mst_mirror *m)
{
    return m->refused;
}

const char *mst_mirror_throttled(struct mst_mirror *m)
{
    for (uint32_t i = 0; i < m->feeds.n && !m->ended; i++) {
        struct feed *feed = m->feeds.v[i];
        feed->throttled &= !mst_reflector_health_of(feed->reflector).watching;
        if (feed->throttled)
            return feed->plural;
    }
    return NULL;
}

static void add_pages(const struct feed *feed, struct mst_snapshot *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) page = { 0 };
    struct mst_str *keys = MST_NEW_N(&arena, struct mst_str, mst_map_count(&feed->slots));
    const struct mst_map_entry *entry;
    uint32_t count = 0, at = 0, index = 0;
    for (uint32_t i = 0; mst_map_next(&feed->slots, &i, &entry);)
        keys[count++] = (struct mst_str){ entry->key, entry->key_n };
    mst_sort_strs(keys, count);
    do {
        page.n = 0;
        mst_buf_str(&page, feed->head);
        for (const uint32_t first = at; at < count && (at == first || page.n < PAGE_BYTES); at++) {
            uint64_t slot = 0;
            (void)mst_map_get(&feed->slots, keys[at], &slot);
            if (at > first)
                mst_buf_char(&page, ',');
            mst_buf_str(&page, mst_buf_span(&feed->texts.v[slot]));
        }
        mst_buf_text(&page, "]}");
        mst_snapshot_add_page(out, feed->plural, index++, mst_buf_span(&page));
    } while (at < count);
}

struct mst_snapshot *mst_mirror_snapshot(const struct mst_mirror *m)
{
    struct mst_snapshot *out = mst_snapshot_new_empty();
    for (uint32_t i = 0; i < m->feeds.n; i++)
        if (m->feeds.v[i]->head.n)
            add_pages(m->feeds.v[i], out);
    add_rest(out, m->rest, 0);
    return out;
}
