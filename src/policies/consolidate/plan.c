/*
 * plan.c - see plan.h.
 *
 * The job's members are placed one by one. For one without a node, nodes are tried in the order of
 * the pods that they would lose: all movable units leave, as many as possible are reprieved, and
 * the rest must fit elsewhere, together with the units chosen before.
 */
#include "base/sort.h"
#include "cluster/budgets.h"
#include "cluster/closing.h"
#include "cluster/movable.h"
#include "cluster/nominees.h"
#include "consolidate/plan_internal.h"
#include "context/context.h"
#include "dra/renewal.h"
#include "share/pools.h"

enum { STEPS_MAX = 200000, PLACEMENT_STEPS = 20000, DOMAINS_MAX = 4 };

static const struct mst_scope everywhere;

/* ---- the job ---- */

/* Of each PodGroup, the first pods that bring it to its minimum. */
static struct mst_popped needed_members(const struct mst_cluster *c, const struct mst_popped *job,
                                        struct mst_arena *arena)
{
    uint32_t *pods = MST_NEW_N(arena, uint32_t, job->pod_count), n = 0;
    MST_AUTO(mst_map) taken = { 0 };
    for (uint32_t i = 0; i < job->pod_count; i++) {
        const struct mst_pod_row *p = &c->pods.v[job->pods[i]];
        if (p->deleting || p->evictions)
            continue;
        if (p->group != MST_ROW_NONE) {
            const struct mst_group_row *g = &c->groups.v[p->group];
            const struct mst_str key = { (const char *)&p->group, sizeof(p->group) };
            const int64_t needed =
                g->policy == MST_POLICY_GANG ? g->min_count - g->scheduled_count : 1;
            uint64_t count = 0;
            (void)mst_map_get(&taken, key, &count);
            if ((int64_t)count >= needed)
                continue;
            mst_map_set(&taken, key, count + 1);
        }
        pods[n++] = job->pods[i];
    }
    return (struct mst_popped){ .entity = job->entity, .pods = pods, .pod_count = n };
}

static bool all_free_suffices(struct mst_estimates *estimates, const struct mst_popped *job,
                              struct mst_arena *arena)
{
    const struct mst_nodes *nodes = &estimates->cards.cluster->nodes;
    const uint32_t cards = nodes->resource_count;
    double *wanted = MST_NEW_N(arena, double, cards + 1);
    for (uint32_t i = 0; i < job->pod_count; i++) {
        const mst_request_amounts list = mst_estimate_requests(estimates, job->pods[i]);
        for (uint32_t k = 0; k < list.n; k++)
            wanted[MST_MIN(list.v[k].resource, cards)] += list.v[k].amount;
    }
    for (uint32_t r = cards + 1; r-- > 0;) {
        for (uint32_t row = 0; row < nodes->count && wanted[r] > 0; row++)
            wanted[r] -=
                MST_MAX(mst_estimate_free(estimates, row, r == cards ? MST_RES_CARDS : r), 0.0);
        if (wanted[r] > 0)
            return false;
    }
    return job->pod_count > 0;
}

bool mst_free_capacity_suffices(const struct mst_engine *engine, const struct mst_popped *job,
                                struct mst_arena *arena)
{
    const struct mst_popped needed = needed_members(&engine->cluster, job, arena);
    MST_AUTO(mst_estimates) estimates = mst_estimates_of(engine, job->pods[0], arena);
    return all_free_suffices(&estimates, &needed, arena);
}

/* ---- real placements ---- */

static bool pick(struct mst_mover *m, uint32_t pod, const struct mst_node_set *nodes, bool assume)
{
    const struct mst_scope scope = { .nodes = nodes };
    struct mst_placer placer = m->placer;
    struct mst_pick result;
    placer.fw = &m->engine->frameworks[m->cluster->pods.v[pod].profile];
    m->steps -= 1 + (nodes && !m->cluster->pods_matter ? nodes->n : m->cluster->nodes.count) /
                        MST_CHEAP_PER_STEP;
    mst_placer_pick(&placer, pod, scope, &result);
    return result.code == MST_SUCCESS &&
           (!assume || mst_placer_assume(&placer, pod, scope, &result));
}

/* The caller rolls back. A group that is refused is left untried, with an error. */
static struct mst_group_try place_group(struct mst_mover *m, const struct mst_popped *group,
                                        struct mst_scope scope)
{
    struct mst_group_try t = mst_group_try_of(m->engine, group);
    struct mst_placer placer = m->placer;
    int64_t steps = PLACEMENT_STEPS;
    placer.fw = t.fw;
    placer.steps = &steps;
    if (mst_group_refusal(m->engine, &t).p)
        t.code = MST_ERROR;
    else
        mst_place(&placer, &t, scope);
    m->steps -= 1 + PLACEMENT_STEPS - steps + m->cluster->nodes.count / MST_CHEAP_PER_STEP;
    return t;
}

/* Places all of the pods, and appends their nodes to `out` unless that is NULL. */
static bool place(struct mst_mover *m, const struct mst_popped *what, mst_pod_nodes *out)
{
    bool placed = mst_ref_is_group(what->entity)
                      ? place_group(m, what, everywhere).code == MST_SUCCESS
                      : pick(m, what->pods[0], NULL, true);
    for (uint32_t i = 0; i < what->pod_count && placed; i++) {
        const uint32_t node = m->cluster->pods.v[what->pods[i]].node;
        placed = node != MST_ROW_NONE;
        if (out)
            out->v[out->n++] = (struct mst_pod_node){ what->pods[i], node };
    }
    return placed;
}

static void take_off(struct mst_mover *m, mst_pod_rows pods)
{
    for (uint32_t i = 0; i < pods.n; i++)
        mst_cluster_unplace(m->cluster, pods.v[i]);
    m->steps -= pods.n;
}

static void put_back(struct mst_mover *m, mst_pod_rows pods)
{
    struct mst_cluster *c = m->cluster;
    for (uint32_t i = 0; i < pods.n; i++)
        mst_cluster_place(c, pods.v[i], mst_nodes_row(&c->nodes, c->pods.v[pods.v[i]].node_name));
}

static mst_pod_rows pods_of(const struct mst_mover *m, mst_pod_rows units)
{
    mst_pod_rows pods = { 0 };
    for (uint32_t i = 0; i < units.n; i++)
        pods.n += m->units.v[units.v[i]].pods.n;
    pods.v = MST_NEW_N(m->placer.arena, uint32_t, pods.n);
    for (uint32_t i = 0, n = 0; i < units.n; i++)
        for (uint32_t k = 0; k < m->units.v[units.v[i]].pods.n; k++)
            pods.v[n++] = m->units.v[units.v[i]].pods.v[k];
    return pods;
}

static int largest_first(const void *a, const void *b, void *ctx)
{
    const struct mst_move_unit *x = (struct mst_move_unit *)ctx + *(const uint32_t *)a,
                               *y = (struct mst_move_unit *)ctx + *(const uint32_t *)b;
    return (x->size * y->pods.n < y->size * x->pods.n) -
           (x->size * y->pods.n > y->size * x->pods.n);
}

/* Returns true if the pod, where it is placed, has ignored a nomination for its lower priority. */
static bool passes_nominee(const struct mst_cluster *c, uint32_t pod)
{
    uint32_t other = mst_cluster_nominated_first(c, c->pods.v[pod].node);
    while (other != MST_ROW_NONE && (c->pods.v[other].nominee == MST_NOMINEE_RESERVED ||
                                     mst_nominee_blocks(c, other, mst_pod_ref(pod))))
        other = c->pods.v[other].nominated_next;
    return other != MST_ROW_NONE;
}

/* Lets pods that are off their nodes stand for their replacements, which need new devices. */
static struct mst_renewal **renew(struct mst_mover *m, mst_pod_rows pods)
{
    struct mst_renewal **claims = MST_NEW_N(m->placer.arena, struct mst_renewal *, pods.n);
    for (uint32_t i = 0; i < pods.n; i++) {
        mst_movable_set_pending(m->cluster, pods.v[i], true);
        claims[i] = mst_renewal_begin(m->cluster->devices, pods.v[i], m->placer.arena);
    }
    return claims;
}

static void end_renewal(struct mst_mover *m, mst_pod_rows pods, struct mst_renewal **claims)
{
    for (uint32_t i = 0; i < pods.n; i++) {
        mst_movable_set_pending(m->cluster, pods.v[i], false);
        mst_renewal_end(m->cluster->devices, pods.v[i], claims[i]);
    }
}

/* Whether units that are off their nodes may go, and all find other ones. Changes nothing. */
static bool fit_elsewhere(struct mst_mover *m, mst_pod_rows units, mst_pod_nodes *out)
{
    const mst_pod_rows pods = pods_of(m, units);
    if (pods.n > m->rules->pods_max || mst_budget_exceeded(m->cluster, pods.v, pods.n))
        return false;
    uint32_t *order = MST_NEW_N(m->placer.arena, uint32_t, units.n);
    for (uint32_t i = 0; i < units.n; i++)
        order[i] = units.v[i];
    mst_sort(order, units.n, sizeof(*order), largest_first, m->units.v);
    /* Team queues would remember these pods as pending; priority judges nominations instead. */
    const struct mst_victim_rule *rule = m->cluster->victim_rule;
    m->cluster->victim_rule = NULL;
    uint32_t *classes = MST_NEW_N(m->placer.arena, uint32_t, pods.n);
    for (uint32_t i = 0; i < pods.n; i++)
        classes[i] = mst_pool_keep(m->engine, pods.v[i]);
    struct mst_renewal **claims = renew(m, pods);
    const uint32_t savepoint = mst_txn_begin(m->cluster);
    /* No pod is moved to a node that it would have to leave again for maintenance. */
    const struct mst_stay stay =
        mst_stay_set(m->cluster,
                     (struct mst_stay){ .needed_s = m->cluster->has_maintenance ? INT64_MAX : 0 });
    bool fit = true;
    for (uint32_t i = 0; i < units.n && fit; i++) {
        const struct mst_move_unit *u = &m->units.v[order[i]];
        fit = place(m,
                    &(struct mst_popped){
                        .entity = u->entity, .pods = u->pods.v, .pod_count = u->pods.n },
                    out);
    }
    for (uint32_t i = 0; i < pods.n && fit; i++) /* A move takes nothing that is held. */
        fit = !passes_nominee(m->cluster, pods.v[i]);
    mst_placer_rollback(&m->placer, everywhere, savepoint);
    (void)mst_stay_set(m->cluster, stay);
    end_renewal(m, pods, claims);
    for (uint32_t i = 0; i < pods.n; i++)
        if (classes[i] != MST_ROW_NONE)
            mst_class_restore(m->cluster, pods.v[i], classes[i]);
    m->cluster->victim_rule = rule;
    return fit;
}

/*
 * The replacements may come first, and then count in the job's spreading and anti-affinity. With
 * team queues they may also have ignored a nomination that binds the job.
 */
static bool fits_after_replacements(struct mst_mover *m, mst_pod_rows pods, mst_pod_nodes moves)
{
    if (!m->cluster->pods_matter && !m->cluster->victim_rule)
        return true;
    const uint32_t savepoint = mst_txn_begin(m->cluster);
    take_off(m, pods);
    struct mst_renewal **claims = renew(m, pods);
    const uint32_t vacated = mst_txn_begin(m->cluster);
    for (uint32_t i = 0; i < moves.n; i++)
        mst_cluster_place(m->cluster, moves.v[i].pod, moves.v[i].node);
    const uint32_t replaced = mst_txn_begin(m->cluster);
    const bool fits = place(m, &m->job, NULL);
    mst_placer_rollback(&m->placer, everywhere, replaced);
    mst_txn_rollback(m->cluster, vacated);
    end_renewal(m, pods, claims);
    mst_placer_rollback(&m->placer, everywhere, savepoint);
    return fits;
}

/* The plan that moves exactly these units; it has no moves if that does not work. */
static struct mst_move_plan verify(struct mst_mover *m, mst_pod_rows units)
{
    const mst_pod_rows pods = pods_of(m, units);
    struct mst_move_plan plan = {
        .moves.v = MST_NEW_N(m->placer.arena, struct mst_pod_node, pods.n),
        .members.v = MST_NEW_N(m->placer.arena, struct mst_pod_node, m->job.pod_count),
    };
    const uint32_t savepoint = mst_txn_begin(m->cluster);
    take_off(m, pods);
    if (!place(m, &m->job, &plan.members) || !fit_elsewhere(m, units, &plan.moves))
        plan.moves.n = 0;
    mst_placer_rollback(&m->placer, everywhere, savepoint);
    if (plan.moves.n && !fits_after_replacements(m, pods, plan.moves))
        plan.moves.n = 0;
    return plan;
}

/* ---- the search within one domain ---- */

struct search {
    struct mst_mover *m;
    mst_pod_rows chosen; /* units */
    uint8_t *failed;     /* [row]: a bit for each order of its units */
    struct mst_clearance *clearances;
};

static int cheapest_first(const void *a, const void *b, void *ctx)
{
    const struct mst_clearance *x = a, *y = b;
    const uint32_t *rank = ctx;
    if (x->pods != y->pods)
        return x->pods < y->pods ? -1 : 1;
    if (x->size != y->size)
        return x->size < y->size ? -1 : 1;
    return (rank[x->row] > rank[y->row]) - (rank[x->row] < rank[y->row]);
}

static uint32_t list_clearances(struct search *s, uint32_t member, const struct mst_node_set *set)
{
    struct mst_mover *m = s->m;
    struct mst_nodes *nodes = &m->cluster->nodes;
    const struct mst_eval *eval = mst_eval_of(m->placer.evals, m->placer.fw, member);
    const uint32_t size = eval->pre_code == MST_SUCCESS ? mst_node_set_size(set, nodes) : 0;
    uint32_t n = 0;
    for (uint32_t i = 0; i < size; i++) {
        const uint32_t row = mst_node_set_row(set, i);
        struct mst_clearance few = { .row = row }, small = { .row = row, .small_first = true };
        m->steps -= 1 + nodes->pod_count[row] / MST_CHEAP_PER_STEP;
        if (eval->verdict[row] & MST_VERDICT_UNRESOLVABLE ||
            !mst_clearance_estimate(m, &few, member))
            continue;
        if (!(s->failed[row] & 1))
            s->clearances[n++] = few;
        if (!(s->failed[row] & 2) && mst_clearance_estimate(m, &small, member) &&
            (small.pods != few.pods || small.size != few.size))
            s->clearances[n++] = small;
    }
    mst_sort(s->clearances, n, sizeof(*s->clearances), cheapest_first,
             (void *)mst_nodes_rank(nodes));
    return n;
}

/* Assumes the member on the node if moves allow it. */
static bool clear_node(struct search *s, uint32_t member, struct mst_clearance clearance)
{
    struct mst_mover *m = s->m;
    const struct mst_node_set node = { .rows = &clearance.row, .n = 1 };
    mst_pod_rows units = mst_clearance_units(m, clearance, member);
    const uint32_t savepoint = mst_txn_begin(m->cluster), before = s->chosen.n, all = units.n;
    units.n = 0;
    for (uint32_t i = 0; i < all; i++) {
        const mst_pod_rows pods = m->units.v[units.v[i]].pods;
        if (!mst_budget_exceeded(m->cluster, pods.v, pods.n))
            units.v[units.n++] = units.v[i];
    }
    take_off(m, pods_of(m, units));
    const bool helps = pick(m, member, &node, false);
    for (uint32_t i = units.n; helps && i-- > 0;) {
        put_back(m, m->units.v[units.v[i]].pods);
        if (pick(m, member, &node, false))
            continue;
        take_off(m, m->units.v[units.v[i]].pods);
        s->chosen.v[s->chosen.n++] = units.v[i];
    }
    if (helps && pick(m, member, &node, true) && fit_elsewhere(m, s->chosen, NULL)) {
        mst_txn_commit(m->cluster, savepoint);
        return true;
    }
    mst_placer_rollback(&m->placer, everywhere, savepoint);
    s->chosen.n = before;
    s->failed[clearance.row] |= clearance.small_first ? 2 : 1;
    return false;
}

static bool place_member(struct search *s, uint32_t member, const struct mst_node_set *set)
{
    if (pick(s->m, member, set, true))
        return true;
    const uint32_t n = list_clearances(s, member, set);
    for (uint32_t i = 0; i < n && s->m->steps > 0; i++)
        if (clear_node(s, member, s->clearances[i]))
            return true;
    return false;
}

/* A gang that was moved for a later member may have made an earlier move needless. */
static struct mst_move_plan prune(struct mst_mover *m, mst_pod_rows units)
{
    struct mst_move_plan best = verify(m, units);
    for (uint32_t i = units.n; best.moves.n && m->job.pod_count > 1 && m->steps > 0 && i-- > 0;) {
        const uint32_t spared = units.v[i];
        units.v[i] = units.v[--units.n];
        const struct mst_move_plan smaller = verify(m, units);
        if (smaller.moves.n)
            best = smaller;
        else
            units.v[units.n++] = spared;
    }
    return best;
}

/* Without a `domain`, each member stays within the nodes on which it was tried. */
static struct mst_move_plan search_in(struct mst_mover *m, const struct mst_group_try *failed,
                                      const struct mst_node_set *domain)
{
    struct mst_arena *arena = m->placer.arena;
    const uint32_t rows = m->cluster->nodes.count;
    struct search s = { .m = m,
                        .chosen.v = MST_NEW_N(arena, uint32_t, m->units.n),
                        .failed = MST_NEW_N(arena, uint8_t, rows),
                        .clearances = MST_NEW_N(arena, struct mst_clearance, 2 * (size_t)rows) };
    const uint32_t savepoint = mst_txn_begin(m->cluster);
    bool placed = true;
    for (uint32_t i = 0; i < failed->member_count && placed; i++)
        placed = m->steps > 0 && place_member(&s, failed->members[i].pod,
                                              domain ? domain : failed->members[i].nodes);
    mst_placer_rollback(&m->placer, everywhere, savepoint);
    return placed && s.chosen.n ? prune(m, s.chosen) : (struct mst_move_plan){ 0 };
}

/* ---- the plan ---- */

static int fullest_first(const void *a, const void *b, void *ctx)
{
    const struct mst_domain_fit *x = a, *y = b;
    (void)ctx;
    return (x->placed < y->placed) - (x->placed > y->placed);
}

/* Searches the domains that took the most members, and a few more once it has a plan. */
static struct mst_move_plan search(struct mst_mover *m, const struct mst_group_try *failed)
{
    const struct mst_domain_result *d = &failed->domains;
    struct mst_move_plan best = { 0 };
    if (d->key == MST_SYM_NONE)
        return search_in(m, failed, NULL);
    mst_sort(d->fits.v, d->fits.n, sizeof(*d->fits.v), fullest_first, NULL);
    for (uint32_t i = 0; i < d->fits.n && m->steps > 0 && (!best.moves.n || i < DOMAINS_MAX); i++) {
        const struct mst_move_plan plan = search_in(m, failed, d->fits.v[i].nodes);
        m->steps -= m->cluster->nodes.count / MST_CHEAP_PER_STEP;
        if (plan.moves.n && (!best.moves.n || plan.moves.n < best.moves.n))
            best = plan;
    }
    return best;
}

static bool fits_without(struct mst_mover *m, mst_pod_rows pods)
{
    const uint32_t savepoint = mst_txn_begin(m->cluster);
    take_off(m, pods);
    const bool fits = place(m, &m->job, NULL);
    mst_placer_rollback(&m->placer, everywhere, savepoint);
    return fits;
}

static struct mst_move_plan plan_for(struct mst_mover *m)
{
    const struct mst_move_plan none = { 0 };
    struct mst_member pod = { .pod = m->job.pods[0] };
    struct mst_group_try failed = { .members = &pod, .member_count = 1 };
    for (uint32_t i = 0; i < m->job.pod_count; i++)
        if (!mst_mover_can_place(m->engine, m->job.pods[i]))
            return none;
    mst_mover_find_units(m);
    if (!m->units.n || fits_without(m, m->leaving))
        return none;
    if (mst_ref_is_group(m->job.entity)) {
        const uint32_t savepoint = mst_txn_begin(m->cluster);
        failed = place_group(m, &m->job,
                             (struct mst_scope){ .required_only = true, .keep_going = true });
        mst_placer_rollback(&m->placer, everywhere, savepoint);
        if (failed.code != MST_UNSCHEDULABLE || failed.refused_early)
            return none;
    }
    return search(m, &failed);
}

/* A member that the plan does not need can make every attempt fail. */
static bool is_refused(struct mst_engine *engine, const struct mst_popped *job)
{
    if (!mst_ref_is_group(job->entity))
        return false;
    const struct mst_group_try t = mst_group_try_of(engine, job);
    return mst_group_refusal(engine, &t).p != NULL;
}

struct mst_move_plan mst_plan_moves(const struct mst_preview *preview,
                                    const struct mst_move_rules *rules, struct mst_arena *arena)
{
    struct mst_engine *engine = preview->engine;
    struct mst_cluster *c = &engine->cluster;
    MST_AUTO(mst_estimates) estimates = mst_estimates_of(engine, preview->popped.pods[0], arena);
    struct mst_mover m = { .engine = engine,
                           .estimates = &estimates,
                           .cluster = c,
                           .rules = rules,
                           .placer = preview->placer,
                           .steps = STEPS_MAX,
                           .job = needed_members(c, &preview->popped, arena),
                           .retry_ns = INT64_MAX };
    struct mst_asks *asks = engine->evals.asks;
    struct mst_move_plan plan = { 0 };
    mst_assert(!c->txn_depth);
    m.placer.arena = arena;
    m.placer.steps = &m.steps;
    m.placer.ties = NULL;
    m.placer.batch.batch = NULL;
    engine->evals.asks = NULL;
    if (!mst_apis_unreadable(&c->apis, MST_KIND_PDB) &&
        all_free_suffices(&estimates, &m.job, arena) && !is_refused(engine, &preview->popped))
        plan = plan_for(&m);
    engine->evals.asks = asks;
    plan.retry_ns = m.retry_ns;
    plan.steps = STEPS_MAX - m.steps;
    return plan;
}
