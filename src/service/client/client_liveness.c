/*
 * client_liveness.c - detects and closes connections that are open but deliver nothing.
 *
 * TCP keep-alive cannot see a hung backend behind a load balancer, and libcurl's multi interface
 * sends no HTTP/2 pings, so a silent connection is probed with a request. libcurl chooses the
 * probe's connection; one that stays silent is closed whether or not the probe reached it.
 *
 * Silence is counted in timer ticks, so that a paused or busy process does not blame the server.
 * Sockets are only shut down here: libcurl then fails their requests and closes them.
 *
 * If the probe is unanswered too, all connections are replaced, and scheduling pauses until
 * everything is listed again. Behind a proxy that speaks only HTTP/1.1, a probe cannot share a
 * watch's connection. Quiet watches are then reopened every 35 s, and a list must start to arrive
 * within that time.
 */
#include <sys/socket.h>
#include <unistd.h>

#include "client/client_internal.h"

#include "codec/url_secrets.h"

enum {
    PROBE_TICKS = 20,
    CLOSE_TICKS = 35,
    OVERDUE_TICKS = 10, /* a probe this old counts as unanswered */
    STALL_MS = 100,
};

static struct mst_client_socket *find_socket(const struct mst_liveness *l, curl_socket_t fd)
{
    for (uint32_t i = 0; i < l->sockets.n; i++)
        if (l->sockets.v[i].fd == fd)
            return &l->sockets.v[i];
    return NULL;
}

void mst_liveness_heard(struct mst_client *client, curl_socket_t fd)
{
    struct mst_client_socket *entry = find_socket(&client->liveness, fd);
    if (entry)
        entry->silent_ticks = 0;
}

void mst_liveness_opened(struct mst_client *client, curl_socket_t fd)
{
    mst_vec_push(&client->liveness.sockets, (struct mst_client_socket){ .fd = fd });
}

int mst_liveness_close_socket(void *ctx, curl_socket_t fd)
{
    struct mst_liveness *l = &((struct mst_client *)ctx)->liveness;
    struct mst_client_socket *entry = find_socket(l, fd);
    if (entry)
        *entry = l->sockets.v[--l->sockets.n];
    return close(fd);
}

void mst_liveness_disconnect(struct mst_client *client)
{
    struct mst_liveness *l = &client->liveness;
    while (l->sockets.n)
        shutdown(l->sockets.v[--l->sockets.n].fd, SHUT_RDWR);
}

static void on_probe_done(void *ctx, const struct mst_reply *reply)
{
    struct mst_client *client = ctx;
    (void)reply;
    client->liveness.probing = false;
}

static void send_probe(struct mst_client *client)
{
    const struct mst_request_spec spec = {
        .path = MST_STR(MST_PROBE_PATH), .urgent = true, .done = on_probe_done, .ctx = client
    };
    client->liveness.probing = true;
    client->liveness.probe_ticks = 0;
    mst_client_send(client, &spec);
}

/*
 * If the last frame of an answer fills its buffer, these versions see the end only when further
 * bytes arrive on the connection. After a command's last request, none would until the timeout.
 */
static bool may_miss_end(const struct mst_request_handle *r)
{
    const unsigned version = curl_version_info(CURLVERSION_NOW)->version_num;
    long protocol = 0;
    (void)curl_easy_getinfo(r->easy, CURLINFO_HTTP_VERSION, &protocol);
    return protocol == CURL_HTTP_VERSION_2_0 && version >= CURL_VERSION_BITS(7, 88, 0) &&
           version < CURL_VERSION_BITS(8, 1, 0);
}

void mst_liveness_await_end(struct mst_request_handle *r)
{
    static const struct timeval stall = { .tv_usec = STALL_MS * 1000 };
    if (!r->awaits_end)
        r->awaits_end = may_miss_end(r);
    if (r->awaits_end)
        evtimer_add(&r->client->liveness.stall, &stall);
}

static void on_stall(evutil_socket_t fd, short what, void *ctx)
{
    struct mst_client *client = ctx;
    const struct mst_request_handle *r = client->lists[MST_REQ_RUNNING].first;
    (void)fd, (void)what;
    while (r && !r->awaits_end)
        r = r->next;
    if (r && !client->liveness.probing)
        send_probe(client);
}

static void report_dead(struct mst_client *client)
{
    const struct mst_client_options *o = &client->options;
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_log_pair server =
        MST_KSTR("server", mst_url_masked(o->connection->server, &arena));
    mst_log_line(o->log, MST_LOG_ERROR, __FILE__, __LINE__,
                 "API server connection is unresponsive, reconnecting", &server, 1);
    mst_liveness_disconnect(client);
    if (o->connection_dead)
        o->connection_dead(o->seen_ctx);
}

static void on_tick(evutil_socket_t fd, short what, void *ctx)
{
    struct mst_client *client = ctx;
    struct mst_liveness *l = &client->liveness;
    bool closed = false;
    (void)fd, (void)what;
    l->probe_ticks++;
    for (uint32_t i = l->sockets.n; i-- > 0;) {
        struct mst_client_socket *entry = &l->sockets.v[i];
        if (++entry->silent_ticks == PROBE_TICKS && !l->probing)
            send_probe(client);
        if (entry->silent_ticks < CLOSE_TICKS)
            continue;
        shutdown(entry->fd, SHUT_RDWR);
        *entry = l->sockets.v[--l->sockets.n];
        closed = true;
    }
    if (closed && l->probing && l->probe_ticks >= OVERDUE_TICKS)
        report_dead(client);
}

void mst_liveness_init(struct mst_client *client)
{
    const int64_t ms = client->options.liveness_tick_ms;
    const struct timeval period = { .tv_sec = ms / 1000, .tv_usec = ms % 1000 * 1000 };
    event_assign(&client->liveness.tick, client->options.loop, -1, EV_PERSIST, on_tick, client);
    evtimer_assign(&client->liveness.stall, client->options.loop, on_stall, client);
    if (ms > 0)
        event_add(&client->liveness.tick, &period);
}

void mst_liveness_done(struct mst_client *client)
{
    event_del(&client->liveness.tick);
    event_del(&client->liveness.stall);
    mst_vec_done(&client->liveness.sockets);
}
