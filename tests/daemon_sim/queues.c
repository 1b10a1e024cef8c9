/*
 * queues.c - see queues.h.
 */
#include "queues.h"

#include "loop.h"

enum { EDITS = 3, NO_LIMIT = 1000 };

static struct {
    struct object *config_map;
    int64_t guarantees[TEAMS], limits[TEAMS];
    const char *arguments;
} queues;

static uint32_t team_of(const struct job *job)
{
    return job->number % TEAMS;
}

static struct mst_str document(const char *extra)
{
    MST_AUTO(mst_buf) text = { 0 };
    for (uint32_t i = 0; i < TEAMS; i++)
        mst_buf_printf(&text,
                       "- {name: q%u, guarantee: {cpu: %d}, limit: {cpu: %d}, reclaimable: %s, "
                       "namespaces: [\\'*\\']}\\n",
                       i, (int)queues.guarantees[i], (int)queues.limits[i], i ? "true" : "false");
    return sim_json("{'data':{'queues.yaml':'%.*s%s'}}", MST_ARG(text), extra);
}

static void draw_guarantees(void)
{
    int64_t cpus = 0;
    for (uint32_t i = 0; i < workload.node_count; i++)
        cpus += workload.nodes[i].cpus;
    for (uint32_t i = 0; i < TEAMS; i++) {
        const int64_t wanted = sim_between(0, cpus / 2);
        queues.guarantees[i] = MST_MIN(wanted, queues.limits[i]);
    }
}

static void edit(void *ctx)
{
    (void)ctx;
    sim.counts[COUNT_QUEUES_EDIT]++;
    queues.limits[sim_between(0, TEAMS - 1)] += 1;
    draw_guarantees();
    store_patch(queues.config_map, document(""));
}

static void spoil(void *ctx)
{
    (void)ctx;
    store_patch(queues.config_map, document("- {name: q3, parent: nobody}"));
}

void queues_init(int64_t span_ns)
{
    static const char *const arguments[] = {
        ",'queues':{'source':'ConfigMap'}",
        ",'queues':{'source':'ConfigMap','reclaim':'Share','usageHalfLife':'1m'}",
    };
    queues.arguments = sim.has_queues ? arguments[sim_between(0, 1)] : "";
    if (!sim.has_queues)
        return;
    for (uint32_t i = 0; i < TEAMS; i++)
        queues.limits[i] = sim_chance(40) ? NO_LIMIT : 1;
    for (const struct job *job = workload.jobs; job < workload.jobs + workload.job_count; job++)
        queues.limits[team_of(job)] = MST_MAX(queues.limits[team_of(job)], job->size * job->cpus);
    draw_guarantees();
    queues.config_map =
        store_object(MST_KIND_CONFIG_MAP, MST_STR("kube-system"), MST_STR("muster-queues"));
    store_create(queues.config_map, document(""));
    for (uint32_t i = 0; i < EDITS; i++) {
        const int64_t at_ns = sim_between(10 * SECOND, span_ns - SECOND);
        if (sim_chance(40))
            loop_after(at_ns - sim_between(SECOND, 9 * SECOND), spoil, NULL);
        loop_after(at_ns, edit, NULL);
    }
}

const char *queues_arguments(void)
{
    return queues.arguments;
}

struct mst_str queues_label(const struct job *job)
{
    return sim.has_queues ? sim_json(",'scheduling.muster/queue':'q%u'", team_of(job))
                          : MST_STR("");
}

bool queues_differ(const struct job *a, const struct job *b)
{
    return sim.has_queues && team_of(a) != team_of(b);
}

bool queues_lend(const struct job *job)
{
    return sim.has_queues && team_of(job);
}

int64_t queues_room(const struct job *job)
{
    if (!sim.has_queues)
        return NO_LIMIT;
    int64_t room = queues.limits[team_of(job)];
    for (uint32_t i = 0; i < store.objects[MST_KIND_POD].n; i++) {
        const struct object *pod = store.objects[MST_KIND_POD].v[i];
        if (pod_occupies(pod) && !queues_differ(job, ((const struct member *)pod->owner)->job))
            room -= ((const struct member *)pod->owner)->job->cpus;
    }
    return room;
}
