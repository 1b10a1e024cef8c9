/*
 * outcome_bytes.h - an outcome as bytes, on its way from a forked process to its parent.
 *
 * Invariants: what an outcome borrows is older than the fork, and so passes as a pointer.
 */
#ifndef MST_OUTCOME_BYTES_H
#define MST_OUTCOME_BYTES_H

#include "analysis/outcome.h"

/* Appends an outcome that has no reruns yet. */
void mst_outcome_pack(const struct mst_trace *trace, struct mst_outcome *outcome,
                      struct mst_buf *out);
/* Overwrites `out`, which must own nothing. */
void mst_outcome_unpack(const struct mst_trace *trace, struct mst_str bytes,
                        struct mst_outcome *out);

#endif
