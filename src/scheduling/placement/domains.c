/*
 * domains.c - places a group, or a composite with its children, in one topology domain.
 *
 * kube-scheduler places the group in every domain and scores the results. Scores do not depend on
 * the nodes chosen within a domain, so profile muster scores first and stops at the first domain
 * that takes every member.
 *
 * Extenders, node sampling, preferred pod affinity and soft spreading make attempts slower, because
 * each domain is then evaluated separately. A domain limits only the candidate nodes: spreading,
 * pod affinity and nominations still count over the whole cluster. Ties go by the domain's name.
 *
 * Invariants: each attempt has its own transaction; only the winner's is kept.
 */
#include "placement/domains_internal.h"
#include "placement/tree.h"

/* One tier of placements for one group. */
struct run {
    const struct mst_placer *placer;
    struct mst_group_try *t;
    struct mst_scope scope;
    struct mst_placements placements;
    struct mst_domain_candidate *candidates; /* [placement] */
    struct mst_group_demand demand;
    struct mst_packing packing;
    bool indexed;
    int64_t apart_floor; /* A wider level offers this, so no domain with less is tried. */
    const struct mst_compact *compact;   /* It is NULL for the group's own levels. */
    const struct mst_group_try *failure; /* the one to report */
    bool barred;                         /* See is_barred; it is of that failure. */
    uint64_t slots;                      /* plugins that rejected a member in any domain */
};

enum { KEEP_NONE = UINT32_MAX };
/* Of each level that the group did not ask for, at most so many domains are tried. */
enum { COMPACT_TRIES_MAX = 8 };

/* ---- generating ---- */

struct mst_placements mst_placements_of(const struct mst_placer *placer, uint32_t group,
                                        const struct mst_node_set *parent, uint32_t tier)
{
    return mst_placements_for(placer, group, parent, tier, NULL);
}

struct mst_placements mst_placements_for(const struct mst_placer *placer, uint32_t group,
                                         const struct mst_node_set *parent, uint32_t tier,
                                         const struct mst_compact *compact)
{
    const struct mst_framework *fw = placer->fw;
    struct mst_placements out = { .v = MST_NEW(placer->arena, const struct mst_node_set *),
                                  .n = 1 };
    out.v[0] = parent;
    if (fw->generator_slot == MST_ROW_NONE)
        return out;
    const struct mst_slot *s = &fw->slots[fw->generator_slot];
    struct mst_placement_request request = {
        .group = group, .parent = parent, .tier = tier, .arena = placer->arena
    };
    if (compact) {
        request.levels = compact->keys;
        request.anchors = compact->anchors;
    }
    s->plugin->placement_generate(&fw->view, s->instance, &request, &out);
    if (out.error.p)
        out.n = 0;
    mst_assert(!out.preferred || tier < MST_TIER_REQUIRED);
    return out;
}

static bool is_composite(const struct mst_placer *placer, const struct mst_group_try *t)
{
    return placer->cluster->groups.v[t->group].composite;
}

static const struct mst_marks *marks_of(const struct mst_placer *placer)
{
    return placer->fw->generator_slot == MST_ROW_NONE ? NULL : placer->marks;
}

static struct mst_placements generate(const struct mst_placer *placer,
                                      const struct mst_group_try *t,
                                      const struct mst_node_set *parent, uint32_t tier)
{
    const struct mst_marks *marks = marks_of(placer);
    mst_mark_begin(marks, MST_PART_PLACEMENT_GENERATE);
    const struct mst_placements out = mst_placements_of(placer, t->group, parent, tier);
    if (!marks)
        return out;
    const struct mst_sample sample = {
        .profile = placer->fw->profile,
        .code = out.error.p ? MST_ERROR
                : out.n     ? MST_SUCCESS
                            : MST_UNSCHEDULABLE,
        .plugin = mst_framework_slot_name(placer->fw, placer->fw->generator_slot),
        .placements = out.n,
        .composite = is_composite(placer, t),
    };
    mst_mark_sample(marks, MST_PART_PLACEMENT_GENERATE, &sample);
    return out;
}

/* ---- results ---- */

/* Both attempts have the same shape. MST_TREE_DEPTH_MAX bounds the recursion. */
static void copy_groups(struct mst_group_try *to, const struct mst_group_try *from)
{
    struct mst_member *members = to->members;
    struct mst_group_try *children = to->children;
    *to = *from;
    to->members = members;
    to->children = children;
    for (uint32_t i = 0; i < to->child_count; i++)
        copy_groups(&children[i], &from->children[i]);
}

struct mst_group_try *mst_group_try_copy(struct mst_group_try *to, const struct mst_group_try *from)
{
    mst_assert(to->member_count == from->member_count);
    memcpy(to->members, from->members, to->member_count * sizeof(*to->members));
    copy_groups(to, from);
    return to;
}

static const struct mst_group_try *save_result(const struct run *r)
{
    return mst_group_try_copy(mst_group_try_clone(r->t, r->placer->arena), r->t);
}

/* Ends the attempt without a result for any member. */
static void refuse(struct run *r, mst_code code, struct mst_str text)
{
    struct mst_group_try *t = r->t;
    mst_group_try_reset(t, r->scope.nodes);
    t->scheduled_before = r->placer->cluster->groups.v[t->group].scheduled_count;
    t->refused_early = false;
    t->code = code;
    t->text = text;
    t->domains.nodes = NULL;
}

/* ---- one domain ---- */

static void place_directly(const struct mst_placer *placer, struct mst_group_try *t,
                           struct mst_scope scope)
{
    const struct mst_marks *marks = marks_of(placer);
    const mst_part part = is_composite(placer, t) ? MST_PART_TREE_PLACEMENT : MST_PART_PLACEMENT;
    mst_mark_begin(marks, part);
    if (is_composite(placer, t))
        mst_place_children(placer, t, scope);
    else
        mst_place_members(placer, t, scope);
    if (marks && !t->waits && t->code != MST_ERROR)
        mst_placer_sample(placer, part, t->code, NULL);
    mst_mark_halt(marks, part);
}

/* Returns whether a member is barred from the whole domain, as a GPU pod is from a rack of CPUs. */
static bool is_barred(const struct mst_group_try *t, const struct mst_nodes *nodes)
{
    const struct mst_member *m = t->members, *end = t->members + t->member_count;
    while (m < end && m->state != MST_MEMBER_REJECTED)
        m++;
    if (m == end || !m->pick.verdict || t->placed || !t->fw->view.behaviour.report_nearest_domain)
        return false;
    for (uint32_t i = 0; i < mst_node_set_size(m->nodes, nodes); i++)
        if (!mst_verdict_excludes(t->fw, m->pick.verdict[i]))
            return false;
    return true;
}

static void remember(struct run *r, struct mst_domain_candidate *c)
{
    const struct mst_group_try *t = r->t;
    const bool nearest = r->scope.keep_going || t->fw->view.behaviour.report_nearest_domain;
    for (uint32_t i = 0; i < t->member_count; i++)
        if (t->members[i].state == MST_MEMBER_REJECTED)
            r->slots |= t->members[i].pick.slots | t->members[i].other_slots;
    if (t->code == MST_SUCCESS) {
        c->result = save_result(r);
    } else if (!r->failure || (nearest && t->placed > r->failure->placed) ||
               (r->barred && !is_barred(t, &r->placer->cluster->nodes))) {
        r->failure = save_result(r);
        r->barred = is_barred(t, &r->placer->cluster->nodes);
    }
}

/* A queue's limit rejects a member in every domain alike. */
static uint32_t limited_count(const struct mst_group_try *t)
{
    uint32_t n = 0;
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++)
        n += m->state == MST_MEMBER_REJECTED && m->pick.limited;
    return n;
}

/* Each pick visits all nodes of its scope, so the planned domains are tried alone first. */
static bool place_as_planned(const struct run *r, struct mst_scope scope)
{
    const struct mst_placer *placer = r->placer;
    if (!r->placements.inner.n || r->t->child_count || r->scope.ranker || r->demand.liking ||
        !r->packing.planned_count)
        return false;
    struct mst_node_set *planned = MST_NEW(placer->arena, struct mst_node_set);
    *planned = (struct mst_node_set){ .rows = r->packing.planned, .n = r->packing.planned_count };
    scope.nodes = planned;
    const uint32_t savepoint = mst_txn_begin(placer->cluster);
    place_directly(placer, r->t, scope);
    const bool over = r->t->waits || r->t->placed == r->t->member_count;
    if (over)
        mst_txn_commit(placer->cluster, savepoint);
    else
        mst_placer_rollback(placer, scope, savepoint);
    return over;
}

/*
 * Places the group in the candidate, and keeps a success with at least `enough` new pods. Returns
 * true if the group's attempt is over: kept, failed with an error, or waiting for extenders.
 */
static bool attempt(struct run *r, struct mst_domain_candidate *c, uint32_t enough)
{
    const struct mst_placer *placer = r->placer;
    struct mst_group_try *t = r->t;
    struct mst_scope scope = r->scope;
    scope.nodes = c->nodes;
    if (!r->compact && r->placements.key != MST_SYM_NONE)
        scope.others = NULL;
    else if (r->compact && !scope.others)
        scope.others = &r->scope;
    if (r->placements.inner.n)
        scope.ranker = mst_packing_plan(&r->packing, scope, r->placements.inner);
    const uint32_t savepoint = mst_txn_begin(placer->cluster);
    bool ordered = false;
    if (!r->compact)
        ordered = mst_place_within(placer, t, scope) && !r->placements.inner.n;
    else if (!place_as_planned(r, scope))
        place_directly(placer, t, scope);
    t->domains.nodes = c->nodes;
    c->tried = true;
    c->placed = t->placed;
    const bool success = !t->waits && t->code == MST_SUCCESS,
               keep = success && t->placed + (r->compact ? limited_count(t) : 0) >= enough;
    const bool moved =
        success && r->indexed && !ordered &&
        mst_arrange_by_index(placer, t, r->placements.inner.n ? r->packing.rank : NULL,
                             r->compact ? NULL : r->scope.levels);
    if (keep && !moved) {
        mst_txn_commit(placer->cluster, savepoint);
        return true;
    }
    mst_placer_rollback(placer, scope, savepoint);
    if (keep)
        (void)mst_place_again(placer, t, r->scope);
    if (keep || t->waits || t->code == MST_ERROR)
        return true;
    if (!r->placements.preferred && !r->compact)
        remember(r, c);
    return false;
}

/* ---- which domains, in which order ---- */

/* The only candidate that members are nominated to, or NULL. */
static struct mst_domain_candidate *nominated_candidate(const struct run *r)
{
    const struct mst_cluster *c = r->placer->cluster;
    struct mst_domain_candidate *found = NULL;
    for (uint32_t i = 0; i < r->t->member_count; i++) {
        const mst_sym name = mst_pod_first_choice(&c->pods.v[r->t->members[i].pod]);
        if (name == MST_SYM_NONE)
            continue;
        const uint32_t row = mst_nodes_row(&c->nodes, name);
        if (found && row != MST_ROW_NONE && mst_node_set_has(&c->nodes, found->nodes, row))
            continue;
        const struct mst_domain_candidate *before = found;
        for (uint32_t k = 0; k < r->placements.n; k++) {
            if (row == MST_ROW_NONE || !mst_node_set_has(&c->nodes, r->candidates[k].nodes, row))
                continue;
            if (found)
                return NULL;
            found = &r->candidates[k];
        }
        /* kube-scheduler prefers a placement only if that has all of the nominated nodes. */
        if (found == before && !r->t->fw->view.behaviour.ignore_stray_nominations)
            return NULL;
    }
    return found;
}

/* False: scoring failed, which ends the attempt. */
static bool rank(struct run *r, struct mst_domain_candidate **v, uint32_t n)
{
    const struct mst_str error = mst_domains_rank(r->placer, r->t, &r->demand, v, n);
    if (error.p)
        refuse(r, MST_ERROR, error);
    return !error.p;
}

/* Among the domains that the group asks for, its node affinity decides, and then compactness. */
static void order_own_domains(const struct run *r, struct mst_domain_candidate **order, uint32_t n)
{
    struct mst_compact compact;
    const bool has_levels = r->scope.levels && r->scope.levels->n;
    if (!has_levels || !mst_compact_of(r->placer, r->t, r->scope, &compact)) {
        mst_domains_sort_by_affinity(r->placer, &r->demand, order, n);
        return;
    }
    const struct mst_group_demand demand = mst_compact_demand(r->placer, r->t, r->scope, &compact);
    struct mst_packing packing = {
        .placer = r->placer, .demand = &demand, .group = r->t->group, .compact = &compact
    };
    const bool narrowest =
        r->placements.key == compact.keys.v[0] && compact.keys.n == r->scope.levels->network_count;
    mst_compact_add_node_level(r->placer, r->t, r->scope.levels, &compact);
    const uint32_t below = narrowest ? compact.network_tier : compact.keys.n;
    const mst_sym_list inner = { compact.keys.v, r->placements.inner.n ? 0 : below };
    mst_compact_order(&packing, inner, order, n);
}

static bool may_try_another(const struct run *r, uint32_t tried)
{
    const bool spent = *r->placer->steps <= 0 || mst_devices_run_low(r->placer->cluster->devices);
    return !r->compact || !tried || (!spent && tried < COMPACT_TRIES_MAX);
}

/* Looks for the best domain that takes every member. Returns as `attempt` does. */
static bool try_whole(struct run *r, struct mst_domain_candidate **order)
{
    const uint32_t all = r->t->member_count;
    uint32_t n = 0;
    for (uint32_t i = 0; i < r->placements.n; i++)
        if (!r->candidates[i].tried && r->candidates[i].bound == r->demand.member_count)
            order[n++] = &r->candidates[i];
    if (r->compact && r->compact->network_tier && !r->placements.inner.n)
        mst_nodes_sort_by_rack(r->placer, order, n);
    const bool spreads = mst_domains_spread(r->placer, r->t, order, n);
    if (r->compact && !r->placements.inner.n && !r->scope.ranker && !spreads)
        n = mst_compact_shortlist(&r->demand, order, n);
    if (all && !rank(r, order, n))
        return true;
    if (spreads)
        mst_domains_sort_apart(order, n);
    while (n && order[n - 1]->apart < r->apart_floor)
        n--;
    if (r->compact && (n > 1 || r->demand.liking))
        mst_compact_order(&r->packing, r->placements.inner, order, n);
    else if (n > 1)
        order_own_domains(r, order, n);
    while (n && r->demand.liking && order[n - 1]->liking.sum < r->demand.sum_floor)
        n--;
    if (all && n > 1 && r->scope.ranker)
        mst_domains_follow_ranker(r->placer, &r->demand, r->scope.ranker, order, n);
    for (uint32_t i = 0; i < n && may_try_another(r, i); i++)
        if (attempt(r, order[i], all))
            return true;
    return false;
}

/* A lower bound on the new pods of a success. MST_TREE_DEPTH_MAX bounds the recursion. */
static int64_t pods_needed(const struct mst_cluster *cluster, const struct mst_group_try *t)
{
    const struct mst_group_row *g = &cluster->groups.v[t->group];
    if (t->fw->gang_slot == MST_ROW_NONE)
        return 0;
    if (!g->composite)
        return MST_MAX(g->min_count - g->scheduled_count, 0);
    int64_t sum = 0;
    for (uint32_t i = 0; g->min_count >= t->child_count && i < t->child_count; i++)
        sum += pods_needed(cluster, &t->children[i]);
    return sum;
}

/*
 * Tries the remaining domains. Of those that are too small only the largest, for the message, and
 * further ones while the job is barred from it.
 */
static bool try_rest(struct run *r)
{
    const bool prune = r->t->fw->view.behaviour.report_nearest_domain && !r->scope.keep_going;
    const int64_t needed = prune ? pods_needed(r->placer->cluster, r->t) : 0;
    const struct mst_domain_candidate *largest = r->candidates;
    for (uint32_t i = 1; i < r->placements.n; i++)
        if (r->candidates[i].bound > largest->bound)
            largest = &r->candidates[i];
    for (uint32_t i = 0; i < r->placements.n; i++) {
        struct mst_domain_candidate *c = &r->candidates[i];
        if (!c->tried && (c->bound >= needed || c == largest || r->barred) &&
            attempt(r, c, KEEP_NONE))
            return true;
    }
    return false;
}

static void take_best(struct run *r, struct mst_domain_candidate **order)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < r->placements.n; i++)
        if (r->candidates[i].result)
            order[n++] = &r->candidates[i];
    if (!n) {
        mst_assert(r->failure);
        (void)mst_group_try_copy(r->t, r->failure);
    } else if (rank(r, order, n)) {
        uint32_t equal = 1; /* Node affinity must not cost the group a member. */
        while (equal < n && order[equal]->placed == order[0]->placed)
            equal++;
        mst_domains_sort_by_affinity(r->placer, &r->demand, order, equal);
        (void)mst_place_again(r->placer, mst_group_try_copy(r->t, order[0]->result), r->scope);
    }
}

/* False: no domain of a preferred tier takes every member. */
static bool try_tier(struct run *r)
{
    const struct mst_behaviour *behaviour = &r->t->fw->view.behaviour;
    const struct mst_placements *p = &r->placements;
    r->candidates = MST_NEW_N(r->placer->arena, struct mst_domain_candidate, p->n);
    for (uint32_t i = 0; i < p->n; i++)
        r->candidates[i].nodes = p->v[i];
    if (p->n == 1 && !(r->compact && p->preferred)) {
        const bool over = attempt(r, r->candidates, p->preferred ? r->t->member_count : 0);
        return over || !p->preferred;
    }
    struct mst_domain_candidate *nominated = nominated_candidate(r);
    if (nominated && attempt(r, nominated, p->preferred ? r->t->member_count : 1))
        return true;
    r->slots |= mst_domains_measure(r->placer, &r->demand, r->candidates, p->n);
    struct mst_domain_candidate **order =
        MST_NEW_N(r->placer->arena, struct mst_domain_candidate *, p->n);
    if ((p->preferred || behaviour->whole_group_domains_first) && try_whole(r, order))
        return true;
    if (!p->preferred && !try_rest(r))
        take_best(r, order);
    return !p->preferred;
}

/* ---- the group ---- */

static void report(const struct run *r)
{
    struct mst_group_try *t = r->t;
    struct mst_domain_result *out = &t->domains;
    *out = (struct mst_domain_result){ .key = r->placements.key,
                                       .count = r->placements.n,
                                       .nodes = out->nodes,
                                       .pinned = r->placements.pinned };
    if (r->scope.keep_going) {
        out->fits.v = MST_NEW_N(r->placer->arena, struct mst_domain_fit, out->count);
        for (uint32_t i = 0; i < out->count; i++)
            if (r->candidates[i].tried)
                out->fits.v[out->fits.n++] =
                    (struct mst_domain_fit){ r->candidates[i].nodes, r->candidates[i].placed };
    }
    if (out->key == MST_SYM_NONE || !t->fw->view.behaviour.events_end_group_backoff)
        return;
    for (uint32_t i = 0; i < t->member_count; i++)
        t->members[i].other_slots |= r->slots | UINT64_C(1) << t->fw->generator_slot;
}

static void place_constrained(struct run *r)
{
    const struct mst_placer *placer = r->placer;
    r->indexed = placer->fw->view.behaviour.neighbours_by_index && !is_composite(placer, r->t) &&
                 mst_sort_by_index(placer, r->t);
    r->demand = mst_group_demand_of(placer, r->t, NULL);
    r->packing =
        (struct mst_packing){ .placer = placer, .demand = &r->demand, .group = r->t->group };
    for (uint32_t tier = 1; r->placements.n ? !try_tier(r) : r->placements.preferred; tier++)
        r->placements = generate(placer, r->t, r->scope.nodes, tier);
    if (r->placements.error.p)
        refuse(r, MST_ERROR, r->placements.error);
    else if (!r->placements.n)
        refuse(r, MST_UNSCHEDULABLE, MST_STR("no feasible placements found"));
    report(r);
}

/* Tries the cluster's levels from the narrowest, then each role by itself, then few domains. */
static void place_compact(struct run *r)
{
    const struct mst_placer *placer = r->placer;
    const struct mst_levels *levels = r->scope.levels;
    struct mst_group_try *t = r->t;
    r->indexed = !t->child_count && mst_sort_by_index(placer, t);
    r->demand = mst_compact_demand(placer, t, r->scope, r->compact);
    if (r->demand.liking) {
        const struct mst_placements models =
            mst_placements_for(placer, t->group, r->scope.nodes,
                               r->compact->network_tier + levels->network_count, r->compact);
        mst_demand_set_floor(placer, &r->demand, r->scope.nodes, &models);
    }
    r->packing = (struct mst_packing){
        .placer = placer, .demand = &r->demand, .group = t->group, .compact = r->compact
    };
    const bool roles_differ =
        !t->child_count && !r->scope.part &&
        (r->compact->by_role || (levels->n > levels->network_count &&
                                 (r->demand.class_count > 1 || r->compact->anchors.n)));
    const uint32_t spread_tier = r->compact->spread_tier, widest = r->compact->keys.n;
    if (spread_tier)
        r->apart_floor = mst_best_apart(placer, t, &r->demand,
                                        mst_placements_for(placer, t->group, r->scope.nodes,
                                                           spread_tier, r->compact));
    for (uint32_t tier = r->compact->by_role ? widest : 0; tier <= widest; tier++) {
        if (tier >= spread_tier)
            r->apart_floor = 0;
        if (tier == widest && roles_differ && mst_place_roles(placer, t, r->scope))
            return;
        r->placements = mst_placements_for(placer, t->group, r->scope.nodes, tier, r->compact);
        if (r->placements.n && try_tier(r))
            return;
    }
}

bool mst_place_within(const struct mst_placer *placer, struct mst_group_try *t,
                      struct mst_scope scope)
{
    const struct mst_domain_result own = t->domains;
    struct mst_compact compact;
    const bool prefers = scope.levels && !mst_devices_run_low(placer->cluster->devices) &&
                         mst_compact_of(placer, t, scope, &compact);
    if (prefers)
        mst_compact_add_node_level(placer, t, scope.levels, &compact);
    if (!prefers || !compact.keys.n) {
        place_directly(placer, t, scope);
        return false;
    }
    place_compact(&(struct run){ .placer = placer, .t = t, .scope = scope, .compact = &compact });
    t->domains = own;
    return true;
}

void mst_place_group(const struct mst_placer *placer, struct mst_group_try *t,
                     struct mst_scope scope)
{
    /* The ranker stays, because the caller's rollback tells it of every pod. */
    if (scope.others && !mst_concerned_count(placer, placer->fw->levels, t))
        scope.nodes = scope.others->nodes;
    const struct mst_placements first =
        generate(placer, t, scope.nodes, scope.required_only ? MST_TIER_REQUIRED : 0);
    if (first.n == 1 && !first.v[0] && !first.preferred && !first.inner.n)
        (void)mst_place_within(placer, t, scope);
    else
        place_constrained(
            &(struct run){ .placer = placer, .t = t, .scope = scope, .placements = first });
}
