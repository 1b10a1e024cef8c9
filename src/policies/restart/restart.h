/*
 * restart.h - the policy that lets a gang keep the nodes of lost members for their replacements.
 *
 * Each lost member that the minimum needs gets a stand-in (backlog/stand_in.h), as soon as it
 * begins to terminate. A gang is known by its namespace and name, because a restart may replace all
 * of its objects. The other lost pods of a service form a gang of their own, which is never whole,
 * and whose holds end one by one.
 *
 * Flag of a gang | Set when                          | Cleared when
 * ---------------|-----------------------------------|------------------------------------------
 * whole          | a step finds its minimum running  | a step does not
 * keeps_nodes    | it is whole, or a replica is lost | mst_restart_give_up is called
 * ended          | its workload makes no more pods   | the workload does, or a new member runs
 * completing     | a needed member succeeds          | its groups have their full minimum again
 * patient        | a step finds members terminating, | a step finds neither
 *                | or replacements lacking a node    |
 * crowded        | another job of its namespace runs | a step has checked the ResourceQuotas
 * open           | a member or a hold changes        | a step finds no hold
 *
 * Invariants: a gang exists while it has members or is in `open`, and it is there while it has
 *             holds. A part's `count` is its holds, and its members that are not terminating.
 */
#ifndef MST_RESTART_H
#define MST_RESTART_H

#include "cluster/members.h"
#include "cluster/nominees.h"
#include "cluster/tree.h"
#include "context/context.h"
#include "restart/relocate.h"

/* The watch of finished pods may take so long to report why a member has gone. */
#define MST_RESTART_CAUSE_NS (2 * MST_NS_PER_S)

/* Why a gang's holds end, in the order of docs/restarts.md. */
typedef enum {
    MST_HOLD_WHOLE,
    MST_HOLD_EVICTED, /* Or released, or moved. */
    MST_HOLD_NOT_REPLACED,
    MST_HOLD_CREDIT_SPENT,
    MST_HOLD_WORKLOAD_ENDED,
    MST_HOLD_VANISHED,
    MST_HOLD_OUTRANKED,
    MST_HOLD_OVER_LIMIT,
    MST_HOLD_OVER_QUOTA,
    MST_HOLD_OUT_OF_TIME,
    MST_HOLD_STRANGERS,
    MST_HOLD_SET_ASIDE,
    MST_HOLD_ENDS
} mst_hold_end;

/* A part is one PodGroup of the gang. */
struct mst_restart_part {
    uint64_t name; /* This is a hash. */
    int64_t minimum, count;
    struct mst_domains required;
};

struct mst_restart_hold {
    struct mst_stand_in stand_in;
    uint32_t part;
    uint32_t cycle;      /* So many attempts preceded it. */
    uint64_t uid, index; /* These are hashes that describe the lost member. */
    uint64_t service;    /* hash of the service of a gang's member that has no workload */
    int64_t begun_ns;

    bool used;    /* The replacement has a node, the member succeeded, or the hold is forfeit. */
    bool deleted; /* The member was being deleted, so an exit code of 0 is no success. */
    bool surplus; /* The service wants fewer pods. */
    int64_t
        limit_ns; /* A service's hold ends then at the latest. It is 0 until its pod has left. */
};

/* A service is a Deployment, a StatefulSet, or a ReplicaSet without a Deployment. */
struct mst_service {
    mst_sym ns;
    struct mst_str name;  /* It reads "deployment:NAME", and is on the heap. */
    int64_t sets, active; /* It has so many ReplicaSets or StatefulSets, and so many want pods. */
    int64_t desired, with_surge, revision;
    MST_VEC(uint32_t) pods; /* These may request accelerators. */
    int64_t advanced_ns;    /* See mst_restart_advance. */
    bool watched;           /* A set of it has been seen. */
    bool matched;           /* No pending pod could get a better hold. */
};

/* The state advances with the log off too, so that the verbosity does not change any step. */
typedef enum {
    MST_HOLD_LOG_NONE,
    MST_HOLD_LOG_PENDING, /* The line "Hold began" waits for the cause of the loss. */
    MST_HOLD_LOG_BEGUN,
} mst_hold_log;

struct mst_restart_gang {
    mst_sym ns;
    struct mst_str name;         /* It is on the heap. */
    struct mst_service *service; /* It is NULL for a real gang. */
    struct mst_time created;
    uint64_t workload; /* This is a hash, or 0 if no watched object owns the members. */
    int64_t replica;   /* It has this index in its LeaderWorkerSet. */
    MST_VEC(struct mst_restart_part) parts;
    MST_VEC(struct mst_restart_hold) holds;
    uint32_t members, terminating;
    uint32_t breaks; /* How often it has fallen below its minimum. */
    bool whole, keeps_nodes, ended, completing, patient, crowded, open; /* See the table above. */
    int64_t whole_ns;                   /* when the gang last reached its minimum */
    int64_t credit_ns;                  /* how much longer the gang has run than held nodes */
    int64_t advanced_ns;                /* See mst_restart_advance. */
    int64_t first_left_ns, patience_ns; /* The latter is when the controller should have acted. */
    int64_t progress_ns;                /* The gang last lost or regained a node then. */
    int64_t overdue_ns;                 /* A stand-in ends, or the gang's rights change, then. */
    int64_t vanished_ns;                /* It has had no group or pod since then; 0: it has. */

    struct mst_logged_job *logged; /* heap; while it has holds and the log is on */
    int64_t logged_ns;             /* The first of them began then. */
    mst_hold_log log;              /* how far their log has come */
    mst_hold_end end;              /* why the holds end */

    uint64_t carrier, written; /* These are hashes of the object and the message that store it. */
    struct mst_str failed_name, failed_uid; /* This failed member still exists (on the heap). */
};

struct mst_restart_member {
    struct mst_restart_gang *gang; /* It is NULL unless the pod is bound and its gang is known. */
    struct mst_service *service;
    uint32_t slot; /* This is its index in the service's pods. */
    bool served;   /* It ran under this leader, and has not passed on its place. */
    uint64_t workload;
    uint32_t part;
    int32_t priority, replica;
    bool eligible, terminating, succeeded;
    bool refused; /* The kubelet has refused the pod. */
    bool of_job;  /* The controller is a Job, which backs off before it replaces a pod. */
};

struct mst_restarts {
    struct mst_map gangs, services;
    /* These map ReplicaSets and StatefulSets to their service, plus 1 if they want pods. */
    struct mst_map sets[2];
    struct mst_map workloads; /* It has mst_workload_replicas of each that still makes pods. */
    MST_VEC(struct mst_restart_gang *) open;    /* These have changed, or have holds. */
    MST_VEC(struct mst_restart_member) members; /* The index is the pod's row. */
    MST_VEC(uint32_t) hold_at; /* The stand-in of each row is at this index of its gang's holds. */
    struct mst_group_log changed_pods;

    bool restored; /* The stored holds have been read, so the engine is no standby. */
    bool due;      /* Some hold needs a step. */
    bool freed;    /* A stand-in with a node has ended in this step. */
};

#define MST_EACH_OPEN_GANG(gang, engine)                                                           \
    for (struct mst_restart_gang **at = (engine)->restarts->open.v, *gang;                         \
         at && at < (engine)->restarts->open.v + (engine)->restarts->open.n && (gang = *at); at++)

#define MST_EACH_RESTART_HOLD(h, gang)                                                             \
    for (struct mst_restart_hold *h = (gang)->holds.v; h && h < (gang)->holds.v + (gang)->holds.n; \
         h++)

static inline bool mst_restart_is_pending(const struct mst_pod_row *p)
{
    return !p->assigned && !p->assumed && !p->deleting;
}

/* ---- gangs.c ---- */

struct mst_str mst_restart_key(struct mst_engine *engine, mst_sym ns, struct mst_str name);
uint64_t mst_restart_workload_key(mst_kind kind, struct mst_str name);
/* Returns mst_workload_replicas of the gang's workload, or 0 if that is unknown. */
int64_t mst_restart_replicas(const struct mst_restarts *s, const struct mst_restart_gang *gang);
/* Returns the pod of the gang or service after `pod`. MST_ROW_NONE begins and ends the walk. */
uint32_t mst_restart_next_pod(const struct mst_engine *engine, const struct mst_restart_gang *gang,
                              uint32_t pod);
void mst_restart_pod_set(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod);
/* Has the next step look at the pod, if it is a bound member. */
void mst_restart_touch(struct mst_engine *engine, uint32_t pod);
/* The pod is about to leave its node, or to lose it. */
void mst_restart_lose(struct mst_engine *engine, uint32_t pod, bool with_node);
void mst_restart_workload(struct mst_engine *engine, const struct mst_object *object, bool exists);
/* Returns whether the gang has a workload that is watched, and that will replace its pods. */
bool mst_restart_is_wanted(const struct mst_restarts *s, const struct mst_restart_gang *gang);
/* Returns a hash of the bound pod's workload if a Job replaces the pod, or else 0. */
uint64_t mst_restart_job_of(const struct mst_engine *engine, uint32_t pod);
/* Returns how long that Job may back off, while it makes pods. `pod` may be a stand-in. */
int64_t mst_restart_backoff(const struct mst_engine *engine, uint32_t pod, uint64_t job);
/* Returns whether a scheduler has preempted, released or moved the pod. */
bool mst_restart_was_evicted(const struct mst_pod_row *p);
void mst_restart_success(struct mst_engine *engine, const struct mst_pod *pod);
/* A needed member of the part has succeeded. */
void mst_restart_complete(struct mst_restart_gang *gang, uint32_t part);
/* Brings the members and the flag `whole` of each gang up to date, but settles no hold. */
void mst_restart_survey(struct mst_engine *engine);
void mst_restart_poll(struct mst_engine *engine);
void mst_restart_gang_free(struct mst_restart_gang *gang);
struct mst_restart_gang *mst_restart_gang_find(struct mst_engine *engine, mst_sym ns,
                                               struct mst_str name);
/* Finds or makes a gang whose holds are to be restored, with the parts that its groups show. */
struct mst_restart_gang *mst_restart_gang_open(struct mst_engine *engine, mst_sym ns,
                                               struct mst_str name);
uint32_t mst_restart_part_of(struct mst_restart_gang *gang, uint64_t name);
/* Makes a member of a pod that began to terminate under another leader, if it can have a hold. */
bool mst_restart_adopt(struct mst_engine *engine, struct mst_restart_gang *gang, uint32_t part,
                       uint32_t pod);

/* ---- holds.c ---- */

/* Ends all holds of the gang in the next step. Members get none until the gang is whole again. */
void mst_restart_give_up(struct mst_restart_gang *gang, mst_hold_end why);
/* Another job has taken the hold's room. A gang has no use for the rest, but a service has. */
void mst_restart_forfeit(struct mst_restart_gang *gang, struct mst_restart_hold *hold,
                         mst_hold_end why);
/* The member's node is back, so the member needs its hold no more. */
void mst_restart_member_returned(struct mst_restart_gang *gang, struct mst_str uid);
/* Returns the gang's hold that the pod has, as a lost member or as a replacement, or NULL. */
struct mst_restart_hold *mst_restart_hold_of(const struct mst_engine *engine,
                                             const struct mst_restart_gang *gang, uint32_t pod);
void mst_restart_hold_add(struct mst_engine *engine, uint32_t pod);
/* Adds a hold for a member that is gone, with the shape of `model`. */
struct mst_restart_hold *mst_restart_hold_like(struct mst_engine *engine,
                                               struct mst_restart_gang *gang, uint32_t part,
                                               uint32_t model, mst_sym node);
/* Returns how long the member's controller may take to replace it. */
int64_t mst_restart_wait(const struct mst_engine *engine, uint32_t pod);
/* The member, which has a hold, leaves its node or loses it. The gang's time now runs. */
void mst_restart_hold_detach(struct mst_engine *engine, uint32_t pod, bool with_node);
/* Gives the hold a replacement, or with MST_ROW_NONE takes that away. */
void mst_restart_hold_assign(struct mst_engine *engine, const struct mst_restart_hold *hold,
                             uint32_t pod);
/*
 * A loss that the job has not caused gets the longest hold, however briefly the job has run. A gang
 * or service gets that once in an hour, so a loop of refusals ends like one of crashes. The loss of
 * a node, which no job can provoke, has no such limit.
 */
void mst_restart_advance(struct mst_engine *engine, struct mst_restart_gang *gang,
                         struct mst_restart_hold *hold);
/* Returns INT64_MAX until the first lost member has left its node. */
int64_t mst_restart_end(const struct mst_restart_gang *gang);
bool mst_restart_lacks_node(const struct mst_restart_gang *gang);
/*
 * Restarts that each hold a part of what they need would block each other until they expire.
 * Returns whether those of the gang's team that are no larger have freed all that the gang lacks.
 */
bool mst_restart_unblock(struct mst_engine *engine, struct mst_restart_gang *gang);
/* Ends at once, and without a trace, the holds that the engine has made as a standby. */
void mst_restart_discard(struct mst_engine *engine, struct mst_restart_gang *gang);
/* Ends, moves and matches the gang's holds. `root` may be MST_ROW_NONE. */
void mst_restart_settle(struct mst_engine *engine, struct mst_restart_gang *gang, uint32_t root);

/* ---- lost_nodes.c ---- */

/* Returns how many stand-ins lack a node because theirs was drained or has failed. */
uint32_t mst_restart_lost_nodes(const struct mst_restart_gang *gang);
/* Prolongs holds after a relocation, before which that count was `lacked`. */
void mst_restart_renew(struct mst_engine *engine, struct mst_restart_gang *gang, uint32_t lacked);
/* Prolongs a hold that would end while victims leave the nodes of its replacements. */
void mst_restart_await_victims(const struct mst_engine *engine, struct mst_restart_gang *gang);
/* Gives the gang the right to evict younger jobs of its priority, or takes that away. */
void mst_restart_review_rights(struct mst_engine *engine, struct mst_restart_gang *gang,
                               uint32_t root);

/* ---- yielding.c ---- */

/* Returns whether the displaced gang may evict the pod. `ctx` is the engine. O(the pod's gang). */
bool mst_restart_pod_yields(const void *ctx, uint32_t root, uint32_t pod);

/* ---- spare_ranks.c ---- */

/* Leaves `own` empty unless the gang lacks only its master or rank 0. O(members log members). */
void mst_restart_list_spare_ranks(struct mst_engine *engine, uint32_t root,
                                  struct mst_own_victims *own);

/* ---- services.c ---- */

bool mst_service_is_name(struct mst_str name);
struct mst_service *mst_service_open(struct mst_engine *engine, mst_sym ns, struct mst_str name);
/* Has the next step look at its holds, or frees it if nothing refers to it. */
void mst_service_changed(struct mst_engine *engine, struct mst_service *service);
void mst_service_free(struct mst_service *service);
void mst_service_set(struct mst_engine *engine, const struct mst_object *set, bool exists);
/* Returns whether the pod has a service's controller, and extended resources or claims. */
bool mst_service_may_own(const struct mst_cluster *c, uint32_t pod);
/* Files the member under its service, or with NULL under none. */
void mst_service_pod(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod);
/* Returns whether the service with this hash of its name is gone, or runs all its pods. */
bool mst_service_is_full(struct mst_engine *engine, mst_sym ns, uint64_t id);
/* Marks the holds that exceed the service's size. */
void mst_service_trim(struct mst_engine *engine, struct mst_restart_gang *gang);
/* Gives pending pods the holds. After a change, it costs O(pending pods * holds). */
void mst_service_match(struct mst_engine *engine, struct mst_restart_gang *gang, bool moved);

/* ---- standby.c ---- */

void mst_standby_review(struct mst_engine *engine);
/* Decides between the holds that the standby has made and a stored message. True: the latter. */
bool mst_standby_yields(struct mst_engine *engine, struct mst_restart_gang *gang,
                        struct mst_str message);
/* Gives holds to the members that a drain is evicting, if the engine has not seen that begin. */
void mst_standby_take_over(struct mst_engine *engine);

/* ---- hold_log.c ---- */

/* For each new hold. The first one names the job. */
void mst_hold_log_begin(struct mst_engine *engine, struct mst_restart_gang *gang, uint32_t pod);
/* Writes the line that is due, after the gang's holds have changed. */
void mst_hold_log_update(struct mst_engine *engine, struct mst_restart_gang *gang);

/* ---- restore.c ---- */

/* Appends the message of stored.h with as many stand-ins as fit, and returns whether any does. */
bool mst_restart_describe(struct mst_engine *engine, const struct mst_restart_gang *gang,
                          struct mst_buf *out);
/* Adds the stand-ins that the gang still needs. The writer's clock is `shift_s` ahead. */
void mst_restart_restore(struct mst_engine *engine, mst_sym ns, uint32_t profile,
                         struct mst_str message, int64_t shift_s);

#endif
