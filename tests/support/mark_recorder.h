/*
 * mark_recorder.h - marks (framework/marks.h) written down: one line for each sample, and whether
 * its stopwatch ran since it was set to zero. Asserts what every host may rely on: no stopwatch is
 * started twice.
 *
 *     filter Success ran            plugin filter NodeName Success ran
 *     hint NodeResourcesFit NodeAdd yes ran         event NodeAdd ran
 *     preemption pod Success ran    node-hint no ran
 */
#ifndef MST_MARK_RECORDER_H
#define MST_MARK_RECORDER_H

#include "framework/marks.h"

struct mark_recorder {
    struct mst_marks marks;
    bool goes[MST_PART_COUNT], ran[MST_PART_COUNT];
    struct mst_buf log;
};

static const char *const mark_names[MST_PART_COUNT] = {
    [MST_PART_PRE_ENQUEUE] = "pre-enqueue",
    [MST_PART_PRE_FILTER] = "pre-filter",
    [MST_PART_FILTER] = "filter",
    [MST_PART_POST_FILTER] = "post-filter",
    [MST_PART_PRE_SCORE] = "pre-score",
    [MST_PART_SCORE] = "score",
    [MST_PART_NORMALIZE] = "normalize",
    [MST_PART_RESERVE] = "reserve",
    [MST_PART_UNRESERVE] = "unreserve",
    [MST_PART_PERMIT] = "permit",
    [MST_PART_PRE_FLIGHT] = "pre-flight",
    [MST_PART_PRE_BIND] = "pre-bind",
    [MST_PART_BIND] = "bind",
    [MST_PART_POST_BIND] = "post-bind",
    [MST_PART_SIGN] = "sign",
    [MST_PART_PLACEMENT_FEASIBLE] = "feasible",
    [MST_PART_GROUP_POST_FILTER] = "group-post-filter",
    [MST_PART_PLACEMENT_GENERATE] = "generate",
    [MST_PART_PLACEMENT_SCORE] = "placement-score",
    [MST_PART_PLACEMENT] = "placement",
    [MST_PART_TREE_PLACEMENT] = "tree-placement",
    [MST_PART_RESIZE] = "resize",
    [MST_PART_PLUGIN] = "plugin",
    [MST_PART_QUEUE_HINT] = "hint",
    [MST_PART_EVENT] = "event",
    [MST_PART_PREEMPTION] = "preemption",
    [MST_PART_NODE_HINT] = "node-hint",
    [MST_PART_RESCORE] = "rescore",
    [MST_PART_STORE] = "store",
};

void mark_zero(void *ctx, uint32_t parts);

void mark_go(void *ctx, mst_part part);

void mark_halt(void *ctx, mst_part part);

void mark_sample(void *ctx, mst_part part, const struct mst_sample *s);

void mark_recorder_init(struct mark_recorder *r);

void mark_recorder_done(struct mark_recorder *r);

/* How many lines begin with these words. */
uint32_t mark_count(const struct mark_recorder *r, const char *words);

#endif
