/*
 * report_groups.c - the table of groups.
 */
#include "adapters/inference.h"
#include "base/sort.h"
#include "cluster/split.h"
#include "cluster/tree.h"
#include "controllers/spark.h"
#include "effects/stored_text.h"
#include "engine/adapt.h"
#include "engine/engine.h"
#include "health/health.h"
#include "inspect/report_internal.h"
#include "view/job_words.h"

void mst_gang_jobs_collect(const struct mst_scenario *scenario, struct mst_map *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    for (uint32_t i = 0; i < scenario->docs.n; i++) {
        const struct mst_object *job = &scenario->docs.v[i].object;
        if (job->kind != MST_KIND_JOB || !job->u.meta.uid.n)
            continue;
        const struct mst_inference in = mst_infer(MST_KIND_JOB, job->source, &arena);
        mst_map_set(out, job->u.meta.uid, in.wanted && !in.obstacle.n ? (uint64_t)in.min : 0);
    }
}

int64_t mst_gang_jobs_min(const struct mst_map *jobs, const struct mst_pod_group *group,
                          uint32_t members)
{
    const struct mst_owner *owner = mst_controlling_owner(&group->meta);
    uint64_t min = 0;
    if (group->spec.policy == MST_POLICY_BASIC && owner && owner->uid.n)
        (void)mst_map_get(jobs, owner->uid, &min);
    return min == 1 || !members ? (int64_t)min : 0;
}

static struct mst_group_stat *stat_of(struct mst_reporting *r, struct mst_str key)
{
    uint64_t index;
    return mst_map_get(&r->group_ids, key, &index) ? &r->groups.v[index] : NULL;
}

static struct mst_group_stat *stat_of_pod(struct mst_reporting *r, uint32_t served_i)
{
    const struct mst_apiserver *server = &r->run->server;
    const struct mst_pod *pod = &server->served.v[served_i].object.u.pod;
    const struct mst_str name = mst_gang_listing_group(&r->adapted, served_i, pod);
    if (!name.n)
        return NULL;
    const struct mst_str ns = mst_sym_str(server->syms, pod->meta.namespace_);
    return stat_of(r,
                   mst_arena_printf(&r->arena, "PodGroup/%.*s/%.*s", MST_ARG(ns), MST_ARG(name)));
}

static void assign_pod(struct mst_reporting *r, uint32_t served_i)
{
    struct mst_apiserver *server = &r->run->server;
    const struct mst_served *pod = &server->served.v[served_i];
    struct mst_group_stat *stat = stat_of_pod(r, served_i);
    if (!stat || (!pod->live && !mst_served_finished(server, pod)))
        return;
    /* A workload replaces a failed pod as it does a deleted one. */
    if (server->reconciler &&
        mst_reconciler_owner(server->reconciler, served_i) != MST_WORKLOAD_NONE &&
        mst_str_is(mst_sym_str(server->syms, pod->object.u.pod.status.phase), "Failed"))
        return;
    const mst_pod_state state =
        mst_gang_add(&r->gangs, &stat->gang, &pod->object.u.pod,
                     pod->ended_ns == MST_NEVER ? 0 : pod->ended_ns / MST_NS_PER_S);
    if (state == MST_STATE_TERMINATING || state == MST_STATE_LOST)
        return;
    stat->first_ns = MST_MIN(stat->first_ns, pod->arrived_ns);
    stat->last_ns = MST_MAX(stat->last_ns, pod->arrived_ns);
    if (pod->bound_ns != MST_NEVER) {
        stat->finished_bound += !mst_state_is_present(state);
        mst_vec_push(&stat->bound_ns, pod->bound_ns);
    } else if (mst_state_is_present(state) && stat->pending_pod == UINT32_MAX) {
        stat->pending_pod = served_i;
    }
}

static int by_time(const void *a, const void *b, void *ctx)
{
    int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    (void)ctx;
    return (x > y) - (x < y);
}

static int64_t min_count_of(const struct mst_served *group)
{
    const struct mst_group_spec *spec = &group->object.u.group.spec;
    return spec->policy == MST_POLICY_GANG ? spec->min_count : 1;
}

static void arrange(struct mst_reporting *r)
{
    struct mst_apiserver *server = &r->run->server;
    uint32_t *parents = MST_NEW_N(&r->arena, uint32_t, r->groups.n);
    for (uint32_t i = 0; i < r->groups.n; i++) {
        const struct mst_str key = mst_served_group(server, r->groups.v[i].group);
        const struct mst_group_stat *parent = key.n ? stat_of(r, key) : NULL;
        parents[i] = parent ? (uint32_t)(parent - r->groups.v) : MST_FOREST_NONE;
    }
    r->group_rows = mst_forest_order(parents, r->groups.n, &r->arena);
    for (const struct mst_forest_row *row = r->group_rows; row < r->group_rows + r->groups.n; row++)
        r->groups.v[row->item].root =
            row->parent == MST_FOREST_NONE ? row->item : r->groups.v[row->parent].root;
}

static void add_child(struct mst_group_stat *parent, const struct mst_group_stat *child)
{
    mst_gang_merge(&parent->gang, &child->gang);
    parent->finished_bound += child->finished_bound;
    parent->first_ns = MST_MIN(parent->first_ns, child->first_ns);
    parent->last_ns = MST_MAX(parent->last_ns, child->last_ns);
    if (child->pending_pod != UINT32_MAX)
        parent->pending_pod = child->pending_pod;
    if (child->quorum_ns != MST_NEVER)
        mst_vec_push(&parent->bound_ns, child->quorum_ns);
}

static void add_group(struct mst_reporting *r, const struct mst_served *group)
{
    const struct mst_str key = mst_object_key(r->run->server.syms, &group->object, &r->arena);
    mst_map_set(&r->group_ids, key, r->groups.n);
    mst_vec_push(&r->groups, (struct mst_group_stat){ .group = group,
                                                      .pending_pod = UINT32_MAX,
                                                      .first_ns = MST_NEVER,
                                                      .quorum_ns = MST_NEVER });
}

static void add_condition(struct mst_reporting *r, struct mst_pod_group *group, const char *type,
                          const struct mst_cond *cond)
{
    const uint32_t n = group->conditions.n;
    if (!cond->status.n)
        return;
    struct mst_condition *all = MST_NEW_N(&r->arena, struct mst_condition, n + 1);
    for (uint32_t i = 0; i < n; i++)
        all[i] = group->conditions.v[i];
    all[n] = (struct mst_condition){ .type = mst_str_of(type),
                                     .status = cond->status,
                                     .reason = cond->reason,
                                     .message = cond->message };
    group->conditions = (mst_conditions){ all, n + 1 };
}

/* The API server has no such group: its condition is the engine's, its attempts are the run's. */
static const struct mst_served *as_served(struct mst_reporting *r, const struct mst_object *object)
{
    const struct mst_cluster *c = mst_engine_cluster(r->run->engine);
    struct mst_served *served = MST_NEW(&r->arena, struct mst_served);
    *served = (struct mst_served){ .object = *object, .live = true, .ended_ns = MST_NEVER };
    struct mst_pod_group *group = &served->object.u.group;
    uint64_t entity;
    struct mst_object attempted = *object;
    if (group->split)
        attempted.kind = MST_KIND_COMPOSITE_POD_GROUP;
    if (mst_map_get(&r->run->entities, mst_object_key(c->syms, &attempted, &r->arena), &entity))
        served->attempts = r->run->entity_list.v[entity].attempts;
    const uint32_t row =
        mst_shown_group_named(c, group->composite, group->meta.namespace_, group->meta.name);
    if (row == MST_ROW_NONE)
        return served;
    add_condition(r, group, mst_scheduled_condition_type(group->composite),
                  &c->groups.v[row].initially_scheduled);
    add_condition(r, group, "DisruptionTarget", &c->groups.v[row].disruption);
    return served;
}

/* Placeholders stand in for all but one. */
static int64_t pods_needed(const struct mst_group_stat *stat)
{
    const int64_t min = min_count_of(stat->group);
    return stat->gang.held ? MST_MAX(min - stat->gang.held, (int64_t)1) : min;
}

/* Finished pods are listed as members, so that a finished gang keeps its row. */
static void list_adapted_groups(struct mst_reporting *r)
{
    const struct mst_apiserver *server = &r->run->server;
    mst_gang_listing_init(&r->adapted, server->syms, mst_spark_executors,
                          server->scenario->queue_kind != MST_KIND_UNKNOWN, &r->arena);
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *served = &server->served.v[r->order[i]];
        const struct mst_pod *pod = &served->object.u.pod;
        if (served->object.kind != MST_KIND_POD)
            mst_adapters_object(r->adapted.adapters, &served->object, served->live);
        else if (served->live || mst_served_finished(server, served))
            (void)mst_adapters_pod_set(r->adapted.adapters, r->order[i], pod,
                                       mst_engine_adapter_settings(r->run->engine,
                                                                   pod->spec.scheduler_name));
    }
    mst_gang_listing_finish(&r->adapted);
}

/* Counts, for each native group that pods name, those that no adapted gang takes from it. */
static void count_native_members(struct mst_reporting *r, struct mst_map *out)
{
    struct mst_apiserver *server = &r->run->server;
    for (uint32_t i = 0; i < server->served.n && r->adapted.groups.n; i++) {
        const struct mst_served *served = &server->served.v[i];
        const struct mst_pod *pod = &served->object.u.pod;
        if (served->object.kind != MST_KIND_POD || !pod->spec.group_name.n ||
            (!served->live && !mst_served_finished(server, served)))
            continue;
        const struct mst_str key = mst_served_group(server, served);
        uint64_t n = 0;
        (void)mst_map_get(out, key, &n);
        mst_map_set(out, key,
                    n + !mst_name_is_adapted(mst_gang_listing_group(&r->adapted, i, pod)));
    }
}

void mst_report_groups_collect(struct mst_reporting *r)
{
    struct mst_apiserver *server = &r->run->server;
    MST_AUTO(mst_map) members = { 0 };
    r->gangs = (struct mst_gangs){ .syms = server->syms, .arena = &r->arena };
    mst_gangs_add_served_nodes(&r->gangs, server);
    MST_AUTO(mst_map) jobs = { 0 };
    if (mst_engine_adapters(r->run->engine)) {
        list_adapted_groups(r);
        mst_gang_jobs_collect(server->scenario, &jobs);
    }
    count_native_members(r, &members);
    for (uint32_t n = 0; n < server->served.n; n++) {
        uint32_t i = r->order[n];
        const struct mst_object *object = &server->served.v[i].object;
        if (object->kind != MST_KIND_POD_GROUP && object->kind != MST_KIND_COMPOSITE_POD_GROUP)
            continue;
        uint64_t count;
        if (!mst_map_get(&members, mst_object_key(server->syms, object, &r->arena), &count) ||
            count)
            add_group(r, &server->served.v[i]);
    }
    for (uint32_t i = 0; i < r->adapted.groups.n; i++) {
        add_group(r, as_served(r, r->adapted.groups.v[i].object));
        r->groups.v[r->groups.n - 1].gang.held = r->adapted.groups.v[i].held;
    }
    for (uint32_t i = 0; i < server->served.n; i++)
        if (server->served.v[r->order[i]].object.kind == MST_KIND_POD)
            assign_pod(r, r->order[i]);
    arrange(r);
    for (uint32_t i = r->groups.n; i-- > 0;) { /* children first */
        const struct mst_forest_row *row = &r->group_rows[i];
        struct mst_group_stat *stat = &r->groups.v[row->item];
        int64_t min = min_count_of(stat->group);
        mst_gang_credit(&r->gangs, &stat->gang, stat->group->object.u.meta.created, min);
        stat->gang_min =
            mst_gang_jobs_min(&jobs, &stat->group->object.u.group, mst_report_members(stat));
        stat->degraded =
            !stat->group->object.u.group.composite && mst_gang_is_degraded(&stat->gang, min);
        mst_sort(stat->bound_ns.v, stat->bound_ns.n, sizeof(int64_t), by_time, NULL);
        min = pods_needed(stat);
        if (stat->bound_ns.n >= min)
            stat->quorum_ns = min > 0 ? stat->bound_ns.v[min - 1] : r->run->clock.start_ns;
        if (row->parent != MST_FOREST_NONE)
            add_child(&r->groups.v[row->parent], stat);
    }
}

bool mst_report_group_partial(const struct mst_group_stat *stat)
{
    return stat->bound_ns.n >= min_count_of(stat->group) && stat->pending_pod != UINT32_MAX;
}

bool mst_report_group_scheduled(const struct mst_group_stat *stat)
{
    return stat->bound_ns.n >= pods_needed(stat) && stat->pending_pod == UINT32_MAX &&
           !stat->degraded;
}

static struct mst_standing standing_of_empty(struct mst_reporting *r,
                                             const struct mst_group_stat *stat)
{
    const struct mst_str name = mst_report_group_name(r, &stat->group->object);
    for (uint32_t i = 0; i < r->held.n; i++) {
        const struct mst_holding *h = &r->held.v[i];
        if (h->kind == MST_HOLDING_RESTART && !h->service && !h->early &&
            mst_str_eq(name, mst_group_cell_qualified(r->run->server.scenario,
                                                      h->holder.kind != MST_ENTITY_GROUP, h->ns,
                                                      h->name, &r->arena)))
            return (struct mst_standing){ "Restarting", MST_STYLE_PLAIN,
                                          mst_arena_printf(&r->arena,
                                                           "capacity for %u lost pod%s is held",
                                                           h->pods, mst_plural(h->pods)) };
    }
    struct mst_str text = MST_STR("no pod belongs to it");
    if (stat->gang.in[MST_STATE_TERMINATING] || stat->gang.in[MST_STATE_LOST])
        text = mst_gang_with_absent(&stat->gang, MST_STR("no member is left"), &r->arena);
    return (struct mst_standing){ "Waiting", MST_STYLE_BAD, text };
}

static struct mst_standing standing_of(struct mst_reporting *r, const struct mst_group_stat *stat)
{
    const struct mst_apiserver *server = &r->run->server;
    const struct mst_served *group = stat->group;
    const struct mst_condition *c =
        mst_report_condition(&group->object.u.group.conditions,
                             mst_scheduled_condition_type(group->object.u.group.composite));
    const uint32_t live = stat->gang.in[MST_STATE_LIVE];
    struct mst_str pod_reason = MST_STR_NONE;
    if (stat->pending_pod != UINT32_MAX)
        pod_reason = mst_report_pod_standing(r, &server->served.v[stat->pending_pod]).reason;
    if (!group->live)
        return (struct mst_standing){ "Deleted", MST_STYLE_DIM, MST_STR_NONE };
    const mst_conditions *conditions = &group->object.u.group.conditions;
    const struct mst_condition *target = mst_report_condition(conditions, "DisruptionTarget");
    const struct mst_condition *health = mst_report_condition(conditions, MST_COND_HEALTHY);
    if (!mst_report_members(stat) && target && mst_str_is(target->reason, "GangBroken"))
        return (struct mst_standing){ "Released", MST_STYLE_BAD, target->message };
    if (health && mst_str_is(health->reason, "Broken") && live &&
        (stat->degraded || stat->bound_ns.n < min_count_of(group)))
        return (struct mst_standing){ "Broken", MST_STYLE_BAD,
                                      mst_without_losses(health->message) };
    if (!mst_report_members(stat))
        return standing_of_empty(r, stat);
    if (stat->degraded && stat->pending_pod == UINT32_MAX)
        return (struct mst_standing){
            "Degraded", MST_STYLE_BAD,
            mst_gang_with_absent(&stat->gang,
                                 mst_arena_printf(&r->arena, "%u of at least %lld members are left",
                                                  live, (long long)min_count_of(group)),
                                 &r->arena)
        };
    if (!mst_gang_present(&stat->gang))
        return (struct mst_standing){ "Finished", MST_STYLE_DIM, MST_STR_NONE };
    if (mst_report_group_scheduled(stat))
        return (struct mst_standing){ "Scheduled", MST_STYLE_GOOD, MST_STR_NONE };
    const bool started = c && mst_str_is(c->status, "True");
    if (stat->bound_ns.n >= min_count_of(group) || (started && live))
        return (struct mst_standing){ "Partial", MST_STYLE_BAD, pod_reason };
    if (started && stat->pending_pod != UINT32_MAX) /* restarted: the condition stays True */
        return mst_report_pod_standing(r, &server->served.v[stat->pending_pod]);
    if (c && (mst_str_is(c->reason, "SchedulerError") || mst_str_is(c->reason, "PodGroupError")))
        return (struct mst_standing){ "Error", MST_STYLE_BAD, c->message };
    if (c && (mst_str_is(c->reason, "CompositePodGroupError") || mst_str_is(c->reason, "Invalid")))
        return (struct mst_standing){ "Invalid", MST_STYLE_BAD, c->message };
    if (c)
        return (struct mst_standing){ "Unschedulable", MST_STYLE_BAD, c->message };
    return (struct mst_standing){ "Waiting", MST_STYLE_BAD, pod_reason };
}

/* Each cause costs a trial placement, so a long table falls back to the conditions. */
static void add_cause(struct mst_reporting *r, const struct mst_pod_group *group,
                      const struct mst_standing *standing, struct mst_table *table)
{
    enum { CAUSES_MAX = 200 };
    const struct mst_cluster *c = mst_engine_cluster(r->run->engine);
    const uint32_t row = mst_shown_group_named(c, false, group->meta.namespace_, group->meta.name);
    struct mst_str text = mst_report_short(standing->reason);
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_effects) calls = { 0 };
    struct mst_explanation e;
    if (strcmp(standing->word, "Unschedulable") == 0 && !group->composite && row != MST_ROW_NONE &&
        !mst_shown_in_tree(c, row) && !mst_str_is(c->groups.v[row].reserved.status, "True") &&
        mst_engine_framework(r->run->engine, 0)->extender_slot == MST_ROW_NONE &&
        r->causes++ < CAUSES_MAX &&
        mst_explain_cause_only(r->run->engine, mst_group_ref(c, row), r->run->clock.now_ns, &arena,
                               &e, &calls) &&
        !e.feasible)
        text = e.cause.n <= MST_REASON_COLUMNS ? e.cause : e.short_cause;
    mst_table_add(table, MST_STYLE_PLAIN, mst_report_words(r, &group->meta, text));
}

static const char *policy_word(const struct mst_served *group)
{
    switch (group->object.u.group.spec.policy) {
    case MST_POLICY_GANG: return "gang";
    case MST_POLICY_BASIC: return "basic";
    case MST_POLICY_UNSET:
    case MST_POLICY_BOTH: break;
    }
    return "";
}

/* From when the group and a member were both there until enough members had a node. */
static int64_t wait_of(const struct mst_reporting *r, const struct mst_group_stat *stat)
{
    const struct mst_served *group = stat->group;
    if (stat->first_ns == MST_NEVER)
        return -1;
    int64_t from_ns = MST_MAX(group->arrived_ns, stat->first_ns);
    int64_t to_ns = stat->quorum_ns != MST_NEVER   ? stat->quorum_ns
                    : group->ended_ns != MST_NEVER ? group->ended_ns
                                                   : r->run->end_ns;
    if (stat->quorum_ns == MST_NEVER && stat->bound_ns.n && stat->pending_pod == UINT32_MAX)
        to_ns = stat->bound_ns.v[stat->bound_ns.n - 1]; /* it lost members, and none waits */
    if (stat->bound_ns.n && stat->bound_ns.v[0] < stat->last_ns && stat->last_ns <= to_ns)
        from_ns += stat->last_ns - stat->bound_ns.v[0]; /* It ran until it needed that member. */
    return MST_MAX(to_ns - from_ns, (int64_t)0);
}

int64_t mst_report_tree_wait(struct mst_reporting *r, uint32_t pod)
{
    const struct mst_group_stat *stat = stat_of_pod(r, pod);
    return stat ? wait_of(r, &r->groups.v[stat->root]) : -1;
}

static void add_row(struct mst_reporting *r, const struct mst_forest_row *row,
                    struct mst_table *table)
{
    const struct mst_group_stat *stat = &r->groups.v[row->item];
    const struct mst_served *group = stat->group;
    struct mst_standing standing = standing_of(r, stat);
    const struct mst_str name = mst_report_group_name(r, &group->object);
    mst_table_addf(table, MST_STYLE_PLAIN, "%.*s%.*s", MST_ARG(row->branch), MST_ARG(name));
    mst_table_add(table, MST_STYLE_PLAIN, mst_str_of(stat->gang_min ? "gang" : policy_word(group)));
    mst_table_addf(table, MST_STYLE_PLAIN, "%lld",
                   (long long)(stat->gang_min ? stat->gang_min : min_count_of(group)));
    mst_table_addf(table, MST_STYLE_PLAIN, "%u/%u",
                   stat->gang.in[MST_STATE_LIVE] + stat->finished_bound, mst_report_members(stat));
    mst_table_add(table, standing.style, mst_str_of(standing.word));
    if (r->options->wide) {
        struct mst_opt_int priority = group->object.u.group.spec.priority;
        mst_table_addf(table, MST_STYLE_PLAIN, "%lld", (long long)priority.value);
        mst_table_addf(table, MST_STYLE_PLAIN, "%u", group->attempts);
        mst_report_add_wait(table, wait_of(r, stat));
        mst_table_add(table, MST_STYLE_PLAIN,
                      mst_report_words(r, &group->object.u.meta, standing.reason));
    } else {
        add_cause(r, &group->object.u.group, &standing, table);
        mst_report_add_wait(table, wait_of(r, stat));
    }
}

void mst_report_groups_print(struct mst_reporting *r, struct mst_buf *out)
{
    static const struct mst_column narrow[] = {
        { "NAME", false, 0 },  { "POLICY", false, 0 }, { "MIN", true, 0 },
        { "BOUND", true, 0 },  { "STATUS", false, 0 }, { "REASON", false, MST_REASON_COLUMNS },
        { "WAITED", true, 0 },
    };
    static const struct mst_column wide[] = {
        { "NAME", false, 0 },    { "POLICY", false, 0 }, { "MIN", true, 0 },
        { "BOUND", true, 0 },    { "STATUS", false, 0 }, { "PRIORITY", true, 0 },
        { "ATTEMPTS", true, 0 }, { "WAITED", true, 0 },  { "REASON", false, 0 },
    };
    if (!r->groups.n)
        return;
    if (mst_engine_cluster(r->run->engine)->restart_holds)
        r->held = mst_holdings_with_dormant(r->run->engine, &r->arena);
    struct mst_table table = { .columns = narrow, .column_count = MST_COUNT(narrow) };
    if (r->options->wide) {
        table.columns = wide;
        table.column_count = MST_COUNT(wide);
    }
    for (uint32_t i = 0; i < r->groups.n; i++)
        add_row(r, &r->group_rows[i], &table);
    mst_table_print(&table, r->options->colours, out);
    mst_buf_char(out, '\n');
    mst_table_done(&table);
    const size_t before = out->n;
    for (uint32_t i = 0; i < r->adapted.groups.n; i++) {
        const struct mst_listed_group *group = &r->adapted.groups.v[i];
        if (!group->notes.n)
            continue;
        const struct mst_str name = mst_report_group_name(r, group->object);
        mst_buf_printf(out, "%.*s: %.*s\n", MST_ARG(name), MST_ARG(group->notes));
    }
    if (out->n > before)
        mst_buf_char(out, '\n');
}

void mst_report_groups_done(struct mst_reporting *r)
{
    for (uint32_t i = 0; i < r->groups.n; i++)
        mst_vec_done(&r->groups.v[i].bound_ns);
    mst_vec_done(&r->groups);
    mst_map_done(&r->group_ids);
    mst_gangs_done(&r->gangs);
    mst_gang_listing_done(&r->adapted);
}
