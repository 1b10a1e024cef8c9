/*
 * doctor_groups.c - doctor's checks of groups: existence, agreement and members.
 */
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
                MST_STR("give the group and all of its pods the same priorityClassName"));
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

static void report_empty(struct doctor *d, struct subject *s, const struct mst_group_row *g)
{
    if (s->in_use || (g->adapted && root_of(d, s)->in_use))
        return;
    if (g->adapted)
        warning(d, s, "empty-group", MST_STR("no pod names it"),
                MST_STR("check the events of its workload, unless that is suspended or finished"));
    else
        warning(d, s, "empty-group", MST_STR("no pod names it"),
                MST_STR("set spec.schedulingGroup.podGroupName in the pod template, unless the "
                        "workload is suspended"));
}

/* A Job counts a deleted pod against its backoffLimit. */
static bool of_job(const struct mst_pod *pod)
{
    for (uint32_t i = 0; i < pod->meta.owners.n; i++)
        if (mst_str_is(pod->meta.owners.v[i].kind, "Job") &&
            mst_str_is(pod->meta.owners.v[i].api_version, "batch/v1"))
            return true;
    return false;
}

static void check_members(struct doctor *d, struct subject *s, const struct mst_group_row *g)
{
    struct mst_gang *gang = &s->gang;
    const uint32_t *n = gang->in, present = mst_gang_present(gang);
    const bool restarts = mst_restart_of(&d->diagnosis, mst_sym_str(d->cluster->syms, g->ns),
                                         d->cluster->groups.v[root_of(d, s)->ref.row].name);
    if (!(present + n[MST_STATE_TERMINATING] + n[MST_STATE_LOST] + mst_gang_finished(gang))) {
        if (!is_held(d, s))
            report_empty(d, s, g);
        return;
    }
    mst_gang_credit(&d->gangs, gang, g->created, g->declared_min_count);
    MST_EACH_TREE_POD (pod, d->cluster, s->ref.row) {
        const struct mst_pod_row *p = &d->cluster->pods.v[pod]; /* of a snapshot: nominated */
        gang->held += p->placeholder && (p->assumed || p->nominated != MST_SYM_NONE);
    }
    const struct mst_hold *hold = mst_hold_of_entity(&d->diagnosis, s->ref);
    const bool stuck = hold && hold->check && !mst_hold_bound(hold);
    if (!restarts && !stuck && mst_gang_is_degraded(gang, g->declared_min_count))
        blocker(d, s, "broken-gang",
                TEXT(d, "only %u of its %lld required pods %s a node, holding %s",
                     n[MST_STATE_LIVE], (long long)g->declared_min_count,
                     n[MST_STATE_LIVE] == 1 ? "has" : "have", held_by(d, s->ref.row)),
                TEXT(d, "%s so that they restart together, or complete it: %s",
                     of_job(s->gang.newest)
                         ? "suspend its job until the pods are gone, and resume it"
                         : "delete its pods",
                     explain_command(d, s)));
    else if (!restarts && !s->unseen && g->all_count > g->scheduled_count &&
             g->all_count < g->min_count && present < g->min_count &&
             !d->cluster->groups.v[root_of(d, s)->ref.row].tree.ready)
        check_min_count(d, s, g);
    const struct mst_job_failure *last =
        gang->newest && !stuck ? mst_recent_failure(&d->diagnosis, &gang->newest->meta) : NULL;
    if (last && !last->end.disrupted && !mst_pod_was_refused(d->cluster->syms, &last->pod->u.pod) &&
        mst_map_set(&d->failures, last->text, 0))
        warning(d, s, "failed-pods", last->text, last->advice);
    const struct mst_str phases =
        TEXT(d, "%u Pending, %u Running, %u Succeeded, %u Failed", present - gang->running,
             gang->running, n[MST_STATE_SUCCEEDED], n[MST_STATE_FAILED]);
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
    if (!g->composite)
        check_members(d, s, g);
    else if (g->tree.child_count < g->min_count)
        blocker(d, s, "min-count",
                TEXT(d, "has only %u of its %lld required child groups", g->tree.child_count,
                     (long long)g->min_count),
                MST_STR("create the others, or lower minGroupCount"));
}
