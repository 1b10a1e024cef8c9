/*
 * markers.c - Events for annotations and group fields that the engine ignores, or that a job lacks.
 *
 * Not here: the markers of other schedulers, which their adapters report.
 */
#include "warnings/markers.h"

#include "adapters/undeclared.h"
#include "backlog/reservation.h"
#include "cluster/tree.h"
#include "effects/effects.h"
#include "effects/failure.h"
#include "health/health.h"
#include "queue/queue_backlog.h"
#include "warnings/launched.h"

#define SETTLE_NS (30 * MST_NS_PER_S) /* for the other pods of a job to follow the first */

struct start {
    uint32_t pod;
    int64_t review_ns;
};

struct mst_markers {
    MST_VEC(struct start) started; /* pods that were bound after a pod of their job had failed */
    int64_t runtime_before_ns;     /* of the pod or group that is being updated */
    struct mst_launched_jobs launched;
};

/* Emits a Warning, once per group, if a bound pod does not get its group's higher priority. */
static void check_priority(struct mst_engine *engine, uint32_t pod)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (!p->assigned || p->group == MST_ROW_NONE || !c->groups.v[p->group].known ||
        c->groups.v[p->group].adapted)
        return;
    const uint32_t top = c->groups.v[p->group].tree.top;
    struct mst_group_row *g = &c->groups.v[top];
    if (g->priority_reported || mst_group_lends_priority(c, g) || p->priority >= g->priority)
        return;
    g->priority_reported = true;
    mst_effect_group_event(
        engine, top, true, "GroupPriorityIgnored", "Scheduling",
        mst_arena_printf(&engine->arena,
                         "priority %d does not protect pod %.*s, whose own priority is %d: give "
                         "the pods the group's priorityClassName",
                         g->priority, MST_ARG(p->name), p->priority));
}

static struct mst_launched *launched_of(const struct mst_engine *engine, uint32_t pod)
{
    if (!engine->markers || engine->cluster.pods.v[pod].group != MST_ROW_NONE)
        return NULL;
    return mst_launched_of(&engine->markers->launched, pod);
}

static struct mst_undeclared *undeclared_of(const struct mst_engine *engine, uint32_t pod)
{
    struct mst_launched *job = launched_of(engine, pod);
    return job ? &job->undeclared : mst_undeclared_of(engine->adapters, pod);
}

static bool waits_undeclared(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    return !p->assigned && !p->assumed && !p->deleting && p->nominated == MST_SYM_NONE &&
           undeclared_of(engine, pod) && mst_queue_pod_cards(engine->queue, pod);
}

static bool is_placed(const struct mst_pod_row *p)
{
    return !p->deleting && (p->assigned || p->assumed);
}

/* A launcher waits for all the pods that it has created. */
static struct mst_str launched_in_part(struct mst_engine *engine, const struct mst_launched *job,
                                       struct mst_arena *arena)
{
    MST_EACH_ITEM (peer, job->pods)
        if (is_placed(&engine->cluster.pods.v[*peer]) && mst_queue_pod_cards(engine->queue, *peer))
            return mst_arena_printf(arena, "%s job %s/%s is not a gang, so it starts in part; %s",
                                    job->launcher->job_kind,
                                    mst_sym_str(engine->syms, job->key[0]).p,
                                    mst_sym_str(engine->syms, job->key[1]).p,
                                    job->launcher->gang_advice);
    return MST_STR_NONE;
}

struct mst_str mst_partial_start(struct mst_engine *engine, uint32_t pod, struct mst_arena *arena)
{
    if (!waits_undeclared(engine, pod))
        return MST_STR_NONE;
    if (launched_of(engine, pod))
        return launched_in_part(engine, launched_of(engine, pod), arena);
    int64_t lacks = mst_undeclared_of(engine->adapters, pod)->min;
    bool holds_cards = false;
    for (uint32_t at = 0, peer; mst_undeclared_next(engine->adapters, pod, &at, &peer);) {
        if (!is_placed(&engine->cluster.pods.v[peer]))
            continue;
        lacks--;
        holds_cards = holds_cards || mst_queue_pod_cards(engine->queue, peer);
    }
    return holds_cards && lacks > 0 ? mst_undeclared_text(engine->adapters, pod, arena)
                                    : MST_STR_NONE;
}

/*
 * A job is checked again only after a binding, so the failures of a large one stay linear. Its
 * other pods may be parked, and so not fail again.
 */
static void pod_assumed(struct mst_engine *engine, uint32_t pod)
{
    struct mst_markers *m = engine->markers;
    struct mst_undeclared *job = undeclared_of(engine, pod);
    if (!job || job->reported || !job->checked)
        return;
    job->checked = false;
    mst_vec_push(&m->started, ((struct start){ pod, engine->now_ns + SETTLE_NS }));
}

static void warn_if_partial(struct mst_engine *engine, uint32_t pod)
{
    struct mst_undeclared *job = undeclared_of(engine, pod);
    if (!job || job->checked || !waits_undeclared(engine, pod))
        return;
    const struct mst_str note = mst_partial_start(engine, pod, &engine->arena);
    job->checked = true;
    job->reported = note.n > 0;
    if (note.n)
        mst_effect_event(engine, pod, true, MST_REASON_PARTIAL_START, "Scheduling", note);
}

static void pod_failing(struct mst_engine *engine, uint32_t pod, const struct mst_failure *failure,
                        struct mst_pod_report *report)
{
    (void)report;
    if (!failure->error)
        warn_if_partial(engine, pod);
}

static void review_peers(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_launched *job = launched_of(engine, pod);
    if (job) {
        MST_EACH_ITEM (peer, job->pods)
            warn_if_partial(engine, *peer);
    } else if (undeclared_of(engine, pod)) {
        for (uint32_t at = 0, peer; mst_undeclared_next(engine->adapters, pod, &at, &peer);)
            warn_if_partial(engine, peer);
    }
}

int64_t mst_markers_deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const struct mst_markers *m = engine->markers;
    return m && m->started.n ? MST_MAX(m->started.v[0].review_ns, now_ns) : INT64_MAX;
}

static void poll(struct mst_engine *engine)
{
    struct mst_markers *m = engine->markers;
    if (mst_markers_deadline(engine, engine->now_ns) > engine->now_ns)
        return;
    uint32_t kept = 0;
    MST_EACH_ITEM (start, m->started) {
        if (start->review_ns > engine->now_ns)
            m->started.v[kept++] = *start;
        else if (engine->cluster.pods.v[start->pod].live)
            review_peers(engine, start->pod);
    }
    m->started.n = kept;
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    mst_launched_remove(&engine->markers->launched, row);
}

static void pod_changing(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod)
{
    (void)pod;
    engine->markers->runtime_before_ns = engine->cluster.pods.v[row].runtime.declared_ns;
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    mst_launched_set(&engine->markers->launched, engine->syms, row, &pod->u.meta);
    if (added && p->assigned) {
        if (engine->begun)
            check_priority(engine, row);
    } else if (p->runtime.declared_ns) {
        mst_reservation_check_runtime(engine, mst_pod_ref(row),
                                      added ? 0 : engine->markers->runtime_before_ns);
    }
}

static void group_changing(struct mst_engine *engine, uint32_t row)
{
    engine->markers->runtime_before_ns = engine->cluster.groups.v[row].max_runtime_ns;
}

static void group_set(struct mst_engine *engine, uint32_t row, const struct mst_object *group,
                      bool added)
{
    const struct mst_cluster *c = &engine->cluster;
    (void)group;
    mst_reservation_check_runtime(engine, mst_group_ref(c, row),
                                  added ? 0 : engine->markers->runtime_before_ns);
    if (!added || !engine->begun)
        return;
    for (uint32_t pod = mst_tree_first_pod(c, row); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, row, pod))
        check_priority(engine, pod);
}

/* Reports the objects that a standby has received. */
static void take_over(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t group = 0; group < c->groups.n; group++) {
        if (!c->groups.v[group].known)
            continue;
        mst_reservation_check_runtime(engine, mst_group_ref(c, group), 0);
        mst_health_report_annotation(engine, group);
    }
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        if (!c->pods.v[pod].live)
            continue;
        if (!c->pods.v[pod].assigned)
            mst_reservation_check_runtime(engine, mst_pod_ref(pod), 0);
        check_priority(engine, pod);
    }
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.report_mistakes)
        return false;
    engine->markers = mst_calloc(1, sizeof(*engine->markers));
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_launched_jobs_done(&engine->markers->launched);
    mst_vec_done(&engine->markers->started);
    mst_free(engine->markers);
}

const struct mst_policy mst_markers_policy = {
    .init = init,
    .done = done,
    .pod_changing = pod_changing,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .deadline = mst_markers_deadline,
    .poll = poll,
    .group_changing = group_changing,
    .group_set = group_set,
    .pod_assumed = pod_assumed,
    .pod_failing = pod_failing,
    .take_over = take_over,
};
