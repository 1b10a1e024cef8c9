/*
 * queue_objects.h - the two ConfigMaps of team queues. No other ConfigMap is decoded.
 *
 * Their `data` is in mst_foreign_group.spec.
 */
#ifndef MST_QUEUE_OBJECTS_H
#define MST_QUEUE_OBJECTS_H

#include "codec/tape.h"

#define MST_QUEUES_NAME "muster-queues"
#define MST_QUEUES_KEY "queues.yaml"
#define MST_QUEUE_USAGE_NAME "muster-queue-usage"
#define MST_QUEUE_USAGE_KEY "usage.json"
#define MST_QUEUES_VALID_KEY "last-valid.yaml" /* a copy of the document in force */
#define MST_QUEUE_SPENDING_KEY "spending.json" /* see teams/allocation.h */
#define MST_QUEUE_ARGS_KEY "args"              /* the leader's argument `queues`, as JSON */

/* Whether the manifest of a ConfigMap is one of the two. */
bool mst_config_map_is_read(const struct mst_value *manifest);

#endif
