/*
 * main.c - finds the subcommand and runs it.
 */
#include <signal.h>
#include <stdio.h>

#include "cli/command.h"
#include "view/local_time.h"
#include "view/status_line.h"

static bool wants_local_times(const struct mst_args *args)
{
    return args->command->local_times &&
           mst_is_alternative("table|wide|text", mst_args_text(args, "output", "table"));
}

static int run(const struct mst_command *command, int argc, char *const *argv, bool plugin)
{
    struct mst_args args = { .plugin = plugin };
    MST_AUTO(mst_buf) errors = { 0 };
    MST_AUTO(mst_buf) help = { 0 };
    int code;
    bool ok = mst_args_parse(command, argc, argv, &args, &errors);
    if (args.help) {
        mst_help_brief(command, &help);
        code = mst_print(&help);
    } else if (!ok) {
        code = mst_usage_errors(command, mst_buf_span(&errors));
    } else {
        mst_local_time_enable(wants_local_times(&args));
        (void)mst_status_line_begin(MST_STATUS_LINE_DELAY_MS);
        code = command->run(&args);
        mst_status_line_end();
    }
    mst_args_done(&args);
    return code;
}

/* Nothing but the program's name, or a word that asks for the overview. */
static bool is_help(int argc, char *const *argv)
{
    return argc < 2 ||
           (argc == 2 && (strcmp(argv[1], "help") == 0 || strcmp(argv[1], "--help") == 0 ||
                          strcmp(argv[1], "-h") == 0));
}

/* As in kubectl, flags may come before the command. */
static void move_command_first(int count, char **words)
{
    const int at = mst_args_command_index(count, words);
    if (at == count)
        return;
    char *name = words[at];
    for (int i = at; i > 0; i--)
        words[i] = words[i - 1];
    words[0] = name;
}

int main(int argc, char **argv)
{
    /* A closed pipe is an error of the write, which says what was not written. */
    signal(SIGPIPE, SIG_IGN);
    const bool plugin = mst_program_is_plugin(argv[0]);
    MST_AUTO(mst_buf) help = { 0 };
    if (mst_program_completes(argv[0])) {
        mst_complete(argc - 1, argv + 1, &help);
        return mst_print(&help);
    }
    if (plugin && is_help(argc, argv)) {
        mst_help_plugin(&help);
        return mst_print(&help);
    }
    if (argc < 2) {
        mst_help_overview(&help);
        fwrite(help.p, 1, help.n, stderr);
        return MST_EXIT_BAD_INPUT;
    }
    const struct mst_command *command = mst_command_of_program(argv[0]);
    if (command)
        return run(command, argc - 1, argv + 1, false);
    move_command_first(argc - 1, argv + 1);
    const char *name = argv[1];
    if (strcmp(name, "--help") == 0 || strcmp(name, "-h") == 0)
        name = "help";
    if (strcmp(name, "--version") == 0)
        name = "version";
    /* kube-scheduler has no subcommands: what has only flags is meant for it. */
    if (name[0] == '-' && name[1] && !plugin)
        return run(mst_command_find("scheduler"), argc - 1, argv + 1, false);
    command = mst_command_find(name);
    return command ? run(command, argc - 2, argv + 2, plugin) : mst_unknown_command(name);
}
