/*
 * relocate.h - keeps each stand-in, of a restart or a move, where its pod could start now.
 *
 * Relocation precedes every attempt, so it is ahead of all waiting jobs. A stand-in takes a
 * reserved node only if no other has room, or to keep its gang in one domain.
 */
#ifndef MST_RESTART_RELOCATE_H
#define MST_RESTART_RELOCATE_H

#include "backlog/stand_in.h"

typedef MST_VEC(struct mst_stand_in *) mst_stand_ins;

/* Returns the topology constraints of the group and its ancestors. MST_ROW_NONE has none. */
struct mst_domains mst_domains_of(const struct mst_cluster *c, uint32_t group);
/* Notes the node's domains: the stand-in keeps to the required ones, and prefers the others. */
void mst_stand_in_locate(struct mst_engine *engine, struct mst_stand_in *s,
                         struct mst_domains required, uint32_t node);
/* Returns at how many of the widest levels the row lies in the same domain as that node. */
uint32_t mst_stand_in_shared_levels(const struct mst_nodes *nodes, const struct mst_stand_in *s,
                                    uint32_t row);
/* Returns the team queue that the stand-in is charged to: its replacement's, if that inherits. */
uint32_t mst_stand_in_team(const struct mst_cluster *c, const struct mst_stand_in *s);
/* Notes whether a pod of another job, which has just got a node, may have taken the room. */
void mst_stand_in_contest(const struct mst_engine *engine, struct mst_stand_in *s, uint32_t pod);

/*
 * Moves the stand-ins of one job whose nodes no longer take them, and returns whether one has found
 * a new node. `anchors` has the scopes (mst_domains) in which the job still runs pods; the
 * stand-ins of another scope may change its domain together. With NULL, none do.
 */
bool mst_stand_ins_relocate(struct mst_engine *engine, mst_stand_ins list,
                            const struct mst_map *anchors);
/*
 * Returns whether the room of `others` would give each stand-in of `list` a node. If so, the others
 * leave the nodes that are needed, and the caller relocates `list` first.
 */
bool mst_stand_ins_make_way(struct mst_engine *engine, mst_stand_ins list, mst_stand_ins others);

#endif
