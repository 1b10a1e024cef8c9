/*
 * retries.c - asserts that no job is rejected again and again while nothing changes.
 *
 * Only builds with slow assertions have the policy. A change is any event about an object, a
 * timer of preemption, a victim that stays, or a reserved start that moves later. Errors and
 * extenders' answers can pass without one, so their retries are not counted.
 */
#include "backlog/reservation.h"
#include "context/context.h"
#include "cycle/attempt.h"
#include "health/overdue.h"
#include "share/reclaim.h"

/* The first backoffs and the policies' timers need some attempts, as does the periodic flush. */
enum { ATTEMPTS_MAX = 16, ATTEMPTS_PER_FLUSH = 2 };

struct streak {
    uint64_t changes;
    int64_t since_ns, attempts;
    int64_t until_ns; /* Time alone changes who may be evicted then. */
};

struct mst_retries {
    MST_VEC(struct streak) jobs; /* by mst_entity_slot */
    uint64_t spared;             /* victims so far */
};

static void count_rejection(struct mst_engine *engine, struct mst_ref job)
{
    struct mst_retries *s = engine->retries;
    while (s->jobs.n <= mst_entity_slot(job))
        mst_vec_push(&s->jobs, (struct streak){ 0 });
    struct streak *streak = &s->jobs.v[mst_entity_slot(job)];
    const uint64_t changes =
        engine->object_events + s->spared + mst_reservation_counts_of(engine).postponed;
    if (streak->changes != changes || streak->until_ns <= engine->now_ns)
        *streak = (struct streak){ changes, .since_ns = engine->now_ns };
    streak->until_ns = MST_MIN(mst_reclaim_next_change(engine), mst_overdue_deadline(engine, 0));
    streak->attempts++;
    const int64_t quiet_s = (engine->now_ns - streak->since_ns) / MST_NS_PER_S;
    const int64_t flushes = quiet_s / MST_MAX(engine->config->unschedulable_timeout_s, 1);
    const bool retried_without_cause =
        streak->attempts > ATTEMPTS_MAX + ATTEMPTS_PER_FLUSH * flushes;
    mst_assert(!retried_without_cause);
}

static void group_decided(struct mst_engine *engine, const struct mst_group_try *t,
                          struct mst_str refusal)
{
    if (!refusal.p && t->code != MST_SUCCESS && t->code != MST_ERROR)
        count_rejection(engine, mst_group_ref(&engine->cluster, t->group));
}

static void pod_rejected(struct mst_engine *engine, uint32_t pod, const struct mst_pod_no *no)
{
    if (!no->failure.error)
        count_rejection(engine, mst_pod_ref(pod));
}

static void victim_spared(struct mst_engine *engine, uint32_t pod)
{
    (void)pod;
    engine->retries->spared++;
}

static bool init(struct mst_engine *engine)
{
#ifdef MST_SLOW_ASSERTS
    if (engine->config->behaviour.park_groups && !engine->config->extenders.n)
        engine->retries = mst_calloc(1, sizeof(*engine->retries));
#endif
    return engine->retries != NULL;
}

static void done(struct mst_engine *engine)
{
    mst_vec_done(&engine->retries->jobs);
    mst_free(engine->retries);
}

const struct mst_policy mst_retries_policy = {
    .init = init,
    .done = done,
    .entity_stopped = count_rejection,
    .group_decided = group_decided,
    .pod_rejected = pod_rejected,
    .victim_spared = victim_spared,
};
