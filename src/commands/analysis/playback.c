/*
 * playback.c - the life of a trace's jobs, as the feed of the simulated API server.
 */
#include "analysis/playback.h"

#include <math.h>

#include "analysis/compactness.h"
#include "analysis/guarantees.h"
#include "analysis/owed.h"
#include "base/sort.h"
#include "cluster/movable.h"
#include "config/queue_args.h"
#include "share/report.h"
#include "sim/apiserver.h"
#include "sim/spending.h"

#define TERMINATION_NS (60 * MST_NS_PER_S) /* A recorded run time includes the grace period. */

typedef enum {
    JOB_UNUSED,
    JOB_WAITING,
    JOB_RUNNING,  /* due: at its end */
    JOB_BROKEN,   /* lost a pod; due at once, to delete the others */
    JOB_STOPPING, /* due when its pods are gone */
    JOB_REMOVED,  /* due at once, when the server's controllers have seen its objects go */
} job_state;

/* A job from its first submission to its end. Records are reused, with their memory. */
struct active_job {
    job_state state;
    uint32_t index; /* in the trace */
    bool finished;
    mst_compactness compactness;
    uint32_t pods, bound, gone, evictions;
    int64_t since_ns; /* when it began to wait or to run */
    int64_t waited_ns;
    int64_t saved_ns;          /* the work that it has kept across restarts */
    int64_t early_ns;          /* its work before the last submission, unless lost since */
    MST_VEC(uint32_t) objects; /* indices into `served`: the pods, then the group */
    struct mst_arena arena;
};

struct playback {
    const struct mst_playback_options *options;
    const struct mst_trace *trace;
    struct mst_outcome *out;
    struct mst_run run;
    uint32_t next; /* job of the trace */
    uint64_t serial;
    mst_sym user_key;                  /* see mst_submission */
    MST_VEC(struct active_job *) jobs; /* by tag */
    MST_VEC(int64_t) due_ns; /* by tag; apart from the jobs, because the heap reads it often */
    MST_VEC(uint32_t) unused;
    struct mst_heap due;
    double early_gpu_hours;               /* the sum of `early_ns` */
    double offered_busy, offered_overall; /* the nodes' GPU hours in the outcome's two periods */
    uint32_t late_ended; /* jobs of the goal that have finished late, or exceed the nodes */
    int64_t gpus_running, gpus_waiting;
    struct mst_levels levels;
    struct mst_owed *owed; /* NULL without queues */
};

static int64_t to_ms(int64_t ns)
{
    return (ns + MST_NS_PER_MS / 2) / MST_NS_PER_MS;
}

static int64_t gpus_of(const struct playback *p, const struct active_job *job)
{
    return p->trace->jobs.v[job->index].amounts[MST_TRACE_GPUS];
}

static double gpu_hours(const struct playback *p, const struct active_job *job, int64_t ns)
{
    return mst_trace_job_cards(&p->trace->jobs.v[job->index]) * (double)to_ms(ns) / MST_MS_PER_HOUR;
}

static struct mst_served *object_of(struct playback *p, const struct active_job *job, uint32_t i)
{
    return &p->run.server.served.v[job->objects.v[i]];
}

static bool is_late(const struct playback *p, uint32_t index, int64_t waited_ns)
{
    const struct mst_goal *goal = p->options->goal;
    return goal && to_ms(waited_ns) > goal->wait_ms &&
           (!goal->gpus_only || p->trace->jobs.v[index].amounts[MST_TRACE_GPUS]);
}

/* At the end, a job that still waits does so for ever. */
static void count_late(struct playback *p, bool at_end)
{
    p->out->late = p->late_ended;
    for (uint32_t tag = 0; tag < p->jobs.n; tag++) {
        const struct active_job *job = p->jobs.v[tag];
        const int64_t more_ns = at_end ? MST_DURATION_MAX_NS : p->run.clock.now_ns - job->since_ns;
        if (!job->finished)
            p->out->late +=
                is_late(p, job->index, job->waited_ns + (job->state == JOB_WAITING ? more_ns : 0));
    }
}

/* ---- states ---- */

static bool due_before(const void *ctx, uint32_t a, uint32_t b)
{
    const struct playback *p = ctx;
    const int64_t x = p->due_ns.v[a], y = p->due_ns.v[b];
    return x != y ? x < y : a < b;
}

static void set_due(struct playback *p, uint32_t tag, int64_t at_ns)
{
    p->due_ns.v[tag] = at_ns;
    mst_heap_put(&p->due, tag);
}

static void count(struct playback *p, const struct active_job *job, int change)
{
    if (job->state == JOB_RUNNING) {
        p->out->running += (uint32_t)change;
        p->gpus_running += change * gpus_of(p, job);
    } else if (job->state != JOB_UNUSED && !job->finished) {
        p->out->waiting += (uint32_t)change;
        p->gpus_waiting += change * gpus_of(p, job);
    }
}

/* All zero if no node has the resource. */
static struct mst_use use_of(const struct playback *p, mst_trace_resource resource)
{
    const struct mst_uses *uses = &p->run.uses;
    const mst_sym name = mst_sym_of(p->run.server.syms, p->options->maker->resources[resource]);
    for (uint32_t k = 0; k < uses->resource_count; k++)
        if (uses->name[k] == name)
            return uses->v[k];
    return (struct mst_use){ 0 };
}

static double share_of(double part, double whole)
{
    return whole > 0 ? part / whole : NAN;
}

/* Takes the requested share of each resource until now. Returns the GPU hours on offer. */
static double take_shares(const struct playback *p, double out[MST_TRACE_RESOURCES])
{
    for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++) {
        const struct mst_use use = use_of(p, i);
        out[i] = share_of((double)use.used_time, (double)use.of_time);
    }
    return (double)use_of(p, MST_TRACE_GPUS).of_time / MST_MS_PER_HOUR;
}

/* Moves the outcome's end to now. Later events of the manifests and idle retries do not count. */
static void extend(struct playback *p)
{
    mst_outcome_pass(p->out, to_ms(p->run.clock.now_ns - p->run.clock.start_ns), p->gpus_running,
                     p->gpus_waiting);
    if (p->next == p->trace->jobs.n || p->run.end == MST_RUN_UNTIL)
        p->offered_overall = take_shares(p, p->out->overall);
}

static int64_t arrival_of(const struct playback *p, uint32_t index)
{
    return p->run.clock.start_ns + p->trace->jobs.v[index].submit_ms * MST_NS_PER_MS;
}

static void set_early(struct playback *p, struct active_job *job, int64_t early_ns)
{
    p->early_gpu_hours += gpu_hours(p, job, early_ns) - gpu_hours(p, job, job->early_ns);
    job->early_ns = early_ns;
}

/* Charts the job's present state up to the outcome's end. */
static void chart(struct playback *p, const struct active_job *job)
{
    if (job->state != JOB_UNUSED)
        mst_outcome_chart(p->out, &p->trace->jobs.v[job->index],
                          to_ms(job->since_ns - p->run.clock.start_ns), job->state == JOB_RUNNING);
}

/* Accounts for the time in the old state. */
static void enter(struct playback *p, struct active_job *job, job_state state)
{
    const int64_t now_ns = p->run.clock.now_ns;
    extend(p);
    chart(p, job);
    if (job->state == JOB_RUNNING) {
        const double hours = gpu_hours(p, job, now_ns - job->since_ns);
        const int64_t last_ns = arrival_of(p, p->trace->jobs.n - 1);
        if (job->since_ns < last_ns)
            set_early(p, job, job->early_ns + MST_MIN(now_ns, last_ns) - job->since_ns);
        p->out->gpu_hours += hours;
        p->out->multi_node_gpu_hours += job->compactness != MST_COMPACTNESS_NONE ? hours : 0;
        p->out->compact_gpu_hours += job->compactness == MST_COMPACTNESS_COMPACT ? hours : 0;
    } else if (job->state != JOB_UNUSED) {
        job->waited_ns += now_ns - job->since_ns;
    }
    if (p->owed && job->state == JOB_WAITING)
        mst_owed_remove(p->owed, &p->trace->jobs.v[job->index]);
    count(p, job, -1);
    job->state = state;
    job->since_ns = now_ns;
    count(p, job, 1);
}

static mst_compactness compactness_of(struct playback *p, struct active_job *job)
{
    const struct mst_cluster *c = mst_engine_cluster(p->run.engine);
    if (job->pods < 2 || !gpus_of(p, job))
        return MST_COMPACTNESS_NONE;
    mst_levels_update(&p->levels, c);
    if (!p->levels.network_count)
        return MST_COMPACTNESS_NONE;
    const struct mst_str key = mst_sym_str(c->syms, p->levels.keys[0]);
    if (!mst_str_eq(key, p->out->compact_key))
        p->out->compact_key = mst_arena_str(&p->out->arena, key);
    uint32_t *rows = MST_NEW_N(&job->arena, uint32_t, job->pods);
    for (uint32_t i = 0; i < job->pods; i++) {
        rows[i] = mst_nodes_row(&c->nodes, object_of(p, job, i)->object.u.pod.spec.node_name);
        if (rows[i] == MST_ROW_NONE)
            return MST_COMPACTNESS_NONE;
    }
    const struct mst_meta *first = &object_of(p, job, 0)->object.u.meta;
    return mst_compactness_of(&p->levels, c, mst_cluster_pod(c, first->namespace_, first->name),
                              rows, job->pods);
}

static void start(struct playback *p, uint32_t tag)
{
    struct active_job *job = p->jobs.v[tag];
    const int64_t last_ns = p->run.clock.start_ns + MST_DURATION_MAX_NS;
    enter(p, job, JOB_RUNNING);
    job->compactness = compactness_of(p, job);
    p->out->waits_ms[job->index] = to_ms(job->waited_ns);
    const int64_t run_ns = p->trace->jobs.v[job->index].duration_ms * MST_NS_PER_MS - job->saved_ns;
    /* Run times that add up to centuries end with the clock's range. */
    set_due(p, tag, job->since_ns + MST_MIN(run_ns, MST_MAX(last_ns - job->since_ns, (int64_t)0)));
}

static void count_finished(struct playback *p, struct active_job *job)
{
    job->finished = true;
    p->out->finished++;
    p->late_ended += is_late(p, job->index, job->waited_ns);
}

typedef enum { LOSS_EVICTED, LOSS_MOVED, LOSS_EXPIRED } loss_kind;

static loss_kind loss_of(const struct mst_served *pod)
{
    const struct mst_condition *target =
        mst_condition_find(&pod->object.u.pod.status.conditions, "DisruptionTarget");
    if (target && mst_str_is(target->reason, MST_REASON_MOVED))
        return LOSS_MOVED;
    return target && mst_str_contains(target->message, MST_PAST_LIMIT) ? LOSS_EXPIRED
                                                                       : LOSS_EVICTED;
}

static void count_loss(struct playback *p, struct active_job *job, loss_kind kind, double hours)
{
    struct mst_team_costs *team = &p->out->costs[p->trace->jobs.v[job->index].team];
    p->out->lost_gpu_hours += hours;
    team->lost_gpu_hours += hours;
    if (kind == LOSS_MOVED) {
        p->out->moves++;
        team->moves++;
        return;
    }
    p->out->evictions++;
    team->evictions++;
    job->evictions++;
    team->most_evictions = MST_MAX(team->most_evictions, job->evictions);
}

/*
 * A moved job loses its latest work. So does an expired one, but at most half of its turn, so that
 * it ends at last. Any other loses all, and runs for the whole time again. The attempts that
 * the history has lost are part of the run time, so no job repeats them. No job loses the work
 * before its last checkpoint.
 */
static void evict(struct playback *p, uint32_t tag, loss_kind kind)
{
    struct active_job *job = p->jobs.v[tag];
    if (job->finished || (job->state != JOB_WAITING && job->state != JOB_RUNNING))
        return;
    const int64_t ran_ns = job->state == JOB_RUNNING ? p->run.clock.now_ns - job->since_ns : 0;
    const struct mst_trace_job *recorded = &p->trace->jobs.v[job->index];
    const int64_t earlier_ns = recorded->earlier_ms * MST_NS_PER_MS;
    const int64_t done_ns = job->saved_ns + ran_ns;
    int64_t lost_ns;
    if (kind == LOSS_MOVED)
        lost_ns = MST_MIN(ran_ns, p->options->move_cost_ns);
    else if (kind == LOSS_EXPIRED)
        lost_ns = MST_MIN(ran_ns / 2, p->options->move_cost_ns);
    else
        lost_ns = done_ns - MST_MIN(job->saved_ns, earlier_ns);
    if (p->out->checkpoint_ms)
        lost_ns = MST_MIN(lost_ns, to_ms(ran_ns) % p->out->checkpoint_ms * MST_NS_PER_MS);
    job->saved_ns = MST_MAX(done_ns - lost_ns, MST_MIN(done_ns, earlier_ns));
    count_loss(p, job, kind, gpu_hours(p, job, lost_ns));
    const bool ended_by_eviction = earlier_ns && recorded->earlier_ms == recorded->duration_ms;
    if (ended_by_eviction && ran_ns && done_ns + TERMINATION_NS >= earlier_ns)
        count_finished(p, job);
    else
        p->out->waits_ms[job->index] = -1;
    enter(p, job, JOB_BROKEN);
    set_early(p, job, MST_MIN(job->early_ns, job->saved_ns));
    set_due(p, tag, job->since_ns);
}

static void evict_node(struct playback *p, struct mst_str name)
{
    const struct mst_apiserver *server = &p->run.server;
    const mst_sym node = mst_sym_of(server->syms, name);
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *pod = &server->served.v[i];
        if (pod->arena && pod->live && pod->object.kind == MST_KIND_POD &&
            pod->object.u.pod.spec.node_name == node)
            evict(p, pod->tag, LOSS_EVICTED);
    }
}

static void notify(void *ctx, const struct mst_served *served)
{
    struct playback *p = ctx;
    if (served->object.kind == MST_KIND_NODE && !served->live)
        evict_node(p, served->object.u.meta.name);
    if (!served->arena || served->object.kind != MST_KIND_POD)
        return;
    const uint32_t tag = served->tag;
    struct active_job *job = p->jobs.v[tag];
    if (!served->live || served->deleting) {
        evict(p, tag, loss_of(served));
        job->gone += !served->live;
        if (job->state == JOB_STOPPING && job->gone == job->pods)
            set_due(p, tag, p->run.clock.now_ns);
    } else if (job->state == JOB_WAITING && served->bound_ns != MST_NEVER) {
        while (job->bound < job->pods && object_of(p, job, job->bound)->bound_ns != MST_NEVER)
            job->bound++;
        if (job->bound == job->pods)
            start(p, tag);
    }
}

/* ---- steps ---- */

static void submit(struct playback *p, uint32_t tag)
{
    struct active_job *job = p->jobs.v[tag];
    struct mst_job_maker *maker = p->options->maker;
    struct mst_apiserver *server = &p->run.server;
    struct mst_submission submission = { &p->trace->jobs.v[job->index], ++p->serial, &job->arena,
                                         .user_key = p->user_key };
    if (job->state != JOB_UNUSED)
        submission.first_s = arrival_of(p, job->index) / MST_NS_PER_S;
    const bool gang = mst_job_is_gang(maker, submission.job);
    struct mst_object object;
    uint32_t group = 0;
    job->pods = mst_job_pod_count(maker, submission.job);
    job->bound = job->gone = 0;
    enter(p, job, JOB_WAITING);
    if (gang) {
        mst_job_group(maker, &submission, &object);
        group = mst_apiserver_feed(server, &object, &job->arena, tag);
    }
    for (uint32_t i = 0; i < job->pods; i++) {
        mst_job_pod(maker, &submission, i, &object);
        const uint32_t pod = mst_apiserver_feed(server, &object, &job->arena, tag);
        mst_vec_push(&job->objects, pod);
    }
    if (gang)
        mst_vec_push(&job->objects, group);
    if (p->owed)
        mst_owed_add(p->owed, submission.job, &object_of(p, job, job->pods - 1)->object.u.meta);
}

static void add_unfit(struct playback *p, uint32_t index, struct mst_str reason)
{
    struct mst_outcome *out = p->out;
    mst_vec_push(&out->unfit, (struct mst_unfit_job){ index, mst_arena_str(&out->arena, reason) });
}

static void arrive(struct playback *p)
{
    const uint32_t index = p->next++;
    MST_AUTO(mst_buf) why = { 0 };
    if (p->next == p->trace->jobs.n)
        p->offered_busy = take_shares(p, p->out->busy);
    /* Submitted, such a job would only be attempted until the end of the trace. */
    if (mst_job_exceeds_nodes(p->options->maker, &p->trace->jobs.v[index], &why)) {
        if (p->out->never_fit++ < MST_OUTCOME_UNFIT_MAX)
            add_unfit(p, index, mst_buf_span(&why));
        p->late_ended += is_late(p, index, 2 * MST_DURATION_MAX_NS);
        extend(p);
        return;
    }
    if (!p->unused.n) {
        mst_vec_push(&p->unused, p->jobs.n);
        mst_vec_push(&p->due_ns, MST_NEVER);
        mst_vec_push(&p->jobs, mst_calloc(1, sizeof(struct active_job)));
    }
    const uint32_t tag = p->unused.v[--p->unused.n];
    p->jobs.v[tag]->index = index;
    p->jobs.v[tag]->finished = false;
    p->jobs.v[tag]->evictions = 0;
    p->jobs.v[tag]->waited_ns = p->jobs.v[tag]->saved_ns = p->jobs.v[tag]->early_ns = 0;
    submit(p, tag);
}

static void remove_objects(struct playback *p, uint32_t tag)
{
    struct active_job *job = p->jobs.v[tag];
    for (uint32_t i = 0; i < job->objects.n; i++)
        if (object_of(p, job, i)->live)
            mst_apiserver_remove(&p->run.server, object_of(p, job, i));
    mst_heap_put(&p->due, tag);
}

static void finish(struct playback *p, uint32_t tag)
{
    struct active_job *job = p->jobs.v[tag];
    count_finished(p, job);
    enter(p, job, JOB_REMOVED);
    for (uint32_t i = 0; i < job->pods; i++) {
        mst_clock_tick(&p->run.clock);
        mst_apiserver_finish(&p->run.server, object_of(p, job, i));
    }
    remove_objects(p, tag);
}

static void stop(struct playback *p, uint32_t tag)
{
    struct active_job *job = p->jobs.v[tag];
    enter(p, job, JOB_STOPPING);
    for (uint32_t i = 0; i < job->pods; i++)
        if (object_of(p, job, i)->live)
            mst_apiserver_delete(&p->run.server, object_of(p, job, i));
    if (job->gone == job->pods)
        mst_heap_put(&p->due, tag);
}

static void release(struct playback *p, uint32_t tag)
{
    struct active_job *job = p->jobs.v[tag];
    for (uint32_t i = 0; i < job->objects.n; i++)
        mst_apiserver_forget(&p->run.server, job->objects.v[i]);
    job->objects.n = 0;
    if (job->pods > 1) /* a reset would keep a gang's memory for any later job */
        mst_arena_done(&job->arena);
    else
        mst_arena_reset(&job->arena);
    if (job->finished) {
        job->state = JOB_UNUSED;
        mst_vec_push(&p->unused, tag);
    } else {
        submit(p, tag);
    }
}

static int64_t next_arrival(const struct playback *p)
{
    return p->next == p->trace->jobs.n ? MST_NEVER : arrival_of(p, p->next);
}

static int64_t next_due(const struct playback *p)
{
    return p->due.count ? p->due_ns.v[mst_heap_top(&p->due)] : MST_NEVER;
}

static int64_t next(const void *ctx)
{
    return MST_MIN(next_arrival(ctx), next_due(ctx));
}

static void step(void *ctx)
{
    struct playback *p = ctx;
    if (next_arrival(p) < next_due(p)) {
        arrive(p);
        return;
    }
    const uint32_t tag = mst_heap_pop(&p->due);
    switch (p->jobs.v[tag]->state) {
    case JOB_RUNNING: finish(p, tag); break;
    case JOB_BROKEN: stop(p, tag); break;
    case JOB_STOPPING:
        enter(p, p->jobs.v[tag], JOB_REMOVED);
        remove_objects(p, tag);
        break;
    case JOB_REMOVED: release(p, tag); break;
    case JOB_UNUSED:
    case JOB_WAITING: mst_assert(!"a job without a due time is in the heap");
    }
}

/* ---- the end ---- */

/* The scheduler's message for the first pod without a node. */
static struct mst_str why_pending(struct playback *p, const struct active_job *job)
{
    const mst_conditions *list = &object_of(p, job, job->bound)->object.u.pod.status.conditions;
    for (uint32_t i = 0; i < list->n; i++)
        if (mst_str_is(list->v[i].type, "PodScheduled") && list->v[i].message.n)
            return list->v[i].message;
    return MST_STR("the scheduler did not place it");
}

/* Without gang scheduling, its bound pods keep their resources from all later jobs. */
static void add_pending(struct playback *p, const struct active_job *job)
{
    MST_AUTO(mst_buf) why = { 0 };
    uint32_t bound = 0;
    for (uint32_t i = 0; i < job->pods; i++)
        bound += object_of(p, job, i)->bound_ns != MST_NEVER;
    p->out->never_fit++;
    p->out->partly_bound += bound > 0;
    if (bound)
        mst_buf_printf(&why, "keeps %u of its %u pods bound; ", bound, job->pods);
    mst_buf_str(&why, why_pending(p, job));
    add_unfit(p, job->index, mst_buf_span(&why));
}

static int by_job(const void *a, const void *b, void *ctx)
{
    const struct mst_unfit_job *x = a, *y = b;
    (void)ctx;
    return (x->job > y->job) - (x->job < y->job);
}

static void count_other_gpus(struct playback *p)
{
    const struct mst_apiserver *server = &p->run.server;
    MST_AUTO(mst_arena) arena = { 0 };
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *pod = &server->served.v[i];
        mst_requests requests;
        if (pod->arena || pod->object.kind != MST_KIND_POD || pod->bound_ns == MST_NEVER ||
            pod->ended_ns != MST_NEVER)
            continue;
        mst_pod_requests(server->syms, &pod->object.u.pod, MST_REQUEST_POD_LEVEL, &arena,
                         &requests);
        for (uint32_t k = 0; k < requests.n; k++)
            if (mst_str_eq(mst_sym_str(server->syms, requests.v[k].name), p->out->gpu_resource))
                p->out->other_gpus += MST_MIN(requests.v[k].amount, (int64_t)INT32_MAX);
        mst_arena_reset(&arena);
    }
}

static void note_allocations(struct playback *p)
{
    struct mst_outcome *out = p->out;
    const mst_allocation_fates fates = mst_sim_spending_fates(p->run.spending);
    if (!fates.n)
        return;
    out->allocations.v = MST_NEW_N(&out->arena, struct mst_allocation_outcome, fates.n);
    MST_EACH_ITEM (fate, fates)
        out->allocations.v[out->allocations.n++] = (struct mst_allocation_outcome){
            mst_arena_str(&out->arena, mst_sym_str(p->run.server.syms, fate->queue)),
            (double)fate->allocation_s / 3600, fate->peak_s / 3600,
            fate->spent_ns ? to_ms(fate->spent_ns - p->run.clock.start_ns) : -1
        };
}

static void conclude(struct playback *p)
{
    struct mst_outcome *out = p->out;
    const bool cut = p->run.end != MST_RUN_SETTLED;
    if (cut)
        extend(p);
    if (p->owed)
        mst_owed_pass(p->owed, out->end_ms);
    for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++)
        out->capacity[i] = use_of(p, i).of;
    out->unsubmitted = p->trace->jobs.n - p->next;
    if (out->unsubmitted)
        memcpy(out->busy, out->overall, sizeof(out->busy));
    for (uint32_t tag = 0; tag < p->jobs.n; tag++) {
        struct active_job *job = p->jobs.v[tag];
        if (job->state == JOB_RUNNING)
            enter(p, job, JOB_RUNNING);
        else
            chart(p, job);
        if (job->state == JOB_WAITING && !cut) {
            add_pending(p, job);
            out->waiting--;
        }
    }
    /* Rounding to milliseconds must not lift a part above the whole. */
    out->useful_overall = fmin(share_of(mst_outcome_useful_hours(out), p->offered_overall),
                               out->overall[MST_TRACE_GPUS]);
    out->useful_busy =
        fmin(share_of(p->early_gpu_hours, p->offered_busy), out->busy[MST_TRACE_GPUS]);
    if (out->unsubmitted)
        out->useful_busy = out->useful_overall;
    mst_sort(out->unfit.v, out->unfit.n, sizeof(*out->unfit.v), by_job, NULL);
    out->unfit.n = MST_MIN(out->unfit.n, (uint32_t)MST_OUTCOME_UNFIT_MAX);
    out->nodes = mst_engine_cluster(p->run.engine)->nodes.count;
    out->movable = p->options->maker->movable_gpus >= 0;
    out->gangs = p->options->maker->gangs;
    out->gpu_resource = mst_arena_str(&out->arena, p->options->maker->resources[MST_TRACE_GPUS]);
    count_other_gpus(p);
    note_allocations(p);
    count_late(p, true);
    if (out->has_queues)
        mst_guarantees_review(p->options->maker, p->run.engine, out);
    out->model_nodes = MST_NEW_N(&out->arena, uint32_t, p->trace->models.list.n);
    for (uint32_t i = 0; i < p->trace->models.list.n; i++)
        out->model_nodes[i] = p->options->maker->models[i + 1].count;
    out->attempts = p->run.attempt_count;
    mst_waits_summarise(p->trace, p->out->waits_ms, &out->arena, &out->waits);
}

static void on_progress(void *ctx, const struct mst_run *run)
{
    struct playback *p = ctx;
    if (p->options->on_progress)
        p->options->on_progress(p->options->ctx, p->out);
    if (!p->options->gives_up || p->out->gave_up)
        return;
    count_late(p, false);
    p->out->gave_up = !mst_goal_is_met(p->options->goal, p->out);
    if (p->out->gave_up)
        p->run.options.until_ns = run->clock.now_ns - run->clock.start_ns + 1;
}

static void on_change(void *ctx, const struct mst_run *run)
{
    const struct playback *p = ctx;
    if (!p->owed)
        return;
    mst_owed_pass(p->owed, to_ms(run->clock.now_ns - run->clock.start_ns));
    mst_owed_measure(p->owed);
}

mst_rc mst_playback_check(const struct mst_run_options *options, struct mst_arena *arena,
                          mst_level_keys *ret_levels, struct mst_err *err)
{
    const struct mst_engine_options engine_options = { .config = options->config,
                                                       .registry = options->registry,
                                                       .syms = options->scenario->syms };
    struct mst_engine *engine = mst_engine_new(&engine_options, err);
    if (!engine)
        return mst_wrap(err, "the scheduler cannot be made");
    const struct mst_levels *levels = mst_engine_framework(engine, 0)->levels;
    const uint32_t n = levels ? levels->args.n : 0;
    *ret_levels = (mst_level_keys){ MST_NEW_N(arena, struct mst_str, n), n };
    for (uint32_t i = 0; i < n; i++)
        ret_levels->v[i] =
            mst_arena_str(arena, mst_sym_str(engine_options.syms, levels->args.keys[i]));
    mst_engine_free(engine);
    return MST_OK;
}

/* A run without compact placement is measured too, so that it can be compared. */
static void choose_levels(struct playback *p)
{
    const struct mst_framework *fw = mst_engine_framework(p->run.engine, 0);
    struct mst_level_args *args = &p->levels.args;
    MST_EACH_ITEM (key, p->options->levels)
        args->keys[args->n++] = mst_sym_of(p->run.server.syms, *key);
    if (!args->n && fw->levels)
        *args = fw->levels->args;
    args->named = args->n > 0;
    p->levels.wanted = mst_framework_accelerators(fw);
}

static void playback_done(struct playback *p)
{
    mst_owed_free(p->owed);
    mst_levels_done(&p->levels);
    mst_run_done(&p->run);
    for (uint32_t i = 0; i < p->jobs.n; i++) {
        mst_vec_done(&p->jobs.v[i]->objects);
        mst_arena_done(&p->jobs.v[i]->arena);
        mst_free(p->jobs.v[i]);
    }
    mst_vec_done(&p->jobs);
    mst_vec_done(&p->due_ns);
    mst_vec_done(&p->unused);
    mst_heap_done(&p->due);
}

mst_rc mst_playback_run(const struct mst_playback_options *options, struct mst_outcome *out,
                        struct mst_err *err)
{
    struct playback p = { .options = options, .trace = options->maker->trace, .out = out };
    struct mst_run_options run_options = options->run;
    struct mst_config config = *options->run.config;
    config.behaviour.audit_waiting_jobs = config.behaviour.report_waits = false;
    run_options.config = &config;
    run_options.on_progress = on_progress;
    run_options.on_change = on_change;
    run_options.ctx = &p;
    run_options.skips_repeats =
        run_options.config->upstream && !run_options.config->extenders.n && !run_options.log;
    const mst_rc rc = mst_run_init(&p.run, &run_options, err);
    if (rc)
        return rc;
    choose_levels(&p);
    const struct mst_queue_args queues = mst_config_queues(run_options.config);
    p.user_key = MST_SYM_NONE;
    if (queues.source != MST_TEAMS_OFF)
        p.user_key = mst_sym_of(p.run.server.syms, mst_user_label(&queues));
    out->costs = MST_NEW_N(&out->arena, struct mst_team_costs, p.trace->teams.list.n);
    out->has_queues = mst_share_is_on(p.run.engine);
    if (out->has_queues)
        p.owed = mst_owed_new(options->maker, p.run.engine, out);
    p.run.server.feed = (struct mst_feed){ next, step, notify, &p };
    p.due = (struct mst_heap){ .before = due_before, .ctx = &p };
    out->checkpoint_ms = to_ms(options->checkpoint_ns);
    out->waits_ms = mst_calloc(p.trace->jobs.n, sizeof(*out->waits_ms));
    for (uint32_t i = 0; i < p.trace->jobs.n; i++)
        out->waits_ms[i] = -1;
    *options->ret_clock = &p.run.clock.now_ns;
    mst_run_go(&p.run);
    *options->ret_clock = NULL;
    conclude(&p);
    playback_done(&p);
    return MST_OK;
}
