/*
 * actors.c - who must act for a remedy: the job's user, a teammate or an administrator.
 */
#include "config/queue_args.h"
#include "context/context.h"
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

static mst_actor actor_of(const struct mst_fix *fix, const struct mst_change *c)
{
    if (c->kind == MST_FIX_FREE || c->kind == MST_FIX_MOVE) {
        if (fix->intrusive)
            return MST_ACTOR_ADMINISTRATOR;
        return fix->of_others ? MST_ACTOR_TEAM : MST_ACTOR_USER;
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
