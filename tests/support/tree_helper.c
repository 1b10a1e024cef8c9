/*
 * tree_helper.c - see tree_helper.h.
 */
#include "tree_helper.h"

struct host *tree_host(bool upstream)
{
    struct host *h =
        host_with(upstream, NULL, "TopologyAwareWorkloadScheduling=true,CompositePodGroup=true");
    h->api.composite = true;
    return h;
}

static void apply_group(struct host *h, const char *kind, const char *minimum,
                        const struct tree_group *g)
{
    MST_AUTO(mst_buf) yaml = { 0 };
    mst_buf_printf(&yaml,
                   "apiVersion: scheduling.k8s.io/v1beta1\nkind: %s\n"
                   "metadata: {name: %s, namespace: default}\n"
                   "spec:\n  workloadRef: {workloadName: %s, templateName: t}\n",
                   kind, g->name, g->workload ? g->workload : "w");
    if (g->min)
        mst_buf_printf(&yaml, "  schedulingPolicy: {gang: {%s: %d}}\n", minimum, g->min);
    else
        mst_buf_text(&yaml, "  schedulingPolicy: {basic: {}}\n");
    if (g->parent)
        mst_buf_printf(&yaml, "  parentCompositePodGroupName: %s\n", g->parent);
    if (g->priority)
        mst_buf_printf(&yaml, "  priorityClassName: p%d\n", g->priority);
    if (g->whole)
        mst_buf_text(&yaml, "  disruptionMode: {all: {}}\n");
    if (g->key)
        mst_buf_printf(&yaml, "  schedulingConstraints: {topology: [{key: %s}]}\n", g->key);
    host_apply(h, mst_arena_str(&h->arena, mst_buf_span(&yaml)).p);
}

void tree_composite(struct host *h, struct tree_group g)
{
    apply_group(h, "CompositePodGroup", "minGroupCount", &g);
}

void tree_pods(struct host *h, struct tree_group g)
{
    const char *node = g.node ? mst_arena_printf(&h->arena, "nodeName: %s", g.node).p : NULL;
    for (int i = 0; i < g.pods; i++)
        host_add(h,
                 (struct host_pod_spec){ .name = mst_arena_printf(&h->arena, "%s-%d", g.name, i).p,
                                         .group = g.name,
                                         .priority = g.priority,
                                         .more = node });
}

void tree_leaf(struct host *h, struct tree_group g)
{
    apply_group(h, "PodGroup", "minCount", &g);
    tree_pods(h, g);
}

int tree_lines(struct host *h, const char *prefix)
{
    const struct mst_str log = host_log(h);
    int n = 0;
    for (size_t i = 0; i < log.n; i++)
        n += (!i || log.p[i - 1] == '\n') &&
             mst_str_has_prefix((struct mst_str){ log.p + i, log.n - i }, prefix);
    return n;
}
