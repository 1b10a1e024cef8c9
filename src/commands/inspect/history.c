/*
 * history.c - samples a cluster and keeps the changes.
 */
#include "inspect/history.h"

#include "api/kinds.h"
#include "api/unmodelled.h"
#include "cluster/members.h"
#include "cluster/split.h"
#include "config/queue_args.h"
#include "effects/job_log.h"
#include "effects/stored_text.h"
#include "inspect/job_list.h"
#include "inspect/top.h"
#include "manifest/job_names.h"
#include "share/users.h"

/* ---- nodes ---- */

static void record(const struct mst_history *h, struct mst_history_series *series, int64_t used,
                   int64_t capacity)
{
    const struct mst_history_point last =
        series->points.n ? series->points.v[series->points.n - 1] : (struct mst_history_point){ 0 };
    series->sample = h->sample;
    if (last.used != used || last.capacity != capacity)
        mst_vec_push(&series->points, (struct mst_history_point){ h->at_ms, used, capacity });
}

static void index_nodes(struct mst_history *h, const struct mst_nodes *nodes)
{
    for (uint32_t row = 0; row < nodes->count; row++) {
        if (row == h->node_of_row.n)
            mst_vec_push(&h->node_of_row, 0);
        else if (h->nodes.v[h->node_of_row.v[row]] == nodes->name[row])
            continue;
        const struct mst_str name = mst_sym_str(nodes->syms, nodes->name[row]);
        uint64_t index = h->nodes.n;
        if (!mst_map_get(&h->node_ids, name, &index)) {
            mst_map_set(&h->node_ids, name, index);
            mst_vec_push(&h->nodes, nodes->name[row]);
        }
        h->node_of_row.v[row] = (uint32_t)index;
    }
}

static struct mst_history_resource *resource_named(struct mst_history *h, struct mst_str name)
{
    for (uint32_t i = 0; i < h->resources.n; i++)
        if (mst_str_eq(h->resources.v[i].name, name))
            return &h->resources.v[i];
    mst_vec_push(&h->resources, (struct mst_history_resource){ .name = name });
    return &h->resources.v[h->resources.n - 1];
}

static void sample_nodes(struct mst_history *h, const struct mst_cluster *cluster,
                         const struct mst_top *top)
{
    index_nodes(h, &cluster->nodes);
    for (uint32_t column = 0; column < top->names.n; column++) {
        struct mst_history_resource *r = resource_named(h, top->names.v[column]);
        record(h, &r->total, top->used.v[column], top->allocatable.v[column]);
        while (r->by_node.n < h->nodes.n)
            mst_vec_push(&r->by_node, (struct mst_history_series){ .sample = 0 });
        for (uint32_t row = 0; row < cluster->nodes.count; row++) {
            const struct mst_use use = mst_top_use(top, cluster, top->resources.v[column], row);
            record(h, &r->by_node.v[h->node_of_row.v[row]], use.used, use.of);
        }
    }
    for (uint32_t i = 0; i < h->resources.n; i++) { /* what was not sampled is gone */
        struct mst_history_resource *r = &h->resources.v[i];
        if (r->total.sample != h->sample)
            record(h, &r->total, 0, 0);
        for (uint32_t node = 0; node < r->by_node.n; node++)
            if (r->by_node.v[node].sample != h->sample)
                record(h, &r->by_node.v[node], 0, 0);
    }
}

/* ---- jobs ---- */

static void note_topology(struct mst_history *h, const struct mst_cluster *c)
{
    MST_EACH_ITEM (g, c->groups) {
        if (!g->live || (!g->composite && g->first_pod == MST_ROW_NONE))
            continue;
        MST_EACH_ITEM (key, g->topology_keys)
            mst_map_set(&h->topology_keys, mst_sym_str(c->syms, *key), 0);
    }
}

const struct mst_history_job *mst_history_job(const struct mst_history *h, struct mst_str ns,
                                              struct mst_str job)
{
    MST_AUTO(mst_buf) key = { 0 };
    uint64_t index;
    mst_buf_printf(&key, "%.*s/%.*s", MST_ARG(ns), MST_ARG(job));
    return mst_map_get(&h->job_ids, mst_buf_span(&key), &index) ? &h->jobs.v[index] : NULL;
}

/* Returns the index of the pod's job, which may be new. */
static uint32_t enter_pod(struct mst_history *h, const struct mst_run *run, uint32_t row)
{
    struct mst_apiserver *server = (struct mst_apiserver *)&run->server; /* only searched */
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    const struct mst_str ns = mst_sym_str(c->syms, c->pods.v[row].ns);
    const struct mst_served *served =
        mst_apiserver_find(server, MST_KIND_POD, ns, c->pods.v[row].name);
    mst_assert(served);
    const struct mst_pod *pod = &served->object.u.pod;
    const struct mst_str name = mst_job_row_name(run, pod, row, &h->arena);
    const struct mst_history_job *known = mst_history_job(h, ns, name);
    const uint32_t index = known ? (uint32_t)(known - h->jobs.v) : h->jobs.n;
    if (!known) {
        const struct mst_queue_args queues = mst_config_queues(run->options.config);
        const struct mst_str user = mst_sym_str(c->syms, mst_user_of(c->syms, &queues, &pod->meta));
        mst_map_set(&h->job_ids,
                    mst_arena_printf(&h->arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(name)), index);
        mst_vec_push(&h->jobs, (struct mst_history_job){ .ns = ns, .job = name, .user = user });
    }
    while (h->job_of_served.n < server->served.n)
        mst_vec_push(&h->job_of_served, 0);
    h->job_of_served.v[served - server->served.v] = index + 1;
    return index;
}

static void gather_members(struct mst_history *h, const struct mst_run *run)
{
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    MST_EACH_ITEM (job, h->jobs)
        job->rows.n = 0;
    while (h->pod_of_row.n < c->pods.n)
        mst_vec_push(&h->pod_of_row, (struct mst_history_pod){ 0 });
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (!p->live || p->placeholder || !mst_state_is_present(mst_pod_state_of(c, row)))
            continue;
        const uint64_t facts[] = { p->ns, mst_hash(p->name.p, p->name.n),
                                   mst_hash(p->uid.p, p->uid.n), mst_pod_entity(c, row).row,
                                   p->group };
        const uint64_t identity = mst_hash(facts, sizeof(facts)) | 1;
        if (h->pod_of_row.v[row].identity != identity)
            h->pod_of_row.v[row] = (struct mst_history_pod){ identity, enter_pod(h, run, row) };
        mst_vec_push(&h->jobs.v[h->pod_of_row.v[row].job].rows, row);
    }
}

static void measure(struct mst_history *h, const struct mst_run *run, const struct mst_top *top,
                    struct mst_history_job *job)
{
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    const struct mst_ref entity = mst_pod_entity(c, job->rows.v[0]);
    job->members_max = job->rows.n;
    job->team = mst_arena_str(&h->arena, mst_share_leaf_name(run->engine, entity));
    job->cards = job->requests.n = 0;
    MST_EACH_ITEM (row, job->rows) {
        const struct mst_pod_row *p = &c->pods.v[*row];
        job->priority = p->priority;
        job->cards += mst_job_pod_gpus(run->engine, *row);
        job->listed |=
            job->cards || p->group != MST_ROW_NONE || (!p->runtime.service && !p->per_node);
    }
    for (uint32_t column = 0; column < top->resources.n; column++) {
        __int128 sum = 0;
        MST_EACH_ITEM (row, job->rows)
            sum += mst_top_request(top, c, top->resources.v[column], *row);
        const int64_t amount = (int64_t)MST_MIN(sum, (__int128)INT64_MAX);
        if (amount)
            mst_vec_push(&job->requests,
                         (struct mst_history_request){ top->names.v[column], amount });
    }
}

static struct mst_extent extent_of(struct mst_history *h, const struct mst_run *run,
                                   const struct mst_history_job *job)
{
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    const struct mst_levels *levels = mst_run_levels(run);
    MST_VEC(uint32_t) nodes = { 0 };
    if (!levels)
        return (struct mst_extent){ 0 };
    MST_EACH_ITEM (row, job->rows)
        if (c->pods.v[*row].node != MST_ROW_NONE && mst_levels_concern(levels, c, *row))
            mst_vec_push(&nodes, c->pods.v[*row].node);
    const struct mst_extent extent = mst_extent_of(levels, &c->nodes, nodes.v, nodes.n, &h->arena);
    mst_vec_done(&nodes);
    return extent;
}

static bool has_quorum(const struct mst_cluster *c, uint32_t group)
{
    if (group == MST_ROW_NONE)
        return true;
    const struct mst_group_row g = mst_shown_row(c, mst_shown_group(c, group));
    return g.policy != MST_POLICY_GANG ||
           g.scheduled_count >= MST_MIN(g.min_count, (int64_t)g.member_count);
}

static void sample_job(struct mst_history *h, const struct mst_run *run, const struct mst_top *top,
                       struct mst_history_job *job)
{
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    struct mst_history_phase now = { .at_ms = h->at_ms, .members = job->rows.n };
    uint32_t bound = 0;
    MST_EACH_ITEM (row, job->rows) {
        const struct mst_pod_row *p = &c->pods.v[*row];
        if (!p->assigned)
            continue;
        bound++;
        now.running = now.running || has_quorum(c, p->group);
        now.node_hash = mst_hash_mix(now.node_hash, p->node_name);
    }
    /* Pods of one gang end microseconds apart: only the last state of a millisecond is kept. */
    struct mst_history_phase last = { .at_ms = -1 };
    if (job->phases.n)
        last = job->phases.v[job->phases.n - 1];
    if (last.members == now.members && last.running == now.running &&
        last.node_hash == now.node_hash)
        return;
    if (now.members >= job->members_max)
        measure(h, run, top, job);
    if (bound && bound >= job->bound_max) {
        job->bound_max = bound;
        job->extent = extent_of(h, run, job);
    }
    const bool replaces = last.at_ms == now.at_ms;
    job->phases.n -= replaces;
    now.nodes.v =
        replaces && last.nodes.n >= bound ? last.nodes.v : MST_NEW_N(&h->arena, mst_sym, bound);
    MST_EACH_ITEM (row, job->rows)
        if (c->pods.v[*row].assigned)
            now.nodes.v[now.nodes.n++] = c->pods.v[*row].node_name;
    mst_vec_push(&job->phases, now);
}

void mst_history_sample(struct mst_history *h, const struct mst_run *run, int64_t at_ms)
{
    const struct mst_cluster *cluster = mst_engine_cluster(run->engine);
    mst_assert(at_ms >= h->at_ms);
    h->at_ms = at_ms;
    h->sample++;
    struct mst_top top = { 0 };
    mst_top_columns(&top, cluster);
    sample_nodes(h, cluster, &top);
    note_topology(h, cluster);
    gather_members(h, run);
    MST_EACH_ITEM (job, h->jobs)
        sample_job(h, run, &top, job);
    mst_top_done(&top);
}

/* ---- evictions ---- */

struct mst_str mst_history_job_name(const struct mst_run *run, mst_kind kind, struct mst_str ns,
                                    struct mst_str name, struct mst_arena *arena)
{
    const struct mst_str job = mst_job_of(run->server.scenario, kind, ns, name);
    const char *prefix = kind == MST_KIND_POD         ? "pod"
                         : kind == MST_KIND_POD_GROUP ? "podgroup"
                                                      : "compositepodgroup";
    return job.n ? job : mst_arena_printf(arena, "%s/%.*s", prefix, MST_ARG(name));
}

const struct mst_served *mst_history_victim(struct mst_run *run, const struct mst_effect *effect)
{
    if (effect->kind != MST_EFFECT_EVENT || effect->object_kind != MST_KIND_POD ||
        !mst_word_in(effect->reason, "Preempted Moved GangReleased"))
        return nullptr;
    return mst_apiserver_find(&run->server, MST_KIND_POD, effect->ns, effect->name);
}

/* An effect has its preemptor as "Kind ns/name". */
struct mst_history_eviction mst_history_eviction_of(const struct mst_run *run,
                                                    const struct mst_effect *event,
                                                    struct mst_arena *arena)
{
    struct mst_str name = event->preemptor;
    if (!name.n || !mst_str_is(event->reason, "Preempted"))
        return (struct mst_history_eviction){ .pods = 1, .why = mst_arena_str(arena, event->note) };
    const mst_kind kind = mst_kind_named(mst_message_take(&name, " "));
    const struct mst_str ns = mst_arena_str(arena, mst_message_take(&name, "/"));
    return (struct mst_history_eviction){
        .pods = 1, .for_ns = ns, .for_job = mst_history_job_name(run, kind, ns, name, arena)
    };
}

void mst_history_add_effect(struct mst_history *h, struct mst_run *run,
                            const struct mst_effect *effect, int64_t at_ms)
{
    enum { TOGETHER_MS = 10000 };
    const struct mst_served *victim = mst_history_victim(run, effect);
    const size_t index = victim ? (size_t)(victim - run->server.served.v) : SIZE_MAX;
    if (index >= h->job_of_served.n || !h->job_of_served.v[index])
        return;
    struct mst_history_job *job = &h->jobs.v[h->job_of_served.v[index] - 1];
    struct mst_history_eviction eviction = mst_history_eviction_of(run, effect, &h->arena);
    eviction.at_ms = at_ms;
    struct mst_history_eviction *last =
        job->evictions.n ? &job->evictions.v[job->evictions.n - 1] : NULL;
    if (last && at_ms - last->at_ms < TOGETHER_MS && mst_str_eq(last->for_ns, eviction.for_ns) &&
        mst_str_eq(last->for_job, eviction.for_job))
        last->pods++;
    else
        mst_vec_push(&job->evictions, eviction);
}

void mst_history_done(struct mst_history *h)
{
    for (uint32_t i = 0; i < h->resources.n; i++) {
        struct mst_history_resource *r = &h->resources.v[i];
        for (uint32_t node = 0; node < r->by_node.n; node++)
            mst_vec_done(&r->by_node.v[node].points);
        mst_vec_done(&r->by_node);
        mst_vec_done(&r->total.points);
    }
    MST_EACH_ITEM (job, h->jobs) {
        mst_vec_done(&job->phases);
        mst_vec_done(&job->evictions);
        mst_vec_done(&job->requests);
        mst_vec_done(&job->rows);
    }
    mst_vec_done(&h->resources);
    mst_vec_done(&h->jobs);
    mst_vec_done(&h->nodes);
    mst_vec_done(&h->node_of_row);
    mst_vec_done(&h->pod_of_row);
    mst_vec_done(&h->job_of_served);
    mst_map_done(&h->node_ids);
    mst_map_done(&h->job_ids);
    mst_map_done(&h->topology_keys);
    mst_arena_done(&h->arena);
}
