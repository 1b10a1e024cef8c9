/*
 * evict_refused.c - a preemptor waits because the API server has refused to delete a victim.
 *
 * The preemptor keeps its nominations, and is attempted like any waiting job, so it can start
 * elsewhere or evict other pods. Meanwhile a probe, which the driver paces, rehearses the one
 * deletion that failed. If the server denies that for ten seconds, the pod is *protected*, and the
 * job looks for other victims (preempt/second_search.c). A new leader learns the refusal from its
 * own first rehearsal.
 *
 * A lost request and the answers 401, 408, 409, 429 and 5xx are no denial, and begin the ten
 * seconds again. The other victims are taken even if they violate a disruption budget.
 *
 * Owns:       engine->refused_evictions.
 * Invariants: a preemptor has at most one record. That has one probe in flight, unless the job is
 *             evicting other pods than its protected ones. While it has, nothing is evicted for a
 *             set of victims that includes one of its pods. All but the last of them are protected.
 */
#include "base/utf8.h"
#include "cluster/tree.h"
#include "effects/effects.h"
#include "effects/evict_internal.h"
#include "effects/failure.h"
#include "effects/stored_text.h"

enum { ERROR_BYTES_MAX = 700 };                /* With the names, the message fits into an Event. */
#define PROTECTED_AFTER_NS (10 * MST_NS_PER_S) /* A shorter refusal is not worth a better victim. */

struct refused_pod {
    struct mst_arena arena;
    struct mst_eviction_victim victim; /* only its names and its row */
    struct mst_str why;     /* of its DisruptionTarget; absent if the rehearsal has failed */
    struct mst_str message; /* for the preemptor's pods */
    int64_t denied_ns; /* Every probe has been denied since; INT64_MAX: the last one was not. */
};

struct mst_refused_eviction {
    struct mst_arena arena;
    struct mst_ref entity; /* the preemptor, with its namespace, name and UID */
    mst_sym ns;
    struct mst_str name, uid;
    MST_VEC(struct refused_pod *) pods; /* in the order of their latest refusals */
    struct mst_map protected_pods;      /* their UIDs */
    uint32_t probed;                    /* an index into `pods` */
    uint64_t probe_id;                  /* 0: none is in flight */
    uint64_t object_events; /* as in the engine, when a probe last requeued the preemptor */
};

static struct mst_refused_eviction *find(const struct mst_engine *engine, struct mst_str uid)
{
    MST_EACH_ITEM (r, engine->refused_evictions)
        if (mst_str_eq((*r)->uid, uid))
            return *r;
    return NULL;
}

static bool is_protected(const struct mst_refused_eviction *r, const struct refused_pod *pod)
{
    return mst_map_has(&r->protected_pods, pod->victim.uid);
}

static void free_pod(struct refused_pod *pod)
{
    mst_arena_done(&pod->arena);
    mst_free(pod);
}

/* Keeps only the protected pods, apart from the one with this UID, which may be absent. */
static void prune(struct mst_refused_eviction *r, struct mst_str uid)
{
    uint32_t kept = 0;
    MST_EACH_ITEM (pod, r->pods) {
        if (is_protected(r, *pod) && !(uid.p && mst_str_eq((*pod)->victim.uid, uid)))
            r->pods.v[kept++] = *pod;
        else
            free_pod(*pod);
    }
    r->pods.n = kept;
}

static void drop(struct mst_engine *engine, struct mst_refused_eviction *r)
{
    uint32_t kept = 0;
    MST_EACH_ITEM (other, engine->refused_evictions)
        if (*other != r)
            engine->refused_evictions.v[kept++] = *other;
    engine->refused_evictions.n = kept;
    MST_EACH_ITEM (pod, r->pods)
        free_pod(*pod);
    mst_vec_done(&r->pods);
    mst_map_done(&r->protected_pods);
    mst_arena_done(&r->arena);
    mst_free(r);
}

/* If the deletion passed its rehearsal, the condition may be what the server refuses. */
static void probe(struct mst_engine *engine, struct mst_refused_eviction *r, uint32_t pod_i)
{
    const struct refused_pod *pod = r->pods.v[pod_i];
    struct mst_effect *effect = mst_victim_effect(engine, MST_EFFECT_REHEARSAL, &pod->victim);
    effect->probe_for = mst_arena_str(&engine->out->arena, r->uid);
    r->probed = pod_i;
    r->probe_id = effect->id;
    if (!pod->why.n)
        return;
    const struct mst_cond mark = { .status = MST_STR("True"),
                                   .reason = MST_STR("PreemptionByScheduler"),
                                   .message = pod->why,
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

static struct refused_pod *refused_pod_of(const struct mst_engine *engine,
                                          const struct mst_eviction *e)
{
    const struct mst_eviction_victim *v = e->refused;
    struct refused_pod *pod = mst_calloc(1, sizeof(*pod));
    pod->victim = (struct mst_eviction_victim){ .ns = v->ns,
                                                .name = mst_arena_str(&pod->arena, v->name),
                                                .uid = mst_arena_str(&pod->arena, v->uid),
                                                .pod = v->pod };
    if (e->sent || e->step == MST_EVICTION_UNTRACKS)
        pod->why = mst_arena_str(&pod->arena, e->why);
    if (v->stranger)
        pod->message = mst_arena_str(&pod->arena, e->error);
    else
        pod->message = mst_arena_printf(&pod->arena, MST_SAYS_CANNOT_EVICT "%.*s/%.*s: %.*s",
                                        MST_ARG(mst_sym_str(engine->syms, v->ns)), MST_ARG(v->name),
                                        MST_ARG(mst_utf8_head(e->error, ERROR_BYTES_MAX)));
    pod->denied_ns = INT64_MAX;
    return pod;
}

bool mst_eviction_refused(struct mst_engine *engine, const struct mst_eviction *e)
{
    struct mst_ref entity = e->entity;
    mst_assert(e->failed && e->refused);
    if (!engine->rehearses || !mst_preemptor_find(engine, &entity, e->ns, e->name, e->uid) ||
        !awaits_room(&engine->cluster, entity))
        return false;
    struct mst_refused_eviction *r = find(engine, e->uid);
    if (!r) {
        r = mst_calloc(1, sizeof(*r));
        r->ns = e->ns;
        r->name = mst_arena_str(&r->arena, e->name);
        r->uid = mst_arena_str(&r->arena, e->uid);
        mst_vec_push(&engine->refused_evictions, r);
    }
    r->entity = entity;
    r->object_events = 0;
    struct refused_pod *pod = refused_pod_of(engine, e);
    prune(r, pod->victim.uid);
    mst_vec_push(&r->pods, pod);
    mst_effect_workload_event(engine, mst_workload_of(engine, entity), true, "EvictionRefused",
                              pod->message);
    probe(engine, r, r->pods.n - 1);
    return true;
}

/* Returns whether this failed probe makes its pod a protected one. */
static bool note_failure(struct mst_refused_eviction *r, const struct mst_event *event,
                         int64_t now_ns)
{
    struct refused_pod *pod = r->pods.v[r->probed];
    /* An outage protects no pod, because the best victim can go once it is over. */
    pod->denied_ns = event->survives ? MST_MIN(pod->denied_ns, now_ns) : INT64_MAX;
    if (pod->denied_ns > now_ns - PROTECTED_AFTER_NS || is_protected(r, pod))
        return false;
    mst_map_set(&r->protected_pods, pod->victim.uid, 0);
    return true;
}

bool mst_eviction_probe_answered(struct mst_engine *engine, const struct mst_event *event)
{
    struct mst_refused_eviction *r = NULL;
    MST_EACH_ITEM (other, engine->refused_evictions)
        if ((*other)->probe_id && (*other)->probe_id == event->effect_id)
            r = *other;
    if (!r)
        return false;
    if (!mst_preemptor_find(engine, &r->entity, r->ns, r->name, r->uid)) {
        drop(engine, r);
        return true;
    }
    /* One policy may have protected all of its pods, so a probe that passes ends the record. */
    const bool goes_on =
        event->kind == MST_EVENT_EFFECT_FAILED && awaits_room(&engine->cluster, r->entity);
    const bool protects = goes_on && note_failure(r, event, engine->now_ns);
    /* Any change may have brought other victims, and no queueing hint covers that. */
    if (!goes_on || protects || r->object_events != engine->object_events)
        mst_queue_activate(engine->queue, r->entity, engine->now_ns);
    r->object_events = engine->object_events;
    /* Protected pods take turns, since any of them may lose its protection. */
    if (goes_on)
        probe(engine, r,
              is_protected(r, r->pods.v[r->probed]) ? (r->probed + 1) % r->pods.n : r->probed);
    else
        drop(engine, r);
    return true;
}

bool mst_eviction_is_refused(const struct mst_engine *engine, struct mst_str preemptor_uid,
                             const struct mst_victims *victims)
{
    const struct mst_refused_eviction *r = find(engine, preemptor_uid);
    if (!r || !r->probe_id)
        return false;
    const struct mst_eviction_victim *last = &r->pods.v[r->pods.n - 1]->victim;
    for (uint32_t i = 0; i < victims->n; i++) {
        const struct mst_pod_row *p = &engine->cluster.pods.v[victims->pods[i]];
        if (!p->deleting &&
            (mst_map_has(&r->protected_pods, p->uid) ||
             (victims->pods[i] == last->pod && mst_eviction_same_pod(engine, last))))
            return true;
    }
    return false;
}

/* The protected pods are kept, since the next victims may be refused too. */
void mst_eviction_forget_refusal(struct mst_engine *engine, struct mst_str preemptor_uid)
{
    struct mst_refused_eviction *r = find(engine, preemptor_uid);
    if (!r)
        return;
    r->probe_id = 0;
    prune(r, MST_STR_NONE);
    if (!r->pods.n)
        drop(engine, r);
}

const struct mst_map *mst_protected_pods(const struct mst_engine *engine, struct mst_ref job)
{
    if (!engine->refused_evictions.n)
        return NULL;
    const struct mst_refused_eviction *r = find(engine, mst_ref_meta(&engine->cluster, job).uid);
    return r && mst_map_count(&r->protected_pods) ? &r->protected_pods : NULL;
}

/* A record with a probe ends when that is answered. */
void mst_refused_evictions_poll(struct mst_engine *engine)
{
    for (uint32_t i = engine->refused_evictions.n; i-- > 0;) {
        struct mst_refused_eviction *r = engine->refused_evictions.v[i];
        if (!r->probe_id && (!mst_preemptor_find(engine, &r->entity, r->ns, r->name, r->uid) ||
                             !awaits_room(&engine->cluster, r->entity)))
            drop(engine, r);
    }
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
    if (!r || !r->probe_id)
        return;
    const struct mst_str message = r->pods.v[r->pods.n - 1]->message;
    report->silent = mst_str_eq(c->pods.v[pod].scheduled.message, message);
    report->message = message;
    report->note = message;
}

void mst_refused_evictions_done(struct mst_engine *engine)
{
    while (engine->refused_evictions.n)
        drop(engine, engine->refused_evictions.v[0]);
    mst_vec_done(&engine->refused_evictions);
}
