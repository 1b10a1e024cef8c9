/*
 * set_aside.c - see set_aside.h.
 */
#include "engine/set_aside.h"

#include "api/conditions.h"
#include "api/refusal.h"
#include "cluster/text.h"
#include "effects/effects.h"
#include "effects/pre_bind.h"
#include "effects/requeue.h"
#include "effects/stored_text.h"
#include "engine/handlers.h"
#include "engine/placeholders.h"
#include "restart/restart.h"

#define SWEEP_NS MST_NS_PER_S         /* A sweep goes through all pods, so changes are gathered. */
#define RECALL_NS (60 * MST_NS_PER_S) /* A patch that was to bring a pod back may have failed. */

/* A pending pod that has no row. */
struct unread_pod {
    mst_sym ns;
    struct mst_str name, uid; /* heap */
    uint64_t lineage, kin;
    int64_t generation;
    bool told;
};

struct mst_set_aside {
    struct mst_asides jobs;
    struct mst_map unread;   /* from unread_key to a struct unread_pod on the heap */
    struct mst_map notified; /* The keys are the UIDs of the objects that have got the Event. */
    int64_t ends_ns;         /* The next job comes back then. */
    int64_t sweep_ns;        /* The next sweep is no earlier. */
    int64_t recall_ns;
    uint64_t swept_events; /* The last sweep followed so many events about objects. */
};

static void index_job(struct mst_engine *engine, uint32_t i)
{
    struct mst_set_aside *s = engine->set_aside;
    const struct mst_aside *job = &s->jobs.list.v[i];
    if (job->lineage)
        mst_map_set(&s->jobs.by_key, MST_KEY(job->lineage), i);
    if (job->gang)
        mst_map_set(&s->jobs.by_key, MST_KEY(job->gang), i);
    s->ends_ns = MST_MIN(s->ends_ns, job->until_ns);
    engine->cluster.asides = &s->jobs;
}

void mst_set_aside_add(struct mst_engine *engine, const struct mst_aside *aside)
{
    mst_assert(!engine->begun && !engine->object_events);
    if (!engine->set_aside)
        return;
    mst_vec_push(&engine->set_aside->jobs.list, *aside);
    index_job(engine, engine->set_aside->jobs.list.n - 1);
}

/* ---- pods without a row ---- */

static struct mst_str unread_key(struct mst_engine *engine, const struct mst_meta *pod)
{
    const struct mst_str ns = mst_sym_str(engine->syms, pod->namespace_);
    return mst_arena_printf(&engine->arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(pod->name));
}

static void unread_free(struct unread_pod *pod)
{
    mst_text_free(&pod->name);
    mst_text_free(&pod->uid);
    mst_free(pod);
}

static bool is_unread(const struct mst_cluster *c, uint64_t key)
{
    const struct mst_aside *job = mst_aside_by_key(c, key);
    return job && job->unread;
}

/* Returns NULL once the pod may be read, even if its job is still set aside. */
static const struct mst_aside *job_of_unread(const struct mst_cluster *c,
                                             const struct unread_pod *pod)
{
    const uint64_t lineage = is_unread(c, pod->lineage) ? pod->lineage : 0;
    const uint64_t kin = is_unread(c, pod->kin) ? pod->kin : 0;
    return mst_aside_by_name(c, lineage, kin);
}

static bool must_withhold(const struct mst_engine *engine, const struct mst_pod *pod)
{
    const struct mst_cluster *c = &engine->cluster;
    const bool ours = mst_engine_profile_of(engine, pod) != UINT32_MAX;
    /* A bound pod has to be read, or its node would be overcommitted. */
    if (!ours || pod->spec.node_name != MST_SYM_NONE ||
        mst_cluster_pod(c, pod->meta.namespace_, pod->meta.name) != MST_ROW_NONE)
        return false;
    return is_unread(c, mst_pod_lineage(engine->syms, pod)) ||
           is_unread(c, mst_pod_kin(engine->syms, pod));
}

bool mst_set_aside_withholds(struct mst_engine *engine, const struct mst_event *event)
{
    struct mst_set_aside *s = engine->set_aside;
    if (!s || (!engine->cluster.asides && !mst_map_count(&s->unread)))
        return false;
    const struct mst_pod *pod = &event->object->u.pod;
    const struct mst_str key = unread_key(engine, &pod->meta);
    struct unread_pod *old = mst_map_get_ptr(&s->unread, key);
    const bool withheld = event->kind == MST_EVENT_SET && must_withhold(engine, pod);
    if (old && withheld && mst_str_eq(old->uid, pod->meta.uid))
        return true;
    if (old) {
        unread_free(old);
        mst_map_delete(&s->unread, key);
    }
    if (!withheld)
        return false;
    struct unread_pod *kept = mst_calloc(1, sizeof(*kept));
    *kept = (struct unread_pod){ .ns = pod->meta.namespace_,
                                 .name = mst_text_copy(pod->meta.name),
                                 .uid = mst_text_copy(pod->meta.uid),
                                 .lineage = mst_pod_lineage(engine->syms, pod),
                                 .kin = mst_pod_kin(engine->syms, pod),
                                 .generation = pod->meta.generation };
    mst_map_set(&s->unread, key, (uintptr_t)kept);
    return true;
}

/* Sets PodScheduled, and clears the nomination. */
static void patch_unread(struct mst_engine *engine, const struct unread_pod *pod,
                         const char *reason, struct mst_str message)
{
    const struct mst_cond cond = { MST_STR("False"), mst_str_of(reason), message, pod->generation,
                                   mst_effect_time(engine) };
    const struct mst_effect patch = {
        .id = ++engine->effect_count,
        .cycle = engine->cycle,
        .kind = MST_EFFECT_POD_STATUS,
        .object_kind = MST_KIND_POD,
        .ns = mst_sym_str(engine->syms, pod->ns),
        .name = mst_arena_str(&engine->out->arena, pod->name),
        .uid = mst_arena_str(&engine->out->arena, pod->uid),
        .condition_set = true,
        .condition = mst_effect_condition(engine, "PodScheduled", &cond),
        .nominated_set = true,
        .nominated = MST_STR(""),
    };
    mst_vec_push(&engine->out->list, patch);
}

/* The message has the time, so that the patch changes the pod and the watch sends it again. */
static void recall_unread(struct mst_engine *engine)
{
    struct mst_set_aside *s = engine->set_aside;
    const struct mst_str message =
        mst_arena_printf(&engine->arena, "muster has taken the job up again at %s",
                         mst_message_time_text(engine->now_ns, &engine->arena).p);
    const struct mst_map_entry *e;
    s->recall_ns = INT64_MAX;
    for (uint32_t at = 0; mst_map_next(&s->unread, &at, &e);) {
        const struct unread_pod *pod = (void *)(uintptr_t)e->value;
        if (job_of_unread(&engine->cluster, pod))
            continue;
        patch_unread(engine, pod, "NotReadyForScheduling", message);
        s->recall_ns = engine->now_ns + RECALL_NS;
    }
}

/* ---- reports ---- */

static void notify(struct mst_engine *engine, struct mst_object_name on, struct mst_str text)
{
    if (mst_map_set(&engine->set_aside->notified, on.uid.n ? on.uid : on.name, 0))
        mst_effect_workload_event(engine, on, true, MST_REASON_SET_ASIDE, text);
}

/* The commands' engine finds the conditions in its snapshot. */
static bool is_reported(const struct mst_aside *job)
{
    return job->until_ns != INT64_MAX;
}

static void report_pending(struct mst_engine *engine, uint32_t pod, struct mst_str text)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const uint32_t root = mst_pod_root(c, pod);
    if (p->gates.n) /* The API server owns a gated pod's condition. */
        return;
    mst_effect_pod_status(engine, pod, MST_REASON_SET_ASIDE, text, MST_NNN_KEEP, MST_SYM_NONE);
    mst_claim_releases_note(engine, pod);
    if (root != MST_ROW_NONE && !c->groups.v[root].adapted)
        mst_effect_group_status(engine, root, false, MST_REASON_SET_ASIDE, text);
}

static void sweep_pod(struct mst_engine *engine, uint32_t pod, const struct mst_aside *job)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (!p->assigned && p->nominated != MST_SYM_NONE) {
        mst_engine_end_nomination(engine, pod);
        mst_placeholder_moved(engine, pod);
    }
    if (p->placeholder || !is_reported(job))
        return;
    const struct mst_str text = mst_aside_text(job, &engine->arena);
    notify(engine, mst_workload_of(engine, mst_pod_entity(c, pod)), text);
    if (!p->assigned)
        report_pending(engine, pod, text);
}

static void sweep_unread(struct mst_engine *engine, struct unread_pod *pod)
{
    const struct mst_aside *job = job_of_unread(&engine->cluster, pod);
    if (pod->told || !job || !is_reported(job))
        return;
    const struct mst_str text = mst_aside_text(job, &engine->arena);
    pod->told = true;
    patch_unread(engine, pod, MST_REASON_SET_ASIDE, text);
    if (mst_map_set(&engine->set_aside->notified, MST_KEY(pod->lineage), 0))
        notify(engine, (struct mst_object_name){ MST_KIND_POD, pod->ns, pod->name, pod->uid },
               text);
}

/* A pod can join such a job without an event of its own, as when its tree gets a root. */
static void sweep(struct mst_engine *engine)
{
    struct mst_set_aside *s = engine->set_aside;
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_map_entry *e;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        /* Only the first sweep needs the running pods, since no more of them can follow. */
        if (!p->live || !p->known_profile || mst_pod_stands_in(p) ||
            (p->assigned && s->swept_events))
            continue;
        const struct mst_aside *job = mst_aside_of_pod(c, pod);
        if (job)
            sweep_pod(engine, pod, job);
    }
    for (uint32_t at = 0; mst_map_next(&s->unread, &at, &e);)
        sweep_unread(engine, (void *)(uintptr_t)e->value);
    s->swept_events = engine->object_events;
    s->sweep_ns = engine->now_ns + SWEEP_NS;
}

/* A kin has one entry for many jobs. */
static void count_job(const struct mst_aside *job, uint64_t lineage, struct mst_map *jobs)
{
    if (!job)
        return;
    const uint64_t key = job->is_kin ? lineage : (uintptr_t)job;
    mst_map_set(jobs, MST_KEY(key), 0);
}

uint32_t mst_set_aside_count(const struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    if (!c->asides || !engine->begun)
        return 0;
    MST_AUTO(mst_map) jobs = { 0 };
    const struct mst_map_entry *e;
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        if (c->pods.v[pod].live)
            count_job(mst_aside_of_pod(c, pod), c->pods.v[pod].lineage, &jobs);
    for (uint32_t at = 0; mst_map_next(&engine->set_aside->unread, &at, &e);) {
        const struct unread_pod *pod = (void *)(uintptr_t)e->value;
        count_job(job_of_unread(c, pod), pod->lineage, &jobs);
    }
    return mst_map_count(&jobs);
}

/* ---- the end ---- */

static void drop_ended(struct mst_engine *engine)
{
    struct mst_set_aside *s = engine->set_aside;
    uint32_t kept = 0;
    mst_map_done(&s->jobs.by_key);
    s->jobs.by_key = (struct mst_map){ 0 };
    s->ends_ns = INT64_MAX;
    engine->cluster.asides = NULL;
    for (uint32_t i = 0; i < s->jobs.list.n; i++) {
        if (s->jobs.list.v[i].until_ns <= engine->now_ns)
            continue;
        s->jobs.list.v[kept] = s->jobs.list.v[i];
        index_job(engine, kept++);
    }
    s->jobs.list.n = kept;
}

/* An attempt replaces the condition, but a pod that is gated for another cause gets none. */
static void correct_conditions(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || !mst_str_is(p->scheduled.reason, MST_REASON_SET_ASIDE) ||
            mst_pod_is_aside(c, pod))
            continue;
        const struct mst_str gate = mst_queue_gate_text(engine->queue, pod, &engine->arena);
        if (gate.p)
            mst_effect_pod_status(engine, pod, "NotReadyForScheduling", gate, MST_NNN_KEEP,
                                  MST_SYM_NONE);
    }
}

/* The other policies have put their work off until this time, and run later in the step. */
static void bring_back(struct mst_engine *engine)
{
    struct mst_set_aside *s = engine->set_aside;
    const struct mst_cluster *c = &engine->cluster;
    if (engine->now_ns < s->ends_ns)
        return;
    uint32_t *pods = MST_NEW_N(&engine->arena, uint32_t, c->pods.n), n = 0;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (p->live && !mst_pod_stands_in(p) && mst_pod_is_aside(c, pod))
            pods[n++] = pod;
    }
    drop_ended(engine);
    for (uint32_t i = 0; i < n; i++) {
        mst_queue_activate(engine->queue, mst_pod_ref(pods[i]), engine->now_ns);
        if (engine->restarts)
            mst_restart_touch(engine, pods[i]);
    }
    correct_conditions(engine);
    s->recall_ns = engine->now_ns;
}

/* ---- the policy ---- */

static int64_t sweep_due_ns(const struct mst_engine *engine)
{
    const struct mst_set_aside *s = engine->set_aside;
    return engine->cluster.asides && s->swept_events != engine->object_events ? s->sweep_ns
                                                                              : INT64_MAX;
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const struct mst_set_aside *s = engine->set_aside;
    const int64_t timer_ns = MST_MIN(s->ends_ns, s->recall_ns);
    return MST_MAX(now_ns, MST_MIN(timer_ns, sweep_due_ns(engine)));
}

static void poll(struct mst_engine *engine)
{
    if (deadline(engine, engine->now_ns) > engine->now_ns)
        return;
    bring_back(engine);
    if (engine->now_ns >= engine->set_aside->recall_ns)
        recall_unread(engine);
    if (engine->now_ns >= sweep_due_ns(engine))
        sweep(engine);
    mst_arena_reset(&engine->arena);
}

/* A standby makes no steps, so its time may have ended long ago. Or it has no note at all. */
static void take_over(struct mst_engine *engine)
{
    poll(engine);
    correct_conditions(engine);
}

static void set_kin(struct mst_engine *engine, uint32_t row, const struct mst_object *pod)
{
    engine->cluster.pods.v[row].kin = mst_pod_kin(engine->syms, &pod->u.pod);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (added)
        set_kin(engine, row, pod);
    if (!p->lineage)
        p->lineage = mst_pod_lineage(engine->syms, &pod->u.pod);
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.set_jobs_aside)
        return false;
    engine->set_aside = mst_calloc(1, sizeof(*engine->set_aside));
    engine->set_aside->ends_ns = engine->set_aside->recall_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    struct mst_set_aside *s = engine->set_aside;
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&s->unread, &at, &e);)
        unread_free((void *)(uintptr_t)e->value);
    engine->cluster.asides = NULL;
    mst_map_done(&s->unread);
    mst_map_done(&s->notified);
    mst_map_done(&s->jobs.by_key);
    mst_vec_done(&s->jobs.list);
    mst_free(s);
}

const struct mst_policy mst_set_aside_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .placeholder_added = set_kin,
    .take_over = take_over,
    .poll = poll,
};
