/*
 * placer.h - the context of one scheduling attempt: pick a node, assume a pod there, undo that.
 *
 * Borrows:    everything; the engine builds one per attempt or dry run.
 * Invariants: mst_placer_rollback undoes all that mst_placer_assume did, Reserve included.
 */
#ifndef MST_PLACER_H
#define MST_PLACER_H

#include "dra/budget.h"
#include "dra/choices.h"
#include "eval/batch.h"
#include "eval/reserve.h"

/* The rejection of a member that waits for its group's next turn. Users never see it. */
#define MST_DEFERRED_TEXT "other jobs have their turn first"

struct mst_placer {
    struct mst_cluster *cluster;
    const struct mst_framework *fw;
    struct mst_evals *evals;
    struct mst_reserves *reserves;
    struct mst_arena *arena; /* results; valid until the attempt ends */
    struct mst_rng *ties;    /* NULL: the lowest name wins a tie */
    int64_t *steps;          /* what is left of the attempt's budget; may become negative */
    /* Unless 0, members from this index on are deferred once the attempt has succeeded. */
    uint32_t turn;
    /* Timing hooks of extension points and of single plugins; NULL: not measured. */
    const struct mst_marks *marks, *plugin_marks;
    struct mst_batch_ask batch;             /* batch.batch NULL: no opportunistic batching */
    const struct mst_signature *signatures; /* [pod], with batching */
};

/* So many reads of a node's columns or cached verdict count as one step. */
enum { MST_CHEAP_PER_STEP = 16 };

static inline void mst_placer_charge(const struct mst_placer *placer, int64_t steps)
{
    *placer->steps -= steps;
}

/* Where and how pods are placed. Zero is the scheduling cycle on the whole cluster. */
struct mst_scope {
    const struct mst_node_set *nodes; /* NULL: all; must outlive the result */
    const struct mst_ranker *ranker;  /* NULL: scores alone decide */
    bool required_only;               /* skip the preferred topology levels */
    bool keep_going;                  /* try every member even once the group cannot succeed */
    bool in_series;                   /* See mst_series_begin. */
    /* These belong to compact placement (compact.h). */
    bool plain;    /* The caller wants none. */
    bool by_child; /* Each PodGroup of the tree is compact by itself. */
    bool part;     /* The members are one role of their group, and all must be placed. */
    const struct mst_levels *levels; /* mst_place sets them while it tries to be compact. */
    const struct mst_scope *others;  /* Members without accelerators go there, unless it is NULL. */
};

/* The single-pod algorithm within a scope. Leaves the cluster unchanged. */
void mst_placer_pick(const struct mst_placer *placer, uint32_t pod, struct mst_scope scope,
                     struct mst_pick *out);

/*
 * Puts the pod on pick->node, clears its nomination and runs Reserve. If Reserve fails, nothing
 * changes, `pick` holds the failure and false is returned.
 */
bool mst_placer_assume(const struct mst_placer *placer, uint32_t pod, struct mst_scope scope,
                       struct mst_pick *pick);

/* mst_txn_rollback, with Unreserve and the ranker's undo for the pods assumed since `savepoint`. */
void mst_placer_rollback(const struct mst_placer *placer, struct mst_scope scope,
                         uint32_t savepoint);

/* Ends the sample of an extension point. `plugin` did all of its work, or is NULL. */
static inline void mst_placer_sample(const struct mst_placer *placer, mst_part point, mst_code code,
                                     const char *plugin)
{
    if (placer->marks)
        mst_mark_sample(placer->marks, point,
                        &(struct mst_sample){ .profile = placer->fw->profile,
                                              .code = code,
                                              .plugin = placer->plugin_marks ? plugin : NULL });
}

#endif
