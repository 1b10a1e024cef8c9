/*
 * facts.h - the message of the condition MST_COND_RESERVED, in which a job keeps what a new leader
 * cannot derive.
 *
 * A message is prose, then facts in brackets, then the kept nodes. Versions that know no facts read
 * labelled times from the prose, and take all words after the label of kept nodes for node names.
 *
 * Fact                             | Meaning
 * ---------------------------------|-------------------------------------------------------------
 * [nodes n1 n2*4]                  | the reserved nodes; after 2 KiB, "+66" counts the other places
 * [moves only to start by TIME]    | the first estimate of a holder within its guarantee
 * [teammates may pass until TIME]  | the end of that exception (reservation_apply.c)
 * [room in Q, passable until TIME] | it holds room under Q's limit; "and" joins nested limits
 * [no room before TIME]            | the end of the pause of this job and its equals
 * [first in its team]              | it keeps its turn against other users, of whom one waits
 *
 * Times are RFC 3339, and are cut at twice the longest patience. A reader ignores unknown facts,
 * nodes, pods and queues, and the nodes of a reservation past its limit. An unreadable message
 * counts as absent. A restored holder plans again before any attempt; that it had lapsed earlier is
 * forgotten.
 */
#ifndef MST_BACKLOG_FACTS_H
#define MST_BACKLOG_FACTS_H

#include "context/context.h"
#include "effects/stored_text.h"

typedef enum {
    MST_FACT_NODES, /* Owner: reservation_nodes.c. */
    MST_FACT_FIRST, /* Owner: reservation_status.c, as of the next. */
    MST_FACT_PASSABLE,
    MST_FACT_ROOM, /* Owner: share/room_facts.c, as of the next two. */
    MST_FACT_PAUSE,
    MST_FACT_TURN,
    MST_FACTS,
} mst_fact;

/* Each part may be empty. */
struct mst_reserved_message {
    struct mst_str prose;
    struct mst_str facts[MST_FACTS]; /* without label and brackets */
    struct mst_str kept;             /* from MST_SAYS_KEPT on */
};

/* The parts point into `message`. */
struct mst_reserved_message mst_reserved_message_read(struct mst_str message);
/* Returns what the job's condition says. The next write of the condition frees that. */
struct mst_reserved_message mst_reserved_message_of(const struct mst_cluster *c,
                                                    struct mst_ref job);
struct mst_str mst_reserved_message_text(const struct mst_reserved_message *m,
                                         struct mst_arena *arena);
struct mst_str mst_without_facts(struct mst_str message, struct mst_arena *arena);

/* Writes the condition. With facts about room, the reason Ended becomes UnderLimit. */
void mst_reserved_write(struct mst_engine *engine, struct mst_ref job, struct mst_str reason,
                        const struct mst_reserved_message *m);
/* Returns the reason as it was given to mst_reserved_write; Ended if there is no condition. */
struct mst_str mst_reserved_reason(const struct mst_cond *cond);
/* Replaces the facts about room and turn, and writes the condition if they differ. */
void mst_reserved_set_room(struct mst_engine *engine, struct mst_ref job,
                           const struct mst_str facts[MST_FACTS]);

#endif
