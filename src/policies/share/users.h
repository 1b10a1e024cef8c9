/*
 * users.h - the users of a team take turns: the one with the lowest load goes next.
 *
 * A user's load is the accelerators that have started since their oldest waiting job was submitted.
 * If older pods always counted, a notebook would put its owner behind all colleagues for ever. If
 * they never did, a user who submits pod by pod would have no load. So they count until colleagues
 * have started as much since that submission, and the user's oldest start does not count at all.
 *
 * Pods without accelerators make a second load of cores, which counts for such jobs alone. So a
 * sweep on other nodes does not delay its user's training. That load is raised just enough to stay
 * behind the waiting jobs with accelerators of colleagues who run fewer of them.
 *
 * Users who run little could pass a colleague's reservation for ever. So the team's first job that
 * has reserved keeps its turn until it starts. All candidates plan before the next job is chosen
 * for that, or a sweep of gangs could hand the turn from one to the next.
 *
 * In the load of pods without accelerators, 16 cores count as one accelerator. The pods of one
 * PodGroup wait as one user.
 *
 * Invariants: only mst_users_settle changes what the order reads, and sorts the rosters at once.
 */
#ifndef MST_SHARE_USERS_H
#define MST_SHARE_USERS_H

#include "cluster/members.h"
#include "config/queue_args.h"
#include "queue/turn.h"
#include "share/ledger.h"
#include "share/time_sums.h"

struct mst_share;
struct mst_group_try;

struct mst_share_user {
    struct mst_user shown;
    struct mst_user polled; /* `shown` at the last poll */
    uint32_t leaf;
    uint32_t pods;          /* that run or wait */
    MST_VEC(uint32_t) jobs; /* the slots of those that wait */
    mst_time_sums running;  /* accelerators, by their start */
    mst_time_sums waiting;  /* pods, by the submission of their workload */
    int64_t cards;          /* the total of `running` */
    int64_t recent;         /* its part since the first of `waiting`; -1: out of date */
};

/* What one pod adds to its user's sums. */
struct mst_user_pod {
    struct mst_share_user *user; /* NULL: nothing */
    int64_t at_s;
    int64_t cards; /* 0 while the pod waits */
    bool waits;
};

/* What the loads of one kind have in common. */
struct mst_colleagues {
    mst_time_sums running;                /* of all users together */
    const struct mst_share_user *vacated; /* The team's last free room was this user's, or NULL. */
};

/* Zero-initialised is empty. */
struct mst_team_users {
    MST_VEC(struct mst_share_user *) all;
    struct mst_colleagues of_cards, of_cores;
    uint32_t front;    /* slot + 1 of the job that keeps its turn, or 0 */
    bool contested;    /* Jobs of several users wait. */
    bool passed;       /* A younger job of the front's own user is ahead of the front. */
    bool knows_passed; /* `passed` is up to date. */
};

struct mst_users {
    struct mst_map by_name;         /* by leaf, name and kind of load */
    struct mst_group_log changed;   /* the leaves to settle */
    struct mst_group_log reordered; /* the leaves of which the backlog has not been told */
    MST_VEC(uint32_t) fronts;       /* includes every leaf that has a front */
    uint32_t contested_teams;
};

/*
 * Returns the user in muster's label or a launcher's key, or else the pod's namespace. If the site
 * has chosen a label, only that one is read.
 */
mst_sym mst_user_of(struct mst_syms *syms, const struct mst_queue_args *args,
                    const struct mst_meta *pod);

/* Frees all users. Pods, jobs and the queue must forget theirs. */
void mst_users_clear(struct mst_share *s);
void mst_users_update_pod(struct mst_share *s, uint32_t pod, struct mst_pod_charge charge);
void mst_users_update_job(struct mst_share *s, uint32_t slot);
/* The job in the slot is about to get another key. */
void mst_users_note_move(struct mst_share *s, uint32_t slot, const struct mst_turn *next);
/* Gives the order the leaf's new loads, after its jobs have their places on the rosters. */
void mst_users_settle(struct mst_share *s, uint32_t leaf);
/* Ends the turn of jobs that no longer reserve, and tells the backlog of new orders. */
void mst_users_poll(struct mst_share *s);

/* The job has reserved nodes or room, and keeps its turn if it is the first of its team. */
void mst_users_offer_turn(struct mst_share *s, uint32_t slot);
/* Returns whether the job does so while another user waits. */
bool mst_job_keeps_turn(const struct mst_share *s, uint32_t slot);

/* Asserts that the loads and `passed` are those that a scan finds. O(users * pods). */
void mst_users_check(struct mst_share *s);

/* The hooks of the same names. */
void mst_users_round_ended(struct mst_engine *engine);
void mst_users_limit_turn(struct mst_engine *engine, const struct mst_group_try *t,
                          uint32_t *members);

#endif
