/*
 * doctor_autoscalers.c - warns of gangs that a node autoscaler may break, or serves badly.
 */
#include "effects/stored_text.h"
#include "inspect/doctor_internal.h"
#include "provision/protection.h"
#include "provision/request_index.h"

enum { SCALE_DOWN = 1, SCALE_UP = 2 };

/* Returns a bit for each autoscaler. A managed one has no pods in the cluster to tell by. */
static uint32_t find_autoscalers(const struct doctor *d)
{
    const struct mst_apiserver *server = &d->run->server;
    const mst_sym pool = mst_sym_find(server->syms, MST_STR("karpenter.sh/nodepool"));
    uint32_t found = server->scenario->has_autoscaler_status ? 1U << MST_CLUSTER_AUTOSCALER : 0;
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_object *o = &server->served.v[i].object;
        if (o->kind == MST_KIND_NODE && mst_labels_get(o->u.meta.labels, pool) != MST_SYM_NONE)
            found |= 1U << MST_KARPENTER;
        if (o->kind == MST_KIND_PROVISIONING_REQUEST ||
            (o->kind == MST_KIND_POD && mst_str_contains(o->u.meta.name, "cluster-autoscaler-")))
            found |= 1U << MST_CLUSTER_AUTOSCALER;
    }
    return found;
}

static bool check_protection(struct doctor *d, uint32_t row, const struct mst_pod *pod,
                             uint32_t autoscalers)
{
    const uint32_t missing = autoscalers & mst_protections_missing(d->run->engine, row, pod);
    if (!missing)
        return false;
    const struct mst_annotation a = mst_protection_from((uint32_t)__builtin_ctz(missing));
    warning(d, root_of(d, subject_of(d, row)), "scale-down",
            TEXT(d, "the node autoscaler may evict its member %.*s", MST_ARG(pod->meta.name)),
            TEXT(d, "annotate its running pods with %s=%s", a.key.p, a.value.p));
    return true;
}

static bool has_affinity_on(const struct mst_pod *pod, mst_sym key)
{
    for (uint32_t i = 0; i < pod->spec.pod_affinity.required.n; i++)
        if (pod->spec.pod_affinity.required.v[i].topology_key == key)
            return true;
    return mst_labels_get(pod->spec.node_selector, key) != MST_SYM_NONE;
}

static bool check_domain(struct doctor *d, uint32_t row, const struct mst_pod *pod)
{
    const struct mst_group_row *groups = d->cluster->groups.v;
    const struct mst_condition *refusal = mst_pod_refusal(pod);
    struct subject *s = root_of(d, subject_of(d, row));
    mst_sym key = MST_SYM_NONE;
    for (uint32_t g = d->cluster->pods.v[row].group, depth = 0;
         g != MST_ROW_NONE && depth < MST_TREE_DEPTH_MAX; g = groups[g].tree.parent, depth++)
        if (groups[g].topology_keys.n && !has_affinity_on(pod, groups[g].topology_keys.v[0]))
            key = groups[g].topology_keys.v[0];
    if (!refusal || key == MST_SYM_NONE)
        return false;
    if (mst_str_contains(refusal->message, MST_REQUEST_DECLINED))
        warning(d, s, "scale-up",
                TEXT(d, "no node group can grow enough within one %s", text_of(d, key)),
                MST_STR("make one node group per domain, with that label in its node template"));
    else if (mst_str_is(refusal->reason, "Unschedulable"))
        warning(d, s, "scale-up",
                TEXT(d, "the node autoscaler does not see that it needs one %s", text_of(d, key)),
                MST_STR("give its pods a node selector or required pod affinity on that label; "
                        "or, with Cluster Autoscaler, set provisioningClassName"));
    else
        return false;
    return true;
}

static bool check_limit(struct doctor *d, struct subject *s)
{
    const struct mst_failure_event *event = mst_refused_scale_up(&d->diagnosis, s->ref);
    if (!event || d->cluster->groups.v[s->ref.row].policy != MST_POLICY_GANG ||
        mst_tree_satisfied(d->cluster, s->ref.row, NULL, NULL))
        return false;
    warning(d, s, "scale-up",
            TEXT(d, "%s refuses a member, so any nodes that it adds for the others stay idle: %.*s",
                 event->reporter.p, MST_ARG(event->message)),
            MST_STR("raise that limit or suspend the job; with Cluster Autoscaler, "
                    "provisioningClassName buys all nodes or none"));
    return true;
}

void mst_doctor_check_autoscalers(struct doctor *d)
{
    const struct mst_apiserver *server = &d->run->server;
    const uint32_t autoscalers = find_autoscalers(d);
    uint8_t *reported = MST_NEW_N(&d->out->arena, uint8_t, d->group_count);
    for (uint32_t i = 0; i < d->group_count; i++)
        if (d->subjects[i].selected && check_limit(d, &d->subjects[i]))
            reported[i] = SCALE_UP;
    for (uint32_t i = 0; autoscalers && i < server->served.n; i++) {
        const struct mst_object *o = mst_facts_object(&d->diagnosis.facts, i);
        if (!o || o->kind != MST_KIND_POD || o->u.meta.deleted.set)
            continue;
        const uint32_t row = mst_cluster_pod(d->cluster, o->u.meta.namespace_, o->u.meta.name);
        const uint32_t root = row == MST_ROW_NONE ? row : mst_pod_root(d->cluster, row);
        const uint8_t check = o->u.pod.spec.node_name == MST_SYM_NONE ? SCALE_UP : SCALE_DOWN;
        if (root == MST_ROW_NONE || !d->subjects[root].selected || reported[root] & check)
            continue;
        if (check == SCALE_UP ? check_domain(d, row, &o->u.pod)
                              : check_protection(d, row, &o->u.pod, autoscalers))
            reported[root] |= check;
    }
}
