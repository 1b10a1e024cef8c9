/*
 * claim_update.h - changes to a ResourceClaim in protobuf that keep every other byte.
 *
 * The API server stores driver parameters as they were sent and compares them as bytes, but applies
 * a patch to their JSON form and encodes them anew. It then refuses its own change to an immutable
 * field. Only a protobuf response has the stored bytes.
 *
 * That happens before v1.38, to parameters with spaces or unsorted keys, as the Python client
 * writes them.
 *
 * Source: kubernetes v1.37 pkg/apis/resource/validation; k8s.io/api resource/v1/generated.proto.
 */
#ifndef MST_CLAIM_UPDATE_H
#define MST_CLAIM_UPDATE_H

#include "codec/tape.h"

struct mst_claim_update {
    struct mst_str uid; /* the claim must have it; may be empty */
    /*
     * A strategic merge patch of the status that adds or deletes entries of reservedFor, and may
     * set allocation and devices to null. NULL: the finalizer is changed instead.
     */
    const struct mst_value *status;
    bool finalizer; /* whether the claim shall have it */
};

/*
 * Appends the body of the update. `stored` is the response to a GET, with its envelope.
 *
 * Errors  MST_EDECODE: it is no claim in protobuf. MST_ENOTFOUND: it has another UID.
 */
mst_rc mst_claim_update_print(struct mst_str stored, const struct mst_claim_update *update,
                              struct mst_buf *out, struct mst_err *err) MST_WARN_UNUSED;

#endif
