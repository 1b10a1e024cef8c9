/*
 * finishing.c - the policy that lets evictions wait some seconds for pods that are ending.
 *
 * The members of a gang succeed, or are deleted, one after another. A preemptor that comes between
 * them is nominated as usual, but evicts only if it still has to once the gang is gone or quiet.
 * It also waits for terminating pods that its search for victims has left out, if they make room.
 *
 * Invariants: a job waits at most WAIT_MAX_NS in FORGET_NS, whatever other tenants do. Only the
 *             grace period of a pod that the job replaces can make that longer.
 */
#include "backlog/backlog.h"
#include "cluster/nominees.h"
#include "cluster/tree.h"
#include "cluster/victims.h"
#include "context/context.h"
#include "health/health.h"
#include "placement/need.h"
#include "preempt/preempt.h"
#include "share/pools.h"

#define QUIET_NS (5 * MST_NS_PER_S)
#define WAIT_MAX_NS (MST_USUAL_GRACE_S * MST_NS_PER_S + MST_VANISHED_NS + QUIET_NS)
#define FORGET_NS (300 * MST_NS_PER_S)

struct ending {
    uint32_t root;
    int64_t until_ns;
};

struct waiter {
    struct mst_ref job;
    int64_t since_ns, retry_ns; /* The latter is INT64_MAX once it has been activated. */
    int64_t held_ns;            /* The job waits until then, even if no pod is ending any more. */
};

struct mst_finishing {
    MST_VEC(struct ending) gangs;
    MST_VEC(uint32_t) deleted; /* the pods that terminate */
    MST_VEC(uint32_t) index;   /* It has the position + 1 in `deleted` for each pod, or 0. */
    MST_VEC(struct waiter) waiters;
};

/* ---- gangs ---- */

/* The pod watch does not say why a pod goes, so a failure counts too. */
static void member_leaves(struct mst_engine *engine, uint32_t pod)
{
    struct mst_finishing *s = engine->finishing;
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const uint32_t root = mst_pod_root(c, pod);
    if (!engine->begun || root == MST_ROW_NONE || !p->assigned || p->lost || p->deleting ||
        p->evictions)
        return;
    uint32_t at = s->gangs.n;
    while (at && s->gangs.v[at - 1].root != root)
        at--;
    if (at)
        s->gangs.v[at - 1].until_ns = engine->now_ns + QUIET_NS;
    else if (!mst_entity_runs_singly(c, mst_group_ref(c, root)))
        mst_vec_push(&s->gangs, (struct ending){ root, engine->now_ns + QUIET_NS });
}

static void pod_changing(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod)
{
    if (pod->meta.deleted.set)
        member_leaves(engine, row);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    (void)pod, (void)added;
    if (!p->deleting)
        return;
    struct mst_finishing *s = engine->finishing;
    while (s->index.n <= row)
        mst_vec_push(&s->index, 0);
    if (p->assigned && !s->index.v[row]) {
        mst_vec_push(&s->deleted, row);
        s->index.v[row] = s->deleted.n;
    }
}

/* ---- the room that they make ---- */

struct forecast {
    struct mst_engine *engine;
    struct mst_need need;
    struct mst_need_freed *freed; /* It is by node. */
    int64_t held_ns;              /* see struct waiter */
};

/* Counts the pod as gone, and returns whether its node then takes a further member. */
static bool makes_room(struct forecast *f, uint32_t pod)
{
    const struct mst_cluster *c = &f->engine->cluster;
    const uint32_t row = c->pods.v[pod].node;
    if (row == MST_ROW_NONE || !mst_need_allows(&f->need, row) ||
        mst_entity_slot(mst_pod_entity(c, pod)) == mst_entity_slot(f->need.entity))
        return false;
    const int64_t before = mst_need_room_after(&f->need, c, row, &f->freed[row]);
    mst_need_free(&f->need, c, pod, &f->engine->arena, &f->freed[row]);
    return mst_need_room_after(&f->need, c, row, &f->freed[row]) > before;
}

/* Returns when the terminating pods have made room that the victims' search has not counted. */
static int64_t deletions_end(struct forecast *f, const struct mst_need *searched, int64_t limit_ns)
{
    const struct mst_finishing *s = f->engine->finishing;
    const struct mst_cluster *c = &f->engine->cluster;
    int64_t until_ns = 0;
    for (int awaited = 0; awaited < 2; awaited++)
        for (uint32_t i = 0; i < s->deleted.n; i++) {
            const uint32_t pod = s->deleted.v[i];
            const int64_t end_ns = mst_clamped_ns(c->pods.v[pod].runtime.deleted_s, limit_ns);
            if (!c->pods.v[pod].deleting || end_ns >= limit_ns ||
                !mst_pod_is_placed(&c->pods.v[pod]))
                continue;
            const bool counted = mst_may_evict(c, f->need.entity, pod) &&
                                 mst_need_allows(searched, c->pods.v[pod].node);
            if (counted == awaited || !makes_room(f, pod) || !awaited)
                continue;
            until_ns = MST_MAX(until_ns, end_ns + QUIET_NS);
            if (mst_pod_restart_stand_in(c, pod) != MST_ROW_NONE) /* The hold may end soon after. */
                f->held_ns = MST_MAX(f->held_ns, end_ns + MST_VANISHED_NS + MST_NS_PER_S);
        }
    return until_ns;
}

/* Returns until when waiting could spare victims. */
static int64_t hope_ends(struct mst_engine *engine, struct mst_ref job,
                         const struct mst_preemption *found, int64_t limit_ns, int64_t *held_ns)
{
    const struct mst_finishing *s = engine->finishing;
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t count = mst_ref_is_group(job) ? found->nomination_count : 1;
    const uint32_t pod = mst_ref_is_group(job) ? found->nominations[count - 1].pod : job.row;
    const struct mst_placer placer =
        mst_engine_placer(engine, &engine->frameworks[c->pods.v[pod].profile]);
    struct forecast f = { .engine = engine, .held_ns = *held_ns };
    struct mst_need searched;
    if (!mst_need_init_pod(&searched, &placer, pod))
        return 0;
    const uint32_t own_class = mst_pools_widen(engine, pod);
    const bool known = mst_need_init_pod(&f.need, &placer, pod);
    mst_assert(known);
    f.need.entity = job;
    f.need.count = INT16_MAX; /* Room on a node that has some already can help under a limit. */
    f.freed = MST_NEW_N(&engine->arena, struct mst_need_freed, c->nodes.count);
    int64_t until_ns = deletions_end(&f, &searched, limit_ns);
    for (uint32_t g = 0; g < s->gangs.n; g++) {
        const uint32_t root = s->gangs.v[g].root;
        uint32_t i = c->groups.v[root].known ? mst_tree_first_pod(c, root) : MST_ROW_NONE;
        for (; i != MST_ROW_NONE && s->gangs.v[g].until_ns > until_ns;
             i = mst_tree_next_pod(c, root, i))
            if (c->pods.v[i].assigned && !c->pods.v[i].deleting && !c->pods.v[i].evictions &&
                makes_room(&f, i))
                until_ns = s->gangs.v[g].until_ns;
    }
    mst_need_done(&f.need);
    mst_need_done(&searched);
    if (own_class != MST_ROW_NONE)
        mst_class_restore(&engine->cluster, pod, own_class);
    *held_ns = f.held_ns;
    return until_ns;
}

/* ---- preemptors ---- */

static struct waiter *waiter_of(const struct mst_finishing *s, struct mst_ref job)
{
    for (uint32_t i = 0; i < s->waiters.n; i++)
        if (mst_entity_slot(s->waiters.v[i].job) == mst_entity_slot(job))
            return &s->waiters.v[i];
    return NULL;
}

static void forget(struct mst_finishing *s, struct mst_ref job)
{
    struct waiter *w = waiter_of(s, job);
    if (w)
        *w = s->waiters.v[--s->waiters.n];
}

/* A nomination that ends a reservation may let an entitled job through, which then takes it. */
static bool may_be_outranked(const struct mst_engine *engine, struct mst_ref job)
{
    const struct mst_cluster *c = &engine->cluster;
    const mst_rights rights = mst_rights_of(c, job);
    struct mst_ref holder;
    if (rights == MST_RIGHTS_EXEMPT || rights >= MST_RIGHTS_ENTITLED)
        return false;
    for (uint32_t i = 0; mst_backlog_holder(engine, i, &holder); i++)
        if (mst_job_team(c, holder) != mst_job_team(c, job))
            return true;
    return false;
}

/* Without team queues, a search for victims counts each terminating pod of lower priority. */
static bool may_have_missed_some(const struct mst_engine *engine, struct mst_ref job)
{
    MST_EACH_ITEM (pod, engine->finishing->deleted)
        if (engine->cluster.victim_rule || !mst_may_evict(&engine->cluster, job, *pod))
            return true;
    return false;
}

/* Returns when the pods whose places are held for the job should be gone, or 0. */
static int64_t predecessors_end(const struct mst_engine *engine, struct mst_ref job)
{
    const struct mst_cluster *c = &engine->cluster;
    int64_t end_s = 0;
    MST_EACH_ITEM (pod, engine->finishing->deleted) {
        const uint32_t held = mst_pod_restart_stand_in(c, *pod);
        if (held != MST_ROW_NONE && mst_nominee_is_of(c, held, job))
            end_s = MST_MAX(end_s, c->pods.v[*pod].runtime.deleted_s);
    }
    return mst_clamped_ns(end_s, INT64_MAX / 2);
}

static void victims_found(struct mst_engine *engine, struct mst_ref job,
                          struct mst_preemption *found)
{
    struct mst_finishing *s = engine->finishing;
    if (!mst_evicts_running_pod(&engine->cluster, found))
        return;
    const struct waiter *old = waiter_of(s, job);
    const int64_t since_ns = old ? old->since_ns : engine->now_ns;
    int64_t held_ns = old ? old->held_ns : 0;
    if (!old && may_be_outranked(engine, job))
        held_ns = since_ns + QUIET_NS;
    if (!s->gangs.n && !held_ns && !may_have_missed_some(engine, job))
        return;
    int64_t limit_ns = since_ns + WAIT_MAX_NS;
    if (mst_evicts_ordinary_pod(&engine->cluster, found))
        limit_ns = MST_MAX(limit_ns, predecessors_end(engine, job) + QUIET_NS);
    const int64_t hope_ns = hope_ends(engine, job, found, limit_ns, &held_ns);
    const int64_t until_ns = MST_MIN(MST_MAX(hope_ns, held_ns), limit_ns);
    if (until_ns <= engine->now_ns)
        return;
    forget(s, job);
    mst_vec_push(&s->waiters, (struct waiter){ job, since_ns, until_ns, held_ns });
    found->victims = (struct mst_victims){ .node = found->victims.node };
    found->ongoing = true;
    found->message = hope_ns || held_ns > since_ns + QUIET_NS
                         ? MST_STR("waiting some seconds for pods that are ending")
                         : MST_STR("waiting some seconds for jobs that may take the room");
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_finishing *s = engine->finishing;
    member_leaves(engine, row);
    forget(s, mst_pod_ref(row));
    if (row < s->index.n && s->index.v[row]) {
        const uint32_t last = s->deleted.v[--s->deleted.n];
        s->deleted.v[s->index.v[row] - 1] = last;
        s->index.v[last] = s->index.v[row];
        s->index.v[row] = 0;
    }
}

static void group_removed(struct mst_engine *engine, uint32_t row)
{
    forget(engine->finishing, mst_group_ref(&engine->cluster, row));
}

/* ---- the policy ---- */

static void poll(struct mst_engine *engine)
{
    struct mst_finishing *s = engine->finishing;
    uint32_t kept = 0;
    for (uint32_t i = s->gangs.n; i-- > 0;)
        if (s->gangs.v[i].until_ns <= engine->now_ns)
            s->gangs.v[i] = s->gangs.v[--s->gangs.n];
    for (uint32_t i = 0; i < s->waiters.n; i++) {
        struct waiter w = s->waiters.v[i];
        if (w.retry_ns <= engine->now_ns) {
            mst_queue_activate(engine->queue, w.job, engine->now_ns);
            w.retry_ns = INT64_MAX;
        }
        if (w.retry_ns != INT64_MAX || engine->now_ns < w.since_ns + FORGET_NS)
            s->waiters.v[kept++] = w;
    }
    s->waiters.n = kept;
}

int64_t mst_finishing_deadline(const struct mst_engine *engine, int64_t now_ns)
{
    int64_t due_ns = INT64_MAX;
    for (uint32_t i = 0; engine->finishing && i < engine->finishing->waiters.n; i++)
        due_ns = MST_MIN(due_ns, engine->finishing->waiters.v[i].retry_ns);
    return MST_MAX(due_ns, now_ns);
}

static bool init(struct mst_engine *engine)
{
    if (engine->config->behaviour.gang_health)
        engine->finishing = mst_calloc(1, sizeof(*engine->finishing));
    return engine->finishing != NULL;
}

static void done(struct mst_engine *engine)
{
    mst_vec_done(&engine->finishing->gangs);
    mst_vec_done(&engine->finishing->deleted);
    mst_vec_done(&engine->finishing->index);
    mst_vec_done(&engine->finishing->waiters);
    mst_free(engine->finishing);
}

const struct mst_policy mst_finishing_policy = {
    .init = init,
    .done = done,
    .deadline = mst_finishing_deadline,
    .pod_changing = pod_changing,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .group_removed = group_removed,
    .victims_found = victims_found,
    .poll = poll,
};
