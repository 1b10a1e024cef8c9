/*
 * trial_limits.c - the ceilings of one job as cluster/limits.h, for the length of a trial.
 *
 * While another leaf has a job to attempt, a group stops above its minimum where its leaf's due
 * ends. The other members are deferred to its next attempt, which follows in fair order.
 *
 * Invariants: afterwards the loads are as before. Pods that the trial has started are charged by
 *             the ledger's next update.
 */
#include "cluster/elastic.h"
#include "cluster/job_queue.h"
#include "share/share_internal.h"

static int64_t *amounts_at(struct mst_share *s, uint32_t pod)
{
    const size_t n = s->ledger.counters.n;
    while (s->trial.amounts.n <= (pod + 1) * n)
        mst_vec_push(&s->trial.amounts, 0);
    return s->trial.amounts.v + pod * n;
}

static bool is_member(const struct mst_share *s, uint32_t pod)
{
    const struct mst_cluster *c = &s->engine->cluster;
    return mst_pod_slot(c, pod) == s->trial.slot &&
           mst_charge_is_pending(mst_charge_state_of(s, pod));
}

static bool needs_own_slot(const struct mst_share *s, uint32_t pod)
{
    const struct mst_cluster *c = &s->engine->cluster;
    return s->jobs.v[s->trial.slot].id && mst_pod_is_task(c, pod) && !c->pods.v[pod].stand_in &&
           pod < s->pods.n && !s->pods.v[pod].stake.weight;
}

static void count_member(struct mst_share *s, uint32_t pod, int sign)
{
    int64_t *amounts = amounts_at(s, pod);
    if (sign > 0)
        mst_pod_amounts_of(s, pod, true, amounts);
    for (uint32_t r = 0; r < s->ledger.counters.n; r++)
        s->trial.placed[r] += sign * amounts[r];
    s->trial.members += sign;
    if (s->trial.turn)
        s->trial.lacking.v[s->engine->cluster.pods.v[pod].group] -= sign;
    s->trial.tasks += needs_own_slot(s, pod) ? sign : 0;
}

static bool is_on_node(const struct mst_share *s, uint32_t pod)
{
    const struct mst_pod_charge charge = mst_ledger_charge(&s->ledger, pod);
    return charge.leaf != MST_TEAM_NONE && !mst_charge_is_pending(charge.state);
}

static void moved(void *ctx, uint32_t pod, int sign)
{
    struct mst_share *s = ctx;
    const bool runs = is_on_node(s, pod);
    if (!runs && !is_member(s, pod))
        return;
    struct mst_share_pod *known = mst_share_pod(s, pod);
    if (known->moved == (runs == (sign < 0)))
        return;
    known->moved = !known->moved;
    if (known->moved && !known->in_trial)
        mst_vec_push(&s->trial.pods, pod);
    known->in_trial = true;
    s->trial.victims -= runs ? sign : 0;
    if (runs)
        mst_loads_add(s, pod, sign);
    else
        count_member(s, pod, sign);
}

/* `sum` includes the member, which is not placed yet. */
static bool is_deferred(const struct mst_share *s, uint32_t pod, const int64_t *sum,
                        const int64_t *own)
{
    const struct mst_ledger *l = &s->ledger;
    if (!s->trial.turn || s->trial.lacking.v[s->engine->cluster.pods.v[pod].group] > 0)
        return false;
    if (s->jobs.v[s->trial.slot].repairs) /* its next attempt is refused */
        return true;
    if (s->trial.victims)
        return false;
    if (s->trial.members < s->trial.missing) /* The minimums of the other groups come first. */
        return true;
    if (!s->trial.members) /* One member starts whatever the share. */
        return false;
    const struct mst_balance *of = l->accounts[s->jobs.v[s->trial.slot].leaf].of;
    for (uint32_t r = 0; r < l->counters.n; r++)
        if (l->counters.v[r].shared && own[r] && of[r].usage + sum[r] > s->trial.due[r])
            return true;
    return false;
}

static bool admit(void *ctx, uint32_t pod, struct mst_str *why)
{
    struct mst_share *s = ctx;
    int64_t sum[MST_COUNTERS_MAX] = { 0 }, own[MST_COUNTERS_MAX] = { 0 };
    if (pod != MST_ROW_NONE && !is_member(s, pod))
        return true;
    const bool adds = pod != MST_ROW_NONE && !mst_share_pod(s, pod)->moved;
    if (pod != MST_ROW_NONE)
        mst_pod_amounts_of(s, pod, true, own);
    if (pod != MST_ROW_NONE && !adds && s->has_classes) { /* it has its devices by now */
        count_member(s, pod, -1);
        count_member(s, pod, +1);
    }
    for (uint32_t r = 0; r < s->ledger.counters.n; r++)
        sum[r] = s->trial.placed[r] + (adds ? own[r] : 0);
    struct mst_stop stop = mst_amounts_stop(s, s->trial.slot, sum, pod == MST_ROW_NONE ? sum : own);
    if (stop.kind == MST_STOP_NONE && pod != MST_ROW_NONE && needs_own_slot(s, pod))
        stop = mst_cap_stop_beside(s, &s->jobs.v[s->trial.slot],
                                   mst_job_id(&s->engine->cluster, pod), s->trial.tasks - !adds);
    if (stop.kind == MST_STOP_USER && pod != MST_ROW_NONE &&
        mst_pod_is_task(&s->engine->cluster, pod)) {
        stop.used += stop.requested - own[stop.counter]; /* The tasks that are placed do start. */
        stop.requested = own[stop.counter];
    }
    if (stop.kind != MST_STOP_NONE && why)
        *why = mst_stop_text(s, s->trial.slot, &stop, &s->engine->arena);
    if (stop.kind != MST_STOP_NONE || !adds || !is_deferred(s, pod, sum, own))
        return stop.kind == MST_STOP_NONE;
    if (why)
        *why = MST_STR(MST_DEFERRED_TEXT);
    return false;
}

bool mst_job_takes_turns(const struct mst_share *s, struct mst_ref entity)
{
    const struct mst_share_job *job = mst_pending_job(s, mst_entity_slot(entity));
    return mst_ref_is_group(entity) && job && job->leaf != MST_TEAM_NONE && !job->nominated &&
           mst_job_starts_in_parts(&s->engine->cluster, entity.row);
}

static bool has_turn(const struct mst_share *s, struct mst_ref entity,
                     const struct mst_share_job *job)
{
    if (!mst_ref_is_group(entity) || job->leaf == MST_TEAM_NONE)
        return false;
    return job->repairs || (s->contested && mst_job_takes_turns(s, entity));
}

static void begin_turn(struct mst_share *s, uint32_t root, uint32_t leaf)
{
    const struct mst_cluster *c = &s->engine->cluster;
    while (s->trial.lacking.n < c->groups.n)
        mst_vec_push(&s->trial.lacking, 0);
    for (uint32_t at = root; at != MST_ROW_NONE; at = mst_tree_next(c, root, at))
        s->trial.lacking.v[at] = mst_group_missing(&c->groups.v[at]);
    s->trial.missing = mst_job_missing(c, root);
    for (uint32_t r = 0; r < s->ledger.counters.n; r++)
        s->trial.due[r] = mst_due_of(s, leaf, r);
}

void mst_trial_limits_begin(struct mst_share *s, struct mst_ref entity, bool attempt)
{
    struct mst_cluster *c = &s->engine->cluster;
    const struct mst_share_job *job = mst_pending_job(s, mst_entity_slot(entity));
    mst_assert(s->trial.open && !c->txn_depth);
    if (!job || c->limits)
        return;
    s->trial.turn = attempt && has_turn(s, entity, job);
    if (job->leaf != MST_TEAM_NONE && job->hold == MST_TEAM_ADMITTED && !job->fixed &&
        !s->teams[job->leaf].bounded && !s->trial.turn)
        return;
    if (s->trial.turn)
        begin_turn(s, entity.row, job->leaf);
    s->trial.members = s->trial.victims = s->trial.tasks = 0;
    s->trial.slot = mst_entity_slot(entity);
    s->trial.limits = (struct mst_limits){ moved, admit, s, mst_job_slots(s, job) };
    memset(s->trial.placed, 0, s->ledger.counters.n * sizeof(*s->trial.placed));
    c->limits = &s->trial.limits;
}

void mst_trial_limits_end(struct mst_share *s)
{
    while (s->trial.pods.n) {
        const uint32_t pod = s->trial.pods.v[--s->trial.pods.n];
        if (s->pods.v[pod].moved && is_on_node(s, pod))
            mst_loads_add(s, pod, +1);
        s->pods.v[pod].moved = s->pods.v[pod].in_trial = false;
    }
    s->engine->cluster.limits = NULL;
}

uint64_t mst_job_slots(const struct mst_share *s, const struct mst_share_job *job)
{
    const uint32_t slot =
        mst_framework_slot(&s->engine->frameworks[job->profile], "NodeResourcesFit");
    return slot < MST_SLOTS_MAX ? UINT64_C(1) << slot : 0;
}
