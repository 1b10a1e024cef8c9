/*
 * doctor_evictions.c - the Jobs that one eviction can end for good, as one finding.
 *
 * A gang is always checked, because one lost node fails all its ranks. Any other Job is checked if
 * the scheduler's settings allow its eviction, whether or not its team borrows at present.
 *
 * Not here: Jobs of an owner such as a JobSet, which decides itself whether to restart them.
 */
#include "api/unmodelled.h"
#include "base/sort.h"
#include "codec/doc.h"
#include "context/context.h"
#include "controllers/failure_rules.h"
#include "inspect/doctor_internal.h"
#include "manifest/workloads.h"
#include "share/ledger.h"

enum { JOBS_SHOWN = 5, EXIT_ERROR = 1, EXIT_SIGKILL = 137, EXIT_SIGTERM = 143 };

/* ---- whether a pod can be evicted ---- */

struct evictors {
    const struct mst_ledger *ledger; /* NULL without team queues */
    int64_t priority;                /* the highest that users can preempt with */
    uint32_t claimants;              /* the leaves that can reclaim */
};

static bool can_reclaim(const struct mst_ledger *l, uint32_t leaf)
{
    const struct mst_team *teams = l->tree->teams.v;
    if (!teams[leaf].leaf || l->args.reclaim == MST_RECLAIM_NEVER)
        return false;
    for (uint32_t team = leaf; team != MST_TEAM_ROOT; team = teams[team].parent)
        for (uint32_t r = 0; r < l->tree->resources.n; r++)
            if (teams[team].amounts[r].guarantee)
                return true;
    return l->args.reclaim == MST_RECLAIM_SHARE;
}

static struct evictors find_evictors(const struct doctor *d)
{
    struct evictors e = { 0 };
    MST_EACH_ITEM (served, d->run->server.served) {
        if (!served->live || served->object.kind != MST_KIND_PRIORITY_CLASS)
            continue;
        const struct mst_priority_class *rank = &served->object.u.priority_class;
        const bool preempts = strcmp(text_of(d, rank->preemption_policy), "Never") != 0;
        if (preempts && rank->value <= MST_USER_PRIORITY_MAX)
            e.priority = MST_MAX(e.priority, rank->value);
    }
    const struct mst_ledger *l = mst_ledger_of(d->run->engine);
    if (!l || !l->tree)
        return e;
    e.ledger = l;
    for (uint32_t team = 0; team < l->tree->teams.n; team++)
        e.claimants += can_reclaim(l, team);
    return e;
}

static bool is_evictable(const struct doctor *d, const struct evictors *e, uint32_t pod)
{
    const struct mst_pod_row *p = &d->cluster->pods.v[pod];
    if (p->movable_owner && !p->non_preemptible)
        return true;
    if (!p->known_profile || d->run->engine->frameworks[p->profile].preempts_pods == MST_ROW_NONE)
        return false;
    bool exposed = p->priority < e->priority;
    const uint32_t leaf = e->ledger ? mst_ledger_charge(e->ledger, pod).leaf : MST_TEAM_NONE;
    if (leaf != MST_TEAM_NONE) {
        const struct mst_team *team = &e->ledger->tree->teams.v[leaf];
        if (team->max_runtime_ns) /* An expired job loses its protection. */
            return true;
        const uint32_t rivals = e->claimants - can_reclaim(e->ledger, leaf);
        exposed |= team->reclaimable && rivals;
    }
    return exposed && !p->non_preemptible;
}

/* ---- whether its Job survives ---- */

static bool is_plain_job(const struct mst_plan *plan)
{
    const struct mst_owner *owner = mst_controlling_owner(&plan->head.meta);
    return mst_word_in(mst_workload_title(plan->kind), "Job CronJob") && plan->sets.n == 1 &&
           (!owner || mst_str_is(owner->kind, "CronJob"));
}

static bool is_final(mst_failure_action action)
{
    return action == MST_FAILURE_FATAL || action == MST_FAILURE_INDEX;
}

static mst_failure_action action_on(const struct mst_pod_set *set, int64_t code, bool disrupted)
{
    return mst_failure_action_for(set->failure_rules,
                                  (struct mst_pod_exit){ .code = code, .disrupted = disrupted });
}

/* Returns why one eviction can end the Job, or NULL. */
static const char *why_it_ends(struct doctor *d, const struct mst_plan *plan, bool gang)
{
    const struct mst_pod_set *set = plan->sets.v;
    if (is_final(set->on_disruption)) /* The Job asks to end. */
        return NULL;
    const mst_failure_action stopped = action_on(set, EXIT_SIGTERM, true);
    const mst_failure_action killed = action_on(set, EXIT_SIGKILL, true);
    if (is_final(stopped) || is_final(killed))
        return "its podFailurePolicy fails it on the exit code of an evicted pod";

    long long failures = MST_MIN(set->parallelism, set->total);
    if (stopped == MST_FAILURE_IGNORE || killed == MST_FAILURE_IGNORE) {
        const bool peers_count = gang && action_on(set, EXIT_ERROR, false) != MST_FAILURE_IGNORE;
        failures = peers_count ? failures - 1 : 0;
    }
    if (failures <= 0)
        return NULL;
    if (set->backoff_limit_per_index.set && !set->backoff_limit_per_index.value)
        return "its backoffLimitPerIndex is 0";
    const int64_t used = MST_MAX(mst_value_int_at(plan->source, "status.failed", 0), (int64_t)0);
    const long long left = set->backoff_limit - used;
    if (left < 0 || failures <= left) /* Below zero, the Job has failed already. */
        return NULL;
    return TEXT(d, "%lld pod%s may count as failed, and its backoffLimit allows %lld%s", failures,
                mst_plural((uint32_t)failures), left, used ? " more" : "")
        .p;
}

/* ---- the finding ---- */

struct fragile_job {
    struct subject *subject;
    struct mst_str label;
    const char *why;
};

static int by_label(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    const struct fragile_job *x = a, *y = b;
    return mst_str_cmp(x->label, y->label);
}

static void report_jobs(struct doctor *d, const struct fragile_job *jobs, uint32_t count)
{
    struct mst_finding f = { MST_FINDING_WARNING, "backoff-limit",
                             .remedy = MST_STR(MST_ADVICE_SURVIVE) };
    if (count == 1) {
        f.object = jobs->label;
        f.message = TEXT(d, "one eviction can end the Job: %s", jobs->why);
        if (mst_ref_is_group(jobs->subject->ref))
            report(d, jobs->subject, f);
        else
            mst_findings_add(d->out, f);
        return;
    }
    MST_AUTO(mst_buf) list = { 0 };
    const uint32_t shown = d->options->lists_all ? count : MST_MIN(count, (uint32_t)JOBS_SHOWN);
    for (uint32_t i = 0; i < shown; i++)
        mst_buf_printf(&list, "%s%s (%s)", i ? "; " : "", jobs[i].label.p, jobs[i].why);
    if (shown < count)
        mst_buf_printf(&list, "; and %u more, which -o wide lists", count - shown);
    f.message = TEXT(d, "one eviction can end each of %u Jobs: %.*s", count, MST_ARG(list));
    mst_findings_add(d->out, f);
}

void mst_doctor_check_evictions(struct doctor *d)
{
    const struct mst_apiserver *server = &d->run->server;
    const uint32_t workloads = server->scenario->workload_count;
    if (!workloads)
        return;
    const struct evictors evictors = find_evictors(d);
    struct fragile_job *jobs = MST_NEW_N(&d->out->arena, struct fragile_job, workloads);
    bool *judged = MST_NEW_N(&d->out->arena, bool, workloads);
    uint32_t count = 0;
    for (uint32_t pod = 0; pod < d->cluster->pods.n; pod++) {
        const uint32_t owner = d->subjects[d->group_count + pod].workload;
        if (!owner || judged[owner - 1] || !root_of(d, subject_of(d, pod))->selected)
            continue;
        const uint32_t group = d->cluster->pods.v[pod].group;
        const struct mst_group_row *g = group == MST_ROW_NONE ? NULL : &d->cluster->groups.v[group];
        const bool gang = g && g->policy == MST_POLICY_GANG && g->declared_min_count > 1;
        if (!gang && !is_evictable(d, &evictors, pod))
            continue;
        judged[owner - 1] = true;
        const struct mst_plan *plan = mst_reconciler_status(server->reconciler, owner - 1).plan;
        if (plan->finished || !is_plain_job(plan))
            continue;
        const char *why = why_it_ends(d, plan, gang);
        if (why)
            jobs[count++] =
                (struct fragile_job){ subject_of(d, pod),
                                      mst_workload_label(server->syms, plan, &d->out->arena), why };
    }
    if (!count)
        return;
    mst_sort(jobs, count, sizeof *jobs, by_label, NULL);
    report_jobs(d, jobs, count);
}
