/*
 * live_get.c - see live_get.h.
 */
#include "cli/live_get.h"

#include <event2/event.h>

#include "codec/json.h"

struct getting {
    struct mst_live *live;
    struct mst_arena *arena;
    struct mst_got got;
};

static void on_reply(void *ctx, const struct mst_reply *reply)
{
    struct getting *g = ctx;
    struct mst_got *got = &g->got;
    struct mst_err err;
    const struct mst_str login = mst_reply_login_problem(reply, g->arena);
    event_base_loopbreak(g->live->loop);
    got->status = reply->net == MST_NET_OK ? reply->status : 0;
    got->login_failed = login.n > 0;
    got->problem = login.n ? login : mst_arena_str(g->arena, reply->problem);
    if (got->status == 200 && mst_json_parse(mst_arena_str(g->arena, reply->body), NULL, g->arena,
                                             NULL, &got->object, &err)) {
        got->status = 0;
        got->problem = MST_STR("the response is no JSON; is this a Kubernetes API server?");
    }
}

struct mst_got mst_live_get(struct mst_live *live, struct mst_str path, struct mst_arena *arena)
{
    struct getting g = { .live = live, .arena = arena };
    const struct mst_request_spec spec = {
        .method = MST_GET, .path = path, .done = on_reply, .ctx = &g
    };
    (void)mst_client_send(live->client, &spec);
    mst_live_wait(live);
    return g.got;
}

struct mst_got mst_live_get_config_map(struct mst_live *live, struct mst_str ns, const char *name,
                                       struct mst_arena *arena)
{
    return mst_live_get(live,
                        mst_arena_printf(arena, "/api/v1/namespaces/%.*s/configmaps/%s",
                                         MST_ARG(ns), name),
                        arena);
}

struct mst_got mst_live_try_list(struct mst_live *live, struct mst_str ns, const char *plural,
                                 struct mst_arena *arena)
{
    const char *scope = ns.n ? mst_arena_printf(arena, "/namespaces/%.*s", MST_ARG(ns)).p : "";
    return mst_live_get(live, mst_arena_printf(arena, "/api/v1%s/%s?limit=1", scope, plural),
                        arena);
}
