/*
 * members.h - the members of a group, counted in the world.
 *
 * The engine's own counters would confirm a wrong counting rule.
 */
#ifndef MST_SIM_MEMBERS_H
#define MST_SIM_MEMBERS_H

#include "sim.h"

/* The node that the pod is bound or being bound to, or SIM_NONE. */
int sim_node_of(const struct sim *s, int pod);
bool sim_is_being_evicted(const struct sim *s, int pod);
/*
 * Whether the pod is a live member: it has a node that exists, and is neither terminating nor being
 * evicted. Profile upstream counts every pod with a node.
 */
bool sim_is_live(const struct sim *s, int pod);

/* Whether the pod is a Ray head that may outlive its workers. */
bool sim_is_lasting_head(const struct sim_world *w, int pod);

/* Numbers of members by role. */
struct sim_roles {
    int n[SIM_ROLES];
};

struct sim_members {
    struct sim_roles live, succeeded;
    struct sim_roles waiting;   /* ungated, and without a binding in flight */
    struct sim_roles preparing; /* of those; see struct sim_attempt */
};
struct sim_members sim_members_of(const struct sim *s, int group);

static inline int sim_total(struct sim_roles r)
{
    return r.n[0] + r.n[1];
}

static inline struct sim_roles sim_plus(struct sim_roles a, struct sim_roles b)
{
    return (struct sim_roles){ { a.n[0] + b.n[0], a.n[1] + b.n[1] } };
}

/* Whether these members reach the declared minimum of each role. */
static inline bool sim_suffice(const struct sim_group *g, struct sim_roles r)
{
    return r.n[0] >= sim_role_min(g, 0) && r.n[1] >= sim_role_min(g, 1);
}

/* How many placeholders the group may have at most. */
int sim_placeholders_max(const struct sim *s, int group);
/* Whether the members of a foreign gang may be scheduled as standalone pods. */
bool sim_may_be_dissolved(const struct sim *s, int group);
/* Whether the timeout of a YuniKorn application may have passed. */
bool sim_may_have_expired(const struct sim *s, const struct sim_group *g);

/* Returns true if the group's own object ties its pods together in a move. */
bool sim_moves_whole(const struct sim *s, int group);

#endif
