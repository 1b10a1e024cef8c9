/*
 * GangScheduling - a gang starts only when enough of its pods are known, and is placed only when
 * enough of them find a node.
 * Reads: the pod's group row.  Requeue on: a pod of the group added or assigned, the group
 * added, its minCount lowered. In a tree, the same for any of its groups.
 * Source: kubernetes v1.38 pkg/scheduler/framework/plugins/gangscheduling/gangscheduling.go
 */
#include "cluster/split.h"
#include "cluster/tree.h"
#include "config/adapter_args.h"
#include "config/evictions.h"
#include "config/gang_options.h"
#include "config/level_args.h"
#include "config/plugin_args.h"
#include "config/queue_args.h"
#include "config/reservation_args.h"
#include "plugins/registry.h"

static const struct mst_group_row *group_of(const struct mst_view *view, uint32_t pod)
{
    const uint32_t group = view->cluster->pods.v[pod].group;
    return group == MST_ROW_NONE ? NULL : &view->cluster->groups.v[group];
}

static bool is_held(const struct mst_cluster *cluster, const struct mst_group_row *group)
{
    if (!group->known)
        return true;
    if (!mst_in_tree(group))
        return group->policy == MST_POLICY_GANG && (int64_t)group->all_count < group->min_count;
    /* Only the root counts: the pods of an unready branch pass too, and fail in the cycle. */
    return group->tree.root == MST_ROW_NONE || !cluster->groups.v[group->tree.root].tree.ready;
}

static struct mst_str held_text_upstream(const struct mst_cluster *cluster, uint32_t leaf,
                                         struct mst_arena *arena)
{
    const struct mst_group_row *group = &cluster->groups.v[leaf];
    const uint32_t root = mst_in_tree(group) ? group->tree.root : leaf;
    if (!group->known || root == MST_ROW_NONE)
        return mst_arena_printf(arena,
                                "pod group \"%.*s\" or one of its composite pod group ancestors "
                                "has not been created yet",
                                MST_ARG(group->name));
    const struct mst_str key = mst_group_key(cluster, root, arena);
    return mst_arena_printf(arena, "waiting for %.*s %s", MST_ARG(key),
                            cluster->groups.v[root].policy == MST_POLICY_GANG
                                ? "to meet its quorum"
                                : "tree to have at least one ready child group");
}

#define TOO_FEW_PODS "waiting for minCount pods from a gang to appear in scheduling queue"

static struct mst_str held_text(const struct mst_cluster *cluster, uint32_t leaf,
                                struct mst_arena *arena)
{
    const struct mst_group_row *groups = cluster->groups.v, *group = &groups[leaf];
    if (!group->known && group->hold.n)
        return mst_arena_str(arena, group->hold);
    if (!group->known)
        return mst_arena_printf(
            arena, "waiting for pods's pod group \"%.*s\" to appear in scheduling queue",
            MST_ARG(group->name));
    if (!mst_in_tree(group))
        return MST_STR(TOO_FEW_PODS);
    const uint32_t root = group->tree.root;
    if (root == MST_ROW_NONE)
        return mst_tree_rootless_text(cluster, leaf, arena);
    if (mst_split_lacks_master(cluster, root))
        return MST_STR("waiting for the master or rank 0 of a gang to appear in scheduling queue");
    if (groups[root].split)
        return MST_STR(TOO_FEW_PODS);
    return mst_arena_printf(arena, "waiting for composite pod group \"%.*s\" tree to meet quorum",
                            MST_ARG(groups[root].name));
}

static void pre_enqueue(const struct mst_view *view, const void *instance, uint32_t pod,
                        struct mst_arena *arena, struct mst_status *out)
{
    (void)instance;
    *out = (struct mst_status){ .code = MST_SUCCESS, .plugin = MST_ROW_NONE };
    const struct mst_group_row *group = group_of(view, pod);
    if (!group || !is_held(view->cluster, group))
        return;
    const uint32_t leaf = view->cluster->pods.v[pod].group;
    out->code = MST_UNRESOLVABLE;
    out->reason = view->behaviour.own_group_messages
                      ? held_text(view->cluster, leaf, arena)
                      : held_text_upstream(view->cluster, leaf, arena);
}

static void placement_feasible(const struct mst_view *view, const void *instance, uint32_t group,
                               struct mst_progress progress, struct mst_arena *arena,
                               struct mst_status *out)
{
    (void)instance;
    const struct mst_group_row *row = &view->cluster->groups.v[group];
    const int64_t min = row->policy == MST_POLICY_GANG ? row->min_count : 1;
    *out = (struct mst_status){ .code = MST_SUCCESS, .plugin = MST_ROW_NONE };
    if (progress.scheduled >= min)
        return;
    const bool reachable = (int64_t)progress.scheduled + progress.remaining >= min;
    out->code = reachable ? MST_WAIT : MST_UNSCHEDULABLE;
    if (reachable) { /* once per member, and never final: not worth formatting */
        out->reason = MST_STR("minCount is not yet satisfied");
        return;
    }
    if (view->behaviour.own_group_messages)
        out->reason =
            mst_arena_printf(arena, "%s (%lld) cannot be satisfied: %u %s, %u remaining",
                             row->composite ? "minGroupCount" : "minCount", (long long)min,
                             progress.scheduled, progress.scheduled ? "would fit" : "scheduled",
                             progress.remaining);
    else
        out->reason =
            mst_arena_printf(arena,
                             "scheduling policy's minimum threshold (%lld) cannot be satisfied: "
                             "%u scheduled, %u unschedulable, %u not-evaluated",
                             (long long)min, progress.scheduled, progress.unschedulable,
                             progress.remaining);
}

static mst_hint pod_added(const struct mst_view *view, const void *instance, uint32_t pod,
                          const struct mst_class *klass, const struct mst_cluster_event *event)
{
    (void)instance;
    (void)klass;
    mst_assert(event->pod != MST_ROW_NONE);
    const uint32_t group = mst_pod_root(view->cluster, pod);
    const bool same = group != MST_ROW_NONE && mst_pod_root(view->cluster, event->pod) == group;
    return same ? MST_HINT_QUEUE : MST_HINT_SKIP;
}

static mst_hint group_added(const struct mst_view *view, const void *instance, uint32_t pod,
                            const struct mst_class *klass, const struct mst_cluster_event *event)
{
    (void)instance;
    (void)klass;
    const uint32_t group = mst_pod_root(view->cluster, pod);
    const bool same = group != MST_ROW_NONE && mst_group_root(view->cluster, event->group) == group;
    return same ? MST_HINT_QUEUE : MST_HINT_SKIP;
}

static mst_hint group_updated(const struct mst_view *view, const void *instance, uint32_t pod,
                              const struct mst_class *klass, const struct mst_cluster_event *event)
{
    if (group_added(view, instance, pod, klass, event) == MST_HINT_SKIP)
        return MST_HINT_SKIP;
    const bool gangs = event->old_min_count >= 0 && event->new_min_count >= 0;
    return gangs && event->new_min_count < event->old_min_count ? MST_HINT_QUEUE : MST_HINT_SKIP;
}

static const struct mst_event_registration events[] = {
    { MST_ON_UNSCHEDULED_POD, MST_ACT_ADD, pod_added },
    { MST_ON_ASSIGNED_POD, MST_ACT_ADD, pod_added },
    { MST_ON_POD_GROUP, MST_ACT_ADD, group_added },
    { MST_ON_POD_GROUP, MST_ACT_UPDATE, group_updated },
    { MST_ON_COMPOSITE_POD_GROUP, MST_ACT_ADD, group_added },
    { MST_ON_COMPOSITE_POD_GROUP, MST_ACT_UPDATE, group_updated }, /* minGroupCount, from v1beta1 */
};

/* ---- GangSchedulingArgs, profile muster ---- */

struct gang_args {
    struct mst_step_budgets budgets;
    struct mst_reservation_args reservation;
    struct mst_level_args levels;
};

static struct gang_args read_args(const struct mst_args_reader *r, const struct mst_value *args)
{
    static const char *const fields[] = {
        "searchBudget",      "attemptBudget", MST_RESERVATION_FIELDS, MST_GANG_OPTION_FIELDS,
        MST_EVICTIONS_FIELD, "groups",        "topologyLevels",       "kueueWorkloads",
        "volcanoGroupWait",  "gangKinds",     "gangEvidence",         MST_TRUST_FIELDS,
        MST_LEVELS_FIELD,    "queues",        "apiVersion",           "kind"
    };
    const struct mst_reading rd = mst_args_reading(r);
    struct mst_step_budgets out = MST_DEFAULT_BUDGETS;
    if (!args || !r->own_fields || !mst_cfg_object(&rd, args, r->path, fields, MST_COUNT(fields)))
        return (struct gang_args){ out, mst_reservation_args_read(&rd, NULL, r->path), { 0 } };
    (void)mst_cfg_int(&rd, args, r->path, fields[0], 32, &out.search);
    if (out.search < 0)
        mst_cfg_invalid_int(&rd, args, mst_at_key(&rd, r->path, fields[0]), out.search,
                            "not in valid range [0, inf)");
    out.attempt = MST_MAX(out.attempt, 2 * out.search);
    (void)mst_cfg_int(&rd, args, r->path, fields[1], 64, &out.attempt);
    if (out.attempt < 2 * out.search)
        mst_cfg_invalid_int(&rd, args, mst_at_key(&rd, r->path, fields[1]), out.attempt,
                            mst_arena_printf(r->arena, "must be at least twice searchBudget (%lld)",
                                             (long long)out.search)
                                .p);
    return (struct gang_args){ out, mst_reservation_args_read(&rd, args, r->path),
                               mst_level_args_read(r, args) };
}

static void check_args(const struct mst_args_reader *r, const struct mst_value *args)
{
    if (args && !r->own_fields)
        mst_diag_add(r->diags, MST_DIAG_WARNING, args,
                     "%.*s: plugin GangScheduling takes no args with --profile upstream, they have "
                     "no effect",
                     MST_ARG(r->path));
    (void)read_args(r, args);
    (void)mst_gang_options_read(r, args);
    (void)mst_evictions_read(r, args);
    (void)mst_adapter_args_read(r, args);
    (void)mst_queue_args_read(r, args);
}

static void print_args(const struct mst_args_reader *r, const struct mst_value *args,
                       struct mst_json_writer *w)
{
    const struct gang_args given = read_args(r, args);
    mst_jw_put_int(w, "searchBudget", given.budgets.search);
    mst_jw_put_int(w, "attemptBudget", given.budgets.attempt);
    mst_adapter_args_print(args, w);
    mst_reservation_args_print(&given.reservation, w);
    mst_gang_options_print(r, args, w);
    mst_evictions_print(r, args, w);
    mst_queue_args_print(r, args, w);
    if (given.levels.named) {
        mst_jw_key(w, MST_LEVELS_FIELD);
        mst_jw_value(w, mst_value_get(args, MST_LEVELS_FIELD));
    }
}

static mst_rc init(const struct mst_view *view, const struct mst_value *args, void **ret_instance,
                   struct mst_err *err)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_args_run run;
    mst_args_begin(&run, view->syms, view->gates, &arena);
    run.reader.own_fields = view->behaviour.search_placements;
    const struct gang_args given = read_args(&run.reader, args);
    const mst_rc rc = mst_args_end(&run, err);
    if (!rc)
        *ret_instance = memcpy(mst_calloc(1, sizeof(given)), &given, sizeof(given));
    return rc;
}

static void budgets(const void *instance, struct mst_step_budgets *out)
{
    *out = ((const struct gang_args *)instance)->budgets;
}

static void reservation(const void *instance, struct mst_reservation_args *out)
{
    *out = ((const struct gang_args *)instance)->reservation;
}

static void levels(const void *instance, struct mst_level_args *out)
{
    *out = ((const struct gang_args *)instance)->levels;
}

const struct mst_plugin mst_plugin_gang_scheduling = {
    .name = "GangScheduling",
    .reads = MST_READS_NODE,
    .gate = "GenericWorkload",
    .own_args = true,
    .check_args = check_args,
    .print_args = print_args,
    .init = init,
    .done = mst_free,
    .budgets = budgets,
    .reservation = reservation,
    .levels = levels,
    .pre_enqueue = pre_enqueue,
    .placement_feasible = placement_feasible,
    .events = events,
    .event_count = MST_COUNT(events),
};
