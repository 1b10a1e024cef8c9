/*
 * job_fields.c - see job_fields.h.
 *
 * Source: kubernetes v1.37 batch/v1. A failure rule's `name` is of v1.38.
 */
#include "controllers/job_fields.h"

#include "codec/doc.h"

static void visit(struct mst_job_visitor visitor, const struct mst_value *v, const char *fields)
{
    if (v && v->type == MST_OBJECT)
        visitor.visit(visitor.ctx, v, fields);
}

static const struct mst_value *list_at(const struct mst_value *v, const char *path)
{
    static const struct mst_value empty = { .type = MST_ARRAY, .span = 1 };
    v = mst_value_at(v, path);
    return v && v->type == MST_ARRAY ? v : &empty;
}

void mst_job_visit_policies(const struct mst_value *spec, struct mst_job_visitor visitor)
{
    const struct mst_value *failure_rules = list_at(spec, "podFailurePolicy.rules");
    const struct mst_value *success_rules = list_at(spec, "successPolicy.rules");
    visit(visitor, mst_value_at(spec, "podFailurePolicy"), "rules");
    MST_EACH_ELEMENT (rule, failure_rules) {
        const struct mst_value *patterns = list_at(rule, "onPodConditions");
        visit(visitor, rule, "action onExitCodes onPodConditions name");
        visit(visitor, mst_value_at(rule, "onExitCodes"), "containerName operator values");
        MST_EACH_ELEMENT (pattern, patterns)
            visit(visitor, pattern, "type status");
    }
    visit(visitor, mst_value_at(spec, "successPolicy"), "rules");
    MST_EACH_ELEMENT (rule, success_rules)
        visit(visitor, rule, "succeededIndexes succeededCount");
}
