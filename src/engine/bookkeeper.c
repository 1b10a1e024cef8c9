/*
 * bookkeeper.c - see bookkeeper.h.
 */
#include "engine/bookkeeper.h"

#include "accounts/accounts_format.h"
#include "base/time_text.h"
#include "codec/doc.h"
#include "config/queue_args.h"
#include "context/context.h"
#include "engine/run_accounts.h"
#include "share/report.h"

enum {
    CLOCK_ERROR_MAX_S = 300,
    RACES_MAX = 3,        /* lost against other writers in a row */
    ENTRIES_MAX = 200000, /* kept for a second posting while nothing can be stored */
};
#define HOUR_NS (3600 * MST_NS_PER_S)
#define RETRY_NS (60 * MST_NS_PER_S) /* often enough for the alert on refused writes */

struct mst_bookkeeper {
    struct mst_engine *engine;
    struct mst_run_entries *entries;
    struct mst_accounts accounts;
    struct mst_buf version; /* of the ConfigMap that `accounts` come from */
    int64_t counted_ns;     /* until when the accounts ran that were last read; or INT64_MIN */
    int64_t stored_ns;      /* likewise, also after a write; 0: nothing is stored */
    int64_t dropped_ns;     /* Entries until then are gone; 0: none are. */
    uint32_t posted;        /* So many of the entries are in `accounts`. */
    int64_t ranked_hour;
    mst_accounts_verb verb; /* of the next request, or of the one in flight */
    struct mst_buf body;
    int64_t due_ns, last_due_ns; /* The second applies after a stop. */
    uint32_t races;
    bool in_flight;
    bool unstored;       /* `accounts` have entries that no write is known to have stored. */
    bool clock_is_wrong; /* by the last answer that had a date */
    int64_t ahead_s;     /* of the API server's clock, by its last date */
    bool publishes;      /* The request in flight does, and `verb` is the next one's. */
    int64_t publish_ns;  /* when the spending is due, if it is wanted; INT64_MAX: it is out */
    enum { WORKS, MUST_STOP, STOPS, STOPPED } state; /* STOPS: its last requests have begun */
};

struct mst_bookkeeper *mst_bookkeeper_new(struct mst_engine *engine)
{
    if (mst_config_queues(engine->config).source == MST_TEAMS_OFF)
        return NULL;
    struct mst_run_entries *entries = mst_runs_keep_entries(engine);
    if (!entries)
        return NULL;
    struct mst_bookkeeper *k = mst_calloc(1, sizeof(*k));
    *k = (struct mst_bookkeeper){
        .engine = engine,
        .entries = entries,
        .accounts.syms = engine->syms,
        .counted_ns = INT64_MIN,
        .publish_ns = INT64_MAX,
    };
    return k;
}

void mst_bookkeeper_free(struct mst_bookkeeper *k)
{
    if (!k)
        return;
    mst_accounts_done(&k->accounts);
    mst_buf_done(&k->version);
    mst_buf_done(&k->body);
    mst_free(k);
}

/* ---- the accounts in memory ---- */

static bool must_wait(const struct mst_run_entry *entry, int64_t now_ns)
{
    return !mst_entry_lasts(entry) && !mst_entry_precedes(entry, now_ns);
}

/* The entries that must wait end up behind those that are posted. */
static void post_due_entries(struct mst_bookkeeper *k, int64_t now_ns)
{
    struct mst_run_entries *all = k->entries;
    MST_VEC(struct mst_run_entry) waiting = { 0 };
    for (uint32_t i = k->posted; i < all->list.n; i++) {
        if (must_wait(&all->list.v[i], now_ns)) {
            mst_vec_push(&waiting, all->list.v[i]);
            continue;
        }
        mst_accounts_post(&k->accounts, &all->list.v[i], k->counted_ns);
        all->list.v[k->posted++] = all->list.v[i];
    }
    for (uint32_t i = 0; i < waiting.n; i++)
        all->list.v[k->posted + i] = waiting.v[i];
    mst_vec_done(&waiting);
}

/* The weights are for those who may read the accounts, but not the scheduler's settings. */
static void note_queues(struct mst_bookkeeper *k)
{
    const struct mst_team_store *store = mst_share_store(k->engine);
    const struct mst_team_tree *tree = mst_team_store_last_tree(store);
    struct mst_accounts *a = &k->accounts;
    mst_arena_reset(&a->arena);
    a->weights = mst_weights_copy(mst_team_store_allocations(store)->terms.pool_weights, &a->arena);
    if (tree)
        mst_accounts_note_tree(a, tree);
}

static void post_entries(struct mst_bookkeeper *k, int64_t now_ns)
{
    struct mst_accounts *a = &k->accounts;
    if (!a->since_ns)
        a->since_ns = k->entries->began_ns;
    mst_runs_enter_all(k->engine, now_ns);
    mst_accounts_expire(a, now_ns);
    post_due_entries(k, now_ns);
    note_queues(k);
    a->until_ns = now_ns;
    k->unstored = true;
    /* A ranking costs more than a write, so it is hourly. That includes each month's last write. */
    if (k->ranked_hour != now_ns / HOUR_NS || k->state != WORKS)
        mst_accounts_rank(a);
    k->ranked_hour = now_ns / HOUR_NS;
}

static void drop_posted(struct mst_bookkeeper *k)
{
    struct mst_run_entries *e = k->entries;
    e->list.n -= k->posted;
    if (e->list.n)
        memmove(e->list.v, e->list.v + k->posted, e->list.n * sizeof(*e->list.v));
    k->posted = 0;
    k->dropped_ns = k->accounts.until_ns;
}

/* Takes over `stored`. Times in the future come from a wrong clock, and must not stop the count. */
static void continue_from(struct mst_bookkeeper *k, struct mst_accounts *stored, int64_t now_ns)
{
    const int64_t entries_from_ns = MST_MAX(k->entries->began_ns, k->dropped_ns);
    mst_accounts_done(&k->accounts);
    k->accounts = *stored;
    *stored = (struct mst_accounts){ 0 };
    k->accounts.since_ns = MST_MIN(k->accounts.since_ns, now_ns);
    k->accounts.until_ns = MST_MIN(k->accounts.until_ns, now_ns);
    k->counted_ns = k->stored_ns = k->accounts.until_ns;
    k->posted = 0;
    k->ranked_hour = 0;
    k->unstored = false;
    if (entries_from_ns - k->counted_ns > MST_ACCOUNTS_SILENCE_NS)
        mst_accounts_add_gap(&k->accounts,
                             (struct mst_accounts_gap){ k->counted_ns / MST_NS_PER_S,
                                                        entries_from_ns / MST_NS_PER_S });
}

/* The ConfigMap is new, or has been deleted or emptied. What this leader knows fills it. */
static void note_empty(struct mst_bookkeeper *k)
{
    MST_EACH_ITEM (month, k->accounts.months)
        (*month)->changed = true;
    k->accounts.parents_changed = mst_map_count(&k->accounts.parents) > 0;
    k->stored_ns = 0;
}

static void note_written(struct mst_bookkeeper *k)
{
    MST_EACH_ITEM (month, k->accounts.months)
        (*month)->changed = false;
    k->accounts.parents_changed = false;
    k->accounts.expired.n = 0;
    k->stored_ns = k->accounts.until_ns;
    k->unstored = false;
    k->races = 0;
    drop_posted(k);
}

/* ---- requests ---- */

/* Only accounts that are just as they are stored may decide. Until then, the last count does. */
static int64_t publication_due(const struct mst_bookkeeper *k)
{
    const bool is_stored = k->verb == MST_ACCOUNTS_PATCH && k->stored_ns && !k->unstored;
    const struct mst_team_tree *tree = mst_team_store_last_tree(mst_share_store(k->engine));
    const bool wanted = tree && tree->has_allocations;
    const bool may = k->state == WORKS && !k->clock_is_wrong;
    return wanted && may && is_stored ? k->publish_ns : INT64_MAX;
}

static void print_spending(struct mst_bookkeeper *k)
{
    MST_AUTO(mst_spending) spending =
        mst_accounts_spending(&k->accounts,
                              &mst_team_store_allocations(mst_share_store(k->engine))->terms);
    mst_runs_count_held(k->engine, &spending);
    mst_spending_publication(k->engine->syms, &spending, &k->body);
}

int64_t mst_bookkeeper_due(const struct mst_bookkeeper *k)
{
    if (!k->entries->began_ns || k->in_flight || k->state == STOPPED)
        return INT64_MAX;
    if (k->state != WORKS)
        return k->last_due_ns;
    return MST_MAX(MST_MIN(k->due_ns, publication_due(k)), k->entries->began_ns);
}

static void print_patch(struct mst_bookkeeper *k)
{
    struct mst_json_writer w = { .out = &k->body };
    mst_jw_object_begin(&w);
    mst_jw_put_object(&w, "metadata");
    mst_jw_put_str(&w, "resourceVersion", mst_buf_span(&k->version));
    mst_jw_object_end(&w);
    mst_jw_key(&w, "data");
    mst_accounts_write(&k->accounts, &w);
    mst_jw_object_end(&w);
}

struct mst_accounts_request mst_bookkeeper_request(struct mst_bookkeeper *k, int64_t now_ns)
{
    mst_assert(mst_bookkeeper_due(k) <= now_ns);
    k->in_flight = true;
    k->body.n = 0;
    k->publishes = publication_due(k) <= now_ns;
    const mst_accounts_verb verb = k->publishes ? MST_ACCOUNTS_PUBLISH : k->verb;
    if (k->state == MUST_STOP)
        k->state = STOPS;
    switch (verb) {
    case MST_ACCOUNTS_GET: break;
    case MST_ACCOUNTS_PUBLISH: print_spending(k); break;
    case MST_ACCOUNTS_CREATE:
        mst_buf_text(&k->body, "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\","
                               "\"metadata\":{\"name\":\"" MST_ACCOUNTS_NAME "\"}}");
        break;
    case MST_ACCOUNTS_PATCH:
        post_entries(k, now_ns);
        print_patch(k);
        break;
    }
    return (struct mst_accounts_request){ verb, mst_buf_span(&k->body) };
}

/* ---- answers ---- */

static mst_rc take_stored(struct mst_bookkeeper *k, const struct mst_value *config_map,
                          int64_t now_ns, struct mst_err *err)
{
    MST_AUTO(mst_accounts) stored = { .syms = k->engine->syms };
    struct mst_err why;
    if (mst_accounts_read(config_map, now_ns, &stored, &why))
        return mst_fail(err, why.rc,
                        "the ConfigMap %s, so it is left as it is; the accounts are stored again "
                        "once it can be read or has been deleted",
                        why.text);
    if (stored.since_ns)
        continue_from(k, &stored, now_ns);
    else
        note_empty(k);
    return MST_OK;
}

static mst_rc take_success(struct mst_bookkeeper *k, struct mst_str body, int64_t now_ns,
                           struct mst_err *err)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *object;
    if (mst_json_parse(body, NULL, &arena, NULL, &object, err))
        return mst_wrap(err, "the answer is no JSON");
    const struct mst_str version = mst_value_text(object, "metadata.resourceVersion");
    if (!version.n)
        return mst_fail(err, MST_EDECODE, "the answer has no resourceVersion");
    if (k->verb == MST_ACCOUNTS_PATCH) {
        note_written(k);
        if (k->state == STOPS)
            k->state = STOPPED;
    } else if (!mst_str_eq(version, mst_buf_span(&k->version)) &&
               take_stored(k, object, now_ns, err)) {
        return err->rc;
    }
    mst_buf_set(&k->version, version);
    k->verb = MST_ACCOUNTS_PATCH;
    k->publish_ns = now_ns;
    k->due_ns = k->stored_ns + MST_ACCOUNTS_PERIOD_NS; /* also if an earlier leader has written */
    return MST_OK;
}

static mst_rc take_answer(struct mst_bookkeeper *k, const struct mst_accounts_answer *answer,
                          int64_t now_ns, struct mst_err *err)
{
    if (answer->status / 100 == 2)
        return take_success(k, answer->body, now_ns, err);
    if (k->verb == MST_ACCOUNTS_GET && answer->status == 404) {
        k->verb = MST_ACCOUNTS_CREATE;
        return MST_OK;
    }
    if ((answer->status == 404 || answer->status == 409) && ++k->races < RACES_MAX) {
        k->verb = MST_ACCOUNTS_GET;
        return MST_OK;
    }
    return mst_fail(err, MST_EIO, "%.*s", MST_ARG(answer->problem));
}

static mst_rc check_clock(struct mst_bookkeeper *k, int64_t server_s, int64_t now_ns,
                          struct mst_err *err)
{
    if (server_s > 0) /* An answer without a date leaves the last verdict. */
        k->ahead_s = now_ns / MST_NS_PER_S - server_s;
    const int64_t ahead_s = k->ahead_s;
    const int64_t error_s = MST_MAX(ahead_s, -ahead_s);
    k->clock_is_wrong = error_s > CLOCK_ERROR_MAX_S;
    if (!k->clock_is_wrong)
        return MST_OK;
    MST_AUTO(mst_buf) difference = { 0 };
    mst_duration_print(mst_clamped_ns(error_s, MST_DURATION_MAX_NS), &difference);
    return mst_fail(err, MST_EINVAL,
                    "this leader's clock is %.*s %s the API server's, so it leaves the accounts "
                    "alone; correct the wrong clock, and if that is this node's, restart this pod, "
                    "which reads it only at its start",
                    MST_ARG(difference), ahead_s > 0 ? "ahead of" : "behind");
}

mst_rc mst_bookkeeper_answer(struct mst_bookkeeper *k, int64_t now_ns,
                             const struct mst_accounts_answer *answer, struct mst_err *err)
{
    mst_assert(k->in_flight);
    k->in_flight = false;
    const bool in_time = check_clock(k, answer->server_s, now_ns, err) == MST_OK;
    if (in_time && k->publishes) {
        const bool done = answer->status / 100 == 2;
        k->publish_ns = done ? INT64_MAX : now_ns + RETRY_NS;
        return done ? MST_OK : mst_fail(err, MST_EIO, "%.*s", MST_ARG(answer->problem));
    }
    if (in_time && take_answer(k, answer, now_ns, err) == MST_OK)
        return MST_OK;
    k->verb = MST_ACCOUNTS_GET; /* A write without an answer may have succeeded. */
    k->due_ns = now_ns + RETRY_NS;
    k->races = 0;
    if (k->state == STOPS)
        k->state = STOPPED;
    if (k->entries->list.n > ENTRIES_MAX) {
        post_entries(k, now_ns);
        drop_posted(k);
    }
    return err->rc;
}

void mst_bookkeeper_stop(struct mst_bookkeeper *k, int64_t now_ns)
{
    mst_assert(k->state == WORKS);
    k->state = k->entries->began_ns ? MUST_STOP : STOPPED;
    k->last_due_ns = now_ns;
    MST_EACH_ITEM (entry, k->entries->list)
        if (must_wait(entry, now_ns))
            k->last_due_ns = (now_ns / MST_NS_PER_S + 1) * MST_NS_PER_S;
}

bool mst_bookkeeper_is_stopping(const struct mst_bookkeeper *k)
{
    return k->state == MUST_STOP || k->state == STOPS;
}
