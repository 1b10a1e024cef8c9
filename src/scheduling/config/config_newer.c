/*
 * config_newer.c - settings that kube-scheduler v1.38 added or changed. One file serves both
 * schedulers and v1.37 too, and a value that muster cannot honour gives a warning.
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

void mst_cfg_check_gang_points(const struct mst_reading *rd, struct mst_cfg_raw *raw,
                               struct mst_str path)
{
    struct mst_cfg_set *permit = &raw->sets[MST_CFG_PERMIT];
    struct mst_cfg_set *feasible = &raw->sets[MST_CFG_PLACEMENT_FEASIBLE];
    uint32_t kept = 0;
    for (uint32_t i = 0; i < permit->enabled.n; i++) {
        const struct mst_cfg_entry entry = permit->enabled.v[i];
        const bool gang = mst_str_is(entry.name, "GangScheduling");
        if (!gang && !mst_str_is(entry.name, MST_CFG_RESIZE_PLUGIN)) {
            permit->enabled.v[kept++] = entry;
            continue;
        }
        mst_diag_add(rd->diags, MST_DIAG_WARNING, entry.at,
                     "%.*s.permit: kube-scheduler v1.38 refuses %.*s here: enable it "
                     "under multiPoint",
                     MST_ARG(path), MST_ARG(entry.name));
        if (!gang || feasible->enabled.n)
            continue;
        feasible->enabled.v = MST_NEW_N(rd->arena, struct mst_cfg_entry, 1);
        feasible->enabled.v[feasible->enabled.n++] = entry;
    }
    permit->enabled.n = kept;
    if (feasible->disabled.n && !feasible->enabled.n)
        mst_diag_add(rd->diags, MST_DIAG_WARNING, feasible->disabled.v[0].at,
                     "%.*s.placementFeasible.disabled has no effect: disable GangScheduling under "
                     "multiPoint",
                     MST_ARG(path));
}
