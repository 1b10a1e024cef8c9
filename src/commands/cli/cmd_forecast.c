/*
 * cmd_forecast.c - muster forecast: when each waiting job is expected to start.
 */
#include "cli/snapshot_run.h"
#include "inspect/forecast_list.h"
#include "view/table.h"

enum { EFFORT = 5 };

static int print(const struct mst_forecast_list *list, const struct mst_args *args)
{
    const char *format = mst_args_text(args, "output", "table");
    MST_AUTO(mst_buf) out = { 0 };
    if (strcmp(format, "json") == 0) {
        mst_forecast_list_json(list, &(struct mst_json_writer){ .out = &out, .indent = 2 });
        mst_buf_char(&out, '\n');
    } else {
        mst_forecast_list_print(list, strcmp(format, "wide") == 0, mst_colours_wanted(), &out);
    }
    const int code = mst_print(&out);
    return code ? code : list->timed < list->jobs.n ? MST_EXIT_PENDING : MST_EXIT_OK;
}

static int answer(struct mst_setup *setup, const struct mst_args *args, int64_t until_ns)
{
    const struct mst_ns_scope scope = mst_scope_of(&setup->live, args);
    struct mst_extender_client *client = NULL;
    struct mst_diagnosis diagnosis;
    struct mst_run world;
    int code = mst_snapshot_run_init(&world, setup, args, &client);
    if (!code) {
        MST_AUTO(mst_arena) arena = { 0 };
        mst_run_load(&world);
        mst_diagnosis_init(&diagnosis, &(struct mst_diagnosis_options){
                                           .run = &world, .now_s = setup->scenario.start_s });
        struct mst_starts *starts = mst_starts_new(&(struct mst_starts_options){
            .like = &world.options, .until_ns = until_ns, .effort = EFFORT });
        const struct mst_forecast_list list = mst_forecast_list(&diagnosis, starts, &scope, &arena);
        code = print(&list, args);
        mst_starts_free(starts);
        mst_diagnosis_done(&diagnosis);
        mst_run_done(&world);
        setup->now_ns = NULL;
    }
    mst_extender_client_free(client);
    return code;
}

static int run(const struct mst_args *args)
{
    struct mst_setup setup;
    int64_t until_ns = MST_NEVER;
    if (!mst_scope_check(args) || !mst_args_duration(args, "until", &until_ns))
        return MST_EXIT_BAD_INPUT;
    const bool valid = mst_setup_init(&setup, args);
    setup.live.diagnoses = true;
    int code = valid ? mst_setup_load(&setup, args, true) : MST_EXIT_BAD_INPUT;
    if (!code)
        code = answer(&setup, args, until_ns);
    mst_setup_done(&setup);
    return code;
}

static const struct mst_flag flags[] = {
    MST_SETUP_FLAGS,
    MST_NAMESPACE_FLAGS,
    { .name = "until",
      .arg = "DURATION",
      .help = "look this far ahead, such as 48h, however long that takes; by default the\n"
              "forecast stops after a fixed amount of work" },
    { .name = "output",
      .letter = 'o',
      .arg = "FORMAT",
      .values = "table|wide|json",
      .help = "output format (default table); wide adds pods and priority, and cuts no text" },
};

const struct mst_command mst_command_forecast = {
    .name = "forecast",
    .summary = "when each waiting job is expected to start",
    .usage = "[-n NAMESPACE|-A] [-f FILE|DIR|- ...] [flags]",
    .about =
        "Runs the scheduler forward from the present on a copy of the cluster, and lists the\n"
        "waiting jobs in the order of their starts. No new job arrives, services do not end,\n"
        "and evicted jobs return if their controller would recreate them. Run times come from\n"
        "deadlines and from finished jobs, or else from the ages of the running ones.\n"
        "\n"
        "Reads the kubeconfig's cluster, or the files of -f, or both if -f is combined with\n"
        "--kubeconfig or --context. Nothing is written, and no extender is called.\n"
        "\n"
        "Exit code 0: every waiting job has a time. 3: one has none. 2: invalid input. 1: the\n"
        "cluster is unreachable or denies access.",
    .flags = flags,
    .flag_count = MST_COUNT(flags),
    .examples = "  muster forecast -A\n"
                "  muster forecast --context prod -f job.yaml\n"
                "  muster forecast -A --queues new-queues.yaml\n"
                "  muster forecast -A --nodes 4:like=gpu-00\n"
                "  muster forecast -f examples/busy-cluster -o json\n",
    .plugin = true,
    .run = run,
};
