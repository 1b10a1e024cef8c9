/*
 * doctor_fields.c - the unknown fields of a new Job, which kubectl's strict validation refuses.
 *
 * Other commands only warn of them, as a server does for other clients.
 */
#include "api/unmodelled.h"
#include "codec/doc.h"
#include "controllers/job_fields.h"
#include "inspect/doctor_internal.h"
#include "manifest/workloads.h"

enum { TYPOS_MAX = 2 };

struct search {
    struct doctor *d;
    const struct mst_workload_doc *workload;
};

static struct mst_str remedy_for(struct doctor *d, struct mst_str name, const char *fields)
{
    while (*fields) {
        const struct mst_str field = { fields, strcspn(fields, " ") };
        if (mst_edit_distance(name, field, TYPOS_MAX) <= TYPOS_MAX)
            return TEXT(d, "write %.*s", MST_ARG(field));
        fields += field.n + (fields[field.n] == ' ');
    }
    return MST_STR("remove it, or move it to the level where it belongs");
}

static void check_object(void *ctx, const struct mst_value *object, const char *fields)
{
    const struct search *s = ctx;
    struct doctor *d = s->d;
    const struct mst_plan *plan = &s->workload->plan;
    MST_EACH_MEMBER (key, object) {
        const struct mst_str name = mst_value_str(key);
        if (mst_word_in(name, fields))
            continue;
        const struct mst_str path = mst_plan_path(plan, object, &d->out->arena);
        const struct mst_str message =
            TEXT(d, "kubectl refuses the unknown field %.*s.%.*s (%.*s:%u)", MST_ARG(path),
                 MST_ARG(name), MST_ARG(s->workload->file), key->line);
        const struct mst_str label = mst_workload_label(d->cluster->syms, plan, &d->out->arena);
        mst_findings_add(d->out, (struct mst_finding){ MST_FINDING_BLOCKER, "unknown-field", label,
                                                       message, remedy_for(d, name, fields) });
    }
}

static void check_spec(struct search *s, const struct mst_value *spec)
{
    if (!spec || spec->type != MST_OBJECT)
        return;
    check_object(s, spec, MST_JOB_FIELDS);
    mst_job_visit_policies(spec, (struct mst_job_visitor){ check_object, s });
}

static void check_workload(struct search *s)
{
    const struct mst_plan *plan = &s->workload->plan;
    const struct mst_str kind = mst_workload_title(plan->kind);
    const struct mst_value *roles = mst_value_at(plan->source, "spec.replicatedJobs");
    if (mst_str_is(kind, "Job")) {
        check_spec(s, mst_value_at(plan->source, "spec"));
    } else if (mst_str_is(kind, "CronJob")) {
        check_spec(s, mst_value_at(plan->source, "spec.jobTemplate.spec"));
    } else if (roles && roles->type == MST_ARRAY) {
        MST_EACH_ELEMENT (role, roles)
            check_spec(s, mst_value_at(role, "template.spec"));
    }
}

void mst_doctor_check_fields(struct doctor *d)
{
    MST_EACH_ITEM (workload, d->run->server.scenario->workloads) {
        const bool stored = workload->plan.head.meta.resource_version.n;
        if (!stored && is_plan_named(d, &workload->plan))
            check_workload(&(struct search){ d, workload });
    }
}
