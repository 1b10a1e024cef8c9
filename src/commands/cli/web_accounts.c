/*
 * web_accounts.c - see web_accounts.h.
 */
#include "cli/web_accounts.h"

#include "accounts/accounts_format.h"
#include "analysis/accounting_print.h"
#include "cli/stored_accounts.h"

static void write_totals(const struct mst_accounts *accounts, int64_t now_s, struct mst_buf *out)
{
    const struct mst_accounting_query query = {
        .period = { INT64_MIN, INT64_MAX }, .by_month = true, .by_team = true, .by_user = true
    };
    MST_AUTO(mst_buf) unused = { 0 };
    MST_AUTO(mst_accounting) accounting = mst_accounting_of_accounts(accounts, &query);
    accounting.now_s = now_s;
    mst_accounting_print(&accounting, MST_SHEET_JSON, false, out, &unused);
}

void mst_web_accounts_json(const struct mst_snapshot *snapshot, struct mst_str ns, int64_t now_s,
                           struct mst_buf *out, struct mst_buf *ret_notes)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *config_map = mst_listed_accounts(snapshot, ns, &arena);
    if (!config_map)
        return;
    struct mst_accounts accounts = { .syms = mst_syms_new() };
    struct mst_err err; /* It may quote the ConfigMap. */
    if (mst_accounts_read(config_map, 0, &accounts, &err))
        mst_buf_text(ret_notes,
                     "The ConfigMap " MST_ACCOUNTS_NAME " cannot be read; muster history "
                     "--by team says why.\n");
    else if (accounts.since_ns)
        write_totals(&accounts, now_s, out);
    mst_accounts_done(&accounts);
    mst_syms_free(accounts.syms);
}
