/*
 * accounts_format.h - the accounts as the data of the ConfigMap muster-accounts.
 *
 *   accounts.json: {"version":1,"since":TIME,"until":TIME,"gaps":[TIME,TIME,...],
 *                   "interrupted":[JOB,COUNT,MONTH,...],"weights":{"MODEL":WEIGHT,...}}
 *   parents.json:  {"QUEUE":"PARENT",...}
 *   2026-03:       {"TEAM":{"USER":[GPU_SECONDS,JOBS,CARRIED,EVICTIONS],...},...}
 *   2026-03.details: {"seconds":DETAILED,"models":["MODEL",...],"capacity":[PLACE,GPU_SECONDS,...],
 *                     "teams":{"TEAM":[WAITED_JOBS,WAIT_SECONDS,LOST,PLACE,GPU_SECONDS,...],...}}
 *   2026-03.users: {"models":["MODEL",...],"teams":{"TEAM":{"USER":[PLACE,GPU_SECONDS,...],...}}}
 *
 * A TIME is in RFC 3339, and two of them make a gap. JOB, COUNT and MONTH are a hash and its struct
 * mst_interruptions. The user "" has the sums of the team's smallest users, and the team "" those
 * of the smallest teams. Each month has its own key, so that a write sends only those that have
 * changed. Other keys are ignored and kept. A change that this reader would misread or undo needs
 * a higher version.
 *
 * A PLACE is in `models`, from 1, and 0 is the unknown model. Release 0.12.0 leaves the details as
 * they are, and 0.13.0 the users' models, so both may cover only a part of their month, or outlast
 * it. These releases delete all but the last 13 months, so the keys of others begin with "old.".
 *
 * Invariants: a month takes about MST_MONTH_BYTES at most, and MST_DETAILED_MONTH_BYTES with its
 *             other keys. Its teams come first, then their details, their users and the users'
 *             models. The teams share the room for the last two equally, so that no team's users
 *             crowd out those of another.
 */
#ifndef MST_ACCOUNTS_FORMAT_H
#define MST_ACCOUNTS_FORMAT_H

#include "accounts/accounts.h"
#include "codec/json.h"

#define MST_ACCOUNTS_NAME "muster-accounts"

enum {
    MST_MONTH_BYTES = 50000,
    MST_MONTH_USERS_BYTES = 40000,
    MST_MONTH_DETAILS_BYTES = 24000,
    MST_PARENTS_BYTES = 16000,
};

/*
 * Reads a ConfigMap into `out`, which must be empty. One without data leaves it so.
 *
 * close_ns  Months that have ended by then, and by the accounts' own end, are `closed`. 0: none is.
 * Errors    the text completes "the ConfigMap ...". `out` must be freed all the same.
 */
mst_rc mst_accounts_read(const struct mst_value *config_map, int64_t close_ns,
                         struct mst_accounts *out, struct mst_err *err) MST_WARN_UNUSED;

/*
 * Writes a merge patch of the ConfigMap's `data`, with what has changed or expired. Sets the
 * `bytes` of those months.
 */
void mst_accounts_write(const struct mst_accounts *a, struct mst_json_writer *w);

#endif
