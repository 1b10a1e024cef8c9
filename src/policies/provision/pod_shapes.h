/*
 * pod_shapes.h - the fields of a pending pod that a ProvisioningRequest's template repeats.
 */
#ifndef MST_POD_SHAPES_H
#define MST_POD_SHAPES_H

#include "api/api.h"
#include "codec/doc.h"

/* What is kept of a pending member. The texts are JSON, on the heap. */
struct mst_pod_shape {
    struct mst_str spec, labels;
    uint64_t hash; /* of `spec`, before any redaction */
    bool consumes; /* it belongs to another controller's ProvisioningRequest */
    bool claim_templates;
};
typedef MST_VEC(struct mst_pod_shape) mst_pod_shapes; /* by pod row */

void mst_pod_shape_set(mst_pod_shapes *shapes, uint32_t row, const struct mst_object *pod,
                       struct mst_arena *scratch);
void mst_pod_shape_clear(mst_pod_shapes *shapes, uint32_t row);
/* Adds the hash to a redacted pod, so that a replay recognises an earlier leader's request. */
void mst_pod_shape_keep(const struct mst_object *pod, struct mst_arena *arena,
                        struct mst_doc *redacted);

#endif
