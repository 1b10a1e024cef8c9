/*
 * node_specs.h - the one-line descriptions of nodes that --nodes takes (docs/simulate.md).
 *
 * A description is COUNT:ITEM,... with the items
 *   RESOURCE=QUANTITY           allocatable
 *   name=PREFIX                 names are PREFIX-NUMBER
 *   like=NODE                   copies of a node of the input; other items override it
 *   label:KEY=VALUE             the same value on every node
 *   label:KEY=VALUE/N           VALUE-0 on the first N nodes, VALUE-1 on the next N, ...
 *   label:KEY=VALUE%N           VALUE-0 to VALUE-(N-1) in turn
 *   taint:KEY[=VALUE]:EFFECT
 *   device:DRIVER=COUNT         DRA devices on each node
 *   attribute:NAME[:TYPE]=VALUE of the devices before it; VALUE/N and VALUE%N as for labels
 *   capacity:NAME=QUANTITY      of the devices before it
 *
 * Invariants: a description that parses yields valid objects, so a mistake is reported once and not
 *             once per node.
 * Not here:   defaults and manifests (node_manifests.h).
 */
#ifndef MST_NODE_SPECS_H
#define MST_NODE_SPECS_H

#include "api/types.h"
#include "base/err.h"
#include "base/mem.h"

#define MST_NODE_SPEC_EXAMPLE "16:nvidia.com/gpu=8"
/* The file name of generated objects in diagnostics. */
#define MST_NODE_SPECS_FILE "--nodes"

enum {
    MST_NODE_SPECS_NODES_MAX = 200000, /* of all descriptions together */
    MST_NODE_SPEC_ITEMS_MAX = 100,
    MST_NODE_SPEC_DEVICES_MAX = 1024, /* of one item */
    MST_NODE_SPEC_PREFIX_MAX = 56,    /* leaves room for "-NUMBER" in a label value */
};

typedef enum {
    MST_ITEM_NAME,
    MST_ITEM_LIKE,
    MST_ITEM_RESOURCE,
    MST_ITEM_LABEL,
    MST_ITEM_TAINT,
    MST_ITEM_DEVICE,
    MST_ITEM_ATTRIBUTE,
    MST_ITEM_CAPACITY,
} mst_node_item_kind;

struct mst_node_item {
    mst_node_item_kind kind;
    struct mst_str key, value;
    struct mst_str effect; /* of a taint */
    struct mst_str type;   /* of an attribute: "bool", "int", "string" or "version" */
    uint32_t count;        /* of devices */
    uint32_t block;        /* nodes or devices per value; 0: no blocks */
    uint32_t cycle;        /* values used in turn; 0: none */
};

/* Borrows the texts of its items. */
struct mst_node_spec {
    uint32_t node_count, item_count;
    struct mst_node_item items[MST_NODE_SPEC_ITEMS_MAX];
};
typedef MST_LIST(struct mst_node_spec) mst_node_specs;

/* Errors MST_EINVAL, MST_EEXIST, MST_ELIMIT, quoting the item. `out` borrows the texts. */
mst_rc mst_node_specs_parse(const char *const *texts, uint32_t count, struct mst_arena *arena,
                            mst_node_specs *out, struct mst_err *err) MST_WARN_UNUSED;

/* The first item of this kind and key, or NULL. An absent key matches any. */
const struct mst_node_item *mst_node_spec_find(const struct mst_node_spec *spec,
                                               mst_node_item_kind kind, struct mst_str key);
/* The index after the attributes and capacities of the device item at this index. */
uint32_t mst_node_spec_device_end(const struct mst_node_spec *spec, uint32_t device);

#endif
