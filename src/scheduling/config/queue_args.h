/*
 * queue_args.h - the argument `queues` of GangScheduling, which turns team queues on.
 */
#ifndef MST_QUEUE_ARGS_H
#define MST_QUEUE_ARGS_H

#include "config/config.h"
#include "teams/allocation.h"

struct mst_args_reader;

typedef enum { MST_RECLAIM_NEVER, MST_RECLAIM_GUARANTEE, MST_RECLAIM_SHARE } mst_reclaim_mode;

struct mst_queue_args {
    mst_team_source source;
    mst_reclaim_mode reclaim;                  /* with the source's default applied */
    int64_t half_life_ns;                      /* usageHalfLife; 0: no history */
    bool protects_covered;                     /* protectCovered */
    bool gpus_by_name;                         /* countGPUs: ByName */
    bool ignores_users;                        /* withinTeam: ByAge */
    struct mst_str user_label;                 /* empty: MST_LABEL_USER */
    struct mst_str pool_label;                 /* It is empty if there are no pools. */
    const struct mst_value *exempt_namespaces; /* It is a list of names, or NULL. */
    const struct mst_value *exempt_schedulers; /* So is this. */
    struct mst_allocation_terms allocations;
    uint32_t resource_count; /* 0: the default */
    /* The shared resources, borrowed from the configuration. */
    struct mst_str resources[MST_TEAM_RESOURCES_MAX];
};

/* Errors go to the reader's diagnostics. `args` may be NULL. */
struct mst_queue_args mst_queue_args_read(const struct mst_args_reader *r,
                                          const struct mst_value *args);
/* Writes the member `queues` of the open object, unless queues are off. */
void mst_queue_args_print(const struct mst_args_reader *r, const struct mst_value *args,
                          struct mst_json_writer *w);
/* Writes the value of `queues`, with its defaults. */
void mst_queue_args_write(const struct mst_queue_args *args, struct mst_json_writer *w);
/* Reports profiles whose `queues` differ. One that has none follows the others. */
void mst_queue_args_check(const struct mst_config *config, struct mst_diags *diags);
/* Of a valid configuration. They apply to all of its profiles. */
struct mst_queue_args mst_config_queues(const struct mst_config *config);

/* As in the configuration: "ConfigMap", "Guarantee". */
const char *mst_team_source_name(mst_team_source source);
const char *mst_reclaim_mode_name(mst_reclaim_mode mode);
/* Returns the key of the pod label that names a user. */
struct mst_str mst_user_label(const struct mst_queue_args *args);

#endif
