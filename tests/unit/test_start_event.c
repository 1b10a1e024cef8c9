/* The message of the Event ExpectedStart, and when it is written again. */
#include "inspect/start_event.h"

#include "tap.h"

enum { NOW = 1780272000, MINUTE = 60, HOUR = 3600 };

static const struct mst_prospect told = {
    { "vision", 6 }, 20, 31, { "no room: yet", 12 }, NOW + 10 * HOUR, MST_BASIS_AGES
};

static void test_start_event_is_read_as_written(struct mst_test *t)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_str message = mst_prospect_message(&told, &arena);
    const struct mst_prospect read = mst_prospect_read(message);
    t_str(t, message,
          "place 20 of 31 in the line of team vision: no room: yet; expected start "
          "2026-06-01T10:00:00Z (a rough guess from the ages of running jobs), if no other job "
          "arrives");
    t_str(t, mst_prospect_message(&read, &arena), message.p);
    for (size_t n = 0; n < message.n; n++) {
        const int64_t start_s = mst_prospect_read((struct mst_str){ message.p, n }).start_s;
        t_ok(t, start_s == 0 || start_s == told.start_s);
    }
}

static void test_start_event_is_renewed_for_news(struct mst_test *t)
{
    static const struct {
        const char *name, *cause;
        int64_t age_s, start_s;
        uint32_t place;
        bool outdated;
    } cases[] = {
        { "small changes", "other", 14 * MINUTE, NOW + 11 * HOUR, 18, false },
        { "no change", "no room: yet", 44 * MINUTE, NOW + 10 * HOUR, 20, false },
        { "about to expire", "no room: yet", 45 * MINUTE, NOW + 10 * HOUR, 20, true },
        { "earlier", "no room: yet", 0, NOW + 8 * HOUR, 20, true },
        { "later", "no room: yet", 0, NOW + 13 * HOUR, 20, true },
        { "unknown", "no room: yet", 0, 0, 20, true },
        { "moved up", "no room: yet", 0, NOW + 10 * HOUR, 16, true },
        { "another cause", "other", 15 * MINUTE, NOW + 10 * HOUR, 20, true },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        const struct mst_prospect now = { .place = cases[i].place,
                                          .cause = mst_str_of(cases[i].cause),
                                          .start_s = cases[i].start_s };
        t_case(t, cases[i].name);
        t_int(t, mst_prospect_is_outdated(&told, NOW - cases[i].age_s, &now, NOW),
              cases[i].outdated);
    }
}

MST_TEST_MAIN(T(test_start_event_is_read_as_written), T(test_start_event_is_renewed_for_news))
