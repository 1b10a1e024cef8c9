/*
 * config_internal.h - what the files that read configuration share: values of a document read
 * strictly, field errors, the sections of a document.
 */
#ifndef MST_CONFIG_INTERNAL_H
#define MST_CONFIG_INTERNAL_H

#include "codec/json.h"
#include "config/config.h"
#include "config/plugin_args.h"

/* ---- sections (config_sections.c) ---- */

/* Sections that the engine has no use for, completed with the defaults. v may be NULL. */
void mst_cfg_leader_election(const struct mst_reading *rd, const struct mst_value *v,
                             struct mst_cfg_leader_election *out);
void mst_cfg_client_connection(const struct mst_reading *rd, const struct mst_value *v,
                               struct mst_cfg_client_connection *out);

/* ---- extenders (config_extenders.c) ---- */

struct mst_cfg_raw;
void mst_cfg_extenders(const struct mst_reading *rd, const struct mst_value *list,
                       struct mst_config *config);
/*
 * Resources that extenders have NodeResourcesFit ignore take the place of its ignoredResources in
 * every profile. `raws`: the profiles as they were written.
 */
void mst_cfg_ignore_managed(const struct mst_reading *rd, struct mst_config *config,
                            const struct mst_cfg_raw *raws);

/* ---- plugins of a profile (config_plugins.c) ---- */

enum { MST_CFG_MULTI_POINT = MST_CFG_POINT_COUNT, MST_CFG_SET_COUNT };

struct mst_cfg_entry {
    struct mst_str name;
    int64_t weight;             /* 0: none given */
    const struct mst_value *at; /* NULL: of the default set */
};
struct mst_cfg_set {
    MST_LIST(struct mst_cfg_entry) enabled, disabled;
};
struct mst_cfg_args {
    struct mst_str name;
    const struct mst_value *args, *at;
};

/* A profile as it was written. */
struct mst_cfg_raw {
    struct mst_str path; /* "profiles[0]" */
    const struct mst_value *at;
    bool name_set;
    struct mst_str name;
    struct mst_opt_int percentage;
    struct mst_cfg_set sets[MST_CFG_SET_COUNT];
    MST_LIST(struct mst_cfg_args) args;
};

/* "preEnqueue", ..., "multiPoint". */
const char *mst_cfg_set_key(uint32_t set);
/* Merges the default set into the sets of the profile. */
void mst_cfg_merge(const struct mst_config *config, const struct mst_registry *registry,
                   struct mst_arena *arena, struct mst_cfg_raw *raw);
/* Steps 2 and 3 and the final checks. Errors begin "creating profile for scheduler name p: ". */
void mst_cfg_expand(const struct mst_reading *rd, const struct mst_registry *registry,
                    const struct mst_cfg_raw *raw, struct mst_cfg_profile *out);

/* A name that this version knows, linked in or not. */
bool mst_cfg_plugin_known(const struct mst_registry *registry, struct mst_str name);
/* Removed from Kubernetes: refused with words of its own. */
bool mst_cfg_plugin_removed(struct mst_str name);

/* Returns the known name of which this one is a misspelling, or NULL. The chart judges alike. */
const char *mst_cfg_plugin_similar(const struct mst_registry *registry, struct mst_str name);

/* ---- entries under `disabled` (config_disabled.c) ---- */

/* Warns of unknown names, and gives near misses their level; `path` is that of the set. */
void mst_cfg_check_disabled_names(const struct mst_reading *rd, const struct mst_registry *registry,
                                  const struct mst_cfg_set *set, struct mst_str path,
                                  mst_diag_level near_miss);
/* Warns of preemption that is off only for single pods. The configuration must be valid. */
void mst_cfg_check_disabled_preemption(const struct mst_reading *rd,
                                       const struct mst_config *config,
                                       const struct mst_cfg_raw *raws);

/* ---- packing (config_packing.c) ---- */

/* Before the merge: disables packing at the points for which the profile has scores of its own. */
void mst_cfg_yield_packing(const struct mst_reading *rd, const struct mst_registry *registry,
                           struct mst_cfg_raw *raw);
/* After the expansion. */
void mst_cfg_check_packing(const struct mst_reading *rd, const struct mst_cfg_raw *raw,
                           const struct mst_cfg_profile *profile);

/* ---- settings of kube-scheduler v1.38 (config_newer.c) ---- */

/* Reads a number and checks that it is in [0, 100]. False if it is absent. */
bool mst_cfg_percentage(const struct mst_reading *rd, const struct mst_value *v,
                        struct mst_str path, const char *key, int64_t *out);
void mst_cfg_placement_percentage(const struct mst_reading *rd, const struct mst_value *v,
                                  struct mst_str path);
/* Moves GangScheduling from `permit` to `placementFeasible`; `path` is that of `plugins`. */
void mst_cfg_check_gang_points(const struct mst_reading *rd, struct mst_cfg_raw *raw,
                               struct mst_str path);

#endif
