/*
 * resize.h - selects the victims that let a running pod grow on its node.
 */
#ifndef MST_PREEMPT_RESIZE_H
#define MST_PREEMPT_RESIZE_H

#include "preempt/preempt.h"

/* Only these two resources can be resized in place. */
struct mst_resize_amounts {
    int64_t cpu_milli, memory;
};

struct mst_resize_request {
    uint32_t pod; /* assigned to a known node */
    /* Lowers `amounts` to what the kubelet has granted, if that pod's resize is deferred too. */
    void (*granted)(const void *ctx, uint32_t pod, struct mst_resize_amounts *amounts);
    const void *ctx;
};

/*
 * Returns what the node lacks; the resize fits if neither amount is positive. Otherwise `out` has
 * victims (MST_SUCCESS) or a message. Does not change the cluster.
 */
struct mst_resize_amounts mst_preempt_resize(const struct mst_preempt *x,
                                             const struct mst_resize_request *request,
                                             struct mst_preemption *out);

static inline bool mst_resize_fits(struct mst_resize_amounts lack)
{
    return lack.cpu_milli <= 0 && lack.memory <= 0;
}

#endif
