/*
 * start_event.c - see start_event.h.
 */
#include "inspect/start_event.h"

#include <stdlib.h>

#include "base/digits.h"

#define SAYS_TEAM "the line of team "
#define SAYS_START "; expected start "
#define SAYS_NO_START "; no start can be forecast"

enum {
    RENEWAL_S = 45 * 60, /* By default, the API server keeps an Event for an hour. */
    REVIEW_S = 15 * 60,  /* Causes alternate as nodes fill and empty, so a new one waits so long. */
    NOTABLE_MIN_S = 120, /* A start must move by this much, ... */
    NOTABLE_FRACTION = 5, /* ... and a start or place by more than a fifth of what remains. */
    NUMBER_MAX = 999999999,
};

const char *mst_prospect_basis_text(mst_basis basis)
{
    static const char *const texts[] = {
        [MST_BASIS_NONE] = "no job has to end first",
        [MST_BASIS_DECLARED] = "by declared run times",
        [MST_BASIS_FINISHED] = "estimated from finished jobs",
        [MST_BASIS_AGES] = "a rough guess from the ages of running jobs",
    };
    return texts[basis];
}

struct mst_str mst_prospect_message(const struct mst_prospect *p, struct mst_arena *arena)
{
    MST_AUTO(mst_buf) text = { 0 };
    if (p->place && p->team.n)
        mst_buf_printf(&text, "place %u of %u in " SAYS_TEAM "%.*s: ", p->place, p->of,
                       MST_ARG(p->team));
    else if (p->place)
        mst_buf_printf(&text, "place %u of %u in line: ", p->place, p->of);
    mst_buf_str(&text, p->cause);
    mst_buf_text(&text, p->start_s ? SAYS_START : SAYS_NO_START);
    if (p->start_s) {
        mst_time_print(p->start_s, 0, &text);
        mst_buf_printf(&text, " (%s), if no other job arrives", mst_prospect_basis_text(p->basis));
    }
    return mst_arena_str(arena, mst_buf_span(&text));
}

/* ---- reading ---- */

/* Returns the text before the first `mark`, or all of it. */
static struct mst_str before(struct mst_str text, const char *mark)
{
    const char *at = mst_str_find(text, mark);
    return at ? (struct mst_str){ text.p, (size_t)(at - text.p) } : text;
}

/* Returns the text after the first `mark`, or an empty one. */
static struct mst_str after(struct mst_str text, const char *mark)
{
    const size_t skip = MST_MIN(before(text, mark).n + strlen(mark), text.n);
    return (struct mst_str){ text.p + skip, text.n - skip };
}

static uint32_t leading_number(struct mst_str text)
{
    return (uint32_t)mst_take_digits(&text, NUMBER_MAX);
}

static int64_t time_after(struct mst_str text, const char *mark)
{
    struct mst_time time;
    const struct mst_str word = before(after(text, mark), " ");
    return word.n && mst_time_parse(word, &time) ? MST_MAX(time.unix_s, (int64_t)0) : 0;
}

struct mst_prospect mst_prospect_read(struct mst_str message)
{
    struct mst_prospect p = { .basis = MST_BASIS_DECLARED };
    if (mst_str_has_prefix(message, "place ")) {
        const struct mst_str head = before(message, ": ");
        p.place = leading_number(after(head, "place "));
        p.of = leading_number(after(head, " of "));
        p.team = after(head, SAYS_TEAM);
        message = after(message, ": ");
    }
    p.cause = before(message, "; ");
    p.start_s = time_after(message, SAYS_START);
    for (mst_basis basis = MST_BASIS_NONE; basis <= MST_BASIS_AGES; basis++)
        if (mst_str_contains(message, mst_prospect_basis_text(basis)))
            p.basis = basis;
    return p;
}

/* ---- renewal ---- */

bool mst_forecast_time_has_moved(int64_t told_s, int64_t at_s, int64_t now_s)
{
    if (!told_s || !at_s)
        return told_s != at_s;
    const int64_t moved_s = llabs(at_s - told_s);
    return moved_s >= NOTABLE_MIN_S && moved_s * NOTABLE_FRACTION > at_s - now_s;
}

bool mst_place_has_moved(uint32_t told, uint32_t place)
{
    return llabs((int64_t)told - place) * NOTABLE_FRACTION > place;
}

bool mst_prospect_is_outdated(const struct mst_prospect *told, int64_t told_s,
                              const struct mst_prospect *now, int64_t now_s)
{
    const int64_t age_s = now_s - told_s;
    if (age_s >= RENEWAL_S || mst_forecast_time_has_moved(told->start_s, now->start_s, now_s))
        return true;
    if (mst_place_has_moved(told->place, now->place))
        return true;
    return age_s >= REVIEW_S && !mst_str_eq(told->cause, before(now->cause, "; "));
}
