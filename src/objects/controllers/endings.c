/*
 * endings.c - decides when a workload or one of its Jobs fails, restarts or succeeds early.
 *
 * Not here: counting failed pods (observe.c), and deleting pods (reconcile.c).
 */
#include "controllers/reconcile_internal.h"

enum { HEAD_TIMEOUT_S = 300 }; /* KubeRay's RAYJOB_STATUS_CHECK_TIMEOUT_SECONDS */

/* ---- failures ---- */

/* Pods that are terminating already must not count against the next attempt. */
static void drop_pods(struct mst_set_state *state)
{
    MST_EACH_ITEM (slot, state->slots)
        slot->deleted = true;
    state->recreate = true;
}

void mst_set_start_over(struct mst_workload_state *w, struct mst_set_state *state)
{
    for (uint32_t i = 0; i < state->slots.n; i++) {
        if (state->slots.v[i].state == MST_SLOT_DONE)
            mst_slot_move(state, i, MST_SLOT_FREE);
        state->slots.v[i].failures = state->slots.v[i].ignored = 0;
        state->slots.v[i].failed = false;
        state->slots.v[i].not_before_ns = 0;
    }
    w->status.failed_indexes -= MST_MIN(state->failed_indexes, w->status.failed_indexes);
    state->failures = state->failure_streak = state->container_restarts = state->failed_indexes = 0;
    state->not_before_ns = 0;
    state->failure = NULL;
    state->succeeded = state->lost_index = false;
    drop_pods(state);
}

void mst_set_fail(struct mst_set_state *state, struct mst_job_end end, const char *text)
{
    if (state->failure)
        return;
    state->failure = text;
    state->end = end;
}

void mst_set_fail_index(struct mst_set_state *state, uint32_t index)
{
    mst_slot_at(state, index)->failed = true;
    mst_slot_move(state, index, MST_SLOT_DONE);
    if (++state->failed_indexes > state->set->failed_indexes_max)
        mst_set_fail(state, mst_end_max_failed_indexes,
                     "failed: more of its indexes failed than maxFailedIndexes allows");
}

int64_t mst_set_kept_until(const struct mst_workload_state *w, const struct mst_pod_set *set)
{
    const int64_t kept_ns = set->kept_s * MST_NS_PER_S;
    if (set->kept_s == MST_KEPT_FOREVER || w->failed_ns > INT64_MAX - kept_ns)
        return INT64_MAX;
    return w->failed_ns + kept_ns;
}

static void give_up(struct mst_workload_state *w, const char *text, int64_t now_ns,
                    struct mst_arena *arena)
{
    bool workers_stay = false;
    for (uint32_t i = 0; i < w->sets.n; i++) {
        const uint32_t kept_s = w->sets.v[i]->set->kept_s;
        workers_stay |= i > 0 && kept_s == MST_KEPT_FOREVER;
        if (!kept_s)
            drop_pods(w->sets.v[i]);
    }
    w->status.failure =
        mst_arena_printf(arena, "%s%s", text,
                         workers_stay ? "; its cluster stays (see shutdownAfterJobFinishes)" : "");
    w->status.failed = true;
    w->failed_ns = now_ns;
    w->head_due_ns = 0;
}

/* A JobSet restarts when its Job is Failed, which that is only once no pod terminates. */
static void restart(struct mst_workload_state *w)
{
    w->restarting = true;
    w->submitted = false;
    w->head_due_ns = 0;
    for (uint32_t i = 0; i < w->sets.n; i++)
        mst_set_start_over(w, w->sets.v[i]);
}

static bool take_restart(struct mst_workload_state *w)
{
    return w->status.plan->restarts_used + w->restarts++ < w->status.plan->restarts_max;
}

/* Applies a restart rule to the failed Jobs for which it is the first that matches. */
static void apply_rule(struct mst_workload_state *w, uint32_t index, int64_t now_ns,
                       struct mst_arena *arena)
{
    const struct mst_plan *plan = w->status.plan;
    const struct mst_restart_rule rule = mst_restart_rule_at(plan, index);
    for (uint32_t i = 0; i < w->sets.n && !w->status.failed; i++) {
        struct mst_set_state *state = w->sets.v[i];
        if (!state->failure || mst_restart_rule_find(plan, state->set, state->end) != index)
            continue;
        if (rule.fatal) {
            const struct mst_str text =
                mst_arena_printf(arena, "%s; failurePolicy.rules[%u] allows no restart",
                                 state->failure, index);
            give_up(w, text.p, now_ns, arena);
        } else if (!rule.uncounted && !take_restart(w)) {
            give_up(w, state->failure, now_ns, arena);
        } else if (rule.only_job) {
            mst_set_start_over(w, state);
            state->restarting = true;
        } else {
            restart(w);
        }
    }
}

static void check_failures(struct mst_workload_state *w, int64_t now_ns, struct mst_arena *arena)
{
    for (uint32_t i = 0; i < w->sets.n; i++) {
        struct mst_set_state *state = w->sets.v[i];
        if (state->set->replicated_job.p && state->failed_indexes && !mst_set_wanted_pods(state))
            mst_set_fail(state, mst_end_failed_indexes,
                         "failed: one of its Jobs ended with failed indexes");
    }
    for (uint32_t rule = 0; rule <= w->status.plan->restart_rules.n; rule++)
        apply_rule(w, rule, now_ns, arena);
}

/* ---- the head of a RayJob ---- */

bool mst_endings_note_start(struct mst_workload_state *w)
{
    const struct mst_plan *plan = w->status.plan;
    if (!plan || w->submitted || !plan->is_ray)
        return false;
    for (uint32_t i = 0; i < w->sets.n; i++) {
        const struct mst_set_state *state = w->sets.v[i];
        if (!state->set->job && state->counts[MST_SLOT_RUNNING] < state->set->total)
            return false;
    }
    w->submitted = true;
    return true;
}

void mst_endings_note_loss(struct mst_workload_state *w, const struct mst_set_state *state,
                           int64_t now_ns)
{
    const bool runs = w->submitted && w->status.plan->head_loss != MST_HEAD_IRRELEVANT &&
                      !w->status.failed && !w->status.plan->finished;
    if (runs && state == w->sets.v[0] && !w->head_due_ns)
        w->head_due_ns = now_ns + HEAD_TIMEOUT_S * MST_NS_PER_S;
}

static struct mst_set_state *submitter_of(const struct mst_workload_state *w)
{
    return w->sets.v[w->sets.n - 1];
}

static bool fails_at_once(const struct mst_workload_state *w)
{
    if (w->status.plan->head_loss == MST_HEAD_RESUBMITS)
        return submitter_of(w)->failures >= submitter_of(w)->set->backoff_limit;
    return w->status.plan->head_loss == MST_HEAD_FAILS_AT_ONCE;
}

static void check_head(struct mst_workload_state *w, int64_t now_ns, struct mst_arena *arena)
{
    const mst_head_loss on_loss = w->status.plan->head_loss;
    const bool back = w->sets.v[0]->counts[MST_SLOT_RUNNING] > 0;
    if (fails_at_once(w) || (back && on_loss == MST_HEAD_FAILS_ON_RETURN)) {
        if (take_restart(w))
            restart(w);
        else
            give_up(w, "failed: it lost its head, and backoffLimit leaves no retry", now_ns, arena);
    } else if (back && on_loss == MST_HEAD_RESUBMITS) {
        /* The submitter has failed with the head, and its retry submits the job again. */
        submitter_of(w)->failures++;
        w->head_due_ns = 0;
    } else if (now_ns >= w->head_due_ns) {
        give_up(
            w, "failed: it lost its head, and KubeRay gives up after 5m, whatever the backoffLimit",
            now_ns, arena);
    }
}

/* ---- successes ---- */

static bool meets(const struct mst_set_state *state, const struct mst_success_rule *rule)
{
    if (state->counts[MST_SLOT_DONE] - state->failed_indexes < MST_MAX(rule->count, 1U))
        return false;
    uint32_t count = 0;
    MST_EACH_ITEM (range, rule->indexes)
        for (uint32_t i = range->first; i <= range->last && i < state->slots.n; i++)
            count += state->slots.v[i].state == MST_SLOT_DONE && !state->slots.v[i].failed;
    return count >= rule->count;
}

static void check_job_success(struct mst_workload_state *w, struct mst_set_state *state)
{
    /* A Job whose last index has ended fails if any index has. */
    if (state->succeeded || (state->failed_indexes && !mst_set_wanted_pods(state)))
        return;
    MST_EACH_ITEM (rule, state->set->success_rules)
        state->succeeded |= meets(state, rule);
    if (!state->succeeded)
        return;
    w->status.failed_indexes -= MST_MIN(state->failed_indexes, w->status.failed_indexes);
    state->failed_indexes = 0;
    drop_pods(state);
}

static void check_successes(struct mst_workload_state *w)
{
    const uint32_t needed = w->status.plan->successes_needed;
    uint32_t complete = 0, targets = 0;
    bool early = false;
    for (uint32_t i = 0; i < w->sets.n; i++) {
        struct mst_set_state *state = w->sets.v[i];
        check_job_success(w, state);
        if (!state->counts[MST_SLOT_DONE] || mst_set_wanted_pods(state))
            continue;
        complete++;
        targets += state->set->success_target;
        early |= state->succeeded;
    }
    if ((needed && targets >= needed) || (early && complete == w->sets.n))
        w->ended = w->status.succeeded = true;
}

void mst_endings_apply(struct mst_workload_state *w, int64_t now_ns, struct mst_arena *arena)
{
    if (!w->sets.n || w->status.failed || w->ended)
        return;
    if (w->head_due_ns)
        check_head(w, now_ns, arena);
    check_failures(w, now_ns, arena);
    if (!w->status.failed)
        check_successes(w);
}
