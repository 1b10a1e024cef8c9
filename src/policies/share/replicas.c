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

void mst_replicas_trade(const struct mst_unit_source *source, struct mst_unit_list *list,
                        uint32_t level, uint8_t bits, int64_t *ret_tradable)
{
    int64_t priority = INT64_MIN;
    memset(ret_tradable, 0, source->shared_count * sizeof(*ret_tradable));
    if (!list->has_replicas)
        return;
    MST_EACH_ITEM (index, list->order) {
        struct mst_share_unit *u = &list->units.v[*index];
        if (u->fits)
            continue;
        /* A replica further back would not get the cover that the exchange frees. */
        if (!u->is_replica || u->priority < priority)
            break;
        priority = u->priority;
        u->traded[level] |= bits;
        for (uint32_t k = 0; k < source->shared_count; k++)
            ret_tradable[k] += mst_unit_amounts(source, list, *index)[k];
    }
    MST_EACH_ITEM (u, list->units)
        if (u->fits && u->is_further && u->priority == priority)
            u->traded[level] |= bits;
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
