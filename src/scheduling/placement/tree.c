/*
 * tree.c - see tree.h.
 */
#include "placement/tree.h"

#include "placement/compact.h"

#include "base/sort.h"
#include "cluster/elastic.h"
#include "cluster/split.h"

/* ---- building an attempt ---- */

struct queued {
    uint32_t group, order, pod;
};

struct builder {
    const struct mst_cluster *cluster;
    struct mst_arena *arena;
    const struct queued *pods; /* sorted by group, then order */
    uint32_t pod_count;
};

static int compare_queued(const void *a, const void *b, void *ctx)
{
    const struct queued *x = a, *y = b;
    (void)ctx;
    if (x->group != y->group)
        return x->group < y->group ? -1 : 1;
    return (x->order > y->order) - (x->order < y->order);
}

static uint32_t first_of_group(const struct builder *b, uint32_t group)
{
    uint32_t low = 0, high = b->pod_count;
    while (low < high) {
        const uint32_t mid = low + (high - low) / 2;
        if (b->pods[mid].group < group)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

/* MST_TREE_DEPTH_MAX bounds the recursion. */
static void build(const struct builder *b, struct mst_group_try *t)
{
    const struct mst_group_row *groups = b->cluster->groups.v;
    mst_assert(groups[t->group].tree.depth <= MST_TREE_DEPTH_MAX);
    t->member_count = 0;
    for (uint32_t i = first_of_group(b, t->group); i < b->pod_count && b->pods[i].group == t->group;
         i++)
        t->members[t->member_count++] = (struct mst_member){ .pod = b->pods[i].pod };
    t->child_count = groups[t->group].tree.child_count;
    t->children = MST_NEW_N(b->arena, struct mst_group_try, t->child_count);
    uint32_t row = groups[t->group].tree.first_child;
    for (uint32_t i = 0; i < t->child_count; i++, row = groups[row].tree.next) {
        t->children[i] = (struct mst_group_try){
            .group = row, .fw = t->fw, .members = t->members + t->member_count, .code = MST_SKIP
        };
        build(b, &t->children[i]);
        t->member_count += t->children[i].member_count;
    }
}

void mst_group_try_expand(const struct mst_cluster *cluster, struct mst_group_try *t,
                          struct mst_arena *arena)
{
    mst_assert(cluster->groups.v[t->group].composite);
    if (cluster->groups.v[t->group].tree.cyclic || mst_tree_depth_error(cluster, t->group, arena).p)
        return;
    const uint32_t n = t->member_count;
    struct queued *pods = MST_NEW_N(arena, struct queued, n);
    for (uint32_t i = 0; i < n; i++)
        pods[i] = (struct queued){ cluster->pods.v[t->members[i].pod].group, i, t->members[i].pod };
    mst_sort(pods, n, sizeof(*pods), compare_queued, NULL);
    build(&(struct builder){ cluster, arena, pods, n }, t);
    mst_assert(t->member_count == n);
}

/* ---- placing ---- */

/* MST_TREE_DEPTH_MAX bounds the recursion. */
static void forget_results(struct mst_group_try *t)
{
    t->code = MST_SKIP;
    t->placed = 0;
    t->waits = false;
    for (uint32_t i = 0; i < t->child_count; i++)
        forget_results(&t->children[i]);
}

void mst_group_try_reset(struct mst_group_try *t, const struct mst_node_set *nodes)
{
    forget_results(t);
    for (uint32_t i = 0; i < t->member_count; i++) {
        t->members[i].state = MST_MEMBER_UNTRIED;
        t->members[i].nodes = nodes;
    }
}

bool mst_place_child(const struct mst_placer *placer, struct mst_group_try *child,
                     struct mst_scope scope)
{
    const uint32_t savepoint = mst_txn_begin(placer->cluster);
    mst_place_group(placer, child, scope);
    if (!child->waits && child->code == MST_SUCCESS) {
        mst_txn_commit(placer->cluster, savepoint);
        return true;
    }
    mst_placer_rollback(placer, scope, savepoint);
    for (uint32_t i = 0; i < child->member_count; i++)
        if (child->members[i].state == MST_MEMBER_PLACED)
            child->members[i].state = MST_MEMBER_DISCARDED;
    return false;
}

/* Compact siblings must not take the domain that a child prefers, so it comes in a first round. */
static struct mst_group_try *next_child(const struct mst_cluster *c, const struct mst_group_try *t,
                                        bool stated_first, uint32_t *at)
{
    for (;;) {
        const bool first_round = *at < t->child_count;
        struct mst_group_try *child = &t->children[first_round ? *at : *at - t->child_count];
        ++*at;
        if (!stated_first || mst_states_preference(c, child, true) == first_round)
            return child;
    }
}

/* Returns how many members the group's turn leaves beyond all minimums below it. */
static int64_t spare_turn(const struct mst_placer *placer, const struct mst_group_try *t)
{
    if (!placer->turn || placer->turn == MST_TURN_SPENT)
        return 0;
    return placer->turn - mst_job_missing(placer->cluster, t->group);
}

/* As mst_place_child. The children of one group share its `spare` members. */
static bool place_child_in_turn(const struct mst_placer *placer, struct mst_group_try *child,
                                struct mst_scope scope, int64_t *spare)
{
    if (!placer->turn)
        return mst_place_child(placer, child, scope);
    const int64_t missing = mst_job_missing(placer->cluster, child->group);
    struct mst_placer own = *placer;
    own.turn = *spare > 0 ? (uint32_t)(missing + *spare) : MST_TURN_SPENT;
    if (!mst_place_child(&own, child, scope))
        return false;
    *spare -= child->placed - missing;
    return true;
}

void mst_place_children(const struct mst_placer *placer, struct mst_group_try *t,
                        struct mst_scope scope)
{
    mst_assert(placer->cluster->txn_depth > 0);
    mst_group_try_reset(t, scope.nodes);
    struct mst_progress progress = { .remaining = t->child_count };
    uint32_t discarded = 0, at = 0;
    int64_t spare = spare_turn(placer, t);
    for (;;) {
        const bool reachable = mst_place_feasible(placer, t, progress);
        if (!progress.remaining || t->code == MST_ERROR || (!reachable && !scope.keep_going))
            break;
        struct mst_group_try *child = next_child(placer->cluster, t, scope.levels != NULL, &at);
        progress.remaining--;
        const bool placed = place_child_in_turn(placer, child, scope, &spare);
        t->waits = child->waits;
        if (t->waits)
            return;
        if (child->code == MST_ERROR) {
            t->code = MST_ERROR;
            const struct mst_group_row *groups = placer->cluster->groups.v;
            t->text = mst_arena_printf(
                placer->arena,
                "composite pod group \"%.*s\" evaluation failed due to child \"%.*s\" error: %.*s",
                MST_ARG(groups[t->group].name), MST_ARG(groups[child->group].name),
                MST_ARG(child->text));
            return;
        }
        progress.scheduled += placed;
        progress.unschedulable += !placed;
        *(placed ? &t->placed : &discarded) += child->placed;
    }
    if (t->code == MST_WAIT)
        t->code = MST_UNSCHEDULABLE;
    if (t->code != MST_SUCCESS)
        t->placed += discarded;
}

struct mst_group_try *mst_failed_child(const struct mst_group_try *t)
{
    struct mst_group_try *first = NULL;
    for (uint32_t i = 0; i < t->child_count; i++) {
        struct mst_group_try *child = &t->children[i];
        if (!mst_group_try_failed(child))
            continue;
        if (child->member_count)
            return child;
        first = first ? first : child;
    }
    return first;
}

/* Counts no spare members. MST_TREE_DEPTH_MAX bounds the recursion. */
static int64_t required_that_fit(const struct mst_cluster *c, const struct mst_group_try *t)
{
    const struct mst_group_row *g = &c->groups.v[t->group];
    int64_t n = 0;
    for (uint32_t i = 0; i < t->child_count; i++)
        n += required_that_fit(c, &t->children[i]);
    if (g->composite)
        return n;
    n = t->code == MST_SKIP ? g->scheduled_count : t->scheduled_before + t->placed;
    return MST_MIN(n, g->min_count);
}

const struct mst_member *mst_first_rejected(const struct mst_group_try *t)
{
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++)
        if (mst_member_has_own_reason(m))
            return m;
    return nullptr;
}

/* An attempt stops once it cannot succeed, so its count is exact only if the rest are alike. */
static bool leaves_unlike_pods(const struct mst_cluster *c, const struct mst_group_try *t,
                               const struct mst_member *rejected)
{
    const struct mst_pod_row *model = &c->pods.v[rejected->pod];
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++) {
        const struct mst_pod_row *p = &c->pods.v[m->pod];
        /* Pods with claims of their own are of different classes. */
        const bool alike = p->class_id == model->class_id ||
                           (p->usage == model->usage && p->constrained && model->constrained);
        if (m->state == MST_MEMBER_UNTRIED && !alike)
            return true;
    }
    return false;
}

struct count {
    const char *unit;
    int64_t min, fit;
    bool exact;
};

static struct count count_of(const struct mst_cluster *c, const struct mst_group_try *t,
                             const struct mst_member *rejected)
{
    const struct mst_group_row *g = &c->groups.v[t->group];
    const int64_t min = g->policy == MST_POLICY_GANG ? g->min_count : 1;
    if (!g->composite)
        return (struct count){ "pod", min, t->scheduled_before + t->placed,
                               !leaves_unlike_pods(c, t, rejected) };
    struct count n = { "group", min, .exact = true };
    for (const struct mst_group_try *child = t->children; child < t->children + t->child_count;
         child++) {
        n.fit += child->code == MST_SUCCESS;
        n.exact &= child->code != MST_SKIP;
    }
    if (!g->split)
        return n;
    return (struct count){ "pod", mst_shown_row(c, t->group).min_count, required_that_fit(c, t),
                           !leaves_unlike_pods(c, t, rejected) };
}

struct mst_str mst_failure_text(const struct mst_cluster *c, const struct mst_group_try *t,
                                struct mst_arena *arena)
{
    const struct mst_member *rejected = mst_first_rejected(t);
    const struct mst_group_row *g = &c->groups.v[t->group];
    const uint32_t pods = t->scheduled_before + t->member_count;
    if (t->code == MST_UNSCHEDULABLE && !rejected && !g->composite && pods < g->min_count)
        return mst_arena_printf(arena, "minCount is %lld, and it has %u pod%s",
                                (long long)g->min_count, pods, mst_plural(pods));
    if (t->code != MST_UNSCHEDULABLE || t->nothing_new || !rejected)
        return t->text;
    const struct count n = count_of(c, t, rejected);
    if (n.fit >= n.min) /* Something else than its minimum has failed the group. */
        return t->text;
    if (n.min == 1)
        return mst_arena_printf(arena, "no %s fits", n.unit);
    if (!n.exact)
        return mst_arena_printf(arena, "fewer than the %lld required %ss fit", (long long)n.min,
                                n.unit);
    return mst_arena_printf(arena, "%lld of %lld required %ss fit", (long long)n.fit,
                            (long long)n.min, n.unit);
}
