/*
 * endings.c - see endings.h.
 */
#include "remedy/endings.h"

#include "adapters/inference.h"
#include "api/launchers.h"
#include "codec/doc.h"
#include "context/context.h"
#include "dra/cards.h"
#include "queue/queue_backlog.h"
#include "remedy/remedy_internal.h"

enum { STEPS_MAX = 4000000, TRIAL_STEPS = 10000 };

mst_fitting mst_place_job(struct mst_preview *preview, struct mst_ref job)
{
    const struct mst_cluster *c = preview->placer.cluster;
    if (!mst_ref_is_group(job))
        return mst_pod_awaits_attempt(&c->pods.v[job.row]) &&
                       mst_trial_place_pod(&preview->placer, &(struct mst_member){ .pod = job.row })
                   ? MST_FITS_WHOLE
                   : MST_FITS_NOT;
    mst_row_vec pods = { 0 };
    mst_add_pending(c, job.row, &pods);
    const struct mst_popped popped = { .entity = job, .pods = pods.v, .pod_count = pods.n };
    struct mst_group_try t = mst_group_try_of(preview->engine, &popped);
    const bool valid =
        t.member_count && c->groups.v[job.row].known && !mst_group_refusal(preview->engine, &t).p;
    if (valid)
        mst_place(&preview->placer, &t, (struct mst_scope){ 0 });
    mst_vec_done(&pods);
    if (!valid || t.code != MST_SUCCESS)
        return MST_FITS_NOT;
    return t.placed == t.member_count ? MST_FITS_WHOLE : MST_FITS_MINIMUM;
}

mst_fitting mst_fits_without(struct mst_engine *engine, const bool *gone,
                             const struct mst_ref *jobs, uint32_t count)
{
    struct mst_cluster *c = &engine->cluster;
    struct mst_asks *asks = engine->evals.asks;
    MST_AUTO(mst_effects) calls = { 0 };
    struct mst_preview preview;
    mst_assert(count > 0);
    engine->evals.asks = NULL; /* An extender would answer for the cluster as it is. */
    mst_preview_begin(&preview, engine, jobs[0]);
    mst_preview_rewind(&preview);
    const uint32_t savepoint = mst_txn_begin(c);
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        if (gone[pod])
            mst_cluster_unplace(c, pod);
        else if (c->pods.v[pod].live && c->pods.v[pod].nominated != MST_SYM_NONE)
            mst_cluster_nominate(c, pod, MST_SYM_NONE); /* Such a hold is temporary. */
    mst_fitting fits = MST_FITS_WHOLE;
    for (uint32_t i = 0; i < count && fits; i++) {
        const mst_fitting next = mst_place_job(&preview, jobs[i]);
        fits = MST_MIN(fits, next);
    }
    mst_placer_rollback(&preview.placer, (struct mst_scope){ 0 }, savepoint);
    (void)mst_preview_end(&preview, &calls);
    engine->evals.asks = asks;
    return fits;
}

/* Returns how many bound members the pod's gang has beyond its minimum. */
static int64_t spare_members(const struct mst_cluster *c, const struct mst_pod_row *p)
{
    const struct mst_group_row *g = p->group == MST_ROW_NONE ? NULL : &c->groups.v[p->group];
    return g && g->policy == MST_POLICY_GANG ? (int64_t)g->scheduled_count - g->min_count
                                             : INT64_MAX;
}

static mst_ending once_running(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_pod_row *p = &c->pods.v[pod];
    return !p->per_node && (p->deleting || !p->runtime.service || mst_runtime_limit(c, pod, true))
               ? MST_ENDS
               : MST_STAYS_SERVICE;
}

struct mst_pod_ending mst_ending_of(const struct mst_endings *endings, const struct mst_cluster *c,
                                    uint32_t pod)
{
    if (endings && pod < endings->pods.n)
        return endings->pods.v[pod];
    const struct mst_pod_row *p = &c->pods.v[pod];
    const bool partial = p->live && !p->deleting && spare_members(c, p) < 0 &&
                         c->groups.v[p->group].all_count > c->groups.v[p->group].scheduled_count;
    return (struct mst_pod_ending){ .ending = partial ? MST_ENDS_UNKNOWN : once_running(c, pod) };
}

bool *mst_endings_mask(const struct mst_endings *endings, const struct mst_cluster *c,
                       struct mst_arena *arena)
{
    bool *mask = MST_NEW_N(arena, bool, c->pods.n);
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        mask[pod] =
            mst_pod_is_placed(&c->pods.v[pod]) && mst_ending_of(endings, c, pod).ending == MST_ENDS;
    return mask;
}

/* The kubelet ends a pod at its deadline, whether or not it has done anything. */
static void set_pod(struct mst_endings *e, const struct mst_cluster *c, uint32_t pod,
                    struct mst_pod_ending value)
{
    e->pods.v[pod].stalled |= value.ending == MST_STAYS_UNSTARTED;
    if (c->pods.v[pod].deleting || mst_runtime_limit(c, pod, false) ||
        e->pods.v[pod].ending == MST_STAYS_UNSTARTED)
        return;
    value.ending = value.ending == MST_ENDS ? once_running(c, pod) : value.ending;
    value.job = e->pods.v[pod].job;
    value.in_turns = e->pods.v[pod].in_turns;
    value.ends_alone = e->pods.v[pod].ends_alone;
    value.launched = e->pods.v[pod].launched;
    value.stalled = e->pods.v[pod].stalled;
    e->pods.v[pod] = value;
    e->any_stuck |= value.ending >= MST_STAYS_PARTIAL;
}

/* This gang or job has started in part. */
struct starter {
    MST_VEC(uint32_t) pods;
    MST_VEC(struct mst_ref) waiting;
    bool bound;
    bool needs_rest;   /* The bound pods certainly do not end without the others. */
    bool has_executor; /* A pod that another one owns is bound. */
};

static void set_pods(struct mst_endings *e, const struct mst_cluster *c, const struct starter *s,
                     struct mst_pod_ending value)
{
    for (uint32_t i = 0; i < s->pods.n; i++)
        set_pod(e, c, s->pods.v[i], value);
}

/* Those end that fit once the earlier ones have ended. Frees all starters. */
static void complete(struct mst_engine *engine, struct starter *all, uint32_t count,
                     struct mst_endings *e)
{
    const struct mst_cluster *c = &engine->cluster;
    MST_VEC(const struct starter *) open = { 0 };
    int64_t steps = STEPS_MAX;
    for (uint32_t i = 0; i < count; i++)
        if (all[i].bound && all[i].waiting.n) {
            mst_vec_push(&open, &all[i]);
            set_pods(e, c, &all[i], (struct mst_pod_ending){ .ending = MST_ENDS_UNKNOWN });
        }
    for (uint32_t round = 1, before = 0; open.n != before && steps > 0; round++) {
        MST_AUTO(mst_arena) arena = { 0 };
        const bool *gone = mst_endings_mask(e, c, &arena);
        before = open.n;
        open.n = 0;
        for (uint32_t i = 0; i < before && steps > 0; i++, steps -= TRIAL_STEPS + c->pods.n)
            if (mst_fits_without(engine, gone, open.v[i]->waiting.v, open.v[i]->waiting.n))
                set_pods(e, c, open.v[i], (struct mst_pod_ending){ MST_ENDS, .round = round });
            else
                open.v[open.n++] = open.v[i];
    }
    for (uint32_t i = 0; i < open.n && steps > 0; i++)
        set_pods(e, c, open.v[i],
                 (struct mst_pod_ending){ .ending = open.v[i]->needs_rest ? MST_STAYS_PARTIAL
                                                                          : MST_ENDS_UNKNOWN });
    e->any_stuck |= open.n && steps > 0;
    mst_vec_done(&open);
    for (uint32_t i = 0; i < count; i++) {
        mst_vec_done(&all[i].pods);
        mst_vec_done(&all[i].waiting);
    }
}

static uint32_t bound_members(const struct mst_cluster *c, uint32_t leaf, const void *ctx)
{
    (void)ctx;
    return c->groups.v[leaf].scheduled_count;
}

/* A snapshot has Jobs, but no plans. */
static bool is_array(const struct mst_catalog *catalog, const struct mst_cluster *c,
                     const struct mst_catalog_entry *pod, const struct mst_owner *owner)
{
    if (pod->set && (pod->set->work_queue || pod->set->total > pod->set->parallelism))
        return true;
    if (pod->plan && mst_gang_declined(pod->plan->owner))
        return true;
    if (!owner || !mst_str_is(owner->kind, "Job"))
        return false;
    const struct mst_str ns = mst_sym_str(c->syms, pod->object->u.meta.namespace_);
    const struct mst_object *job =
        catalog->find(catalog->ctx, MST_KIND_JOB, ns, owner->name).object;
    if (!job || !job->source)
        return false;
    const int64_t at_once = mst_value_int_at(job->source, "spec.parallelism", 1);
    return mst_gang_declined(job->source) || mst_value_int_at(job->source, "status.succeeded", 0) ||
           mst_value_int_at(job->source, "spec.completions", at_once) > at_once;
}

typedef enum { MAY_NEED_PEERS, PROBABLY_INDEPENDENT, INDEPENDENT } independence;

/*
 * Returns whether the pod ends without the other pods of its job. An owner of an unknown kind has
 * independent pods, as it has to the scheduler. A Job of small pods is probably a sweep.
 */
static independence independence_of(const struct mst_engine *engine,
                                    const struct mst_catalog *catalog, uint32_t pod,
                                    const struct mst_catalog_entry *entry)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_meta *meta = &entry->object->u.meta;
    const struct mst_owner *owner = mst_controlling_owner(meta);
    if (is_array(catalog, c, entry, owner))
        return INDEPENDENT;
    if (!mst_entity_runs_singly(c, mst_pod_entity(c, pod)))
        return MAY_NEED_PEERS;
    if (!owner) /* Its user has chosen the basic policy, or else it may be a driver. */
        return c->pods.v[pod].group != MST_ROW_NONE ? INDEPENDENT : MAY_NEED_PEERS;
    if (mst_meta_annotation(meta, "kueue.x-k8s.io/workload").p ||
        mst_launched_job_of(c->syms, meta).launcher)
        return MAY_NEED_PEERS;
    if (mst_str_is(owner->kind, "Job"))
        return mst_queue_pod_cards(engine->queue, pod) <= MST_CARD ? PROBABLY_INDEPENDENT
                                                                   : MAY_NEED_PEERS;
    const bool known = mst_str_is(owner->kind, "Pod") || mst_workload_kind_named(owner->kind);
    return known ? MAY_NEED_PEERS : INDEPENDENT;
}

/* A pod without an owner belongs to its group, or else to the pods that it owns. */
static struct mst_pod_ending identify(const struct mst_engine *engine,
                                      const struct mst_catalog *catalog, uint32_t pod,
                                      struct mst_map *jobs)
{
    const struct mst_cluster *c = &engine->cluster;
    MST_AUTO(mst_buf) key = { 0 };
    const struct mst_str job = mst_catalog_job(catalog, c, pod);
    const struct mst_catalog_entry entry = mst_catalog_pod(catalog, c, pod);
    const struct mst_owner *owner = job.n ? mst_controlling_owner(&entry.object->u.meta) : NULL;
    uint64_t number = mst_map_count(jobs) + 1;
    if (!job.n && c->pods.v[pod].group != MST_ROW_NONE)
        mst_buf_printf(&key, "%u", mst_pod_root(c, pod));
    else
        mst_buf_printf(&key, job.n ? "%u/%s" : "%u/pod/%s", c->pods.v[pod].ns,
                       job.n ? job.p : c->pods.v[pod].name.p);
    if (owner && mst_str_has_prefix(job, "cronjob/")) /* Each run is a job of its own. */
        mst_buf_printf(&key, "/%.*s", MST_ARG(owner->name));
    if (!mst_map_get(jobs, mst_buf_span(&key), &number))
        mst_map_set(jobs, mst_buf_span(&key), number);
    const independence level =
        entry.object ? independence_of(engine, catalog, pod, &entry) : MAY_NEED_PEERS;
    return (struct mst_pod_ending){
        once_running(c, pod), .job = (uint32_t)number, .in_turns = level == INDEPENDENT,
        .ends_alone = level != MAY_NEED_PEERS,
        .launched = job.n && mst_launched_job_of(c->syms, &entry.object->u.meta).launcher
    };
}

/* A driver works with the executors that it has, so the first is enough. */
static void judge_driver(const struct mst_cluster *c, struct starter *s)
{
    if (!s->waiting.n || mst_ref_is_group(s->waiting.v[0]) ||
        !c->pods.v[s->waiting.v[0].row].job_id)
        return;
    s->waiting.n = s->has_executor ? 0 : 1;
    s->needs_rest = true;
}

/* Gangs come first: one is stuck only if it would be so even if all doubtful jobs ended. */
static void judge_starters(struct mst_engine *engine, bool gangs, struct mst_endings *e)
{
    const struct mst_cluster *c = &engine->cluster;
    MST_AUTO(mst_arena) arena = { 0 };
    const uint32_t count = gangs ? c->groups.n : c->pods.n + 1;
    struct starter *all = MST_NEW_N(&arena, struct starter, count);
    bool *seen = MST_NEW_N(&arena, bool, c->groups.n);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || p->deleting || p->per_node || (gangs && p->group == MST_ROW_NONE))
            continue;
        const uint32_t root = mst_pod_root(c, pod);
        struct starter *s = &all[gangs ? root : e->pods.v[pod].job];
        if (gangs || e->pods.v[pod].ending == MST_ENDS) {
            mst_vec_push(&s->pods, pod);
            s->bound |= mst_pod_is_placed(p) && !p->placeholder;
            s->has_executor |= mst_pod_is_placed(p) && p->job_id;
            s->needs_rest |= gangs || e->pods.v[pod].launched;
        }
        if (p->placeholder || !mst_pod_awaits_attempt(p))
            continue;
        if (!gangs && spare_members(c, p) == INT64_MAX) {
            e->any_stuck |= e->pods.v[pod].in_turns;
            if (!e->pods.v[pod].in_turns)
                mst_vec_push(&s->waiting, mst_pod_ref(pod));
        } else if (spare_members(c, p) < 0 && !seen[root]) {
            seen[root] = true;
            if (!mst_tree_satisfied(c, root, bound_members, NULL))
                mst_vec_push(&s->waiting, mst_group_ref(c, root));
        }
    }
    for (uint32_t i = 0; i < count; i++)
        judge_driver(c, &all[i]);
    complete(engine, all, count, e);
}

void mst_endings_find(struct mst_engine *engine, const struct mst_catalog *catalog,
                      struct mst_endings *out)
{
    const struct mst_cluster *c = &engine->cluster;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) jobs = { 0 };
    out->pods.n = 0;
    out->any_stuck = false;
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        mst_vec_push(&out->pods, c->pods.v[pod].live ? identify(engine, catalog, pod, &jobs)
                                                     : (struct mst_pod_ending){ 0 });
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (mst_pod_is_placed(p) && p->deleting &&
            mst_termination_is_stuck(p->runtime.deleted_s, engine->now_ns)) {
            out->pods.v[pod].ending = MST_STAYS_TERMINATING;
            out->any_stuck = true;
        }
        if (!mst_pod_is_placed(p) || p->deleting || p->per_node || p->placeholder ||
            out->pods.v[pod].ending == MST_STAYS_UNSTARTED ||
            !catalog->cannot_start(catalog->ctx, mst_sym_str(c->syms, p->ns), p->name, &arena).n)
            continue;
        const struct mst_pod_ending stuck = { MST_STAYS_UNSTARTED, .unstarted = pod };
        set_pod(out, c, pod, stuck);
        if (spare_members(c, p) <= 0)
            MST_EACH_TREE_POD (peer, c, mst_pod_root(c, pod))
                set_pod(out, c, peer, stuck);
    }
    judge_starters(engine, true, out);
    judge_starters(engine, false, out);
}
