/*
 * refusals.h - the server refuses one kind of write for minutes, in all namespaces or in one.
 *
 * The refusal begins among the other faults and outlasts them. In its last minute the schedulers
 * must send few requests, log it, and bind a pod that it does not concern.
 *
 * The answer is 403, 422, 429, 500 or silence. Afterwards no write may be missing.
 */
#ifndef MST_DAEMON_SIM_REFUSALS_H
#define MST_DAEMON_SIM_REFUSALS_H

#include "network.h"
#include "workload.h"

/* Draws the seed's refusal, if it has one, which begins within `span_ns`. After workload_init. */
void refusals_init(int64_t span_ns);
/* Returns whether the request is refused. It has had its response then, or will get none. */
bool refusals_strike(struct exchange *x);
bool refusals_are_on(void);
/* Whether no patch of the job's pods gets through. */
bool refusals_keep_pod_status(const struct job *job);
void refusals_note_log(struct mst_str line);
/* Runs and checks the refusal's last minute, and ends it. The other faults have long stopped. */
void refusals_finish(void);
/* Once the schedulers have had time again: no write was lost, and no refusal is still reported. */
void refusals_check_recovery(void);

#endif
