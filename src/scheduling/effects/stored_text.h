/*
 * stored_text.h - the phrases that muster reads back from the messages of conditions.
 *
 * Never reword these phrases. They are a stored format: a new leader and the commands look for
 * them in what earlier releases have written.
 *
 * Not here: MST_PAST_LIMIT, the reasons of mst_nominee_texts and strangers.h, which belong to the
 *           module cluster and are just as fixed; the fields of a restart hold (restart/stored.c).
 */
#ifndef MST_STORED_TEXT_H
#define MST_STORED_TEXT_H

#include "base/mem.h"

/* ---- PodScheduled ---- */

#define MST_SAYS_NO_QUEUES "no valid team queues"
#define MST_SAYS_QUEUE "queue " /* opens a queue's refusal */
#define MST_NO_MORE_NODES "asks for no more nodes"
#define MST_SAYS_EXCEEDS "the job exceeds the cluster"
#define MST_SAYS_EXCEEDS_DOMAINS "the job exceeds every domain"
#define MST_REQUEST_DECLINED "; the autoscaler cannot add all missing nodes (CapacityIsNotFound)"
#define MST_SAYS_NEXT_REQUEST "; next ProvisioningRequest not before "
#define MST_SAYS_CANNOT_EVICT "cannot evict pod " /* opens the API server's refusal */
#define MST_SAYS_BIND_FAILED "running Bind plugin \"DefaultBinder\": "
#define MST_SAYS_PRE_BIND_FAILED "running PreBind plugin "
#define MST_LOST_RACE "another scheduler took the node that was cleared for it (see dedicatedNodes)"

/* ---- DisruptionTarget ---- */

#define MST_TEAM_TRACE " queue \"" /* precedes the queue for which gangs were evicted whole */
#define MST_SAYS_FOR_RANK_ZERO ": this spare rank makes room for its job's lost master or rank 0"
#define MST_SAYS_MOVING_TO ": moving to node "

/* ---- a reservation; backlog/facts.h has the layout ---- */

#define MST_SAYS_ESTIMATE "estimated start "
#define MST_SAYS_DECLARED "(declared run times)"
#define MST_SAYS_PARTIAL "waiting for provisioned nodes"
#define MST_SAYS_NEW_ONLY "keeping new nodes"
#define MST_SAYS_HELD_UNTIL "held until "
#define MST_SAYS_KEPT "; kept until "
#define MST_SAYS_UNLESS "unless more follow:"
#define MST_SAYS_NOT_BEFORE "next not before "
#define MST_SAYS_NODES "[nodes "
#define MST_SAYS_FIRST "[moves only to start by "
#define MST_SAYS_PASSABLE "[teammates may pass until "
#define MST_SAYS_ROOM "[room "
#define MST_SAYS_PAUSE "[no room before "
#define MST_SAYS_TURN "[first in "

/* ---- the health of gangs and nodes ---- */

#define MST_SAYS_INTACT "; no member is known to be lost, so the gang will not be released"
#define MST_SAYS_NEEDS_MORE "; its pending members ask for more than it has lost"
#define MST_SAYS_LOST " [lost " /* health/losses.c has the layout */
#define MST_SAYS_SUSPENDED_FROM "nothing is evicted for this job from "
#define MST_SAYS_CLOSED_FROM "the node keeps refusing pods, and gets none from "
#define MST_SAYS_UNTIL " until "

/* ---- readers ---- */

/* Returns the rest of the message after the label, or an absent span. */
struct mst_str mst_message_after(struct mst_str message, const char *label);
/* Removes the text up to the next separator from `rest`, and returns that text. */
struct mst_str mst_message_take(struct mst_str *rest, const char *separator);
/* Returns the message of PodScheduled without a first clause that has MST_NO_MORE_NODES. */
struct mst_str mst_without_deferral(struct mst_str message);
/* Returns the message of the condition Healthy without what only a new leader reads. */
struct mst_str mst_without_losses(struct mst_str message);
struct mst_str mst_message_time_text(int64_t ns, struct mst_arena *arena);
/* The time after `label` in a condition's message, at most `max_ns`; 0 if there is none. */
int64_t mst_message_time(struct mst_str message, const char *label, int64_t max_ns);

#endif
