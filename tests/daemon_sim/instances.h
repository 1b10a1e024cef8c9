/*
 * instances.h - the two schedulers and their supervisor, which restarts one that has ended.
 */
#ifndef MST_DAEMON_SIM_INSTANCES_H
#define MST_DAEMON_SIM_INSTANCES_H

#include "sim.h"

/* Chooses the seed's configuration and starts both. */
void instances_init(void);
void instances_done(void);

/* Whether waiting gangs reserve capacity in this seed. */
bool instances_reserve(void);
bool instance_may_evict(uint32_t instance);
/* Counts its starts; 0 while it is down. */
uint32_t instance_life(uint32_t instance);

/* For loop_init. */
void instance_exited(uint32_t instance);
/* These need a running instance. */
void instance_kill(uint32_t instance);
void instance_terminate(uint32_t instance);

#endif
