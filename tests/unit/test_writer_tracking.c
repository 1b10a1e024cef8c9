/* The patches that remove and restore a Job's finalizer. */
#include "writer_helper.h"

#define POD(meta, phase)                                                                           \
    "{\"metadata\":{" meta ",\"resourceVersion\":\"8\"},\"status\":{\"phase\":\"" phase "\"}}"
#define FINALIZERS "finalizers\":[\"batch.kubernetes.io/job-tracking\"]}"

static void want(struct rig *r, uint64_t id, mst_tracking change)
{
    struct mst_effect e = rig_evict(id, "p", "go");
    e.kind = MST_EFFECT_TRACKING;
    e.tracking = change;
    e.version = 7;
    rig_want(r, e);
}

static void begin(struct rig *r, mst_tracking change)
{
    rig_start(r, (struct mst_writer_options){ 0 });
    want(r, 1, change);
}

static void test_the_removal_is_one_conditional_patch_with_the_mark(struct mst_test *t)
{
    struct rig r;
    begin(&r, MST_UNTRACK);
    t_has(t, &r, 0, "/pods/p/status");
    t_has(t, &r, 0, "\"resourceVersion\":\"7\",\"$deleteFromPrimitiveList/" FINALIZERS);
    t_has(t, &r, 0, "\"type\":\"DisruptionTarget\"");
    rig_reply(&r, 0, 200, "");
    t_answers(t, &r, "done 1\n");
    t_int(t, r.client.sent.n, 1);
    rig_stop(&r, t);
}

static void test_after_a_conflict_only_a_running_pod_is_patched(struct mst_test *t)
{
    static const char *const over[] = {
        POD("\"uid\":\"u\"", "Succeeded"),
        POD("\"uid\":\"u\"", "Failed"),
        POD("\"uid\":\"other\"", "Running"),
        POD("\"uid\":\"u\",\"deletionTimestamp\":\"2026-06-01T00:00:00Z\"", "Running"),
    };
    struct rig r;
    for (size_t i = 0; i < MST_COUNT(over); i++) {
        t_case(t, over[i]);
        begin(&r, MST_UNTRACK);
        rig_reply(&r, 0, 409, "the object has been modified");
        t_has(t, &r, 1, "GET ");
        rig_body(&r, 1, over[i]);
        t_answers(t, &r, i ? "done 1 gone\n" : "done 1 gone succeeded\n");
        t_int(t, r.client.sent.n, 2);
        rig_stop(&r, t);
    }
    t_case(t, "running");
    begin(&r, MST_UNTRACK);
    rig_reply(&r, 0, 409, "the object has been modified");
    rig_body(&r, 1, POD("\"uid\":\"u\"", "Running"));
    t_has(t, &r, 2, "\"resourceVersion\":\"8\",\"$deleteFromPrimitiveList/");
    rig_stop(&r, t);
}

static void test_a_restoration_is_never_repeated_on_another_version(struct mst_test *t)
{
    struct rig r;
    begin(&r, MST_TRACK);
    t_has(t, &r, 0, "\"resourceVersion\":\"7\",\"" FINALIZERS);
    rig_reply(&r, 0, 409, "the object has been modified");
    t_answers(t, &r, "done 1\n");
    t_int(t, r.client.sent.n, 1);
    rig_stop(&r, t);
}

static void test_a_restoration_before_a_deletion_is_repeated(struct mst_test *t)
{
    struct rig r;
    begin(&r, MST_RETRACK);
    rig_reply(&r, 0, 409, "the object has been modified");
    rig_body(&r, 1, POD("\"uid\":\"u\"", "Running"));
    t_has(t, &r, 2, "\"resourceVersion\":\"8\",\"" FINALIZERS);
    rig_body(&r, 2, "{\"metadata\":{\"" FINALIZERS "}");
    t_answers(t, &r, "done 1\n");
    rig_stop(&r, t);
}

static void test_restorations_that_fail_hold_up_no_removal(struct mst_test *t)
{
    struct rig r;
    begin(&r, MST_TRACK);
    want(&r, 2, MST_TRACK);
    want(&r, 3, MST_UNTRACK);
    rig_reply(&r, 0, 504, "timeout");
    rig_wait(&r, 2);
    t_has(t, &r, 1, "\"$deleteFromPrimitiveList/" FINALIZERS);
    rig_reply(&r, 1, 200, "");
    t_answers(t, &r, "failed 1: timeout\ndone 3\n");
    t_int(t, r.client.sent.n, 2);
    rig_stop(&r, t);
}

static bool refused;

static void note_refusal(void *ctx, const struct mst_event *event)
{
    refused = event->survives;
    rig_take_answer(ctx, event);
}

static void test_only_a_verdict_of_the_server_is_a_refusal(struct mst_test *t)
{
    static const struct {
        int status;
        uint32_t requests;
        bool refused;
    } cases[] = {
        { 403, 1, true }, { 422, 1, true }, { 401, 1, false }, { 429, 3, false }, { 500, 3, false }
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct rig r;
        begin(&r, MST_UNTRACK);
        r.writer->options.answer = note_refusal;
        for (uint32_t k = 0; k < cases[i].requests; k++) {
            rig_wait(&r, k + 1);
            rig_reply(&r, k, cases[i].status, "no");
        }
        t_answers(t, &r, "failed 1: no\n");
        t_bool(t, refused, cases[i].refused);
        rig_stop(&r, t);
    }
}

static void test_a_removal_that_is_ignored_is_a_refusal(struct mst_test *t)
{
    for (int kept = 0; kept < 2; kept++) {
        struct rig r;
        begin(&r, MST_UNTRACK);
        r.writer->options.answer = note_refusal;
        rig_body(&r, 0,
                 kept ? "{\"metadata\":{\"" FINALIZERS "}"
                      : POD("\"finalizers\":[\"other\"]", "Running"));
        t_answers(t, &r,
                  kept ? "failed 1: it has accepted the patch, but kept the finalizer\n"
                       : "done 1\n");
        t_bool(t, refused, kept);
        rig_stop(&r, t);
    }
}

static void test_a_deletion_names_only_a_grace_period_of_its_own(struct mst_test *t)
{
    for (int32_t grace_s = 0; grace_s < 2; grace_s++) {
        struct rig r;
        struct mst_effect e = rig_evict(1, "p", "go");
        e.condition_set = false;
        e.grace_s = grace_s;
        rig_start(&r, (struct mst_writer_options){ 0 });
        rig_want(&r, e);
        t_has(t, &r, 0, grace_s ? "\"v1\",\"gracePeriodSeconds\":1," : "\"v1\",\"preconditions\"");
        rig_stop(&r, t);
    }
}

static void test_no_victim_waits_long_for_retries(struct mst_test *t)
{
    static const struct {
        mst_effect_kind kind;
        mst_tracking tracking;
        const char *answers;
    } cases[] = { { MST_EFFECT_TRACKING, MST_UNTRACK, "failed 1: busy\n" },
                  { MST_EFFECT_EVICT, MST_UNTRACK, "failed 1: busy\n" },
                  { MST_EFFECT_EVICT, MST_TRACKING_STAYS, "" } };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct rig r;
        struct mst_effect e = rig_evict(1, "p", "go");
        struct mst_reply busy = rig_status(429, "busy");
        e.kind = cases[i].kind;
        e.tracking = cases[i].tracking;
        e.condition_set = e.kind == MST_EFFECT_TRACKING;
        busy.retry_after_s = 20;
        rig_start(&r, (struct mst_writer_options){ 0 });
        rig_want(&r, e);
        rig_answer(&r, 0, &busy);
        t_answers(t, &r, cases[i].answers);
        rig_stop(&r, t);
    }
}

MST_TEST_MAIN(T(test_the_removal_is_one_conditional_patch_with_the_mark),
              T(test_after_a_conflict_only_a_running_pod_is_patched),
              T(test_a_restoration_is_never_repeated_on_another_version),
              T(test_restorations_that_fail_hold_up_no_removal),
              T(test_only_a_verdict_of_the_server_is_a_refusal),
              T(test_a_restoration_before_a_deletion_is_repeated),
              T(test_a_removal_that_is_ignored_is_a_refusal),
              T(test_a_deletion_names_only_a_grace_period_of_its_own),
              T(test_no_victim_waits_long_for_retries))
