/*
 * actors.c - whose pods a remedy stops, and who must act: the user, a teammate or an administrator.
 */
#include "config/queue_args.h"
#include "context/context.h"
#include "dra/cards.h"
#include "effects/job_log.h"
#include "remedy/remedy_internal.h"
#include "share/users.h"

mst_sym mst_advisor_user(const struct mst_advisor *a, uint32_t pod)
{
    const struct mst_pod_row *p = &a->cluster->pods.v[pod];
    const struct mst_object *object = mst_advisor_pod(a, pod).object;
    if (a->preview->engine->share)
        return p->user;
    return object ? mst_user_of(a->syms, &(struct mst_queue_args){ 0 }, &object->u.meta) : p->ns;
}

/* People share namespaces, so a pod that names no user may be anyone's in the team. */
static mst_pod_owner owner_of(struct mst_advisor *a, uint32_t pod)
{
    const struct mst_pod_row *p = &a->cluster->pods.v[pod],
                             *own = &a->cluster->pods.v[a->pending.v[0]];
    if (own->team ? p->team != own->team : p->ns != own->ns)
        return MST_OWNER_OTHER_TEAM;
    const mst_sym user = mst_advisor_user(a, pod);
    const bool same_user = user != p->ns && user == mst_advisor_user(a, a->pending.v[0]);
    return same_user || mst_advisor_owns(a, pod) ? MST_OWNER_USER : MST_OWNER_COLLEAGUE;
}

int64_t mst_advisor_ran_s(const struct mst_advisor *a, uint32_t pod)
{
    const int64_t now_ns = a->preview->engine->now_ns;
    return (now_ns - mst_runtime_start(a->cluster, pod, now_ns)) / MST_NS_PER_S;
}

/* No checkpoint is assumed, and a job whose pods run together loses the work of all of them. */
static void add_loss(struct mst_advisor *a, mst_row_list stopped, struct mst_fix *fix)
{
    const struct mst_cluster *c = a->cluster;
    bool *pods = MST_NEW_N(&a->arena, bool, c->pods.n);
    bool *jobs = MST_NEW_N(&a->arena, bool, c->pods.n + 1);
    MST_EACH_ITEM (pod, stopped) {
        const uint32_t job = mst_advisor_ending(a, *pod).job, group = c->pods.v[*pod].group;
        const bool in_gang = group != MST_ROW_NONE && c->groups.v[group].policy == MST_POLICY_GANG;
        pods[*pod] = true;
        if (job && !jobs[job])
            jobs[job] = in_gang || mst_job_is_fixed(a, *pod);
    }
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        if (!mst_pod_is_placed(&c->pods.v[pod]) || c->pods.v[pod].deleting)
            continue;
        if (!pods[pod] && !jobs[mst_advisor_ending(a, pod).job])
            continue;
        const double gpus = (double)mst_job_pod_gpus(a->preview->engine, pod) / MST_CARD;
        fix->loses_work = true;
        fix->lost_gpu_s += gpus * (double)mst_advisor_ran_s(a, pod);
    }
}

void mst_fix_find_owners(struct mst_advisor *a, const struct mst_draft *d, struct mst_fix *fix)
{
    for (const struct mst_edit *e = d->v; e < d->v + d->n; e++) {
        const bool interrupts =
            e->kind == MST_FIX_FREE || e->kind == MST_FIX_MOVE || e->kind == MST_FIX_PRIORITY;
        if (!interrupts && e->kind != MST_FIX_CONSOLIDATE)
            continue;
        if (interrupts && !e->mistake)
            add_loss(a, e->pods, fix);
        MST_EACH_ITEM (pod, e->pods) {
            const mst_pod_owner owner = owner_of(a, *pod);
            fix->owner = MST_MAX(fix->owner, owner);
            if (owner == MST_OWNER_USER ||
                mst_advisor_ending(a, *pod).ending == MST_STAYS_TERMINATING)
                continue;
            fix->stops_others = true;
            fix->harms_others |= interrupts && !e->mistake;
        }
    }
}

static mst_actor actor_of(const struct mst_fix *fix, const struct mst_change *c)
{
    if (c->kind == MST_FIX_FREE || c->kind == MST_FIX_MOVE) {
        if (fix->owner == MST_OWNER_OTHER_TEAM)
            return MST_ACTOR_ADMINISTRATOR;
        return fix->owner == MST_OWNER_COLLEAGUE ? MST_ACTOR_TEAM : MST_ACTOR_USER;
    }
    if (c->kind == MST_FIX_PRIORITY) /* Only an administrator creates a class. */
        return c->value.n ? MST_ACTOR_TEAM : MST_ACTOR_ADMINISTRATOR;
    if (c->kind == MST_FIX_RESTART || c->kind == MST_FIX_SCALE)
        return MST_ACTOR_USER;
    const bool repairs = c->kind >= MST_FIX_UNCORDON && c->kind <= MST_FIX_CONSOLIDATE;
    const bool adds = c->kind >= MST_FIX_NODES && c->kind <= MST_FIX_LARGER_NODES;
    return repairs || adds ? MST_ACTOR_ADMINISTRATOR : MST_ACTOR_USER;
}

mst_actor mst_fix_actor(const struct mst_fix *fix)
{
    mst_actor actor = fix->kind == MST_FIX_QUEUE ? MST_ACTOR_ADMINISTRATOR : MST_ACTOR_USER;
    MST_EACH_ITEM (change, fix->changes)
        actor = MST_MAX(actor, actor_of(fix, change));
    return actor;
}
