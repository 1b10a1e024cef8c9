/*
 * status.c - selects the groups, lone pods and queues that status shows.
 *
 * Not here: how a group stands (diagnosis/groups.h), and how it is shown (status_print.c).
 */
#include "inspect/status.h"

#include "api/conditions.h"
#include "api/unmodelled.h"
#include "base/sort.h"
#include "cluster/split.h"
#include "cluster/tree.h"
#include "effects/stored_text.h"
#include "inspect/job_list.h"
#include "inspect/report_internal.h"
#include "inspect/volcano.h"
#include "manifest/job_names.h"

struct mst_status_source {
    struct mst_clock clock;
    struct mst_apiserver server; /* unused if the list is of a run */
    struct mst_diagnosis diagnosis;
};

struct counting {
    struct mst_status_list *list;
    const struct mst_ns_scope *scope;
    struct mst_buf key;
    struct mst_map lone; /* It has the indices of list->lone. */
};

static void count_lone(struct counting *c, const struct mst_pod *pod, const struct mst_hold *hold)
{
    struct mst_status_list *list = c->list;
    const struct mst_condition *refusal = mst_pod_refusal(pod);
    if (pod->spec.scheduling_gates.n)
        list->lone_gated++;
    else if (refusal)
        list->lone_unschedulable++;
    else
        list->lone_untried++;
    if (hold ? hold->layer != MST_LAYER_GATES : !refusal)
        return;
    struct mst_lone_job row = { mst_sym_str(list->syms, pod->meta.namespace_),
                                mst_job_of_pod(list->scenario, &pod->meta),
                                .cause = hold ? hold->cause : refusal->reason };
    if (!hold && refusal->message.n)
        row.cause = mst_shown_refusal(list->diagnosis, refusal->message);
    if (!row.job.n)
        row.job = mst_arena_printf(&list->arena, "pod/%.*s", MST_ARG(pod->meta.name));
    uint64_t at = list->lone.n;
    c->key.n = 0;
    mst_buf_printf(&c->key, "%.*s/%.*s %.*s", MST_ARG(row.ns), MST_ARG(row.job),
                   MST_ARG(row.cause));
    if (!mst_map_get(&c->lone, mst_buf_span(&c->key), &at)) {
        mst_map_set(&c->lone, mst_buf_span(&c->key), at);
        mst_vec_push(&list->lone, row);
    }
    list->lone.v[at].pods++;
}

static void add_accelerator_row(const struct mst_status_list *list, struct mst_group_status *group,
                                const struct mst_pod *pod)
{
    const struct mst_cluster *cluster = mst_engine_cluster(list->run->engine);
    const uint32_t row = mst_cluster_pod(cluster, pod->meta.namespace_, pod->meta.name);
    const uint32_t node = mst_nodes_row(&cluster->nodes, pod->spec.node_name);
    if (row != MST_ROW_NONE && node != MST_ROW_NONE &&
        mst_levels_concern(list->levels, cluster, row))
        mst_vec_push(&group->accelerator_rows, node);
}

static void add_member(struct mst_status_list *list, const struct mst_group *own,
                       const struct mst_pod *pod, mst_pod_state state)
{
    const struct mst_group *all = list->census->all.v;
    for (uint32_t at = (uint32_t)(own - all); state == MST_STATE_LIVE && at != MST_FOREST_NONE;
         at = all[at].parent) {
        mst_vec_push(&list->all[at].nodes, pod->spec.node_name);
        if (list->levels)
            add_accelerator_row(list, &list->all[at], pod);
    }
    const struct mst_condition *refusal =
        state == MST_STATE_PENDING ? mst_pod_refusal(pod) : nullptr;
    const struct mst_str cause = refusal ? mst_without_deferral(refusal->message) : MST_STR_NONE;
    if (!mst_str_has_prefix(cause, "0/"))
        return;
    for (uint32_t at = (uint32_t)(own - all); at != MST_FOREST_NONE; at = all[at].parent)
        if (!list->all[at].node_reasons.n)
            list->all[at].node_reasons = cause;
}

static bool is_selected(const struct counting *c, mst_sym ns, struct mst_str pod)
{
    if (!c->scope->job.n)
        return true;
    const uint32_t index = mst_facts_find(&c->list->diagnosis->facts, ns, pod);
    return index != UINT32_MAX && c->scope->pods[index];
}

static void count_pod(struct counting *c, uint32_t index, const struct mst_pod *pod)
{
    struct mst_status_list *list = c->list;
    const mst_pod_state state = mst_gangs_state_of(&list->census->gangs, pod);
    if (state >= MST_STATE_SUCCEEDED ||
        !mst_scope_has(c->scope, mst_sym_str(list->syms, pod->meta.namespace_)))
        return;
    const bool selected = is_selected(c, pod->meta.namespace_, pod->meta.name);
    const bool waits = selected && (state == MST_STATE_PENDING || state == MST_STATE_GATED);
    const struct mst_group *group = mst_group_of_pod(list->census, index);
    list->pending += waits;
    if (group) {
        add_member(list, group, pod, state);
        list->all[group->root].shown |= selected; /* A tree is shown as a whole. */
    } else if (waits) {
        count_lone(c, pod, mst_hold_of_pod(list->diagnosis, index));
    }
}

static void sort_nodes(const struct mst_status_list *list, struct mst_group_status *group)
{
    uint32_t n = 0;
    mst_sort(group->nodes.v, group->nodes.n, sizeof(mst_sym), mst_sym_compare, list->syms);
    for (uint32_t i = 0; i < group->nodes.n; i++)
        if (!n || group->nodes.v[n - 1] != group->nodes.v[i])
            group->nodes.v[n++] = group->nodes.v[i];
    group->nodes.n = n;
}

static void count_queue(struct mst_status_list *list, const struct mst_foreign_group *queue)
{
    const struct mst_queue_status status = {
        queue->meta.name, mst_volcano_queue_rules(queue->spec, queue->phase, &list->arena)
    };
    if (status.rules.n)
        mst_vec_push(&list->queues, status);
}

static void select_groups(struct counting *c)
{
    struct mst_status_list *list = c->list;
    MST_AUTO(mst_map) jobs = { 0 };
    mst_gang_jobs_collect(list->scenario, &jobs);
    list->groups.v = MST_NEW_N(&list->arena, struct mst_group_status *, list->census->all.n);
    for (uint32_t i = 0; i < list->census->all.n; i++) {
        struct mst_group_status *status = &list->all[i];
        const struct mst_group *group = status->group = &list->census->all.v[i];
        const struct mst_group *root = &list->census->all.v[group->root];
        const bool is_named = mst_group_is_evicted_job(list->diagnosis, root) &&
                              mst_str_eq(root->name, mst_job_own_name(c->scope->job));
        status->shown = mst_scope_has(c->scope, group->ns) &&
                        (!c->scope->job.n || list->all[group->root].shown || is_named);
        if (!status->shown)
            continue;
        list->groups.v[list->groups.n++] = status;
        sort_nodes(list, status);
        if (list->levels)
            status->extent =
                mst_extent_of(list->levels, &mst_engine_cluster(list->run->engine)->nodes,
                              status->accelerator_rows.v, status->accelerator_rows.n, &list->arena);
        if (group->object)
            status->gang_min =
                mst_gang_jobs_min(&jobs, &group->object->u.group, mst_gang_present(&group->gang));
    }
}

static void collect_teams(const struct counting *counting, const struct mst_run *run)
{
    struct mst_status_list *list = counting->list;
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    const mst_share_positions all = list->diagnosis->positions;
    list->teams = mst_queues_view_of(run->engine, run->options.config, &list->arena);
    list->waiting.v = MST_NEW_N(&list->arena, struct mst_waiting_job, all.n);
    for (uint32_t i = 0; i < all.n; i++) {
        const uint32_t row = all.v[i].entity.row;
        const bool group = mst_ref_is_group(all.v[i].entity);
        struct mst_waiting_job job = {
            .ns = mst_sym_str(c->syms, group ? c->groups.v[row].ns : c->pods.v[row].ns),
            .name = group ? c->groups.v[row].name : c->pods.v[row].name,
            .queue = list->teams.report.queues.v[all.v[i].leaf].name,
            .place = all.v[i],
        };
        job.place.entity.kind = mst_shown_kind(c, job.place.entity);
        const struct mst_pod_row *pod = &c->pods.v[group ? mst_tree_first_pod(c, row) : row];
        if (mst_scope_has(counting->scope, job.ns) && is_selected(counting, pod->ns, pod->name))
            list->waiting.v[list->waiting.n++] = job;
    }
}

static void collect_starts(struct mst_status_list *list, const struct mst_ns_scope *scope)
{
    struct mst_starts *starts = list->pending ? mst_diagnosis_starts(list->diagnosis) : NULL;
    if (!starts)
        return;
    list->forecast = mst_forecast_list(list->diagnosis, starts, scope, &list->arena);
    MST_EACH_ITEM (status, list->groups) {
        const struct mst_group *group = (*status)->group;
        const bool is_tree = group->composite || (group->object && group->object->u.group.split);
        const struct mst_start *start =
            mst_start_of(starts, is_tree ? MST_ENTITY_COMPOSITE : MST_ENTITY_GROUP, group->ns,
                         group->name);
        if (start && !mst_start_blocker(list->diagnosis, start))
            (*status)->expected_start = mst_start_time(start, &list->arena);
    }
}

/* A trial would know less than the scheduler about an error, a reservation or an earlier layer. */
static bool lacks_placement(const struct mst_group *group)
{
    if (group->parent != MST_FOREST_NONE || group->cause.kind != MST_WHY_REPORTED ||
        group->blocker || group->phase == MST_PHASE_ERROR || group->phase == MST_PHASE_INVALID)
        return false;
    const struct mst_condition *reserved =
        mst_condition_find(&group->object->u.group.conditions, MST_COND_RESERVED);
    return !reserved || !mst_str_is(reserved->status, "True");
}

static bool needs_attempt(struct mst_diagnosis *d, const struct mst_ns_scope *scope)
{
    const struct mst_groups *groups = mst_diagnosis_groups(d);
    /* An attempt would bind the pods of manifests, which status must show as they are. */
    for (uint32_t i = 0; i < d->server->served.n; i++)
        if (mst_facts_pending_pod(&d->facts, i) && !mst_facts_stored(&d->facts, i))
            return false;
    MST_EACH_ITEM (group, groups->all)
        if (mst_scope_has(scope, group->ns) && lacks_placement(group))
            return d->cluster && groups->gangs.knows_nodes;
    return false;
}

/* A group that fits by now, or that comes after these trials, keeps its scheduler's message. */
static void try_groups(struct mst_status_list *list)
{
    struct mst_diagnosis *d = list->diagnosis;
    uint32_t trials = 0;
    MST_EACH_ITEM (status, list->groups) {
        const struct mst_pod *pod = (*status)->group->waiter;
        if (!lacks_placement((*status)->group))
            continue;
        const uint32_t row = mst_cluster_pod(d->cluster, pod->meta.namespace_, pod->meta.name);
        if (row == MST_ROW_NONE ||
            !mst_waiting_pod_of(d->cluster, mst_pod_entity(d->cluster, row)) ||
            trials++ >= MST_TRIALS_MAX)
            continue;
        MST_AUTO(mst_arena) arena = {};
        struct mst_explanation e = {};
        mst_diagnosis_explain_cause(d, mst_pod_entity(d->cluster, row), &arena, &e);
        if (!e.feasible)
            (*status)->tried = mst_arena_str(&list->arena, e.cause);
    }
}

void mst_status_collect_facts(struct mst_status_list *list, struct mst_diagnosis *d,
                              const struct mst_ns_scope *scope)
{
    const struct mst_apiserver *server = d->facts.server;
    struct counting c = { .list = list, .scope = scope };
    list->syms = server->syms;
    list->scenario = server->scenario;
    list->diagnosis = d;
    list->levels = list->run ? mst_run_levels(list->run) : NULL;
    if (d->options.run)
        collect_teams(&c, d->options.run);
    const bool tries = list->tries && needs_attempt(d, scope);
    if (tries)
        mst_diagnosis_attempt(d);
    list->census = mst_diagnosis_groups(d);
    list->all = MST_NEW_N(&list->arena, struct mst_group_status, list->census->all.n);
    const uint32_t *order = mst_apiserver_order(server, &list->arena);
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, order[i]);
        if (object && object->kind == MST_KIND_POD)
            count_pod(&c, order[i], &object->u.pod);
        if (object && object->kind == MST_KIND_VOLCANO_QUEUE &&
            list->teams.source != MST_TEAMS_VOLCANO)
            count_queue(list, &object->u.foreign);
    }
    mst_map_done(&c.lone);
    mst_buf_done(&c.key);
    select_groups(&c);
    if (tries)
        try_groups(list);
    for (uint32_t i = 0; i < d->holds.n; i++) {
        const struct mst_hold *hold = &d->holds.v[i];
        if (!hold->dormant && hold->layer != MST_LAYER_GATES &&
            mst_scope_has_job(scope, hold->ns, hold->job))
            mst_vec_push(&list->blocked, hold);
    }
    collect_starts(list, scope);
}

static void discard_event(void *ctx, const struct mst_event *event)
{
    (void)ctx;
    (void)event;
}

void mst_status_collect(struct mst_status_list *list, struct mst_scenario *scenario,
                        const struct mst_ns_scope *scope, int64_t now_s)
{
    struct mst_status_source *s = list->source = MST_NEW(&list->arena, struct mst_status_source);
    mst_clock_init(&s->clock, scenario->start_s);
    mst_apiserver_init(&s->server, scenario, &s->clock, discard_event, NULL);
    while (mst_apiserver_step(&s->server, s->clock.start_ns))
        continue;
    mst_diagnosis_init(&s->diagnosis,
                       &(struct mst_diagnosis_options){ .server = &s->server, .now_s = now_s });
    mst_status_collect_facts(list, &s->diagnosis, scope);
}

void mst_status_done(struct mst_status_list *list)
{
    for (uint32_t i = 0; list->census && i < list->census->all.n; i++) {
        mst_vec_done(&list->all[i].nodes);
        mst_vec_done(&list->all[i].accelerator_rows);
    }
    mst_vec_done(&list->queues);
    mst_vec_done(&list->blocked);
    mst_vec_done(&list->lone);
    if (list->source) {
        mst_diagnosis_done(&list->source->diagnosis);
        mst_apiserver_done(&list->source->server);
    }
    mst_arena_done(&list->arena);
}
