/*
 * carriers.c - the policy that keeps each restart hold in the status of one object.
 *
 * Only pods and native groups carry one, because a tenant cannot write their status. Every true
 * condition that the watches show is ended, unless its object is the carrier of a hold.
 */
#include "backlog/backlog.h"
#include "cluster/nominees.h"
#include "cluster/text.h"
#include "effects/effects.h"
#include "health/successes.h"
#include "queue/queue_backlog.h"
#include "restart/restart.h"
#include "restart/stored.h"

/* Losses come in bursts, and a success looks like one until the second watch has reported it. */
#define DELAY_NS MST_NS_PER_S
enum { RETRIED_MAX = 32 };

/* A finished pod has the kind MST_KIND_FAILED_POD, as its two watches report in any order. */
struct carrier {
    mst_kind kind;
    mst_sym ns;
    struct mst_str name, uid;
};

struct copy {
    struct carrier on;
    struct mst_str gang, message; /* All four texts are on the heap. */
    uint32_t profile;
    int64_t written_s;
};

struct mst_stored_holds {
    MST_VEC(struct copy) copies;
    uint64_t state;   /* This is a hash of all holds at the last poll. */
    int64_t write_ns; /* It is 0 unless they have changed since they were written. */
    bool due;
};

/* ---- what the watches show ---- */

static void drop(struct mst_stored_holds *s, uint32_t i)
{
    struct copy *copy = &s->copies.v[i];
    mst_text_free(&copy->on.name);
    mst_text_free(&copy->on.uid);
    mst_text_free(&copy->gang);
    mst_text_free(&copy->message);
    *copy = s->copies.v[--s->copies.n];
}

static void forget(struct mst_engine *engine, mst_kind kind, mst_sym ns, struct mst_str name)
{
    struct mst_stored_holds *s = engine->stored_holds;
    for (uint32_t i = s->copies.n; i-- > 0;)
        if (s->copies.v[i].on.kind == kind && s->copies.v[i].on.ns == ns &&
            mst_str_eq(s->copies.v[i].on.name, name))
            drop(s, i);
}

/* A standby must not bring back a hold that the leader has ended. */
static void note_end(struct mst_engine *engine, mst_kind kind, const struct mst_meta *meta)
{
    const struct mst_stored_holds *s = engine->stored_holds;
    for (uint32_t i = 0; i < s->copies.n; i++) {
        const struct copy *copy = &s->copies.v[i];
        if (copy->on.kind != kind || !mst_str_eq(copy->on.uid, meta->uid))
            continue;
        struct mst_restart_gang *gang = mst_restart_gang_find(engine, copy->on.ns, copy->gang);
        if (gang && gang->holds.n)
            mst_restart_discard(engine, gang);
    }
}

static void observe(struct mst_engine *engine, mst_kind kind, const struct mst_meta *meta,
                    const mst_conditions *list)
{
    struct mst_stored_hold first;
    const struct mst_condition *found = mst_stored_find(list, &first);
    if (!found && !engine->restarts->restored)
        note_end(engine, kind, meta);
    forget(engine, kind, meta->namespace_, meta->name);
    for (uint32_t i = 0; found && i < engine->framework_count; i++) {
        if (!mst_str_eq(engine->frameworks[i].scheduler_name, first.scheduler))
            continue;
        const struct copy copy = { { kind, meta->namespace_, mst_text_copy(meta->name),
                                     mst_text_copy(meta->uid) },
                                   mst_text_copy(first.gang),
                                   mst_text_copy(found->message),
                                   i,
                                   found->last_transition.unix_s };
        mst_vec_push(&engine->stored_holds->copies, copy);
        engine->stored_holds->due = engine->begun;
    }
}

static void set_failed(struct mst_restart_gang *gang, struct mst_str name, struct mst_str uid)
{
    mst_text_set(&gang->failed_name, name);
    mst_text_set(&gang->failed_uid, uid);
}

/* The report of a failure may precede or follow the loss of the member. */
static void note_failure(struct mst_engine *engine, const struct mst_meta *pod, bool stays)
{
    const struct mst_restarts *s = engine->restarts;
    const uint32_t row = mst_cluster_pod(&engine->cluster, pod->namespace_, pod->name);
    const uint64_t uid = mst_hash_text(pod->uid);
    if (stays && row < s->members.n && s->members.v[row].gang &&
        mst_str_eq(engine->cluster.pods.v[row].uid, pod->uid))
        set_failed(s->members.v[row].gang, pod->name, pod->uid);
    MST_EACH_OPEN_GANG (gang, engine) {
        if (!stays && gang->ns == pod->namespace_ && mst_str_eq(gang->failed_name, pod->name))
            set_failed(gang, MST_STR_NONE, MST_STR_NONE);
        MST_EACH_RESTART_HOLD (h, gang)
            if (stays && h->uid == uid && gang->carrier != mst_hash_text(gang->failed_uid) + 1)
                set_failed(gang, pod->name, pod->uid);
    }
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    (void)row, (void)added;
    observe(engine, MST_KIND_POD, &pod->u.meta, &pod->u.pod.status.conditions);
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    forget(engine, MST_KIND_POD, engine->cluster.pods.v[row].ns, engine->cluster.pods.v[row].name);
}

static void pod_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    observe(engine, MST_KIND_FAILED_POD, &pod->meta, &pod->status.conditions);
    if (mst_str_is(mst_sym_str(engine->syms, pod->status.phase), "Failed"))
        note_failure(engine, &pod->meta, !pod->meta.deleted.set);
}

static void other_object(struct mst_engine *engine, const struct mst_object *object, bool exists)
{
    const bool failed = object->kind == MST_KIND_FAILED_POD || object->kind == MST_KIND_POD;
    if (failed)
        note_failure(engine, &object->u.meta, exists && !object->u.meta.deleted.set);
    if (!exists && (failed || object->kind == MST_KIND_SUCCEEDED_POD))
        forget(engine, MST_KIND_FAILED_POD, object->u.meta.namespace_, object->u.meta.name);
}

static void group_set(struct mst_engine *engine, uint32_t row, const struct mst_object *group,
                      bool added)
{
    (void)added;
    if (!engine->cluster.groups.v[row].adapted)
        observe(engine, group->kind, &group->u.meta, &group->u.group.conditions);
}

static mst_kind kind_of(const struct mst_group_row *g)
{
    return g->composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP;
}

static void group_removed(struct mst_engine *engine, uint32_t row)
{
    const struct mst_group_row *g = &engine->cluster.groups.v[row];
    forget(engine, kind_of(g), g->ns, g->name);
}

/* ---- writing ---- */

/* Returns the object that is likely to stay longest. Its name is absent if there is none. */
static struct carrier carrier_of(const struct mst_engine *engine,
                                 const struct mst_restart_gang *gang)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t root = mst_adapted_root_row(c, gang->ns, gang->name);
    const struct mst_group_row *g = root == MST_ROW_NONE ? NULL : &c->groups.v[root];
    struct carrier best = { MST_KIND_POD, gang->ns, gang->failed_name, gang->failed_uid };
    if (g && g->known && !g->adapted)
        return (struct carrier){ kind_of(g), g->ns, g->name, g->uid };
    for (uint32_t pod = MST_ROW_NONE;
         (pod = mst_restart_next_pod(engine, gang, pod)) != MST_ROW_NONE;) {
        if (gang->service && !mst_entity_runs_singly(c, mst_pod_entity(c, pod)))
            continue; /* Its gang may need the condition. */
        const struct mst_pod_row *p = &c->pods.v[pod];
        const bool stays = !p->deleting && !p->lost;
        if (!p->placeholder && (stays || !best.name.n))
            best = (struct carrier){ MST_KIND_POD, p->ns, p->name, p->uid };
        if (!p->placeholder && stays)
            break;
    }
    return best;
}

/* An empty message ends the condition. Its time tells the newest of several copies. */
static void patch(struct mst_engine *engine, struct carrier on, struct mst_str message)
{
    const struct mst_cond cond = { mst_str_of(message.n ? "True" : "False"),
                                   mst_str_of(message.n ? "Holding" : "Ended"), message, 0,
                                   mst_effect_time(engine) };
    mst_effect_named_condition(engine, on.kind == MST_KIND_FAILED_POD ? MST_KIND_POD : on.kind,
                               on.ns, on.name, on.uid,
                               mst_effect_condition(engine, MST_COND_RESTARTING, &cond));
}

static void publish(struct mst_engine *engine, struct mst_restart_gang *gang)
{
    const struct carrier on = carrier_of(engine, gang);
    MST_AUTO(mst_buf) message = { 0 };
    if (!on.name.n || !mst_restart_describe(engine, gang, &message))
        return;
    const uint64_t carrier = mst_hash_text(on.uid) + 1, written = mst_hash(message.p, message.n);
    if (carrier != gang->carrier || written != gang->written)
        patch(engine, on, mst_buf_span(&message));
    gang->carrier = carrier;
    gang->written = written;
}

/* A parked job gets no attempt when a hold begins or is used, so its message would be stale. */
static void retry_parked(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    uint32_t left[] = { c->restart_holds ? RETRIED_MAX : 0,
                        c->restart_holds ? RETRIED_MAX : UINT32_MAX };
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (p->assigned || !p->scheduled.message.n)
            continue;
        /* With reports, an excess replaces the hold in the message. No retry may depend on that. */
        const bool held =
            mst_str_contains(p->scheduled.message, mst_nominee_texts[MST_NOMINEE_RESTART].reason) &&
            !mst_backlog_exceeds(engine, mst_pod_entity(c, pod));
        /* A larger gang lacks more than is held, and each of its pods would cost a write. */
        const bool small =
            p->group == MST_ROW_NONE || c->groups.v[p->group].min_count <= c->restart_holds;
        if (left[held] && (held || small) &&
            mst_queue_entity(engine->queue, mst_pod_entity(c, pod)).parked) {
            mst_backlog_invalidate_pod(engine, pod);
            left[held]--;
        }
    }
}

static uint64_t state_of(const struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    uint64_t state = 0;
    MST_EACH_OPEN_GANG (gang, engine) {
        if (gang->holds.n)
            state += mst_hash_mix(mst_hash_text(carrier_of(engine, gang).uid) + gang->members +
                                      !gang->carrier,
                                  (uint64_t)mst_restart_end(gang));
        MST_EACH_RESTART_HOLD (h, gang)
            state += mst_hash_mix(mst_hash_mix(h->uid, c->pods.v[h->stand_in.row].follows > 0),
                                  h->stand_in.node == MST_SYM_NONE
                                      ? 0
                                      : mst_hash_text(mst_sym_str(c->syms, h->stand_in.node)));
    }
    return state;
}

static void poll(struct mst_engine *engine)
{
    struct mst_stored_holds *s = engine->stored_holds;
    if (s->write_ns && engine->now_ns >= s->write_ns) {
        MST_EACH_OPEN_GANG (gang, engine)
            if (gang->holds.n)
                publish(engine, gang);
        retry_parked(engine);
        s->write_ns = 0;
        s->state = state_of(engine);
    } else if (!s->write_ns && s->state != state_of(engine)) {
        s->write_ns = engine->now_ns + DELAY_NS;
    }
    for (uint32_t i = s->copies.n; i-- > 0;) {
        const struct carrier on = s->copies.v[i].on;
        const struct mst_restart_gang *gang =
            mst_restart_gang_find(engine, on.ns, s->copies.v[i].gang);
        if (gang && gang->carrier == mst_hash_text(on.uid) + 1)
            continue;
        patch(engine, on, MST_STR(""));
        drop(s, i);
    }
    s->due = false;
    mst_arena_reset(&engine->arena);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const struct mst_stored_holds *s = engine->stored_holds;
    if (s->due || (!s->write_ns && s->state != state_of(engine)))
        return now_ns;
    return s->write_ns ? MST_MAX(s->write_ns, now_ns) : INT64_MAX;
}

/* ---- a new leader ---- */

static void restore(struct mst_engine *engine)
{
    struct mst_stored_holds *s = engine->stored_holds;
    if (engine->restarts->restored)
        return;
    mst_successes_load(engine);
    mst_standby_review(engine);
    engine->restarts->restored = true;
    for (uint32_t i = 0; i < s->copies.n; i++) {
        const struct copy *x = &s->copies.v[i], *end = s->copies.v + s->copies.n;
        bool newest = engine->gang_options[x->profile].hold_for_restart_ns > 0;
        for (const struct copy *y = s->copies.v; newest && y < end; y++)
            newest = y->on.ns != x->on.ns || !mst_str_eq(y->gang, x->gang) ||
                     y->written_s + (y > x) <= x->written_s;
        struct mst_restart_gang *gang = mst_restart_gang_find(engine, x->on.ns, x->gang);
        if (!newest || (gang && !mst_standby_yields(engine, gang, x->message)))
            continue;
        mst_restart_restore(engine, x->on.ns, x->profile, x->message,
                            MST_MAX(x->written_s - engine->now_ns / MST_NS_PER_S, (int64_t)0));
        gang = mst_restart_gang_find(engine, x->on.ns, x->gang);
        if (!gang || !gang->holds.n)
            continue;
        gang->carrier = mst_hash_text(x->on.uid) + 1;
        gang->written = mst_hash_text(x->message);
        if (x->on.kind == MST_KIND_FAILED_POD)
            set_failed(gang, x->on.name, x->on.uid);
    }
    mst_standby_take_over(engine);
}

void mst_stored_holds_load(struct mst_engine *engine)
{
    const struct mst_stored_holds *s = engine->stored_holds;
    if (!s || !s->copies.n || engine->restarts->restored)
        return;
    restore(engine);
    mst_restart_poll(engine);
}

static bool init(struct mst_engine *engine)
{
    engine->stored_holds = engine->restarts ? mst_calloc(1, sizeof(*engine->stored_holds)) : NULL;
    return engine->restarts != NULL;
}

static void done(struct mst_engine *engine)
{
    while (engine->stored_holds->copies.n)
        drop(engine->stored_holds, 0);
    mst_vec_done(&engine->stored_holds->copies);
    mst_free(engine->stored_holds);
}

const struct mst_policy mst_stored_holds_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .pod_finished = pod_finished,
    .group_set = group_set,
    .group_removed = group_removed,
    .other_object = other_object,
    .take_over = restore,
    .poll = poll,
};
