/*
 * solver_internal.h - the problem that the solver's stages share.
 */
#ifndef MST_SOLVER_INTERNAL_H
#define MST_SOLVER_INTERNAL_H

#include "placement/solver.h"

/* The pods of one class in one quorum. They are interchangeable. */
struct mst_demand {
    struct mst_probe_class *class;
    uint32_t quorum;
    uint32_t *members;
    uint32_t count, left;
    int64_t *request; /* [resource of the problem], as far as a filter enforces it */
    int64_t size;     /* its largest share of a free resource */
    uint32_t later;   /* pods of its quorum in later demands that are not ordered */
    struct mst_device_query *devices; /* NULL unless its choice of devices is searched */
};

/* What the links among the problem's pods mean for one family of classes. */
struct mst_family {
    uint32_t left;
    bool linked;  /* a pod of the problem influences it */
    bool ordered; /* the order in which its pods are placed can matter, to it or to others */
    MST_LIST(uint32_t) enablers; /* families whose pods can turn a rejection into a fit */
    bool exclusive;              /* its pods repel each other, by `exclusion` */
    struct mst_link exclusion;
    struct mst_link attraction; /* the only link among its own pods, or one without a key */
};

struct mst_candidate_node {
    uint32_t row;
    uint32_t type;      /* unused nodes of one type are interchangeable, and adjacent */
    uint32_t used;      /* pods of the current partial solution */
    bool *allowed;      /* [quorum]; NULL: all */
    uint32_t *capacity; /* [demand]: upper bound before any move; NULL until classified */
    uint64_t total;     /* of `capacity` */
};

struct mst_problem {
    struct mst_probe *probe;
    struct mst_cluster *cluster;
    struct mst_arena *arena;
    const struct mst_quorum *quorums;
    uint32_t quorum_count;
    int64_t *missing; /* [quorum]; negative when it is exceeded */
    uint32_t missing_total, pod_count;
    MST_LIST(struct mst_demand) demands; /* the ordered ones first, then by decreasing size */
    uint32_t ordered_count;
    MST_LIST(uint32_t) resources; /* columns */
    MST_LIST(struct mst_candidate_node) nodes;
    struct mst_family *families; /* [mst_probe_class.family] */
    struct mst_links repulsions; /* heap; the distinct ones among the pods */
    struct {
        uint32_t demand, node;
        const struct mst_device_choice *devices;
    } * path; /* the current partial solution */
    uint32_t depth;
    bool reserved;   /* some move made Reserve assume something */
    bool reversed;   /* the demands are in the opposite order */
    bool incomplete; /* another order of demands or other devices may give a solution */
    bool choices_omitted;
    mst_device_queries queries; /* of the demands */
    uint32_t *order;            /* [demand], scratch */
    int64_t *open;              /* [quorum], scratch */
    struct mst_arena scratch;
};

static inline struct mst_family *mst_family_of(const struct mst_problem *p,
                                               const struct mst_demand *d)
{
    return &p->families[d->class->family];
}

static inline uint32_t mst_demand_pod(const struct mst_problem *p, const struct mst_demand *d,
                                      uint32_t nth)
{
    return p->quorums[d->quorum].pods[d->members[nth]];
}

/* Zero on an overcommitted node. */
static inline int64_t mst_free_amount(const struct mst_problem *p, uint32_t resource_i,
                                      uint32_t row)
{
    const uint32_t column = p->resources.v[resource_i];
    const struct mst_nodes *nodes = &p->cluster->nodes;
    int64_t amount;
    if (ckd_sub(&amount, nodes->allocatable[column][row], nodes->requested[column][row]))
        return INT64_MAX;
    return MST_MAX(amount, (int64_t)0);
}

/* ---- solver_problem.c ---- */

void mst_problem_init(struct mst_problem *p, struct mst_probe *probe,
                      const struct mst_quorum *quorums, uint32_t n, struct mst_arena *arena);
void mst_problem_done(struct mst_problem *p);
/* Finds the links and sorts the demands. False: out of steps. */
bool mst_problem_link(struct mst_problem *p);
/* Finds capacities and node types, and drops useless nodes. False: out of steps. */
bool mst_problem_classify(struct mst_problem *p);

/* False only if no further move can make the demand's `nth` pod fit on the row. */
bool mst_problem_may_fit(struct mst_problem *p, const struct mst_demand *d, uint32_t nth,
                         uint32_t row);
/* An upper bound on the remaining pods of the demand that the node takes. */
uint32_t mst_problem_capacity(struct mst_problem *p, uint32_t demand,
                              const struct mst_candidate_node *node);
/* Whether the demand's next pod fits on the node. */
bool mst_problem_fits(struct mst_problem *p, uint32_t demand, uint32_t node);
/* Extends the path if it does. `devices` may be NULL. */
bool mst_problem_push(struct mst_problem *p, uint32_t demand, uint32_t node,
                      const struct mst_device_choice *devices);
void mst_problem_pop(struct mst_problem *p);

/* ---- solver_devices.c ---- */

bool mst_problem_has_devices(const struct mst_problem *p);
/* From now on, moves try every choice of devices. */
void mst_problem_vary_devices(struct mst_problem *p);
/* For a demand with `devices` whose next pod fits on the row. */
struct mst_device_choices mst_problem_choices(struct mst_problem *p, uint32_t demand, uint32_t row);

/* Removes the first of the choices and returns it; NULL if there is none. */
static inline const struct mst_device_choice *mst_choices_take(struct mst_device_choices *choices)
{
    if (!choices->n)
        return NULL;
    choices->n--;
    return *choices->v++;
}

/* Sums of these identify sets of moves. */
static inline uint64_t mst_move_hash(uint32_t demand, uint32_t node,
                                     const struct mst_device_choice *devices)
{
    const uint64_t move[] = { (uint64_t)demand << 32 | node, devices ? devices->hash : 0 };
    return mst_hash(move, sizeof(move));
}

/* ---- solver_bounds.c: false, with the proof, if the path cannot be completed ---- */

/* From sums of free resources alone. Also sets the demands' sizes and drops full nodes. */
bool mst_bound_totals(struct mst_problem *p, struct mst_shortage *out);
/* With the filters. Only demands from `first` on may still be placed. */
bool mst_bound_capacities(struct mst_problem *p, uint32_t first, struct mst_shortage *out);
/* The least weight of pods, out of left[demand], that completes every quorum. Fills `take`. */
mst_nano mst_cheapest_pods(struct mst_problem *p, const int64_t *missing, const uint32_t *left,
                           const int64_t *weight, uint32_t *take);

/* ---- solver_patterns.c ---- */

enum { MST_PACKED_DEMANDS_MAX = 32 };

/* Writes the node's patterns, a count per demand each. False: too many, or out of steps. */
bool mst_list_patterns(struct mst_problem *p, const struct mst_candidate_node *node,
                       struct mst_buf *out);
/* Extends the path by all of left[demand] on the node, backtracking over devices, or by none. */
bool mst_push_pattern(struct mst_problem *p, uint32_t node, uint32_t *left);

/* ---- solver_packing.c ---- */

/* Placed: the path is a solution. Exhausted: undecided, and the path is empty. */
mst_search_result mst_pack(struct mst_problem *p);

#endif
