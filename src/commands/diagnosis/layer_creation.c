/*
 * layer_creation.c - workloads that lack pods: suspended, over a ResourceQuota, refused by
 * admission, or waiting for an earlier stage.
 */
#include "adapters/inference.h"
#include "api/tracking.h"
#include "api/unmodelled.h"
#include "base/time_text.h"
#include "codec/doc.h"
#include "controllers/provenance.h"
#include "diagnosis/queues_internal.h"
#include "manifest/job_names.h"
#include "manifest/workloads.h"
#include "quota/quotas.h"

/* The pods of one workload. */
struct census {
    uint32_t present, pending, stored;
    uint32_t excused; /* victims within their grace period that a Job does not count */
    bool defaulted;   /* it has pods and no refusal, so a LimitRange may be absent from the input */
    int64_t newest_s; /* creation of its newest stored pod */
    const struct mst_failure_event *event; /* its newest FailedCreate, or SchedulingBlocked */
};

static uint32_t count_at(const struct mst_value *object, const char *path)
{
    return (uint32_t)MST_MAX(mst_queue_int(object, path, 0), 0);
}

/* The pods of a set that its controller runs at once, at the start of the workload. */
static uint32_t wanted_of(const struct mst_plan *plan, const struct mst_pod_set *set)
{
    for (uint32_t i = 0; i < set->after.n; i++)
        if (set->after.v[i].complete)
            return 0;
    const uint32_t done = set->job ? count_at(plan->source, "status.succeeded") : 0;
    if (set->identity == MST_PODS_PER_NODE || (done && set->work_queue))
        return 0;
    return MST_MIN(set->parallelism, set->total - MST_MIN(done, set->total));
}

static uint32_t wanted_pods(const struct mst_plan *plan)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < plan->sets.n; i++)
        n += wanted_of(plan, &plan->sets.v[i]);
    return n;
}

/* ---- the source of a refused value ---- */

/* Returns "PATH of JOB" for a path in the hold's workload. */
static struct mst_str in_job(struct mst_diagnosis *d, const struct mst_hold *hold,
                             struct mst_str path)
{
    const struct mst_plan *plan = mst_hold_plan(d, hold);
    path = mst_path_in_owner(mst_plan_job(plan, &d->arena), path, hold->job, &d->arena);
    return TEXT(d, "%.*s of %s", MST_ARG(path), hold->job.p);
}

/* Names the values that the refusal mentions and that admission has added to the template. */
static void name_additions(struct mst_diagnosis *d, struct mst_hold *hold, struct mst_str refusal)
{
    const struct mst_plan *plan = mst_hold_plan(d, hold);
    mst_additions all = { 0 };
    for (uint32_t i = 0; plan && i < plan->sets.n; i++)
        mst_admission_additions(&d->scenario->admission,
                                (struct mst_written_pod){
                                    plan->sets.v[i].pod, hold->ns,
                                    .limits = !mst_str_contains(refusal, "(requests.") },
                                &d->arena, &all);
    MST_EACH_ITEM (x, all) {
        const char *source = PHRASE(d, "the %s %.*s", x->kind, MST_ARG(x->name));
        if (!mst_str_contains(refusal, x->key.p))
            continue;
        if (!mst_str_contains(hold->cause, source))
            hold->advice =
                strcmp(x->kind, "LimitRange") == 0
                    ? TEXT(d,
                           "state the request and limit for %s in each container of %s, or change "
                           "%s; otherwise %s",
                           x->key.p, hold->job.p, source, hold->advice.p)
                    : TEXT(d, "%s; or run %s without %s", hold->advice.p, hold->job.p, source);
        hold->cause = TEXT(d, "%s; %s", hold->cause.p, x->text.p);
    }
    mst_vec_done(&all);
}

/* A field of a pod spec that ends in "Name" refers to an object. The refusal may name that one. */
static void name_reference(struct mst_diagnosis *d, struct mst_hold *hold, struct mst_str refusal)
{
    const struct mst_plan *plan = mst_hold_plan(d, hold);
    const char *message = mst_arena_str(&d->arena, refusal).p;
    for (uint32_t i = 0; plan && strstr(message, " found") && i < plan->sets.n; i++) {
        const struct mst_value *spec = mst_value_at(plan->sets.v[i].template, "spec");
        if (!spec || spec->type != MST_OBJECT || plan->sets.v[i].origin || plan->kind->has_runtime)
            continue;
        MST_EACH_MEMBER (key, spec) {
            const struct mst_str field = mst_value_str(key), name = mst_value_text(key + 1, "");
            const int n = (int)field.n - (int)strlen("Name");
            if (n < 1 || !name.n || memcmp(field.p + n, "Name", strlen("Name")) != 0)
                continue;
            const char *kind = PHRASE(d, "%c%.*s", field.p[0] & ~' ', n - 1, field.p + 1);
            const char *rest = strcasestr(message, PHRASE(d, " %s ", kind));
            if (!rest || !memmem(rest, strlen(rest), name.p, name.n))
                continue;
            hold->cause =
                TEXT(d, "%s: the %s %.*s does not exist", hold->cause.p, kind, MST_ARG(name));
            hold->advice = TEXT(d, "create the %s %.*s, or correct %s", kind, MST_ARG(name),
                                in_job(d, hold, mst_plan_path(plan, key + 1, &d->arena)).p);
            return;
        }
    }
}

/* ---- quotas ---- */

/* Controllers create pods in the order of the sets, so the last ones are taken to be missing. */
static mst_missing missing_of(struct mst_diagnosis *d, const struct mst_plan *plan,
                              uint32_t missing)
{
    mst_missing pods = { MST_NEW_N(&d->arena, struct mst_missing_pods, plan->sets.n), 0 };
    const uint32_t wanted = wanted_pods(plan);
    uint32_t skip = wanted - MST_MIN(missing, wanted);
    MST_EACH_ITEM (set, plan->sets) {
        const uint32_t all = wanted_of(plan, set), count = all - MST_MIN(skip, all);
        const struct mst_pod *pod = count ? mst_apiserver_sample_pod(d->server, set) : NULL;
        skip -= all - count;
        if (pod)
            pods.v[pods.n++] = (struct mst_missing_pods){ pod, .count = count };
    }
    return pods;
}

/* How many of those pods the quotas admit. `defaulted`: the cluster sets what containers omit. */
static uint32_t admissible(struct mst_diagnosis *d, const struct mst_plan *plan, uint32_t missing,
                           bool defaulted, struct mst_str *ret_limit)
{
    struct mst_quotas *ledger = d->server->quotas.ledger;
    if (!ledger)
        return missing;
    const mst_missing pods = missing_of(d, plan, missing);
    struct mst_str *holders = MST_NEW_N(&d->arena, struct mst_str, plan->sets.n);
    uint32_t granted = 0;
    for (uint32_t i = 0; i < pods.n; i++) {
        const struct mst_pod *pod = pods.v[i].pod;
        const struct mst_str unspecified = mst_quotas_unspecified(ledger, pod, &d->arena);
        if (unspecified.n && !defaulted) {
            *ret_limit = unspecified;
            continue;
        }
        holders[i] = TEXT(d, "/%u", i); /* no pod has such a name */
        granted +=
            mst_quotas_hold(ledger,
                            &(struct mst_quota_request){ holders[i], pod, pods.v[i].count, false },
                            &d->arena, ret_limit);
    }
    for (uint32_t i = 0; i < plan->sets.n; i++)
        if (holders[i].n)
            mst_quotas_release(ledger, plan->head.meta.namespace_, holders[i]);
    return granted;
}

/* Where the user states the resources of the hold's containers. */
static struct mst_str resources_field(struct mst_diagnosis *d, const struct mst_hold *hold)
{
    if (hold->workload == MST_WORKLOAD_NONE)
        return hold->refused.n ? MST_STR("spec.containers[*].resources")
                               : MST_STR("the resources of each container");
    const struct mst_plan *plan = mst_hold_plan(d, hold);
    const struct mst_str path =
        plan->sets.n == 1 && !plan->sets.v[0].origin
            ? mst_value_path(plan->source, plan->sets.v[0].template, &d->arena)
            : MST_STR_NONE;
    return path.n ? in_job(d, hold, TEXT(d, "%.*s.spec.containers[*].resources", MST_ARG(path)))
                  : TEXT(d, "the resources of each container of %s", hold->job.p);
}

/* A Job that declares no gang may or may not need all of its pods at once. */
static bool may_run_in_turns(const struct mst_plan *plan)
{
    MST_EACH_ITEM (set, plan->sets) {
        if (!set->job)
            return false;
        for (size_t i = 0; i < MST_SET_OBJECTS; i++)
            if (mst_queue_int(set->objects[i], "spec.schedulingPolicy.gang.minCount", 0) >=
                set->parallelism)
                return false;
    }
    return true;
}

/* Without templates, only the one pod that the Event names is known to be missing. */
static mst_missing lacked_by(struct mst_diagnosis *d, const struct mst_hold *hold)
{
    const struct mst_scenario_doc *docs = d->scenario->docs.v;
    if (mst_hold_plan(d, hold))
        return missing_of(d, mst_hold_plan(d, hold), hold->uncreated);
    mst_missing pods = { MST_NEW_N(&d->arena, struct mst_missing_pods, hold->refused.n + 1), 0 };
    for (uint32_t i = 0; i < hold->refused.n; i++)
        pods.v[pods.n++] =
            (struct mst_missing_pods){ &docs[hold->refused.v[i]].object.u.pod, .count = 1 };
    if (!pods.n && hold->sibling)
        pods.v[pods.n++] = (struct mst_missing_pods){ hold->sibling, 1, hold->reported };
    return pods;
}

static struct mst_wait judge_quota(struct mst_diagnosis *d, const struct mst_hold *hold)
{
    const struct mst_plan *plan = mst_hold_plan(d, hold);
    const mst_missing pods = lacked_by(d, hold);
    struct mst_wait wait = mst_quota_judge(d, hold, pods);
    if (!wait.kind || (hold->sibling && wait.kind == MST_WAIT_ENDS))
        return mst_wait_unknown(d, "the input does not show what exceeds the quota",
                                "request less, or have the limit that the report names raised");
    if (wait.kind < MST_WAIT_STUCK || !plan || !may_run_in_turns(plan) ||
        mst_holder_of_hold(d, hold)->deadlocked)
        return wait;
    pods.v->count = 1;
    const struct mst_holder *self = mst_holder_of_hold(d, hold);
    const struct mst_pod_set *set = plan->sets.v;
    const bool has_tasks = set->total > set->parallelism && hold->uncreated < set->parallelism;
    if ((self->bound && self->ending <= MST_ENDS_UNKNOWN) || has_tasks ||
        mst_quota_judge(d, hold, pods).kind <= MST_WAIT_UNKNOWN)
        wait.advice =
            TEXT(d, "if its pods work independently, they run in turns as others end; if not, %s",
                 wait.advice.p);
    return wait;
}

/* The refusal is from mst_quotas_unspecified, mst_quotas_hold or an API server. */
static void advise_on_quota(struct mst_diagnosis *d, struct mst_hold *hold)
{
    const struct mst_str refusal =
        mst_str_eq(hold->cause, hold->short_cause) ? hold->reported : hold->cause;
    if (mst_str_contains(refusal, ", which requires ") ||
        mst_str_contains(refusal, ": must specify ")) {
        hold->advice = TEXT(d,
                            "set what the quota requires in %s, or add a LimitRange with such "
                            "defaults to the namespace",
                            resources_field(d, hold).p);
    } else {
        const struct mst_wait wait = judge_quota(d, hold);
        hold->advice = wait.advice;
        hold->awaited = wait.awaited;
        if (wait.cause.n)
            hold->cause =
                TEXT(d, "%.*s: %s", (int)strcspn(hold->cause.p, ":"), hold->cause.p, wait.cause.p);
        if (d->sums && mst_holder_of_hold(d, hold)->deadlocked) {
            if (hold->sibling) {
                hold->uncreated = mst_holder_of_hold(d, hold)->lacks;
                hold->has_forecast = true;
            }
            hold->cause =
                TEXT(d, "%s; this is a deadlock of gangs that the quota has admitted in part",
                     hold->cause.p);
            hold->advice = TEXT(d,
                                "%s; to prevent this, replace the quota with a team queue's limit, "
                                "which admits a gang whole",
                                wait.advice.p);
        }
    }
    name_additions(d, hold, refusal);
}

static void describe_quota(struct mst_diagnosis *d, struct mst_hold *hold, struct mst_str limit,
                           uint32_t allowed, uint32_t wanted)
{
    hold->short_cause =
        TEXT(d, "a ResourceQuota allows %u of %u pod%s", allowed, wanted, mst_plural(wanted));
    hold->cause = TEXT(d, "the quota allows %u of %u pod%s: %.*s", allowed, wanted,
                       mst_plural(wanted), MST_ARG(limit));
}

static bool check_quota(struct mst_diagnosis *d, uint32_t workload, const struct census *census,
                        uint32_t missing)
{
    const struct mst_workload_status w = mst_reconciler_status(d->server->reconciler, workload);
    struct mst_str limit = MST_STR_NONE;
    const uint32_t granted = admissible(d, w.plan, missing, census->defaulted, &limit);
    if (!limit.n && !w.over_quota)
        return false;
    struct mst_hold *hold = mst_hold_for_workload(d, workload);
    hold->uncreated = missing;
    if (mst_hold_claim(hold, MST_LAYER_QUOTA))
        describe_quota(d, hold, limit.n ? limit : MST_STR("a ResourceQuota of its namespace"),
                       census->present + (limit.n ? granted : 0), census->present + missing);
    return true;
}

static void find_refused_pods(struct mst_diagnosis *d)
{
    MST_EACH_ITEM (refused, d->server->quotas.refused) {
        const struct mst_meta *meta = &d->scenario->docs.v[refused->doc].object.u.meta;
        struct mst_hold *hold = mst_hold_for_object(d, "Pod", meta);
        (void)mst_hold_claim(hold, MST_LAYER_QUOTA);
        mst_vec_push(&hold->refused, refused->doc);
        describe_quota(d, hold, refused->limit, 0, ++hold->uncreated);
    }
}

/* ---- FailedCreate ---- */

/* Whether the Event is about the workload, or about a Job or ReplicaSet that it made. */
static bool is_about(const struct mst_failure_event *event, const struct mst_plan *plan)
{
    const struct mst_meta *meta = &plan->head.meta;
    if (event->ns != meta->namespace_)
        return false;
    if (mst_str_is(event->kind, plan->kind->name))
        return mst_str_eq(event->name, meta->name) &&
               (!event->uid.n || mst_str_eq(event->uid, meta->uid));
    for (uint32_t i = 0; i < plan->sets.n; i++) {
        struct mst_str prefix = plan->sets.v[i].prefix;
        prefix.n -= prefix.n && prefix.p[prefix.n - 1] == '-';
        if (mst_str_eq(prefix, event->name))
            return true;
    }
    const char *dash = memrchr(event->name.p, '-', event->name.n);
    return dash && mst_str_is(event->kind, "ReplicaSet") &&
           strcmp(plan->kind->name, "Deployment") == 0 &&
           mst_str_eq((struct mst_str){ event->name.p, (size_t)(dash - event->name.p) },
                      meta->name);
}

/* Deployments and ReplicaSets keep the refusal in a condition after its Event has expired. */
static struct mst_str replica_failure(const struct mst_value *object)
{
    return mst_value_text(mst_queue_condition(object, "ReplicaFailure", "True"), "message");
}

/* The two errors of the admission plugin ResourceQuota. */
static bool is_by_quota(struct mst_str refusal)
{
    return mst_str_contains(refusal, "is forbidden: exceeded quota: ") ||
           mst_str_contains(refusal, "is forbidden: failed quota: ");
}

static void add_refusal(struct mst_diagnosis *d, struct mst_hold *hold, struct mst_str message)
{
    const bool quota = is_by_quota(message);
    if (quota && mst_hold_claim(hold, MST_LAYER_QUOTA))
        hold->cause = hold->short_cause = MST_STR("a ResourceQuota refuses its pods");
    if (mst_hold_claim(hold, MST_LAYER_CREATION)) {
        hold->cause = hold->short_cause = MST_STR("its controller cannot create its pods");
        hold->advice = MST_STR("correct what the message names; the controller retries");
        name_reference(d, hold, message);
        name_additions(d, hold, message);
    }
    hold->reporter = MST_STR("its controller");
    hold->reported = message;
}

/* Returns why the Job controller creates no pods for one of the sets, or an absent span. */
static struct mst_str blockage_of(const struct mst_plan *plan)
{
    MST_EACH_ITEM (set, plan->sets)
        if (set->blocked.n)
            return set->blocked;
    return MST_STR_NONE;
}

/* `lacks_template`: otherwise an existing object is in the way. */
static void add_blockage(struct mst_diagnosis *d, struct mst_hold *hold, struct mst_str cause,
                         bool lacks_template)
{
    const struct mst_plan *plan = mst_hold_plan(d, hold);
    if (!mst_hold_claim(hold, MST_LAYER_CREATION))
        return;
    hold->short_cause = MST_STR("gets no PodGroup");
    hold->cause = TEXT(d, "gets no PodGroup, and so no pods: %.*s", MST_ARG(cause));
    hold->advice = lacks_template
                       ? MST_STR("create the Workload and template that the Job's annotations "
                                 "name, or recreate the Job with other ones")
                       : MST_STR("correct what the message names, or recreate the Job");
    /* Without its group, nothing shows whether it would fit. */
    const bool has_group = plan && plan->sets.n && plan->sets.v->group_of_job;
    hold->has_forecast = !has_group || blockage_of(plan).n;
}

static void add_report(struct mst_diagnosis *d, struct mst_hold *hold,
                       const struct mst_failure_event *event)
{
    if (event->said != MST_SAID_CONDITION) {
        add_refusal(d, hold, event->message);
        return;
    }
    add_blockage(d, hold, TEXT(d, "%.*s (condition SchedulingBlocked)", MST_ARG(event->message)),
                 mst_str_is(event->reason, MST_REASON_NO_WORKLOAD));
}

/* An Event whose workload is not in the input counts until a later pod shows that it is over. */
static void add_lone_event(struct mst_diagnosis *d, const struct mst_failure_event *event)
{
    const struct mst_pod *sibling = NULL;
    for (uint32_t i = 0; i < d->server->served.n; i++) {
        const struct mst_meta *meta = &d->server->served.v[i].object.u.meta;
        const struct mst_owner *owner = mst_controlling_owner(meta);
        if (d->server->served.v[i].object.kind != MST_KIND_POD || meta->namespace_ != event->ns ||
            !owner || !mst_str_eq(owner->name, event->name))
            continue;
        if (meta->created.unix_s > event->at_s)
            return;
        sibling = sibling ? sibling : mst_facts_pending_pod(&d->facts, i);
    }
    const struct mst_meta meta = { .namespace_ = event->ns, .name = event->name };
    struct mst_hold *hold = mst_hold_for_object(d, event->kind.p, &meta);
    hold->sibling = sibling;
    add_report(d, hold, event);
}

/* Whether the controller of such an Event has all of its pods, or is gone from the cluster. */
static bool is_outdated(const struct mst_diagnosis *d, const struct mst_failure_event *event)
{
    const mst_kind kind = mst_kind_named(event->kind);
    const struct mst_served *owner =
        mst_apiserver_find(d->server, kind, SYM_STR(d, event->ns), event->name);
    if (!owner)
        return event->listed;
    const struct mst_value *source = owner->object.source;
    return mst_kind_is_owner(kind)
               ? mst_workload_has_ended(source) || count_at(source, "status.active")
               : count_at(source, "status.replicas") >= count_at(source, "spec.replicas");
}

/*
 * Returns whether the Event is about a Job with exclusive topology whose leader is pending. JobSet
 * refuses its followers by design, so the leader's placement is what blocks it.
 */
static bool awaits_leader(const struct mst_diagnosis *d, const struct mst_failure_event *event,
                          const struct mst_plan *plan)
{
    bool exclusive = false, pending = false;
    for (uint32_t i = 0; i < plan->sets.n; i++)
        exclusive |= plan->sets.v[i].job && plan->sets.v[i].exclusive.n;
    if (!exclusive || is_by_quota(event->message))
        return false;
    for (uint32_t i = 0; i < d->server->served.n; i++) {
        const struct mst_pod *waiting = mst_facts_pending_pod(&d->facts, i);
        const struct mst_pod *pod = waiting ? waiting : mst_sums_bound_pod(d, i);
        if (!pod || pod->meta.namespace_ != event->ns || pod->meta.deleted.set ||
            !pod->meta.owners.n || !mst_str_eq(pod->meta.owners.v->name, event->name))
            continue;
        if (!waiting)
            return false;
        pending = true;
    }
    return pending;
}

static void assign_events(struct mst_diagnosis *d, struct census *all)
{
    for (uint32_t k = 0; k < d->scenario->failed_creates.n && !d->options.simulation; k++) {
        const struct mst_failure_event *event = &d->scenario->failed_creates.v[k];
        bool known = false;
        for (uint32_t i = 0; i < d->scenario->workload_count; i++) {
            const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, i).plan;
            known |= plan && plan->head.meta.namespace_ == event->ns &&
                     mst_str_eq(plan->head.meta.name, event->name);
            if (!plan || !is_about(event, plan))
                continue;
            known = true;
            if ((!all[i].event || event->at_s > all[i].event->at_s) &&
                !awaits_leader(d, event, plan))
                all[i].event = event;
        }
        if (!known && !is_outdated(d, event))
            add_lone_event(d, event);
    }
}

/* ---- workloads ---- */

static bool is_set(const struct mst_plan *plan, const char *path)
{
    const struct mst_value *flag = mst_value_at(plan->source, path);
    return flag && flag->type == MST_TRUE;
}

static const char *how_to_resume(const struct mst_plan *plan)
{
    if (!is_set(plan, "spec.idleSuspend"))
        return "unset suspend to start it";
    return is_set(plan, "spec.suspend") ? "unset suspend and idleSuspend to start it"
                                        : "unset idleSuspend to start it";
}

static void check_suspended(struct mst_diagnosis *d, uint32_t workload, const struct mst_plan *plan)
{
    struct mst_hold *hold = mst_hold_for_workload(d, workload);
    (void)mst_hold_claim(hold, MST_LAYER_SUSPENDED);
    hold->uncreated = wanted_pods(plan);
    hold->deliberate = true;
    hold->dormant = mst_reconciler_status(d->server->reconciler, workload).settled;
    hold->short_cause = MST_STR("suspended");
    hold->cause = MST_STR("suspended, so it has no pods");
    hold->advice = mst_str_of(how_to_resume(plan));
}

/*
 * A Job that has no pod, without a refusal on record: Events expire, and the controller
 * emits none if the Job's PodGroup is refused.
 */
static bool check_silent(struct mst_diagnosis *d, uint32_t workload, const struct mst_plan *plan)
{
    const struct mst_value *job = plan->source;
    const struct mst_str class = mst_value_text(job, "spec.template.spec.priorityClassName");
    /* An input that has the system classes has listed them all. */
    const bool lacks_class =
        class.n && mst_map_has(&d->scenario->classes.latest, MST_STR("system-node-critical")) &&
        !mst_map_has(&d->scenario->classes.latest, class);
    struct mst_time created;
    if (mst_hold_of_workload(d, workload) || strcmp(plan->kind->api_version, "batch/v1") != 0 ||
        strcmp(plan->kind->name, "Job") != 0 || mst_value_at(job, "spec.managedBy") ||
        count_at(job, "status.succeeded") || count_at(job, "status.terminating") ||
        !mst_time_parse(mst_value_text(job, "metadata.creationTimestamp"), &created) ||
        (!lacks_class && !count_at(job, "status.failed") &&
         d->options.now_s - created.unix_s < MST_REACTION_S))
        return false;
    struct mst_hold *hold = mst_hold_for_workload(d, workload);
    (void)mst_hold_claim(hold, MST_LAYER_CREATION);
    hold->uncreated = wanted_pods(plan);
    hold->cause = hold->short_cause = MST_STR("its controller has created no pods");
    hold->advice = MST_STR("see the Job's events, and the log of kube-controller-manager");
    if (!lacks_class && count_at(job, "status.failed")) {
        hold->passes = true;
        hold->cause = hold->short_cause = MST_STR("has lost its pods");
        hold->advice = MST_STR("a Job recreates them within 10m; after that, see its events");
    } else if (lacks_class) {
        hold->cause =
            TEXT(d, "%s: the PriorityClass %.*s does not exist", hold->cause.p, MST_ARG(class));
        hold->advice = MST_STR("create it, or recreate the Job with another priorityClassName");
    }
    return true;
}

static void hold_invalid(struct mst_diagnosis *d, uint32_t workload, struct mst_str error)
{
    struct mst_hold *hold = mst_hold_for_workload(d, workload);
    const struct mst_str outer = mst_job_of_pod(d->scenario, &mst_hold_plan(d, hold)->head.meta);
    hold->has_forecast = true;
    if (!mst_hold_claim(hold, MST_LAYER_CREATION))
        return;
    hold->short_cause = MST_STR("cannot be expanded");
    hold->cause = TEXT(d, "cannot be expanded: %.*s", MST_ARG(error));
    hold->advice = TEXT(d, "correct that in %s, or add its pods to the input if it has any",
                        outer.n ? outer.p : hold->job.p);
}

/* Returns why an API server would refuse the pods of the set, or an absent span. */
static struct mst_str template_error(struct mst_diagnosis *d, const struct mst_pod_set *set)
{
    MST_AUTO(mst_diags) diags = { 0 };
    const struct mst_pod_request request = { .name = mst_pod_set_name(set, 0, 0, &d->arena) };
    const struct mst_value *pod = mst_pod_set_pod(set, &request, &d->arena);
    struct mst_scenario_doc doc = { 0 };
    (void)mst_scenario_admit(d->scenario, pod, &diags, &doc);
    if (!diags.error_count)
        return MST_STR_NONE;
    /* The input may lack a PriorityClass that the cluster has. */
    const bool decoded = doc.generated;
    if (decoded &&
        mst_api_lacks_class(&d->scenario->api, pod, mst_scenario_find_class, d->scenario))
        return MST_STR_NONE;
    return mst_arena_str(&d->arena, mst_diags_first_error(&diags));
}

/* An API server stores a custom resource without validating the pods that it describes. */
static bool check_templates(struct mst_diagnosis *d, uint32_t workload, const struct mst_plan *plan)
{
    for (uint32_t i = 0; i < plan->sets.n; i++) {
        const struct mst_pod_set *set = &plan->sets.v[i];
        if (!wanted_of(plan, set) || (i && set->template == set[-1].template))
            continue;
        const struct mst_str error = template_error(d, set);
        if (error.n) {
            hold_invalid(d, workload, TEXT(d, "in its pods, %.*s", MST_ARG(error)));
            return true;
        }
    }
    return false;
}

static bool check_evicted(struct mst_diagnosis *d, uint32_t workload, const struct mst_plan *plan,
                          const struct census *census)
{
    enum { BACKOFF_AND_GRACE_S = 900 };
    const struct mst_evidence *all = &d->scenario->evidence;
    const struct mst_failure_event *last = mst_evidence_eviction(all, plan, census->newest_s);
    struct mst_hold *hold = last && !census->pending ? mst_hold_for_workload(d, workload) : NULL;
    if (!hold || !mst_hold_claim(hold, MST_LAYER_CREATION))
        return false;
    MST_AUTO(mst_buf) at = { 0 };
    mst_time_print(last->at_s, 0, &at);
    hold->uncreated = wanted_pods(plan) - MST_MIN(census->present, census->stored);
    const bool saves = census->excused && plan->sets.v[0].job;
    hold->passes = saves || d->options.now_s - last->at_s < BACKOFF_AND_GRACE_S;
    hold->why = MST_WHY_EVICTED;
    hold->short_cause = MST_STR("evicted");
    hold->cause = TEXT(d, "evicted at %.*s: %s", MST_ARG(at),
                       mst_evidence_quote(MST_STR(""), last->message, &d->arena).p);
    if (saves)
        hold->advice = MST_STR("wait: its Job replaces the pods, at the latest once they have "
                               "ended, and uses no retry");
    else if (!hold->passes)
        hold->advice = MST_STR("its pods are overdue: see its events, and its controller's log");
    else
        hold->advice = TEXT(d, "wait for its controller to recreate the pods%s",
                            plan->sets.v[0].job ? "; a Job that counts them as failed waits 10s, "
                                                  "doubled for each further lost pod, up to 10m"
                                                : "");
    return true;
}

/* Of a workload that a real controller has seen. */
static bool check_stored(struct mst_diagnosis *d, uint32_t workload, const struct census *census)
{
    const struct mst_workload_status w = mst_reconciler_status(d->server->reconciler, workload);
    const struct mst_value *source = w.plan->source;
    /* The input may lack pods that the status counts. */
    const uint32_t counted =
        MST_MAX(count_at(source, "status.active"), count_at(source, "status.replicas"));
    const uint32_t wanted = wanted_pods(w.plan), present = MST_MAX(census->stored, counted);
    const bool has_event = census->event && census->event->at_s >= census->newest_s;
    const struct mst_str refusal = has_event ? census->event->message : replica_failure(source);
    if (MST_MAX(MST_MIN(census->present, census->stored), counted) >= wanted ||
        w.plan->kind->runs || d->options.simulation)
        return false;
    if (present >= wanted) /* Some are terminating. */
        return w.settled && check_evicted(d, workload, w.plan, census);
    /* An ordered set creates no pod while one of its pods is pending. */
    const bool creates = w.plan->sets.n == 1 && !(w.plan->sets.v[0].ordered && census->pending);
    const struct census known = { .present = present, .defaulted = present && !refusal.n };
    const bool over_quota = w.settled && (refusal.n ? is_by_quota(refusal) : creates || !present) &&
                            check_quota(d, workload, &known, wanted - present);
    if (!refusal.n)
        return over_quota || (w.settled && check_evicted(d, workload, w.plan, census)) ||
               (w.settled && !present &&
                (check_silent(d, workload, w.plan) || check_templates(d, workload, w.plan)));
    struct mst_hold *hold = mst_hold_for_workload(d, workload);
    hold->uncreated = wanted - present;
    if (has_event)
        add_report(d, hold, census->event);
    else
        add_refusal(d, hold, refusal);
    return true;
}

/* A set that waits for another one to complete; NULL if there is none. */
static const struct mst_pod_set *later_stage(const struct mst_plan *plan)
{
    for (uint32_t i = 0; i < plan->sets.n; i++)
        if (plan->sets.v[i].total && !wanted_of(plan, &plan->sets.v[i]) && plan->sets.v[i].after.n)
            return &plan->sets.v[i];
    return NULL;
}

static void check_workload(struct mst_diagnosis *d, uint32_t workload, const struct census *census)
{
    const struct mst_workload_status w = mst_reconciler_status(d->server->reconciler, workload);
    if (!w.plan || w.plan->finished || w.plan->head.meta.deleted.set)
        return;
    if (w.plan->suspended) {
        if (!census->present || !w.settled)
            check_suspended(d, workload, w.plan);
        return;
    }
    if (w.plan->head.meta.resource_version.n && check_stored(d, workload, census))
        return;
    const struct mst_str blockage = w.failure.p && !w.failed ? blockage_of(w.plan) : MST_STR_NONE;
    if (blockage.n) {
        struct mst_hold *hold = mst_hold_for_workload(d, workload);
        add_blockage(d, hold, blockage, true);
        hold->uncreated = wanted_pods(w.plan) - MST_MIN(census->present, wanted_pods(w.plan));
    } else if (w.failure.p) {
        struct mst_hold *hold = mst_hold_for_workload(d, workload);
        (void)mst_hold_claim(hold, MST_LAYER_CREATION);
        hold->cause = hold->short_cause = w.failure;
        hold->advice = MST_STR("correct the pod template");
        hold->has_forecast = true;
    } else if (w.over_quota) {
        (void)check_quota(d, workload, census, MST_MAX(w.withheld, 1U));
    } else if (w.withheld && !census->pending && later_stage(w.plan)) {
        struct mst_hold *hold = mst_hold_for_workload(d, workload);
        (void)mst_hold_claim(hold, MST_LAYER_CREATION);
        hold->uncreated = w.withheld;
        hold->passes = true;
        hold->short_cause = MST_STR("waits for an earlier stage");
        hold->cause = TEXT(d, "%u pod%s not created yet (waiting for earlier pods to complete)",
                           w.withheld, mst_plural(w.withheld));
    }
}

static void advise_on_stage(struct mst_diagnosis *d, struct mst_hold *hold)
{
    mst_sums_open(d);
    const struct mst_holder *self = mst_holder_of_hold(d, hold);
    hold->advice =
        self->ending == MST_ENDS
            ? MST_STR("wait for the earlier stage")
            : TEXT(d, MST_WAIT_IS_UNKNOWN "the earlier stage %s: check its pods", self->why);
}

static void find_invalid(struct mst_diagnosis *d)
{
    MST_EACH_ITEM (w, d->scenario->workloads)
        if (w->invalid.n && !w->plan.finished &&
            mst_reconciler_status(d->server->reconciler, w->id).plan == &w->plan)
            hold_invalid(d, w->id, w->invalid);
}

static void find_unsupported(struct mst_diagnosis *d)
{
    MST_EACH_ITEM (u, d->scenario->unexpanded) {
        if (u->stored && d->scenario->has_stored_pods)
            continue;
        const struct mst_meta meta = { .namespace_ = mst_sym_of(d->syms, u->ns), .name = u->name };
        struct mst_hold *hold = mst_hold_for_object(d, mst_arena_str(&d->arena, u->kind).p, &meta);
        if (!mst_hold_claim(hold, MST_LAYER_CREATION))
            continue;
        hold->unsupported = true;
        hold->short_cause = MST_STR("not simulated");
        hold->cause = mst_unexpanded_cause(u, &d->arena, &hold->advice);
    }
}

void mst_find_uncreated(struct mst_diagnosis *d)
{
    const uint32_t count = d->scenario->workload_count;
    struct census *all = MST_NEW_N(&d->arena, struct census, count);
    for (uint32_t i = 0; count && i < d->server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, i);
        const uint32_t workload = object && object->kind == MST_KIND_POD
                                      ? mst_diagnosis_workload_of(d, i)
                                      : MST_WORKLOAD_NONE;
        if (workload == MST_WORKLOAD_NONE)
            continue;
        struct census *census = &all[workload];
        const bool present = !mst_served_finished(d->server, &d->server->served.v[i]);
        census->present += present && !object->u.meta.deleted.set;
        const bool leaves = present && object->u.meta.deleted.unix_s > d->options.now_s;
        census->excused += leaves && mst_is_untracked_victim(&object->u.pod);
        census->pending += mst_facts_pending_pod(&d->facts, i) != NULL;
        if (!mst_facts_stored(&d->facts, i))
            continue;
        census->stored += present;
        census->newest_s = MST_MAX(census->newest_s, object->u.meta.created.unix_s);
    }
    find_invalid(d);
    assign_events(d, all);
    for (uint32_t i = 0; i < count; i++)
        check_workload(d, i, &all[i]);
    find_refused_pods(d);
    find_unsupported(d);
    mst_missing *missing = MST_NEW_N(&d->arena, mst_missing, d->holds.n);
    for (uint32_t i = 0; i < d->holds.n; i++)
        if (d->holds.v[i].layer == MST_LAYER_QUOTA && !d->holds.v[i].refused.n)
            missing[i] = lacked_by(d, &d->holds.v[i]);
    mst_quota_find_deadlocks(d, missing);
    /* Whether a job ends depends on its own hold, so waits are judged last. */
    for (uint32_t i = 0; i < d->holds.n; i++)
        if (d->holds.v[i].layer == MST_LAYER_QUOTA)
            advise_on_quota(d, &d->holds.v[i]);
        else if (d->holds.v[i].passes && !d->holds.v[i].advice.n)
            advise_on_stage(d, &d->holds.v[i]);
}
