/*
 * web_accounts.c - see web_accounts.h.
 */
#include "cli/web_accounts.h"

#include "accounts/accounts_format.h"
#include "analysis/accounting_print.h"
#include "codec/doc.h"

/* A tenant can create a ConfigMap of that name, so the namespace decides. */
static const struct mst_value *find_in(struct mst_str page, struct mst_str ns,
                                       struct mst_arena *arena)
{
    const struct mst_value *list;
    struct mst_err err; /* The load has reported it. */
    if (mst_json_parse(page, NULL, arena, NULL, &list, &err))
        return NULL;
    const struct mst_value *items = mst_value_at(list, "items");
    if (!items || items->type != MST_ARRAY)
        return NULL;
    MST_EACH_ELEMENT (item, items)
        if (mst_str_is(mst_value_text(item, "metadata.name"), MST_ACCOUNTS_NAME) &&
            mst_str_eq(mst_value_text(item, "metadata.namespace"), ns))
            return item;
    return NULL;
}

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
    const struct mst_value *config_map = NULL;
    uint32_t count;
    const struct mst_snapshot_document *pages = mst_snapshot_documents(snapshot, &count);
    for (uint32_t i = 0; i < count && !config_map; i++)
        if (mst_str_has_prefix(pages[i].label, "cluster/configmaps"))
            config_map = find_in(pages[i].text, ns, &arena);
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
