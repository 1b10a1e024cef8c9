/*
 * line.h - parks similar jobs together, so that their number costs nothing.
 *
 * The jobs of a line have the same team, priority, choice of nodes, size and accelerators. Only the
 * first is listed, plans and has a need. That job counts free capacity for the least that any job
 * of the line asks for, and the line is searched only while that count is met.
 *
 * Invariants: a line is not empty, its jobs are parked, and none of them has a reservation.
 */
#ifndef MST_BACKLOG_LINE_H
#define MST_BACKLOG_LINE_H

#include "backlog/waiter.h"

/* The jobs of one user follow each other in a line, in queue order. */
struct mst_strand {
    mst_sym user;
    struct mst_waiter *first, *last;
};

struct mst_line {
    struct mst_line_key {
        uint64_t shape;
        int64_t count; /* of a group's need; 0 for standalone pods */
        mst_sym ns, domain_key;
        int32_t priority;
        uint32_t only; /* slot + 1 of a job that is like no other, or 0 */
    } key;
    struct mst_line_ask least;       /* No job of the line asks for less. */
    struct mst_waiter *first, *last; /* The first is ahead of all others in the queue. */
    MST_VEC(struct mst_strand) strands;
    bool stale; /* The need of the first must not be handed on. */
};

/* Returns whether `a` is at least `b` in everything. */
static inline bool mst_line_ask_covers(const struct mst_line_ask *a, const struct mst_line_ask *b)
{
    return a->cpu >= b->cpu && a->memory >= b->memory && a->runtime_ns >= b->runtime_ns &&
           a->enforced_ns >= b->enforced_ns;
}

/* Returns mst_waiter.sweep for a queued job that runs singly. */
uint64_t mst_line_sweep_of(const struct mst_engine *engine, const struct mst_waiter *w);
/* Returns whether the pod will be parked behind one that asks for no more. */
bool mst_line_answers_for(const struct mst_engine *engine, struct mst_waiter *w);
/* Returns whether a group that has just been parked may join a line. */
bool mst_line_takes_group(const struct mst_engine *engine, const struct mst_waiter *w);
/* Adds a parked job to its line. Unless the line answers for the job, that must have its need. */
void mst_line_join(struct mst_engine *engine, struct mst_waiter *w);
/* No effect without a line. The job stays listed, and the next takes over a copy of its count. */
void mst_line_leave(struct mst_engine *engine, struct mst_waiter *w);
/* The waiter has found no plan. Jobs of its line with less CPU or memory get their own turn. */
void mst_line_note_misfit(struct mst_engine *engine, struct mst_waiter *w);
/* Finds the first job again, after the users or, with `keys`, the jobs have changed places. */
void mst_line_reorder(struct mst_engine *engine, struct mst_line *line, bool keys);

/* Returns the need of the line's first job for `w`, if that asked for this. Borrows `eligible`. */
struct mst_need mst_line_need(const struct mst_waiter *w, const struct mst_line_ask *ask);
/* Returns the first job that passes the test, or NULL. Who asks for more must not fit sooner. */
struct mst_waiter *mst_line_search(struct mst_engine *engine, struct mst_line *line,
                                   bool (*fits)(void *ctx, struct mst_waiter *w), void *ctx);

/* ---- line_links.c ---- */

/* Afterwards the first job is either the same as before, or `w`. */
void mst_line_link(const struct mst_queue *queue, struct mst_line *line, struct mst_waiter *w);
void mst_line_unlink(struct mst_line *line, struct mst_waiter *w);
/* Moves the best strand to the front. O(users). */
void mst_line_elect(const struct mst_queue *queue, struct mst_line *line);
/* Sorts the strands too. */
void mst_line_sort(struct mst_queue *queue, struct mst_line *line);
void mst_waiters_sort(struct mst_queue *queue, struct mst_waiter **waiters, uint32_t count);
void mst_line_free(struct mst_line *line);

#endif
