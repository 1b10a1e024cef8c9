/*
 * placement.c - the greedy pass over a group's members, and the entry point for a root group.
 */
#include "placement/placement.h"

#include "placement/avoid.h"
#include "placement/compact.h"
#include "placement/search.h"

#include "placement/tree.h"

enum { SERIES_MIN = 4 }; /* Fewer members of one class cost less with a scan each. */

bool mst_place_feasible(const struct mst_placer *placer, struct mst_group_try *t,
                        struct mst_progress progress)
{
    const struct mst_framework *fw = placer->fw;
    struct mst_status status;
    mst_mark_begin(placer->marks, MST_PART_PLACEMENT_FEASIBLE);
    mst_framework_feasible(fw, t->group, progress, placer->arena, &status);
    mst_placer_sample(placer, MST_PART_PLACEMENT_FEASIBLE, status.code,
                      fw->gang_slot == MST_ROW_NONE ? NULL
                                                    : mst_framework_slot_name(fw, fw->gang_slot));
    t->text = status.reason;
    switch (status.code) {
    case MST_SUCCESS:
    case MST_WAIT: t->code = status.code; return true;
    case MST_UNSCHEDULABLE: t->code = MST_UNSCHEDULABLE; return false;
    case MST_ERROR:
        t->text = mst_arena_printf(placer->arena,
                                   "failed to evaluate placement feasibility: running "
                                   "PlacementFeasible plugin: %.*s",
                                   MST_ARG(status.reason));
        break;
    case MST_UNRESOLVABLE:
    case MST_SKIP:
    case MST_PENDING:
        t->text = mst_arena_printf(placer->arena,
                                   "failed to evaluate placement feasibility: unexpected status "
                                   "from PlacementFeasible plugin: %s",
                                   mst_code_name(status.code));
        break;
    }
    t->code = MST_ERROR;
    return false;
}

static bool continues(const struct mst_placer *placer, struct mst_group_try *t,
                      struct mst_scope scope, uint32_t remaining)
{
    if (scope.part) {
        t->code = t->placed + remaining == t->member_count ? MST_SUCCESS : MST_UNSCHEDULABLE;
        return t->code == MST_SUCCESS;
    }
    const struct mst_progress progress = { .scheduled = t->scheduled_before + t->placed,
                                           .unschedulable = t->member_count - t->placed - remaining,
                                           .remaining = remaining };
    return mst_place_feasible(placer, t, progress) || (scope.keep_going && t->code != MST_ERROR);
}

static void fail_with_member(const struct mst_placer *placer, struct mst_group_try *t,
                             const struct mst_member *m)
{
    t->code = MST_ERROR;
    t->text = mst_arena_printf(placer->arena, "failed to schedule other pod from a pod group: %.*s",
                               MST_ARG(m->pick.message));
}

/* The member before `m` is of the same class and was rejected, so `m` would be too. */
static bool repeats_rejection(const struct mst_cluster *cluster, const struct mst_member *m)
{
    const struct mst_pod_row *pod = &cluster->pods.v[m->pod], *last = &cluster->pods.v[m[-1].pod];
    return m[-1].state == MST_MEMBER_REJECTED && pod->class_id == last->class_id &&
           mst_pod_first_choice(pod) == mst_pod_first_choice(last);
}

/* An estimate that ignores what the verdict cache holds, so that caching changes no decision. */
static int64_t pick_steps(const struct mst_cluster *c, const struct mst_group_try *t, uint32_t i,
                          struct mst_scope scope)
{
    const struct mst_pod_row *pod = &c->pods.v[t->members[i].pod];
    const uint32_t nodes = mst_node_set_size(scope.nodes, &c->nodes);
    if (i == 0 || pod->class_id != c->pods.v[t->members[i - 1].pod].class_id)
        return 1 + (c->pods_matter ? nodes : nodes / MST_CHEAP_PER_STEP);
    if (t->members[i].pick.in_series && t->members[i].pick.code == MST_SUCCESS)
        return 1;
    return 1 + (scope.ranker || scope.nodes || pod->affinity ? nodes / MST_CHEAP_PER_STEP : 0);
}

/* Returns the first member after the i-th that has another class. */
static uint32_t class_end(const struct mst_cluster *c, const struct mst_group_try *t, uint32_t i)
{
    const uint32_t class_id = c->pods.v[t->members[i].pod].class_id;
    while (i < t->member_count && c->pods.v[t->members[i].pod].class_id == class_id)
        i++;
    return i;
}

static bool is_deferred(const struct mst_placer *placer, const struct mst_group_try *t, uint32_t i)
{
    const struct mst_cluster *c = placer->cluster;
    const uint32_t turn = c->minimum_only ? MST_TURN_SPENT : placer->turn;
    if (!turn || c->pods.v[t->members[i].pod].nominated != MST_SYM_NONE)
        return false;
    if (t->scheduled_before + t->placed < c->groups.v[t->group].min_count)
        return false;
    return turn == MST_TURN_SPENT || (i >= turn && t->placed);
}

void mst_place_members(const struct mst_placer *placer, struct mst_group_try *t,
                       struct mst_scope scope)
{
    mst_assert(placer->cluster->txn_depth > 0);
    for (uint32_t i = 0; i < t->member_count; i++) {
        t->members[i].state = MST_MEMBER_UNTRIED;
        t->members[i].nodes = scope.nodes;
    }
    t->scheduled_before = placer->cluster->groups.v[t->group].scheduled_count;
    t->placed = 0;
    t->waits = false;
    t->refused_early = !continues(placer, t, scope, t->member_count);
    for (uint32_t i = 0, end = 0; i < t->member_count && !t->refused_early; i++) {
        struct mst_member *m = &t->members[i];
        if (i == end) {
            end = class_end(placer->cluster, t, i);
            scope.in_series = end - i >= SERIES_MIN;
            mst_series_begin(placer->evals);
        }
        const bool apart =
            scope.others && !mst_levels_concern(placer->fw->levels, placer->cluster, m->pod);
        m->nodes = apart ? scope.others->nodes : scope.nodes;
        if (scope.keep_going && i > 0 && repeats_rejection(placer->cluster, m))
            m->pick = m[-1].pick;
        else if (is_deferred(placer, t, i))
            m->pick = (struct mst_pick){ .code = MST_UNSCHEDULABLE,
                                         .node = MST_ROW_NONE,
                                         .message = MST_STR(MST_DEFERRED_TEXT),
                                         .limited = true };
        else
            mst_placer_pick(placer, m->pod, apart ? *scope.others : scope, &m->pick);
        mst_placer_charge(placer, pick_steps(placer->cluster, t, i, scope));
        t->waits = m->pick.code == MST_WAIT;
        if (t->waits)
            return;
        const bool placed =
            m->pick.code == MST_SUCCESS && mst_placer_assume(placer, m->pod, scope, &m->pick);
        m->state = placed ? MST_MEMBER_PLACED : MST_MEMBER_REJECTED;
        t->placed += placed;
        if (m->pick.code == MST_ERROR) {
            fail_with_member(placer, t, m);
            return;
        }
        if (!continues(placer, t, scope, t->member_count - i - 1))
            return;
    }
    if (t->code == MST_WAIT)
        t->code = MST_UNSCHEDULABLE;
}

bool mst_place_again(const struct mst_placer *placer, struct mst_group_try *t,
                     struct mst_scope scope)
{
    for (uint32_t i = 0; i < t->member_count; i++) {
        struct mst_member *m = &t->members[i];
        if (m->state != MST_MEMBER_PLACED || mst_placer_assume(placer, m->pod, scope, &m->pick))
            continue;
        m->state = MST_MEMBER_REJECTED;
        t->placed--;
        fail_with_member(placer, t, m);
        return false;
    }
    return true;
}

void mst_place_root(const struct mst_placer *placer, struct mst_group_try *t,
                    struct mst_scope scope)
{
    scope.levels = scope.plain || scope.keep_going ? NULL : mst_compact_levels(placer, t);
    if (scope.levels && mst_place_compactly(placer, t, scope))
        return;
    scope.plain |= scope.levels != NULL;
    scope.levels = NULL;
    const uint32_t savepoint = mst_txn_begin(placer->cluster);
    mst_place_group(placer, t, scope);
    t->nothing_new = !t->waits && t->code == MST_SUCCESS && t->placed == 0;
    if (t->nothing_new)
        t->code = MST_UNSCHEDULABLE;
    if (t->waits || t->code != MST_UNSCHEDULABLE || scope.keep_going ||
        !placer->fw->view.behaviour.search_placements) {
        mst_txn_commit(placer->cluster, savepoint);
        return;
    }
    mst_placer_rollback(placer, scope, savepoint);
    mst_search(placer, t, scope);
}

/* The recursion is as deep as the tree, which is validated before it is placed. */
static struct mst_group_try clone_onto(const struct mst_group_try *t, struct mst_member *members,
                                       struct mst_arena *arena)
{
    struct mst_group_try clone = {
        .group = t->group,
        .fw = t->fw,
        .members = members,
        .member_count = t->member_count,
        .children = MST_NEW_N(arena, struct mst_group_try, t->child_count),
        .child_count = t->child_count,
    };
    for (uint32_t i = 0; i < t->child_count; i++) {
        const struct mst_group_try *child = &t->children[i];
        clone.children[i] = clone_onto(child, members + (child->members - t->members), arena);
    }
    return clone;
}

struct mst_group_try *mst_group_try_clone(const struct mst_group_try *t, struct mst_arena *arena)
{
    struct mst_member *members = MST_NEW_N(arena, struct mst_member, t->member_count);
    for (uint32_t i = 0; i < t->member_count; i++)
        members[i].pod = t->members[i].pod;
    struct mst_group_try *clone = MST_NEW(arena, struct mst_group_try);
    *clone = clone_onto(t, members, arena);
    return clone;
}

mst_kinds mst_members_lack(const struct mst_framework *fw, const struct mst_member *members,
                           uint32_t count)
{
    const struct mst_cluster *c = fw->view.cluster;
    mst_kinds kinds = 0;
    uint32_t slot;
    for (uint32_t i = 0; c->apis.unavailable && !kinds && i < count; i++)
        kinds = mst_framework_lacks(fw, mst_cluster_class(c, c->pods.v[members[i].pod].class_id),
                                    &slot);
    return kinds;
}
