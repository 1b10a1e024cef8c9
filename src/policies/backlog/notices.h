/*
 * notices.h - lets a later policy add to the cause in the Event WaitingToStart.
 */
#ifndef MST_BACKLOG_NOTICES_H
#define MST_BACKLOG_NOTICES_H

#include "context/protocol.h"

/* Appends to the cause of a job that lacks room. Must change nothing, and name no other job. */
typedef void mst_notice_remark(struct mst_engine *engine, struct mst_ref job, struct mst_buf *out);
/* Has no effect if the Events are off. */
void mst_notices_set_remark(struct mst_engine *engine, mst_notice_remark *remark);

#endif
