/*
 * check.h - the invariants. They read the server's objects and the requests on the wire, never a
 * scheduler's state.
 */
#ifndef MST_DAEMON_SIM_CHECK_H
#define MST_DAEMON_SIM_CHECK_H

#include "network.h"
#include "workload.h"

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
/* Since when one process has held the Lease, renewed it, and not been paused. Otherwise now. */
int64_t check_leader_since(void);
bool check_is_leader(uint32_t instance);

/* ---- check_cluster.c: capacity, devices and gangs ---- */

/* After every change. */
void check_version(const struct version *version);
/* Before a scheduler's deletion of a pod. */
void check_eviction(const struct object *pod);
/* A leader that may evict nothing leaves half-evicted gangs as they are. */
void check_evictions_lapse(void);
bool check_any_gang_partial(void);
/* After faults have stopped and the schedulers have had time, while no job ends. */
void check_settled(void);
/* The first job that has not ended yet, or NULL. */
const struct job *check_unfinished_job(void);

/* ---- check_names.c: what one namespace learns of another ---- */

/* A request leaves an instance. */
void check_names(const struct exchange *x);

/* ---- check_tracking.c: the finalizer of Jobs' pods ---- */

void check_tracking_init(void);
/* A request leaves; is answered; has an outdated version; is lost, or its response is. */
void check_tracking_departure(const struct exchange *x);
void check_tracking_response(const struct exchange *x, int status);
void check_tracking_conflict(const struct exchange *x);
void check_tracking_loss(const struct exchange *x);
/* A part of the response reaches the instance. */
void check_tracking_receipt(const struct exchange *x, struct mst_str bytes);
/* Before a scheduler removes or adds the finalizer, or deletes a Job's pod. */
void check_removal(const struct exchange *x, const struct object *pod);
void check_restoration(const struct exchange *x, const struct object *pod);
void check_tracking_eviction(const struct object *pod);
/* After every change of a Job's pod. */
void check_tracking_version(const struct version *version);
/* The Job controller removes the finalizer; it adds the pod to the Job's status. */
void check_controller_untracks(const struct object *pod);
void check_counted(const struct object *pod, outcome which);
/* Counts a fault of the instance if it has left a pod untracked. */
void check_between_steps(uint32_t instance, sim_count count);
/* At the end. */
void check_successes(void);

#endif
