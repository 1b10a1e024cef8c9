/*
 * koordinator.c - Koordinator's gangs, declared by annotations or by a PodGroup.
 *
 * Gangs that must start together are one tree, named after the first of them in bytewise order.
 *
 * The annotations mode, waiting-time, total-number and match-policy change nothing.
 */
#include "adapters/network.h"
#include "api/unmodelled.h"

#define OBJECT_LABEL "pod-group.scheduling.sigs.k8s.io"
#define PREFIX "gang.scheduling.koordinator.sh/"
#define GROUPS PREFIX "groups"
#define TOPOLOGY PREFIX "network-topology-spec"

bool mst_has_koordinator_options(const struct mst_gang_member *pod)
{
    return mst_meta_annotation(&pod->meta, GROUPS).n ||
           mst_meta_annotation(&pod->meta, TOPOLOGY).n ||
           mst_meta_annotation(&pod->meta, PREFIX "min-available").n;
}

mst_sym mst_koordinator_device(const struct mst_syms *syms, const struct mst_pod *pod)
{
    for (uint32_t i = 0; i < pod->spec.containers.n; i++) {
        const mst_resources *requests = &pod->spec.containers.v[i].resources.requests;
        for (uint32_t k = 0; k < requests->n; k++)
            if (mst_str_has_prefix(mst_sym_str(syms, requests->v[k].name), "koordinator.sh/gpu"))
                return requests->v[k].name;
    }
    return MST_SYM_NONE;
}

static struct mst_str declared_name(const struct mst_syms *syms, const struct mst_gang_member *pod)
{
    const struct mst_str name = mst_member_label(syms, pod, MST_LABEL_GANG_NAME);
    if (name.n)
        return mst_has_koordinator_options(pod) ? name : MST_STR_NONE;
    return mst_meta_annotation(&pod->meta, PREFIX "name");
}

/* The gang of an entry "namespace/gang"; empty if it is malformed or in another namespace. */
static struct mst_str listed_name(const struct mst_value *entry, struct mst_str ns)
{
    struct mst_str rest = mst_value_text(entry, "");
    return rest.n && mst_str_eq(mst_next_item(&rest, '/'), ns) ? rest : MST_STR_NONE;
}

static struct mst_str gang_of(struct mst_syms *syms, const struct mst_gang_member *pod,
                              struct mst_arena *arena)
{
    struct mst_str name = mst_member_label(syms, pod, OBJECT_LABEL);
    if (name.n)
        return name;
    name = declared_name(syms, pod);
    const struct mst_str groups = mst_meta_annotation(&pod->meta, GROUPS);
    const struct mst_value *list;
    struct mst_err err;
    if (!groups.n || mst_json_parse(groups, NULL, arena, NULL, &list, &err) ||
        list->type != MST_ARRAY)
        return name;
    MST_EACH_ELEMENT (entry, list) {
        const struct mst_str other = listed_name(entry, mst_sym_str(syms, pod->meta.namespace_));
        if (other.n && mst_str_cmp(other, name) < 0)
            name = other;
    }
    return name;
}

static int64_t minimum_of(struct mst_layout *l, const struct mst_gang_member *m)
{
    const bool labelled = mst_member_label(l->syms, m, MST_LABEL_GANG_MIN).p != NULL;
    return mst_layout_minimum(l, m, labelled ? MST_LABEL_GANG_MIN : PREFIX "min-available");
}

static void add_gangs(struct mst_layout *l, const struct mst_value *list)
{
    MST_EACH_ELEMENT (entry, list) {
        const struct mst_str name = listed_name(entry, mst_sym_str(l->syms, l->ns));
        if (!name.n)
            mst_layout_invalid(l, entry, "NAMESPACE/GANG in the pod's own namespace");
        (void)mst_layout_add(l, 0, name, 1);
    }
    for (uint32_t i = 0; i < l->member_count; i++) {
        struct mst_gang_member *m = l->members[i];
        const uint32_t part = mst_layout_find(l, declared_name(l->syms, m));
        if (part == MST_PART_NONE) {
            mst_layout_invalid_key(l, m, GROUPS, "one list on all pods, with the pod's own gang");
            return;
        }
        const int64_t min = minimum_of(l, m);
        m->part = part;
        l->parts.v[part].min = MST_MAX(l->parts.v[part].min, min);
    }
}

static void read_topology(struct mst_layout *l, const struct mst_value *spec)
{
    const struct mst_value *rules = mst_layout_list(l, spec, "gatherStrategy");
    MST_EACH_ELEMENT (rule, rules) {
        const struct mst_str strategy = mst_layout_text(l, rule, "strategy");
        const struct mst_str layer = mst_layout_text(l, rule, "layer");
        if (!layer.n || !mst_word_in(strategy, "MustGather PreferGather"))
            mst_layout_invalid(l, rule, "a layer with strategy MustGather or PreferGather");
        else
            mst_layout_level(l, 0, layer, mst_network_layer_key(l, layer),
                             mst_str_is(strategy, "MustGather"));
        if (mst_layout_count(l, rule, "podCountMultiple", 1) > 1)
            MST_NOTE(l, "ignored: podCountMultiple");
    }
}

static void lay_out(struct mst_layout *l)
{
    const bool by_object = !l->newest || mst_member_label(l->syms, l->newest, OBJECT_LABEL).n;
    if (by_object)
        mst_lay_out_pod_group(l);
    else
        l->parts.v[0].min = minimum_of(l, l->newest);
    const struct mst_str groups = mst_layout_annotation(l, GROUPS);
    const struct mst_value *list = groups.n ? mst_layout_json(l, GROUPS, groups, MST_ARRAY) : NULL;
    if (list && list->n > 1 && by_object)
        mst_layout_invalid(l, list, "one gang (only gangs without a PodGroup can be joined)");
    else if (list && list->n > 1)
        add_gangs(l, list);
    const struct mst_str topology = mst_layout_annotation(l, TOPOLOGY);
    if (topology.n)
        read_topology(l, mst_layout_json(l, TOPOLOGY, topology, MST_OBJECT));
    if (l->newest && mst_member_label(l->syms, l->newest, "quota.scheduling.koordinator.sh/name").n)
        MST_NOTE(l, "ignored: elastic quota");
}

const struct mst_adapter mst_adapter_koordinator = {
    .name = "koordinator",
    .scheduler = "koord-scheduler",
    .kind = MST_KIND_KOORDINATOR_GROUP,
    .topology_kind = MST_KIND_NETWORK_TOPOLOGY,
    .label = OBJECT_LABEL,
    .annotation = PREFIX "name",
    .reads = { PREFIX },
    .gang_of = gang_of,
    .lay_out = lay_out,
};
