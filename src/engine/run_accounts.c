/*
 * run_accounts.c - see run_accounts.h.
 *
 * As in `muster history`, a run that follows an interrupted one of its workload is no new job, and
 * neither is an executor beside its driver.
 */
#include "engine/run_accounts.h"

#include "api/tracking.h"
#include "cluster/tree.h"
#include "engine/runs_internal.h"

struct mst_run_entries *mst_runs_keep_entries(struct mst_engine *engine)
{
    mst_assert(!engine->begun && !engine->object_events);
    if (!engine->runs)
        return NULL;
    engine->runs->keeps_entries = true;
    return &engine->runs->entries;
}

static struct mst_run_entry *enter(struct mst_engine *engine, const struct run *run,
                                   mst_run_entry_kind kind, int64_t at_ns)
{
    const struct account *a = &run->account;
    struct mst_run_entries *all = &engine->runs->entries;
    mst_vec_push(&all->list, (struct mst_run_entry){ .at_ns = at_ns,
                                                     .team = a->team,
                                                     .user = a->user,
                                                     .job = a->job,
                                                     .kind = (uint8_t)kind });
    return &all->list.v[all->list.n - 1];
}

/* ---- whose run it is ---- */

static uint64_t mix_text(uint64_t hash, struct mst_str text)
{
    return text.n ? mst_hash_mix(hash, mst_hash(text.p, text.n)) : hash;
}

/* Each replica of a service is a job, which can start again only in a StatefulSet. */
static uint32_t job_of(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    uint64_t hash = mix_text(mix_text(0, mst_sym_str(engine->syms, p->ns)), p->workload_uid);
    if (p->controller == MST_KIND_STATEFUL_SET)
        hash = mix_text(hash, mst_ref_meta(c, mst_pod_entity(c, pod)).name);
    else if (p->controller != MST_KIND_UNKNOWN || !p->workload_name.n)
        return 0;
    return (uint32_t)mix_text(hash, p->workload_name) | 1;
}

static bool runs_beside_its_driver(const struct mst_engine *engine, uint32_t pod)
{
    const struct origin own = mst_run_origin(engine, pod);
    const struct mst_str as = mst_sym_str(engine->syms, own.launched_as);
    if (!mst_str_has_prefix(as, MST_LAUNCHED_BY_POD) ||
        mst_ref_is_group(mst_pod_entity(&engine->cluster, pod)))
        return false;
    const uint32_t driver = mst_cluster_pod(&engine->cluster, engine->cluster.pods.v[pod].ns,
                                            mst_str_of(as.p + strlen(MST_LAUNCHED_BY_POD)));
    return driver < engine->runs->members.n && engine->runs->members.v[driver].run &&
           mst_run_origin(engine, driver).user == own.user;
}

void mst_run_open_account(struct mst_engine *engine, struct run *run, uint32_t pod)
{
    if (!engine->runs->entries.began_ns)
        return;
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    const mst_sym user = mst_run_origin(engine, pod).user;
    if (!run->account.entered_ns)
        run->account = (struct account){ .team = p->team_name ? p->team_name : p->ns,
                                         .user = p->ns,
                                         .job = job_of(engine, pod),
                                         .is_job = !runs_beside_its_driver(engine, pod),
                                         .entered_ns = engine->now_ns,
                                         .gpu_seconds = mst_run_gpu_seconds(run, engine->now_ns) };
    if (user && run->account.user == p->ns) /* A launcher may lack the label of its workers. */
        run->account.user = user;
}

/* ---- entries ---- */

void mst_run_enter_use(struct mst_engine *engine, struct run *run, int64_t now_ns)
{
    struct account *a = &run->account;
    if (!a->entered_ns || a->entered_ns >= now_ns)
        return;
    const double gpu_seconds = mst_run_gpu_seconds(run, now_ns);
    struct mst_run_entry *e = enter(engine, run, MST_RUN_WENT_ON, a->entered_ns);
    e->until_ns = now_ns;
    e->gpu_seconds = MST_MAX(gpu_seconds - a->gpu_seconds, 0.0);
    e->is_job = a->is_job && run->started_ns;
    a->entered_ns = now_ns;
    a->gpu_seconds = gpu_seconds;
}

void mst_runs_enter_all(struct mst_engine *engine, int64_t now_ns)
{
    mst_assert(now_ns >= engine->now_ns);
    MST_EACH_ITEM (m, engine->runs->members)
        if (m->run)
            mst_run_enter_use(engine, m->run, now_ns);
}

void mst_run_enter_start(struct mst_engine *engine, struct run *run)
{
    mst_run_enter_use(engine, run, engine->now_ns);
    if (run->account.is_job)
        enter(engine, run, MST_RUN_STARTED, engine->now_ns);
}

static void enter_interruption(struct mst_engine *engine, struct run *run, int64_t at_ns)
{
    if (run->account.job && run->account.is_job && !run->account.interrupted)
        enter(engine, run, MST_RUN_INTERRUPTED, at_ns);
    run->account.interrupted = true;
}

static bool is_victim(const struct mst_pod_row *p)
{
    const struct mst_str reason = p->disruption.reason;
    return mst_str_is(p->disruption.status, "True") &&
           (mst_str_is(reason, "PreemptionByScheduler") || mst_str_is(reason, MST_REASON_MOVED));
}

/* A standalone pod's replacement has a run of its own, which may start before this ends. */
static bool interrupts(const struct run *run, const struct mst_pod_row *p)
{
    const bool is_group = run->id & 1;
    return !is_group && p->deleting;
}

/* The victims of one eviction have the same time in their conditions, for every leader. */
static void enter_leaving(struct mst_engine *engine, struct run *run, uint32_t pod, int64_t at_ns)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (is_victim(p) && p->disruption.last_transition.unix_s > run->account.evicted_s) {
        run->account.evicted_s = p->disruption.last_transition.unix_s;
        enter(engine, run, MST_RUN_EVICTED, at_ns);
    }
    if (interrupts(run, p))
        enter_interruption(engine, run, at_ns);
}

void mst_run_enter_leaving(struct mst_engine *engine, struct run *run, uint32_t pod)
{
    if (run->account.entered_ns)
        enter_leaving(engine, run, pod, engine->now_ns);
}

void mst_run_enter_end(struct mst_engine *engine, struct run *run)
{
    const struct mst_str reason = mst_sym_str(engine->syms, run->end.why);
    if (!run->account.entered_ns)
        return;
    if (mst_run_end_is_eviction(reason) && !run->account.evicted_s)
        enter(engine, run, MST_RUN_EVICTED, engine->now_ns);
    if (mst_run_end_is_early(reason))
        enter_interruption(engine, run, engine->now_ns);
}

/* ---- a takeover ---- */

/* The last leader has counted from the binding, which precedes the kubelet's start. */
static int64_t bound_at(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_cond *scheduled = &engine->cluster.pods.v[pod].scheduled;
    const int64_t start_ns = mst_runtime_start(&engine->cluster, pod, engine->now_ns);
    if (!scheduled->last_transition.set || !mst_str_is(scheduled->status, "True"))
        return start_ns;
    return mst_clamped_ns(scheduled->last_transition.unix_s, start_ns);
}

static void enter_found_pod(struct mst_engine *engine, const struct member *m, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    struct mst_run_entry *e = enter(engine, m->run, MST_RUN_WENT_ON, bound_at(engine, pod));
    e->until_ns = engine->now_ns;
    e->gpu_seconds = mst_gpu_seconds(m->cards, e->until_ns - e->at_ns);
    if (!p->deleting)
        return;
    const int64_t left_s = is_victim(p)
                               ? p->disruption.last_transition.unix_s
                               : p->runtime.deleted_s - mst_run_origin(engine, pod).grace_s;
    enter_leaving(engine, m->run, pod, mst_clamped_ns(left_s, engine->now_ns));
}

static void enter_found_run(struct mst_engine *engine, const struct run *run)
{
    enter(engine, run, MST_RUN_STARTED, run->account.found_bound_ns);
    struct mst_run_entry *e = enter(engine, run, MST_RUN_WENT_ON, run->account.found_bound_ns);
    e->until_ns = engine->now_ns;
    e->is_job = true;
}

/* These entries reach back to the bindings. The stored accounts tell which part of them is new. */
void mst_runs_enter_found(struct mst_engine *engine)
{
    struct mst_runs *all = engine->runs;
    MST_VEC(struct run *) found = { 0 };
    all->entries.began_ns = engine->now_ns;
    for (uint32_t pod = 0; pod < all->members.n; pod++) {
        struct run *run = all->members.v[pod].run;
        if (!run || !all->members.v[pod].confirmed)
            continue;
        const bool is_first = !run->account.entered_ns;
        const int64_t bound_ns = bound_at(engine, pod);
        mst_run_open_account(engine, run, pod);
        if (is_first || bound_ns < run->account.found_bound_ns)
            run->account.found_bound_ns = bound_ns;
        if (!is_first || !run->account.is_job)
            continue;
        /* An interruption follows the start of its own run, and precedes that of the next. */
        if (interrupts(run, &engine->cluster.pods.v[pod]))
            enter_found_run(engine, run);
        else
            mst_vec_push(&found, run);
    }
    for (uint32_t pod = 0; pod < all->members.n; pod++)
        if (all->members.v[pod].run && all->members.v[pod].confirmed)
            enter_found_pod(engine, &all->members.v[pod], pod);
    MST_EACH_ITEM (run, found)
        enter_found_run(engine, *run);
    mst_vec_done(&found);
}
