/*
 * gpu_names.h - which devices count as GPUs in reports: the log, histories, lists and metrics.
 *
 * Not here:   what decisions take for an accelerator (device_names.h).
 */
#ifndef MST_GPU_NAMES_H
#define MST_GPU_NAMES_H

#include "api/device_names.h"

/* Returns whether `name` is like "amd.com/gpu". */
static inline bool mst_is_whole_gpu(struct mst_str name)
{
    return name.n > 4 && memcmp(name.p + name.n - 4, "/gpu", 4) == 0 && memchr(name.p, '.', name.n);
}

/* The vendors call their DRA drivers, and the classes of whole cards, gpu.VENDOR.com. */
static inline bool mst_is_gpu_driver(struct mst_str name)
{
    return mst_str_has_prefix(name, "gpu.") && !mst_str_contains(name, "/");
}

/* Returns whether the name stands for a GPU, a time slice of one, or a MIG partition. */
static inline bool mst_is_named_gpu(struct mst_str name)
{
    return mst_is_whole_gpu(name) || mst_str_contains(name, "/gpu.shared") ||
           mst_str_contains(name, "/mig-") || mst_is_gpu_driver(name);
}

/*
 * Judges an extended resource or a DRA driver. `beside_gpus`: the same pod or node has a resource
 * for which mst_is_named_gpu holds. Sites name their network ports themselves, often under a GPU
 * vendor's domain, so the list of words serves only where no such resource settles the question.
 */
static inline bool mst_counts_as_gpu(struct mst_str name, int64_t amount, bool beside_gpus)
{
    static const char *const ports[] = { "/resib", "/ibp",  "infiniband", "mellanox", "/mlx",
                                         "/roce",  "_roce", "-roce",      "/rail",    "_rail",
                                         "-rail",  "/nic",  "/vnic" };
    if (mst_is_named_gpu(name))
        return true;
    if (beside_gpus || !mst_are_cards(name, amount))
        return false;
    for (size_t i = 0; i < MST_COUNT(ports); i++)
        if (mst_str_contains(name, ports[i]))
            return false;
    return mst_str_contains(name, "/") || !mst_str_has_prefix(name, "nic.");
}

#endif
