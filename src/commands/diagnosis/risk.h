/*
 * risk.h - what can evict a running job, and what has evicted it before.
 */
#ifndef MST_DIAGNOSIS_RISK_H
#define MST_DIAGNOSIS_RISK_H

#include "diagnosis/diagnosis.h"

typedef MST_LIST(uint32_t) mst_served_pods; /* indices of `served` */

bool mst_runs_in_input(const struct mst_diagnosis *d, uint32_t index);
/* Returns the running pods of a standalone pod, or of a tree and its head. O(pods). */
mst_served_pods mst_running_pods_of(const struct mst_diagnosis *d, struct mst_ref entity,
                                    struct mst_arena *arena);
/*
 * Judges those of a job's pods that run in the input. If any job waits, the forecast runs to its
 * end. The result is empty without nodes, or without the option `forecasts`.
 */
struct mst_risk mst_risk_of(struct mst_diagnosis *d, mst_served_pods pods, struct mst_arena *arena);
/* evictions.c: returns what the Events, or else a job's pods, show of its last eviction. */
struct mst_str mst_past_eviction_of(const struct mst_diagnosis *d, mst_served_pods pods,
                                    struct mst_arena *arena);
/* Adds both to an explanation. */
void mst_note_risk(struct mst_diagnosis *d, mst_served_pods pods, struct mst_arena *arena,
                   struct mst_situation *s);

#endif
