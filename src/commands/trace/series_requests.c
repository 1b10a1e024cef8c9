/*
 * series_requests.c - see series_requests.h.
 */
#include "trace/series_requests.h"

#include "base/sort.h"
#include "base/time_text.h"
#include "codec/doc.h"

#define EXPORT_AGAIN "export again with the commands in docs/replay.md"
#define UNTIL_MAX_S 100000000000LL

enum { DAY_S = 86400, DAYS_MAX = 3660 };

/* The requests of each day. */
static const struct {
    const char *name;
    const char *loss; /* what is unknown without any such series; NULL: some sites have none */
} daily[] = {
    { "pod_count", NULL },
    { "kube_pod_created", NULL },
    { "kube_pod_status_scheduled_time", "when pods started" },
    { "kube_pod_completion_time", NULL },
    { "kube_pod_info", "which pods form a job" },
    { "kube_pod_labels", NULL },
    { "kube_pod_nodeselectors", NULL },
    { "kube_pod_container_resource_requests", "what pods requested" },
    { "kube_job_created", NULL },
    { "kube_job_status_start_time", NULL },
    { "kube_job_owner", NULL },
    { "kube_pod_status_phase", "when deleted pods ended" },
    { "last_Pending", NULL },
    { "last_Running", NULL },
    { "first_seen", NULL },
};

static int64_t start_of(struct mst_export_period period)
{
    return period.until_s - period.days * DAY_S;
}

static struct mst_str key_of(struct mst_series_requests *requests, struct mst_export_period period,
                             int64_t day, const char *name)
{
    return mst_arena_printf(&requests->arena, "%lld %lld %lld %s", (long long)period.until_s,
                            (long long)period.days, (long long)day, name);
}

/* Returns the member `key` if that is a whole number from 1 to `max`, or else 0. */
static int64_t number_of(const struct mst_value *heading, const char *key, int64_t max)
{
    const struct mst_value *member = mst_value_get(heading, key);
    int64_t number;
    if (!member || !mst_value_int(member, &number) || number < 1 || number > max)
        return 0;
    return number;
}

void mst_series_requests_open(struct mst_series_requests *requests, const struct mst_value *heading)
{
    const struct mst_export_period period = { number_of(heading, "until", UNTIL_MAX_S),
                                              number_of(heading, "days", DAYS_MAX) };
    const int64_t day = number_of(heading, "day", period.days);
    const struct mst_str name = mst_value_text(heading, "name");
    if (requests->open.name.n) {
        mst_series_requests_fail(requests);
        return;
    }
    if (!name.n || !day || start_of(period) <= 0) {
        mst_diag_add(requests->diags, MST_DIAG_ERROR, heading,
                     "a request needs a name, a day from 1 to days, at most %d days, and until as "
                     "a Unix time; " EXPORT_AGAIN,
                     DAYS_MAX);
        return;
    }
    requests->open = (struct mst_series_request){
        .name = mst_arena_printf(&requests->arena, "%.*s", MST_ARG(name)),
        .period = period,
        .day = day,
        .line = heading->line,
    };
    mst_vec_push(&requests->periods, period);
    if (!requests->from_s || start_of(period) < requests->from_s)
        requests->from_s = start_of(period);
    requests->until_s = MST_MAX(requests->until_s, period.until_s);
}

void mst_series_requests_answer(struct mst_series_requests *requests, uint64_t series_count)
{
    struct mst_series_request *open = &requests->open;
    if (!open->name.n)
        return;
    mst_map_set(&requests->series_counts, key_of(requests, open->period, open->day, open->name.p),
                series_count);
    open->name = MST_STR_NONE;
}

void mst_series_requests_fail(struct mst_series_requests *requests)
{
    struct mst_series_request *open = &requests->open;
    if (!open->name.n)
        return;
    mst_diag_add_at(requests->diags, MST_DIAG_ERROR, open->line, 0,
                    "the request for %s on day %lld of %lld failed; check the server's address, "
                    "credentials and limits, and export again",
                    open->name.p, (long long)open->day, (long long)open->period.days);
    open->name = MST_STR_NONE;
}

/* ---- the export as a whole ---- */

static bool require_reply(struct mst_series_requests *requests, struct mst_export_period period,
                          int64_t day, const char *name)
{
    if (mst_map_has(&requests->series_counts, key_of(requests, period, day, name)))
        return true;
    mst_diag_add_at(requests->diags, MST_DIAG_ERROR, 0, 0,
                    "the export until %s lacks %s on day %lld of %lld; " EXPORT_AGAIN,
                    mst_time_text(period.until_s, &requests->arena).p, name, (long long)day,
                    (long long)period.days);
    return false;
}

static bool require_replies(struct mst_series_requests *requests, struct mst_export_period period)
{
    for (int64_t day = 1; day <= period.days; day++)
        for (size_t i = 0; i < MST_COUNT(daily); i++)
            if (!require_reply(requests, period, day, daily[i].name))
                return false;
    return require_reply(requests, period, period.days, "unfinished");
}

struct empty_days {
    int64_t count, first_s;
};

static struct empty_days empty_days_of(struct mst_series_requests *requests,
                                       struct mst_export_period period, const char *name)
{
    struct empty_days empty = { 0 };
    for (int64_t day = period.days; day >= 1; day--) {
        uint64_t series_count = 0;
        mst_map_get(&requests->series_counts, key_of(requests, period, day, name), &series_count);
        if (series_count)
            continue;
        empty.count++;
        empty.first_s = start_of(period) + (day - 1) * DAY_S;
    }
    return empty;
}

static void warn_of_empty_replies(struct mst_series_requests *requests,
                                  struct mst_export_period period)
{
    const struct empty_days empty = empty_days_of(requests, period, "pod_count");
    if (empty.count)
        mst_diag_add_at(requests->diags, MST_DIAG_WARNING, 0, 0,
                        "Prometheus has no pods on %lld of %lld days, the first from %s, so their "
                        "jobs are missing; check its retention and kube-state-metrics, or export "
                        "fewer days",
                        (long long)empty.count, (long long)period.days,
                        mst_time_text(empty.first_s, &requests->arena).p);
    for (size_t i = 0; i < MST_COUNT(daily); i++)
        if (daily[i].loss && empty_days_of(requests, period, daily[i].name).count == period.days)
            mst_diag_add_at(requests->diags, MST_DIAG_WARNING, 0, 0,
                            "Prometheus has no %s, which tells %s; collect that metric from "
                            "kube-state-metrics",
                            daily[i].name, daily[i].loss);
}

static int by_start(const void *a, const void *b, void *ctx)
{
    const struct mst_export_period *x = a, *y = b;
    int64_t later = start_of(*x) - start_of(*y);
    (void)ctx;
    if (!later)
        later = x->days - y->days;
    return (later > 0) - (later < 0);
}

void mst_series_requests_check(struct mst_series_requests *requests)
{
    struct mst_export_period *periods = requests->periods.v;
    int64_t covered_s = requests->from_s;
    mst_sort(periods, requests->periods.n, sizeof(*periods), by_start, NULL);
    for (uint32_t i = 0; i < requests->periods.n; i++) {
        if (i && by_start(&periods[i - 1], &periods[i], NULL) == 0)
            continue;
        if (!require_replies(requests, periods[i]))
            return;
        warn_of_empty_replies(requests, periods[i]);
        if (start_of(periods[i]) > covered_s)
            mst_diag_add_at(requests->diags, MST_DIAG_WARNING, 0, 0,
                            "no export covers %s to %s, so jobs are missing; export more days",
                            mst_time_text(covered_s, &requests->arena).p,
                            mst_time_text(start_of(periods[i]), &requests->arena).p);
        covered_s = MST_MAX(covered_s, periods[i].until_s);
    }
}

void mst_series_requests_done(struct mst_series_requests *requests)
{
    mst_vec_done(&requests->periods);
    mst_map_done(&requests->series_counts);
    mst_arena_done(&requests->arena);
}
