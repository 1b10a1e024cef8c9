/*
 * solver.c - the solver's stages, cheapest first, and the last of them: backtracking pod by pod.
 *
 * Pods whose order can matter (required affinity, spreading) are placed first, in every order, and
 * a set of assignments is visited once. The others follow in a fixed order: equal pods take nodes
 * in ascending order, and of the unused nodes of one type only the first is tried.
 */
#include "placement/solver_internal.h"

/* The next move to try after a partial solution. */
struct frame {
    uint32_t demand, node;
    uint64_t state; /* hash of the set of assignments */
    bool bounded;
};

static bool has_earlier_twin(const struct mst_problem *p, uint32_t node)
{
    const struct mst_candidate_node *n = &p->nodes.v[node];
    return node > 0 && !n->used && !n[-1].used && n[-1].type == n->type;
}

/* Whether the quorums can be completed by a next move of a demand after this one. */
static bool may_pass_over(const struct mst_problem *p, uint32_t demand)
{
    if (demand + 1 < p->ordered_count)
        return true;
    for (uint32_t d = demand < p->ordered_count ? 0 : demand; d <= demand; d++)
        if (p->demands.v[d].later < p->missing[p->demands.v[d].quorum])
            return false;
    return true;
}

/* Makes the frame's next possible move and starts the frame after it. False: there is none. */
static bool advance(struct mst_problem *p, struct frame *f, struct mst_map *visited)
{
    for (; f->demand < p->demands.n; f->demand++, f->node = 0) {
        const struct mst_demand *d = &p->demands.v[f->demand];
        const bool ordered = f->demand < p->ordered_count;
        const bool useful = d->left && (ordered || p->missing[d->quorum] > 0);
        while (useful && f->node < p->nodes.n && !mst_probe_exhausted(p->probe)) {
            const uint32_t node = f->node++, move[] = { f->demand, node };
            const uint64_t state = ordered ? f->state + mst_hash(move, sizeof(move)) : 0;
            const struct mst_str key = { (const char *)&state, sizeof(state) };
            p->probe->steps += ordered || node % MST_CHEAP_PER_STEP == 0;
            if (has_earlier_twin(p, node) || (ordered && mst_map_has(visited, key)) ||
                !mst_problem_push(p, f->demand, node))
                continue;
            if (ordered) {
                mst_map_set(visited, key, 0);
                f[1] = (struct frame){ .state = state };
            } else {
                f[1] = (struct frame){ .demand = f->demand, .node = node };
            }
            return true;
        }
        if (!may_pass_over(p, f->demand))
            break;
    }
    return false;
}

/* Bounds are checked only once a move has failed, so an easy problem does not pay for them. */
static bool is_hopeless(struct mst_problem *p, struct frame *f)
{
    struct mst_shortage unused;
    if (f->bounded)
        return false;
    f->bounded = true;
    return !mst_bound_capacities(p, f->demand < p->ordered_count ? 0 : f->demand, &unused);
}

/* Without `backtracks` this is first fit decreasing. */
static mst_search_result descend(struct mst_problem *p, bool backtracks)
{
    MST_AUTO(mst_map) visited = { 0 };
    struct frame *frames = MST_NEW_N(p->arena, struct frame, p->pod_count + 1);
    while (p->missing_total) {
        if (advance(p, &frames[p->depth], &visited))
            continue;
        do {
            if (!backtracks || mst_probe_exhausted(p->probe))
                return MST_SEARCH_EXHAUSTED;
            if (!p->depth)
                return MST_SEARCH_INFEASIBLE;
            mst_problem_pop(p);
        } while (is_hopeless(p, &frames[p->depth]));
    }
    return MST_SEARCH_PLACED;
}

/* Plugins take the first volumes or devices that match, and only one order of classes was tried. */
static bool allocation_order_matters(const struct mst_problem *p)
{
    uint32_t stateful = 0;
    bool allocates = p->reserved;
    for (uint32_t d = 0; d < p->demands.n; d++) {
        const struct mst_probe_class *class = p->demands.v[d].class;
        stateful += class->stateful;
        allocates |=
            (mst_cluster_class(p->cluster, class->eval->class_id)->needs & MST_NEEDS_CLAIMS) != 0;
    }
    return allocates && stateful > 1;
}

static mst_search_result run_stages(struct mst_problem *p, struct mst_shortage *shortage)
{
    if (!mst_bound_totals(p, shortage))
        return MST_SEARCH_INFEASIBLE;
    if (!mst_problem_link(p))
        return MST_SEARCH_EXHAUSTED;
    if (descend(p, false) == MST_SEARCH_PLACED)
        return MST_SEARCH_PLACED;
    while (p->depth)
        mst_problem_pop(p);
    if (!mst_problem_classify(p))
        return MST_SEARCH_EXHAUSTED;
    if (!mst_bound_capacities(p, 0, shortage))
        return MST_SEARCH_INFEASIBLE;
    mst_search_result result = mst_pack(p);
    if (result == MST_SEARCH_EXHAUSTED)
        result = descend(p, true);
    p->incomplete = result == MST_SEARCH_INFEASIBLE && allocation_order_matters(p);
    return p->incomplete ? MST_SEARCH_EXHAUSTED : result;
}

void mst_solve(struct mst_probe *probe, const struct mst_quorum *quorums, uint32_t n,
               struct mst_arena *arena, struct mst_solution *out)
{
    struct mst_problem p;
    mst_problem_init(&p, probe, quorums, n, arena);
    *out = (struct mst_solution){ 0 };
    out->result = run_stages(&p, &out->shortage);
    if (p.incomplete) {
        mst_problem_done(&p);
        mst_problem_init(&p, probe, quorums, n, arena);
        p.reversed = true;
        if (run_stages(&p, &out->shortage) == MST_SEARCH_PLACED)
            out->result = MST_SEARCH_PLACED;
    }
    if (out->result == MST_SEARCH_PLACED) {
        mst_assert(p.missing_total == 0);
        uint32_t *taken = MST_NEW_N(arena, uint32_t, p.demands.n);
        out->moves = MST_NEW_N(arena, struct mst_move, p.depth);
        out->move_count = p.depth;
        out->order_matters = p.ordered_count > 0;
        for (uint32_t i = 0; i < p.depth; i++) {
            const struct mst_demand *d = &p.demands.v[p.path[i].demand];
            out->moves[i] = (struct mst_move){ d->quorum, d->members[taken[p.path[i].demand]++],
                                               p.nodes.v[p.path[i].node].row };
            out->order_matters |= d->class->stateful;
        }
    }
    mst_problem_done(&p);
}

bool mst_plainly_full(struct mst_probe *probe, const struct mst_quorum *quorums, uint32_t n,
                      struct mst_arena *arena, struct mst_shortage *out)
{
    struct mst_problem p;
    mst_problem_init(&p, probe, quorums, n, arena);
    const bool full = !mst_bound_totals(&p, out);
    mst_problem_done(&p);
    return full;
}
