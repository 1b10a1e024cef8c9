/*
 * start_text.c - see start_text.h.
 */
#include "forecast/start_text.h"

#include "base/sort.h"

#define WHEN_RENEWED "when the allocation of queue %.*s renews"

struct mst_str mst_start_time(const struct mst_start *start, struct mst_arena *arena)
{
    return start->at_ns == MST_NEVER ? MST_STR_NONE : mst_time_text(start->shown_s, arena);
}

int64_t mst_start_seconds(const struct mst_starts *starts, const struct mst_start *start)
{
    return start->shown_s - mst_starts_summary(starts).now_s;
}

struct mst_str mst_wait_text(int64_t seconds, struct mst_arena *arena)
{
    enum { MINUTE = 60, HOUR = 3600, DAY = 86400 };
    MST_AUTO(mst_buf) text = { 0 };
    const int64_t unit = seconds < 2 * MINUTE ? 1 : seconds < 2 * DAY ? MINUTE : HOUR;
    seconds = (seconds + unit / 2) / unit * unit;
    if (unit == HOUR)
        mst_buf_printf(&text, "%lldd", (long long)(seconds / DAY));
    if (unit != HOUR || seconds % DAY)
        mst_duration_print_short((unit == HOUR ? seconds % DAY : seconds) * MST_NS_PER_S, &text);
    return seconds < 2 ? MST_STR("now") : mst_arena_str(arena, mst_buf_span(&text));
}

mst_strs mst_start_awaited(const struct mst_start *start, struct mst_str ns,
                           struct mst_arena *arena)
{
    mst_strs jobs = { MST_NEW_N(arena, struct mst_str, start->after.n + 1), 0 };
    MST_AUTO(mst_map) seen = { 0 };
    MST_EACH_ITEM (item, start->after) {
        const struct mst_leaver *leaver = *item;
        const int cut = (int)strcspn(leaver->job.p, "/");
        const struct mst_str job = mst_str_eq(leaver->ns, ns)
                                       ? leaver->job
                                       : mst_arena_printf(arena, "%.*s/%.*s%s", cut, leaver->job.p,
                                                          MST_ARG(leaver->ns), leaver->job.p + cut);
        if (mst_map_set(&seen, job, 0))
            jobs.v[jobs.n++] = job;
    }
    mst_sort_strs(jobs.v, jobs.n);
    return jobs;
}

/* How the jobs of `after` make room. */
struct room_words {
    const char *one, *several, *awaited;
};

static struct room_words room_words_of(const struct mst_start *start)
{
    static const struct room_words words[] = {
        [MST_LEFT_ENDED] = { "ends", "have ended", "to end" },
        [MST_LEFT_EXPIRED] = { "is evicted at its time limit", "are evicted at their time limit",
                               "to be evicted" },
        [MST_LEFT_EVICTED] = { "is evicted", "are evicted", "to be evicted" },
    };
    const mst_leaving how = start->after.v[0]->how;
    MST_EACH_ITEM (leaver, start->after)
        if ((*leaver)->how != how)
            return (struct room_words){ "ends or is evicted", "have ended or are evicted",
                                        "to end or be evicted" };
    return words[how];
}

/* The job itself does not have to end, if that is among those which make room. */
static mst_strs room_makers(const struct mst_start *start, struct mst_arena *arena)
{
    const mst_strs jobs = mst_start_awaited(start, start->ns, arena);
    MST_EACH_ITEM (job, jobs)
        if (mst_str_eq(*job, start->job))
            *job = MST_STR("one of its pods");
    return jobs;
}

static bool awaits_own_victims(const struct mst_start *start)
{
    MST_EACH_ITEM (item, start->after) {
        const struct mst_leaver *leaver = *item;
        if (leaver->how != MST_LEFT_EVICTED || !mst_str_eq(leaver->ns, start->ns) ||
            !mst_str_eq(leaver->job, start->job))
            return false;
    }
    return true;
}

static const char *proviso_of(const struct mst_start *start)
{
    return start->follows_itself ? ", if its pods are independent" : "";
}

struct mst_str mst_start_occasion(const struct mst_start *start, struct mst_arena *arena)
{
    if (start->renewed.n)
        return mst_arena_printf(arena, WHEN_RENEWED, MST_ARG(start->renewed));
    if (!start->after.n && start->tried_node.n)
        return mst_arena_printf(arena, "if %s passes its next trial", start->tried_node.p);
    if (!start->after.n)
        return start->timers.backoff_s ? MST_STR("after its Job's back-off") : MST_STR("");
    if (awaits_own_victims(start))
        return MST_STR("when its evicted pods have ended");
    const mst_strs jobs = room_makers(start, arena);
    const struct room_words words = room_words_of(start);
    return mst_arena_printf(arena, "when %s %s%s", mst_some_names(jobs, arena),
                            jobs.n > 1 ? words.several : words.one, proviso_of(start));
}

struct mst_str mst_start_wait_object(const struct mst_start *start, struct mst_arena *arena)
{
    mst_assert(start->after.n);
    return mst_arena_printf(arena, "%s %s%s", mst_some_names(room_makers(start, arena), arena),
                            room_words_of(start).awaited, proviso_of(start));
}

struct mst_str mst_basis_text(const struct mst_starts *starts, mst_basis basis,
                              struct mst_arena *arena)
{
    switch (basis) {
    case MST_BASIS_NONE: break;
    case MST_BASIS_DECLARED: return MST_STR("by declared run times");
    case MST_BASIS_FINISHED:
        return mst_arena_printf(arena, "estimated from how long %u finished jobs ran",
                                mst_starts_summary(starts).finished_jobs);
    case MST_BASIS_AGES: return MST_STR("a rough guess from the ages of the running jobs");
    }
    return MST_STR("");
}

const char *mst_basis_name(mst_basis basis)
{
    static const char *const names[] = { "none", "declared", "finishedJobs", "ages" };
    return names[basis];
}

struct mst_str mst_deadline_text(const struct mst_start *start, struct mst_arena *arena)
{
    return mst_arena_printf(
        arena, "the job's own activeDeadlineSeconds runs while it waits, and ends it at %s",
        mst_time_text(start->timers.deadline_s, arena).p);
}

struct mst_str mst_no_start_text(struct mst_starts *starts, const struct mst_start *start,
                                 struct mst_str known, struct mst_arena *arena)
{
    struct mst_no_start_reason reason;
    reason.why = mst_start_why_none(starts, start, &reason.cause);
    if (reason.why != MST_NO_START_OBSTACLES && mst_str_eq(reason.cause, known))
        reason.cause = MST_STR_NONE;
    return mst_no_start_words(starts, start, reason, arena);
}

struct mst_str mst_no_start_words(const struct mst_starts *starts, const struct mst_start *start,
                                  struct mst_no_start_reason reason, struct mst_arena *arena)
{
    const struct mst_str cause = reason.cause;
    const char *detail = cause.n ? mst_arena_printf(arena, " (%.*s)", MST_ARG(cause)).p : "";
    switch (reason.why) {
    case MST_NO_START_FITS_NOT:
        return mst_arena_printf(arena, "it would not fit even after the running jobs end%s",
                                detail);
    case MST_NO_START_STOPPED:
        return mst_arena_printf(arena, "not before %s, where the forecast stops",
                                mst_time_text(mst_starts_summary(starts).stopped_s, arena).p);
    case MST_NO_START_SPENT: {
        const struct mst_spent_span *span = mst_start_closing(starts, start);
        return mst_arena_printf(arena, "not before %s, " WHEN_RENEWED,
                                mst_time_text(span->until_ns / MST_NS_PER_S, arena).p,
                                MST_ARG(span->queue));
    }
    case MST_NO_START_UNKNOWN:
        return MST_STR("running jobs declare no run time, and no others show how long they take");
    case MST_NO_START_DEADLINE:
        return mst_arena_printf(arena, "its own activeDeadlineSeconds fails it first, in %s",
                                mst_wait_text(MST_MAX(start->timers.deadline_s -
                                                          mst_starts_summary(starts).now_s,
                                                      INT64_C(2)),
                                              arena)
                                    .p);
    case MST_NO_START_LACKS_PODS:
        return MST_STR("some of its pods do not exist; a Job replaces lost pods after a back-off "
                       "of up to 10m");
    case MST_NO_START_NOT_ROOM:
        return cause.n ? mst_arena_printf(arena, "it does not wait for other jobs%s", detail)
                       : MST_STR_NONE;
    case MST_NO_START_OBSTACLES:
        return mst_arena_printf(arena, "it cannot start while %.*s", MST_ARG(cause));
    case MST_NO_START_OWN_PODS:
        return MST_STR(
            "its own pods would be the first to make room, but they may be waiting for it");
    case MST_NO_START_HELD: break;
    }
    return mst_arena_printf(arena, "it still waits after the other jobs have ended%s", detail);
}

struct mst_str mst_tenant_occasion(const struct mst_start *start, struct mst_arena *arena)
{
    uint32_t strangers = 0;
    MST_EACH_ITEM (leaver, start->after)
        strangers += !mst_str_eq((*leaver)->ns, start->ns);
    if (!strangers || start->renewed.n)
        return mst_start_occasion(start, arena);
    return mst_arena_printf(arena, "when jobs of %sother namespaces %s%s",
                            strangers < start->after.n ? "this and " : "",
                            room_words_of(start).several, proviso_of(start));
}

struct mst_str mst_tenant_no_start_words(const struct mst_starts *starts,
                                         const struct mst_start *start,
                                         struct mst_no_start_reason reason, struct mst_arena *arena)
{
    if (reason.why == MST_NO_START_DEADLINE)
        return mst_deadline_text(start, arena);
    if (reason.why == MST_NO_START_OBSTACLES)
        reason.cause = MST_STR("the nodes that it needs are cordoned, or held by stuck jobs");
    return mst_no_start_words(starts, start, reason, arena);
}
