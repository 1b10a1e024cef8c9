/*
 * volume_zone.h - for which node a gang orders its shared volume, which may reach only that zone.
 */
#ifndef MST_VOLUME_ZONE_H
#define MST_VOLUME_ZONE_H

#include "context/protocol.h"
#include "placement/placement.h"

/*
 * Returns the node of a placed member that mounts the claim, or MST_SYM_NONE. Its zone has the most
 * such members, of the zones that could hold the gang, or else of all. O(members + nodes).
 */
mst_sym mst_volume_node(struct mst_engine *engine, const struct mst_group_try *t,
                        struct mst_str claim);

#endif
