/*
 * status.c - how PodGroups and lone pods stand: counted. Not here: how it is shown
 * (status_print.c).
 */
#include "inspect/status.h"

#include "api/unmodelled.h"
#include "backlog/facts.h"
#include "backlog/reservation.h"
#include "base/sort.h"
#include "cluster/split.h"
#include "cluster/tree.h"
#include "controllers/spark.h"
#include "effects/stored_text.h"
#include "health/health.h"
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
    struct mst_gang_listing adapted;
    MST_VEC(const struct mst_pod *) pods;   /* unfinished ones, by their id in `adapted` */
    MST_VEC(const struct mst_hold *) holds; /* of those */
    MST_VEC(const struct mst_pod *) finished;
    struct mst_gangs gangs;
    struct mst_map lone; /* It has the indices of list->lone. */
    struct mst_map ids;  /* key_of -> index of groups */
};

static struct mst_str key_of(struct counting *c, bool composite, struct mst_str ns,
                             struct mst_str name)
{
    c->key.n = 0;
    mst_buf_printf(&c->key, "%d/%.*s/%.*s", composite, MST_ARG(ns), MST_ARG(name));
    return mst_buf_span(&c->key);
}

static struct mst_group_status *group_of(struct counting *c, bool composite, struct mst_str ns,
                                         struct mst_str name)
{
    struct mst_status_list *list = c->list;
    const struct mst_str key = key_of(c, composite, ns, name);
    uint64_t index = list->groups.n;
    if (!mst_map_get(&c->ids, key, &index)) {
        mst_map_set(&c->ids, key, index);
        mst_vec_push(&list->groups,
                     (struct mst_group_status){ .ns = ns, .name = name, .composite = composite });
    }
    return &list->groups.v[index];
}

static bool is_waiting(mst_pod_state state)
{
    return state == MST_STATE_PENDING || state == MST_STATE_GATED;
}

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

static void add_member(struct counting *c, struct mst_group_status *group,
                       const struct mst_pod *pod)
{
    const mst_pod_state state = mst_gang_add(&c->gangs, &group->gang, pod, 0);
    if (state == MST_STATE_LIVE)
        mst_vec_push(&group->nodes, pod->spec.node_name);
    if (state == MST_STATE_LIVE && c->list->levels)
        add_accelerator_row(c->list, group, pod);
    if (!is_waiting(state))
        return;
    if (!group->waiter)
        group->waiter = pod;
    const struct mst_condition *refusal = mst_pod_refusal(pod);
    if (!refusal || group->node_reasons.n)
        return;
    const struct mst_str cause = mst_without_deferral(refusal->message);
    if (mst_str_has_prefix(cause, "0/"))
        group->node_reasons = cause;
}

static void add_blocker(struct mst_group_status *group, const struct mst_hold *hold)
{
    if (hold && (!group->blocker || hold->layer < group->blocker->layer))
        group->blocker = hold;
}

static bool is_selected(const struct counting *c, mst_sym ns, struct mst_str pod)
{
    if (!c->scope->job.n)
        return true;
    const uint32_t index = mst_facts_find(&c->list->diagnosis->facts, ns, pod);
    return index != UINT32_MAX && c->scope->pods[index];
}

static void assign_pod(struct counting *c, uint32_t id, const struct mst_pod *pod)
{
    struct mst_status_list *list = c->list;
    const struct mst_str ns = mst_sym_str(list->syms, pod->meta.namespace_);
    if (!mst_scope_has(c->scope, ns))
        return;
    const bool waits = is_waiting(mst_gangs_state_of(&c->gangs, pod));
    const bool selected = is_selected(c, pod->meta.namespace_, pod->meta.name);
    list->pending += waits && selected;
    const struct mst_str name = mst_gang_listing_group(&c->adapted, id, pod);
    if (!name.n) {
        if (waits && selected)
            count_lone(c, pod, c->holds.v[id]);
        return;
    }
    if (pod->spec.group_name.n && !mst_str_eq(name, pod->spec.group_name))
        group_of(c, false, ns, pod->spec.group_name)->yielded = true;
    add_member(c, group_of(c, false, ns, name), pod);
    add_blocker(group_of(c, false, ns, name), c->holds.v[id]);
    group_of(c, false, ns, name)->selected |= selected;
}

/* It may outlive its group, which is then not missing. */
static void assign_finished(struct counting *c, const struct mst_pod *pod)
{
    const struct mst_str ns = mst_sym_str(c->list->syms, pod->meta.namespace_);
    if (mst_map_has(&c->ids, key_of(c, false, ns, pod->spec.group_name)))
        add_member(c, group_of(c, false, ns, pod->spec.group_name), pod);
}

/* ---- one word ---- */

static int64_t declared_minimum(const struct mst_group_status *group)
{
    const struct mst_group_spec *spec = &group->object->u.group.spec;
    return spec->policy == MST_POLICY_GANG ? spec->min_count : 1;
}

/* Without the members that have succeeded. */
static int64_t minimum_of(const struct mst_group_status *group)
{
    return mst_minimum_left(declared_minimum(group), group->quorum_present, group->gang.credited);
}

static void count_quorum(const struct counting *c, struct mst_group_status *group)
{
    if (group->composite)
        return;
    group->quorum_present = mst_gang_present(&group->gang) + group->gang.due;
    group->quorum_bound =
        group->gang.in[MST_STATE_LIVE] + (group->gang.in[MST_STATE_LIVE] ? group->gang.held : 0);
    if (group->gang.successes && group->object &&
        group->object->u.group.spec.policy == MST_POLICY_GANG)
        mst_gang_credit(&c->gangs, &group->gang, group->object->u.meta.created,
                        declared_minimum(group));
}

static struct mst_str with_absent(struct mst_status_list *list,
                                  const struct mst_group_status *group, struct mst_str text)
{
    return mst_gang_with_absent(&group->gang, text, &list->arena);
}

static void set_state(struct mst_group_status *group, const char *state, mst_style style,
                      struct mst_str message)
{
    group->state = state;
    group->style = style;
    group->message = message;
}

/* What the scheduler said of the group, or of the first member that waits; may be absent. */
static const struct mst_condition *said_of(const struct mst_group_status *group)
{
    const struct mst_condition *c =
        mst_report_condition(&group->object->u.group.conditions,
                             mst_scheduled_condition_type(group->composite));
    if (c && mst_str_is(c->status, "False"))
        return c;
    return group->waiter ? mst_pod_refusal(group->waiter) : NULL;
}

static const char *quorum_unit(const struct mst_group_status *group)
{
    return group->composite ? "child groups" : "members";
}

static void judge_waiting(struct mst_status_list *list, struct mst_group_status *group)
{
    const int64_t minimum = minimum_of(group);
    const struct mst_condition *said = said_of(group);
    const struct mst_condition *reserved =
        mst_report_condition(&group->object->u.group.conditions, MST_COND_RESERVED);
    struct mst_str message =
        said ? mst_shown_refusal(list->diagnosis, said->message) : MST_STR_NONE;
    bool has_estimate = false;
    if (reserved && mst_str_is(reserved->status, "True") && group->quorum_bound < minimum) {
        message = mst_without_facts(reserved->message, &list->arena);
        has_estimate = mst_reservation_estimate(message).n > 0;
    }
    if (has_estimate) { /* The plan leaves out what the forecast knows. */
        const char *rest = memchr(message.p, ';', message.n);
        message =
            mst_arena_printf(&list->arena, "nodes are reserved for it%.*s",
                             rest ? (int)(message.p + message.n - rest) : 0, rest ? rest : "");
    }
    if (group->quorum_bound >= minimum)
        set_state(group, "Partial", MST_STYLE_BAD, message);
    else if (group->gang.in[MST_STATE_LIVE])
        set_state(group, "Degraded", MST_STYLE_BAD, message);
    else if (group->gang.in[MST_STATE_GATED] == mst_gang_pending(&group->gang))
        set_state(group, "Gated", MST_STYLE_DIM, MST_STR("scheduling gates hold every member"));
    else if (group->quorum_present < minimum)
        set_state(group, "Incomplete", MST_STYLE_BAD,
                  with_absent(list, group,
                              mst_arena_printf(&list->arena, "%u of at least %lld %s are %s",
                                               group->quorum_present, (long long)minimum,
                                               quorum_unit(group),
                                               group->composite ? "complete" : "there")));
    else if (said && (mst_str_is(said->reason, "SchedulerError") ||
                      mst_str_is(said->reason, "PodGroupError")))
        set_state(group, "Error", MST_STYLE_BAD, message);
    else if (said && (mst_str_is(said->reason, "CompositePodGroupError") ||
                      mst_str_is(said->reason, "Invalid")))
        set_state(group, "Invalid", MST_STYLE_BAD, message);
    else if (said)
        set_state(group, "Unschedulable", MST_STYLE_BAD, message);
    else
        set_state(group, "Pending", MST_STYLE_PLAIN, MST_STR("not attempted yet"));
}

static void judge(struct mst_status_list *list, struct mst_group_status *group)
{
    const mst_kind kind = group->composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP;
    if (!group->object && mst_apis_unreadable(&list->apis, kind)) {
        set_state(group, "Unknown", MST_STYLE_BAD,
                  mst_apis_reason(&list->apis, MST_KIND_BIT(kind), &list->arena));
        return;
    }
    if (!group->object) {
        set_state(group, "Missing", MST_STYLE_BAD,
                  group->composite ? MST_STR("there is no CompositePodGroup of this name")
                                   : MST_STR("there is no PodGroup of this name"));
        return;
    }
    const int64_t minimum = minimum_of(group);
    if (group->hold.n)
        set_state(group, "Held", MST_STYLE_BAD, group->hold);
    else if (!mst_gang_present(&group->gang) && group->gang.in[MST_STATE_TERMINATING])
        set_state(group, "Terminating", MST_STYLE_DIM,
                  with_absent(list, group, MST_STR("no member is left")));
    else if (!mst_gang_present(&group->gang) && group->notes.n)
        set_state(group, "Empty", MST_STYLE_DIM, group->notes);
    else if (group->object->u.meta.deleted.set)
        set_state(group, "Terminating", MST_STYLE_DIM, MST_STR_NONE);
    else if (!mst_gang_present(&group->gang) &&
             (group->gang.in[MST_STATE_LOST] || mst_gang_finished(&group->gang)))
        set_state(group, "Empty", MST_STYLE_DIM,
                  with_absent(list, group, MST_STR("no member is left")));
    else if (!mst_gang_present(&group->gang))
        set_state(group, "Empty", MST_STYLE_DIM,
                  group->composite ? MST_STR("its groups have no pods")
                                   : MST_STR("no pod names it"));
    else if (group->lacks_role && group->quorum_present >= minimum)
        set_state(group, group->gang.in[MST_STATE_LIVE] ? "Degraded" : "Incomplete", MST_STYLE_BAD,
                  MST_STR("a pod that no other can replace is missing, such as rank 0"));
    else if (mst_gang_pending(&group->gang))
        judge_waiting(list, group);
    else if (group->quorum_bound < minimum)
        set_state(group, "Degraded", MST_STYLE_BAD,
                  with_absent(list, group,
                              mst_arena_printf(&list->arena, "%u of at least %lld %s are left",
                                               group->quorum_bound, (long long)minimum,
                                               quorum_unit(group))));
    else if (group->quorum_bound < declared_minimum(group))
        set_state(group, mst_health_name(MST_HEALTH_COMPLETING), MST_STYLE_GOOD, MST_STR_NONE);
    else if (group->gang.running == mst_gang_present(&group->gang))
        set_state(group, "Running", MST_STYLE_GOOD, MST_STR_NONE);
    else
        set_state(group, "Scheduled", MST_STYLE_GOOD, MST_STR_NONE);
}

/* An earlier layer says more than that members are absent, gated or not attempted. */
static void judge_blocker(const struct mst_status_list *list, struct mst_group_status *group)
{
    if (!group->blocker && !mst_gang_pending(&group->gang) && group->object &&
        group->quorum_bound < declared_minimum(group))
        group->blocker =
            mst_hold_of_group(list->diagnosis, group->composite, group->ns, group->name);
    if (group->blocker && group->blocker->layer != MST_LAYER_GATES &&
        mst_word_in(mst_str_of(group->state), mst_hold_bound(group->blocker)
                                                  ? "Scheduled"
                                                  : "Empty Terminating Incomplete Gated Pending"))
        group->message = group->blocker->cause;
    /* An inferred gang without pods has no group, so the basic one of its Job stands for it. */
    if (group->blocker && mst_str_has_prefix(group->blocker->short_cause, MST_CAUSE_RESTART))
        group->state = "Restarting";
}

/* A gang without the condition was never unhealthy. */
static void judge_health(struct mst_group_status *group)
{
    const struct mst_pod_group *object = group->object ? &group->object->u.group : NULL;
    if (!object || object->spec.policy != MST_POLICY_GANG)
        return;
    const struct mst_condition *c = mst_report_condition(&object->conditions, MST_COND_HEALTHY);
    if (!c) {
        if (group->quorum_bound >= declared_minimum(group))
            group->health = mst_health_name(MST_HEALTH_RUNNING);
        else if (group->quorum_bound && group->quorum_bound >= minimum_of(group))
            group->health = mst_health_name(MST_HEALTH_COMPLETING);
        return;
    }
    for (int i = 0; i < MST_HEALTH_STATES; i++)
        if (mst_str_is(c->reason, mst_health_name((mst_health_state)i)))
            group->health = mst_health_name((mst_health_state)i);
    group->health_message = mst_without_losses(c->message);
    if (!group->health || !group->gang.in[MST_STATE_LIVE] || object->meta.deleted.set)
        return;
    if (mst_str_is(c->status, "False"))
        set_state(group, group->health, MST_STYLE_BAD,
                  mst_gang_pending(&group->gang) && group->message.n ? group->message : c->message);
    else if (mst_str_is(c->reason, "Completing") && !mst_gang_pending(&group->gang))
        set_state(group, group->health, MST_STYLE_GOOD, MST_STR_NONE);
}

/* A failure says more than any count of members. */
static void judge_failure(struct mst_status_list *list, struct mst_group_status *group, bool held)
{
    const struct mst_hold *hold = group->blocker;
    const bool runs = mst_word_in(mst_str_of(group->state), "Running Scheduled");
    const struct mst_job_failure *last =
        group->gang.newest ? mst_recent_failure(list->diagnosis, &group->gang.newest->meta) : NULL;
    if (hold && hold->check)
        set_state(group, runs && !hold->passes ? "Failing" : group->state, MST_STYLE_BAD,
                  held ? mst_arena_printf(&list->arena, "%s; %s", hold->short_cause.p,
                                          group->message.p)
                       : hold->short_cause);
    else if (last &&
             (runs ? !group->message.n : strcmp(group->state, "Degraded") == 0 && !group->waiter))
        group->message = mst_arena_printf(&list->arena, "pod %.*s has failed: %s",
                                          MST_ARG(last->pod->u.meta.name), last->end.brief.p);
}

/* ---- all of them ---- */

static int by_name(const void *a, const void *b, void *ctx)
{
    const struct mst_group_status *x = a, *y = b;
    (void)ctx;
    const int order = mst_str_cmp(x->ns, y->ns);
    return order ? order : mst_str_cmp(x->name, y->name);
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

/* A parent that does not exist gets an entry too. */
static void count_group(struct counting *c, struct mst_str ns, const struct mst_object *object)
{
    const struct mst_pod_group *group = &object->u.group;
    group_of(c, group->composite, ns, group->meta.name)->object = object;
    if (group->spec.parent.n)
        (void)group_of(c, true, ns, group->spec.parent);
}

/* Pods are counted last: their groups are known only once the adapters have seen everything. */
static void count_pods(struct counting *c)
{
    for (uint32_t i = 0; i < c->pods.n; i++)
        if (mst_gangs_state_of(&c->gangs, c->pods.v[i]) == MST_STATE_LOST)
            mst_adapters_pod_lost(c->adapted.adapters, i, true);
    mst_gang_listing_finish(&c->adapted);
    for (uint32_t i = 0; i < c->adapted.groups.n; i++) {
        const struct mst_listed_group *listed = &c->adapted.groups.v[i];
        const struct mst_pod_group *group = &listed->object->u.group;
        const struct mst_str ns = mst_sym_str(c->list->syms, group->meta.namespace_);
        if (!mst_scope_has(c->scope, ns))
            continue;
        count_group(c, ns, listed->object);
        struct mst_group_status *status = group_of(c, group->composite, ns, group->meta.name);
        status->hold = listed->hold;
        status->notes = listed->notes;
        status->lacks_role = listed->lacks_role;
        status->gang.credited = listed->succeeded;
        status->gang.due = listed->due;
        status->gang.held = listed->held;
    }
    for (uint32_t i = 0; i < c->pods.n; i++)
        assign_pod(c, i, c->pods.v[i]);
    for (uint32_t i = 0; i < c->finished.n; i++)
        assign_finished(c, c->finished.v[i]);
    mst_vec_done(&c->finished);
    mst_vec_done(&c->holds);
    mst_vec_done(&c->pods);
    mst_gang_listing_done(&c->adapted);
}

static void group_done(struct mst_group_status *group)
{
    mst_vec_done(&group->nodes);
    mst_vec_done(&group->accelerator_rows);
}

/* A tree is judged as a whole, so one selected group selects the others. */
static void select_trees(struct counting *c)
{
    for (bool changed = true; changed;) {
        changed = false;
        MST_EACH_ITEM (group, c->list->groups) {
            if (!group->object || !group->object->u.group.spec.parent.n)
                continue;
            struct mst_group_status *parent =
                group_of(c, true, group->ns, group->object->u.group.spec.parent);
            changed |= parent->selected != group->selected;
            parent->selected = group->selected = parent->selected || group->selected;
        }
    }
}

/* With gate WorkloadWithJob, the Job of a label gang also has a basic PodGroup, which yields. */
static void drop_hidden(struct counting *c)
{
    struct mst_status_list *list = c->list;
    uint32_t kept = 0;
    if (c->scope->job.n)
        select_trees(c);
    MST_EACH_ITEM (group, list->groups) {
        const bool yields = group->yielded && !mst_gang_present(&group->gang);
        if (yields || (c->scope->job.n && !group->selected))
            group_done(group);
        else
            list->groups.v[kept++] = *group;
    }
    list->groups.n = kept;
}

static void arrange(struct counting *c)
{
    struct mst_status_list *list = c->list;
    struct mst_group_status *groups = list->groups.v;
    mst_sort(groups, list->groups.n, sizeof(*groups), by_name, NULL);
    for (uint32_t i = 0; i < list->groups.n; i++)
        mst_map_set(&c->ids, key_of(c, groups[i].composite, groups[i].ns, groups[i].name), i);
    uint32_t *parents = MST_NEW_N(&list->arena, uint32_t, list->groups.n);
    for (uint32_t i = 0; i < list->groups.n; i++) {
        const struct mst_str parent =
            groups[i].object ? groups[i].object->u.group.spec.parent : MST_STR_NONE;
        parents[i] = parent.n ? (uint32_t)(group_of(c, true, groups[i].ns, parent) - groups)
                              : MST_FOREST_NONE;
    }
    list->rows = mst_forest_order(parents, list->groups.n, &list->arena);
}

static void add_child(struct mst_group_status *parent, const struct mst_group_status *child)
{
    mst_gang_merge(&parent->gang, &child->gang);
    add_blocker(parent, child->blocker);
    parent->children++;
    parent->quorum_present += child->quorum_present >= minimum_of(child);
    parent->quorum_bound += child->quorum_bound >= minimum_of(child);
    if (child->waiter)
        parent->waiter = child->waiter;
    for (uint32_t i = 0; i < child->nodes.n; i++)
        mst_vec_push(&parent->nodes, child->nodes.v[i]);
    for (uint32_t i = 0; i < child->accelerator_rows.n; i++)
        mst_vec_push(&parent->accelerator_rows, child->accelerator_rows.v[i]);
}

static void count_queue(struct mst_status_list *list, const struct mst_foreign_group *queue)
{
    const struct mst_queue_status status = {
        queue->meta.name, mst_volcano_queue_rules(queue->spec, queue->phase, &list->arena)
    };
    if (status.rules.n)
        mst_vec_push(&list->queues, status);
}

static void count_object(struct counting *c, const struct mst_object *object,
                         const struct mst_hold *hold)
{
    const struct mst_str ns = mst_sym_str(c->list->syms, object->u.meta.namespace_);
    const bool is_pod = object->kind == MST_KIND_POD;
    if (is_pod && mst_gangs_state_of(&c->gangs, &object->u.pod) < MST_STATE_SUCCEEDED) {
        (void)mst_adapters_pod_set(c->adapted.adapters, c->pods.n, &object->u.pod, NULL);
        mst_vec_push(&c->pods, &object->u.pod);
        mst_vec_push(&c->holds, hold);
        return;
    }
    if (is_pod && object->u.pod.spec.group_name.n)
        mst_vec_push(&c->finished, &object->u.pod);
    mst_adapters_object(c->adapted.adapters, object, true);
    if (object->kind == MST_KIND_VOLCANO_QUEUE && c->list->teams.source != MST_TEAMS_VOLCANO)
        count_queue(c->list, &object->u.foreign);
    if (object->kind == MST_KIND_API_AVAILABILITY)
        (void)mst_apis_take(&c->list->apis, object, true);
    if ((object->kind == MST_KIND_POD_GROUP || object->kind == MST_KIND_COMPOSITE_POD_GROUP) &&
        mst_scope_has(c->scope, ns))
        count_group(c, ns, object);
}

static void finish(struct counting *c)
{
    struct mst_status_list *list = c->list;
    count_pods(c);
    drop_hidden(c);
    arrange(c);
    mst_map_done(&c->ids);
    mst_map_done(&c->lone);
    mst_buf_done(&c->key);
    MST_AUTO(mst_map) jobs = { 0 };
    if (list->scenario)
        mst_gang_jobs_collect(list->scenario, &jobs);
    for (uint32_t i = list->groups.n; i-- > 0;) { /* children first */
        const struct mst_forest_row *row = &list->rows[i];
        struct mst_group_status *group = &list->groups.v[row->item];
        sort_nodes(list, group);
        if (list->levels)
            group->extent =
                mst_extent_of(list->levels, &mst_engine_cluster(list->run->engine)->nodes,
                              group->accelerator_rows.v, group->accelerator_rows.n, &list->arena);
        if (group->object)
            group->gang_min =
                mst_gang_jobs_min(&jobs, &group->object->u.group, mst_gang_present(&group->gang));
        count_quorum(c, group);
        judge(list, group);
        judge_blocker(list, group);
        judge_health(group);
        const struct mst_holding *held = mst_restart_of(list->diagnosis, group->ns, group->name);
        if (held)
            set_state(group, "Restarting", MST_STYLE_PLAIN, mst_restart_text(held, &list->arena));
        judge_failure(list, group, held);
        if (row->cycle)
            set_state(group, "Invalid", MST_STYLE_BAD, MST_STR("it is its own ancestor"));
        if (row->parent != MST_FOREST_NONE)
            add_child(&list->groups.v[row->parent], group);
    }
    mst_gangs_done(&c->gangs);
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
    MST_EACH_ITEM (group, list->groups) {
        const bool is_tree = group->composite || (group->object && group->object->u.group.split);
        const struct mst_start *start =
            mst_start_of(starts, is_tree ? MST_ENTITY_COMPOSITE : MST_ENTITY_GROUP, group->ns,
                         group->name);
        if (start && !mst_start_blocker(list->diagnosis, start))
            group->expected_start = mst_start_time(start, &list->arena);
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
    mst_gang_listing_init(&c.adapted, list->syms, mst_spark_executors,
                          server->scenario->queue_kind != MST_KIND_UNKNOWN, &list->arena);
    c.gangs = (struct mst_gangs){ .syms = list->syms, .arena = &list->arena };
    mst_gangs_add_served_nodes(&c.gangs, server);
    const uint32_t *order = mst_apiserver_order(server, &list->arena);
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, order[i]);
        if (object)
            count_object(&c, object, mst_hold_of_pod(d, order[i]));
    }
    finish(&c);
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
    MST_EACH_ITEM (group, list->groups)
        group_done(group);
    mst_vec_done(&list->groups);
    mst_vec_done(&list->queues);
    mst_vec_done(&list->blocked);
    mst_vec_done(&list->lone);
    if (list->source) {
        mst_diagnosis_done(&list->source->diagnosis);
        mst_apiserver_done(&list->source->server);
    }
    mst_arena_done(&list->arena);
}
