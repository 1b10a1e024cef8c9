/*
 * doctor_summary.c - replaces the routine findings of a busy cluster by one row of each kind.
 */
#include "inspect/doctor_internal.h"
#include "manifest/job_names.h"

enum { LISTED_MAX = 3 };

static struct mst_str job_key(struct doctor *d, struct mst_ref entity)
{
    const struct mst_entity_meta meta = mst_ref_meta(d->cluster, entity);
    const struct mst_str ns = mst_sym_str(d->cluster->syms, meta.ns);
    const struct mst_str job =
        mst_job_of_entity(d->run->server.scenario, entity.kind, ns, meta.name);
    const struct mst_str name = job.n ? job : meta.name;
    return TEXT(d, "%.*s/%.*s", MST_ARG(ns), MST_ARG(name));
}

void mst_doctor_note_turn(struct doctor *d, struct mst_ref entity)
{
    const uint32_t newest = d->out->list.n - 1;
    mst_map_set(&d->turns, MST_KEY(newest), 0);
    mst_map_set(&d->jobs_in_line, job_key(d, entity), 0);
}

/* Every pod that waits its turn has FailedScheduling events. */
static void note_events(struct doctor *d)
{
    for (const struct subject *s = d->subjects; s < d->subjects + d->count; s++) {
        if (!s->event_finding || s->blocked || !mst_ref_exists(d->cluster, s->ref, s->uid))
            continue;
        const uint32_t index = s->event_finding - 1;
        if (mst_map_has(&d->jobs_in_line, job_key(d, s->ref)))
            mst_map_set(&d->turns, MST_KEY(index), 0);
    }
}

static void drop_routine(struct doctor *d)
{
    struct mst_findings *all = d->out;
    const uint32_t count = all->list.n, printed = all->printed;
    all->list.n = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct mst_finding finding = all->list.v[i];
        if (!mst_map_has(&d->turns, MST_KEY(i)) && !mst_map_has(&d->censuses, MST_KEY(i))) {
            all->list.v[all->list.n++] = finding;
            continue;
        }
        mst_assert(finding.level != MST_FINDING_BLOCKER);
        all->count[finding.level]--;
        all->printed -= i < printed;
    }
}

static void add_info(struct doctor *d, const char *check, struct mst_str message)
{
    mst_findings_add(d->out, (struct mst_finding){ MST_FINDING_INFO, check, .message = message });
}

void mst_doctor_summarise(struct doctor *d)
{
    if (d->options->lists_all || d->options->name.p || d->options->all_remedies)
        return;
    note_events(d);
    const uint32_t jobs = mst_map_count(&d->jobs_in_line), groups = mst_map_count(&d->censuses);
    if (jobs > LISTED_MAX)
        add_info(d, "waiting",
                 TEXT(d, "%u jobs wait their turn; see muster jobs%s, or add -o wide", jobs,
                      d->options->scope.all ? " -A" : ""));
    else
        mst_map_done(&d->turns);
    if (groups > LISTED_MAX)
        add_info(d, "members",
                 TEXT(d, "%u groups have pods; -o wide counts them by phase", groups));
    else
        mst_map_done(&d->censuses);
    drop_routine(d);
}
