/*
 * fit.h - where pods fit, by the world's own naive arithmetic.
 *
 * A plan errs on one side only: what it places does fit. Where the API does not show who holds some
 * capacity, the plan assumes the worst that a correct scheduler could have decided.
 */
#ifndef MST_SIM_FIT_H
#define MST_SIM_FIT_H

#include "members.h"

enum { SIM_CPU, SIM_MEMORY, SIM_GPUS, SIM_POD_COUNT, SIM_RESOURCES };
struct sim_load {
    int64_t n[SIM_RESOURCES];
};

struct sim_load sim_load_of(const struct sim_world *w, const struct sim_pod *p);
struct sim_load sim_capacity_of(const struct sim_world *w, int node);
/* a + times * b */
struct sim_load sim_load_add(struct sim_load a, struct sim_load b, int times);
/* The first resource that `wanted` requests and `used` exceeds, or SIM_NONE. */
int sim_excess(struct sim_load used, struct sim_load capacity, struct sim_load wanted);

/* Whether the node exists and suits the pod's selector and tolerations. */
bool sim_welcome(const struct sim_world *w, const struct sim_pod *p, int node);
/* Returns whether the node is closed for maintenance, or will be in so many seconds. */
bool sim_closes_within(const struct sim_world *w, int node, int64_t seconds);
/* Returns whether it closes before the pod, or another of its job, would end. */
bool sim_closes_early(const struct sim_world *w, int pod, int node);

enum { SIM_USUAL_GRACE_S = 30 };

/* A long grace period prolongs a deadline, unless run times are trusted. */
int sim_longest_run_s(const struct sim_world *w, int pod);
/* Returns whether one pod on its node wants to be away from the other on its node. */
bool sim_apart(const struct sim_world *w, const struct sim_pod *p, int p_node,
               const struct sim_pod *o, int o_node);
/* at[i] is the node of pod i, or SIM_NONE. Returns a pod with which `self` cannot be there. */
int sim_excluded(const struct sim_world *w, int self, int node, const int *at);
/* Whether the pod's spread constraint would be broken. */
bool sim_skewed(const struct sim_world *w, int self, int node, const int *at);
/* The pool from which a pod on the node takes such devices, and how many of its units. */
int sim_pool_for(enum sim_device device, int node);
int sim_units_for(enum sim_device device);
bool sim_volume_reaches(const struct sim_world *w, const struct sim_pod *p, int node);

struct sim_plan {
    int at[SIM_PODS]; /* bound, or placed by the plan */
    uint64_t placed;  /* a bit for each of the latter */
    unsigned units[SIM_POOLS];
    unsigned volumes; /* a bit for each local one that is taken */
    int shared_pool;  /* of the shared claim, or SIM_NONE */
    bool unopposed;   /* nominations, reservations and placeholders do not count */
};

/* The cluster as it is; or `unopposed`, as it is once all that is held for others has ended. */
struct sim_plan sim_plan_of(const struct sim *s, bool unopposed);
/* Places a waiting pod. False, with the plan unchanged, unless it certainly fits. */
bool sim_plan_place(const struct sim *s, struct sim_plan *plan, int pod, int node);

/*
 * fit_held.c: whether the pod, and what the plan has placed on the node, fit there wherever the
 * reservations of others are. `used` is the node's load without reservations and without the pod.
 */
bool sim_fits_beside_held(const struct sim *s, const struct sim_plan *plan, int pod, int node,
                          struct sim_load used);

#endif
