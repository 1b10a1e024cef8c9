/*
 * doctor_overdue.c - the pods that are stuck in Terminating, whether or not a job waits for them.
 */
#include "inspect/doctor_internal.h"

enum { NAMED_MAX = 6 };

static const struct mst_pod_row *overdue_pod(const struct doctor *d,
                                             const struct mst_object *object)
{
    if (!object || object->kind != MST_KIND_POD || !object->u.meta.deleted.set)
        return NULL;
    const struct mst_meta *meta = &object->u.meta;
    const uint32_t row = mst_cluster_pod(d->cluster, meta->namespace_, meta->name);
    if (row == MST_ROW_NONE || !mst_doctor_pod_is_named(d, meta))
        return NULL;
    const struct mst_pod_row *p = &d->cluster->pods.v[row];
    return p->overdue && p->node != MST_ROW_NONE ? p : NULL;
}

/* Broken storage can leave hundreds of such pods, so they make one finding. */
void mst_doctor_check_overdue(struct doctor *d)
{
    MST_AUTO(mst_buf) names = { 0 };
    uint32_t count = 0;
    for (uint32_t i = 0; i < d->run->server.served.n; i++) {
        const struct mst_pod_row *p = overdue_pod(d, mst_facts_object(&d->diagnosis.facts, i));
        if (p && ++count <= NAMED_MAX)
            mst_buf_printf(&names, "%s%s/%.*s on %s", names.n ? ", " : "", text_of(d, p->ns),
                           MST_ARG(p->name), text_of(d, p->node_name));
    }
    if (!count)
        return;
    if (count > NAMED_MAX)
        mst_buf_printf(&names, " and %u more", count - NAMED_MAX);
    const struct mst_finding finding = {
        MST_FINDING_WARNING,
        "overdue-pods",
        .message = TEXT(d, "no job can have the room of pods that are stuck in Terminating: %.*s",
                        MST_ARG(names)),
        .remedy = MST_STR("check their finalizers and volumes, or restart their nodes; delete a "
                          "Node that is gone for good"),
    };
    mst_findings_add(d->out, finding);
}
