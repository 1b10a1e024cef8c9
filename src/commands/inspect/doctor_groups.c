/*
 * doctor_groups.c - doctor's checks of groups: existence, agreement and members.
 */
#include "adapters/adapters.h"
#include "adapters/inference.h"
#include "adapters/waits.h"
#include "api/refusal.h"
#include "api/unmodelled.h"
#include "cluster/fit.h"
#include "cluster/unreadable.h"
#include "codec/doc.h"
#include "inspect/doctor_internal.h"
#include "manifest/workloads.h"
#include "placement/solver.h"

static void check_missing(struct doctor *d, struct subject *s, const struct mst_group_row *g)
{
    const struct mst_cluster *c = d->cluster;
    const uint32_t similar = mst_similar_group(c, s->ref.row);
    const uint32_t n = g->composite ? g->tree.child_count : g->member_count;
    const char *field =
        g->composite ? "parentCompositePodGroupName" : "schedulingGroup.podGroupName";
    struct mst_str remedy = TEXT(d, "create it, or remove spec.%s", field);
    for (uint32_t row = 0; row < c->groups.n; row++)
        if (c->groups.v[row].known && c->groups.v[row].composite == g->composite &&
            mst_str_eq(c->groups.v[row].name, g->name))
            remedy = TEXT(d, "create it in this namespace; the one in %s does not count",
                          text_of(d, c->groups.v[row].ns));
    if (similar != MST_ROW_NONE)
        remedy = TEXT(d, "did you mean %s? Correct spec.%s, or create the group",
                      c->groups.v[similar].name.p, field);
    blocker(d, s, "missing-group",
            TEXT(d, "does not exist, but %u %s%s it", n, g->composite ? "group" : "pod",
                 n == 1 ? " names" : "s name"),
            remedy);
}

static void check_lowered(struct doctor *d, struct subject *s, const struct mst_group_row *g)
{
    if (!g->adapted || !s->lowest || s->lowest->spec.priority.value != g->priority)
        return;
    const long long highest = s->highest->spec.priority.value;
    if (highest > g->priority)
        warning(d, s, "lowered-priority",
                TEXT(d, "runs with priority %d, that of its pod %.*s, although %.*s has %lld",
                     g->priority, MST_ARG(s->lowest->meta.name), MST_ARG(s->highest->meta.name),
                     highest),
                MST_STR("give all pod templates the same priorityClassName, or annotate the "
                        "template of optional pods with " MST_ANN_IGNORE_GROUP ": \"true\""));
}

static void check_agreement(struct doctor *d, struct subject *s, const struct mst_group_row *g)
{
    const struct mst_cluster *c = d->cluster;
    const struct mst_pod_row *priority = NULL;
    for (uint32_t pod = mst_tree_first_pod(c, s->ref.row); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, s->ref.row, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!priority && p->priority != g->priority)
            priority = p;
    }
    if (priority)
        blocker(d, s, "mixed-priority",
                TEXT(d, "has priority %d, but its pod %s has %d", g->priority, priority->name.p,
                     priority->priority),
                MST_STR("give the group and all of its pods the same priorityClassName: that of "
                        "the higher priority, unless the job is to lose it"));
    if (s->other)
        blocker(d, s, "mixed-scheduler",
                TEXT(d, "pod %.*s names the scheduler %s, but %.*s names %s",
                     MST_ARG(s->first->meta.name), text_of(d, s->first->spec.scheduler_name),
                     MST_ARG(s->other->meta.name), text_of(d, s->other->spec.scheduler_name)),
                MST_STR("give all of its pods the same schedulerName"));
}

/* The extended resources and devices of the members on nodes; without any, their cpu. */
static const char *held_by(const struct doctor *d, uint32_t group)
{
    const struct mst_cluster *c = d->cluster;
    const mst_sym_list classes = mst_devices_classes(c->devices, &d->out->arena);
    const uint32_t columns = c->nodes.resource_count;
    int64_t *sums = MST_NEW_N(&d->out->arena, int64_t, columns + classes.n);
    MST_EACH_TREE_POD (pod, c, group) {
        const struct mst_usage *u = mst_cluster_usage(c, c->pods.v[pod].usage);
        if (!c->pods.v[pod].assigned || c->pods.v[pod].deleting ||
            (c->pods.v[pod].lost && d->gangs.knows_nodes))
            continue;
        for (uint32_t i = 0; i < u->amounts.n; i++) {
            int64_t *sum = &sums[u->amounts.v[i].resource];
            *sum += MST_MIN(u->amounts.v[i].amount, INT64_MAX - *sum);
        }
        for (uint32_t i = 0; i < classes.n; i++)
            sums[columns + i] += mst_devices_of_pod(c->devices, classes.v[i], pod);
    }
    const char *text = "";
    for (uint32_t r = MST_RES_FIXED; r < columns + classes.n; r++)
        if (sums[r])
            text =
                TEXT(d, "%s%s%lld %s", text, *text ? ", " : "", (long long)sums[r],
                     text_of(d, r < columns ? c->nodes.resource_name[r] : classes.v[r - columns]))
                    .p;
    const struct mst_str cpu = mst_resource_text(MST_RES_CPU, sums[MST_RES_CPU], &d->out->arena);
    return *text ? text : TEXT(d, "%.*s cpu", MST_ARG(cpu)).p;
}

/* How many pods a workload of a cluster runs at once; INT64_MAX if its kind has no such field. */
static int64_t declared_pods(const struct mst_plan *plan)
{
    static const char *const fields[] = { "spec.parallelism", "spec.completions", "spec.replicas" };
    int64_t least = INT64_MAX;
    for (size_t i = 0; i < MST_COUNT(fields) && plan->sets.n == 1; i++) {
        const struct mst_value *v = mst_value_at(plan->source, fields[i]);
        int64_t n;
        if (v && mst_value_int(v, &n))
            least = MST_MIN(least, n);
    }
    return least;
}

static bool has_followers(const struct doctor *d, const struct mst_plan *plan)
{
    const struct mst_value *owner = plan->owner ? plan->owner : plan->source;
    const mst_kind kind =
        mst_owner_kind(mst_value_text(owner, "apiVersion"), mst_value_text(owner, "kind"));
    return kind != MST_KIND_UNKNOWN && mst_infer(kind, owner, &d->out->arena).has_followers;
}

static void check_min_count(struct doctor *d, struct subject *s, const struct mst_group_row *g)
{
    const long long min = g->min_count;
    const struct mst_hold *hold = mst_hold_of_entity(&d->diagnosis, s->ref);
    if (hold && hold->uncreated)
        return;
    const struct mst_start *start = mst_diagnosis_start(&d->diagnosis, s->ref);
    if (start && start->timers.backoff_s &&
        mst_start_fate(d->diagnosis.starts, start) != MST_FATE_NEVER)
        return; /* The check of its placement gives the start. */
    struct mst_workload_status w = { 0 };
    if (s->workload)
        w = mst_reconciler_status(d->run->server.reconciler, s->workload - 1);
    const char *owner =
        w.plan ? mst_workload_label(d->cluster->syms, w.plan, &d->out->arena).p : NULL;
    const long long limit = w.plan && w.settled ? declared_pods(w.plan) : g->all_count;
    if (owner && w.withheld && has_followers(d, w.plan) && !mst_str_has_prefix(g->name, "owner:"))
        blocker(d, s, "min-count",
                TEXT(d,
                     "minCount is %lld, but %s creates the other pods only after their leader has "
                     "a node",
                     min, owner),
                MST_STR(MST_ADVICE_DROP_GROUP));
    else if (owner && w.withheld)
        blocker(d, s, "min-count",
                TEXT(d, "minCount is %lld, but %s creates more than %u only once those run", min,
                     owner, g->all_count),
                MST_STR(
                    "let it create all pods at once (StatefulSet: podManagementPolicy: Parallel)"));
    else if (owner && limit < min)
        blocker(d, s, "min-count",
                TEXT(d, "minCount is %lld, but %s creates only %lld at a time", min, owner, limit),
                TEXT(d,
                     "lower minCount to %lld, or raise its parallelism and completions, or its "
                     "replicas, to %lld",
                     limit, min));
    else
        blocker(d, s, "min-count",
                TEXT(d, "has only %u of its %lld required pods", g->all_count, min),
                TEXT(d,
                     "create the others (a ResourceQuota or webhook may be refusing them), or "
                     "lower minCount to %u",
                     g->all_count));
}

/* Whether a failure of its job has a finding. */
static bool is_stuck(struct doctor *d, const struct subject *s)
{
    const struct mst_hold *hold = mst_hold_of_entity(&d->diagnosis, s->ref);
    return hold && hold->check && !mst_hold_bound(hold);
}

static void report_empty(struct doctor *d, struct subject *s, bool adapted)
{
    if (s->in_use || (adapted && root_of(d, s)->in_use))
        return;
    if (adapted)
        warning(d, s, "empty-group", MST_STR("no pod names it"),
                MST_STR("check the events of its workload, unless that is suspended or finished"));
    else
        warning(d, s, "empty-group", MST_STR("no pod names it"),
                MST_STR("set spec.schedulingGroup.podGroupName in the pod template, unless the "
                        "workload is suspended"));
}

/* Returns whether the gang runs below its minimum, for which this finding stands. */
static bool check_impairment(struct doctor *d, struct subject *s, const struct mst_group *group)
{
    const struct mst_cause *c = &group->impairment;
    struct mst_arena *arena = &d->out->arena;
    const uint32_t live = group->gang.in[MST_STATE_LIVE];
    const struct mst_str advice = mst_group_advice(group, arena);
    if (c->kind == MST_WHY_NOT_READY)
        blocker(d, s, "unready-gang", mst_cause_brief(c, arena), advice);
    else if (c->kind == MST_WHY_RAISED && c->have < c->need) /* With `detail`, it may be a loss. */
        (c->detail.n ? blocker : warning)(d, s, "min-count", mst_cause_sentence(c, arena), advice);
    else if (!c->kind || c->kind == MST_WHY_RAISED || group->composite)
        return false;
    else
        blocker(d, s, "broken-gang",
                group->quorum_bound >= mst_group_minimum(group)
                    ? mst_cause_sentence(c, arena)
                    : TEXT(d, "only %u of its %lld required pods %s a node, holding %s", live,
                           (long long)group->object->u.group.spec.min_count,
                           live == 1 ? "has" : "have", held_by(d, s->ref.row)),
                TEXT(d, "%.*s: %s", MST_ARG(advice), explain_command(d, s)));
    return true;
}

/* Returns whether the group lacks members for a reason that has, or needs, no other finding. */
static bool check_standing(struct doctor *d, struct subject *s, const struct mst_group *group)
{
    const struct mst_hold *hold = mst_hold_of_entity(&d->diagnosis, s->ref);
    const struct mst_group *root = &d->diagnosis.groups->all.v[group->root];
    const struct mst_str eviction = mst_cause_sentence(&group->eviction, &d->out->arena);
    const bool tells_eviction =
        eviction.n && group == root && !(hold && hold->why == MST_WHY_EVICTED);
    if (tells_eviction &&
        (hold || mst_gang_present(&group->gang))) /* Another finding says what it waits for. */
        report(d, s, (struct mst_finding){ MST_FINDING_INFO, "evicted", .message = eviction });
    else if (tells_eviction)
        warning(d, s, "evicted", eviction, MST_STR(MST_ADVICE_EVICTED));
    if (group->cause.kind == MST_WHY_NO_PODS && !group->composite && !is_held(d, s))
        report_empty(d, s, mst_name_is_adapted(group->name));
    if (mst_restart_of(&d->diagnosis, root->ns, root->name))
        return true;
    return !is_stuck(d, s) && check_impairment(d, s, group);
}

static void check_members(struct doctor *d, struct subject *s, const struct mst_group_row *g,
                          bool explained)
{
    const struct mst_gang *gang = &s->gang;
    const uint32_t *n = gang->in, present = mst_gang_present(gang);
    const bool stuck = is_stuck(d, s);
    if (!(present + n[MST_STATE_TERMINATING] + n[MST_STATE_LOST] + mst_gang_finished(gang)))
        return;
    if (!explained && !s->unseen && g->all_count > g->scheduled_count &&
        g->all_count < g->min_count && present < g->min_count &&
        !d->cluster->groups.v[root_of(d, s)->ref.row].tree.ready)
        check_min_count(d, s, g);
    const struct mst_job_failure *last =
        gang->newest && !stuck ? mst_recent_failure(&d->diagnosis, &gang->newest->meta) : NULL;
    if (last && !last->end.disrupted && !mst_pod_was_refused(d->cluster->syms, &last->pod->u.pod) &&
        mst_map_set(&d->failures, last->text, 0))
        warning(d, s, "failed-pods", last->text, last->advice);
    const struct mst_str phases =
        TEXT(d, "pods by phase: %u Pending, %u Running, %u Succeeded, %u Failed",
             present - gang->running, gang->running, n[MST_STATE_SUCCEEDED], n[MST_STATE_FAILED]);
    const uint32_t index = d->out->list.n;
    mst_map_set(&d->censuses, MST_KEY(index), 0);
    report(d, s,
           (struct mst_finding){ MST_FINDING_INFO, "members",
                                 .message = mst_gang_with_absent(gang, phases, &d->out->arena) });
}

void mst_doctor_check_group(struct doctor *d, struct subject *s)
{
    if (mst_group_is_hidden(d->cluster, s->ref.row))
        return;
    const struct mst_group_row shown = mst_shown_row(d->cluster, s->ref.row), *g = &shown;
    if (mst_hold_is_brief(g->hold))
        return;
    if (g->hold.n) {
        blocker(d, s, "held-group", g->hold,
                MST_STR("correct the object or the annotations that define the gang"));
        return;
    }
    const struct mst_str unavailable =
        mst_group_unavailable(d->cluster, s->ref.row, &d->out->arena);
    if (!g->known && unavailable.p) {
        report(d, s,
               (struct mst_finding){ MST_FINDING_UNCHECKED, "missing-group",
                                     .message = unavailable });
        return;
    }
    if (!g->known) {
        check_missing(d, s, g);
        return;
    }
    if (g->tree.cyclic)
        blocker(d, s, "parent-cycle", MST_STR("its ancestors form a cycle"),
                MST_STR("recreate one CompositePodGroup of the cycle without its parent"));
    if (g->tree.root == s->ref.row) {
        check_agreement(d, s, g);
        check_lowered(d, s, g);
    }
    const struct mst_group *group = mst_group_of_row(&d->diagnosis, s->ref.row);
    const bool explained = group && check_standing(d, s, group);
    if (!g->composite)
        check_members(d, s, g, explained);
    else if (!explained && g->tree.child_count < g->min_count)
        blocker(d, s, "min-count",
                TEXT(d, "has only %u of its %lld required child groups", g->tree.child_count,
                     (long long)g->min_count),
                MST_STR("create the others, or lower minGroupCount"));
}
