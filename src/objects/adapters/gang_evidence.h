/*
 * gang_evidence.h - what shows in a workload's manifest that its pods need each other.
 *
 * Invariants: a verdict holds no text of the manifest, so it can be shown and stored.
 * Not here:   what a verdict does to a gang (adapters/inference.c, adapters/evident.c).
 * Source:     docs/gangs.md#evidence.
 */
#ifndef MST_GANG_EVIDENCE_H
#define MST_GANG_EVIDENCE_H

#include "api/kinds.h"
#include "codec/doc.h"

struct mst_gang_evidence {
    const char *name, *text; /* Both are literals, or NULL if there is no evidence. */
    int64_t pods;            /* An elastic job needs so many. Other kinds need all, and have 0. */
};

/* The time is linear in the size of the manifest, which may be malformed. */
struct mst_gang_evidence mst_gang_evidence_find(mst_kind kind, const struct mst_value *manifest);
/*
 * Returns whether the pods of a Job meet at one of them, however few it needs. Otherwise they are
 * independent tasks.
 */
bool mst_job_pods_meet(const struct mst_value *manifest);
/* Returns the chips of a TPU topology such as 2x2x4, or 0. */
int64_t mst_tpu_chips(struct mst_str topology);
/* Annotates the redacted copy of a manifest, so that it gets the same verdicts. */
void mst_gang_evidence_keep(mst_kind kind, const struct mst_value *manifest,
                            struct mst_arena *arena, struct mst_doc *redacted);

#endif
