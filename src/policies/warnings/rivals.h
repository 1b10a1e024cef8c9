/*
 * rivals.h - notices another scheduler that serves one of this scheduler's names.
 *
 * Its bindings are the only evidence: Volcano and scheduler-plugins run without a Lease.
 *
 * The Event comes once a minute. After ten such bindings for the name volcano in a minute, no
 * PodGroup's phase is written until the next minute ends.
 */
#ifndef MST_RIVALS_H
#define MST_RIVALS_H

#include "context/protocol.h"

#define MST_REASON_RIVAL "AnotherScheduler"

/* Since the engine began. */
uint64_t mst_rivals_bindings(const struct mst_engine *engine);

#endif
