/* Histories that are longer than the window: the memory stays, and the limits end the reading. */
#include "tap.h"
#include "trace/trace.h"

/* Each "#" in a record is the number of its job. */
struct form {
    const char *name, *head, *record, *tail;
};

#define SERIES(name, value)                                                                        \
    "{\"metric\":{\"__name__\":\"kube_pod_" name "\",\"namespace\":\"a\",\"pod\":\"p#\"},"         \
    "\"value\":[1,\"" value "\"]},"

static const struct form forms[] = {
    { "log", "",
      "\"Job ended\" namespace=\"a\" job=\"pod/p#\" pods=1 gpus=8 ranSeconds=60 pod=\"p#\" "
      "at=\"2026-06-01T00:01:00Z\"\r\n",
      "" },
    { "series", "{\"status\":\"success\",\"data\":{\"result\":[",
      SERIES("status_scheduled_time", "1772600000") SERIES("completion_time", "1772600060"),
      "0]}}" },
    { "objects", "",
      "{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\"p#\"},\"spec\":{},"
      "\"status\":{\"phase\":\"Succeeded\",\"startTime\":\"2026-06-01T00:00:00Z\","
      "\"containerStatuses\":"
      "[{\"state\":{\"terminated\":{\"finishedAt\":\"2026-06-01T00:01:00Z\"}}}]}}\n",
      "" },
};

struct source {
    const struct form *form;
    uint32_t jobs, written;
};

static bool write_job(void *ctx, struct mst_buf *out)
{
    struct source *s = ctx;
    if (s->written == s->jobs)
        return false;
    if (!s->written)
        mst_buf_text(out, s->form->head);
    for (const char *at = s->form->record; *at; at++) {
        if (*at == '#')
            mst_buf_printf(out, "%u", s->written);
        else
            mst_buf_char(out, *at);
    }
    if (++s->written == s->jobs)
        mst_buf_text(out, s->form->tail);
    return true;
}

static void test_the_window_stays_small(struct mst_test *t)
{
    for (size_t i = 0; i < MST_COUNT(forms); i++) {
        struct source source = { &forms[i], .jobs = 5000 };
        MST_AUTO(mst_trace) trace = { 0 };
        MST_AUTO(mst_diags) diags = { 0 };
        MST_AUTO(mst_trace_stream) stream = mst_trace_stream_of(write_job, &source);
        stream.record_bytes_max = 512;
        t_case(t, forms[i].name);
        t_ok(t, mst_trace_read_stream(&trace, &stream, &(struct mst_trace_options){ 0 }, &diags));
        int64_t sum_ms = 0;
        MST_EACH_ITEM (job, trace.jobs)
            sum_ms += job->duration_ms;
        t_int(t, sum_ms, 5000 * 60000LL);
        t_ok(t, stream.text.cap <= 1 << 18);
    }
}

static void expect_refusal(struct mst_test *t, const struct form *form, const char *message)
{
    struct source source = { form, .jobs = 1000000 };
    MST_AUTO(mst_trace) trace = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    MST_AUTO(mst_trace_stream) stream = mst_trace_stream_of(write_job, &source);
    stream.record_bytes_max = 512;
    stream.records_max = 100;
    t_case(t, form->name);
    t_ok(t, !mst_trace_read_stream(&trace, &stream, &(struct mst_trace_options){ 0 }, &diags));
    t_ok(t, diags.list.n == 1 && mst_str_contains(diags.list.v[0].text, message));
    t_ok(t, source.written < source.jobs / 10);
}

static void test_limits_end_the_reading(struct mst_test *t)
{
    for (size_t i = 0; i < MST_COUNT(forms); i++)
        expect_refusal(t, &forms[i], "more than 100 objects");
    expect_refusal(t, &(struct form){ "long line", "{\"ts\":1", "#", "" }, "the line is longer");
    expect_refusal(t, &(struct form){ "long series", "[{\"metric\":[", "#,", "" },
                   "a series exceeds");
    expect_refusal(t, &(struct form){ "spaces", "{\"status\":\"success\"}", " ", "" },
                   "white space");
    expect_refusal(t, &(struct form){ "gzip", "\x1F\x8B", "#", "" }, "gzip -dc");
}

MST_TEST_MAIN(T(test_the_window_stays_small), T(test_limits_end_the_reading))
