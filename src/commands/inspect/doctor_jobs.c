/*
 * doctor_jobs.c - doctor's checks of workloads, and of jobs that are blocked before placement.
 */
#include "adapters/inference.h"
#include "adapters/undeclared.h"
#include "codec/doc.h"
#include "engine/adapt.h"
#include "forecast/start_text.h"
#include "inspect/doctor_internal.h"
#include "manifest/job_names.h"
#include "manifest/markers.h"
#include "manifest/workloads.h"

/* The basic PodGroup that the controller gives to every Job does not count. */
static bool has_group(const struct mst_plan *plan)
{
    const struct mst_pod_set *set = &plan->sets.v[0];
    return (set->objects[MST_SET_FOREIGN_GROUP] && !set->only_queued) || set->blocked.n ||
           (set->assigns_group &&
            (!set->objects[MST_SET_PARENT] || mst_value_at(plan->owner, "spec.scheduling")));
}

/* A workload that could be a gang, and has not said whether it is one. */
static void check_undeclared(struct doctor *d, const struct mst_plan *plan, struct mst_str label)
{
    const mst_kind kind = mst_owner_kind(mst_value_text(plan->owner, "apiVersion"),
                                         mst_value_text(plan->owner, "kind"));
    struct mst_inference in = mst_infer(kind, plan->owner, &d->out->arena);
    if (mst_map_has(&d->run->server.scenario->admission.adopted,
                    mst_sym_str(d->run->server.syms, plan->head.meta.namespace_)))
        mst_inference_adopt(&in);
    const int64_t pods = mst_inference_largest(&in);
    const bool joins = mst_inference_joins_jobs(&in);
    if (in.declined || (pods < 2 && !joins) || !mst_engine_adapters(d->run->engine) ||
        has_group(plan))
        return;
    if (!in.wanted && mst_workload_is_array(plan->owner)) /* Its pods do not all run together. */
        return;
    const struct mst_adapter_settings *settings = mst_engine_adapter_settings(
        d->run->engine,
        mst_sym_of(d->cluster->syms, in.scheduler.n ? in.scheduler : MST_STR("default-scheduler")));
    const bool ignored = in.evidence && !in.plain_min && settings->ignores_evidence;
    const bool wanted = (in.wanted && !ignored) || (settings->gang_kinds & MST_KIND_BIT(kind));
    if (mst_scheduler_groups_pods(in.scheduler) &&
        !(settings->disabled >> mst_adapter_of_scheduler(in.scheduler) & 1)) {
        /* Of the other kinds, the operator or KAI's podgrouper may well make a gang. */
        if (kind == MST_KIND_JOB ||
            ((!in.wanted || (in.evidence && !in.plain_min)) && mst_str_is(in.scheduler, "volcano")))
            mst_findings_add(d->out,
                             (struct mst_finding){
                                 MST_FINDING_WARNING, "workload", label,
                                 TEXT(d,
                                      "is not a gang for %.*s, so only some of its pods may start",
                                      MST_ARG(in.scheduler)),
                                 mst_foreign_gang_advice(plan->kind->name, &in, &d->out->arena) });
        return;
    }
    if (settings->disabled >> MST_ADAPTER_OWNER & 1 || wanted != (in.obstacle.n > 0))
        return;
    mst_findings_add(
        d->out,
        (struct mst_finding){
            MST_FINDING_WARNING, "workload", label,
            wanted  ? TEXT(d, "is not a gang: %.*s", MST_ARG(in.obstacle))
            : joins ? MST_STR("is a gang per Job, so only some of its Jobs may start")
                    : TEXT(d, "is not a gang, so only some of its %lld pods may start",
                           (long long)pods),
            wanted ? MST_STR("change that, or accept it with the annotation " MST_ANN_GANG
                             ": \"false\"")
                   : TEXT(d, "add to its %smetadata.annotations: " MST_ANN_GANG ": \"true\"",
                          strcmp(plan->kind->name, "CronJob") == 0 ? "spec.jobTemplate." : "") });
}

/* Workloads whose pods are absent from the other checks. Returns how many were selected. */
uint32_t mst_doctor_check_workloads(struct doctor *d)
{
    const struct mst_apiserver *server = &d->run->server;
    uint32_t selected = 0;
    for (uint32_t i = 0; i < server->scenario->workload_count; i++) {
        const struct mst_workload_status w = mst_reconciler_status(server->reconciler, i);
        if (!w.plan || !is_plan_named(d, w.plan))
            continue;
        selected++;
        const struct mst_str label = mst_workload_label(server->syms, w.plan, &d->out->arena);
        if (w.plan->owner && w.plan->sets.n && !w.plan->finished && !w.settled)
            check_undeclared(d, w.plan, label);
    }
    return selected;
}

/* "Job" of "Job default/train". */
static struct mst_str kind_of(struct mst_str object)
{
    const char *space = memrchr(object.p, ' ', object.n);
    return (struct mst_str){ object.p, space ? (size_t)(space - object.p) : 0 };
}

void mst_doctor_check_markers(struct doctor *d)
{
    const mst_marker_findings all =
        mst_markers_check(d->run->server.scenario, d->options->configured, &d->out->arena);
    for (const struct mst_marker_finding *f = all.v; all.n && f < all.v + all.n; f++)
        if (is_named(d, f->ns, kind_of(f->object), f->name))
            mst_findings_add(d->out, (struct mst_finding){ MST_FINDING_WARNING, "marker", f->object,
                                                           f->message, f->remedy });
}

/* ---- holds ---- */

static bool is_selected(struct doctor *d, const struct mst_hold *hold)
{
    const struct mst_apiserver *server = &d->run->server;
    const mst_sym ns = mst_sym_of(server->syms, hold->ns);
    bool selected = is_named(d, ns, hold->kind, hold->name);
    for (uint32_t i = 0; i < hold->pods.n && !selected; i++) {
        const struct mst_meta *pod = &server->served.v[hold->pods.v[i]].object.u.meta;
        const uint32_t row = mst_cluster_pod(d->cluster, ns, pod->name);
        const uint32_t root = row == MST_ROW_NONE ? row : mst_pod_root(d->cluster, row);
        selected = mst_doctor_pod_is_named(d, pod) ||
                   (root < d->group_count && d->subjects[root].selected);
    }
    return selected;
}

static const char *check_of(mst_layer layer)
{
    static const char *const names[] = {
        [MST_LAYER_SUSPENDED] = "workload",
        [MST_LAYER_QUEUE] = "queue",
        [MST_LAYER_QUOTA] = "quota",
        [MST_LAYER_CREATION] = "workload",
        [MST_LAYER_CLAIM_TEMPLATE] = "claim-template",
        [MST_LAYER_SCHEDULER] = "scheduler",
        [MST_LAYER_TEAM_QUEUE] = "queue",
        [MST_LAYER_START] = "start",
    };
    return names[layer];
}

/* The jobs that a team queue waits for also free their nodes. */
static bool lacks_capacity(const struct mst_hold *hold)
{
    const struct mst_forecast *f = &hold->forecast;
    return f->checked && f->fit < f->pods && hold->layer != MST_LAYER_TEAM_QUEUE;
}

static mst_finding_level level_of(const struct doctor *d, const struct mst_hold *hold)
{
    const struct mst_forecast *f = &hold->forecast;
    const bool fails = lacks_capacity(hold);
    if (hold->check && !fails)
        return hold->passes || hold->deliberate ? MST_FINDING_WARNING : MST_FINDING_BLOCKER;
    if (hold->deliberate)
        return !f->checked ? MST_FINDING_UNCHECKED : fails ? MST_FINDING_WARNING : MST_FINDING_INFO;
    /* Manifests without a cluster may rely on a template that it has. */
    if (hold->layer == MST_LAYER_CLAIM_TEMPLATE && !hold->similar_template.n &&
        !d->cluster->nodes.count)
        return MST_FINDING_WARNING;
    if (!hold->passes || fails || hold->reported.n)
        return MST_FINDING_BLOCKER;
    return hold->layer == MST_LAYER_CREATION ? MST_FINDING_INFO : MST_FINDING_WARNING;
}

static void report_hold(struct doctor *d, struct mst_hold *hold)
{
    const struct mst_forecast *f = &hold->forecast;
    if (d->diagnosis.attempted)
        f = mst_hold_forecast(&d->diagnosis, hold);
    struct mst_str message = hold->cause, remedy = hold->advice;
    if (hold->reported.n)
        message = TEXT(d, "%.*s; %.*s reports: %.*s", MST_ARG(message), MST_ARG(hold->reporter),
                       MST_ARG(hold->reported));
    struct mst_explanation e = { 0 };
    if (d->diagnosis.attempted)
        mst_diagnosis_explain_hold(&d->diagnosis, hold, &e);
    for (uint32_t i = 0; i < e.situation.evidence.n; i++)
        message = TEXT(d, "%.*s; %s", MST_ARG(message), e.situation.evidence.v[i].p);
    if (f->text.n)
        message = TEXT(d, "%.*s; after that, %.*s", MST_ARG(message), MST_ARG(f->text));
    if (lacks_capacity(hold))
        remedy =
            TEXT(d, "%.*s; it also needs more capacity, or smaller or fewer pods", MST_ARG(remedy));
    const struct mst_start *start = hold->layer == MST_LAYER_TEAM_QUEUE
                                        ? mst_diagnosis_start(&d->diagnosis, hold->entity)
                                        : NULL;
    const bool starts = start && start->at_ns != MST_NEVER;
    if (starts)
        message = TEXT(d, "%.*s; it starts at about %s", MST_ARG(message),
                       mst_start_time(start, &d->out->arena).p);
    if (starts && mst_str_has_prefix(remedy, MST_WAIT_IS_UNKNOWN))
        remedy = MST_STR("wait, or have the limit raised");
    mst_findings_add(d->out,
                     (struct mst_finding){ starts ? MST_FINDING_WARNING : level_of(d, hold),
                                           hold->check ? hold->check : check_of(hold->layer),
                                           TEXT(d, "%.*s %.*s/%.*s", MST_ARG(hold->kind),
                                                MST_ARG(hold->ns), MST_ARG(hold->name)),
                                           message, remedy });
    if (starts)
        mst_doctor_note_turn(d, hold->entity);
}

uint32_t mst_doctor_check_holds(struct doctor *d)
{
    uint32_t selected = 0;
    for (uint32_t i = 0; i < d->diagnosis.holds.n; i++) {
        struct mst_hold *hold = &d->diagnosis.holds.v[i];
        /* Other checks cover gates, and pods that no scheduler profile takes. */
        if (hold->layer == MST_LAYER_GATES ||
            (hold->layer == MST_LAYER_SCHEDULER && hold->passes) ||
            (hold->dormant && !d->options->name.p) || !is_selected(d, hold))
            continue;
        report_hold(d, hold);
        selected++;
    }
    return selected;
}
