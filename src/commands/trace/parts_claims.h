/*
 * parts_claims.h - the GPUs that the pods of a history have through ResourceClaims.
 *
 * A claim may follow its pod in the input, so the GPUs are added when all has been read. A finished
 * pod's claim is gone, and its template stands in.
 */
#ifndef MST_TRACE_PARTS_CLAIMS_H
#define MST_TRACE_PARTS_CLAIMS_H

#include "trace/parts.h"

/* Notes the GPUs of a ResourceClaim or a ResourceClaimTemplate. */
void mst_parts_note_claim(struct mst_parts *all, const struct mst_part *about,
                          const struct mst_value *object, bool is_template);
/* Notes which claims the pods of a part use. */
void mst_parts_use_claims(struct mst_parts *all, struct mst_part *part, const struct mst_pod *pod);
/* Adds the claims' GPUs to the parts. The pods of one owner that share a claim divide them. */
void mst_parts_count_claims(struct mst_parts *all);

#endif
