/*
 * explain.h - why something is pending, and what would change that.
 *
 * The record is computed on demand from the engine's present state, on a transaction that is rolled
 * back: looking never changes a later decision.
 */
#ifndef MST_EXPLAIN_H
#define MST_EXPLAIN_H

#include "backlog/holdings.h"
#include "backlog/reservation.h"
#include "dra/report.h"
#include "engine/engine.h"
#include "explain/situation.h"
#include "placement/search_outcome.h"
#include "provision/request_index.h"
#include "remedy/cause.h"
#include "remedy/remedy.h"
#include "share/report.h"

#define MST_STATE_PARKED "unschedulable until something changes"

/* One reason and the nodes that give it. A node with two reasons is in both. */
struct mst_reason_nodes {
    struct mst_str reason;
    struct mst_str plugin;
    bool unresolvable; /* evicting pods would not help on any of these nodes */
    mst_strs nodes;    /* names, ascending */
};

/* Members that are alike (one class), judged on the cluster as it is plus the members placed so
 * far. */
struct mst_class_explanation {
    mst_strs pods;       /* "ns/name" of the members of this class that are queued */
    uint32_t placed;     /* how many of them the attempt placed */
    uint32_t node_count; /* nodes looked at */
    uint32_t feasible;   /* nodes that would take the next one */
    uint32_t room; /* how many of these alone fit into the cluster as it is now, at most 100,000 */
    struct mst_str
        message; /* of the first member that found no node; absent when all were placed */
    struct mst_str request; /* "cpu 2, memory 4Gi, nvidia.com/gpu 8" */
    MST_LIST(struct mst_reason_nodes) reasons;
    mst_device_findings devices; /* why DynamicResources rejected its nodes */
};

typedef enum {
    MST_BRANCH_SCHEDULED, /* reaches its minimum already and places nothing new */
    MST_BRANCH_FITS,
    MST_BRANCH_FAILS,
    MST_BRANCH_INCOMPLETE, /* too few of its pods or child groups exist */
    MST_BRANCH_NOT_TRIED,
} mst_branch_result;

/* One group of a tree. The counts are of pods at any depth below it. */
struct mst_branch {
    mst_entity_kind kind;
    struct mst_str name;
    struct mst_str label; /* printed in place of kind and name; may be absent */
    uint32_t parent;      /* index in the same list; UINT32_MAX for the first */
    int64_t min_count;    /* pods, or child groups */
    uint32_t members, scheduled, queued, would_fit;
    mst_branch_result result;
};

struct mst_domain_explanation {
    struct mst_str name;
    uint32_t nodes;
    uint32_t fit; /* of the queued members */
};

/* A group that the attempt confined to one domain of a key. */
struct mst_topology_explanation {
    struct mst_str group, key;
    uint32_t domain_count, queued;
    uint32_t unlabelled; /* nodes of the cluster without the key */
    bool pinned;         /* by running members */
    bool fits;
    struct mst_str domain; /* the chosen or the nearest one; absent if there is none */
    uint32_t missing;      /* members that the nearest domain is short of */
    struct mst_str lacks;  /* the sum of their requests */
    MST_LIST(struct mst_domain_explanation) domains; /* after a failure; nearest first */
};

/* Running pods that ask not to be preempted with the same marker. */
struct mst_protected_pods {
    const char *marker;
    bool honoured; /* by the engine's configuration */
    mst_strs pods; /* "ns/name", sorted */
};

struct mst_pool_explanation {
    struct mst_str name, cause;
    bool fits, entitled;
    uint32_t would_fit; /* of the queued pods */
};
typedef MST_LIST(struct mst_pool_explanation) mst_pool_explanations;

/* Zero-initialised: no team queue applies. */
struct mst_team_explanation {
    struct mst_share_verdict verdict;
    struct mst_str cause, short_cause, advice; /* of a stop */
    /* Only from mst_explain: the leaf's amounts of the resource that matters most, if one does. */
    struct mst_str resource;
    struct mst_share_amounts amounts;
    bool shared;
    bool reclaims; /* reclaim is on */
    struct mst_share_position place;
    mst_pool_explanations pools; /* These are its possible pools, the best first. */
};

struct mst_explanation {
    mst_entity_kind kind;
    struct mst_str ns, name;
    struct mst_str job; /* set by a driver that knows the owners; may be absent */
    mst_policy policy;
    int64_t min_count;    /* 1 for a lone pod and a basic group */
    uint32_t succeeded;   /* members that count towards it in place of absent ones */
    uint32_t members;     /* known */
    uint32_t scheduled;   /* bound or assumed already */
    uint32_t queued;      /* waiting */
    uint32_t would_fit;   /* of the queued ones, tried in order */
    bool feasible;        /* an attempt now would succeed */
    bool awaits_victims;  /* Only the wait for its own evicted pods keeps it from starting. */
    bool never_fits;      /* An attempt would fail even if the job's nodes were empty. */
    mst_blame blame;      /* of `cause` */
    struct mst_str state; /* "scheduled", "waiting for ...", "unschedulable", "in backoff for 3s" */
    struct mst_cause why; /* the first that `cause` names */
    struct mst_str cause, short_cause; /* one sentence, and a few words; `state` if none is known */
    struct mst_str message;            /* what the condition says or would say */
    struct mst_str notes;              /* what an adapter does not honour */
    bool notes_guess_quota;            /* see struct mst_gang_hints */
    MST_LIST(struct mst_branch) tree;  /* of a composite with queued pods, in tree order */
    /* The group that keeps the tree pending. If it has a name, what follows is about it alone. */
    struct {
        mst_entity_kind kind;
        struct mst_str name, message;
    } failing;
    struct mst_search_outcome search;
    mst_reservation_views reservations;
    /* Only from mst_explain: the entity's own, and while it is pending those in its way. */
    mst_holdings held;
    uint32_t unlisted_holders; /* jobs that MST_HELD_BRIEF leaves out of the two lists above */
    MST_LIST(struct mst_protected_pods) protections;
    struct mst_request_view request;
    MST_LIST(struct mst_topology_explanation) topology; /* in tree order */
    MST_LIST(struct mst_class_explanation) classes;
    mst_fixes fixes;     /* alternatives, in the order of advice */
    mst_fixes proposals; /* See struct mst_proposing. */
    bool fixes_omitted;  /* The question was brief, and a search might find more. */
    int64_t fix_steps;   /* The trials for the cause and the remedies took this many. */
    struct mst_team_explanation team;
    struct mst_situation situation; /* from diagnosis/diagnosis.h, or if its team queue stops it */
};

/* Replaces the cause, its words and the state. */
void mst_explanation_set_cause(struct mst_explanation *e, struct mst_cause why,
                               struct mst_arena *arena);
/* Moves the advice among the remedies if it is an alternative to them, and no step before them. */
void mst_explain_merge_advice(struct mst_explanation *e, struct mst_arena *arena);

/*
 * A group of a tree is explained through its root. Everything in `out` lives in `arena`.
 *
 * calls     emptied; when false is returned, calls to extenders that have to be carried out and
 *           answered (mst_engine_event) before the same question is asked again.
 */
bool mst_explain(struct mst_engine *engine, struct mst_ref entity, int64_t now_ns,
                 struct mst_arena *arena, struct mst_explanation *out, struct mst_effects *calls);
/* The same without mst_explain_held. The objects behind the rows (catalog.h) may be NULL. */
struct mst_question {
    struct mst_ref entity;
    int64_t now_ns;
    const struct mst_catalog *catalog;
    bool brief; /* It asks only for the remedies that need no search. */
};
bool mst_explain_with(struct mst_engine *engine, const struct mst_question *question,
                      struct mst_arena *arena, struct mst_explanation *out,
                      struct mst_effects *calls);
/* The same without the search for remedies, which takes most of the time. */
bool mst_explain_cause(struct mst_engine *engine, const struct mst_question *q,
                       struct mst_arena *arena, struct mst_explanation *out,
                       struct mst_effects *calls);
/* The same for a table: an excess has no size, and findings about devices may lack nodes. */
bool mst_explain_cause_only(struct mst_engine *engine, struct mst_ref entity, int64_t now_ns,
                            struct mst_arena *arena, struct mst_explanation *out,
                            struct mst_effects *calls);

typedef enum {
    MST_HELD_ALL,
    MST_HELD_BRIEF, /* The reservations and nominations of many other jobs are only counted. */
    MST_HELD_NONE,
} mst_held_detail;

/* The part of mst_explain_held that is the same for all jobs, until the engine changes. */
struct mst_held_survey {
    struct mst_engine *engine;
    mst_holdings all;          /* not measured */
    MST_LIST(uint32_t) marked; /* bound pods that ask not to be preempted */
};
/* Not in a preview. O(pods). */
struct mst_held_survey mst_held_survey_of(struct mst_engine *engine, struct mst_arena *arena);
/* Sets `held`, which points into the survey, and `protections` by `queued` and `feasible`. */
void mst_explain_held(const struct mst_held_survey *survey, struct mst_ref entity,
                      mst_held_detail detail, struct mst_arena *arena, struct mst_explanation *out);

/* Gives each holder its mst_shown_kind, in place. `held` of an explanation is like that. */
mst_holdings mst_holdings_shown(const struct mst_cluster *c, mst_holdings held);

/* Without a trial. A member stands for its job. Not in a preview. */
struct mst_team_explanation mst_explain_team(struct mst_engine *engine, struct mst_ref entity,
                                             struct mst_arena *arena);
struct mst_suitability;
/* Replaces the short cause of a stop if the job would still lack nodes after it. */
void mst_explain_team_misfit(struct mst_suitability *nodes, struct mst_ref entity,
                             struct mst_team_explanation *t);

/* ---- scores, for `--scores` and comparison with the oracle ---- */

struct mst_score_entry {
    struct mst_str plugin;
    int64_t raw, normalized, weighted;
};
struct mst_rejection {
    mst_code code;         /* MST_SUCCESS: there is none */
    struct mst_str plugin; /* who rejected; "PreFilterResult" for nodes that PreFilter left out */
    mst_strs reasons;
};
struct mst_node_answer {
    struct mst_str node;
    struct mst_rejection first;
    MST_LIST(struct mst_rejection) all; /* asked for: every plugin that rejects, without nominees */
    MST_LIST(struct mst_score_entry) scores; /* feasible nodes, by plugin name */
    int64_t total;
};
struct mst_pod_answer {
    struct mst_str pre_enqueue_plugin[4];
    struct mst_status pre_enqueue[4];
    uint32_t pre_enqueue_count; /* plugins that hold the pod back */
    mst_code pre_filter;        /* MST_SUCCESS or the rejection that holds for all nodes */
    struct mst_str pre_filter_plugin;
    mst_strs pre_filter_reasons;
    mst_strs skipped_filters;               /* plugin names, ascending */
    MST_LIST(struct mst_node_answer) nodes; /* by name */
    mst_strs feasible, best;                /* ascending */
    struct mst_str host;                    /* what the scheduler would choose, absent: none */
    struct mst_str reason, message;         /* of the PodScheduled condition when it fits nowhere */
    /* PostFilter, of a lone pod that fits nowhere: without a plugin the framework's own answer */
    mst_code post_filter;
    struct mst_str post_plugin, post_reason;
    bool nominates; /* to `nominated`, or to nothing */
    struct mst_str nominated;
};
/*
 * What every plugin says of a pending pod on every node, as mode `plugins` of the oracle; of
 * extenders only host and message know. With `all` also those plugins that an earlier one keeps
 * from being asked. `calls` and the result as above.
 */
bool mst_explain_scores(struct mst_engine *engine, uint32_t pod, bool all, struct mst_arena *arena,
                        struct mst_pod_answer *out, struct mst_effects *calls);

/* ---- preemption, for `--preemption` and comparison with the oracle ---- */

struct mst_evictee {
    struct mst_str pod;  /* "ns/name" */
    struct mst_str node; /* where it runs */
    struct mst_str unit; /* "ns/name" of the group that goes as a whole, absent: it goes alone */
    int32_t priority;    /* its own, or its group's */
    bool leaving;        /* it is being deleted already */
};
/* Room made by evictions. */
struct mst_eviction_plan {
    struct mst_str node;               /* "cluster" for a group */
    MST_LIST(struct mst_evictee) pods; /* most important first */
    uint32_t violations;               /* of disruption budgets */
    uint32_t group_disruptions; /* a group's: units that are groups, as upstream counts them */
    struct mst_str spared;      /* Why the chosen plan is better; only other candidates have it. */
};
struct mst_preempt_refusal {
    struct mst_str node; /* "*": the pod may not preempt at all */
    struct mst_str why;
};
struct mst_seat {
    struct mst_str pod, node;
};
typedef MST_LIST(struct mst_seat) mst_seats;
typedef MST_LIST(struct mst_preempt_refusal) mst_preempt_refusals;

typedef enum {
    MST_PREEMPT_SCHEDULED,
    MST_PREEMPT_PREEMPTING,
    MST_PREEMPT_UNSCHEDULABLE,
    MST_PREEMPT_GATED,
} mst_preempt_result;

struct mst_preempt_answer {
    mst_entity_kind kind;
    struct mst_str ns, name;
    int32_t priority;
    mst_preempt_result result;
    mst_seats binds;     /* by name of the pod */
    mst_seats nominated; /* new with this attempt, by name of the pod */
    /* a lone pod's: nodes where evictions help, tried in vain, and not tried at all, by name */
    MST_LIST(struct mst_eviction_plan) candidates;
    mst_preempt_refusals rejected, hopeless;
    struct mst_eviction_plan chosen; /* when preempting */
    mst_preempt_refusals spared;     /* by group: why it keeps running, with its name as `node` */
    struct mst_str message;          /* of the condition; when gated: why */
    /* its policy is Never; if it were not, `allowed` would go (with `what_if`), or nobody could */
    bool never, what_if;
    const char *setting; /* It names a setting that forbids such evictions. */
    struct mst_eviction_plan allowed;
};
/*
 * What an attempt of the entity alone would come to, and who would have to go for it. The
 * result lives in `arena`. False: as mst_explain.
 */
bool mst_explain_preempt(struct mst_engine *engine, struct mst_ref entity, struct mst_arena *arena,
                         struct mst_preempt_answer *out, struct mst_effects *calls);

/* Gives a pending entry without any remedy the advice that says what is unknown. */
void mst_explain_unremedied(struct mst_explanation *e);
#define MST_ADVICE_PREDECESSORS                                                                    \
    "wait: they may be saving their work, which takes at most their grace period"

#endif
