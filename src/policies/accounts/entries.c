/*
 * entries.c - see entries.h.
 */
#include "accounts/entries.h"

enum { DAY_S = 86400 };

bool mst_run_end_is_early(struct mst_str reason)
{
    return reason.n && !mst_str_is(reason, "Finished");
}

bool mst_run_end_is_eviction(struct mst_str reason)
{
    return mst_run_end_is_early(reason) && !mst_str_is(reason, "Failed") &&
           !mst_str_is(reason, "Deleted") && !mst_str_is(reason, "NodeLost");
}

static void post_use(struct mst_accounts *a, const struct mst_run_entry *e,
                     struct mst_month_account *month, double gpu_seconds, bool enters)
{
    struct mst_user_row *user = mst_accounts_user(a, month, e->team, e->user);
    user->sums.gpu_seconds += gpu_seconds;
    user->sums.jobs += enters && e->is_job;
    user->sums.carried += enters && e->is_job;
    if (e->model == MST_SYM_NONE || e->model == MST_SYM_EMPTY)
        return;
    const struct mst_model_seconds use = { e->model, gpu_seconds };
    mst_accounts_add_model_use(a, month, &user->of->models, use);
    mst_accounts_add_model_use(a, month, &user->models, use);
}

static void post_span(struct mst_accounts *a, const struct mst_run_entry *e, int64_t from_ns)
{
    for (bool enters = false; from_ns < e->until_ns || enters;) {
        struct mst_month_account *month = mst_accounts_month(a, from_ns / MST_NS_PER_S);
        const int64_t end_ns = month->until_s * MST_NS_PER_S;
        const int64_t to_ns = MST_MIN(end_ns, e->until_ns);
        const double gpu_seconds =
            e->gpu_seconds * (double)(to_ns - from_ns) / (double)(e->until_ns - e->at_ns);
        mst_assert(!month->closed.n);
        month->changed = true;
        if (e->kind == MST_RUN_WENT_ON)
            post_use(a, e, month, gpu_seconds, enters);
        else if (e->kind == MST_NODES_OFFERED)
            mst_accounts_add_capacity(a, month,
                                      (struct mst_model_seconds){ e->model, gpu_seconds });
        else
            month->detailed_s += to_ns / MST_NS_PER_S - from_ns / MST_NS_PER_S;
        enters = to_ns == end_ns && e->kind == MST_RUN_WENT_ON;
        from_ns = to_ns;
    }
}

static uint32_t day_of(const struct mst_month_account *month)
{
    return (uint32_t)(month->from_s / DAY_S);
}

static void post_wait(const struct mst_accounts *a, const struct mst_run_entry *e,
                      struct mst_team_row *team)
{
    if (mst_entry_precedes(e, a->since_ns))
        return;
    team->waited_jobs++;
    team->wait_seconds += e->waited_s;
}

static void post_loss(struct mst_accounts *a, const struct mst_run_entry *e,
                      struct mst_month_account *month)
{
    if (mst_entry_precedes(e, a->since_ns))
        return;
    month->changed = true;
    mst_accounts_team(a, month, e->team)->lost_gpu_seconds += e->gpu_seconds;
}

static void post_start(struct mst_accounts *a, const struct mst_run_entry *e,
                       struct mst_month_account *month)
{
    struct mst_user_row *user = mst_accounts_user(a, month, e->team, e->user);
    struct mst_account_sums *row = &user->sums;
    struct mst_interruptions before = mst_accounts_interruptions(a, e->job);
    if (!before.count) {
        row->jobs++;
        post_wait(a, e, user->of);
        return;
    }
    if (before.month_day != day_of(month)) {
        row->jobs++;
        row->carried++;
    }
    before.count--;
    mst_accounts_interrupt(a, e->job, before);
}

static void post_interruption(struct mst_accounts *a, const struct mst_run_entry *e,
                              const struct mst_month_account *month)
{
    mst_assert(e->job);
    const uint32_t count = mst_accounts_interruptions(a, e->job).count;
    mst_accounts_interrupt(a, e->job, (struct mst_interruptions){ count + 1, day_of(month) });
}

void mst_accounts_post(struct mst_accounts *a, const struct mst_run_entry *e, int64_t counted_ns)
{
    const int64_t at_ns = MST_MAX(e->at_ns, a->since_ns);
    if (mst_entry_lasts(e)) {
        post_span(a, e, MST_MAX(at_ns, counted_ns));
        return;
    }
    if (mst_entry_precedes(e, counted_ns))
        return;
    struct mst_month_account *month = mst_accounts_month(a, at_ns / MST_NS_PER_S);
    if (e->kind == MST_RUN_STARTED)
        post_start(a, e, month);
    else if (e->kind == MST_RUN_INTERRUPTED)
        post_interruption(a, e, month);
    else if (e->kind == MST_RUN_LOST_WORK)
        post_loss(a, e, month);
    else
        mst_accounts_row(a, month, e->team, e->user)->evictions++;
}
