/*
 * clear.c - the running pods that are in the way, among those that a rule allows. Unlike
 * preemption it can choose by end time, and find other nodes for them.
 *
 * Members are placed one by one. For one without a node, the node that lacks least is emptied and
 * as many of its pods as possible are reprieved. The set is small, but not proven minimal.
 */
#include "base/sort.h"
#include "remedy/remedy_internal.h"

enum { VICTIMS_MAX = 512, MISSES_MAX = 64, DOMAINS_MAX = 4 };

struct candidate {
    uint32_t row, rank; /* a node, or an index of domains */
    double cost;
};

struct clearing {
    struct mst_advisor *a;
    const struct mst_shortfall *s;
    const bool *allowed;
    const struct mst_node_set *domain; /* NULL: where each member was tried */
    /* The candidates of one class within one set. */
    MST_LIST(struct candidate) candidates;
    const struct mst_node_set *set;
    uint32_t class_id, at;
    mst_row_list victims;
};

static int cheapest_first(const void *a, const void *b, void *ctx)
{
    const struct candidate *x = a, *y = b;
    (void)ctx;
    if (x->cost != y->cost)
        return x->cost < y->cost ? -1 : 1;
    return x->rank < y->rank ? -1 : 1;
}

static void list_candidates(struct clearing *x, uint32_t pod)
{
    struct mst_advisor *a = x->a;
    const struct mst_usage *u = mst_cluster_usage(a->cluster, mst_advisor_class(a, pod)->usage);
    const struct mst_eval *eval = mst_eval_of(a->placer.evals, a->placer.fw, pod);
    const uint32_t n = eval->pre_code == MST_SUCCESS ? mst_node_set_size(x->set, a->nodes) : 0;
    const uint32_t devices = mst_framework_slot(a->placer.fw, "DynamicResources");
    x->candidates.n = x->at = 0;
    a->steps -= n;
    for (uint32_t i = 0; i < n; i++) {
        const uint32_t row = mst_node_set_row(x->set, i);
        const mst_verdict v = eval->verdict[row];
        if (v & MST_VERDICT_UNRESOLVABLE && mst_verdict_slot(v) != devices)
            continue;
        double cost = a->nodes->pod_count[row] / 1e4; /* breaks ties */
        for (uint32_t k = 0; k < u->amounts.n; k++) {
            const int64_t lack =
                u->amounts.v[k].amount - mst_nodes_free(a->nodes, u->amounts.v[k].resource, row);
            cost += (double)MST_MAX(lack, 0) / (double)u->amounts.v[k].amount;
        }
        x->candidates.v[x->candidates.n++] =
            (struct candidate){ row, mst_nodes_rank(a->nodes)[row], cost };
    }
    mst_sort(x->candidates.v, x->candidates.n, sizeof(*x->candidates.v), cheapest_first, NULL);
}

static bool pick_in(struct mst_advisor *a, uint32_t pod, const struct mst_node_set *set,
                    bool assume)
{
    const struct mst_scope scope = { .nodes = set };
    struct mst_pick pick;
    a->steps -= 1 + (a->cluster->pods_matter ? a->node_count / MST_CHEAP_PER_STEP : 0);
    mst_placer_pick(&a->placer, pod, scope, &pick);
    return pick.code == MST_SUCCESS &&
           (!assume || mst_placer_assume(&a->placer, pod, scope, &pick));
}

static int reprieve_order(const void *a, const void *b, void *ctx)
{
    const struct mst_cluster *c = ctx;
    const struct mst_pod_row *x = &c->pods.v[*(const uint32_t *)a],
                             *y = &c->pods.v[*(const uint32_t *)b];
    if (x->deleting != y->deleting)
        return x->deleting - y->deleting;
    if (x->priority != y->priority)
        return x->priority > y->priority ? -1 : 1;
    if ((x->group == MST_ROW_NONE) != (y->group == MST_ROW_NONE))
        return x->group == MST_ROW_NONE ? 1 : -1;
    return mst_str_cmp(x->name, y->name);
}

static mst_row_list evictable(const struct clearing *x, uint32_t row)
{
    struct mst_advisor *a = x->a;
    struct mst_cluster *c = a->cluster;
    mst_row_list pods = { MST_NEW_N(&a->arena, uint32_t, c->nodes.pod_count[row]), 0 };
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!(p->assigned || p->assumed) || p->per_node || p->priority > MST_USER_PRIORITY_MAX)
            continue;
        if (x->allowed ? x->allowed[pod] : !mst_advisor_owns(a, pod))
            pods.v[pods.n++] = pod;
    }
    mst_sort(pods.v, pods.n, sizeof(*pods.v), reprieve_order, c);
    return pods;
}

/* Assumes the pod on the node if evictions there allow it. */
static bool clear_node(struct clearing *x, uint32_t pod, uint32_t row)
{
    struct mst_advisor *a = x->a;
    const struct mst_node_set node = { .rows = &row, .n = 1 };
    const mst_row_list pods = evictable(x, row);
    const uint32_t savepoint = mst_txn_begin(a->cluster), before = x->victims.n;
    for (uint32_t i = 0; i < pods.n; i++)
        mst_cluster_unplace(a->cluster, pods.v[i]);
    const bool helps = pick_in(a, pod, &node, false);
    for (uint32_t i = 0; helps && i < pods.n; i++) {
        mst_cluster_place(a->cluster, pods.v[i], row);
        if (x->victims.n == VICTIMS_MAX || pick_in(a, pod, &node, false))
            continue;
        mst_cluster_unplace(a->cluster, pods.v[i]);
        x->victims.v[x->victims.n++] = pods.v[i];
    }
    if (!helps || !pick_in(a, pod, &node, true)) {
        mst_placer_rollback(&a->placer, (struct mst_scope){ 0 }, savepoint);
        x->victims.n = before;
        return false;
    }
    mst_txn_commit(a->cluster, savepoint);
    return true;
}

static bool place_member(struct clearing *x, const struct mst_member *m)
{
    const struct mst_node_set *set = x->domain ? x->domain : m->nodes;
    const uint32_t class_id = x->a->cluster->pods.v[m->pod].class_id;
    if (pick_in(x->a, m->pod, set, true))
        return true;
    if (class_id != x->class_id || set != x->set) {
        x->class_id = class_id;
        x->set = set;
        list_candidates(x, m->pod);
    }
    for (uint32_t i = 0; i < x->candidates.n && i < MISSES_MAX; i++)
        if (clear_node(x, m->pod, x->candidates.v[x->at++ % x->candidates.n].row))
            return true;
    return false;
}

/* Of each PodGroup as many as it needs; first the members that had found a node. */
static bool place_members(struct clearing *x)
{
    struct mst_advisor *a = x->a;
    const struct mst_group_try *t = &x->s->attempt;
    uint32_t *placed = MST_NEW_N(&a->arena, uint32_t, a->cluster->groups.n + 1);
    for (uint32_t i = 0; i < 2 * t->member_count; i++) {
        const struct mst_member *m = &t->members[i < t->member_count ? i : i - t->member_count];
        uint32_t *count = &placed[MST_MIN(a->cluster->pods.v[m->pod].group, a->cluster->groups.n)];
        if (mst_member_fitted(m) != (i < t->member_count) ||
            *count >= mst_advisor_needed(a, m->pod))
            continue;
        if (a->steps <= 0 || !place_member(x, m))
            return false;
        ++*count;
    }
    return true;
}

/* ---- moving ---- */

static bool can_host(const struct mst_advisor *a, const struct mst_pod_row *p, uint32_t home,
                     uint32_t row)
{
    const struct mst_usage *u = mst_cluster_usage(a->cluster, p->usage);
    return mst_fit_count(a->nodes, u, row, MST_FIT_ALL) && row != home &&
           !a->nodes->unschedulable[row] && !a->nodes->anti_pod_count[row] &&
           !a->nodes->nominated_count[row] &&
           a->nodes->pod_count[row] < a->nodes->pods_allowed[row] &&
           !(u->ports.n && a->nodes->port_pod_count[row]) &&
           (a->nodes->taint_set[row] == a->nodes->taint_set[home] ||
            !a->nodes->taint_sets.v[a->nodes->taint_set[row]].n);
}

/* A node for each victim, or none. Running pods have no class, so only unconstrained ones move. */
static mst_row_list find_destinations(struct clearing *x)
{
    struct mst_cluster *c = x->a->cluster;
    mst_row_list to = { MST_NEW_N(&x->a->arena, uint32_t, x->victims.n), 0 };
    for (uint32_t i = 0; i < x->victims.n; i++) {
        const struct mst_pod_row *p = &c->pods.v[x->victims.v[i]];
        if (p->constrained || p->volumes || p->group != MST_ROW_NONE || p->deleting)
            return (mst_row_list){ 0 };
        const uint32_t home = mst_nodes_row(&c->nodes, p->node_name);
        uint32_t row = 0;
        while (row < c->nodes.count && !can_host(x->a, p, home, row))
            row++;
        if (row == c->nodes.count)
            return (mst_row_list){ 0 };
        mst_cluster_place(c, x->victims.v[i], row);
        to.v[to.n++] = row;
    }
    return to;
}

/* ---- domains ---- */

static mst_row_list clear_domain(struct clearing x, const struct mst_draft *base,
                                 mst_row_list *ret_destinations)
{
    struct mst_advisor *a = x.a;
    x.class_id = UINT32_MAX;
    x.candidates.v = MST_NEW_N(&a->arena, struct candidate, a->node_count);
    x.victims = mst_advisor_rows(a, VICTIMS_MAX);
    mst_draft_load(a, base);
    const uint32_t savepoint = mst_txn_begin(a->cluster);
    if (!place_members(&x))
        x.victims.n = 0;
    if (ret_destinations)
        *ret_destinations = find_destinations(&x);
    mst_placer_rollback(&a->placer, (struct mst_scope){ 0 }, savepoint);
    return x.victims;
}

mst_row_list mst_remedy_clear(struct mst_advisor *a, const struct mst_draft *base,
                              const struct mst_shortfall *s, const bool *allowed,
                              mst_row_list *ret_destinations)
{
    const struct mst_domain_result *d = &s->attempt.domains;
    struct clearing x = { .a = a, .s = s, .allowed = allowed };
    if (a->entity.kind != MST_ENTITY_GROUP || d->key == MST_SYM_NONE)
        return clear_domain(x, base, ret_destinations);
    struct candidate *order = MST_NEW_N(&a->arena, struct candidate, d->fits.n);
    for (uint32_t i = 0; i < d->fits.n; i++) {
        const struct mst_node_set *set = d->fits.v[i].nodes;
        uint32_t eligible = 0;
        for (uint32_t k = 0; k < set->n; k++)
            eligible += !s->blocks[set->rows[k]];
        order[i] = (struct candidate){ i, i, 1.0 / (2 + eligible) - d->fits.v[i].placed };
    }
    mst_sort(order, d->fits.n, sizeof(*order), cheapest_first, NULL);
    mst_row_list victims = { 0 };
    for (uint32_t i = 0; i < d->fits.n && i < DOMAINS_MAX && !victims.n; i++) {
        x.domain = d->fits.v[order[i].row].nodes;
        victims = clear_domain(x, base, ret_destinations);
    }
    return victims;
}
