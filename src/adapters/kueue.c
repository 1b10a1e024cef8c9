/*
 * kueue.c - Kueue's groups of plain pods.
 *
 * Source: spec/adapters.md 8.
 */
#include "adapters/adapter_internal.h"

#define PREFIX "kueue.x-k8s.io/pod-group-"

static struct mst_str gang_of(struct mst_syms *syms, const struct mst_gang_member *pod,
                              struct mst_arena *arena)
{
    (void)arena;
    /* The siblings of such a pod may be created only after it runs. */
    if (mst_str_is(mst_meta_annotation(&pod->meta, PREFIX "serving"), "true") ||
        mst_str_is(mst_meta_annotation(&pod->meta, PREFIX "fast-admission"), "true"))
        return MST_STR_NONE;
    return mst_member_text(syms, pod, PREFIX "name");
}

static void lay_out(struct mst_layout *l)
{
    l->parts.v[0].min = mst_layout_minimum(l, l->newest, PREFIX "total-count");
}

const struct mst_adapter mst_adapter_kueue = {
    .name = "kueue",
    .label = PREFIX "name",
    .annotation = PREFIX "name",
    .reads = { PREFIX },
    .gang_of = gang_of,
    .lay_out = lay_out,
};
