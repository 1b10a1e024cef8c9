/*
 * entries.h - what the runs of jobs have done, and what that adds to the accounts.
 *
 * Each entry has its time, and stored accounts say until when they run. So an entry can be posted
 * to whatever accounts a leader finds, also for a second time, and nothing counts twice.
 */
#ifndef MST_ACCOUNTS_ENTRIES_H
#define MST_ACCOUNTS_ENTRIES_H

#include "accounts/accounts.h"

typedef enum {
    MST_RUN_WENT_ON,    /* with the same GPUs, from `at_ns` to `until_ns` */
    MST_NODES_OFFERED,  /* `gpu_seconds` of the model, in such a time */
    MST_NODES_SURVEYED, /* Such a time has entries of all kinds. */
    MST_RUN_STARTED,
    MST_RUN_INTERRUPTED, /* The job's next start is no new job. */
    MST_RUN_EVICTED,
    MST_RUN_LOST_WORK, /* An evicted pod has left, after `gpu_seconds`. */
} mst_run_entry_kind;

struct mst_run_entry {
    int64_t at_ns, until_ns;
    double gpu_seconds;
    mst_sym team, user;
    mst_sym model;     /* as in mst_model_seconds; MST_SYM_NONE or MST_SYM_EMPTY: unknown */
    uint32_t job;      /* a hash of its workload; 0: each of its runs is a job */
    uint32_t waited_s; /* of a start */
    uint8_t kind;      /* an mst_run_entry_kind */
    bool is_job;       /* A run that goes on counts as a job in each month that it enters. */
};

/* Returns whether the entry has `until_ns`. */
static inline bool mst_entry_lasts(const struct mst_run_entry *entry)
{
    return entry->kind < MST_RUN_STARTED;
}

/*
 * Returns whether accounts that run until `until_ns` have the entry, which does not last.
 * A new leader knows such times only to the second, so accounts leave out their last second's.
 */
static inline bool mst_entry_precedes(const struct mst_run_entry *entry, int64_t until_ns)
{
    return entry->at_ns / MST_NS_PER_S < until_ns / MST_NS_PER_S;
}

/* Adds what accounts until `counted_ns` lack of the entry, but no use from before they begin. */
void mst_accounts_post(struct mst_accounts *a, const struct mst_run_entry *entry,
                       int64_t counted_ns);

/* Both take the reason of a line "Job ended". */
bool mst_run_end_is_early(struct mst_str reason);
bool mst_run_end_is_eviction(struct mst_str reason);

#endif
