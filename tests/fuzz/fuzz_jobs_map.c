/*
 * fuzz_jobs_map.c - any bytes as the ConfigMap muster-jobs, and as the JSON inside it. What is
 * accepted can be printed, and is accepted again within the limit of its size after it was written.
 */
#include "analysis/accounting_print.h"
#include "inspect/jobs_map.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

constexpr int64_t NOW_S = 1804593600; /* the time of the corpus */

static void print_accounts(const struct mst_accounts *accounts)
{
    MST_AUTO(mst_buf) text = { 0 };
    MST_AUTO(mst_buf) notes = { 0 };
    const struct mst_accounting_query query = { .period = { INT64_MIN, INT64_MAX },
                                                .by_month = true,
                                                .by_team = true };
    MST_AUTO(mst_accounting) accounting = mst_accounting_of_accounts(accounts, &query);
    mst_accounting_print(&accounting, MST_SHEET_TABLE, true, &text, &notes);
    mst_accounting_print(&accounting, MST_SHEET_JSON, true, &text, &notes);
}

static void write_again(struct mst_jobs_map *map)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    MST_AUTO(mst_stored_jobs_map) again = { 0 };
    struct mst_json_writer w = { .out = &text };
    const struct mst_value *root;
    struct mst_err err;
    mst_jw_object_begin(&w);
    mst_jobs_map_write(map, &w);
    mst_jw_object_end(&w);
    mst_assert(text.n <= MST_JOBS_MAP_BYTES_MAX + 2);
    const mst_rc rc = mst_json_parse(mst_buf_span(&text), NULL, &arena, NULL, &root, &err);
    mst_assert(rc == MST_OK);
    mst_jobs_map_read(root, map->ns, NOW_S, &again);
    mst_assert(again.answers.state == MST_PUBLISHED_USABLE && again.has_own_text);
}

static void check(struct mst_stored_jobs_map *read)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_accounts accounts = { .syms = mst_syms_new() };
    struct mst_jobs_map map = { .ns = MST_STR("a"), .head = { .at_s = NOW_S, .expires_s = NOW_S } };
    const struct mst_map_entry *entry;
    map.jobs.v = MST_NEW_N(&arena, struct mst_published_job, read->answers.jobs.live_count + 1);
    for (uint32_t at = 0; mst_map_next(&read->answers.jobs, &at, &entry);)
        map.jobs.v[map.jobs.n++] = *(const struct mst_published_job *)(uintptr_t)entry->value;
    if (mst_jobs_map_queues(read, &map.queues)) {
        mst_queues_print(&map.queues, (struct mst_queues_printing){ .wide = true }, &text);
        mst_queues_json(&map.queues, &(struct mst_json_writer){ .out = &text });
    }
    if (mst_jobs_map_accounts(read, &accounts)) {
        print_accounts(&accounts);
        map.accounts = &accounts;
    }
    (void)mst_jobs_map_judge(&map, read);
    write_again(&map);
    mst_accounts_done(&accounts);
    mst_syms_free(accounts.syms);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    const struct mst_str text = { (const char *)bytes, n };
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_stored_jobs_map) whole = { 0 };
    MST_AUTO(mst_stored_jobs_map) inner = { 0 };
    const struct mst_value *root;
    struct mst_err err;
    if (mst_json_parse(text, NULL, &arena, NULL, &root, &err) == MST_OK)
        mst_jobs_map_read(root, MST_STR("a"), NOW_S, &whole);
    if (whole.answers.state == MST_PUBLISHED_USABLE)
        check(&whole);
    inner.answers.state = mst_jobs_map_parse(text, MST_STR("a"), &inner);
    if (inner.answers.state == MST_PUBLISHED_USABLE)
        check(&inner);
    return 0;
}
