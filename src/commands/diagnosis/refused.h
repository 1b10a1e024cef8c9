/*
 * refused.h - describes why a kubelet has refused a pod.
 */
#ifndef MST_DIAGNOSIS_REFUSED_H
#define MST_DIAGNOSIS_REFUSED_H

#include "diagnosis/facts.h"
#include "explain/explain.h"

struct mst_refusal_text {
    struct mst_str cause; /* It begins with "was refused", after the name of the pod. */
    const char *remedy;
};

/* mst_pod_was_refused must hold for the pod. The cost is O(objects). */
struct mst_refusal_text mst_refusal_describe(const struct mst_facts *facts,
                                             const struct mst_pod *pod, struct mst_arena *arena);
/* Adds the newest refusal of a predecessor to the cause of the stored pending pod at `index`. */
void mst_note_refusal(const struct mst_facts *facts, uint32_t index, struct mst_arena *arena,
                      struct mst_explanation *e);

#endif
