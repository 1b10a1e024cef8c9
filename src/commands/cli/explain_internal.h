/*
 * explain_internal.h - the state of muster explain, which its files share.
 */
#ifndef MST_CLI_EXPLAIN_INTERNAL_H
#define MST_CLI_EXPLAIN_INTERNAL_H

#include "cli/job_argument.h"
#include "cli/published_maps.h"
#include "cli/setup.h"
#include "inspect/workload_target.h"
#include "view/job_print.h"

struct mst_explaining {
    const struct mst_args *args;
    struct mst_setup setup;
    struct mst_extender_client *client;
    struct mst_run run;
    struct mst_diagnosis diagnosis;
    struct mst_job_list jobs; /* only with a target, or with the rights of one namespace */
    struct mst_published published;
    bool *hold_shown; /* by index of the diagnosis' holds */
    bool running, json, wide, colours;
    struct mst_job_printing how;
    struct mst_explain_target target;
    bool names_driver; /* The target is a pod that owns others, and stands for their job. */
    struct mst_workload_target members; /* of target.workload */
    struct mst_ns_scope scope;          /* without a target */
    struct mst_equal_pods equal;        /* empty if every pod is shown */
    bool merges;                        /* one entry stands for gangs that block each other */
    struct mst_map deadlocks;           /* those shown, by namespace and cause */
    struct mst_map answers;             /* from answer_key to the name of the first such entry */
    struct mst_arena arena;
    struct mst_buf out;
    uint32_t shown, pending, omitted;
    int write_code; /* After a failed write, nothing more is explained. */
};

static inline bool mst_pod_lacks_node(const struct mst_pod_row *pod)
{
    return pod->live && !pod->assigned && !pod->assumed && pod->known_profile;
}

/* ---- explain_selection.c ---- */

/* Finds the kind and the namespace that the argument leaves out. Returns an exit code. */
int mst_explaining_resolve_name(struct mst_explaining *x);
/* Gives a target that means a group the name which that has in the engine. */
void mst_explaining_resolve_group(struct mst_explaining *x);
bool mst_explaining_selects(const struct mst_explaining *x, mst_entity_kind kind, mst_sym ns,
                            struct mst_str name);
/* True if the group is the target, or belongs to the same tree. */
bool mst_explaining_selects_group(const struct mst_explaining *x, uint32_t group);

/* ---- explain_output.c ---- */

/* Returns whether the entry of an equal pod stands for this one. */
bool mst_explaining_is_represented(const struct mst_explaining *x, struct mst_ref entity);
struct mst_job_printing mst_explaining_printing(struct mst_explaining *x, struct mst_ref entity,
                                                struct mst_arena *arena);
void mst_explaining_print(struct mst_explaining *x, const struct mst_explanation *e,
                          const struct mst_job_printing *how);
void mst_explaining_end_entry(struct mst_explaining *x);
void mst_explaining_say_nothing(struct mst_explaining *x);
/* Writes the rest of the output, and returns the exit code. */
int mst_explaining_finish(struct mst_explaining *x);

/* ---- explain_entries.c ---- */

/* Groups by arrival of their row, then standalone pods; without a target only what is pending. */
void mst_explaining_jobs(struct mst_explaining *x);
/* Explains a target of which only an eviction's Event is left. Returns false for any other. */
bool mst_explaining_vanished(struct mst_explaining *x);
/* Without nodes nothing can be tried, so the jobs' Events stand in. Returns the exit code. */
int mst_explaining_from_events(struct mst_explaining *x);

/* ---- explain_snapshot.c ---- */

/* Every pending pod, by namespace and name. */
void mst_explaining_scores(struct mst_explaining *x);
/* Every queued entity alone, in the order of the queue. */
void mst_explaining_victims(struct mst_explaining *x);

#endif
