/*
 * parts_jobs.c - makes jobs of the parts of one workload.
 *
 * An attempt is the pods that all ran at some moment. The attempt after an interrupted one belongs
 * to the same job, and any other begins a new job. A job has the size of its largest attempt, and
 * the waits and GPU hours of them all. Among independent tasks, an attempt is a single pod.
 */
#include <math.h>

#include "base/sort.h"
#include "trace/parts.h"

#define TITLES                                                                                     \
    "job,namespace,queue,submit_s,recorded_wait,duration,pods,total_gpus,total_cpu_m,"             \
    "total_memory_b,gpu_model,priority,time_limit,user"

/* A replay finds the queue of a namespace by itself. Accounting has only the recorded one. */
const char *mst_parts_titles(bool accounting)
{
    return accounting ? TITLES ",team" : TITLES;
}

enum {
    CREATION_MAX_S = 60, /* A controller creates the first pod this soon after a job starts. */
    RETRY_MAX_S = 900,   /* A Job's longest back-off, and the error of an end that was sampled. */
};

struct attempt {
    struct mst_part sum; /* with the last creation and start, and the first end */
    double work;         /* see weight_of */
    int64_t last_end_s;
    uint32_t first_stint, stint_count; /* in the workload's */
};

struct job {
    uint32_t attempts, first_stint;
    struct mst_part first, largest;
    struct attempt last;
    double work;
    int64_t later_waits_s;                                 /* of the attempts after the first */
    const struct mst_workload_part *members, *members_end; /* only of an application */
    bool still_runs, mixes_models;
    bool completed;  /* Deleted pods were added. */
    bool ran_unseen; /* as in mst_trace_record */
};

struct workload {
    struct mst_parts *all;
    struct mst_str name;
    const struct mst_part *best;         /* Parts of this rank describe the jobs. */
    const struct mst_part *owner;        /* the oldest part that is no pod; may be NULL */
    const struct mst_part *readmitted;   /* a Workload that ran before; may be NULL */
    int64_t declared_pods, deleted_pods; /* by its Jobs' spec and status */
    int64_t began_s;                     /* when an owner of such pods first started; 0: unknown */
    bool has_admission;                  /* a Workload of Kueue */
    bool has_executors;                  /* Some pod has a driver. */
    bool has_tasks;                      /* Each pod is a job. */
    const struct mst_part *unfinished;   /* the youngest such pods; may be NULL */
    MST_VEC(struct mst_trace_stint) stints; /* of the parts that have joined an attempt */
    uint32_t counted_evictions;             /* by its Workload */
    uint32_t jobs;
    struct job job;
};

static const char *why_unusable(const struct mst_part *part)
{
    if (part->ended_unseen)
        return "no completion time, and ended before it was first seen";
    if (mst_trace_word_in(part->owner_kind, "daemonset|node"))
        return "pod of a DaemonSet or a node";
    if (!part->pods)
        return "no pods";
    if (!part->ended_s)
        return "not finished";
    if (!part->started_s)
        return "never started";
    return part->ended_s < part->started_s ? "the end is before the start" : NULL;
}

static bool has_gpus(const struct mst_part *part)
{
    return part->amounts[MST_TRACE_GPUS] > 0;
}

/* Work is this weight times seconds. */
static double weight_of(const struct mst_part *part)
{
    return has_gpus(part) ? part->amounts[MST_TRACE_GPUS] : part->pods;
}

/* People submit a failed job again under its name, and that is a new job. */
static bool is_retry(const struct workload *w, const struct mst_part *next)
{
    const struct attempt *last = &w->job.last;
    if (last->sum.end == MST_END_FINISHED)
        return false;
    if (last->sum.owner_uid && next->owner_uid)
        return last->sum.owner_uid == next->owner_uid;
    if (w->owner && w->owner->created_s && w->owner->created_s <= last->sum.created_s)
        return true;
    const int64_t created_s = next->created_s ? next->created_s : next->started_s;
    return created_s <= last->last_end_s + RETRY_MAX_S;
}

/* Returns whether a peer or a replacement of the last attempt has not ended yet. */
static bool goes_on(const struct workload *w)
{
    const struct mst_part *open = w->unfinished;
    const struct attempt *last = &w->job.last;
    if (!open || (w->has_tasks && !mst_task_may_replace(open, &last->sum)))
        return false;
    if (open->created_s > last->sum.started_s && is_retry(w, open))
        return true;
    return !w->has_tasks && open->started_s + CREATION_MAX_S >= last->sum.started_s &&
           open->started_s < last->last_end_s;
}

/* The pods that decided the result may be gone, so an owner that has ended knows better. */
static mst_trace_result result_of(const struct workload *w)
{
    const struct mst_part *owner = w->owner, *last = &w->job.last.sum;
    if (w->job.still_runs || goes_on(w))
        return MST_TRACE_UNFINISHED;
    if (!owner || w->has_tasks || last->started_s < owner->created_s ||
        last->started_s > owner->ended_s)
        return last->result;
    const bool is_one_role = owner->kind == MST_PART_JOB && mst_str_is(owner->owner_kind, "JobSet");
    if (owner->result == MST_TRACE_COMPLETED && !is_one_role)
        return MST_TRACE_COMPLETED;
    return MST_MAX(owner->result, last->result);
}

/* ---- a job as a row of the trace ---- */

struct times {
    int64_t submit_s; /* 0: unknown */
    int64_t wait_s, past_s;
};

/* A suspended job, as under Kueue, waits before it has pods. Only its owner knows since when. */
static struct times times_of(const struct workload *w)
{
    const struct mst_part *first = &w->job.first, *owner = w->owner;
    struct times t = { .submit_s = first->created_s };
    const bool owned = owner && owner->created_s && owner->created_s <= first->created_s;
    if (owned && (!w->jobs || w->has_tasks) &&
        first->created_s <= owner->started_s + CREATION_MAX_S) {
        t.submit_s = owner->created_s;
        if (w->deleted_pods > 0) /* Those pods ran in between. */
            t.submit_s += MST_MAX(first->created_s - owner->started_s, (int64_t)0);
    }
    t.wait_s = first->started_s - t.submit_s + w->job.later_waits_s;
    if (w->readmitted && !w->jobs && first->started_s >= w->readmitted->started_s) {
        t.past_s = w->readmitted->past_s;
        t.wait_s = MST_MAX(t.wait_s - t.past_s, (int64_t)0);
    }
    return t;
}

static void add_remarks(const struct workload *w, const struct times *t)
{
    const struct job *job = &w->job;
    const struct mst_part *size = &job->largest;
    const struct mst_trace_reader *r = w->all->rows;
    const bool begins_late = w->began_s && job->first.created_s > w->began_s + CREATION_MAX_S;
    const bool lacks_pods = (begins_late && !w->jobs) || (w->deleted_pods > 0 && !t->past_s);
    const bool suspended =
        !w->jobs && w->began_s && t->submit_s && w->began_s > t->submit_s + CREATION_MAX_S;
    const struct {
        bool applies;
        const char *text;
    } remarks[] = {
        { w->all->remark != NULL, w->all->remark },
        { size->remark != NULL, size->remark },
        { size->other_devices && !has_gpus(size),
          mst_trace_wording(r, "claims or devices other than whole GPUs, replayed without them",
                            "claims or devices other than GPUs, which are not counted") },
        { size->partition.n > 0, mst_trace_wording(r, MST_MIG_REMARK, NULL) },
        { job->first.created_is_first_seen,
          "no time of creation, so the pod waits from when it was first seen" },
        { !t->submit_s, "no time of creation, so no recorded wait" },
        { job->attempts > 1 || t->past_s,
          mst_trace_wording(r, "several attempts, replayed as one run with the time of them all",
                            NULL) },
        { t->past_s > 0,
          mst_trace_wording(r, NULL,
                            "earlier runs have no dates, and count just before the last one") },
        { job->completed, "some pods were deleted, and count like those that remain" },
        { suspended && !w->has_admission,
          "suspended, and without a Workload of Kueue any earlier run counts as waiting" },
        { job->ran_unseen,
          "it waits, with pods created long after its start; unless a quota delayed them, earlier "
          "pods were evicted or deleted, and their GPU hours are missing" },
        { lacks_pods && !job->ran_unseen,
          "earlier pods seem to be deleted, so their waits and GPU hours are missing" },
    };
    for (size_t i = 0; i < MST_COUNT(remarks); i++)
        if (remarks[i].applies)
            mst_trace_remark(w->all->rows->trace, remarks[i].text, false, job->first.line);
}

/* Sets what a table has no column for. */
static void add_details(const struct job *job, struct mst_trace *trace, struct mst_trace_job *out)
{
    const struct mst_part *size = &job->largest, *last = &job->last.sum;
    double last_s = job->last.work / weight_of(last);
    if (last->end == MST_END_EVICTED)
        last_s = 0;
    else if (last->restarted_s)
        last_s = MST_MIN(last_s, (double)(job->last.last_end_s - last->restarted_s));
    out->earlier_ms = llround(MST_MAX((double)out->duration_ms - last_s * 1000, 0.0));
    out->never_preempts = size->never_preempts;
    const double unused = (double)out->amounts[MST_TRACE_GPUS] - size->amounts[MST_TRACE_GPUS];
    if (unused < 0 || unused >= 1) /* --trace-column has taken the GPUs from elsewhere. */
        return;
    out->unused_milli_gpus = (uint16_t)lround(unused * 1000);
    out->partition = mst_trace_partition(trace, size->partition);
    out->partitions_per_pod = size->partitions_per_pod;
}

static int by_beginning(const void *a, const void *b, void *ctx)
{
    const struct mst_trace_stint *x = a, *y = b;
    (void)ctx;
    return (x->from_ms > y->from_ms) - (x->from_ms < y->from_ms);
}

static void name_members(const struct workload *w, struct mst_trace_record *record)
{
    const struct job *job = &w->job;
    struct mst_trace_reader *r = w->all->rows;
    const size_t count = (size_t)(job->members_end - job->members);
    record->members = MST_NEW_N(&r->trace->arena, struct mst_str, count);
    for (const struct mst_workload_part *m = job->members; m < job->members_end; m++) {
        if (m->part->kind != MST_PART_PODS)
            continue;
        const struct mst_str name = mst_trace_text(r, m->part->name);
        record->members[record->member_count++] =
            mst_arena_printf(&r->trace->arena, "pod/%.*s", MST_ARG(name));
    }
}

/* A Workload's status counts its evictions without dates, so they precede the job's last run. */
static void add_counted_evictions(const struct workload *w, const struct mst_trace_record *record)
{
    struct mst_trace *trace = w->all->rows->trace;
    const int64_t at_ms = w->job.first.started_s * 1000;
    uint32_t known = 0;
    for (uint32_t i = record->first_stint; i < trace->stints.n; i++)
        known += trace->stints.v[i].evicted;
    for (; known < w->counted_evictions; known++)
        mst_vec_push(&trace->stints, (struct mst_trace_stint){ at_ms, at_ms, .evicted = true });
}

/* Replaces the one stint that the row has got by those of the pods. */
static void complete_record(const struct workload *w, int64_t past_s)
{
    const struct job *job = &w->job;
    struct mst_trace *trace = w->all->rows->trace;
    struct mst_trace_record *record = &trace->records.v[trace->records.n - 1];
    trace->stints.n = record->first_stint;
    if (past_s) {
        const int64_t until_ms = job->first.started_s * 1000;
        const double work = (double)past_s * weight_of(&job->largest);
        mst_vec_push(&trace->stints, (struct mst_trace_stint){ until_ms - past_s * 1000, until_ms,
                                                               work, true, work });
    }
    for (uint32_t i = job->first_stint; i < job->last.first_stint + job->last.stint_count; i++)
        mst_vec_push(&trace->stints, w->stints.v[i]);
    if (!w->jobs)
        add_counted_evictions(w, record);
    record->stint_count = trace->stints.n - record->first_stint;
    record->result = result_of(w);
    record->ran_unseen = job->ran_unseen;
    record->is_application = w->has_executors;
    if (record->is_application) {
        mst_sort(&trace->stints.v[record->first_stint], record->stint_count,
                 sizeof(*trace->stints.v), by_beginning, NULL);
        name_members(w, record);
    }
    if (w->has_tasks)
        record->pod =
            mst_arena_str(&trace->arena, mst_trace_text(w->all->rows, job->last.sum.name));
}

/* Executors are no pods of their driver's Job, and may name another queue. */
static struct mst_str queue_of(const struct workload *w, struct mst_str own, struct mst_str owners)
{
    return owners.n && !(w->has_executors && own.n) ? owners : own;
}

static void finish_job(struct workload *w)
{
    struct mst_parts *all = w->all;
    struct mst_trace_reader *r = all->rows;
    const struct job *job = &w->job;
    const struct mst_part *size = &job->largest;
    const struct times t = times_of(w);
    const double gpus = size->amounts[MST_TRACE_GPUS];
    const struct mst_part *owner = w->owner ? w->owner : size;
    const struct mst_str team = queue_of(w, size->team, owner->team);
    const struct mst_str cells[] = {
        w->name,
        size->ns,
        queue_of(w, size->queue, owner->queue),
        MST_SCRATCH(all, "%lld", (long long)(t.submit_s ? t.submit_s : job->first.started_s)),
        t.submit_s && !job->ran_unseen ? MST_SCRATCH(all, "%lld", (long long)t.wait_s)
                                       : MST_STR_NONE,
        MST_SCRATCH(all, "%.3f", job->work / weight_of(size) + (double)t.past_s),
        MST_SCRATCH(all, "%u", size->pods),
        r->accounting ? MST_SCRATCH(all, "%.5f", gpus)
                      : MST_SCRATCH(all, "%.3f", size->partition.n ? ceil(gpus) : gpus),
        MST_SCRATCH(all, "%.0f", size->amounts[MST_TRACE_CPU]),
        MST_SCRATCH(all, "%.0f", size->amounts[MST_TRACE_MEMORY]),
        r->accounting && job->mixes_models ? MST_STR_NONE : size->model,
        mst_str_has_prefix(size->priority, "system-") ? MST_STR("1000000000") : size->priority,
        MST_SCRATCH(all, "%u", size->limit_s),
        size->user.n ? size->user : size->ns,
        team.n ? team : size->ns,
    };
    r->csv.cells.n = 0;
    for (const struct mst_str *cell = cells; cell < cells + MST_COUNT(cells); cell++)
        mst_vec_push(&r->csv.cells,
                     (struct mst_csv_cell){ cell->n ? *cell : MST_STR(""), job->first.line, 0 });
    mst_trace_set_file(r, job->first.file);
    add_remarks(w, &t);
    const uint32_t index = r->trace->jobs.n;
    mst_trace_row_read(r);
    if (r->trace->jobs.n > index && r->accounting)
        complete_record(w, t.past_s);
    else if (r->trace->jobs.n > index)
        add_details(job, r->trace, &r->trace->jobs.v[index]);
    mst_arena_reset(&all->scratch);
    w->job = (struct job){ 0 };
    w->jobs++;
}

/* ---- attempts ---- */

/* A Job that fails deletes its active pods, and finished pods go with their node. */
static void add_deleted_pods(struct workload *w, struct attempt *attempt)
{
    const uint32_t pods = attempt->sum.pods;
    const int64_t full = MST_MIN(w->declared_pods, (int64_t)MST_TRACE_PODS_MAX);
    const int64_t more = MST_MIN(w->deleted_pods, full - pods);
    if (more <= 0)
        return;
    mst_part_resize(&attempt->sum, pods + (uint32_t)more);
    attempt->work = attempt->work * attempt->sum.pods / pods;
    for (uint32_t i = 0; i < attempt->stint_count; i++)
        w->stints.v[attempt->first_stint + i].work *= (double)attempt->sum.pods / pods;
    w->deleted_pods -= more;
    w->job.completed = true;
}

/* An eviction is dated by the last stint. */
static void end_stints(struct workload *w, mst_part_end end, double work)
{
    struct mst_trace_stint *last = &w->stints.v[w->stints.n - 1];
    last->evicted = end == MST_END_EVICTED;
    last->lost_work = last->evicted ? work : 0;
}

static void add_attempt(struct workload *w, struct attempt *attempt)
{
    struct job *job = &w->job;
    const struct mst_part *sum = &attempt->sum;
    if (job->attempts && !is_retry(w, sum))
        finish_job(w);
    if (!w->has_tasks)
        add_deleted_pods(w, attempt);
    end_stints(w, sum->end, attempt->work);
    if (!job->attempts) {
        job->first = *sum;
        job->first_stint = attempt->first_stint;
    } else if (sum->created_s) {
        const int64_t since_s = MST_MAX(sum->created_s, job->last.sum.ended_s);
        job->later_waits_s += MST_MAX(sum->started_s - since_s, (int64_t)0);
    }
    if (weight_of(sum) > weight_of(&job->largest))
        job->largest = *sum;
    job->still_runs |= sum->result == MST_TRACE_UNFINISHED;
    job->mixes_models |= sum->mixes_models || !mst_str_eq(sum->model, job->first.model);
    job->attempts++;
    job->work += attempt->work;
    job->last = *attempt;
    *attempt = (struct attempt){ 0 };
}

static bool begins_next_attempt(const struct mst_part *sum, const struct mst_part *part)
{
    if (!sum->pods || part->started_s == sum->started_s)
        return false;
    const bool may_replace = sum->end != MST_END_FINISHED && part->created_s > sum->started_s &&
                             part->ended_s > sum->ended_s + MST_TERMINATION_MAX_S;
    return part->started_s + (may_replace ? MST_TERMINATION_MAX_S : 0) >= sum->ended_s;
}

static void add_stint(struct workload *w, int64_t from_s, double length_s, double work)
{
    const int64_t from_ms = from_s * 1000;
    mst_vec_push(&w->stints, (struct mst_trace_stint){ from_ms, from_ms + llround(length_s * 1000),
                                                       .work = work });
}

/* A launcher stays while its workers wait for a restart, and after they have finished. */
static void add_stints(struct workload *w, const struct mst_part *part, double ran_s)
{
    for (uint32_t i = 0; i < part->eviction_count; i++)
        mst_vec_push(&w->stints, w->all->stints.v[part->first_eviction + i]);
    for (uint32_t i = 0; i < part->stint_count; i++)
        mst_vec_push(&w->stints, w->all->stints.v[part->first_stint + i]);
    if (part->stint_count)
        return;
    const double length_s = (double)(part->ended_s - part->started_s);
    if (!part->has_launcher || ran_s >= length_s) {
        add_stint(w, part->started_s, length_s, weight_of(part) * ran_s);
        return;
    }
    const double last_s =
        part->restarted_s ? MST_MIN(ran_s, (double)(part->ended_s - part->restarted_s)) : 0;
    add_stint(w, part->started_s, ran_s - last_s, weight_of(part) * (ran_s - last_s));
    if (last_s > 0)
        add_stint(w, part->restarted_s, last_s, weight_of(part) * last_s);
}

static void add_size(struct mst_part *sum, const struct mst_part *part)
{
    sum->pods = MST_MIN(sum->pods + part->pods, MST_TRACE_PODS_MAX + 1U);
    if (!mst_str_eq(sum->partition, part->partition))
        sum->partition = MST_STR_NONE;
    sum->mixes_models |= !mst_str_eq(sum->model, part->model);
    for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++)
        sum->amounts[i] += part->amounts[i];
}

static void join(struct workload *w, struct attempt *attempt, const struct mst_part *part)
{
    struct mst_part *sum = &attempt->sum;
    const double ran_s = part->ran_s > 0 ? part->ran_s : (double)(part->ended_s - part->started_s);
    if (!sum->pods)
        attempt->first_stint = w->stints.n;
    add_stints(w, part, ran_s);
    attempt->stint_count = w->stints.n - attempt->first_stint;
    attempt->work += weight_of(part) * ran_s;
    attempt->last_end_s = MST_MAX(attempt->last_end_s, part->ended_s);
    if (!sum->pods) {
        *sum = *part;
        return;
    }
    add_size(sum, part);
    sum->created_s = MST_MAX(sum->created_s, part->created_s);
    sum->started_s = part->started_s;
    sum->ended_s = MST_MIN(sum->ended_s, part->ended_s);
    sum->end = MST_MAX(sum->end, part->end);
    sum->result = MST_MAX(sum->result, part->result);
}

/* ---- the workload ---- */

/* Operators delete finished workers and keep the launcher, so GPUs count for more than the kind. */
static int rank_of(const struct mst_part *part)
{
    if (why_unusable(part))
        return 8 + (int)part->kind;
    return (has_gpus(part) ? 0 : 4) + (int)part->kind;
}

static void note_unfinished(struct workload *w, const struct mst_part *part)
{
    if (part->ended_s || part->ended_unseen)
        return;
    if (!w->unfinished || part->created_s > w->unfinished->created_s)
        w->unfinished = part;
}

static void survey(struct workload *w, const struct mst_workload_part *first,
                   const struct mst_workload_part *end)
{
    for (const struct mst_workload_part *m = first; m < end; m++) {
        const struct mst_part *part = m->part;
        if (rank_of(part) < rank_of(w->best))
            w->best = part;
        if (part->kind != MST_PART_PODS && (!w->owner || part->created_s < w->owner->created_s))
            w->owner = part;
        w->has_admission |= part->kind == MST_PART_WORKLOAD;
        w->counted_evictions = MST_MAX(w->counted_evictions, part->past_evictions);
        w->has_executors |= part->driver_name.n > 0;
        if (part->past_s && part->started_s)
            w->readmitted = part;
    }
    if (w->best->kind != MST_PART_PODS)
        return;
    for (const struct mst_workload_part *m = first; m < end; m++) {
        if (has_gpus(m->part) != has_gpus(w->best))
            continue;
        if (m->part->kind != MST_PART_PODS && m->part->pods && !w->began_s)
            w->began_s = m->part->started_s;
        if (m->part->kind == MST_PART_PODS) {
            w->deleted_pods -= m->part->pods;
            note_unfinished(w, m->part);
        } else if (m->part->kind == MST_PART_JOB) {
            w->deleted_pods += m->part->ended_pods;
            w->declared_pods += m->part->pods;
        }
    }
}

/* Counts a remark if the part is left out although nothing else describes its pods. */
static bool take_part(const struct workload *w, const struct mst_part *part)
{
    const char *why = why_unusable(part);
    if (!why && rank_of(part) == rank_of(w->best))
        return true;
    if (w->all->rows->accounting && why && part->pods && !part->started_s && !part->ended_s)
        why = "not started";
    mst_trace_set_file(w->all->rows, part->file);
    if (part->kind <= w->best->kind)
        mst_trace_remark(w->all->rows->trace, why ? why : "launcher or other pod without GPUs",
                         true, part->line);
    return false;
}

static void add_gangs(struct workload *w, const struct mst_workload_part *first,
                      const struct mst_workload_part *end)
{
    struct attempt attempt = { 0 };
    for (const struct mst_workload_part *m = first; m < end; m++) {
        if (!take_part(w, m->part))
            continue;
        if (begins_next_attempt(&attempt.sum, m->part))
            add_attempt(w, &attempt);
        join(w, &attempt, m->part);
    }
    if (!attempt.sum.pods)
        return;
    add_attempt(w, &attempt);
    finish_job(w);
}

static void add_tasks(struct workload *w, const struct mst_workload_part *first,
                      const struct mst_workload_part *end)
{
    MST_VEC(struct mst_task_pod) pods = { 0 };
    for (const struct mst_workload_part *m = first; m < end; m++)
        if (take_part(w, m->part))
            mst_vec_push(&pods, (struct mst_task_pod){ .part = m->part });
    mst_task_pods_link(pods.v, pods.n);
    MST_EACH_ITEM (task, pods) {
        if (task->is_retry)
            continue;
        for (const struct mst_task_pod *pod = task; pod; pod = pod->retry) {
            struct attempt attempt = { 0 };
            join(w, &attempt, pod->part);
            add_attempt(w, &attempt);
        }
        finish_job(w);
    }
    mst_vec_done(&pods);
}

/* ---- drivers and their executors ---- */

/* A pod without GPUs, as most drivers are, adds run time but neither size nor GPU hours. */
static bool adds_only_time(const struct workload *w, const struct mst_part *part)
{
    return part->kind == MST_PART_PODS && !why_unusable(part) && !has_gpus(part) &&
           has_gpus(w->best);
}

/* Executors come and go, so the job is one attempt, of the most that ran together. */
static void add_application(struct workload *w, const struct mst_workload_part *first,
                            const struct mst_workload_part *end)
{
    MST_VEC(const struct mst_part *) running = { 0 };
    struct attempt attempt = { 0 };
    struct mst_part largest = { 0 };
    const struct mst_part *earliest = NULL;
    const uint32_t first_stint = w->stints.n;
    for (const struct mst_workload_part *m = first; m < end; m++) {
        const bool only_time = adds_only_time(w, m->part);
        if (!only_time && !take_part(w, m->part))
            continue;
        if (!earliest)
            earliest = m->part;
        const double work_before = attempt.work;
        if (only_time)
            add_stint(w, m->part->started_s, (double)(m->part->ended_s - m->part->started_s), 0);
        else
            join(w, &attempt, m->part);
        end_stints(w, m->part->end, attempt.work - work_before);
        if (only_time)
            continue;
        struct mst_part together = *m->part;
        uint32_t kept = 0;
        MST_EACH_ITEM (other, running) {
            if ((*other)->ended_s <= m->part->started_s)
                continue;
            add_size(&together, *other);
            running.v[kept++] = *other;
        }
        running.n = kept;
        mst_vec_push(&running, m->part);
        if (weight_of(&together) > weight_of(&largest))
            largest = together;
    }
    mst_vec_done(&running);
    if (!earliest)
        return;
    if (!largest.pods) /* This run of the driver has had no executor with GPUs. */
        largest = attempt.sum = *earliest;
    attempt.first_stint = first_stint;
    attempt.stint_count = w->stints.n - first_stint;
    if (first->part->is_driver && first->part->ended_s) /* The driver outlives lost executors. */
        attempt.sum.result = first->part->result;
    w->job = (struct job){ .attempts = 1,
                           .first_stint = attempt.first_stint,
                           .first = *earliest,
                           .largest = largest,
                           .last = attempt,
                           .work = attempt.work,
                           .members = first,
                           .members_end = end,
                           .mixes_models = attempt.sum.mixes_models };
    finish_job(w);
}

/* A driver that starts again under its name begins a new job. */
static void add_applications(struct workload *w, const struct mst_workload_part *first,
                             const struct mst_workload_part *end)
{
    for (const struct mst_workload_part *m = first + 1; m < end; m++) {
        if (!m->part->is_driver)
            continue;
        add_application(w, first, m);
        first = m;
    }
    add_application(w, first, end);
}

/* ---- jobs that wait after an eviction ---- */

/* An eviction deletes a job's pods. Its only sign is that all pods came long after the start. */
static bool waits_again(const struct workload *w, const struct mst_workload_part *first,
                        const struct mst_workload_part *end)
{
    if (!w->all->rows->accounting || !w->began_s || !w->unfinished || w->owner->ended_s)
        return false;
    for (const struct mst_workload_part *m = first; m < end; m++) {
        const bool is_young = m->part->created_s > w->began_s + CREATION_MAX_S;
        if (m->part->kind == MST_PART_PODS && (m->part->started_s || !is_young))
            return false;
    }
    return true;
}

/* The job's stint has no work, and only says in which period the job may have run. */
static void add_unseen_run(struct workload *w, const struct mst_workload_part *first,
                           const struct mst_workload_part *end)
{
    struct mst_part sum = *w->unfinished;
    for (const struct mst_workload_part *m = first; m < end; m++)
        if (m->part != w->unfinished && m->part->kind == MST_PART_PODS &&
            has_gpus(m->part) == has_gpus(&sum))
            add_size(&sum, m->part);
    add_stint(w, w->began_s, (double)(sum.created_s - w->began_s), 0);
    sum.created_s = sum.started_s = w->began_s;
    w->job = (struct job){ .attempts = 1,
                           .first = sum,
                           .largest = sum,
                           .last = { .sum = sum, .stint_count = 1 },
                           .still_runs = true,
                           .ran_unseen = true };
    finish_job(w);
}

void mst_parts_add_jobs(struct mst_parts *all, const struct mst_workload_part *first,
                        const struct mst_workload_part *end)
{
    struct workload w = { .all = all, .name = first->workload, .best = first->part };
    survey(&w, first, end);
    w.has_tasks =
        !w.has_executors && w.best->kind == MST_PART_PODS && mst_parts_are_tasks(all, first, end);
    if (waits_again(&w, first, end))
        add_unseen_run(&w, first, end);
    else if (w.has_executors)
        add_applications(&w, first, end);
    else if (w.has_tasks)
        add_tasks(&w, first, end);
    else
        add_gangs(&w, first, end);
    mst_vec_done(&w.stints);
}
