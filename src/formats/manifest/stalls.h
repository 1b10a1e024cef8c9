/*
 * stalls.h - why a pod that has a node does not run, in the words of its kubelet.
 *
 * Container states are read from the pod's document on demand. The decoder keeps only what the
 * scheduler needs of them (api/progress.h).
 */
#ifndef MST_STALLS_H
#define MST_STALLS_H

#include "manifest/scenario.h"

typedef enum {
    MST_STALL_NONE,
    MST_STALL_WORKING, /* An init container still runs. */
    MST_STALL_SILENT,  /* Nothing reports why. */
    MST_STALL_FAILED,
} mst_stall_level;

struct mst_stall {
    mst_stall_level level;
    struct mst_str reason;  /* An example is "ImagePullBackOff". */
    struct mst_str text;    /* An example is "container main is in ImagePullBackOff: ...". */
    struct mst_str command; /* a command that shows more */
};

/* Describes a pod that has a node and is not ready, in any phase. */
struct mst_stall mst_pod_stall(const struct mst_scenario *scenario, const struct mst_object *pod,
                               struct mst_arena *arena);
/* Tells whether the pod is in phase Running and has a container that fails. */
bool mst_pod_crashes(const struct mst_scenario *scenario, const struct mst_object *pod);
/* The level is NONE unless the pod has a node, is in phase Pending, and fails or is overdue. */
struct mst_stall mst_pod_unstarted(const struct mst_scenario *scenario,
                                   const struct mst_object *pod, struct mst_arena *arena);

struct mst_pod_end {
    int64_t at_s;
    bool disrupted;         /* The cluster has stopped it. */
    uint32_t weight;        /* 0 for a plain error, which may only follow another's end */
    struct mst_str brief;   /* An example is "OOMKilled, exit code 137". */
    struct mst_str text;    /* with the container and the message */
    struct mst_str command; /* a command that shows more */
};
/* Describes a pod in phase Failed. */
struct mst_pod_end mst_pod_end(const struct mst_scenario *scenario, const struct mst_object *pod,
                               struct mst_arena *arena);
/* Returns the name for use in a command, or "NAME" if no server would accept it. */
const char *mst_shell_name(struct mst_str name, struct mst_arena *arena);

#endif
