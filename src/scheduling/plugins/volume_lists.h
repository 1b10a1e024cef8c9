/*
 * volume_lists.h - the hooks that the volume plugins share.
 */
#ifndef MST_VOLUME_LISTS_H
#define MST_VOLUME_LISTS_H

#include "framework/plugin.h"

mst_kinds mst_volume_lists(const struct mst_view *view, const void *instance,
                           const struct mst_class *klass);
uint64_t mst_claims_generation(const struct mst_view *view, const struct mst_class *klass);

#endif
