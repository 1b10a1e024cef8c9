/*
 * reconcile.c - brings the pods of a workload in line with its plan.
 */
#include "codec/doc.h"
#include "controllers/reconcile_internal.h"

struct sync {
    struct mst_reconciler *r;
    struct mst_workload_state *workload;
    int64_t now_ns, wake_ns;
};

struct mst_reconciler *mst_reconciler_new(const struct mst_api *api, uint32_t workload_count,
                                          const struct mst_reconciler_driver *driver)
{
    struct mst_reconciler *r = mst_calloc(1, sizeof(*r));
    r->api = *api;
    r->driver = *driver;
    r->workloads = mst_calloc(workload_count, sizeof(*r->workloads));
    r->workload_count = workload_count;
    return r;
}

void mst_reconciler_free(struct mst_reconciler *r)
{
    if (!r)
        return;
    for (uint32_t i = 0; i < r->workload_count; i++) {
        mst_vec_done(&r->workloads[i].sets);
        mst_vec_done(&r->workloads[i].retired);
    }
    for (uint32_t i = 0; i < r->sets.n; i++) {
        mst_vec_done(&r->sets.v[i]->slots);
        mst_free(r->sets.v[i]);
    }
    mst_free(r->workloads);
    mst_vec_done(&r->sets);
    mst_vec_done(&r->daemons);
    mst_vec_done(&r->adopters);
    mst_vec_done(&r->pods);
    mst_vec_done(&r->nodes);
    mst_vec_done(&r->queue);
    mst_map_done(&r->set_ids);
    mst_map_done(&r->node_ids);
    mst_arena_done(&r->scratch);
    mst_free(r);
}

void mst_reconciler_enqueue(struct mst_reconciler *r, uint32_t workload)
{
    mst_assert(workload < r->workload_count);
    if (!r->workloads[workload].queued)
        mst_vec_push(&r->queue, workload);
    r->workloads[workload].queued = true;
}

bool mst_reconciler_busy(const struct mst_reconciler *r)
{
    return r->queue_head < r->queue.n;
}

struct mst_workload_status mst_reconciler_status(const struct mst_reconciler *r, uint32_t workload)
{
    mst_assert(workload < r->workload_count);
    return r->workloads[workload].status;
}

/* ---- plans ---- */

static struct mst_set_state *state_for(struct mst_reconciler *r, uint32_t workload,
                                       const struct mst_pod_set *set)
{
    const struct mst_workload_status *status = &r->workloads[workload].status;
    uint64_t id;
    struct mst_set_state *old = mst_map_get(&r->set_ids, set->key, &id) ? r->sets.v[id] : NULL;
    const bool is_own = old && old->workload == workload && !old->current;
    if (is_own && !old->orphaned)
        return old;
    struct mst_set_state *state = mst_calloc(1, sizeof(*state));
    if (is_own) /* The new pods get new names. */
        state->serial = old->serial;
    state->set = set;
    state->workload = workload;
    state->failures = set->failures_used;
    /* A success resets the back-off, and the status does not say which failures came after it. */
    if (!mst_progress_successes(status->plan))
        state->failure_streak = set->failures_used;
    mst_map_set(&r->set_ids, set->key, r->sets.n);
    mst_vec_push(&r->sets, state);
    if (set->identity == MST_PODS_PER_NODE)
        mst_vec_push(&r->daemons, state);
    if (status->plan->head.selector.set && !status->settled)
        mst_vec_push(&r->adopters, state);
    return state;
}

void mst_reconciler_workload(struct mst_reconciler *r, uint32_t workload,
                             const struct mst_plan *plan, bool settled)
{
    mst_reconciler_enqueue(r, workload);
    struct mst_workload_state *w = &r->workloads[workload];
    /* A stored template has the server's defaults and cannot be compared with a written one. */
    const bool comparable = !w->status.settled;
    for (uint32_t i = 0; i < w->sets.n; i++) {
        w->sets.v[i]->current = false;
        mst_vec_push(&w->retired, w->sets.v[i]);
        if (!plan) {
            mst_set_start_over(w, w->sets.v[i]);
            w->sets.v[i]->group = MST_STR_NONE;
            w->sets.v[i]->orphaned = w->sets.v[i]->set->job;
        }
    }
    w->sets.n = 0;
    if (!plan || plan->suspended) {
        w->submitted = false;
        w->head_due_ns = 0;
    }
    if (!plan) {
        w->status = (struct mst_workload_status){ .terminating = w->status.terminating };
        w->ended = w->restarting = false;
        w->restarts = 0;
        return;
    }
    w->status.plan = plan;
    w->status.settled = settled;
    if (!w->status.failed) /* This version may be able to create its pods. */
        w->status.failure = MST_STR_NONE;
    w->submitted |= plan->submitted && settled;
    for (uint32_t i = 0; i < plan->sets.n; i++) {
        const struct mst_pod_set *set = &plan->sets.v[i];
        struct mst_set_state *state = state_for(r, workload, set);
        if (comparable && !set->job && !mst_value_equal(state->set->template, set->template))
            state->recreate = true;
        state->set = set;
        state->current = state->changed = true;
        mst_vec_push(&w->sets, state);
    }
}

/* ---- deleting ---- */

static uint32_t active(const struct mst_set_state *state)
{
    return state->counts[MST_SLOT_PENDING] + state->counts[MST_SLOT_RUNNING];
}

static void delete_pod(const struct sync *s, struct mst_set_state *state, uint32_t index)
{
    struct mst_slot *slot = &state->slots.v[index];
    if (slot->state != MST_SLOT_PENDING && slot->state != MST_SLOT_RUNNING)
        return;
    slot->deleted = true;
    s->r->driver.delete_pod(s->r->driver.ctx, slot->pod);
}

/* Pending pods first, then from the highest index. */
static void scale_down(const struct sync *s, struct mst_set_state *state, uint32_t wanted)
{
    for (uint32_t i = state->slots.n; i > 0 && active(state) > wanted; i--)
        if (state->slots.v[i - 1].state == MST_SLOT_PENDING)
            delete_pod(s, state, i - 1);
    for (uint32_t i = state->slots.n; i > 0 && active(state) > wanted; i--)
        delete_pod(s, state, i - 1);
}

/* Deletes the pods of sets that left the plan, and the objects that no remaining set needs. */
static void collect_garbage(const struct sync *s)
{
    struct mst_workload_state *w = s->workload;
    MST_AUTO(mst_map) needed = { 0 }; /* by UID */
    for (uint32_t i = 0; i < w->sets.n; i++) {
        const struct mst_pod_set *set = w->sets.v[i]->set;
        for (size_t k = 0; k < MST_COUNT(set->objects); k++)
            if (set->objects[k])
                mst_map_set(&needed, mst_value_text(set->objects[k], "metadata.uid"), 0);
    }
    for (uint32_t i = 0; i < w->retired.n; i++) {
        struct mst_set_state *state = w->retired.v[i];
        if (!state->current)
            scale_down(s, state, 0);
        for (size_t k = 0; k < MST_COUNT(state->objects); k++) {
            const struct mst_value *object = state->objects[k];
            if (object && !mst_map_has(&needed, mst_value_text(object, "metadata.uid")))
                s->r->driver.remove(s->r->driver.ctx, object);
            state->objects[k] = NULL;
        }
    }
    w->retired.n = 0;
}

/* ---- exclusive topology ---- */

static bool is_follower(const struct mst_pod_set *set, uint32_t index)
{
    return set->exclusive.n && (index || !set->leader_affinity);
}

/* MST_SYM_NONE while the leader has no node with that label. */
static mst_sym leader_domain(const struct sync *s, const struct mst_pod_set *set)
{
    const struct mst_reconciler *r = s->r;
    const struct mst_set_state *leaders = s->workload->sets.v[set->leader_set];
    uint64_t node;
    if (!leaders->slots.n || leaders->slots.v[0].state != MST_SLOT_RUNNING ||
        leaders->slots.v[0].deleted || leaders->slots.v[0].node == MST_SYM_NONE ||
        !mst_map_get(&r->node_ids, mst_sym_str(r->api.syms, leaders->slots.v[0].node), &node))
        return MST_SYM_NONE;
    return mst_labels_get(r->nodes.v[node].labels, mst_sym_of(r->api.syms, set->exclusive));
}

static bool awaits_leader(const struct sync *s, const struct mst_pod_set *set, uint32_t index)
{
    return is_follower(set, index) && leader_domain(s, set) == MST_SYM_NONE;
}

/* JobSet deletes the followers that select another domain than that of a new leader. */
static void delete_strays(const struct sync *s, struct mst_set_state *state)
{
    const mst_sym domain = leader_domain(s, state->set);
    for (uint32_t i = 1; i < state->slots.n && domain != MST_SYM_NONE; i++)
        if (state->slots.v[i].domain != domain && state->slots.v[i].domain != MST_SYM_NONE)
            delete_pod(s, state, i);
}

/* ---- creating ---- */

static bool stop(const struct sync *s, struct mst_str reason)
{
    s->workload->status.failure =
        mst_arena_printf(s->r->api.arena, "cannot create its pods: %.*s", MST_ARG(reason));
    return false;
}

static bool create(const struct sync *s, const struct mst_value *manifest, bool update)
{
    const struct mst_str refusal = s->r->driver.create(s->r->driver.ctx, manifest, update);
    return !refusal.p || stop(s, refusal);
}

static bool create_pod(const struct sync *s, struct mst_set_state *state, uint32_t index)
{
    struct mst_reconciler *r = s->r;
    struct mst_arena *arena = r->api.arena;
    const struct mst_pod_set *set = state->set;
    const mst_sym ns = s->workload->status.plan->head.meta.namespace_;
    struct mst_pod_request request = { .index = index };
    if (set->blocked.n)
        return stop(s, set->blocked);
    if (set->backoff_limit_per_index.set) {
        request.failures = mst_slot_at(state, index)->failures;
        request.ignored = mst_slot_at(state, index)->ignored;
    }
    if (r->created++ >= MST_EXPANSION_PODS_MAX)
        return stop(s, mst_arena_printf(arena, "the limit of %d created pods is reached",
                                        MST_EXPANSION_PODS_MAX));
    for (;;) {
        request.name = mst_pod_set_name(set, index, state->serial++, arena);
        if (!r->driver.name_taken(r->driver.ctx, ns, request.name))
            break;
        if (set->identity == MST_PODS_ORDINAL)
            return stop(s,
                        mst_arena_printf(arena, "pod %.*s already exists", MST_ARG(request.name)));
    }
    if (r->driver.admit && !r->driver.admit(r->driver.ctx, state->workload, set, request.name)) {
        r->created--;
        s->workload->status.over_quota = true;
        return false;
    }
    if (set->identity == MST_PODS_PER_NODE)
        request.node = mst_sym_str(r->api.syms, r->nodes.v[index].name);
    if (is_follower(set, index))
        request.domain = mst_sym_str(r->api.syms, leader_domain(s, set));
    if (set->group_annotation || !mst_value_at(set->template, "spec.schedulingGroup"))
        request.group = state->group;
    if (set->claims) {
        MST_EACH_ELEMENT (claim, set->claims)
            if (!create(s, mst_pod_set_claim(set, claim, request.name, arena), false))
                return false;
    }
    r->creating = (struct mst_pod_place){ state, .slot = index };
    const bool created = create(s, mst_pod_set_pod(set, &request, arena), false);
    mst_assert(!created || !r->creating.state);
    r->creating.state = NULL;
    return created;
}

/* False, with a timer, while the slot or its set is backing off. */
static bool is_due(struct sync *s, const struct mst_set_state *state, const struct mst_slot *slot)
{
    const int64_t due_ns = MST_MAX(state->not_before_ns, slot->not_before_ns);
    if (due_ns > s->now_ns)
        s->wake_ns = MST_MIN(s->wake_ns, due_ns);
    return due_ns <= s->now_ns;
}

uint32_t mst_set_wanted_pods(const struct mst_set_state *state)
{
    const struct mst_pod_set *set = state->set;
    const uint32_t done = state->counts[MST_SLOT_DONE];
    if (state->succeeded)
        return 0;
    if (set->work_queue && done)
        return active(state);
    return MST_MIN(set->parallelism, set->total - MST_MIN(done, set->total));
}

static void scale(struct sync *s, struct mst_set_state *state)
{
    const struct mst_pod_set *set = state->set;
    const uint32_t end = set->identity == MST_PODS_ANONYMOUS ? UINT32_MAX : set->total;
    for (uint32_t i = state->slots.n; i > end; i--)
        delete_pod(s, state, i - 1);
    const uint32_t wanted = mst_set_wanted_pods(state);
    /* A stored update may surge by up to 100 %; a written version asks for its own replicas. */
    const bool surges = state->rolling && s->workload->status.plan->head.meta.resource_version.n;
    scale_down(s, state, surges ? 2 * wanted : wanted);
    uint32_t missing =
        wanted - MST_MIN(wanted, active(state) + state->counts[MST_SLOT_TERMINATING]);
    for (uint32_t i = mst_slot_first_free(state); i < end && missing && state->started; i++) {
        const struct mst_slot *slot = mst_slot_at(state, i);
        if (slot->state != MST_SLOT_FREE)
            continue;
        if (set->ordered && i > 0 && slot[-1].state != MST_SLOT_RUNNING &&
            slot[-1].state != MST_SLOT_DONE)
            break;
        if (awaits_leader(s, set, i))
            break;
        missing--;
        if (is_due(s, state, slot) && !create_pod(s, state, i))
            break;
    }
    s->workload->status.withheld += wanted - MST_MIN(wanted, active(state));
}

/* A Job with more completions than parallelism follows each success or failed index with a pod. */
static void continue_job(struct sync *s, struct mst_set_state *state)
{
    const struct mst_pod_set *set = state->set;
    const bool advanced = state->successes || state->lost_index;
    if (!set->job || set->work_queue || !advanced || set->total <= set->parallelism)
        return;
    /* The input may lack the pods that have succeeded. */
    const int64_t stored = mst_progress_successes(s->workload->status.plan);
    const int64_t done = MST_MAX(stored + state->successes + state->failed_indexes,
                                 (int64_t)state->counts[MST_SLOT_DONE]);
    int64_t missing = MST_MIN(set->total - done, (int64_t)set->parallelism) - active(state) -
                      state->counts[MST_SLOT_TERMINATING];
    for (uint32_t i = mst_slot_first_free(state); missing > 0 && i < set->total; i++) {
        const struct mst_slot *slot = mst_slot_at(state, i);
        if (slot->state != MST_SLOT_FREE)
            continue;
        missing--;
        if (is_due(s, state, slot) && !create_pod(s, state, i))
            return;
    }
}

static void replace_lost(struct sync *s, struct mst_set_state *state)
{
    for (uint32_t i = 0; i < state->slots.n && active(state) < state->set->parallelism; i++) {
        const struct mst_slot *slot = &state->slots.v[i];
        if (slot->state == MST_SLOT_FREE && slot->lost && !awaits_leader(s, state->set, i) &&
            is_due(s, state, slot) && !create_pod(s, state, i))
            return;
    }
    continue_job(s, state);
}

/* ---- DaemonSets ---- */

bool mst_daemon_selects_node(struct mst_syms *syms, const struct mst_pod_spec *spec,
                             mst_labels labels, mst_sym name)
{
    const struct mst_node_selector *required = &spec->node_affinity.required;
    if (spec->node_name > MST_SYM_EMPTY && spec->node_name != name)
        return false;
    for (uint32_t i = 0; i < spec->node_selector.n; i++)
        if (mst_labels_get(labels, spec->node_selector.v[i].key) != spec->node_selector.v[i].value)
            return false;
    for (uint32_t i = 0; i < required->terms.n; i++)
        if (mst_node_term_matches(syms, &required->terms.v[i], labels, name))
            return true;
    return !required->set;
}

static bool tolerates(const struct mst_api *api, const struct mst_pod_spec *spec,
                      const struct mst_known_node *node, const char *effect)
{
    for (uint32_t i = 0; i < node->taint_count; i++) {
        bool tolerated = !mst_str_is(mst_sym_str(api->syms, node->taints[i].effect), effect);
        for (uint32_t k = 0; k < spec->tolerations.n && !tolerated; k++)
            tolerated = mst_toleration_tolerates(api->syms, &spec->tolerations.v[k],
                                                 &node->taints[i], api->comparison);
        if (!tolerated)
            return false;
    }
    return true;
}

static void cover_nodes(struct sync *s, struct mst_set_state *state)
{
    const struct mst_reconciler *r = s->r;
    const struct mst_pod *pod = state->set->daemon;
    for (uint32_t i = 0; pod && i < r->nodes.n; i++) {
        const struct mst_known_node *node = &r->nodes.v[i];
        const struct mst_slot *slot = mst_slot_at(state, i);
        if (s->workload->status.settled && node->settled && !slot->lost)
            continue;
        if (!node->live ||
            !mst_daemon_selects_node(r->api.syms, &pod->spec, node->labels, node->name) ||
            !tolerates(&r->api, &pod->spec, node, "NoExecute"))
            delete_pod(s, state, i);
        else if (slot->state == MST_SLOT_FREE &&
                 tolerates(&r->api, &pod->spec, node, "NoSchedule") && is_due(s, state, slot) &&
                 !create_pod(s, state, i))
            return;
    }
}

/* ---- one sync ---- */

static bool is_met(const struct mst_workload_state *w, struct mst_dependency on)
{
    mst_assert(on.first + on.count <= w->sets.n);
    for (uint32_t k = on.count; k > 0; k--) { /* the last is ready last */
        const struct mst_set_state *other = w->sets.v[on.first + k - 1];
        if (mst_set_wanted_pods(other) >
            (on.complete ? 0 : other->counts[MST_SLOT_RUNNING] + on.spare))
            return false;
    }
    return true;
}

static bool dependencies_met(const struct mst_workload_state *w, const struct mst_pod_set *set)
{
    for (uint32_t i = 0; i < set->after.n; i++)
        if (is_met(w, set->after.v[i]) == set->after_any)
            return set->after_any;
    return !set->after_any || !set->after.n;
}

static bool create_shared_claims(const struct sync *s)
{
    const struct mst_plan *plan = s->workload->status.plan;
    for (uint32_t i = 0; i < plan->claims.n; i++)
        if (!create(s, plan->claims.v[i], false))
            return false;
    return true;
}

/* The cluster of a RayJob outlives the job's failure, and still replaces its pods. */
static bool outlives_failure(struct sync *s, const struct mst_pod_set *set)
{
    const int64_t until_ns = mst_set_kept_until(s->workload, set);
    if (!s->workload->status.failed || until_ns <= s->now_ns)
        return false;
    s->wake_ns = MST_MIN(s->wake_ns, until_ns);
    return true;
}

static bool sync_objects(const struct sync *s, struct mst_set_state *state)
{
    const struct mst_pod_set *set = state->set;
    for (size_t k = 0; k < MST_COUNT(set->objects); k++) {
        const struct mst_value *object = set->objects[k];
        if (k == MST_SET_GROUP && set->group_of_job && s->workload->status.plan->suspended)
            s->r->driver.remove(s->r->driver.ctx, object);
        else if (object && !create(s, object, true))
            return false;
        state->objects[k] = object;
    }
    return true;
}

static void sync_set(struct sync *s, struct mst_set_state *state)
{
    const struct mst_workload_status *status = &s->workload->status;
    const struct mst_pod_set *set = state->set;
    const bool stopped = status->failure.p && !outlives_failure(s, set);
    const bool ended = s->workload->ended || state->succeeded || (stopped && status->failed);
    if (state->recreate || ended || (status->plan->suspended && !status->settled)) {
        scale_down(s, state, 0);
        state->recreate = state->started = false;
    }
    if (stopped || ended || status->plan->finished || status->plan->head.meta.deleted.set)
        return;
    if (state->changed && !status->settled && state == s->workload->sets.v[0] &&
        !create_shared_claims(s))
        return;
    /* As in the Job controller, a workload that already has pods gets no new group. */
    if (state->changed && !status->settled && !state->group.p && !sync_objects(s, state))
        return;
    state->changed = false;
    if (status->plan->suspended)
        return;
    state->started = state->started || dependencies_met(s->workload, set);
    state->restarting &= state->terminating > 0;
    const bool restarting = s->workload->restarting || state->restarting;
    state->started &= !restarting;
    if (set->job && set->exclusive.n)
        delete_strays(s, state);
    if (set->identity == MST_PODS_PER_NODE)
        cover_nodes(s, state);
    else if (status->settled && !restarting)
        replace_lost(s, state);
    else if (!status->settled)
        scale(s, state);
}

static void report(const struct sync *s, uint32_t id)
{
    struct mst_workload_state *w = s->workload;
    MST_AUTO(mst_buf) indexes = { 0 };
    if (w->sets.n == 1)
        mst_progress_print_failed(w->sets.v[0], &indexes);
    w->status.ray_is_ready = w->submitted;
    w->status.restarted = w->restarts > 0;
    s->r->driver.report(s->r->driver.ctx, id, mst_buf_span(&indexes));
}

void mst_reconciler_sync(struct mst_reconciler *r, int64_t now_ns)
{
    mst_assert(mst_reconciler_busy(r));
    const uint32_t id = r->queue.v[r->queue_head++];
    struct mst_workload_state *w = &r->workloads[id];
    struct sync s = { .r = r, .workload = w, .now_ns = now_ns, .wake_ns = INT64_MAX };
    if (!mst_reconciler_busy(r))
        r->queue.n = r->queue_head = 0;
    w->queued = false;
    w->status.withheld = 0;
    w->status.over_quota = false;
    if (w->retired.n)
        collect_garbage(&s);
    struct mst_set_state *only = w->sets.n == 1 ? w->sets.v[0] : NULL;
    if (only && only->changed)
        mst_progress_read_indexes(only, w->status.plan);
    mst_endings_apply(w, now_ns, r->api.arena);
    if (w->head_due_ns)
        s.wake_ns = w->head_due_ns;
    if (w->restarting)
        for (uint32_t i = 0; i < w->sets.n; i++)
            scale_down(&s, w->sets.v[i], 0);
    w->restarting &= w->status.terminating > 0;
    for (uint32_t i = 0; i < w->sets.n; i++)
        sync_set(&s, w->sets.v[i]);
    const bool ray_changed = w->status.plan && w->submitted != w->status.ray_is_ready;
    w->status.failed |= only && only->failed_indexes && !mst_set_wanted_pods(only);
    if (w->status.failed || w->status.succeeded || w->status.failed_indexes || ray_changed)
        report(&s, id);
    if (s.wake_ns != INT64_MAX && s.wake_ns != w->wake_ns)
        r->driver.enqueue_at(r->driver.ctx, id, s.wake_ns);
    w->wake_ns = s.wake_ns;
}
