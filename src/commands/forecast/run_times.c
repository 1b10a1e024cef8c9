/*
 * run_times.c - see run_times.h.
 */
#include "forecast/run_times.h"

#include "base/sort.h"
#include "codec/doc.h"
#include "codec/packed.h"
#include "manifest/job_names.h"

enum { ENOUGH = 5, WHOLE = 1000000 };

static bool uses_accelerators(const struct mst_syms *syms, const struct mst_pod *pod)
{
    for (uint32_t i = 0; i < pod->spec.containers.n; i++) {
        const mst_resources *requests = &pod->spec.containers.v[i].resources.requests;
        for (uint32_t k = 0; k < requests->n; k++)
            if (requests->v[k].quantity.nano > 0 &&
                mst_str_contains(mst_sym_str(syms, requests->v[k].name), "/"))
                return true;
    }
    return pod->spec.claims.n > 0;
}

/* Returns 0 if the status does not tell. */
static int64_t started_s(const struct mst_pod *pod)
{
    const struct mst_condition *bound = mst_condition_find(&pod->status.conditions, "PodScheduled");
    if (pod->status.start_time.set)
        return pod->status.start_time.unix_s;
    return bound && mst_str_is(bound->status, "True") ? bound->last_transition.unix_s : 0;
}

int64_t mst_pod_finished_s(const struct mst_object *pod)
{
    const struct mst_condition *ready = mst_condition_find(&pod->u.pod.status.conditions, "Ready");
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *containers =
        mst_value_at(mst_value_unpack(pod->source, &arena), "status.containerStatuses");
    int64_t end_s = 0;
    if (containers && containers->type == MST_ARRAY)
        MST_EACH_ELEMENT (c, containers)
            end_s = MST_MAX(end_s, mst_evidence_time(c, "state.terminated.finishedAt"));
    return !end_s && ready && mst_str_is(ready->status, "False") ? ready->last_transition.unix_s
                                                                 : end_s;
}

/* Returns 0 also if the cluster has cut the run short. */
static int64_t finished_s(const struct mst_object *pod)
{
    const struct mst_condition *stop =
        mst_condition_find(&pod->u.pod.status.conditions, "DisruptionTarget");
    return stop && mst_str_is(stop->status, "True") ? 0 : mst_pod_finished_s(pod);
}

static int64_t limit_of(const struct mst_runtime *runtime)
{
    const int64_t deadline_ns = runtime->deadline_s * MST_NS_PER_S;
    return runtime->declared_ns > 0 && mst_runtime_within(runtime->declared_ns, deadline_ns)
               ? runtime->declared_ns
               : deadline_ns;
}

static int64_t part_of(int64_t run_ns, int64_t limit_ns)
{
    return (int64_t)MST_MIN((__int128)run_ns * WHOLE / limit_ns, (__int128)WHOLE);
}

/* Adds the finished or the running jobs. Pods of one job that started together count once. */
static void collect(struct mst_run_times *times, struct mst_run *run, bool finished)
{
    const struct mst_apiserver *server = &run->server;
    const int64_t now_s = server->scenario->start_s;
    const bool wanted[] = { times->of[0].runs.n < ENOUGH, times->of[1].runs.n < ENOUGH };
    MST_AUTO(mst_map) seen = { 0 };
    MST_AUTO(mst_buf) key = { 0 };
    MST_EACH_ITEM (served, server->served) {
        const struct mst_pod *pod = &served->object.u.pod;
        if (!served->live || !served->came_bound || mst_served_finished(server, served) != finished)
            continue;
        struct mst_runtime runtime = { 0 };
        mst_runtime_update(&runtime, pod);
        const bool accelerated = uses_accelerators(server->syms, pod);
        const int64_t from_s = started_s(pod);
        const int64_t to_s = finished ? MST_MIN(finished_s(&served->object), now_s) : now_s;
        if (runtime.service || !wanted[accelerated] || from_s <= 0 ||
            to_s - from_s < (finished ? 1 : 60))
            continue;
        const struct mst_str job = mst_job_of_pod(server->scenario, &pod->meta);
        key.n = 0;
        mst_buf_printf(&key, "%d %u %lld %.*s", accelerated, pod->meta.namespace_,
                       (long long)from_s / 60,
                       MST_ARG(job.n                    ? job
                               : pod->spec.group_name.n ? pod->spec.group_name
                                                        : pod->meta.name));
        if (!mst_map_set(&seen, mst_buf_span(&key), 0))
            continue;
        struct mst_job_samples *samples = &times->of[accelerated];
        const int64_t run_ns = mst_clamped_ns(to_s - from_s, MST_DURATION_MAX_NS / 4);
        mst_vec_push(&samples->runs, run_ns);
        if (finished && limit_of(&runtime))
            mst_vec_push(&samples->parts, part_of(run_ns, limit_of(&runtime)));
        samples->has_ages |= !finished;
        times->finished_jobs += finished;
    }
}

static int ascending(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    const int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    return (x > y) - (x < y);
}

void mst_run_times_init(struct mst_run_times *times, struct mst_run *run)
{
    *times = (struct mst_run_times){ 0 };
    collect(times, run, true);
    collect(times, run, false);
    for (struct mst_job_samples *s = times->of; s < times->of + MST_COUNT(times->of); s++) {
        mst_sort(s->runs.v, s->runs.n, sizeof(int64_t), ascending, NULL);
        mst_sort(s->parts.v, s->parts.n, sizeof(int64_t), ascending, NULL);
    }
}

void mst_run_times_done(struct mst_run_times *times)
{
    for (struct mst_job_samples *s = times->of; s < times->of + MST_COUNT(times->of); s++) {
        mst_vec_done(&s->runs);
        mst_vec_done(&s->parts);
    }
}

/* Returns 0 if no sample is larger. */
static int64_t median_above(const mst_samples *samples, int64_t least)
{
    uint32_t first = 0;
    for (uint32_t end = samples->n; first < end;) {
        const uint32_t middle = first + (end - first) / 2;
        if (samples->v[middle] > least)
            end = middle;
        else
            first = middle + 1;
    }
    return first < samples->n ? samples->v[first + (samples->n - first) / 2] : 0;
}

static int64_t time_limit_of(struct mst_engine *engine, uint32_t row)
{
    const uint32_t leaf = mst_share_leaf_of(engine, mst_pod_ref(row));
    return leaf == MST_TEAM_NONE
               ? 0
               : mst_team_store_tree(mst_share_store(engine))->teams.v[leaf].max_runtime_ns;
}

struct mst_run_time mst_run_time_of(const struct mst_run_times *times, struct mst_run *run,
                                    uint32_t row, const struct mst_served *served, int64_t age_ns)
{
    const struct mst_cluster *c = mst_engine_cluster(run->engine);
    const struct mst_job_samples *like =
        &times->of[uses_accelerators(c->syms, &served->object.u.pod)];
    const int64_t given_ns = run->server.scenario->docs.v[served->doc].run_ns;
    const int64_t limit_ns = mst_runtime_limit(c, row, true);
    if (given_ns != MST_NEVER)
        return (struct mst_run_time){ limit_ns ? MST_MIN(given_ns, limit_ns) : given_ns,
                                      MST_BASIS_DECLARED };
    if (limit_ns) {
        const int64_t part =
            like->parts.n < ENOUGH ? 0 : median_above(&like->parts, part_of(age_ns, limit_ns));
        if (!part || part == WHOLE)
            return (struct mst_run_time){ limit_ns, MST_BASIS_DECLARED };
        return (struct mst_run_time){ limit_ns / WHOLE * part, MST_BASIS_FINISHED };
    }
    if (c->pods.v[row].runtime.service)
        return (struct mst_run_time){ MST_NEVER, MST_BASIS_DECLARED };
    const int64_t median_ns = median_above(&like->runs, age_ns);
    /* A job that has outlasted all others is taken to be half done. */
    int64_t ns = median_ns ? median_ns : 2 * MST_MIN(age_ns, MST_DURATION_MAX_NS / 4);
    if (like->has_ages) /* A slightly older job that still runs is no sign of an end. */
        ns = MST_MAX(ns, age_ns + MST_MIN(age_ns, MST_DURATION_MAX_NS / 4) / 10);
    const int64_t turn_ns = like->runs.n < ENOUGH ? time_limit_of(run->engine, row) : 0;
    if (turn_ns) /* So few jobs are no reason to expect an end before its queue's limit. */
        ns = MST_MAX(ns, 2 * MST_MIN(turn_ns, MST_DURATION_MAX_NS / 4));
    else if (!like->runs.n)
        return (struct mst_run_time){ MST_NEVER, MST_BASIS_NONE };
    return (struct mst_run_time){ ns, median_ns && !like->has_ages ? MST_BASIS_FINISHED
                                                                   : MST_BASIS_AGES };
}
