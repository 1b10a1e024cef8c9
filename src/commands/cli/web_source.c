/*
 * web_source.c - decides when `muster ui` reloads its state, and does that on a second thread.
 */
#include "cli/web_source.h"

#include <event2/event.h>
#include <signal.h>
#include <sys/stat.h>

#include "client/clock.h"
#include "daemon/mailbox.h"

/*
 * The pause lasts at least this many times as long as a load, to spare this machine and, without
 * watches, the API server. The faster of the last two loads counts: one that waited for a restart
 * says nothing about size.
 */
enum { PAUSE_FACTOR = 5 };
/* A cluster's forecast is kept so many times as long as its load took. */
enum { FORECAST_FACTOR = 10 };

/* ---- loading ---- */

static void prepare_load(struct mst_web_source *s)
{
    s->load_began_ns = mst_mono_now();
    s->next = mst_calloc(1, sizeof(*s->next));
    s->next->args = s->args;
    mst_buf_str(&s->next->notes, mst_buf_span(&s->unwatched));
    if (!s->live.client)
        return;
    s->next->snapshot = s->live.snapshot;
    s->next->read_s = mst_client_server_time(s->live.client);
    s->next->server = s->live.connection.server;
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
    mst_buf_printf(&s->problem, "Lost the connection to the cluster: %.*s", MST_ARG(why));
    s->due_ns = mst_mono_now() + s->refresh_ns;
}

static void on_listed(void *ctx, const struct mst_err *err)
{
    struct mst_web_source *s = ctx;
    s->listing = false;
    if (!err) {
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

static void refresh(struct mst_web_source *s)
{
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
    *s = (struct mst_web_source){ .args = args,
                                  .refresh_ns = refresh_ns,
                                  .files_hash = hash_files(args),
                                  .began_ns = mst_mono_now() };
    if (mst_setup_reads_cluster(args, true)) {
        s->live.diagnoses = s->live.watches = true;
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
}

/* ---- queries ---- */

void mst_web_source_poll(struct mst_web_source *s, struct mst_str known, struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out };
    MST_AUTO(mst_buf) version = { 0 };
    int64_t seen = 0;
    if (!mst_str_int64(known, &seen) || seen > s->version)
        seen = 0;
    refresh(s);
    mst_buf_printf(&version, "%lld", (long long)s->version);
    mst_jw_object_begin(&w);
    mst_jw_put_str(&w, "version", mst_buf_span(&version));
    mst_jw_put_int(&w, "age", (mst_mono_now() - s->loaded_ns) / MST_NS_PER_MS);
    mst_jw_put_int(&w, "listing", s->listing ? (mst_mono_now() - s->began_ns) / MST_NS_PER_MS : 0);
    mst_jw_put_str(&w, "problem", mst_buf_span(&s->problem));
    if (seen < s->version) {
        mst_jw_key(&w, "model");
        mst_jw_raw(&w, mst_buf_span(&s->state->model));
    }
    if (seen < s->forecast_version && s->forecast != s->state) {
        mst_jw_key(&w, "forecast");
        mst_jw_raw(&w, mst_buf_span(&s->forecast->model));
    }
    mst_jw_object_end(&w);
}

bool mst_web_source_explain(struct mst_web_source *s, struct mst_web_question question,
                            struct mst_buf *out)
{
    return mst_web_state_explain(s->state, s->forecast, question, out);
}
