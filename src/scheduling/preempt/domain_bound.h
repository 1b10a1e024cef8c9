/*
 * domain_bound.h - the least that preemption in a topology domain can cost, by counts alone.
 *
 * It moves no pod and runs no plugin, so most domains are ruled out without an estimate.
 */
#ifndef MST_DOMAIN_BOUND_H
#define MST_DOMAIN_BOUND_H

#include "placement/need.h"
#include "preempt/preempt_internal.h"

/* Zero-initialised, it rules nothing out. */
struct mst_domain_bound {
    bool hopeless; /* the group does not fit even without all candidates */
    /* Some victim is at least as important as `pivot`; no `pods`: there may be no victim. */
    struct mst_unit pivot;
    int64_t pods; /* evicted at the pivot's level, unless a higher level loses some */
};

struct mst_domain_bounder {
    const struct mst_preempt *x;
    struct mst_need need;
    struct mst_bound_node *nodes; /* of the domain at hand */
    uint32_t *position;           /* [row]: 1 + its index there, or 0 */
};

/* False if the group's need gives no bounds. No candidate may be off its node from here on. */
bool mst_domain_bounder_init(struct mst_domain_bounder *b, const struct mst_preempt *x,
                             const struct mst_preempting_group *g);
void mst_domain_bounder_done(struct mst_domain_bounder *b);

/* Sorts `units`, the candidates with a pod in the domain. O(its nodes + their pods). */
struct mst_domain_bound mst_domain_bound_of(struct mst_domain_bounder *b,
                                            const struct mst_node_set *domain,
                                            struct mst_units *units);

/* Cuts the row's candidates to the least important that let one member fit, or returns false. */
bool mst_row_least_victims(struct mst_domain_bounder *b, uint32_t row, struct mst_units *units);

/* <0: a is the more promising. */
int mst_domain_bound_compare(const struct mst_preempt *x, const struct mst_domain_bound *a,
                             const struct mst_domain_bound *b);

/* True if all victims within the bound are worse than these, which are settled and sorted. */
bool mst_domain_bound_exceeds(const struct mst_preempt *x, const struct mst_domain_bound *bound,
                              const struct mst_units *victims);

#endif
