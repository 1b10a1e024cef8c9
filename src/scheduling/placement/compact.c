/*
 * compact.c - see compact.h.
 */
#include "placement/compact.h"

#include "api/operator_labels.h"
#include "cluster/affinity.h"
#include "placement/domains_internal.h"
#include "placement/tree.h"

static_assert((int)MST_LEVELS_MAX <= (int)MST_TOPOLOGY_LEVELS_MAX, "each level is a tier");

enum { BUDGET_SHARE = 4, TERM_SCANS_MAX = 16 };

/* ---- what a group prefers ---- */

static const struct mst_class *class_of(const struct mst_cluster *c, const struct mst_member *m)
{
    return mst_cluster_class(c, c->pods.v[m->pod].class_id);
}

uint32_t mst_concerned_count(const struct mst_placer *placer, const struct mst_levels *levels,
                             const struct mst_group_try *t)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < t->member_count; i++)
        n += mst_levels_concern(levels, placer->cluster, t->members[i].pod);
    return n;
}

const struct mst_levels *mst_compact_levels(const struct mst_placer *placer,
                                            const struct mst_group_try *t)
{
    const struct mst_cluster *c = placer->cluster;
    const struct mst_levels *levels = placer->fw->levels;
    if (!levels || (!mst_framework_levels(placer->fw) && !mst_has_small_members(c, levels, t)))
        return NULL;
    const bool gang = !mst_entity_runs_singly(c, mst_group_ref(c, t->group));
    return gang && mst_concerned_count(placer, levels, t) ? levels : NULL;
}

struct mst_roles mst_roles_of(const struct mst_placer *placer, const struct mst_levels *levels,
                              const struct mst_group_try *t)
{
    const struct mst_cluster *c = placer->cluster;
    struct mst_roles roles = { .of = MST_NEW_N(placer->arena, uint8_t, t->member_count) };
    const struct mst_class *last = NULL;
    uint64_t id = 0;
    for (uint32_t i = 0; i < t->member_count; i++) {
        roles.of[i] = MST_ROLES_MAX;
        if (!mst_levels_concern(levels, c, t->members[i].pod))
            continue;
        if (last != class_of(c, &t->members[i]))
            id = mst_class_role(last = class_of(c, &t->members[i]));
        uint32_t k = 0;
        while (k < roles.n && roles.v[k].id != id)
            k++;
        if (k == MST_ROLES_MAX)
            return (struct mst_roles){ 0 };
        roles.n += k == roles.n;
        roles.v[k] = (struct mst_role){ id, roles.v[k].count + 1 };
        roles.of[i] = (uint8_t)k;
    }
    return roles;
}

static bool is_hostname(const struct mst_cluster *c, mst_sym key)
{
    return mst_str_is(mst_sym_str(c->syms, key), MST_LEVEL_NODE);
}

static bool is_soft(const struct mst_cluster *c, const struct mst_spread_constraint *s)
{
    return mst_str_is(mst_sym_str(c->syms, s->when_unsatisfiable), "ScheduleAnyway");
}

bool mst_avoids(const struct mst_cluster *c, const struct mst_class *klass, uint32_t labels)
{
    const struct mst_affinity *a = mst_cluster_affinity(c, klass->affinity);
    bool any = false;
    for (uint32_t i = 0; a && i < a->anti.required.n + a->anti.preferred.n; i++) {
        const struct mst_pod_affinity_term *term =
            i < a->anti.required.n ? &a->anti.required.v[i]
                                   : &a->anti.preferred.v[i - a->anti.required.n].term;
        any |= is_hostname(c, term->topology_key) && mst_term_means(c, term, a->ns, labels, NULL);
    }
    for (uint32_t i = 0; i < klass->spread.n; i++)
        any |= is_soft(c, &klass->spread.v[i]) && is_hostname(c, klass->spread.v[i].topology_key) &&
               mst_selector_means(c, &klass->spread.v[i].label_selector, labels);
    return any;
}

struct term_reader {
    const struct mst_cluster *c;
    const struct mst_levels *levels;
    uint32_t group, pod;
    uint32_t scans; /* The group's pods have been compared with so many terms. */
    struct mst_compact *out;
};

/* The pods of a LeaderWorkerSet share a template across replicas, and so select their own too. */
static bool is_in_replica(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_label_set *set = &mst_cluster_labels(c, c->pods.v[pod].labels)->set;
    return mst_labels_get((mst_labels){ (struct mst_label *)set->v, set->n },
                          mst_sym_find(c->syms, MST_STR(MST_LWS_PREFIX "name"))) != MST_SYM_NONE;
}

/* Returns false if the term may ask for the group's own members to be in different domains. */
static bool read_term(struct term_reader *r, mst_sym key, const struct mst_label_selector *selector,
                      bool soft)
{
    const struct mst_cluster *c = r->c;
    if (is_hostname(c, key)) {
        r->out->spreads_over_nodes = true;
        return true;
    }
    for (uint32_t tier = r->out->spread_tier; tier < r->levels->network_count; tier++)
        if (r->levels->keys[tier] == key) {
            r->out->spread_tier = tier;
            r->out->spreads = true;
        }
    if (soft && is_in_replica(c, r->pod))
        return true;
    for (uint32_t pod = mst_tree_first_pod(c, r->group); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, r->group, pod))
        if (pod != r->pod && !c->pods.v[pod].deleting &&
            mst_selector_means(c, selector, c->pods.v[pod].labels))
            return false;
    return ++r->scans <= TERM_SCANS_MAX;
}

/* Filters enforce the required terms. Returns false if a term contradicts compact placement. */
static bool read_terms(struct term_reader *r, const struct mst_class *klass)
{
    const struct mst_cluster *c = r->c;
    const struct mst_affinity *a = mst_cluster_affinity(c, klass->affinity);
    const uint32_t labels = c->pods.v[r->pod].labels;
    bool agrees = !a || !a->affinity.preferred.n;
    for (uint32_t i = 0; agrees && i < klass->spread.n; i++) {
        const struct mst_spread_constraint *s = &klass->spread.v[i];
        agrees = read_term(r, s->topology_key, &s->label_selector, is_soft(c, s));
        r->out->one_per_node |= s->max_skew == 1 && is_hostname(c, s->topology_key) &&
                                mst_selector_means(c, &s->label_selector, labels);
    }
    for (uint32_t i = 0; agrees && a && i < a->anti.preferred.n; i++) {
        const struct mst_pod_affinity_term *term = &a->anti.preferred.v[i].term;
        agrees = read_term(r, term->topology_key, &term->label_selector, true);
    }
    r->out->one_per_node |=
        mst_avoids(c, klass, labels) || mst_cluster_usage(c, klass->usage)->ports.n;
    return agrees;
}

bool mst_states_preference(const struct mst_cluster *c, const struct mst_group_try *t, bool itself)
{
    bool any = itself && c->groups.v[t->group].topology_preferred != MST_SYM_NONE;
    for (uint32_t g = t->group; (g = mst_tree_next(c, t->group, g)) != MST_ROW_NONE;)
        any |= c->groups.v[g].topology_preferred != MST_SYM_NONE;
    for (uint32_t i = 0; i < t->member_count; i++)
        any |= c->pods.v[t->members[i].pod].topology_preferred != MST_SYM_NONE;
    return any;
}

/* Running pods have no class, so the requests of `like` stand for its role unless it is NULL. */
static mst_anchors anchors_of(const struct mst_placer *placer, const struct mst_levels *levels,
                              uint32_t group, const struct mst_pod_row *like)
{
    const struct mst_cluster *c = placer->cluster;
    uint32_t most = 0;
    for (uint32_t g = group; g != MST_ROW_NONE; g = mst_tree_next(c, group, g))
        most += c->groups.v[g].member_count;
    mst_anchors out = { MST_NEW_N(placer->arena, uint32_t, most), 0 };
    for (uint32_t pod = mst_tree_first_pod(c, group); pod != MST_ROW_NONE && out.n < most;
         pod = mst_tree_next_pod(c, group, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if ((p->assigned || p->assumed) && p->node != MST_ROW_NONE && !p->deleting &&
            (!like || p->usage == like->usage) && mst_levels_concern(levels, c, pod))
            out.v[out.n++] = pod;
    }
    return out;
}

bool mst_compact_of(const struct mst_placer *placer, const struct mst_group_try *t,
                    struct mst_scope scope, struct mst_compact *out)
{
    const struct mst_cluster *c = placer->cluster;
    const struct mst_class *last = NULL;
    uint32_t count = 0;
    struct term_reader terms = { .c = c, .levels = scope.levels, .group = t->group, .out = out };
    *out = (struct mst_compact){ .keys = { (mst_sym *)scope.levels->keys, scope.levels->n } };
    if (t->child_count && (c->groups.v[t->group].policy != MST_POLICY_GANG || scope.by_child ||
                           mst_states_preference(c, t, false)))
        return false;
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++) {
        const struct mst_class *klass = class_of(c, m);
        if (!mst_levels_concern(scope.levels, c, m->pod))
            continue;
        terms.pod = m->pod;
        if (klass != last && !read_terms(&terms, klass))
            return false;
        out->by_role |= last && klass != last && !mst_classes_prefer_alike(c->syms, klass, last);
        last = klass;
        count++;
    }
    if (!count || (out->by_role && t->child_count))
        return false;
    out->anchors =
        anchors_of(placer, scope.levels, t->group, scope.part ? &c->pods.v[t->members->pod] : NULL);
    return count + out->anchors.n > 1;
}

/* ---- role by role ---- */

static bool place_role(const struct mst_placer *placer, struct mst_group_try *t,
                       struct mst_scope scope, const struct mst_roles *roles, uint32_t role)
{
    struct mst_group_try part = { .group = t->group,
                                  .fw = t->fw,
                                  .members = MST_NEW_N(placer->arena, struct mst_member,
                                                       t->member_count) };
    for (uint32_t i = 0; i < t->member_count; i++)
        if (roles->of[i] == role)
            part.members[part.member_count++].pod = t->members[i].pod;
    scope.part = true;
    (void)mst_place_within(placer, &part, scope);
    for (uint32_t i = 0, k = 0; i < t->member_count; i++)
        if (roles->of[i] == role)
            t->members[i] = part.members[k++];
    t->placed += part.placed;
    t->waits = part.waits;
    return !part.waits && part.code == MST_SUCCESS;
}

bool mst_place_roles(const struct mst_placer *placer, struct mst_group_try *t,
                     struct mst_scope scope)
{
    struct mst_roles roles = mst_roles_of(placer, scope.levels, t);
    mst_assert(!t->child_count && !scope.part);
    if (!roles.n)
        return false;
    const uint32_t savepoint = mst_txn_begin(placer->cluster);
    mst_group_try_reset(t, scope.nodes);
    t->scheduled_before = placer->cluster->groups.v[t->group].scheduled_count;
    bool placed = true;
    for (uint32_t turn = 0; turn < roles.n && placed; turn++) {
        uint32_t largest = 0;
        for (uint32_t k = 1; k < roles.n; k++)
            largest = roles.v[k].count > roles.v[largest].count ? k : largest;
        roles.v[largest].count = 0;
        placed = place_role(placer, t, scope, &roles, largest);
    }
    placed =
        placed && place_role(placer, t, scope, &roles, MST_ROLES_MAX) &&
        mst_place_feasible(placer, t,
                           (struct mst_progress){ .scheduled = t->scheduled_before + t->placed }) &&
        t->code == MST_SUCCESS;
    if (placed)
        mst_txn_commit(placer->cluster, savepoint);
    else
        mst_placer_rollback(placer, scope, savepoint);
    return placed || t->waits;
}

/* ---- the root ---- */

/* The sum is equal for results that place as many members of each class and group. */
static uint64_t placed_hash(const struct mst_cluster *c, const struct mst_group_try *t)
{
    uint64_t sum = 0;
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++)
        if (m->state == MST_MEMBER_PLACED)
            sum += mst_hash_mix(class_of(c, m)->serial, c->pods.v[m->pod].group + UINT64_C(1));
    return sum;
}

/* Returns whether the nominated members have taken just the nodes that were cleared for them. */
static bool keeps_nominations(const struct mst_cluster *c, const struct mst_group_try *t)
{
    uint64_t sum = 0;
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++) {
        const mst_sym nominated = c->pods.v[m->pod].status_nominated;
        if (nominated != MST_SYM_NONE && m->state == MST_MEMBER_PLACED)
            sum += mst_hash_mix(1, nominated) - mst_hash_mix(1, c->nodes.name[m->pick.node]);
    }
    return !sum;
}

/* A result stands unless the plain pass places other members, or alone keeps the nominations. */
static bool loses_nothing(const struct mst_placer *placer, const struct mst_group_try *t,
                          struct mst_group_try *compact, struct mst_scope scope)
{
    struct mst_group_try *plain = mst_group_try_clone(t, placer->arena);
    const uint32_t savepoint = mst_txn_begin(placer->cluster);
    scope.levels = NULL;
    scope.plain = true;
    mst_place_group(placer, plain, scope);
    mst_placer_rollback(placer, scope, savepoint);
    compact->waits = plain->waits;
    const struct mst_cluster *c = placer->cluster;
    const bool same =
        plain->code == MST_SUCCESS && placed_hash(c, plain) == placed_hash(c, compact);
    return !plain->waits && (same ? keeps_nominations(c, compact) || !keeps_nominations(c, plain)
                                  : compact->placed == compact->member_count);
}

bool mst_place_compactly(const struct mst_placer *given, struct mst_group_try *t,
                         struct mst_scope scope)
{
    /* Most of the steps are left for the search and preemption. */
    const int64_t share = *given->steps / BUDGET_SHARE;
    int64_t steps = share;
    struct mst_placer placer = *given;
    placer.steps = &steps;
    struct mst_group_try *trial = mst_group_try_clone(t, placer.arena);
    trial->asks_what_if = t->asks_what_if;
    uint32_t savepoint = mst_txn_begin(placer.cluster);
    mst_place_group(&placer, trial, scope);
    bool kept = !trial->waits && trial->code == MST_SUCCESS && trial->placed;
    /* The plan for the whole tree has counted a child that stays out. This recurses once. */
    if (kept && !scope.by_child && mst_failed_child(trial)) {
        mst_placer_rollback(&placer, scope, savepoint);
        scope.by_child = true;
        mst_placer_charge(given, share - steps);
        return mst_place_compactly(given, t, scope);
    }
    if (kept &&
        (trial->placed < trial->member_count || !keeps_nominations(placer.cluster, trial))) {
        mst_placer_rollback(&placer, scope, savepoint);
        savepoint = mst_txn_begin(placer.cluster);
        kept = loses_nothing(&placer, t, trial, scope) && mst_place_again(&placer, trial, scope);
    }
    if (kept)
        mst_txn_commit(placer.cluster, savepoint);
    else
        mst_placer_rollback(&placer, scope, savepoint);
    if (kept || trial->waits)
        (void)mst_group_try_copy(t, trial);
    mst_placer_charge(given, share - steps);
    return kept || trial->waits;
}
