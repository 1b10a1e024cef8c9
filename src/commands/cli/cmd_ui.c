/*
 * cmd_ui.c - muster ui: serves the web view on loopback.
 *
 * The token keeps out other users of the machine, the Host check pages that rebind a DNS name.
 * A shared view has no token: only its pod's proxy and port-forwards reach that loopback.
 */
#include <event2/event.h>
#include <openssl/crypto.h>
#include <openssl/rand.h>
#include <signal.h>
#include <stdlib.h>

#include "cli/setup.h"
#include "cli/web_explainer.h"
#include "inspect/web_page.h"
#include "server/https.h"
#include "view/status_line.h"

enum { TOKEN_BYTES = 16, REFRESH_S = 5, REFRESH_S_MAX = 86400 };

struct ui {
    struct mst_web_source source;
    struct mst_web_explainer *explainer;
    struct mst_buf token, policy;
};

/* Any port is accepted, for `ssh -L`. */
static bool is_loopback(struct mst_str host)
{
    size_t n = host.n;
    while (n && mst_is_digit(host.p[n - 1]))
        n--;
    if (n && host.p[n - 1] == ':')
        host.n = n - 1;
    return mst_str_is(host, "127.0.0.1") || mst_str_is(host, "localhost") ||
           mst_str_is(host, "[::1]");
}

static void refuse(struct mst_https_request *request, int status, const char *text)
{
    mst_https_answer(request, status, "text/plain; charset=utf-8", mst_str_of(text));
}

static void explain(struct ui *ui, struct mst_https_request *request)
{
    const struct mst_str kind = mst_https_query(request, "kind");
    const struct mst_str ns = mst_https_query(request, "namespace");
    const struct mst_str name = mst_https_query(request, "name");
    const struct mst_web_asker asker = { .viewer = mst_https_query(request, "viewer"),
                                         .renews = mst_https_query(request, "renews").n > 0 };
    if (!kind.n || !ns.n || !name.n)
        refuse(request, 400, "Give kind (such as PodGroup or Pod), namespace and name.\n");
    else
        mst_web_explainer_ask(ui->explainer, (struct mst_web_question){ kind, ns, name }, asker,
                              request);
}

static void send_state(struct ui *ui, struct mst_https_request *request)
{
    MST_AUTO(mst_buf) out = { 0 };
    const bool takes_gzip = mst_str_contains(mst_https_header(request, "Accept-Encoding"), "gzip");
    if (mst_web_source_poll(&ui->source, mst_https_query(request, "version"), takes_gzip, &out))
        mst_https_add_header(request, "Content-Encoding", "gzip");
    mst_https_answer(request, 200, "application/json", mst_buf_span(&out));
}

static bool is_token(const struct ui *ui, struct mst_str token)
{
    return token.n == ui->token.n && CRYPTO_memcmp(token.p, ui->token.p, token.n) == 0;
}

static void handle(void *ctx, struct mst_https_request *request)
{
    struct ui *ui = ctx;
    MST_AUTO(mst_buf) out = { 0 };
    const struct mst_str method = mst_https_method(request), path = mst_https_path(request);
    const struct mst_str token = mst_https_query(request, "token");
    mst_https_add_header(request, "Content-Security-Policy", ui->policy.p);
    mst_https_add_header(request, "Cache-Control", "no-store");
    mst_https_add_header(request, "Referrer-Policy", "no-referrer");
    mst_https_add_header(request, "X-Content-Type-Options", "nosniff");
    mst_https_add_header(request, "Cross-Origin-Resource-Policy", "same-origin");
    if (!is_loopback(mst_https_header(request, "Host"))) {
        refuse(request, 403,
               "The host must be 127.0.0.1 or localhost. A proxy must not pass on the browser's "
               "Host header.\n");
    } else if (!ui->source.shared && !is_token(ui, token)) {
        refuse(request, 403, "Wrong or missing token. Open the address that muster ui printed.\n");
    } else if (!mst_str_is(method, "GET") && !mst_str_is(method, "HEAD")) {
        mst_https_add_header(request, "Allow", "GET, HEAD");
        refuse(request, 405, "muster ui is read-only.\n");
    } else if (mst_str_is(path, "/")) {
        mst_web_page(MST_STR_NONE, &out);
        mst_https_answer(request, 200, "text/html; charset=utf-8", mst_buf_span(&out));
    } else if (mst_str_is(path, "/state")) {
        send_state(ui, request);
    } else if (mst_str_is(path, "/accounts")) {
        const struct mst_str accounts = mst_buf_span(&ui->source.state->accounts);
        mst_https_answer(request, 200, "application/json", accounts.n ? accounts : MST_STR("null"));
    } else if (mst_str_is(path, "/explain")) {
        explain(ui, request);
    } else {
        refuse(request, 404, "No such page.\n");
    }
}

static void on_signal(evutil_socket_t number, short what, void *loop)
{
    (void)number;
    (void)what;
    event_base_loopbreak(loop);
}

static mst_rc make_token(struct mst_buf *out, struct mst_err *err)
{
    unsigned char bytes[TOKEN_BYTES];
    if (RAND_bytes(bytes, sizeof(bytes)) != 1)
        return mst_fail(err, MST_EIO, "the system provides no random numbers for the token");
    for (size_t i = 0; i < sizeof(bytes); i++)
        mst_buf_printf(out, "%02x", bytes[i]);
    return MST_OK;
}

static int serve(struct ui *ui, int port)
{
    struct event_base *loop = ui->source.live.loop;
    const struct mst_https_options options = {
        .loop = loop,
        .address = "127.0.0.1",
        .port = port,
        .plain = true,
        .handle = handle,
        .ctx = ui,
    };
    struct mst_https *server;
    struct mst_err err;
    if (make_token(&ui->token, &err) || mst_https_new(&options, &server, &err)) {
        mst_print_error("muster ui: %s\n", err.text);
        return MST_EXIT_FAILED;
    }
    mst_web_policy(true, &ui->policy);
    mst_buf_char(&ui->policy, '\0');
    struct event *interrupt = evsignal_new(loop, SIGINT, on_signal, loop);
    struct event *terminate = evsignal_new(loop, SIGTERM, on_signal, loop);
    mst_assert(interrupt && terminate);
    evsignal_add(interrupt, NULL);
    evsignal_add(terminate, NULL);
    MST_AUTO(mst_buf) url = { 0 };
    mst_buf_printf(&url, "http://127.0.0.1:%d/", mst_https_port(server));
    if (!ui->source.shared)
        mst_buf_printf(&url, "?token=%.*s", MST_ARG(mst_buf_span(&ui->token)));
    mst_buf_char(&url, '\n');
    if (!ui->source.shared)
        mst_print_error("Open this address in a browser; Ctrl-C stops the server.\n");
    const int code = mst_print(&url);
    ui->explainer = mst_web_explainer_new(&ui->source);
    if (!code)
        event_base_dispatch(loop);
    mst_web_explainer_free(ui->explainer);
    event_free(interrupt);
    event_free(terminate);
    mst_https_free(server);
    return code;
}

static int run(const struct mst_args *args)
{
    struct ui ui = { 0 };
    int64_t port = 0, refresh_ns = REFRESH_S * MST_NS_PER_S;
    if (!mst_args_number(args, "port", 0, UINT16_MAX, &port) ||
        !mst_args_duration(args, "refresh", &refresh_ns))
        return MST_EXIT_BAD_INPUT;
    if (refresh_ns < MST_NS_PER_S || refresh_ns > REFRESH_S_MAX * MST_NS_PER_S)
        return mst_usage_error(args->command, "flag --refresh: must be between 1s and 24h");
    if (mst_args_has(args, "shared") && mst_args_has(args, "filename"))
        return mst_usage_error(args->command,
                               "--shared redacts only a cluster, so it cannot be combined with -f");
    if (mst_args_has(args, "shared") && mst_args_has(args, "extenders"))
        return mst_usage_error(args->command,
                               "--shared would show the answers of extenders to everyone, so it "
                               "cannot be combined with --extenders");
    int code = mst_web_source_init(&ui.source, args, refresh_ns);
    mst_status_line_end();
    if (!code)
        code = serve(&ui, (int)port);
    if (mst_web_source_is_loading(&ui.source)) /* Ctrl-C must not wait for it. */
        _Exit(code);
    mst_web_source_done(&ui.source);
    mst_buf_done(&ui.token);
    mst_buf_done(&ui.policy);
    return code;
}

static const struct mst_flag flags[] = {
    MST_SETUP_FLAGS,
    { .name = "port", .arg = "PORT", .help = "port on 127.0.0.1 (default: any free one)" },
    { .name = "refresh",
      .arg = "DURATION",
      .help = "shortest pause between two updates of the page (default 5s)" },
    { .name = "shared",
      .help = "for a pod that many people reach: need no token, and show only what\n"
              "a snapshot keeps" },
};

const struct mst_command mst_command_ui = {
    .name = "ui",
    .summary = "show jobs and nodes in a browser",
    .usage = "[-f FILE|DIR|- ...] [flags]",
    .about = "Serves a read-only page on 127.0.0.1 and prints its address, which contains an\n"
             "access token. The page shows nodes by topology and GPU use, the jobs of all\n"
             "namespaces, and why each pending one waits. It updates while it is visible.\n"
             "\n"
             "Watches the cluster of the kubeconfig, whichever scheduler runs there. With -f,\n"
             "it shows the files after one scheduling pass, and reloads them when they change.\n"
             "Jobs that arrive later are only counted. muster simulate -f FILE -o html runs them,\n"
             "and writes the same view to a file, with a timeline.\n"
             "\n"
             "Exit code 0: stopped by a signal. 1: the cluster or the port is unavailable.\n"
             "2: bad input.",
    .flags = flags,
    .flag_count = MST_COUNT(flags),
    .everyday = "port|filename|nodes|context",
    .examples =
        "  muster ui                                         # the cluster\n"
        "  muster ui -f job.yaml --nodes 4:nvidia.com/gpu=8  # files, reloaded on a change\n"
        "  muster ui --context prod --port 8080 --refresh 1m\n"
        "  muster ui -f examples/rack-gang\n",
    .plugin = true,
    .run = run,
};
