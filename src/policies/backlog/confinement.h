/*
 * confinement.h - lets a policy keep a waiter to some of the nodes that its pods accept.
 */
#ifndef MST_BACKLOG_CONFINEMENT_H
#define MST_BACKLOG_CONFINEMENT_H

#include "context/protocol.h"
#include "placement/need.h"

/* Narrows a parked job's need on rows that have changed. If it returns false, the job is woken. */
typedef bool mst_need_narrower(struct mst_engine *engine, struct mst_need *need,
                               struct mst_changed_rows rows);
/* Returns the need of the job whose attempt has just failed, or NULL. The caller may narrow it. */
struct mst_need *mst_backlog_current_need(struct mst_engine *engine, mst_need_narrower *again);
/* The job may use more nodes or victims than its last attempt could, and so gets another. */
void mst_backlog_widen(struct mst_engine *engine, struct mst_ref entity);
/* Ends the job's reservation if it holds a node that is not allowed any more. */
void mst_backlog_confine_holder(struct mst_engine *engine, struct mst_ref entity,
                                bool (*allows)(const struct mst_engine *engine, uint32_t pod,
                                               uint32_t row));

#endif
