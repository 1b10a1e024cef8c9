/*
 * eval_naive.h - the single-pod algorithm as plainly as it can be written: every plugin asked for
 * every node, for every pod, every time.
 */
#ifndef MST_EVAL_NAIVE_H
#define MST_EVAL_NAIVE_H

#include "eval_rig.h"

#define NAIVE_LEFT_OUT                                                                             \
    (MST_VERDICT_UNRESOLVABLE | (MST_SLOT_PRE_FILTER_RESULT + 1u) << MST_VERDICT_SLOT_SHIFT)

struct naive {
    struct mst_pick pick;
    mst_verdict *verdict;
    int64_t *total;
    bool *feasible; /* after sampling */
    struct mst_pre_filter pre[MST_SLOTS_MAX];
    uint64_t restricting; /* slots that named nodes; and who refused the nominated node then */
    uint64_t skips;       /* slots that count pods and have nothing to say of this cluster */
};

/* Shows the plugin every node, as if it had never seen the cluster. */
void naive_count(struct rig *r, struct naive *n, const struct mst_class *klass, uint32_t slot);

/* The state of the cluster as it is now for the plugins that count pods. */
void naive_recount(struct rig *r, struct naive *n, uint32_t pod);

/* What the filters say, first "no" first. */
mst_verdict naive_verdict(struct rig *r, const struct naive *n, uint32_t row);

/* True if some PreFilter named nodes, and not this one. */
bool naive_left_out(struct rig *r, const struct naive *n, uint32_t row);

/* With the nominated pods that count, then without. */
mst_verdict naive_both(struct rig *r, struct naive *n, uint32_t pod, uint32_t row);

/* A plugin that counts pods: it is shown which nodes are feasible, and normalises by itself. */
void naive_add_counted(struct rig *r, struct naive *n, uint32_t slot);

void naive_add_scores(struct rig *r, struct naive *n, const struct mst_class *klass, uint32_t slot);

void naive_choose(struct rig *r, struct naive *n, const struct mst_class *klass);

int naive_compare(const void *a, const void *b, void *ctx);

/* The names of who named nodes, sorted. */
struct mst_str naive_left_out_text(struct rig *r, const struct naive *n);

/* "0/3 nodes are available: 1 x, 2 y." */
void naive_message(struct rig *r, struct naive *n);

/* How many feasible nodes are enough for N candidates. */
uint32_t naive_enough(const struct rig *r, uint32_t candidates);

/*
 * Only the first so many feasible nodes in list order from the rotation's start are kept.
 * `rejected_first` is the nominated row, or MST_ROW_NONE.
 */
void naive_sample(struct rig *r, struct naive *n, uint32_t rejected_first);

void naive_pre_filter(struct rig *r, struct naive *n, const struct mst_class *klass);

void naive_pick(struct rig *r, uint32_t pod, struct naive *n);

#endif
