/*
 * cmd_preflight.c - muster preflight: checks a cluster or files before an installation or upgrade.
 */
#include "cli/setup.h"
#include "config/chart_values.h"
#include "framework/gate_history.h"
#include "manifest/files.h"
#include "plugins/registry.h"
#include "preflight/preflight.h"
#include "view/table.h"

struct reading {
    struct mst_preflight *p;
    struct mst_file_reader input;
    struct mst_diags diags;
    bool has_input; /* as in mst_scenario */
};

static bool read_more(void *ctx, struct mst_buf *out)
{
    struct reading *r = ctx;
    return mst_file_reader_next(&r->input, out, &r->diags) > 0;
}

static bool on_document(void *ctx, const struct mst_document *document)
{
    struct reading *r = ctx;
    r->has_input = true;
    mst_preflight_inspect(r->p, document);
    return true;
}

static int read_files(struct mst_preflight *p, const struct mst_args *args)
{
    MST_AUTO(mst_files) files = { 0 };
    struct reading r = { .p = p };
    for (uint32_t i = 0; i < args->given.n; i++)
        if (strcmp(args->given.v[i].flag->name, "filename") == 0)
            mst_files_add(&files, args->given.v[i].value, &r.diags);
    for (uint32_t i = 0; i < files.list.n; i++) {
        const struct mst_file *file = &files.list.v[i];
        const struct mst_documents_options options = {
            .read = read_more,
            .each = on_document,
            .ctx = &r,
            .json = file->json,
            .ret_empty_list = &r.has_input,
        };
        r.has_input |= mst_str_is(file->path, "/dev/null");
        p->file = r.diags.file = file->path;
        if (mst_file_reader_init(&r.input, file, &r.diags))
            mst_documents_read(&options, &r.diags);
        mst_file_reader_done(&r.input);
    }
    p->file = MST_STR_NONE;
    if (files.list.n && !r.has_input && !r.diags.error_count)
        mst_diag_add_at(&r.diags, MST_DIAG_ERROR, 0, 0, MST_EMPTY_INPUT);
    const int code = r.diags.error_count ? MST_EXIT_BAD_INPUT : MST_EXIT_OK;
    mst_diags_show(&r.diags);
    mst_diags_done(&r.diags);
    return code;
}

static int read_cluster(struct mst_preflight *p, const struct mst_args *args)
{
    MST_AUTO(mst_live) live = { 0 };
    struct mst_err err;
    const int code = mst_live_connect(&live, args, NULL);
    if (code || mst_preflight_read_cluster(p, live.loop, live.client, &err) == MST_OK)
        return code;
    mst_print_error("muster preflight: %.*s: %s\n", MST_ARG(live.connection.server), err.text);
    return MST_EXIT_FAILED;
}

/* Sets `ret_values` to the chart's values that --config names, if it is given. */
static int read_values(struct mst_preflight *p, const struct mst_args *args,
                       const struct mst_value **ret_values)
{
    const char *path = mst_args_text(args, "config", NULL);
    MST_AUTO(mst_buf) text = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_arena *arena = &p->findings.arena;
    struct mst_err err;
    if (!path)
        return MST_EXIT_OK;
    if (mst_file_read(path, &text, &err))
        return mst_usage_error(args->command, "flag --config: %s", err.text);
    *ret_values = mst_chart_values(mst_arena_str(arena, mst_buf_span(&text)), arena);
    if (!*ret_values)
        return mst_usage_error(
            args->command, "flag --config: %s has no values of the chart; give other files with -f",
            path);
    const struct mst_registry registry = mst_plugins_registry();
    struct mst_config config = { .upstream = mst_str_is(mst_value_text(*ret_values, "profile"),
                                                        "upstream") };
    mst_gates_default(&config.gates, config.upstream);
    diags.file = mst_str_of(path);
    const bool valid =
        mst_config_read_file(&config, &registry, p->cluster.syms, mst_buf_span(&text), &diags);
    mst_config_done(&config);
    if (valid)
        return MST_EXIT_OK;
    mst_diags_show(&diags);
    return MST_EXIT_BAD_INPUT;
}

static int read_flags(struct mst_preflight *p, const struct mst_args *args)
{
    const char *to = mst_args_text(args, "to", NULL);
    const char *identity = mst_args_text(args, "identity", "kube-system/muster");
    const char *slash = strchr(identity, '/');
    p->live = !mst_args_has(args, "filename") || mst_args_has(args, "kubeconfig") ||
              mst_args_has(args, "context") || args->plugin;
    p->limits.awaited = mst_args_has(args, "filename") || mst_args_has(args, "config");
    p->to = to ? mst_kubernetes_minor(mst_str_of(to)) : p->live ? 0 : MST_GATES_MINOR;
    p->scheduler_name = mst_str_of(mst_args_text(args, "scheduler-name", "muster"));
    if (to && !p->to)
        return mst_usage_error(args->command, "flag --to: \"%s\" is not a version such as 1.38",
                               to);
    if (!*identity || slash == identity || (slash && !slash[1]))
        return mst_usage_error(args->command, "flag --identity: expected NAMESPACE/NAME or a user");
    if (!p->scheduler_name.n)
        return mst_usage_error(args->command, "flag --scheduler-name: must not be empty");
    p->ns =
        slash ? (struct mst_str){ identity, (size_t)(slash - identity) } : MST_STR("kube-system");
    p->user = slash ? MST_PREFLIGHT_TEXT(p, MST_ACCOUNT_PREFIX "%.*s:%s", MST_ARG(p->ns), slash + 1)
                    : mst_str_of(identity);
    return MST_EXIT_OK;
}

static int report(struct mst_preflight *p, const struct mst_args *args)
{
    MST_AUTO(mst_buf) out = { 0 };
    mst_preflight_conclude(p);
    if (mst_wants_json(args))
        mst_findings_json(&p->findings, &out);
    else
        mst_findings_print(&p->findings, mst_colours_wanted(), &out);
    const int code = mst_print_answer(args, &out, nullptr);
    return code ? code : p->findings.count[MST_FINDING_BLOCKER] ? MST_EXIT_PENDING : MST_EXIT_OK;
}

static int run(const struct mst_args *args)
{
    struct mst_preflight p = { 0 };
    int code = read_flags(&p, args);
    mst_preflight_need_permissions(&p);
    mst_preflight_levels_init(&p);
    const struct mst_value *values = NULL;
    if (!code)
        code = read_values(&p, args, &values);
    if (!code && p.live)
        code = read_cluster(&p, args);
    if (!code)
        code = read_files(&p, args);
    if (!code && values)
        mst_preflight_limit_values(&p, values);
    if (!code)
        code = report(&p, args);
    mst_preflight_limits_done(&p);
    mst_preflight_levels_done(&p);
    mst_findings_done(&p.findings);
    mst_map_done(&p.served);
    mst_map_done(&p.config_maps);
    mst_map_done(&p.node_users);
    mst_vec_done(&p.schedulers);
    mst_vec_done(&p.permissions);
    mst_vec_done(&p.rbac);
    mst_vec_done(&p.daemons);
    mst_map_done(&p.adopted);
    mst_vec_done(&p.queues);
    mst_vec_done(&p.volcano.groups);
    mst_map_done(&p.volcano.group_ids);
    mst_map_done(&p.volcano.classes);
    return code;
}

static const struct mst_flag flags[] = {
    { .name = "to",
      .arg = "1.N",
      .help = "Kubernetes version to check for; default: the server's, or 1.38 for files" },
    { .name = "scheduler-name",
      .arg = "NAME",
      .help = "the schedulerName that muster serves (default muster)" },
    { .name = "identity",
      .arg = "NAMESPACE/NAME",
      .help = "muster's ServiceAccount, or a user name (default kube-system/muster)" },
    { .name = "config",
      .arg = "FILE",
      .file = true,
      .help = "the chart's values that you are about to install" },
    MST_FILENAME_FLAG,
    MST_LIVE_FLAGS,
    { .name = "output",
      .letter = 'o',
      .arg = "FORMAT",
      .values = MST_FORMATS,
      .help = "output format (default table); wide is the same" },
};

const struct mst_command mst_command_preflight = {
    .name = "preflight",
    .summary = "check a cluster before you install muster or upgrade Kubernetes",
    .usage = "[--to 1.N] [flags]",
    .about = "Checks the server version, the usable forms of gang, muster's RBAC permissions,\n"
             "other schedulers with the same name or nodes, obsolete group objects, removed\n"
             "feature gates and renamed metrics. Each problem comes with a remedy, and a check\n"
             "that could not run is listed as unchecked. Nothing in the cluster is changed.\n"
             "\n"
             "It warns of DaemonSets that the taint of dedicated nodes excludes, and of workloads\n"
             "that the chart's admission policy refuses, because they can pass a queue's limit.\n"
             "\n"
             "It lists the levels of compact placement: the node labels that divide the nodes\n"
             "with accelerators into racks, zones and models.\n"
             "\n"
             "For a switch from Volcano it lists Queues that are missing, have limits or are not\n"
             "open, and reports a waiting job that could evict a running one.\n"
             "\n"
             "With -f it reads files instead; add --kubeconfig or --context to read both.\n"
             "\n"
             "Exit code 0: no blocker. 3: a blocker. 2: bad input. 1: the cluster is unreachable.",
    .flags = flags,
    .flag_count = MST_COUNT(flags),
    .everyday = "to|config|output|context",
    .examples = "  muster preflight --config values.yaml      # before an installation\n"
                "  muster preflight --to 1.38                 # before an upgrade of Kubernetes\n"
                "  muster preflight --scheduler-name volcano  # before a switch from Volcano\n"
                "  muster preflight --to 1.38 -f /etc/kubernetes/manifests -o json\n",
    .plugin = true,
    .run = run,
};
