/*
 * progress.h - whether the containers of a bound pod work, by the states that its kubelet reports.
 *
 * Source: kubernetes v1.37 pkg/kubelet/images/types.go, kuberuntime, container/sync_result.go.
 */
#ifndef MST_API_PROGRESS_H
#define MST_API_PROGRESS_H

#include "api/types.h"

/* The worst state of any container counts, and the worst comes last. */
typedef enum {
    MST_PROGRESS_FINE,     /* or unknown */
    MST_PROGRESS_STARTING, /* A pull or an init container may take any time. */
    MST_PROGRESS_CRASHING,
    MST_PROGRESS_FAILING, /* A container cannot be pulled or created. */
} mst_progress;

struct mst_pod_progress {
    mst_progress state;
    const char *reason; /* a literal such as "ImagePullBackOff"; NULL if the pod is fine */
    bool unstartable;   /* The runtime could not create or start a container. */
};

/* A pod is fine while a main container runs: one with devices, or without such the first. */
struct mst_pod_progress mst_pod_progress_of(const struct mst_syms *syms, const struct mst_pod *pod);

#endif
