/*
 * volume_zone.c - see volume_zone.h.
 */
#include "volumes/volume_zone.h"

#include "cluster/disks.h"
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

/* Returns the users in those zones that would take the gang's minimum if they were empty. */
static struct users in_large_zones(struct mst_engine *engine, const struct mst_group_try *t,
                                   struct users users)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_placer placer = mst_engine_placer(engine, t->fw);
    struct users kept = { MST_NEW_N(&engine->arena, const struct mst_member *, users.n), 0 };
    MST_AUTO(mst_need) need = { 0 };
    MST_AUTO(mst_map) capacities = { 0 };
    uint32_t pod = MST_ROW_NONE;
    const uint64_t needed = count_needed(c, users, &pod);
    if (!needed || !mst_need_init_pod(&need, &placer, pod))
        return kept;
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        const int64_t capacity = mst_need_capacity(&need, c, row);
        (void)add_to(&capacities, zone_of(c, row), MST_MIN((uint64_t)capacity, needed));
    }
    MST_EACH_ITEM (m, users)
        if (add_to(&capacities, zone_of(c, (*m)->pick.node), 0) >= needed)
            kept.v[kept.n++] = *m;
    return kept;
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
    const struct mst_member *safer = in_fullest_zone(c, in_large_zones(engine, t, users));
    /* A volume in a zone that is too small would strand the gang, and a busy one only delays it. */
    if (safer && safer != chosen &&
        mst_rule_acts(c->rules, MST_RULE_volume_zone_holds_gang, safer->pod))
        chosen = safer;
    return c->nodes.name[chosen->pick.node];
}
