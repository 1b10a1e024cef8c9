/*
 * DynamicResources - keeps pods to nodes where their ResourceClaims can be allocated, prefers nodes
 * that satisfy earlier subrequests, and writes the allocations before the pod is bound.
 * Reads: the device store (dra/).  Requeue on: node, slice, class and claim changes.
 */
#include "plugins/dynamic_resources.h"

#include "config/plugin_args.h"
#include "dra/binding.h"
#include "framework/links.h"
#include "plugins/registry.h"

/* ---- DynamicResourcesArgs ---- */

/* The core has no clock, so filterTimeout is converted into steps of the search. */
enum { NS_PER_STEP = 2000, NS_PER_STEP_SHORT = 50000, STEPS_MIN = 1000, STEPS_MAX = 100000000 };
enum { ATTEMPT_STEPS_PER_SEARCH_STEP = 100 };

struct timeouts {
    int64_t filter_ns, binding_ns;
};

static struct timeouts read_args(const struct mst_args_reader *r, const struct mst_value *args)
{
    static const char *const fields[] = { "apiVersion", "kind", "filterTimeout", "bindingTimeout" };
    const struct mst_reading rd = mst_args_reading(r);
    struct timeouts t = { 10 * MST_NS_PER_S, 600 * MST_NS_PER_S };
    if (!args || !mst_cfg_object(&rd, args, r->path, fields, MST_COUNT(fields)))
        return t;
    if (mst_cfg_duration(&rd, args, r->path, "filterTimeout", &t.filter_ns) && t.filter_ns < 0)
        mst_cfg_invalid(&rd, args, mst_at_key(&rd, r->path, "filterTimeout"),
                        mst_cfg_duration_text(&rd, t.filter_ns), "must be zero or positive");
    if (mst_cfg_duration(&rd, args, r->path, "bindingTimeout", &t.binding_ns) &&
        t.binding_ns < MST_NS_PER_S)
        mst_cfg_invalid(&rd, args, mst_at_key(&rd, r->path, "bindingTimeout"),
                        mst_cfg_duration_text(&rd, t.binding_ns), "must be at least 1 second");
    return t;
}

static void check_args(const struct mst_args_reader *r, const struct mst_value *args)
{
    (void)read_args(r, args);
}

static void print_args(const struct mst_args_reader *r, const struct mst_value *args,
                       struct mst_json_writer *w)
{
    const struct timeouts t = read_args(r, args);
    mst_cfg_put_duration(w, "filterTimeout", t.filter_ns);
    mst_cfg_put_duration(w, "bindingTimeout", t.binding_ns);
}

static mst_rc init(const struct mst_view *view, const struct mst_value *args, void **ret_instance,
                   struct mst_err *err)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_args_run run;
    mst_args_begin(&run, view->syms, view->gates, &arena);
    const struct timeouts t = read_args(&run.reader, args);
    const mst_rc rc = mst_args_end(&run, err);
    if (rc)
        return rc;
    const int64_t step_ns = view->behaviour.short_device_search ? NS_PER_STEP_SHORT : NS_PER_STEP;
    const int64_t steps = t.filter_ns ? t.filter_ns / step_ns : STEPS_MAX;
    struct mst_device_profile *settings = mst_calloc(1, sizeof(*settings));
    *settings = (struct mst_device_profile){
        .enabled = true,
        .search_steps = MST_MAX(MST_MIN(steps, (int64_t)STEPS_MAX), (int64_t)STEPS_MIN),
        .binding_timeout_ns = t.binding_ns,
    };
    if (view->behaviour.bounded_device_work && t.filter_ns)
        settings->attempt_steps = settings->search_steps * ATTEMPT_STEPS_PER_SEARCH_STEP;
    if (view->cluster->devices)
        mst_devices_configure(view->cluster->devices, view->profile, *settings);
    *ret_instance = settings;
    return MST_OK;
}

/* ---- PreEnqueue, Filter, Score ---- */

static const struct mst_class *class_of(const struct mst_view *view, uint32_t pod)
{
    return mst_cluster_class(view->cluster, view->cluster->pods.v[pod].class_id);
}

static uint32_t sign(const void *instance, const struct mst_pod *pod)
{
    (void)instance;
    return pod->spec.claims.n ? 0 : MST_SIGNS_NOTHING;
}

static void pre_enqueue(const struct mst_view *view, const void *instance, uint32_t pod,
                        struct mst_arena *arena, struct mst_status *out)
{
    (void)instance;
    const struct mst_str refusal = mst_devices_refusal(class_of(view, pod));
    *out = (struct mst_status){ .code = MST_SUCCESS, .plugin = MST_ROW_NONE };
    /* A gated pod gets no condition, so an unavailable API is left for PreFilter to report. */
    if (!refusal.p || view->cluster->apis.unavailable & MST_KIND_BIT(MST_KIND_RESOURCE_CLAIM))
        return;
    out->code = MST_UNRESOLVABLE;
    out->reason = mst_arena_str(arena, refusal);
}

static uint64_t generation(const struct mst_view *view, const struct mst_class *klass)
{
    return view->cluster->pod_moved ? mst_devices_generation(view->cluster->devices, klass) : 0;
}

static bool is_advertised(const struct mst_nodes *nodes, uint32_t column)
{
    for (uint32_t row = 0; column != MST_RES_NONE && row < nodes->count; row++)
        if (nodes->allocatable[column][row] > 0)
            return true;
    return false;
}

/* Without DeviceClasses, an extended resource is still placed on the nodes that advertise it. */
static mst_kinds needs_lists(const struct mst_view *view, const void *instance,
                             const struct mst_class *klass)
{
    const mst_kinds unreadable = view->cluster->apis.unreadable;
    (void)instance;
    if (mst_devices_needed(view->cluster->devices, klass))
        return MST_KIND_BIT(MST_KIND_DEVICE_CLASS) | MST_KIND_BIT(MST_KIND_RESOURCE_SLICE) |
               MST_KIND_BIT(MST_KIND_RESOURCE_CLAIM) |
               (unreadable & MST_KIND_BIT(MST_KIND_DEVICE_TAINT_RULE));
    if (!(unreadable & MST_KIND_BIT(MST_KIND_DEVICE_CLASS)) ||
        !view->gates->on[MST_GATE_DRAExtendedResource])
        return 0;
    for (uint32_t i = 0; i < klass->extended.n; i++)
        if (!is_advertised(view->nodes,
                           mst_nodes_resource_find(view->nodes, klass->extended.v[i].resource)))
            return MST_KIND_BIT(MST_KIND_DEVICE_CLASS);
    return 0;
}

static void pre_filter(const struct mst_view *view, const void *instance,
                       const struct mst_class *klass, struct mst_arena *arena,
                       struct mst_pre_filter *out)
{
    (void)instance;
    *out = (struct mst_pre_filter){ .code = MST_SKIP };
    if (!mst_devices_needed(view->cluster->devices, klass))
        return;
    out->state = mst_device_query(view->cluster->devices, klass, arena);
    out->reason = mst_query_refusal(out->state);
    out->code = out->reason.p ? MST_UNRESOLVABLE : MST_SUCCESS;
}

static void filter(const struct mst_view *view, const void *instance, void *state, uint32_t begin,
                   uint32_t end, mst_verdict reject, mst_verdict *verdict)
{
    (void)instance;
    for (uint32_t row = begin; row < end; row++) {
        if (verdict[row] != MST_VERDICT_OK)
            continue;
        const struct mst_device_fit fit = mst_query_fit(state, row);
        if (fit.outcome == MST_DEVICES_FIT)
            continue;
        verdict[row] = reject | (fit.resolvable ? 0 : MST_VERDICT_UNRESOLVABLE) |
                       (mst_verdict)fit.error_id << MST_DEVICE_OUTCOME_BITS | fit.outcome;
        /* As a rejection, an error is reported once per cause instead of once per node. */
        if (fit.outcome == MST_DEVICES_ERROR && !view->behaviour.filter_error_rejects_node)
            verdict[row] |= mst_fit_awaits_pool(fit) ? MST_VERDICT_PER_ROW : MST_VERDICT_ERROR;
    }
}

static void explain(const struct mst_view *view, const void *instance, const void *state,
                    uint32_t row, mst_verdict verdict, struct mst_reasons *out)
{
    (void)view;
    (void)instance;
    const struct mst_device_fit fit = { .outcome = mst_verdict_outcome(verdict),
                                        .error_id =
                                            (uint16_t)(verdict >> MST_DEVICE_OUTCOME_BITS) };
    mst_reason_add(out, mst_query_reason((void *)state, row, fit, out->arena));
}

static int64_t room(const struct mst_view *view, const void *state, uint32_t row)
{
    (void)view;
    return mst_query_room((void *)state, row);
}

static void links(const struct mst_view *view, void *state, uint32_t pod, struct mst_links *out)
{
    (void)view;
    if (mst_query_linked(state, pod))
        mst_vec_push(out, (struct mst_link){ .kind = MST_LINK_OTHER });
}

static void pre_score(const struct mst_view *view, const void *instance,
                      const struct mst_class *klass, struct mst_arena *arena,
                      struct mst_pre_score *out)
{
    (void)instance;
    *out = (struct mst_pre_score){ .code = MST_SUCCESS, .uniform = true };
    if (!klass->demand)
        return;
    out->state = mst_device_query(view->cluster->devices, klass, arena);
    out->uniform = mst_query_refusal(out->state).p || !mst_query_scores(out->state);
}

static void score(const struct mst_view *view, const void *instance, void *state, uint32_t begin,
                  uint32_t end, int64_t *raw)
{
    (void)view;
    (void)instance;
    for (uint32_t row = begin; row < end; row++)
        raw[row] = state ? mst_query_fit(state, row).score : 0;
}

/* ---- Reserve, PreBind ---- */

static struct mst_reserve_state *reserve(const struct mst_view *view, const void *instance,
                                         uint32_t pod, uint32_t row, struct mst_arena *scratch,
                                         struct mst_status *failure)
{
    struct mst_devices *devices = view->cluster->devices;
    const struct mst_device_profile *settings = instance;
    (void)row;
    (void)scratch;
    if (!view->cluster->pod_moved || !mst_devices_needed(devices, class_of(view, pod)))
        return NULL;
    if (!mst_devices_reserve(devices, pod)) {
        failure->code = MST_UNSCHEDULABLE;
        failure->reason = MST_STR("cannot allocate all claims");
        return NULL;
    }
    struct mst_reserve_state *state = mst_calloc(1, sizeof(*state));
    *state = (struct mst_reserve_state){
        .timeout_ns = settings->binding_timeout_ns,
        .prompt = true,
        .brief = view->behaviour.no_nomination_for_claims && !mst_devices_bind_late(devices, pod),
        .holds_group = view->behaviour.write_claims_before_gang && mst_devices_held(devices, pod),
    };
    return state;
}

/* The devices are released when the pod leaves its node. */
static void unreserve(const struct mst_view *view, const void *instance,
                      struct mst_reserve_state *state, bool revert)
{
    (void)view;
    (void)instance;
    (void)revert;
    mst_free(state);
}

static void pre_bind(const struct mst_view *view, const struct mst_reserve_state *state,
                     uint32_t pod, struct mst_writes *out, struct mst_pod_notice *notice)
{
    (void)state;
    mst_devices_pre_bind(view->cluster->devices, pod, out);
    if (!mst_devices_bind_late(view->cluster->devices, pod))
        return;
    notice->reason = "BindingConditionsPending";
    notice->note =
        mst_arena_printf(out->arena, "waiting for binding conditions for device on node %s",
                         mst_sym_str(view->syms, view->cluster->pods.v[pod].node_name).p);
}

static mst_code pre_bind_done(const struct mst_view *view, const void *instance,
                              const struct mst_reserve_state *state, uint32_t pod,
                              struct mst_arena *arena, struct mst_str *ret_reason)
{
    (void)instance;
    (void)state;
    if (mst_devices_ready(view->cluster->devices, pod, arena, ret_reason))
        return MST_SUCCESS;
    return ret_reason->p ? MST_ERROR : MST_WAIT;
}

static void pre_bind_undo(const struct mst_view *view, uint32_t pod, bool bind_sent,
                          struct mst_writes *out)
{
    mst_devices_undo(view->cluster->devices, pod, bind_sent, out);
}

/* ---- hints ---- */

static mst_hint claim_changed(const struct mst_view *view, const void *instance, uint32_t pod,
                              const struct mst_class *klass, const struct mst_cluster_event *event)
{
    const struct mst_claim_change *change = event->claim;
    bool helps = !change || change->freed || change->release_ended;
    (void)instance;
    /* Only one member of a class is asked on behalf of a group. */
    for (uint32_t i = 0; !helps && change->modified && i < change->user_count; i++) {
        const struct mst_pod_row *user = &view->cluster->pods.v[change->users[i]];
        helps = change->users[i] == pod ||
                (user->group != MST_ROW_NONE && user->group == view->cluster->pods.v[pod].group &&
                 user->class_id == klass->id);
    }
    return helps && !mst_devices_refusal(klass).p ? MST_HINT_QUEUE : MST_HINT_SKIP;
}

/* An assumed allocation may end with the pod, or a victim's claim need releasing. */
static mst_hint pod_left(const struct mst_view *view, const void *instance, uint32_t pod,
                         const struct mst_class *klass, const struct mst_cluster_event *event)
{
    (void)instance;
    (void)pod;
    if (!view->behaviour.preempt_for_devices || mst_devices_refusal(klass).p)
        return MST_HINT_SKIP;
    return !view->cluster->pods.v[event->pod].assigned ||
                   mst_devices_have_orphans(view->cluster->devices)
               ? MST_HINT_QUEUE
               : MST_HINT_SKIP;
}

/* Deleting a surplus slice completes its pool. */
static mst_hint slice_deleted(const struct mst_view *view, const void *instance, uint32_t pod,
                              const struct mst_class *klass, const struct mst_cluster_event *event)
{
    (void)instance;
    (void)pod;
    (void)klass;
    (void)event;
    return view->behaviour.fix_device_allocator ? MST_HINT_QUEUE : MST_HINT_SKIP;
}

static const struct mst_event_registration events[] = {
    { MST_ON_NODE, MST_ACT_ADD | MST_ACT_UPDATE_NODE_LABEL | MST_ACT_UPDATE_NODE_ALLOCATABLE,
      NULL },
    { MST_ON_RESOURCE_CLAIM, MST_ACT_ADD | MST_ACT_UPDATE | MST_ACT_DELETE, claim_changed },
    { MST_ON_TARGET_POD, MST_ACT_UPDATE_POD_CLAIMS, claim_changed },
    { MST_ON_DEVICE_CLASS, MST_ACT_ADD | MST_ACT_UPDATE, NULL },
    { MST_ON_RESOURCE_SLICE, MST_ACT_ADD | MST_ACT_UPDATE, NULL },
    { MST_ON_RESOURCE_SLICE, MST_ACT_DELETE, slice_deleted },
    { MST_ON_NODE, MST_ACT_UPDATE_NODE_DECLARED_FEATURE, NULL },
    { MST_ON_ASSIGNED_POD, MST_ACT_DELETE, pod_left },
};

const struct mst_plugin mst_plugin_dynamic_resources = {
    .name = "DynamicResources",
    .points = MST_POINT_RESERVE | MST_POINT_PRE_BIND,
    .reads = MST_READS_NODE,
    .normalize = MST_NORMALIZE_DEFAULT,
    .default_weight = 2,
    .gate = "DynamicResourceAllocation",
    .signs = MST_SIGNS_NOTHING,
    .sign = sign,
    .errs = true,
    .check_args = check_args,
    .print_args = print_args,
    .init = init,
    .done = mst_free,
    .pre_enqueue = pre_enqueue,
    .generation = generation,
    .needs_lists = needs_lists,
    .pre_filter = pre_filter,
    .filter = filter,
    .explain = explain,
    .room = room,
    .links = links,
    .post_filter = mst_dynamic_resources_post_filter,
    .group_post_filter = mst_dynamic_resources_post_filter,
    .pre_score = pre_score,
    .score = score,
    .reserve = reserve,
    .unreserve = unreserve,
    .pre_bind = pre_bind,
    .pre_bind_done = pre_bind_done,
    .pre_bind_undo = pre_bind_undo,
    .events = events,
    .event_count = MST_COUNT(events),
};
