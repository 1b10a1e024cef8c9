/*
 * discover.h - periodic API discovery: which optional kinds the server serves, in which version.
 *
 * Invariants: `done` is called from the loop after every complete round. A failed request is
 *             retried and never reported as "not served". A group that alone keeps failing with a
 *             server error keeps its last result, which at first is "served".
 */
#ifndef MST_DISCOVER_H
#define MST_DISCOVER_H

#include "client/client.h"

struct mst_discovery;

struct mst_served_apis {
    /* The first served entry of the kind's `versions`; NULL if none, or if it is not wanted. */
    const char *version[MST_KIND_COUNT];
};

struct mst_discovery_options {
    struct event_base *loop;
    struct mst_client *client;
    const struct mst_log *log;
    bool wanted[MST_KIND_COUNT];
    int64_t period_ms; /* between rounds; 0: 30 s */
    void (*done)(void *ctx, const struct mst_served_apis *served);
    void *ctx;
};

struct mst_discovery *mst_discovery_new(const struct mst_discovery_options *options);
void mst_discovery_free(struct mst_discovery *discovery);
/* Brings the next round forward to a second from now, however often it is called. */
void mst_discovery_refresh(struct mst_discovery *discovery);

#endif
