/*
 * units.c - which running pods may move for a job, and which of a node's to take first.
 */
#include "base/sort.h"
#include "cluster/aside.h"
#include "cluster/job_queue.h"
#include "consolidate/plan_internal.h"
#include "context/context.h"
#include "dra/renewal.h"
#include "share/ledger.h"
#include "share/report.h"

enum { OVERDUE_S = 60 }; /* after its deletionTimestamp, a pod counts as stuck */

bool mst_mover_can_place(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (p->class_id == UINT32_MAX || mst_reserved(&engine->held, pod) ||
        (p->extenders && engine->frameworks[p->profile].extenders_choose))
        return false;
    return mst_devices_are_renewable(c->devices, pod);
}

/* ---- who may move ---- */

/* The team queues that are closed, or might give a replacement's room to another job. */
static bool *find_full_queues(struct mst_engine *engine, struct mst_arena *arena)
{
    const struct mst_share_report report = mst_share_report(engine, arena);
    bool *full = report.queues.n ? MST_NEW_N(arena, bool, report.queues.n) : NULL;
    for (uint32_t i = 0; i < report.queues.n; i++) {
        const struct mst_share_queue *q = &report.queues.v[i];
        full[i] =
            q->team->closed || (i && full[q->team->parent]) || (q->team->leaf && q->stopped_jobs);
        for (uint32_t r = 0; r < report.resources.n; r++)
            full[i] |= q->amounts[r].limit != MST_TEAM_UNLIMITED && q->stopped_jobs;
    }
    return full;
}

/* A replacement uses the queue that the pod names today, which need not be where that started. */
static bool queue_may_refuse(const struct mst_mover *m, uint32_t pod)
{
    const struct mst_cluster *c = m->cluster;
    if (!m->full_queues)
        return false;
    const uint32_t leaf = mst_share_leaf_of(m->engine, mst_pod_ref(pod));
    const struct mst_team_choice next =
        mst_team_choose(mst_ledger_of(m->engine)->tree,
                        mst_queue_request_of(c, c->pods.v[pod].ns, mst_pod_queue_shown(c, pod)));
    return leaf != MST_TEAM_NONE &&
           (m->full_queues[leaf] || next.leaf != leaf || next.hold != MST_TEAM_ADMITTED ||
            mst_share_team_exceeds(m->engine, pod) || mst_share_user_exceeds(m->engine, pod));
}

/* From when on; INT64_MAX: never. */
static int64_t movable_from(const struct mst_mover *m, uint32_t pod)
{
    const struct mst_cluster *c = m->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const int32_t priority = MST_MAX(p->priority, mst_pod_victim_priority(c, pod));
    if (p->head_of != MST_SYM_NONE) /* Its job would not survive the move. */
        return INT64_MAX;
    if (mst_pod_is_aside(c, pod)) /* A replacement would not be scheduled. */
        return INT64_MAX;
    if (!p->movable_owner || !p->assigned || !mst_member_is_live(c, pod) || p->non_preemptible ||
        priority > MST_MIN(mst_ref_meta(c, m->job.entity).priority, MST_USER_PRIORITY_MAX) ||
        p->runtime.long_grace_s > MST_MOVE_GRACE_MAX_S - MST_USUAL_GRACE_S ||
        !mst_mover_can_place(m->engine, pod) || queue_may_refuse(m, pod))
        return INT64_MAX;
    const int64_t start_ns = mst_runtime_start(c, pod, m->rules->now_ns);
    const int64_t old_ns = MST_MIN(start_ns, m->rules->now_ns) + m->rules->min_runtime_ns;
    return m->rules->pauses ? MST_MAX(old_ns, mst_pause_end(m->rules->pauses, p->movable_owner))
                            : old_ns;
}

/* Where the requests of a usage fit now, together with so many cards. */
struct vacancy {
    bool known;
    double cards;
    uint32_t count, row; /* up to 2 nodes; the first */
};

/* Spares the search the many pods that are as hard to place as the job itself. */
static bool may_fit_elsewhere(struct mst_mover *m, struct vacancy *by_usage, uint32_t pod)
{
    const struct mst_cluster *c = m->cluster;
    const double cards = mst_estimate_request(m->estimates, pod, MST_RES_CARDS);
    struct vacancy *v = &by_usage[c->pods.v[pod].usage];
    if (!v->known || v->cards != cards) {
        const mst_request_amounts wanted = mst_estimate_requests(m->estimates, pod);
        *v = (struct vacancy){ .known = true, .cards = cards };
        for (uint32_t row = 0; row < c->nodes.count && v->count < 2; row++)
            if (mst_estimate_fits(m->estimates, wanted, row) && !v->count++)
                v->row = row;
        m->steps -= c->nodes.count / MST_CHEAP_PER_STEP;
    }
    return v->count > 1 || (v->count && v->row != c->pods.v[pod].node);
}

static double size_of(const struct mst_mover *m, uint32_t pod)
{
    const mst_request_amounts job = mst_estimate_requests(m->estimates, m->job.pods[0]);
    double size = 0;
    for (uint32_t i = 0; i < job.n; i++)
        size += mst_estimate_request(m->estimates, pod, job.v[i].resource) / job.v[i].amount;
    return size;
}

/* Empty if the group is incomplete. */
static mst_pod_rows members_of(const struct mst_mover *m, uint32_t root)
{
    const struct mst_cluster *c = m->cluster;
    mst_pod_rows pods = { 0 };
    if (!c->groups.v[root].known || c->groups.v[root].tree.root != root ||
        c->groups.v[root].lacks_members)
        return pods;
    const uint32_t first = mst_tree_first_pod(c, root);
    for (uint32_t pod = first; pod != MST_ROW_NONE; pod = mst_tree_next_pod(c, root, pod))
        pods.n++;
    pods.v = MST_NEW_N(m->placer.arena, uint32_t, pods.n);
    for (uint32_t pod = first, i = 0; pod != MST_ROW_NONE; pod = mst_tree_next_pod(c, root, pod))
        pods.v[i++] = pod;
    return pods;
}

static void add_unit(struct mst_mover *m, struct mst_ref entity, mst_pod_rows pods)
{
    struct mst_move_unit unit = { .entity = entity, .pods = pods, .start_ns = INT64_MIN };
    int64_t from_ns = pods.n && pods.n <= m->rules->pods_max ? INT64_MIN : INT64_MAX;
    for (uint32_t i = 0; i < pods.n && from_ns != INT64_MAX; i++) {
        const int64_t pod_ns = movable_from(m, pods.v[i]);
        const int64_t start_ns = mst_runtime_start(m->cluster, pods.v[i], m->rules->now_ns);
        from_ns = MST_MAX(from_ns, pod_ns);
        unit.start_ns = MST_MAX(unit.start_ns, start_ns);
        unit.size += size_of(m, pods.v[i]);
    }
    if (from_ns > m->rules->now_ns) {
        m->retry_ns = MST_MIN(m->retry_ns, from_ns);
        return;
    }
    m->units.v[m->units.n++] = unit;
    for (uint32_t i = 0; i < pods.n; i++)
        m->unit_of[pods.v[i]] = m->units.n;
}

static void note_terminating(struct mst_mover *m, uint32_t pod)
{
    const struct mst_pod_row *p = &m->cluster->pods.v[pod];
    const int64_t now_s = m->rules->now_ns / MST_NS_PER_S;
    if (p->deleting && (p->runtime.deleted_s <= now_s - OVERDUE_S ||
                        p->runtime.deleted_s > now_s + MST_MOVE_GRACE_MAX_S))
        return;
    m->leaving.v[m->leaving.n++] = pod;
    if (p->deleting)
        m->retry_ns = MST_MIN(m->retry_ns, (p->runtime.deleted_s + OVERDUE_S) * MST_NS_PER_S);
}

void mst_mover_find_units(struct mst_mover *m)
{
    const struct mst_cluster *c = m->cluster;
    struct mst_arena *arena = m->placer.arena;
    struct vacancy *by_usage = MST_NEW_N(arena, struct vacancy, c->usages.n);
    bool *seen = MST_NEW_N(arena, bool, c->groups.n);
    uint32_t *standalone = MST_NEW_N(arena, uint32_t, c->pods.n);
    m->full_queues = find_full_queues(m->engine, arena);
    m->unit_of = MST_NEW_N(arena, uint32_t, c->pods.n);
    m->leaving.v = MST_NEW_N(arena, uint32_t, c->pods.n);
    m->units.v = mst_arena_alloc(arena, c->pods.n * sizeof(*m->units.v));
    m->steps -= c->pods.n / MST_CHEAP_PER_STEP;
    /* A moved pod would be planned onto the node that its sibling is nominated to. */
    bool *preempts = MST_NEW_N(arena, bool, c->groups.n);
    for (uint32_t pod = 0; c->nominated_pod_count && pod < c->pods.n; pod++)
        if (c->pods.v[pod].live && c->pods.v[pod].group != MST_ROW_NONE &&
            c->pods.v[pod].nominated != MST_SYM_NONE)
            preempts[mst_pod_root(c, pod)] = true;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || p->node == MST_ROW_NONE)
            continue;
        if (p->deleting || p->evictions)
            note_terminating(m, pod);
        if (!p->movable_owner || p->class_id == UINT32_MAX)
            continue;
        const struct mst_ref entity = mst_pod_entity(c, pod);
        if (mst_entity_slot(entity) == mst_entity_slot(m->job.entity) ||
            (mst_ref_is_group(entity) && preempts[entity.row]))
            continue;
        const uint32_t root = mst_pod_moves_with(c, pod);
        if (root == MST_ROW_NONE && may_fit_elsewhere(m, by_usage, pod)) {
            standalone[pod] = pod;
            add_unit(m, entity, (mst_pod_rows){ &standalone[pod], 1 });
        } else if (root != MST_ROW_NONE && !seen[root]) {
            seen[root] = true;
            add_unit(m, entity, members_of(m, root));
        }
    }
}

/* ---- the units of one node ---- */

struct ordering {
    const struct mst_mover *m;
    bool small_first;
    uint32_t row;
    mst_request_amounts lacks;
};

/* Returns what the member needs beyond what is free on the row. An amount may be negative. */
static mst_request_amounts lacks_of(const struct mst_mover *m, uint32_t member, uint32_t row)
{
    const mst_request_amounts wanted = mst_estimate_requests(m->estimates, member);
    const mst_request_amounts lacks = {
        MST_NEW_N(m->placer.arena, struct mst_request_amount, wanted.n), wanted.n
    };
    for (uint32_t i = 0; i < wanted.n; i++) {
        lacks.v[i] = wanted.v[i];
        lacks.v[i].amount -= mst_estimate_free(m->estimates, row, wanted.v[i].resource);
    }
    return lacks;
}

static double freed_by(const struct mst_mover *m, mst_pod_rows pods, uint32_t row,
                       uint32_t resource)
{
    double freed = 0;
    for (uint32_t i = 0; i < pods.n; i++)
        if (m->cluster->pods.v[pods.v[i]].node == row)
            freed += mst_estimate_request(m->estimates, pods.v[i], resource);
    return freed;
}

/* The share of what the member lacks that the unit frees, for each of its pods. */
static double gain_of(const struct ordering *o, const struct mst_move_unit *unit)
{
    double gain = 0;
    for (const struct mst_request_amount *a = o->lacks.v; a < o->lacks.v + o->lacks.n; a++)
        if (a->amount > 0)
            gain += MST_MIN(freed_by(o->m, unit->pods, o->row, a->resource) / a->amount, 1.0);
    return gain / unit->pods.n;
}

/* Among equals the newest goes first: it has the least work to lose. */
static int taken_first(const void *a, const void *b, void *ctx)
{
    const struct ordering *o = ctx;
    const struct mst_move_unit *x = &o->m->units.v[*(const uint32_t *)a],
                               *y = &o->m->units.v[*(const uint32_t *)b];
    const double gain_x = gain_of(o, x), gain_y = gain_of(o, y);
    if (gain_x != gain_y && (!o->small_first || gain_x == 0 || gain_y == 0))
        return gain_x > gain_y ? -1 : 1;
    if (x->size != y->size)
        return x->size < y->size ? -1 : 1;
    if (x->start_ns != y->start_ns)
        return x->start_ns > y->start_ns ? -1 : 1;
    return mst_str_cmp(mst_ref_meta(o->m->cluster, x->entity).name,
                       mst_ref_meta(o->m->cluster, y->entity).name);
}

mst_pod_rows mst_clearance_units(const struct mst_mover *m, struct mst_clearance clearance,
                                 uint32_t member)
{
    const struct mst_cluster *c = m->cluster;
    mst_pod_rows units = { MST_NEW_N(m->placer.arena, uint32_t, c->nodes.pod_count[clearance.row]),
                           0 };
    for (uint32_t pod = c->nodes.first_pod[clearance.row]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next) {
        bool skip = !m->unit_of[pod];
        for (uint32_t i = 0; i < units.n && !skip && c->pods.v[pod].group != MST_ROW_NONE; i++)
            skip = units.v[i] == m->unit_of[pod] - 1;
        if (!skip)
            units.v[units.n++] = m->unit_of[pod] - 1;
    }
    if (units.n > 1)
        mst_sort(units.v, units.n, sizeof(*units.v), taken_first,
                 &(struct ordering){ m, clearance.small_first, clearance.row,
                                     lacks_of(m, member, clearance.row) });
    return units;
}

bool mst_clearance_estimate(const struct mst_mover *m, struct mst_clearance *clearance,
                            uint32_t member)
{
    const mst_pod_rows units = mst_clearance_units(m, *clearance, member);
    if (!units.n)
        return false;
    const mst_request_amounts lacks = lacks_of(m, member, clearance->row);
    uint32_t taken = 1; /* the obstacle may be a port or affinity */
    for (uint32_t i = 0; i < lacks.n; i++) {
        double lack = lacks.v[i].amount;
        uint32_t n = 0;
        for (; n < units.n && lack > 0; n++)
            lack -= freed_by(m, m->units.v[units.v[n]].pods, clearance->row, lacks.v[i].resource);
        if (lack > 0)
            return false;
        taken = MST_MAX(taken, n);
    }
    for (uint32_t i = 0; i < taken && i < units.n; i++) {
        clearance->pods += m->units.v[units.v[i]].pods.n;
        clearance->size += m->units.v[units.v[i]].size;
    }
    return true;
}
