/*
 * eligible.c - see eligible.h.
 */
#include "cluster/eligible.h"

#include "api/unmodelled.h"
#include "cluster/tree.h"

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

const struct mst_taint *mst_class_untolerated(const struct mst_class *class,
                                              const struct mst_nodes *nodes, uint32_t row,
                                              bool compares)
{
    MST_EACH_ITEM (taint, nodes->taint_sets.v[nodes->taint_set[row]]) {
        bool ok = mst_str_is(mst_sym_str(nodes->syms, taint->effect), "PreferNoSchedule");
        for (uint32_t k = 0; !ok && k < class->tolerations.n; k++)
            ok = mst_toleration_tolerates(nodes->syms, &class->tolerations.v[k], taint, compares);
        if (!ok)
            return taint;
    }
    return NULL;
}

bool mst_class_tolerates(const struct mst_class *class, const struct mst_nodes *nodes, uint32_t row,
                         bool compares)
{
    return !mst_class_untolerated(class, nodes, row, compares);
}

bool mst_job_may_use(const struct mst_cluster *c, struct mst_ref job, uint32_t node)
{
    const bool group = mst_ref_is_group(job);
    uint32_t pod = group ? mst_tree_first_pod(c, job.row) : job.row, last = UINT32_MAX;
    for (; pod != MST_ROW_NONE && node != MST_ROW_NONE;
         pod = group ? mst_tree_next_pod(c, job.row, pod) : MST_ROW_NONE) {
        if (c->pods.v[pod].assigned || c->pods.v[pod].class_id == last)
            continue;
        last = c->pods.v[pod].class_id;
        const struct mst_class *class = mst_cluster_class(c, last);
        bool in_pool = class->pool_key == MST_SYM_NONE;
        for (uint32_t i = 0; !in_pool && i < class->pools.n; i++)
            in_pool = class->pools.v[i] ==
                      MST_MAX(mst_nodes_label_of(&c->nodes, node, class->pool_key), MST_SYM_EMPTY);
        if (in_pool && mst_class_selects(class, &c->nodes, node) &&
            mst_class_tolerates(class, &c->nodes, node, true))
            return true;
    }
    return false;
}

bool mst_node_is_withdrawn(const struct mst_nodes *nodes, uint32_t row)
{
    const struct mst_taint_set taints = nodes->taint_sets.v[nodes->taint_set[row]];
    for (uint32_t i = 0; i < taints.n; i++)
        if (mst_word_in(mst_sym_str(nodes->syms, taints.v[i].key),
                        "karpenter.sh/disrupted ToBeDeletedByClusterAutoscaler"))
            return true;
    return nodes->unschedulable[row] || nodes->unready[row];
}
