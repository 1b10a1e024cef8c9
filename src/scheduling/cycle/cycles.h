/*
 * cycles.h - one attempt of an entity, with its effects.
 */
#ifndef MST_CYCLES_H
#define MST_CYCLES_H

#include "cycle/attempt.h"

/* False: extenders have to answer first, and nothing has happened yet. */
bool mst_engine_pod_cycle(struct mst_engine *engine, const struct mst_popped *popped);
bool mst_engine_group_cycle(struct mst_engine *engine, const struct mst_popped *popped);
/* Permit and binding of a placed member. */
void mst_engine_bind_member(struct mst_engine *engine, const struct mst_framework *fw,
                            uint32_t pod);
/* Sets the conditions of a group whose members have been submitted. */
void mst_engine_group_scheduled(struct mst_engine *engine, const struct mst_group_try *t);

/* The pass has found neither nodes nor victims. Returns true if the next one takes its place. */
bool mst_pass_is_dropped(struct mst_engine *engine, uint64_t rejecters);

#endif
