/*
 * node_manifests.h - the Nodes, ResourceSlices, CSINodes and DeviceClasses that --nodes describes.
 *
 * The numbers of a name prefix and of a label's VALUE/N continue from one description to the next.
 * A copy is a healthy node: it is not cordoned, and has no taints that report a condition.
 */
#ifndef MST_NODE_MANIFESTS_H
#define MST_NODE_MANIFESTS_H

#include "manifest/scenario.h"

enum { MST_NODE_MANIFESTS_BYTES_MAX = 256 << 20 };

/*
 * Appends a JSON List. `input` has the nodes to copy, and the DeviceClasses that exist.
 *
 * Errors   MST_EINVAL: a node to copy is missing. MST_ELIMIT: the text would be too long.
 */
mst_rc mst_node_manifests_write(mst_node_specs specs, const struct mst_scenario *input,
                                struct mst_buf *out, struct mst_err *err) MST_WARN_UNUSED;
/* Returns the amount of CPU or memory that some pool has only by default, or nullptr. */
const char *mst_node_default_of(mst_node_specs specs, struct mst_str resource);

/* Whether --nodes made this document. */
static inline bool mst_doc_is_described(const struct mst_scenario_doc *doc)
{
    return mst_str_is(doc->file, MST_NODE_SPECS_FILE);
}

#endif
