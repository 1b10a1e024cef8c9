/*
 * launchers.h - what the pods of launchers, such as JupyterHub and SkyPilot, say about themselves.
 */
#ifndef MST_LAUNCHERS_H
#define MST_LAUNCHERS_H

#include "api/api.h"

/* Snapshots and recordings keep these annotations. The first two are also labels. */
#define MST_ANN_JUPYTERHUB_USER "hub.jupyter.org/username"
#define MST_ANN_SKYPILOT_USER "skypilot-user"
#define MST_ANN_METAFLOW_USER "metaflow/user"

struct mst_launcher {
    /* The annotation has the login, and the label the launcher's spelling. One may be NULL. */
    const char *user_label, *user_annotation;
    /* The rest is NULL unless the launcher's jobs are several pods without an owner. */
    const char *job_label;
    const char *job_kind; /* in the commands, as in "skypilot/NAME" */
    const char *gang_advice;
};

/* The first launcher that has recorded a user counts. */
const struct mst_launcher *mst_launchers(uint32_t *ret_count);

/* Returns the user that a launcher has recorded on the pod, or MST_SYM_NONE. */
mst_sym mst_launched_by(struct mst_syms *syms, const struct mst_meta *pod);

struct mst_launched_job {
    const struct mst_launcher *launcher; /* NULL: the pod has an owner, or no such label */
    struct mst_str name;
};
/* Returns the job that a launcher's label puts the pod in. */
struct mst_launched_job mst_launched_job_of(const struct mst_syms *syms,
                                            const struct mst_meta *pod);

/*
 * Whether the pod's launcher takes the end of a Job's only pod as the end of its task, and retries
 * by itself if at all. A second pod of that Job would run the task twice, or break the launcher.
 *
 * Cost     O(labels + annotations + owners). Allocates nothing.
 */
bool mst_launcher_retries(const struct mst_syms *syms, const struct mst_meta *pod);

#endif
