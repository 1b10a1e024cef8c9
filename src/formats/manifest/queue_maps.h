/*
 * queue_maps.h - the ConfigMaps of team queues in an input.
 *
 * Of those with one name, a single namespace counts: that of a --queues file, else of the first
 * written one, else the scheduler's. Any tenant can store such a ConfigMap in its own namespace.
 */
#ifndef MST_QUEUE_MAPS_H
#define MST_QUEUE_MAPS_H

#include "codec/doc.h"
#include "manifest/scenario.h"

struct mst_config;
struct mst_spending;

/* Returns the ConfigMap muster-queues with this queues.yaml. Both texts are borrowed. */
struct mst_doc *mst_queue_map_of(struct mst_str ns, struct mst_str text, struct mst_arena *arena);
/* Before mst_scenario_load: adds a ConfigMap with this queues.yaml. `path` is borrowed. */
void mst_queue_maps_add(struct mst_scenario *scenario, struct mst_str path, struct mst_str text);
/* Before chaining: drops those that do not count, with a warning unless they are replaced. */
void mst_queue_maps_choose(struct mst_scenario *scenario, struct mst_diags *diags);
/* The first document of that ConfigMap, or NULL. */
const struct mst_scenario_doc *mst_queue_map_find(const struct mst_scenario *scenario,
                                                  const char *name);
/* Returns the input's muster-queue-usage with this spending, or else a new one. */
struct mst_object *mst_queue_usage_with(const struct mst_scenario *scenario,
                                        const struct mst_config *config,
                                        const struct mst_spending *spending,
                                        struct mst_arena *arena);
/* Returns the names that the cluster's muster serves, between spaces. Empty if they are unknown. */
struct mst_str mst_served_scheduler_names(const struct mst_scenario *scenario,
                                          struct mst_arena *arena);
/* Returns whether that is another scheduler, for which only the command has added a profile. */
bool mst_only_modelled(const struct mst_scenario *scenario, struct mst_str scheduler);

#endif
