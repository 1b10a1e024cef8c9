/*
 * liveness.c - see liveness.h.
 */
#include "cli/liveness.h"

#include <event2/event.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "client/clock.h"
#include "server/https.h"

struct mst_liveness {
    struct event_base *loop;
    struct mst_https *server;
    pthread_t thread;
    int stop_fd;
    _Atomic int64_t fails_ns;
};

static void handle(void *ctx, struct mst_https_request *request)
{
    const struct mst_liveness *liveness = ctx;
    if (!mst_str_is(mst_https_path(request), "/livez"))
        mst_https_answer(request, 404, "text/plain", MST_STR("only /livez is served\n"));
    else if (mst_mono_now() < liveness->fails_ns)
        mst_https_answer(request, 200, "text/plain", MST_STR("ok"));
    else
        mst_https_answer(request, 500, "text/plain", MST_STR("the present round does not end\n"));
}

static void on_stop(evutil_socket_t fd, short what, void *loop)
{
    (void)fd;
    (void)what;
    event_base_loopbreak(loop);
}

static void *serve(void *loop)
{
    event_base_dispatch(loop);
    return NULL;
}

mst_rc mst_liveness_new(const char *address, int port, struct mst_liveness **out,
                        struct mst_err *err)
{
    enum { CONNECTIONS_MAX = 16 };
    struct mst_liveness *liveness = mst_calloc(1, sizeof(*liveness));
    liveness->fails_ns = INT64_MAX;
    liveness->loop = event_base_new();
    mst_assert(liveness->loop);
    const struct mst_https_options options = { .loop = liveness->loop,
                                               .address = address,
                                               .port = port,
                                               .connections_max = CONNECTIONS_MAX,
                                               .handle = handle,
                                               .ctx = liveness };
    const mst_rc rc = mst_https_new(&options, &liveness->server, err);
    if (rc) {
        event_base_free(liveness->loop);
        mst_free(liveness);
        return rc;
    }
    liveness->stop_fd = eventfd(0, EFD_CLOEXEC);
    mst_assert(liveness->stop_fd >= 0);
    const bool started = !event_base_once(liveness->loop, liveness->stop_fd, EV_READ, on_stop,
                                          liveness->loop, NULL) &&
                         !pthread_create(&liveness->thread, NULL, serve, liveness->loop);
    mst_assert(started);
    *out = liveness;
    return MST_OK;
}

void mst_liveness_free(struct mst_liveness *liveness)
{
    if (!liveness)
        return;
    const bool stopped =
        !eventfd_write(liveness->stop_fd, 1) && !pthread_join(liveness->thread, NULL);
    mst_assert(stopped);
    mst_https_free(liveness->server);
    event_base_free(liveness->loop);
    close(liveness->stop_fd);
    mst_free(liveness);
}

int mst_liveness_port(const struct mst_liveness *liveness)
{
    return mst_https_port(liveness->server);
}

void mst_liveness_fail_at(struct mst_liveness *liveness, int64_t mono_ns)
{
    if (liveness)
        liveness->fails_ns = mono_ns;
}
