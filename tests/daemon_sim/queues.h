/*
 * queues.h - the team queues of some seeds: their ConfigMap, its edits, and their invariants.
 *
 * Invariants: every job fits the limit of its team. A limit only grows, so a scheduler whose watch
 *             lags is within the newest one too. The document is valid when faults stop.
 */
#ifndef MST_DAEMON_SIM_QUEUES_H
#define MST_DAEMON_SIM_QUEUES_H

#include "workload.h"

enum { TEAMS = 3 }; /* A job is in the team of its number, modulo this. */

/* After the jobs are chosen. Edits happen within `span_ns`. */
void queues_init(int64_t span_ns);
/* JSON members, each after a comma: for GangScheduling's arguments, and for a pod's labels. */
const char *queues_arguments(void);
struct mst_str queues_label(const struct job *job);

/* Whether the jobs are in different queues. */
bool queues_differ(const struct job *a, const struct job *b);
/* Whether other queues may evict its pods. */
bool queues_lend(const struct job *job);
/* How many CPUs the job's queue may still take; negative if it is above its limit. */
int64_t queues_room(const struct job *job);

#endif
