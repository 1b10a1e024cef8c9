/*
 * adapters.h - converts the gangs of other systems into PodGroups and trees of groups.
 *
 * The caller feeds pods and foreign objects; mst_adapters_sync describes each changed gang to a
 * sink. A root is named SYSTEM:NAME and a group below it SYSTEM:NAME:PART. API names have no colon.
 *
 * Owns:   copies of the group objects and of the members' metadata.
 */
#ifndef MST_ADAPTERS_H
#define MST_ADAPTERS_H

#include "api/kinds.h"
#include "quota/quotas.h"

#define MST_ANN_RELEASE_AFTER "scheduling.muster/release-broken-after"
#define MST_ANN_TOPOLOGY_KEY "scheduling.muster/topology-key"
#define MST_NOTE_PHASE_PENDING                                                                     \
    "phase Pending: waits for Volcano's scheduler or a profile named volcano"

enum { MST_ADAPTER_COUNT = 9, MST_ADAPTER_LEVELS_MAX = 16 };
/* The last one infers gangs from workload objects. Those before it read declared groups. */
enum { MST_ADAPTER_OWNER = MST_ADAPTER_COUNT - 1 };

typedef enum {
    MST_PLACEHOLDERS_NEVER,
    MST_PLACEHOLDERS_WITHIN_QUOTA,
    MST_PLACEHOLDERS_ALWAYS,
} mst_placeholder_policy;

/* What the operator lets the markers of tenants do. Zero allows nothing. */
struct mst_trust {
    mst_placeholder_policy placeholders;
    int64_t placeholders_max;       /* in the cluster */
    int64_t placeholder_timeout_ns; /* 0: the application's own */
    bool group_priority;
    struct mst_opt_bool non_preemptible; /* unset: Volcano's marker, in a profile named volcano */
};

/* Of one scheduler profile. */
struct mst_adapter_settings {
    mst_sym scheduler;
    struct mst_trust trust;
    struct mst_trust followers;         /* for the placeholders of inferred gangs */
    uint32_t disabled;                  /* bit i: adapter i */
    bool kueue_workloads;               /* each admitted pod set is a gang */
    struct mst_opt_int volcano_wait_ns; /* for the annotation of a pod's group; unset: no limit */
    uint64_t gang_kinds; /* bit k: workloads of mst_kind k are gangs without the annotation */
    bool ignores_evidence;
    uint32_t level_count;
    struct mst_label levels[MST_ADAPTER_LEVELS_MAX]; /* tier or layer -> node label key */
};

/* "labels", "coscheduling", ... in order of precedence. */
const char *mst_adapter_name(uint32_t adapter);
/* The kind of its group object, or MST_KIND_UNKNOWN. */
mst_kind mst_adapter_kind(uint32_t adapter);
/* The kind that describes its network topology, or MST_KIND_UNKNOWN. */
mst_kind mst_adapter_topology_kind(uint32_t adapter);
/* The adapter of the system with this schedulerName, or MST_ADAPTER_COUNT. */
uint32_t mst_adapter_of_scheduler(struct mst_str scheduler_name);
/* The adapter of a resource such as "podgroup.scheduling.volcano.sh", or MST_ADAPTER_COUNT. */
uint32_t mst_adapter_of_resource(struct mst_str resource);
/* Whether a pod template has a label or annotation that names a gang. */
bool mst_template_names_gang(const struct mst_value *template);

/* Whether a group's name was made by an adapter. */
static inline bool mst_name_is_adapted(struct mst_str name)
{
    return name.n && memchr(name.p, ':', name.n);
}

#define MST_ORDER_REQUIRED INT64_MIN /* Such a member also outlasts the others of its gang. */

struct mst_adapted_pod {
    struct mst_str group; /* absent: a standalone pod */
    int32_t priority;
    bool never_preempts, non_preemptible;
    int64_t order; /* within its group, the lowest is placed first */
    mst_sym queue; /* the team queue of a group object that it names, even if it is no gang */
    struct mst_str
        head_of; /* of a standalone pod: the root of the gang that cannot run without it */
};

/* Members that are declared but not created yet. */
struct mst_expected_pods {
    const struct mst_object *pod;
    uint32_t count;
    bool changed; /* placeholders that exist are of another pod */
    bool overdue; /* Their time is up, so they may be tried, but keep no node. */

    /* Only the adapters use the rest. */
    bool keeps_minimum; /* Their group needs them even if they get no placeholders. */
    uint32_t part;      /* Their group has this index in the layout. */
    uint32_t charged;   /* So many are set aside, and the quota counts them already. */
    int64_t holding_ns; /* Below the root, their own timeout began then, or INT64_MAX. */
};

/* What the published minimums hide. Counts are pods, or children of a composite. */
struct mst_gang_progress {
    int64_t required;
    uint32_t present;
    bool started;        /* a member is bound */
    bool completing;     /* it is short of members because some have succeeded */
    bool reduced;        /* A new start would need more members than it has. */
    bool lacks_launcher; /* Its late launcher has gone, and the minimum no longer counts it. */
    bool unheld;         /* Some expected pods neither exist nor have placeholders. */
    bool waived;         /* it is short of members, and the pending ones need not wait for them */
};

/* A group below the root. `progress` is zero unless its parent can do without it. */
struct mst_adapted_branch {
    struct mst_str name;
    bool composite;
    struct mst_gang_progress progress;
    const struct mst_expected_pods *expected; /* It is NULL if the group has no placeholders. */
    uint32_t expected_count;
};

struct mst_adapted_root {
    mst_sym ns;
    struct mst_str name;
    bool composite;
    struct mst_str hold;  /* why no group was made; the members name it all the same */
    bool unreadable;      /* the reason is a list that cannot be read */
    bool whole_below_min; /* a group of it that victims take below its minimum is evicted whole */
    struct mst_str notes; /* what is not honoured */
    MST_LIST(struct mst_expected_pods) expected; /* those that are granted placeholders */
    bool has_grant;                              /* mst_adapters_grant has something to report */
    struct mst_gang_progress progress;
    MST_LIST(struct mst_adapted_branch) branches;
    struct mst_str release_after; /* the annotation, or absent */
    mst_conditions conditions;    /* see mst_adapters_carry */
    bool lacks_head;              /* see mst_adapters_returning_head */
};

/* For each gang: changed groups (parents first), every member, removed groups, then the root. */
struct mst_adapter_sink {
    void (*group)(void *ctx, const struct mst_object *group, bool exists);
    void (*pod)(void *ctx, uint32_t id, const struct mst_adapted_pod *pod);
    void (*root)(void *ctx, const struct mst_adapted_root *root);
    void *ctx;
    void (*relabel)(void *ctx); /* mst_adapters_node_labels has changed; may be NULL */
    /* The topology that the pods or the Job of a native PodGroup ask for; may be NULL. */
    void (*native)(void *ctx, mst_sym ns, struct mst_str group, struct mst_str required,
                   struct mst_str preferred, bool implied);
};

struct mst_late_members;
/* This is the type of mst_spark_executors, which belongs to a later module. */
typedef bool mst_executor_reader(const struct mst_object *application, struct mst_syms *syms,
                                 struct mst_arena *arena, struct mst_late_members *out);

struct mst_adapters_options {
    struct mst_syms *syms;
    struct mst_adapter_sink sink;
    uint32_t replaced;          /* bit i: a profile has the schedulerName of adapter i's system */
    uint64_t gang_kinds;        /* of all profiles */
    bool ignores_evidence;      /* A profile has gangEvidence: false. */
    bool no_trees, no_topology; /* feature gates are off: gangs that need them are held */
    bool for_display;           /* gated pods stay in their groups; implies mst_adapters_observe */
    bool team_queues;           /* are enforced, so pods get the queue of their group object */
    struct mst_quotas *quotas;  /* borrowed; needed for MST_PLACEHOLDERS_WITHIN_QUOTA */
    struct mst_rules *rules;    /* borrowed, and may be NULL; the ids of pods are their rows */
    mst_executor_reader *executors; /* With NULL no SparkApplication is a gang. */
};

struct mst_adapters;
struct mst_adapters *mst_adapters_new(const struct mst_adapters_options *options);
void mst_adapters_free(struct mst_adapters *a);

/*
 * Adds or updates an unfinished pod under a dense id. `settings` must outlive it; NULL means that
 * the scheduler's configuration is unknown. Returns the name of the group that the pod will
 * probably join, or an absent span. Calls the sink only if the pod stops naming any gang.
 */
struct mst_str mst_adapters_pod_set(struct mst_adapters *a, uint32_t id, const struct mst_pod *pod,
                                    const struct mst_adapter_settings *settings);
/* After mst_adapters_pod_set: keeps what the placeholders of a leader's followers need. */
void mst_adapters_pod_source(struct mst_adapters *a, uint32_t id, const struct mst_object *pod);
void mst_adapters_pod_remove(struct mst_adapters *a, uint32_t id);
/* Whether the pod's node is missing: after mst_adapters_pod_set, and when that changes. */
void mst_adapters_pod_lost(struct mst_adapters *a, uint32_t id, bool lost);
/* Whether the pod names a gang, even one that it does not belong to at present. */
bool mst_adapters_has_pod(const struct mst_adapters *a, uint32_t id);
/* Returns whether its workload runs until it is deleted, although the pod does not show that. */
bool mst_adapters_pod_serves(const struct mst_adapters *a, uint32_t id);
/* Returns the UID of a workload that gangs are inferred from, or an empty span. */
struct mst_str mst_adapters_owner_uid(struct mst_adapters *a, mst_kind kind, mst_sym ns,
                                      struct mst_str name);
/* The root of a finished pod's gang, valid until the next sync; else an absent span. */
struct mst_str mst_adapters_root_of(struct mst_adapters *a, const struct mst_meta *pod);
/* The same for a gang whose last member has gone. */
struct mst_str mst_adapters_past_root_of(struct mst_adapters *a, const struct mst_meta *pod);
/* Takes foreign kinds, PriorityClasses, the internal kinds and succeeded pods; ignores the rest. */
void mst_adapters_object(struct mst_adapters *a, const struct mst_object *object, bool exists);

/* Notes the zone of a node with EFA. `node` is NULL if it is gone. */
void mst_adapters_node_zone(struct mst_adapters *a, mst_sym name, const struct mst_node *node);
/* A node's labels, with one for each tier of its HyperNodes. They are replaced if present. */
mst_labels mst_adapters_node_labels(struct mst_adapters *a, struct mst_str node, mst_labels labels,
                                    struct mst_arena *arena);
/* Until then, leaves the status of this adapter's objects to the system's own scheduler. */
void mst_adapters_yield(struct mst_adapters *a, uint32_t adapter, int64_t now_ns, int64_t until_ns);

/* Whether finished pods may go unreported from now on. */
void mst_adapters_successes_stale(struct mst_adapters *a, bool stale, int64_t now_ns);

/* For snapshots: without a policy for placeholders, a gang gets those that its condition lists. */
void mst_adapters_observe(struct mst_adapters *a);

enum { MST_PLACEHOLDERS_INTERVAL_S = 2 }; /* the longest delay of their condition */
/* Valid until the next change. */
struct mst_grant_view {
    uint32_t count;                        /* placeholders that the gang may have */
    struct mst_str refusal;                /* why it gets fewer than it declares */
    const struct mst_condition *condition; /* MST_COND_PLACEHOLDERS as last written, or NULL */
};
/* False if there is no such gang. */
bool mst_adapters_grant(struct mst_adapters *a, mst_sym ns, struct mst_str root,
                        struct mst_grant_view *out);
/* Returns MST_COND_PLACEHOLDERS as the pod's own status has it, or NULL. */
const struct mst_condition *mst_adapters_pod_grant(const struct mst_adapters *a, uint32_t id);
/* Both times are INT64_MAX if the gang has no such leader. */
struct mst_leader_view {
    int64_t alone_from_ns; /* From then on, a pending leader can do without its placeholders. */
    int64_t bound_ns;      /* A leader was bound then, and its followers have not all been. */
    bool started_alone;    /* Those followers were due at its binding, and not added by an edit. */
};
#define MST_NO_LEADER                                                                              \
    ((struct mst_leader_view){ .alone_from_ns = INT64_MAX, .bound_ns = INT64_MAX })
struct mst_leader_view mst_adapters_leader(struct mst_adapters *a, mst_sym ns, struct mst_str root);
/* Suspends the placeholders of the gang's pending leaders until they are bound, or for seconds. */
void mst_adapters_start_alone(struct mst_adapters *a, mst_sym ns, struct mst_str root,
                              int64_t now_ns);
bool mst_adapters_is_ray_head(const struct mst_adapters *a, uint32_t id);
/* Finds the gang's pending Ray head, if that replaces one that has run. */
bool mst_adapters_returning_head(struct mst_adapters *a, mst_sym ns, struct mst_str root,
                                 uint32_t *ret_id);
/* Takes such a head out of its gang before it is bound, or puts it back. */
void mst_adapters_head_alone(struct mst_adapters *a, uint32_t id, bool alone);
/* Has the next sync describe the gang to the sink again, if it exists. */
void mst_adapters_resend(struct mst_adapters *a, mst_sym ns, struct mst_str root);
/* The marker by which a pod asks not to be preempted, whether it is honoured or not; else NULL. */
const char *mst_adapters_protection(const struct mst_adapters *a, uint32_t id);

/* Brings the sink up to date. O(members of the gangs that changed). */
void mst_adapters_sync(struct mst_adapters *a, int64_t now_ns);
/* When a sync is due: INT64_MIN after a change, INT64_MAX if never. */
int64_t mst_adapters_deadline(const struct mst_adapters *a);

enum {
    MST_NEED_DISCOVERY = 1, /* a new gang names a kind that was not served at the last discovery */
    MST_NEED_SUCCEEDED = 2, /* a gang stays short of members, which may have succeeded */
    MST_NEED_FAILED = 4,    /* the status of a group object counts failed pods */
};
/* Returns and clears the MST_NEED_* bits. They affect no decision. */
uint32_t mst_adapters_take_needs(struct mst_adapters *a);

/* Where reports about a gang go. Valid until the next change. */
struct mst_gang_target {
    mst_kind kind; /* of its object; without one, of a member */
    mst_sym ns;
    struct mst_str name, uid;
    const char *phase; /* as last written; NULL: the status belongs to another scheduler */
    struct mst_pod_counts counts; /* likewise */
};
/* False if no gang has a group of this name. */
bool mst_adapters_target(struct mst_adapters *a, mst_sym ns, struct mst_str group,
                         struct mst_gang_target *out);

/*
 * Records a root's condition, which one member's status carries in place of a PodGroup's.
 * True: patch the pod `out` now. If that pod leaves, a report names its successor.
 */
bool mst_adapters_carry(struct mst_adapters *a, mst_sym ns, struct mst_str root,
                        const struct mst_condition *condition, struct mst_gang_target *out);

enum { MST_CARRIED_HEALTHY, MST_CARRIED_RESERVED, MST_CARRIED_PLACEHOLDERS, MST_CARRIED_COUNT };

struct mst_gang_report {
    struct mst_gang_target target;
    bool new_phase;     /* or new counts */
    bool new_condition; /* the phase replaces the condition of the previous one */
    const char *reason; /* of an event; NULL: none */
    struct mst_str note;
    struct {
        const struct mst_condition *condition; /* NULL: it stays where it is */
        struct mst_gang_target pod;
    } moves[MST_CARRIED_COUNT];
};
/* Takes the next event or status change. Call it until it returns false. */
bool mst_adapters_next_report(struct mst_adapters *a, struct mst_gang_report *out);

#endif
