/*
 * web_accounts.h - the scheduler's accounts for the web view, from a listed cluster.
 */
#ifndef MST_WEB_ACCOUNTS_H
#define MST_WEB_ACCOUNTS_H

#include "watch/snapshot.h"

/*
 * Writes the JSON of `muster history` by month, team and user, or nothing if the scheduler's
 * namespace `ns` has no accounts. Damaged ones add a line to `ret_notes`.
 */
void mst_web_accounts_json(const struct mst_snapshot *snapshot, struct mst_str ns, int64_t now_s,
                           struct mst_buf *out, struct mst_buf *ret_notes);

#endif
