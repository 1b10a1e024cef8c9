/*
 * accounts_requests.c - see accounts_requests.h.
 */
#include "daemon/accounts_requests.h"

#include <event2/event.h>

#include "accounts/accounts_format.h"
#include "api/queue_objects.h"
#include "engine/bookkeeper.h"
#include "writer/writer.h"

enum { TIMEOUT_MS = 8000 }; /* A shutdown has time for the request in flight, and for the last. */
#define ONLY_METADATA                                                                              \
    "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json"

struct mst_accounts_requests {
    struct mst_accounts_requests_options options;
    struct mst_bookkeeper *keeper;
    struct event *timer;
    int64_t armed_ns; /* what the timer is set for; INT64_MAX: nothing */
    struct mst_request_handle *in_flight;
    const char *name; /* of its ConfigMap */
};

void mst_accounts_requests_poll(struct mst_accounts_requests *r)
{
    const int64_t due_ns = r ? mst_bookkeeper_due(r->keeper) : INT64_MAX;
    if (due_ns == INT64_MAX || due_ns == r->armed_ns)
        return;
    const int64_t wait_ns = due_ns - r->options.now_ns(r->options.ctx);
    const int64_t ms = wait_ns > 0 ? wait_ns / MST_NS_PER_MS + 1 : 0;
    const struct timeval after = { ms / 1000, ms % 1000 * 1000 };
    const int rc = evtimer_add(r->timer, &after);
    mst_assert(rc == 0);
    r->armed_ns = due_ns;
}

static void on_reply(void *ctx, const struct mst_reply *reply)
{
    struct mst_accounts_requests *r = ctx;
    const struct mst_accounts_answer answer = { reply->net == MST_NET_OK ? reply->status : 0,
                                                reply->body, reply->problem, reply->date_s };
    const struct mst_effect about = { .kind = MST_EFFECT_WRITE,
                                      .object_kind = MST_KIND_CONFIG_MAP,
                                      .ns = r->options.ns,
                                      .name = mst_str_of(r->name) };
    struct mst_err err;
    r->in_flight = NULL;
    if (mst_bookkeeper_answer(r->keeper, r->options.now_ns(r->options.ctx), &answer, &err))
        mst_writer_report_failure(r->options.writer, &about, mst_str_of(err.text));
    mst_accounts_requests_poll(r);
}

static void send_request(struct mst_accounts_requests *r, struct mst_accounts_request request)
{
    MST_AUTO(mst_buf) path = { 0 };
    struct mst_request_spec spec = { .method = MST_PATCH,
                                     .body = request.body,
                                     .timeout_ms = TIMEOUT_MS,
                                     .dated = true,
                                     .done = on_reply,
                                     .ctx = r };
    r->name = request.verb == MST_ACCOUNTS_PUBLISH ? MST_QUEUE_USAGE_NAME : MST_ACCOUNTS_NAME;
    mst_buf_printf(&path, "/api/v1/namespaces/%.*s/configmaps/%s", MST_ARG(r->options.ns), r->name);
    switch (request.verb) {
    case MST_ACCOUNTS_GET: spec.method = MST_GET; break;
    case MST_ACCOUNTS_CREATE: /* A Role can limit an apply to one name, but not a POST. */
        mst_buf_text(&path, "?fieldManager=muster&force=true");
        spec.type = "application/apply-patch+yaml";
        break;
    case MST_ACCOUNTS_PUBLISH:
        mst_buf_text(&path, "?fieldManager=muster-accounts&force=true");
        spec.type = "application/apply-patch+yaml";
        spec.accept = ONLY_METADATA;
        break;
    case MST_ACCOUNTS_PATCH:
        spec.type = "application/merge-patch+json";
        spec.accept = ONLY_METADATA;
        break;
    }
    spec.path = mst_buf_span(&path);
    r->in_flight = mst_client_send(r->options.client, &spec);
}

static void on_timer(evutil_socket_t fd, short what, void *ctx)
{
    struct mst_accounts_requests *r = ctx;
    const int64_t now_ns = r->options.now_ns(r->options.ctx);
    (void)fd, (void)what;
    r->armed_ns = INT64_MAX;
    if (mst_bookkeeper_due(r->keeper) <= now_ns)
        send_request(r, mst_bookkeeper_request(r->keeper, now_ns));
    else /* The loop's clock is not the engine's. */
        mst_accounts_requests_poll(r);
}

struct mst_accounts_requests *mst_accounts_requests_new(
    const struct mst_accounts_requests_options *options)
{
    struct mst_bookkeeper *keeper = mst_bookkeeper_new(options->engine);
    if (!keeper)
        return NULL;
    struct mst_accounts_requests *r = mst_calloc(1, sizeof(*r));
    *r = (struct mst_accounts_requests){ *options, keeper, .armed_ns = INT64_MAX };
    r->timer = evtimer_new(options->loop, on_timer, r);
    mst_assert(r->timer);
    return r;
}

void mst_accounts_requests_free(struct mst_accounts_requests *r)
{
    if (!r)
        return;
    if (r->in_flight)
        mst_client_cancel(r->options.client, r->in_flight);
    event_free(r->timer);
    mst_bookkeeper_free(r->keeper);
    mst_free(r);
}

void mst_accounts_requests_stop(struct mst_accounts_requests *r)
{
    if (!r)
        return;
    mst_bookkeeper_stop(r->keeper, r->options.now_ns(r->options.ctx));
    mst_accounts_requests_poll(r);
}

bool mst_accounts_requests_pending(const struct mst_accounts_requests *r)
{
    return r && mst_bookkeeper_is_stopping(r->keeper);
}
