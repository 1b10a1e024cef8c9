/*
 * command.c - the list of subcommands, and what they all print with.
 */
#include "cli/command.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/utf8.h"
#include "codec/encoding.h"
#include "view/local_time.h"
#include "view/output.h"
#include "view/status_line.h"
#include "view/table.h"

static const struct mst_command *const commands[] = {
#define MST_COMMAND(name, group) &mst_command_##name,
#include "cli/commands.def"
#undef MST_COMMAND
};

const struct mst_command *const *mst_commands(uint32_t *ret_count)
{
    *ret_count = MST_COUNT(commands);
    return commands;
}

const struct mst_command *mst_command_find(const char *name)
{
    for (size_t i = 0; i < MST_COUNT(commands); i++)
        if (strcmp(commands[i]->name, name) == 0)
            return commands[i];
    return NULL;
}

static const char *name_of(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

const struct mst_command *mst_command_of_program(const char *path)
{
    return strcmp(name_of(path), "kube-scheduler") == 0 ? mst_command_find("scheduler") : NULL;
}

bool mst_program_is_plugin(const char *path)
{
    return strcmp(name_of(path), "kubectl-muster") == 0;
}

bool mst_program_completes(const char *path)
{
    return strcmp(name_of(path), "kubectl_complete-muster") == 0;
}

MST_PRINTF(1, 0) static void print_error(const char *format, va_list args)
{
    char text[4096];
    MST_AUTO(mst_buf) escaped = { 0 };
    const int n = vsnprintf(text, sizeof(text), format, args);
    mst_text_escape(mst_str_of(text), true, &escaped);
    mst_status_line_erase();
    fprintf(stderr, "%.*s%s", MST_ARG(mst_buf_span(&escaped)),
            n < (int)sizeof(text) ? "" : "...\n");
}

void mst_print_error(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    print_error(format, args);
    va_end(args);
}

int mst_usage_error(const struct mst_command *command, const char *format, ...)
{
    va_list args;
    mst_print_error("muster %s: ", command->name);
    va_start(args, format);
    print_error(format, args);
    va_end(args);
    fprintf(stderr, "\nSee 'muster %s --help'.\n", command->name);
    return MST_EXIT_BAD_INPUT;
}

int mst_usage_errors(const struct mst_command *command, struct mst_str lines)
{
    while (lines.n) {
        const char *end = memchr(lines.p, '\n', lines.n);
        size_t n = end ? (size_t)(end - lines.p) : lines.n;
        mst_print_error("muster %s: %.*s\n", command->name, (int)n, lines.p);
        n += end != NULL;
        lines.p += n;
        lines.n -= n;
    }
    fprintf(stderr, "See 'muster %s --help'.\n", command->name);
    return MST_EXIT_BAD_INPUT;
}

/* ---- alternatives ---- */

bool mst_next_alternative(const char **at, struct mst_str *out)
{
    if (!*at || !**at)
        return false;
    const char *end = strchr(*at, '|');
    *out = (struct mst_str){ *at, end ? (size_t)(end - *at) : strlen(*at) };
    *at = end ? end + 1 : *at + out->n;
    return true;
}

bool mst_is_alternative(const char *alternatives, const char *text)
{
    struct mst_str word;
    for (const char *at = alternatives; mst_next_alternative(&at, &word);)
        if (mst_str_is(word, text))
            return true;
    return false;
}

/* How many letters to insert, drop or replace; words are short, longer ones count as far. */
static uint32_t distance(struct mst_str a, struct mst_str b)
{
    enum { WORD_MAX = 48 };
    uint32_t row[WORD_MAX + 1];
    if (a.n > WORD_MAX || b.n > WORD_MAX)
        return UINT32_MAX;
    for (uint32_t j = 0; j <= b.n; j++)
        row[j] = j;
    for (uint32_t i = 1; i <= a.n; i++) {
        uint32_t diagonal = row[0];
        row[0] = i;
        for (uint32_t j = 1; j <= b.n; j++) {
            uint32_t replace = diagonal + (a.p[i - 1] != b.p[j - 1]);
            diagonal = row[j];
            row[j] = MST_MIN(replace, MST_MIN(row[j], row[j - 1]) + 1);
        }
    }
    return row[b.n];
}

struct mst_str mst_nearest(const char *alternatives, const char *text)
{
    struct mst_str word, best = MST_STR_NONE, given = mst_str_of(text);
    uint32_t best_distance = UINT32_MAX;
    for (const char *at = alternatives; mst_next_alternative(&at, &word);) {
        uint32_t d = distance(word, given);
        /* The beginning of a word is as good as a slip of one letter. */
        if (given.n && word.n > given.n && memcmp(word.p, given.p, given.n) == 0)
            d = 1;
        if (d < best_distance) {
            best_distance = d;
            best = word;
        }
    }
    size_t longest = MST_MAX(given.n, best.n);
    return best_distance <= 1 + longest / 5 ? best : MST_STR_NONE;
}

static int write_out(const struct mst_buf *buf)
{
    enum { PIECE_BYTES = 1 << 16 };
    MST_AUTO(mst_buf) shown = { 0 };
    bool ok = true;
    mst_status_line_erase();
    for (size_t at = 0; ok && at < buf->n; shown.n = 0) {
        const size_t end = MST_MIN(buf->n, at + PIECE_BYTES);
        const size_t n = mst_utf8_boundary(mst_buf_span(buf), end) - at;
        mst_terminal_text((struct mst_str){ buf->p + at, n }, &shown);
        ok = fwrite(shown.p, 1, shown.n, stdout) == shown.n;
        at += n;
    }
    if (ok && fflush(stdout) == 0)
        return MST_EXIT_OK;
    if (errno != EPIPE)
        fprintf(stderr, "muster: standard output cannot be written\n");
    return MST_EXIT_FAILED;
}

int mst_print(const struct mst_buf *buf)
{
    MST_AUTO(mst_buf) local = { 0 };
    if (!mst_local_time_is_on()) /* A snapshot is too large to copy for nothing. */
        return write_out(buf);
    mst_local_times(mst_buf_span(buf), &local);
    return write_out(&local);
}

bool mst_wants_json(const struct mst_args *args)
{
    return mst_is_alternative("json|yaml", mst_args_text(args, "output", ""));
}

static int print_as_yaml(const struct mst_args *args, const struct mst_buf *json)
{
    MST_AUTO(mst_buf) yaml = {};
    struct mst_err err;
    if (mst_output_yaml(mst_buf_span(json), &yaml, &err) == MST_OK)
        return mst_print(&yaml);
    mst_print_error("muster %s: %s\n", args->command->name, err.text);
    return MST_EXIT_FAILED;
}

int mst_print_answer(const struct mst_args *args, const struct mst_buf *answer,
                     const struct mst_buf *footer)
{
    const bool headless =
        mst_flag_of_word(args->command, "--no-headers") && mst_args_has(args, "no-headers");
    const char *end = headless && answer->n ? memchr(answer->p, '\n', answer->n) : NULL;
    struct mst_buf rows = *answer;
    if (end) {
        rows.n -= (size_t)(end + 1 - answer->p);
        rows.p += end + 1 - answer->p;
    }
    const bool yaml = strcmp(mst_args_text(args, "output", ""), "yaml") == 0;
    const int code = yaml ? print_as_yaml(args, answer) : mst_print(&rows);
    if (footer && footer->n)
        mst_print_error("%.*s", MST_ARG(*footer));
    return code;
}

bool mst_check_no_headers(const struct mst_args *args)
{
    const char *output = mst_args_text(args, "output", "table");
    if (!mst_args_has(args, "no-headers") || !mst_is_alternative("json|yaml|name|html", output))
        return true;
    mst_usage_error(args->command, "flag --no-headers: -o %s has no headers", output);
    return false;
}
