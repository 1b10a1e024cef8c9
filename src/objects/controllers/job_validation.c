/*
 * job_validation.c - the rules by which an API server refuses a new Job.
 *
 * Invariants: a stored workload is exempt, since its server may be of another version.
 * Not here:   the pod template (manifest/workload_check.c) and spec.scheduling (plan_groups.c).
 * Source:     kubernetes v1.37 pkg/apis/batch/validation, and the defaults of pkg/apis/batch/v1.
 */
#include "api/names.h"
#include "api/unmodelled.h"
#include "controllers/job_prerequisites.h"
#include "controllers/plan_internal.h"

enum {
    RULES_MAX = 20,
    PATTERNS_MAX = 20,
    EXIT_CODES_MAX = 255,
    INDEX_TEXT_MAX = 65536,
    INDEXES_MAX = 100000,      /* that run at once, or that may fail */
    FEWER_INDEXES_MAX = 10000, /* the same, with retries per index for over INDEXES_MAX in all */
    MANAGER_NAME_MAX = 63,
    JOB_NAME_MAX = 63,
    CRON_JOB_NAME_MAX = 52,
};

#define REFUSE(c, at, field, ...)                                                                  \
    mst_plan_fail((c)->p, at, field, mst_arena_printf(&(c)->p->scratch, __VA_ARGS__))

struct check {
    struct mst_planner *p;
    const struct mst_job *job;
    const struct mst_value *spec;
    const struct mst_pod_set *set; /* with the defaults applied */
};

/* A field that has a default may be absent, but not empty. */
static void check_choice(const struct check *c, const char *field, const char *words)
{
    if (mst_value_at(c->spec, field))
        (void)mst_plan_choice(c->p, c->spec, field, words);
}

static void check_length(const struct check *c, const struct mst_value *list, uint32_t max)
{
    if (list->n > max)
        REFUSE(c, list, NULL, "Too many: %u: keep at most %u", list->n, max);
}

/* YAML takes True and 0 for other types. */
static struct mst_str quoted_text(const struct check *c, const struct mst_value *object,
                                  const char *field)
{
    const struct mst_value *v = mst_value_at(object, field);
    if (v && (v->type == MST_NUMBER || v->type == MST_TRUE || v->type == MST_FALSE))
        REFUSE(c, v, NULL, "expected string, got %s: put it in quotes", mst_value_type_name(v));
    return mst_plan_text(c->p, object, field);
}

/* ---- completion mode and limits ---- */

static void check_seconds(const struct check *c, const char *field)
{
    const struct mst_value *v = mst_plan_get(c->p, c->spec, field, MST_NUMBER);
    if (mst_value_int_at(v, "", 0) < 0)
        REFUSE(c, v, NULL, "Invalid value: give 0 or more seconds, or remove this field");
}

static void check_not_indexed(const struct check *c)
{
    static const char *const fields[] = { "backoffLimitPerIndex", "maxFailedIndexes",
                                          "successPolicy" };
    const char *more = mst_value_at(c->spec, "completions") ? "" : " and completions";
    for (size_t i = 0; i < MST_COUNT(fields); i++) {
        const struct mst_value *v = mst_value_at(c->spec, fields[i]);
        if (v)
            REFUSE(c, v, NULL, "Invalid value: needs completionMode: Indexed%s", more);
    }
}

static void check_at_most(const struct check *c, const char *field, uint32_t max, const char *why)
{
    const int64_t n = mst_value_int_at(c->spec, field, 0);
    if (n > max)
        REFUSE(c, mst_value_at(c->spec, field), NULL, "Invalid value: %lld: must be at most %u, %s",
               (long long)n, max, why);
}

static void check_index_limits(const struct check *c)
{
    const struct mst_value *failed_max = mst_value_at(c->spec, "maxFailedIndexes");
    const bool per_index = c->set->backoff_limit_per_index.set;
    if (failed_max && !per_index)
        REFUSE(c, failed_max, NULL,
               "Invalid value: add backoffLimitPerIndex, or remove this field");
    if (per_index && c->set->total > INDEXES_MAX) {
        const char *why = "given backoffLimitPerIndex and so many completions";
        if (!failed_max)
            REFUSE(c, c->spec, "maxFailedIndexes", "Required value: set it to at most %d, %s",
                   FEWER_INDEXES_MAX, why);
        check_at_most(c, "maxFailedIndexes", FEWER_INDEXES_MAX, why);
        check_at_most(c, "parallelism", FEWER_INDEXES_MAX, why);
    }
    check_at_most(c, "maxFailedIndexes", c->set->total, "the number of completions");
    check_at_most(c, "parallelism", INDEXES_MAX, "given completionMode: Indexed");
}

/* Only a Job without parallelism gets a default for completions, and no CronJob does. */
static void check_completions(const struct check *c)
{
    if (c->job->in_job_set || mst_value_at(c->spec, "completions"))
        return;
    if (c->job->in_cron_job || mst_value_at(c->spec, "parallelism"))
        REFUSE(c, c->spec, "completions",
               "Required value: set it to the number of indexes, given completionMode: Indexed");
}

/* ---- podFailurePolicy ---- */

static bool has_container(const struct check *c, const char *path, struct mst_str name)
{
    const struct mst_value *containers = mst_plan_list(c->p, c->set->template, path);
    MST_EACH_ELEMENT (container, containers)
        if (mst_str_eq(mst_value_text(container, "name"), name))
            return true;
    return false;
}

static void check_container_name(const struct check *c, const struct mst_value *codes)
{
    const struct mst_value *v = mst_plan_get(c->p, codes, "containerName", MST_STRING);
    if (!v)
        return;
    const struct mst_str name = mst_value_str(v);
    if (!has_container(c, "spec.containers", name) &&
        !has_container(c, "spec.initContainers", name))
        REFUSE(c, v, NULL,
               "Invalid value: \"%.*s\": name a container of the template, or remove this field",
               MST_ARG(name));
}

static void check_exit_codes(const struct check *c, const struct mst_value *codes)
{
    const bool selects = mst_str_is(mst_plan_choice(c->p, codes, "operator", "In NotIn"), "In");
    const struct mst_value *values = mst_plan_list(c->p, codes, "values");
    check_container_name(c, codes);
    check_length(c, values, EXIT_CODES_MAX);
    if (!values->n)
        REFUSE(c, codes, "values", "Required value: list at least one exit code");
    int64_t previous = INT64_MIN;
    MST_EACH_ELEMENT (value, values) {
        const int64_t code = mst_value_int_at(value, "", INT64_MIN);
        if (code < INT32_MIN || code > INT32_MAX)
            REFUSE(c, value, NULL, "Invalid value: write a 32-bit integer, without quotes");
        else if (selects && !code)
            REFUSE(c, value, NULL, "Invalid value: 0: remove it, since it is never a failure");
        else if (code <= previous)
            REFUSE(c, value, NULL, "Invalid value: %lld: list each code once, in ascending order",
                   (long long)code);
        previous = code;
    }
}

static void check_pattern(const struct check *c, const struct mst_value *pattern)
{
    const struct mst_str type = mst_plan_text(c->p, pattern, "type");
    if (!mst_name_ok(MST_NAME_LABEL_KEY, type))
        REFUSE(c, pattern, "type",
               "Invalid value: \"%.*s\": name a pod condition, such as DisruptionTarget",
               MST_ARG(type));
    if (quoted_text(c, pattern, "status").n) /* The default is True. */
        (void)mst_plan_choice(c->p, pattern, "status", "True False Unknown");
}

static void check_failure_rule(const struct check *c, const struct mst_value *rule)
{
    const struct mst_str action =
        mst_plan_choice(c->p, rule, "action", "Count FailIndex FailJob Ignore");
    const struct mst_value *codes = mst_plan_get(c->p, rule, "onExitCodes", MST_OBJECT);
    const struct mst_value *patterns = mst_plan_list(c->p, rule, "onPodConditions");
    if (mst_str_is(action, "FailIndex") && !c->set->backoff_limit_per_index.set)
        REFUSE(c, mst_value_at(rule, "action"), NULL,
               "Invalid value: FailIndex needs an Indexed Job with backoffLimitPerIndex; add that, "
               "or write FailJob");
    if (!codes && !patterns->n)
        REFUSE(c, rule, NULL, "Required value: add onExitCodes or onPodConditions");
    if (codes && patterns->n)
        REFUSE(c, rule, NULL, "Invalid value: give onExitCodes and onPodConditions a rule each");
    if (codes)
        check_exit_codes(c, codes);
    check_length(c, patterns, PATTERNS_MAX);
    MST_EACH_ELEMENT (pattern, patterns)
        check_pattern(c, pattern);
}

static void check_failure_policy(const struct check *c)
{
    const struct mst_value *policy = mst_plan_get(c->p, c->spec, "podFailurePolicy", MST_OBJECT);
    const struct mst_value *replacement = mst_value_at(c->spec, "podReplacementPolicy");
    if (!policy)
        return;
    if (!mst_str_is(mst_value_text(c->set->template, "spec.restartPolicy"), "Never"))
        REFUSE(c, mst_value_at(c->set->template, "spec"), "restartPolicy",
               "Invalid value: a podFailurePolicy needs restartPolicy: Never");
    if (replacement && !mst_str_is(mst_value_text(replacement, ""), "Failed"))
        REFUSE(c, replacement, NULL,
               "Invalid value: a podFailurePolicy needs podReplacementPolicy: Failed");
    const struct mst_value *rules = mst_plan_list(c->p, policy, "rules");
    check_length(c, rules, RULES_MAX);
    MST_EACH_ELEMENT (rule, rules)
        check_failure_rule(c, rule);
}

/* ---- successPolicy ---- */

/* Returns how many indexes the list has. */
static uint32_t check_indexes(const struct check *c, const struct mst_value *list)
{
    const struct mst_str text = quoted_text(c, list, "");
    struct mst_success_rule rule = { 0 };
    if (text.n > INDEX_TEXT_MAX)
        REFUSE(c, list, NULL, "Too long: keep at most %d bytes, with ranges such as \"3-5\"",
               INDEX_TEXT_MAX);
    else if (text.n && !mst_plan_read_indexes(&c->p->scratch, text, c->set->total, &rule))
        REFUSE(c, list, NULL,
               "Invalid value: \"%.*s\": must list indexes below %u in ascending order, in the "
               "form \"0,3-5\"",
               MST_ARG(text), c->set->total);
    return rule.count;
}

static void check_success_rule(const struct check *c, const struct mst_value *rule)
{
    const struct mst_value *list = mst_value_at(rule, "succeededIndexes");
    const uint32_t count = mst_plan_count(c->p, rule, "succeededCount", 0);
    const uint32_t indexes = list ? check_indexes(c, list) : c->set->total;
    if (!list && !mst_value_at(rule, "succeededCount"))
        REFUSE(c, rule, NULL, "Required value: add succeededIndexes or succeededCount");
    if (count > indexes)
        REFUSE(c, rule, "succeededCount",
               "Invalid value: %u: must be at most %u, the number of indexes", count, indexes);
}

static void check_success_policy(const struct check *c)
{
    const struct mst_value *policy = mst_plan_get(c->p, c->spec, "successPolicy", MST_OBJECT);
    const struct mst_value *rules = mst_plan_list(c->p, policy, "rules");
    if (policy && !rules->n)
        REFUSE(c, policy, "rules", "Required value: add a rule, or remove the successPolicy");
    check_length(c, rules, RULES_MAX);
    MST_EACH_ELEMENT (rule, rules)
        check_success_rule(c, rule);
}

/* ---- other fields ---- */

static void check_restart_policy(const struct check *c)
{
    const struct mst_value *pod = mst_value_at(c->set->template, "spec");
    const bool has_default = c->job->in_job_set && !mst_plan_text(c->p, pod, "restartPolicy").n;
    if (!has_default)
        (void)mst_plan_choice(c->p, pod, "restartPolicy", "OnFailure Never");
}

static void check_manual_selector(const struct check *c, const struct mst_value *wanted)
{
    const struct mst_value *labels = mst_plan_map(c->p, c->set->template, "metadata.labels");
    if (!mst_value_at(c->spec, "selector"))
        REFUSE(c, c->spec, "selector", "Required value: add it, or remove manualSelector");
    MST_EACH_MEMBER (key, wanted)
        if (!mst_value_equal(mst_value_member(labels, mst_value_str(key)), key + 1))
            REFUSE(c, key + 1, NULL, "Invalid value: give the pod template the same label");
}

static void check_selector(const struct check *c)
{
    static const char generated[] =
        "job-name controller-uid " MST_JOB_NAME_LABEL " batch.kubernetes.io/controller-uid";
    const struct mst_value *wanted = mst_plan_map(c->p, c->spec, "selector.matchLabels");
    const bool manual = mst_plan_flag(c->p, c->spec, "manualSelector");
    if (c->job->in_cron_job && (manual || mst_value_at(c->spec, "selector")))
        REFUSE(c, c->spec, manual ? "manualSelector" : "selector",
               "Invalid value: remove selector and manualSelector from a CronJob");
    if (manual) {
        check_manual_selector(c, wanted);
        return;
    }
    MST_EACH_MEMBER (key, wanted)
        if (!mst_word_in(mst_value_str(key), generated))
            REFUSE(c, c->spec, "selector", "Invalid value: remove it, since a Job gets its own");
}

static bool is_manager_name(struct mst_str name)
{
    const char *slash = memchr(name.p, '/', name.n);
    if (!slash || name.n > MANAGER_NAME_MAX)
        return false;
    const struct mst_str domain = { name.p, (size_t)(slash - name.p) };
    return mst_name_ok(MST_NAME_SUBDOMAIN, domain) && domain.n + 1 < name.n;
}

static void check_manager(const struct check *c)
{
    const struct mst_value *manager = mst_value_at(c->spec, "managedBy");
    if (manager && !is_manager_name(mst_plan_text(c->p, manager, "")))
        REFUSE(c, manager, NULL, "Invalid value: write DOMAIN/NAME, in at most %d characters",
               MANAGER_NAME_MAX);
}

static void check_name(const struct check *c)
{
    const struct mst_value *meta = mst_value_at(c->p->plan->source, "metadata");
    const struct mst_str name = c->p->self.name;
    const bool own_name = !c->job->in_cron_job;
    const bool indexed = c->set->identity == MST_PODS_INDEXED && c->set->total;
    if (own_name && indexed && !mst_job_name_takes_indexes(name, c->set->total))
        REFUSE(c, meta, "name",
               "Invalid value: an Indexed Job needs a name of at most %u characters, without dots",
               mst_job_indexed_name_max(c->set->total));
    const uint32_t max = own_name ? JOB_NAME_MAX : CRON_JOB_NAME_MAX;
    if (name.n > max && !mst_plan_flag(c->p, c->spec, "manualSelector"))
        REFUSE(c, meta, "name", "Too long: keep at most %u characters", max);
}

static void warn_of_fields(void *ctx, const struct mst_value *object, const char *fields)
{
    mst_plan_fields(ctx, object, fields);
}

void mst_plan_validate_job(struct mst_planner *p, const struct mst_job *job,
                           const struct mst_pod_set *set)
{
    const struct check c = { p, job, mst_value_at(job->manifest, "spec"), set };
    if (p->failed || p->plan->head.meta.resource_version.n)
        return;
    mst_job_visit_policies(c.spec, (struct mst_job_visitor){ warn_of_fields, p });
    check_choice(&c, "completionMode", "NonIndexed Indexed");
    if (set->identity == MST_PODS_INDEXED) {
        check_completions(&c);
        check_index_limits(&c);
        check_success_policy(&c);
    } else {
        check_not_indexed(&c);
    }
    /* The failure policy narrows the next two choices, so its remedy comes first. */
    check_failure_policy(&c);
    check_choice(&c, "podReplacementPolicy", "TerminatingOrFailed Failed");
    check_restart_policy(&c);
    check_seconds(&c, "activeDeadlineSeconds");
    check_seconds(&c, "ttlSecondsAfterFinished");
    check_manager(&c);
    if (job->in_job_set) /* JobSet names its Jobs, and adds labels that a selector may rely on. */
        return;
    check_name(&c);
    check_selector(&c);
}
