/*
 * doubts.c - finds columns whose values suggest another meaning than their title.
 *
 * Invariants: a column that --trace-column names is never doubted.
 */
#include <math.h>

#include "trace/reader_internal.h"

enum { CLASSES_MAX = 20 }; /* Few sites have more queues or priority classes. */

static bool team_is_queue(const struct mst_trace_reader *r)
{
    const struct mst_trace_source *team = &r->sources[F_TEAM];
    return team->present && team->rank &&
           mst_trace_word_in(r->trace->columns.v[team->column].title, "queue");
}

/* Returns true if the team's cell varies, and is the wait in seconds in nine of ten rows. */
static bool team_equals_wait(const struct mst_trace_reader *r)
{
    MST_AUTO(mst_csv) csv = { .rest = r->csv.rest, .separator = r->csv.separator };
    const struct mst_trace_source *from = &r->sources[F_SUBMIT], *to = &r->sources[F_START];
    uint64_t rows = 0, equal = 0;
    double least = INFINITY, most = -INFINITY, value;
    while (from->present && to->present && mst_csv_next(&csv)) {
        const struct mst_csv_cell *cells = csv.cells.v;
        struct mst_moment submit, start;
        if (csv.cells.n < r->trace->columns.n ||
            mst_trace_is_missing(cells[r->sources[F_TEAM].column].text) ||
            mst_trace_moment(cells[from->column].text, &r->notation, from->unit, &submit) ||
            mst_trace_moment(cells[to->column].text, &r->notation, to->unit, &start))
            continue;
        rows++;
        if (mst_trace_bare_number(cells[r->sources[F_TEAM].column].text, r->notation.decimal,
                                  &value) &&
            fabs(value * 1e3 - (double)(start.ms - submit.ms)) < 1e3) {
            equal++;
            least = MST_MIN(least, value);
            most = MST_MAX(most, value);
        }
    }
    return least < most && equal * 10 >= rows * 9;
}

void mst_trace_doubt_queue(struct mst_trace_reader *r)
{
    if (!team_is_queue(r) || !team_equals_wait(r))
        return;
    struct mst_trace_column *queue = &r->trace->columns.v[r->sources[F_TEAM].column];
    if (r->other_team.present)
        r->trace->columns.v[r->other_team.column].meaning = queue->meaning;
    queue->meaning = MST_STR_NONE;
    r->sources[F_TEAM] = r->other_team;
    r->queue_holds_waits = true;
}

static void remark_on_all(struct mst_trace *trace, const char *text)
{
    mst_vec_push(&trace->remarks, (struct mst_trace_remark){ text, false, trace->jobs.n,
                                                             trace->jobs.v[0].line, NULL });
}

void mst_trace_doubt_jobs(struct mst_trace_reader *r)
{
    struct mst_trace *trace = r->trace;
    MST_AUTO(mst_map) seen = { 0 };
    uint32_t priorities = 0, numbers = 0;
    bool gpus = r->sources[F_GPUS].present;
    double value;
    mst_assert(trace->jobs.n);
    for (const struct mst_trace_job *job = trace->jobs.v; job < trace->jobs.v + trace->jobs.n;
         job++) {
        const struct mst_str key = { (const char *)&job->priority, sizeof(job->priority) };
        gpus |= job->amounts[MST_TRACE_GPUS] > 0;
        if (r->sources[F_PRIORITY].rank && priorities <= CLASSES_MAX)
            priorities += mst_map_set(&seen, key, 0);
    }
    for (uint32_t i = 0; i < trace->teams.list.n; i++)
        numbers += mst_trace_bare_number(trace->teams.list.v[i].text, r->notation.decimal, &value);
    if (r->queue_holds_waits)
        remark_on_all(trace, "queue holds the wait in seconds, so it is not read as the team");
    if (team_is_queue(r) && numbers > CLASSES_MAX)
        remark_on_all(trace, "queue holds many different numbers, read as teams; if they are "
                             "waits, add --trace-column ignore=queue");
    if (priorities > CLASSES_MAX)
        remark_on_all(trace, "many different priorities, of which higher ones preempt; if they "
                             "only ordered the queue, add --trace-column ignore=TITLE");
    if (trace->format == MST_TRACE_SACCT && !r->sources[F_ID].present)
        remark_on_all(trace, "no JobID, so steps may count as jobs unless sacct ran with -X");
    trace->lacks_eligible = r->notation.slurm && !r->sources[F_ELIGIBLE].present;
    trace->lacks_gres = r->notation.slurm && !gpus;
    if (!gpus && r->gpu_title.n)
        remark_on_all(trace, mst_arena_printf(&trace->arena,
                                              "no GPUs read; if the column %.*s gives them, %s",
                                              MST_ARG(r->gpu_title),
                                              r->notation.slurm ? "export AllocTRES with sacct"
                                                                : "add --trace-column gpus=TITLE")
                                 .p);
}
