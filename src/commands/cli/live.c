/*
 * live.c - a cluster as what a command reads: found by kubeconfig, listed once, shown while it
 * takes long.
 */
#include "cli/live.h"

#include <event2/event.h>

#include "accounts/accounts_format.h"
#include "api/installation.h"
#include "api/kinds.h"
#include "api/queue_objects.h"
#include "cli/explain_target.h"
#include "cli/login.h"
#include "controllers/plan.h"
#include "manifest/evidence.h"
#include "view/status_line.h"

enum {
    PATIENCE_MS = 2000, /* what is quicker needs no progress */
    SHOW_MS = 200,
    LIVENESS_TICK_MS = 1000,
};

struct reading {
    struct mst_live *live;
    bool failed;
    struct mst_err err;
};

/* ---- progress ---- */

struct waiting {
    const struct mst_live *live;
    struct event *timer;
};

static void show_progress(const struct mst_live *live)
{
    if (!live->snapshot) {
        mst_status_line_show("reading the cluster");
        return;
    }
    const struct mst_snapshot_stats stats = mst_snapshot_stats_of(live->snapshot);
    mst_status_line_show("reading the cluster: %u of %u kinds, %llu objects, %llu MB",
                         stats.kinds_done, stats.kinds, (unsigned long long)stats.objects,
                         (unsigned long long)(stats.bytes / 1000000));
}

static void on_timer(evutil_socket_t fd, short what, void *ctx)
{
    const struct waiting *w = ctx;
    (void)fd;
    (void)what;
    if (!mst_login_running())
        show_progress(w->live);
    evtimer_add(w->timer, &(struct timeval){ .tv_usec = SHOW_MS * 1000 });
}

void mst_live_wait(struct mst_live *live)
{
    struct waiting w = { .live = live };
    w.timer = evtimer_new(live->loop, on_timer, &w);
    mst_assert(w.timer);
    evtimer_add(w.timer, &(struct timeval){ .tv_sec = PATIENCE_MS / 1000 });
    event_base_dispatch(live->loop);
    event_free(w.timer);
}

static void on_done(void *ctx, const struct mst_err *err)
{
    struct reading *r = ctx;
    r->failed = err != NULL;
    if (err)
        r->err = *err;
    event_base_loopbreak(r->live->loop);
}

/* ---- where it is ---- */

/* `list` holds the default paths that the result borrows. */
static struct mst_connection_options connection_options(const struct mst_args *args,
                                                        struct mst_buf *list)
{
    const char *flag = mst_args_text(args, "kubeconfig", NULL);
    const bool by_list = !flag && mst_connection_default_list(list);
    return (struct mst_connection_options){
        .kubeconfig = flag,
        .kubeconfig_list = by_list ? list->p : NULL, /* with neither: in a pod */
        .context = mst_args_text(args, "context", NULL),
        .console = mst_login_console(args),
    };
}

static mst_rc new_client(struct mst_live *live, const struct mst_log *log, struct mst_client **out,
                         struct mst_err *err)
{
    struct mst_client_options client = {
        .loop = live->loop,
        .connection = &live->connection,
        .log = log,
        .user_agent = "muster/cli",
        .liveness_tick_ms = live->watches ? LIVENESS_TICK_MS : 0,
    };
    mst_login_attach(&client);
    return mst_client_new(&client, out, err);
}

int mst_live_connect(struct mst_live *live, const struct mst_args *args, const struct mst_log *log)
{
    MST_AUTO(mst_buf) list = { 0 };
    struct mst_err err;
    const struct mst_connection_options connection = connection_options(args, &list);
    const bool has_file = connection.kubeconfig && *connection.kubeconfig;
    if (connection.context && !connection.kubeconfig_list && !has_file) {
        mst_usage_error(args->command, "flag --context: there is no kubeconfig to find \"%s\" in",
                        connection.context);
        return MST_EXIT_BAD_INPUT;
    }
    const mst_rc rc = mst_connection_load(&connection, &live->connection, &err);
    if (rc == MST_ENOTFOUND && !connection.kubeconfig_list && !has_file) {
        const bool reads_files = mst_flag_of_word(args->command, "-f") && !args->plugin;
        return mst_usage_error(args->command,
                               "there is no cluster to read: $KUBECONFIG is not set, and "
                               "~/.kube/config does not exist; give --kubeconfig FILE%s",
                               reads_files ? ", or read files with -f FILE" : "");
    }
    if (rc) {
        mst_print_error("muster %s: %s\n", args->command->name, err.text);
        return MST_EXIT_BAD_INPUT;
    }
    live->loop = event_base_new();
    mst_assert(live->loop);
    if (new_client(live, log, &live->client, &err) == MST_OK)
        return MST_EXIT_OK;
    mst_print_error("muster %s: %s\n", args->command->name, err.text);
    return MST_EXIT_BAD_INPUT;
}

/* A change of the current context must not lead a running command to another cluster. */
static bool renews(const struct mst_connection *fresh, const struct mst_connection *old)
{
    return mst_str_eq(fresh->server, old->server) &&
           (!mst_str_eq(fresh->token, old->token) || !mst_str_eq(fresh->cert_pem, old->cert_pem) ||
            !mst_str_eq(fresh->token_file, old->token_file));
}

void mst_live_renew_credentials(struct mst_live *live, const struct mst_args *args)
{
    MST_AUTO(mst_buf) list = { 0 };
    const struct mst_connection_options options = connection_options(args, &list);
    struct mst_connection old = live->connection;
    struct mst_client *client;
    struct mst_err err; /* The file may be half written, and the old credentials get their own. */
    mst_snapshot_free(live->snapshot);
    live->snapshot = NULL;
    if (mst_connection_load(&options, &live->connection, &err))
        return;
    if (!renews(&live->connection, &old) || new_client(live, NULL, &client, &err)) {
        mst_connection_done(&live->connection);
        live->connection = old;
        return;
    }
    mst_client_free(live->client);
    live->client = client;
    mst_connection_done(&old);
}

/* ---- reading ---- */

enum {
    SETTINGS = 1,
    DIAGNOSIS = 2,
    ADDITIONS = 4, /* The command adds objects to those of the cluster. */
    HOLDS = 8,
    HISTORY = 16,
    PUBLISHING = 32,
    CONFINED = 64,
    ACCOUNTS = 128,
};

#define KUEUE                                                                                      \
    "kueue.x-k8s.io",                                                                              \
    {                                                                                              \
        "v1beta2", "v1beta1"                                                                       \
    }
#define CORE(plural, selector) "", { "v1" }, plural, "fieldSelector=" selector
#define NAMED(name) "fieldSelector=metadata.name%3D" name
#define CONFIG_MAP(name) "", { "v1" }, "configmaps", NAMED(name)

/* A server also denies a kind that is not installed, so only some refusals get a warning. */
static const struct extra {
    unsigned needed, warns; /* Each is a set of the purposes above. */
    const char *group, *versions[2], *plural, *query;
} extras[] = {
    { SETTINGS, 0, CONFIG_MAP(MST_INSTALLATION_NAME) },
    { SETTINGS, 0, CONFIG_MAP(MST_QUEUES_NAME) },
    { SETTINGS, 0, CONFIG_MAP(MST_QUEUE_USAGE_NAME) },
    { ACCOUNTS, 0, CONFIG_MAP(MST_ACCOUNTS_NAME) },
    { DIAGNOSIS, 0, CONFIG_MAP(MST_AUTOSCALER_STATUS_NAME) },
    { DIAGNOSIS, 0, "coordination.k8s.io", { "v1" }, "leases", NAMED(MST_LEASE_NAME) },
    { DIAGNOSIS, 0, KUEUE, "clusterqueues", NULL },
    { DIAGNOSIS, 0, KUEUE, "localqueues", NULL },
    { DIAGNOSIS, 0, KUEUE, "cohorts", NULL },
    { DIAGNOSIS, 0, KUEUE, "resourceflavors", NULL },
    { DIAGNOSIS, 0, KUEUE, "topologies", NULL },
    { DIAGNOSIS, 0, "karpenter.sh", { "v1" }, "nodeclaims", NULL },
    { DIAGNOSIS, 0, "apps", { "v1" }, "deployments", NULL },
    { DIAGNOSIS | HISTORY, DIAGNOSIS | HISTORY, CORE("pods", "status.phase%3DSucceeded") },
    { DIAGNOSIS | HOLDS | HISTORY, DIAGNOSIS | HISTORY, CORE("pods", "status.phase%3DFailed") },
    { DIAGNOSIS | ADDITIONS, ADDITIONS, "node.k8s.io", { "v1" }, "runtimeclasses", NULL },
    { DIAGNOSIS | ADDITIONS, ADDITIONS, "", { "v1" }, "limitranges", NULL },
    { DIAGNOSIS | ADDITIONS, ADDITIONS, "apps", { "v1" }, "daemonsets", NULL },
    { DIAGNOSIS | ADDITIONS, 0, "scheduling.k8s.io", { "v1beta1", "v1alpha3" }, "workloads", NULL },
    { ADDITIONS, 0, MST_TRAINER_GROUP, { MST_TRAINER_VERSION }, "clustertrainingruntimes", NULL },
    { ADDITIONS, 0, MST_TRAINER_GROUP, { MST_TRAINER_VERSION }, "trainingruntimes", NULL },
};

/* Unlike mst_args_has, also for a command that lacks the flag. */
static bool is_given(const struct mst_args *args, const char *name)
{
    MST_EACH_ITEM (given, args->given)
        if (strcmp(given->flag->name, name) == 0)
            return true;
    return false;
}

static bool adds_objects(const struct mst_args *args)
{
    return is_given(args, "filename") || is_given(args, "nodes");
}

bool mst_live_asks_what_if(const struct mst_args *args)
{
    return adds_objects(args) || mst_args_has(args, "queues") || mst_args_has(args, "reclaim");
}

bool mst_live_tries_settings(const struct mst_live *live, const struct mst_args *args)
{
    /* The publisher's --config has the installed settings. */
    return !live->publishes && !live->confined &&
           (is_given(args, "config") || is_given(args, "queues"));
}

/*
 * Each list of Events scans all of them, so there is only one. A selector cannot express "or". So
 * it leaves out the most frequent reasons that nothing reads, and mst_event_is_wanted the others.
 */
static struct mst_kind_info events_for(unsigned purposes, struct mst_arena *arena)
{
#define BUT(reason) ",reason%21%3D" reason
    const struct mst_str query =
        mst_arena_printf(arena, "fieldSelector=reason%%21%%3DScheduled%s%s%s%s",
                         BUT("Pulling") BUT("Pulled") BUT("Created") BUT("Started") BUT("Killing"),
                         BUT("SuccessfulCreate") BUT("SuccessfulDelete") BUT("Completed"),
                         purposes & CONFINED ? "" : BUT("WaitingToStart"),
                         purposes & (CONFINED | PUBLISHING) ? "" : BUT(MST_REASON_EXPECTED_START));
    return (struct mst_kind_info){
        .group = "", .versions = { "v1" }, .plural = "events", .query = query.p, .optional = true
    };
}

static void add_extras(struct mst_live *live, unsigned purposes, struct mst_snapshot_options *to)
{
    const struct mst_workload_kind *w = live->workload;
    struct mst_kind_info *out =
        MST_NEW_N(&live->arena, struct mst_kind_info, MST_COUNT(extras) + 4);
    /* Volcano's Job has the name of a kind that is always listed. */
    bool has_target = !w || mst_kind_named(mst_kind_title(mst_str_of(w->api_version),
                                                          mst_str_of(w->name))) != MST_KIND_UNKNOWN;
    uint32_t n = 0;
    out[n++] = *mst_kind_info(MST_KIND_VOLCANO_QUEUE);
    out[n++] = *mst_kind_info(MST_KIND_KAI_QUEUE);
    for (int warns = 0; warns <= 1; warns++) { /* The quiet ones come first. */
        to->quiet_count = n;
        if (warns && purposes & (DIAGNOSIS | CONFINED | PUBLISHING))
            out[n++] = events_for(purposes, &live->arena);
        for (const struct extra *x = extras; x < extras + MST_COUNT(extras); x++) {
            const bool target = w && strcmp(w->plural, x->plural) == 0;
            if (!(x->needed & purposes) || (target || (x->warns & purposes)) != warns)
                continue;
            has_target |= target;
            out[n++] = (struct mst_kind_info){ .group = x->group,
                                               .versions = { x->versions[0], x->versions[1] },
                                               .plural = x->plural,
                                               .query = x->query,
                                               .optional = true };
        }
    }
    if (w && !has_target) {
        const struct mst_str group = { w->api_version, strcspn(w->api_version, "/") };
        out[n++] = (struct mst_kind_info){ .group = mst_arena_str(&live->arena, group).p,
                                           .versions = { group.p + group.n + 1 },
                                           .plural = w->plural,
                                           .optional = true };
    }
    to->extra = out;
    to->extra_count = n;
}

static unsigned purposes_of(const struct mst_live *live, const struct mst_args *args)
{
    unsigned purposes = live->confined ? CONFINED : SETTINGS;
    purposes |= live->shows_holds ? HOLDS : 0U;
    purposes |= live->diagnoses ? DIAGNOSIS : 0U;
    purposes |= live->wants_history ? HISTORY : 0U;
    purposes |= live->shows_accounts || mst_live_tries_settings(live, args) ? ACCOUNTS : 0U;
    purposes |= live->publishes ? PUBLISHING : 0U;
    return purposes | (adds_objects(args) ? ADDITIONS : 0U);
}

/* Returns the one namespace that the command is about, or an absent span. */
static struct mst_str namespace_of(const struct mst_live *live, const struct mst_args *args)
{
    struct mst_explain_target target = { 0 };
    if (mst_args_has(args, "all-namespaces"))
        return MST_STR_NONE;
    (void)mst_explain_target_read(args, live->connection.namespace_, &target);
    return target.ns;
}

void mst_live_list(struct mst_live *live, const struct mst_args *args,
                   void (*done)(void *ctx, const struct mst_err *err), void *ctx)
{
    struct mst_snapshot_options options = {
        .loop = live->loop, .client = live->client, .done = done, .ctx = ctx
    };
    mst_snapshot_free(live->snapshot);
    mst_arena_reset(&live->arena);
    add_extras(live, purposes_of(live, args), &options);
    options.confined = live->confined;
    options.wants_nodes = live->wants_history;
    options.needs = live->needs;
    options.ns = live->confined ? namespace_of(live, args) : MST_STR_NONE;
    live->snapshot = mst_snapshot_new(&options);
}

static bool list_once(struct mst_live *live, const struct mst_args *args, struct mst_err *err)
{
    struct reading r = { .live = live };
    mst_live_list(live, args, on_done, &r);
    mst_live_wait(live);
    *err = r.err;
    return !r.failed;
}

static int list_all(struct mst_live *live, const struct mst_args *args)
{
    struct mst_err err, ignored;
    if (live->needs) {
        live->confined = true;
        if (list_once(live, args, &ignored))
            return MST_EXIT_OK;
        live->confined = false;
        live->needs = NULL;
    }
    if (list_once(live, args, &err))
        return MST_EXIT_OK;
    const char *denied = mst_snapshot_denied(live->snapshot);
    live->confined = denied && live->may_confine && !mst_live_asks_what_if(args);
    if (live->confined && list_once(live, args, &ignored)) {
        const struct mst_str ns = namespace_of(live, args);
        mst_print_error("muster: you may not list the cluster's %s, so this answer comes from the "
                        "objects and Events of %s%.*s\n",
                        denied, ns.n ? "namespace " : "the namespaces", MST_ARG(ns));
        return MST_EXIT_OK;
    }
    mst_print_error("muster %s: %.*s: %s\n", args->command->name, MST_ARG(live->connection.server),
                    err.text);
    if (denied)
        mst_print_error("The chart's ClusterRole muster-reader has all such rules. Without it, use "
                        "muster %s -n NAMESPACE or kubectl describe job NAME.\n",
                        live->wants_history ? "history" : "jobs");
    return MST_EXIT_FAILED;
}

int mst_live_read(struct mst_live *live, const struct mst_args *args, const struct mst_log *log)
{
    uint32_t count;
    int code = live->client ? MST_EXIT_OK : mst_live_connect(live, args, log);
    if (!code)
        code = list_all(live, args);
    if (code)
        return code;
    live->read = true;
    live->read_s = mst_client_server_time(live->client);
    const struct mst_str *notes = mst_snapshot_notes(live->snapshot, &count);
    for (uint32_t i = 0; i < count; i++)
        mst_print_error("muster: warning: %.*s\n", MST_ARG(notes[i]));
    return MST_EXIT_OK;
}

void mst_live_done(struct mst_live *live)
{
    mst_snapshot_free(live->snapshot);
    if (live->client) {
        mst_client_free(live->client);
        mst_login_abandon();
    }
    if (live->loop)
        event_base_free(live->loop);
    mst_arena_done(&live->arena);
    mst_connection_done(&live->connection);
    *live = (struct mst_live){ 0 };
}

/* ---- namespaces ---- */

struct mst_ns_scope mst_scope_of(const struct mst_live *live, const struct mst_args *args)
{
    const char *ns = mst_args_text(args, "namespace", NULL);
    if (mst_args_has(args, "all-namespaces"))
        return (struct mst_ns_scope){ .all = true };
    if (ns)
        return (struct mst_ns_scope){ .ns = mst_str_of(ns) };
    if (live->read)
        return (struct mst_ns_scope){ .ns = live->connection.namespace_ };
    return (struct mst_ns_scope){ .all = true };
}

bool mst_scope_check(const struct mst_args *args)
{
    if (!mst_args_has(args, "all-namespaces") || !mst_args_has(args, "namespace"))
        return true;
    mst_usage_error(args->command, "--namespace and --all-namespaces are mutually exclusive");
    return false;
}
