/*
 * run_accounts.h - the runs that the log of decisions tells of, as entries for the accounts.
 *
 * Invariants: nothing here changes a decision, an effect or a deadline.
 */
#ifndef MST_RUN_ACCOUNTS_H
#define MST_RUN_ACCOUNTS_H

#include "accounts/entries.h"

struct mst_engine;

struct mst_run_entries {
    int64_t began_ns;                   /* when the engine took over; 0: it has not yet */
    MST_VEC(struct mst_run_entry) list; /* The engine appends, and the caller removes. */
};

/*
 * Makes a new engine keep entries, which it owns. Returns NULL if it tracks no runs, as with
 * neither a log nor statistics.
 */
struct mst_run_entries *mst_runs_keep_entries(struct mst_engine *engine);
/* Enters use and capacity until now. Later calls of the engine are no earlier. */
void mst_runs_enter_all(struct mst_engine *engine, int64_t now_ns);
/* Sets the `held_gpus` of all rows to what the teams' pods have now. O(pods). */
void mst_runs_count_held(const struct mst_engine *engine, struct mst_spending *spending);

#endif
