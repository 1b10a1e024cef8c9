/*
 * grove.c - Grove's PodGang: a leaf per clique, and a composite per set of cliques that is packed.
 */
#include "adapters/adapter_internal.h"

static void read_topology(struct mst_layout *l, uint32_t part, const struct mst_value *owner)
{
    const struct mst_value *topology = mst_layout_get(l, owner, "topologyConstraint", MST_OBJECT);
    const struct mst_value *pack = mst_layout_get(l, topology, "packConstraint", MST_OBJECT);
    l->parts.v[part].required = mst_layout_key(l, pack, "required");
    l->parts.v[part].preferred = mst_layout_key(l, pack, "preferred");
}

static void lay_out(struct mst_layout *l)
{
    const struct mst_value *sets = mst_layout_list(l, l->spec, "topologyConstraintGroupConfigs");
    const struct mst_value *cliques = mst_layout_list(l, l->spec, "podgroups");
    MST_AUTO(mst_map) parents = { 0 };
    l->needs_object = !l->object;
    l->priority_class = mst_layout_text(l, l->spec, "priorityClassName");
    read_topology(l, 0, l->spec);
    MST_EACH_ELEMENT (set, sets) {
        const struct mst_value *names = mst_layout_list(l, set, "podGroupNames");
        struct mst_str own = mst_layout_text(l, set, "name");
        if (!own.n)
            own = mst_arena_printf(l->arena, "+%u", l->parts.n);
        const uint32_t part = mst_layout_add(l, 0, own, 0);
        read_topology(l, part, set);
        MST_EACH_ELEMENT (name, names)
            if (name->type != MST_STRING || !mst_map_set(&parents, mst_value_str(name), part))
                mst_layout_invalid(l, name, "a podgroup that is in no other set");
    }
    MST_EACH_ELEMENT (clique, cliques) {
        const struct mst_str name = mst_layout_text(l, clique, "name");
        const int64_t min = mst_layout_count(l, clique, "minReplicas", 0);
        uint64_t parent = 0;
        if (name.n)
            (void)mst_map_get(&parents, name, &parent);
        read_topology(l, mst_layout_add(l, (uint32_t)parent, name, min), clique);
    }
    mst_layout_assign(l, "grove.io/podclique");
    mst_layout_ignored(l, (const char *const[]){ "reuseReservationRef", NULL });
}

const struct mst_adapter mst_adapter_grove = {
    .name = "grove",
    .kind = MST_KIND_GROVE_GANG,
    .label = "grove.io/podgang",
    .lay_out = lay_out,
};
