/*
 * attempt.h - the steps of a scheduling attempt that decide without acting: no effect, no change
 * of the queue. The cycles use them, and so does explain/ within a preview (preview.h).
 */
#ifndef MST_ATTEMPT_H
#define MST_ATTEMPT_H

#include "cycle/engine.h"
#include "preempt/preempt.h"

/* The context of the current attempt, in the engine's arena. */
struct mst_placer mst_engine_placer(struct mst_engine *engine, const struct mst_framework *fw);
/* "ns/name" in the arena. */
struct mst_str mst_engine_pod_key(const struct mst_engine *engine, struct mst_arena *arena,
                                  uint32_t pod);

/* Why a pod was not scheduled (scheduling.md 4.3). */
struct mst_failure {
    bool error;             /* reason SchedulerError instead of Unschedulable */
    bool own;               /* of a member: no node took this very pod */
    struct mst_str message; /* condition and event */
    uint64_t slots;         /* who rejected it */
    mst_nnn nominated;
    mst_sym node; /* with MST_NNN_SET */
};

/* ---- groups ---- */

/* An attempt for what was popped, in the engine's arena: nothing is tried yet. */
struct mst_group_try mst_group_try_of(struct mst_engine *engine, const struct mst_popped *popped);
/* Members that are being deleted take no part. */
void mst_group_leave_out_deleting(struct mst_engine *engine, struct mst_group_try *t);

/*
 * Why the members are not even tried, in the engine's arena, or an absent span: the first rule that
 * they break (scheduling.md 2.2), which is an error, or something that nobody here can judge.
 */
struct mst_str mst_group_refusal(struct mst_engine *engine, const struct mst_group_try *t,
                                 bool *ret_error);

/* What becomes of the members' nominations when nobody makes room. */
void mst_group_nominations(const struct mst_engine *engine, struct mst_group_try *t);
/* Whether the group's preemptionPolicy takes precedence over its members'. */
bool mst_group_policy_applies(const struct mst_engine *engine, const struct mst_group_row *group);
/* The group may not preempt: its own policy, or some member's. */
bool mst_group_never_preempts(const struct mst_engine *engine, const struct mst_group_try *t);
/*
 * PodGroupPostFilter of a group that was rejected (group_preempt_cycle.c): fills in `post`, `waits`
 * and the members' nominations; an error becomes the group's.
 */
void mst_group_look_for_victims(struct mst_engine *engine, struct mst_group_try *t,
                                struct mst_preemption *out);

/* The texts of scheduling.md 4.2. */
struct mst_group_texts {
    struct mst_str condition, untried, placed;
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

/* What a search for victims works with, in the engine's arena (pod_cycle.c). */
struct mst_preempt mst_engine_preempt(struct mst_engine *engine, const struct mst_framework *fw);

#endif
