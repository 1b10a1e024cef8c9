/*
 * plan_job.c - the pods of a Job, and a CronJob as one run.
 *
 * Source: spec/api.md 9; kubernetes v1.37 pkg/controller/job, pkg/registry/batch/job.
 */
#include "api/unmodelled.h"
#include "controllers/failure_rules.h"
#include "controllers/plan_internal.h"

enum { BACKOFF_LIMIT = 6 };

void mst_plan_as_job(struct mst_planner *p, struct mst_draft *draft, const struct mst_owner *job)
{
    const struct mst_var vars[] = { { "name", job->name }, { "uid", job->uid }, { 0 } };
    mst_plan_label(p, draft,
                   "batch.kubernetes.io/controller-uid={uid}," MST_JOB_NAME_LABEL "={name},"
                   "controller-uid={uid},job-name={name}",
                   vars);
    draft->set.job = true;
    draft->set.backoff_limit = BACKOFF_LIMIT;
}

/* Reading a field through the planner reports a wrong type. */
static void check_rule_types(struct mst_planner *p, const struct mst_value *rules)
{
    MST_EACH_ELEMENT (rule, rules) {
        const struct mst_value *patterns = mst_plan_get(p, rule, "onPodConditions", MST_ARRAY);
        (void)mst_plan_text(p, rule, "action");
        if (!patterns)
            continue;
        MST_EACH_ELEMENT (pattern, patterns) {
            (void)mst_plan_text(p, pattern, "type");
            (void)mst_plan_text(p, pattern, "status");
        }
    }
}

static void read_failure_policy(struct mst_planner *p, const struct mst_value *spec,
                                struct mst_pod_set *set)
{
    const struct mst_value *rules = mst_plan_get(p, spec, "podFailurePolicy.rules", MST_ARRAY);
    const uint32_t per_index = mst_plan_count(p, spec, "backoffLimitPerIndex", UINT32_MAX);
    set->job = true;
    set->backoff_limit_per_index = (struct mst_opt_int){ per_index, per_index != UINT32_MAX };
    set->backoff_limit = mst_plan_count(p, spec, "backoffLimit",
                                        per_index != UINT32_MAX ? INT32_MAX : BACKOFF_LIMIT);
    set->failed_indexes_max = mst_plan_count(p, spec, "maxFailedIndexes", UINT32_MAX);
    if (set->failed_indexes_max != UINT32_MAX && per_index == UINT32_MAX)
        mst_plan_fail(p, spec, "maxFailedIndexes",
                      MST_STR("Invalid value: add backoffLimitPerIndex, or remove this field"));
    set->await_removal =
        mst_plan_either(p, spec, "podReplacementPolicy", "TerminatingOrFailed", "Failed") || rules;
    set->failure_rules = rules;
    if (rules)
        check_rule_types(p, rules);
    set->on_disruption = mst_failure_action_for(rules, (struct mst_pod_exit){ .disrupted = true });
}

static void read_completions(struct mst_planner *p, const struct mst_job *job,
                             const struct mst_value *spec, struct mst_pod_set *set)
{
    const bool indexed = job->in_job_set
                             ? !mst_plan_either(p, spec, "completionMode", "Indexed", "NonIndexed")
                             : mst_plan_either(p, spec, "completionMode", "NonIndexed", "Indexed");
    set->total = mst_plan_count(p, spec, "completions", set->parallelism);
    set->work_queue = mst_plan_get(p, spec, "parallelism", MST_NUMBER) &&
                      !mst_plan_get(p, spec, "completions", MST_NUMBER);
    if (!indexed)
        return;
    if (set->work_queue && !job->in_job_set)
        mst_plan_fail(p, spec, "completions",
                      MST_STR("Required value: when completion mode is Indexed"));
    set->work_queue = false;
    set->identity = MST_PODS_INDEXED;
    set->pod_labels = set->pod_annotations = MST_JOB_INDEX "={index}";
}

struct mst_draft *mst_plan_add_job(struct mst_planner *p, const struct mst_job *job)
{
    const struct mst_value *spec = mst_plan_require(p, job->manifest, "spec", MST_OBJECT);
    const struct mst_value *template = mst_plan_require(p, spec, "template", MST_OBJECT);
    struct mst_draft *draft =
        mst_plan_add(p, template, &job->id, mst_plan_count(p, spec, "parallelism", 1));
    if (!mst_plan_flag(p, spec, "manualSelector"))
        mst_plan_as_job(p, draft, &job->id);
    read_completions(p, job, spec, &draft->set);
    read_failure_policy(p, spec, &draft->set);
    draft->set.failures_used = mst_plan_count(p, job->manifest, "status.failed", 0);
    mst_plan_job_success(p, spec, &draft->set);
    if (mst_plan_text(p, template, "spec.restartPolicy").n)
        (void)mst_plan_either(p, template, "spec.restartPolicy", "OnFailure", "Never");
    else if (job->in_job_set)
        mst_doc_at(&p->scratch, draft->pod, "spec.restartPolicy", MST_STRING)->text =
            MST_STR("OnFailure");
    else
        mst_plan_fail(p, template, "spec.restartPolicy",
                      MST_STR("Required value: valid values: \"OnFailure\", \"Never\""));
    if (!p->failed)
        mst_plan_job_group(p, job, draft);
    return draft;
}

void mst_plan_job(struct mst_planner *p)
{
    const struct mst_job job = { .id = p->self,
                                 .parent = mst_controlling_owner(&p->plan->head.meta),
                                 .manifest = p->plan->source };
    p->plan->suspended = mst_plan_flag(p, p->spec, "suspend");
    mst_plan_add_job(p, &job);
    mst_plan_owner(p, &job.id, job.manifest);
}

void mst_plan_cron_job(struct mst_planner *p)
{
    const struct mst_str name = mst_arena_printf(p->arena, "%.*s-%lld", MST_ARG(p->self.name),
                                                 (long long)(p->options->now_s / 60));
    const struct mst_job job = {
        .id = mst_plan_child(p, "batch/v1", "Job", name),
        .parent = &p->self,
        .manifest = mst_plan_require(p, p->spec, "jobTemplate", MST_OBJECT),
    };
    mst_plan_fields(p, mst_value_at(job.manifest, "spec"), MST_JOB_FIELDS);
    p->plan->suspended =
        mst_plan_flag(p, p->spec, "suspend") || mst_plan_flag(p, job.manifest, "spec.suspend");
    mst_plan_add_job(p, &job);
    mst_plan_owner(p, &job.id, job.manifest);
}
