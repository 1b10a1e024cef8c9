/*
 * plan_groups.c - the Workloads and PodGroups that the Job controller and operators create.
 *
 * A template's schedulingGroup comes before spec.scheduling, and that before an inferred gang.
 *
 * Kubernetes v1.37 gives no group to an owned Job, such as a CronJob's, unless it names a template
 * of its owner's Workload. It gives no pods to a Job whose group is invalid. muster deviates: an
 * owned Job with spec.scheduling gets a group, and a name is cut to 57 characters, both as on
 * v1.38. A Job with a dot in its name or a system PriorityClass gets plain pods. A named template
 * may lie in a composite, a missing one is an error, and two Jobs that name the same one get a
 * group each.
 */
#include "adapters/adapters.h"
#include "adapters/inference.h"
#include "api/unmodelled.h"
#include "controllers/plan_internal.h"

#define GROUP_VERSION "scheduling.k8s.io/v1beta1"
#define SCHEDULING_FIELDS "schedulingPolicy schedulingConstraints disruptionMode resourceClaims"
#define MIN_COUNT "schedulingPolicy.gang.minCount"

enum { TEMPLATE_PREFIX_MAX = 57, WORKLOAD_PREFIX_MAX = 178 };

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

/* A Job's PodGroup from a template of a Workload. `salt` goes into the hash of its name. */
static struct mst_doc *instantiate(struct mst_planner *p, const struct mst_job *job,
                                   struct mst_str workload, const struct mst_value *template,
                                   struct mst_str salt)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_str name = mst_plan_text(p, template, "name");
    const struct mst_str hash =
        mst_plan_hash(p, mst_arena_printf(a, "%.*s%.*s%.*s", MST_ARG(workload), MST_ARG(name),
                                          MST_ARG(salt)));
    const struct mst_owner id =
        mst_plan_child(p, GROUP_VERSION, "PodGroup",
                       mst_arena_printf(p->arena, "%.*s-%.*s-%.*s",
                                        (int)MST_MIN(workload.n, (size_t)WORKLOAD_PREFIX_MAX),
                                        workload.p, MST_ARG(name), MST_ARG(hash)));
    struct mst_doc *group = mst_manifest_new(a, &id, p->ns, &job->id);
    struct mst_doc *spec = mst_doc_at(a, group, "spec", MST_OBJECT);
    mst_doc_at(a, spec, "workloadRef.workloadName", MST_STRING)->text = workload;
    mst_doc_at(a, spec, "workloadRef.templateName", MST_STRING)->text = name;
    copy_scheduling(p, spec, template);
    mst_doc_put(a, spec, "priorityClassName", mst_value_get(template, "priorityClassName"));
    return group;
}

static void plan_own_workload(struct mst_planner *p, const struct mst_job *job,
                              struct mst_draft *draft, const struct mst_value *scheduling)
{
    struct mst_arena *a = &p->scratch;
    struct mst_str prefix = job->id.name;
    const struct mst_str hash =
        mst_plan_hash(p, mst_arena_printf(a, "(types.UID)%.*s", MST_ARG(job->id.uid)));
    const struct mst_owner id =
        mst_plan_child(p, GROUP_VERSION, "Workload",
                       mst_arena_printf(p->arena, "%.*s-%.*s", MST_ARG(prefix), MST_ARG(hash)));
    struct mst_doc *workload = mst_manifest_new(a, &id, p->ns, &job->id);
    const struct mst_var vars[] = { { "name", job->id.name }, { 0 } };
    mst_pattern_apply(a, mst_doc_at(a, workload, "spec.controllerRef", MST_OBJECT),
                      "apiGroup=batch,kind=Job,name={name}", vars);
    struct mst_doc *template =
        mst_doc_append(a, mst_doc_at(a, workload, "spec.podGroupTemplates", MST_ARRAY), MST_OBJECT);
    if (p->options->group_owned_jobs)
        prefix.n = MST_MIN(prefix.n, (size_t)TEMPLATE_PREFIX_MAX);
    mst_doc_set_str(a, template, "name", mst_arena_printf(p->arena, "%.*s-pgt-0", MST_ARG(prefix)));
    const bool gang = mst_plan_get(p, scheduling, "schedulingPolicy.gang", MST_OBJECT);
    compile(p, template, scheduling, gang ? MST_MAX(draft->set.parallelism, 1U) : 0,
            priority_class(p, draft));
    draft->set.objects[MST_SET_PARENT] = mst_doc_tape(workload, p->arena);
    struct mst_doc *group = instantiate(p, job, id.name, mst_doc_tape(template, a), MST_STR(""));
    mst_manifest_own(a, group, &id, false);
    join(p, draft, mst_doc_tape(group, p->arena));
}

/* An empty name selects the first template. `nested`: also those inside composite templates. */
static const struct mst_value *find_template(const struct mst_value *workload, struct mst_str name,
                                             bool nested)
{
    const struct mst_value *flat = mst_value_at(workload, "spec.podGroupTemplates");
    for (uint32_t i = 0; workload && i < workload->span; i++) {
        const struct mst_value *list = mst_value_get(workload + i, "podGroupTemplates");
        if (!list || list->type != MST_ARRAY || (!nested && list != flat))
            continue;
        MST_EACH_ELEMENT (template, list)
            if (!name.n || mst_str_eq(mst_value_text(template, "name"), name))
                return template;
    }
    return NULL;
}

static void plan_delegated(struct mst_planner *p, const struct mst_job *job,
                           struct mst_draft *draft, struct mst_str name)
{
    const struct mst_plan_options *o = p->options;
    const struct mst_value *workload =
        o->find_workload(o->ctx, p->plan->head.meta.namespace_, job->parent);
    const struct mst_value *template = find_template(workload, name, o->group_owned_jobs);
    if (!template) {
        /* Dumps seldom include Workloads; the pods in them name their group. */
        if (o->group_owned_jobs && !p->plan->head.meta.resource_version.n)
            mst_plan_fail(
                p, job->manifest, "metadata.annotations",
                mst_arena_printf(&p->scratch,
                                 "no Workload with controllerRef %.*s/%.*s has a PodGroup "
                                 "template \"%.*s\"; add it to the input",
                                 MST_ARG(job->parent->kind), MST_ARG(job->parent->name),
                                 MST_ARG(name)));
        return;
    }
    struct mst_doc *group = instantiate(p, job, mst_plan_text(p, workload, "metadata.name"),
                                        template, o->group_owned_jobs ? job->id.uid : MST_STR(""));
    const struct mst_str parent =
        mst_manifest_annotation(job->manifest, "scheduling.k8s.io/parent-compositepodgroup");
    const struct mst_str alias =
        mst_manifest_annotation(job->manifest, "scheduling.k8s.io/parent-composite-podgroup");
    if (o->group_owned_jobs && (parent.n || alias.n)) {
        if (parent.n && alias.n && !mst_str_eq(parent, alias))
            mst_plan_fail(p, job->manifest, "metadata.annotations",
                          MST_STR("parent-compositepodgroup and parent-composite-podgroup differ"));
        mst_doc_at(&p->scratch, group, "spec.parentCompositePodGroupName", MST_STRING)->text =
            parent.n ? parent : alias;
    }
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

void mst_plan_job_group(struct mst_planner *p, const struct mst_job *job, struct mst_draft *draft)
{
    const struct mst_plan_options *o = p->options;
    const struct mst_value *scheduling =
        mst_plan_get(p, job->manifest, "spec.scheduling", MST_OBJECT);
    const struct mst_str template =
        mst_manifest_annotation(job->manifest, "scheduling.k8s.io/group-template-name");
    /* No valid PodGroup exists for such a Job; it runs on every cluster without the alpha gate. */
    const bool ungroupable = memchr(job->id.name.p, '.', job->id.name.n) ||
                             mst_str_has_prefix(priority_class(p, draft), "system-");
    /* Its basic PodGroup would stay empty: the adapted gang takes the pods. */
    const bool adapted = mst_template_names_gang(draft->set.template);
    const char *ignored = NULL;
    if (o->job_groups && !p->plan->head.meta.resource_version.n)
        validate(p, scheduling, draft->set.parallelism, "parallelism");
    if (!o->job_groups)
        ignored = "feature gate WorkloadWithJob is off";
    else if (mst_value_at(draft->set.template, "spec.schedulingGroup"))
        ignored = "the pod template sets schedulingGroup";
    else if (job->parent && template.p)
        plan_delegated(p, job, draft, template);
    else if (job->parent && !(scheduling && o->group_owned_jobs))
        ignored = "Kubernetes v1.37 creates no PodGroup for a Job that has a controller";
    else if (scheduling || !(ungroupable || adapted) || !o->group_owned_jobs)
        plan_own_workload(p, job, draft, scheduling);
    if (!scheduling || mst_plan_is_repeat(p, draft))
        return;
    mst_plan_fields(p, scheduling, SCHEDULING_FIELDS);
    if (ignored)
        mst_diag_add(p->api->diags, MST_DIAG_WARNING, scheduling, "spec.scheduling is ignored: %s",
                     ignored);
}

bool mst_plan_names_group(const struct mst_draft *draft)
{
    const struct mst_value *template = draft->set.template;
    return draft->set.assigns_group || mst_value_at(template, "spec.schedulingGroup") ||
           mst_template_names_gang(template);
}

/* The members of a PodGroup must agree on priority and scheduler. */
static bool can_share_group(struct mst_planner *p, const struct mst_draft *a,
                            const struct mst_draft *b)
{
    return mst_str_eq(priority_class(p, a), priority_class(p, b)) &&
           !mst_str_has_prefix(priority_class(p, a), "system-") &&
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
                             "and one priorityClassName that is no system class");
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
    if (!p->options->groups || !p->options->group_owned_jobs) {
        mst_diag_add(
            p->api->diags, MST_DIAG_WARNING, scheduling,
            "spec.scheduling is ignored: it needs profile muster and gate GenericWorkload");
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

void mst_plan_foreign_join(struct mst_planner *p, const struct mst_group_draft *group)
{
    struct mst_arena *a = &p->scratch;
    const char *label = systems[group->system].label;
    const char *annotation = systems[group->system].annotation;
    const struct mst_value *manifest = mst_doc_tape(group->manifest, p->arena);
    for (uint32_t i = 0; i < p->drafts.n; i++) {
        struct mst_draft *draft = p->drafts.v[i];
        struct mst_doc *map =
            mst_doc_at(a, draft->pod, label ? "metadata.labels" : "metadata.annotations",
                       MST_OBJECT);
        mst_doc_set_str(a, map, label ? label : annotation, group->name);
        draft->set.objects[MST_SET_FOREIGN_GROUP] = manifest;
        draft->set.group_annotation = annotation;
    }
}

void mst_plan_kai_annotation(struct mst_planner *p)
{
    if (p->failed || p->drafts.n != 1 ||
        mst_owner_kind(p->self.api_version, p->self.kind) != MST_KIND_JOB)
        return;
    const struct mst_value *job = p->plan->source, *template = p->drafts.v[0]->set.template;
    const struct mst_str text = mst_manifest_annotation(job, MST_ANN_KAI_MINIMUM);
    int64_t min;
    if (!text.n || !mst_str_is(mst_value_text(template, "spec.schedulerName"), "kai-scheduler") ||
        mst_manifest_annotation(template, systems[MST_GROUP_KAI].annotation).n)
        return;
    if (!mst_str_int64(text, &min) || min < 1 || min > INT32_MAX) {
        mst_plan_warn(p, mst_value_at(job, "metadata.annotations"),
                      "KAI's batch-min-member must be a count, such as \"4\"");
        return;
    }
    const struct mst_group_draft group =
        mst_plan_foreign_group(p, MST_GROUP_KAI,
                               mst_arena_printf(p->arena, "pg-%.*s-%.*s", MST_ARG(p->self.name),
                                                MST_ARG(p->self.uid)),
                               (uint64_t)min);
    const struct mst_value *queue =
        mst_value_get(mst_value_at(job, "metadata.labels"), "kai.scheduler/queue");
    mst_plan_foreign_text(p, &group, "queue", mst_value_text(queue, ""));
    mst_plan_foreign_join(p, &group);
}
