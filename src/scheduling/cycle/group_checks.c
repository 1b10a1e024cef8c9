/*
 * group_checks.c - the rules that a group, its tree and its pods must keep before any pod is tried.
 *
 * Source: kubernetes v1.38 pkg/scheduler/schedule_one_podgroup.go.
 */
#include "api/installation.h"
#include "cluster/affinity.h"
#include "cluster/tree.h"
#include "context/context.h"
#include "cycle/attempt.h"

/* What all groups and pods of one root are compared with. */
struct reference {
    struct mst_engine *engine;
    uint32_t root;
    uint32_t first; /* a pending pod, or MST_ROW_NONE if only groups are checked */
    mst_sym policy; /* the root's preemptionPolicy; without one, the first pod's applies */
};

static const char *never_text(bool never)
{
    return never ? "Never" : "PreemptLowerPriority";
}

static bool is_never(const struct mst_engine *engine, mst_sym policy)
{
    return mst_str_is(mst_sym_str(engine->syms, policy), "Never");
}

static bool expects_never(const struct reference *ref)
{
    if (ref->policy != MST_SYM_NONE)
        return is_never(ref->engine, ref->policy);
    return ref->engine->cluster.pods.v[ref->first].never_preempts;
}

/* ---- groups; each check returns the text of the first broken rule, or an absent span ---- */

static struct mst_str check_against_root(const struct reference *ref, uint32_t group)
{
    struct mst_arena *arena = &ref->engine->arena;
    const struct mst_cluster *c = &ref->engine->cluster;
    const struct mst_group_row *g = &c->groups.v[group], *r = &c->groups.v[ref->root];
    const bool has_policies = g->preemption_policy != MST_SYM_NONE &&
                              (ref->policy != MST_SYM_NONE || ref->first != MST_ROW_NONE);
    const bool same_policy =
        !has_policies || is_never(ref->engine, g->preemption_policy) == expects_never(ref);
    const bool same_workload = mst_str_eq(g->workload, r->workload);
    if (same_workload && g->priority == r->priority && same_policy)
        return MST_STR_NONE;
    const struct mst_str key = mst_group_key(c, group, arena);
    const struct mst_str root_key = mst_group_key(c, ref->root, arena);
    if (!same_workload)
        return mst_arena_printf(arena,
                                "pod group workload does not match root workload, got: "
                                "\"%.*s\" (\"%.*s\") and \"%.*s\" (\"%.*s\")",
                                MST_ARG(g->workload), MST_ARG(key), MST_ARG(r->workload),
                                MST_ARG(root_key));
    if (g->priority != r->priority)
        return mst_arena_printf(
            arena,
            "all pod groups in a hierarchy should have the same priority as "
            "the root pod group's priority, got %d (\"%.*s\") and %d (\"%.*s\")",
            g->priority, MST_ARG(key), r->priority, MST_ARG(root_key));
    return mst_arena_printf(arena,
                            "all pod groups in a hierarchy should have the same preemption "
                            "policy, got %s (\"%.*s\") and %s",
                            never_text(!expects_never(ref)), MST_ARG(key),
                            never_text(expects_never(ref)));
}

static struct mst_str check_against_parent(struct mst_engine *engine, uint32_t group)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_group_row *g = &c->groups.v[group], *parent = &c->groups.v[g->tree.parent];
    const bool basic_under_gang = parent->policy == MST_POLICY_GANG && g->policy != MST_POLICY_GANG;
    if (!basic_under_gang && (!parent->disrupted_whole || g->disrupted_whole))
        return MST_STR_NONE;
    const struct mst_str key = mst_group_key(c, group, &engine->arena);
    const struct mst_str parent_key = mst_group_key(c, g->tree.parent, &engine->arena);
    if (basic_under_gang)
        return mst_arena_printf(&engine->arena,
                                "gang parent \"%.*s\" cannot have basic child \"%.*s\"",
                                MST_ARG(parent_key), MST_ARG(key));
    return mst_arena_printf(&engine->arena,
                            "parent \"%.*s\" with All disruption mode cannot have child \"%.*s\" "
                            "with Single disruption mode",
                            MST_ARG(parent_key), MST_ARG(key));
}

static struct mst_str check_group(const struct reference *ref, uint32_t group)
{
    if (group == ref->root)
        return MST_STR_NONE;
    const struct mst_str text = check_against_root(ref, group);
    if (text.p || ref->engine->config->behaviour.lenient_trees)
        return text;
    return check_against_parent(ref->engine, group);
}

/* ---- pods ---- */

/* A job that ran before its namespace was adopted has members that kube-scheduler has bound. */
static bool may_join_others(const struct mst_engine *engine, const struct mst_pod_row *p)
{
    const struct mst_label_set set = mst_cluster_labels(&engine->cluster, p->labels)->set;
    return engine->config->behaviour.infer_gangs &&
           mst_is_adopted(engine->syms, (mst_labels){ (struct mst_label *)set.v, set.n });
}

static struct mst_str check_pod(const struct reference *ref, uint32_t pod, bool never)
{
    struct mst_engine *engine = ref->engine;
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod], *first = &c->pods.v[ref->first];
    if (p->scheduler_name != first->scheduler_name &&
        !(p->assigned && may_join_others(engine, first)))
        return mst_arena_printf(
            &engine->arena,
            "all pods in a pod group hierarchy should have the same "
            ".spec.schedulerName set, got: \"%.*s\" (\"%.*s\") and \"%.*s\" (\"%.*s\")",
            MST_ARG(mst_sym_str(engine->syms, p->scheduler_name)), MST_ARG(p->name),
            MST_ARG(mst_sym_str(engine->syms, first->scheduler_name)), MST_ARG(first->name));
    if (p->priority != c->groups.v[ref->root].priority) {
        const struct mst_str key = mst_group_key(c, ref->root, &engine->arena);
        return mst_arena_printf(
            &engine->arena,
            "all pods in a pod group hierarchy should have the same priority as the "
            "root pod group's priority, got %d (\"%.*s\") and %d (\"%.*s\")",
            p->priority, MST_ARG(p->name), c->groups.v[ref->root].priority, MST_ARG(key));
    }
    if (p->never_preempts != never)
        return mst_arena_printf(&engine->arena,
                                "all pods in a pod group hierarchy should have the same preemption "
                                "policy, got %s (\"%.*s\") and %s",
                                never_text(p->never_preempts), MST_ARG(p->name), never_text(never));
    return MST_STR_NONE;
}

/* Of the pods with a node, the first by name is reported, so that every leader says the same. */
static struct mst_str check_placed_pods(const struct reference *ref, uint32_t group, bool never)
{
    const struct mst_pod_row *pods = ref->engine->cluster.pods.v;
    struct mst_str text = MST_STR_NONE, name = MST_STR_NONE;
    uint32_t pod = ref->engine->cluster.groups.v[group].first_pod;
    for (; pod != MST_ROW_NONE; pod = pods[pod].group_next) {
        const bool placed = pods[pod].assigned || pods[pod].assumed;
        if (!placed || (text.p && mst_str_cmp(pods[pod].name, name) > 0))
            continue;
        const struct mst_str own = check_pod(ref, pod, never);
        if (own.p) {
            text = own;
            name = pods[pod].name;
        }
    }
    return text;
}

/* ---- the tree ---- */

static struct mst_str check_depth(struct mst_engine *engine, uint32_t root)
{
    return engine->cluster.groups.v[root].composite
               ? mst_tree_depth_error(&engine->cluster, root, &engine->arena)
               : MST_STR_NONE;
}

struct mst_str mst_tree_refusal(struct mst_engine *engine, uint32_t root)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct reference ref = { engine, root, MST_ROW_NONE,
                                   c->groups.v[root].preemption_policy };
    struct mst_str text = check_depth(engine, root);
    for (uint32_t at = root; !text.p && at != MST_ROW_NONE; at = mst_tree_next(c, root, at))
        text = check_group(&ref, at);
    return text;
}

struct mst_str mst_group_refusal(struct mst_engine *engine, const struct mst_group_try *t)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t root = t->group;
    const struct reference ref = { engine, root, t->members[0].pod,
                                   c->groups.v[root].preemption_policy };
    const bool never = expects_never(&ref);
    struct mst_str text = check_depth(engine, root);
    /* The members are in the order of their groups. */
    const struct mst_member *m = t->members, *end = t->members + t->member_count;
    for (uint32_t at = root; !text.p && at != MST_ROW_NONE; at = mst_tree_next(c, root, at)) {
        text = check_group(&ref, at);
        for (; !text.p && m < end && c->pods.v[m->pod].group == at; m++)
            text = check_pod(&ref, m->pod, never);
        if (!text.p)
            text = check_placed_pods(&ref, at, never);
    }
    for (; !text.p && m < end; m++) /* A caller may have sorted them otherwise. */
        text = check_pod(&ref, m->pod, never);
    return text;
}
