/*
 * sim.h - one run of the engine simulation: the world, the engine and the requests in flight.
 *
 * A generator (gen_*.c, features.def) adds a feature to the world. A check (check_*.c, checks.def)
 * judges the engine from the world and the effects. The API does not show where capacity is held,
 * so holds.c asks the engine. Nothing that check_cache.c sees excuses a fault.
 */
#ifndef MST_SIM_H
#define MST_SIM_H

#include <stdio.h>

#include "cluster/aside.h"
#include "effects/stored_text.h"
#include "engine/engine.h"
#include "world.h"

#define SIM_START_S INT64_C(1700000000)
#define SIM_SECOND INT64_C(1000000000)

enum { SIM_ERROR_BACKOFF_MAX_S = 70 }; /* of the largest group */

enum sim_count {
#define SIM_COUNT(id, description) SIM_COUNT_##id,
#define SIM_EXCUSE(id, base, per_mille, description) SIM_EXCUSE_##id,
#include "counts.def"
#undef SIM_EXCUSE
#undef SIM_COUNT
    SIM_COUNTS
};

enum sim_flaw {
#define SIM_FLAW(id, description) SIM_FLAW_##id,
#include "flaws.def"
#undef SIM_FLAW
    SIM_FLAWS
};

/* A binding or an eviction in flight. */
struct sim_request {
    uint64_t effect_id;
    int pod, node;
    uint32_t uid, cycle;
    bool release;        /* or a move: not a preemption */
    bool yield;          /* a release that repairs another gang */
    bool for_rank_zero;  /* The victim is a spare rank of the preemptor. */
    struct mst_str move; /* its message */
};

struct sim_write {
    uint64_t effect_id;
    mst_kind kind;
    struct mst_str name, uid;
    struct mst_write_payload payload;
};

/* What the effects tell about a pod's last attempt. */
struct sim_attempt {
    int failed_node;        /* of the last binding that was answered with an error */
    unsigned failed_labels; /* sim_charge.labels during that binding */
    uint64_t step;
    bool preparing; /* it may be assumed on an unknown node while claims or volumes are written */
    bool alone;     /* as a standalone pod, or in a group without a minimum */
    bool bound_now; /* by the current step */
    bool preempted; /* at any time */
    bool evicts_now;
    uint64_t evicted_step;   /* of the last request to evict the pod */
    bool victim;             /* of an eviction, which may be retried */
    bool released;           /* with its gang; its eviction may not have been sent */
    bool unsettled;          /* it may have a nomination that the API does not show */
    bool suspended;          /* it may not preempt, since its bindings failed */
    uint64_t stopped_step;   /* the last one that ended its preparation by a failure */
    uint64_t nominated_step; /* the last one that patched it while it was nominated */
};

/* An eviction of a member, and what became of it. */
struct sim_part {
    int pod, group;
    uint32_t uid, group_uid, cycle;
    bool whole, went;
};

/* The members that a foreign gang ran when a preemption took the first of them. */
struct sim_blow {
    int group;
    uint32_t cycle;
    struct sim_group gang;
    int succeeded[SIM_ROLES];
    struct sim_blow_member {
        uint32_t uid; /* 0: no live member */
        int role;
    } members[SIM_PODS];
};

/* The latest move; sets of pods have a bit for each. */
struct sim_move {
    uint64_t step, pods, job;
    int priority;
    bool judged;                    /* the job has to start, unless `single_ops` changes */
    bool undisturbed;               /* The replacements have to start, likewise. */
    uint32_t last_uid;              /* Later pods have a higher one. */
    uint32_t controllers[SIM_PODS]; /* These are the controllers of `pods`. */
    uint64_t single_ops;
};

struct sim_moved {
    uint32_t controller;
    uint64_t step;
    int64_t at_ns;
};

/* What team queues protected when an attempt chose its victims. */
struct sim_preemption {
    uint32_t cycle;
    uint64_t step;
    int preemptor;
    bool failed;                            /* one of its evictions did not happen */
    int spare[SIM_GROUPS];                  /* the members that each gang can still lose */
    struct sim_amounts excess[SIM_CLUSTER]; /* What each leaf has at most above what it keeps. */
    struct sim_candidate {
        uint32_t uid;      /* 0: it did not run */
        uint32_t lost_uid; /* instead, of a member on a deleted node; it goes with its gang */
        bool rival, young; /* of another leaf; within its minimum runtime */
        bool in_share;
        bool covered;           /* Its leaf must keep its guarantee without it. */
        const char *protection; /* any other, or NULL */
    } pods[SIM_PODS];
};

/* A pod that has left its node or is being moved, and may have a stand-in. */
struct sim_loss {
    int index;
    struct sim_pod pod;
    int64_t until_ns;
};

/* The stand-ins of one job on one node (holds.h). */
struct sim_hold {
    uint32_t service; /* This is the controller of a lost replica, or else 0. */
    bool move;
    bool early;     /* It keeps a node with a newer kubelet, and is charged to no queue. */
    bool taken;     /* The pod that it waits for exists. */
    bool dormant;   /* The lost pod still terminates, so the hold has no node and no amounts. */
    bool apart;     /* The lost pod still terminates, but its stand-in has left that node. */
    int group, pod; /* The holder is one of these, and the other is SIM_NONE. */
    int node;       /* It is SIM_NONE for a stand-in that only has room under the limits. */
    int priority;
    struct sim_amounts amounts;
};
typedef MST_VEC(struct sim_hold) sim_holds;

/* What bounds the restart holds of one gang, tree or service. */
struct sim_hold_clock {
    int64_t until_ns;
    int64_t termination_ns; /* An engine was last told of a terminating member then. */
    bool advanced;          /* A member was lost through no fault of the job. */
};

/* Where a gang with a required domain may have stand-ins (check_holds.c). */
struct sim_hold_domain {
    uint32_t group_uid;
    unsigned zones; /* of its members since the hold began, a bit each */
    bool open;      /* The gang has been free to change its zone, or the zones have changed. */
};

/* What the log of one process has to tell (check_log.c). */
struct sim_size {
    int64_t pods, cpu, memory;
    int64_t gpus, claimed_max; /* from a device plugin; at most so many more from claims */
};

struct sim_logged_pod {
    int pod, group, node;
    uint32_t uid;
    struct sim_size size;
    bool optional;   /* Another component has bound the pod, which the engine may have assumed. */
    bool had_node;   /* The engine has certainly not assumed it. */
    bool left;       /* The pod terminates, is gone, or has lost its node. */
    int run;         /* an index of `runs`, or SIM_NONE until a line has told of the pod */
    int64_t stop_ns; /* see sim_note_stop */
};

struct sim;
/* Updates when a pod on a dead node stops counting, unless it has; 0: it does not. */
void sim_note_stop(const struct sim *s, int pod, int64_t *stop_ns);

enum { SIM_RUNS = SIM_PODS + SIM_GROUPS + SIM_COMPOSITES };

struct sim_logged {
    struct mst_map turns;
    uint64_t first_step;
    bool found_pods; /* The process has found running pods whose job the model cannot name. */
    uint32_t binding[SIM_PODS]; /* the UID of a pod whose binding is not yet confirmed */
    uint32_t bound[SIM_PODS];   /* the UID of a pod that the engine has seen on a node */
    MST_VEC(struct sim_logged_pod) pods;
    struct sim_logged_run {
        bool started;
        struct sim_size most;
        int64_t empty_since; /* 0: a pod runs */
    } runs[SIM_RUNS];
};

/* The optional policies that are turned off, a bit each. */
enum { SIM_NO_WAIT_REPORTS = 1, SIM_NO_JOB_REPORTS = 2, SIM_NO_AVOIDANCE = 4 };
enum { SIM_NO_REPORTS = SIM_NO_WAIT_REPORTS | SIM_NO_JOB_REPORTS };

enum { SIM_REPLICA_SETS = 8 };

/* A workload got its last Event at `at_ns`. The other fields say since when a pod waits. */
struct sim_notice {
    int64_t at_ns, waits_ns;
    uint32_t uid;
};

enum { SIM_TENANTS = 3 };

struct sim_tenants {
    struct mst_map of_pod;    /* from a pod's UID to its tenant */
    struct mst_map uids;      /* all that the server has shown, also in owner references */
    unsigned homes[SIM_PODS]; /* These tenants have had a pod of that name, a bit each. */
    struct sim_namesake {
        mst_sym ns;
        uint32_t uid;
    } last[SIM_PODS]; /* the pod of that name that was sent last */
};

struct sim_options {
    uint64_t seed;
    const struct sim_script *script; /* See script.h. It may be NULL. */
    int round;                       /* Each round of a seed draws another world. */
    int turn_of;    /* In returns.c, nodes come one by one, and this pod + 1 must start. */
    bool idle_pool; /* The pool that no team may use has a node. */
    bool upstream;
    bool stream;  /* The world is that of stream.c. */
    bool crashes; /* The world is that of crashes.c. */
    bool races;   /* The world is that of races.c. */
    bool prying;  /* explain, log, and step early: none of it may change a decision */
    bool tenants; /* The jobs are spread over namespaces (tenants.c). */
    bool unlogged;
    bool steady; /* Watches are prompt, and the number of steps changes no later draw. */
    unsigned
        reports_off; /* In a steady run, these bits of SIM_NO_REPORTS are not drawn but given. */
    bool own_claims; /* No job shares a volume. */
    bool trace;
    uint64_t with, without; /* a bit for each feature that is always on, or stays off */
};

struct sim {
    struct sim_options o;
    struct sim_world world;
    uint64_t features; /* a bit each */
    struct mst_registry registry;
    struct mst_config config;
    struct mst_engine *engine;
    struct mst_log log;
    struct sim_logged logged;
    struct sim_accounts *accounts; /* check_accounts.c; NULL if no engine keeps any */
    unsigned switched_off;
    struct mst_effects out;
    int64_t now;
    int64_t began_s;
    uint64_t steps;
    bool random_ties;
    bool forbidden; /* budgets and Services cannot be listed */
    bool calm;      /* no more faults: watches and controllers are prompt, every write works */
    bool rested;    /* and all backoffs after faults are over */

    MST_VEC(struct sim_request) binds;
    MST_VEC(struct sim_request) evictions;
    MST_VEC(struct sim_write) writes;
    MST_VEC(uint64_t) probes;               /* ids of effects */
    bool rehearses;                         /* gen_rehearsals.c */
    struct mst_effects after_rehearsals[4]; /* hold the texts of the last effects in `out` */
    struct sim_attempt attempts[SIM_PODS];
    int attempted;             /* a pod of this step's attempt, or SIM_NONE */
    uint32_t cycles_before;    /* of the engines before this one */
    uint64_t first_attempt_id; /* of this engine, once there was one */

    /* The number of steps before the last change that an earlier attempt could not foresee. */
    uint64_t node_changed[SIM_NODES], group_changed[SIM_GROUPS], any_changed;

    uint64_t hash;      /* of every effect with its time */
    uint64_t decisions; /* This hash has only the bindings and evictions. */
    uint64_t effects;
    uint64_t moves; /* bindings, evictions, writes, and changes of what is nominated or held */
    uint64_t hold_places;      /* a hash of the nodes of `holds` */
    int64_t unchanged_ns;      /* The engine is as at its last check until then, or an event. */
    int64_t last_supply_ns;    /* of an event about a node or its devices */
    int64_t last_placement_ns; /* of a binding, its preparation, or an eviction */
    uint64_t counts[SIM_COUNTS];

    struct sim_notice notices[SIM_PODS + SIM_GROUPS + SIM_REPLICA_SETS];
    MST_VEC(struct sim_part) parts;
    MST_VEC(struct sim_blow) blows;
    struct sim_move move;
    MST_VEC(struct sim_moved) moved; /* by this engine */
    uint64_t single_ops;
    MST_VEC(struct sim_preemption) preemptions;
    struct {
        uint32_t uid;      /* The pod with this UID was called safe; 0: none. */
        uint32_t borrower; /* Likewise, this standalone pod was said to borrow. */
        unsigned teams;    /* its queues at the last question, a bit each */
        bool evicted;      /* in this step */
    } safe[SIM_PODS];
    unsigned reserved_at_eviction[SIM_PODS]; /* sim_reserved_for at the latest preemption */
    bool lost_success[SIM_GROUPS];           /* the last restart lost the group's condition */
    bool forsaken[SIM_NODES];                /* a pod that was nominated here was bound elsewhere */
    bool shared_port[SIM_NODES]; /* another component has bound a pod to a port that was in use */
    bool had_gate[SIM_GROUPS];
    int64_t
        refused_until_ns[SIM_PODS]; /* Until then, this engine knows what has refused the pod. */
    bool any_refused;
    bool has_rivals;
    int first_bound; /* the first pod + 1 that was bound since this was 0 */
    struct sim_node sent_nodes[SIM_NODES];
    struct sim_outage {
        int64_t until_ns;
        struct sim_node before;
    } outages[SIM_NODES]; /* check_reservations.c */
    unsigned sent_pools[SIM_POOLS];
    int64_t opened_s
        [SIM_NODES]; /* when the node last joined, lost a barrier or may have gained devices */
    int grace_s;     /* If it is set, the script removes terminating pods after that time. */
    unsigned tainted_at_start; /* a bit for each node */
    bool no_restart_holds;
    bool
        any_advance; /* A pod was lost through no fault of its own, which earns the longest hold. */
    sim_holds holds; /* They were read before the latest step, or at rest. */
    MST_VEC(struct sim_loss) losses;
    struct sim_hold_clock hold_clocks[SIM_GROUPS + SIM_SERVICES];
    struct sim_hold_domain hold_domains[SIM_GROUPS];
    int64_t restart_holds_until_ns;    /* The run waits so long for all holds to end. */
    int homeless_holds;                /* the stand-ins without a node after the last step */
    unsigned homeless_groups;          /* the groups of those stand-ins, as bits */
    int64_t waits_since_s[SIM_GROUPS]; /* 0: the job has no pending pod (check_growth.c) */
    int64_t takeover_s;
    struct mst_aside aside; /* This is the crash note, and the next two name its pod. */
    int aside_pod;
    uint32_t aside_uid;
    struct sim_tenants tenants;
    struct mst_rng pry;
    struct mst_arena pry_arena;
    bool failed; /* The run cannot go on. */
    bool unsafe;
    unsigned flaws;    /* a bit each */
    char failure[600]; /* the fault of safety, or else the first flaw */
};

/* Reports a fault of safety, which ends the run. */
void sim_fail(struct sim *s, const char *format, ...) MST_PRINTF(2, 3);
/*
 * Reports a lesser fault. The run goes on, so that a flaw hides no fault of safety. Only
 * SIM_FLAW_SCRIPT ends it, because the rest of a script rests on what it has expected so far.
 */
void sim_flaw(struct sim *s, enum sim_flaw flaw, const char *format, ...) MST_PRINTF(3, 4);
/* Counts the excuse if it `applies`, and returns that. */
bool sim_excuse(struct sim *s, enum sim_count excuse, bool applies);
/* The group's minimum is about to change (check_health.c). */
void sim_note_edit(struct sim *s, int group);
#define sim_trace(s, ...) ((s)->o.trace ? (void)printf("# " __VA_ARGS__) : (void)0)

/* ---- generators and checks (hooks.c); every hook is optional ---- */

struct sim_feature {
    const char *name;
    int percent;      /* of the worlds */
    bool muster_only; /* not in profile upstream */
    /* Appends arguments of GangScheduling in YAML, each with a final comma. */
    void (*configure)(struct sim *s, struct mst_buf *args);
    /* Draws its part of a group's shape, or of a standalone pod's. */
    void (*design)(struct sim *s, struct sim_extras *extras);
    void (*begin)(struct sim *s);
    void (*list)(struct sim *s);  /* sends its objects to a new engine */
    void (*op)(struct sim *s);    /* may change the world */
    void (*probe)(struct sim *s); /* likewise, among the single changes after the faults */
    void (*pod_added)(struct sim *s, int pod);
    void (*pod_ended)(struct sim *s, int pod);
    void (*decorate)(struct sim *s, const struct sim_pod *p, struct mst_pod *pod);
    /* Its controllers and watches catch up, each object by that chance. True if any did. */
    bool (*sync)(struct sim *s, int percent);
    /* Carries out a write to one of these kinds. Returns NULL, or why the server refuses it. */
    uint64_t kinds;
    const char *(*write)(struct sim *s, const struct sim_write *write);
};

enum sim_stage {
    SIM_EARLY,  /* seconds after the last change */
    SIM_LATE,   /* every short timer has expired */
    SIM_DRAINED /* and every running pod has ended */
};

struct sim_check {
    void (*effect)(struct sim *s, const struct mst_effect *e); /* before it is carried out */
    void (*step)(struct sim *s);                               /* after its effects */
    void (*answered)(struct sim *s, mst_effect_kind kind, const struct sim_request *r, bool done);
    void (*sending)(struct sim *s, int pod);        /* before the engine sees the pod's new state */
    void (*node_changing)(struct sim *s, int node); /* likewise, also for a deletion */
    void (*hearing)(struct sim *s, const struct mst_object *object); /* likewise, for any object */
    void (*restarted)(struct sim *s);  /* before the new engine learns anything */
    void (*taken_over)(struct sim *s); /* after its first step */
    void (*rest)(struct sim *s, enum sim_stage stage);
};

/* check_accounts.c: for each new engine, and before its end. */
void sim_accounts_begin(struct sim *s);
void sim_accounts_end(struct sim *s);
void sim_accounts_free(struct sim_accounts *accounts);
/* gen_allocations.c: before the engine learns of another spending, or of a later time. */
void sim_review_allocations(struct sim *s);
void sim_allocations_follow_clock(struct sim *s);

#define SIM_FEATURE(name) extern const struct sim_feature sim_feature_##name;
#include "features.def"
#undef SIM_FEATURE
#define SIM_CHECK(name) extern const struct sim_check sim_check_##name;
#include "checks.def"
#undef SIM_CHECK

/* Both end with NULL. */
extern const struct sim_feature *const sim_features[];
extern const struct sim_check *const sim_checks[];

/* Runs a statement that draws from the generator of the feature `f`. */
#define SIM_AS_FEATURE(s, f, statement)                                                            \
    do {                                                                                           \
        const int outer_ = (s)->world.drawing;                                                     \
        (s)->world.drawing = (f);                                                                  \
        statement;                                                                                 \
        (s)->world.drawing = outer_;                                                               \
    } while (0)

/* The other checks model one namespace, and every world with tenants has also run without. */
static inline bool sim_check_applies(const struct sim *s, const struct sim_check *check)
{
    return s->o.tenants == (check == &sim_check_names);
}

/* Calls a hook of every feature of this world, or of every check. */
#define SIM_FEATURES(s, hook, ...)                                                                 \
    for (int f_ = 0; sim_features[f_]; f_++)                                                       \
        if ((s)->features >> f_ & 1 && sim_features[f_]->hook)                                     \
    SIM_AS_FEATURE(s, f_, sim_features[f_]->hook((s), ##__VA_ARGS__))
#define SIM_CHECKS(s, hook, ...)                                                                   \
    for (int c_ = 0; sim_checks[c_] && !(s)->failed; c_++)                                         \
        if (sim_checks[c_]->hook && sim_check_applies(s, sim_checks[c_]))                          \
    sim_checks[c_]->hook((s), ##__VA_ARGS__)

/* ---- watch.c ---- */

void sim_send(struct sim *s, mst_event_kind kind, const struct mst_object *object);
void sim_send_node(struct sim *s, int i);
void sim_send_pod(struct sim *s, int i);
void sim_send_group(struct sim *s, int i);
void sim_send_group_gone(struct sim *s, int i);
void sim_send_success(struct sim *s, int i);
/* Reports that the node has refused a predecessor of the pod. Only the first nodes do that. */
void sim_send_refusal(struct sim *s, int i, int node);
enum { SIM_REFUSING_NODES = 2 };
/* The kubelet refuses the bound pod. */
void sim_refuse_pod(struct sim *s, int i);
/* Lists the refused pods that say that their node is closed. */
void sim_send_closure(struct sim *s);
void sim_set_forbidden(struct sim *s, bool forbidden);
/* Removes a live pod, or the object of a succeeded one. */
void sim_remove_pod(struct sim *s, int i);
void sim_finish_pod(struct sim *s, int i, bool success);
/* Watches and controllers catch up, each object by that chance. True if any did. */
bool sim_sync(struct sim *s, int percent);
/* Sends all objects, as to a new engine. */
void sim_list(struct sim *s);
/* Records a change to the node or the group, or SIM_NONE, that the engine did not ask for. */
void sim_changed(struct sim *s, int node, int group);

/* ---- tenants.c ---- */

extern const char *const sim_tenant_names[SIM_TENANTS];
int sim_tenant_of_group(const struct sim_world *w, int group);
/* Returns a copy of the object that is in its tenant's namespace. */
const struct mst_object *sim_move_to_tenant(struct sim *s, const struct mst_object *object);

/* ---- server.c ---- */

/* Checks the effects of a step and carries them out, or queues them. */
void sim_take_effects(struct sim *s);
/* The group that an effect names, or the group of the pod that it names; else NULL. */
struct sim_group *sim_group_of(struct sim *s, const struct mst_effect *e);
bool sim_is_release(const struct mst_effect *e);
bool sim_is_move(const struct mst_effect *e);

static inline bool sim_evicts_for(const struct sim_world *w, mst_eviction_reason reason)
{
    return !(w->left_out >> reason & 1);
}

static inline bool sim_is_for_rank_zero(const struct mst_effect *e)
{
    return mst_str_contains(e->condition.message, MST_SAYS_FOR_RANK_ZERO);
}

/* ---- answers.c ---- */

bool sim_bind_refused(const struct sim_pod *p, const struct sim_request *b);
void sim_answer_bind(struct sim *s, uint32_t k);
/* Answers the rehearsals in `out`, and appends what follows from them. */
void sim_pass_rehearsals(struct sim *s);
void sim_answer_probes(struct sim *s, int failure_percent);
void sim_answer_eviction(struct sim *s, uint32_t k);
void sim_refuse_eviction(struct sim *s, uint32_t k);
void sim_answer_write(struct sim *s, uint32_t k);
void sim_answer_all(struct sim *s);
/* Each request in flight has happened or not, and nobody is told. */
void sim_lose_answers(struct sim *s);
void sim_remove_node(struct sim *s, int node);

/* ---- steps.c ---- */

/* True if anything happened. */
bool sim_step(struct sim *s);
/* Takes the bindings that an event about a claim or a volume has completed. */
void sim_collect(struct sim *s);
void sim_wait(struct sim *s, int64_t ns);
/* Returns the log for a new engine, or NULL. */
const struct mst_log *sim_checked_log(struct sim *s);
void sim_new_engine(struct sim *s);
void sim_restart(struct sim *s);
/* The two halves of sim_restart. In between, the new engine only watches. */
void sim_start_standby(struct sim *s);
void sim_take_over(struct sim *s);

/* ---- ops.c ---- */

void sim_add_node(struct sim *s, int i);
void sim_add_pods(struct sim *s, int group, int count);
/* Replaces a pod that has just been removed by an equal one. */
void sim_recreate_pod(struct sim *s, int i);
/* The first nodes, and the shapes of all groups. */
void sim_populate(struct sim *s);
/* A few changes, answers or a wait, and some steps. */
void sim_op(struct sim *s);
/* One change, and no step. */
void sim_single_op(struct sim *s);

/* ---- stream.c ---- */

void sim_add_plain_pod(struct sim *s, int group, int64_t cpu, int queue);
/* A minimum of 0 makes a basic group. */
void sim_add_plain_group(struct sim *s, int i, int min);
/* Fills an empty world, and runs it. */
void sim_run_stream(struct sim *s);

/* ---- crashes.c ---- */

/* Does the same for a gang that keeps losing members. */
void sim_run_crashes(struct sim *s);

/* ---- races.c ---- */

/* Does the same for gangs that share a node with another scheduler. */
void sim_run_races(struct sim *s);

/* ---- run.c ---- */

/* A whole run. The result is in `unsafe`, `flaws`, `failure`, `hash` and `counts`. */
void sim_run(struct sim *s, const struct sim_options *options);
void sim_done(struct sim *s);

/* ---- of generators and checks ---- */

/* gen_adapters.c: the object of a foreign group. */
struct mst_object *sim_foreign_object(struct sim_world *w, int i);
/* Adds the annotations that every form of foreign gang takes. */
void sim_annotate_foreign(struct sim_world *w, const struct sim_group *g, struct mst_meta *meta);
/* gen_owners.c: the workload of an inferred group; whether its pods need not wait for it. */
struct mst_object *sim_owner_object(struct sim *s, int i);
bool sim_owner_is_overdue(const struct sim *s, const struct sim_group *g);
/* gen_elastic.c: the workload of an elastic group. */
struct mst_object *sim_elastic_object(struct sim_world *w, int i);
/* Whether the group's role 0 is the first worker of a PyTorchJob without a master. */
bool sim_has_ranks(const struct sim_world *w, int group);
/* gen_followers.c: the workload of a group with a leader; that pod as the server would send it. */
struct mst_object *sim_replica_object(struct sim_world *w, int i);
const struct mst_value *sim_leader_source(struct sim_world *w, const struct sim_pod *p);
bool sim_has_leader(const struct sim_world *w, int group);
/* gen_devices.c: the claim that a pod names or owns, or NULL. */
const struct sim_claim *sim_claim_of(const struct sim_world *w, int pod);
/* Publishes the pool's units, or withdraws them if it has none. */
void sim_send_pool(struct sim *s, int pool);
/* gen_failures.c: the node's pods are evicted but stay; the running members of a group fail. */
void sim_silence_node(struct sim *s, int node);
void sim_fail_peers(struct sim *s, int group);
/* gen_aside.c: gives a new engine the crash note, if there is one. */
void sim_send_note(struct sim *s);
/* gen_rivals.c: adds a pending pod of another scheduler; returns it, or SIM_NONE. */
int sim_add_rival(struct sim *s, struct sim_pod shape);
/* holds.c: notes that the pod is leaving its node, and may get a stand-in. */
void sim_note_loss(struct sim *s, int pod);
/* Notes that the pod is lost through no fault of its job, or that an engine sees it terminate. */
void sim_note_advance(struct sim *s, const struct sim_pod *p);
/* Returns whether a container of the pod's job has had an error (gen_stalls.c). */
bool sim_has_stalled(const struct sim_world *w, int pod);
/* Notes that the stand-ins on a deleted or cordoned node get their time anew. */
void sim_note_withdrawal(struct sim *s, int node);
void sim_note_termination(struct sim *s, const struct sim_pod *p);
/* check_cache.c: explains something at random; checks that no parked group could start. */
void sim_pry(struct sim *s);
/* A standby is also read between any two events. */
void sim_pry_standby(struct sim *s);
void sim_check_parked(struct sim *s);
/* check_progress.c: a waiting pod whose job fits the empty cluster, or SIM_NONE. */
int sim_overdue_pod(struct sim *s);

#endif
