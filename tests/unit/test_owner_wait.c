/* How long pods wait for their owner, while the watch of its kind is open or refused. */
#include "api/availability.h"
#include "foreign_host.h"
#include "tap.h"

#define OF_JOB(uid)                                                                                \
    "ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train, uid: " uid                   \
    ", controller: true}]"
#define OF_JOB_SET "labels: {jobset.sigs.k8s.io/jobset-name: gone}, " OF_JOB("u")
#define REFUSES_JOBS "the API server refuses muster's watch of jobs.batch"

enum { WAIT_S = 30, LIMIT_S = 15 * 60 };

static void report(struct host *h, mst_kind kind, mst_api_state state)
{
    const struct mst_object object = mst_api_report(kind, state, &h->arena);
    host_send(h, MST_EVENT_SET, &object);
    host_run(h);
}

/* Two pods fit. */
static struct host *new_cluster(void)
{
    struct host *h = foreign_cluster(2);
    report(h, MST_KIND_JOB, MST_API_AVAILABLE);
    report(h, MST_KIND_JOB_SET, MST_API_AVAILABLE);
    return h;
}

static void add_job(struct host *h, const char *uid, int size, bool is_gang)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: batch/v1, kind: Job, metadata: {name: train, namespace: "
                       "default, uid: %s, annotations: {scheduling.muster/gang: '%s'}}, spec: "
                       "{parallelism: %d, completions: %d, template: {spec: {restartPolicy: Never, "
                       "containers: [{name: c, image: i}]}}}}",
                       uid, is_gang ? "true" : "false", size, size));
}

static void test_a_gang_stays_whole(struct mst_test *t)
{
    struct host *h = new_cluster();
    report(h, MST_KIND_JOB, MST_API_WATCH_REFUSED);
    foreign_pods(h, "abcd", OF_JOB("u"), "");
    t_str(t, foreign_after(h, 180), "");
    t_ok(t, host_count(h, "waiting up to 15 min for its owner, Job train: " REFUSES_JOBS) > 0);
    report(h, MST_KIND_JOB, MST_API_AVAILABLE);
    t_str(t, foreign_after(h, WAIT_S - 1), "");
    add_job(h, "u", 4, true);
    t_str(t, foreign_after(h, 600), "");
    foreign_node(h, "more", 2);
    t_str(t, foreign_after(h, 15), "abcd");
    host_free(h);
}

static void test_an_ordinary_job_starts_once_it_is_seen(struct mst_test *t)
{
    struct host *h = new_cluster();
    report(h, MST_KIND_JOB, MST_API_WATCH_REFUSED);
    foreign_pods(h, "a", OF_JOB("u"), "");
    t_str(t, foreign_after(h, 180), "");
    report(h, MST_KIND_JOB, MST_API_AVAILABLE);
    add_job(h, "u", 1, false);
    t_str(t, foreign_after(h, 0), "a");
    host_free(h);
}

static void test_jobs_that_are_known_do_not_wait(struct mst_test *t)
{
    for (int is_gang = 0; is_gang < 2; is_gang++) {
        struct host *h = new_cluster();
        add_job(h, "u", 2, is_gang);
        foreign_pods(h, "a", OF_JOB("u"), "");
        report(h, MST_KIND_JOB, MST_API_WATCH_REFUSED);
        foreign_pods(h, "b", OF_JOB("u"), "");
        t_str(t, foreign_after(h, 0), "ab");
        host_free(h);
    }
}

static void test_the_wait_begins_anew_after_a_refusal(struct mst_test *t)
{
    struct host *h = new_cluster();
    foreign_pods(h, "a", OF_JOB("u"), "");
    t_str(t, foreign_after(h, WAIT_S - 1), "");
    report(h, MST_KIND_JOB, MST_API_WATCH_REFUSED);
    t_str(t, foreign_after(h, 100), "");
    report(h, MST_KIND_JOB, MST_API_AVAILABLE);
    t_str(t, foreign_after(h, WAIT_S - 1), "");
    t_str(t, foreign_after(h, 1), "a");
    t_ok(t, host_count(h, "its owner, Job train, was not found") > 0);
    host_free(h);
}

static void test_a_lasting_refusal_costs_15_minutes(struct mst_test *t)
{
    struct host *h = new_cluster();
    report(h, MST_KIND_JOB, MST_API_WATCH_REFUSED);
    foreign_pods(h, "a", OF_JOB("u"), "");
    t_str(t, foreign_after(h, LIMIT_S - 1), "");
    t_str(t, foreign_after(h, 1), "a");
    t_ok(t, host_count(h, "not scheduled as a gang: " REFUSES_JOBS) > 0);
    host_free(h);
}

static void test_repeated_refusals_cost_no_more(struct mst_test *t)
{
    struct host *h = new_cluster();
    foreign_pods(h, "a", OF_JOB("u"), "");
    for (int waited_s = 0; waited_s < LIMIT_S; waited_s += 20) {
        report(h, MST_KIND_JOB, MST_API_WATCH_REFUSED);
        t_str(t, foreign_after(h, 10), "");
        report(h, MST_KIND_JOB, MST_API_AVAILABLE);
        t_str(t, foreign_after(h, 10), waited_s + 20 < LIMIT_S ? "" : "a");
    }
    host_free(h);
}

static void test_a_deleted_job_set_costs_30_seconds(struct mst_test *t)
{
    struct host *h = new_cluster();
    report(h, MST_KIND_JOB, MST_API_WATCH_REFUSED); /* The Job is not the owner that counts. */
    foreign_pods(h, "a", OF_JOB_SET, "");
    t_str(t, foreign_after(h, WAIT_S - 1), "");
    t_str(t, foreign_after(h, 1), "a");
    host_free(h);
}

static void test_a_wait_that_has_ended_stays_so(struct mst_test *t)
{
    struct host *h = new_cluster();
    foreign_pods(h, "abc", OF_JOB_SET, "");
    t_str(t, foreign_after(h, WAIT_S), "ab");
    report(h, MST_KIND_JOB_SET, MST_API_WATCH_REFUSED);
    foreign_node(h, "more", 1);
    t_str(t, foreign_after(h, 15), "abc");
    host_free(h);
}

static void test_a_larger_job_replaces_one_of_its_name(struct mst_test *t)
{
    struct host *h = new_cluster();
    add_job(h, "old", 2, true);
    report(h, MST_KIND_JOB, MST_API_WATCH_REFUSED);
    foreign_pods(h, "abcd", OF_JOB("new"), "");
    t_str(t, foreign_after(h, 180), "");
    report(h, MST_KIND_JOB, MST_API_AVAILABLE);
    add_job(h, "new", 4, true);
    t_str(t, foreign_after(h, 180), "");
    host_free(h);
}

static void test_a_refusal_retries_no_other_pod(struct mst_test *t)
{
    struct host *h = new_cluster();
    host_add(h, (struct host_pod_spec){ .name = "large", .cpu = "3" });
    host_wait(h, 20);
    t_int(t, host_count(h, "try default/large"), 1);
    report(h, MST_KIND_JOB, MST_API_WATCH_REFUSED);
    report(h, MST_KIND_JOB, MST_API_AVAILABLE);
    host_wait(h, 20);
    t_int(t, host_count(h, "try default/large"), 1);
    host_free(h);
}

MST_TEST_MAIN(T(test_a_gang_stays_whole), T(test_an_ordinary_job_starts_once_it_is_seen),
              T(test_jobs_that_are_known_do_not_wait), T(test_the_wait_begins_anew_after_a_refusal),
              T(test_a_lasting_refusal_costs_15_minutes), T(test_repeated_refusals_cost_no_more),
              T(test_a_deleted_job_set_costs_30_seconds), T(test_a_wait_that_has_ended_stays_so),
              T(test_a_larger_job_replaces_one_of_its_name), T(test_a_refusal_retries_no_other_pod))
