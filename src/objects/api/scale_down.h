/*
 * scale_down.h - the pod annotations that keep a node autoscaler from removing the pod's node.
 */
#ifndef MST_SCALE_DOWN_H
#define MST_SCALE_DOWN_H

#include "api/types.h"

#define MST_ANN_SAFE_TO_EVICT "cluster-autoscaler.kubernetes.io/safe-to-evict"
#define MST_ANN_DO_NOT_DISRUPT "karpenter.sh/do-not-disrupt"

enum { MST_CLUSTER_AUTOSCALER, MST_KARPENTER, MST_AUTOSCALERS };

static inline struct mst_annotation mst_protection_from(uint32_t autoscaler)
{
    if (autoscaler == MST_KARPENTER)
        return (struct mst_annotation){ MST_STR(MST_ANN_DO_NOT_DISRUPT), MST_STR("true") };
    return (struct mst_annotation){ MST_STR(MST_ANN_SAFE_TO_EVICT), MST_STR("false") };
}

#endif
