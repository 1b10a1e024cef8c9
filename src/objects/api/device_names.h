/*
 * device_names.h - the extended resources and device drivers that are not accelerators.
 */
#ifndef MST_DEVICE_NAMES_H
#define MST_DEVICE_NAMES_H

#include "base/base.h"

#define MST_LABEL_TPU_TOPOLOGY "cloud.google.com/gke-tpu-topology"
#define MST_LABEL_NODE_POOL "cloud.google.com/gke-nodepool" /* A TPU slice is a node pool. */
#define MST_LABEL_ZONE "topology.kubernetes.io/zone"
#define MST_RESOURCE_EFA "vpc.amazonaws.com/efa"
#define MST_ANN_TPU_SLICE "cloud.google.com/gke-tpu-slice-topology"

static inline bool mst_is_other_device(struct mst_str name)
{
    static const char *const words[] = {
        "rdma",       "sriov",   "hostdev",          "mlnx",           "vpc.amazonaws.com/",
        "networking", "dra.net", "dra.cpu",          "compute-domain", "devices.kubevirt.io/",
        "/fuse",      "/tun",    "smarter-devices/", "sgx.intel.com/",
    };
    if (mst_str_eq(name, MST_STR("nvidia.com/gpu")) || mst_str_eq(name, MST_STR("gpu.nvidia.com")))
        return false; /* the commonest names */
    for (size_t i = 0; i < MST_COUNT(words); i++)
        if (memmem(name.p, name.n, words[i], strlen(words[i])))
            return true;
    return false;
}

/* The commonest name is spared the search of the list. */
static inline bool mst_is_accelerator(struct mst_str resource)
{
    return mst_str_eq(resource, MST_STR("nvidia.com/gpu")) ||
           (mst_str_contains(resource, "/") && !mst_str_contains(resource, "kubernetes.io/") &&
            !mst_is_other_device(resource));
}

/* What a node has by the thousand is megabytes, or a right that every pod can have. */
static inline bool mst_are_cards(struct mst_str name, int64_t on_one_node)
{
    return on_one_node < 1000 && !mst_is_other_device(name);
}

#endif
