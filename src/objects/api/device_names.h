/*
 * device_names.h - the extended resources and device drivers that are not accelerators.
 */
#ifndef MST_DEVICE_NAMES_H
#define MST_DEVICE_NAMES_H

#include "base/base.h"

static inline bool mst_is_other_device(struct mst_str name)
{
    static const char *const words[] = {
        "rdma",       "sriov",   "hostdev",          "mlnx",           "vpc.amazonaws.com/",
        "networking", "dra.net", "dra.cpu",          "compute-domain", "devices.kubevirt.io/",
        "/fuse",      "/tun",    "smarter-devices/", "sgx.intel.com/",
    };
    for (size_t i = 0; i < MST_COUNT(words); i++)
        if (memmem(name.p, name.n, words[i], strlen(words[i])))
            return true;
    return false;
}

#endif
