/*
 * with_accounts.c - makes `muster simulate -v 2` keep accounts, as a leader does, in virtual time.
 *
 * The linker wraps the engine with this. The variable ACCOUNTS names a file with the ConfigMap,
 * which may be missing at first. With KILLED, the leader ends without its last write.
 */
#include <stdio.h>
#include <stdlib.h>

#include "accounts_server.h"
#include "engine/engine.h"

#define WRAP(type, name, ...)                                                                      \
    type __real_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__)

static struct {
    struct mst_engine *engine;
    struct mst_bookkeeper *keeper;
    struct accounts_server server;
    int64_t now_ns;
} leader;

static void load(void)
{
    FILE *file = fopen(getenv("ACCOUNTS"), "re");
    if (!file)
        return;
    MST_AUTO(mst_buf) text = { 0 };
    char piece[4096];
    for (size_t n; (n = fread(piece, 1, sizeof(piece), file));)
        mst_buf_add(&text, piece, n);
    (void)fclose(file);
    leader.server.exists = true;
    const int status = accounts_server_patch(&leader.server, mst_buf_span(&text));
    mst_assert(status == 200);
}

static void save(void)
{
    leader.server.version = 0; /* as the next process expects it */
    const struct mst_str text = accounts_server_object(&leader.server);
    FILE *file = fopen(getenv("ACCOUNTS"), "we");
    mst_assert(file && fwrite(text.p, 1, text.n, file) == text.n);
    mst_assert(fclose(file) == 0);
}

static void advance(const struct mst_engine *engine, int64_t now_ns)
{
    if (engine != leader.engine)
        return;
    accounts_server_serve(&leader.server, leader.keeper, leader.now_ns, now_ns);
    leader.now_ns = now_ns;
}

WRAP(struct mst_engine *, mst_engine_new, const struct mst_engine_options *options,
     struct mst_err *err)
{
    struct mst_engine *engine = __real_mst_engine_new(options, err);
    if (!engine || leader.keeper || !options->log) /* Forecasts have no log. */
        return engine;
    leader.engine = engine;
    leader.keeper = mst_bookkeeper_new(engine);
    mst_assert(leader.keeper);
    load();
    return engine;
}

WRAP(void, mst_engine_event, struct mst_engine *engine, const struct mst_event *event,
     int64_t now_ns)
{
    advance(engine, now_ns);
    __real_mst_engine_event(engine, event, now_ns);
}

WRAP(bool, mst_engine_step, struct mst_engine *engine, int64_t now_ns, struct mst_effects *out)
{
    advance(engine, now_ns);
    return __real_mst_engine_step(engine, now_ns, out);
}

WRAP(void, mst_engine_free, struct mst_engine *engine)
{
    if (engine && engine == leader.engine) {
        if (!getenv("KILLED")) {
            mst_bookkeeper_stop(leader.keeper, leader.now_ns);
            advance(engine, leader.now_ns + MST_NS_PER_S);
        }
        mst_assert(!leader.server.failures);
        save();
        mst_bookkeeper_free(leader.keeper);
        accounts_server_done(&leader.server);
        leader.engine = NULL;
    }
    __real_mst_engine_free(engine);
}
