/*
 * placeholders.h - capacity for members of a gang that are declared but not created yet.
 *
 * A placeholder is a member without an API object. It is placed, reserved for and preempted like
 * any other, but never bound: it stays assumed until a real member takes over its node.
 */
#ifndef MST_PLACEHOLDERS_H
#define MST_PLACEHOLDERS_H

#include "adapters/adapters.h"
#include "base/map.h"
#include "context/protocol.h"

struct mst_str mst_placeholder_name(struct mst_str group, struct mst_str task_group, uint32_t index,
                                    struct mst_arena *arena);
/* The inverse; points into `name`. From the root of a tree it reads LEAF:TASK_GROUP. */
struct mst_str mst_placeholder_task_group(struct mst_str group, struct mst_str name);

/* Gives a gang exactly its expected placeholders. Removing the last one may free a group's row. */
void mst_placeholders_set(struct mst_engine *engine, const struct mst_adapted_root *root);
/* Removes those of a PodGroup that its adapter has withdrawn. */
void mst_placeholders_drop(struct mst_engine *engine, mst_sym ns, struct mst_str group);

/*
 * For a root whose pending members were just nominated to the nodes of placeholders. It is
 * attempted first, because a nomination keeps out neither higher priorities nor reservations.
 */
void mst_placeholders_claim(struct mst_engine *engine, uint32_t group);

/* No garbage collector deletes the placeholders of that node, so the next sync replaces them. */
void mst_placeholders_node_removed(struct mst_engine *engine, uint32_t node);

/*
 * A failed binding is an `error`, and is retried on the same nodes. If the member then fits nowhere
 * and no real member has a node, the placeholders give up theirs.
 */
void mst_placeholders_member_failed(struct mst_engine *engine, uint32_t member, bool error);

/* For any change of a pod or its claims. Placeholders may be waiting to copy those. */
void mst_placeholders_claim_reported(struct mst_engine *engine, uint32_t pod);

struct mst_placeholders {
    uint64_t made;
    struct mst_map await_claims; /* The keys are rows of PodGroups with an awaited sample. */
    struct mst_map erred;        /* The keys are rows of roots whose last failure was an error. */
    struct mst_map stranded;     /* The next sync remakes the placeholders of these PodGroups. */
    /*
     * The condition MST_COND_PLACEHOLDERS (placeholder_status.c). Only through it do the commands
     * and a new leader learn where placeholders are.
     */
    struct mst_map changed; /* namespace and root of gangs whose condition may be out of date */
    int64_t next_ns;
};

/* After every sync of a gang; `has_grant` as in struct mst_adapted_root. */
void mst_placeholders_changed(struct mst_engine *engine, mst_sym ns, struct mst_str root,
                              bool has_grant);
/* The same for the gang of a pod that has got or lost a node, if it is a placeholder. */
void mst_placeholder_moved(struct mst_engine *engine, uint32_t pod);
/* At the end of a step: writes the conditions that have changed, at most every two seconds. */
void mst_placeholders_publish(struct mst_engine *engine);
/* Before the first attempt: nominates placeholders to the nodes that the conditions list. */
void mst_placeholders_take_over(struct mst_engine *engine);
/* For an engine on a snapshot: syncs the adapters, with the placeholders of the conditions. */
void mst_placeholders_load(struct mst_engine *engine);

#endif
