/*
 * evict_refused.c - a preemptor waits because the API server has refused to delete a victim.
 *
 * The preemptor keeps its nominations, and is attempted like any waiting job, so it can start
 * elsewhere or evict other pods. Meanwhile a probe, which the driver paces, rehearses the one
 * deletion that failed. A new leader learns the refusal from its own first rehearsal.
 *
 * Owns:       engine->refused_evictions.
 * Invariants: each record has one probe in flight, and a preemptor has at most one record. Nothing
 *             is evicted for a set of victims that includes the refused pod.
 * Source:     spec/preemption.md 8.
 */
#include "cluster/tree.h"
#include "effects/effects.h"
#include "effects/evict_internal.h"
#include "effects/failure.h"
#include "effects/stored_text.h"

enum { ERROR_BYTES_MAX = 700 }; /* With the names, the message fits into an Event. */

struct mst_refused_eviction {
    struct mst_arena arena;
    struct mst_ref entity; /* the preemptor, with its namespace, name and UID */
    mst_sym ns;
    struct mst_str name, uid;
    struct mst_eviction_victim victim; /* only its names and its row */
    struct mst_str why;     /* of its DisruptionTarget; absent if the rehearsal has failed */
    struct mst_str message; /* for the preemptor's pods */
    uint64_t probe_id;
    uint64_t object_events; /* as in the engine, when a probe last requeued the preemptor */
};

static struct mst_refused_eviction *find(const struct mst_engine *engine, struct mst_str uid)
{
    MST_EACH_ITEM (r, engine->refused_evictions)
        if (mst_str_eq((*r)->uid, uid))
            return *r;
    return NULL;
}

static void drop(struct mst_engine *engine, struct mst_refused_eviction *r)
{
    uint32_t kept = 0;
    MST_EACH_ITEM (other, engine->refused_evictions)
        if (*other != r)
            engine->refused_evictions.v[kept++] = *other;
    engine->refused_evictions.n = kept;
    mst_arena_done(&r->arena);
    mst_free(r);
}

/* If the deletion passed its rehearsal, the condition may be what the server refuses. */
static void probe(struct mst_engine *engine, struct mst_refused_eviction *r)
{
    struct mst_effect *effect = mst_victim_effect(engine, MST_EFFECT_REHEARSAL, &r->victim);
    effect->probe_for = mst_arena_str(&engine->out->arena, r->uid);
    r->probe_id = effect->id;
    if (!r->why.n)
        return;
    const struct mst_cond mark = { .status = MST_STR("True"),
                                   .reason = MST_STR("PreemptionByScheduler"),
                                   .message = r->why,
                                   .last_transition = mst_effect_time(engine) };
    effect->condition_set = true;
    effect->condition = mst_effect_condition(engine, "DisruptionTarget", &mark);
}

static bool is_nominated(const struct mst_pod_row *p)
{
    return p->node == MST_ROW_NONE && p->nominated != MST_SYM_NONE;
}

/* A pod that is being resized has no nomination, and a backoff of its own. */
static bool awaits_room(const struct mst_cluster *c, struct mst_ref entity)
{
    if (!mst_ref_is_group(entity))
        return is_nominated(&c->pods.v[entity.row]);
    MST_EACH_TREE_POD (pod, c, entity.row)
        if (is_nominated(&c->pods.v[pod]))
            return true;
    return false;
}

static struct mst_str shortened(struct mst_str text)
{
    if (text.n <= ERROR_BYTES_MAX)
        return text;
    text.n = ERROR_BYTES_MAX;
    while (text.n && (text.p[text.n] & 0xc0) == 0x80) /* within a character of UTF-8 */
        text.n--;
    return text;
}

bool mst_eviction_refused(struct mst_engine *engine, const struct mst_eviction *e)
{
    struct mst_ref entity = e->entity;
    mst_assert(e->failed && e->refused);
    if (!engine->rehearses || !mst_preemptor_find(engine, &entity, e->ns, e->name, e->uid) ||
        !awaits_room(&engine->cluster, entity))
        return false;
    struct mst_refused_eviction *r = find(engine, e->uid);
    if (r)
        drop(engine, r);
    const struct mst_eviction_victim *v = e->refused;
    r = mst_calloc(1, sizeof(*r));
    r->entity = entity;
    r->ns = e->ns;
    r->name = mst_arena_str(&r->arena, e->name);
    r->uid = mst_arena_str(&r->arena, e->uid);
    r->victim = (struct mst_eviction_victim){ .ns = v->ns,
                                              .name = mst_arena_str(&r->arena, v->name),
                                              .uid = mst_arena_str(&r->arena, v->uid),
                                              .pod = v->pod };
    if (e->sent || e->step == MST_EVICTION_UNTRACKS)
        r->why = mst_arena_str(&r->arena, e->why);
    r->message = mst_arena_printf(&r->arena, MST_SAYS_CANNOT_EVICT "%.*s/%.*s: %.*s",
                                  MST_ARG(mst_sym_str(engine->syms, v->ns)), MST_ARG(v->name),
                                  MST_ARG(shortened(e->error)));
    mst_vec_push(&engine->refused_evictions, r);
    mst_effect_workload_event(engine, mst_workload_of(engine, entity), true, "EvictionRefused",
                              r->message);
    probe(engine, r);
    return true;
}

bool mst_eviction_probe_answered(struct mst_engine *engine, const struct mst_event *event)
{
    struct mst_refused_eviction *r = NULL;
    MST_EACH_ITEM (other, engine->refused_evictions)
        if ((*other)->probe_id == event->effect_id)
            r = *other;
    if (!r)
        return false;
    if (!mst_preemptor_find(engine, &r->entity, r->ns, r->name, r->uid)) {
        drop(engine, r);
        return true;
    }
    const bool goes_on =
        event->kind == MST_EVENT_EFFECT_FAILED && awaits_room(&engine->cluster, r->entity);
    /* Any change may have brought other victims, and no queueing hint covers that. */
    if (!goes_on || r->object_events != engine->object_events)
        mst_queue_activate(engine->queue, r->entity, engine->now_ns);
    r->object_events = engine->object_events;
    if (goes_on)
        probe(engine, r);
    else
        drop(engine, r);
    return true;
}

bool mst_eviction_is_refused(const struct mst_engine *engine, struct mst_str preemptor_uid,
                             const struct mst_victims *victims)
{
    const struct mst_refused_eviction *r = find(engine, preemptor_uid);
    if (!r || !mst_eviction_same_pod(engine, &r->victim) ||
        engine->cluster.pods.v[r->victim.pod].deleting)
        return false;
    for (uint32_t i = 0; i < victims->n; i++)
        if (victims->pods[i] == r->victim.pod)
            return true;
    return false;
}

void mst_eviction_forget_refusal(struct mst_engine *engine, struct mst_str preemptor_uid)
{
    struct mst_refused_eviction *r = find(engine, preemptor_uid);
    if (r)
        drop(engine, r);
}

void mst_eviction_report_refusal(const struct mst_engine *engine, uint32_t pod,
                                 const struct mst_failure *failure, struct mst_pod_report *report)
{
    const struct mst_cluster *c = &engine->cluster;
    /* The backlog keeps a member's old message while the cause looks the same. */
    if (mst_str_has_prefix(report->message, MST_SAYS_CANNOT_EVICT))
        report->message = failure->message;
    if (!engine->refused_evictions.n || failure->error || !is_nominated(&c->pods.v[pod]))
        return;
    const struct mst_refused_eviction *r =
        find(engine, mst_ref_meta(c, mst_pod_entity(c, pod)).uid);
    if (!r)
        return;
    report->silent = mst_str_eq(c->pods.v[pod].scheduled.message, r->message);
    report->message = r->message;
    report->note = r->message;
}

void mst_refused_evictions_done(struct mst_engine *engine)
{
    while (engine->refused_evictions.n)
        drop(engine, engine->refused_evictions.v[0]);
    mst_vec_done(&engine->refused_evictions);
}
