/*
 * What a forecast is charged, and which limit stops it.
 */
#include "forecast/budget.h"

#include "context/context.h"
#include "sim_fixture.h"

struct world {
    struct fixture fixture;
    struct mst_run run;
    int64_t work;
    struct mst_forecast_budget budget;
};

static void begin_forecast(struct world *w, bool timed)
{
    w->work = MST_FORECAST_WORK;
    w->budget = mst_forecast_budget_of(&w->fixture.scenario, &w->work, 1, timed);
    mst_forecast_budget_resume(&w->budget, &w->run);
}

static void start(struct mst_test *t, struct world *w)
{
    struct mst_err err;
    fixture_init(&w->fixture, ".yaml", NODE("n", "1"));
    const struct mst_run_options options = fixture_options(&w->fixture);
    t_int(t, mst_run_init(&w->run, &options, &err), MST_OK);
    begin_forecast(w, true);
}

static void stop(struct world *w)
{
    mst_run_done(&w->run);
    fixture_done(&w->fixture);
}

static mst_spent charge(struct world *w)
{
    return mst_forecast_budget_charge(&w->budget, &w->run, 0);
}

static void test_a_search_within_one_step_costs_work(struct mst_test *t)
{
    struct world w;
    start(t, &w);
    w.run.step_count++;
    t_int(t, charge(&w), MST_SPENT_NOTHING);
    t_int(t, w.work, MST_FORECAST_WORK - 100);
    w.run.engine->evals.renewals += MST_FORECAST_WORK / 50;
    t_int(t, charge(&w), MST_SPENT_WORK);
    stop(&w);
}

static void test_each_forecast_leaves_half_of_the_memory(struct mst_test *t)
{
    struct world w;
    start(t, &w);
    const int64_t first = w.budget.bytes_left;
    w.run.server.arena.bytes += (size_t)first;
    t_int(t, charge(&w), MST_SPENT_NOTHING);
    begin_forecast(&w, true);
    t_int(t, w.budget.bytes_left, first / 2);
    w.run.server.arena.bytes += (size_t)first;
    t_int(t, charge(&w), MST_SPENT_MEMORY);
    stop(&w);
}

static void test_forecasts_share_their_cpu_time(struct mst_test *t)
{
    struct world w;
    start(t, &w);
    w.fixture.scenario.forecasts.cpu_ns = w.budget.cpu_max_ns + 1;
    begin_forecast(&w, true);
    t_int(t, charge(&w), MST_SPENT_CPU);
    begin_forecast(&w, false);
    t_int(t, charge(&w), MST_SPENT_NOTHING);
    stop(&w);
}

MST_TEST_MAIN(T(test_a_search_within_one_step_costs_work),
              T(test_each_forecast_leaves_half_of_the_memory),
              T(test_forecasts_share_their_cpu_time))
