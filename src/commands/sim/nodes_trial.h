/*
 * nodes_trial.h - runs the input of a run again with other descriptions of --nodes.
 *
 * Owns:       the result of each trial, and one budget for all of them, which counts objects. Also
 *             the pods and the answer of each job, so that explaining all pods takes linear time.
 */
#ifndef MST_NODES_TRIAL_H
#define MST_NODES_TRIAL_H

#include "sim/run.h"

/* What stays the same across trials: the pod's job, or else the pod. Appended to `key`. */
void mst_nodes_trial_key(const struct mst_scenario *scenario, const struct mst_meta *pod,
                         struct mst_buf *key);
/* Whether the object is a pod that waits for a node. */
bool mst_nodes_trial_waits(const struct mst_apiserver *server, const struct mst_served *served);

/* The pods with one key, and what the search found for them. */
struct mst_nodes_job {
    MST_VEC(uint32_t) pods; /* indices of `served` */
    bool searched;          /* for this job alone */
    struct mst_nodes_answer {
        struct mst_str flags; /* absent: there are none */
        uint32_t added;       /* nodes */
        bool edited;          /* more than the node counts changed */
    } answer;
};
/* Valid as long as the run, like the texts that the caller puts in `mst_nodes_arena`. */
struct mst_nodes_job *mst_nodes_job_of(struct mst_run *run, struct mst_str key);
struct mst_arena *mst_nodes_arena(struct mst_run *run);

typedef enum { MST_NODES_FIT, MST_NODES_DO_NOT_FIT, MST_NODES_UNTRIED } mst_nodes_verdict;
/* Whether all pods with one of the keys have a node at once. Untried: the budget is spent. */
mst_nodes_verdict mst_nodes_try(struct mst_run *run, mst_node_specs specs,
                                const struct mst_map *keys);
void mst_nodes_trials_free(struct mst_nodes_trials *trials);

/* Appends "--nodes SPEC ...", quoted for a POSIX shell. */
void mst_nodes_flags_print(mst_node_specs specs, struct mst_buf *out);

/*
 * If the run has described nodes, adds the flags under which the entity's jobs are scheduled to its
 * remedies (nodes_remedy.c).
 */
void mst_nodes_remedy(struct mst_run *run, struct mst_ref entity, struct mst_arena *arena,
                      struct mst_explanation *e);
/* Returns flags with which the same run leaves no pod pending, or an absent span. */
struct mst_str mst_nodes_for_all(struct mst_run *run);

#endif
