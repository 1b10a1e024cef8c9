/*
 * next_pods.h - lets the pod that starts next stand for its equals, so that their entry has the
 * start that `jobs` and `forecast` give.
 */
#ifndef MST_NEXT_PODS_H
#define MST_NEXT_PODS_H

#include "diagnosis/diagnosis.h"
#include "inspect/scope.h"
#include "view/equal_pods.h"

/* Runs the forecast until each entry in `scope` has a pod with a time. O(pods). */
void mst_next_pods_lead(struct mst_diagnosis *d, const struct mst_ns_scope *scope,
                        struct mst_equal_pods *equal);
/* Returns the pod that would then stand for the entry of this one, if this one is its first. */
uint32_t mst_next_pod_for(struct mst_diagnosis *d, uint32_t pod);

#endif
