/* What the engine and the log learn when a watch is refused. */
#include "daemon/feeds.h"
#include "scheduler_rig.h"
#include "tap.h"

#define REFUSED_LINE                                                                               \
    "\"Watch is refused, so new jobs of this kind wait\" resource=\"jobs.batch\" "                 \
    "maxWaitMinutes=15 err=\"Too many requests\"\n"
#define OPEN_LINE "\"Watch is open again\" resource=\"jobs.batch\"\n"

struct listener {
    struct mst_syms *syms;
    struct mst_gates gates;
    struct mst_log log;
    struct mst_feeds *feeds;
    struct mst_buf reports, lines;
};

static void keep_report(void *ctx, const struct mst_object *object)
{
    struct listener *l = ctx;
    mst_buf_printf(&l->reports, "%.*s ", MST_ARG(object->u.foreign.phase));
}

/* Keeps the message and its pairs. */
static void keep_line(void *ctx, const char *line, size_t n)
{
    const char *message = memchr(line, '"', n);
    mst_buf_add(ctx, message, n - (size_t)(message - line));
}

static int64_t no_time(void *ctx)
{
    (void)ctx;
    return 0;
}

static void ignore(void *ctx)
{
    (void)ctx;
}

static void listener_init(struct listener *l)
{
    *l = (struct listener){ .syms = mst_syms_new(),
                            .log = { .write = keep_line, .clock = no_time, .ctx = &l->lines } };
    mst_gates_default(&l->gates, false);
    feeds.n = 0;
    l->feeds = mst_feeds_new(&(struct mst_feeds_options){ .log = &l->log,
                                                          .syms = l->syms,
                                                          .gates = &l->gates,
                                                          .served.version[MST_KIND_JOB] = "v1",
                                                          .set = keep_report,
                                                          .synced = ignore,
                                                          .ctx = l });
    l->reports.n = l->lines.n = 0;
}

static void listener_done(struct listener *l)
{
    mst_feeds_free(l->feeds);
    mst_buf_done(&l->reports);
    mst_buf_done(&l->lines);
    mst_syms_free(l->syms);
}

static void refuse(mst_kind kind)
{
    const struct mst_reflector_options *o = &feed_of(kind)->options;
    o->refused(o->ctx, "Too many requests");
}

static void open_watch(mst_kind kind)
{
    const struct mst_reflector_options *o = &feed_of(kind)->options;
    o->watching(o->ctx);
}

static void set_state(mst_kind kind, mst_api_state state)
{
    const struct mst_reflector_options *o = &feed_of(kind)->options;
    o->availability(o->ctx, state);
}

static void test_the_engine_hears_each_change_and_the_log_the_first(struct mst_test *t)
{
    struct listener l;
    listener_init(&l);
    set_state(MST_KIND_JOB, MST_API_AVAILABLE);
    for (int i = 0; i < 2; i++) {
        open_watch(MST_KIND_JOB);
        refuse(MST_KIND_JOB);
        refuse(MST_KIND_JOB);
        open_watch(MST_KIND_JOB);
    }
    t_str(t, mst_buf_span(&l.reports), "WatchRefused Available WatchRefused Available ");
    t_str(t, mst_buf_span(&l.lines), REFUSED_LINE OPEN_LINE);
    listener_done(&l);
}

static void test_other_failures_keep_their_state(struct mst_test *t)
{
    struct listener l;
    listener_init(&l);
    refuse(MST_KIND_JOB); /* The first list is still awaited. */
    set_state(MST_KIND_PDB, MST_API_AVAILABLE);
    refuse(MST_KIND_PDB);
    set_state(MST_KIND_JOB, MST_API_AVAILABLE);
    set_state(MST_KIND_JOB, MST_API_FORBIDDEN);
    refuse(MST_KIND_JOB);
    t_str(t, mst_buf_span(&l.reports), "Forbidden ");
    t_ok(t, !mst_str_contains(mst_buf_span(&l.lines), "Watch is"));
    listener_done(&l);
}

MST_TEST_MAIN(T(test_the_engine_hears_each_change_and_the_log_the_first),
              T(test_other_failures_keep_their_state))
