/*
 * test_runs.c - what only a daemon's log has. tests/golden/job_log.py covers the other lines.
 */
#include "context/context.h"
#include "context/stats.h"
#include "engine_helper.h"
#include "tap.h"

static void count_midnights(void *ctx, const char *line, size_t n)
{
    const struct mst_str text = { line, n };
    if (mst_str_contains(text, "\"Job found\"") && mst_str_contains(text, "T00:00:00Z\""))
        ++*(int *)ctx;
}

static void test_a_quiet_daemon_lists_gpu_jobs_each_midnight(struct mst_test *t)
{
    MST_AUTO(mst_stats) stats = { 0 };
    int lines = 0;
    const struct mst_log log = { .level = 2, .write = count_midnights, .ctx = &lines };
    struct host *h = host_new(false);
    h->stats = &stats;
    host_restart(h);
    h->engine->log = &log;
    host_node(h, "n1", "cpu: 4, nvidia.com/gpu: 8", NULL);
    host_add(h, (struct host_pod_spec){ .name = "web", .cpu = "1" });
    host_apply(h, "{apiVersion: v1, kind: Pod, metadata: {name: chat}, spec: {containers: "
                  "[{name: c, image: i, resources: {limits: {nvidia.com/gpu: 8}}}]}}");
    host_wait(h, INT64_C(3) * 86400);
    t_int(t, lines, 3);
    host_free(h);
}

MST_TEST_MAIN(T(test_a_quiet_daemon_lists_gpu_jobs_each_midnight))
