/*
 * setup_queues.h - whether team queues apply to a command's input, and from which source.
 *
 * The first of these decides: --queues, --config, the arguments that the cluster's scheduler has
 * recorded, and the presence of the ConfigMap muster-queues.
 */
#ifndef MST_SETUP_QUEUES_H
#define MST_SETUP_QUEUES_H

#include "cli/command.h"

#define MST_QUEUE_FLAGS                                                                            \
    { .name = "queues",                                                                            \
      .arg = "FILE|SOURCE",                                                                        \
      .file = true,                                                                                \
      .help = "apply these team queues; a queues.yaml or the chart's values.yaml, or the\n"        \
              "input's from the source ConfigMap, Volcano or KAI; none turns them off\n"           \
              "(default: as configured, or else as the input shows)" },                            \
        { .name = "scheduler-namespace",                                                           \
          .arg = "NAMESPACE",                                                                      \
          .help = "where the cluster's scheduler has its Lease and its queues (default: as the\n"  \
                  "chart has recorded it, or else kube-system)" },                                 \
        { .name = "pool-label",                                                                    \
          .arg = "KEY",                                                                            \
          .help = "the node label whose values are the pools of the queues" },                     \
    {                                                                                              \
        .name = "reclaim", .arg = "MODE", .values = "Never|Guarantee|Share",                       \
        .help = "up to what a queue may evict the borrowing jobs of others"                        \
    }

struct mst_setup;
struct mst_team_tree;

/* The path that --queues names; NULL for a source, or without the flag. */
const char *mst_setup_queues_file(const struct mst_args *args);
/* Reads that file. Returns a tree that the caller frees, or NULL after it has printed why not. */
struct mst_team_tree *mst_setup_queues_tree(struct mst_setup *setup, const struct mst_args *args,
                                            struct mst_buf *ret_text);
/* Before the objects are loaded: checks and adds that file. Returns an exit code, like the next. */
int mst_setup_queues_read(struct mst_setup *setup, const struct mst_args *args);
/* After that: changes the configuration and its text, or warns of queues that stay unused. */
int mst_setup_queues_apply(struct mst_setup *setup, const struct mst_args *args);

#endif
