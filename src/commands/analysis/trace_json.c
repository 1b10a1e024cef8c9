/*
 * trace_json.c - the summary of a trace's runs as JSON. Times are seconds; shares are 0 to 1.
 */
#include <math.h>

#include "analysis/verdict.h"
#include "codec/json.h"

static void put_text(struct mst_json_writer *w, const char *key, struct mst_str value)
{
    mst_jw_key(w, key);
    if (value.p)
        mst_jw_str(w, value);
    else
        mst_jw_null(w);
}

/* To four decimals; null if it is not a number. */
static void put_real(struct mst_json_writer *w, const char *key, double value)
{
    mst_jw_key(w, key);
    if (isnan(value))
        mst_jw_null(w);
    else
        mst_jw_double(w, round(value * 1e4) / 1e4);
}

static void put_range(struct mst_json_writer *w, const char *key, struct mst_wait_range range)
{
    mst_jw_put_array(w, key);
    mst_jw_double(w, (double)range.least_ms / 1e3);
    mst_jw_double(w, (double)range.most_ms / 1e3);
    mst_jw_array_end(w);
}

static void put_waits(struct mst_json_writer *w, const struct mst_waits *waits)
{
    const double per_second = waits->started ? 1e3 : NAN;
    mst_jw_object_begin(w);
    mst_jw_put_int(w, "jobs", waits->jobs);
    mst_jw_put_int(w, "started", waits->started);
    put_real(w, "gpuHours", waits->gpu_hours);
    put_real(w, "meanSeconds", (double)waits->mean_ms / per_second);
    put_real(w, "medianSeconds", (double)waits->median_ms / per_second);
    put_real(w, "p99Seconds", (double)waits->p99_ms / per_second);
    put_real(w, "longestSeconds", (double)waits->longest_ms / per_second);
    mst_jw_object_end(w);
}

static void put_summary(struct mst_json_writer *w, const char *key, const struct mst_trace *trace,
                        const struct mst_wait_summary *summary)
{
    mst_jw_put_object(w, key);
    mst_jw_key(w, "all");
    put_waits(w, &summary->all);
    mst_jw_put_object(w, "byGPUs");
    for (uint32_t i = 0; i < MST_TRACE_SIZES; i++) {
        if (!summary->sizes[i].jobs)
            continue;
        mst_jw_key(w, mst_trace_size_name(i));
        put_waits(w, &summary->sizes[i]);
    }
    mst_jw_object_end(w);
    mst_jw_put_object(w, "byTeam");
    for (uint32_t i = 0; i < trace->teams.list.n; i++) {
        mst_jw_key_str(w, trace->teams.list.v[i].text);
        put_waits(w, &summary->teams[i]);
    }
    mst_jw_object_end(w);
    mst_jw_object_end(w);
}

static void put_input(struct mst_json_writer *w, const struct mst_trace_report *report)
{
    const struct mst_trace *trace = report->trace;
    put_text(w, "file", report->file);
    static const char *const formats[] = { [MST_TRACE_CSV] = "csv",
                                           [MST_TRACE_SACCT] = "sacct",
                                           [MST_TRACE_SACCT_JSON] = "sacct-json",
                                           [MST_TRACE_SLURM_TABLE] = "slurm-table",
                                           [MST_TRACE_SWF] = "swf",
                                           [MST_TRACE_OBJECTS] = "objects",
                                           [MST_TRACE_PROMETHEUS] = "prometheus",
                                           [MST_TRACE_LOG] = "log" };
    put_text(w, "format", mst_str_of(formats[trace->format]));
    mst_jw_put_int(w, "jobs", trace->jobs.n);
    mst_jw_put_int(w, "jobsWithoutGPUs", report->without_gpus);
    mst_jw_put_int(w, "jobsLeftOut", report->left_out);
    put_real(w, "lastSubmitSeconds", (double)trace->jobs.v[trace->jobs.n - 1].submit_ms / 1e3);
    mst_jw_put_array(w, "columns");
    for (uint32_t i = 0; i < trace->columns.n; i++) {
        mst_jw_object_begin(w);
        put_text(w, "title", trace->columns.v[i].title);
        put_text(w, "meaning", trace->columns.v[i].meaning);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    mst_jw_put_array(w, "remarks");
    for (uint32_t i = 0; i < trace->remarks.n; i++) {
        const struct mst_trace_remark *remark = &trace->remarks.v[i];
        mst_jw_object_begin(w);
        put_text(w, "text", mst_str_of(remark->text));
        mst_jw_put_bool(w, "skipped", remark->skipped);
        mst_jw_put_int(w, "rows", remark->rows);
        mst_jw_put_int(w, "firstLine", remark->first_line);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
}

static void put_use(struct mst_json_writer *w, const struct mst_outcome *run)
{
    static const char *const names[] = { "gpu", "cpu", "memory" };
    mst_jw_put_object(w, "utilisation");
    for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++) {
        mst_jw_key(w, names[i]);
        mst_jw_object_begin(w);
        put_real(w, "untilLastSubmit", run->busy[i]);
        put_real(w, "untilEnd", run->overall[i]);
        if (i == MST_TRACE_GPUS) {
            put_real(w, "usefulUntilLastSubmit", run->useful_busy);
            put_real(w, "usefulUntilEnd", run->useful_overall);
        }
        mst_jw_object_end(w);
    }
    mst_jw_object_end(w);
}

static void put_costs(struct mst_json_writer *w, const struct mst_trace *trace,
                      const struct mst_outcome *run)
{
    mst_jw_put_object(w, "costsByTeam");
    for (uint32_t i = 0; i < trace->teams.list.n; i++) {
        const struct mst_team_costs *team = &run->costs[i];
        mst_jw_key_str(w, trace->teams.list.v[i].text);
        mst_jw_object_begin(w);
        mst_jw_put_int(w, "evictions", (int64_t)team->evictions);
        mst_jw_put_int(w, "mostEvictionsOfOneJob", team->most_evictions);
        mst_jw_put_int(w, "moves", (int64_t)team->moves);
        put_real(w, "lostGPUHours", team->lost_gpu_hours);
        put_real(w, "owedGPUHours", run->has_queues ? team->owed_gpu_hours : NAN);
        mst_jw_put_int(w, "jobsAboveGuarantee", team->above_guarantee);
        mst_jw_object_end(w);
    }
    mst_jw_object_end(w);
}

static void put_allocations(struct mst_json_writer *w, const struct mst_outcome *run)
{
    if (!run->allocations.n)
        return;
    mst_jw_put_object(w, "allocations");
    MST_EACH_ITEM (a, run->allocations) {
        mst_jw_key_str(w, a->queue);
        mst_jw_object_begin(w);
        put_real(w, "gpuHours", a->hours);
        put_real(w, "mostUsedGPUHours", a->peak_hours);
        put_real(w, "firstSpentSeconds", a->spent_ms < 0 ? NAN : (double)a->spent_ms / 1e3);
        mst_jw_object_end(w);
    }
    mst_jw_object_end(w);
}

static void put_run(struct mst_json_writer *w, const struct mst_trace *trace,
                    const struct mst_goal *goal, const struct mst_outcome *run)
{
    mst_jw_object_begin(w);
    put_text(w, "name", run->label);
    mst_jw_put_int(w, "nodes", run->nodes);
    mst_jw_put_int(w, "gpus", run->capacity[MST_TRACE_GPUS]);
    put_text(w, "gpuResource", run->gpu_resource);
    mst_jw_put_int(w, "gpusOfOtherPods", run->other_gpus);
    mst_jw_put_bool(w, "gangScheduling", run->gangs);
    if (run->queues)
        mst_jw_put_strs(w, "teamsWithoutQueue", run->teams_without_queue,
                        run->teams_without_queue_count);
    mst_jw_put_object(w, "nodesByGPUModel");
    for (uint32_t i = 0; i < trace->models.list.n; i++)
        mst_jw_put_int(w, trace->models.list.v[i].text.p, run->model_nodes[i]);
    mst_jw_object_end(w);
    if (goal) {
        put_real(w, "shareInTime", (double)(goal->jobs - run->late) / goal->jobs);
        mst_jw_put_bool(w, "goalMet", mst_goal_is_met(goal, run));
    }
    mst_jw_put_int(w, "finished", run->finished);
    mst_jw_put_int(w, "running", run->running);
    mst_jw_put_int(w, "waiting", run->waiting);
    mst_jw_put_int(w, "notSubmitted", run->unsubmitted);
    mst_jw_put_int(w, "neverFit", run->never_fit);
    mst_jw_put_int(w, "partlyBound", run->partly_bound);
    mst_jw_put_int(w, "evictions", (int64_t)run->evictions);
    mst_jw_put_int(w, "moves", (int64_t)run->moves);
    put_real(w, "gpuHours", run->gpu_hours);
    put_real(w, "usefulGPUHours", mst_outcome_useful_hours(run));
    put_real(w, "lostGPUHours", run->lost_gpu_hours);
    if (run->checkpoint_ms)
        put_real(w, "checkpointIntervalSeconds", (double)run->checkpoint_ms / 1e3);
    put_real(w, "owedGPUHours", run->has_queues ? run->owed_gpu_hours : NAN);
    put_costs(w, trace, run);
    put_allocations(w, run);
    if (run->compact_key.n) {
        put_text(w, "compactLevel", run->compact_key);
        put_real(w, "compactShare", mst_outcome_compact_share(run));
        put_real(w, "multiNodeGPUHours", run->multi_node_gpu_hours);
    }
    mst_jw_put_int(w, "attempts", (int64_t)run->attempts);
    put_real(w, "endSeconds", (double)run->end_ms / 1e3);
    put_use(w, run);
    put_summary(w, "waits", trace, &run->waits);
    mst_jw_put_array(w, "neverFitJobs");
    for (uint32_t i = 0; i < run->unfit.n; i++) {
        const struct mst_trace_job *job = &trace->jobs.v[run->unfit.v[i].job];
        mst_jw_object_begin(w);
        mst_jw_put_int(w, "line", job->line);
        put_text(w, "job", mst_trace_job_id(trace, job));
        mst_jw_put_int(w, "gpus", job->amounts[MST_TRACE_GPUS]);
        put_text(w, "reason", run->unfit.v[i].reason);
        mst_jw_object_end(w);
    }
    mst_jw_array_end(w);
    mst_jw_object_end(w);
}

static void put_change(struct mst_json_writer *w, struct mst_str key,
                       const struct mst_wait_change *change, bool tested)
{
    static const char *const trends[] = {
        [MST_WAITS_SAME] = "same", [MST_WAITS_LESS] = "less", [MST_WAITS_LONGER] = "longer"
    };
    if (!change->jobs)
        return;
    mst_jw_key_str(w, key);
    mst_jw_object_begin(w);
    mst_jw_put_int(w, "jobs", change->jobs);
    put_real(w, "fromSeconds", (double)change->before_ms / 1e3);
    put_real(w, "toSeconds", (double)change->after_ms / 1e3);
    if (tested) {
        put_range(w, "fromRangeSeconds", change->before_range);
        put_range(w, "toRangeSeconds", change->after_range);
    }
    put_real(w, "chanceSeconds", tested ? (double)change->chance_ms / 1e3 : NAN);
    put_text(w, "verdict", tested ? mst_str_of(trends[change->trend]) : MST_STR_NONE);
    mst_jw_object_end(w);
}

static void put_comparison(struct mst_json_writer *w, const struct mst_trace *trace,
                           const struct mst_comparison *c)
{
    const bool tested = c->after->reruns.n > 0;
    mst_jw_object_begin(w);
    put_text(w, "from", c->before->label);
    put_text(w, "to", c->after->label);
    put_change(w, MST_STR("all"), &c->all, tested);
    mst_jw_put_object(w, "byGPUs");
    for (uint32_t i = 0; i < MST_TRACE_SIZES; i++)
        put_change(w, mst_str_of(mst_trace_size_name(i)), &c->sizes[i], tested);
    mst_jw_object_end(w);
    mst_jw_put_object(w, "byTeam");
    for (uint32_t i = 0; i < trace->teams.list.n; i++)
        put_change(w, trace->teams.list.v[i].text, &c->teams[i], tested);
    mst_jw_object_end(w);
    mst_jw_object_end(w);
}

static void put_verdict(struct mst_json_writer *w, const struct mst_trace_report *report)
{
    MST_AUTO(mst_trace_view) view = { 0 };
    mst_verdict_warn(&view, report);
    mst_jw_put_strs(w, "warnings", view.warnings.v, view.warnings.n);
    mst_jw_put_array(w, "comparisons");
    for (uint32_t i = 0; i < report->comparison_count; i++)
        if (report->comparisons[i].all.jobs)
            put_comparison(w, report->trace, &report->comparisons[i]);
    mst_jw_array_end(w);
}

void mst_trace_json(const struct mst_trace_report *report, struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out, .indent = 2 };
    mst_jw_object_begin(&w);
    put_input(&w, report);
    put_verdict(&w, report);
    if (report->recorded.waits.all.started) {
        mst_jw_put_int(&w, "recordedPeakGPUs", report->recorded.peak_gpus);
        put_summary(&w, "recordedWaits", report->trace, &report->recorded.waits);
    }
    if (report->goal)
        put_real(&w, "fewestNodes", report->goal->fewest ? (double)report->goal->fewest : NAN);
    mst_jw_put_array(&w, "runs");
    for (uint32_t i = 0; i < report->run_count; i++)
        put_run(&w, report->trace, report->goal, &report->runs[i]);
    mst_jw_array_end(&w);
    mst_jw_object_end(&w);
    mst_buf_char(out, '\n');
}
