/*
 * returns.c - see returns.h.
 */
#include "forecast/returns.h"

#define BACKOFF_NS (10 * MST_NS_PER_S) /* of a Job after its first failed pod */

void mst_returns_done(struct mst_returns *returns)
{
    mst_vec_done(&returns->all);
    mst_arena_done(&returns->arena);
}

void mst_returns_add(struct mst_returns *returns, const struct mst_apiserver *server,
                     uint32_t victim)
{
    mst_vec_push(&returns->all, (struct mst_return){ victim, server->clock->now_ns + BACKOFF_NS });
}

int64_t mst_returns_next(const struct mst_returns *returns)
{
    return returns->done < returns->all.n ? returns->all.v[returns->done].at_ns : MST_NEVER;
}

void mst_returns_step(struct mst_returns *returns, struct mst_apiserver *server)
{
    const struct mst_served *victim = &server->served.v[returns->all.v[returns->done++].victim];
    const uint32_t doc = victim->doc;
    struct mst_object copy = victim->object;
    struct mst_pod *pod = &copy.u.pod;
    /* No real name has a tilde. */
    const char *tilde = memchr(pod->meta.name.p, '~', pod->meta.name.n);
    const int stem = (int)(tilde ? (size_t)(tilde - pod->meta.name.p) : pod->meta.name.n);
    pod->meta.name =
        mst_arena_printf(&returns->arena, "%.*s~%u", stem, pod->meta.name.p, returns->done);
    pod->meta.uid = pod->meta.name;
    pod->meta.deleted = (struct mst_time){ 0 };
    pod->spec.node_name = MST_SYM_NONE;
    pod->status = (struct mst_pod_status){ .phase = mst_sym_of(server->syms, MST_STR("Pending")),
                                           .nominated_node_name = MST_SYM_NONE };
    const uint32_t index = mst_apiserver_feed(server, &copy, &returns->arena, 0);
    server->served.v[index].doc = doc;
}
