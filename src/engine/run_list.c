/*
 * run_list.c - the lines "Job found", after a takeover and at midnight.
 *
 * A fleet has too many jobs for one step, so a run is marked at once and logged some steps later.
 *
 * Invariants: a marked run is logged before it changes, so its line tells of the time of the mark.
 */
#include "engine/runs_internal.h"

enum { LINES_PER_STEP = 1000 };
#define DAY_NS (86400 * MST_NS_PER_S)

static void mark(struct mst_engine *engine, struct run *run)
{
    run->listed_ns = engine->now_ns;
    run->unlisted = true;
    engine->runs->unlisted++;
    engine->runs->next_to_list = 0;
}

void mst_run_list(struct mst_engine *engine, uint32_t pod)
{
    struct run *run = engine->runs->members.v[pod].run;
    if (!run || !run->unlisted)
        return;
    run->unlisted = false;
    engine->runs->unlisted--;
    struct mst_logged_job job = mst_run_names(engine, run, pod);
    mst_run_log_found(engine, run, &job);
}

static void list_until(struct mst_engine *engine, uint32_t left)
{
    struct mst_runs *all = engine->runs;
    while (all->unlisted > left) {
        mst_assert(all->next_to_list < all->members.n);
        mst_run_list(engine, all->next_to_list++);
    }
}

void mst_runs_list_all(struct mst_engine *engine)
{
    list_until(engine, 0);
}

/* A job that an earlier leader has started, and that is missing here, has ended in between. */
void mst_runs_mark_found(struct mst_engine *engine)
{
    MST_AUTO(mst_buf) at = { 0 };
    const uint32_t count = mst_map_count(&engine->runs->by_id);
    if (!count && !engine->stats) /* A simulation of an empty cluster follows no leader. */
        return;
    mst_log(engine->log, MST_JOB_LOG_LEVEL, "Job log began", MST_KINT("runningJobs", count),
            mst_job_time("at", engine->now_ns / MST_NS_PER_S, &at));
    for (uint32_t pod = 0; pod < engine->runs->members.n; pod++) {
        struct run *run = engine->runs->members.v[pod].run;
        if (!run || run->found_ns)
            continue;
        run->found_ns = engine->now_ns;
        run->origin = mst_run_origin(engine, pod);
        mark(engine, run);
    }
}

/* Log stores forget, so each day's log must name the jobs with GPUs that run all day. */
static void mark_daily(struct mst_engine *engine)
{
    struct mst_runs *all = engine->runs;
    const int64_t today_ns = engine->now_ns - engine->now_ns % DAY_NS;
    all->midnight_ns = today_ns + MST_MIN(DAY_NS, INT64_MAX - today_ns);
    MST_EACH_ITEM (m, all->members) {
        struct run *run = m->run;
        if (!run || !run->most.cards || run->unlisted)
            continue;
        if (MST_MAX(run->started_ns, run->listed_ns) < today_ns)
            mark(engine, run);
    }
}

void mst_runs_list_some(struct mst_engine *engine)
{
    struct mst_runs *all = engine->runs;
    if (engine->now_ns >= all->midnight_ns && mst_job_log_is_on(engine))
        mark_daily(engine);
    list_until(engine, all->unlisted - MST_MIN(all->unlisted, (uint32_t)LINES_PER_STEP));
}
