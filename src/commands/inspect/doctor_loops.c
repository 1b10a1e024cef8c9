/*
 * doctor_loops.c - the jobs that are in an eviction loop, or for which its alert still fires.
 */
#include "api/conditions.h"
#include "api/refusal.h"
#include "effects/setbacks.h"
#include "effects/stored_text.h"
#include "inspect/doctor_internal.h"

enum { ALERT_WINDOW_S = 2 * 3600 }; /* as in the rule of MusterEvictionLoop */

static void report_suspended(struct doctor *d, struct mst_map *jobs)
{
    const struct mst_cluster *c = d->cluster;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || p->assigned || !p->setbacks.resume_ns ||
            p->setbacks.cause != MST_SETBACK_LOOP)
            continue;
        struct subject *job = root_of(d, subject_of(d, pod));
        if (!job->selected || !mst_map_set(jobs, MST_KEY(p->lineage), 0))
            continue;
        blocker(d, job, "eviction-loop",
                TEXT(d,
                     "keeps being evicted right after it evicts others, so nothing is evicted "
                     "for it until %s",
                     mst_message_time_text(p->setbacks.resume_ns, &d->out->arena).p),
                MST_STR("see who evicts it in its Evicted Events; if two jobs evict each other, "
                        "shrink or stop one of them, and report that as a bug in muster"));
    }
}

/* Returns the start of the suspension that the pod stores, if the alert counts it; else 0. */
static int64_t alerting_since_ns(const struct doctor *d, const struct mst_pod *pod)
{
    const struct mst_condition *stored =
        mst_condition_find(&pod->status.conditions, MST_COND_SUSPENDED);
    if (!stored || !mst_str_is(stored->reason, MST_REASON_EVICTION_LOOP))
        return 0;
    const int64_t now_ns = d->diagnosis.options.now_s * MST_NS_PER_S;
    const int64_t from_ns = mst_message_time(stored->message, MST_SAYS_SUSPENDED_FROM, now_ns);
    const int64_t until_ns = mst_message_time(stored->message, MST_SAYS_UNTIL, INT64_MAX);
    const bool repeated = until_ns > from_ns + MST_LOOP_FIRST_S * MST_NS_PER_S;
    const bool recent = from_ns > now_ns - ALERT_WINDOW_S * MST_NS_PER_S;
    return repeated && recent ? from_ns : 0;
}

/* A pod keeps the condition after the suspension, also while it runs and when it has ended. */
static void report_resumed(struct doctor *d, const struct mst_pod *pod, struct mst_map *jobs)
{
    const int64_t since_ns = alerting_since_ns(d, pod);
    if (!since_ns)
        return;
    const uint32_t row = mst_cluster_pod(d->cluster, pod->meta.namespace_, pod->meta.name);
    struct subject *job = row == MST_ROW_NONE ? NULL : root_of(d, subject_of(d, row));
    const bool selected = job ? job->selected : mst_doctor_pod_is_named(d, &pod->meta);
    const uint64_t lineage = mst_pod_lineage(d->cluster->syms, pod);
    if (!selected || !mst_map_set(jobs, MST_KEY(lineage), 0))
        return;
    const struct mst_finding f = {
        MST_FINDING_WARNING,
        "eviction-loop",
        .object = TEXT(d, "Pod %s/%.*s", text_of(d, pod->meta.namespace_), MST_ARG(pod->meta.name)),
        .message = TEXT(
            d, "kept being evicted right after it evicted others; its suspension from %s has ended",
            mst_message_time_text(since_ns, &d->out->arena).p),
        .remedy = MST_STR("see who evicted it in the scheduler's log; unless the loop returns, "
                          "this warning and the alert end two hours after that time"),
    };
    if (job)
        report(d, job, f);
    else
        mst_findings_add(d->out, f);
}

void mst_doctor_check_loops(struct doctor *d)
{
    MST_AUTO(mst_map) jobs = { 0 }; /* the lineages that have a finding */
    report_suspended(d, &jobs);
    for (uint32_t i = 0; i < d->run->server.served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->diagnosis.facts, i);
        if (object && object->kind == MST_KIND_POD)
            report_resumed(d, &object->u.pod, &jobs);
    }
}
