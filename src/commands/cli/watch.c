/*
 * watch.c - see watch.h.
 */
#include "cli/watch.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "base/time_text.h"
#include "cli/login.h"
#include "client/clock.h"
#include "view/status_line.h"

#define DEFAULT_INTERVAL_NS (15 * MST_NS_PER_S)

/* The first process of a container ignores the signals that it does not handle. */
static void leave(int signal_number)
{
    (void)signal_number;
    /* NOLINTNEXTLINE(bugprone-signal-handler): calls only tcgetpgrp, getpgrp and tcsetattr */
    mst_login_abandon();
    _exit(MST_EXIT_OK);
}

static void pause_for(int64_t ns)
{
    struct timespec left = { .tv_sec = ns / MST_NS_PER_S, .tv_nsec = ns % MST_NS_PER_S };
    while (nanosleep(&left, &left) && errno == EINTR)
        continue;
}

static int run_round(const struct mst_args *args, int (*answer)(const struct mst_args *args),
                     struct mst_liveness *liveness)
{
    mst_liveness_fail_at(liveness, mst_mono_now() + MST_ROUND_MAX_S * MST_NS_PER_S);
    const int code = answer(args);
    mst_liveness_fail_at(liveness, INT64_MAX);
    return code;
}

int mst_watch(const struct mst_args *args, int (*answer)(const struct mst_args *args))
{
    return mst_watch_probed(args, answer, NULL);
}

int mst_watch_probed(const struct mst_args *args, int (*answer)(const struct mst_args *args),
                     struct mst_liveness *liveness)
{
    int64_t interval_ns = DEFAULT_INTERVAL_NS;
    if (!mst_args_has(args, "watch") && mst_args_has(args, "interval"))
        return mst_usage_error(args->command, "flag --interval: needs --watch");
    if (!mst_args_has(args, "watch"))
        return run_round(args, answer, liveness);
    if (!mst_args_duration(args, "interval", &interval_ns))
        return MST_EXIT_BAD_INPUT;
    if (interval_ns < MST_NS_PER_S)
        return mst_usage_error(args->command, "flag --interval: must be at least 1s");
    if (mst_args_use_stdin(args))
        return mst_usage_error(args->command, "flag --watch: standard input can be read only "
                                              "once; name a file or a cluster");
    signal(SIGINT, leave);
    signal(SIGTERM, leave);
    const int code = run_round(args, answer, liveness);
    if (code != MST_EXIT_OK && code != MST_EXIT_PENDING)
        return code;
    const bool yaml = strcmp(mst_args_text(args, "output", ""), "yaml") == 0;
    while (!ferror(stdout)) {
        mst_status_line_erase();
        pause_for(interval_ns);
        fputs(yaml ? "---\n" : "\n", stdout);
        (void)mst_status_line_begin(MST_STATUS_LINE_DELAY_MS);
        /* The command has printed its error, and the next round may work. */
        (void)run_round(args, answer, liveness);
    }
    return MST_EXIT_FAILED;
}
