/* trace_check.h - any text as a trace gives errors, or ordered jobs within their limits. */
#ifndef MST_TRACE_CHECK_H
#define MST_TRACE_CHECK_H

#include "analysis/outcome.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static inline void check_trace(const struct mst_trace *trace)
{
    MST_AUTO(mst_outcome) recorded = { 0 };
    mst_assert(trace->jobs.n && trace->jobs.v[0].submit_ms == 0);
    for (uint32_t i = 0; i < trace->jobs.n; i++) {
        const struct mst_trace_job *job = &trace->jobs.v[i];
        mst_assert(!i || job->submit_ms >= job[-1].submit_ms);
        mst_assert(job->duration_ms >= 0 && job->duration_ms <= INT64_MAX / MST_NS_PER_MS);
        mst_assert(job->pods <= MST_TRACE_PODS_MAX && job->team < trace->teams.list.n);
        mst_assert(job->priority_class <= trace->classes.list.n && job->id < trace->ids.n);
        mst_assert(job->partition <= trace->partitions.list.n && mst_trace_job_cards(job) >= 0);
        mst_assert(job->earlier_ms >= 0 && job->earlier_ms <= job->duration_ms);
        mst_assert(job->model <= trace->models.list.n);
        mst_assert(!job->limit_s || job->limit_s * 1000LL >= job->duration_ms);
        for (uint32_t k = 0; k < MST_TRACE_RESOURCES; k++)
            mst_assert(job->amounts[k] >= 0);
    }
    mst_outcome_recorded(trace, &recorded);
    mst_assert(recorded.waits.all.jobs == trace->jobs.n);
    mst_assert(recorded.waits.all.median_ms <= recorded.waits.all.p99_ms);
}

static inline bool read_few_bytes(void *ctx, struct mst_buf *out)
{
    struct mst_str *rest = ctx;
    const size_t n = MST_MIN(rest->n, (size_t)61);
    mst_buf_add(out, rest->p, n);
    *rest = (struct mst_str){ rest->p + n, rest->n - n };
    return n > 0;
}

/* Small limits let a short text slide the window, and exceed it. */
static inline void check_as_stream(struct mst_str text)
{
    MST_AUTO(mst_trace) trace = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    MST_AUTO(mst_trace_stream) stream = mst_trace_stream_of(read_few_bytes, &text);
    stream.record_bytes_max = 512;
    stream.records_max = 16;
    if (mst_trace_read_stream(&trace, &stream, &(struct mst_trace_options){ 0 }, &diags))
        check_trace(&trace);
}

/* Reads `head` and then `data`, without and with options. The head selects a format's reader. */
static inline void fuzz_trace(const char *head, const uint8_t *data, size_t size,
                              struct mst_str rename)
{
    const struct mst_trace_options options[] = {
        { 0 }, { MST_ORDER_DAY_FIRST, ',', &rename, size % 2, .accounting = false }
    };
    const struct mst_str first = mst_str_of(head);
    const size_t n = first.n + size;
    char *text = mst_calloc(n ? n : 1, 1); /* The exact size exposes a read past the end. */
    memcpy(text, first.p, first.n);
    if (size)
        memcpy(text + first.n, data, size);
    for (size_t i = 0; i < MST_COUNT(options); i++) {
        MST_AUTO(mst_trace) trace = { 0 };
        MST_AUTO(mst_diags) diags = { 0 };
        const bool ok = mst_trace_read(&trace, (struct mst_str){ text, n }, &options[i], &diags);
        mst_assert(ok == !diags.error_count);
        if (ok)
            check_trace(&trace);
    }
    check_as_stream((struct mst_str){ text, n });
    mst_free(text);
}

#endif
