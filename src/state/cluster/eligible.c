/*
 * eligible.c - see eligible.h.
 */
#include "cluster/eligible.h"

bool mst_class_selects(const struct mst_class *class, const struct mst_nodes *nodes, uint32_t row)
{
    const struct mst_node_selector *required = &class->node_affinity.required;
    const struct mst_label_set set = nodes->label_sets.v[nodes->label_set[row]];
    const mst_labels labels = { (struct mst_label *)set.v, set.n };
    for (uint32_t i = 0; i < class->node_selector.n; i++)
        if (mst_labels_get(labels, class->node_selector.v[i].key) !=
            class->node_selector.v[i].value)
            return false;
    for (uint32_t i = 0; i < required->terms.n; i++)
        if (mst_node_term_matches(nodes->syms, &required->terms.v[i], labels, nodes->name[row]))
            return true;
    return !required->set;
}

bool mst_class_tolerates(const struct mst_class *class, const struct mst_nodes *nodes, uint32_t row,
                         bool compares)
{
    const struct mst_taint_set taints = nodes->taint_sets.v[nodes->taint_set[row]];
    bool ok = true;
    for (uint32_t i = 0; ok && i < taints.n; i++) {
        ok = mst_str_is(mst_sym_str(nodes->syms, taints.v[i].effect), "PreferNoSchedule");
        for (uint32_t k = 0; !ok && k < class->tolerations.n; k++)
            ok = mst_toleration_tolerates(nodes->syms, &class->tolerations.v[k], &taints.v[i],
                                          compares);
    }
    return ok;
}
