/*
 * nominees.c - see nominees.h.
 */
#include "cluster/nominees.h"

#include "cluster/reserved.h"

const struct mst_nominee_texts mst_nominee_texts[MST_NOMINEE_KINDS] = {
    [MST_NOMINEE_POD] = { NULL, "the free capacity is held for nominated pods" },
    [MST_NOMINEE_RESERVED] = { MST_REASON_RESERVED,
                               "the free capacity is reserved for a gang ahead of it" },
    [MST_NOMINEE_MOVE] = { NULL, "the free capacity is held for nominated pods" },
    [MST_NOMINEE_RESTART] = { MST_REASON_HELD, "the free capacity is held for a restarting gang" },
};
