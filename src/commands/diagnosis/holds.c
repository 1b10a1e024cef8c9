/*
 * holds.c - the list of holds, with one for each job, and the life of a diagnosis.
 *
 * A hold is found by "ns/job". A workload that shares its job with others, as the Jobs of a CronJob
 * do, has its own.
 */
#include "diagnosis/diagnosis_internal.h"

#include "cluster/tree.h"
#include "manifest/job_names.h"
#include "view/status_line.h"

/* The value of `hold_by_key` for a workload that has no hold yet. */
#define UNHELD (UINT64_C(1) << 32)

static struct mst_str key_of(struct mst_str ns, struct mst_str job, struct mst_buf *key)
{
    mst_buf_printf(key, "%.*s/%.*s", MST_ARG(ns), MST_ARG(job));
    return mst_buf_span(key);
}

struct mst_hold *mst_hold_of_job(const struct mst_diagnosis *d, struct mst_str ns,
                                 struct mst_str job)
{
    MST_AUTO(mst_buf) key = { 0 };
    uint64_t at;
    return mst_map_get(&d->hold_by_key, key_of(ns, job, &key), &at) && at < UNHELD ? &d->holds.v[at]
                                                                                   : NULL;
}

static void alias(struct mst_diagnosis *d, struct mst_str ns, struct mst_str job, uint64_t at)
{
    MST_AUTO(mst_buf) key = { 0 };
    mst_map_set(&d->hold_by_key, key_of(ns, job, &key), at);
}

static struct mst_hold *find_or_add(struct mst_diagnosis *d, struct mst_hold hold)
{
    struct mst_hold *old = mst_hold_of_job(d, hold.ns, hold.job);
    if (old)
        return old;
    alias(d, hold.ns, hold.job, d->holds.n);
    mst_vec_push(&d->holds, hold);
    return &d->holds.v[d->holds.n - 1];
}

static const struct mst_plan *plan_of(const struct mst_diagnosis *d, uint32_t workload)
{
    return mst_reconciler_status(d->server->reconciler, workload).plan;
}

uint32_t mst_diagnosis_workload_of(const struct mst_diagnosis *d, uint32_t index)
{
    const struct mst_reconciler *r = d->server->reconciler;
    const uint32_t workload = r ? mst_reconciler_owner(r, index) : MST_WORKLOAD_NONE;
    return workload != MST_WORKLOAD_NONE && plan_of(d, workload) ? workload : MST_WORKLOAD_NONE;
}

struct mst_hold *mst_hold_for_workload(struct mst_diagnosis *d, uint32_t workload)
{
    const struct mst_plan *plan = plan_of(d, workload);
    const struct mst_str outer = mst_job_of_pod(d->scenario, &plan->head.meta);
    struct mst_hold *hold = find_or_add(d, (struct mst_hold){
                                               .ns = SYM_STR(d, plan->head.meta.namespace_),
                                               .kind = mst_workload_title(plan->kind),
                                               .name = plan->head.meta.name,
                                               .job = mst_plan_job(plan, &d->arena),
                                               .workload = workload,
                                           });
    if (outer.n && !mst_hold_of_job(d, hold->ns, outer))
        alias(d, hold->ns, outer, (uint64_t)(hold - d->holds.v));
    return hold;
}

struct mst_hold *mst_hold_for_job(struct mst_diagnosis *d, struct mst_hold fallback)
{
    MST_AUTO(mst_buf) key = { 0 };
    uint64_t at;
    fallback.workload = MST_WORKLOAD_NONE;
    if (mst_map_get(&d->hold_by_key, key_of(fallback.ns, fallback.job, &key), &at) && at >= UNHELD)
        return mst_hold_for_workload(d, (uint32_t)(at - UNHELD));
    return find_or_add(d, fallback);
}

struct mst_owner mst_owner_or_self(const char *kind, const struct mst_meta *meta)
{
    const struct mst_owner self = { .api_version = MST_STR(""),
                                    .kind = mst_str_of(kind),
                                    .name = meta->name };
    return mst_controlling_owner(meta) ? *mst_controlling_owner(meta) : self;
}

static struct mst_hold titled(struct mst_diagnosis *d, mst_sym ns, struct mst_owner owner)
{
    return (struct mst_hold){ .ns = SYM_STR(d, ns),
                              .kind = mst_kind_title(owner.api_version, owner.kind),
                              .name = owner.name,
                              .job = mst_owner_argument(&owner, &d->arena),
                              .workload = MST_WORKLOAD_NONE };
}

struct mst_hold *mst_hold_for_object(struct mst_diagnosis *d, const char *kind,
                                     const struct mst_meta *meta)
{
    return mst_hold_for_job(d, titled(d, meta->namespace_, mst_owner_or_self(kind, meta)));
}

struct mst_str mst_named_group(const struct mst_diagnosis *d, const struct mst_pod *pod)
{
    const struct mst_str kueue =
        mst_label_text(d->syms, &pod->meta, "kueue.x-k8s.io/pod-group-name");
    const struct mst_str volcano = mst_meta_annotation(&pod->meta, "scheduling.k8s.io/group-name");
    return pod->spec.group_name.n ? pod->spec.group_name : kueue.n ? kueue : volcano;
}

/* A tree is one job. `group` is a native PodGroup if `native`. */
static struct mst_hold *hold_for_group(struct mst_diagnosis *d, struct mst_meta group, bool native)
{
    mst_kind kind = MST_KIND_POD_GROUP;
    for (uint32_t depth = 0; native && depth < MST_TREE_DEPTH_MAX; depth++) {
        const struct mst_served *served =
            mst_apiserver_find(d->server, kind, SYM_STR(d, group.namespace_), group.name);
        if (!served || !served->live || !served->object.u.group.spec.parent.n)
            break;
        group.name = served->object.u.group.spec.parent;
        kind = MST_KIND_COMPOSITE_POD_GROUP;
    }
    return mst_hold_for_object(d, mst_kind_name(kind), &group);
}

static void add_pod(struct mst_diagnosis *d, struct mst_hold *hold, uint32_t index)
{
    if (d->hold_by_pod[index])
        return;
    d->hold_by_pod[index] = (uint32_t)(hold - d->holds.v) + 1;
    mst_vec_push(&hold->pods, index);
}

struct mst_hold *mst_hold_for_pod(struct mst_diagnosis *d, uint32_t index)
{
    const struct mst_pod *pod = &mst_facts_object(&d->facts, index)->u.pod;
    const uint32_t workload = mst_diagnosis_workload_of(d, index);
    const struct mst_meta group = { .namespace_ = pod->meta.namespace_,
                                    .name = mst_named_group(d, pod) };
    struct mst_hold *hold = mst_hold_of_pod(d, index);
    if (hold)
        return hold;
    const struct mst_owner launched = mst_launched_owner(d->syms, &pod->meta);
    if (workload != MST_WORKLOAD_NONE)
        hold = mst_hold_for_workload(d, workload);
    else if (launched.name.n)
        hold = mst_hold_for_job(d, titled(d, pod->meta.namespace_, launched));
    else if (group.name.n && !mst_controlling_owner(&pod->meta))
        hold = hold_for_group(d, group, pod->spec.group_name.n > 0);
    else
        hold = mst_hold_for_object(d, "Pod", &pod->meta);
    add_pod(d, hold, index);
    return hold;
}

struct mst_hold *mst_hold_for_unstarted(struct mst_diagnosis *d, uint32_t index)
{
    const struct mst_pod *pod = &mst_facts_object(&d->facts, index)->u.pod;
    const struct mst_str group = mst_named_group(d, pod);
    const struct mst_str job = mst_job_of_pod(d->scenario, &pod->meta);
    struct mst_owner owner = mst_pod_outer_owner(d->syms, &pod->meta);
    if (!job.n && group.n)
        owner = mst_owner_or_self("PodGroup", &(struct mst_meta){ .name = group });
    else if (!job.n || !owner.name.n)
        owner = mst_owner_or_self("Pod", &pod->meta);
    struct mst_hold last = titled(d, pod->meta.namespace_, owner);
    const struct mst_str own = last.job;
    last.job = TEXT(d, "start %s", own.p); /* Its key differs from that of the job's other hold. */
    struct mst_hold *hold = find_or_add(d, last);
    hold->layer = MST_LAYER_START;
    hold->has_forecast = true;
    hold->job = job.n ? job : own;
    add_pod(d, hold, index);
    return hold;
}

bool mst_hold_claim(struct mst_hold *hold, mst_layer layer)
{
    if (hold->layer && hold->layer <= layer)
        return false;
    hold->layer = layer;
    hold->check = NULL;
    hold->why = MST_WHY_NONE;
    hold->awaited.n = 0;
    hold->advice = hold->queue = hold->reporter = hold->reported = MST_STR_NONE;
    hold->deliberate = hold->dormant = hold->passes = hold->schedulable = false;
    return true;
}

struct mst_hold *mst_hold_of_pod(const struct mst_diagnosis *d, uint32_t index)
{
    const uint32_t at = index == UINT32_MAX ? 0 : d->hold_by_pod[index];
    return at ? &d->holds.v[at - 1] : NULL;
}

struct mst_hold *mst_hold_of_workload(const struct mst_diagnosis *d, uint32_t workload)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_plan *plan = d->holds.n ? plan_of(d, workload) : NULL;
    return plan ? mst_hold_of_job(d, SYM_STR(d, plan->head.meta.namespace_),
                                  mst_plan_job(plan, &arena))
                : NULL;
}

struct mst_hold *mst_hold_of_group(const struct mst_diagnosis *d, bool composite, struct mst_str ns,
                                   struct mst_str name)
{
    if (!d->holds.n)
        return NULL;
    for (uint32_t i = 0; i < d->holds.n; i++)
        if (mst_str_eq(d->holds.v[i].group, name) && mst_str_eq(d->holds.v[i].ns, ns))
            return &d->holds.v[i];
    const struct mst_str job =
        mst_job_of(d->scenario, composite ? MST_KIND_COMPOSITE_POD_GROUP : MST_KIND_POD_GROUP, ns,
                   name);
    struct mst_hold *hold = job.n ? mst_hold_of_job(d, ns, job) : NULL;
    return hold && hold->uncreated ? hold : NULL;
}

/* ---- all of them ---- */

/* While a workload is queued or lacks pods, those that exist wait for the same cause. */
static void add_waiting_members(struct mst_diagnosis *d)
{
    EACH_PENDING (pod, i, d) {
        const uint32_t workload = mst_diagnosis_workload_of(d, i);
        const struct mst_str job = mst_job_of_pod(d->scenario, &pod->meta);
        const bool planned = workload != MST_WORKLOAD_NONE;
        struct mst_hold *hold = planned ? mst_hold_of_workload(d, workload)
                                        : mst_hold_of_job(d, SYM_STR(d, pod->meta.namespace_), job);
        if (!hold || !(planned || hold->sibling) ||
            !(hold->uncreated || hold->layer == MST_LAYER_QUEUE))
            continue;
        add_pod(d, hold, i);
        hold->schedulable |= hold->group.n > 0;
    }
}

static void forget(struct mst_diagnosis *d)
{
    for (uint32_t i = 0; i < d->holds.n; i++) {
        mst_vec_done(&d->holds.v[i].pods);
        mst_vec_done(&d->holds.v[i].refused);
    }
    mst_vec_done(&d->holds);
    mst_sums_close(d);
    mst_groups_forget(d);
    mst_map_done(&d->hold_by_key);
    mst_map_done(&d->failures);
    mst_map_done(&d->published.devices);
    mst_vec_done(&d->published.rules);
    mst_arena_done(&d->arena);
    memset(&d->published, 0, sizeof(d->published));
    d->hold_by_key = d->failures = (struct mst_map){ 0 };
    d->arena = (struct mst_arena){ 0 };
    d->tallies = NULL;
    d->suspects = d->system_pods = NULL;
}

static void collect(struct mst_diagnosis *d)
{
    d->hold_by_pod = MST_NEW_N(&d->arena, uint32_t, d->server->served.n);
    for (uint32_t i = 0; i < d->scenario->workload_count; i++) {
        const struct mst_plan *plan = plan_of(d, i);
        if (plan)
            alias(d, SYM_STR(d, plan->head.meta.namespace_), mst_plan_job(plan, &d->arena),
                  UNHELD + i);
    }
    mst_find_uncreated(d);
    mst_find_queued(d);
    mst_find_restarting(d);
    mst_find_failures(d);
    mst_find_held_pods(d);
    mst_find_stopped(d);
    add_waiting_members(d);
    mst_find_unstarted(d);
}

void mst_diagnosis_init(struct mst_diagnosis *d, const struct mst_diagnosis_options *options)
{
    *d = (struct mst_diagnosis){ .options = *options, .attempted = options->simulation };
    mst_status_line_show("checking the jobs");
    d->evictions = mst_calloc(1, sizeof(*d->evictions));
    d->server = options->run ? &options->run->server : options->server;
    d->scenario = d->server->scenario;
    d->syms = d->server->syms;
    d->cluster = options->run ? mst_engine_cluster(options->run->engine) : NULL;
    mst_facts_init(&d->facts, d->server, options->simulation);
    if (options->run)
        d->positions = mst_share_all_positions(options->run->engine, &d->positions_arena);
    if (options->run && options->forecasts && d->cluster->nodes.count)
        mst_find_running(d);
    collect(d);
}

void mst_diagnosis_attempt(struct mst_diagnosis *d)
{
    if (d->attempted)
        return;
    d->attempted = true;
    mst_status_line_show("trying to place the pending pods");
    forget(d);
    mst_victim_log_run(d->evictions, d->options.run);
    collect(d);
}

void mst_diagnosis_drop_started(struct mst_diagnosis *d)
{
    const mst_share_positions now =
        mst_share_all_positions(d->options.run->engine, &d->positions_arena);
    MST_AUTO(mst_map) counts = { 0 };
    uint32_t slot, kept = 0;
    const struct mst_str key = { (const char *)&slot, sizeof(slot) };
    for (uint32_t i = 0; i < now.n; i++) {
        slot = mst_entity_slot(now.v[i].entity);
        mst_map_set(&counts, key, now.v[i].waiting);
    }
    struct mst_share_position *v = d->positions.v;
    for (uint32_t i = 0; i < d->positions.n; i++) {
        uint64_t waiting;
        slot = mst_entity_slot(v[i].entity);
        if (!mst_map_get(&counts, key, &waiting))
            continue;
        v[i].position = kept && v[kept - 1].leaf == v[i].leaf ? v[kept - 1].position + 1 : 1;
        v[i].waiting = (uint32_t)waiting;
        v[kept++] = v[i];
    }
    d->positions.n = kept;
}

void mst_diagnosis_done(struct mst_diagnosis *d)
{
    if (!d->evictions)
        return;
    mst_starts_free(d->starts);
    mst_starts_free(d->brief.starts);
    mst_starts_free(d->healed.starts);
    mst_arena_done(&d->healed.arena);
    mst_vec_done(&d->leaving.at_ns);
    mst_what_if_free(d);
    forget(d);
    mst_victim_log_done(d->evictions);
    mst_free(d->evictions);
    mst_free(d->running.v);
    mst_arena_done(&d->running_arena);
    mst_arena_done(&d->positions_arena);
    mst_facts_done(&d->facts);
}
