/*
 * layer_kueue.c - jobs that wait for admission by Kueue.
 *
 * They are recognised by labels, gates and condition types. The advice is computed from the queues
 * (kueue_quota.c), and Kueue's message is only quoted.
 *
 * Source: Kueue apis/kueue/v1beta2; the order of a ClusterQueue is in pkg/workload/workload.go.
 */
#include "adapters/adapters.h"
#include "diagnosis/queues_internal.h"

#define KUEUE "kueue.x-k8s.io/"

/* ---- StrictFIFO ---- */

static bool is_deactivated(const struct mst_value *workload)
{
    const struct mst_value *active = mst_value_at(workload, "spec.active");
    return active && active->type == MST_FALSE;
}

/* The name of the StrictFIFO ClusterQueue in which a Workload waits for quota, else absent. */
static struct mst_str strict_queue_of(const struct mst_diagnosis *d,
                                      const struct mst_object *object)
{
    const struct mst_value *w = object->source;
    if (is_deactivated(w) || object->u.meta.deleted.set ||
        mst_queue_condition(w, "QuotaReserved", "True") ||
        mst_queue_condition(w, "Finished", "True") || mst_queue_condition(w, "Requeued", "False"))
        return MST_STR_NONE;
    const struct mst_value *local =
        mst_queue_named(d, "LocalQueue", SYM_STR(d, object->u.meta.namespace_),
                        mst_value_text(w, "spec.queueName"));
    const struct mst_str name = mst_value_text(local, "spec.clusterQueue");
    const struct mst_value *queue = mst_queue_named(d, "ClusterQueue", MST_STR_NONE, name);
    /* With an admissionScope, past usage decides the order. */
    return mst_str_is(mst_value_text(queue, "spec.queueingStrategy"), "StrictFIFO") &&
                   !mst_value_at(queue, "spec.admissionScope") &&
                   !mst_str_has_prefix(mst_value_text(local, "spec.stopPolicy"), "Hold")
               ? name
               : MST_STR_NONE;
}

static int64_t priority_of(const struct mst_object *workload)
{
    return mst_queue_int(workload->source, "spec.priority", 0);
}

static int64_t queued_at(const struct mst_object *workload)
{
    const struct mst_value *evicted = mst_queue_condition(workload->source, "Evicted", "True");
    const struct mst_str reason = mst_value_text(evicted, "reason");
    struct mst_time at;
    return (mst_str_is(reason, "PodsReadyTimeout") || mst_str_is(reason, "AdmissionCheck")) &&
                   mst_time_parse(mst_value_text(evicted, "lastTransitionTime"), &at)
               ? at.unix_s
               : workload->u.meta.created.unix_s;
}

static bool precedes(const struct mst_object *a, const struct mst_object *b)
{
    return priority_of(a) != priority_of(b) ? priority_of(a) > priority_of(b)
                                            : queued_at(a) < queued_at(b);
}

/* Fills `heads`: StrictFIFO ClusterQueue -> index of its first Workload. */
static void find_heads(const struct mst_diagnosis *d, struct mst_map *heads)
{
    for (uint32_t i = 0; i < d->server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, i);
        const struct mst_str queue = object && object->kind == MST_KIND_KUEUE_WORKLOAD
                                         ? strict_queue_of(d, object)
                                         : MST_STR_NONE;
        uint64_t head;
        if (queue.n && (!mst_map_get(heads, queue, &head) ||
                        precedes(object, mst_facts_object(&d->facts, (uint32_t)head))))
            mst_map_set(heads, queue, i);
    }
}

/* The head of its StrictFIFO ClusterQueue if that is ahead of it, else NULL. */
static const struct mst_object *head_before(const struct mst_diagnosis *d,
                                            const struct mst_map *heads,
                                            const struct mst_object *workload)
{
    const struct mst_str queue = strict_queue_of(d, workload);
    uint64_t at;
    const struct mst_object *head = queue.n && mst_map_get(heads, queue, &at)
                                        ? mst_facts_object(&d->facts, (uint32_t)at)
                                        : NULL;
    return head && precedes(head, workload) ? head : NULL;
}

/* Returns the job of a Workload, as seen from the namespace `from`. */
static struct mst_str job_of(struct mst_diagnosis *d, const struct mst_meta *w, mst_sym from)
{
    const struct mst_owner owner = mst_owner_or_self("Workload", w);
    const struct mst_str job = mst_owner_argument(&owner, &d->arena);
    return w->namespace_ == from ? job
                                 : TEXT(d, "%s of namespace %s", job.p, SYM_TEXT(d, w->namespace_));
}

static void wait_behind(struct mst_diagnosis *d, struct mst_hold *hold,
                        const struct mst_object *workload, const struct mst_object *head)
{
    const char *job = job_of(d, &head->u.meta, workload->u.meta.namespace_).p;
    const struct mst_str why = mst_queue_condition_text(head->source, "QuotaReserved", "False");
    struct mst_kueue_job of_head = { &head->u.meta, head->source,
                                     .queue = mst_value_text(head->source, "spec.queueName"),
                                     .reported = why };
    const mst_wait_kind kind = mst_kueue_judge(d, &of_head).kind;
    const bool stuck = kind >= MST_WAIT_STUCK;
    hold->awaited.n = 0;
    hold->passes = !stuck;
    /* A short cause is also written into the job's namespace. */
    const bool is_own = head->u.meta.namespace_ == workload->u.meta.namespace_;
    hold->short_cause =
        TEXT(d, "waits in Kueue behind %s", is_own ? job : "a job of another namespace");
    hold->cause = TEXT(d, "waits in Kueue behind %s, the head of the StrictFIFO ClusterQueue %.*s",
                       job, MST_ARG(strict_queue_of(d, head)));
    const struct mst_str first =
        stuck
            ? TEXT(d, "have the owner of %s correct or delete it, since Kueue cannot admit it", job)
        : kind == MST_WAIT_ENDS || (!kind && !why.n)
            ? TEXT(d, "wait until Kueue admits %s", job)
            : TEXT(d, MST_WAIT_IS_UNKNOWN "that is unknown for %s: have it checked", job);
    hold->advice = TEXT(d,
                        "%s, give this job a higher workload priority, or have the "
                        "queueingStrategy set to BestEffortFIFO",
                        first.p);
    if (!hold->reported.n && why.n)
        hold->reported = TEXT(d, "for %s: %.*s", job, MST_ARG(why));
}

/* ---- holds ---- */

static void wait_in_kueue(struct mst_diagnosis *d, struct mst_hold *hold, struct mst_str queue)
{
    hold->layer = hold->layer == MST_LAYER_SUSPENDED ? MST_LAYER_NONE : hold->layer;
    if (!mst_hold_claim(hold, MST_LAYER_QUEUE) && (hold->queue.n || !queue.n))
        queue = hold->queue;
    hold->queue = queue;
    hold->passes = true;
    hold->cause = hold->short_cause = queue.n
                                          ? TEXT(d, "waits in Kueue's queue %.*s", MST_ARG(queue))
                                          : MST_STR("waits for admission by Kueue");
}

/* `workload` may be NULL. */
static void judge(struct mst_diagnosis *d, struct mst_hold *hold, const struct mst_object *workload)
{
    const struct mst_meta own = { .namespace_ = mst_sym_of(d->syms, hold->ns), .name = hold->name };
    struct mst_kueue_job job = { workload ? &workload->u.meta : &own,
                                 workload ? workload->source : NULL, .queue = hold->queue,
                                 .reported = hold->reported };
    job.plan = mst_hold_plan(d, hold);
    struct mst_wait wait = mst_kueue_judge(d, &job);
    if (!wait.kind && hold->reported.n)
        wait = mst_wait_unknown(d, "its quota is free and muster cannot check Kueue's reason",
                                "act on that report, or ask the queue's administrator");
    else if (!wait.kind)
        wait.advice =
            MST_STR("its quota is free; unless Kueue admits it soon, see its controller's log");
    if (wait.kind >= MST_WAIT_FUTILE)
        hold->short_cause = MST_STR("Kueue cannot admit it");
    mst_wait_apply(d, hold, wait);
    hold->narrowed = job.narrowed;
    hold->has_forecast = job.widened; /* The forecast would lack the flavor's tolerations. */
}

/* The first admission check that is not ready, with its message. */
static struct mst_str open_check(struct mst_diagnosis *d, const struct mst_value *workload)
{
    EACH_AT (check, workload, "status.admissionChecks") {
        const struct mst_str state = mst_value_text(check, "state");
        const struct mst_str message = mst_value_text(check, "message");
        if (state.n && !mst_str_is(state, "Ready"))
            return TEXT(d, "admission check %.*s is %.*s%s%.*s",
                        MST_ARG(mst_value_text(check, "name")), MST_ARG(state),
                        message.n ? ": " : "", MST_ARG(message));
    }
    return MST_STR_NONE;
}

/* The Workload of plain pods has the name of their group, and one owner for each of them. */
static struct mst_hold *hold_of_kueue_workload(struct mst_diagnosis *d, const struct mst_meta *meta)
{
    struct mst_hold *hold = NULL;
    if (meta->owners.n && mst_str_is(meta->owners.v->kind, "Pod"))
        hold =
            mst_hold_of_pod(d, mst_facts_find(&d->facts, meta->namespace_, meta->owners.v->name));
    return hold ? hold : mst_hold_for_object(d, "Workload", meta);
}

/* Kueue resumes a job shortly after it has admitted its Workload. */
static void note_admitted(struct mst_diagnosis *d, const struct mst_meta *meta)
{
    struct mst_hold *hold =
        mst_hold_of_job(d, SYM_STR(d, meta->namespace_), job_of(d, meta, meta->namespace_));
    if (!hold || hold->layer != MST_LAYER_QUEUE || hold->reporter.n || hold->pods.n)
        return;
    hold->passes = true;
    hold->cause = hold->short_cause = MST_STR("admitted by Kueue, but still suspended");
    hold->advice = MST_STR("wait for Kueue to resume it; if that lasts, see its controller's log");
}

static void read_kueue_workload(struct mst_diagnosis *d, const struct mst_map *heads,
                                const struct mst_object *object)
{
    const struct mst_value *w = object->source;
    const struct mst_object *head = head_before(d, heads, object);
    const struct mst_str evicted = mst_queue_condition_text(w, "Evicted", "True");
    const struct mst_str no_quota = mst_queue_condition_text(w, "QuotaReserved", "False");
    const struct mst_str check = open_check(d, w);
    const bool inactive = is_deactivated(w);
    if (mst_queue_condition(w, "Finished", "True"))
        return;
    if (mst_queue_condition(w, "Admitted", "True") && !evicted.n && !inactive)
        note_admitted(d, &object->u.meta);
    if (mst_queue_condition(w, "Admitted", "True") || object->u.meta.deleted.set ||
        !(no_quota.n || check.n || evicted.n || inactive || head))
        return;
    struct mst_hold *hold = hold_of_kueue_workload(d, &object->u.meta);
    wait_in_kueue(d, hold, mst_value_text(w, "spec.queueName"));
    hold->reporter = MST_STR("Kueue");
    hold->reported = no_quota.n ? no_quota : check;
    if (evicted.n && !mst_str_eq(evicted, hold->reported))
        hold->reported = TEXT(d, "%.*s%sevicted: %.*s", MST_ARG(hold->reported),
                              hold->reported.n ? "; " : "", MST_ARG(evicted));
    if (!inactive && mst_queue_condition(w, "QuotaReserved", "True")) {
        mst_wait_apply(d, hold,
                       mst_wait_unknown(d, "it has its quota and another controller must act",
                                        "see the controller of the admission check or of the job"));
        return;
    }
    if (!inactive) {
        judge(d, hold, object);
        if (hold->passes && head)
            wait_behind(d, hold, object, head);
        return;
    }
    hold->passes = false;
    hold->cause = TEXT(d, "its Kueue Workload %.*s is deactivated", MST_ARG(object->u.meta.name));
    hold->short_cause = MST_STR("deactivated in Kueue");
    hold->advice = MST_STR("remove the cause of the deactivation, then set spec.active of the "
                           "Workload to true");
}

static bool has_gate(const struct mst_pod *pod, const char *name)
{
    for (uint32_t i = 0; i < pod->spec.scheduling_gates.n; i++)
        if (mst_str_is(pod->spec.scheduling_gates.v[i], name))
            return true;
    return false;
}

void mst_find_in_kueue(struct mst_diagnosis *d)
{
    MST_AUTO(mst_map) heads = { 0 };
    find_heads(d, &heads);
    for (uint32_t i = 0; i < d->scenario->workload_count; i++) {
        const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, i).plan;
        struct mst_hold *hold = mst_hold_of_workload(d, i);
        if (!hold || hold->layer != MST_LAYER_SUSPENDED || mst_str_is(hold->kind, "CronJob"))
            continue;
        const struct mst_str queue = mst_label_text(d->syms, &plan->head.meta, KUEUE "queue-name");
        if (queue.n)
            wait_in_kueue(d, hold, queue);
    }
    EACH_PENDING (pod, i, d)
        if (has_gate(pod, KUEUE "admission"))
            wait_in_kueue(d, mst_hold_for_pod(d, i),
                          mst_label_text(d->syms, &pod->meta, KUEUE "queue-name"));
    for (uint32_t i = 0; i < d->server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, i);
        if (object && object->kind == MST_KIND_KUEUE_WORKLOAD)
            read_kueue_workload(d, &heads, object);
    }
    for (uint32_t i = 0; i < d->holds.n; i++)
        if (d->holds.v[i].layer == MST_LAYER_QUEUE && !d->holds.v[i].advice.n)
            judge(d, &d->holds.v[i], NULL);
}
