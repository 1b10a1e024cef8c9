/*
 * start_text.h - a forecast's answers in words, the same for every command.
 */
#ifndef MST_START_TEXT_H
#define MST_START_TEXT_H

#include "forecast/starts.h"

/* Returns RFC 3339, or an absent span for a job without a time. */
struct mst_str mst_start_time(const struct mst_start *start, struct mst_arena *arena);
/* Returns the seconds from the present until its start. */
int64_t mst_start_seconds(const struct mst_starts *starts, const struct mst_start *start);
/* Returns "now", "31s" or "12h30m". */
struct mst_str mst_wait_text(int64_t seconds, struct mst_arena *arena);
/* Returns the jobs of `after`, each once: "job/a" in the namespace `ns`, else "job/red/a". */
mst_strs mst_start_awaited(const struct mst_start *start, struct mst_str ns,
                           struct mst_arena *arena);
/* Returns "when job/a ends" or the like, or an empty span. */
struct mst_str mst_start_occasion(const struct mst_start *start, struct mst_arena *arena);
/* Returns the same as "job/a to end" or "job/a to be evicted". `after` must not be empty. */
struct mst_str mst_start_wait_object(const struct mst_start *start, struct mst_arena *arena);
/* Returns a phrase such as "by declared run times", or an empty span. */
struct mst_str mst_basis_text(const struct mst_starts *starts, mst_basis basis,
                              struct mst_arena *arena);
const char *mst_basis_name(mst_basis basis);
/* For a job that has a deadline of its own. */
struct mst_str mst_deadline_text(const struct mst_start *start, struct mst_arena *arena);
#define MST_ADVICE_DEADLINE                                                                        \
    "move activeDeadlineSeconds into the pod template, where it counts from the start"
/* Says why a job has no time, without repeating the short cause `known`. */
struct mst_str mst_no_start_text(struct mst_starts *starts, const struct mst_start *start,
                                 struct mst_str known, struct mst_arena *arena);
/* The same for what mst_start_why_none has found. */
struct mst_no_start_reason {
    mst_no_start why;
    struct mst_str cause;
};
struct mst_str mst_no_start_words(const struct mst_starts *starts, const struct mst_start *start,
                                  struct mst_no_start_reason reason, struct mst_arena *arena);

/* These two name nothing of another namespace, and have only absolute times. */
struct mst_str mst_tenant_occasion(const struct mst_start *start, struct mst_arena *arena);
struct mst_str mst_tenant_no_start_words(const struct mst_starts *starts,
                                         const struct mst_start *start,
                                         struct mst_no_start_reason reason,
                                         struct mst_arena *arena);

#endif
