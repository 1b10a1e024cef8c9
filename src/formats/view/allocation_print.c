/*
 * allocation_print.c - see allocation_print.h.
 */
#include "view/allocation_print.h"

#include "base/time_text.h"
#include "view/table.h"

static struct mst_str hours_text(double seconds, struct mst_arena *arena)
{
    return mst_arena_printf(arena, "%.2f", seconds / 3600);
}

static double seconds_left(const struct mst_share_queue *q)
{
    return MST_MAX((double)q->team->allocation_s.value - q->spent_s, 0.0);
}

/* Both return an empty text for 0. */
static struct mst_str time_text(int64_t unix_s, struct mst_arena *arena)
{
    MST_AUTO(mst_buf) text = { 0 };
    if (!unix_s)
        return MST_STR("");
    mst_time_print(unix_s, 0, &text);
    return mst_arena_str(arena, mst_buf_span(&text));
}

static struct mst_str date_text(int64_t unix_s, struct mst_arena *arena)
{
    const struct mst_str time = time_text(unix_s, arena);
    return (struct mst_str){ time.p, strcspn(time.p, "T") };
}

/* A new period gives nothing to an allocation of 0. */
static int64_t renewal_of(const struct mst_share_report *report, const struct mst_share_queue *q)
{
    return q->team->allocation_s.value ? report->period.until_s : 0;
}

static void add_row(const struct mst_share_report *report, const struct mst_share_queue *q,
                    struct mst_table *table)
{
    struct mst_arena *arena = &table->arena;
    const struct mst_str unknown = MST_STR("unknown");
    mst_table_add(table, MST_STYLE_PLAIN, q->name);
    mst_table_add(table, MST_STYLE_PLAIN, hours_text((double)q->team->allocation_s.value, arena));
    mst_table_add(table, MST_STYLE_PLAIN,
                  report->counted_s ? hours_text(q->spent_s, arena) : unknown);
    mst_table_add(table, MST_STYLE_PLAIN,
                  report->counted_s ? hours_text(seconds_left(q), arena) : unknown);
    if (q->team->spent)
        mst_table_add(table, MST_STYLE_BAD, MST_STR("spent"));
    else
        mst_table_add(table, MST_STYLE_PLAIN, date_text(q->runs_out_s, arena));
    mst_table_add(table, MST_STYLE_PLAIN, date_text(renewal_of(report, q), arena));
    mst_table_add(table, MST_STYLE_PLAIN,
                  mst_str_of(q->team->closes_when_spent ? "starts no new jobs"
                                                        : "gets spare GPUs last"));
}

void mst_allocations_print(const struct mst_share_report *report, const uint32_t *queues,
                           uint32_t count, bool colours, struct mst_buf *out)
{
    static const struct mst_column columns[] = {
        { "QUEUE", false, 0 },      { "ALLOCATION", true, 0 }, { "USED", true, 0 },
        { "LEFT", true, 0 },        { "RUNS-OUT", false, 0 },  { "RENEWS", false, 0 },
        { "WHEN-SPENT", false, 0 },
    };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    for (uint32_t i = 0; i < count; i++)
        if (report->queues.v[queues[i]].team->allocation_s.set)
            add_row(report, &report->queues.v[queues[i]], &table);
    if (!table.cells.n)
        return;
    if (report->counted_s)
        mst_buf_printf(out, "\nGPU hours as of %s, and when they run out at the recent rate\n",
                       time_text(report->counted_s, &table.arena).p);
    else
        mst_buf_text(out, "\nGPU hours; the scheduler's accounts are unknown, so no allocation "
                          "counts as spent\n");
    mst_table_print(&table, colours, out);
    mst_table_done(&table);
}

static void put_hours(struct mst_json_writer *w, const char *key, double seconds)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_jw_key(w, key);
    mst_jw_raw(w, hours_text(seconds, &arena));
}

void mst_allocation_json(const struct mst_share_report *report, const struct mst_share_queue *q,
                         struct mst_json_writer *w)
{
    MST_AUTO(mst_arena) arena = { 0 };
    if (!q->team->allocation_s.set)
        return;
    mst_jw_put_object(w, "allocation");
    put_hours(w, "gpuHours", (double)q->team->allocation_s.value);
    if (report->counted_s) {
        put_hours(w, "used", q->spent_s);
        put_hours(w, "left", seconds_left(q));
    }
    mst_jw_put_nonempty(w, "countedUntil", time_text(report->counted_s, &arena));
    mst_jw_put_nonempty(w, "runsOut", time_text(q->runs_out_s, &arena));
    mst_jw_put_nonempty(w, "renews", time_text(renewal_of(report, q), &arena));
    mst_jw_put_bool(w, "spent", q->team->spent);
    mst_jw_put_text(w, "whenSpent", q->team->closes_when_spent ? "Close" : "GoLast");
    mst_jw_object_end(w);
}
