/*
 * progress.c - what a stored Job and its pods say about the time before the simulation.
 *
 * Source: kubernetes v1.37 pkg/controller/job/indexed_job_utils.go.
 */
#include "api/unmodelled.h"
#include "controllers/plan_internal.h"
#include "controllers/reconcile_internal.h"

/* The bound keeps the sum of two counts from overflowing. */
enum { COUNT_MAX = 1 << 30 };

static uint32_t count_of(const struct mst_pod *pod, const char *annotation)
{
    const struct mst_str text = mst_meta_annotation(&pod->meta, annotation);
    int64_t count;
    if (!text.n || !mst_str_int64(text, &count) || count < 0 || count > INT32_MAX)
        return 0;
    return (uint32_t)MST_MIN(count, (int64_t)COUNT_MAX);
}

void mst_progress_read_pod(struct mst_slot *slot, const struct mst_pod *pod)
{
    slot->failures = count_of(pod, MST_JOB_INDEX_FAILURES);
    slot->ignored = count_of(pod, MST_JOB_INDEX_IGNORED);
}

uint32_t mst_progress_successes(const struct mst_plan *plan)
{
    const struct mst_value *value = mst_value_at(plan->source, "status.succeeded");
    int64_t count;
    if (!value || !mst_value_int(value, &count) || count < 0)
        return 0;
    return (uint32_t)MST_MIN(count, (int64_t)INT32_MAX);
}

/* ---- lists of indexes ---- */

typedef void index_ending(struct mst_set_state *state, uint32_t index);

static void complete_index(struct mst_set_state *state, uint32_t index)
{
    mst_slot_move(state, index, MST_SLOT_DONE);
}

/* The Job controller also skips malformed ranges, and indexes beyond the completions. */
static void end_indexes(struct mst_set_state *state, struct mst_str list, index_ending *end)
{
    const uint32_t total = MST_MIN(state->set->total, (uint32_t)MST_EXPANSION_PODS_MAX);
    uint32_t next = 0; /* Ranges ascend, so no index is visited twice. */
    for (size_t start = 0; start < list.n;) {
        const char *comma = memchr(list.p + start, ',', list.n - start);
        const size_t stop = comma ? (size_t)(comma - list.p) : list.n;
        const struct mst_str text = { list.p + start, stop - start };
        struct mst_index_range range;
        start = stop + 1;
        if (!mst_index_range_read(text, INT32_MAX, &range))
            continue;
        for (next = MST_MAX(next, range.first); next <= range.last && next < total; next++)
            if (mst_slot_at(state, next)->state == MST_SLOT_FREE)
                end(state, next);
    }
}

void mst_progress_read_indexes(struct mst_set_state *state, const struct mst_plan *plan)
{
    if (plan->finished || state->set->identity != MST_PODS_INDEXED)
        return;
    end_indexes(state, mst_value_text(plan->source, "status.completedIndexes"), complete_index);
    if (state->set->backoff_limit_per_index.set)
        end_indexes(state, mst_value_text(plan->source, "status.failedIndexes"),
                    mst_set_fail_index);
}

void mst_progress_print_failed(const struct mst_set_state *state, struct mst_buf *out)
{
    const char *separator = "";
    for (uint32_t i = 0; i < state->slots.n; i++) {
        if (!state->slots.v[i].failed)
            continue;
        const uint32_t first = i;
        while (i + 1 < state->slots.n && state->slots.v[i + 1].failed)
            i++;
        mst_buf_printf(out, "%s%u", separator, first);
        if (i > first)
            mst_buf_printf(out, "%c%u", i == first + 1 ? ',' : '-', i);
        separator = ",";
    }
}
