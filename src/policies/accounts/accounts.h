/*
 * accounts.h - what the users of each team have used in each of the last months of UTC.
 *
 * Owns:       its months, teams and users. Borrows the symbols.
 * Invariants: decisions read only mst_accounts_spending. Leaving out a user never changes a team's
 *             total.
 * Not here:   what is counted (entries.h), and how it is stored (accounts_format.h).
 */
#ifndef MST_ACCOUNTS_H
#define MST_ACCOUNTS_H

#include "base/map.h"
#include "base/mem.h"
#include "base/sym.h"
#include "teams/allocation.h"

enum {
    MST_ACCOUNTS_MONTHS = 13,     /* are always kept */
    MST_ACCOUNTS_MONTHS_MAX = 25, /* while they fit in the next figure */
    MST_ALL_MONTHS_BYTES = 702000,
    MST_DETAILED_MONTH_BYTES = MST_ALL_MONTHS_BYTES / MST_ACCOUNTS_MONTHS,
    MST_ACCOUNT_NAME_MAX = 63,  /* bytes, as in a label; a launcher's annotation may have more */
    MST_TEAM_USERS_MAX = 10000, /* in memory, after a ranking */
    MST_INTERRUPTED_JOBS_MAX = 500,
    MST_MONTH_MODELS_MAX = 64, /* Later ones count as unknown, and so do longer names. */
};
#define MST_ACCOUNTS_PERIOD_NS (300 * MST_NS_PER_S) /* between two writes */
/* A longer time without a write is more than a failover. */
#define MST_ACCOUNTS_SILENCE_NS (3 * MST_ACCOUNTS_PERIOD_NS)

struct mst_account_sums {
    double gpu_seconds;
    int64_t jobs;
    int64_t carried; /* those of the jobs that an earlier month has counted too */
    int64_t evictions;
};

/* The model is the node's pool where the site has pools. */
struct mst_model_seconds {
    mst_sym model;
    double gpu_seconds;
};
typedef MST_VEC(struct mst_model_seconds) mst_models_seconds;

struct mst_user_row {
    struct mst_account_sums sums;
    mst_sym team, name;
    uint32_t name_bytes; /* in JSON */
    uint32_t bytes;      /* what the row takes of its month's budget */
    int64_t month_s;
    struct mst_team_row *of;
    mst_models_seconds models; /* as for a team, but they may cover less of the time */
};

/* The name MST_SYM_EMPTY stands for the teams that a stored month had no room for. */
struct mst_team_row {
    mst_sym name;
    uint32_t bytes, users_bytes;
    uint32_t rounded;                     /* how many stored numbers its total was read from */
    MST_VEC(struct mst_user_row *) users; /* the largest first, as of the last ranking */
    struct mst_account_sums others;       /* of the users without a row */
    mst_models_seconds models; /* only known ones; the rest of the total is of an unknown model */
    mst_models_seconds others_models; /* what a reader can infer of them for `others` */
    int64_t waited_jobs;              /* whose first start was in the month */
    double wait_seconds;              /* of those jobs together */
    double lost_gpu_seconds; /* of the pods that were evicted in the month, since their binding */
};

struct mst_month_account {
    int64_t from_s, until_s;
    bool changed; /* since it was read or stored */
    bool is_old;  /* It precedes the last MST_ACCOUNTS_MONTHS, and so has other keys. */
    size_t bytes; /* as it was last read or written */
    /* The stored texts of a month that cannot change. Its teams have no users, only `others`. */
    struct mst_buf closed, closed_details, closed_users;
    MST_VEC(struct mst_team_row *) teams;
    int64_t detailed_s; /* So much of its time has models, waits, losses and the capacity. */
    mst_models_seconds capacity; /* in that time; MST_SYM_EMPTY is the unknown model */
    MST_VEC(mst_sym) models;     /* the known ones of the capacity and of all teams */
    struct mst_map by_name;      /* teams by their symbol, and users by both symbols */
};

/* Of the jobs that ran in this time, those that also ended in it are missing. */
struct mst_accounts_gap {
    int64_t from_s, until_s;
};

/* Valid and empty once `syms` is set. */
struct mst_accounts {
    struct mst_syms *syms;
    int64_t since_ns, until_ns;                 /* 0: the accounts have not begun */
    MST_VEC(struct mst_month_account *) months; /* the oldest first */
    MST_VEC(struct mst_accounts_gap) gaps;      /* likewise */
    struct mst_map interrupted;                 /* likewise; see mst_accounts_interrupt */
    MST_VEC(int64_t) expired;                   /* months that may still be stored */
    struct mst_map parents;                     /* of queues, as in teams/allocation.h */
    bool parents_changed;                       /* since they were read or stored */
    const struct mst_value *weights; /* the last leader's poolWeights; NULL: they are unknown */
    struct mst_arena arena;          /* has the weights */
    struct mst_buf scratch;
};

void mst_accounts_done(struct mst_accounts *a);

/* Returns what the teams have used in the period in which the accounts end, and lately. */
struct mst_spending mst_accounts_spending(const struct mst_accounts *a,
                                          const struct mst_allocation_terms *terms);

/* Remembers the parents of the tree's queues, and those of removed queues that have hours. */
void mst_accounts_note_tree(struct mst_accounts *a, const struct mst_team_tree *tree);

/* Field by field. */
static inline void mst_account_sums_add(struct mst_account_sums *to,
                                        const struct mst_account_sums *more)
{
    to->gpu_seconds += more->gpu_seconds;
    to->jobs += more->jobs;
    to->carried += more->carried;
    to->evictions += more->evictions;
}

/* Returns whether a row with these sums would say nothing. */
bool mst_account_sums_are_zero(const struct mst_account_sums *sums);
/* Includes `others`. O(users). */
struct mst_account_sums mst_team_row_total(const struct mst_team_row *team);

/* All three add what is missing. The user MST_SYM_EMPTY has the team's `others`. */
struct mst_month_account *mst_accounts_month(struct mst_accounts *a, int64_t unix_s);
struct mst_account_sums *mst_accounts_row(struct mst_accounts *a, struct mst_month_account *month,
                                          mst_sym team, mst_sym user);
/* The same for a user who has a name. */
struct mst_user_row *mst_accounts_user(struct mst_accounts *a, struct mst_month_account *month,
                                       mst_sym team, mst_sym user);
struct mst_team_row *mst_accounts_team(struct mst_accounts *a, struct mst_month_account *month,
                                       mst_sym team);
/*
 * Neither adds to a total, nor to `detailed_s`. MST_SYM_NONE and MST_SYM_EMPTY are unknown. `to`
 * are the models of a team or user of that month.
 */
void mst_accounts_add_model_use(struct mst_accounts *a, struct mst_month_account *month,
                                mst_models_seconds *to, struct mst_model_seconds use);
void mst_accounts_add_capacity(struct mst_accounts *a, struct mst_month_account *month,
                               struct mst_model_seconds capacity);

/* The runs of one job that have ended early, and for which no other has started yet. */
struct mst_interruptions {
    uint32_t count;
    uint32_t month_day; /* when the last month that has counted the job began, in days since 1970 */
};
/* Takes a value of the map `interrupted`. */
static inline struct mst_interruptions mst_interruptions_of(uint64_t value)
{
    return (struct mst_interruptions){ (uint32_t)value, (uint32_t)(value >> 32) };
}

/* The count is 0 for an unknown job. */
struct mst_interruptions mst_accounts_interruptions(const struct mst_accounts *a, uint32_t job);
/* Beyond MST_INTERRUPTED_JOBS_MAX, the job that was set first is forgotten. */
void mst_accounts_interrupt(struct mst_accounts *a, uint32_t job, struct mst_interruptions now);

/* Beyond a dozen gaps, the oldest two become one. */
void mst_accounts_add_gap(struct mst_accounts *a, struct mst_accounts_gap gap);
/* Returns when the first of `count` months begins, of which that of `unix_s` is the last. */
int64_t mst_last_months_start(int64_t unix_s, int count);
/* Drops the months for which there is no room, before the accounts are continued until `now_ns`. */
void mst_accounts_expire(struct mst_accounts *a, int64_t now_ns);
/* Sorts the teams and users of changed months, and limits the users. O(users * log(users)). */
void mst_accounts_rank(struct mst_accounts *a);

#endif
