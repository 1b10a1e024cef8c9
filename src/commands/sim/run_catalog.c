/*
 * run_catalog.c - the objects of a run as a catalog for remedies (remedy/catalog.h).
 */
#include "codec/doc.h"
#include "manifest/job_names.h"
#include "manifest/node_manifests.h"
#include "manifest/stalls.h"
#include "remedy/survey.h"
#include "sim/run_internal.h"

static struct mst_catalog_entry find(void *ctx, mst_kind kind, struct mst_str ns,
                                     struct mst_str name)
{
    struct mst_apiserver *server = &((struct mst_run *)ctx)->server;
    const struct mst_served *served = mst_apiserver_find(server, kind, ns, name);
    if (!served || !served->live)
        return (struct mst_catalog_entry){ 0 };
    if (served->arena) /* of a trace, without a document */
        return (struct mst_catalog_entry){ .object = &served->object, .generated = true };
    const struct mst_scenario_doc *doc = &server->scenario->docs.v[served->doc];
    const uint32_t index = (uint32_t)(served - server->served.v);
    struct mst_catalog_entry entry = { .object = &served->object,
                                       .stored = !doc->generated && doc->origin != MST_DOC_WRITTEN,
                                       .generated = doc->generated };
    entry.admission = &server->scenario->admission;
    if (kind == MST_KIND_POD && server->reconciler)
        entry.set = mst_reconciler_set(server->reconciler, index);
    if (entry.set)
        entry.plan = mst_reconciler_status(server->reconciler,
                                           mst_reconciler_owner(server->reconciler, index))
                         .plan;
    if (!entry.plan)
        entry.set = NULL;
    return entry;
}

static const struct mst_object *next(void *ctx, mst_kind kind, uint32_t *at)
{
    const struct mst_apiserver *server = &((const struct mst_run *)ctx)->server;
    while (*at < server->served.n) {
        const struct mst_served *served = &server->served.v[(*at)++];
        if (served->live && served->object.kind == kind)
            return &served->object;
    }
    return NULL;
}

static struct mst_str job(void *ctx, const struct mst_meta *pod)
{
    return mst_job_of_pod(((const struct mst_run *)ctx)->server.scenario, pod);
}

static struct mst_str cannot_start(void *ctx, struct mst_str ns, struct mst_str name,
                                   struct mst_arena *arena)
{
    struct mst_apiserver *server = &((struct mst_run *)ctx)->server;
    const struct mst_served *served = mst_apiserver_find(server, MST_KIND_POD, ns, name);
    if (!served || served->arena)
        return MST_STR_NONE;
    const struct mst_object *pod = &server->scenario->docs.v[served->doc].object;
    if (mst_pod_crashes(server->scenario, pod))
        return mst_pod_stall(server->scenario, pod, arena).text;
    const struct mst_stall stall = mst_pod_unstarted(server->scenario, pod, arena);
    return stall.level > MST_STALL_WORKING ? stall.text : MST_STR_NONE;
}

/* Returns the admitted Kueue Workload of the pod or its job, or NULL. */
static const struct mst_value *workload_of(void *ctx, const struct mst_meta *pod)
{
    const struct mst_str own = job(ctx, pod);
    const struct mst_object *w;
    for (uint32_t at = 0; (w = next(ctx, MST_KIND_KUEUE_WORKLOAD, &at));) {
        if (w->u.meta.namespace_ != pod->namespace_ || !mst_value_at(w->source, "status.admission"))
            continue;
        bool owns = own.n && mst_str_eq(job(ctx, &w->u.meta), own);
        for (uint32_t i = 0; i < w->u.meta.owners.n; i++)
            owns |= mst_str_eq(w->u.meta.owners.v[i].uid, pod->uid);
        if (owns)
            return w->source;
    }
    return NULL;
}

static bool is_assigned(const struct mst_value *workload, struct mst_str flavor)
{
    const struct mst_value *sets = mst_value_at(workload, "status.admission.podSetAssignments");
    for (uint32_t i = 0; sets && i < sets->span; i++) {
        const struct mst_value *flavors = mst_value_get(sets + i, "flavors");
        if (flavors && flavors->type == MST_OBJECT)
            MST_EACH_MEMBER (resource, flavors)
                if (mst_str_eq(mst_value_text(resource + 1, ""), flavor))
                    return true;
    }
    return false;
}

/* Kueue writes into the job's template, so only its Workload shows what was submitted. */
static const char *selector_source(void *ctx, const struct mst_catalog_entry *pod, mst_sym key,
                                   struct mst_arena *arena)
{
    const struct mst_scenario *s = ((const struct mst_run *)ctx)->server.scenario;
    if (mst_labels_get(pod->object->u.pod.spec.node_selector, key) == MST_SYM_NONE)
        return NULL;
    const struct mst_str name = mst_sym_str(s->syms, key);
    const struct mst_value *workload = workload_of(ctx, &pod->object->u.meta);
    const struct mst_value *written = mst_value_at(workload, "spec.podSets");
    if (!written && !pod->set)
        return NULL;
    written = written ? written : pod->set->pod;
    for (uint32_t i = 0; i < written->span; i++)
        if (mst_value_member(mst_value_get(written + i, "nodeSelector"), name))
            return NULL;
    for (uint32_t i = 0; i < s->queues.n; i++) {
        const struct mst_queue_doc *q = &s->queues.v[i];
        if (mst_value_member(mst_value_at(q->source, "spec.nodeLabels"), name) &&
            is_assigned(workload, q->name))
            return mst_arena_printf(arena, "the nodeLabels of the ResourceFlavor %.*s",
                                    MST_ARG(q->name))
                .p;
    }
    return workload ? "Kueue or a webhook" : "a webhook or an earlier template";
}

static const char *node_default(void *ctx, struct mst_str resource)
{
    return mst_node_default_of(((const struct mst_run *)ctx)->server.scenario->node_specs,
                               resource);
}

static uint64_t stamp_of(const struct mst_run *run)
{
    return run->server.change_count + run->step_count + 1;
}

const struct mst_held_survey *mst_run_held(struct mst_run *run)
{
    if (run->held.stamp != stamp_of(run)) {
        mst_arena_reset(&run->held.arena);
        run->held.survey = mst_held_survey_of(run->engine, &run->held.arena);
        run->held.stamp = stamp_of(run);
    }
    return &run->held.survey;
}

struct mst_catalog mst_run_catalog(struct mst_run *run)
{
    struct mst_catalog catalog = { run,
                                   find,
                                   next,
                                   job,
                                   cannot_start,
                                   selector_source,
                                   node_default,
                                   .endings = &run->endings,
                                   .ahead = run->ahead,
                                   .proposing = run->proposing,
                                   .outlook = run->outlook };
    if (run->endings_stamp != stamp_of(run)) {
        mst_endings_find(run->engine, &catalog, &run->endings);
        mst_arena_reset(&run->survey_arena);
        run->survey =
            mst_node_survey_of(mst_engine_cluster(run->engine), &catalog, &run->survey_arena);
        run->endings_stamp = stamp_of(run);
    }
    catalog.survey = run->survey;
    return catalog;
}

const struct mst_endings *mst_run_endings(struct mst_run *run)
{
    return mst_run_catalog(run).endings;
}
