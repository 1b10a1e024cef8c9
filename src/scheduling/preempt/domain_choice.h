/*
 * domain_choice.h - the topology domain in which a group's preemption costs least.
 *
 * kube-scheduler scores domains as if all potential victims were gone, so one that needs more
 * evictions can win. Here a unit that spans domains costs all its pods. The children of a tree
 * compare their domains only by the lower-priority pods on the nodes that they would need.
 */
#ifndef MST_DOMAIN_CHOICE_H
#define MST_DOMAIN_CHOICE_H

#include "placement/compact.h"
#include "preempt/domain_bound.h"

struct mst_domain_cost {
    const struct mst_node_set *nodes; /* NULL: the whole cluster */
    struct mst_units units;           /* the candidate victims with a pod there */
    struct mst_domain_bound bound;
    /* The estimate. */
    mst_code code;
    uint32_t placed, violations;
    struct mst_units victims;
    bool local; /* no pod outside the domain can keep a member out of it */
};

/* Selects victims among cost->units for a placement in cost->nodes, in about `steps` steps. */
typedef void mst_domain_estimator(void *ctx, int64_t steps, struct mst_domain_cost *cost);

struct mst_domain_survey {
    mst_domain_estimator *estimate;
    void *ctx;
    bool units_present; /* between estimates; this allows bounds */
    /* With `compact`, its domains within `parent` compete, and none may cost more than `limit`. */
    const struct mst_compact *compact;
    const struct mst_node_set *parent;
    const struct mst_domain_cost *limit;
};

/* Sorts the victims by importance, without those that are terminating anyway. */
void mst_domain_cost_normalize(const struct mst_preempt *x, struct mst_domain_cost *cost);
/* Compares normalized costs, without regard to the age of the victims. */
bool mst_domain_costs_more(const struct mst_preempt *x, const struct mst_domain_cost *a,
                           const struct mst_domain_cost *b);

/* True if the group has several domains, or levels, to choose from. */
bool mst_has_domain_choice(const struct mst_preempting_group *g);

/*
 * The domain with the most members placed, then the fewest budget violations, then the fewest
 * victims from the highest priority down. A preferred level wins a tie with a wider one. Uses
 * about half of the attempt's steps. The code is MST_SUCCESS, MST_WAIT or MST_UNSCHEDULABLE.
 */
struct mst_domain_cost mst_cheapest_domain(const struct mst_preempt *x,
                                           const struct mst_preempting_group *g,
                                           const struct mst_units *units,
                                           const struct mst_domain_survey *survey);

#endif
