/*
 * effects.h - emits effects, and updates the rows whose status they patch.
 */
#ifndef MST_EFFECTS_H
#define MST_EFFECTS_H

#include "context/context.h"
#include "effects/queue_writes.h"

/* The reason of DisruptionTarget=False on a victim that stays. */
#define MST_REASON_SPARED "Spared"

struct mst_effect *mst_effect_add(struct mst_engine *engine, mst_effect_kind kind,
                                  mst_kind object_kind, uint32_t row);
/* Both drop the Event before the first step. */
void mst_effect_group_event(struct mst_engine *engine, uint32_t group, bool warning,
                            const char *reason, const char *action, struct mst_str note);
void mst_effect_event(struct mst_engine *engine, uint32_t pod, bool warning, const char *reason,
                      const char *action, struct mst_str note);
/*
 * Returns the Job, JobSet or other known owner of the entity's first pod. Without one, it is the
 * group, or that pod if the group does not exist. The texts are borrowed.
 */
struct mst_object_name mst_workload_of(const struct mst_engine *engine, struct mst_ref entity);
void mst_effect_workload_event(struct mst_engine *engine, struct mst_object_name on, bool warning,
                               const char *reason, struct mst_str note);
void mst_effect_node_warning(struct mst_engine *engine, uint32_t row, const char *reason,
                             struct mst_str note);
/*
 * Patches PodScheduled and / or the nomination, and takes both over; nothing when nothing changes.
 */
void mst_effect_pod_status(struct mst_engine *engine, uint32_t pod, const char *reason,
                           struct mst_str message, mst_nnn nominated, mst_sym node);
/* The condition with its texts kept for the effect; absent when there is no such condition. */
struct mst_condition mst_effect_condition(struct mst_engine *engine, const char *type,
                                          const struct mst_cond *cond);
/* The time of a transition that happens now. */
struct mst_time mst_effect_time(const struct mst_engine *engine);
void mst_effect_nominate(struct mst_engine *engine, uint32_t pod, mst_sym node);
/* Patches the condition that the group's row keeps in `kept`, if the texts of `next` differ. */
void mst_effect_group_condition(struct mst_engine *engine, uint32_t group, const char *type,
                                struct mst_cond *kept, struct mst_cond next);
/* Emits a patch of one condition, with the transition time that `next` has. */
void mst_effect_group_patch(struct mst_engine *engine, uint32_t group, const char *type,
                            const struct mst_cond *before, struct mst_cond next);
/* Patches one of muster's own conditions into the pod. */
void mst_effect_pod_condition(struct mst_engine *engine, uint32_t pod, const char *type,
                              const struct mst_cond *cond);
/* Patches a result of mst_effect_condition into an object that need not have a row. */
void mst_effect_named_condition(struct mst_engine *engine, mst_kind kind, mst_sym ns,
                                struct mst_str name, struct mst_str uid,
                                struct mst_condition condition);
/* Patches PodGroupInitiallyScheduled; True is never overwritten. */
void mst_effect_group_status(struct mst_engine *engine, uint32_t group, bool scheduled,
                             const char *reason, struct mst_str message);
/*
 * Profile muster: the group goes as a whole, its object says so (DisruptionTarget); once it runs
 * again, no longer.
 */
void mst_effect_group_disrupted(struct mst_engine *engine, uint32_t group, struct mst_str why);
void mst_effect_group_released(struct mst_engine *engine, uint32_t group, struct mst_str why);
void mst_effect_group_spared(struct mst_engine *engine, uint32_t group);
void mst_effect_group_runs_again(struct mst_engine *engine, uint32_t group);

#endif
