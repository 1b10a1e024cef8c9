/*
 * doctor_summary.c - replaces the routine findings of a busy cluster by one row of each kind.
 */
#include "inspect/doctor_internal.h"
#include "manifest/job_names.h"

enum { LISTED_MAX = 3 };
enum { SOON_S = 60 }; /* A job that starts by then may wait for something else than its turn. */

static bool summarises(const struct doctor *d)
{
    return !d->options->lists_all && !d->options->name.p && !d->options->all_remedies;
}

struct mst_str mst_doctor_job_of(struct doctor *d, struct mst_ref entity)
{
    const struct mst_entity_meta meta = mst_ref_meta(d->cluster, entity);
    const struct mst_str ns = mst_sym_str(d->cluster->syms, meta.ns);
    const struct mst_str job =
        mst_job_of_entity(d->run->server.scenario, entity.kind, ns, meta.name);
    return job.n ? mst_job_qualified(job, ns, &d->out->arena) : MST_STR_NONE;
}

static struct mst_str job_key(struct doctor *d, struct mst_ref entity)
{
    const struct mst_entity_meta meta = mst_ref_meta(d->cluster, entity);
    const struct mst_str job = mst_doctor_job_of(d, entity);
    return job.n ? job : TEXT(d, "%s/%.*s", text_of(d, meta.ns), MST_ARG(meta.name));
}

void mst_doctor_note_turn(struct doctor *d, struct mst_ref entity)
{
    const uint32_t newest = d->out->list.n - 1;
    mst_map_set(&d->turns, MST_KEY(newest), 0);
    mst_map_set(&d->jobs_in_line, job_key(d, entity), 0);
}

/* Returns whether no pod of the job has a node or a nomination, even after the attempt. */
static bool is_unplaced(const struct mst_cluster *c, struct mst_ref job)
{
    if (!mst_ref_is_group(job))
        return mst_pod_awaits_attempt(&c->pods.v[job.row]) &&
               c->pods.v[job.row].nominated == MST_SYM_NONE;
    MST_EACH_TREE_POD (pod, c, job.row)
        if (!mst_pod_awaits_attempt(&c->pods.v[pod]) || c->pods.v[pod].nominated != MST_SYM_NONE)
            return false;
    return true;
}

static bool waits_its_turn(struct doctor *d, const struct subject *s)
{
    if (!s->selected || s->blocked || !mst_ref_exists(d->cluster, s->ref, s->uid) ||
        !is_unplaced(d->cluster, s->ref) || mst_hold_of_entity(&d->diagnosis, s->ref))
        return false;
    const struct mst_start *start = mst_diagnosis_start(&d->diagnosis, s->ref);
    return start && start->at_ns != MST_NEVER && start->after.n && !start->follows_itself &&
           start->shown_s > d->diagnosis.options.now_s + SOON_S;
}

void mst_doctor_find_line(struct doctor *d)
{
    if (!summarises(d))
        return;
    mst_assert(!mst_map_count(&d->jobs_in_line));
    for (struct subject *s = d->subjects; s < d->subjects + d->count; s++) {
        s->in_line = waits_its_turn(d, s);
        if (s->in_line)
            mst_map_set(&d->jobs_in_line, job_key(d, s->ref), 0);
    }
    if (mst_map_count(&d->jobs_in_line) > LISTED_MAX)
        return;
    mst_map_done(&d->jobs_in_line);
    for (struct subject *s = d->subjects; s < d->subjects + d->count; s++)
        s->in_line = false;
}

void mst_doctor_fold_events(struct doctor *d, const struct subject *s)
{
    const uint32_t index = s->event_finding - 1;
    if (s->event_finding)
        mst_map_set(&d->turns, MST_KEY(index), 0);
}

/* Every pod that waits its turn has FailedScheduling events. */
static void note_events(struct doctor *d)
{
    for (const struct subject *s = d->subjects; s < d->subjects + d->count; s++) {
        const struct subject *shown = s->shown_as ? s->shown_as : s;
        if (!s->event_finding || shown->blocked ||
            !mst_ref_exists(d->cluster, shown->ref, shown->uid))
            continue;
        if (mst_map_has(&d->jobs_in_line, job_key(d, shown->ref)))
            mst_doctor_fold_events(d, s);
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
    if (!summarises(d))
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
