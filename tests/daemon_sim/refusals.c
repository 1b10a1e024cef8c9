/*
 * refusals.c - see refusals.h.
 */
#include "refusals.h"

#include "check.h"
#include "loop.h"
#include "server.h"
#include "workload.h"

#define MESSAGE "a policy refuses this"
#define WATCHED_NS (60 * SECOND)
#define DECIDED_NS (100 * SECOND) /* An eviction that was rehearsed so long ago has ended. */

enum {
    SILENT = 0, /* the status of a webhook that never answers */
    /* Ten tries of a request take some 20 s, and a claim's try has up to three requests. */
    REQUESTS_MAX = 90,
    PROBES_MAX = 45, /* of one preemptor */
    LINES_MAX =
        20, /* of one kind in one namespace; the watched minute can touch two of the log's */
};

typedef enum {
    POD_DELETION,
    BINDING,
    POD_STATUS,
    GROUP_STATUS,
    CLAIM,
    EVENT,
    USAGE,
    KINDS
} write_kind;

static const struct {
    const char *name, *method, *path; /* NULL: any method */
    sim_count count;
} kinds[KINDS] = {
    [POD_DELETION] = { "deletions", "DELETE", "/pods/", COUNT_NO_DELETION },
    [BINDING] = { "bindings", "POST", "/binding", COUNT_NO_BINDING },
    [POD_STATUS] = { "pod status", "PATCH", "/pods/", COUNT_NO_POD_STATUS },
    [GROUP_STATUS] = { "group status", "PATCH", "/podgroups/", COUNT_NO_GROUP_STATUS },
    [CLAIM] = { "claims", NULL, "/resourceclaims/", COUNT_NO_CLAIM },
    [EVENT] = { "Events", NULL, "/events", COUNT_NO_EVENT },
    [USAGE] = { "the ConfigMap", NULL, "/configmaps/", COUNT_NO_USAGE },
};

static struct {
    bool on, watched;
    write_kind kind;
    const struct job *only; /* whose namespace it concerns; NULL: all */
    int status;
    int64_t since_ns;
    struct mst_map requests; /* in the watched minute, by path */
    uint32_t refused, lines; /* likewise */
    struct job bystander;
} refusal;

static void begin(void *ctx)
{
    (void)ctx;
    refusal.on = true;
    refusal.since_ns = sim.now_ns;
    sim_trace("the server refuses %s in %s with %d", kinds[refusal.kind].name,
              refusal.only ? sim_json("team-%u", refusal.only->number).p : "all namespaces",
              refusal.status);
}

void refusals_init(int64_t span_ns)
{
    static const int statuses[] = { 403, 403, 422, 429, 500, SILENT };
    memset(&refusal, 0, sizeof(refusal));
    if (!sim.has_refusal)
        return;
    /* Few jobs are victims, so deletions are drawn most often. */
    refusal.kind = sim_chance(30) ? POD_DELETION : (write_kind)sim_between(0, KINDS - 1);
    refusal.status = statuses[sim_between(0, MST_COUNT(statuses) - 1)];
    if (refusal.kind != USAGE && sim_chance(50))
        refusal.only = &workload.jobs[sim_between(0, workload.job_count / 2)];
    loop_after(sim_between(0, span_ns / 2), begin, NULL);
}

static bool concerns(const struct exchange *x)
{
    const char *method = kinds[refusal.kind].method;
    if ((method && strcmp(x->method, method) != 0) || !strstr(x->path, kinds[refusal.kind].path))
        return false;
    return !refusal.only || strstr(x->path, sim_json("/team-%u/", refusal.only->number).p);
}

static uint32_t waiting_jobs(void)
{
    uint32_t n = 0;
    for (const struct job *job = workload.jobs; job < workload.jobs + workload.job_count; job++)
        n += job->submitted && !job->ended && job_running(job) < job->size;
    return n;
}

static void count_request(const struct exchange *x)
{
    const struct mst_str path = { x->path, strcspn(x->path, "?") };
    uint64_t n = 0;
    (void)mst_map_get(&refusal.requests, path, &n);
    mst_map_set(&refusal.requests, path, ++n);
    /* Each preemptor probes its protected victim for itself. */
    const uint32_t probes = strstr(x->path, "dryRun=All") ? PROBES_MAX * waiting_jobs() : 0;
    if (n > MST_MAX((uint32_t)REQUESTS_MAX, probes))
        sim_fail("%u requests in a minute for %.*s", (unsigned)n, MST_ARG(path));
}

/* Only the rest of a job that has already lost a pod is deleted without a rehearsal. */
static void check_rehearsed(const struct exchange *x)
{
    const struct job *job = NULL;
    for (uint32_t i = 0; i < workload.job_count; i++)
        if (strstr(x->path, sim_json("/team-%u/", i).p))
            job = &workload.jobs[i];
    const bool may_be_older =
        refusal.status == SILENT || sim.now_ns - refusal.since_ns < DECIDED_NS;
    if (job && !job->has_lost_pod && !may_be_older && !strstr(x->path, "dryRun=All"))
        sim_fail("%s is sent, although a rehearsal would have been refused", x->path);
}

bool refusals_strike(struct exchange *x)
{
    if (!refusal.on || !exchange_writes(x) || exchange_is_for_lease(x))
        return false;
    if (refusal.watched)
        count_request(x);
    if (!concerns(x))
        return false;
    if (refusal.kind == POD_DELETION)
        check_rehearsed(x);
    sim.counts[kinds[refusal.kind].count]++;
    refusal.refused += refusal.watched;
    if (refusal.status == SILENT)
        x->closed = true;
    else
        server_refuse(x, refusal.status, "Forbidden", /* A real server also names the object. */
                      sim_json("%.*s: " MESSAGE, (int)strcspn(x->path, "?"), x->path).p);
    return true;
}

bool refusals_are_on(void)
{
    return refusal.on;
}

bool refusals_keep_pod_status(const struct job *job)
{
    return refusal.on && refusal.kind == POD_STATUS && (!refusal.only || refusal.only == job);
}

void refusals_note_log(struct mst_str line)
{
    refusal.lines += refusal.watched && mst_str_contains(line, MESSAGE);
}

/* The pod asks for nothing, so no node that waits for a refused write can keep it out. */
static struct member *add_bystander(void)
{
    struct job *job = &refusal.bystander;
    *job = (struct job){ .number = JOBS_MAX, .size = 1, .min = 1, .priority = TOP_PRIORITY };
    job->members[0].job = job;
    workload_submit(job);
    return &job->members[0];
}

void refusals_finish(void)
{
    const struct member *bystander = add_bystander();
    refusal.watched = true;
    loop_run(sim.now_ns + WATCHED_NS);
    if (!pod_runs(bystander->pod) && (refusal.kind != BINDING || refusal.only))
        sim_fail("a pod of another namespace is not bound during the refusal");
    /* No node waits for these writes. */
    if (refusal.kind == EVENT || refusal.kind == USAGE)
        check_settled();
    if (refusal.refused > 2 && refusal.status != SILENT && !refusal.lines)
        sim_fail("the log does not quote %u refusals", refusal.refused);
    const uint32_t namespaces = refusal.only ? 1 : workload.job_count + 1;
    if (refusal.lines > 2 * LINES_MAX * namespaces) /* An eviction can fail at a pod's status. */
        sim_fail("the log has %u lines about the refusal in a minute", refusal.lines);
    mst_map_done(&refusal.requests);
    refusal.on = refusal.watched = false;
    sim_trace("the refusal ends");
}

void refusals_check_recovery(void)
{
    for (uint32_t i = 0; i < store.objects[MST_KIND_POD].n; i++) {
        const struct object *pod = store.objects[MST_KIND_POD].v[i];
        if (!store_value(pod) || store_text(pod, "spec.nodeName").n)
            continue;
        const struct mst_value *said = store_condition(pod, "PodScheduled");
        if (!said)
            sim_fail("%s waits without the condition PodScheduled", pod->name);
        else if (mst_str_contains(mst_value_text(said, "message"), MESSAGE) ||
                 mst_str_has_prefix(mst_value_text(said, "message"), "cannot evict pod "))
            sim_fail("%s still reports the refusal", pod->name);
    }
    const struct object *usage =
        store_object(MST_KIND_CONFIG_MAP, MST_STR("kube-system"), MST_STR("muster-queue-usage"));
    if (sim.has_queues && !store_value(usage))
        sim_fail("the ConfigMap of the queues' usage is not written");
}
