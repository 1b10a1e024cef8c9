/*
 * publish.c - see publish.h.
 *
 * The Events go to the core API, because events.k8s.io does not let a message change.
 */
#include "cli/publish.h"

#include <event2/event.h>

#include "api/kinds.h"
#include "base/sort.h"

#define REPORTER "muster-forecast"

enum { WRITES_MAX = 200 }; /* in one round */

struct notice {
    const struct mst_job_row *row;
    struct mst_owner on;
    int64_t told_s; /* when its Event was last written; 0: never */
    uint32_t turn;  /* So many notices of its namespace go first. */
};
typedef MST_LIST(struct notice) notices;

/* ---- what to write ---- */

static int by_turn_and_age(const void *a, const void *b, void *ctx)
{
    const struct notice *x = a, *y = b;
    (void)ctx;
    if (x->turn != y->turn)
        return x->turn < y->turn ? -1 : 1;
    if (x->told_s != y->told_s)
        return x->told_s < y->told_s ? -1 : 1;
    return (x->row > y->row) - (x->row < y->row);
}

/* Namespaces take turns, so that one with thousands of jobs cannot use up the writes. */
static void order_fairly(notices due)
{
    MST_AUTO(mst_map) counts = { 0 };
    mst_sort(due.v, due.n, sizeof(*due.v), by_turn_and_age, NULL);
    MST_EACH_ITEM (notice, due) {
        uint64_t count = 0;
        (void)mst_map_get(&counts, notice->row->ns, &count);
        mst_map_set(&counts, notice->row->ns, count + 1);
        notice->turn = (uint32_t)count;
    }
    mst_sort(due.v, due.n, sizeof(*due.v), by_turn_and_age, NULL);
}

static const struct mst_pod *first_stored_waiter(const struct mst_job_list *list,
                                                 const struct mst_job_row *row)
{
    const struct mst_facts *facts = &list->diagnosis->facts;
    MST_EACH_ITEM (index, row->pods)
        if (mst_facts_stored(facts, *index) && mst_facts_pending_pod(facts, *index))
            return mst_facts_pending_pod(facts, *index);
    return NULL;
}

/* A job that another component blocks gets none: its cause may name the jobs of others. */
static notices find_due(struct mst_job_list *list, uint32_t *ret_waiting)
{
    notices due = { MST_NEW_N(&list->arena, struct notice, list->rows.n + 1), 0 };
    MST_EACH_ITEM (row, list->rows) {
        const struct mst_pod *pod = first_stored_waiter(list, row);
        if (!pod || row->blocked)
            continue;
        ++*ret_waiting;
        const struct mst_failure_event *event = mst_job_row_event(list, row, MST_SAID_START);
        if (event) {
            const struct mst_prospect told = mst_prospect_read(event->message);
            if (!mst_prospect_is_outdated(&told, event->at_s, &row->prospect, list->now_s))
                continue;
        }
        due.v[due.n++] = (struct notice){ .row = row,
                                          .on = mst_job_event_subject(list, pod),
                                          .told_s = event ? event->at_s : 0 };
    }
    order_fairly(due);
    return due;
}

/* ---- writing ---- */

/* A tenant chooses the name in an owner reference freely, so only its hash goes into the path. */
static struct mst_str event_name(const struct mst_owner *on, struct mst_arena *arena)
{
    const struct mst_str id = mst_arena_printf(arena, "%.*s/%.*s/%.*s", MST_ARG(on->kind),
                                               MST_ARG(on->name), MST_ARG(on->uid));
    return mst_arena_printf(arena, "expected-start.%016llx",
                            (unsigned long long)mst_hash(id.p, id.n));
}

static void put_subject(const struct notice *notice, struct mst_json_writer *w)
{
    const struct mst_kind_info *kind = mst_kind_info(mst_kind_named(notice->on.kind));
    MST_AUTO(mst_buf) version = { 0 };
    mst_buf_printf(&version, "%s%s%s", kind->group, *kind->group ? "/" : "", kind->versions[0]);
    mst_jw_put_object(w, "involvedObject");
    mst_jw_put_str(w, "apiVersion", mst_buf_span(&version));
    mst_jw_put_text(w, "kind", kind->name);
    mst_jw_put_str(w, "namespace", notice->row->ns);
    mst_jw_put_str(w, "name", notice->on.name);
    mst_jw_put_nonempty(w, "uid", notice->on.uid);
    mst_jw_object_end(w);
}

static void event_json(const struct notice *notice, int64_t now_s, struct mst_buf *out)
{
    const char *reason = MST_REASON_EXPECTED_START;
    struct mst_json_writer w = { .out = out };
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) now = { 0 };
    mst_time_print(now_s, 0, &now);
    mst_jw_object_begin(&w);
    mst_jw_put_text(&w, "apiVersion", "v1");
    mst_jw_put_text(&w, "kind", "Event");
    mst_jw_put_object(&w, "metadata");
    mst_jw_put_str(&w, "namespace", notice->row->ns);
    mst_jw_put_str(&w, "name", event_name(&notice->on, &arena));
    mst_jw_object_end(&w);
    put_subject(notice, &w);
    mst_jw_put_text(&w, "type", "Normal");
    mst_jw_put_text(&w, "reason", reason);
    mst_jw_put_str(&w, "message", mst_prospect_message(&notice->row->prospect, &arena));
    mst_jw_put_object(&w, "source");
    mst_jw_put_text(&w, "component", REPORTER);
    mst_jw_object_end(&w);
    mst_jw_put_int(&w, "count", 1);
    mst_jw_put_str(&w, "firstTimestamp", mst_buf_span(&now));
    mst_jw_put_str(&w, "lastTimestamp", mst_buf_span(&now));
    mst_jw_object_end(&w);
}

struct writing {
    struct mst_live *live;
    const struct notice *notice;
    uint32_t written, refused;
    struct mst_map refusing; /* These namespaces wait for the next round. */
    bool server_fails;       /* The rest waits for the next round. */
};

static void on_reply(void *ctx, const struct mst_reply *reply)
{
    struct writing *w = ctx;
    event_base_loopbreak(w->live->loop);
    if (reply->net == MST_NET_OK && reply->status / 100 == 2) {
        w->written++;
        return;
    }
    w->server_fails = reply->net != MST_NET_OK || reply->status == 429;
    if (reply->status >= 500) /* A broken webhook may concern only this namespace. */
        mst_map_set(&w->refusing, w->notice->row->ns, 0);
    if (!w->refused++)
        mst_print_error("muster forecast: cannot write the Event of %s in namespace %s: %.*s\n",
                        w->notice->row->job.p, w->notice->row->ns.p, MST_ARG(reply->problem));
}

static void write_event(struct writing *w, const struct notice *notice, int64_t now_s)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) body = { 0 };
    event_json(notice, now_s, &body);
    const struct mst_request_spec spec = {
        .method = MST_PATCH,
        .path =
            mst_arena_printf(&arena,
                             "/api/v1/namespaces/%s/events/%s?force=true&fieldManager=" REPORTER,
                             notice->row->ns.p, event_name(&notice->on, &arena).p),
        .type = "application/apply-patch+yaml",
        .body = mst_buf_span(&body),
        .done = on_reply,
        .ctx = w,
    };
    w->notice = notice;
    (void)mst_client_send(w->live->client, &spec);
    event_base_dispatch(w->live->loop);
}

bool mst_publish_starts(struct mst_live *live, struct mst_job_list *list, struct mst_buf *line)
{
    struct writing w = { .live = live };
    uint32_t waiting = 0;
    const notices due = find_due(list, &waiting);
    for (uint32_t i = 0; i < due.n && w.written + w.refused < WRITES_MAX && !w.server_fails; i++)
        if (!mst_map_has(&w.refusing, due.v[i].row->ns))
            write_event(&w, &due.v[i], list->now_s);
    mst_map_done(&w.refusing);
    mst_buf_printf(line, " waiting=%u written=%u refused=%u postponed=%u", waiting, w.written,
                   w.refused, due.n - w.written - w.refused);
    return !w.refused;
}
