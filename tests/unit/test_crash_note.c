/* The note that a crash leaves: the times that it gives, and what it does with bad files. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "daemon/crash_note.h"
#include "tap.h"

#define OWNER ((struct mst_note_owner){ "1.2.3", MST_STR("muster") })
#define MINUTE (60 * MST_NS_PER_S)
#define START (1800000000 * MST_NS_PER_S)

static void append(struct mst_buf *file, struct mst_noted_job job)
{
    char line[MST_NOTE_LINE_BYTES];
    if (!file->n)
        mst_crash_note_print(&(struct mst_crash_note){ 0 }, OWNER, file);
    mst_buf_str(file, (struct mst_str){ line, mst_crash_note_line(&job, line) });
}

static void crash(struct mst_buf *file, uint64_t lineage, uint64_t gang)
{
    append(file, (struct mst_noted_job){ .aside = { lineage, gang }, .title = "Job ml/train" });
}

/* Reads and rewrites the file, and returns the job of that lineage or an empty one. */
static struct mst_noted_job start(struct mst_buf *file, int64_t now_ns, uint64_t lineage)
{
    MST_AUTO(mst_crash_note) note = { 0 };
    struct mst_noted_job found = { 0 };
    struct mst_err err;
    const mst_rc rc = mst_crash_note_read(mst_buf_span(file), OWNER, now_ns, &note, &err);
    mst_assert(rc == MST_OK && note.jobs.n <= MST_NOTE_JOBS_MAX);
    file->n = 0;
    mst_crash_note_print(&note, OWNER, file);
    MST_EACH_ITEM (job, note.jobs)
        if (job->aside.lineage == lineage)
            found = *job;
    return found;
}

static void test_the_time_doubles_up_to_a_day(struct mst_test *t)
{
    static const int minutes[] = { 15, 30, 60, 120, 240, 480, 960, 1440, 1440 };
    MST_AUTO(mst_buf) file = { 0 };
    int64_t now_ns = START;
    for (size_t i = 0; i < MST_COUNT(minutes); i++) {
        crash(&file, 7, 9);
        const struct mst_noted_job job = start(&file, now_ns, 7);
        t_int(t, job.aside.until_ns - now_ns, minutes[i] * MINUTE);
        t_ok(t, !job.aside.unread);
        t_str(t, mst_str_of(job.title), "Job ml/train");
        t_int(t, start(&file, now_ns + MINUTE, 7).aside.until_ns, job.aside.until_ns);
        now_ns = job.aside.until_ns;
    }
    t_int(t, start(&file, now_ns + 1440 * MINUTE, 7).crashes, 0);
}

static void test_either_key_identifies_a_job(struct mst_test *t)
{
    MST_AUTO(mst_buf) file = { 0 };
    crash(&file, 7, 9);
    crash(&file, 5, 0);
    crash(&file, 6, 0);
    t_int(t, start(&file, START, 6).crashes, 1);
    crash(&file, 8, 9);
    t_int(t, start(&file, START + 15 * MINUTE, 8).crashes, 2);
    crash(&file, 8, 0);
    t_int(t, start(&file, START + 45 * MINUTE, 8).aside.gang, 9);
}

static void test_a_crash_on_a_job_that_is_aside_hides_its_pods(struct mst_test *t)
{
    MST_AUTO(mst_buf) file = { 0 };
    crash(&file, 7, 0);
    t_ok(t, !start(&file, START, 7).aside.unread);
    crash(&file, 7, 0);
    t_ok(t, start(&file, START + MINUTE, 7).aside.unread);
}

static void test_a_clock_that_went_back_adds_no_time(struct mst_test *t)
{
    MST_AUTO(mst_buf) file = { 0 };
    crash(&file, 7, 0);
    (void)start(&file, START, 7);
    t_int(t, start(&file, START - 600 * MINUTE, 7).aside.until_ns, START - 585 * MINUTE);
}

/* Each crash costs the kubelet's longest back-off, so the first jobs return before the last go. */
static void test_many_bad_jobs_leave_calm(struct mst_test *t)
{
    enum { JOBS = 10, DAYS = 3 };
    MST_AUTO(mst_buf) file = { 0 };
    int64_t until_ns[JOBS] = { 0 };
    int late_crashes = 0;
    for (int64_t minute = 0; minute < DAYS * 1440; minute += 5) {
        const int64_t now_ns = START + minute * MINUTE;
        uint64_t bad = 0;
        while (bad < JOBS && until_ns[bad] > now_ns)
            bad++;
        if (bad == JOBS)
            continue;
        crash(&file, bad + 1, 0);
        until_ns[bad] = start(&file, now_ns + 5 * MINUTE, bad + 1).aside.until_ns;
        late_crashes += minute >= (DAYS - 1) * 1440;
    }
    t_int(t, late_crashes, JOBS);
}

static void test_a_full_note_drops_the_first_to_end(struct mst_test *t)
{
    MST_AUTO(mst_buf) file = { 0 };
    for (int64_t job = 1; job <= MST_NOTE_JOBS_MAX + 1; job++) {
        crash(&file, (uint64_t)job, 0);
        t_int(t, start(&file, START + job * MST_NS_PER_S, (uint64_t)job).crashes, 1);
    }
    t_int(t, start(&file, START, 1).crashes, 0);
    t_int(t, start(&file, START, 2).crashes, 1);
}

enum { KIN = 101 };

/* Returns the kin's entry after a crash on one of its jobs and a restart. */
static struct mst_noted_job crash_sibling(struct mst_buf *file, struct mst_aside job,
                                          int64_t now_ns)
{
    append(file, (struct mst_noted_job){ .aside = job, .kin = KIN, .title = "Job ml/lr1" });
    return start(file, now_ns, KIN);
}

static void test_a_second_sibling_sets_the_kin_aside(struct mst_test *t)
{
    MST_AUTO(mst_buf) file = { 0 };
    t_int(t, crash_sibling(&file, (struct mst_aside){ .lineage = 1 }, START).crashes, 0);
    append(&file, (struct mst_noted_job){ .aside.lineage = 50, .kin = KIN + 2 });
    crash(&file, 51, 0);
    crash(&file, 52, 0);
    t_int(t, start(&file, START, KIN + 2).crashes, 0);
    int64_t now_ns = START;
    for (uint64_t job = 2; job < 5; job++) {
        const struct mst_aside kin =
            crash_sibling(&file, (struct mst_aside){ .lineage = job }, now_ns).aside;
        t_ok(t, kin.is_kin && !kin.unread);
        t_int(t, kin.until_ns - now_ns, (15 * MINUTE) << (job - 2));
        t_int(t, start(&file, now_ns, job).aside.until_ns - now_ns, 15 * MINUTE);
        t_ok(t, !start(&file, now_ns, job).aside.is_kin);
        t_ok(t, start(&file, now_ns, KIN).aside.is_kin);
        now_ns = kin.until_ns;
    }
}

static void test_one_job_does_not_stop_its_kin(struct mst_test *t)
{
    MST_AUTO(mst_buf) file = { 0 };
    t_int(t, crash_sibling(&file, (struct mst_aside){ 1, .gang = 9 }, START).crashes, 0);
    t_int(t, crash_sibling(&file, (struct mst_aside){ 1, .gang = 9 }, START).crashes, 0);
    /* Two members of one gang can have different lineages. */
    t_int(t, crash_sibling(&file, (struct mst_aside){ 2, .gang = 9 }, START).crashes, 0);
    t_int(t, crash_sibling(&file, (struct mst_aside){ .lineage = 3 }, START).crashes, 1);
    /* The other bad job has been deleted, and the sound siblings have come back. */
    const struct mst_noted_job kin =
        crash_sibling(&file, (struct mst_aside){ .lineage = 3 }, START + 15 * MINUTE);
    t_int(t, kin.aside.until_ns, START + 15 * MINUTE);
}

static void test_a_crash_on_a_kin_that_is_aside_hides_its_pods(struct mst_test *t)
{
    MST_AUTO(mst_buf) file = { 0 };
    (void)crash_sibling(&file, (struct mst_aside){ .lineage = 1 }, START);
    t_ok(t, !crash_sibling(&file, (struct mst_aside){ .lineage = 2 }, START).aside.unread);
    t_ok(t, crash_sibling(&file, (struct mst_aside){ .lineage = 3 }, START).aside.unread);
    file.n = 0;
    (void)crash_sibling(&file, (struct mst_aside){ .lineage = 1, .unread = true }, START);
    t_ok(t, crash_sibling(&file, (struct mst_aside){ .lineage = 2, .unread = true }, START)
                .aside.unread);
}

static void test_a_name_adds_no_line(struct mst_test *t)
{
    MST_AUTO(mst_buf) file = { 0 };
    append(&file, (struct mst_noted_job){ .aside.lineage = 7, .title = "Job ml/a\nb\x1b\xff" });
    const struct mst_noted_job job = start(&file, START, 7);
    t_str(t, mst_str_of(job.title), "Job ml/a?b??");
}

static bool is_refused(struct mst_str text, struct mst_note_owner owner)
{
    MST_AUTO(mst_crash_note) note = { 0 };
    struct mst_err err;
    return mst_crash_note_read(text, owner, START, &note, &err) == MST_EDECODE && !note.jobs.n;
}

static void test_damaged_and_foreign_notes(struct mst_test *t)
{
    MST_AUTO(mst_buf) file = { 0 };
    crash(&file, 7, 9);
    crash(&file, 8, 0);
    t_ok(t, !is_refused(mst_buf_span(&file), OWNER));
    t_ok(t, is_refused(mst_buf_span(&file), (struct mst_note_owner){ "1.2.4", OWNER.scheduler }));
    t_ok(t, is_refused(mst_buf_span(&file), (struct mst_note_owner){ "1.2.3", MST_STR("must") }));
    for (size_t i = 0; i < file.n; i++) {
        const bool after_a_line = i && file.p[i - 1] == '\n';
        t_int(t, is_refused((struct mst_str){ file.p, i }, OWNER), !after_a_line);
        file.p[i] ^= 1;
        t_ok(t, is_refused(mst_buf_span(&file), OWNER));
        file.p[i] ^= 1;
    }
    append(&file, (struct mst_noted_job){ .aside = { 7, .until_ns = -MINUTE }, .crashes = 1 });
    t_ok(t, is_refused(mst_buf_span(&file), OWNER));
    file.n = 0;
    while (file.n < 1 << 20)
        crash(&file, 7, 9);
    t_ok(t, is_refused(mst_buf_span(&file), OWNER));
}

static void keep_line(void *ctx, const char *line, size_t n)
{
    mst_buf_str(ctx, (struct mst_str){ line, n });
}

static int64_t no_time(void *ctx)
{
    (void)ctx;
    return START;
}

/* Opens the note, expects one line of log with these words, and appends the text. */
static void expect_log(struct mst_test *t, const char *folder, const char *words,
                       struct mst_str text)
{
    MST_AUTO(mst_crash_note) note = { 0 };
    MST_AUTO(mst_buf) said = { 0 };
    const struct mst_log log = { .write = keep_line, .clock = no_time, .ctx = &said };
    const int fd = mst_crash_note_open(folder, OWNER, START, &log, &note);
    t_case(t, words);
    t_ok(t, mst_str_contains(mst_buf_span(&said), words));
    t_ok(t, said.n && memchr(said.p, '\n', said.n) == said.p + said.n - 1);
    t_int(t, write(fd, text.p, text.n), text.n ? (int64_t)text.n : -1);
    if (fd >= 0)
        close(fd);
}

static void test_each_problem_costs_one_line(struct mst_test *t)
{
    char folder[] = "/tmp/muster-note-XXXXXX", path[64], line[MST_NOTE_LINE_BYTES];
    const size_t n = mst_crash_note_line(&(struct mst_noted_job){ .aside.lineage = 7 }, line);
    t_ok(t, mkdtemp(folder) != NULL);
    expect_log(t, folder, "No such file", (struct mst_str){ line, n - 1 });
    expect_log(t, folder, "line 2 is damaged", (struct mst_str){ line, n });
    expect_log(t, folder, "crashes=1 until=\"2027-01-15T08:15:00Z\"", (struct mst_str){ line, n });
    expect_log(t, folder, "crashes=2", MST_STR("\n"));
    snprintf(path, sizeof(path), "%s/muster-crash-note", folder);
    t_int(t, unlink(path), 0);
    t_int(t, rmdir(folder), 0);
    expect_log(t, folder, "Cannot write the crash note", MST_STR(""));
}

MST_TEST_MAIN(T(test_the_time_doubles_up_to_a_day), T(test_either_key_identifies_a_job),
              T(test_a_crash_on_a_job_that_is_aside_hides_its_pods),
              T(test_a_clock_that_went_back_adds_no_time), T(test_many_bad_jobs_leave_calm),
              T(test_a_full_note_drops_the_first_to_end), T(test_a_name_adds_no_line),
              T(test_a_second_sibling_sets_the_kin_aside), T(test_one_job_does_not_stop_its_kin),
              T(test_a_crash_on_a_kin_that_is_aside_hides_its_pods),
              T(test_damaged_and_foreign_notes), T(test_each_problem_costs_one_line))
