/*
 * exec_cache.c - see exec_cache.h.
 */
#include "credentials/exec_cache.h"

static void add_part(struct mst_buf *key, const char *name, struct mst_str text)
{
    mst_buf_printf(key, "%s %zu:", name, text.n);
    mst_buf_str(key, text);
}

static void make_key(const struct mst_connection *connection, struct mst_buf *out)
{
    const struct mst_exec_plugin *plugin = &connection->exec;
    add_part(out, "server", connection->server);
    add_part(out, "command", plugin->command);
    for (uint32_t i = 0; i < plugin->args.n; i++)
        add_part(out, "arg", plugin->args.v[i]);
    for (uint32_t i = 0; i < plugin->env.n; i++)
        add_part(out, "env", plugin->env.v[i]);
    mst_exec_info(connection, out);
}

const struct mst_exec_credentials *mst_exec_cache_get(const struct mst_exec_cache *cache,
                                                      const struct mst_connection *connection)
{
    MST_AUTO(mst_buf) key = { 0 };
    make_key(connection, &key);
    return mst_str_eq(cache->key, mst_buf_span(&key)) ? &cache->credentials : NULL;
}

void mst_exec_cache_put(struct mst_exec_cache *cache, const struct mst_connection *connection,
                        const struct mst_exec_credentials *credentials)
{
    MST_AUTO(mst_buf) key = { 0 };
    make_key(connection, &key);
    mst_exec_cache_done(cache);
    cache->key = mst_arena_str(&cache->arena, mst_buf_span(&key));
    cache->credentials = (struct mst_exec_credentials){
        .token = mst_arena_str(&cache->arena, credentials->token),
        .cert_pem = mst_arena_str(&cache->arena, credentials->cert_pem),
        .key_pem = mst_arena_str(&cache->arena, credentials->key_pem),
        .expires_unix_s = credentials->expires_unix_s,
    };
}

void mst_exec_cache_done(struct mst_exec_cache *cache)
{
    mst_arena_done(&cache->arena);
    *cache = (struct mst_exec_cache){ 0 };
}
