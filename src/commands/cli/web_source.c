/*
 * web_source.c - loads and reloads the state of `muster ui`.
 */
#include "cli/web_source.h"

#include <event2/event.h>
#include <sys/stat.h>

#include "cli/snapshot_run.h"
#include "client/clock.h"
#include "inspect/web_explain.h"
#include "inspect/web_model.h"

/*
 * The pause lasts at least this many times as long as a load, to spare this machine and, without
 * watches, the API server. The faster of the last two loads counts: one that waited for a restart
 * says nothing about size.
 */
enum { PAUSE_FACTOR = 5 };

struct mst_web_state {
    struct mst_setup setup;
    struct mst_extender_client *extenders;
    struct mst_run run;
    struct mst_diagnosis diagnosis;
    struct mst_buf messages, model;
};

static void state_free(struct mst_web_state *state)
{
    if (!state)
        return;
    mst_diagnosis_done(&state->diagnosis);
    if (state->run.engine)
        mst_run_done(&state->run);
    mst_extender_client_free(state->extenders);
    mst_setup_done(&state->setup);
    mst_buf_done(&state->messages);
    mst_buf_done(&state->model);
    mst_free(state);
}

/* Takes over the snapshot of `live`, if there is one. */
static bool state_read(struct mst_web_state *state, const struct mst_args *args,
                       struct mst_live *live)
{
    struct mst_setup *setup = &state->setup;
    if (!mst_setup_init(setup, args))
        return false;
    setup->messages = &state->messages;
    if (live->snapshot) {
        uint32_t count;
        const struct mst_str *notes = mst_snapshot_notes(live->snapshot, &count);
        for (uint32_t i = 0; i < count; i++)
            mst_buf_printf(&state->messages, "%.*s\n", MST_ARG(notes[i]));
        setup->live = (struct mst_live){ .read = true,
                                         .read_s = mst_client_server_time(live->client),
                                         .snapshot = live->snapshot };
        live->snapshot = NULL;
    }
    return mst_setup_load(setup, args, true) == MST_EXIT_OK &&
           mst_snapshot_run_init(&state->run, setup, args, &state->extenders) == MST_EXIT_OK;
}

/* Whether the input has pods that no API server has: only an attempt says where they would run. */
static bool has_written_pods(const struct mst_facts *facts)
{
    for (uint32_t i = 0; i < facts->server->served.n; i++)
        if (mst_facts_pending_pod(facts, i) && !mst_facts_stored(facts, i))
            return true;
    return false;
}

static void state_describe(struct mst_web_state *state, const struct mst_web_source *s)
{
    MST_AUTO(mst_history) history = { 0 };
    MST_AUTO(mst_buf) files = { 0 };
    MST_AUTO(mst_arena) arena = { 0 };
    const int64_t now_s = state->setup.scenario.start_s;
    mst_run_load(&state->run);
    mst_diagnosis_init(&state->diagnosis, &(struct mst_diagnosis_options){ .run = &state->run,
                                                                           .now_s = now_s,
                                                                           .forecasts = true });
    const struct mst_cluster *cluster = mst_engine_cluster(state->run.engine);
    const struct mst_equal_pods equal = mst_equal_pods_of(cluster, &state->setup.scenario, &arena);
    const uint32_t rows = cluster->pods.n;
    const bool simulated = has_written_pods(&state->diagnosis.facts);
    if (simulated) {
        mst_diagnosis_attempt(&state->diagnosis);
        mst_diagnosis_drop_started(&state->diagnosis);
    }
    mst_history_sample(&history, cluster, 0);
    mst_buf_str(&state->messages, mst_buf_span(&s->unwatched));
    const struct mst_web_model model = {
        .mode = simulated ? MST_WEB_FILES : MST_WEB_CLUSTER,
        .diagnosis = &state->diagnosis,
        .equal_at_first = equal,
        .rows_at_first = rows,
        .run = &state->run,
        .history = &history,
        .files = mst_args_all(s->args, "filename", &files),
        .server = s->live.connection.server,
        .notes = mst_buf_span(&state->messages),
        .now_s = now_s,
    };
    mst_web_model_json(&model, &state->model);
}

/* ---- reloading ---- */

static void load(struct mst_web_source *s)
{
    struct mst_web_state *state = mst_calloc(1, sizeof(*state));
    s->problem.n = 0;
    if (state_read(state, s->args, &s->live)) {
        state_describe(state, s);
        state_free(s->state);
        s->state = state;
        s->version++;
        s->loaded_ns = mst_mono_now();
    } else {
        if (s->state)
            mst_buf_printf(&s->problem, "The input has errors%s\n",
                           state->messages.n ? ":" : "; see the terminal.");
        mst_buf_str(&s->problem, mst_buf_span(&state->messages));
        state_free(state);
    }
    const int64_t now_ns = mst_mono_now(), took_ns = now_ns - s->began_ns;
    const int64_t pause_ns = MST_MIN(took_ns, s->took_ns) * PAUSE_FACTOR;
    s->due_ns = now_ns + MST_MAX(s->refresh_ns, pause_ns);
    s->took_ns = took_ns;
}

/* Loads the snapshot that was just listed, and watches from there. */
static void load_listed(struct mst_web_source *s)
{
    if (s->files_hash)
        s->mirror = mst_mirror_new(s->live.loop, s->live.client, s->live.snapshot);
    load(s);
}

static void on_load(evutil_socket_t fd, short what, void *ctx)
{
    struct mst_web_source *s = ctx;
    (void)fd;
    (void)what;
    s->listing = false;
    load_listed(s);
}

static void on_listed(void *ctx, const struct mst_err *err)
{
    struct mst_web_source *s = ctx;
    if (!err) { /* deferred: a failed load frees the snapshot, which is calling */
        const int rc = event_base_once(s->live.loop, -1, EV_TIMEOUT, on_load, s, NULL);
        mst_assert(rc == 0);
        return;
    }
    s->listing = false;
    s->problem.n = 0;
    mst_buf_printf(&s->problem, "Lost the connection to the cluster: %s", err->text);
    s->due_ns = mst_mono_now() + s->refresh_ns;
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
    if (s->mirror && mst_mirror_is_current(s->mirror)) {
        mst_snapshot_free(s->live.snapshot);
        s->live.snapshot = mst_mirror_snapshot(s->mirror);
        load(s);
        return;
    }
    mst_mirror_free(s->mirror);
    s->mirror = NULL;
    s->listing = true;
    mst_live_list(&s->live, s->args, on_listed, s);
}

static void refresh(struct mst_web_source *s)
{
    if (!s->files_hash || s->listing || mst_mono_now() < s->due_ns)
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
        load_listed(s);
    } else {
        s->live.loop = event_base_new();
        mst_assert(s->live.loop);
        load(s);
    }
    if (s->problem.n)
        mst_print_error("%.*s", MST_ARG(mst_buf_span(&s->problem)));
    return s->state ? MST_EXIT_OK : MST_EXIT_BAD_INPUT;
}

void mst_web_source_done(struct mst_web_source *s)
{
    state_free(s->state);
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
    refresh(s);
    mst_buf_printf(&version, "%llu", (unsigned long long)s->version);
    mst_jw_object_begin(&w);
    mst_jw_put_str(&w, "version", mst_buf_span(&version));
    mst_jw_put_int(&w, "age", (mst_mono_now() - s->loaded_ns) / MST_NS_PER_MS);
    mst_jw_put_int(&w, "listing", s->listing ? (mst_mono_now() - s->began_ns) / MST_NS_PER_MS : 0);
    mst_jw_put_str(&w, "problem", mst_buf_span(&s->problem));
    if (!mst_str_eq(known, mst_buf_span(&version))) {
        mst_jw_key(&w, "model");
        mst_jw_raw(&w, mst_buf_span(&s->state->model));
    }
    mst_jw_object_end(&w);
}

bool mst_web_source_explain(struct mst_web_source *s, struct mst_str kind, struct mst_str ns,
                            struct mst_str name, struct mst_buf *out)
{
    struct mst_web_subject subject;
    if (!mst_web_subject_find(&s->state->diagnosis, kind, ns, name, &subject))
        return false;
    mst_web_explanation_json(&s->state->diagnosis, subject,
                             &(struct mst_json_writer){ .out = out });
    return true;
}
