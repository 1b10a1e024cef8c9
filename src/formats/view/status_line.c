/*
 * status_line.c - the status line. Its clock reaches no decision and no output file.
 */
#include "view/status_line.h"

#include <stdarg.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define ERASE_LINE "\r\033[K"

enum { INTERVAL_MS = 100, USUAL_COLUMNS = 80, COLUMNS_MAX = 256 };

static thread_local struct {
    bool on;
    int64_t from_ms, next_ms; /* monotonic times of the first text, and of its next redraw */
    const char *format;       /* of the text on the screen; NULL: there is none */
} line;

static int64_t now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / MST_NS_PER_MS;
}

bool mst_status_line_begin(int64_t delay_ms)
{
    line.from_ms = now_ms() + delay_ms;
    line.on = isatty(STDERR_FILENO);
    return line.on;
}

/* A line that wraps could not be erased. */
static size_t width_max(void)
{
    struct winsize size;
    const bool known = ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col;
    return MST_MIN(known ? size.ws_col : (size_t)USUAL_COLUMNS, (size_t)COLUMNS_MAX) - 1;
}

void mst_status_line_show(const char *format, ...)
{
    if (!line.on || now_ms() < (format == line.format ? line.next_ms : line.from_ms))
        return;
    line.next_ms = now_ms() + INTERVAL_MS;
    line.format = format;
    char text[COLUMNS_MAX];
    va_list args;
    va_start(args, format);
    vsnprintf(text, width_max() + 1, format, args);
    va_end(args);
    for (char *c = text; *c; c++) /* Names in the input must not control the terminal. */
        if (*c < ' ' || *c > '~')
            *c = '?';
    fprintf(stderr, ERASE_LINE "%s", text);
}

void mst_status_line_erase(void)
{
    if (line.format)
        fputs(ERASE_LINE, stderr);
    line.format = NULL;
}

void mst_status_line_end(void)
{
    mst_status_line_erase();
    line.on = false;
}

void mst_status_line_disown(void)
{
    line.format = NULL;
    line.on = false;
}
