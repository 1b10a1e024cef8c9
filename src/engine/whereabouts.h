/*
 * whereabouts.h - what the engine is working on, for the message and the note about a crash.
 */
#ifndef MST_WHEREABOUTS_H
#define MST_WHEREABOUTS_H

#include "cluster/aside.h"
#include "context/protocol.h"

struct mst_named {
    const char *kind; /* NULL: there is no such object */
    struct mst_str ns, name;
};

struct mst_whereabouts {
    struct mst_named object, workload;
    struct mst_aside job; /* The time is unset, and both keys are 0 if no job is in hand. */
    uint64_t kin;         /* See mst_pod_kin. */
};

/* Neither function allocates or writes, so a signal handler may call both. */
/* Returns the name of the policy whose hook runs, or NULL. */
const char *mst_engine_policy_at_work(const struct mst_engine *engine);
/* The texts are borrowed from the engine. */
struct mst_whereabouts mst_engine_whereabouts(const struct mst_engine *engine);

#endif
