/* A host with team queues. A job is in the queue named by its first letter. */
#ifndef MST_RECLAIM_HELPER_H
#define MST_RECLAIM_HELPER_H

#include "device_host.h"
#include "tap.h"

#define TEXT(h, ...) mst_arena_printf(&(h)->arena, __VA_ARGS__).p
#define ANY "namespaces: ['*']"
#define QUEUE(name, cpu, more) "{name: " name ", " ANY ", guarantee: {cpu: " #cpu "}, " more "}, "
#define EQUALS QUEUE("a", 2, "") QUEUE("b", 2, "")

static inline void set_queues(struct host *h, const char *queues)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: v1, kind: ConfigMap, metadata: {name: muster-queues, "
                       "namespace: default}, data: {queues.yaml: \"[%s]\"}}",
                       queues));
}

/*
 * Nodes n1, n2, ... of one CPU each. protectCovered is off, because it would hide the other rules
 * that keep a covered pod; tests/golden/protect_covered.py has the default.
 */
static inline struct host *start_with(int nodes, const char *queues, const char *reclaim)
{
    char config[400];
    snprintf(config, sizeof(config),
             "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, "
             "profiles: [{pluginConfig: [{name: GangScheduling, args: {trustNonPreemptible: true, "
             "queues: {source: ConfigMap, reclaim: %s, protectCovered: false}}}]}]}",
             reclaim);
    struct host *h = host_with(false, config, "CompositePodGroup=true");
    h->api.composite = true;
    for (int i = 1; i <= nodes; i++)
        host_node(h, TEXT(h, "n%d", i), "cpu: 1, memory: 1Gi", NULL);
    set_queues(h, queues);
    return h;
}

static inline struct host *start(int nodes, const char *queues)
{
    return start_with(nodes, queues, "Guarantee");
}

struct pod {
    const char *name, *group, *requests, *class_name, *spec, *annotations, *labels, *meta;
    int node, priority;
};

/* Each pod is a second younger than the one before. */
static inline void add(struct host *h, struct pod p)
{
    h->now += HOST_SECOND;
    host_apply(h, TEXT(h,
                       "{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: default, "
                       "labels: {scheduling.muster/queue: %c, %s}, %s annotations: {%s}}, "
                       "spec: {priorityClassName: %s, "
                       "%s %s containers: [{name: c, image: i, resources: {requests: {%s}}}], %s}}",
                       p.name, p.name[0], p.labels ? p.labels : "", p.meta ? p.meta : "",
                       p.annotations ? p.annotations : "",
                       p.class_name ? p.class_name : TEXT(h, "p%d", p.priority),
                       p.group ? TEXT(h, "schedulingGroup: {podGroupName: %s},", p.group) : "",
                       p.node ? TEXT(h, "nodeName: n%d,", p.node) : "",
                       p.requests ? p.requests : "cpu: 1", p.spec ? p.spec : ""));
}

/* Pods NAME1 to NAMEcount, on consecutive nodes if `p.node` is set. */
static inline void add_many(struct host *h, int count, struct pod p)
{
    for (int i = 0; i < count; i++) {
        struct pod one = p;
        one.name = TEXT(h, "%s%d", p.name, i + 1);
        one.node = p.node ? p.node + i : 0;
        add(h, one);
    }
}

static inline void add_gang(struct host *h, int count, int minimum, struct pod p)
{
    host_gang(h, p.name, minimum, TEXT(h, "priorityClassName: p%d", p.priority));
    p.group = p.name;
    add_many(h, count, p);
}

/* The pods that are terminating, in the order of their creation. With `end`, they are removed. */
static inline const char *victims(struct host *h, bool end)
{
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    const char *names = "";
    host_wait(h, 2);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        if (!c->pods.v[pod].live || !c->pods.v[pod].deleting)
            continue;
        const char *name = TEXT(h, "%.*s", MST_ARG(c->pods.v[pod].name));
        names = TEXT(h, "%s%s%s", names, *names ? " " : "", name);
        if (end)
            host_remove(h, MST_KIND_POD, name);
    }
    host_wait(h, end ? 2 : 0);
    return names;
}
#define t_evicts(t, h, want) t_str(t, mst_str_of(victims(h, true)), want)
#define t_terminating(t, h, want) t_str(t, mst_str_of(victims(h, false)), want)

static inline bool runs(struct host *h, const char *pod)
{
    return mst_engine_cluster(h->engine)->pods.v[host_pod(h, pod)].assigned;
}

#endif
