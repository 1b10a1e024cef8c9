/*
 * gang_loads.c - see gang_loads.h.
 */
#include "gang_loads.h"

#include "base/rng.h"

#define NODE                                                                                       \
    "---\napiVersion: v1\nkind: Node\nmetadata: {name: n%u, labels: {kubernetes.io/hostname: "     \
    "n%u}}\n"
#define POD "---\napiVersion: v1\nkind: Pod\nmetadata: {namespace: default, "
#define LIMITS "containers: [{name: c, image: i, resources: {limits: {"
#define AMOUNTS "cpu: %u, memory: %uGi, example.com/gpu: %u"

void load_repelling_gang(struct host *h, unsigned nodes, unsigned members)
{
    MST_AUTO(mst_buf) out = { 0 };
    for (unsigned i = 0; i < nodes; i++)
        mst_buf_printf(&out, NODE "status: {allocatable: {pods: 110, cpu: 4, memory: 16Gi}}\n", i,
                       i);
    for (unsigned i = 0; i < 4 * nodes; i++)
        mst_buf_printf(&out, POD "name: low%u}\nspec: {nodeName: n%u, " LIMITS "cpu: 1}}}]}\n", i,
                       i / 4);
    for (unsigned i = 0; i < members; i++)
        mst_buf_printf(&out,
                       POD
                       "name: m%u, labels: {app: g}}\nspec: {priorityClassName: p7, "
                       "schedulingGroup: {podGroupName: g}, "
                       "affinity: {podAntiAffinity: "
                       "{requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: "
                       "kubernetes.io/hostname, labelSelector: {matchLabels: {app: g}}}]}}, " LIMITS
                       "cpu: 2, memory: %uMi}}}]}\n",
                       i, 100 + i);
    host_gang(h, "g", (int)members, "priorityClassName: p7");
    host_apply(h, mst_arena_str(&h->arena, mst_buf_span(&out)).p);
}

struct amounts {
    unsigned cpu, memory, gpu;
};

static struct amounts random_amounts(struct mst_rng *rng, struct amounts min, struct amounts max)
{
    min.cpu += (unsigned)mst_rng_below(rng, max.cpu - min.cpu + 1);
    min.memory += (unsigned)mst_rng_below(rng, max.memory - min.memory + 1);
    min.gpu += (unsigned)mst_rng_below(rng, max.gpu - min.gpu + 1);
    return min;
}

void load_tight_gang(struct host *h, uint64_t seed, unsigned shrunk)
{
    enum { NODES = 128, STRIDE = 4, MEMBERS = 64, CLASSES = 8, PER_NODE = 4 };
    static const struct amounts types[] = { { 64, 256, 8 },   { 96, 384, 8 },   { 96, 768, 8 },
                                            { 128, 512, 16 }, { 192, 1024, 8 }, { 224, 2048, 16 } };
    struct amounts classes[CLASSES], spare[NODES];
    unsigned dealt[NODES] = { 0 };
    MST_AUTO(mst_buf) out = { 0 };
    struct mst_rng rng;
    mst_rng_init(&rng, seed);
    for (unsigned i = 0; i < CLASSES; i++)
        classes[i] =
            random_amounts(&rng, (struct amounts){ 3, 8, 0 }, (struct amounts){ 14, 56, 2 });
    for (unsigned i = 0; i < NODES; i++)
        spare[i] =
            random_amounts(&rng, (struct amounts){ 0 },
                           i % STRIDE ? (struct amounts){ 5, 24, 1 } : (struct amounts){ 1, 6, 0 });
    for (unsigned i = 0; i < MEMBERS; i++) {
        const struct amounts c = classes[i % CLASSES];
        uint64_t node = (uint64_t)i * STRIDE;
        while (node >= NODES || dealt[node] == PER_NODE)
            node = STRIDE * mst_rng_below(&rng, NODES / STRIDE);
        dealt[node]++;
        spare[node].cpu += c.cpu;
        spare[node].memory += c.memory;
        spare[node].gpu += c.gpu;
        mst_buf_printf(&out,
                       POD "name: m%u}\nspec: {schedulingGroup: {podGroupName: g}, " LIMITS AMOUNTS
                           "}}}]}\n",
                       i, c.cpu, c.memory, c.gpu);
    }
    for (unsigned i = 0; i < NODES; i++) {
        const struct amounts type = types[mst_rng_below(&rng, MST_COUNT(types))];
        spare[i].cpu -= dealt[i] && i / STRIDE < shrunk ? 2 : 0;
        mst_buf_printf(&out, NODE "status: {allocatable: {pods: 110, " AMOUNTS "}}\n", i, i,
                       type.cpu, type.memory, type.gpu);
        mst_buf_printf(&out, POD "name: busy%u}\nspec: {nodeName: n%u, " LIMITS AMOUNTS "}}}]}\n",
                       i, i, type.cpu - spare[i].cpu, type.memory - spare[i].memory,
                       type.gpu - spare[i].gpu);
    }
    host_gang(h, "g", MEMBERS, NULL);
    host_apply(h, mst_arena_str(&h->arena, mst_buf_span(&out)).p);
}
