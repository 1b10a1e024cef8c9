/*
 * cmd_help.c - muster help [COMMAND]: the overview, and the help of each command.
 */
#include "cli/command.h"

/* ---- the overview ---- */

#define EXIT_CODES                                                                                 \
    "exit codes: 0 success; 1 runtime error; 2 bad input; 3 pods stay unschedulable\n"

typedef enum { EVERY_DAY, BEFORE_A_CHANGE, WHEN_BROKEN, OTHER } command_group;

static const char *const HEADINGS[] = {
    [EVERY_DAY] = "everyday commands",
    [BEFORE_A_CHANGE] = "before a change",
    [WHEN_BROKEN] = "when something is wrong",
    [OTHER] = "other commands",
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
    for (command_group group = EVERY_DAY; group <= OTHER; group++) {
        mst_buf_printf(out, "\n%s:\n", HEADINGS[group]);
        for (size_t i = 0; i < MST_COUNT(ENTRIES); i++) {
            const struct mst_command *command = ENTRIES[i].command;
            if (ENTRIES[i].group == group && (command->plugin || !for_plugin))
                mst_buf_printf(out, "  %-12s %s\n", command->name, command->summary);
        }
    }
}

void mst_help_plugin(struct mst_buf *out)
{
    mst_buf_text(out, "muster shows a cluster's jobs, and explains why they wait.\n"
                      "\n"
                      "usage: kubectl muster COMMAND [FLAG...]\n"
                      "\n"
                      "Start with `kubectl muster jobs`, then ask `kubectl muster explain JOB`.\n");
    print_groups(true, out);
    mst_buf_text(
        out,
        "\n"
        "`kubectl muster COMMAND --help` describes one of them. They read the cluster of the\n"
        "kubeconfig; -f FILE adds manifests for a what-if analysis. `muster` has more commands.\n"
        "\n" EXIT_CODES);
}

static void print_overview(struct mst_buf *out)
{
    mst_buf_text(out, "muster is a gang scheduler for Kubernetes.\n"
                      "\n"
                      "usage: muster COMMAND [FLAG...]\n"
                      "\n"
                      "Start with `muster jobs`, then ask `muster explain JOB`.\n"
                      "Without a cluster, start with `muster simulate --help`.\n");
    print_groups(false, out);
    mst_buf_text(out, "\n"
                      "`muster help COMMAND` or `muster COMMAND --help` describes one of them.\n"
                      "Times are in UTC unless TZ is set, as in `TZ=Asia/Tokyo muster forecast`.\n"
                      "\n" EXIT_CODES);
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

static void print_flag(struct mst_buf *out, const struct mst_flag *flag)
{
    enum { COLUMN = 34 };
    size_t begin = out->n;
    if (flag->letter)
        mst_buf_printf(out, "  -%c, --%s", flag->letter, flag->name);
    else
        mst_buf_printf(out, "      --%s", flag->name);
    if (flag->arg)
        mst_buf_printf(out, " %s", flag->values && !flag->list ? flag->values : flag->arg);
    else if (flag->boolean)
        mst_buf_text(out, "[=true|false]");
    if (out->n - begin + 2 > COLUMN)
        mst_buf_printf(out, "\n%*s", COLUMN, "");
    else
        mst_buf_printf(out, "%*s", (int)(COLUMN - (out->n - begin)), "");
    print_indented(out, flag->help, COLUMN);
}

static void print_flags(const struct mst_command *command, struct mst_buf *out)
{
    static const struct mst_flag help = { .name = "help", .letter = 'h', .help = "show this help" };
    struct mst_str name;
    mst_buf_text(out, "\nflags:\n");
    for (const char *at = command->everyday; mst_next_alternative(&at, &name);)
        for (uint32_t i = 0; i < command->flag_count; i++)
            if (mst_str_is(name, command->flags[i].name))
                print_flag(out, &command->flags[i]);
    if (command->everyday)
        mst_buf_text(out, "\nless common flags:\n");
    for (uint32_t i = 0; i < command->flag_count; i++)
        if (!mst_is_alternative(command->everyday, command->flags[i].name))
            print_flag(out, &command->flags[i]);
    print_flag(out, &help);
}

void mst_help_print(const struct mst_command *command, struct mst_buf *out)
{
    if (!command) {
        print_overview(out);
        return;
    }
    mst_buf_printf(out, "muster %s - %s\n\nusage: muster %s %s\n", command->name, command->summary,
                   command->name, command->usage);
    if (command->about)
        mst_buf_printf(out, "\n%s\n", command->about);
    print_flags(command, out);
    if (command->examples)
        mst_buf_printf(out, "\nexamples:\n%s", command->examples);
}

static int run(const struct mst_args *args)
{
    MST_AUTO(mst_buf) out = { 0 };
    const struct mst_command *command = NULL;
    if (args->words.n) {
        command = mst_command_find(args->words.v[0]);
        if (!command)
            return mst_unknown_command(args->words.v[0]);
    }
    mst_help_print(command, &out);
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
