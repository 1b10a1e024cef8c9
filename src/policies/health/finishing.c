/*
 * finishing.c - the policy that lets evictions wait some seconds for a gang that is ending.
 *
 * The members of a gang succeed, or are deleted, one after another. A preemptor that comes between
 * them is nominated as usual, but evicts only if it still has to once the gang is gone or quiet.
 *
 * Invariants: a job waits at most WAIT_MAX_NS in FORGET_NS, whatever other tenants do.
 */
#include "cluster/eligible.h"
#include "cluster/tree.h"
#include "context/context.h"
#include "health/health.h"
#include "preempt/preempt.h"

#define QUIET_NS (5 * MST_NS_PER_S)
#define WAIT_MAX_NS (15 * MST_NS_PER_S)
#define FORGET_NS (300 * MST_NS_PER_S)

struct ending {
    uint32_t root;
    int64_t until_ns;
};

struct waiter {
    struct mst_ref job;
    int64_t since_ns, retry_ns; /* The latter is INT64_MAX once it has been activated. */
};

struct mst_finishing {
    MST_VEC(struct ending) gangs;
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

/* Returns whether the gang still has a member on a node that the pod selects. */
static bool may_make_room(const struct mst_cluster *c, uint32_t root, uint32_t pod)
{
    const struct mst_class *class = mst_cluster_class(c, c->pods.v[pod].class_id);
    if (!c->groups.v[root].known || mst_pod_root(c, pod) == root)
        return false;
    for (uint32_t i = mst_tree_first_pod(c, root); i != MST_ROW_NONE;
         i = mst_tree_next_pod(c, root, i)) {
        const struct mst_pod_row *p = &c->pods.v[i];
        if (p->assigned && !p->deleting && !p->evictions && p->node != MST_ROW_NONE &&
            mst_class_selects(class, &c->nodes, p->node))
            return true;
    }
    return false;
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

static void victims_found(struct mst_engine *engine, struct mst_ref job,
                          struct mst_preemption *found)
{
    struct mst_finishing *s = engine->finishing;
    const struct mst_cluster *c = &engine->cluster;
    bool evicts = false;
    for (uint32_t i = 0; s->gangs.n && i < found->victims.n; i++)
        evicts |= !c->pods.v[found->victims.pods[i]].deleting;
    if (!evicts)
        return;
    const uint32_t pod =
        mst_ref_is_group(job) ? found->nominations[found->nomination_count - 1].pod : job.row;
    int64_t until_ns = engine->now_ns;
    for (uint32_t i = 0; i < s->gangs.n; i++)
        if (s->gangs.v[i].until_ns > until_ns && may_make_room(c, s->gangs.v[i].root, pod))
            until_ns = s->gangs.v[i].until_ns;
    const struct waiter *old = waiter_of(s, job);
    const int64_t since_ns = old ? old->since_ns : engine->now_ns;
    until_ns = MST_MIN(until_ns, since_ns + WAIT_MAX_NS);
    if (until_ns <= engine->now_ns)
        return;
    forget(s, job);
    mst_vec_push(&s->waiters, (struct waiter){ job, since_ns, until_ns });
    found->victims = (struct mst_victims){ .node = found->victims.node };
    found->ongoing = true;
    found->message = MST_STR("waiting some seconds for a gang that is ending");
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    member_leaves(engine, row);
    forget(engine->finishing, mst_pod_ref(row));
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
        if (engine->now_ns < w.since_ns + FORGET_NS)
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
    mst_vec_done(&engine->finishing->waiters);
    mst_free(engine->finishing);
}

const struct mst_policy mst_finishing_policy = {
    .init = init,
    .done = done,
    .deadline = mst_finishing_deadline,
    .pod_changing = pod_changing,
    .pod_removed = pod_removed,
    .group_removed = group_removed,
    .victims_found = victims_found,
    .poll = poll,
};
