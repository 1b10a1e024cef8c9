/*
 * runtime.c - see runtime.h.
 */
#include "cluster/runtime.h"

#include "base/time_text.h"
#include "cluster/tree.h"
#include "cluster/volumes.h"

int64_t mst_runtime_declared(const struct mst_meta *meta)
{
    const struct mst_str text = mst_meta_annotation(meta, MST_ANN_MAX_RUNTIME);
    struct mst_err err;
    int64_t ns;
    if (!text.p)
        return 0;
    return mst_duration_parse(text, &ns, &err) || !ns ? MST_RUNTIME_INVALID : ns;
}

void mst_runtime_update(struct mst_runtime *runtime, const struct mst_pod *pod)
{
    static const char *const services[] = { "DaemonSet", "ReplicaSet", "StatefulSet",
                                            "ReplicationController", "Node" };
    const int64_t deadline_s = pod->spec.active_deadline_s.value;
    const int64_t grace_s = MST_MIN(pod->spec.termination_grace_s.value, (int64_t)INT32_MAX);
    *runtime = (struct mst_runtime){
        .declared_ns = pod->meta.annotations.n ? mst_runtime_declared(&pod->meta) : 0,
        .deleted_s = pod->meta.deleted.unix_s,
        .seen_ns = runtime->seen_ns,
        .submitted_s = runtime->submitted_s,
        .workload_s = runtime->workload_s,
        .first_start_ns = runtime->first_start_ns,
        .deadline_s = deadline_s > 0 && deadline_s <= INT32_MAX ? (int32_t)deadline_s : 0,
        .long_grace_s = grace_s > MST_USUAL_GRACE_S ? (int32_t)(grace_s - MST_USUAL_GRACE_S) : 0,
        .restart_policy = pod->spec.restart_policy,
        .no_grace = pod->spec.termination_grace_s.set && !grace_s,
        .overran = runtime->overran,
        .backfilled = runtime->backfilled,
        .evicted_ns = runtime->evicted_ns,
        .reclaimed = runtime->reclaimed,
    };
    for (uint32_t i = 0; i < pod->meta.owners.n; i++) {
        const struct mst_owner *owner = &pod->meta.owners.v[i];
        if (!owner->controller.value)
            continue;
        if (mst_str_is(owner->kind, "Job"))
            runtime->job = mst_hash(owner->name.p, owner->name.n);
        runtime->of_kubeflow |= mst_str_has_prefix(owner->api_version, "kubeflow.org/");
        runtime->daemon = mst_str_is(owner->kind, "DaemonSet");
        for (size_t k = 0; k < MST_COUNT(services); k++)
            runtime->service |= mst_str_is(owner->kind, services[k]);
    }
}

int64_t mst_runtime_annotated(const struct mst_cluster *cluster, uint32_t pod)
{
    const struct mst_pod_row *p = &cluster->pods.v[pod];
    int64_t declared_ns = p->runtime.declared_ns;
    uint32_t group = p->group;
    for (uint32_t i = 0; i < MST_TREE_DEPTH_MAX && declared_ns <= 0 && group != MST_ROW_NONE; i++) {
        declared_ns = cluster->groups.v[group].max_runtime_ns;
        group = cluster->groups.v[group].tree.parent;
    }
    return MST_MAX(declared_ns, (int64_t)0);
}

int64_t mst_runtime_limit(const struct mst_cluster *cluster, uint32_t pod, bool trusted)
{
    const struct mst_pod_row *p = &cluster->pods.v[pod];
    const int64_t deadline_ns = p->runtime.deadline_s * MST_NS_PER_S;
    if (!trusted)
        return deadline_ns ? deadline_ns + p->runtime.long_grace_s * MST_NS_PER_S : 0;
    const int64_t declared_ns = mst_runtime_annotated(cluster, pod);
    return declared_ns > 0 && (!deadline_ns || declared_ns < deadline_ns) ? declared_ns
                                                                          : deadline_ns;
}

int64_t mst_runtime_start(const struct mst_cluster *cluster, uint32_t pod, int64_t now_ns)
{
    const struct mst_pod_row *p = &cluster->pods.v[pod];
    if (p->start_time.set)
        return mst_clamped_ns(p->start_time.unix_s, now_ns);
    const struct mst_time bound = mst_pod_binding_time(p);
    if (bound.set)
        return mst_clamped_ns(bound.unix_s, now_ns);
    return p->runtime.seen_ns ? p->runtime.seen_ns : now_ns;
}

int64_t mst_runtime_first_start(const struct mst_cluster *cluster, uint32_t pod, int64_t now_ns)
{
    const int64_t first_ns = cluster->pods.v[pod].runtime.first_start_ns;
    return first_ns ? first_ns : mst_runtime_start(cluster, pod, now_ns);
}
