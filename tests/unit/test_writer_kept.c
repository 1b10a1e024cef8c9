/* Failed writes that the engine would not repeat: kept, tried again, and dropped when stale. */
#include "writer_helper.h"

enum { DAY_MS = 86400000 };

static bool pod_is_bound; /* by another scheduler, as the watch shows */

static bool lacks_node(void *ctx, const struct mst_effect *effect)
{
    (void)ctx, (void)effect;
    return !pod_is_bound;
}

static void start(struct rig *r, int64_t pause_ms)
{
    pod_is_bound = false;
    rig_start(r,
              (struct mst_writer_options){ .kept_pause_ms = pause_ms, .lacks_node = lacks_node });
}

static struct mst_effect object_write(uint64_t id, mst_kind kind, mst_write_op op, const char *body)
{
    return (struct mst_effect){ .id = id,
                                .kind = MST_EFFECT_WRITE,
                                .object_kind = kind,
                                .name = MST_STR("o"),
                                .write = { .op = op, .json.body = mst_str_of(body) } };
}

static struct mst_effect reserved(uint64_t id, const char *type)
{
    struct mst_effect e = rig_message(id, "p", "stored");
    e.kind = MST_EFFECT_GROUP_STATUS;
    e.condition.type = mst_str_of(type);
    return e;
}

static void test_kept_until_it_succeeds(struct mst_test *t)
{
    const struct {
        const char *name;
        struct mst_effect effect;
        const char *answers;
    } cases[] = {
        { "a pod's condition", rig_message(1, "p", "m"), "" },
        { "a nomination", rig_nominate(1, "p", "n"), "" },
        { "a group's condition", rig_group(1, "g", "True"), "" },
        { "the queues' usage", object_write(1, MST_KIND_CONFIG_MAP, MST_WRITE_APPLY, "{}"),
          "failed 1: no\n" },
        { "a queue's status", object_write(1, MST_KIND_VOLCANO_QUEUE, MST_WRITE_STATUS, "{}"),
          "failed 1: no\n" },
        { "a request's deletion",
          object_write(1, MST_KIND_PROVISIONING_REQUEST, MST_WRITE_DELETE, NULL),
          "failed 1: no\n" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct rig r;
        t_case(t, cases[i].name);
        start(&r, 1);
        rig_want(&r, cases[i].effect);
        rig_reply(&r, 0, 403, "no");
        for (uint32_t k = 1; k < 6; k++) {
            t_int(t, mst_writer_pending(r.writer), 0); /* It delays no shutdown. */
            rig_wait(&r, k + 1);
            t_sent(t, &r, k, r.client.sent.v[0]->text.p);
            rig_reply(&r, k, k == 5 ? 200 : 500, "not yet");
        }
        t_int(t, r.writer->kept, 0);
        t_answers(t, &r, cases[i].answers);
        t_int(t, mst_writer_stats_of(r.writer).patches, 1);
        rig_stop(&r, t);
    }
}

static void test_what_is_not_kept(struct mst_test *t)
{
    const struct mst_effect cases[] = {
        rig_bind(1, "p", "n"),
        rig_evict(1, "p", NULL),
        object_write(1, MST_KIND_RESOURCE_CLAIM, MST_WRITE_STATUS, "{}"),
        object_write(1, MST_KIND_PROVISIONING_REQUEST, MST_WRITE_CREATE, "{}"),
        reserved(1, "DisruptionTarget"),
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct rig r;
        start(&r, 1);
        rig_want(&r, cases[i]);
        rig_reply(&r, 0, 403, "no");
        t_int(t, r.writer->kept, 0);
        rig_stop(&r, t);
    }
}

static void test_a_later_write_replaces_it(struct mst_test *t)
{
    struct rig r;
    start(&r, 1);
    struct mst_effect both = rig_message(1, "p", "old");
    both.nominated_set = true;
    both.nominated = MST_STR("n1");
    rig_want(&r, both);
    rig_reply(&r, 0, 403, "no");
    rig_want(&r, rig_nominate(2, "p", "n2"));
    rig_reply(&r, 1, 200, NULL);
    rig_wait(&r, 3);
    t_has(t, &r, 2, "old");
    t_ok(t, !rig_has(&r, 2, "nominatedNodeName"));
    t_case(t, "also one that came before the failure");
    rig_want(&r, rig_message(3, "p", "new"));
    rig_reply(&r, 2, 403, "no");
    t_int(t, r.writer->kept, 0);
    t_case(t, "an object");
    rig_want(&r, object_write(4, MST_KIND_PROVISIONING_REQUEST, MST_WRITE_DELETE, NULL));
    rig_reply(&r, 4, 403, "no");
    t_int(t, r.writer->kept, 1);
    rig_want(&r, object_write(5, MST_KIND_PROVISIONING_REQUEST, MST_WRITE_CREATE, "{}"));
    t_int(t, r.writer->kept, 0);
    rig_stop(&r, t);
}

static void test_a_bound_pod_never_becomes_unschedulable(struct mst_test *t)
{
    struct rig r;
    start(&r, 1);
    rig_want(&r, rig_message(1, "p", "m"));
    rig_reply(&r, 0, 403, "no");
    rig_want(&r, reserved(2, "scheduling.muster/Healthy"));
    rig_reply(&r, 1, 403, "no");
    pod_is_bound = true;
    rig_wait(&r, 3);
    t_has(t, &r, 2, "Healthy");
    t_int(t, r.writer->kept, 0);
    rig_stop(&r, t);

    t_case(t, "by our own binding, before the watch shows it");
    start(&r, DAY_MS);
    struct mst_effect failed_bind = rig_message(1, "p", "m");
    failed_bind.condition.reason = MST_STR("SchedulerError");
    failed_bind.nominated_set = true;
    failed_bind.nominated = MST_STR("n");
    rig_want(&r, failed_bind);
    rig_reply(&r, 0, 403, "no");
    rig_want(&r, rig_bind(2, "p", "n"));
    t_int(t, r.writer->kept, 1);
    rig_reply(&r, 1, 201, NULL);
    t_int(t, r.writer->kept, 0);
    rig_stop(&r, t);
}

static void test_it_ends_after_an_hour(struct mst_test *t)
{
    struct rig r;
    start(&r, 1);
    rig_want(&r, rig_group(1, "g", "True"));
    rig_reply(&r, 0, 403, "no");
    struct mst_work *kept =
        mst_queues_get(&r.writer->queues, MST_KIND_POD_GROUP, MST_STR("ns"), MST_STR("g"))->kept;
    kept->kept_until_ms -= 3600000;
    t_int(t, event_base_loop(r.loop, EVLOOP_ONCE), 0);
    t_int(t, r.writer->kept, 0);
    t_int(t, r.client.sent.n, 1);
    rig_stop(&r, t);
}

static void test_a_lane_tries_one_and_then_more(struct mst_test *t)
{
    static const char *const names[] = { "a", "b", "c", "d", "e" };
    struct rig r;
    start(&r, 1);
    for (uint32_t i = 0; i < MST_COUNT(names); i++) {
        rig_want(&r, rig_message(i + 1, names[i], "m"));
        rig_reply(&r, i, 403, "no");
    }
    rig_wait(&r, 6);
    rig_reply(&r, 5, 403, "no");
    t_int(t, r.client.sent.n, 6);
    rig_wait(&r, 7);
    t_has(t, &r, 6, "/pods/b/"); /* A pod that is refused for good does not block the others. */
    rig_reply(&r, 6, 200, NULL);
    t_int(t, r.client.sent.n, 9);
    rig_stop(&r, t);
}

/* The patch carries what a new leader needs, so it still follows the binding. */
static void test_a_failing_patch_holds_back_no_binding(struct mst_test *t)
{
    for (int in_flight = 0; in_flight < 2; in_flight++) {
        struct rig r;
        t_case(t, in_flight ? "in flight" : "between two tries");
        rig_start(&r, (struct mst_writer_options){
                          .kept_pause_ms = 1, .retry_min_ms = DAY_MS, .retry_max_ms = DAY_MS });
        rig_want(&r, reserved(1, "scheduling.muster/Placeholders"));
        if (!in_flight)
            rig_reply(&r, 0, 500, "no");
        rig_want(&r, rig_bind(2, "p", "n"));
        if (in_flight)
            rig_reply(&r, 0, 500, "no");
        t_int(t, r.client.sent.n, 2);
        t_has(t, &r, 1, "/binding");
        rig_reply(&r, 1, 201, NULL);
        rig_wait(&r, 3);
        t_has(t, &r, 2, "Placeholders");
        rig_stop(&r, t);
    }
}

static void test_the_engine_sees_what_is_kept(struct mst_test *t)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_syms *syms = mst_syms_new();
    struct mst_object pod = { .kind = MST_KIND_POD }, room;
    pod.u.meta = (struct mst_meta){ .namespace_ = mst_sym_of_text(syms, "ns"),
                                    .name = MST_STR("p"),
                                    .uid = MST_STR("u") };
    struct rig r;
    start(&r, DAY_MS);
    rig_want(&r, rig_nominate(1, "p", "n1"));
    rig_reply(&r, 0, 403, "no");
    const struct mst_object *seen = mst_writer_overlay(r.writer, syms, &pod, &room, &arena);
    t_str(t, mst_sym_str(syms, seen->u.pod.status.nominated_node_name), "n1");
    rig_stop(&r, t);
    mst_syms_free(syms);
}

MST_TEST_MAIN(T(test_kept_until_it_succeeds), T(test_what_is_not_kept),
              T(test_a_later_write_replaces_it), T(test_a_bound_pod_never_becomes_unschedulable),
              T(test_it_ends_after_an_hour), T(test_a_lane_tries_one_and_then_more),
              T(test_a_failing_patch_holds_back_no_binding), T(test_the_engine_sees_what_is_kept))
