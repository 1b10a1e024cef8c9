/*
 * compute_domains.h - stands in for NVIDIA's controller, which creates a ResourceClaimTemplate for
 * the channel of each ComputeDomain. Unless the input has channels, it also stands in for the
 * driver, which publishes one on each node.
 */
#ifndef MST_COMPUTE_DOMAINS_H
#define MST_COMPUTE_DOMAINS_H

#include "manifest/workloads.h"

#define MST_COMPUTE_DOMAIN_DRIVER "compute-domain.nvidia.com"

/* True, with a warning, for a ComputeDomain that no controller has seen yet. */
bool mst_compute_domain_is_assumed(const struct mst_other_doc *doc, struct mst_diags *diags);
/* The JSON of its template, in the scenario's arena; absent if the input has that template. */
struct mst_str mst_compute_domain_channel(struct mst_scenario *scenario,
                                          const struct mst_value *domain);

/* Returns a List of what those templates need and the input lacks, and sets `assumes_channels`. */
struct mst_str mst_compute_domain_devices(struct mst_scenario *scenario);
/* Writes the ResourceSlice with a node's channel. */
void mst_compute_domain_slice(struct mst_str node, struct mst_json_writer *w);

#endif
