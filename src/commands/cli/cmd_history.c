/*
 * cmd_history.c - muster history: the jobs that have run, and what they have used.
 */
#include "analysis/accounting_print.h"
#include "analysis/report_page.h"
#include "api/names.h"
#include "cli/jobs_map_fetch.h"
#include "cli/live.h"
#include "cli/report_queues.h"
#include "cli/stored_accounts.h"
#include "cli/trace_input.h"
#include "client/clock.h"
#include "trace/results.h"
#include "trace/values.h"
#include "view/local_time.h"

/* Takes a month, a date with or without a time, "now", or an age such as "30d" or "now-30days". */
static bool parse_time(const char *value, bool local, int64_t *ret_ms)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_notation notation = { .decimal = '.' };
    struct mst_str text = mst_str_of(value);
    if (strspn(value, "0123456789") == 4 && value[4] == '-') {
        struct mst_moment moment;
        if (text.n == strlen("2026-03"))
            text = mst_arena_printf(&arena, "%s-01", value);
        const char *problem = mst_trace_moment(text, &notation, 0, &moment);
        if (problem)
            return false;
        const int64_t shown_s = moment.ms / 1000;
        *ret_ms = moment.ms;
        if (local && moment.kind == MST_MOMENT_LOCAL)
            *ret_ms += (mst_local_time_to_unix(shown_s) - shown_s) * 1000;
        return true;
    }
    int64_t age_ms = 0;
    if (mst_str_has_prefix(text, "now-"))
        text = mst_str_of(value + strlen("now-"));
    const bool has_unit = text.n && text.p[text.n - 1] > '9';
    if (strcmp(value, "now") != 0 && (!has_unit || mst_trace_duration(text, &notation, 0, &age_ms)))
        return false;
    *ret_ms = mst_wall_now() / MST_NS_PER_MS - age_ms;
    return true;
}

static bool read_time(const struct mst_args *args, const char *flag, bool local, int64_t *ret_ms)
{
    const char *value = mst_args_text(args, flag, NULL);
    if (!value || parse_time(value, local, ret_ms))
        return true;
    mst_usage_error(args->command,
                    "flag --%s %s: expected a date such as 2026-03, 2026-03-04 or "
                    "2026-03-04T09:30, or an age such as 30d",
                    flag, value);
    return false;
}

/* Returns an exit code. With `local`, a date without a zone is in that of TZ. */
static int read_period(const struct mst_args *args, bool local, struct mst_accounting_period *out)
{
    *out = (struct mst_accounting_period){ INT64_MIN, INT64_MAX };
    if (!read_time(args, "since", local, &out->from_ms) ||
        !read_time(args, "until", local, &out->until_ms))
        return MST_EXIT_BAD_INPUT;
    if (out->from_ms >= out->until_ms)
        return mst_usage_error(args->command,
                               "flag --until: must be after --since; a date stands for its first "
                               "moment, so March is --since 2026-03 --until 2026-04");
    return MST_EXIT_OK;
}

static uint32_t wanted_results(const struct mst_args *args)
{
    uint32_t results = 0;
    for (const char *at = mst_args_text(args, "state", ""); *at; at += *at == ',') {
        const struct mst_str word = { at, strcspn(at, ",") };
        results |= 1U << mst_trace_result_of(word, MST_TRACE_SACCT);
        at += word.n;
    }
    return results;
}

static bool wants_report(const struct mst_args *args)
{
    return strcmp(mst_args_text(args, "output", ""), "html") == 0;
}

static void read_keys(const char *list, struct mst_accounting_query *out)
{
    out->by_month |= mst_accounting_lists(MST_STR("month"), list);
    out->by_team |= mst_accounting_lists(MST_STR("team"), list);
    out->by_user |= mst_accounting_lists(MST_STR("user"), list);
    out->by_model |= mst_accounting_lists(MST_STR("model"), list);
}

static int read_query(const struct mst_args *args, struct mst_accounting_query *out)
{
    *out = (struct mst_accounting_query){ .ns = mst_args_text(args, "namespace", NULL),
                                          .job = args->words.n ? args->words.v[0] : NULL,
                                          .users = mst_args_text(args, "user", NULL),
                                          .teams = mst_args_text(args, "team", NULL),
                                          .results = wanted_results(args) };
    MST_EACH_ITEM (given, args->given)
        if (strcmp(given->flag->name, "by") == 0)
            read_keys(given->value, out);
    if (!mst_scope_check(args) || !mst_check_no_headers(args))
        return MST_EXIT_BAD_INPUT;
    if (mst_accounting_wants_totals(out) && strcmp(mst_args_text(args, "output", ""), "name") == 0)
        return mst_usage_error(args->command, "flag --by: -o name lists jobs, and no totals");
    if (wants_report(args) && mst_accounting_wants_totals(out))
        return mst_usage_error(args->command, "flag --by: -o html has all totals; leave it out");
    if (!wants_report(args) && mst_args_has(args, "queues"))
        return mst_usage_error(args->command, "flag --queues: needs -o html");
    out->by_team |= wants_report(args);
    const bool has_months = out->by_month || wants_report(args); /* They are those of UTC. */
    return read_period(args, !has_months, &out->period);
}

static bool reads_cluster(const struct mst_args *args)
{
    MST_AUTO(mst_buf) paths = { 0 };
    const struct mst_str all = mst_args_all(args, "trace", &paths);
    return !all.n || (all.n == sizeof("cluster") && strcmp(all.p, "cluster") == 0);
}

/* Reading a cluster narrows the query to the context's namespace, whose name `trace` keeps. */
static int read_history(const struct mst_args *args, struct mst_live *live,
                        struct mst_str pool_label, struct mst_accounting_query *query,
                        struct mst_trace *trace)
{
    MST_AUTO(mst_buf) text = { 0 };
    const char *label = mst_args_text(args, "user-label", NULL);
    struct mst_file source = { .path = mst_str_of(mst_args_text(args, "trace", "cluster")) };
    if (label && !mst_name_ok(MST_NAME_LABEL_KEY, mst_str_of(label)))
        return mst_usage_error(
            args->command,
            "flag --user-label %s: expected the key of a pod label, such as example.com/owner",
            label);
    struct mst_trace_options options = { .accounting = true,
                                         .user_label = label,
                                         .pool_label = pool_label };
    if (mst_args_has(args, "until"))
        options.until_s = MST_MIN(query->period.until_ms / 1000, mst_wall_now() / MST_NS_PER_S);
    if (reads_cluster(args)) {
        const int code = mst_live_read(live, args, NULL);
        if (code)
            return code;
        const struct mst_ns_scope scope = mst_scope_of(live, args);
        query->ns = scope.all ? NULL : mst_arena_str(&trace->arena, scope.ns).p;
        mst_trace_input_collect(live->snapshot, true, &text);
        options.present_s = live->read_s;
        mst_live_done(live);
        if (!text.n) {
            trace->format = MST_TRACE_OBJECTS;
            return MST_EXIT_OK;
        }
        source.text = mst_buf_span(&text);
    }
    return mst_trace_input_read(args, &source, options, trace);
}

static int check_query(const struct mst_args *args, const struct mst_accounting_query *query,
                       const struct mst_trace *trace)
{
    const char *path = mst_args_text(args, "trace", "cluster");
    const bool needs_dates =
        query->by_month || mst_args_has(args, "since") || mst_args_has(args, "until");
    if (needs_dates && !mst_trace_has_dates(trace))
        return mst_usage_error(args->command,
                               "%s: the submit times are no dates, which --since, --until and --by "
                               "month need; write them as 2026-03-04 09:30:00 or as Unix times",
                               path);
    if (query->ns && trace->format < MST_TRACE_OBJECTS)
        return mst_usage_error(
            args->command, "flag --namespace: %s is no history of Kubernetes; use --team or --user",
            path);
    return MST_EXIT_OK;
}

/* What an answer is made from, besides the query. */
struct request {
    const struct mst_args *args;
    struct mst_live *live;
    struct mst_report_queues *queues;
};

static int answer(const struct request *r, const struct mst_accounting *accounting)
{
    const struct mst_args *args = r->args;
    MST_AUTO(mst_buf) out = { 0 };
    MST_AUTO(mst_buf) notes = { 0 };
    const char *output = mst_args_text(args, "output", "table");
    if (strcmp(output, "name") == 0) {
        mst_accounting_print_names(accounting, &out);
        return mst_print(&out);
    }
    if (wants_report(args)) {
        mst_report_page(accounting, r->queues, &out);
        return mst_print(&out);
    }
    mst_sheet_format format = MST_SHEET_TABLE;
    if (mst_wants_json(args))
        format = MST_SHEET_JSON;
    else if (strcmp(output, "csv") == 0)
        format = MST_SHEET_CSV;
    mst_accounting_print(accounting, format, strcmp(output, "wide") == 0, &out, &notes);
    return mst_print_answer(args, &out, &notes);
}

static int answer_from_history(const struct request *r, struct mst_accounting_query query,
                               const char *why_no_accounts)
{
    const struct mst_args *args = r->args;
    MST_AUTO(mst_trace) trace = { 0 };
    int code = read_history(args, r->live, r->queues->pool_label, &query, &trace);
    if (code == MST_EXIT_FAILED && why_no_accounts) /* A viewer may read only the accounts. */
        mst_print_error("%s\n", why_no_accounts);
    if (!code && trace.lacks_zones) /* The table shows such dates as they are written. */
        code = read_period(args, false, &query.period);
    if (!code)
        code = check_query(args, &query, &trace);
    if (code)
        return code;
    MST_AUTO(mst_accounting) accounting = mst_accounting_of(&trace, &query);
    accounting.why_no_accounts = why_no_accounts;
    r->queues->lacks_hours = reads_cluster(args);
    return answer(r, &accounting);
}

/* Returns NULL if accounts could answer the query. */
static const char *beyond_accounts(const struct mst_args *args,
                                   const struct mst_accounting_query *query)
{
    if (query->ns || query->job || query->results)
        return "The scheduler's accounts have no namespaces, single jobs or results, so this comes "
               "from the cluster's objects.";
    if (mst_args_has(args, "user-label"))
        return "The scheduler's accounts have its own choice of users, so with --user-label this "
               "comes from the cluster's objects.";
    if (!mst_period_has_whole_months(query->period))
        return "The scheduler's accounts have only whole months of UTC, such as --since 2026-03, "
               "so this comes from the cluster's objects.";
    return NULL;
}

/* The ConfigMap muster-jobs has the totals of a namespace's teams, and -n says whose to read. */
static bool is_about_teams(const struct mst_args *args, struct mst_accounting_query query)
{
    query.ns = NULL;
    return query.by_team && !query.by_user && !query.users &&
           !mst_args_has(args, "all-namespaces") && !beyond_accounts(args, &query);
}

/* Returns false if that ConfigMap has no accounts. Otherwise it sets the exit code. */
static bool answer_tenant(const struct request *r, struct mst_accounting_query query, int *ret_code)
{
    struct mst_live *live = r->live;
    MST_AUTO(mst_stored_jobs_map) own = { 0 };
    MST_AUTO(mst_stored_accounts) stored = { .accounts.syms = mst_syms_new() };
    if (!mst_jobs_map_fetch(live, mst_jobs_map_namespace(live, r->args), &own) ||
        !mst_jobs_map_accounts(&own, &stored.accounts))
        return false;
    query.ns = NULL;
    MST_AUTO(mst_accounting) accounting = mst_accounting_of_accounts(&stored.accounts, &query);
    accounting.now_s = own.head.at_s; /* The copy's age is no sign of a silent scheduler. */
    accounting.only_own_teams = r->queues->lacks_hours = true;
    *ret_code = answer(r, &accounting);
    mst_jobs_map_tell_age(live,
                          "you may not read the accounts, so these are only the namespace's "
                          "teams,",
                          &own.answers);
    return true;
}

static int answer_totals(const struct request *r, struct mst_accounting_query query)
{
    const struct mst_args *args = r->args;
    struct mst_live *live = r->live;
    struct mst_accounting_query in_utc = query;
    int code = read_period(args, false, &in_utc.period);
    if (code)
        return code;
    const char *beyond = beyond_accounts(args, &in_utc);
    const bool about_teams = is_about_teams(args, in_utc);
    if (beyond && !about_teams)
        return answer_from_history(r, query, beyond);
    MST_AUTO(mst_stored_accounts) stored = { 0 };
    code = mst_stored_accounts_fetch(live, args, &stored);
    if (code || (stored.forbidden && about_teams && answer_tenant(r, in_utc, &code)))
        return code;
    if (beyond || stored.lack)
        return answer_from_history(r, query, beyond ? beyond : stored.lack);
    MST_AUTO(mst_accounting) accounting = mst_accounting_of_accounts(&stored.accounts, &in_utc);
    accounting.now_s = mst_client_server_time(live->client);
    return answer(r, &accounting);
}

static int run(const struct mst_args *args)
{
    MST_AUTO(mst_live) live = { .wants_history = true, .confined = true };
    struct mst_accounting_query query;
    MST_AUTO(mst_fetched_queues) queues = {};
    const struct request r = { args, &live, &queues.queues };
    int code = read_query(args, &query);
    if (!code && wants_report(args))
        code = mst_report_queues_fetch(&live, args, reads_cluster(args), &queues);
    if (code)
        return code;
    query.tree = queues.queues.tree;
    if (mst_accounting_wants_totals(&query) && !mst_args_has(args, "trace"))
        return answer_totals(&r, query);
    return answer_from_history(&r, query, NULL);
}

static const struct mst_flag flags[] = {
    MST_NAMESPACE_FLAGS,
    { .name = "user", .letter = 'u', .arg = "NAME,...", .help = "only the jobs of these users" },
    { .name = "team", .arg = "NAME,...", .help = "only the jobs of these teams or Slurm accounts" },
    { .name = "state",
      .letter = 's',
      .arg = "RESULT,...",
      .values = "completed|failed|cancelled|timeout|outofmemory|nodelost|evicted|requeued|"
                "unfinished|running|preempted|out_of_memory|node_fail",
      .list = true,
      .help = "only the jobs with these results, as in failed,timeout" },
    { .name = "since",
      .letter = 'S',
      .arg = "TIME",
      .help = "only what ran from this time on, such as 2026-03 or 30d; also 2026-03-04\n"
              "or 2026-03-04T09:30, in the zone that the table shows" },
    { .name = "until",
      .letter = 'E',
      .arg = "TIME",
      .help = "only what ran before this time; a date stands for its first moment" },
    { .name = "by",
      .arg = "KEY,...",
      .values = "user|team|month|model",
      .list = true,
      .repeats = true,
      .help = "print totals by user, team, month or model, as in month,team; may be given more "
              "than once" },
    { .name = "output",
      .letter = 'o',
      .arg = "FORMAT",
      .values = MST_FORMATS "|csv|name|html",
      .help = "output format (default table); wide adds the submission, the end and a task's pod,\n"
              "or to totals the unfinished and lost GPU hours; html is the monthly report" },
    MST_NO_HEADERS_FLAG,
    { .name = "trace",
      .letter = 'f',
      .arg = "FILE|-",
      .file = true,
      .repeats = true,
      .many_files = true,
      .help = "read this history instead of the cluster: the scheduler's log, an export of\n"
              "Prometheus, kubectl or sacct, or any other file of muster simulate --trace;\n"
              "several files of one format may follow" },
    { .name = "queues",
      .arg = "FILE|SOURCE",
      .file = true,
      .help = "the allocations for -o html: those of a queues.yaml or the chart's values.yaml, or\n"
              "the cluster's from the source ConfigMap, Volcano or KAI; none leaves them out\n"
              "(default: the cluster's, unless -f names a file)" },
    { .name = "user-label",
      .arg = "KEY",
      .help = "the pod label that names the user, if you have set queues.userLabel" },
    { .name = "scheduler-namespace",
      .arg = "NAMESPACE",
      .help = "where the scheduler has its Lease and its accounts (default: as the chart has\n"
              "recorded it, or else kube-system)" },
    MST_TRACE_NOTATION_FLAGS,
    MST_LIVE_FLAGS,
};

const struct mst_command mst_command_history = {
    .name = "history",
    .summary = "list past jobs, and add up GPU hours",
    .usage = "[JOB] [-n NAMESPACE|-A] [flags]",
    .about =
        "Prints one row for each job that has run, like Slurm's sacct, or with --by totals, like\n"
        "sreport. JOB selects jobs by name: train, job/train, or Slurm's JobID.\n"
        "\n"
        "WAIT and RUN cover all attempts of a job. With dates, RUN, GPU-HOURS and EVICTIONS count\n"
        "only what lies between them. A dash is a value that the source lacks. Jobs that still\n"
        "run count until the source ends, with the result Unfinished.\n"
        "\n"
        "By default it reads the cluster's objects, for which one namespace's rights suffice.\n"
        "Deleted jobs and evicted pods are missing there; the scheduler's log has them. With team\n"
        "queues, so do its accounts, which give the totals of whole months for all namespaces.\n"
        "If you may not read those, --by team gives your teams' from the ConfigMap muster-jobs.\n"
        "\n"
        "Exit code 0: success, also without jobs. 2: invalid input. 1: the cluster is unreachable\n"
        "or denies access.",
    .flags = flags,
    .flag_count = MST_COUNT(flags),
    .local_times = true,
    .everyday = "namespace|all-namespaces|user|team|state|since|until|by|output|context",
    .positional_max = 1,
    .names_job = true,
    .examples = "  muster history --since 7d                                 # last week's jobs\n"
                "  muster history --state failed,timeout -o name             # those that failed\n"
                "  muster history --by user --since 2026-03 --until 2026-04  # GPU hours in March\n"
                "  muster history --since 2026-01 -o html >report.html       # a report\n"
                "  muster history -f logs/*.log --by month --by team -o csv\n"
                "  muster history --trace examples/trace/sacct.txt\n",
    .plugin = true,
    .run = run,
};
