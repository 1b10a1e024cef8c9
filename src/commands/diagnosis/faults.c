/*
 * faults.c - faults under a pod that has a node: that node is not ready, or a device has failed.
 */
#include "api/conditions.h"
#include "api/devices.h"
#include "api/members.h"
#include "api/unmodelled.h"
#include "codec/doc.h"
#include "codec/packed.h"
#include "diagnosis/sums.h"
#include "dra/taint_rules.h"
#include "manifest/job_names.h"

/* The key of a device in a map. A pool has the name MST_SYM_NONE. */
#define KEY(id) ((struct mst_str){ (const char *)&(id), sizeof(struct mst_device_id) })

static const struct mst_node *node_of(const struct mst_diagnosis *d, const struct mst_pod *pod)
{
    const struct mst_served *node =
        mst_apiserver_find(d->server, MST_KIND_NODE, MST_STR(""), SYM_STR(d, pod->spec.node_name));
    return node && node->live ? &node->object.u.node : NULL;
}

/* Returns the node controller's Event about the pod's present lack of readiness, or NULL. */
static const struct mst_failure_event *node_warning_of(const struct mst_diagnosis *d,
                                                       const struct mst_pod *pod,
                                                       const struct mst_condition *ready)
{
    const struct mst_failure_event *event =
        mst_evidence_about(&d->scenario->evidence, d->syms, MST_STR("Pod"), &pod->meta,
                           MST_SAID_WARNING);
    if (!event || !mst_str_is(event->reason, "NodeNotReady"))
        return NULL;
    return event->at_s + MST_REACTION_S >= ready->last_transition.unix_s ? event : NULL;
}

/*
 * For a user who may not read nodes. The node controller takes Ready from each pod of a dead node.
 * Its Event expires, but a kubelet would also have changed ContainersReady or named a gate.
 */
static struct mst_fault node_fault_by_pod(const struct mst_diagnosis *d, const struct mst_pod *pod,
                                          struct mst_arena *arena)
{
    const struct mst_condition *ready = mst_condition_find(&pod->status.conditions, "Ready");
    if (!ready || !mst_str_is(ready->status, "False"))
        return (struct mst_fault){ 0 };
    const struct mst_failure_event *event = node_warning_of(d, pod, ready);
    const struct mst_condition *containers =
        mst_condition_find(&pod->status.conditions, "ContainersReady");
    const bool is_overruled = containers && mst_str_is(containers->status, "True") &&
                              !mst_str_is(ready->reason, "ReadinessGatesNotReady");
    if (!event && !is_overruled)
        return (struct mst_fault){ 0 };
    const char *node = SYM_TEXT(d, pod->spec.node_name);
    const char *sign = event ? mst_report_text(event, arena).p
                             : "the pod has lost Ready, but its kubelet reports nothing";
    return (struct mst_fault){
        "node", mst_arena_printf(arena, "node %s is not ready", node),
        mst_arena_printf(arena, "that node is not ready (%s)", sign),
        mst_arena_printf(arena,
                         "ask an administrator to repair the node %s, or to remove it, so that its "
                         "pods can be replaced",
                         node)
    };
}

struct mst_fault mst_node_fault(const struct mst_diagnosis *d, const struct mst_pod *pod,
                                struct mst_arena *arena)
{
    if (!d->facts.has_stored_nodes && !node_of(d, pod))
        return node_fault_by_pod(d, pod, arena);
    const struct mst_node *node = node_of(d, pod);
    const struct mst_condition *c = node ? mst_condition_find(&node->conditions, "Ready") : NULL;
    if (!c || mst_str_is(c->status, "True"))
        return (struct mst_fault){ 0 };
    const char *name = mst_shell_name(node->meta.name, arena);
    const struct mst_str said = mst_evidence_quote(c->reason, c->message, arena);
    return (struct mst_fault){
        "node", mst_arena_printf(arena, "node %.*s is not ready", MST_ARG(node->meta.name)),
        mst_arena_printf(arena, "that node is not ready (Ready is %.*s%s%s)", MST_ARG(c->status),
                         said.n ? ", " : "", said.p),
        mst_arena_printf(arena,
                         "repair that node, or remove it once its machine is off, so that its pods "
                         "can be replaced: kubectl delete node %s",
                         name)
    };
}

/* ---- devices ---- */

/* Sets `ret_reported` if the kubelet reports on the health of any of the pod's devices. */
static struct mst_str unhealthy_device(const struct mst_object *pod, bool *ret_reported,
                                       struct mst_arena *arena)
{
    MST_AUTO(mst_arena) scratch = { 0 };
    const struct mst_value *all =
        mst_value_at(mst_value_unpack(pod->source, &scratch), "status.containerStatuses");
    for (uint32_t i = 0; all && i < all->span; i++) {
        const struct mst_str health = mst_value_text(all + i, "health");
        *ret_reported |= mst_str_is(health, "Healthy");
        if (mst_str_is(health, "Unhealthy"))
            return mst_arena_printf(
                arena, "its device %s is unhealthy",
                mst_evidence_quote(mst_value_text(all + i, "resourceID"), MST_STR_NONE, arena).p);
    }
    return MST_STR_NONE;
}

/* A kubelet takes a device that its plugin calls unhealthy out of the node's allocatable. */
static struct mst_str missing_device(struct mst_diagnosis *d, const struct mst_pod *pod,
                                     const struct mst_request *request, struct mst_arena *arena)
{
    const struct mst_node *node = node_of(d, pod);
    const int64_t healthy = node ? mst_amount_in(node->allocatable, request->name) : -1;
    if (healthy < 0 ||
        healthy >= MST_MAX(mst_amount_in(node->capacity, request->name), request->amount))
        return MST_STR_NONE;
    mst_sums_open(d);
    const int64_t used = mst_node_sum(d, pod->spec.node_name, request->name)->used;
    if (used <= healthy)
        return MST_STR_NONE;
    return mst_arena_printf(arena, "that node has only %lld healthy %s for the %lld in use%s",
                            (long long)healthy, SYM_TEXT(d, request->name), (long long)used,
                            request->amount > healthy ? "" : ", so this pod may have a failed one");
}

/* A tenant writes the owner's UID, so the key is longer than that of any device. */
static struct mst_str claim_key(const struct mst_diagnosis *d, mst_sym ns, struct mst_str pod_uid,
                                struct mst_arena *arena)
{
    return mst_arena_printf(arena, "the claim of the pod %s/%.*s", SYM_TEXT(d, ns),
                            MST_ARG(pod_uid));
}

static bool is_extended_claim(const struct mst_object *object)
{
    return object->kind == MST_KIND_RESOURCE_CLAIM && object->u.meta.owners.n &&
           object->u.meta.owners.v->uid.n &&
           mst_meta_annotation(&object->u.meta, MST_EXTENDED_CLAIM_ANNOTATION).p;
}

/*
 * Maps each published device to itself, each pool to the number of slices that it lacks, and
 * each pod to the claim that provides its extended resources.
 */
static void index_devices(struct mst_diagnosis *d)
{
    d->published.indexed = true;
    for (uint32_t i = 0; i < d->facts.loaded; i++) {
        const struct mst_object *object = mst_facts_object(&d->facts, i);
        if (object && object->kind == MST_KIND_DEVICE_TAINT_RULE && object->u.taint_rule.selects)
            mst_vec_push(&d->published.rules, &object->u.taint_rule);
        if (object && is_extended_claim(object))
            mst_map_set(&d->published.devices,
                        claim_key(d, object->u.meta.namespace_, object->u.meta.owners.v->uid,
                                  &d->arena),
                        (uintptr_t)object);
        if (!object || object->kind != MST_KIND_RESOURCE_SLICE)
            continue;
        const struct mst_resource_slice *slice = &object->u.slice;
        struct mst_device_id id = { slice->driver, slice->pool, MST_SYM_NONE };
        uint64_t lacks = (uint64_t)slice->slice_count;
        (void)mst_map_get(&d->published.devices, KEY(id), &lacks);
        mst_map_set(&d->published.devices, KEY(id), lacks - (lacks > 0));
        MST_EACH_ITEM (device, slice->devices) {
            id.name = device->name;
            mst_map_set(&d->published.devices, KEY(id), (uintptr_t)device);
        }
    }
}

/* A taint that the claim tolerates sets devices aside, and is no sign of a fault. */
static bool is_fault(const struct mst_diagnosis *d, const struct mst_taint *taint,
                     const struct mst_object *claim)
{
    const struct mst_value *spec = mst_value_at(claim->source, "spec");
    for (uint32_t i = 0; spec && i < spec->span; i++) {
        const struct mst_str key = mst_value_text(spec + i, "key");
        if (key.n ? mst_str_eq(key, SYM_STR(d, taint->key))
                  : mst_str_is(mst_value_text(spec + i, "operator"), "Exists"))
            return false;
    }
    return mst_word_in(SYM_STR(d, taint->effect), "NoSchedule NoExecute");
}

/* A driver reports a failure by tainting the device, or by taking it out of its pool. */
static struct mst_str withdrawn_device(struct mst_diagnosis *d, const struct mst_object *claim,
                                       struct mst_device_id id, struct mst_arena *arena)
{
    const struct mst_device_id pool = { id.driver, id.pool, MST_SYM_NONE };
    const struct mst_taint *taint = NULL;
    uint64_t found;
    if (!mst_map_get(&d->published.devices, KEY(id), &found))
        return mst_map_get(&d->published.devices, KEY(pool), &found) && !found
                   ? mst_arena_printf(arena, "%s no longer publishes its device %s",
                                      SYM_TEXT(d, id.driver), SYM_TEXT(d, id.name))
                   : MST_STR_NONE;
    MST_EACH_ITEM (own, ((const struct mst_device *)(uintptr_t)found)->taints)
        taint = is_fault(d, own, claim) ? own : taint;
    MST_EACH_ITEM (rule, d->published.rules)
        if (mst_rule_selects(*rule, id) && is_fault(d, &(*rule)->taint, claim))
            taint = &(*rule)->taint;
    return taint ? mst_arena_printf(arena, "its device %s of %s has the taint %s",
                                    SYM_TEXT(d, id.name), SYM_TEXT(d, id.driver),
                                    SYM_TEXT(d, taint->key))
                 : MST_STR_NONE;
}

/* `claim` may be NULL. */
static struct mst_str withdrawn_from(struct mst_diagnosis *d, const struct mst_object *claim,
                                     struct mst_arena *arena)
{
    const struct mst_allocation *given = claim ? claim->u.claim.status.allocation : NULL;
    struct mst_str text = MST_STR_NONE;
    for (uint32_t i = 0; given && !text.n && i < given->results.n; i++)
        text = withdrawn_device(d, claim, given->results.v[i].id, arena);
    return text;
}

struct mst_fault mst_device_fault(struct mst_diagnosis *d, const struct mst_object *object,
                                  struct mst_arena *arena)
{
    const struct mst_pod *pod = &object->u.pod;
    if (!pod->status.container_statuses.n || !object->source)
        return (struct mst_fault){ 0 };
    bool reported = false;
    struct mst_str text = unhealthy_device(object, &reported, arena);
    mst_requests requests = { 0 };
    mst_pod_requests(d->syms, pod, 0, arena, &requests);
    if (!d->published.indexed)
        index_devices(d);
    const struct mst_object *extended =
        mst_map_get_ptr(&d->published.devices,
                        claim_key(d, pod->meta.namespace_, pod->meta.uid, arena));
    /* Once a DRA driver has replaced a device plugin, the node keeps an allocatable of 0. */
    const bool judges_by_node = !reported && !extended;
    MST_EACH_ITEM (request, requests)
        if (!text.n && judges_by_node && request->amount > 0 &&
            mst_str_contains(SYM_STR(d, request->name), "/"))
            text = missing_device(d, pod, request, arena);
    if (!text.n)
        text = withdrawn_from(d, extended, arena);
    MST_EACH_ITEM (entry, pod->spec.claims) {
        const struct mst_served *claim =
            mst_apiserver_find(d->server, MST_KIND_RESOURCE_CLAIM, SYM_STR(d, pod->meta.namespace_),
                               mst_claim_name(entry, pod->status.claim_statuses));
        if (claim && !text.n)
            text = withdrawn_from(d, &claim->object, arena);
    }
    if (!text.n)
        return (struct mst_fault){ 0 };
    return (struct mst_fault){
        "device",
        mst_arena_printf(arena, "a device has failed on %s", SYM_TEXT(d, pod->spec.node_name)),
        text,
        mst_arena_printf(arena,
                         "check the devices of that node and their driver; if the job makes no "
                         "progress, have the pod replaced: kubectl delete -n %s pod/%s",
                         mst_shell_name(SYM_STR(d, pod->meta.namespace_), arena),
                         mst_shell_name(pod->meta.name, arena))
    };
}

/* ---- pods that cannot end ---- */

/* Returns the hold of the job if that replaces the terminating pod only once it is gone. */
static struct mst_hold *hold_behind(struct mst_diagnosis *d, uint32_t index,
                                    const struct mst_meta *pod)
{
    const uint32_t workload = mst_diagnosis_workload_of(d, index);
    if (workload == MST_WORKLOAD_NONE) { /* Then only a restart hold shows that the job waits. */
        struct mst_hold *hold =
            mst_hold_of_job(d, SYM_STR(d, pod->namespace_), mst_job_of_pod(d->scenario, pod));
        return hold && hold->passes ? hold : NULL;
    }
    const struct mst_pod_set *set = mst_reconciler_set(d->server->reconciler, index);
    const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, workload).plan;
    if (!set || !(set->await_removal || set->identity == MST_PODS_ORDINAL) || plan->finished ||
        plan->suspended || plan->head.meta.deleted.set)
        return NULL;
    struct mst_hold *hold = mst_hold_for_workload(d, workload);
    (void)mst_hold_claim(hold, MST_LAYER_CREATION);
    return hold;
}

void mst_find_stuck(struct mst_diagnosis *d)
{
    for (uint32_t i = 0; i < d->facts.loaded; i++) {
        const struct mst_object *pod = mst_facts_object(&d->facts, i);
        if (!mst_facts_stored(&d->facts, i) || pod->kind != MST_KIND_POD ||
            mst_member_classify(mst_pod_facts(d->syms, &pod->u.pod)) != MST_STATE_TERMINATING)
            continue;
        const struct mst_fault fault = mst_node_fault(d, &pod->u.pod, &d->arena);
        struct mst_hold *hold = fault.check ? hold_behind(d, i, &pod->u.meta) : NULL;
        if (!hold || hold->layer != MST_LAYER_CREATION)
            continue;
        d->hold_by_pod[i] = (uint32_t)(hold - d->holds.v) + 1;
        hold->uncreated = MST_MAX(hold->uncreated, 1U);
        hold->passes = false;
        hold->has_forecast = true;
        hold->check = fault.check;
        hold->node_fault = true;
        hold->short_cause = TEXT(d, "a pod cannot end: %s", fault.brief.p);
        hold->cause =
            TEXT(d, "pod %.*s is not replaced while it is Terminating on %s, and %s",
                 MST_ARG(pod->u.meta.name), SYM_TEXT(d, pod->u.pod.spec.node_name), fault.text.p);
        hold->advice = fault.remedy;
    }
}
