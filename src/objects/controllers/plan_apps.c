/*
 * plan_apps.c - the pods of Deployments, ReplicaSets, StatefulSets and DaemonSets.
 *
 * A Deployment's spec.scheduling (v1.38) gives a PodGroup named after the ReplicaSet, but no
 * Workload. Annotations that select another Workload's template are not read.
 *
 * Source: kubernetes v1.37 pkg/controller/{deployment,replicaset,statefulset,daemon}.
 */
#include "api/unmodelled.h"
#include "controllers/plan_internal.h"

static const struct mst_value *template_of(struct mst_planner *p)
{
    if (p->plan->kind->selects)
        (void)mst_plan_require(p, p->spec, "selector", MST_OBJECT);
    return mst_plan_require(p, p->spec, "template", MST_OBJECT);
}

static struct mst_draft *add_replicas(struct mst_planner *p, const struct mst_owner *owner)
{
    const uint32_t replicas = mst_plan_count(p, p->spec, "replicas", 1);
    (void)mst_plan_within_limit(p, mst_value_get(p->spec, "replicas"), replicas);
    return mst_plan_add(p, template_of(p), owner, replicas);
}

void mst_plan_replica_set(struct mst_planner *p)
{
    add_replicas(p, &p->self);
}

void mst_plan_deployment(struct mst_planner *p)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_str hash = mst_plan_revision(p, template_of(p));
    const struct mst_var vars[] = { { "hash", hash }, { 0 } };
    const struct mst_owner id =
        mst_plan_child(p, "apps/v1", "ReplicaSet",
                       mst_arena_printf(p->arena, "%.*s-%.*s", MST_ARG(p->self.name),
                                        MST_ARG(hash)));
    struct mst_draft *draft = add_replicas(p, &id);
    draft->set.key = mst_pod_set_key(p->arena, &p->self, p->ns, MST_STR_NONE);
    mst_plan_label(p, draft, "pod-template-hash={hash}", vars);
    /* The default constraints of PodTopologySpread use the selector of the ReplicaSet. */
    struct mst_doc *set = mst_manifest_new(a, &id, p->ns, &p->self);
    mst_doc_put(a, set, "spec.replicas", mst_value_get(p->spec, "replicas"));
    mst_doc_put(a, set, "spec.selector", mst_value_get(p->spec, "selector"));
    mst_pattern_apply(a, mst_doc_at(a, set, "spec.selector.matchLabels", MST_OBJECT),
                      "pod-template-hash={hash}", vars);
    draft->set.objects[MST_SET_PARENT] = mst_doc_tape(set, p->arena);
    mst_plan_deployment_group(p, draft, id.name);
}

const struct mst_value *mst_plan_claims(struct mst_planner *p, const struct mst_value *spec)
{
    const struct mst_value *claims = mst_plan_get(p, spec, "volumeClaimTemplates", MST_ARRAY);
    if (claims) {
        MST_EACH_ELEMENT (claim, claims)
            (void)mst_plan_require(p, claim, "metadata.name", MST_STRING);
    }
    return claims;
}

void mst_plan_label_revision(struct mst_planner *p, struct mst_draft *draft, struct mst_str owner)
{
    const struct mst_str hash = mst_plan_revision(p, draft->set.template);
    const struct mst_var vars[] = {
        { "hash", mst_arena_printf(p->arena, "%.*s-%.*s", MST_ARG(owner), MST_ARG(hash)) },
        { 0 },
    };
    mst_plan_label(p, draft, "controller-revision-hash={hash}", vars);
}

void mst_plan_stateful_set(struct mst_planner *p)
{
    struct mst_draft *draft = add_replicas(p, &p->self);
    struct mst_pod_set *set = &draft->set;
    mst_plan_label_revision(p, draft, p->self.name);
    set->identity = MST_PODS_ORDINAL;
    set->pod_labels = MST_STATEFUL_LABELS;
    set->first_index = mst_plan_count(p, p->spec, "ordinals.start", 0);
    set->ordered = !mst_plan_either(p, p->spec, "podManagementPolicy", "OrderedReady", "Parallel");
    set->claims = mst_plan_claims(p, p->spec);
}

static void tolerate_node_conditions(struct mst_planner *p, struct mst_draft *draft)
{
    static const char *const tolerations[] = {
        "key=node.kubernetes.io/not-ready,effect=NoExecute",
        "key=node.kubernetes.io/unreachable,effect=NoExecute",
        "key=node.kubernetes.io/disk-pressure,effect=NoSchedule",
        "key=node.kubernetes.io/memory-pressure,effect=NoSchedule",
        "key=node.kubernetes.io/pid-pressure,effect=NoSchedule",
        "key=node.kubernetes.io/unschedulable,effect=NoSchedule",
        "key=node.kubernetes.io/network-unavailable,effect=NoSchedule", /* hostNetwork only */
    };
    const bool host_network = mst_plan_flag(p, draft->set.template, "spec.hostNetwork");
    struct mst_doc *list = mst_doc_at(&p->scratch, draft->pod, "spec.tolerations", MST_ARRAY);
    for (size_t i = 0; i < MST_COUNT(tolerations) - !host_network; i++) {
        struct mst_doc *toleration = mst_doc_append(&p->scratch, list, MST_OBJECT);
        mst_pattern_apply(&p->scratch, toleration, tolerations[i], NULL);
        mst_doc_set_str(&p->scratch, toleration, "operator", MST_STR("Exists"));
    }
}

void mst_plan_daemon_set(struct mst_planner *p)
{
    struct mst_draft *draft = mst_plan_add(p, template_of(p), &p->self, 0);
    const struct mst_var vars[] = { { "hash", mst_plan_revision(p, draft->set.template) }, { 0 } };
    mst_plan_label(p, draft, "controller-revision-hash={hash},pod-template-generation=1", vars);
    tolerate_node_conditions(p, draft);
    draft->set.identity = MST_PODS_PER_NODE;
    draft->set.await_removal = true;
    MST_AUTO(mst_diags) unreported = { 0 }; /* the caller validates the pods of every set */
    struct mst_api api = *p->api;
    api.diags = &unreported;
    const struct mst_object *pod = mst_api_decode_one(&api, mst_doc_tape(draft->pod, p->arena));
    draft->set.daemon = pod ? &pod->u.pod : NULL;
}
