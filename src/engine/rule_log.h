/*
 * rule_log.h - logs which named rule acts on which job.
 *
 * Invariants: a rule has at most one line for a job in each hour, although plans repeat it.
 */
#ifndef MST_RULE_LOG_H
#define MST_RULE_LOG_H

#include "context/protocol.h"

/* Sets engine->cluster.rules. `off` is as in struct mst_rules. */
void mst_rule_log_init(struct mst_engine *engine, uint64_t off);
void mst_rule_log_done(struct mst_engine *engine);

#endif
