/*
 * avoid.c - see avoid.h.
 */
#include "placement/avoid.h"

#include "cluster/closing.h"
#include "cluster/nominees.h"
#include "cluster/refusals.h"
#include "placement/domains_internal.h"

enum { BUDGET_SHARE = 2 };

struct avoided_node {
    uint32_t row;
    int64_t pods_allowed;
    mst_avoidance why;
};
typedef MST_LIST(struct avoided_node) avoided_nodes; /* The newest refusal comes first. */

/* Returns whether the pod may take what a stand-in, or a nominee of another team, holds there. */
static bool outranks_hold(const struct mst_cluster *c, uint32_t pod, uint32_t row)
{
    uint32_t held = c->nodes.nominated_count[row] ? mst_cluster_nominated_first(c, row)
                                                  : (uint32_t)MST_ROW_NONE;
    bool outranks = false;
    for (; held != MST_ROW_NONE; held = c->pods.v[held].nominated_next) {
        const struct mst_pod_row *n = &c->pods.v[held];
        if (n->guided && n->inherits) /* A replacement of this job has its own room here. */
            return false;
        const bool foreign = n->nominee == MST_NOMINEE_POD && n->team != c->pods.v[pod].team;
        outranks |= (foreign || mst_pod_stands_in(n)) && !mst_nominee_is_dormant(c, held) &&
                    !mst_nominee_blocks(c, held, mst_pod_ref(pod));
    }
    return outranks;
}

static avoided_nodes avoided_by(const struct mst_placer *placer, const struct mst_member *members,
                                uint32_t count)
{
    const struct mst_cluster *c = placer->cluster;
    avoided_nodes out = { 0 };
    const uint32_t holds = count && (c->stand_ins || c->victim_rule) ? c->nominated_pod_count : 0;
    uint32_t doubts = 0;
    for (uint32_t row = 0; count && c->stay.wanted_s && row < c->nodes.count; row++)
        doubts += mst_closing_doubts(c, row);
    for (uint32_t i = 0; count && c->refusals && i < c->refusals->list.n; i++) {
        const struct mst_refusal *r = &c->refusals->list.v[i];
        if (r->ns != c->pods.v[members->pod].ns)
            continue;
        uint32_t k = 0;
        while (k < count && c->pods.v[members[k].pod].lineage != r->lineage)
            k++;
        const uint32_t row = mst_nodes_row(&c->nodes, r->node);
        if (k == count || row == MST_ROW_NONE)
            continue;
        if (!out.v)
            out.v = MST_NEW_N(placer->arena, struct avoided_node,
                              c->refusals->list.n - i + holds + doubts);
        out.v[out.n++] =
            (struct avoided_node){ row, c->nodes.pods_allowed[row], MST_AVOID_REFUSAL };
    }
    for (uint32_t row = 0; holds && row < c->nodes.count; row++) {
        if (!outranks_hold(c, members->pod, row))
            continue;
        out.v = out.v ? out.v : MST_NEW_N(placer->arena, struct avoided_node, holds + doubts);
        out.v[out.n++] = (struct avoided_node){ row, c->nodes.pods_allowed[row], MST_AVOID_HOLD };
    }
    for (uint32_t row = 0; doubts && row < c->nodes.count; row++) {
        if (!mst_closing_doubts(c, row))
            continue;
        out.v = out.v ? out.v : MST_NEW_N(placer->arena, struct avoided_node, doubts);
        out.v[out.n++] = (struct avoided_node){ row, c->nodes.pods_allowed[row], MST_AVOID_DOUBT };
    }
    return out;
}

static avoided_nodes at_least(avoided_nodes avoided, mst_avoidance least)
{
    while (avoided.n && avoided.v[avoided.n - 1].why < least)
        avoided.n--;
    return avoided;
}

/* Doubtful nodes have no order, so they are allowed together, and the scores choose among them. */
static uint32_t fewer(avoided_nodes avoided)
{
    const uint32_t n = at_least(avoided, MST_AVOID_HOLD).n;
    return n < avoided.n ? n : n / 2;
}

/* Returns the length of the list if the row is not in it. */
static uint32_t position_of(avoided_nodes avoided, uint32_t row)
{
    uint32_t i = 0;
    while (i < avoided.n && avoided.v[i].row != row)
        i++;
    return i;
}

bool mst_uses_avoided_node(const struct mst_placer *placer, const struct mst_member *members,
                           uint32_t count, mst_avoidance least)
{
    const avoided_nodes avoided = at_least(avoided_by(placer, members, count), least);
    for (uint32_t i = 0; i < count; i++)
        if (members[i].state == MST_MEMBER_PLACED &&
            position_of(avoided, members[i].pick.node) < avoided.n)
            return true;
    return false;
}

/* Filters, the measures of domains and the search all respect a node's limit of pods. */
static void set_full(struct mst_nodes *nodes, avoided_nodes avoided, bool full)
{
    for (const struct avoided_node *a = avoided.v; a < avoided.v + avoided.n; a++) {
        nodes->pods_allowed[a->row] = full ? 0 : a->pods_allowed;
        mst_nodes_touch(nodes, a->row);
    }
}

void mst_pick_avoiding(const struct mst_placer *placer, uint32_t pod, struct mst_pick *out)
{
    struct mst_cluster *c = placer->cluster;
    mst_placer_pick(placer, pod, (struct mst_scope){ 0 }, out);
    if (out->code != MST_SUCCESS)
        return;
    avoided_nodes avoided = avoided_by(placer, &(struct mst_member){ .pod = pod }, 1);
    const uint32_t used = position_of(avoided, out->node);
    for (; avoided.n > used && !mst_devices_run_low(c->devices); avoided.n = fewer(avoided)) {
        struct mst_pick other;
        set_full(&c->nodes, avoided, true);
        mst_placer_pick(placer, pod, (struct mst_scope){ 0 }, &other);
        set_full(&c->nodes, avoided, false);
        out->eval = other.eval;
        if (other.code == MST_SUCCESS || other.code == MST_WAIT) {
            *out = other;
            return;
        }
    }
}

/* Returns true if `t` has a new result: as many pods are assumed, or it waits for extenders. */
static bool place_elsewhere(const struct mst_placer *placer, struct mst_group_try *t,
                            struct mst_scope scope, avoided_nodes avoided)
{
    struct mst_cluster *c = placer->cluster;
    struct mst_group_try *other = mst_group_try_clone(t, placer->arena);
    other->asks_what_if = t->asks_what_if;
    const uint32_t savepoint = mst_txn_begin(c);
    set_full(&c->nodes, avoided, true);
    mst_place_root(placer, other, scope);
    set_full(&c->nodes, avoided, false);
    if (!other->waits && (other->code != MST_SUCCESS || other->placed < t->placed)) {
        mst_placer_rollback(placer, scope, savepoint);
        return false;
    }
    mst_txn_commit(c, savepoint);
    (void)mst_group_try_copy(t, other);
    return true;
}

void mst_place(const struct mst_placer *placer, struct mst_group_try *t, struct mst_scope scope)
{
    struct mst_cluster *c = placer->cluster;
    const bool has_preferences = !scope.required_only && !scope.keep_going;
    avoided_nodes avoided = avoided_by(placer, t->members, has_preferences ? t->member_count : 0);
    if (!avoided.n) {
        mst_place_root(placer, t, scope);
        return;
    }
    const uint32_t savepoint = mst_txn_begin(c);
    const struct mst_group_try *untried =
        mst_group_try_copy(mst_group_try_clone(t, placer->arena), t);
    const int64_t budget = *placer->steps;
    int64_t steps = budget / BUDGET_SHARE; /* All repetitions share these. */
    struct mst_placer again = *placer;
    again.steps = &steps;
    mst_place_root(placer, t, scope);
    uint32_t used = avoided.n;
    for (uint32_t i = 0; i < t->member_count && !t->waits && t->code == MST_SUCCESS; i++)
        if (t->members[i].state == MST_MEMBER_PLACED)
            used = MST_MIN(used, position_of(avoided, t->members[i].pick.node));
    if (used == avoided.n) {
        mst_txn_commit(c, savepoint);
        return;
    }
    mst_placer_rollback(placer, scope, savepoint);
    bool moved = false;
    for (; !moved && avoided.n > used && steps > 0 && !mst_devices_run_low(c->devices);
         avoided.n = fewer(avoided))
        moved = place_elsewhere(&again, t, scope, avoided);
    mst_placer_charge(placer, budget / BUDGET_SHARE - steps);
    if (moved)
        return;
    /* mst_place_again would not keep the order in which a search has assigned devices. */
    steps = budget; /* The same budget gives the same result. */
    mst_place_root(&again, mst_group_try_copy(t, untried), scope);
    mst_placer_charge(placer, budget - steps);
}
