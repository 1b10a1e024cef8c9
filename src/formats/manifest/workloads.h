/*
 * workloads.h - the documents of a scenario that the scheduler never sees: workloads, inputs of
 * admission, and kinds that are ignored.
 *
 * Invariants: after loading, every workload has a valid plan, and the pods of those that will be
 *             expanded pass admission and validation.
 */
#ifndef MST_WORKLOADS_H
#define MST_WORKLOADS_H

#include "manifest/scenario.h"

/* One version of a workload. */
struct mst_workload_doc {
    struct mst_plan plan;
    mst_doc_origin origin;
    struct mst_str file;
    int64_t arrive_ns, delete_ns;
    struct mst_faults faults;
    uint32_t id;   /* shared by all versions of the workload; below scenario->workload_count */
    bool settled;  /* the input has the pods that a real controller made for it */
    bool shielded; /* The chart's surviveEvictions has changed it. */
    struct mst_str invalid; /* It is stored, and this error keeps it from being expanded. */
};

struct mst_runtime_doc {
    struct mst_training_runtime runtime;
    mst_doc_origin origin;
};

/* A document with a pod template or resource requests that no planner understands. */
struct mst_unexpanded {
    struct mst_str api_version, kind, ns, name;
    bool stored;
};

/* The page docs/frameworks.md says what these kinds create. */
#define MST_SERVING_KINDS                                                                          \
    "InferenceService LLMInferenceService DynamoGraphDeployment PodCliqueSet StormService "        \
    "RoleSet RoleBasedGroup"

struct mst_other_doc {
    const struct mst_value *source;
    struct mst_str api_version, kind;
    bool listed;
};

/*
 * True if it has a UID and a resourceVersion. Shared dumps often lack the latter; a creation time
 * then suffices, unless a pod or group lacks the priority that admission sets.
 */
bool mst_manifest_is_stored(const struct mst_value *manifest);

/* Takes a document of a kind without descriptor. False: it deserves the decoder's warning. */
bool mst_workloads_take(struct mst_scenario *scenario, struct mst_api *api,
                        const struct mst_other_doc *doc);
/* Plans and validates the workloads, once all other documents are complete. */
void mst_workloads_complete(struct mst_scenario *scenario, const struct mst_gates *gates,
                            struct mst_diags *diags);
/* Reports what admission would refuse. False when the limits of expansion are exceeded. */
bool mst_workload_check(struct mst_scenario *scenario, const struct mst_workload_doc *w,
                        struct mst_diags *diags);
/* Returns why the document is not simulated. */
struct mst_str mst_unexpanded_cause(const struct mst_unexpanded *u, struct mst_arena *arena,
                                    struct mst_str *ret_advice);
#define MST_NO_PODS_REMEDY "supply pods, or a workload such as a Job"
/* Returns a warning if written input has neither a pod nor a workload, or else an absent span. */
struct mst_str mst_no_pods_warning(const struct mst_scenario *s, struct mst_arena *arena);
/* "Job default/train". */
struct mst_str mst_workload_label(const struct mst_syms *syms, const struct mst_plan *plan,
                                  struct mst_arena *arena);

#endif
