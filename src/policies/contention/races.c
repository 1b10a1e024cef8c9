/*
 * races.c - keeps a job from evicting in the same way after another scheduler has taken its node.
 *
 * Other schedulers ignore muster's nominations. If the victims were theirs, the replacements would
 * return each time, so the job spares such pods until it starts. If all victims were muster's, the
 * job is only suspended: any tenant could otherwise protect its pods for good by winning one race.
 *
 * A race is lost to a pod of equal or lower priority. A restart of muster forgets the loss, so the
 * job tries once more.
 *
 * Owns:     the `race` of standalone pods and of root groups.
 * Not here: nominations that are spoilt by devices, ports or affinity (effects/setbacks.h).
 */
#include "cluster/fit.h"
#include "cluster/nominees.h"
#include "effects/effects.h"
#include "effects/failure.h"
#include "effects/setbacks.h"
#include "effects/stored_text.h"
#include "preempt/preempt.h"

static void victims_chosen(struct mst_engine *engine, struct mst_ref job,
                           const struct mst_victims *victims)
{
    const struct mst_cluster *c = &engine->cluster;
    struct mst_race *race = mst_race_of(c, job);
    *race = (struct mst_race){ .open = true, .spares_foreign = race->spares_foreign };
    for (uint32_t i = 0; i < victims->n; i++) {
        const struct mst_pod_row *victim = &c->pods.v[victims->pods[i]];
        race->evicted_foreign |= !victim->known_profile && !victim->deleting;
    }
}

static void pod_assumed(struct mst_engine *engine, uint32_t pod)
{
    *mst_race_of(&engine->cluster, mst_pod_entity(&engine->cluster, pod)) = (struct mst_race){ 0 };
}

static int64_t request_of(const struct mst_cluster *c, uint32_t pod, uint32_t resource)
{
    return MST_MAX(mst_pod_amount(c, pod, resource), (int64_t)0);
}

/* Returns whether the job lacks the resource after the evictions only because of the rival. */
static bool takes_resource(const struct mst_cluster *c, uint32_t rival, struct mst_ref job,
                           uint32_t resource)
{
    const struct mst_pod_row *pods = c->pods.v;
    const uint32_t node = pods[rival].node;
    int64_t left = c->nodes.allocatable[resource][node];
    bool needed = false;
    for (uint32_t i = c->nodes.first_pod[node]; i != MST_ROW_NONE && left >= 0;
         i = pods[i].node_next)
        if (i != rival && !pods[i].deleting && !pods[i].evictions)
            left -= request_of(c, i, resource);
    for (uint32_t i = mst_cluster_nominated_first(c, node); i != MST_ROW_NONE && left >= 0;
         i = pods[i].nominated_next) {
        const bool own = mst_nominee_is_of(c, i, job);
        if (own ? mst_pod_stands_in(&pods[i]) : !mst_nominee_blocks(c, i, job))
            continue;
        needed |= own && request_of(c, i, resource);
        left -= request_of(c, i, resource);
    }
    return needed && left >= 0 && left < request_of(c, rival, resource);
}

/* No nomination keeps out a pod of higher priority, so that wins no race. */
static bool spoils(const struct mst_cluster *c, uint32_t rival, struct mst_ref job)
{
    const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[rival].usage);
    if (c->pods.v[rival].priority > mst_preemptor_priority(c, job))
        return false;
    for (uint32_t i = 0; i < usage->amounts.n; i++)
        if (takes_resource(c, rival, job, usage->amounts.v[i].resource))
            return true;
    return false;
}

static void lose(struct mst_engine *engine, uint32_t nominee, struct mst_race *race)
{
    race->open = false;
    race->lost = true;
    race->spares_foreign |= race->evicted_foreign;
    if (race->evicted_foreign)
        mst_effect_event(engine, nominee, true, MST_REASON_PREEMPTION_SUSPENDED, "Preempting",
                         MST_STR("no more pods of other schedulers are evicted for this pod, "
                                 "because " MST_LOST_RACE));
    else
        mst_setbacks_suspend(engine, nominee, MST_STR(MST_LOST_RACE));
}

/* A pod of another scheduler gets its row when it is bound. */
static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[row];
    (void)pod;
    if (!added || p->known_profile || p->deleting || p->node == MST_ROW_NONE)
        return;
    for (uint32_t i = mst_cluster_nominated_first(c, p->node); i != MST_ROW_NONE;
         i = c->pods.v[i].nominated_next) {
        const struct mst_ref job = mst_pod_entity(c, i);
        struct mst_race *race = mst_race_of(c, job);
        if (c->pods.v[i].nominee == MST_NOMINEE_POD && race->open && spoils(c, row, job))
            lose(engine, i, race);
    }
}

static void append_cause(struct mst_arena *arena, struct mst_str *text)
{
    if (text->n && !mst_str_contains(*text, MST_LOST_RACE))
        *text = mst_arena_printf(arena, "%.*s; " MST_LOST_RACE,
                                 (int)text->n - (text->p[text->n - 1] == '.'), text->p);
}

/* The commands read the condition, which outlasts the Event. */
static void pod_failing(struct mst_engine *engine, uint32_t pod, const struct mst_failure *failure,
                        struct mst_pod_report *report)
{
    const struct mst_race *race =
        mst_race_of(&engine->cluster, mst_pod_entity(&engine->cluster, pod));
    const bool hindered = race->lost || (race->spares_foreign && failure->nominated != MST_NNN_SET);
    if (!hindered || failure->error)
        return;
    append_cause(&engine->arena, &report->message);
    append_cause(&engine->arena, &report->note);
}

static bool init(struct mst_engine *engine)
{
    return engine->config->behaviour.suspend_failing_preemptors;
}

const struct mst_policy mst_races_policy = {
    .init = init,
    .pod_set = pod_set,
    .pod_assumed = pod_assumed,
    .pod_failing = pod_failing,
    .victims_chosen = victims_chosen,
};
