/* A write that keeps returning waits, and no other does. */
#include "writer/repeats.h"

#include "tap.h"

static struct mst_effect deletion(const char *pod)
{
    return (struct mst_effect){ .kind = MST_EFFECT_EVICT,
                                .object_kind = MST_KIND_POD,
                                .ns = MST_STR("ns"),
                                .name = mst_str_of(pod) };
}

/* Asks for the effect again as soon as its pause is over. Returns the time after that. */
static int64_t spin(struct mst_repeats *r, struct mst_effect e, int64_t now_ms, int times)
{
    for (int i = 0; i < times; i++)
        now_ms += mst_repeats_pause_ms(r, &e, now_ms);
    return now_ms;
}

static void test_the_pause_doubles_up_to_ten_seconds(struct mst_test *t)
{
    static const int64_t pauses_ms[] = { 0, 0, 250, 500, 1000, 2000, 4000, 8000, 10000 };
    MST_AUTO(mst_repeats) r = { 0 };
    const struct mst_effect e = deletion("p");
    int64_t now_ms = 1;
    for (size_t i = 0; i < 100; i++) {
        const int64_t pause_ms = mst_repeats_pause_ms(&r, &e, now_ms);
        t_int(t, pause_ms, pauses_ms[MST_MIN(i, MST_COUNT(pauses_ms) - 1)]);
        now_ms += pause_ms;
    }
}

static void test_time_that_has_passed_counts(struct mst_test *t)
{
    MST_AUTO(mst_repeats) r = { 0 };
    const struct mst_effect e = deletion("p");
    int64_t now_ms = spin(&r, e, 1, 20);
    t_int(t, mst_repeats_pause_ms(&r, &e, now_ms + 7000), 3000);
    t_int(t, mst_repeats_pause_ms(&r, &e, now_ms + 20000), 0);
    t_case(t, "many at once do not add up");
    for (int i = 0; i < 5; i++)
        t_int(t, mst_repeats_pause_ms(&r, &e, now_ms + 20000), 10000);
    t_case(t, "it is forgotten");
    now_ms += 200000;
    t_int(t, spin(&r, e, now_ms, 2), now_ms);
}

static void test_other_writes_do_not_wait(struct mst_test *t)
{
    MST_AUTO(mst_repeats) r = { 0 };
    struct mst_effect e = deletion("p");
    e.kind = MST_EFFECT_REHEARSAL;
    const int64_t now_ms = spin(&r, e, 1, 20);
    t_case(t, "the deletion that was rehearsed");
    t_int(t, spin(&r, deletion("p"), now_ms, 2), now_ms);
    t_case(t, "a namesake");
    e.uid = MST_STR("u2");
    t_int(t, spin(&r, e, now_ms, 2), now_ms);
    t_case(t, "a binding, until its third time");
    e.kind = MST_EFFECT_BIND;
    t_int(t, spin(&r, e, now_ms, 2), now_ms);
    t_int(t, mst_repeats_pause_ms(&r, &e, now_ms), 250);
    t_case(t, "another body");
    e.kind = MST_EFFECT_WRITE;
    e.write = (struct mst_write_payload){ .op = MST_WRITE_STATUS, .json.body = MST_STR("a") };
    const int64_t later_ms = spin(&r, e, now_ms, 3);
    t_int(t, later_ms, now_ms + 250);
    e.write.json.body = MST_STR("b");
    t_int(t, spin(&r, e, later_ms, 2), later_ms);
}

static void test_probes_are_paced_by_their_preemptor(struct mst_test *t)
{
    static const char *const victims[] = { "a", "b", "c" };
    MST_AUTO(mst_repeats) r = { 0 };
    for (size_t i = 0; i < MST_COUNT(victims); i++) {
        struct mst_effect e = deletion(victims[i]);
        e.kind = MST_EFFECT_REHEARSAL;
        e.probe_for = MST_STR("preemptor");
        t_int(t, mst_repeats_pause_ms(&r, &e, 1), i < 2 ? 0 : 250);
    }
}

MST_TEST_MAIN(T(test_the_pause_doubles_up_to_ten_seconds), T(test_time_that_has_passed_counts),
              T(test_other_writes_do_not_wait), T(test_probes_are_paced_by_their_preemptor))
