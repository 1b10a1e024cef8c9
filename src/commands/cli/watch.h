/*
 * watch.h - repeats a command until it is stopped.
 */
#ifndef MST_CLI_WATCH_H
#define MST_CLI_WATCH_H

#include "cli/command.h"
#include "cli/liveness.h"

#define MST_WATCH_FLAGS                                                                            \
    { .name = "watch", .letter = 'w', .help = "answer again and again, until interrupted" },       \
    {                                                                                              \
        .name = "interval", .arg = "DURATION",                                                     \
        .help = "with --watch: the pause between answers (default 15s)"                            \
    }

/*
 * Calls `answer` once, or with --watch until SIGINT or SIGTERM ends the process. An error ends
 * the watch only in the first round, or if standard output is closed.
 */
int mst_watch(const struct mst_args *args, int (*answer)(const struct mst_args *args));
/* The same, but `liveness` fails while a round takes too long. */
int mst_watch_probed(const struct mst_args *args, int (*answer)(const struct mst_args *args),
                     struct mst_liveness *liveness);

#endif
