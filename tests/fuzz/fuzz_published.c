/*
 * fuzz_published.c - any bytes as a ConfigMap of published answers, and as the text behind its
 * checksum. What is accepted can be put in words, and is accepted again after it was written.
 */
#include "inspect/published.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

enum { NOW_S = 1804593600 }; /* the time of the corpus */

static void check(const struct mst_published *read)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    MST_AUTO(mst_published) again = { 0 };
    struct mst_publication all = { .at_s = NOW_S, .user_label = read->user_label };
    const struct mst_map_entry *entry;
    all.jobs.v = MST_NEW_N(&arena, struct mst_published_job, mst_map_count(&read->jobs) + 1);
    for (uint32_t at = 0; mst_map_next(&read->jobs, &at, &entry);) {
        const struct mst_published_job *job = (const void *)(uintptr_t)entry->value;
        const struct mst_risk risk = mst_risk_describe(&job->risk, NOW_S, &arena);
        mst_assert(risk.text.n || !risk.brief.n);
        all.jobs.v[all.jobs.n++] = *job;
    }
    mst_publication_write(&all, mst_published_map_of(MST_STR("a")), &text);
    mst_published_read(mst_buf_span(&text), MST_STR("a"), NOW_S, &again);
    mst_assert(again.state == MST_PUBLISHED_USABLE || again.state == MST_PUBLISHED_TOO_LARGE);
    mst_assert(again.state != MST_PUBLISHED_USABLE || mst_map_count(&again.jobs) == all.jobs.n);
}

static void print_rows(const struct mst_published *read)
{
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_syms *syms = mst_syms_new();
    struct mst_job_list list;
    mst_job_list_init_published(&list, read, syms, NOW_S);
    mst_assert(list.rows.n == mst_map_count(&read->jobs));
    mst_job_list_print(&list, true, false, &text);
    mst_job_list_json(&list, &(struct mst_json_writer){ .out = &text });
    mst_job_list_done(&list);
    mst_syms_free(syms);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    const struct mst_str text = { (const char *)bytes, n };
    MST_AUTO(mst_published) whole = { 0 };
    MST_AUTO(mst_published) inner = { 0 };
    MST_AUTO(mst_published) all = { 0 };
    mst_published_read(text, MST_STR("a"), NOW_S, &whole);
    mst_assert(whole.state != MST_PUBLISHED_UNASKED);
    if (whole.state == MST_PUBLISHED_USABLE)
        check(&whole);
    if (mst_published_parse(text, MST_STR("a"), &inner) == MST_PUBLISHED_USABLE)
        check(&inner);
    all.state = mst_published_parse_all(text, &all);
    if (all.state == MST_PUBLISHED_USABLE)
        print_rows(&all);
    return 0;
}
