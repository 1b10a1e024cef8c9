/*
 * units.h - the units of a leaf queue, their order, and which of them fit into an amount.
 *
 * A unit is a standalone pod, the minimum of a gang, or what a gang has above its minimum: a
 * member, or the minimum of a child group. A group with disruptionMode all is never divided.
 *
 * Non-preemptible units come first, and the others by priority. At equal priority, unexpired units
 * come first, then minimums, then jobs that can run, and then the older job, but its age counts
 * from at most a day before its start.
 *
 * Invariants: a unit comes after the one that it depends on. The units follow from the ledger's
 *             charges, so a transaction does not change them.
 */
#ifndef MST_SHARE_UNITS_H
#define MST_SHARE_UNITS_H

#include "share/bounds.h"
#include "share/heads.h"

#define MST_NO_UNIT UINT32_MAX
/* In place of the start of a unit without a bound pod. They sort after every real one. */
#define MST_START_ASSUMED (INT64_MAX - 2)
#define MST_START_NOMINATED (INT64_MAX - 1)
#define MST_START_PENDING INT64_MAX

/* What an eviction destroys. */
struct mst_toll {
    int64_t start_ns; /* The work since then is lost; INT64_MAX: none is. */
    int64_t aged_ns;  /* the same, as if no restart had happened */
    double size;      /* see mst_share_unit.fraction */
};

struct mst_share_unit {
    int64_t start_ns;   /* of its oldest member */
    int64_t rank_ns;    /* the same, or the submission of a job that has started */
    int64_t expired_ns; /* Its time limit ended then; 0: it has not. */
    int64_t evicted_ns; /* see mst_runtime */
    struct mst_ref job;
    /* Indices into mst_unit_list.members. A minimum that has lost all members has MST_NO_UNIT. */
    uint32_t first_pod, last_pod;
    uint32_t speaker; /* the row of its first pod, or else of one above it, or else MST_ROW_NONE */
    uint32_t size;
    uint32_t needs; /* the minimum that it is above, or MST_NO_UNIT */
    int32_t priority;
    bool non_preemptible;
    bool stuck;     /* None of its pods does any work. */
    bool waits;     /* some member does not run yet */
    bool reclaimed; /* Pods of another leaf were evicted for it. */
    bool restarted; /* Its speaker replaces an earlier pod. */
    bool elastic;   /* Other units need it. */
    /* Only a leaf's list has these three, and only with protectCovered (replicas.c). */
    bool is_replica; /* one running pod of a service */
    bool is_further; /* a replica, but not its service's first */
    bool is_hold;    /* room for a service's lost replicas, without a running pod */
    /* For the users of a list. */
    bool fits;      /* by the latest mst_units_try */
    bool leads;     /* It is a head (heads.h) whose dependents are other jobs. */
    bool follows;   /* The unit is an executor or worker of such a head, outside any gang. */
    uint8_t rights; /* mst_rights, of a unit that waits */
    bool claims;    /* The unit has the rights of its job at each level. */
    uint8_t covered[MST_TEAM_DEPTH_MAX];      /* a bit for each mst_bound that the unit fits into */
    uint8_t traded[MST_TEAM_DEPTH_MAX];       /* likewise, if it may change places with a replica */
    uint8_t behind_holds[MST_TEAM_DEPTH_MAX]; /* likewise, if only holds keep it out */
    double fraction; /* its largest part of a shared counter's capacity, as of `covered` */
    uint8_t grade;   /* See preference.c for this and the next six. */
    bool has_twin, splits_cover;
    uint32_t position, first_equal, first_twin;
    double twins_size;
    struct mst_toll toll;
    uint32_t lost; /* lending.c counts victims here. */
};
/* The first part of a unit follows from its job alone, and has no padding. */
#define MST_UNIT_OWN_BYTES offsetof(struct mst_share_unit, is_replica)

/* Reads a unit's `covered`, or an array like it. */
static inline bool mst_bounds_have(const uint8_t *by_level, mst_bound bound)
{
    return by_level[bound / MST_BOUNDS] >> bound % MST_BOUNDS & 1;
}

static inline bool mst_unit_covered(const struct mst_share_unit *unit, mst_bound bound)
{
    return mst_bounds_have(unit->covered, bound);
}

struct mst_unit_member {
    uint32_t pod, next; /* next: of the same unit, or MST_NO_UNIT */
    uint32_t unit;
    uint32_t dependent; /* It links a head to its dependents, and ends in MST_NO_UNIT. */
    bool head;
    bool lost; /* lending.c marks victims here. */
};

/* Zero-initialised is empty. */
struct mst_unit_list {
    MST_VEC(struct mst_share_unit) units;
    MST_VEC(struct mst_unit_member) members;
    MST_VEC(int64_t) amounts; /* by unit, times the shared counters */
    MST_VEC(uint32_t) order;  /* indices of units, the most important first */
    MST_VEC(int64_t) left;    /* mst_units_try_job's keys, each with amounts by shared counter */
    uint32_t sorted;          /* `order` holds for so many; mst_unit_list_sort places the rest. */
    bool has_replicas, has_holds; /* Some unit has `is_replica`, or `is_hold`. */
};
void mst_unit_list_done(struct mst_unit_list *list);

/* Returns the member's unit, or for a head its job's minimum, which a large head need not be in. */
static inline const struct mst_share_unit *mst_unit_at_stake(const struct mst_unit_list *list,
                                                             const struct mst_unit_member *m)
{
    const struct mst_share_unit *unit = &list->units.v[m->unit];
    while (m->head && unit->needs != MST_NO_UNIT)
        unit = &list->units.v[unit->needs];
    return unit;
}

struct mst_unit_source {
    const struct mst_cluster *cluster;
    const struct mst_ledger *ledger;
    const uint32_t *shared; /* the shared counters */
    const bool *devices;    /* It says of each whether it is no basic resource such as CPU. */
    uint32_t shared_count;
    uint32_t leaf;
    const struct mst_heads *heads;
};

/* Returns the time of the binding, which a new leader reads as the old one did. */
int64_t mst_pod_bound_at(const struct mst_pod_row *p);

/* Gives a waiting unit the place in the order that it would have if it started then. */
void mst_unit_start_at(const struct mst_cluster *c, struct mst_share_unit *unit, int64_t now_ns);

/* The order. Returns 0 for some units of one job, which stay as they were added. */
int mst_units_compare(const struct mst_cluster *c, const struct mst_share_unit *u,
                      const struct mst_share_unit *v);

/* Returns the first place in [from, to) of the order whose unit is not before this one, or `to`. */
uint32_t mst_unit_place(const struct mst_cluster *c, const struct mst_unit_list *list,
                        const struct mst_share_unit *unit, uint32_t from, uint32_t to);

/* Replaces the list by the leaf's running and nominated units, unsorted. O(its pods). */
void mst_units_of_leaf(const struct mst_unit_source *source, struct mst_unit_list *out);
/* Returns whether the pod makes the units of one job depend on another job. */
bool mst_pod_links_jobs(const struct mst_unit_source *source, uint32_t pod);
/* Adds those units of the pod's job, unsorted. No pod of the leaf may link jobs. */
void mst_units_append(const struct mst_unit_source *source, uint32_t pod,
                      struct mst_unit_list *list);
/* Takes O(log units) comparisons for each unit that is not sorted yet. */
void mst_unit_list_sort(const struct mst_unit_source *source, struct mst_unit_list *list);
/* Replaces the list by the sorted units of one job, as if its pending pods had started. */
void mst_units_of_job(const struct mst_unit_source *source, struct mst_ref job,
                      struct mst_unit_list *out);
/* The same, as if its gated pods had started too. */
void mst_units_of_ungated_job(const struct mst_unit_source *source, struct mst_ref job,
                              struct mst_unit_list *out);

/* What is true of all units of a leaf, whatever their order. The arrays are by shared counter. */
struct mst_unit_totals {
    int64_t sum[MST_COUNTERS_MAX];
    uint32_t unshared; /* So many units request no shared resource. */
    uint32_t gone;     /* So many units that have gone may have widened the next two bounds. */
    int64_t largest[MST_COUNTERS_MAX];
    int64_t ahead_of; /* The units all come before a new job of this priority or a lower one. */
};

static inline const int64_t *mst_unit_amounts(const struct mst_unit_source *source,
                                              const struct mst_unit_list *list, uint32_t unit)
{
    return list->amounts.v + (size_t)unit * source->shared_count;
}

/* Clears the `amounts` that come with the leaf's nearest guarantee for `by`, as CPU does. */
void mst_waive_amounts(const struct mst_unit_source *source, int64_t *amounts, const int64_t *by);

/* Returns whether the unit has any amount of a shared counter. */
static inline bool mst_unit_requests_shared(const struct mst_unit_source *source,
                                            const struct mst_unit_list *list, uint32_t unit)
{
    for (uint32_t k = 0; k < source->shared_count; k++)
        if (mst_unit_amounts(source, list, unit)[k] > 0)
            return true;
    return false;
}

/* Sets each unit's `fraction`. */
void mst_units_measure(const struct mst_unit_source *source, struct mst_unit_list *list);
#define MST_FRACTION_ERROR 1e-9 /* of a sum of fractions */

struct mst_unit_trial {
    struct mst_unit_list *leaf;
    struct mst_unit_list *job; /* replaces that job's units in `leaf`; may be NULL */
    const int64_t *bounds;     /* by shared counter */
    bool whole;                /* else it ends with the job's last unit */
    bool claims;               /* the job's waiting units without `claims` are left out */
    bool without_holds;        /* the leaf's units with `is_hold` are left out */
    bool beside_saving;        /* the job's waiting units leave room for mst_balance.saving */
    int64_t *ret_left;         /* unless NULL, gets what is left for the job's first unit */
    mst_bound first; /* unless 0, the leaf's units that this covers fit before all others */
};
/* Goes down the order and sets `fits`. A unit that does not fit takes nothing. O(units). */
void mst_units_try(const struct mst_unit_source *source, const struct mst_unit_trial *trial);
/*
 * Sets only the job's `fits`, usually in O(job's units). `bound` names trial->bounds, and whoever
 * changes those or the leaf's `covered` must clear its `left`.
 */
void mst_units_try_job(const struct mst_unit_source *source, const struct mst_unit_trial *trial,
                       mst_bound bound);
/* Does the same without trial->leaf. Returns false if the result depends on the leaf's order. */
bool mst_units_try_job_last(const struct mst_unit_source *source,
                            const struct mst_unit_trial *trial,
                            const struct mst_unit_totals *totals);

#endif
