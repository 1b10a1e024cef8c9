/*
 * cmd_status.c - muster status: how PodGroups and pods stand in a cluster or in manifests.
 */
#include <stdio.h>

#include "cli/job_view.h"
#include "cli/watch.h"
#include "inspect/status.h"
#include "inspect/workload_notes.h"
#include "restart/stored.h"
#include "view/table.h"

static int print(struct mst_status_list *list, const struct mst_args *args, int64_t now_s)
{
    const char *format = mst_args_text(args, "output", "table");
    MST_AUTO(mst_buf) out = { 0 };
    if (mst_wants_json(args))
        mst_status_json(list, now_s, &out);
    else
        mst_status_print(list, now_s, strcmp(format, "wide") == 0, mst_colours_wanted(), &out);
    const int code = mst_print_answer(args, &out, nullptr);
    return code ? code : list->pending ? MST_EXIT_PENDING : MST_EXIT_OK;
}

/* Also frees the list. */
static int show(struct mst_status_list *list, const struct mst_setup *setup,
                const struct mst_args *args)
{
    const struct mst_workload_filter filter = { .scope = mst_scope_of(&setup->live, args) };
    uint32_t incomplete =
        args->words.n ? 0 : mst_workload_notes_beside(list->diagnosis, &filter, NULL);
    for (uint32_t i = 0; i < list->blocked.n; i++) {
        const struct mst_hold *hold = list->blocked.v[i];
        incomplete += !hold->deliberate && !(hold->passes && hold->why == MST_WHY_RESTARTING);
    }
    const int code = print(list, args, setup->scenario.start_s);
    mst_status_done(list);
    return code ? code : incomplete ? MST_EXIT_PENDING : MST_EXIT_OK;
}

/* Only the engine reads team queues and restart holds. */
static bool needs_run(const struct mst_setup *setup)
{
    for (uint32_t i = 0; i < setup->scenario.docs.n; i++)
        if (mst_stored_by(&setup->scenario.docs.v[i].object).n)
            return true;
    return mst_config_queues(&setup->config).source;
}

static bool has_refusals(const struct mst_setup *setup)
{
    MST_EACH_ITEM (doc, setup->scenario.docs)
        if (doc->object.kind == MST_KIND_POD && mst_pod_refusal(&doc->object.u.pod))
            return true;
    return false;
}

/* Usage, shares, levels and trials are the engine's, so it loads the objects. */
static int show_with_engine(struct mst_setup *setup, const struct mst_args *args, bool times)
{
    const struct mst_ns_scope scope = mst_scope_of(&setup->live, args);
    struct mst_extender_client *client = NULL;
    struct mst_status_list list = { .tries = !times };
    struct mst_diagnosis diagnosis;
    struct mst_run world;
    int code = mst_snapshot_run_init(&world, setup, args, &client);
    if (!code) {
        mst_run_load(&world);
        mst_diagnosis_init(&diagnosis,
                           &(struct mst_diagnosis_options){ .run = &world,
                                                            .forecasts = times,
                                                            .server = &world.server,
                                                            .now_s = setup->scenario.start_s });
        list.run = &world;
        mst_status_collect_facts(&list, &diagnosis, &scope);
        code = show(&list, setup, args);
        mst_diagnosis_done(&diagnosis);
        mst_run_done(&world);
        setup->now_ns = NULL;
    }
    mst_extender_client_free(client);
    return code;
}

static bool shows_details(const struct mst_args *args)
{
    return strcmp(mst_args_text(args, "output", "table"), "table") != 0;
}

static int show_all(struct mst_setup *setup, const struct mst_args *args)
{
    setup->live.diagnoses = true;
    const int code = mst_setup_load(setup, args, true);
    if (code)
        return code;
    if (shows_details(args) || needs_run(setup) || has_refusals(setup))
        return show_with_engine(setup, args, shows_details(args));
    struct mst_status_list list = { 0 };
    const struct mst_ns_scope scope = mst_scope_of(&setup->live, args);
    mst_status_collect(&list, &setup->scenario, &scope, setup->scenario.start_s);
    return show(&list, setup, args);
}

static int show_job(struct mst_job_view *view)
{
    struct mst_status_list list = { .run = &view->run, .tries = !shows_details(view->args) };
    mst_status_collect_facts(&list, &view->diagnosis, &view->scope);
    if (list.groups.n || list.pending || list.blocked.n || mst_wants_json(view->args))
        return show(&list, view->setup, view->args);
    /* No table of status has the running pods without a group. */
    mst_status_done(&list);
    mst_job_list_filter(&view->list, &(struct mst_job_filter){ .scope = view->scope });
    return mst_job_view_print(view);
}

static int run_once(const struct mst_args *args)
{
    struct mst_setup setup;
    const struct mst_setup_words words = { .level = -1,
                                           .config = mst_args_text(args, "config", NULL) };
    int code = mst_setup_read(&setup, &words) ? MST_EXIT_OK : MST_EXIT_BAD_INPUT;
    setup.live.may_confine = true;
    if (!code)
        code = args->words.n ? mst_job_view_answer(&setup, args, show_job) : show_all(&setup, args);
    mst_setup_done(&setup);
    return code;
}

static int run(const struct mst_args *args)
{
    return mst_scope_check(args) ? mst_watch(args, run_once) : MST_EXIT_BAD_INPUT;
}

static const struct mst_flag flags[] = {
    MST_NAMESPACE_FLAGS,
    MST_FILENAME_FLAG,
    MST_NODES_FLAG,
    MST_LIVE_FLAGS,
    MST_QUEUE_FLAGS,
    MST_VIEW_CONFIG_FLAG,
    MST_WATCH_FLAGS,
    { .name = "output",
      .letter = 'o',
      .arg = "FORMAT",
      .values = MST_FORMATS,
      .help = "output format (default table); wide adds the expected start, priority, workload,\n"
              "nodes, and the topology domains and GPU models that each group spans" },
};

const struct mst_command mst_command_status = {
    .name = "status",
    .summary = "show pod groups and their trees",
    .usage = "[JOB] [-n NAMESPACE|-A] [flags]",
    .about = "Prints one line per gang or other group of pods, with its member counts and state,\n"
             "then the pending standalone pods. The state comes from the API objects; for the\n"
             "remedies of a job, use muster explain. The team queues follow, or else the Volcano\n"
             "Queues whose limits or state muster does not enforce.\n"
             "\n"
             "STATE is as in muster jobs. A finer state may begin the CAUSE:\n"
             "  Broken         fewer than minCount members have been live for 30 s\n"
             "  NotReady       too many members have been unready for 10 min\n"
             "  Failing        a member keeps crashing, or its node is not ready\n"
             "  Completing     below minCount because members have succeeded\n"
             "  Restarting     the nodes of lost members are held for their replacements\n"
             "  Degraded       some members are bound, but fewer than minCount\n"
             "  Unschedulable  the scheduler found no placement\n"
             "  Error          the scheduler's attempt failed\n"
             "  Incomplete     fewer than minCount members exist\n"
             "  Gated          all pending members have scheduling gates\n"
             "  Held           a gang of another system is malformed or lacks its group object\n"
             "  Invalid        the tree of groups is malformed\n"
             "  Empty          no pod references the group\n"
             "  Missing        pods reference a group that does not exist\n"
             "  Terminating    the group or its last pods are being deleted\n"
             "\n"
             "Jobs that a queue, a quota, their controller or their scheduler blocks are listed\n"
             "with the cause, even if they have no pods. So are bound pods that do not start,\n"
             "gangs with a failing pod, node or device, and jobs that failed in the last hour.\n"
             "\n"
             "Exit code 0: nothing is pending. 3: pods or jobs are. 2: bad input. 1: the\n"
             "cluster is unreachable or denies access.",
    .flags = flags,
    .flag_count = MST_COUNT(flags),
    .local_times = true,
    .everyday = "namespace|all-namespaces|output|watch|filename|context",
    .positional_max = 1,
    .names_job = true,
    .examples = "  muster status                           # the groups of your namespace\n"
                "  muster status job/train -w              # follow one job's groups\n"
                "  muster status -A -o wide                # with their nodes, racks and models\n"
                "  muster status -f snapshot.yaml -o json  # from a file\n",
    .plugin = true,
    .run = run,
};
