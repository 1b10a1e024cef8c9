/*
 * check_growth.c - holds of new nodes are bounded, and a gang is hidden only behind another.
 */
#include "base/time_text.h"
#include "effects/stored_text.h"
#include "holds.h"
#include "share/purchases.h"

enum { KEEP_S = 600, ALLOWANCE_S = 2400 };

/* A node also opens when its mark for maintenance expires. */
static int64_t opened_at(const struct sim *s, int node)
{
    const bool expired =
        s->world.nodes[node].closes_s && !sim_closes_within(&s->world, node, INT64_MAX);
    const int64_t expiry_s = s->world.nodes[node].closes_s + s->world.horizon_s;
    return MST_MAX(s->opened_s[node], expired ? expiry_s : 0);
}

/* A job waits from when a pod of it is pending, until none is and it has no placeholders. */
static void sending(struct sim *s, int pod)
{
    const struct sim_pod *p = &s->world.pods[pod];
    const int job = sim_job_of(&s->world, p->group);
    if (job != SIM_NONE && !s->waits_since_s[job] && sim_waits(p))
        s->waits_since_s[job] = p->created_s;
}

static void step(struct sim *s)
{
    const struct sim_world *w = &s->world;
    unsigned waiting = 0;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        if (p->live && p->group != SIM_NONE && p->node == SIM_NONE)
            waiting |= 1u << sim_job_of(w, p->group);
    for (int job = 0; job < SIM_GROUPS; job++)
        if (s->waits_since_s[job] && !(waiting >> job & 1) && !sim_placeholders_max(s, job))
            s->waits_since_s[job] = 0;
}

/* Returns whether a later effect of the step sets the same condition. */
static bool is_superseded(const struct sim *s, const struct mst_effect *e)
{
    for (const struct mst_effect *next = e + 1; next < s->out.list.v + s->out.list.n; next++)
        if (next->kind == e->kind && next->condition_set && mst_str_eq(next->name, e->name) &&
            mst_str_eq(next->condition.type, e->condition.type))
            return true;
    return false;
}

/* Returns the nodes that the condition names. A gang that does not fit reserves no others. */
static unsigned kept_nodes(struct sim *s, int job, const struct mst_effect *e)
{
    const struct mst_str message = e->condition.message;
    struct sim_world *w = &s->world;
    const char *names = strstr(mst_arena_str(&w->event, message).p, "unless more follow:");
    unsigned nodes = 0;
    mst_assert(names);
    for (const char *at = strstr(names, " n"); at; at = strstr(at + 1, " n"))
        nodes |= 1u << sim_index(mst_str_of(at));
    if (!mst_str_has_prefix(message, "keeping new nodes") || is_superseded(s, e))
        return nodes;
    for (int i = 0; i < SIM_PODS; i++)
        if (sim_waits(&w->pods[i]) && sim_job_of(w, w->pods[i].group) == job)
            return nodes | sim_reserved_for(s, i);
    return nodes;
}

/* Without an autoscaler, a gang keeps only nodes that have opened lately, and during its wait. */
static void check_kept_nodes(struct sim *s, const struct mst_effect *e)
{
    const struct sim_world *w = &s->world;
    const int index = sim_index(e->name);
    const int job = sim_job_of(w, e->object_kind == MST_KIND_POD ? w->pods[index].group : index);
    mst_assert(job != SIM_NONE);
    const int64_t waits_s = s->waits_since_s[job];
    /* In its first minute, a new leader dates a wait by the gang's oldest objects. */
    const bool inherited = waits_s <= s->takeover_s + 60;
    const unsigned nodes = kept_nodes(s, job, e);
    for (int i = 0; i < SIM_NODES; i++) {
        if (!(nodes >> i & 1) || !w->nodes[i].live)
            continue;
        if (opened_at(s, i) < s->now / SIM_SECOND - ALLOWANCE_S)
            sim_flaw(s, SIM_FLAW_HOLD, "%.*s keeps n%d beyond its allowance", MST_ARG(e->name), i);
        if (opened_at(s, i) < waits_s && !sim_excuse(s, SIM_EXCUSE_KEPT_OLDER, inherited))
            sim_flaw(s, SIM_FLAW_HOLD, "%.*s keeps the older node n%d", MST_ARG(e->name), i);
    }
}

/* Returns the time that follows the label in the message. */
static int64_t time_after(struct sim *s, struct mst_str message, const char *label)
{
    const char *at = strstr(mst_arena_str(&s->world.event, message).p, label);
    struct mst_time time;
    if (!at)
        return INT64_MAX;
    at += strlen(label);
    return mst_time_parse((struct mst_str){ at, strcspn(at, " ") }, &time) ? time.unix_s
                                                                           : INT64_MAX;
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    const struct sim_world *w = &s->world;
    s->counts[SIM_COUNT_DEFERRED] += e->kind == MST_EFFECT_POD_STATUS &&
                                     mst_str_contains(e->condition.message, MST_NO_MORE_NODES);
    if (e->kind == MST_EFFECT_BIND && !s->first_bound)
        s->first_bound = sim_index(e->name) + 1;
    if (e->kind != MST_EFFECT_GROUP_STATUS || !e->condition_set)
        return;
    const bool all = mst_str_has_prefix(e->condition.message, "waiting for provisioned nodes");
    if (!all && !mst_str_contains(e->condition.message, "kept until "))
        return;
    if (sim_excuse(s, SIM_EXCUSE_KEPT_BY_REQUEST, w->orders.n > 0))
        return;
    if (all && !w->always_grows)
        sim_flaw(s, SIM_FLAW_REPORT, "%.*s mistakes whether the cluster has an autoscaler",
                 MST_ARG(e->name));
    if (!all)
        check_kept_nodes(s, e);
    s->counts[SIM_COUNT_NEW_NODES_HELD]++;
    int64_t last_s = w->grows ? w->newest_node_s : 0;
    for (int i = 0; i < SIM_NODES; i++)
        last_s = all ? last_s : MST_MAX(last_s, opened_at(s, i));
    if (time_after(s, e->condition.message, all ? "held until " : "kept until ") >
        last_s + KEEP_S + 1)
        sim_flaw(s, SIM_FLAW_HOLD, "%.*s holds nodes that are not new", MST_ARG(e->name));
}

static bool is_deferred(const struct sim_pod *p)
{
    return sim_waits(p) && p->cond.set && mst_str_contains(p->cond.c.message, MST_NO_MORE_NODES);
}

static void rest(struct sim *s, enum sim_stage stage)
{
    const struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS && stage == SIM_LATE; i++) {
        if (!is_deferred(&w->pods[i]))
            continue;
        bool behind = false;
        for (int k = 0; k < SIM_PODS; k++) {
            const struct sim_pod *o = &w->pods[k];
            behind |= o->live && o->group != SIM_NONE && !sim_together(w, i, k) &&
                      !is_deferred(o) && (sim_waits(o) || sim_placeholders_max(s, o->group));
        }
        if (!behind)
            sim_flaw(s, SIM_FLAW_REPORT,
                     "p%d is hidden from autoscalers, although no other gang waits", i);
    }
}

const struct sim_check sim_check_growth = {
    .effect = effect, .step = step, .sending = sending, .rest = rest
};
