/*
 * engine_internal.h - what the files of the engine share.
 */
#ifndef MST_ENGINE_INTERNAL_H
#define MST_ENGINE_INTERNAL_H

#include "config/gang_options.h"
#include "cycle/attempt.h"
#include "cycle/health.h"
#include "cycle/placeholders.h"
#include "cycle/pre_bind.h"
#include "cycle/request_index.h"
#include "cycle/resizes.h"
#include "cycle/rivals.h"
#include "cycle/stats.h"
#include "dra/devices.h"
#include "eval/batch.h"
#include "eval/extender.h"
#include "framework/post_filter.h"
#include "preempt/preempt.h"

/* A bind that was sent; once answered, pod is MST_ROW_NONE. */
struct mst_bind {
    uint64_t effect_id;
    uint32_t pod;
    uint32_t profile;
    uint32_t extender;  /* who carries it out, UINT32_MAX: the API server */
    struct mst_str uid; /* heap: the row may be somebody else's by then */
};

/* What kube-scheduler would call an event that it is told: often one label, at most a few. */
enum { MST_EVENT_LABELS_MAX = 8 };
struct mst_event_labels {
    const char *v[MST_EVENT_LABELS_MAX];
    uint32_t n;
};

struct mst_engine {
    const struct mst_config *config;
    struct mst_syms *syms;
    const struct mst_log *log;
    struct mst_stats *stats;       /* NULL: nothing is counted */
    const struct mst_marks *marks; /* NULL: nobody measures */
    struct mst_observer observer;
    struct mst_event_labels handled; /* for marks: of the event at hand */
    struct mst_cluster cluster;
    struct mst_framework *frameworks; /* by profile index */
    uint32_t framework_count;
    struct mst_queue *queue;
    struct mst_adapters *adapters;                 /* adapt.h; NULL: off */
    struct mst_adapter_settings *adapter_settings; /* by profile index */
    int64_t adapted_ns;                            /* of the last sync */
    bool gang_changed;                             /* the one that is being synced */
    struct mst_evals evals;
    struct mst_dry_cache *dry_cache;
    struct mst_backlog *backlog;              /* backlog.h; NULL until a group fails */
    uint64_t placeholders_made;               /* placeholders.h */
    struct mst_batch *batches;                /* by profile index; NULL: no batching (batching.c) */
    MST_VEC(struct mst_signature) signatures; /* by row of the pod */
    struct mst_asks asks;
    struct mst_rng rng;
    bool random_ties;
    int64_t steps; /* left of the current group attempt's budget */
    int64_t now_ns;
    bool begun;                            /* there was a step */
    uint32_t cycle;                        /* attempts so far */
    uint64_t effect_count;                 /* ids given */
    struct mst_effects left;               /* made by events, handed out with the next step */
    struct mst_effects *out;               /* where effects go now: `left`, or the step's */
    struct mst_arena arena;                /* reset when a cycle ends */
    MST_VEC(struct mst_bind) binds;        /* ascending by effect id */
    uint32_t binds_begin;                  /* the ones before are answered */
    struct mst_gang_options *gang_options; /* by profile index */
    struct mst_health health;
    struct mst_provisioner *provisioner; /* NULL: off */
    struct mst_request_index requests;
    struct mst_rivals rivals;
    struct mst_quotas *quotas; /* NULL unless a profile limits placeholders by them */
    struct mst_placeholder_status placeholder_status;
    struct mst_reserves held;
    struct mst_pre_binds pre_binds;
    struct mst_resizes resizes;
    struct mst_post_filter_result post_filtered; /* of the attempt at hand, in `arena` */
    int64_t incomplete_check_ns;                 /* incomplete.c; INT64_MAX: no gang is watched */
    MST_VEC(struct mst_eviction *) evictions;    /* under way, oldest first (evict.c) */
    MST_VEC(uint32_t) freed; /* pods whose nomination this cycle cleared in the API */
};

/* ---- a member or lone pod that was not placed (scheduling.md 4.3) ---- */

/* The failure handler: back to the queue, nomination, event, patch. */
void mst_engine_fail_pod(struct mst_engine *engine, uint32_t pod, bool member,
                         const struct mst_failure *failure);

/* ---- marks (engine_marks.c); nothing when nobody measures ---- */

/* The event at hand is one of these; for its duration alone. */
static inline void mst_engine_handles(struct mst_engine *engine, const char *label)
{
    if (engine->marks && engine->handled.n < MST_EVENT_LABELS_MAX)
        engine->handled.v[engine->handled.n++] = label;
}
/* Single plugins are measured in the attempt at hand. */
static inline bool mst_engine_plugins_turn(const struct mst_engine *engine)
{
    return engine->cycle % MST_MARK_PLUGINS_EVERY == 0;
}
/* For single plugins, in such attempts; else NULL. */
static inline const struct mst_marks *mst_engine_plugin_marks(const struct mst_engine *engine)
{
    return engine->marks && mst_engine_plugins_turn(engine) ? engine->marks : NULL;
}
void mst_engine_sample_point(const struct mst_engine *engine, mst_part point, uint32_t profile,
                             mst_code code, const char *plugin);
/* The point's stopwatch is read. `plugin`: it did all of it; NULL: it is not told apart. */
static inline void mst_engine_mark(const struct mst_engine *engine, mst_part point,
                                   const struct mst_framework *fw, mst_code code,
                                   const char *plugin)
{
    if (engine->marks)
        mst_engine_sample_point(engine, point, fw->profile, code, plugin);
}
/* A point at which nothing is done. */
static inline void mst_engine_mark_idle(const struct mst_engine *engine, mst_part point,
                                        uint32_t profile, mst_code code)
{
    if (!engine->marks)
        return;
    mst_mark_zero(engine->marks, UINT32_C(1) << point);
    mst_engine_sample_point(engine, point, profile, code, NULL);
}
void mst_engine_mark_preemption(const struct mst_engine *engine, mst_entity_kind kind,
                                mst_code code);
/* What was told of the event at hand since its stopwatch began: its samples. */
void mst_engine_mark_handled(struct mst_engine *engine);

/* ---- nodes (node_events.c) ---- */

void mst_engine_node_set(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_node_removed(struct mst_engine *engine, const struct mst_object *object);
/* Applies mst_adapters_node_labels to every node again. */
void mst_engine_relabel_nodes(struct mst_engine *engine);

/* ---- effects (effects.c) ---- */

struct mst_effect *mst_effect_add(struct mst_engine *engine, mst_effect_kind kind,
                                  mst_kind object_kind, uint32_t row);
/* Both drop the Event before the first step; see mst_markers_take_over. */
void mst_effect_group_event(struct mst_engine *engine, uint32_t group, bool warning,
                            const char *reason, const char *action, struct mst_str note);
void mst_effect_event(struct mst_engine *engine, uint32_t pod, bool warning, const char *reason,
                      const char *action, struct mst_str note);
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
/* Patches PodGroupInitiallyScheduled; True is never overwritten. */
void mst_effect_group_status(struct mst_engine *engine, uint32_t group, bool scheduled,
                             const char *reason, struct mst_str message);
/*
 * Profile muster: the group goes as a whole, its object says so (DisruptionTarget); once it runs
 * again, no longer.
 */
void mst_effect_group_disrupted(struct mst_engine *engine, uint32_t group, struct mst_str why);
void mst_effect_group_released(struct mst_engine *engine, uint32_t group, struct mst_str why);
void mst_effect_group_runs_again(struct mst_engine *engine, uint32_t group);
/* Starts the binding of a placed pod: assumes it and emits the bind. */
void mst_engine_bind(struct mst_engine *engine, uint32_t pod);

/* ---- batching.c ---- */

/* Profile upstream with the gate on: the pods of some profile may have signatures. */
void mst_engine_batches_init(struct mst_engine *engine);
void mst_engine_batches_done(struct mst_engine *engine);
/* A waiting pod is new or has changed: its signature. */
void mst_engine_sign(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod);

/* EFFECT_DONE or EFFECT_FAILED (answers.c). */
void mst_engine_answer(struct mst_engine *engine, const struct mst_event *event);

/* ---- cycles ---- */

/* False: extenders have to answer first, and nothing has happened yet. */
bool mst_engine_pod_cycle(struct mst_engine *engine, const struct mst_popped *popped);
bool mst_engine_group_cycle(struct mst_engine *engine, const struct mst_popped *popped);
/* True if members below the quorum wait at Permit, which shows as a nomination before the bind. */
bool mst_engine_has_permit_barrier(const struct mst_engine *engine, const struct mst_framework *fw);
/* Permit and binding of a placed member. */
void mst_engine_bind_member(struct mst_engine *engine, const struct mst_framework *fw, uint32_t pod,
                            bool waits_at_permit);
/* Sets the conditions of a group whose members have been submitted. */
void mst_engine_group_scheduled(struct mst_engine *engine, const struct mst_group_try *t);
/*
 * Profile upstream: kube-scheduler looks a nominated pod up in its queue. A member of the group at
 * hand is not there, and an empty pod of priority 0 is added in its place.
 */
void mst_engine_find_ghosts(struct mst_engine *engine);
/* Updates the workload mix of each profile. Calls before the first step leave no trace. */
void mst_engine_observe(struct mst_engine *engine);
void mst_engine_nomination_freed(struct mst_engine *engine, uint32_t pod);
void mst_engine_pod_removed(struct mst_engine *engine, uint32_t row);
/* An event about an assigned pod, with the label of its action. */
void mst_engine_assigned_event(struct mst_engine *engine, uint32_t pod, uint32_t action);
/* True if the pod's object is being deleted: says so, and the pod is done (2.1 step 2). */
bool mst_engine_skip_deleting(struct mst_engine *engine, uint32_t pod);
struct mst_rng *mst_engine_ties(struct mst_engine *engine);

/* The bind itself, once nothing has to be waited for; an extender that binds goes first. */
struct mst_effect *mst_engine_send_bind(struct mst_engine *engine, uint32_t pod);
/* The same by the API server, whatever extenders there are. */
struct mst_effect *mst_engine_send_plain_bind(struct mst_engine *engine, uint32_t pod);

/* ---- extenders (extender_calls.c) ---- */

/* An attempt of the popped entity begins: it may ask. `look`: it is only looked at (explain.c). */
void mst_engine_begin_asks(struct mst_engine *engine, struct mst_ref entity, uint32_t pod_count,
                           bool look);
/* Sends what was noted. */
void mst_engine_send_asks(struct mst_engine *engine);
/* The answer to a bind of an extender: empty, or why it failed; in the engine's arena. */
struct mst_str mst_engine_bound_by_extender(struct mst_engine *engine, const struct mst_bind *bind,
                                            const struct mst_event *event);
/* Makes the bind effect one of an extender's. */
void mst_engine_bind_by_extender(struct mst_engine *engine, uint32_t pod, uint32_t extender,
                                 struct mst_effect *effect);
/* The pod was seen: who cares for it. */
void mst_engine_find_extenders(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod);

/* ---- devices (device_events.c) ---- */

void mst_engine_devices_init(struct mst_engine *engine);
void mst_engine_inventory_set(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_inventory_removed(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_claim_set(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_claim_removed(struct mst_engine *engine, const struct mst_object *object);
/* Wakes the pods that wait for the claim, in PreBind or in the queue. */
void mst_engine_claim_changed(struct mst_engine *engine, const struct mst_claim_change *change,
                              uint32_t action);
/* Releases the devices of members that are not attempted because their group is incomplete. */
void mst_engine_release_held(struct mst_engine *engine, const struct mst_held *held,
                             uint32_t count);

/* ---- counting (stats.c); nothing without stats ---- */

/* An attempt is over (not: it has to wait for extenders). */
void mst_count_cycle(struct mst_engine *engine, mst_entity_kind kind);
/* The failure handler has the pod; `late`: after it was placed. */
void mst_count_failed(struct mst_engine *engine, uint32_t pod, bool error, bool late);
/* The pod has its place and is about to be bound; it is still popped. */
void mst_count_placed(struct mst_engine *engine, uint32_t pod);
/* PreBind is over; `plugin` wrote something, or NULL. */
void mst_count_pre_bound(struct mst_engine *engine, uint32_t pod, mst_code code,
                         const char *plugin);
void mst_count_bind_sent(struct mst_engine *engine, uint32_t pod);
/* By the API server. */
void mst_count_bind_answered(struct mst_engine *engine, uint32_t pod, uint32_t profile,
                             mst_code code);
void mst_count_bound(struct mst_engine *engine, uint32_t pod, uint32_t profile);
void mst_count_group(struct mst_engine *engine, uint32_t profile, mst_result result);
/* Somebody looked for victims: how that ended. */
void mst_count_preemption(struct mst_engine *engine, mst_entity_kind kind, mst_code code);
void mst_count_victims(struct mst_engine *engine, mst_entity_kind kind,
                       const struct mst_victims *victims);
void mst_count_eviction(struct mst_engine *engine, mst_entity_kind kind, bool failed,
                        int64_t began_ns);

/* ---- evictions (evict.c) ---- */

struct mst_eviction;
/* Who needs the room. */
struct mst_preemptor {
    struct mst_ref entity;
    const struct mst_framework *fw;
    struct mst_str fit_text; /* of a lone pod: why it fits nowhere */
    bool same_nodes;         /* of a group: no member is nominated to a new node */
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
/* An eviction was answered. False: the effect is none. */
bool mst_engine_evict_answered(struct mst_engine *engine, const struct mst_event *event);
void mst_evictions_done(struct mst_engine *engine);
/* Profile muster: tries what is left of half-evicted units again, when it is time. */
void mst_evictions_retry(struct mst_engine *engine);
/* When that is; INT64_MAX: nothing is left. */
int64_t mst_evictions_deadline(const struct mst_engine *engine);

/* Profile muster, before the first attempt: goes on with what another process began. */
void mst_engine_take_over(struct mst_engine *engine); /* takeover.c */

/* ---- volumes that victims leave attached (evict_awaited.c) ---- */

/* A preemption is decided: what its preemptor has to wait for. */
void mst_eviction_await(struct mst_engine *engine, const struct mst_preemptor *preemptor,
                        const struct mst_preemption *preemption);
/* Pods or storage objects have changed: waits that are over end. Nothing when nobody waits. */
void mst_awaited_changed(struct mst_engine *engine);
/* Gives up waits whose time is up; when that will be. */
void mst_awaited_poll(struct mst_engine *engine);
int64_t mst_awaited_deadline(const struct mst_engine *engine);

/* A PodGroup or CompositePodGroup was added or changed, or is gone (group_events.c). */
void mst_engine_group_set(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_group_removed(struct mst_engine *engine, const struct mst_object *object);

/* availability_events.c */
void mst_engine_availability_set(struct mst_engine *engine, const struct mst_object *report);
void mst_engine_availability_removed(struct mst_engine *engine, const struct mst_object *report);

/* storage_events.c */
void mst_engine_storage_set(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_storage_removed(struct mst_engine *engine, const struct mst_object *object);

#endif
