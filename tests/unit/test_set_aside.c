/* A job that has crashed the scheduler: what it may not do, what it says, and how it comes back. */
#include "api/refusal.h"
#include "context/context.h"
#include "engine/set_aside.h"
#include "engine/whereabouts.h"
#include "engine_helper.h"
#include "tap.h"

#define RELEASING                                                                                  \
    "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"               \
    "profiles: [{pluginConfig: [{name: GangScheduling, args: {releaseBrokenAfter: 1m}}]}]\n"

enum { ASIDE_S = 900 };

static struct mst_whereabouts whereabouts_of(struct host *h, const char *pod)
{
    mst_focus_on(h->engine, mst_pod_ref(host_pod(h, pod)));
    return mst_engine_whereabouts(h->engine);
}

/* Replaces the engine by one that has this note. */
static void restart_with(struct host *h, const struct mst_aside *jobs, size_t count)
{
    const struct mst_map_entry *e;
    mst_engine_free(h->engine);
    host_start(h);
    for (size_t i = 0; i < count; i++)
        mst_engine_event(h->engine, &(struct mst_event){ MST_EVENT_SET_ASIDE, .aside = &jobs[i] },
                         h->now);
    for (uint32_t at = 0; mst_map_next(&h->objects, &at, &e);)
        host_send(h, MST_EVENT_SET, (const struct mst_object *)(uintptr_t)e->value);
    host_forget(h);
}

static void crash_on(struct host *h, const char *pod, bool unread)
{
    struct mst_aside job = whereabouts_of(h, pod).job;
    job.until_ns = h->now + ASIDE_S * HOST_SECOND;
    job.unread = unread;
    restart_with(h, &job, 1);
}

static void add_owned(struct host *h, const char *name, const char *owner, const char *spec)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "apiVersion: v1\nkind: Pod\nmetadata: {name: %s, namespace: "
                                   "default, ownerReferences: [{apiVersion: x.io/v1, kind: Sweep, "
                                   "name: %s, uid: of-%s, controller: true}]}\nspec: {%s"
                                   "containers: [{name: c, image: i}]}\n",
                                   name, owner, name, spec)
                      .p);
}

static void add_pair(struct host *h, int priority)
{
    host_gang(h, "g", 2, priority ? "priorityClassName: p7" : NULL);
    host_add(h, (struct host_pod_spec){ .name = "a", .group = "g", .priority = priority });
    host_add(h, (struct host_pod_spec){ .name = "b", .group = "g", .priority = priority });
}

static void test_a_timer_brings_the_job_back(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 4", NULL);
    add_pair(h, 0);
    crash_on(h, "a", false);
    host_add(h, (struct host_pod_spec){ .name = "later" });
    host_wait(h, ASIDE_S - 1);
    t_ok(t, host_saw(h, "bind default/later n1"));
    t_int(t, host_count(h, "try default/g"), 0);
    t_int(t, host_count(h, "pod default/"), 2);
    t_ok(t, host_saw(h, "pod default/b SetAside: muster crashed while it worked on this job, *"));
    t_ok(t, host_saw(h, "group default/g False SetAside: *"));
    t_int(t, host_count(h, "event default/g"), 1);
    t_int(t, mst_set_aside_count(h->engine), 1);
    host_wait(h, 1);
    t_ok(t, host_saw(h, "bind default/a n1") && host_saw(h, "bind default/b n1"));
    t_int(t, mst_set_aside_count(h->engine), 0);
    host_free(h);
}

static void test_a_process_without_the_note_tries_the_job(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 4", NULL);
    add_pair(h, 0);
    crash_on(h, "a", false);
    host_wait(h, 60);
    host_restart(h);
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a n1"));
    host_free(h);
}

static void test_the_time_of_a_standby_runs_too(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 4", NULL);
    add_pair(h, 0);
    crash_on(h, "a", false);
    t_int(t, mst_set_aside_count(h->engine), 0);
    h->now += ASIDE_S * HOST_SECOND;
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a n1"));
    t_int(t, host_count(h, "SetAside"), 0);
    host_free(h);
}

static void test_new_pods_of_the_job_count(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 4", NULL);
    add_owned(h, "first", "bad", "schedulingGroup: {podGroupName: g}, ");
    crash_on(h, "first", false);
    host_run(h);
    host_remove(h, MST_KIND_POD, "first");
    t_int(t, mst_set_aside_count(h->engine), 0);
    host_gang(h, "g", 1, NULL);
    add_owned(h, "again", "bad", "");
    add_owned(h, "member", "other", "schedulingGroup: {podGroupName: g}, ");
    add_owned(h, "stranger", "other", "");
    host_wait(h, 60);
    t_int(t, host_count(h, "bind "), 1);
    t_ok(t, host_saw(h, "bind default/stranger n1"));
    t_ok(t, host_saw(h, "pod default/again SetAside: *"));
    t_ok(t, host_saw(h, "pod default/member SetAside: *"));
    host_free(h);
}

static void test_a_preemptor_loses_its_nomination(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 2", NULL);
    host_add(h, (struct host_pod_spec){ .name = "low", .cpu = "2", .more = "nodeName: n1" });
    add_pair(h, 7);
    host_wait(h, 1);
    t_ok(t, host_get(h, MST_KIND_POD, "a")->u.pod.status.nominated_node_name != MST_SYM_NONE);
    host_remove(h, MST_KIND_POD, "low");
    host_add(h, (struct host_pod_spec){ .name = "later", .cpu = "2" });
    crash_on(h, "a", false);
    host_run(h);
    t_ok(t, host_saw(h, "bind default/later n1"));
    t_ok(t, host_get(h, MST_KIND_POD, "a")->u.pod.status.nominated_node_name == MST_SYM_NONE);
    host_wait(h, ASIDE_S - 1);
    t_ok(t, !host_get(h, MST_KIND_POD, "later")->u.meta.deleted.set);
    host_wait(h, 1);
    t_ok(t, host_get(h, MST_KIND_POD, "later")->u.meta.deleted.set);
    host_free(h);
}

static void test_a_stored_reservation_ends(struct mst_test *t)
{
    for (int aside = 0; aside < 2; aside++) {
        struct host *h = host_new(false);
        host_node(h, "n1", "cpu: 2", NULL);
        host_add(h, (struct host_pod_spec){ .name = "first" });
        host_run(h);
        add_pair(h, 0);
        host_wait(h, 400);
        if (aside)
            crash_on(h, "a", false);
        else
            host_restart(h);
        host_run(h);
        host_add(h, (struct host_pod_spec){ .name = "later" });
        host_wait(h, 5);
        t_int(t, host_saw(h, "bind default/later n1"), aside);
        host_free(h);
    }
}

/* The host keeps only the last condition of a group. */
static void say_started(struct host *h)
{
    mst_conditions *conditions = &host_get(h, MST_KIND_POD_GROUP, "g")->u.group.conditions;
    struct mst_condition *both = MST_NEW_N(&h->arena, struct mst_condition, 2);
    both[0] = conditions->v[0];
    both[1] = (struct mst_condition){ .type = MST_STR("PodGroupInitiallyScheduled"),
                                      .status = MST_STR("True") };
    *conditions = (mst_conditions){ both, 2 };
}

static void test_a_broken_gang_keeps_its_pods_and_no_node(struct mst_test *t)
{
    for (int lost_before = 0; lost_before < 2; lost_before++) {
        struct host *h = host_with(false, RELEASING, NULL);
        host_node(h, "n1", "cpu: 2", NULL);
        add_pair(h, 0);
        host_wait(h, 600);
        if (lost_before) {
            host_remove(h, MST_KIND_POD, "b");
            host_wait(h, 5);
            t_int(t, h->engine->cluster.restart_holds, 1);
            say_started(h);
        }
        crash_on(h, "a", false);
        host_run(h);
        if (!lost_before)
            host_remove(h, MST_KIND_POD, "b");
        host_add(h, (struct host_pod_spec){ .name = "later" });
        host_run(h);
        t_ok(t, host_saw(h, "bind default/later n1"));
        host_wait(h, ASIDE_S - 1);
        t_ok(t, !host_get(h, MST_KIND_POD, "a")->u.meta.deleted.set);
        host_wait(h, 120);
        t_ok(t, host_get(h, MST_KIND_POD, "a")->u.meta.deleted.set);
        host_free(h);
    }
}

static void test_a_running_gang_has_holds_again_afterwards(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 2", NULL);
    add_pair(h, 0);
    host_wait(h, 600);
    crash_on(h, "a", false);
    host_wait(h, ASIDE_S + 60);
    t_ok(t, host_saw(h, "event default/g SetAside: *"));
    host_remove(h, MST_KIND_POD, "b");
    host_run(h);
    t_int(t, h->engine->cluster.restart_holds, 1);
    host_free(h);
}

/* Otherwise a tenant could protect a job by crashing the scheduler. */
static void test_running_pods_can_be_victims(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 2", NULL);
    add_pair(h, 0);
    host_wait(h, 600);
    crash_on(h, "a", false);
    host_add(h, (struct host_pod_spec){ .name = "urgent", .cpu = "2", .priority = 7 });
    host_wait(h, 5);
    t_ok(t, host_get(h, MST_KIND_POD, "a")->u.meta.deleted.set);
    host_free(h);
}

static void test_unread_pods_come_back_by_a_patch(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 3", NULL);
    add_pair(h, 0);
    host_add(h, (struct host_pod_spec){ .name = "c", .group = "g", .more = "nodeName: n1" });
    host_add(h, (struct host_pod_spec){ .name = "gone", .group = "g" });
    crash_on(h, "a", true);
    host_wait(h, 5);
    host_remove(h, MST_KIND_POD, "gone");
    host_wait(h, ASIDE_S - 6);
    t_int(t, mst_map_count(&h->engine->cluster.pod_ids), 1);
    t_int(t, host_count(h, "pod default/a SetAside: muster crashed while it read this job"), 1);
    t_int(t, mst_set_aside_count(h->engine), 1);
    host_forget(h);
    h->now += HOST_SECOND;
    (void)mst_engine_step(h->engine, h->now, &h->out); /* These patches are lost. */
    host_wait(h, 59);
    t_int(t, host_count(h, "bind "), 0);
    host_wait(h, 1);
    t_ok(t, host_saw(h, "bind default/a n1") && host_saw(h, "bind default/b n1"));
    host_wait(h, 600);
    t_int(t, host_count(h, "has taken the job up again"), 2);
    host_free(h);
}

/* The pod "first" has crashed muster a minute before one of its siblings. */
static void crash_on_kin(struct host *h, bool first_unread, bool kin_unread)
{
    const struct mst_whereabouts first = whereabouts_of(h, "first");
    const int64_t until_ns = h->now + ASIDE_S * HOST_SECOND;
    const struct mst_aside note[] = {
        { first.job.lineage, .until_ns = until_ns - 60 * HOST_SECOND, .unread = first_unread },
        { first.kin, .until_ns = until_ns, .unread = kin_unread, .is_kin = true },
    };
    restart_with(h, note, MST_COUNT(note));
}

static bool says_kin(struct host *h, const char *pod, bool unread)
{
    return host_saw(
        h, mst_arena_printf(
               &h->arena,
               "pod default/%s SetAside: muster crashed while it %s this job or others whose names "
               "differ only in the final digits, and has set them all aside until *",
               pod, unread ? "read" : "worked on")
               .p);
}

static void test_a_kin_differs_only_in_the_final_digits(struct mst_test *t)
{
    static const char *const strangers[] = { "llama-eval", "llama-lr",  "llama-lr1b",
                                             "llama-lr-1", "llama-wd1", "llama2-lr1" };
    for (int unread = 0; unread < 4; unread++) {
        struct host *h = host_new(false);
        host_node(h, "n1", "cpu: 4", NULL);
        add_owned(h, "first", "llama-lr1", "");
        crash_on_kin(h, unread & 1, unread & 2);
        add_owned(h, "sibling", "llama-lr307", "");
        add_owned(h, "twin", "llama-lr307", "");
        for (size_t i = 0; i < MST_COUNT(strangers); i++)
            add_owned(h, strangers[i], strangers[i], "");
        host_wait(h, ASIDE_S - 1);
        t_int(t, host_count(h, "bind "), MST_COUNT(strangers));
        t_ok(t, says_kin(h, "sibling", unread & 2));
        t_ok(t, says_kin(h, "first", unread & 2));
        t_int(t, mst_set_aside_count(h->engine), 2);
        t_int(t, host_pod(h, "sibling") == MST_ROW_NONE, (unread & 2) != 0);
        host_wait(h, 1);
        t_int(t, host_count(h, "bind "), MST_COUNT(strangers) + 3);
        host_free(h);
    }
}

static void test_a_kin_stays_in_its_namespace(struct mst_test *t)
{
    struct host *h = host_new(false);
    add_owned(h, "first", "llama-lr1", "");
    struct mst_pod pod = host_get(h, MST_KIND_POD, "first")->u.pod;
    const uint64_t kin = whereabouts_of(h, "first").kin;
    t_ok(t, kin && kin == mst_pod_kin(h->syms, &pod));
    pod.meta.namespace_ = mst_sym_of_text(h->syms, "other");
    t_ok(t, kin != mst_pod_kin(h->syms, &pod));
    host_free(h);
}

static void count_trial(void *ctx, const struct mst_subject *subject)
{
    *(int *)ctx += subject != NULL;
}

static void test_explanations_make_no_trial(struct mst_test *t)
{
    struct host *h = host_new(false);
    MST_AUTO(mst_effects) calls = { 0 };
    struct mst_explanation e;
    struct mst_preempt_answer answer;
    int trials = 0;
    host_node(h, "n1", "cpu: 1", NULL);
    add_pair(h, 0);
    crash_on(h, "a", false);
    h->engine->observer = (struct mst_observer){ count_trial, &trials };
    host_wait(h, ASIDE_S - 1);
    const struct mst_ref gang = mst_group_ref(&h->engine->cluster, host_group(h, "g"));
    t_ok(t, mst_explain(h->engine, gang, h->now, &h->arena, &e, &calls));
    t_ok(t, !e.feasible && mst_str_contains(e.cause, "set it aside until 20"));
    t_ok(t, mst_explain_preempt(h->engine, gang, &h->arena, &answer, &calls));
    t_int(t, answer.result, MST_PREEMPT_GATED);
    t_int(t, trials, 0);
    host_free(h);
}

static void test_an_explanation_leaves_no_job_in_hand(struct mst_test *t)
{
    struct host *h = host_new(false);
    MST_AUTO(mst_effects) calls = { 0 };
    struct mst_explanation e;
    host_add(h, (struct host_pod_spec){ .name = "a" });
    t_ok(t, mst_explain(h->engine, mst_pod_ref(host_pod(h, "a")), h->now, &h->arena, &e, &calls));
    t_ok(t, !mst_engine_whereabouts(h->engine).job.lineage);
    host_free(h);
}

static void test_profile_upstream_ignores_it(struct mst_test *t)
{
    struct host *h = host_new(true);
    host_node(h, "n1", "cpu: 4", NULL);
    add_pair(h, 0);
    crash_on(h, "a", false);
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a n1"));
    host_free(h);
}

MST_TEST_MAIN(T(test_a_timer_brings_the_job_back), T(test_a_process_without_the_note_tries_the_job),
              T(test_the_time_of_a_standby_runs_too), T(test_new_pods_of_the_job_count),
              T(test_a_preemptor_loses_its_nomination), T(test_a_stored_reservation_ends),
              T(test_a_broken_gang_keeps_its_pods_and_no_node),
              T(test_a_running_gang_has_holds_again_afterwards),
              T(test_running_pods_can_be_victims), T(test_unread_pods_come_back_by_a_patch),
              T(test_a_kin_differs_only_in_the_final_digits), T(test_a_kin_stays_in_its_namespace),
              T(test_explanations_make_no_trial), T(test_an_explanation_leaves_no_job_in_hand),
              T(test_profile_upstream_ignores_it))
