/*
 * group_preempt.c - for a group: everybody who may go goes, the group is placed, then as many as
 * possible come back.
 *
 * Invariants: the placement is made once, on the emptied cluster, and stays; a unit comes back if
 *             every placed member still passes its filters, asked in scheduling order.
 * Source:     kubernetes v1.38 pkg/scheduler/framework/preemption
 *             (podgrouppreemption.go).
 */
#include "base/sort.h"
#include "cluster/elastic.h"
#include "placement/tree.h"
#include "preempt/domain_choice.h"

enum { RANKED_SHARE = 4 };  /* of the steps, for the second beginning of a search */
enum { FAMILIES_MAX = 16 }; /* of members, for which the links of all candidates are checked */

/* ---- may it? ---- */

/*
 * A victim of before is still leaving a node that some member is nominated to, or, profile muster,
 * its volumes are.
 */
static bool is_ongoing(const struct mst_view *view, const struct mst_preempting_group *g)
{
    const struct mst_cluster *c = view->cluster;
    const struct mst_ref preemptor = mst_group_ref(c, g->attempt->group);
    for (uint32_t i = 0; i < g->attempt->member_count; i++) {
        mst_sym name = c->pods.v[g->attempt->members[i].pod].status_nominated;
        uint32_t row = name == MST_SYM_NONE ? MST_ROW_NONE : mst_nodes_row(&c->nodes, name);
        if (row != MST_ROW_NONE && mst_victim_is_leaving(c, row, preemptor))
            return true;
        if (row != MST_ROW_NONE && view->behaviour.await_volume_detach &&
            mst_awaits_volumes(view, c->groups.v[g->attempt->group].uid, name))
            return true;
    }
    return false;
}

static void say(struct mst_preemption *out, mst_code code, struct mst_str message)
{
    out->code = code;
    out->message = message;
}

/* Everybody keeps the seat that was promised. */
static void keep_seats(const struct mst_preempt *x, const struct mst_preempting_group *g,
                       struct mst_preemption *out)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    struct mst_nomination *seats =
        MST_NEW_N(x->arena, struct mst_nomination, g->attempt->member_count);
    for (uint32_t i = 0; i < g->attempt->member_count; i++) {
        mst_sym name = c->pods.v[g->attempt->members[i].pod].status_nominated;
        seats[i] = (struct mst_nomination){
            .pod = g->attempt->members[i].pod,
            .node = name == MST_SYM_NONE ? MST_ROW_NONE : mst_nodes_row(&c->nodes, name),
        };
    }
    out->ongoing = true;
    out->nominations = seats;
    out->nomination_count = g->attempt->member_count;
    say(out, MST_SUCCESS, MST_STR("ongoing preemption on nominated nodes"));
}

/* True when there is an answer already. */
static bool answer_early(const struct mst_preempt *x, const struct mst_preempting_group *g,
                         struct mst_preemption *out)
{
    if (is_ongoing(&x->fw->view, g)) {
        keep_seats(x, g, out);
        return true;
    }
    struct mst_str why =
        g->never ? MST_STR("not eligible due to preemptionPolicy=Never.") : MST_STR_NONE;
    for (uint32_t i = 0; !why.p && i < g->attempt->member_count; i++)
        why = mst_preempt_suspended(x, g->attempt->members[i].pod);
    if (why.p)
        say(out, MST_UNSCHEDULABLE, why);
    return why.p != NULL;
}

/* ---- the search ---- */

struct search {
    const struct mst_preempt *x;
    const struct mst_preempting_group *g;
    struct mst_units units;            /* all that may go */
    const struct mst_node_set *nodes;  /* the chosen domain; NULL: the whole cluster */
    const struct mst_ranking *ranking; /* shared by the estimates of all domains */
    const struct mst_scope *others;    /* See mst_scope. */
    bool compact;                      /* The placement itself uses few domains. */
    struct mst_seats seats;
    int64_t pass_steps; /* of the latest placement of the group */
    struct mst_unit *victims;
    uint32_t victim_count, violations;
    bool proven;
    bool forbidden; /* the victims are MST_LOSS_PROTECTED, or worse */
};

static void found(struct search *s, struct mst_preemption *out)
{
    const struct mst_preempt *x = s->x;
    struct mst_units victims = { .v = s->victims, .n = s->victim_count };
    if (x->fw->view.behaviour.improve_victims) /* Upstream lists those that break a budget first. */
        mst_units_sort(x, victims.v, victims.n);
    const mst_loss loss = mst_units_settle(x, &victims);
    s->forbidden = loss >= MST_LOSS_PROTECTED;
    if (s->forbidden) {
        say(out, MST_UNSCHEDULABLE, mst_loss_text(loss));
        return;
    }
    mst_units_victims(x, victims.v, victims.n, MST_ROW_NONE, &out->victims);
    out->victims.violations =
        victims.v == s->victims ? s->violations : mst_units_violations(x, &victims);
    struct mst_nomination *seats = MST_NEW_N(x->arena, struct mst_nomination, s->seats.n);
    for (uint32_t i = 0; i < s->seats.n; i++)
        seats[i] = (struct mst_nomination){ s->seats.v[i].a.pod, s->seats.v[i].a.node };
    out->nominations = seats;
    out->nomination_count = s->seats.n;
    out->proven = s->proven;
    out->limited = s->seats.limited;
    say(out, MST_SUCCESS,
        mst_arena_printf(x->arena, "found a placement for podgroup, preempting %u victims",
                         out->victims.n));
    mst_note_unproven(x, out);
}

struct trial {
    mst_code code;
    const struct mst_group_try *attempt;
    struct mst_assignment *v;
    uint32_t n;
};

static int compare_order(const void *a, const void *b, void *ctx)
{
    const struct mst_member *x = a, *y = b;
    (void)ctx;
    return (x->order > y->order) - (x->order < y->order);
}

static bool affords_another_pass(const struct search *s)
{
    return *s->g->placer->steps > s->pass_steps;
}

/* Evicting units that were never checked could destroy work for nothing. */
static bool gives_up(const struct search *s, struct mst_preemption *out)
{
    if (s->seats.starved)
        say(out, MST_UNSCHEDULABLE, MST_STR(MST_STARVED_TEXT));
    return s->seats.starved;
}

/* Places the group while the units are removed, then takes its pods off again. */
static void place_group(struct search *s, const struct mst_ranking *ranking, struct trial *out)
{
    const struct mst_placer *placer = s->g->placer;
    struct mst_cluster *c = placer->cluster;
    const struct mst_scope scope = { .nodes = s->nodes,
                                     .required_only = true,
                                     .plain = !s->compact,
                                     .others = s->others,
                                     .ranker = ranking ? mst_ranking_ranker(ranking) : NULL };
    struct mst_group_try *t = mst_group_try_clone(s->g->attempt, placer->arena);
    const uint32_t savepoint = mst_txn_begin(c);
    mst_nodes_hide_images(&c->nodes, !placer->fw->view.behaviour.preemption_sees_images);
    const int64_t before = *placer->steps;
    mst_place(placer, t, scope);
    s->pass_steps = before - *placer->steps;
    mst_nodes_hide_images(&c->nodes, false);
    mst_placer_rollback(placer, scope, savepoint);
    if (t->search.result == MST_SEARCH_PLACED)
        mst_sort(t->members, t->member_count, sizeof(*t->members), compare_order, NULL);
    *out = (struct trial){ .code = t->waits ? MST_WAIT : t->code,
                           .attempt = t,
                           .v = MST_NEW_N(placer->arena, struct mst_assignment, t->member_count) };
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++)
        if (m->state == MST_MEMBER_PLACED) /* That of a failed branch would not be bound. */
            out->v[out->n++] = (struct mst_assignment){ .pod = m->pod,
                                                        .node = m->pick.node,
                                                        .skips = m->pick.skips,
                                                        .nodes = m->nodes,
                                                        .devices = m->pick.devices };
}

static void fail(const struct trial *trial, struct mst_preemption *out)
{
    say(out, trial->code, trial->attempt->text);
    out->failed = trial->code == MST_UNSCHEDULABLE ? trial->attempt : NULL;
}

static void place_ranked(struct search *s, struct trial *placed)
{
    mst_placer_charge(s->g->placer, s->units.n);
    place_group(s, mst_ranking_of(s->x, &s->units), placed);
}

static void take_all(struct search *s)
{
    for (uint32_t i = 0; i < s->units.n; i++)
        mst_seats_take(&s->seats, &s->units.v[i]);
}

/* ---- as upstream ---- */

static void search_as_upstream(struct search *s, struct mst_preemption *out)
{
    const struct mst_preempt *x = s->x;
    struct trial placed;
    take_all(s);
    place_ranked(s, &placed);
    /* What ranking costs in scores it may cost in members: then the scores decide alone. */
    if (placed.code == MST_UNSCHEDULABLE && x->fw->view.behaviour.improve_victims)
        place_group(s, NULL, &placed);
    if (placed.code != MST_SUCCESS) {
        fail(&placed, out);
        return;
    }
    mst_units_sort(x, s->units.v, s->units.n);
    (void)mst_units_charge(x, &s->units);
    mst_seats_set(&s->seats, placed.v, placed.n);
    s->victim_count = mst_reprieve(&s->seats, &s->units, s->victims);
    if (gives_up(s, out))
        return;
    for (uint32_t i = 0; i < s->victim_count; i++)
        s->violations += s->victims[i].violations;
    s->proven = !x->fw->view.behaviour.improve_victims;
    found(s, out);
}

/* ---- profile muster ---- */

/* Places the group with all candidates removed, and makes that the seats. */
static bool place_somehow(struct search *s, struct mst_preemption *out)
{
    struct trial placed, ranked;
    place_group(s, NULL, &placed);
    if (placed.code == MST_UNSCHEDULABLE &&
        placed.attempt->search.result != MST_SEARCH_INFEASIBLE && affords_another_pass(s)) {
        place_ranked(s, &ranked);
        placed = ranked.code == MST_SUCCESS ? ranked : placed;
    }
    if (placed.code == MST_SUCCESS)
        mst_seats_set(&s->seats, placed.v, placed.n);
    else
        fail(&placed, out);
    return placed.code == MST_SUCCESS;
}

/* What a search from one placement came to. */
struct result {
    struct mst_unit *victims;
    uint32_t victim_count, violations;
    const struct mst_assignment *start, *seats; /* where it began, and where it ended */
    uint32_t seat_count;
    bool proven;
};

static const struct mst_assignment *seats_now(const struct search *s)
{
    struct mst_assignment *seats = MST_NEW_N(s->x->arena, struct mst_assignment, s->seats.n);
    for (uint32_t i = 0; i < s->seats.n; i++)
        seats[i] = s->seats.v[i].a;
    return seats;
}

/* All units are gone before and after. */
static struct result choose_better(struct search *s, int64_t *steps)
{
    struct mst_cluster *c = s->x->fw->view.cluster;
    struct result r = { .victims = MST_NEW_N(s->x->arena, struct mst_unit, s->units.n),
                        .start = seats_now(s),
                        .seat_count = s->seats.n };
    uint32_t mark = mst_txn_begin(c);
    r.proven = mst_choose_better(&s->seats, &s->units, true, steps, r.victims, &r.victim_count,
                                 &r.violations);
    r.seats = seats_now(s);
    mst_txn_rollback(c, mark);
    mst_seats_follow(&s->seats, &s->units);
    return r;
}

/* The victims as a choice among all units. */
static struct mst_choice choice_of(const struct search *s, const struct result *r)
{
    struct mst_choice choice = mst_choice_of(s->x, &s->units, r->victims, r->victim_count);
    choice.violations = r->violations;
    return choice;
}

static bool is_better(const struct search *s, const struct result *a, const struct result *b)
{
    const struct mst_choice u = choice_of(s, a), v = choice_of(s, b);
    return mst_choice_compare(s->x, mst_order_of(s->x), &u, &v) < 0;
}

static bool began_there(const struct result *r, const struct trial *placed)
{
    bool same = placed->n == r->seat_count;
    for (uint32_t i = 0; i < placed->n && same; i++)
        same = placed->v[i].pod == r->start[i].pod && placed->v[i].node == r->start[i].node;
    return same;
}

/*
 * Selects again among the victims of `best` alone, with free nodes ranked first. A subset is better
 * in every order, while a smaller set of other victims can lose by importance.
 */
static void try_subset(struct search *s, struct result *best)
{
    struct mst_cluster *c = s->x->fw->view.cluster;
    const struct mst_units all = s->units;
    const struct mst_choice choice = choice_of(s, best);
    const uint32_t savepoint = mst_txn_begin(c);
    for (uint32_t i = 0; i < all.n; i++)
        if (!choice.evicted[i])
            mst_seats_give_back(&s->seats, &all.v[i]);
    s->units = (struct mst_units){ .v = best->victims, .n = best->victim_count };
    struct trial placed;
    place_ranked(s, &placed);
    if (placed.code == MST_SUCCESS && placed.n >= best->seat_count) {
        int64_t steps = 0; /* an unfinished search would move members off the free nodes again */
        mst_seats_set(&s->seats, placed.v, placed.n);
        *best = choose_better(s, &steps);
        best->proven = false;
    }
    s->units = all;
    mst_txn_rollback(c, savepoint);
    mst_seats_follow(&s->seats, &all);
}

/*
 * A search that ended before its proof, or whose proof may not hold, depends on where it began.
 * From where the group's use condemns the least it may find something better, with a share of the
 * steps.
 */
static void try_ranked(struct search *s, struct result *best)
{
    int64_t steps = s->x->fw->preemption.search_steps / RANKED_SHARE;
    struct trial placed;
    place_ranked(s, &placed);
    if (placed.code != MST_SUCCESS || began_there(best, &placed))
        return;
    mst_seats_set(&s->seats, placed.v, placed.n);
    const struct result other = choose_better(s, &steps);
    const bool firmer = other.proven && !best->proven && !is_better(s, best, &other);
    if (firmer || is_better(s, &other, best))
        *best = other;
}

static bool any_confined(const struct result *r)
{
    for (uint32_t i = 0; i < r->seat_count; i++)
        if (r->seats[i].nodes)
            return true;
    return false;
}

static void search_better(struct search *s, struct mst_preemption *out)
{
    int64_t steps = s->x->fw->preemption.search_steps;
    for (uint32_t i = 0; i < s->g->attempt->member_count; i++)
        mst_seats_know(&s->seats,
                       s->g->attempt->members[i].pod); /* what skips only on the emptied cluster */
    take_all(s);
    if (!place_somehow(s, out))
        return;
    struct result best = choose_better(s, &steps);
    if (gives_up(s, out))
        return;
    /* Members move only within their domain, and those of a tree's children are still open. */
    const bool confined = s->g->attempt->child_count && any_confined(&best);
    if ((!best.proven || !s->seats.all_local || confined) && affords_another_pass(s))
        try_ranked(s, &best);
    if (!best.proven && best.victim_count > 1 && affords_another_pass(s))
        try_subset(s, &best);
    s->victims = best.victims;
    s->victim_count = best.victim_count;
    s->violations = best.violations;
    s->proven = best.proven;
    mst_seats_set(&s->seats, best.seats, best.seat_count);
    found(s, out);
}

/* An mst_domain_estimator. All units are removed before and after. */
static void estimate_domain(void *ctx, int64_t steps, struct mst_domain_cost *cost)
{
    struct search *s = ctx;
    struct trial placed;
    s->nodes = cost->nodes;
    s->units = cost->units;
    place_group(s, s->ranking, &placed);
    cost->code = placed.code;
    if (placed.code != MST_SUCCESS)
        return;
    mst_seats_set(&s->seats, placed.v, placed.n);
    /* Counters catch up here. In a large cluster that would take all of the domain's steps. */
    if (!s->seats.all_local)
        (void)mst_seats_hold(&s->seats, NULL);
    steps = s->x->fw->preemption.improve ? steps : 0;
    const struct result r = choose_better(s, &steps);
    cost->code =
        s->seats.starved || r.violations == MST_FORBIDDEN ? MST_UNSCHEDULABLE : MST_SUCCESS;
    cost->placed = r.seat_count;
    cost->violations = r.violations;
    cost->victims = (struct mst_units){ .v = r.victims, .n = r.victim_count };
    cost->local = s->seats.all_local && !s->seats.limited;
}

/* An mst_domain_estimator for units that matter only on their own nodes, and are all present. */
static void estimate_domain_alone(void *ctx, int64_t steps, struct mst_domain_cost *cost)
{
    struct search *s = ctx;
    struct mst_cluster *c = s->x->fw->view.cluster;
    const uint32_t savepoint = mst_txn_begin(c);
    s->units = cost->units;
    take_all(s);
    estimate_domain(s, steps, cost);
    cost->local = true;
    mst_txn_rollback(c, savepoint);
    mst_seats_follow(&s->seats, &s->units);
}

static bool look_alike(const struct mst_pod_row *a, const struct mst_pod_row *b)
{
    return a->labels == b->labels && a->affinity == b->affinity && a->deleting == b->deleting;
}

/* True if no unit matters to a member, whose classes are known, beyond the unit's own nodes. */
static bool are_unlinked(struct search *s)
{
    struct mst_probe *probe = &s->seats.probe;
    const struct mst_cluster *c = s->x->fw->view.cluster;
    const struct mst_pod_row *pods = c->pods.v;
    bool claims = false;
    if (s->seats.limited || probe->families.n > FAMILIES_MAX)
        return false;
    for (uint32_t i = 0; i < s->g->attempt->member_count; i++) {
        const uint32_t pod = s->g->attempt->members[i].pod;
        if (!mst_probe_class(probe, pod)->stateful)
            continue;
        if (mst_cluster_class(c, pods[pod].class_id)->volumes)
            return false;
        claims = true;
    }
    for (uint32_t f = 0; f < probe->families.n; f++)
        for (uint32_t u = 0; u < s->units.n && (claims || probe->families.v[f]->eval->counting);
             u++) {
            const uint32_t *v = s->units.v[u].pods;
            for (uint32_t i = 0; i < s->units.v[u].n; i++)
                if ((!i || claims || !look_alike(&pods[v[i]], &pods[v[i - 1]])) &&
                    mst_probe_links(probe, probe->families.v[f], v[i])->n)
                    return false;
        }
    return true;
}

static void begin_seats(struct search *s)
{
    mst_seats_begin(&s->seats, s->x, s->g->placer);
    mst_seats_limit(&s->seats, s->g->attempt->members, s->g->attempt->member_count);
}

/* Confines the search to the cheapest domain, if there is one. False: extenders must answer. */
static bool choose_domain(struct search *s, struct mst_domain_survey how)
{
    struct mst_cluster *c = s->x->fw->view.cluster;
    struct search survey = *s;
    const uint32_t savepoint = mst_txn_begin(c);
    begin_seats(&survey);
    for (uint32_t i = 0; i < s->g->attempt->member_count; i++)
        mst_seats_know(&survey.seats, s->g->attempt->members[i].pod);
    const bool unlinked = are_unlinked(&survey);
    how.estimate = unlinked ? estimate_domain_alone : estimate_domain;
    how.ctx = &survey;
    how.units_present = unlinked;
    if (!unlinked)
        take_all(&survey);
    survey.ranking = mst_ranking_of(s->x, &s->units);
    const struct mst_domain_cost best = mst_cheapest_domain(s->x, s->g, &s->units, &how);
    mst_seats_done(&survey.seats);
    mst_txn_rollback(c, savepoint);
    s->nodes = best.nodes;
    if (best.local)
        s->units = best.units;
    return best.code != MST_WAIT;
}

static void select_victims(struct search *s, struct mst_preemption *out)
{
    const struct mst_framework *fw = s->x->fw;
    const uint32_t savepoint = mst_txn_begin(fw->view.cluster);
    s->victims = MST_NEW_N(s->x->arena, struct mst_unit, s->units.n);
    begin_seats(s);
    if (fw->view.behaviour.improve_victims && fw->preemption.improve && !s->compact)
        search_better(s, out);
    else
        search_as_upstream(s, out);
    mst_seats_done(&s->seats);
    mst_txn_rollback(fw->view.cluster, savepoint);
}

static struct mst_domain_cost cost_of(const struct search *s, const struct mst_preemption *result)
{
    struct mst_domain_cost cost = { .placed = result->nomination_count,
                                    .violations = result->victims.violations,
                                    .victims.n = s->victim_count };
    cost.victims.v = MST_NEW_N(s->x->arena, struct mst_unit, s->victim_count);
    for (uint32_t i = 0; i < s->victim_count; i++)
        cost.victims.v[i] = s->victims[i];
    mst_domain_cost_normalize(s->x, &cost);
    return cost;
}

/* Returns false, and changes nothing, if other nodes may have better victims. */
static bool select_on_shortlist(struct search *s, struct mst_preemption *out)
{
    struct mst_shortlist list;
    if (!mst_shortlist_of(s->x, s->g, &s->units, &list))
        return false;
    struct search few = { .x = s->x, .g = s->g, .units = list.units };
    struct mst_preemption result = *out;
    select_victims(&few, &result);
    if (!few.forbidden && result.code != MST_WAIT) {
        const struct mst_domain_cost cost = cost_of(&few, &result);
        if (result.code != MST_SUCCESS || cost.placed < s->g->attempt->member_count ||
            cost.violations || !mst_shortlist_suffices(s->x, &list, &cost.victims))
            return false;
    }
    few.units = s->units;
    *s = few;
    *out = result;
    return true;
}

/* Returns the units as `x` ranks them. */
static struct mst_units ranked_anew(const struct mst_preempt *x, struct mst_units units)
{
    const struct mst_unit *old = units.v;
    if (!x->rule)
        return units;
    units.v = MST_NEW_N(x->arena, struct mst_unit, units.n);
    for (uint32_t i = 0; i < units.n; i++) {
        units.v[i] = old[i];
        (void)mst_unit_apply_rule(x, x->preemptor, &units.v[i]);
    }
    return units;
}

/* Replaces the result by one in the narrowest domain, or else in few, if that costs no more. */
static void prefer_compact(const struct search *first, struct mst_preemption *out)
{
    const struct mst_preempting_group *g = first->g;
    const struct mst_scope wide = { .nodes = first->nodes,
                                    .levels = mst_compact_levels(g->placer, g->attempt) };
    struct mst_compact compact;
    if (!wide.levels || !wide.levels->n || !mst_compact_of(g->placer, g->attempt, wide, &compact) ||
        compact.by_role)
        return;
    struct mst_preempt x = *first->x; /* A rule ranks no two units of a team alike otherwise. */
    x.coarse = true;
    struct mst_domain_cost limit = cost_of(first, out);
    limit.victims = ranked_anew(&x, limit.victims);
    mst_units_sort(&x, limit.victims.v, limit.victims.n);
    struct search s = { .x = &x, .g = g, .units = ranked_anew(&x, first->units), .others = &wide };
    struct mst_preemption other = { .code = MST_WAIT, .victims.node = MST_ROW_NONE };
    if (choose_domain(&s, (struct mst_domain_survey){
                              .compact = &compact, .parent = wide.nodes, .limit = &limit })) {
        if (!affords_another_pass(first) || mst_devices_run_low(g->placer->cluster->devices))
            return;
        s.compact = !s.nodes;
        s.nodes = s.compact ? wide.nodes : s.nodes;
        select_victims(&s, &other);
    }
    if (other.code == MST_WAIT)
        out->code = MST_WAIT;
    if (other.code != MST_SUCCESS)
        return;
    const struct mst_domain_cost cost = cost_of(&s, &other);
    /* Victims that only seem cheaper would shift the losses from one team to another. */
    const bool shifts =
        x.rule && cost.victims.n >= limit.victims.n && mst_domain_costs_more(&x, &limit, &cost);
    if (!mst_domain_costs_more(&x, &cost, &limit) && !shifts)
        *out = other;
}

/* Returns the victims that it found if they may not go together. */
static struct mst_units search(const struct mst_preempt *x, const struct mst_preempting_group *g,
                               const struct mst_units *units, struct mst_preemption *out)
{
    struct search s = { .x = x, .g = g, .units = *units };
    const uint32_t savepoint = mst_txn_begin(x->fw->view.cluster);
    if (x->fw->view.behaviour.domain_by_victims && mst_has_domain_choice(g) &&
        !choose_domain(&s, (struct mst_domain_survey){ 0 }))
        out->code = MST_WAIT;
    else if (!select_on_shortlist(&s, out))
        select_victims(&s, out);
    if (out->code == MST_SUCCESS)
        prefer_compact(&s, out);
    mst_txn_rollback(x->fw->view.cluster, savepoint);
    return (struct mst_units){ .v = s.victims, .n = s.forbidden ? s.victim_count : 0 };
}

/* Members elsewhere may do without the victims that may not go. False: those stop the group. */
static bool search_permitted(const struct mst_preempt *x, const struct mst_preempting_group *g,
                             const struct mst_units *units, struct mst_preemption *out)
{
    struct mst_ration ration = { .candidates = *units, .steps = g->placer->steps };
    struct mst_units forbidden = search(x, g, units, out);
    const struct mst_preemption first = *out;
    if (!forbidden.n)
        return true;
    while (out->code == MST_UNSCHEDULABLE && mst_ration_narrow(x, &ration, &forbidden))
        forbidden = search(x, g, &ration.candidates, out);
    if (out->code == MST_SUCCESS || out->code == MST_WAIT)
        return true;
    /* What is left now may all go, unless it is too much for the parent of a team. */
    struct mst_units rest = { .v = MST_NEW_N(x->arena, struct mst_unit, units->n) };
    for (uint32_t i = 0; i < units->n; i++)
        if (!x->rule || !x->rule->is_rationed(x->rule->ctx, x->preemptor, units->v[i].pods[0]))
            rest.v[rest.n++] = units->v[i];
    mst_units_exclude_protected(x, &rest);
    *out = first;
    if (rest.n)
        (void)search(x, g, &rest, out);
    if (x->rule && out->code == MST_UNSCHEDULABLE)
        *out = first;
    return out->code != MST_UNSCHEDULABLE;
}

/* A rule may allow evictions for only some members. A displaced gang evicts for its losses. */
static const struct mst_preempting_group *narrowed(const struct mst_preempt *x,
                                                   const struct mst_preempting_group *g, bool least)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    const struct mst_ref preemptor = mst_group_ref(c, g->attempt->group);
    const struct mst_victim_rule *rule = mst_victim_rule_for(c, preemptor);
    const bool displaced = mst_is_displaced(c, preemptor);
    if (!rule && !displaced)
        return g;
    struct mst_group_try *t = mst_group_try_clone(g->attempt, x->arena);
    t->member_count = 0;
    for (uint32_t i = 0; i < g->attempt->member_count; i++)
        if ((!displaced || c->pods.v[t->members[i].pod].inherits) &&
            (!rule || rule->evicts_for(rule->ctx, preemptor, t->members[i].pod, least)))
            t->members[t->member_count++] = t->members[i];
    if (t->child_count)
        mst_group_try_expand(c, t, x->arena);
    struct mst_preempting_group *fewer = MST_NEW(x->arena, struct mst_preempting_group);
    *fewer = *g;
    fewer->attempt = t;
    return fewer;
}

static void preempt_on(const struct mst_preempt *x, const struct mst_preempting_group *g,
                       const bool *rows, struct mst_preemption *out)
{
    struct mst_cluster *c = x->fw->view.cluster;
    *out =
        (struct mst_preemption){ .code = MST_UNSCHEDULABLE, .victims = { .node = MST_ROW_NONE } };
    struct mst_units units;
    mst_units_find_on(x, rows, mst_group_ref(c, g->attempt->group), &units);
    if (units.unknown_node != MST_SYM_NONE && !x->fw->view.behaviour.evict_on_unknown_nodes) {
        say(out, MST_ERROR,
            mst_arena_printf(x->arena, "node \"%.*s\" not found in the snapshot",
                             MST_ARG(mst_sym_str(c->syms, units.unknown_node))));
        return;
    }
    g = units.n ? narrowed(x, g, false) : g;
    if (!units.n || !g->attempt->member_count) {
        /* Unresolvable keeps the texts of the other plugins out of the message. */
        say(out, x->fw->view.behaviour.own_group_messages ? MST_UNRESOLVABLE : MST_UNSCHEDULABLE,
            MST_STR("No preemption victims found for incoming preemptor"));
        return;
    }
    x = mst_preempt_for(x, mst_group_ref(c, g->attempt->group));
    if (search_permitted(x, g, &units, out) || !x->rule)
        return;
    const struct mst_preempting_group *least = narrowed(x, g, true);
    if (least->attempt->member_count && least->attempt->member_count < g->attempt->member_count)
        (void)search_permitted(x, least, &units, out);
}

static void preempt_anywhere(const struct mst_preempt *x, const struct mst_preempting_group *g,
                             struct mst_preemption *out)
{
    const bool *rows = mst_victim_rows_for(x, g), *sample = mst_sampled_rows(x, g, rows);
    if (sample)
        preempt_on(x, g, sample, out);
    if (!sample || (out->code != MST_WAIT && (out->code != MST_SUCCESS || out->victims.violations)))
        preempt_on(x, g, rows, out);
}

void mst_preempt_group(const struct mst_preempt *x, const struct mst_preempting_group *g,
                       struct mst_preemption *out)
{
    *out = (struct mst_preemption){ .code = MST_UNSCHEDULABLE, .victims.node = MST_ROW_NONE };
    if (answer_early(x, g, out))
        return;
    const int64_t steps = *g->placer->steps;
    struct mst_second_search s = { mst_group_ref(x->fw->view.cluster, g->attempt->group),
                                   g->attempt->members, g->attempt->member_count,
                                   .placer = g->placer };
    preempt_anywhere(x, g, out);
    if (mst_awaits_only_victims(x, &s, out)) {
        keep_seats(x, g, out);
        return;
    }
    if (!mst_second_search_begin(x, &s, out))
        return;
    struct mst_preemption second;
    *g->placer->steps = steps; /* The first search may have spent them all. */
    preempt_anywhere(&s.x, g, &second);
    if (!mst_second_search_end(&s, &second, out))
        keep_seats(x, g, out);
}

/* Spare members would only take the places of other spare members. */
static struct mst_preempting_group without_spares(const struct mst_preempt *x,
                                                  const struct mst_preempting_group *g)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    struct mst_group_try *t = mst_group_try_clone(g->attempt, x->arena);
    t->member_count = 0;
    for (uint32_t i = 0; i < g->attempt->member_count; i++)
        if (mst_group_missing(&c->groups.v[c->pods.v[t->members[i].pod].group]))
            t->members[t->member_count++] = t->members[i];
    mst_group_try_expand(c, t, x->arena);
    return (struct mst_preempting_group){ .attempt = t, .never = g->never, .placer = g->placer };
}

void mst_preempt_own(const struct mst_preempt *x, const struct mst_preempting_group *g,
                     const struct mst_own_victims *own, struct mst_preemption *out)
{
    const struct mst_preemption none = { .code = MST_UNSCHEDULABLE, .victims.node = MST_ROW_NONE };
    struct mst_preemption found = none;
    const struct mst_preempting_group needed = without_spares(x, g);
    if (answer_early(x, g, &found) || !needed.attempt->member_count)
        return;
    struct mst_units units = { .v = MST_NEW_N(x->arena, struct mst_unit, own->n) };
    /* The list of candidates doubles, so that an early one goes if it can. */
    for (uint32_t n = MST_MAX(own->terminating, 1U); units.n < own->n; n = 2 * n) {
        for (units.n = 0; units.n < MST_MIN(n, own->n); units.n++)
            units.v[units.n] = mst_unit_alone(x, own->pods[units.n]);
        found = none;
        (void)search(x, &needed, &units, &found);
        if (found.code == MST_WAIT || (found.code == MST_SUCCESS && !found.victims.violations)) {
            *out = found;
            return;
        }
    }
}

bool mst_preempt_fits(const struct mst_preempt *x, const struct mst_placer *placer,
                      const struct mst_assignment *v, uint32_t n, const uint32_t *gone,
                      uint32_t gone_count)
{
    struct mst_cluster *c = x->fw->view.cluster;
    uint32_t mark = mst_txn_begin(c);
    struct mst_seats seats;
    mst_seats_begin(&seats, x, placer);
    for (uint32_t i = 0; i < n; i++)
        mst_seats_know(&seats, v[i].pod);
    struct mst_unit all = { .pods = MST_NEW_N(x->arena, uint32_t, gone_count),
                            .rows = MST_NEW_N(x->arena, uint32_t, gone_count),
                            .n = gone_count };
    for (uint32_t i = 0; i < gone_count; i++) {
        all.pods[i] = gone[i];
        all.rows[i] = c->pods.v[gone[i]].node;
    }
    mst_seats_take(&seats, &all);
    mst_seats_set(&seats, v, n);
    bool fits = mst_seats_hold(&seats, NULL);
    mst_seats_done(&seats);
    mst_txn_rollback(c, mark);
    return fits;
}
