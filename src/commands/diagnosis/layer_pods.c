/*
 * layer_pods.c - pods that exist but that no scheduler places: scheduling gates, a missing
 * ResourceClaimTemplate, a schedulerName that no scheduler answers to, a scheduler that has
 * stopped, a job that is set aside, or a write that the API server refuses.
 */
#include "api/availability.h"
#include "api/conditions.h"
#include "api/devices.h"
#include "api/unmodelled.h"
#include "cluster/aside.h"
#include "diagnosis/diagnosis_internal.h"
#include "effects/stored_text.h"
#include "manifest/queue_maps.h"
#include "manifest/scheduler_names.h"
#include "remedy/nearest.h"
#include "view/output.h"

struct survey {
    struct mst_diagnosis *d;
    struct mst_apis apis;
    struct mst_map schedulers; /* the names that have bound or refused a stored pod */
    const char *leased; /* the scheduler names that depend on muster's Lease, between spaces */
    int64_t acted_s;    /* when muster last bound or first refused one */
    MST_VEC(const struct mst_meta *) templates;
};

static bool replaces_kube_scheduler(struct mst_str names)
{
    return names.n && mst_word_in(MST_STR("default-scheduler"), names.p);
}

/* In place of kube-scheduler, muster holds that one's Lease, and its own is a leftover. */
static const char *leased_names(const struct mst_scenario *scenario, struct mst_arena *arena)
{
    const struct mst_str served = mst_served_scheduler_names(scenario, arena);
    if (!scenario->evidence.lease.renewed_s || replaces_kube_scheduler(served) ||
        replaces_kube_scheduler(scenario->admission.installation.schedulers))
        return NULL;
    return served.n ? served.p : MST_LEASE_NAME;
}

static bool needs_lease(const struct survey *s, const struct mst_pod *pod)
{
    return s->leased && mst_word_in(SYM_STR(s->d, pod->spec.scheduler_name), s->leased);
}

static void note_activity(struct survey *s, const struct mst_pod *pod)
{
    if (!needs_lease(s, pod))
        return;
    const struct mst_condition *c = mst_condition_find(&pod->status.conditions, "PodScheduled");
    if (c && !mst_str_is(c->reason, "SchedulingGated"))
        s->acted_s = MST_MAX(s->acted_s, c->last_transition.unix_s);
}

static void take_stock(struct survey *s)
{
    const struct mst_facts *facts = &s->d->facts;
    struct mst_apiserver *server = facts->server;
    mst_map_set(&s->schedulers, MST_STR("default-scheduler"), 0);
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_object *object = mst_facts_object(facts, i);
        if (object && object->kind == MST_KIND_API_AVAILABILITY)
            (void)mst_apis_take(&s->apis, object, true);
        if (object && object->kind == MST_KIND_CLAIM_TEMPLATE)
            mst_vec_push(&s->templates, &object->u.meta);
        if (!object || object->kind != MST_KIND_POD || !mst_facts_stored(facts, i))
            continue;
        const struct mst_pod *pod = &object->u.pod;
        note_activity(s, pod);
        /* The API server itself sets the condition of a gated pod. */
        if (pod->spec.node_name > MST_SYM_EMPTY ||
            pod->status.nominated_node_name > MST_SYM_EMPTY ||
            mst_evidence_about(&server->scenario->evidence, server->syms, MST_STR("Pod"),
                               &pod->meta, MST_SAID_UNSCHEDULED) ||
            (mst_pod_refusal(pod) && !mst_str_is(mst_pod_refusal(pod)->reason, "SchedulingGated")))
            mst_map_set(&s->schedulers, mst_sym_str(server->syms, pod->spec.scheduler_name), 0);
    }
}

static void check_gates(struct mst_diagnosis *d, uint32_t index, const struct mst_pod *pod)
{
    struct mst_hold *hold = mst_hold_for_pod(d, index);
    if (!mst_hold_claim(hold, MST_LAYER_GATES))
        return;
    hold->passes = true;
    hold->short_cause = MST_STR("scheduling gates");
    hold->cause =
        TEXT(d, "waits for the scheduling gate %.*s", MST_ARG(pod->spec.scheduling_gates.v[0]));
    hold->advice = MST_STR("it is unknown when the gate opens: see the controller that set it");
}

/* ---- claim templates ---- */

/* False if the template exists; else sets the nearest name of the namespace, if one is near. */
static bool is_missing(const struct survey *s, mst_sym ns, struct mst_str name,
                       struct mst_str *ret_similar)
{
    struct mst_nearest nearest = { .given = name };
    for (uint32_t i = 0; i < s->templates.n; i++) {
        const struct mst_meta *template = s->templates.v[i];
        if (template->namespace_ != ns)
            continue;
        if (mst_str_eq(template->name, name))
            return false;
        (void)mst_nearest_consider(&nearest, template->name);
    }
    *ret_similar = nearest.best;
    return true;
}

static bool check_claims(const struct survey *s, uint32_t index, const struct mst_pod *pod)
{
    struct mst_diagnosis *d = s->d;
    MST_EACH_ITEM (entry, pod->spec.claims) {
        const struct mst_str name = entry->resource_claim_template_name;
        struct mst_str similar;
        if (!name.n || mst_claim_name(entry, pod->status.claim_statuses).p ||
            mst_apis_unreadable(&s->apis, MST_KIND_CLAIM_TEMPLATE) ||
            !is_missing(s, pod->meta.namespace_, name, &similar))
            continue;
        struct mst_hold *hold = mst_hold_for_pod(d, index);
        if (!mst_hold_claim(hold, MST_LAYER_CLAIM_TEMPLATE))
            return true;
        hold->missing_template = name;
        hold->similar_template = similar;
        hold->short_cause = MST_STR("its ResourceClaimTemplate does not exist");
        hold->cause = TEXT(d, "the ResourceClaimTemplate %.*s does not exist%s%.*s", MST_ARG(name),
                           similar.n ? "; there is " : "", MST_ARG(similar));
        hold->advice = similar.n
                           ? TEXT(d, "set resourceClaimTemplateName of the claim %.*s to %.*s",
                                  MST_ARG(entry->name), MST_ARG(similar))
                           : TEXT(d, "create the ResourceClaimTemplate in the namespace %.*s",
                                  MST_ARG(hold->ns));
        return true;
    }
    return false;
}

/* ---- schedulers ---- */

static bool has_profile(const struct mst_diagnosis *d, struct mst_str name)
{
    const struct mst_config *config = d->options.run ? d->options.run->options.config : NULL;
    for (uint32_t i = 0; config && i < config->profiles.n; i++)
        if (mst_str_eq(config->profiles.v[i].scheduler_name, name))
            return true;
    return !config;
}

static void check_profile(struct mst_diagnosis *d, uint32_t index, struct mst_str name)
{
    const struct mst_condition *refusal = mst_pod_refusal(mst_facts_pending_pod(&d->facts, index));
    struct mst_hold *hold = mst_hold_for_pod(d, index);
    if (!mst_hold_claim(hold, MST_LAYER_SCHEDULER))
        return;
    hold->passes = true;
    hold->reporter = name;
    hold->reported = refusal ? refusal->message : MST_STR_NONE;
    hold->short_cause = MST_STR("waits for another scheduler");
    hold->cause = TEXT(d, "waits for the scheduler %.*s, which is no profile of the configuration",
                       MST_ARG(name));
    hold->advice = MST_STR("pass a --config with that profile, or none, to try its placement");
}

static bool check_aside(struct mst_diagnosis *d, uint32_t index, const struct mst_pod *pod)
{
    const struct mst_condition *said = mst_aside_condition(pod);
    if (!said || !mst_facts_stored(&d->facts, index))
        return false;
    struct mst_hold *hold = mst_hold_for_pod(d, index);
    if (!mst_hold_claim(hold, MST_LAYER_SCHEDULER))
        return true;
    hold->check = "set-aside";
    hold->short_cause = MST_STR(MST_CAUSE_SET_ASIDE);
    hold->cause = said->message;
    hold->advice = MST_STR("muster tries the job again then; ask an administrator to report the "
                           "bug (docs/operations.md#ending-a-crash-loop)");
    return true;
}

/* PreBind also fails when a volume or device is late, which has a diagnosis of its own. */
static bool is_refused_in_pre_bind(struct mst_str message)
{
    return mst_str_has_prefix(message, MST_SAYS_PRE_BIND_FAILED) &&
           (mst_str_contains(message, " is forbidden: ") || mst_str_contains(message, " webhook "));
}

/* Returns the short cause, or NULL if the message reports no failed write. */
static const char *failed_write_of(struct mst_str message)
{
    if (mst_str_has_prefix(message, MST_SAYS_CANNOT_EVICT))
        return "a pod in its way cannot be evicted";
    if (mst_str_has_prefix(message, MST_SAYS_BIND_FAILED))
        return "its binding has failed";
    return is_refused_in_pre_bind(message) ? "a write to its claims is refused" : NULL;
}

/* No trial shows that the API server refuses a write, so only the scheduler's report does. */
static bool check_refused_write(struct mst_diagnosis *d, uint32_t index, const struct mst_pod *pod)
{
    const struct mst_condition *said = mst_pod_refusal(pod);
    const char *failed = said ? failed_write_of(said->message) : NULL;
    if (!failed || !mst_facts_stored(&d->facts, index))
        return false;
    struct mst_hold *hold = mst_hold_for_pod(d, index);
    if (!mst_hold_claim(hold, MST_LAYER_SCHEDULER))
        return true;
    hold->short_cause = mst_str_of(failed);
    hold->cause = TEXT(d, "its scheduler reports: %.*s", MST_ARG(said->message));
    hold->advice = MST_STR("muster keeps trying; if this lasts, ask an administrator to lift the "
                           "refusal (docs/operations.md#refused-writes)");
    return true;
}

/*
 * A standby takes a released Lease within seconds. A held one may have been listed well before the
 * present, or renewed by a clock that is behind. A muster that has acted since the last renewal
 * runs under another Lease, or without one.
 */
static bool has_stopped(const struct survey *s)
{
    enum { RELEASED_S = 15, HELD_S = 15 * 60 };
    const struct mst_evidence *all = &s->d->scenario->evidence;
    const int64_t age_s = s->d->options.now_s - all->lease.renewed_s;
    return age_s > (all->lease.released ? RELEASED_S : HELD_S) &&
           s->acted_s <= all->lease.renewed_s + RELEASED_S;
}

/* What a scheduler has written on the pods stays there after it has stopped. */
static bool check_lease(const struct survey *s, uint32_t index, const struct mst_pod *pod)
{
    struct mst_diagnosis *d = s->d;
    if (!needs_lease(s, pod) || !has_stopped(s) || !mst_facts_stored(&d->facts, index))
        return false;
    struct mst_hold *hold = mst_hold_for_pod(d, index);
    MST_AUTO(mst_buf) age = { 0 };
    if (!mst_hold_claim(hold, MST_LAYER_SCHEDULER))
        return true;
    mst_output_age(d->options.now_s - d->scenario->evidence.lease.renewed_s, &age);
    hold->schedulable = true;
    hold->short_cause = MST_STR("its scheduler does not run");
    hold->cause =
        TEXT(d,
             "its scheduler does not run: nobody has renewed the Lease %.*s/" MST_LEASE_NAME
             " for %.*s",
             MST_ARG(d->scenario->scheduler_namespace), MST_ARG(mst_buf_span(&age)));
    hold->advice = TEXT(d,
                        "ask an administrator to start muster; if it was uninstalled, recreate "
                        "the workload without schedulerName: %.*s",
                        MST_ARG(SYM_STR(d, pod->spec.scheduler_name)));
    return true;
}

static void check_scheduler(const struct survey *s, uint32_t index, const struct mst_pod *pod)
{
    struct mst_diagnosis *d = s->d;
    const struct mst_str name = SYM_STR(d, pod->spec.scheduler_name);
    const bool active = mst_map_has(&s->schedulers, name);
    const struct mst_str similar =
        active ? MST_STR_NONE : mst_similar_scheduler(name, &s->schedulers);
    const int64_t age_s = d->options.now_s - pod->meta.created.unix_s;
    if (active || (age_s < MST_REACTION_S && !similar.n)) {
        if (!has_profile(d, name))
            check_profile(d, index, name);
        return;
    }
    struct mst_hold *hold = mst_hold_for_pod(d, index);
    MST_AUTO(mst_buf) age = { 0 };
    if (!mst_hold_claim(hold, MST_LAYER_SCHEDULER))
        return;
    mst_output_age(age_s, &age);
    hold->schedulable = true;
    hold->short_cause = MST_STR("no scheduler has looked at it");
    hold->cause =
        TEXT(d, "pending: no scheduler has looked at it in %.*s; its schedulerName is %.*s",
             MST_ARG(mst_buf_span(&age)), MST_ARG(name));
    hold->advice =
        similar.n
            ? TEXT(d, "did you mean %.*s? Correct spec.schedulerName and recreate the workload",
                   MST_ARG(similar))
            : TEXT(d, "check that a scheduler named %.*s runs; it has bound or refused no pod here",
                   MST_ARG(name));
}

void mst_find_held_pods(struct mst_diagnosis *d)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct survey s = { .d = d, .leased = leased_names(d->scenario, &arena) };
    take_stock(&s);
    EACH_PENDING (pod, i, d)
        if (pod->spec.scheduling_gates.n)
            check_gates(d, i, pod);
        else if (!check_claims(&s, i, pod) && !check_lease(&s, i, pod) && !check_aside(d, i, pod) &&
                 !check_refused_write(d, i, pod) && mst_facts_stored(&d->facts, i))
            check_scheduler(&s, i, pod);
    mst_map_done(&s.schedulers);
    mst_vec_done(&s.templates);
}
