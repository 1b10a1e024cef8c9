/*
 * request_index.h - the names of muster's ProvisioningRequests, and the state of those that exist.
 *
 * It needs no provisioningClassName, so explain finds them without the configuration file.
 */
#ifndef MST_REQUEST_INDEX_H
#define MST_REQUEST_INDEX_H

#include "backlog/reservation.h"
#include "context/protocol.h"

/* A request is named "muster-<id>-<try>". */
#define MST_REQUEST_PREFIX "muster-"
struct mst_request_id {
    char text[17];
};
/* The root's UID; for an adapted gang, which has none, a hash of its name in `buffer`. */
struct mst_str mst_request_id_of(const struct mst_group_row *root, struct mst_request_id *buffer);
/* Returns the try, or 0 for any other name. */
uint32_t mst_request_parse_name(struct mst_str name, struct mst_str *ret_id);
/* True for a condition that ends a try. */
bool mst_request_has_failed(const struct mst_condition *condition);

struct mst_request_view {
    struct mst_str name;    /* absent: there is no request */
    struct mst_str state;   /* Pending, Accepted, Provisioned, or the type of the failure */
    struct mst_str message; /* the autoscaler's */
    int64_t pods;
};

/* The latest request of a root group, in `arena`. */
struct mst_request_view mst_request_of(const struct mst_engine *engine, uint32_t root,
                                       struct mst_arena *arena);

#endif
