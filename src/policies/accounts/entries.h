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
    MST_RUN_WENT_ON, /* with the same GPUs, from `at_ns` to `until_ns` */
    MST_RUN_STARTED,
    MST_RUN_INTERRUPTED, /* The job's next start is no new job. */
    MST_RUN_EVICTED,
} mst_run_entry_kind;

struct mst_run_entry {
    int64_t at_ns, until_ns;
    double gpu_seconds;
    mst_sym team, user;
    mst_sym model; /* of a run that went on, as in mst_model_seconds; MST_SYM_NONE: unknown */
    uint32_t job;  /* a hash of its workload; 0: each of its runs is a job */
    uint8_t kind;  /* an mst_run_entry_kind */
    bool is_job;   /* A run that goes on counts as a job in each month that it enters. */
};

/*
 * Returns whether accounts that run until `until_ns` have the entry, which is no MST_RUN_WENT_ON.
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
