/*
 * job_objects.h - the pods and the PodGroup that stand for a job of a trace on a given cluster.
 *
 * Borrows:    the trace, the scenario and the configuration.
 */
#ifndef MST_JOB_OBJECTS_H
#define MST_JOB_OBJECTS_H

#include "analysis/job_teams.h"
#include "config/config.h"
#include "manifest/scenario.h"

/* Reserved for the objects of a trace, like the names that begin with it. */
#define MST_TRACE_NAMESPACE "muster-trace"

struct mst_node_shape {
    int64_t amounts[MST_TRACE_RESOURCES];
    int64_t count;
};

/* The nodes for the jobs of one GPU model. If no node has the model, they are all nodes. */
struct mst_model_nodes {
    uint32_t count; /* of the nodes that have the model */
    int64_t largest[MST_TRACE_RESOURCES];
    struct mst_str terms; /* of a node affinity, in JSON */
};

struct mst_job_maker {
    const struct mst_trace *trace;
    struct mst_scenario *scenario;
    struct mst_str scheduler_name;
    bool gangs;
    struct mst_job_teams teams;
    int64_t movable_gpus; /* set by the caller: jobs with at most so many are; -1: none is */
    struct mst_str resources[MST_TRACE_RESOURCES];
    bool gpus_are_devices;                 /* a DeviceClass provides the GPU resource */
    MST_VEC(struct mst_node_shape) shapes; /* of every node that the scenario ever has */
    struct mst_model_nodes *models;        /* by a job's `model` */
    bool *offers_partition;                /* by a job's `partition` */
    struct mst_buf text;
    struct mst_map templates; /* what a standalone pod consists of -> an object in `arena` */
    struct mst_arena arena;
};

/*
 * False after errors in `diags`: there is no node, a priority names no PriorityClass, or the
 * manifests use the namespace above. The maker must be freed either way.
 */
bool mst_job_maker_init(struct mst_job_maker *maker, const struct mst_trace *trace,
                        struct mst_scenario *scenario, const struct mst_config *config,
                        struct mst_diags *diags);
void mst_job_maker_done(struct mst_job_maker *maker);

/* What the trace says, or else the fewest that the node with the most GPUs allows. */
uint32_t mst_job_pod_count(const struct mst_job_maker *maker, const struct mst_trace_job *job);
/* Why the job is too large for the empty nodes, in `why`; false if it may fit. */
bool mst_job_exceeds_nodes(const struct mst_job_maker *maker, const struct mst_trace_job *job,
                           struct mst_buf *why);

/* One submission of a job. */
struct mst_submission {
    const struct mst_trace_job *job;
    uint64_t serial; /* makes its names unique */
    struct mst_arena *arena;
    int64_t first_s;  /* The job was first submitted then; 0: this is that submission. */
    mst_sym user_key; /* of the label; MST_SYM_NONE without team queues */
};

/* Admitted objects, in the submission's or the maker's arena. Pods differ by at most one GPU. */
void mst_job_group(struct mst_job_maker *maker, const struct mst_submission *submission,
                   struct mst_object *out);
void mst_job_pod(struct mst_job_maker *maker, const struct mst_submission *submission,
                 uint32_t index, struct mst_object *out);
/* Whether the pods belong to the result of mst_job_group. */
static inline bool mst_job_is_gang(const struct mst_job_maker *maker,
                                   const struct mst_trace_job *job)
{
    return maker->gangs && mst_job_pod_count(maker, job) > 1;
}

#endif
