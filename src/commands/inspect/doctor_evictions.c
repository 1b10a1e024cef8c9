/*
 * doctor_evictions.c - the Jobs and JobSets that one eviction can end for good, as one finding.
 *
 * A gang is always checked, because one lost node fails all its ranks. Any other Job is checked if
 * the scheduler's settings allow its eviction, whether or not its team borrows at present.
 *
 * Not here: Jobs of another owner, which decides itself whether to restart them.
 */
#include "api/unmodelled.h"
#include "base/sort.h"
#include "codec/doc.h"
#include "context/context.h"
#include "controllers/failure_rules.h"
#include "diagnosis/survival.h"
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

static bool is_job_set(const struct mst_plan *plan)
{
    return plan->sets.n && plan->sets.v->replicated_job.p;
}

/* One Job of a workload. */
struct job {
    const struct mst_plan *plan;
    const struct mst_pod_set *set;
    struct mst_index_failures worst;
    bool gang;
};

/* A way in which one eviction can fail a Job. */
struct risk {
    const char *why; /* NULL: there is none */
    struct mst_job_end end;
    bool worn; /* The cause is retries that have been used. */
};

static struct mst_job_end end_by_index(const struct job *job)
{
    return job->set->failed_indexes_max ? mst_end_failed_indexes : mst_end_max_failed_indexes;
}

static struct risk risk_of_policy(struct doctor *d, const struct job *job)
{
    const struct mst_pod_set *set = job->set;
    const int64_t code = is_final(action_on(set, EXIT_SIGTERM, true)) ? EXIT_SIGTERM : EXIT_SIGKILL;
    const mst_failure_action action = action_on(set, code, true);
    if (!is_final(action))
        return (struct risk){ 0 };
    struct risk risk = { .why = "its podFailurePolicy fails it on the exit code of an evicted pod",
                         .end = end_by_index(job) };
    if (is_final(set->on_disruption))
        risk.why = "an evicted pod fails its Job";
    const struct mst_pod_exit end = { MST_STR(""), code, .disrupted = true };
    if (action == MST_FAILURE_FATAL)
        risk.end = mst_end_by_policy(set->failure_rules, end, set->prefix, &d->out->arena);
    return risk;
}

/* A peer can fail before the evicted pod has ended, so it counts whatever that pod's rule says. */
static long long counted_pods(const struct job *job)
{
    const struct mst_pod_set *set = job->set;
    const long long size = MST_MIN(set->parallelism, set->total);
    if (action_on(set, EXIT_SIGTERM, true) == MST_FAILURE_COUNT &&
        action_on(set, EXIT_SIGKILL, true) == MST_FAILURE_COUNT)
        return size;
    if (!job->gang || action_on(set, EXIT_ERROR, false) == MST_FAILURE_IGNORE)
        return 0;
    return job->plan->sets.n > 1 ? size : size - 1; /* The evicted pod may be another Job's. */
}

static struct risk risk_of_limits(struct doctor *d, const struct job *job)
{
    const struct mst_pod_set *set = job->set;
    const struct mst_opt_int per_index = set->backoff_limit_per_index;
    const long long failures = counted_pods(job);
    if (failures <= 0)
        return (struct risk){ 0 };
    if (per_index.set && !per_index.value)
        return (struct risk){ "its backoffLimitPerIndex is 0", .end = end_by_index(job) };
    if (per_index.set && job->worst.failures >= per_index.value) {
        const struct mst_str why = TEXT(d, "index %u has used up its backoffLimitPerIndex of %lld",
                                        job->worst.index, (long long)per_index.value);
        return (struct risk){ why.p, end_by_index(job), .worn = true };
    }
    const long long left = (long long)set->backoff_limit - set->failures_used;
    if (left < 0 || failures <= left) /* Below zero, the Job has failed already. */
        return (struct risk){ 0 };
    const struct mst_str why =
        TEXT(d, "%lld pod%s may count as failed, and its backoffLimit allows %lld%s", failures,
             mst_plural((uint32_t)failures), left, set->failures_used ? " more" : "");
    return (struct risk){ why.p, .end = mst_end_backoff_limit };
}

static struct mst_restart_rule rule_for(const struct job *job, struct risk risk)
{
    return mst_restart_rule_at(job->plan, mst_restart_rule_find(job->plan, job->set, risk.end));
}

/* Returns no risk if a JobSet would restart the Job. */
static struct risk after_restarts(struct doctor *d, const struct job *job, struct risk risk)
{
    const struct mst_plan *plan = job->plan;
    if (!risk.why || !is_job_set(plan))
        return risk;
    const struct mst_restart_rule rule = rule_for(job, risk);
    if (rule.fatal) {
        risk.why = TEXT(d, "its failurePolicy fails it on %s, and %s", risk.end.reason, risk.why).p;
    } else if (rule.uncounted || plan->restarts_used < plan->restarts_max) {
        risk.why = NULL;
    } else if (plan->restarts_max) {
        risk.why = TEXT(d, "it has used up its maxRestarts of %u", plan->restarts_max).p;
        risk.worn = true;
    } else {
        risk.why = TEXT(d, "its maxRestarts is 0, %s", risk.why).p;
    }
    return risk;
}

static bool asks_to_end(const struct job *job, struct risk by_policy)
{
    if (!is_final(job->set->on_disruption))
        return false;
    const struct mst_restart_rule rule =
        by_policy.why ? rule_for(job, by_policy) : (struct mst_restart_rule){ 0 };
    return rule.fatal || (!rule.uncounted && !job->plan->restarts_max);
}

/* Returns how one eviction can end the workload. */
static struct risk why_it_ends(struct doctor *d, uint32_t workload, bool gang)
{
    const struct mst_reconciler *r = d->run->server.reconciler;
    const struct mst_plan *plan = mst_reconciler_status(r, workload).plan;
    struct risk risk = { 0 };
    for (uint32_t i = 0; i < plan->sets.n && !risk.why; i++) {
        const struct job job = { plan, &plan->sets.v[i], mst_reconciler_worst_index(r, workload, i),
                                 gang };
        const struct risk by_policy = risk_of_policy(d, &job);
        if (asks_to_end(&job, by_policy))
            continue;
        risk = after_restarts(d, &job, by_policy);
        if (!risk.why)
            risk = after_restarts(d, &job, risk_of_limits(d, &job));
    }
    return risk;
}

/* ---- the finding ---- */

struct fragile_job {
    struct subject *subject;
    struct mst_str label;
    const struct mst_plan *plan;
    struct risk risk;
};

static int by_label(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    const struct fragile_job *x = a, *y = b;
    return mst_str_cmp(x->label, y->label);
}

/* The advised retries suffice for the largest of the jobs. */
static struct mst_str remedy_for(struct doctor *d, const struct fragile_job *jobs, uint32_t count)
{
    struct mst_arena *arena = &d->out->arena;
    uint32_t retries = 0, restarts = 0;
    bool worn = false;
    for (uint32_t i = 0; i < count; i++) {
        worn |= jobs[i].risk.worn;
        if (is_job_set(jobs[i].plan))
            restarts = MST_MAX(restarts, mst_survival_retries(jobs[i].plan));
        else
            retries = MST_MAX(retries, mst_survival_retries(jobs[i].plan));
    }
    return TEXT(d, "%s%s%s%s",
                worn ? "to renew its retries, recreate the job after a checkpoint; " : "",
                retries ? mst_survival_job_advice(retries, arena).p : "",
                retries && restarts ? "; " : "",
                restarts ? mst_survival_job_set_advice(restarts, arena).p : "");
}

static void report_jobs(struct doctor *d, const struct fragile_job *jobs, uint32_t count)
{
    struct mst_finding f = { MST_FINDING_WARNING, "backoff-limit",
                             .remedy = remedy_for(d, jobs, count) };
    if (count == 1) {
        f.object = jobs->label;
        f.message = TEXT(d, "one eviction can end the %s: %s",
                         is_job_set(jobs->plan) ? jobs->plan->kind->name : "Job", jobs->risk.why);
        if (mst_ref_is_group(jobs->subject->ref))
            report(d, jobs->subject, f);
        else
            mst_findings_add(d->out, f);
        return;
    }
    MST_AUTO(mst_buf) list = { 0 };
    const uint32_t shown = d->options->lists_all ? count : MST_MIN(count, (uint32_t)JOBS_SHOWN);
    for (uint32_t i = 0; i < shown; i++)
        mst_buf_printf(&list, "%s%s (%s)", i ? "; " : "", jobs[i].label.p, jobs[i].risk.why);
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
        if (plan->finished || !(is_plain_job(plan) || is_job_set(plan)))
            continue;
        const struct risk risk = why_it_ends(d, owner - 1, gang);
        if (risk.why)
            jobs[count++] =
                (struct fragile_job){ subject_of(d, pod),
                                      mst_workload_label(server->syms, plan, &d->out->arena), plan,
                                      risk };
    }
    if (!count)
        return;
    mst_sort(jobs, count, sizeof *jobs, by_label, NULL);
    report_jobs(d, jobs, count);
}
