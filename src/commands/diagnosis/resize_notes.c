/*
 * resize_notes.c - running pods whose in-place resize waits for room on their node.
 */
#include "diagnosis/diagnosis_internal.h"
#include "diagnosis/risk.h"

void mst_note_deferred_resize(const struct mst_diagnosis *d, mst_served_pods pods,
                              struct mst_arena *arena, struct mst_explanation *e)
{
    for (uint32_t i = 0; i < pods.n; i++) {
        const struct mst_pod *pod = &d->server->served.v[pods.v[i]].object.u.pod;
        if (!mst_pod_resize_is(pod, "Deferred"))
            continue;
        const struct mst_str node = mst_sym_str(d->cluster->syms, pod->spec.node_name);
        mst_add_rule(e,
                     mst_arena_printf(arena,
                                      "the resize of pod %.*s is deferred until node %.*s has room",
                                      MST_ARG(pod->meta.name), MST_ARG(node)),
                     arena);
        return;
    }
}
