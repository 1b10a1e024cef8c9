/*
 * tree_helper.h - trees of groups for the fixture of engine_helper.h.
 */
#ifndef MST_TREE_HELPER_H
#define MST_TREE_HELPER_H

#include "cluster/tree.h"
#include "engine_helper.h"

struct tree_group {
    const char *name, *parent;
    int min;  /* 0: policy basic */
    int pods; /* PodGroups: pods NAME-0, NAME-1, ... of one CPU each */
    int priority;
    bool whole;           /* disruptionMode all */
    const char *key;      /* topology constraint */
    const char *node;     /* the pods run there already */
    const char *workload; /* default "w" */
};

/* A fixture with the gates that trees need. */
struct host *tree_host(bool upstream);
/* Adds or updates a CompositePodGroup. */
void tree_composite(struct host *h, struct tree_group g);
/* Adds or updates a PodGroup, and adds its pods. */
void tree_leaf(struct host *h, struct tree_group g);
/* Adds only the pods. */
void tree_pods(struct host *h, struct tree_group g);
/* The number of logged lines that begin with `prefix`. */
int tree_lines(struct host *h, const char *prefix);

#endif
