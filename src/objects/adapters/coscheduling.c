/*
 * coscheduling.c - the PodGroup of scheduler-plugins.
 */
#include "adapters/adapter_internal.h"

#define LABEL "scheduling.x-k8s.io/pod-group"

static struct mst_str gang_of(struct mst_syms *syms, const struct mst_gang_member *pod,
                              struct mst_arena *arena)
{
    const struct mst_str name = mst_member_label(syms, pod, LABEL);
    (void)arena;
    if (name.n || mst_member_text(syms, pod, MST_LABEL_GANG_MIN).p ||
        mst_has_koordinator_options(pod))
        return name;
    return mst_member_label(syms, pod, MST_LABEL_GANG_NAME);
}

void mst_lay_out_pod_group(struct mst_layout *l)
{
    l->needs_object = !l->object;
    l->parts.v[0].min = mst_layout_count(l, l->spec, "minMember", 1);
    /* In a real gang, minResources only repeats the members' requests. */
    if (l->parts.v[0].min <= 1)
        mst_layout_ignored(l, (const char *const[]){ "minResources", NULL });
}

static void lay_out(struct mst_layout *l)
{
    /* Otherwise the pods have only the label of labels.c, which reports the missing minimum. */
    if (l->object || mst_member_label(l->syms, l->newest, LABEL).n)
        mst_lay_out_pod_group(l);
}

const struct mst_adapter mst_adapter_coscheduling = {
    .name = "coscheduling",
    .scheduler = "scheduler-plugins-scheduler",
    .kind = MST_KIND_COSCHEDULING_GROUP,
    .label = LABEL,
    .gang_of = gang_of,
    .lay_out = lay_out,
};
