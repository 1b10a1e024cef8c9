/*
 * volume_topology.h - from which nodes a newly provisioned volume can be reached.
 *
 * A volume for one node is a disk in one domain, such as a zone. A volume for many nodes is a file
 * system that spans all that its class allows. A real driver decides this, and no object says how.
 *
 * Source: kubernetes-csi/external-provisioner v5, topology.go.
 */
#ifndef MST_VOLUME_TOPOLOGY_H
#define MST_VOLUME_TOPOLOGY_H

#include "sim/apiserver.h"

struct mst_volume_request {
    const struct mst_pvc *claim;
    const struct mst_storage_class *class;
    mst_sym driver;
    struct mst_str node; /* as selected by the scheduler; absent: the class binds immediately */
    bool zonal;          /* The volume stays in the zone of that node, whatever its access modes. */
};

/* Returns the volume's node affinity in the server's arena; not set if all nodes can reach it. */
struct mst_node_selector mst_volume_topology(struct mst_apiserver *server,
                                             const struct mst_volume_request *request);
/* Reports a changed or removed object. */
void mst_volume_topology_notify(struct mst_apiserver *server, const struct mst_served *served);

#endif
