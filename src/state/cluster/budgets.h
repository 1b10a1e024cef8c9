/*
 * budgets.h - PodDisruptionBudgets, as far as choosing victims needs them.
 *
 * Owns:       copies of the selectors and names. Invariants: the list is in order of namespace and
 * name, bytewise.
 */
#ifndef MST_BUDGETS_H
#define MST_BUDGETS_H

#include "cluster/cluster.h"

struct mst_budget {
    mst_sym ns;
    struct mst_str name;
    struct mst_label_selector selector;
    int64_t allowed;    /* status.disruptionsAllowed less `charged` */
    int64_t charged;    /* our victims that the status does not show yet */
    int64_t healthy;    /* status.currentHealthy */
    mst_strs disrupted; /* names of pods that the API server has charged already */
    struct mst_arena arena;
};

struct mst_budgets {
    MST_VEC(struct mst_budget) list;
    uint64_t generation; /* another number: a budget appeared, changed or went */
};

void mst_cluster_budget_set(struct mst_cluster *cluster, const struct mst_pdb *pdb);
void mst_cluster_budget_remove(struct mst_cluster *cluster, mst_sym ns, struct mst_str name);
void mst_budgets_done(struct mst_cluster *cluster);

/* Returns the index of the namespace's first budget, or of where that would be. */
uint32_t mst_budgets_first(const struct mst_cluster *cluster, mst_sym ns);

/* Charges a new victim to the budgets that cover it, until their status changes. */
void mst_cluster_budgets_charge(struct mst_cluster *cluster, uint32_t pod);
/* Returns one charge to each budget that covers the pod: it was spared, or replaces a victim. */
void mst_cluster_budgets_refund(struct mst_cluster *cluster, uint32_t pod);

/*
 * Evicting the pod would be charged to the budget.
 * An empty selector means every pod of the namespace.
 */
bool mst_budget_covers(const struct mst_cluster *cluster, const struct mst_budget *budget,
                       uint32_t pod);
/* The first budget that allows fewer evictions than it covers of these pods, or NULL. */
const struct mst_budget *mst_budget_exceeded(const struct mst_cluster *cluster,
                                             const uint32_t *pods, uint32_t n);

#endif
