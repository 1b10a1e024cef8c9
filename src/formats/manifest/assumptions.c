/*
 * assumptions.c - see assumptions.h.
 */
#include "manifest/assumptions.h"

#include "codec/doc.h"
#include "manifest/node_manifests.h"
#include "manifest/workloads.h"

static void admit(struct mst_scenario *s, struct mst_plan *plan, struct mst_diags *diags)
{
    const bool cron = mst_value_at(plan->source, "spec.jobTemplate") != NULL;
    const struct mst_value *job = mst_value_at(plan->source, cron ? "spec.jobTemplate" : "");
    const char *path = cron                                  ? "spec.jobTemplate.spec"
                       : mst_value_at(job, "spec.runPolicy") ? "spec.runPolicy"
                                                             : "spec";
    const struct mst_value *flag = mst_value_get(mst_value_at(plan->source, path), "suspend");
    if (!flag || flag->type != MST_TRUE ||
        !mst_value_get(mst_value_at(job, "metadata.labels"), "kueue.x-k8s.io/queue-name"))
        return;
    struct mst_doc *doc = mst_doc_of(&s->arena, plan->source);
    mst_doc_remove(mst_doc_at(&s->arena, doc, path, MST_OBJECT), "suspend");
    plan->source = mst_doc_tape(doc, &s->arena);
    mst_diag_add(diags, MST_DIAG_WARNING, flag,
                 "Kueue is not simulated: it is assumed to admit the job at once");
}

void mst_assumptions_make(struct mst_scenario *s, struct mst_diags *diags)
{
    MST_AUTO(mst_map) seen = { 0 };
    s->imaginary = !s->api.upstream && !s->has_stored_pods;
    for (const struct mst_scenario_doc *d = s->docs.v; s->docs.n && d < s->docs.v + s->docs.n;
         d++) {
        const bool node = d->object.kind == MST_KIND_NODE && !mst_doc_is_described(d);
        const bool storage = d->object.kind == MST_KIND_PVC || d->object.kind == MST_KIND_PV;
        s->imaginary &= !node && d->origin != MST_DOC_LISTED && !(storage && d->arrive_ns);
        s->submits &= !node || d->origin != MST_DOC_WRITTEN;
    }
    /* A later version of a workload says itself when the job is resumed. */
    for (uint32_t i = s->workloads.n; s->imaginary && s->submits && i-- > 0;) {
        struct mst_workload_doc *w = &s->workloads.v[i];
        diags->file = w->file;
        diags->object = mst_workload_label(s->syms, &w->plan, &diags->arena);
        if (mst_map_set(&seen, diags->object, 0) && w->origin == MST_DOC_WRITTEN)
            admit(s, &w->plan, diags);
    }
}
