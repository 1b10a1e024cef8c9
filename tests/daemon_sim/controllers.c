/*
 * controllers.c - kubelets, the controller of jobs without a Job, and the controllers of claims and
 * disruptions. Each acts on the store after a delay, and looks at the state again first.
 */
#include "job_controller.h"
#include "loop.h"
#include "server.h"
#include "workload.h"

#define STALE_NS (120 * SECOND)

bool phase_is(const struct mst_value *pod, const char *phase)
{
    return mst_str_is(mst_value_text(pod, "status.phase"), phase);
}

bool is_active_pod(const struct mst_value *pod)
{
    return pod && !phase_is(pod, "Succeeded") && !phase_is(pod, "Failed") &&
           !mst_value_at(pod, "metadata.deletionTimestamp");
}

bool pod_has_ended(const struct object *pod)
{
    return phase_is(store_value(pod), "Succeeded") || phase_is(store_value(pod), "Failed");
}

bool pod_occupies(const struct object *pod)
{
    return store_text(pod, "spec.nodeName").n && !pod_has_ended(pod);
}

bool pod_runs(const struct object *pod)
{
    return pod_occupies(pod) && !store_text(pod, "metadata.deletionTimestamp").n;
}

uint32_t job_running(const struct job *job)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < job->size; i++)
        n += pod_runs(job->members[i].pod);
    return n;
}

/* ---- kubelets ---- */

static void start_pod(void *ctx)
{
    struct object *pod = ctx;
    if (pod_runs(pod) && !store_text(pod, "status.startTime").n)
        store_patch(pod, sim_json("{'status':{'phase':'Running','startTime':'%s',"
                                  "'conditions':[{'type':'Ready','status':'True'}]}}",
                                  sim_timestamp()));
}

static void stop_pod(void *ctx)
{
    if (store_text(ctx, "metadata.deletionTimestamp").n)
        store_delete(ctx);
}

void pod_report(void *ctx)
{
    if (pod_occupies(ctx))
        store_patch(ctx, sim_json("{'status':{'message':'report %u'}}", store.log.n));
}

/* The first success that the Job can count ends the job. */
static void end_pod(struct object *pod, bool success)
{
    const bool counts = success && is_tracked(store_value(pod)) && pod_runs(pod);
    store_patch(pod, sim_json("{'status':{'phase':'%s'}}", success ? "Succeeded" : "Failed"));
    if (counts)
        batch_complete(member_of(pod)->job);
}

void pod_succeed(void *ctx)
{
    if (pod_runs(ctx))
        end_pod(ctx, true);
}

void pod_crash(void *ctx)
{
    if (pod_runs(ctx))
        end_pod(ctx, false);
}

static void confirm_deletion(void *ctx)
{
    if (store_value(ctx))
        server_delete_pod(ctx);
}

/* Some save their work and exit with 0. For a pod without a node, the pod collector does this. */
static void stop_job_pod(void *ctx)
{
    if (store_value(ctx) && !pod_has_ended(ctx))
        end_pod(ctx, pod_occupies(ctx) && sim_chance(20));
    loop_after(sim_between(MS, SECOND), confirm_deletion, ctx);
}

/* ---- disruptions ---- */

/* Source: kubernetes v1.37 pkg/controller/disruption, syncStalePodDisruption. */
static void reset_stale_target(void *ctx)
{
    const struct mst_value *target = store_condition(ctx, "DisruptionTarget");
    const struct mst_str since = mst_value_text(target, "lastTransitionTime");
    if (!is_active_pod(store_value(ctx)) || !mst_str_is(mst_value_text(target, "status"), "True") ||
        mst_str_cmp(since, mst_str_of(sim_timestamp_in(-STALE_NS))) > 0)
        return;
    store_patch(ctx, sim_json("{'status':{'conditions':[{'type':'DisruptionTarget',"
                              "'status':'False','reason':null,'message':null,"
                              "'lastTransitionTime':'%s'}]}}",
                              sim_timestamp()));
}

/* ---- claims ---- */

static void delete_claim(void *ctx)
{
    store_delete(ctx);
}

/* Its pod has finished or is gone. */
static void release_claim(void *ctx)
{
    struct object *claim = ctx;
    if (!store_value(claim))
        return;
    store_patch(claim, sim_json("{'metadata':{'finalizers':null},"
                                "'status':{'reservedFor':null,'allocation':null}}"));
    loop_after(sim_between(MS, SECOND), delete_claim, claim);
}

/* ---- jobs ---- */

void job_delete(void *ctx)
{
    struct job *job = ctx;
    store_delete(job->batch);
    EACH_POD_OF (pod, job)
        if (store_value(pod))
            server_delete_pod(pod);
}

void job_cancel(void *ctx)
{
    struct job *job = ctx;
    job->ended = true;
    job_delete(job);
}

static void end_job(void *ctx)
{
    struct job *job = ctx;
    if (job->ended)
        return;
    /* A job outlasts a policy's refusal, so that there is something left to restore. */
    const int64_t *refused_ns = job->refused_until_ns;
    if (workload.frozen || sim.now_ns < MST_MAX(refused_ns[DELETION], refused_ns[RESTORATION])) {
        loop_after(sim_between(SECOND, 10 * SECOND), end_job, job);
        return;
    }
    if (job->batch) {
        batch_complete(job);
        return;
    }
    job->ended = true;
    for (uint32_t i = 0; i < job->size; i++)
        if (pod_runs(job->members[i].pod))
            store_patch(job->members[i].pod, sim_json("{'status':{'phase':'Succeeded'}}"));
    loop_after(sim_between(MS, 3 * SECOND), job_delete, job);
}

static void replace_pod(void *ctx)
{
    struct member *member = ctx;
    if (!member->job->ended)
        workload_create_pod(member);
}

static void clean_up(void *ctx)
{
    struct job *job = ctx;
    EACH_POD_OF (pod, job)
        if (store_value(pod) || store_value(member_of(pod)->claim))
            return;
    store_delete(job->group);
    store_delete(job->ns);
}

static void on_bound(struct member *member)
{
    struct job *job = member->job;
    loop_after(sim_between(10 * MS, 2 * SECOND), start_pod, member->pod);
    if (job->started || job_running(job) < job->min)
        return;
    job->started = true;
    if (job->type != STANDALONE)
        sim.counts[job->type == NATIVE_GANG ? COUNT_NATIVE_GANG : COUNT_FOREIGN_GANG]++;
    loop_after(job->runtime_ns, end_job, job);
}

static bool is_new(const struct version *version, const char *path)
{
    const struct mst_str text = mst_value_text(version->value, path);
    return text.n && version->previous && !version->previous->deleted &&
           !mst_str_eq(mst_value_text(version->previous->value, path), text);
}

void workload_notify(const struct version *version)
{
    struct object *pod = version->object;
    if (pod->kind != MST_KIND_POD)
        return;
    struct member *member = pod->owner;
    const bool of_job = member->job->batch != NULL;
    if (of_job)
        batch_notify(version);
    if (store_condition(pod, "DisruptionTarget") && is_active_pod(store_value(pod)))
        loop_after(STALE_NS, reset_stale_target, pod);
    if (version->deleted || pod_has_ended(pod))
        loop_after(sim_between(MS, SECOND), release_claim, member->claim);
    if (version->deleted) {
        if (!of_job)
            loop_after(sim_between(MS, 2 * SECOND), replace_pod, member);
        if (member->job->ended)
            loop_after(3 * SECOND, clean_up, member->job);
    } else if (is_new(version, "spec.nodeName")) {
        on_bound(member);
    } else if (is_new(version, "metadata.deletionTimestamp")) {
        const int64_t longest_ns = of_job && sim_chance(30) ? 25 * SECOND : 5 * SECOND;
        loop_after(sim_between(10 * MS, longest_ns), of_job ? stop_job_pod : stop_pod, pod);
    }
}
