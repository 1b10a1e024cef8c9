/*
 * feeds.h - everything that the engine follows at the API server: one reflector per kind.
 *
 * Lists and watches use protobuf, but JSON with extenders, which receive whole objects. The first
 * list is a consistent, paginated read, so a lagging server cannot make used capacity look free.
 * The gate WatchListClient streams Pods and Nodes instead. It is off by default, because servers
 * since v1.33 encode lists item by item, with less CPU than a stream.
 * If an API disappears, its objects stay cached, because servers can disagree during a rollout. A
 * start or takeover waits for a list until that has failed three times.
 *
 * Owns:       the reflectors. Borrows client, loop, log.
 * Invariants: `synced` is called once, when every kind was listed or, unless it is essential, was
 *             reported to `set` as unavailable (api/availability.h).
 */
#ifndef MST_FEEDS_H
#define MST_FEEDS_H

#include "framework/gates.h"
#include "watch/discover.h"
#include "watch/reflector.h"

struct mst_feeds;

struct mst_feeds_options {
    struct event_base *loop;
    struct mst_client *client;
    const struct mst_log *log;
    struct mst_syms *syms;
    const struct mst_gates *gates;
    bool upstream; /* behaviour profile */
    struct mst_served_apis served;
    uint32_t adapters; /* as mst_config_adapters */
    bool quotas;       /* as mst_config_reads_quotas */
    bool followers;    /* as mst_config_charges_followers */
    mst_kind queues;   /* of the source of team queues; MST_KIND_UNKNOWN: they are off */
    struct mst_str queues_namespace; /* of their ConfigMaps; borrowed */
    struct mst_str queue_list; /* Unless it is empty, this queues.yaml replaces both of them. */
    bool whole;                /* JSON with every field: somebody else will be shown the objects */
    uint64_t seed;
    void (*set)(void *ctx, const struct mst_object *object);
    void (*gone)(void *ctx, const struct mst_object *object);
    void (*succeeded)(void *ctx, const struct mst_object *pod); /* that may be in a group */
    /* Unless this is NULL, failed pods are watched from the start (see MST_EVENT_REFUSED). */
    void (*refused)(void *ctx, const struct mst_object *pod);
    void (*synced)(void *ctx);
    void *ctx;
};

struct mst_feeds *mst_feeds_new(const struct mst_feeds_options *options);
void mst_feeds_free(struct mst_feeds *feeds);

/* Whether the scheduler watches this kind where it is served. */
bool mst_feeds_wants(const struct mst_gates *gates, mst_kind kind);
/* Starts, moves or suspends the reflectors of optional kinds after a discovery round. */
void mst_feeds_discovered(struct mst_feeds *feeds, const struct mst_served_apis *served);
/* Starts to watch succeeded pods, unless it does already. */
void mst_feeds_watch_succeeded(struct mst_feeds *feeds);
/* Likewise for failed pods, as MST_KIND_FAILED_POD. */
void mst_feeds_watch_failed(struct mst_feeds *feeds);
/* Whether that watch is open and up to date. */
bool mst_feeds_know_succeeded(const struct mst_feeds *feeds);
/* Lists every kind again. */
void mst_feeds_relist(struct mst_feeds *feeds);
/* Lists again the kinds in which another scheduler's decisions show. */
void mst_feeds_catch_up(struct mst_feeds *feeds);
bool mst_feeds_relisting(const struct mst_feeds *feeds);

/* The kinds that are awaited, being listed again, or essential and forbidden: "Pod, Node". */
void mst_feeds_missing(const struct mst_feeds *feeds, struct mst_buf *out);
/* Over all kinds: objects known now, bytes read since the start. */
struct mst_feeds_size {
    uint64_t objects, bytes;
};
struct mst_feeds_size mst_feeds_size_of(const struct mst_feeds *feeds);

#endif
