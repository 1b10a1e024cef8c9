/*
 * false_starts.c - see false_starts.h.
 */
#include "health/false_starts.h"

#include "api/members.h"
#include "api/refusal.h"
#include "cluster/tree.h"
#include "effects/effects.h"
#include "effects/setbacks.h"

#define EARLY_NS (300 * MST_NS_PER_S) /* A pod that fails this soon has had a false start. */
#define SUSPENSION_MIN_NS (600 * MST_NS_PER_S)
#define FORGET_NS (3600 * MST_NS_PER_S) /* after the last eviction, failure or suspension */
enum { FAILURES_MAX = 2, DOUBLINGS_MAX = 3 };

struct record {
    uint64_t lineage;
    int64_t failed_s;  /* The pods that existed then fail as a part of that start. */
    int64_t resume_ns; /* 0 unless it is suspended */
    int64_t active_ns;
    uint8_t failures, doublings;
    bool evicted;  /* since its last suspension */
    bool reported; /* the present suspension */
};

struct mst_false_starts {
    struct mst_map jobs; /* from a lineage to its record, which is on the heap */
    int64_t resume_ns;   /* No suspension ends earlier. */
    int64_t tidy_ns;
};

static struct record *find(const struct mst_engine *engine, uint64_t lineage)
{
    const struct mst_map *jobs = &engine->false_starts->jobs;
    return mst_map_count(jobs) ? mst_map_get_ptr(jobs, MST_KEY(lineage)) : NULL;
}

static struct record *record_of(struct mst_engine *engine, uint32_t pod)
{
    const uint64_t lineage = engine->cluster.pods.v[pod].lineage;
    struct record *r = find(engine, lineage);
    if (!r) {
        r = mst_calloc(1, sizeof(*r));
        r->lineage = lineage;
        mst_map_set(&engine->false_starts->jobs, MST_KEY(lineage), (uintptr_t)r);
    }
    r->active_ns = engine->now_ns;
    return r;
}

/* Passes the job's suspension, or its end, on to a pod. */
static void apply(struct mst_engine *engine, const struct record *r, uint32_t pod)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (!p->live || p->assigned || p->assumed || p->placeholder || p->lineage != r->lineage)
        return;
    if (r->resume_ns > p->setbacks.resume_ns) {
        p->setbacks.suspensions += !p->setbacks.suspensions;
        p->setbacks.resume_ns = r->resume_ns;
        p->setbacks.cause = MST_SETBACK_FALSE_STARTS;
    } else if (!r->resume_ns && p->setbacks.cause == MST_SETBACK_FALSE_STARTS) {
        p->setbacks.resume_ns = 0;
        mst_queue_activate(engine->queue, mst_pod_entity(&engine->cluster, pod), engine->now_ns);
    }
}

static void set_suspension(struct mst_engine *engine, struct record *r, int64_t resume_ns)
{
    r->resume_ns = resume_ns;
    r->active_ns = engine->now_ns;
    for (uint32_t pod = 0; pod < engine->cluster.pods.n; pod++)
        apply(engine, r, pod);
}

static void suspend(struct mst_engine *engine, struct record *r)
{
    set_suspension(engine, r, engine->now_ns + (SUSPENSION_MIN_NS << r->doublings));
    engine->false_starts->resume_ns = MST_MIN(engine->false_starts->resume_ns, r->resume_ns);
    r->doublings += r->doublings < DOUBLINGS_MAX;
    r->evicted = r->reported = false;
}

void mst_false_starts_released(struct mst_engine *engine, uint32_t pod)
{
    struct record *r = engine->false_starts ? record_of(engine, pod) : NULL;
    if (r && !r->resume_ns)
        suspend(engine, r);
}

static void victims_chosen(struct mst_engine *engine, struct mst_ref preemptor,
                           const struct mst_victims *victims)
{
    const struct mst_cluster *c = &engine->cluster;
    (void)victims;
    if (!mst_ref_is_group(preemptor)) {
        record_of(engine, preemptor.row)->evicted = true;
        return;
    }
    for (uint32_t pod = mst_tree_first_pod(c, preemptor.row); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, preemptor.row, pod))
        record_of(engine, pod)->evicted = true;
}

static void pod_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    if (!mst_map_count(&engine->false_starts->jobs))
        return;
    struct record *r = find(engine, mst_pod_lineage(engine->syms, pod));
    if (!r || !pod->status.start_time.set || pod->meta.created.unix_s < r->failed_s)
        return;
    const int64_t start_ns = mst_clamped_ns(pod->status.start_time.unix_s, engine->now_ns);
    const bool failed = mst_pod_has_crashed(engine->syms, pod) ||
                        mst_str_is(pod->status.reason, "DeadlineExceeded");
    const bool succeeded =
        mst_member_classify(mst_pod_facts(engine->syms, pod)) == MST_STATE_SUCCEEDED;
    if (failed && engine->now_ns - start_ns < EARLY_NS) {
        r->failed_s = MST_MAX(engine->now_ns / MST_NS_PER_S, pod->meta.created.unix_s + 1);
        r->active_ns = engine->now_ns;
        r->failures += r->failures < FAILURES_MAX;
        if (r->failures == FAILURES_MAX && r->evicted)
            suspend(engine, r);
    } else if (failed || succeeded) {
        r->failures = r->doublings = 0;
        if (r->resume_ns)
            set_suspension(engine, r, 0);
    }
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (!added)
        return;
    if (!p->lineage)
        p->lineage = mst_pod_lineage(engine->syms, &pod->u.pod);
    const struct record *r = find(engine, p->lineage);
    if (r)
        apply(engine, r, row);
}

static void pod_unscheduled(struct mst_engine *engine, uint32_t pod)
{
    struct record *r = find(engine, engine->cluster.pods.v[pod].lineage);
    if (!r || !r->resume_ns || r->reported || engine->cluster.pods.v[pod].placeholder)
        return;
    r->reported = true;
    const int64_t left_s = (r->resume_ns - engine->now_ns) / MST_NS_PER_S;
    mst_effect_event(engine, pod, true, MST_REASON_PREEMPTION_SUSPENDED, "Preempting",
                     mst_arena_printf(&engine->arena,
                                      "nothing more is evicted for this job for %lld minutes, "
                                      "because it keeps failing right after its start",
                                      (long long)((left_s + 59) / 60)));
}

static void poll(struct mst_engine *engine)
{
    struct mst_false_starts *s = engine->false_starts;
    if (engine->now_ns < MST_MIN(s->resume_ns, s->tidy_ns))
        return;
    struct mst_map kept = { 0 };
    const struct mst_map_entry *e;
    s->resume_ns = INT64_MAX;
    s->tidy_ns = engine->now_ns - engine->now_ns % EARLY_NS + EARLY_NS;
    for (uint32_t at = 0; mst_map_next(&s->jobs, &at, &e);) {
        struct record *r = (void *)(uintptr_t)e->value;
        if (r->resume_ns && r->resume_ns <= engine->now_ns)
            set_suspension(engine, r, 0);
        if (r->resume_ns)
            s->resume_ns = MST_MIN(s->resume_ns, r->resume_ns);
        if (r->resume_ns || s->tidy_ns <= r->active_ns + FORGET_NS)
            mst_map_set(&kept, MST_KEY(r->lineage), (uintptr_t)r);
        else
            mst_free(r);
    }
    mst_map_done(&s->jobs);
    s->jobs = kept;
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    return MST_MAX(engine->false_starts->resume_ns, now_ns);
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.suspend_failing_preemptors)
        return false;
    engine->false_starts = mst_calloc(1, sizeof(*engine->false_starts));
    engine->false_starts->resume_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&engine->false_starts->jobs, &at, &e);)
        mst_free((void *)(uintptr_t)e->value);
    mst_map_done(&engine->false_starts->jobs);
    mst_free(engine->false_starts);
}

const struct mst_policy mst_false_starts_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_finished = pod_finished,
    .pod_unscheduled = pod_unscheduled,
    .victims_chosen = victims_chosen,
    .poll = poll,
};
