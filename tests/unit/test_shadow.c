/* A dry run: decisions against those of another scheduler, and what the engine is answered. */
#include "daemon/shadow.h"

#include <event2/event.h>

#include "tap.h"

struct rig {
    struct event_base *loop;
    struct mst_syms *syms;
    struct mst_shadow *shadow;
    struct mst_buf answers; /* "done 1, failed 2, " */
    struct mst_log log;
    struct mst_buf lines;
    int line_count;
};

static void on_line(void *ctx, const char *line, size_t n)
{
    struct rig *rig = ctx;
    mst_buf_add(&rig->lines, line, n);
    rig->line_count++;
}

static int64_t log_clock(void *ctx)
{
    (void)ctx;
    return 0;
}

static void on_answer(void *ctx, const struct mst_event *event)
{
    struct rig *rig = ctx;
    mst_buf_printf(&rig->answers, "%s %d, ",
                   event->kind == MST_EVENT_EFFECT_DONE ? "done" : "failed", (int)event->effect_id);
}

static void rig_init(struct rig *rig, int64_t patience_ms)
{
    *rig = (struct rig){ .loop = event_base_new(), .syms = mst_syms_new() };
    rig->log = (struct mst_log){ .level = 2, .write = on_line, .clock = log_clock, .ctx = rig };
    const struct mst_shadow_options options = { .loop = rig->loop,
                                                .log = &rig->log,
                                                .syms = rig->syms,
                                                .patience_ms = patience_ms,
                                                .answer = on_answer,
                                                .ctx = rig };
    rig->shadow = mst_shadow_new(&options);
}

static void rig_done(struct rig *rig)
{
    mst_shadow_free(rig->shadow);
    mst_buf_done(&rig->answers);
    mst_buf_done(&rig->lines);
    mst_syms_free(rig->syms);
    event_base_free(rig->loop);
}

static void pod(struct rig *rig, const char *uid, const char *node, bool ours)
{
    struct mst_pod p = { .meta = { .name = MST_STR("p"), .uid = mst_str_of(uid) } };
    p.meta.namespace_ = mst_sym_of(rig->syms, MST_STR("default"));
    p.spec.node_name = node ? mst_sym_of(rig->syms, mst_str_of(node)) : MST_SYM_NONE;
    mst_shadow_pod(rig->shadow, &p, ours);
}

static void effect(struct rig *rig, mst_effect_kind kind, uint64_t id, const char *uid,
                   const char *node)
{
    const struct mst_effect e = { .id = id,
                                  .kind = kind,
                                  .ns = MST_STR("default"),
                                  .name = MST_STR("p"),
                                  .uid = mst_str_of(uid),
                                  .node = mst_str_of(node) };
    mst_shadow_effect(rig->shadow, &e);
}

static void check(struct mst_test *t, struct rig *rig, const char *answers, uint64_t same,
                  uint64_t other, uint64_t there, uint64_t here)
{
    const struct mst_shadow_stats s = mst_shadow_stats_of(rig->shadow);
    t_str(t, mst_buf_span(&rig->answers), answers);
    t_int(t, s.same, same);
    t_int(t, s.other_node, other);
    t_int(t, s.only_there, there);
    t_int(t, s.only_here, here);
}

static void test_compares(struct mst_test *t)
{
    struct rig rig;
    rig_init(&rig, 0);
    for (int i = 0; i < 4; i++)
        pod(&rig, (const char *[]){ "a", "b", "c", "d" }[i], NULL, true);
    effect(&rig, MST_EFFECT_BIND, 1, "a", "n1");
    effect(&rig, MST_EFFECT_BIND, 2, "b", "n1");
    check(t, &rig, "", 0, 0, 0, 0);
    pod(&rig, "a", "n1", true);
    check(t, &rig, "done 1, ", 1, 0, 0, 0);
    pod(&rig, "b", "n2", true);
    check(t, &rig, "done 1, failed 2, ", 1, 1, 0, 0);
    pod(&rig, "c", "n2", true);
    check(t, &rig, "done 1, failed 2, ", 1, 1, 1, 0);
    pod(&rig, "a", "n1", true); /* seen again: it is settled */
    check(t, &rig, "done 1, failed 2, ", 1, 1, 1, 0);
    rig_done(&rig);
}

/* Bound when it was first seen, or another scheduler's business: nothing to compare. */
static void test_leaves_out(struct mst_test *t)
{
    struct rig rig;
    rig_init(&rig, 0);
    pod(&rig, "a", "n1", true);
    pod(&rig, "b", NULL, false);
    pod(&rig, "b", "n1", false);
    check(t, &rig, "", 0, 0, 0, 0);
    rig_done(&rig);
}

static void test_gone(struct mst_test *t)
{
    struct rig rig;
    rig_init(&rig, 0);
    pod(&rig, "a", NULL, true);
    effect(&rig, MST_EFFECT_BIND, 7, "a", "n1");
    mst_shadow_pod_gone(rig.shadow, MST_STR("a"));
    mst_shadow_pod_gone(rig.shadow, MST_STR("unknown"));
    check(t, &rig, "failed 7, ", 0, 0, 0, 0);
    rig_done(&rig);
}

static void test_gives_up(struct mst_test *t)
{
    struct rig rig;
    rig_init(&rig, 20);
    pod(&rig, "a", NULL, true);
    effect(&rig, MST_EFFECT_BIND, 7, "a", "n1");
    while (!rig.answers.n)
        event_base_loop(rig.loop, EVLOOP_ONCE);
    check(t, &rig, "failed 7, ", 0, 0, 0, 1);
    effect(&rig, MST_EFFECT_BIND, 8, "a", "n1"); /* the engine tries again */
    pod(&rig, "a", "n1", true);
    check(t, &rig, "failed 7, done 8, ", 1, 0, 0, 1);
    rig_done(&rig);
}

static void test_writes_nothing(struct mst_test *t)
{
    struct rig rig;
    rig_init(&rig, 0);
    effect(&rig, MST_EFFECT_EVICT, 1, "v", "");
    effect(&rig, MST_EFFECT_WRITE, 2, "", "");
    effect(&rig, MST_EFFECT_WRITE, 3, "", "");
    effect(&rig, MST_EFFECT_POD_STATUS, 4, "a", "");
    effect(&rig, MST_EFFECT_EVENT, 5, "a", "");
    check(t, &rig, "failed 1, failed 2, failed 3, ", 0, 0, 0, 0);
    rig_done(&rig);
}

static void rehearse(struct rig *rig, uint64_t id, const char *job, const char *by)
{
    const struct mst_victim_job victims = { mst_str_of(job), 8, "Reclaim", MST_STR("speech"),
                                            mst_str_of(by) };
    const struct mst_effect e = { .id = id,
                                  .kind = MST_EFFECT_REHEARSAL,
                                  .ns = MST_STR("llm"),
                                  .name = MST_STR("p"),
                                  .victim_job = &victims };
    mst_shadow_effect(rig->shadow, &e);
}

static void test_logs_each_victim_job_and_preemptor_once(struct mst_test *t)
{
    struct rig rig;
    rig_init(&rig, 0);
    rehearse(&rig, 1, "job/a", "job/x");
    t_ok(t, mst_str_contains(mst_buf_span(&rig.lines),
                             "\"Dry run: would evict the pods of a job\" namespace=\"llm\" "
                             "job=\"job/a\" pods=8 reason=\"Reclaim\" byNamespace=\"speech\" "
                             "byJob=\"job/x\" pod=\"p\"\n"));
    rehearse(&rig, 2, "job/a", "job/x");
    t_int(t, rig.line_count, 1);
    rehearse(&rig, 3, "job/b", "job/x");
    rehearse(&rig, 4, "job/a", "job/y");
    t_int(t, rig.line_count, 3);
    t_int(t, mst_shadow_stats_of(rig.shadow).evictions, 24);
    check(t, &rig, "failed 1, failed 2, failed 3, failed 4, ", 0, 0, 0, 0);
    rig_done(&rig);
}

static void test_sums_up_at_any_verbosity(struct mst_test *t)
{
    static const char *const uids[] = { "a", "b", "c", "d", "e", "f" };
    struct rig rig;
    rig_init(&rig, 20);
    rig.log.level = 0;
    for (size_t i = 0; i < MST_COUNT(uids); i++)
        pod(&rig, uids[i], NULL, true);
    for (uint64_t id = 1; id <= 4; id++) {
        effect(&rig, MST_EFFECT_BIND, id, "a", "n1");
        while (mst_shadow_stats_of(rig.shadow).only_here < id)
            event_base_loop(rig.loop, EVLOOP_ONCE);
    }
    for (size_t i = 0; i < MST_COUNT(uids); i++) {
        if (i < 3)
            effect(&rig, MST_EFFECT_BIND, 10 + i, uids[i], i ? "n2" : "n1");
        pod(&rig, uids[i], "n1", true);
    }
    pod(&rig, "gone", NULL, true);
    mst_shadow_pod_gone(rig.shadow, MST_STR("gone"));
    pod(&rig, "waits", NULL, true);
    rehearse(&rig, 20, "job/a", "job/x");
    mst_shadow_log_summary(rig.shadow);
    static const char *const lines[] = {
        "verdict=\"both schedulers chose the same node\" count=1\n",
        "verdict=\"the other scheduler chose another node\" count=2\n",
        "verdict=\"only the other scheduler bound the pod\" count=3\n",
        "verdict=\"only muster would have bound the pod\" count=4\n",
        "verdict=\"muster would have evicted the pod\" count=8\n",
        "verdict=\"the pod still waits\" count=1\n",
    };
    t_int(t, rig.line_count, MST_COUNT(lines));
    for (size_t i = 0; i < MST_COUNT(lines); i++)
        t_ok(t, mst_str_contains(mst_buf_span(&rig.lines), lines[i]));
    rig_done(&rig);
}

static void test_logs_each_condition_once(struct mst_test *t)
{
    struct rig rig;
    rig_init(&rig, 0);
    struct mst_effect e = { .kind = MST_EFFECT_POD_STATUS, .condition_set = true };
    for (int i = 0; i < 6; i++) {
        e.condition.message = mst_str_of(i % 2 ? "one cause" : "another");
        mst_shadow_effect(rig.shadow, &e);
    }
    t_int(t, rig.line_count, 2);
    rig_done(&rig);
}

/* The claim stays as it is, so the engine would release it again as soon as it has an answer. */
static void test_repeats_and_probes_wait(struct mst_test *t)
{
    struct rig rig;
    rig_init(&rig, 20);
    struct mst_effect e = { .kind = MST_EFFECT_WRITE,
                            .object_kind = MST_KIND_RESOURCE_CLAIM,
                            .write = { .op = MST_WRITE_STATUS, .json.body = MST_STR("{}") } };
    for (e.id = 1; e.id <= 3; e.id++)
        mst_shadow_effect(rig.shadow, &e);
    e = (struct mst_effect){ .id = 4, .kind = MST_EFFECT_REHEARSAL, .probe_for = MST_STR("u") };
    mst_shadow_effect(rig.shadow, &e);
    check(t, &rig, "done 1, done 2, ", 0, 0, 0, 0);
    const struct mst_buf *got = &rig.answers;
    while (!mst_str_contains(mst_buf_span(got), "done 3") ||
           !mst_str_contains(mst_buf_span(got), "done 4"))
        event_base_loop(rig.loop, EVLOOP_ONCE);
    rig_done(&rig);
}

MST_TEST_MAIN(T(test_compares), T(test_leaves_out), T(test_gone), T(test_gives_up),
              T(test_writes_nothing), T(test_logs_each_victim_job_and_preemptor_once),
              T(test_sums_up_at_any_verbosity), T(test_logs_each_condition_once),
              T(test_repeats_and_probes_wait))
