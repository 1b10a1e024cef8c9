/*
 * crash_note.h - the file in which a scheduler that crashes names its job for the next start.
 *
 * The first line names the format, the version and the scheduler. Each other line has a checksum
 * and one job. The crash handler appends a line that has no time yet. The next start gives it one,
 * and replaces the file.
 *
 * If two jobs of one kin (mst_pod_kin) crash the scheduler in succession, the kin gets a line too.
 */
#ifndef MST_CRASH_NOTE_H
#define MST_CRASH_NOTE_H

#include "base/log.h"
#include "cluster/aside.h"

enum {
    MST_NOTE_FIRST_S = 15 * 60,
    MST_NOTE_LONGEST_S = 24 * 3600, /* A job is forgotten this long after it has come back. */
    MST_NOTE_JOBS_MAX = 256,
    MST_NOTE_TITLE_BYTES = 384,
    MST_NOTE_LINE_BYTES = 512,
};

struct mst_noted_job {
    struct mst_aside aside;
    uint64_t kin;                     /* Of a kin's jobs, only the last to crash keeps it. */
    uint32_t crashes;                 /* It is 0 in the line that a crash appends. */
    char title[MST_NOTE_TITLE_BYTES]; /* It reads "Job ml/train", and serves only the log. */
};

/* Zero-initialised is valid and empty. */
struct mst_crash_note {
    MST_VEC(struct mst_noted_job) jobs;
};
void mst_crash_note_done(struct mst_crash_note *note);

/* Whose note it is. Another version may have mended the bug, so it tries every job. */
struct mst_note_owner {
    const char *version;
    struct mst_str scheduler;
};

/* Returns the length of the job's line. A signal handler may call this function. */
size_t mst_crash_note_line(const struct mst_noted_job *job, char out[MST_NOTE_LINE_BYTES]);
void mst_crash_note_print(const struct mst_crash_note *note, struct mst_note_owner owner,
                          struct mst_buf *out);
/*
 * Fills an empty note with the jobs of the text, and sets those aside that have just crashed.
 * Errors: MST_EDECODE for a text that is damaged or another's; the note then stays empty.
 */
mst_rc mst_crash_note_read(struct mst_str text, struct mst_note_owner owner, int64_t now_ns,
                           struct mst_crash_note *out, struct mst_err *err) MST_WARN_UNUSED;

/*
 * Reads the note in the folder, and stores it again. Every problem is only logged. Returns a
 * descriptor to which a crash can append its line, or -1.
 */
int mst_crash_note_open(const char *folder, struct mst_note_owner owner, int64_t now_ns,
                        const struct mst_log *log, struct mst_crash_note *out);

#endif
