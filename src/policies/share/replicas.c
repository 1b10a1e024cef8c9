/*
 * replicas.c - see replicas.h.
 */
#include "share/replicas.h"

#include "cluster/victims.h"
#include "rules/rules.h"

static bool is_of_service(const struct mst_cluster *c, uint32_t pod)
{
    return pod != MST_ROW_NONE && c->pods.v[pod].runtime.service && !c->pods.v[pod].runtime.daemon;
}

static bool is_only_held(const struct mst_cluster *c, const struct mst_unit_list *list,
                         const struct mst_share_unit *u)
{
    for (uint32_t m = u->first_pod; m != MST_NO_UNIT; m = list->members.v[m].next) {
        const struct mst_pod_row *p = &c->pods.v[list->members.v[m].pod];
        if (p->assigned || p->assumed || !(mst_pod_stands_in(p) || p->inherits))
            return false;
    }
    return u->waits;
}

/* A gang goes whole, and the other exceptions have their own places in the order. */
static bool can_be_traded(const struct mst_share_unit *u)
{
    const bool is_alone = u->size == 1 && u->needs == MST_NO_UNIT && !u->elastic;
    return is_alone && !u->waits && !u->stuck && !u->non_preemptible &&
           !mst_is_filler_priority(u->priority);
}

void mst_replicas_mark(const struct mst_unit_source *source, struct mst_unit_list *list)
{
    const struct mst_cluster *c = source->cluster;
    const bool trades = mst_rule_is_on(c->rules, MST_RULE_replicas_trade_cover);
    const bool minds_holds = mst_rule_is_on(c->rules, MST_RULE_held_room_uncovers_none);
    list->has_replicas = list->has_holds = false;
    if (!source->ledger->args.protects_covered)
        return;
    MST_AUTO(mst_map) services = { 0 };
    MST_EACH_ITEM (index, list->order) {
        struct mst_share_unit *u = &list->units.v[*index];
        if (!is_of_service(c, u->speaker))
            continue;
        u->is_hold = minds_holds && is_only_held(c, list, u);
        list->has_holds |= u->is_hold;
        const struct mst_pod_row *p = &c->pods.v[u->speaker];
        if (!trades || !can_be_traded(u) || !p->controller_name.n)
            continue;
        const uint64_t service[] = { p->ns, p->controller,
                                     mst_hash(p->controller_name.p, p->controller_name.n) };
        u->is_replica = list->has_replicas = true;
        u->is_further = !mst_map_set(&services, MST_KEY(service), 0);
    }
}

static void add_unit(const struct mst_unit_source *s, const struct mst_unit_list *list,
                     uint32_t unit, int64_t *sums)
{
    for (uint32_t k = 0; k < s->shared_count; k++)
        sums[k] += mst_unit_amounts(s, list, unit)[k];
}

static bool fits_into(const struct mst_unit_source *s, const struct mst_unit_list *list,
                      uint32_t unit, const int64_t *room)
{
    for (uint32_t k = 0; k < s->shared_count; k++)
        if (mst_unit_amounts(s, list, unit)[k] > room[k])
            return false;
    return true;
}

/* The end of a leaf's cover, as places in its order. */
struct edge {
    const struct mst_unit_source *source;
    const struct mst_unit_list *list;
    uint32_t borrower; /* the first unit that does not fit */
    uint32_t last;     /* the last that must keep its cover behind that one, or else `borrower` */
};

static struct edge edge_of(const struct mst_unit_source *s, const struct mst_unit_list *list)
{
    struct edge e = { .source = s, .list = list };
    while (e.borrower < list->order.n && list->units.v[list->order.v[e.borrower]].fits)
        e.borrower++;
    for (uint32_t i = e.last = e.borrower; i < list->order.n; i++) {
        const struct mst_share_unit *u = &list->units.v[list->order.v[i]];
        if (u->fits && !u->is_further && mst_unit_requests_shared(s, list, list->order.v[i]))
            e.last = i;
    }
    return e;
}

/*
 * Small units can be covered behind a large borrower, which would take their cover if it came to
 * fit. So only replicas of its size may then change places, since that leaves the rest as it is.
 */
static bool is_harmless(const struct edge *e, uint32_t unit)
{
    const struct mst_unit_source *s = e->source;
    return e->last == e->borrower ||
           !memcmp(mst_unit_amounts(s, e->list, unit),
                   mst_unit_amounts(s, e->list, e->list->order.v[e->borrower]),
                   s->shared_count * sizeof(int64_t));
}

static bool may_yield(const struct edge *e, uint32_t unit)
{
    const struct mst_share_unit *v = e->list->units.v;
    return v[unit].fits && v[unit].is_further &&
           v[unit].priority == v[e->list->order.v[e->borrower]].priority && is_harmless(e, unit);
}

void mst_replicas_trade(const struct mst_unit_source *source, struct mst_unit_list *list,
                        uint32_t level, uint8_t bits, int64_t *ret_tradable)
{
    struct mst_share_unit *v = list->units.v;
    const uint32_t *order = list->order.v, count = list->order.n;
    memset(ret_tradable, 0, source->shared_count * sizeof(*ret_tradable));
    if (!list->has_replicas)
        return;
    const struct edge e = edge_of(source, list);
    if (e.borrower == count)
        return;
    for (uint32_t i = e.borrower; i < e.last; i++)
        if (!v[order[i]].fits && !is_harmless(&e, order[i]))
            return;
    int64_t yielded[MST_COUNTERS_MAX] = { 0 };
    for (uint32_t unit = 0; unit < count; unit++)
        if (may_yield(&e, unit))
            add_unit(source, list, unit, yielded);
    for (uint32_t i = e.borrower; i < count; i++) {
        struct mst_share_unit *u = &v[order[i]];
        if (u->fits)
            continue;
        /* From here on, a replica would not get the cover that the exchange frees. */
        if (!u->is_replica || u->priority != v[order[e.borrower]].priority ||
            !fits_into(source, list, order[i], yielded))
            break;
        u->traded[level] |= bits;
        add_unit(source, list, order[i], ret_tradable);
    }
    if (!(v[order[e.borrower]].traded[level] & bits))
        return;
    for (uint32_t unit = 0; unit < count; unit++)
        if (may_yield(&e, unit))
            v[unit].traded[level] |= bits;
}

/* A replica that waits may start as a borrower, and any that borrows may come next in line. */
int64_t mst_replicas_trading_priority(const struct mst_teammate_trial *trial)
{
    const struct mst_cluster *c = trial->source->cluster;
    int64_t priority = INT64_MIN;
    MST_EACH_ITEM (u, trial->leaf->units)
        if (is_of_service(c, u->speaker) && !mst_unit_covered(u, trial->bound))
            priority = MST_MAX(priority, (int64_t)u->priority);
    MST_EACH_ITEM (job, *trial->waiting) {
        const uint32_t pod = mst_ref_is_group(*job) ? mst_tree_first_pod(c, job->row) : job->row;
        if (is_of_service(c, pod))
            priority = MST_MAX(priority, (int64_t)mst_pod_victim_priority(c, pod));
    }
    return priority;
}
