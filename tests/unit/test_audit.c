/*
 * test_audit.c - a job whose wake-up was missed starts within minutes, and is reported.
 */
#include "backlog/backlog_internal.h"
#include "context/stats.h"
#include "engine/audit.h"
#include "reclaim_helper.h"

#define POD(...) ((struct host_pod_spec){ __VA_ARGS__ })

static struct host *full_node(const char *gates, struct mst_stats *stats)
{
    struct host *h = host_with(false, NULL, gates);
    h->live = true;
    h->stats = stats;
    host_restart(h);
    host_node(h, "n1", "cpu: 4", NULL);
    host_add(h, POD(.name = "old", .cpu = "4"));
    host_run(h);
    return h;
}

/* The planted fault: the job's count finds no room on any node. */
static void spoil_count(struct host *h, struct mst_ref job)
{
    host_wait(h, 2);
    mst_waiter_find(h->engine, job)->park.need.count = INT32_MAX;
}

static void free_the_node(struct mst_test *t, struct host *h)
{
    host_forget(h);
    host_remove(h, MST_KIND_POD, "old");
    host_wait(h, 2);
    t_int(t, host_count(h, "bind "), 0);
    host_wait(h, 300);
}

static void test_a_parked_gang_is_rescued(struct mst_test *t)
{
    for (int on = 0; on < 2; on++) {
        MST_AUTO(mst_stats) stats = { 0 };
        struct host *h = full_node(on ? NULL : "AuditWaitingJobs=false", &stats);
        host_gang(h, "g", 2, NULL);
        host_add(h, POD(.name = "a", .cpu = "2", .group = "g"));
        host_add(h, POD(.name = "b", .cpu = "2", .group = "g"));
        spoil_count(h, mst_group_ref(&h->engine->cluster, host_group(h, "g")));
        free_the_node(t, h);
        t_int(t, host_count(h, "bind "), 2L * on);
        t_int(t, host_count(h, "MissedRetry"), on);
        t_int(t, stats.missed_retries, on);
        host_free(h);
    }
}

static void test_one_pass_rescues_all_equal_pods_that_fit(struct mst_test *t)
{
    struct host *h = full_node(NULL, NULL);
    for (int i = 0; i < 6; i++)
        host_add(h, POD(.name = mst_arena_printf(&h->arena, "p%d", i).p, .cpu = "1"));
    spoil_count(h, mst_pod_ref(host_pod(h, "p0")));
    free_the_node(t, h);
    t_int(t, host_count(h, "try "), 4);
    t_ok(t, host_saw(h, "bind default/p0 n1") && host_saw(h, "bind default/p3 n1"));
    host_free(h);
}

static void test_a_stopped_job_is_rescued(struct mst_test *t)
{
    struct host *h = full_node(NULL, NULL);
    host_add(h, POD(.name = "p", .cpu = "1"));
    host_run(h);
    const struct mst_ref job = mst_pod_ref(host_pod(h, "p"));
    mst_backlog_forget(h->engine, job);
    mst_queue_stop(h->engine->queue, job);
    t_ok(t, mst_queue_entity(h->engine->queue, job).stopped);
    free_the_node(t, h);
    t_ok(t, host_saw(h, "bind default/p n1") && host_count(h, "MissedRetry") == 1);
    host_free(h);
}

static void test_a_pass_of_many_slices_reaches_the_last_job(struct mst_test *t)
{
    struct host *h = full_node(NULL, NULL);
    h->unchecked = true;
    for (int i = 0; i < 600; i++)
        host_add(h, POD(.name = mst_arena_printf(&h->arena, "p%d", i).p,
                        .cpu = mst_arena_printf(&h->arena, "%d", 5 + i).p));
    host_add(h, POD(.name = "last", .cpu = "1"));
    spoil_count(h, mst_pod_ref(host_pod(h, "last")));
    free_the_node(t, h);
    host_wait(h, 30);
    t_int(t, host_count(h, "try "), 1);
    t_ok(t, host_saw(h, "bind default/last n1"));
    host_free(h);
}

static void test_the_assertion_finds_a_job_and_rescues_none(struct mst_test *t)
{
    struct host *h = full_node(NULL, NULL);
    host_add(h, POD(.name = "p", .cpu = "1"));
    spoil_count(h, mst_pod_ref(host_pod(h, "p")));
    t_ok(t, mst_audit_would_pass(h->engine, INT64_MAX));
    host_forget(h);
    host_remove(h, MST_KIND_POD, "old");
    host_wait(h, 2);
    t_ok(t, mst_audit_would_pass(h->engine, h->engine->now_ns + 1));
    t_ok(t, !mst_audit_would_pass(h->engine, h->engine->now_ns + 301 * MST_NS_PER_S));
    host_wait(h, 2);
    t_int(t, host_count(h, "bind "), 0);
    host_wait(h, 300);
    t_int(t, host_count(h, "bind "), 1);
    host_free(h);
}

/* The first user is at the limit, so an equal job of the second needs a dry run of its own. */
static void test_jobs_of_two_users_are_not_alike(struct mst_test *t)
{
    struct host *h =
        start_with(2, QUEUE("a", 2, "userLimit: {cpu: 1}"), "Guarantee, withinTeam: ByAge");
    h->live = h->unchecked = true;
    host_restart(h);
    add(h, (struct pod){ "a-runs", .node = 1, .labels = "scheduling.muster/user: u" });
    add(h, (struct pod){ "a-ends", .node = 2, .labels = "scheduling.muster/user: w" });
    add(h, (struct pod){ "a-first", .labels = "scheduling.muster/user: u" });
    add(h, (struct pod){ "a-second", .labels = "scheduling.muster/user: v" });
    spoil_count(h, mst_pod_ref(host_pod(h, "a-second")));
    host_remove(h, MST_KIND_POD, "a-ends");
    host_wait(h, 2);
    t_int(t, host_count(h, "bind "), 0);
    host_wait(h, 300);
    t_ok(t, host_saw(h, "bind default/a-second n2") && host_count(h, "MissedRetry") == 1);
    host_free(h);
}

MST_TEST_MAIN(T(test_the_assertion_finds_a_job_and_rescues_none), T(test_a_parked_gang_is_rescued),
              T(test_one_pass_rescues_all_equal_pods_that_fit), T(test_a_stopped_job_is_rescued),
              T(test_a_pass_of_many_slices_reaches_the_last_job),
              T(test_jobs_of_two_users_are_not_alike))
