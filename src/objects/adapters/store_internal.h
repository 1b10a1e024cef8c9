/*
 * store_internal.h - the gangs that the adapters know.
 *
 * Invariants: a member is in the list of every gang it names, and belongs to the first one that is
 *             not idle, else to the last. A gang's state does not depend on which members belong
 *             to it, so a sync ends. Only a sync frees a gang.
 */
#ifndef MST_ADAPTERS_STORE_INTERNAL_H
#define MST_ADAPTERS_STORE_INTERNAL_H

#include "adapters/network.h"
#include "api/availability.h"

#define MST_ANN_KUEUE_PODSET "kueue.x-k8s.io/podset-"

/* Time for API discovery to find a CRD that was installed just before the gang's first pod. */
#define MST_DISCOVERY_WAIT_NS (3 * MST_NS_PER_S)

typedef enum {
    MST_GANG_HELD,
    MST_GANG_IDLE, /* it requires nothing of a placement */
    MST_GANG_ACTIVE,
} mst_gang_state;
typedef enum {
    MST_PHASE_PENDING,
    MST_PHASE_INQUEUE,
    MST_PHASE_RUNNING,
    MST_PHASE_UNKNOWN,
    MST_PHASE_COMPLETED,
} mst_gang_phase;

/*
 * In place of an adapter: the native PodGroup of a pod that also names a foreign gang. It is idle
 * if it requires nothing, like the one that the Job controller creates for every Job.
 */
enum { MST_NATIVE = MST_ADAPTER_COUNT };

/* A group as the sink last received it. */
struct mst_published {
    struct mst_buf part; /* empty for the root */
    uint64_t hash;
    bool composite, current;
};

struct mst_carried {
    struct mst_condition *condition; /* heap; NULL: none */
    bool orphaned, move_due;         /* no member has it; one should get it now */
    int64_t move_ns;                 /* while orphaned */
};

/* A gang's placeholders (grants.c). */
struct mst_grant {
    const struct mst_trust *trust; /* NULL: nothing was decided */
    uint32_t count, holds;         /* placeholders; holds of quota */
    int64_t weight;                /* what they count for in maxPlaceholders */
    int64_t lacks;                 /* the further weight that would help, if that is the limit */
    bool awaits_quota;
    uint32_t last_count; /* between a release and the next decision */
    int64_t last_weight;
    struct mst_buf refusal;
};

struct mst_grants {
    struct mst_map gangs;   /* key -> gang that has or wants placeholders */
    struct mst_map weights; /* namespace -> sum of its gangs' */
    struct mst_map changed; /* namespaces, since the last review */
    int64_t weight, review_ns;
    bool observing;
};

struct mst_foreign_gang {
    uint32_t adapter;
    mst_sym ns;
    struct mst_str key, root, name; /* "NS/SYSTEM:NAME" and two of its suffixes */
    MST_VEC(struct mst_gang_member *) members;
    MST_VEC(struct mst_published) published;
    struct mst_gang_hints hints; /* as last published */

    struct mst_buf object, uid; /* JSON with spec and annotations; empty without an object */
    struct mst_time created;
    int64_t admitted; /* as in the layout; it keeps the gang as an object does */
    mst_sym queue;    /* the team queue that its object names, or MST_SYM_NONE */
    bool has_owner;
    bool yields; /* MST_NATIVE: the PodGroup exists and requires nothing */

    /* The object's status (phase.c). */
    mst_gang_phase phase;
    struct mst_pod_counts counts;        /* as last written */
    uint32_t failed;                     /* pods; they keep the gang as members do */
    int64_t unsettled_ns, counts_due_ns; /* INT64_MAX: none */
    bool writes_phase, below_minimum;
    bool enqueued; /* see admission.h */

    struct mst_known_owner *owner; /* of an inferred gang */
    uint32_t owner_index;          /* in its gangs */
    int64_t awaits_owner_ns;       /* since when; INT64_MAX: it does not */
    int64_t owner_watched_ns;      /* since when, in that wait; INT64_MAX: the watch is refused */
    uint64_t judged_run;           /* `started_in_part` is about this run (evident.c). */
    bool started_in_part;
    int64_t others; /* the most members without accelerators that it had beside its workers */
    struct mst_followers followers;
    struct {
        uint64_t workload;        /* whose ranks have exceeded the minimum, or 0 (ranks.c) */
        int64_t awaited_until_ns; /* 0 while rank 0 has a pod */
    } ranks;
    bool lacks_head; /* as in its last layout */
    bool dormant;    /* its workload is no gang: members come and go without a layout */

    mst_gang_state state;
    bool dirty, uses_bindings;
    int64_t seen_ns, short_since_ns, wake_ns; /* INT64_MAX: none */

    uint32_t initializers; /* the most that had succeeded, while it had members */
    struct mst_carried carried[MST_CARRIED_COUNT];
    struct mst_grant grant;

    struct mst_buf note; /* of the last event */
    const char *reason;  /* NULL once that has been reported */
    bool new_phase, new_condition;
    char text[];
};

struct mst_adapters {
    struct mst_adapters_options o;
    mst_sym labels[MST_ADAPTER_COUNT], schedulers[MST_ADAPTER_COUNT];
    mst_sym jobset_role, never, running;
    struct mst_apis apis;
    int64_t successes_known_ns; /* since when; INT64_MAX: their watch is not up to date */
    int64_t yields_until_ns[MST_ADAPTER_COUNT];
    struct mst_network network;
    struct mst_grants grants;
    MST_VEC(struct mst_gang_member *) pods;  /* by id; NULL: names no gang */
    struct mst_map succeeded;                /* kind, namespace and name -> member */
    struct mst_map failed;                   /* the same -> gang */
    struct mst_map gangs, timed, unreported; /* key -> gang */
    struct mst_map classes;                  /* name -> value << 1 | never preempts */
    struct mst_map default_classes;          /* It has those of them with globalDefault. */
    struct mst_map owners;                   /* namespace, kind and name -> known owner */
    struct mst_map ordinary;     /* the same -> hash of the UID of one that is no gang */
    struct mst_map outsiders;    /* It maps a pod's id to the owner that has it as an outsider. */
    struct mst_map ranked_jobs;  /* the workloads that run all their pods at once (ranks.c) */
    struct mst_map ranked_gangs; /* key -> gang with `ranks.workload` */
    struct mst_map pod_sets;     /* namespace, Kueue Workload and index -> admitted gang */
    MST_VEC(struct mst_foreign_gang *) dirty;
    uint64_t syncs;                  /* that have ended */
    struct mst_foreign_gang *recent; /* the last one looked up: siblings arrive together */
    int64_t wake_ns;                 /* no later than that of any gang */
    uint32_t needs, report_at;
    struct mst_map serving;       /* It has the UIDs of the RayClusters that no RayJob owns. */
    struct mst_map provisioned;   /* the UIDs of RayJobs' clusters whose pods have all run */
    struct mst_map pending_heads; /* key -> gang whose Ray head is not bound */
    struct mst_map undeclared;    /* It has the records of undeclared.h. */
    bool requires_admission;      /* see admission.h */
    struct mst_map efa_zones;     /* The zone of each node with EFA, by the symbol of its name. */
    uint32_t efa_unzoned;         /* the number of nodes with EFA that have no zone */
    bool slices_unnamed;          /* A TPU node had no node pool, so the cluster is not GKE. */
    bool leading;                 /* reports are being taken */
    struct mst_buf key;
    struct mst_arena scratch;
};

/* Finds or creates a gang. */
struct mst_foreign_gang *mst_gang_of(struct mst_adapters *a, uint32_t adapter, mst_sym ns,
                                     struct mst_str name);
/* The gang that has a group of this name, or NULL. */
struct mst_foreign_gang *mst_gang_named(struct mst_adapters *a, mst_sym ns, struct mst_str group);
/* Queues it for the next sync. */
void mst_gang_touch(struct mst_adapters *a, struct mst_foreign_gang *gang);
void mst_gangs_touch_all(struct mst_adapters *a);
void mst_gang_free(struct mst_adapters *a, struct mst_foreign_gang *gang);
/* Returns whether a head has left the active gang, whose minimum is then its workers'. */
bool mst_gang_detach_head(struct mst_adapters *a, struct mst_foreign_gang *gang,
                          struct mst_layout *l);
/* Records or forgets whether a RayCluster has run (ray_heads.c). */
void mst_heads_see_cluster(struct mst_adapters *a, const struct mst_object *cluster, bool exists);

/* The gang to which the member belongs. */
static inline const struct mst_foreign_gang *mst_gang_owning(const struct mst_gang_member *m)
{
    uint32_t i = 0;
    while (i + 1 < m->ref_count && m->refs[i].gang->state == MST_GANG_IDLE)
        i++;
    return m->refs[i].gang;
}

/* Copies the text to *at, and advances that. */
static inline struct mst_str mst_append_text(char **at, struct mst_str text)
{
    const struct mst_str copy = { *at, text.n };
    if (text.n)
        memcpy(*at, text.p, text.n);
    *at += text.n;
    return copy;
}

/*
 * Returns whether a gang would cost no member its priority, its preemption policy, its scheduler or
 * the gang of another system.
 */
bool mst_gang_members_agree(const struct mst_layout *l);
/* Whether any adapter reads this annotation. */
bool mst_adapters_read(struct mst_str annotation);
/* Sets `admitted` in the gangs of a Workload (kueue.c). */
void mst_kueue_workload(struct mst_adapters *a, const struct mst_foreign_group *workload,
                        bool exists);
/* Records or forgets a succeeded pod. */
void mst_adapters_succeeded(struct mst_adapters *a, const struct mst_object *object, bool exists);

/* As in the API; a literal. */
const char *mst_phase_name(mst_gang_phase phase);
/* Takes the status of the gang's object; `same`: its UID is unchanged (phase.c). */
void mst_phase_observe(const struct mst_adapters *a, struct mst_foreign_gang *gang,
                       const struct mst_foreign_group *group, bool same);
/* Counts or forgets a failed pod. */
void mst_phase_failed_pod(struct mst_adapters *a, const struct mst_object *object, bool exists);
/* Sets gang->new_phase if the status has to be written. */
void mst_phase_sync(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l);
/* Whether a change of these fields of a member needs a sync. */
bool mst_phase_follows(const struct mst_foreign_gang *gang, bool running, bool unschedulable);

/* Moves a member whose only gang is an inferred one. */
void mst_member_move(struct mst_adapters *a, struct mst_gang_member *m,
                     struct mst_foreign_gang *to);

/* Records or forgets a workload object (owners.c). */
void mst_owner_object(struct mst_adapters *a, const struct mst_object *object, bool exists);
/* Finds or creates the inferred gang of a member that has a workload. */
struct mst_foreign_gang *mst_owner_gang(struct mst_adapters *a, const struct mst_gang_member *m);
/* Such a pod is an outsider even in the offline commands, which stand in for kube-scheduler. */
bool mst_member_declines_adoption(const struct mst_adapters *a, const struct mst_gang_member *m);
/* An outsider would be a member of an inferred gang, if another scheduler did not have it. */
void mst_owner_add_outsider(struct mst_adapters *a, uint32_t id, const struct mst_gang_member *m);
void mst_owner_remove_outsider(struct mst_adapters *a, uint32_t id);
/* Whether the succeeded pods of a workload can matter. */
bool mst_owner_counts_successes(struct mst_adapters *a, const struct mst_gang_member *m);
/* Sets l->annotations to those of an inferred gang's workload. */
void mst_owner_annotations(const struct mst_foreign_gang *gang, struct mst_layout *l);
void mst_owner_lay_out(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l);
/* Lists the pods of an outsider's workload that another scheduler has, or another system groups. */
bool mst_owner_next_outsider(struct mst_adapters *a, uint32_t id, uint32_t *at, uint32_t *ret_id);
/*
 * Tells if its run was first seen with only some pods bound, and has not been whole since.
 * It needs `late` pods beyond the layout's minimum. `grouped` says that its pods would have a
 * smaller gang without the evidence.
 */
bool mst_gang_started_in_part(struct mst_foreign_gang *gang, struct mst_layout *l, bool of_jobs,
                              int64_t late, bool grouped);
/* Returns whether a gang that is short of members, and has none bound, stops waiting for them. */
bool mst_owner_gives_up(const struct mst_adapters *a, const struct mst_foreign_gang *gang,
                        struct mst_layout *l);
/* Before an inferred gang is freed. */
void mst_owner_leave(struct mst_adapters *a, const struct mst_foreign_gang *gang);
void mst_owners_done(struct mst_adapters *a);
/* Writes the member "annotations" with those that adapters read. */
void mst_write_annotations(const struct mst_meta *meta, struct mst_json_writer *w);

/* Sets `works` and `slice_hosts` (confine.c). */
void mst_member_read_accelerators(const struct mst_syms *syms, const struct mst_pod *pod,
                                  struct mst_gang_member *m);
/* Requires a domain of `key` for the workers of a part. Its other members only prefer it. */
void mst_gang_confine(const struct mst_adapters *a, struct mst_foreign_gang *gang,
                      struct mst_layout *l, uint32_t part, struct mst_str key);
/* Requires a node pool for each TPU slice that has no required domain yet. */
void mst_gang_confine_slices(const struct mst_adapters *a, struct mst_layout *l);
/* Returns whether the pod requests EFA, and does not ask to be spread over zones. */
bool mst_pod_needs_zone(const struct mst_syms *syms, const struct mst_pod *pod);
/* Returns the topology key that the devices of the gang's members imply, or an absent span. */
struct mst_str mst_gang_implied_key(const struct mst_adapters *a,
                                    const struct mst_foreign_gang *gang);
void mst_confine_see_node(struct mst_adapters *a, mst_labels labels);

/* Frees a member without removing it from its gangs. */
void mst_gang_member_free(struct mst_gang_member *m);

/* Copies the gang's conditions from a pod's status; returns whether it has any (carrier.c). */
bool mst_carrier_read(struct mst_gang_member *m, const mst_conditions *conditions);
/* Sets l->conditions, and queues a report if one of them has to move. */
void mst_carrier_sync(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l);
/* The condition as the gang or, before its first sync, a member has it; else NULL. */
const struct mst_condition *mst_carrier_get(const struct mst_foreign_gang *gang, int type);
/* Fills in report->moves. */
void mst_carrier_report(struct mst_foreign_gang *gang, struct mst_gang_report *report);

/* Before a sync: queues the gangs whose grant may change, and orders the queue (grants.c). */
void mst_grants_begin(struct mst_adapters *a, int64_t now_ns);
/* Lowers l->expected to what the operator and the quotas allow, or holds the gang. */
void mst_gang_grant(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l);
/* The namespace's pods, quotas or grants have changed. */
void mst_grants_changed(struct mst_adapters *a, mst_sym ns);

/* Lowers the minimums of an active gang for members that succeeded or are gone (quorum.c). */
void mst_gang_quorum(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l);
/* Sets l->hint for a gang with pending members; `is_short`: others are missing (hints.c). */
void mst_gang_hint(struct mst_layout *l, bool is_short);
/* Whether the pod asks for Kueue's topology-aware admission, which sets its node selector. */
bool mst_kueue_selects_node(const struct mst_gang_member *m);
/* Leaves a member in its native group, or returns it there. */
void mst_publish_native(const struct mst_adapters *a, struct mst_gang_member *m);
/* Sends the layout to the sink; `visible` false withdraws its groups (publish.c). */
void mst_gang_publish(struct mst_adapters *a, struct mst_foreign_gang *gang, struct mst_layout *l,
                      bool visible);

#endif
