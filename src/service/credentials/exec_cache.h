/*
 * exec_cache.h - the last credentials of a plug-in, kept in memory from one client to the next.
 *
 * Invariants: credentials are returned only for the same plug-in, settings and server.
 */
#ifndef MST_EXEC_CACHE_H
#define MST_EXEC_CACHE_H

#include "credentials/exec_plugin.h"

/* Zero-initialised is valid and empty. */
struct mst_exec_cache {
    struct mst_arena arena;
    struct mst_str key;
    struct mst_exec_credentials credentials;
};

/* Returns the connection's credentials, which may have expired, or NULL. */
const struct mst_exec_credentials *mst_exec_cache_get(const struct mst_exec_cache *cache,
                                                      const struct mst_connection *connection);
/* Replaces the content with a copy of `credentials`. */
void mst_exec_cache_put(struct mst_exec_cache *cache, const struct mst_connection *connection,
                        const struct mst_exec_credentials *credentials);
/* Leaves the cache empty and valid. */
void mst_exec_cache_done(struct mst_exec_cache *cache);

#endif
