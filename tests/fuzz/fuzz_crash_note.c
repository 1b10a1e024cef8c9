/* fuzz_crash_note.c - any text as a crash note: what is accepted is bounded, and reads back. */
#include "daemon/crash_note.h"

#define OWNER ((struct mst_note_owner){ "1", MST_STR("muster") })
#define NOW_NS (1800000000 * MST_NS_PER_S)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check(struct mst_str text)
{
    MST_AUTO(mst_crash_note) note = { 0 };
    MST_AUTO(mst_crash_note) again = { 0 };
    MST_AUTO(mst_buf) printed = { 0 };
    struct mst_err err;
    if (mst_crash_note_read(text, OWNER, NOW_NS, &note, &err))
        mst_assert(!note.jobs.n);
    mst_assert(note.jobs.n <= MST_NOTE_JOBS_MAX);
    MST_EACH_ITEM (job, note.jobs)
        mst_assert(job->aside.until_ns <= NOW_NS + MST_NOTE_LONGEST_S * MST_NS_PER_S);
    mst_crash_note_print(&note, OWNER, &printed);
    const mst_rc rc = mst_crash_note_read(mst_buf_span(&printed), OWNER, NOW_NS, &again, &err);
    mst_assert(rc == MST_OK && again.jobs.n == note.jobs.n);
}

/* No fuzzer guesses a checksum, so the input also serves as the numbers of whole lines. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    MST_AUTO(mst_crash_note) note = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    check((struct mst_str){ (const char *)data, size });
    for (const uint8_t *at = data; size >= 4; at += 4, size -= 4) {
        const int64_t until_ns = NOW_NS + (int8_t)at[2] * 3600 * MST_NS_PER_S;
        mst_vec_push(&note.jobs,
                     (struct mst_noted_job){ .aside = { at[0], at[1], .until_ns = until_ns },
                                             .kin = at[1] % 4,
                                             .crashes = at[3] });
    }
    mst_crash_note_print(&note, OWNER, &text);
    check(mst_buf_span(&text));
    return 0;
}
