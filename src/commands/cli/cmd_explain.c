/*
 * cmd_explain.c - muster explain: why something is pending, and what would change that.
 *
 * Everything that is there from the start is attempted once, at time zero, so that a pending group
 * is explained against what is really free. Objects with a later arrival are not there.
 */
#include "cli/explain_internal.h"
#include "cli/snapshot_run.h"
#include "diagnosis/sooner.h"
#include "inspect/next_pods.h"
#include "view/table.h"

#define HINT "Add -o wide for the details.\n"

/* Returns an exit code. */
static int load(struct mst_explaining *x)
{
    if (mst_args_has(x->args, "all-plugins") && !mst_args_has(x->args, "scores"))
        return mst_usage_error(x->args->command, "--all-plugins needs --scores");
    if (!mst_scope_check(x->args))
        return MST_EXIT_BAD_INPUT;
    if (mst_args_has(x->args, "all-namespaces") && x->args->words.n)
        return mst_usage_error(x->args->command, "--all-namespaces has no meaning with a target");
    if (!mst_setup_init(&x->setup, x->args) ||
        !mst_explain_target_read(x->args, MST_STR_NONE, &x->target))
        return MST_EXIT_BAD_INPUT;
    x->setup.live.workload = x->target.other.name ? NULL : x->target.workload;
    x->setup.live.diagnoses = true;
    x->setup.live.may_confine =
        !mst_args_has(x->args, "scores") && !mst_args_has(x->args, "preemption");
    const int loaded = mst_setup_load(&x->setup, x->args, true);
    /* What the target's namespace is without -n, the context says. */
    if (loaded ||
        !mst_explain_target_read(x->args, x->setup.live.connection.namespace_, &x->target))
        return loaded ? loaded : MST_EXIT_BAD_INPUT;
    x->scope = mst_scope_of(&x->setup.live, x->args);
    const int code = mst_snapshot_run_init(&x->run, &x->setup, x->args, &x->client);
    x->running = !code;
    return code;
}

/* Prints what the explanations of pods and groups do not cover. */
static void summarise(struct mst_explaining *x, const struct mst_workload_filter *filter,
                      bool attempted)
{
    MST_AUTO(mst_buf) notes = { 0 };
    if (filter->kind && !x->json)
        mst_workload_target_print(&x->members, filter, &notes);
    struct mst_buf *to = x->json ? NULL : &notes;
    const uint32_t incomplete = attempted ? mst_workload_notes_beside(&x->diagnosis, filter, to)
                                          : mst_workload_notes(&x->run.server, filter, to);
    x->pending += attempted ? incomplete : 0;
    if (!x->shown && !x->json && !filter->kind && !incomplete)
        mst_explaining_say_nothing(x);
    if (x->omitted && !x->json)
        mst_buf_printf(&notes,
                       "To save time, the search for remedies was omitted for %u of %u entries. "
                       "Name a job, or pass --all-remedies.\n",
                       x->omitted, x->shown);
    else if (x->diagnosis.lists_many && attempted && x->diagnosis.starts && !x->json)
        mst_buf_text(&notes, "To save time, this list lacks most remedies that need a forecast. "
                             "Name a job, or pass --all-remedies.\n");
    if (x->shown && notes.n)
        mst_buf_char(&x->out, '\n');
    mst_buf_str(&x->out, mst_buf_span(&notes));
}

static const char *target_kind(const struct mst_explain_target *target)
{
    if (target->workload)
        return mst_workload_title(target->workload).p;
    return target->kind == MST_ENTITY_POD ? "pod" : mst_entity_kind_name(target->kind);
}

static const char *hint_for(struct mst_explaining *x)
{
    const struct mst_ns_scope own = { .ns = x->target.ns };
    return mst_job_argument_hint(&x->target, &x->jobs, x->target.qualified ? &own : &x->scope);
}

static int answer(struct mst_explaining *x)
{
    bool scores = mst_args_has(x->args, "scores"), preempts = mst_args_has(x->args, "preemption");
    if (scores && preempts)
        return mst_usage_error(x->args->command, "--scores and --preemption do not go together");
    mst_run_load(&x->run);
    mst_diagnosis_init(&x->diagnosis, &(struct mst_diagnosis_options){
                                          .run = &x->run,
                                          .now_s = x->setup.scenario.start_s,
                                          .forecasts = true,
                                          .brief_risks = !mst_args_has(x->args, "fresh"),
                                          .named = !x->target.any });
    if (!x->target.any || x->setup.live.confined)
        mst_job_list_init(&x->jobs, &x->diagnosis);
    if (!x->target.any && !scores && !preempts && mst_explaining_vanished(x))
        return mst_explaining_finish(x);
    if (x->setup.live.confined)
        return mst_explaining_from_events(x);
    if (!x->target.any && mst_explaining_resolve_name(x))
        return MST_EXIT_BAD_INPUT;
    const char *hint = x->target.any ? "" : hint_for(x);
    if (!scores && !preempts)
        mst_diagnosis_attempt(&x->diagnosis);
    mst_explaining_resolve_group(x);
    const struct mst_workload_filter filter = {
        .scope = x->target.any ? x->scope : (struct mst_ns_scope){ .ns = x->target.ns },
        .kind = x->target.workload,
        .name = x->target.name,
    };
    if (filter.kind)
        mst_workload_target_find(&x->members, &x->diagnosis, &filter);
    x->merges = (x->target.any || filter.kind) &&
                mst_is_alternative("text|table", mst_args_text(x->args, "output", "text"));
    if (x->merges)
        x->equal = mst_equal_pods_among(mst_engine_cluster(x->run.engine), &x->setup.scenario,
                                        filter.kind ? &x->members.pods : NULL, &x->arena);
    if (x->merges && !scores && !preempts)
        mst_next_pods_lead(&x->diagnosis, &filter.scope, &x->equal);
    x->run.held_detail = x->wide || x->json || preempts ? MST_HELD_ALL : MST_HELD_BRIEF;
    if (x->target.any && !mst_args_has(x->args, "all-remedies"))
        mst_diagnosis_limit_remedies(&x->diagnosis, x->scope.all ? MST_STR_NONE : x->scope.ns);
    if (scores)
        mst_explaining_scores(x);
    else if (preempts)
        mst_explaining_victims(x);
    else
        mst_explaining_jobs(x);
    if (!x->shown && !x->target.any && !x->members.found) {
        if (x->target.other.name)
            return mst_explain_target_invalid(x->args);
        mst_print_error("muster explain: no %s%s \"%.*s\" in namespace \"%.*s\"%s\n",
                        scores || preempts ? "pending " : "", target_kind(&x->target),
                        MST_ARG(x->target.name), MST_ARG(x->target.ns), hint);
        return MST_EXIT_BAD_INPUT;
    }
    if (x->target.any || filter.kind)
        summarise(x, &filter, !scores && !preempts);
    if (x->shown && x->pending && x->how.brief && !x->json && !scores && !preempts)
        mst_buf_text(&x->out, x->out.n ? HINT : "\n" HINT);
    return mst_explaining_finish(x);
}

static int run(const struct mst_args *args)
{
    struct mst_explaining x = { .args = args,
                                .colours = mst_colours_wanted(),
                                .wide = strcmp(mst_args_text(args, "output", "text"), "wide") == 0,
                                .json = mst_wants_json(args) };
    x.how = (struct mst_job_printing){
        .scenario = &x.setup.scenario, .colours = x.colours, .wide = x.wide, .brief = !x.wide
    };
    int code = load(&x);
    if (!code)
        code = answer(&x);
    mst_job_list_done(&x.jobs);
    mst_published_done(&x.published);
    mst_diagnosis_done(&x.diagnosis);
    if (x.running)
        mst_run_done(&x.run);
    mst_workload_target_done(&x.members);
    mst_map_done(&x.deadlocks);
    mst_map_done(&x.answers);
    mst_arena_done(&x.arena);
    mst_buf_done(&x.out);
    mst_extender_client_free(x.client);
    mst_setup_done(&x.setup);
    return code;
}

static const struct mst_flag flags[] = {
    MST_SETUP_FLAGS,
    MST_NAMESPACE_FLAGS,
    { .name = "scores",
      .help = "each plugin's verdict and score for each pending pod on each node, without\n"
              "scheduling anything first" },
    { .name = "all-plugins",
      .help = "with --scores: every plugin that rejects a node, not only the first" },
    { .name = "preemption",
      .help = "list the victims that each pending pod or group would need;\n"
              "nothing is scheduled first" },
    { .name = "all-remedies",
      .help = "search for the remedies of every pending job, however long that takes" },
    { .name = "fresh",
      .help = "judge a running job's risk by a whole forecast; by default a large cluster gets\n"
              "the published forecast, or else a brief one" },
    { .name = "output",
      .letter = 'o',
      .arg = "FORMAT",
      .values = MST_FORMATS "|text",
      .help = "output format (default table, also called text); wide has every detail and\n"
              "every pod; json is one line per object, and yaml one document" },
};

const struct mst_command mst_command_explain = {
    .name = "explain",
    .summary = "say why a job waits and what would help, or what can evict it",
    .usage = "[-f FILE|DIR|- ...] [NAME|job/NAME|pod/NAME|podgroup/NAME|cpg/NAME] [flags]",
    .about =
        "Prints the cause, the expected start (see muster forecast) and up to three remedies,\n"
        "least disruptive first. -o wide adds all remedies, the queue, and each node's reason.\n"
        "Changes of pods and nodes are tried in memory, unless marked \"not verified\". Advice on\n"
        "queues, quotas and other components is not tried. Nothing is written to the cluster.\n"
        "For a running job that you name, it prints what can evict it, and its last eviction.\n"
        "For one that has failed or is gone, it quotes that eviction while its Event lasts.\n"
        "\n"
        "The cause is the first layer that blocks: a queue of Kueue or Volcano, gates, a quota,\n"
        "pod creation, a claim template, the scheduler, a team queue, placement, or the start of\n"
        "its containers. A stored pod without a node is pending even if it would fit.\n"
        "\n"
        "Reads the kubeconfig's cluster, or the files of -f, or both if -f is combined with\n"
        "--kubeconfig or --context. Everything is attempted once, in queue order; what remains\n"
        "pending is explained, unless a target is given. NAME may be NAMESPACE/NAME. Any group\n"
        "of a tree (cpg is CompositePodGroup) stands for the whole tree.\n"
        "A workload stands for its pods: job, cronjob, deployment, replicaset, rc,\n"
        "statefulset, daemonset, jobset, lws, raycluster, rayjob, rayservice, trainjob,\n"
        "pytorchjob, tfjob, jaxjob, xgboostjob, paddlejob, mpijob, vcjob (Volcano's Job),\n"
        "sparkapp.\n"
        "\n"
        "Exit code 0: nothing is pending. 3: something is, or fails. 2: invalid input. 1: the\n"
        "cluster is unreachable or denies access.",
    .flags = flags,
    .flag_count = MST_COUNT(flags),
    .local_times = true,
    .everyday = "namespace|all-namespaces|output|preemption|filename|nodes|context",
    .positional_max = 1,
    .names_job = true,
    .examples = "  muster explain train                                   # one job\n"
                "  muster explain -A                                      # all that wait\n"
                "  muster explain train --preemption                      # whom it would evict\n"
                "  muster explain -f job.yaml --nodes 4:nvidia.com/gpu=8  # as if just submitted\n"
                "  muster explain podgroup/train -n team-a\n"
                "  muster explain podgroup.scheduling.volcano.sh/train\n"
                "  muster explain --context prod -f more-nodes.yaml podgroup/train\n"
                "  muster explain -f snapshot.yaml podgroup/train\n"
                "  muster explain -f snapshot.yaml pod/team-a/web-0 --scores\n"
                "  muster explain -f examples/preemption --preemption\n",
    .plugin = true,
    .run = run,
};
