/* Victims lose their Job's finalizer before any is deleted, and get it back if they stay. */
#include "api/tracking.h"
#include "context/context.h"
#include "engine_helper.h"
#include "rules/rules.h"
#include "tap.h"

#define JOB                                                                                        \
    "apiVersion: batch/v1\nkind: Job\nmetadata: {name: j, uid: j}\n"                               \
    "spec: {parallelism: 2, completions: 2, backoffLimit: 0%s}\n"
#define OURS "status: 'True', reason: PreemptionByScheduler, message: 'default-scheduler: go'"

/* `mark` has the fields of its DisruptionTarget, or is NULL. */
static void member(struct host *h, int index, int version, bool tracked, const char *mark)
{
    host_apply(h, mst_arena_printf(
                      &h->arena,
                      "apiVersion: v1\nkind: Pod\nmetadata:\n  name: j%d\n  resourceVersion: '%d'\n"
                      "  finalizers: [%s]\n  ownerReferences: [{apiVersion: batch/v1, kind: Job, "
                      "name: j, uid: j, controller: true}]\n"
                      "spec: {nodeName: n1, containers: [{name: c, image: i, resources: "
                      "{requests: {cpu: 1}}}]}\nstatus: {conditions: [%s%s%s]}\n",
                      index, version, tracked ? MST_JOB_FINALIZER : "",
                      mark ? "{type: DisruptionTarget, " : "", mark ? mark : "", mark ? "}" : "")
                      .p);
}

static struct host *running(const char *config, const char *gates)
{
    struct host *h = host_with(false, config, gates);
    h->rehearses = true;
    host_restart(h);
    host_node(h, "n1", "cpu: 2", NULL);
    host_apply(h, mst_arena_printf(&h->arena, JOB, "").p);
    member(h, 0, 10, true, NULL);
    member(h, 1, 11, true, NULL);
    host_run(h);
    return h;
}

/* Both patches are in flight, and the watch shows their result. */
static struct host *untracking(const char *gates)
{
    struct host *h = running(NULL, gates);
    host_add(h, (struct host_pod_spec){ .name = "high", .cpu = "2", .priority = 9 });
    host_run(h);
    member(h, 0, 20, false, OURS);
    member(h, 1, 21, false, OURS);
    host_run(h);
    return h;
}

static void fail(struct host *h, uint64_t id, bool refused)
{
    const struct mst_event event = { .kind = MST_EVENT_EFFECT_FAILED,
                                     .effect_id = id,
                                     .survives = refused,
                                     .reason = MST_STR("no") };
    mst_engine_event(h->engine, &event, h->now);
    host_run(h);
}

static void pass(struct host *h, uint64_t id)
{
    host_answer(h, id, NULL);
    host_run(h);
}

static void pass_both(struct host *h)
{
    const uint64_t last = h->last_tracking;
    pass(h, last - 1);
    pass(h, last);
}

static void test_none_is_deleted_before_all_are_untracked(struct mst_test *t)
{
    static const char *const gates[] = { NULL, "SchedulerAsyncPreemption=false" };
    for (size_t i = 0; i < MST_COUNT(gates); i++) {
        struct host *h = untracking(gates[i]);
        t_ok(t, host_saw(h, "untrack default/j0 at 10 PreemptionByScheduler"));
        t_ok(t, host_saw(h, "untrack default/j1 at 11 PreemptionByScheduler"));
        pass(h, h->last_tracking - 1);
        host_wait(h, 20);
        t_int(t, host_count(h, "evict default/"), 0);
        pass(h, h->last_tracking);
        host_wait(h, 20);
        /* The deletions come without a second patch. */
        t_ok(t, host_saw(h, "evict default/j0") && host_saw(h, "evict default/j1"));
        t_int(t, host_count(h, "\ntrack "), 0);
        host_free(h);
    }
}

static void test_a_refused_removal_falls_back_to_the_plain_eviction(struct mst_test *t)
{
    struct host *h = running(NULL, NULL);
    host_add(h, (struct host_pod_spec){ .name = "high", .cpu = "2", .priority = 9 });
    host_run(h);
    fail(h, h->last_tracking - 1, true);
    fail(h, h->last_tracking, true);
    t_ok(t, host_saw(h, "evict default/j0 DisruptionTarget: *"));
    t_ok(t, host_saw(h, "evict default/j1 DisruptionTarget: *"));
    t_int(t, host_count(h, "EvictionRefused"), 0);
    host_free(h);
}

static void test_an_outage_deletes_nothing_and_restores_all(struct mst_test *t)
{
    struct host *h = untracking(NULL);
    const uint64_t last = h->last_tracking;
    pass(h, last - 1);
    fail(h, last, false);
    t_int(t, host_count(h, "evict default/"), 0);
    t_ok(t, host_saw(h, "track default/j0 at 20 Spared"));
    t_ok(t, host_saw(h, "track default/j1 at 21 Spared"));
    t_int(t, host_count(h, " with its condition"), 1);
    host_free(h);
}

static void test_a_refused_deletion_restores_the_finalizer_until_it_shows(struct mst_test *t)
{
    struct host *h = untracking(NULL);
    h->evictions = HOST_BINDS_FAIL;
    pass_both(h);
    t_int(t, host_count(h, "\ntrack "), 2);
    /* No other patch may withdraw the mark. */
    t_int(t, host_count(h, "default/j0 False Spared"), 0);
    member(h, 0, 30, true, "status: 'False', reason: Spared");
    host_wait(h, 25);
    t_int(t, host_count(h, "\ntrack default/j0"), 1);
    t_int(t, host_count(h, "\ntrack default/j1 at 21"), 3);
    member(h, 1, 31, false, OURS);
    host_run(h);
    t_ok(t, host_saw(h, "track default/j1 at 31 Spared"));
    host_free(h);
}

static void test_victims_are_restored_if_the_preemptor_leaves_meanwhile(struct mst_test *t)
{
    struct host *h = untracking(NULL);
    host_remove(h, MST_KIND_POD, "high");
    pass_both(h);
    t_int(t, host_count(h, "evict default/"), 0);
    t_int(t, host_count(h, "\ntrack "), 2);
    host_free(h);
}

static void test_a_new_leader_restores_only_what_muster_has_untracked(struct mst_test *t)
{
    static const struct {
        const char *name, *mark, *job;
        int restored;
    } cases[] = {
        { "our mark", OURS, "", 1 },
        { "Kubernetes has reset the mark", "status: 'False'", "", 1 },
        { "no mark", NULL, "", 0 },
        { "restored before", "status: 'False', reason: Spared", "", 0 },
        { "a drain", "status: 'True', reason: EvictionByEvictionAPI", "", 0 },
        { "another muster", "status: 'True', reason: PreemptionByScheduler, message: 'm: go'", "",
          0 },
        { "suspended", OURS, ", suspend: true", 0 },
        { "another controller", OURS, ", managedBy: example.com/other", 0 },
    };
    const char *config =
        "apiVersion: kubescheduler.config.k8s.io/v1\n"
        "kind: KubeSchedulerConfiguration\n"
        "profiles: [{pluginConfig: [{name: GangScheduling, args: {evictions: []}}]}]";
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].name);
        struct host *h = running(config, NULL);
        host_apply(h, mst_arena_printf(&h->arena, JOB, cases[i].job).p);
        member(h, 0, 20, false, cases[i].mark);
        host_restart(h);
        host_forget(h);
        host_run(h);
        t_int(t, host_count(h, "track default/j0 at 20 Spared"), cases[i].restored);
        t_int(t, host_count(h, "track "), cases[i].restored);
        host_free(h);
    }
}

static void test_a_pod_that_has_ended_gets_nothing_back(struct mst_test *t)
{
    struct host *h = untracking(NULL);
    host_get(h, MST_KIND_POD, "j0")->u.pod.status.phase = mst_sym_of(h->syms, MST_STR("Succeeded"));
    host_update(h, MST_KIND_POD, "j0");
    host_delete(h, "j1");
    host_remove(h, MST_KIND_POD, "high");
    host_restart(h);
    host_wait(h, 30);
    t_int(t, host_count(h, "\ntrack "), 0);
    host_free(h);
}

static void test_a_pod_without_the_finalizer_or_a_known_job_goes_as_before(struct mst_test *t)
{
    for (int known = 0; known < 2; known++) {
        struct host *h = running(NULL, NULL);
        if (!known)
            host_remove(h, MST_KIND_JOB, "j");
        member(h, 0, 12, !known, NULL);
        member(h, 1, 13, !known, NULL);
        host_add(h, (struct host_pod_spec){ .name = "high", .cpu = "2", .priority = 9 });
        host_run(h);
        t_int(t, host_count(h, "track "), 0);
        t_int(t, host_count(h, " DisruptionTarget: "), 2);
        host_free(h);
    }
}

static void test_a_victim_of_a_suspended_job_is_untracked(struct mst_test *t)
{
    struct host *h = running(NULL, NULL);
    host_apply(h, mst_arena_printf(&h->arena, JOB, ", suspend: true").p);
    host_add(h, (struct host_pod_spec){ .name = "high", .cpu = "2", .priority = 9 });
    host_run(h);
    t_int(t, host_count(h, "untrack default/j"), 2);
    t_int(t, host_count(h, "evict default/"), 0);
    host_free(h);
}

static void test_a_victim_that_waits_for_its_volume_is_not_bound_meanwhile(struct mst_test *t)
{
    struct host *h = running(NULL, NULL);
    host_remove(h, MST_KIND_POD, "j1");
    host_apply(h,
               "kind: StorageClass\napiVersion: storage.k8s.io/v1\nmetadata: {name: late}\n"
               "provisioner: d\nvolumeBindingMode: WaitForFirstConsumer\n---\n"
               "kind: PersistentVolumeClaim\napiVersion: v1\nmetadata: {name: data}\n"
               "spec: {storageClassName: late}\n---\n"
               "apiVersion: v1\nkind: Pod\nmetadata:\n  name: j1\n  resourceVersion: '12'\n"
               "  finalizers: [" MST_JOB_FINALIZER "]\n  ownerReferences: [{apiVersion: batch/v1, "
               "kind: Job, name: j, uid: j, controller: true}]\n"
               "spec:\n  containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]\n"
               "  volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]\n");
    host_run(h);
    t_ok(t, host_saw(h, "update data"));
    host_add(h, (struct host_pod_spec){ .name = "high", .cpu = "2", .priority = 9 });
    host_run(h);
    t_int(t, host_count(h, "untrack default/"), 1);
    t_int(t, host_count(h, "event default/j1 Preempted"), 1);
    pass(h, h->last_tracking);
    t_int(t, host_count(h, "evict default/j0"), 1);
    t_int(t, host_count(h, "evict default/j1"), 0);
    t_int(t, host_count(h, "event default/j1 Preempted"), 1);
    host_free(h);
}

static void test_a_victim_that_has_ended_is_not_deleted(struct mst_test *t)
{
    struct host *h = untracking(NULL);
    const struct mst_event ended = { .kind = MST_EVENT_EFFECT_DONE,
                                     .effect_id = h->last_tracking - 1,
                                     .gone = true };
    mst_engine_event(h->engine, &ended, h->now);
    pass(h, h->last_tracking);
    host_wait(h, 20);
    t_int(t, host_count(h, "evict default/"), 1);
    t_int(t, host_count(h, "untrack default/"), 2);
    t_int(t, host_count(h, "\ntrack "), 0);
    host_free(h);
}

static void test_a_refused_fallback_leaves_the_mark_of_an_untracked_pod(struct mst_test *t)
{
    struct host *h = untracking(NULL);
    const uint64_t last = h->last_tracking;
    h->evictions = HOST_BINDS_HANG;
    fail(h, last - 1, true);
    fail(h, last, true);
    t_int(t, host_count(h, "evict default/"), 1);
    fail(h, h->last_eviction, true);
    t_int(t, host_count(h, "default/j0 False Spared"), 0);
    host_free(h);
}

static void test_an_old_mark_is_renewed(struct mst_test *t)
{
    struct host *h = running(NULL, NULL);
    member(h, 0, 12, true, OURS ", lastTransitionTime: '1970-01-01T00:00:01Z'");
    host_wait(h, 100);
    host_add(h, (struct host_pod_spec){ .name = "high", .cpu = "2", .priority = 9 });
    int renewed = 0;
    while (host_step(h))
        MST_EACH_ITEM (e, h->out.list)
            renewed += e->kind == MST_EFFECT_TRACKING &&
                       e->condition.last_transition.unix_s == h->now / HOST_SECOND;
    t_int(t, renewed, 2);
    host_free(h);
}

static void test_a_second_eviction_does_not_prolong_the_untracking(struct mst_test *t)
{
    struct host *h = untracking(NULL);
    const uint64_t last = h->last_tracking;
    host_wait(h, 30);
    host_forget(h);
    host_add(h, (struct host_pod_spec){ .name = "higher", .cpu = "2", .priority = 20 });
    host_wait(h, 5);
    t_int(t, host_count(h, "rehearse default/"), 2);
    t_int(t, host_count(h, "track default/"), 0);
    pass(h, last - 1);
    fail(h, last, false);
    t_int(t, host_count(h, "\ntrack default/"), 2);
    host_wait(h, 2);
    t_int(t, host_count(h, "untrack default/"), 2);
    host_free(h);
}

#define OPEN_ENDED                                                                                 \
    "apiVersion: batch/v1\nkind: Job\nmetadata: {name: j, uid: j}\nspec: {parallelism: 3}\n"

/* The first victim has ended before its patch arrived. */
static struct host *ended_meanwhile(const char *job, const char *body)
{
    struct host *h = untracking(NULL);
    host_apply(h, job);
    const struct mst_event ended = { .kind = MST_EVENT_EFFECT_DONE,
                                     .effect_id = h->last_tracking - 1,
                                     .gone = true,
                                     .body = mst_str_of(body) };
    host_remove(h, MST_KIND_POD, "j0");
    mst_engine_event(h->engine, &ended, h->now);
    pass(h, h->last_tracking);
    return h;
}

static void test_a_victims_success_restores_the_others_before_they_go(struct mst_test *t)
{
    struct host *h = ended_meanwhile(OPEN_ENDED, MST_ANSWER_SUCCEEDED);
    t_ok(t, host_saw(h, "retrack default/j1 at 21 PreemptionByScheduler"));
    host_wait(h, 20);
    t_int(t, host_count(h, "evict default/"), 0);
    pass(h, h->last_tracking);
    t_int(t, host_count(h, "evict default/j1"), 1);
    t_int(t, host_count(h, "retrack "), 1);
    host_free(h);
}

static void test_a_failure_or_completions_restore_nothing(struct mst_test *t)
{
    for (int failed = 0; failed < 2; failed++) {
        struct host *h =
            failed ? ended_meanwhile(OPEN_ENDED, "")
                   : ended_meanwhile("apiVersion: batch/v1\nkind: Job\nmetadata: {name: j, uid: "
                                     "j}\nspec: {parallelism: 2, completions: 2}\n",
                                     MST_ANSWER_SUCCEEDED);
        t_int(t, host_count(h, "retrack "), 0);
        t_int(t, host_count(h, "evict default/j1"), 1);
        host_free(h);
    }
}

static void test_another_pods_success_restores_all(struct mst_test *t)
{
    struct host *h = untracking(NULL);
    host_apply(h, OPEN_ENDED "status: {succeeded: 1}\n");
    pass_both(h);
    t_int(t, host_count(h, "retrack default/"), 2);
    t_int(t, host_count(h, "evict default/"), 0);
    pass_both(h);
    t_int(t, host_count(h, "evict default/"), 2);
    host_free(h);
}

static void test_the_success_of_a_pod_that_a_suspension_deletes_is_none(struct mst_test *t)
{
    for (int tracked = 0; tracked < 2; tracked++) {
        struct host *h = running(NULL, NULL);
        host_apply(h, OPEN_ENDED);
        host_apply(h, mst_arena_printf(
                          &h->arena,
                          "apiVersion: v1\nkind: Pod\nmetadata:\n  name: old\n  finalizers: [%s]\n"
                          "  deletionTimestamp: '1970-01-01T00:00:30Z'\n"
                          "  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: j, "
                          "controller: true}]\nspec: {nodeName: n1, containers: [{name: c, image: "
                          "i}]}\nstatus: {phase: Succeeded}\n",
                          tracked ? MST_JOB_FINALIZER : "")
                          .p);
        host_add(h, (struct host_pod_spec){ .name = "high", .cpu = "2", .priority = 9 });
        host_run(h);
        t_int(t, host_count(h, "untrack default/"), tracked ? 0 : 2);
        host_free(h);
    }
}

static void test_only_a_refusal_lets_an_unrestored_victim_go(struct mst_test *t)
{
    for (int refused = 0; refused < 2; refused++) {
        struct host *h = ended_meanwhile(OPEN_ENDED, MST_ANSWER_SUCCEEDED);
        fail(h, h->last_tracking, refused);
        if (!refused)
            pass(h, h->last_rehearsal);
        host_wait(h, 20);
        t_int(t, host_count(h, "evict default/j1"), refused);
        t_int(t, host_count(h, "retrack default/j1"), refused ? 1 : 2); /* by the next eviction */
        host_free(h);
    }
}

static void test_a_victim_without_grace_gets_a_second(struct mst_test *t)
{
#define STARTED "startTime: '1970-01-01T00:00:01Z'"
#define BY_CODE                                                                                    \
    ", podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [137]}}]}"
    static const struct {
        const char *name, *status, *ready, *job;
        int grace_s;
        bool upstream, off, gets;
    } cases[] = {
        { "no grace", STARTED, "True", "", .gets = true },
        { "without the rule", STARTED, "True", "", .off = true },
        { "profile upstream", STARTED, "True", "", .upstream = true },
        { "its own grace", STARTED, "True", "", .grace_s = 30 },
        { "no kubelet has started it", "", "True", "", .gets = false },
        { "its node has died", STARTED, "Unknown", "", .gets = false },
        { "its exit code would fail the Job", STARTED, "True", BY_CODE, .gets = false },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].name);
        struct host *h = host_with(cases[i].upstream, NULL, NULL);
        h->rehearses = true;
        host_restart(h);
        h->engine->cluster.rules->off = (uint64_t)cases[i].off << MST_RULE_victim_gets_a_second;
        host_apply(h, mst_arena_printf(&h->arena, JOB, cases[i].job).p);
        host_apply(h,
                   mst_arena_printf(
                       &h->arena,
                       "apiVersion: v1\nkind: Node\nmetadata: {name: n1}\nstatus: {allocatable: "
                       "{cpu: 1, pods: 9}, conditions: [{type: Ready, status: '%s'}]}\n---\n"
                       "apiVersion: v1\nkind: Pod\nmetadata:\n  name: j0\n  resourceVersion: '9'\n"
                       "  finalizers: [" MST_JOB_FINALIZER "]\n  ownerReferences: [{apiVersion: "
                       "batch/v1, kind: Job, name: j, uid: j, controller: true}]\n"
                       "spec: {nodeName: n1, terminationGracePeriodSeconds: %d, containers: "
                       "[{name: c, image: i, resources: {requests: {cpu: 1}}}]}\nstatus: {%s}\n",
                       cases[i].ready, cases[i].grace_s, cases[i].status)
                       .p);
        host_add(h, (struct host_pod_spec){ .name = "high", .cpu = "1", .priority = 9 });
        host_run(h);
        if (!cases[i].upstream)
            pass(h, h->last_tracking);
        t_int(t, host_count(h, "evict default/j0"), 1);
        t_int(t, host_count(h, "evict default/j0 within 1s"), cases[i].gets);
        host_free(h);
    }
}

MST_TEST_MAIN(T(test_none_is_deleted_before_all_are_untracked),
              T(test_a_refused_removal_falls_back_to_the_plain_eviction),
              T(test_an_outage_deletes_nothing_and_restores_all),
              T(test_a_refused_deletion_restores_the_finalizer_until_it_shows),
              T(test_victims_are_restored_if_the_preemptor_leaves_meanwhile),
              T(test_a_new_leader_restores_only_what_muster_has_untracked),
              T(test_a_pod_that_has_ended_gets_nothing_back),
              T(test_a_pod_without_the_finalizer_or_a_known_job_goes_as_before),
              T(test_a_victim_of_a_suspended_job_is_untracked),
              T(test_a_victim_that_waits_for_its_volume_is_not_bound_meanwhile),
              T(test_a_victim_that_has_ended_is_not_deleted),
              T(test_a_refused_fallback_leaves_the_mark_of_an_untracked_pod),
              T(test_an_old_mark_is_renewed),
              T(test_a_second_eviction_does_not_prolong_the_untracking),
              T(test_a_victims_success_restores_the_others_before_they_go),
              T(test_a_failure_or_completions_restore_nothing),
              T(test_another_pods_success_restores_all),
              T(test_the_success_of_a_pod_that_a_suspension_deletes_is_none),
              T(test_only_a_refusal_lets_an_unrestored_victim_go),
              T(test_a_victim_without_grace_gets_a_second))
