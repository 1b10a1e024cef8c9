/*
 * planned_evictions.c - which running pods a forecast evicts, when, and for which job.
 */
#include "cluster/movable.h"
#include "effects/stored_text.h"
#include "forecast/starts_internal.h"
#include "manifest/job_names.h"

static struct mst_planned_eviction *find(const struct mst_starts *s, struct mst_str ns,
                                         struct mst_str pod)
{
    MST_AUTO(mst_buf) key = { 0 };
    return mst_map_get_ptr(&s->evictions, mst_apiserver_key("", ns, pod, &key));
}

void mst_starts_note_eviction(struct mst_starts *s, const struct mst_effect *effect,
                              int64_t shown_s)
{
    const struct mst_served *pod =
        mst_apiserver_find(&s->run.server, MST_KIND_POD, effect->ns, effect->name);
    if (!pod || !pod->came_bound || find(s, effect->ns, effect->name))
        return;
    MST_AUTO(mst_buf) key = { 0 };
    struct mst_planned_eviction *planned = MST_NEW(&s->arena, struct mst_planned_eviction);
    planned->shown_s = shown_s;
    planned->uid = mst_arena_str(&s->arena, effect->uid);
    planned->moves = mst_str_is(effect->condition.reason, MST_REASON_MOVED);
    mst_map_set(&s->evictions, mst_apiserver_key("", effect->ns, effect->name, &key),
                (uintptr_t)planned);
}

static mst_entity_kind entity_kind_named(struct mst_str name)
{
    if (mst_str_is(name, mst_entity_kind_name(MST_ENTITY_POD)))
        return MST_ENTITY_POD;
    return mst_str_is(name, mst_entity_kind_name(MST_ENTITY_GROUP)) ? MST_ENTITY_GROUP
                                                                    : MST_ENTITY_COMPOSITE;
}

void mst_starts_note_preemptor(struct mst_starts *s, const struct mst_effect *event)
{
    struct mst_planned_eviction *planned = find(s, event->ns, event->name);
    if (!planned || !mst_str_eq(planned->uid, event->uid))
        return;
    struct mst_str name = event->preemptor;
    const mst_entity_kind kind = entity_kind_named(mst_message_take(&name, " "));
    const struct mst_str ns = mst_message_take(&name, "/");
    const struct mst_str job = mst_job_of_entity(s->scenario, kind, ns, name);
    planned->for_ns = mst_arena_str(&s->arena, ns);
    planned->for_job =
        job.n ? mst_arena_str(&s->arena, job)
              : mst_arena_printf(&s->arena, "%s/%.*s", mst_entity_label(kind), MST_ARG(name));
}

const struct mst_planned_eviction *mst_starts_eviction_of(struct mst_starts *s, struct mst_str ns,
                                                          struct mst_str pod)
{
    mst_starts_go(s, NULL);
    return find(s, ns, pod);
}
