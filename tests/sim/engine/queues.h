/*
 * queues.h - team queues by the world's own arithmetic: whose a pod is, usage, shares and rights.
 *
 * The API does not show all that a scheduler knows: nominations before their patch, placeholders,
 * the moment at which a label was read. So each amount is a range, and each check takes the end of
 * it that favours the scheduler.
 *
 * Not judged: the order in which queues are served, or which of several candidates is evicted; what
 * a queue keeps if its parent is guaranteed less than its children; whether a job takes covered
 * pods when it may (`make queue-brute-force` does that); Volcano's and KAI's Queues as the source.
 *
 * Nor is it judged whether an entitled job reclaims if it has followers, affinity or members with
 * volumes, needs others' devices, or is a tree that has started or is only partly entitled. Only
 * borders.c judges reclaiming spare members, departments.c a department's guarantee, and slots.c a
 * gang's slot under a cap.
 */
#ifndef MST_SIM_QUEUES_H
#define MST_SIM_QUEUES_H

#include "fit.h"

enum { SIM_CARDS = SIM_RESOURCES, SIM_DEMAND_HOLD_S = 60 };
static_assert(SIM_CARDS + 1 == SIM_COUNTERS, "the resources of a node, and one device class");
extern const char *const sim_counter_names[SIM_COUNTERS];

/* ---- queue_tree.c ---- */

/* Puts the queues in force, and fills in what follows from them. */
void sim_queues_enforce(struct sim_world *w, const struct sim_queue *declared);
/* Brings the `charge` of all pods up to date. */
void sim_queues_charge(struct sim *s);
/* Returns the charge of a pod that has one of these labels, which have a bit each. */
struct sim_charge sim_charge_of(const struct sim_queues *all, unsigned labels);
/* Returns whether one of these queues, which have a bit each, may not use the node's pool. */
bool sim_is_barred(const struct sim_world *w, unsigned queues, int node);
/* SIM_NONE if the pod is exempt, or if there is more than one possibility. */
int sim_leaf_of(const struct sim_pod *p);
/* Whether the scheduler may see the two in different leaves. */
bool sim_may_be_rivals(const struct sim_pod *a, const struct sim_pod *b);
/* The ancestor of `leaf` just below the one that it shares with another leaf. */
int sim_branch_of(const struct sim_world *w, int leaf, int other);
bool sim_is_reclaimable(const struct sim_world *w, int leaf, int branch);
/* Whether its group carries a marker against preemption. */
bool sim_is_marked(const struct sim_world *w, const struct sim_pod *p);

/* ---- queue_books.c ---- */

struct sim_range {
    struct sim_amounts low, high;
};

/* By queue, descendants included. */
struct sim_books {
    struct sim_range usage[SIM_CLUSTER + 1];
    struct sim_range charged[SIM_CLUSTER + 1]; /* against limits: with terminating pods */
    struct sim_range marked[SIM_CLUSTER + 1];  /* of non-preemptible pods */
    struct sim_range demand[SIM_CLUSTER + 1];
    struct sim_amounts placeholders[SIM_CLUSTER + 1]; /* at most, with stand-ins and lingerers */
    struct sim_amounts saving[SIM_CLUSTER + 1]; /* in `usage`, but against waiting jobs only */
    struct sim_range capacity;
    uint64_t users; /* a bit for each pod that may count as usage */
};

struct sim_range sim_request_of(const struct sim_world *w, const struct sim_pod *p);
/* Returns whether the manual lets a terminating pod take the cover of running teammates. */
bool sim_may_take_cover(const struct sim *s, const struct sim_pod *p);
void sim_amounts_add(struct sim_amounts *sum, struct sim_amounts amounts, int times);
/* With the pods where the plan has them, as an attempt of `pod` sees it; that may be SIM_NONE. */
struct sim_books sim_books_of(const struct sim *s, const struct sim_plan *plan, int pod);
/* Adds a job that certainly is pending and counts as demand. */
void sim_books_want(const struct sim_world *w, struct sim_books *b, int leaf,
                    struct sim_amounts amounts);
/* The queue's share is at most `high`, and at least the smaller of `low` and its demand. */
struct sim_range sim_share_of(const struct sim_world *w, const struct sim_books *b, int queue);
/* Unlent amounts come off this: the capacity, or the sum of the guarantees if that is larger. */
int64_t sim_unlent_whole(const struct sim_queues *all, int64_t capacity, int r);
/* At most: the unused unlent amounts of the others below `queue`. */
int64_t sim_unlent_below(const struct sim_queues *all, const struct sim_books *b, int queue,
                         const struct sim_charge *c, int r);
/* At most: the room that waiting jobs have reserved under each limit. */
void sim_book_reserved(const struct sim *s, const struct sim_plan *plan, int pod,
                       struct sim_range *by_queue);
/* An only child has its parent's guarantee too. */
int64_t sim_own_guarantee(const struct sim_queues *all, int leaf, int r);
/* Returns whether no maxRunningJobs or userLimit can stop the waiting pod beside the plan. */
bool sim_caps_admit(const struct sim *s, const struct sim_plan *plan, int pod);
/* Whether the queues certainly let a waiting pod start beside the plan. True if they are off. */
bool sim_queues_admit(const struct sim *s, const struct sim_plan *plan, int pod);

/*
 * check_queues_reclaim.c: whether a release or an earlier attempt may have chosen the pod. It is
 * as good as terminating then.
 */
bool sim_may_be_victim(const struct sim *s, int pod);

/* ---- queue_rights.c: each is true only if it is certain ---- */

/* Returns what the queue keeps against a job of the leaf `own`, which claims its share or not. */
struct sim_range sim_kept_by(const struct sim_world *w, const struct sim_books *b, int queue,
                             int own, bool by_share);
/* Returns the shared resources that some pod of the job requests. */
unsigned sim_shared_by(const struct sim_world *w, int pod);
bool sim_is_within(struct sim_amounts amounts, struct sim_amounts bound, unsigned resources);
bool sim_is_covered(const struct sim *s, const struct sim_books *b, int pod,
                    struct sim_amounts bound);
/* Whether the pod's job began less than the leaf's minimum runtime ago. */
bool sim_is_young(const struct sim *s, int pod);
/* The members that a running flat gang can lose; INT32_MAX if that is not known. */
int sim_spare_members(const struct sim *s, int group);
/* The running pods that the pod's job may evict to get the amounts of `claim`, a bit each. */
uint64_t sim_candidates_for(const struct sim *s, int pod, struct sim_range claim);

/* Returns whether the job of the pod is past its time limit (turns.c). */
bool sim_has_expired(const struct sim *s, int pod);

/* gen_allocations.c: edits the queues in force as an administrator would. */
void sim_allocations_apply(struct sim_world *w);
/* Returns whether one of these queues, a bit each, has `closed: true`. */
bool sim_closed_by_edit(const struct sim_world *w, unsigned queues);
/* Returns whether only an allocation can have closed the pod's queue, and its job uses no GPU. */
bool sim_is_free_of_charge(const struct sim *s, int pod);
/* Fails unless the pod uses no GPU, or continues a job that does. */
void sim_check_start_although_spent(struct sim *s, int pod);
void sim_allocation_print(const struct sim_world *w, int queue, struct mst_buf *out);
/* gen_queues.c: sends the ConfigMap muster-queue-usage, which must exist. */
void sim_send_usage(struct sim *s);

#endif
