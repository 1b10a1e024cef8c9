/*
 * diagnosis_internal.h - what the files of the module share.
 */
#ifndef MST_DIAGNOSIS_INTERNAL_H
#define MST_DIAGNOSIS_INTERNAL_H

#include "diagnosis/diagnosis.h"

#define TEXT(d, ...) mst_arena_printf(&(d)->arena, __VA_ARGS__)
#define PHRASE(d, ...) TEXT(d, __VA_ARGS__).p
#define SYM_STR(d, sym) mst_sym_str((d)->syms, sym)
#define SYM_TEXT(d, sym) SYM_STR(d, sym).p
#define APPEND(arena, text, format, ...)                                                           \
    ((text) = mst_arena_printf(arena, "%.*s" format, MST_ARG(text), __VA_ARGS__))

/* It declares the pod and its index of `served`. `break` does not leave it. */
#define EACH_PENDING(pod, i, d)                                                                    \
    for (uint32_t i = 0; i < (d)->server->served.n; i++)                                           \
        for (const struct mst_pod *pod = mst_facts_pending_pod(&(d)->facts, i); pod; pod = NULL)

/* A scheduler or controller that runs acts on a new object well within this time. */
enum { MST_REACTION_S = 60 };

/* ---- holds.c ---- */

/*
 * The hold of a job, created if need be. One that an earlier layer has taken is returned as it is,
 * so a caller describes it only if mst_hold_claim agrees. The pointer is valid until the next call.
 */
struct mst_hold *mst_hold_for_workload(struct mst_diagnosis *d, uint32_t workload);
/* `fallback` describes it if no workload of the input has the name of its job. */
struct mst_hold *mst_hold_for_job(struct mst_diagnosis *d, struct mst_hold fallback);
/* Also adds the pod to it. */
struct mst_hold *mst_hold_for_pod(struct mst_diagnosis *d, uint32_t index);
/* The same for the hold of the last layer, which has been claimed. */
struct mst_hold *mst_hold_for_unstarted(struct mst_diagnosis *d, uint32_t index);
/* Returns the group that a pod names, in any of the ways that a layer cares about. */
struct mst_str mst_named_group(const struct mst_diagnosis *d, const struct mst_pod *pod);
struct mst_owner mst_owner_or_self(const char *kind, const struct mst_meta *meta);
/* For the job that owns the object, else for the object itself. */
struct mst_hold *mst_hold_for_object(struct mst_diagnosis *d, const char *kind,
                                     const struct mst_meta *meta);
/* True if `layer` is the first to block it; the hold then has that layer and no texts. */
bool mst_hold_claim(struct mst_hold *hold, mst_layer layer);
/* MST_WORKLOAD_NONE without one. */
uint32_t mst_diagnosis_workload_of(const struct mst_diagnosis *d, uint32_t index);

/* Returns NULL if the hold is of no workload. */
static inline const struct mst_plan *mst_hold_plan(const struct mst_diagnosis *d,
                                                   const struct mst_hold *hold)
{
    return hold->workload == MST_WORKLOAD_NONE
               ? NULL
               : mst_reconciler_status(d->server->reconciler, hold->workload).plan;
}

/* Each adds the holds of its layers. */
void mst_find_queued(struct mst_diagnosis *d);     /* layer_queues.c */
void mst_find_uncreated(struct mst_diagnosis *d);  /* layer_creation.c */
void mst_find_restarting(struct mst_diagnosis *d); /* restarting.c */
void mst_find_failures(struct mst_diagnosis *d);   /* failures.c */
void mst_find_stuck(struct mst_diagnosis *d);      /* faults.c */
void mst_find_held_pods(struct mst_diagnosis *d);  /* layer_pods.c */
void mst_find_stopped(struct mst_diagnosis *d);    /* layer_teams.c */

/* Adds the holders to the explanation of a job that a team queue stops, and judges its wait. */
void mst_note_team_wait(struct mst_diagnosis *d, struct mst_ref entity, struct mst_explanation *e);

/* Returns what doctor finds wrong with the queue label of the explained job, or NULL. */
const struct mst_marker_finding *mst_ignored_queue_label(struct mst_diagnosis *d,
                                                         const struct mst_explanation *e);

/* Returns since when a gang restarts that still lacks a drained or failed node, or 0. */
int64_t mst_node_lost_s(const struct mst_diagnosis *d, struct mst_ref entity);
/* Puts that before the causes. It comes last, because other notes go by the short cause. */
void mst_note_lost_node(const struct mst_diagnosis *d, struct mst_ref entity,
                        struct mst_arena *arena, struct mst_explanation *e);

/* Each adds to the explanation of pods that do not fit. `index` is that of a stored pending pod. */
void mst_note_dedicated(const struct mst_diagnosis *d, mst_sym scheduler, struct mst_arena *arena,
                        struct mst_explanation *e); /* dedicated_nodes.c */
void mst_note_rollout(struct mst_diagnosis *d, uint32_t pod, struct mst_arena *arena,
                      struct mst_explanation *e); /* rollouts.c */
void mst_note_scale_up(const struct mst_diagnosis *d, struct mst_ref entity, uint32_t index,
                       struct mst_arena *arena, struct mst_explanation *e); /* scale_ups.c */
void mst_note_refused_zone(const struct mst_diagnosis *d, const struct mst_pod *pod,
                           struct mst_arena *arena, struct mst_explanation *e); /* refused_zone.c */
void mst_note_split_pools(struct mst_arena *arena, struct mst_explanation *e); /* idle_capacity.c */
void mst_note_exempt_holders(struct mst_diagnosis *d, struct mst_ref entity, mst_sym scheduler,
                             struct mst_arena *arena, struct mst_explanation *e); /* likewise */
/* Gives advice if autoscalers cannot see what the gang of that pod lacks. */
void mst_note_unseen_demand(const struct mst_diagnosis *d, uint32_t index,
                            struct mst_explanation *e);
void mst_note_ahead(const struct mst_diagnosis *d, struct mst_arena *arena,
                    struct mst_explanation *e); /* ahead.c */
/* Returns a pod that the remedy takes for running and only the run has placed, if any. */
struct mst_str mst_first_only_placed(const struct mst_diagnosis *d, const struct mst_fix *fix);

/* ---- groups.c and standing.c ---- */

struct mst_group;
void mst_groups_forget(struct mst_diagnosis *d);
/* Sets the state and causes of a group whose children have theirs. */
void mst_group_judge(struct mst_diagnosis *d, struct mst_group *group, bool cyclic);
/* For a group with fewer members than its minimum. `name` is absent if it is the subject. */
struct mst_cause mst_group_lack(const struct mst_group *group, struct mst_str name);
/* Returns the preemption or release that the conditions of a group or pod record, if any. */
struct mst_cause mst_eviction_in(const mst_conditions *conditions);
/* Adds that the tree is impaired or was evicted, which is its cause if no pod waits. */
void mst_note_standing(const struct mst_group *group, struct mst_arena *arena,
                       struct mst_explanation *e);

/* ---- start.c ---- */

/* Returns the waiting jobs that would take new capacity before that one. */
mst_jobs_ahead mst_find_ahead(struct mst_diagnosis *d, const struct mst_start *own,
                              struct mst_arena *arena);
/* Says so in the cause if the job starts at once, but without some of its pods. */
void mst_note_start_in_part(const struct mst_diagnosis *d, const struct mst_start *start,
                            struct mst_arena *arena, struct mst_explanation *e);
void mst_note_start(struct mst_diagnosis *d, const struct mst_start *start, struct mst_arena *arena,
                    struct mst_explanation *e);

/* Gives the start that `jobs` shows to a job whose cause, before placement, normally passes. */
void mst_note_passing_start(struct mst_diagnosis *d, struct mst_ref entity, struct mst_arena *arena,
                            struct mst_explanation *e);

/* ---- order.c ---- */

/* Returns the forecast in which all nodes are healthy and open; all jobs share it. */
struct mst_starts *mst_healed_forecast(struct mst_diagnosis *d);
/* Returns the time before which a start is notably sooner: by a fifth of the wait. */
int64_t mst_sooner_ns(const struct mst_diagnosis *d, const struct mst_start *own);

/* O(pods + nodes + the jobs that start earlier). */
struct mst_wait_outlook mst_outlook_for(struct mst_diagnosis *d, const struct mst_start *start,
                                        struct mst_arena *arena);

/* Lists the victims of the attempt that do not terminate in the input. */
void mst_outlook_add_evicted(const struct mst_diagnosis *d, struct mst_arena *arena,
                             struct mst_wait_outlook *outlook);

/* Adds to the cause of a job at its team's limit by which rule teammates get the room first. */
void mst_note_order_at_limit(struct mst_diagnosis *d, const struct mst_start *start,
                             struct mst_arena *arena, struct mst_explanation *e);
/* Adds to the cause that the job's queue will spend its allocation and close before the start. */
void mst_note_running_out(struct mst_diagnosis *d, const struct mst_start *start,
                          struct mst_arena *arena, struct mst_explanation *e);

/* ---- sooner.c ---- */

struct mst_proposing mst_proposing_for(struct mst_diagnosis *d, const struct mst_start *start);
/* After mst_note_start. */
void mst_note_sooner(struct mst_diagnosis *d, const struct mst_start *start,
                     struct mst_arena *arena, struct mst_explanation *e);

/* ---- rules.c ---- */

static inline bool mst_lacks_room(const struct mst_explanation *e)
{
    return e->situation.layer == MST_LAYER_PLACEMENT && !e->feasible && !e->situation.evicts.n &&
           !e->never_fits;
}

/* An explanation keeps only its first few rules. */
void mst_add_rule(struct mst_explanation *e, struct mst_str text, struct mst_arena *arena);
/* `start` may be NULL. */
void mst_note_rules(struct mst_diagnosis *d, struct mst_ref entity, const struct mst_start *start,
                    struct mst_arena *arena, struct mst_explanation *e);
/* Returns whether reclaim: Never, reclaimable: false or a minRuntime protects some borrower. */
bool mst_borrowers_are_protected(struct mst_diagnosis *d, struct mst_ref job,
                                 const struct mst_share_verdict *v);
/* Names the covered jobs that the job may not evict, or returns an absent span. */
struct mst_str mst_shielded_text(struct mst_diagnosis *d, struct mst_ref job,
                                 const struct mst_start *start, struct mst_arena *arena);
/* Returns whether such jobs are the reason why the job does not get its team's guarantee. */
bool mst_awaits_shielded(struct mst_diagnosis *d, struct mst_ref job, struct mst_arena *arena);
/* Returns mst_share_overpromise_text if guaranteed usage leaves the job too little, or absent. */
struct mst_str mst_overpromise_for(struct mst_diagnosis *d, struct mst_ref job,
                                   const struct mst_share_verdict *v, struct mst_arena *arena);

/* ---- risk.c ---- */

/* Sets `running` and `waiting_pods`, before any attempt. */
void mst_find_running(struct mst_diagnosis *d);
/* Returns whether the run has evicted its pods only for jobs that their scheduler holds. */
bool mst_is_evicted_in_vain(const struct mst_diagnosis *d, struct mst_ref entity);

/* ---- faults.c ---- */

struct mst_fault {
    const char *check; /* See struct mst_hold. It is NULL if there is no fault. */
    struct mst_str brief, text, remedy;
};
struct mst_fault mst_node_fault(const struct mst_diagnosis *d, const struct mst_pod *pod,
                                struct mst_arena *arena);
struct mst_fault mst_device_fault(struct mst_diagnosis *d, const struct mst_object *pod,
                                  struct mst_arena *arena);

/* ---- layer_start.c ---- */

void mst_find_unstarted(struct mst_diagnosis *d);
/* Sets the texts of a hold from its pods. The first of them is quoted. */
void mst_describe_unstarted(struct mst_diagnosis *d, struct mst_hold *hold,
                            struct mst_arena *arena);

/* ---- path.c ---- */

/* Returns the newest Warning of an object, else its failing condition, else NULL. */
const struct mst_failure_event *mst_trouble_of(const struct mst_diagnosis *d, struct mst_str kind,
                                               const struct mst_meta *meta);
struct mst_str mst_report_text(const struct mst_failure_event *report, struct mst_arena *arena);
void mst_add_evidence(struct mst_explanation *e, struct mst_str text, struct mst_arena *arena);
/* `hold` and `pod` may each be NULL. */
void mst_note_path(struct mst_diagnosis *d, const struct mst_hold *hold,
                   const struct mst_object *pod, struct mst_arena *arena,
                   struct mst_explanation *e);

/* ---- suppliers.c ---- */

/* Returns -1 if the list does not have it. */
int64_t mst_amount_in(mst_resources list, mst_sym name);
/* Returns whether it has added a failing supplier of the pod's devices to the cause. */
bool mst_note_suppliers(struct mst_diagnosis *d, const struct mst_pod *pod, struct mst_arena *arena,
                        struct mst_explanation *e);

/* ---- evictions.c ---- */

struct mst_logged_victim {
    uint32_t victim; /* index of `served` */
    mst_kind kind;   /* of the preemptor */
    struct mst_str ns, name;
};
struct mst_victim_log {
    struct mst_run *run;
    struct mst_arena arena;
    MST_VEC(struct mst_logged_victim) list;
    MST_VEC(struct mst_logged_victim) attempts; /* by cycle */
};
/* mst_run_go, adding the pods that it evicts. */
void mst_victim_log_run(struct mst_victim_log *evictions, struct mst_run *run);
bool mst_victim_is_for(const struct mst_logged_victim *eviction, const struct mst_cluster *c,
                       struct mst_ref entity);
/* Returns the newest Event about an eviction of the workload or of one of its pods, or NULL. */
const struct mst_failure_event *mst_last_eviction(const struct mst_diagnosis *d, uint32_t workload);
void mst_victim_log_done(struct mst_victim_log *evictions);

/* ---- forecast.c ---- */

#define MST_THEN_NEEDS_NODES "; it then needs nodes that other jobs use now"
/* Advice lists jobs between MST_WAIT_FOR and MST_TO_END, and a forecast replaces that list. */
#define MST_WAIT_FOR "wait for "
#define MST_TO_END " to end"

void mst_what_if_free(struct mst_diagnosis *d);
/* Tries the jobs that do not fit without those that the hold awaits, and corrects its advice. */
void mst_forecast_after_wait(struct mst_diagnosis *d, struct mst_run *run, struct mst_hold *hold,
                             const struct mst_ref *jobs, uint32_t count);

/* ---- foreign_reason.c ---- */

/* Explains a pod that fits by the report of the scheduler that has refused it. */
void mst_note_foreign_reason(struct mst_diagnosis *d, const struct mst_pod *pod,
                             struct mst_arena *arena, struct mst_explanation *e);
/* Does the same for a gang that muster holds because it needs a feature of its own scheduler. */
void mst_note_foreign_hold(struct mst_diagnosis *d, struct mst_str hold, struct mst_arena *arena,
                           struct mst_explanation *e);

/* ---- sums.c ---- */

void mst_sums_close(struct mst_diagnosis *d);
/* Quotes the failing pod of a silent scheduler, or failing DaemonSet pods on the pod's node. */
void mst_note_system_pods(struct mst_diagnosis *d, const struct mst_object *pod,
                          struct mst_arena *arena, struct mst_explanation *e);

#endif
