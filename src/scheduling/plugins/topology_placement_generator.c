/*
 * TopologyPlacementGenerator - one placement per domain of the group's topology key; in profile
 * muster, first those of its preferred levels.
 * Reads: node labels, the nodes of running members.  Requeue on: a node added or relabelled, a
 * running member deleted.
 * Source: kubernetes v1.37 pkg/scheduler/framework/plugins/topologyaware.
 *
 * Annotations are sought on the group, the Job and then the newest pod. A basic PodGroup without
 * other constraints takes topology-key only from itself. A malformed list is a SchedulerError. With
 * several keys a domain is a path of values, because rack names repeat across blocks.
 */
#include "api/names.h"
#include "cluster/tree.h"
#include "framework/placements.h"
#include "packing/levels.h"
#include "plugins/registry.h"

struct generating {
    const struct mst_view *view;
    struct mst_arena *arena;
    mst_sym_list levels; /* narrowest first */
    uint32_t required;   /* index of the constraint's key; levels.n without one */
    bool found;          /* The levels are the cluster's, and not the group's own. */
    mst_anchors running;
    mst_sym pin; /* their value of the required key */
};

/* ---- levels ---- */

/* Controllers do not copy annotations to the PodGroups they create, so a pod may carry it. */
static mst_sym preference_of(const struct mst_cluster *cluster, const struct mst_group_row *group)
{
    mst_sym text = group->topology_preferred;
    for (uint32_t pod = group->first_pod; text == MST_SYM_NONE && pod != MST_ROW_NONE;
         pod = cluster->pods.v[pod].group_next)
        text = cluster->pods.v[pod].topology_preferred;
    return text;
}

static uint32_t level_of(mst_sym_list levels, mst_sym key)
{
    uint32_t i = 0;
    while (i < levels.n && levels.v[i] != key)
        i++;
    return i;
}

static struct mst_str trimmed(const char *begin, const char *end)
{
    while (begin < end && (*begin == ' ' || *begin == '\n'))
        begin++;
    while (begin < end && (end[-1] == ' ' || end[-1] == '\n'))
        end--;
    return (struct mst_str){ begin, (size_t)(end - begin) };
}

/* Returns what is wrong with entry number levels.n + 1, or NULL. */
static const char *parse_levels(struct generating *g, struct mst_str text)
{
    for (const char *at = text.p, *end = text.p + text.n;;) {
        const char *comma = memchr(at, ',', (size_t)(end - at));
        const struct mst_str name = trimmed(at, comma ? comma : end);
        if (g->levels.n == MST_TOPOLOGY_LEVELS_MAX)
            return "is one too many";
        if (!mst_name_ok(MST_NAME_LABEL_KEY, name))
            return "is not a label key";
        const mst_sym key = mst_sym_of(g->view->syms, name);
        if (level_of(g->levels, key) < g->levels.n)
            return "repeats a key";
        g->levels.v[g->levels.n++] = key;
        if (!comma)
            return NULL;
        at = comma + 1;
    }
}

/* A required key that the annotation does not list is the widest level. Returns an error text. */
static struct mst_str read_levels(struct generating *g, mst_sym preference, mst_sym_list required)
{
    g->levels.v = MST_NEW_N(g->arena, mst_sym, MST_TOPOLOGY_LEVELS_MAX + 1);
    const char *fault =
        preference == MST_SYM_NONE ? NULL : parse_levels(g, mst_sym_str(g->view->syms, preference));
    if (fault)
        return mst_arena_printf(
            g->arena,
            "annotation " MST_ANN_TOPOLOGY_PREFERRED
            ": entry %u %s; list up to %d node label keys, narrowest first, separated by commas",
            g->levels.n + 1, fault, MST_TOPOLOGY_LEVELS_MAX);
    g->required = required.n ? level_of(g->levels, required.v[0]) : g->levels.n;
    if (required.n && g->required == g->levels.n)
        g->levels.v[g->levels.n++] = required.v[0];
    return MST_STR_NONE;
}

/* ---- running members ---- */

static uint32_t node_of(const struct mst_view *view, uint32_t pod)
{
    return mst_nodes_row(view->nodes, view->cluster->pods.v[pod].node_name);
}

static bool pins(const struct mst_view *view, uint32_t pod)
{
    const struct mst_pod_row *p = &view->cluster->pods.v[pod];
    if (!p->assigned && !p->assumed)
        return false;
    /* A victim pins until it terminates: its eviction can still fail or be called off. */
    return !view->behaviour.only_live_members_pin ||
           (!p->deleting && node_of(view, pod) != MST_ROW_NONE);
}

static void find_running(struct generating *g, uint32_t group)
{
    const struct mst_cluster *c = g->view->cluster;
    const uint32_t first = mst_tree_first_pod(c, group);
    uint32_t n = 0;
    for (uint32_t pod = first; pod != MST_ROW_NONE; pod = mst_tree_next_pod(c, group, pod))
        n += pins(g->view, pod);
    g->running.v = MST_NEW_N(g->arena, uint32_t, n);
    for (uint32_t pod = first; g->running.n < n; pod = mst_tree_next_pod(c, group, pod))
        if (pins(g->view, pod))
            g->running.v[g->running.n++] = pod;
    mst_tree_sort_pods(c, g->running.v, n);
}

static bool is_domain(const struct mst_view *view, mst_sym value)
{
    return value != MST_SYM_NONE && mst_sym_str(view->syms, value).n;
}

#define NO_DOMAIN "cannot determine domain for already scheduled pods: "

/* Sets g->pin, or returns an error text. */
static struct mst_str find_pin(struct generating *g)
{
    const struct mst_syms *syms = g->view->syms;
    for (uint32_t i = 0; g->required < g->levels.n && i < g->running.n; i++) {
        const struct mst_pod_row *pod = &g->view->cluster->pods.v[g->running.v[i]];
        const struct mst_str ns = mst_sym_str(syms, pod->ns);
        const uint32_t row = node_of(g->view, g->running.v[i]);
        if (row == MST_ROW_NONE)
            return mst_arena_printf(
                g->arena,
                NO_DOMAIN
                "getting node for pod %.*s/%.*s: nodeinfo not found for node name \"%.*s\"",
                MST_ARG(ns), MST_ARG(pod->name), MST_ARG(mst_sym_str(syms, pod->node_name)));
        const mst_sym value = mst_nodes_label_of(g->view->nodes, row, g->levels.v[g->required]);
        if (!is_domain(g->view, value))
            return mst_arena_printf(g->arena,
                                    NO_DOMAIN "%s topology domain found for pod %.*s/%.*s",
                                    value == MST_SYM_NONE ? "no" : "empty", MST_ARG(ns),
                                    MST_ARG(pod->name));
        if (i > 0 && value != g->pin)
            return mst_arena_printf(g->arena,
                                    NO_DOMAIN
                                    "more than 1 domain found for pod group: \"%.*s\", \"%.*s\"",
                                    MST_ARG(mst_sym_str(syms, g->pin)),
                                    MST_ARG(mst_sym_str(syms, value)));
        g->pin = value;
    }
    return MST_STR_NONE;
}

/* ---- domains ---- */

/* May a domain with this value at `level` be, or contain, a placement of the tier? */
static bool admits(const struct generating *g, uint32_t level, uint32_t tier, mst_sym value)
{
    if (level == tier && g->found && !mst_level_value_is_known(g->view->syms, value))
        return false;
    if ((level == tier || level == g->required) && !is_domain(g->view, value))
        return false;
    if (level == g->required)
        return !g->running.n || value == g->pin;
    for (uint32_t i = 0; i < g->running.n; i++) {
        const uint32_t row = node_of(g->view, g->running.v[i]);
        if (row != MST_ROW_NONE &&
            mst_nodes_label_of(g->view->nodes, row, g->levels.v[level]) != value)
            return false;
    }
    return true;
}

/* Replaces each placement by its domains of `level`. */
static void descend(const struct generating *g, uint32_t level, uint32_t tier,
                    struct mst_placements *out)
{
    struct mst_cluster *cluster = g->view->cluster;
    const mst_sym key = g->levels.v[level];
    uint32_t most = 0, n = 0;
    for (uint32_t i = 0; i < out->n; i++)
        most += mst_topology_split(cluster, out->v[i], key)->n;
    const struct mst_node_set **sets = MST_NEW_N(g->arena, const struct mst_node_set *, most);
    for (uint32_t i = 0; i < out->n; i++) {
        const struct mst_partition *parts = mst_topology_split(cluster, out->v[i], key);
        for (uint32_t k = 0; k < parts->n; k++)
            if (admits(g, level, tier, parts->v[k].value))
                sets[n++] = &parts->v[k].nodes;
    }
    out->v = sets;
    out->n = n;
    out->key = key;
    out->pinned = g->running.n > 0;
}

static void generate_tier(const struct generating *g, uint32_t wanted, struct mst_placements *out)
{
    const uint32_t tier = MST_MIN(wanted, g->required);
    out->preferred = tier < g->required;
    out->inner = (mst_sym_list){ g->levels.v, tier };
    for (uint32_t level = g->levels.n; level-- > tier;)
        descend(g, level, tier, out);
}

static void generate(const struct mst_view *view, const void *instance,
                     const struct mst_placement_request *request, struct mst_placements *out)
{
    (void)instance;
    if (request->levels.n) {
        const struct generating found = { .view = view,
                                          .arena = request->arena,
                                          .levels = request->levels,
                                          .required = request->levels.n,
                                          .found = true,
                                          .running = request->anchors };
        generate_tier(&found, request->tier, out);
        return;
    }
    const struct mst_group_row *group = &view->cluster->groups.v[request->group];
    const mst_sym preference =
        view->behaviour.preferred_topology ? preference_of(view->cluster, group) : MST_SYM_NONE;
    if (preference == MST_SYM_NONE && !group->topology_keys.n)
        return;
    struct generating g = { .view = view, .arena = request->arena };
    out->error = read_levels(&g, preference, group->topology_keys);
    if (out->error.p)
        return;
    find_running(&g, request->group);
    out->error = find_pin(&g);
    if (!out->error.p)
        generate_tier(&g, request->tier, out);
}

static mst_hint member_deleted(const struct mst_view *view, const void *instance, uint32_t pod,
                               const struct mst_class *klass, const struct mst_cluster_event *event)
{
    (void)instance;
    (void)klass;
    /* A deleted pod has left its group by now; a member shared at least the namespace. */
    const struct mst_pod_row *pods = view->cluster->pods.v;
    return event->pod != MST_ROW_NONE && pods[event->pod].ns != pods[pod].ns ? MST_HINT_SKIP
                                                                             : MST_HINT_QUEUE;
}

static const struct mst_event_registration events[] = {
    { MST_ON_NODE, MST_ACT_ADD | MST_ACT_UPDATE_NODE_LABEL, NULL },
    { MST_ON_ASSIGNED_POD, MST_ACT_DELETE, member_deleted },
};

const struct mst_plugin mst_plugin_topology_placement_generator = {
    .name = "TopologyPlacementGenerator",
    .gate = "TopologyAwareWorkloadScheduling",
    .placement_generate = generate,
    .events = events,
    .event_count = MST_COUNT(events),
};
