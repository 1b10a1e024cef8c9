/*
 * avoid.c - see avoid.h.
 */
#include "placement/avoid.h"

#include "base/sort.h"
#include "cluster/closing.h"
#include "cluster/disks.h"
#include "cluster/nominees.h"
#include "cluster/refusals.h"
#include "placement/domains_internal.h"

enum { BUDGET_SHARE = 2 };

struct avoided_node {
    uint32_t row;
    mst_avoidance why;
    int64_t pods_allowed; /* the node's own limit */
    int64_t limit;        /* its limit while a placement is repeated */
    uint32_t used;        /* members that the last success has placed there */
};
/* The strongest reason comes first, and among refusals the newest. */
typedef MST_LIST(struct avoided_node) avoided_nodes;

/* Returns whether the pod may take what a stand-in, or a nominee of another team, holds there. */
static bool outranks_hold(const struct mst_cluster *c, uint32_t pod, uint32_t row)
{
    uint32_t held =
        c->nodes.nominated_count[row] ? mst_cluster_nominated_first(c, row) : MST_ROW_NONE;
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

static void add(avoided_nodes *list, const struct mst_nodes *nodes, uint32_t row, mst_avoidance why)
{
    list->v[list->n++] =
        (struct avoided_node){ .row = row, .why = why, .pods_allowed = nodes->pods_allowed[row] };
}

static void add_refusals(avoided_nodes *list, const struct mst_cluster *c,
                         const struct mst_member *members, uint32_t count, mst_avoidance why)
{
    const uint64_t gang = mst_gang_key(c, c->pods.v[members->pod].group);
    for (uint32_t i = 0; i < c->refusals->list.n; i++) {
        const struct mst_refusal *r = &c->refusals->list.v[i];
        if (r->ns != c->pods.v[members->pod].ns || (r->failures > 0) != (why == MST_AVOID_FAILURE))
            continue;
        uint32_t k = 0;
        while (k < count && !mst_refusal_concerns(r, c->pods.v[members[k].pod].lineage, gang))
            k++;
        const uint32_t row = mst_nodes_row(&c->nodes, r->node);
        if (k < count && row != MST_ROW_NONE)
            add(list, &c->nodes, row, why);
    }
}

/* Returns the rows that have a disk which all the members mount, or NULL if there are none. */
static const bool *disk_rows(const struct mst_placer *placer, const struct mst_member *members,
                             uint32_t count)
{
    const struct mst_cluster *c = placer->cluster;
    const struct mst_str disk = mst_disk_in_use(c, members->pod);
    if (!disk.n)
        return NULL;
    for (uint32_t i = 0; i < count; i++)
        if (c->pods.v[members[i].pod].stand_in || !mst_pod_mounts(c, members[i].pod, disk))
            return NULL;
    bool *rows = MST_NEW_N(placer->arena, bool, c->nodes.count);
    bool any = false;
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        rows[row] = mst_disk_user_on(c, row, disk) != MST_ROW_NONE;
        any |= rows[row];
    }
    return any ? rows : NULL;
}

/* Returns the kubelet that the job has had to leave if a newer one exists, or else 0. */
static uint64_t outdated_kubelet(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_pod_row *p = &c->pods.v[pod];
    /* A gang's stand-ins weigh the version against its topology (restart/relocate.h). */
    if (!p->left_kubelet || p->stand_in || !mst_entity_runs_singly(c, mst_pod_entity(c, pod)))
        return 0;
    for (uint32_t row = 0; row < c->nodes.count; row++)
        if (c->nodes.kubelet[row] > p->left_kubelet)
            return p->left_kubelet;
    return 0;
}

static avoided_nodes avoided_by(const struct mst_placer *placer, const struct mst_member *members,
                                uint32_t count)
{
    const struct mst_cluster *c = placer->cluster;
    if (!count)
        return (avoided_nodes){ 0 };
    const uint32_t holds = c->stand_ins || c->victim_rule ? c->nominated_pod_count : 0;
    uint32_t doubts = 0, refusals = 0;
    for (uint32_t row = 0; c->stay.wanted_s && row < c->nodes.count; row++)
        doubts += mst_closing_doubts(c, row);
    for (uint32_t i = 0; c->refusals && i < c->refusals->list.n; i++)
        refusals += c->refusals->list.v[i].ns == c->pods.v[members->pod].ns;
    const bool *has_disk =
        c->pods.v[members->pod].volumes ? disk_rows(placer, members, count) : NULL;
    const uint64_t outdated = outdated_kubelet(c, members->pod);
    const uint32_t most = refusals + holds + doubts + (has_disk ? c->nodes.count : 0) +
                          (outdated ? c->nodes.count : 0);
    if (!most)
        return (avoided_nodes){ 0 };
    avoided_nodes out = { MST_NEW_N(placer->arena, struct avoided_node, most), 0 };
    if (refusals)
        add_refusals(&out, c, members, count, MST_AVOID_REFUSAL);
    for (uint32_t row = 0; holds && row < c->nodes.count; row++)
        if (outranks_hold(c, members->pod, row))
            add(&out, &c->nodes, row, MST_AVOID_HOLD);
    if (has_disk)
        for (uint32_t row = 0; row < c->nodes.count; row++)
            if (!has_disk[row])
                add(&out, &c->nodes, row, MST_AVOID_DISK);
    if (refusals)
        add_refusals(&out, c, members, count, MST_AVOID_FAILURE);
    for (uint32_t row = 0; doubts && row < c->nodes.count; row++)
        if (mst_closing_doubts(c, row))
            add(&out, &c->nodes, row, MST_AVOID_DOUBT);
    if (outdated)
        for (uint32_t row = 0; row < c->nodes.count; row++)
            if (c->nodes.kubelet[row] <= outdated)
                add(&out, &c->nodes, row, MST_AVOID_OLD_KUBELET);
    return out;
}

static avoided_nodes at_least(avoided_nodes avoided, mst_avoidance least)
{
    while (avoided.n && avoided.v[avoided.n - 1].why < least)
        avoided.n--;
    return avoided;
}

/* The nodes of a weak reason are allowed together, and the scores choose among them. */
static uint32_t fewer(avoided_nodes avoided)
{
    const mst_avoidance weakest = avoided.v[avoided.n - 1].why;
    return weakest < MST_AVOID_HOLD ? at_least(avoided, weakest + 1).n : avoided.n / 2;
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
static void set_limits(struct mst_nodes *nodes, avoided_nodes avoided, bool on)
{
    for (const struct avoided_node *a = avoided.v; a < avoided.v + avoided.n; a++) {
        int64_t *allowed = &nodes->pods_allowed[a->row]; /* A row may be listed for each reason. */
        *allowed = on ? MST_MIN(*allowed, a->limit) : a->pods_allowed;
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
        set_limits(&c->nodes, avoided, true);
        mst_placer_pick(placer, pod, (struct mst_scope){ 0 }, &other);
        set_limits(&c->nodes, avoided, false);
        out->eval = other.eval;
        if (other.code == MST_SUCCESS || other.code == MST_WAIT) {
            *out = other;
            return;
        }
    }
}

/* ---- groups ---- */

struct repetition {
    struct mst_placer placer; /* All repetitions share its steps. */
    struct mst_group_try *t;  /* the last success, or a result that waits for extenders */
    struct mst_scope scope;
    avoided_nodes avoided;
    const struct mst_node_set *nearest; /* the domain that came closest without avoided nodes */
};

/* Returns true if `t` has a new result. With `keep`, as many pods as before are then assumed. */
static bool place_elsewhere(struct repetition *r, bool keep)
{
    struct mst_cluster *c = r->placer.cluster;
    struct mst_group_try *other = mst_group_try_clone(r->t, r->placer.arena);
    other->asks_what_if = r->t->asks_what_if;
    const uint32_t savepoint = mst_txn_begin(c);
    set_limits(&c->nodes, r->avoided, true);
    mst_place_root(&r->placer, other, r->scope);
    set_limits(&c->nodes, r->avoided, false);
    const bool works = other->code == MST_SUCCESS && other->placed >= r->t->placed;
    if (keep && works && !other->waits)
        mst_txn_commit(c, savepoint);
    else
        mst_placer_rollback(&r->placer, r->scope, savepoint);
    if (works || other->waits)
        (void)mst_group_try_copy(r->t, other);
    else if (keep)
        r->nearest = other->domains.nodes;
    return works || other->waits;
}

static bool may_repeat(const struct repetition *r)
{
    return !r->t->waits && *r->placer.steps > 0 && !mst_devices_run_low(r->placer.cluster->devices);
}

/* Returns whether the result uses any of the nodes. */
static bool count_uses(const struct mst_group_try *t, avoided_nodes avoided)
{
    bool any = false;
    for (uint32_t i = 0; i < avoided.n; i++)
        avoided.v[i].used = 0;
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++) {
        const uint32_t at =
            m->state == MST_MEMBER_PLACED ? position_of(avoided, m->pick.node) : avoided.n;
        if (at < avoided.n)
            avoided.v[at].used++;
        any |= at < avoided.n;
    }
    return any;
}

/* Closes the first `count` places. A node has one for each use, or else is one as a whole. */
static void close_places(const struct mst_nodes *nodes, avoided_nodes part, int64_t count)
{
    const bool any = count > 0;
    for (struct avoided_node *a = part.v; a < part.v + part.n; a++) {
        const int64_t places = MST_MAX(a->used, 1u), left = places - MST_MAX(count, (int64_t)0);
        const int64_t taken = nodes->pod_count[a->row] + nodes->nominated_count[a->row];
        a->limit = left <= 0 ? 0 : any && a->used ? taken + left : a->pods_allowed;
        count -= places;
    }
}

/* Closes as many places as the group can spare, and returns their number. */
static uint32_t bisect(struct repetition *r, avoided_nodes part)
{
    uint32_t works = 0, fails = 1;
    for (uint32_t i = 0; i < part.n; i++)
        fails += MST_MAX(part.v[i].used, 1u);
    while (works + 1 < fails && may_repeat(r)) {
        const uint32_t next = (works + fails) / 2;
        close_places(&r->placer.cluster->nodes, part, next);
        if (place_elsewhere(r, false))
            works = next;
        else
            fails = next;
    }
    close_places(&r->placer.cluster->nodes, part, works);
    return works;
}

static int usefulness(const struct repetition *r, const struct avoided_node *a)
{
    const bool near = r->nearest && mst_node_set_has(&r->placer.cluster->nodes, r->nearest, a->row);
    return 2 * near + (a->used > 0);
}

static int least_useful_first(const void *a, const void *b, void *ctx)
{
    return usefulness(ctx, a) - usefulness(ctx, b);
}

/* Leaves the group the fewest nodes of one reason, and then the fewest places on those. */
static bool narrow(struct repetition *r, avoided_nodes part)
{
    (void)count_uses(r->t, part);
    if (part.v->why != MST_AVOID_REFUSAL)
        mst_sort(part.v, part.n, sizeof(*part.v), least_useful_first, r);
    for (uint32_t i = 0; i < part.n; i++)
        part.v[i].used = 0;
    const uint32_t closed = bisect(r, part);
    const avoided_nodes open = { part.v + closed, part.n - closed };
    return (!r->t->waits && count_uses(r->t, open) && bisect(r, open)) || closed;
}

void mst_place(const struct mst_placer *placer, struct mst_group_try *t, struct mst_scope scope)
{
    struct mst_cluster *c = placer->cluster;
    const bool has_preferences = !scope.required_only && !scope.keep_going;
    const avoided_nodes avoided =
        avoided_by(placer, t->members, has_preferences ? t->member_count : 0);
    if (!avoided.n) {
        mst_place_root(placer, t, scope);
        return;
    }
    const uint32_t savepoint = mst_txn_begin(c);
    const struct mst_group_try *untried =
        mst_group_try_copy(mst_group_try_clone(t, placer->arena), t);
    const int64_t budget = *placer->steps;
    mst_place_root(placer, t, scope);
    if (t->waits || t->code != MST_SUCCESS || !count_uses(t, avoided)) {
        mst_txn_commit(c, savepoint);
        return;
    }
    mst_placer_rollback(placer, scope, savepoint);
    int64_t steps = budget / BUDGET_SHARE;
    struct repetition r = { .placer = *placer, .t = t, .scope = scope, .avoided = avoided };
    r.placer.steps = &steps;
    const bool moved = may_repeat(&r) && place_elsewhere(&r, true);
    bool narrowed = false;
    close_places(&c->nodes, avoided, 0);
    for (uint32_t first = moved ? avoided.n : 0, end; first < avoided.n; first = end) {
        end = at_least(avoided, avoided.v[first].why).n;
        narrowed |= may_repeat(&r) && narrow(&r, (avoided_nodes){ avoided.v + first, end - first });
    }
    mst_placer_charge(placer, budget / BUDGET_SHARE - steps);
    if (moved || t->waits)
        return;
    /* mst_place_again would not keep the order in which a search has assigned devices. */
    steps = budget;
    if (!narrowed || !place_elsewhere(&r, true)) {
        steps = budget; /* The same budget gives the same result. */
        mst_place_root(&r.placer, mst_group_try_copy(t, untried), scope);
    }
    mst_placer_charge(placer, budget - steps);
}
