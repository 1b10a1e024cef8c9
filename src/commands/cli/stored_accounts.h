/*
 * stored_accounts.h - finds the scheduler's accounts in a cluster, and reads them.
 */
#ifndef MST_STORED_ACCOUNTS_H
#define MST_STORED_ACCOUNTS_H

#include "accounts/accounts.h"
#include "cli/live.h"

/* Zero-initialised is valid. */
struct mst_stored_accounts {
    struct mst_accounts accounts; /* with symbols of their own */
    const char *lack;             /* a sentence on why there are none, or NULL */
    bool forbidden;
    struct mst_arena arena;
};

/* Connects `live`, and finds the scheduler's namespace. Returns an exit code. */
int mst_scheduler_namespace_find(struct mst_live *live, const struct mst_args *args,
                                 struct mst_syms *syms, struct mst_arena *arena,
                                 struct mst_str *out);
/* Connects `live`. Returns an exit code, which is MST_EXIT_OK also with a `lack`. */
int mst_stored_accounts_fetch(struct mst_live *live, const struct mst_args *args,
                              struct mst_stored_accounts *out);
/* For a connected `live` and the scheduler's namespace. Prints nothing, and returns success. */
bool mst_stored_accounts_get(struct mst_live *live, struct mst_str ns,
                             struct mst_stored_accounts *out);
/* Returns that ConfigMap if a command has listed it with the cluster, or else NULL. */
const struct mst_value *mst_listed_accounts(const struct mst_snapshot *snapshot, struct mst_str ns,
                                            struct mst_arena *arena);
void mst_stored_accounts_done(struct mst_stored_accounts *stored);

#endif
