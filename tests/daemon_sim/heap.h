/*
 * heap.h - whose heap blocks are whose, so that an instance's collector scans only its own.
 *
 * With one heap for all, the ids of one instance would keep the other's symbols alive and hide a
 * holder that the collector misses.
 */
#ifndef MST_DAEMON_SIM_HEAP_H
#define MST_DAEMON_SIM_HEAP_H

#include "sim.h"

/* New blocks belong to this instance's main thread, or to NOBODY. Returns the previous owner. */
uint32_t heap_use(uint32_t owner);
/* The number of live blocks of an instance's main thread. */
uint32_t heap_blocks(uint32_t instance);

#endif
