/*
 * resizes.c - tracks deferred resizes, starts their evictions and reports the outcome.
 *
 * Invariants: an entry names a live, assigned pod. Such a pod gets no binding, nomination or
 *             PodScheduled condition, and has at most one eviction in flight.
 */
#include "resize/resizes.h"

#include "api/api.h"
#include "cluster/aside.h"
#include "effects/effects.h"
#include "effects/evict.h"
#include "effects/requeue.h"
#include "framework/gate_history.h"
#include "preempt/resize.h"

#define EVALUATED "SchedulerEvaluationCompleted"
#define SECOND_NS INT64_C(1000000000)

enum {
    NODE_DISABLES = 1,  /* spec.podPreemptionPolicy.disableResizePreemption is not empty */
    NODE_HANDSHAKE = 2, /* its kubelet removes EVALUATED to request another evaluation */
    HANDSHAKE_MINOR = 38,
    BACKOFF_MAX_S = 3600,
};

struct mst_resize {
    uint32_t pod;
    struct mst_resize_amounts granted, lack; /* The last evaluation found that lack. */
    bool enabled;                            /* it is ours, and the feature is on for its node */
    bool evaluated;                          /* it has the condition EVALUATED */
    bool stale;                              /* due even if the node is unchanged */
    uint64_t flags, stamp; /* of its node; the stamp is that of the last evaluation */
    int64_t not_before_ns, backoff_s;
    struct mst_buf reported; /* the message of the last Event */
};

struct mst_resizes {
    MST_VEC(struct mst_resize *) pods; /* by descending priority, then arrival */
    struct mst_map node_flags;         /* by name; only nodes that have a flag */
};

static uint32_t index_of(const struct mst_resizes *resizes, uint32_t pod)
{
    uint32_t i = 0;
    while (i < resizes->pods.n && resizes->pods.v[i]->pod != pod)
        i++;
    return i;
}

static void free_resize(struct mst_resize *r)
{
    mst_buf_done(&r->reported);
    mst_free(r);
}

/* ---- events ---- */

/* Makes the resizes on a node due, and rereads the node's flags. */
static void refresh(struct mst_engine *engine, mst_sym node)
{
    uint64_t flags = 0;
    (void)mst_map_get(&engine->resizes->node_flags, mst_sym_str(engine->syms, node), &flags);
    const struct mst_gates *gates = &engine->config->gates;
    const bool on = gates->on[MST_GATE_InPlacePodVerticalScalingSchedulerPreemption] &&
                    (!gates->resize_by_kubelet || (flags & NODE_HANDSHAKE));
    for (uint32_t i = 0; i < engine->resizes->pods.n; i++) {
        struct mst_resize *r = engine->resizes->pods.v[i];
        const struct mst_pod_row *p = &engine->cluster.pods.v[r->pod];
        if (p->node_name != node)
            continue;
        r->flags = flags;
        r->enabled = on && p->profile < engine->framework_count;
        r->stale = true;
    }
}

void mst_resizes_retry(struct mst_engine *engine)
{
    for (uint32_t i = 0; i < engine->resizes->pods.n; i++)
        engine->resizes->pods.v[i]->stale = true;
}

uint32_t mst_resizes_waiting(const struct mst_engine *engine)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < engine->resizes->pods.n; i++)
        n += engine->resizes->pods.v[i]->enabled && engine->resizes->pods.v[i]->reported.n;
    return n;
}

static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                     bool added)
{
    (void)added;
    const bool handshake = mst_kubernetes_minor(node->kubelet_version) >= HANDSHAKE_MINOR;
    const uint32_t flags =
        (node->resize_disablers.n ? NODE_DISABLES : 0) | (handshake ? NODE_HANDSHAKE : 0);
    if (flags)
        (void)mst_map_set(&engine->resizes->node_flags, node->meta.name, flags);
    else
        (void)mst_map_delete(&engine->resizes->node_flags, node->meta.name);
    if (engine->resizes->pods.n)
        refresh(engine, engine->cluster.nodes.name[row]);
}

static void node_removed(struct mst_engine *engine, uint32_t row)
{
    (void)mst_map_delete(&engine->resizes->node_flags,
                         mst_sym_str(engine->syms, engine->cluster.nodes.name[row]));
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_resizes *resizes = engine->resizes;
    uint32_t i = index_of(resizes, row);
    if (i == resizes->pods.n)
        return;
    free_resize(resizes->pods.v[i]);
    for (resizes->pods.n--; i < resizes->pods.n; i++)
        resizes->pods.v[i] = resizes->pods.v[i + 1];
    refresh(engine, engine->cluster.pods.v[row].node_name);
}

static struct mst_resize *find_or_add(struct mst_engine *engine, uint32_t row)
{
    struct mst_resizes *resizes = engine->resizes;
    const struct mst_pod_row *pods = engine->cluster.pods.v;
    uint32_t i = index_of(resizes, row);
    if (i < resizes->pods.n)
        return resizes->pods.v[i];
    struct mst_resize *r = mst_calloc(1, sizeof(*r));
    *r = (struct mst_resize){ .pod = row, .not_before_ns = INT64_MIN };
    mst_vec_push(&resizes->pods, r);
    for (; i > 0 && pods[resizes->pods.v[i - 1]->pod].priority < pods[row].priority; i--)
        resizes->pods.v[i] = resizes->pods.v[i - 1];
    resizes->pods.v[i] = r;
    return r;
}

static const struct mst_condition *condition_of(const struct mst_pod *pod, struct mst_str type)
{
    for (uint32_t i = 0; i < pod->status.conditions.n; i++)
        if (mst_str_eq(pod->status.conditions.v[i].type, type))
            return &pod->status.conditions.v[i];
    return NULL;
}

static struct mst_resize_amounts granted_to(struct mst_engine *engine, const struct mst_pod *pod)
{
    struct mst_resize_amounts amounts = { 0 };
    mst_requests list;
    mst_pod_requests(engine->syms, pod, mst_usage_mode(&engine->cluster, pod) | MST_REQUEST_GRANTED,
                     &engine->arena, &list);
    for (uint32_t i = 0; i < list.n; i++) {
        if (list.v[i].name == engine->cluster.nodes.resource_name[MST_RES_CPU])
            amounts.cpu_milli = list.v[i].amount;
        else if (list.v[i].name == engine->cluster.nodes.resource_name[MST_RES_MEMORY])
            amounts.memory = list.v[i].amount;
    }
    return amounts;
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *object,
                    bool added)
{
    const struct mst_pod *pod = &object->u.pod;
    (void)added;
    if (!engine->cluster.pods.v[row].assigned)
        return;
    if (!mst_pod_resize_is(pod, "Deferred")) {
        pod_removed(engine, row);
        return;
    }
    const struct mst_condition *evaluated = condition_of(pod, MST_STR(EVALUATED));
    struct mst_resize *r = find_or_add(engine, row);
    r->granted = granted_to(engine, pod);
    r->evaluated = evaluated && mst_str_is(evaluated->status, "True");
    refresh(engine, pod->spec.node_name);
}

/* ---- evaluation ---- */

static void lower_to_granted(const void *ctx, uint32_t pod, struct mst_resize_amounts *amounts)
{
    const struct mst_engine *engine = ctx;
    const uint32_t i = index_of(engine->resizes, pod);
    if (i < engine->resizes->pods.n)
        *amounts = engine->resizes->pods.v[i]->granted;
}

static void report_failure(struct mst_engine *engine, struct mst_resize *r, struct mst_str reason)
{
    if (mst_str_eq(mst_buf_span(&r->reported), reason))
        return;
    r->reported.n = 0;
    mst_buf_str(&r->reported, reason);
    const struct mst_str node = mst_sym_str(engine->syms, engine->cluster.pods.v[r->pod].node_name);
    mst_effect_event(engine, r->pod, true, "FailedScheduling", "Scheduling",
                     mst_arena_printf(&engine->arena, "resize is deferred on node %.*s: %.*s",
                                      MST_ARG(node), MST_ARG(reason)));
}

static void report_fit(struct mst_engine *engine, struct mst_resize *r)
{
    r->reported.n = 0;
    if (!(r->flags & NODE_HANDSHAKE))
        return;
    const struct mst_cond condition = {
        .status = MST_STR("True"),
        .reason = MST_STR("DeferredPodResize"),
        .message = MST_STR("the resize fits on the node"),
        .observed_generation = engine->cluster.pods.v[r->pod].generation,
        .last_transition = mst_effect_time(engine),
    };
    struct mst_effect *e = mst_effect_add(engine, MST_EFFECT_POD_STATUS, MST_KIND_POD, r->pod);
    e->condition_set = true;
    e->condition = mst_effect_condition(engine, EVALUATED, &condition);
    r->evaluated = true;
}

static void evaluate(struct mst_engine *engine, struct mst_resize *r)
{
    if (r->flags & NODE_DISABLES) {
        report_failure(engine, r, MST_STR("node had resize preemption disabled"));
        return;
    }
    const struct mst_framework *fw = &engine->frameworks[engine->cluster.pods.v[r->pod].profile];
    const struct mst_preempt x = mst_engine_preempt(engine, fw);
    const struct mst_resize_request request = { r->pod, lower_to_granted, engine };
    struct mst_preemption preemption;
    mst_mark_begin(engine->marks, MST_PART_RESIZE);
    const struct mst_resize_amounts lack = mst_preempt_resize(&x, &request, &preemption);
    mst_mark_sample(engine->marks, MST_PART_RESIZE,
                    &(struct mst_sample){ .code = preemption.code, .yes = !mst_resize_fits(lack) });
    /* The pause bounds the work on a busy node. A mere new stamp must not delay a real change. */
    if (lack.cpu_milli != r->lack.cpu_milli || lack.memory != r->lack.memory)
        r->not_before_ns = engine->now_ns + SECOND_NS;
    r->lack = lack;
    if (mst_resize_fits(lack)) {
        report_fit(engine, r);
        return;
    }
    const char *what = !lack.memory ? "cpu" : !lack.cpu_milli ? "memory" : "cpu and memory";
    const struct mst_str text =
        mst_arena_printf(&engine->arena, "Insufficient %s. preemption: %.*s", what,
                         MST_ARG(preemption.message));
    report_failure(engine, r, text);
    if (preemption.code != MST_SUCCESS)
        return;
    const struct mst_preemptor preemptor = {
        .entity = mst_pod_ref(r->pod), .fw = fw, .fit_text = text, .resize = true
    };
    mst_engine_evict_begin(engine, &preemptor, &preemption);
    mst_engine_evict(engine, &preemptor, &preemption);
    /* A failed eviction changes nothing on the node, so check again after a backoff. */
    const int64_t max_s = MST_MIN(engine->config->max_backoff_s, (int64_t)BACKOFF_MAX_S);
    r->backoff_s = MST_MAX(2 * r->backoff_s, engine->config->initial_backoff_s);
    r->backoff_s = MST_MIN(r->backoff_s, max_s);
    r->not_before_ns = engine->now_ns + r->backoff_s * SECOND_NS;
    r->stale = true;
}

static int64_t due_ns(const struct mst_engine *engine, const struct mst_resize *r)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[r->pod];
    mst_assert(p->live && p->assigned);
    if (!r->enabled || (r->evaluated && (r->flags & NODE_HANDSHAKE)) || p->node == MST_ROW_NONE ||
        p->deleting || p->evictions ||
        (!r->stale && r->stamp == engine->cluster.nodes.stamp[p->node]))
        return INT64_MAX;
    const int64_t back_ns = mst_aside_until(&engine->cluster, mst_pod_ref(r->pod));
    if (back_ns)
        return back_ns;
    return mst_evictions_run_for(engine, p->uid) ? INT64_MAX : r->not_before_ns;
}

static void before_pop(struct mst_engine *engine)
{
    if (!engine->resizes->pods.n)
        return;
    for (uint32_t i = 0; i < engine->resizes->pods.n; i++) {
        struct mst_resize *r = engine->resizes->pods.v[i];
        if (due_ns(engine, r) > engine->now_ns)
            continue;
        mst_focus_on(engine, mst_pod_ref(r->pod));
        r->stale = false;
        r->stamp = engine->cluster.nodes.stamp[engine->cluster.pods.v[r->pod].node];
        evaluate(engine, r);
        mst_arena_reset(&engine->arena);
    }
    mst_engine_tell_freed(engine);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    int64_t deadline_ns = INT64_MAX;
    for (uint32_t i = 0; i < engine->resizes->pods.n; i++) {
        const int64_t at_ns = due_ns(engine, engine->resizes->pods.v[i]);
        deadline_ns = MST_MIN(deadline_ns, at_ns);
    }
    return MST_MAX(deadline_ns, now_ns);
}

static bool init(struct mst_engine *engine)
{
    engine->resizes = mst_calloc(1, sizeof(*engine->resizes));
    return true;
}

static void done(struct mst_engine *engine)
{
    struct mst_resizes *resizes = engine->resizes;
    for (uint32_t i = 0; i < resizes->pods.n; i++)
        free_resize(resizes->pods.v[i]);
    mst_vec_done(&resizes->pods);
    mst_map_done(&resizes->node_flags);
    mst_free(engine->resizes);
}

const struct mst_policy mst_resizes_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .node_set = node_set,
    .node_removed = node_removed,
    .before_pop = before_pop,
};
