/*
 * survey.h - what the search for remedies needs to know of all nodes, whichever job it is for.
 */
#ifndef MST_REMEDY_SURVEY_H
#define MST_REMEDY_SURVEY_H

#include "remedy/catalog.h"

struct mst_node_survey {
    uint32_t resource_count;
    int64_t **daemons;  /* [resource][row]: requests of per-node pods; NULL where there are none */
    int64_t **capacity; /* [resource][row]: where it exceeds allocatable; else 0 or NULL */
    MST_LIST(uint32_t) terminating; /* placed pods, without those that are stuck */
};

/* The catalog may be NULL. O(pods + nodes). */
const struct mst_node_survey *mst_node_survey_of(const struct mst_cluster *c,
                                                 const struct mst_catalog *catalog,
                                                 struct mst_arena *arena);

#endif
