/*
 * foreign_host.c - see foreign_host.h.
 */
#include "foreign_host.h"

void foreign_node(struct host *h, const char *name, int cpus)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: v1, kind: Node, metadata: {name: %s, labels: {rack: %s}}, "
                       "status: {allocatable: {cpu: %d, pods: 99}}}",
                       name, name, cpus));
}

struct host *foreign_cluster_with(int cpus, const char *args)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_str config = mst_arena_printf(
        &arena,
        CONFIG
        "profiles:\n- schedulerName: volcano\n"
        "- schedulerName: kai-scheduler\n- schedulerName: default-scheduler\n"
        "  pluginConfig: [{name: GangScheduling, args: {topologyLevels: {'1': rack}, %s}}]\n",
        args);
    struct host *h = host_with(false, config.p, NULL);
    foreign_node(h, "n0", cpus);
    return h;
}

struct host *foreign_cluster(int cpus)
{
    return foreign_cluster_with(
        cpus, "placeholders: Always, trustGroupPriority: true, trustNonPreemptible: true");
}

void foreign_pods(struct host *h, const char *letters, const char *meta, const char *spec)
{
    for (; *letters; letters++)
        host_apply(h,
                   TEXT(h,
                        "{apiVersion: v1, kind: Pod, metadata: {name: '%c', %s}, spec: {"
                        "containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}], %s}}",
                        *letters, meta, spec));
}

void foreign_group(struct host *h, const char *type, const char *spec)
{
    host_apply(h, TEXT(h, "{%s, metadata: {name: g}, spec: %s}", type, spec));
}

void foreign_quota(struct host *h, const char *spec)
{
    host_apply(h, TEXT(h, "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {%s}}",
                       spec));
}

int foreign_placeholders(struct host *h)
{
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    int n = 0;
    for (uint32_t i = 0; i < c->pods.n; i++)
        n += c->pods.v[i].live && c->pods.v[i].placeholder && !mst_pod_stands_in(&c->pods.v[i]);
    return n;
}

void foreign_api(struct host *h, const char *phase)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: internal.muster/v1, kind: APIAvailability, "
                       "metadata: {name: podgroups.scheduling.x-k8s.io}, status: {phase: %s}}",
                       phase));
}

const struct mst_pod_row *foreign_row_of(struct host *h, char letter)
{
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    const uint32_t row =
        mst_cluster_pod(c, mst_sym_of_text(h->syms, "default"), (struct mst_str){ &letter, 1 });
    return row == MST_ROW_NONE ? NULL : &c->pods.v[row];
}

struct mst_str foreign_after(struct host *h, int seconds)
{
    struct mst_str bound = MST_STR("");
    host_run(h);
    host_wait(h, seconds);
    for (int letter = 'a'; letter <= 'z'; letter++) {
        const struct mst_pod_row *p = foreign_row_of(h, (char)letter);
        if (p && p->assigned && !p->deleting)
            bound = mst_arena_printf(&h->arena, "%s%c", bound.p, letter);
    }
    return bound;
}

void foreign_succeed(struct host *h, const char *pod)
{
    host_get(h, MST_KIND_POD, pod)->u.pod.status.phase = mst_sym_of_text(h->syms, "Succeeded");
    host_update(h, MST_KIND_POD, pod);
}
