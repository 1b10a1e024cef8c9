/*
 * evict.c - carries out a preemption: victims are evicted, all but the last at once, then the last.
 *
 * While that is under way the preemptor is registered (cluster/preemptors.h), and PreEnqueue holds
 * it; so it can neither evict for the same room twice nor miss the moment when its last victim
 * goes.
 *
 * Owns:       the evictions that are under way.
 * Invariants: the last victim's eviction is sent only after all others succeeded; a preemptor whose
 *             evictions failed is tried again at once.
 * Source:     spec/preemption.md 8; kubernetes v1.37
 *             pkg/scheduler/framework/preemption/executor.go
 */
#include "base/time_text.h"
#include "cluster/movable.h"
#include "cluster/nominees.h"
#include "cluster/preemptors.h"
#include "cluster/split.h"
#include "context/counts.h"
#include "effects/effects.h"
#include "effects/evict_internal.h"
#include "effects/pre_bind.h"
#include "effects/setbacks.h"
#include "effects/stored_text.h"

static struct mst_str uid_of(const struct mst_engine *engine, const struct mst_preemptor *p)
{
    return mst_ref_meta(&engine->cluster, p->entity).uid;
}

/*
 * With team queues, a pod that another job is evicting or moving is a candidate only to be waited
 * for. This job may have no right to it, so it must stay if the other one gives up.
 */
static bool is_on_its_way(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (p->succeeded) /* its row is about to go, and its object is the record of its result */
        return true;
    return p->deleting || (p->evictions && engine->cluster.victim_rule);
}

static uint32_t live_count(const struct mst_engine *engine, const struct mst_victims *victims)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < victims->n; i++)
        n += !is_on_its_way(engine, victims->pods[i]);
    return n;
}

static bool is_async(const struct mst_engine *engine)
{
    return engine->config->gates.on[MST_GATE_SchedulerAsyncPreemption];
}

/* kube-scheduler needs no hold for synchronous evictions: its loop waits for the answers. */
static bool holds_preemptors(const struct mst_engine *engine)
{
    return is_async(engine) || engine->config->behaviour.account_for_victims;
}

/* Lower nominations were made beside this pod's, and would only be made again. */
static bool waits_as_before(const struct mst_engine *engine, const struct mst_preemptor *p,
                            const struct mst_preemption *preemption)
{
    const struct mst_cluster *c = &engine->cluster;
    return engine->config->behaviour.clear_lower_nominations && !mst_ref_is_group(p->entity) &&
           c->pods.v[p->entity.row].nominated == c->nodes.name[preemption->victims.node];
}

void mst_engine_evict_begin(struct mst_engine *engine, const struct mst_preemptor *p,
                            const struct mst_preemption *preemption)
{
    bool any = live_count(engine, &preemption->victims) > 0;
    if (any) {
        mst_setbacks_preempts(engine, p->entity);
        MST_CALL_HOOKS(victims_chosen, engine, p->entity, &preemption->victims);
    }
    /* A pod that is being resized has its volumes already. */
    if (mst_ref_is_group(p->entity) || !engine->cluster.pods.v[p->entity.row].assigned)
        mst_eviction_await(engine, p, preemption);
    if (holds_preemptors(engine) && any)
        mst_preemptor_begin(&engine->cluster, uid_of(engine, p));
    if (is_async(engine))
        return;
    if (any)
        mst_eviction_sync_begin(engine, p, preemption);
    if (any || !waits_as_before(engine, p, preemption))
        mst_eviction_clear_lower(engine, p, preemption); /* also when all victims leave anyway */
}

/* An inferred gang has the name owner:KIND-NAME, which no user has written. */
static const char *preemptor_text(const struct mst_engine *engine, struct mst_eviction *e)
{
    const char *type = mst_entity_label(mst_shown_kind(&engine->cluster, e->entity)),
               *name = e->name.p, *dash = strchr(name, '-');
    const char *place = mst_arena_printf(&e->arena, " on node %.*s", MST_ARG(e->target)).p;
    if (!engine->config->behaviour.event_names_preemptor)
        return mst_arena_printf(&e->arena, "%s %.*s%s", type, MST_ARG(e->uid), place).p;
    if (dash && mst_str_has_prefix(e->name, "owner:")) {
        name += strlen("owner:");
        type = mst_arena_str(&e->arena, (struct mst_str){ name, (size_t)(dash - name) }).p;
        name = dash + 1;
    }
    return mst_arena_printf(&e->arena, "%s %.*s/%s%s", type,
                            MST_ARG(mst_sym_str(engine->syms, e->ns)), name,
                            mst_ref_is_group(e->entity) ? "" : place)
        .p;
}

/* What is said about every victim. */
static void set_texts(const struct mst_engine *engine, struct mst_eviction *e)
{
    const mst_entity_kind kind = mst_shown_kind(&engine->cluster, e->entity);
    const char *type = mst_entity_label(kind);
    e->note = mst_arena_printf(&e->arena, "Preempted by %s", preemptor_text(engine, e));
    e->related = mst_arena_printf(&e->arena, "%s %.*s/%.*s", mst_entity_kind_name(kind),
                                  MST_ARG(mst_sym_str(engine->syms, e->ns)), MST_ARG(e->name));
    e->why = mst_arena_printf(&e->arena, "%.*s: preempting to accommodate a higher priority %s",
                              MST_ARG(engine->frameworks[e->profile].scheduler_name), type);
}

static void set_team(const struct mst_engine *engine, struct mst_eviction *e)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t team = mst_job_team(c, e->entity);
    if (team == MST_ROW_NONE)
        return;
    const struct mst_str name =
        mst_sym_str(engine->syms, c->victim_rule->team_name(c->victim_rule->ctx, team));
    const char *preemptor = preemptor_text(engine, e);
    e->for_team = true;
    e->why = mst_arena_printf(&e->arena, "%.*s of" MST_TEAM_TRACE "%.*s\"", MST_ARG(e->why),
                              MST_ARG(name));
    e->reclaim_why =
        mst_arena_printf(&e->arena,
                         "%.*s: borrowed capacity is reclaimed by" MST_TEAM_TRACE "%.*s\"",
                         MST_ARG(engine->frameworks[e->profile].scheduler_name), MST_ARG(name));
    e->reclaim_note =
        mst_arena_printf(&e->arena, "Reclaimed by queue \"%.*s\" for %s", MST_ARG(name), preemptor);
    for (uint32_t i = 0; i < e->n; i++) {
        const uint32_t other = mst_pod_team(c, e->victims[i].pod);
        e->victims[i].reclaimed = other != team && other != MST_ROW_NONE;
        const struct mst_job_clock *clock = &c->pods.v[e->victims[i].pod].clock;
        if (!clock->expired)
            continue;
        MST_AUTO(mst_buf) limit = { 0 };
        mst_duration_print_short(clock->end_ns - clock->start_ns, &limit);
        e->victims[i].why =
            mst_arena_printf(&e->arena,
                             "%.*s: the job is" MST_PAST_LIMIT
                             "%.*s, and yields to %s, of" MST_TEAM_TRACE "%.*s\"",
                             MST_ARG(engine->frameworks[e->profile].scheduler_name),
                             MST_ARG(mst_buf_span(&limit)), preemptor, MST_ARG(name));
    }
}

static uint64_t team_and_node(const struct mst_cluster *c, uint32_t pod)
{
    return (uint64_t)mst_pod_team(c, pod) << 32 | c->pods.v[pod].node;
}

/* Users expect a guarantee to protect the job that it covers, so the Event says why it did not. */
static void explain_covered(const struct mst_engine *engine, struct mst_eviction *e)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_victim_rule *rule = c->victim_rule;
    bool *covered = MST_NEW_N(&e->arena, bool, e->n + 1);
    MST_AUTO(mst_map) borrowers = { 0 };
    for (uint32_t i = 0; i < e->n; i++) {
        const uint32_t pod = e->victims[i].pod;
        if (!e->victims[i].reclaimed)
            continue;
        const uint64_t key = team_and_node(c, pod);
        covered[i] = rule->is_rationed(rule->ctx, e->entity, pod);
        if (!covered[i])
            mst_map_set(&borrowers, MST_KEY(key), i);
    }
    for (uint32_t i = 0; i < e->n; i++) {
        struct mst_eviction_victim *v = &e->victims[i];
        if (!covered[i])
            continue;
        const uint64_t key = team_and_node(c, v->pod);
        uint64_t other;
        const char *why = "its team borrowed";
        if (mst_map_get(&borrowers, MST_KEY(key), &other))
            why = mst_arena_printf(&e->arena, "shared its node with pod %.*s/%.*s, which borrowed",
                                   MST_ARG(mst_sym_str(engine->syms, e->victims[other].ns)),
                                   MST_ARG(e->victims[other].name))
                      .p;
        v->note = mst_arena_printf(&e->arena, "%s; it was covered, but %s", e->reclaim_note.p, why);
    }
}

/* Users do not expect an eviction at equal priority, so the victim's Event gives the cause. */
static void explain_restart(const struct mst_engine *engine, struct mst_eviction *e)
{
    const struct mst_cluster *c = &engine->cluster;
    for (struct mst_eviction_victim *v = e->victims; v < e->victims + e->n; v++) {
        const bool own = mst_ref_is_group(e->entity) && mst_pod_root(c, v->pod) == e->entity.row;
        /* A native tree has no ranks. Its branches can be victims by priority or by queue. */
        if (own && c->groups.v[e->entity.row].adapted) {
            v->yields = true;
            v->why = mst_arena_printf(&e->arena, "%.*s" MST_SAYS_FOR_RANK_ZERO,
                                      MST_ARG(engine->frameworks[e->profile].scheduler_name));
            continue;
        }
        v->yields = !v->why.n && mst_yields_to_restart(c, e->entity, v->pod) &&
                    !mst_outranks(c, e->entity, v->pod);
        if (v->yields)
            v->why = mst_arena_printf(
                &e->arena,
                "%.*s: making room for %s, an older gang that has lost a node (see "
                "evictForRestart)%s",
                MST_ARG(engine->frameworks[e->profile].scheduler_name), preemptor_text(engine, e),
                e->for_team
                    ? mst_arena_printf(&e->arena, ", of%s", strstr(e->why.p, MST_TEAM_TRACE)).p
                    : "");
    }
}

static struct mst_str why_of(const struct mst_eviction *e, const struct mst_eviction_victim *v)
{
    return v->why.n ? v->why : v->reclaimed ? e->reclaim_why : e->why;
}

static struct mst_str note_of(const struct mst_eviction *e, const struct mst_eviction_victim *v)
{
    if (v->why.n && !e->move)
        return v->why;
    if (v->note.n)
        return v->note;
    return v->reclaimed ? e->reclaim_note : e->note;
}

/* The objects of groups that go as a whole; the pods of one follow each other. */
static void mark_groups(struct mst_engine *engine, const struct mst_eviction *e)
{
    for (uint32_t i = 0; i < e->n; i++)
        if (e->victims[i].unit != MST_ROW_NONE &&
            (!i || e->victims[i - 1].unit != e->victims[i].unit))
            mst_effect_group_disrupted(engine, e->victims[i].unit, why_of(e, &e->victims[i]));
}

struct mst_eviction_victim mst_eviction_victim_of(struct mst_engine *engine, struct mst_eviction *e,
                                                  uint32_t pod)
{
    const struct mst_pod_row *v = &engine->cluster.pods.v[pod];
    struct mst_eviction_victim victim = { .ns = v->ns,
                                          .name = mst_arena_str(&e->arena, v->name),
                                          .uid = mst_arena_str(&e->arena, v->uid),
                                          .pod = pod,
                                          .group = v->group,
                                          .unit = mst_pod_victim_unit(&engine->cluster, pod) };
    victim.foreign = v->group != MST_ROW_NONE && engine->cluster.groups.v[v->group].adapted;
    victim.job = mst_evicted_job_of(engine, e, pod);
    mst_victim_mark(engine, &victim);
    return victim;
}

struct mst_eviction *mst_eviction_new(struct mst_engine *engine, const struct mst_preemptor *p,
                                      const struct mst_preemption *preemption)
{
    const struct mst_cluster *c = &engine->cluster;
    struct mst_eviction *e = mst_calloc(1, sizeof(*e));
    const struct mst_entity_meta meta = mst_ref_meta(c, p->entity);
    e->began_ns = engine->now_ns;
    e->entity = p->entity;
    e->profile = p->fw->profile;
    e->ns = meta.ns;
    e->name = mst_arena_str(&e->arena, meta.name);
    e->uid = mst_arena_str(&e->arena, meta.uid);
    uint32_t node = preemption->victims.node;
    e->target =
        node == MST_ROW_NONE ? MST_STR("cluster") : mst_sym_str(engine->syms, c->nodes.name[node]);
    e->victims = MST_NEW_N(&e->arena, struct mst_eviction_victim, preemption->victims.n);
    for (uint32_t i = 0; i < preemption->victims.n; i++) {
        uint32_t pod = preemption->victims.pods[i];
        if (is_on_its_way(engine, pod))
            continue;
        e->victims[e->n] = mst_eviction_victim_of(engine, e, pod);
        e->victims[e->n++].unit = mst_victims_unit(c, &preemption->victims, i);
    }
    e->limited = preemption->limited;
    set_texts(engine, e);
    set_team(engine, e);
    explain_covered(engine, e);
    explain_restart(engine, e);
    mst_eviction_name_preemptor(engine, e);
    mst_eviction_promises(engine, e, preemption);
    mst_vec_push(&engine->evictions, e);
    if (engine->config->behaviour.mark_disrupted_groups)
        mark_groups(engine, e);
    return e;
}

static void free_eviction(struct mst_eviction *e)
{
    mst_map_done(&e->jobs);
    mst_arena_done(&e->arena);
    mst_free(e);
}

bool mst_evictions_run_for(const struct mst_engine *engine, struct mst_str uid)
{
    for (uint32_t i = 0; i < engine->evictions.n; i++)
        if (mst_str_eq(engine->evictions.v[i]->uid, uid))
            return true;
    return false;
}

void mst_evictions_check(const struct mst_engine *engine)
{
    for (uint32_t i = 0; i < engine->evictions.n; i++) {
        const struct mst_eviction *e = engine->evictions.v[i];
        mst_assert(e->sent <= e->n && (e->answered < e->sent || (e->rest && !e->sent)));
        for (const struct mst_eviction_victim *v = e->victims; v && v < e->victims + e->n; v++)
            mst_assert(!v->marked || !mst_eviction_same_pod(engine, v) ||
                       engine->cluster.pods.v[v->pod].evictions > 0);
    }
}

void mst_evictions_done(struct mst_engine *engine)
{
    for (uint32_t i = 0; i < engine->evictions.n; i++)
        free_eviction(engine->evictions.v[i]);
    mst_vec_done(&engine->evictions);
}

/* ---- what is sent ---- */

static struct mst_str keep(struct mst_engine *engine, struct mst_str s)
{
    return mst_arena_str(&engine->out->arena, s);
}

static struct mst_effect *add_effect(struct mst_engine *engine, mst_effect_kind kind,
                                     const struct mst_eviction_victim *v)
{
    mst_vec_push(&engine->out->list, (struct mst_effect){ .id = ++engine->effect_count,
                                                          .cycle = engine->cycle,
                                                          .kind = kind,
                                                          .object_kind = MST_KIND_POD,
                                                          .ns = mst_sym_str(engine->syms, v->ns),
                                                          .name = keep(engine, v->name),
                                                          .uid = keep(engine, v->uid) });
    return &engine->out->list.v[engine->out->list.n - 1];
}

/* "Preempted", about the victim; upstream cannot refer to a pod as the reason, muster does. */
static void tell(struct mst_engine *engine, const struct mst_eviction *e,
                 const struct mst_eviction_victim *v, bool in_memory)
{
    struct mst_effect *event = add_effect(engine, MST_EFFECT_EVENT, v);
    event->type = MST_STR("Normal");
    if (e->move) {
        event->reason = MST_STR("Moved");
        event->action = MST_STR("Consolidating");
        event->note = keep(engine, v->why);
        mst_eviction_report(engine, e, v, v->why);
        return;
    }
    event->reason = mst_str_of(e->release ? "GangReleased" : "Preempted");
    event->action = mst_str_of(e->release ? "Releasing" : "Preempting");
    const struct mst_str note = note_of(e, v);
    event->note = in_memory ? mst_arena_printf(&engine->out->arena,
                                               "%.*s (in kube-scheduler memory).", MST_ARG(note))
                            : keep(engine, note);
    if (mst_ref_is_group(e->entity) || engine->config->behaviour.event_names_preemptor)
        event->related = keep(engine, e->related);
    mst_eviction_report(engine, e, v, note);
}

/* The DisruptionTarget that the pod shall have, unless it says just that. */
static void set_condition(struct mst_engine *engine, const struct mst_eviction *e,
                          const struct mst_eviction_victim *v, struct mst_effect *effect)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[v->pod];
    const struct mst_cond next = {
        .status = MST_STR("True"),
        .reason = mst_str_of(e->move      ? MST_REASON_MOVED
                             : e->release ? "GangBroken"
                                          : "PreemptionByScheduler"),
        .message = why_of(e, v),
        .observed_generation = p->generation,
        .last_transition = mst_str_is(p->disruption.status, "True") ? p->disruption.last_transition
                                                                    : mst_effect_time(engine),
    };
    if (mst_str_eq(p->disruption.status, next.status) &&
        mst_str_eq(p->disruption.reason, next.reason) &&
        mst_str_eq(p->disruption.message, next.message))
        return;
    effect->condition_set = true;
    effect->before = mst_effect_condition(engine, "DisruptionTarget", &p->disruption);
    effect->condition = mst_effect_condition(engine, "DisruptionTarget", &next);
}

/*
 * One victim's turn. Those that need no call are dealt with at once; their ids keep the list
 * ascending.
 */
void mst_eviction_send(struct mst_engine *engine, struct mst_eviction *e)
{
    struct mst_eviction_victim *v = &e->victims[e->sent++];
    bool last = e->sent == e->n;
    if (last && !e->sync && !e->rest)
        mst_preemptor_last(&engine->cluster, e->uid, v->ns, v->name);
    bool went = !mst_eviction_same_pod(engine, v);
    bool in_memory =
        !went && mst_engine_cancel_bind(engine, v->pod, MST_STR("preempted by DefaultPreemption"));
    if (in_memory)
        tell(engine, e, v, true);
    if (went || in_memory) {
        mst_victim_unmark(engine, v);
        v->effect_id = engine->effect_count;
        v->gone = true;
        v->in_memory = in_memory;
        e->silent_end |= last && !e->sync;
        e->answered++;
        return;
    }
    /* Its binding failed meanwhile, so its deletion will not be that of an assigned pod. */
    if (last && !e->sync && engine->config->behaviour.activate_if_victim_gone)
        e->silent_end |= engine->cluster.pods.v[v->pod].node_name == MST_SYM_NONE;
    struct mst_effect *effect = add_effect(engine, MST_EFFECT_EVICT, v);
    v->effect_id = effect->id;
    set_condition(engine, e, v, effect);
}

/* ---- the end ---- */

static void forget(struct mst_engine *engine, const struct mst_eviction *e)
{
    for (uint32_t i = 0; i < e->n; i++)
        mst_victim_unmark(engine, &e->victims[i]);
    for (uint32_t i = 0; i < engine->evictions.n; i++) {
        if (engine->evictions.v[i] != e)
            continue;
        engine->evictions.n--;
        memmove(&engine->evictions.v[i], &engine->evictions.v[i + 1],
                (engine->evictions.n - i) * sizeof(*engine->evictions.v));
        return;
    }
}

/*
 * The hold is by UID, and a foreign gang keeps its UID when it becomes a tree or a single group.
 * So the entity that is held may be in another row by now.
 */
static void activate_preemptor(struct mst_engine *engine, const struct mst_eviction *e)
{
    const struct mst_cluster *c = &engine->cluster;
    struct mst_ref held = e->entity;
    if (mst_ref_is_group(held) && mst_name_is_adapted(e->name)) {
        for (int composite = 0; composite < 2; composite++) {
            const uint32_t row = mst_cluster_group_as(c, composite, e->ns, e->name);
            if (row != MST_ROW_NONE && c->groups.v[row].known)
                held = mst_group_ref(c, row);
        }
    }
    if (mst_ref_exists(c, held, e->uid))
        mst_queue_activate(engine->queue, held, engine->now_ns);
}

/* Whether an evicted victim is still on its node, so that its deletion will be an event. */
static bool expects_deletion(const struct mst_engine *engine, const struct mst_eviction *e)
{
    for (const struct mst_eviction_victim *v = e->victims; v < e->victims + e->n; v++)
        if (!v->in_memory && mst_eviction_same_pod(engine, v) &&
            engine->cluster.pods.v[v->pod].node_name != MST_SYM_NONE)
            return true;
    return false;
}

static void note_completion(struct mst_engine *engine, const struct mst_eviction *e)
{
    const struct mst_cluster *c = &engine->cluster;
    uint32_t *pods = MST_NEW_N(&engine->arena, uint32_t, e->promise_count), n = 0;
    for (uint32_t i = 0; i < e->promise_count; i++) {
        const uint32_t pod = e->promises[i].pod; /* a member's row may be another pod's by now */
        if (c->pods.v[pod].live &&
            (!mst_ref_is_group(e->entity) || mst_pod_root(c, pod) == e->entity.row))
            pods[n++] = pod;
    }
    mst_setbacks_evicted(engine, pods, n);
}

static void finish(struct mst_engine *engine, struct mst_eviction *e)
{
    mst_count_eviction(engine, e->entity.kind, e->failed, e->began_ns);
    mst_preemptor_end(&engine->cluster, e->uid);
    if (!e->failed && mst_eviction_preemptor_lives(engine, e))
        note_completion(engine, e);
    if (e->sync && holds_preemptors(engine))
        e->silent_end = !expects_deletion(engine, e);
    if (e->sync && e->failed && mst_eviction_preemptor_lives(engine, e))
        mst_eviction_sync_failed(engine, e);
    else if (e->failed || e->silent_end || e->may_fit)
        activate_preemptor(engine, e);
    if (e->failed && engine->config->behaviour.finish_partial_evictions &&
        mst_eviction_keep_rest(engine, e))
        return;
    forget(engine, e);
    free_eviction(e);
}

void mst_eviction_settle(struct mst_engine *engine, struct mst_eviction *e)
{
    if (e->answered < e->sent)
        return;
    if (!e->rest) {
        finish(engine, e);
    } else if (!mst_eviction_rest_answered(engine, e)) {
        forget(engine, e);
        free_eviction(e);
    }
}

/* Sends what may be sent: the last victim's turn comes when all others are dealt with. */
static void advance(struct mst_engine *engine, struct mst_eviction *e)
{
    while (!e->failed && e->sent < e->n) {
        bool last = e->sent == e->n - 1;
        if (last && e->answered < e->sent)
            return;
        if (last && mst_eviction_spares_last(engine, e)) {
            e->silent_end = true;
            break;
        }
        mst_eviction_send(engine, e);
    }
    mst_eviction_settle(engine, e);
}

/* The victim among those sent; ids ascend. NULL: none of this eviction's. */
static struct mst_eviction_victim *find_in(const struct mst_eviction *e, uint64_t effect_id)
{
    uint32_t lo = 0, hi = e->sent;
    while (lo < hi) {
        uint32_t mid = lo + (hi - lo) / 2;
        if (e->victims[mid].effect_id < effect_id)
            lo = mid + 1;
        else
            hi = mid;
    }
    return lo < e->sent && e->victims[lo].effect_id == effect_id ? &e->victims[lo] : NULL;
}

bool mst_engine_evict_answered(struct mst_engine *engine, const struct mst_event *event)
{
    struct mst_eviction *e = NULL;
    struct mst_eviction_victim *v = NULL;
    for (uint32_t i = 0; i < engine->evictions.n && !v; i++) {
        e = engine->evictions.v[i];
        v = find_in(e, event->effect_id);
    }
    if (!v)
        return false;
    bool failed = event->kind == MST_EVENT_EFFECT_FAILED;
    if (!failed && !event->gone)
        tell(engine, e, v, false);
    /* Nothing will tell of a victim that was gone before; upstream waits for another event then. */
    if (event->gone && v == &e->victims[e->n - 1] &&
        engine->config->behaviour.activate_if_victim_gone && !e->sync)
        e->silent_end = true;
    if (failed && !e->failed)
        e->error = mst_arena_str(&e->arena, event->reason.n ? event->reason : MST_STR("failed"));
    e->failed |= failed;
    v->gone |= !failed;
    v->marked &= failed;
    e->answered++;
    if (e->sync || e->rest)
        mst_eviction_settle(engine, e);
    else
        advance(engine, e);
    return true;
}

/* ---- the beginning ---- */

/* Pods of lower priority that were promised the node look for another one. */
static void clear_lower(struct mst_engine *engine, uint32_t node, struct mst_ref preemptor)
{
    struct mst_cluster *c = &engine->cluster;
    uint32_t pod = mst_cluster_nominated_first(c, node), next;
    for (; pod != MST_ROW_NONE; pod = next) {
        next = c->pods.v[pod].nominated_next;
        if (c->pods.v[pod].status_nominated == MST_SYM_NONE ||
            mst_nominee_blocks(c, pod, preemptor))
            continue;
        mst_cluster_nominate(c, pod, MST_SYM_NONE);
        mst_effect_nominate(engine, pod, MST_SYM_NONE);
    }
}

void mst_eviction_clear_lower(struct mst_engine *engine, const struct mst_preemptor *p,
                              const struct mst_preemption *preemption)
{
    if (!mst_ref_is_group(p->entity)) {
        clear_lower(engine, preemption->victims.node, p->entity);
        return;
    }
    if (!engine->config->behaviour.clear_lower_nominations)
        return; /* it looks for them on a node named "cluster" */
    if (p->same_nodes)
        return; /* the lower ones were made beside these, and would only be made again */
    for (uint32_t i = 0; i < preemption->nomination_count; i++)
        if (preemption->nominations[i].node != MST_ROW_NONE)
            clear_lower(engine, preemption->nominations[i].node, p->entity);
}

void mst_engine_evict(struct mst_engine *engine, const struct mst_preemptor *p,
                      const struct mst_preemption *preemption)
{
    mst_count_victims(engine, p->entity.kind, &preemption->victims);
    if (!is_async(engine)) {
        mst_eviction_sync_rest(engine);
        return;
    }
    if (!live_count(engine, &preemption->victims))
        return;
    const uint32_t nominees = engine->cluster.nominated_pod_count;
    mst_eviction_clear_lower(engine, p, preemption);
    struct mst_eviction *e = mst_eviction_new(engine, p, preemption);
    /* Those nominations have left room under the limit, so the job may fit elsewhere at once. */
    e->may_fit = e->limited && engine->cluster.nominated_pod_count < nominees;
    advance(engine, e);
}
