/*
 * rule_log.c - see rule_log.h.
 */
#include "engine/rule_log.h"

#include "cluster/tree.h"
#include "effects/job_log.h"
#include "rules/rules.h"

enum { LEVEL = 4 };
#define HOUR_NS (3600 * MST_NS_PER_S)

struct rule_log {
    struct mst_rules rules; /* first, so that each pointer converts to the other */
    const struct mst_engine *engine;
    int64_t hour;
    struct mst_map logged; /* the rules and jobs that have a line in that hour */
};

/* Returns false if the rule and the pod's job have had their line. */
static bool is_news(struct rule_log *log, mst_rule rule, uint32_t pod)
{
    const struct mst_cluster *c = &log->engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const int64_t hour = log->engine->now_ns / HOUR_NS;
    if (hour != log->hour)
        mst_map_clear(&log->logged);
    log->hour = hour;
    const struct mst_str job =
        p->workload_name.n ? p->workload_name : mst_ref_meta(c, mst_pod_entity(c, pod)).name;
    const uint64_t key[] = { rule, p->ns, mst_hash(job.p, job.n) };
    return mst_map_set(&log->logged, MST_KEY(key), 0);
}

static void report(struct mst_rules *rules, mst_rule rule, uint32_t pod)
{
    struct rule_log *log = (struct rule_log *)rules;
    const struct mst_engine *engine = log->engine;
    mst_assert_slow(pod < engine->cluster.pods.n && engine->cluster.pods.v[pod].live);
    if (!engine->log || engine->log->level < LEVEL || !is_news(log, rule, pod))
        return;
    MST_AUTO(mst_buf) at = { 0 };
    const struct mst_logged_job job = mst_logged_job_of(engine, pod);
    mst_log(engine->log, LEVEL, "Rule acts", MST_KSTR("rule", mst_str_of(mst_rule_name(rule))),
            MST_KSTR("namespace", mst_sym_str(engine->syms, job.ns)),
            MST_KSTR("job", mst_str_of(job.job)),
            MST_KSTR("why", mst_str_of(mst_rule_reason(rule))),
            mst_job_time("at", engine->now_ns / MST_NS_PER_S, &at));
}

void mst_rule_log_init(struct mst_engine *engine, uint64_t off)
{
    struct rule_log *log = mst_calloc(1, sizeof(*log));
    *log = (struct rule_log){ .rules = { .off = off, .report = report }, .engine = engine };
    engine->cluster.rules = &log->rules;
}

void mst_rule_log_done(struct mst_engine *engine)
{
    struct rule_log *log = (struct rule_log *)engine->cluster.rules;
    mst_map_done(&log->logged);
    mst_free(log);
    engine->cluster.rules = NULL;
}
