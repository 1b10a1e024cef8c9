/*
 * cmd_doctor.c - muster doctor: finds mistakes in the groups and pods of a cluster or of manifests.
 */
#include <stdio.h>

#include "cli/explain_target.h"
#include "cli/snapshot_run.h"
#include "inspect/doctor.h"
#include "manifest/workloads.h"
#include "view/table.h"

/*
 * NAME, or a target of explain. The "+PART" of a job's group selects the whole job. False after a
 * usage error was printed.
 */
static bool read_name(const struct mst_args *args, struct mst_arena *arena,
                      struct mst_doctor_options *options)
{
    options->name = mst_str_of(args->words.v[0]);
    const char *first = strchr(options->name.p, '/'), *last = strrchr(options->name.p, '/');
    struct mst_explain_target *target = MST_NEW(arena, struct mst_explain_target);
    if (!first)
        return true;
    if (!mst_explain_target_read(args, MST_STR_NONE, target))
        return false;
    if (first != last)
        options->scope = (struct mst_ns_scope){ .ns = target->ns };
    options->name = target->name;
    options->kind = mst_str_of(mst_entity_kind_name(target->kind));
    if (target->workload) {
        options->name.n = strcspn(target->name.p, "+");
        options->kind = mst_workload_title(target->workload);
        options->job = mst_workload_argument(target->workload, options->name, arena);
    }
    return true;
}

static void print_blockers(struct mst_findings *findings)
{
    MST_AUTO(mst_buf) out = { 0 };
    mst_findings_print_blockers(findings, mst_colours_wanted(), &out);
    if (!ferror(stdout))
        (void)mst_print(&out); /* The stream remembers a failure. */
}

static void add_input_warnings(const struct mst_setup *setup, struct mst_findings *findings)
{
    MST_EACH_ITEM (diag, setup->object_warnings) {
        const struct mst_str message =
            diag->line ? mst_arena_printf(&findings->arena, "%.*s (%.*s:%u)", MST_ARG(diag->text),
                                          MST_ARG(diag->file), diag->line)
                       : diag->text;
        mst_findings_add(findings, (struct mst_finding){
                                       MST_FINDING_WARNING, "input", diag->object, message,
                                       MST_STR("change the object, unless you accept that") });
    }
}

static int examine(struct mst_setup *setup, struct mst_run *run, const struct mst_args *args)
{
    MST_AUTO(mst_findings) findings = { .scenario = &setup->scenario };
    MST_AUTO(mst_buf) out = { 0 };
    struct mst_doctor_options options = { .scope = mst_scope_of(&setup->live, args) };
    options.lists_all = strcmp(mst_args_text(args, "output", "table"), "table") != 0;
    if (args->words.n && !read_name(args, &findings.arena, &options))
        return MST_EXIT_BAD_INPUT;
    const bool json = mst_wants_json(args);
    options.on_unschedulable = json ? NULL : print_blockers;
    options.all_remedies = mst_args_has(args, "all-remedies");
    options.configured = setup->configured;
    const uint32_t selected = mst_doctor_check(run, &options, &findings);
    const char *where = options.scope.all
                            ? ""
                            : mst_arena_printf(&findings.arena, " in namespace %.*s; -A checks all",
                                               MST_ARG(options.scope.ns))
                                  .p;
    if (!selected && options.name.p) {
        mst_print_error("muster doctor: no group, pod or workload \"%s\"%s\n", args->words.v[0],
                        where);
        return MST_EXIT_BAD_INPUT;
    }
    add_input_warnings(setup, &findings);
    const struct mst_str empty = mst_no_pods_warning(&setup->scenario, &findings.arena);
    if (run->server.assumed_claims)
        mst_findings_add(&findings, (struct mst_finding){ MST_FINDING_INFO, "volumes",
                                                          .message = MST_STR(MST_CLAIMS_ASSUMED) });
    if (empty.n)
        mst_findings_add(&findings,
                         (struct mst_finding){ MST_FINDING_WARNING, "workload", .message = empty,
                                               .remedy = MST_STR(MST_NO_PODS_REMEDY) });
    else if (!selected)
        mst_findings_add(&findings,
                         (struct mst_finding){
                             MST_FINDING_INFO, "members",
                             .message =
                                 mst_arena_printf(&findings.arena, "no groups or pods%s", where) });
    if (json)
        mst_findings_json(&findings, &out);
    else
        mst_findings_print(&findings, mst_colours_wanted(), &out);
    const int code = ferror(stdout) ? MST_EXIT_FAILED : mst_print_answer(args, &out, nullptr);
    return code ? code : findings.count[MST_FINDING_BLOCKER] ? MST_EXIT_PENDING : MST_EXIT_OK;
}

static int start(struct mst_setup *setup, const struct mst_args *args)
{
    struct mst_extender_client *client = NULL;
    struct mst_run run;
    int code = mst_snapshot_run_init(&run, setup, args, &client);
    if (!code) {
        code = examine(setup, &run, args);
        mst_run_done(&run);
        setup->now_ns = NULL;
    }
    mst_extender_client_free(client);
    return code;
}

static int run_doctor(const struct mst_args *args)
{
    struct mst_setup setup;
    if (!mst_scope_check(args))
        return MST_EXIT_BAD_INPUT;
    int code = MST_EXIT_BAD_INPUT;
    if (mst_setup_init(&setup, args)) {
        setup.live.workload = mst_workload_kind_named(MST_STR("job"));
        setup.live.diagnoses = true;
        code = mst_setup_load(&setup, args, true);
    }
    if (!code)
        code = start(&setup, args);
    mst_setup_done(&setup);
    return code;
}

static const struct mst_flag flags[] = {
    MST_SETUP_FLAGS,
    MST_NAMESPACE_FLAGS,
    { .name = "all-remedies",
      .help = "search for the remedies of every pending job, however long that takes" },
    { .name = "output",
      .letter = 'o',
      .arg = "FORMAT",
      .values = MST_FORMATS,
      .help = "output format (default table); the others list each waiting job,\n"
              "each group and each of equal pods" },
};

const struct mst_command mst_command_doctor = {
    .name = "doctor",
    .summary = "find mistakes in a cluster, in manifests or in new settings",
    .usage = "[NAME|job/NAME] [-n NAMESPACE|-A] [-f FILE|DIR|- ...] [flags]",
    .about =
        "Lists problems, worst first and each with a remedy: missing or misspelt groups, mixed\n"
        "priorities or scheduler names, a minCount that the controller cannot reach, broken\n"
        "gangs that hold resources, pods that do not fit, stale nominations and recent\n"
        "FailedScheduling events; jobs that a queue, quota or scheduler blocks; and scheduling\n"
        "labels without effect. NAME selects one group, pod or workload. Manifests need no\n"
        "nodes, so the command can lint them in CI. Nothing is written to the cluster.\n"
        "\n"
        "With -A --config it is the check before a change of settings: it validates the file,\n"
        "and reports names that the cluster lacks, guarantees that exceed it, and the jobs that\n"
        "the settings would stop or evict. Read the warnings too, which leave the exit code 0.\n"
        "\n"
        "Exit code 0: no blocker. 3: at least one. 2: invalid input. 1: the cluster is\n"
        "unreachable or denies access.",
    .flags = flags,
    .flag_count = MST_COUNT(flags),
    .local_times = true,
    .everyday = "namespace|all-namespaces|config|filename|nodes|output|context",
    .positional_max = 1,
    .names_job = true,
    .examples = "  muster doctor -A                       # the whole cluster\n"
                "  muster doctor train -n team-a          # one job\n"
                "  muster doctor -f job.yaml              # manifests, which need no nodes\n"
                "  muster doctor -A --config values.yaml  # new settings, before you apply them\n"
                "  muster doctor -f manifests/ -o json\n",
    .plugin = true,
    .run = run_doctor,
};
