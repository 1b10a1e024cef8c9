/*
 * health_internal.h - what the files of health.h and deadlocks.c know about each gang and member.
 */
#ifndef MST_HEALTH_INTERNAL_H
#define MST_HEALTH_INTERNAL_H

#include "cluster/tree.h"
#include "effects/stored_text.h"
#include "health/health.h"

#define RECHECK_NS (5 * MST_NS_PER_S)

struct mst_member_health {
    struct mst_time unready_since;
};

struct mst_gang_health {
    mst_health_state state;
    bool watched, doubted;
    bool overcounted; /* scheduled_count may include members whose binding is retried */
    bool below;       /* under its minimum at the last check */
    bool intact;      /* Broken without a loss, as in the condition's message */
    bool needs_more;  /* Broken, and its losses do not cover its needs; likewise */
    bool succeeded;   /* a member has, since the gang last reached its minimum */
    bool published;   /* the object has the condition */
    bool blocked;     /* its release is due and has to wait */
    bool put_off;     /* its release is due, but its replacements are about to fit */
    bool annotated, annotation_invalid;
    uint32_t live;          /* as in the condition's message */
    uint32_t recorded_live; /* as in the message that an earlier leader wrote */
    uint64_t losses_key;    /* a hash of the losses in the condition's message, or 0 */
    int64_t whole_at; /* The condition says that the gang has reached this minimum, or else 0. */
    int64_t annotated_ns, due_ns, earliest_check_ns, broken_at_ns;
    struct mst_time since;
    struct mst_gang_progress progress; /* of an adapted group, else zero */
};

static const struct {
    const char *reason, *status;
} STATES[MST_HEALTH_STATES] = {
    [MST_HEALTH_RUNNING] = { "Running", "True" },
    [MST_HEALTH_COMPLETING] = { "Completing", "True" },
    [MST_HEALTH_NOT_READY] = { "NotReady", "False" },
    [MST_HEALTH_BROKEN] = { "Broken", "False" },
    [MST_HEALTH_NO_MEMBERS] = { "NoMembers", "Unknown" },
};

static inline struct mst_gang_health *gang_at(struct mst_health *health, uint32_t group)
{
    while (health->gangs.n <= group)
        mst_vec_push(&health->gangs, (struct mst_gang_health){ 0 });
    return &health->gangs.v[group];
}

static inline struct mst_losses *losses_of(struct mst_health *health, uint32_t root)
{
    while (health->losses.n <= root)
        mst_vec_push(&health->losses, (struct mst_losses){ 0 });
    return &health->losses.v[root];
}

static inline struct mst_losses *recorded_losses_of(struct mst_health *health, uint32_t root)
{
    while (health->recorded.n <= root)
        mst_vec_push(&health->recorded, (struct mst_losses){ 0 });
    return &health->recorded.v[root];
}

static inline struct mst_member_health member_of(const struct mst_health *health, uint32_t pod)
{
    return pod < health->members.n ? health->members.v[pod] : (struct mst_member_health){ 0 };
}

static inline uint32_t parent_of(const struct mst_cluster *c, uint32_t group)
{
    const struct mst_tree_node *node = &c->groups.v[group].tree;
    return node->cyclic ? MST_ROW_NONE : node->parent;
}

/* Returns whether the group is a gang that has been bound, at least in part. */
static inline bool has_started(const struct mst_engine *engine, uint32_t group)
{
    const struct mst_group_row *g = &engine->cluster.groups.v[group];
    if (!g->known || g->tree.root == MST_ROW_NONE)
        return false;
    const bool scheduled = mst_str_is(g->initially_scheduled.status, "True");
    if (group < engine->health->gangs.n && engine->health->gangs.v[group].progress.required > 0)
        return scheduled || engine->health->gangs.v[group].progress.started;
    return g->policy == MST_POLICY_GANG && scheduled && !g->adapted;
}

static inline bool knows_successes(const struct mst_engine *engine)
{
    return engine->now_ns >= engine->health->successes_known_ns;
}

/* Returns whether the group is a root that is Broken by a loss, and still is at this moment. */
bool mst_health_awaits_repair(const struct mst_engine *engine, uint32_t group);
/* Returns whether the settings leave the release of such a gang to deadlocks.h. */
bool mst_health_may_yield(const struct mst_engine *engine, uint32_t root);
/* Releases such a gang, so that it repairs another. */
void mst_health_yield(struct mst_engine *engine, uint32_t root);

/* The API server does not show whether a minimum was raised, so a new leader needs the old one. */
static inline bool stores_minimum(const struct mst_engine *engine, uint32_t group)
{
    const struct mst_group_row *g = &engine->cluster.groups.v[group];
    return !g->adapted && !mst_in_tree(g) && mst_health_release_delay(engine, group) != INT64_MAX;
}

/* Returns whether the condition should have the present minimum, and lacks it. */
static inline bool must_store_minimum(struct mst_engine *engine, uint32_t group)
{
    const struct mst_group_row *g = &engine->cluster.groups.v[group];
    const int64_t stored = gang_at(engine->health, group)->whole_at;
    return (stored || g->declared_min_count > 1) && stored != g->declared_min_count &&
           stores_minimum(engine, group);
}

static inline uint64_t key_of_losses(struct mst_str message)
{
    const struct mst_str lost = mst_message_after(message, MST_SAYS_LOST);
    return mst_hash_text(lost);
}

#endif
