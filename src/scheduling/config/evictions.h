/*
 * evictions.h - the GangScheduling argument that lists the reasons for which pods may be deleted.
 *
 * The list only forbids: each reason still needs the arguments that turn it on.
 *
 * Any entry also lets a new leader evict the rest of a half-evicted gang, but only Move finishes a
 * move. Release needs releaseBrokenAfter or a job's annotation, unless two gangs block each other.
 */
#ifndef MST_CONFIG_EVICTIONS_H
#define MST_CONFIG_EVICTIONS_H

#include "cluster/eviction_reasons.h"
#include "config/config.h"

#define MST_EVICTIONS_FIELD "evictions"

struct mst_args_reader;

/* Errors go to the reader's diagnostics. `args` may be NULL. */
struct mst_eviction_list mst_evictions_read(const struct mst_args_reader *r,
                                            const struct mst_value *args);
void mst_evictions_print(const struct mst_args_reader *r, const struct mst_value *args,
                         struct mst_json_writer *w);
/* What one profile forbids is forbidden in all, because they share the nodes and the role. */
struct mst_eviction_list mst_config_evictions(const struct mst_config *config);

#endif
