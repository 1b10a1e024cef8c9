/*
 * cmd_top.c - muster top: what nodes have to give and what groups take of it.
 *
 * The engine loads what is there and attempts nothing: its columns are what is shown.
 */
#include <stdio.h>

#include "api/names.h"
#include "cli/job_view.h"
#include "cli/jobs_map_fetch.h"
#include "cli/live_get.h"
#include "cli/published_maps.h"
#include "cli/setup.h"
#include "inspect/namespace_queues.h"
#include "inspect/top.h"
#include "inspect/top_users.h"
#include "inspect/workload_notes.h"
#include "sim/run.h"
#include "view/held_print.h"
#include "view/queue_print.h"
#include "view/table.h"

static int print_rows(struct mst_top *top, const struct mst_args *args)
{
    MST_AUTO(mst_buf) out = { 0 };
    if (!mst_wants_json(args)) {
        top->only_rows = mst_args_has(args, "no-headers");
        mst_top_print(top, mst_colours_wanted(), &out);
        if (!top->only_rows)
            mst_holdings_print(top->scenario, top->held, mst_colours_wanted(), &out);
    } else {
        mst_top_json(top, &out);
    }
    return mst_print_answer(args, &out, nullptr);
}

static int print_queues(const struct mst_queues_view *view, const struct mst_args *args)
{
    const bool wide = strcmp(mst_args_text(args, "output", "table"), "wide") == 0;
    MST_AUTO(mst_buf) out = { 0 };
    if (!mst_wants_json(args)) {
        const struct mst_queues_printing how = { mst_colours_wanted(), wide,
                                                 .only_rows = mst_args_has(args, "no-headers") };
        mst_queues_print(view, how, &out);
    } else {
        mst_queues_json(view, &(struct mst_json_writer){ .out = &out, .indent = 2 });
        mst_buf_char(&out, '\n');
    }
    return mst_print_answer(args, &out, nullptr);
}

static mst_strs teams_in(struct mst_engine *engine, struct mst_str ns, struct mst_arena *arena)
{
    const struct mst_cluster *c = mst_engine_cluster(engine);
    mst_strs teams = { MST_NEW_N(arena, struct mst_str, c->pods.n + 1), 0 };
    for (uint32_t row = 0; row < c->pods.n; row++)
        if (c->pods.v[row].live && mst_str_eq(mst_sym_str(c->syms, c->pods.v[row].ns), ns))
            teams.v[teams.n++] = mst_share_leaf_name(engine, mst_pod_ref(row));
    return teams;
}

static int show_queues(struct mst_run *run, const struct mst_args *args)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_queues_view view =
        mst_queues_view_of(run->engine, run->options.config, &arena);
    if (!view.source)
        return mst_usage_error(args->command,
                               "there are no team queues: the ConfigMap muster-queues is missing "
                               "or cannot be listed; add --queues FILE, Volcano or KAI");
    if (!mst_args_has(args, "namespace") || !view.report.queues.n)
        return print_queues(&view, args);
    const struct mst_str ns = mst_str_of(mst_args_text(args, "namespace", ""));
    const struct mst_queues_view own =
        mst_namespace_queues(&view, run->engine, ns, teams_in(run->engine, ns, &arena), &arena);
    if (!own.source)
        return mst_usage_error(args->command, "namespace %s may use no team queue", ns.p);
    return print_queues(&own, args);
}

/* Returns false if the cluster has to answer. Otherwise it sets the exit code. */
static bool show_tenant_queues(struct mst_live *live, const struct mst_args *args, int *ret_code)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_stored_jobs_map) own = { 0 };
    struct mst_queues_view view;
    if (!mst_published_may_answer(args))
        return false;
    *ret_code = mst_live_connect(live, args, NULL);
    if (*ret_code)
        return true;
    struct mst_got got = mst_live_try_list(live, MST_STR_NONE, "nodes", &arena);
    if (got.object)
        got = mst_live_try_list(live, MST_STR_NONE, "pods", &arena);
    if (got.login_failed) {
        mst_print_error("muster top: %.*s: %.*s\n", MST_ARG(live->connection.server),
                        MST_ARG(got.problem));
        *ret_code = MST_EXIT_FAILED;
        return true;
    }
    if (got.status != 403 || !mst_jobs_map_fetch(live, mst_jobs_map_namespace(live, args), &own))
        return false;
    if (!mst_jobs_map_queues(&own, &view)) {
        *ret_code = mst_usage_error(args->command,
                                    "the ConfigMap " MST_JOBS_MAP_NAME " has no team queues");
        return true;
    }
    *ret_code = print_queues(&view, args);
    mst_jobs_map_tell_age(live,
                          "you may not read the cluster, so these are only the namespace's "
                          "queues,",
                          &own.answers);
    return true;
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

/* Returns the first name on the command line that no node has, or NULL. */
static const char *unknown_node(const struct mst_nodes *nodes, const struct mst_args *args)
{
    for (uint32_t i = 1; i < args->words.n; i++) {
        const mst_sym name = mst_sym_find(nodes->syms, mst_str_of(args->words.v[i]));
        if (name == MST_SYM_NONE || mst_nodes_row(nodes, name) == MST_ROW_NONE)
            return args->words.v[i];
    }
    return NULL;
}

static void select_nodes(struct mst_top *top, const struct mst_args *args)
{
    top->only_unavailable = mst_args_has(args, "unavailable");
    top->only_named.v = MST_NEW_N(&top->arena, struct mst_str, args->words.n + 1);
    for (uint32_t i = 1; i < args->words.n; i++)
        top->only_named.v[top->only_named.n++] = mst_str_of(args->words.v[i]);
}

static bool shows_holding(const struct mst_top *top, const struct mst_ns_scope *scope,
                          const struct mst_holding *holding)
{
    if (top->groups)
        return (top->namespaces || mst_ref_is_group(holding->holder)) &&
               mst_scope_has(scope, holding->ns);
    MST_EACH_ITEM (node, holding->nodes) {
        const uint32_t row = mst_nodes_row(top->nodes, mst_sym_find(top->nodes->syms, node->name));
        if (mst_top_has_node(top, top->nodes, row))
            return true;
    }
    return !mst_top_selects(top);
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
    const char *unknown = unknown_node(&cluster->nodes, args);
    if (unknown)
        return mst_usage_error(args->command, "there is no node \"%s\"", unknown);
    select_nodes(&top, args);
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
        if (shows_holding(&top, &scope, &held.v[i]))
            top.held.v[top.held.n++] = held.v[i];
    const int code = mst_top_sort(&top, mst_args_text(args, "sort-by", "name"))
                         ? print_rows(&top, args)
                         : unknown_column(&top, args);
    mst_top_done(&top);
    return code;
}

static int print_users(struct mst_job_view *view)
{
    MST_AUTO(mst_buf) out = { 0 };
    MST_AUTO(mst_buf) footer = { 0 };
    mst_job_list_filter(&view->list, &(struct mst_job_filter){ .scope = view->scope });
    if (mst_wants_json(view->args)) {
        mst_top_users_json(&view->list, &out);
        return mst_print_answer(view->args, &out, nullptr);
    }
    mst_top_users_print(&view->list, mst_args_has(view->args, "no-headers"), mst_colours_wanted(),
                        &out);
    mst_job_list_print_footer(&view->list, false, &footer);
    if (view->list.rows.n && !view->scope.all)
        mst_buf_printf(&footer, "\nOnly the jobs of namespace %.*s count.\n",
                       MST_ARG(view->scope.ns));
    return mst_print_answer(view->args, &out, &footer);
}

static int show_users(struct mst_setup *setup, const struct mst_args *args)
{
    struct mst_args of_jobs = *args;
    of_jobs.words.n = 0; /* The list of jobs would take "users" for the name of one. */
    setup->live.may_confine = true;
    return mst_job_view_answer(setup, &of_jobs, print_users);
}

static int show_cluster(struct mst_setup *setup, const struct mst_args *args)
{
    struct mst_run world;
    struct mst_err err;
    int code = MST_EXIT_OK;
    if (shows(args, "queues") && show_tenant_queues(&setup->live, args, &code))
        return code;
    setup->live.shows_holds = true;
    code = mst_setup_load(setup, args, true);
    if (code)
        return code;
    const struct mst_run_options options = {
        .scenario = &setup->scenario,
        .config = &setup->config,
        .registry = &setup->registry,
        .until_ns = 0,
        .send = mst_setup_send, /* Nothing is attempted, so no extender is called. */
    };
    if (mst_run_init(&world, &options, &err)) {
        mst_print_error("muster top: %s\n", err.text);
        return MST_EXIT_FAILED;
    }
    code = show(setup, &world, args);
    mst_run_done(&world);
    return code;
}

/* Returns an exit code, like the next. */
static int check_names(const struct mst_args *args)
{
    for (uint32_t i = 1; i < args->words.n; i++) {
        const char *word = args->words.v[i], *dot = strrchr(word, '.');
        if (dot && mst_is_alternative("yaml|yml|json", dot + 1))
            return mst_usage_error(args->command,
                                   "unexpected argument \"%s\"; files are given with -f %s", word,
                                   word);
        if (!shows(args, "nodes"))
            return mst_usage_error(args->command,
                                   "unexpected argument \"%s\"; only top nodes takes names", word);
    }
    return MST_EXIT_OK;
}

static int check_flags(const struct mst_args *args)
{
    const bool queues = shows(args, "queues");
    const bool scoped = mst_args_has(args, "namespace") || mst_args_has(args, "all-namespaces");
    const bool arranged = mst_args_has(args, "by") || mst_args_has(args, "sort-by");
    if (queues && (mst_args_has(args, "all-namespaces") || arranged))
        return mst_usage_error(args->command,
                               "queues are shown as one tree, without -A, --by or --sort-by");
    if (shows(args, "users") && arranged)
        return mst_usage_error(args->command,
                               "users are sorted by their GPUs in use, without --by or --sort-by");
    if (mst_args_has(args, "unavailable") && (!shows(args, "nodes") || mst_args_has(args, "by")))
        return mst_usage_error(args->command,
                               "flag --unavailable: only for top nodes, without --by");
    if (shows(args, "nodes") && scoped)
        return mst_usage_error(args->command, "nodes have no namespace; did you mean top groups?");
    const char *key = mst_args_text(args, "by", NULL);
    if (key && !mst_name_ok(MST_NAME_LABEL_KEY, mst_str_of(key)))
        return mst_usage_error(
            args->command,
            "flag --by: \"%s\" is not a node label key, such as topology.kubernetes.io/zone", key);
    return mst_scope_check(args) && mst_check_no_headers(args) ? MST_EXIT_OK : MST_EXIT_BAD_INPUT;
}

static int run(const struct mst_args *args)
{
    if (check_names(args) || check_flags(args))
        return MST_EXIT_BAD_INPUT;
    struct mst_setup setup;
    const struct mst_setup_words words = { .level = -1,
                                           .config = mst_args_text(args, "config", NULL) };
    int code = MST_EXIT_BAD_INPUT;
    if (mst_setup_read(&setup, &words))
        code = shows(args, "users") ? show_users(&setup, args) : show_cluster(&setup, args);
    mst_setup_done(&setup);
    return code;
}

static const struct mst_flag flags[] = {
    { .name = "unavailable",
      .help = "only the nodes that are out, and why; cordoned, faulty, in or near\n"
              "maintenance, or short of a device" },
    { .name = "by",
      .arg = "KEY",
      .help = "sum the nodes by the values of this label; for groups, count the domains\n"
              "that each group spans" },
    { .name = "sort-by",
      .arg = "NAME|RESOURCE",
      .help = "name (default), pods, cpu, memory, or another resource's column;\n"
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
      .values = MST_FORMATS,
      .help = "output format (default table); for queues, wide adds demand, unlent amount,\n"
              "weight, priority and time limits" },
    MST_NO_HEADERS_FLAG,
};

const struct mst_command mst_command_top = {
    .name = "top",
    .summary = "show who has the GPUs and other resources",
    .usage = "[nodes [NAME...]|users|groups|namespaces|queues] [flags]",
    .about =
        "Shows resource requests, which the scheduler counts, rather than actual usage.\n"
        "\n"
        "  nodes (default)  requested/allocatable and its percentage; for extended resources\n"
        "                   such as GPUs, also the largest free amount on one node, the\n"
        "                   nodes that are wholly free, and the stranded devices: free, but\n"
        "                   not usable by pods like those that run or wait; why devices\n"
        "                   are free, and for whom; then the levels of compact placement:\n"
        "                   racks, zones and GPU models\n"
        "  users            each user's jobs, and their GPUs in use or awaited, as in muster jobs\n"
        "  groups           requests of bound members/of all members, and the bound members'\n"
        "                   share of the cluster\n"
        "  namespaces       the same for all pods of each namespace, in a group or not\n"
        "  queues           each team queue's usage, guarantee, present share and limit, what\n"
        "                   it borrows, and its running and pending jobs; with -n, or if you\n"
        "                   may read only your namespace, the queues of that namespace\n"
        "\n"
        "Placeholders, nominations and reservations follow nodes, groups and namespaces, each\n"
        "with its holder.\n"
        "\n"
        "Exit code 0: success. 2: bad input. 1: the cluster is unreachable or denies access.",
    .flags = flags,
    .flag_count = MST_COUNT(flags),
    .local_times = true,
    .everyday = "namespace|all-namespaces|unavailable|by|sort-by|output|context",
    .positional_max = UINT32_MAX,
    .words = "nodes|users|groups|namespaces|queues",
    .examples = "  muster top                      # each node\n"
                "  muster top users -A             # each user\n"
                "  muster top queues               # each team, against its guarantee\n"
                "  muster top nodes --unavailable  # the nodes that are out, and why\n"
                "  muster top nodes gpu-07 gpu-08\n"
                "  muster top nodes --sort-by nvidia.com/gpu\n"
                "  muster top --by topology.kubernetes.io/zone\n"
                "  muster top groups -A --sort-by cpu\n"
                "  muster top namespaces -A\n"
                "  muster top queues --queues new-queues.yaml\n"
                "  muster top -f snapshot.yaml -o json\n",
    .plugin = true,
    .run = run,
};
