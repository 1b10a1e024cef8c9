/*
 * The liveness endpoint of a command that answers in rounds, over loopback.
 */
#include "cli/liveness.h"

#include "https_client.h"
#include "tap.h"

static bool answers(const struct mst_liveness *liveness, const char *path, const char *status)
{
    MST_AUTO(mst_buf) request = { 0 };
    mst_buf_printf(&request, "GET %s HTTP/1.1\r\nHost: localhost\r\n\r\n", path);
    struct test_client client = { .port = mst_liveness_port(liveness),
                                  .send = mst_buf_span(&request),
                                  .answers = 1 };
    struct event_base *loop = event_base_new();
    test_client_run(&client, loop);
    const bool got = test_got(&client, status);
    mst_buf_done(&client.got);
    event_base_free(loop);
    return got;
}

static void test_fails_only_while_a_round_is_overdue(struct mst_test *t)
{
    struct mst_liveness *liveness = NULL;
    struct mst_err err;
    t_int(t, mst_liveness_new("127.0.0.1", 0, &liveness, &err), MST_OK);
    t_ok(t, answers(liveness, "/livez", "HTTP/1.1 200"));
    t_ok(t, answers(liveness, "/metrics", "HTTP/1.1 404"));
    mst_liveness_fail_at(liveness, 0);
    t_ok(t, answers(liveness, "/livez", "HTTP/1.1 500"));
    mst_liveness_fail_at(liveness, INT64_MAX);
    t_ok(t, answers(liveness, "/livez", "HTTP/1.1 200"));
    mst_liveness_free(liveness);
}

MST_TEST_MAIN(T(test_fails_only_while_a_round_is_overdue))
