/*
 * doctor_refusals.c - reports the pods that kubelets have refused, once per owner, node and reason,
 * and the nodes that are closed for that.
 */
#include "api/refusal.h"
#include "cluster/closing.h"
#include "diagnosis/refused.h"
#include "inspect/doctor_internal.h"

static void check_closed_nodes(struct doctor *d)
{
    const struct mst_nodes *nodes = &d->cluster->nodes;
    for (uint32_t row = 0; row < nodes->count; row++) {
        if (!(nodes->maintenance[row] & MST_NODE_REFUSING))
            continue;
        const char *name = text_of(d, nodes->name[row]);
        const struct mst_finding finding = {
            MST_FINDING_WARNING, "node-closed", TEXT(d, "Node %s", name),
            MST_STR("its kubelet keeps refusing pods or cannot start their containers, so muster "
                    "has closed it for a while"),
            TEXT(d,
                 "repair its devices, their driver or their plugin, then open it at once: kubectl "
                 "cordon %s && "
                 "kubectl uncordon %s",
                 name, name)
        };
        mst_findings_add(d->out, finding);
    }
}

uint32_t mst_doctor_check_refusals(struct doctor *d)
{
    const struct mst_apiserver *server = &d->run->server;
    MST_AUTO(mst_map) seen = { 0 };
    check_closed_nodes(d);
    for (uint32_t i = 0; i < server->served.n; i++) {
        const struct mst_served *served = &server->served.v[i];
        const struct mst_pod *pod = &served->object.u.pod;
        if (!served->live || served->object.kind != MST_KIND_POD ||
            !mst_pod_was_refused(server->syms, pod) || !mst_doctor_pod_is_named(d, &pod->meta))
            continue;
        const unsigned long long lineage = mst_pod_lineage(server->syms, pod);
        const struct mst_str key = TEXT(d, "%llx %s %.*s", lineage, text_of(d, pod->spec.node_name),
                                        MST_ARG(pod->status.reason));
        if (!mst_map_set(&seen, key, 0))
            continue;
        const struct mst_refusal_text text =
            mst_refusal_describe(&d->diagnosis.facts, pod, &d->out->arena);
        const struct mst_str object =
            TEXT(d, "Pod %s/%.*s", text_of(d, pod->meta.namespace_), MST_ARG(pod->meta.name));
        mst_findings_add(d->out,
                         (struct mst_finding){ MST_FINDING_WARNING, "kubelet-refusal", object,
                                               text.cause, mst_str_of(text.remedy) });
    }
    return mst_map_count(&seen);
}
