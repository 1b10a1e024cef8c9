/*
 * hints.h - what the notes on a foreign gang state, for code that must not depend on their wording.
 */
#ifndef MST_ADAPTERS_HINTS_H
#define MST_ADAPTERS_HINTS_H

#include "adapters/adapters.h"

#define MST_SAYS_ORDERED                                                                           \
    "a StatefulSet creates its pods one by one unless it has podManagementPolicy: Parallel"

struct mst_gang_hints {
    bool may_await_order; /* The missing pods may be those that a StatefulSet creates later. */
    bool lacks_launcher;  /* Of an MPIJob's minimum, only the launcher is missing. */
    bool by_evidence;     /* The gang is inferred from signs that its pods work together. */
    bool guesses_quota;   /* The notes only guess that a ResourceQuota refuses the missing pods. */
};

/* No flag is set unless `root` is the root group of a foreign gang. `a` may be NULL. */
struct mst_gang_hints mst_adapters_hints(struct mst_adapters *a, mst_sym ns, struct mst_str root);

#endif
