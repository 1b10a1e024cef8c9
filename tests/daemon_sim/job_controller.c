/*
 * job_controller.c - see job_controller.h.
 */
#include "job_controller.h"

#include "check.h"
#include "loop.h"
#include "server.h"

enum { DEFAULT_BACKOFF_LIMIT = 6 };

static int64_t lag_ns(void)
{
    return sim_between(MS, sim_chance(80) ? 200 * MS : 3 * SECOND);
}

bool is_tracked(const struct mst_value *pod)
{
    const struct mst_value *finalizers = mst_value_at(pod, "metadata.finalizers");
    if (!finalizers)
        return false;
    MST_EACH_ELEMENT (finalizer, finalizers)
        if (mst_str_is(mst_value_str(finalizer), JOB_TRACKING))
            return true;
    return false;
}

/* ---- manifests ---- */

void batch_choose(struct job *job)
{
    static const job_owner owners[] = { JOB_WITH_RETRIES,    JOB_WITH_RETRIES, JOB_WITHOUT_RETRIES,
                                        JOB_WITHOUT_RETRIES, JOB_THAT_IGNORES, JOB_THAT_COUNTS };
    job->owner = owners[sim_between(0, MST_COUNT(owners) - 1)];
    job->reuses_names = false;
    job->indexed = job->number % 3 == 1;
    job->open_ended = job->number % 3 == 2 && job->size > 1;
    if (job->type == LABEL_GANG && sim_chance(50)) {
        job->type = STANDALONE;
        job->min = 1;
    }
    /* Whether a Job of one pod without retries returns depends on what an accelerator is. */
    if (job->owner == JOB_WITHOUT_RETRIES && job->size == 1 &&
        (job->devices || job->type != STANDALONE))
        job->owner = JOB_WITH_RETRIES;
}

bool batch_is_excusable(const struct job *job)
{
    return job->owner != NO_JOB && job->owner != JOB_THAT_COUNTS &&
           (job->owner != JOB_WITHOUT_RETRIES || job->size > 1);
}

static bool has_failure_policy(const struct job *job)
{
    return job->owner == JOB_THAT_IGNORES || job->owner == JOB_THAT_COUNTS;
}

static uint32_t backoff_limit(const struct job *job)
{
    return job->owner == JOB_WITHOUT_RETRIES ? 0 : DEFAULT_BACKOFF_LIMIT;
}

void batch_create(struct job *job)
{
    const struct mst_str policy =
        !has_failure_policy(job)
            ? sim_json("'podReplacementPolicy':'TerminatingOrFailed'")
            : sim_json("'podReplacementPolicy':'Failed','podFailurePolicy':{'rules':[{'action':"
                       "'%s','onPodConditions':[{'type':'DisruptionTarget','status':'True'}]}]}",
                       job->owner == JOB_THAT_IGNORES ? "Ignore" : "Count");
    const struct mst_str completions =
        job->open_ended ? MST_STR("")
                        : sim_json("'completions':%u,'completionMode':'%s',", job->size,
                                   job->indexed ? "Indexed" : "NonIndexed");
    job->batch =
        store_object(MST_KIND_JOB, mst_str_of(job->ns->name), sim_json("job-%u", job->number));
    job->batch->owner = job;
    store_create(job->batch,
                 sim_json("{'spec':{'parallelism':%u,%s'backoffLimit':%u,%s,"
                          "'template':{'spec':{'restartPolicy':'Never','containers':[{"
                          "'name':'main','resources':{'requests':{'cpu':'%d'}}}]}}}}",
                          job->size, completions.p, backoff_limit(job), policy.p, (int)job->cpus));
}

struct mst_str batch_labels(const struct job *job)
{
    return job->batch ? sim_json(",'batch.kubernetes.io/job-name':'%s'", job->batch->name)
                      : MST_STR("");
}

struct mst_str batch_metadata(const struct member *member)
{
    const struct job *job = member->job;
    if (!job->batch)
        return MST_STR("");
    const struct mst_str index =
        job->indexed ? sim_json(",'annotations':{'batch.kubernetes.io/job-completion-index':'%u'}",
                                member->history.index)
                     : MST_STR("");
    return sim_json(",'finalizers':['" JOB_TRACKING "'],'ownerReferences':[{'apiVersion':"
                    "'batch/v1','kind':'Job','name':'%s','uid':'%.*s','controller':true}]%s",
                    job->batch->name, MST_ARG(store_text(job->batch, "metadata.uid")), index.p);
}

/* ---- accounting ---- */

static struct mst_str uncounted(const struct job *job, outcome which)
{
    MST_AUTO(mst_buf) uids = { 0 };
    EACH_POD_OF (pod, job)
        if (member_of(pod)->ledger.uncounted == which)
            mst_buf_printf(&uids, "%s'%.*s'", uids.n ? "," : "",
                           MST_ARG(mst_value_text(pod->newest->value, "metadata.uid")));
    return sim_json("[%.*s]", (int)uids.n, uids.n ? uids.p : "");
}

static void write_status(struct job *job)
{
    if (store_value(job->batch))
        store_patch(job->batch,
                    sim_json("{'status':{'succeeded':%u,'failed':%u,'uncountedTerminatedPods':"
                             "{'succeeded':%s,'failed':%s}}}",
                             job->successes, job->failures, uncounted(job, SUCCESS).p,
                             uncounted(job, FAILURE).p));
}

/* The patch has no precondition. */
static void remove_finalizer(struct object *pod)
{
    if (!is_tracked(store_value(pod)))
        return;
    check_controller_untracks(pod);
    store_patch(pod, sim_json("{'metadata':{'$deleteFromPrimitiveList/finalizers':['" JOB_TRACKING
                              "']}}"));
    server_reap_pod(pod);
}

static void count(void *ctx)
{
    struct object *pod = ctx;
    struct job *job = member_of(pod)->job;
    const outcome which = member_of(pod)->ledger.uncounted;
    remove_finalizer(pod);
    member_of(pod)->ledger.uncounted = NO_OUTCOME;
    if (which == NO_OUTCOME)
        return;
    ++*(which == SUCCESS ? &job->successes : &job->failures);
    check_counted(pod, which);
    write_status(job);
    if (job->failures > backoff_limit(job) && !job->ended)
        job_cancel(job);
}

static bool has_failed(const struct job *job, const struct mst_value *pod)
{
    return phase_is(pod, "Failed") || (!has_failure_policy(job) && !phase_is(pod, "Succeeded") &&
                                       mst_value_at(pod, "metadata.deletionTimestamp"));
}

static outcome outcome_of(const struct job *job, const struct mst_value *pod)
{
    const struct mst_value *target = condition_of(pod, "DisruptionTarget");
    if (!store_value(job->batch))
        return NO_OUTCOME;
    if (phase_is(pod, "Succeeded"))
        return SUCCESS;
    const bool disrupted = mst_str_is(mst_value_text(target, "status"), "True");
    return job->owner == JOB_THAT_IGNORES && disrupted ? NO_OUTCOME : FAILURE;
}

static void replace(void *ctx)
{
    struct member *member = member_of(ctx);
    if (member->replaced || member->job->ended)
        return;
    if (member->job->suspended)
        loop_after(SECOND, replace, ctx);
    else
        workload_create_pod(member);
}

static void observe(void *ctx)
{
    const struct version *version = ctx;
    struct object *pod = version->object;
    struct job *job = member_of(pod)->job;
    struct ledger *ledger = &member_of(pod)->ledger;
    if (version->number < ledger->seen)
        return;
    ledger->seen = version->number;
    const bool over = version->deleted || phase_is(version->value, "Succeeded") ||
                      has_failed(job, version->value);
    if (version->deleted || !is_tracked(version->value)) {
        ledger->expects_removal = false;
    } else if ((over || !store_value(job->batch)) && !ledger->expects_removal) {
        ledger->expects_removal = true;
        ledger->uncounted = outcome_of(job, version->value);
        write_status(job);
        loop_after(lag_ns(), count, pod);
    }
    if (over)
        loop_after(sim_between(MS, 100 * MS), replace, pod);
}

void batch_notify(const struct version *version)
{
    loop_after(lag_ns(), observe, (void *)version);
}

/* ---- suspension ---- */

static void delete_pod(void *ctx)
{
    if (store_value(ctx))
        server_delete_pod(ctx);
}

static void resume(void *ctx)
{
    struct job *job = ctx;
    job->suspended = false;
    if (store_value(job->batch))
        store_patch(job->batch, sim_json("{'spec':{'suspend':false}}"));
}

static void delete_active_pods(void *ctx)
{
    struct job *job = ctx;
    EACH_POD_OF (pod, job) {
        const uint64_t seen = member_of(pod)->ledger.seen;
        if (!seen || store.log.v[seen - 1]->deleted || !is_active_pod(store.log.v[seen - 1]->value))
            continue;
        if (is_tracked(store.log.v[seen - 1]->value))
            remove_finalizer(pod);
        loop_after(lag_ns(), delete_pod, pod);
    }
    loop_after(sim_between(3 * SECOND, 10 * SECOND), resume, job);
}

void batch_suspend(void *ctx)
{
    struct job *job = ctx;
    if (!sim.faulty || !job->started || job->ended || job->suspended)
        return;
    sim.counts[COUNT_SUSPENSION]++;
    job->suspended = job->was_suspended = true;
    store_patch(job->batch, sim_json("{'spec':{'suspend':true}}"));
    loop_after(lag_ns(), delete_active_pods, job);
}

/* ---- completion ---- */

static void delete_when_counted(void *ctx)
{
    struct job *job = ctx;
    EACH_POD_OF (pod, job)
        if (pod_has_ended(pod) && is_tracked(store_value(pod))) {
            loop_after(SECOND, delete_when_counted, job);
            return;
        }
    job_delete(job);
}

void batch_complete(struct job *job)
{
    const int64_t spread_ns = sim_chance(60) ? 50 * MS : 10 * SECOND;
    if (job->ended)
        return;
    job->ended = true;
    EACH_POD_OF (pod, job)
        if (pod_runs(pod))
            loop_after(sim_between(0, spread_ns), pod_succeed, pod);
    loop_after(spread_ns + sim_between(MS, 3 * SECOND), delete_when_counted, job);
}
