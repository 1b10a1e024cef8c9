/*
 * crash.h - the last line of a scheduler that crashes: its version, the policy and the job.
 *           The job also goes into the note for the next start (crash_note.h).
 *
 * Invariants: the process still dies of its signal, so exit codes and core dumps are as without
 *             this file.
 */
#ifndef MST_CRASH_H
#define MST_CRASH_H

struct mst_engine;

/*
 * Installs the signal handlers. Call it once, on the engine's thread, with a constant text.
 * `note_fd` is the result of mst_crash_note_open, or -1.
 */
void mst_crash_report_install(const char *version, int note_fd);
/* Sets the engine that the calling thread runs, or NULL. */
void mst_crash_report_engine(const struct mst_engine *engine);

#endif
