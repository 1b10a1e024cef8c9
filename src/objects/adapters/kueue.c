/*
 * kueue.c - Kueue's groups of plain pods, and the pod sets of its Workloads as "WORKLOAD+SET".
 *
 * Serving and fast-admission groups are no gangs. A pod set is a gang only with kueueWorkloads, and
 * needs the pod annotation kueue.x-k8s.io/workload of Kueue v0.14. Its minimum is the admitted
 * count, and `muster status` does not show it.
 *
 * The annotation podset-required-topology is not enforced, so a simulation of such a job needs
 * topology-key instead.
 */
#include "adapters/store_internal.h"

#define PREFIX "kueue.x-k8s.io/pod-group-"
#define WORKLOAD "kueue.x-k8s.io/workload"

static struct mst_str pod_set_name(struct mst_arena *arena, struct mst_str workload,
                                   struct mst_str set)
{
    return mst_arena_printf(arena, "%.*s+%.*s", MST_ARG(workload), MST_ARG(set));
}

static struct mst_str key_of(struct mst_adapters *a, const struct mst_meta *workload,
                             uint32_t index)
{
    return mst_arena_printf(&a->scratch, "%s/%.*s/%u",
                            mst_sym_str(a->o.syms, workload->namespace_).p, MST_ARG(workload->name),
                            index);
}

void mst_kueue_workload(struct mst_adapters *a, const struct mst_foreign_group *workload,
                        bool exists)
{
    const struct mst_meta *meta = &workload->meta;
    const struct mst_value *sets =
        exists ? mst_value_at(workload->spec, "admission.podSetAssignments") : NULL;
    uint64_t old;
    for (uint32_t i = 0; mst_map_get(&a->pod_sets, key_of(a, meta, i), &old); i++) {
        struct mst_foreign_gang *gang = (void *)(uintptr_t)old;
        gang->admitted = 0;
        mst_gang_touch(a, gang);
        mst_map_delete(&a->pod_sets, key_of(a, meta, i));
    }
    if (sets && sets->type == MST_ARRAY) {
        uint32_t n = 0;
        MST_EACH_ELEMENT (set, sets) {
            const struct mst_str name = mst_value_text(set, "name");
            const struct mst_value *given = mst_value_at(set, "count");
            int64_t count;
            if (!name.n || !given || !mst_value_int(given, &count) || count > INT32_MAX)
                continue;
            struct mst_foreign_gang *gang =
                mst_gang_of(a, MST_KUEUE, meta->namespace_,
                            pod_set_name(&a->scratch, meta->name, name));
            if (!gang->admitted)
                mst_map_set(&a->pod_sets, key_of(a, meta, n++), (uintptr_t)gang);
            gang->admitted = MST_MAX(count, (int64_t)1);
            mst_gang_touch(a, gang);
        }
    }
    mst_arena_reset(&a->scratch);
}

static struct mst_str gang_of(struct mst_syms *syms, const struct mst_gang_member *pod,
                              struct mst_arena *arena)
{
    /* The siblings of such a pod may be created only after it runs. */
    if (mst_str_is(mst_meta_annotation(&pod->meta, PREFIX "serving"), "true") ||
        mst_str_is(mst_meta_annotation(&pod->meta, PREFIX "fast-admission"), "true"))
        return MST_STR_NONE;
    const struct mst_str group = mst_member_text(syms, pod, PREFIX "name");
    /* A succeeded pod has no settings, and makes no gang by itself. */
    if (group.n || !(pod->settings ? pod->settings->kueue_workloads : pod->succeeded))
        return group;
    const struct mst_str workload = mst_meta_annotation(&pod->meta, WORKLOAD);
    const struct mst_str set = mst_member_label(syms, pod, "kueue.x-k8s.io/podset");
    return workload.n && set.n ? pod_set_name(arena, workload, set) : MST_STR_NONE;
}

static void lay_out(struct mst_layout *l)
{
    if (mst_member_text(l->syms, l->newest, PREFIX "name").n) {
        l->parts.v[0].min = mst_layout_minimum(l, l->newest, PREFIX "total-count");
    } else if (l->admitted) {
        l->parts.v[0].min = l->admitted;
    } else {
        l->lacks = MST_KIND_KUEUE_WORKLOAD;
        MST_HOLD(l, "waiting for workload.kueue.x-k8s.io/%.*s to be admitted with this pod set",
                 MST_ARG(mst_meta_annotation(&l->newest->meta, WORKLOAD)));
    }
}

const struct mst_adapter mst_adapter_kueue = {
    .name = "kueue",
    .label = PREFIX "name",
    .annotation = PREFIX "name",
    .reads = { PREFIX, WORKLOAD },
    .gang_of = gang_of,
    .lay_out = lay_out,
};
