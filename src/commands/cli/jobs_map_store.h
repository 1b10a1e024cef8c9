/*
 * jobs_map_store.h - writes the ConfigMap muster-jobs into each namespace that has jobs.
 *
 * The chart's ClusterRole of the same name owns the ConfigMaps, so Kubernetes deletes them with it.
 * Without that role, none is written.
 *
 * Owns:       which namespaces have refused a write, for as long as the process runs.
 * Invariants: a ConfigMap without that owner is never changed, even if it appears during a round.
 *             Whether to write follows from the ConfigMaps, so a new process rewrites none.
 */
#ifndef MST_JOBS_MAP_STORE_H
#define MST_JOBS_MAP_STORE_H

#include "cli/stored_accounts.h"
#include "inspect/jobs_map.h"

/* Zero-initialised is valid, and writes nothing. */
struct mst_jobs_map_store {
    struct mst_live *live;
    struct mst_str owner_uid;
    struct mst_jobs_site site;
    struct mst_stored_accounts accounts;
    bool failed;
};

/* Takes the list of all jobs, before its forecast. What goes wrong is printed, here and below. */
void mst_jobs_map_store_init(struct mst_jobs_map_store *store, struct mst_live *live,
                             struct mst_job_list *list);
/* `interval_s` is the pause until the next round. Appends its counts to a line of the log. */
void mst_jobs_map_store_write(struct mst_jobs_map_store *store, const struct mst_publication *all,
                              int64_t interval_s, struct mst_buf *line);
void mst_jobs_map_store_done(struct mst_jobs_map_store *store);

#endif
