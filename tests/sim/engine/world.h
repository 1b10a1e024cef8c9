/*
 * world.h - the model of a cluster: what its API server stores, as plain data.
 *
 * Generators change it, objects.c turns it into events, and checks compare the effects with
 * it. It shares no code with the engine. Objects are built anew for each event, so a watch may be
 * late but is never wrong.
 */
#ifndef MST_SIM_WORLD_H
#define MST_SIM_WORLD_H

#include "api/api.h"
#include "base/rng.h"

enum {
    SIM_NODES = 8,
    SIM_PODS = 48,
    SIM_GROUPS = 6,
    SIM_ZONES = 3,
    SIM_COMPOSITES = 2,
    SIM_APPS = 3,
    SIM_BUDGETS = 2,
    SIM_ROLES = 2,
    SIM_FEATURES_MAX = 64,
    SIM_FILLER_PRIORITY = -10,
    SIM_NONE = -1,
};

struct sim_node {
    bool live, unschedulable, tainted;
    int64_t cpu, memory, pods; /* milli, bytes */
    int zone;
    int64_t created_s;
    int64_t closes_s;          /* This is its label for maintenance, or 0. */
    int64_t refusing_until_ns; /* the end of the first pause after an Event NodeClosed */
    bool refuses;              /* The kubelet starts no pod. */
    bool silent;               /* If it is unschedulable, that is because it does not answer. */
    int lost_gpus;
    int kubelet;   /* its patch release; 0: it shows no version */
    bool draining; /* The node has the condition DrainInProgress. */
    bool blinks;   /* The node was cordoned for a short time (gen_blinks.c). */
};

struct sim_cond {
    bool set;
    struct mst_condition c; /* texts in the world's arena */
};

/* A hard constraint on other pods. */
enum sim_wish { SIM_NO_WISH, SIM_APART, SIM_SPREAD, SIM_NEAR /* its own app, by zone */ };

enum sim_device {
    SIM_NO_DEVICE,
    SIM_ONE_CARD,
    SIM_TWO_CARDS,
    SIM_EXTENDED, /* one card, as an extended resource */
    SIM_SHARED,   /* one card, in a claim that all such pods name */
    SIM_HALF,     /* partitions */
    SIM_FULL,
    SIM_NETWORK,
    SIM_DEVICE_KINDS
};

enum sim_volume { SIM_NO_VOLUME, SIM_ZONAL, SIM_LOCAL, SIM_DYNAMIC, SIM_SHARED_VOLUME };

/* What features add to a pod; members take it from their group. */
struct sim_extras {
    enum sim_device device;
    enum sim_volume volume;
    int budget;     /* 1 + its index, or 0 */
    int deadline_s; /* 0: none */
    bool movable;
    int queue; /* its label: 1 + the index of a queue, or 0 */
    int user;  /* likewise */
    int age_s; /* The job is so much older than the pod. */
};

struct sim_pvc {
    bool bound, dirty;
    int node; /* of its local volume, or selected; SIM_NONE */
    int zone; /* of any other volume */
};

enum { SIM_VOLUME_HOLD_S = 1800 }; /* A gang keeps its nodes so long from its order. */

/* A ReadWriteMany claim that waits for its first consumer. */
struct sim_shared_claim {
    uint32_t uid; /* 0: it does not exist */
    bool bound, dirty, volume_dirty;
    bool stalled;         /* The provisioner ignores it until the faults stop. */
    unsigned asked_nodes; /* Gangs have sent orders for these, which may have failed. */
    uint64_t asked_step;  /* of the first of those orders */
    bool lost_node;       /* One of those has been out, so the order may be made anew. */
    int node;             /* selected, or SIM_NONE */
    int zone;             /* of its volume; SIM_NONE: all nodes reach that */
    struct mst_str order; /* the annotation */
    int64_t ordered_s;    /* the time in it */
};

/* The queues that the scheduler may charge a pod to (queues.h). */
struct sim_charge {
    unsigned labels;        /* that may be in effect, a bit each */
    unsigned surely, maybe; /* leaves and their ancestors, a bit each; none if it is exempt */
    bool pinned;            /* it is bound, and no label moves it any more */
    bool admitted;          /* each of these is certain */
    bool refused, closed;
    bool may_be_refused;
};

enum sim_carried {
    SIM_HEALTHY,
    SIM_RESERVED,
    SIM_PLACEHOLDERS,
    SIM_STARTED_IN,
    SIM_RESTARTING,
    SIM_RUNTIME,
    SIM_SUSPENDED,
    SIM_NODE_CLOSED,
    SIM_CARRIED
};

struct sim_pod {
    int64_t turn_s; /* The turn of its job began then (turns.c). */
    enum sim_wish wish;
    bool by_zone;  /* SIM_APART: the domain is the zone, not the node */
    int app, from; /* label; SIM_APART: of the pods to stay away from */
    int skew;      /* SIM_SPREAD, over zones, of pods with its own label */
    bool live, gated, other_scheduler, deleting, dirty, tolerates, never;
    bool was_gated; /* Such a pod has an age only for a leader that has not seen the gate. */
    bool owned;     /* The workload gives the age, and not `extras.age_s`. */
    bool meek;      /* With `never`, its profile forbids preemption, and not its policy. */
    int64_t due_s;  /* Its grace period ends then, unless this is 0. */
    bool succeeded; /* not live, but its object exists */
    uint32_t uid;
    int group; /* SIM_NONE: standalone */
    int role;
    bool leads;     /* see sim_group */
    int owner_life; /* see sim_group */
    int priority, zone;
    int64_t cpu, memory, port;
    int64_t allocated;      /* milli of a resized container, 0: as the spec says */
    int node, nominated;    /* index or SIM_NONE */
    bool nominated_outside; /* not by the scheduler, which has not attempted it since */
    struct sim_extras extras;
    struct sim_pvc pvc;
    struct sim_charge charge;
    bool recreated; /* in place of a victim */
    bool ownerless; /* Its binding was sent while its group did not exist. */
    struct sim_cond cond, carried[SIM_CARRIED];
    int64_t created_s, started_s;
    int64_t first_start_s;    /* It may have inherited this start from a hold; else it is 0. */
    bool reclaimed;           /* It may have evicted pods of another queue. */
    bool evicted_others;      /* of any queue */
    bool disrupted, released; /* evicted; and that for a broken gang */
    bool yielded;             /* The release was to repair another gang. */
    bool for_rank_zero;       /* evicted for its own job */
    bool unreachable;         /* evicted from a node that does not answer */
    bool drained;             /* evicted through the Eviction API */
    bool stalled;             /* Its container has had an error at some time. */
    const char *waiting;      /* why its container waits, or NULL */
    int64_t disrupted_s;
    struct mst_str moved; /* the message of its eviction, if that was a move */
    uint32_t controller;  /* of a standalone pod; 0: none */
};

enum sim_form {
    SIM_NATIVE,
    SIM_LABELS,
    SIM_YUNIKORN,
    SIM_COSCHEDULING,
    SIM_VOLCANO,
    SIM_KAI,
    SIM_OWNER
};

enum { SIM_PYTORCH_JOB, SIM_BATCH_JOB, SIM_RAY_CLUSTER };

struct sim_group {
    enum sim_form form;
    bool live, gang, dirty;
    bool whole;    /* its running pods are evicted together */
    bool one_zone; /* has a topology constraint */
    bool roles;    /* needs one member of role 0, and the rest of role 1 */
    bool was_true; /* this life's condition was True */
    bool had_success;
    int64_t changed_ns;  /* the last binding or loss of a member */
    int edits;           /* of this life's minimum */
    uint64_t grown_with; /* a hash of its live members when its minimum last changed */
    bool names_queue;    /* its object has the label, and its pods have another or none */
    bool marked;         /* as non-preemptible */
    bool never;          /* Its members do not preempt. */
    uint32_t uid;
    int min, priority;
    /* its members' shape */
    int zone;
    bool tolerates;
    int64_t cpu, memory;
    enum sim_wish wish;
    int app;
    struct sim_extras extras;
    struct sim_cond cond, disruption, reserved, health, restarting;
    /* The newest conditions, whether or not their carrier still exists. */
    bool reserves, has_placeholders, placeholders_ended;
    /* SIM_OWNER */
    int owner_kind;
    bool elastic;
    bool provisioned;   /* The RayCluster says that all its pods have run. */
    bool of_ray_job;    /* A RayJob owns the RayCluster. */
    bool failing;       /* The Job has the condition FailureTarget. */
    bool led;           /* its leader may start with placeholders for the others */
    int life;           /* counts the objects of this name that are gone */
    int64_t pending_ns; /* it has had pending pods at most since then */
    bool unasked;       /* The owner was last sent without the gang annotation. */
    int64_t added_ns;   /* when its newest pod was created */
    uint64_t sent_step; /* when the engine last got one of its pods */
    /* YuniKorn */
    bool hard;
    int timeout_s;
    int64_t since_ns; /* it has had pods ever since */
    bool placed;      /* a member or placeholder was bound or assumed since then */
};

/* Each node has a pool of cards and one of partitions. A unit of a pool is a bit. */
enum { SIM_PARTITION_POOL = SIM_NODES, SIM_NETWORK_POOL = 2 * SIM_NODES, SIM_POOLS };

struct sim_claim {
    bool live, dirty, finalizer;
    bool seen, abandoned; /* The watch has shown the claim; its pod has ended before that. */
    uint32_t uid, version;
    struct mst_str name, metadata, spec, allocation; /* the last three in JSON */
    int owner;                                       /* a pod, or SIM_NONE */
    uint32_t owner_uid;
    int pool;
    unsigned units;               /* 0: not allocated */
    uint32_t consumers[SIM_PODS]; /* UIDs */
};

struct sim_local_volume {
    bool dirty;
    uint32_t claim; /* UID of the pod whose claim it refers to, or 0 */
};

struct sim_budget {
    bool live;
    int allowed, healthy;
};

/* A ProvisioningRequest or one of its templates. */
struct sim_order {
    mst_kind kind;
    bool live, dirty;
    struct mst_str name, body;
    char owner_kind; /* the first letter of its name */
    int owner;
    uint32_t owner_uid;
    int64_t created_s;
    struct mst_condition answer;
};

/* gen_moves.c */
struct sim_moves {
    int min_runtime_s, per_hour;
    struct sim_pod missing[SIM_PODS]; /* moved pods that are gone and not yet replaced */
    int missing_count;
    const struct sim_pod *model; /* of the pod that is being added */
    uint64_t provoked;           /* see sync_controllers */
};

/* A parent has a higher index than its children. The last label names no queue. */
enum { SIM_DEFAULT_QUEUE = 5, SIM_CLUSTER, SIM_LABELS_MAX = SIM_CLUSTER + 2, SIM_COUNTERS = 5 };
#define SIM_UNLIMITED (INT64_C(1) << 40)

struct sim_amounts {
    int64_t n[SIM_COUNTERS];
};

/* What a queue's `namespaces` say about the only namespace. */
enum sim_access { SIM_INHERITED, SIM_UNLISTED, SIM_LISTED, SIM_ANYONE };

struct sim_queue {
    bool live, implicit, irreclaimable, closed;
    int parent, weight, priority;
    int min_runtime_s; /* SIM_NONE: its parent's */
    int max_runtime_s; /* Only turns.c sets it; 0: there is none. */
    bool capped;
    int max_running_jobs;
    int user_pods; /* its own userLimit of pods, or 0 */
    enum sim_access access;
    struct sim_amounts guarantee, unlent, limit;
    /* In force. */
    bool leaf;
    unsigned path; /* itself and its ancestors, a bit each */
};

enum sim_reclaim { SIM_RECLAIM_NEVER, SIM_RECLAIM_GUARANTEE, SIM_RECLAIM_SHARE };

struct sim_queue_version {
    struct mst_str text;
    struct sim_queue declared[SIM_CLUSTER];
};

/* What the scheduler has been told that the queues have used, and what follows from that. */
struct sim_spending {
    bool on;
    int64_t allocation_s[SIM_CLUSTER]; /* SIM_NONE: the queue has none */
    bool closes[SIM_CLUSTER];
    struct mst_str stored, seen;            /* the key spending.json */
    int64_t period_s;                       /* when the present one began */
    unsigned spent;                         /* queues, a bit each */
    struct sim_queue declared[SIM_CLUSTER]; /* in force, without the effect of allocations */
};

struct sim_queues {
    bool on, recreates;
    const char *pools; /* Each queue lists the zones with these digits, unless it is NULL. */
    unsigned barred[SIM_CLUSTER]; /* A leaf may not use these zones, which have a bit each. */
    bool by_pool; /* All amounts are of the first zone, and a limit of 0 bars the second. */
    enum sim_reclaim reclaim;
    bool protects_covered;
    unsigned contested, configured, shared; /* resources, a bit each */
    int64_t since_ns;
    struct mst_rng cap_rng; /* Caps have their own, so that they shift no other draw. */
    bool has_caps;
    struct mst_rng user_rng; /* likewise for userLimit */
    bool has_user_limits;
    /* The ConfigMap. */
    struct sim_queue declared[SIM_CLUSTER];
    const char *fault; /* lines that make it invalid, or NULL */
    bool deleted;
    MST_VEC(struct sim_queue_version) versions; /* the valid ones */
    /* The last valid document that this scheduler has seen, with all that is inherited. */
    bool in_force;
    struct sim_queue v[SIM_CLUSTER + 1];
    int namespace_label;
    unsigned lost, reversed; /* These leaves may have lost pods; and then evicted some. */
    int64_t evicted_ns;      /* when the last victim was chosen */
    struct mst_str history;  /* the stored ConfigMap, in JSON */
    struct sim_spending spending;
};

enum sim_placeholders { SIM_NEVER, SIM_ALWAYS, SIM_WITHIN_QUOTA };

/* The pods of service i have the controller SIM_FIRST_SERVICE + i. */
enum { SIM_SERVICES = 2, SIM_FIRST_SERVICE = 1 << 20 };

struct sim_world {
    const int64_t *now_ns; /* It is set if nodes may have maintenance. */
    int assumed_runtime_s, horizon_s;
    bool trusts_runtimes;
    int service_sizes[SIM_SERVICES];
    bool old_services; /* Their ReplicaSets were created before the run. */
    struct mst_syms *syms;
    struct mst_arena arena; /* what lives as long as the world */
    struct mst_arena event; /* what lives for one event */
    /* Each feature draws from its own generator, and everything else from the last one. */
    struct mst_rng rngs[SIM_FEATURES_MAX + 1];
    int drawing;
    uint32_t uids, version;
    bool domains;  /* pods have constraints on pods */
    bool restarts; /* the process dies at times */
    bool topology, trees;
    bool racks;         /* See gen_racks.c. */
    bool survival;      /* See survival.c. */
    bool gpus;          /* see sim_gpus */
    bool evicts_always; /* evictForRestart: Always */
    unsigned left_out;  /* a bit for each mst_eviction_reason that `evictions` forbids */
    bool nvidia;        /* see sim_cards_are_gpus */
    bool success_watch; /* succeeded pods arrive as they do in the daemon */
    struct sim_group composites[SIM_COMPOSITES];
    struct sim_node nodes[SIM_NODES];
    struct sim_pod pods[SIM_PODS];
    struct sim_group groups[SIM_GROUPS];

    unsigned pools[SIM_POOLS]; /* published units */
    int network_zone;          /* SIM_NONE: all nodes reach that pool */
    MST_VEC(struct sim_claim) claims;
    struct sim_local_volume volumes[SIM_NODES];
    struct sim_shared_claim shared_claims[SIM_GROUPS]; /* see sim_shared_claim_of */
    struct sim_budget budgets[SIM_BUDGETS];
    MST_VEC(struct sim_order) orders;
    struct sim_queues queues;
    int release_after_s; /* 0: never */
    struct sim_moves moves;
    int delay_max_s; /* This is smallJobsFirst. */
    int reserve_after_s;
    int saves_s;  /* terminationGracePeriodSeconds of all pods; 0: none is set */
    int timers_s; /* how long a feature's own timers can delay a binding or an eviction */
    enum sim_placeholders placeholders;
    bool grows, always_grows;
    int64_t newest_node_s;
    bool leaders_alone;         /* placeholders: Never is set, and not just the default */
    int quota_hard, quota_used; /* pods */
    int64_t quota_ns;           /* when it last became tighter */
};

static inline int sim_draw(struct sim_world *w, int below)
{
    return (int)mst_rng_below(&w->rngs[w->drawing], (uint64_t)below);
}

static inline bool sim_chance(struct sim_world *w, int percent)
{
    return sim_draw(w, 100) < percent;
}

/* The tree is c0(c1(g0, g1), g2). Returns the index of a composite, or SIM_NONE. */
static inline int sim_parent(const struct sim_world *w, int group)
{
    if (!w->trees || group == SIM_NONE || group > 2)
        return SIM_NONE;
    return group < 2 ? 1 : 0;
}

/* Returns the group, or the first group of its tree. */
static inline int sim_job_of(const struct sim_world *w, int group)
{
    return sim_parent(w, group) == SIM_NONE ? group : 0;
}

/* Each job has one such claim, and standalone pods use that of the last group. */
static inline int sim_shared_claim_of(const struct sim_world *w, const struct sim_pod *p)
{
    return p->group == SIM_NONE ? SIM_GROUPS - 1 : sim_job_of(w, p->group);
}

/* NULL for a standalone pod. */
static inline const struct sim_group *sim_root(const struct sim_world *w, const struct sim_pod *p)
{
    if (p->group == SIM_NONE)
        return NULL;
    return sim_parent(w, p->group) == SIM_NONE ? &w->groups[p->group] : &w->composites[0];
}

/* Whether two pods are attempted together. */
static inline bool sim_together(const struct sim_world *w, int a, int b)
{
    return a == b ||
           (w->pods[a].group != SIM_NONE && sim_root(w, &w->pods[a]) == sim_root(w, &w->pods[b]));
}

/* A foreign gang has the lowest priority of its members, which is at least its own. */
static inline int sim_least_priority(const struct sim_world *w, const struct sim_pod *p)
{
    return p->group == SIM_NONE ? p->priority : w->groups[p->group].priority;
}

/* Whether a Job owns the group's pods. */
static inline bool sim_has_job(int group)
{
    return group % 3 != 1;
}

static inline bool sim_has_object(const struct sim_group *g)
{
    return g->form != SIM_LABELS && g->form != SIM_YUNIKORN;
}

/* Without roles, all members have role 0. */
static inline int sim_role_min(const struct sim_group *g, int role)
{
    if (g->roles)
        return role ? g->min - 1 : 1;
    return role ? 0 : g->gang ? g->min : 1;
}

static inline bool sim_waits(const struct sim_pod *p)
{
    return p->live && p->node == SIM_NONE && !p->other_scheduler && !p->deleting;
}

/* Whether the API shows a reservation for the pod or its gang. Not every foreign group is one. */
static inline bool sim_reserves(const struct sim_world *w, const struct sim_pod *p)
{
    const struct sim_cond *own = &p->carried[SIM_RESERVED];
    return (sim_waits(p) && own->set && mst_str_is(own->c.status, "True")) ||
           (p->group != SIM_NONE && sim_root(w, p)->reserves);
}

/* GPUs of a device plugin follow from memory: 0 to 3 for a pod, and 0, 4 or 8 for a node. */
static inline int64_t sim_gpus(const struct sim_world *w, int64_t pod_memory)
{
    return w->gpus ? pod_memory / 5 - 1 : 0;
}

static inline int64_t sim_node_gpus(const struct sim_world *w, const struct sim_node *n)
{
    return !w->gpus || n->memory < 30 ? 0 : (n->memory < 60 ? 4 : 8) - n->lost_gpus;
}

/* Without a device plugin, cards and partitions may be NVIDIA's, which queues count by device. */
static inline bool sim_cards_are_gpus(const struct sim_world *w)
{
    return w->nvidia && !w->gpus;
}

/* The books then count quarters of a card, since a unit of a pool of partitions is one. */
static inline int sim_card_unit(const struct sim_world *w)
{
    return sim_cards_are_gpus(w) ? 4 : 1;
}

/* Odd and even nodes have different GPU models, and each rack has one. */
static inline int sim_rack_of(int node)
{
    return node < 6 ? node % 2 + node / 4 * 2 : node == 6 ? 2 : SIM_NONE;
}

/* For a tree, the index of its root. */
static inline int sim_group_of_order(const struct sim_world *w, const struct sim_order *o)
{
    return o->owner_kind == 'p' ? w->pods[o->owner].group : o->owner;
}

static inline bool sim_pool_reaches(const struct sim_world *w, int pool, int node)
{
    if (pool != SIM_NETWORK_POOL)
        return pool % SIM_NODES == node;
    return w->network_zone == SIM_NONE || w->network_zone == w->nodes[node].zone;
}

/* ---- objects.c: in the event's arena ---- */

struct mst_str sim_name(struct mst_arena *arena, char kind, int i);
struct mst_str sim_uid(struct mst_arena *arena, uint32_t uid);
/* The first number in a name such as "p12" or "kai:g3:a". */
int sim_index(struct mst_str name);
mst_sym sim_sym(struct sim_world *w, const char *text);
mst_sym sim_node_sym(struct sim_world *w, int node);
struct mst_resource sim_amount(struct sim_world *w, const char *name, int64_t milli);
void sim_label(struct sim_world *w, struct mst_meta *meta, const char *key, struct mst_str value);
void sim_annotate(struct sim_world *w, struct mst_meta *meta, const char *key,
                  struct mst_str value);
void sim_describe_replica(struct sim_world *w, const struct sim_pod *p, struct mst_pod *pod);
void sim_label_rack(struct sim_world *w, int node, struct mst_meta *meta);
/* gen_queues.c; see sim_extras.queue. */
void sim_label_queue(struct sim_world *w, struct mst_meta *meta, int label);

struct mst_object *sim_node_object(struct sim_world *w, int i);
struct mst_object *sim_service_object(struct sim_world *w, int app);
/* Without what features add; see sim_pod_object. */
struct mst_object *sim_plain_pod_object(struct sim_world *w, int i);
struct mst_object *sim_group_object(struct sim_world *w, int i);
struct mst_object *sim_composite_object(struct sim_world *w, int i);
const struct mst_value *sim_parse(struct sim_world *w, struct mst_str json);
/* Decodes a manifest. Its format has ' in place of ". */
struct mst_object *sim_object(struct sim_world *w, const char *format, ...) MST_PRINTF(2, 3);

#endif
