/*
 * server.c - takes the engine's effects: patches apply at once, other requests wait for answers.c.
 */
#include "api/conditions.h"
#include "cluster/job_queue.h"
#include "sim.h"

static void sim_hash_str(struct sim *s, struct mst_str text)
{
    s->hash = mst_hash_mix(s->hash, mst_hash(text.p ? text.p : "", text.n) + text.n);
}

static void sim_hash_condition(struct sim *s, const struct mst_condition *c)
{
    const struct mst_str texts[] = { c->type, c->status, c->reason, c->message };
    for (size_t i = 0; i < MST_COUNT(texts); i++)
        sim_hash_str(s, texts[i]);
    s->hash = mst_hash_mix(s->hash, (uint64_t)c->last_transition.unix_s);
}

static void sim_hash_effect(struct sim *s, const struct mst_effect *e)
{
    const uint64_t numbers[] = { e->id,      e->cycle,         e->kind,          e->object_kind,
                                 e->attempt, e->condition_set, e->nominated_set, (uint64_t)s->now };
    for (size_t i = 0; i < MST_COUNT(numbers); i++)
        s->hash = mst_hash_mix(s->hash, numbers[i]);
    const struct mst_str texts[] = { e->ns,   e->name,   e->uid,    e->node, e->nominated,
                                     e->type, e->reason, e->action, e->note };
    for (size_t i = 0; i < MST_COUNT(texts); i++)
        sim_hash_str(s, texts[i]);
    for (uint32_t i = 0; i < e->pods.n; i++)
        sim_hash_str(s, e->pods.v[i]);
    sim_hash_condition(s, &e->condition);
    sim_hash_condition(s, &e->before);
}

struct sim_group *sim_group_of(struct sim *s, const struct mst_effect *e)
{
    struct sim_world *w = &s->world;
    const int i = sim_index(e->name);
    if (e->object_kind == MST_KIND_POD)
        return w->pods[i].group == SIM_NONE ? NULL : &w->groups[w->pods[i].group];
    const bool adapted = memchr(e->name.p, ':', e->name.n) != NULL;
    return e->object_kind == MST_KIND_COMPOSITE_POD_GROUP && !adapted ? &w->composites[i]
                                                                      : &w->groups[i];
}

bool sim_is_release(const struct mst_effect *e)
{
    return mst_str_is(e->condition.reason, "GangBroken") ||
           mst_str_is(e->condition.reason, "GangYielded");
}

bool sim_is_move(const struct mst_effect *e)
{
    return mst_str_is(e->condition.reason, "MovedByScheduler");
}

/* ---- status ---- */

static struct sim_cond sim_keep_cond(struct sim *s, const struct mst_condition *c)
{
    struct mst_arena *arena = &s->world.arena;
    struct sim_cond kept = { .set = true, .c = *c };
    kept.c.type = mst_arena_str(arena, c->type);
    kept.c.status = mst_arena_str(arena, c->status);
    kept.c.reason = mst_arena_str(arena, c->reason);
    kept.c.message = mst_arena_str(arena, c->message);
    return kept;
}

/* NULL if the pod is gone or has been replaced. */
static struct sim_pod *pod_of(struct sim *s, const struct mst_effect *e)
{
    struct sim_pod *p = &s->world.pods[sim_index(e->name)];
    return p->live && p->uid == (uint32_t)sim_index(e->uid) ? p : NULL;
}

static void patch_pod(struct sim *s, const struct mst_effect *e)
{
    struct sim_pod *p = pod_of(s, e);
    sim_trace(s, "  -> pod %.*s %.*s %.*s%s%.*s\n", MST_ARG(e->name), MST_ARG(e->condition.reason),
              MST_ARG(e->condition.message), e->nominated_set ? " nominated: " : "",
              MST_ARG(e->nominated));
    if (!p || p->node != SIM_NONE)
        return; /* the server's own True is newer */
    if (e->condition_set)
        p->cond = sim_keep_cond(s, &e->condition);
    if (e->nominated_set)
        p->nominated = e->nominated.n ? sim_index(e->nominated) : SIM_NONE;
    p->dirty = true;
}

/* A foreign gang's condition is on one of its members. */
static void patch_carrier(struct sim *s, const struct mst_effect *e)
{
    struct sim_pod *p = pod_of(s, e);
    if (!p)
        return;
    const enum sim_carried slot =
        mst_str_is(e->condition.type, MST_COND_HEALTHY)              ? SIM_HEALTHY
        : mst_str_is(e->condition.type, "scheduling.muster/Runtime") ? SIM_RUNTIME
        : mst_str_is(e->condition.type, MST_COND_QUEUE)              ? SIM_STARTED_IN
        : mst_str_is(e->condition.type, MST_COND_RESTARTING)         ? SIM_RESTARTING
        : mst_str_is(e->condition.type, MST_COND_SUSPENDED)          ? SIM_SUSPENDED
        : mst_str_is(e->condition.type, MST_COND_RESERVED)           ? SIM_RESERVED
                                                                     : SIM_PLACEHOLDERS;
    p->carried[slot] = sim_keep_cond(s, &e->condition);
    p->dirty = true;
}

static void patch_group(struct sim *s, const struct mst_effect *e)
{
    const struct mst_condition *c = &e->condition;
    const bool is_true = mst_str_is(c->status, "True");
    struct sim_group *g = sim_group_of(s, e);
    sim_trace(s, "  -> group %.*s %.*s=%.*s %.*s %.*s\n", MST_ARG(e->name), MST_ARG(c->type),
              MST_ARG(c->status), MST_ARG(c->reason), MST_ARG(c->message));
    if (mst_str_is(c->type, MST_COND_NODE_CLOSED)) /* The pod has failed, and is not live. */
        s->world.pods[sim_index(e->name)].carried[SIM_NODE_CLOSED] = sim_keep_cond(s, c);
    if (e->object_kind == MST_KIND_POD ? !pod_of(s, e)
                                       : !g->live || g->uid != (uint32_t)sim_index(e->uid))
        return;
    if (e->object_kind == MST_KIND_POD && mst_str_is(c->reason, "Spared")) {
        if (pod_of(s, e)->disrupted)
            sim_fail(s, "the deleted %.*s loses its DisruptionTarget", MST_ARG(e->name));
        return;
    }
    if (mst_str_is(c->type, MST_COND_QUEUE) || mst_str_is(c->type, MST_COND_SUSPENDED)) {
        patch_carrier(s, e);
        return;
    }
    if (!g) { /* a standalone pod */
        s->counts[SIM_COUNT_POD_RESERVATION] += is_true && !sim_reserves(&s->world, pod_of(s, e));
        s->moves++;
        patch_carrier(s, e);
        return;
    }
    struct sim_cond *kept = &g->cond;
    if (mst_str_is(c->type, MST_COND_RESERVED)) {
        s->counts[SIM_COUNT_RESERVATION] += is_true && !g->reserves;
        s->moves++;
        g->reserves = is_true;
        kept = &g->reserved;
    } else if (mst_str_is(c->type, MST_COND_PLACEHOLDERS)) {
        s->counts[SIM_COUNT_PLACEHOLDERS] += is_true;
        s->counts[SIM_COUNT_QUOTA] += mst_str_is(c->reason, "Refused");
        s->moves++;
        g->has_placeholders = is_true;
        g->placeholders_ended = mst_str_is(c->reason, "Ended");
    } else if (mst_str_is(c->type, MST_COND_HEALTHY)) {
        kept = &g->health;
    } else if (mst_str_is(c->type, MST_COND_RESTARTING)) {
        kept = &g->restarting;
    } else if (mst_str_is(c->type, "DisruptionTarget")) {
        kept = &g->disruption;
    } else {
        g->was_true |= is_true;
    }
    if (e->object_kind == MST_KIND_POD) {
        patch_carrier(s, e);
        return;
    }
    *kept = sim_keep_cond(s, c);
    g->dirty = true;
}

static bool is_basic(const struct sim_world *w, int pod)
{
    const int group = w->pods[pod].group;
    return group != SIM_NONE && !w->groups[group].gang && sim_parent(w, group) == SIM_NONE;
}

/* ---- requests ---- */

static void note_attempt(struct sim *s, const struct mst_effect *e)
{
    sim_trace(s, "  -> try %.*s #%u\n", MST_ARG(e->name), e->attempt);
    s->first_attempt_id = MST_MIN(s->first_attempt_id, e->id);
    for (uint32_t k = 0; k < MST_MAX(e->pods.n, 1u); k++) {
        if (e->pods.n && !mst_str_contains(e->pods.v[k], "/p"))
            continue; /* a placeholder */
        const int pod = sim_index(e->pods.n ? e->pods.v[k] : e->name);
        /* A terminating member does not give a foreign gang its priority. */
        if (s->attempted == SIM_NONE || !s->world.pods[pod].deleting)
            s->attempted = pod;
        s->attempts[pod].step = s->steps;
        s->attempts[pod].preparing = true;
        s->attempts[pod].alone = !e->pods.n || is_basic(&s->world, pod);
        s->world.pods[pod].nominated_outside = false;
    }
}

static bool is_about_group(struct mst_str note)
{
    return mst_str_has_prefix(note, "pod group is unschedulable") ||
           mst_str_has_prefix(note, "minCount ") || mst_str_has_prefix(note, "no pod fits") ||
           mst_str_has_prefix(note, "no further pod fits") ||
           mst_str_contains(note, " required pods fit");
}

static void note_failure(struct sim *s, const struct mst_effect *e)
{
    if (e->object_kind != MST_KIND_POD || !pod_of(s, e))
        return;
    struct sim_attempt *a = &s->attempts[sim_index(e->name)];
    if (a->preparing && a->step < s->steps) {
        /* A gang without an object has its Events on a member, which may be in PreBind. */
        if (e->kind == MST_EFFECT_EVENT && is_about_group(e->note))
            return;
        sim_changed(s, SIM_NONE, pod_of(s, e)->group);
        a->stopped_step = s->steps;
    }
    a->preparing = false;
}

static struct sim_request request_of(struct sim *s, const struct mst_effect *e)
{
    return (struct sim_request){ .effect_id = e->id,
                                 .pod = sim_index(e->name),
                                 .node = e->node.n ? sim_index(e->node) : SIM_NONE,
                                 .uid = (uint32_t)sim_index(e->uid),
                                 .cycle = s->cycles_before + e->cycle,
                                 .release = sim_is_release(e) || sim_is_move(e),
                                 .yield = mst_str_is(e->condition.reason, "GangYielded"),
                                 .for_rank_zero = sim_is_for_rank_zero(e),
                                 .move = sim_is_move(e)
                                             ? mst_arena_str(&s->world.arena, e->condition.message)
                                             : MST_STR_NONE };
}

static void queue_write(struct sim *s, const struct mst_effect *e)
{
    struct mst_arena *arena = &s->world.arena;
    struct sim_write write = { e->id, e->object_kind, mst_arena_str(arena, e->name),
                               mst_arena_str(arena, e->uid), e->write };
    struct mst_str *texts[MST_WRITE_TEXTS_MAX];
    for (uint32_t i = mst_write_texts(&write.payload, texts); i-- > 0;) {
        *texts[i] = mst_arena_str(arena, *texts[i]);
        sim_hash_str(s, *texts[i]);
    }
    sim_trace(s, "  -> write %s %.*s op %d %.*s\n", mst_kind_name(write.kind), MST_ARG(write.name),
              e->write.op,
              MST_ARG(mst_write_is_volume(&e->write) ? MST_STR("") : e->write.json.body));
    mst_vec_push(&s->writes, write);
}

static void note_ownerless(const struct sim_world *w, struct sim_pod *p)
{
    p->ownerless = p->group != SIM_NONE && !w->groups[p->group].live;
}

static void take(struct sim *s, const struct mst_effect *e)
{
    switch (e->kind) {
    case MST_EFFECT_ATTEMPT: note_attempt(s, e); break;
    case MST_EFFECT_EVENT:
        sim_trace(s, "  -> event %.*s %.*s\n", MST_ARG(e->name), MST_ARG(e->note));
        if (mst_str_is(e->reason, "FailedScheduling"))
            note_failure(s, e);
        if (mst_str_is(e->reason, "NodeClosed"))
            s->world.nodes[sim_index(e->name)].refusing_until_ns = s->now + 1800 * SIM_SECOND;
        break;
    case MST_EFFECT_BIND:
        sim_trace(s, "  -> bind %.*s %.*s\n", MST_ARG(e->name), MST_ARG(e->node));
        note_ownerless(&s->world, &s->world.pods[sim_index(e->name)]);
        s->attempts[sim_index(e->name)].bound_now = true;
        s->attempts[sim_index(e->name)].preparing = false;
        mst_vec_push(&s->binds, request_of(s, e));
        break;
    case MST_EFFECT_POD_STATUS:
        if (e->condition_set)
            note_failure(s, e);
        patch_pod(s, e);
        break;
    case MST_EFFECT_GROUP_STATUS: patch_group(s, e); break;
    case MST_EFFECT_WRITE: queue_write(s, e); break;
    case MST_EFFECT_EVICT:
        sim_trace(s, "  -> evict %.*s\n", MST_ARG(e->name));
        s->attempts[sim_index(e->name)].victim |= pod_of(s, e) != NULL;
        s->attempts[sim_index(e->name)].evicted_step = s->steps;
        mst_vec_push(&s->evictions, request_of(s, e));
        break;
    case MST_EFFECT_REHEARSAL:
        if (e->probe_for.n)
            mst_vec_push(&s->probes, e->id);
        break;
    case MST_EFFECT_TRACKING: sim_fail(s, "a pod without a finalizer is untracked"); break;
    case MST_EFFECT_EXTENDER: sim_fail(s, "an extender is called where there are none"); break;
    }
}

static void note_decision(struct sim *s, const struct mst_effect *e)
{
    const int64_t parts[] = { s->now, e->kind, sim_index(e->name),
                              e->node.n ? sim_index(e->node) : SIM_NONE };
    s->decisions = mst_hash_mix(s->decisions, mst_hash(parts, sizeof(parts)));
    s->last_placement_ns = s->now;
}

void sim_take_effects(struct sim *s)
{
    bool prepares = false;
    s->attempted = SIM_NONE;
    s->steps++;
    sim_pass_rehearsals(s);
    for (uint32_t i = 0; i < s->out.list.n; i++) {
        const struct mst_effect *e = &s->out.list.v[i];
        const bool places = e->kind == MST_EFFECT_BIND || e->kind == MST_EFFECT_EVICT;
        const bool writes =
            e->kind == MST_EFFECT_WRITE &&
            (mst_write_is_volume(&e->write) || e->object_kind == MST_KIND_RESOURCE_CLAIM);
        s->effects++;
        s->moves += places || writes || e->nominated_set;
        prepares |= writes && s->attempted != SIM_NONE;
        if (places)
            note_decision(s, e);
        sim_hash_effect(s, e);
        SIM_CHECKS(s, effect, e);
        take(s, e);
    }
    if (prepares)
        s->last_placement_ns = s->now;
    for (int i = 0; i < SIM_PODS; i++)
        s->attempts[i].preparing &= prepares || s->attempts[i].step < s->steps;
    SIM_CHECKS(s, step);
    for (int i = 0; i < SIM_PODS; i++)
        s->attempts[i].bound_now = false;
    mst_arena_reset(&s->world.event);
}
