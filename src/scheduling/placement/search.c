/*
 * search.c - backtracks over the groups of a tree: whether each is scheduled, and in which domain.
 * After each PodGroup the solver assigns the pods of all groups chosen so far, together.
 *
 * Only the minimum of pods and children is searched for; the rest is then added greedily.
 */
#include "placement/search.h"

#include "cluster/hidden_volumes.h"
#include "cluster/split.h"
#include "placement/domains.h"
#include "placement/need.h"
#include "placement/solver.h"
#include "placement/tree.h"

/* A group of the tree. Slots are in preorder. */
struct slot {
    struct mst_group_try *t;
    struct slot *parent, *end; /* end: after its subtree */
    const struct slot *twin;   /* the sibling before it, if they are interchangeable */
    const uint32_t *pods;
    bool composite;
    bool impossible; /* even without the rest of the tree */
    uint32_t need;   /* more pods, or children */
    uint32_t later_siblings;

    const struct mst_node_set *within, **domains;
    uint32_t domain_count;
    uint32_t next; /* the option to try: a domain, or domain_count for leaving the group out */
    bool chosen;
    uint32_t chosen_children;
    struct slot *previous; /* the decision before this one */
};

struct search {
    const struct mst_placer *placer;
    struct mst_scope scope;
    struct mst_probe probe;
    struct mst_arena scratch; /* of one call of the solver */
    MST_LIST(struct slot) slots;
    MST_LIST(struct mst_quorum) quorums; /* of the chosen PodGroups */
    uint32_t need;                       /* of all quorums */
    bool interdependent; /* a pod may enable one of another group: no part can be judged alone */
    bool undecided;
    uint32_t failures;
    struct mst_solution solution;
    struct mst_shortage shortage; /* of the last failure */
};

const char *mst_search_result_name(mst_search_result result)
{
    static const char *const names[MST_SEARCH_RESULTS] = { "", "placed", "infeasible",
                                                           "budget_exhausted" };
    return names[result];
}

/* ---- the tree ---- */

/* MST_TREE_DEPTH_MAX bounds the recursion. */
static uint32_t count_groups(const struct mst_group_try *t)
{
    uint32_t n = 1;
    for (uint32_t i = 0; i < t->child_count; i++)
        n += count_groups(&t->children[i]);
    return n;
}

static bool interchangeable(const struct mst_cluster *c, const struct slot *a, const struct slot *b)
{
    bool same = !a->composite && !b->composite && a->need == b->need &&
                a->t->member_count == b->t->member_count;
    for (uint32_t i = 0; same && i < a->t->member_count; i++)
        same = c->pods.v[a->pods[i]].class_id == c->pods.v[b->pods[i]].class_id;
    return same;
}

/* MST_TREE_DEPTH_MAX bounds the recursion. */
static struct slot *add_slots(struct search *s, struct mst_group_try *t, const uint32_t *pods)
{
    const struct mst_group_row *g = &s->placer->cluster->groups.v[t->group];
    const int64_t min = g->policy == MST_POLICY_GANG ? g->min_count : 1;
    const int64_t need = min - (g->composite ? 0 : g->scheduled_count);
    struct slot *slot = &s->slots.v[s->slots.n++];
    const struct slot *before = NULL;
    *slot = (struct slot){ .t = t,
                           .pods = pods,
                           .composite = g->composite,
                           .need = (uint32_t)MST_MAX(need, (int64_t)0),
                           .impossible = need > (g->composite ? t->child_count : t->member_count) };
    for (uint32_t i = 0; i < t->child_count; i++) {
        struct slot *child =
            add_slots(s, &t->children[i], pods + (t->children[i].members - t->members));
        child->parent = slot;
        child->later_siblings = t->child_count - i - 1;
        if (before && interchangeable(s->placer->cluster, before, child))
            child->twin = before;
        before = child;
    }
    slot->end = s->slots.v + s->slots.n;
    return slot;
}

static bool are_interdependent(struct search *s)
{
    enum { UNSEEN = 0, SEVERAL = UINT32_MAX };
    const struct slot *root = s->slots.v;
    struct mst_probe *probe = &s->probe;
    uint32_t *group_of =
        MST_NEW_N(s->placer->arena, uint32_t, root->t->member_count); /* [family] */
    for (uint32_t i = 0; i < root->t->member_count; i++) {
        uint32_t *seen = &group_of[mst_probe_class(probe, root->pods[i])->family];
        const uint32_t group = s->placer->cluster->pods.v[root->pods[i]].group + 1;
        *seen = *seen == UNSEEN || *seen == group ? group : SEVERAL;
    }
    for (uint32_t a = 0; a < probe->families.n; a++)
        for (uint32_t b = 0; b < probe->families.n; b++) {
            if (group_of[a] == group_of[b] && group_of[a] != SEVERAL)
                continue;
            probe->steps++;
            const struct mst_links *links =
                mst_probe_links(probe, probe->families.v[a], probe->families.v[b]->pod);
            for (uint32_t i = 0; i < links->n; i++)
                if (links->v[i].kind != MST_LINK_REPELS)
                    return true;
            if (mst_probe_exhausted(probe))
                return true;
        }
    return false;
}

/* ---- backtracking ---- */

static const struct mst_node_set *domain_of(const struct slot *slot)
{
    mst_assert(slot->chosen);
    return slot->domains[slot->next - 1];
}

static struct mst_quorum quorum_of(const struct slot *slot, const struct mst_node_set *nodes)
{
    return (struct mst_quorum){ slot->pods, slot->t->member_count, slot->need, nodes };
}

static bool solve(struct search *s)
{
    mst_arena_reset(&s->scratch);
    mst_solve(&s->probe, s->quorums.v, s->quorums.n, &s->scratch, &s->solution);
    if (s->solution.result == MST_SEARCH_PLACED)
        return true;
    s->undecided |= s->solution.result == MST_SEARCH_EXHAUSTED;
    s->shortage = s->solution.shortage;
    s->failures++;
    return false;
}

static bool is_plainly_full(struct search *s)
{
    mst_arena_reset(&s->scratch);
    const bool full = s->quorums.n && mst_plainly_full(&s->probe, s->quorums.v, s->quorums.n,
                                                       &s->scratch, &s->shortage);
    s->failures += full;
    return full;
}

static void enter(struct search *s, struct slot *slot, struct slot *previous)
{
    const struct mst_node_set *within = previous ? domain_of(slot->parent) : s->scope.nodes;
    if (!slot->domains || slot->within != within) {
        slot->domains = mst_required_domains(s->placer, slot->t, within, &slot->domain_count);
        slot->within = within;
        s->probe.steps += slot->domain_count + slot->t->member_count;
    }
    slot->previous = previous;
    slot->next = 0;
    const struct slot *twin = previous ? slot->twin : NULL;
    bool same = twin && twin->domain_count == slot->domain_count;
    for (uint32_t i = 0; same && i < slot->domain_count; i++)
        same = twin->domains[i] == slot->domains[i];
    if (same)
        slot->next = twin->next - 1;
    const bool surplus = previous && slot->parent->chosen_children >= slot->parent->need &&
                         s->need && !s->interdependent;
    if (slot->impossible || surplus)
        slot->next = slot->domain_count;
}

static void set_chosen(struct search *s, struct slot *slot, bool chosen)
{
    if (slot->chosen == chosen)
        return;
    slot->chosen = chosen;
    if (slot->parent)
        slot->parent->chosen_children += chosen ? 1 : (uint32_t)-1;
    if (slot->composite)
        return;
    if (chosen) {
        s->quorums.v[s->quorums.n++] = quorum_of(slot, domain_of(slot));
        s->need += slot->need;
    } else {
        s->quorums.n--;
        s->need -= slot->need;
    }
}

/* Moves the slot to its next option that is not ruled out. */
static bool next_option(struct search *s, struct slot *slot)
{
    set_chosen(s, slot, false);
    while (slot->next < slot->domain_count && !mst_probe_exhausted(&s->probe)) {
        slot->next++;
        set_chosen(s, slot, true);
        if (slot->composite || !slot->need || (s->interdependent ? !is_plainly_full(s) : solve(s)))
            return true;
        set_chosen(s, slot, false);
    }
    if (slot->next++ != slot->domain_count || !slot->previous)
        return false;
    if (!slot->composite && !slot->need && slot->domain_count)
        return slot->parent->chosen_children >= slot->parent->need && s->need; /* as surplus */
    return slot->parent->chosen_children + slot->later_siblings >= slot->parent->need;
}

static bool is_solved(struct search *s, const struct slot *top)
{
    if (!s->need)
        return top->parent != NULL; /* the root must place a new pod */
    return (!s->interdependent && s->solution.result == MST_SEARCH_PLACED) || solve(s);
}

/* Searches the subtree of `top` as if it were alone. */
static mst_search_result explore(struct search *s, struct slot *top)
{
    s->quorums.n = s->need = s->failures = 0;
    s->undecided = false;
    for (struct slot *slot = top; slot < top->end; slot++) {
        slot->chosen = false;
        slot->chosen_children = 0;
    }
    enter(s, top, NULL);
    for (struct slot *slot = top; slot && !mst_probe_exhausted(&s->probe); s->probe.steps++) {
        if (slot->chosen)
            s->solution.result = MST_SEARCH_NOT_RUN; /* it is for a choice that is being undone */
        if (!next_option(s, slot)) {
            slot = slot->previous;
            continue;
        }
        struct slot *next = slot->chosen ? slot + 1 : slot->end;
        if (next < top->end) {
            enter(s, next, slot);
            slot = next;
        } else if (is_solved(s, top)) {
            return MST_SEARCH_PLACED;
        }
    }
    return s->undecided || mst_probe_exhausted(&s->probe) ? MST_SEARCH_EXHAUSTED
                                                          : MST_SEARCH_INFEASIBLE;
}

static bool is_mandatory(const struct slot *slot)
{
    for (; slot->parent; slot = slot->parent)
        if (slot->parent->need < slot->parent->t->child_count)
            return false;
    return true;
}

static struct mst_str proof_text(const struct search *s, const struct slot *top)
{
    const struct mst_cluster *c = s->placer->cluster;
    struct mst_arena *arena = s->placer->arena;
    const struct mst_group_row shown = mst_shown_row(c, top->t->group);
    struct mst_str text;
    if (top->impossible)
        text =
            shown.composite ? MST_STR("too few child groups exist") : MST_STR("too few pods exist");
    else if (!top->domain_count)
        text = MST_STR("no topology domain is available");
    else if (s->failures == 1)
        text = mst_shortage_text(c, &s->shortage, arena);
    else if (shown.split && shown.scheduled_count >= shown.min_count && !s->failures)
        text = MST_STR("no pending pod fits");
    else if (shown.composite)
        text = MST_STR("no combination of child groups and topology domains fits");
    else
        text = mst_arena_printf(arena, "the required pods fit in none of %u topology domains",
                                top->domain_count);
    if (!top->parent || shown.tree.parent == MST_ROW_NONE)
        return text;
    return mst_arena_printf(arena, "group %.*s: %.*s", MST_ARG(shown.name), MST_ARG(text));
}

static mst_search_result decide(struct search *s, struct mst_str *ret_proof)
{
    struct slot *root = s->slots.v;
    for (const struct slot *slot = root; slot < root->end; slot++)
        if (!slot->composite && !slot->impossible && is_mandatory(slot))
            s->quorums.v[s->quorums.n++] = quorum_of(slot, s->scope.nodes);
    if (is_plainly_full(s)) {
        *ret_proof = mst_shortage_text(s->placer->cluster, &s->shortage, s->placer->arena);
        return MST_SEARCH_INFEASIBLE;
    }
    s->interdependent = root->composite && are_interdependent(s);
    /* Bottom up, so that a hopeless group is not found out again for each choice of the others. */
    for (struct slot *slot = s->interdependent ? root : root->end - 1;; slot--) {
        const mst_search_result result = explore(s, slot);
        if (result == MST_SEARCH_INFEASIBLE && is_mandatory(slot)) {
            *ret_proof = proof_text(s, slot);
            return result;
        }
        if (slot == root)
            return result;
        slot->impossible = result == MST_SEARCH_INFEASIBLE;
    }
}

/* ---- applying a solution ---- */

/*
 * False, with nothing assumed, only if the budget for devices ran out or a limit is exceeded. The
 * solver may have placed spare members, which `minimal` leaves out.
 */
static bool assume_solution(const struct search *s, bool minimal)
{
    const struct slot *root = s->slots.v;
    const uint32_t savepoint = mst_txn_begin(s->placer->cluster);
    for (uint32_t i = 0; i < root->t->member_count; i++)
        root->t->members[i] = (struct mst_member){ .pod = root->pods[i], .order = UINT32_MAX };
    bool picks = false; /* The moves no longer hold, because one was left out. */
    uint32_t *taken = MST_NEW_N(s->placer->arena, uint32_t, s->quorums.n);
    for (uint32_t i = 0; i < s->solution.move_count; i++) {
        const struct mst_move *move = &s->solution.moves[i];
        const struct mst_quorum *quorum = &s->quorums.v[move->quorum];
        if (minimal && taken[move->quorum]++ >= quorum->need) {
            picks = s->solution.order_matters;
            continue;
        }
        struct mst_member *m = &root->t->members[quorum->pods - root->pods + move->member];
        m->pick = (struct mst_pick){ .code = MST_SUCCESS, .node = move->node, .feasible = 1 };
        m->pick.devices = mst_device_choice_copy(move->devices, s->placer->arena);
        m->state = MST_MEMBER_PLACED;
        m->order = i;
        if (picks) {
            struct mst_scope scope = s->scope;
            scope.nodes = quorum->nodes;
            mst_placer_pick(s->placer, m->pod, scope, &m->pick);
        }
        if (m->pick.code == MST_SUCCESS && mst_placer_assume(s->placer, m->pod, s->scope, &m->pick))
            continue;
        /* The solver made the same moves from the same state. */
        mst_assert(picks || m->pick.limited || mst_devices_cut_off(s->placer->cluster->devices));
        m->state = MST_MEMBER_REJECTED;
        mst_placer_rollback(s->placer, s->scope, savepoint);
        return false;
    }
    mst_txn_commit(s->placer->cluster, savepoint);
    return true;
}

/*
 * Writes the results of a chosen group, and adds what fits beyond its minimum.
 * MST_TREE_DEPTH_MAX bounds the recursion.
 */
static void complete(const struct search *s, const struct slot *slot)
{
    const struct mst_placer *placer = s->placer;
    struct mst_group_try *t = slot->t;
    struct mst_scope scope = s->scope;
    scope.nodes = domain_of(slot);
    *t = (struct mst_group_try){
        .group = t->group,
        .fw = t->fw,
        .members = t->members,
        .member_count = t->member_count,
        .children = t->children,
        .child_count = t->child_count,
        .scheduled_before = placer->cluster->groups.v[t->group].scheduled_count,
        .code = MST_SUCCESS,
        .domains = { .key = t->domains.key,
                     .count = slot->domain_count,
                     .nodes = scope.nodes,
                     .pinned = t->domains.pinned },
    };
    for (const struct slot *child = slot + 1; child < slot->end; child = child->end) {
        if (child->chosen)
            complete(s, child);
        else
            (void)mst_place_child(placer, child->t, scope);
    }
    for (uint32_t i = 0; i < t->member_count; i++) {
        struct mst_member *m = &t->members[i];
        if (!slot->composite)
            m->nodes = scope.nodes;
        if (!slot->composite && m->state != MST_MEMBER_PLACED) {
            mst_placer_pick(placer, m->pod, scope, &m->pick);
            const bool placed =
                m->pick.code == MST_SUCCESS && mst_placer_assume(placer, m->pod, scope, &m->pick);
            m->state = placed ? MST_MEMBER_PLACED : MST_MEMBER_REJECTED;
        }
        t->placed += m->state == MST_MEMBER_PLACED;
    }
}

/* ---- the entry point ---- */

/* An extender would need a request for every step. */
static bool is_searchable(const struct mst_placer *placer, const struct mst_group_try *t)
{
    for (uint32_t i = 0; placer->fw->extenders_choose && i < t->member_count; i++)
        if (placer->cluster->pods.v[t->members[i].pod].extenders)
            return false;
    return placer->fw->gang_slot != MST_ROW_NONE && placer->fw->budgets.search > 0 &&
           t->member_count > 0;
}

/* Why no choice of the greedy pass can have cost a member, or NULL if one may have. */
static const char *greedy_proof(struct search *s, const struct mst_group_try *t)
{
    const struct mst_cluster *c = s->placer->cluster;
    const struct mst_group_row *g = &c->groups.v[t->group];
    if (t->domains.key != MST_SYM_NONE && !t->domains.count)
        return "no topology domain is available";
    if (g->composite)
        return NULL;
    const int64_t need = g->policy == MST_POLICY_GANG ? g->min_count - g->scheduled_count : 1;
    if (need > t->member_count)
        return "too few pods exist";
    if (need <= 1)
        return "no pending pod fits";
    const uint32_t pod = t->members[0].pod, class_id = c->pods.v[pod].class_id;
    for (uint32_t i = 1; i < t->member_count; i++)
        if (c->pods.v[t->members[i].pod].class_id != class_id)
            return NULL;
    if (c->pods_matter || mst_cluster_class(c, class_id)->needs) {
        const struct mst_probe_class *class = mst_probe_class(&s->probe, pod);
        const struct mst_links *links = mst_probe_links(&s->probe, class, pod);
        bool exact = !class->stateful;
        for (uint32_t i = 0; i < links->n; i++) {
            const struct mst_link *link = &links->v[i];
            exact &= (link->kind == MST_LINK_REPELS && link->key == links->v[0].key) ||
                     (link->kind == MST_LINK_SPREADS && links->n == 1);
        }
        if (!exact)
            return NULL;
    }
    return "the pods are identical, so no other order or choice of nodes fits more";
}

/*
 * The solver finds a lack of devices only by trying, which a search for victims would repeat in
 * every domain. Other callers want the solver's words for what is missing.
 */
static bool lacks_devices(const struct search *s, const struct mst_group_try *t)
{
    const struct mst_cluster *c = s->placer->cluster;
    const uint32_t last = t->members[t->member_count - 1].pod;
    struct mst_domain_tally tally = { 0 };
    struct mst_need need;
    if (!s->scope.required_only ||
        !mst_devices_needed(c->devices, mst_cluster_class(c, c->pods.v[last].class_id)) ||
        !mst_need_init(&need, s->placer, t))
        return false;
    mst_domain_tally_reset(&tally, s->placer->fw->view.nodes, need.domain_key);
    for (uint32_t i = 0; i < mst_node_set_size(s->scope.nodes, &c->nodes) && tally.max < need.count;
         i++) {
        const uint32_t row = mst_node_set_row(s->scope.nodes, i);
        mst_domain_tally_add(&tally, row, mst_need_room(&need, c, row, NULL, 0));
    }
    const bool lacks = tally.max < need.count;
    mst_need_done(&need);
    mst_domain_tally_done(&tally);
    return lacks;
}

/* The search was blocked by other plugins than the greedy pass, whose events requeue too. */
static void note_rejecters(struct search *s, struct mst_group_try *t)
{
    for (uint32_t i = 0; i < t->member_count; i++) {
        const uint32_t id = s->placer->cluster->pods.v[t->members[i].pod].class_id;
        if (id < s->probe.by_class.n && s->probe.by_class.v[id])
            t->members[i].other_slots |= s->probe.by_class.v[id]->rejecters;
    }
}

/* Returns whether the pods, now with their volumes, can make the solution's moves. */
static bool solution_holds(struct search *s)
{
    uint32_t made = 0;
    for (; made < s->solution.move_count; made++) {
        const struct mst_move *move = &s->solution.moves[made];
        const uint32_t pod = s->quorums.v[move->quorum].pods[move->member];
        struct mst_probe_class *class = mst_probe_class(&s->probe, pod);
        if (!mst_probe_fits(&s->probe, class, pod, move->node) ||
            !mst_probe_push(&s->probe, class, pod, move->node, move->devices))
            break;
    }
    const bool holds = made == s->solution.move_count;
    while (made)
        mst_probe_pop(&s->probe, s->solution.moves[--made].node);
    s->solution.order_matters = true; /* Reserve assumes volumes. */
    return holds;
}

static mst_search_result search_tree(struct search *s, struct mst_group_try *t,
                                     const uint32_t *pods, struct mst_str *ret_proof)
{
    s->slots.n = s->quorums.n = 0;
    (void)add_slots(s, t, pods);
    return decide(s, ret_proof);
}

/* Members with a claim each are searched without volumes first, which makes them equal again. */
static mst_search_result search_members(struct search *s, struct mst_group_try *t,
                                        const uint32_t *pods, struct mst_str *ret_proof)
{
    struct mst_hidden_volumes hidden;
    if (!mst_volumes_hide(s->placer->cluster, pods, t->member_count, s->placer->arena, &hidden))
        return search_tree(s, t, pods, ret_proof);
    const int64_t budget = s->probe.limit;
    const mst_search_result result = search_tree(s, t, pods, ret_proof);
    if (result == MST_SEARCH_INFEASIBLE)
        note_rejecters(s, t);
    mst_probe_forget_classes(&s->probe);
    mst_volumes_reveal(&hidden);
    if (result == MST_SEARCH_INFEASIBLE || (result == MST_SEARCH_PLACED && solution_holds(s)))
        return result;
    s->probe.limit = s->probe.steps + budget; /* The first search takes nothing from this one. */
    return search_tree(s, t, pods, ret_proof);
}

static struct mst_search_outcome run(struct search *s, struct mst_group_try *t)
{
    const struct mst_placer *placer = s->placer;
    struct mst_cluster *c = placer->cluster;
    const uint32_t groups = count_groups(t);
    uint32_t *pods = MST_NEW_N(placer->arena, uint32_t, t->member_count);
    const uint64_t changes = mst_nodes_change_end(&c->nodes);
    const uint32_t savepoint = mst_txn_begin(c);
    for (uint32_t i = 0; i < t->member_count; i++) {
        pods[i] = t->members[i].pod;
        mst_cluster_nominate(c, pods[i], MST_SYM_NONE);
    }
    s->slots.v = MST_NEW_N(placer->arena, struct slot, groups);
    s->quorums.v = MST_NEW_N(placer->arena, struct mst_quorum, groups);
    struct mst_str proof = MST_STR("");
    struct mst_search_outcome outcome = { .result = search_members(s, t, pods, &proof),
                                          .searched = true };
    mst_txn_rollback(c, savepoint);
    mst_nodes_forget_changes(&c->nodes, changes);
    outcome.steps = s->probe.steps;
    mst_placer_charge(placer, outcome.steps);
    if (mst_devices_exhausted(c->devices) ||
        (outcome.result == MST_SEARCH_PLACED && !assume_solution(s, false) &&
         !(c->limits && assume_solution(s, true))))
        outcome.result = MST_SEARCH_EXHAUSTED;
    if (outcome.result == MST_SEARCH_PLACED) {
        complete(s, s->slots.v);
        outcome.text = MST_STR("placed by search: the pods do not fit in queue order");
    } else if (outcome.result == MST_SEARCH_INFEASIBLE) {
        outcome.text = mst_arena_printf(placer->arena, "proven infeasible: %.*s", MST_ARG(proof));
    } else if (mst_probe_exhausted(&s->probe)) {
        outcome.text = MST_STR("search budget exhausted: a placement may exist");
    } else {
        outcome.text = MST_STR(
            "search incomplete: a placement may exist with another choice of volumes or devices");
    }
    return outcome;
}

void mst_search(const struct mst_placer *placer, struct mst_group_try *t, struct mst_scope scope)
{
    mst_assert(t->code == MST_UNSCHEDULABLE && !t->waits);
    if (!is_searchable(placer, t) || mst_devices_exhausted(placer->cluster->devices))
        return;
    struct search s = { .placer = placer, .scope = scope };
    mst_probe_init(&s.probe, placer);
    s.probe.limit = MST_MIN(placer->fw->budgets.search, *placer->steps / 2);
    const char *proof = greedy_proof(&s, t);
    if (!proof && lacks_devices(&s, t))
        proof = "too few nodes have room and free devices";
    struct mst_search_outcome outcome = { .result = MST_SEARCH_INFEASIBLE };
    if (proof)
        outcome.text = mst_arena_printf(placer->arena, "proven infeasible: %s", proof);
    else
        outcome = run(&s, t);
    t->search = outcome;
    if (outcome.searched && outcome.result != MST_SEARCH_PLACED)
        note_rejecters(&s, t);
    mst_probe_done(&s.probe);
    mst_arena_done(&s.scratch);
}
