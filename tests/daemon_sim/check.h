/*
 * check.h - the invariants. They read the server's objects and the requests on the wire, never a
 * scheduler's state.
 */
#ifndef MST_DAEMON_SIM_CHECK_H
#define MST_DAEMON_SIM_CHECK_H

#include "network.h"
#include "store.h"

/* ---- check_lease.c: fencing and takeover ---- */

void check_lease_init(void);
/* A request leaves an instance; it reaches the server. */
void check_departure(const struct exchange *x);
void check_arrival(const struct exchange *x);
/* The server accepts a write of the Lease. `holder` is empty for a release. */
void check_lease_write(const struct exchange *x, struct mst_str holder);
/* Faults excuse an instance from the election's time limits until then. */
void check_election_disturbed(uint32_t instance, int64_t until_ns);
void check_paused(uint32_t instance, int64_t until_ns);
/* The instance has exited because it lost the Lease. */
void check_lease_lost(uint32_t instance);

/* ---- check_cluster.c: capacity, devices and gangs ---- */

/* After every change. */
void check_version(const struct version *version);
/* Before a scheduler's deletion of a pod. */
void check_eviction(const struct object *pod);
bool check_any_gang_partial(void);
/* After faults have stopped and the schedulers have had time, while no job ends. */
void check_settled(void);
/* The first job that has not ended yet, or NULL. */
const struct job *check_unfinished_job(void);

#endif
