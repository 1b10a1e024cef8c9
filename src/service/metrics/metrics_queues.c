/*
 * metrics_queues.c - see metrics_queues.h.
 */
#include "metrics/metrics_queues.h"

#include "metrics/metrics.h"

enum {
    USAGE,
    SHARE,
    GUARANTEE,
    LIMIT,
    SECONDS,
    HELD,
    PENDING,
    RECLAIMED,
    ALLOCATION,
    ALLOCATION_USED,
    ALLOCATION_SPENT,
    VALID,
    OMITTED,
    COUNTED,
    FAMILIES
};
enum {
    PER_RESOURCE = PENDING,
    PER_QUEUE = ALLOCATION - PENDING,
    PER_ALLOCATION = VALID - ALLOCATION
};

#define FAMILY(name_, type_, help_, ...)                                                           \
    {                                                                                              \
        .name = "muster_" name_, .stability = "ALPHA", .type = MST_##type_, .help = help_,         \
        .labels = {                                                                                \
            __VA_ARGS__                                                                            \
        }                                                                                          \
    }
#define AMOUNT(name_, help_)                                                                       \
    FAMILY("queue_" name_, GAUGE, help_ ", in cores, bytes or units.", "queue", "resource")

static const struct mst_metric_family families[FAMILIES] = {
    [USAGE] = AMOUNT("usage", "What the pods of a team queue use or have held for them"),
    [SHARE] = AMOUNT("share", "What a team queue is due at the present demand"),
    [GUARANTEE] = AMOUNT("guarantee", "The guarantee of a team queue"),
    [LIMIT] = AMOUNT("limit", "The limit of a team queue"),
    [SECONDS] =
        FAMILY("queue_usage_seconds_total", COUNTER,
               "Usage of a team queue over time, such as GPU seconds.", "queue", "resource"),
    [HELD] = FAMILY("queue_held_seconds_total", COUNTER,
                    "Usage of a team queue over time that was held for pods without a node.",
                    "queue", "resource"),
    [PENDING] = FAMILY("queue_pending_jobs", GAUGE, "Pending jobs of a team queue.", "queue"),
    [RECLAIMED] = FAMILY("queue_reclaimed_pods_total", COUNTER,
                         "Pods of a leaf queue that were evicted for other queues.", "queue"),
    [ALLOCATION] = FAMILY("queue_allocation_seconds", GAUGE,
                          "The allocation of a team queue, in GPU seconds.", "queue"),
    [ALLOCATION_USED] =
        FAMILY("queue_allocation_used_seconds", GAUGE,
               "Weighted GPU seconds that count against an allocation in this period.", "queue"),
    [ALLOCATION_SPENT] = FAMILY("queue_allocation_spent", GAUGE,
                                "1 while the allocation of a team queue is spent.", "queue"),
    [VALID] = FAMILY("queues_valid", GAUGE, "0 while team queues are missing or invalid.", NULL),
    [OMITTED] = FAMILY("queues_omitted", GAUGE,
                       "Team queues without series, because there are too many.", NULL),
    [COUNTED] = { .name = "muster_allocations_counted_timestamp_seconds",
                  .help = "Until when the use of allocations is counted; 0 while it is unknown.",
                  .stability = "ALPHA",
                  .type = MST_GAUGE,
                  .when_used = true },
};

static void set(struct mst_metrics *m, uint32_t family, struct mst_label_values labels,
                double value)
{
    mst_series_set(mst_metrics_series(m, family, labels.v), value);
}

static bool is_metered(const struct mst_share_report *report, const struct mst_share_queue *q,
                       uint32_t r)
{
    return mst_share_concerns(report, q, r) || q->amounts[r].usage ||
           q->amounts[r].usage_seconds > 0;
}

static void add_allocation(struct mst_metrics *m, const struct mst_share_report *report,
                           const struct mst_share_queue *q)
{
    set(m, ALLOCATION, MST_LABEL_VALUES(q->name), (double)q->team->allocation_s.value);
    set(m, ALLOCATION_SPENT, MST_LABEL_VALUES(q->name), q->team->spent);
    if (report->counted_s)
        set(m, ALLOCATION_USED, MST_LABEL_VALUES(q->name), q->spent_s);
}

static void add_queue(struct mst_metrics *m, const struct mst_share_report *report,
                      const struct mst_share_queue *q)
{
    set(m, PENDING, MST_LABEL_VALUES(q->name), q->pending_jobs);
    if (q->team->allocation_s.set)
        add_allocation(m, report, q);
    if (q->team->leaf) /* a parent's sum falls when a child leaves */
        set(m, RECLAIMED, MST_LABEL_VALUES(q->name), (double)q->reclaimed_pods);
    for (uint32_t r = 0; r < report->resources.n; r++) {
        const struct mst_share_resource *resource = &report->resources.v[r];
        const struct mst_share_amounts *a = &q->amounts[r];
        const struct mst_label_values labels = MST_LABEL_VALUES(q->name, resource->name);
        const double unit = mst_str_is(mst_amount_resource(resource->name), "cpu")
                                ? 1000
                                : (double)mst_share_unit(resource->name);
        if (!is_metered(report, q, r))
            continue;
        set(m, SECONDS, labels, a->usage_seconds / unit);
        set(m, HELD, labels, a->held_seconds / unit);
        set(m, USAGE, labels, (double)a->usage / unit);
        if (!mst_share_concerns(report, q, r))
            continue;
        set(m, GUARANTEE, labels, (double)a->guarantee / unit);
        if (resource->shared)
            set(m, SHARE, labels, (double)a->share / unit);
        if (a->limit != MST_TEAM_UNLIMITED)
            set(m, LIMIT, labels, (double)a->limit / unit);
    }
}

void mst_queue_metrics_print(const struct mst_share_report *report, struct mst_buf *out)
{
    struct mst_metrics *m = mst_metrics_new(families, FAMILIES);
    uint32_t series = 0, omitted = 0;
    bool valid = !report->error.n;
    for (uint32_t i = MST_TEAM_ROOT + 1; i < report->queues.n; i++) {
        const struct mst_share_queue *q = &report->queues.v[i];
        valid &= !q->team->invalid.n;
        series += PER_QUEUE + (q->team->allocation_s.set ? PER_ALLOCATION : 0);
        for (uint32_t r = 0; r < report->resources.n; r++)
            series +=
                mst_share_concerns(report, q, r) ? PER_RESOURCE : 3 * is_metered(report, q, r);
        if (series > MST_QUEUE_SERIES_MAX)
            omitted++;
        else
            add_queue(m, report, q);
    }
    set(m, VALID, (struct mst_label_values){ 0 }, valid);
    set(m, OMITTED, (struct mst_label_values){ 0 }, omitted);
    if (report->period.until_s)
        set(m, COUNTED, (struct mst_label_values){ 0 }, (double)report->counted_s);
    mst_metrics_print(m, out);
    mst_metrics_free(m);
}
