/*
 * census.c - see census.h.
 */
#include "engine/census.h"

#include "context/context.h"
#include "effects/pre_bind.h"

void mst_census_of(struct mst_engine *engine, struct mst_census *out)
{
    const struct mst_cluster *c = &engine->cluster;
    *out = (struct mst_census){ .nodes = c->nodes.count };
    mst_queue_depths_of(engine->queue, &out->queue);
    for (uint32_t i = engine->binds_begin; i < engine->binds.n; i++)
        out->binding += engine->binds.v[i].pod != MST_ROW_NONE;
    out->binding += mst_pre_binds_count(engine->pre_binds);
    for (uint32_t i = 0; i < c->pods.n; i++) {
        const struct mst_pod_row *p = &c->pods.v[i];
        if (!p->live)
            continue;
        out->pods += p->assigned || p->assumed;
        out->assumed_pods += p->assumed && !p->assigned;
    }
}
