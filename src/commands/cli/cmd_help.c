/*
 * cmd_help.c - muster help [COMMAND]: the overview, and the help of each command.
 */
#include "cli/command.h"

/* ---- the overview ---- */

typedef enum { EVERY_DAY, BEFORE_A_CHANGE, ADMINISTRATION, OTHER } command_group;

static const char *const HEADINGS[] = {
    [EVERY_DAY] = "every day",
    [BEFORE_A_CHANGE] = "before a change",
    [ADMINISTRATION] = "for administrators",
};

static const struct {
    const struct mst_command *command;
    command_group group;
} ENTRIES[] = {
#define MST_COMMAND(name, group) { &mst_command_##name, group },
#include "cli/commands.def"
#undef MST_COMMAND
};

static void print_groups(bool for_plugin, struct mst_buf *out)
{
    for (command_group group = EVERY_DAY; group < OTHER; group++) {
        mst_buf_printf(out, "%s:\n", HEADINGS[group]);
        for (size_t i = 0; i < MST_COUNT(ENTRIES); i++) {
            const struct mst_command *command = ENTRIES[i].command;
            if (ENTRIES[i].group == group && (command->plugin || !for_plugin))
                mst_buf_printf(out, "  %-11s %s\n", command->name, command->summary);
        }
    }
    const char *separator = "also:";
    for (size_t i = 0; i < MST_COUNT(ENTRIES); i++) {
        if (ENTRIES[i].group != OTHER || (for_plugin && !ENTRIES[i].command->plugin))
            continue;
        mst_buf_printf(out, "%s %s", separator, ENTRIES[i].command->name);
        separator = ",";
    }
    mst_buf_text(out, " COMMAND (all flags)\n");
}

#define EXIT_CODES                                                                                 \
    "Exit codes: 0 success, 1 failure, 2 bad input, 3 a job cannot start or a check has a "        \
    "blocker.\n"

void mst_help_plugin(struct mst_buf *out)
{
    mst_buf_text(out, "muster shows a cluster's jobs, and explains why they wait.\n"
                      "\n"
                      "usage: kubectl muster COMMAND [flags]\n"
                      "\n"
                      "  kubectl muster jobs            # What runs, and what waits?\n"
                      "  kubectl muster explain train   # Why does this job wait?\n"
                      "\n");
    print_groups(true, out);
    mst_buf_text(out, "\n"
                      "-f FILE adds manifests to the cluster, as if just submitted. `muster` has "
                      "more commands.\n" EXIT_CODES);
}

void mst_help_overview(struct mst_buf *out)
{
    mst_buf_text(
        out,
        "muster is a gang scheduler for Kubernetes.\n"
        "\n"
        "usage: muster COMMAND [flags]\n"
        "\n"
        "  muster jobs                                             # What runs, and what waits?\n"
        "  muster explain train                                    # Why does this job wait?\n"
        "  muster simulate -f job.yaml --nodes 4:nvidia.com/gpu=8  # Would it fit? (no cluster)\n"
        "  muster doctor -A --config values.yaml                   # What would these settings "
        "do?\n"
        "\n");
    print_groups(false, out);
    mst_buf_text(out, "\n"
                      "-f FILE reads files instead of the cluster, as if just submitted. Only "
                      "simulate lets time pass.\n" EXIT_CODES);
}

/* Returns what answers the question of another program's command, or NULL. */
static const char *counterpart_of(const char *name)
{
    static const struct {
        const char *foreign, *own;
    } all[] = {
        { "squeue|qstat|bjobs|get|list|ps", "jobs" },
        { "sacct", "history" },
        { "sreport", "history --by user" },
        { "sinfo", "top nodes" },
        { "sshare", "top queues" },
        { "scontrol|describe", "explain" },
    };
    for (size_t i = 0; i < MST_COUNT(all); i++)
        if (mst_is_alternative(all[i].foreign, name))
            return all[i].own;
    return NULL;
}

int mst_unknown_command(const char *name)
{
    MST_AUTO(mst_buf) names = { 0 };
    for (size_t i = 0; i < MST_COUNT(ENTRIES); i++)
        mst_buf_printf(&names, "%s|", ENTRIES[i].command->name);
    mst_buf_char(&names, 0);
    const struct mst_str command = mst_nearest(names.p, name);
    const struct mst_str view = mst_nearest(mst_command_top.words, name);
    const char *counterpart = counterpart_of(name);
    mst_print_error("muster: unknown command \"%s\"", name);
    if (counterpart)
        mst_print_error("; did you mean muster %s?", counterpart);
    else if (command.n)
        mst_print_error("; did you mean %.*s?", MST_ARG(command));
    else if (view.n)
        mst_print_error("; did you mean muster top %.*s?", MST_ARG(view));
    mst_print_error("\nmuster help lists the commands\n");
    return MST_EXIT_BAD_INPUT;
}

/* ---- one command ---- */

constexpr int COLUMN = 34; /* where the descriptions of flags begin */
constexpr int BRIEF_EXAMPLES_MAX = 4;

/* Text with its further lines indented as far as the first. */
static void print_indented(struct mst_buf *out, const char *text, uint32_t column)
{
    for (; *text; text++) {
        mst_buf_char(out, *text);
        if (*text == '\n')
            mst_buf_printf(out, "%*s", (int)column, "");
    }
    mst_buf_char(out, '\n');
}

/* Prints a flag's names and the name of its value, and returns their width. */
static int print_names(struct mst_buf *out, const struct mst_flag *flag, const char *value)
{
    const size_t begin = out->n;
    if (flag->letter)
        mst_buf_printf(out, "  -%c, --%s", flag->letter, flag->name);
    else
        mst_buf_printf(out, "      --%s", flag->name);
    if (value)
        mst_buf_printf(out, " %s", value);
    else if (flag->boolean)
        mst_buf_text(out, "[=true|false]");
    return (int)(out->n - begin);
}

static void print_flag(struct mst_buf *out, const struct mst_flag *flag)
{
    const int width =
        print_names(out, flag, flag->values && !flag->list ? flag->values : flag->arg);
    if (width + 2 > COLUMN)
        mst_buf_printf(out, "\n%*s", COLUMN, "");
    else
        mst_buf_printf(out, "%*s", COLUMN - width, "");
    print_indented(out, flag->help, COLUMN);
}

static void print_flag_briefly(struct mst_buf *out, const struct mst_flag *flag)
{
    const int width = print_names(out, flag, flag->arg);
    mst_buf_printf(out, "%*s", MST_MAX(COLUMN - width, 2), "");
    if (flag->values && !flag->list)
        mst_buf_printf(out, "%s\n", flag->values);
    else
        mst_buf_printf(out, "%.*s\n", (int)strcspn(flag->help, ";\n"), flag->help);
}

static void print_everyday_flags(const struct mst_command *command,
                                 void (*print)(struct mst_buf *, const struct mst_flag *),
                                 struct mst_buf *out)
{
    struct mst_str name;
    for (const char *at = command->everyday; mst_next_alternative(&at, &name);)
        for (uint32_t i = 0; i < command->flag_count; i++)
            if (mst_str_is(name, command->flags[i].name))
                print(out, &command->flags[i]);
}

static void print_flags(const struct mst_command *command, struct mst_buf *out)
{
    static const struct mst_flag help = { .name = "help",
                                          .letter = 'h',
                                          .help = "show a short help" };
    mst_buf_text(out, "\nflags:\n");
    print_everyday_flags(command, print_flag, out);
    if (command->everyday)
        mst_buf_text(out, "\nless common flags:\n");
    for (uint32_t i = 0; i < command->flag_count; i++)
        if (!mst_is_alternative(command->everyday, command->flags[i].name))
            print_flag(out, &command->flags[i]);
    print_flag(out, &help);
}

static void print_usage(const struct mst_command *command, struct mst_buf *out)
{
    mst_buf_printf(out, "muster %s - %s\n\nusage: muster %s%s%s\n", command->name, command->summary,
                   command->name, *command->usage ? " " : "", command->usage);
}

void mst_help_brief(const struct mst_command *command, struct mst_buf *out)
{
    const char *end = command->examples;
    for (int i = 0; i < BRIEF_EXAMPLES_MAX && *end; i++)
        end = strchr(end, '\n') + 1;
    print_usage(command, out);
    mst_buf_printf(out, "\n%.*s", (int)(end - command->examples), command->examples);
    if (!command->flag_count)
        return;
    mst_buf_char(out, '\n');
    print_everyday_flags(command, print_flag_briefly, out);
    if (!command->everyday)
        for (uint32_t i = 0; i < command->flag_count; i++)
            print_flag_briefly(out, &command->flags[i]);
    mst_buf_printf(out, "\n`muster help %s` has the details, the exit codes and all flags.\n",
                   command->name);
}

void mst_help_print(const struct mst_command *command, struct mst_buf *out)
{
    print_usage(command, out);
    if (command->about)
        mst_buf_printf(out, "\n%s\n", command->about);
    print_flags(command, out);
    mst_buf_printf(out, "\nexamples:\n%s", command->examples);
}

static int run(const struct mst_args *args)
{
    MST_AUTO(mst_buf) out = { 0 };
    const struct mst_command *command =
        args->words.n ? mst_command_find(args->words.v[0]) : nullptr;
    if (command)
        mst_help_print(command, &out);
    else if (args->words.n)
        return mst_unknown_command(args->words.v[0]);
    else
        mst_help_overview(&out);
    return mst_print(&out);
}

const struct mst_command mst_command_help = {
    .name = "help",
    .summary = "list the commands, or describe one",
    .usage = "[COMMAND]",
    .positional_max = 1,
    .examples = "  muster help\n  muster help simulate\n",
    .plugin = true,
    .run = run,
};
