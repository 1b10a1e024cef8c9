/*
 * job_prerequisites.c - see job_prerequisites.h.
 */
#include "controllers/job_prerequisites.h"

#include "codec/doc.h"

enum { HOSTNAME_MAX = 63 };

uint32_t mst_job_indexed_name_max(uint32_t completions)
{
    uint32_t suffix = sizeof("-0") - 1;
    for (uint32_t last = MST_MAX(completions, 1U) - 1; last >= 10; last /= 10)
        suffix++;
    return HOSTNAME_MAX - suffix;
}

bool mst_job_name_takes_indexes(struct mst_str name, uint32_t completions)
{
    return name.n <= mst_job_indexed_name_max(completions) && !mst_str_contains(name, ".");
}

void mst_job_prerequisites_add(struct mst_job_prerequisites *missing, const struct mst_plan *plan)
{
    const struct mst_value *template = mst_value_at(plan->source, "spec.jobTemplate");
    const struct mst_value *spec = mst_value_at(template ? template : plan->source, "spec");
    if (!plan->sets.n || mst_value_at(spec, "template") != plan->sets.v->template)
        return;
    const uint32_t total = plan->sets.v->total;
    missing->completions |= !mst_value_at(spec, "completions");
    missing->replacement_policy |=
        mst_str_is(mst_value_text(spec, "podReplacementPolicy"), "TerminatingOrFailed");
    if (mst_job_name_takes_indexes(plan->head.meta.name, total))
        return;
    const uint32_t max = mst_job_indexed_name_max(total);
    missing->name_max = missing->name_max ? MST_MIN(missing->name_max, max) : max;
}

struct mst_str mst_job_prerequisites_text(struct mst_job_prerequisites missing,
                                          struct mst_arena *arena)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_text(&text, "; that takes restartPolicy: Never");
    if (missing.completions)
        mst_buf_text(&text, ", a number of completions");
    if (missing.replacement_policy)
        mst_buf_text(&text, ", podReplacementPolicy: Failed");
    if (missing.name_max)
        mst_buf_printf(&text, ", a name of at most %u characters without dots", missing.name_max);
    return mst_arena_printf(arena, "%.*s", MST_ARG(text));
}
