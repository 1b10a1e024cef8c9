/*
 * job_teams.h - the team queue in which the jobs of each team of a trace run.
 *
 * A team gets a namespace whose label selects its queue, so that no list of namespaces holds it.
 */
#ifndef MST_JOB_TEAMS_H
#define MST_JOB_TEAMS_H

#include "config/config.h"
#include "manifest/scenario.h"
#include "teams/tree.h"
#include "trace/trace.h"

/* Zero-initialised: queues are off. */
struct mst_job_teams {
    mst_sym *namespaces; /* by the trace's team */
    mst_strs unmatched;  /* the teams whose jobs name no queue */
};

/*
 * Returns the leaf of the team's name in lower case, else the one that lists a namespace of that
 * name, else MST_TEAM_NONE. The tree may be NULL.
 */
uint32_t mst_job_team_leaf(const struct mst_team_tree *tree, struct mst_str team);
/* Adds a namespace for each such leaf to the scenario, in whose arena the result lives. */
struct mst_job_teams mst_job_teams_add(const struct mst_trace *trace, struct mst_scenario *scenario,
                                       const struct mst_config *config);

#endif
