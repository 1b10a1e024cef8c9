/*
 * suspensions.c - the policy that suspends the preemption of a job whose evictions are useless.
 *
 * Two setbacks in a row (effects/setbacks.h) suspend a job, and then each further one does, for
 * twice as long. A job goes by its name (mst_pod_lineage), because its pods may be recreated. One
 * waiting pod stores the suspension in MST_COND_SUSPENDED, for a new leader and the commands.
 *
 * Setbacks of different kinds add up, and a pod's success clears them. One is enough after a node
 * was lost to another scheduler, or if the job got its nodes but could not run. An eviction for a
 * time limit is no setback, nor is one for a higher priority, except between teams.
 *
 * Invariants: the pods of one round of evictions, or of one start, make one setback together.
 */
#include "api/conditions.h"
#include "api/members.h"
#include "api/refusal.h"
#include "backlog/reservation.h"
#include "cluster/victims.h"
#include "context/stats.h"
#include "effects/effects.h"
#include "effects/setbacks.h"
#include "effects/stored_text.h"

#define EARLY_NS (300 * MST_NS_PER_S)   /* To fail or be evicted this soon is a setback. */
#define FORGET_NS (3600 * MST_NS_PER_S) /* after the last eviction, setback or suspension */
enum { SETBACKS_MAX = 2, DOUBLINGS_MAX = 8 };

/* A user who has mended a failing job should not wait for a day. */
static const struct {
    const char *reason, *why;
    int64_t first_s, longest_s;
} causes[] = {
    [MST_SETBACK_EVICTIONS] = { "NotStarted",
                                "victims were evicted for it repeatedly and it has not started yet",
                                300, 300 << DOUBLINGS_MAX },
    [MST_SETBACK_WRITES] = { "BindingFails", "its binding keeps failing", 300,
                             300 << DOUBLINGS_MAX },
    [MST_SETBACK_FALSE_STARTS] = { "FailsAtStart", "it keeps failing right after its start", 600,
                                   4800 },
    [MST_SETBACK_GAVE_UP] = { "GivesUp",
                              "its pods keep being deleted before their victims are gone", 300,
                              4800 },
    [MST_SETBACK_LOOP] = { MST_REASON_EVICTION_LOOP,
                           "it keeps being evicted right after it evicts others", MST_LOOP_FIRST_S,
                           4800 },
};

struct record {
    uint64_t lineage;
    int64_t setback_ns;        /* What had begun by then is a part of the last setback. */
    int64_t from_ns, until_ns; /* of the last suspension */
    int64_t active_ns;
    uint32_t carrier; /* the pod that stores the suspension, or MST_ROW_NONE */
    mst_setback cause;
    uint8_t setbacks, doublings;
    bool suspended;
    bool evicted;  /* since the last suspension */
    bool reported; /* The present suspension has had its Event. */
};

struct mst_suspensions {
    struct mst_map jobs; /* from a lineage to its record, which is on the heap */
    int64_t due_ns;      /* No suspension needs a step earlier. */
    int64_t tidy_ns;
};

static struct record *find(const struct mst_engine *engine, uint64_t lineage)
{
    const struct mst_map *jobs = &engine->suspensions->jobs;
    return mst_map_count(jobs) ? mst_map_get_ptr(jobs, MST_KEY(lineage)) : NULL;
}

static struct record *record_of(struct mst_engine *engine, uint32_t pod)
{
    const uint64_t lineage = engine->cluster.pods.v[pod].lineage;
    struct record *r = find(engine, lineage);
    if (!r) {
        r = mst_calloc(1, sizeof(*r));
        *r = (struct record){ .lineage = lineage, .carrier = MST_ROW_NONE };
        mst_map_set(&engine->suspensions->jobs, MST_KEY(lineage), (uintptr_t)r);
    }
    r->active_ns = engine->now_ns;
    return r;
}

/* ---- suspensions ---- */

static bool waits_in(const struct mst_pod_row *p, const struct record *r)
{
    return p->live && !p->assigned && p->lineage == r->lineage &&
           (p->setbacks.failed_ns || p->setbacks.resume_ns || mst_setback_is_shared(r->cause));
}

/* Passes the job's suspension, or its end, on to a pod. */
static void apply(struct mst_engine *engine, const struct record *r, uint32_t pod)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (!waits_in(p, r))
        return;
    if (!r->suspended && p->setbacks.resume_ns && !p->assumed)
        mst_queue_activate(engine->queue, mst_pod_entity(&engine->cluster, pod), engine->now_ns);
    p->setbacks.resume_ns = r->suspended ? r->until_ns : 0;
    p->setbacks.cause = (uint8_t)r->cause;
    if (r->suspended && r->carrier == MST_ROW_NONE)
        engine->suspensions->due_ns = engine->now_ns;
}

static void set_suspended(struct mst_engine *engine, struct record *r, bool suspended)
{
    r->suspended = suspended;
    r->active_ns = engine->suspensions->due_ns = engine->now_ns;
    for (uint32_t pod = 0; pod < engine->cluster.pods.n; pod++)
        apply(engine, r, pod);
}

static void report(struct mst_engine *engine, struct record *r, uint32_t pod, struct mst_str why)
{
    const int64_t left_s = (r->until_ns - engine->now_ns) / MST_NS_PER_S;
    r->reported = true;
    mst_effect_event(engine, pod, true, MST_REASON_PREEMPTION_SUSPENDED, "Preempting",
                     mst_arena_printf(&engine->arena,
                                      "nothing more is evicted for this job for %lld minutes, "
                                      "because %.*s",
                                      (long long)((left_s + 59) / 60), MST_ARG(why)));
}

/* Returns whether the setback has suspended the job. */
static bool count(struct mst_engine *engine, struct record *r, struct mst_setback_report what)
{
    const bool widens = mst_setback_is_shared(what.cause) && !mst_setback_is_shared(r->cause);
    const bool replaces = widens && (r->evicted || what.decisive);
    if (r->suspended && !replaces)
        return false;
    if (!what.decisive && what.began_ns < r->setback_ns)
        return false;
    r->active_ns = r->setback_ns = engine->now_ns;
    r->cause = what.cause;
    if (r->suspended)
        r->setbacks = SETBACKS_MAX;
    else if (r->setbacks < SETBACKS_MAX)
        r->setbacks++;
    if (!what.decisive && (r->setbacks < SETBACKS_MAX || !r->evicted))
        return false;
    const int64_t duration_s =
        MST_MIN(causes[r->cause].first_s << r->doublings, causes[r->cause].longest_s);
    r->from_ns = engine->now_ns - engine->now_ns % MST_NS_PER_S;
    r->until_ns = r->from_ns + duration_s * MST_NS_PER_S;
    r->doublings += r->doublings < DOUBLINGS_MAX;
    r->evicted = r->reported = false;
    r->carrier = MST_ROW_NONE;
    set_suspended(engine, r, true);
    return true;
}

static void forgive(struct mst_engine *engine, struct record *r)
{
    r->setbacks = r->doublings = 0;
    if (r->suspended)
        set_suspended(engine, r, false);
}

/* ---- the condition ---- */

static void store(struct mst_engine *engine, const struct record *r)
{
    const struct mst_cond cond = {
        .status = mst_str_of(r->suspended ? "True" : "False"),
        .reason = mst_str_of(causes[r->cause].reason),
        .message =
            mst_arena_printf(&engine->arena, MST_SAYS_SUSPENDED_FROM "%s" MST_SAYS_UNTIL "%s",
                             mst_message_time_text(r->from_ns, &engine->arena).p,
                             mst_message_time_text(r->until_ns, &engine->arena).p),
        .last_transition = mst_effect_time(engine),
    };
    mst_effect_pod_condition(engine, r->carrier, MST_COND_SUSPENDED, &cond);
}

/* The carrier is the first waiting pod by name, so that the order of a list does not matter. */
static void publish(struct mst_engine *engine, struct record *r)
{
    const struct mst_pod_row *pods = engine->cluster.pods.v;
    for (uint32_t pod = 0; pod < engine->cluster.pods.n; pod++)
        if (waits_in(&pods[pod], r) && !pods[pod].placeholder && !pods[pod].deleting &&
            (r->carrier == MST_ROW_NONE || mst_str_cmp(pods[pod].name, pods[r->carrier].name) < 0))
            r->carrier = pod;
    if (r->carrier == MST_ROW_NONE)
        return;
    store(engine, r);
    if (!r->reported)
        report(engine, r, r->carrier, mst_str_of(causes[r->cause].why));
}

static void restore(struct mst_engine *engine, uint32_t pod, const struct mst_condition *stored)
{
    size_t cause = MST_SETBACK_GAVE_UP; /* also for a reason of a later release */
    for (size_t i = 0; i < MST_COUNT(causes); i++)
        if (mst_str_is(stored->reason, causes[i].reason))
            cause = i;
    const int64_t max_ns = engine->now_ns + causes[cause].longest_s * MST_NS_PER_S;
    const int64_t from_ns =
        mst_message_time(stored->message, MST_SAYS_SUSPENDED_FROM, engine->now_ns);
    const int64_t until_ns = mst_message_time(stored->message, MST_SAYS_UNTIL, max_ns);
    if (until_ns + FORGET_NS <= engine->now_ns)
        return;
    struct record *r = record_of(engine, pod);
    if (from_ns < r->from_ns)
        return;
    const bool holds = mst_str_is(stored->status, "True");
    const bool forgiven = !holds && stored->last_transition.unix_s < until_ns / MST_NS_PER_S;
    *r = (struct record){ .lineage = r->lineage,
                          .from_ns = from_ns,
                          .until_ns = until_ns,
                          .carrier = holds ? pod : MST_ROW_NONE,
                          .cause = (mst_setback)cause,
                          .setbacks = forgiven ? 0 : SETBACKS_MAX,
                          .reported = true };
    while (!forgiven && r->doublings < DOUBLINGS_MAX &&
           causes[cause].first_s << r->doublings <= (until_ns - from_ns) / MST_NS_PER_S)
        r->doublings++;
    engine->cluster.pods.v[pod].setbacks.failed_ns = from_ns;
    set_suspended(engine, r, holds);
}

/* ---- events ---- */

static void setback(struct mst_engine *engine, uint32_t pod, const struct mst_setback_report *what)
{
    struct record *r = record_of(engine, pod);
    if (count(engine, r, *what) && what->why.n)
        report(engine, r, pod, what->why);
    apply(engine, r, pod);
}

static bool has_working_sibling(const struct mst_cluster *c, const struct mst_pod_row *stuck)
{
    MST_EACH_ITEM (p, c->pods)
        if (p->live && p->assigned && p->lineage == stuck->lineage && !p->stuck && !p->deleting)
            return true;
    return false;
}

/* Returns the job's record if pods were evicted for this victim. A time limit makes no loop. */
static struct record *record_of_evictor(const struct mst_engine *engine,
                                        const struct mst_pod_row *victim)
{
    if (!victim->setbacks.cleared_ns || victim->deleting || victim->clock.expired)
        return NULL;
    return find(engine, victim->lineage);
}

/* The time counts from the pod's start, so that a long grace period hides no loop. */
static bool has_just_started(const struct mst_engine *engine, const struct mst_pod_row *p)
{
    int64_t since_ns = p->setbacks.cleared_ns;
    if (p->start_time.set)
        since_ns = MST_MAX(since_ns, mst_clamped_ns(p->start_time.unix_s, engine->now_ns));
    return engine->now_ns - since_ns < EARLY_NS;
}

/* Priority orders the jobs of one team strictly, so each loop has an eviction of another kind. */
static bool yields_to_priority(const struct mst_cluster *c, struct mst_ref preemptor,
                               uint32_t victim)
{
    const struct mst_ref job = mst_pod_entity(c, victim);
    return mst_preemptor_priority(c, job) < mst_preemptor_priority(c, preemptor) &&
           mst_job_team(c, preemptor) == mst_pod_team(c, victim);
}

/* If all preemptors start, endless evictions need a job that keeps evicting and being evicted. */
static void count_loops(struct mst_engine *engine, struct mst_ref preemptor,
                        const struct mst_victims *victims)
{
    const struct record *counted = NULL; /* The victims of one job follow each other. */
    for (uint32_t i = 0; i < victims->n; i++) {
        const struct mst_pod_row *victim = &engine->cluster.pods.v[victims->pods[i]];
        struct record *r = record_of_evictor(engine, victim);
        if (!r || r == counted || !has_just_started(engine, victim))
            continue;
        if (yields_to_priority(&engine->cluster, preemptor, victims->pods[i]))
            continue;
        counted = r;
        /* One suspension can be bad luck with two urgent jobs, and is not worth an alert. */
        const bool again = r->cause == MST_SETBACK_LOOP && r->doublings;
        const struct mst_setback_report what = { MST_SETBACK_LOOP,
                                                 .began_ns = victim->setbacks.cleared_ns };
        if (count(engine, r, what) && again && engine->stats)
            engine->stats->eviction_loops++;
    }
}

/* A job that has kept the capacity for which it last evicted is in no loop. */
static void forgive_loops(struct mst_engine *engine, const struct mst_victims *victims)
{
    for (uint32_t i = 0; i < victims->n; i++) {
        const struct mst_pod_row *victim = &engine->cluster.pods.v[victims->pods[i]];
        struct record *r = record_of_evictor(engine, victim);
        if (!r || r->cause != MST_SETBACK_LOOP || has_just_started(engine, victim))
            continue;
        if (victim->setbacks.cleared_ns >= r->setback_ns)
            forgive(engine, r);
    }
}

/* A victim that cannot run must not return and evict jobs that can. */
static void victims_chosen(struct mst_engine *engine, struct mst_ref preemptor,
                           const struct mst_victims *victims)
{
    const struct mst_cluster *c = &engine->cluster;
    uint64_t judged = 0; /* The victims of one job follow each other. */
    for (uint32_t i = 0; i < victims->n; i++) {
        const struct mst_pod_row *victim = &c->pods.v[victims->pods[i]];
        if (!victim->stuck || victim->lineage == judged)
            continue;
        judged = victim->lineage;
        if (!has_working_sibling(c, victim))
            mst_setbacks_cannot_run(engine, victims->pods[i]);
    }
    count_loops(engine, preemptor, victims);
    forgive_loops(engine, victims);
    if (!mst_ref_is_group(preemptor)) {
        record_of(engine, preemptor.row)->evicted = true;
        return;
    }
    MST_EACH_TREE_POD (pod, c, preemptor.row)
        record_of(engine, pod)->evicted = true;
}

static void pod_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    if (!mst_map_count(&engine->suspensions->jobs))
        return;
    struct record *r = find(engine, mst_pod_lineage(engine->syms, pod));
    if (!r || !pod->status.start_time.set)
        return;
    /* Times of objects have whole seconds, and a replacement may come in that of the failure. */
    const int64_t created_ns =
        mst_clamped_ns(pod->meta.created.unix_s, engine->now_ns) + MST_NS_PER_S - 1;
    if (created_ns < r->setback_ns && r->cause == MST_SETBACK_FALSE_STARTS)
        return;
    const int64_t start_ns = mst_clamped_ns(pod->status.start_time.unix_s, engine->now_ns);
    const bool failed = mst_pod_has_crashed(engine->syms, pod) ||
                        mst_str_is(pod->status.reason, "DeadlineExceeded");
    const bool succeeded =
        mst_member_classify(mst_pod_facts(engine->syms, pod)) == MST_STATE_SUCCEEDED;
    if (failed && engine->now_ns - start_ns < EARLY_NS) {
        (void)count(engine, r,
                    (struct mst_setback_report){ MST_SETBACK_FALSE_STARTS, .began_ns = INT64_MAX });
        r->setback_ns = MST_MAX(engine->now_ns, created_ns + 1);
    } else if (failed || succeeded) {
        forgive(engine, r);
    }
}

/* A job that gets the room for which it has evicted is past all setbacks before a start. */
static void pod_changing(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (!p->setbacks.preempted || p->assigned || pod->spec.node_name == MST_SYM_NONE)
        return;
    struct record *r = find(engine, p->lineage);
    if (r && (r->cause == MST_SETBACK_EVICTIONS || r->cause == MST_SETBACK_GAVE_UP))
        forgive(engine, r);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (!p->lineage)
        p->lineage = mst_pod_lineage(engine->syms, &pod->u.pod);
    const struct mst_condition *stored =
        engine->begun ? NULL
                      : mst_condition_find(&pod->u.pod.status.conditions, MST_COND_SUSPENDED);
    if (stored && p->known_profile)
        restore(engine, row, stored);
    const struct record *r = added ? find(engine, p->lineage) : NULL;
    if (r)
        apply(engine, r, row);
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    mst_setbacks_pod_removed(engine, row);
    struct record *r = find(engine, engine->cluster.pods.v[row].lineage);
    if (!r || r->carrier != row)
        return;
    r->carrier = MST_ROW_NONE;
    engine->suspensions->due_ns = engine->now_ns;
}

static void review(struct mst_engine *engine, struct record *r)
{
    if (r->suspended && r->until_ns <= engine->now_ns)
        set_suspended(engine, r, false);
    if (r->suspended && r->carrier == MST_ROW_NONE)
        publish(engine, r);
    if (!r->suspended && r->carrier != MST_ROW_NONE) {
        store(engine, r);
        r->carrier = MST_ROW_NONE;
    }
}

static void poll(struct mst_engine *engine)
{
    struct mst_suspensions *s = engine->suspensions;
    if (engine->now_ns < MST_MIN(s->due_ns, s->tidy_ns))
        return;
    struct mst_map kept = { 0 };
    const struct mst_map_entry *e;
    int64_t due_ns = INT64_MAX;
    s->tidy_ns = engine->now_ns - engine->now_ns % EARLY_NS + EARLY_NS;
    for (uint32_t at = 0; mst_map_next(&s->jobs, &at, &e);) {
        struct record *r = (void *)(uintptr_t)e->value;
        review(engine, r);
        if (r->suspended)
            due_ns = MST_MIN(due_ns, r->until_ns);
        if (r->suspended || s->tidy_ns <= r->active_ns + FORGET_NS)
            mst_map_set(&kept, MST_KEY(r->lineage), (uintptr_t)r);
        else
            mst_free(r);
    }
    mst_map_done(&s->jobs);
    s->jobs = kept;
    s->due_ns = due_ns;
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    return MST_MAX(engine->suspensions->due_ns, now_ns);
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.suspend_failing_preemptors)
        return false;
    engine->suspensions = mst_calloc(1, sizeof(*engine->suspensions));
    engine->suspensions->due_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&engine->suspensions->jobs, &at, &e);)
        mst_free((void *)(uintptr_t)e->value);
    mst_map_done(&engine->suspensions->jobs);
    mst_free(engine->suspensions);
}

const struct mst_policy mst_suspensions_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_changing = pod_changing,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .pod_finished = pod_finished,
    .victims_chosen = victims_chosen,
    .setback = setback,
    .poll = poll,
};
