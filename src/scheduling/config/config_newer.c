/*
 * config_newer.c - settings that kube-scheduler v1.38 added. They are validated, so that one file
 * serves both schedulers, and a value that muster cannot honour gives a warning.
 */
#include "config/config_internal.h"

bool mst_cfg_percentage(const struct mst_reading *rd, const struct mst_value *v,
                        struct mst_str path, const char *key, int64_t *out)
{
    if (!mst_cfg_int(rd, v, path, key, 32, out))
        return false;
    if (*out < 0 || *out > 100)
        mst_cfg_invalid_int(rd, mst_value_get(v, key), mst_at_key(rd, path, key), *out,
                            "not in valid range [0-100]");
    return true;
}

void mst_cfg_placement_percentage(const struct mst_reading *rd, const struct mst_value *v,
                                  struct mst_str path)
{
    static const char key[] = "percentageOfPlacementsToScore";
    int64_t value = 0;
    if (!mst_cfg_percentage(rd, v, path, key, &value) || value <= 0 || value >= 100)
        return;
    const struct mst_str at = mst_at_key(rd, path, key);
    mst_diag_add(rd->diags, MST_DIAG_WARNING, mst_value_get(v, key),
                 "%.*s has no effect: muster does not sample placements", MST_ARG(at));
}

void mst_cfg_placement_feasible(const struct mst_reading *rd, const struct mst_cfg_set *set,
                                struct mst_str path)
{
    for (uint32_t i = 0; i < set->enabled.n; i++) {
        const struct mst_cfg_entry *e = &set->enabled.v[i];
        if (!mst_str_is(e->name, "GangScheduling"))
            mst_cfg_invalid(rd, e->at, mst_at_index(rd, mst_at_key(rd, path, "enabled"), i),
                            mst_cfg_quote(rd, e->name),
                            "only GangScheduling extends PlacementFeasiblePlugin");
    }
    if (set->enabled.n || set->disabled.n)
        mst_diag_add(rd->diags, MST_DIAG_WARNING,
                     set->enabled.n ? set->enabled.v[0].at : set->disabled.v[0].at,
                     "%.*s has no effect: enable or disable GangScheduling under multiPoint",
                     MST_ARG(path));
}

void mst_cfg_check_permit(const struct mst_reading *rd, const struct mst_cfg_set *permit,
                          struct mst_str path)
{
    for (uint32_t i = 0; i < permit->enabled.n; i++)
        if (mst_str_is(permit->enabled.v[i].name, "GangScheduling"))
            mst_diag_add(rd->diags, MST_DIAG_WARNING, permit->enabled.v[i].at,
                         "%.*s.permit: kube-scheduler v1.38 refuses GangScheduling here: enable it "
                         "under multiPoint",
                         MST_ARG(path));
}

static void drop(struct mst_cfg_set *set, const char *name)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < set->enabled.n; i++)
        if (!mst_str_is(set->enabled.v[i].name, name))
            set->enabled.v[n++] = set->enabled.v[i];
    set->enabled.n = n;
}

void mst_cfg_drop_built_in(struct mst_cfg_raw *raw)
{
    drop(&raw->sets[MST_CFG_RESERVE], "DefaultPreemption");
    drop(&raw->sets[MST_CFG_BIND], "DeferredPodScheduling");
}
