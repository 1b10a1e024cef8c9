/*
 * installed.h - which resources an API server has, from one answer of its aggregated discovery.
 *
 * Not here: the scheduler's periodic discovery (discover.h).
 */
#ifndef MST_INSTALLED_H
#define MST_INSTALLED_H

#include "base/map.h"

#define MST_INSTALLED_PATH "/apis"
#define MST_INSTALLED_ACCEPT                                                                       \
    "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json"

/* Zero-initialised is valid: nothing is known. */
struct mst_installed {
    struct mst_map paths; /* "GROUP/VERSION/PLURAL", or "GROUP/VERSION" for any resource */
};

/* Any other answer than an APIGroupDiscoveryList leaves everything unknown. */
void mst_installed_read(struct mst_installed *installed, struct mst_str body);
void mst_installed_done(struct mst_installed *installed);
/* Returns whether the server is known not to have the resource. The core group is never known. */
bool mst_installed_lacks(const struct mst_installed *installed, const char *group,
                         const char *version, const char *plural);

#endif
