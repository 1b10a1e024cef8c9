/*
 * nominees.c - see nominees.h.
 */
#include "cluster/nominees.h"

#include "cluster/reserved.h"

const struct mst_nominee_texts mst_nominee_texts[MST_NOMINEE_KINDS] = {
    [MST_NOMINEE_POD] = { NULL, "the free capacity is held for nominated pods" },
    [MST_NOMINEE_RESERVED] = { MST_REASON_RESERVED,
                               "the free capacity is reserved for a gang ahead of it" },
    [MST_NOMINEE_VACATED] = { "node(s) were being cleared for a waiting job",
                              "the free capacity is held for a job for which pods are moving" },
    [MST_NOMINEE_MOVE] = { "node(s) were held for a pod that is moving",
                           "the free capacity is held for a pod that is moving" },
    [MST_NOMINEE_RESTART] = { MST_REASON_HELD,
                              "the free capacity is held for a restarting gang or service" },
};
