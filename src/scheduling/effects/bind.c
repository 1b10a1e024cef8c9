/*
 * bind.c - see bind.h.
 */
#include "effects/bind.h"

#include "context/counts.h"
#include "effects/effects.h"
#include "effects/evict.h"
#include "effects/extender_calls.h"
#include "effects/pre_bind.h"

void mst_engine_bind(struct mst_engine *engine, uint32_t pod)
{
    mst_cluster_assume(&engine->cluster, pod);
    engine->cluster.pods.v[pod].bind_sent = false;
    engine->cluster.pods.v[pod].bind_done = false;
    mst_count_placed(engine, pod);
    MST_CALL_HOOKS(pod_assumed, engine, pod);
    mst_queue_pod_scheduled(engine->queue, pod);
    mst_awaited_changed(engine);
    if (!engine->cluster.pods.v[pod].placeholder && !mst_engine_pre_bind(engine, pod))
        (void)mst_engine_send_bind(engine, pod);
}

static struct mst_effect *send_bind(struct mst_engine *engine, uint32_t pod, uint32_t extender)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    struct mst_effect *e = mst_effect_add(engine, MST_EFFECT_BIND, MST_KIND_POD, pod);
    e->node = mst_sym_str(engine->syms, p->node_name);
    char *uid = mst_calloc(p->uid.n + 1, 1);
    if (p->uid.n)
        memcpy(uid, p->uid.p, p->uid.n);
    mst_vec_push(&engine->binds, (struct mst_bind){ .effect_id = e->id,
                                                    .pod = pod,
                                                    .profile = p->profile,
                                                    .extender = extender,
                                                    .uid = { uid, p->uid.n } });
    p->bind_sent = true;
    mst_count_bind_sent(engine, pod);
    if (extender != UINT32_MAX)
        mst_engine_bind_by_extender(engine, pod, extender, e);
    else
        MST_CALL_HOOKS(pod_binding, engine, pod, e);
    return e;
}

struct mst_effect *mst_engine_send_bind(struct mst_engine *engine, uint32_t pod)
{
    return send_bind(engine, pod,
                     mst_extender_binder(engine->config, engine->cluster.pods.v[pod].extenders));
}

struct mst_effect *mst_engine_send_plain_bind(struct mst_engine *engine, uint32_t pod)
{
    return send_bind(engine, pod, UINT32_MAX);
}
