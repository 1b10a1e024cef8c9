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

static struct mst_hours_left own_outlook(const struct mst_share_report *report,
                                         const struct mst_share_queue *q)
{
    if (!q->team->allocation_s.set)
        return (struct mst_hours_left){};
    return (struct mst_hours_left){
        .team = (uint32_t)(q - report->queues.v),
        .spent = q->team->spent,
        .closes = q->team->closes_when_spent,
        .left_s = MST_MAX((double)q->team->allocation_s.value - q->spent_s, 0.0),
        .end_s = q->runs_out_s,
    };
}

struct mst_hours_left mst_queue_hours_left(const struct mst_share_report *report,
                                           const struct mst_share_queue *q)
{
    struct mst_hours_left outlook = {};
    for (; q->team->depth; q = &report->queues.v[q->team->parent])
        outlook = mst_hours_left_below(own_outlook(report, q), outlook);
    return outlook;
}

/* Both return an empty text for 0. */
static struct mst_str time_or_none(int64_t unix_s, struct mst_arena *arena)
{
    return unix_s ? mst_time_text(unix_s, arena) : MST_STR("");
}

static struct mst_str date_text(int64_t unix_s, struct mst_arena *arena)
{
    const struct mst_str time = time_or_none(unix_s, arena);
    return (struct mst_str){ time.p, strcspn(time.p, "T") };
}

/* A new period gives nothing to an allocation of 0. */
static int64_t renewal_of(const struct mst_share_report *report, const struct mst_share_queue *q)
{
    return q->team->allocation_s.value ? report->period.until_s : 0;
}

/* Only the queues above it that have a row indent a row. */
static struct mst_str indented_name(const struct mst_share_report *report,
                                    const struct mst_share_queue *q, struct mst_arena *arena)
{
    uint32_t top = q->team->depth;
    for (const struct mst_team *at = q->team; at->depth; at = report->queues.v[at->parent].team)
        if (at->allocation_s.set)
            top = at->depth;
    return mst_arena_printf(arena, "%*s%.*s", 2 * (int)(q->team->depth - top), "",
                            MST_ARG(q->name));
}

static void add_row(const struct mst_share_report *report, const struct mst_share_queue *q,
                    bool names_limits, struct mst_table *table)
{
    struct mst_arena *arena = &table->arena;
    const struct mst_str unknown = MST_STR("unknown"), none = MST_STR("");
    const struct mst_hours_left outlook = mst_queue_hours_left(report, q);
    const struct mst_share_queue *binds = &report->queues.v[outlook.team];
    const struct mst_opt_int own_s = q->team->allocation_s;
    mst_table_add(table, MST_STYLE_PLAIN, indented_name(report, q, arena));
    mst_table_add(table, MST_STYLE_PLAIN,
                  own_s.set ? hours_text((double)own_s.value, arena) : none);
    mst_table_add(table, MST_STYLE_PLAIN,
                  report->counted_s ? hours_text(q->spent_s, arena) : unknown);
    mst_table_add(table, MST_STYLE_PLAIN,
                  report->counted_s ? hours_text(outlook.left_s, arena) : unknown);
    if (outlook.spent)
        mst_table_add(table, MST_STYLE_BAD, MST_STR("spent"));
    else
        mst_table_add(table, MST_STYLE_PLAIN, date_text(outlook.end_s, arena));
    mst_table_add(table, MST_STYLE_PLAIN, date_text(renewal_of(report, binds), arena));
    mst_table_add(table, MST_STYLE_PLAIN,
                  mst_str_of(outlook.closes ? "starts no new GPU jobs" : "gets spare GPUs last"));
    if (names_limits)
        mst_table_add(table, MST_STYLE_PLAIN, binds == q ? none : binds->name);
}

void mst_allocations_print(const struct mst_share_report *report, const uint32_t *queues,
                           uint32_t count, bool colours, struct mst_buf *out)
{
    static const struct mst_column columns[] = {
        { "QUEUE", false, 0 },      { "ALLOCATION", true, 0 },  { "USED", true, 0 },
        { "LEFT", true, 0 },        { "RUNS-OUT", false, 0 },   { "RENEWS", false, 0 },
        { "WHEN-SPENT", false, 0 }, { "LIMITED-BY", false, 0 },
    };
    bool names_limits = false;
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t binds = mst_queue_hours_left(report, &report->queues.v[queues[i]]).team;
        names_limits |= binds != MST_TEAM_ROOT && binds != queues[i];
    }
    struct mst_table table = { .columns = columns,
                               .column_count = MST_COUNT(columns) - !names_limits };
    for (uint32_t i = 0; i < count; i++)
        if (mst_queue_hours_left(report, &report->queues.v[queues[i]]).team != MST_TEAM_ROOT)
            add_row(report, &report->queues.v[queues[i]], names_limits, &table);
    if (!table.cells.n)
        return;
    if (report->counted_s)
        mst_buf_printf(
            out,
            "\nGPU hours as of %s, and when they run out at the recent or a higher present rate\n",
            mst_time_text(report->counted_s, &table.arena).p);
    else
        mst_buf_text(out, "\nGPU hours; the scheduler's accounts are unknown, so no allocation "
                          "counts as spent\n");
    mst_table_print(&table, colours, out);
    if (names_limits)
        mst_buf_text(out, "LIMITED-BY is a queue above whose allocation runs out first, and which "
                          "the row then goes by.\n");
    const struct mst_str weights = mst_weights_text(report->weights, &table.arena);
    if (weights.n) { /* A tenant can have edited the names. */
        mst_styled(out, false, MST_STYLE_PLAIN,
                   mst_arena_printf(&table.arena, "These hours are weighted: %.*s.",
                                    MST_ARG(weights)));
        mst_buf_char(out, '\n');
    }
    mst_table_done(&table);
}

static void put_hours(struct mst_json_writer *w, const char *key, double seconds)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_jw_key(w, key);
    mst_jw_raw(w, hours_text(seconds, &arena));
}

/* Adds to the open object, and ends it. */
static void end_with_outlook(const struct mst_share_report *report, const struct mst_share_queue *q,
                             struct mst_hours_left outlook, struct mst_json_writer *w)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const int64_t renews_s = renewal_of(report, &report->queues.v[outlook.team]);
    if (report->counted_s) {
        put_hours(w, "used", q->spent_s);
        put_hours(w, "left", outlook.left_s);
    }
    mst_jw_put_nonempty(w, "countedUntil", time_or_none(report->counted_s, &arena));
    mst_jw_put_nonempty(w, "runsOut", time_or_none(outlook.end_s, &arena));
    mst_jw_put_nonempty(w, "renews", time_or_none(renews_s, &arena));
    mst_jw_put_bool(w, "spent", outlook.spent);
    mst_jw_put_text(w, "whenSpent", outlook.closes ? "Close" : "GoLast");
    mst_jw_object_end(w);
}

void mst_allocation_json(const struct mst_share_report *report, const struct mst_share_queue *q,
                         struct mst_json_writer *w)
{
    const struct mst_hours_left outlook = mst_queue_hours_left(report, q);
    if (q->team->allocation_s.set) {
        mst_jw_put_object(w, "allocation");
        put_hours(w, "gpuHours", (double)q->team->allocation_s.value);
        end_with_outlook(report, q, own_outlook(report, q), w);
    }
    if (outlook.team != MST_TEAM_ROOT) {
        mst_jw_put_object(w, "hours");
        mst_jw_put_str(w, "limitedBy", report->queues.v[outlook.team].name);
        end_with_outlook(report, q, outlook, w);
    }
}

void mst_weights_json(const struct mst_share_report *report, struct mst_json_writer *w)
{
    if (!report->weights || !report->weights->n)
        return;
    mst_jw_key(w, "poolWeights");
    mst_jw_value(w, report->weights);
}
