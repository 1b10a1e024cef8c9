/*
 * login.c - see login.h.
 */
#include "cli/login.h"

#include <fcntl.h>
#include <signal.h>
#include <termios.h>
#include <unistd.h>

#include "credentials/exec_cache.h"
#include "view/status_line.h"

static struct {
    struct mst_exec_cache cache;
    bool running;
    int terminal_fd; /* the controlling terminal, or -1 */
    struct termios modes;
    volatile sig_atomic_t modes_saved;
} login = { .terminal_fd = -1 };

struct mst_exec_console mst_login_console(const struct mst_args *args)
{
    if (login.terminal_fd < 0)
        login.terminal_fd = open("/dev/tty", O_RDONLY | O_CLOEXEC);
    struct mst_exec_console console = {
        .shares_stderr = true,
        .attended = login.terminal_fd >= 0 || isatty(STDIN_FILENO) || isatty(STDERR_FILENO),
        .input = isatty(STDIN_FILENO) ? MST_EXEC_INPUT_TERMINAL : MST_EXEC_INPUT_REDIRECTED,
    };
    if (mst_args_use_stdin(args))
        console.input = MST_EXEC_INPUT_TAKEN;
    return console;
}

/* In the background, the terminal's modes are another program's. */
static bool in_foreground(void)
{
    return tcgetpgrp(login.terminal_fd) == getpgrp();
}

static void on_plugin_starts(void *ctx)
{
    (void)ctx;
    mst_status_line_erase();
    login.running = true;
    login.modes_saved = in_foreground() && tcgetattr(login.terminal_fd, &login.modes) == 0;
}

static void on_plugin_ended(void *ctx, const struct mst_exec_end *end)
{
    (void)ctx;
    /* A plug-in that was not killed has tidied up, and a pager may have set modes meanwhile. */
    if (end->code >= 0)
        login.modes_saved = false;
    mst_login_abandon();
}

void mst_login_attach(struct mst_client_options *options)
{
    options->plugin_cache = &login.cache;
    options->plugin_starts = on_plugin_starts;
    options->plugin_ended = on_plugin_ended;
}

bool mst_login_running(void)
{
    return login.running;
}

void mst_login_abandon(void)
{
    if (login.modes_saved && in_foreground())
        tcsetattr(login.terminal_fd, TCSANOW, &login.modes);
    login.modes_saved = false;
    login.running = false;
}
