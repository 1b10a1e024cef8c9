/*
 * evict.h - evictions in flight, and the volumes that victims leave attached.
 */
#ifndef MST_EVICT_H
#define MST_EVICT_H

#include "context/context.h"

struct mst_eviction;
struct mst_failure;
struct mst_pod_report;
/* Who needs the room. */
struct mst_preemptor {
    struct mst_ref entity;
    const struct mst_framework *fw;
    struct mst_str fit_text; /* of a standalone pod: why it fits nowhere */
    bool same_nodes;         /* of a group: no member is nominated to a new node */
    bool resize;             /* The pod runs, and its resize is deferred. */
};
/*
 * Carries out what was decided, after the preemptor was handed back to the queue. Lower nominations
 * on the nodes go; the preemptor stays out of the queue until the last eviction is on its way.
 */
void mst_engine_evict(struct mst_engine *engine, const struct mst_preemptor *preemptor,
                      const struct mst_preemption *preemption);
/*
 * To be called before the preemptor is handed back: from now on PreEnqueue holds it. With gate
 * SchedulerAsyncPreemption off the evictions are sent here.
 */
void mst_engine_evict_begin(struct mst_engine *engine, const struct mst_preemptor *preemptor,
                            const struct mst_preemption *preemption);
/* An eviction or its rehearsal was answered. False: the effect is none. */
bool mst_engine_evict_answered(struct mst_engine *engine, const struct mst_event *event);
/* Whether an eviction for the preemptor with this UID is in flight. */
bool mst_evictions_run_for(const struct mst_engine *engine, struct mst_str uid);
/* Asserts that every eviction awaits an answer or a retry, and that its victims are marked. */
void mst_evictions_check(const struct mst_engine *engine);
void mst_evictions_done(struct mst_engine *engine);
/* Profile muster: tries what is left of half-evicted units again, when it is time. */
void mst_evictions_retry(struct mst_engine *engine);
/* When that is; INT64_MAX: nothing is left. */
int64_t mst_evictions_deadline(const struct mst_engine *engine);

/*
 * An eviction without a preemptor, of at most n pods, which is sent with the next step. It is the
 * rest of a unit that another process began to evict.
 */
struct mst_eviction *mst_eviction_rest_new(struct mst_engine *engine, struct mst_str why,
                                           uint32_t n);
/* The same for a job that is released. One that `repairs` another gang uses no retry. */
struct mst_eviction *mst_eviction_release_new(struct mst_engine *engine, struct mst_str why,
                                              uint32_t n, bool repairs);
void mst_eviction_rest_add(struct mst_engine *engine, struct mst_eviction *e, uint32_t pod);
/*
 * The same for pods that are moved. One whose eviction fails is spared, unless another pod of its
 * tree is gone; with `begun`, one is. `why` goes into the pod's condition and Event.
 */
struct mst_eviction *mst_eviction_move_new(struct mst_engine *engine, uint32_t n, bool begun);
void mst_eviction_move_add(struct mst_engine *engine, struct mst_eviction *e, uint32_t pod,
                           struct mst_str why);
/* Spares the pods of a move that has deleted none yet, because it is being rehearsed. */
void mst_eviction_moves_cancel(struct mst_engine *engine);

/* Returns whether one of our profiles has written this message of DisruptionTarget. */
bool mst_eviction_is_ours(const struct mst_engine *engine, struct mst_str why);
/* Returns whether the pod runs without its Job's finalizer because of an eviction of ours. */
bool mst_pod_lacks_tracking(const struct mst_engine *engine, uint32_t pod);

/* A nominated pod whose job waits for a refused deletion reports that (evict_refused.c). */
void mst_eviction_report_refusal(const struct mst_engine *engine, uint32_t pod,
                                 const struct mst_failure *failure, struct mst_pod_report *report);
/* Returns the UIDs of the pods that the API server keeps the job from evicting, or NULL. */
const struct mst_map *mst_protected_pods(const struct mst_engine *engine, struct mst_ref job);
/* Forgets those pods of the jobs that wait no more. O(1) without any. */
void mst_refused_evictions_poll(struct mst_engine *engine);

/* ---- volumes that victims leave attached (evict_awaited.c) ---- */

/* A preemption is decided: what its preemptor has to wait for. */
void mst_eviction_await(struct mst_engine *engine, const struct mst_preemptor *preemptor,
                        const struct mst_preemption *preemption);
/* Pods or storage objects have changed: waits that are over end. No effect without any. */
void mst_awaited_changed(struct mst_engine *engine);
/* Gives up waits whose time is up; when that will be. */
void mst_awaited_poll(struct mst_engine *engine);
int64_t mst_awaited_deadline(const struct mst_engine *engine);

#endif
