/*
 * group_cycle.c - one attempt for a root group: check it, try its members together, take all or
 * nothing.
 *
 * Two gangs that each fit in part cannot deadlock, because cycles are serial. Pods name their
 * group, so those that run count towards a recreated one. Raising minCount evicts nothing: new
 * members are bound only if they reach it together with the running ones. If a placed member fails
 * Reserve and the minimum is missed, this cycle's members are unreserved, where v1.38 binds the
 * rest.
 *
 * Invariants: the members are placed on one transaction that is either committed whole (quorum met)
 *             or rolled back whole.
 */
#include "cluster/affinity.h"
#include "cluster/elastic.h"
#include "context/counts.h"
#include "context/engine_marks.h"
#include "context/work.h"
#include "cycle/cycles.h"
#include "cycle/partial_success.h"
#include "cycle/tree_cycle.h"
#include "effects/bind.h"
#include "effects/effects.h"
#include "effects/evict.h"
#include "effects/pre_bind.h"
#include "placement/avoid.h"
#include "plugins/volume_binding.h"

struct mst_group_try mst_group_try_of(struct mst_engine *engine, const struct mst_popped *popped)
{
    struct mst_group_try t = {
        .group = popped->entity.row,
        .fw = &engine->frameworks[mst_popped_profile(&engine->cluster, popped)],
        .members = MST_NEW_N(&engine->arena, struct mst_member, popped->pod_count),
        .member_count = popped->pod_count,
    };
    for (uint32_t i = 0; i < popped->pod_count; i++)
        t.members[i].pod = popped->pods[i];
    engine->steps = t.fw->budgets.attempt / (1 + engine->pass.other_pools);
    if (popped->entity.kind == MST_ENTITY_COMPOSITE)
        mst_group_try_expand(&engine->cluster, &t, &engine->arena);
    return t;
}

void mst_group_leave_out_deleting(struct mst_engine *engine, struct mst_group_try *t)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < t->member_count; i++)
        if (!engine->cluster.pods.v[t->members[i].pod].deleting &&
            !engine->cluster.pods.v[t->members[i].pod].evictions)
            t->members[kept++] = t->members[i];
    const bool changed = kept < t->member_count;
    t->member_count = kept;
    if (changed && t->child_count)
        mst_group_try_expand(&engine->cluster, t, &engine->arena);
}

/* Every member and the group get the same error; nothing was tried. */
static void refuse_all(struct mst_engine *engine, const struct mst_group_try *t,
                       struct mst_str text, bool invalid)
{
    for (uint32_t i = 0; i < t->member_count; i++)
        mst_engine_fail_pod(engine, t->members[i].pod, true,
                            &(struct mst_failure){
                                .error = true, .message = text, .nominated = MST_NNN_CLEAR });
    if (invalid)
        mst_tree_refuse_groups(engine, t->group, text);
    else
        mst_tree_fail_groups(engine, t->group, "SchedulerError", text);
    mst_queue_group_done(engine->queue, t->group, MST_GROUP_ERROR, engine->now_ns);
}

/* ---- submit (2.6) ---- */

struct mst_failure mst_group_failure_of(const struct mst_group_try *t, const struct mst_member *m,
                                        const struct mst_group_texts *texts)
{
    bool own_error = m->state == MST_MEMBER_REJECTED && m->pick.code == MST_ERROR;
    struct mst_failure failure = {
        .own = m->state == MST_MEMBER_REJECTED,
        .error = t->code == MST_ERROR || own_error,
        .nominated = m->nominated,
        .node = m->seat,
        .slots = m->other_slots,
    };
    if (m->state == MST_MEMBER_REJECTED)
        failure.slots |= m->pick.slots;
    if (m->state == MST_MEMBER_REJECTED && (t->code != MST_ERROR || own_error))
        failure.message = m->pick.message;
    else
        failure.message = mst_member_fitted(m) ? texts->placed : texts->untried;
    if (failure.error)
        failure.nominated = MST_NNN_CLEAR;
    return failure;
}

static void fail_member(struct mst_engine *engine, const struct mst_group_try *t,
                        const struct mst_member *m, const struct mst_group_texts *texts)
{
    struct mst_failure failure = mst_group_failure_of(t, m, texts);
    mst_engine_fail_pod(engine, m->pod, true, &failure);
}

void mst_engine_bind_member(struct mst_engine *engine, const struct mst_framework *fw, uint32_t pod)
{
    mst_engine_mark_idle(engine, MST_PART_PERMIT, fw->profile, MST_SUCCESS);
    mst_engine_bind(engine, pod);
}

void mst_engine_group_scheduled(struct mst_engine *engine, const struct mst_group_try *t)
{
    mst_assert(t->fw->gang_slot == MST_ROW_NONE ||
               mst_tree_satisfied(&engine->cluster, t->group, NULL, NULL));
    mst_effect_group_status(engine, t->group, true, "Scheduled",
                            t->search.searched ? t->search.text : MST_STR(""));
    if (engine->config->behaviour.mark_disrupted_groups)
        mst_effect_group_runs_again(engine, t->group);
}

static void bind_members(struct mst_engine *engine, const struct mst_group_try *t)
{
    for (uint32_t i = 0; i < t->member_count; i++) {
        const struct mst_member *m = &t->members[i];
        if (m->state == MST_MEMBER_PLACED)
            mst_engine_bind_member(engine, t->fw, m->pod);
        else
            fail_member(engine, t, m, NULL);
    }
    mst_engine_group_scheduled(engine, t);
}

static void submit_success(struct mst_engine *engine, const struct mst_group_try *t)
{
    engine->cluster.groups.v[t->group].tried_again = false;
    mst_count_group(engine, t->fw->profile, MST_RESULT_SCHEDULED);
    mst_pre_bind_group_begin(engine, t);
    if (t->child_count)
        mst_tree_submit(engine, t);
    else
        bind_members(engine, t);
    mst_pre_bind_group_end(engine);
    mst_queue_group_done(engine->queue, t->group, MST_GROUP_SUCCESS, engine->now_ns);
}

/*
 * The search for victims found places for all, and nobody has to go: no event will tell. Profile
 * muster tries again at once, but not twice in a row; upstream leaves the group in its backoff.
 */
static void try_again(struct mst_engine *engine, const struct mst_group_try *t,
                      const struct mst_preemption *preemption)
{
    struct mst_group_row *g = &engine->cluster.groups.v[t->group];
    bool room = t->evicting && !preemption->ongoing && !preemption->victims.n;
    g->tried_again = room && !g->tried_again && engine->config->behaviour.retry_without_victims;
    if (g->tried_again)
        mst_queue_activate(engine->queue, mst_group_ref(&engine->cluster, t->group),
                           engine->now_ns);
}

static bool keeps_its_nodes(const struct mst_engine *engine, const struct mst_group_try *t)
{
    for (uint32_t i = 0; i < t->member_count; i++) {
        const struct mst_member *m = &t->members[i];
        if (m->nominated == MST_NNN_SET && m->seat != engine->cluster.pods.v[m->pod].nominated)
            return false;
    }
    return true;
}

static void submit_failure(struct mst_engine *engine, struct mst_group_try *t,
                           const struct mst_preemption *preemption)
{
    const struct mst_preemptor preemptor = { .entity = mst_group_ref(&engine->cluster, t->group),
                                             .fw = t->fw,
                                             .same_nodes = keeps_its_nodes(engine, t) };
    if (preemption->message.n) /* preemption ran */
        mst_count_preemption(engine, preemptor.entity.kind, preemption->code);
    mst_count_group(engine, t->fw->profile,
                    t->code == MST_ERROR        ? MST_RESULT_ERROR
                    : mst_group_is_nominated(t) ? MST_RESULT_WAITING
                                                : MST_RESULT_UNSCHEDULABLE);
    if (t->evicting)
        mst_engine_evict_begin(engine, &preemptor, preemption);
    mst_tree_submit(engine, t);
    bool error = t->code == MST_ERROR;
    /* An error of the hook comes after the queue has made up its mind. */
    mst_queue_group_done(engine->queue, t->group,
                         error && !t->post.n ? MST_GROUP_ERROR : MST_GROUP_REJECTED,
                         engine->now_ns);
    if (t->evicting)
        mst_engine_evict(engine, &preemptor, preemption);
    try_again(engine, t, preemption);
}

/* Returns mst_placer.turn. */
static uint32_t turn_of(struct mst_engine *engine, const struct mst_group_try *t)
{
    uint32_t members = t->member_count;
    if (mst_job_starts_in_parts(&engine->cluster, t->group))
        MST_CALL_HOOKS(limit_turn, engine, t, &members);
    return members < t->member_count ? members : 0;
}

/* The members keep the nodes that they have just found, or else those that they had. */
static void nominate_until_volume(const struct mst_engine *engine, struct mst_group_try *t)
{
    const uint64_t rejecter = UINT64_C(1) << mst_framework_slot(t->fw, MST_VOLUME_BINDING);
    for (struct mst_member *m = t->members; m < t->members + t->member_count; m++) {
        if (t->code != MST_SUCCESS) {
            m->nominated = MST_NNN_KEEP;
        } else if (m->state == MST_MEMBER_PLACED) {
            m->nominated = MST_NNN_SET;
            m->seat = engine->cluster.nodes.name[m->pick.node];
        } else {
            m->nominated = MST_NNN_CLEAR;
        }
        m->state = MST_MEMBER_UNTRIED;
        m->other_slots |= rejecter;
    }
    t->code = MST_UNSCHEDULABLE;
}

static bool has_placed_all(const struct mst_group_try *t)
{
    for (uint32_t i = 0; i < t->member_count; i++)
        if (t->members[i].state != MST_MEMBER_PLACED)
            return false;
    return t->code == MST_SUCCESS;
}

/*
 * Places the members on a new transaction, and returns its savepoint. Those that share a new volume
 * first try to share a node, which is the only one that the volume is sure to reach.
 */
static uint32_t place(struct mst_engine *engine, const struct mst_placer *placer,
                      struct mst_group_try *t)
{
    const struct mst_scope everywhere = { 0 };
    const int64_t steps = engine->steps;
    bool confined = false;
    MST_CALL_HOOKS(confine_to_volume_node, engine, true, &confined);
    uint32_t savepoint = mst_txn_begin(&engine->cluster);
    mst_place(placer, t, everywhere);
    if (!confined || t->waits || has_placed_all(t))
        return savepoint;
    mst_placer_rollback(placer, everywhere, savepoint);
    MST_CALL_HOOKS(confine_to_volume_node, engine, false, &confined);
    *t = *mst_group_try_clone(t, &engine->arena);
    engine->steps = steps;
    savepoint = mst_txn_begin(&engine->cluster);
    mst_place(placer, t, everywhere);
    return savepoint;
}

/* Commits the trial if the members can be bound, else takes it back. */
static void try_members(struct mst_engine *engine, struct mst_group_try *t)
{
    struct mst_placer placer = mst_engine_placer(engine, t->fw);
    placer.turn = turn_of(engine, t);
    const struct mst_scope everywhere = { 0 };
    const uint32_t savepoint = place(engine, &placer, t);
    const bool finished = t->code != MST_ERROR && !t->waits && !mst_work_exhausted(engine);
    const bool placed = finished && t->code == MST_SUCCESS;
    const bool dropped =
        placed && engine->pass.picky &&
        mst_uses_avoided_node(&placer, t->members, t->member_count, engine->pass.picky) &&
        mst_pass_is_dropped(engine, 0);
    if (finished && !dropped)
        MST_CALL_HOOKS(group_tried, engine, t);
    if (placed && !dropped && !t->awaits_volume)
        mst_txn_commit(&engine->cluster, savepoint);
    else
        mst_placer_rollback(&placer, everywhere, savepoint);
}

static void count_search(struct mst_engine *engine, const struct mst_search_outcome *search)
{
    if (!engine->stats)
        return;
    struct mst_stat_searches *stats = &engine->stats->searches;
    stats->count[search->result]++;
    stats->steps[search->result] += (uint64_t)search->steps;
    stats->budgets_spent += engine->steps <= 0 && engine->config->behaviour.bounded_attempts;
}

static void submit(struct mst_engine *engine, struct mst_group_try *t,
                   const struct mst_preemption *preemption)
{
    if (!t->member_count)
        mst_queue_group_done(engine->queue, t->group, MST_GROUP_SUCCESS, engine->now_ns);
    else if (t->code == MST_SUCCESS)
        submit_success(engine, t);
    else
        submit_failure(engine, t, preemption);
}

bool mst_engine_group_cycle(struct mst_engine *engine, const struct mst_popped *popped)
{
    mst_assert(popped->pod_count > 0 && engine->cluster.groups.v[popped->entity.row].known);
    struct mst_group_try t = mst_group_try_of(engine, popped);
    struct mst_str text = mst_group_refusal(engine, &t);
    if (text.p) {
        MST_CALL_HOOKS(group_decided, engine, &t, text);
        refuse_all(engine, &t, text, true);
        mst_engine_release_claims(engine, popped->pods, popped->pod_count);
        return true;
    }
    mst_group_leave_out_deleting(engine, &t);
    struct mst_preemption preemption = { .code = MST_UNSCHEDULABLE };
    if (!mst_group_preempts_first(engine, &t, &preemption)) {
        if (t.member_count)
            try_members(engine, &t);
        if (engine->pass.failed)
            return true;
        if (t.awaits_volume) {
            nominate_until_volume(engine, &t);
        } else {
            mst_group_nominations(engine, &t);
            if (!t.waits && t.member_count && t.code == MST_UNSCHEDULABLE)
                mst_group_look_for_victims(engine, &t, &preemption);
        }
    }
    if (t.waits)
        return false; /* nothing may have happened yet */
    if (t.code == MST_UNSCHEDULABLE && !mst_group_is_nominated(&t) &&
        mst_pass_is_dropped(engine, mst_group_rejecters(&t)))
        return true;
    for (uint32_t i = 0; i < t.member_count; i++)
        t.members[i].other_slots |= engine->pass.rejecters;
    for (uint32_t i = 0; i < popped->pod_count; i++)
        (void)mst_engine_skip_deleting(engine, popped->pods[i]);
    count_search(engine, &t.search);
    if (t.member_count && mst_work_exhausted(engine)) {
        mst_work_give_up(engine);
        mst_count_group(engine, t.fw->profile, MST_RESULT_ERROR);
        MST_CALL_HOOKS(group_decided, engine, &t, MST_STR(MST_DEVICE_BUDGET_TEXT));
        refuse_all(engine, &t, MST_STR(MST_DEVICE_BUDGET_TEXT), false);
        return true;
    }
    MST_CALL_HOOKS(group_decided, engine, &t, MST_STR_NONE);
    submit(engine, &t, &preemption);
    return true;
}
