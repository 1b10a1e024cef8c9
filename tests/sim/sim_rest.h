/*
 * sim_rest.h - once faults have stopped, the cache is right and whatever fits is bound.
 */
#ifndef MST_SIM_REST_H
#define MST_SIM_REST_H

#include "backlog/reservation.h"
#include "cluster/tree.h"
#include "sim_run.h"

static void check_rows(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct mst_cluster *c = mst_engine_cluster(s->engine);
    uint32_t known = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        uint32_t row = sim_pod_row(s, i);
        bool wanted = p->live && (p->node != SIM_NONE || !p->other_scheduler);
        if (wanted != (row != MST_ROW_NONE)) {
            sim_fail(s, "p%d is %s", i, wanted ? "lost" : "still known");
            continue;
        }
        if (!wanted)
            continue;
        known++;
        const struct mst_pod_row *r = &c->pods.v[row];
        if (r->assumed || r->assigned != (p->node != SIM_NONE) ||
            (r->assigned && r->node_name != sim_node_sym(w, p->node)))
            sim_fail(s, "p%d is somewhere else", i);
    }
    if (known != mst_map_count(&c->pod_ids))
        sim_fail(s, "%u pods are known, not %u", mst_map_count(&c->pod_ids), known);
    mst_arena_reset(&w->event);
}

static bool gated(struct sim *s, int pod)
{
    bool is_gated;
    (void)mst_queue_store_of(mst_engine_queue(s->engine), sim_pod_row(s, pod), &is_gated);
    return is_gated;
}

static bool waits(const struct sim_pod *p)
{
    return p->live && p->node == SIM_NONE && !p->other_scheduler && !p->deleting;
}

/* The world does not know reservations, so the engine judges an entity that must respect one. */
static bool kept_out(struct sim *s, int pod)
{
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    const uint32_t row = sim_pod_row(s, pod), root = mst_pod_root(c, row);
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_effects) calls = { 0 };
    struct mst_preempt_answer answer;
    if (!mst_reservation_counts_of(s->engine).active)
        return false;
    (void)mst_explain_preempt(s->engine,
                              root == MST_ROW_NONE ? mst_pod_ref(row) : mst_group_ref(c, root),
                              &arena, &answer, &calls);
    return answer.result != MST_PREEMPT_SCHEDULED;
}

static void check_lone(struct sim *s, int i, bool early)
{
    const struct sim_pod *p = &s->world.pods[i];
    if (p->group != SIM_NONE || !waits(p) || p->gated)
        return;
    if (early && s->config.upstream && gated(s, i))
        return; /* a preemptor whose last victim failed to bind waits for the flush */
    for (int node = 0; node < SIM_NODES; node++) {
        if (early && s->config.upstream && s->forsaken[node])
            continue; /* kube-scheduler requeues nobody when a nominee is bound */
        if (sim_room(&s->world, i, node) > 0 && !kept_out(s, i))
            sim_fail(s, "p%d fits on n%d and waits", i, node);
    }
}

struct count {
    int example, waiting, scheduled;
    bool valid; /* as the checks before the first pod want it, and nobody is gated */
};

static struct count count_members(struct sim *s, int group)
{
    struct sim_world *w = &s->world;
    const struct sim_group *g = &w->groups[group];
    struct count n = { .example = SIM_NONE, .valid = true };
    int never = 0, all = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (!p->live || p->group != group || (p->other_scheduler && p->node == SIM_NONE))
            continue;
        const struct sim_pod *first = n.example == SIM_NONE ? p : &w->pods[n.example];
        n.valid &= p->priority == g->priority && !p->other_scheduler &&
                   (p->node != SIM_NONE || !p->gated) &&
                   (p->cpu == first->cpu && p->memory == first->memory && p->zone == first->zone &&
                    p->tolerates == first->tolerates) &&
                   (p->app == first->app && p->wish == SIM_NO_WISH);
        all++;
        never += p->never;
        n.scheduled += sim_counts(s, i);
        if (!waits(p))
            continue;
        n.example = i;
        n.waiting++;
    }
    n.valid &= never == 0 || never == all;
    return n;
}

/* A group whose last attempt ended in an error waits for its backoff, not for an event. */
static bool backs_off(struct sim *s, int pod)
{
    const struct sim_pod *p = &s->world.pods[pod];
    return p->cond.set && mst_str_is(p->cond.c.reason, "SchedulerError");
}

/* For shapes that the world cannot judge itself: no pod waits that an attempt would bind. */
static void check_preview(struct sim *s)
{
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_effects) calls = { 0 };
    bool *seen = MST_NEW_N(&arena, bool, c->groups.n);
    for (int i = 0; i < SIM_PODS; i++) {
        const uint32_t root =
            waits(&s->world.pods[i]) ? mst_pod_root(c, sim_pod_row(s, i)) : (uint32_t)MST_ROW_NONE;
        if (root == MST_ROW_NONE || seen[root])
            continue;
        seen[root] = true;
        struct mst_preempt_answer answer;
        (void)mst_explain_preempt(s->engine, mst_group_ref(c, root), &arena, &answer, &calls);
        if (answer.result == MST_PREEMPT_SCHEDULED && answer.binds.n)
            sim_fail(s, "%.*s waits, and an attempt would succeed", MST_ARG(answer.name));
    }
}

/* How many more members the group's nodes take: all nodes, or those of its best allowed zone. */
static int64_t group_room(struct sim *s, int group, int example)
{
    const struct sim_world *w = &s->world;
    int64_t room[SIM_ZONES] = { 0 }, best = 0;
    const bool one_zone = w->groups[group].one_zone;
    for (int node = 0; node < SIM_NODES; node++)
        room[one_zone ? w->nodes[node].zone : 0] += sim_room(w, example, node);
    for (int zone = 0; zone < SIM_ZONES; zone++) {
        for (int i = 0; one_zone && i < SIM_PODS; i++) {
            const struct sim_pod *p = &w->pods[i];
            if (p->group == group && sim_counts(s, i) &&
                (!w->nodes[p->node].live || w->nodes[p->node].zone != zone))
                room[zone] = 0;
        }
        best = MST_MAX(best, room[zone]);
    }
    return best;
}

static void check_group(struct sim *s, int group, bool early)
{
    const struct sim_group *g = &s->world.groups[group];
    struct count n = count_members(s, group);
    if (!g->live || !n.valid || !n.waiting || sim_parent(&s->world, group) != SIM_NONE)
        return;
    for (int i = 0; early && i < SIM_PODS; i++)
        if (s->world.pods[i].group == group && waits(&s->world.pods[i]) && backs_off(s, i))
            return;
    if (early && s->config.upstream && gated(s, n.example))
        return; /* upstream leaves it gated until the flush when the gating member goes */
    int need = g->gang ? MST_MAX(1, g->min - n.scheduled) : 1;
    const int64_t room = group_room(s, group, n.example);
    if (n.waiting >= need && room >= need && !kept_out(s, n.example))
        sim_fail(s, "g%d waits: %d scheduled, %d waiting, %d needed, room for %lld", group,
                 n.scheduled, n.waiting, need, (long long)room);
}

/* A started gang is Broken exactly when the world has some live members, but too few. */
static void check_health(struct sim *s, int group)
{
    const struct sim_world *w = &s->world;
    const struct sim_group *g = &w->groups[group];
    int live = 0;
    uint32_t row = MST_ROW_NONE;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (!p->live || p->group != group || !sim_counts(s, i))
            continue;
        live += w->nodes[p->node].live;
        if (!p->other_scheduler)
            row = mst_engine_cluster(s->engine)->pods.v[sim_pod_row(s, i)].group;
    }
    if (!g->live || !g->gang || !g->was_true || row == MST_ROW_NONE ||
        sim_parent(w, group) != SIM_NONE)
        return;
    if (s->now - s->last_eviction_ns <= 31 * SIM_SECOND)
        return; /* a gang is Broken only after 30 s below its minimum */
    const mst_health_state state = mst_health_of(s->engine, row);
    const bool below = state == MST_HEALTH_BROKEN || state == MST_HEALTH_COMPLETING;
    const bool broken = g->health.set && mst_str_is(g->health.c.reason, "Broken");
    if (below != (live && live < g->min) || broken != (state == MST_HEALTH_BROKEN))
        sim_fail(s, "g%d is %s with %d of %d live; condition Broken: %d", group,
                 mst_health_name(state), live, g->min, broken);
}

static void check_rest(struct sim *s, bool early)
{
    check_rows(s);
    /* kube-scheduler's hints miss some changes of affinity; only its flush is certain. */
    if (early && s->world.domains && s->config.upstream)
        return;
    for (int i = 0; i < SIM_PODS; i++)
        check_lone(s, i, early);
    for (int i = 0; i < SIM_GROUPS; i++)
        check_group(s, i, early);
    for (int i = 0; i < SIM_GROUPS && !early && !s->config.upstream; i++)
        check_health(s, i);
    if (!early && !s->config.upstream && !s->random_ties)
        check_preview(s);
    mst_arena_reset(&s->world.event);
}

#endif
