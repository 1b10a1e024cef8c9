/*
 * diagnosis.h - follows each job through the layers around placement (explain/situation.h), and
 * keeps what is true of the cluster apart from what muster would do.
 *
 * explain, doctor, status, simulate and the web view all read this. A job that some layer blocks
 * has one hold, for the first such layer. Its pods that have a node and do not start have another.
 *
 * Owns:       the facts, the holds, and a second run for forecasts. Borrows the run or server.
 * Invariants: a stored pod without a node is pending, even after the run has bound it.
 */
#ifndef MST_DIAGNOSIS_H
#define MST_DIAGNOSIS_H

#include "diagnosis/facts.h"
#include "forecast/starts.h"
#include "manifest/markers.h"
#include "manifest/stalls.h"
#include "sim/run.h"

#define MST_WAIT_IS_UNKNOWN "it is unknown whether waiting helps, since "

struct mst_hold {
    mst_layer layer;
    struct mst_str ns, kind, name; /* of the object to show: "Job", "train" */
    struct mst_str job;            /* "job/train", else "podgroup/NAME" or "pod/NAME" */
    uint32_t workload;             /* or MST_WORKLOAD_NONE */
    struct mst_str group;          /* the foreign gang that it is about; may be absent */
    struct mst_str cause, short_cause, advice;
    mst_why why;                       /* set only if it restarts or was evicted */
    const char *check;                 /* doctor's name for a failure; NULL for other causes */
    struct mst_str queue;              /* may be absent */
    struct mst_str reporter, reported; /* what the cluster says; may be absent */
    struct mst_str evicted;            /* a past eviction that the cause omits; may be absent */
    MST_VEC(uint32_t) pods;            /* its pending or unstarted pods, as indices of `served` */
    MST_VEC(uint32_t) refused;         /* documents of written pods that admission refused */
    const struct mst_pod *sibling;     /* Without templates, this is one of its pending pods. */
    uint32_t uncreated;
    bool deliberate;  /* suspended or failed, so it does not count as pending */
    bool dormant;     /* the same in a cluster, so it is shown only on request */
    bool unsupported; /* muster cannot expand its kind */
    bool passes;      /* it ends in the normal course, unless the cluster has reported a refusal */
    bool schedulable; /* a run attempts its pods all the same */
    bool node_fault;  /* a node or device under one of its pods has failed */
    struct mst_str missing_template, similar_template;
    struct mst_ref entity; /* the first that a team queue stops */
    mst_strs awaited;      /* See struct mst_situation. */
    bool narrowed;         /* Its queue adds constraints that a forecast lacks. */
    bool has_forecast;
    struct mst_forecast forecast;
};

/* A quota that refuses further pods of a job does not stop one that exists and starts alone. */
static inline bool mst_hold_only_throttles(const struct mst_hold *hold, struct mst_ref entity)
{
    return hold->layer == MST_LAYER_QUOTA && !mst_ref_is_group(entity) &&
           entity.row != MST_ROW_NONE;
}

static inline bool mst_hold_is_failure(const struct mst_hold *hold)
{
    return hold->check && (hold->deliberate || strcmp(hold->check, "failed-job") == 0);
}

static inline uint32_t mst_hold_bound(const struct mst_hold *hold)
{
    return hold->layer == MST_LAYER_START ? hold->pods.n : 0;
}

/* A pod in phase Failed. The fields after `next` are set if it stands for those of its job. */
struct mst_job_failure {
    const struct mst_object *pod;
    struct mst_pod_end end;
    struct mst_job_failure *next, *summary;
    struct mst_str text, advice;
    bool recent;
    bool repeats; /* Two earlier attempts of the job have ended in the same way. */
};

struct mst_diagnosis_options {
    struct mst_run *run;          /* loaded (mst_run_load), and not attempted */
    struct mst_apiserver *server; /* without a run: no forecasts and no explanations */
    int64_t now_s;                /* ages count to it */
    bool simulation;              /* see mst_facts_init */
    bool forecasts;               /* Explanations get the expected start. It needs a run. */
    bool brief_risks;             /* See mst_risk_facts_of. */
    bool lists_services;          /* A list of jobs also has those without accelerators. */
    bool named; /* The user asks about one job, so old failures and pods outside gangs count. */
};

struct mst_diagnosis {
    struct mst_facts facts;
    MST_VEC(struct mst_hold) holds;
    mst_share_positions positions; /* They are those of the input, before any attempt. */
    MST_LIST(uint32_t) restarting; /* root groups with a restart hold, which may lack nodes */
    mst_holdings held;             /* It is empty unless the run has a restarting gang. */
    /* Private. */
    struct mst_apiserver *server;
    struct mst_scenario *scenario;
    struct mst_syms *syms;
    struct mst_cluster *cluster; /* It is NULL without a run. */
    struct mst_arena positions_arena;
    struct mst_diagnosis_options options;
    struct mst_arena arena;
    struct mst_map hold_by_key;
    uint32_t *hold_by_pod;         /* + 1 */
    struct mst_tally *tallies;     /* by group row; NULL: not counted yet */
    struct mst_groups *groups;     /* see groups.h; NULL: likewise */
    struct mst_suspects *suspects; /* It is a list with one entry for each device asked about. */
    struct mst_suspects *system_pods;
    struct mst_map failures; /* from "ns/job" to a list */
    struct {
        bool indexed;
        struct mst_map devices;
        MST_VEC(const struct mst_device_taint_rule *) rules;
    } published;
    MST_LIST(struct mst_running_pod) running; /* by index of `served`, as in the input */
    struct mst_arena running_arena;           /* for their texts, which outlast an attempt */
    uint32_t waiting_pods;                    /* So many pods of the input have no node. */
    struct mst_victim_log *evictions;
    struct mst_what_if *what_if;
    struct mst_starts *starts;
    struct {
        struct mst_starts *starts; /* for risks alone */
        int64_t work;
    } brief;
    struct {
        struct mst_starts *starts; /* see mst_healed_starts */
        struct mst_arena arena;
        const struct mst_start *subject;
    } healed;
    struct {
        MST_VEC(int64_t) at_ns; /* by row; see mst_starts_end_of */
        uint64_t stamp;
    } leaving;
    struct mst_sums *sums;
    int64_t trials_work; /* spent on forecasts of remedies */
    bool lists_many;     /* see mst_diagnosis_limit_remedies */
    struct {
        int64_t work;
        uint32_t trials;
    } settings; /* spent on forecasts without a setting */
    mst_marker_findings markers;
    bool has_markers;
    bool attempted;
};

/* O(objects). `d` must not move afterwards. */
void mst_diagnosis_init(struct mst_diagnosis *d, const struct mst_diagnosis_options *options);
/* In place of mst_run_go, for a run that stays at time zero. Pointers to holds become invalid. */
void mst_diagnosis_attempt(struct mst_diagnosis *d);
/* Takes the jobs that the attempt has started out of `positions`; the others move up. */
void mst_diagnosis_drop_started(struct mst_diagnosis *d);
/* Before the run is freed. Zero-initialised is valid. */
void mst_diagnosis_done(struct mst_diagnosis *d);

/* Each returns NULL if only placement blocks it. Only a pod or entity leads to the last layer. */
struct mst_hold *mst_hold_of_pod(const struct mst_diagnosis *d, uint32_t index);
struct mst_hold *mst_hold_of_workload(const struct mst_diagnosis *d, uint32_t workload);
/* `job` as in struct mst_hold, or the outermost owner. */
struct mst_hold *mst_hold_of_job(const struct mst_diagnosis *d, struct mst_str ns,
                                 struct mst_str job);
/* For a group without pending pods. `name` may be adapted. */
struct mst_hold *mst_hold_of_group(const struct mst_diagnosis *d, bool composite, struct mst_str ns,
                                   struct mst_str name);
/* A group stands for its tree. */
struct mst_hold *mst_hold_of_entity(struct mst_diagnosis *d, struct mst_ref entity);

/* Returns what is held for the restart of the gang with this root, or NULL. */
const struct mst_holding *mst_restart_of(const struct mst_diagnosis *d, struct mst_str ns,
                                         struct mst_str root);
/* Returns a sentence about it, with its nodes and its end. */
struct mst_str mst_restart_text(const struct mst_holding *held, struct mst_arena *arena);

/* Returns the last failure in the job of a pod, or NULL if there was none for an hour. */
const struct mst_job_failure *mst_recent_failure(struct mst_diagnosis *d,
                                                 const struct mst_meta *pod);

/* Whether a pod, or a pod of a tree, is pending in fact. */
bool mst_diagnosis_is_pending(struct mst_diagnosis *d, struct mst_ref entity);

/* After mst_diagnosis_attempt. The first call for a hold may load the cluster a second time. */
const struct mst_forecast *mst_hold_forecast(struct mst_diagnosis *d, struct mst_hold *hold);

/* With the option `forecasts`: whether a whole forecast is so quick that nothing may replace it. */
bool mst_diagnosis_is_small(const struct mst_diagnosis *d);
/* Returns NULL without the option `forecasts`, or without nodes. The first call loads a copy. */
struct mst_starts *mst_diagnosis_starts(struct mst_diagnosis *d);
struct mst_starts_options;
/* Replaces that forecast by one with these options. */
struct mst_starts *mst_diagnosis_forecast(struct mst_diagnosis *d,
                                          const struct mst_starts_options *options);
/* Returns the hold that voids a start of the forecast, or NULL. Every command shows the others. */
const struct mst_hold *mst_start_blocker(struct mst_diagnosis *d, const struct mst_start *start);
/* Returns NULL unless the job waits for a team queue, nodes or a back-off, and has a forecast. */
const struct mst_start *mst_diagnosis_start(struct mst_diagnosis *d, struct mst_ref entity);
/* Returns a pod of the job that awaits an attempt in the run, or NULL. */
const struct mst_pod_row *mst_waiting_pod_of(const struct mst_cluster *c, struct mst_ref job);

/* mst_run_explain with the facts applied and out->situation set. After mst_diagnosis_attempt. */
void mst_diagnosis_explain(struct mst_diagnosis *d, struct mst_ref entity, struct mst_arena *arena,
                           struct mst_explanation *out);
/* After that, adds the settings that decide the wait to the rules. Runs a forecast for each. */
void mst_diagnosis_find_deciding(struct mst_diagnosis *d, struct mst_ref entity,
                                 struct mst_arena *arena, struct mst_explanation *e);
/* Those calls share one budget. A server that keeps its diagnosis renews it for each request. */
void mst_diagnosis_renew_trials(struct mst_diagnosis *d);
/* mst_diagnosis_explain without remedies and forecasts, which take most of the time. */
void mst_diagnosis_explain_cause(struct mst_diagnosis *d, struct mst_ref entity,
                                 struct mst_arena *arena, struct mst_explanation *out);
/* For a hold that no pod or group of the engine stands for. Borrows the hold's texts. */
void mst_diagnosis_explain_hold(struct mst_diagnosis *d, struct mst_hold *hold,
                                struct mst_explanation *out);

/* Returns false unless that pod has ended. Only a failed one gets advice. */
bool mst_diagnosis_explain_ended(struct mst_diagnosis *d, uint32_t index,
                                 struct mst_explanation *out);

/* For the object of an eviction's Event, which the input lacks. */
void mst_diagnosis_explain_vanished(struct mst_diagnosis *d, const struct mst_failure_event *event,
                                    struct mst_explanation *out);
/* Returns "at TIME: MESSAGE" for such an Event, or an absent span for NULL. */
struct mst_str mst_eviction_text(const struct mst_failure_event *event, struct mst_arena *arena);

/* The message of PodScheduled for users: it mentions buying nodes only beside an autoscaler. */
struct mst_str mst_shown_refusal(const struct mst_diagnosis *d, struct mst_str message);
/* Returns the newest Event in which an autoscaler refuses a node to a pending member, or NULL. */
const struct mst_failure_event *mst_refused_scale_up(const struct mst_diagnosis *d,
                                                     struct mst_ref entity);

#endif
