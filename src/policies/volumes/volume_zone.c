/*
 * volume_zone.c - see volume_zone.h.
 */
#include "volumes/volume_zone.h"

#include "api/unmodelled.h"
#include "cluster/disks.h"
#include "cluster/victims.h"
#include "context/context.h"
#include "packing/levels.h"
#include "placement/need.h"
#include "rules/rules.h"

/* The placed members that mount one claim. */
struct users {
    const struct mst_member **v;
    uint32_t n;
};

/* Returns the new sum. */
static uint64_t add_to(struct mst_map *sums, uint32_t key, uint64_t amount)
{
    uint64_t sum = 0;
    (void)mst_map_get(sums, MST_KEY(key), &sum);
    mst_map_set(sums, MST_KEY(key), sum + amount);
    return sum + amount;
}

static mst_sym zone_of(struct mst_cluster *c, uint32_t row)
{
    return mst_nodes_label_of(&c->nodes, row, mst_sym_of_text(c->syms, MST_LABEL_ZONE));
}

/* Returns a member in the zone that has most of them. */
static const struct mst_member *in_fullest_zone(struct mst_cluster *c, struct users users)
{
    MST_AUTO(mst_map) counts = { 0 };
    const struct mst_member *best = NULL;
    uint64_t most = 0;
    MST_EACH_ITEM (m, users) {
        const uint64_t count = add_to(&counts, zone_of(c, (*m)->pick.node), 1);
        if (count > most) {
            most = count;
            best = *m;
        }
    }
    return best;
}

/* Returns how many users of the commonest size the gang's minimums need, and one of them. */
static uint64_t count_needed(const struct mst_cluster *c, struct users users, uint32_t *ret_pod)
{
    MST_AUTO(mst_map) by_group = { 0 };
    MST_AUTO(mst_map) by_size = { 0 };
    uint64_t most = 0;
    MST_EACH_ITEM (m, users) {
        const struct mst_pod_row *p = &c->pods.v[(*m)->pod];
        const bool is_spare =
            (int64_t)add_to(&by_group, p->group, 1) > c->groups.v[p->group].min_count;
        const uint64_t count = add_to(&by_size, p->usage, !is_spare);
        if (count > most) {
            most = count;
            *ret_pod = (*m)->pod;
        }
    }
    return most;
}

/* Returns whether the node is cordoned or not ready, which is likely to pass. */
static bool is_out_of_order(const struct mst_cluster *c, uint32_t row)
{
    const struct mst_taint_set taints = c->nodes.taint_sets.v[c->nodes.taint_set[row]];
    for (uint32_t i = 0; i < taints.n; i++)
        if (mst_word_in(mst_sym_str(c->syms, taints.v[i].key),
                        "node.kubernetes.io/not-ready node.kubernetes.io/unreachable"))
            return true;
    return c->nodes.unschedulable[row];
}

/* Returns whether the member's zone would take so many pods if it were empty and in order. */
static bool may_be_large(struct mst_cluster *c, const struct mst_need *allowed,
                         const struct mst_member *m, uint64_t needed)
{
    MST_AUTO(mst_need) need = mst_need_copy(allowed);
    uint64_t sum = 0;
    for (uint32_t row = 0; row < c->nodes.count && sum < needed; row++) {
        if (zone_of(c, row) != zone_of(c, m->pick.node))
            continue;
        if (is_out_of_order(c, row))
            mst_need_include(&need, row);
        sum += (uint64_t)mst_need_capacity(&need, c, row);
    }
    return sum >= needed;
}

/* Returns whether the pod is a service's, or one whose containers always restart. */
static bool never_ends(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (!p->assigned || p->per_node || p->deleting)
        return false;
    if (p->runtime.service)
        return true;
    return mst_str_is(mst_sym_str(c->syms, p->runtime.restart_policy), "Always") &&
           !mst_runtime_limit(c, pod, true);
}

/* Returns how many pods the node will take once its jobs have ended. */
static int64_t capacity_beside_services(struct mst_engine *engine, const struct mst_need *need,
                                        uint32_t row)
{
    const struct mst_cluster *c = &engine->cluster;
    struct mst_need_freed freed = { 0 };
    bool any_stays = false;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next) {
        if (never_ends(c, pod) && !mst_may_evict(c, need->entity, pod))
            any_stays = true;
        else
            mst_need_free(need, c, pod, &engine->arena, &freed);
    }
    return any_stays ? mst_need_room_after(need, c, row, &freed) : mst_need_capacity(need, c, row);
}

/* Returns the users in those zones that will take so many pods. */
static struct users in_large_zones(struct mst_engine *engine, const struct mst_need *need,
                                   struct users users, uint64_t needed)
{
    struct mst_cluster *c = &engine->cluster;
    struct users kept = { MST_NEW_N(&engine->arena, const struct mst_member *, users.n), 0 };
    MST_AUTO(mst_map) capacities = { 0 };
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        const int64_t capacity = capacity_beside_services(engine, need, row);
        (void)add_to(&capacities, zone_of(c, row), MST_MIN((uint64_t)capacity, needed));
    }
    MST_EACH_ITEM (m, users)
        if (add_to(&capacities, zone_of(c, (*m)->pick.node), 0) >= needed)
            kept.v[kept.n++] = *m;
    return kept;
}

/* Returns a user in a zone that will hold the gang if that of `chosen` cannot, or else NULL. */
static const struct mst_member *in_safer_zone(struct mst_engine *engine,
                                              const struct mst_group_try *t, struct users users,
                                              const struct mst_member *chosen)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_placer placer = mst_engine_placer(engine, t->fw);
    MST_AUTO(mst_need) need = { 0 };
    uint32_t pod = MST_ROW_NONE;
    const uint64_t needed = count_needed(c, users, &pod);
    if (!needed || !mst_need_init_pod(&need, &placer, pod))
        return NULL;
    need.count = (int64_t)needed;
    need.entity = mst_group_ref(c, t->group);
    if (may_be_large(c, &need, chosen, needed))
        return NULL;
    return in_fullest_zone(c, in_large_zones(engine, &need, users, needed));
}

mst_sym mst_volume_node(struct mst_engine *engine, const struct mst_group_try *t,
                        struct mst_str claim)
{
    struct mst_cluster *c = &engine->cluster;
    struct users users = { MST_NEW_N(&engine->arena, const struct mst_member *, t->member_count),
                           0 };
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++)
        if (m->state == MST_MEMBER_PLACED && mst_pod_mounts(c, m->pod, claim))
            users.v[users.n++] = m;
    if (!users.n)
        return MST_SYM_NONE;
    const struct mst_member *chosen = in_fullest_zone(c, users);
    const struct mst_member *safer = in_safer_zone(engine, t, users, chosen);
    /* A volume in a zone that is too small would strand the gang, and a busy one only delays it. */
    if (safer && mst_rule_acts(c->rules, MST_RULE_volume_zone_holds_gang, safer->pod))
        chosen = safer;
    return c->nodes.name[chosen->pick.node];
}
