/*
 * holds.h - the stand-ins of restarts and moves, and which jobs may take their place.
 *
 * The engine tells where they are. Their queues and rights follow from the world's own pods.
 *
 * While a stand-in exists, no check judges compact placement, the avoidance of refusing nodes, or
 * the choice among victims. Its required domain is judged only for a flat native gang with a
 * running member.
 */
#ifndef MST_SIM_HOLDS_H
#define MST_SIM_HOLDS_H

#include "queues.h"

#define SIM_EACH_HOLD(h, holds)                                                                    \
    for (const struct sim_hold *h = (holds)->v; h && h < (holds)->v + (holds)->n; h++)

/* ---- holds.c ---- */

void sim_holds_read(const struct sim *s, sim_holds *out);
/* Brings `holds`, `losses` and what replacements inherit up to date. */
void sim_holds_refresh(struct sim *s);
/*
 * Between two attempts, the API does not tell what a reservation takes. One that can start at once
 * has no condition, and one that was overruled overbooks its node until it is planned again.
 */
bool sim_is_reserved(const struct sim *s, int node);
/* Returns the nodes that are reserved for the pod's job, a bit each. */
unsigned sim_reserved_for(const struct sim *s, int pod);
/* Returns when a hold for a restart must have ended, by the losses of its own job. */
int64_t sim_hold_deadline(struct sim *s, const struct sim_hold *h);
/* Returns the next pod that the hold may stand for, or NULL. The cursor starts at 0. */
const struct sim_pod *sim_hold_model(const struct sim *s, const struct sim_hold *h,
                                     uint32_t *cursor);
struct sim_charge sim_hold_charge(const struct sim *s, const struct sim_hold *h);
struct sim_load sim_hold_load(const struct sim_hold *h);

/* ---- hold_rights.c ---- */

/* Returns whether the hold is certainly, or possibly, for a pod of the waiting pod's job. */
bool sim_hold_is_for(const struct sim *s, const struct sim_hold *h, int pod);
bool sim_hold_may_be_for(const struct sim *s, const struct sim_hold *h, int pod);
/* Returns whether the job could certainly, or possibly, evict the held pods if they ran. */
bool sim_hold_yields(const struct sim *s, const struct sim_hold *h, int pod);
bool sim_hold_may_yield(const struct sim *s, const struct sim_hold *h, int pod);

/* A gang that lacks a node waits on while others regain theirs, or while its victims leave. */
void sim_prolong_holds(struct sim *s, const sim_holds *holds);

#endif
