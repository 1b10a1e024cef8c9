/*
 * check_cluster.c - capacity, limits, devices and gangs, from the server's objects.
 */
#include "check.h"
#include "instances.h"
#include "queues.h"

#define RESULTS "status.allocation.devices.results"

static struct job *job_of(const struct object *pod_or_claim)
{
    return member_of(pod_or_claim)->job;
}

static int64_t free_cpus(const struct node *node)
{
    int64_t n = node->cpus;
    for (uint32_t i = 0; i < store.objects[MST_KIND_POD].n; i++) {
        const struct object *pod = store.objects[MST_KIND_POD].v[i];
        if (mst_str_is(store_text(pod, "spec.nodeName"), node->object->name) && pod_occupies(pod))
            n -= job_of(pod)->cpus;
    }
    return n;
}

/* Pools are named after their nodes. An absent `device` stands for any. */
static int64_t allocated(const struct object *claim, struct mst_str node, struct mst_str device)
{
    const struct mst_value *results = mst_value_at(store_value(claim), RESULTS);
    int64_t n = 0;
    if (!results)
        return 0;
    MST_EACH_ELEMENT (result, results)
        n += mst_str_eq(mst_value_text(result, "pool"), node) &&
             (!device.p || mst_str_eq(mst_value_text(result, "device"), device));
    return n;
}

/* The element of a list that has this text at `key`, or NULL. */
static const struct mst_value *element_with(const struct object *object, const char *list,
                                            const char *key, struct mst_str text)
{
    const struct mst_value *elements = mst_value_at(store_value(object), list);
    if (!elements)
        return NULL;
    MST_EACH_ELEMENT (element, elements)
        if (mst_str_eq(mst_value_text(element, key), text))
            return element;
    return NULL;
}

static bool is_active(const struct job *job)
{
    return job->submitted && !job->ended;
}

static bool is_partial(const struct job *job)
{
    return is_active(job) && !job->started && job_running(job);
}

/* ---- always ---- */

static void check_pod_has_devices(const struct member *member)
{
    const struct object *pod = member->pod;
    if (!member->claim || !pod_occupies(pod))
        return;
    if (allocated(member->claim, store_text(pod, "spec.nodeName"), MST_STR_NONE) !=
            member->job->devices ||
        !element_with(member->claim, "status.reservedFor", "uid", store_text(pod, "metadata.uid")))
        sim_fail("devices: %s is bound, and %s is not reserved for it on its node", pod->name,
                 member->claim->name);
}

static void check_claim(const struct object *claim)
{
    const struct mst_value *results = mst_value_at(store_value(claim), RESULTS);
    check_pod_has_devices(claim->owner);
    if (!results)
        return;
    sim.counts[COUNT_ALLOCATION] += !mst_value_at(claim->newest->previous->value, RESULTS);
    MST_EACH_ELEMENT (result, results) {
        const struct mst_str node = mst_value_text(result, "pool");
        const struct mst_str device = mst_value_text(result, "device");
        mst_assert(device.p);
        for (uint32_t i = 0; i < store.objects[MST_KIND_RESOURCE_CLAIM].n; i++) {
            const struct object *other = store.objects[MST_KIND_RESOURCE_CLAIM].v[i];
            if (allocated(other, node, device) > (other == claim))
                sim_fail("devices: %.*s of %.*s is allocated to %s and %s", MST_ARG(device),
                         MST_ARG(node), other->name, claim->name);
        }
    }
}

static void check_binding(const struct object *pod)
{
    const struct mst_str name = store_text(pod, "spec.nodeName");
    const struct node *node = store_object(MST_KIND_NODE, MST_STR(""), name)->owner;
    if (!node)
        sim_fail("%s is bound to the unknown node %.*s", pod->name, MST_ARG(name));
    else if (free_cpus(node) < 0)
        sim_fail("overcommit: %s does not fit %.*s", pod->name, MST_ARG(name));
    if (queues_room(job_of(pod)) < 0)
        sim_fail("%s takes its queue above its limit", pod->name);
    check_pod_has_devices(pod->owner);
    for (uint32_t i = 0; i < workload.job_count; i++) {
        struct job *job = &workload.jobs[i];
        job->outranked |= is_partial(job) && job->priority < job_of(pod)->priority;
    }
}

void check_version(const struct version *version)
{
    const struct object *object = version->object;
    if (object->kind == MST_KIND_RESOURCE_CLAIM)
        check_claim(object);
    else if (object->kind == MST_KIND_POD && pod_occupies(object) &&
             !mst_value_at(version->previous->value, "spec.nodeName"))
        check_binding(object);
    if (object->kind == MST_KIND_POD && job_of(object)->batch)
        check_tracking_version(version);
}

static bool has_superior(const struct job *job)
{
    for (uint32_t i = 0; i < workload.job_count; i++)
        if (workload.jobs[i].submitted && workload.jobs[i].priority > job->priority &&
            !queues_differ(job, &workload.jobs[i]))
            return true;
    return false;
}

/* A new leader can finish an eviction only for members that had started when it was decided. */
void check_eviction(const struct object *pod)
{
    struct job *job = job_of(pod);
    const struct mst_value *target = store_condition(pod, "DisruptionTarget");
    const struct mst_str decided = mst_value_text(target, "lastTransitionTime");
    if (!decided.n || !mst_str_is(mst_value_text(target, "status"), "True"))
        sim_fail("%s is evicted without the condition DisruptionTarget", pod->name);
    sim.counts[COUNT_RECLAIM] += !has_superior(job);
    if (!has_superior(job) && !queues_lend(job))
        sim_fail("%s is evicted although no pod has a higher priority", pod->name);
    if (job->batch)
        check_tracking_eviction(pod);
    job->outranked = job->has_lost_pod = true;
    for (uint32_t i = 0; job->evicted_whole && i < job->size; i++) {
        const struct mst_str started = store_text(job->members[i].pod, "status.startTime");
        job->members[i].doomed |= started.n && mst_str_cmp(started, decided) < 0;
    }
}

void check_evictions_lapse(void)
{
    EACH_POD (pod)
        member_of(pod)->doomed = false;
}

/* ---- once faults have stopped ---- */

bool check_any_gang_partial(void)
{
    for (uint32_t i = 0; i < workload.job_count; i++)
        if (is_partial(&workload.jobs[i]))
            return true;
    return false;
}

/* How many more members fit. Devices of pods that are not bound count as free. */
static uint32_t free_places(const struct job *job)
{
    int64_t places = 0;
    for (uint32_t i = 0; i < workload.node_count; i++) {
        const struct node *node = &workload.nodes[i];
        const int64_t by_cpu = free_cpus(node) / job->cpus;
        int64_t devices = node->devices;
        for (uint32_t k = 0; k < store.objects[MST_KIND_RESOURCE_CLAIM].n; k++) {
            const struct object *claim = store.objects[MST_KIND_RESOURCE_CLAIM].v[k];
            if (pod_occupies(((const struct member *)claim->owner)->pod))
                devices -= allocated(claim, mst_str_of(node->object->name), MST_STR_NONE);
        }
        places += job->devices ? MST_MIN(by_cpu, devices / job->devices) : by_cpu;
    }
    return (uint32_t)MST_MIN(places, queues_room(job) / job->cpus);
}

/* Whether a job of at least this priority, or of another queue, may hold a reservation. */
static bool may_yield_to_reservation(const struct job *job, int64_t priority)
{
    for (uint32_t i = 0; instances_reserve() && i < workload.job_count; i++) {
        const struct job *other = &workload.jobs[i];
        if (other != job && is_active(other) &&
            (other->priority >= priority || queues_differ(job, other)) &&
            job_running(other) < (other->type == STANDALONE ? other->size : other->min))
            return true;
    }
    return false;
}

/* A binding cannot be undone, so a higher priority can leave a gang partly bound for a while. */
static void check_job(const struct job *job)
{
    const uint32_t running = job_running(job);
    const uint32_t needed = running < job->min ? job->min - running : 1;
    if (running < job->size && free_places(job) >= needed &&
        !may_yield_to_reservation(job, job->priority))
        sim_fail("job-%u has %u of %u members bound, and %u more fit", job->number, running,
                 job->size, free_places(job));
    if (is_partial(job) && !job->outranked && !may_yield_to_reservation(job, job->priority + 1))
        sim_fail("job-%u is left with %u of the %u members that it needs", job->number, running,
                 job->min);
    for (uint32_t i = 0; running < job->min && i < job->size; i++)
        if (job->members[i].doomed && pod_runs(job->members[i].pod))
            sim_fail("job-%u is evicted only in part: %s still runs", job->number,
                     job->members[i].pod->name);
    const struct mst_value *scheduled = store_condition(job->group, "PodGroupInitiallyScheduled");
    if (job->type == NATIVE_GANG && running >= job->min &&
        !mst_str_is(mst_value_text(scheduled, "status"), "True"))
        sim_fail("job-%u runs, and its PodGroup does not say that it was scheduled", job->number);
}

void check_settled(void)
{
    for (uint32_t i = 0; i < workload.job_count; i++)
        if (is_active(&workload.jobs[i]))
            check_job(&workload.jobs[i]);
}

const struct job *check_unfinished_job(void)
{
    for (uint32_t i = 0; i < workload.job_count; i++)
        if (!workload.jobs[i].ended)
            return &workload.jobs[i];
    return NULL;
}
