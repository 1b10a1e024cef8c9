/*
 * answers.c - the API server carries out requests in flight, refuses them, or fails.
 *
 * Answers come in any order, before or after the watch shows the change. Writes to one object keep
 * their order.
 */
#include "api/availability.h"
#include "effects/withdraw.h"
#include "sim.h"

enum { FAILURE_PERCENT = 15 };

static void answer(struct sim *s, uint64_t effect_id, const char *failure, struct mst_event event)
{
    event.kind = failure ? MST_EVENT_EFFECT_FAILED : MST_EVENT_EFFECT_DONE;
    event.effect_id = effect_id;
    event.reason = mst_str_of(failure);
    s->unchanged_ns = 0;
    mst_engine_event(s->engine, &event, s->now);
}

static const char *draw_failure(struct sim *s, int percent)
{
    return !s->calm && sim_chance(&s->world, percent) ? "server error" : NULL;
}

/* ---- bindings ---- */

bool sim_bind_refused(const struct sim_pod *p, const struct sim_request *b)
{
    return !p->live || p->uid != b->uid || p->node != SIM_NONE || p->deleting || p->gated;
}

static void bind(struct sim *s, const struct sim_request *b)
{
    struct sim_pod *p = &s->world.pods[b->pod];
    if (p->group != SIM_NONE)
        s->world.groups[p->group].changed_ns = s->now;
    p->node = b->node;
    p->nominated = SIM_NONE;
    p->started_s = s->now / SIM_SECOND;
    p->cond =
        (struct sim_cond){ .set = true,
                           .c = { .type = MST_STR("PodScheduled"), .status = MST_STR("True") } };
    p->dirty = true;
}

void sim_answer_bind(struct sim *s, uint32_t k)
{
    const struct sim_request b = s->binds.v[k];
    const struct sim_pod *p = &s->world.pods[b.pod];
    const char *failure = sim_bind_refused(p, &b) ? "conflict" : draw_failure(s, FAILURE_PERCENT);
    s->binds.v[k] = s->binds.v[--s->binds.n];
    sim_trace(s, "  answer bind p%d: %s\n", b.pod, failure ? failure : "done");
    if (failure) {
        s->counts[SIM_COUNT_BIND_FAILED]++;
        sim_changed(s, SIM_NONE, p->group);
    } else {
        bind(s, &b);
        if (s->calm || sim_chance(&s->world, 50))
            sim_send_pod(s, b.pod);
    }
    answer(s, b.effect_id, failure, (struct mst_event){ 0 });
    SIM_CHECKS(s, answered, MST_EFFECT_BIND, &b, !failure);
}

/* Every binding to the node must be withdrawn; some are on the wire already and go through. */
void sim_remove_node(struct sim *s, int node)
{
    struct sim_world *w = &s->world;
    MST_AUTO(mst_arena) arena = { 0 };
    sim_trace(s, "  remove n%d\n", node);
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].live && w->pods[i].node == node) {
            sim_note_advance(s, &w->pods[i]);
            sim_note_loss(s, i);
        }
    w->nodes[node].live = false;
    for (int g = 0; g < SIM_GROUPS; g++)
        sim_changed(s, node, g);
    SIM_CHECKS(s, node_changing, node);
    sim_send(s, MST_EVENT_REMOVE, sim_node_object(w, node));
    const mst_withdrawals list =
        mst_engine_withdrawals(s->engine, sim_name(&arena, 'n', node), &arena);
    for (uint32_t k = s->binds.n; k-- > 0;) {
        const struct sim_request b = s->binds.v[k];
        uint32_t i = 0;
        while (i < list.n && list.v[i].effect_id != b.effect_id)
            i++;
        if (i == list.n && b.node == node && !s->o.upstream &&
            !sim_bind_refused(&w->pods[b.pod], &b))
            sim_fail(s, "p%d is still to be bound to the deleted n%d", b.pod, node);
        if (i == list.n || sim_chance(w, 20))
            continue;
        sim_trace(s, "  withdraw bind p%d\n", b.pod);
        s->counts[SIM_COUNT_BIND_WITHDRAWN]++;
        sim_check_log.answered(s, MST_EFFECT_BIND, &b, false);
        s->binds.v[k] = s->binds.v[--s->binds.n];
        answer(s, b.effect_id, mst_arena_str(&arena, list.v[i].reason).p, (struct mst_event){ 0 });
    }
}

/* ---- evictions ---- */

static bool is_gone(const struct sim *s, const struct sim_request *r)
{
    return !s->world.pods[r->pod].live || s->world.pods[r->pod].uid != r->uid;
}

static void evict(struct sim *s, const struct sim_request *r)
{
    struct sim_pod *p = &s->world.pods[r->pod];
    if (!p->disrupted) {
        p->disrupted_s = s->now / SIM_SECOND;
        p->released = r->release;
        p->yielded = r->yield;
        p->for_rank_zero = r->for_rank_zero;
        p->moved = r->move;
        p->due_s = s->grace_s ? p->disrupted_s + s->grace_s : 0;
    }
    p->deleting = p->disrupted = true;
}

static void answer_eviction(struct sim *s, uint32_t k, const char *failure)
{
    const struct sim_request r = s->evictions.v[k];
    const bool gone = is_gone(s, &r);
    const bool happens = !gone && !failure;
    s->evictions.v[k] = s->evictions.v[--s->evictions.n];
    sim_trace(s, "  answer eviction of p%d: %s\n", r.pod, happens ? "done" : "not done");
    if (happens) {
        evict(s, &r);
        sim_send_pod(s, r.pod);
    }
    /* A real server names the pod, which the preemptor's namespace may not know. */
    const char *text =
        failure ? mst_arena_printf(&s->world.arena, "pods \"p%d\": %s", r.pod, failure).p : NULL;
    answer(s, r.effect_id, text,
           (struct mst_event){ .gone = gone, .survives = s->rehearses && failure });
    SIM_CHECKS(s, answered, MST_EFFECT_EVICT, &r, happens);
    /* The world of races.c ends the grace period itself. */
    if (happens && !s->o.races && !s->grace_s && (s->calm || sim_chance(&s->world, 50)))
        sim_remove_pod(s, r.pod);
}

void sim_answer_eviction(struct sim *s, uint32_t k)
{
    answer_eviction(s, k, is_gone(s, &s->evictions.v[k]) ? NULL : draw_failure(s, FAILURE_PERCENT));
}

void sim_refuse_eviction(struct sim *s, uint32_t k)
{
    answer_eviction(s, k, "server error");
}

/* ---- writes ---- */

static const char *apply(struct sim *s, const struct sim_write *write)
{
    for (int f = 0; sim_features[f]; f++)
        if (s->features >> f & 1 && sim_features[f]->kinds & MST_KIND_BIT(write->kind)) {
            const char *refusal;
            SIM_AS_FEATURE(s, f, refusal = sim_features[f]->write(s, write));
            return refusal;
        }
    sim_fail(s, "a %s is written where there are none", mst_kind_name(write->kind));
    return "not found";
}

void sim_answer_write(struct sim *s, uint32_t k)
{
    struct sim_write *all = s->writes.v;
    uint32_t first = 0;
    while (all[first].kind != all[k].kind || !mst_str_eq(all[first].name, all[k].name))
        first++;
    const struct sim_write write = all[first];
    memmove(&all[first], &all[first + 1], (--s->writes.n - first) * sizeof(*all));
    /* The driver repeats a deletion until it succeeds. */
    const char *failure = write.payload.op == MST_WRITE_DELETE ? NULL : draw_failure(s, 8);
    if (!failure)
        failure = apply(s, &write);
    sim_trace(s, "  answer write of %.*s: %s\n", MST_ARG(write.name), failure ? failure : "done");
    s->counts[SIM_COUNT_WRITE_FAILED] += failure != NULL;
    char version[16] = "";
    if (write.kind == MST_KIND_RESOURCE_CLAIM && !mst_write_deletes(&write.payload))
        (void)snprintf(version, sizeof(version), "%u", s->world.version);
    if (sim_chance(&s->world, 50))
        (void)sim_sync(s, 100);
    answer(s, write.effect_id, failure, (struct mst_event){ .body = mst_str_of(version) });
    sim_collect(s);
}

/* ---- all ---- */

void sim_answer_all(struct sim *s)
{
    while (s->writes.n && !s->failed)
        sim_answer_write(s, 0);
    while (s->binds.n)
        sim_answer_bind(s, 0);
    while (s->evictions.n)
        sim_answer_eviction(s, 0);
    sim_answer_probes(s, 0);
}

void sim_lose_answers(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (uint32_t k = 0; k < s->binds.n; k++)
        if (!sim_bind_refused(&w->pods[s->binds.v[k].pod], &s->binds.v[k]) && sim_chance(w, 50))
            bind(s, &s->binds.v[k]);
    for (uint32_t k = 0; k < s->evictions.n; k++)
        if (!is_gone(s, &s->evictions.v[k]) && sim_chance(w, 50))
            evict(s, &s->evictions.v[k]);
    for (uint32_t k = 0; k < s->writes.n && sim_chance(w, 70); k++)
        (void)apply(s, &s->writes.v[k]);
    s->binds.n = s->evictions.n = s->writes.n = s->probes.n = 0;
}
