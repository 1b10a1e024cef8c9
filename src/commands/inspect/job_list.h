/*
 * job_list.h - one row for each unfinished job, whether it runs or waits.
 *
 * A job is the outermost owner of its pods, or else their root group, or else a pod. Services and
 * daemons have a row only while they wait or use accelerators. A group that was evicted whole keeps
 * its row, since nothing else tells its owner.
 *
 * Owns: the rows and their texts. Borrows the diagnosis.
 */
#ifndef MST_JOB_LIST_H
#define MST_JOB_LIST_H

#include "codec/json.h"
#include "diagnosis/groups.h"
#include "inspect/label_query.h"
#include "inspect/scope.h"
#include "inspect/start_event.h"

constexpr uint32_t MST_TRIALS_MAX = 1000; /* Each cause takes a trial, so only the first get one. */

struct mst_job_row {
    struct mst_str ns, job, user;
    mst_job_state state;
    MST_VEC(uint32_t) pods; /* the unfinished ones, as indices of `served` */
    MST_VEC(mst_sym) nodes; /* one for each pod that has a node */
    uint32_t running, waiting;
    int64_t held_cards, asked_cards; /* in units of MST_CARD */
    int64_t leaving_cards;           /* the part of held_cards whose pods terminate */
    int32_t priority;
    int64_t started_s, waits_since_s; /* Each is 0 without such a pod. */
    int64_t ends_s;                   /* by the declared run times; MST_NEVER: a pod has none */
    bool grouped;                     /* Some pod is in a group. */
    bool batch;                       /* Some pod belongs to no service or daemon. */
    bool blocked;                     /* A layer before the team queues gives the cause. */
    bool throttled;                   /* see mst_hold_only_throttles */
    bool node_fault;                  /* The state rests on a lost or faulty node or device. */
    bool impaired;                    /* So is a gang of it (groups.h), which gives the cause. */
    bool risk_unknown;                /* It runs, and neither nodes nor answers tell its risk. */
    bool outdated;                    /* The published answers do not cover its present pods. */
    bool cards_unknown;    /* Then, or without their template, its claims have no size. */
    struct mst_ref entity; /* what starts next; its row may be MST_ROW_NONE */
    struct mst_prospect prospect;
    struct mst_str sentence;    /* the long form of a cause that a trial has found */
    struct mst_str note;        /* on what occasion the job starts, or why it has no time */
    struct mst_str tenant_note; /* With `publishes`: the forecast's note for the job's namespace. */
    struct mst_cause eviction;  /* as in struct mst_group */
    struct mst_risk risk;
    struct mst_str evicted; /* as in struct mst_situation */
};

struct mst_job_team {
    struct mst_str name;
    uint32_t depth;
};
typedef MST_LIST(struct mst_job_team) mst_job_teams; /* a tree, depth first */

struct mst_job_list {
    /* NULL for a list of published rows, which lack pods. Such a list can be filtered, except by
     * labels, and printed. */
    struct mst_diagnosis *diagnosis;
    const struct mst_syms *syms;
    mst_job_teams published_teams; /* only without a diagnosis */
    MST_VEC(struct mst_job_row) rows;
    struct mst_ns_scope scope;
    int64_t now_s;
    bool from_events;    /* The prospects were read from Events, and not computed. */
    int64_t published_s; /* Published answers of this time have replaced them; 0: none have. */
    bool publishes;      /* Each namespace gets as many trials for causes as if it were alone. */
    bool for_tenant;     /* The published answers are those of the ConfigMap muster-jobs. */
    bool read_later;     /* The table is stored, so it has times instead of spans. */
    struct mst_arena arena;
};

/* Lists the jobs of all namespaces, without prospects. The diagnosis needs a run. */
void mst_job_list_init(struct mst_job_list *list, struct mst_diagnosis *d);
/* The same with the scheduler's queues.userLabel, for a run that lacks the team queues. */
void mst_job_list_init_with(struct mst_job_list *list, struct mst_diagnosis *d,
                            struct mst_str user_label);
void mst_job_list_done(struct mst_job_list *list);

/* Drops the other rows. */
void mst_job_list_keep_if(struct mst_job_list *list,
                          bool (*keeps)(const struct mst_job_row *row, const void *ctx),
                          const void *ctx);
void mst_job_list_sort(struct mst_job_list *list);

/* Returns the `job` of the pod's row. `pod_row` may be MST_ROW_NONE. */
struct mst_str mst_job_row_name(const struct mst_run *run, const struct mst_pod *pod,
                                uint32_t pod_row, struct mst_arena *arena);
/* Takes an entry of a row's `pods`. */
const struct mst_pod *mst_job_list_pod(const struct mst_job_list *list, uint32_t index);
/* Returns what blocks the job apart from placement, or NULL. */
struct mst_hold *mst_job_row_hold(const struct mst_job_list *list, const struct mst_job_row *row);

/* ---- job_filter.c and job_labels.c ---- */

struct mst_job_filter {
    struct mst_ns_scope scope;
    mst_strs teams, users; /* NUL-terminated names; none: any */
    bool only_waiting;
};
/* Drops the other rows. A team includes those below it. */
void mst_job_list_filter(struct mst_job_list *list, const struct mst_job_filter *filter);
mst_job_teams mst_job_list_teams(struct mst_job_list *list);
bool mst_job_list_knows_team(struct mst_job_list *list, const char *team);
/* Whether the node was read, or a pod of some row is on it. */
bool mst_job_list_knows_node(const struct mst_job_list *list, struct mst_str name);
/* Keeps the jobs with a pod on one of the nodes. For these three, an empty list keeps all. */
void mst_job_list_keep_on_nodes(struct mst_job_list *list, mst_strs names);
/* Takes NUL-terminated names of states, in any case. "pending" stands for "waiting". */
void mst_job_list_keep_in_states(struct mst_job_list *list, mst_strs states);
/* job_labels.c says which labels a job has. */
void mst_job_list_keep_labelled(struct mst_job_list *list, mst_label_query query);

/* ---- job_prospects.c ---- */

/* Takes places and starts from a forecast. Attempts the diagnosis to find the causes. */
void mst_job_list_forecast(struct mst_job_list *list, struct mst_starts *starts);
/* The last step of that: sorts the list, and finds the causes that are missing. */
void mst_job_list_add_causes(struct mst_job_list *list, uint32_t trials_max);
/* Takes them from the Events of the jobs, for an input that lacks the rest of the cluster. */
void mst_job_list_read_events(struct mst_job_list *list);
/* Makes the places of a sorted list unique in each line, although they differ in age. */
void mst_job_list_align_places(struct mst_job_list *list);
/* For a published start: the job still waits, so a time before `now_s` becomes unknown. */
void mst_job_row_drop_passed_start(struct mst_job_row *row, int64_t now_s);
/* Returns what the next function sets `evicted` to. */
struct mst_str mst_job_row_evicted(struct mst_job_list *list, const struct mst_job_row *row);
/* Sets `risk` and `evicted` of each row. See mst_risk_facts_of for the cost. */
void mst_job_list_add_risks(struct mst_job_list *list);
/* Returns the object whose Events describe a waiting pod: its workload, its PodGroup or itself. */
struct mst_owner mst_job_event_subject(const struct mst_job_list *list, const struct mst_pod *pod);
/* Returns the newest Event of the class `said` about the present wait of the job, or NULL. */
const struct mst_failure_event *mst_job_row_event(const struct mst_job_list *list,
                                                  const struct mst_job_row *row, unsigned said);
/* After mst_job_list_read_events: explains a job without any trial. */
void mst_job_row_explain(struct mst_job_list *list, const struct mst_job_row *row,
                         struct mst_explanation *out);

/* ---- job_list_print.c ---- */

/* Returns the cell CAUSE. */
struct mst_str mst_job_row_cause(const struct mst_job_row *row, struct mst_arena *arena);
/* Returns the least certain basis of a start. */
mst_basis mst_job_list_basis(const struct mst_job_list *list);
/* Returns the size of the whole job, in units of MST_CARD. */
int64_t mst_job_row_cards(const struct mst_job_row *row);
/* Returns the name of each of the job's nodes once. */
mst_strs mst_job_row_nodes(const struct mst_job_list *list, const struct mst_job_row *row,
                           struct mst_arena *arena);
/* Appends nothing for an empty list. */
void mst_job_list_print(const struct mst_job_list *list, bool wide, bool colours,
                        struct mst_buf *out);
/* One line for each job: "job/train", or "job/NAMESPACE/train" in a list of all namespaces. */
void mst_job_list_print_names(const struct mst_job_list *list, struct mst_buf *out);
/* Says where no job was found, or else with `terms` what the starts and risks rest on. */
void mst_job_list_print_footer(const struct mst_job_list *list, bool terms, struct mst_buf *out);
void mst_job_list_json(const struct mst_job_list *list, struct mst_json_writer *w);

#endif
