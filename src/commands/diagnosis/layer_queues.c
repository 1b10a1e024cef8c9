/*
 * layer_queues.c - jobs that wait in a queue of Volcano or KAI, and what Kueue's layer shares.
 *
 * Source: Volcano pkg/scheduler/actions/enqueue; KAI-Scheduler pkg/apis/scheduling.
 */
#include "adapters/adapters.h"
#include "diagnosis/queues_internal.h"
#include "manifest/job_names.h"

const struct mst_value *mst_queue_condition(const struct mst_value *object, const char *type,
                                            const char *status)
{
    const struct mst_value *found = NULL;
    EACH_AT (c, object, "status.conditions")
        if (mst_str_is(mst_value_text(c, "type"), type) &&
            mst_str_is(mst_value_text(c, "status"), status))
            found = c;
    return found;
}

struct mst_str mst_queue_condition_text(const struct mst_value *object, const char *type,
                                        const char *status)
{
    const struct mst_value *c = mst_queue_condition(object, type, status);
    const struct mst_str text =
        mst_value_text(c, mst_value_text(c, "message").n ? "message" : "reason");
    return text.n || !c ? text : mst_str_of(type);
}

const struct mst_value *mst_queue_named(const struct mst_diagnosis *d, const char *kind,
                                        struct mst_str ns, struct mst_str name)
{
    for (uint32_t i = d->scenario->queues.n; i-- > 0;) {
        const struct mst_queue_doc *q = &d->scenario->queues.v[i];
        if (mst_str_eq(q->name, name) && mst_str_eq(q->ns, ns) && mst_str_is(q->kind, kind))
            return q->source;
    }
    return NULL;
}

bool mst_queue_is_missing(const struct mst_diagnosis *d, const char *kind, struct mst_str ns,
                          struct mst_str name)
{
    for (uint32_t i = 0; i < d->scenario->queues.n; i++)
        if (d->scenario->queues.v[i].origin != MST_DOC_WRITTEN &&
            mst_str_is(d->scenario->queues.v[i].kind, kind))
            return !mst_queue_named(d, kind, ns, name);
    return false;
}

static void describe_missing(struct mst_diagnosis *d, struct mst_hold *hold, const char *system,
                             struct mst_str others)
{
    hold->passes = false;
    hold->short_cause = TEXT(d, "%s's queue %.*s does not exist", system, MST_ARG(hold->queue));
    hold->cause = hold->short_cause;
    hold->advice = TEXT(d, "have the Queue created, or submit the job to another one%s%.*s",
                        others.n ? ": " : "", MST_ARG(others));
}

/* ---- KAI ---- */

/* The first few queues that take jobs, which parents do not. */
static struct mst_str leaf_queues(struct mst_diagnosis *d)
{
    MST_AUTO(mst_map) skipped = { 0 };
    mst_strs leaves = { MST_NEW_N(&d->arena, struct mst_str, d->scenario->queues.n), 0 };
    for (uint32_t i = 0; i < d->scenario->queues.n; i++) {
        const struct mst_str parent =
            mst_value_text(d->scenario->queues.v[i].source, "spec.parentQueue");
        if (parent.n)
            mst_map_set(&skipped, parent, 0);
    }
    MST_EACH_ITEM (q, d->scenario->queues)
        if (mst_str_is(q->kind, "Queue") && mst_map_set(&skipped, q->name, 0))
            leaves.v[leaves.n++] = q->name;
    return mst_str_of(mst_some_names(leaves, &d->arena));
}

static bool reports_missing_queue(const struct mst_value *group)
{
    bool missing = false;
    EACH_AT (c, group, "status.schedulingConditions")
        missing = mst_str_is(mst_value_text(c, "reason"), "QueueDoesNotExist");
    return missing;
}

static void check_in_kai(struct mst_diagnosis *d, uint32_t index, const struct mst_pod *pod)
{
    const struct mst_foreign_member m = mst_foreign_member_of(d, MST_TEAMS_KAI, pod);
    const struct mst_value *group = m.group;
    const struct mst_str queue = m.queue;
    if (!queue.n || mst_queue_named(d, "Queue", MST_STR_NONE, queue) ||
        !(mst_queue_is_missing(d, "Queue", MST_STR_NONE, queue) || reports_missing_queue(group)))
        return;
    struct mst_hold *hold = mst_hold_for_pod(d, index);
    if (!mst_hold_claim(hold, MST_LAYER_QUEUE))
        return;
    hold->queue = queue;
    hold->schedulable = true;
    hold->reporter = MST_STR("KAI");
    hold->reported = mst_pod_refusal(pod) ? mst_pod_refusal(pod)->message : MST_STR_NONE;
    describe_missing(d, hold, "KAI", leaf_queues(d));
}

static void find_in_kai(struct mst_diagnosis *d)
{
    EACH_PENDING (pod, i, d)
        if (mst_facts_stored(&d->facts, i) && !pod->spec.scheduling_gates.n &&
            mst_str_is(SYM_STR(d, pod->spec.scheduler_name), "kai-scheduler"))
            check_in_kai(d, i, pod);
    MST_AUTO(mst_foreign_sums) sums = { d, .source = MST_TEAMS_KAI };
    mst_foreign_hold_refused(&sums);
}

/* ---- Volcano ---- */

struct volcano {
    bool lists_queues; /* the input has the cluster's Queues */
    struct mst_foreign_sums sums;
};

/* Its scheduler attempts no pod of such a group, and its Job controller creates none. */
static bool is_not_enqueued(const struct mst_diagnosis *d, uint32_t index)
{
    const struct mst_served *served = &d->server->served.v[index];
    if (!served->live || served->object.kind != MST_KIND_VOLCANO_GROUP ||
        served->object.u.meta.deleted.set)
        return false;
    const struct mst_str phase = d->scenario->docs.v[served->doc].object.u.foreign.phase;
    return phase.n ? mst_str_is(phase, "Pending") : mst_facts_stored(&d->facts, index);
}

/* Whether muster enforces the Queues, and so is the one that enqueues. */
static bool is_enforced(const struct mst_diagnosis *d)
{
    return d->options.run && d->scenario->queue_kind == MST_KIND_VOLCANO_QUEUE;
}

static void wait_in_volcano(struct mst_diagnosis *d, struct volcano *v, struct mst_hold *hold,
                            const struct mst_object *group, const struct mst_pod *pod)
{
    if (!mst_hold_claim(hold, MST_LAYER_QUEUE))
        return;
    const struct mst_condition *refusal = pod ? mst_pod_refusal(pod) : NULL;
    hold->queue = mst_volcano_queue_of(group->source);
    hold->group = TEXT(d, "volcano:%.*s", MST_ARG(group->u.meta.name));
    hold->schedulable = pod != NULL;
    hold->reporter = MST_STR("Volcano");
    hold->reported = refusal && refusal->message.n
                         ? refusal->message
                         : mst_queue_condition_text(group->source, "Unschedulable", "True");
    hold->short_cause = TEXT(d, "waits in Volcano's queue %.*s", MST_ARG(hold->queue));
    hold->cause =
        TEXT(d, "%s: %s", hold->short_cause.p,
             hold->reported.n ? "its PodGroup is in phase Pending" : MST_NOTE_PHASE_PENDING);
    const struct mst_served *queue =
        mst_apiserver_find(d->server, MST_KIND_VOLCANO_QUEUE, MST_STR(""), hold->queue);
    const struct mst_str state = queue ? queue->object.u.foreign.phase : MST_STR_NONE;
    if (is_enforced(d))
        hold->cause = TEXT(d, "%s: muster has not enqueued its PodGroup", hold->short_cause.p);
    struct mst_wait wait = mst_foreign_judge_group(&v->sums, group, hold->queue);
    if (!wait.kind || (!queue && wait.kind == MST_WAIT_ENDS))
        wait = queue ? mst_wait_unknown(d, "no capability of its Queue stops it",
                                        "see the PodGroup's Events and the scheduler's log")
                     : mst_wait_unseen(d, "Queue", MST_VOLCANO_QUEUES);
    mst_wait_apply(d, hold, wait);
    if (!queue && v->lists_queues)
        describe_missing(d, hold, "Volcano", MST_STR(""));
    if (!state.n || mst_str_is(state, "Open"))
        return;
    hold->passes = false;
    hold->awaited.n = 0;
    hold->cause = TEXT(d, "%s, which is %.*s", hold->short_cause.p, MST_ARG(state));
    hold->advice = MST_STR("have the Queue opened, or submit the job to another one");
}

static void find_in_volcano(struct mst_diagnosis *d)
{
    bool *named = MST_NEW_N(&d->arena, bool, d->server->served.n), any = false;
    struct volcano v = { .sums = { d, .source = MST_TEAMS_VOLCANO } };
    for (uint32_t i = 0; i < d->server->served.n; i++) {
        any |= is_not_enqueued(d, i);
        v.lists_queues |= d->server->served.v[i].object.kind == MST_KIND_VOLCANO_QUEUE &&
                          mst_facts_stored(&d->facts, i);
    }
    for (uint32_t i = 0; any && i < d->server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, i);
        if (!object || object->kind != MST_KIND_POD || !mst_facts_stored(&d->facts, i))
            continue;
        const struct mst_pod *pod = &object->u.pod;
        const struct mst_served *group = mst_foreign_member_of(d, MST_TEAMS_VOLCANO, pod).served;
        if (!group)
            continue;
        const uint32_t at = (uint32_t)(group - d->server->served.v);
        named[at] = true;
        if (is_not_enqueued(d, at) && !is_enforced(d) && mst_facts_pending_pod(&d->facts, i) &&
            !pod->spec.scheduling_gates.n &&
            mst_str_is(SYM_STR(d, pod->spec.scheduler_name), "volcano"))
            wait_in_volcano(d, &v, mst_hold_for_pod(d, i), &group->object, pod);
    }
    for (uint32_t i = 0; any && i < d->server->served.n; i++) {
        const struct mst_object *group = &d->server->served.v[i].object;
        if (!named[i] && is_not_enqueued(d, i) && mst_facts_stored(&d->facts, i))
            wait_in_volcano(d, &v, mst_hold_for_object(d, "PodGroup", &group->u.meta), group, NULL);
    }
    mst_foreign_hold_refused(&v.sums);
    mst_foreign_sums_done(&v.sums);
}

void mst_find_queued(struct mst_diagnosis *d)
{
    mst_find_in_kueue(d);
    if (d->options.simulation) /* in which muster is the scheduler of Volcano and KAI */
        return;
    find_in_volcano(d);
    find_in_kai(d);
}
