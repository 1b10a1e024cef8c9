/*
 * plan_groups.c - the Workloads and PodGroups that the Job controller and operators create.
 *
 * A template's schedulingGroup comes before spec.scheduling, and that before an inferred gang.
 *
 * Kubernetes v1.38 refuses a Job with group-template-name but without workload-name. muster accepts
 * it if it has an owner, as v1.37 does, and finds the Workload by its controllerRef.
 *
 * Source: kubernetes v1.38 pkg/controller/job/job_scheduling_manager.go.
 */
#include "adapters/adapters.h"
#include "adapters/inference.h"
#include "api/unmodelled.h"
#include "controllers/plan_internal.h"

#define GROUP_VERSION "scheduling.k8s.io/v1beta1"
#define SCHEDULING_FIELDS "schedulingPolicy schedulingConstraints disruptionMode resourceClaims"
#define MIN_COUNT "schedulingPolicy.gang.minCount"
#define WORKLOAD_NAME "scheduling.k8s.io/workload-name"
#define TEMPLATE_NAME "scheduling.k8s.io/group-template-name"

enum { TEMPLATE_PREFIX_MAX = 57, OBJECT_NAME_MAX = 253 };

static struct mst_str priority_class(struct mst_planner *p, const struct mst_draft *draft)
{
    return mst_plan_text(p, draft->set.template, "spec.priorityClassName");
}

/* Copies a spec.scheduling block or a PodGroup template into a group's spec. */
static void copy_scheduling(struct mst_planner *p, struct mst_doc *spec,
                            const struct mst_value *from)
{
    static const char *const fields[] = { "schedulingPolicy", "schedulingConstraints",
                                          "disruptionMode", "resourceClaims" };
    for (size_t i = 0; i < MST_COUNT(fields); i++)
        mst_doc_put(&p->scratch, spec, fields[i], mst_value_get(from, fields[i]));
}

/* `min_count` is the default of a gang; 0 makes the default policy basic. */
static void compile(struct mst_planner *p, struct mst_doc *spec, const struct mst_value *scheduling,
                    uint32_t min_count, struct mst_str class_name)
{
    copy_scheduling(p, spec, scheduling);
    if (min_count)
        mst_doc_at(&p->scratch, spec, MIN_COUNT, MST_NUMBER)->text =
            mst_plan_number(p, mst_plan_count(p, scheduling, MIN_COUNT, min_count));
    else if (!mst_doc_get(spec, "schedulingPolicy"))
        mst_doc_at(&p->scratch, spec, "schedulingPolicy.basic", MST_OBJECT);
    if (class_name.n)
        mst_doc_set_str(&p->scratch, spec, "priorityClassName", class_name);
}

static void join(struct mst_planner *p, struct mst_draft *draft, const struct mst_value *group)
{
    draft->set.objects[MST_SET_GROUP] = group;
    draft->set.assigns_group = true;
    mst_doc_at(&p->scratch, draft->pod, "spec.schedulingGroup.podGroupName", MST_STRING)->text =
        mst_value_text(group, "metadata.name");
}

/* Returns "PREFIX-SUFFIX", with the prefix cut to fit an object's name. */
static struct mst_str object_name(struct mst_planner *p, struct mst_str prefix,
                                  struct mst_str suffix)
{
    const size_t room = OBJECT_NAME_MAX - 1 - MST_MIN(suffix.n, (size_t)OBJECT_NAME_MAX - 1);
    prefix.n = MST_MIN(prefix.n, room);
    return mst_arena_printf(p->arena, "%.*s-%.*s", MST_ARG(prefix), MST_ARG(suffix));
}

/* A Job's PodGroup from a template of a Workload. */
static struct mst_doc *instantiate(struct mst_planner *p, const struct mst_job *job,
                                   struct mst_str workload, const struct mst_value *template)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_str name = mst_plan_text(p, template, "name");
    const struct mst_str hash =
        mst_plan_hash(p, mst_arena_printf(a, "%.*s%c%.*s%c%.*s", MST_ARG(workload), 0,
                                          MST_ARG(name), 0, MST_ARG(job->id.uid)));
    const struct mst_str suffix = mst_arena_printf(a, "%.*s-%.*s", MST_ARG(name), MST_ARG(hash));
    const struct mst_owner id =
        mst_plan_child(p, GROUP_VERSION, "PodGroup", object_name(p, workload, suffix));
    struct mst_doc *group = mst_manifest_new(a, &id, p->ns, &job->id);
    struct mst_doc *spec = mst_doc_at(a, group, "spec", MST_OBJECT);
    mst_doc_at(a, spec, "workloadRef.workloadName", MST_STRING)->text = workload;
    mst_doc_at(a, spec, "workloadRef.templateName", MST_STRING)->text = name;
    copy_scheduling(p, spec, template);
    mst_doc_put(a, spec, "priorityClassName", mst_value_get(template, "priorityClassName"));
    return group;
}

/* A template's name is a DNS label. */
static struct mst_str template_name(struct mst_planner *p, struct mst_str job)
{
    MST_AUTO(mst_buf) name = { 0 };
    for (size_t i = 0; i < job.n && i < TEMPLATE_PREFIX_MAX; i++)
        mst_buf_char(&name, (char)(job.p[i] == '.' ? '-' : job.p[i]));
    return mst_arena_printf(p->arena, "%.*s-pgt-0", MST_ARG(name));
}

static void plan_own_workload(struct mst_planner *p, const struct mst_job *job,
                              struct mst_draft *draft, const struct mst_value *scheduling)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_str hash =
        mst_plan_hash(p, mst_arena_printf(a, "(types.UID)%.*s", MST_ARG(job->id.uid)));
    const struct mst_owner id =
        mst_plan_child(p, GROUP_VERSION, "Workload", object_name(p, job->id.name, hash));
    struct mst_doc *workload = mst_manifest_new(a, &id, p->ns, &job->id);
    const struct mst_var vars[] = { { "name", job->id.name }, { 0 } };
    mst_pattern_apply(a, mst_doc_at(a, workload, "spec.controllerRef", MST_OBJECT),
                      "apiGroup=batch,kind=Job,name={name}", vars);
    struct mst_doc *template =
        mst_doc_append(a, mst_doc_at(a, workload, "spec.podGroupTemplates", MST_ARRAY), MST_OBJECT);
    mst_doc_set_str(a, template, "name", template_name(p, job->id.name));
    const bool gang = mst_plan_get(p, scheduling, "schedulingPolicy.gang", MST_OBJECT);
    compile(p, template, scheduling, gang ? MST_MAX(draft->set.parallelism, 1U) : 0,
            priority_class(p, draft));
    draft->set.objects[MST_SET_PARENT] = mst_doc_tape(workload, p->arena);
    struct mst_doc *group = instantiate(p, job, id.name, mst_doc_tape(template, a));
    mst_manifest_own(a, group, &id, false);
    join(p, draft, mst_doc_tape(group, p->arena));
}

/* The Job controller does not look inside composite templates. */
const struct mst_value *mst_workload_template(const struct mst_value *workload, struct mst_str name)
{
    const struct mst_value *list = mst_value_at(workload, "spec.podGroupTemplates");
    if (!list || list->type != MST_ARRAY)
        return NULL;
    MST_EACH_ELEMENT (template, list)
        if (!name.n || mst_str_eq(mst_value_text(template, "name"), name)) /* v1.37: the first */
            return template;
    return NULL;
}

const struct mst_value *mst_job_blocked_condition(const struct mst_value *job)
{
    const struct mst_value *conditions = mst_value_at(job, "status.conditions");
    if (!conditions || conditions->type != MST_ARRAY)
        return NULL;
    MST_EACH_ELEMENT (c, conditions)
        if (mst_str_is(mst_value_text(c, "type"), "SchedulingBlocked") &&
            mst_str_is(mst_value_text(c, "status"), "True"))
            return c;
    return NULL;
}

/* `workload` is NULL if the input lacks it, and otherwise lacks the template. */
static void lack_template(struct mst_planner *p, const struct mst_job *job, struct mst_draft *draft,
                          const struct mst_value *workload)
{
    const struct mst_str name = mst_manifest_annotation(job->manifest, WORKLOAD_NAME);
    const struct mst_str template = mst_manifest_annotation(job->manifest, TEMPLATE_NAME);
    if (p->plan->head.meta.resource_version.n) { /* Dumps seldom include Workloads. */
        if (!draft->set.blocked.n && !mst_plan_is_repeat(p, draft))
            mst_plan_warn(p, mst_value_at(job->manifest, "metadata.annotations"),
                          "its PodGroup is not simulated; add the Workload with the template that "
                          "it names to the input");
    } else if (!name.n) {
        mst_plan_fail(p, job->manifest, "metadata.annotations",
                      mst_arena_printf(&p->scratch,
                                       "no Workload with controllerRef %.*s/%.*s has a PodGroup "
                                       "template \"%.*s\"; add it to the input",
                                       MST_ARG(job->parent->kind), MST_ARG(job->parent->name),
                                       MST_ARG(template)));
    } else if (workload) {
        draft->set.blocked =
            mst_arena_printf(p->arena,
                             "the Workload %.*s/%.*s has no \"%.*s\" in spec.podGroupTemplates",
                             MST_ARG(p->ns), MST_ARG(name), MST_ARG(template));
    } else {
        draft->set.blocked = mst_arena_printf(p->arena, "the Workload %.*s/%.*s does not exist",
                                              MST_ARG(p->ns), MST_ARG(name));
    }
}

static void plan_delegated(struct mst_planner *p, const struct mst_job *job,
                           struct mst_draft *draft)
{
    const struct mst_workload_query query = { p->plan->head.meta.namespace_,
                                              mst_manifest_annotation(job->manifest, WORKLOAD_NAME),
                                              job->parent };
    const struct mst_value *workload = p->options->find_workload(p->options->ctx, query);
    const struct mst_value *template =
        mst_workload_template(workload, mst_manifest_annotation(job->manifest, TEMPLATE_NAME));
    if (!template) {
        lack_template(p, job, draft, workload);
        return;
    }
    /* The input supplies what the condition misses. */
    if (mst_str_is(mst_value_text(mst_job_blocked_condition(job->manifest), "reason"),
                   MST_REASON_NO_WORKLOAD))
        draft->set.blocked = MST_STR_NONE;
    struct mst_doc *group =
        instantiate(p, job, mst_plan_text(p, workload, "metadata.name"), template);
    const struct mst_str parent =
        mst_manifest_annotation(job->manifest, "scheduling.k8s.io/parent-compositepodgroup");
    if (parent.n)
        mst_doc_at(&p->scratch, group, "spec.parentCompositePodGroupName", MST_STRING)->text =
            parent;
    join(p, draft, mst_doc_tape(group, p->arena));
}

static void validate(struct mst_planner *p, const struct mst_value *scheduling,
                     uint32_t parallelism, const char *field)
{
    const uint32_t min_count = mst_plan_count(p, scheduling, MIN_COUNT, 0);
    if (min_count > parallelism)
        mst_plan_fail(p, mst_value_at(scheduling, MIN_COUNT), NULL,
                      mst_arena_printf(&p->scratch,
                                       "Invalid value: %u: must not be greater than %s (%u)",
                                       min_count, field, parallelism));
    if (mst_plan_get(p, scheduling, "disruptionMode.all", MST_OBJECT) &&
        !mst_plan_get(p, scheduling, "schedulingPolicy.gang", MST_OBJECT))
        mst_plan_fail(p, scheduling, "disruptionMode",
                      MST_STR("Invalid value: \"\": the disruptionMode `all` is not supported with "
                              "the Basic scheduling policy"));
}

/* A server checks the pair even without the gate WorkloadWithJob. */
static void validate_annotations(struct mst_planner *p, const struct mst_job *job)
{
    const struct mst_str workload = mst_manifest_annotation(job->manifest, WORKLOAD_NAME);
    const struct mst_str template = mst_manifest_annotation(job->manifest, TEMPLATE_NAME);
    const bool may_have_neither = !workload.p && (!template.p || job->parent);
    if (may_have_neither || (workload.n && template.n))
        return;
    mst_plan_fail(p, job->manifest, "metadata.annotations",
                  mst_arena_printf(&p->scratch,
                                   "Required value: set %s too, since a Job names both a Workload "
                                   "and one of its templates",
                                   workload.n ? TEMPLATE_NAME : WORKLOAD_NAME));
}

static void validate_job_scheduling(struct mst_planner *p, const struct mst_job *job,
                                    const struct mst_draft *draft,
                                    const struct mst_value *scheduling)
{
    if (mst_manifest_annotation(job->manifest, TEMPLATE_NAME).p)
        mst_plan_fail(p, scheduling, NULL,
                      MST_STR("Invalid value: must not be set together with the " TEMPLATE_NAME
                              " annotation; state the policy in the Workload"));
    if (mst_value_at(draft->set.template, "spec.schedulingGroup"))
        mst_plan_fail(p, scheduling, NULL,
                      MST_STR("Invalid value: must not be set together with "
                              "template.spec.schedulingGroup; state the policy in that PodGroup"));
    validate(p, scheduling, draft->set.parallelism, "parallelism");
}

static void plan_job_objects(struct mst_planner *p, const struct mst_job *job,
                             struct mst_draft *draft, const struct mst_value *scheduling)
{
    const bool delegated = mst_manifest_annotation(job->manifest, WORKLOAD_NAME).n ||
                           (job->parent && mst_manifest_annotation(job->manifest, TEMPLATE_NAME).p);
    /* Its basic PodGroup would stay empty: an adapted group takes the pods. */
    const struct mst_value *template = draft->set.template;
    const bool adapted =
        p->options->infer_gangs &&
        (mst_template_names_gang(template) ||
         mst_scheduler_groups_pods(mst_value_text(template, "spec.schedulerName")));
    if (delegated)
        plan_delegated(p, job, draft);
    else if (scheduling || !(job->parent || adapted))
        plan_own_workload(p, job, draft, scheduling);
    draft->set.group_of_job = draft->set.assigns_group;
}

void mst_plan_job_group(struct mst_planner *p, const struct mst_job *job, struct mst_draft *draft)
{
    const bool gate = p->options->job_groups, stored = p->plan->head.meta.resource_version.n;
    const struct mst_value *scheduling =
        mst_plan_get(p, job->manifest, "spec.scheduling", MST_OBJECT);
    const bool has_group = mst_value_at(draft->set.template, "spec.schedulingGroup");
    if (stored) /* The cluster's gate is on, whatever that of this run says. */
        draft->set.blocked = mst_value_text(mst_job_blocked_condition(job->manifest), "message");
    else
        validate_annotations(p, job);
    if (scheduling && !mst_plan_is_repeat(p, draft)) /* A misspelt field may cause the errors. */
        mst_plan_fields(p, scheduling, SCHEDULING_FIELDS);
    if (gate && scheduling && !stored)
        validate_job_scheduling(p, job, draft, scheduling);
    if (p->failed)
        return;
    if (gate && !has_group)
        plan_job_objects(p, job, draft, scheduling);
    if (mst_plan_is_repeat(p, draft))
        return;
    if (!gate && mst_manifest_annotation(job->manifest, WORKLOAD_NAME).n)
        mst_plan_warn(p, mst_value_at(job->manifest, "metadata.annotations"),
                      "the Workload that it names is ignored: feature gate WorkloadWithJob is off");
    if (!scheduling)
        return;
    if (!gate || has_group)
        mst_diag_add(p->api->diags, MST_DIAG_WARNING, scheduling, "spec.scheduling is ignored: %s",
                     gate ? "the pod template sets schedulingGroup"
                          : "feature gate WorkloadWithJob is off");
}

bool mst_plan_names_group(const struct mst_draft *draft)
{
    const struct mst_value *template = draft->set.template;
    return draft->set.assigns_group || draft->set.blocked.n ||
           mst_value_at(template, "spec.schedulingGroup") || mst_template_names_gang(template);
}

/* The members of a PodGroup must agree on priority and scheduler. */
static bool can_share_group(struct mst_planner *p, const struct mst_draft *a,
                            const struct mst_draft *b)
{
    return mst_str_eq(priority_class(p, a), priority_class(p, b)) &&
           mst_str_eq(mst_plan_text(p, a->set.template, "spec.schedulerName"),
                      mst_plan_text(p, b->set.template, "spec.schedulerName"));
}

void mst_plan_gang(struct mst_planner *p, struct mst_gang gang)
{
    const struct mst_value *scheduling = mst_plan_get(p, p->spec, "scheduling", MST_OBJECT);
    const bool requested = gang.requested || scheduling;
    if (p->failed || !p->options->groups || !requested)
        return;
    for (uint32_t i = gang.first; i < p->drafts.n; i++) {
        const struct mst_draft *draft = p->drafts.v[i];
        if (mst_plan_names_group(draft))
            return;
        if (!can_share_group(p, draft, p->drafts.v[gang.first])) {
            if (gang.first == 0)
                mst_diag_add(p->api->diags, MST_DIAG_WARNING, draft->set.template,
                             "not scheduled as a gang: the pod templates need one schedulerName "
                             "and one priorityClassName");
            return;
        }
    }
    const uint64_t pods = mst_plan_pods(p, gang.first);
    if (!pods || !mst_plan_within_limit(p, p->spec, pods))
        return;
    uint32_t min_count = gang.min_count ? gang.min_count : (uint32_t)pods;
    if (gang.basic || mst_plan_get(p, scheduling, "schedulingPolicy.basic", MST_OBJECT))
        min_count = 0;
    const struct mst_owner id = mst_plan_child(p, GROUP_VERSION, "PodGroup", gang.name);
    struct mst_doc *group = mst_manifest_new(&p->scratch, &id, p->ns, &p->self);
    compile(p, mst_doc_at(&p->scratch, group, "spec", MST_OBJECT), scheduling, min_count,
            priority_class(p, p->drafts.v[gang.first]));
    const struct mst_value *manifest = mst_doc_tape(group, p->arena);
    for (uint32_t i = gang.first; i < p->drafts.n; i++)
        join(p, p->drafts.v[i], manifest);
}

void mst_plan_deployment_group(struct mst_planner *p, const struct mst_draft *draft,
                               struct mst_str name)
{
    const struct mst_value *scheduling = mst_plan_get(p, p->spec, "scheduling", MST_OBJECT);
    if (!scheduling || p->failed)
        return;
    if (!p->options->groups) {
        mst_diag_add(p->api->diags, MST_DIAG_WARNING, scheduling,
                     "spec.scheduling is ignored: feature gate GenericWorkload is off");
        return;
    }
    const bool gang = mst_plan_get(p, scheduling, "schedulingPolicy.gang", MST_OBJECT);
    mst_plan_fields(p, scheduling, SCHEDULING_FIELDS);
    validate(p, scheduling, draft->set.parallelism ? draft->set.parallelism : UINT32_MAX,
             "replicas");
    if (gang && !mst_str_is(mst_plan_text(p, p->spec, "strategy.type"), "Recreate"))
        mst_plan_fail(p, p->spec, "strategy.type", MST_STR("must be Recreate for a gang"));
    if (mst_value_at(draft->set.template, "spec.schedulingGroup"))
        mst_plan_fail(p, scheduling, NULL,
                      MST_STR("cannot be combined with the template's schedulingGroup"));
    mst_plan_gang(p, (struct mst_gang){ .name = name, .basic = !gang });
}

/* All but the simulator's, which would apply to the copy as well. */
static void copy_annotations(struct mst_planner *p, struct mst_doc *to,
                             const struct mst_value *from)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_value *given = mst_plan_map(p, from, "metadata.annotations");
    MST_EACH_MEMBER (key, given) {
        if (mst_str_has_prefix(mst_value_str(key), "simulate.muster/"))
            continue;
        struct mst_doc *map = mst_doc_at(a, to, "metadata.annotations", MST_OBJECT);
        mst_doc_assign(a, mst_doc_make(a, map, mst_value_str(key), MST_NULL), key + 1);
    }
}

void mst_plan_owner(struct mst_planner *p, const struct mst_owner *id,
                    const struct mst_value *manifest)
{
    struct mst_arena *a = &p->scratch;
    if (p->failed || !p->options->infer_gangs)
        return;
    struct mst_doc *owner =
        mst_manifest_new(a, id, p->ns, mst_str_eq(id->uid, p->self.uid) ? NULL : &p->self);
    if (manifest == p->plan->source)
        mst_doc_put(a, owner, "metadata.ownerReferences",
                    mst_value_at(manifest, "metadata.ownerReferences"));
    mst_doc_put(a, owner, "metadata.labels", mst_value_at(manifest, "metadata.labels"));
    copy_annotations(p, owner, manifest);
    mst_doc_put(a, owner, "spec", mst_value_at(manifest, "spec"));
    mst_doc_put(a, owner, "status", mst_value_at(manifest, "status"));
    p->plan->owner = mst_doc_tape(owner, p->arena);
}

/* ---- the PodGroups of other schedulers ---- */

static const struct {
    const char *api_version, *label, *annotation;
} systems[] = {
    [MST_GROUP_VOLCANO] = { "scheduling.volcano.sh/v1beta1",
                            .annotation = "scheduling.k8s.io/group-name" },
    [MST_GROUP_COSCHEDULING] = { "scheduling.x-k8s.io/v1alpha1",
                                 .label = "scheduling.x-k8s.io/pod-group" },
    [MST_GROUP_KAI] = { "scheduling.run.ai/v2alpha2", .annotation = "pod-group-name" },
};

struct mst_group_draft mst_plan_foreign_group(struct mst_planner *p, mst_group_system system,
                                              struct mst_str name, uint64_t min_member)
{
    const struct mst_owner id = mst_plan_child(p, systems[system].api_version, "PodGroup", name);
    struct mst_group_draft group = { .system = system, .name = name };
    group.manifest = mst_manifest_new(&p->scratch, &id, p->ns, &p->self);
    group.spec = mst_doc_at(&p->scratch, group.manifest, "spec", MST_OBJECT);
    mst_doc_at(&p->scratch, group.spec, "minMember", MST_NUMBER)->text =
        mst_plan_number(p, min_member);
    return group;
}

void mst_plan_foreign_text(struct mst_planner *p, const struct mst_group_draft *group,
                           const char *field, struct mst_str text)
{
    if (text.n)
        mst_doc_at(&p->scratch, group->spec, field, MST_STRING)->text = text;
}

void mst_plan_foreign_annotate(struct mst_planner *p, const struct mst_group_draft *group)
{
    copy_annotations(p, group->manifest, p->plan->source);
}

void mst_plan_foreign_join_sets(struct mst_planner *p, const struct mst_group_draft *group,
                                uint32_t first, uint32_t end)
{
    struct mst_arena *a = &p->scratch;
    const char *label = systems[group->system].label;
    const char *annotation = systems[group->system].annotation;
    const struct mst_value *manifest = mst_doc_tape(group->manifest, p->arena);
    for (uint32_t i = first; i < end; i++) {
        struct mst_draft *draft = p->drafts.v[i];
        struct mst_doc *map =
            mst_doc_at(a, draft->pod, label ? "metadata.labels" : "metadata.annotations",
                       MST_OBJECT);
        mst_doc_set_str(a, map, label ? label : annotation, group->name);
        draft->set.objects[MST_SET_FOREIGN_GROUP] = manifest;
        draft->set.group_annotation = annotation;
    }
}

void mst_plan_foreign_join(struct mst_planner *p, const struct mst_group_draft *group)
{
    mst_plan_foreign_join_sets(p, group, 0, p->drafts.n);
}
