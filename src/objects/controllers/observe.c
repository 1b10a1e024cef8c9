/*
 * observe.c - records pod and node events in the slots of pod sets, and adopts existing pods.
 */
#include "api/operator_labels.h"
#include "api/tracking.h"
#include "api/unmodelled.h"
#include "controllers/failure_rules.h"
#include "controllers/plan_internal.h"
#include "controllers/reconcile_internal.h"

enum { BACKOFF_S = 10, BACKOFF_MAX_S = 600, BACKOFF_DOUBLINGS_MAX = 6 };

struct mst_slot *mst_slot_at(struct mst_set_state *state, uint32_t index)
{
    while (state->slots.n <= index)
        mst_vec_push(&state->slots, (struct mst_slot){ .state = MST_SLOT_FREE });
    return &state->slots.v[index];
}

void mst_slot_move(struct mst_set_state *state, uint32_t index, mst_slot_state to)
{
    struct mst_slot *slot = mst_slot_at(state, index);
    if (slot->state != MST_SLOT_FREE) {
        mst_assert(state->counts[slot->state] > 0);
        state->counts[slot->state]--;
    }
    if (to == MST_SLOT_FREE)
        state->first_free = MST_MIN(state->first_free, index);
    else
        state->counts[to]++;
    slot->state = to;
}

uint32_t mst_slot_first_free(struct mst_set_state *state)
{
    while (mst_slot_at(state, state->first_free)->state != MST_SLOT_FREE)
        state->first_free++;
    return state->first_free;
}

/* ---- adoption ---- */

static struct mst_set_state *set_of(struct mst_reconciler *r, const struct mst_owner *owner,
                                    mst_sym ns, struct mst_str role)
{
    uint64_t id;
    if (!owner->name.n || !owner->kind.n)
        return NULL;
    mst_arena_reset(&r->scratch);
    const struct mst_str key =
        mst_pod_set_key(&r->scratch, owner, mst_sym_str(r->api.syms, ns), role);
    return mst_map_get(&r->set_ids, key, &id) && r->sets.v[id]->current ? r->sets.v[id] : NULL;
}

static struct mst_set_state *find_adopter(struct mst_reconciler *r, const struct mst_meta *pod)
{
    /* A chart's test pod often has the labels of its Deployment, but is no replica. */
    if (mst_meta_annotation(pod, "helm.sh/hook").p)
        return NULL;
    for (uint32_t i = 0; i < r->adopters.n; i++) {
        struct mst_set_state *state = r->adopters.v[i];
        const struct mst_plan *plan = r->workloads[state->workload].status.plan;
        bool invalid = false;
        if (state->current && plan->head.meta.namespace_ == pod->namespace_ &&
            mst_label_selector_matches(&plan->head.selector, pod->labels, &invalid))
            return state;
    }
    const struct mst_owner job = { .kind = MST_STR("Job"),
                                   .name = mst_label_text(r->api.syms, pod, MST_JOB_NAME_LABEL) };
    return set_of(r, &job, pod->namespace_, MST_STR_NONE);
}

static struct mst_set_state *find_set(struct mst_reconciler *r, const struct mst_meta *pod)
{
    const struct mst_owner *owner = mst_controlling_owner(pod);
    if (!owner)
        return find_adopter(r, pod);
    const struct mst_owner deployment = { .kind = MST_STR("Deployment"),
                                          .name = mst_pod_deployment(r->api.syms, pod) };
    const struct mst_str role = mst_pod_role(r->api.syms, pod);
    struct mst_set_state *state = set_of(r, &deployment, pod->namespace_, MST_STR_NONE);
    if (!state && role.n)
        state = set_of(r, owner, pod->namespace_, role);
    return state ? state : set_of(r, owner, pod->namespace_, MST_STR_NONE);
}

/* The node that a DaemonSet's pod runs on or is pinned to. */
static mst_sym target_node(const struct mst_pod *pod)
{
    const struct mst_node_selector *required = &pod->spec.node_affinity.required;
    if (pod->spec.node_name > MST_SYM_EMPTY || !required->terms.n)
        return pod->spec.node_name;
    const mst_requirements *fields = &required->terms.v[0].match_fields;
    return fields->n && fields->v[0].values.n ? fields->v[0].values.v[0] : MST_SYM_NONE;
}

/* UINT32_MAX when the pod has no place in the set. */
static uint32_t find_slot(const struct mst_reconciler *r, struct mst_set_state *state,
                          const struct mst_pod *pod)
{
    const struct mst_pod_set *set = state->set;
    const struct mst_str name = pod->meta.name;
    struct mst_str text = MST_STR_NONE;
    uint64_t node;
    int64_t index;
    switch (set->identity) {
    case MST_PODS_ANONYMOUS: return mst_slot_first_free(state);
    case MST_PODS_PER_NODE:
        text = mst_sym_str(r->api.syms, target_node(pod));
        return text.n && mst_map_get(&r->node_ids, text, &node) ? (uint32_t)node : UINT32_MAX;
    case MST_PODS_INDEXED:
        text = mst_label_text(r->api.syms, &pod->meta, MST_JOB_INDEX);
        if (!text.n)
            text = mst_meta_annotation(&pod->meta, MST_JOB_INDEX);
        if (!text.n)
            return mst_slot_first_free(state);
        break;
    case MST_PODS_ORDINAL:
        if (set->unnumbered)
            return mst_str_eq(name, set->prefix) ? 0 : UINT32_MAX;
        if (name.n > set->prefix.n + 1 && memcmp(name.p, set->prefix.p, set->prefix.n) == 0)
            text = (struct mst_str){ name.p + set->prefix.n + 1, name.n - set->prefix.n - 1 };
        break;
    }
    if (!text.n || !mst_str_int64(text, &index) || index < set->first_index ||
        index - set->first_index >= MST_EXPANSION_PODS_MAX)
        return UINT32_MAX;
    return (uint32_t)(index - set->first_index);
}

static bool awaits_removal(const struct mst_pod_set *set)
{
    return set->await_removal || set->identity == MST_PODS_ORDINAL;
}

static mst_slot_state state_of(const struct mst_reconciler *r, const struct mst_pod_set *set,
                               const struct mst_pod *pod)
{
    const struct mst_str phase = mst_sym_str(r->api.syms, pod->status.phase);
    if (mst_str_is(phase, "Succeeded"))
        return MST_SLOT_DONE;
    if (mst_str_is(phase, "Failed"))
        return MST_SLOT_FREE;
    if (pod->meta.deleted.set)
        return awaits_removal(set) ? MST_SLOT_TERMINATING : MST_SLOT_FREE;
    return pod->spec.node_name > MST_SYM_EMPTY ? MST_SLOT_RUNNING : MST_SLOT_PENDING;
}

static bool is_disrupted(const struct mst_pod *pod)
{
    for (uint32_t i = 0; i < pod->status.conditions.n; i++)
        if (mst_str_is(pod->status.conditions.v[i].type, "DisruptionTarget"))
            return mst_str_is(pod->status.conditions.v[i].status, "True");
    return false;
}

/* A failed pod is kept until its replacement exists, because only pods carry an index's counts. */
static void inherit_failures(const struct mst_reconciler *r, struct mst_set_state *state,
                             const struct mst_pod *pod)
{
    const uint32_t index = find_slot(r, state, pod);
    if (index == UINT32_MAX || mst_slot_at(state, index)->state != MST_SLOT_FREE)
        return;
    struct mst_pod_exit end = { .disrupted = is_disrupted(pod) };
    MST_EACH_ITEM (container, pod->status.container_statuses) {
        if (end.code)
            break;
        end.container = container->name;
        end.code = container->exit_code;
    }
    struct mst_slot next = state->slots.v[index];
    mst_progress_read_pod(&next, pod);
    if (mst_failure_action_for(state->set->failure_rules, end) == MST_FAILURE_IGNORE)
        next.ignored++;
    else
        next.failures++;
    struct mst_slot *slot = &state->slots.v[index];
    if (next.failures + next.ignored > slot->failures + slot->ignored)
        *slot = next;
}

static struct mst_pod_place adopt(struct mst_reconciler *r, const struct mst_pod *pod)
{
    struct mst_set_state *state = find_set(r, &pod->meta);
    struct mst_pod_place place = { state, .slot = UINT32_MAX };
    if (!state)
        return place;
    const mst_slot_state now = state_of(r, state->set, pod);
    const bool replica = !state->set->job && state->set->identity != MST_PODS_ORDINAL;
    if (now == MST_SLOT_FREE && state->set->backoff_limit_per_index.set &&
        !mst_is_untracked_victim(pod))
        inherit_failures(r, state, pod);
    if (now == MST_SLOT_FREE || (now == MST_SLOT_DONE && replica))
        return place;
    const uint32_t slot = find_slot(r, state, pod);
    if (slot == UINT32_MAX || mst_slot_at(state, slot)->state != MST_SLOT_FREE)
        return place;
    place.slot = slot;
    mst_progress_read_pod(&state->slots.v[slot], pod);
    r->workloads[state->workload].status.adopted++;
    const mst_sym revision =
        mst_labels_get(pod->meta.labels, mst_sym_of(r->api.syms, MST_STR("pod-template-hash")));
    state->rolling |= state->revision != MST_SYM_NONE && revision != state->revision;
    state->revision = revision;
    const char *annotation = state->set->group_annotation;
    const struct mst_str group =
        annotation ? mst_meta_annotation(&pod->meta, annotation) : pod->spec.group_name;
    /* An older pod without the annotation is no reason to withhold the group from new ones. */
    if (!state->serial && (group.n || !annotation))
        state->group = group.n ? group : MST_STR("");
    state->started = true;
    mst_reconciler_enqueue(r, state->workload);
    return place;
}

/* ---- lost pods ---- */

int64_t mst_job_backoff_ns(uint32_t failures)
{
    mst_assert(failures > 0);
    const int seconds = BACKOFF_S << MST_MIN(failures - 1, (uint32_t)BACKOFF_DOUBLINGS_MAX);
    return MST_MIN(seconds, BACKOFF_MAX_S) * MST_NS_PER_S;
}

/* The pod garbage collector sets DisruptionTarget on such pods. */
static bool lost_its_node(const struct mst_reconciler *r, const struct mst_pod *pod)
{
    const struct mst_str name = mst_sym_str(r->api.syms, pod->spec.node_name);
    uint64_t id;
    return name.n && mst_map_get(&r->node_ids, name, &id) && !r->nodes.v[id].live;
}

static const char *limit_text(const struct mst_reconciler *r, const struct mst_pod_set *set,
                              const struct mst_pod *pod, bool disrupted)
{
    const bool failed =
        !disrupted && mst_str_is(mst_sym_str(r->api.syms, pod->status.phase), "Failed");
    const bool by_kubelet = pod->status.reason.n || pod->status.container_statuses.n;
    if (failed && !by_kubelet && pod->spec.active_deadline_s.set)
        return "failed: its pods ran into their activeDeadlineSeconds";
    if (set->failure)
        return set->failure;
    return failed ? "failed: more of its pods failed than backoffLimit allows"
                  : "failed: it lost more pods than backoffLimit allows; with restartPolicy: "
                    "Never, a podFailurePolicy can "
                    "ignore DisruptionTarget";
}

static void fail_by_policy(const struct mst_reconciler *r, struct mst_set_state *state,
                           const struct mst_meta *pod, struct mst_pod_exit end)
{
    const struct mst_str ns = mst_sym_str(r->api.syms, pod->namespace_);
    const struct mst_str name =
        mst_arena_printf(r->api.arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(pod->name));
    state->failure = NULL; /* The Job controller checks the policy before the limits. */
    mst_set_fail(state, mst_end_by_policy(state->set->failure_rules, end, name, r->api.arena),
                 end.disrupted ? "failed: its podFailurePolicy ends it on a disruption"
                               : "failed: its podFailurePolicy ends it on a pod's exit code");
}

static void count_failure(struct mst_reconciler *r, struct mst_pod_place place,
                          const struct mst_pod *pod, int64_t now_ns)
{
    struct mst_set_state *state = place.state;
    const struct mst_pod_set *set = state->set;
    struct mst_slot *slot = &state->slots.v[place.slot];
    const bool disrupted = is_disrupted(pod) || lost_its_node(r, pod);
    const struct mst_pod_exit disruption = { .disrupted = true };
    const struct mst_pod_exit end = disrupted ? disruption : slot->exit;
    const mst_failure_action action = mst_failure_action_for(set->failure_rules, end);
    struct mst_workload_state *workload = &r->workloads[state->workload];
    if (set->backoff_limit_per_index.set)
        slot->not_before_ns = now_ns + mst_job_backoff_ns(slot->failures + slot->ignored + 1);
    else
        state->not_before_ns = now_ns + mst_job_backoff_ns(++state->failure_streak);
    if (action == MST_FAILURE_IGNORE) {
        slot->ignored++;
        return;
    }
    slot->failures++;
    if (action == MST_FAILURE_FATAL) {
        fail_by_policy(r, state, &pod->meta, end);
    } else if (++state->failures > set->backoff_limit) {
        mst_set_fail(state, mst_end_backoff_limit, limit_text(r, set, pod, disrupted));
    } else if (set->backoff_limit_per_index.set &&
               (slot->failures > set->backoff_limit_per_index.value ||
                action == MST_FAILURE_INDEX)) {
        mst_set_fail_index(state, place.slot);
        state->lost_index = true;
        /* Stored indexes are reported only together with one that fails in the run. */
        workload->status.failed_indexes =
            MST_MAX(workload->status.failed_indexes + 1, state->failed_indexes);
    }
}

static void restart_sets(struct mst_workload_state *workload, const struct mst_pod_set *set)
{
    for (uint32_t i = 0; i < set->restart_count; i++)
        workload->sets.v[set->restart_first + i]->recreate = true;
}

void mst_reconciler_crash(struct mst_reconciler *r, uint32_t id, struct mst_str container,
                          int64_t exit_code, bool restarts)
{
    struct mst_set_state *state = id < r->pods.n ? r->pods.v[id].state : NULL;
    if (!state || !state->current || r->pods.v[id].slot == UINT32_MAX)
        return;
    const struct mst_pod_set *set = state->set;
    struct mst_workload_state *workload = &r->workloads[state->workload];
    if (!restarts)
        state->slots.v[r->pods.v[id].slot].exit =
            (struct mst_pod_exit){ .container = container, .code = exit_code };
    if (restarts && set->restarts_on_crash)
        restart_sets(workload, set);
    if (restarts && set->job && !set->failure && ++state->container_restarts >= set->backoff_limit)
        mst_set_fail(state, mst_end_backoff_limit,
                     "failed: its containers restarted as often as backoffLimit allows");
    mst_reconciler_enqueue(r, state->workload);
}

static void count_terminating(struct mst_reconciler *r, struct mst_pod_place *place,
                              bool terminating)
{
    if (!place->state || place->terminating == terminating)
        return;
    struct mst_workload_state *workload = &r->workloads[place->state->workload];
    place->terminating = terminating;
    mst_assert(terminating || workload->status.terminating);
    workload->status.terminating += terminating ? 1 : UINT32_MAX;
    place->state->terminating += terminating ? 1 : UINT32_MAX;
    const bool awaited =
        workload->restarting || workload->status.failed || workload->status.succeeded;
    if ((awaited && !workload->status.terminating) || place->state->restarting)
        mst_reconciler_enqueue(r, place->state->workload);
}

/* Such a Job completes while the pod still terminates, and then counts it no more. */
static bool completes_without(const struct mst_workload_state *w, const struct mst_set_state *state)
{
    return state->set->work_queue && state->set->await_removal &&
           (state->counts[MST_SLOT_DONE] || mst_progress_successes(w->status.plan)) &&
           !state->counts[MST_SLOT_PENDING] && !state->counts[MST_SLOT_RUNNING];
}

static void lose(struct mst_reconciler *r, struct mst_pod_place place, const struct mst_pod *pod,
                 mst_slot_state from, int64_t now_ns)
{
    struct mst_workload_state *workload = &r->workloads[place.state->workload];
    const struct mst_pod_set *set = place.state->set;
    struct mst_slot *slot = &place.state->slots.v[place.slot];
    slot->lost = true;
    if (slot->deleted || !place.state->current)
        return;
    slot->not_before_ns = now_ns;
    mst_endings_note_loss(workload, place.state, now_ns);
    if (from != MST_SLOT_TERMINATING)
        restart_sets(workload, set);
    if (!set->job || slot->state != MST_SLOT_FREE)
        return;
    if (from == MST_SLOT_TERMINATING && completes_without(workload, place.state))
        return;
    if (mst_is_untracked_victim(pod)) /* Only tracked pods pass an index's counts on. */
        slot->failures = slot->ignored = 0;
    else
        count_failure(r, place, pod, now_ns);
}

void mst_reconciler_pod(struct mst_reconciler *r, uint32_t id, const struct mst_pod *pod,
                        bool removed, int64_t now_ns)
{
    while (r->pods.n <= id)
        mst_vec_push(&r->pods, (struct mst_pod_place){ 0 });
    if (!r->pods.v[id].state && !removed) {
        r->pods.v[id] = r->creating.state ? r->creating : adopt(r, pod);
        r->creating.state = NULL;
    }
    const bool ended =
        removed || mst_word_in(mst_sym_str(r->api.syms, pod->status.phase), "Succeeded Failed");
    count_terminating(r, &r->pods.v[id], pod->meta.deleted.set && !ended);
    const struct mst_pod_place place = r->pods.v[id];
    if (removed)
        r->pods.v[id].state = NULL;
    if (!place.state || place.slot == UINT32_MAX)
        return;
    struct mst_slot *slot = mst_slot_at(place.state, place.slot);
    const mst_slot_state from = slot->state;
    const mst_slot_state to = removed ? MST_SLOT_FREE : state_of(r, place.state->set, pod);
    mst_assert(from == MST_SLOT_FREE || slot->pod == id);
    if (from == to)
        return;
    const struct mst_str exclusive = place.state->set->exclusive;
    if (exclusive.n && !removed) {
        slot->node = pod->spec.node_name;
        slot->domain = mst_labels_get(pod->spec.node_selector, mst_sym_of(r->api.syms, exclusive));
    }
    mst_slot_move(place.state, place.slot, to);
    if (from == MST_SLOT_FREE) {
        slot->pod = id;
        slot->deleted = false;
        slot->exit = (struct mst_pod_exit){ 0 };
    } else if (to == MST_SLOT_FREE || to == MST_SLOT_TERMINATING) {
        lose(r, place, pod, from, now_ns);
    }
    if (to == MST_SLOT_DONE) {
        place.state->successes += from != MST_SLOT_FREE;
        place.state->failure_streak = 0;
        place.state->not_before_ns = 0;
        r->workloads[place.state->workload].ended |= place.state->set->ends_others;
    }
    if (to == MST_SLOT_DONE || to == MST_SLOT_FREE)
        r->pods.v[id].slot = UINT32_MAX;
    struct mst_workload_state *workload = &r->workloads[place.state->workload];
    const bool got_ready = to == MST_SLOT_RUNNING && mst_endings_note_start(workload);
    /* A binding matters only while pods wait for others, or a RayJob for its head. */
    const bool waits = workload->status.withheld || workload->head_due_ns ||
                       from == MST_SLOT_FREE || (exclusive.n && !place.slot);
    if (to != MST_SLOT_PENDING && (to != MST_SLOT_RUNNING || waits || got_ready))
        mst_reconciler_enqueue(r, place.state->workload);
}

uint32_t mst_reconciler_owner(const struct mst_reconciler *r, uint32_t pod)
{
    return pod < r->pods.n && r->pods.v[pod].state ? r->pods.v[pod].state->workload
                                                   : MST_WORKLOAD_NONE;
}

const struct mst_pod_set *mst_reconciler_set(const struct mst_reconciler *r, uint32_t pod)
{
    return pod < r->pods.n && r->pods.v[pod].state ? r->pods.v[pod].state->set : NULL;
}

struct mst_index_failures mst_reconciler_worst_index(const struct mst_reconciler *r,
                                                     uint32_t workload, uint32_t set)
{
    mst_assert(workload < r->workload_count && set < r->workloads[workload].sets.n);
    const struct mst_set_state *state = r->workloads[workload].sets.v[set];
    struct mst_index_failures worst = { 0 };
    for (uint32_t i = 0; i < state->slots.n; i++)
        if (state->slots.v[i].state != MST_SLOT_DONE && state->slots.v[i].failures > worst.failures)
            worst = (struct mst_index_failures){ i, state->slots.v[i].failures };
    return worst;
}

void mst_reconciler_node(struct mst_reconciler *r, const struct mst_node *node, bool removed,
                         bool settled)
{
    uint64_t id = r->nodes.n;
    if (!mst_map_get(&r->node_ids, node->meta.name, &id)) {
        mst_map_set(&r->node_ids, node->meta.name, id);
        mst_vec_push(&r->nodes, (struct mst_known_node){ 0 });
    }
    r->nodes.v[id] = (struct mst_known_node){ .name = mst_sym_of(r->api.syms, node->meta.name),
                                              .labels = node->meta.labels,
                                              .taints = node->taints.v,
                                              .taint_count = node->taints.n,
                                              .live = !removed,
                                              .settled = settled };
    for (uint32_t i = 0; i < r->daemons.n; i++)
        mst_reconciler_enqueue(r, r->daemons.v[i]->workload);
}
