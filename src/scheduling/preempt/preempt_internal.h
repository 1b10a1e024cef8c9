/*
 * preempt_internal.h - what the files of the search share: units, their order, their budgets.
 */
#ifndef MST_PREEMPT_INTERNAL_H
#define MST_PREEMPT_INTERNAL_H

#include "cluster/victims.h"
#include "placement/solver.h"
#include "preempt/preempt.h"

typedef enum {
    MST_UNIT_POD = 1,
    MST_UNIT_MEMBER, /* profile muster: one pod of a gang that runs with at least its minimum */
    MST_UNIT_GROUP,
    MST_UNIT_COMPOSITE,
} mst_unit_rank;

enum { MST_FIRM_CARDS_BITS = 6, MST_FIRM_CARDS_MAX = (1 << MST_FIRM_CARDS_BITS) - 1 };

/* What is evicted as one, or not at all. Lists of them are sorted and copied: 64 bytes. */
struct mst_unit {
    int32_t priority; /* or the importance that a rule gives it (cluster/victim_rule.h) */
    uint8_t rank;     /* mst_unit_rank */
    bool counts : 1;  /* towards `minimum` */
    bool stuck : 1;   /* None of its pods does any work. */
    /* Of a single filler: the accelerators of the pods on its node that are no fillers. */
    uint8_t firm_cards : MST_FIRM_CARDS_BITS;
    bool spare;     /* its gang keeps its minimum without it; of a candidate: it may */
    uint32_t group; /* row when it is a whole group, else MST_ROW_NONE */
    uint32_t n;
    uint32_t *pods, *rows; /* rows: where each is, MST_ROW_NONE: on an unknown node */
    int64_t start_ns;      /* the earliest of its pods */
    /* gangFirst: the group of a pod that goes alone, or MST_ROW_NONE; the earliest start there */
    int64_t gang_start_ns;
    uint32_t gang;
    uint32_t violations;
    /* Of a candidate: the gang that may lose it, or that may be lost with it (minimums.c). */
    struct mst_minimum *minimum;
};
/* Within a priority, stuck units rank lowest, and then spare members. */
static inline int64_t mst_unit_level(const struct mst_unit *unit)
{
    return 4 * (int64_t)unit->priority + (unit->stuck ? 0 : 2) + !unit->spare;
}
struct mst_units {
    struct mst_unit *v;
    uint32_t n;
    mst_sym unknown_node; /* a pod of some unit is on a node that we do not know */
    bool lasting; /* what they are follows from the row's pods alone, whatever the time is */
};

/*
 * The units with a pod on `row` (MST_ROW_NONE: on any node), in upstream's order of enumeration.
 * Those that the preemptor may not evict are left out, but count for unknown_node.
 */
void mst_units_find(const struct mst_preempt *x, uint32_t row, struct mst_ref preemptor,
                    struct mst_units *out);
/* Likewise on the rows that are set; with NULL, on all. */
void mst_units_find_on(const struct mst_preempt *x, const bool *rows, struct mst_ref preemptor,
                       struct mst_units *out);
/* Returns the rows on which the preemptor may have a candidate, or NULL for all (victim_rows.c). */
bool *mst_victim_rows(const struct mst_preempt *x, struct mst_ref preemptor);
/*
 * Lists by name the first `most` rows that terminating victims may clear for the pod, unless such
 * victims count like others. It leaves out those that `cache` refuses, which may be NULL.
 * The pod's nominated node comes first.
 */
uint32_t mst_clearing_rows(const struct mst_preempt *x, uint32_t pod, uint32_t most,
                           const struct mst_dry_cache *cache, uint32_t **ret_rows);
/* This is mst_victim_rows without the rows on which no eviction can help the group. */
const bool *mst_victim_rows_for(const struct mst_preempt *x, const struct mst_preempting_group *g);
/* Returns the rows whose pods can be in the group's way, or NULL if pods anywhere can. */
bool *mst_eligible_rows(const struct mst_preempt *x, const struct mst_preempting_group *g);
/* Adds each unit once to the lists of its rows. Those are empty before, shared or NULL. */
void mst_units_distribute(const struct mst_preempt *x, const struct mst_units *units,
                          struct mst_units *const *of_row);
/* For a standalone pod: those on the row, and those elsewhere that hold devices of the row. */
void mst_units_find_for(const struct mst_preempt *x, uint32_t pod, uint32_t row,
                        struct mst_units *out);
/* Most important first. 0: only their UIDs tell them apart. */
int mst_unit_weigh(const struct mst_preempt *x, const struct mst_unit *a, const struct mst_unit *b);
/* Likewise, but a total order. */
int mst_unit_compare(const struct mst_preempt *x, const struct mst_unit *a,
                     const struct mst_unit *b);
void mst_units_sort(const struct mst_preempt *x, struct mst_unit *v, uint32_t n);
/*
 * Charges disruption budgets in order, notes each unit's violations and moves the violating units
 * to the front, keeping the order. Returns how many there are.
 */
uint32_t mst_units_charge(const struct mst_preempt *x, struct mst_units *units);
/* Charges every budget that covers the pod, up to the first with nothing left: then true. */
bool mst_budgets_charge(const struct mst_preempt *x, uint32_t pod, int64_t *left);
struct mst_unit mst_unit_alone(const struct mst_preempt *x, uint32_t pod);
/* All running pods at or below a group, as one unit. There must be one. */
struct mst_unit mst_unit_of_group(const struct mst_preempt *x, uint32_t group);
/* Takes its importance from the preemptor's rule, if any. False: that protects one of its pods. */
bool mst_unit_apply_rule(const struct mst_preempt *x, struct mst_ref preemptor,
                         struct mst_unit *unit);
/* The smallest UID of its pods. */
struct mst_str mst_unit_uid(const struct mst_preempt *x, const struct mst_unit *unit);
/* The pods of units as victims. */
void mst_units_victims(const struct mst_preempt *x, const struct mst_unit *v, uint32_t n,
                       uint32_t node, struct mst_victims *out);

/* When the pod started; now if it has not. */
int64_t mst_start_ns(const struct mst_preempt *x, uint32_t pod);

/* Moves a unit's pods off their nodes, and back; the counters of `eval` follow (NULL: nobody's). */
void mst_unit_take(const struct mst_preempt *x, struct mst_eval *eval, const struct mst_unit *unit);
void mst_unit_give_back(const struct mst_preempt *x, struct mst_eval *eval,
                        const struct mst_unit *unit);

/* ---- the minimums of gangs (minimums.c), profile muster ---- */

enum { MST_MINIMUM_DEPTH_MAX = 64 }; /* groups that are nested deeper have no spare members */

/* A gang, or a group of its tree, with candidates at or below it. */
struct mst_minimum {
    uint32_t group;
    int64_t excess;  /* pods, or child groups, above the minimum; negative below it */
    bool goes_whole; /* mst_whole_below_min, or it belongs to a team */
    struct mst_minimum *parent, *first_child, *next;
    /* Made on demand, in `arena`. */
    struct mst_unit *whole;
    bool is_protected;
    bool is_guaranteed; /* Its team may not lose all of it. */
    struct mst_ref preemptor;
    struct mst_arena *arena;
    /* For the function at work. */
    uint32_t first_unit;
    bool visited, listed;
};

/*
 * Sets `minimum`, `counts` and `spare`, and the rank of members. Only units of one call may be
 * counted together.
 */
void mst_units_link(const struct mst_preempt *x, struct mst_ref preemptor, struct mst_units *units);
/* The gang that stops working without this one pod, or MST_ROW_NONE. */
static inline uint32_t mst_unit_breaks(const struct mst_preempt *x, const struct mst_unit *unit)
{
    return unit->rank == MST_UNIT_MEMBER && !unit->spare
               ? x->fw->view.cluster->pods.v[unit->pods[0]].group
               : MST_ROW_NONE;
}
/* Some unit has a `minimum`. */
bool mst_units_linked(const struct mst_units *units);
/* The unit is evicted (-1), or not after all (+1): `excess` follows, up the tree. */
void mst_minimums_count(const struct mst_unit *unit, int sign);
/* The highest group above the unit that is counted below its minimum and goes whole, or NULL. */
struct mst_minimum *mst_minimum_lost(const struct mst_unit *unit);
/* All of the group as one unit. */
const struct mst_unit *mst_minimum_whole(const struct mst_preempt *x, struct mst_minimum *m);
/* It would go whole, but has a pod that the preemptor may not evict. */
bool mst_minimum_protected(const struct mst_preempt *x, struct mst_minimum *m);
/* Whether the unit is a standalone head, to which its gang has not been added. */
static inline bool mst_unit_is_head(const struct mst_unit *unit)
{
    return unit->rank == MST_UNIT_COMPOSITE && unit->group == MST_ROW_NONE;
}
/* Whether the preemptor may also evict the gang that goes with this standalone head. */
bool mst_head_may_go(const struct mst_preempt *x, struct mst_ref preemptor, uint32_t head);

typedef enum {
    MST_LOSS_NONE,
    MST_LOSS_MINIMUM,   /* a gang whose members seemed spare does not keep its minimum */
    MST_LOSS_PROTECTED, /* and may not be evicted whole: these victims are no option */
    MST_LOSS_GUARANTEE, /* Neither are they if their teams may not lose them all. */
} mst_loss;
#define MST_STARVED_TEXT                                                                           \
    "attempt budget exhausted while selecting victims; raise attemptBudget of GangScheduling"
#define MST_NO_VICTIMS_TEXT "No preemption victims found for incoming pod"
static inline struct mst_str mst_loss_text(mst_loss loss)
{
    return mst_str_of(loss == MST_LOSS_GUARANTEE
                          ? "No victims found that leave the other queues their guarantee or share"
                          : "Preemption would take a non-preemptible gang below its minimum");
}
/*
 * Replaces linked victims by what they amount to: a gang that goes whole becomes one unit, and
 * `spare` is final. If there were any, the list is a new one, sorted by importance.
 */
mst_loss mst_units_settle(const struct mst_preempt *x, struct mst_units *victims);

/* ---- what other teams may lose (ration.c) ---- */

/* Returns `x`, with the rule that limits the preemptor's victims if there is one. */
const struct mst_preempt *mst_preempt_for(const struct mst_preempt *x, struct mst_ref preemptor);
/* Whether that rule lets these settled units go together. */
bool mst_units_permitted(const struct mst_preempt *x, const struct mst_unit *v, uint32_t n);

struct mst_ration {
    struct mst_units candidates;
    struct mst_units offered; /* These are the candidates before anything is granted. */
    struct mst_units granted; /* The next search is expected to take these again. */
    const int64_t *steps;     /* They are those of the attempt. */
    uint32_t rounds, depth;   /* The latter counts those since the last beginning. */
};
/* Narrows the candidates after a failure, which may have found victims. False: it is final. */
bool mst_ration_narrow(const struct mst_preempt *x, struct mst_ration *ration,
                       const struct mst_units *forbidden);

/* ---- victims that would be evicted in vain (second_search.c), profile muster ---- */

#define MST_AWAITS_VICTIM_TEXT "not eligible due to a terminating pod on the nominated node."

struct mst_second_search {
    struct mst_ref job;
    const struct mst_member *members;
    uint32_t member_count;
    const struct mst_placer *placer; /* NULL for a standalone pod that has `eval` */
    struct mst_eval *eval;
    /* mst_second_search_begin sets the rest. */
    struct mst_preempt x; /* for the second search */
    bool meets_protected, meets_slower;
};
/* Returns whether a job that has found no victims must keep its nominations, and says so there. */
bool mst_awaits_only_victims(const struct mst_preempt *x, const struct mst_second_search *s,
                             struct mst_preemption *first);
/* Returns whether the first result needs a second search, with `s->x`. */
bool mst_second_search_begin(const struct mst_preempt *x, struct mst_second_search *s,
                             const struct mst_preemption *first);
/* `out` has the first result. False: nobody goes, and the job must keep its nominations. */
bool mst_second_search_end(const struct mst_second_search *s, const struct mst_preemption *second,
                           struct mst_preemption *out);
/* Whether the second search `x` may not evict the unit. */
bool mst_unit_is_passed_over(const struct mst_preempt *x, const struct mst_unit *unit);

/* ---- where a small group looks first (shortlist.c), profile muster ---- */

/* A pod chooses among so many of the `n` nodes that may help it. */
uint32_t mst_candidates_wanted(const struct mst_framework *fw, uint32_t n);
/* Returns that many of `rows` for a group of one pod, or NULL if it has to look at all. */
const bool *mst_sampled_rows(const struct mst_preempt *x, const struct mst_preempting_group *g,
                             const bool *rows);

struct mst_shortlist {
    struct mst_units units;
    const struct mst_units *next; /* The best node that was left out, if any, would lose these. */
};
/* Returns false if the group needs all the units, which must be on their nodes. */
bool mst_shortlist_of(const struct mst_preempt *x, const struct mst_preempting_group *g,
                      const struct mst_units *units, struct mst_shortlist *out);
/* The victims are settled and sorted, and none is terminating. */
bool mst_shortlist_suffices(const struct mst_preempt *x, const struct mst_shortlist *list,
                            const struct mst_units *victims);

/* ---- a greedy pass (reprieve.c) ---- */

struct mst_reprieval {
    bool (*keep)(void *ctx, const struct mst_unit *unit); /* brings it back, if it fits */
    void (*drop)(void *ctx, const struct mst_unit *unit); /* removes one that was kept */
    void *ctx;
    bool minimums_last; /* after the unlinked units of their priority, not by importance */
};
/* All units are gone before. Fills in evicted[unit]; keeps their order unless they are linked. */
void mst_units_reprieve(const struct mst_preempt *x, const struct mst_units *units,
                        const struct mst_reprieval *how, bool *evicted);
/* Leaves out enough members of each protected gang for its minimum. */
void mst_units_exclude_protected(const struct mst_preempt *x, struct mst_units *units);

/* ---- places of several pods at once (seats.c) ---- */

struct mst_seat {
    struct mst_assignment a;
    struct mst_eval *eval; /* of its class, shared */
    struct mst_probe_class *class;
    uint32_t next; /* seat on the same row */
};
/*
 * Pods that shall run together, and where. They are not on the nodes but while a question is
 * answered; units come and go between the questions.
 */
struct mst_seats {
    const struct mst_preempt *x;
    struct mst_probe probe; /* unused with `lent` */
    struct mst_eval *lent;
    struct mst_seat *v; /* in scheduling order */
    uint32_t n;
    uint32_t *first;         /* [row]: its first seat */
    bool all_local;          /* no filter of a member reads anything but its node */
    bool stateful;           /* some member has volumes or devices */
    bool verified;           /* all filters pass, apart from the unit being reprieved */
    bool starved;            /* a unit was refused unchecked: the attempt's budget is spent */
    uint32_t checks;         /* of all members, since they last moved */
    const uint32_t *refused; /* pods of the unit that the latest check refused */
    bool limited;            /* a limit needs evictions, too */
    MST_LIST(struct mst_quorum) quorums;
    struct mst_arena scratch;
};
void mst_seats_begin(struct mst_seats *s, const struct mst_preempt *x,
                     const struct mst_placer *placer);
/* Before any unit is taken: sets `limited` if the trial's limits stop these pods. */
void mst_seats_limit(struct mst_seats *s, const struct mst_member *members, uint32_t n);
/* O(seats) if `limited`. */
bool mst_seats_within_limits(const struct mst_seats *s);
/* For a standalone pod: its cached evaluation, in a dry run, in place of a probe. */
void mst_seats_lend(struct mst_seats *s, struct mst_eval *eval);
/* The pod's class is compiled now, whatever changes before mst_seats_set. */
void mst_seats_know(struct mst_seats *s, uint32_t pod);
/* The pods and their rows; the order is that of scheduling. */
void mst_seats_set(struct mst_seats *s, const struct mst_assignment *v, uint32_t n);
/* Other rows for the same pods, [seat]. */
void mst_seats_move(struct mst_seats *s, const uint32_t *rows);
void mst_seats_done(struct mst_seats *s);
/* The units' pods have moved in some other way: counters follow. */
void mst_seats_follow(struct mst_seats *s, const struct mst_units *units);
/* A unit's pods leave their nodes, or come back. */
void mst_seats_take(struct mst_seats *s, const struct mst_unit *unit);
void mst_seats_give_back(struct mst_seats *s, const struct mst_unit *unit);
/* Do the seats still hold now that the unit is back (NULL: whatever changed)? */
bool mst_seats_hold(struct mst_seats *s, const struct mst_unit *unit);
/* False if the absence of the unit is of no use to any member, on whichever node. */
bool mst_seats_may_need(struct mst_seats *s, const struct mst_unit *unit);

/* Moves the seats to other rows of their node sets where they hold, found within *steps. */
mst_search_result mst_seats_find(struct mst_seats *s, int64_t *steps);

/* ---- where a group should rather go (rank.c), profile muster ---- */

struct mst_ranking;
/* Before anybody is placed. `units` are those that may go; they stay as they are. */
struct mst_ranking *mst_ranking_of(const struct mst_preempt *x, const struct mst_units *units);
const struct mst_ranker *mst_ranking_ranker(const struct mst_ranking *r);

/* ---- the better choice (improve.c), profile muster ---- */

/* Which of two sets of victims is better. */
typedef enum { MST_ORDER_IMPORTANCE, MST_ORDER_SMALLEST } mst_victim_order;
static inline mst_victim_order mst_order_of(const struct mst_preempt *x)
{
    return x->fw->preemption.smallest ? MST_ORDER_SMALLEST : MST_ORDER_IMPORTANCE;
}

/* Sets of units, as indices into one list sorted by importance. */
struct mst_choice {
    const struct mst_units *units;
    bool *evicted;       /* [unit] */
    uint32_t violations; /* of budgets, charged on this set alone */
};
#define MST_FORBIDDEN UINT32_MAX /* as violations: MST_LOSS_PROTECTED, or worse */
/* Copies of the evicted units. */
struct mst_units mst_choice_victims(const struct mst_preempt *x, const struct mst_choice *choice);
/* Among the first `decided` units, none stays whose gang goes whole. */
bool mst_choice_closed(const struct mst_choice *choice, uint32_t decided);
/* Of settled victims, sorted by importance, without those that leave anyway. <0: a is better. */
int mst_victims_compare(const struct mst_preempt *x, mst_victim_order order,
                        const struct mst_units *a, const struct mst_units *b);
/* Likewise by the pods at each level, highest first; a broken gang costs its minimum. */
int mst_victims_compare_losses(const struct mst_preempt *x, const struct mst_units *a,
                               const struct mst_units *b);
/* Removes the units that leave anyway, in place. */
void mst_units_drop_leaving(const struct mst_preempt *x, struct mst_units *units);
/* Budget violations of settled victims that are sorted by importance. */
uint32_t mst_units_violations(const struct mst_preempt *x, const struct mst_units *victims);
/* The choice that evicts `victims`, which are copies of some of the units. */
struct mst_choice mst_choice_of(const struct mst_preempt *x, const struct mst_units *units,
                                const struct mst_unit *victims, uint32_t n);
/* <0: a is better. Units that are leaving anyway count nothing. */
int mst_choice_compare(const struct mst_preempt *x, mst_victim_order order,
                       const struct mst_choice *a, const struct mst_choice *b);
/* Of the settled set; or MST_FORBIDDEN. */
uint32_t mst_choice_violations(const struct mst_preempt *x, const struct mst_choice *choice);
/* Profile muster: says in the message when the search ended before its proof. */
void mst_note_unproven(const struct mst_preempt *x, struct mst_preemption *out);
/* All its pods are on their way out. */
bool mst_unit_leaves(const struct mst_preempt *x, const struct mst_unit *unit);

/*
 * The best set of units to evict, so that the seats hold, or the best found in *steps.
 *
 * units    sorted by importance; all of them have left (mst_seats_take), and the seats hold.
 * movable  the seats may move to other rows.
 * out      evicted[] is filled in; the seats are those of this choice.
 * On return the kept units are back. Returns true if nothing better exists (for monotone filters).
 */
bool mst_improve(struct mst_seats *seats, const struct mst_units *units, mst_victim_order order,
                 bool movable, int64_t *steps, struct mst_choice *out);

/* ---- units of equal importance (ties.c), profile muster ---- */

/* The shares of their nodes' resources that its pods request, summed up. */
double mst_unit_size(const struct mst_preempt *x, const struct mst_unit *unit);
/*
 * Indices of the units, equal ones reordered: those of crowded nodes first if the preemptor is
 * `movable`, then the small ones; with `size_first`, the other way round. NULL: that is no other
 * order, or cannot improve the choice.
 */
const uint32_t *mst_tie_order(const struct mst_preempt *x, const struct mst_choice *choice,
                              bool movable, bool size_first);

/* ---- one node (dry_run.c) ---- */

/* Units come back where the seats still hold; returns the others in `victims`, unsettled. */
uint32_t mst_reprieve(struct mst_seats *seats, const struct mst_units *units,
                      struct mst_unit *victims);
/*
 * Profile muster's choice: mst_improve, or upstream's where that is better and the best one is not
 * proven. Returns whether it is. `units` are sorted, all gone before; the seats hold.
 */
bool mst_choose_better(struct mst_seats *seats, struct mst_units *units, bool movable,
                       int64_t *steps, struct mst_unit *victims, uint32_t *ret_n,
                       uint32_t *ret_violations);

struct mst_dry_run {
    /*
     * MST_SUCCESS: `victims`, at least one, or none where extenders may still name some; else
     * `reasons`.
     */
    mst_code code;
    struct mst_victims victims;
    struct mst_unit *units; /* the same as units, by importance; without those that leave anyway */
    uint32_t unit_count;
    struct mst_reasons reasons;
    uint64_t rejecter; /* the bit of the slot that gave them, if one did */
    bool lasting;      /* follows from the row's own pods and nominations, and from budgets */
    bool proven; /* nothing better on this node; always true for profile upstream, which asks not */
};
/*
 * Could the pod have the row if others went? The only seat is the pod's, its evaluation in a dry
 * run (mst_eval_dry_begin). Leaves no trace in the cluster. O(units of the row * plugins).
 *
 * steps    for looking for a better choice than the first one (improve.c), profile muster
 */
void mst_dry_run(const struct mst_preempt *x, struct mst_seats *seats, uint32_t row, int64_t *steps,
                 struct mst_dry_run *out);
/* Does the pod fit on the row once these units are gone? Leaves no trace either. */
bool mst_dry_fits(const struct mst_preempt *x, struct mst_seats *seats, uint32_t row,
                  const struct mst_units *units);

/* ---- what extenders say (extenders.c) ---- */

struct mst_dry_runs {
    struct mst_dry_run *v;
    uint32_t n;
};
/* Whether some extender that preempts cares for the pod. */
bool mst_preempt_extended(const struct mst_preempt *x, uint32_t pod);
/*
 * Lets these extenders judge the candidates, one after the other, while the dry run lasts.
 *
 * runs     nodes where the pod would fit, each once; replaced by what is left of them
 * Returns  MST_SUCCESS; MST_WAIT: an answer is not there yet, and nothing has happened; MST_ERROR
 *          with a text in the arena.
 */
mst_code mst_preempt_ask(const struct mst_preempt *x, struct mst_seats *seats, uint32_t pod,
                         struct mst_dry_runs *runs, struct mst_str *ret_error);

/* ---- which node (node_choice.c) ---- */

/* What candidates are compared by first, the smaller the better, in this order. */
struct mst_run_cost {
    int64_t v[5];
};
struct mst_candidate {
    const struct mst_dry_run *run;
    const struct mst_run_cost *cost;
};
/* Of a run with victims. */
struct mst_run_cost mst_run_cost_of(const struct mst_preempt *x, const struct mst_dry_run *run);
/* The best of n > 0, of equal ones the lowest name. */
const struct mst_dry_run *mst_cheapest(const struct mst_preempt *x, const struct mst_candidate *v,
                                       uint32_t n);

/* ---- answers of dry runs that last (dry_cache.c) ---- */

typedef enum {
    MST_DRY_UNKNOWN,
    MST_DRY_REFUSED,
    MST_DRY_CLEAN,    /* a candidate that violates no budget */
    MST_DRY_VIOLATING /* a candidate that does */
} mst_dry_state;

/* Read by the search while it lasts; changed by begin and put alone. */
struct mst_dry_cache {
    struct mst_arena arena;
    uint64_t compiled, budgets; /* of the evaluation and the budgets that the answers are about */
    int32_t priority;
    uint32_t rows, cap;
    uint8_t *state;                 /* [row], mst_dry_state */
    uint64_t *stamp;                /* [row]: the row's when its state was last looked at */
    const struct mst_dry_run **run; /* [row], unless unknown */
    struct mst_run_cost *cost;      /* [row], of candidates */
};

/*
 * False: nothing can be kept for this class. Forgets what is about another class or priority, and
 * the rows that have changed since; about the node that the pod is nominated to nothing is known.
 */
bool mst_dry_cache_begin(struct mst_dry_cache *cache, const struct mst_preempt *x,
                         const struct mst_eval *eval, uint32_t pod);
/* Keeps a copy if the answer lasts; `cost` is NULL unless it is a candidate. */
void mst_dry_cache_put(struct mst_dry_cache *cache, const struct mst_preempt *x, uint32_t pod,
                       uint32_t row, const struct mst_dry_run *run,
                       const struct mst_run_cost *cost);

/* Why `pod`, or its group, may not preempt at present; else an absent span (pod_preempt.c). */
struct mst_str mst_preempt_suspended(const struct mst_preempt *x, uint32_t pod);

#endif
