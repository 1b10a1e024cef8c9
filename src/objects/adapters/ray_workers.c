/*
 * ray_workers.c - puts the workers that a Ray group needs before the optional ones of other groups.
 *
 * The gang keeps one minimum for all groups. With one for each, a single lost worker of a small
 * group would end the whole cluster.
 */
#include "adapters/owners_internal.h"
#include "base/sort.h"
#include "rules/rules.h"

static int by_seniority(const void *u, const void *v, void *ctx)
{
    const struct mst_meta *a = &(*(struct mst_gang_member *const *)u)->meta;
    const struct mst_meta *b = &(*(struct mst_gang_member *const *)v)->meta;
    (void)ctx;
    if (a->created.unix_s != b->created.unix_s)
        return a->created.unix_s < b->created.unix_s ? -1 : 1;
    return mst_str_cmp(a->name, b->name);
}

void mst_ray_workers_order(const struct mst_known_owner *owner, struct mst_layout *l)
{
    if (!mst_map_count(&owner->worker_groups) ||
        !mst_rule_is_on(l->rules, MST_RULE_ray_minimums_first))
        return;
    struct mst_gang_member **sorted =
        MST_NEW_N(l->arena, struct mst_gang_member *, l->member_count);
    int64_t *found = MST_NEW_N(l->arena, int64_t, owner->roles.n);
    for (uint32_t i = 0; i < l->member_count; i++)
        sorted[i] = l->members[i];
    mst_sort(sorted, l->member_count, sizeof(struct mst_gang_member *), by_seniority, NULL);
    for (uint32_t i = 0; i < l->member_count; i++) {
        struct mst_gang_member *m = sorted[i];
        const struct mst_str name = mst_member_label(l->syms, m, "ray.io/group");
        uint64_t group;
        if (m->ray_head || m->succeeded || !mst_gang_member_counts(m))
            continue;
        const bool has_minimum = name.n && mst_map_get(&owner->worker_groups, name, &group);
        if (has_minimum && found[group]++ < owner->roles.v[group].min)
            m->order = MST_ORDER_REQUIRED;
        else /* The order matters only beside an optional worker. */
            mst_rules_report(l->rules, MST_RULE_ray_minimums_first, m->id);
    }
}
