/* Requests that hang or fail in one namespace, beside those of others; rehearsals; the log. */
#include <stdio.h>

#include "writer_helper.h"

enum { DAY_MS = 86400000 };

static void want_many(struct rig *r, const char *ns, struct mst_effect e, uint32_t count)
{
    static uint64_t id;
    char name[24];
    e.ns = mst_str_of(ns);
    for (uint32_t i = 0; i < count; i++) {
        e.id = ++id;
        snprintf(name, sizeof(name), "p%llu", (unsigned long long)id);
        e.name = mst_str_of(name);
        rig_want(r, e);
    }
}

static void bind_many(struct rig *r, const char *ns, uint32_t count)
{
    want_many(r, ns, rig_bind(0, "", "n"), count);
}

static void test_a_namespace_cannot_take_all_connections(struct mst_test *t)
{
    struct rig r;
    rig_start(&r, (struct mst_writer_options){ .status_wait_ms = 1 });
    bind_many(&r, "hangs", 300);
    t_int(t, r.client.open, 64);
    bind_many(&r, "sound", 10);
    t_int(t, r.client.open, 68);
    rig_reply(&r, 64, 201, NULL);
    t_int(t, r.client.open, 68);
    t_has(t, &r, 68, "/sound/");
    t_case(t, "another kind of write in the same namespace");
    want_many(&r, "hangs", rig_evict(0, "", NULL), 10);
    t_int(t, r.client.open, 72);
    t_case(t, "a patch that is due");
    want_many(&r, "sound", rig_message(0, "", "m"), 1);
    rig_wait(&r, 74);
    t_has(t, &r, 73, "/status");
    t_case(t, "at most twice as many in all");
    for (char ns[] = "a"; ns[0] <= 'z'; ns[0]++)
        bind_many(&r, ns, 4);
    t_int(t, r.client.open, 128);
    rig_stop(&r, t);
}

static void test_failures_do_not_narrow_a_lane(struct mst_test *t)
{
    static const int statuses[] = { 404, 403, 429 };
    for (size_t i = 0; i < MST_COUNT(statuses); i++) {
        struct rig r;
        rig_start(&r,
                  (struct mst_writer_options){ .retry_min_ms = DAY_MS, .retry_max_ms = DAY_MS });
        bind_many(&r, "ns", 32);
        for (uint32_t k = 0; k < 32; k++)
            rig_reply(&r, k, statuses[i], "no");
        /* A shutdown waits for the bindings that are still being tried. */
        t_int(t, mst_writer_pending(r.writer), statuses[i] == 429 ? 32 : 0);
        bind_many(&r, "ns", 32);
        t_int(t, r.client.open, 32);
        rig_stop(&r, t);
    }
}

static void test_events_arrive_after_others_have_failed(struct mst_test *t)
{
    struct rig r;
    rig_start(&r, (struct mst_writer_options){ .tries_max = 1 });
    want_many(&r, "ns", rig_event("", "m"), 20);
    for (uint32_t i = 0; i < 20; i++)
        rig_reply(&r, i, 500, "no");
    want_many(&r, "ns", rig_event("", "m"), 17);
    for (uint32_t i = 20; i < 37; i++)
        rig_reply(&r, i, 201, NULL);
    t_int(t, mst_writer_stats_of(r.writer).events_sent, 17);
    rig_stop(&r, t);
}

static void test_events_pass_bindings_that_hang(struct mst_test *t)
{
    struct rig r;
    rig_start(&r, (struct mst_writer_options){ .status_wait_ms = 1 });
    bind_many(&r, "hangs", 300);
    want_many(&r, "sound", rig_event("", "m"), 3);
    for (uint32_t i = 64; i < 67; i++) {
        rig_wait(&r, i + 1);
        t_has(t, &r, i, "/sound/events");
        t_int(t, r.client.open, 65);
        rig_reply(&r, i, 201, NULL);
    }
    rig_stop(&r, t);
}

/* ---- repeats and rehearsals ---- */

static struct mst_effect rehearsal(uint64_t id, const char *message)
{
    struct mst_effect e = rig_evict(id, "p", message);
    e.kind = MST_EFFECT_REHEARSAL;
    return e;
}

static void test_a_repeat_waits_and_stops_no_attempt(struct mst_test *t)
{
    struct rig r;
    rig_start(&r, (struct mst_writer_options){ .repeat_max_ms = 200 });
    for (uint32_t i = 0; i < 2; i++) {
        rig_want(&r, rig_evict(i + 1, "p", NULL));
        rig_reply(&r, i, 403, "no");
    }
    /* The pause counts from the second request, which a slow machine may have sent long ago. */
    for (uint32_t i = 2; r.client.sent.n == i; i++) {
        rig_want(&r, rig_evict(i + 1, "p", NULL));
        if (r.client.open)
            rig_reply(&r, i, 403, "no");
    }
    t_int(t, mst_writer_pending(r.writer), 0);
    rig_wait(&r, r.client.sent.n + 1);
    t_int(t, mst_writer_pending(r.writer), 1);
    rig_stop(&r, t);
}

static void test_a_rehearsal_is_a_dry_run(struct mst_test *t)
{
    struct rig r;
    rig_start(&r, (struct mst_writer_options){ 0 });
    rig_want(&r, rehearsal(1, NULL));
    t_sent(t, &r, 0,
           "DELETE /api/v1/namespaces/ns/pods/p?dryRun=All {\"kind\":\"DeleteOptions\","
           "\"apiVersion\":\"v1\",\"dryRun\":[\"All\"],\"preconditions\":{\"uid\":\"u\"}}");
    t_case(t, "it holds back no real write");
    rig_want(&r, rig_evict(2, "p", NULL));
    t_int(t, r.client.sent.n, 2);
    rig_reply(&r, 1, 200, NULL);
    t_case(t, "a webhook that cannot rehearse");
    rig_reply(&r, 0, 400, "admission webhook \"old\" does not support dry run");
    t_case(t, "a probe");
    struct mst_effect probe = rehearsal(3, "why");
    probe.probe_for = MST_STR("preemptor");
    rig_want(&r, probe);
    t_int(t, mst_writer_pending(r.writer), 0);
    t_has(t, &r, 2, "PATCH /api/v1/namespaces/ns/pods/p/status?dryRun=All ");
    rig_reply(&r, 2, 200, NULL);
    t_has(t, &r, 3, "\"dryRun\":[\"All\"]");
    rig_reply(&r, 3, 403, "no");
    t_answers(t, &r, "done 2\ndone 1\nfailed 3: no\n");
    t_int(t, mst_writer_stats_of(r.writer).evictions, 1);
    rig_stop(&r, t);
}

static bool survives;

static void note_survival(void *ctx, const struct mst_event *event)
{
    (void)ctx;
    survives = event->survives;
}

static void test_only_a_sure_survivor_is_reported(struct mst_test *t)
{
    static const struct {
        const char *name;
        int mark, deletion;
        bool survives;
    } cases[] = {
        { "the deletion is refused", 200, 403, true },
        { "the deletion may have happened", 200, 500, false },
        { "the condition is refused", 403, 0, false },
        { "the condition may have been written", 500, 0, true },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct rig r;
        t_case(t, cases[i].name);
        rig_start(&r, (struct mst_writer_options){ .tries_max = 1, .answer = note_survival });
        survives = !cases[i].survives;
        rig_want(&r, rig_evict(1, "p", "why"));
        rig_reply(&r, 0, cases[i].mark, "no");
        if (cases[i].deletion)
            rig_reply(&r, 1, cases[i].deletion, "no");
        t_bool(t, survives, cases[i].survives);
        rig_stop(&r, t);
    }
}

static void test_only_a_denied_probe_is_reported(struct mst_test *t)
{
    static const struct {
        const char *name;
        int status;
        bool denied;
    } cases[] = {
        { "a policy", 403, true },           { "a webhook", 400, true },
        { "a webhook is down", 500, false }, { "a gateway", 504, false },
        { "throttling", 429, false },        { "an expired token", 401, false },
        { "a slow request", 408, false },    { "a conflict", 409, false },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct rig r;
        t_case(t, cases[i].name);
        rig_start(&r, (struct mst_writer_options){ .tries_max = 1, .answer = note_survival });
        survives = !cases[i].denied;
        struct mst_effect probe = rehearsal(1, NULL);
        probe.probe_for = MST_STR("preemptor");
        rig_want(&r, probe);
        rig_reply(&r, 0, cases[i].status, "no");
        t_bool(t, survives, cases[i].denied);
        rig_stop(&r, t);
    }
}

/* ---- reports ---- */

struct lines {
    struct mst_buf last;
    int count;
};

static void on_line(void *ctx, const char *line, size_t n)
{
    struct lines *lines = ctx;
    lines->last.n = 0;
    mst_buf_add(&lines->last, line, n);
    lines->count++;
}

static int64_t log_clock(void *ctx)
{
    (void)ctx;
    return 0;
}

static void test_the_log_quotes_the_server_ten_times_a_minute(struct mst_test *t)
{
    struct lines lines = { 0 };
    const struct mst_log log = { .write = on_line, .clock = log_clock, .ctx = &lines };
    struct rig r;
    rig_start(&r, (struct mst_writer_options){
                      .log = &log, .retry_min_ms = DAY_MS, .retry_max_ms = DAY_MS });
    struct mst_effect e = rig_evict(0, "", NULL);
    want_many(&r, "ns", e, 31);
    for (uint32_t i = 0; i < 30; i++)
        rig_reply(&r, i, 403, "these pods are protected");
    t_int(t, lines.count, 10);
    t_ok(t, mst_str_contains(mst_buf_span(&lines.last), "\"Failed to evict pod\""));
    t_ok(t, mst_str_contains(mst_buf_span(&lines.last), "err=\"these pods are protected\""));
    t_case(t, "a minute later");
    e.ns = MST_STR("ns");
    mst_lane_of(&r.writer->queues.lanes, &e)->minute_ms -= MST_LOG_PERIOD_MS;
    rig_reply(&r, 30, 403, "these pods are protected");
    t_ok(t, mst_str_contains(mst_buf_span(&lines.last), "omitted=20"));
    t_case(t, "requests that are retried");
    bind_many(&r, "ns", 5);
    for (uint32_t i = 31; i < 36; i++)
        rig_reply(&r, i, 429, "too many requests");
    t_int(t, lines.count, 12);
    t_ok(t, mst_str_contains(mst_buf_span(&lines.last), "write=\"binding\""));
    t_ok(t, mst_str_contains(mst_buf_span(&lines.last), "err=\"too many requests\""));
    rig_stop(&r, t);
    mst_buf_done(&lines.last);
}

static void test_the_metric_counts_only_lasting_refusals(struct mst_test *t)
{
    static const struct {
        const char *problem;
        int status;
        uint32_t times, counted;
    } cases[] = {
        { "denied by a policy", 403, 1, 1 }, { "namespace ns is being terminated", 403, 1, 0 },
        { "not found", 404, 1, 0 },          { "already assigned", 409, 1, 0 },
        { "busy for a moment", 429, 2, 0 },  { "busy for long", 429, 4, 2 },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct rig r;
        t_case(t, cases[i].problem);
        rig_start(&r, (struct mst_writer_options){ .tries_max = 10 });
        rig_want(&r, rig_bind(1, "p", "n"));
        for (uint32_t k = 0; k < cases[i].times; k++) {
            rig_wait(&r, k + 1);
            rig_reply(&r, k, cases[i].status, cases[i].problem);
        }
        t_int(t, mst_writer_stats_of(r.writer).refused[MST_CLASS_BINDING], cases[i].counted);
        rig_stop(&r, t);
    }
}

MST_TEST_MAIN(T(test_a_namespace_cannot_take_all_connections),
              T(test_failures_do_not_narrow_a_lane), T(test_events_arrive_after_others_have_failed),
              T(test_events_pass_bindings_that_hang), T(test_a_repeat_waits_and_stops_no_attempt),
              T(test_a_rehearsal_is_a_dry_run), T(test_only_a_sure_survivor_is_reported),
              T(test_only_a_denied_probe_is_reported),
              T(test_the_log_quotes_the_server_ten_times_a_minute),
              T(test_the_metric_counts_only_lasting_refusals))
