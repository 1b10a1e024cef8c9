/*
 * gate_history.h - feature gates that Kubernetes added or removed up to v1.38.
 */
#ifndef MST_GATE_HISTORY_H
#define MST_GATE_HISTORY_H

#include "api/names.h"

/* Minor versions; 0: before the recorded range, or not yet. */
struct mst_gate_history {
    const char *name;
    uint32_t added, removed;
    const char *successor; /* of a removed gate; NULL if nothing needs to be enabled instead */
};

/* NULL for any other name. */
const struct mst_gate_history *mst_gate_history_of(struct mst_str name);

#endif
