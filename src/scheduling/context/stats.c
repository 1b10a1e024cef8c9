/*
 * stats.c - counting in the engine; all of it may be called without anything to count in.
 */
#include "context/stats.h"

#include "context/counts.h"
#include "context/engine_marks.h"
#include "dra/binding_waits.h"

void mst_stats_done(struct mst_stats *stats)
{
    mst_queue_stats_done(&stats->queue);
    mst_vec_done(&stats->pods);
    mst_vec_done(&stats->groups);
    mst_vec_done(&stats->bound);
    mst_vec_done(&stats->points);
    mst_vec_done(&stats->group_preemptions);
    mst_vec_done(&stats->victims);
    mst_vec_done(&stats->evictions);
    mst_vec_done(&stats->device_waits);
    mst_vec_done(&stats->jobs);
    mst_vec_done(&stats->begun);
}

void mst_stats_reset(struct mst_stats *stats)
{
    mst_queue_stats_reset(&stats->queue);
    stats->pod_cycles = stats->preemption_attempts = 0;
    stats->pods.n = stats->groups.n = stats->bound.n = stats->points.n = 0;
    stats->missed_retries = stats->eviction_loops = 0;
    stats->device_budgets_spent = stats->claim_creates[0] = stats->claim_creates[1] = 0;
    stats->device_waits.n = stats->jobs.n = 0;
    stats->searches = (struct mst_stat_searches){ 0 };
    stats->group_preemptions.n = stats->victims.n = stats->evictions.n = 0;
}

void mst_count_cycle(struct mst_engine *engine, mst_entity_kind kind)
{
    if (engine->stats) {
        engine->stats->attempted = kind;
        engine->stats->pod_cycles += kind == MST_ENTITY_POD;
    }
}

void mst_count_failed(struct mst_engine *engine, uint32_t pod, bool error, bool late)
{
    struct mst_stats *stats = engine->stats;
    if (!stats)
        return;
    const bool known = late && pod < stats->begun.n;
    mst_vec_push(&stats->pods,
                 (struct mst_stat_attempt){
                     .profile = engine->cluster.pods.v[pod].profile,
                     .result = error ? MST_RESULT_ERROR : MST_RESULT_UNSCHEDULABLE,
                     .ns = known ? engine->now_ns - stats->begun.v[pod].start_ns : 0 });
}

void mst_count_placed(struct mst_engine *engine, uint32_t pod)
{
    struct mst_stats *stats = engine->stats;
    if (!stats)
        return;
    while (stats->begun.n <= pod)
        mst_vec_push(&stats->begun, (struct mst_stat_begun){ 0 });
    struct mst_stat_begun *begun = &stats->begun.v[pod];
    *begun = (struct mst_stat_begun){ .start_ns = engine->now_ns,
                                      .initial_ns = mst_queue_since(engine->queue, pod),
                                      .plugins = mst_engine_plugins_turn(engine) };
    begun->attempts = mst_queue_tries(engine->queue, pod, &begun->after_flush);
}

/* `since_ns`: of what was begun for the pod. */
static void count_point(struct mst_engine *engine, uint32_t pod, struct mst_stat_point point,
                        int64_t since_ns)
{
    point.plugin = engine->stats->begun.v[pod].plugins ? point.plugin : NULL;
    point.ns = engine->now_ns - since_ns;
    mst_vec_push(&engine->stats->points, point);
}

static void count_device_waits(struct mst_engine *engine, uint32_t pod, mst_code code)
{
    const int64_t ns = engine->now_ns - engine->stats->begun.v[pod].start_ns;
    const struct mst_binding_wait wait =
        mst_devices_binding_wait(engine->cluster.devices, pod, code == MST_SUCCESS, ns,
                                 &engine->arena);
    for (uint32_t i = 0; i < wait.count; i++) {
        struct mst_stat_device_wait stat = { .profile = engine->cluster.pods.v[pod].profile,
                                             .status = wait.status,
                                             .has_conditions = wait.devices[i].has_conditions,
                                             .ns = ns };
        const struct mst_str driver = wait.devices[i].driver;
        memcpy(stat.driver, driver.p, MST_MIN(driver.n, sizeof(stat.driver) - 1));
        mst_vec_push(&engine->stats->device_waits, stat);
    }
}

void mst_count_pre_bound(struct mst_engine *engine, uint32_t pod, mst_code code, const char *plugin)
{
    if (engine->stats && pod < engine->stats->begun.n)
        count_device_waits(engine, pod, code);
    if (engine->stats && pod < engine->stats->begun.n)
        count_point(engine, pod,
                    (struct mst_stat_point){ .profile = engine->cluster.pods.v[pod].profile,
                                             .point = MST_PART_PRE_BIND,
                                             .code = code,
                                             .plugin = plugin },
                    engine->stats->begun.v[pod].start_ns);
}

void mst_count_bind_sent(struct mst_engine *engine, uint32_t pod)
{
    if (engine->stats && pod < engine->stats->begun.n)
        engine->stats->begun.v[pod].sent_ns = engine->now_ns;
}

void mst_count_bind_answered(struct mst_engine *engine, uint32_t pod, uint32_t profile,
                             mst_code code)
{
    if (engine->stats && pod < engine->stats->begun.n)
        count_point(engine, pod,
                    (struct mst_stat_point){ .profile = profile,
                                             .point = MST_PART_BIND,
                                             .code = code,
                                             .plugin = "DefaultBinder" },
                    engine->stats->begun.v[pod].sent_ns);
}

void mst_count_bound(struct mst_engine *engine, uint32_t pod, uint32_t profile)
{
    struct mst_stats *stats = engine->stats;
    if (!stats || pod >= stats->begun.n)
        return;
    const struct mst_stat_begun *begun = &stats->begun.v[pod];
    mst_vec_push(&stats->pods, (struct mst_stat_attempt){ .profile = profile,
                                                          .result = MST_RESULT_SCHEDULED,
                                                          .ns = engine->now_ns - begun->start_ns });
    mst_vec_push(&stats->bound,
                 (struct mst_stat_bound){
                     .attempts = begun->attempts,
                     .sli_ns =
                         begun->initial_ns == INT64_MIN ? -1 : engine->now_ns - begun->initial_ns,
                     .after_flush = begun->after_flush,
                 });
}

void mst_count_group(struct mst_engine *engine, uint32_t profile, mst_result result)
{
    if (engine->stats)
        mst_vec_push(&engine->stats->groups,
                     (struct mst_stat_attempt){ .profile = profile, .result = result });
}

void mst_count_preemption(struct mst_engine *engine, mst_entity_kind kind, mst_code code)
{
    if (!engine->stats)
        return;
    engine->stats->preemption_attempts += kind == MST_ENTITY_POD;
    if (kind != MST_ENTITY_POD)
        mst_vec_push(&engine->stats->group_preemptions, code);
}

struct mst_stat_victims mst_stat_victims_of(const struct mst_cluster *cluster, mst_entity_kind kind,
                                            bool resize, const struct mst_victims *victims)
{
    struct mst_stat_victims out = {
        .kind = kind, .resize = resize, .victims = victims->n, .violations = victims->violations
    };
    uint32_t last = MST_ROW_NONE; /* The pods of a unit are adjacent. */
    for (uint32_t i = 0; i < victims->n; i++) {
        const uint32_t unit = mst_victims_unit(cluster, victims, i);
        if (unit == MST_ROW_NONE)
            out.units[MST_ENTITY_POD]++;
        else if (unit != last)
            out.units[mst_group_ref(cluster, unit).kind]++;
        last = unit;
    }
    return out;
}

void mst_count_victims(struct mst_engine *engine, struct mst_stat_victims victims)
{
    if (engine->stats)
        mst_vec_push(&engine->stats->victims, victims);
}

void mst_count_eviction(struct mst_engine *engine, struct mst_stat_eviction eviction)
{
    if (engine->stats)
        mst_vec_push(&engine->stats->evictions, eviction);
}

/* ---- what is ---- */

struct mst_batch_counts mst_engine_batch_counts(const struct mst_engine *engine, uint32_t profile)
{
    mst_assert(profile < engine->framework_count);
    return engine->batches ? engine->batches[profile].counts : (struct mst_batch_counts){ 0 };
}
