/*
 * dedicated_nodes.c - names the labels that keep a pending pod's scheduler off nodes.
 */
#include "diagnosis/diagnosis_internal.h"

void mst_note_dedicated(const struct mst_diagnosis *d, mst_sym scheduler, struct mst_arena *arena,
                        struct mst_explanation *e)
{
    const struct mst_installation *in = &d->scenario->admission.installation;
    const struct mst_str name = SYM_STR(d, scheduler);
    uint32_t labelled = 0;
    if (!mst_installation_confines(in, name))
        return;
    const struct mst_nodes *nodes = &d->cluster->nodes;
    for (uint32_t row = 0; row < nodes->count; row++) {
        const struct mst_label_set set = nodes->label_sets.v[nodes->label_set[row]];
        labelled += mst_installation_has_node(in, (mst_labels){ (struct mst_label *)set.v, set.n });
    }
    if (labelled == nodes->count)
        return;
    APPEND(arena, e->cause, "; %.*s uses only nodes labelled %s (dedicatedNodes): %u of %u",
           MST_ARG(name), in->nodes_text.p, labelled, nodes->count);
    if (labelled)
        return;
    e->short_cause = mst_arena_printf(arena, "no node is labelled %s", in->nodes_text.p);
    e->situation.advice = mst_arena_printf(
        arena, "kubectl label node NODE... %s, or give that to an autoscaler's node group",
        in->nodes_text.p);
}
