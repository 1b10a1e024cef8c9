/*
 * workload_target.h - resolves `muster explain job/NAME` to the pods and groups of the workload.
 */
#ifndef MST_WORKLOAD_TARGET_H
#define MST_WORKLOAD_TARGET_H

#include "inspect/workload_notes.h"
#include "sim/run.h"

/* Zero-initialised is valid and selects nothing. */
struct mst_workload_target {
    struct mst_map pods;               /* names of its pending standalone pods */
    MST_VEC(uint32_t) running;         /* its pods that came with a node, as indices of `served` */
    bool *roots;                       /* by group row: the tree has a pod of the workload */
    uint32_t bound, bindable, pending; /* bindable: bound by this run */
    bool found;                        /* the workload or one of its pods exists */
    struct mst_hold *unstarted;        /* It is NULL unless one of its bound pods does not start. */
};

/* Adds the namespaces that have such a workload, or pods of one. */
void mst_workload_namespaces(const struct mst_apiserver *server,
                             const struct mst_workload_filter *filter, struct mst_map *namespaces);
void mst_workload_target_find(struct mst_workload_target *target, const struct mst_diagnosis *d,
                              const struct mst_workload_filter *filter);
/* Appends one line with the pod counts. */
void mst_workload_target_print(const struct mst_workload_target *target,
                               const struct mst_workload_filter *filter, struct mst_buf *out);
void mst_workload_target_done(struct mst_workload_target *target);

#endif
