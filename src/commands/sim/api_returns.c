/*
 * api_returns.c - stands in for the controller of a pod whose workload is not simulated.
 *
 * A snapshot has no pod templates, and muster does not know every operator. The replacement is
 * therefore a pending copy of the lost pod, under its name. Like any new pod, the copy must pass
 * the quotas, and gets claims of its own.
 */
#include "api/unmodelled.h"
#include "sim/apiserver_internal.h"

#define BACKOFF_NS (10 * MST_NS_PER_S) /* of a Job after its first failed pod */
/* These owners run a pod once, or leave its replacement to the application. */
#define FINAL_OWNERS "Node Pod Workflow TaskRun"

bool mst_apiserver_would_return(const struct mst_apiserver *server, const struct mst_served *pod)
{
    const struct mst_owner *owner = mst_controlling_owner(&pod->object.u.meta);
    if (!owner || mst_word_in(owner->kind, FINAL_OWNERS))
        return false;
    return !server->reconciler ||
           mst_reconciler_owner(server->reconciler, mst_served_index(server, pod)) ==
               MST_WORKLOAD_NONE;
}

void mst_apiserver_return(struct mst_apiserver *server, const struct mst_served *pod)
{
    mst_apiserver_schedule(server, (struct mst_due){ .at_ns = server->clock->now_ns + BACKOFF_NS,
                                                     .kind = MST_DUE_RETURN,
                                                     .subject = mst_served_index(server, pod),
                                                     .life = pod->life });
}

void mst_apiserver_return_due(struct mst_apiserver *server, const struct mst_due *due)
{
    struct mst_served *lost = &server->served.v[due->subject];
    if (lost->life != due->life)
        return;
    if (lost->live)
        mst_apiserver_remove(server, lost);
    struct mst_scenario_doc doc = server->scenario->docs.v[lost->doc];
    struct mst_pod *pod = &doc.object.u.pod;
    doc.generated = true;
    doc.delete_ns = MST_NEVER;
    pod->meta.deleted = (struct mst_time){ 0 };
    pod->spec.node_name = MST_SYM_NONE;
    pod->status = (struct mst_pod_status){ .phase = mst_sym_of_text(server->syms, "Pending"),
                                           .nominated_node_name = MST_SYM_NONE };
    if (!mst_apiserver_admit_return(server, pod, due))
        return;
    pod->meta.uid = mst_arena_printf(&server->arena, "returned-%u", server->scenario->docs.n);
    /* Without a claim, the pod waits, as it would in a cluster. */
    (void)mst_apiserver_create_ephemeral_claims(server, mst_apiserver_create_admitted(server, doc));
}
