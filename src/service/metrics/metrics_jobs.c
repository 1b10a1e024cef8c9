/*
 * metrics_jobs.c - see metrics_jobs.h.
 */
#include "metrics/metrics_jobs.h"

#include "cluster/tree.h"
#include "dra/cards.h"
#include "effects/job_log.h"
#include "engine/engine.h"
#include "metrics/metrics.h"
#include "queue/queue_backlog.h"
#include "share/report.h"

enum { WAIT, EVICTIONS, WAITING, LONGEST, FAMILIES, COUNTED = WAITING };
enum { HOUR = 3600, DAY = 24 * HOUR };

static const double WAITS[] = { 10,       60,       300, 900,     1800,    HOUR,   2 * HOUR,
                                4 * HOUR, 8 * HOUR, DAY, 2 * DAY, 4 * DAY, 7 * DAY };

#define FAMILY(name_, type_, help_)                                                                \
    .name = "muster_" name_, .stability = "ALPHA", .type = MST_##type_, .help = help_

static const struct mst_metric_family families[FAMILIES] = {
    [WAIT] = { FAMILY("job_wait_duration_seconds", HISTOGRAM,
                      "Time from the creation of a job's pods to its start."),
               .labels = { "queue", "accelerated" }, .bounds = WAITS,
               .bucket_count = MST_COUNT(WAITS) },
    [EVICTIONS] = { FAMILY("job_evictions_total", COUNTER,
                           "Times that a job has lost pods to an eviction."),
                    .labels = { "queue", "reason" } },
    [WAITING] = { FAMILY("waiting_accelerators", GAUGE,
                         "Accelerators that pods without a node request."),
                  .labels = { "queue" } },
    [LONGEST] = { FAMILY("longest_wait_seconds", GAUGE, "Age of the oldest pod without a node."),
                  .labels = { "queue", "guaranteed" } },
};

struct mst_job_metrics {
    struct mst_metrics *counted;
    struct mst_map queues; /* Each label has its index. */
};

struct mst_job_metrics *mst_job_metrics_new(void)
{
    struct mst_job_metrics *m = mst_calloc(1, sizeof(*m));
    m->counted = mst_metrics_new(families, COUNTED);
    return m;
}

void mst_job_metrics_free(struct mst_job_metrics *m)
{
    mst_metrics_free(m->counted);
    mst_map_done(&m->queues);
    mst_free(m);
}

static struct mst_str truth(bool value)
{
    return mst_str_of(value ? "true" : "false");
}

/* A new queue's series begin at zero, so that Prometheus sees their first increase. */
static struct mst_str label_of(struct mst_job_metrics *m, struct mst_str queue, uint64_t *ret_index)
{
    queue = queue.n ? queue : MST_STR("");
    if (!mst_map_has(&m->queues, queue) && mst_map_count(&m->queues) >= MST_JOB_METRICS_QUEUES_MAX)
        queue = MST_STR("(other)");
    if (mst_map_get(&m->queues, queue, ret_index))
        return queue;
    *ret_index = mst_map_count(&m->queues);
    mst_map_set(&m->queues, queue, *ret_index);
    (void)mst_metrics_series(m->counted, WAIT, MST_LABEL_VALUES(queue, truth(true)).v);
    for (int i = 0; i < MST_EVICTION_REASONS; i++)
        (void)mst_metrics_series(m->counted, EVICTIONS,
                                 MST_LABEL_VALUES(queue, mst_str_of(mst_eviction_reasons[i])).v);
    return queue;
}

void mst_job_metrics_take(struct mst_job_metrics *m, struct mst_engine *engine,
                          const struct mst_stats *stats)
{
    const struct mst_syms *syms = mst_engine_cluster(engine)->syms;
    MST_EACH_ITEM (job, stats->jobs) {
        uint64_t index;
        const struct mst_label_values labels =
            MST_LABEL_VALUES(label_of(m, job->team ? mst_sym_str(syms, job->team) : MST_STR_NONE,
                                      &index),
                             job->evicted ? mst_str_of(job->evicted) : truth(job->accelerated));
        if (job->evicted)
            mst_series_add(mst_metrics_series(m->counted, EVICTIONS, labels.v), 1);
        else
            mst_series_observe(mst_metrics_series(m->counted, WAIT, labels.v),
                               (double)job->waited_s);
    }
}

struct waiting {
    double cards;
    int64_t longest_s[2]; /* by whether the guarantee covers the job */
};

static void add_pod(struct mst_job_metrics *m, struct mst_engine *engine, uint32_t pod,
                    int64_t now_s, struct waiting *all)
{
    const struct mst_cluster *c = mst_engine_cluster(engine);
    const struct mst_ref job = mst_pod_entity(c, pod);
    const int64_t created_s = c->pods.v[pod].created.unix_s;
    uint64_t index;
    (void)label_of(m, mst_share_leaf_name(engine, mst_pod_ref(pod)), &index);
    const bool guaranteed = mst_share_is_guaranteed(engine, job);
    all[index].cards += (double)mst_job_pod_gpus(engine, pod) / MST_CARD;
    if (created_s > 0)
        all[index].longest_s[guaranteed] =
            MST_MAX(all[index].longest_s[guaranteed], now_s - created_s);
}

/* Once deleted queues fill a fifth of the labels, all counts begin anew. */
static void forget_deleted(struct mst_job_metrics *m, const struct mst_share_report *report)
{
    uint32_t deleted = mst_map_count(&m->queues);
    MST_EACH_ITEM (q, report->queues)
        deleted -= q->name.n && mst_map_has(&m->queues, q->name);
    if (!report->queues.n || deleted < MST_JOB_METRICS_QUEUES_MAX / 5)
        return;
    mst_metrics_reset(m->counted);
    mst_map_clear(&m->queues);
}

void mst_job_metrics_print(struct mst_job_metrics *m, struct mst_engine *engine, int64_t now_ns,
                           struct mst_buf *out)
{
    const struct mst_cluster *c = mst_engine_cluster(engine);
    struct waiting all[MST_JOB_METRICS_QUEUES_MAX + 1] = { 0 };
    uint64_t index;
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_share_report report = mst_share_report(engine, &arena);
    forget_deleted(m, &report);
    MST_EACH_ITEM (q, report.queues)
        if (q->team->leaf && q->name.n)
            (void)label_of(m, q->name, &index);
    if (!report.queues.n)
        (void)label_of(m, MST_STR_NONE, &index);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (p->live && p->known_profile && !p->assigned && !p->assumed && !p->placeholder &&
            !p->deleting && !p->gates.n)
            add_pod(m, engine, pod, now_ns / MST_NS_PER_S, all);
    }
    struct mst_metrics *gauges = mst_metrics_new(families + COUNTED, FAMILIES - COUNTED);
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&m->queues, &at, &e);) {
        const struct mst_str queue = { e->key_n ? e->key : "", e->key_n };
        const struct waiting *w = &all[e->value];
        mst_series_set(mst_metrics_series(gauges, WAITING - COUNTED, &queue), w->cards);
        for (int covered = 0; covered < 2; covered++)
            mst_series_set(mst_metrics_series(gauges, LONGEST - COUNTED,
                                              MST_LABEL_VALUES(queue, truth(covered)).v),
                           (double)w->longest_s[covered]);
    }
    mst_metrics_print(m->counted, out);
    mst_metrics_print(gauges, out);
    mst_metrics_free(gauges);
}
