/*
 * plan_volcano.c - Volcano's Job: a pod set per task, and the PodGroup that its controller creates.
 *
 * Source: Volcano v1.15.1, pkg/controllers/job and pkg/webhooks/admission/jobs.
 */
#include <stdlib.h>

#include "adapters/inference.h"
#include "api/unmodelled.h"
#include "base/map.h"
#include "controllers/plan_internal.h"

#define V MST_VOLCANO_PREFIX
#define TASK_INDEX V "task-index={index}"
#define COMMON V "job-name={name}," V "task-spec={task}," V "queue-name={queue}"

/* Element i describes set i of the plan. */
struct task {
    const struct mst_value *source, *partitions;
    struct mst_str name;
    uint32_t replicas, min;
    uint32_t dependents;
};

struct volcano_job {
    struct task *tasks;
    uint32_t count;
    struct mst_map numbers; /* name -> index */
    struct mst_str queue, scheduler;
};

static struct mst_str text_or(struct mst_planner *p, const char *field, const char *fallback)
{
    const struct mst_str text = mst_plan_text(p, p->spec, field);
    return text.n ? text : mst_str_of(fallback);
}

/* ---- tasks ---- */

/* Returns the pods of minPartitions; 0 if that is not set. */
static uint64_t read_partitions(struct mst_planner *p, const struct task *task)
{
    const struct mst_value *policy = task->partitions;
    const uint64_t size = mst_plan_count(p, policy, "partitionSize", 0);
    const uint64_t pods = size * mst_plan_count(p, policy, "totalPartitions", 0);
    mst_plan_fields(p, policy, "totalPartitions partitionSize networkTopology minPartitions");
    if (policy && (!pods || pods != task->replicas))
        mst_plan_fail(p, policy, NULL,
                      mst_arena_printf(&p->scratch,
                                       "Invalid value: totalPartitions times partitionSize is "
                                       "%llu; it must be positive and equal replicas (%u)",
                                       (unsigned long long)pods, task->replicas));
    return size * mst_plan_count(p, policy, "minPartitions", 0);
}

static struct task read_task(struct mst_planner *p, const struct mst_value *source, uint32_t number)
{
    struct task task = { .source = source, .name = mst_plan_text(p, source, "name") };
    task.replicas = mst_plan_count(p, source, "replicas", 0);
    task.partitions = mst_plan_get(p, source, "partitionPolicy", MST_OBJECT);
    mst_plan_fields(p, source,
                    "name replicas minAvailable template policies topologyPolicy maxRetry "
                    "dependsOn partitionPolicy");
    if (!task.name.n)
        task.name = mst_arena_printf(p->arena, "default%u", number);
    (void)mst_plan_within_limit(p, mst_value_get(source, "replicas"), task.replicas);
    const uint64_t partitioned = read_partitions(p, &task);
    if (partitioned > task.replicas)
        mst_plan_fail(p, task.partitions, "minPartitions",
                      MST_STR("Invalid value: must not be greater than totalPartitions"));
    task.min = mst_plan_count(p, source, "minAvailable",
                              partitioned ? (uint32_t)partitioned : task.replicas);
    if (task.min > task.replicas)
        mst_plan_fail(p, source, "minAvailable",
                      mst_arena_printf(&p->scratch,
                                       "Invalid value: %u: must not be greater than replicas (%u)",
                                       task.min, task.replicas));
    if (!p->failed && !mst_value_at(source, "replicas"))
        mst_plan_warn(p, source, "has no pods, because replicas is 0 by default");
    return task;
}

/* The action of the first policy for an evicted pod, or an absent span. */
static struct mst_str eviction_action(struct mst_planner *p, const struct mst_value *owner)
{
    const struct mst_value *policies = mst_plan_list(p, owner, "policies");
    MST_EACH_ELEMENT (policy, policies) {
        const struct mst_value *events = mst_plan_list(p, policy, "events");
        bool matches = mst_word_in(mst_plan_text(p, policy, "event"), "PodEvicted *");
        MST_EACH_ELEMENT (event, events)
            matches |= mst_word_in(mst_plan_text(p, event, ""), "PodEvicted *");
        if (matches)
            return mst_plan_text(p, policy, "action");
    }
    return MST_STR_NONE;
}

static void read_policies(struct mst_planner *p, const struct volcano_job *job, uint32_t number)
{
    struct mst_pod_set *set = &p->drafts.v[number]->set;
    struct mst_str action = eviction_action(p, job->tasks[number].source);
    if (!action.p)
        action = eviction_action(p, p->spec);
    if (mst_str_is(action, "RestartJob")) {
        set->restart_count = job->count;
    } else if (mst_str_is(action, "RestartTask")) {
        set->restart_first = number;
        set->restart_count = 1;
    } else if (mst_word_in(action, "AbortJob TerminateJob")) {
        set->job = true;
        set->failure = "failed: it lost a pod, and its policy for PodEvicted ends it";
    }
}

static void default_field(struct mst_planner *p, struct mst_draft *draft, const char *path,
                          struct mst_str value)
{
    if (value.n && !mst_plan_text(p, draft->set.template, path).n)
        mst_doc_at(&p->scratch, draft->pod, path, MST_STRING)->text = value;
}

static void add_task(struct mst_planner *p, const struct volcano_job *job, const struct task *task)
{
    const struct mst_var vars[] = {
        { "name", p->self.name },
        { "task", task->name },
        { "queue", job->queue },
        { "ns", p->ns },
        { "annotation", mst_manifest_annotation(p->plan->source, V "preemptable") },
        { "label", mst_manifest_label(p->plan->source, V "preemptable") },
        { 0 },
    };
    struct mst_draft *draft =
        mst_plan_add(p, mst_plan_require(p, task->source, "template", MST_OBJECT), &p->self,
                     task->replicas);
    mst_plan_role(p, draft, task->name);
    mst_plan_label(p, draft, COMMON "," V "job-namespace={ns}", vars);
    mst_plan_annotate(p, draft, COMMON, vars);
    if (mst_manifest_annotation(p->plan->source, V "preemptable").p)
        mst_plan_annotate(p, draft, V "preemptable={annotation}", vars);
    if (mst_manifest_label(p->plan->source, V "preemptable").p)
        mst_plan_label(p, draft, V "preemptable={label}", vars);
    default_field(p, draft, "spec.schedulerName", job->scheduler);
    default_field(p, draft, "spec.priorityClassName",
                  mst_plan_text(p, p->spec, "priorityClassName"));
    struct mst_pod_set *set = &draft->set;
    set->prefix =
        mst_arena_printf(p->arena, "%.*s-%.*s", MST_ARG(p->self.name), MST_ARG(task->name));
    set->identity = MST_PODS_ORDINAL;
    set->pod_labels = set->pod_annotations = TASK_INDEX;
    set->hosts = mst_plan_count(p, task->partitions, "partitionSize", 0);
    set->replica_prefix = set->prefix;
    if (set->hosts)
        set->pod_labels = TASK_INDEX "," V "partition-id={replica}";
}

/* ---- start order ---- */

static void read_dependencies(struct mst_planner *p, struct volcano_job *job, uint32_t number)
{
    const struct mst_value *source = job->tasks[number].source;
    const struct mst_value *names = mst_plan_list(p, source, "dependsOn.name");
    struct mst_pod_set *set = &p->drafts.v[number]->set;
    set->after_any = mst_plan_either(p, source, "dependsOn.iteration", "all", "any");
    set->after.v = MST_NEW_N(p->arena, struct mst_dependency, names->n);
    MST_EACH_ELEMENT (name, names) {
        const struct mst_str text = mst_plan_text(p, name, "");
        uint64_t other;
        if (!mst_map_get(&job->numbers, text, &other)) {
            mst_plan_fail(p, name, NULL,
                          mst_arena_printf(&p->scratch,
                                           "Invalid value: \"%.*s\": must name a task of the job",
                                           MST_ARG(text)));
            return;
        }
        struct task *on = &job->tasks[other];
        on->dependents++;
        set->after.v[set->after.n++] =
            (struct mst_dependency){ (uint32_t)other, 1, .spare = on->replicas - on->min };
    }
}

/* Removes tasks without dependents until none is left; any that remain imply a cycle. */
static void refuse_cycles(struct mst_planner *p, struct volcano_job *job)
{
    uint32_t *removed = MST_NEW_N(&p->scratch, uint32_t, job->count);
    uint32_t n = 0;
    for (uint32_t i = 0; i < job->count; i++)
        if (!job->tasks[i].dependents)
            removed[n++] = i;
    for (uint32_t i = 0; i < n; i++) {
        const mst_dependencies after = p->drafts.v[removed[i]]->set.after;
        for (uint32_t k = 0; k < after.n; k++)
            if (!--job->tasks[after.v[k].first].dependents)
                removed[n++] = after.v[k].first;
    }
    if (n < job->count)
        mst_plan_fail(p, mst_value_get(p->spec, "tasks"), NULL,
                      MST_STR("Invalid value: dependsOn forms a cycle; remove one of its names"));
}

/* ---- volumes ---- */

static void add_volumes(struct mst_planner *p)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_value *volumes = mst_plan_list(p, p->spec, "volumes");
    uint32_t number = 0;
    if (!mst_plan_claims_fit(p, volumes, volumes->n))
        return;
    MST_EACH_ELEMENT (volume, volumes) {
        const struct mst_value *spec = mst_plan_get(p, volume, "volumeClaim", MST_OBJECT);
        struct mst_str claim = mst_plan_text(p, volume, "volumeClaimName");
        mst_plan_fields(p, volume, "mountPath volumeClaimName volumeClaim");
        if (!claim.n == !spec)
            mst_plan_fail(p, volume, NULL,
                          MST_STR("Invalid value: set either volumeClaimName or volumeClaim"));
        if (p->failed)
            return;
        if (spec) {
            struct mst_doc *template = mst_doc_new(a, MST_OBJECT);
            claim = mst_arena_printf(p->arena, "%.*s-pvc-%u", MST_ARG(p->self.name), number);
            mst_doc_put(a, template, "spec", spec);
            mst_plan_add_claim(p, claim, mst_doc_tape(template, a));
        }
        const struct mst_str name = mst_arena_printf(p->arena, "job-volume-%u", number++);
        for (uint32_t i = 0; i < p->drafts.n; i++)
            mst_manifest_mount(a, p->drafts.v[i]->pod, name, claim);
    }
}

/* ---- the gang ---- */

static void add_subgroup_policy(struct mst_planner *p, struct mst_doc *spec,
                                const struct task *task)
{
    struct mst_arena *a = &p->scratch;
    struct mst_doc *policy =
        mst_doc_append(a, mst_doc_at(a, spec, "subGroupPolicy", MST_ARRAY), MST_OBJECT);
    mst_doc_set_str(a, policy, "name", task->name);
    mst_doc_put(a, policy, "subGroupSize", mst_value_get(task->partitions, "partitionSize"));
    mst_doc_put(a, policy, "minSubGroups", mst_value_get(task->partitions, "minPartitions"));
    mst_doc_put(a, policy, "networkTopology", mst_value_get(task->partitions, "networkTopology"));
    mst_doc_set_str(a, mst_doc_at(a, policy, "labelSelector.matchLabels", MST_OBJECT),
                    V "task-spec", task->name);
    mst_doc_append(a, mst_doc_at(a, policy, "matchLabelKeys", MST_ARRAY), MST_STRING)->text =
        MST_STR(V "partition-id");
}

/* minAvailable, or the sum of the tasks' minimums. Tasks that start later count too. */
static uint64_t minimum_of(struct mst_planner *p, const struct volcano_job *job)
{
    const uint64_t given = mst_plan_count(p, p->spec, "minAvailable", 0);
    uint64_t sum = 0, pods = 0, at_start = 0;
    for (uint32_t i = 0; i < job->count; i++) {
        sum += job->tasks[i].min;
        pods += job->tasks[i].replicas;
        at_start += p->drafts.v[i]->set.after.n ? 0 : job->tasks[i].replicas;
    }
    const uint64_t min = given ? given : sum;
    if (given > pods)
        mst_plan_fail(p, mst_value_get(p->spec, "minAvailable"), NULL,
                      mst_arena_printf(&p->scratch,
                                       "Invalid value: %llu: must not be greater than the "
                                       "replicas of all tasks (%llu)",
                                       (unsigned long long)given, (unsigned long long)pods));
    else if (min > at_start)
        mst_plan_warn(p, p->spec,
                      mst_arena_printf(&p->scratch,
                                       "the gang needs %llu pods, but dependsOn lets only %llu be "
                                       "created before it runs; set minAvailable to %llu",
                                       (unsigned long long)min, (unsigned long long)at_start,
                                       (unsigned long long)at_start)
                          .p);
    return min;
}

static void volcano_job_gang(struct mst_planner *p, const struct volcano_job *job)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_group_draft group =
        mst_plan_foreign_group(p, MST_GROUP_VOLCANO,
                               mst_arena_printf(p->arena, "%.*s-%.*s", MST_ARG(p->self.name),
                                                MST_ARG(p->self.uid)),
                               minimum_of(p, job));
    mst_plan_foreign_annotate(p, &group);
    mst_plan_foreign_text(p, &group, "queue", job->queue);
    mst_plan_foreign_text(p, &group, "priorityClassName",
                          mst_plan_text(p, p->spec, "priorityClassName"));
    mst_doc_put(a, group.manifest, "metadata.labels",
                mst_value_at(p->plan->source, "metadata.labels"));
    mst_doc_put(a, group.spec, "networkTopology",
                mst_plan_get(p, p->spec, "networkTopology", MST_OBJECT));
    struct mst_doc *roles = mst_doc_at(a, group.spec, "minTaskMember", MST_OBJECT);
    for (uint32_t i = 0; i < job->count; i++) {
        const struct task *task = &job->tasks[i];
        mst_doc_make(a, roles, task->name, MST_NUMBER)->text = mst_plan_number(p, task->min);
        if (task->partitions)
            add_subgroup_policy(p, group.spec, task);
    }
    mst_plan_foreign_join(p, &group);
}

void mst_plan_volcano_job(struct mst_planner *p)
{
    const struct mst_value *list = mst_plan_list(p, p->spec, "tasks");
    struct volcano_job job = { .tasks = MST_NEW_N(&p->scratch, struct task, list->n) };
    job.queue = text_or(p, "queue", "default");
    job.scheduler = text_or(p, "schedulerName", "volcano");
    p->plan->finished |= mst_word_in(mst_plan_text(p, p->plan->source, "status.state.phase"),
                                     "Completed Failed Terminated Aborted");
    if (!list->n)
        mst_plan_fail(p, p->spec, "tasks", MST_STR("Required value: at least one task"));
    MST_EACH_ELEMENT (source, list) {
        struct task *task = &job.tasks[job.count];
        *task = read_task(p, source, job.count);
        if (!mst_map_set(&job.numbers, task->name, job.count++))
            mst_plan_fail(p, source, "name",
                          mst_arena_printf(&p->scratch,
                                           "Duplicate value: \"%.*s\": rename one of the tasks",
                                           MST_ARG(task->name)));
        add_task(p, &job, task);
    }
    for (uint32_t i = 0; i < job.count && !p->failed; i++) {
        read_dependencies(p, &job, i);
        read_policies(p, &job, i);
    }
    refuse_cycles(p, &job);
    add_volumes(p);
    if (!p->failed)
        volcano_job_gang(p, &job);
    mst_map_done(&job.numbers);
}
