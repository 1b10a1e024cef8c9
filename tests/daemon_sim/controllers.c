/*
 * controllers.c - kubelets, the jobs' controller and the claim controller. Each acts on the store
 * after a delay, and looks at the state again first.
 */
#include "loop.h"
#include "server.h"
#include "workload.h"

bool pod_occupies(const struct object *pod)
{
    return store_text(pod, "spec.nodeName").n &&
           !mst_str_is(store_text(pod, "status.phase"), "Succeeded");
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

static void delete_job(void *ctx)
{
    struct job *job = ctx;
    for (uint32_t i = 0; i < job->size; i++)
        if (store_value(job->members[i].pod))
            server_delete_pod(job->members[i].pod);
}

void job_cancel(void *ctx)
{
    struct job *job = ctx;
    job->ended = true;
    delete_job(job);
}

static void end_job(void *ctx)
{
    struct job *job = ctx;
    if (job->ended)
        return;
    if (workload.frozen) {
        loop_after(sim_between(SECOND, 10 * SECOND), end_job, job);
        return;
    }
    job->ended = true;
    for (uint32_t i = 0; i < job->size; i++)
        if (pod_runs(job->members[i].pod))
            store_patch(job->members[i].pod, sim_json("{'status':{'phase':'Succeeded'}}"));
    loop_after(sim_between(MS, 3 * SECOND), delete_job, job);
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
    for (uint32_t i = 0; i < job->size; i++)
        if (store_value(job->members[i].pod) || store_value(job->members[i].claim))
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
    const bool finished = mst_str_is(store_text(pod, "status.phase"), "Succeeded");
    if (version->deleted || finished)
        loop_after(sim_between(MS, SECOND), release_claim, member->claim);
    if (version->deleted) {
        loop_after(sim_between(MS, 2 * SECOND), replace_pod, member);
        if (member->job->ended)
            loop_after(3 * SECOND, clean_up, member->job);
    } else if (is_new(version, "spec.nodeName")) {
        on_bound(member);
    } else if (is_new(version, "metadata.deletionTimestamp")) {
        loop_after(sim_between(10 * MS, 5 * SECOND), stop_pod, pod);
    }
}
