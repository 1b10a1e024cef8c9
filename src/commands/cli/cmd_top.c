/*
 * cmd_top.c - muster top: what nodes have to give and what groups take of it.
 *
 * The engine loads what is there and attempts nothing: its columns are what is shown.
 */
#include <stdio.h>

#include "api/names.h"
#include "cli/setup.h"
#include "inspect/top.h"
#include "inspect/workload_notes.h"
#include "sim/run.h"
#include "view/held_print.h"
#include "view/output.h"
#include "view/queue_print.h"
#include "view/table.h"

static int print(struct mst_top *top, const struct mst_args *args)
{
    const char *format = mst_args_text(args, "output", "table");
    MST_AUTO(mst_buf) out = { 0 };
    MST_AUTO(mst_buf) json = { 0 };
    struct mst_err err;
    if (strcmp(format, "json") == 0) {
        mst_top_json(top, &out);
    } else if (strcmp(format, "yaml") == 0) {
        mst_top_json(top, &json);
        if (mst_output_yaml(mst_buf_span(&json), &out, &err)) {
            mst_print_error("muster top: %s\n", err.text);
            return MST_EXIT_FAILED;
        }
    } else {
        mst_top_print(top, mst_colours_wanted(), &out);
        mst_holdings_print(top->scenario, top->held, mst_colours_wanted(), &out);
    }
    return mst_print(&out);
}

static int show_queues(struct mst_run *run, const struct mst_args *args)
{
    const char *format = mst_args_text(args, "output", "table");
    const bool wide = strcmp(format, "wide") == 0;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) out = { 0 };
    MST_AUTO(mst_buf) json = { 0 };
    struct mst_err err;
    const struct mst_queues_view view =
        mst_queues_view_of(run->engine, run->options.config, &arena);
    if (!view.source)
        return mst_usage_error(args->command,
                               "there are no team queues: the ConfigMap muster-queues is missing "
                               "or cannot be listed; add --queues FILE, Volcano or KAI");
    if (wide || strcmp(format, "table") == 0) {
        mst_queues_print(&view, (struct mst_queues_printing){ mst_colours_wanted(), wide, false },
                         &out);
        return mst_print(&out);
    }
    mst_queues_json(&view, &(struct mst_json_writer){ .out = &json, .indent = 2 });
    mst_buf_char(&json, '\n');
    if (strcmp(format, "json") == 0)
        return mst_print(&json);
    if (mst_output_yaml(mst_buf_span(&json), &out, &err)) {
        mst_print_error("muster top: %s\n", err.text);
        return MST_EXIT_FAILED;
    }
    return mst_print(&out);
}

static bool shows(const struct mst_args *args, const char *word)
{
    return strcmp(args->words.n ? args->words.v[0] : "nodes", word) == 0;
}

static int unknown_column(const struct mst_top *top, const struct mst_args *args)
{
    MST_AUTO(mst_buf) names = { 0 };
    for (uint32_t c = 0; c < top->names.n; c++)
        mst_buf_printf(&names, ", %.*s", MST_ARG(top->names.v[c]));
    return mst_usage_error(args->command, "flag --sort-by: invalid value \"%s\"; allowed: name%.*s",
                           mst_args_text(args, "sort-by", ""), MST_ARG(mst_buf_span(&names)));
}

static int show(struct mst_setup *setup, struct mst_run *run, const struct mst_args *args)
{
    struct mst_top top = { .key = mst_str_of(mst_args_text(args, "by", "")),
                           .scenario = &setup->scenario };
    const struct mst_cluster *cluster = mst_engine_cluster(run->engine);
    const struct mst_ns_scope scope = mst_scope_of(&setup->live, args);
    mst_run_load(run);
    mst_workload_notes(&run->server, &(struct mst_workload_filter){ .scope = scope }, NULL);
    if (shows(args, "queues"))
        return show_queues(run, args);
    top.levels = shows(args, "nodes") ? mst_run_levels(run) : NULL;
    const mst_holdings held = top.held =
        mst_holdings_shown(mst_engine_cluster(run->engine),
                           mst_holdings_of(run->engine, &top.arena));
    if (shows(args, "nodes"))
        top.idle = mst_idle_of(run->engine, run->clock.start_ns, &top.arena);
    if (shows(args, "groups"))
        mst_top_groups(&top, cluster, &scope);
    else if (shows(args, "namespaces"))
        mst_top_namespaces(&top, cluster, &scope);
    else
        mst_top_nodes(&top, cluster);
    top.held.n = 0;
    for (uint32_t i = 0; i < held.n; i++)
        if (!top.groups || ((top.namespaces || mst_ref_is_group(held.v[i].holder)) &&
                            mst_scope_has(&scope, held.v[i].ns)))
            top.held.v[top.held.n++] = held.v[i];
    const int code = mst_top_sort(&top, mst_args_text(args, "sort-by", "name"))
                         ? print(&top, args)
                         : unknown_column(&top, args);
    mst_top_done(&top);
    return code;
}

/* Hands the flags to `muster jobs`, which refuses those that it lacks. */
static int show_jobs(const struct mst_args *args)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) errors = { 0 };
    struct mst_args passed = { .plugin = args->plugin };
    char **words = MST_NEW_N(&arena, char *, args->given.n + 1);
    for (uint32_t i = 0; i < args->given.n; i++) {
        const char *name = args->given.v[i].flag->name, *value = args->given.v[i].value;
        words[i] =
            (char *)mst_arena_printf(&arena, "--%s%s%s", name, value ? "=" : "", value ? value : "")
                .p;
    }
    const int code = mst_args_parse(&mst_command_jobs, (int)args->given.n, words, &passed, &errors)
                         ? mst_command_jobs.run(&passed)
                         : mst_usage_errors(&mst_command_jobs, mst_buf_span(&errors));
    mst_args_done(&passed);
    return code;
}

static int run(const struct mst_args *args)
{
    if (shows(args, "jobs"))
        return show_jobs(args);
    struct mst_setup setup;
    struct mst_run world;
    struct mst_err err;
    const struct mst_setup_words words = { .level = -1,
                                           .config = mst_args_text(args, "config", NULL) };
    const bool queues = shows(args, "queues");
    const bool scoped = mst_args_has(args, "namespace") || mst_args_has(args, "all-namespaces");
    if (queues && (scoped || mst_args_has(args, "by") || mst_args_has(args, "sort-by")))
        return mst_usage_error(args->command,
                               "queues are shown as one tree, without -n, -A, --by or --sort-by");
    if (!queues && strcmp(mst_args_text(args, "output", ""), "wide") == 0)
        return mst_usage_error(args->command, "flag --output: wide is only for top queues");
    if (shows(args, "nodes") && scoped)
        return mst_usage_error(args->command, "nodes have no namespace; did you mean top groups?");
    const char *key = mst_args_text(args, "by", NULL);
    if (key && !mst_name_ok(MST_NAME_LABEL_KEY, mst_str_of(key)))
        return mst_usage_error(
            args->command,
            "flag --by: \"%s\" is not a node label key, such as topology.kubernetes.io/zone", key);
    if (!mst_scope_check(args))
        return MST_EXIT_BAD_INPUT;
    const bool valid = mst_setup_read(&setup, &words);
    setup.live.shows_holds = true;
    int code = valid ? mst_setup_load(&setup, args, true) : MST_EXIT_BAD_INPUT;
    const struct mst_run_options options = {
        .scenario = &setup.scenario,
        .config = &setup.config,
        .registry = &setup.registry,
        .until_ns = 0,
        .send = mst_setup_send, /* Nothing is attempted, so no extender is called. */
    };
    if (!code && mst_run_init(&world, &options, &err)) {
        mst_print_error("muster top: %s\n", err.text);
        code = MST_EXIT_FAILED;
    } else if (!code) {
        code = show(&setup, &world, args);
        mst_run_done(&world);
    }
    mst_setup_done(&setup);
    return code;
}

static const struct mst_flag flags[] = {
    { .name = "by",
      .arg = "KEY",
      .help = "a node label: sum the nodes of each topology domain, or count the domains\n"
              "that each group spans" },
    { .name = "sort-by",
      .arg = "NAME|RESOURCE",
      .help = "name (default), pods, cpu, memory, or any resource that has a column;\n"
              "the fullest nodes or largest groups come first" },
    MST_NAMESPACE_FLAGS,
    MST_FILENAME_FLAG,
    MST_NODES_FLAG,
    MST_LIVE_FLAGS,
    MST_QUEUE_FLAGS,
    MST_VIEW_CONFIG_FLAG,
    { .name = "output",
      .letter = 'o',
      .arg = "FORMAT",
      .values = "table|wide|json|yaml",
      .help = "output format (default table); for queues, wide adds demand, unlent amount,\n"
              "weight and priority" },
};

const struct mst_command mst_command_top = {
    .name = "top",
    .summary = "show resource requests by node, gang, namespace or team queue",
    .usage = "[nodes|groups|namespaces|queues|jobs] [flags]",
    .about =
        "Shows resource requests, which the scheduler counts, rather than actual usage.\n"
        "\n"
        "  nodes (default)  requested/allocatable and its percentage; for extended resources\n"
        "                   such as GPUs, also the largest free amount on one node, the\n"
        "                   nodes that are wholly free, and the stranded devices: free, but\n"
        "                   not usable by pods like those that run or wait; why devices\n"
        "                   are free, and for whom; then the levels of compact placement:\n"
        "                   racks, zones and GPU models\n"
        "  groups           requests of bound members/of all members, and the bound members'\n"
        "                   share of the cluster\n"
        "  namespaces       the same for all pods of each namespace, in a group or not\n"
        "  queues           each team queue's usage, guarantee, present share and limit, what\n"
        "                   it borrows, and its running and pending jobs\n"
        "  jobs             the same as muster jobs\n"
        "\n"
        "Except for queues and jobs, placeholders, nominations and reservations follow, each\n"
        "with its holder.\n"
        "\n"
        "Exit code 0: success. 2: bad input. 1: the cluster is unreachable or denies access.",
    .flags = flags,
    .flag_count = MST_COUNT(flags),
    .everyday = "namespace|all-namespaces|by|sort-by|output|context",
    .positional_max = 1,
    .words = "nodes|groups|namespaces|queues|jobs",
    .examples = "  muster top\n"
                "  muster top nodes --sort-by nvidia.com/gpu\n"
                "  muster top --by topology.kubernetes.io/zone\n"
                "  muster top groups -A --sort-by cpu\n"
                "  muster top namespaces -A\n"
                "  muster top queues\n"
                "  muster top queues --queues new-queues.yaml\n"
                "  muster top -f snapshot.yaml -o json\n",
    .plugin = true,
    .run = run,
};
