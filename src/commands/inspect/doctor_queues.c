/*
 * doctor_queues.c - amounts of team queues that count nothing, and accelerators that none counts.
 */
#include "inspect/doctor_internal.h"
#include "share/report.h"

void mst_doctor_check_amounts(struct doctor *d)
{
    const mst_share_gaps gaps = mst_share_find_gaps(d->run->engine, &d->out->arena);
    for (uint32_t i = 0; i < gaps.n; i++)
        mst_findings_add(d->out,
                         (struct mst_finding){ MST_FINDING_WARNING, "queue", MST_STR("team queues"),
                                               gaps.v[i].message, gaps.v[i].remedy });
}
