/*
 * node_evidence.h - weighs a node's refusals and start errors: is the node at fault, or the pods?
 *
 * Faulty pods must not close a healthy node for long. After refusals, the pause therefore grows
 * only if a second namespace was refused too, or pods with as many accelerators run elsewhere.
 * After start errors, it grows only if the failed trial is of another namespace than the failure
 * before. A refusal does not count within a minute after another scheduler's pod has taken
 * accelerators there. A message blames the driver only if the runtime's known steps lead up to the
 * fault, because other steps can quote a tenant's text.
 *
 * Invariants: the refusals of a single job that runs nowhere else close a node only once.
 *             Start errors close no node if all are of one namespace.
 * Not here:   closing a node, and its trials (broken_nodes.c).
 */
#ifndef MST_NODE_EVIDENCE_H
#define MST_NODE_EVIDENCE_H

#include "context/context.h"

enum { MST_COUNTED_JOBS_MAX = 32 };

/* A pod that has failed on the node to which this scheduler had bound it. */
struct mst_node_failure {
    mst_sym node, ns;
    uint64_t lineage;
    int64_t cards;
    int64_t bound_ns;
    int64_t at_ns; /* in whole seconds, like the start time of a pod */
};

/* A node's refusals since it last admitted a like pod. */
struct mst_node_refusals {
    uint32_t count;
    struct mst_node_failure first, last;
    bool confirmed; /* The refusals are not just those of one job that no kubelet admits. */
    bool at_fault;  /* Another namespace was refused too, or pods of that size run elsewhere. */
};

/* The jobs that a node could not start since it last started a like pod. */
struct mst_node_start_errors {
    uint32_t count;
    struct mst_node_failure last;
    uint64_t jobs[MST_COUNTED_JOBS_MAX]; /* a ring of lineages */
    bool widespread;                     /* Two namespaces were hit. */
};

struct mst_node_verdict {
    bool closes, pause_grows;
};

/* Adds a refusal, which may walk all pods. `is_trial`: the node has had a pause. */
struct mst_node_verdict mst_node_refusals_add(const struct mst_engine *engine,
                                              struct mst_node_refusals *r,
                                              const struct mst_node_failure *failure,
                                              bool is_trial);
/* Adds a start error, unless its job has counted already and may itself be at fault. */
struct mst_node_verdict mst_node_start_errors_add(struct mst_node_start_errors *e,
                                                  const struct mst_node_failure *failure,
                                                  bool blames_node);

/* Returns the refusals that a stored closure implies. */
struct mst_node_refusals mst_node_refusals_restore(const struct mst_node_failure *last,
                                                   bool pause_has_grown);
/* Returns the start errors that a stored closure implies. Only the last job is known. */
struct mst_node_start_errors mst_node_start_errors_restore(const struct mst_node_failure *last);

/* Returns whether the pod is like the failed one, and its kubelet has admitted it since. */
bool mst_pod_admitted_since(const struct mst_engine *engine, uint32_t pod,
                            const struct mst_node_failure *failure);

/* After a pod with accelerators has failed, only another such pod can show that the node works. */
static inline bool mst_node_failure_is_like(const struct mst_node_failure *failure, int64_t cards)
{
    return cards || !failure->cards;
}

#endif
