/*
 * standing.c - the state and cause of a group or job, and what its owner can do. See groups.h.
 */
#include "api/conditions.h"
#include "api/unmodelled.h"
#include "backlog/facts.h"
#include "backlog/reservation.h"
#include "cluster/tree.h"
#include "diagnosis/diagnosis_internal.h"
#include "diagnosis/groups.h"
#include "effects/stored_text.h"
#include "health/health.h"
#include "manifest/job_names.h"

const char *mst_job_state_name(mst_job_state state)
{
    static const char *const names[] = { "Running", "Ending",    "Starting",  "Failing",
                                         "Partial", "Waiting",   "Suspended", "Evicted",
                                         "Failed",  "Completed", "Ended" };
    static_assert(MST_COUNT(names) == MST_JOB_ENDED + 1);
    return names[state];
}

mst_style mst_job_state_style(mst_job_state state)
{
    if (state == MST_JOB_RUNNING)
        return MST_STYLE_GOOD;
    return state == MST_JOB_FAILING ? MST_STYLE_BAD : MST_STYLE_PLAIN;
}

const char *mst_group_phase_name(mst_phase phase)
{
    static const char *const names[] = {
        "Running",    "Scheduled",  "Completing",    "Partial", "Broken", "NotReady",    "Failing",
        "Restarting", "Degraded",   "Unschedulable", "Error",   "Held",   "Invalid",     "Missing",
        "Unknown",    "Incomplete", "Gated",         "Pending", "Empty",  "Terminating",
    };
    static_assert(MST_COUNT(names) == MST_PHASE_TERMINATING + 1);
    return names[phase];
}

mst_job_state mst_state_of(struct mst_state_facts f)
{
    const struct mst_hold *hold = f.hold;
    if (hold && hold->layer == MST_LAYER_START && !hold->passes)
        return MST_JOB_FAILING;
    if (f.waiting || (hold && !hold->deliberate && hold->layer != MST_LAYER_START))
        return f.running ? MST_JOB_PARTIAL : MST_JOB_WAITING;
    if (hold && !hold->deliberate && !hold->check)
        return MST_JOB_STARTING;
    if (f.running && f.impairment)
        return f.impairment == MST_WHY_NOT_READY ? MST_JOB_FAILING : MST_JOB_PARTIAL;
    if (f.running || (hold && !hold->deliberate))
        return MST_JOB_RUNNING;
    if (f.leaving)
        return MST_JOB_ENDING;
    return hold ? MST_JOB_SUSPENDED : MST_JOB_WAITING;
}

/* ---- groups ---- */

static int64_t declared_minimum(const struct mst_group *group)
{
    const struct mst_group_spec *spec = &group->object->u.group.spec;
    return spec->policy == MST_POLICY_GANG ? spec->min_count : 1;
}

int64_t mst_group_minimum(const struct mst_group *group)
{
    return mst_minimum_left(declared_minimum(group), group->quorum_present, group->gang.credited);
}

static const struct mst_condition *condition_of(const struct mst_group *group, const char *type)
{
    return group->object ? mst_condition_find(&group->object->u.group.conditions, type) : nullptr;
}

struct mst_cause mst_eviction_in(const mst_conditions *conditions)
{
    const struct mst_condition *c = mst_condition_find(conditions, "DisruptionTarget");
    if (!c || !mst_str_is(c->status, "True") ||
        !mst_word_in(c->reason, "PreemptionByScheduler GangBroken"))
        return (struct mst_cause){};
    return (struct mst_cause){ .kind = mst_str_is(c->reason, "GangBroken") ? MST_WHY_RELEASED
                                                                           : MST_WHY_EVICTED,
                               .detail = c->message,
                               .at_s = c->last_transition.unix_s };
}

static void count_quorum(const struct mst_groups *groups, struct mst_group *group)
{
    if (group->composite)
        return;
    group->quorum_present = mst_gang_present(&group->gang) + group->gang.due;
    group->quorum_bound =
        group->gang.in[MST_STATE_LIVE] + (group->gang.in[MST_STATE_LIVE] ? group->gang.held : 0);
    if (group->gang.successes && group->object &&
        group->object->u.group.spec.policy == MST_POLICY_GANG)
        mst_gang_credit(&groups->gangs, &group->gang, group->object->u.meta.created,
                        declared_minimum(group));
}

static void set(struct mst_group *group, mst_phase phase, mst_why kind, struct mst_str detail)
{
    group->phase = phase;
    group->cause = (struct mst_cause){ .kind = kind, group->composite, .detail = detail };
}

static struct mst_cause counted(const struct mst_group *group, mst_why kind, int64_t have)
{
    return (struct mst_cause){ .kind = kind,
                               group->composite,
                               .have = have,
                               .need = mst_group_minimum(group),
                               .terminating = group->gang.in[MST_STATE_TERMINATING],
                               .lost = group->gang.in[MST_STATE_LOST] };
}

static void set_cause(struct mst_group *group, mst_phase phase, struct mst_cause cause)
{
    group->phase = phase;
    group->cause = cause;
}

struct mst_cause mst_group_lack(const struct mst_group *group, struct mst_str name)
{
    if (group->lack.kind && group->children >= mst_group_minimum(group))
        return group->lack;
    struct mst_cause cause =
        counted(group, MST_WHY_TOO_FEW, group->composite ? group->children : group->quorum_present);
    cause.object = name;
    return cause;
}

static const struct mst_condition *start_of(const struct mst_group *group)
{
    return condition_of(group, mst_scheduled_condition_type(group->composite));
}

/* Returns the message of a reservation, or else what the scheduler said; it may be absent. */
static struct mst_str report_of(struct mst_diagnosis *d, const struct mst_group *group,
                                const struct mst_condition *said)
{
    const struct mst_condition *reserved = condition_of(group, MST_COND_RESERVED);
    if (!reserved || !mst_str_is(reserved->status, "True") ||
        group->quorum_bound >= mst_group_minimum(group))
        return said ? mst_shown_refusal(d, said->message) : MST_STR_NONE;
    const struct mst_str message = mst_without_facts(reserved->message, &d->arena);
    if (!mst_reservation_estimate(message).n)
        return message;
    /* The plan leaves out what the forecast knows. */
    const char *rest = memchr(message.p, ';', message.n);
    return TEXT(d, "nodes are reserved for it%.*s", rest ? (int)(message.p + message.n - rest) : 0,
                rest ? rest : "");
}

static void judge_waiting(struct mst_diagnosis *d, struct mst_group *group)
{
    const int64_t minimum = mst_group_minimum(group);
    const struct mst_condition *said = start_of(group);
    if (!said || !mst_str_is(said->status, "False"))
        said = group->waiter ? mst_pod_refusal(group->waiter) : nullptr;
    const struct mst_str message = report_of(d, group, said);
    const mst_why reported = message.n ? MST_WHY_REPORTED : MST_WHY_NONE;
    if (group->quorum_bound >= minimum)
        set(group, MST_PHASE_PARTIAL, reported, message);
    else if (group->gang.in[MST_STATE_LIVE])
        set(group, MST_PHASE_DEGRADED, reported, message);
    else if (group->gang.in[MST_STATE_GATED] == mst_gang_pending(&group->gang))
        set(group, MST_PHASE_GATED, MST_WHY_GATED, MST_STR_NONE);
    else if (group->quorum_present < minimum)
        set_cause(group, MST_PHASE_INCOMPLETE, mst_group_lack(group, MST_STR_NONE));
    else if (!said)
        set(group, MST_PHASE_PENDING, MST_WHY_UNTRIED, MST_STR_NONE);
    else if (mst_word_in(said->reason, "SchedulerError PodGroupError"))
        set(group, MST_PHASE_ERROR, MST_WHY_REPORTED, message);
    else if (mst_word_in(said->reason, "CompositePodGroupError Invalid"))
        set(group, MST_PHASE_INVALID, MST_WHY_REPORTED, message);
    else
        set(group, MST_PHASE_UNSCHEDULABLE, MST_WHY_REPORTED, message);
}

static void judge_empty(struct mst_group *group)
{
    const struct mst_gang *gang = &group->gang;
    const bool had_pods = gang->in[MST_STATE_LOST] || mst_gang_finished(gang) ||
                          (start_of(group) && mst_str_is(start_of(group)->status, "True"));
    if (gang->in[MST_STATE_TERMINATING])
        set_cause(group, MST_PHASE_TERMINATING, counted(group, MST_WHY_NONE_LEFT, 0));
    else if (group->notes.n || !(had_pods || group->object->u.meta.deleted.set))
        set(group, MST_PHASE_EMPTY, MST_WHY_NO_PODS, group->notes);
    else if (group->object->u.meta.deleted.set)
        set(group, MST_PHASE_TERMINATING, MST_WHY_NONE, MST_STR_NONE);
    else
        set_cause(group, MST_PHASE_EMPTY, counted(group, MST_WHY_NONE_LEFT, 0));
    if (group->eviction.kind)
        group->cause = group->eviction;
}

static void judge_members(struct mst_diagnosis *d, struct mst_group *group)
{
    const int64_t minimum = mst_group_minimum(group);
    const bool runs = group->gang.in[MST_STATE_LIVE] > 0;
    if (group->hold.n)
        set(group, MST_PHASE_HELD, MST_WHY_HELD, group->hold);
    else if (!mst_gang_present(&group->gang))
        judge_empty(group);
    else if (group->object->u.meta.deleted.set && !mst_gang_pending(&group->gang))
        set(group, MST_PHASE_TERMINATING, MST_WHY_NONE, MST_STR_NONE);
    else if (group->lacks_role && group->quorum_present >= minimum)
        set(group, runs ? MST_PHASE_DEGRADED : MST_PHASE_INCOMPLETE, MST_WHY_LACKS_ROLE,
            MST_STR_NONE);
    else if (mst_gang_pending(&group->gang))
        judge_waiting(d, group);
    else if (group->quorum_bound < minimum)
        set_cause(group, MST_PHASE_DEGRADED, counted(group, MST_WHY_LOST, group->quorum_bound));
    else if (group->quorum_bound < declared_minimum(group))
        set(group, MST_PHASE_COMPLETING, MST_WHY_NONE, MST_STR_NONE);
    else if (group->gang.running == mst_gang_present(&group->gang))
        set(group, MST_PHASE_RUNNING, MST_WHY_NONE, MST_STR_NONE);
    else
        set(group, MST_PHASE_SCHEDULED, MST_WHY_NONE, MST_STR_NONE);
    if (group->object->u.meta.deleted.set && mst_gang_pending(&group->gang) && !group->hold.n)
        group->phase = MST_PHASE_TERMINATING; /* Its members are still scheduled. */
}

static struct mst_cause cause_of_missing(struct mst_diagnosis *d, const struct mst_group *group)
{
    const mst_kind kind = group->composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP;
    if (!mst_apis_unreadable(&d->groups->apis, kind))
        return (struct mst_cause){ .kind = MST_WHY_MISSING_GROUP, group->composite, group->name };
    return (struct mst_cause){ .kind = MST_WHY_UNREADABLE,
                               .detail = mst_apis_reason(&d->groups->apis, MST_KIND_BIT(kind),
                                                         &d->arena) };
}

static void judge_missing(struct mst_diagnosis *d, struct mst_group *group)
{
    group->cause = cause_of_missing(d, group);
    group->phase = group->cause.kind == MST_WHY_UNREADABLE ? MST_PHASE_UNKNOWN : MST_PHASE_MISSING;
}

/* An earlier layer says more than that members are absent, gated or not attempted. */
static void judge_blocker(struct mst_diagnosis *d, struct mst_group *group)
{
    if (!group->blocker && !mst_gang_pending(&group->gang) && group->object &&
        group->quorum_bound < declared_minimum(group))
        group->blocker = mst_hold_of_group(d, group->composite, group->ns, group->name);
    const struct mst_hold *hold = group->blocker;
    if (!hold)
        return;
    const bool says_more = mst_hold_bound(hold) ? group->phase == MST_PHASE_SCHEDULED
                                                : group->phase >= MST_PHASE_INCOMPLETE;
    if ((says_more && hold->layer != MST_LAYER_GATES) || hold->layer == MST_LAYER_CLAIM_TEMPLATE)
        set(group, group->phase, MST_WHY_LAYER, hold->cause);
    /* An inferred gang without pods has no group, so the basic one of its Job stands for it. */
    if (hold->why == MST_WHY_RESTARTING)
        group->phase = MST_PHASE_RESTARTING;
}

/* A gang without the condition was never unhealthy. */
static void judge_health(struct mst_group *group)
{
    const struct mst_pod_group *object = group->object ? &group->object->u.group : nullptr;
    if (!object || object->spec.policy != MST_POLICY_GANG)
        return;
    const struct mst_condition *c = condition_of(group, MST_COND_HEALTHY);
    if (!c) {
        if (group->quorum_bound >= declared_minimum(group))
            group->health = mst_health_name(MST_HEALTH_RUNNING);
        else if (group->quorum_bound && group->quorum_bound >= mst_group_minimum(group))
            group->health = mst_health_name(MST_HEALTH_COMPLETING);
        return;
    }
    mst_health_state health = MST_HEALTH_RUNNING;
    for (int i = 0; i < MST_HEALTH_STATES; i++)
        if (mst_str_is(c->reason, mst_health_name((mst_health_state)i))) {
            health = (mst_health_state)i;
            group->health = mst_health_name(health);
        }
    group->health_message = mst_without_losses(c->message);
    if (!group->gang.in[MST_STATE_LIVE] || object->meta.deleted.set)
        return;
    if (health == MST_HEALTH_COMPLETING && !mst_gang_pending(&group->gang))
        set(group, MST_PHASE_COMPLETING, MST_WHY_NONE, MST_STR_NONE);
    else if (health == MST_HEALTH_BROKEN)
        group->phase = MST_PHASE_BROKEN;
    else if (health == MST_HEALTH_NOT_READY)
        group->phase = MST_PHASE_NOT_READY;
}

static bool shows_loss(const struct mst_group *group)
{
    const uint32_t *in = group->gang.in;
    return in[MST_STATE_TERMINATING] || in[MST_STATE_LOST] || in[MST_STATE_FAILED];
}

/*
 * Whether the spec may have changed since the gang started, and nothing shows the loss of a pod.
 * Kubernetes v1.38 leaves a PodGroup's generation at 0, so there only the scheduler can tell.
 */
static bool may_be_raised(const struct mst_group *group)
{
    const int64_t generation = group->object->u.meta.generation;
    if (generation == 1 || shows_loss(group))
        return false;
    if (group->phase == MST_PHASE_BROKEN)
        return mst_str_contains(group->health_message, MST_SAYS_INTACT);
    return start_of(group) && start_of(group)->observed_generation < generation;
}

static struct mst_cause impairment_of(const struct mst_group *group)
{
    const mst_phase phase = group->phase;
    if (!group->object || !group->gang.in[MST_STATE_LIVE] || phase == MST_PHASE_COMPLETING ||
        phase == MST_PHASE_HELD || phase == MST_PHASE_TERMINATING)
        return (struct mst_cause){};
    const bool is_short = group->quorum_bound < mst_group_minimum(group);
    if (is_short && !group->lacks_role && may_be_raised(group)) {
        struct mst_cause raised = counted(group, MST_WHY_RAISED, group->quorum_present);
        /* Only a changed spec and the scheduler's word together rule out a loss. */
        if (phase != MST_PHASE_BROKEN || !group->object->u.meta.generation)
            raised.detail = MST_STR("either its minimum was raised, or it has lost pods");
        return raised;
    }
    if (phase == MST_PHASE_BROKEN || phase == MST_PHASE_NOT_READY)
        return (struct mst_cause){ .kind = phase == MST_PHASE_BROKEN ? MST_WHY_BROKEN
                                                                     : MST_WHY_NOT_READY,
                                   .detail = group->health_message };
    if (is_short)
        return counted(group, MST_WHY_LOST, group->quorum_bound);
    return (struct mst_cause){ .kind = group->lacks_role ? MST_WHY_LACKS_ROLE : MST_WHY_NONE };
}

/* A failure says more than any count of members. */
static void judge_failure(struct mst_diagnosis *d, struct mst_group *group, bool restarts)
{
    const struct mst_hold *hold = group->blocker;
    const bool runs = group->phase <= MST_PHASE_SCHEDULED;
    const bool unexplained =
        runs ? !group->cause.kind : group->phase == MST_PHASE_DEGRADED && !group->waiter;
    const struct mst_job_failure *last =
        group->gang.newest ? mst_recent_failure(d, &group->gang.newest->meta) : nullptr;
    if (hold && hold->check) {
        set(group, runs && !hold->passes ? MST_PHASE_FAILING : group->phase, MST_WHY_LAYER,
            restarts ? TEXT(d, "%s; %s", hold->short_cause.p, group->cause.detail.p)
                     : hold->short_cause);
    } else if (last && unexplained) {
        set(group, group->phase, MST_WHY_FAILED_POD, last->end.brief);
        group->cause.object = last->pod->u.meta.name;
    }
}

static mst_job_state state_of_group(const struct mst_group *group)
{
    const uint32_t *in = group->gang.in;
    const struct mst_hold *hold = group->blocker;
    const struct mst_state_facts facts = {
        .running = in[MST_STATE_LIVE],
        .waiting = mst_gang_pending(&group->gang),
        .leaving = in[MST_STATE_TERMINATING] + in[MST_STATE_LOST],
        .hold = hold && !hold->unsupported ? hold : nullptr,
        .impairment = group->impaired ? group->impaired->impairment.kind : MST_WHY_NONE,
    };
    if (facts.running || facts.waiting || facts.leaving || (hold && !mst_hold_is_failure(hold)))
        return mst_state_of(facts);
    if (!hold && group->eviction.kind)
        return MST_JOB_EVICTED;
    if (hold || in[MST_STATE_FAILED])
        return MST_JOB_FAILED;
    if (in[MST_STATE_SUCCEEDED])
        return MST_JOB_COMPLETED;
    return group->cause.kind == MST_WHY_NONE_LEFT ? MST_JOB_ENDED : MST_JOB_WAITING;
}

/* Another scheduler leaves the mark of an eviction on a group that runs again, or has succeeded. */
static bool has_recovered(const struct mst_group *group)
{
    const uint32_t succeeded = group->gang.in[MST_STATE_SUCCEEDED];
    if (!group->object)
        return false;
    if (mst_gang_present(&group->gang))
        return group->quorum_bound >= mst_group_minimum(group);
    return !group->eviction.kind && succeeded >= (group->composite ? 1 : declared_minimum(group));
}

void mst_group_judge(struct mst_diagnosis *d, struct mst_group *group, bool cyclic)
{
    const struct mst_cause marked =
        group->object ? mst_eviction_in(&group->object->u.group.conditions) : (struct mst_cause){};
    count_quorum(d->groups, group);
    if (has_recovered(group))
        group->eviction = (struct mst_cause){};
    else if (marked.kind)
        group->eviction = marked;
    group->eviction.composite = group->composite;
    if (group->object)
        judge_members(d, group);
    else
        judge_missing(d, group);
    const struct mst_group *root = &d->groups->all.v[group->root];
    if (!root->object &&
        (group->cause.kind == MST_WHY_REPORTED || group->cause.kind == MST_WHY_UNTRIED))
        group->cause = cause_of_missing(d, root);
    judge_blocker(d, group);
    judge_health(group);
    group->impairment = impairment_of(group);
    if (group->impairment.kind)
        group->impaired = group;
    if (group->impairment.kind && !mst_gang_pending(&group->gang))
        group->cause = group->impairment;
    else if (!group->cause.kind && group->phase == MST_PHASE_BROKEN)
        set(group, group->phase, MST_WHY_BROKEN, group->health_message);
    else if (!group->cause.kind && group->phase == MST_PHASE_NOT_READY)
        group->cause = group->impairment;
    const struct mst_holding *held = mst_restart_of(d, group->ns, group->name);
    if (held)
        set(group, MST_PHASE_RESTARTING, MST_WHY_RESTARTING, mst_restart_text(held, &d->arena));
    judge_failure(d, group, held);
    if (cyclic)
        set(group, MST_PHASE_INVALID, MST_WHY_CYCLE, MST_STR_NONE);
    group->state = state_of_group(group);
}

bool mst_group_is_evicted_job(const struct mst_diagnosis *d, const struct mst_group *group)
{
    const mst_kind kind = group->composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP;
    return group->state == MST_JOB_EVICTED && group->parent == MST_FOREST_NONE &&
           !mst_job_of(d->scenario, kind, group->ns, group->name).n;
}

/* A Job counts a deleted pod against its backoffLimit. */
static bool of_job(const struct mst_pod *pod)
{
    MST_EACH_ITEM (owner, pod->meta.owners)
        if (mst_str_is(owner->kind, "Job") && mst_str_is(owner->api_version, "batch/v1"))
            return true;
    return false;
}

struct mst_str mst_group_advice(const struct mst_group *group, struct mst_arena *arena)
{
    const struct mst_cause *c = &group->impairment;
    if (group->eviction.kind && !mst_gang_present(&group->gang))
        return MST_STR(MST_ADVICE_EVICTED);
    if (c->kind == MST_WHY_RAISED)
        return mst_arena_printf(arena, "create %lld more%s", (long long)(c->need - c->have),
                                c->detail.n ? ", or check its workload's Events for lost pods"
                                            : ", or set the minimum back; its pods keep running");
    if (c->kind == MST_WHY_NOT_READY)
        return MST_STR("read the Events and logs of its unready pods, and check their readiness "
                       "probes; muster does not release such a gang");
    if (!c->kind || !group->gang.newest)
        return MST_STR_NONE;
    const bool is_open = c->kind == MST_WHY_LOST && !shows_loss(group) && start_of(group);
    return mst_arena_printf(arena, "%s%s so that they restart together, or complete it",
                            is_open ? "unless you have raised its minimum, " : "",
                            of_job(group->gang.newest)
                                ? "suspend its job until the pods are gone, and resume it"
                                : "delete its pods");
}

void mst_note_standing(const struct mst_group *group, struct mst_arena *arena,
                       struct mst_explanation *e)
{
    struct mst_situation *s = &e->situation;
    const struct mst_group *subject = group->impaired ? group->impaired : group;
    if (s->pending && subject->impairment.kind == MST_WHY_BROKEN)
        APPEND(arena, e->cause, "; the gang ran and is Broken: %.*s",
               MST_ARG(subject->impairment.detail));
    if (s->layer == MST_LAYER_SCHEDULER && group->cause.kind == MST_WHY_MISTAKE)
        mst_explanation_set_cause(e, group->cause, arena);
    const bool has_gone =
        group->cause.kind == MST_WHY_EVICTED || group->cause.kind == MST_WHY_RELEASED;
    if (s->layer || !(group->impaired || has_gone))
        return;
    mst_explanation_set_cause(e, subject->cause, arena);
    /* The line `evicted` has that message, and the message of Healthy lacks its reason. */
    if (has_gone || e->why.kind == MST_WHY_BROKEN || e->why.kind == MST_WHY_NOT_READY)
        e->state = e->cause = e->short_cause;
    if (has_gone || subject->impairment.kind == MST_WHY_RAISED)
        e->fixes.n = 0;
    if (!e->fixes.n)
        s->advice = mst_group_advice(subject, arena);
}
