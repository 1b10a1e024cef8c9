/*
 * faults.h - when processes, watches and the server's history are disturbed, while sim.faulty.
 *
 * Not here: faults of single requests (network.c).
 */
#ifndef MST_DAEMON_SIM_FAULTS_H
#define MST_DAEMON_SIM_FAULTS_H

#include "sim.h"

void faults_init(void);
/* The instance has bound, evicted or allocated: the worst moment for it to be disturbed. */
void faults_after_write(uint32_t instance);
void faults_disturb_within(uint32_t instance, int64_t ns);

#endif
