/*
 * doctor_fillers.c - the fillers that keep their nodes, because priority evicts nothing.
 */
#include "api/unmodelled.h"
#include "cluster/victims.h"
#include "inspect/doctor_internal.h"
#include "manifest/queue_maps.h"

void mst_doctor_check_fillers(struct doctor *d)
{
    const struct mst_cluster *c = d->cluster;
    const char *setting = mst_setting_against(c, MST_EVICTED_PRIORITY, &d->out->arena);
    if (!setting)
        return;
    const struct mst_str served = mst_served_scheduler_names(d->diagnosis.scenario, &d->out->arena);
    uint32_t count = 0, first = MST_ROW_NONE;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || p->deleting || p->placeholder || !mst_pod_is_filler(c, pod))
            continue;
        /* Another scheduler evicts by its own settings. */
        if (served.n && !mst_word_in(mst_sym_str(c->syms, p->scheduler_name), served.p))
            continue;
        if (root_of(d, subject_of(d, pod))->selected && !count++)
            first = pod;
    }
    if (!count)
        return;
    const struct mst_pod_row *p = &c->pods.v[first];
    const struct mst_str name = TEXT(d, "%s/%s", text_of(d, p->ns), p->name.p);
    const struct mst_str pods = count == 1 ? TEXT(d, "pod %s has", name.p)
                                           : TEXT(d, "%u pods, such as %s, have", count, name.p);
    mst_findings_add(
        d->out,
        (struct mst_finding){
            MST_FINDING_WARNING, "fillers-stay",
            .message = TEXT(d,
                            "%s a negative priority, but a higher priority evicts nothing (%s), "
                            "so other jobs wait until such fillers end",
                            pods.p, setting),
            .remedy = MST_STR("stop submitting fillers, or allow evictions by priority") });
}
