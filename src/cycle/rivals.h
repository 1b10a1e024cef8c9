/*
 * rivals.h - notices another scheduler that serves one of this scheduler's names.
 *
 * Its bindings are the only evidence: Volcano and scheduler-plugins run without a Lease.
 *
 * Source: spec/adapters.md 9.
 */
#ifndef MST_RIVALS_H
#define MST_RIVALS_H

#include "adapters/adapters.h"
#include "cycle/engine.h"

#define MST_REASON_RIVAL "AnotherScheduler"

struct mst_rivals {
    uint64_t bindings;
    int64_t began_ns; /* the engine's first step */
    struct mst_rival_window {
        int64_t end_ns;
        uint32_t bindings;
    } windows[MST_ADAPTER_COUNT + 1]; /* by mst_adapter_of_scheduler */
};

/* The pod has got a node that this engine did not choose. Requires adapters. */
void mst_rivals_pod_bound(struct mst_engine *engine, uint32_t pod);
/* Since the engine began. */
uint64_t mst_rivals_bindings(const struct mst_engine *engine);

#endif
