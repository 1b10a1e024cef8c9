/*
 * attempt.h - the steps of a scheduling attempt that decide without acting: no effect, no change
 * of the queue. The cycles use them, and so does explain/ within a preview (preview.h).
 */
#ifndef MST_ATTEMPT_H
#define MST_ATTEMPT_H

#include "context/engine_placer.h"
#include "effects/failure.h"
#include "preempt/preempt.h"

/* ---- groups ---- */

/* An attempt for what was popped, in the engine's arena: nothing is tried yet. */
struct mst_group_try mst_group_try_of(struct mst_engine *engine, const struct mst_popped *popped);
/* Members that are being deleted take no part. */
void mst_group_leave_out_deleting(struct mst_engine *engine, struct mst_group_try *t);

/*
 * Why the members are not even tried, in the engine's arena, or an absent span: the first rule that
 * they break, which is an error.
 */
struct mst_str mst_group_refusal(struct mst_engine *engine, const struct mst_group_try *t);
/* Likewise for what the groups of a tree show by themselves. */
struct mst_str mst_tree_refusal(struct mst_engine *engine, uint32_t root);

/* What becomes of the members' nominations when nobody makes room. */
void mst_group_nominations(const struct mst_engine *engine, struct mst_group_try *t);
/* The group may not preempt: its own policy, or some member's. */
bool mst_group_never_preempts(const struct mst_engine *engine, const struct mst_group_try *t);
/*
 * PodGroupPostFilter of a group that was rejected (group_preempt_cycle.c): fills in `post`, `waits`
 * and the members' nominations; an error becomes the group's.
 */
void mst_group_look_for_victims(struct mst_engine *engine, struct mst_group_try *t,
                                struct mst_preemption *out);

/* Returns the plugins that have rejected some member. */
uint64_t mst_group_rejecters(const struct mst_group_try *t);

/* kube-scheduler's texts about a group. */
struct mst_group_texts {
    struct mst_str condition, untried, placed;
    struct mst_str count; /* such as "3 of 4 required pods fit" */
};
void mst_group_texts_of(const struct mst_engine *engine, const struct mst_group_try *t,
                        struct mst_arena *arena, struct mst_group_texts *out);

/* What a member is told that was not placed, or whose group was not. */
struct mst_failure mst_group_failure_of(const struct mst_group_try *t, const struct mst_member *m,
                                        const struct mst_group_texts *texts);

/* ---- standalone pods ---- */

/* What becomes of a lone pod that fits nowhere. */
struct mst_pod_no {
    struct mst_failure failure;
    bool asked;                    /* somebody looked for victims */
    struct mst_status post_filter; /* `plugin` is MST_ROW_NONE if none ran */
    struct mst_preemption preemption;
    mst_preempt_trials *trials; /* see mst_preempt_pod */
};
/* Looks for victims and acts on nothing (pod_cycle.c). */
void mst_pod_no_of(struct mst_engine *engine, uint32_t pod, const struct mst_framework *fw,
                   const struct mst_pick *pick, mst_preempt_trials *trials, struct mst_pod_no *out);

#endif
