/*
 * facts.h - what is true of the cluster, whatever a run has done to its copy since.
 *
 * An object that a server has stored, and a pod that came with a node, are as the input has them.
 * Written objects exist only in the run, so they are as the run has them. Indices are of `served`.
 *
 * Owns: the index of each such object's document.
 */
#ifndef MST_FACTS_H
#define MST_FACTS_H

#include "sim/apiserver.h"

struct mst_facts {
    struct mst_apiserver *server;
    uint32_t *given; /* by index, below `loaded`: its document + 1; 0: it is as the run has it */
    uint32_t loaded;
    bool has_stored_nodes;
};

/*
 * After the objects of time zero have arrived, and before any attempt. With `simulation`, at any
 * time: the run is then the truth, and nothing counts as stored.
 */
void mst_facts_init(struct mst_facts *facts, struct mst_apiserver *server, bool simulation);
void mst_facts_done(struct mst_facts *facts);

/* NULL if it does not exist, or only replaces a pod that the run evicted. Valid until a step. */
const struct mst_object *mst_facts_object(const struct mst_facts *facts, uint32_t index);
/* Returns the index of a pod, or UINT32_MAX, which is that of no object. */
uint32_t mst_facts_find(const struct mst_facts *facts, mst_sym ns, struct mst_str name);
/* Whether an API server has the object. */
bool mst_facts_stored(const struct mst_facts *facts, uint32_t index);
/* The pod if it is unfinished, not terminating and has no node; else NULL. */
const struct mst_pod *mst_facts_pending_pod(const struct mst_facts *facts, uint32_t index);
/* The condition PodScheduled if it is False, else NULL. */
const struct mst_condition *mst_pod_refusal(const struct mst_pod *pod);

#endif
