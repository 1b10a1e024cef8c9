/* The client closes silent connections, and sends no write without leadership. */
#include "client_rig.h"

#define OK "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
#define OPEN "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"

static void count_dead(void *ctx)
{
    ++*(int *)ctx;
}

static void test_silent_watch_is_closed(struct mst_test *t)
{
    for (int hung = 0; hung < 2; hung++) {
        const struct rig_answer answers[] = { { "/watch", OPEN, RIG_HANG },
                                              { MST_PROBE_PATH, hung ? NULL : OK, RIG_KEEP } };
        struct rig rig;
        struct rig_reply reply = { 0 };
        int dead = 0;
        t_case(t, hung ? "probe unanswered" : "probe answered on another connection");
        rig_begin(&rig, answers, MST_COUNT(answers));
        rig.options.liveness_tick_ms = 20;
        rig.options.connection_dead = count_dead;
        rig.options.seen_ctx = &dead;
        rig_client(&rig);
        rig_ask(&rig, (struct mst_request_spec){ .path = MST_STR("/watch"), .data = rig_data },
                &reply);
        t_int(t, reply.net, MST_NET_BROKEN);
        t_ok(t, rig_has(&rig.log, "GET " MST_PROBE_PATH));
        t_int(t, dead, hung);
        rig_reply_done(&reply);
        rig_end(&rig);
    }
}

static bool leads_for_some_checks(void *ctx)
{
    return (*(int *)ctx)-- > 0;
}

static void test_writes_are_fenced(struct mst_test *t)
{
    static const struct rig_answer answers[] = { { "/x", OK, RIG_KEEP } };
    static const struct {
        const char *name;
        mst_method method;
        const char *body;
        int checks;
        bool sent;
    } cases[] = {
        { "read without the Lease", MST_GET, "", 0, true },
        { "write without the Lease", MST_POST, "{}", 0, false },
        { "deletion without the Lease", MST_DELETE, "", 0, false },
        { "Lease lost while connecting", MST_PATCH, "{}", 1, false },
        { "leader", MST_POST, "{}", 2, true },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct rig rig;
        struct rig_reply reply = { 0 };
        int checks = cases[i].checks;
        t_case(t, cases[i].name);
        rig_begin(&rig, answers, MST_COUNT(answers));
        rig.options.may_write = leads_for_some_checks;
        rig.options.seen_ctx = &checks;
        rig_client(&rig);
        rig_ask(&rig,
                (struct mst_request_spec){ .method = cases[i].method,
                                           .path = MST_STR("/x"),
                                           .body = mst_str_of(cases[i].body) },
                &reply);
        t_bool(t, reply.net == MST_NET_OK, cases[i].sent);
        t_int(t, rig.requests, cases[i].sent);
        rig_reply_done(&reply);
        rig_end(&rig);
    }
}

MST_TEST_MAIN(T(test_silent_watch_is_closed), T(test_writes_are_fenced))
