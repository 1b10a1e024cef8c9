/*
 * dynamic_resources_post_filter.c - releases claims that tie an unschedulable pod to a node, and
 * postpones preemption while the devices of departed pods are being released.
 */
#include "cluster/strangers.h"
#include "dra/binding.h"
#include "framework/post_filter.h"
#include "plugins/dynamic_resources.h"

/* Without verdicts the pod fitted somewhere, and was filtered on all rows. */
static struct mst_unplaced_pod unplaced(const struct mst_view *view,
                                        const struct mst_post_filter *in,
                                        const struct mst_failed_pod *pod)
{
    struct mst_unplaced_pod out = { .pod = pod->pod, .rejected = pod->rejecters >> in->slot & 1 };
    if (!mst_devices_have_idle(view->cluster->devices, pod->pod) || !pod->filtered)
        return out;
    uint32_t *rows = MST_NEW_N(in->arena, uint32_t, view->nodes->count);
    for (uint32_t row = 0; row < view->nodes->count; row++)
        if (!pod->verdict || (mst_verdict_slot(pod->verdict[row]) == in->slot &&
                              mst_verdict_outcome(pod->verdict[row]) == MST_DEVICES_UNAVAILABLE))
            rows[out.row_count++] = row;
    out.rows = rows;
    return out;
}

/* The awaited claim is often a victim's. Its `key` is "ns/name". */
static struct mst_str awaited_text(const struct mst_view *view, uint32_t pod, struct mst_str key,
                                   struct mst_arena *arena)
{
    const struct mst_str ns = mst_sym_str(view->syms, view->cluster->pods.v[pod].ns);
    const bool own = mst_str_has_prefix(key, ns.p) && key.n > ns.n && key.p[ns.n] == '/';
    if (!own && view->behaviour.hide_other_namespaces)
        return MST_STR("waiting for the deallocation of a ResourceClaim " MST_STRANGER);
    return mst_arena_printf(arena, "waiting for the deallocation of ResourceClaim %.*s",
                            MST_ARG(key));
}

static void release_and_wait(const struct mst_view *view, const struct mst_post_filter *in,
                             mst_unplaced_pods pods, struct mst_status *out)
{
    struct mst_writes *writes = &in->result->writes;
    mst_devices_unreserve(view->cluster->devices, pods, writes);
    const uint32_t before = writes->n;
    bool rejected = false;
    for (uint32_t i = 0; i < pods.n; i++)
        rejected |= pods.v[i].rejected;
    mst_devices_release_all(view->cluster->devices, pods, true, writes);
    if (!rejected)
        return; /* no claim event would requeue the pods */
    const struct mst_str claim = writes->n > before
                                     ? writes->v[before].key
                                     : mst_devices_awaited(view->cluster->devices, pods, writes);
    if (!claim.p)
        return;
    out->code = MST_UNRESOLVABLE;
    out->reason = awaited_text(view, pods.v[0].pod, claim, in->arena);
    in->result->keep_nominations = true;
}

/* kube-scheduler releases one claim per pod, and reports success even if it released none. */
static void release_one_each(const struct mst_view *view, const struct mst_post_filter *in,
                             mst_unplaced_pods pods, struct mst_status *out)
{
    const struct mst_devices *devices = view->cluster->devices;
    const struct mst_group_row *group =
        in->group == MST_ROW_NONE ? NULL : &view->cluster->groups.v[in->group];
    bool any_state = false, all_released = true, final = false;
    if (group && (group->composite || (group->topology_keys.n &&
                                       view->gates->on[MST_GATE_TopologyAwareWorkloadScheduling])))
        return;
    for (uint32_t i = 0; i < pods.n; i++) {
        if (!(in->pods[i].pre_filtered >> in->slot & 1))
            continue;
        out->reason = mst_str_of(mst_devices_release_one(devices, &pods.v[i], &in->result->writes));
        all_released &= out->reason.n > 0;
        any_state = true;
    }
    if (!any_state) { /* it fails to read the state of a PreFilter that never ran */
        out->code = MST_ERROR;
        out->reason = MST_STR("not found");
    } else if (group) {
        const bool whole = !all_released && !group->scheduled_count &&
                           view->gates->on[MST_GATE_DRAWorkloadResourceClaims];
        const char *text =
            whole ? mst_devices_release_for_group(devices, pods, &in->result->writes, &final)
                  : NULL;
        out->reason =
            mst_str_of(text ? text : "deallocation and deletion of ResourceClaims completed");
        out->code = final ? MST_UNRESOLVABLE : MST_UNSCHEDULABLE;
    }
}

void mst_dynamic_resources_post_filter(const struct mst_view *view, const void *instance,
                                       const struct mst_post_filter *in, struct mst_status *out)
{
    (void)instance;
    const mst_unplaced_pods pods = { MST_NEW_N(in->arena, struct mst_unplaced_pod, in->pod_count),
                                     in->pod_count };
    for (uint32_t i = 0; i < pods.n; i++)
        pods.v[i] = unplaced(view, in, &in->pods[i]);
    if (view->behaviour.release_unused_claims)
        release_and_wait(view, in, pods, out);
    else
        release_one_each(view, in, pods, out);
}
