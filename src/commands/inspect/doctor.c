/*
 * doctor.c - see doctor.h.
 *
 * The objects are checked as they are. Then everything is attempted once, and what stays pending
 * without a blocker so far is explained. The checks are in doctor_groups.c, doctor_pods.c and
 * doctor_jobs.c.
 */
#include "cluster/aside.h"
#include "engine/adapt.h"
#include "inspect/doctor_internal.h"
#include "manifest/job_names.h"

/*
 * A gated pod is in no adapted gang yet, and an adapted gang takes the pods of a basic group.
 * Returns the PodGroup that such a pod will join, or NULL.
 */
static struct subject *mark_in_use(struct doctor *d, const struct mst_pod *pod, uint32_t native)
{
    struct mst_adapters *adapters = mst_engine_adapters(d->run->engine);
    const struct mst_str root = adapters && pod->spec.scheduling_gates.n
                                    ? mst_adapters_root_of(adapters, &pod->meta)
                                    : MST_STR_NONE;
    const uint32_t adapted =
        root.n ? mst_adapted_root_row(d->cluster, pod->meta.namespace_, root) : MST_ROW_NONE;
    if (native != MST_ROW_NONE)
        d->subjects[native].in_use = true;
    if (adapted != MST_ROW_NONE)
        d->subjects[adapted].in_use = true;
    return adapted == MST_ROW_NONE || mst_shown_row(d->cluster, adapted).composite
               ? NULL
               : &d->subjects[adapted];
}

bool mst_doctor_pod_is_named(const struct doctor *d, const struct mst_meta *pod)
{
    const struct mst_doctor_options *o = d->options;
    const struct mst_owner *owner = pod->owners.v;
    if (is_named(d, pod->namespace_, MST_STR("Pod"), pod->name) ||
        (pod->owners.n && is_named(d, pod->namespace_,
                                   mst_kind_title(owner->api_version, owner->kind), owner->name)))
        return true;
    const struct mst_str job =
        o->name.n ? mst_job_of_pod(d->run->server.scenario, pod) : MST_STR_NONE;
    return job.n && (!o->kind.n || mst_str_eq(job, o->job)) &&
           is_named(d, pod->namespace_, o->kind, mst_job_own_name(job));
}

/* Only a kind tells that "train" means the foreign gang "volcano:train". */
static bool is_group_named(const struct doctor *d, const struct mst_group_row *g)
{
    const char *colon = g->adapted && d->options->kind.n ? memchr(g->name.p, ':', g->name.n) : NULL;
    return is_named(d, g->ns, mst_str_of(g->composite ? "CompositePodGroup" : "PodGroup"),
                    g->name) ||
           (g->split && is_named(d, g->ns, MST_STR("PodGroup"), g->name)) ||
           (colon &&
            is_named(d, g->ns, MST_STR("PodGroup"),
                     (struct mst_str){ colon + 1, (size_t)(g->name.p + g->name.n - colon - 1) }));
}

/* A failed pod has no row, and names no adapted gang. */
static void count_failed(struct doctor *d, const struct mst_pod *pod)
{
    struct mst_adapters *adapters = mst_engine_adapters(d->run->engine);
    if (!adapters || mst_gangs_state_of(&d->gangs, pod) != MST_STATE_FAILED)
        return;
    const struct mst_str root = mst_adapters_root_of(adapters, &pod->meta);
    const uint32_t row =
        root.n ? mst_adapted_root_row(d->cluster, pod->meta.namespace_, root) : MST_ROW_NONE;
    if (row != MST_ROW_NONE)
        (void)mst_gang_add(&d->gangs, &d->subjects[row].gang, pod, 0);
}

static void assign_pod(struct doctor *d, uint32_t index)
{
    const struct mst_apiserver *server = &d->run->server;
    const struct mst_pod *pod = &server->served.v[index].object.u.pod;
    const mst_sym ns = pod->meta.namespace_;
    const uint32_t row = mst_cluster_pod(d->cluster, ns, pod->meta.name);
    const uint32_t group = pod->spec.group_name.n
                               ? mst_cluster_group(d->cluster, ns, pod->spec.group_name)
                               : MST_ROW_NONE;
    const bool unseen = row == MST_ROW_NONE && !mst_aside_condition(pod) &&
                        !mst_served_finished(server, &server->served.v[index]);
    if (unseen && is_named(d, ns, MST_STR("Pod"), pod->meta.name) && !d->unseen_count++)
        d->unseen = pod;
    if (row == MST_ROW_NONE && group == MST_ROW_NONE) {
        count_failed(d, pod);
        return;
    }
    struct subject *joined = mark_in_use(d, pod, group);
    struct subject *s = row == MST_ROW_NONE ? &d->subjects[group] : subject_of(d, row);
    const bool unfinished =
        mst_gang_add(&d->gangs, joined ? &joined->gang : &s->gang, pod, 0) < MST_STATE_SUCCEEDED;
    bool named = mst_doctor_pod_is_named(d, &pod->meta);
    const uint32_t workload =
        server->reconciler ? mst_reconciler_owner(server->reconciler, index) : MST_WORKLOAD_NONE;
    const struct mst_plan *plan = workload == MST_WORKLOAD_NONE
                                      ? NULL
                                      : mst_reconciler_status(server->reconciler, workload).plan;
    if (plan) {
        s->workload = workload + 1;
        if (row != MST_ROW_NONE)
            d->subjects[d->group_count + row].workload = workload + 1;
        named |= is_plan_named(d, plan);
    }
    s->unseen |= unseen;
    s = root_of(d, s);
    s->selected |= named;
    const bool predates_adoption = pod->spec.node_name > MST_SYM_EMPTY &&
                                   !server->scenario->api.upstream &&
                                   mst_map_has(&server->scenario->admission.adopted,
                                               mst_sym_str(server->syms, pod->meta.namespace_)) &&
                                   !mst_is_adopted(server->syms, pod->meta.labels);
    if (predates_adoption)
        return;
    if (unfinished && (!s->lowest || pod->spec.priority.value < s->lowest->spec.priority.value))
        s->lowest = pod;
    if (unfinished && (!s->highest || pod->spec.priority.value > s->highest->spec.priority.value))
        s->highest = pod;
    if (unfinished && !s->first)
        s->first = pod;
    else if (unfinished && pod->spec.scheduler_name != s->first->spec.scheduler_name)
        s->other = pod;
}

static void collect(struct doctor *d)
{
    const struct mst_cluster *c = d->cluster;
    const struct mst_apiserver *server = &d->run->server;
    d->gangs = (struct mst_gangs){ .syms = c->syms, .arena = &d->out->arena };
    mst_gangs_add_served_nodes(&d->gangs, server);
    d->group_count = c->groups.n;
    d->count = c->groups.n + c->pods.n;
    d->subjects = MST_NEW_N(&d->out->arena, struct subject, d->count);
    for (uint32_t i = 0; i < d->count; i++)
        d->subjects[i].ref = i < c->groups.n ? mst_group_ref(c, i) : mst_pod_ref(i - c->groups.n);
    for (uint32_t i = 0; i < c->groups.n; i++)
        if (c->groups.v[i].live)
            root_of(d, &d->subjects[i])->selected |= is_group_named(d, &c->groups.v[i]);
    for (uint32_t i = 0; i < server->served.n; i++)
        if (server->served.v[i].live && server->served.v[i].object.kind == MST_KIND_POD)
            assign_pod(d, i);
}

static void check_queues(struct doctor *d)
{
    const struct mst_share_report r = mst_share_report(d->run->engine, &d->out->arena);
    if (r.error.n)
        mst_findings_add(d->out,
                         (struct mst_finding){
                             r.queues.n ? MST_FINDING_WARNING : MST_FINDING_BLOCKER, "queue",
                             MST_STR("team queues"),
                             TEXT(d, "%s: %.*s",
                                  r.queues.n ? "the last valid queues apply" : "all jobs are held",
                                  MST_ARG(r.error)),
                             MST_STR("have the queues corrected") });
}

uint32_t mst_doctor_check(struct mst_run *run, const struct mst_doctor_options *options,
                          struct mst_findings *out)
{
    struct doctor d = {
        .run = run, .cluster = mst_engine_cluster(run->engine), .options = options, .out = out
    };
    mst_run_load(run);
    mst_diagnosis_init(&d.diagnosis,
                       &(struct mst_diagnosis_options){ .run = run,
                                                        .now_s = run->server.scenario->start_s,
                                                        .forecasts = true,
                                                        .named = options->name.p != NULL });
    if (d.cluster->nodes.count && mst_run_waits_briefly(run)) /* Its end makes other groups. */
        mst_diagnosis_attempt(&d.diagnosis);
    collect(&d);
    if (d.unseen)
        mst_findings_add(
            out, (struct mst_finding){
                     MST_FINDING_UNCHECKED, "other-scheduler",
                     .message = TEXT(&d, "no scheduler profile takes %u of the pods; %.*s names %s",
                                     d.unseen_count, MST_ARG(d.unseen->meta.name),
                                     text_of(&d, d.unseen->spec.scheduler_name)),
                     .remedy = MST_STR(
                         "if they are meant for muster, correct the schedulerName, or pass a "
                         "--config with that profile") });
    check_queues(&d);
    mst_doctor_check_amounts(&d);
    mst_doctor_check_markers(&d);
    mst_doctor_check_fields(&d);
    uint32_t selected = mst_doctor_check_workloads(&d) + d.unseen_count;
    for (uint32_t i = 0; i < d.count; i++) {
        struct subject *s = &d.subjects[i];
        selected += s->selected;
        if (s->selected)
            s->uid = mst_arena_str(&out->arena, mst_ref_meta(d.cluster, s->ref).uid);
        if (i < d.group_count && d.cluster->groups.v[i].live && root_of(&d, s)->selected) {
            mst_doctor_check_group(&d, s);
            mst_doctor_check_native(&d, s);
        }
    }
    mst_doctor_check_evictions(&d);
    mst_doctor_check_fillers(&d);
    mst_doctor_check_autoscalers(&d);
    mst_doctor_check_devices(&d);
    mst_doctor_check_disks(&d);
    mst_doctor_check_nominations(&d);
    mst_doctor_check_loops(&d);
    mst_doctor_check_overdue(&d);
    mst_doctor_check_events(&d);
    selected += mst_doctor_check_refusals(&d);
    if (selected)
        mst_doctor_check_placements(&d);
    selected += mst_doctor_check_holds(&d);
    mst_doctor_summarise(&d);
    mst_map_done(&d.turns);
    mst_map_done(&d.jobs_in_line);
    mst_map_done(&d.censuses);
    mst_diagnosis_done(&d.diagnosis);
    mst_gangs_done(&d.gangs);
    mst_map_done(&d.failures);
    return selected;
}
