/*
 * doctor_evictions.c - the Jobs and JobSets that one eviction can end for good, as one finding.
 *
 * A gang is always checked, because one lost node fails all its ranks. Any other Job is checked if
 * the scheduler's settings allow its eviction, whether or not its team borrows at present.
 */
#include "api/unmodelled.h"
#include "base/sort.h"
#include "context/context.h"
#include "controllers/job_prerequisites.h"
#include "diagnosis/fragility.h"
#include "diagnosis/survival.h"
#include "inspect/doctor_internal.h"
#include "manifest/workloads.h"
#include "share/ledger.h"

enum { JOBS_SHOWN = 5 };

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
    const struct mst_eviction_list list = d->cluster->evictions;
    if (p->movable_owner && !p->non_preemptible && mst_evicts_for_reason(list, MST_EVICTED_MOVE))
        return true;
    if (!p->known_profile || d->run->engine->frameworks[p->profile].preempts_pods == MST_ROW_NONE)
        return false;
    bool exposed = p->priority < e->priority && mst_evicts_for_reason(list, MST_EVICTED_PRIORITY);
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

/* ---- the finding ---- */

struct fragile_job {
    struct subject *subject;
    struct mst_str label;
    const struct mst_plan *plan;
    struct mst_fragility risk;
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
    struct mst_job_prerequisites missing = { 0 };
    for (uint32_t i = 0; i < count; i++) {
        worn |= jobs[i].risk.worn;
        if (mst_plan_is_job_set(jobs[i].plan)) {
            restarts = MST_MAX(restarts, mst_survival_retries(jobs[i].plan));
        } else {
            retries = MST_MAX(retries, mst_survival_retries(jobs[i].plan));
            mst_job_prerequisites_add(&missing, jobs[i].plan);
        }
    }
    return TEXT(d, "%s%s%s%s%s",
                worn ? "to renew its retries, recreate the job after a checkpoint; " : "",
                retries ? mst_survival_job_advice(retries, arena).p : "",
                retries ? mst_job_prerequisites_text(missing, arena).p : "",
                retries && restarts ? "; " : "",
                restarts ? mst_survival_job_set_advice(restarts, arena).p : "");
}

static void report_jobs(struct doctor *d, const struct fragile_job *jobs, uint32_t count)
{
    struct mst_finding f = { MST_FINDING_WARNING, "backoff-limit",
                             .remedy = remedy_for(d, jobs, count) };
    if (count == 1) {
        f.object = jobs->label;
        f.message =
            TEXT(d, "one eviction can end the %s: %s",
                 mst_plan_is_job_set(jobs->plan) ? jobs->plan->kind->name : "Job", jobs->risk.why);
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
        const bool gang = mst_pod_has_peers(d->cluster, pod);
        if (!gang && !is_evictable(d, &evictors, pod))
            continue;
        judged[owner - 1] = true;
        const struct mst_plan *plan = mst_reconciler_status(server->reconciler, owner - 1).plan;
        const struct mst_pod_loss loss = { gang, .most = UINT32_MAX };
        const struct mst_fragility risk =
            mst_fragility_of(server->reconciler, owner - 1, loss, &d->out->arena);
        if (risk.why && !risk.wanted)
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
