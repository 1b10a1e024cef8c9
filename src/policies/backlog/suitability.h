/*
 * suitability.h - which nodes could hold a waiting pod if they were empty, for messages.
 *
 * Owns:       answers by pod class, which are valid while the cluster is unchanged.
 * Invariants: no cached verdict is read or written and no device selector runs, so no decision
 *             depends on a question. A node suits unless a filter or a count proves otherwise.
 */
#ifndef MST_BACKLOG_SUITABILITY_H
#define MST_BACKLOG_SUITABILITY_H

#include "context/context.h"

/* With only `engine` set, it is valid and empty. */
struct mst_suitability {
    struct mst_engine *engine;
    struct mst_arena arena;
    struct mst_map misfits, surveys;
    struct mst_node_scratch *rows;
    mst_verdict *verdict;
};
void mst_suitability_done(struct mst_suitability *s);

/* Without `cause`, the nodes may hold what the job needs. */
struct mst_misfit {
    const char *cause;      /* a few words */
    uint32_t pod;           /* one of the pods that lack nodes */
    struct mst_str refusal; /* why no node can take that pod, such as a missing claim; or absent */
};
/* For a job that no attempt has judged. O(pods), and for each class up to O(nodes). */
struct mst_misfit mst_misfit_of(struct mst_suitability *s, struct mst_ref job);

/* The nodes that give one reason of a pod's condition at present. */
struct mst_reason_tally {
    struct mst_str reason;
    uint32_t useful;  /* Without that reason, so many could hold the pod. */
    uint32_t down;    /* of the useful ones */
    uint32_t useless; /* So many could not hold it even then. */
};

struct mst_node_reasons {
    MST_LIST(struct mst_reason_tally) tallies; /* only of the filters that read one node */
    uint32_t without_devices; /* Those filters pass so many nodes that have too few devices. */
    mst_sym_list pools;       /* With node pools, these have a node that could hold the pod. */
    struct mst_str lacked;    /* If every node is too small: a resource, or "devices". */
};
/* O(nodes) for each class. */
const struct mst_node_reasons *mst_node_reasons_of(struct mst_suitability *s, uint32_t pod);

#endif
