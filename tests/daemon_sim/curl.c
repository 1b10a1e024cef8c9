/*
 * curl.c - the part of libcurl's easy and multi interfaces that the client uses, over network.h.
 *
 * As in libcurl, callbacks come only from curl_multi_socket_action. It is driven by the timer
 * callback alone, so responses wait while their thread is suspended.
 */
#define CURL_DISABLE_TYPECHECK
#include <stdarg.h>

#include "check.h"
#include "heap.h"
#include "network.h"

#undef curl_easy_setopt
#undef curl_easy_getinfo
#undef curl_multi_setopt

struct transfer {
    struct multi *multi; /* NULL: not added */
    void *owner, *body_ctx, *header_ctx, *upload_ctx;
    curl_write_callback take_body, take_header;
    curl_read_callback give_body;
    const char *url, *method;
    long timeout_ms;
    curl_off_t upload_bytes;
    int64_t send_ns, deadline_ns;
    struct exchange *exchange; /* NULL: not sent yet */
    bool opened, ended, reported;
    CURLMsg message;
};

struct multi {
    MST_VEC(struct transfer *) transfers;
    curl_multi_timer_callback set_timer;
    void *timer_ctx;
    int64_t timer_ns;
};

CURLcode curl_global_init(long flags)
{
    (void)flags;
    return CURLE_OK;
}

void curl_global_cleanup(void)
{
}

/* ---- easy ---- */

CURL *curl_easy_init(void)
{
    return mst_calloc(1, sizeof(struct transfer));
}

void curl_easy_cleanup(CURL *easy)
{
    mst_assert(!((struct transfer *)easy)->multi);
    mst_free(easy);
}

CURLcode curl_easy_setopt(CURL *easy, CURLoption option, ...)
{
    struct transfer *t = easy;
    va_list args;
    va_start(args, option);
    switch ((int)option) {
    case CURLOPT_PRIVATE: t->owner = va_arg(args, void *); break;
    case CURLOPT_WRITEDATA: t->body_ctx = va_arg(args, void *); break;
    case CURLOPT_HEADERDATA: t->header_ctx = va_arg(args, void *); break;
    case CURLOPT_READDATA: t->upload_ctx = va_arg(args, void *); break;
    case CURLOPT_WRITEFUNCTION: t->take_body = va_arg(args, curl_write_callback); break;
    case CURLOPT_HEADERFUNCTION: t->take_header = va_arg(args, curl_write_callback); break;
    case CURLOPT_READFUNCTION: t->give_body = va_arg(args, curl_read_callback); break;
    case CURLOPT_URL: t->url = va_arg(args, const char *); break;
    case CURLOPT_CUSTOMREQUEST: t->method = va_arg(args, const char *); break;
    case CURLOPT_TIMEOUT_MS: t->timeout_ms = va_arg(args, long); break;
    case CURLOPT_POSTFIELDSIZE_LARGE: t->upload_bytes = va_arg(args, curl_off_t); break;
    case CURLOPT_HTTPGET: t->upload_bytes = 0; break;
    default: break;
    }
    va_end(args);
    return CURLE_OK;
}

CURLcode curl_easy_getinfo(CURL *easy, CURLINFO info, ...)
{
    const struct transfer *t = easy;
    va_list args;
    va_start(args, info);
    switch ((int)info) {
    case CURLINFO_PRIVATE: *va_arg(args, void **) = t->owner; break;
    case CURLINFO_RESPONSE_CODE: *va_arg(args, long *) = t->opened ? t->exchange->status : 0; break;
    case CURLINFO_CONTENT_TYPE: *va_arg(args, const char **) = "application/json"; break;
    default: mst_assert(!"information that the model has");
    }
    va_end(args);
    return CURLE_OK;
}

/* ---- a transfer ---- */

static int64_t due_ns(const struct transfer *t)
{
    if (t->ended)
        return INT64_MAX;
    if (!t->exchange)
        return MST_MIN(t->send_ns, t->deadline_ns);
    return t->exchange->first ? MST_MIN(t->exchange->first->at_ns, t->deadline_ns) : t->deadline_ns;
}

static void wake(void *ctx)
{
    const struct transfer *t = ctx;
    struct multi *m = t->multi;
    const int64_t at_ns = due_ns(t);
    if (at_ns >= m->timer_ns)
        return;
    m->timer_ns = at_ns;
    m->set_timer(m, (long)((MST_MAX(at_ns - sim.now_ns, 0) + MS - 1) / MS), m->timer_ctx);
}

static void end(struct transfer *t, CURLcode code)
{
    t->ended = true;
    t->message = (CURLMsg){ .msg = CURLMSG_DONE, .easy_handle = t, .data.result = code };
}

static void send_request(struct transfer *t)
{
    MST_AUTO(mst_buf) body = { 0 };
    mst_buf_reserve(&body, (size_t)t->upload_bytes + 1);
    if (t->upload_bytes)
        body.n = t->give_body(body.p, 1, (size_t)t->upload_bytes, t->upload_ctx);
    if (body.n == CURL_READFUNC_ABORT) {
        end(t, CURLE_ABORTED_BY_CALLBACK);
        return;
    }
    const uint32_t owner = heap_use(NOBODY);
    t->exchange = network_send(t->method ? t->method : "GET",
                               strchr(t->url + strlen("http://"), '/'), mst_buf_span(&body));
    (void)heap_use(owner);
    t->exchange->wake = wake;
    t->exchange->ctx = t;
}

static void receive(struct transfer *t)
{
    struct exchange *x = t->exchange;
    const struct piece *piece = x->first;
    char end_of_head[] = "\r\n";
    x->first = piece->next;
    if (!t->opened && piece->code == CURLE_OK) {
        t->opened = true;
        (void)t->take_header(end_of_head, 1, 2, t->header_ctx);
    }
    const struct mst_str bytes = piece->bytes;
    check_tracking_receipt(x, bytes);
    if (bytes.n && t->take_body((char *)bytes.p, 1, bytes.n, t->body_ctx) != bytes.n)
        end(t, CURLE_WRITE_ERROR);
    else if (piece->last)
        end(t, piece->code);
}

/* ---- multi ---- */

CURLM *curl_multi_init(void)
{
    struct multi *m = mst_calloc(1, sizeof(*m));
    m->timer_ns = INT64_MAX;
    return m;
}

CURLMcode curl_multi_cleanup(CURLM *multi)
{
    struct multi *m = multi;
    mst_assert(!m->transfers.n);
    mst_vec_done(&m->transfers);
    mst_free(m);
    return CURLM_OK;
}

CURLMcode curl_multi_setopt(CURLM *multi, CURLMoption option, ...)
{
    struct multi *m = multi;
    va_list args;
    va_start(args, option);
    if (option == CURLMOPT_TIMERFUNCTION)
        m->set_timer = va_arg(args, curl_multi_timer_callback);
    else if (option == CURLMOPT_TIMERDATA)
        m->timer_ctx = va_arg(args, void *);
    va_end(args);
    return CURLM_OK;
}

CURLMcode curl_multi_add_handle(CURLM *multi, CURL *easy)
{
    struct transfer *t = easy;
    mst_assert(!t->multi);
    t->multi = multi;
    t->exchange = NULL;
    t->opened = t->ended = t->reported = false;
    t->send_ns = sim.now_ns + network_connect_ns();
    t->deadline_ns = t->timeout_ms ? sim.now_ns + t->timeout_ms * MS : INT64_MAX;
    mst_vec_push(&t->multi->transfers, t);
    wake(t);
    return CURLM_OK;
}

CURLMcode curl_multi_remove_handle(CURLM *multi, CURL *easy)
{
    struct multi *m = multi;
    struct transfer *t = easy;
    uint32_t n = 0;
    for (uint32_t i = 0; i < m->transfers.n; i++)
        if (m->transfers.v[i] != t)
            m->transfers.v[n++] = m->transfers.v[i];
    m->transfers.n = n;
    if (t->multi && t->exchange) {
        t->exchange->closed = true;
        t->exchange->wake = NULL;
    }
    t->multi = NULL;
    return CURLM_OK;
}

CURLMcode curl_multi_socket_action(CURLM *multi, curl_socket_t fd, int what, int *ret_running)
{
    struct multi *m = multi;
    (void)fd, (void)what;
    m->timer_ns = INT64_MAX;
    for (uint32_t i = 0; i < m->transfers.n; i++) {
        struct transfer *t = m->transfers.v[i];
        while (due_ns(t) <= sim.now_ns) {
            if (t->deadline_ns <= sim.now_ns)
                end(t, CURLE_OPERATION_TIMEDOUT);
            else if (!t->exchange)
                send_request(t);
            else
                receive(t);
        }
        wake(t);
    }
    *ret_running = (int)m->transfers.n;
    return CURLM_OK;
}

CURLMsg *curl_multi_info_read(CURLM *multi, int *ret_left)
{
    const struct multi *m = multi;
    *ret_left = 0;
    for (uint32_t i = 0; i < m->transfers.n; i++) {
        struct transfer *t = m->transfers.v[i];
        if (t->ended && !t->reported) {
            t->reported = true;
            return &t->message;
        }
    }
    return NULL;
}
