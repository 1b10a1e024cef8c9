/*
 * node_specs.h - Node manifests from one-line descriptions (the --nodes flag; docs/input.md).
 */
#ifndef MST_NODE_SPECS_H
#define MST_NODE_SPECS_H

#include "base/err.h"
#include "base/mem.h"

#define MST_NODE_SPEC_EXAMPLE "16:cpu=96,memory=1Ti,nvidia.com/gpu=8"
/* The file name of generated nodes in diagnostics. */
#define MST_NODE_SPECS_FILE "--nodes"

enum {
    MST_NODE_SPECS_NODES_MAX = 200000, /* of all descriptions together */
    MST_NODE_SPEC_ITEMS_MAX = 100,
};

/*
 * Appends a JSON List of the nodes that `specs` describe. Each is COUNT:ITEM,... with the items
 *   RESOURCE=QUANTITY           allocatable; pods defaults to 110
 *   name=PREFIX                 names are PREFIX-NUMBER; the default is "node"
 *   label:KEY=VALUE             the same value on every node
 *   label:KEY=VALUE/N           VALUE-0 on the first N nodes, VALUE-1 on the next N, ...
 *   label:KEY=VALUE%N           VALUE-0 to VALUE-(N-1) in turn
 *   taint:KEY[=VALUE]:EFFECT
 * The numbers of a name prefix and of VALUE/N continue from one description to the next.
 *
 * Errors   MST_EINVAL, MST_EEXIST, MST_ELIMIT, quoting the item; `out` is unchanged.
 */
mst_rc mst_node_specs_write(const char *const *specs, uint32_t count, struct mst_buf *out,
                            struct mst_err *err) MST_WARN_UNUSED;

#endif
