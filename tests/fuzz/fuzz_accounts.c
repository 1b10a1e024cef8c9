/*
 * fuzz_accounts.c - any bytes as the ConfigMap of the accounts. What is accepted can be written,
 * and is then accepted with the same number of evictions or, beyond the largest number, fewer.
 */
#include "accounts_server.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static void write_and_read(struct mst_accounts *accounts)
{
    MST_AUTO(accounts_server) server = { .exists = true };
    MST_AUTO(mst_buf) patch = { 0 };
    MST_EACH_ITEM (month, accounts->months)
        (*month)->changed = true;
    accounts->parents_changed = true;
    mst_accounts_rank(accounts);
    mst_buf_text(&patch, "{\"data\":");
    mst_accounts_write(accounts, &(struct mst_json_writer){ .out = &patch });
    mst_buf_char(&patch, '}');
    const int status = accounts_server_patch(&server, mst_buf_span(&patch));
    MST_AUTO(mst_accounts) again = accounts_server_read(&server, accounts->syms);
    mst_assert(status == 200 && again.until_ns == accounts->until_ns);
    MST_AUTO(mst_spending) spending =
        mst_accounts_spending(&again, &(struct mst_allocation_terms){});
    MST_EACH_ITEM (row, spending.rows)
        mst_assert(row->seconds >= 0 && row->recent_seconds >= 0);
    mst_assert(accounts_total(&again).evictions <= accounts_total(accounts).evictions);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *object;
    struct mst_err err;
    if (mst_json_parse((struct mst_str){ (const char *)bytes, n }, NULL, &arena, NULL, &object,
                       &err))
        return 0;
    struct mst_accounts accounts = { .syms = mst_syms_new() };
    if (mst_accounts_read(object, 0, &accounts, &err) == MST_OK && accounts.since_ns)
        write_and_read(&accounts);
    mst_accounts_done(&accounts);
    mst_syms_free(accounts.syms);
    return 0;
}
