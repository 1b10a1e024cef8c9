/*
 * web_source.c - decides when `muster ui` reloads its state, and does that on a second thread.
 */
#include "cli/web_source.h"

#include <event2/event.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "cli/liveness.h"
#include "client/clock.h"
#include "daemon/mailbox.h"

/*
 * The pause lasts at least this many times as long as a load, to spare this machine and, without
 * watches, the API server. The faster of the last two loads counts: one that waited for a restart
 * says nothing about size. Nor does the wait for a probe, which is left out.
 */
enum { PAUSE_FACTOR = 5 };
/* A cluster's forecast is kept so many times as long as its load took. */
enum { FORECAST_FACTOR = 10 };
/* The page calls its data stale when an update is later than this, whatever the reason. */
static constexpr int64_t LATE_NS = 30 * MST_NS_PER_S;

/* ---- loading ---- */

static void prepare_load(struct mst_web_source *s)
{
    s->load_began_ns = mst_mono_now();
    s->next = mst_calloc(1, sizeof(*s->next));
    s->next->args = s->args;
    s->next->shared = s->shared;
    mst_buf_str(&s->next->notes, mst_buf_span(&s->unwatched));
    if (!s->live.client)
        return;
    s->next->snapshot = s->live.snapshot;
    s->next->read_s = mst_client_server_time(s->live.client);
    s->next->server = s->shared ? MST_STR_NONE : s->live.connection.server;
    if (s->load_began_ns < s->forecast_due_ns)
        s->next->forecast = s->forecast;
}

/* Shows the state that was loaded, and retires those that it replaces. */
static void take_state(struct mst_web_source *s, struct mst_web_state *state, int64_t now_ns)
{
    if (s->state != s->forecast)
        mst_vec_push(&s->retired, s->state);
    s->state = state;
    s->version++;
    s->loaded_hash = s->files_hash;
    s->loaded_ns = s->load_began_ns;
    if (state->forecast)
        return;
    mst_vec_push(&s->retired, s->forecast);
    s->forecast = state;
    s->forecast_version = s->version;
    s->forecast_due_ns = now_ns + (now_ns - s->load_began_ns) * FORECAST_FACTOR;
}

static void finish_load(struct mst_web_source *s)
{
    const int64_t now_ns = mst_mono_now(), took_ns = now_ns - s->began_ns;
    struct mst_web_state *state = s->next;
    s->next = NULL;
    mst_snapshot_free(s->live.snapshot);
    s->live.snapshot = NULL;
    s->problem.n = 0;
    if (state->loaded) {
        take_state(s, state, now_ns);
    } else {
        if (s->state)
            mst_buf_printf(&s->problem, "The input has errors%s\n",
                           state->messages.n ? ":" : "; see the terminal.");
        mst_buf_str(&s->problem, mst_buf_span(&state->messages));
        mst_vec_push(&s->retired, state);
    }
    const int64_t pause_ns = MST_MIN(took_ns, s->took_ns) * PAUSE_FACTOR;
    s->due_ns = now_ns + MST_MAX(s->refresh_ns, pause_ns);
    s->took_ns = took_ns;
}

static void free_retired(struct mst_web_source *s)
{
    MST_EACH_ITEM (state, s->retired)
        mst_web_state_free(*state);
    s->retired.n = 0;
}

/* ---- the second thread ---- */

static void on_worked(void *ctx);

/* Freeing a large state also takes too long for the loop. */
static void *work(void *ctx)
{
    struct mst_web_source *s = ctx;
    free_retired(s);
    if (s->next)
        mst_web_state_load(s->next);
    mst_mailbox_post(s->mailbox, on_worked, s);
    return NULL;
}

static void start_work(struct mst_web_source *s)
{
    sigset_t all, before;
    mst_assert(!s->working);
    sigfillset(&all); /* Signals are for the loop. */
    pthread_sigmask(SIG_BLOCK, &all, &before);
    s->threaded = pthread_create(&s->thread, NULL, work, s) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    s->working = true;
    if (!s->threaded) /* At the limit of threads, clicks have to wait. */
        (void)work(s);
}

static void join(struct mst_web_source *s)
{
    if (s->threaded)
        pthread_join(s->thread, NULL);
    s->working = s->threaded = false;
}

static void on_worked(void *ctx)
{
    struct mst_web_source *s = ctx;
    join(s);
    if (s->next)
        finish_load(s);
    if (s->retired.n)
        start_work(s);
}

static void load(struct mst_web_source *s)
{
    prepare_load(s);
    start_work(s);
}

/* ---- refreshing ---- */

/* Watches from the snapshot that was just listed. */
static void watch_listed(struct mst_web_source *s)
{
    if (s->files_hash)
        s->mirror = mst_mirror_new(s->live.loop, s->live.client, s->live.snapshot);
}

static void report_loss(struct mst_web_source *s, struct mst_str why)
{
    s->problem.n = 0;
    mst_buf_printf(&s->problem, "Lost the connection to the cluster: %.*s",
                   MST_ARG(s->shared ? MST_STR("the log of muster ui says why.") : why));
    if (s->shared && !mst_str_eq(why, mst_buf_span(&s->logged)))
        mst_print_error("muster ui: lost the connection to the cluster: %.*s\n", MST_ARG(why));
    mst_buf_set(&s->logged, why);
    s->due_ns = mst_mono_now() + s->refresh_ns;
}

static void log_notes(const struct mst_web_source *s)
{
    uint32_t count;
    const struct mst_str *notes = mst_snapshot_notes(s->live.snapshot, &count);
    for (uint32_t i = 0; i < count; i++)
        mst_print_error("muster: warning: %.*s\n", MST_ARG(notes[i]));
}

static void on_listed(void *ctx, const struct mst_err *err)
{
    struct mst_web_source *s = ctx;
    s->listing = false;
    if (!err) {
        s->logged.n = 0;
        if (s->shared)
            log_notes(s);
        watch_listed(s);
        load(s);
        return;
    }
    report_loss(s, mst_str_of(err->text));
}

static void on_probed(void *ctx, const struct mst_reply *reply)
{
    struct mst_web_source *s = ctx;
    s->listing = false;
    if (reply->net != MST_NET_OK) {
        report_loss(s, reply->problem);
        return;
    }
    if (!mst_mirror_is_current(s->mirror)) /* The next refresh lists the cluster. */
        return;
    s->began_ns = mst_mono_now();
    mst_snapshot_free(s->live.snapshot);
    s->live.snapshot = mst_mirror_snapshot(s->mirror);
    load(s);
}

static uint64_t hash_files(const struct mst_args *args)
{
    MST_AUTO(mst_files) files = { 0 };
    MST_AUTO(mst_diags) diags = { 0 }; /* the load reports them */
    for (uint32_t i = 0; i < args->given.n; i++) {
        const struct mst_given *given = &args->given.v[i];
        if (strcmp(given->flag->name, "filename") == 0 || strcmp(given->flag->name, "config") == 0)
            mst_files_add(&files, given->value, &diags);
    }
    if (mst_setup_queues_file(args))
        mst_files_add(&files, mst_setup_queues_file(args), &diags);
    uint64_t hash = 0;
    for (uint32_t i = 0; i < files.list.n; i++) {
        const struct mst_str path = mst_arena_str(&files.arena, files.list.v[i].path);
        struct stat st = { 0 };
        if (mst_str_is(path, "-") || (stat(path.p, &st) == 0 && !S_ISREG(st.st_mode)))
            return 0;
        const int64_t facts[] = { st.st_size, st.st_ctim.tv_sec, st.st_ctim.tv_nsec };
        hash = mst_hash_mix(hash, mst_hash(path.p, path.n) ^ mst_hash(facts, sizeof(facts)));
    }
    return hash | 1;
}

static void refresh_cluster(struct mst_web_source *s)
{
    if (s->mirror) {
        const char *refused = mst_mirror_refused(s->mirror);
        s->unwatched.n = 0;
        if (refused)
            mst_buf_printf(&s->unwatched,
                           "%s cannot be watched (403 Forbidden), so the whole cluster is listed "
                           "again at each refresh; grant the verb watch wherever list is granted\n",
                           refused);
    }
    const char *throttled = s->mirror ? mst_mirror_throttled(s->mirror) : NULL;
    if (throttled) {
        s->problem.n = 0;
        mst_buf_printf(
            &s->problem,
            "The API server throttles the watch of %s (429 Too Many Requests); retrying.",
            throttled);
        return;
    }
    s->listing = true;
    if (s->mirror && mst_mirror_is_current(s->mirror)) {
        /* The watches of a frozen server are as silent as those of a quiet cluster. */
        mst_client_send(s->live.client, &(struct mst_request_spec){ .path = MST_STR(MST_PROBE_PATH),
                                                                    .done = on_probed,
                                                                    .ctx = s });
        return;
    }
    mst_mirror_free(s->mirror);
    s->mirror = NULL;
    mst_live_renew_credentials(&s->live, s->args);
    mst_live_list(&s->live, s->args, on_listed, s);
}

/* No probe reaches a pod's loopback, so a shared view that hangs has to end itself. */
static void end_if_hanging(const struct mst_web_source *s)
{
    if (!s->shared || !s->next ||
        mst_mono_now() - s->load_began_ns < MST_ROUND_MAX_S * MST_NS_PER_S)
        return;
    mst_print_error("muster ui: the present update does not end\n");
    _Exit(MST_EXIT_FAILED);
}

static void refresh(struct mst_web_source *s)
{
    end_if_hanging(s);
    if (!s->files_hash || s->listing || s->working || mst_mono_now() < s->due_ns)
        return;
    s->began_ns = mst_mono_now();
    if (s->live.client) {
        refresh_cluster(s);
        return;
    }
    const uint64_t before = s->files_hash;
    s->files_hash = hash_files(s->args);
    if (s->files_hash != before)
        load(s);
    else if (!s->problem.n)
        s->loaded_ns = s->began_ns;
}

int mst_web_source_init(struct mst_web_source *s, const struct mst_args *args, int64_t refresh_ns)
{
    /* A page that outlasts a restart knows only versions below those of the new process. */
    *s = (struct mst_web_source){ .args = args,
                                  .shared = mst_args_has(args, "shared"),
                                  .version = mst_wall_now() / MST_NS_PER_MS,
                                  .refresh_ns = refresh_ns,
                                  .files_hash = hash_files(args),
                                  .began_ns = mst_mono_now() };
    if (mst_setup_reads_cluster(args, true)) {
        s->live.diagnoses = s->live.watches = s->live.shows_accounts = true;
        const int code = mst_live_read(&s->live, args, NULL);
        if (code)
            return code;
        watch_listed(s);
    } else {
        s->live.loop = event_base_new();
        mst_assert(s->live.loop);
    }
    s->mailbox = mst_mailbox_new(s->live.loop);
    prepare_load(s);
    mst_web_state_load(s->next);
    finish_load(s);
    if (s->problem.n)
        mst_print_error("%.*s", MST_ARG(mst_buf_span(&s->problem)));
    return s->state ? MST_EXIT_OK : MST_EXIT_BAD_INPUT;
}

bool mst_web_source_is_loading(const struct mst_web_source *s)
{
    return s->next != NULL;
}

void mst_web_source_done(struct mst_web_source *s)
{
    mst_assert(!mst_web_source_is_loading(s));
    join(s);
    free_retired(s);
    mst_vec_done(&s->retired);
    if (s->state != s->forecast)
        mst_web_state_free(s->state);
    mst_web_state_free(s->forecast);
    mst_mailbox_free(s->mailbox);
    mst_mirror_free(s->mirror);
    mst_live_done(&s->live);
    mst_buf_done(&s->unwatched);
    mst_buf_done(&s->problem);
    mst_buf_done(&s->logged);
}

/* ---- queries ---- */

#define FORECAST_KEY ",\"forecast\":"

/* Leaves the object open. */
static void write_freshness(const struct mst_web_source *s, struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out };
    MST_AUTO(mst_buf) version = { 0 };
    const int64_t now_ns = mst_mono_now(), age_ns = now_ns - s->loaded_ns;
    mst_buf_printf(&version, "%lld", (long long)s->version);
    mst_jw_object_begin(&w);
    mst_jw_put_str(&w, "version", mst_buf_span(&version));
    mst_jw_put_int(&w, "age", age_ns / MST_NS_PER_MS);
    mst_jw_put_bool(&w, "stale", s->files_hash && age_ns > s->refresh_ns + LATE_NS);
    mst_jw_put_int(&w, "listing", s->listing ? (now_ns - s->began_ns) / MST_NS_PER_MS : 0);
    mst_jw_put_str(&w, "problem", mst_buf_span(&s->problem));
}

static void write_compressed(struct mst_str head, const struct mst_web_state *state,
                             const struct mst_web_state *forecast, struct mst_buf *out)
{
    MST_AUTO(mst_deflated) first = mst_deflate(head);
    MST_AUTO(mst_deflated) key = mst_deflate(forecast ? MST_STR(FORECAST_KEY) : MST_STR(""));
    MST_AUTO(mst_deflated) last = mst_deflate(MST_STR("}"));
    const struct mst_deflated none = { 0 };
    const struct mst_deflated *const parts[] = { &first, &state->deflated, &key,
                                                 forecast ? &forecast->deflated : &none, &last };
    mst_gzip_join(parts, MST_COUNT(parts), out);
}

bool mst_web_source_poll(struct mst_web_source *s, struct mst_str known, bool may_compress,
                         struct mst_buf *out)
{
    MST_AUTO(mst_buf) head = { 0 };
    int64_t seen = 0;
    if (!mst_str_int64(known, &seen) || seen > s->version)
        seen = 0;
    refresh(s);
    write_freshness(s, &head);
    if (seen == s->version) {
        mst_buf_printf(out, "%.*s}", MST_ARG(mst_buf_span(&head)));
        return false;
    }
    const bool lacks_forecast = seen < s->forecast_version && s->forecast != s->state;
    mst_buf_text(&head, ",\"model\":");
    if (may_compress) {
        write_compressed(mst_buf_span(&head), s->state, lacks_forecast ? s->forecast : NULL, out);
        return true;
    }
    mst_buf_str(out, mst_buf_span(&head));
    mst_buf_str(out, mst_buf_span(&s->state->model));
    if (lacks_forecast) {
        mst_buf_text(out, FORECAST_KEY);
        mst_buf_str(out, mst_buf_span(&s->forecast->model));
    }
    mst_buf_char(out, '}');
    return false;
}

uint64_t mst_web_source_stamp(const struct mst_web_source *s, struct mst_web_question question)
{
    const uint64_t of_row = mst_web_state_stamp(s->state, question);
    /* An edit of the files can change what no row shows. */
    return of_row ? mst_hash_mix(of_row, s->loaded_hash) : (uint64_t)s->version;
}
