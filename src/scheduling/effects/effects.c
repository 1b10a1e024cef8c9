/*
 * effects.c - what the engine wants done, as records.
 *
 * Owns:       the numbering of effects. Invariants: an effect that changes an object's status is
 * taken over into our own rows at once, so the next decision already sees it.
 */
#include "effects/effects.h"
#include "cluster/job_queue.h"
#include "cluster/tree.h"

enum { NOTE_MAX = 1024 };

static struct mst_str keep(struct mst_engine *engine, struct mst_str s)
{
    return mst_arena_str(&engine->out->arena, s);
}

struct mst_effect *mst_effect_add(struct mst_engine *engine, mst_effect_kind kind,
                                  mst_kind object_kind, uint32_t row)
{
    struct mst_effect effect = {
        .id = ++engine->effect_count,
        .cycle = engine->cycle,
        .kind = kind,
        .object_kind = object_kind,
    };
    if (object_kind == MST_KIND_POD) {
        const struct mst_pod_row *p = &engine->cluster.pods.v[row];
        effect.ns = mst_sym_str(engine->syms, p->ns);
        effect.name = keep(engine, p->name);
        effect.uid = keep(engine, p->uid);
    } else if (object_kind == MST_KIND_NODE) {
        effect.name = mst_sym_str(engine->syms, engine->cluster.nodes.name[row]);
        effect.uid = keep(engine, engine->cluster.nodes.uid[row]);
    } else {
        const struct mst_group_row *g = &engine->cluster.groups.v[row];
        effect.ns = mst_sym_str(engine->syms, g->ns);
        effect.name = keep(engine, g->name);
        effect.uid = keep(engine, g->uid);
    }
    mst_vec_push(&engine->out->list, effect);
    return &engine->out->list.v[engine->out->list.n - 1];
}

static void fill_event(struct mst_engine *engine, struct mst_effect *e, bool warning,
                       const char *reason, const char *action, struct mst_str note)
{
    e->type = mst_str_of(warning ? "Warning" : "Normal");
    e->reason = mst_str_of(reason);
    e->action = mst_str_of(action);
    if (note.n > NOTE_MAX)
        e->note = mst_arena_printf(&engine->out->arena, "%.*s ...", NOTE_MAX - 4, note.p);
    else
        e->note = keep(engine, note);
}

/* A standby makes no steps, so nothing would take its Events. */
static bool leads(const struct mst_engine *engine)
{
    return engine->begun || engine->out != &engine->left;
}

/* The pods of a sweep count as one job here, although each starts alone. */
static uint64_t job_of_events(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_pod_row *p = &c->pods.v[pod];
    const uint32_t root = mst_pod_root(c, pod);
    if (root != MST_ROW_NONE)
        return mst_job_id_named(p->ns, c->groups.v[root].name);
    if (p->workload_name.n)
        return mst_job_id_named(p->ns, p->workload_name);
    return p->controller_name.n ? mst_job_id_named(p->ns, p->controller_name) : mst_job_id(c, pod);
}

void mst_effect_event(struct mst_engine *engine, uint32_t pod, bool warning, const char *reason,
                      const char *action, struct mst_str note)
{
    if (!leads(engine))
        return;
    struct mst_effect *e = mst_effect_add(engine, MST_EFFECT_EVENT, MST_KIND_POD, pod);
    fill_event(engine, e, warning, reason, action, note);
    e->job = job_of_events(&engine->cluster, pod);
}

void mst_effect_node_warning(struct mst_engine *engine, uint32_t row, const char *reason,
                             struct mst_str note)
{
    fill_event(engine, mst_effect_add(engine, MST_EFFECT_EVENT, MST_KIND_NODE, row), true, reason,
               "Scheduling", note);
}

static mst_kind kind_of(const struct mst_engine *engine, uint32_t group)
{
    return mst_entity_api_kind(mst_group_ref(&engine->cluster, group).kind);
}

void mst_effect_group_event(struct mst_engine *engine, uint32_t group, bool warning,
                            const char *reason, const char *action, struct mst_str note)
{
    const mst_kind kind = kind_of(engine, group);
    if (leads(engine))
        fill_event(engine, mst_effect_add(engine, MST_EFFECT_EVENT, kind, group), warning, reason,
                   action, note);
}

struct mst_object_name mst_workload_of(const struct mst_engine *engine, struct mst_ref entity)
{
    const struct mst_cluster *c = &engine->cluster;
    const bool group = mst_ref_is_group(entity);
    uint32_t pod = group ? mst_tree_first_pod(c, entity.row) : entity.row;
    while (group && c->pods.v[pod].placeholder &&
           mst_tree_next_pod(c, entity.row, pod) != MST_ROW_NONE)
        pod = mst_tree_next_pod(c, entity.row, pod);
    const struct mst_pod_row *p = &c->pods.v[pod];
    struct mst_object_name owner = { p->workload, p->ns, p->workload_name, p->workload_uid };
    /* Pods name a LeaderWorkerSet without its UID, by which `kubectl describe` finds Events. */
    if (owner.name.n && !owner.uid.n && engine->adapters)
        owner.uid = mst_adapters_owner_uid(engine->adapters, owner.kind, owner.ns, owner.name);
    if (owner.name.n)
        return owner;
    entity = group && c->groups.v[entity.row].known ? entity : mst_pod_ref(pod);
    const struct mst_entity_meta meta = mst_ref_meta(c, entity);
    return (struct mst_object_name){ mst_entity_api_kind(entity.kind), p->ns, meta.name, meta.uid };
}

void mst_effect_workload_event(struct mst_engine *engine, struct mst_object_name on, bool warning,
                               const char *reason, struct mst_str note)
{
    if (!leads(engine))
        return;
    struct mst_effect e = { .id = ++engine->effect_count,
                            .cycle = engine->cycle,
                            .kind = MST_EFFECT_EVENT,
                            .object_kind = on.kind,
                            .ns = mst_sym_str(engine->syms, on.ns),
                            .name = keep(engine, on.name),
                            .uid = keep(engine, on.uid.n ? on.uid : MST_STR("")) };
    fill_event(engine, &e, warning, reason, "Scheduling", note);
    mst_vec_push(&engine->out->list, e);
}

struct mst_condition mst_effect_condition(struct mst_engine *engine, const char *type,
                                          const struct mst_cond *cond)
{
    if (!cond->status.n)
        return (struct mst_condition){ 0 };
    return (struct mst_condition){
        .type = mst_str_of(type),
        .status = keep(engine, cond->status),
        .reason = keep(engine, cond->reason),
        .message = keep(engine, cond->message),
        .observed_generation = cond->observed_generation,
        .last_transition = cond->last_transition,
    };
}

struct mst_time mst_effect_time(const struct mst_engine *engine)
{
    return (struct mst_time){ .unix_s = engine->now_ns / 1000000000, .set = true };
}

/* observedGeneration does not count: nothing is sent for it alone. */
static bool same_condition(const struct mst_cond *a, const struct mst_cond *b)
{
    return mst_str_eq(a->status, b->status) && mst_str_eq(a->reason, b->reason) &&
           mst_str_eq(a->message, b->message);
}

/* Takes the nomination over; false when the API knows it as it is. */
static bool change_nomination(struct mst_engine *engine, uint32_t pod, mst_sym node)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (p->status_nominated == node)
        return false;
    if (p->status_nominated != MST_SYM_NONE)
        mst_vec_push(&engine->freed, pod);
    p->status_nominated = node;
    return true;
}

void mst_effect_pod_status(struct mst_engine *engine, uint32_t pod, const char *reason,
                           struct mst_str message, mst_nnn nominated, mst_sym node)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    bool same_status = mst_str_is(p->scheduled.status, "False");
    struct mst_cond next = {
        .status = MST_STR("False"),
        .reason = mst_str_of(reason),
        .message = message,
        .observed_generation = p->generation,
        .last_transition = same_status ? p->scheduled.last_transition : mst_effect_time(engine),
    };
    bool change = !same_condition(&p->scheduled, &next);
    node = nominated == MST_NNN_SET ? node : MST_SYM_NONE;
    bool renominate = nominated != MST_NNN_KEEP && change_nomination(engine, pod, node);
    MST_CALL_HOOKS(pod_unscheduled, engine, pod);
    if (!change && !renominate)
        return;
    struct mst_effect *e = mst_effect_add(engine, MST_EFFECT_POD_STATUS, MST_KIND_POD, pod);
    if (change) {
        e->condition_set = true;
        e->before = mst_effect_condition(engine, "PodScheduled", &p->scheduled);
        e->condition = mst_effect_condition(engine, "PodScheduled", &next);
        mst_cluster_pod_condition(&engine->cluster, pod, &next);
        p->patched = engine->config->behaviour.report_causes_once;
    }
    e->nominated_set = renominate;
    e->nominated = node == MST_SYM_NONE ? MST_STR("") : mst_sym_str(engine->syms, node);
}

void mst_effect_nominate(struct mst_engine *engine, uint32_t pod, mst_sym node)
{
    if (!change_nomination(engine, pod, node))
        return;
    struct mst_effect *e = mst_effect_add(engine, MST_EFFECT_POD_STATUS, MST_KIND_POD, pod);
    e->nominated_set = true;
    e->nominated = node == MST_SYM_NONE ? MST_STR("") : mst_sym_str(engine->syms, node);
}

void mst_effect_group_status(struct mst_engine *engine, uint32_t group, bool scheduled,
                             const char *reason, struct mst_str message)
{
    struct mst_group_row *g = &engine->cluster.groups.v[group];
    if (!g->known || mst_str_is(g->initially_scheduled.status, "True"))
        return;
    const char *type = mst_scheduled_condition_type(g->composite);
    bool same_status = !scheduled && g->initially_scheduled.status.n;
    struct mst_cond next = {
        .status = scheduled ? MST_STR("True") : MST_STR("False"),
        .reason = mst_str_of(reason),
        .message = message,
        .observed_generation = g->generation,
        .last_transition =
            same_status ? g->initially_scheduled.last_transition : mst_effect_time(engine),
    };
    bool skip = same_condition(&g->initially_scheduled, &next);
    MST_CALL_HOOKS(group_reporting, engine, &g->initially_scheduled, &next, &skip);
    if (skip)
        return;
    struct mst_effect *e =
        mst_effect_add(engine, MST_EFFECT_GROUP_STATUS, kind_of(engine, group), group);
    e->condition_set = true;
    e->before = mst_effect_condition(engine, type, &g->initially_scheduled);
    e->condition = mst_effect_condition(engine, type, &next);
    mst_cluster_group_condition(&engine->cluster, group, &next);
}

void mst_effect_group_patch(struct mst_engine *engine, uint32_t group, const char *type,
                            const struct mst_cond *before, struct mst_cond next)
{
    next.observed_generation = engine->cluster.groups.v[group].generation;
    struct mst_effect *e =
        mst_effect_add(engine, MST_EFFECT_GROUP_STATUS, kind_of(engine, group), group);
    e->condition_set = true;
    e->before = mst_effect_condition(engine, type, before);
    e->condition = mst_effect_condition(engine, type, &next);
}

void mst_effect_named_condition(struct mst_engine *engine, mst_kind kind, mst_sym ns,
                                struct mst_str name, struct mst_str uid,
                                struct mst_condition condition)
{
    const struct mst_effect effect = {
        .id = ++engine->effect_count,
        .cycle = engine->cycle,
        .kind = MST_EFFECT_GROUP_STATUS,
        .object_kind = kind,
        .ns = mst_sym_str(engine->syms, ns),
        .name = keep(engine, name),
        .uid = keep(engine, uid),
        .condition_set = true,
        .condition = condition,
    };
    mst_vec_push(&engine->out->list, effect);
}

void mst_effect_pod_condition(struct mst_engine *engine, uint32_t pod, const char *type,
                              const struct mst_cond *cond)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    mst_effect_named_condition(engine, MST_KIND_POD, p->ns, p->name, p->uid,
                               mst_effect_condition(engine, type, cond));
}

void mst_effect_group_condition(struct mst_engine *engine, uint32_t group, const char *type,
                                struct mst_cond *kept, struct mst_cond next)
{
    if (same_condition(kept, &next))
        return;
    next.observed_generation = engine->cluster.groups.v[group].generation;
    next.last_transition =
        mst_str_eq(kept->status, next.status) ? kept->last_transition : mst_effect_time(engine);
    mst_effect_group_patch(engine, group, type, kept, next);
    mst_cond_copy(kept, &next);
}

static void patch_disruption(struct mst_engine *engine, uint32_t group, const char *status,
                             const char *reason, struct mst_str message)
{
    const struct mst_cond next = { .status = mst_str_of(status),
                                   .reason = mst_str_of(reason),
                                   .message = message };
    mst_effect_group_condition(engine, group, "DisruptionTarget",
                               &engine->cluster.groups.v[group].disruption, next);
}

void mst_effect_group_disrupted(struct mst_engine *engine, uint32_t group, struct mst_str why)
{
    if (!engine->cluster.groups.v[group].known)
        return;
    for (uint32_t at = group; at != MST_ROW_NONE; at = mst_tree_next(&engine->cluster, group, at))
        patch_disruption(engine, at, "True", "PreemptionByScheduler", why);
}

void mst_effect_group_released(struct mst_engine *engine, uint32_t group, struct mst_str why)
{
    for (uint32_t at = group; at != MST_ROW_NONE; at = mst_tree_next(&engine->cluster, group, at))
        patch_disruption(engine, at, "True", "GangBroken", why);
}

void mst_effect_group_spared(struct mst_engine *engine, uint32_t group)
{
    for (uint32_t at = group; at != MST_ROW_NONE; at = mst_tree_next(&engine->cluster, group, at))
        patch_disruption(engine, at, "False", MST_REASON_SPARED, MST_STR(""));
}

void mst_effect_group_runs_again(struct mst_engine *engine, uint32_t group)
{
    if (mst_str_is(engine->cluster.groups.v[group].disruption.status, "True"))
        patch_disruption(engine, group, "False", "Scheduled", MST_STR(""));
}
