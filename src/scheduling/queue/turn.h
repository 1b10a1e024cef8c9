/*
 * turn.h - the order of the waiting line. Every list of waiting jobs is sorted by this file.
 *
 * Invariants: the jobs of one mst_user keep their order, whatever that user runs.
 * Not here:   the order of teams (share/order.c), ages (order/ages.c), delays (queue_delay.c).
 */
#ifndef MST_QUEUE_TURN_H
#define MST_QUEUE_TURN_H

#include "cluster/entity.h"

struct mst_user;

/* The key of one job. Equal keys have equal bytes. */
struct mst_turn {
    int32_t priority;
    uint32_t spare;              /* 1 if only spare members of a running gang wait */
    const struct mst_user *user; /* NULL outside of team queues, and for a gang that is mending */
    int64_t from_ns;             /* The job's age counts from then. */
    int64_t delay_ns;
    uint64_t serial; /* orders equal times */
};

/* One user's jobs with accelerators within one team, or those without. Owner: share/users.c. */
struct mst_user {
    mst_sym name;
    bool by_cores;  /* The jobs have no accelerators. */
    bool has_rival; /* Jobs of several users wait in the team. */
    bool keeps;     /* The user's jobs up to `kept` come before those of all others. */
    int64_t load;   /* see share/users.h; 0 without a rival */
    int64_t older;  /* the part of `load` that shrinks as colleagues start */
    struct mst_turn kept;
};

/* Returns a negative number if `a` goes first. `lead` is the load of a's user less that of b's. */
static inline int mst_turn_compare(const struct mst_turn *a, const struct mst_turn *b, int64_t lead)
{
    if (a->priority != b->priority)
        return a->priority > b->priority ? -1 : 1;
    if (a->spare != b->spare)
        return a->spare ? 1 : -1;
    if (lead)
        return lead < 0 ? -1 : 1;
    if (a->from_ns + a->delay_ns != b->from_ns + b->delay_ns)
        return a->from_ns + a->delay_ns < b->from_ns + b->delay_ns ? -1 : 1;
    return (a->serial > b->serial) - (a->serial < b->serial);
}

/* Returns the load that counts for the job, which is negative while that keeps its turn. */
static inline int64_t mst_turn_load(const struct mst_turn *turn)
{
    const struct mst_user *user = turn->user;
    if (!user)
        return 0;
    const bool kept = user->keeps && turn->priority == user->kept.priority &&
                      mst_turn_compare(turn, &user->kept, 0) <= 0;
    return kept ? -1 : user->load;
}

/* Compares two jobs of one team. */
static inline int mst_turn_compare_in_team(const struct mst_turn *a, const struct mst_turn *b)
{
    return mst_turn_compare(a, b, a->user == b->user ? 0 : mst_turn_load(a) - mst_turn_load(b));
}

static inline mst_sym mst_turn_user_name(const struct mst_turn *turn)
{
    return turn->user ? turn->user->name : MST_SYM_NONE;
}

/* A job whose place a command or an Event gives. */
struct mst_placing {
    struct mst_ref entity;
    uint32_t team;
    uint32_t pod; /* for the caller */
    struct mst_turn turn;
    int64_t load;       /* within mst_placings_sort */
    uint32_t place, of; /* the result: from 1, among so many jobs of the team */
};

struct mst_queue;
/* Returns what a pod adds to one of the user's loads, in units of MST_CARD. */
int64_t mst_turn_pod_load(const struct mst_queue *queue, const struct mst_user *user, uint32_t pod);
/* Returns the same for all pods of a queued gang, or for the next pod of any other entity. */
int64_t mst_turn_job_load(const struct mst_queue *queue, const struct mst_user *user,
                          struct mst_ref entity);
/* Sorts by team, and then in the order of starts, supposing that each job fits and none ends. */
void mst_placings_sort(const struct mst_queue *queue, struct mst_placing *jobs, uint32_t count);

#endif
