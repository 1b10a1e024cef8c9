/*
 * workload.c - random clusters and jobs, and their manifests.
 *
 * Each job has a namespace, labels and an image of its own, which become garbage symbols.
 */
#include "workload.h"

#include "job_controller.h"
#include "loop.h"
#include "queues.h"

#define DRIVER "gpu.example.com"

enum { URGENT = 9 };

struct workload workload;

static struct object *create(mst_kind kind, const struct object *ns, struct mst_str name,
                             struct mst_str json, void *owner)
{
    struct object *object = store_object(kind, mst_str_of(ns ? ns->name : ""), name);
    object->owner = owner;
    store_create(object, json);
    return object;
}

/* ---- the cluster ---- */

static void create_node(struct node *node, uint32_t number)
{
    MST_AUTO(mst_buf) devices = { 0 };
    const struct mst_str name = sim_json("node-%u", number);
    node->cpus = sim_between(3, 8);
    node->devices = number && sim_chance(30) ? 0 : sim_between(2, 4);
    node->object = create(MST_KIND_NODE, NULL, name,
                          sim_json("{'metadata':{'labels':{'kubernetes.io/hostname':'%s'}},"
                                   "'status':{'allocatable':{'cpu':'%d','pods':'110'},"
                                   "'conditions':[{'type':'Ready','status':'True'}]}}",
                                   name.p, (int)node->cpus),
                          node);
    for (int i = 0; i < node->devices; i++)
        mst_buf_printf(&devices, "%s{'name':'gpu-%d'}", i ? "," : "", i);
    if (node->devices)
        create(MST_KIND_RESOURCE_SLICE, NULL, name,
               sim_json("{'spec':{'driver':'" DRIVER "','nodeName':'%s','devices':[%.*s],"
                        "'pool':{'name':'%s','generation':1,'resourceSliceCount':1}}}",
                        name.p, MST_ARG(devices), name.p),
               node);
}

static void relabel_node(void *ctx)
{
    const struct node *node = ctx;
    store_patch(node->object, sim_json("{'metadata':{'labels':{'image':'v%u'}}}", store.log.n));
}

/* ---- pods ---- */

static struct mst_str gang_labels(const struct job *job)
{
    if (job->type == LABEL_GANG)
        return sim_json(",'pod-group.scheduling.sigs.k8s.io/name':'job-%u',"
                        "'pod-group.scheduling.sigs.k8s.io/min-available':'%u'",
                        job->number, job->min);
    if (job->type == COSCHEDULING_GANG)
        return sim_json(",'scheduling.x-k8s.io/pod-group':'job-%u'", job->number);
    return MST_STR("");
}

/* A Job does not wait until the old pod is gone. */
static void set_aside(struct member *member)
{
    struct member *old = MST_NEW(&sim.arena, struct member);
    *old = *member;
    old->replaced = true;
    old->pod->owner = old;
    if (old->claim)
        old->claim->owner = old;
    *member = (struct member){ .job = old->job };
}

void workload_create_pod(struct member *member)
{
    struct job *job = member->job;
    const uint32_t serial = job->pods_made++;
    const struct mst_str claim = sim_json("claim-%u-%u", job->number, serial);
    const struct mst_str name = job->reuses_names && member->pod
                                    ? mst_str_of(member->pod->name)
                                    : sim_json("pod-%u-%u", job->number, serial);
    MST_AUTO(mst_buf) spec = { 0 };
    if (job->batch && member->pod)
        set_aside(member);
    member->doomed = false;
    member->history = (struct history){ .index = (uint32_t)(member - job->members) };
    mst_buf_printf(&spec, "'priority':%d", (int)job->priority);
    if (job->batch)
        mst_buf_text(&spec, ",'restartPolicy':'Never'");
    if (job->type == NATIVE_GANG)
        mst_buf_printf(&spec, ",'schedulingGroup':{'podGroupName':'job-%u'}", job->number);
    if (job->devices) {
        mst_buf_printf(&spec, ",'resourceClaims':[{'name':'gpu','resourceClaimName':'%s'}]",
                       claim.p);
        member->claim = create(MST_KIND_RESOURCE_CLAIM, job->ns, claim,
                               sim_json("{'spec':{'devices':{'requests':[{'name':'gpu','exactly':{"
                                        "'deviceClassName':'" DRIVER "','count':%d,"
                                        "'allocationMode':'ExactCount'}}]}}}",
                                        (int)job->devices),
                               member);
    }
    member->pod =
        create(MST_KIND_POD, job->ns, name,
               sim_json("{'metadata':{'labels':{'key-%u':'value-%u-%u'%s%s%s}%s},"
                        "'spec':{%.*s,'containers':[{'name':'main','image':'image-%u',"
                        "'resources':{'requests':{'cpu':'%d'}}}]},'status':{'phase':'Pending'}}",
                        job->number, job->number, serial, gang_labels(job).p, queues_label(job).p,
                        batch_labels(job).p, batch_metadata(member).p, MST_ARG(spec), job->number,
                        (int)job->cpus),
               member);
}

/* ---- jobs ---- */

static void create_member(void *ctx)
{
    struct member *member = ctx;
    if (!member->job->ended)
        workload_create_pod(member);
}

static void create_group(void *ctx)
{
    struct job *job = ctx;
    const struct mst_str name = sim_json("job-%u", job->number);
    if (job->ended)
        return;
    if (job->type == COSCHEDULING_GANG)
        job->group = create(MST_KIND_COSCHEDULING_GROUP, job->ns, name,
                            sim_json("{'spec':{'minMember':%u}}", job->min), job);
    if (job->type == NATIVE_GANG)
        job->group =
            create(MST_KIND_POD_GROUP, job->ns, name,
                   sim_json("{'spec':{'priority':%d,'disruptionMode':{'%s':{}},"
                            "'schedulingPolicy':{'gang':{'minCount':%u}}}}",
                            (int)job->priority, job->evicted_whole ? "all" : "single", job->min),
                   job);
}

void workload_submit(void *ctx)
{
    struct job *job = ctx;
    const int64_t spread_ns = sim_chance(70) ? 20 * MS : 2 * SECOND;
    job->submitted = true;
    job->ns =
        create(MST_KIND_NAMESPACE, NULL, sim_json("team-%u", job->number), MST_STR("{}"), job);
    if (job->owner != NO_JOB)
        batch_create(job);
    loop_after(sim_between(0, spread_ns), create_group, job);
    for (uint32_t i = 0; i < job->size; i++)
        loop_after(sim_between(0, spread_ns), create_member, &job->members[i]);
}

static uint32_t capacity_for(const struct job *job)
{
    int64_t n = 0;
    for (uint32_t i = 0; i < workload.node_count; i++) {
        const struct node *node = &workload.nodes[i];
        const int64_t by_cpu = node->cpus / job->cpus;
        n += job->devices ? MST_MIN(by_cpu, node->devices / job->devices) : by_cpu;
    }
    return (uint32_t)n;
}

static void choose_job(struct job *job, uint32_t number)
{
    static const job_type types[] = { STANDALONE,  STANDALONE, NATIVE_GANG,
                                      NATIVE_GANG, LABEL_GANG, COSCHEDULING_GANG };
    *job = (struct job){ .number = number, .type = types[sim_between(0, MST_COUNT(types) - 1)] };
    job->cpus = sim_between(1, 3);
    job->devices = sim_chance(40) ? sim_between(1, 2) : 0;
    job->priority = sim_chance(60) ? 0 : sim_between(1, 2) * TOP_PRIORITY / 2;
    job->runtime_ns = sim_between(2, 40) * SECOND;
    const uint32_t wanted = job->type == STANDALONE ? 1 : (uint32_t)sim_between(2, MEMBERS_MAX);
    job->size = MST_MIN(wanted, capacity_for(job));
    job->min = job->size - (job->size > 2 && sim_chance(25));
    job->evicted_whole = job->type == NATIVE_GANG && sim_chance(60);
    job->reuses_names = sim_chance(30);
    for (uint32_t i = 0; i < job->size; i++)
        job->members[i].job = job;
}

void workload_init(int64_t span_ns)
{
    workload = (struct workload){ .node_count = (uint32_t)sim_between(2, NODES_MAX) };
    workload.job_count = (uint32_t)sim_between(6, JOBS_MAX - URGENT);
    create(MST_KIND_DEVICE_CLASS, NULL, MST_STR(DRIVER),
           sim_json("{'spec':{'selectors':[{'cel':{'expression':"
                    "'device.driver == \\'" DRIVER "\\''}}]}}"),
           NULL);
    for (uint32_t i = 0; i < workload.node_count; i++) {
        create_node(&workload.nodes[i], i);
        loop_after(sim_between(0, span_ns), relabel_node, &workload.nodes[i]);
    }
    for (uint32_t i = 0; i < workload.job_count; i++) {
        struct job *job = &workload.jobs[i];
        const int64_t at_ns = sim_between(0, span_ns);
        choose_job(job, i);
        loop_after(at_ns, workload_submit, job);
        if (sim_chance(10))
            loop_after(sim_between(at_ns, span_ns), job_cancel, job);
    }
}

void workload_add_jobs(int64_t span_ns)
{
    const uint32_t count = workload.job_count;
    for (uint32_t i = count; i < count + URGENT; i++) {
        struct job *job = &workload.jobs[workload.job_count++];
        *job = workload.jobs[i - count / TEAMS * TEAMS]; /* of the same team, so within its limit */
        job->number = i;
        job->priority = TOP_PRIORITY;
        job->runtime_ns = sim_between(1, 5) * SECOND;
        for (uint32_t k = 0; k < job->size; k++)
            job->members[k].job = job;
        loop_after(sim_between(span_ns / 3, span_ns), workload_submit, job);
    }
    for (struct job *job = workload.jobs; job < workload.jobs + workload.job_count; job++) {
        if (job->priority < TOP_PRIORITY)
            job->runtime_ns += sim_between(0, 120) * SECOND;
        if (sim_chance(85))
            batch_choose(job);
    }
}
