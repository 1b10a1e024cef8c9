/*
 * contest.h - a full cluster in which other jobs want the places of crashed and moved pods.
 *
 * The home team runs a gang on whole nodes, and a movable job on half of the node SOURCE. The other
 * team runs a pod on half of DESTINATION. Only some waiting jobs tolerate the empty node ANNEX, so
 * they compete for the home team's limit alone.
 */
#ifndef MST_SIM_CONTEST_H
#define MST_SIM_CONTEST_H

#include "script.h"

enum { NODE_CPU = 4000, HOME_PRIORITY = 10, GANG_SIZE_MAX = 2 };
enum { FRESH = GANG_SIZE_MAX, SOURCE, DESTINATION, ANNEX, IDLE };
enum { HOME, AWAY };
enum { WAITING_GANG, MOVABLE_GANG = 3, GANG = 5 };

struct sim_contest {
    int size;
    struct sim_pod member, movable;
    bool covered; /* The home team's guarantee is exactly what it runs. */
};

/* These are in contest_stage.c. */
void sim_contest_configure(struct sim *s, struct mst_buf *args);
struct sim_contest sim_contest_populate(struct sim *s);
/* Adds the group of such members. */
void sim_contest_add_gang(struct sim *s, const struct sim_pod *member, int size);

#endif
