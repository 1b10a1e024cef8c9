/*
 * jobs_map_fetch.h - reads the ConfigMap muster-jobs for a user who may not read the cluster.
 *
 * A tenant can edit it. So a command asks only after the server has refused it better sources, and
 * only for the one namespace that the user has chosen.
 */
#ifndef MST_JOBS_MAP_FETCH_H
#define MST_JOBS_MAP_FETCH_H

#include "cli/live.h"
#include "inspect/jobs_map.h"

/* After mst_live_connect. Returns whether it is usable, and says why not unless it is missing. */
bool mst_jobs_map_fetch(struct mst_live *live, struct mst_str ns, struct mst_stored_jobs_map *out);
/* The same after mst_live_read, if that was refused all but the namespace of the arguments. */
bool mst_jobs_map_fetch_if_confined(struct mst_live *live, const struct mst_args *args,
                                    struct mst_stored_jobs_map *out);
/* Returns the namespace of -n, or else that of the context. */
struct mst_str mst_jobs_map_namespace(const struct mst_live *live, const struct mst_args *args);
/* Prints `subject` and where and when that is from, as one line on standard error. */
void mst_jobs_map_tell_age(struct mst_live *live, const char *subject,
                           const struct mst_published *answers);

#endif
