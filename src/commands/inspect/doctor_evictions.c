/*
 * doctor_evictions.c - the Jobs and JobSets that one eviction can end for good, as one finding.
 *
 * A Job is checked for the worst loss that threatens it: a drain of its node, its time limit, or an
 * eviction that the scheduler's settings allow, whether or not its team borrows at present. Any
 * gang can also lose a node without notice, which gets a finding of the level info.
 */
#include "api/unmodelled.h"
#include "base/sort.h"
#include "context/context.h"
#include "controllers/job_prerequisites.h"
#include "diagnosis/fragility.h"
#include "diagnosis/hazards.h"
#include "diagnosis/survival.h"
#include "inspect/doctor_internal.h"
#include "manifest/workloads.h"
#include "share/ledger.h"

#define LOST_POD_REMEDY "give a long job more retries (docs/run-a-job.md#recover-from-a-lost-pod)"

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

static bool is_preemptible(const struct doctor *d, const struct mst_pod_row *p)
{
    return p->known_profile && d->run->engine->frameworks[p->profile].preempts_pods != MST_ROW_NONE;
}

/* Returns NULL for a pod outside the team queues. */
static const struct mst_team *team_of(const struct evictors *e, uint32_t pod)
{
    const uint32_t leaf = e->ledger ? mst_ledger_charge(e->ledger, pod).leaf : MST_TEAM_NONE;
    return leaf == MST_TEAM_NONE ? NULL : &e->ledger->tree->teams.v[leaf];
}

static bool is_evictable(const struct doctor *d, const struct evictors *e, uint32_t pod)
{
    const struct mst_pod_row *p = &d->cluster->pods.v[pod];
    const struct mst_eviction_list list = d->cluster->evictions;
    if (p->movable_owner && !p->non_preemptible && mst_evicts_for_reason(list, MST_EVICTED_MOVE))
        return true;
    if (!is_preemptible(d, p))
        return false;
    bool exposed = p->priority < e->priority && mst_evicts_for_reason(list, MST_EVICTED_PRIORITY);
    const struct mst_team *team = team_of(e, pod);
    if (team) {
        const uint32_t leaf = (uint32_t)(team - e->ledger->tree->teams.v);
        const uint32_t rivals = e->claimants - can_reclaim(e->ledger, leaf);
        exposed |= team->reclaimable && rivals;
    }
    return exposed && !p->non_preemptible;
}

/* The worst loss that threatens a workload. */
struct threat {
    bool selected, exists;
    struct mst_pod_loss loss;
};

static void add_threat(struct threat *t, mst_loss_kind kind, uint32_t pod)
{
    if (!t->exists || kind > t->loss.kind)
        t->loss = (struct mst_pod_loss){ kind, pod, .most = UINT32_MAX };
    t->exists = true;
}

static struct threat *find_threats(struct doctor *d)
{
    const struct evictors evictors = find_evictors(d);
    struct threat *all =
        MST_NEW_N(&d->out->arena, struct threat, d->run->server.scenario->workload_count);
    for (uint32_t pod = 0; pod < d->cluster->pods.n; pod++) {
        const uint32_t owner = d->subjects[d->group_count + pod].workload;
        if (!owner || !root_of(d, subject_of(d, pod))->selected)
            continue;
        const struct mst_pod_row *p = &d->cluster->pods.v[pod];
        const struct mst_team *team = team_of(&evictors, pod);
        struct threat *t = &all[owner - 1];
        if (!t->selected)
            *t = (struct threat){ .selected = true, .loss.pod = pod };
        if (is_evictable(d, &evictors, pod))
            add_threat(t, MST_LOSS_EVICTION, pod);
        if (team && team->max_runtime_ns && is_preemptible(d, p))
            add_threat(t, MST_LOSS_TIME_LIMIT, pod);
        if (p->assigned && !p->deleting && mst_closure_of(&d->diagnosis, pod, 0).kind)
            add_threat(t, MST_LOSS_DRAIN, pod);
    }
    return all;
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
    bool worn = false, once = false, last = false;
    struct mst_job_prerequisites missing = { 0 };
    for (uint32_t i = 0; i < count; i++) {
        worn |= jobs[i].risk.worn;
        if (jobs[i].risk.once) {
            once = true;
        } else if (jobs[i].risk.last) {
            last = true;
        } else if (mst_plan_is_job_set(jobs[i].plan)) {
            restarts = MST_MAX(restarts, mst_survival_retries(jobs[i].plan));
        } else {
            retries = MST_MAX(retries, mst_survival_retries(jobs[i].plan));
            mst_job_prerequisites_add(&missing, jobs[i].plan);
        }
    }
    MST_AUTO(mst_buf) text = { 0 };
    if (worn)
        mst_buf_text(&text, "; to renew its retries, recreate the job after a checkpoint");
    if (once)
        mst_buf_text(&text, "; " MST_ADVICE_ONE_POD);
    if (last)
        mst_buf_text(&text, "; " MST_ADVICE_COMPLETIONS);
    if (retries)
        mst_buf_printf(&text, "; %s%s", mst_survival_job_advice(retries, arena).p,
                       mst_job_prerequisites_text(missing, arena).p);
    if (restarts)
        mst_buf_printf(&text, "; %s", mst_survival_job_set_advice(restarts, arena).p);
    return mst_arena_str(arena, (struct mst_str){ text.p + 2, text.n - 2 });
}

typedef MST_LIST(struct fragile_job) fragile_jobs;

/* `what` is the subject of "can end". */
static void report_jobs(struct doctor *d, fragile_jobs jobs, const char *what, struct mst_finding f)
{
    mst_sort(jobs.v, jobs.n, sizeof(*jobs.v), by_label, NULL);
    if (jobs.n == 1) {
        const struct fragile_job *job = jobs.v;
        f.object = job->label;
        f.message =
            TEXT(d, "%s can end the %s: %s", what,
                 mst_plan_is_job_set(job->plan) ? job->plan->kind->name : "Job", job->risk.why);
        if (mst_ref_is_group(job->subject->ref))
            report(d, job->subject, f);
        else
            mst_findings_add(d->out, f);
        return;
    }
    MST_AUTO(mst_buf) list = { 0 };
    const uint32_t shown = d->options->lists_all ? jobs.n : MST_MIN(jobs.n, (uint32_t)JOBS_SHOWN);
    for (uint32_t i = 0; i < shown; i++)
        mst_buf_printf(&list, "%s%s (%s)", i ? "; " : "", jobs.v[i].label.p, jobs.v[i].risk.why);
    if (shown < jobs.n)
        mst_buf_printf(&list, "; and %u more, which -o wide lists", jobs.n - shown);
    f.message = TEXT(d, "%s can end each of %u Jobs: %.*s", what, jobs.n, MST_ARG(list));
    mst_findings_add(d->out, f);
}

/* Returns whether the loss can end the workload. */
static bool judge(struct doctor *d, uint32_t workload, struct mst_pod_loss loss, fragile_jobs *out)
{
    const struct mst_apiserver *server = &d->run->server;
    const struct mst_plan *plan = mst_reconciler_status(server->reconciler, workload).plan;
    const struct mst_fragility risk =
        mst_fragility_of(&d->diagnosis, workload, loss, &d->out->arena);
    if (risk.why && !risk.wanted)
        out->v[out->n++] =
            (struct fragile_job){ subject_of(d, loss.pod),
                                  mst_workload_label(server->syms, plan, &d->out->arena), plan,
                                  risk };
    return risk.why != NULL;
}

void mst_doctor_check_evictions(struct doctor *d)
{
    const uint32_t workloads = d->run->server.scenario->workload_count;
    if (!workloads)
        return;
    const struct threat *threats = find_threats(d);
    fragile_jobs threatened = { MST_NEW_N(&d->out->arena, struct fragile_job, workloads), 0 };
    fragile_jobs gangs = { MST_NEW_N(&d->out->arena, struct fragile_job, workloads), 0 };
    for (uint32_t i = 0; i < workloads; i++) {
        const struct threat *t = &threats[i];
        if (t->exists && judge(d, i, t->loss, &threatened))
            continue;
        if (t->selected && mst_pod_has_peers(d->cluster, t->loss.pod))
            (void)judge(d, i, (struct mst_pod_loss){ MST_LOSS_NODE, t->loss.pod, UINT32_MAX },
                        &gangs);
    }
    if (threatened.n)
        report_jobs(d, threatened, "one eviction",
                    (struct mst_finding){ MST_FINDING_WARNING, "backoff-limit",
                                          .remedy = remedy_for(d, threatened.v, threatened.n) });
    if (gangs.n)
        report_jobs(d, gangs, "the loss of a node",
                    (struct mst_finding){ MST_FINDING_INFO, "lost-pod",
                                          .remedy = MST_STR(LOST_POD_REMEDY) });
}
