/*
 * mishaps.c - see mishaps.h.
 */
#include "mishaps.h"

#include "faults.h"
#include "job_controller.h"
#include "loop.h"
#include "server.h"

enum { SILENT = 0 }; /* the status of a webhook that never answers */

/* How often each happens after a step, in percent. */
static struct {
    int64_t end, update, suspension, process, deletion, restoration;
} percent;

static int64_t draw_percent(int64_t most)
{
    return sim_chance(30) ? 0 : sim_between(1, most);
}

static void refuse_for(struct job *job, eviction_step step, int64_t ns)
{
    static const char *const names[STEPS] = {
        [REMOVAL] = "removals", [DELETION] = "deletions", [RESTORATION] = "restorations"
    };
    sim_trace("a policy refuses %s for job-%u for %lld ms", names[step], job->number,
              (long long)(ns / MS));
    job->refused_until_ns[step] = MST_MAX(job->refused_until_ns[step], sim.now_ns + ns);
}

static void refuse_removals(void *ctx)
{
    (void)ctx;
    const int64_t ns = sim_between(10, 200) * SECOND;
    for (struct job *job = workload.jobs; job < workload.jobs + workload.job_count; job++)
        if (job->owner != NO_JOB && sim_chance(50))
            refuse_for(job, REMOVAL, ns);
}

void mishaps_init(int64_t span_ns)
{
    percent.end = draw_percent(20);
    percent.update = draw_percent(80);
    percent.suspension = draw_percent(10);
    percent.process = draw_percent(60);
    percent.deletion = draw_percent(60);
    percent.restoration = draw_percent(40);
    if (sim_chance(25))
        loop_after(sim_between(0, span_ns / 2), refuse_removals, NULL);
    for (struct job *job = workload.jobs; job < workload.jobs + workload.job_count; job++)
        if (job->owner != NO_JOB && sim_chance(10))
            loop_after(sim_between(0, span_ns), batch_suspend, job);
}

/* The next request mostly comes within some milliseconds, and after a fault within seconds. */
static int64_t soon_ns(void)
{
    return sim_between(0, sim_chance(60) ? 20 * MS : 5 * SECOND);
}

static void end_pod(void *ctx)
{
    const struct job *job = member_of(ctx)->job;
    if (!sim.faulty || !job->started)
        return;
    if (job->type == STANDALONE && sim_chance(25))
        pod_crash(ctx);
    else
        pod_succeed(ctx);
}

void mishaps_after(const struct exchange *x, struct object *pod, eviction_step step)
{
    struct job *job = member_of(pod)->job;
    if (!sim.faulty)
        return;
    if (sim_chance(percent.end))
        loop_after(soon_ns(), end_pod, pod);
    for (int i = 0; i < 3 && sim_chance(percent.update); i++)
        loop_after(soon_ns(), pod_report, pod);
    if (sim_chance(percent.suspension))
        loop_after(soon_ns(), batch_suspend, job);
    if (step != REMOVAL)
        return;
    if (sim_chance(percent.process))
        faults_disturb_within(x->instance, sim_chance(70) ? MS : 20 * MS);
    if (sim_chance(percent.deletion))
        refuse_for(job, DELETION, sim_between(1, sim_chance(50) ? 20 : 150) * SECOND);
    if (sim_chance(percent.restoration) && job->refused_until_ns[RESTORATION] < sim.now_ns)
        refuse_for(job, RESTORATION, sim_between(1, sim_chance(50) ? 20 : 300) * SECOND);
}

bool mishaps_refuse(struct exchange *x, const struct job *job, eviction_step step)
{
    static const sim_count counts[STEPS] = { [REMOVAL] = COUNT_REFUSED_REMOVAL,
                                             [DELETION] = COUNT_REFUSED_DELETION,
                                             [RESTORATION] = COUNT_REFUSED_RESTORATION };
    static const int statuses[] = { 400, 403, 403, 422, 429, 500, SILENT };
    const int status = statuses[job->number % MST_COUNT(statuses)];
    const bool is_verdict = status != SILENT && status < 429;
    /* Evictions work when faults stop, because the checks of progress need them. */
    const bool stops_eviction = step == DELETION || (step == REMOVAL && !is_verdict);
    if (sim.now_ns >= job->refused_until_ns[step] || (stops_eviction && !sim.faulty))
        return false;
    sim.counts[counts[step]]++;
    if (status == SILENT)
        x->closed = true;
    else
        server_refuse(x, status, "Forbidden", POLICY_MESSAGE);
    return true;
}
