/*
 * work.c - see work.h.
 */
#include "context/work.h"

#include "context/context.h"

void mst_work_begin(struct mst_engine *engine, mst_work_kind kind, const struct mst_popped *popped)
{
    static const char *const names[] = { [MST_WORK_ATTEMPT] = "attempt",
                                         [MST_WORK_PLAN] = "reservation",
                                         [MST_WORK_PREVIEW] = "explanation" };
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_entity_meta meta = mst_ref_meta(c, popped->entity);
    mst_focus_on(engine, popped->entity);
    mst_devices_begin_work(c->devices, kind, meta.ns, mst_popped_profile(c, popped));
    if (engine->observer.works_on)
        engine->observer.works_on(engine->observer.ctx,
                                  &(struct mst_subject){ .work = names[kind],
                                                         .kind = popped->entity.kind,
                                                         .ns = mst_sym_str(c->syms, meta.ns),
                                                         .name = meta.name });
}

void mst_work_end(struct mst_engine *engine)
{
    mst_devices_end_work(engine->cluster.devices);
    if (engine->observer.works_on)
        engine->observer.works_on(engine->observer.ctx, NULL);
}

bool mst_work_exhausted(const struct mst_engine *engine)
{
    return mst_devices_exhausted(engine->cluster.devices);
}

void mst_work_give_up(struct mst_engine *engine)
{
    engine->post_filtered.writes.n = 0;
    mst_queue_note_exhausted(engine->queue, engine->now_ns);
    if (engine->stats)
        engine->stats->device_budgets_spent++;
}

static bool needs_devices(const struct mst_engine *engine, struct mst_ref entity)
{
    const struct mst_cluster *c = &engine->cluster;
    struct mst_popped queued;
    const bool found = mst_queue_look(engine->queue, &entity, &queued);
    mst_assert(found);
    for (uint32_t i = 0; i < queued.pod_count; i++)
        if (mst_devices_needed(c->devices,
                               mst_cluster_class(c, c->pods.v[queued.pods[i]].class_id)))
            return true;
    return false;
}

void mst_work_postpone_paused(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    struct mst_ref next;
    while (mst_devices_any_pause(c->devices) && mst_queue_next(engine->queue, &next)) {
        const int64_t until_ns = mst_devices_paused_until(c->devices, mst_ref_meta(c, next).ns);
        if (until_ns <= engine->now_ns || !needs_devices(engine, next))
            return;
        mst_queue_postpone(engine->queue, next, until_ns);
    }
}
