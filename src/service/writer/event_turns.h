/*
 * event_turns.h - the Events that wait to be sent. Jobs take turns, and the job with most Events
 * loses one when there are too many, so a large sweep neither delays nor displaces those of others.
 *
 * Owns:       a list for each job that has waiting Events, but not the records.
 */
#ifndef MST_EVENT_TURNS_H
#define MST_EVENT_TURNS_H

#include "base/heap.h"
#include "writer/writer_internal.h"

struct mst_event_turns {
    MST_VEC(struct mst_job_events *) jobs; /* by id; those in `unused` are empty */
    MST_VEC(uint32_t) unused;
    struct mst_map id_of_job;
    struct mst_heap by_turn, by_length;
    int64_t clock;
    uint32_t count; /* of all Events */
};

/* `turns` must not move afterwards. */
void mst_event_turns_init(struct mst_event_turns *turns);
/* No Event may wait any more. */
void mst_event_turns_done(struct mst_event_turns *turns);

/* The record must be in no list. With `front`, it is the next to be taken. */
void mst_event_turns_add(struct mst_event_turns *turns, struct mst_record *r, bool front);
/* Both remove a record and return it; some Event must wait. O(log jobs). */
struct mst_record *mst_event_turns_take_next(struct mst_event_turns *turns);
struct mst_record *mst_event_turns_take_surplus(struct mst_event_turns *turns);

/* Puts a record that is in no list at one end of the list. */
void mst_record_link(struct mst_record *r, struct mst_record_list *list, bool front);
void mst_record_unlink(struct mst_record *r);

#endif
