/*
 * edits.h - the log line that names the queues in which two trees differ.
 */
#ifndef MST_TEAMS_EDITS_H
#define MST_TEAMS_EDITS_H

#include "base/log.h"
#include "teams/tree.h"

/*
 * A queue has changed if its settings in force have, also those that it inherits or sums up.
 * Logs nothing if no queue differs. `before` may be NULL.
 */
void mst_team_edit_log(const struct mst_log *log, const struct mst_team_tree *before,
                       const struct mst_team_tree *after);

#endif
